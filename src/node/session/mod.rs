//! A session: one user on one connection, with the user's rights and limits. The connection of a TCP client has one
//! session. The connection of a web bridge, which serves browsers, has one session for each browser tab.
//!
//! The connection passes each incoming frame to `dispatch`, and puts the resulting [`Handling`] into
//! an [`AnswerQueue`]. When an [`Answer`] is ready, the connection writes the frames and then applies the effects, such
//! as a subscription to a room. New messages do not pass through the session: the connection reads them from the
//! channels in its [`Subscriptions`](crate::hub::Subscriptions).
//!
//! The connection must call [`NodeSession::close`] when the session ends, for whatever reason.

mod answer_queue;
mod code_exchange;
mod limits;
mod lost_room;
mod response;
pub(crate) mod rights;

use std::net::{IpAddr, Ipv4Addr};
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::sync::{Arc, Mutex};

use chat_common::lock::lock;
use chat_protocol::health::Fitness;
use chat_protocol::limits::SESSION_ROOMS_MAX;
use chat_protocol::presence::LeaveReason;
use chat_protocol::requests::Lane;
use chat_protocol::server::CloseReason;
use chat_protocol::soft::DeviceRecord;
use chat_protocol::{ErrorCode, Refusal, RoomName, Ts, Uid};
use smallvec::SmallVec;
use tracing::Span;

pub use self::answer_queue::{AnswerQueue, IN_FLIGHT_MAX};
pub(crate) use self::code_exchange::CodeExchange;
pub use self::limits::{FLOOD_REFUSALS, FLOOD_WINDOW, Kind, SessionLimits, Verdict};
pub use self::lost_room::LostRoom;
pub use self::response::{
    Answer, AnswerFuture, Effect, Handling, Identity, SignIn, StatsEvery, VerifiedUser,
    signed_out_answer, signed_out_message, too_many_connections,
};
pub use self::rights::Rights;
pub(crate) use self::rights::no_direct_messages;
use crate::accounts::facts::{Accounts, Denial, DeviceSignIn, KnownFactor, SignedOut};
use crate::features::sign_in;
use crate::hub::{ChannelKey, Except};
use crate::monitoring::metrics::GaugeGuard;
use crate::online::names::Stay;
use crate::online::presence::{Notice, SessionId};
use crate::shared::{Shared, timekeeping};

/// Maximum entries in a session's `known_former_users`. When a user first writes to a guest who has moved to another
/// account, the node sends a notice and adds the guest to that list. Once the list is full, the notice is repeated for
/// every message to an unlisted guest.
const FORMER_USERS_MAX: usize = 100;

/// One session. It exists from before the client signs in with `user_join` until it is closed.
pub struct NodeSession {
    shared: Arc<Shared>,
    id: SessionId,
    /// The client's IP address. For a browser, this is the address that the web bridge reports.
    address: IpAddr,
    /// Whether the client's connection is safe from eavesdropping, because it is encrypted or local to this machine.
    secure: bool,
    limits: Option<Box<SessionLimits>>,
    /// Whether the session uses text mode, in which a person types the requests by hand, for example over `telnet`.
    pub(crate) text_mode: bool,
    /// Whether the client will not keep its token, as over `telnet` and IRC.
    keeps_no_token: bool,
    /// The lane of the latest request.
    pub(crate) lane: Lane,
    /// Whether the client has sent `keep_alive`.
    pub(crate) wants_pongs: bool,
    /// The node's fitness as the client knows it; `None` unless the client has asked.
    pub(crate) told_fitness: Option<Fitness>,
    /// Set if the latest request is a background read that has not been hurried.
    pub(crate) background_read: Option<BackgroundRead>,
    /// The client's description of its program and its machine. The list of the user's devices shows this text.
    device_name: Box<str>,
    /// The accounts' revision at the last [`NodeSession::check_accounts`]. The revision grows whenever any account
    /// changes.
    accounts_checked: u64,
    /// The number of wrong tickets that the client has sent.
    wrong_tickets: Arc<AtomicU8>,
    /// Set from `one_time_code` until the request that takes the code has started.
    pub(crate) code_exchange: Option<Arc<CodeExchange>>,
    state: SessionState,
}

#[derive(Default)]
pub(crate) struct BackgroundRead {
    pub hurry: crate::store::Hurry,
    /// So many of the lines behind it are known to be no writes.
    pub lines_seen: usize,
}

