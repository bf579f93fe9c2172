//! Forwards a message: its words and copies of its files go into the composer of another room, where Enter sends them.

use chat_protocol::files::{MESSAGE_FILES_MAX, forwarded_text};
use chat_protocol::server::Message;

use super::attaching;
use crate::input::composer::Purpose;
use crate::model::files::uploads::Attachment;
use crate::model::state::State;
use crate::text::file_lines;

/// Adds the message to the shown composer, behind what that has.
pub(crate) fn put_into_composer(state: &mut State, message: &Message) {
    let (words, _) = file_lines::split(&message.id, message.text.as_deref().unwrap_or_default());
    let files = file_lines::files_of(message);
    let attached = state.attached().map_or(0, |message| message.files.len());
    let draft = state.composer().text();
    let text = file_lines::join(&draft, [&*forwarded_text(&message.from, words)]);
    if matches!(state.composer().purpose, Purpose::Edit(_)) {
        return state.flash_error("not forwarded: finish or cancel your edit first");
    } else if attached + files.len() > MESSAGE_FILES_MAX {
        let why = format!("not forwarded: a message can have {MESSAGE_FILES_MAX} files at most");
        return state.flash_error(why);
    } else if !state.composer().has_room_for(&text[draft.len()..]) {
        return state.flash_error("not forwarded: send or clear your text here first");
    }
    state.composer_mut().set_text(&text);
    state.show_flash("Enter sends the forwarded message");
    if !files.is_empty() {
        attaching::add(state, files.iter().map(Attachment::copy_of).collect());
    }
}
