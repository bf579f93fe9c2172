//! Describes people as everybody in the chat may see them, and tells the watchers when that changes.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use chat_protocol::fact::{Change, Fact};
use chat_protocol::requests::{Person, PersonPresence};
use chat_protocol::{ServerFrame, Uid};

use crate::accounts::facts::Accounts;
use crate::features::{groups, notifications};
use crate::online::people::People;
use crate::shared::Shared;

/// Maximum people in one notice, so that it fits into a line. A node that catches up learns of many at once.
const NOTICE_PEOPLE_MAX: usize = 500;

/// Returns the directory's entries of these users. Leaves out apps, and users whose name is unknown.
pub(super) fn persons<'a>(
    shared: &Shared,
    users: impl IntoIterator<Item = &'a Uid>,
) -> Vec<Person> {
    let people = shared.lock_people();
    let mut persons: Vec<Person> = shared.accounts.read(|accounts| {
        let users = users.into_iter().filter(|uid| !accounts.is_app(uid));
        users
            .filter_map(|uid| person(&people, accounts, uid))
            .collect()
    });
    drop(people);
    for person in &mut persons {
        person.dnd_until = notifications::undisturbed_until(shared, &person.uid);
        if person.status_at(shared.now()).is_none() {
            person.status = None;
            person.status_until = None;
        }
    }
    persons
}

/// Sends the watchers the entries of these users.
pub(crate) fn announce_persons(shared: &Shared, users: &BTreeSet<Uid>) {
    if users.is_empty() {
        return;
    }
    if users.iter().any(|uid| shared.access().is_external(uid)) {
        return announce_persons_to(shared, users, shared.watchers.all());
    }
    send_directory_entries(shared, users);
    announce_persons_to(shared, users, shared.watchers.of_everybody());
}

/// Every client keeps the external members, also in a large chat, so their changes go to all watchers.
pub(super) fn announce_persons_to(shared: &Shared, users: &BTreeSet<Uid>, mut watchers: Vec<Uid>) {
    watchers.retain(|uid| {
        users
            .iter()
            .any(|other| shared.access().may_know(uid, other))
    });
    show_persons(shared, users, &watchers);
}

/// Sends each entry to the users whose clients show that person.
pub(crate) fn send_directory_entries(shared: &Shared, users: &BTreeSet<Uid>) {
    let mut notices: HashMap<Uid, Vec<Person>> = HashMap::new();
    for uid in users {
        let watching = shared.watchers.watching(uid);
        let mut entry = persons(shared, watching.first().map(|_| uid));
        entry.retain(|person| shared.watchers.is_news(person));
        for watcher in watching
            .into_iter()
            .filter(|watcher| shared.access().may_know(watcher, uid))
        {
            notices
                .entry(watcher)
                .or_default()
                .extend_from_slice(&entry);
        }
    }
    for (watcher, people) in notices {
        for people in people.chunks(NOTICE_PEOPLE_MAX) {
            shared.tell_watchers([&watcher], notice(people.to_vec(), Vec::new()));
        }
    }
}

pub(super) fn show_persons(shared: &Shared, users: &BTreeSet<Uid>, watchers: &[Uid]) {
    for people in persons(shared, users).chunks(NOTICE_PEOPLE_MAX) {
        shared.tell_watchers(watchers, notice(people.to_vec(), Vec::new()));
    }
}

/// Tells the watchers how these facts change the directory and their own settings.
pub(crate) fn announce_people(shared: &Shared, facts: &[Arc<Fact>]) {
    let watchers = shared.watchers.all();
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
            } if shared
                .accounts
                .read(|accounts| accounts.imported.get(uid).is_some()) =>
            {
                changed.insert(owner.clone());
            }
            Change::ClaimUndone { owner, .. } => {
                shared.show_unread_changed(owner, None);
                changed.insert(owner.clone());
            }
            Change::App { .. } | Change::AppRoom { .. } => may_see_new_apps.extend(&watchers),
            Change::RoomRole { uid, room, .. } if !room.is_of_conversation() => {
                may_see_new_apps.insert(uid);
            }
            Change::Group { .. } | Change::Schedule(_) => has_other_groups = true,
            Change::CallSettings { uid, .. } => {
                notifications::announce_preferences(shared, uid);
                shared.show_unread_changed(uid, None);
            }
            Change::NotifySettings {
                uid, quiet, zone, ..
            } => {
                notifications::announce_notify_settings(shared, uid);
                shared.show_unread_changed(uid, None);
                if quiet.is_some() || zone.is_some() {
                    changed.insert(uid.clone());
                }
            }
            Change::NotifyTarget { uid, .. } | Change::TargetConfirmed { uid, .. } => {
                notifications::announce_notify_settings(shared, uid)
            }
            // Targets end with their device.
            Change::Password { uid, .. }
            | Change::PasswordUndone { uid, .. }
            | Change::DeviceSignedOut { uid, .. }
            | Change::OtherDevicesSignedOut { uid, .. }
                if shared
                    .accounts
                    .read(|accounts| accounts.has_added_targets(uid)) =>
            {
                notifications::announce_notify_settings(shared, uid)
            }
            _ => {}
        }
    }
    if has_other_groups || is_any_in_a_group(shared, &changed) {
        shared.tell_watchers(&watchers, groups::groups_frame(shared).into());
    }
    announce_persons(shared, &changed);
    announce_apps(shared, may_see_new_apps);
}

fn is_any_in_a_group(shared: &Shared, people: &BTreeSet<Uid>) -> bool {
    let has_one = |accounts: &Accounts| {
        accounts
            .groups
            .all()
            .any(|(_, members)| members.iter().any(|uid| people.contains(uid)))
    };
    !people.is_empty() && shared.accounts.read(has_one)
}

/// Makes clients ask for their conversations again after a claim, by which one may get another name.
pub(crate) fn announce_claims(shared: &Shared, facts: &[Arc<Fact>]) {
    let mut changes = facts.iter().flat_map(|fact| &fact.changes);
    let is_claim = |change: &Change| {
        matches!(change, Change::Name { uid, .. } | Change::Successor { uid, .. }
            if shared.accounts.read(|accounts| accounts.imported.get(uid).is_some()))
    };
    if changes.any(is_claim) {
        for uid in shared.watchers.all() {
            shared.show_unread_changed(&uid, None);
        }
    }
}

fn announce_apps(shared: &Shared, users: BTreeSet<&Uid>) {
    for uid in users
        .into_iter()
        .filter(|uid| shared.watchers.contains(uid))
    {
        let apps = shared.accounts.read(|accounts| accounts.apps_seen_by(uid));
        if !apps.is_empty() {
            shared.tell_watchers([uid], notice(Vec::new(), apps));
        }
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
