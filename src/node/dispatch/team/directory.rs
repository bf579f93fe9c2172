//! The requests `directory` and `find_users`: everybody to whom a user can write.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use chat_protocol::accounts::UserRef;
use chat_protocol::presence::UserRecord;
use chat_protocol::requests::FOUND_USERS_MAX;
use chat_protocol::{Refusal, Ts, Uid, answer};

use crate::accounts::ALARMS_APP;
use crate::accounts::facts::{Accounts, DeviceSignIn};
use crate::accounts::tokens::TOKEN_VALID_US;
use crate::dispatch::RequestContext;
use crate::dispatch::pages::{self, Page};
use crate::online::people::People;
use crate::session::Rights;
use crate::store::StoreError;

/// Maximum guests who are listed while they are offline. An open chat can have had a great many.
const OFFLINE_GUESTS_MAX: usize = 500;

pub(in crate::dispatch) async fn page(
    context: &RequestContext,
    after: Option<String>,
) -> Result<answer::Directory, StoreError> {
    let (shared, now) = (&context.shared, context.shared.now());
    // Notices would tell an app of messages in other rooms.
    if context.user.rights == Rights::Everything {
        shared.watchers.add(&context.user.uid);
    }
    shared.read_shared_rooms(Some(&context.user.uid)).await?;
    let (mut users, apps) = {
        let people = shared.people();
        shared.accounts.look(|accounts| {
            let mut users = Vec::from_iter(accounts.members().cloned());
            users.extend(guests(&people, accounts, now));
            users.extend(expected(&people, accounts));
            // Clients need the external members without access too, to keep marking their messages.
            let externals = accounts.externals().map(|(uid, _)| uid);
            users.extend(
                externals
                    .filter(|uid| accounts.is_removed(uid) && !accounts.erased.contains(uid))
                    .cloned(),
            );
            let apps = after
                .is_none()
                .then(|| accounts.apps_seen_by(&context.user.uid));
            (users, apps.unwrap_or_default())
        })
    };
    users.retain(|uid| shared.may_know(&context.user.uid, uid));
    let Page { items, next } =
        pages::page(shared.persons(&users), after, |person| person.uid.as_str());
    Ok(answer::Directory {
        people: items,
        apps,
        next,
    })
}

pub(in crate::dispatch) fn find(
    context: &RequestContext,
    users: &[UserRef],
) -> Result<answer::Users, Refusal> {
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
        .look(|it| it.apps_seen_by(&context.user.uid));
    apps.push(ALARMS_APP.clone());
    apps.retain(|app| known.remove(app));
    Ok(answer::Users {
        people: shared.persons(&known),
        apps: apps.iter().map(|app| shared.named_user(app)).collect(),
    })
}

/// Returns the guests who are online, and those who were last, if they can come back and their name still leads to them.
fn guests(people: &People, accounts: &Accounts, now: Ts) -> Vec<Uid> {
    let (names, presence) = (&people.names, &people.presence);
    let is_offline_guest = |record: &&UserRecord| {
        now.0 - record.last_seen.0 < TOKEN_VALID_US
            && accounts.is_guest(&record.uid)
            && !presence.is_here(&record.uid)
            && !names.is_script(&record.uid)
    };
    let mut offline: Vec<&UserRecord> = names.records().filter(is_offline_guest).collect();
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

/// Returns the imported people who are still to come, and read their messages then. Clients get their full names this way.
fn expected(people: &People, accounts: &Accounts) -> Vec<Uid> {
    let has_name = |uid: &&Uid| {
        let name = people.name(uid);
        name.is_some_and(|name| people.names.resolve(name, &people.presence).as_ref() == Some(uid))
    };
    Vec::from_iter(accounts.expected_people().filter(has_name).cloned())
}