enum SessionState {
    /// The client has not signed in with `user_join` yet.
    New,
    Open {
        user: Arc<User>,
        /// A copy of [`Rights::only_sends`]. The connection needs it after each delivery, and reading it from `user`
        /// would cost a cache miss.
        only_sends: bool,
        _counted: GaugeGuard,
    },
    /// The session has ended. `uid` is the user who was signed in, if anybody was.
    Closed { uid: Option<Uid> },
}

/// The signed-in user of a session, plus the session state that requests need while they run asynchronously.
pub struct User {
    pub session: SessionId,
    pub uid: Uid,
    pub admin: bool,
    /// Whether the session is brief: it only sends a message or two, and its user does not appear
    /// online.
    pub stay: Stay,
    sign_in: Mutex<DeviceSignIn>,
    /// The user's second factor, as this node knew it when it last found the session in order.
    known_factor: Mutex<KnownFactor>,
    /// Set while this session runs a request that signs out devices. If the request signs out this device too, the
    /// session stays open until the client has the response.
    is_signing_out: AtomicBool,
    /// Whether the session has asked `find_users` with `watch`.
    pub(crate) watches_people: AtomicBool,
    /// This device's entry in the list of the user's devices, as it was when the session opened.
    device: DeviceRecord,
    pub rights: Rights,
    /// The channels of the rooms that the session is in.
    rooms: Mutex<SmallVec<ChannelKey, 1>>,
    /// Guests who now use another account, and about whom the node has already told the client.
    known_former_users: Mutex<Vec<Uid>>,
    /// The rooms that this session has left last.
    left_rooms: Mutex<Vec<RoomName>>,
}

impl NodeSession {
    pub fn for_client(shared: &Arc<Shared>, address: IpAddr, secure: bool) -> NodeSession {
        NodeSession {
            id: shared.new_session_id(),
            limits: SessionLimits::new(shared.config.rate),
            shared: Arc::clone(shared),
            address,
            secure,
            text_mode: false,
            keeps_no_token: false,
            lane: Lane::default(),
            wants_pongs: false,
            told_fitness: None,
            background_read: None,
            device_name: Box::default(),
            accounts_checked: 0,
            wrong_tickets: Arc::default(),
            code_exchange: None,
            state: SessionState::New,
        }
    }

    pub fn begin_text_mode(&mut self) {
        self.text_mode = true;
        self.set_keeps_no_token();
    }

    pub(super) fn set_keeps_no_token(&mut self) {
        self.keeps_no_token = true;
    }

    /// Returns the client's IP address if the client keeps no token, as in text mode. The address then stands for a guest.
    pub fn text_mode_address(&self) -> Option<IpAddr> {
        let address = self.address.to_canonical();
        self.keeps_no_token.then_some(if address.is_loopback() {
            // All loopback addresses mean the same machine.
            Ipv4Addr::LOCALHOST.into()
        } else {
            address
        })
    }

    /// Records how the client describes its program and its machine.
    pub(super) fn set_device_name(&mut self, name: String) {
        self.device_name = name.into_boxed_str();
    }

    /// Returns this device's entry for the list of the user's devices.
    pub(super) fn device(&self, uid: &Uid, signed_in_at: Ts, last_seen: Ts) -> DeviceRecord {
        DeviceRecord {
            uid: uid.clone(),
            signed_in_at,
            last_seen,
            address: self.address.to_canonical().to_string(),
            name: if self.text_mode {
                "telnet".to_owned()
            } else {
                self.device_name.to_string()
            },
            exposed: !self.secure,
        }
    }

    pub fn id(&self) -> SessionId {
        self.id
    }

    pub fn address(&self) -> IpAddr {
        self.address
    }

    /// Records that the client's connection is encrypted from now on.
    pub(super) fn set_secure(&mut self) {
        self.secure = true;
    }

    /// Returns whether passwords may travel over the client's connection, because it is encrypted or does not leave
    /// this machine.
    pub(super) fn is_secure(&self) -> bool {
        self.secure
    }

    pub(super) fn wrong_tickets(&self) -> Arc<AtomicU8> {
        Arc::clone(&self.wrong_tickets)
    }

    /// Returns whether the client has not signed in with `user_join` yet.
    pub(super) fn is_new(&self) -> bool {
        matches!(self.state, SessionState::New)
    }

