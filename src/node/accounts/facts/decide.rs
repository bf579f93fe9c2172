//! Calculates the current state, such as each user's rank, from a set of facts. The result depends only on the set, not
//! on the order in which the facts arrived, so all nodes with the same facts agree.
//!
//! Each fact lists the facts that its node already had when it created this fact. The comments here say that the fact
//! *knew* them. Two facts are *concurrent* if neither knew the other.
//!
//! 1. Some facts are *void*: they do not count. An administrator's decision is void if it was made on a node that had
//!    not yet learned of the administrator's demotion or removal. If a void fact created a ticket, such as an
//!    invitation, the facts that use the ticket are void too. A stranger's first password is void if it was set on a
//!    node that had not yet learned that the chat was closed.
//! 2. Each change sets one *register*, for example a user's rank. A later change replaces an earlier one. Of two
//!    concurrent changes the stricter one wins. If they are equally strict, the one with the smaller `(ts, origin)`
//!    wins.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use chat_protocol::accounts::Access;
use chat_protocol::fact::{Author, Change, Fact, Rank, TicketId};
use chat_protocol::{NameKey, RoomName, Ts, Uid};

use super::room_roles::RoomRules;
use super::team::{is_closing_start, makes_owner, void_starts_beside_an_owner};
use crate::support::injected_faults::{InjectedFault, is_injected};

/// Only a higher rank can demote a user, so the facts are judged by their author's rank, highest first. `None` stands
/// for an operator on a node's machine, who outranks everybody.
const AUTHORITIES: [Option<Rank>; 3] = [None, Some(Rank::Owner), Some(Rank::Administrator)];

/// A value that a change can set, such as one user's rank.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Register {
    Password(Uid),
    Name(Uid),
    Rank(Uid),
    Removed(Uid),
    App(Uid),
    Successor(Uid),
    Access,
    Ticket(TicketId),
    RoomRole(RoomName, Uid),
    RoomClosed(RoomName),
    Muted(Uid, Option<RoomName>),
    Retention(Option<RoomName>),
    Forward(NameKey),
    CalendarLink(Uid),
}

/// One of the changes that a fact contains, such as a user's new rank.
#[derive(Clone, Debug)]
pub struct Decision {
    pub fact: Arc<Fact>,
    pub(super) index: usize,
}

/// The result of all decisions about one [`Subject`](super::history::Subject), such as a user or a private room.
#[derive(Clone, Debug, Default)]
pub struct Decisions {
    /// For each register (a value such as one user's rank), the change that counts.
    pub current: BTreeMap<Register, Decision>,
    /// The facts that set a password for the user and do not count, for example because their author had no right to
    /// decide.
    pub void: Vec<Arc<Fact>>,
    /// Changes that accumulate instead of replacing each other: used or revoked tickets, undone passwords, and
    /// signed-out devices. The list also keeps the full history of passwords, names and roles in private rooms. An
    /// earlier password still signs out devices, an earlier name can still be reserved, and a member's first role shows
    /// when the member joined the room.
    pub additions: Vec<Decision>,
    /// Past conflicts between passwords that different nodes accepted for one user. A later password has ended each
    /// conflict, but devices that signed in with a losing password must still be signed out.
    pub settled_passwords: Vec<SettledPasswords>,
}

/// A past conflict: during a network partition, several nodes accepted different new passwords for one user. `counted`
/// is the password that won, and `replaced_by` is the later fact that replaced all of them. Devices that signed in with
/// a losing password are signed out.
#[derive(Clone, Debug)]
pub struct SettledPasswords {
    pub uid: Uid,
    pub counted: Decision,
    pub replaced_by: Arc<Fact>,
}

/// For each user, the decisions that changed the rank, removed the user from the chat, or let the user in again.
pub(super) type RankHistory = HashMap<Uid, Vec<Decision>>;

impl Decision {
    pub fn change(&self) -> &Change {
        &self.fact.changes[self.index]
    }

    /// Returns whether the stored change equals `change` and has no unknown fields.
    pub(super) fn is_exactly(&self, change: &Change) -> bool {
        self.fact.changes.is_exactly(self.index, change)
    }
}

/// The results of judging all facts. [`Judge::accepts`] judges one more fact by it.
#[derive(Debug)]
pub(super) struct Judge {
    ranks: RankHistory,
    rooms: RoomRules,
    void_tickets: HashSet<TicketId>,
    /// The users to whom a void fact gives a password.
    void_passwords: HashSet<Uid>,
}

