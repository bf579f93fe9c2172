//! Collects what an export says about its people and channels. Of several exports, the newest counts.

use std::collections::BTreeSet;
use std::collections::btree_map::Entry;

use chat_protocol::control::RoomListing;
use chat_protocol::fact::imports::{ImportedAccess, ImportedProfile};
use chat_protocol::limits::FULL_NAME_CHARS_MAX;
use chat_protocol::text::clean;
use chat_protocol::{RoomKey, RoomName, Ts, Uid};

use super::{Archive, ImportedPrivateRoom};
use crate::names;
use crate::skipped::Skipped;

/// Maximum bytes of an e-mail address, by RFC 5321.
const ADDRESS_BYTES_MAX: usize = 254;

#[derive(Default)]
pub(crate) struct Listing {
    /// `None` if the export does not say.
    pub members: Option<BTreeSet<Uid>>,
    pub moderators: BTreeSet<Uid>,
    pub archived: bool,
    /// The time of the newest entry in the export.
    pub as_of: Ts,
}

#[derive(Default)]
pub(crate) struct Profile<'a> {
    pub full_name: &'a str,
    pub email: &'a str,
    pub guest: bool,
    pub inactive: bool,
    pub until: Option<Ts>,
    pub is_administrator: bool,
}

impl Archive {
    /// A person keeps the first profile.
    pub(crate) fn add_profile(&mut self, uid: &Uid, profile: &Profile<'_>) {
        if self.profiles.contains_key(uid) {
            return;
        }
        let name = self.name_of(uid).clone();
        let whole = clean(profile.full_name, false);
        let full_name: String = whole.trim().chars().take(FULL_NAME_CHARS_MAX).collect();
        let is_cut = full_name.len() < whole.trim().len();
        self.skipped
            .add_at(Skipped::LongNames, usize::from(is_cut), || name.to_string());
        let email = profile.email.trim();
        let is_address = email.contains('@')
            && email.len() <= ADDRESS_BYTES_MAX
            && !email.contains(|c: char| c.is_whitespace() || c.is_control());
        let is_wrong = !is_address && !email.is_empty();
        self.skipped
            .add_at(Skipped::Addresses, usize::from(is_wrong), || {
                name.to_string()
            });
        self.administrators
            .extend((profile.is_administrator && !profile.inactive).then(|| name.to_string()));
        let profile = ImportedProfile {
            uid: uid.clone(),
            name,
            full_name: Some(full_name).filter(|text| !text.is_empty()),
            email: is_address.then(|| email.to_owned()),
            guest: profile.guest,
            inactive: profile.inactive,
            until: profile.until,
        };
        self.profiles.insert(uid.clone(), profile);
    }

    /// Marks the people who only occur in messages, such as bots and strangers. Nobody is expected for them.
    pub(crate) fn mark_unlisted_people(&mut self) {
        let profile = Profile {
            inactive: true,
            ..Profile::default()
        };
        for uid in Vec::from_iter(self.people.keys().cloned()) {
            self.add_profile(&uid, &profile);
        }
    }

    pub(crate) fn list_open_room(&mut self, id: &Uid, name: &str, listing: Listing) {
        let name = self
            .open_rooms
            .get(id)
            .cloned()
            .unwrap_or_else(|| names::room_name(name));
        self.list(
            id.to_string(),
            (name.clone(), name),
            ImportedAccess::Open,
            listing,
        );
    }

    pub(crate) fn list_private_room(
        &mut self,
        room: &ImportedPrivateRoom,
        access: ImportedAccess,
        listing: Listing,
    ) {
        self.list(
            room.name.to_string(),
            (room.name.clone(), room.label.clone()),
            access,
            listing,
        );
    }

    /// Returns the lists, and gives each person their private rooms, so that the import keeps the members who have written nothing.
    pub(super) fn finish_lists(&mut self) -> Vec<RoomListing> {
        for id in &self.private_rooms {
            self.listings.remove(id.as_str());
        }
        let mut listings = Vec::from_iter(std::mem::take(&mut self.listings).into_values());
        for listing in &mut listings {
            let room = RoomKey::Room(listing.room.clone());
            let is_added = listing.access != ImportedAccess::Open
                || Uid::parse(&listing.id).is_ok_and(|id| self.open_rooms.contains_key(&id));
            listing.has_messages = is_added && self.used_rooms.contains_key(&room);
            let can_moderate = |uid: &Uid| {
                self.profiles
                    .get(uid)
                    .is_none_or(|profile| !profile.guest && !profile.inactive)
            };
            listing.moderators.retain(can_moderate);
            if listing.access == ImportedAccess::Open {
                listing.moderators.clear();
                continue;
            }
            for member in listing.members.iter().flatten() {
                if let Some(person) = self.people.get_mut(member) {
                    person
                        .rooms
                        .push((listing.room.clone(), listing.name.clone()));
                }
            }
        }
        listings
    }

    /// The workspaces of one export can each list a part of a shared channel's members.
    fn list(
        &mut self,
        id: String,
        (room, name): (RoomName, RoomName),
        access: ImportedAccess,
        listing: Listing,
    ) {
        let Listing {
            members,
            moderators,
            archived,
            as_of,
        } = listing;
        let new = RoomListing {
            id: id.clone(),
            room,
            name,
            access,
            members,
            moderators,
            archived,
            as_of,
            has_messages: false,
            other_rooms: Vec::new(),
        };
        match self.listings.entry(id) {
            Entry::Vacant(entry) => drop(entry.insert(new)),
            Entry::Occupied(mut known) if known.get().as_of < as_of => drop(known.insert(new)),
            Entry::Occupied(mut known) if known.get().as_of == as_of => {
                let known = known.get_mut();
                known.moderators.extend(new.moderators);
                if let Some(members) = new.members {
                    known.members.get_or_insert_default().extend(members);
                }
            }
            Entry::Occupied(_) => {}
        }
    }
}

/// Returns the later of two times, unless the new one is in the future. Such a time would outdate all later exports.
pub(crate) fn newest(known: Ts, new: Ts) -> Ts {
    if new > known && new.0 <= jiff::Timestamp::now().as_microsecond() {
        new
    } else {
        known
    }
}
