//! Hands an imported person to their owner, and takes that back.

use std::collections::BTreeSet;
use std::sync::Arc;

use chat_protocol::accounts::{TicketInfo, UserRef};
use chat_protocol::control::answer;
use chat_protocol::fact::imports::{ImportedAccess, ImportedRoom};
use chat_protocol::fact::{Author, Change, ImportedPerson, PasswordHash, Rank};
use chat_protocol::register::Register;
use chat_protocol::{Refusal, RoomKey, RoomName, Ts, Uid};

use super::access::{self, Holder, Lists};
use super::landing;
use super::overview::{owner, people_with_code};
use crate::accounts::facts::{Accounts, Occasion};
use crate::features::people::check_not_removed;
use crate::features::{rooms, sign_in};
use crate::handler::{find_imported, find_person, forbidden, wait_for_confirmations};
use crate::shared::Shared;
use crate::store::Reader;

/// Maximum conversations in one fact, so that the fact fits into a frame between nodes.
const CONVERSATIONS_PER_FACT: usize = 200;

/// Hands an imported person to the existing user `by`. Without `by`, returns a ticket for so many `days`, with which the
/// owner chooses a password and so becomes this person.
pub(crate) async fn claim(
    shared: &Arc<Shared>,
    person: &UserRef,
    by: Option<&UserRef>,
    days: u32,
) -> Result<Option<TicketInfo>, Refusal> {
    let ImportedPerson { uid, name, .. } = find_imported(shared, person)?;
    if let Some(owner) = shared.accounts.read(|accounts| owner(accounts, &uid)) {
        let owner = shared.named_user(&owner).name;
        let message = format!(
            "{owner} has claimed {name} already; chat import claim {person} --undo takes that back"
        );
        return Err(forbidden(message));
    }
    check_not_removed(shared, &uid, &name)?;
    let Some(by) = by else {
        // The rooms come first, so that a guest is external before anybody can sign in.
        arrive(shared, &Lists::read(shared), &uid).await?;
        introduce(shared, &uid);
        let ticket = sign_in::create_claim_code(shared, uid, days).await?;
        return Ok(Some(ticket));
    };
    let (owner, _) = find_person(shared, by)?;
    if owner == uid {
        return Err(forbidden(format!(
            "{by} is the imported person, not a user"
        )));
    }
    hand_over(shared, &uid, &owner, "").await?;
    Ok(None)
}

/// Gets the rooms ready for somebody who becomes this person by single sign-on.
pub(crate) async fn prepare_sign_on(shared: &Shared, person: &Uid) -> Result<(), Refusal> {
    let lists = Lists::read(shared);
    arrive(shared, &lists, person).await?;
    introduce_expected(shared);
    Ok(())
}

/// Lets the names of all active, unclaimed people lead to them.
pub(super) fn introduce_expected(shared: &Shared) {
    let expected = shared
        .accounts
        .read(|accounts| Vec::from_iter(accounts.expected_people().cloned()));
    expected.iter().for_each(|uid| introduce(shared, uid));
}

/// Makes an existing user the owner of an unclaimed person.
pub(crate) async fn hand_over(
    shared: &Shared,
    person: &Uid,
    owner: &Uid,
    why: &str,
) -> Result<(), Refusal> {
    let continued = shared
        .accounts
        .read(|accounts| conversations_of(accounts, person));
    for changes in continued.chunks(CONVERSATIONS_PER_FACT) {
        shared.decide(Author::Machine, "", changes.to_vec()).await?;
    }
    let mut changes = vec![Change::Successor {
        uid: person.clone(),
        successor: Some(owner.clone()),
        name: None,
    }];
    changes.extend(code_endings(shared, person));
    shared.decide(Author::Machine, why, changes).await?;
    let lists = Lists::read(shared);
    arrive(shared, &lists, owner).await?;
    let placeholder = Holder {
        people: Vec::new(),
        has_arrived: false,
        ..Holder::of(shared, person)
    };
    access::settle(shared, &lists, &placeholder).await?;
    land_partners(shared, &lists, &Holder::of(shared, owner)).await
}

