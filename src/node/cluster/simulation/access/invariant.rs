//! For each access that a node gives, looks for the valid fact that has granted it, and for any that has revoked it.

use std::sync::Arc;

use chat_protocol::accounts::Access;
use chat_protocol::fact::{Author, Change, Fact, Rank};
use chat_protocol::{RoomName, Ts, Uid};

use crate::accounts::facts::Accounts;
use crate::cluster::simulation::people::ROOM_NAMES;

struct Entry<'a> {
    fact: &'a Fact,
    change: &'a Change,
    is_valid: bool,
}

impl Entry<'_> {
    fn sets_access(&self, wanted: Access) -> bool {
        self.is_valid && matches!(self.change, Change::Access { access, .. } if *access == wanted)
    }

    fn sets_external(&self, user: &Uid, wanted: bool) -> bool {
        matches!(self.change, Change::External { uid, on, .. } if uid == user && *on == wanted)
    }
}

pub fn violations(facts: &[Arc<Fact>], accounts: &Accounts) -> Vec<String> {
    let all = Vec::from_iter(facts.iter().flat_map(|fact| {
        let is_valid = !accounts.void().iter().any(|void| Arc::ptr_eq(void, fact));
        fact.changes.iter().map(move |change| Entry {
            fact,
            change,
            is_valid,
        })
    }));
    let mut wrong = Vec::new();
    for uid in accounts.members() {
        if is_banned(&all, uid) {
            wrong.push(format!(
                "{uid} is let in, although nobody has lifted the ban"
            ));
        }
        if !is_full_member(&all, uid) {
            let rooms = ROOM_NAMES.map(|name| RoomName::parse(name).unwrap());
            let ungranted = rooms
                .iter()
                .filter(|room| accounts.may_see(room, uid) && !has_room(&all, uid, room));
            wrong.extend(ungranted.map(|room| format!("{uid} reads {room} without a grant")));
        }
    }
    for (id, ticket) in accounts.tickets(Ts(0)) {
        let made = all
            .iter()
            .find(|it| matches!(it.change, Change::Ticket { id: made, .. } if made == id))
            .unwrap();
        let revokes = |it: &Entry<'_>| {
            matches!(it.change, Change::TicketRevoked { id: revoked } if revoked == id)
                || (ticket.user().is_none()
                    && it.sets_access(Access::Closed)
                    && !made.fact.knew(it.fact))
        };
        if all.iter().any(revokes) {
            wrong.push(format!("the revoked ticket {id:?} works again"));
        }
        if accounts.access().is_open() && ticket.external_terms().is_some() {
            wrong.push(format!("{id:?} invites external members into an open chat"));
        }
    }
    wrong
}

/// An end date comes with an external member's status, and a real ban or its lifting does not.
fn is_banned(all: &[Entry<'_>], user: &Uid) -> bool {
    let by_person = |wanted: bool| {
        all.iter().filter(move |it| {
            it.is_valid
                && matches!(it.change, Change::Removed { uid, removed } if uid == user && *removed == wanted)
                && !it.fact.changes.iter().any(|it| matches!(it, Change::External { .. }))
        })
    };
    by_person(true).any(|ban| !by_person(false).any(|lifting| lifting.fact.knew(ban.fact)))
}

fn is_full_member(all: &[Entry<'_>], user: &Uid) -> bool {
    let valid = || all.iter().filter(|it| it.is_valid);
    let passwords = || {
        all.iter()
            .filter(|it| matches!(it.change, Change::Password { uid, .. } if uid == user))
    };
    let is_promoted_after =
        |fact: &Fact| valid().any(|it| it.sets_external(user, false) && it.fact.knew(fact));
    let is_opened_after =
        |fact: &Fact| valid().any(|it| it.sets_access(Access::Open) && it.fact.knew(fact));
    if valid().any(|it| it.sets_external(user, true) && !is_promoted_after(it.fact)) {
        return false;
    }
    let is_named = valid().any(|it| match it.change {
        Change::Rank { uid, rank } => uid == user && *rank > Rank::Member,
        Change::Access { kept, .. } => kept.contains(user),
        _ => it.sets_external(user, false),
    });
    // Only a first password says as what somebody was let in. A later one promotes no external member.
    let mut first = passwords().filter(|it| !passwords().any(|earlier| it.fact.knew(earlier.fact)));
    let is_external = |entry: &Entry<'_>| {
        all.iter()
            .any(|it| std::ptr::eq(it.fact, entry.fact) && it.sets_external(user, true))
    };
    let came_as_member = first.any(|entry| !is_external(entry) || is_opened_after(entry.fact));
    let is_invited = |fact: &Fact| {
        fact.by == Author::Machine
            || fact.is_of_sign_on()
            || fact
                .changes
                .iter()
                .any(|it| matches!(it, Change::TicketUsed { .. }))
    };
    let found_it_open = |fact: &Fact| {
        valid().all(|it| {
            !it.sets_access(Access::Closed) || it.fact.knew(fact) || is_opened_after(it.fact)
        })
    };
    is_named
        || (came_as_member
            && passwords().any(|it| (it.is_valid && is_invited(it.fact)) || found_it_open(it.fact)))
}

fn has_room(all: &[Entry<'_>], user: &Uid, wanted: &RoomName) -> bool {
    let setting = |value: bool| {
        all.iter().filter(move |it| match it.change {
            Change::ExternalRoom { uid, room, on } => (uid, room, *on) == (user, wanted, value),
            _ => false,
        })
    };
    let grants = || setting(true).filter(|it| it.is_valid);
    let is_void_promotion = |it: &Entry<'_>| {
        !it.is_valid
            && all
                .iter()
                .any(|other| std::ptr::eq(other.fact, it.fact) && other.sets_external(user, false))
    };
    grants().next().is_some()
        && setting(false)
            .filter(|it| !is_void_promotion(it))
            .all(|removal| grants().any(|it| it.fact.knew(removal.fact)))
}
