//! The users who have claimed imported people. Everybody sees the imported messages and reactions as theirs.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use chat_protocol::presence::UserRecord;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, RoomName, Ts, Uid, UserName};

use super::{BRIEF_SEEN_AGE, Names};
use crate::accounts::facts::ImportedPeople;

#[derive(Debug, Default)]
pub(crate) struct Owners {
    by_person: HashMap<Uid, (Uid, UserName)>,
    /// Reactions have only names. This leaves out the imported names that are a member's here.
    by_name: HashMap<String, UserName>,
    imported: Arc<ImportedPeople>,
}

impl Owners {
    pub(crate) fn apply_to(&self, message: &mut Message) {
        if !message.origin.is_of_import() {
            return;
        }
        if let Some((owner, name)) = self.by_person.get(&message.uid) {
            message.uid = owner.clone();
            message.from = name.to_string();
        }
        self.rename_reactors(&message.id, &mut message.reactions);
    }

    pub(crate) fn rename_reactors(
        &self,
        id: &MessageId,
        reactions: &mut BTreeMap<String, Vec<String>>,
    ) {
        if self.by_name.is_empty() || self.imported.get(&id.uid()).is_none() {
            return;
        }
        for names in reactions.values_mut() {
            for name in std::mem::take(names) {
                let name = self.by_name.get(&name).map_or(name, ToString::to_string);
                if !names.contains(&name) {
                    names.push(name);
                }
            }
        }
    }
}

impl Names {
    pub(crate) fn owners(&self) -> Arc<Owners> {
        Arc::clone(&self.owners)
    }

    /// Returns the user who has claimed an imported person for another account, and otherwise `uid` itself.
    pub(crate) fn holder<'a>(&'a self, uid: &'a Uid) -> &'a Uid {
        self.imported.holder(uid, &self.former_users)
    }

    /// Returns the user, and the imported people whom they have claimed for their account.
    pub(crate) fn with_claimed<'a>(&'a self, uid: &'a Uid) -> Vec<&'a Uid> {
        let former = self.former_users.former(uid, |_| false).into_iter();
        let claimed = former.filter(|former_uid| self.imported.get(former_uid).is_some());
        std::iter::once(uid).chain(claimed).collect()
    }

    pub(crate) fn earlier_rooms(&self, room: &RoomName) -> &[RoomName] {
        self.imported.earlier_rooms(room)
    }

    /// Returns a record by which the name leads to an imported person who is expected, but is not reserved. Returns `None`
    /// if the name leads to somebody already.
    pub(crate) fn introduction(&self, uid: &Uid, now: Ts) -> Option<UserRecord> {
        let name = self.imported.get(uid)?.name.clone();
        let is_free =
            !self.reserved.contains_key(&name.key()) && !self.by_key.contains_key(&name.key());
        is_free.then(|| UserRecord {
            uid: uid.clone(),
            name,
            claimed_at: now,
            last_seen: now - BRIEF_SEEN_AGE,
        })
    }

    /// Returns whether the user is an imported person with whom nobody signs in.
    pub(crate) fn is_only_imported(&self, uid: &Uid) -> bool {
        self.imported.has_had(uid) && !self.members.contains_key(uid)
    }

    pub(super) fn find_owners(&mut self) {
        let mut owners = Owners {
            imported: Arc::clone(&self.imported),
            ..Owners::default()
        };
        for person in self.imported.iter() {
            let owner = self.holder(&person.uid);
            let is_claimed = *owner != person.uid || self.members.contains_key(owner);
            let name = if is_claimed {
                self.name_of(owner)
            } else {
                // A later run has renamed the person.
                self.imported.names_of(owner).nth(1).map(|_| &person.name)
            };
            let Some(name) = name else {
                continue;
            };
            let former = self.imported.names_of(&person.uid);
            for former in former.filter(|former_name| !self.is_members(&former_name.key(), owner)) {
                owners.by_name.insert(former.to_string(), name.clone());
            }
            let shown = (owner.clone(), name.clone());
            owners.by_person.insert(person.uid.clone(), shown);
        }
        self.owners = Arc::new(owners);
    }
}