/// Takes a person back from their owner, or ends the codes for them.
pub(crate) async fn undo_claim(
    shared: &Shared,
    wanted: &UserRef,
) -> Result<answer::ClaimUndone, Refusal> {
    let ImportedPerson { uid, name, .. } = find_imported(shared, wanted)?;
    let Some(owner) = shared.accounts.read(|accounts| owner(accounts, &uid)) else {
        let endings = code_endings(shared, &uid);
        if endings.is_empty() {
            return Err(forbidden(format!(
                "nobody has claimed {name}, and there is no code for that"
            )));
        }
        shared.decide(Author::Machine, "", endings).await?;
        wait_for_confirmations(shared).await;
        return Ok(answer::ClaimUndone {
            owner: None,
            by_code: true,
        });
    };
    let by_code = owner == uid;
    let owner_name = shared.named_user(&owner).name;
    if by_code && shared.accounts.read(|accounts| accounts.rank(&uid)) == Rank::Owner {
        let message = format!(
            "{owner_name} is an owner: change their role first, with chat user role {owner_name} member"
        );
        return Err(forbidden(message));
    }
    let other = shared.accounts.read(|accounts| {
        Some(
            accounts
                .imported
                .get(accounts.with_claimed(&uid).get(1)?)?
                .name
                .clone(),
        )
    });
    if let Some(other) = other.filter(|_| by_code) {
        return Err(forbidden(format!(
            "{owner_name} also has the history of {other}, which would go to the next owner: first use chat import claim {other} --undo"
        )));
    }
    let undone = Change::ClaimUndone {
        uid: uid.clone(),
        owner: owner.clone(),
    };
    if by_code {
        let mut changes = shared
            .accounts
            .read(|accounts| account_endings(accounts, &uid, shared.now()));
        changes.push(undone);
        shared.decide(Author::Machine, "", changes).await?;
    } else {
        take_back(shared, &uid, &owner, undone).await?;
    }
    wait_for_confirmations(shared).await;
    Ok(answer::ClaimUndone {
        owner: Some(owner_name),
        by_code,
    })
}

async fn take_back(
    shared: &Shared,
    person: &Uid,
    owner: &Uid,
    undone: Change,
) -> Result<(), Refusal> {
    let lists = Lists::read(shared);
    let mut holder = Holder::of(shared, owner);
    let before = shared
        .accounts
        .read(|accounts| lists.places(accounts, &holder));
    holder.people.retain(|other| other != person);
    holder.gives_back = Some(person.clone());
    // The rooms come first, so that the operator can repeat an undo that was interrupted.
    access::settle(shared, &lists, &holder).await?;
    landing::add_to_rooms(shared, &lists, &holder).await?;
    let unlinked = Change::Successor {
        uid: person.clone(),
        successor: None,
        name: None,
    };
    shared
        .decide(Author::Machine, "", vec![unlinked, undone])
        .await?;
    let lists = Lists::read(shared);
    for place in before
        .iter()
        .filter(|place| place.access == ImportedAccess::Conversation)
    {
        if lists.imported.earlier_rooms(&place.room).is_empty() {
            close_if_empty(shared, &place.room, &place.people).await?;
        }
    }
    // The others of its rooms and conversations go on with the unclaimed person.
    let placeholder = Holder {
        has_arrived: false,
        ..Holder::of(shared, person)
    };
    land_partners(shared, &lists, &placeholder).await
}

async fn arrive(shared: &Shared, lists: &Lists, uid: &Uid) -> Result<(), Refusal> {
    let holder = Holder::of(shared, uid);
    access::settle(shared, lists, &holder).await?;
    landing::add_to_rooms(shared, lists, &holder)
        .await
        .map(drop)
}

/// Settles the people whose conversations or moderator a claim has changed.
async fn land_partners(shared: &Shared, lists: &Lists, holder: &Holder) -> Result<(), Refusal> {
    let with_code = people_with_code(shared);
    let partners: BTreeSet<Uid> = shared.accounts.read(|accounts| {
        let mut partners = BTreeSet::new();
        for place in lists.places(accounts, holder) {
            if place.access == ImportedAccess::Conversation {
                partners.extend(place.people);
            } else if let Some(room) = accounts
                .rooms
                .get(&place.room)
                .filter(|_| !holder.has_arrived)
            {
                partners.extend(room.members().map(|(uid, _)| uid.clone()));
            }
        }
        let has_arrived = |uid: &Uid| {
            lists.imported.get(uid).is_none() || !accounts.is_guest(uid) || with_code.contains(uid)
        };
        partners.retain(|uid| *uid != holder.uid && has_arrived(uid));
        partners
    });
    for uid in &partners {
        arrive(shared, lists, uid).await?;
    }
    Ok(())
}

