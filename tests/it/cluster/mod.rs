//! Tests several nodes together: replication, faults, clocks and the engines.

mod clock_steps;
mod clocks_and_disks;
mod faults;
mod linking;
mod membership;
mod messages;
mod nats;
mod node_failover;
mod nodes_behind;
mod rejected_peers;
mod retired_logs;
mod seam;
mod soft_state;
mod up_to_date;
