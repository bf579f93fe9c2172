//! The authors of a room's messages, for the width of the column of names.

use std::collections::HashMap;

use chat_protocol::Uid;
use chat_protocol::server::Message;

use crate::text::sanitize::width;

/// Maximum number of authors to remember, because each layout looks at all of them.
pub(crate) const AUTHORS_MAX: usize = 100;

/// Remembers authors also after their messages are dropped, so that the column never narrows under the reader.
#[derive(Clone, Debug, Default)]
pub(crate) struct Authors {
    name_cells: HashMap<Uid, usize>,
}

impl Authors {
    pub(super) fn remember(&mut self, message: &Message) {
        if self.name_cells.len() <= AUTHORS_MAX {
            let cells = self.name_cells.entry(message.uid.clone()).or_default();
            *cells = width(&message.from).max(*cells);
        }
    }

    /// Returns each author with the width of their longest name, or `None` if there are too many authors.
    pub(crate) fn name_cells(&self) -> Option<&HashMap<Uid, usize>> {
        (self.name_cells.len() <= AUTHORS_MAX).then_some(&self.name_cells)
    }
}
