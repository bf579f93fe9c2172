//! Describes people as everybody in the chat may see them, and tells the watchers when that changes.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use chat_protocol::fact::{Change, Fact, Rank};
use chat_protocol::requests::on_demand::CROWDED_ABOVE;
use chat_protocol::requests::{NamedUser, Person, PersonPresence};
use chat_protocol::{RoomKey, RoomName, ServerFrame, Ts, Uid};

use super::Shared;
use crate::accounts::facts::Accounts;
use crate::online::people::People;

/// Maximum people in one notice, so that it fits into a line. A node that catches up learns of many at once.
const NOTICE_PEOPLE_MAX: usize = 500;

impl Shared {
    /// Returns the directory's entries of these users. Leaves out apps, and users whose name is unknown.
    pub(crate) fn persons<'a>(&self, users: impl IntoIterator<Item = &'a Uid>) -> Vec<Person> {
        let people = self.people();
        let mut persons: Vec<Person> = self.accounts.look(|accounts| {
            let users = users.into_iter().filter(|uid| !accounts.is_app(uid));
            users
                .filter_map(|uid| person(&people, accounts, uid))
                .collect()
        });
        drop(people);
        for person in &mut persons {
            person.dnd_until = self.undisturbed_until(&person.uid);
            if person.status_at(self.now()).is_none() {
                person.status = None;
                person.status_until = None;
            }
        }
        persons
    }

    pub(crate) fn named_user(&self, uid: &Uid) -> NamedUser {
        self.people().named_user(uid)
    }

    /// Returns the names by which others mention the user: the present one, and the one before while it is reserved.
    pub(crate) fn mention_names(&self, uid: &Uid) -> Vec<String> {
        let now = self.now();
        let former = self
            .accounts
            .look(|accounts| accounts.former_name(uid, now).cloned());
        let present = self.people().name(uid).cloned();
        present
            .iter()
            .chain(&former)
            .map(ToString::to_string)
            .collect()
    }

    /// Returns the other people of a conversation, in the order of their names; `None` for a room.
    pub(crate) fn conversation_people(&self, room: &RoomKey, uid: &Uid) -> Option<Vec<NamedUser>> {
        let others: Vec<Uid> = match room {
            RoomKey::Direct(..) => vec![self.people().shown_partner(room, uid)?.clone()],
            RoomKey::Room(name) if name.is_of_conversation() => {
                let mut members = self.access().private_members(name);
                members.retain(|member| member != uid);
                members
            }
            RoomKey::Room(_) => return None,
        };
        let mut people: Vec<NamedUser> = others.iter().map(|uid| self.named_user(uid)).collect();
        people.sort_by_cached_key(|user| user.name.to_lowercase());
        Some(people)
    }

    /// Returns when the user was added to a private room; `None` for an open room, and for an outsider.
    pub(crate) fn member_since(&self, room: &RoomName, uid: &Uid) -> Option<Ts> {
        self.accounts
            .look(|accounts| Some(accounts.rooms.get(room)?.member(uid)?.since))
    }

    /// Sends the watchers the entries of these users.
    pub(crate) fn announce_persons(&self, users: &BTreeSet<Uid>) {
        if users.is_empty() {
            return;
        }
        if users.iter().any(|uid| self.access().is_external(uid)) {
            return self.announce_persons_to(users, self.watchers.all());
        }
        self.show_to_watching(users);
        self.announce_persons_to(users, self.watchers.of_everybody());
    }

    /// Every client keeps the external members, also in a large chat, so their changes go to all watchers.
    pub(super) fn announce_persons_to(&self, users: &BTreeSet<Uid>, mut watchers: Vec<Uid>) {
        watchers.retain(|uid| users.iter().any(|other| self.access().may_know(uid, other)));
        self.show_persons(users, &watchers);
    }

    /// Sends each entry to the users whose clients show that person.
    pub(crate) fn show_to_watching(&self, users: &BTreeSet<Uid>) {
        let mut notices: HashMap<Uid, Vec<Person>> = HashMap::new();
        for uid in users {
            let watching = self.watchers.watching(uid);
            let mut entry = self.persons(watching.first().map(|_| uid));
            entry.retain(|person| self.watchers.is_news(person));
            for watcher in watching
                .into_iter()
                .filter(|watcher| self.access().may_know(watcher, uid))
            {
                notices
                    .entry(watcher)
                    .or_default()
                    .extend_from_slice(&entry);
            }
        }
        for (watcher, people) in notices {
            for people in people.chunks(NOTICE_PEOPLE_MAX) {
                self.tell_watchers([&watcher], notice(people.to_vec(), Vec::new()));
            }
        }
    }

    pub(crate) fn show_persons(&self, users: &BTreeSet<Uid>, watchers: &[Uid]) {
        for people in self.persons(users).chunks(NOTICE_PEOPLE_MAX) {
            self.tell_watchers(watchers, notice(people.to_vec(), Vec::new()));
        }
    }

    /// Tells the watchers how these facts change the directory and their own settings.
    pub(super) fn announce_people(&self, facts: &[Arc<Fact>]) {
        let watchers = self.watchers.all();
        if watchers.is_empty() {
            return;
        }
        let mut changed = BTreeSet::new();
        let mut may_see_new_apps = BTreeSet::new();
        let mut has_other_groups = false;
        for change in facts.iter().flat_map(|fact| &fact.changes) {
            match change {
                Change::Name { uid, .. }
                | Change::Removed { uid, .. }
                | Change::Profile { uid, .. }
                | Change::Picture { uid, .. } => {
                    changed.insert(uid.clone());
                }
                // A claim brings or takes a full name.
                Change::Successor {
                    uid,
                    successor: Some(owner),
                    ..
                } if self
                    .accounts
                    .look(|accounts| accounts.imported.get(uid).is_some()) =>
                {
                    changed.insert(owner.clone());
                }
                Change::ClaimUndone { owner, .. } => {
                    self.show_unread_changed(owner, None);
                    changed.insert(owner.clone());
                }
                Change::App { .. } | Change::AppRoom { .. } => may_see_new_apps.extend(&watchers),
                Change::RoomRole { uid, room, .. } if !room.is_of_conversation() => {
                    may_see_new_apps.insert(uid);
                }
                Change::Group { .. } | Change::Schedule(_) => has_other_groups = true,
                Change::CallSettings { uid, .. } => {
                    self.announce_preferences(uid);
                    self.show_unread_changed(uid, None);
                }
                Change::NotifySettings {
                    uid, quiet, zone, ..
                } => {
                    self.announce_notify_settings(uid);
                    self.show_unread_changed(uid, None);
                    if quiet.is_some() || zone.is_some() {
                        changed.insert(uid.clone());
                    }
                }
                Change::NotifyTarget { uid, .. } | Change::TargetConfirmed { uid, .. } => {
                    self.announce_notify_settings(uid)
                }
                // Targets end with their device.
                Change::Password { uid, .. }
                | Change::PasswordUndone { uid, .. }
                | Change::DeviceSignedOut { uid, .. }
                | Change::OtherDevicesSignedOut { uid, .. }
                    if self
                        .accounts
                        .look(|accounts| accounts.has_added_targets(uid)) =>
                {
                    self.announce_notify_settings(uid)
                }
                _ => {}
            }
        }
        if has_other_groups || self.is_any_in_a_group(&changed) {
            self.tell_watchers(&watchers, self.groups().into());
        }
        self.announce_persons(&changed);
        self.announce_apps(may_see_new_apps);
    }

    fn is_any_in_a_group(&self, people: &BTreeSet<Uid>) -> bool {
        let has_one = |accounts: &Accounts| {
            accounts
                .groups
                .all()
                .any(|(_, members)| members.iter().any(|uid| people.contains(uid)))
        };
        !people.is_empty() && self.accounts.look(has_one)
    }

    /// Makes clients ask for their conversations again after a claim, by which one may get another name.
    pub(super) fn announce_claims(&self, facts: &[Arc<Fact>]) {
        let mut changes = facts.iter().flat_map(|fact| &fact.changes);
        let is_claim = |change: &Change| {
            matches!(change, Change::Name { uid, .. } | Change::Successor { uid, .. }
                if self.accounts.look(|accounts| accounts.imported.get(uid).is_some()))
        };
        if changes.any(is_claim) {
            for uid in self.watchers.all() {
                self.show_unread_changed(&uid, None);
            }
        }
    }

    fn announce_apps(&self, users: BTreeSet<&Uid>) {
        for uid in users.into_iter().filter(|uid| self.watchers.contains(uid)) {
            let apps = self.accounts.look(|accounts| accounts.apps_seen_by(uid));
            if !apps.is_empty() {
                self.tell_watchers([uid], notice(Vec::new(), apps));
            }
        }
    }

    /// Tells the user's own devices that the user has joined or left a room. If the room is open and the user has a
    /// password, also tells the people who are online in it.
    pub(crate) fn announce_membership(&self, uid: &Uid, room: &RoomName, member: bool) {
        let key = RoomKey::Room(room.clone());
        let is_crowded = self.people().presence.total(room) as usize > CROWDED_ABOVE;
        let mut users = BTreeSet::from_iter(if is_crowded && !self.access().is_external(uid) {
            [
                self.watchers.of_everybody(),
                self.watchers.watching(uid),
                vec![uid.clone()],
            ]
            .concat()
        } else {
            self.watchers.all()
        });
        if users.is_empty() || !self.access().may_see(&key, uid) {
            return;
        }
        let is_listed = !self.access().is_private(room)
            && self.accounts.look(|accounts| accounts.rank(uid)) > Rank::Guest;
        let people = self.people();
        let is_in_room = |user: &Uid| people.presence.rooms_of(user).any(|open| open == room);
        users.retain(|user| user == uid || (is_listed && is_in_room(user)));
        drop(people);
        let notice = ServerFrame::MemberChanged {
            room: self.access().room_label(&key, uid),
            user: self.named_user(uid),
            member,
        };
        self.tell_watchers(&users, notice);
    }
}

fn notice(people: Vec<Person>, apps: Vec<Uid>) -> ServerFrame {
    ServerFrame::Directory {
        people,
        apps,
        next: None,
        partial: None,
    }
}

fn person(people: &People, accounts: &Accounts, uid: &Uid) -> Option<Person> {
    let presence = match people.presence.face(uid) {
        _ if accounts.is_removed(uid) => PersonPresence::Removed,
        Some(face) if face.away => PersonPresence::Away,
        Some(_) => PersonPresence::Online,
        None => PersonPresence::Offline,
    };
    let settings = accounts.settings(uid);
    let shown = |text: String| (!text.is_empty() && !accounts.is_removed(uid)).then_some(text);
    Some(Person {
        name: people.name(uid)?.to_string(),
        uid: uid.clone(),
        presence,
        guest: accounts.is_guest(uid),
        external: accounts.is_external(uid),
        full_name: shown(accounts.full_name(uid)),
        status: shown(settings.status),
        status_until: settings.status_until,
        dnd_until: None,
        picture: settings
            .picture
            .filter(|_| !accounts.is_removed(uid))
            .map(|(at, _)| at),
    })
}
