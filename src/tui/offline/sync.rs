//! Keeps the offline copy current: by one request after each interruption, and by live frames in between.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use chat_client::ClientEvent;
use chat_client::Priority;
use chat_protocol::files::FileLink;
use chat_protocol::health::Fitness;
use chat_protocol::requests::PIN;
use chat_protocol::requests::offline_copy::{CopyPage, ROOMS_MAX};
use chat_protocol::time::DAY;
use chat_protocol::{ServerFrame, Uid, request};

use super::{lost_messages, pages, showing};
use crate::dialogs::message_list;
use crate::model::offline_copy::{RoomHeading, Stamp, Unsaved};
use crate::model::panel::Panel;
use crate::model::room::{JoinPlan, Membership, TuiRoom};
use crate::model::state::State;
use crate::model::state::asking::{Failure, Topic};
use crate::model::state::offline::{CopyChange, CopySync};
use crate::reading::refresh;

/// A request waits this long, so that several reasons share one request.
const DELAY: Duration = Duration::from_secs(2);
const RETRY_AFTER: Duration = Duration::from_secs(15);
/// The time between two requests while live frames cannot keep the whole copy current.
const POLL: Duration = Duration::from_mins(5);
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// After such a long pause between two checks, the machine has slept, and the connection may be dead.
const ASLEEP: Duration = Duration::from_secs(20);
/// If more changes overlap a request, the client repeats the request.
const OVERLAPPED_MAX: usize = 10_000;

/// Sees each event of the network client before its handler does.
pub(crate) fn observe(state: &mut State, event: &ClientEvent) {
    match event {
        ClientEvent::Connecting { .. } => state.offline.bridge_lacks_node = false,
        ClientEvent::Online { session, .. } => session_started(state, &session.uid),
        ClientEvent::JoinRefused { room, .. } => {
            change(state, CopyChange::RoomLost(room.to_string()))
        }
        ClientEvent::Frame(response) => match &response.frame {
            ServerFrame::NewMessage(message) => {
                change(state, CopyChange::Message(Box::new(message.clone())))
            }
            ServerFrame::MessageUpdate(update) => {
                change(state, CopyChange::Update(Box::new(update.clone())))
            }
            ServerFrame::Expelled { room, now } => expelled(state, room, now.as_ref()),
            ServerFrame::Session(session) => session_started(state, &session.uid),
            ServerFrame::Gap(_) => interrupt(state),
            ServerFrame::Room(_) | ServerFrame::Retention { .. } => schedule(state, DELAY),
            notice if response.re.is_none() => observe_notice(state, notice),
            _ => {}
        },
        _ => {}
    }
}

fn expelled(state: &mut State, room: &str, new_name: Option<&String>) {
    if let Some(name) = new_name {
        let lost = state.offline.copy.lost.messages.iter_mut();
        lost.filter(|message| message.room == room)
            .for_each(|message| message.room.clone_from(name));
    }
    change(state, CopyChange::RoomLost(room.to_owned()));
    // Behind a bridge, a restored node expels people from the rooms that it lacks before it says why.
    let copy = &mut state.offline.copy;
    if copy.lost.is_provisional {
        copy.dropped
            .retain(|dropped| dropped.messages.iter().all(|message| message.room != room));
    }
}

fn observe_notice(state: &mut State, notice: &ServerFrame) {
    match notice {
        ServerFrame::Fitness { state: fitness } => {
            let lacks_node = *fitness == Fitness::NoNode;
            if std::mem::replace(&mut state.offline.bridge_lacks_node, lacks_node) {
                interrupt(state);
            }
        }
        ServerFrame::Expired { room, before } => change(
            state,
            CopyChange::Expired {
                room: room.clone(),
                before: *before,
            },
        ),
        ServerFrame::ReplyBroadcast { room, id } => {
            let room = room.clone();
            let id = id.clone();
            change(state, CopyChange::Broadcast { room, id });
        }
        ServerFrame::Restored(restore) => lost_messages::on_restore(state, restore),
        ServerFrame::ServesBackup(coverage) => {
            lost_messages::on_backup(state, coverage);
            schedule(state, RETRY_AFTER);
        }
        ServerFrame::SavedChanged {}
        | ServerFrame::OfflineCopyChanged {}
        | ServerFrame::HistoryChanged {} => schedule(state, DELAY),
        _ => {}
    }
}

