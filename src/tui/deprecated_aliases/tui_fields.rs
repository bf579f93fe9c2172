//! The methods that took former fields of the terminal's state.
#![allow(deprecated)]

use chat_client::Command;
use chat_protocol::Nonce;

use crate::model::event::Effect;
use crate::model::room::{Pending, TuiRoom};
use crate::model::state::State;

#[doc(hidden)]
impl TuiRoom {
    #[deprecated = "use `State.unsent`"]
    pub fn pending_mut(&mut self, nonce: &Nonce) -> Option<&mut Pending> {
        self.pending.iter_mut().find(|own| own.nonce == *nonce)
    }

    #[deprecated = "use `State.unsent`"]
    pub fn take_pending(&mut self, nonce: &Nonce) -> Option<Pending> {
        let at = self.pending.iter().position(|own| own.nonce == *nonce)?;
        Some(self.pending.remove(at))
    }
}

#[doc(hidden)]
impl State {
    /// Removes the writes from `effects` if the user has not signed in yet.
    #[deprecated = "`update` does this itself"]
    pub fn hand_over(&self, mut effects: Vec<Effect>) -> Vec<Effect> {
        let is_write = |effect: &Effect| matches!(effect, Effect::Net(Command::Write(_)));
        effects.retain(|effect| self.me.is_some() || !is_write(effect));
        effects
    }
}
