//! Gives `chat export --all` the people, `rooms` and `messages` of the whole chat. Only the control socket leads here.

use std::collections::BTreeSet;

use chat_protocol::control::{ExportedPerson, ExportedTeam};
use chat_protocol::fact::{Author, Change};
use chat_protocol::{Refusal, Uid};

use super::rooms;
use crate::accounts::facts::Accounts;
use crate::shared::Shared;

/// The entry in the audit log comes first, so that an interrupted export has one too.
pub(super) async fn begin(shared: &Shared) -> Result<ExportedTeam, Refusal> {
    let entry = shared
        .decide(Author::Machine, "", vec![Change::TeamExported {}])
        .await?;
    let time = shared.now().max(entry.ts);
    let rooms = rooms::all(shared).await?;
    let mut users = shared.accounts.read(|accounts| {
        BTreeSet::from_iter(
            accounts
                .members()
                .chain(accounts.expected_people())
                .cloned(),
        )
    });
    users.extend(rooms.iter().flat_map(|room| &room.members).cloned());
    let people = users.iter().map(|uid| person(shared, uid, None)).collect();
    Ok(ExportedTeam {
        time,
        people,
        rooms,
    })
}

/// Returns the account to which a guest has moved, or that has claimed an imported person.
pub(super) fn present_account(shared: &Shared, uid: &Uid) -> Uid {
    let people = shared.lock_people();
    people
        .names
        .successor(uid, &people.presence)
        .unwrap_or(uid)
        .clone()
}

/// `written_as` stands in for the name of a guest whom the node has forgotten.
pub(super) fn person(shared: &Shared, uid: &Uid, written_as: Option<&str>) -> ExportedPerson {
    let name = shared.lock_people().name(uid).map(ToString::to_string);
    shared.accounts.read(|accounts| {
        let external = accounts.external(uid);
        let unclaimed = accounts
            .imported
            .profile(uid)
            .filter(|_| accounts.is_guest(uid));
        ExportedPerson {
            uid: uid.clone(),
            name: name.unwrap_or_else(|| written_as.unwrap_or(uid.as_str()).to_owned()),
            full_name: accounts.full_name(uid),
            email: email(accounts, uid),
            rank: accounts.rank(uid),
            is_app: accounts.is_app(uid),
            is_active: accounts.is_member(uid) || accounts.is_expected(uid),
            is_external: external.is_some() || unclaimed.is_some_and(|profile| profile.guest),
            until: external.map_or(unclaimed.and_then(|profile| profile.until), |external| {
                external.until
            }),
        }
    })
}

/// In the next chat, an address can open the account. So an address for notifications, which may be shared, does not count.
fn email(accounts: &Accounts, uid: &Uid) -> Option<String> {
    let people = accounts.with_claimed(uid);
    let mut all = BTreeSet::from_iter(
        people
            .iter()
            .filter_map(|person| accounts.imported.profile(person)?.email.clone()),
    );
    all.pop_first().filter(|_| all.is_empty())
}
