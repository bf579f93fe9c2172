//! The people who are online in a channel, as one client has been told.
//!
//! A thousand clients in one room each need the same thousand names. So the bridge stores each person once, and a roster
//! has one bit for them. A roster shows only what its own connection has put into it.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use chat_common::lock::lock;
use chat_protocol::Uid;
use chat_protocol::server::UserInfo;
use smallvec::SmallVec;

/// The people in the rosters of all connections. An entry ends with the last roster that has it.
#[derive(Debug, Default)]
pub struct People(Mutex<Table>);

#[derive(Debug, Default)]
struct Table {
    /// Each entry is a person and the number of rosters that have them.
    entries: Vec<(UserInfo, u32)>,
    free: Vec<u32>,
    /// A person has several entries while some connections do not know of a new name or away state yet.
    by_uid: HashMap<Uid, SmallVec<u32, 2>>,
}

#[derive(Debug)]
pub struct Roster {
    people: Arc<People>,
    entries: BitSet,
}

/// A sparse set of numbers: for each block of 32 that has some, its number and its bits, in order.
#[derive(Debug, Default)]
struct BitSet(Vec<(u32, u32)>);

impl Roster {
    pub fn new(people: Arc<People>) -> Roster {
        let entries = BitSet::default();
        Roster { people, entries }
    }

    pub fn get(&self, uid: &Uid) -> Option<UserInfo> {
        let table = lock(&self.people.0);
        let entry = self.entry_of(&table, uid)?;
        Some(table.person(entry).clone())
    }

    pub fn by_name(&self, name: &str) -> Option<UserInfo> {
        let table = lock(&self.people.0);
        let mut people = self.entries.iter().map(|entry| table.person(entry));
        let found = people.find(|person| person.name.eq_ignore_ascii_case(name));
        found.cloned()
    }

    pub fn all(&self) -> Vec<UserInfo> {
        let table = lock(&self.people.0);
        let people = self.entries.iter().map(|entry| table.person(entry));
        people.cloned().collect()
    }

    /// Adds or replaces a person, and returns the former state.
    pub fn insert(&mut self, person: &UserInfo) -> Option<UserInfo> {
        let former = self.remove(&person.uid);
        let entry = lock(&self.people.0).acquire(person);
        self.entries.toggle(entry);
        former
    }

    pub fn remove(&mut self, uid: &Uid) -> Option<UserInfo> {
        let mut table = lock(&self.people.0);
        let entry = self.entry_of(&table, uid)?;
        let person = table.person(entry).clone();
        table.release(entry);
        self.entries.toggle(entry);
        Some(person)
    }

    fn entry_of(&self, table: &Table, uid: &Uid) -> Option<u32> {
        let mut entries = table.by_uid.get(uid)?.iter().copied();
        entries.find(|entry| self.entries.contains(*entry))
    }
}

impl Drop for Roster {
    fn drop(&mut self) {
        let mut table = lock(&self.people.0);
        self.entries.iter().for_each(|entry| table.release(entry));
    }
}

impl Table {
    fn person(&self, entry: u32) -> &UserInfo {
        &self.entries[entry as usize].0
    }

    fn acquire(&mut self, person: &UserInfo) -> u32 {
        let mut known = self.by_uid.get(&person.uid).into_iter().flatten();
        if let Some(&entry) = known.find(|entry| self.person(**entry) == person) {
            self.entries[entry as usize].1 += 1;
            return entry;
        }
        let entry = self.free.pop().unwrap_or(self.entries.len() as u32);
        match self.entries.get_mut(entry as usize) {
            Some(free) => *free = (person.clone(), 1),
            None => self.entries.push((person.clone(), 1)),
        }
        self.by_uid
            .entry(person.uid.clone())
            .or_default()
            .push(entry);
        entry
    }

    fn release(&mut self, entry: u32) {
        let (person, rosters) = &mut self.entries[entry as usize];
        *rosters -= 1;
        if *rosters > 0 {
            return;
        }
        self.free.push(entry);
        if let Some(known) = self.by_uid.get_mut(&person.uid) {
            known.retain(|other| *other != entry);
            if known.is_empty() {
                self.by_uid.remove(&person.uid);
            }
        }
    }
}

impl BitSet {
    fn block(&self, number: u32) -> Result<usize, usize> {
        self.0
            .binary_search_by_key(&(number / 32), |(block, _)| *block)
    }

    fn contains(&self, number: u32) -> bool {
        let bit = 1 << (number % 32);
        self.block(number).is_ok_and(|at| self.0[at].1 & bit != 0)
    }

    fn toggle(&mut self, number: u32) {
        let bit = 1 << (number % 32);
        match self.block(number) {
            Ok(at) if self.0[at].1 == bit => drop(self.0.remove(at)),
            Ok(at) => self.0[at].1 ^= bit,
            Err(at) => self.0.insert(at, (number / 32, bit)),
        }
    }

    fn iter(&self) -> impl Iterator<Item = u32> {
        self.0.iter().flat_map(|&(block, bits)| {
            let set = (0..32).filter(move |bit| bits & (1 << bit) != 0);
            set.map(move |bit| block * 32 + bit)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn person(number: u32, name: &str) -> UserInfo {
        UserInfo {
            name: name.to_owned(),
            uid: Uid::parse(&format!("user{number}")).unwrap(),
            away: false,
        }
    }

    #[test]
    fn rosters_share_people_but_each_keeps_its_own_view() {
        let people = Arc::new(People::default());
        let [mut one, mut two] = [(); 2].map(|()| Roster::new(Arc::clone(&people)));
        for number in 0..100 {
            one.insert(&person(number, "bob"));
            two.insert(&person(number, "bob"));
        }
        assert_eq!(lock(&people.0).entries.len(), 100);
        assert_eq!(one.insert(&person(7, "rob")), Some(person(7, "bob")));
        assert_eq!(one.by_name("ROB"), Some(person(7, "rob")));
        assert_eq!(two.by_name("rob"), None);
        assert_eq!(two.remove(&person(7, "").uid), Some(person(7, "bob")));
        assert_eq!((one.all().len(), two.all().len()), (100, 99));
        drop((one, two));
        let table = lock(&people.0);
        assert!(table.by_uid.is_empty() && table.free.len() == table.entries.len());
    }
}
