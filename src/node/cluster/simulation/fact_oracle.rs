//! Checks the account facts of all nodes. No node may lose a confirmed fact, all nodes must agree in the end, and the
//! accounts must follow from the facts by the documented rules. The checks implement these rules in a simpler way than
//! the nodes do.

use std::sync::Arc;

use chat_protocol::fact::{Author, Change, Fact, Rank, RoomRole};
use chat_protocol::{RoomName, Ts, Uid, VersionVector};

use super::access;
use super::people::ROOM_NAMES;
use super::world::World;
use crate::accounts::account_store::AccountStore;

/// An account fact that a node has confirmed to its author.
struct ConfirmedFact {
    fact: Arc<Fact>,
    /// True if the only disk that had this fact was restored to an earlier state. It is then no error if all nodes lack
    /// the fact.
    lost_with_disk: bool,
}

pub struct FactOracle {
    /// For each node, the account facts on its disk.
    stored: Vec<VersionVector>,
    /// For each node, the number of changes of its facts at the last check. The
    /// accounts are checked again when this number has changed.
    revisions: Vec<u64>,
    confirmed: Vec<ConfirmedFact>,
    violations: Vec<String>,
}

impl FactOracle {
    pub fn new(nodes: usize) -> FactOracle {
        FactOracle {
            stored: vec![VersionVector::new(); nodes],
            revisions: vec![0; nodes],
            confirmed: Vec::new(),
            violations: Vec::new(),
        }
    }

    pub fn report(&mut self, what: String) {
        self.violations.push(what);
    }

    pub fn confirmed_count(&self) -> usize {
        self.confirmed.len()
    }

    pub fn stored(&self, node: usize) -> &VersionVector {
        &self.stored[node]
    }

    pub fn all_hold_the_same(&self) -> bool {
        self.stored.iter().all(|held| *held == self.stored[0])
    }

    /// Records that a node has confirmed an account fact to its author.
    pub fn confirmed(&mut self, fact: Arc<Fact>) {
        self.confirmed.push(ConfirmedFact {
            fact,
            lost_with_disk: false,
        });
    }

    /// Records the account facts that a node has on its disk when it starts.
    pub fn started(&mut self, node: usize, accounts: &AccountStore) {
        self.stored[node] = accounts.held();
        self.revisions[node] = accounts.facts_revision();
    }

    /// Checks the accounts of a node, if it has stored new facts since the last check.
    pub fn check_accounts(&mut self, node: usize, accounts: &AccountStore) {
        let revision = accounts.facts_revision();
        if self.revisions[node] == revision {
            return;
        }
        self.revisions[node] = revision;
        self.stored[node] = accounts.held();
        let facts = all_facts(accounts);
        for violation in accounts.read(|it| access::violations(&facts, it)) {
            self.report(format!("on n{node}, {violation}"));
        }
        for uid in wrongly_let_in(accounts) {
            self.report(format!(
                "n{node} has the removal of {uid}, and lets {uid} in"
            ));
        }
        for (room, name) in wrong_names(accounts) {
            self.report(format!(
                "n{node} calls the room {room} {name}, which leads to another room"
            ));
        }
        for (room, uid) in wrong_members(accounts) {
            self.report(format!(
                "n{node} knows that {uid} was taken out of {room}, and lets {uid} read there"
            ));
        }
    }

    /// Records that a node's disk was restored to an earlier state. Facts that only this disk had are lost for good.
    pub fn disk_restored(&mut self, node: usize) {
        for ConfirmedFact {
            fact,
            lost_with_disk,
        } in &mut self.confirmed
        {
            let mut disks = self.stored.iter().enumerate();
            let is_elsewhere =
                disks.any(|(other, held)| other != node && held.covers(&fact.origin, fact.seq));
            *lost_with_disk |= !is_elsewhere;
        }
    }

    /// Checks everything that must be true after the faults, and returns the errors.
    pub fn check_all(world: &World) -> Vec<String> {
        let oracle = &world.fact_oracle;
        let mut wrong = oracle.violations.clone();
        let processes = world.nodes.iter().filter_map(|node| node.process.as_ref());
        let stores: Vec<&AccountStore> = processes
            .clone()
            .map(|process| &*process.accounts.store)
            .collect();
        let facts = all_facts(stores[0]);
        for (node, store) in stores.iter().enumerate() {
            if all_facts(store) != facts {
                wrong.push(format!("n{node} and n0 have different facts"));
            }
            let differs = || stores[0].read(|first| store.read(|accounts| accounts != first));
            if node > 0 && differs() {
                wrong.push(format!("n{node} and n0 have different accounts"));
            }
        }
        for (node, process) in processes.enumerate() {
            let on_disk = process.store.reader().facts().unwrap();
            if on_disk.len() != facts.len() || !on_disk.iter().all(|fact| facts.contains(fact)) {
                wrong.push(format!("n{node} has other facts on disk than in memory"));
            }
        }
        for ConfirmedFact {
            fact,
            lost_with_disk,
        } in &oracle.confirmed
        {
            if !lost_with_disk && !facts.contains(fact) {
                wrong.push(format!("a confirmed fact is lost: {fact:?}"));
            }
        }
        let void = stores[0].read(|accounts| accounts.void().to_vec());
        wrong.extend(wrongly_counted(&facts, &void));
        wrong
    }
}

fn all_facts(accounts: &AccountStore) -> Vec<Arc<Fact>> {
    accounts.facts_before(Ts(i64::MAX))
}

