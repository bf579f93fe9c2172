//! The people whose messages were imported from other chats, and the rooms in which they were. Nobody can sign in as such
//! a person, and the name is not reserved, until the operator lets the owner claim it.
//!
//! The name of a conversation follows from its people, and a claim can put another user in a person's place. So a group
//! message stays in a room of its own, and is shown in the conversation of whoever owns its people now.

pub(super) mod decided_here;

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::ops::Bound;

use chat_protocol::fact::imports::UndoneImport;
use chat_protocol::fact::imports::{ImportedAccess, ImportedProfile, ImportedRoom};
use chat_protocol::fact::{Change, Fact, ImportedPerson};
use chat_protocol::{Origin, RoomName, Ts, Uid, UserName};

use super::decide::{Decision, Decisions};
use super::history::Subject;
use super::{Accounts, Facts, FormerUserRecords};

#[derive(Debug, Default, PartialEq)]
pub struct ImportedPeople(Imports);

#[derive(Clone, Debug, Default, PartialEq)]
struct Imports {
    people: BTreeMap<Uid, ImportedPerson>,
    profiles: HashMap<Uid, ImportedProfile>,
    /// The addresses that later runs have replaced, each with that run's log and the person. An undo brings them back.
    former_addresses: Vec<(String, Uid, Option<String>)>,
    /// The names that people had in earlier exports.
    former_names: HashMap<Uid, Vec<UserName>>,
    /// By their ids.
    rooms: BTreeMap<String, ListedRoom>,
    /// The ids of the rooms that list each person.
    rooms_by_person: HashMap<Uid, Vec<String>>,
    /// For each room that is shown in a conversation, that conversation.
    shown_in: HashMap<RoomName, RoomName>,
    /// The reverse of `shown_in`.
    earlier: HashMap<RoomName, Vec<RoomName>>,
    /// The people whose claim was undone once.
    disputed: HashSet<Uid>,
    /// The people whom an undo has removed. The node may still know their names.
    forgotten: HashSet<Uid>,
    /// The logs of the undone imports, in the order of the decisions.
    undone: Vec<Origin>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ListedRoom {
    /// Its `joined` and `left` are empty.
    pub state: ImportedRoom,
    pub members: BTreeSet<Uid>,
    /// The log of the run that has listed the room last.
    log: String,
}

impl ImportedPeople {
    /// Collects the people of all imports. An undo removes what came before it.
    pub(super) fn new(decisions: &Decisions, former: &FormerUserRecords) -> ImportedPeople {
        let mut imports = ImportedPeople::default();
        for decision in &decisions.additions {
            imports.apply(decision.change(), &decision.fact.why);
        }
        imports.link_conversations(former);
        imports.index_people();
        imports
    }

    /// Returns what a dry run would make of this.
    pub(crate) fn with(&self, changes: &[Change], former: &FormerUserRecords) -> ImportedPeople {
        let mut imports = ImportedPeople(self.0.clone());
        changes.iter().for_each(|change| imports.apply(change, ""));
        imports.link_conversations(former);
        imports.index_people();
        imports
    }

    pub fn get(&self, uid: &Uid) -> Option<&ImportedPerson> {
        self.0.people.get(uid)
    }

    pub fn iter(&self) -> impl Iterator<Item = &ImportedPerson> {
        self.0.people.values()
    }

    pub(crate) fn undone(&self) -> &[Origin] {
        &self.0.undone
    }

    pub(crate) fn profile(&self, uid: &Uid) -> Option<&ImportedProfile> {
        self.0.profiles.get(uid)
    }

    /// Returns the names under which the person's messages are stored.
    pub(crate) fn names_of(&self, uid: &Uid) -> impl Iterator<Item = &UserName> {
        let former = self.0.former_names.get(uid).into_iter().flatten();
        self.get(uid)
            .map(|person| &person.name)
            .into_iter()
            .chain(former)
    }

    /// Returns whether an import has brought the person, even if it was undone.
    pub(crate) fn has_had(&self, uid: &Uid) -> bool {
        self.0.people.contains_key(uid) || self.0.forgotten.contains(uid)
    }

    pub(crate) fn is_disputed(&self, uid: &Uid) -> bool {
        self.0.disputed.contains(uid)
    }

    pub(crate) fn room(&self, id: &str) -> Option<&ListedRoom> {
        self.0.rooms.get(id)
    }

