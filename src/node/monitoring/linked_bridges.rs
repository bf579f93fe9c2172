//! The web bridges that are linked with a node: their statistics, and the URL of the web app that they serve.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use chat_common::lock::lock;
use chat_protocol::Ts;
use chat_protocol::bridge::entrances::EntranceFigures;
use chat_protocol::health::BridgeReport;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::stats::BridgeFigures;

/// The web bridges that are linked with this node. Clones share one list.
#[derive(Clone, Debug, Default)]
pub struct LinkedBridges(Arc<Mutex<BridgeList>>);

#[derive(Debug, Default)]
struct BridgeList {
    last_number: u64,
    bridges: BTreeMap<u64, ListedBridge>,
}

#[derive(Debug)]
struct ListedBridge {
    figures: BridgeFigures,
    public_url: Option<PublicUrl>,
    entrances: Vec<EntranceFigures>,
    report: Option<BridgeReport>,
}

/// One web bridge's entry in the list; dropping it removes the entry.
#[derive(Debug)]
pub struct LinkedBridge {
    list: LinkedBridges,
    number: u64,
}

impl LinkedBridges {
    pub fn add(&self, name: &str, address: &str) -> LinkedBridge {
        let mut list = lock(&self.0);
        list.last_number += 1;
        let number = list.last_number;
        let figures = BridgeFigures {
            name: name.to_owned(),
            address: address.to_owned(),
            certificate_expires: None,
        };
        let bridge = ListedBridge {
            figures,
            public_url: None,
            entrances: Vec::new(),
            report: None,
        };
        list.bridges.insert(number, bridge);
        LinkedBridge {
            list: self.clone(),
            number,
        }
    }

    /// Returns the statistics of all linked bridges, in the order in which they were linked.
    pub fn figures(&self) -> Vec<BridgeFigures> {
        let list = lock(&self.0);
        let figures = list.bridges.values().map(|bridge| bridge.figures.clone());
        figures.collect()
    }

    /// Returns the ports for SSH and IRC of all linked bridges.
    pub(crate) fn entrances(&self) -> Vec<EntranceFigures> {
        let list = lock(&self.0);
        let bridges = list.bridges.values();
        bridges
            .flat_map(|bridge| bridge.entrances.clone())
            .collect()
    }

    /// Leaves out the bridges that have not reported yet.
    pub(crate) fn reports(&self) -> Vec<BridgeReport> {
        let list = lock(&self.0);
        let bridges = list.bridges.values();
        bridges.filter_map(|bridge| bridge.report.clone()).collect()
    }

    /// Returns the URL at which people open the chat's web app, or `None` if no linked bridge has announced one.
    pub fn public_url(&self) -> Option<PublicUrl> {
        let list = lock(&self.0);
        let bridges = list.bridges.values();
        PublicUrl::choose(bridges.filter_map(|bridge| bridge.public_url.clone()))
    }
}

impl LinkedBridge {
    pub fn set_certificate_expiry(&self, at: Ts) {
        if let Some(bridge) = lock(&self.list.0).bridges.get_mut(&self.number) {
            bridge.figures.certificate_expires = Some(at);
        }
    }

    pub(crate) fn set_entrances(&self, entrances: Vec<EntranceFigures>) {
        if let Some(bridge) = lock(&self.list.0).bridges.get_mut(&self.number) {
            bridge.entrances = entrances;
        }
    }

    /// Returns whether the report differs from the last one.
    pub(crate) fn set_report(&self, report: BridgeReport) -> bool {
        let mut list = lock(&self.list.0);
        let bridge = list.bridges.get_mut(&self.number);
        bridge.is_some_and(|bridge| bridge.report.replace(report.clone()) != Some(report))
    }

    /// Records the URL at which people open the web app.
    pub fn set_public_url(&self, url: PublicUrl) {
        if let Some(bridge) = lock(&self.list.0).bridges.get_mut(&self.number) {
            bridge.public_url = Some(url);
        }
    }
}

impl Drop for LinkedBridge {
    fn drop(&mut self) {
        lock(&self.list.0).bridges.remove(&self.number);
    }
}
