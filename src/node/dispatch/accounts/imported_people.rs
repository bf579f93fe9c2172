//! Records the people of another chat, and lets the operator hand each of them to their owner.
//!
//! An imported person has a user id, but nobody can sign in with it. The owner either chooses a password for this id, or
//! has an account already, which then becomes the imported person's successor.

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::accounts::{AccountAnswer, NewTicket, UserRef};
use chat_protocol::control::{ControlAnswer, ImportCounts, ImportedPersonInfo};
use chat_protocol::fact::{Author, Change, ImportedPerson, RoomRole};
use chat_protocol::{ErrorCode, Origin, Refusal, RoomName, RoomNameExt, Ts, Uid};

use super::tickets;
use super::{AccountOutcome, Actor, find_person, forbidden};
use crate::accounts::facts::Accounts;
use crate::shared::Shared;

/// Maximum people in one fact, so that the fact fits into a frame between nodes.
const PEOPLE_PER_FACT: usize = 100;

/// Records the people who are new, and the new private rooms of those who are known. A person who has an owner already
/// enters the new rooms at once. The facts name the run's `log` as their reason, by which an undo finds its people.
pub(crate) async fn import_people(
    shared: &Shared,
    people: Vec<ImportedPerson>,
    log: &Origin,
    dry_run: bool,
) -> Result<ImportCounts, Refusal> {
    shared.check_facts_possible()?;
    let (mut counts, mut changed) = (ImportCounts::default(), Vec::new());
    for mut person in people {
        if let Some((room, _)) = person
            .rooms
            .iter()
            .find(|(room, _)| !room.is_of_private_room())
        {
            return Err(Refusal::field("rooms", format!("has the open room {room}")));
        }
        let is_known = shared.people().name(&person.uid).is_some();
        let earlier = shared
            .accounts
            .look(|accounts| accounts.imported.get(&person.uid).cloned());
        match earlier {
            // This is a user of this chat, whose own export is being imported.
            None if is_known => person.rooms.clear(),
            None => {}
            Some(earlier) => person
                .rooms
                .retain(|(room, _)| earlier.rooms.iter().all(|(known, _)| known != room)),
        }
        counts.known += usize::from(is_known);
        counts.new += usize::from(!is_known);
        if !dry_run && (!is_known || !person.rooms.is_empty()) {
            changed.push(person);
        }
    }
    // The rooms come first, so that the next run completes an import that was interrupted.
    for person in &changed {
        if let Some(owner) = shared
            .accounts
            .look(|accounts| owner(accounts, &person.uid))
        {
            enter_rooms(shared, &owner, &person.rooms).await?;
        }
    }
    for people in changed.chunks(PEOPLE_PER_FACT) {
        let imported = |person: &ImportedPerson| Change::Imported {
            person: person.clone(),
        };
        let changes = people.iter().map(imported).collect();
        shared
            .decide(Author::Machine, log.as_str(), changes)
            .await?;
    }
    Ok(counts)
}

/// Lists the imported people by name.
pub(crate) fn imported_people(shared: &Shared) -> Vec<ImportedPersonInfo> {
    let import_times = import_times(shared);
    let people = shared.people();
    let mut found: Vec<ImportedPersonInfo> = shared.accounts.look(|accounts| {
        let info = |person: &ImportedPerson| ImportedPersonInfo {
            uid: person.uid.clone(),
            name: person.name.clone(),
            claimed_by: owner(accounts, &person.uid).and_then(|owner| people.name(&owner).cloned()),
            imported_at: import_times.get(&person.uid).copied().unwrap_or(Ts(0)),
        };
        accounts.imported.iter().map(info).collect()
    });
    found.sort_by(|one, other| one.name.cmp_folded(&other.name));
    found
}

