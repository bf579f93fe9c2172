//! The cluster's secret is enough to make a credential for any account. So a fact that makes one names the secret of
//! its time, and counts only while that secret is trusted. A start with a wrong secret therefore destroys nothing.
//!
//! A second factor's seed follows from that secret and a salt, and is stored nowhere.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::{Change, Fact};

use super::decide::Decisions;

/// The key from which the seeds of second factors and the secrets of calendar links follow.
pub(crate) type SeedKey = [u8; 32];

/// Secrets are named by their fingerprints.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Secrets {
    /// The secrets that this node was started with, the present one first. Without any, all are trusted.
    own: Vec<(String, SeedKey)>,
    /// For each change of the secret that a node has seen: the former secret, the new one, and the encrypted key.
    replacements: Vec<(String, String, SeedKey)>,
    retirements: Vec<Arc<Fact>>,
}

/// When and under which secret a credential was made.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Made {
    pub fact: Arc<Fact>,
    /// `None` up to version 0.3.0.
    secret: Option<String>,
}

impl Made {
    pub(super) fn by(fact: &Arc<Fact>) -> Made {
        let secret = match fact.changes.last() {
            Some(Change::MadeWithSecret { secret }) => Some(secret.clone()),
            _ => None,
        };
        let fact = Arc::clone(fact);
        Made { fact, secret }
    }

    pub(crate) fn names_secret(&self) -> bool {
        self.secret.is_some()
    }
}

/// Appends the name of the secret if the changes make a credential.
pub(crate) fn name_secret(changes: &mut Vec<Change>, secret: &Secret) {
    let makes_credential = |change: &Change| {
        matches!(
            change,
            Change::Ticket { .. }
                | Change::App { token: Some(_), .. }
                | Change::SshKey { .. }
                | Change::NotifyTarget { to: Some(_), .. }
                | Change::PushKey(_)
                | Change::SecondFactor { .. }
                | Change::CalendarLink { salt: Some(_), .. }
        )
    };
    if changes.iter().any(makes_credential) {
        let secret = secret.fingerprint();
        changes.push(Change::MadeWithSecret { secret });
    }
}

impl Secrets {
    pub(super) fn set_own(&mut self, secret: &Secret) {
        let all = std::iter::once(secret).chain(secret.former());
        self.own = all
            .map(|known| (known.fingerprint(), known.seed_key()))
            .collect();
    }

    pub(super) fn copy_own(&mut self, from: &Secrets) {
        self.own.clone_from(&from.own);
    }

    pub(super) fn update(&mut self, decisions: &Decisions) {
        self.replacements = Vec::new();
        self.retirements = Vec::new();
        for decision in &decisions.additions {
            match decision.change() {
                Change::SecretReplaced {
                    former,
                    secret,
                    seed_key,
                } => self
                    .replacements
                    .push((former.clone(), secret.clone(), *seed_key)),
                _ => self.retirements.push(Arc::clone(&decision.fact)),
            }
        }
    }

    /// Returns the change that keeps the former secret trusted when the node no longer has it, unless that is stored.
    pub(crate) fn missing_replacement(&self) -> Option<Change> {
        let [(secret, key), (former, former_key)] = &self.own[..] else {
            return None;
        };
        let mut stored = self.replacements.iter();
        let is_stored =
            stored.any(|replacement| (&replacement.0, &replacement.1) == (former, secret));
        let change = Change::SecretReplaced {
            former: former.clone(),
            secret: secret.clone(),
            seed_key: masked(former_key, former, key),
        };
        (!is_stored && former != secret).then_some(change)
    }

    /// Returns whether this node has the very secret, without which it recognises no code and no app's token.
    pub(super) fn can_recognise(&self, made: &Made) -> bool {
        let is_own = |secret: &String| self.own.iter().any(|(own, _)| own == secret);
        !self.is_retired(made) && (self.own.is_empty() || made.secret.as_ref().is_none_or(is_own))
    }

    /// Returns whether the secret is this node's, or one of which the operator has let it take the place.
    pub(super) fn trusts(&self, made: &Made) -> bool {
        self.can_recognise(made) || self.seed_key(made).is_some()
    }

    /// Returns the key of a trusted secret.
    pub(crate) fn seed_key(&self, made: &Made) -> Option<SeedKey> {
        let mut keys: HashMap<&String, SeedKey> =
            self.own.iter().map(|(name, key)| (name, *key)).collect();
        for (former, secret, encrypted) in self.replacements.iter().rev() {
            if let Some(key) = keys.get(secret).copied() {
                keys.entry(former)
                    .or_insert_with(|| masked(encrypted, former, &key));
            }
        }
        keys.remove(made.secret.as_ref()?)
            .filter(|_| !self.is_retired(made))
    }

    fn is_retired(&self, made: &Made) -> bool {
        self.retirements
            .iter()
            .any(|retirement| retirement.knew(&made.fact))
    }
}

/// Encrypts or decrypts the key of the secret `former`. Each pair of secrets has its own mask.
fn masked(key: &SeedKey, former: &str, new_key: &SeedKey) -> SeedKey {
    let mask = blake3::keyed_hash(new_key, format!("former {former}").as_bytes());
    std::array::from_fn(|at| key[at] ^ mask.as_bytes()[at])
}

impl fmt::Debug for Secrets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secrets(…)")
    }
}
