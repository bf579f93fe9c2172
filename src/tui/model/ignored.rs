//! Ignored users, whose messages the client hides. The list holds names, not user ids: a guest may come back with a new
//! id, but should stay ignored.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::protocol::{NameKey, UserName};

/// The ignored names, spelled as the user typed them. Names that look alike, such as `Bob` and `bob`, have the same
/// key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IgnoredUsers(Arc<BTreeMap<NameKey, UserName>>);

impl IgnoredUsers {
    /// Returns whether the user with this name is ignored.
    pub fn contains(&self, name: &str) -> bool {
        !self.is_empty() && UserName::parse(name).is_ok_and(|name| self.0.contains_key(&name.key()))
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether `others` contains all names of this list.
    pub fn is_subset(&self, others: &IgnoredUsers) -> bool {
        self.0.keys().all(|name| others.0.contains_key(name))
    }

    /// Adds the name, or removes it if present. Returns whether the name is ignored afterwards.
    pub fn toggle(&mut self, name: &UserName) -> bool {
        let names = Arc::make_mut(&mut self.0);
        let key = name.key();
        let was_there = names.remove(&key).is_some();
        if !was_there {
            names.insert(key, name.clone());
        }
        !was_there
    }

    pub fn names(&self) -> Vec<UserName> {
        self.0.values().cloned().collect()
    }
}

impl FromIterator<UserName> for IgnoredUsers {
    fn from_iter<T: IntoIterator<Item = UserName>>(names: T) -> IgnoredUsers {
        let names = names.into_iter().map(|name| (name.key(), name));
        IgnoredUsers(Arc::new(names.collect()))
    }
}
