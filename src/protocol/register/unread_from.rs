//! The time of "mark as unread", in a room or in a thread.
//!
//! That time can go back, but a row can only grow. So each half of the time's bits has a row, below a counter of the
//! changes.

use super::Register;
use crate::soft::SoftRow;
use crate::{Origin, Seq, Ts, VersionVector};

const HALF_BITS: u32 = 26;
const HALF_MASK: Seq = (1 << HALF_BITS) - 1;

/// The counter ends in this many bits of the time's upper half. So of two concurrent marks, one wins both rows.
const TIE_BITS: u32 = 16;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct UnreadFrom {
    /// The user has marked the messages from this time on as unread.
    pub from: Option<Ts>,
    counter: Seq,
}

impl UnreadFrom {
    pub fn covers(&self, message: Ts) -> bool {
        self.from.is_some_and(|from| message >= from)
    }

    pub(super) fn read(slots: &[Origin; 2], rows: &VersionVector) -> UnreadFrom {
        let [high, low] = slots.each_ref().map(|slot| rows.get(slot));
        let time = (high & HALF_MASK) << HALF_BITS | low & HALF_MASK;
        // One of the two rows may still be on its way from another node.
        let is_whole = high >> HALF_BITS == low >> HALF_BITS;
        UnreadFrom {
            from: (is_whole && time > 0).then_some(Ts(time.cast_signed())),
            counter: high.max(low) >> HALF_BITS,
        }
    }

    /// Returns the rows that replace this mark, or remove it.
    pub(super) fn next_rows<V>(
        &self,
        register: &Register<V>,
        slots: &[Origin; 2],
        from: Option<Ts>,
    ) -> [SoftRow; 2] {
        let time = from.map_or(0, |from| from.0.max(1).unsigned_abs());
        let changes = (self.counter >> TIE_BITS) + 1;
        let counter = changes << TIE_BITS | ((time >> HALF_BITS) % (1 << TIE_BITS));
        let row = |slot, half: Seq| register.row_at(slot, counter << HALF_BITS | half & HALF_MASK);
        [row(&slots[0], time >> HALF_BITS), row(&slots[1], time)]
    }
}
