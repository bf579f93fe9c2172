//! The tree of today's commands, from which the help, the completions, the man pages and the reference are made.

use std::fmt::Write;

use clap::{Arg, Args, Command, CommandFactory, Subcommand, ValueEnum};

use super::{Noun, Options};
use crate::cli::args::{AnyChat, ImportFormat};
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
        ("page", "List, acknowledge and resolve pages"),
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

/// The hidden commands of earlier versions, each with what replaces it.
#[rustfmt::skip]
pub(super) const REPLACED: &[(&str, &str)] = &[
    ("people", "chat user list"),
    ("owner", "chat user role NAME owner; chat invitation create --owner"),
    ("ban", "chat user ban; chat user unban"),
    ("reset-password", "chat user reset-password"),
    ("external", "chat user external; chat user list --role external"),
    ("2fa", "chat user list --2fa off; chat user reset-2fa; chat team set --2fa"),
    ("invite", "chat invitation create"),
    ("invitations", "chat invitation list; chat invitation revoke"),
    ("invite-only", "chat team set --access invite-only"),
    ("end-access", "chat team sign-out-all"),
    ("webhook", "chat app create --webhook; chat app list"),
    ("forward", "chat app create --post-to; chat app list; chat app revoke"),
    ("claim", "chat import claim"),
    ("forget-node", "chat machine forget"),
    ("files", "chat machine files"),
    ("test-mail", "chat doctor --mail"),
];

/// The commands that connect as a client, and take `--chat` in place of `--node`.
pub(super) const CLIENT_COMMANDS: [&str; 7] =
    ["send", "tail", "get", "status", "export", "tui", "monitor"];

#[rustfmt::skip]
const EXAMPLES: &[(&str, &str)] = &[
    ("up", "chat up --team Acme"),
    ("send", "chat send ops 'backup done'\n  df -h | chat send ops\n  chat send @bob --file report.pdf"),
    ("tail", "chat tail ops -f"),
    ("status", "chat status --wait"),
    ("doctor", "chat doctor --mail ann@example.org"),
    ("backup", "chat backup chat.backup\n  chat backup --stdout > today.backup"),
    ("restore", "chat restore chat.backup --data /srv/chat\n  gzip -dc chat.backup.gz | chat restore --stdin --replace"),
    ("export", "chat export --room ops --format html >ops.html"),
];

const ROOM_HELP: &str = "The room, '&private' or @person. If $CHAT_ROOM or the configuration names a room, write --room ROOM";

const AFTER_HELP: &str = "A noun such as `chat user` lists, and `chat user --help` shows its verbs.
Exit codes: 0 done, 1 failed, 2 wrong usage.";

pub(in crate::cli) fn definition() -> Command {
    let released = with_current_names(Program::Chat.layers().with_variables(AnyChat::command()));
    let nouns = Noun::augment_subcommands(Command::new("chat"));
    let about = released.get_about().cloned().unwrap_or_default();
    let root = Command::new("chat")
        .version(env!("CARGO_PKG_VERSION"))
        .about(about)
        .subcommand_required(true)
        .max_term_width(100);
    let commands = GROUPS
        .iter()
        .flat_map(|group| group.1)
        .filter_map(|&(name, summary)| {
            let program = Program::ALL
                .into_iter()
                .find(|program| program.table() == name);
            Some(match (nouns.find_subcommand(name), program) {
                (Some(noun), _) if name == "import" => with_options(
                    noun.clone()
                        .subcommands(import_formats(released.find_subcommand(name)?)),
                ),
                (Some(noun), _) => with_options(noun.clone()),
                (None, Some(program)) => clap_definition(program).name(name).about(summary),
                (None, None) if name == "monitor" => monitor().about(summary),
                (None, None) => released.find_subcommand(name)?.clone(),
            })
        });
    root.subcommands(commands).after_help(AFTER_HELP)
}

/// Adds the common options to a noun, and gives each verb its own lines of the noun's examples.
fn with_options(noun: Command) -> Command {
    let name = noun.get_name().to_owned();
    let examples = noun
        .get_after_help()
        .map(ToString::to_string)
        .unwrap_or_default();
    Options::augment_args(noun).mut_subcommands(|verb| {
        let own = examples.lines().filter(|line| {
            line.split_whitespace()
                .take(3)
                .eq(["chat", &name, verb.get_name()])
        });
        let text = Vec::from_iter(own).join("\n");
        verb.after_help(format!("Examples:\n{text}"))
    })
}

