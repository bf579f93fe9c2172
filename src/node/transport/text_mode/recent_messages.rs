//! Remembers the latest messages on the screen. Text mode uses them to skip a message that the server sends again, and
//! to name the author of an edited message.
//!
//! A message loses its excerpt when it is deleted or expires, and when the session would not hear of its deletion.

use std::collections::{HashMap, VecDeque};

use chat_protocol::server::Message;
use chat_protocol::{MessageId, Ts};

use super::line_parts;

/// Maximum messages that text mode remembers. This is more than a screen and a page of history.
pub const RECENT_MESSAGES_MAX: usize = 500;

/// Maximum characters that a later line, such as a reply or an edit, quotes from a message.
const EXCERPT_CHARS: usize = 32;

#[derive(Debug, Default)]
pub(super) struct RecentMessages {
    order: VecDeque<MessageId>,
    messages: HashMap<MessageId, MessageSummary>,
}

/// The part of a message that later lines, such as a reply or an edit, quote when they refer to the message.
#[derive(Clone, Debug)]
pub(super) struct MessageSummary {
    pub from: String,
    /// The beginning of the text; `None` if the text may be gone.
    pub excerpt: Option<String>,
    pub ts: Ts,
    room: String,
}

impl RecentMessages {
    pub(super) fn get(&self, id: &MessageId) -> Option<&MessageSummary> {
        self.messages.get(id)
    }

    pub(super) fn is_full(&self) -> bool {
        self.order.len() >= RECENT_MESSAGES_MAX
    }

    /// Adds a message. Returns false if it is already among the recent messages.
    pub(super) fn insert(&mut self, message: &Message) -> bool {
        let id = &message.id;
        let text = message.text.as_deref().filter(|_| !message.deleted);
        let summary = MessageSummary {
            from: line_parts::excerpt(&message.from, usize::MAX),
            excerpt: text.map(excerpt),
            room: message.room.clone(),
            ts: message.ts,
        };
        let known = self.messages.insert(id.clone(), summary);
        if known.is_some() {
            return false;
        }
        self.order.push_back(id.clone());
        if self.order.len() > RECENT_MESSAGES_MAX
            && let Some(oldest) = self.order.pop_front()
        {
            self.messages.remove(&oldest);
        }
        true
    }

    /// `text` is `None` after a deletion.
    pub(super) fn set_text(&mut self, id: &MessageId, text: Option<&str>) {
        if let Some(shown) = self.messages.get_mut(id) {
            shown.excerpt = text.map(excerpt);
        }
    }

    /// Forgets the texts in one room or in all: those from before a time, or all of them.
    pub(super) fn forget_texts(&mut self, room: Option<&str>, before: Option<Ts>) {
        for shown in self.messages.values_mut() {
            if room.is_none_or(|room| room == shown.room)
                && before.is_none_or(|before| shown.ts < before)
            {
                shown.excerpt = None;
            }
        }
    }

    pub(super) fn rename_room(&mut self, from: &str, to: &str) {
        for shown in self
            .messages
            .values_mut()
            .filter(|shown| shown.room == from)
        {
            to.clone_into(&mut shown.room);
        }
    }
}

fn excerpt(text: &str) -> String {
    line_parts::excerpt(text, EXCERPT_CHARS)
}
