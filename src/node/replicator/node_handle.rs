//! The interface through which an engine uses the node. The engine replicates between nodes: it reads this node's data
//! through the handle, and passes in what the other nodes send.
//!
//! An engine must access the node only through this interface. The built-in engine, the mesh, follows this rule too.
//! [`engine`](super::engine) describes the duties of an engine.
//!
//! Node names are not unique, so these functions identify another node by an [`Origin`]. The engine passes the origin
//! that the other node had at first contact. All nodes must use the same origin for a given node.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use chat_common::timers::Timer;
use chat_protocol::fact::Fact;
use chat_protocol::health::OriginHistory;
use chat_protocol::peer::Incarnation;
use chat_protocol::presence::{PresenceChanges, PresencePlace, PresenceSnapshot};
use chat_protocol::public_url::PublicUrl;
use chat_protocol::register::Register;
use chat_protocol::soft::{SoftPage, SoftRow};
use chat_protocol::stats::NodeFigures;
use chat_protocol::{Event, Origin, RoomKey, Seq, Ts, Uid, VersionVector};
use futures_util::future::BoxFuture;

use super::direct_frames::DirectFrames;
use crate::clock::NodeClock;
use crate::config::Config;
use crate::features::status::own_figures;
use crate::features::{notifications, rooms, sign_in, threads, unread};
use crate::hub::ChannelKey;
use crate::monitoring::metrics::PeerPortRefusals;
use crate::online::presence::Heard;
use crate::shared::catching_up::{Announcement, PeerLink, PeerSearch};
use crate::shared::replicator_trait::Typist;
use crate::shared::{SERVER, Shared, Tuning, health_reports, timekeeping};
use crate::store::{BeforeCommit, Ingested, Reader, StoreError};
use crate::support::version_gate::VersionGate;

/// The replication engine's handle to the node. Clones are cheap and refer to the same node; each of them keeps the
/// node's memory alive.
///
/// Functions that are not `async` return at once. The functions about users and typing lock the node's list of users.
/// Never call them from within [`Replicator::presence`](crate::shared::replicator_trait::Replicator::presence), because the
/// node holds that lock there.
#[derive(Clone)]
pub struct NodeHandle {
    shared: Arc<Shared>,
    incarnation: Incarnation,
}

/// Functions about the node itself.
impl NodeHandle {
    pub(crate) fn new(shared: &Arc<Shared>, incarnation: Incarnation) -> NodeHandle {
        NodeHandle {
            shared: Arc::clone(shared),
            incarnation,
        }
    }

    /// Returns the node's name. Two nodes may have the same one.
    pub fn name(&self) -> &str {
        &self.shared.config.name
    }

    /// Returns the origin of the log that this node writes. The origin changes when the running node starts a new log,
    /// either automatically or through [`NodeHandle::begin_new_origin`]. The other nodes then treat it as a different
    /// node.
    pub fn origin(&self) -> Origin {
        self.shared.store.origin()
    }

    /// Returns a random number that is different after each start of the node, so that other nodes notice a restart.
    pub fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    /// Returns the address on which the node listens for clients.
    pub fn client_address(&self) -> SocketAddr {
        self.shared.listen
    }

    /// Returns the public URL of the web app, or `None` if none of this node's web bridges has announced one.
    /// The engine should pass the URL on to the other nodes.
    pub fn public_url(&self) -> Option<PublicUrl> {
        self.shared.metrics.bridges.public_url()
    }

