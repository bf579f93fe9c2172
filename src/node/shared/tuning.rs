//! A node's optional settings, limits and timeouts.

use std::time::Duration;

use chat_common::listen::VANISHED_AFTER;
use chat_common::timers::{Timer, Timers};
use chat_protocol::bridge::handshake::Exposure;
use chat_protocol::limits::ADDRESS_CONNECTIONS_MAX;

use super::catching_up::EarlierChat;
use crate::features::files::FileSettings;
use crate::features::notifications::NotifyOptions;
use crate::health::HealthOptions;
use crate::online::presence::NODE_SILENT_MAX;

const HELLO: Timer = Timer("hello", Duration::from_secs(30));
const TEXT_HELLO: Timer = Timer("text-hello", Duration::from_secs(120));
const VANISHED: Timer = Timer("vanished", VANISHED_AFTER);
const NODE_SILENT: Timer = Timer("node-silent", NODE_SILENT_MAX);
const UNUSED_ROOM: Timer = Timer("unused-room", Duration::from_secs(3600));

/// The optional settings of a node, beside its [`Config`](crate::Config). Begin with `Tuning::default()`, because new
/// versions add fields.
#[derive(Clone, Debug)]
pub struct Tuning {
    /// Creates an invite-only chat for the team with this name, as `--team` does.
    pub team: Option<String>,
    /// Minimum length of a new password; `None` for the default.
    pub password_min: Option<u8>,
    /// How long a client may take after connecting to send its first request, `user_join`.
    pub hello: Duration,
    /// How long a person at `telnet` may take to type a name.
    pub text_hello: Duration,
    /// Maximum connections from one IP address. Applies to loopback addresses only if `loopback_limited` is set.
    pub connections_per_address: usize,
    /// Whether `connections_per_address` also applies to loopback addresses.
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

    // Only the programs and the tests set the remaining fields, so the library does not export their types.
    #[doc(hidden)]
    pub files: FileSettings,
    #[doc(hidden)]
    pub notify: NotifyOptions,
    #[doc(hidden)]
    pub health: HealthOptions,
    /// With `None`, the node never changes the chat's access by itself.
    #[doc(hidden)]
    pub exposure: Option<Exposure>,
    #[doc(hidden)]
    pub earlier_chat: Option<EarlierChat>,
    #[doc(hidden)]
    pub timers: Timers,
}

impl Default for Tuning {
    fn default() -> Tuning {
        Tuning {
            team: None,
            password_min: None,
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
            files: FileSettings::default(),
            notify: NotifyOptions::default(),
            health: HealthOptions::default(),
            exposure: None,
            earlier_chat: None,
            timers: Timers::default(),
        }
    }
}

impl super::Shared {
    /// Returns the length of a wait that tests can change.
    pub(crate) fn timer(&self, timer: Timer) -> Duration {
        self.tuning.timers.get(timer)
    }
}
