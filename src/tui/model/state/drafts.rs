//! The drafts outside the composers of open rooms, and their way into those composers.

use chat_protocol::Ts;

use super::State;
use super::thread_panes::ThreadPane;
use crate::model::draft::Draft;

#[derive(Clone, Debug, Default)]
pub(crate) struct Drafts {
    /// Saved drafts of rooms that the client has not opened yet. When it opens a room, the draft moves into the room's
    /// composer.
    pub unopened: Vec<Draft>,
    /// Closed threads whose composers have text.
    pub threads: Vec<ThreadPane>,
    /// The time of the first key press since the drafts were last saved. Two seconds later, the client saves the drafts
    /// again.
    pub unsaved_since: Option<Ts>,
}

impl State {
    /// Restores a room's drafts into its composer. If several running clients have each saved a draft for the room,
    /// joins the drafts with line breaks.
    pub(crate) fn restore_drafts(&mut self, at: usize) {
        let Some(room) = self.rooms.get_mut(at) else {
            return;
        };
        let is_of_room = |draft: &mut Draft| match &draft.with {
            Some(_) => room.with == draft.with,
            None => draft.room == room.name,
        };
        let mut restored: Vec<Draft> = self.drafts.unopened.extract_if(.., is_of_room).collect();
        // A reply in another thread stays saved until the room is opened again, because it would go to the wrong message.
        let first_reply_to = restored
            .first()
            .map(|draft| draft.written.reply_to().cloned());
        let is_other_reply = |draft: &mut Draft| {
            let reply_to = draft.written.reply_to().cloned();
            reply_to.is_some() && Some(reply_to) != first_reply_to
        };
        self.drafts
            .unopened
            .extend(restored.extract_if(.., is_other_reply));
        if restored.is_empty() {
            return;
        }
        for draft in &restored {
            room.composer.restore(draft.written.clone());
        }
        // If the composer now holds exactly the saved draft, keep the draft's nonce. If another client later removes
        // the draft from the file, this client recognizes it by the nonce and does not write it back.
        room.draft = restored
            .into_iter()
            .next_back()
            .filter(|draft| room.composer.snapshot().as_ref() == Some(&draft.written));
    }
}
