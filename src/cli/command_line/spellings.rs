//! Reads the command line of `chat`. It first rewrites the short forms that clap cannot describe:
//!
//! | typed | read as |
//! |---|---|
//! | `chat --no-web` | `chat up --no-web` |
//! | `chat help user` | `chat user --help` |
//! | `chat --chat acme user` | `chat user --chat acme` |
//! | `chat user --2fa off` | `chat user list --2fa off` |
//! | `chat import --dry-run irc x.log` | `chat import irc --dry-run x.log` |
//! | `chat send ops hi` | `chat send --room ops hi` |
//! | `chat tail --chat acme` | `chat tail --node ADDRESS --name USER` |

use std::ffi::OsString;

use clap::error::ErrorKind;
use clap::{Arg, Command, CommandFactory};

use super::hints;
use crate::cli::Program;
use crate::cli::commands::send::RoomSource;
use crate::cli::commands::{Chat, ChatCommand};
use crate::cli::process::exit_error::{ExitError, usage_error};
use crate::cli::saved_chats::names;
use crate::cli::settings::bundle::SettingsSource;
use crate::cli::settings::config_layers::ConfigLayers;

/// The commands that connect as a client, and take `--chat` in place of `--node`.
pub(super) const CLIENT_COMMANDS: [&str; 7] =
    ["send", "tail", "get", "status", "export", "tui", "monitor"];

pub(in crate::cli) fn parse(arguments: Vec<OsString>) -> Result<ChatCommand, ExitError> {
    let mut line = with_default_command(normalized(arguments));
    let name = word(&line, 1).to_owned();
    // The node's own parser would only complain about the port.
    if name == "node"
        && let Some(advice) = hints::advice_for(&name, word(&line, 2))
    {
        return Err(usage_error(format!(
            "`chat node` starts a node; use: {advice}"
        )));
    }
    let names_chat = has_option(&line, "--chat");
    if CLIENT_COMMANDS.contains(&name.as_str()) {
        resolve_chat_option(&mut line)?;
    }
    if name == "send" || name == "tail" {
        return with_room_first(line, names_chat);
    }
    if name == "import" {
        put_verb_first(&mut line);
    }
    let layers = Program::Chat.layers();
    let error = match read(&line, layers) {
        Err(ExitError::Usage(error)) => error,
        other => return other,
    };
    // The exit code 0 of the help would pass for an approval in `chat ask ops "$QUESTION" --to ann && deploy`.
    if name == "ask" && line.len() > 3 && error.exit_code() == 0 {
        return Err(usage_error(
            "nothing was asked: a question that begins with - needs -- before it, and --help stands alone",
        ));
    }
    // A noun alone lists, so it takes the options of its list.
    if error.kind() == ErrorKind::UnknownArgument
        && word(&line, 2).starts_with('-')
        && hints::verbs(&name).iter().any(|verb| verb == "list")
    {
        line.insert(2, "list".into());
        return read(&line, layers).or(Err(ExitError::Usage(error)));
    }
    Err(ExitError::Usage(error))
}

fn read(line: &[OsString], layers: ConfigLayers) -> Result<ChatCommand, ExitError> {
    let mut source = SettingsSource::default();
    let Chat { mut command } = layers.read_noting(line, &mut source)?;
    if let ChatCommand::Up(up) = &mut command {
        up.source = source;
    }
    Ok(command)
}

/// Adds the default command: `chat` alone means `chat up`.
pub(in crate::cli) fn with_default_command(mut arguments: Vec<OsString>) -> Vec<OsString> {
    let stands_alone = ["-h", "--help", "-V", "--version"];
    let first = arguments.get(1).and_then(|first| first.to_str());
    let is_option = first.is_some_and(|first| first.starts_with('-'));
    if arguments.len() <= 1 || (is_option && !first.is_some_and(|f| stands_alone.contains(&f))) {
        arguments.insert(arguments.len().min(1), OsString::from("up"));
    }
    arguments
}