/// The client calls this after each event.
pub(crate) fn follow_up(state: &mut State) {
    let now = state.now;
    if !state
        .offline
        .checked_at
        .is_some_and(|at| at.is_within_last(CHECK_INTERVAL, now))
    {
        state.offline.checked_at = Some(now);
        check(state);
    }
    if std::mem::take(&mut state.attention.have_pages_changed) {
        pages::copy(state);
    }
    let sync = &state.offline.sync;
    let is_due = sync.due_at.is_some_and(|at| at <= now) && !state.monitor.is_whole_program;
    if is_due
        && state.has_node()
        && state.counting.has_answer
        && !state.is_asking(Topic::OfflineCopy)
    {
        ask(state);
    }
}

fn check(state: &mut State) {
    if state.offline.copy.expire(state.now) {
        showing::withdraw(state);
    }
    if !state.has_node() {
        return;
    }
    let offline = &mut state.offline;
    let Some(stamp) = offline
        .copy
        .stamp
        .as_mut()
        .filter(|_| offline.sync.is_current)
    else {
        return;
    };
    if !stamp.contact.is_within_last(ASLEEP, state.now) {
        return interrupt(state);
    }
    stamp.contact = state.now;
    offline.copy.mark(Unsaved::Contact);
    copy_headings(state);
    if open_rooms(state) != state.offline.sync.rooms {
        schedule(state, DELAY);
    }
}

fn session_started(state: &mut State, uid: &Uid) {
    if state
        .offline
        .copy
        .stamp
        .as_ref()
        .is_some_and(|stamp| stamp.uid != *uid)
    {
        forget(state);
    }
    state.offline.bridge_lacks_node = false;
    interrupt(state);
}

/// Notes that the client may have missed events.
fn interrupt(state: &mut State) {
    state.offline.sync = CopySync::default();
    schedule(state, DELAY);
}

fn schedule(state: &mut State, after: Duration) {
    let at = state.now + after;
    let due_at = &mut state.offline.sync.due_at;
    *due_at = Some(due_at.map_or(at, |earlier| earlier.min(at)));
}

/// Deletes the copy at the user's request. The next session loads a new one.
pub(crate) fn delete(state: &mut State) {
    forget(state);
    if !state.has_node() {
        (0..state.rooms.len()).for_each(|at| refresh::reload(state, at));
    }
}

pub(super) fn forget(state: &mut State) {
    let is_copied = |link: &FileLink| state.offline.copy.file(&link.key).is_some();
    state.panel.take_if(
        |panel| matches!(panel, Panel::Text(view, _) if view.file.as_ref().is_some_and(is_copied)),
    );
    state.offline.copy.clear();
    state.offline.sync = CopySync::default();
    state.links.quoted.clear();
    showing::withdraw(state);
}

fn change(state: &mut State, change: CopyChange) {
    let copy = &mut state.offline.copy;
    match &change {
        CopyChange::Message(message) if state.offline.sync.is_current => {
            copy.add(message);
            // Everybody in the room gets this reply, so the thread's first message waits for a later request.
            if copy.lacks_parent_of(message) {
                schedule(state, POLL);
            }
        }
        CopyChange::Message(message) => copy.drop_lost(|lost| lost.id == message.id),
        CopyChange::Update(update) => {
            if !copy.update(update)
                && update
                    .reactions
                    .as_ref()
                    .is_some_and(|all| all.contains_key(PIN))
            {
                schedule(state, DELAY);
            }
        }
        CopyChange::Expired { room, before } => {
            copy.drop_before(|name, _| {
                room.as_ref()
                    .is_none_or(|room| room == name)
                    .then_some(*before)
            });
        }
        CopyChange::RoomLost(room) => copy.drop_room(room),
        CopyChange::Broadcast { room, id } => {
            if !copy.broadcast(room, id) {
                schedule(state, DELAY);
            }
        }
    }
    let overlapped = &mut state.offline.sync.overlapped;
    match overlapped {
        Some(changes) if changes.len() < OVERLAPPED_MAX => changes.push(change),
        _ => *overlapped = None,
    }
}

fn open_rooms(state: &State) -> BTreeSet<String> {
    let is_own = |room: &&TuiRoom| !room.waits_until_shown();
    state
        .rooms
        .iter()
        .filter(is_own)
        .map(|room| room.name.clone())
        .collect()
}

fn is_joined(state: &State, name: &str) -> bool {
    state
        .index_of(name)
        .is_some_and(|at| state.rooms[at].membership != Membership::Refused)
}

