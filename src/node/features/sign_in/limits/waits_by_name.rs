//! Slows down the guessing of passwords. Each user name allows ten wrong passwords in a row. After each further one,
//! password sign-in for that name is blocked for a while, twice as long each time. Devices that are already signed in
//! are not affected. A wrong password that comes again counts once, because a client may keep trying a former one.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::time::Duration;

use chat_protocol::password::Password;
use chat_protocol::time::{SteadyTime, days};
use chat_protocol::{ErrorCode, NameKey, Refusal, Uid};

/// Number of wrong passwords in a row that are allowed before sign-in is blocked.
const FREE_TRIES: u32 = 10;

/// How long sign-in is blocked after a wrong password, at least and at most.
const WAIT_MIN: Duration = Duration::from_secs(1);
const WAIT_MAX: Duration = Duration::from_hours(1);

/// A user name's count of wrong passwords is reset after this time without a sign-in attempt.
const FORGOTTEN_AFTER: Duration = days(1);

/// Maximum number of user names to track. Beyond it, the names with the fewest failed attempts are dropped.
const NAMES_MAX: usize = 50_000;

/// Returns the key under which a user's tries to change the password are counted. No user name has this key.
pub(crate) fn password_change_key(uid: &Uid) -> NameKey {
    NameKey::from(format!("={uid}"))
}

/// The number of wrong passwords for each user name. Names without an account are tracked too; otherwise being blocked
/// would reveal that an account exists.
#[derive(Debug, Default)]
pub struct WaitsByName {
    names: HashMap<NameKey, Tries>,
    /// Its key is random.
    hasher: RandomState,
}

#[derive(Clone, Copy, Debug)]
struct Tries {
    count: u32,
    last: SteadyTime,
    /// Short hashes of the last wrong passwords, which may be typos of the right one. A guess that has one of them by
    /// chance is not counted.
    wrong: [Option<u16>; 3],
}

impl Tries {
    fn wait(self) -> Duration {
        match self.count.checked_sub(FREE_TRIES) {
            None | Some(0) => Duration::ZERO,
            Some(over) => (WAIT_MIN * 2u32.pow((over - 1).min(12))).min(WAIT_MAX),
        }
    }
}

impl WaitsByName {
    /// Counts a sign-in attempt. Call this before checking the password, and call [`WaitsByName::clear`] if the
    /// password is right. If attempts were counted only after the check, an attacker could avoid being blocked by
    /// sending many in parallel.
    ///
    /// # Errors
    /// `rate_limited`, if password sign-in for this name is blocked.
    pub fn begin(&mut self, name: &NameKey, now: SteadyTime) -> Result<(), Refusal> {
        let tries = self.names.get(name).copied();
        let tries = tries.filter(|tries| now.since(tries.last) < FORGOTTEN_AFTER);
        let tries = tries.unwrap_or(Tries {
            count: 0,
            last: now,
            wrong: [None; 3],
        });
        let left = (tries.last + tries.wait()).since(now);
        if !left.is_zero() {
            let seconds = left.as_micros().div_ceil(1_000_000);
            return Err(Refusal {
                retry_after_ms: u64::try_from(left.as_millis() + 1).ok(),
                ..Refusal::new(
                    ErrorCode::RateLimited,
                    format!("too many wrong passwords for this name; try again in {seconds} s"),
                )
            });
        }
        if self.names.len() >= NAMES_MAX && !self.names.contains_key(name) {
            self.remove_smallest();
        }
        let count = tries.count.saturating_add(1);
        self.names.insert(
            name.clone(),
            Tries {
                count,
                last: now,
                ..tries
            },
        );
        Ok(())
    }

    pub(crate) fn has_used_free_tries(&self, name: &NameKey) -> bool {
        self.names
            .get(name)
            .is_some_and(|tries| tries.count >= FREE_TRIES)
    }

