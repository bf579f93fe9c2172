//! The options of the commands that manage people. An operator runs them on a node's machine.

use std::path::PathBuf;

use clap::{Args, Subcommand};

use super::Common;
use crate::cli::settings::value_parsers::{retention_days, room, room_name, user};
use crate::protocol::accounts::UserRef;
use crate::protocol::{RoomName, RoomRef, UserName};

/// The commands that manage people. They go to a local node that the same OS user runs, and need no password.
#[derive(Debug, Subcommand)]
pub enum PeopleCommand {
    /// List all members and apps, and the guests who were online in the last 30 days
    People {
        #[command(flatten)]
        shell: Shell,
    },
    /// Make somebody an owner, who can appoint administrators and close the chat to strangers
    Owner {
        #[arg(value_parser = user)]
        name: UserRef,
        /// Make the owner a member again
        #[arg(long)]
        off: bool,
        #[command(flatten)]
        shell: Shell,
    },
    /// Keep somebody out of the chat
    Remove {
        #[arg(value_parser = user)]
        name: UserRef,
        /// The reason, for the audit log
        #[arg(long, value_name = "TEXT", default_value = "")]
        why: String,
        /// Let the person in again
        #[arg(long)]
        undo: bool,
        #[command(flatten)]
        shell: Shell,
    },
    /// Admit only people with a password or an invitation
    Close {
        /// People without a password who may stay
        #[arg(long, value_name = "NAME", value_delimiter = ',', value_parser = user)]
        keep: Vec<UserRef>,
        #[command(flatten)]
        shell: Shell,
    },
    /// Admit everybody who can connect to a node
    Open {
        #[command(flatten)]
        shell: Shell,
    },
    /// Make an invitation
    Invite {
        /// Rooms that the invited person enters
        #[arg(value_name = "ROOM", value_parser = room_name)]
        rooms: Vec<RoomName>,
        /// Days for which it is valid, 365 at most
        #[arg(long, value_name = "COUNT", default_value_t = 7)]
        days: u32,
        /// How many people it lets in, 10000 at most
        #[arg(long, value_name = "COUNT", default_value_t = 1)]
        uses: u32,
        #[command(flatten)]
        shell: Shell,
    },
    /// List the valid sign-in codes and invitations, or revoke one
    Codes {
        /// Revoke the code or invitation that has this id in the list
        #[arg(long, value_name = "ID")]
        revoke: Option<String>,
        #[command(flatten)]
        shell: Shell,
    },
    /// Let somebody choose a new password, for example if they have lost theirs
    Reset {
        #[arg(value_parser = user)]
        name: UserRef,
        #[command(flatten)]
        shell: Shell,
    },
    /// Make a token that lets a script send messages to the given rooms
    App {
        /// The name under which the script appears
        #[arg(value_parser = UserName::parse)]
        name: UserName,
        /// A room to which it may send; repeatable
        #[arg(long = "room", value_name = "ROOM", value_parser = room, required_unless_present = "revoke")]
        rooms: Vec<RoomRef>,
        /// Let it read these rooms too
        #[arg(long)]
        read: bool,
        /// Make its token invalid
        #[arg(long)]
        revoke: bool,
        #[command(flatten)]
        shell: Shell,
    },
    /// Make a webhook URL to which Alertmanager, Grafana, GitHub and others can post
    Hook {
        /// The name under which the messages appear
        #[arg(value_parser = UserName::parse)]
        name: UserName,
        /// The room of the messages
        #[arg(long, value_name = "ROOM", value_parser = room)]
        room: RoomRef,
        #[command(flatten)]
        shell: Shell,
    },
    /// Delete messages after a number of days, in one room or in the whole chat
    Retain {
        /// Days for which messages are kept, or `forever` [default: show the current limit]
        #[arg(value_name = "DAYS", value_parser = retention_days)]
        days: Option<u32>,
        /// An open room [default: all rooms, private ones and direct conversations too]
        #[arg(long, value_name = "ROOM", value_parser = room)]
        room: Option<RoomRef>,
        /// Delete older messages at once, without the hour in which a mistake can be undone
        #[arg(long, requires = "days")]
        now: bool,
        #[command(flatten)]
        shell: Shell,
    },
    /// Forget a node that is gone for good, so that upgrades and removals of users no longer wait for it
    Forget {
        /// The node's name, or `all` for every node that is not linked
        node: String,
        #[command(flatten)]
        shell: Shell,
    },
    /// Show the audit log: who made which decision about people
    Audit {
        /// Number of entries
        #[arg(short = 'n', long, value_name = "COUNT", default_value_t = 50)]
        lines: usize,
        #[command(flatten)]
        shell: Shell,
    },
}

/// The node that carries the command out, and the form of the answer.
#[derive(Debug, Args)]
pub struct Shell {
    /// The data folder of a node that runs here [default: the node that started last]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Print one JSON object
    #[arg(long)]
    pub json: bool,
    #[command(flatten)]
    pub common: Common,
}

impl PeopleCommand {
    pub fn shell(&self) -> &Shell {
        match self {
            PeopleCommand::People { shell }
            | PeopleCommand::Owner { shell, .. }
            | PeopleCommand::Remove { shell, .. }
            | PeopleCommand::Close { shell, .. }
            | PeopleCommand::Open { shell }
            | PeopleCommand::Invite { shell, .. }
            | PeopleCommand::Codes { shell, .. }
            | PeopleCommand::Reset { shell, .. }
            | PeopleCommand::App { shell, .. }
            | PeopleCommand::Hook { shell, .. }
            | PeopleCommand::Retain { shell, .. }
            | PeopleCommand::Forget { shell, .. }
            | PeopleCommand::Audit { shell, .. } => shell,
        }
    }
}