/// Returns when each person was first imported.
fn import_times(shared: &Shared) -> HashMap<Uid, Ts> {
    let mut times = HashMap::new();
    // The newest fact comes first, so earlier times replace later ones.
    for fact in shared.accounts.facts_before(Ts(i64::MAX)) {
        for change in &fact.changes {
            if let Change::Imported { person } = change {
                times.insert(person.uid.clone(), fact.ts);
            }
        }
    }
    times
}

/// Hands an imported person to the existing user `by`. Without `by`, returns a ticket with which the owner chooses a
/// password and so becomes this person.
pub(crate) async fn claim(
    shared: &Arc<Shared>,
    person: &UserRef,
    by: Option<&UserRef>,
) -> Result<ControlAnswer, Refusal> {
    let person = find_imported(shared, person)?;
    let (uid, name) = (&person.uid, &person.name);
    if let Some(owner) = shared.accounts.look(|accounts| owner(accounts, uid)) {
        let owner = shared.people().name(&owner).unwrap_or(name).clone();
        return Err(forbidden(format!("{owner} has claimed {name} already")));
    }
    let Some(by) = by else {
        enter_rooms(shared, uid, &person.rooms).await?;
        let user = UserRef::Uid(uid.clone());
        let operator = Actor::at_machine();
        return match tickets::make(shared, &operator, NewTicket::Password { user }).await? {
            AccountOutcome::Answer(AccountAnswer::Ticket(ticket)) => {
                Ok(ControlAnswer::Ticket { ticket })
            }
            AccountOutcome::Answer(_) | AccountOutcome::Done => Ok(ControlAnswer::Done),
        };
    };
    let (owner, _) = find_person(shared, by)?;
    if owner == *uid {
        return Err(forbidden(format!(
            "{by} is the imported person, and no user"
        )));
    }
    let successor = Change::Successor {
        uid: uid.clone(),
        successor: Some(owner.clone()),
        name: None,
    };
    // The rooms come first, so that the operator can repeat a claim that was interrupted.
    enter_rooms(shared, &owner, &person.rooms).await?;
    shared.decide(Author::Machine, "", vec![successor]).await?;
    Ok(ControlAnswer::Done)
}

fn find_imported(shared: &Shared, wanted: &UserRef) -> Result<ImportedPerson, Refusal> {
    let mut found: Vec<ImportedPerson> = shared.accounts.look(|accounts| {
        let matches = |person: &&ImportedPerson| match wanted {
            UserRef::Name(name) => person.name.key() == name.key(),
            UserRef::Uid(uid) => person.uid == *uid,
        };
        accounts.imported.iter().filter(matches).cloned().collect()
    });
    let message = match found.len() {
        1 => return Ok(found.remove(0)),
        0 => format!("no imported person is called {wanted}; chat claim lists them"),
        _ => format!(
            "several imported people are called {wanted}: name one by the id that chat claim lists"
        ),
    };
    Err(Refusal::new(ErrorCode::NoSuchUser, message))
}

/// Returns the user who has claimed the imported person `uid`.
fn owner(accounts: &Accounts, uid: &Uid) -> Option<Uid> {
    match accounts.is_guest(uid) {
        true => accounts.former_users().successor(uid, |_| false).cloned(),
        false => Some(uid.clone()),
    }
}

/// Makes the user a member of these private rooms, unless the user is or was in them. The first member of a room manages
/// it.
async fn enter_rooms(
    shared: &Shared,
    uid: &Uid,
    rooms: &[(RoomName, RoomName)],
) -> Result<(), Refusal> {
    // Each room has its own fact, because its label must differ from those of the rooms before it.
    for (room, label) in rooms {
        let role = shared.accounts.look(|accounts| {
            let is_new = accounts.rooms.label_of(room, uid).is_none();
            is_new.then(|| Change::RoomRole {
                room: room.clone(),
                uid: uid.clone(),
                role: RoomRole::Member,
                label: accounts.rooms.free_label(label, uid),
            })
        });
        if let Some(role) = role {
            shared.decide(Author::Machine, "", vec![role]).await?;
        }
    }
    Ok(())
}
