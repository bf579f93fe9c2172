//! Revokes the access of external members whose end date has come. Revocations that only follow from other facts are
//! stored as facts too, which makes them final.

use std::sync::Arc;
use std::time::Duration;

use chat_common::ticks;

use super::external_members::apply_end_dates;
use super::stricter_outcomes::{store_stricter_outcomes, unstored_outcome};
use crate::shared::Shared;
use crate::shared::catching_up::Need;

/// An end date takes effect at most this late.
const CLOCK_INTERVAL: Duration = Duration::from_millis(250);

const STORE_INTERVAL: Duration = Duration::from_secs(1);

/// The nodes take turns of this length, so that the audit log has each outcome only once.
const TURN: Duration = Duration::from_secs(3);

/// The two loops are separate, so that a hung disk delays no end date.
pub async fn run(shared: Arc<Shared>) {
    tokio::join!(follow_clock(&shared), store_outcomes(&shared));
}

async fn follow_clock(shared: &Shared) {
    loop {
        apply_end_dates(shared);
        let has_externals = shared
            .accounts
            .read(|accounts| accounts.externals().next().is_some());
        ticks::pause(if has_externals {
            CLOCK_INTERVAL
        } else {
            ticks::IDLE
        })
        .await;
    }
}

async fn store_outcomes(shared: &Shared) {
    let mut settled = None;
    let mut due_since = None;
    loop {
        ticks::pause(STORE_INTERVAL).await;
        shared.up_to_date(Need::CaughtUp).await;
        let is_time_trusted = shared.is_up_to_date(Need::TrustedTime);
        let state = Some((shared.accounts.facts_revision(), is_time_trusted));
        if settled == state {
            continue;
        }
        if unstored_outcome(shared).is_none() {
            settled = state;
            due_since = None;
            continue;
        }
        let now = shared.now();
        let since = now.min(*due_since.get_or_insert(now));
        if shared.job_order().has_turn(since, TURN, now) {
            store_stricter_outcomes(shared).await;
        }
    }
}
