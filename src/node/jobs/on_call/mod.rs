//! Hands each rotating group over to the person on call. `reachability` warns if that person cannot be paged, and
//! `heartbeats` pages when an app has stopped reporting. Without such groups and apps, they wait for a change of the accounts.

pub(crate) mod heartbeats;
mod reachability;

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::Ts;
use chat_protocol::health::{Alarm, AlarmKind};

use self::reachability::Reachability;
use crate::on_call::{Schedule, Shift};
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::support::ticks;

/// This node's part in one group's handovers.
#[derive(Default)]
struct Handover {
    due_since: Option<Ts>,
    /// The last shift that this node has written, and the number of the schedule's changes then.
    written: Option<(Shift, usize)>,
}

/// Never returns.
pub(crate) async fn run(shared: Arc<Shared>) {
    let mut handovers = HashMap::<String, Handover>::new();
    let mut reachability = Reachability::default();
    loop {
        shared.up_to_date(Need::CaughtUp).await;
        let revision = shared.accounts.revision();
        let mut alarms = Vec::new();
        let groups = shared
            .accounts
            .look(|accounts| accounts.groups.for_paging());
        for group in &groups {
            let schedule = shared.schedule(group);
            handovers
                .entry(group.clone())
                .or_default()
                .look(&shared, group, &schedule)
                .await;
            alarms.extend(unknown_zone(group, &schedule));
            alarms.extend(reachability.look(&shared, group, &schedule).await);
        }
        shared.health.set_alarms("on call", alarms);
        if groups.is_empty() {
            shared.accounts.changed_since(revision).await;
        }
        ticks::pause(shared.health.tick()).await;
    }
}

impl Handover {
    async fn look(&mut self, shared: &Arc<Shared>, group: &str, schedule: &Schedule) {
        let now = shared.now();
        let turn = shared.notifier.waits().turn;
        self.due_since = shared
            .due_handover(group, schedule)
            .map(|_| self.due_since.unwrap_or(now).min(now));
        self.written
            .take_if(|(shift, _)| *shift != schedule.on_call(now));
        if !self
            .due_since
            .is_some_and(|due| shared.job_order().has_turn(due, turn, now))
        {
            return;
        }
        let (changes, is_informed) = shared.accounts.look(|accounts| {
            (
                accounts.groups.schedule(group).len(),
                accounts.groups.handed_over_at(group).is_some(),
            )
        });
        // Two nodes whose clocks are far apart would otherwise undo each other's handovers without end.
        let shift = Some((schedule.on_call(now), changes));
        self.written.take_if(|_| !is_informed);
        if self.written == shift {
            return;
        }
        match shared.hand_over(group).await {
            Ok(()) => self.written = shift,
            Err(error) => tracing::debug!(%error, group, "cannot hand over a group yet"),
        }
    }
}

fn unknown_zone(group: &str, schedule: &Schedule) -> Option<Alarm> {
    let zone = &schedule
        .rotation()
        .filter(|_| schedule.zone().is_none())?
        .zone;
    let text = format!(
        "this machine does not know the time zone {zone}, so it pages everybody in the rotation of @{group}"
    );
    Some(Alarm::new(AlarmKind::UnknownTimeZone, text).about(group))
}
