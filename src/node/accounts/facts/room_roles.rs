//! Decides which changes to private rooms, such as adding a member, are valid. A node may have accepted an invalid
//! change before it learned that the author had lost the right to make it. A private room's members are chosen by the
//! room's managers, not by the chat's administrators.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet, VecDeque};
use std::sync::Arc;

use chat_protocol::fact::{Author, Change, Fact, RoomRole};
use chat_protocol::{RoomName, Uid};

use super::decide::{Decision, RankHistory, decisions, winner};

/// Maximum role changes that are kept per user and room; older ones are ignored. Otherwise somebody could slow the node
/// down by changing a role again and again.
const ROLE_CHANGES_MAX: usize = 16;

/// Finds the facts whose author had no right to change the private room, usually because the author was no longer one
/// of its managers. A node accepts such a fact if it has not yet learned that the author lost this right.
#[derive(Debug)]
pub(super) struct RoomRules {
    rooms: HashMap<RoomName, RoleHistory>,
    apps: HashSet<Uid>,
}

impl RoomRules {
    /// Prepares to judge these facts, in the order of [`Fact::position`].
    pub(super) fn new(facts: &[Arc<Fact>]) -> RoomRules {
        RoomRules {
            rooms: HashMap::new(),
            apps: facts
                .iter()
                .flat_map(|fact| apps_of(fact))
                .cloned()
                .collect(),
        }
    }

    /// Returns whether the fact counts, and records its roles if so.
    pub(super) fn accept(&mut self, fact: &Arc<Fact>, removals: &RankHistory) -> bool {
        let may = |change| may_change_room(fact, change, &self.rooms, removals, &self.apps);
        if !fact.changes.iter().all(may) {
            return false;
        }
        for (decision, change) in decisions(fact).zip(&fact.changes) {
            if let Change::RoomRole { room, .. } = change {
                self.rooms.entry(room.clone()).or_default().add(decision);
            }
        }
        true
    }

    /// Does the same for a fact that [`RoomRules::new`] did not get. Also returns false if the fact may change another
    /// verdict.
    pub(super) fn accept_one_more(
        &mut self,
        fact: &Arc<Fact>,
        concurrent: &[&Arc<Fact>],
        removals: &RankHistory,
    ) -> bool {
        for app in apps_of(fact) {
            let has_role = |roles: &RoleHistory| roles.of(app).next().is_some();
            if self.apps.insert(app.clone()) && self.rooms.values().any(has_role) {
                return false;
            }
        }
        // The order matters even between concurrent facts, because of `ROLE_CHANGES_MAX`.
        let is_out_of_order = |other: &&Arc<Fact>| {
            other.position() > fact.position()
                && (sets_role_for(fact, other) || sets_role_for(other, fact))
        };
        !concurrent.iter().any(is_out_of_order) && self.accept(fact, removals)
    }
}

fn apps_of(fact: &Fact) -> impl Iterator<Item = &Uid> {
    fact.changes.iter().filter_map(|change| match change {
        Change::App { uid, .. } => Some(uid),
        _ => None,
    })
}

/// Returns whether `fact` sets a role in a room that `other` changes.
fn sets_role_for(fact: &Fact, other: &Fact) -> bool {
    let is_in = |room: &RoomName| {
        let mut changes = other.changes.iter();
        changes.any(|change| managed_room(change) == Some(room))
    };
    let mut changes = fact.changes.iter();
    changes.any(|change| matches!(change, Change::RoomRole { room, .. } if is_in(room)))
}

/// Returns the room if the change is one that a room's managers may make.
fn managed_room(change: &Change) -> Option<&RoomName> {
    match change {
        Change::RoomRole { room, .. }
        | Change::MessageDeleted { room, .. }
        | Change::RoomRenamed { room, .. }
        | Change::RoomArchived { room, .. } => Some(room),
        Change::Retention { room, .. } | Change::Muted { room, .. } => room.as_ref(),
        _ => None,
    }
}

/// Each user's most recent role changes in one private room, the oldest first.
#[derive(Debug, Default)]
pub(super) struct RoleHistory(BTreeMap<Uid, VecDeque<Decision>>);

