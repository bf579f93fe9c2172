//! The text files of pinned messages in the offline copy.

use std::cmp::Reverse;
use std::collections::HashSet;
use std::sync::Arc;

use chat_protocol::files::{FileKey, FileLink};
use chat_protocol::requests::offline_copy::{ALL_FILES_BYTES_MAX, FILE_BYTES_MAX};

use super::{OfflineCopy, RoomCopy, Unsaved};
use crate::text::file_lines::files_of;
use crate::text::viewable::has_viewable_name;

pub(crate) const NOT_COPIED: &str = "not in the offline copy";

impl OfflineCopy {
    pub fn file(&self, key: &FileKey) -> Option<&Arc<str>> {
        self.rooms
            .values()
            .find_map(|room| room.files.get(key)?.as_ref())
    }

    /// Gives the budget to the files of the newest pins, and drops the others. Returns those that are missing.
    pub fn plan_files(&mut self) -> Vec<FileLink> {
        let mut pins = Vec::from_iter(
            self.rooms
                .values()
                .flat_map(|room| room.pins().map(move |pin| (room, pin))),
        );
        pins.sort_by_key(|(_, pin)| Reverse(pin.ts));
        let mut bytes_left = ALL_FILES_BYTES_MAX;
        let mut wanted = HashSet::new();
        let mut missing = Vec::new();
        for (room, pin) in pins {
            for link in files_of(pin) {
                let file = link.key.file;
                let stored = room.files.get(&link.key);
                let may_be_text = file.pixels.is_none()
                    && !has_viewable_name(link.name.as_str())
                    && stored != Some(&None);
                if may_be_text
                    && file.size <= FILE_BYTES_MAX.min(bytes_left)
                    && wanted.insert(link.key.clone())
                {
                    bytes_left -= file.size;
                    missing.extend(stored.is_none().then_some(link));
                }
            }
        }
        let stays = |key: &FileKey, text: &Option<_>| text.is_none() || wanted.contains(key);
        for room in self.rooms.values_mut() {
            if !room.files.iter().all(|(key, text)| stays(key, text)) {
                Arc::make_mut(room)
                    .files
                    .retain(|key, text| stays(key, text));
                self.unsaved = Unsaved::Urgent;
            }
        }
        missing
    }

    /// Stores a downloaded file, unless its pin has gone meanwhile.
    pub fn store_file(&mut self, key: &FileKey, text: Option<&str>) {
        for room in self.rooms.values_mut().filter(|room| room.has_pinned(key)) {
            Arc::make_mut(room)
                .files
                .insert(key.clone(), text.map(Arc::from));
        }
        self.mark(Unsaved::Urgent);
    }
}

impl RoomCopy {
    pub(super) fn drop_unpinned_files(&mut self) {
        let mut files = std::mem::take(&mut self.files);
        files.retain(|key, _| self.has_pinned(key));
        self.files = files;
    }

    fn has_pinned(&self, key: &FileKey) -> bool {
        let pin = self.pins().find(|pin| pin.id == *key.message.id());
        pin.is_some_and(|pin| files_of(pin).iter().any(|link| link.key == *key))
    }
}
