//! The one judgement of whether a node is fit. Bridges and clients choose their server by it, and nodes share their
//! jobs by it.
//!
//! `src/node/features/status/jobs/fitness.rs` derives it, without touching the disk, from the nodes in reach and the age of the
//! writer's transaction. Everybody moves only to a server that has stayed strictly fitter for a while, which prevents
//! flapping. After a move, clients send again what only one node had (`src/client/machine/unreplicated.rs`).

use serde::{Deserialize, Serialize};

/// How well a server can serve people. A greater value is fitter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Fitness {
    /// A bridge reaches no node.
    NoNode,
    /// The disk is full, read-only or hung, or the node lets nobody in yet.
    CannotStore,
    /// Writes take several seconds.
    Stalled,
    /// The node stores, but reaches none of the other nodes, or is still fetching their data after its start.
    Isolated,
    /// The node stores, but it and the nodes that it reaches are no majority.
    Minority,
    /// Also stands for a state of a later version.
    #[default]
    #[serde(other)]
    Fit,
}

impl Fitness {
    /// Judges a node by how many other nodes it reaches, and how many it has lost.
    pub fn of_reach(reached: usize, lost: usize) -> Fitness {
        match reached {
            _ if reached >= lost => Fitness::Fit,
            0 => Fitness::Isolated,
            _ => Fitness::Minority,
        }
    }

    /// Returns whether messages are stored without delay.
    pub fn stores(self) -> bool {
        self > Fitness::Stalled
    }

    /// Returns whether a message gets stored, if only slowly.
    pub fn is_ready(self) -> bool {
        self > Fitness::CannotStore
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn at_most_one_side_of_a_partition_is_fit() {
        let sides = |one: usize, other: usize| {
            [
                Fitness::of_reach(one - 1, other),
                Fitness::of_reach(other - 1, one),
            ]
        };
        assert_eq!(Fitness::of_reach(0, 0), Fitness::Fit);
        assert_eq!(sides(1, 1), [Fitness::Isolated; 2]);
        assert_eq!(sides(1, 2), [Fitness::Isolated, Fitness::Fit]);
        assert_eq!(sides(2, 2), [Fitness::Minority; 2]);
        assert_eq!(sides(2, 3), [Fitness::Minority, Fitness::Fit]);
    }
}
