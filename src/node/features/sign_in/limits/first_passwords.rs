//! Limits how many guests from one IP address can become members in a day. The limit is necessary because every node
//! keeps each member, and the member's reserved name, forever. It does not apply to invited people.

use std::collections::HashMap;
use std::net::IpAddr;

use chat_common::listen::counted_address;
use chat_protocol::limits::FIRST_PASSWORDS_PER_DAY;
use chat_protocol::time::{DAY, SteadyTime};
use chat_protocol::{ErrorCode, Refusal};

/// For each IP address, the number of guests who have chosen their first password since the last daily reset.
#[derive(Debug, Default)]
pub struct FirstPasswords {
    by_address: HashMap<IpAddr, u32>,
    /// The first count from this time on resets all counts, and begins the next day.
    day_ends: SteadyTime,
}

impl FirstPasswords {
    /// Counts a guest who chooses a first password.
    ///
    /// # Errors
    /// `rate_limited`, if too many guests from this address have chosen a password today.
    pub fn count(&mut self, address: IpAddr, now: SteadyTime) -> Result<(), Refusal> {
        if now >= self.day_ends {
            self.by_address.clear();
            self.day_ends = now + DAY;
        }
        let count = self.by_address.entry(counted_address(address)).or_default();
        if *count >= FIRST_PASSWORDS_PER_DAY {
            let message = format!(
                "{FIRST_PASSWORDS_PER_DAY} people from this address have chosen a password today, which is the limit; \
                 an invitation from an administrator still works"
            );
            return Err(Refusal {
                retry_after_ms: u64::try_from(self.day_ends.since(now).as_millis() + 1).ok(),
                ..Refusal::new(ErrorCode::RateLimited, message)
            });
        }
        *count += 1;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use chat_protocol::time::HOUR;

    use super::*;

    #[test]
    fn an_address_gets_a_limited_number_of_new_members_a_day() {
        let mut passwords = FirstPasswords::default();
        let first = SteadyTime::after_start(HOUR);
        let later = first + Duration::from_micros(1);
        let one: IpAddr = [10, 0, 0, 1].into();
        let other: IpAddr = [10, 0, 0, 2].into();
        for _ in 0..FIRST_PASSWORDS_PER_DAY {
            passwords.count(one, first).unwrap();
        }
        let refusal = passwords.count(one, later).unwrap_err();
        assert_eq!(refusal.code, ErrorCode::RateLimited);
        assert_eq!(refusal.retry_after_ms, Some(86_400_000));
        passwords.count(other, later).unwrap();
        passwords.count(one, first + DAY).unwrap();
    }
}
