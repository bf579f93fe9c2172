//! Ignored users, whose messages the client hides. The list holds names, because a guest may come back with a new id,
//! and ids, because a member may take a new name.

use std::collections::BTreeMap;
use std::sync::Arc;

use chat_protocol::{NameKey, Uid, UserName};

/// The ignored names, spelled as the user typed them. Names that look alike, such as `Bob` and `bob`, have the same
/// key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IgnoredUsers(NamesAndIds);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct NamesAndIds {
    names: Arc<BTreeMap<NameKey, UserName>>,
    /// The ids that the client knows of these people, each with its name in `names`.
    ids: Arc<BTreeMap<Uid, UserName>>,
}

impl IgnoredUsers {
    /// Returns whether the user with this name is ignored.
    pub fn contains(&self, name: &str) -> bool {
        !self.is_empty()
            && UserName::parse(name).is_ok_and(|name| self.0.names.contains_key(&name.key()))
    }

    pub fn is_empty(&self) -> bool {
        self.0.names.is_empty()
    }

    /// Returns whether `others` contains all names of this list.
    pub fn is_subset(&self, others: &IgnoredUsers) -> bool {
        self.0
            .names
            .keys()
            .all(|name| others.0.names.contains_key(name))
    }

    /// Adds the name, or removes it if present. Returns whether the name is ignored afterwards.
    pub fn toggle(&mut self, name: &UserName) -> bool {
        let names = Arc::make_mut(&mut self.0.names);
        let key = name.key();
        let was_there = names.remove(&key).is_some();
        Arc::make_mut(&mut self.0.ids).retain(|_, known| known.key() != key);
        if !was_there {
            names.insert(key, name.clone());
        }
        !was_there
    }

    /// Returns whether the user with this id, who has written under this name, is ignored.
    pub(crate) fn hides(&self, uid: &Uid, name: &str) -> bool {
        self.0.ids.contains_key(uid) || self.contains(name)
    }

    /// Ignores the user with this id, who has this name now.
    pub(crate) fn insert(&mut self, uid: &Uid, name: &str) {
        let Ok(name) = UserName::parse(name) else {
            return;
        };
        let names = Arc::make_mut(&mut self.0.names);
        if let Some(former) = Arc::make_mut(&mut self.0.ids).insert(uid.clone(), name.clone()) {
            names.remove(&former.key());
        }
        names.insert(name.key(), name);
    }

    pub(crate) fn ids(&self) -> &BTreeMap<Uid, UserName> {
        &self.0.ids
    }

    pub fn names(&self) -> Vec<UserName> {
        self.0.names.values().cloned().collect()
    }
}

impl FromIterator<UserName> for IgnoredUsers {
    fn from_iter<T: IntoIterator<Item = UserName>>(names: T) -> IgnoredUsers {
        let names = names.into_iter().map(|name| (name.key(), name));
        IgnoredUsers(NamesAndIds {
            names: Arc::new(names.collect()),
            ids: Arc::default(),
        })
    }
}
