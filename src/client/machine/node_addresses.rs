//! Decides which node the client tries next, and when.

use std::net::SocketAddr;
use std::time::Duration;

use chat_common::dial::is_loopback;

use crate::bridge_stream::is_bridge;

/// Shortest pause after a round in which all nodes have failed.
pub const RETRY_DELAY_MIN: Duration = Duration::from_millis(100);

/// Longest pause after a round in which all nodes have failed. After an outage, clients reconnect within this time.
pub const RETRY_DELAY_MAX: Duration = Duration::from_secs(5);

/// Greatest number of addresses to keep, including those that nodes have listed.
pub const NODES_MAX: usize = 32;

/// The nodes that a client knows. The client tries them in order. After the last one, it starts a new round with the
/// first one.
#[derive(Debug)]
pub(super) struct NodeAddresses {
    /// Addresses from the settings, and those that nodes have listed.
    addresses: Vec<String>,
    /// Addresses that the last search for nodes found (see `discovery`). The client tries them after those in
    /// `addresses`.
    discovered: Vec<String>,
    current: usize,
    /// Failed connections since the last stable one.
    failures: u32,
    /// Failed connections in the current round through all nodes.
    tried: usize,
    /// Completed rounds through all nodes since the last stable connection.
    rounds: u32,
    /// The machines behind the current name that have answered and then failed, since the last stable connection.
    failed_machines: usize,
}

impl NodeAddresses {
    pub(super) fn new(addresses: Vec<String>) -> NodeAddresses {
        NodeAddresses {
            addresses,
            discovered: Vec::new(),
            current: 0,
            failures: 0,
            tried: 0,
            rounds: 0,
            failed_machines: 0,
        }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &String> {
        self.addresses.iter().chain(&self.discovered)
    }

    /// Makes this address the current one. A new address was listed by the current node, and is trusted as far as that.
    pub(super) fn select(&mut self, address: &str) {
        if !self.all().any(|known| known == address) {
            if self.is_discovered() || self.addresses.len() >= NODES_MAX {
                self.discovered.push(address.to_owned());
            } else {
                self.addresses.push(address.to_owned());
            }
        }
        if self.current() != address {
            let at = self.all().position(|known| known == address);
            self.current = at.unwrap_or(0);
        }
    }

    /// Returns whether the current name, which has so many `machines`, has an untried one besides the current one.
    pub(super) fn has_spare_machine(&self, machines: usize) -> bool {
        self.failed_machines + 1 < machines
    }

    /// Stays with the current name, whose next machine needs no pause.
    pub(super) fn next_machine(&mut self) -> Duration {
        self.failed_machines += 1;
        self.failures = self.failures.saturating_add(1);
        Duration::ZERO
    }

    /// Returns how many addresses come from the settings or from the nodes' lists.
    pub(super) fn known(&self) -> usize {
        self.addresses.len()
    }

    /// Returns the address to connect to.
    pub(super) fn current(&self) -> &str {
        self.all().nth(self.current).map_or("", String::as_str)
    }

    /// Returns the number of the current attempt, counted from 1.
    pub(super) fn attempt(&self) -> u32 {
        self.failures + 1
    }

    /// Forgets earlier failures, after a connection has proved stable.
    pub(super) fn reset_failures(&mut self) {
        self.failures = 0;
        self.tried = 0;
        self.rounds = 0;
        self.failed_machines = 0;
    }

    /// Returns whether the next attempt begins a new round through all nodes.
    pub(super) fn is_new_round(&self) -> bool {
        self.tried == 0
    }

    /// Returns whether the client found the current node by a search. Such a node may belong to another cluster.
    pub(super) fn is_discovered(&self) -> bool {
        self.current >= self.addresses.len()
    }

    /// Moves on to the next node and returns the pause before the attempt. There is a pause only after all nodes have
    /// failed, and it doubles each time. The random number `chance` (0.0 to 1.0) shortens the pause by up to a half, so
    /// that the clients of a failed node do not all reconnect at the same moment.
    pub(super) fn next_node(&mut self, chance: f64) -> Duration {
        let count = (self.addresses.len() + self.discovered.len()).max(1);
        self.current = (self.current + 1) % count;
        self.failures = self.failures.saturating_add(1);
        self.failed_machines = 0;
        self.tried += 1;
        if self.tried < count {
            return Duration::ZERO;
        }
        self.tried = 0;
        self.rounds = self.rounds.saturating_add(1);
        let doubled = 1u32 << (self.rounds - 1).min(16);
        let delay = (RETRY_DELAY_MIN * 2 * doubled).min(RETRY_DELAY_MAX);
        delay.mul_f64(1.0 - chance / 2.0)
    }

    /// Replaces the addresses from the last search, and makes the client start again with the first node.
    pub(super) fn set_discovered(&mut self, found: Vec<String>) {
        self.discovered.clear();
        for address in found {
            let known = self.addresses.contains(&address) || self.discovered.contains(&address);
            if !known && self.addresses.len() + self.discovered.len() < NODES_MAX {
                self.discovered.push(address);
            }
        }
        self.current = 0;
    }

    /// Call this when the current node has opened a session. Forgets the other nodes from the last search. If the
    /// current node itself came from that search, its address becomes the only entry in `addresses`, because none of
    /// the old entries worked.
    pub(super) fn confirm_current(&mut self) {
        if self.is_discovered() {
            self.addresses = vec![self.current().to_owned()];
            self.current = 0;
        }
        self.discovered.clear();
    }

    /// Returns whether the current node is on this machine.
    pub(super) fn is_local(&self) -> bool {
        self.current().starts_with("127.0.0.1:")
            || self.current().starts_with("[::1]:")
            || self.current().starts_with("localhost:")
    }

    /// Adds the addresses in `told`, which the current node has reported, except those that this machine cannot reach.
    /// If `here_only` is set and the current node is on this machine, adds only loopback addresses. Returns the current
    /// address, followed by the addresses from `told` that passed these checks.
    pub(super) fn learn<'a>(
        &mut self,
        told: impl Iterator<Item = &'a str>,
        here_only: bool,
    ) -> Vec<String> {
        let here = self.is_local();
        let mut learnt = vec![self.current().to_owned()];
        if is_bridge(self.current()) {
            // The client reaches the cluster through a web bridge, and most likely cannot reach the nodes' own
            // addresses.
            return learnt;
        }
        for address in told {
            if !is_reachable(address, here) || (here_only && here && !is_loopback(address)) {
                continue;
            }
            if !learnt.iter().any(|known| known == address) && learnt.len() < NODES_MAX {
                learnt.push(address.to_owned());
            }
            let known = self.addresses.iter().any(|known| known == address);
            if !known && self.addresses.len() < NODES_MAX {
                self.addresses.push(address.to_owned());
            }
        }
        learnt
    }
}

