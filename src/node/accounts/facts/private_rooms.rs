//! The private rooms, their members, and the labels (names) under which the members see them. All of this is calculated
//! from facts ([`chat_protocol::fact`]).

use std::collections::{BTreeMap, BTreeSet, HashMap};

use chat_protocol::fact::{Change, Fact, RoomRole};
use chat_protocol::{RoomName, Ts, Uid};

use super::decide::Decisions;
use super::history::{History, Subject};
use super::room_roles::{self, RoleHistory};

/// All private rooms. A room that is not listed here is open to everybody in the chat.
#[derive(Debug, Default, PartialEq)]
pub struct PrivateRooms {
    rooms: HashMap<RoomName, PrivateRoom>,
    labels: HashMap<Uid, Labels>,
}

/// The labels of one user. They stay after the user has left the room, and after a rename. Otherwise a label could be
/// reused for another room, and the user's old drafts and scripts would write to the wrong room.
#[derive(Debug, Default, PartialEq)]
struct Labels {
    /// The room to which each label leads.
    rooms: BTreeMap<RoomName, RoomName>,
    /// The label that each room has now.
    current: BTreeMap<RoomName, RoomName>,
}

/// A role or a rename, by which a room wants a label among the rooms of one user.
struct Claim<'a> {
    fact: &'a Fact,
    room: &'a RoomName,
    label: RoomName,
}

#[derive(Debug, Default, PartialEq)]
pub struct PrivateRoom {
    members: BTreeMap<Uid, PrivateRoomMember>,
    /// The label that the room's creator or its last rename chose. New members get it too, unless they already have another room with this
    /// label.
    name: Option<RoomName>,
}

/// A member of a private room.
#[derive(Clone, Debug, PartialEq)]
pub struct PrivateRoomMember {
    pub is_manager: bool,
    pub since: Ts,
    /// False for a manager who only is one because the room has no other.
    pub(crate) has_manager_role: bool,
    labels: Vec<RoomName>,
}

impl PrivateRooms {
    /// Assigns a user's labels from all decisions about the user's roles. Returns the rooms whose label has changed.
    pub(super) fn update_labels(
        &mut self,
        uid: &Uid,
        decisions: &Decisions,
        history: &History,
    ) -> Vec<RoomName> {
        let labels = assign_labels(decisions, history);
        let before = self.labels.remove(uid).unwrap_or_default();
        let changed = [(&labels, &before), (&before, &labels)].map(|(one, other)| {
            let all = one.rooms.iter();
            let changed = all.filter(|(label, room)| other.rooms.get(*label) != Some(*room));
            changed.map(|(_, room)| room.clone()).collect::<Vec<_>>()
        });
        self.labels.insert(uid.clone(), labels);
        changed.concat()
    }

    /// Calculates a room from all decisions about it. A room that an administrator has made private stays private even
    /// if it has no members.
    pub(super) fn update_room(
        &mut self,
        name: &RoomName,
        decisions: &Decisions,
        history: &History,
        is_away: impl Fn(&Uid) -> bool,
    ) {
        let mut roles = RoleHistory::default();
        for decision in &decisions.additions {
            roles.add(decision.clone());
        }
        let managers = room_roles::managers(roles.iter(), &is_away);
        let mut room = PrivateRoom::default();
        for decision in decisions.current.values() {
            if let Change::RoomRole { uid, role, .. } = decision.change()
                && *role > RoomRole::None
                && self.label_of(name, uid).is_some()
            {
                let member = PrivateRoomMember {
                    // The people of a conversation are equals, and nobody adds to them.
                    is_manager: managers.contains(uid) && !name.is_of_conversation(),
                    since: room_roles::member_since(&roles.of(uid).collect::<Vec<_>>()),
                    has_manager_role: *role == RoomRole::Manager,
                    labels: self.labels_of(name, uid),
                };
                room.members.insert(uid.clone(), member);
            }
        }
        let first = roles.iter().min_by_key(|role| role.fact.position());
        room.name = first.and_then(|first| match first.change() {
            Change::RoomRole { label, .. } => Some(label.clone()),
            _ => None,
        });
        room.name = renames(history, name)
            .pop()
            .map(|last| last.label)
            .or(room.name);
        self.rooms.insert(name.clone(), room);
    }

