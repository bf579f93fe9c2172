//! The state that all parts of one node share. The node creates it once, at the start, and passes it around
//! in an [`Arc`].

pub(crate) mod account_changes;
mod candidates;
pub(crate) mod catching_up;
mod feature_states;
pub(crate) mod health_reports;
mod lookups;
pub(crate) mod own_messages;
pub(crate) mod replicator_trait;
mod short_vectors;
pub(crate) mod supervision;
pub(crate) mod timekeeping;
mod tuning;
pub(crate) mod versions;
pub(crate) mod watchers;

use std::collections::HashSet;
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_common::starttls::ClusterKey;
use chat_protocol::presence::UserRecord;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::time::SteadyTime;
use chat_protocol::{RoomKey, RoomName, ServerFrame, Ts, Uid, VersionVector};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use self::feature_states::FeatureStates;
use self::replicator_trait::{Alone, Replicator};
pub use self::tuning::Tuning;
use crate::accounts::account_store::AccountStore;
use crate::accounts::admin::AdminToken;
use crate::accounts::tokens::Tokens;
use crate::clock::NodeClock;
use crate::config::Config;
use crate::health::HealthWatch;
use crate::hub::{ChannelKey, Except, Hub};
use crate::monitoring::metrics::Metrics;
use crate::online::people::People;
use crate::online::presence::{Notice, SessionId};
use crate::room_access::{RoomAccess, SharedRooms};
use crate::store::{Clock, RoomIndex, SoftRow, Store, StoreError, WriteReceipt};
use crate::support::warning_limiter::Warnings;

/// The name and version of this program, as the node sends them to clients.
pub const SERVER: &str = concat!("chat/", env!("CARGO_PKG_VERSION"));

/// How long changed records of users wait in memory, so that several can be stored in one transaction.
const SAVE_DELAY: Duration = Duration::from_millis(20);

pub struct Shared {
    pub config: Config,
    pub tuning: Tuning,
    /// The address on which the node listens for clients. If the configuration names port 0, this contains the port
    /// that the system has chosen.
    pub listen: SocketAddr,
    pub store: Store,
    pub hub: Hub,
    pub tokens: Tokens,
    pub admin: AdminToken,
    /// The key with which the node serves TLS on its client port.
    pub tls: ClusterKey,
    pub metrics: Metrics,
    /// Limits how often the node logs a warning about an IP address that claims to be a web bridge but lacks the
    /// cluster's secret.
    pub bridge_warnings: Warnings,
    pub started: Instant,
    /// The node's clock, which the store uses too.
    pub clock: Arc<NodeClock>,
    /// Cancelled when the node stops: connections end, and nothing more is accepted.
    pub stop: CancellationToken,
    /// Mirrors `stop.is_cancelled()`, but is faster to check.
    stopping: AtomicBool,
    /// Connections, including those of web bridges; each ends soon after `stop`.
    pub connections: TaskTracker,
    /// Short tasks, which continue even if the connection that has started them ends.
    pub tasks: TaskTracker,
    people: Mutex<People>,
    pub accounts: AccountStore,
    pub(crate) catch_up: catching_up::CatchUp,
    pub(crate) health: HealthWatch,
    pub(super) watchers: watchers::Watchers,
    pub(crate) room_index: RoomIndex,
    pub(crate) shared_rooms: SharedRooms,
    /// Held from the check of a change until it is stored. Otherwise two concurrent requests could both pass the check,
    /// and redeem one single-use ticket or create the same app twice.
    pub exclusive_change: tokio::sync::Mutex<()>,
    /// When a request last timed out waiting for missing events, and the version vector of these events. For ten
    /// seconds after that, no other request waits for the same events.
    catch_up_failed: Mutex<Option<(Instant, VersionVector)>>,
    next_session: AtomicU64,
    /// Records of users and devices that are about to be stored.
    unsaved_rows: Mutex<Vec<SoftRow>>,
    /// A weak reference to `self`, from which `&self` methods get an `Arc` for the tasks that they spawn.
    weak_self: Weak<Shared>,
    replicator: OnceLock<Arc<dyn Replicator>>,
    features: FeatureStates,
}

/// The arguments of [`Shared::new`].
pub struct Parts {
    pub config: Config,
    pub tuning: Tuning,
    pub listen: SocketAddr,
    pub store: Store,
    pub hub: Hub,
    pub people: People,
    pub accounts: AccountStore,
    pub admin: AdminToken,
    pub tls: ClusterKey,
    pub clock: Arc<NodeClock>,
}

