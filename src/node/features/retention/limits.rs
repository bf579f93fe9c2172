//! The limits on how long messages are kept: which are in force, and telling the people in a room about them.

use std::sync::Arc;
use std::time::Duration;

use chat_protocol::fact::{Change, Fact};
use chat_protocol::time::days;
use chat_protocol::{RoomKey, RoomName, ServerFrame, Ts, VersionVector, answer};

use crate::accounts::facts::RetentionLimit;
use crate::hub::{ChannelKey, RingLine};
use crate::shared::Shared;

/// A new limit waits until all nodes know it, because a node that is cut off may have demoted its author or set a
/// longer limit. After this time, the limit applies anyway.
const CONFIRMATION_MAX: Duration = days(7);

/// Returns the frame that states the limit of a room, or of the whole chat. `label` is the room's name as the
/// receiver sees it.
pub(super) fn retention_answer(
    shared: &Shared,
    room: Option<&RoomName>,
    label: Option<String>,
) -> answer::Retention {
    let limit = shared
        .accounts
        .read(|accounts| accounts.retention.of(room).cloned());
    answer::Retention {
        room: label,
        days: limit.as_ref().map_or(0, |limit| limit.days),
        from: limit
            .map(|limit| limit.begins())
            .filter(|begins| *begins > shared.now()),
    }
}

/// If the facts change limits, tells the people in the rooms that they concern.
pub(crate) fn announce_retention(shared: &Shared, facts: &[Arc<Fact>]) {
    let changes = facts.iter().flat_map(|fact| &fact.changes);
    let changed = changes.filter_map(|change| match change {
        Change::Retention { room, .. } => Some(room.as_ref()),
        _ => None,
    });
    let changed: Vec<Option<&RoomName>> = changed.collect();
    if changed.is_empty() {
        return;
    }
    for key in shared.hub.keys() {
        if key.room().is_some() && (changed.contains(&None) || changed.contains(&key.room())) {
            let notice = retention_answer(shared, key.room(), key.room_label());
            shared.hub.say(&key, &notice.into(), None);
        }
    }
}

/// Tells the people in the room, or in all rooms and conversations, that the messages before this time have expired.
pub(super) fn announce_expiry(shared: &Shared, room: Option<&RoomKey>, before: Ts) {
    for key in shared.hub.keys() {
        let label = match room {
            None if matches!(key, ChannelKey::Personal(_)) => None,
            Some(RoomKey::Room(room)) if key.room() == Some(room) => key.room_label(),
            None | Some(_) => continue,
        };
        if let Some(channel) = shared.hub.find(&key) {
            let body = ServerFrame::Expired {
                room: label,
                before,
            };
            let line = body.encode();
            channel.push_passing(RingLine::passing(line, None));
        }
    }
}

/// Returns the limits that are in force, each as its room and the time before which messages have expired. `None`
/// stands for all rooms and conversations. No limit is in force while the time is in doubt.
pub(crate) fn retention_cutoffs(shared: &Shared) -> Vec<(Option<RoomKey>, Ts)> {
    let limits: Vec<(Option<RoomKey>, RetentionLimit)> = shared.accounts.read(|accounts| {
        let limits = accounts.retention.all();
        limits
            .map(|(room, limit)| (room.cloned().map(RoomKey::Room), limit.clone()))
            .collect()
    });
    let Some(now) = shared.expiry_time() else {
        return Vec::new();
    };
    let in_force = limits.into_iter();
    let in_force = in_force.filter(|(_, limit)| is_in_force(shared, limit, now));
    in_force
        .map(|(room, limit)| (room, limit.cutoff(now)))
        .collect()
}

fn is_in_force(shared: &Shared, limit: &RetentionLimit, now: Ts) -> bool {
    let Fact {
        origin, seq, ts, ..
    } = &*limit.fact;
    let is_confirmed = || {
        let fact: VersionVector = [(origin.clone(), *seq)].into_iter().collect();
        let lacks_their_facts = shared
            .replicator()
            .has_facts_of_peers(&shared.accounts.held())
            == Some(false);
        shared.replicator().nodes_missing_facts(&fact).is_empty() && !lacks_their_facts
    };
    limit.at_once
        || (now >= limit.begins() && (now.since(*ts) > CONFIRMATION_MAX || is_confirmed()))
}
