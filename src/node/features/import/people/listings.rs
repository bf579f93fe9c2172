//! Records the channels of an export with their members, and archives or renames their rooms.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use chat_protocol::control::{FoundRoom, RoomListing};
use chat_protocol::fact::imports::{BY_IMPORT, ImportedAccess, ImportedRoom};
use chat_protocol::fact::{Author, Change};
use chat_protocol::limits::CONVERSATION_PEOPLE_MAX;
use chat_protocol::{FIRST_ROOM, Origin, Refusal, RoomKey, RoomName, Ts, Uid};

use super::access::Lists;
use super::overview::people_with_code;
use super::run::{ImportedLists, has_arrived};
use crate::accounts::facts::ImportedPeople;
use crate::features::rooms;
use crate::handler::Actor;
use crate::shared::Shared;
use crate::store::Writers;

/// Maximum members in one fact, so that the fact fits into a frame between nodes. A room counts as [`ROOM_WEIGHT`] more.
const MEMBERS_PER_FACT: usize = 4000;
const ROOM_WEIGHT: usize = 40;

/// The rooms of one request.
pub(super) struct Batch<'a> {
    pub shared: &'a Shared,
    pub run: &'a mut ImportedLists,
    pub lists: Lists,
    with_code: HashSet<Uid>,
    /// The members and the label of each private room that has no list yet.
    unlisted: HashMap<RoomName, (BTreeSet<Uid>, RoomName)>,
    pub decisions: Vec<Change>,
}

/// Returns for each open channel the room in which it was imported before, and the room to which its name leads.
pub(crate) fn find_rooms(shared: &Shared, channels: &[(String, RoomName)]) -> Vec<FoundRoom> {
    shared.accounts.read(|accounts| {
        let found = |(id, name): &(String, RoomName)| {
            let earlier = accounts
                .imported
                .room(id)
                .map(|listed| listed.state.room.clone());
            let named = accounts.room_names.log_name(name).clone();
            let shown = accounts
                .room_names
                .name_of(earlier.as_ref().unwrap_or(&named))
                .clone();
            FoundRoom {
                earlier,
                named,
                shown,
            }
        };
        channels.iter().map(found).collect()
    })
}

/// Returns for each private channel the room that it has had as an open one, unless people have decided who reads there, or
/// something else depends on the room.
pub(crate) fn closable_rooms(shared: &Shared, channels: &[(Uid, Ts)]) -> Vec<Option<RoomName>> {
    let imported = shared
        .accounts
        .read(|accounts| Arc::clone(&accounts.imported));
    let decided = shared.accounts.decided_here();
    let closable = |(id, as_of): &(Uid, Ts)| {
        let state = &imported.room(id.as_str())?.state;
        let room = &state.room;
        let is_free = state.as_of <= *as_of
            && is_sole(&imported, state)
            && imported
                .room(RoomName::of_private_room(id).as_str())
                .is_none()
            && !decided.rooms.contains(room)
            && !rooms::landing_rooms(shared).contains(room)
            && rooms::webhooks_of(shared, room).is_empty();
        (is_free || state.access == ImportedAccess::Private).then(|| room.clone())
    };
    channels.iter().map(closable).collect()
}

/// Returns whether the room is there for this channel alone.
fn is_sole(imported: &ImportedPeople, state: &ImportedRoom) -> bool {
    let mut others = imported.rooms().filter(|other| other.state.id != state.id);
    state.is_own
        && state.room.as_str() != FIRST_ROOM
        && others.all(|other| other.state.room != state.room)
}

/// Returns the changes that bring those of the rooms into use again that only imports have archived.
pub(crate) fn archived_by_imports(shared: &Shared, rooms: &[RoomName]) -> Vec<Change> {
    let decided = shared.accounts.decided_here();
    let rooms = rooms
        .iter()
        .filter(|room| shared.access().is_archived(room) && !decided.archived.contains(room));
    let change = |room: &RoomName| Change::RoomArchived {
        room: room.clone(),
        on: false,
    };
    rooms.map(change).collect()
}