impl Judge {
    /// Judges the facts, which must be sorted by [`Fact::position`]. Returns for each whether it counts.
    pub(super) fn of(facts: &[Arc<Fact>]) -> (Judge, Vec<bool>) {
        let mut counts = vec![true; facts.len()];
        let ranks = void_decisions_without_rank(facts, &mut counts);
        let void_tickets = void_results_of_void_tickets(facts, &mut counts);
        void_starts_beside_an_owner(facts, &mut counts);
        void_uninvited_members(facts, &mut counts);
        let mut rooms = RoomRules::new(facts);
        for (fact, counts) in facts.iter().zip(&mut counts) {
            *counts = *counts && rooms.accept(fact, &ranks);
        }
        let void = facts.iter().zip(&counts).filter(|(_, counts)| !**counts);
        let void_passwords = void.filter_map(|(fact, _)| password_of(fact)).cloned();
        let judge = Judge {
            ranks,
            rooms,
            void_tickets,
            void_passwords: void_passwords.collect(),
        };
        (judge, counts)
    }

    /// Judges one more fact. `concurrent` are the facts that it did not know. Returns true if it counts, and leaves all
    /// other verdicts as they are. After false, this judge is of no use: only [`Judge::of`] can tell what counts.
    pub(super) fn accepts(&mut self, fact: &Arc<Fact>, concurrent: &[&Arc<Fact>]) -> bool {
        let reopens_a_case = |change: &Change| match change {
            Change::Access { .. } => true,
            Change::TicketUsed { id, .. } => self.void_tickets.contains(id),
            Change::Password { uid, .. } => self.void_passwords.contains(uid),
            change => makes_owner(change),
        };
        let conflicts = |other: &&Arc<Fact>| may_void(fact, other) || may_void(other, fact);
        if fact.changes.iter().any(reopens_a_case) || concurrent.iter().any(conflicts) {
            return false;
        }
        let authority = authority_of(fact);
        if AUTHORITIES.contains(&authority) && !is_own(fact) {
            if !had_rank(fact, &self.ranks_from_above(fact)) {
                return false;
            }
            record_ranks(fact, &mut self.ranks);
        }
        self.rooms.accept_one_more(fact, concurrent, &self.ranks)
    }

    /// Returns what higher authorities have decided about the rank of the fact's author.
    fn ranks_from_above(&self, fact: &Fact) -> RankHistory {
        let Author::Rank { uid, rank } = &fact.by else {
            return RankHistory::new();
        };
        let all = self.ranks.get(uid).into_iter().flatten();
        let above = all.filter(|decision| authority_of(&decision.fact).is_none_or(|by| by > *rank));
        RankHistory::from([(uid.clone(), above.cloned().collect())])
    }
}

/// Returns whether `fact` may make the concurrent fact `other` void.
fn may_void(fact: &Fact, other: &Fact) -> bool {
    fact.changes.iter().any(|change| match change {
        Change::Rank { uid, .. } | Change::Removed { uid, .. } => author_of(other) == Some(uid),
        Change::Access { .. } => password_of(other).is_some(),
        _ => false,
    })
}

impl Decisions {
    /// Calculates the result of the decisions that count, which must be sorted by [`Fact::position`].
    pub(super) fn new(counted: &[Decision], void: Vec<Arc<Fact>>) -> Decisions {
        let undone = undone_passwords(counted);
        let mut decided = Decisions {
            void,
            ..Decisions::default()
        };
        let mut latest: BTreeMap<Register, Vec<Decision>> = BTreeMap::new();
        for decision in counted {
            let fact = &decision.fact;
            if matches!(
                decision.change(),
                Change::Password { .. } | Change::Name { .. } | Change::RoomRole { .. }
            ) {
                decided.additions.push(decision.clone());
            }
            if is_undone(decision.change(), &undone) {
                continue;
            }
            let Some(register) = register_of(decision.change()) else {
                decided.additions.push(decision.clone());
                continue;
            };
            let candidates = latest.entry(register).or_default();
            let replaced: Vec<Decision> = candidates
                .extract_if(.., |older| fact.knew(&older.fact))
                .collect();
            candidates.push(decision.clone());
            if let Change::Password { uid, .. } = decision.change()
                && replaced.len() > 1
                && let Some(counted) = winner(replaced.iter().collect())
            {
                decided.settled_passwords.push(SettledPasswords {
                    uid: uid.clone(),
                    counted: counted.clone(),
                    replaced_by: Arc::clone(fact),
                });
            }
        }
        let winners = latest.into_iter().filter_map(|(register, candidates)| {
            let winner = winner(candidates.iter().collect())?.clone();
            Some((register, winner))
        });
        decided.current = winners.collect();
        decided
    }
}

