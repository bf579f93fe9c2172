//! Navigation between rooms, and the requests for pages of history as the user scrolls.

use super::first_unread;
use super::reader;
use super::selection;
use crate::protocol::limits::HISTORY_MAX;
use crate::protocol::{ClientFrame, HistoryRange};
use crate::tui::dialogs::flash;
use crate::tui::input::composer::Purpose;
use crate::tui::model::event::Effect;
use crate::tui::model::layout::{composer_width, regions};
use crate::tui::model::room::{Membership, ScrollPosition, TuiRoom};
use crate::tui::model::state::{RoomRequest, State};
use crate::tui::model::timeline::HistoryEdge;
use crate::tui::rows::timeline_view::TimelineView;
use crate::tui::rows::viewport::AHEAD_ITEMS;

pub fn show_room(state: &mut State, at: usize) -> Vec<Effect> {
    if at >= state.rooms.len() {
        return Vec::new();
    }
    let mut effects = Vec::new();
    if at != state.active {
        effects.extend(selection::leave(state));
    }
    if at != state.active
        && let Some(left) = state.room_mut()
    {
        left.first_unread = None;
        left.unread_back = 0;
        reader::forget_found(left);
        left.typing_sent = None;
        state.shown_before = Some(left.name.clone());
    }
    state.active = at;
    reader::stop_seeking(state);
    state.completion = None;
    state.sent_lines.stop_browsing();
    let me = state.me.clone();
    if let Some(room) = state.room_mut() {
        room.timeline.reset_skipped();
        if room.unread > 0 {
            first_unread::locate(room, me.as_ref(), room.unread);
        }
    }
    effects
}

/// Shows the room at the given offset from the shown one in the room list, wrapping around.
pub fn show_adjacent(state: &mut State, by: isize) -> Vec<Effect> {
    let count = isize::try_from(state.rooms.len()).unwrap_or(0);
    if count == 0 {
        return Vec::new();
    }
    let at = isize::try_from(state.active).unwrap_or(0) + by;
    show_room(state, usize::try_from(at.rem_euclid(count)).unwrap_or(0))
}

/// Shows the room that was shown before this one.
pub fn show_previous(state: &mut State) -> Vec<Effect> {
    let before = state.shown_before.as_deref();
    match before.and_then(|name| state.index_of(name)) {
        Some(at) => show_room(state, at),
        None => {
            state.show_flash("no other room was shown yet");
            Vec::new()
        }
    }
}

/// Shows the next room with unread messages. Prefers direct conversations and rooms with mentions.
pub fn show_next_unread(state: &mut State) -> Vec<Effect> {
    let count = state.rooms.len();
    let after = (1..count).map(|by| (state.active + by) % count);
    let unread: Vec<usize> = after
        .filter(|at| state.rooms[*at].attention_count() > 0)
        .collect();
    let urgent = |at: &&usize| state.rooms[**at].personal_unread() > 0;
    match unread.iter().find(urgent).or(unread.first()) {
        Some(at) => show_room(state, *at),
        None => {
            state.show_flash("nothing is unread");
            Vec::new()
        }
    }
}

/// If the user has scrolled to the oldest loaded message while offline, tells the user that older ones will load later.
pub fn flash_if_cut_off(state: &mut State) {
    let at_top = state.room().is_some_and(|room| {
        let top = room.top_item();
        room.timeline.older != HistoryEdge::End
            && top.is_none_or(|top| room.timeline.before(top).next().is_none())
    });
    if at_top && !state.is_online() {
        state.show_flash("older messages load when the connection is back");
    }
}

/// Returns how many rows Page Up and Page Down scroll: one less than the screen shows, so that one row stays visible
/// for orientation.
pub fn page_rows(state: &State) -> isize {
    isize::try_from(message_rows(state).saturating_sub(1).max(1)).unwrap_or(1)
}

/// Drops the loaded messages if the user has jumped to the end of the room and the newest message is not loaded. The
/// newest page then replaces them. Call this only while connected: offline, the user would have nothing left to read.
fn drop_window(state: &mut State) {
    let Some(room) = state.room_mut() else { return };
    let reaches_it = room.timeline.newer == HistoryEdge::End;
    if room.position != ScrollPosition::Newest || reaches_it || waits_for_join(room) {
        return;
    }
    let name = room.name.clone();
    room.unread_back = 0;
    room.timeline.reset(HistoryEdge::More, HistoryEdge::End);
    state.drop_page_requests(&name);
}

/// Requests the next page of history if the user is near the oldest or the newest loaded message.
pub fn prefetch(state: &mut State) -> Vec<Effect> {
    if !state.is_online() {
        return Vec::new();
    }
    drop_window(state);
    let Some(sheet) = timeline_view(state) else {
        return Vec::new();
    };
    let (older, newer) = (sheet.wants_older(), sheet.wants_newer());
    if !(older || newer) {
        return Vec::new();
    }
    let asks = request_page(state, state.active, older);
    asks.into_iter().collect()
}

/// Requests the page before or after the loaded messages of a room, or the newest page if no messages are loaded.
pub fn request_page(state: &mut State, at: usize, older: bool) -> Option<Effect> {
    let room = state.rooms.get_mut(at)?;
    let reference = room.to_room_ref()?;
    if waits_for_join(room) {
        return None;
    }
    let (oldest, newest) = (room.timeline.oldest_ts(), room.timeline.newest_ts());
    let (about, range) = match (older, oldest, newest) {
        (true, Some(oldest), _) => (RoomRequest::Older, HistoryRange::Before(oldest)),
        (false, _, Some(newest)) => (RoomRequest::Newer, HistoryRange::After(newest)),
        (true, None, _) | (false, _, None) => (RoomRequest::Newest, HistoryRange::Newest),
    };
    let about = about.in_room(&room.name);
    if older {
        room.timeline.set_older_requested();
    } else {
        room.timeline.set_newer_requested();
    }
    let frame = ClientFrame::History {
        room: reference,
        range,
        limit: Some(HISTORY_MAX.min(AHEAD_ITEMS * 3)),
    };
    Some(state.send_request(about, frame))
}

/// Returns whether the client still waits for the response to its join. The node accepts requests for the room only
/// after the join.
fn waits_for_join(room: &TuiRoom) -> bool {
    !room.is_direct() && (room.fresh || room.membership != Membership::Joined)
}

/// Returns the number of rows for messages on the screen.
pub fn message_rows(state: &State) -> usize {
    usize::from(screen_regions(state).messages.height)
}

pub fn screen_regions(state: &State) -> crate::tui::model::layout::Regions {
    let composer = state.composer();
    let rows = composer.row_count(composer_width(state.size));
    let aside = composer.purpose != Purpose::New;
    regions(state.size, rows, aside, flash::height(state))
}

/// Returns the renderer for the messages of the shown room.
pub fn timeline_view(state: &State) -> Option<TimelineView<'_>> {
    let room = state.room()?;
    Some(TimelineView::new(
        state,
        room,
        screen_regions(state).messages,
    ))
}
