//! The waits of notifications.

use std::time::Duration;

use chat_common::timers::{Timer, Timers};

/// Mail servers are slower than push services. Turns for mail last this many times as long.
pub const MAIL_PATIENCE: u32 = 6;

const IDLE: Timer = Timer("notify-idle", Duration::from_secs(3));
const ACTIVE: Timer = Timer("notify-active", Duration::from_secs(30));
const TURN: Timer = Timer("notify-turn", Duration::from_secs(10));
const SETTLE: Timer = Timer("notify-settle", Duration::from_secs(10));
const ROOM: Timer = Timer("notify-room", Duration::from_secs(30));
const RETRY: Timer = Timer("notify-retry", Duration::from_secs(10));
const REQUEST: Timer = Timer("notify-request", Duration::from_secs(5));
const TEST: Timer = Timer("notify-test", Duration::from_secs(10));
const EVERYBODY: Timer = Timer("notify-everybody", Duration::from_secs(600));
const MAIL: Timer = Timer("notify-mail", Duration::from_secs(900));
const MAIL_GAP: Timer = Timer("notify-mail-gap", Duration::from_secs(3600));
const URGENT: Timer = Timer("notify-urgent", Duration::from_secs(300));
const REMINDERS: Timer = Timer("notify-reminders", Duration::from_secs(10));

/// All nodes of a cluster need the same waits.
#[derive(Clone, Copy, Debug)]
pub struct Waits {
    /// From a message to its push, if the person is offline or away.
    pub idle: Duration,
    /// The same if the person is online, and may yet see the message.
    pub active: Duration,
    /// From one node's turn to that of the next.
    pub turn: Duration,
    /// After a start or the return of a link, the time for other nodes' markers to arrive.
    pub settle: Duration,
    /// Between two pushes to a target about one room.
    pub room: Duration,
    /// The first pause after a failure.
    pub retry: Duration,
    /// The time for one request. It is less than a turn.
    pub request: Duration,
    /// Between two tests of a user.
    pub test: Duration,
    /// Between two messages of a room whose `@room` goes to targets.
    pub everybody: Duration,
    /// From a message to its mail.
    pub mail: Duration,
    /// Between two mails to a target.
    pub mail_gap: Duration,
    /// Between two rounds of an urgent message.
    pub urgent: Duration,
    /// Between two searches for reminders that are due.
    pub reminders: Duration,
}

impl Waits {
    pub fn of(timers: Timers) -> Waits {
        Waits {
            idle: timers.get(IDLE),
            active: timers.get(ACTIVE),
            turn: timers.get(TURN),
            settle: timers.get(SETTLE),
            room: timers.get(ROOM),
            retry: timers.get(RETRY),
            request: timers.get(REQUEST),
            test: timers.get(TEST),
            everybody: timers.get(EVERYBODY),
            mail: timers.get(MAIL),
            mail_gap: timers.get(MAIL_GAP),
            urgent: timers.get(URGENT),
            reminders: timers.get(REMINDERS),
        }
    }

    /// Returns how long a page may go without any service accepting it, before it escalates and raises an alarm. In
    /// that time, three nodes have had their turns.
    pub fn patience(&self) -> Duration {
        self.turn * 3
    }

    /// Returns the timer that `--notify-waits` knows by this name.
    pub fn timer(name: &str) -> Option<Timer> {
        let all = [
            IDLE, ACTIVE, TURN, SETTLE, ROOM, RETRY, REQUEST, TEST, EVERYBODY, MAIL, MAIL_GAP,
            URGENT, REMINDERS,
        ];
        all.into_iter()
            .find(|timer| timer.0.strip_prefix("notify-") == Some(name))
    }
}

impl Default for Waits {
    fn default() -> Waits {
        Waits::of(Timers::default())
    }
}
