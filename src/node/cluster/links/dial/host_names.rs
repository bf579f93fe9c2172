//! The host names in `--join`. A name may stand for all nodes, this one included, and its addresses change while
//! containers come and go. So the node looks it up again and again, and dials each address separately.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use chat_common::resolver::resolve_address;
use tokio::time::{sleep, timeout};

use super::{AddressBook, DialEntry, DialSource, LinksState, PeerIdentity};
use crate::replicator::PeerSearch;

/// The pause between two lookups while the node has no link.
const PAUSE_ALONE: Duration = Duration::from_secs(1);

/// The pause otherwise. A linked node also learns of new nodes from its peers.
const PAUSE_LINKED: Duration = Duration::from_secs(10);

/// Maximum addresses of one name. A mesh has far fewer nodes.
const ADDRESSES_MAX: usize = 64;

/// Keeps the name's addresses in the address book. Never returns.
pub(in crate::cluster::links) async fn look_up_regularly(shared: Arc<LinksState>, name: String) {
    loop {
        let found = timeout(shared.timing.handshake, look_up(&name)).await;
        let is_alone = shared.lock_table().addresses().is_empty();
        match found.unwrap_or_else(|late| Err(late.into())) {
            Ok(addresses) => shared.take_addresses(&name, addresses, is_alone),
            // The previous addresses stay, so that nodes find each other again while DNS is down.
            Err(reason) if shared.warnings.should_warn(&name) => {
                tracing::warn!(address = name, %reason, "no node answers there yet; still trying");
            }
            Err(_) => {}
        }
        shared
            .undialed
            .send_if_modified(|waiting| waiting.remove(&name));
        shared.dial_wanted.notify_one();
        sleep(if is_alone { PAUSE_ALONE } else { PAUSE_LINKED }).await;
    }
}

async fn look_up(name: &str) -> io::Result<BTreeSet<String>> {
    let found = resolve_address(name).await?;
    let addresses = found.addresses.iter().take(ADDRESSES_MAX);
    Ok(addresses.map(|address| address.to_string()).collect())
}

impl LinksState {
    pub(in crate::cluster::links) fn take_addresses(
        &self,
        name: &str,
        addresses: BTreeSet<String>,
        is_alone: bool,
    ) {
        let mut book = self.lock_address_book();
        // New nodes must not begin a chat before they have tried each address, at which one may be running.
        self.undialed.send_modify(|waiting| {
            waiting.extend(
                addresses
                    .iter()
                    .filter(|address| !book.entries.contains_key(*address))
                    .cloned(),
            );
            book.set_addresses(name, addresses, is_alone);
            waiting.retain(|address| {
                book.entries.contains_key(address) || book.names.contains_key(address)
            });
        });
    }
}

impl AddressBook {
    pub(in crate::cluster::links) fn add_name(&mut self, name: &str) {
        self.names.entry(name.to_owned()).or_default();
    }

    fn set_addresses(&mut self, name: &str, addresses: BTreeSet<String>, is_alone: bool) {
        for address in &addresses {
            self.add(address, DialSource::Resolved);
            // The address may be that of a load balancer, which picks another node next time.
            self.entries
                .entry(address.clone())
                .and_modify(|entry| entry.is_in_doubt = is_alone);
        }
        self.names.insert(name.to_owned(), addresses);
        let is_gone = |address: &String, entry: &mut DialEntry| {
            entry.source == DialSource::Resolved
                && !self.names.values().any(|all| all.contains(address))
        };
        // A service's name leaves out a node that is down, which may return at the same address.
        for (address, _) in Vec::from_iter(self.entries.extract_if(.., is_gone)) {
            self.add(&address, DialSource::Learned);
        }
    }

    /// Returns the names at none of whose addresses another node accepts connections.
    pub(super) fn unreached_names(&self) -> impl Iterator<Item = (&String, &BTreeSet<String>)> {
        let is_reached = |address: &String| {
            let entry = self.entries.get(address);
            entry
                .is_some_and(|entry| entry.is_accepting && entry.identity != PeerIdentity::ThisNode)
        };
        self.names
            .iter()
            .filter(move |(_, all)| !all.iter().any(is_reached))
    }

    pub(super) fn search_by_names(&self) -> PeerSearch {
        let is_own = |address: &String| {
            self.entries
                .get(address)
                .is_some_and(|entry| entry.identity == PeerIdentity::ThisNode)
        };
        let place = |(name, all): (&String, &BTreeSet<String>)| {
            if all.iter().any(is_own) {
                format!("another node than itself at {name}")
            } else {
                name.clone()
            }
        };
        PeerSearch {
            is_told: !self.names.is_empty(),
            unreached: self.unreached_names().map(place).collect(),
            ..PeerSearch::default()
        }
    }
}
