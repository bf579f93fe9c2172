//! Drafts: unsent text that survives a restart.

use serde::{Deserialize, Serialize};

use crate::protocol::{Nonce, RoomRef, Ts, Uid};
use crate::tui::input::composer::ComposerSnapshot;
use crate::tui::model::state::State;
use crate::tui::rooms::conversation::{self, OtherUser};
use crate::tui::runtime::state_files::SavedItem;

/// Maximum number of drafts to save. If there are more, those of rooms that are not open are dropped first.
const DRAFTS_MAX: usize = 200;

/// Unsent text from a room's composer (the text field), as the client saves it in a file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Draft {
    /// Identifies the draft in the file, where another running client may save a second draft for the same room.
    pub nonce: Nonce,
    pub room: String,
    /// For a direct conversation: the other user's id, if known. The draft is restored only into a conversation with
    /// that user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub with: Option<Uid>,
    pub ts: Ts,
    #[serde(flatten)]
    pub written: ComposerSnapshot,
}

impl SavedItem for Draft {
    fn key(&self) -> &str {
        self.nonce.as_str()
    }

    fn is_valid(&self) -> bool {
        RoomRef::parse(&self.room).is_ok()
    }
}

/// Returns all drafts: the texts in the composers of the open rooms, and the saved drafts of rooms that the client has
/// not opened yet.
pub fn collect(state: &mut State) -> Vec<Draft> {
    let mut drafts = state.drafts.clone();
    for room in &mut state.rooms {
        let written = room.composer.snapshot();
        let same =
            |draft: &Draft| Some(&draft.written) == written.as_ref() && draft.with == room.with;
        if !room.draft.as_ref().is_some_and(same) {
            room.draft = written.map(|written| Draft {
                nonce: state.nonces.next(state.now),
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

/// Restores a room's drafts into its composer. If several running clients have each saved a draft for the room, joins
/// the drafts with line breaks.
pub fn restore(state: &mut State, at: usize) {
    let Some(room) = state.rooms.get_mut(at) else {
        return;
    };
    let here = |draft: &mut Draft| match &draft.with {
        Some(_) => room.with == draft.with,
        None => draft.room == room.name,
    };
    let here: Vec<Draft> = state.drafts.extract_if(.., here).collect();
    if here.is_empty() {
        return;
    }
    for draft in &here {
        room.composer.restore(draft.written.clone());
    }
    // If the composer now holds exactly the saved draft, keep the draft's nonce. If another client later removes the
    // draft from the file, this client recognizes it by the nonce and does not write it back.
    room.draft = here
        .into_iter()
        .next_back()
        .filter(|draft| room.composer.snapshot().as_ref() == Some(&draft.written));
}

/// Opens the direct conversations that have saved drafts, so that the user finds the drafts again.
pub fn open_conversations(state: &mut State) {
    let drafts = state.drafts.iter();
    let direct = drafts.filter(|draft| draft.room.starts_with('@'));
    let direct: Vec<_> = direct
        .map(|draft| (draft.room.clone(), draft.with.clone()))
        .collect();
    for (room, with) in direct {
        let other = with.map(|uid| OtherUser { uid, name: None });
        conversation::open(state, &room, other.as_ref());
    }
}