impl Shared {
    pub fn new(parts: Parts) -> Arc<Shared> {
        let Parts {
            config,
            tuning,
            listen,
            store,
            hub,
            people,
            accounts,
            admin,
            tls,
            clock,
        } = parts;
        Arc::new_cyclic(|me| Shared {
            weak_self: me.clone(),
            tokens: Tokens::new(&config.secret),
            features: FeatureStates::new(&config, &store),
            metrics: Metrics::new(&config.name),
            bridge_warnings: Warnings::default(),
            config,
            tuning,
            listen,
            store,
            hub,
            admin,
            tls,
            started: Instant::now(),
            clock,
            stop: CancellationToken::new(),
            stopping: AtomicBool::new(false),
            connections: TaskTracker::new(),
            tasks: TaskTracker::new(),
            people: Mutex::new(people),
            accounts,
            catch_up: catching_up::CatchUp::default(),
            health: HealthWatch::default(),
            watchers: watchers::Watchers::default(),
            room_index: RoomIndex::default(),
            shared_rooms: SharedRooms::default(),
            exclusive_change: tokio::sync::Mutex::default(),
            catch_up_failed: Mutex::new(None),
            next_session: AtomicU64::new(1),
            unsaved_rows: Mutex::default(),
            replicator: OnceLock::new(),
        })
    }

    /// Returns the wall-clock time, adjusted so that it is almost the same on all nodes. Use it for timestamps that
    /// nodes compare.
    pub fn now(&self) -> Ts {
        self.clock.now()
    }

    /// Returns a monotonic time. Use it for durations on this node.
    pub fn steady(&self) -> SteadyTime {
        self.clock.steady()
    }

    /// Begins to stop the node: cancels `stop`, and wakes the connections so that they end.
    pub fn begin_stop(&self) {
        self.stopping.store(true, Ordering::SeqCst);
        self.stop.cancel();
        self.hub.wake_all();
    }

    pub fn is_stopping(&self) -> bool {
        self.stopping.load(Ordering::SeqCst)
    }

    /// Returns a session id that is unique until the node restarts.
    pub fn new_session_id(&self) -> SessionId {
        SessionId(self.next_session.fetch_add(1, Ordering::Relaxed))
    }

    /// Returns how many open connections this IP address may have.
    pub fn connections_max(&self, address: IpAddr) -> usize {
        let loopback = address.to_canonical().is_loopback() && !self.tuning.loopback_limited;
        if self.config.rate == 0 || loopback {
            usize::MAX
        } else {
            self.tuning.connections_per_address
        }
    }

    /// Returns the replicator, which sends this node's data to the other nodes.
    pub fn replicator(&self) -> &dyn Replicator {
        self.replicator
            .get()
            .map_or(&Alone, |replicator| &**replicator)
    }

    /// Returns how many nodes have the event on their disks. First waits until `config.copies` nodes have it, or until
    /// no more copies can be expected.
    pub async fn copies(&self, placed: &WriteReceipt) -> u32 {
        if self.config.copies <= 1 {
            return 1;
        }
        self.replicator().copies(placed).await
    }

    /// Returns the public URL of the web app, or `None` if no web bridge has announced one.
    pub fn public_url(&self) -> Option<PublicUrl> {
        let own = self.metrics.bridges.public_url();
        PublicUrl::choose(own.into_iter().chain(self.replicator().public_urls()))
    }

    /// Sets the replicator, which sends this node's data to the other nodes. Call it once, before
    /// the node serves clients.
    pub fn set_replicator(&self, replicator: Arc<dyn Replicator>) {
        if self.replicator.set(replicator).is_err() {
            tracing::error!("a node has one replicator; the second one is not used");
        }
    }

