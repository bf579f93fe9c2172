//! Leads the results of the runtime's work on files to their handlers.

use crate::controls::completion;
use crate::dialogs::card;
use crate::files::{attaching, opening, reading, uploading};
use crate::model::files::FileEvent;
use crate::model::state::State;
use crate::offline::pinned_files;
use crate::personal::picture;
use crate::writing::editor;

pub(super) fn handle(state: &mut State, event: FileEvent) {
    match event {
        FileEvent::Opened(trigger, files) => attaching::opened(state, trigger, files),
        FileEvent::Found(count) => attaching::paths_found(state, count),
        FileEvent::Completed(typed, paths) => completion::offer_paths(state, &typed, &paths),
        FileEvent::Uploaded(id, result) => uploading::uploaded(state, id, result),
        FileEvent::LinksChecked(closed) => attaching::links_checked(state, closed),
        FileEvent::OwnPicture(jpeg) => picture::scaled(state, jpeg),
        FileEvent::Portrait(uid, preview) => card::picture_encoded(state, &uid, preview),
        FileEvent::Saved(id, result) => reading::saved(state, id, result),
        FileEvent::Read(id, result) if state.files.is_copying(id) => {
            pinned_files::arrived(state, result)
        }
        FileEvent::Read(id, result) => opening::text_arrived(state, id, result),
        FileEvent::Launched(what, result) => opening::launched(state, what, result),
        FileEvent::Edited(result) => editor::finish(state, result),
        FileEvent::Previewed(key, shape, result) => reading::previewed(state, key, shape, result),
    }
}
