//! The private rooms, their members, and the labels (names) under which the members see them. All of this is calculated
//! from facts ([`chat_protocol::fact`]).

use std::collections::{BTreeMap, BTreeSet, HashMap};

use chat_protocol::fact::{Change, RoomRole};
use chat_protocol::{RoomName, RoomNameExt, Ts, Uid};

use super::decide::Decisions;
use super::room_roles::{self, RoleHistory};

/// All private rooms. A room that is not listed here is open to everybody in the chat.
#[derive(Debug, Default, PartialEq)]
pub struct PrivateRooms {
    rooms: HashMap<RoomName, PrivateRoom>,
    /// For each user, a map from label to private room. Labels stay in the map after the user has left the room.
    /// Otherwise a label could be reused for another room, and the user's old drafts and scripts would write to the
    /// wrong room.
    labels: HashMap<Uid, BTreeMap<RoomName, RoomName>>,
}

#[derive(Debug, Default, PartialEq)]
pub struct PrivateRoom {
    members: BTreeMap<Uid, PrivateRoomMember>,
    /// The label that the room's creator chose. New members get it too, unless they already have another room with this
    /// label.
    name: Option<RoomName>,
}

/// A member of a private room.
#[derive(Clone, Debug, PartialEq)]
pub struct PrivateRoomMember {
    pub is_manager: bool,
    pub since: Ts,
    label: RoomName,
}

impl PrivateRooms {
    /// Assigns a user's labels from all decisions about the user's roles. Returns the rooms whose label has changed.
    pub(super) fn update_labels(&mut self, uid: &Uid, decisions: &Decisions) -> Vec<RoomName> {
        let labels = assign_labels(decisions);
        let before = self.labels.remove(uid).unwrap_or_default();
        let changed = [(&labels, &before), (&before, &labels)].map(|(one, other)| {
            let changed = one
                .iter()
                .filter(|(label, room)| other.get(*label) != Some(*room));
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
                && let Some(label) = self.label_of(name, uid)
            {
                let member = PrivateRoomMember {
                    // The people of a conversation are equals, and nobody adds to them.
                    is_manager: managers.contains(uid) && !name.is_of_conversation(),
                    since: room_roles::member_since(&roles.of(uid).collect::<Vec<_>>()),
                    label: label.clone(),
                };
                room.members.insert(uid.clone(), member);
            }
        }
        let first = roles.iter().min_by_key(|role| role.fact.position());
        room.name = first.and_then(|first| match first.change() {
            Change::RoomRole { label, .. } => Some(label.clone()),
            _ => None,
        });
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
        let room = self.labels.get(uid)?.get(label)?;
        self.may_see(room, uid).then_some(room)
    }

    /// Returns the label of a private room, which is the name under which the user sees it, or saw it before leaving.
    pub fn label_of(&self, room: &RoomName, uid: &Uid) -> Option<&RoomName> {
        let labels = self.labels.get(uid)?.iter();
        labels
            .filter(|(_, named)| *named == room)
            .map(|(label, _)| label)
            .next()
    }

    /// Returns the private rooms that the user is or was in.
    pub fn rooms_of(&self, uid: &Uid) -> impl Iterator<Item = &RoomName> {
        self.labels.get(uid).into_iter().flat_map(BTreeMap::values)
    }

    /// Returns the label under which a new member will see a private room. This is `wanted`, with a suffix such as `-2`
    /// if the user already has another room with that label.
    pub fn free_label(&self, wanted: &RoomName, uid: &Uid) -> RoomName {
        let known = self.labels.get(uid);
        let is_free = |label: &RoomName| known.is_none_or(|known| !known.contains_key(label));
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

    /// Returns the label that the room's creator chose.
    pub fn name(&self) -> Option<&RoomName> {
        self.name.as_ref()
    }

    /// Returns the names under which the members see the room. Usually there is only one. But a member who already had
    /// another room with this name sees this room under a numbered name, such as `plans-2`.
    pub fn labels(&self) -> BTreeSet<&RoomName> {
        self.members.values().map(|member| &member.label).collect()
    }
}

/// Returns one user's private rooms by label. During a network partition, two nodes can give the same label to two
/// rooms of one user. Both rooms then get new labels, so that no message goes to the wrong room.
fn assign_labels(decisions: &Decisions) -> BTreeMap<RoomName, RoomName> {
    let mut labels: BTreeMap<&RoomName, Vec<&RoomName>> = BTreeMap::new();
    for decision in &decisions.additions {
        if let Change::RoomRole { room, label, .. } = decision.change() {
            let rooms = labels.entry(label).or_default();
            if !rooms.contains(&room) {
                rooms.push(room);
            }
        }
    }
    let mut assigned = BTreeMap::new();
    for (label, rooms) in &labels {
        if let [room] = &rooms[..] {
            assigned.insert((*label).clone(), (*room).clone());
        }
    }
    for (label, rooms) in labels.iter().filter(|(_, rooms)| rooms.len() > 1) {
        for room in rooms {
            let mut numbered = (2..).map(|number| label.numbered(number));
            let free =
                numbered.find(|free| !assigned.contains_key(free) && !labels.contains_key(free));
            assigned.extend(free.map(|free| (free, (*room).clone())));
        }
    }
    assigned
}
