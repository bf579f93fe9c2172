//! Former names in `node`.

pub mod cluster {
    #[doc(hidden)]
    pub use crate::deprecated_aliases::gossip as membership;
}

pub mod cluster_links {
    use crate::cluster::links::PingStats;

    chat_protocol::renamed_types! { Health = PingStats; }
}

pub mod metrics {
    use crate::monitoring::metrics::DeliveryLatencies;

    chat_protocol::renamed_types! { Latencies = DeliveryLatencies; }
}

pub mod replication_limits {
    #[doc(hidden)]
    #[deprecated = "events that arrive early are not kept, but pulled again"]
    pub const AHEAD_BYTES_MAX: usize = 4 * 1024 * 1024;
}

mod presence {
    use chat_protocol::NameKey;
    use chat_protocol::presence::UserRecord;

    use crate::online::presence::{Notice, Presence, SessionId};

    impl Presence {
        #[deprecated = "use `open`, which needs no key"]
        pub fn open_as(
            &mut self,
            session: SessionId,
            user: &UserRecord,
            _: NameKey,
        ) -> Vec<Notice> {
            self.open(session, user)
        }
    }
}

pub mod rooms {
    use std::sync::Arc;
    use std::time::Instant;

    use chat_protocol::RoomKey;

    pub use self::memberships::*;
    pub use self::newest::*;
    pub use self::replay::*;
    #[allow(deprecated)]
    pub use crate::deprecated_aliases::delivery::{Delivered, Delivery, Link, Ticket};
    #[allow(deprecated)]
    pub use crate::replicator::Together;
    use crate::rooms::{ChannelKey, RingLine, Signal, SubscriptionId};

    #[doc(hidden)]
    pub mod delivery {
        pub use super::Delivery;
    }

    #[doc(hidden)]
    pub mod desk {
        #[allow(deprecated)]
        pub use super::{Delivered, Link, Ticket, Together, When};
        pub use crate::deprecated_aliases::delivery::Desk;
    }

    #[doc(hidden)]
    pub mod publish {
        #[allow(deprecated)]
        pub use crate::deprecated_aliases::delivery::Publisher;
    }

    /// The result of `Signal::take`.
    #[doc(hidden)]
    pub type Slots = smallvec::SmallVec<[u32; 4]>;

    /// The result of `Channel::enter`.
    #[doc(hidden)]
    #[derive(Debug)]
    pub struct Member {
        pub(crate) signal: Arc<Signal>,
        pub(crate) id: SubscriptionId,
    }

    impl Member {
        pub fn mark(&self, _: When) {
            self.signal.push(self.id);
        }

        /// Does nothing: `mark` needs no reset any more.
        pub fn begin(&self) {}
    }

    /// The argument of `Signal::tell`.
    #[doc(hidden)]
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum When {
        Now,
        Soon,
    }

    /// Several lines in one buffer. Nothing makes one any more.
    #[doc(hidden)]
    #[derive(Clone, Debug)]
    pub struct Piece {
        pub bytes: bytes::Bytes,
        pub lines: u64,
        pub received_at: Option<Instant>,
    }

    /// An item that `Subscriptions::drain_due` passes on.
    #[doc(hidden)]
    #[derive(Debug)]
    pub enum Due<'a> {
        Line(&'a RingLine),
        Piece(Piece),
    }

    #[doc(hidden)]
    #[deprecated = "use `Shared::channels_of`, which knows private rooms"]
    pub fn keys_of(room: &RoomKey) -> Vec<ChannelKey> {
        let mut keys = match room {
            RoomKey::Room(name) => vec![ChannelKey::Room(name.clone())],
            RoomKey::Direct(one, other) => [one, other]
                .map(|uid| ChannelKey::Personal(uid.clone()))
                .into(),
        };
        keys.dedup();
        keys
    }

    /// The former cache of a room's newest messages.
    #[doc(hidden)]
    pub mod newest {
        #[derive(Clone, Debug, PartialEq)]
        pub struct Newest {
            pub limit: usize,
            pub messages: Vec<chat_protocol::server::Message>,
            pub more: bool,
            pub topic: String,
        }
    }

    /// The former name of the module `subscriptions`.
    pub mod memberships {
        pub use super::Due;
        #[allow(deprecated)]
        pub use crate::deprecated_aliases::shared_type_names::rooms::Entry;
        pub use crate::rooms::subscriptions::Drained;
        use crate::rooms::subscriptions::{SubscriptionId, Subscriptions};

        chat_protocol::renamed_types! {
            Memberships = Subscriptions;
            Slot = SubscriptionId;
        }
    }

    /// The former place of the replay from the log.
    pub mod replay {
        use std::sync::Arc;

        use crate::rooms::{SubscriptionId, Subscriptions};
        use crate::shared::Shared;
        pub use crate::transport::replay::REPLAY_EVENTS_MAX;
        use crate::transport::replay::{LogReplay, ReplayPage};

        chat_protocol::renamed_types! {
            Page = ReplayPage;
            Replaying = LogReplay;
        }

        impl LogReplay {
            chat_protocol::renamed_functions! {
                begin(shared: &Arc<Shared>, all: &Subscriptions, id: SubscriptionId) -> Option<Self> = Self::start;
            }
        }
    }
}

mod session {
    use chat_protocol::decode::decode;
    use chat_protocol::{Refusal, Request};

    use crate::dispatch::{handle_rejected, handle_request, handle_skipped};
    use crate::session::{Handling, NodeSession};

    /// Knows only the released requests, because a `Handling` can answer no others.
    fn handle_line(session: &mut NodeSession, line: &str) -> Handling {
        match decode(line) {
            Ok(request) => handle_request(session, request),
            Err(rejected) => handle_rejected(session, line, rejected),
        }
    }

    impl NodeSession {
        chat_protocol::renamed_functions! {
            take(self: &mut Self, line: &str) -> Handling = handle_line;
            skipped(self: &mut Self, refusal: Refusal) -> Handling = handle_skipped;
            request(self: &mut Self, request: Request) -> Handling = handle_request;
        }
    }
}

pub mod store {
    use crate::store::{NewEvent, PendingReceipt, WriteReceipt};

    chat_protocol::renamed_types! {
        Deed = NewEvent;
        Placed = WriteReceipt;
        Ticket = PendingReceipt;
    }

    /// The argument of `Store::set_answering`.
    #[doc(hidden)]
    pub trait Answering: Send + Sync + 'static {
        fn begin(&self);
        fn end(&self, events: usize);
    }
}

pub mod store_clock {
    use crate::store::clock::HybridClock;

    chat_protocol::renamed_types! { Hybrid = HybridClock; }
}
