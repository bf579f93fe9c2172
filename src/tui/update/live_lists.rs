//! The one path by which edits, deletions, expiry and lost access reach the messages that are shown outside their room:
//! in search results, quotes, lists and viewers.
//!
//! A change applies to the copies at once. If only the node knows its result, the list is loaded again, and keeps its
//! entries and its selection meanwhile. The matches on [`Panel`] name each panel, so that a new one has to say how it
//! stays current.

use std::time::Duration;

use chat_client::ClientEvent;
use chat_protocol::{MessageId, ServerFrame};

use crate::admin;
use crate::dialogs::{message_list, search, thread_list};
use crate::files::{opening, viewed_message};
use crate::model::live_list::ListChange;
use crate::model::message_list::ListKind;
use crate::model::panel::{LinkSource, Panel};
use crate::model::search::{Phase, Search};
use crate::model::state::asking::Topic;
use crate::model::state::{Overlay, State};
use crate::rooms::quotes;

/// The node reports no changes of rooms that the session has not joined, so a list with their messages asks this often.
const UNJOINED_REFRESH: Duration = Duration::from_secs(30);

/// Sees each event of the network client before its handler does.
pub(super) fn observe(state: &mut State, event: &ClientEvent) {
    match event {
        ClientEvent::Online { .. } => publish(state, ListChange::Unknown),
        ClientEvent::Frame(response) => match &response.frame {
            ServerFrame::MessageUpdate(update) => publish(state, ListChange::Updated(update)),
            ServerFrame::NewMessage(message) => message_list::message_arrived(state, message),
            ServerFrame::Expelled { room, now: None } => publish(state, ListChange::RoomLost(room)),
            // With `now`, the room only has another name.
            ServerFrame::Expelled { now: Some(_), .. }
            | ServerFrame::Session(_)
            | ServerFrame::Gap(_) => publish(state, ListChange::Unknown),
            notice if response.re.is_none() => observe_notice(state, notice),
            _ => {}
        },
        _ => {}
    }
}

fn observe_notice(state: &mut State, notice: &ServerFrame) {
    match notice {
        ServerFrame::Expired { room, before } => {
            let room = room.as_deref();
            let before = *before;
            publish(state, ListChange::Expired { room, before });
        }
        ServerFrame::HistoryChanged {} => publish(state, ListChange::Unknown),
        ServerFrame::Mentioned { .. } | ServerFrame::Called { .. } => {
            mark_stale(state, &ListKind::Mentions)
        }
        ServerFrame::SavedChanged {} => mark_stale(state, &ListKind::Saved),
        // The groups tell of each handover and cover that takes effect now. The role decides what a list shows.
        ServerFrame::Groups { .. } | ServerFrame::Rank { .. } => {
            admin::reloading::mark_stale(state)
        }
        _ => {}
    }
}

fn mark_stale(state: &mut State, kind: &ListKind) {
    if let Some(list) = message_list::shown(state) {
        list.freshness.is_stale |= list.kind == *kind;
    }
}

/// Applies a change to all copies of messages.
pub(super) fn publish(state: &mut State, change: ListChange<'_>) {
    quotes::apply_change(state, change);
    search::apply_change(state, change);
    let unread_threads = &mut state.attention.unread_threads;
    unread_threads.retain_mut(|thread| thread_list::apply_to_thread(thread, change));
    match &mut state.panel {
        Some(Panel::Messages(_)) => message_list::apply_change(state, change),
        Some(Panel::Threads(_)) => thread_list::apply_change(state, change),
        Some(Panel::Image(_) | Panel::Text(..)) => {
            // The viewer may cover a list.
            message_list::apply_change(state, change);
            viewed_message::apply_change(state, change);
        }
        Some(Panel::Links(links)) => match &mut links.source {
            LinkSource::Room(_, freshness) => freshness.is_stale = true,
            LinkSource::Message(_) | LinkSource::Files(_) => {
                viewed_message::apply_change(state, change)
            }
        },
        Some(Panel::Admin(_)) if matches!(change, ListChange::Unknown) => {
            admin::reloading::mark_stale(state)
        }
        // These show no messages.
        Some(
            Panel::Admin(_) | Panel::Card(_) | Panel::KeyQuestion(..) | Panel::SecondFactor(_),
        )
        | None => {}
    }
}

