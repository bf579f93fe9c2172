//! Configuration of the terminal client. It includes the callbacks and files with which the client saves its rooms,
//! settings, drafts and unsent messages for the next start.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io;
use std::path::PathBuf;

use chat_client::Seek;
use chat_client::keyring::Keyring;
use chat_protocol::accounts::TicketCode;
use chat_protocol::server::Session;
use chat_protocol::{MessageId, RoomRef, UserName};

use super::{AccountFiles, Confinement};
use crate::input::keymap::Keymap;
use crate::model::quiet::Quiet;
use crate::text::sanitize::Emoji;
use crate::text::theme::Ground;
use crate::tty::graphics::ImageSetting;

/// A callback that saves the token of a session, so that the next start signs in as the same user.
pub type KeepSession = Box<dyn FnMut(&Session) -> io::Result<()> + Send>;

/// A callback that saves a list of rooms for the next start: either the joined rooms or the muted rooms.
pub type KeepRooms = Box<dyn FnMut(&[RoomRef]) -> io::Result<()> + Send>;

/// A callback that saves the list of ignored users for the next start.
pub type KeepPeople = Box<dyn FnMut(&[UserName]) -> io::Result<()> + Send>;

/// A callback that saves which room was shown last, so that the next start shows it again.
pub type KeepShown = Box<dyn FnMut(&RoomRef) -> io::Result<()> + Send>;

/// The files of unsent messages and of drafts. Several clients of one user may share them.
#[derive(Debug)]
pub struct KeptFiles {
    pub unsent: PathBuf,
    pub drafts: PathBuf,
}

impl KeptFiles {
    /// Returns the path of the file that stores the user's previous guest account, for switching back to it.
    pub fn former_user(&self) -> PathBuf {
        self.beside_drafts("former")
    }

    /// Returns the path of the file with the settings that commands change, such as `/replies`.
    pub(crate) fn settings(&self) -> PathBuf {
        self.beside_drafts("settings")
    }

    /// Returns the path of the list of the files that the user has attached and not yet sent.
    pub(crate) fn attachments(&self) -> PathBuf {
        self.beside_drafts("attachments")
    }

    pub(crate) fn offline_copy(&self) -> PathBuf {
        self.beside_drafts(super::OFFLINE_FOLDER)
    }

    pub(super) fn beside_drafts(&self, folder: &str) -> PathBuf {
        let name = self.drafts.file_name().unwrap_or_default();
        let drafts = self.drafts.parent().unwrap_or(&self.drafts);
        drafts.with_file_name(folder).join(name)
    }
}

/// A callback that saves the hours without bell and notifications for the next start.
pub type KeepQuiet = Box<dyn FnMut(Option<Quiet>) -> io::Result<()> + Send>;

/// Called once the client is connected, and again with each name of the team, to save how this chat is found.
pub type KeepChat = Box<dyn FnMut(Option<&str>) -> std::io::Result<()> + Send>;

pub struct Config {
    /// Addresses of nodes, `host:port`, tried in this order.
    pub nodes: Vec<String>,
    /// Looks for other nodes when none of `nodes` responds; `None` if the user has specified the nodes explicitly.
    pub seek: Option<Box<dyn Seek>>,
    /// The user name with which the client signs in.
    pub name: UserName,
    /// The token of an earlier session, to continue as the same user.
    pub token: Option<String>,
    /// Administrator tokens of the nodes whose data folder this program can read. Each token makes the user an
    /// administrator at its node. The map's keys are a node's address and name, as in `127.0.0.1:9001 n1`, or its name
    /// alone.
    pub admin: BTreeMap<String, String>,
    /// The rooms and conversations to open at the start.
    pub rooms: Vec<RoomRef>,
    /// The room to show at the start; without one, the first of `rooms`.
    pub shown: Option<RoomRef>,
    /// Called when another room is shown, to save it for the next start.
    pub keep_shown: KeepShown,
    /// The files for unsent messages and drafts.
    pub kept: KeptFiles,
    /// Called with each session that is opened, to save its token. With the token, the next start signs in as the same
    /// user.
    pub keep_session: KeepSession,
    /// Called when this client has joined or left a room, to save the list for the next start.
    pub keep_rooms: KeepRooms,
    /// The hours without bell and notifications.
    pub quiet: Option<Quiet>,
    /// Called when the quiet hours have changed, to save them for the next start.
    pub keep_quiet: KeepQuiet,
    /// Muted rooms, in which only mentions count as unread.
    pub muted: BTreeSet<String>,
    /// Called when the muted rooms have changed, to save them for the next start.
    pub keep_muted: KeepRooms,
    /// Ignored users, whose messages are not shown.
    pub ignored: Vec<UserName>,
    /// Called when the ignored users have changed, to save them for the next start.
    pub keep_ignored: KeepPeople,
    /// Highlight words: a message that contains one counts as a mention of the user.
    pub words: Vec<String>,
    /// Shows texts as they were typed, without Markdown.
    pub plain: bool,
    /// Hides the notices of users who join and leave.
    pub hides_joins: bool,
    /// Whether to draw with colours.
    pub colour: bool,
    /// The background for which the client chooses its colours: dark, light, or the terminal's own.
    pub ground: Ground,
    /// How to show emoji that consist of several characters. With `None`, the client chooses by the type of the
    /// terminal.
    pub emoji: Option<Emoji>,
    /// Whether the client handles the mouse wheel and clicks. If so, the user must hold Shift to select text.
    pub mouse: bool,
    /// Opens the monitoring pane at the start.
    pub monitor: bool,
    pub keys: Keymap,
    /// Whether to open the rooms that the user has joined on other devices while this client was not running.
    pub opens_own_rooms: bool,
    /// The one-time code to sign in with, from another device or from an invitation.
    pub ticket: Option<TicketCode>,
    /// Whether the user has named the rooms, and so wants to be a member even of those that the user has left.
    pub joins_rooms: bool,
    /// The message to show, from a link.
    pub message: Option<MessageId>,
    pub images: ImageSetting,
    pub confinement: Confinement,
    pub keep_chat: Option<KeepChat>,
    /// `None` over SSH, where each key has a folder for one account.
    pub account_files: Option<AccountFiles>,
    pub keyring: Option<Box<dyn Keyring>>,
    /// Whether the token is known to belong to the chat at these addresses. Otherwise the user may be new there.
    pub expects_own_chat: bool,
    /// The command that runs `chat` in the user's shell, for the examples in an empty lobby.
    pub chat_command: Option<String>,
}

impl fmt::Debug for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Config")
            .field("nodes", &self.nodes)
            .field("name", &self.name)
            .field("rooms", &self.rooms)
            .finish_non_exhaustive()
    }
}
