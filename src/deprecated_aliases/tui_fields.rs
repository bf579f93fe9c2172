//! The types of former fields of the terminal's state, and the methods that took them. The terminal neither fills nor
//! reads these fields.
#![allow(deprecated)]

use crate::client::Command;
use crate::protocol::{MessageId, Nonce, Text, Ts, Uid};
use crate::tui::model::event::{Effect, OutboxChange};
use crate::tui::model::room::TuiRoom;
use crate::tui::model::state::State;

#[doc(hidden)]
#[derive(Clone, Debug, PartialEq)]
pub struct Pending {
    pub uid: Option<Uid>,
    pub nonce: Nonce,
    pub text: Text,
    pub reply_to: Option<MessageId>,
    pub ts: Ts,
    pub state: Delivery,
}

#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Delivery {
    Waiting,
    Failed(String),
}

#[doc(hidden)]
#[derive(Clone, Debug, PartialEq)]
pub struct Changing {
    pub uid: Option<Uid>,
    pub room: String,
    pub nonce: Nonce,
    pub ts: Ts,
    pub change: OutboxChange,
}

#[doc(hidden)]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Counted {
    #[default]
    Not,
    Unread,
    Meant,
}

/// The type of `State.behind`. Programs could not name it.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Behind;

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