/// Turns `chat help X` into `chat X --help`, and `chat --chat NAME X` into `chat X --chat NAME`.
fn normalized(mut line: Vec<OsString>) -> Vec<OsString> {
    let moved = match word(&line, 1) {
        "help" => {
            line.retain(|word| word != "help");
            line.push("--help".into());
            0
        }
        "--chat" => 2,
        first => usize::from(first.starts_with("--chat=")),
    };
    if let Some(start) = line.get_mut(1..moved + 2) {
        start.rotate_right(1);
    }
    line
}

/// Moves the verb in front of its options.
fn put_verb_first(line: &mut [OsString]) {
    let chat = Chat::command();
    let Some(noun) = chat.find_subcommand(word(line, 1)) else {
        return;
    };
    let all = noun.get_subcommands().chain([noun]);
    let options = Vec::from_iter(all.flat_map(Command::get_arguments));
    if let Some(at) = first_positional(line, &options)
        && noun.find_subcommand(word(line, at)).is_some()
    {
        line[2..=at].rotate_right(1);
    }
}

/// Reads `chat send ROOM TEXT` as `chat send --room ROOM TEXT`, unless a setting names the room and so completes the
/// line. A setting's room does not count with `--chat`, because it may be meant for another chat.
fn with_room_first(mut line: Vec<OsString>, names_chat: bool) -> Result<ChatCommand, ExitError> {
    let as_typed = read(&line, Program::Chat.layers());
    if has_option(&line, "--room") || asks_for_help(&line) {
        return as_typed;
    }
    let chat = Chat::command();
    let command = chat
        .find_subcommand(word(&line, 1))
        .expect("send and tail are commands");
    let options = Vec::from_iter(command.get_arguments());
    let room = first_positional(&line, &options).filter(|_| names_chat || as_typed.is_err());
    let (mut parsed, source) = match room {
        None => (as_typed?, RoomSource::Setting),
        Some(at) => {
            let source = if word(&line, at).starts_with('#') {
                RoomSource::Explicit
            } else {
                RoomSource::BareName
            };
            let room = line.remove(at);
            line.splice(2..2, ["--room".into(), room]);
            let layers = ConfigLayers {
                program: Program::Chat,
                only_connection: true,
            };
            (read(&line, layers)?, source)
        }
    };
    if let ChatCommand::Send(send) = &mut parsed {
        send.room_source = source;
    }
    Ok(parsed)
}

/// Replaces `--chat NAME` by the addresses and the user that the name stands for. Both override variables and the
/// configuration file, which may be meant for another chat.
fn resolve_chat_option(line: &mut Vec<OsString>) -> Result<(), ExitError> {
    let Some((at, option)) = options(line).find(|(at, option)| {
        option.starts_with("--chat=") || (*option == "--chat" && at + 1 < line.len())
    }) else {
        return Ok(());
    };
    if has_option(line, "--node") {
        return Err(usage_error("give either --chat or --node"));
    }
    let (name, end) = option
        .strip_prefix("--chat=")
        .map_or((word(line, at + 1), at + 1), |name| (name, at));
    let chat = names::find(name)?;
    let mut resolved = vec![format!("--node={}", chat.addresses.join(","))];
    if word(line, 1) != "status" && !has_option(line, "--name") && !has_option(line, "--token-file")
    {
        resolved.push(format!("--name={}", chat.user));
    }
    line.splice(at..=end, resolved.into_iter().map(OsString::from));
    Ok(())
}

fn word(line: &[OsString], at: usize) -> &str {
    line.get(at)
        .and_then(|word| word.to_str())
        .unwrap_or_default()
}

/// Returns the options before `--`, with their positions.
fn options(line: &[OsString]) -> impl Iterator<Item = (usize, &str)> {
    (1..line.len())
        .map(|at| (at, word(line, at)))
        .take_while(|option| option.1 != "--")
        .filter(|option| option.1.starts_with('-'))
}

fn has_option(line: &[OsString], name: &str) -> bool {
    options(line).any(|option| option.1.split('=').next() == Some(name))
}

fn asks_for_help(line: &[OsString]) -> bool {
    has_option(line, "--help") || has_option(line, "-h")
}

