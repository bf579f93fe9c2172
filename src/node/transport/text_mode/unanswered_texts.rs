//! Remembers the sent chat messages that have no response yet, so that text mode can quote a message if the server
//! refuses it.

use std::collections::VecDeque;

use super::line_parts;
use crate::session::IN_FLIGHT_MAX;

/// Maximum characters that a notice quotes from a text.
const EXCERPT_CHARS: usize = 32;

/// The beginnings of the texts, in the order in which they were sent. The responses come in the
/// same order.
#[derive(Debug, Default)]
pub(super) struct UnansweredTexts(VecDeque<String>);

impl UnansweredTexts {
    pub(super) fn push(&mut self, text: &str) {
        // This limit is only a safeguard: the connection already stops reading lines while `IN_FLIGHT_MAX` responses
        // are outstanding.
        if self.0.len() > IN_FLIGHT_MAX {
            self.0.pop_front();
        }
        self.0.push_back(line_parts::excerpt(text, EXCERPT_CHARS));
    }

    /// Removes the oldest text, whose response has just arrived, and returns its excerpt.
    pub(super) fn pop_answered(&mut self) -> Option<String> {
        self.0.pop_front()
    }
}