/// Drops all copies, because they belong to a user who is no longer signed in.
pub(super) fn forget_all(state: &mut State) {
    state.links.quoted.clear();
    state.search = Search {
        request_id: state.search.request_id.wrapping_add(1),
        ..Search::default()
    };
    state
        .panel
        .take_if(|panel| !matches!(panel, Panel::KeyQuestion(..)));
}

/// Loads the list on the screen again if that is due. The client calls this after each event.
pub(super) fn follow_up(state: &mut State) {
    relist_links_of_room(state);
    if !state.has_node() || state.is_asking(Topic::LiveList) {
        return;
    }
    if matches!(state.overlay, Overlay::Search) {
        return reload_search(state);
    }
    let now = state.now;
    match &state.panel {
        Some(Panel::Messages(list)) => {
            let rooms = list.list.found.iter().map(|message| message.room.as_str());
            let age_max = age_max(state, rooms);
            // After a new connection, the node answers for a room only once the session has joined it.
            let can_ask = match &list.kind {
                ListKind::Pins(room) | ListKind::Files(room) => is_live(state, &room.to_string()),
                ListKind::Mentions | ListKind::Saved | ListKind::Lost => true,
            };
            // The offline copy keeps its own lists current.
            if let Some(list) = message_list::shown(state)
                && can_ask
                && !list.is_copy
                && !list.is_loading
                && list.freshness.take_due(now, age_max)
            {
                let kind = list.kind.clone();
                message_list::reload(state, kind);
            }
        }
        Some(Panel::Threads(threads)) => {
            let rooms = threads.list.found.iter().map(|thread| thread.room.as_str());
            let age_max = age_max(state, rooms);
            if let Some(Panel::Threads(threads)) = &mut state.panel
                && !threads.is_loading
                && threads.freshness.take_due(now, age_max)
            {
                thread_list::reload(state);
            }
        }
        Some(Panel::Image(_) | Panel::Text(..) | Panel::Links(_)) => reload_viewed(state),
        Some(Panel::Admin(_)) => admin::reloading::follow_up(state),
        Some(Panel::Card(_) | Panel::KeyQuestion(..) | Panel::SecondFactor(_)) | None => {}
    }
}

/// A room's links come from its timeline, so they need no node.
fn relist_links_of_room(state: &mut State) {
    let is_loading = state.room().is_some_and(|room| room.is_loading());
    if let Some(Panel::Links(links)) = &mut state.panel
        && let LinkSource::Room(_, freshness) = &mut links.source
        && !is_loading
        && freshness.take_due(state.now, None)
    {
        opening::relist(state);
    }
}

fn reload_search(state: &mut State) {
    let results = state.search.list.found.iter();
    let age_max = age_max(state, results.map(|message| message.room.as_str()));
    let search = &mut state.search;
    if !matches!(search.phase, Phase::Idle | Phase::Asked)
        && search.freshness.take_due(state.now, age_max)
    {
        search::reload(state);
    }
}

fn reload_viewed(state: &mut State) {
    // No node has a lost message.
    if message_list::shown(state).is_some_and(|list| list.is_copy) {
        return;
    }
    let viewed = state.panel.as_mut().and_then(Panel::viewed_mut);
    let Some(room) = viewed.map(|viewed| viewed.message.room.clone()) else {
        return;
    };
    let age_max = age_max(state, [room.as_str()]);
    if let Some(viewed) = state.panel.as_mut().and_then(Panel::viewed_mut)
        && viewed.freshness.take_due(state.now, age_max)
    {
        let id = viewed.message.id.clone();
        viewed_message::reload(state, id, publish_gone);
    }
}

fn publish_gone(state: &mut State, id: &MessageId) {
    publish(state, ListChange::Gone(id));
}

/// Returns after which time a list with messages of these rooms is loaded again, unless all their changes arrive live.
fn age_max<'a>(state: &State, rooms: impl IntoIterator<Item = &'a str>) -> Option<Duration> {
    let are_live = rooms.into_iter().all(|room| is_live(state, room));
    (!are_live).then_some(UNJOINED_REFRESH)
}

fn is_live(state: &State, room: &str) -> bool {
    let is_entered = |at: usize| state.rooms[at].is_entered();
    room.starts_with('@') || state.index_of(room).is_some_and(is_entered)
}
