//! Limits how many guests from one IP address can become members in a day. The limit is necessary because every node
//! keeps each member, and the member's reserved name, forever. It does not apply to invited people.

use std::collections::HashMap;
use std::net::IpAddr;

use chat_common::listen::counted_address;
use chat_protocol::limits::FIRST_PASSWORDS_PER_DAY;
use chat_protocol::time_units::DAY_US;
use chat_protocol::{ErrorCode, Refusal, Ts};

/// For each IP address, the number of guests who have chosen their first password since the last daily reset.
#[derive(Debug, Default)]
pub struct FirstPasswords {
    by_address: HashMap<IpAddr, u32>,
    /// The time of the last daily reset of the counts.
    since: Ts,
}

impl FirstPasswords {
    /// Counts a guest who chooses a first password. `now` comes from this node's monotonic clock.
    ///
    /// # Errors
    /// `rate_limited`, if too many guests from this address have chosen a password today.
    pub fn count(&mut self, address: IpAddr, now: Ts) -> Result<(), Refusal> {
        if now.0 - self.since.0 >= DAY_US {
            self.by_address.clear();
            self.since = now;
        }
        let count = self.by_address.entry(counted_address(address)).or_default();
        if *count >= FIRST_PASSWORDS_PER_DAY {
            let message = format!(
                "{FIRST_PASSWORDS_PER_DAY} people from this address have chosen a password today, which is the limit; \
                 an invitation from an administrator still works"
            );
            return Err(Refusal {
                retry_after_ms: u64::try_from((self.since.0 + DAY_US - now.0) / 1000 + 1).ok(),
                ..Refusal::new(ErrorCode::RateLimited, message)
            });
        }
        *count += 1;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_gets_a_limited_number_of_new_members_a_day() {
        let mut passwords = FirstPasswords::default();
        let one: IpAddr = [10, 0, 0, 1].into();
        let other: IpAddr = [10, 0, 0, 2].into();
        for _ in 0..FIRST_PASSWORDS_PER_DAY {
            passwords.count(one, Ts(5)).unwrap();
        }
        let refusal = passwords.count(one, Ts(6)).unwrap_err();
        assert_eq!(refusal.code, ErrorCode::RateLimited);
        assert_eq!(refusal.retry_after_ms, Some(86_400_000));
        passwords.count(other, Ts(6)).unwrap();
        passwords.count(one, Ts(DAY_US)).unwrap();
    }
}
