//! Decides who may see which room, and under which name. All code that shows something about a room to a user must ask
//! this module first.
//!
//! An open room has the same name for everybody. A private room has a label for each member, the name under which this
//! member sees it; for anybody else, the room does not exist. A direct conversation appears to each of its two users
//! under the other user's name. The former names of a room still lead to it, and a session keeps the name by which it
//! has joined.
//!
//! For an external member, only the rooms to which they were added exist, and only the people in those. For an app, only
//! its own rooms exist.

mod open_members;

use chat_protocol::requests::ExtensionBody;
use chat_protocol::server::MemberInfo;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, RoomNameExt, RoomRef, Uid};

use super::Shared;
use crate::accounts::ALARMS_APP;
use crate::accounts::facts::{Accounts, PrivateRoomMember};
use crate::online::people::{People, RoomView};
use crate::rooms::ChannelKey;

impl Shared {
    pub fn may_see(&self, room: &RoomKey, uid: &Uid) -> bool {
        match room {
            RoomKey::Room(name) => self.accounts.look(|accounts| accounts.may_see(name, uid)),
            RoomKey::Direct(..) => {
                let people = self.people();
                let partner = people.partner(room, uid);
                partner.is_some_and(|partner| self.may_read_conversation(&people, uid, partner))
            }
        }
    }

    pub(crate) fn is_external(&self, uid: &Uid) -> bool {
        self.accounts.look(|accounts| accounts.is_external(uid))
    }

    /// Returns whether `other` exists for the user.
    pub(crate) fn may_know(&self, uid: &Uid, other: &Uid) -> bool {
        let is_restricted = self
            .accounts
            .look(|it| it.is_external(it.maker_or_self(uid)));
        !is_restricted || self.may_know_with(&self.people(), uid, other)
    }

    /// An external member keeps a direct conversation when the other person leaves their rooms, but cannot add to it.
    fn may_read_conversation(&self, people: &People, uid: &Uid, partner: &Uid) -> bool {
        self.may_know_with(people, uid, partner) || self.shared_rooms.has_talked(uid, partner)
    }

    fn may_know_with(&self, people: &People, uid: &Uid, other: &Uid) -> bool {
        self.accounts.look(|accounts| {
            let uid = accounts.maker_or_self(uid);
            if !accounts.is_external(uid) {
                return true;
            }
            let other = people
                .names
                .successor(other, &people.presence)
                .unwrap_or(other);
            if accounts.is_app(other) || *other == *ALARMS_APP {
                return *other == *ALARMS_APP || accounts.apps_seen_by(uid).contains(other);
            }
            let is_in = |room: &RoomName| {
                accounts.rooms.is_private(room)
                    || accounts.is_external(other)
                    || self.shared_rooms.has_member(room, other)
                    || people.presence.rooms_of(other).any(|open| open == room)
            };
            let mut rooms = accounts.rooms_of_external(uid);
            other == uid || rooms.any(|room| accounts.may_see(room, other) && is_in(room))
        })
    }

    /// Takes the people and rooms that do not exist for an external member out of a frame that is the same for all others.
    pub(crate) fn restrict(&self, body: &mut ExtensionBody, uid: &Uid) {
        match body {
            _ if !self
                .accounts
                .look(|it| it.is_external(it.maker_or_self(uid))) => {}
            ExtensionBody::Directory { people, .. } => {
                people.retain(|it| self.may_know(uid, &it.uid))
            }
            ExtensionBody::Groups { groups, .. } => groups.retain_mut(|group| {
                group.members.retain(|it| self.may_know(uid, &it.uid));
                !group.members.is_empty()
            }),
            ExtensionBody::UrgentMessages { messages } => {
                for message in messages {
                    message.people.retain(|it| self.may_know(uid, &it.uid));
                }
            }
            ExtensionBody::Team(team) => team.rooms.clear(),
            _ => {}
        }
    }

    /// Returns the name in the log of the open room to which `name` leads.
    pub(crate) fn log_name(&self, name: &RoomName) -> RoomName {
        self.accounts
            .look(|it| it.room_names.log_name(name).clone())
    }

    /// Returns the present name of an open room.
    pub(crate) fn open_name(&self, room: &RoomName) -> RoomName {
        self.accounts.look(|it| it.room_names.name_of(room).clone())
    }

    pub(crate) fn is_archived(&self, room: &RoomName) -> bool {
        self.accounts.look(|it| it.room_names.is_archived(room))
    }

    /// Returns whether the room only holds messages of a conversation, which stands for it in all lists.
    pub(crate) fn is_shown_elsewhere(&self, room: &RoomName) -> bool {
        self.accounts
            .look(|it| it.imported.is_shown_elsewhere(room))
    }

