//! Lists all rooms and conversations as people see them, each with those who belong there.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use chat_protocol::control::{ExportedKind, ExportedRoom};
use chat_protocol::fact::imports::ImportedAccess;
use chat_protocol::{RoomKey, RoomName, Uid};

use super::whole_chat::present_account;
use crate::accounts::ALARMS_APP;
use crate::accounts::facts::{Accounts, DecidedHere};
use crate::features::{people, rooms};
use crate::shared::Shared;
use crate::store::StoreError;

/// The name and people of a room according to imports. An unclaimed person has no role yet.
struct ImportedPlace {
    name: RoomName,
    people: BTreeSet<Uid>,
    moderators: BTreeSet<Uid>,
}

pub(super) async fn all(shared: &Shared) -> Result<Vec<ExportedRoom>, StoreError> {
    for uid in shared
        .accounts
        .read(|accounts| Vec::from_iter(accounts.externals().map(|(uid, _)| uid.clone())))
    {
        people::read_shared_rooms(shared, Some(&uid)).await?;
    }
    let (named, used) = shared
        .store
        .read(|reader| Ok((reader.rooms()?, reader.rooms_with_messages()?)))
        .await?;
    let topics = HashMap::<_, _>::from_iter(
        named
            .into_iter()
            .map(|summary| (summary.room, summary.topic)),
    );
    let mut shown = BTreeMap::<RoomKey, Vec<RoomKey>>::new();
    for stored in BTreeSet::from_iter(topics.keys().chain(&used)) {
        let key = match stored {
            RoomKey::Room(name) => RoomKey::Room(
                shared
                    .accounts
                    .read(|accounts| accounts.imported.shown_room(name).clone()),
            ),
            // Reminders and alarms are about this chat, and link to it.
            RoomKey::Direct(one, other) if [one, other].contains(&&*ALARMS_APP) => continue,
            RoomKey::Direct(one, other) => RoomKey::direct(
                &present_account(shared, one),
                &present_account(shared, other),
            ),
        };
        shown.entry(key).or_default().push(stored.clone());
    }
    let decided = shared.accounts.decided_here();
    let mut places = shared
        .accounts
        .read(|accounts| imported_places(accounts, &decided));
    let mut rooms = Vec::new();
    for (key, stored) in shown {
        let mut room = ExportedRoom {
            key: key.clone(),
            stored,
            kind: ExportedKind::Direct,
            name: String::new(),
            topic: topics.get(&key).cloned().unwrap_or_default(),
            is_archived: false,
            members: BTreeSet::new(),
            moderators: BTreeSet::new(),
            hidden_from: BTreeSet::new(),
        };
        match &key {
            RoomKey::Room(name) => describe(shared, name, places.remove(name), &mut room).await?,
            RoomKey::Direct(one, other) => {
                room.members = BTreeSet::from([one.clone(), other.clone()]);
                let is_shut_out = |uid: &&Uid| {
                    shared.accounts.read(|accounts| {
                        accounts.is_member(uid) || accounts.external(uid).is_some()
                    }) && !shared.access().may_see(&key, uid)
                };
                room.hidden_from = room.members.iter().filter(is_shut_out).cloned().collect();
            }
        }
        rooms.push(room);
    }
    Ok(rooms)
}

async fn describe(
    shared: &Shared,
    name: &RoomName,
    place: Option<ImportedPlace>,
    room: &mut ExportedRoom,
) -> Result<(), StoreError> {
    room.is_archived = shared.access().is_archived(name);
    room.name = shared.access().open_name(name).to_string();
    if let Some(place) = place {
        room.members = place.people;
        room.moderators = place.moderators;
        if name.is_of_private_room() {
            room.name = place.name.to_string();
        }
    }
    if !shared.access().is_private(name) {
        room.kind = ExportedKind::Public;
        room.members
            .extend(rooms::open_room_members(shared, name).await?);
        return Ok(());
    }
    room.kind = if name.is_of_conversation() {
        ExportedKind::Group
    } else {
        ExportedKind::Private
    };
    shared.accounts.read(|accounts| {
        let Some(private) = accounts.rooms.get(name) else {
            return;
        };
        if let Some(label) = private.name().or(private.labels().first().copied()) {
            room.name = label.to_string();
        }
        // A conversation is known by all its people, even the banned ones.
        for (uid, member) in private
            .members()
            .filter(|(uid, _)| name.is_of_conversation() || !accounts.is_banned(uid))
        {
            room.members.insert(uid.clone());
            room.moderators
                .extend(member.is_manager.then(|| uid.clone()));
        }
    });
    Ok(())
}

fn imported_places(accounts: &Accounts, decided: &DecidedHere) -> HashMap<RoomName, ImportedPlace> {
    let imported = &accounts.imported;
    let mut places = HashMap::new();
    let named = |name: &RoomName| ImportedPlace {
        name: name.clone(),
        people: BTreeSet::new(),
        moderators: BTreeSet::new(),
    };
    let would_enter = |room: &RoomName, uid: &Uid| {
        let is_unclaimed =
            accounts.is_guest(uid) && imported.holder(uid, accounts.former_users()) == uid;
        is_unclaimed && !accounts.is_removed(uid) && decided.is_open_to_imports(room, uid)
    };
    for listed in imported.rooms() {
        let state = &listed.state;
        let members = listed.members.iter();
        let place = places
            .entry(imported.shown_room(&state.room).clone())
            .or_insert_with(|| named(&state.name));
        match state.access {
            ImportedAccess::Conversation => place.people.extend(
                members.map(|member| imported.holder(member, accounts.former_users()).clone()),
            ),
            ImportedAccess::Open if accounts.rooms.is_private(&state.room) => {}
            _ => place.people.extend(
                members
                    .filter(|member| would_enter(&state.room, member))
                    .cloned(),
            ),
        }
        place.moderators.extend(
            state
                .moderators
                .iter()
                .filter(|moderator| would_enter(&state.room, moderator))
                .cloned(),
        );
    }
    for person in imported.iter() {
        for (room, label) in person
            .rooms
            .iter()
            .filter(|(room, _)| imported.room(room.as_str()).is_none())
        {
            let place = places.entry(room.clone()).or_insert_with(|| named(label));
            place
                .people
                .extend(would_enter(room, &person.uid).then(|| person.uid.clone()));
        }
    }
    places
}
