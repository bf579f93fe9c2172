//! The changes of a fact, and their JSON.
//!
//! A node stores and passes on each change exactly as it has received it. A later version may add a field to any kind,
//! and if a node dropped that field, the nodes would differ for good. The store also takes other bytes for an erasure,
//! and wipes its file.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::{fmt, slice};

use serde::ser::SerializeSeq;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use serde_json::value::{RawValue, to_raw_value};

use super::Change;

/// The changes of a fact. It dereferences to a slice of them.
#[derive(Clone, Default)]
pub struct ChangeList {
    parsed: Box<[Change]>,
    /// The received JSON by index, of only those changes whose parsed form does not give it back. So it is nearly always
    /// empty, which matters because facts stay in memory.
    received: BTreeMap<usize, Box<RawValue>>,
}

impl ChangeList {
    /// Replaces a change. Its unknown fields go too, because they may be as private as the known ones.
    pub fn replace(&mut self, index: usize, change: Change) {
        self.parsed[index] = change;
        self.received.remove(&index);
    }

    /// Returns whether the change at `index` equals `change` and has no unknown fields.
    pub fn is_exactly(&self, index: usize, change: &Change) -> bool {
        self.parsed[index] == *change && !self.received.contains_key(&index)
    }

    fn received_texts(&self) -> impl Iterator<Item = (usize, &str)> {
        self.received
            .iter()
            .map(|(index, json)| (*index, json.get()))
    }
}

impl From<Vec<Change>> for ChangeList {
    fn from(changes: Vec<Change>) -> ChangeList {
        ChangeList {
            parsed: changes.into(),
            received: BTreeMap::new(),
        }
    }
}

impl Deref for ChangeList {
    type Target = [Change];

    fn deref(&self) -> &[Change] {
        &self.parsed
    }
}

impl<'a> IntoIterator for &'a ChangeList {
    type Item = &'a Change;
    type IntoIter = slice::Iter<'a, Change>;

    fn into_iter(self) -> Self::IntoIter {
        self.parsed.iter()
    }
}

impl PartialEq for ChangeList {
    fn eq(&self, other: &ChangeList) -> bool {
        self.parsed == other.parsed && self.received_texts().eq(other.received_texts())
    }
}

/// Leaves out the received JSON, which may contain a password hash.
impl fmt::Debug for ChangeList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.parsed.fmt(f)
    }
}

impl Serialize for ChangeList {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(Some(self.len()))?;
        for (index, change) in self.iter().enumerate() {
            match self.received.get(&index) {
                Some(json) => list.serialize_element(json)?,
                None => list.serialize_element(&to_json(change).map_err(ser::Error::custom)?)?,
            }
        }
        list.end()
    }
}

impl<'de> Deserialize<'de> for ChangeList {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<ChangeList, D::Error> {
        from_json(Vec::deserialize(deserializer)?).map_err(de::Error::custom)
    }
}

fn from_json(list: Vec<Box<RawValue>>) -> serde_json::Result<ChangeList> {
    let mut parsed = Vec::with_capacity(list.len());
    let mut received = BTreeMap::new();
    for (index, json) in list.into_iter().enumerate() {
        let change = serde_json::from_str(json.get())?;
        if to_json(&change)?.get() != json.get() {
            received.insert(index, json);
        }
        parsed.push(change);
    }
    Ok(ChangeList {
        parsed: parsed.into(),
        received,
    })
}

/// Writes a change as it is stored. The kinds listed here have their keys in the order of their declaration, and all
/// others in alphabetical order. A new kind belongs to the others.
fn to_json(change: &Change) -> serde_json::Result<Box<RawValue>> {
    match change {
        Change::Password { .. }
        | Change::PasswordUndone { .. }
        | Change::Name { .. }
        | Change::Rank { .. }
        | Change::Removed { .. }
        | Change::Access { .. }
        | Change::Ticket { .. }
        | Change::TicketRevoked { .. }
        | Change::TicketUsed { .. }
        | Change::App { .. }
        | Change::DeviceSignedOut { .. }
        | Change::OtherDevicesSignedOut { .. }
        | Change::RoomRole { .. }
        | Change::RoomClosed { .. }
        | Change::MessageDeleted { .. }
        | Change::Muted { .. }
        | Change::Successor { .. }
        | Change::Retention { .. }
        | Change::Forward { .. }
        | Change::Imported { .. } => to_raw_value(change),
        _ => to_raw_value(&serde_json::to_value(change)?),
    }
}
