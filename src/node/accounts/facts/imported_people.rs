//! The people whose messages were imported from other chats. Nobody can sign in as such a person, and the name is not
//! reserved, until the operator lets the owner claim it.

use std::collections::{BTreeMap, HashSet};

use chat_protocol::fact::extensions::{ExtensionChange, UndoneImport};
use chat_protocol::fact::{Change, ImportedPerson};
use chat_protocol::{ChangeExt, Origin, Uid};

use super::decide::Decisions;

#[derive(Debug, Default, PartialEq)]
pub struct ImportedPeople(Imports);

#[derive(Debug, Default, PartialEq)]
struct Imports {
    people: BTreeMap<Uid, ImportedPerson>,
    /// The logs of the undone imports, in the order of the decisions.
    undone: Vec<Origin>,
}

impl ImportedPeople {
    /// Collects the people of all imports. A person keeps the first name, and has the private rooms of every import. An
    /// undo removes what came before it.
    pub(super) fn new(decisions: &Decisions) -> ImportedPeople {
        let mut imports = ImportedPeople::default();
        for decision in &decisions.additions {
            if let Change::Imported { person } = decision.change() {
                let entry = imports.0.people.entry(person.uid.clone());
                entry
                    .and_modify(|known| known.rooms.extend(person.rooms.iter().cloned()))
                    .or_insert_with(|| person.clone());
            } else if let Some(ExtensionChange::ImportUndone(undone)) =
                decision.change().extension()
            {
                imports.undo(undone);
            }
        }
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

    fn undo(&mut self, UndoneImport { log, people, rooms }: UndoneImport) {
        if !self.0.undone.contains(&log) {
            self.0.undone.push(log);
        }
        for uid in &people {
            self.0.people.remove(uid);
        }
        let rooms = HashSet::<_>::from_iter(rooms);
        for person in self.0.people.values_mut() {
            person.rooms.retain(|(room, _)| !rooms.contains(room));
        }
    }
}
