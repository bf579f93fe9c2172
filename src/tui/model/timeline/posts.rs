//! Inserts messages into the timeline, and applies edits, deletions and reactions to them.

use std::time::Duration;

use chat_protocol::MessageId;
use chat_protocol::server::{Message, MessageUpdate};

use super::live_buffer::LiveChange;
use super::{HistoryEdge, InsertResult, Item, Post, Timeline, position_of};

/// Consecutive messages of one author show the name only once, unless they are at least this far apart.
const SAME_AUTHOR: Duration = Duration::from_mins(5);

impl Timeline {
    /// Inserts a message that has just arrived, or that the client had missed while it was offline. If the message lies
    /// outside the loaded part of the history, inserting it could leave a gap, so it goes to the live buffer instead.
    /// This can even happen to a loaded message. If several nodes have accepted it, the earliest timestamp wins, so a
    /// late copy can move the message before the loaded part.
    pub fn insert_live(&mut self, message: Message) -> InsertResult {
        self.may_have_unread_replies |= message.reply_to.is_some();
        let known = self.positions.contains_key(&message.id);
        let is_newest = self
            .newest_position()
            .is_none_or(|newest| position_of(&message) > *newest);
        let before_window = self.older != HistoryEdge::End
            && self.oldest_ts().is_some_and(|oldest| message.ts < oldest);
        let past_window = !known && self.newer != HistoryEdge::End && is_newest;
        if !before_window && !past_window {
            // A page that is still on its way may lack this delayed message, and may replace all loaded messages. So
            // the live buffer keeps a copy, which the timeline adds to that page.
            if !is_newest {
                self.outside
                    .push(LiveChange::Message(Box::new(message.clone())));
            }
            return self.insert(message);
        }
        if let Some(place) = self.positions.remove(&message.id) {
            self.items.remove(&place);
        }
        self.outside.push(LiveChange::Message(Box::new(message)));
        InsertResult::Outside
    }

    /// Updates a loaded message from another node's copy. Ignores messages that are not loaded, because the client
    /// receives missed messages separately.
    pub fn refresh(&mut self, message: Message) {
        if self.positions.contains_key(&message.id) {
            self.insert_live(message);
        }
    }

    /// Inserts a message at its position. If it is loaded already, merges the two copies.
    pub fn insert(&mut self, message: Message) -> InsertResult {
        self.folded.inputs = None;
        self.may_have_unread_replies |= message.reply_to.is_some();
        let place = position_of(&message);
        let Some(held_at) = self.positions.get(&message.id).cloned() else {
            self.positions.insert(message.id.clone(), place.clone());
            let post = Post {
                ignored: self.ignored.hides(&message.uid, &message.from),
                message,
                copies: 0,
            };
            if !post.ignored {
                self.authors.remember(&post.message);
            }
            self.items.insert(place, Item::Post(Box::new(post)));
            return InsertResult::New;
        };
        let Some(Item::Post(mut post)) = self.items.remove(&held_at) else {
            return InsertResult::Known;
        };
        let stands_at = held_at.min(place);
        merge(&mut post.message, message);
        post.message.ts = stands_at.ts;
        post.message.origin = stands_at.origin.clone();
        post.message.seq = stands_at.tie;
        self.positions
            .insert(post.message.id.clone(), stands_at.clone());
        self.items.insert(stands_at, Item::Post(post));
        InsertResult::Known
    }

    /// Records how many nodes have stored one of the user's own messages.
    pub fn set_copies(&mut self, id: &MessageId, copies: u32) {
        if let Some(post) = self.post_mut(id) {
            post.copies = post.copies.max(copies);
        }
    }

    /// Applies an update that the node has pushed live. Also keeps it in the live buffer, because a page that the
    /// client has requested may lack it.
    pub fn update_live(&mut self, update: &MessageUpdate) {
        self.update(update);
        self.outside
            .push(LiveChange::Update(Box::new(update.clone())));
    }

    /// Applies an update to a message; ignores messages that are not loaded.
    pub(super) fn update(&mut self, update: &MessageUpdate) {
        if let Some(post) = self.post_mut(&update.id) {
            post.message.apply(update);
            self.folded.inputs = None;
        }
    }
}

impl Item {
    /// Returns whether the message follows a message of the same author within a short time. Such a message is shown
    /// without the author's name.
    pub(crate) fn is_continued_by(&self, message: &Message) -> bool {
        match self {
            Item::Post(post) => {
                !is_me_action(message)
                    && post.message.uid == message.uid
                    && post.message.from == message.from
                    && message.ts.since(post.message.ts) < SAME_AUTHOR
            }
            Item::Presence { .. } | Item::Note(_) | Item::PageEvent(_) => false,
        }
    }
}

/// Returns whether the whole text is in italics, as the command `/me` sends it. Such a message always shows its
/// author's name.
fn is_me_action(message: &Message) -> bool {
    let text = message.text.as_deref().unwrap_or_default();
    let within = |mark| {
        let inner = text.strip_prefix(mark)?.strip_suffix(mark)?;
        (!inner.is_empty() && !inner.contains(mark) && !inner.contains('\n')).then_some(())
    };
    within('*').or_else(|| within('_')).is_some()
}

/// Merges another copy of a message into `held`. The copy may be older, because it may come from a node that lags.
fn merge(held: &mut Message, heard: Message) {
    if held.deleted || heard.deleted {
        held.mark_deleted();
        return;
    }
    if heard.edited >= held.edited {
        held.text = heard.text;
        held.edited = heard.edited;
    }
    held.reactions = heard.reactions;
    held.late |= heard.late;
}
