//! Asks the real `Need` and `Progress` of each node whether its jobs would send or delete, and has the oracle check that.
//! The jobs themselves do not run. Soft rows are only a revision, which a node fetches at a limited rate.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_protocol::Origin;
use chat_protocol::peer::PeerFrame;
use chat_protocol::time::SteadyTime;

use super::World;
use crate::clock::Discipline;
use crate::cluster::common::soft_sync::announcement;
use crate::cluster::replication::LinkId;
use crate::cluster::simulation::accounts::AccountProcess;
use crate::cluster::simulation::job_oracle::{Holdings, Verdicts};
use crate::cluster::simulation::network::Arrival;
use crate::replicator::{Announcement, Knowledge, Need, OwnState, PeerLink, PeerState, Progress};

const CHECK_INTERVAL: Duration = Duration::from_millis(50);

/// How long the jobs of a starting node wait at most.
const SETTLE: Duration = Duration::from_secs(10);

/// Each node changes a soft row this often, and fetches `SOFT_ROWS_PER_CHECK` from each peer.
const SOFT_ROW_EVERY_MS: u64 = 50;
const SOFT_ROWS_PER_CHECK: u64 = 8;

#[derive(Default)]
pub(super) struct Jobs {
    progress: Progress,
    peers: BTreeMap<LinkId, Peer>,
    next_check: Duration,
    was_current: bool,
    pub verdicts: Verdicts,
}

struct Peer {
    number: usize,
    origin: Origin,
    fetched_soft_rev: u64,
}

struct NodeKnowledge<'a> {
    progress: &'a Progress,
    accounts: &'a AccountProcess,
    discipline: &'a Discipline,
    linked: usize,
}

impl Knowledge for NodeKnowledge<'_> {
    fn lets_people_in(&self) -> bool {
        self.accounts.store.is_current()
    }

    fn holds_jobs(&self) -> bool {
        self.progress.holds_jobs()
    }

    fn has_reachable_facts(&self) -> bool {
        let accounts = self.accounts;
        let held = self.accounts.store.held();
        accounts.state == PeerState::Ready
            && accounts.look_at_nodes(|it| it.has_facts_of_peers(&held)) != Some(false)
    }

    fn has_facts_of_majority(&self) -> bool {
        self.progress.has_facts_of_majority()
    }

    fn has_facts_of_all(&self) -> bool {
        self.progress.unconfirmed().is_empty()
    }

    fn trusts_time(&self) -> bool {
        self.discipline.is_trusted()
    }

    fn knows_linked_clocks(&self) -> bool {
        self.linked < self.discipline.clock_count()
    }
}

impl World {
    pub(super) fn holdings(&self, node: usize) -> Holdings {
        Holdings {
            events: self.oracle.durable(node).clone(),
            facts: self.fact_oracle.stored(node).clone(),
            soft_rev: self.soft_rev(),
        }
    }

    pub(super) fn all_holdings(&self) -> Vec<Holdings> {
        (0..self.nodes.len()).map(|it| self.holdings(it)).collect()
    }

    fn soft_rev(&self) -> u64 {
        self.now.as_millis() as u64 / SOFT_ROW_EVERY_MS
    }

    /// Returns the node's uptime, if it runs.
    fn heartbeat(&mut self, node: usize) -> Option<SteadyTime> {
        let uptime = self.nodes[node].process.as_ref()?.uptime(self.now);
        let wall = self.nodes[node].wall(self.now);
        self.jobs[node].progress.heartbeat(uptime, wall);
        Some(uptime)
    }

    pub(super) fn note_arrival(&mut self, node: usize, arrival: &Arrival) {
        let Some(uptime) = self.heartbeat(node) else {
            return;
        };
        let soft_rev = Some(self.soft_rev());
        let jobs = &mut self.jobs[node];
        match arrival {
            Arrival::Up { link, from } => {
                if let Some(process) = &self.nodes[*from].process {
                    let peer = Peer {
                        number: *from,
                        origin: process.core.origin().clone(),
                        fetched_soft_rev: 0,
                    };
                    jobs.peers.insert(*link, peer);
                }
            }
            Arrival::Frame { link, frame } => {
                let news = match frame {
                    PeerFrame::Beat { facts, .. } => Some(Announcement::State { facts, soft_rev }),
                    _ => announcement(frame, || true),
                };
                if let Some((peer, news)) = jobs.peers.get(link).zip(news) {
                    let link = PeerLink::Mesh(peer.origin.clone());
                    let name = &self.nodes[peer.number].name;
                    jobs.progress.hear(uptime, link, name, news);
                }
            }
            Arrival::Down { link } => {
                if let Some(peer) = jobs.peers.remove(link) {
                    jobs.progress.link_lost(&PeerLink::Mesh(peer.origin));
                }
            }
        }
    }

    pub(super) fn run_jobs(&mut self, node: usize) {
        self.job_oracle
            .clock_read(node, self.nodes[node].uncorrected_error());
        if self.now < self.jobs[node].next_check {
            return;
        }
        self.jobs[node].next_check = self.now + CHECK_INTERVAL;
        self.fetch_soft_rows(node);
        let Some(verdicts) = self.ask_needs(node) else {
            return;
        };
        let all = self.all_holdings();
        if let Some(wrong) = self.job_oracle.check(node, self.now, &all, &verdicts) {
            self.oracle.report_once(format!("n{node} {wrong}"));
        }
        self.jobs[node].verdicts = verdicts;
    }

    fn fetch_soft_rows(&mut self, node: usize) {
        let newest = self.soft_rev();
        let jobs = &mut self.jobs[node];
        for peer in jobs.peers.values_mut() {
            if self.network.is_connected(node, peer.number) && !self.frozen[peer.number] {
                peer.fetched_soft_rev = newest.min(peer.fetched_soft_rev + SOFT_ROWS_PER_CHECK);
                jobs.progress
                    .soft_rows_stored(&peer.origin, peer.fetched_soft_rev);
            }
        }
    }

    fn ask_needs(&mut self, node: usize) -> Option<Verdicts> {
        let uptime = self.heartbeat(node)?;
        let Holdings { events, facts, .. } = self.holdings(node);
        let own = &self.nodes[node];
        let jobs = &mut self.jobs[node];
        let accounts = &own.process.as_ref()?.accounts;
        if accounts.store.is_current() && !std::mem::replace(&mut jobs.was_current, true) {
            jobs.progress.hold_jobs(SETTLE);
        }
        let linked = BTreeSet::from_iter(
            jobs.peers
                .values()
                .map(|it| self.nodes[it.number].name.clone()),
        );
        let others = self.nodes.iter().filter(|it| it.name != own.name);
        let roster = others
            .map(|it| (it.name.clone(), Some(it.name.clone())))
            .collect();
        let count = linked.len();
        jobs.progress.compare(
            uptime,
            OwnState {
                events,
                facts,
                linked,
                roster,
            },
        );
        let knowledge = NodeKnowledge {
            progress: &jobs.progress,
            accounts,
            discipline: &own.discipline,
            linked: count,
        };
        Some(Verdicts {
            sends: Need::CaughtUp.is_met(&knowledge),
            deletes: Need::MajorityFacts.is_met(&knowledge),
            is_complete: count > 0 && jobs.progress.up_to_date_as_of(uptime).is_some(),
            links: Vec::from_iter(
                jobs.peers
                    .iter()
                    .map(|(link, it)| (*link, it.fetched_soft_rev)),
            ),
            clock_error_us: own.time_error(),
        })
    }
}
