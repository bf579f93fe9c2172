//! The members' second factors, the codes that they have used, and whether the chat requires one.

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::fact::Fact;
use chat_protocol::fact::extensions::{ExtensionChange, UsedCode};
use chat_protocol::{ChangeExt, Uid};

use super::accounts::Accounts;
use super::decide::Decisions;
use super::secrets::Made;
use super::ways_in::Way;

#[derive(Debug, Default, PartialEq)]
pub(crate) struct SecondFactors {
    by_user: HashMap<Uid, SecondFactor>,
    pub is_required: bool,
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
        for decision in &decisions.additions {
            let fact = &decision.fact;
            match decision.change().extension() {
                Some(ExtensionChange::SecondFactor { salt, recovery, .. }) => {
                    factors.push(SecondFactor {
                        salt,
                        recovery,
                        made: Made::by(fact),
                        uses: Vec::new(),
                    })
                }
                Some(ExtensionChange::SecondFactorUsed { code, .. }) => {
                    for factor in &mut factors {
                        factor.uses.push((code.clone(), Arc::clone(fact)));
                    }
                }
                _ => factors.retain(|factor| !fact.knew(&factor.made.fact)),
            }
        }
        self.by_user.remove(uid);
        self.by_user
            .extend(factors.into_iter().next().map(|it| (uid.clone(), it)));
    }

    pub(super) fn update_requirement(&mut self, decisions: &Decisions) {
        let last = decisions
            .additions
            .last()
            .and_then(|it| it.change().extension());
        self.is_required = last == Some(ExtensionChange::SecondFactorRequired { on: true });
    }
}

impl Accounts {
    pub(crate) fn second_factor(&self, uid: &Uid) -> Option<&SecondFactor> {
        let factor = self.second_factors.by_user.get(uid);
        factor.filter(|_| !self.has_ended(Way::Seed, uid))
    }

    /// Returns whether the user has a password that somebody knows.
    pub(crate) fn has_chosen_password(&self, uid: &Uid) -> bool {
        self.get(uid)
            .is_some_and(|it| it.password.is_some() && !it.has_random_password)
    }

    /// Returns whether the member should set up a second factor: the chat requires one, or their seed has ended.
    pub(crate) fn is_second_factor_due(&self, uid: &Uid) -> bool {
        match self.second_factor(uid) {
            Some(factor) => self.secrets.seed_key(&factor.made).is_none(),
            None => self.second_factors.is_required && self.has_chosen_password(uid),
        }
    }
}
