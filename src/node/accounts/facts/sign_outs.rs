//! Decides which devices of a user are signed out.

use std::collections::BTreeSet;
use std::sync::Arc;

use chat_protocol::accounts::Access;
use chat_protocol::fact::{Change, Fact};
use chat_protocol::{Ts, Uid};

use super::accounts::{Account, Accounts, AppAccount};
use super::credentials::CredentialKind;
use super::decide::{Decision, Decisions, Register};

/// When a device signed in, and with which password.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DeviceSignIn {
    pub at: Ts,
    /// Identifies the password that the device signed in with, by the time at which that password was set; 0 for a
    /// guest. The sign-in time `at` cannot identify the password, because during a network partition a node still
    /// accepts a password that was replaced on another node.
    pub password_at: Ts,
}

/// Why a device is signed out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SignedOut {
    /// The user has chosen a new password since the device signed in.
    NewPassword,
    Removed,
    /// The owner has closed the chat to guests, and has not let this guest stay.
    Closed,
    /// Two devices have used the same one-time code (ticket), on nodes that were cut off from each other. One of them
    /// may be a stranger's, so both are signed out.
    TicketUsedTwice,
    /// The user has signed this device out from another one.
    ByUser,
    /// Another device has undone a new password, and this device had chosen that password or signed in with it.
    PasswordUndone,
    /// The device is an app, and its token was revoked or replaced.
    AppRevoked,
}

/// Everything that has signed out devices of one user. A device is identified by the time at which it signed in.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct SignOuts {
    /// The time of the user's newest password or token. Devices that signed in with an earlier one are signed out. A
    /// password that replaced a lost one does not count here, because it signs out no device.
    pub before: Ts,
    /// Passwords that one node accepted but that turned out to be invalid, each identified by the time at which it was
    /// set. Devices that signed in with them are signed out. A password is invalid if it lost against another one set
    /// during a network partition, or if the person who set it for the user had lost the right to do so.
    rejected_passwords: BTreeSet<Ts>,
    /// Devices that are signed out because another device has used the same one-time code (ticket).
    pub used_ticket_twice: BTreeSet<Ts>,
    /// Devices that the user has signed out.
    by_user: BTreeSet<Ts>,
    /// Those of them with a sign-out that has left no notification target behind.
    with_their_targets: BTreeSet<Ts>,
    /// The user's requests to sign out all devices except one: the time of the request, and the device that stayed
    /// signed in.
    others: Vec<(Ts, Ts)>,
}

impl SignOuts {
    /// Returns whether the user has signed out this device.
    fn was_by_user(&self, device: Ts) -> bool {
        let mut others = self.others.iter();
        self.by_user.contains(&device)
            || others.any(|(before, kept)| device < *before && device != *kept)
    }
}

impl Accounts {
    /// Finds the devices that decisions (such as a new password) have signed out.
    pub(super) fn find_sign_outs(&mut self, decisions: &Decisions) {
        for fact in &decisions.void {
            for change in &fact.changes {
                // The fact that set this password is void, for example because its author had no right to decide. If
                // the user also has a valid password, the devices that signed in with the void one are signed out. If
                // not, the user is a guest again, and the devices stay signed in.
                if let Change::Password { uid, .. } = change
                    && decisions
                        .current
                        .contains_key(&Register::Password(uid.clone()))
                {
                    let sign_outs = self.sign_outs_mut(uid);
                    sign_outs.rejected_passwords.insert(fact.ts);
                }
            }
        }
        for decision in &decisions.additions {
            match decision.change() {
                Change::Password {
                    uid,
                    replaces_lost_on,
                    ..
                } => {
                    let is_rejected = is_rejected(uid, &decision.fact, decisions);
                    let sign_outs = self.sign_outs_mut(uid);
                    if is_rejected {
                        sign_outs.rejected_passwords.insert(decision.fact.ts);
                    } else if replaces_lost_on.is_none() {
                        sign_outs.before = sign_outs.before.max(decision.fact.ts);
                    }
                }
                Change::DeviceSignedOut { uid, signed_in_at } => {
                    let sign_outs = self.sign_outs_mut(uid);
                    sign_outs.by_user.insert(*signed_in_at);
                    if !leaves_targets(&decision.fact, *signed_in_at) {
                        sign_outs.with_their_targets.insert(*signed_in_at);
                    }
                }
                Change::OtherDevicesSignedOut { uid, kept } => {
                    let entry = (decision.fact.ts, *kept);
                    self.sign_outs_mut(uid).others.push(entry);
                }
                _ => {}
            }
        }
    }

    pub(super) fn sign_outs_mut(&mut self, uid: &Uid) -> &mut SignOuts {
        &mut self.users.entry(uid.clone()).or_default().sign_outs
    }