    /// Returns whether the session has a user and is not closed.
    pub fn is_open(&self) -> bool {
        matches!(self.state, SessionState::Open { .. })
    }

    /// Returns whether the node's shutdown wakes this session through a channel. A send-only session reads no channel,
    /// so it must wait on the stop token itself.
    pub fn hears_of_stop(&self) -> bool {
        self.is_open() && !self.waits_for_accounts()
    }

    /// Returns whether the session's task must itself wait for changes of the accounts. This is true for send-only
    /// apps, such as bots, because they read no channel. All other sessions are woken through their user's channel.
    pub fn waits_for_accounts(&self) -> bool {
        matches!(
            self.state,
            SessionState::Open {
                only_sends: true,
                ..
            }
        )
    }

    /// Waits until the accounts have changed since [`NodeSession::check_accounts`] last checked them.
    pub async fn accounts_changed(&self) {
        let checked = self.accounts_checked;
        self.shared.accounts.changed_since(checked).await;
    }

    /// Returns the user, once the session is open.
    pub fn user(&self) -> Option<&Arc<User>> {
        match &self.state {
            SessionState::Open { user, .. } => Some(user),
            SessionState::New | SessionState::Closed { .. } => None,
        }
    }

    /// Returns whether `except` matches this session, which must then not get the frame.
    pub fn is_except(&self, except: &Except) -> bool {
        match except {
            Except::Session(session) => *session == self.id,
            Except::User(uid) => self.uid() == Some(uid),
        }
    }

    pub(crate) fn watches_people(&self) -> bool {
        matches!(&self.state, SessionState::Open { user, .. } if user.watches_people.load(Ordering::Relaxed))
    }

    /// Returns whether the accounts have changed since [`NodeSession::check_accounts`] last checked them. This can be
    /// true even right after that call, because the check is postponed while this session runs a request that signs out
    /// devices.
    pub fn has_unchecked_accounts(&self) -> bool {
        self.is_open() && self.accounts_checked != self.shared.accounts.revision()
    }

    /// Checks whether a change of the accounts, such as a removal or a new password, affects this session. Call it
    /// before writing anything to the client. It is cheap while the accounts do not change. Returns the rooms that the
    /// session must leave, because the user is no longer a member, or because the room has become private.
    ///
    /// # Errors
    /// The reason why the session must end, if its device was signed out.
    pub fn check_accounts(&mut self) -> Result<Vec<LostRoom>, SignedOut> {
        let SessionState::Open { user, .. } = &self.state else {
            return Ok(Vec::new());
        };
        let revision = self.shared.accounts.revision();
        if revision == self.accounts_checked {
            return Ok(Vec::new());
        }
        if user.is_signing_out.load(Ordering::Relaxed) {
            // Postpones the check until the request that signs out devices has ended.
            return Ok(Vec::new());
        }
        let checked = std::mem::replace(&mut self.accounts_checked, revision);
        if user.rights == Rights::Figures || !self.shared.accounts.may_affect(&user.uid, checked) {
            return Ok(Vec::new());
        }
        self.shared
            .accounts
            .read(|accounts| user.check(accounts))
            .map_err(|denial| denial.kind)?;
        let lost = user.rooms_where(|channel, room| {
            let is_lost = !self.shared.access().may_read_channel(channel, &user.uid);
            is_lost.then(|| {
                LostRoom::new(
                    channel,
                    self.shared.access().visible_channel(room, &user.uid),
                )
            })
        });
        Ok(lost)
    }

    /// Returns the last frame for this session, whose device was signed out.
    pub(crate) fn signed_out_answer(&self, why: SignedOut) -> Answer {
        let advice = |accounts: &Accounts| self.user()?.check(accounts).err()?.message;
        let advice = self.shared.accounts.read(advice);
        let reason = match self.uid() {
            // After this reason, a client keeps its token and its offline copy, and connects again.
            Some(uid)
                if why == SignedOut::Removed
                    && timekeeping::has_expired_by_doubtful_time(&self.shared, uid) =>
            {
                CloseReason::ShuttingDown
            }
            _ => response::close_reason(why),
        };
        Answer::close(reason, advice.as_deref().unwrap_or(signed_out_message(why)))
    }

