//! The offline copy with the state of its synchronization, and whether the screen shows it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_client::token_verdict::TokenVerdict;
use chat_protocol::files::FileKey;
use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{MessageId, Ts, Uid};

use super::{Me, State};
use crate::model::message_list::{ListKind, MessageList};
use crate::model::offline_copy::{OfflineCopy, RoomCopy};
use crate::model::room::TuiRoom;

#[derive(Clone, Debug, Default)]
pub(crate) struct Offline {
    pub copy: OfflineCopy,
    pub sync: CopySync,
    /// Whether the node allows the copy on a disk.
    pub may_persist: bool,
    /// Whether the user has typed `/offline off` on this device.
    pub is_turned_off: bool,
    /// Whether the disk lacks the last `/offline on` or `off`.
    pub has_unsaved_choice: bool,
    /// The copy's user, if the client has started without a server.
    pub reader: Option<Me>,
    /// The user whose chat the client expects at its start.
    pub expected_user: Option<Uid>,
    /// Set from when a server does not know the user's token, until the next session.
    pub other_server: Option<OtherServer>,
    /// When a node last checked the copy for this client.
    pub synced_at: Option<Ts>,
    /// Whether the client is connected to a bridge that reaches no node.
    pub bridge_lacks_node: bool,
    /// Since when no node answers.
    pub lost_at: Option<Ts>,
    pub is_shown: bool,
    /// The rooms that "next unread" has left without a node. They stay unread, so it would return to them for ever.
    pub passed_rooms: BTreeSet<String>,
    /// When the client last looked for expired messages and changed rooms.
    pub checked_at: Option<Ts>,
}

#[derive(Clone, Debug)]
pub(crate) struct OtherServer {
    /// `None` once that server no longer answers.
    pub verdict: Option<TokenVerdict>,
    /// Whether it has answered in this round through the addresses.
    pub has_just_answered: bool,
}

/// The synchronization within one session.
#[derive(Clone, Debug, Default)]
pub(crate) struct CopySync {
    pub due_at: Option<Ts>,
    /// Whether the copy has missed nothing, so that live messages continue it without a gap.
    pub is_current: bool,
    /// The open rooms at the last request.
    pub rooms: BTreeSet<String>,
    /// The changes since the pending request, which its answer may lack. `None` makes the client discard that answer.
    pub overlapped: Option<Vec<CopyChange>>,
    /// For each pinned file whose download has failed: the time of the next attempt, and the pause before it.
    pub failed_files: BTreeMap<FileKey, (Ts, Duration)>,
}

#[derive(Clone, Debug)]
pub(crate) enum CopyChange {
    Message(Box<Message>),
    Update(Box<MessageUpdate>),
    Expired { room: Option<String>, before: Ts },
    RoomLost(String),
    Broadcast { room: String, id: MessageId },
}

impl Offline {
    /// Returns the copied rooms whose edits and deletions do not arrive live.
    pub(crate) fn unjoined_rooms(&self) -> impl Iterator<Item = &String> {
        self.copy
            .rooms
            .keys()
            .filter(|name| !name.starts_with('@') && !self.sync.rooms.contains(*name))
    }
}

impl State {
    /// Returns the user whose mentions are highlighted, even without a session.
    pub(crate) fn reader(&self) -> Option<&Me> {
        self.me.as_ref().or(self.offline.reader.as_ref())
    }

    /// Returns the user in whose name a new message may be sent, if that is known.
    pub(crate) fn author(&self) -> Option<Uid> {
        let present = self.me.as_ref().map(|me| me.uid.clone());
        present.or_else(|| self.offline.expected_user.clone())
    }

    /// Returns the banner that says which server answers in place of the user's chat, and what the user can do.
    pub(crate) fn other_server_banner(&self) -> Option<String> {
        let cause = self.offline.other_server.as_ref()?.verdict?.text();
        let deleting = match self.offline.copy.stamp {
            Some(_) => "; /offline delete deletes the offline copy",
            None => "",
        };
        Some(format!(
            "{cause}. Wait for your chat, or /signin here{deleting}"
        ))
    }

    /// Returns whether requests reach a node.
    pub(crate) fn has_node(&self) -> bool {
        self.is_online() && !self.offline.bridge_lacks_node
    }

    pub(crate) fn copy_of(&self, room: &TuiRoom) -> Option<&RoomCopy> {
        let copy = self.offline.copy.rooms.get(&room.name)?;
        let people = copy.heading.with.as_ref().zip(room.with.as_ref());
        people.is_none_or(|(then, now)| then == now).then_some(copy)
    }

    /// Returns the room's copy and the thread's first message, for a pin with replies in a list from the offline copy.
    pub(crate) fn copied_thread<'a>(
        &'a self,
        list: &MessageList,
        pin: &'a Message,
    ) -> Option<(&'a RoomCopy, &'a MessageId)> {
        let copy = self
            .copy_of(self.room()?)
            .filter(|_| list.is_copy && matches!(list.kind, ListKind::Pins(_)))?;
        let root = copy.root_of(pin);
        (copy.reply_count(root) > 0).then_some((copy, root))
    }

    /// Returns a label such as `offline copy from 09:41 (3 h ago)`, if there is a copy.
    pub(crate) fn copy_label(&self) -> Option<String> {
        let contact = self.offline.copy.stamp.as_ref()?.contact;
        let (form, age) = match self.now.since(contact).as_secs() / 60 {
            0 => ("%H:%M", "just now".to_owned()),
            minutes @ 1..60 => ("%H:%M", format!("{minutes} min ago")),
            minutes @ 60..2880 => ("%a %H:%M", format!("{} h ago", minutes / 60)),
            minutes => ("%-d %b", format!("{} days ago", minutes / 1440)),
        };
        Some(format!(
            "offline copy from {} ({age})",
            self.format_time(contact, form)
        ))
    }
}
