//! Decides which parser reads a command line of `chat`. A line that had a meaning up to version 0.4.0 keeps it, with its
//! variables and its output. All others belong to the tree of nouns and verbs.

use std::ffi::OsString;

use chat_protocol::requests::team_request;
use clap::error::ErrorKind;
use clap::{Command, CommandFactory, FromArgMatches, Subcommand};

use super::{Noun, Options, help};
use crate::cli::Program;
use crate::cli::args::{
    AnyChat, AnyChatCommand, ChatCommand, GroupAction, PeopleCommand, RoomSource, Shell,
};
use crate::cli::discovery::chats::names;
use crate::cli::discovery::identity::login_name;
use crate::cli::discovery::target;
use crate::cli::exit_error::{ExitError, usage_error};
use crate::cli::settings::bundle::SettingsSource;
use crate::cli::settings::config_layers::{ConfigLayers, explain_clap_error, with_default_command};
use crate::cli::settings::usage_hints::CommandLine;

pub(in crate::cli) enum Route {
    Tree(Box<Noun>, Options),
    Released(Box<AnyChat>),
}

pub(in crate::cli) fn route(arguments: Vec<OsString>) -> Result<Route, ExitError> {
    let mut line = with_default_command(normalized(arguments));
    let name = word(&line, 1).to_owned();
    if name == "monitor" && !asks_for_help(&line) {
        line.splice(1..2, ["tui".into(), "--monitor".into()]);
    }
    // The node's own parser would only complain about the port.
    if name == "node"
        && let Some(advice) = help::advice_for(&name, word(&line, 2))
    {
        return Err(usage_error(format!(
            "`chat node` starts a node; use: {advice}"
        )));
    }
    // The exit code 0 of the help would pass for an approval in `chat ask ops "$QUESTION" --to ann && deploy`.
    if name == "ask" && line.len() > 3 {
        return tree(&line).map_err(|error| match error {
            ExitError::Usage(help) if help.exit_code() == 0 => {
                usage_error("nothing was asked: a question that begins with - needs -- before it, and --help stands alone")
            }
            other => other,
        });
    }
    let names_chat = has_option(&line, "--chat");
    if help::CLIENT_COMMANDS.contains(&name.as_str()) {
        resolve_chat_option(&mut line)?;
    }
    let released = AnyChat::command();
    match released.find_subcommand(word(&line, 1)) {
        // A noun alone lists, so it takes the options of its list.
        None if word(&line, 2).starts_with('-') && !asks_for_help(&line) => {
            tree(&line).or_else(|error| {
                tree(&[&line[..2], &["list".into()], &line[2..]].concat()).or(Err(error))
            })
        }
        None => tree(&line),
        Some(command) if Noun::has_subcommand(&name) => shared_noun(&line, command),
        Some(command) if name == "send" || name == "tail" => {
            with_room_first(line, command, names_chat)
        }
        Some(_) => {
            let chat = read_released(&line, Program::Chat.layers())?;
            if let Some((_, current)) = help::REPLACED
                .iter()
                .find(|replacement| replacement.0 == name)
                && !has_option(&line, "--data")
                && target::account_stands_in(None)
            {
                super::output::advise(&format!(
                    "`chat {name}` needs a node on this machine. With your account, use: {current}"
                ));
            }
            Ok(Route::Released(chat))
        }
    }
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

/// Routes a noun such as `room`, of which some verbs are released.
fn shared_noun(line: &[OsString], command: &Command) -> Result<Route, ExitError> {
    let verb = first_positional(line, command).map_or("", |at| word(line, at));
    if asks_for_help(line) {
        return match tree(line) {
            Err(ExitError::Usage(error)) if error.kind() != ErrorKind::DisplayHelp => {
                tree(&[&line[..2], &["--help".into()]].concat())
            }
            help => help,
        };
    }
    let is_verb = verb.is_empty() || verb == "help" || help::has_verb(word(line, 1), verb);
    match read_released(line, Program::Chat.layers()) {
        Ok(chat) if !had_meaning(&chat.command, line, is_verb) => tree(line),
        // It would fail for want of a node, but `chat login` has provided another way.
        Ok(chat)
            if shell_of(&chat.command)
                .is_some_and(|shell| target::account_stands_in(shell.data.as_ref())) =>
        {
            tree(line).or(Ok(Route::Released(chat)))
        }
        Ok(chat) => {
            if word(line, 1) == "app" && verb == "list" && has_option(line, "--room") {
                super::output::advise(
                    "This creates an app named list; `chat app revoke list` undoes that. `chat app list ROOM` lists a room's apps.",
                );
            }
            Ok(Route::Released(chat))
        }
        Err(error) if word(line, 1) == "import" && help::is_import_format(verb) => Err(error),
        Err(error) => tree(line).map_err(|own| {
            let is_known = |option: &str| {
                command.get_arguments().any(|argument| {
                    argument.get_long()
                        == option
                            .split('=')
                            .next()
                            .and_then(|flag| flag.strip_prefix("--"))
                })
            };
            let looks_released = (verb.is_empty() || !is_verb)
                && options(line).next().is_some()
                && options(line).all(|option| is_known(option.1));
            if looks_released { error } else { own }
        }),
    }
}

/// The released parser takes some lines that were errors later on, or that only a variable completes.
fn had_meaning(command: &AnyChatCommand, line: &[OsString], is_verb: bool) -> bool {
    match command {
        AnyChatCommand::Team(args) => {
            team_request("", &Vec::from_iter(args.words.iter().map(String::as_str))).is_ok()
        }
        AnyChatCommand::Group(args) => match args.action {
            GroupAction::List => args.name.is_none(),
            GroupAction::Remove => args.people.is_empty(),
            GroupAction::Set => true,
        },
        _ if word(line, 1) == "app" => {
            !is_verb || has_option(line, "--room") || has_option(line, "--revoke")
        }
        _ => true,
    }
}

fn shell_of(command: &AnyChatCommand) -> Option<&Shell> {
    match command {
        AnyChatCommand::Team(args) => Some(&args.shell),
        AnyChatCommand::Group(args) => Some(&args.shell),
        AnyChatCommand::Room(args) => Some(&args.shell),
        AnyChatCommand::Released(released)
            if let ChatCommand::People(PeopleCommand::Audit { shell, .. }) = &**released =>
        {
            Some(shell)
        }
        _ => None,
    }
}

/// Reads `chat send ROOM TEXT` as `chat send --room ROOM TEXT`, unless the line is complete without that.
/// No earlier version knew `--chat`.
fn with_room_first(
    mut line: Vec<OsString>,
    command: &Command,
    names_chat: bool,
) -> Result<Route, ExitError> {
    let released = read_released(&line, Program::Chat.layers());
    let room = first_positional(&line, command).filter(|_| {
        (names_chat || released.is_err()) && !has_option(&line, "--room") && !asks_for_help(&line)
    });
    let Some(room) = room else {
        let mut chat = released?;
        if !has_option(&line, "--room") {
            chat.files.send.room_source = RoomSource::Setting;
        }
        return Ok(Route::Released(chat));
    };
    let source = if word(&line, room).starts_with('#') {
        RoomSource::Explicit
    } else {
        RoomSource::BareName
    };
    let room = line.remove(room);
    line.splice(2..2, ["--room".into(), room]);
    read_released(
        &line,
        ConfigLayers {
            program: Program::Chat,
            only_connection: true,
        },
    )
    .map(|mut chat| {
        chat.files.send.room_source = source;
        Route::Released(chat)
    })
}

/// Replaces `--chat NAME` by the addresses and the user that the name stands for.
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
    let is_usual = login_name().as_ref() == Some(&chat.user);
    if !is_usual
        && word(line, 1) != "status"
        && !has_option(line, "--name")
        && !has_option(line, "--token-file")
    {
        resolved.push(format!("--name={}", chat.user));
    }
    line.splice(at..=end, resolved.into_iter().map(OsString::from));
    Ok(())
}