    /// Checks a queued response that would subscribe the session to a room. Returns an error response instead if the
    /// user was removed from the room while the response was in the queue.
    pub fn check_entry(&self, answer: Answer) -> Answer {
        let mut entries = answer.effects.iter().filter_map(|effect| match effect {
            Effect::Enter(entry) => Some(&entry.channel.key),
            _ => None,
        });
        let is_lost = |key: &ChannelKey| {
            let is_in = |user: &Arc<User>| lock(&user.rooms).contains(key);
            key.room().is_some() && !self.user().is_some_and(is_in)
        };
        if !entries.any(is_lost) {
            return answer;
        }
        let re = answer.frames.into_iter().find_map(|response| response.re);
        let message = "you are not in this private room any more";
        let mut refused = Answer::refused(re, Refusal::new(ErrorCode::NoSuchRoom, message));
        let effects = answer.effects.into_iter();
        refused.effects = effects
            .filter(|effect| matches!(effect, Effect::Leave(_)))
            .collect();
        refused
    }

    /// Returns a span that names the session in the lines of the log. It has the level `debug`, because a span that
    /// is switched on adds a sixth to the processor time of a request. So warnings and errors name the user themselves.
    pub(crate) fn span(&self) -> Span {
        let uid = self.uid().map(Uid::as_str);
        tracing::debug_span!("session", id = self.id.0, address = %self.address, uid)
    }

    /// Ends the session. Its user leaves the rooms, and the other users see `reason`.
    pub fn close(&mut self, reason: LeaveReason) {
        let uid = self.uid().cloned();
        let closed = SessionState::Closed { uid };
        if let SessionState::Open { user, .. } = std::mem::replace(&mut self.state, closed) {
            self.leave_rooms(&user, reason);
        }
    }

    /// Opens the session for its user. The caller has already added the user to the online users, unless the session is
    /// brief (a script that only sends a message).
    pub(super) fn open(
        &mut self,
        device: DeviceRecord,
        admin: bool,
        stay: Stay,
        (sign_in, known_factor): (DeviceSignIn, KnownFactor),
        rights: Rights,
    ) -> Arc<User> {
        let user = Arc::new(User {
            session: self.id,
            uid: device.uid.clone(),
            admin,
            stay,
            sign_in: Mutex::new(sign_in),
            known_factor: Mutex::new(known_factor),
            watches_people: AtomicBool::new(false),
            is_signing_out: AtomicBool::new(false),
            device,
            rights,
            rooms: Mutex::default(),
            known_former_users: Mutex::default(),
            left_rooms: Mutex::default(),
        });
        self.state = SessionState::Open {
            user: Arc::clone(&user),
            only_sends: user.rights.only_sends(),
            _counted: self.shared.metrics.joined(),
        };
        user
    }

    pub(super) fn shared(&self) -> &Arc<Shared> {
        &self.shared
    }

    /// Returns the session's current or former user.
    pub(crate) fn uid(&self) -> Option<&Uid> {
        match &self.state {
            SessionState::Open { user, .. } => Some(&user.uid),
            SessionState::Closed { uid } => uid.as_ref(),
            SessionState::New => None,
        }
    }

    /// Counts a frame towards the session's rate limits, and returns whether the node may handle it.
    pub(super) fn check_limit(&mut self, kind: Kind) -> Verdict {
        match &mut self.limits {
            None => Verdict::Pass,
            Some(limits) => limits.check(kind),
        }
    }

    /// Removes the session from all rooms. If it was the user's last session on this node, records when the user was
    /// last seen.
    ///
    /// A stopping node sends no leave notices, because most of its users reconnect to another node at once. Users who
    /// do not reconnect go offline when this node has been silent for ten seconds.
    fn leave_rooms(&self, user: &User, reason: LeaveReason) {
        let shared = &self.shared;
        let now = shared.now();
        let stopping = shared.stop.is_cancelled();
        let left = shared.change_people(|people| {
            let notices: Vec<Notice> = if stopping {
                Vec::new()
            } else {
                people.presence.close(user.session, reason)
            };
            let here_still = people.presence.is_local(&user.uid) && !stopping;
            let left = match user.stay {
                Stay::Kept if !here_still => people.names.left(&user.uid, now),
                Stay::Kept | Stay::Brief => None,
            };
            (left, notices)
        });
        shared.remember(left.into_iter().collect());
        let is_signed_out = user.is_signing_out.load(Ordering::Relaxed);
        let device = (!is_signed_out).then(|| user.device(now));
        sign_in::device_closed(shared, user.session, device);
    }
}