    /// Returns the name and version of the node's software.
    pub fn server(&self) -> &'static str {
        SERVER
    }

    /// Returns the options with which the node was started.
    pub fn config(&self) -> &Config {
        &self.shared.config
    }

    /// Returns the node's further settings.
    pub fn tuning(&self) -> &Tuning {
        &self.shared.tuning
    }

    /// Returns how many nodes, this one included, must have an event on their disks before it is
    /// acknowledged.
    pub fn copies_wanted(&self) -> u32 {
        self.shared.config.copies
    }

    /// Returns how much longer than usual an acknowledgement waits for these copies; zero except in tests.
    pub(crate) fn extra_copies_wait(&self) -> Duration {
        self.shared
            .timer(Timer("extra-copies-wait", Duration::ZERO))
    }

    /// Returns the node's clock. The engine must regularly measure each reachable node's clock offset: that node's
    /// uncorrected time ([`NodeClock::own`]) minus this node's. It must pass the offsets to
    /// [`NodeClock::record_offset`], and then call [`NodeClock::keep`]. Otherwise messages get wrong timestamps if this
    /// machine's clock is wrong.
    pub fn clock(&self) -> &Arc<NodeClock> {
        &self.shared.clock
    }

    pub(crate) fn keep_time(&self) {
        timekeeping::keep_time(&self.shared);
    }

    /// Returns the counters for what the engine has rejected: connections and frames that did not come from a node of
    /// this cluster.
    pub(crate) fn refusals(&self) -> &PeerPortRefusals {
        &self.shared.metrics.peer_port
    }

    /// Registers a function that tells the starting node what the engine has found so far. The function must not block,
    /// nor hold a `NodeHandle`.
    pub(crate) fn report_search(&self, report: impl Fn() -> PeerSearch + Send + Sync + 'static) {
        self.shared.catch_up.add_search(report);
    }

    /// Passes on what the peer with this name has, so that the node knows how far it is behind.
    pub(crate) fn announced(&self, link: PeerLink, name: &str, news: Announcement<'_>) {
        self.shared.hear_announcement(link, name, news);
    }

    pub(crate) fn link_ended(&self, link: &PeerLink) {
        self.shared.forget_announcements(link);
    }

    /// Reports up to which revision this node has stored the peer's soft rows.
    pub(crate) fn soft_rows_stored(&self, peer: &Origin, rev: u64) {
        self.shared.note_soft_rows_stored(peer, rev);
    }

    /// Returns whether the node has stopped waiting for the other nodes' decisions, and so needs no more reports.
    pub(crate) fn is_ready(&self) -> bool {
        self.shared.catch_up.alarm().is_none()
    }

    pub(crate) fn direct_frames(&self) -> DirectFrames {
        DirectFrames {
            files: Arc::clone(self.shared.files().peers()),
            reports: Arc::clone(&self.shared.health.peers),
        }
    }

    /// Counts events that this node had missed and that the engine fetched for it.
    pub fn note_merged(&self, events: u64) {
        self.shared.metrics.merged.inc_by(events);
    }

    /// Returns the node's statistics. The engine sends them to another node when an administrator on that node asks for
    /// them, and when that node judges the chat's health.
    pub fn figures(&self) -> NodeFigures {
        let shared = &self.shared;
        let needs_report = !shared.catch_up.has_built_in_engine();
        NodeFigures {
            report: needs_report.then(|| Box::new(health_reports::own_report(shared))),
            ..own_figures(shared)
        }
    }
}

/// Functions about the log of events.
impl NodeHandle {
    /// Returns the highest sequence number (`seq`) of the events that this node has stored from each node's log.
    pub fn held(&self) -> VersionVector {
        self.shared.store.held()
    }

    /// Returns the entry of [`NodeHandle::held`] for one log, without copying the others.
    pub fn last_seq(&self, origin: &Origin) -> Seq {
        self.shared.store.last_seq(origin)
    }

    /// Stores events of other nodes, and shows them to clients. The node accepts the events of each log only in order
    /// and without gaps. It skips events that it already has, and events after a gap. For a gap, the result names the
    /// log, and the caller (the mesh, or another engine) must fetch the missing events. The result also contains the
    /// highest committed `seq` of each log. All events up to that `seq` are on this node's disk, so the engine may
    /// acknowledge them to the other nodes.
    ///
    /// If the result has `own_ahead`, another node has events of this node's own log that this node lacks: call
    /// [`NodeHandle::begin_new_origin`].
    ///
    /// # Errors
    /// `Unavailable` (the disk is full, for example: try again), `Closed`. In both cases none of
    /// the events is stored.
    pub async fn ingest(&self, events: Vec<Arc<Event>>) -> Result<Ingested, StoreError> {
        // One of the facts that have arrived before may take somebody out of the room of these events.
        let unstored = self.shared.accounts.unstored();
        if !unstored.is_empty() {
            self.take_facts(unstored).await?;
        }
        self.shared.store.ingest(events).await
    }