async fn close_if_empty(
    shared: &Shared,
    room: &RoomName,
    people: &BTreeSet<Uid>,
) -> Result<(), Refusal> {
    let key = RoomKey::Room(room.clone());
    let users = people.clone();
    let read = move |reader: &Reader| {
        let mut rows = Vec::new();
        if reader.newest_time(&key)? == Ts(0) {
            for uid in users {
                let own = Register::own_room(uid.clone(), key.clone());
                let closed = reader.register(&own)?.turned(true).turned(false);
                let by_import = Register::own_room_by_import(&uid, key.clone());
                rows.extend([own.row(closed), by_import.row(closed)]);
            }
        }
        Ok(rows)
    };
    let rows = shared.store.read(read).await?;
    if !shared.store_rows(rows).await?.is_empty() {
        for uid in people {
            rooms::announce_membership(shared, uid, room, false);
        }
    }
    Ok(())
}

/// Lets the name lead to a person who is expected, so that colleagues see their conversations under it.
fn introduce(shared: &Shared, uid: &Uid) {
    let record = shared.lock_people().names.introduction(uid, shared.now());
    record
        .into_iter()
        .for_each(|record| shared.learn_of(record));
}

/// Returns the changes by which the conversations with an unclaimed person go on with the owner.
fn conversations_of(accounts: &Accounts, person: &Uid) -> Vec<Change> {
    let rooms = accounts.rooms.rooms_of(person);
    let new = rooms.filter(|room| {
        room.is_of_conversation() && accounts.imported.room(room.as_str()).is_none()
    });
    let changes = new.filter_map(|room| {
        let members = accounts.rooms.get(room)?.members();
        let listed = ImportedRoom {
            id: room.to_string(),
            room: room.clone(),
            name: accounts.rooms.label_of(room, person)?.clone(),
            access: ImportedAccess::Conversation,
            as_of: Ts(0),
            is_own: false,
            moderators: Vec::new(),
            joined: members.map(|(uid, _)| uid.clone()).collect(),
            left: Vec::new(),
        };
        Some(Change::ImportedRoom(Box::new(listed)))
    });
    changes.collect()
}

fn code_endings(shared: &Shared, person: &Uid) -> Vec<Change> {
    let now = shared.now();
    shared.accounts.read(|accounts| {
        let codes = accounts
            .tickets(now)
            .filter(|(_, ticket)| ticket.user() == Some(person));
        codes
            .map(|(id, _)| Change::TicketRevoked { id: id.clone() })
            .collect()
    })
}

/// Returns the changes that end every credential of an account that the wrong person has claimed by a code.
fn account_endings(accounts: &Accounts, uid: &Uid, now: Ts) -> Vec<Change> {
    let mut changes = accounts.endings(Occasion::Secure, uid, None, now);
    // The links end below, without a limit that would remove the right owner later.
    changes.retain(|change| {
        !matches!(
            change,
            Change::SignOnUnlinked { .. } | Change::SignOnLimitKept { .. }
        )
    });
    changes.push(Change::Password {
        uid: uid.clone(),
        hash: PasswordHash(String::new()),
        replaces_lost_on: None,
    });
    if accounts.lasting_link(uid).is_some() {
        changes.push(Change::SignOnUnlinked { uid: uid.clone() });
    }
    if accounts.second_factor(uid).is_some() {
        changes.push(Change::SecondFactorRemoved { uid: uid.clone() });
    }
    if accounts.rank(uid) > Rank::Member {
        changes.push(Change::Rank {
            uid: uid.clone(),
            rank: Rank::Member,
        });
    }
    changes
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::accounts::facts::Facts;

    #[test]
    fn taking_an_account_back_ends_its_sign_on_once_and_keeps_no_limit() {
        let mut facts = Facts::default();
        let origin = chat_protocol::Origin::parse("n1-a").unwrap();
        for json in [
            r#"[{"kind":"password","uid":"uidbob","hash":"first"}]"#,
            r#"[{"kind":"sign_on","uid":"uidbob","issuer":"https://id.example.org","subject":"s1","days":14}]"#,
        ] {
            let changes = serde_json::from_str(json).unwrap();
            let fact = facts.draft(&origin, Ts(1), Author::Machine, "", changes);
            facts.add([std::sync::Arc::new(fact)]);
        }
        let uid = Uid::parse("uidbob").unwrap();
        let limit_kept = Change::SignOnLimitKept { uid: uid.clone() };
        let usual = facts
            .accounts()
            .endings(Occasion::Secure, &uid, None, Ts(9));
        assert!(usual.contains(&limit_kept));
        let changes = account_endings(facts.accounts(), &uid, Ts(9));
        assert!(!changes.contains(&limit_kept));
        assert_eq!(changes.iter().filter_map(Change::sign_on_user).count(), 1);
    }
}
