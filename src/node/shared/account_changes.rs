//! Applies new facts to this node. Applying a fact reserves names, and ends the sessions of devices that are signed
//! out.

mod stored_facts;
mod stricter_outcomes;

use std::cmp::Reverse;
use std::collections::HashSet;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::accounts::Access;
use chat_protocol::fact::imports::BY_IMPORT;
use chat_protocol::fact::{Author, Change, Fact, Rank, RoomRole};
use chat_protocol::limits::ROOM_USERS_LISTED;
use chat_protocol::password::Password;
use chat_protocol::presence::UserRecord;
use chat_protocol::server::UserListUpdate;
use chat_protocol::{
    ErrorCode, NameKey, Refusal, RoomKey, RoomName, ServerFrame, Ts, Uid, UserName,
};

use super::Shared;
use crate::accounts::account_store::DecideError;
use crate::accounts::daily_limits;
use crate::accounts::facts::{Accounts, name_secret};
use crate::accounts::failed_sign_ins::password_change_key;
use crate::rooms::ChannelKey;

/// When a guest moves to another account, that account inherits the guest's direct conversations. The account's devices
/// open at most this many of them.
const CONVERSATIONS_OPENED: usize = 50;

/// When a guest moves to another account, that account can read the guest's direct conversations only once the guest is
/// offline. The node waits at most this long for that, and checks every `GUEST_LEAVES_POLL`. The session of a closed
/// browser tab that polled lasts for over a minute.
const GUEST_LEAVES_WITHIN: Duration = Duration::from_secs(120);
const GUEST_LEAVES_POLL: Duration = Duration::from_millis(250);

impl Shared {
    /// Makes a decision about people, such as a removal: stores it as a fact, and applies it to this node. The
    /// operation completes even if the client that requested it disconnects.
    ///
    /// # Errors
    /// `unavailable`, `forbidden`, `rate_limited`. After these errors, nothing has changed.
    pub async fn decide(
        &self,
        by: Author,
        why: &str,
        mut changes: Vec<Change>,
    ) -> Result<Arc<Fact>, Refusal> {
        changes.extend(self.defaults_of(&self.newcomers(&changes)));
        name_secret(&mut changes, &self.config.secret);
        let stopping = || Refusal::new(ErrorCode::Unavailable, "the node is stopping");
        let shared = self.to_arc().ok_or_else(stopping)?;
        let why = why.to_owned();
        let deciding = self.tasks.spawn_boxed(async move {
            let store = &shared.store;
            // The hour in which a retention limit can be undone must not end with the correction of a slow clock.
            let sets_retention = changes
                .iter()
                .any(|change| matches!(change, Change::Retention { .. }));
            let floor = shared.clock.floor().filter(|_| sets_retention);
            let now = floor.unwrap_or_else(|| shared.now());
            let newcomers = shared.newcomers(&changes);
            let made = shared
                .accounts
                .decide(store, now, by.clone(), &why, changes.clone());
            let fact = made.await.map_err(|error| match (error, &by) {
                (error @ DecideError::TooMany, Author::Self_ { uid }) => shared
                    .check_daily_limits(uid, now, &changes)
                    .err()
                    .unwrap_or_else(|| refusal(error)),
                (error, _) => refusal(error),
            })?;
            shared.apply_facts(std::slice::from_ref(&fact));
            shared.replicator().soft_changed();
            shared
                .erase_replaced_hashes(std::slice::from_ref(&fact))
                .await;
            shared.land_newcomers(&newcomers).await;
            Ok(fact)
        });
        deciding.await.unwrap_or_else(|_| Err(stopping()))
    }

    /// Returns which daily limit keeps the user from making these changes, and for how long.
    fn check_daily_limits(&self, uid: &Uid, now: Ts, changes: &[Change]) -> Result<(), Refusal> {
        self.accounts.look_at_facts(|facts| {
            daily_limits::check(facts.all(), facts.accounts(), uid, now, changes)
        })
    }

