//! The requests `directory` and `find_users`: everybody to whom a user can write.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use chat_protocol::presence::UserRecord;
use chat_protocol::requests::FOUND_USERS_MAX;
use chat_protocol::requests::on_demand::{MATCHES_MAX, WHOLE_LIST_MAX};
use chat_protocol::{Refusal, Ts, Uid, answer, request};

use super::external_members::read_shared_rooms;
use super::notices::persons;
use crate::accounts::ALARMS_APP;
use crate::accounts::facts::{Accounts, DeviceSignIn, has_prefix};
use crate::accounts::tokens::TOKEN_VALID;
use crate::handler::RequestContext;
use crate::handler::pagination::{self, PAGE_ITEMS_MAX, Page};
use crate::online::people::People;
use crate::session::Rights;
use crate::shared::Shared;
use crate::store::StoreError;

/// Maximum guests who are listed while they are offline. An open chat can have had a great many.
const OFFLINE_GUESTS_MAX: usize = 500;

pub(super) async fn page(
    context: &RequestContext,
    asked: request::Directory,
) -> Result<answer::Directory, StoreError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let after = asked.after;
    read_shared_rooms(shared, Some(uid)).await?;
    if let Some(prefix) = &asked.prefix {
        return Ok(matches(shared, uid, prefix));
    }
    let is_partial = asked.bounded == Some(true) && knows_many(shared, uid);
    // Notices would tell an app of messages in other rooms.
    if context.user.rights == Rights::Everything {
        shared.watchers.add_with_directory(uid, is_partial);
    }
    let mut users = if is_partial {
        first_of_many(shared, uid)
    } else {
        known_users(shared, uid, after.as_deref(), PAGE_ITEMS_MAX + 1)
    };
    users.retain(|user| Some(user.as_str()) > after.as_deref());
    let apps = after
        .is_none()
        .then(|| shared.accounts.read(|accounts| accounts.apps_seen_by(uid)));
    let end = (users.len() > PAGE_ITEMS_MAX).then(|| users[PAGE_ITEMS_MAX - 1].to_string());
    let Page { items, next } =
        pagination::page(persons(shared, &users), after, |person| person.uid.as_str())
            .ending_at(end, |person| person.uid.as_str());
    Ok(answer::Directory {
        people: items,
        apps: apps.unwrap_or_default(),
        next,
        partial: is_partial.then_some(true),
    })
}

fn knows_many(shared: &Shared, uid: &Uid) -> bool {
    // The members alone usually tell, without a look at everybody who is online.
    shared.accounts.read(|accounts| {
        !accounts.is_external(accounts.maker_or_self(uid))
            && accounts.members().nth(WHOLE_LIST_MAX).is_some()
    }) || known_users(shared, uid, None, WHOLE_LIST_MAX + 1).len() > WHOLE_LIST_MAX
}

/// Returns the user and the external members, whom clients mark wherever they name them.
fn first_of_many(shared: &Shared, uid: &Uid) -> Vec<Uid> {
    let mut users = shared
        .accounts
        .read(|accounts| Vec::from_iter(externals(accounts).cloned()));
    users.retain(|other| other != uid && shared.access().may_know(uid, other));
    users.push(uid.clone());
    users.sort_unstable();
    users
}

/// Returns the first `limit` people after this id whom the user may know, in the order of their ids.
fn known_users(shared: &Shared, uid: &Uid, after: Option<&str>, limit: usize) -> Vec<Uid> {
    let is_restricted = shared
        .accounts
        .read(|accounts| accounts.is_external(accounts.maker_or_self(uid)));
    let now = shared.now();
    let needed = if is_restricted { usize::MAX } else { limit };
    let start = pagination::start_after(after);
    let follows = |user: &&Uid| Some(user.as_str()) > after;
    let people = shared.lock_people();
    let mut users = shared.accounts.read(|accounts| {
        let mut users = Vec::from_iter(
            accounts
                .members_from(start.clone())
                .filter(follows)
                .take(needed)
                .cloned(),
        );
        let expected = accounts
            .expected_from(start)
            .filter(follows)
            .filter(|user| has_own_name(&people, user));
        users.extend(expected.take(needed).cloned());
        users.extend(
            guests(&people, accounts, now)
                .iter()
                .chain(externals(accounts))
                .filter(follows)
                .cloned(),
        );
        users
    });
    drop(people);
    users.sort();
    users.dedup();
    let known = users
        .into_iter()
        .filter(|other| !is_restricted || shared.access().may_know(uid, other));
    known.take(limit).collect()
}

