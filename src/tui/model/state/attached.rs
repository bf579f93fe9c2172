//! Finds the files of the shown composer.

use super::State;
use crate::input::composer::Purpose;
use crate::model::files::uploads::{MessageFiles, Place};

/// The list of files takes at most the screen's height divided by this number.
const SCREEN_ROWS_PER_FILE_ROW: u16 = 6;

impl State {
    /// Returns the files that Enter would send. They wait while the composer edits another message.
    pub(crate) fn attached(&self) -> Option<&MessageFiles> {
        self.files.unsent.get(self.attached_index()?)
    }

    pub(crate) fn attached_mut(&mut self) -> Option<&mut MessageFiles> {
        let at = self.attached_index()?;
        self.files.unsent.get_mut(at)
    }

    fn attached_index(&self) -> Option<usize> {
        let is_edit = matches!(self.composer().purpose, Purpose::Edit(_));
        let room = self.room().filter(|_| !is_edit)?;
        let thread = self.thread.as_ref().map(|pane| &pane.root);
        let mut unsent = self.files.unsent.iter();
        unsent.position(|message| message.is_draft_in(room, thread))
    }

    pub(crate) fn composer_place(&self) -> Option<Place> {
        let room = self.room()?;
        Some(Place {
            room: room.name.clone(),
            with: room.with.clone(),
            thread: self.thread.as_ref().map(|pane| pane.root.clone()),
        })
    }

    /// Returns whether the composer of the room with this index, or that of one of its threads, has files.
    pub(crate) fn has_attached_in(&self, at: usize) -> bool {
        let mut unsent = self.files.unsent.iter();
        unsent.any(|message| message.words.is_none() && message.place.is_in(&self.rooms[at]))
    }

    /// Returns the number of rows above the composer that list files.
    pub(crate) fn file_rows(&self) -> u16 {
        let attached = self.attached().map_or(0, |message| message.files.len());
        let count = attached + self.composer().files.len();
        let rows_max = (self.window.size.1 / SCREEN_ROWS_PER_FILE_ROW).max(1);
        u16::try_from(count).unwrap_or(rows_max).min(rows_max)
    }
}