    /// Returns the room if it is private.
    pub fn get(&self, room: &RoomName) -> Option<&PrivateRoom> {
        self.rooms.get(room)
    }

    /// Returns whether only members may see the room. Most private rooms are recognized by the `&` prefix of their
    /// names, even before the facts about their members have reached this node.
    pub fn is_private(&self, room: &RoomName) -> bool {
        room.is_of_private_room() || self.rooms.contains_key(room)
    }

    /// Returns whether the user may see the room: everybody sees an open room, and members see a private one.
    pub(super) fn may_see(&self, room: &RoomName, uid: &Uid) -> bool {
        match self.get(room) {
            Some(private) => private.members.contains_key(uid),
            None => !room.is_of_private_room(),
        }
    }

    /// Returns the private room that has this label. Returns `None` if the user is not in the room.
    pub fn find(&self, label: &RoomName, uid: &Uid) -> Option<&RoomName> {
        let room = self.labels.get(uid)?.rooms.get(label)?;
        self.may_see(room, uid).then_some(room)
    }

    /// Returns the label of a private room, which is the name under which the user sees it, or saw it before leaving.
    pub fn label_of(&self, room: &RoomName, uid: &Uid) -> Option<&RoomName> {
        self.labels.get(uid)?.current.get(room)
    }

    /// Returns each label that leads the user to the room.
    pub(super) fn labels_of(&self, room: &RoomName, uid: &Uid) -> Vec<RoomName> {
        let all = self
            .labels
            .get(uid)
            .into_iter()
            .flat_map(|labels| &labels.rooms);
        let own = all.filter(|(_, named)| *named == room);
        own.map(|(label, _)| label.clone()).collect()
    }

    /// Returns the private rooms that have this name now.
    pub(crate) fn named<'a>(&'a self, name: &'a RoomName) -> impl Iterator<Item = &'a RoomName> {
        let all = self.rooms.iter();
        let named = all
            .filter(move |(room, label)| label.name() == Some(name) && !room.is_of_conversation());
        named.map(|(room, _)| room)
    }

    /// Returns the private rooms that the user is or was in.
    pub fn rooms_of(&self, uid: &Uid) -> impl Iterator<Item = &RoomName> {
        self.labels
            .get(uid)
            .into_iter()
            .flat_map(|labels| labels.current.keys())
    }

    /// Returns the label under which a new member will see a private room. This is `wanted`, with a suffix such as `-2`
    /// if the user already has another room with that label.
    pub fn free_label(&self, wanted: &RoomName, uid: &Uid) -> RoomName {
        let known = self.labels.get(uid);
        let is_free = |label: &RoomName| known.is_none_or(|known| !known.rooms.contains_key(label));
        let numbered = (2..).map(|number| wanted.numbered(number));
        let mut labels = std::iter::once(wanted.clone()).chain(numbered);
        labels.find(is_free).unwrap_or_else(|| wanted.clone())
    }
}

impl PrivateRoom {
    pub fn member(&self, uid: &Uid) -> Option<&PrivateRoomMember> {
        self.members.get(uid)
    }

    pub fn members(&self) -> impl Iterator<Item = (&Uid, &PrivateRoomMember)> {
        self.members.iter()
    }

    pub fn is_manager(&self, uid: &Uid) -> bool {
        self.member(uid).is_some_and(|member| member.is_manager)
    }

    /// Returns the label that the room's creator or its last rename chose.
    pub fn name(&self) -> Option<&RoomName> {
        self.name.as_ref()
    }

    /// Returns the names under which the members see the room. Usually there is only one. But a member who already had
    /// another room with this name sees this room under a numbered name, such as `plans-2`. Former names are among them.
    pub fn labels(&self) -> BTreeSet<&RoomName> {
        self.members
            .values()
            .flat_map(|member| &member.labels)
            .collect()
    }
}