    /// Queues events of other nodes for the store, and does not wait until they are on the disk. The store's thread
    /// calls `tell` with the result, so `tell` must not block. If the store closes first, it drops `tell` without
    /// calling it.
    ///
    /// # Errors
    /// Returns the events if the store's queue is full, or the store is closed.
    pub fn ingest_and_tell(
        &self,
        events: Vec<Arc<Event>>,
        tell: impl FnOnce(Result<Ingested, StoreError>) + Send + 'static,
    ) -> Result<(), Vec<Arc<Event>>> {
        self.shared.store.ingest_and_tell(events, tell)
    }

    /// Returns the events of the log `origin` after `seq`, in order, to be sent to another node. Returns at most
    /// `limit` events and at most `bytes` bytes of encoded data, but the first event is returned even if it is larger.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`, `Closed`.
    pub async fn events_after(
        &self,
        origin: &Origin,
        seq: Seq,
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Arc<Event>>, StoreError> {
        let origin = origin.clone();
        let read = move |reader: &Reader| reader.events_after(&origin, seq, limit, bytes);
        self.shared.store.read(read).await
    }

    /// Returns a hash of the events in the log `origin` with `after < seq <= up_to`. The hash is the same on all nodes,
    /// unless the data on a disk is corrupted.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`, `Closed`: the log cannot be read.
    pub async fn hash(
        &self,
        origin: &Origin,
        after: Seq,
        up_to: Seq,
    ) -> Result<String, StoreError> {
        let origin = origin.clone();
        let read = move |reader: &Reader| reader.hash(&origin, after, up_to);
        self.shared.store.read(read).await
    }

    /// Registers the callback `early`, which gets each event that this node creates while the local disk is still
    /// writing it. Other nodes can then write the event in parallel. Call this at most once, and only if the engine
    /// sends events before their commit.
    pub fn hand_out_early(&self, early: impl BeforeCommit) {
        self.shared.store.set_before_commit(early);
    }

    /// Returns the time of the last event in the log that the node writes; 0 if there is none.
    pub fn last_written(&self) -> Ts {
        self.shared.store.last_written()
    }

    /// Makes the node start a new log. Call it when another node has events of this node's own log that this node
    /// lacks, for example because the disk was restored from a backup. Otherwise new events would reuse the sequence
    /// numbers of the lost ones.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`.
    pub async fn begin_new_origin(&self) -> Result<Origin, StoreError> {
        self.shared.store.begin_new_origin().await
    }
}

/// Functions with which the nodes exchange who is online and who is typing.
impl NodeHandle {
    /// Returns the sequence number of this node's latest batch of presence changes. The engine sends the number to the
    /// other nodes every few seconds. They pass it to [`NodeHandle::heard`], which detects missed batches.
    pub fn place(&self) -> PresencePlace {
        self.shared.lock_people().presence.our_place()
    }

    /// Returns a snapshot of the users who are online on this node, for a peer that has missed presence changes. A
    /// large snapshot is split into parts, which must arrive in order and with no other presence data between them.
    pub fn everybody_here(&self) -> Vec<PresenceSnapshot> {
        self.shared.lock_people().presence.our_snapshot()
    }

    /// Records that the node `other` is alive. `place` is the sequence number of that node's latest batch of presence
    /// changes, if known. Returns whether this node has missed a batch; the engine must then request a snapshot of the
    /// online users from `other` and pass it to [`NodeHandle::everybody_there`]. A node's users go offline if the
    /// engine calls no presence function for that node for ten seconds.
    pub fn heard(&self, other: &Origin, place: Option<PresencePlace>) -> bool {
        let now = self.shared.steady();
        let mut people = self.shared.lock_people();
        people.presence.heard(other.as_str(), place, now)
    }

    /// Receives one part of a snapshot of another node's online users. Once the last part has arrived, the snapshot
    /// replaces the previous list of that node's users.
    pub fn everybody_there(&self, other: &Origin, part: PresenceSnapshot) {
        let now = self.shared.steady();
        self.shared.change_people(|people| {
            let notices = people.presence.snapshot(other.as_str(), part, now);
            ((), notices)
        });
    }

