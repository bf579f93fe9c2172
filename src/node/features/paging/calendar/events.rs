//! Finds a person's shifts in all rotations. They are the rows with that person in the list of shifts.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::time::days;
use chat_protocol::{Ts, Uid};
use jiff::tz::TimeZone;

use super::ics::Event;
use crate::features::paging::on_call::{Basis, Duty, NEVER, Roster};
use crate::handler::Actor;
use crate::handler::admin::Admin;
use crate::shared::Shared;

/// Long enough to claim last month's hours.
const PAST: Duration = days(56);

/// Long enough to plan next year's holidays.
const FUTURE: Duration = days(366);

/// Returns the events, the earliest first.
pub(super) fn events_of(shared: &Arc<Shared>, uid: &Uid) -> Vec<Event> {
    // The groups have the names that this person may know, whoever asks.
    let rank = shared.accounts.read(|accounts| accounts.rank(uid));
    let owner = Admin {
        shared,
        actor: &Actor {
            user: Some((uid.clone(), rank)),
        },
        session: None,
        zone: TimeZone::UTC,
    };
    let now = shared.now();
    let access_ends = owner.access_ends(uid).unwrap_or(NEVER);
    let shown = now - PAST..access_ends.min(now + FUTURE);
    let groups = (shared.accounts).read(|accounts| accounts.groups.for_paging());
    let mut events = Vec::new();
    for group in groups {
        let roster = shared.paging().roster(&group);
        let duties = duties_of(&roster, uid, &shown);
        if duties.is_empty() {
            continue;
        }
        let groups = roster.groups_since(Ts(0)).into_iter();
        let labels =
            BTreeMap::from_iter(groups.map(|name| (name, owner.group_label(&roster, name))));
        let changed_at = roster.changes().into_keys().rfind(|at| *at <= now);
        events.extend(duties.iter().map(|duty| Event {
            id: event_id(uid, &roster, duty),
            changed_at: changed_at.unwrap_or_default(),
            from: duty.from,
            until: match duty.until {
                NEVER => shown.end,
                until => until.min(access_ends),
            },
            title: title(&roster, duty, &labels),
        }));
    }
    events.sort_by_key(|event| event.from);
    events
}

fn duties_of(roster: &Roster, uid: &Uid, time: &Range<Ts>) -> Vec<Duty> {
    let mut rotations = roster.schedule().rotations_since(time.start);
    if rotations.next().is_none() || !roster.includes(uid, time.start) {
        return Vec::new();
    }
    // Before and after its rotation, a group's members have no shifts.
    let is_shift = |duty: &Duty| duty.basis != Basis::Members || duty.group != roster.group();
    let duties = roster.duties_during(time);
    duties
        .filter(|duty| duty.people.contains(uid) && is_shift(duty))
        .collect()
}

/// A shift keeps its id while it keeps its start. Calendar programs remove the events whose ids are gone.
fn event_id(uid: &Uid, roster: &Roster, duty: &Duty) -> String {
    let hash = blake3::hash(format!("{uid} {} {}", roster.group(), duty.from.0).as_bytes());
    hash.to_hex()[..32].to_owned()
}

/// Returns a text such as `On call for @ops via @nights (cover)`.
fn title(roster: &Roster, duty: &Duty, labels: &BTreeMap<&str, String>) -> String {
    let mut title = format!("On call for {}", labels[roster.group()]);
    if duty.group != roster.group() {
        title += &format!(" via {}", labels[duty.group.as_str()]);
    }
    if matches!(duty.basis, Basis::Cover(_)) {
        title += " (cover)";
    }
    title
}
