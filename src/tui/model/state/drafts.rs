//! Moves saved drafts into the composers of their rooms.

use super::State;
use crate::model::draft::Draft;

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
        let mut restored: Vec<Draft> = self.drafts.extract_if(.., is_of_room).collect();
        // A reply in another thread stays saved until the room is opened again, because it would go to the wrong message.
        let first_reply_to = restored
            .first()
            .map(|draft| draft.written.reply_to().cloned());
        let is_other_reply = |draft: &mut Draft| {
            let reply_to = draft.written.reply_to().cloned();
            reply_to.is_some() && Some(reply_to) != first_reply_to
        };
        self.drafts.extend(restored.extract_if(.., is_other_reply));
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
