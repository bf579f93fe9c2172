//! A bridge's record of recent sign-ons. This code does no I/O; times are seconds since 1970.

use std::collections::{HashMap, VecDeque};
use std::net::{IpAddr, Ipv6Addr};

use super::cookie::{CookieId, RESULT_SECONDS};

/// Starts and callbacks in a minute from one network, which may be a whole office. A sign-on has one of each.
const PER_NETWORK_MAX: u32 = 240;

/// After this many starts and callbacks in a minute the bridge is busy. That refuses nobody, or one visitor with many
/// addresses could keep everybody out.
const BUSY_FROM: u32 = 2400;

/// Starts and callbacks in a minute from one network while the bridge is busy.
const PER_NETWORK_BUSY_MAX: u32 = 20;

/// Maximum networks that are counted in a minute. Further ones pass uncounted.
const NETWORKS_MAX: usize = 10_000;

/// The prefix of an IPv6 address that one customer may own.
const SITE_BITS: u32 = 48;

/// Maximum number of used cookies to remember. That is more than a provider's people can get within their lifetime.
const USED_MAX: usize = 10_000;

/// Counts the requests that make the bridge ask the provider, which anybody can send.
#[derive(Default)]
pub struct RequestCounts {
    minute: u64,
    total: u32,
    by_network: HashMap<IpAddr, u32>,
}

/// The cookies that have got a token, or are about to. A copy of one gets no second token from this bridge.
#[derive(Default)]
pub struct UsedCookies(VecDeque<(u64, CookieId)>);

impl RequestCounts {
    /// Counts the request, or returns false if it is one too many.
    pub fn admit(&mut self, address: IpAddr, now: u64) -> bool {
        if self.minute != now / 60 {
            *self = RequestCounts {
                minute: now / 60,
                ..RequestCounts::default()
            };
        }
        let network = network_of(address);
        if self.by_network.len() == NETWORKS_MAX && !self.by_network.contains_key(&network) {
            return true;
        }
        let count = self.by_network.entry(network).or_default();
        let max = if self.total < BUSY_FROM {
            PER_NETWORK_MAX
        } else {
            PER_NETWORK_BUSY_MAX
        };
        if *count >= max {
            return false;
        }
        *count += 1;
        self.total += 1;
        true
    }
}

impl UsedCookies {
    /// Marks the cookie as used, or returns false if it is.
    pub fn take(&mut self, id: CookieId, now: u64) -> bool {
        self.0.retain(|(at, _)| now < at + RESULT_SECONDS);
        if self.0.iter().any(|(_, used)| *used == id) {
            return false;
        }
        if self.0.len() == USED_MAX {
            self.0.pop_front();
        }
        self.0.push_back((now, id));
        true
    }

    /// Lets a cookie that has got no token try again.
    pub fn give_back(&mut self, id: CookieId) {
        self.0.retain(|(_, used)| *used != id);
    }
}

fn network_of(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => {
            Ipv6Addr::from_bits(address.to_bits() & (u128::MAX << (128 - SITE_BITS))).into()
        }
        address @ IpAddr::V4(_) => address,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends one request more than a network may, and counts those that pass.
    fn flood(counts: &mut RequestCounts, address: impl Fn(u16) -> IpAddr, now: u64) -> u32 {
        let tries = 0..=PER_NETWORK_MAX as u16;
        tries.filter(|n| counts.admit(address(*n), now)).count() as u32
    }

    #[test]
    fn an_ipv6_site_counts_as_one_network_for_a_minute() {
        let mut counts = RequestCounts::default();
        let site = |subnet| IpAddr::from([0x2001, 0xdb8, 1, subnet, 0, 0, 0, 1]);
        let admitted = [0, 59, 60].map(|now| flood(&mut counts, site, now));
        assert_eq!(admitted, [PER_NETWORK_MAX, 0, PER_NETWORK_MAX]);
    }

    #[test]
    fn a_visitor_with_many_networks_keeps_nobody_else_out() {
        let mut counts = RequestCounts::default();
        let host = |number: usize| IpAddr::from((10 << 24 | number as u32).to_be_bytes());
        let admitted: Vec<u32> = (0..=NETWORKS_MAX)
            .map(|number| flood(&mut counts, |_| host(number), 0))
            .collect();
        let full_shares = (BUSY_FROM / PER_NETWORK_MAX) as usize;
        assert_eq!(admitted[full_shares - 1], PER_NETWORK_MAX);
        assert_eq!(admitted[full_shares], PER_NETWORK_BUSY_MAX);
        assert!(admitted.iter().all(|count| *count >= PER_NETWORK_BUSY_MAX));
        assert_eq!(counts.by_network.len(), NETWORKS_MAX);
    }

    #[test]
    fn a_cookie_is_used_once_as_long_as_it_lasts() {
        let mut used = UsedCookies::default();
        assert!(used.take([1; 12], 0) && used.take([2; 12], 0));
        used.give_back([2; 12]);
        assert!(used.take([2; 12], 1));
        assert!(!used.take([1; 12], RESULT_SECONDS - 1));
    }
}
