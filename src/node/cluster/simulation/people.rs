//! Simulated owners, administrators, members and guests, who make decisions such as promoting or removing each other.
//! Each decision is submitted to one node, and is allowed by the ranks that this node has stored.

use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::accounts::Access;
use chat_protocol::fact::{Author, Change, PasswordHash, Rank, RoomRole, TicketId, TicketPurpose};
use chat_protocol::{RoomName, Ts, Uid, UserName};

use crate::accounts::facts::{Account, Accounts, DeviceSignIn};

const PEOPLE: [&str; 7] = ["olga", "dora", "anna", "adam", "bob", "carol", "kim"];

/// The names that open rooms have and get.
pub const ROOM_NAMES: [&str; 5] = ["ops", "dev", "plans", "design", "art"];

/// How long a ticket is valid. The time is so short that tickets expire during the simulation.
const TICKET_VALID: Duration = Duration::from_secs(10);

pub fn uid(name: &str) -> Uid {
    Uid::parse(&format!("uid{name}")).unwrap()
}

fn anybody(chance: &mut Rng) -> Uid {
    uid(PEOPLE[chance.below(PEOPLE.len() as u64) as usize])
}

/// Returns the changes that give a guest a password and a name.
pub fn new_member(uid: &Uid, name: &str, hash: &str) -> Vec<Change> {
    let name = UserName::parse(name).unwrap();
    vec![
        Change::Password {
            uid: uid.clone(),
            hash: PasswordHash(hash.to_owned()),
            replaces_lost_on: None,
        },
        Change::Name {
            uid: uid.clone(),
            name,
        },
    ]
}

pub fn rank(name: &str, rank: Rank) -> Change {
    let uid = uid(name);
    Change::Rank { uid, rank }
}

pub fn removed(name: &str, removed: bool) -> Change {
    let uid = uid(name);
    Change::Removed { uid, removed }
}

/// Returns the first decision in a new chat: the operator appoints two owners and two administrators. Bob becomes a
/// member. Carol and Kim stay guests. The administrators manage a private room, of which Bob is a member.
pub fn first_members() -> Vec<Change> {
    let members = PEOPLE[..5].iter();
    let mut changes: Vec<Change> = members
        .flat_map(|name| new_member(&uid(name), name, "first"))
        .collect();
    let owners = ["olga", "dora"].map(|name| rank(name, Rank::Owner));
    let administrators = ["anna", "adam"].map(|name| rank(name, Rank::Administrator));
    changes.extend(owners.into_iter().chain(administrators));
    let in_room = [
        ("anna", RoomRole::Manager),
        ("adam", RoomRole::Manager),
        ("bob", RoomRole::Member),
    ];
    changes.extend(in_room.map(|(name, role)| role_in_leads(uid(name), role)));
    changes
}

/// Returns a random decision that a node with these accounts allows. `is_current` is false while the node still waits
/// for the accounts of its peers. Nobody can sign in during that time, so only the operator can make decisions.
pub fn random_decision(
    accounts: &Accounts,
    is_current: bool,
    now: Ts,
    chance: &mut Rng,
) -> Option<(Author, Vec<Change>)> {
    if accounts.users().next().is_none() {
        return Some((Author::Machine, first_members()));
    }
    let target = anybody(chance);
    if chance.one_in(12) {
        let rank = *chance.pick(&[Rank::Member, Rank::Owner]);
        let is_member = accounts.rank(&target) > Rank::Guest;
        let change = Change::Rank { uid: target, rank };
        return is_member.then(|| (Author::Machine, vec![change]));
    }
    if !is_current {
        return None;
    }
    if chance.one_in(4) {
        return own_decision(accounts, target, now, chance);
    }
    if chance.one_in(3) {
        return room_decision(accounts, chance);
    }
    let may_decide = |account: &Account| account.rank >= Rank::Administrator && !account.removed;
    let authors = accounts.users().filter(|(_, account)| may_decide(account));
    let authors: Vec<&Uid> = authors.map(|(uid, _)| uid).collect();
    if authors.is_empty() {
        return None;
    }
    let author = *chance.pick(&authors);
    let authority = accounts.rank(author);
    let outranks = authority > accounts.rank(&target);
    let change = match chance.below(10) {
        0..=5 if outranks => Change::Removed {
            uid: target,
            removed: chance.one_in(2),
        },
        6 => Change::Ticket {
            id: TicketId(format!("{:x}", chance.next_u64())),
            purpose: TicketPurpose::Invite { rooms: Vec::new() },
            expires: now + TICKET_VALID,
            uses: 2,
        },
        7 if authority == Rank::Owner => Change::Access {
            access: *chance.pick(&[Access::Open, Access::Closed]),
            kept: vec![target],
        },
        _ if authority == Rank::Owner && outranks && accounts.rank(&target) > Rank::Guest => {
            let rank = *chance.pick(&[Rank::Member, Rank::Administrator]);
            Change::Rank { uid: target, rank }
        }
        _ => return None,
    };
    let by = Author::Rank {
        uid: author.clone(),
        rank: authority,
    };
    let room = any_room_name(chance);
    let tidied = tidy(accounts, accounts.room_names.log_name(&room), chance);
    Some((by, [change].into_iter().chain(tidied).collect()))
}

