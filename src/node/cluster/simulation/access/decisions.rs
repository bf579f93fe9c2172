//! Random decisions about invitations, external members, sign-on, claims and names, each as a node would allow it.

use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::accounts::Access;
use chat_protocol::fact::{Author, Change, ImportedPerson, Rank, TicketId, TicketPurpose};
use chat_protocol::fact::{ExternalTerms, SignedOn};
use chat_protocol::{RoomName, Ts, Uid, UserName};

use crate::accounts::facts::{Accounts, Occasion};
use crate::cluster::simulation::people::{ROOM_NAMES, first_members, new_member, rank, uid};

/// The time between two decisions.
pub const STEP: Duration = Duration::from_millis(1);

type Decided = Option<(Author, Vec<Change>)>;

/// Returns the first decision of an invite-only chat, into which Ivo's messages were imported.
pub fn founding() -> Vec<Change> {
    let person = ImportedPerson {
        uid: uid("ivo"),
        name: UserName::parse("ivo").unwrap(),
        rooms: Vec::new(),
    };
    [
        first_members(),
        vec![access(Access::Closed), Change::Imported { person }],
    ]
    .concat()
}

pub fn random(accounts: &Accounts, now: Ts, chance: &mut Rng) -> Decided {
    let others = Vec::from_iter(
        accounts
            .users()
            .filter(|(_, it)| it.rank <= Rank::Member)
            .map(|(uid, _)| uid),
    );
    let target = (*chance.pick(&others)).clone();
    match chance.below(12) {
        0 => by_operator(accounts, target, now, chance),
        1 => {
            let name = *chance.pick(&["anna", "adam"]);
            let new = *chance.pick(&[Rank::Member, Rank::Administrator]);
            (!accounts.is_external(&uid(name))).then(|| (Author::Machine, vec![rank(name, new)]))
        }
        2 => sign_on(accounts, now, chance),
        3 | 4 => use_ticket(accounts, now, chance),
        5 | 6 => {
            let changes = new_member(&target, chance.pick::<&str>(&["sam", "alex"]), "another");
            (!accounts.is_guest(&target) && !accounts.is_removed(&target))
                .then_some((Author::Self_ { uid: target }, changes))
        }
        _ => {
            let uid = uid(chance.pick::<&str>(&["anna", "adam"]));
            let rank = Rank::Administrator;
            let changes = by_administrator(accounts, target, now, chance)?;
            (accounts.rank(&uid) == rank && !accounts.is_removed(&uid))
                .then_some((Author::Rank { uid, rank }, changes))
        }
    }
}

fn by_operator(accounts: &Accounts, target: Uid, now: Ts, chance: &mut Rng) -> Decided {
    let has_externals = accounts
        .externals()
        .any(|(uid, _)| !accounts.is_banned(uid))
        || accounts
            .tickets(now)
            .any(|(_, it)| it.external_terms().is_some());
    let is_unclaimed = accounts.is_guest(&uid("ivo"));
    let change = match chance.below(5) {
        0 if !has_externals => access(Access::Open),
        1 | 2 => access(Access::Closed),
        3 if is_unclaimed => ticket(TicketPurpose::Password { uid: uid("ivo") }, now),
        4 if is_unclaimed => Change::Successor {
            uid: uid("ivo"),
            successor: Some(target),
            name: None,
        },
        _ => return None,
    };
    Some((Author::Machine, vec![change]))
}

fn by_administrator(
    accounts: &Accounts,
    uid: Uid,
    now: Ts,
    chance: &mut Rng,
) -> Option<Vec<Change>> {
    let [room, name] = [(); 2].map(|()| RoomName::parse(chance.pick::<&str>(&ROOM_NAMES)).unwrap());
    let until = chance.one_in(3).then_some(now + 15 * STEP);
    let is_closed = !accounts.access().is_open();
    let external = accounts.external(&uid);
    let invitation = ticket(TicketPurpose::Invite { rooms: Vec::new() }, now);
    Some(match chance.below(11) {
        0 => vec![invitation],
        1 | 2 if is_closed => {
            let terms = ExternalTerms {
                rooms: vec![room],
                private: Vec::new(),
                until,
            };
            vec![invitation, Change::ExternalInvitation(terms)]
        }
        3 => vec![ticket(TicketPurpose::Password { uid }, now)],
        4 => vec![Change::TicketRevoked {
            id: accounts.tickets(now).map(|(id, _)| id).min()?.clone(),
        }],
        5 if is_closed => [
            accounts.making_external(&uid, until, now),
            Vec::from_iter(accounts.lifting_end(&uid)),
        ]
        .concat(),
        6 => [
            external?.ending(&uid),
            Vec::from_iter(accounts.lifting_end(&uid)),
        ]
        .concat(),
        7 if external.is_some() => vec![Change::ExternalRoom {
            uid,
            room,
            on: chance.one_in(2),
        }],
        8 => [
            accounts.endings(Occasion::Ban, &uid, None, now),
            vec![Change::Removed { uid, removed: true }],
        ]
        .concat(),
        9 if is_closed => vec![Change::Removed {
            uid,
            removed: false,
        }],
        10 => vec![Change::RoomRenamed {
            room,
            name,
            private: false,
        }],
        _ => return None,
    })
}

fn use_ticket(accounts: &Accounts, now: Ts, chance: &mut Rng) -> Decided {
    let mut tickets = Vec::from_iter(accounts.tickets(now));
    tickets.sort_by_key(|(id, _)| *id);
    let (id, ticket) = *tickets.get(chance.below(tickets.len().max(1) as u64) as usize)?;
    let uid = ticket
        .user()
        .cloned()
        .unwrap_or_else(|| uid(&format!("new{}", now.0)));
    let mut changes = new_member(&uid, "newcomer", "first");
    if let Some(ExternalTerms { rooms, until, .. }) = ticket.external_terms() {
        changes.extend(accounts.making_external(&uid, until, now));
        changes.extend(rooms.into_iter().map(|room| Change::ExternalRoom {
            uid: uid.clone(),
            room,
            on: true,
        }));
    }
    changes.push(Change::TicketUsed {
        id: id.clone(),
        uid,
    });
    Some((Author::Machine, changes))
}

/// The person is in the contractors' group, in the staff's group, or in none.
fn sign_on(accounts: &Accounts, now: Ts, chance: &mut Rng) -> Decided {
    let subject = *chance.pick(&["cleo", "dan"]);
    let uid = uid(subject);
    let is_contractor = *chance.pick(&[Some(true), Some(false), None]);
    if accounts.is_banned(&uid) || (is_contractor == Some(true) && accounts.access().is_open()) {
        return None;
    }
    let links = accounts.is_guest(&uid);
    let mut changes = if links {
        new_member(&uid, subject, "random")
    } else {
        Vec::new()
    };
    changes.extend(accounts.external_by_sign_on(&uid, is_contractor, now));
    let issuer = "https://id.example".to_owned();
    let subject = subject.to_owned();
    let signed_on = SignedOn {
        uid,
        issuer,
        subject,
        days: 0,
        lowered_at: None,
        url: None,
        links,
        person_hash: None,
        moved_from: None,
    };
    changes.push(Change::SignOn(signed_on));
    Some((Author::Machine, changes))
}

fn access(access: Access) -> Change {
    Change::Access {
        access,
        kept: Vec::new(),
    }
}

fn ticket(purpose: TicketPurpose, now: Ts) -> Change {
    Change::Ticket {
        id: TicketId(now.0.to_string()),
        purpose,
        expires: Ts(i64::MAX),
        uses: 2,
    }
}