    pub(crate) fn lists_as_private(&self, room: &RoomName) -> bool {
        if room.is_of_private_room() {
            self.room(room.as_str()).is_some()
        } else {
            self.rooms().any(|listed| {
                listed.state.room == *room && listed.state.access == ImportedAccess::Private
            })
        }
    }

    pub(crate) fn rooms(&self) -> impl Iterator<Item = &ListedRoom> {
        self.0.rooms.values()
    }

    /// Returns the rooms that list any of these people.
    pub(crate) fn rooms_of(&self, people: &[Uid]) -> impl Iterator<Item = &ListedRoom> {
        let ids = people
            .iter()
            .filter_map(|uid| self.0.rooms_by_person.get(uid));
        BTreeSet::from_iter(ids.flatten())
            .into_iter()
            .filter_map(|id| self.room(id))
    }

    /// Returns the room in which people see the messages of `room`. That is nearly always the same.
    pub(crate) fn shown_room<'a>(&'a self, room: &'a RoomName) -> &'a RoomName {
        self.0.shown_in.get(room).unwrap_or(room)
    }

    pub(crate) fn is_shown_elsewhere(&self, room: &RoomName) -> bool {
        self.0.shown_in.contains_key(room)
    }

    /// Returns the other rooms whose messages people see in this conversation.
    pub(crate) fn earlier_rooms(&self, room: &RoomName) -> &[RoomName] {
        self.0.earlier.get(room).map_or(&[], Vec::as_slice)
    }

    /// Returns the user who has claimed an imported person for another account, and otherwise `uid` itself.
    pub(crate) fn holder<'a>(&self, uid: &'a Uid, former: &'a FormerUserRecords) -> &'a Uid {
        let successor = self.get(uid).and_then(|_| former.successor(uid, |_| false));
        successor.unwrap_or(uid)
    }

    fn apply(&mut self, change: &Change, why: &str) {
        match change {
            Change::Imported { person } => {
                let entry = self.0.people.entry(person.uid.clone());
                entry
                    .and_modify(|known| known.rooms.extend(person.rooms.iter().cloned()))
                    .or_insert_with(|| person.clone());
            }
            Change::ImportedProfile(profile) => self.set_profile(profile.clone(), why),
            Change::ImportedRoom(room) => self.list(ImportedRoom::clone(room), why),
            Change::ImportUndone(undone) => self.undo(undone.clone()),
            Change::ClaimUndone { uid, .. } => drop(self.0.disputed.insert(uid.clone())),
            _ => {}
        }
    }

    fn set_profile(&mut self, profile: ImportedProfile, log: &str) {
        let Some(person) = self.0.people.get_mut(&profile.uid) else {
            return;
        };
        if person.name != profile.name {
            let former = self.0.former_names.entry(profile.uid.clone()).or_default();
            former.push(std::mem::replace(&mut person.name, profile.name.clone()));
        }
        let uid = profile.uid.clone();
        let email = profile.email.clone();
        let before = self.0.profiles.insert(uid.clone(), profile);
        if let Some(before) = before.filter(|before| before.email != email) {
            self.0
                .former_addresses
                .push((log.to_owned(), uid, before.email));
        }
    }

    fn list(&mut self, mut state: ImportedRoom, log: &str) {
        let known = self.0.rooms.remove(&state.id);
        let mut members = known.map(|listed| listed.members).unwrap_or_default();
        members.extend(std::mem::take(&mut state.joined));
        for uid in std::mem::take(&mut state.left) {
            members.remove(&uid);
        }
        let id = state.id.clone();
        let log = log.to_owned();
        self.0.rooms.insert(
            id,
            ListedRoom {
                state,
                members,
                log,
            },
        );
    }

    fn undo(&mut self, UndoneImport { log, people, rooms }: UndoneImport) {
        for uid in &people {
            self.0.people.remove(uid);
            self.0.profiles.remove(uid);
            self.0.former_names.remove(uid);
        }
        self.0
            .former_addresses
            .retain(|(_, uid, _)| !people.contains(uid));
        for (_, uid, email) in self
            .0
            .former_addresses
            .extract_if(.., |(of, ..)| of == log.as_str())
        {
            self.0
                .profiles
                .entry(uid)
                .and_modify(|profile| profile.email = email);
        }
        self.0.forgotten.extend(people);
        let rooms = HashSet::<_>::from_iter(rooms);
        for person in self.0.people.values_mut() {
            person.rooms.retain(|(room, _)| !rooms.contains(room));
        }
        self.0
            .rooms
            .retain(|_, listed| !rooms.contains(&listed.state.room));
        // An export that is older than the undone one counts again.
        for listed in self
            .0
            .rooms
            .values_mut()
            .filter(|listed| listed.log == log.as_str())
        {
            listed.state.as_of = Ts(0);
        }
        if !self.0.undone.contains(&log) {
            self.0.undone.push(log);
        }
    }

