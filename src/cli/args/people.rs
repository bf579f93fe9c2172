//! The options of the commands that manage people. An operator runs them on a node's machine.

use std::path::PathBuf;

use chat_protocol::accounts::UserRef;
use chat_protocol::{RoomName, RoomRef, UserName};
use clap::{Args, Subcommand};

use super::Common;
use crate::cli::settings::value_parsers::{room, room_name, user};

/// The commands that manage people. They go to a local node that the same OS user runs, and need no password.
#[derive(Debug, Subcommand)]
pub enum PeopleCommand {
    /// List all members and apps, and the guests who were online in the last 30 days
    People {
        #[command(flatten)]
        shell: Shell,
    },
    /// Make somebody an owner, who can appoint administrators and make the chat invite-only
    Owner {
        /// The person's name in the chat, as `chat user list` lists it; they must have signed in once
        #[arg(value_parser = user)]
        name: UserRef,
        /// Make the owner a member again
        #[arg(long)]
        off: bool,
        #[command(flatten)]
        shell: Shell,
    },
    /// Ban a person: sign them out on all devices, and keep them out of the chat
    #[command(visible_alias = "ban")]
    Remove {
        /// The person's name in the chat, as `chat user list` lists it
        #[arg(value_parser = user)]
        name: UserRef,
        /// The reason, for the audit log
        #[arg(long, value_name = "TEXT", default_value = "")]
        why: String,
        /// Lift the ban
        #[arg(long)]
        undo: bool,
        #[command(flatten)]
        shell: Shell,
    },
    /// Make the chat invite-only: people need a password or an invitation
    #[command(visible_alias = "invite-only")]
    Close {
        /// People without a password who may stay
        #[arg(long, value_name = "NAME", value_delimiter = ',', value_parser = user)]
        keep: Vec<UserRef>,
        #[command(flatten)]
        shell: Shell,
    },
    /// Create an invitation to the chat: a code and a link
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
    #[command(visible_alias = "invitations")]
    Codes {
        /// Revoke the code or invitation that has this id in the list
        #[arg(long, value_name = "ID")]
        revoke: Option<String>,
        #[command(flatten)]
        shell: Shell,
    },
    /// Create a code with which a person sets a new password
    #[command(visible_alias = "reset-password")]
    Reset {
        /// The person's name in the chat, as `chat user list` lists it
        #[arg(value_parser = user)]
        name: UserRef,
        #[command(flatten)]
        shell: Shell,
    },
    /// Create an app: a token that lets a script send messages to the given rooms
    App {
        /// The name under which its messages appear
        #[arg(value_parser = UserName::parse)]
        name: UserName,
        /// A room to which it may send; repeatable
        #[arg(long = "room", value_name = "ROOM", value_parser = room, required_unless_present = "revoke")]
        rooms: Vec<RoomRef>,
        /// Make it a bot, which also reads these rooms, reacts, and gets direct messages
        #[arg(long)]
        read: bool,
        /// Revoke its token
        #[arg(long)]
        revoke: bool,
        #[command(flatten)]
        shell: Shell,
    },
    /// Create an incoming webhook: a URL to which Alertmanager, Grafana, GitHub and others can post
    #[command(visible_alias = "webhook")]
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
    /// Forget a node or a bridge that is gone for good, so that it raises no alarm and nothing waits for it
    #[command(visible_alias = "forget-node")]
    Forget {
        /// Its name, or `all` for all that are not linked
        node: String,
        #[command(flatten)]
        shell: Shell,
    },
    /// Show the audit log: who invited, banned or appointed whom
    #[command(visible_alias = "audit-log")]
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
            | PeopleCommand::Invite { shell, .. }
            | PeopleCommand::Codes { shell, .. }
            | PeopleCommand::Reset { shell, .. }
            | PeopleCommand::App { shell, .. }
            | PeopleCommand::Hook { shell, .. }
            | PeopleCommand::Forget { shell, .. }
            | PeopleCommand::Audit { shell, .. } => shell,
        }
    }
}
