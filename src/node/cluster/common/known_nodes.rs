//! Lists the other nodes of the cluster, for the command `stats`. [`alarms`](super::alarms) finds problems that need a
//! person's attention.
//!
//! A node counts as up while this node has a link to it, because only then can this node send it data directly.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::accounts::UnconfirmedNode;
use chat_protocol::peer::{Hello, Piece};
use chat_protocol::public_url::PublicUrl;
use chat_protocol::stats::{NodeInfo, PeerFigures};
use chat_protocol::time::SteadyTime;
use chat_protocol::version::Version;
use chat_protocol::{Origin, Ts, VersionVector};
use tokio::sync::Notify;

use super::alarms::RefusalRate;
use super::seen_nodes::SeenNodes;
use crate::cluster::links::PingStats;
use crate::cluster::replication::LinkId;

/// If this node has had no link to another node for this long, it no longer lists that node.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(60 * 60);

/// Maximum number of alarms about event logs whose copies differ between this node and another node.
const DIVERGED_MAX: usize = 16;

#[derive(Debug, Default)]
pub struct KnownNodes {
    /// This node's name, and the address at which others reach it.
    pub(super) me: (String, String),
    pub(super) nodes: BTreeMap<Origin, KnownNode>,
    pub(super) refusal_rate: RefusalRate,
    pub(super) log_rolled_back: bool,
    /// Event logs of which this node and another one have different copies: the other node's name, and the log's name.
    pub(super) diverged: BTreeSet<(String, Origin)>,
    /// Duplicate node names for which this node has already logged a warning.
    pub(super) reported_names: BTreeSet<String>,
    pub(super) now: SteadyTime,
    /// All nodes to which this node had a link in the last 30 days.
    pub seen: SeenNodes,
    /// The nodes that were forgotten since the known nodes were last saved. Their addresses are no longer to be dialed.
    pub(in crate::cluster) forgotten: BTreeSet<String>,
    /// Wakes the task that saves the known nodes to the disk, whenever a link opens or `seen` changes.
    pub changed: Arc<Notify>,
    /// How far the majority that outvotes this node's clock is ahead of it, in microseconds.
    pub(super) majority_offset_us: i64,
}

/// Another node, which has a link to this one or had one recently.
#[derive(Debug)]
pub(super) struct KnownNode {
    /// The `Hello` frame that the node sent on its latest link.
    pub(super) hello: Hello,
    links: BTreeMap<LinkId, Arc<PingStats>>,
    /// True if the node has announced that it is shutting down.
    leaving: bool,
    lag_events: u64,
    queued: u32,
    /// The time at which the last link to the peer ended. An hour later, this entry is removed.
    lost_at: SteadyTime,
    /// The account facts that the node has, according to its last `Beat` frame; `None` before the first one.
    facts: Option<VersionVector>,
    /// The URL of the web app that the peer's web bridges serve, according to the peer's last `Beat` frame.
    public_url: Option<PublicUrl>,
}

impl KnownNodes {
    /// Creates the list for a node with this name, which others reach at this address.
    pub fn new(name: &str, peer_address: &str) -> KnownNodes {
        KnownNodes {
            me: (name.to_owned(), peer_address.to_owned()),
            ..KnownNodes::default()
        }
    }

    pub fn link_up(&mut self, link: LinkId, hello: &Hello, health: Arc<PingStats>) {
        // `nodes` is keyed by the name of each node's event log. If the peer has started a new log, for example after a
        // reboot, remove its old entry. Otherwise the list would show the peer twice: once as up and once as down.
        self.nodes.retain(|origin, known| {
            known.is_linked() || known.hello.node != hello.node || *origin == hello.origin
        });
        let known = self.nodes.entry(hello.origin.clone()).or_insert(KnownNode {
            hello: hello.clone(),
            links: BTreeMap::new(),
            leaving: false,
            lag_events: 0,
            queued: 0,
            lost_at: SteadyTime::START,
            facts: None,
            public_url: None,
        });
        // A node that is shutting down may still open a second link. The node remains `leaving` unless its process has
        // restarted.
        known.leaving &= known.hello.incarnation == hello.incarnation;
        if !known.is_linked() {
            // The node may have stored further facts while the link was down.
            known.facts = None;
        }
        known.hello = hello.clone();
        known.links.insert(link, health);
        self.changed.notify_one();
    }

    /// Records that a node has announced that it is shutting down.
    pub fn mark_leaving(&mut self, origin: &Origin) {
        if let Some(known) = self.nodes.get_mut(origin) {
            known.leaving = true;
        }
    }

    /// Removes a link; returns whether it was the last link to that peer.
    pub fn link_down(&mut self, now: SteadyTime, link: LinkId, origin: &Origin) -> bool {
        let Some(known) = self.nodes.get_mut(origin) else {
            return false;
        };
        known.links.remove(&link);
        known.lost_at = now;
        let is_lost = known.links.is_empty();
        if is_lost {
            known.queued = 0;
        }
        // A peer that has started a new event log has a second entry, under the new log's name. Remove the old entry.
        let name = known.hello.node.clone();
        if is_lost && self.named(&name).any(KnownNode::is_linked) {
            self.nodes.remove(origin);
        }
        is_lost
    }

