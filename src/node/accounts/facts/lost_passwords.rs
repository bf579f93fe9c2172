//! The rules for lost passwords. On a device that has been signed in for at least a day, a user can set a new password
//! without entering the current one. But so can a thief who has the device. So the user's other devices stay signed in,
//! and can undo the new password for seven days. Undoing restores the former password, and signs out the device on
//! which the new one was chosen.

use std::collections::HashMap;
use std::time::Duration;

use chat_protocol::fact::Change;
use chat_protocol::time::days;
use chat_protocol::{Ts, Uid};

use super::accounts::Accounts;
use super::decide::{Decisions, Register};
use super::sign_outs::DeviceSignIn;

/// How long a device must have been signed in before it can replace a lost password.
const TRUSTED_AFTER: Duration = days(1);

/// How long the user's other devices can undo a new password that replaced a lost one.
const UNDO_WITHIN: Duration = days(7);

/// The lost passwords of one user, and their replacements.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct LostPasswords {
    /// Set if the current password has replaced a lost one.
    replacement: Option<Replacement>,
    /// When a lost password was last replaced without an undo, even if an ordinary change has followed.
    replaced_at: Option<Ts>,
    undone: Vec<Undone>,
}

/// A password that has replaced a lost one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Replacement {
    /// The device on which the user chose the password, identified by the time at which it signed in.
    pub device: Ts,
    /// When this device first replaced the lost password. Only a device that signed in with a password set before this
    /// time can undo the replacement. The time stays the same if this device replaces the password again.
    pub(crate) since: Ts,
    /// Until this time, the user's other devices can undo the new password.
    pub until: Ts,
}

/// A password that had replaced a lost one, and that another device of the user has undone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Undone {
    device: Ts,
    set_at: Ts,
    undone_at: Ts,
}

/// Why a device cannot replace a lost password.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotReplaced {
    /// The device signed in less than a day ago.
    NewDevice,
    /// Another device has replaced a lost password in the last seven days. The user can undo that replacement instead.
    ByOtherDevice,
    /// One of the user's devices has undone a new password in the last seven days. Until the seven days are over,
    /// changing the password requires the current one. Otherwise a thief with one of the devices could undo the user's
    /// new password and then set their own.
    Undone,
}

impl LostPasswords {
    /// Returns whether this device is signed out because another device undid a new password. Undoing signs out the
    /// device that chose the password, and all devices that signed in with the password.
    pub(super) fn have_signed_out(&self, sign_in: DeviceSignIn) -> bool {
        let mut undone = self.undone.iter();
        undone.any(|undone| sign_in.at == undone.device || sign_in.password_at == undone.set_at)
    }

    /// Returns the times at which a new password was undone. Each undo signed out some of the user's devices.
    pub(super) fn sign_outs(&self) -> impl Iterator<Item = Ts> {
        self.undone.iter().map(|undone| undone.undone_at)
    }
}

impl Accounts {
    /// Finds the passwords that have replaced lost ones.
    pub(super) fn find_lost_passwords(&mut self, decisions: &Decisions) {
        let mut undone_at: HashMap<(&Uid, Ts), Ts> = HashMap::new();
        for decision in &decisions.additions {
            if let Change::PasswordUndone { uid, device } = decision.change() {
                undone_at.insert((uid, *device), decision.fact.ts);
            }
        }
        for decision in &decisions.additions {
            let Some((uid, device)) = decision.change().replaced_lost_password() else {
                continue;
            };
            let set_at = decision.fact.ts;
            let current = decisions.current.get(&Register::Password(uid.clone()));
            let current = current.and_then(|current| current.change().replaced_lost_password());
            let is_current = current == Some((uid, device));
            let lost = &mut self.users.entry(uid.clone()).or_default().lost_passwords;
            if let Some(undone_at) = undone_at.get(&(uid, device)) {
                lost.undone.push(Undone {
                    device,
                    set_at,
                    undone_at: *undone_at,
                });
                continue;
            }
            lost.replaced_at = lost.replaced_at.max(Some(set_at));
            if is_current {
                let since = lost.replacement.map_or(set_at, |earlier| earlier.since);
                lost.replacement = Some(Replacement {
                    device,
                    since,
                    until: set_at + UNDO_WITHIN,
                });
            }
        }
    }

    /// Returns the replacement of the user's lost password, if it happened in the last seven days.
    pub fn replacement(&self, uid: &Uid, now: Ts) -> Option<Replacement> {
        let replacement = self.get(uid)?.lost_passwords.replacement?;
        (now < replacement.until).then_some(replacement)
    }

    /// Returns whether the user's password may be a thief's, because a device has replaced a lost one in the last seven
    /// days. A later change does not help, since the thief knows the replacement.
    pub(crate) fn is_password_in_doubt(&self, uid: &Uid, now: Ts) -> bool {
        let replaced_at = self
            .get(uid)
            .and_then(|account| account.lost_passwords.replaced_at);
        replaced_at.is_some_and(|at| now.since(at) < UNDO_WITHIN)
    }

    /// Returns the replacement of the user's lost password, if this device can undo it. Only a device that signed in
    /// before the replacement can do so.
    pub fn undoable_replacement(
        &self,
        uid: &Uid,
        sign_in: DeviceSignIn,
        now: Ts,
    ) -> Option<Replacement> {
        let replacement = self.replacement(uid, now)?;
        let is_earlier = sign_in.password_at < replacement.since;
        (is_earlier && sign_in.at != replacement.device).then_some(replacement)
    }

    /// Returns whether one of the user's devices has undone a new password in the last seven days, and the user has
    /// chosen no other password since.
    pub fn has_undone_replacement(&self, uid: &Uid, now: Ts) -> bool {
        let password_at = self.password_at(uid);
        self.get(uid).is_some_and(|account| {
            let mut undone = account.lost_passwords.sign_outs();
            undone.any(|at| now.since(at) < UNDO_WITHIN && password_at < at)
        })
    }

    /// Checks that a device may replace a lost password.
    ///
    /// # Errors
    /// The reason why it may not.
    pub fn check_replaceable(
        &self,
        uid: &Uid,
        sign_in: DeviceSignIn,
        now: Ts,
    ) -> Result<(), NotReplaced> {
        if now.since(sign_in.at) < TRUSTED_AFTER {
            return Err(NotReplaced::NewDevice);
        }
        let replacement = self.replacement(uid, now);
        if replacement.is_some_and(|replacement| replacement.device != sign_in.at) {
            return Err(NotReplaced::ByOtherDevice);
        }
        if self.has_undone_replacement(uid, now) {
            Err(NotReplaced::Undone)
        } else {
            Ok(())
        }
    }

    /// Reconstructs a device's sign-in from its time `at` by guessing which password the device used. The guess is
    /// needed because the list of a user's devices stores only the time.
    pub fn probable_sign_in(&self, uid: &Uid, at: Ts) -> DeviceSignIn {
        let undone = self.get(uid).and_then(|account| {
            let mut undone = account.lost_passwords.undone.iter();
            undone.find(|undone| (undone.set_at..undone.undone_at).contains(&at))
        });
        let password_at = undone.map_or_else(|| self.password_at(uid), |undone| undone.set_at);
        DeviceSignIn {
            at,
            password_at: at.min(password_at),
        }
    }
}
