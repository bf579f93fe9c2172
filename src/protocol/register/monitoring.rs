//! The register with an app's last heartbeat.

use std::sync::LazyLock;

use super::{Register, Value, constant, dummy_user, first_room};
use crate::soft::SoftRow;
use crate::{Origin, Seq, Ts, Uid, VersionVector};

/// The bits of a [`LastBeat`] that hold its millisecond.
const BEAT_BITS: u32 = 48;

static BEAT: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:beat")));

/// A time, below a count of how often it had to be set back after a wrong clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LastBeat(Seq);

impl Register<LastBeat> {
    pub fn last_beat(app: &Uid) -> Register<LastBeat> {
        Register::new(dummy_user("lastheartbeatof", app), first_room(), None)
    }

    /// Returns the row for a beat at `now`. With `sets_back`, it also replaces a later time.
    pub fn beat_row(&self, stored: LastBeat, now: Ts, sets_back: bool) -> SoftRow {
        let count = (stored.0 >> BEAT_BITS) + Seq::from(sets_back);
        self.row_at(&BEAT, count << BEAT_BITS | (now.0.unsigned_abs() / 1000))
    }
}

impl Value for LastBeat {
    fn from_rows(_: &Register<LastBeat>, rows: VersionVector) -> LastBeat {
        LastBeat(rows.get(&BEAT))
    }
}

impl LastBeat {
    /// Returns the time 0 for never.
    pub fn time(self) -> Ts {
        Ts((self.0 % (1 << BEAT_BITS)) as i64 * 1000)
    }
}
