//! The registers about monitoring systems: which message shows which alert, and an app's last heartbeat. They are no
//! facts, because facts stay in memory.

use std::sync::LazyLock;

use super::{Register, Value, constant, dummy_user, first_room};
use crate::requests::{AlertKey, Firing, is_hex};
use crate::soft::SoftRow;
use crate::{Nonce, Origin, Refusal, RoomKey, Seq, Ts, Uid, VersionVector};

/// The index `open_alerts` of the store has the rows with this prefix and a value below [`CLOSED`].
const ALERT_PREFIX: &str = "0a";
const CLOSED: Seq = 1 << 60;

/// The dummy user has room for only the first digits of the message's nonce. A second row has the others.
const NONCE_DIGITS: usize = 24;
const NONCE_HEAD_DIGITS: usize = 10;

/// The bits of a [`LastBeat`] that hold its millisecond.
const BEAT_BITS: u32 = 48;

static FIRING: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:firing")));
static NONCE_TAIL: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:nonce")));
static BEAT: LazyLock<Origin> = LazyLock::new(|| constant(Origin::parse("alert:beat")));

/// The registers of one group of an app's alerts. There is one for each message and alert.
#[derive(Clone)]
pub struct AlertGroup {
    /// All their dummy users begin with this.
    pub prefix: String,
    pub room: RoomKey,
}

/// The message's nonce and the alert, until the alert ends. The end wins against all other versions.
pub struct RecordedAlert(pub Option<(Nonce, Firing)>);

/// A time, below a count of how often it had to be set back after a wrong clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LastBeat(Seq);

impl AlertGroup {
    pub fn new(app: &Uid, room: RoomKey, group: &AlertKey) -> AlertGroup {
        let key = AlertKey::of(&format!("{app} {}", group.as_str()));
        AlertGroup {
            prefix: format!("{ALERT_PREFIX}{}", key.as_str()),
            room,
        }
    }

    pub fn register(&self, dummy: Uid) -> Register<RecordedAlert> {
        Register::new(dummy, self.room.clone(), None)
    }

    /// Returns the rows which say that the message shows these alerts, or that they have ended.
    pub fn rows(
        &self,
        message: &Nonce,
        alerts: &[Firing],
        is_firing: bool,
    ) -> Result<Vec<SoftRow>, Refusal> {
        if !is_hex(message.as_str(), NONCE_DIGITS) {
            return Err(Refusal::field("message", "needs 24 hexadecimal digits"));
        }
        let (head, tail) = message.as_str().split_at(NONCE_HEAD_DIGITS);
        let tail = Seq::from_str_radix(tail, 16).expect("14 hexadecimal digits");
        let rows = alerts.iter().flat_map(|alert| {
            let dummy = format!("{}{head}{}", self.prefix, alert.labels.as_str());
            let register = self.register(constant(Uid::parse(&dummy)));
            let start_ms = alert
                .start
                .clamp(Ts(1000), Firing::START_MAX)
                .0
                .unsigned_abs()
                / 1000;
            let firing = start_ms << u16::BITS | Seq::from(alert.sender);
            [
                register.row_at(&NONCE_TAIL, CLOSED | tail),
                register.row_at(&FIRING, if is_firing { firing } else { CLOSED }),
            ]
        });
        Ok(rows.collect())
    }
}

impl Value for RecordedAlert {
    fn from_rows(register: &Register<RecordedAlert>, rows: VersionVector) -> RecordedAlert {
        let read = || {
            let firing = Some(rows.get(&FIRING)).filter(|count| (1..CLOSED).contains(count))?;
            let tail = rows.get(&NONCE_TAIL).checked_sub(CLOSED)?;
            let own = register
                .uid
                .as_str()
                .get(ALERT_PREFIX.len() + AlertKey::DIGITS..)?;
            let (head, labels) = own.split_at_checked(NONCE_HEAD_DIGITS)?;
            let alert = Firing {
                labels: labels.to_owned().try_into().ok()?,
                start: Ts((firing >> u16::BITS) as i64 * 1000),
                sender: firing as u16,
            };
            Some((Nonce::parse(&format!("{head}{tail:014x}")).ok()?, alert))
        };
        RecordedAlert(read())
    }
}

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
