//! Starts and ends the planned faults.

use std::time::Duration;

use chat_protocol::time::DAY;

use super::World;
use crate::cluster::simulation::faults::{Fault, PlannedFault};
use crate::store::provenance::Provenance;
use crate::store::simulated::DiskSnapshot;

/// A node that returns from a long absence is cut off for this long. It serves people after five seconds.
const RETURNS_ALONE_FOR: Duration = Duration::from_secs(8);

impl World {
    pub(super) fn update_faults(&mut self) {
        if self.now >= self.snapshot_at && self.snapshots.is_empty() {
            for (number, node) in self.nodes.iter().enumerate() {
                self.snapshots.insert(number, node.disk.snapshot());
            }
        }
        while self
            .plan
            .first()
            .is_some_and(|planned| self.now >= planned.at)
        {
            let planned = self.plan.remove(0);
            self.trace.record(self.now, || {
                format!("{:?} for {:?}", planned.fault, planned.lasts)
            });
            self.begin_fault(&planned.fault);
            self.active_faults.push(planned);
        }
        let now = self.now;
        let over = self
            .active_faults
            .extract_if(.., |planned| now >= planned.at + planned.lasts);
        for planned in over.collect::<Vec<_>>() {
            self.trace
                .record(self.now, || format!("over: {:?}", planned.fault));
            self.end_fault(&planned.fault);
        }
        self.update_cuts();
    }

    pub(super) fn begin_fault(&mut self, fault: &Fault) {
        match *fault {
            Fault::Kill { node } | Fault::LongAbsence { node, .. } => self.kill(node),
            Fault::PowerCut { node } => {
                self.kill(node);
                self.nodes[node].disk.reboot();
            }
            Fault::PowerCutOfAll => {
                for node in 0..self.nodes.len() {
                    self.kill(node);
                    self.nodes[node].disk.reboot();
                }
            }
            Fault::Freeze { node } | Fault::Suspend { node } => {
                self.frozen[node] = self.nodes[node].process.is_some()
            }
            Fault::DiskFull { node } => self.disk_full[node] = true,
            Fault::ClockJump { node, us, restart } => {
                self.nodes[node].wall_error += us;
                if restart {
                    self.kill(node);
                }
            }
            Fault::Restore { node, in_place } => self.restore(node, in_place),
            Fault::Empty { node } => {
                self.kill(node);
                self.nodes[node]
                    .disk
                    .restore(&DiskSnapshot::default(), false);
                self.note_lost_disk(node);
                self.nodes[node].replace_folder(Provenance::New);
                self.restored = None;
            }
            Fault::LatePeers { node } => {
                self.restore(node, false);
                for other in (0..self.nodes.len()).filter(|other| *other != node) {
                    self.begin_fault(&Fault::Freeze { node: other });
                }
                self.start(node);
            }
            Fault::Cut { .. } | Fault::Flap { .. } => {}
        }
    }

    fn restore(&mut self, node: usize, in_place: bool) {
        self.kill(node);
        self.restored = None;
        if let Some(snapshot) = self.snapshots.get(&node) {
            self.nodes[node].disk.restore(snapshot, in_place);
            self.note_lost_disk(node);
            if !in_place {
                self.nodes[node].replace_folder(Provenance::Restored);
                self.watch_restored(node);
            }
        }
    }

    fn note_lost_disk(&mut self, node: usize) {
        self.oracle.disk_restored(node);
        self.fact_oracle.disk_restored(node);
        self.job_oracle.disk_lost(node);
    }

    fn return_after(&mut self, node: usize, days: u32) {
        for other in 0..self.nodes.len() {
            self.kill(other);
            self.nodes[other].skipped += days * DAY;
        }
        let directions = (0..self.nodes.len()).map(|other| (node, other)).collect();
        self.active_faults.push(PlannedFault {
            at: self.now,
            lasts: RETURNS_ALONE_FOR,
            fault: Fault::Cut { directions },
        });
        self.update_cuts();
        self.start_all();
    }

    pub(super) fn end_fault(&mut self, fault: &Fault) {
        match *fault {
            Fault::Kill { .. }
            | Fault::PowerCut { .. }
            | Fault::PowerCutOfAll
            | Fault::ClockJump { restart: true, .. }
            | Fault::Empty { .. }
            | Fault::Restore { .. } => self.start_all(),
            Fault::LongAbsence { node, days } => self.return_after(node, days),
            Fault::Freeze { node } | Fault::Suspend { node } => self.unfreeze(node),
            Fault::LatePeers { .. } => (0..self.nodes.len()).for_each(|node| self.unfreeze(node)),
            Fault::DiskFull { node } => self.disk_full[node] = false,
            Fault::ClockJump { .. } | Fault::Cut { .. } | Fault::Flap { .. } => {}
        }
    }

    pub(super) fn start_all(&mut self) {
        for node in 0..self.nodes.len() {
            if self.nodes[node].process.is_none() {
                self.start(node);
            }
        }
    }

    pub(super) fn unfreeze(&mut self, node: usize) {
        self.frozen[node] = false;
        for arrival in self.delayed_arrivals.remove(&node).unwrap_or_default() {
            self.handle_arrival(node, arrival);
        }
    }

    /// Determines between which nodes the network now drops all frames.
    pub(super) fn update_cuts(&mut self) {
        let flapped = (self.now.as_millis() / 300).is_multiple_of(2);
        let directions = |planned: &PlannedFault| match &planned.fault {
            Fault::Cut { directions } => directions.clone(),
            Fault::Flap { directions } if flapped => directions.clone(),
            _ => Vec::new(),
        };
        self.network.cut = self.active_faults.iter().flat_map(directions).collect();
    }

    pub(super) fn heal(&mut self) {
        self.trace
            .record(self.now, || "all is well again".to_owned());
        self.plan.clear();
        self.active_faults.clear();
        self.network.cut.clear();
        self.network.loss = 0;
        self.disk_full.fill(false);
        for node in 0..self.nodes.len() {
            self.unfreeze(node);
        }
        self.start_all();
    }
}
