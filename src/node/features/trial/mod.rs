//! The trial: an open chat that `chat up` runs for its own machine only. It ends when the chat is invite-only or reachable.
//!
//! `steps` has the request behind the trial's guide. `control` lets its owner stop one of the nodes.

mod control;
mod steps;

use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};

pub use self::control::TrialControl;
pub(crate) use self::control::{trial_control, trial_info};
use crate::handler::routes;

#[derive(Default)]
pub(crate) struct TrialState {
    /// Set only for a node that `chat up` runs as a trial.
    control: OnceLock<Arc<TrialControl>>,
}

impl TrialState {
    /// Ends the trial on all of its nodes, because another machine can reach this one.
    pub(crate) fn end(&self) {
        if let Some(control) = self.control.get() {
            control.is_reachable.store(true, Ordering::Relaxed);
        }
    }
}

routes! {
    Trial => actor steps::run_step,
}
