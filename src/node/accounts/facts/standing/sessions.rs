//! Decides whether a session may act. Sign-ins, tokens, requests for files and the open sessions of all entrances ask
//! [`Accounts::check_session`].

use std::collections::BTreeSet;

use chat_protocol::{Ts, Uid};

use crate::accounts::facts::history::Subject;
use crate::accounts::facts::{Accounts, DeviceSignIn, Facts, KnownFactor, SignedOut};

const END_DATE: &str =
    "your access has expired, because its end date has passed: ask an administrator for a new date";

const SKIPPED_FACTOR: &str =
    "this device was not asked for a code of two-factor authentication: sign in again";

/// Why a session may not act.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Denial {
    /// The reason on the wire that has the same consequences for a client.
    pub kind: SignedOut,
    /// The explanation, if the usual one for `kind` would mislead.
    pub message: Option<String>,
}

impl Accounts {
    /// Checks bans, end dates, sign-outs and the second factor. `known` comes from the device's token or session.
    pub(crate) fn check_session(
        &self,
        uid: &Uid,
        sign_in: DeviceSignIn,
        known: KnownFactor,
    ) -> Result<(), Denial> {
        let (kind, message) = match self.check_device(uid, sign_in) {
            Err(kind @ SignedOut::Removed) if self.has_only_expired(uid) => {
                (kind, Some(END_DATE.to_owned()))
            }
            Err(kind) => (kind, self.sign_on_advice(uid, kind)),
            Ok(()) if self.second_factors.was_skipped(uid, sign_in.at, known) => {
                (SignedOut::ByUser, Some(SKIPPED_FACTOR.to_owned()))
            }
            Ok(()) => return Ok(()),
        };
        Err(Denial { kind, message })
    }

    pub(crate) fn has_only_expired(&self, uid: &Uid) -> bool {
        self.is_external(uid)
            && self
                .get(uid)
                .is_some_and(|account| account.removed && !account.has_ban && !account.has_lapsed)
    }
}

impl Facts {
    /// Compares the end dates with this time from now on. Returns the users whose access has thereby ended, or has come
    /// back after a wrong clock was corrected.
    pub(crate) fn set_time(&mut self, now: Ts) -> BTreeSet<Uid> {
        let accounts = &mut self.state.accounts;
        let before = std::mem::replace(&mut accounts.time, now);
        let changed = accounts
            .externals()
            .filter(|(_, external)| external.has_expired(before) != external.has_expired(now));
        let users = BTreeSet::from_iter(changed.map(|(uid, _)| uid.clone()));
        accounts.update(
            &self.state.history,
            users.iter().cloned().map(Subject::User).collect(),
        );
        users
    }
}
