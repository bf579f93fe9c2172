//! A node's fixed limits and timeouts.

use std::time::Duration;

use chat_common::listen::VANISHED_AFTER;
use chat_common::timers::Timer;
use chat_protocol::limits::ADDRESS_CONNECTIONS_MAX;

use crate::online::presence::NODE_SILENT_US_MAX;

const HELLO: Timer = Timer("hello", Duration::from_secs(30));
const TEXT_HELLO: Timer = Timer("text-hello", Duration::from_secs(120));
const VANISHED: Timer = Timer("vanished", VANISHED_AFTER);
const NODE_SILENT: Timer = Timer(
    "node-silent",
    Duration::from_micros(NODE_SILENT_US_MAX.unsigned_abs()),
);
const UNUSED_ROOM: Timer = Timer("unused-room", Duration::from_secs(3600));

/// Limits that cannot be configured; tests shorten them.
#[derive(Clone, Copy, Debug)]
pub struct Tuning {
    /// How long a client may take after connecting to send its first request, `user_join`.
    pub hello: Duration,
    /// How long a person at `telnet` may take to type a name.
    pub text_hello: Duration,
    /// Maximum connections from one IP address. Applies to loopback addresses only if `loopback_limited` is set.
    pub connections_per_address: usize,
    pub loopback_limited: bool,
    /// A connection ends after this time without any sign of life from the client's machine.
    pub vanished_after: Duration,
    /// How often the node compares a part of its logs with the other nodes' copies, to detect disk corruption; `None`
    /// for the default.
    pub compare_every: Option<Duration>,
    /// If another node is silent for this long, its users count as offline.
    pub node_silent: Duration,
    /// How long the node keeps a room that has no users and no events.
    pub unused_room: Duration,
    /// Artificial error of the machine's wall clock, in microseconds; for tests.
    pub clock_error_us: i64,
    /// Whether this node also takes over outgoing webhooks whose URL has a loopback address; for tests.
    pub shares_loopback: bool,
}

impl Default for Tuning {
    fn default() -> Tuning {
        Tuning {
            hello: HELLO.get(),
            text_hello: TEXT_HELLO.get(),
            connections_per_address: ADDRESS_CONNECTIONS_MAX,
            loopback_limited: false,
            vanished_after: VANISHED.get(),
            compare_every: None,
            node_silent: NODE_SILENT.get(),
            unused_room: UNUSED_ROOM.get(),
            clock_error_us: 0,
            shares_loopback: false,
        }
    }
}

impl super::Shared {
    /// Returns the length of a wait that tests can change, and that the public [`Tuning`] lacks.
    pub(crate) fn timer(&self, timer: Timer) -> Duration {
        self.timers.get().copied().unwrap_or_default().get(timer)
    }
}
