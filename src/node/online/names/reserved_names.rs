//! Names that are reserved for members, and the recent former names of members and guests.

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::fact::{Change, Fact};
use chat_protocol::names::NameKey;
use chat_protocol::presence::UserRecord;
use chat_protocol::{Ts, Uid, UserName};

use super::Names;
use crate::accounts::facts::Accounts;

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
        self.find_guests();
        self.find_owners();
    }

    /// Updates the reservations after new facts. Looks only at the users whom they name, unless a name passes from one
    /// user to another or becomes free.
    pub(crate) fn reserve_for(&mut self, facts: &[Arc<Fact>], accounts: &Accounts, now: Ts) {
        // A recalculation of the accounts replaces these too.
        let is_same = Arc::ptr_eq(&self.imported, &accounts.imported)
            && Arc::ptr_eq(&self.former_users, accounts.former_users());
        let mut changes = facts.iter().flat_map(|fact| &fact.changes);
        let is_done = |change: &Change| {
            let is_added = change
                .uid()
                .is_none_or(|uid| self.add_member(uid, accounts, now));
            // The user may have changed the name again since.
            is_added
                && !matches!(change, Change::Name { name, .. } if !self.reserved.contains_key(&name.key()))
        };
        if !(is_same && changes.all(is_done)) {
            self.reserve(accounts, now);
        } else if facts
            .iter()
            .flat_map(|fact| &fact.changes)
            .any(|change| matches!(change, Change::Name { .. }))
        {
            self.find_owners();
        }
    }

    /// Reserves the user's name in addition to the former ones. Returns false if that is not all that has changed.
    fn add_member(&mut self, uid: &Uid, accounts: &Accounts, now: Ts) -> bool {
        let account = accounts.get(uid);
        let name = account.and_then(|account| account.name.as_ref());
        let former = self.members.get(uid);
        let Some(name) = name.filter(|_| name != former) else {
            return name == former;
        };
        let key = name.key();
        let stays_reserved = |former: &UserName| {
            accounts.former_name(uid, now) == Some(former)
                && accounts.holder(&former.key()).is_none()
        };
        if account.is_some_and(|account| account.chosen_name.is_some())
            || self.reserved.get(&key).is_some_and(|holder| holder != uid)
            || !former.is_none_or(stays_reserved)
        {
            return false;
        }
        self.members.insert(uid.clone(), name.clone());
        self.reserved.insert(key.clone(), uid.clone());
        self.newly_reserved.push(key);
        true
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

#[cfg(test)]
mod tests {
    use chat_protocol::Origin;
    use chat_protocol::fact::{Author, PasswordHash};
    use proptest::prelude::*;

    use super::*;
    use crate::accounts::facts::Facts;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(100))]

        #[test]
        fn the_reservations_after_each_fact_equal_those_of_a_restart(
            steps in proptest::collection::vec((0..3u8, 0..6u8, any::<bool>()), 0..12),
        ) {
            let mut facts = Facts::default();
            let mut names = Names::default();
            let now = Ts(1);
            for (user, name, is_own) in steps {
                let uid = Uid::parse(&format!("user{user}")).unwrap();
                let name = UserName::parse(&format!("name{name}")).unwrap();
                let by = if is_own { Author::Self_ { uid: uid.clone() } } else { Author::Machine };
                let hash = PasswordHash("hash".to_owned());
                let password = Change::Password { uid: uid.clone(), hash, replaces_lost_on: None };
                let changes = vec![password, Change::Name { uid, name }];
                let fact = facts.draft(&Origin::parse("n1-a").unwrap(), now, by, "", changes);
                let new = facts.add([Arc::new(fact)]);
                names.reserve_for(&new, facts.accounts(), now);
                let mut restarted = Names::default();
                restarted.reserve(facts.accounts(), now);
                prop_assert_eq!((&names.reserved, &names.members), (&restarted.reserved, &restarted.members));
            }
        }
    }
}
