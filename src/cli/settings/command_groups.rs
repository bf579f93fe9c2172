//! The list of commands in `chat --help`: in groups, and with one short line each.

use std::fmt::Write;

use clap::Command;

/// Each group's title, and the name and summary of its commands.
#[rustfmt::skip]
const GROUPS: &[(&str, &[(&str, &str)])] = &[
    ("Run the chat", &[
        ("up", "Run nodes and the bridge for browsers (the default)"),
        ("node", "Run one node (chat-node)"),
        ("web", "Run the bridge for browsers (chat-web)"),
        ("tui", "Open the terminal client (chat-tui)"),
    ]),
    ("Messages", &[
        ("send", "Send a message to a room"),
        ("tail", "Print a room's newest messages"),
        ("get", "Fetch the file of a message"),
        ("export", "Export the messages of rooms"),
        ("import", "Import messages from Slack, Mattermost or IRC"),
        ("room", "Rename or archive a room"),
        ("retain", "Delete messages after a number of days"),
    ]),
    ("People and access", &[
        ("people", "List members, guests and apps"),
        ("owner", "Make a person an owner, or print the owner's link"),
        ("group", "List or set the groups such as @oncall"),
        ("team", "Set the team's name, rooms and invitation link"),
        ("invite", "Make an invitation to the chat"),
        ("external", "List or change the external members"),
        ("codes", "List or revoke invitations and sign-in codes"),
        ("close", "Make the chat invite-only"),
        ("open", "Open the chat to everybody"),
        ("reset", "Let a person set a new password"),
        ("remove", "Ban a person from the chat"),
        ("erase", "Ban a person, and erase all their messages"),
        ("signon", "List, unlink or move the members who use single sign-on"),
        ("2fa", "Require two-factor authentication, or reset a member's"),
        ("end-access", "End everybody's access after an operator has left"),
        ("claim", "Give an imported person's messages to their account"),
        ("audit", "Show the audit log"),
    ]),
    ("Apps and webhooks", &[
        ("app", "Create or revoke an app's token"),
        ("hook", "Create an incoming webhook for a room"),
        ("forward", "Post a room's messages to an outgoing webhook"),
    ]),
    ("Nodes and data", &[
        ("doctor", "Check for common mistakes, and say how to fix them"),
        ("test-mail", "Try the settings for e-mail"),
        ("status", "Show whether all nodes are up"),
        ("files", "Show the space that files take on a node"),
        ("backup", "Save a node's data in one file"),
        ("restore", "Create a node's data folder from a backup"),
        ("machine", "Add a machine to the chat"),
        ("forget", "Forget a node or a bridge that is gone for good"),
    ]),
    ("Shell", &[
        ("completions", "Print shell completions"),
        ("man", "Write the man pages"),
    ]),
];

/// The width of the column with the names.
const NAME_CHARS: usize = 22;

/// Replaces clap's list of the commands, which has no groups.
pub(super) fn with_grouped_commands(chat: Command) -> Command {
    let mut list = String::new();
    for (title, commands) in GROUPS {
        let _ = writeln!(list, "{title}:");
        for (name, summary) in *commands {
            let aliases = chat.find_subcommand(name).into_iter();
            let mut names: Vec<&str> = aliases.flat_map(Command::get_visible_aliases).collect();
            names.push(name);
            let _ = writeln!(list, "  {:NAME_CHARS$} {summary}", names.join(", "));
        }
        list.push('\n');
    }
    chat.help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{list}\
         `chat COMMAND --help` explains a command.\n\nOptions:\n{{options}}{{after-help}}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::Program;

    #[test]
    fn every_command_is_in_one_group() {
        let chat = Program::Chat.options();
        let mut commands: Vec<&str> = chat.get_subcommands().map(Command::get_name).collect();
        let listed = GROUPS.iter().flat_map(|(_, commands)| *commands);
        let mut listed: Vec<&str> = listed.map(|(name, _)| *name).collect();
        commands.sort_unstable();
        commands.dedup();
        listed.sort_unstable();
        assert_eq!(listed, commands);
    }

    #[test]
    fn the_list_shows_both_names_of_a_command_and_fits_80_columns() {
        let help = with_grouped_commands(Program::Chat.options())
            .render_help()
            .to_string();
        assert!(help.contains("  ban, remove "), "{help}");
        let mut commands = help.lines().filter(|line| line.starts_with("  "));
        assert!(commands.all(|line| line.len() <= 80), "{help}");
    }

    #[test]
    fn every_argument_of_a_command_is_explained() {
        for command in Program::Chat.options().get_subcommands() {
            for arg in command.get_arguments().filter(|arg| !arg.is_hide_set()) {
                assert!(arg.get_help().is_some(), "{command} {}", arg.get_id());
            }
        }
    }
}
