//! Simulates monitors, people and three nodes for some hours, with faults. The same seed always leads to the same events.
//!
//! The real code loads a group, decides, finds a page's wait and its pause, encodes the registers, keeps the job's agenda, orders the nodes and pages the
//! phones. The disks, the network, the limits and the steps of `applying` and `job` are models. All nodes have this
//! version.
//!
//! After each period of faults, the cluster heals and the monitors pause. `oracle` then compares the pages with the
//! reports and with what people have done:
//!
//! 1. An accepted alert that should page and still fires has a page for the people of each URL. That page is open, or was
//!    acknowledged during this firing. Otherwise a person has resolved it after its last report, or it waits: it is then
//!    counted in the alarm, and there is no room for it, its person is banned, or its names were deleted with a message.
//! 2. Each page that is not resolved, and each message in the alarm, has an alert that still fires.
//! 3. No open page has only alerts whose twins are acknowledged, unless it was snoozed or handed over.
//! 4. Without faults, an alert pages once for each firing, and once more after a person has resolved it.
//! 5. When a snooze or a pause has ended, or after a handover, a page rings for its person, unless it was answered since.
//!
//! `phones` checks that no phone gets more than its bundling allows, and that no open page stops ringing.
//!
//! Reports count in the order in which they reach a bridge. The oracle allows a page, and also none, only if:
//!
//! - a report and an end, or a person's action, are closer together than the nodes' clocks differ;
//! - the report that would decide was not accepted. The recoveries in a rate-limited report do count as accepted;
//! - a firing has arrived after an end that its monitor wrote later;
//! - the alert is missing from a complete report of its group, as when it is silenced;
//! - a monitor has replicas, and the end is only implied by a later start or by the end of the group.
//!
//! An earlier acknowledgement may stand for a new firing only if it came at most 10 s before the end between them, or, with
//! faults, if the severity has risen from one that pages too.
//!
//! Reading order: `world` (time and faults), `monitors`, `node` (requests and the job), `disk`, `network`, `people`.

mod disk;
mod monitors;
mod network;
mod node;
mod oracle;
mod people;
mod phones;
mod tests;
mod timeline;
mod trace;
mod world;
