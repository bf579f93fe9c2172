//! The people whose messages were imported from other chats. Nobody can sign in as such a person, and the name is not
//! reserved, until the operator lets the owner claim it.

use std::collections::BTreeMap;

use super::decide::Decisions;
use crate::protocol::Uid;
use crate::protocol::fact::{Change, ImportedPerson};

#[derive(Debug, Default, PartialEq)]
pub struct ImportedPeople(BTreeMap<Uid, ImportedPerson>);

impl ImportedPeople {
    /// Collects the people of all imports. A person keeps the first name, and has the private rooms of every import.
    pub(super) fn new(decisions: &Decisions) -> ImportedPeople {
        let mut people: BTreeMap<Uid, ImportedPerson> = BTreeMap::new();
        for decision in &decisions.additions {
            let Change::Imported { person } = decision.change() else {
                continue;
            };
            people
                .entry(person.uid.clone())
                .and_modify(|known| known.rooms.extend(person.rooms.iter().cloned()))
                .or_insert_with(|| person.clone());
        }
        ImportedPeople(people)
    }

    pub fn get(&self, uid: &Uid) -> Option<&ImportedPerson> {
        self.0.get(uid)
    }

    pub fn iter(&self) -> impl Iterator<Item = &ImportedPerson> {
        self.0.values()
    }
}
