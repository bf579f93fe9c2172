//! The operator's settings about alarms.

use std::str::FromStr;
use std::time::Duration;

use chat_protocol::RoomRef;

#[derive(Clone, Debug)]
pub struct HealthOptions {
    pub room: AlarmRoom,
    /// See `Member::process`.
    pub process: Option<u64>,
    /// All waits of the alarms are multiples or parts of this. Tests shorten it.
    pub minute: Duration,
    /// The value of `--trust-clock`.
    pub trusts_clock: bool,
}

/// Where the chat tells its owners of alarms.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum AlarmRoom {
    /// In a direct message to each.
    #[default]
    Direct,
    /// An open room, or a private one as an owner names it.
    Room(RoomRef),
    Off,
}

impl Default for HealthOptions {
    fn default() -> HealthOptions {
        HealthOptions {
            room: AlarmRoom::Direct,
            process: None,
            minute: Duration::from_secs(60),
            trusts_clock: false,
        }
    }
}

impl HealthOptions {
    /// Returns the time for which one node may notify the owners, before the next one tries.
    pub(crate) fn turn(&self) -> Duration {
        self.minute / 4
    }

    /// Returns how often the alarms are judged: each second, and at least five times in a turn. With fewer ticks, two
    /// nodes would find that it is their turn at the same moment.
    pub(crate) fn tick(&self) -> Duration {
        (self.turn() / 5).min(Duration::from_secs(1))
    }

    pub(crate) fn minute_us(&self) -> i64 {
        self.minute.as_micros() as i64
    }
}

impl FromStr for AlarmRoom {
    type Err = String;

    fn from_str(text: &str) -> Result<AlarmRoom, String> {
        if text == "off" {
            return Ok(AlarmRoom::Off);
        }
        match RoomRef::parse(text).map_err(|refusal| refusal.message)? {
            room @ (RoomRef::Room(_) | RoomRef::Private(_)) => Ok(AlarmRoom::Room(room)),
            _ => Err("give a room such as ops or '&ops', or off".to_owned()),
        }
    }
}
