//! Creates random account facts, such as the removal of a user.

use chat_protocol::peer::{Hello, Incarnation, PEER_PROTOCOL};
use chat_protocol::{Origin, Ts};

use super::World;
use crate::cluster::replication::LinkId;
use crate::cluster::simulation::accounts::AccountOutput;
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
        let Some(accounts) = process.map(|process| &mut process.accounts) else {
            return;
        };
        let is_current = accounts.store.is_current();
        let now = accounts.now();
        let rng = &mut self.rng;
        let decision = accounts
            .store
            .read(|known| random_decision(known, is_current, now, rng));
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
            facts: true,
        };
        let process = self.nodes[node].process.as_mut();
        if let Some(accounts) = process.map(|process| &mut process.accounts) {
            accounts.link_up(link, &hello);
        }
    }
}
