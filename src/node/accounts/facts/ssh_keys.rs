//! The ties between SSH keys and the devices of members. A key signs in as its device, so whatever signs the device out
//! ends the key. A later tie of a key replaces an earlier one. Of concurrent ties for different users, none counts.

use std::collections::BTreeMap;

use chat_protocol::Uid;
use chat_protocol::bridge::ssh_session::KeyFingerprint;
use chat_protocol::fact::Change;

use super::accounts::Accounts;
use super::decide::{Decision, Decisions};
use super::history::Subject;
use super::secrets::Made;
use super::{DeviceSignIn, Facts};

/// Each user's ties, the oldest first.
#[derive(Debug, Default, PartialEq)]
pub(super) struct SshKeys(BTreeMap<Uid, Vec<Tie>>);

#[derive(Debug, PartialEq)]
pub(crate) struct Tie {
    pub key: KeyFingerprint,
    pub uid: Uid,
    pub sign_in: DeviceSignIn,
    pub made: Made,
}

impl SshKeys {
    pub(super) fn update(&mut self, uid: &Uid, decisions: &Decisions) {
        let ties = decisions.additions.iter().filter_map(|decision| {
            let Change::SshKey {
                key,
                uid,
                device,
                password_at,
            } = decision.change()
            else {
                return None;
            };
            Some(Tie {
                key: key.clone()?,
                uid: uid.clone(),
                sign_in: DeviceSignIn {
                    at: *device,
                    password_at: *password_at,
                },
                made: Made::by(&decision.fact),
            })
        });
        self.0.insert(uid.clone(), ties.collect());
    }
}

impl Accounts {
    /// Returns the tie by which the key signs in.
    pub(crate) fn ssh_key_tie(&self, key: &KeyFingerprint) -> Option<&Tie> {
        let latest = self.latest_ties(key);
        let is_contested = latest.iter().any(|tie| tie.uid != latest[0].uid);
        let mut counted = latest.into_iter().filter(|_| !is_contested);
        counted.rfind(|tie| self.is_signed_in(tie))
    }

    /// Returns the ties whose devices are signed in, and which a new tie of the key would replace.
    pub(crate) fn replaceable_ties(&self, key: &KeyFingerprint) -> Vec<&Tie> {
        let mut latest = self.latest_ties(key);
        latest.retain(|tie| self.is_signed_in(tie));
        latest
    }

    /// Returns the user's ties whose devices are signed in, the oldest first.
    pub(crate) fn ssh_keys_of(&self, uid: &Uid) -> impl Iterator<Item = &Tie> + use<'_> {
        let ties = self.ssh_keys.0.get(uid).into_iter().flatten();
        ties.filter(|tie| self.is_signed_in(tie))
    }

    /// Leaves out the ties of erased people, because one node has lost their keys already and another not yet.
    fn latest_ties(&self, key: &KeyFingerprint) -> Vec<&Tie> {
        let all = self.ssh_keys.0.values().flatten();
        let mut all: Vec<&Tie> = all
            .filter(|tie| tie.key == *key && !self.erased.contains(&tie.uid))
            .collect();
        all.sort_by(|one, other| one.made.fact.position().cmp(&other.made.fact.position()));
        let mut latest: Vec<&Tie> = Vec::new();
        for tie in all {
            latest.retain(|older| !tie.made.fact.knew(&older.made.fact));
            latest.push(tie);
        }
        latest
    }

    /// A member is a guest again if their password turns out void.
    fn is_signed_in(&self, tie: &Tie) -> bool {
        !self.is_guest(&tie.uid)
            && self.secrets.trusts(&tie.made)
            && !self
                .second_factors
                .was_missed_by(&tie.uid, &tie.made.fact, tie.sign_in.at)
            && self.check_device(&tie.uid, tie.sign_in).is_ok()
    }
}

impl Facts {
    /// Returns the ties of an erased person, each with its change without the key.
    pub(super) fn spent_ssh_keys(&self, uid: &Uid) -> Vec<(&Decision, Change)> {
        let decisions = self.state.history.counted(&Subject::SshKeys(uid.clone()));
        let of_erased = decisions
            .iter()
            .filter(|_| self.accounts().erased.contains(uid));
        let blanks = of_erased.filter_map(|decision| {
            let blank = decision.change().blank()?;
            (!decision.is_exactly(&blank)).then_some((decision, blank))
        });
        blanks.collect()
    }
}
