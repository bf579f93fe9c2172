//! The requests `people` and `list_people`: members, guests and banned people, for administrators.

use std::collections::HashSet;
use std::time::Duration;

use chat_protocol::accounts::PersonInfo;
use chat_protocol::fact::Rank;
use chat_protocol::requests::sort_people;
use chat_protocol::time::days;
use chat_protocol::{Refusal, Ts, Uid, answer, request};

use crate::accounts::facts::{Accounts, DeviceSignIn};
use crate::handler::Actor;
use crate::handler::pagination::{self, PAGE_ITEMS_MAX, Page};
use crate::shared::Shared;

/// The time for which a guest who has left stays in the list of people.
const LISTED_FOR: Duration = days(30);

/// Lists all members and apps, and the guests of the last 30 days.
pub(super) async fn people(
    shared: &Shared,
    actor: &Actor,
    _: request::People,
) -> Result<answer::People, Refusal> {
    actor.require(Rank::Administrator, "list the people")?;
    Ok(answer::People {
        people: listed_people(shared, |_| true),
    })
}

/// Answers `list_people`.
pub(super) async fn people_page(
    shared: &Shared,
    actor: &Actor,
    request: request::ListPeople,
) -> Result<answer::PeoplePage, Refusal> {
    let after = request.after;
    let only_guests = request.guests == Some(true);
    actor.require(Rank::Administrator, "list the people")?;
    let (all, end) = if only_guests {
        (guests(shared), None)
    } else {
        let members = shared.accounts.read(|accounts| {
            let later = accounts
                .members_from(pagination::start_after(after.as_deref()))
                .filter(|uid| Some(uid.as_str()) > after.as_deref());
            Vec::from_iter(later.take(PAGE_ITEMS_MAX + 1).cloned())
        });
        let end = (members.len() > PAGE_ITEMS_MAX).then(|| members[PAGE_ITEMS_MAX - 1].to_string());
        (listed_with(shared, &members, |_| true), end)
    };
    let Page { items, next } = pagination::page(all, after, |person| person.uid.as_str())
        .ending_at(end, |person| person.uid.as_str());
    let access = shared.accounts.read(|accounts| accounts.access());
    Ok(answer::PeoplePage {
        people: items,
        access,
        next,
    })
}

/// Returns the matching people, the highest rank first. Within a rank, the people who were online most recently come
/// first.
pub(crate) fn listed_people(
    shared: &Shared,
    matches: impl Fn(&PersonInfo) -> bool,
) -> Vec<PersonInfo> {
    let members = shared
        .accounts
        .read(|accounts| Vec::from_iter(accounts.members().cloned()));
    listed_with(shared, &members, matches)
}

/// Like [`listed_people`], but of the members it has only these.
fn listed_with(
    shared: &Shared,
    members: &[Uid],
    matches: impl Fn(&PersonInfo) -> bool,
) -> Vec<PersonInfo> {
    let now = shared.now();
    let people = shared.lock_people();
    let mut found: Vec<PersonInfo> = shared.accounts.read(|accounts| {
        let known = people.names.records().map(|record| &record.uid);
        let others = accounts
            .users()
            .filter(|(_, account)| account.password.is_none() || account.removed)
            .map(|(uid, _)| uid);
        let mut uids = Vec::from_iter(
            known
                .filter(|uid| !accounts.is_member(uid))
                .chain(others)
                .chain(members),
        );
        uids.sort_unstable();
        uids.dedup();
        uids.retain(|uid| !people.names.is_only_imported(uid));
        let info = |uid: &Uid| {
            let seen = if people.presence.is_here(uid) {
                now
            } else {
                people.names.last_here(uid).unwrap_or(Ts(0))
            };
            Some(PersonInfo {
                app: accounts.is_app(uid),
                name: people.name(uid)?.to_string(),
                uid: uid.clone(),
                rank: accounts.rank(uid),
                removed: accounts.is_removed(uid),
                script: people.names.is_script(uid),
                muted: accounts.muted_until(uid, None, now),
                seen,
            })
        };
        uids.into_iter().filter_map(info).collect()
    });
    let is_listed = |person: &PersonInfo| {
        person.rank > Rank::Guest || person.app || now.since(person.seen) <= LISTED_FOR
    };
    found.retain(|person| is_listed(person) && matches(person));
    sort_people(&mut found);
    // Each call of a script that signs in by a mere name is another user. The latest call stands for all.
    let mut scripts = HashSet::new();
    found.retain(|person| {
        !person.script
            || person.rank > Rank::Guest
            || person.app
            || scripts.insert(person.name.clone())
    });
    found
}

/// Returns the guests who can sign in.
pub(crate) fn guests(shared: &Shared) -> Vec<PersonInfo> {
    listed_people(shared, |person| {
        let check =
            |accounts: &Accounts| accounts.check_device(&person.uid, DeviceSignIn::default());
        person.rank == Rank::Guest && !person.app && shared.accounts.read(check).is_ok()
    })
}
