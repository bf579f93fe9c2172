//! Names that are reserved for members, and the recent former names of members and guests.

use std::collections::HashMap;
use std::sync::Arc;

use super::Names;
use crate::node::accounts::facts::Accounts;
use crate::protocol::names::NameKey;
use crate::protocol::presence::UserRecord;
use crate::protocol::{Ts, Uid};

impl Names {
    /// Reserves the names of members, their recent former names, and the recent names of guests who now use another
    /// account. This replaces the reservations from the last call.
    pub fn reserve(&mut self, accounts: &Accounts, now: Ts) {
        let names = accounts.names();
        let mut reserved = HashMap::new();
        self.members.clear();
        for (key, uid, name) in names {
            reserved.insert(key.clone(), uid.clone());
            self.members.insert(uid.clone(), name.clone());
        }
        for (key, uid) in accounts.former_names(now) {
            reserved.entry(key.clone()).or_insert_with(|| uid.clone());
        }
        self.imported = Arc::clone(&accounts.imported);
        self.former_users = Arc::clone(accounts.former_users());
        for (name, uid) in self.former_users.reserved_names(now) {
            reserved.entry(name.key()).or_insert_with(|| uid.clone());
        }
        let is_new = |(key, uid): &(&NameKey, &Uid)| self.reserved.get(*key) != Some(*uid);
        let new = reserved.iter().filter(is_new).map(|(key, _)| key.clone());
        self.newly_reserved.extend(new);
        self.reserved = reserved;
    }

    /// Updates a member's record to use the name that is reserved for that member. If the name has changed, returns the
    /// member's new record, which the caller must store.
    pub fn take_reserved_name(&mut self, uid: &Uid, now: Ts) -> Option<UserRecord> {
        let reserved = self.members.get(uid)?.clone();
        let is_new = self.users.get(uid)?.record.name != reserved;
        is_new.then(|| self.rename(uid, reserved, now)).flatten()
    }

    /// Returns whether the name is reserved for a member other than `uid`.
    pub(super) fn is_members(&self, key: &NameKey, uid: &Uid) -> bool {
        let holder = self.reserved.get(key);
        holder.is_some_and(|holder| holder != uid && !self.former_users.contains(holder))
    }
}
