//! Simulates a cluster in one thread, with all kinds of machine faults. There are no sockets, and the simulated time
//! does not wait for the real time. All random numbers come from a seed, so the same seed always leads to the same
//! events.
//!
//! The simulation runs the nodes' real code: the store on SQLite, the clock, the replication core, the accounts with
//! their exchange between nodes, and the function with which readers fetch missed events. A mock store would hide bugs,
//! because the real store merges events in SQL, where bugs are most likely. The simulation replaces only what surrounds
//! this code: the network between nodes, their disks, clocks and crashes, and the users who write, read, and promote or
//! remove each other.
//!
//! Reading order: `world` (time and events), `node` (a process: store and core), `accounts` (its accounts), `network`
//! (links), `faults` (the plan of faults), `writers`, `readers` and `people` (users), `oracle` and `fact_oracle` (the
//! checks that nothing acknowledged gets lost), `job_oracle` (the check that no job acts on stale knowledge), `trace` (a
//! text log for debugging a failure). `access` checks that access widens only by a valid grant.

mod access;
mod accounts;
mod fact_oracle;
mod faults;
mod job_oracle;
mod network;
mod node;
mod oracle;
mod people;
mod readers;
mod tests;
mod trace;
mod world;
mod writers;