/// Voids each fact whose author lacked the necessary rank, or had already lost it on another node, by setting its entry
/// in `counts` to false. Returns the rank changes and user removals that remain valid.
fn void_decisions_without_rank(facts: &[Arc<Fact>], counts: &mut [bool]) -> RankHistory {
    let mut history = RankHistory::new();
    for authority in AUTHORITIES {
        let judged = facts.iter().enumerate();
        let judged = judged.filter(|(_, fact)| authority_of(fact) == authority && !is_own(fact));
        let accepted: Vec<(usize, &Arc<Fact>)> = judged
            .filter(|(at, fact)| {
                counts[*at] = had_rank(fact, &history);
                counts[*at]
            })
            .collect();
        // Authors of equal rank can conflict too: on one node administrator A removes member B, while on another node B
        // is promoted to administrator. B's decisions as an administrator are then void. But if two administrators
        // remove each other, both removals count.
        let mut equals = RankHistory::new();
        for (_, fact) in &accepted {
            record_ranks(fact, &mut equals);
        }
        let is_contested = |loss: &Decision| losses_elsewhere(&loss.fact, &equals).next().is_some();
        for (at, fact) in accepted {
            counts[at] = losses_elsewhere(fact, &equals).all(is_contested);
            if counts[at] {
                record_ranks(fact, &mut history);
            }
        }
    }
    history
}

fn record_ranks(fact: &Arc<Fact>, history: &mut RankHistory) {
    for decision in decisions(fact) {
        if let Change::Rank { uid, .. } | Change::Removed { uid, .. } = decision.change() {
            history.entry(uid.clone()).or_default().push(decision);
        }
    }
}

/// Voids each fact that uses a ticket whose creation is void. For example, a demoted administrator may have created an
/// invitation on a node that had not yet learned of the demotion. A person who used that invitation does not become a
/// member. Returns the void tickets.
fn void_results_of_void_tickets(facts: &[Arc<Fact>], counts: &mut [bool]) -> HashSet<TicketId> {
    let mut void = HashSet::new();
    for (fact, counts) in facts.iter().zip(counts) {
        for change in &fact.changes {
            match change {
                Change::Ticket { id, .. } if !*counts => {
                    void.insert(id.clone());
                }
                Change::TicketUsed { id, .. } if void.contains(id) => *counts = false,
                _ => {}
            }
        }
    }
    void
}

/// Voids the passwords that strangers set, to become members, on a node that had not yet learned that the chat was
/// closed. Checks against every fact that closed the chat, not only the last one. The last one may have been created
/// after such a password arrived, so the password would look like that of an existing member. A start with `--team`
/// voids none, because its node may know nothing of the chat's members.
fn void_uninvited_members(facts: &[Arc<Fact>], counts: &mut [bool]) {
    for at in 0..facts.len() {
        let closing = &facts[at];
        let kept = closing.changes.iter().find_map(|change| match change {
            Change::Access {
                access: Access::Closed,
                kept,
            } => Some(kept),
            _ => None,
        });
        if let Some(kept) = kept
            && counts[at]
            && !is_closing_start(closing)
            && !is_opened_again(facts, counts, closing)
        {
            void_members_apart_from(facts, counts, closing, kept);
        }
    }
}

/// Returns whether the chat was reopened on a node that had already received `closing`, the fact that closed it.
fn is_opened_again(facts: &[Arc<Fact>], counts: &[bool], closing: &Fact) -> bool {
    let opens =
        |change: &Change| matches!(change, Change::Access { access, .. } if access.is_open());
    let mut counted = facts.iter().zip(counts).filter(|(_, counts)| **counts);
    counted.any(|(fact, _)| fact.changes.iter().any(opens) && fact.knew(closing))
}

