//! The types of former fields of the state. The client neither fills nor reads these fields.

use chat_protocol::{Nonce, Ts, Uid};

use crate::model::event::OutboxChange;

#[doc(hidden)]
#[derive(Clone, Debug, PartialEq)]
pub struct Changing {
    pub uid: Option<Uid>,
    pub room: String,
    pub nonce: Nonce,
    pub ts: Ts,
    pub change: OutboxChange,
}

/// The type of `State.behind`. Programs could not name it.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Behind;
