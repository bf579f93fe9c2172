//! Gives imported events their ids in this chat.
//!
//! An event keeps the nonce that follows from its source, until an import is undone. Each node takes an undone log out
//! at its own pace, and one that still has a message would drop its new copy as a duplicate. So from then on, new events
//! get a nonce that also depends on the last undone log. To recognize an event, the node tries all its possible nonces.

use chat_protocol::{MessageId, Nonce, Origin, RoomKey, Uid};

use crate::store::{Reader, StoreError};

/// As many as the importer's own nonces have.
const NONCE_HEX_DIGITS: usize = 24;

pub(super) struct ImportIds {
    /// In the order of the decisions.
    pub undone: Vec<Origin>,
}

impl ImportIds {
    /// Returns the nonce under which an event is stored now.
    pub(super) fn new_nonce(&self, source: &Nonce) -> Nonce {
        match self.undone.last() {
            Some(log) => nonce_after(log, source),
            None => source.clone(),
        }
    }

    pub(super) fn new_id(&self, source: &MessageId) -> MessageId {
        MessageId::new(&source.uid(), &self.new_nonce(&source.nonce()))
    }

    /// Returns the id and the room under which the chat has the message.
    pub(super) fn find_message(
        &self,
        reader: &Reader,
        source: &MessageId,
    ) -> Result<Option<(MessageId, RoomKey)>, StoreError> {
        for nonce in self.possible_nonces(source.nonce()) {
            let id = MessageId::new(&source.uid(), &nonce);
            if let Some((log, room)) = reader.message_log(&id)?
                && !self.undone.contains(&log)
            {
                return Ok(Some((id, room)));
            }
        }
        Ok(None)
    }

    /// Returns whether the chat has the update of the message `target`, or the topic if there is no target.
    pub(super) fn has_update(
        &self,
        reader: &Reader,
        (uid, source): (&Uid, &Nonce),
        target: Option<&MessageId>,
    ) -> Result<bool, StoreError> {
        for nonce in self.possible_nonces(source.clone()) {
            if let Some((log, changed)) = reader.update_log(uid, &nonce)?
                && !self.undone.contains(&log)
                && target.is_none_or(|target| target.as_str() == changed)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn possible_nonces(&self, source: Nonce) -> impl Iterator<Item = Nonce> {
        let first = std::iter::once(source.clone());
        first.chain(self.undone.iter().map(move |log| nonce_after(log, &source)))
    }
}

fn nonce_after(undone: &Origin, source: &Nonce) -> Nonce {
    derived_nonce(&format!("{undone} {source}"))
}

pub(super) fn derived_nonce(text: &str) -> Nonce {
    let hash = blake3::hash(text.as_bytes());
    Nonce::parse(&hash.to_hex()[..NONCE_HEX_DIGITS]).expect("hex digits are a nonce")
}
