//! Erases the password hashes that cannot count any more. Whoever gets a disk or a backup could otherwise guess former
//! passwords, which people often use elsewhere too. The fact stays, with an empty hash: no rule reads a hash, so all
//! nodes judge alike, whether they have erased it or not.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::fact::index::IndexedFact;
use chat_protocol::fact::{Change, PasswordHash};
use chat_protocol::time::days;
use chat_protocol::{Ts, Uid};

use super::decide::{Decision, author_of, is_undone, undone_passwords};
use super::history::{Subject, subjects_of};
use super::{Facts, place_of};

/// How long a hash stays after a reset by a code. The reset turns out void, and the former password counts again, if
/// another node had demoted the code's author.
const AFTER_RESET: Duration = days(7);

impl Facts {
    /// Returns copies of the facts that have spent hashes, settings, profiles, subjects or SSH keys of these users, without those.
    pub(in crate::accounts) fn without_spent_hashes(
        &self,
        users: &[Uid],
        now: Ts,
    ) -> Vec<IndexedFact> {
        // One fact can have several spent changes, which must all be in the same copy.
        let mut copies = BTreeMap::new();
        let mut spent = self.spent_profiles(users);
        for uid in users {
            let hashes = self.spent_hashes(uid, now).into_iter();
            let hashes = hashes.filter_map(|decision| Some((decision, decision.change().blank()?)));
            let others = [
                self.spent_settings(uid),
                self.spent_subjects(uid),
                self.spent_ssh_keys(uid),
            ];
            spent.extend(hashes.chain(others.into_iter().flatten()));
        }
        for (Decision { fact, index }, blank) in spent {
            if let Some(stored) = self.index.get(&fact.origin, fact.seq) {
                let copy = copies.entry(fact.position());
                let copy = copy.or_insert_with(|| stored.clone());
                Arc::make_mut(&mut copy.fact).changes.replace(*index, blank);
            }
        }
        copies.into_values().collect()
    }

    /// Puts the result of [`Facts::without_spent_hashes`] in the place of the facts.
    pub(in crate::accounts) fn replace(&mut self, copies: Vec<IndexedFact>) {
        let state = &mut self.state;
        let subjects = copies.iter().flat_map(|copy| subjects_of(&copy.fact));
        let users = subjects.filter(|subject| {
            matches!(
                subject,
                Subject::Imports
                    | Subject::User(_)
                    | Subject::Settings(_)
                    | Subject::SignOns(_)
                    | Subject::SshKeys(_)
            )
        });
        let users = users.collect();
        for copy in copies {
            let own = author_of(&copy.fact).and_then(|uid| self.by_author.get_mut(uid));
            for facts in [&mut self.all, &mut state.accounts.void]
                .into_iter()
                .chain(own)
            {
                let at = place_of(facts, &copy.fact);
                let found = facts.get_mut(at);
                if let Some(fact) = found.filter(|fact| fact.position() == copy.fact.position()) {
                    *fact = Arc::clone(&copy.fact);
                }
            }
            state.history.replace(&copy.fact);
            self.index.insert(copy);
        }
        state.accounts.update(&state.history, users);
    }

    fn spent_hashes(&self, uid: &Uid, now: Ts) -> Vec<&Decision> {
        let history = &self.state.history;
        let counted = history.counted(&Subject::User(uid.clone()));
        let undone = undone_passwords(counted);
        let is_spent = |old: &&Decision| {
            self.accounts().erased.contains(uid)
                || is_undone(old.change(), &undone)
                || counted.iter().any(|new| replaces_for_good(new, old, now))
        };
        let all = counted.iter().chain(history.void_passwords(uid));
        all.filter(|decision| hash_of(decision).is_some_and(|hash| !hash.0.is_empty()))
            .filter(is_spent)
            .collect()
    }
}

/// Returns whether `new` sets a password after which the password `old` cannot come back.
fn replaces_for_good(new: &Decision, old: &Decision, now: Ts) -> bool {
    let lost_on = new.change().replaced_lost_password();
    // Undoing the replacement of a lost password brings back the last one that another device has chosen.
    let is_final = lost_on.is_none() || lost_on == old.change().replaced_lost_password();
    let mut changes = new.fact.changes.iter();
    let is_reset = changes.any(|change| matches!(change, Change::TicketUsed { .. }));
    hash_of(new).is_some()
        && new.fact.knew(&old.fact)
        && is_final
        && (!is_reset || now.since(new.fact.ts) > AFTER_RESET)
}

fn hash_of(decision: &Decision) -> Option<&PasswordHash> {
    match decision.change() {
        Change::Password { hash, .. } => Some(hash),
        _ => None,
    }
}
