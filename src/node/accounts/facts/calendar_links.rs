//! The secret links to members' calendars of shifts. A link's secret follows from its salt and the cluster's secret of its
//! time, and is stored nowhere. So it can be shown again, and a subscription outlasts an orderly change of that secret.

use std::collections::BTreeMap;

use chat_protocol::Uid;
use chat_protocol::fact::Change;

use super::accounts::Accounts;
use super::credentials::CredentialKind;
use super::decide::Decisions;
use super::secrets::Made;

/// Each member's newest link, with its salt.
#[derive(Debug, Default, PartialEq)]
pub(super) struct CalendarLinks(BTreeMap<Uid, (String, Made)>);

impl CalendarLinks {
    pub(super) fn update(&mut self, uid: &Uid, decisions: &Decisions) {
        self.0.remove(uid);
        for decision in decisions.current.values() {
            if let Change::CalendarLink {
                salt: Some(salt), ..
            } = decision.change()
            {
                let made = Made::by(&decision.fact);
                self.0.insert(uid.clone(), (salt.clone(), made));
            }
        }
    }

    pub(super) fn contains(&self, uid: &Uid) -> bool {
        self.0.contains_key(uid)
    }
}

impl Accounts {
    /// Returns the secret of the member's link, if that works now. A `Hash` compares in constant time.
    pub(crate) fn calendar_secret(&self, uid: &Uid) -> Option<blake3::Hash> {
        let (salt, made) = self.calendar_links.0.get(uid)?;
        // No change revokes the link with a ban, because a node of version 0.7.0 would store none.
        let mut bans = (self.get(uid)?.removals.iter()).filter(|removal| removal.is_ban);
        let was_banned = bans.any(|ban| ban.lifted_at.is_none_or(|end| end > made.fact.ts));
        if was_banned || self.is_stopped(CredentialKind::CalendarLink, uid) {
            return None;
        }
        let seed_key = self.secrets.seed_key(made)?;
        let key = blake3::derive_key("chat 2027 calendar link v1", &seed_key);
        Some(blake3::keyed_hash(&key, format!("{uid} {salt}").as_bytes()))
    }
}

pub(crate) fn calendar_ending(uid: &Uid) -> Change {
    Change::CalendarLink {
        uid: uid.clone(),
        salt: None,
    }
}
