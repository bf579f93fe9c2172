//! Makes a holder's roles agree with the newest lists of the imports, as far as people have not decided them.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use chat_protocol::fact::imports::{BY_IMPORT, ImportedAccess};
use chat_protocol::fact::{Author, Change, Rank, RoomRole};
use chat_protocol::register::{Register, Switch};
use chat_protocol::soft::SoftRow;
use chat_protocol::{Refusal, RoomKey, RoomName, Ts, Uid};

use crate::accounts::facts::{Accounts, DecidedHere, Decider, ImportedPeople};
use crate::features::{people, rooms};
use crate::online::people::People;
use crate::shared::Shared;

/// Maximum changes in one fact, so that the fact fits into a frame between nodes.
const CHANGES_PER_FACT: usize = 400;

/// The lists by which rooms are given out. In a dry run, they have what the run would store.
pub(super) struct Lists {
    pub imported: Arc<ImportedPeople>,
    pub decided: Arc<DecidedHere>,
    pub allows_externals: bool,
    pub dry_run: bool,
    pub now: Ts,
}

pub(super) struct Holder {
    pub uid: Uid,
    /// The people whose rooms the user gets.
    pub people: Vec<Uid>,
    /// False while nobody has claimed the person or has a code. Such a person gets a role only as a room's moderator, or
    /// with the others of a conversation.
    pub has_arrived: bool,
    /// A person whom the user has claimed by mistake.
    pub gives_back: Option<Uid>,
}

/// A room in which an import lists one of a holder's people.
pub(super) struct Place {
    /// For a group message, this is the conversation.
    pub room: RoomName,
    pub label: RoomName,
    pub access: ImportedAccess,
    /// The holders of a private room's moderators, or of all people of a conversation.
    pub people: BTreeSet<Uid>,
}

/// The lines for the summary of an import.
#[derive(Default)]
pub(super) struct Outcome {
    pub removals: Vec<String>,
    pub notes: Vec<String>,
}

struct Plan<'a> {
    people: &'a People,
    accounts: &'a Accounts,
    lists: &'a Lists,
    holder: &'a Holder,
    changes: Vec<Change>,
    rows: Vec<SoftRow>,
    /// The rooms and the labels that `changes` give to users.
    given: HashSet<(Uid, RoomName)>,
    labels: HashSet<(Uid, RoomName)>,
    becomes_external: bool,
    outcome: Outcome,
}

impl Lists {
    pub(super) fn read(shared: &Shared) -> Lists {
        let imported = shared
            .accounts
            .read(|accounts| Arc::clone(&accounts.imported));
        Lists {
            now: shared.now(),
            allows_externals: people::check_external_possible(shared).is_ok(),
            decided: shared.accounts.decided_here(),
            imported,
            dry_run: false,
        }
    }

    pub(super) fn places(&self, accounts: &Accounts, holder: &Holder) -> Vec<Place> {
        let holders = |people: &mut dyn Iterator<Item = &Uid>| {
            let holder = |uid| self.imported.holder(uid, accounts.former_users()).clone();
            people.map(holder).collect()
        };
        let listed = self.imported.rooms_of(&holder.people);
        let listed = listed.map(|listed| Place {
            room: self.imported.shown_room(&listed.state.room).clone(),
            label: listed.state.name.clone(),
            access: listed.state.access,
            people: match listed.state.access {
                ImportedAccess::Conversation => holders(&mut listed.members.iter()),
                _ => holders(&mut listed.state.moderators.iter()),
            },
        });
        // Our own exports have no lists, and versions up to 0.3.0 recorded none.
        let people = holder
            .people
            .iter()
            .filter_map(|person| self.imported.get(person));
        let unlisted = people.flat_map(|person| &person.rooms);
        let unlisted = unlisted.filter(|(room, _)| self.imported.room(room.as_str()).is_none());
        let unlisted = unlisted.map(|(room, label)| Place {
            room: room.clone(),
            label: label.clone(),
            access: ImportedAccess::Private,
            people: BTreeSet::new(),
        });
        let mut seen = HashSet::new();
        let all = listed.chain(unlisted);
        all.filter(|place| seen.insert(place.room.clone()))
            .collect()
    }

    pub(super) fn is_listed_as_open(&self, room: &RoomName) -> bool {
        self.imported
            .rooms()
            .any(|listed| listed.state.room == *room)
    }
}

impl Holder {
    pub(super) fn of(shared: &Shared, uid: &Uid) -> Holder {
        Holder {
            uid: uid.clone(),
            people: shared.accounts.read(|accounts| accounts.with_claimed(uid)),
            has_arrived: true,
            gives_back: None,
        }
    }
}

