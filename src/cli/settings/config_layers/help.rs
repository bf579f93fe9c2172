//! Shows the options' environment variables in the reference, and keeps `--help` short.

use std::ffi::OsString;

use clap::error::ErrorKind;
use clap::{Arg, Command};

use super::ConfigLayers;
use super::command_tree::map_args;
use crate::cli::command_line::help::with_grouped_commands;
use crate::cli::command_line::option_groups::with_grouped_options;
use crate::cli::{Program, clap_definition};

/// Options of the terminal client that people rarely change: `-h` omits them, and `--help` has them.
const HIDDEN_IN_HELP: [&str; 7] = [
    "ca", "images", "keys", "plain", "no_joins", "chats", "save_as",
];

impl ConfigLayers {
    /// Adds to each option the name of its environment variable, so that the help and the man page show it.
    pub(crate) fn with_variables(&self, bare: Command) -> Command {
        let with_variable = |arg: Arg| match self.variable_of(&arg) {
            Some(variable) => arg.env(variable).hide_env_values(true),
            None => arg,
        };
        map_args(bare, &with_variable)
    }

    /// If `error` is clap's help, returns the shorter help of [`ConfigLayers::short_help`] in its place.
    pub(super) fn with_own_help(&self, error: clap::Error, arguments: &[OsString]) -> clap::Error {
        if error.kind() != ErrorKind::DisplayHelp {
            return error;
        }
        let own = self.short_help().try_get_matches_from(arguments).err();
        own.filter(|own| own.kind() == error.kind())
            .unwrap_or(error)
    }

    /// Groups the commands and the options, and shortens the terminal client's help to one screen. Hides each option's
    /// environment variable, because a note at the end of the help explains the variables.
    fn short_help(&self) -> Command {
        let command = clap_definition(self.program);
        if self.program == Program::Chat {
            let shortened = |arg: Arg| match arg.get_id().as_str() {
                "log" => arg.help("error, warn, info or debug [default: warn]"),
                "config" => arg.help("Configuration file [default: ~/.config/chat/config.toml]"),
                _ => arg,
            };
            let command = map_args(command, &shortened);
            let grouped = |part| with_grouped_options(part, self.program.table());
            return with_grouped_commands(command.mut_subcommands(grouped));
        }
        if self.program != Program::Tui {
            return with_grouped_options(command, self.program.table());
        }
        let command = command.mut_args(|arg| {
            let is_setting = HIDDEN_IN_HELP.contains(&arg.get_id().as_str());
            arg.hide_env(true).hide_short_help(is_setting)
        });
        let command = command.mut_arg("config", |arg| {
            arg.help("Settings [default: ~/.config/chat/config.toml]")
        });
        command.mut_arg("log", |arg| {
            arg.help("Log level, such as `info` [default: off]")
        })
    }
}
