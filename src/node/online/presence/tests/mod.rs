//! Tests in which users join and leave.

mod client_view;
mod large_rooms;
mod local_sessions;
mod remote_nodes;

use std::time::Duration;

use chat_protocol::time::SteadyTime;

use super::*;

const SECOND: i64 = 1_000_000;

fn steady(us: i64) -> SteadyTime {
    SteadyTime::after_start(Duration::from_micros(us.unsigned_abs()))
}

fn uid(text: &str) -> Uid {
    Uid::parse(text).unwrap()
}

fn name(text: &str) -> UserName {
    UserName::parse(text).unwrap()
}

fn room(text: &str) -> RoomName {
    RoomName::parse(text).unwrap()
}

fn lobby() -> RoomName {
    room("lobby")
}

/// Returns the `n`th of many users: uid `u00042`, name `user42`.
fn nth_user(n: usize) -> UserRecord {
    record(&format!("u{n:05}"), &format!("user{n}"), 0)
}

fn record(id: &str, shown: &str, claimed_at: i64) -> UserRecord {
    UserRecord {
        uid: uid(id),
        name: name(shown),
        claimed_at: Ts(claimed_at),
        last_seen: Ts(0),
    }
}

/// Creates a node without users.
fn node(name: &str) -> Presence {
    Presence::new(name, 1)
}

fn open_in(node: &mut Presence, session: u64, user: &UserRecord, room: &RoomName) -> Vec<Notice> {
    node.open(SessionId(session), user);
    node.enter(SessionId(session), room)
}

/// Sends all pending changes of `from` to `to`. Returns the notices for the users of `to`, and whether `to` has missed
/// changes and requests a list of all users of `from`.
fn send_changes(
    from: &mut Presence,
    name: &str,
    to: &mut Presence,
    now: i64,
) -> (Vec<String>, bool) {
    let mut told = Vec::new();
    let mut ask = false;
    while let Some(batch) = from.take_changes() {
        let heard = to.change(name, batch, steady(now));
        told.extend(heard.notices.iter().map(describe));
        ask |= heard.ask_snapshot;
    }
    (told, ask)
}

fn send_snapshot(from: &Presence, name: &str, to: &mut Presence, now: i64) -> Vec<String> {
    let parts = from.our_snapshot();
    let notices = parts
        .into_iter()
        .flat_map(|part| to.snapshot(name, part, steady(now)));
    notices.map(|notice| describe(&notice)).collect()
}

fn describe(notice: &Notice) -> String {
    match notice {
        Notice::Joined { room, user, total } => format!("{room}: {} joined, {total}", user.name),
        Notice::Left {
            room,
            name,
            reason,
            total,
            ..
        } => format!("{room}: {name} left ({}), {total}", reason.as_str()),
        Notice::Away { room, name, on, .. } => format!("{room}: {name} away {on}"),
        Notice::Renamed {
            rooms, from, to, ..
        } => format!("{rooms:?}: {from} is {to}"),
        Notice::Batch {
            room,
            total,
            joined,
            left,
        } => format!("{room}: +{} -{}, {total}", joined.len(), left.len()),
    }
}

fn describe_all(notices: &[Notice]) -> Vec<String> {
    notices.iter().map(describe).collect()
}

fn names(node: &Presence, room: &RoomName) -> Vec<String> {
    let users = node.users(room, usize::MAX);
    users.into_iter().map(|user| user.name).collect()
}

const NONE: [&str; 0] = [];
