//! Slows down the guessing of sign-in codes and passwords. After a wrong guess, further attempts from the same IP
//! address must wait for a moment, even on other connections.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use chat_common::listen::counted_address;
use chat_protocol::time::SteadyTime;
use chat_protocol::{ErrorCode, Refusal};

/// How long further sign-in attempts from an IP address must wait after a wrong code or password. The pause is short,
/// because many people may share the address of a proxy.
const PAUSE: Duration = Duration::from_secs(1);

/// Maximum sign-in attempts from one IP address that can queue up during a pause. They are all checked when the pause
/// ends, so an attacker gets about this many guesses per second.
///
/// That makes 5.5 million guesses a day. The shortest codes have 8 characters from an alphabet of 32, so there are 32^8
/// = 10^12 of them. Even if ten codes are valid at any time, an attacker needs 50 years on average to find one.
const WAITING_MAX: u32 = 64;

/// Maximum addresses that have their own pause. Beyond this number, all further addresses share one pause.
const ADDRESSES_MAX: usize = 10_000;

/// The key of the pause that addresses share when the table is full. No client has this address.
const OTHERS: IpAddr = IpAddr::V4(Ipv4Addr::UNSPECIFIED);

/// The IP addresses from which a wrong code or password has come in the last second.
#[derive(Debug, Default)]
pub struct WaitsByAddress {
    by_address: HashMap<IpAddr, SignInPause>,
}

#[derive(Clone, Copy, Debug)]
struct SignInPause {
    ends: SteadyTime,
    /// The number of sign-in attempts that are waiting for this pause to end.
    waiting: u32,
}

impl WaitsByAddress {
    /// Returns how long a new sign-in attempt has to wait before its code or password may be checked.
    ///
    /// # Errors
    /// `rate_limited`, if too many attempts from this IP address are waiting.
    pub fn begin(&mut self, address: IpAddr, now: SteadyTime) -> Result<Duration, Refusal> {
        let key = self.key(address);
        let pause = self.by_address.get_mut(&key);
        let Some(pause) = pause.filter(|pause| now < pause.ends) else {
            return Ok(Duration::ZERO);
        };
        let left = pause.ends.since(now);
        if pause.waiting >= WAITING_MAX {
            return Err(Refusal {
                retry_after_ms: u64::try_from(left.as_millis() + 1).ok(),
                ..Refusal::new(
                    ErrorCode::RateLimited,
                    "too many sign-ins from this address; try again in a moment",
                )
            });
        }
        pause.waiting += 1;
        Ok(left)
    }

    /// Begins a pause after a wrong code or password, unless the address is already paused.
    pub fn start(&mut self, address: IpAddr, now: SteadyTime) {
        if self.by_address.len() >= ADDRESSES_MAX {
            self.by_address.retain(|_, pause| now < pause.ends);
        }
        let key = self.key(address);
        let is_paused = |pause: &SignInPause| now < pause.ends;
        if !self.by_address.get(&key).is_some_and(is_paused) {
            let ends = now + PAUSE;
            self.by_address
                .insert(key, SignInPause { ends, waiting: 0 });
        }
    }

    /// Returns this address's key in `by_address`, which is `OTHERS` for a new address if the map is full.
    fn key(&self, address: IpAddr) -> IpAddr {
        let address = counted_address(address);
        let is_full = self.by_address.len() >= ADDRESSES_MAX;
        if is_full && !self.by_address.contains_key(&address) {
            OTHERS
        } else {
            address
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HALF: Duration = Duration::from_millis(500);

    fn at_ms(ms: u64) -> SteadyTime {
        SteadyTime::after_start(Duration::from_millis(ms))
    }

    fn address(n: u32) -> IpAddr {
        Ipv4Addr::from_bits(0x0a00_0000 + n).into()
    }

    #[test]
    fn tries_from_an_address_wait_together_for_the_end_of_one_pause() {
        let mut pauses = WaitsByAddress::default();
        assert_eq!(
            pauses.begin(address(1), SteadyTime::START),
            Ok(Duration::ZERO)
        );
        pauses.start(address(1), SteadyTime::START);
        // Another wrong code does not prolong the pause for the attempts that are already waiting.
        pauses.start(address(1), at_ms(400));
        for _ in 0..WAITING_MAX {
            assert_eq!(pauses.begin(address(1), at_ms(500)), Ok(HALF));
        }
        let refusal = pauses.begin(address(1), at_ms(500)).unwrap_err();
        assert_eq!(refusal.retry_after_ms, Some(501));
        assert_eq!(pauses.begin(address(2), at_ms(500)), Ok(Duration::ZERO));

        pauses.start(address(1), at_ms(1000));
        assert_eq!(pauses.begin(address(1), at_ms(1500)), Ok(HALF));
        assert_eq!(pauses.begin(address(1), at_ms(2000)), Ok(Duration::ZERO));
    }

    #[test]
    fn a_guesser_with_very_many_addresses_has_to_wait_too() {
        let mut pauses = WaitsByAddress::default();
        for n in 0..20_000 {
            pauses.start(address(n), SteadyTime::START);
        }
        assert!(pauses.by_address.len() <= ADDRESSES_MAX + 1);
        assert_eq!(pauses.begin(address(30_000), at_ms(500)), Ok(HALF));
        pauses.start(address(1), at_ms(2000));
        assert_eq!(pauses.by_address.len(), 1);
    }
}