/// Returns the labels of one user. During a network partition, two nodes can give the same label to two rooms of one
/// user. Both rooms then get new labels, so that no message goes to the wrong room.
fn assign_labels(decisions: &Decisions, history: &History) -> Labels {
    let (claims, renamed) = claims(decisions, history);
    let mut wanted: BTreeMap<&RoomName, Vec<&RoomName>> = BTreeMap::new();
    for Claim { room, label, .. } in &claims {
        let rooms = wanted.entry(label).or_default();
        if !rooms.contains(room) {
            rooms.push(room);
        }
    }
    let mut labels = Labels::default();
    for (label, rooms) in &wanted {
        for room in rooms {
            let is_free =
                |free: &RoomName| !labels.rooms.contains_key(free) && !wanted.contains_key(free);
            let given = match rooms.len() {
                1 => Some((*label).clone()),
                _ => (2..).map(|number| label.numbered(number)).find(is_free),
            };
            let Some(given) = given else { continue };
            labels.rooms.insert(given.clone(), (*room).clone());
            let is_current = match renamed.get(room) {
                Some(last) => last == *label,
                None => labels.current.get(*room).is_none_or(|known| given < *known),
            };
            if is_current {
                labels.current.insert((*room).clone(), given);
            }
        }
    }
    labels
}

/// Returns the claims of one user's roles and of the renames that concern the user, and the last new label of each renamed
/// room. If the user already had another room with a new name, the renamed room wants a numbered one.
fn claims<'a>(
    decisions: &'a Decisions,
    history: &'a History,
) -> (Vec<Claim<'a>>, BTreeMap<&'a RoomName, RoomName>) {
    let mut claims = Vec::new();
    let mut later = Vec::new();
    let mut rooms = BTreeSet::new();
    for decision in &decisions.additions {
        let Change::RoomRole { room, label, .. } = decision.change() else {
            continue;
        };
        let fact = &*decision.fact;
        let label = label.clone();
        claims.push(Claim { fact, room, label });
        if rooms.insert(room) {
            later.extend(renames_while_member(decisions, history, room, fact));
        }
    }
    later.sort_by(|one, other| one.fact.position().cmp(&other.fact.position()));
    let mut renamed = BTreeMap::new();
    for mut rename in later {
        let is_free = |label: &RoomName| {
            let mut others = claims.iter().filter(|other| other.room != rename.room);
            !others.any(|other| other.label == *label && rename.fact.knew(other.fact))
        };
        let numbered = (2..).map(|number| rename.label.numbered(number));
        let free = std::iter::once(rename.label.clone())
            .chain(numbered)
            .find(is_free);
        rename.label = free.unwrap_or(rename.label);
        renamed.insert(rename.room, rename.label.clone());
        claims.push(rename);
    }
    (claims, renamed)
}

/// Returns the renames after `first`, the user's first role in the room. Those after the user has left would tell the name.
fn renames_while_member<'a>(
    decisions: &Decisions,
    history: &'a History,
    room: &'a RoomName,
    first: &Fact,
) -> Vec<Claim<'a>> {
    let mut all = renames(history, room);
    let mut roles = decisions.current.values().filter(|_| !all.is_empty());
    let left = roles.find(|decision| matches!(decision.change(), Change::RoomRole { room: of, role: RoomRole::None, .. } if of == room));
    all.retain(|rename| left.is_none_or(|left| !rename.fact.knew(&left.fact)));
    // If the role has the present name already, a concurrent rename that has lost must not replace it.
    let has_present_name = all.last().is_none_or(|last| first.knew(last.fact));
    all.retain(|rename| !has_present_name && !first.knew(rename.fact));
    all
}

/// Returns the renames of a private room, the oldest first.
fn renames<'a>(history: &'a History, room: &'a RoomName) -> Vec<Claim<'a>> {
    let all = history.counted(&Subject::PrivateNames(room.clone())).iter();
    let claims = all.filter_map(|decision| match decision.change() {
        Change::RoomRenamed { name, .. } => Some(Claim {
            fact: &decision.fact,
            room,
            label: name.clone(),
        }),
        _ => None,
    });
    claims.collect()
}