impl ImportedLists {
    pub(crate) async fn add_rooms(
        &mut self,
        shared: &Shared,
        listings: Vec<RoomListing>,
        log: &Origin,
        dry_run: bool,
    ) -> Result<(), Refusal> {
        let lists = Lists {
            dry_run,
            ..Lists::read(shared)
        };
        let mut unlisted = HashMap::<_, (BTreeSet<Uid>, RoomName)>::new();
        for person in lists.imported.iter() {
            for (room, label) in &person.rooms {
                let entry = unlisted.entry(room.clone());
                let (members, _) = entry.or_insert_with(|| (BTreeSet::new(), label.clone()));
                members.insert(person.uid.clone());
            }
        }
        let with_code = people_with_code(shared);
        let decisions = Vec::new();
        let mut batch = Batch {
            shared,
            run: self,
            lists,
            with_code,
            unlisted,
            decisions,
        };
        let mut changes = Vec::new();
        let mut weight = 0;
        for listing in listings {
            batch.run.rooms.insert(listing.room.clone());
            let gained = batch.unite(&listing).await?;
            for part in batch.add(listing, &gained).await? {
                weight += ROOM_WEIGHT + part.joined.len() + part.left.len();
                changes.push(Change::ImportedRoom(Box::new(part)));
                if weight >= MEMBERS_PER_FACT {
                    batch.store(log, std::mem::take(&mut changes)).await?;
                    weight = 0;
                }
            }
        }
        batch.store(log, changes).await
    }
}