/// Returns whether this machine can connect to an address that a node has listed. `same_machine` tells whether the
/// listing node runs on this machine. Loopback addresses from a remote node are useless here.
pub fn is_reachable(address: &str, same_machine: bool) -> bool {
    address.parse::<SocketAddr>().is_ok_and(|parsed| {
        parsed.port() != 0
            && !parsed.ip().is_unspecified()
            && (same_machine || !parsed.ip().is_loopback())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_client_pauses_only_after_trying_every_node_once() {
        let mut nodes = NodeAddresses::new(vec!["a:1".into(), "b:2".into()]);
        assert_eq!(nodes.next_node(0.0), Duration::ZERO);
        assert_eq!((nodes.current(), nodes.attempt()), ("b:2", 2));
        assert_eq!(nodes.next_node(0.0), Duration::from_millis(200));
        assert_eq!(nodes.current(), "a:1");
        assert_eq!(nodes.next_node(0.0), Duration::ZERO);
        assert_eq!(nodes.next_node(0.0), Duration::from_millis(400));
    }

    #[test]
    fn pauses_between_connection_attempts_stay_between_100_ms_and_5_s() {
        let mut nodes = NodeAddresses::new(vec!["a:1".into()]);
        assert_eq!(nodes.next_node(1.0), RETRY_DELAY_MIN);
        for _ in 0..100 {
            nodes.next_node(0.5);
        }
        assert_eq!(nodes.next_node(0.0), RETRY_DELAY_MAX);
        nodes.reset_failures();
        assert_eq!(nodes.next_node(1.0), RETRY_DELAY_MIN);
    }

    #[test]
    fn a_client_ignores_reported_addresses_that_it_cannot_reach() {
        let mut nodes = NodeAddresses::new(vec!["10.0.0.1:9001".into()]);
        let told = [
            "127.0.0.1:9002",
            "0.0.0.0:9001",
            "10.0.0.2:0",
            "10.0.0.2:9001",
            "x",
        ];
        let learnt = nodes.learn(told.into_iter(), false);
        assert_eq!(learnt, nodes.addresses);
        assert_eq!(nodes.addresses, ["10.0.0.1:9001", "10.0.0.2:9001"]);
        let mut nodes = NodeAddresses::new(vec!["127.0.0.1:9001".into()]);
        let told = ["127.0.0.1:9001", "127.0.0.1:9002", "10.0.0.2:9001"];
        nodes.learn(told.into_iter(), true);
        assert_eq!(nodes.addresses, ["127.0.0.1:9001", "127.0.0.1:9002"]);
    }
}
