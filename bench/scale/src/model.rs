//! Predicts what a cluster on NATS needs, from single costs that were measured on two small clusters.
//!
//! Each node stores every event and knows every user, but delivers only to its own sessions. The costs of NATS grow
//! linearly with the number of nodes, and the heartbeats with its square.

use crate::cluster::Usage;
use crate::sessions::ROOM_SIZE;

/// The assumed use of a large chat at its busiest hour: each session writes a message every ten minutes, and comes,
/// goes or changes its state as often.
const PER_SESSION_AND_SECOND: f64 = 1.0 / 600.0;

/// Single costs on a cluster of `nodes`, in seconds of processor time and in bytes. `first` is the node on which the
/// work begins.
pub struct Calibration {
    pub nodes: usize,
    /// Per second.
    pub idle: Usage,
    pub event: Usage,
    pub presence: Usage,
    /// Per second and online user.
    pub user: Usage,
    pub delivery_cpu: f64,
    pub delivery_bytes: f64,
    pub empty_memory: f64,
    pub user_memory: Usage,
}

pub struct Model {
    pub small: Calibration,
    pub large: Calibration,
}

/// Rates are per second, in the whole cluster.
#[derive(Clone, Copy)]
pub struct Load {
    pub nodes: usize,
    pub sessions: f64,
    pub messages: f64,
    pub presence_changes: f64,
}

/// Cores, bytes of memory, and bytes per second.
pub struct Prediction {
    pub node_cpu: f64,
    /// The part of `node_cpu` for storing events. More nodes do not reduce it.
    pub node_storing_cpu: f64,
    pub node_memory: f64,
    pub nats_cpu: f64,
    pub nats_bytes: f64,
}

impl Model {
    pub fn predict(&self, load: Load) -> Prediction {
        let (costs, nodes) = (&self.large, load.nodes as f64);
        let per_node = |cost: Usage| cost.of_nodes(load.nodes) / nodes;
        let linear =
            |cost: &dyn Fn(&Calibration) -> f64| self.extrapolate(load.nodes, |nodes| nodes, cost);
        let of_nats = |part: fn(Usage) -> f64| {
            self.extrapolate(load.nodes, |nodes| nodes * (nodes - 1.0), &|costs| {
                part(costs.idle)
            }) + load.messages * linear(&|costs| part(costs.event))
                + load.presence_changes * linear(&|costs| part(costs.presence))
        };
        let node_storing_cpu = load.messages * per_node(costs.event);
        Prediction {
            node_cpu: linear(&|costs| costs.idle.other)
                + node_storing_cpu
                + load.presence_changes * per_node(costs.presence)
                + load.sessions * per_node(costs.user).max(0.0)
                + load.messages * ROOM_SIZE as f64 * costs.delivery_cpu / nodes,
            node_storing_cpu,
            node_memory: costs.empty_memory + load.sessions * per_node(costs.user_memory),
            nats_cpu: of_nats(|usage| usage.nats),
            nats_bytes: of_nats(|usage| usage.nats_bytes),
        }
    }

    /// Continues a cost from the two measured clusters to another number of nodes. The cost is linear in `growth`, and
    /// does not fall.
    fn extrapolate(
        &self,
        nodes: usize,
        growth: fn(f64) -> f64,
        cost: &dyn Fn(&Calibration) -> f64,
    ) -> f64 {
        let [small, large, wanted] =
            [self.small.nodes, self.large.nodes, nodes].map(|nodes| growth(nodes as f64));
        let slope = (cost(&self.large) - cost(&self.small)) / (large - small);
        cost(&self.large) + slope.max(0.0) * (wanted - large)
    }

    pub fn print_costs(&self) {
        let (small, costs) = (&self.small, &self.large);
        println!(
            "| CPU in µs | on its own node | on each other node | in NATS, 2 and 6 nodes | bytes through NATS, 2 and 6 nodes |\n|---|---:|---:|---:|---:|"
        );
        for (what, of_small, cost) in [
            ("an idle second", small.idle, costs.idle),
            ("a stored event", small.event, costs.event),
            ("a presence change", small.presence, costs.presence),
        ] {
            let (us, nats_small) = (cost.scaled(1e6), of_small.nats * 1e6);
            println!(
                "| {what} | {:.0} | {:.0} | {nats_small:.0}, {:.0} | {:.0}, {:.0} |",
                us.first, us.other, us.nats, of_small.nats_bytes, cost.nats_bytes
            );
        }
        println!(
            "| a second of an online user | {:.2} | {:.2} | | |",
            costs.user.first * 1e6,
            costs.user.other * 1e6
        );
        println!("| a delivery | {:.1} | | | |", costs.delivery_cpu * 1e6);
        println!(
            "\nA delivery has {:.0} bytes. Memory: a node {:.1} MiB, a local user {:.1} KiB, a remote user {:.1} KiB.",
            costs.delivery_bytes,
            costs.empty_memory / f64::from(1 << 20),
            costs.user_memory.first / 1024.0,
            costs.user_memory.other / 1024.0,
        );
    }

    pub fn print_needs(&self) {
        println!(
            "\n| sessions | nodes | messages/s | a node: cores | of them for storing | memory, MiB | NATS: cores | MB/s |\n|---:|---:|---:|---:|---:|---:|---:|---:|"
        );
        for (sessions, nodes) in [
            (10_000.0, 4),
            (100_000.0, 32),
            (1_000_000.0, 100),
            (30_000.0, 3),
        ] {
            let messages = sessions * PER_SESSION_AND_SECOND;
            let needs = self.predict(Load {
                nodes,
                sessions,
                messages,
                presence_changes: messages,
            });
            println!(
                "| {sessions} | {nodes} | {messages:.0} | {:.2} | {:.2} | {:.0} | {:.2} | {:.1} |",
                needs.node_cpu,
                needs.node_storing_cpu,
                needs.node_memory / f64::from(1 << 20),
                needs.nats_cpu,
                needs.nats_bytes / 1e6,
            );
        }
    }
}
