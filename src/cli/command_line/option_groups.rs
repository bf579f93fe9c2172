//! The headings in the help of a command, which keep its own options apart from those of a topic or of all commands.

use clap::{Arg, Command};

/// The heading of the options that most commands have. It comes last.
const COMMON: &str = "Common options";

/// Each heading, and how the names of its options begin.
#[rustfmt::skip]
const GROUPS: &[(&str, &[&str])] = &[
    ("https and proxies", &["https", "acme-", "tls-", "no-http-", "public-url", "own-name", "former-url", "origin", "trusted-proxy", "encrypted-network", "base-path"]),
    ("Single sign-on", &["oidc-", "signon-"]),
    ("SSH and IRC", &["ssh", "irc"]),
    ("Files", &["file-max", "file-cache", "files-per-day", "keep-free"]),
    ("Notifications", &["no-push", "push-", "smtp", "mail-"]),
    ("Alarms and backups", &["alarm-", "backup-", "expect-data"]),
    (COMMON, &["check-config", "ready-fd", "config", "log"]),
];

/// A command with fewer options has no heading but that of the common ones.
const OPTIONS_FOR_TOPICS: usize = 12;

/// Groups the options of a command. One sentence at the end takes the place of each option's variable. `table` is the
/// program's table in the configuration file.
pub(crate) fn with_grouped_options(command: Command, table: &str) -> Command {
    let has_topics = command.get_arguments().count() >= OPTIONS_FOR_TOPICS;
    let log = command.get_arguments().find(|arg| arg.get_id() == "log");
    let Some(example) = log
        .and_then(Arg::get_env)
        .map(|name| name.display().to_string())
    else {
        return command;
    };
    let own = command.get_after_help().map(|text| format!("{text}\n"));
    let is_server = table != "chat" || command.get_name() == "up";
    let which = if is_server {
        "Options"
    } else {
        "Connection options"
    };
    let note = format!(
        "{}{which} can also be set as variables (--log: {example}), or in [{table}] of the configuration file.",
        own.unwrap_or_default()
    );
    let mut command = command.mut_args(|arg| arg.hide_env(true));
    for (heading, names) in GROUPS
        .iter()
        .filter(|(heading, _)| has_topics || *heading == COMMON)
    {
        let is_in_group = |arg: &&Arg| {
            let long = arg.get_long().unwrap_or_default();
            long != "original" && names.iter().any(|name| long.starts_with(name))
        };
        let members = command.get_arguments().filter(is_in_group);
        // `mut_arg` moves an option to the end, and the help lists the headings in the order of their options.
        for id in Vec::from_iter(members.map(|arg| arg.get_id().clone())) {
            command = command.mut_arg(id, |arg| arg.help_heading(*heading));
        }
    }
    command.after_help(note)
}