pub(super) async fn settle(
    shared: &Shared,
    lists: &Lists,
    holder: &Holder,
) -> Result<Outcome, Refusal> {
    let (changes, rows, becomes_external, outcome) = {
        let people = shared.lock_people();
        shared.accounts.read(|accounts| {
            let mut plan = Plan {
                people: &people,
                accounts,
                lists,
                holder,
                changes: Vec::new(),
                rows: Vec::new(),
                given: HashSet::new(),
                labels: HashSet::new(),
                becomes_external: false,
                outcome: Outcome::default(),
            };
            plan.make();
            (plan.changes, plan.rows, plan.becomes_external, plan.outcome)
        })
    };
    if lists.dry_run {
        return Ok(outcome);
    }
    if becomes_external {
        people::check_external_possible(shared)?;
    }
    if !rows.is_empty() {
        shared.store_rows(rows).await?;
    }
    for changes in changes.chunks(CHANGES_PER_FACT) {
        shared
            .decide(Author::Machine, BY_IMPORT, changes.to_vec())
            .await?;
    }
    Ok(outcome)
}

impl Plan<'_> {
    fn make(&mut self) {
        let accounts = self.accounts;
        let holder = self.holder;
        let places = self.lists.places(accounts, holder);
        let rooms = HashSet::from_iter(places.iter().map(|place| &place.room));
        self.leave_private_rooms(&rooms);
        if accounts.erased.contains(&holder.uid) {
            return;
        }
        self.settle_external(&places, &rooms);
        for place in &places {
            let is_member = accounts.may_see(&place.room, &holder.uid);
            match place.access {
                ImportedAccess::Private if holder.has_arrived || is_member => {
                    place
                        .people
                        .iter()
                        .for_each(|person| self.enter(place, person));
                    self.enter(place, &holder.uid);
                }
                ImportedAccess::Conversation if holder.has_arrived => self.converse(place),
                _ => {}
            }
        }
    }

    fn leave_private_rooms(&mut self, listed: &HashSet<&RoomName>) {
        let accounts = self.accounts;
        let imported = &self.lists.imported;
        let uid = &self.holder.uid;
        let given_back = self
            .holder
            .gives_back
            .as_ref()
            .and_then(|person| imported.get(person));
        for room in accounts.rooms.rooms_of(uid) {
            let was_given_back =
                given_back.is_some_and(|person| person.rooms.iter().any(|place| place.0 == *room));
            let is_member = accounts
                .rooms
                .get(room)
                .is_some_and(|private| private.member(uid).is_some());
            let label = accounts.rooms.label_of(room, uid);
            let Some(label) = label.filter(|_| is_member && !room.is_of_conversation()) else {
                continue;
            };
            if listed.contains(room) || !(was_given_back || imported.lists_as_private(room)) {
                continue;
            }
            match self.lists.decided.decider(room, uid) {
                Some(Decider::Import) => {}
                Some(Decider::Both) if was_given_back => {}
                Some(Decider::Both) => {
                    let name = self.name_of(uid);
                    let note = format!(
                        "{name} has left &{label}, but stays in it: somebody has set that role here"
                    );
                    self.outcome.notes.push(note);
                    continue;
                }
                Some(Decider::People) | None => continue,
            }
            self.push_role(room, uid, RoomRole::None, label.clone());
            if self.holder.has_arrived && !imported.is_shown_elsewhere(room) {
                let removal = format!("{} from &{label}", self.name_of(uid));
                self.outcome.removals.push(removal);
            }
        }
    }

    fn enter(&mut self, place: &Place, uid: &Uid) {
        let accounts = self.accounts;
        let room = &place.room;
        let is_guest = accounts.is_external(uid) || self.is_imported_guest(uid);
        let role = if place.people.contains(uid) && !is_guest {
            RoomRole::Manager
        } else {
            RoomRole::Member
        };
        let private = accounts.rooms.get(room);
        let is_settled = private
            .and_then(|private| private.member(uid))
            .is_some_and(|member| {
                // Without a moderator from the list, the longest member is one, whatever their role.
                member.has_manager_role == (role == RoomRole::Manager) || place.people.is_empty()
            });
        if !is_settled && self.lists.decided.is_open_to_imports(room, uid) {
            let wanted = private
                .and_then(|private| private.name())
                .unwrap_or(&place.label);
            self.give_role(room, uid, role, wanted);
        }
    }

    /// All people enter a conversation together. It is closed for them until they land in it, or somebody writes.
    fn converse(&mut self, place: &Place) {
        let room = &place.room;
        let closed = Switch::default().turned(true).turned(false);
        for uid in &place.people {
            if self.accounts.rooms.label_of(room, uid).is_none() {
                let others = place.people.iter().filter(|other| *other != uid);
                let wanted = rooms::conversation_label(others.map(|other| self.name_of(other)));
                self.give_role(room, uid, RoomRole::Member, &wanted);
                let key = RoomKey::Room(room.clone());
                self.rows.extend([
                    SoftRow::Room { room: room.clone() },
                    Register::own_room(uid.clone(), key.clone()).row(closed),
                    Register::own_room_by_import(uid, key).row(closed),
                ]);
            }
        }
    }

    /// An account that existed before its claim keeps its status.
    fn settle_external(&mut self, places: &[Place], listed: &HashSet<&RoomName>) {
        let accounts = self.accounts;
        let lists = self.lists;
        let holder = self.holder;
        let uid = &holder.uid;
        let external = accounts.external(&holder.uid);
        let is_guest = holder.people.contains(uid) && self.is_imported_guest(uid);
        let until = lists
            .imported
            .profile(uid)
            .and_then(|profile| profile.until);
        if !lists.decided.status.contains(uid) {
            if let Some(external) = external.filter(|_| !is_guest) {
                return self.changes.extend(external.ending(uid));
            }
            if until.is_some() && external.is_some_and(|external| external.until != until) {
                self.changes.push(Change::External {
                    uid: uid.clone(),
                    on: true,
                    until,
                });
            }
            self.becomes_external = external.is_none()
                && is_guest
                && holder.has_arrived
                && lists.allows_externals
                && accounts.rank(uid) <= Rank::Member;
        }
        if self.becomes_external {
            let room_of = |change: &Change| match change {
                Change::RoomRole { room, .. } => Some(room.clone()),
                _ => None,
            };
            // A role that the import has just given or taken stays so.
            let settled = Vec::from_iter(self.changes.iter().filter_map(room_of));

            let mut changes = accounts.making_external(uid, until, lists.now);
            changes.retain(|change| room_of(change).is_none_or(|room| !settled.contains(&room)));
            self.changes.extend(changes);
            if !accounts.is_guest(&holder.uid) {
                let name = self.name_of(&holder.uid);
                let removal = format!("{name}, a guest, from all open rooms but their channels");
                self.outcome.removals.push(removal);
            }
        } else if external.is_none() {
            return;
        }
        let seen = external
            .map(|external| external.rooms.clone())
            .unwrap_or_default();
        let open = places
            .iter()
            .filter(|place| place.access == ImportedAccess::Open);
        let new = open
            .map(|place| &place.room)
            .filter(|room| !seen.contains(room));
        let new = new.filter(|room| !accounts.rooms.is_private(room));
        let lost = seen
            .iter()
            .filter(|room| !listed.contains(room) && lists.is_listed_as_open(room));
        for (room, on) in new
            .map(|room| (room, true))
            .chain(lost.map(|room| (room, false)))
        {
            if lists.decided.is_open_to_imports(room, uid) {
                let uid = uid.clone();
                let room = room.clone();
                if !on && holder.has_arrived {
                    let shown = accounts.room_names.name_of(&room);
                    self.outcome
                        .removals
                        .push(format!("{} from {shown}", self.name_of(&uid)));
                }
                self.changes.push(Change::ExternalRoom { uid, room, on });
            }
        }
    }

    fn give_role(&mut self, room: &RoomName, uid: &Uid, role: RoomRole, wanted: &RoomName) {
        if !self.given.insert((uid.clone(), room.clone())) {
            return;
        }
        let rooms = &self.accounts.rooms;
        let label = rooms.label_of(room, uid).cloned().unwrap_or_else(|| {
            let numbered = (2..).map(|number| wanted.numbered(number));
            let mut labels = std::iter::once(wanted.clone()).chain(numbered);
            let free = labels.find(|label| {
                rooms.free_label(label, uid) == *label
                    && self.labels.insert((uid.clone(), label.clone()))
            });
            free.unwrap_or_else(|| wanted.clone())
        });
        self.push_role(room, uid, role, label);
    }

    fn push_role(&mut self, room: &RoomName, uid: &Uid, role: RoomRole, label: RoomName) {
        let room = room.clone();
        let uid = uid.clone();
        self.changes.push(Change::RoomRole {
            room,
            uid,
            role,
            label,
        });
    }

    fn is_imported_guest(&self, uid: &Uid) -> bool {
        self.lists
            .imported
            .profile(uid)
            .is_some_and(|profile| profile.guest)
    }

    fn name_of(&self, uid: &Uid) -> String {
        let imported = || self.lists.imported.get(uid).map(|person| &person.name);
        let name = self.people.name(uid).or_else(imported);
        name.map_or_else(|| format!("={uid}"), ToString::to_string)
    }
}