/// The released parser reads `chat import slack` and its like, with the format as an argument.
fn import_formats(released: &Command) -> impl Iterator<Item = Command> {
    let formats = ImportFormat::value_variants()
        .iter()
        .filter_map(ValueEnum::to_possible_value);
    formats.map(|format| {
        let own: &[&str] = match format.get_name() {
            "slack" => &["download", "slack_token_file", "allow"],
            "irc" => &["room", "encoding", "zone"],
            "json" => &["files_folder"],
            _ => &[],
        };
        let options = released.get_arguments().filter(|option| {
            ["files", "dry_run"]
                .iter()
                .chain(own)
                .any(|id| option.get_id() == id)
        });
        let hidden = ["json", "yes"].map(|id| {
            Arg::new(id)
                .long(id)
                .hide(true)
                .action(clap::ArgAction::SetTrue)
        });
        Command::new(format.get_name().to_owned())
            .about(format.get_help().cloned().unwrap_or_default())
            .args(options.cloned().map(|option| option.hide_env(true)))
            .args(hidden)
            .display_order(0)
    })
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

/// Changes the released definition for its help. `routing` rewrites the spellings that this adds.
pub(in crate::cli) fn with_current_names(released: Command) -> Command {
    released.mut_subcommands(|mut command| {
        let old = command.get_name().to_owned();
        let name = command
            .get_visible_aliases()
            .next()
            .unwrap_or(&old)
            .to_owned();
        if name != old {
            command = command.visible_alias(None).name(&name).alias(old);
        }
        if let Some((_, new)) = REPLACED.iter().find(|replacement| replacement.0 == name) {
            command = command.before_help(format!(
                "This command keeps working for scripts. Its current name is: {new}"
            ));
        }
        if let Some((_, examples)) = EXAMPLES.iter().find(|examples| examples.0 == name) {
            command = command.after_help(format!("Examples:\n  {examples}\n"));
        }
        if name == "send" || name == "tail" {
            command = command.mut_args(|option| {
                if option.get_id() == "room" {
                    option.long(None).env(None).help(ROOM_HELP)
                } else {
                    option
                }
            });
            command = command.arg(Arg::new("room_option").long("room").hide(true));
        }
        if CLIENT_COMMANDS.contains(&name.as_str()) {
            command.arg(chat_option())
        } else {
            command
        }
    })
}

/// Replaces clap's list of the commands, which has no groups.
pub(super) fn with_grouped_commands(chat: Command) -> Command {
    let mut list = String::new();
    for (title, commands) in GROUPS {
        let _ = writeln!(list, "\n{title}:");
        for (name, summary) in *commands {
            let _ = writeln!(list, "  {name:12} {summary}");
        }
    }
    chat.help_template(format!("{{about-with-newline}}\n{{usage-heading}} {{usage}}\n{list}\nOptions:\n{{options}}{{after-help}}"))
}

pub(super) fn has_verb(noun: &str, verb: &str) -> bool {
    Noun::augment_subcommands(Command::new("chat"))
        .find_subcommand(noun)
        .is_some_and(|command| command.find_subcommand(verb).is_some())
}

pub(super) fn is_import_format(word: &str) -> bool {
    ImportFormat::from_str(word, false).is_ok()
}

/// Returns what to run in place of a command line that failed, if its first two words are a common guess.
#[rustfmt::skip]
pub(in crate::cli) fn advice_for(noun: &str, verb: &str) -> Option<&'static str> {
    Some(match (noun, verb) {
        ("user", "add" | "create" | "invite") => "chat invitation create",
        ("user", "remove" | "delete" | "rm" | "disable") => "chat user ban NAME; to delete their messages too, chat user erase NAME",
        ("user", "promote" | "demote") => "chat user role NAME ROLE",
        ("user", "2fa") => "chat user list --2fa off",
        ("room", "delete" | "remove" | "rm") => "chat room archive ROOM",
        ("room", "set" | "edit") => "chat room retention; chat room rename; chat room members",
        ("group", "remove") => "chat group drop GROUP PERSON; chat group delete GROUP",
        ("unban", _) => "chat user unban",
        ("erase", _) => "chat user erase",
        ("retention" | "retain", _) => "chat room retention; chat team set --retention",
        ("open", _) => "chat tui; to let everybody in, chat team set --access open",
        ("channel" | "channels", _) => "chat room",
        ("member" | "members" | "who" | "whois" | "online", _) => "chat user",
        ("history" | "read" | "messages" | "follow" | "watch", _) => "chat tail ROOM",
        ("dm" | "msg" | "message" | "tell", _) => "chat send @NAME TEXT",
        ("say" | "post" | "write" | "notify", _) => "chat send ROOM TEXT",
        ("page", verb) if verb.starts_with('-') || has_verb(noun, verb) => return None,
        ("page" | "urgent" | "alert", _) => "chat send ROOM --urgent '@NAME TEXT'",
        ("ack" | "acknowledge", _) => "chat page ack",
        ("resolve", _) => "chat page resolve",
        ("join" | "connect" | "pins", _) => "chat tui",
        ("mentions" | "inbox", _) => "chat unread",
        ("reply", _) => "chat send ROOM TEXT --reply-to LINK",
        ("approve" | "confirm", _) => "chat ask ROOM QUESTION --to NAME",
        ("upload" | "attach", _) => "chat send ROOM --file FILE",
        ("download", _) => "chat get LINK",
        ("find" | "grep", _) => "chat search WORDS",
        ("health" | "ping" | "check", _) => "chat status; chat doctor",
        ("nodes" | "cluster" | "servers", _) | ("node", "list" | "ls") => "chat machine list",
        ("start" | "serve" | "run", _) => "chat up",
        ("signin" | "auth", _) => "chat login URL",
        ("signout", _) => "chat logout",
        ("version", _) => "chat --version",
        ("bot" | "bots" | "token", _) => "chat app",
        _ => REPLACED.iter().find(|replacement| replacement.0 == noun)?.1,
    })
}
