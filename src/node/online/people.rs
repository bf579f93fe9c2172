//! Keeps presence and user names under one lock, so that a user claims a name and appears online in one atomic step.

use std::sync::Arc;

use chat_protocol::limits::ROOM_USERS_LISTED;
use chat_protocol::requests::NamedUser;
use chat_protocol::server::{Message, MessageUpdate, UserListUpdate};
use chat_protocol::{RoomKey, RoomName, ServerFrame, Uid, UserName};

use super::names::{Names, Owners};
use super::presence::Presence;

/// Everything that this node knows of users.
#[derive(Debug)]
pub struct People {
    pub presence: Presence,
    pub names: Names,
}

/// How one user sees a room: the room's name, and the authors of its messages.
#[derive(Clone, Debug)]
pub struct RoomView {
    /// The room's name for this user.
    pub label: String,
    /// `(former id, current id)` for each guest account that this user had earlier. Messages from those accounts are
    /// shown as the user's own.
    former: Vec<(Uid, Uid)>,
    owners: Option<Arc<Owners>>,
}

impl RoomView {
    /// Returns the view of a room that is not a direct conversation. All users see the same messages in it, but a
    /// private room can have another name for each of them.
    pub fn named(label: String) -> RoomView {
        RoomView {
            label,
            former: Vec::new(),
            owners: None,
        }
    }

    /// Shows the messages and reactions of claimed people as those of their owners.
    pub(crate) fn with_owners(self, owners: Arc<Owners>) -> RoomView {
        let owners = Some(owners);
        RoomView { owners, ..self }
    }

    pub(crate) fn apply_to_update(&self, update: &mut MessageUpdate) {
        if update.room != self.label {
            self.label.clone_into(&mut update.room);
        }
        if let (Some(owners), Some(reactions)) = (&self.owners, &mut update.reactions) {
            owners.rename_reactors(&update.id, reactions);
        }
    }

    /// Prepares messages from the log for this user: sets the room's name, and makes the user the author of messages
    /// from their own earlier guest accounts.
    pub fn messages(&self, mut messages: Vec<Message>) -> Vec<Message> {
        messages
            .iter_mut()
            .for_each(|message| self.apply_to(message));
        messages
    }

    /// Sets the room's name, as this user sees it, in message updates from the log.
    pub fn updates(&self, mut updates: Vec<MessageUpdate>) -> Vec<MessageUpdate> {
        for update in &mut updates {
            self.apply_to_update(update);
        }
        updates
    }

    /// Sets the room's name, as this user sees it, in a message from the log. If the message is from an earlier guest
    /// account of the user, also makes the user its author.
    pub fn apply_to(&self, message: &mut Message) {
        if message.room != self.label {
            self.label.clone_into(&mut message.room);
        }
        if let Some(owners) = &self.owners {
            owners.apply_to(message);
        }
        let mut former = self.former.iter();
        if let Some((_, user)) = former.find(|(former, _)| *former == message.uid) {
            message.uid = user.clone();
        }
    }
}

impl People {
    /// Returns a user's name. For an offline user, this is the name last used.
    pub fn name(&self, uid: &Uid) -> Option<&UserName> {
        let face = self.presence.face(uid);
        face.map(|face| &face.name)
            .or_else(|| self.names.name_of(uid))
    }

    pub(crate) fn named_user(&self, uid: &Uid) -> NamedUser {
        let name = self.name(uid).map(ToString::to_string);
        NamedUser {
            name: name.unwrap_or_else(|| format!("={uid}")),
            uid: uid.clone(),
        }
    }

    /// Returns the name of a direct conversation as the user `uid` sees it, normally `@<partner's name>`. If the
    /// partner's name is unknown or now belongs to somebody else, returns `@=<partner's id>`, so that replies still
    /// reach the partner.
    pub fn direct_label(&self, room: &RoomKey, uid: &Uid) -> String {
        let Some(other) = self.shown_partner(room, uid) else {
            return room.to_string();
        };
        let theirs =
            |name: &&UserName| self.names.resolve(name, &self.presence).as_ref() == Some(other);
        match self.name(other).filter(theirs) {
            Some(name) => format!("@{name}"),
            None => format!("@={other}"),
        }
    }

    /// Returns `uid`, followed by the ids of this user's former guest accounts. The user can read the direct
    /// conversations of all these accounts.
    pub fn identities(&self, uid: &Uid) -> Vec<Uid> {
        let former = self.names.former_users_of(uid, &self.presence);
        std::iter::once(uid).chain(former).cloned().collect()
    }

