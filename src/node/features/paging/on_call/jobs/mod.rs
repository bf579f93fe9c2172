//! Hands each rotating group over to the person on call. `reachability` warns if that person cannot be paged, and `links`
//! if another group on which it relies cannot. `moved_shifts` tells people of changes. Without such groups,
//! they wait for a change of the accounts.

mod links;
pub(crate) mod moved_shifts;
mod reachability;

use std::collections::HashMap;
use std::sync::Arc;

use chat_common::ticks;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::{RoomKey, Ts};

use self::reachability::Reachability;
use crate::features::paging::on_call::{Duty, Roster, Schedule};
use crate::shared::Shared;
use crate::shared::catching_up::Need;

/// This node's part in one group's handovers.
#[derive(Default)]
struct Handover {
    due_since: Option<Ts>,
    /// The last duty that this node has written, and the number of the roster's changes then.
    written: Option<(Duty, usize)>,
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
            .read(|accounts| accounts.groups.for_paging());
        let rosters = Vec::from_iter(groups.iter().map(|group| shared.paging().roster(group)));
        let rooms = alert_rooms(&shared, &rosters);
        for (group, roster) in groups.iter().zip(&rosters) {
            handovers
                .entry(group.clone())
                .or_default()
                .look(&shared, group, roster)
                .await;
            let rooms = rooms.get(roster.group()).map_or(&[][..], Vec::as_slice);
            alarms.extend(unknown_zone(group, roster.schedule()));
            alarms.extend(reachability.look(&shared, group, roster, rooms).await);
            alarms.extend(links::broken(&shared, group, roster, rooms));
        }
        shared.health.set_alarms("on call", alarms);
        if groups.is_empty() {
            shared.accounts.changed_since(revision).await;
        }
        ticks::pause(shared.health.tick()).await;
    }
}

impl Handover {
    async fn look(&mut self, shared: &Arc<Shared>, group: &str, roster: &Roster) {
        let now = shared.now();
        let turn = shared.notifications().waits().turn;
        self.due_since = shared
            .paging()
            .due_handover(roster)
            .map(|_| self.due_since.unwrap_or(now).min(now));
        self.written
            .take_if(|(duty, _)| *duty != roster.on_call(now));
        if !self
            .due_since
            .is_some_and(|due| shared.job_order().has_turn(due, turn, now))
        {
            return;
        }
        let is_informed = shared
            .accounts
            .read(|accounts| accounts.groups.handed_over_at(group).is_some());
        // Two nodes whose clocks are far apart would otherwise undo each other's handovers without end.
        let duty = Some((roster.on_call(now), roster.changes().len()));
        self.written.take_if(|_| !is_informed);
        if self.written == duty {
            return;
        }
        match shared.paging().hand_over(group).await {
            Ok(()) => self.written = duty,
            Err(error) => tracing::debug!(%error, group, "cannot hand over a group yet"),
        }
    }
}

/// Returns the rooms from which pages reach each group, also through other groups.
fn alert_rooms<'a>(shared: &Shared, rosters: &'a [Roster]) -> HashMap<&'a str, Vec<RoomKey>> {
    let mut all = HashMap::<&str, Vec<RoomKey>>::new();
    for roster in rosters {
        let rooms = shared
            .accounts
            .read(|accounts| accounts.alert_rooms(roster.group()));
        for group in roster.groups_since(shared.now()) {
            all.entry(group).or_default().extend(rooms.iter().cloned());
        }
    }
    all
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
