//! Tells starting nodes what they find of the others, and checks that a restored node lets nobody in before it has the
//! decisions that it has missed.

use chat_protocol::VersionVector;

use super::World;
use crate::cluster::simulation::accounts::AccountProcess;
use crate::replicator::{PeerSearch, PeerState};

impl World {
    pub(super) fn catch_up(&mut self, node: usize) {
        let own = self.accounts_of(node);
        let Some(own) = own.filter(|own| own.state != PeerState::Ready) else {
            return;
        };
        let mut search = PeerSearch {
            is_told: true,
            ..PeerSearch::default()
        };
        let mut peer_states = Vec::new();
        let mut is_alone = true;
        for (other, peer) in self.nodes.iter().enumerate() {
            // A frozen process still accepts connections.
            let in_reach = other != node && self.network.is_connected(node, other);
            let Some(process) = peer.process.as_ref().filter(|_| in_reach) else {
                continue;
            };
            is_alone = false;
            if !own.look_at_nodes(|nodes| nodes.has_announced(process.core.origin())) {
                search.silent.push(peer.name.clone());
            } else if !self.frozen[other] {
                peer_states.push(process.accounts.state);
            }
        }
        let name = self.nodes[node].name.clone();
        let now = self.now;
        if let Some(process) = &mut self.nodes[node].process {
            let uptime = process.uptime(now);
            process
                .accounts
                .catch_up(&name, uptime, search, &peer_states);
        }
        self.check_restored(node, is_alone);
    }

    /// Notes the facts that all other nodes have. The restored node must get them, whichever node it reaches.
    pub(super) fn watch_restored(&mut self, node: usize) {
        let others = (0..self.nodes.len()).filter(|other| *other != node);
        let held = |other| Some(self.accounts_of(other)?.store.held());
        let Some(all) = others.map(held).collect::<Option<Vec<VersionVector>>>() else {
            return;
        };
        let least = |origin| all.iter().map(|held| held.get(origin)).min().unwrap_or(0);
        let common = all[0]
            .iter()
            .map(|(origin, _)| (origin.clone(), least(origin)));
        self.restored = Some((node, common.filter(|(_, seq)| *seq > 0).collect()));
    }

    fn check_restored(&mut self, node: usize, is_alone: bool) {
        let Some(own) = self.accounts_of(node) else {
            return;
        };
        let is_current = own.store.is_current();
        let held = own.store.held();
        // A node that finds nobody may serve what its backup knew.
        let watched = self
            .restored
            .take_if(|(watched, _)| *watched == node && (is_alone || is_current));
        if let Some((_, needed)) = watched
            && is_current
            && !held.includes(&needed)
        {
            let what = format!("the restored n{node} lets people in with {held:?} of {needed:?}");
            self.oracle.report(what);
        }
    }

    fn accounts_of(&self, node: usize) -> Option<&AccountProcess> {
        Some(&self.nodes[node].process.as_ref()?.accounts)
    }
}
