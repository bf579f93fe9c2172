//! Remembers the latest messages on the screen. Text mode uses them to skip a message that the server sends again, and
//! to name the author of an edited message.

use std::collections::{HashMap, VecDeque};

use chat_protocol::MessageId;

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
    /// The beginning of the text.
    pub excerpt: String,
}

impl RecentMessages {
    pub(super) fn get(&self, id: &MessageId) -> Option<&MessageSummary> {
        self.messages.get(id)
    }

    pub(super) fn is_full(&self) -> bool {
        self.order.len() >= RECENT_MESSAGES_MAX
    }

    /// Adds a message. Returns false if it is already among the recent messages.
    pub(super) fn insert(&mut self, id: &MessageId, from: &str, text: &str) -> bool {
        let start = line_parts::excerpt(text, EXCERPT_CHARS);
        let from = line_parts::excerpt(from, usize::MAX);
        let known = self.messages.insert(
            id.clone(),
            MessageSummary {
                from,
                excerpt: start,
            },
        );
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

    pub(super) fn edit(&mut self, id: &MessageId, text: &str) {
        if let Some(shown) = self.messages.get_mut(id) {
            shown.excerpt = line_parts::excerpt(text, EXCERPT_CHARS);
        }
    }
}
