//! The events that the terminal client handles, and the effects that it requests.

use chat_client::ClientEvent;
use chat_common::private_file::OnDisk;
use chat_protocol::text::{parse_emoji, parse_topic};
use chat_protocol::{ClientFrame, MessageId, Nonce, RoomRef, Text, Ts, Uid, UserName};
use crossterm::event::{KeyEvent, MouseEvent};
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use super::former_user::FormerUser;
use super::quiet::Quiet;

/// An input of the state machine, `update`. The state machine reads no clock: it learns the time from
/// [`TuiEvent::Tick`].
#[derive(Clone, Debug)]
pub enum TuiEvent {
    Key(KeyEvent),
    /// Pasted text, in one piece.
    Paste(String),
    Mouse(MouseEvent),
    /// The terminal's new size, in columns and rows.
    Resize(u16, u16),
    /// Whether the terminal's window now has the focus.
    Focus(bool),
    Net(ClientEvent),
    /// The result of copying a text. `arrives` is false if the terminal is known to have no clipboard access.
    Copied {
        chars: usize,
        arrives: bool,
    },
    /// The machine's new time zone.
    Zone(TimeZone),
    /// The current time. The runtime sends a tick before each keyboard, mouse or network event, and also several times
    /// a second.
    Tick(Ts),
}

/// Something that the state machine wants done. The runtime does it, because the state machine itself uses no files,
/// network or terminal.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Overwrite the saved outbox: the user's messages and changes that no node has acknowledged.
    Keep(Vec<OutboxEntry>),
    /// Save the user's rooms for the next start.
    KeepRooms(Vec<RoomRef>),
    /// Save the drafts, so that they survive even a crash.
    KeepDrafts(OnDisk),
    /// Ring the terminal's bell.
    Bell,
    /// Show a desktop notification.
    Notify(DesktopNotification),
    /// Set the window's title.
    Title(String),
    /// Save the quiet hours for the next start.
    KeepQuiet(Option<Quiet>),
    /// Save the muted rooms for the next start.
    KeepMuted(Vec<RoomRef>),
    /// Save the ignored users for the next start.
    KeepIgnored(Vec<UserName>),
    /// Save the user's previous guest account, so that the user can switch back to it.
    KeepFormerUser(Option<FormerUser>),
    /// Copy this text to the terminal's clipboard. The text is already sanitized.
    Copy(String),
    /// Redraw the whole screen.
    Redraw,
    Quit,
}

/// A notification. Both texts are sanitized for a terminal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DesktopNotification {
    pub title: String,
    /// The text below the title.
    pub words: String,
}

/// A message or change that the user has submitted and no node has acknowledged, as the outbox file stores it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OutboxEntry {
    /// The author. Nodes deduplicate messages by author and nonce, so resending this entry from another account would
    /// store the message a second time.
    pub uid: Option<Uid>,
    /// The room or conversation as the protocol names it, such as `ops` or `@bob`.
    pub room: String,
    /// The id of the recipient in a direct conversation, or `None` if the client does not know the id. The node then
    /// finds the recipient by the name in `room`, such as `@bob`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub with: Option<Uid>,
    pub nonce: Nonce,
    /// When the user wrote the entry. The screen shows this time beside a message that waits for its acknowledgement.
    pub ts: Ts,
    /// The reason why a node has rejected the entry. The client sends a failed entry again only at the user's request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<String>,
    #[serde(flatten)]
    pub what: OutboxContent,
}

impl OutboxEntry {
    /// Returns whether this entry is a new message. The other entries are changes such as edits, which are shown on the
    /// affected message instead of as a separate row.
    pub fn is_message(&self) -> bool {
        matches!(self.what, OutboxContent::Message { .. })
    }

    pub fn text(&self) -> &str {
        match &self.what {
            OutboxContent::Message { text, .. } => text.as_str(),
            OutboxContent::Change { .. } => "",
        }
    }

    pub fn reply_to(&self) -> Option<&MessageId> {
        match &self.what {
            OutboxContent::Message { reply_to, .. } => reply_to.as_ref(),
            OutboxContent::Change { .. } => None,
        }
    }
}

/// A new message, or a change to an existing message or room.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum OutboxContent {
    Message {
        text: Text,
        reply_to: Option<MessageId>,
    },
    Change {
        change: OutboxChange,
    },
}

/// A change that the user has made to a message or a room, as the outbox file stores it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum OutboxChange {
    Edit {
        id: MessageId,
        text: Text,
        /// The text that the user saw, if they made the edit without a connection. The edit is held back until the client
        /// has compared this with the node's text.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaces: Option<String>,
    },
    Delete {
        id: MessageId,
    },
    React {
        id: MessageId,
        emoji: String,
        on: bool,
    },
    Topic {
        topic: String,
        /// The topic that the user saw, as for an edit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaces: Option<String>,
    },
    /// `deferred_at` is the page's last snooze or handover that the user saw.
    Acknowledge {
        id: MessageId,
        deferred_at: Ts,
    },
}

impl OutboxChange {
    /// Returns whether the emoji or topic is valid. The change may come from the outbox file, which the user may have
    /// edited.
    pub fn is_valid(&self) -> bool {
        match self {
            OutboxChange::Edit { .. }
            | OutboxChange::Delete { .. }
            | OutboxChange::Acknowledge { .. } => true,
            OutboxChange::React { emoji, .. } => {
                parse_emoji(emoji).is_ok_and(|parsed| parsed == *emoji)
            }
            OutboxChange::Topic { topic, .. } => {
                parse_topic(topic).is_ok_and(|parsed| parsed == *topic)
            }
        }
    }

    /// Returns `None` for an acknowledgement, which is no write to a room.
    pub fn frame(self, room: RoomRef, nonce: Option<Nonce>) -> Option<ClientFrame> {
        let after = None;
        Some(match self {
            OutboxChange::Edit { id, text, .. } => ClientFrame::Edit {
                room,
                id,
                text,
                nonce,
                after,
            },
            OutboxChange::Delete { id } => ClientFrame::Delete {
                room,
                id,
                nonce,
                after,
            },
            OutboxChange::React { id, emoji, on } => ClientFrame::React {
                room,
                id,
                emoji,
                on,
                nonce,
                after,
            },
            OutboxChange::Topic { topic, .. } => ClientFrame::Topic {
                room,
                topic,
                nonce,
                after,
            },
            OutboxChange::Acknowledge { .. } => return None,
        })
    }
}