/// Voids the passwords that users chose on nodes which had not yet received `closing`, the fact that closed the chat.
/// The passwords of earlier members, invited people, and the guests in `kept` stay valid.
fn void_members_apart_from(facts: &[Arc<Fact>], counts: &mut [bool], closing: &Fact, kept: &[Uid]) {
    let mut members: HashSet<&Uid> = kept.iter().collect();
    for (fact, counts) in facts.iter().zip(&*counts) {
        let is_invited = fact
            .changes
            .iter()
            .any(|change| matches!(change, Change::TicketUsed { .. }));
        if *counts && (closing.knew(fact) || is_invited) {
            members.extend(password_of(fact));
        }
    }
    for (fact, counts) in facts.iter().zip(counts) {
        let is_members = |uid| members.contains(uid);
        if fact.is_concurrent_with(closing) && !password_of(fact).is_none_or(is_members) {
            *counts = false;
        }
    }
}

/// Returns the user to whom the fact gives a password.
fn password_of(fact: &Fact) -> Option<&Uid> {
    fact.changes.iter().find_map(|change| match change {
        Change::Password { uid, .. } => Some(uid),
        _ => None,
    })
}

/// Returns the replacements of lost passwords that were later undone from another device. Each entry holds the user and
/// the device that made the replacement. A device is identified by the time at which it signed in.
pub(super) fn undone_passwords(counted: &[Decision]) -> HashSet<(Uid, Ts)> {
    let changes = counted.iter().map(Decision::change);
    let undone = changes.filter_map(|change| match change {
        Change::PasswordUndone { uid, device } => Some((uid.clone(), *device)),
        _ => None,
    });
    undone.collect()
}

/// Returns whether the change sets a password that was later undone, which restores the previous password. Only the
/// replacement of a lost password can be undone, never an ordinary password change.
pub(super) fn is_undone(change: &Change, undone: &HashSet<(Uid, Ts)>) -> bool {
    let replaced = change.replaced_lost_password();
    replaced.is_some_and(|(uid, device)| undone.contains(&(uid.clone(), device)))
}

pub(super) fn decisions(fact: &Arc<Fact>) -> impl Iterator<Item = Decision> {
    (0..fact.changes.len()).map(|index| Decision {
        fact: Arc::clone(fact),
        index,
    })
}

/// Returns the user who made the decision; `None` if an operator made it from a shell on a node's machine.
pub(super) fn author_of(fact: &Fact) -> Option<&Uid> {
    match &fact.by {
        Author::Machine => None,
        Author::Rank { uid, .. } | Author::Self_ { uid } => Some(uid),
    }
}

fn is_own(fact: &Fact) -> bool {
    matches!(fact.by, Author::Self_ { .. })
}

/// Returns the rank that gave the fact's author the right to decide. Returns `None` if no rank was needed: the author
/// is an operator on a node's machine, or a user acting on their own behalf.
fn authority_of(fact: &Fact) -> Option<Rank> {
    match &fact.by {
        Author::Rank { rank, .. } => Some(*rank),
        Author::Machine | Author::Self_ { .. } => None,
    }
}

/// Returns whether the fact's author had the necessary rank. Returns `false` if the author lost the rank concurrently,
/// on a node that had not yet received this fact. If the author gets the rank back later, the fact still does not
/// count.
fn had_rank(fact: &Fact, history: &RankHistory) -> bool {
    let Author::Rank { uid, rank } = &fact.by else {
        return true;
    };
    let Some(of_author) = history.get(uid) else {
        return false;
    };
    let takes_away = |decision: &Decision| takes_away(decision.change(), *rank);
    let known = of_author
        .iter()
        .filter(|decision| fact.knew(&decision.fact));
    let (ranks, removals): (Vec<_>, Vec<_>) =
        known.partition(|decision| matches!(decision.change(), Change::Rank { .. }));
    let had = winner(ranks).is_some_and(|last| !takes_away(last));
    let was_removed = winner(removals).is_some_and(takes_away);
    had && !was_removed && losses_elsewhere(fact, history).next().is_none()
}