/// Returns the position of the first word that is neither an option nor an option's value. After an unknown option,
/// nobody can tell.
fn first_positional(line: &[OsString], options: &[&Arg]) -> Option<usize> {
    let mut at = 2;
    while let Some(option) = word(line, at).strip_prefix('-') {
        let mut known = options.iter();
        let takes_value = match option.strip_prefix('-') {
            Some("") => return Some(at + 1).filter(|next| *next < line.len()),
            Some(long) if long.contains('=') => false,
            Some(long) => known
                .find(|argument| argument.get_long() == Some(long))?
                .get_action()
                .takes_values(),
            None => known.any(|argument| {
                argument
                    .get_short()
                    .is_some_and(|short| option.ends_with(short))
                    && argument.get_action().takes_values()
            }),
        };
        at += 1 + usize::from(takes_value);
    }
    (at < line.len()).then_some(at)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error_of(line: &str) -> String {
        match parse(line.split(' ').map(Into::into).collect()) {
            Err(ExitError::Usage(error)) if error.exit_code() == 2 => error.to_string(),
            other => panic!("{line}: {other:?}"),
        }
    }

    #[test]
    fn chat_without_a_command_runs_chat_up() {
        let words = |line: &str| Vec::from_iter(line.split_whitespace().map(OsString::from));
        for (line, expected) in [
            ("chat", "chat up"),
            ("chat --no-web", "chat up --no-web"),
            ("chat --help", "chat --help"),
            ("chat send x", "chat send x"),
        ] {
            assert_eq!(with_default_command(words(line)), words(expected));
        }
    }

    #[test]
    fn a_guess_is_wrong_usage_and_names_the_command() {
        for (guess, meant) in [
            ("chat ban bob", "chat user ban"),
            ("chat help ban", "chat user ban"),
            ("chat unban bob", "chat user unban"),
            ("chat user remove bob", "chat user ban"),
            ("chat ban bob --undo", "chat user unban"),
            ("chat owner bob --off", "chat user role NAME member"),
            ("chat external bob --off", "chat user role NAME member"),
            ("chat forward out --off", "chat app revoke NAME --outgoing"),
            ("chat app cron --revoke", "chat app revoke"),
            ("chat team invite off", "chat invitation revoke"),
            ("chat invite list", "chat invitation list"),
            ("chat webhook ci --room ops", "chat app create"),
            ("chat app cron --room ops", "chat app create"),
            ("chat app replce cron", "'replace'"),
            ("chat team name Acme", "chat team set"),
            ("chat group remove oncall", "chat group delete"),
            ("chat room archived", "chat room list --archived"),
            ("chat signon --unlink bob", "chat signon unlink"),
            ("chat import --undo k7q2m4", "chat import undo"),
        ] {
            let error = error_of(guess);
            assert!(error.contains(meant), "{guess}: {error}");
        }
    }

    #[test]
    fn an_import_takes_options_before_its_format_and_from_the_file() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("config.toml");
        std::fs::write(
            &file,
            "[chat]\ndry-run = true\nzone = 'Europe/Berlin'\njson = true\n",
        )
        .unwrap();
        let line = format!(
            "chat import --room old --data n1 irc x.log --config {}",
            file.display()
        );
        let read = parse(line.split(' ').map(Into::into).collect());
        let read = format!("{:?}", read.unwrap());
        for part in [
            "dry_run: true",
            "Europe/Berlin",
            "\"old\"",
            "\"x.log\"",
            "data: Some(\"n1\")",
            "json: false",
        ] {
            assert!(read.contains(part), "{part}: {read}");
        }
    }

    #[test]
    fn a_noun_alone_takes_the_options_of_its_list_but_an_unknown_verb_is_no_filter() {
        for line in ["chat user --2fa off", "chat room --archived"] {
            assert!(
                parse(line.split(' ').map(Into::into).collect()).is_ok(),
                "{line}"
            );
        }
        error_of("chat group --json remove oncall");
        error_of("chat search --ids");
    }
}
