//! Names the settings that a server ignores. `chat up` does the work of `chat-node` and `chat-web`, but each of the three
//! reads only its own table and variables. A `team` in the wrong table would otherwise leave the chat open in silence.

use clap::Command;

use super::config_file::find_option;
use super::config_layers::configurable_commands;
use crate::cli::Program;

/// The server that is starting, or checking its settings.
pub(super) struct Server<'a> {
    pub program: Program,
    pub command: &'a Command,
    /// The options that have a value from any source.
    pub given: Vec<&'a str>,
    pub is_checking: bool,
}

impl Server<'_> {
    /// Returns a line for each ignored setting. `keys` are those of the settings file, each with the program of its table.
    pub(super) fn ignored_keys(&self, keys: &[(Program, String)]) -> Vec<String> {
        let lines = keys.iter().filter_map(|(owner, key)| {
            let advice = self.advice(
                *owner,
                key,
                &format!("put it under [{}]", self.program.table()),
            )?;
            Some(format!(
                "{} ignores \"{key}\" under [{}]: {advice}",
                self.name(),
                owner.table()
            ))
        });
        lines.collect()
    }

    /// Like [`Server::ignored_keys`], for the environment variables.
    pub(super) fn ignored_variables(&self, is_set: impl Fn(&str) -> bool) -> Vec<String> {
        let mut lines = Vec::new();
        for owner in [Program::Node, Program::Web] {
            for key in owner
                .options()
                .get_arguments()
                .filter_map(|arg| arg.get_long())
            {
                let own = self.program.layers().variable_name(key);
                let owner = if self.program == owner {
                    Program::Chat
                } else {
                    owner
                };
                let variable = owner.layers().variable_name(key);
                if is_set(&variable)
                    && let Some(advice) = self.advice(owner, key, &format!("set ${own}"))
                {
                    lines.push(format!("{} ignores ${variable}: {advice}", self.name()));
                }
            }
        }
        lines
    }

    /// Says where a setting of `owner` belongs. Returns `None` if this server reads it, or nobody would expect that.
    fn advice(&self, owner: Program, key: &str, own_place: &str) -> Option<String> {
        let is_own_option = find_option(key, &[self.command]).is_some();
        match (self.program, owner) {
            (Program::Chat, Program::Node | Program::Web) => Some(match (owner, key) {
                _ if is_own_option => own_place.to_owned(),
                (Program::Node, "listen") => {
                    "use \"ports\" under [chat], or run chat-node".to_owned()
                }
                (Program::Web, "listen") => "use \"web\" under [chat]".to_owned(),
                _ => format!("only {} has this setting", owner.name()),
            }),
            (Program::Chat, Program::Chat)
                if !is_own_option && (self.is_checking || key == "secret-file") =>
            {
                let all = Program::Chat.options();
                let readers = all.get_subcommands().filter(|subcommand| {
                    find_option(key, &configurable_commands(subcommand)).is_some()
                });
                let names = Vec::from_iter(
                    readers.map(|subcommand| format!("chat {}", subcommand.get_name())),
                );
                Some(format!("it is for {}", names.join(", ")))
            }
            (Program::Node | Program::Web, Program::Chat)
                if is_own_option && !self.given.contains(&key) =>
            {
                find_option(key, &[Program::Chat.options().find_subcommand("up")?])
                    .map(|_| own_place.to_owned())
            }
            _ => None,
        }
    }

    fn name(&self) -> &'static str {
        if self.program == Program::Chat {
            "chat up"
        } else {
            self.program.name()
        }
    }
}
