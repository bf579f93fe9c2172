//! Adds hints to errors about the command line: what to type instead.

use std::ffi::OsString;

use chat_common::nearest_word::nearest;
use clap::error::{ContextKind, ContextValue, ErrorKind};

use super::hints;
use crate::cli::Program;
use crate::cli::settings::config_layers::configurable_commands;

/// Option names that users may know from other software, each with the equivalent option of this project.
const OPTION_SYNONYMS: &[(&[&str], &str)] = &[
    (&["port", "bind", "address", "addr", "host", "p"], "listen"),
    (
        &["server", "url", "connect", "node", "host", "port", "p"],
        "node",
    ),
    (&["seed", "peers", "cluster", "node"], "join"),
    (
        &["user", "username", "nick", "nickname", "login", "u"],
        "name",
    ),
    (&["channel", "to", "r", "c"], "room"),
    (&["secret", "key", "secret-key", "password"], "secret-file"),
    (&["dir", "data-dir", "folder", "path", "store"], "data"),
    (&["settings", "config-file", "conf"], "config"),
    (&["verbose", "debug", "v", "log-level", "loglevel"], "log"),
    (&["cert", "certificate", "tls", "https", "ssl"], "tls-cert"),
    (&["replicas", "replication"], "copies"),
    (&["count", "limit"], "lines"),
    (&["colour", "color", "colors", "dark", "light"], "theme"),
];

/// A command line that could not be parsed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CommandLine<'a> {
    pub program: Program,
    /// The subcommand of `chat`.
    pub subcommand: Option<&'a str>,
    pub arguments: &'a [OsString],
}