    /// Stores a decision of the node itself, which follows from the accounts at `revision`. Returns false and does nothing
    /// if they have changed since.
    pub(crate) async fn decide_unless_changed(
        &self,
        revision: u64,
        why: &str,
        mut changes: Vec<Change>,
    ) -> Result<bool, Refusal> {
        changes.extend(self.defaults_of(&self.newcomers(&changes)));
        let stopping = || Refusal::new(ErrorCode::Unavailable, "the node is stopping");
        let shared = self.to_arc().ok_or_else(stopping)?;
        let why = why.to_owned();
        let deciding = self.tasks.spawn_boxed(async move {
            let store = &shared.store;
            let when = (shared.now(), revision);
            let newcomers = shared.newcomers(&changes);
            let made = shared
                .accounts
                .decide_unless_changed(store, when, &why, changes);
            let Some(fact) = made.await.map_err(refusal)? else {
                return Ok(false);
            };
            let facts = [fact];
            shared.apply_facts(&facts);
            shared.replicator().soft_changed();
            shared.erase_replaced_hashes(&facts).await;
            shared.land_newcomers(&newcomers).await;
            Ok(true)
        });
        deciding.await.unwrap_or_else(|_| Err(stopping()))
    }

    /// Applies new facts to this node's user names and sessions. The facts are already on disk.
    pub fn apply_facts(&self, facts: &[Arc<Fact>]) {
        let changes = facts.iter().flat_map(|fact| &fact.changes);
        let users: HashSet<&Uid> = changes.filter_map(Change::uid).collect();
        let now = self.now();
        let records = self.change_people(|people| {
            self.accounts
                .look(|accounts| people.names.reserve_for(facts, accounts, now));
            let mut records = Vec::new();
            let mut notices = Vec::new();
            for uid in &users {
                if let Some(record) = people.names.take_reserved_name(uid, now) {
                    let name = record.name.clone();
                    let claimed_at = record.claimed_at;
                    notices.extend(people.presence.rename(uid, name, claimed_at));
                    records.push(record);
                }
            }
            (records, notices)
        });
        self.remember_from_anywhere(records);
        for fact in facts {
            for change in &fact.changes {
                self.notify_of_change(fact, change);
                self.forget_wrong_passwords(change);
                if let Change::RoomRole { uid, .. } = change {
                    self.show_rooms_changed([uid]);
                }
                if let Some((uid, device)) = change.replaced_lost_password() {
                    self.announce_lost_password(uid, device);
                }
            }
        }
        self.announce_members(facts);
        self.announce_people(facts);
        self.announce_claims(facts);
        self.announce_retention(facts);
        self.announce_sign_ons(facts);
        self.announce_team(facts);
        self.announce_room_states(facts);
        self.announce_externals(facts);
        self.paging().take_facts(facts);
        let concerns_others = |change: &Change| {
            matches!(
                change,
                Change::Access { .. }
                    | Change::RoomClosed { .. }
                    | Change::Removed { .. }
                    | Change::Successor { .. }
                    | Change::Rank { .. }
                    | Change::RoomRenamed { .. }
                    | Change::SecondFactor { .. }
            )
        };
        let mut changes = facts.iter().flat_map(|fact| &fact.changes);
        if changes.any(concerns_others) {
            // Wakes all connections to recheck their sessions, because these decisions affect more users than they
            // name. Closing the chat to strangers signs out guests. Making a room private expels non-members. Removing
            // a person signs out the apps through which that person could still read. A rename may take a
            // name from another room, and a claim may replace a conversation.
            // A demotion may void an invitation, and a second factor signs out the sessions that skipped it.
            self.hub.wake_all();
        }
        for uid in users {
            // Wakes the user's connections, which then check whether their sessions may continue.
            if let Some(channel) = self.hub.find(&ChannelKey::Personal(uid.clone())) {
                channel.wake_subscribers();
            }
        }
    }

