//! The audit log's entries about groups, rotations, covers, heartbeats and pauses.

use chat_protocol::Uid;
use chat_protocol::audit::Decision;
use chat_protocol::fact::Change;
use chat_protocol::fact::on_call::{ScheduleChange, ScheduleEdit};
use jiff::tz::TimeZone;

use crate::features::paging::hours;

pub(super) fn describe(
    change: &Change,
    name_of: impl Fn(&Uid) -> String,
) -> Option<(Decision, Option<Uid>)> {
    let names = |people: &[Uid]| Vec::from_iter(people.iter().map(&name_of));
    Some(match change.clone() {
        Change::Group {
            name,
            members,
            handover: true,
        } => (
            Decision::HandedOver {
                group: name,
                people: names(&members),
            },
            None,
        ),
        Change::Group { name, members, .. } => (
            Decision::GroupSet {
                name,
                members: names(&members),
            },
            None,
        ),
        Change::Schedule(change) => of_schedule(*change, names),
        Change::HeartbeatExpected { app, expectation } => {
            let (every_s, paged) = expectation
                .map(|expectation| {
                    (
                        expectation.every_s,
                        [expectation.groups, names(&expectation.people)].concat(),
                    )
                })
                .unzip();
            (
                Decision::HeartbeatSet {
                    every_s,
                    paged: paged.unwrap_or_default(),
                },
                Some(app),
            )
        }
        Change::AppPaused(pause) => {
            let [from, until] = [pause.from, pause.until]
                .map(|time| time.format(&TimeZone::UTC, "%Y-%m-%d %H:%M:%S UTC"));
            (Decision::AppPaused { from, until }, Some(pause.app))
        }
        _ => return None,
    })
}

fn of_schedule(
    ScheduleChange { group, edit, .. }: ScheduleChange,
    names: impl Fn(&[Uid]) -> Vec<String>,
) -> (Decision, Option<Uid>) {
    match edit {
        ScheduleEdit::Rotate(rotation) => {
            let escalation = rotation
                .escalate_s
                .map_or("no escalation".to_owned(), |seconds| {
                    format!("escalation after {seconds} s")
                });
            let mut terms = format!(
                "every {} d from {} {}, with {escalation}",
                rotation.days, rotation.from, rotation.zone
            );
            if let Some(then) = &rotation.then {
                terms += &format!(" to @{then}");
            }
            if let Some(working) = &rotation.hours {
                let windows = hours::to_text(&working.windows);
                terms += &format!(", on {windows} and otherwise @{}", working.otherwise);
            }
            (
                Decision::RotationSet {
                    group,
                    people: names(&rotation.people),
                    terms,
                },
                None,
            )
        }
        ScheduleEdit::Stop => (
            Decision::RotationSet {
                group,
                people: Vec::new(),
                terms: String::new(),
            },
            None,
        ),
        ScheduleEdit::Cover { uid, from, until } => {
            let [from, until] =
                [from, until].map(|time| time.format(&TimeZone::UTC, "%Y-%m-%d %H:%M"));
            (
                Decision::CoverSet {
                    group,
                    period: Some(format!("from {from} until {until} UTC")),
                },
                Some(uid),
            )
        }
        ScheduleEdit::Uncover { uid, .. } => (
            Decision::CoverSet {
                group,
                period: None,
            },
            Some(uid),
        ),
    }
}