fn matches(shared: &Shared, uid: &Uid, prefix: &str) -> answer::Directory {
    let is_restricted = shared
        .accounts
        .read(|accounts| accounts.is_external(accounts.maker_or_self(uid)));
    let now = shared.now();
    let people = shared.lock_people();
    let mut users = shared.accounts.read(|accounts| {
        let is_listed = |user: &&Uid| {
            accounts.is_member(user) || (accounts.is_expected(user) && has_own_name(&people, user))
        };
        let guests = guests(&people, accounts, now);
        let guests = guests.iter().filter(|guest| {
            people
                .name(guest)
                .is_some_and(|name| has_prefix(name.as_str(), prefix))
        });
        let mut seen = BTreeSet::new();
        let all = accounts
            .users_with_prefix(prefix)
            .filter(is_listed)
            .chain(guests)
            .filter(|user| seen.insert(*user));
        Vec::from_iter(
            all.take(if is_restricted {
                usize::MAX
            } else {
                MATCHES_MAX + 1
            })
            .cloned(),
        )
    });
    drop(people);
    users.retain(|other| shared.access().may_know(uid, other));
    answer::Directory {
        people: persons(shared, users.iter().take(MATCHES_MAX)),
        apps: Vec::new(),
        next: None,
        partial: (users.len() > MATCHES_MAX).then_some(true),
    }
}

/// Clients need the external members without access too, to keep marking their messages.
fn externals(accounts: &Accounts) -> impl Iterator<Item = &Uid> {
    let all = accounts.externals().map(|(uid, _)| uid);
    all.filter(|uid| {
        (accounts.is_member(uid) || accounts.is_removed(uid)) && !accounts.erased.contains(uid)
    })
}

pub(crate) async fn find_users(
    context: &RequestContext,
    request::FindUsers { users, watch }: request::FindUsers,
) -> Result<answer::Users, Refusal> {
    let watches = watch == Some(true);
    if users.len() > FOUND_USERS_MAX {
        return Err(Refusal::field(
            "users",
            format!("has more than {FOUND_USERS_MAX} users"),
        ));
    }
    let shared = &context.shared;
    let known = users
        .iter()
        .filter_map(|user| context.find_known_user(user).ok());
    let mut known = BTreeSet::from_iter(known.map(|(uid, _)| uid));
    let mut apps = shared
        .accounts
        .read(|accounts| accounts.apps_seen_by(&context.user.uid));
    apps.push(ALARMS_APP.clone());
    apps.retain(|app| known.remove(app));
    if watches {
        context.user.watches_people.store(true, Ordering::Relaxed);
        shared.watchers.watch_people(&context.user.uid, &known);
    }
    let people = persons(shared, &known);
    shared.watchers.note_answered(&people);
    Ok(answer::Users {
        people,
        apps: apps.iter().map(|app| shared.named_user(app)).collect(),
    })
}

/// Returns the guests who are online, and those who were last, if they can come back and their name still leads to them.
fn guests(people: &People, accounts: &Accounts, now: Ts) -> Vec<Uid> {
    let names = &people.names;
    let presence = &people.presence;
    let is_offline_guest = |record: &&UserRecord| {
        now.since(record.last_seen) < TOKEN_VALID
            && accounts.is_guest(&record.uid)
            && !presence.is_here(&record.uid)
            && !names.is_script(&record.uid)
    };
    let mut offline: Vec<&UserRecord> = names.guest_records().filter(is_offline_guest).collect();
    offline.sort_unstable_by_key(|record| Reverse(record.last_seen));
    let is_reachable = |record: &&UserRecord| {
        accounts
            .check_device(&record.uid, DeviceSignIn::default())
            .is_ok()
            && names.successor(&record.uid, presence).is_none()
            && names.resolve(&record.name, presence).as_ref() == Some(&record.uid)
    };
    let offline = offline
        .into_iter()
        .filter(is_reachable)
        .take(OFFLINE_GUESTS_MAX);
    let online = presence.faces().map(|face| &face.uid);
    let online = online.filter(|uid| accounts.is_guest(uid));
    online
        .chain(offline.map(|record| &record.uid))
        .cloned()
        .collect()
}

/// An imported person who is still to come is listed if their name leads to them. Clients get their full names this way.
fn has_own_name(people: &People, uid: &Uid) -> bool {
    let name = people.name(uid);
    name.is_some_and(|name| people.names.resolve(name, &people.presence).as_ref() == Some(uid))
}