    /// Applies a batch of presence changes that the node `other` passed to its
    /// [`Replicator::presence`](crate::shared::replicator_trait::Replicator::presence). Batches must arrive in order; a
    /// repeated one is skipped. Returns whether an earlier batch was missed; the engine must then request a snapshot of
    /// that node's online users and pass it to [`NodeHandle::everybody_there`].
    #[must_use = "users who were missed are missing until they are asked for"]
    pub fn came_and_went(&self, other: &Origin, changes: PresenceChanges) -> bool {
        let now = self.shared.steady();
        self.shared.change_people(|people| {
            let heard = people.presence.change(other.as_str(), changes, now);
            let Heard {
                notices,
                ask_snapshot,
            } = heard;
            (ask_snapshot, notices)
        })
    }

    /// Records that `other` cannot be reached any more, or has stopped. Its users go offline after ten seconds, unless
    /// the node responds again in that time, or they sign in on another node.
    pub fn lost(&self, other: &Origin) {
        let now = self.shared.steady();
        self.shared.lock_people().presence.lost(other.as_str(), now);
    }

    /// Shows that a user on another node is typing, or has stopped. The engine should drop such a
    /// report if it arrives late.
    pub fn show_typing(&self, typist: &Typist) {
        rooms::show_typing(&self.shared, typist);
    }
}

/// Functions about soft rows: rooms, users and read markers. Nodes can merge these rows in any
/// order and repeatedly.
impl NodeHandle {
    /// Returns the revision of this node's soft rows, which grows with each change. The engine sends it to the other
    /// nodes, which request the rows changed since the last revision that they saw. If this node has started a new log,
    /// for example after its disk was restored, the revision may be lower than before. The other nodes must then
    /// request all rows.
    pub fn soft_rev(&self) -> u64 {
        *self.shared.store.soft_rev().borrow()
    }

    /// Returns the soft rows that have changed after revision `rev`, at most `limit`. Changes that came from other
    /// nodes also increase the revision.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`, `Closed`: the store cannot be read.
    pub async fn soft_since(&self, rev: u64, limit: usize) -> Result<SoftPage, StoreError> {
        let read = move |reader: &Reader| reader.soft_since(rev, limit);
        let mut page = self.shared.store.read(read).await?;
        // A power cut may take later revisions back, so the peer has to ask for them again.
        let synced = self.soft_rev().max(rev);
        if page.rev > synced {
            page.rev = synced;
            page.more = page.more && synced > rev;
        }
        Ok(page)
    }

    /// Returns up to which revisions this node had its peers' soft rows before it started. After an error, it fetches all.
    pub(crate) fn peer_revisions(&self) -> Vec<(Origin, u64)> {
        self.shared
            .store
            .read_blocking(Reader::peer_revisions)
            .unwrap_or_default()
    }

    pub(crate) fn spawn_until_stop(&self, work: BoxFuture<'static, ()>) {
        self.shared
            .tasks
            .spawn(self.shared.stop.clone().run_until_cancelled_owned(work));
    }

    /// Returns the former origins of a peer, once its report has arrived.
    pub(crate) fn former_origins(&self, peer: &Origin) -> Option<Vec<(Origin, u64)>> {
        let of_peer = |history: &&OriginHistory| history.origin == *peer;
        let found = self
            .shared
            .health
            .peers
            .pick(|report| Some(report.origins.as_ref().filter(of_peer)?.former.clone()));
        found.into_iter().flatten().next()
    }

    pub(crate) async fn save_peer_revision(&self, peer: &Origin, rev: u64) {
        if let Err(error) = self
            .shared
            .store
            .save_peer_revision(peer.clone(), rev)
            .await
        {
            tracing::debug!(%error, "the next start fetches more soft rows than it needs");
        }
    }