fn read_released(line: &[OsString], layers: ConfigLayers) -> Result<Box<AnyChat>, ExitError> {
    let mut source = SettingsSource::default();
    let mut chat: AnyChat = layers.read_noting(line, &mut source)?;
    chat.files.source = source;
    Ok(Box::new(chat))
}

fn tree(line: &[OsString]) -> Result<Route, ExitError> {
    let parsed = help::with_grouped_commands(help::definition())
        .try_get_matches_from(line)
        .and_then(|matches| {
            let of_noun = matches
                .subcommand()
                .map_or(&matches, |subcommand| subcommand.1);
            // The tree has the formats only for its help.
            if of_noun
                .subcommand_name()
                .is_some_and(help::is_import_format)
            {
                return Err(clap::Error::raw(
                    ErrorKind::UnknownArgument,
                    "an import takes neither --chat nor --json\n",
                ));
            }
            let noun = Noun::from_arg_matches(&matches)?;
            Ok(Route::Tree(
                Box::new(noun),
                Options::from_arg_matches(of_noun)?,
            ))
        });
    parsed.map_err(|error| {
        explain_clap_error(
            CommandLine {
                program: Program::Chat,
                subcommand: None,
                arguments: line,
            },
            error,
        )
    })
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
fn first_positional(line: &[OsString], command: &Command) -> Option<usize> {
    let mut at = 2;
    while let Some(option) = word(line, at).strip_prefix('-') {
        let mut known = command.get_arguments();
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