    pub fn is_private(&self, room: &RoomName) -> bool {
        self.accounts
            .look(|accounts| accounts.rooms.is_private(room))
    }

    /// Counts the open rooms for the node's figures, which cannot wait for the store. The number must not tell
    /// administrators that a private room exists. Keeps the last count if the store fails.
    pub(crate) async fn count_open_rooms(&self) {
        let Ok(mut rooms) = self.store.read(|reader| reader.room_names()).await else {
            return;
        };
        rooms.retain(|room| !self.is_private(room));
        let count = i64::try_from(rooms.len()).unwrap_or(i64::MAX);
        self.metrics.open_rooms.set(count);
    }

    /// Resolves `room`, the name in a user's request, to the key under which the log stores the room.
    ///
    /// # Errors
    /// `no_such_user`, if the other user of a direct conversation is unknown. `no_such_room`, if the user is not a
    /// member of the private room. The answer does not show whether the private room exists.
    pub fn find_room(&self, room: &RoomRef, uid: &Uid) -> Result<RoomKey, Refusal> {
        let partner = match room {
            RoomRef::Room(name) => {
                let key = RoomKey::Room(self.log_name(name));
                return match self.may_see(&key, uid) {
                    true => Ok(key),
                    false => Err(no_such_room(&format!("there is no room {name}"))),
                };
            }
            RoomRef::Private(label) => {
                let found = self.accounts.look(|accounts| {
                    let found = accounts.find_private_room(label, uid)?;
                    accounts.may_see(found, uid).then(|| found.clone())
                });
                let message = format!("you are not in a private room {room}");
                return found
                    .map(RoomKey::Room)
                    .ok_or_else(|| no_such_room(&message));
            }
            RoomRef::Direct(name) => {
                let people = self.people();
                people.names.resolve(name, &people.presence)
            }
            RoomRef::DirectUid(other) => self.people().name(other).map(|_| other.clone()),
        };
        let partner = partner.map(|it| self.people().names.holder(&it).clone());
        let partner =
            partner.filter(|partner| self.may_read_conversation(&self.people(), uid, partner));
        let partner = partner.ok_or_else(|| {
            let name = room.to_string();
            let name = name.trim_start_matches(['@', '=']);
            let message = format!("there is no user {name}; /who lists the users of a room");
            Refusal::new(ErrorCode::NoSuchUser, message)
        })?;
        Ok(RoomKey::direct(uid, &partner))
    }

    /// Returns the name under which a client of the user can request the room; `None` if the user may not see the room.
    pub fn room_ref(&self, room: &RoomName, uid: &Uid) -> Option<RoomRef> {
        Some(match self.visible_channel(room, uid)? {
            // A room that was created private is requested by its label. A room that was made private later is still
            // requested by its open name.
            ChannelKey::Private(private) if room.is_of_private_room() => {
                RoomRef::Private(private.label.clone())
            }
            _ => RoomRef::Room(self.open_name(room)),
        })
    }

    /// Returns the members of a private room, including offline ones; `None` for an open room.
    pub fn members_of(&self, room: &RoomKey) -> Option<Vec<MemberInfo>> {
        let RoomKey::Room(name) = room else {
            return None;
        };
        let people = self.people();
        self.accounts.look(|accounts| {
            let members = accounts.rooms.get(name)?.members();
            let members = members.filter(|(uid, _)| !accounts.is_removed(uid));
            let info = |(uid, member): (&Uid, &PrivateRoomMember)| MemberInfo {
                name: people
                    .name(uid)
                    .map(ToString::to_string)
                    .unwrap_or_default(),
                uid: uid.clone(),
                manager: member.is_manager,
            };
            Some(members.map(info).collect())
        })
    }

    /// Like [`Shared::members_of`], with the bots that read the room.
    pub(crate) fn readers_of(&self, room: &RoomKey) -> Option<Vec<MemberInfo>> {
        let mut readers = self.members_of(room)?;
        let mut bots = self.accounts.look(|it| {
            let apps = it.apps().map(|(uid, _)| uid);
            Vec::from_iter(apps.filter(|uid| it.is_bot(uid)).cloned())
        });
        bots.retain(|bot| self.may_see(room, bot) && readers.iter().all(|it| it.uid != *bot));
        bots.sort();
        readers.extend(bots.into_iter().map(|uid| MemberInfo {
            name: self.named_user(&uid).name,
            uid,
            manager: false,
        }));
        Some(readers)
    }

