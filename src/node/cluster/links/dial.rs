//! Dials other nodes: at the addresses in `--join`, at the addresses that peers have listed, and at the ports of this
//! machine on which nodes look for each other.

mod host_names;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use chat_common::dial;
use chat_common::spawn::SpawnBoxed;
use chat_common::ticks;
use chat_protocol::Origin;
use tokio::time::{Instant, timeout, timeout_at};
use tracing::Instrument;

pub(super) use self::host_names::look_up_regularly;
use super::LinksState;
use super::handshake::{self, LinkDirection, LinkError};
use super::link;
use crate::replicator::PeerSearch;

/// Pause after a successful attempt, before this node may dial the same address again. Each failure in a row doubles
/// the pause, so the first failure causes a pause of 200 ms.
const PAUSE_MIN: Duration = Duration::from_millis(100);

/// Longest pause before this node dials an unreachable address again.
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// Pause before the node dials one of this machine's `SEARCHED_PORTS` again, if nothing was listening there.
const SEARCH_PAUSE: Duration = Duration::from_secs(1);

/// Pause before the node dials one of this machine's `SEARCHED_PORTS` again, if a node of another cluster was listening
/// there. It keeps trying, because a node of its own cluster may take over the port.
const OTHER_CLUSTER_PAUSE: Duration = Duration::from_secs(30);

/// Maximum number of addresses to remember from the lists that peers send.
const LEARNED_MAX: usize = 256;

/// Number of failed attempts after which an address from a peer's list is stale. Reaching this number takes about an
/// hour and a half. The node forgets a stale address only to make room: if both sides of a long outage forgot each
/// other, they would never link again.
const LEARNED_FAILURES_MAX: u32 = 5000;

/// Pause before the node dials a stale address again.
const STALE_PAUSE: Duration = Duration::from_secs(30);

/// Interval at which the node checks which addresses it has to dial, while it misses a node.
const DIAL_INTERVAL: Duration = Duration::from_millis(100);

/// The source of an address. If an address has several sources, the last of these counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum DialSource {
    /// The address was in the list of nodes that a peer sent.
    Learned,
    /// The address is one of the ports of this machine on which nodes look for each other.
    Searched,
    /// A host name in `--join` has the address.
    Resolved,
    /// The operator gave the address with `--join`.
    Named,
}

/// The addresses of other nodes, and the time at which this node may dial each of them next.
#[derive(Debug, Default)]
pub(super) struct AddressBook {
    entries: BTreeMap<String, DialEntry>,
    /// The host names in `--join`, each with the addresses of its last successful lookup.
    names: BTreeMap<String, BTreeSet<String>>,
}

#[derive(Debug)]
struct DialEntry {
    source: DialSource,
    next_attempt: Instant,
    failures: u32,
    is_dialing: bool,
    /// True if somebody has accepted the last connection, and has not turned out to be unusable.
    is_accepting: bool,
    identity: PeerIdentity,
    /// True if the address is to be dialed once more, although it has led to this node.
    is_in_doubt: bool,
}

impl DialEntry {
    fn is_needed(&self, is_linked: impl Fn(&Origin) -> bool) -> bool {
        match &self.identity {
            PeerIdentity::Unknown | PeerIdentity::OtherCluster => true,
            PeerIdentity::ThisNode => self.is_in_doubt,
            PeerIdentity::Node(origin) => !is_linked(origin),
        }
    }

    fn is_stale(&self) -> bool {
        self.source == DialSource::Learned && self.failures >= LEARNED_FAILURES_MAX
    }
}

/// The node that last responded at an address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum PeerIdentity {
    Unknown,
    ThisNode,
    Node(Origin),
    /// A node of another cluster, which has another secret.
    OtherCluster,
}

impl AddressBook {
    pub(super) fn add(&mut self, address: &str, source: DialSource) {
        let learned = |entry: &&DialEntry| entry.source == DialSource::Learned;
        let mut full = self.entries.values().filter(learned).count() >= LEARNED_MAX;
        if full && !self.entries.contains_key(address) {
            let mut stale = self.entries.extract_if(.., |_, entry| entry.is_stale());
            full = stale.next().is_none();
        }
        if let Some(entry) = self.entries.get_mut(address) {
            entry.source = entry.source.max(source);
        } else if source != DialSource::Learned || !full {
            let entry = DialEntry {
                source,
                next_attempt: Instant::now(),
                failures: 0,
                is_dialing: false,
                is_accepting: false,
                identity: PeerIdentity::Unknown,
                is_in_doubt: false,
            };
            self.entries.insert(address.to_owned(), entry);
        }
    }