impl RoleHistory {
    /// Adds a change of somebody's role in the room.
    pub(super) fn add(&mut self, decision: Decision) {
        let Some(uid) = decision.change().uid() else {
            return;
        };
        let changes = self.0.entry(uid.clone()).or_default();
        changes.push_back(decision);
        if changes.len() > ROLE_CHANGES_MAX {
            changes.pop_front();
        }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Decision> {
        self.0.values().flatten()
    }

    /// Returns the changes of this person's role in the room.
    pub(super) fn of(&self, uid: &Uid) -> impl Iterator<Item = &Decision> {
        self.0.get(uid).into_iter().flatten()
    }
}

fn may_change_room(
    fact: &Fact,
    change: &Change,
    rooms: &HashMap<RoomName, RoleHistory>,
    removals: &RankHistory,
    apps: &HashSet<Uid>,
) -> bool {
    // Only facts that users create without using a rank (`Author::Self_`) need the checks below. All other facts come
    // from administrators, who may make open rooms private, or from an operator on a node's machine, who may do
    // everything.
    let Author::Self_ { uid: author } = &fact.by else {
        return true;
    };
    let Some(room) = managed_room(change) else {
        return true;
    };
    let own_role = match change {
        Change::RoomRole { uid, role, .. } if uid == author => Some(*role),
        _ => None,
    };
    let is_known = |role: &&Decision| fact.knew(&role.fact);
    let known_roles = rooms
        .get(room)
        .filter(|roles| roles.iter().any(|role| is_known(&role)));
    let Some(roles) = known_roles else {
        // Nobody has a role in this room yet, so the author may create the room by becoming its first member. The
        // room's name must have the `&` prefix of private rooms, because only an administrator may make an open room
        // private.
        return own_role > Some(RoomRole::None) && room.is_of_private_room();
    };
    if own_role == Some(RoomRole::None) {
        return true;
    }
    // The author may have been removed from the chat on another node at the same time. The author's changes are then
    // void, except for removing a member from the room: voiding that would let the member back in.
    let takes_out = matches!(
        change,
        Change::RoomRole {
            role: RoomRole::None,
            ..
        }
    );
    let is_removed_elsewhere = removals.get(author).into_iter().flatten().any(|removal| {
        removal.fact.is_concurrent_with(fact)
            && matches!(removal.change(), Change::Removed { removed: true, .. })
    });
    let is_away = |uid: &Uid| {
        let removals = removals.get(uid).into_iter().flatten();
        let known = removals.filter(|removal| fact.knew(&removal.fact));
        apps.contains(uid) || is_removed(known.collect())
    };
    if is_removed_elsewhere && !takes_out {
        return false;
    }
    // Nearly always, the author's own role decides whether the change counts. The roles of all others matter only if no
    // manager is left, because then the member who has been in the room for the longest time becomes the manager.
    match current_role(roles.of(author).filter(is_known).collect()) {
        RoomRole::None => false,
        RoomRole::Manager if !is_away(author) => true,
        RoomRole::Member | RoomRole::Manager => {
            managers(roles.iter().filter(is_known), is_away).contains(author)
        }
    }
}

/// Returns a user's current role in a room. `roles` are all of this user's role changes in the room.
fn current_role(roles: Vec<&Decision>) -> RoomRole {
    match winner(roles).map(Decision::change) {
        Some(Change::RoomRole { role, .. }) => *role,
        _ => RoomRole::None,
    }
}

fn is_removed(decisions: Vec<&Decision>) -> bool {
    let removals = decisions.into_iter();
    let removals = removals.filter(|d| matches!(d.change(), Change::Removed { .. }));
    let last = winner(removals.collect());
    last.is_some_and(|last| matches!(last.change(), Change::Removed { removed: true, .. }))
}

/// Returns the managers of a room. `roles` are the room's role changes, with each user's changes ordered oldest first.
/// If no manager is left, the member who has been in the room for the longest time becomes the manager. A user for whom
/// `is_away` returns true cannot be a manager.
pub(super) fn managers<'a>(
    roles: impl IntoIterator<Item = &'a Decision>,
    is_away: impl Fn(&Uid) -> bool,
) -> BTreeSet<Uid> {
    let mut by_user: BTreeMap<&Uid, Vec<&Decision>> = BTreeMap::new();
    for role in roles {
        if let Change::RoomRole { uid, .. } = role.change() {
            by_user.entry(uid).or_default().push(role);
        }
    }
    let mut members = Vec::new();
    let mut managers = BTreeSet::new();
    for (uid, roles) in by_user {
        let since = member_since(&roles);
        let role = current_role(roles);
        if role > RoomRole::None && !is_away(uid) {
            members.push((since, uid));
            if role == RoomRole::Manager {
                managers.insert(uid.clone());
            }
        }
    }
    if managers.is_empty() {
        managers.extend(members.into_iter().min().map(|(_, uid)| uid.clone()));
    }
    managers
}

/// Returns when a user's current membership of a room began. `roles` are the user's role changes, the oldest first.
pub(super) fn member_since(roles: &[&Decision]) -> chat_protocol::Ts {
    let mut since = None;
    for role in roles {
        match role.change() {
            Change::RoomRole {
                role: RoomRole::None,
                ..
            } => since = None,
            _ => since = since.or(Some(role.fact.ts)),
        }
    }
    since.unwrap_or_default()
}