    /// Checks that the user may change something in a room that they see.
    ///
    /// # Errors
    /// `forbidden`, if the room is archived or the user is muted.
    pub(crate) fn check_may_write(&self, uid: &Uid, room: &RoomKey) -> Result<(), Refusal> {
        match room {
            RoomKey::Room(name) if self.is_archived(name) => {
                let label = self.room_label(room, uid);
                let message = format!(
                    "{label} is archived: it can be read, but nobody can write there until it is unarchived"
                );
                Err(Refusal::new(ErrorCode::Forbidden, message))
            }
            RoomKey::Room(name) if name.is_of_conversation() => {
                self.check_may_talk(&self.private_members(name))?;
                self.check_not_muted(uid, Some(name))
            }
            RoomKey::Room(name) => self.check_not_muted(uid, Some(name)),
            RoomKey::Direct(..)
                if room
                    .other_side(uid)
                    .is_some_and(|other| !self.may_know(uid, other)) =>
            {
                let message = "you no longer share a room with this person: you can read the conversation and delete your \
                    messages, but not write";
                Err(Refusal::new(ErrorCode::Forbidden, message))
            }
            RoomKey::Direct(..) => self.check_not_muted(uid, None),
        }
    }

    /// Checks that the external members among the people of a conversation share rooms with all the others.
    pub(crate) fn check_may_talk(&self, people: &[Uid]) -> Result<(), Refusal> {
        let present = self
            .accounts
            .look(|it| Vec::from_iter(people.iter().filter(|uid| !it.is_removed(uid))));
        let Some(uid) = present
            .iter()
            .find(|uid| !present.iter().all(|other| self.may_know(uid, other)))
        else {
            return Ok(());
        };
        let name = self.named_user(uid).name;
        let message =
            format!("{name} is an external member, and shares no room with some of these people");
        Err(Refusal::new(ErrorCode::Forbidden, message))
    }

    /// Checks that the user is not muted, either in this room or in the whole chat.
    ///
    /// # Errors
    /// `forbidden`, with the remaining duration of the mute.
    pub fn check_not_muted(&self, uid: &Uid, room: Option<&RoomName>) -> Result<(), Refusal> {
        let now = self.now();
        let until = self
            .accounts
            .look(|accounts| accounts.muted_until(uid, room, now));
        let Some(until) = until else {
            return Ok(());
        };
        let left_ms = (until.0 - now.0) / 1000;
        let minutes = left_ms / 60_000 + 1;
        let message =
            format!("you are silenced for {minutes} more minutes: you can read, but not write");
        Err(Refusal {
            retry_after_ms: u64::try_from(left_ms).ok(),
            ..Refusal::new(ErrorCode::Forbidden, message)
        })
    }

    /// Returns the room's name as the user sees it.
    pub fn room_label(&self, room: &RoomKey, uid: &Uid) -> String {
        match room {
            RoomKey::Room(name) => self.channel_of(name, uid).room_label().unwrap_or_default(),
            RoomKey::Direct(..) => self.people().direct_label(room, uid),
        }
    }

    /// Returns the room's name as the user sees it. Use this if you already hold the lock on [`People`], because
    /// [`Shared::room_label`] would deadlock.
    pub fn room_label_with(&self, people: &People, room: &RoomKey, uid: &Uid) -> String {
        match room {
            RoomKey::Room(name) => self.channel_of(name, uid).room_label().unwrap_or_default(),
            RoomKey::Direct(..) => people.direct_label(room, uid),
        }
    }

    /// Returns the key of the channel from which this user's sessions read the room under its present name. A room has a
    /// separate channel for each name under which its readers see it.
    pub fn channel_of(&self, room: &RoomName, uid: &Uid) -> ChannelKey {
        self.accounts
            .look(|accounts| match accounts.rooms.is_private(room) {
                true => {
                    let room = accounts.imported.shown_room(room);
                    let label = accounts.private_label(room, uid).unwrap_or(room);
                    ChannelKey::private(room.clone(), label.clone())
                }
                false => ChannelKey::open(room, accounts.room_names.name_of(room)),
            })
    }

    /// Returns the channel for a session that calls the room `asked`, which may be a former name.
    pub(crate) fn channel_named(&self, room: &RoomName, asked: &RoomRef, uid: &Uid) -> ChannelKey {
        match (asked, self.is_private(room)) {
            (RoomRef::Room(name), false) => ChannelKey::open(room, name),
            (RoomRef::Private(label), true) => ChannelKey::private(room.clone(), label.clone()),
            _ => self.channel_of(room, uid),
        }
    }

    /// Returns a channel for each name that leads the user to the room.
    pub(crate) fn channels_for(&self, room: &RoomName, uid: &Uid) -> Vec<ChannelKey> {
        self.accounts
            .look(|accounts| match accounts.rooms.is_private(room) {
                true if accounts.imported.is_shown_elsewhere(room) => Vec::new(),
                true => {
                    let labels = accounts.private_labels(room, uid).into_iter();
                    labels
                        .map(|label| ChannelKey::private(room.clone(), label))
                        .collect()
                }
                false => open_channels(accounts, room),
            })
    }