    /// Locks the online users and their names. Hold the lock only for a moment. `docs/dev/LOCKS.md` has the order of locks.
    pub fn lock_people(&self) -> std::sync::MutexGuard<'_, People> {
        lock(&self.people)
    }

    /// Returns the rules for who may see which room.
    pub(crate) fn access(&self) -> RoomAccess<'_> {
        RoomAccess {
            accounts: &self.accounts,
            people: &self.people,
            shared_rooms: &self.shared_rooms,
            clock: &self.clock,
        }
    }

    /// Runs `change` under the lock on `People`, and sends the resulting presence updates to clients and peers. They
    /// are sent under the same lock, so that they stay in order.
    pub fn change_people<T>(&self, change: impl FnOnce(&mut People) -> (T, Vec<Notice>)) -> T {
        self.change_people_and(change, |_, result| result)
    }

    /// Changes the online users, and then calls `look` under the same lock, so that `look` sees no later change.
    pub fn change_people_then<T>(
        &self,
        change: impl FnOnce(&mut People) -> Vec<Notice>,
        look: impl FnOnce(&People) -> T,
    ) -> T {
        self.change_people_and(|people| ((), change(people)), |people, ()| look(people))
    }

    fn change_people_and<T, U>(
        &self,
        change: impl FnOnce(&mut People) -> (T, Vec<Notice>),
        look: impl FnOnce(&People, T) -> U,
    ) -> U {
        let mut people = self.lock_people();
        let (result, notices) = change(&mut people);
        for notice in &notices {
            self.send_notice(notice);
        }
        // A stopping node stops sending presence changes, and does not advance its batch number either. So its users do
        // not appear to go offline while they reconnect to another node.
        while !self.stop.is_cancelled()
            && let Some(changes) = people.presence.take_changes()
        {
            self.replicator().presence(changes);
        }
        look(&people, result)
    }

    fn send_notice(&self, notice: &Notice) {
        self.watchers.note_presence(notice);
        for room in notice.rooms() {
            for key in self.access().channel_keys(room) {
                let except = notice.except().cloned().map(Except::User);
                let frame = notice.to_frame(key.room_label().unwrap_or_default());
                self.hub.say(&key, &frame, except);
            }
        }
        if let Notice::Renamed { uid, .. } = notice {
            // The `Renamed` frame has no room field, so an empty room name is passed.
            let frame = notice.to_frame(String::new());
            self.hub
                .say(&ChannelKey::Personal(uid.clone()), &frame, None);
            if let Some(shared) = self.weak_self.upgrade() {
                let telling = notify_partners(shared, uid.clone(), frame);
                self.tasks.spawn_boxed(telling);
            }
        }
    }

    /// Stores records of users and sends them to the other nodes, in the background. Records that come at almost the
    /// same time share one transaction. If a crash loses a record, the node gets it again from the user's token or from
    /// another node.
    pub fn remember(self: &Arc<Self>, users: Vec<UserRecord>) {
        self.save_soon(users.into_iter().map(SoftRow::User).collect());
    }

    /// Sends a notice about the user's account or rooms to the user's sessions on this node, except the session
    /// `except`.
    pub fn notify_user(&self, uid: &Uid, frame: ServerFrame, except: Option<SessionId>) {
        let key = ChannelKey::Personal(uid.clone());
        self.hub.say(&key, &frame, except.map(Except::Session));
    }

    /// Stores soft rows in the background, together with others that come at almost the same time.
    pub(crate) fn save_soon(self: &Arc<Self>, rows: Vec<SoftRow>) {
        if rows.is_empty() {
            return;
        }
        let mut waiting = lock(&self.unsaved_rows);
        let first = waiting.is_empty();
        waiting.extend(rows);
        drop(waiting);
        if first {
            let shared = Arc::clone(self);
            self.tasks.spawn_boxed(async move {
                tokio::time::sleep(SAVE_DELAY).await;
                let rows = std::mem::take(&mut *lock(&shared.unsaved_rows));
                shared.remember_rows(rows).await;
            });
        }
    }

    /// Returns an `Arc` of this value, which a new task can keep; `None` if the value is already being dropped.
    pub fn to_arc(&self) -> Option<Arc<Shared>> {
        self.weak_self.upgrade()
    }

    /// Stores records of users in the background, like [`Shared::remember`], but needs no [`Arc`].
    pub fn remember_from_anywhere(&self, users: Vec<UserRecord>) {
        if let Some(shared) = self.to_arc() {
            shared.remember(users);
        }
    }

    /// Returns whether the room exists, whoever may see it.
    pub(crate) async fn room_exists(&self, room: &RoomName) -> Result<bool, StoreError> {
        let room = RoomKey::Room(room.clone());
        self.store
            .read(move |reader| reader.room_exists(&room))
            .await
    }

    /// Stores soft rows, and returns those that changed something. Logs an error instead of returning it, because
    /// nothing depends on the rows being stored at once.
    pub async fn remember_rows(&self, rows: Vec<SoftRow>) -> Vec<SoftRow> {
        self.store_rows(rows).await.unwrap_or_else(|error| {
            self.metrics.faults.inc();
            tracing::warn!(%error, "cannot store what is known of users and rooms");
            Vec::new()
        })
    }

    /// Stores soft rows, and returns those that changed something.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`.
    pub async fn store_rows(&self, rows: Vec<SoftRow>) -> Result<Vec<SoftRow>, StoreError> {
        let news = self.store.merge_soft(rows).await?;
        if !news.is_empty() {
            self.replicator().soft_written(&news);
            self.replicator().soft_changed();
        }
        Ok(news)
    }
}

/// Sends `frame` to every other user who has a direct conversation with `uid`.
async fn notify_partners(shared: Arc<Shared>, uid: Uid, frame: ServerFrame) {
    let asked = uid.clone();
    let rooms = shared.store.read(move |reader| reader.directs(&asked));
    let Ok(rooms) = rooms.await else { return };
    let channels = rooms
        .iter()
        .flat_map(|room| shared.access().channels_of(&room.room))
        .map(|(key, _)| key);
    // The set removes duplicates: one user can read several conversations with `uid`, because users also read the
    // conversations of their former guest accounts.
    let readers: HashSet<ChannelKey> = channels.collect();
    let own = ChannelKey::Personal(uid);
    for key in readers.iter().filter(|key| **key != own) {
        shared.hub.say(key, &frame, None);
    }
}
