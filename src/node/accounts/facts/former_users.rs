//! A former user is a guest account whose owner now signs in with another account, the *successor*. The successor can
//! read the guest's direct conversations.
//!
//! A stranger who has copied a guest's token could declare their own account the successor. So the successor is ignored
//! while anybody is signed in as the guest, and permanently once the guest has a password.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::fact::Change;
use chat_protocol::{Ts, Uid, UserName};

use super::decide::{Decisions, Register};

/// How long the name of a guest stays reserved after the guest has become another user.
const NAME_RESERVED: Duration = super::accounts::FORMER_NAME;

#[derive(Debug, Default, PartialEq)]
pub struct FormerUserRecords {
    users: BTreeMap<Uid, FormerUserRecord>,
    /// For each user, the guests who have this user as their direct successor. In a chain A → B → C, only B is listed
    /// for C.
    by_successor: BTreeMap<Uid, Vec<Uid>>,
}

#[derive(Debug, PartialEq)]
struct FormerUserRecord {
    successor: Uid,
    /// The guest's name; `None` if somebody else had taken it.
    name: Option<UserName>,
    since: Ts,
}

impl FormerUserRecords {
    /// Finds the guests who have become other users. `is_guest` returns whether a user is neither a member nor an app.
    pub(super) fn new(decisions: &Decisions, is_guest: impl Fn(&Uid) -> bool) -> FormerUserRecords {
        let of_guests = decisions
            .current
            .iter()
            .filter(|(register, _)| matches!(register, Register::Successor(uid) if is_guest(uid)));
        let mut in_order: Vec<_> = of_guests.map(|(_, decision)| decision).collect();
        in_order.sort_by(|one, other| one.fact.position().cmp(&other.fact.position()));
        let mut former = FormerUserRecords::default();
        for decision in in_order {
            if let Change::Successor {
                uid,
                successor: Some(successor),
                name,
            } = decision.change()
            {
                let user = FormerUserRecord {
                    successor: successor.clone(),
                    name: name.clone(),
                    since: decision.fact.ts,
                };
                former.add(uid, user);
            }
        }
        former
    }

    /// Records the successor of the guest `uid`, unless this would create a cycle. During a network partition, one node
    /// can accept "A becomes B" and another "B becomes A". Only the earlier change counts.
    fn add(&mut self, uid: &Uid, user: FormerUserRecord) {
        let nobody = |_: &Uid| false;
        let last = self.successor(&user.successor, nobody);
        if last.unwrap_or(&user.successor) == uid {
            return;
        }
        let former = self.by_successor.entry(user.successor.clone());
        former.or_default().push(uid.clone());
        self.users.insert(uid.clone(), user);
    }

    /// Returns the account that the owner of the guest account `uid` uses now. Returns `None` if the guest has no
    /// successor, or if anybody is signed in as the guest.
    pub fn successor<'a>(&'a self, uid: &Uid, is_online: impl Fn(&Uid) -> bool) -> Option<&'a Uid> {
        let next = |uid: &Uid| {
            let user = self.users.get(uid).filter(|_| !is_online(uid));
            user.map(|user| &user.successor)
        };
        std::iter::successors(next(uid), |uid| next(uid)).last()
    }

    /// Returns the guests who have become the user `uid`, directly or through other guests. Leaves out guests who are
    /// online.
    pub fn former(&self, uid: &Uid, is_online: impl Fn(&Uid) -> bool) -> Vec<&Uid> {
        let direct = |uid: &Uid| self.by_successor.get(uid).into_iter().flatten();
        let mut found: Vec<&Uid> = Vec::new();
        let mut next: Vec<&Uid> = direct(uid).collect();
        while let Some(uid) = next.pop() {
            if !is_online(uid) {
                found.push(uid);
                next.extend(direct(uid));
            }
        }
        found
    }

    /// Returns whether this user is a guest who has become another user.
    pub fn contains(&self, uid: &Uid) -> bool {
        self.users.contains_key(uid)
    }

    /// Returns the name of a guest who has become another user.
    pub fn name(&self, uid: &Uid) -> Option<&UserName> {
        self.users.get(uid)?.name.as_ref()
    }

    /// Returns the reserved names of guests who have become other users. Such a name stays reserved for 90 days.
    pub fn reserved_names(&self, now: Ts) -> impl Iterator<Item = (&UserName, &Uid)> {
        let users = self.users.iter();
        let recent = users.filter(move |(_, user)| now.since(user.since) < NAME_RESERVED);
        recent.filter_map(|(uid, user)| Some((user.name.as_ref()?, uid)))
    }
}
