//! Lends the offline copy's messages to the rooms while no node answers.
//!
//! Invariant: copied messages stand only before all messages that a node has sent, and leave before the next page
//! loads. So they cause neither a gap nor an outdated text. A room that shows them moves no read marker.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::requests::ThreadSummary;

use super::pages;
use crate::conversation::{self, OtherUser};
use crate::dialogs::message_list;
use crate::model::offline_copy::{RoomCopy, Unsaved};
use crate::model::room::{JoinPlan, ScrollPosition};
use crate::model::room_details::Threads;
use crate::model::state::{ConnectionState, Me, State};
use crate::model::timeline::HistoryEdge;
use crate::model::unread::Opening;
use crate::reading::{reader, replies};
use crate::threads::pane;

/// The copy appears after this time without a node, so that a usual start or failover does not flicker.
const SHOWN_AFTER: Duration = Duration::from_secs(1);
/// The number of recent conversations that a client lists if it starts without a server.
const CONVERSATIONS_MAX: usize = 10;

/// The client calls this after each event.
pub(crate) fn follow_up(state: &mut State) {
    if state.has_node() {
        if state.offline.lost_at.take().is_some() {
            withdraw(state);
        }
        return resume_reading(state);
    }
    let offline = &mut state.offline;
    let lost_at = *offline.lost_at.get_or_insert(state.now);
    if offline.copy.stamp.is_none()
        || lost_at.is_within_last(SHOWN_AFTER, state.now)
        || state.connection.status == ConnectionState::NeedsName
    {
        return;
    }
    if !std::mem::replace(&mut offline.is_shown, true) {
        if offline.copy.unsaved != Unsaved::Nothing {
            offline.copy.mark(Unsaved::Urgent);
        }
        if state.me.is_none() {
            restore_reader(state);
            pages::show_copied(state);
            open_conversations(state);
        }
        pane::refresh_copied(state);
    }
    fill_shown_room(state);
    resume_reading(state);
}

/// Takes all copied messages off the screen, because a node answers again or the copy has lost some.
pub(super) fn withdraw(state: &mut State) {
    state.offline.is_shown = false;
    pages::show_copied(state);
    for at in 0..state.rooms.len() {
        let room = &mut state.rooms[at];
        let Some(until) = room.details.copied_until.take() else {
            continue;
        };
        room.timeline.drop_before(until.just_after());
        room.timeline.older = HistoryEdge::More;
        if let ScrollPosition::At { top, row } = &room.position {
            room.details.resume_at = Some((top.clone(), *row));
        }
        room.scroll_to_newest();
        room.details.mark_stale();
        room.first_unread = None;
        room.count.opening = Opening::Due;
        let name = room.name.clone();
        state.drop_page_requests(&name);
    }
    pane::refresh_copied(state);
    message_list::refresh_copied(state);
}

/// Scrolls back to where the user was reading the copy, once a node or the copy has filled the room again.
fn resume_reading(state: &mut State) {
    let has_node = state.has_node();
    if let Some(room) = state.rooms.get_mut(state.active)
        && room.details.resume_at.is_some()
        && !room.is_loading()
        && (room.is_entered() || !has_node)
        && let Some((top, row)) = room.details.resume_at.take()
        && room.position == ScrollPosition::Newest
        && room.timeline.from(&top).next().is_some()
    {
        reader::put_row_at_top(room, &top, row);
    }
}

/// Lets a client without a session recognize the user's mentions.
fn restore_reader(state: &mut State) {
    let copy = &state.offline.copy;
    let (Some(stamp), Some(name)) = (&copy.stamp, &copy.user_name) else {
        return;
    };
    state.attention.groups.clone_from(&copy.groups);
    state.offline.reader = Some(Me {
        name: name.clone(),
        uid: stamp.uid.clone(),
        away: false,
        member: true,
        admin: false,
        words: state
            .filters
            .keywords
            .iter()
            .chain(&state.device.words)
            .cloned()
            .collect(),
    });
}

fn fill_shown_room(state: &mut State) {
    let Some(room) = state
        .rooms
        .get(state.active)
        .filter(|room| room.details.copied_until.is_none())
    else {
        return;
    };
    let Some(copy) = state.copy_of(room) else {
        return;
    };
    let newest = copy.newest();
    let missing = match room.timeline.oldest_ts() {
        _ if room.timeline.older == HistoryEdge::End => &[],
        None => newest,
        // Without a common message, there could be a gap between the copy and the loaded messages.
        Some(oldest)
            if !state.offline.sync.is_current
                && newest.last().is_none_or(|last| last.ts < oldest) =>
        {
            &[]
        }
        Some(oldest) => &newest[..newest.partition_point(|message| message.ts < oldest)],
    };
    let missing = missing.to_vec();
    let topic = copy.heading.topic.clone();
    let pins = copy.pins().map(|message| message.id.clone()).collect();
    let room = &mut state.rooms[state.active];
    room.details.pins = pins;
    if !missing.is_empty() {
        describe_threads(
            &state.offline.copy.rooms[&room.name],
            &mut room.details.threads,
        );
    }
    if room.fresh {
        room.topic = topic;
    }
    for message in missing {
        room.details.copied_until = Some(message.ts);
        room.timeline.insert(message);
    }
}

/// Takes the place of the node's answer to `threads`.
fn describe_threads(copy: &RoomCopy, threads: &mut Threads) {
    threads
        .broadcasts
        .extend(copy.threads.broadcasts.iter().cloned());
    for message in &copy.messages {
        let id = message.id.clone();
        let root = copy.root_of(message);
        if *root != id {
            threads.roots.entry(id).or_insert_with(|| root.clone());
        } else if let replies @ 1.. = copy.reply_count(root) {
            let last = copy.replies_to(root).last().unwrap_or(message).ts;
            let people = replies::authors(copy.replies_to(root));
            threads.summaries.insert(
                id.clone(),
                ThreadSummary {
                    id,
                    replies,
                    people,
                    last,
                },
            );
        }
    }
}

/// Lists the recent conversations, which otherwise only a node names.
fn open_conversations(state: &mut State) {
    let rooms = state.offline.copy.rooms.iter();
    let conversations =
        rooms.filter(|(name, copy)| name.starts_with('@') || copy.heading.group.is_some());
    let mut recent = Vec::from_iter(conversations.filter_map(|(name, copy)| {
        Some((copy.messages.last()?.ts, name.clone(), Arc::clone(copy)))
    }));
    recent.sort_by_key(|(last, ..)| Reverse(*last));
    for (_, name, copy) in recent.into_iter().take(CONVERSATIONS_MAX) {
        if state.index_of(&name).is_some()
            || state.filters.ignored.contains(name.trim_start_matches('@'))
        {
            continue;
        }
        if let Some(people) = &copy.heading.group {
            state.directory.groups.insert(name.clone(), people.clone());
            let at = state.open(&name);
            state.rooms[at].join_plan = JoinPlan::Soon;
        } else {
            let other = copy
                .heading
                .with
                .clone()
                .map(|uid| OtherUser { uid, name: None });
            conversation::open(state, &name, other.as_ref());
        }
    }
}
