//! The slash commands of all clients: their names, arguments and help. `table.rs` has a row for each.
//!
//! A client keeps only its handlers. It gets an enum of the commands that the table gives it, such as
//! [`TerminalCommand`], and matches on that enum, so a missing or a needless handler does not compile. The web app gets
//! the same as TypeScript, from `src/protocol/typescript/slash_commands.rs`.

#[macro_use]
mod table_macro;
mod table;

pub use self::table::{IrcCommand, TelnetCommand, TerminalCommand, WebCommand};

/// The value of [`SlashCommand::words_max`] for a command without a limit.
pub const ANY_WORDS: usize = usize::MAX;

/// A row of the table, as one client sees it.
#[derive(Debug)]
pub struct SlashCommand {
    /// The names that the user can type after the slash. Help shows only the first one.
    pub names: &'static [&'static str],
    /// The arguments as help shows them, such as `NAME [TEXT]`.
    pub arguments: &'static str,
    /// The terminal client and the web app refuse more words, so that no command acts on something other than what was
    /// typed. Telnet refuses them only after a command without arguments, and IRC leaves it to its handlers, because
    /// their users type lines such as `/part ops good night`.
    pub words_max: usize,
    pub help: &'static str,
    /// The heading under which help lists the command.
    pub section: &'static str,
    /// Telnet's help has to fit a screen of 24 lines, so some commands appear only in the help of another one.
    pub has_line_in_help: bool,
}

impl SlashCommand {
    pub fn name(&self) -> &'static str {
        self.names[0]
    }

    /// The help of the terminal client and the web app shows such a command only if the user searches for it.
    pub fn is_administration(&self) -> bool {
        self.section == "Administration and moderation"
    }

    /// Returns the name and the arguments without a slash, such as `join ROOM`.
    pub fn usage(&self) -> String {
        match self.arguments {
            "" => self.name().to_owned(),
            arguments => format!("{} {arguments}", self.name()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn no_client_has_two_commands_with_the_same_name() {
        for rows in [
            TerminalCommand::ROWS,
            WebCommand::ROWS,
            TelnetCommand::ROWS,
            IrcCommand::ROWS,
        ] {
            let mut seen = BTreeSet::new();
            for name in rows.iter().flat_map(|row| row.names) {
                assert!(seen.insert(name), "/{name} is in two rows");
            }
        }
    }

    #[test]
    fn a_command_is_found_by_each_of_its_names_in_any_case() {
        for &command in TerminalCommand::ALL {
            for name in command.row().names {
                assert_eq!(TerminalCommand::find(name), Some(command));
                assert_eq!(TerminalCommand::find(&name.to_uppercase()), Some(command));
            }
        }
        assert_eq!(TerminalCommand::find("settings"), None);
    }

    #[test]
    fn the_table_begins_with_twenty_commands_and_sets_administration_apart() {
        for rows in [TerminalCommand::ROWS, WebCommand::ROWS] {
            let first = rows.iter().take_while(|row| row.section == "Every day");
            assert_eq!(first.count(), 20);
        }
        assert!(TerminalCommand::Ban.row().is_administration());
        assert!(!TerminalCommand::Admin.row().is_administration());
    }

    #[test]
    fn a_column_of_one_client_does_not_change_the_others() {
        assert_eq!(IrcCommand::Nick.row().usage(), "rename NAME");
        assert_eq!(WebCommand::Nick.row().usage(), "nick [NAME]");
        assert_eq!(TelnetCommand::Nick.row().usage(), "nick NAME");
    }
}
