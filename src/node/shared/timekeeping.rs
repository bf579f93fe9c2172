//! Connects the node's clock with the other nodes, the store, the data folder's record, and the operator.

use chat_common::lock::lock;
use chat_protocol::health::NodeFrame;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};

use super::Shared;

impl Shared {
    /// Call this once the health record is read, and before any job starts.
    pub(crate) fn resume_clock(&self) {
        let saved = lock(&self.health.record).clock;
        if let Some(record) = saved {
            self.clock.resume(record, self.store.written_before_start());
        }
        self.guard_dates();
    }

    /// Adjusts the node's time to the clocks of this machine and of the other nodes.
    pub(crate) fn keep_time(&self) {
        self.clock.keep();
        self.clock.keep_floor(self.store.last_written());
        self.guard_dates();
        self.health.note_clock(self.clock.record());
    }

    fn guard_dates(&self) {
        self.store.set_peer_lead(self.clock.peer_lead_us());
        self.store
            .set_time_floor(self.clock.floor().unwrap_or_default());
    }

    /// Returns whether the user's access has ended by a clock that may be wrong. Their devices must then keep their data.
    pub(crate) fn has_expired_by_doubtful_time(&self, uid: &Uid) -> bool {
        self.expiry_time().is_none()
            && self
                .accounts
                .read(|accounts| accounts.has_only_expired(uid))
    }

    /// Ends the pause after a step of the clock, on all nodes in reach whose time is about `time`.
    pub(crate) fn confirm_time(&self, time: Ts) -> Result<(), Refusal> {
        let message = if !self.clock.confirm(time) {
            "the node's time has changed meanwhile: run the command again"
        } else if self.clock.trusted().is_none() {
            "the machines' clocks disagree, or this one has just been set: correct the wrong clock, and wait a minute"
        } else {
            self.health.note_clock(self.clock.record());
            let frame = NodeFrame::TimeConfirmed(time);
            self.health.peers.send_to_all(&frame);
            return Ok(());
        };
        Err(Refusal::new(ErrorCode::Unavailable, message))
    }
}