    /// The ports of this machine are still searched.
    pub(super) fn remove(&mut self, address: &str) {
        self.entries
            .retain(|other, entry| other != address || entry.source == DialSource::Searched);
    }

    pub(super) fn addresses(&self) -> BTreeSet<String> {
        self.entries
            .keys()
            .chain(self.names.keys())
            .cloned()
            .collect()
    }

    /// Returns whether the operator gave the address with `--join`, and so should get a warning if no node responds
    /// there.
    fn is_named(&self, address: &str) -> bool {
        let entry = self.entries.get(address);
        entry.is_some_and(|entry| entry.source == DialSource::Named)
            || self.unreached_names().any(|(_, all)| all.contains(address))
    }

    /// Records that a node of another cluster listens at `address`. This is normal if the address comes from the scan
    /// of local ports: the result is then `Some`, with true if the finding is new. For an address from any other
    /// source, the result is `None`, and the caller must report an error.
    pub(super) fn mark_other_cluster(&mut self, address: &str) -> Option<bool> {
        let entry = self.entries.get_mut(address)?;
        let searched = entry.source == DialSource::Searched;
        searched.then(|| {
            std::mem::replace(&mut entry.identity, PeerIdentity::OtherCluster)
                != PeerIdentity::OtherCluster
        })
    }

    /// Records the node that responds at this address.
    pub(super) fn set_identity(&mut self, address: &str, who: PeerIdentity) {
        if let Some(entry) = self.entries.get_mut(address) {
            entry.identity = who;
        }
    }

    fn set_accepting(&mut self, address: &str, is_accepting: bool) {
        if let Some(entry) = self.entries.get_mut(address) {
            entry.is_accepting = is_accepting;
        }
    }

    /// Returns the addresses at which a starting node may still learn something, each with what is known of it.
    pub(super) fn findings(&self) -> Vec<(Option<Origin>, PeerSearch)> {
        let others = self.entries.iter();
        let others = others.filter(|(_, entry)| entry.identity != PeerIdentity::ThisNode);
        let finding = |(address, entry): (&String, &DialEntry)| {
            let mut search = PeerSearch {
                is_told: entry.source >= DialSource::Resolved,
                ..PeerSearch::default()
            };
            match (entry.is_accepting, entry.source) {
                (true, DialSource::Searched) => search.silent_nearby.push(address.clone()),
                (true, DialSource::Named | DialSource::Resolved | DialSource::Learned) => {
                    search.silent.push(address.clone())
                }
                (false, DialSource::Named) => search.unreached.push(address.clone()),
                (false, DialSource::Resolved | DialSource::Searched | DialSource::Learned) => {}
            }
            match &entry.identity {
                PeerIdentity::Node(origin) => (Some(origin.clone()), search),
                _ => (None, search),
            }
        };
        others
            .map(finding)
            .chain([(None, self.search_by_names())])
            .collect()
    }

    /// Returns the addresses that this node should dial now, and marks them as being dialed.
    fn take_due(&mut self, now: Instant, is_linked: impl Fn(&Origin) -> bool) -> Vec<String> {
        let mut due = Vec::new();
        for (address, entry) in &mut self.entries {
            if entry.is_needed(&is_linked) && !entry.is_dialing && now >= entry.next_attempt {
                entry.is_dialing = true;
                entry.is_in_doubt = false;
                due.push(address.clone());
            }
        }
        due
    }

    /// Records the end of an attempt to connect to the address. `vain` is the error if the attempt failed. The pause
    /// before the next attempt is multiplied by `jitter`.
    fn record_attempt(
        &mut self,
        address: &str,
        now: Instant,
        vain: Option<&LinkError>,
        jitter: f64,
    ) {
        let Some(entry) = self.entries.get_mut(address) else {
            return;
        };
        entry.is_dialing = false;
        let nobody = matches!(vain, Some(LinkError::Connect(_)));
        if nobody && entry.identity != PeerIdentity::ThisNode {
            entry.identity = PeerIdentity::Unknown;
        }
        let pause = match vain {
            None => {
                entry.failures = 0;
                PAUSE_MIN
            }
            Some(_) if nobody && entry.source == DialSource::Searched => SEARCH_PAUSE,
            Some(_) if entry.identity == PeerIdentity::OtherCluster => OTHER_CLUSTER_PAUSE,
            Some(_) if entry.is_stale() => STALE_PAUSE,
            Some(_) => {
                entry.failures = entry.failures.saturating_add(1);
                PAUSE_MIN
                    .saturating_mul(1 << entry.failures.min(16))
                    .min(PAUSE_MAX)
            }
        };
        entry.next_attempt = now + pause.mul_f64(jitter);
    }
}