    /// Forgets the wrong passwords for a name, after somebody has signed in with the right one.
    pub fn clear(&mut self, name: &NameKey) {
        self.names.remove(name);
    }

    /// Takes back the attempt if the same wrong password was tried recently.
    pub(crate) fn note_wrong(&mut self, name: &NameKey, password: &Password) {
        let hash = Some(self.hasher.hash_one((name, password.as_bytes())) as u16);
        match self.names.get_mut(name) {
            Some(tries) if tries.wrong.contains(&hash) => {
                tries.count = tries.count.saturating_sub(1)
            }
            Some(tries) => tries.wrong = [hash, tries.wrong[0], tries.wrong[1]],
            None => {}
        }
    }

    /// Takes back an attempt whose password was never checked.
    pub fn cancel(&mut self, name: &NameKey) {
        if let Some(tries) = self.names.get_mut(name) {
            tries.count = tries.count.saturating_sub(1);
        }
    }

    /// Removes half of the names, those with the fewest failed attempts, to make space for others.
    fn remove_smallest(&mut self) {
        let mut counts: Vec<u32> = self.names.values().map(|tries| tries.count).collect();
        counts.sort_unstable();
        let median = counts[counts.len() / 2];
        let mut removable = counts.len() / 2;
        self.names.retain(|_, tries| {
            let goes = removable > 0 && tries.count <= median;
            removable -= usize::from(goes);
            !goes
        });
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::UserName;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn key(name: &str) -> NameKey {
        UserName::parse(name).unwrap().key()
    }

    #[test]
    fn after_ten_wrong_passwords_each_further_one_doubles_the_wait() {
        let mut failed = WaitsByName::default();
        let alice = key("alice");
        let mut now = SteadyTime::START;
        for _ in 0..10 {
            assert_eq!(failed.begin(&alice, now), Ok(()));
        }
        for wait in [1, 2, 4, 8] {
            assert_eq!(failed.begin(&alice, now), Ok(()));
            let refusal = failed.begin(&alice, now).unwrap_err();
            assert!(
                refusal.message.ends_with(&format!(" {wait} s")),
                "{}",
                refusal.message
            );
            assert_eq!(failed.begin(&key("bob"), now), Ok(()));
            failed.clear(&key("bob"));
            now += wait * SECOND;
        }
        for _ in 0..20 {
            assert_eq!(failed.begin(&alice, now), Ok(()));
            now += 3600 * SECOND;
        }
        failed.clear(&alice);
        assert_eq!(failed.begin(&alice, now), Ok(()));
        assert_eq!(failed.begin(&alice, now), Ok(()));
    }

    #[test]
    fn a_client_that_keeps_trying_a_former_password_causes_no_wait() {
        let mut failed = WaitsByName::default();
        let alice = key("alice");
        let former = Password::parse("tea at five, please").unwrap();
        for _ in 0..3 * FREE_TRIES {
            assert_eq!(failed.begin(&alice, SteadyTime::START), Ok(()));
            failed.note_wrong(&alice, &former);
        }
    }

    #[test]
    fn attempts_that_were_never_checked_cause_no_wait() {
        let mut failed = WaitsByName::default();
        let alice = key("alice");
        for _ in 0..3 * FREE_TRIES {
            assert_eq!(failed.begin(&alice, SteadyTime::START), Ok(()));
            failed.cancel(&alice);
        }
    }

    #[test]
    fn a_flood_of_names_does_not_free_a_name_that_has_to_wait() {
        let mut failed = WaitsByName::default();
        let alice = key("alice");
        while failed.begin(&alice, SteadyTime::START).is_ok() {}
        for n in 0..2 * NAMES_MAX {
            failed
                .begin(&key(&format!("guess{n}")), SteadyTime::START)
                .unwrap();
        }
        assert!(failed.begin(&alice, SteadyTime::START).is_err());
        assert!(failed.names.len() <= NAMES_MAX);
    }
}