impl Drop for NodeSession {
    fn drop(&mut self) {
        self.close(LeaveReason::Lost);
    }
}

impl User {
    fn check(&self, accounts: &Accounts) -> Result<(), Denial> {
        accounts.check_session(&self.uid, self.sign_in(), self.known_factor())?;
        lock(&self.known_factor).learn(accounts.second_factors.known(&self.uid));
        Ok(())
    }

    pub(crate) fn known_factor(&self) -> KnownFactor {
        *lock(&self.known_factor)
    }

    /// Returns when this device signed in, and when the password that it used was set.
    pub fn sign_in(&self) -> DeviceSignIn {
        *lock(&self.sign_in)
    }

    /// Marks the start or the end of a request that may sign out this very device. While the request runs, the session
    /// stays open, so that the client gets the response.
    pub fn set_signing_out(&self, is_signing_out: bool) {
        self.is_signing_out.store(is_signing_out, Ordering::Relaxed);
    }

    /// Returns this device's entry for the list of the user's devices. `now` is the time at which the device was last
    /// seen.
    pub fn device(&self, now: Ts) -> DeviceRecord {
        DeviceRecord {
            signed_in_at: self.sign_in().at,
            last_seen: now,
            ..self.device.clone()
        }
    }

    /// Records that this device has signed in again, with a new password.
    pub fn set_password_at(&self, at: Ts) {
        *lock(&self.sign_in) = DeviceSignIn {
            at,
            password_at: at,
        };
    }

    /// Marks the client as informed that `guest` now uses another account. Returns false if the client was informed
    /// before.
    pub fn learn_successor(&self, guest: &Uid) -> bool {
        let mut known = lock(&self.known_former_users);
        let is_new = !known.contains(guest);
        if is_new && known.len() < FORMER_USERS_MAX {
            known.push(guest.clone());
        }
        is_new
    }

    pub(crate) fn remember_left(&self, room: &RoomName) {
        let mut left = lock(&self.left_rooms);
        if left.len() == SESSION_ROOMS_MAX {
            left.remove(0);
        }
        left.push(room.clone());
    }

    /// Returns whether this session has left the room, and forgets that.
    pub(crate) fn take_left(&self, room: &RoomName) -> bool {
        let mut left = lock(&self.left_rooms);
        left.extract_if(.., |left| left == room).count() > 0
    }

    pub fn is_in(&self, room: &RoomName) -> bool {
        lock(&self.rooms).iter().any(|key| key.room() == Some(room))
    }

    /// Adds the session to a room, given by the key of the room's channel, unless the session is already in `max` other
    /// rooms. Returns whether the session is in the room now.
    pub fn enter_room(&self, room: &ChannelKey, max: usize) -> bool {
        let mut rooms = lock(&self.rooms);
        if rooms.contains(room) {
            return true;
        }
        let may = rooms.len() < max;
        if may {
            rooms.push(room.clone());
        }
        may
    }

    /// Removes the session from a room. Returns the channel from which the session has read the room.
    pub fn leave_room(&self, room: &RoomName) -> Option<ChannelKey> {
        let mut rooms = lock(&self.rooms);
        let at = rooms.iter().position(|key| key.room() == Some(room))?;
        Some(rooms.remove(at))
    }

    /// Returns the channel from which the session reads the room.
    pub(crate) fn channel(&self, room: &RoomName) -> Option<ChannelKey> {
        let rooms = lock(&self.rooms);
        rooms.iter().find(|key| key.room() == Some(room)).cloned()
    }

    pub(crate) fn drop_channel(&self, channel: &ChannelKey) {
        lock(&self.rooms).retain(|key| key != channel);
    }

    pub fn rooms(&self) -> Vec<RoomName> {
        self.rooms_where(|_, room| Some(room.clone()))
    }

    /// Calls `select` with the channel and the name of each of the session's rooms, and returns the results.
    fn rooms_where<T>(&self, select: impl Fn(&ChannelKey, &RoomName) -> Option<T>) -> Vec<T> {
        // Copies the list, so that its lock is not held while `select` takes other locks.
        let rooms = lock(&self.rooms).clone();
        rooms
            .iter()
            .filter_map(|key| select(key, key.room()?))
            .collect()
    }
}