/// Returns the users who were removed from the chat, but whom `accounts` does not mark as removed. A removal holds
/// until the user is readmitted on a node that already knew of the removal.
fn wrongly_let_in(accounts: &AccountStore) -> Vec<Uid> {
    let is_out = |change: &Change| match change {
        Change::Removed { uid, removed } => Some((uid.clone(), *removed)),
        _ => None,
    };
    let mut out = who_is_out(accounts, is_out);
    accounts.read(|accounts| out.retain(|uid| !accounts.is_removed(uid)));
    out
}

/// Returns the rooms that cannot be reached by one of their names, with that name. Two rooms with one name are among them.
fn wrong_names(accounts: &AccountStore) -> Vec<(RoomName, RoomName)> {
    accounts.read(|accounts| {
        let names = &accounts.room_names;
        let mut wrong = Vec::new();
        for room in ROOM_NAMES.map(|name| RoomName::parse(name).unwrap()) {
            let all = names
                .all_names(&room)
                .into_iter()
                .chain([names.name_of(&room)]);
            let astray = all.filter(|name| *names.log_name(name) != room);
            wrong.extend(astray.map(|name| (room.clone(), name.clone())));
        }
        wrong
    })
}

/// Returns the users who can read a private room although they were taken out of it. The removal holds until a manager
/// adds the user again on a node that already knew of the removal.
fn wrong_members(accounts: &AccountStore) -> Vec<(RoomName, Uid)> {
    let is_out = |change: &Change| match change {
        Change::RoomRole {
            room, uid, role, ..
        } => Some(((room.clone(), uid.clone()), *role == RoomRole::None)),
        _ => None,
    };
    let mut out = who_is_out(accounts, is_out);
    accounts.read(|accounts| out.retain(|(room, uid)| accounts.may_see(room, uid)));
    out
}

/// Returns the users who, according to all valid facts, are removed from the chat or from a private room. `is_out` maps
/// a change to the affected user and a flag: true for a removal, false for a readmission.
fn who_is_out<T: PartialEq>(
    accounts: &AccountStore,
    is_out: impl Fn(&Change) -> Option<(T, bool)>,
) -> Vec<T> {
    let mut counting = all_facts(accounts);
    accounts.read(|accounts| {
        let is_void = |fact: &Arc<Fact>| accounts.void().iter().any(|void| Arc::ptr_eq(void, fact));
        counting.retain(|fact| !is_void(fact));
    });
    let decisions = counting.iter().flat_map(|fact| {
        let changes = fact.changes.iter().filter_map(&is_out);
        changes.map(move |(who, out)| (fact, who, out))
    });
    let (removals, returns): (Vec<_>, Vec<_>) = decisions.partition(|(.., out)| *out);
    let stands = |(removal, who, _): &(&Arc<Fact>, T, bool)| {
        let mut returns = returns.iter();
        !returns.any(|(fact, of, _)| of == who && fact.knew(removal))
    };
    let standing = removals.into_iter().filter(stands);
    standing.map(|(_, who, _)| who).collect()
}

/// Checks the list `void` against a simple rule, and returns the errors. By this rule, a fact that requires a rank is
/// void if its author lost the rank concurrently, that is, on a node that had not received the fact yet.
fn wrongly_counted(facts: &[Arc<Fact>], void: &[Arc<Fact>]) -> Vec<String> {
    let mut wrong = Vec::new();
    for fact in facts {
        let Author::Rank { uid, rank } = &fact.by else {
            continue;
        };
        let counts = !void.contains(fact);
        let losses = losses(fact, facts);
        let is_lost_elsewhere = |loss: &&Arc<Fact>| {
            // Two people of the same rank may remove each other at the same time. Then both removals count, and neither
            // makes the other void.
            let is_valid = authority(loss) > *rank as u8 || self::losses(loss, facts).is_empty();
            is_valid && !void.contains(loss) && loss.is_concurrent_with(fact)
        };
        if counts && losses.iter().any(is_lost_elsewhere) {
            wrong.push(format!(
                "the author had lost the rank, and it counts: {fact:?}"
            ));
        }
        let is_appointed = |other: &Arc<Fact>| {
            let mut changes = other.changes.iter();
            let appoints = changes.any(|change| {
                matches!(change, Change::Rank { uid: of, rank: new } if of == uid && new >= rank)
            });
            appoints && fact.knew(other) && !void.contains(other)
        };
        if !counts && losses.is_empty() && facts.iter().any(is_appointed) {
            wrong.push(format!(
                "the author had the rank, and it does not count: {fact:?}"
            ));
        }
    }
    wrong
}

/// Returns the facts that took the required rank away from the author of `fact`. Includes only facts from nodes that
/// had not received `fact` yet.
fn losses<'a>(fact: &Fact, facts: &'a [Arc<Fact>]) -> Vec<&'a Arc<Fact>> {
    let Author::Rank { uid, rank } = &fact.by else {
        return Vec::new();
    };
    let takes_away = |other: &&Arc<Fact>| {
        let mut changes = other.changes.iter();
        let loses = changes.any(|change| match change {
            Change::Rank { uid: of, rank: new } => of == uid && new < rank,
            Change::Removed { uid: of, removed } => of == uid && *removed,
            _ => false,
        });
        loses && authority(other) >= *rank as u8 && !other.knew(fact)
    };
    facts.iter().filter(takes_away).collect()
}

/// Returns the authority of the fact's author as a number. A greater number means that the author may decide more.
fn authority(fact: &Fact) -> u8 {
    match &fact.by {
        Author::Machine => Rank::Owner as u8 + 1,
        Author::Rank { rank, .. } => *rank as u8,
        Author::Self_ { .. } => 0,
    }
}