/// Dials each address whenever its next attempt is due, until the node stops.
pub(super) async fn dial_all(shared: Arc<LinksState>) {
    while !shared.stop.is_cancelled() {
        for address in shared.take_due_addresses() {
            let span = tracing::debug_span!("peer", to = %address);
            shared
                .tasks
                .spawn_boxed(dial(shared.clone(), address).instrument(span));
        }
        shared.stop.run_until_cancelled(shared.next_round()).await;
    }
}

async fn dial(shared: Arc<LinksState>, address: String) {
    let called = tokio::select! {
        () = shared.stop.cancelled() => return,
        called = connect(&shared, &address) => called,
    };
    let vain = match called {
        Ok(opened) => {
            shared.record_attempt(&address, None);
            return link::run(shared, opened).await;
        }
        Err(error) => error,
    };
    // After these errors, a node of this cluster may well be there.
    if !matches!(
        vain,
        LinkError::Timeout
            | LinkError::Probe(_)
            | LinkError::Duplicate(_)
            | LinkError::OriginChanged
    ) {
        shared.lock_address_book().set_accepting(&address, false);
    }
    let stranger = if vain.is_other_cluster() {
        shared.lock_address_book().mark_other_cluster(&address)
    } else {
        None
    };
    if let Some(new) = stranger {
        if new {
            tracing::info!(
                address,
                "the node there belongs to another chat: it has a different secret"
            );
        }
        return shared.record_attempt(&address, Some(&vain));
    }
    // A timeout is not reported as a refusal, because the other node may just hang, or the network may drop all
    // packets.
    if vain.is_refusal() && !matches!(vain, LinkError::Timeout) {
        shared.report_refused(&address, &vain.with_advice());
    } else if matches!(vain, LinkError::Connect(_))
        && shared.lock_address_book().is_named(&address)
        && shared.warnings.should_warn(&address)
    {
        tracing::warn!(address, reason = %vain, "no node answers there yet; still trying");
    }
    shared.record_attempt(&address, Some(&vain));
}

async fn connect(
    shared: &Arc<LinksState>,
    address: &str,
) -> Result<handshake::OpenedLink, LinkError> {
    let connected = timeout(shared.timing.handshake, dial::connect(address)).await;
    let is_accepting = matches!(connected, Ok(Ok(_)));
    shared
        .lock_address_book()
        .set_accepting(address, is_accepting);
    let socket = connected
        .map_err(|_| LinkError::Timeout)?
        .map_err(LinkError::Connect)?;
    let side = LinkDirection::Dialed {
        address: address.to_owned(),
    };
    handshake::open(shared, socket, side).await
}

impl LinksState {
    async fn next_round(&self) {
        if self.misses_node()
            || timeout_at(ticks::after(ticks::IDLE), self.dial_wanted.notified())
                .await
                .is_ok()
        {
            // Both ends of a broken link would otherwise dial at the same moment.
            ticks::pause(DIAL_INTERVAL).await;
        }
    }

    /// Empty ports of this machine are no reason to hurry, because a node that starts there dials by itself.
    fn misses_node(&self) -> bool {
        let table = self.lock_table();
        self.lock_address_book().entries.values().any(|entry| {
            let is_expected = entry.source != DialSource::Searched
                || matches!(entry.identity, PeerIdentity::Node(_));
            is_expected && !entry.is_stale() && entry.is_needed(|origin| table.has_origin(origin))
        })
    }

    fn take_due_addresses(&self) -> Vec<String> {
        let table = self.lock_table();
        self.lock_address_book()
            .take_due(Instant::now(), |origin| table.has_origin(origin))
    }