fn any_room_name(chance: &mut Rng) -> RoomName {
    RoomName::parse(ROOM_NAMES[chance.below(ROOM_NAMES.len() as u64) as usize]).unwrap()
}

/// Sometimes renames or archives the room. A new name is one that this node takes for free.
fn tidy(accounts: &Accounts, room: &RoomName, chance: &mut Rng) -> Option<Change> {
    let room = room.clone();
    let name = any_room_name(chance);
    let private = room.is_of_private_room();
    let is_free = private
        || accounts
            .room_names
            .holder(&name)
            .is_none_or(|it| *it == room);
    let change = match chance.below(4) {
        0 | 1 if is_free => Change::RoomRenamed {
            room,
            name,
            private,
        },
        2 => Change::RoomArchived {
            on: !accounts.room_names.is_archived(&room),
            room,
        },
        _ => return None,
    };
    Some(change)
}

/// Returns a decision of a user about the user's own account: a new password, or a name that others may want too.
fn own_decision(
    accounts: &Accounts,
    uid: Uid,
    now: Ts,
    chance: &mut Rng,
) -> Option<(Author, Vec<Change>)> {
    let is_guest = accounts.rank(&uid) == Rank::Guest;
    let invitation = accounts.tickets(now).map(|(id, _)| id).min();
    let is_let_in = accounts.check_device(&uid, DeviceSignIn::default()).is_ok();
    if accounts.is_removed(&uid) || (is_guest && !is_let_in && invitation.is_none()) {
        return None;
    }
    let name = ["sam", "alex", "robin"][chance.below(3) as usize];
    let hash = format!("{:x}", chance.next_u64());
    let mut changes = new_member(&uid, name, &hash);
    if let Some(id) = invitation.filter(|_| is_guest) {
        let id = id.clone();
        let uid = uid.clone();
        changes.push(Change::TicketUsed { id, uid });
    }
    Some((Author::Self_ { uid }, changes))
}

/// Returns the private room of the simulated people.
pub fn leads() -> RoomName {
    RoomName::of_private_room(&uid("leads"))
}

pub fn role_in_leads(uid: Uid, role: RoomRole) -> Change {
    Change::RoomRole {
        room: leads(),
        uid,
        role,
        label: RoomName::parse("leads").unwrap(),
    }
}

/// Returns a random decision by a user in the private room. Managers add users, remove them, change their roles,
/// and rename or archive the room. Members can only leave.
fn room_decision(accounts: &Accounts, chance: &mut Rng) -> Option<(Author, Vec<Change>)> {
    let room = accounts.rooms.get(&leads())?;
    let members = room.members().map(|(uid, _)| uid);
    let members: Vec<&Uid> = members.filter(|uid| !accounts.is_removed(uid)).collect();
    if members.is_empty() {
        return None;
    }
    let author = (*chance.pick(&members)).clone();
    let change = if room.is_manager(&author) {
        let role = *chance.pick(&[RoomRole::None, RoomRole::Member, RoomRole::Manager]);
        let change = role_in_leads(anybody(chance), role);
        chance
            .one_in(3)
            .then(|| tidy(accounts, &leads(), chance))
            .flatten()
            .unwrap_or(change)
    } else {
        role_in_leads(author.clone(), RoomRole::None)
    };
    Some((Author::Self_ { uid: author }, vec![change]))
}
