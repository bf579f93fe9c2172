//! Raises an alarm if the group of a rotation's `--then` or `--otherwise` cannot take its pages. Those pages go to the
//! rotation's own list meanwhile.

use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::{RoomKey, Uid};

use crate::features::paging::on_call::Roster;
use crate::shared::Shared;

/// `rooms` are those from which the group is paged.
pub(super) fn broken(
    shared: &Shared,
    group: &str,
    roster: &Roster,
    rooms: &[RoomKey],
) -> Vec<Alarm> {
    let Some(rotation) = roster.schedule().rotation_at(shared.now()) else {
        return Vec::new();
    };
    let otherwise = rotation.hours.as_ref().map(|hours| &hours.otherwise);
    let options = [
        ("--otherwise", otherwise),
        ("--then", rotation.then.as_ref()),
    ];
    let alarms = options.into_iter().filter_map(|(option, linked)| {
        let problem = problem(shared, roster, linked?, rooms)?;
        let linked = shared.paging().group_spelling(linked?);
        let text = format!(
            "@{group} has {option} {linked}, but {problem}, so it falls back to its own list"
        );
        let fix = format!("chat group shifts\nchat group rotate {group} {option} GROUP");
        let alarm = Alarm::new(AlarmKind::OnCallUnreachable, text);
        Some(alarm.about(format!("{group} {option}")).with_fix(fix))
    });
    alarms.collect()
}

fn problem(
    shared: &Shared,
    roster: &Roster,
    linked: &str,
    rooms: &[RoomKey],
) -> Option<&'static str> {
    let now = shared.now();
    let mut groups = roster.linked_to(linked, now);
    if groups.contains(roster.group()) {
        return Some("that group leads back to it");
    }
    if !roster.schedule_of(linked).exists() {
        return Some("that group does not exist");
    }
    groups.insert(linked);
    let mut people = Vec::<&Uid>::new();
    for schedule in groups.into_iter().map(|name| roster.schedule_of(name)) {
        let all = schedule.everybody_since(now);
        people.extend(all.filter(|uid| !schedule.is_banned(uid, now)));
    }
    if people.is_empty() {
        return Some("all people of that group are banned");
    }
    people.retain(|uid| shared.paging().has_device(uid));
    if people.is_empty() {
        return Some("nobody in that group has a notification device");
    }
    let is_shut_out = |room| !people.iter().any(|uid| shared.access().may_see(room, uid));
    rooms
        .iter()
        .any(is_shut_out)
        .then_some("nobody in that group can read a room of its alerts")
}