    /// Returns whether the user may see the channel's room, and its name still leads there.
    pub(crate) fn may_read_channel(&self, channel: &ChannelKey, uid: &Uid) -> bool {
        channel.room().is_some_and(|room| {
            self.visible_channel(room, uid).is_some_and(|now| {
                now == *channel || self.channels_for(room, uid).contains(channel)
            })
        })
    }

    /// Returns the channel from which the user may read the room; `None` if the user may not see the room.
    pub fn visible_channel(&self, room: &RoomName, uid: &Uid) -> Option<ChannelKey> {
        let may_see = self.may_see(&RoomKey::Room(room.clone()), uid);
        may_see.then(|| self.channel_of(room, uid))
    }

    /// Returns this user's view of the room, which determines the room name and the message authors to show. The user
    /// must have the right to read the room.
    pub fn view(&self, room: &RoomKey, uid: &Uid) -> RoomView {
        match room {
            RoomKey::Room(_) => self.named_view(self.room_label(room, uid)),
            RoomKey::Direct(..) => self.people().direct_view(room, uid),
        }
    }

    /// Returns the view of a room that is not a direct conversation.
    pub(crate) fn named_view(&self, label: String) -> RoomView {
        // Each published message comes by here, and should not wait for the people's lock in a chat without imports.
        match self.accounts.look(|it| it.imported.iter().next().is_some()) {
            true => RoomView::named(label).with_owners(self.people().names.owners()),
            false => RoomView::named(label),
        }
    }

    /// Returns the view of the room (its name and message authors) for the readers of the channel `key`.
    pub fn view_in(&self, key: &ChannelKey, room: &RoomKey) -> RoomView {
        match key {
            ChannelKey::Personal(uid) => self.view(room, uid),
            ChannelKey::Room(_) | ChannelKey::Private(_) => {
                self.named_view(key.room_label().unwrap_or_default())
            }
        }
    }

    /// Returns all channels that carry the room's events, each with its readers' view of the room. If a participant of
    /// a direct conversation is a guest who has moved to another account, the new account's channel is included too.
    pub fn channels_of(&self, room: &RoomKey) -> Vec<(ChannelKey, RoomView)> {
        let (one, other) = match room {
            RoomKey::Room(name) => return self.room_channels(name),
            RoomKey::Direct(one, other) => (one, other),
        };
        // Holds the lock on `People` until the list is complete. Otherwise somebody could sign in with a former guest
        // account meanwhile, and change who may read the conversation.
        let people = self.people();
        let mut users = vec![one.clone()];
        users.extend((one != other).then(|| other.clone()));
        users.extend(people.successors_in(room));
        users.retain(|uid| {
            let partner = people.partner(room, uid);
            partner.is_none_or(|partner| self.may_read_conversation(&people, uid, partner))
        });
        let with_view = |uid: Uid| {
            let view = people.direct_view(room, &uid);
            (ChannelKey::Personal(uid), view)
        };
        users.into_iter().map(with_view).collect()
    }

    fn room_channels(&self, name: &RoomName) -> Vec<(ChannelKey, RoomView)> {
        let with_view = |key: ChannelKey| {
            let view = self.named_view(key.room_label().unwrap_or_default());
            (key, view)
        };
        self.channel_keys(name).into_iter().map(with_view).collect()
    }

    /// Returns the room's channels, one for each name under which somebody may see it. Unlike [`Shared::channels_of`], it
    /// can be called under the lock on [`People`].
    pub(super) fn channel_keys(&self, name: &RoomName) -> Vec<ChannelKey> {
        let name = &self
            .accounts
            .look(|it| it.imported.shown_room(name).clone());
        self.accounts
            .look(|accounts| match accounts.rooms.get(name) {
                None if accounts.rooms.is_private(name) => Vec::new(),
                None => open_channels(accounts, name),
                Some(private) => {
                    let labels = private.labels().into_iter();
                    let channel =
                        |label: &RoomName| ChannelKey::private(name.clone(), label.clone());
                    labels.map(channel).collect()
                }
            })
    }
}

fn open_channels(accounts: &Accounts, room: &RoomName) -> Vec<ChannelKey> {
    let names = accounts.room_names.all_names(room).into_iter();
    names.map(|name| ChannelKey::open(room, name)).collect()
}

fn no_such_room(message: &str) -> Refusal {
    Refusal::new(ErrorCode::NoSuchRoom, message)
}
