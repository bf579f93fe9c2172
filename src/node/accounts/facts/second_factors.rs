//! The members' second factors, the codes that they have used, and whether the chat requires one.

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::Ts;
use chat_protocol::Uid;
use chat_protocol::fact::{Change, Fact, UsedCode};

use super::accounts::Accounts;
use super::credentials::CredentialKind;
use super::decide::Decisions;
use super::decide::latest;
use super::secrets::Made;

#[derive(Debug, Default, PartialEq)]
pub(crate) struct SecondFactors {
    by_user: HashMap<Uid, SecondFactor>,
    past: HashMap<Uid, FactorHistory>,
    pub is_required: bool,
    /// Whether a concurrent decision against the requirement has the later time. The requirement is then stored again.
    pub(super) is_requirement_contested: bool,
}

/// The facts that have given a member a second factor, the oldest first.
#[derive(Debug, Default, PartialEq)]
struct FactorHistory {
    counted: Vec<Arc<Fact>>,
    /// The times of those that have lost against an older factor, which their node did not know.
    lost: Vec<Ts>,
    /// When factors were removed.
    removals: Vec<Ts>,
}

/// The member's second factor, as the node knew it when it admitted a device.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KnownFactor {
    /// The time of the newest factor, even if that was removed since; 0 if there was none.
    Newest { at: Ts, is_on: bool },
    /// A token of 0.4.0 says only whether the member had a factor.
    Unnamed { had_one: bool, issued_at: Ts },
}

impl KnownFactor {
    /// Takes what a node knows, unless that is less. A node that is empty, restored or cut off may know less than the
    /// token, and the other nodes would then sign the device out for having skipped the factor.
    pub(crate) fn learn(&mut self, of_node: KnownFactor) {
        match (*self, of_node) {
            (KnownFactor::Newest { at, .. }, KnownFactor::Newest { at: there, .. })
                if there < at => {}
            _ => *self = of_node,
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SecondFactor {
    pub salt: String,
    pub made: Made,
    /// The hashes of all its recovery codes, used or not.
    pub recovery: Vec<String>,
    /// The oldest first.
    uses: Vec<(UsedCode, Arc<Fact>)>,
}

impl SecondFactor {
    /// Returns the fact that has used the code first.
    pub(crate) fn first_use(&self, code: &UsedCode) -> Option<&Fact> {
        let mut uses = self.uses.iter();
        uses.find(|(used, _)| used == code).map(|(_, fact)| &**fact)
    }

    pub(crate) fn recovery_codes_left(&self) -> usize {
        let is_left = |hash: &&String| {
            self.first_use(&UsedCode::Recovery((*hash).clone()))
                .is_none()
        };
        self.recovery.iter().filter(is_left).count()
    }
}

impl SecondFactors {
    /// A removal ends the factors that it knew. Of the others the oldest counts, so nobody with only the password can
    /// replace it at a node that was cut off.
    pub(super) fn update(&mut self, uid: &Uid, decisions: &Decisions) {
        let mut factors: Vec<SecondFactor> = Vec::new();
        let mut past = FactorHistory::default();
        for decision in &decisions.additions {
            let fact = &decision.fact;
            match decision.change() {
                Change::SecondFactor { salt, recovery, .. } => {
                    past.lost.push(fact.ts);
                    factors.push(SecondFactor {
                        salt: salt.clone(),
                        recovery: recovery.clone(),
                        made: Made::by(fact),
                        uses: Vec::new(),
                    })
                }
                Change::SecondFactorUsed { code, .. } => {
                    for factor in &mut factors {
                        factor.uses.push((code.clone(), Arc::clone(fact)));
                    }
                }
                _ => {
                    factors.retain(|factor| !fact.knew(&factor.made.fact));
                    past.removals.push(fact.ts);
                }
            }
            if let Some(made) = factors.first().map(|factor| &factor.made.fact)
                && past.lost.contains(&made.ts)
            {
                past.lost.retain(|ts| *ts != made.ts);
                past.counted.push(Arc::clone(made));
            }
        }
        self.past.insert(uid.clone(), past);
        self.by_user.remove(uid);
        self.by_user.extend(
            factors
                .into_iter()
                .next()
                .map(|factor| (uid.clone(), factor)),
        );
    }

    /// Of concurrent decisions, the one that requires a factor wins.
    pub(super) fn update_requirement(&mut self, decisions: &Decisions) {
        let required = Change::SecondFactorRequired { on: true };
        let latest = latest(decisions.additions.iter());
        self.is_required = latest.iter().any(|decision| *decision.change() == required);
        self.is_requirement_contested = self.is_required
            && latest
                .last()
                .is_some_and(|decision| *decision.change() != required);
    }

    /// Returns what this node knows of the member's factors.
    pub(crate) fn known(&self, uid: &Uid) -> KnownFactor {
        KnownFactor::Newest {
            at: self.counted(uid).last().map_or(Ts(0), |made| made.ts),
            is_on: self.by_user.contains_key(uid),
        }
    }

    /// Returns whether a device has signed in after a factor was set up, at a node that did not know that factor.
    pub(super) fn was_skipped(&self, uid: &Uid, signed_in_at: Ts, known: KnownFactor) -> bool {
        match known {
            KnownFactor::Unnamed { had_one, issued_at } => {
                let removals = || {
                    self.past
                        .get(uid)
                        .into_iter()
                        .flat_map(|past| &past.removals)
                };
                let was_on = |made: &Fact| !removals().any(|at| made.ts < *at && *at <= issued_at);
                !had_one
                    && self
                        .counted(uid)
                        .iter()
                        .any(|made| made.ts < signed_in_at && was_on(made))
            }
            KnownFactor::Newest { at: known, .. } => {
                let has_lost = self
                    .past
                    .get(uid)
                    .is_some_and(|past| past.lost.contains(&known));
                self.counted(uid)
                    .iter()
                    .any(|made| made.ts < signed_in_at && (has_lost || known < made.ts))
            }
        }
    }

    /// Like [`SecondFactors::was_skipped`], for a fact that such a device has caused.
    pub(super) fn was_missed_by(&self, uid: &Uid, fact: &Fact, signed_in_at: Ts) -> bool {
        self.counted(uid)
            .iter()
            .any(|made| made.ts < signed_in_at && fact.is_concurrent_with(made))
    }

    pub(super) fn users(&self) -> impl Iterator<Item = &Uid> {
        self.past.keys()
    }

    fn counted(&self, uid: &Uid) -> &[Arc<Fact>] {
        self.past.get(uid).map_or(&[], |past| &past.counted)
    }
}

impl Accounts {
    pub(crate) fn second_factor(&self, uid: &Uid) -> Option<&SecondFactor> {
        let factor = self.second_factors.by_user.get(uid);
        factor.filter(|_| !self.has_ended(CredentialKind::Seed, uid))
    }

    /// Returns whether the user has a password that somebody knows.
    pub(crate) fn has_chosen_password(&self, uid: &Uid) -> bool {
        self.get(uid)
            .is_some_and(|account| account.password.is_some() && !account.has_random_password)
    }

    /// Returns whether the member should set up a second factor: the chat requires one, or their seed has ended.
    pub(crate) fn is_second_factor_due(&self, uid: &Uid) -> bool {
        match self.second_factor(uid) {
            Some(factor) => self.secrets.seed_key(&factor.made).is_none(),
            None => self.second_factors.is_required && self.has_chosen_password(uid),
        }
    }
}