    /// If the members of a private room have changed, sends the new member list to everybody in the room. Skips large
    /// rooms, whose clients request the list when they need it.
    fn announce_members(&self, facts: &[Arc<Fact>]) {
        let rooms: HashSet<RoomName> = self.accounts.look(|accounts| {
            let changes = facts.iter().flat_map(|fact| &fact.changes);
            let rooms = changes.flat_map(|change| match change {
                Change::RoomRole { room, .. } | Change::AppRoom { room, .. } => vec![room.clone()],
                Change::App {
                    rooms, read: true, ..
                } => rooms.clone(),
                // If the removed person managed a room, another member may become its manager.
                Change::Removed { uid, .. } => accounts.rooms.rooms_of(uid).cloned().collect(),
                _ => Vec::new(),
            });
            rooms.collect()
        });
        for name in &rooms {
            let room = RoomKey::Room(name.clone());
            let members = self.access().readers_of(&room);
            if members
                .as_ref()
                .is_none_or(|members| members.len() > ROOM_USERS_LISTED)
            {
                continue;
            }
            let total = self.people().presence.total(name);
            for (key, view) in self.access().channels_of(&room) {
                let frame = ServerFrame::UserListUpdate(UserListUpdate {
                    room: view.label,
                    total,
                    joined: Vec::new(),
                    left: Vec::new(),
                    users: None,
                    members: members.clone(),
                });
                self.hub.say(&key, &frame, None);
            }
        }
    }

    /// Tells a user about a decision that concerns them, for example that they have a new rank.
    fn notify_of_change(&self, fact: &Fact, change: &Change) {
        let (uid, answer) = match change {
            Change::Access {
                access: Access::Closed,
                kept,
            } => return kept.iter().for_each(|uid| self.ask_for_password(uid)),
            Change::Rank { uid, .. } => {
                let rank = self.accounts.look(|accounts| accounts.rank(uid));
                (uid, ServerFrame::Rank { rank })
            }
            Change::Muted { uid, room, until } => {
                let now = self.now();
                let asked = room.as_ref();
                let current = |accounts: &Accounts| accounts.muted_until(uid, asked, now);
                let current = self.accounts.look(current);
                if until.0 > 0 && current.is_none() {
                    // Sends no notice, because the mute has no effect: either it expired before this node received it,
                    // or the moderator had already lost the right to mute.
                    return;
                }
                let label =
                    |room: &RoomName| self.access().room_label(&RoomKey::Room(room.clone()), uid);
                let notice = ServerFrame::Muted {
                    room: asked.map(label),
                    until: current,
                    why: fact.why.clone(),
                };
                (uid, notice)
            }
            Change::RoomRole { uid, room, .. } if room.is_of_conversation() => {
                // The first role is that of the user who begins the conversation, which has nobody else yet.
                // An imported conversation is closed at first.
                if fact.by == Author::Machine && fact.why != BY_IMPORT {
                    self.show_joined(uid, room, None);
                }
                return;
            }
            Change::RoomRole {
                uid, room, role, ..
            } => {
                let (Author::Self_ { uid: by } | Author::Rank { uid: by, .. }) = &fact.by else {
                    return;
                };
                let is_new = self.accounts.look(|accounts| {
                    let member = accounts.rooms.get(room).and_then(|room| room.member(uid));
                    member.is_some_and(|member| member.since == fact.ts)
                });
                let manager = !is_new && *role == RoomRole::Manager;
                // Sends no invitation to a user who is in an open room when it becomes private. That user learns the
                // room's new name from an `expelled` frame.
                let is_closed = |change: &Change| matches!(change, Change::RoomClosed { .. });
                if fact.changes.iter().any(is_closed)
                    && self
                        .people()
                        .presence
                        .rooms_of(uid)
                        .any(|open| open == room)
                {
                    return;
                }
                if !(is_new || manager) || by == uid {
                    return;
                }
                let room = self.access().room_label(&RoomKey::Room(room.clone()), uid);
                let by = self.people().name(by).map(ToString::to_string);
                let by = by.unwrap_or_default();
                (uid, ServerFrame::Invited { room, by, manager })
            }
            Change::Successor {
                uid: guest,
                successor: Some(user),
                ..
            } => return self.open_conversations_of(guest, user),
            _ => return,
        };
        self.notify_user(uid, answer, None);
    }

