//! The reports of the linked nodes. A node is known by its incarnation, so one that two engines reach counts once.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::health::{LoadSample, NodeFrame, NodeReport};
use chat_protocol::peer::Incarnation;
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;

use crate::support::peer_channel::PeerChannel;

/// A peer that takes longer to answer is left out.
const ANSWER_WAIT_MAX: Duration = Duration::from_millis(500);

/// Maximum requests of peers that wait. Further ones are dropped.
const REQUESTS_MAX: usize = 1024;

type Request = (Incarnation, NodeFrame);

pub(crate) struct PeerReports {
    state: watch::Sender<State>,
    requests: mpsc::Sender<Request>,
    waiting: Mutex<Option<mpsc::Receiver<Request>>>,
}

#[derive(Default)]
struct State {
    last_id: u64,
    peers: BTreeMap<Incarnation, Peer>,
}

#[derive(Default)]
struct Peer {
    links: BTreeMap<u64, Arc<dyn PeerChannel>>,
    /// Each with the id of the last request that it answers.
    report: Option<(u64, NodeReport)>,
    load: (u64, Vec<LoadSample>),
    reported_at: Option<Instant>,
}

/// Dropping it removes the link.
pub(crate) struct ReportLink {
    reports: Arc<PeerReports>,
    peer: Incarnation,
    id: u64,
}

impl Default for PeerReports {
    fn default() -> PeerReports {
        let (requests, waiting) = mpsc::channel(REQUESTS_MAX);
        PeerReports {
            state: watch::Sender::default(),
            requests,
            waiting: Mutex::new(Some(waiting)),
        }
    }
}

impl PeerReports {
    /// Both sides ask and report on a new link, because the side that has it first is not heard yet.
    pub(crate) fn register(
        self: &Arc<Self>,
        peer: Incarnation,
        channel: Arc<dyn PeerChannel>,
    ) -> ReportLink {
        let id = self.next_id();
        self.state.send_modify(|state| {
            state
                .peers
                .entry(peer)
                .or_default()
                .links
                .insert(id, channel);
        });
        self.send(peer, &NodeFrame::AskReport { id });
        self.receive(peer, NodeFrame::AskReport { id: 0 });
        let reports = Arc::clone(self);
        ReportLink { reports, peer, id }
    }

    /// Takes a frame of a peer. Does not block.
    pub(crate) fn receive(&self, from: Incarnation, frame: NodeFrame) {
        self.state.send_modify(|state| {
            let Some(peer) = state.peers.get_mut(&from) else {
                return;
            };
            match frame {
                NodeFrame::Report { answers, report } => {
                    let before = peer.report.as_ref().map_or(0, |(id, _)| *id);
                    peer.report = Some((answers.max(before), *report));
                    peer.reported_at = Some(Instant::now());
                }
                NodeFrame::Load { id, samples } => peer.load = (id, samples),
                NodeFrame::AskReport { .. }
                | NodeFrame::Receipts { .. }
                | NodeFrame::AskLoad { .. }
                | NodeFrame::ProbeDisk {}
                | NodeFrame::TimeConfirmed(_)
                | NodeFrame::Paging(_)
                | NodeFrame::App(_)
                | NodeFrame::AppWrites(_) => drop(self.requests.try_send((from, frame))),
            }
        });
    }

    /// Returns the peers' requests. Only the first call gets them.
    pub(crate) fn take_requests(&self) -> Option<mpsc::Receiver<Request>> {
        lock(&self.waiting).take()
    }

    pub(crate) fn send(&self, to: Incarnation, frame: &NodeFrame) {
        self.send_where(frame, |id, _| id == to);
    }

    pub(crate) fn send_to_all(&self, frame: &NodeFrame) {
        self.send_where(frame, |_, _| true);
    }

    /// Returns the last report of each linked node that has sent one.
    pub(crate) fn last(&self) -> Vec<NodeReport> {
        self.answers_to(0)
    }

    /// Like [`PeerReports::last`], but copies only what `pick` returns.
    pub(crate) fn pick<T>(&self, pick: impl FnMut(&NodeReport) -> T) -> Vec<T> {
        let state = self.state.borrow();
        let reports = state
            .peers
            .values()
            .filter_map(|peer| Some(&peer.report.as_ref()?.1));
        reports.map(pick).collect()
    }

    /// Asks all linked nodes, and returns the reports that arrive in time.
    pub(crate) async fn fresh(&self) -> Vec<NodeReport> {
        let id = self.next_id();
        self.send_to_all(&NodeFrame::AskReport { id });
        let has_answered = |peer: &Peer| peer.report.as_ref().is_some_and(|report| report.0 >= id);
        self.wait_for_all(has_answered).await;
        self.answers_to(id)
    }

    /// Returns no samples if the node does not answer in time.
    pub(crate) async fn load_of(&self, node: &str) -> Vec<LoadSample> {
        let id = self.next_id();
        let is_asked = |peer: &Peer| {
            peer.report
                .as_ref()
                .is_some_and(|report| report.1.node.name == node)
        };
        self.send_where(&NodeFrame::AskLoad { id }, |_, peer| is_asked(peer));
        self.wait_for_all(|peer| !is_asked(peer) || peer.load.0 >= id)
            .await;
        let state = self.state.borrow();
        let mut peers = state.peers.values();
        let answered = peers.find(|peer| is_asked(peer) && peer.load.0 >= id);
        answered.map(|peer| peer.load.1.clone()).unwrap_or_default()
    }

    fn answers_to(&self, id: u64) -> Vec<NodeReport> {
        let state = self.state.borrow();
        let answer = |peer: &Peer| {
            let (_, mut report) = peer.report.clone().filter(|(answers, _)| *answers >= id)?;
            // The lag counts back from the time of the report.
            if let Some(lag_ms) = report
                .backlog
                .as_mut()
                .and_then(|backlog| backlog.lag_ms.as_mut())
            {
                *lag_ms += peer.reported_at?.elapsed().as_millis() as u64;
            }
            Some(report)
        };
        state.peers.values().filter_map(answer).collect()
    }

    async fn wait_for_all(&self, is_done: impl Fn(&Peer) -> bool) {
        let mut state = self.state.subscribe();
        let waiting = state.wait_for(|state| state.peers.values().all(&is_done));
        drop(timeout(ANSWER_WAIT_MAX, waiting).await);
    }

    /// Uses each peer's newest link, because an older one may be about to end.
    fn send_where(&self, frame: &NodeFrame, is_meant: impl Fn(Incarnation, &Peer) -> bool) {
        let channels: Vec<Arc<dyn PeerChannel>> = {
            let state = self.state.borrow();
            let peers = state.peers.iter().filter(|(id, peer)| is_meant(**id, peer));
            let newest = peers.filter_map(|(_, peer)| peer.links.values().next_back());
            newest.cloned().collect()
        };
        if !channels.is_empty() {
            let encoded = frame.encode();
            for channel in channels {
                channel.send_frame(encoded.clone());
            }
        }
    }

    fn next_id(&self) -> u64 {
        let mut id = 0;
        self.state.send_modify(|state| {
            state.last_id += 1;
            id = state.last_id;
        });
        id
    }
}

impl Drop for ReportLink {
    fn drop(&mut self) {
        self.reports.state.send_modify(|state| {
            if let Some(peer) = state.peers.get_mut(&self.peer) {
                peer.links.remove(&self.id);
            }
            state.peers.retain(|_, peer| !peer.links.is_empty());
        });
    }
}
