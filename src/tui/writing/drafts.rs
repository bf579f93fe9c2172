//! Drafts: unsent text that survives a restart.

use chat_protocol::slash_commands::TerminalCommand;
use chat_protocol::typed_line::TypedLine;

use crate::input::composer::Purpose;
use crate::model::draft::Draft;
use crate::model::state::State;

/// Maximum number of drafts to save. If there are more, those of rooms that are not open are dropped first.
const DRAFTS_MAX: usize = 200;

/// Returns all drafts: the texts in the composers of the open rooms, and the saved drafts of rooms that the client has
/// not opened yet.
pub fn collect(state: &mut State) -> Vec<Draft> {
    let mut drafts = state.drafts.unopened.clone();
    let panes = state
        .thread
        .as_deref_mut()
        .into_iter()
        .chain(&mut state.drafts.threads);
    let panes = panes.map(|pane| {
        // After a restart, the draft of a thread is a reply in its room.
        let mut composer = pane.room.composer.clone();
        if composer.purpose == Purpose::New {
            composer.purpose = Purpose::Reply(pane.root.clone());
        }
        (composer.snapshot(), &mut pane.room)
    });
    let rooms = state
        .rooms
        .iter_mut()
        .map(|room| (room.composer.snapshot(), room));
    for (written, room) in rooms.chain(panes) {
        let written = written.filter(|written| !may_contain_secret(written.text()));
        let same =
            |draft: &Draft| Some(&draft.written) == written.as_ref() && draft.with == room.with;
        if !room.draft.as_ref().is_some_and(same) {
            room.draft = written.map(|written| Draft {
                nonce: state.outbox.nonces.next(state.now),
                room: room.name.clone(),
                with: room.with.clone(),
                ts: state.now,
                written,
            });
        }
        drafts.extend(room.draft.clone());
    }
    let surplus = drafts.len().saturating_sub(DRAFTS_MAX);
    drafts.split_off(surplus)
}

/// A user may type a password directly after `/password`. An ntfy topic and its token are secrets too.
fn may_contain_secret(text: &str) -> bool {
    let TypedLine::Command(line) = TypedLine::parse(text) else {
        return false;
    };
    let mut words = line.split_whitespace();
    match words.next().and_then(TerminalCommand::find) {
        Some(TerminalCommand::Password) => true,
        Some(TerminalCommand::Notify) => words
            .next()
            .is_some_and(|word| word.eq_ignore_ascii_case("ntfy")),
        _ => false,
    }
}