/// Returns the decisions that took away the rank of the fact's author and are concurrent with the fact: neither node
/// had yet received the other's decision.
fn losses_elsewhere<'a>(
    fact: &'a Fact,
    history: &'a RankHistory,
) -> impl Iterator<Item = &'a Decision> {
    // A room that an administrator has made private stays private, even if another node took away the administrator's
    // rank at the same time. Otherwise everybody could read what the members have written there since.
    let mut changes = fact.changes.iter();
    let closes_room = changes.any(|change| matches!(change, Change::RoomClosed { .. }));
    let author = match &fact.by {
        Author::Rank { .. } if closes_room => None,
        Author::Rank { uid, rank } if !is_injected(InjectedFault::KeepsLostRanks) => {
            Some((uid, *rank))
        }
        _ => None,
    };
    author.into_iter().flat_map(move |(uid, rank)| {
        let of_author = history.get(uid).into_iter().flatten();
        of_author.filter(move |decision| {
            takes_away(decision.change(), rank) && decision.fact.is_concurrent_with(fact)
        })
    })
}

/// Returns whether the change demotes its user to a rank below `rank`, or removes the user from the chat.
fn takes_away(change: &Change, rank: Rank) -> bool {
    match change {
        Change::Rank { rank: new, .. } => *new < rank,
        Change::Removed { removed, .. } => *removed,
        _ => false,
    }
}

/// Picks the winner among several changes of one value, such as a user's rank. A change replaces all changes that its
/// node had already received. Of the remaining changes the strictest wins, and the smaller `(ts, origin)` breaks a tie.
pub(super) fn winner(decisions: Vec<&Decision>) -> Option<&Decision> {
    let latest = latest(decisions.into_iter()).into_iter();
    if is_injected(InjectedFault::LaterDecisionWins) {
        return latest.max_by_key(|decision| decision.fact.position());
    }
    latest.min_by_key(|decision| (leniency(decision.change()), decision.fact.position()))
}

/// Returns the decisions that no other one knew.
pub(super) fn latest<'a>(decisions: impl Iterator<Item = &'a Decision>) -> Vec<&'a Decision> {
    let all = Vec::from_iter(decisions);
    let is_latest = |decision: &&Decision| !all.iter().any(|other| other.fact.knew(&decision.fact));
    all.iter().copied().filter(is_latest).collect()
}

/// Returns `None` for the kinds that accumulate in [`Decisions::additions`].
pub(super) fn register_of(change: &Change) -> Option<Register> {
    match change {
        Change::Password { uid, .. } => Some(Register::Password(uid.clone())),
        Change::Name { uid, .. } => Some(Register::Name(uid.clone())),
        Change::Rank { uid, .. } => Some(Register::Rank(uid.clone())),
        Change::Removed { uid, .. } => Some(Register::Removed(uid.clone())),
        Change::Access { .. } => Some(Register::Access),
        Change::Ticket { id, .. } => Some(Register::Ticket(id.clone())),
        Change::App { uid, .. } => Some(Register::App(uid.clone())),
        Change::RoomRole { room, uid, .. } => Some(Register::RoomRole(room.clone(), uid.clone())),
        Change::RoomClosed { room } => Some(Register::RoomClosed(room.clone())),
        Change::Muted { uid, room, .. } => Some(Register::Muted(uid.clone(), room.clone())),
        Change::Successor { uid, .. } => Some(Register::Successor(uid.clone())),
        Change::Retention { room, .. } => Some(Register::Retention(room.clone())),
        Change::Forward { name, .. } => Some(Register::Forward(name.key())),
        Change::CalendarLink { uid, .. } => Some(Register::CalendarLink(uid.clone())),
        _ => None,
    }
}

/// Returns a number that is smaller for a stricter change. If several nodes have changed the same value without knowing
/// of each other, the change with the smallest number wins.
fn leniency(change: &Change) -> i64 {
    match change {
        Change::Rank { rank, .. } => *rank as i64,
        Change::RoomRole { role, .. } => *role as i64,
        Change::Removed { removed, .. } => i64::from(!removed),
        Change::Access { access, .. } => i64::from(access.is_open()),
        Change::App { token, .. } => i64::from(token.is_some()),
        Change::Muted { until, .. } => -until.0,
        Change::Forward { to, .. } => i64::from(to.is_some()),
        Change::CalendarLink { salt, .. } => i64::from(salt.is_some()),
        // The longer time wins, because nothing brings deleted messages back.
        Change::Retention { days: 0, .. } => i64::MIN,
        Change::Retention { days, .. } => -i64::from(*days),
        Change::Successor { successor, .. } => i64::from(successor.is_some()),
        // A password that replaced a lost one may come from a stranger who has found the user's device. So an ordinary
        // new password wins.
        Change::Password {
            replaces_lost_on, ..
        } => i64::from(replaces_lost_on.is_some()),
        _ => 0,
    }
}
