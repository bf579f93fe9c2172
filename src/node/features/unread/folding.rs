//! Divides the unread replies between a room and its threads, for clients that show replies only in their threads.

use chat_protocol::MessageId;

use super::counter::{Counter, NEVER, ReadState};
use crate::store::{ScannedMessage, StoreError};

impl Counter<'_> {
    /// Returns whether a message is a reply that does not count for its room.
    pub(super) fn is_left_to_thread(
        &self,
        state: &ReadState,
        message: &ScannedMessage<'_>,
    ) -> Result<bool, StoreError> {
        let parent = message.reply_to.filter(|_| self.filter.folds_replies);
        let Some(Ok(parent)) = parent.map(MessageId::parse) else {
            return Ok(false);
        };
        // The room shows a reply to a message that it lacks.
        Ok(!self.mentions(state, message)
            && self.thread(&state.room, &parent)?.is_some()
            && !self
                .reader
                .is_broadcast(std::slice::from_ref(&state.room), &message.id()?)?)
    }

    /// Returns whether an unread message is among the room's mentions.
    pub(super) fn notifies_in_room(
        &self,
        state: &ReadState,
        message: &ScannedMessage<'_>,
    ) -> Result<bool, StoreError> {
        if self.filter.folds_replies {
            Ok(self.mentions(state, message))
        } else {
            self.notifies(state, message)
        }
    }

    /// Returns whether a message that is unread in its room is also unread in the list of followed threads.
    pub(super) fn counts_in_thread(
        &self,
        state: &ReadState,
        message: &ScannedMessage<'_>,
    ) -> Result<bool, StoreError> {
        let Some(own) = self.thread_of(state, message)? else {
            return Ok(false);
        };
        Ok(message.ts > own.thread.first
            && message.ts >= self.following_since()?
            && own.follows_anew(state.follows_from(message.ts), message.ts)
            && own.follows_at(NEVER) == Some(true))
    }
}