    fn index_people(&mut self) {
        self.0.rooms_by_person.clear();
        for (id, room) in &self.0.rooms {
            for uid in &room.members {
                self.0
                    .rooms_by_person
                    .entry(uid.clone())
                    .or_default()
                    .push(id.clone());
            }
        }
    }

    fn link_conversations(&mut self, former: &FormerUserRecords) {
        let mut shown_in = HashMap::new();
        let mut earlier = HashMap::<_, Vec<_>>::new();
        for ListedRoom { state, members, .. } in self.rooms() {
            if state.access == ImportedAccess::Conversation {
                let people = members.iter().map(|uid| self.holder(uid, former).clone());
                let shown = RoomName::of_conversation(&people.collect());
                if shown != state.room {
                    shown_in.insert(state.room.clone(), shown.clone());
                    earlier.entry(shown).or_default().push(state.room.clone());
                }
            }
        }
        self.0.shown_in = shown_in;
        self.0.earlier = earlier;
    }
}

impl Accounts {
    /// Returns the user, and the imported people whom they have claimed for their account.
    pub(crate) fn with_claimed(&self, uid: &Uid) -> Vec<Uid> {
        let former = self.former_users.former(uid, |_| false).into_iter();
        let claimed = former.filter(|former_uid| self.imported.get(former_uid).is_some());
        std::iter::once(uid).chain(claimed).cloned().collect()
    }

    /// Returns the people who were active in the other chat, and whom nobody has claimed yet.
    pub(crate) fn expected_people(&self) -> impl Iterator<Item = &Uid> {
        self.expected_from(Bound::Unbounded)
    }

    pub(crate) fn expected_from(&self, start: Bound<Uid>) -> impl Iterator<Item = &Uid> {
        let people = self.imported.0.people.range((start, Bound::Unbounded));
        people
            .map(|(uid, _)| uid)
            .filter(|uid| self.is_expected(uid))
    }

    pub(crate) fn is_expected(&self, uid: &Uid) -> bool {
        self.imported
            .profile(uid)
            .is_some_and(|profile| !profile.inactive)
            && self.is_guest(uid)
            && !self.is_removed(uid)
            && self.imported.holder(uid, &self.former_users) == uid
    }

    /// Returns the full name that the user has chosen, or else the one from the other chat. It may be empty.
    pub(crate) fn full_name(&self, uid: &Uid) -> String {
        let chosen = self
            .settings
            .get(uid)
            .and_then(|settings| settings.full_name.clone());
        let of_person = |person: &Uid| self.imported.profile(person)?.full_name.clone();
        let imported = || self.with_claimed(uid).iter().find_map(of_person);
        chosen.or_else(imported).unwrap_or_default()
    }
}

impl Facts {
    /// Returns the profiles of the people who are erased, or whose import was undone, each without its personal data.
    pub(super) fn spent_profiles(&self, users: &[Uid]) -> Vec<(&Decision, Change)> {
        let accounts = self.accounts();
        let is_gone =
            |uid: &Uid| accounts.erased.contains(uid) || accounts.imported.get(uid).is_none();
        // Most calls are about a member who has changed a setting.
        if !users
            .iter()
            .any(|uid| accounts.erased.contains(uid) || accounts.is_guest(uid))
        {
            return Vec::new();
        }
        let decisions = self.state.history.counted(&Subject::Imports).iter();
        let blanks = decisions.filter_map(|decision| {
            let change = decision.change();
            let is_spent =
                matches!(change, Change::ImportedProfile(profile) if is_gone(&profile.uid));
            let blank = change
                .blank()
                .filter(|blank| is_spent && !decision.is_exactly(blank))?;
            Some((decision, blank))
        });
        blanks.collect()
    }
}

/// Returns whether the fact takes an account back from somebody who has claimed it by a code. Its empty password hash
/// stands for no password.
pub(super) fn undoes_claim(fact: &Fact) -> bool {
    let mut changes = fact.changes.iter();
    changes.any(|change| matches!(change, Change::ClaimUndone { .. }))
}
