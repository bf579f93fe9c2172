//! The pane that shows one thread in place of its room, or beside it.

use chat_protocol::server::Message;
use chat_protocol::{MessageId, Ts};

use super::State;
use crate::model::room::{ScrollPosition, TuiRoom};
use crate::model::timeline::ItemPosition;

/// A thread, with its own messages, scroll position and composer. They are held as a room with the name of the thread's
/// room. While the pane is open, [`State::room`] returns that one, so scrolling, selecting and writing work as anywhere.
#[derive(Clone, Debug)]
pub(crate) struct ThreadPane {
    /// The first message.
    pub root: MessageId,
    pub room: TuiRoom,
    /// Whether the user follows the thread, once the node has said so.
    pub is_followed: Option<bool>,
    /// The reply to which the user has jumped, until it has loaded.
    pub jump_to: Option<MessageId>,
    /// The position to which the user has gone back, until the thread has loaded.
    pub resume_at: Option<ScrollPosition>,
    /// The first reply that the room has announced as new.
    pub first_new: Option<MessageId>,
    /// The messages are outdated or from the offline copy, and the client requests the thread from this time on.
    pub reload_at: Option<Ts>,
    /// One of the thread's pages has changed, and the client requests their timelines from this time on.
    pub reload_timeline_at: Option<Ts>,
}

impl State {
    /// Returns whether the replies of this room appear only in their threads.
    pub(crate) fn folds_replies_in(&self, room: &TuiRoom) -> bool {
        !self.device.shows_replies && !room.is_conversation()
    }

    /// Returns whether a message is a reply that does not count as unread in its room.
    pub(crate) fn is_left_to_thread(
        &self,
        room: &TuiRoom,
        message: &Message,
        is_live: bool,
    ) -> bool {
        message.reply_to.is_some()
            && self.folds_replies_in(room)
            && !room.details.threads.broadcasts.contains(&message.id)
            && !self.is_named_in(message, is_live)
    }

    /// Returns the position of the open thread's first unread reply, if that is loaded.
    pub(crate) fn first_unread_reply(&self) -> Option<&ItemPosition> {
        let pane = self.thread.as_deref()?;
        let first = self.unread_thread(&pane.root)?.first_unread.as_ref()?;
        pane.room.timeline.position(first)
    }

    /// Returns how many unread messages the shown room or thread has after a jump past them.
    pub(crate) fn skipped_unread(&self) -> u32 {
        match (self.room(), &self.thread) {
            (Some(room), None) if room.count.has_jumped => room.unread,
            (Some(room), Some(pane)) if room.count.has_jumped => self
                .unread_thread(&pane.root)
                .map_or(0, |thread| thread.unread),
            _ => 0,
        }
    }

    /// Returns whether a reply in the shown room or thread was also sent to the room.
    pub(crate) fn is_broadcast(&self, id: &MessageId) -> bool {
        let room = self.rooms.get(self.active);
        room.is_some_and(|room| room.details.threads.broadcasts.contains(id))
    }

    /// Returns whether the room's next read marker has to leave replies unread.
    pub(crate) fn reads_folded(&self, room: &TuiRoom) -> bool {
        room.timeline.may_have_unread_replies && self.folds_replies_in(room)
    }

    /// Returns whether a reply to a message on the screen belongs into a thread that is not open.
    pub(crate) fn shows_folded_room(&self) -> bool {
        self.thread.is_none() && self.room().is_some_and(|room| self.folds_replies_in(room))
    }

    /// Returns to the room. A draft in the pane waits until the user opens the thread again.
    pub(crate) fn close_thread(&mut self) {
        let Some(pane) = self.thread.take() else {
            return;
        };
        self.selection = None;
        if pane.room.composer.snapshot().is_some() {
            self.drafts.threads.push(*pane);
        }
    }

    /// Returns the open pane, and the closed ones that have a draft.
    pub(crate) fn thread_panes(&self) -> impl Iterator<Item = &ThreadPane> {
        self.thread
            .as_deref()
            .into_iter()
            .chain(&self.drafts.threads)
    }

    pub(crate) fn thread_panes_mut(&mut self) -> impl Iterator<Item = &mut ThreadPane> {
        self.thread
            .as_deref_mut()
            .into_iter()
            .chain(&mut self.drafts.threads)
    }

    /// Returns all that hold messages: the rooms, and the open thread.
    pub(crate) fn rooms_and_thread(&mut self) -> impl Iterator<Item = &mut TuiRoom> {
        let pane = self.thread.as_deref_mut().map(|pane| &mut pane.room);
        self.rooms.iter_mut().chain(pane)
    }
}