    /// Records how many connections this node has refused since its start.
    pub fn set_refused(&mut self, total: u64) {
        self.refusal_rate.total = total;
    }

    /// Updates the statistics, and removes the nodes that have had no link for an hour.
    pub fn refresh(&mut self, now: SteadyTime, lag: impl Fn(LinkId) -> Option<u64>) {
        self.now = now;
        self.refusal_rate.refresh(now);
        self.nodes
            .retain(|_, known| known.is_linked() || now < known.lost_at + FORGOTTEN_AFTER);
        for known in self.nodes.values_mut() {
            let lags = known.links.keys().filter_map(|link| lag(*link));
            known.lag_events = lags.min().unwrap_or(known.lag_events);
        }
    }

    /// Records in `seen` which nodes are linked now, so that this node still knows them after their links have ended.
    pub fn update_seen(&mut self, now: Ts) {
        let linked = self.nodes.values().filter(|known| known.is_linked());
        let mut changed = false;
        for known in linked {
            changed |= self.seen.add(&known.hello.node, now);
        }
        if changed {
            self.changed.notify_one();
        }
    }

    /// Forgets a node that will not return. Returns false if the node is linked or unknown.
    pub fn forget(&mut self, name: &str) -> bool {
        if self.named(name).any(KnownNode::is_linked) {
            return false;
        }
        let count = self.nodes.len();
        self.nodes.retain(|_, known| known.hello.node != name);
        let was_seen = self.seen.remove(name);
        self.forgotten.insert(name.to_owned());
        self.changed.notify_one();
        was_seen || self.nodes.len() < count
    }

    /// Records which account facts the node behind `link` has.
    pub fn set_facts(&mut self, link: LinkId, held: &VersionVector) {
        if let Some(known) = self.behind(link) {
            known.facts = Some(held.clone());
        }
    }

    /// Records the URL of the web app that a peer's web bridges serve. `link` identifies the peer.
    pub fn set_public_url(&mut self, link: LinkId, url: Option<PublicUrl>) {
        if let Some(known) = self.behind(link) {
            known.public_url = url;
        }
    }

    /// Returns the URLs of the web apps that the linked nodes' web bridges serve.
    pub fn public_urls(&self) -> Vec<PublicUrl> {
        let urls = self.linked().filter_map(|known| known.public_url.clone());
        urls.collect()
    }

    /// Returns whether the version vector `held` covers all account facts that the linked nodes have announced; `None`
    /// if no linked node has announced its facts yet.
    pub fn has_facts_of_peers(&self, held: &VersionVector) -> Option<bool> {
        let facts = self.linked().filter_map(|known| known.facts.as_ref());
        let mut facts = facts.peekable();
        facts.peek()?;
        Some(facts.all(|facts| held.includes(facts)))
    }

    /// Returns whether the node with this log is linked, and has said which facts it has.
    pub(crate) fn has_announced(&self, origin: &Origin) -> bool {
        let known = self.nodes.get(origin).filter(|known| known.is_linked());
        known.is_some_and(|known| known.facts.is_some())
    }

    /// Records how many events the node behind `link` lacks, ahead of the next [`KnownNodes::refresh`].
    pub(crate) fn set_lag(&mut self, link: LinkId, events: u64) {
        if let Some(known) = self.behind(link) {
            known.lag_events = events;
        }
    }

    /// Returns whether all linked nodes have the account facts that the version vector `held` covers.
    pub fn peers_have_facts(&self, held: &VersionVector) -> bool {
        self.linked().all(|known| known.has_facts(held))
    }

    pub(crate) fn links_older_than(&self, version: Version) -> Vec<LinkId> {
        let old = self
            .nodes
            .values()
            .filter(|node| Version::of_server(&node.hello.server) < version);
        old.flat_map(|known| known.links.keys().copied()).collect()
    }

    /// Returns all nodes that were linked in the last 30 days and have not confirmed that they have the account facts
    /// in `held`.
    pub fn missing_facts(&self, held: &VersionVector, now: Ts) -> Vec<UnconfirmedNode> {
        let confirmed = |name: &str| self.named(name).any(|known| known.has_facts(held));
        // `seen` may lack a node whose link lasted only a moment, so add the nodes in `nodes`.
        let met = self.nodes.values();
        let met = met.map(|known| (known.hello.node.as_str(), now));
        let nodes: BTreeMap<&str, Ts> = self.seen.recent(now).chain(met).collect();
        let missing = nodes.into_iter().filter(|(name, _)| !confirmed(name));
        let lost = |name: &str| {
            let known = self.named(name).next()?;
            Some(self.now.since(known.lost_at).as_secs())
        };
        let unconfirmed = missing.map(|(name, seen)| {
            // `down_s` is the number of seconds since the last link to the peer ended. The exact time is unknown if the
            // link ended over an hour ago or before this node started. In that case, `down_s` is calculated from the
            // saved time `seen`, and can be an hour too high.
            let saved = || now.since(seen).as_secs();
            let down_s = if self.named(name).any(KnownNode::is_linked) {
                0
            } else {
                lost(name).unwrap_or_else(saved).max(1)
            };
            UnconfirmedNode {
                name: name.to_owned(),
                down_s,
            }
        });
        unconfirmed.collect()
    }

