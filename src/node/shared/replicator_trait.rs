//! The functions that a node calls to send data to the other nodes. The engine that links the nodes
//! implements them.

use std::any::Any;
use std::future::{Future, ready};
use std::net::SocketAddr;
use std::pin::Pin;
use std::time::Duration;

use chat_protocol::accounts::UnconfirmedNode;
use chat_protocol::health::Alarm;
use chat_protocol::peer::PeerFrame;
use chat_protocol::presence::PresenceChanges;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::soft::SoftRow;
use chat_protocol::stats::{NodeFigures, NodeInfo, PeerFigures};
use chat_protocol::{RoomKey, Uid, UserName, VersionVector};

use crate::store::{Committed, WriteReceipt};

/// After storing an event, the node waits at most this long for other nodes to store it too, before it acknowledges the
/// event to the client.
pub const COPIES_WAIT_MAX: Duration = Duration::from_millis(250);

/// A boxed future. The caller may drop it before it completes.
pub type Later<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// A user who is typing, or has stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Typist {
    /// The room or direct conversation in which the user types.
    pub room: RoomKey,
    /// The user's id.
    pub uid: Uid,
    /// The user's present name.
    pub name: UserName,
    /// False if the user has stopped.
    pub on: bool,
}

impl From<Typist> for PeerFrame {
    fn from(typist: Typist) -> PeerFrame {
        PeerFrame::Typing {
            room: typist.room,
            uid: typist.uid,
            name: typist.name,
            on: typist.on,
        }
    }
}

/// Sends this node's data to the other nodes.
///
/// Many tasks call these functions at the same time, some of them while they hold locks of the node. So functions that
/// do not return a [`Later`] must not block. They put their data into a bounded queue, and drop data that does not fit;
/// each function's documentation says how the other nodes recover dropped data. It also names any `NodeHandle`
/// functions that an implementation must not call.
///
/// The node owns its replicator, so a `NodeHandle` stored in the replicator forms a reference cycle. The node then
/// leaks unless [`Replicator::stop`] drops the handle. Prefer keeping handles only in the replicator's tasks.
pub trait Replicator: Any + Send + Sync {
    /// Receives committed events, both this node's own and those of other nodes, in the order of
    /// the commits. Each event comes once, after the node has sent it to its own clients. The calls
    /// never overlap, and a call that blocks holds up the node.
    ///
    /// The replicator may drop events that do not fit into its queue: `NodeHandle::events_after` reads them from the
    /// store later. The events of other nodes are included so that they can be forwarded to a node that has no link to
    /// their source. Events that were committed before the node started are not included.
    fn committed(&self, events: &[Committed]);

    /// Returns how many nodes, this one included, have the event at `placed` on their disks. The future completes when
    /// enough nodes have the event (`NodeHandle::copies_wanted`), when no more copies can be expected, or after
    /// [`COPIES_WAIT_MAX`], whichever comes first. For a node without peers it completes at once. A node counts only
    /// after its store has reported the commit (`Ok` of `NodeHandle::ingest`), not when the event was sent to it.
    ///
    /// The event is already on this node's disk; [`Replicator::committed`] may get it before or after this call. If
    /// `placed.repeated` is set, the client has resent an old event: another node may have created it, and it may have
    /// been committed long ago. The node does not call this function if `copies_wanted` is 1.
    fn copies(&self, placed: &WriteReceipt) -> Later<u32>;

    /// Receives the next numbered batch of this node's presence changes. The node calls this while it holds the lock on
    /// its list of users. So the batches come in order, and this function must not call the `NodeHandle`'s functions
    /// about users, which take the same lock.
    ///
    /// The replicator may drop a batch. The other nodes detect the loss from the next batch's number, or from the
    /// number that `NodeHandle::place` returns. A stopping node no longer calls this function, so that its users do not
    /// appear to go offline while they reconnect to another node.
    fn presence(&self, changes: PresenceChanges);

    /// Sends the other nodes the notice that a user on this node is typing, or has stopped. The replicator may drop the
    /// notice, and need not repeat it. The node holds no lock during the call.
    fn typing(&self, typing: Typist);

    /// Reports that soft rows have changed on this node, so that the engine can tell the other nodes at once. The
    /// replicator may drop the report, because the engine also sends the rows' revision (`NodeHandle::soft_rev`) to the
    /// other nodes regularly. The node also calls this function when `NodeHandle::public_url` has changed. The node
    /// holds no lock during the call.
    fn soft_changed(&self) {}

