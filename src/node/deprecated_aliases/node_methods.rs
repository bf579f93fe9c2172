//! Former methods of the node's public types whose mechanisms are gone. Each does what is left of its meaning.
#![allow(deprecated)]

use std::sync::Arc;

use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomRef, ServerFrame, Uid};

use super::node::rooms::{Due, Newest, Piece, Slots, When, keys_of};
use super::node::store::Answering;
use crate::Shared;
use crate::cluster::links::Links;
use crate::dispatch::repeated_stats;
use crate::online::people::People;
use crate::rooms::ring::Ring;
use crate::rooms::{Channel, Cursor, Drained, Hub, Signal, SubscriptionId, Subscriptions};
use crate::session::{Handling, NodeSession, StatsEvery};
use crate::store::{Commits, Store};

/// Defines the methods for two former caches. Callers had to expect a miss, and now always get one.
macro_rules! empty_caches {
    ($type:ty, $($mutable:ident)?) => {
        #[doc(hidden)]
        impl $type {
            #[deprecated = "returns `None`: use `read`"]
            pub fn read_piece(&$($mutable)? self, _: &mut Cursor, _budget: usize) -> Option<Piece> {
                None
            }

            #[deprecated = "returns `None`: read the store"]
            pub fn newest(&self, _next: u64, _limit: usize) -> Option<Arc<Newest>> {
                None
            }

            #[deprecated = "keeps nothing"]
            pub fn keep_newest(&$($mutable)? self, _as_of: u64, _: Newest) {}
        }
    };
}

empty_caches!(Channel,);
empty_caches!(Ring, mut);

#[doc(hidden)]
impl Signal {
    chat_protocol::renamed_functions! { to_task() -> Signal = Signal::default; }

    #[deprecated = "`push` and the channels wake the task"]
    pub fn tell(&self, _: When) {
        self.task.wake();
    }

    #[deprecated = "use `pop`"]
    pub fn take(&self) -> Slots {
        std::iter::from_fn(|| self.pop())
            .map(|id| id as u32)
            .collect()
    }
}

impl std::task::Wake for Signal {
    fn wake(self: Arc<Self>) {
        self.task.wake();
    }
}

#[doc(hidden)]
impl Subscriptions {
    #[deprecated = "use `default`"]
    pub fn of(signal: Arc<Signal>) -> Subscriptions {
        let mut subscriptions = Subscriptions::default();
        subscriptions.signal = signal;
        subscriptions
    }

    #[deprecated = "use `drain`"]
    pub fn drain_due(
        &mut self,
        budget: usize,
        _pieces: bool,
        mut take: impl FnMut(SubscriptionId, Due<'_>),
    ) -> Drained {
        self.drain(budget, |id, line| take(id, Due::Line(line)))
    }

    #[deprecated = "use `next_behind`"]
    pub fn has_behind(&self) -> bool {
        !self.behind.is_empty()
    }
}

#[doc(hidden)]
impl Hub {
    #[deprecated = "use `find`; this does not see private rooms"]
    pub fn is_read(&self, room: &RoomKey) -> bool {
        keys_of(room).iter().any(|key| self.find(key).is_some())
    }
}

#[doc(hidden)]
impl Commits {
    #[deprecated = "use `try_next`"]
    pub fn is_due(&self) -> bool {
        !self.0.is_empty() || self.0.is_closed()
    }

    #[deprecated = "`next` returns `None` then"]
    pub fn is_closed(&self) -> bool {
        self.0.is_empty() && self.0.is_closed()
    }
}

#[doc(hidden)]
impl Store {
    #[deprecated = "answers are written as they come; `answering` is never called"]
    pub fn set_answering(&self, _answering: Arc<dyn Answering>) {}
}

#[doc(hidden)]
impl People {
    #[deprecated = "use `Shared::room_label`, which knows private rooms"]
    pub fn room_label(&self, room: &RoomKey, uid: &Uid) -> String {
        self.direct_label(room, uid)
    }

    #[deprecated = "use `Shared::find_room`, which knows private rooms"]
    pub fn room_key(&self, room: &RoomRef, uid: &Uid) -> Result<RoomKey, Refusal> {
        let partner = match room {
            RoomRef::Room(name) => return Ok(RoomKey::Room(name.clone())),
            RoomRef::Private(_) => {
                return Err(Refusal::new(
                    ErrorCode::NoSuchRoom,
                    format!("there is no room {room}"),
                ));
            }
            RoomRef::Direct(name) => self.names.resolve(name, &self.presence),
            RoomRef::DirectUid(other) => self.name(other).map(|_| other.clone()),
        };
        let unknown = || Refusal::new(ErrorCode::NoSuchUser, format!("there is no user {room}"));
        Ok(RoomKey::direct(uid, &partner.ok_or_else(unknown)?))
    }
}

impl Links {
    chat_protocol::renamed_functions! { expect(self: &Self, addresses: &[String]) = Self::learn; }
}

impl NodeSession {
    chat_protocol::renamed_functions! { stats(self: &Self, every: &StatsEvery) -> Handling = repeated_stats; }
}

#[doc(hidden)]
impl Shared {
    #[deprecated = "a connection writes this frame itself"]
    pub fn connect_frame(&self) -> ServerFrame {
        ServerFrame::Connect(crate::transport::connection::greeting(self))
    }
}