    /// Records how many frames wait to be sent to the node behind `link`.
    pub fn set_queued(&mut self, link: LinkId, frames: u32) {
        if let Some(known) = self.behind(link) {
            known.queued = frames;
        }
    }

    /// Returns by how much the clocks of the linked nodes are ahead of this one's, by node name. Nodes whose clock is
    /// not known yet are left out.
    pub fn clock_offsets_us(&self) -> impl Iterator<Item = (&str, i64)> {
        self.nodes.values().filter_map(|known| {
            let health = known.links.values().next_back()?;
            Some((known.hello.node.as_str(), health.clock_offset_us()?))
        })
    }

    /// Records that this node has lost events of its own log: a peer still has them, but this node does not. This
    /// raises an alarm.
    pub fn report_log_rollback(&mut self) {
        self.log_rolled_back = true;
    }

    /// Raises an alarm because a piece of a log differs between this node and `node`, and logs it the first time.
    pub fn report_diverged_piece(&mut self, node: &str, piece: &Piece) {
        let origin = &piece.origin;
        let first = piece.after + 1;
        let last = piece.up_to;
        if self.diverged.len() < DIVERGED_MAX
            && self.diverged.insert((node.to_owned(), origin.clone()))
        {
            tracing::error!(%origin, first, last, node, "the databases of two nodes differ");
        }
    }

    /// Returns the linked nodes and the nodes that were lost unexpectedly. Leaves out nodes that have shut down
    /// normally.
    pub(super) fn listed(&self) -> impl Iterator<Item = &KnownNode> {
        let is_listed = |known: &&KnownNode| known.is_linked() || !known.leaving;
        self.nodes.values().filter(is_listed)
    }

    /// Returns the data about the other nodes that every user may see.
    pub fn infos(&self) -> Vec<NodeInfo> {
        let info = |known: &KnownNode| NodeInfo {
            name: known.hello.node.clone(),
            address: known.hello.client_address.clone(),
            up: known.is_linked(),
            rtt_us: None,
            down_s: (!known.is_linked()).then(|| self.now.since(known.lost_at).as_secs()),
        };
        self.listed().map(info).collect()
    }

    /// Returns the statistics of the links to the other nodes, for an administrator.
    pub fn figures(&self) -> Vec<PeerFigures> {
        self.listed().map(KnownNode::figures).collect()
    }

    /// Returns the `Hello` frames of the linked nodes.
    pub fn hellos(&self) -> impl Iterator<Item = &Hello> {
        self.linked().map(|known| &known.hello)
    }

    fn linked(&self) -> impl Iterator<Item = &KnownNode> {
        self.nodes.values().filter(|known| known.is_linked())
    }

    /// Returns the entries with this node name. There are several if the node has begun a new log, or if nodes share a
    /// name.
    fn named(&self, name: &str) -> impl Iterator<Item = &KnownNode> {
        let nodes = self.nodes.values();
        nodes.filter(move |known| known.hello.node == name)
    }

    fn behind(&mut self, link: LinkId) -> Option<&mut KnownNode> {
        let mut nodes = self.nodes.values_mut();
        nodes.find(|known| known.links.contains_key(&link))
    }
}

impl KnownNode {
    pub(super) fn is_clock_known(&self) -> bool {
        let pings = self.links.values().next_back();
        pings.is_some_and(|pings| pings.clock_offset_us().is_some())
    }

    pub(super) fn is_linked(&self) -> bool {
        !self.links.is_empty()
    }

    fn has_facts(&self, held: &VersionVector) -> bool {
        let facts = self.facts.as_ref();
        facts.is_some_and(|facts| facts.includes(held))
    }

    pub(super) fn figures(&self) -> PeerFigures {
        let health = self.links.values().next_back();
        PeerFigures {
            name: self.hello.node.clone(),
            address: self.hello.peer_address.clone(),
            up: health.is_some(),
            rtt_us: health.map_or(0, |health| health.rtt_us()),
            lag_events: self.lag_events,
            clock_offset_us: health
                .and_then(|health| health.clock_offset_us())
                .unwrap_or(0),
            heard: health.is_some(),
            server: self.hello.server.clone(),
            started: self.hello.started,
            queued: self.queued,
        }
    }
}