    /// Stores another node's soft rows, and notifies this node's clients of the changes.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`. In both cases none of the rows is stored, and the engine must
    /// request them again.
    pub async fn take_soft(&self, rows: Vec<SoftRow>) -> Result<(), StoreError> {
        let news = self.shared.store.merge_soft(rows).await?;
        notifications::take_preferences(&self.shared, &news);
        unread::show_marks(&self.shared, &news);
        self.shared.paging().take_rows(&news);
        threads::show_broadcasts(&self.shared, &news).await;
        let now = self.shared.now();
        let mut read: BTreeMap<(&Uid, &RoomKey), VersionVector> = BTreeMap::new();
        for row in &news {
            if let Some((register, own)) = Register::own_room_in(row) {
                if let RoomKey::Room(room) = &register.room {
                    let uid = &register.uid;
                    rooms::announce_membership(&self.shared, uid, room, own.is_on());
                    if own.is_on() {
                        rooms::show_joined(&self.shared, uid, room, None);
                    }
                }
                continue;
            }
            if let Some((uid, room)) = Register::unread_marks_in(row) {
                self.shared.show_unread_changed(&uid, Some(room));
                continue;
            }
            match row {
                SoftRow::Device(device) if device.is_new(now) => {
                    sign_in::announce_device(&self.shared, device);
                }
                SoftRow::Room { .. } | SoftRow::Device(_) => {}
                SoftRow::User(user) => self.shared.merge_user(user),
                SoftRow::Read {
                    uid,
                    room,
                    origin,
                    seq,
                } => read.entry((uid, room)).or_default().advance(origin, *seq),
            }
        }
        for ((uid, room), since) in read {
            self.show_read(uid, room, since).await;
        }
        // Passing rows on serves only the nodes that have missed them, so the frequent ones wait for the next heartbeat.
        if news.iter().any(|row| !matches!(row, SoftRow::Read { .. })) {
            self.shared.replicator().soft_changed();
        }
        Ok(())
    }

    /// Tells a user's sessions on this node that the entries `changed` of a read marker have moved on another node.
    async fn show_read(&self, uid: &Uid, room: &RoomKey, changed: VersionVector) {
        let shared = &self.shared;
        if shared
            .hub
            .find(&ChannelKey::Personal(uid.clone()))
            .is_none()
        {
            return;
        }
        shared.watchers.note_reading(uid);
        let logs = shared.held_logs(Arc::new(shared.store.held()));
        if logs.are_few() {
            return unread::show_read(shared, uid, room, changed, None);
        }
        let user = uid.clone();
        let key = room.clone();
        let read = move |reader: &Reader| {
            reader.marker_to_show(&key, reader.read_marker(&user, &key)?, &logs)
        };
        unread::show_read(
            shared,
            uid,
            room,
            shared.store.read(read).await.unwrap_or(changed),
            None,
        );
    }
}

/// Functions about facts: decisions about people, such as a new password, a rank or a removal. Every node must have all
/// facts.
impl NodeHandle {
    /// Returns the highest sequence number of the facts that this node has from each node's log. The engine sends this
    /// to the other nodes when a link opens, and again after each change.
    pub fn facts_held(&self) -> VersionVector {
        self.shared.accounts.held()
    }

    pub(crate) fn version_gate(&self) -> &Arc<VersionGate> {
        &self.shared.accounts.gate
    }

    /// Returns a number that grows with each change of the facts on this node.
    pub fn facts_revision(&self) -> u64 {
        self.shared.accounts.facts_revision()
    }

    /// Returns whether [`NodeHandle::facts_missing_from`] has to wait for the disk.
    pub(crate) fn lacks_unloaded_facts(&self, held: &VersionVector, limit: usize) -> bool {
        self.shared.accounts.lacks_unloaded(held, limit)
    }

    /// Returns at most `limit` facts for a node that has only the facts in `held`, in the order in which that node can
    /// apply them.
    pub fn facts_missing_from(&self, held: &VersionVector, limit: usize) -> Vec<Arc<Fact>> {
        self.shared.accounts.missing_from(held, limit)
    }

    /// Stores another node's facts. Returns whether any of them was new. Skips a fact that depends on an earlier fact
    /// which this node lacks.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`. In both cases none of the facts is stored, and the engine must request them again.
    pub async fn take_facts(&self, facts: Vec<Arc<Fact>>) -> Result<bool, StoreError> {
        self.shared.take_facts(facts).await
    }

    /// Keeps a part of a peer's facts for the next [`NodeHandle::take_facts`]. Returns the vector after which the peer
    /// should continue; `None` if nothing in the part is new.
    pub(crate) fn collect_facts(&self, facts: &[Arc<Fact>]) -> Option<VersionVector> {
        self.shared.accounts.collect(facts)
    }

    /// Returns the facts that this node need not request: those that it holds and that are not damaged.
    pub(crate) fn facts_at_hand(&self) -> VersionVector {
        self.shared.accounts.at_hand()
    }
}
