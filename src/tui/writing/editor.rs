//! Hands the composer's text to the user's editor, and takes the result. The runtime runs the editor.

use chat_common::private_file::OnDisk;

use crate::input::composer::CHARS_MAX;
use crate::model::event::Effect;
use crate::model::files::{EditedPlace, FileJob};
use crate::model::state::State;
use crate::reading::selection;

pub(crate) fn begin(state: &mut State) {
    selection::leave(state);
    state.files.edited = Some(place(state));
    let job = FileJob::Edit(state.composer().text());
    state.files.jobs.push_back(job);
    state.effects.push(Effect::KeepDrafts(OnDisk::Later));
}

/// Returns why the composer cannot take the editor's text, if so. The runtime then keeps the file.
pub(crate) fn check(state: &State, text: &str) -> Result<(), String> {
    if state.files.edited != Some(place(state)) {
        return Err("the room or message that you were writing in is gone".to_owned());
    }
    if text.trim_end().chars().count() > CHARS_MAX {
        Err(format!("the text has more than {CHARS_MAX} characters"))
    } else {
        Ok(())
    }
}

/// Puts the text into the composer, where undo brings the former one back. Only the user sends it.
pub(crate) fn finish(state: &mut State, result: Result<String, String>) {
    state.files.edited = None;
    match result {
        Ok(text) if text.trim_end() == state.composer().text() => {}
        Ok(text) => {
            state.composer_mut().set_text(text.trim_end());
            state.drafts.unsaved_since.get_or_insert(state.now);
        }
        Err(why) => state.flash_error(why),
    }
}

fn place(state: &State) -> EditedPlace {
    EditedPlace {
        room: state.room().map(|room| room.name.clone()),
        thread: state.thread.as_ref().map(|pane| pane.root.clone()),
        purpose: state.composer().purpose.clone(),
    }
}