fn ask(state: &mut State) {
    let open = open_rooms(state);
    let copy = &state.offline.copy;
    // A restart closes the conversations, and `--room` opens only some rooms. Their copies stay.
    let stays = |name: &String| match state.index_of(name).map(|at| state.rooms[at].join_plan) {
        None | Some(JoinPlan::WhenShown) => {
            name.starts_with('@') || !state.room_list.opens_own_rooms
        }
        Some(_) => false,
    };
    let closed = copy
        .rooms
        .iter()
        .filter(|(name, _)| stays(name))
        .map(|(name, room)| {
            let is_conversation = name.starts_with('@') || room.heading.group.is_some();
            (
                name,
                is_conversation,
                room.messages.last().map(|message| message.ts),
            )
        });
    let live = state.rooms.iter().filter(|room| open.contains(&room.name));
    let live = live.map(|room| (&room.name, room.is_conversation(), Some(room.active_at)));
    let mut rooms = Vec::from_iter(live.chain(closed));
    rooms.sort_by_key(|&(name, is_conversation, last)| {
        (
            !state.device.favourites.contains(name),
            is_conversation,
            Reverse(last),
        )
    });
    let rooms = Vec::from_iter(rooms.iter().take(ROOMS_MAX).map(|room| room.0.clone()));
    // Without any key, a restored node would not know that the device has something to lose.
    let dropped = copy.dropped.iter().filter(|dropped| {
        dropped
            .messages
            .first()
            .is_some_and(|message| !is_joined(state, &message.room))
    });
    let have = Some(
        copy.rooms
            .values()
            .filter(|room| !room.is_outdated)
            .chain(dropped)
            .map(|room| room.scope.key.clone())
            .collect(),
    );
    let request = request::OfflineCopy {
        rooms,
        have,
        since: copy.since.clone(),
        after: None,
        threads: Some(true),
    };
    let sync = &mut state.offline.sync;
    sync.due_at = None;
    sync.rooms = open;
    sync.overlapped = Some(Vec::new());
    let _ = state
        .ask_node(request)
        .queued(Some(Priority::Low))
        .about(Topic::OfflineCopy)
        .on_failure(|state, failure| failed(state, &failure))
        .then_all_pages(apply);
}

fn failed(state: &mut State, failure: &Failure) {
    state.offline.sync.overlapped = None;
    if failure.is_passing() {
        return schedule(state, RETRY_AFTER);
    }
    // Without answers, the copy would keep texts that have been deleted since.
    forget(state);
    schedule(state, POLL);
}

fn apply(state: &mut State, answer: CopyPage) {
    if let Some(restore) = &answer.restore {
        lost_messages::on_restore(state, restore);
    }
    if let Some(erased) = &answer.erased {
        state
            .offline
            .copy
            .drop_lost(|message| erased.contains(&message.uid));
    }
    let (Some(overlapped), Some(me)) = (state.offline.sync.overlapped.take(), &state.me) else {
        return schedule(state, DELAY);
    };
    let offline = &mut state.offline;
    offline.may_persist = answer.persist;
    offline.sync.is_current = true;
    offline.copy.stamp = Some(Stamp {
        uid: me.uid.clone(),
        contact: state.now,
    });
    offline.synced_at = Some(state.now);
    offline.copy.user_name = Some(me.name.clone());
    let groups = state
        .attention
        .groups
        .iter()
        .filter(|group| group.members.iter().any(|member| member.uid == me.uid));
    offline.copy.groups = groups.cloned().collect();
    offline.copy.apply(answer);
    overlapped
        .into_iter()
        .for_each(|overlapping| change(state, overlapping));
    state.offline.copy.expire(state.now);
    copy_headings(state);
    pages::copy(state);
    message_list::refresh_copied(state);
    let is_live =
        state.offline.unjoined_rooms().next().is_none() && !state.offline.copy.lost.is_provisional;
    schedule(state, if is_live { DAY } else { POLL });
}

fn copy_headings(state: &mut State) {
    for room in state.rooms.iter().filter(|room| room.is_entered()) {
        let heading = RoomHeading {
            topic: room.topic.clone(),
            with: room.with.clone(),
            group: room.group.clone(),
        };
        if let Some(copy) = state
            .offline
            .copy
            .rooms
            .get_mut(&room.name)
            .filter(|copy| copy.heading != heading)
        {
            Arc::make_mut(copy).heading = heading;
        }
    }
}
