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

mod channels;
mod shared_rooms;

use std::sync::{Mutex, MutexGuard};

use chat_common::lock::lock;
use chat_protocol::server::MemberInfo;
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomName, RoomRef, ServerFrame, Uid};

pub(crate) use self::shared_rooms::SharedRooms;
use crate::accounts::ALARMS_APP;
use crate::accounts::account_store::AccountStore;
use crate::accounts::facts::PrivateRoomMember;
use crate::clock::NodeClock;
use crate::hub::ChannelKey;
use crate::online::people::People;
use crate::store::Clock;

/// The parts of a node that decide about access. They are all in memory, so no check waits for the store.
#[derive(Clone, Copy)]
pub(crate) struct RoomAccess<'a> {
    pub(crate) accounts: &'a AccountStore,
    pub(crate) people: &'a Mutex<People>,
    pub(crate) shared_rooms: &'a SharedRooms,
    pub(crate) clock: &'a NodeClock,
}

impl RoomAccess<'_> {
    fn lock_people(&self) -> MutexGuard<'_, People> {
        lock(self.people)
    }

    pub(crate) fn may_see(&self, room: &RoomKey, uid: &Uid) -> bool {
        match room {
            RoomKey::Room(name) => self.accounts.read(|accounts| accounts.may_see(name, uid)),
            RoomKey::Direct(..) => {
                let people = self.lock_people();
                let partner = people.partner(room, uid);
                partner.is_some_and(|partner| self.may_read_conversation(&people, uid, partner))
            }
        }
    }

    pub(crate) fn is_external(&self, uid: &Uid) -> bool {
        self.accounts.read(|accounts| accounts.is_external(uid))
    }

    /// Returns whether `other` exists for the user.
    pub(crate) fn may_know(&self, uid: &Uid, other: &Uid) -> bool {
        let is_restricted = self
            .accounts
            .read(|accounts| accounts.is_external(accounts.maker_or_self(uid)));
        !is_restricted || self.may_know_with(&self.lock_people(), uid, other)
    }

    /// An external member keeps a direct conversation when the other person leaves their rooms, but cannot add to it.
    fn may_read_conversation(&self, people: &People, uid: &Uid, partner: &Uid) -> bool {
        self.may_know_with(people, uid, partner) || self.shared_rooms.has_talked(uid, partner)
    }

    fn may_know_with(&self, people: &People, uid: &Uid, other: &Uid) -> bool {
        self.accounts.read(|accounts| {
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
    pub(crate) fn restrict(&self, body: &mut ServerFrame, uid: &Uid) {
        match body {
            _ if !self
                .accounts
                .read(|accounts| accounts.is_external(accounts.maker_or_self(uid))) => {}
            ServerFrame::Directory { people, .. } => {
                people.retain(|person| self.may_know(uid, &person.uid))
            }
            ServerFrame::Groups { groups, .. } => groups.retain_mut(|group| {
                group
                    .members
                    .retain(|member| self.may_know(uid, &member.uid));
                !group.members.is_empty()
            }),
            ServerFrame::UrgentMessages { messages, .. } => {
                for message in messages {
                    message
                        .people
                        .retain(|person| self.may_know(uid, &person.uid));
                }
            }
            ServerFrame::Team(team) => team.rooms.clear(),
            _ => {}
        }
    }

    /// Returns the name in the log of the open room to which `name` leads.
    pub(crate) fn log_name(&self, name: &RoomName) -> RoomName {
        self.accounts
            .read(|accounts| accounts.room_names.log_name(name).clone())
    }

    /// Returns the present name of an open room.
    pub(crate) fn open_name(&self, room: &RoomName) -> RoomName {
        self.accounts
            .read(|accounts| accounts.room_names.name_of(room).clone())
    }

    pub(crate) fn is_archived(&self, room: &RoomName) -> bool {
        self.accounts
            .read(|accounts| accounts.room_names.is_archived(room))
    }

    /// Returns whether the room only holds messages of a conversation, which stands for it in all lists.
    pub(crate) fn is_shown_elsewhere(&self, room: &RoomName) -> bool {
        self.accounts
            .read(|accounts| accounts.imported.is_shown_elsewhere(room))
    }

    pub(crate) fn is_private(&self, room: &RoomName) -> bool {
        self.accounts
            .read(|accounts| accounts.rooms.is_private(room))
    }

    /// Resolves `room`, the name in a user's request, to the key under which the log stores the room.
    ///
    /// # Errors
    /// `no_such_user`, if the other user of a direct conversation is unknown. `no_such_room`, if the user is not a
    /// member of the private room. The answer does not show whether the private room exists.
    pub(crate) fn find_room(&self, room: &RoomRef, uid: &Uid) -> Result<RoomKey, Refusal> {
        let partner = match room {
            RoomRef::Room(name) => {
                let key = RoomKey::Room(self.log_name(name));
                return if self.may_see(&key, uid) {
                    Ok(key)
                } else {
                    Err(no_such_room(&format!("there is no room {name}")))
                };
            }
            RoomRef::Private(label) => {
                let found = self.accounts.read(|accounts| {
                    let found = accounts.find_private_room(label, uid)?;
                    accounts.may_see(found, uid).then(|| found.clone())
                });
                let message = format!("you are not in a private room {room}");
                return found
                    .map(RoomKey::Room)
                    .ok_or_else(|| no_such_room(&message));
            }
            RoomRef::Direct(name) => {
                let people = self.lock_people();
                people.names.resolve(name, &people.presence)
            }
            RoomRef::DirectUid(other) => self.lock_people().name(other).map(|_| other.clone()),
        };
        let partner = partner.map(|partner| self.lock_people().names.holder(&partner).clone());
        let partner =
            partner.filter(|partner| self.may_read_conversation(&self.lock_people(), uid, partner));
        let partner = partner.ok_or_else(|| {
            let name = room.to_string();
            let name = name.trim_start_matches(['@', '=']);
            let message = format!("there is no user {name}; /who lists the users of a room");
            Refusal::new(ErrorCode::NoSuchUser, message)
        })?;
        Ok(RoomKey::direct(uid, &partner))
    }

    /// Returns the name under which a client of the user can request the room; `None` if the user may not see the room.
    pub(crate) fn room_ref(&self, room: &RoomName, uid: &Uid) -> Option<RoomRef> {
        Some(match self.visible_channel(room, uid)? {
            // A room that was created private is requested by its label. A room that was made private later is still
            // requested by its open name.
            ChannelKey::Private(private) if room.is_of_private_room() => {
                RoomRef::Private(private.label.clone())
            }
            _ => RoomRef::Room(self.open_name(room)),
        })
    }

    /// Returns the ids of a private room's members.
    pub(crate) fn private_members(&self, room: &RoomName) -> Vec<Uid> {
        self.accounts.read(|accounts| {
            let members = accounts
                .rooms
                .get(room)
                .into_iter()
                .flat_map(|room| room.members());
            members.map(|(uid, _)| uid.clone()).collect()
        })
    }

    /// Returns the members of a private room, including offline ones; `None` for an open room.
    pub(crate) fn members_of(&self, room: &RoomKey) -> Option<Vec<MemberInfo>> {
        let RoomKey::Room(name) = room else {
            return None;
        };
        let people = self.lock_people();
        self.accounts.read(|accounts| {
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

    /// Like [`Self::members_of`], with the bots that read the room.
    pub(crate) fn readers_of(&self, room: &RoomKey) -> Option<Vec<MemberInfo>> {
        let mut readers = self.members_of(room)?;
        let mut bots = self.accounts.read(|accounts| {
            let apps = accounts.apps().map(|(uid, _)| uid);
            Vec::from_iter(apps.filter(|uid| accounts.is_bot(uid)).cloned())
        });
        bots.retain(|bot| {
            self.may_see(room, bot) && readers.iter().all(|reader| reader.uid != *bot)
        });
        bots.sort();
        readers.extend(bots.into_iter().map(|uid| MemberInfo {
            name: self.lock_people().named_user(&uid).name,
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
            .read(|accounts| Vec::from_iter(people.iter().filter(|uid| !accounts.is_removed(uid))));
        let Some(uid) = present
            .iter()
            .find(|uid| !present.iter().all(|other| self.may_know(uid, other)))
        else {
            return Ok(());
        };
        let name = self.lock_people().named_user(uid).name;
        let message =
            format!("{name} is an external member, and shares no room with some of these people");
        Err(Refusal::new(ErrorCode::Forbidden, message))
    }

    /// Checks that the user is not muted, either in this room or in the whole chat.
    ///
    /// # Errors
    /// `forbidden`, with the remaining duration of the mute.
    pub(crate) fn check_not_muted(
        &self,
        uid: &Uid,
        room: Option<&RoomName>,
    ) -> Result<(), Refusal> {
        let now = self.clock.now();
        let until = self
            .accounts
            .read(|accounts| accounts.muted_until(uid, room, now));
        let Some(until) = until else {
            return Ok(());
        };
        let left_ms = until.since(now).as_millis();
        let minutes = left_ms / 60_000 + 1;
        let message =
            format!("you are silenced for {minutes} more minutes: you can read, but not write");
        Err(Refusal {
            retry_after_ms: u64::try_from(left_ms).ok(),
            ..Refusal::new(ErrorCode::Forbidden, message)
        })
    }

    /// Returns the room's name as the user sees it.
    pub(crate) fn room_label(&self, room: &RoomKey, uid: &Uid) -> String {
        match room {
            RoomKey::Room(name) => self.channel_of(name, uid).room_label().unwrap_or_default(),
            RoomKey::Direct(..) => self.lock_people().direct_label(room, uid),
        }
    }

    /// Returns the room's name as the user sees it. Use this if you already hold the lock on [`People`], because
    /// [`Self::room_label`] would deadlock.
    pub(crate) fn room_label_with(&self, people: &People, room: &RoomKey, uid: &Uid) -> String {
        match room {
            RoomKey::Room(name) => self.channel_of(name, uid).room_label().unwrap_or_default(),
            RoomKey::Direct(..) => people.direct_label(room, uid),
        }
    }
}

fn no_such_room(message: &str) -> Refusal {
    Refusal::new(ErrorCode::NoSuchRoom, message)
}
