//! Presents the tree of commands in the help, the completions, the man pages and the reference.

use std::fmt::Write;

use clap::{Arg, Command, CommandFactory};

use super::spellings::CLIENT_COMMANDS;
use crate::cli::commands::Chat;
use crate::cli::{Program, clap_definition};

/// Each group's title, and the name and summary of its commands.
#[rustfmt::skip]
pub(super) const GROUPS: &[(&str, &[(&str, &str)])] = &[
    ("Run the chat", &[
        ("up", "Run nodes and the bridge for browsers (the default)"),
        ("node", "Run one node (chat-node)"),
        ("web", "Run the bridge for browsers (chat-web)"),
    ]),
    ("Read and write", &[
        ("tui", "Open the terminal client (chat-tui)"),
        ("login", "Sign in, to use and manage a chat from this machine"),
        ("logout", "Sign out"),
        ("whoami", "Show which chat and account the commands use"),
        ("send", "Send a message to a room"),
        ("tail", "Print a room's newest messages"),
        ("unread", "Print your unread messages"),
        ("thread", "Print a message's thread"),
        ("search", "Search messages"),
        ("ask", "Ask people for approval, and wait for their answer"),
        ("page", "List, acknowledge, snooze and resolve pages"),
        ("get", "Download the file of a message"),
        ("mcp", "Serve the chat to an AI agent (MCP)"),
    ]),
    ("Administration", &[
        ("user", "People: roles, bans, passwords, two-factor authentication"),
        ("invitation", "Invite members and external members; revoke invitations"),
        ("room", "Rooms: members, retention, renaming, archiving"),
        ("group", "Groups such as @oncall, and their rotations"),
        ("app", "Webhooks, bots, and tokens for scripts"),
        ("team", "The team's name, access, two-factor rule and retention"),
        ("signon", "Members who use single sign-on"),
        ("audit-log", "Show who has changed what"),
    ]),
    ("Machines and data", &[
        ("status", "Show whether all nodes are up"),
        ("monitor", "Watch the nodes' load and alarms"),
        ("doctor", "Check for common mistakes, and say how to fix them"),
        ("machine", "List, add or forget nodes and bridges"),
        ("backup", "Save a node's data in one file"),
        ("restore", "Create a node's data folder from a backup"),
        ("import", "Import history from Slack, Mattermost or IRC"),
        ("export", "Export the messages of rooms"),
    ]),
    ("Shell", &[
        ("completions", "Print shell completions"),
        ("man", "Write the man pages"),
    ]),
];

#[rustfmt::skip]
const EXAMPLES: &[(&str, &str)] = &[
    ("up", "chat up --team Acme"),
    ("send", "chat send ops 'backup done'\n  df -h | chat send ops\n  chat send ops '@oncall the shop is down' --page\n  chat send @bob --file report.pdf"),
    ("tail", "chat tail ops -f"),
    ("status", "chat status --wait"),
    ("doctor", "chat doctor --mail ann@example.org"),
    ("backup", "chat backup chat.backup\n  chat backup --stdout > today.backup"),
    ("restore", "chat restore chat.backup --data /srv/chat\n  gzip -dc chat.backup.gz | chat restore --stdin --replace"),
    ("export", "chat export --room ops --format html >ops.html"),
];

const ROOM_HELP: &str = "The room, '&private' or @person. If $CHAT_ROOM or the configuration names a room, write --room ROOM";

/// Returns the tree as people type it: with the short forms of `spellings`, the options of the programs that `chat`
/// runs, the variables and the examples.
pub(in crate::cli) fn definition() -> Command {
    let chat = Program::Chat.layers().with_variables(Chat::command());
    chat.mut_subcommands(|command| {
        let name = command.get_name().to_owned();
        let summary = command.get_about().cloned().unwrap_or_default();
        let program = Program::ALL
            .into_iter()
            .find(|program| program.table() == name);
        let passed_options = match program {
            Some(program) => clap_definition(program),
            None if name == "monitor" => monitor(),
            None => return with_short_forms(with_examples(command)),
        };
        passed_options
            .name(name)
            .about(summary)
            .display_order(command.get_display_order())
    })
}

/// Adds a command's examples. Each verb of a noun gets its own lines of the noun's examples.
fn with_examples(command: Command) -> Command {
    let name = command.get_name().to_owned();
    if let Some((_, examples)) = EXAMPLES.iter().find(|examples| examples.0 == name) {
        return command.after_help(format!("Examples:\n  {examples}\n"));
    }
    let examples = command
        .get_after_help()
        .map(ToString::to_string)
        .unwrap_or_default();
    command.mut_subcommands(|verb| {
        let own = examples.lines().filter(|line| {
            line.split_whitespace()
                .take(3)
                .eq(["chat", &name, verb.get_name()])
        });
        let text = Vec::from_iter(own).join("\n");
        let verb = verb.mut_args(|option| option.hide_env(true));
        verb.after_help(format!("Examples:\n{text}"))
    })
}

/// Shows the room as the first argument, and adds `--chat`.
fn with_short_forms(mut command: Command) -> Command {
    if ["send", "tail"].contains(&command.get_name()) {
        command = command.mut_args(|option| {
            if option.get_id() == "room" {
                option.long(None).env(None).help(ROOM_HELP)
            } else {
                option
            }
        });
        command = command.arg(Arg::new("room_option").long("room").hide(true));
    }
    if CLIENT_COMMANDS.contains(&command.get_name()) {
        command = command.arg(chat_option());
    }
    command
}

fn monitor() -> Command {
    let flag = |name: &'static str, help: &'static str| {
        Arg::new(name)
            .long(name)
            .action(clap::ArgAction::SetTrue)
            .help(help)
    };
    Command::new("monitor").args([
        flag("once", "Print the statistics once, and exit"),
        flag("json", "Print JSON, one object a second"),
        Arg::new("node")
            .long("node")
            .value_name("ADDR:PORT")
            .help("A node [default: last used, else local]"),
        chat_option(),
    ])
}

fn chat_option() -> Arg {
    Arg::new("chat")
        .long("chat")
        .value_name("NAME")
        .help("A known chat (see `chat login`)")
}

/// Replaces clap's list of the commands, which has no groups.
pub(in crate::cli) fn with_grouped_commands(chat: Command) -> Command {
    let mut list = String::new();
    for (title, commands) in GROUPS {
        let _ = writeln!(list, "\n{title}:");
        for (name, summary) in *commands {
            let _ = writeln!(list, "  {name:12} {summary}");
        }
    }
    chat.help_template(format!("{{about-with-newline}}\n{{usage-heading}} {{usage}}\n{list}\nOptions:\n{{options}}{{after-help}}"))
}
