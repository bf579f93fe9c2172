//! Connects the node's clock with the other nodes, the store, the data folder's record, and the operator.

use chat_common::lock::lock;
use chat_protocol::health::NodeFrame;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};

use super::Shared;

/// Call this once the health record is read, and before any job starts.
pub(crate) fn resume_clock(shared: &Shared) {
    let saved = lock(&shared.health.record).clock;
    if let Some(record) = saved {
        shared
            .clock
            .resume(record, shared.store.written_before_start());
    }
    guard_dates(shared);
}

/// Adjusts the node's time to the clocks of this machine and of the other nodes.
pub(crate) fn keep_time(shared: &Shared) {
    shared.clock.keep();
    shared.clock.keep_floor(shared.store.last_written());
    guard_dates(shared);
    shared.health.note_clock(shared.clock.record());
}

fn guard_dates(shared: &Shared) {
    shared.store.set_peer_lead(shared.clock.peer_lead_us());
    shared
        .store
        .set_time_floor(shared.clock.floor().unwrap_or_default());
}

/// Returns whether the user's access has ended by a clock that may be wrong. Their devices must then keep their data.
pub(crate) fn has_expired_by_doubtful_time(shared: &Shared, uid: &Uid) -> bool {
    shared.expiry_time().is_none()
        && shared
            .accounts
            .read(|accounts| accounts.has_only_expired(uid))
}

/// Ends the pause after a step of the clock, on all nodes in reach whose time is about `time`.
pub(crate) fn confirm_time(shared: &Shared, time: Ts) -> Result<(), Refusal> {
    let message = if !shared.clock.confirm(time) {
        "the node's time has changed meanwhile: run the command again"
    } else if shared.clock.trusted().is_none() {
        "the machines' clocks disagree, or this one has just been set: correct the wrong clock, and wait a minute"
    } else {
        shared.health.note_clock(shared.clock.record());
        let frame = NodeFrame::TimeConfirmed(time);
        shared.health.peers.send_to_all(&frame);
        return Ok(());
    };
    Err(Refusal::new(ErrorCode::Unavailable, message))
}
