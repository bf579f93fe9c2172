//! Former names in `node`.

pub mod cluster {
    /// The former place of the saved addresses of other nodes.
    pub mod membership {
        use std::net::SocketAddr;

        use crate::node::cluster::mesh::legacy_gossip::advertised_address;
        pub use crate::node::cluster::mesh::saved_peers::{FILE_NAME, SavedPeer, SavedPeers};

        functions! { advertised(listen: SocketAddr, to: Option<SocketAddr>) -> SocketAddr = advertised_address; }

        impl SavedPeers {
            functions! { reached(self: &mut Self, peer: SavedPeer) -> bool = Self::add; }
        }
    }
}

pub mod cluster_links {
    use crate::node::cluster::links::PingStats;

    types! { Health = PingStats; }
}

mod presence {
    use crate::node::presence::{Notice, Presence, SessionId};
    use crate::protocol::NameKey;
    use crate::protocol::presence::UserRecord;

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
    pub use self::memberships::*;
    pub use self::replay::*;

    /// The former name of the module `subscriptions`.
    pub mod memberships {
        pub use crate::node::rooms::subscriptions::{Drained, Entry};
        use crate::node::rooms::subscriptions::{SubscriptionId, Subscriptions};

        types! {
            Memberships = Subscriptions;
            Slot = SubscriptionId;
        }
    }

    /// The former place of the replay from the log.
    pub mod replay {
        use std::sync::Arc;

        pub use crate::node::replay::REPLAY_EVENTS_MAX;
        use crate::node::replay::{LogReplay, ReplayPage};
        use crate::node::rooms::{SubscriptionId, Subscriptions};
        use crate::node::shared::Shared;

        types! {
            Page = ReplayPage;
            Replaying = LogReplay;
        }

        impl LogReplay {
            functions! {
                begin(shared: &Arc<Shared>, all: &Subscriptions, id: SubscriptionId) -> Option<Self> = Self::start;
            }
        }
    }
}

mod session {
    use crate::node::dispatch::{handle_line, handle_request, handle_skipped};
    use crate::node::session::{Handling, Session};
    use crate::protocol::{Refusal, Request};

    impl Session {
        functions! {
            take(self: &mut Self, line: &str) -> Handling = handle_line;
            skipped(self: &mut Self, refusal: Refusal) -> Handling = handle_skipped;
            request(self: &mut Self, request: Request) -> Handling = handle_request;
        }
    }
}

pub mod store {
    use crate::node::store::{NewEvent, PendingReceipt, WriteReceipt};

    types! {
        Deed = NewEvent;
        Placed = WriteReceipt;
        Ticket = PendingReceipt;
    }
}

pub mod store_clock {
    use crate::node::store::clock::HybridClock;

    types! { Hybrid = HybridClock; }
}
