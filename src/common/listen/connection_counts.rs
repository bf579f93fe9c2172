//! Counts open connections by address.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The length of the IPv6 prefix that a provider assigns to one customer.
const NETWORK_BITS: u32 = 64;

/// Returns the key under which per-address limits count a client. For IPv6, this is the first address of the client's
/// /64 network, because every customer gets at least a whole /64, and one machine may use all of its addresses.
pub fn counted_address(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => {
            let network = u128::MAX << (128 - NETWORK_BITS);
            Ipv6Addr::from_bits(address.to_bits() & network).into()
        }
        IpAddr::V4(address) => address.into(),
    }
}

/// The number of open connections by [`counted_address`]. Clones share one count.
#[derive(Clone, Debug, Default)]
pub struct Counts(Arc<Mutex<HashMap<IpAddr, usize>>>);

/// One counted connection. Dropping this value removes it from the count.
#[derive(Debug)]
pub struct CountedConnection {
    counts: Counts,
    /// The address in canonical form: an IPv4 address mapped to IPv6 counts as IPv4.
    pub address: IpAddr,
}

impl Counts {
    /// Counts one more connection from this address. Returns `None` if the address, or its IPv6 network, already has
    /// `max` connections.
    pub fn enter(&self, address: IpAddr, max: usize) -> Option<CountedConnection> {
        let address = address.to_canonical();
        let mut by_address = self.lock();
        let count = by_address.entry(counted_address(address)).or_default();
        if *count >= max {
            return None;
        }
        *count += 1;
        let counts = self.clone();
        Some(CountedConnection { counts, address })
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<IpAddr, usize>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for CountedConnection {
    fn drop(&mut self) {
        let mut by_address = self.counts.lock();
        let address = counted_address(self.address);
        if let Some(count) = by_address.get_mut(&address) {
            *count -= 1;
            if *count == 0 {
                by_address.remove(&address);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn closing_a_connection_frees_a_slot_for_its_ip_address() {
        let counts = Counts::default();
        let address = IpAddr::from([10, 0, 0, 1]);
        let first = counts.enter(address, 2);
        let second = counts.enter(address, 2);
        assert!(first.is_some() && second.is_some());
        assert!(counts.enter(address, 2).is_none());
        drop(first);
        let third = counts.enter(address, 2);
        assert!(third.is_some());
        drop((second, third));
        assert!(counts.lock().is_empty());
    }

    #[test]
    fn an_ipv4_mapped_ipv6_address_counts_as_the_same_ipv4_address() {
        let counts = Counts::default();
        let plain = IpAddr::from([10, 0, 0, 1]);
        let mapped: IpAddr = "::ffff:10.0.0.1".parse().unwrap();
        let _first = counts.enter(plain, 1).unwrap();
        assert!(counts.enter(mapped, 1).is_none());
    }

    #[test]
    fn all_addresses_of_an_ipv6_network_count_together() {
        let counts = Counts::default();
        let address = |text: &str| -> IpAddr { text.parse().unwrap() };
        let first = counts.enter(address("2001:db8:0:7::1"), 1).unwrap();
        assert_eq!(first.address, address("2001:db8:0:7::1"));
        assert!(counts.enter(address("2001:db8:0:7:ffff::2"), 1).is_none());
        assert!(counts.enter(address("2001:db8:0:8::1"), 1).is_some());
        drop(first);
        assert!(counts.lock().is_empty());
    }
}
