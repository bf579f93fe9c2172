//! Finds the commands of a clap definition that take settings.

use std::ffi::OsString;

use clap::{Arg, Command};

/// Returns the subcommands with which the arguments begin, such as `import irc`, and the last of them with the global
/// options that it inherits.
pub(super) fn named_command<'a>(
    program: &Command,
    arguments: &'a [OsString],
) -> (Vec<&'a str>, Command) {
    let mut path = Vec::new();
    let mut command = program;
    let mut inherited = Vec::new();
    for name in arguments.iter().skip(1).map_while(|word| word.to_str()) {
        let Some(inner) = command.find_subcommand(name) else {
            break;
        };
        inherited.extend(command.get_arguments().filter(|arg| arg.is_global_set()));
        path.push(name);
        command = inner;
    }
    inherited.retain(|arg| {
        command
            .get_arguments()
            .all(|own| own.get_id() != arg.get_id())
    });
    (path, command.clone().args(inherited))
}

/// Returns whether variables and the file set the command's own options. That takes a `--config` of its own: the global
/// one of a noun configures only the connection.
pub(super) fn has_settings(command: &Command) -> bool {
    let mut options = command.get_arguments();
    options.any(|arg| arg.get_id() == "config" && !arg.is_global_set())
}

/// Returns the commands whose options the program's table in the configuration file can set: this one, or some of those
/// below it.
pub(crate) fn configurable_commands(command: &Command) -> Vec<&Command> {
    if has_settings(command) {
        return vec![command];
    }
    command
        .get_subcommands()
        .flat_map(configurable_commands)
        .collect()
}

/// Changes the options of the [`configurable_commands`].
pub(super) fn map_args(command: Command, change: &dyn Fn(Arg) -> Arg) -> Command {
    if has_settings(&command) {
        command.mut_args(change)
    } else {
        command.mut_subcommands(|inner| map_args(inner, change))
    }
}