impl Batch<'_> {
    /// Returns the changes of the room's list. The room has just `gained` some names.
    async fn add(
        &mut self,
        listing: RoomListing,
        gained: &[RoomName],
    ) -> Result<Vec<ImportedRoom>, Refusal> {
        let known = self.lists.imported.room(&listing.id).cloned();
        let unlisted = self
            .unlisted
            .remove(&listing.room)
            .filter(|_| known.is_none());
        if !listing.has_messages && known.is_none() && unlisted.is_none() {
            return Ok(Vec::new());
        }
        if known
            .as_ref()
            .is_some_and(|known| known.state.as_of > listing.as_of)
        {
            self.note_outdated();
            return Ok(Vec::new());
        }

        let recorded = known
            .as_ref()
            .map(|known| known.members.clone())
            .unwrap_or_default();
        let (before, label) = unlisted.unwrap_or_else(|| (recorded.clone(), listing.name.clone()));
        let members = listing.members.clone().unwrap_or_else(|| before.clone());
        self.close_if_private(&listing, &members).await?;
        let is_own = match &known {
            Some(known) => known.state.is_own,
            None if listing.access != ImportedAccess::Open => true,
            None => match self.writers(&listing.room).await? {
                Writers::Nobody => !self.shared.room_exists(&listing.room).await?,
                writers => writers == Writers::Imports,
            },
        };
        let mut state = ImportedRoom {
            id: listing.id.clone(),
            room: listing.room.clone(),
            name: known
                .as_ref()
                .map_or(label, |known| known.state.name.clone()),
            access: self.access(
                &listing,
                members.len(),
                known.as_ref().map(|known| known.state.access),
            ),
            as_of: listing.as_of,
            is_own,
            moderators: listing
                .moderators
                .iter()
                .filter(|moderator| members.contains(*moderator))
                .cloned()
                .collect(),
            joined: Vec::new(),
            left: Vec::new(),
        };
        if listing.access != ImportedAccess::Conversation {
            self.rename(&mut state, &listing.name, gained).await?;
            self.archive(&state, listing.archived).await?;
        }
        self.list_removals(&state, before.difference(&members));
        if known.is_some() && state.access == ImportedAccess::Private {
            self.list_additions(&state, members.difference(&recorded));
        }
        if known.is_some_and(|known| known.state == state) && recorded == members {
            return Ok(Vec::new());
        }
        let joined = Vec::from_iter(members.difference(&recorded).cloned());
        let left = Vec::from_iter(recorded.difference(&members).cloned());
        Ok(split(state, &joined, &left))
    }

    fn note_outdated(&mut self) {
        if !std::mem::replace(&mut self.run.is_outdated, true) {
            let note = "a newer export was imported before, whose members, names and pins stay";
            self.run.report.notes.push(note.to_owned());
        }
    }

    fn access(
        &mut self,
        listing: &RoomListing,
        members: usize,
        before: Option<ImportedAccess>,
    ) -> ImportedAccess {
        if (before, listing.access) == (Some(ImportedAccess::Private), ImportedAccess::Open) {
            self.run.report.notes.push(format!(
                "{} is public in the export, but stays a private room",
                listing.name
            ));
            return ImportedAccess::Private;
        }
        if listing.access != ImportedAccess::Conversation {
            return listing.access;
        }
        let decided = &self.lists.decided;
        let room = &listing.room;
        let has_changed = [&decided.rooms, &decided.renamed, &decided.archived]
            .iter()
            .any(|rooms| rooms.contains(room));
        let is_conversation = match before {
            Some(ImportedAccess::Conversation) => true,
            _ if has_changed => {
                let note = format!(
                    "the group message &{} stays a private room, which people have changed here",
                    listing.name
                );
                self.run.report.notes.push(note);
                false
            }
            _ => members <= CONVERSATION_PEOPLE_MAX,
        };
        self.run.report.conversations += usize::from(is_conversation && listing.has_messages);
        if is_conversation {
            ImportedAccess::Conversation
        } else {
            ImportedAccess::Private
        }
    }

    async fn rename(
        &mut self,
        state: &mut ImportedRoom,
        name: &RoomName,
        gained: &[RoomName],
    ) -> Result<(), Refusal> {
        let shared = self.shared;
        let room = &state.room;
        let private = state.access != ImportedAccess::Open;
        let from = if private {
            state.name.clone()
        } else {
            shared.access().open_name(room)
        };
        // The first member of a private room gets the name from the list.
        let is_unused = private
            && shared
                .accounts
                .read(|accounts| accounts.rooms.get(room).is_none());
        if from == *name
            || is_unused
            || !is_sole(&self.lists.imported, state)
            || self.lists.decided.renamed.contains(room)
        {
            state.name = name.clone();
            return Ok(());
        }
        let names = shared.accounts.read(|accounts| {
            Vec::from_iter(accounts.room_names.all_names(room).into_iter().cloned())
        });
        let is_free = private
            || names.contains(name)
            || gained.contains(name)
            || rooms::check_room_name_free(shared, &Actor::at_machine(), room, name, names.len())
                .await
                .is_ok();
        if !is_free || (!private && shared.access().is_private(room)) {
            let note =
                format!("the channel {name} is in the room {from}, because its name is not free");
            self.run.report.notes.push(note);
        } else {
            let sign = if private { "&" } else { "#" };
            self.run
                .report
                .renamed
                .push((format!("{sign}{from}"), format!("{sign}{name}")));
            let renamed = Change::RoomRenamed {
                room: room.clone(),
                name: name.clone(),
                private,
            };
            self.decisions.push(renamed);
            state.name = name.clone();
        }
        Ok(())
    }

    async fn archive(&mut self, state: &ImportedRoom, on: bool) -> Result<(), Refusal> {
        let shared = self.shared;
        let room = &state.room;
        if shared.access().is_archived(room) == on || self.lists.decided.archived.contains(room) {
            return Ok(());
        }
        let is_in_use = on
            && (!is_sole(&self.lists.imported, state)
                || self.writers(room).await? == Writers::People
                || rooms::landing_rooms(shared).contains(room)
                || !rooms::webhooks_of(shared, room).is_empty());
        if is_in_use {
            let note = format!(
                "{} is archived in the export, but stays in use here",
                state.name
            );
            self.run.report.notes.push(note);
        } else {
            self.run.report.archived += usize::from(on);
            self.decisions.push(Change::RoomArchived {
                room: room.clone(),
                on,
            });
        }
        Ok(())
    }

    /// Lists the unclaimed people who have left. For the others, their roles and lists show what they lose.
    fn list_removals<'a>(&mut self, state: &ImportedRoom, left: impl Iterator<Item = &'a Uid>) {
        let sign = if state.access == ImportedAccess::Open {
            ""
        } else {
            "&"
        };
        for uid in left {
            let holder = self.shared.lock_people().names.holder(uid).clone();
            if state.access == ImportedAccess::Conversation
                || !has_arrived(self.shared, &self.lists, &self.with_code, &holder)
            {
                let name = self.shared.named_user(&holder).name;
                self.run
                    .report
                    .removals
                    .push(format!("{name} from {sign}{}", state.name));
            }
        }
    }

    /// Names the people who get the earlier history of a private room.
    fn list_additions<'a>(&mut self, state: &ImportedRoom, joined: impl Iterator<Item = &'a Uid>) {
        let name = |uid: &Uid| {
            self.lists
                .imported
                .get(uid)
                .map_or_else(|| format!("={uid}"), |person| person.name.to_string())
        };
        let names = Vec::from_iter(joined.map(name));
        if !names.is_empty() {
            self.run
                .report
                .notes
                .push(format!("new in &{}: {}", state.name, names.join(", ")));
        }
    }

    async fn close_if_private(
        &mut self,
        listing: &RoomListing,
        members: &BTreeSet<Uid>,
    ) -> Result<(), Refusal> {
        let room = listing.room.clone();
        if listing.access == ImportedAccess::Private && !self.shared.access().is_private(&room) {
            let name = self.shared.access().open_name(&room);
            let removal = format!(
                "everybody but the channel's members from #{name}, which becomes a private room"
            );
            self.run.report.removals.push(removal);
            let staying = HashSet::<Uid>::from_iter(
                members
                    .iter()
                    .map(|member| self.shared.lock_people().names.holder(member).clone()),
            );
            for uid in rooms::open_room_members(self.shared, &room).await? {
                if !staying.contains(&uid) {
                    self.run.report.removals.push(format!(
                        "{} from #{name}",
                        self.shared.named_user(&uid).name
                    ));
                }
            }
            self.decisions.push(Change::RoomClosed { room });
        }
        Ok(())
    }

    async fn writers(&self, room: &RoomName) -> Result<Writers, Refusal> {
        let room = RoomKey::Room(room.clone());
        Ok(self
            .shared
            .store
            .read(move |reader| reader.writers(&room))
            .await?)
    }

    /// The decisions come first, so that the next run completes one that was interrupted.
    async fn store(&mut self, log: &Origin, lists: Vec<Change>) -> Result<(), Refusal> {
        let decisions = std::mem::take(&mut self.decisions);
        let dry_run = self.lists.dry_run;
        for changes in decisions
            .chunks(MEMBERS_PER_FACT / ROOM_WEIGHT)
            .filter(|_| !dry_run)
        {
            self.shared
                .decide(Author::Machine, BY_IMPORT, changes.to_vec())
                .await?;
        }
        self.run.store(self.shared, log, lists, dry_run).await
    }
}

/// Returns at least one change, and as many as the members need.
fn split(state: ImportedRoom, joined: &[Uid], left: &[Uid]) -> Vec<ImportedRoom> {
    let mut joined = joined.chunks(MEMBERS_PER_FACT);
    let mut left = left.chunks(MEMBERS_PER_FACT);
    let count = joined.len().max(left.len()).max(1);
    let part = |_| ImportedRoom {
        joined: joined.next().unwrap_or_default().to_vec(),
        left: left.next().unwrap_or_default().to_vec(),
        ..state.clone()
    };
    (0..count).map(part).collect()
}