impl CommandLine<'_> {
    /// Adds a hint to the error. It replaces clap's suggestion, which is only an option with a similar name.
    pub(crate) fn add_hint(&self, error: &mut clap::Error) {
        let said = |kind| match error.get(kind) {
            Some(ContextValue::String(text)) => text.clone(),
            Some(ContextValue::Strings(texts)) => texts.join(" "),
            _ => String::new(),
        };
        let arg = said(ContextKind::InvalidArg);
        let word = |at: usize| {
            self.arguments
                .get(at)
                .filter(|_| self.program == Program::Chat)
                .and_then(|argument| argument.to_str())
                .unwrap_or_default()
        };
        let tip = match error.kind() {
            _ if let Some(advice) = hints::advice_for(word(1), word(2)).filter(|_| error.use_stderr()) => Some(format!("use: {advice}")),
            ErrorKind::UnknownArgument if word(1) == "search" && let Some(term) = self.excluded_term(&arg) => {
                Some(format!("to leave out messages with that word, write --without {term}"))
            }
            // clap's own suggestions fit the verbs and options of a noun.
            _ if hints::is_noun(word(1)) => None,
            ErrorKind::UnknownArgument if arg == "--chat" && self.program == Program::Chat => Some("this command works only on a node's own machine".to_owned()),
            ErrorKind::InvalidSubcommand => {
                let similar = said(ContextKind::SuggestedSubcommand);
                let is_typo = |candidate: &str| candidate.starts_with(word(1)) || nearest(word(1), [candidate]).is_some();
                if similar.split_whitespace().any(is_typo) {
                    return;
                }
                Some(suggest_command(&said(ContextKind::InvalidSubcommand)))
            }
            ErrorKind::UnknownArgument if arg == "-" && self.subcommand == Some("send") => Some("give a text or standard input; for both, attach the input with --file - --file-name NAME".to_owned()),
            ErrorKind::UnknownArgument if arg.starts_with('-') => self.suggest_option(&arg),
            ErrorKind::UnknownArgument => self.unexpected_word(&arg),
            ErrorKind::MissingRequiredArgument if arg.contains("--room") => {
                let command = self.subcommand.unwrap_or("send");
                Some(format!("name the room: chat {command} ops"))
            }
            ErrorKind::InvalidValue if arg.starts_with("--room") => {
                Some("a shell takes # for a comment: write the room without it, --room ops".to_owned())
            }
            ErrorKind::ArgumentConflict if self.program == Program::Node => Some(
                "a PORT stands for a name and both addresses: leave it out, and write --listen 127.0.0.1:PORT"
                    .to_owned(),
            ),
            _ => None,
        };
        let Some(tip) = tip else {
            return;
        };
        error.remove(ContextKind::SuggestedSubcommand);
        if error.remove(ContextKind::SuggestedArg).is_some() {
            // Removes clap's usage line too, because it contains the option that clap suggested.
            error.remove(ContextKind::Usage);
        }
        error.insert(
            ContextKind::Suggested,
            ContextValue::StyledStrs(vec![tip.into()]),
        );
    }

    /// clap reports only the first letter of `-staging`, which it takes for short options.
    fn excluded_term(&self, reported: &str) -> Option<&str> {
        let mut words = self.arguments.iter().filter_map(|word| word.to_str());
        let typed = words.find(|word| word.starts_with(reported) && word.len() > reported.len())?;
        typed
            .strip_prefix('-')
            .filter(|term| !term.starts_with('-'))
    }

    /// Returns a hint for an unexpected word.
    fn unexpected_word(&self, word: &str) -> Option<String> {
        match (self.program, self.subcommand) {
            (Program::Chat, Some("send")) => {
                // Looks for a misspelt option first. clap may parse such an option as the message text, and then report
                // the option's value as the unexpected word.
                let options = self
                    .arguments
                    .iter()
                    .filter_map(|argument| argument.to_str());
                let mut options =
                    options.filter(|argument| argument.starts_with("--") && *argument != "--");
                let meant = options.find_map(|option| self.suggest_option(option));
                Some(
                    meant.unwrap_or(
                        "put a text of several words in quotes: 'backup done'".to_owned(),
                    ),
                )
            }

            (Program::Chat, Some("status")) => Some(format!("write --node {word}")),
            (Program::Chat, Some("up")) => Some(format!("write --ports {word}")),
            (Program::Web, _) => Some(format!(
                "write --listen {word} for browsers, --node {word} for a node"
            )),
            _ => None,
        }
    }

    /// Returns a hint with the intended option: one with the same meaning, one with a similar name, or an option of
    /// another program.
    fn suggest_option(&self, typed: &str) -> Option<String> {
        let name = typed.trim_start_matches('-');
        let name = name.split('=').next().unwrap_or_default().to_lowercase();
        let options = self.program.options();
        let own = self
            .subcommand
            .and_then(|part| options.find_subcommand(part));
        let own = own.unwrap_or(&options);
        if has_option(own, &name) {
            return None;
        }
        let mut known = OPTION_SYNONYMS
            .iter()
            .filter(|(others, _)| others.contains(&name.as_str()));
        if let Some((_, long)) = known.find(|(_, long)| has_option(own, long)) {
            return Some(format!("here it is --{long}"));
        }
        let longs = own.get_arguments().filter_map(clap::Arg::get_long);
        if let Some(near) = nearest(&name, longs) {
            return Some(format!("there is --{near}"));
        }
        // Somebody who sends a message does not mean another program.
        if self.subcommand == Some("send") {
            return Some(format!(
                "`chat send` has no option {typed}; `chat send --help` lists its options"
            ));
        }
        let others = [Program::Tui, Program::Node, Program::Web, Program::Chat];
        others.into_iter().find_map(|other| {
            let options = other.options();
            let has_it = |command: &clap::Command| {
                let mut readers = configurable_commands(command).into_iter();
                readers.any(|reader| has_option(reader, &name))
            };
            let command = match other {
                Program::Chat => format!(
                    "chat {}",
                    options
                        .get_subcommands()
                        .find(|part| has_it(part))?
                        .get_name()
                ),
                _ => has_it(&options).then_some(other.name())?.to_owned(),
            };
            Some(format!("`{command}` has --{name}"))
        })
    }
}

fn has_option(command: &clap::Command, long: &str) -> bool {
    let mut options = command.get_arguments();
    options.any(|arg| arg.get_long() == Some(long))
}

/// Returns a hint for an unknown subcommand.
fn suggest_command(word: &str) -> String {
    if word.bytes().all(|byte| byte.is_ascii_digit()) {
        format!("`chat tui {word}` talks to the node on that port, `chat node {word}` starts one")
    } else if word.contains([':', '.']) {
        format!("`chat tui {word}` talks to that node")
    } else {
        "`chat` alone starts everything, `chat tui` opens it, `chat send ROOM TEXT` sends a message"
            .to_owned()
    }
}