    /// Receives the soft rows that this node's own users have changed. [`Replicator::soft_changed`] follows, except for
    /// read markers, which are best sent in batches every few seconds. An engine that can reach all nodes with one message
    /// may send the rows itself. It may also drop them, because the other nodes request the rows that they have missed. The
    /// node holds no lock during the call.
    fn soft_written(&self, _rows: &[SoftRow]) {}

    /// Returns the other known nodes, in any order. `up` must be true only if data from this node reaches the other one
    /// now. When a client has seen events that this node lacks, the node waits briefly for them, but only if some other
    /// node is `up`. A node that has shut down properly is no longer in the list. A lost node stays in the list for
    /// about an hour, with `up` false.
    fn nodes(&self) -> Vec<NodeInfo>;

    /// Returns the state of the links to other nodes, for an administrator. The names, and whether a node is `up`, must
    /// be the same as in [`Replicator::nodes`].
    fn peers(&self) -> Vec<PeerFigures> {
        let way = |node: NodeInfo| PeerFigures {
            name: node.name,
            address: node.address,
            up: node.up,
            heard: node.up,
            ..PeerFigures::default()
        };
        self.nodes().into_iter().map(way).collect()
    }

    /// Returns the engine's troubles, for the administrator. For every lost node there must be an alarm that names the
    /// node. Two alarms with the same kind and subject count as one trouble.
    fn alarms(&self) -> Vec<Alarm> {
        let lost = self.nodes().into_iter().filter(|node| !node.up);
        lost.map(|node| Alarm::no_link(&node.name, &node.address))
            .collect()
    }

    /// Returns whether this node has all facts that its connected peers have. `held` is the version vector of this
    /// node's facts. Returns `None` if no linked node has announced its facts yet.
    ///
    /// A starting node lets nobody in while this returns `Some(false)`, so return that also while a node is found that has
    /// not announced its facts. With `None`, the starting node waits for five seconds after its first link.
    fn has_facts_of_peers(&self, _held: &VersionVector) -> Option<bool> {
        None
    }

    /// Removes a permanently retired node from the list of known nodes. Returns false if the node is unknown or is up.
    fn forget_node(&self, _name: &str) -> bool {
        false
    }

    /// Returns the nodes that were seen in the last 30 days and have not yet acknowledged all facts in `held`. The
    /// caller gets `held` from `NodeHandle::facts_held`.
    fn nodes_missing_facts(&self, _held: &VersionVector) -> Vec<UnconfirmedNode> {
        Vec::new()
    }

    /// Returns the URLs of the web app that the other linked nodes have announced (`NodeHandle::public_url`).
    /// They let this node offer links to the web app even if no web bridge is connected to this node.
    fn public_urls(&self) -> Vec<PublicUrl> {
        Vec::new()
    }

    /// Returns the statistics (`NodeHandle::figures`) of the named node or, without a name, of all
    /// other nodes. Leaves out nodes that do not respond within about a second.
    fn figures(&self, _node: Option<&str>) -> Later<Vec<NodeFigures>> {
        Box::pin(ready(Vec::new()))
    }

    /// Returns the address at which other nodes reach this one, if the engine listens on a port.
    fn address(&self) -> Option<SocketAddr> {
        None
    }

    /// Waits until the engine has tried to connect to each initially known node, and has measured the clock offsets of
    /// those that responded (`NodeHandle::clock`). The node calls this once, before it serves clients, and drops the
    /// future after half a second.
    fn first_contact(&self) -> Later<()> {
        Box::pin(ready(()))
    }

    /// Tells the other nodes that this node leaves, sends the queued data, and ends all tasks.
    /// Afterwards the engine must not hold a `NodeHandle`. The node calls it once, when the
    /// sessions have ended and the store is still open, and waits for five seconds at most.
    ///
    /// [`Replicator::committed`] may still get events during and after this call. The other nodes fetch these events
    /// after this node has restarted.
    fn stop(&self) -> Later<()>;
}

/// The replicator of a standalone node.
#[derive(Clone, Copy, Debug)]
pub struct Alone;

impl Replicator for Alone {
    fn committed(&self, _: &[Committed]) {}

    fn copies(&self, _: &WriteReceipt) -> Later<u32> {
        Box::pin(ready(1))
    }

    fn presence(&self, _: PresenceChanges) {}

    fn typing(&self, _: Typist) {}

    fn nodes(&self) -> Vec<NodeInfo> {
        Vec::new()
    }

    fn stop(&self) -> Later<()> {
        Box::pin(ready(()))
    }
}
