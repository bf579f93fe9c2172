//! Runs the simulated writers and readers, and passes them the nodes' responses.

use std::time::Duration;

use super::{FOREVER, World};
use crate::cluster::simulation::node::AttemptId;
use crate::cluster::simulation::readers::ReaderState;
use crate::store::{StoreError, WriteReceipt};

impl World {
    /// Sends an acknowledgement to a simulated writer. One in ten acknowledgements gets lost on the way. Lost or not,
    /// the oracle checks that at least `copies` nodes have stored the event.
    pub(super) fn answer_writer(
        &mut self,
        node: usize,
        (writer, attempt): AttemptId,
        placed: &WriteReceipt,
        copies: u32,
    ) {
        let lost = self.rng.one_in(10);
        let pause = if self.rng.one_in(3) { 0 } else { 900 };
        let next_at = self.now + self.rng.millis(0, pause);
        let writer = &mut self.writers[writer];
        if writer
            .pending
            .as_ref()
            .is_none_or(|open| open.attempt != attempt)
        {
            return;
        }
        self.trace.record(self.now, || {
            let place = &placed.place;
            format!(
                "n{node} acknowledges {}:{} on {copies} disks to {}",
                place.origin, place.seq, writer.uid
            )
        });
        self.oracle.check_copies(node, placed, copies);
        if lost {
            return;
        }
        if let Some(event) = writer.finish(next_at, Some(placed.place.ts)) {
            self.oracle.acknowledged(event, placed, copies);
        }
    }

    pub(super) fn refuse_writer(&mut self, (writer, attempt): AttemptId, error: &StoreError) {
        let writer = &mut self.writers[writer];
        if writer
            .pending
            .as_ref()
            .is_none_or(|open| open.attempt != attempt)
        {
            return;
        }
        match error {
            StoreError::NoSuchMessage | StoreError::Forbidden => {
                writer.finish(self.now, None);
            }
            _ => writer.postpone(self.now + Duration::from_millis(100)),
        }
    }

    pub(super) fn run_writers(&mut self, trouble: bool) {
        for number in 0..self.writers.len() {
            let writer = &mut self.writers[number];
            if !trouble && writer.pending.is_none() {
                continue;
            }
            let Some((attempt, event)) = writer.attempt(self.now, &mut self.rng, &self.messages)
            else {
                continue;
            };
            let node = self.rng.below(self.nodes.len() as u64) as usize;
            let uid = &self.writers[number].uid;
            self.trace.record(self.now, || {
                format!(
                    "{uid} sends {} to n{node}: {:?} after {:?}",
                    event.nonce, event.body, event.after
                )
            });
            if self.rng.one_in(20) {
                continue;
            }
            match &mut self.nodes[node].process {
                Some(process) => process.submit((number, attempt), event),
                None => self.writers[number].postpone(self.now + Duration::from_millis(50)),
            }
        }
    }

    pub(super) fn run_readers(&mut self) {
        for number in 0..self.readers.len() {
            if self.now >= self.readers[number].moves_at {
                self.readers[number].state = ReaderState::Disconnected;
                let stays = self.rng.millis(300, 5_000);
                // The first two readers stay with their node as long as it runs. The others change to another node
                // after some time.
                self.readers[number].moves_at = self.now + if number < 2 { FOREVER } else { stays };
            }
            let node = match self.readers[number].state {
                ReaderState::Live(_) => continue,
                ReaderState::CatchingUp(_) if !self.rng.one_in(10) => continue,
                ReaderState::CatchingUp(node) => node,
                ReaderState::Disconnected => self.rng.below(self.nodes.len() as u64) as usize,
            };
            if self.frozen[node] {
                continue;
            }
            if let Some(process) = &self.nodes[node].process {
                let published = self.oracle.durable(node);
                self.readers[number].take_page(node, process.store.reader(), published);
            }
        }
    }
}