    /// Handles a person's move from the account `guest` to the account `user`, which may now read the guest's direct
    /// conversations. Tells all devices of `user` to open the most recent of these conversations.
    fn open_conversations_of(&self, guest: &Uid, user: &Uid) {
        let Some(shared) = self.to_arc() else { return };
        let guest = guest.clone();
        let user = user.clone();
        self.tasks.spawn_boxed(async move {
            // Waits until the guest account is offline, because the new account may not read its conversations before
            // that.
            let started = Instant::now();
            while shared.people().presence.is_here(&guest) {
                if started.elapsed() > GUEST_LEAVES_WITHIN || shared.stop.is_cancelled() {
                    return;
                }
                tokio::time::sleep(GUEST_LEAVES_POLL).await;
            }
            let read = shared.store.read(move |reader| reader.directs(&guest));
            let mut conversations = read.await.unwrap_or_default();
            conversations.sort_by_key(|conversation| Reverse(conversation.last));
            let labels: Vec<String> = {
                let people = shared.people();
                let rooms = conversations.iter().map(|conversation| &conversation.room);
                let partners = rooms.filter_map(|room| people.shown_partner(room, &user));
                let partners = partners.filter(|partner| **partner != user);
                let label = |partner| people.direct_label(&RoomKey::direct(&user, partner), &user);
                partners.take(CONVERSATIONS_OPENED).map(label).collect()
            };
            for room in labels {
                shared.notify_user(&user, ServerFrame::Joined { room }, None);
            }
        });
    }

    /// Tells a guest that they now need a password to sign in on another device. Called for each guest who is allowed
    /// to stay when the chat is closed to strangers.
    fn ask_for_password(&self, guest: &Uid) {
        let rank = self.accounts.look(|accounts| accounts.rank(guest));
        if rank == Rank::Guest {
            self.notify_user(guest, ServerFrame::Kept {}, None);
        }
    }

    /// Checks that a user can take a name.
    ///
    /// # Errors
    /// `name_taken`, which suggests a free name.
    pub fn check_name_free(&self, uid: &Uid, name: &UserName) -> Result<(), Refusal> {
        let people = self.people();
        let now = self.now();
        let is_group = self.accounts.look(|accounts| {
            !accounts
                .groups
                .members_at(name.as_str(), Ts(i64::MAX))
                .is_empty()
        });
        if is_group && people.name(uid).is_none_or(|own| own.key() != name.key()) {
            return Err(Refusal::new(
                ErrorCode::NameTaken,
                format!("@{name} is a group: choose another name"),
            ));
        }
        people.names.check_free(uid, name, &people.presence, now)
    }

    /// Stores the name of a new user who has no session yet, such as an app.
    pub fn learn_of(&self, user: UserRecord) {
        self.people().names.merge(&user, self.now());
        self.remember_from_anywhere(vec![user]);
    }

    /// Merges another node's record of a user into this node's records. If the record renames a user who is online
    /// here, announces the new name.
    pub fn merge_user(&self, user: &UserRecord) {
        let now = self.expiry_time().unwrap_or_default();
        self.change_people(|people| {
            let merged = people.names.merge(user, now);
            let shown = people.presence.face(&user.uid).map(|face| &face.name);
            let renamed = merged.filter(|merged| Some(&merged.name) != shown);
            let notices = renamed.map_or_else(Vec::new, |merged| {
                let name = merged.name;
                let claimed_at = merged.claimed_at;
                people.presence.rename(&merged.uid, name, claimed_at)
            });
            ((), notices)
        });
    }