    /// Returns the partner of `uid` in a direct conversation, or `None` if `uid` may not read the conversation. A user
    /// may also read the conversations of their own former guest accounts.
    pub fn partner<'a>(&self, room: &'a RoomKey, uid: &Uid) -> Option<&'a Uid> {
        let RoomKey::Direct(one, other) = room else {
            return None;
        };
        let is_former = |user: &Uid| self.names.successor(user, &self.presence) == Some(uid);
        room.other_side(uid)
            .or_else(|| is_former(one).then_some(other))
            .or_else(|| is_former(other).then_some(one))
    }

    /// Like [`People::partner`], but returns the owner of a claimed person, in whose conversation `uid` sees the room.
    pub(crate) fn shown_partner<'a>(&'a self, room: &'a RoomKey, uid: &Uid) -> Option<&'a Uid> {
        Some(self.names.holder(self.partner(room, uid)?))
    }

    /// Returns the name of a direct conversation and the authors of its messages, as `uid` sees them. `uid` must have
    /// the right to read the conversation.
    pub fn direct_view(&self, room: &RoomKey, uid: &Uid) -> RoomView {
        let partner = self.partner(room, uid);
        let former = self.names.former_users_of(uid, &self.presence).into_iter();
        // The partner in this conversation may be one of the user's own former guest accounts. Its messages then keep
        // their author, so that the conversation still shows two people.
        let former = former.filter(|former| partner != Some(*former));
        RoomView {
            label: self.direct_label(room, uid),
            former: former.map(|former| (former.clone(), uid.clone())).collect(),
            owners: Some(self.names.owners()),
        }
    }

    /// Returns the stored conversations that `uid` sees merged into `room`, with `room` itself first. For example, the
    /// conversation with Bob also shows what Bob exchanged with the former guest accounts of `uid`, and what the
    /// imported people exchanged whom the two have claimed.
    pub fn stored_rooms(&self, room: &RoomKey, uid: &Uid) -> Vec<RoomKey> {
        let mut rooms = vec![room.clone()];
        if let RoomKey::Room(name) = room {
            rooms.extend(
                self.names
                    .earlier_rooms(name)
                    .iter()
                    .cloned()
                    .map(RoomKey::Room),
            );
        } else if let Some(partner) = room.other_side(uid) {
            // The conversation with one's own former guest account stays one of two people.
            let own = if partner == uid {
                self.names.with_claimed(uid)
            } else {
                [vec![uid], self.names.former_users_of(uid, &self.presence)].concat()
            };
            for other in self.names.with_claimed(partner) {
                for earlier in own.iter().map(|own| RoomKey::direct(own, other)) {
                    if !rooms.contains(&earlier) {
                        rooms.push(earlier);
                    }
                }
            }
        }
        rooms
    }

    /// For each participant of this direct conversation who is a former guest, returns the account that the person uses
    /// now. That account may read the conversation too, although it is not a participant.
    pub fn successors_in(&self, room: &RoomKey) -> Vec<Uid> {
        let RoomKey::Direct(one, other) = room else {
            return Vec::new();
        };
        let successors = [one, other].map(|uid| self.names.successor(uid, &self.presence));
        let mut found: Vec<Uid> = Vec::new();
        for uid in successors.into_iter().flatten() {
            if room.other_side(uid).is_none() && !found.contains(uid) {
                found.push(uid.clone());
            }
        }
        found
    }

    /// If the other user of this direct conversation is a guest account that its owner no longer uses, returns the
    /// conversation between `uid` and the owner's current account.
    pub fn successor_room(&self, room: &RoomKey, uid: &Uid) -> Option<RoomKey> {
        let successor = self
            .names
            .successor(room.other_side(uid)?, &self.presence)?;
        (successor != uid).then(|| RoomKey::direct(uid, successor))
    }

    /// Returns the most recent name of the partner in a direct conversation, but only if that name now belongs to
    /// somebody else. In that case [`direct_label`](People::direct_label) shows the partner's id.
    pub fn former_name(&self, room: &RoomKey, uid: &Uid) -> Option<String> {
        let other = self.shown_partner(room, uid)?;
        let by_id = self.direct_label(room, uid).starts_with("@=");
        let name = self.name(other).filter(|_| by_id)?;
        Some(name.to_string())
    }

    /// Returns a frame with the users in the room, for clients that have missed join and leave notices. For a large
    /// room it contains only the number of users. `label` is the room's name as these clients see it.
    pub fn present(&self, room: &RoomName, label: String) -> ServerFrame {
        let users = self.presence.users(room, ROOM_USERS_LISTED + 1);
        ServerFrame::UserListUpdate(UserListUpdate {
            room: label,
            total: self.presence.total(room),
            joined: Vec::new(),
            left: Vec::new(),
            users: (users.len() <= ROOM_USERS_LISTED).then_some(users),
            members: None,
        })
    }
}
