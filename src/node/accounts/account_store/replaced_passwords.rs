//! The hashes of the passwords that were changed a moment ago, by which a node recognizes a repeated request. The facts
//! lose such a hash at once, and this copy never reaches the disk.

use std::collections::HashMap;

use chat_protocol::fact::PasswordHash;
use chat_protocol::{Ts, Uid};

use crate::accounts::facts::Facts;

/// The hashes by user and time of the change.
#[derive(Debug, Default)]
pub(super) struct ReplacedPasswords(HashMap<(Uid, Ts), PasswordHash>);

impl ReplacedPasswords {
    /// Copies the hashes of these users before the facts lose them, and drops those that no request can need any more.
    pub(super) fn update(&mut self, facts: &Facts, users: &[Uid], now: Ts) {
        let changed_at = |uid: &Uid| facts.accounts().recent_password_change(uid, now);
        self.0.retain(|(uid, at), _| changed_at(uid) == Some(*at));
        for uid in users {
            if let Some(at) = changed_at(uid)
                && let Some(hash) = facts.password_before(uid, at)
            {
                self.0.insert((uid.clone(), at), hash.clone());
            }
        }
    }

    pub(super) fn get(&self, uid: &Uid, changed_at: Ts) -> Option<&PasswordHash> {
        self.0.get(&(uid.clone(), changed_at))
    }
}
