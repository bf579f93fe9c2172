//! The channels that carry a room's events to its readers, and how each reader sees the room.

use chat_protocol::{RoomKey, RoomName, RoomRef, Uid};

use super::RoomAccess;
use crate::accounts::facts::Accounts;
use crate::hub::ChannelKey;
use crate::online::people::RoomView;

impl RoomAccess<'_> {
    /// Returns the key of the channel from which this user's sessions read the room under its present name. A room has a
    /// separate channel for each name under which its readers see it.
    pub(crate) fn channel_of(&self, room: &RoomName, uid: &Uid) -> ChannelKey {
        self.accounts.read(|accounts| {
            if accounts.rooms.is_private(room) {
                let room = accounts.imported.shown_room(room);
                let label = accounts.private_label(room, uid).unwrap_or(room);
                ChannelKey::private(room.clone(), label.clone())
            } else {
                ChannelKey::open(room, accounts.room_names.name_of(room))
            }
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
        self.accounts.read(|accounts| {
            if !accounts.rooms.is_private(room) {
                open_channels(accounts, room)
            } else if accounts.imported.is_shown_elsewhere(room) {
                Vec::new()
            } else {
                let labels = accounts.private_labels(room, uid).into_iter();
                labels
                    .map(|label| ChannelKey::private(room.clone(), label))
                    .collect()
            }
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
    pub(crate) fn visible_channel(&self, room: &RoomName, uid: &Uid) -> Option<ChannelKey> {
        let may_see = self.may_see(&RoomKey::Room(room.clone()), uid);
        may_see.then(|| self.channel_of(room, uid))
    }

    /// Returns this user's view of the room, which determines the room name and the message authors to show. The user
    /// must have the right to read the room.
    pub(crate) fn view(&self, room: &RoomKey, uid: &Uid) -> RoomView {
        match room {
            RoomKey::Room(_) => self.named_view(self.room_label(room, uid)),
            RoomKey::Direct(..) => self.lock_people().direct_view(room, uid),
        }
    }

    /// Returns the view of a room that is not a direct conversation.
    pub(crate) fn named_view(&self, label: String) -> RoomView {
        // Each published message comes by here, and should not wait for the people's lock in a chat without imports.
        if self
            .accounts
            .read(|accounts| accounts.imported.iter().next().is_some())
        {
            RoomView::named(label).with_owners(self.lock_people().names.owners())
        } else {
            RoomView::named(label)
        }
    }

    /// Returns the view of the room (its name and message authors) for the readers of the channel `key`.
    pub(crate) fn view_in(&self, key: &ChannelKey, room: &RoomKey) -> RoomView {
        match key {
            ChannelKey::Personal(uid) => self.view(room, uid),
            ChannelKey::Room(_) | ChannelKey::Private(_) => {
                self.named_view(key.room_label().unwrap_or_default())
            }
        }
    }

    /// Returns all channels that carry the room's events, each with its readers' view of the room. If a participant of
    /// a direct conversation is a guest who has moved to another account, the new account's channel is included too.
    pub(crate) fn channels_of(&self, room: &RoomKey) -> Vec<(ChannelKey, RoomView)> {
        let (one, other) = match room {
            RoomKey::Room(name) => return self.room_channels(name),
            RoomKey::Direct(one, other) => (one, other),
        };
        // Holds the lock on `People` until the list is complete. Otherwise somebody could sign in with a former guest
        // account meanwhile, and change who may read the conversation.
        let people = self.lock_people();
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

    /// Returns the room's channels, one for each name under which somebody may see it. Unlike [`Self::channels_of`], it
    /// can be called under the lock on `People`.
    pub(crate) fn channel_keys(&self, name: &RoomName) -> Vec<ChannelKey> {
        let name = &self
            .accounts
            .read(|accounts| accounts.imported.shown_room(name).clone());
        self.accounts
            .read(|accounts| match accounts.rooms.get(name) {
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
