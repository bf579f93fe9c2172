//! The placeholder for a released field of [`Shared`](super::Shared).

use chat_protocol::Uid;
use chat_protocol::soft::SoftRow;

/// The type of `Shared.marked`. It was a filter of the users who have read markers, and now lets everybody pass.
#[doc(hidden)]
pub struct Marked;

impl Marked {
    pub fn note(&self, _rows: &[SoftRow]) {}

    pub fn may_have(&self, _: &Uid) -> bool {
        true
    }
}
