//! Creates random account facts, such as the removal of a user, and upgrades the nodes whose software version cannot
//! store facts.

use chat_protocol::peer::{Hello, Incarnation, PEER_PROTOCOL};
use chat_protocol::{Origin, Ts};

use super::World;
use crate::cluster::replication::LinkId;
use crate::cluster::simulation::accounts::AccountOutput;
use crate::cluster::simulation::network::Arrival;
use crate::cluster::simulation::people::random_decision;

impl World {
    /// Makes a simulated decision about a person on a random node, for example a removal from the chat.
    pub(super) fn run_people(&mut self) {
        if self.now < self.next_decision_at {
            return;
        }
        self.next_decision_at = self.now + self.rng.millis(20, 900);
        let number = self.rng.below(self.nodes.len() as u64) as usize;
        if self.frozen[number] {
            return;
        }
        let node = &mut self.nodes[number];
        let process = node.process.as_mut();
        let Some(accounts) = process.and_then(|process| process.accounts.as_mut()) else {
            return;
        };
        if let Some(old) = accounts.nodes_without_facts().first() {
            // This node creates no account facts while it remembers a peer whose old version cannot store them.
            // Sometimes the simulated operator tells the node to forget that peer. The node refuses as long as the peer
            // is linked.
            if self.rng.one_in(4) {
                accounts.look_at_nodes(|nodes| nodes.forget(old));
            }
            return;
        }
        let is_current = accounts.store.is_current();
        let now = accounts.now();
        let rng = &mut self.rng;
        let decision = accounts
            .store
            .look(|known| random_decision(known, is_current, now, rng));
        if let Some((by, changes)) = decision {
            self.trace.record(self.now, || {
                format!("on n{number}, {by:?} decides {changes:?}")
            });
            accounts.decide(by, changes);
        }
    }

    pub(super) fn handle_account_output(&mut self, node: usize, output: AccountOutput) {
        match output {
            AccountOutput::Send { to, frame } => {
                self.network.send(self.now, &mut self.rng, node, to, &frame);
            }
            AccountOutput::EndLink(link) => {
                self.network.close(node, link);
                self.handle_arrival(node, Arrival::Down { link });
            }
            AccountOutput::FactsLost => {
                if let Some(process) = &mut self.nodes[node].process {
                    process.renew_origin();
                }
            }
            AccountOutput::Confirmed(fact) => {
                self.trace.record(self.now, || {
                    let origin = &fact.origin;
                    let seq = fact.seq;
                    let ts = fact.ts.0;
                    format!("n{node} confirms the fact {origin}:{seq} at {ts}")
                });
                self.fact_oracle.confirmed(fact);
            }
            AccountOutput::Refused(error) => {
                self.trace
                    .record(self.now, || format!("n{node} refuses a decision: {error}"));
            }
        }
    }

    /// Tells the simulated accounts of `node` that a link to the node `from` has opened.
    pub(super) fn introduce(&mut self, node: usize, link: LinkId, from: usize, origin: &Origin) {
        let other = &self.nodes[from];
        let hello = Hello {
            protocol: PEER_PROTOCOL,
            node: other.name.clone(),
            incarnation: Incarnation(0),
            origin: origin.clone(),
            client_address: String::new(),
            peer_address: String::new(),
            dial: 0,
            time: Ts(0),
            server: String::new(),
            started: Ts(0),
            known: Vec::new(),
            facts: !other.is_old,
        };
        let process = self.nodes[node].process.as_mut();
        if let Some(accounts) = process.and_then(|process| process.accounts.as_mut()) {
            accounts.link_up(link, &hello);
        }
    }

    /// Determines which links are refused: those between a node that has account facts and a node that cannot store
    /// them.
    pub(super) fn update_refusals(&mut self) {
        let old: Vec<bool> = self.nodes.iter().map(|node| node.is_old).collect();
        let has_facts = |node: usize| {
            let process = self.nodes[node].process.as_ref();
            let accounts = process.and_then(|process| process.accounts.as_ref());
            accounts.is_some_and(|accounts| accounts.has_facts)
        };
        let nodes = 0..self.nodes.len();
        let pairs = nodes
            .clone()
            .flat_map(|a| nodes.clone().map(move |b| (a, b)));
        let refused =
            pairs.filter(|(a, b)| (old[*a] && has_facts(*b)) || (old[*b] && has_facts(*a)));
        self.network.refused = refused.collect();
    }

    /// Restarts the old-version nodes with the new version at the time `upgrades_at`, which is no later than the end of
    /// the faults.
    pub(super) fn upgrade_nodes(&mut self) {
        for node in 0..self.nodes.len() {
            if self.nodes[node].is_old && self.now >= self.upgrades_at {
                self.trace
                    .record(self.now, || format!("n{node} is upgraded"));
                self.kill(node);
                let names = self.nodes.iter().map(|other| other.name.clone());
                let others: Vec<String> = names
                    .filter(|name| *name != self.nodes[node].name)
                    .collect();
                self.nodes[node].upgrade(&others);
                self.start(node);
            }
        }
    }
}