    pub(super) fn has_lost_its_targets(&self, uid: &Uid, device: Ts) -> bool {
        self.get(uid)
            .is_some_and(|account| account.sign_outs.with_their_targets.contains(&device))
    }

    /// Returns when the user last signed out other devices, either explicitly or by changing the password.
    pub fn last_sign_out(&self, uid: &Uid) -> Ts {
        self.get(uid).map_or(Ts(0), |account| {
            let others = account.sign_outs.others.iter().map(|(before, _)| *before);
            let others = others.chain(account.lost_passwords.sign_outs());
            others.fold(account.sign_outs.before, Ts::max)
        })
    }

    /// Returns the sign-in time for a new device. If the clock is behind the last sign-out, that is the first time which
    /// does not identify a signed-out device.
    pub(crate) fn next_sign_in(&self, uid: &Uid, now: Ts) -> Ts {
        let mut at = now.max(self.last_sign_out(uid));
        while self
            .get(uid)
            .is_some_and(|account| account.sign_outs.by_user.contains(&at))
        {
            at = at.just_after();
        }
        at
    }

    /// Returns when the user's current password or token was set; 0 for a guest.
    pub fn password_at(&self, uid: &Uid) -> Ts {
        self.get(uid).map_or(Ts(0), Account::password_at)
    }

    /// Checks that a device is still signed in.
    ///
    /// # Errors
    /// The reason why it is not.
    pub fn check_device(&self, uid: &Uid, sign_in: DeviceSignIn) -> Result<(), SignedOut> {
        if let Some(account) = self.get(uid) {
            self.check_account(account, sign_in)?;
        }
        if self.is_locked_out(uid) {
            Err(SignedOut::Closed)
        } else {
            Ok(())
        }
    }

    /// Returns whether the user is a guest whom the closed chat has not kept.
    pub(in crate::accounts) fn is_locked_out(&self, uid: &Uid) -> bool {
        self.is_guest(uid) && self.access() == Access::Closed && !self.is_kept(uid)
    }

    fn check_account(&self, account: &Account, sign_in: DeviceSignIn) -> Result<(), SignedOut> {
        let sign_outs = &account.sign_outs;
        let is_revoked = |app| !self.may_run(app) || sign_in.password_at < sign_outs.before;
        let reasons = [
            (account.removed, SignedOut::Removed),
            (
                account.app.as_ref().is_some_and(is_revoked),
                SignedOut::AppRevoked,
            ),
            (
                sign_in.password_at < sign_outs.before,
                SignedOut::NewPassword,
            ),
            (
                account.lost_passwords.have_signed_out(sign_in),
                SignedOut::PasswordUndone,
            ),
            (
                sign_outs.rejected_passwords.contains(&sign_in.password_at),
                SignedOut::NewPassword,
            ),
            (
                sign_outs.used_ticket_twice.contains(&sign_in.at),
                SignedOut::TicketUsedTwice,
            ),
            (sign_outs.was_by_user(sign_in.at), SignedOut::ByUser),
        ];
        let mut reasons = reasons.into_iter();
        match reasons.find(|(applies, _)| *applies) {
            Some((_, reason)) => Err(reason),
            None => Ok(()),
        }
    }

    /// Returns whether the app may sign in. One that reads stops with its maker, who could otherwise read through it.
    pub(super) fn may_run(&self, app: &AppAccount) -> bool {
        let kind = if app.read {
            CredentialKind::ReadingApps
        } else {
            CredentialKind::OpenWebhooks
        };
        let is_stopped = app
            .maker
            .as_ref()
            .is_some_and(|maker| self.is_stopped(kind, maker));
        app.token.is_some() && !is_stopped && self.secrets.can_recognise(&app.made)
    }
}

/// Returns whether the fact keeps notification targets that were added on this device.
fn leaves_targets(fact: &Fact, device: Ts) -> bool {
    fact.changes.iter().any(|change| {
matches!(change, Change::NotifyTarget { to: Some(to), .. } if to.former_device == Some(device))
})
}

/// Returns whether the password that `fact` sets lost against a password that another node accepted concurrently. The
/// winner may still be the current password, or a later password may have replaced both.
fn is_rejected(uid: &Uid, fact: &Arc<Fact>, decisions: &Decisions) -> bool {
    let counted_instead =
        |counted: &Decision| !Arc::ptr_eq(&counted.fact, fact) && !counted.fact.knew(fact);
    let current = decisions.current.get(&Register::Password(uid.clone()));
    let mut settled = decisions.settled_passwords.iter();
    current.is_none_or(counted_instead)
        || settled.any(|settled| {
            settled.uid == *uid
                && settled.replaced_by.knew(fact)
                && counted_instead(&settled.counted)
        })
}