    /// Gives a guest another name.
    pub fn rename_guest(&self, uid: &Uid, name: UserName) {
        let now = self.now();
        let records = self.change_people(|people| {
            // First creates the guest's name record from the list of online users. This node may lack that record if
            // the guest has just signed in on another node.
            if let Some(face) = people.presence.face(uid) {
                let known = UserRecord {
                    uid: uid.clone(),
                    name: face.name.clone(),
                    claimed_at: face.named_at,
                    last_seen: now,
                };
                people.names.merge(&known, now);
            }
            let record = people.names.rename(uid, name, now);
            let renamed = record.iter().flat_map(|record| {
                let name = record.name.clone();
                let claimed_at = record.claimed_at;
                people.presence.rename(uid, name, claimed_at)
            });
            let notices = renamed.collect();
            (record.into_iter().collect(), notices)
        });
        self.remember_from_anywhere(records);
    }

    /// Counts an attempt to sign in with a password.
    ///
    /// # Errors
    /// `rate_limited`, after too many wrong passwords for this name.
    pub fn begin_sign_in(&self, name: &NameKey) -> Result<(), Refusal> {
        let now = self.steady();
        lock(&self.failed_sign_ins).begin(name, now)
    }

    /// Records that the password was right. The earlier wrong passwords for this name then no longer count.
    pub fn end_sign_in(&self, name: &NameKey) {
        lock(&self.failed_sign_ins).clear(name);
    }

    pub(crate) fn has_used_free_tries(&self, name: &NameKey) -> bool {
        lock(&self.failed_sign_ins).has_used_free_tries(name)
    }

    pub(crate) fn note_wrong_password(&self, name: &NameKey, password: &Password) {
        lock(&self.failed_sign_ins).note_wrong(name, password);
    }

    /// Ends the wait for wrong passwords if the change sets a new password, because they were tries at the former one.
    fn forget_wrong_passwords(&self, change: &Change) {
        let Change::Password { uid, .. } = change else {
            return;
        };
        let names = self.accounts.look(|accounts| {
            let account = accounts.get(uid)?;
            Some([account.name.clone(), account.chosen_name.clone()])
        });
        for name in names.into_iter().flatten().flatten() {
            self.end_sign_in(&name.key());
        }
        // The former password counts again if the replacement of a lost one is undone.
        if change.replaced_lost_password().is_none() {
            self.end_sign_in(&password_change_key(uid));
        }
    }

    /// Records that the node was too busy to check the password, so that the attempt does not count as a wrong one.
    pub fn cancel_sign_in(&self, name: &NameKey) {
        lock(&self.failed_sign_ins).cancel(name);
    }

    /// Throttles guessing: waits if this address has just sent a wrong sign-in code or password. Call this before
    /// checking each code or password.
    ///
    /// # Errors
    /// `rate_limited`, if too many attempts from this address are already waiting.
    pub async fn wait_for_sign_in(&self, address: IpAddr) -> Result<(), Refusal> {
        let wait = lock(&self.sign_in_pauses).begin(address, self.steady())?;
        if !wait.is_zero() {
            tokio::time::sleep(wait).await;
        }
        Ok(())
    }

    /// Rate-limits new members per IP address. Call this when a guest sets a first password, and so becomes a member.
    ///
    /// # Errors
    /// `rate_limited`, if too many guests from this address have done so in the last day.
    pub fn count_first_password(&self, address: IpAddr) -> Result<(), Refusal> {
        lock(&self.first_passwords).count(address, self.steady())
    }

    /// Delays the next sign-in attempts from this address. Call this after a wrong code or password.
    pub fn pause_sign_ins(&self, address: IpAddr) {
        lock(&self.sign_in_pauses).start(address, self.steady());
    }
}

fn refusal(error: DecideError) -> Refusal {
    let code = match error {
        DecideError::AuthorRemoved | DecideError::Closed => ErrorCode::Forbidden,
        DecideError::TooMany => ErrorCode::RateLimited,
        DecideError::Store(error) => return Refusal::from(error),
    };
    Refusal::new(code, error.to_string())
}
