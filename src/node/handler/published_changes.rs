//! Tracks the edits, deletions and reactions that are published while the node reads a page of messages from the store.
//!
//! The session gets such a change at once, and the page later. The client ignores the change, because it does not have
//! the message yet. If the page still had the old version of the message, the client would show, for example, a deleted
//! text. So the node applies the changes to the page before it sends the page.

use std::sync::Arc;

use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{RoomKey, ServerFrame, VersionVector};

use super::context::{RequestContext, RequestError};
use crate::hub::{Channel, ChannelKey, Cursor, Reach, RingLine, SubscriptionStart};
use crate::session::User;
use crate::shared::Shared;
use crate::store::{HeldLogs, Reader, StoreError};

/// The ring buffers through which a session gets edits, deletions and reactions. Each cursor marks where its ring
/// buffer ended before the page was read.
pub(crate) struct PublishedChanges(Vec<(Arc<Channel>, Cursor)>);

impl PublishedChanges {
    /// Begins to record the edits, deletions and reactions in these rooms. Call it before reading a page of the
    /// messages.
    pub(crate) fn record<'a>(
        shared: &Shared,
        user: &User,
        rooms: impl IntoIterator<Item = &'a RoomKey>,
    ) -> PublishedChanges {
        let keys = rooms.into_iter().map(|room| match room {
            RoomKey::Room(name) => user
                .channel(name)
                .unwrap_or_else(|| shared.access().channel_of(name, &user.uid)),
            RoomKey::Direct(..) => ChannelKey::Personal(user.uid.clone()),
        });
        let channels = keys.filter_map(|key| shared.hub.find(&key));
        let ends = channels.map(|channel| {
            let end = shared.hub.now(&channel);
            (channel, end)
        });
        PublishedChanges(ends.collect())
    }

    /// Returns the edits, deletions and reactions that were published in a room since the subscription `entry` began.
    pub(crate) fn after(entry: &SubscriptionStart) -> PublishedChanges {
        PublishedChanges(vec![(Arc::clone(&entry.channel), entry.cursor.clone())])
    }

    /// Applies the recorded changes to `messages`. Skips changes that the version vector `held` covers, because the
    /// messages already include them. Returns false if a ring buffer has dropped some of the changes; the caller must
    /// then read the page again.
    #[must_use]
    pub(crate) fn apply_to(self, messages: &mut [Message], held: &VersionVector) -> bool {
        let mut updates = Vec::new();
        let complete = self.0.into_iter().all(|(channel, mut cursor)| {
            let reach = channel.read(&mut cursor, usize::MAX, |line| {
                updates.extend(parse_update(line));
            });
            reach == Reach::End
        });
        for update in updates {
            if !held.covers(&update.origin, update.seq)
                && let Some(message) = messages.iter_mut().find(|m| m.id == update.id)
            {
                message.apply(&update);
            }
        }
        complete
    }
}

fn parse_update(line: &RingLine) -> Option<MessageUpdate> {
    if line.place.is_none() || line.is_message() {
        return None;
    }
    match ServerFrame::decode(std::str::from_utf8(&line.bytes).ok()?) {
        Ok(ServerFrame::MessageUpdate(update)) => Some(update),
        Ok(_) | Err(_) => None,
    }
}

impl RequestContext {
    /// Reads messages of a room from the store, and applies the edits, deletions and reactions that were published during
    /// the read. So they are current when this function returns. `messages` finds them in the result of `read`.
    pub(crate) async fn read_current<T: Send + 'static>(
        &self,
        room: &RoomKey,
        read: impl FnOnce(&Reader, &HeldLogs) -> Result<T, StoreError> + Clone + Send + 'static,
        messages: impl Fn(&mut T) -> &mut Vec<Message>,
    ) -> Result<T, RequestError> {
        let shared = &self.shared;
        loop {
            let changes = PublishedChanges::record(shared, &self.user, [room]);
            // The page covers all events that the store has on disk now. So it includes all acknowledged messages of this
            // session.
            let held = Arc::new(shared.store.held());
            let read = read.clone();
            let logs = shared.held_logs(Arc::clone(&held));
            let mut found = shared.store.read(move |reader| read(reader, &logs)).await?;
            if changes.apply_to(messages(&mut found), &held) {
                self.check_still_visible(room)?;
                return Ok(found);
            }
        }
    }
}
