//! Applies new facts to this node. Applying a fact reserves names, and ends the sessions of devices that are signed
//! out.

mod stored_facts;

use std::collections::HashSet;
use std::sync::Arc;

use chat_common::spawn::SpawnBoxed;
use chat_protocol::accounts::Access;
use chat_protocol::fact::imports::BY_IMPORT;
use chat_protocol::fact::{Author, Change, Fact, Rank, RoomRole};
use chat_protocol::presence::UserRecord;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, ServerFrame, Ts, Uid, UserName};

pub(crate) use self::stored_facts::{take_left_facts_regularly, tidy_facts_regularly};
use super::Shared;
use crate::accounts::account_store::DecideError;
use crate::accounts::daily_limits;
use crate::accounts::facts::{Accounts, name_secret};
use crate::features::{people, retention, rooms, sign_in, team};
use crate::hub::ChannelKey;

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
        changes.extend(team::newcomer_defaults(
            self,
            &team::newcomers(self, &changes),
        ));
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
            let newcomers = team::newcomers(&shared, &changes);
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
            stored_facts::erase_replaced_hashes(&shared, std::slice::from_ref(&fact)).await;
            rooms::land_newcomers(&shared, &newcomers).await;
            Ok(fact)
        });
        deciding.await.unwrap_or_else(|_| Err(stopping()))
    }

    /// Returns which daily limit keeps the user from making these changes, and for how long.
    fn check_daily_limits(&self, uid: &Uid, now: Ts, changes: &[Change]) -> Result<(), Refusal> {
        self.accounts.read_facts(|facts| {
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
        changes.extend(team::newcomer_defaults(
            self,
            &team::newcomers(self, &changes),
        ));
        let stopping = || Refusal::new(ErrorCode::Unavailable, "the node is stopping");
        let shared = self.to_arc().ok_or_else(stopping)?;
        let why = why.to_owned();
        let deciding = self.tasks.spawn_boxed(async move {
            let store = &shared.store;
            let when = (shared.now(), revision);
            let newcomers = team::newcomers(&shared, &changes);
            let made = shared
                .accounts
                .decide_unless_changed(store, when, &why, changes);
            let Some(fact) = made.await.map_err(refusal)? else {
                return Ok(false);
            };
            let facts = [fact];
            shared.apply_facts(&facts);
            shared.replicator().soft_changed();
            stored_facts::erase_replaced_hashes(&shared, &facts).await;
            rooms::land_newcomers(&shared, &newcomers).await;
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
                .read(|accounts| people.names.reserve_for(facts, accounts, now));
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
                sign_in::forget_wrong_passwords(self, change);
                if let Change::RoomRole { uid, .. } = change {
                    self.show_rooms_changed([uid]);
                }
                if let Some((uid, device)) = change.replaced_lost_password() {
                    sign_in::announce_lost_password(self, uid, device);
                }
            }
        }
        rooms::announce_members(self, facts);
        people::announce_people(self, facts);
        people::announce_claims(self, facts);
        retention::announce_retention(self, facts);
        sign_in::announce_sign_ons(self, facts);
        team::announce_team(self, facts);
        rooms::announce_room_states(self, facts);
        people::announce_externals(self, facts);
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

    /// Tells a user about a decision that concerns them, for example that they have a new rank.
    fn notify_of_change(&self, fact: &Fact, change: &Change) {
        let (uid, answer) = match change {
            Change::Access {
                access: Access::Closed,
                kept,
            } => return kept.iter().for_each(|uid| self.ask_for_password(uid)),
            Change::Rank { uid, .. } => {
                let rank = self.accounts.read(|accounts| accounts.rank(uid));
                (uid, ServerFrame::Rank { rank })
            }
            Change::Muted { uid, room, until } => {
                let now = self.now();
                let asked = room.as_ref();
                let current = |accounts: &Accounts| accounts.muted_until(uid, asked, now);
                let current = self.accounts.read(current);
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
                    rooms::show_joined(self, uid, room, None);
                }
                return;
            }
            Change::RoomRole {
                uid, room, role, ..
            } => {
                let (Author::Self_ { uid: by } | Author::Rank { uid: by, .. }) = &fact.by else {
                    return;
                };
                let is_new = self.accounts.read(|accounts| {
                    let member = accounts.rooms.get(room).and_then(|room| room.member(uid));
                    member.is_some_and(|member| member.since == fact.ts)
                });
                let manager = !is_new && *role == RoomRole::Manager;
                // Sends no invitation to a user who is in an open room when it becomes private. That user learns the
                // room's new name from an `expelled` frame.
                let is_closed = |change: &Change| matches!(change, Change::RoomClosed { .. });
                if fact.changes.iter().any(is_closed)
                    && self
                        .lock_people()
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
                let by = self.lock_people().name(by).map(ToString::to_string);
                let by = by.unwrap_or_default();
                (uid, ServerFrame::Invited { room, by, manager })
            }
            Change::Successor {
                uid: guest,
                successor: Some(user),
                ..
            } => return sign_in::open_conversations_of(self, guest, user),
            _ => return,
        };
        self.notify_user(uid, answer, None);
    }

    /// Tells a guest that they now need a password to sign in on another device. Called for each guest who is allowed
    /// to stay when the chat is closed to strangers.
    fn ask_for_password(&self, guest: &Uid) {
        let rank = self.accounts.read(|accounts| accounts.rank(guest));
        if rank == Rank::Guest {
            self.notify_user(guest, ServerFrame::Kept {}, None);
        }
    }

    /// Checks that a user can take a name.
    ///
    /// # Errors
    /// `name_taken`, which suggests a free name.
    pub fn check_name_free(&self, uid: &Uid, name: &UserName) -> Result<(), Refusal> {
        let people = self.lock_people();
        let now = self.now();
        let is_group = self.accounts.read(|accounts| {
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
        self.lock_people().names.merge(&user, self.now());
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
}

fn refusal(error: DecideError) -> Refusal {
    let code = match error {
        DecideError::AuthorRemoved | DecideError::Closed => ErrorCode::Forbidden,
        DecideError::TooMany => ErrorCode::RateLimited,
        DecideError::Store(error) => return Refusal::from(error),
    };
    Refusal::new(code, error.to_string())
}
