//! Lists all links, and decides which of two links to the same node stays. The decision depends only on data that both
//! nodes have, so both keep the same link.

use std::collections::BTreeMap;

use chat_protocol::Origin;
use chat_protocol::peer::Incarnation;
use tokio_util::sync::CancellationToken;

use crate::cluster::replication::LinkId;

/// Describes a link and the node at its other end. If two nodes have two links to each other, both nodes use this data
/// to decide which link stays.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkInfo {
    pub node: String,
    pub origin: Origin,
    pub incarnation: Incarnation,
    /// The incarnation of the node that dialed: a random id that a node draws at each start.
    pub dialler: Incarnation,
    /// The dialing node numbers its connection attempts; this is the number of the attempt that opened the link.
    pub dial: u64,
    /// The address at which other nodes reach the peer.
    pub peer_address: String,
}

#[derive(Debug, Default)]
pub struct LinkTable {
    links: BTreeMap<LinkId, (LinkInfo, CancellationToken)>,
}

impl LinkTable {
    /// Adds a new link. Of two links to the same peer only one stays: this function either ends the old link, or
    /// rejects the new one and returns false. If the peer has restarted, the new link wins. Otherwise the winner is the
    /// link whose dialer has the smaller `Incarnation`. If the same node dialed both links, the later link wins.
    pub fn admit(&mut self, link: LinkId, info: LinkInfo, stop: CancellationToken) -> bool {
        let rank = |f: &LinkInfo| (f.dialler, u64::MAX - f.dial);
        let same_run = |f: &LinkInfo| f.incarnation == info.incarnation;
        let others = || self.links.values().filter(|(f, _)| f.origin == info.origin);
        if others().any(|(f, _)| same_run(f) && rank(f) < rank(&info)) {
            return false;
        }
        for (_, worse) in others() {
            worse.cancel();
        }
        self.links.retain(|_, (f, _)| f.origin != info.origin);
        self.links.insert(link, (info, stop));
        true
    }

    pub fn remove(&mut self, link: LinkId) {
        self.links.remove(&link);
    }

    pub fn has_origin(&self, origin: &Origin) -> bool {
        self.links.values().any(|(info, _)| info.origin == *origin)
    }

    /// Returns whether a link exists to the peer with this `origin` and `incarnation`. A restart changes the
    /// incarnation, so a link to an earlier process of the peer does not count.
    pub fn has_run(&self, origin: &Origin, incarnation: Incarnation) -> bool {
        let is_same_process =
            |info: &LinkInfo| info.origin == *origin && info.incarnation == incarnation;
        self.links.values().any(|(info, _)| is_same_process(info))
    }

    /// Returns the addresses of the linked nodes.
    pub fn addresses(&self) -> Vec<String> {
        let address = |(info, _): &(LinkInfo, _)| info.peer_address.clone();
        self.links.values().map(address).collect()
    }

    pub fn end(&mut self, link: LinkId) {
        if let Some((_, stop)) = self.links.get(&link) {
            stop.cancel();
        }
    }

    pub fn end_all(&mut self) {
        for (_, stop) in self.links.values() {
            stop.cancel();
        }
    }

    /// Ends the links to nodes with this name.
    pub fn end_node(&mut self, node: &str) {
        for (info, stop) in self.links.values() {
            if info.node == node {
                stop.cancel();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn link_info(incarnation: u64, dialler: u64, dial: u64) -> LinkInfo {
        LinkInfo {
            node: "n2".to_owned(),
            origin: Origin::parse("n2-0000").unwrap(),
            incarnation: Incarnation(incarnation),
            dialler: Incarnation(dialler),
            dial,
            peer_address: "127.0.0.1:9998".to_owned(),
        }
    }

    fn links(table: &LinkTable) -> Vec<u64> {
        table.links.keys().map(|link| link.0).collect()
    }

    #[test]
    fn of_two_links_to_one_node_the_one_dialled_by_the_smaller_incarnation_stays() {
        for order in [[1, 2], [2, 1]] {
            let mut table = LinkTable::default();
            for dialler in order {
                let info = link_info(2, dialler, 10 - dialler);
                table.admit(LinkId(dialler), info, CancellationToken::new());
            }
            assert_eq!(links(&table), [1], "{order:?}");
        }
    }

    #[test]
    fn of_two_links_dialled_by_one_side_the_later_stays() {
        for order in [[1, 2], [2, 1]] {
            let mut table = LinkTable::default();
            let stops = order.map(|dial| {
                let stop = CancellationToken::new();
                table.admit(LinkId(dial), link_info(2, 1, dial), stop.clone());
                stop
            });
            assert_eq!(links(&table), [2], "{order:?}");
            assert_eq!(stops[0].is_cancelled(), order == [1, 2]);
        }
    }

    #[test]
    fn a_restarted_nodes_link_replaces_the_link_of_its_earlier_run() {
        let mut table = LinkTable::default();
        let earlier = CancellationToken::new();
        assert!(table.admit(LinkId(1), link_info(2, 1, 1), earlier.clone()));
        assert!(table.admit(LinkId(2), link_info(3, 3, 1), CancellationToken::new()));
        assert!(earlier.is_cancelled());
        assert_eq!(links(&table), [2]);
        let origin = Origin::parse("n2-0000").unwrap();
        assert!(table.has_run(&origin, Incarnation(3)));
        assert!(!table.has_run(&origin, Incarnation(2)));
        assert!(table.has_origin(&Origin::parse("n2-0000").unwrap()));
    }
}
