//! The operator's settings about alarms.

use std::str::FromStr;
use std::time::Duration;

use chat_common::timers::Timer;
use chat_protocol::RoomRef;

/// All waits of the alarms and of the nightly backup are multiples or parts of this.
pub const ALARM_MINUTE: Timer = Timer("alarm-minute", Duration::from_secs(60));

#[derive(Clone, Debug, Default)]
pub struct HealthOptions {
    pub room: AlarmRoom,
    /// See `Member::process`.
    pub process: Option<u64>,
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