    fn record_attempt(&self, address: &str, vain: Option<&LinkError>) {
        // Multiply the pause by 0.5 to 1.5, so that two nodes do not keep dialing each other at the same time.
        let jitter =
            0.5 + f64::from(getrandom::u32().unwrap_or(u32::MAX / 2)) / f64::from(u32::MAX);
        self.lock_address_book()
            .record_attempt(address, Instant::now(), vain, jitter);
        self.undialed
            .send_if_modified(|waiting| waiting.remove(address));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn connection_refused() -> LinkError {
        LinkError::Connect(std::io::ErrorKind::ConnectionRefused.into())
    }

    #[test]
    fn a_node_retries_an_unreachable_peer_forever_with_pauses_up_to_a_second() {
        let mut book = AddressBook::default();
        book.add("10.0.0.1:9999", DialSource::Named);
        let mut pauses = Vec::new();
        let mut now = Instant::now();
        for _ in 0..2000 {
            assert_eq!(book.take_due(now, |_| false), ["10.0.0.1:9999"]);
            assert_eq!(book.take_due(now, |_| false), [""; 0], "one call at a time");
            book.record_attempt("10.0.0.1:9999", now, Some(&connection_refused()), 1.0);
            let next = book.entries["10.0.0.1:9999"].next_attempt;
            pauses.push(next - now);
            now = next;
        }
        assert_eq!(pauses[0], Duration::from_millis(200));
        assert_eq!(pauses[1999], PAUSE_MAX);
    }

    #[test]
    fn a_learned_address_is_dialed_after_a_long_outage_until_others_need_its_place() {
        let mut book = AddressBook::default();
        let address = "10.0.0.1:9999";
        book.add(address, DialSource::Learned);
        let now = Instant::now();
        for _ in 0..LEARNED_FAILURES_MAX + 10 {
            book.record_attempt(address, now, Some(&connection_refused()), 1.0);
        }
        assert_eq!(book.take_due(now + PAUSE_MAX, |_| false), [""; 0]);
        assert_eq!(book.take_due(now + STALE_PAUSE, |_| false), [address]);
        for port in 0..=LEARNED_MAX {
            book.add(&format!("10.0.0.2:{port}"), DialSource::Learned);
        }
        let addresses = book.addresses();
        assert!(addresses.len() == LEARNED_MAX && !addresses.contains(address));
    }

    #[test]
    fn another_clusters_node_on_a_searched_port_is_reported_only_once() {
        let mut book = AddressBook::default();
        let searched = "127.0.0.1:9999";
        let named = "10.0.0.1:9999";
        book.add(searched, DialSource::Searched);
        book.add(named, DialSource::Named);
        assert_eq!(
            book.mark_other_cluster(named),
            None,
            "the user wants to hear of that"
        );
        assert_eq!(book.mark_other_cluster(searched), Some(true));
        assert_eq!(book.mark_other_cluster(searched), Some(false));
        let now = Instant::now();
        book.record_attempt(searched, now, Some(&LinkError::NotHello), 1.0);
        assert_eq!(
            book.entries[searched].next_attempt,
            now + OTHER_CLUSTER_PAUSE
        );
        // The other cluster's node has stopped, so nothing listens on the port. If a node of another cluster listens
        // there later, that counts as a new finding and is logged again.
        book.record_attempt(searched, now, Some(&connection_refused()), 1.0);
        assert_eq!(book.entries[searched].next_attempt, now + SEARCH_PAUSE);
        assert_eq!(book.mark_other_cluster(searched), Some(true));
    }

    #[test]
    fn a_node_dials_a_lost_peer_again_but_not_a_linked_one() {
        let mut book = AddressBook::default();
        let address = "10.0.0.1:9999";
        book.add(address, DialSource::Learned);
        let now = Instant::now();
        book.set_identity(
            address,
            PeerIdentity::Node(Origin::parse("n2-0000").unwrap()),
        );
        assert_eq!(book.take_due(now, |_| true), [""; 0]);
        assert_eq!(book.take_due(now, |_| false), [address]);
        book.set_identity(address, PeerIdentity::ThisNode);
        book.record_attempt(address, now, Some(&connection_refused()), 1.0);
        assert_eq!(book.take_due(now + PAUSE_MAX, |_| false), [""; 0]);
    }

    #[test]
    fn no_more_than_256_addresses_are_learned() {
        let mut book = AddressBook::default();
        for port in 0..300 {
            book.add(&format!("10.0.0.1:{port}"), DialSource::Learned);
        }
        assert_eq!(book.entries.len(), LEARNED_MAX);
        book.add("10.0.0.2:1", DialSource::Named);
        assert_eq!(book.entries.len(), LEARNED_MAX + 1);
    }
}
