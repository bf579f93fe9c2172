//! The mouse: wheel and clicks.

use std::time::Duration;

use chat_protocol::MessageId;
use crossterm::event::{MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::{Position as Cell, Rect};

use crate::controls::{panel, settling, switcher};
use crate::dialogs::{message_list, reaction_picker, search, thread_list};
use crate::model::panel::PanelInput;
use crate::model::room::TuiRoom;
use crate::model::selection::MessageTarget;
use crate::model::state::{Overlay, State, flash};
use crate::reading::{jump, navigation, read_marker, reader, selection};
use crate::rooms::links;
use crate::rooms::list::{self, ListRow};
use crate::rows::screen;
use crate::threads::pane;
use crate::view::help;
use crate::writing::sending;
use crate::{monitor, view};

/// The rows that one step of the wheel scrolls.
const WHEEL_ROWS: isize = 3;

/// A click within this time after the window gains the focus marks no message, because the user only clicked to focus
/// the window.
const FOCUS_CLICK: Duration = Duration::from_millis(300);

pub(super) fn handle_mouse(state: &mut State, mouse: &MouseEvent) {
    let up = match mouse.kind {
        MouseEventKind::ScrollUp => true,
        MouseEventKind::ScrollDown => false,
        MouseEventKind::Down(MouseButton::Left) => {
            handle_click(state, mouse);
            return;
        }
        MouseEventKind::Down(_)
        | MouseEventKind::Up(_)
        | MouseEventKind::Drag(_)
        | MouseEventKind::Moved
        | MouseEventKind::ScrollLeft
        | MouseEventKind::ScrollRight => return,
    };
    let last_of_help = match state.overlay {
        Overlay::Help { .. } => help::last_row(state),
        _ => 0,
    };
    let at = Cell::new(mouse.column, mouse.row);
    let is_beside_thread = screen::room_beside_thread(state).is_some_and(|area| area.contains(at));
    reader::stop_seeking(state);
    match (&mut state.overlay, up) {
        (Overlay::Help { row }, up) => {
            let by = if up { -WHEEL_ROWS } else { WHEEL_ROWS };
            *row = row.saturating_add_signed(by).min(last_of_help);
        }
        (
            Overlay::LostRoom { .. }
            | Overlay::Link(_)
            | Overlay::Name { .. }
            | Overlay::Password(_),
            _,
        ) => {}
        (Overlay::Search, up) => search::go(state, if up { -1 } else { 1 }),
        (Overlay::Switcher(switcher), _) => {
            let in_sight = switcher::in_sight(state.window.size);
            switcher.list.move_by(if up { -1 } else { 1 }, in_sight);
        }
        (Overlay::Reactions(_), _) => reaction_picker::go(state, if up { -1 } else { 1 }),
        (Overlay::None, _) if state.panel.is_some() => {
            panel::handle(state, PanelInput::Wheel(if up { -1 } else { 1 }));
            return;
        }
        (Overlay::None, _) if state.monitor.open => {
            monitor::move_by(state, if up { -1 } else { 1 })
        }
        (Overlay::None, _) if is_beside_thread => {
            reader::scroll_beside_thread(state, if up { -WHEEL_ROWS } else { WHEEL_ROWS });
            return;
        }
        (Overlay::None, true) => reader::scroll(state, -WHEEL_ROWS),
        (Overlay::None, false) => reader::scroll(state, WHEEL_ROWS),
    }
    selection::follow(state);
}

/// Handles a click: shows the clicked room, repeats the clicked reaction, or marks the clicked message.
fn handle_click(state: &mut State, mouse: &MouseEvent) {
    let at = Cell::new(mouse.column, mouse.row);
    flash::key_pressed(state, false);
    reader::stop_seeking(state);
    read_marker::mark_before_hiding(state);
    match settling::check_click(state, at) {
        Ok(()) => click_target(state, mouse, at),
        Err(why) => state.show_flash(why),
    }
    // Wherever the user has clicked, typing writes text afterwards.
    selection::leave_marked(state);
}

fn click_target(state: &mut State, mouse: &MouseEvent, at: Cell) {
    match &state.overlay {
        Overlay::Switcher(_) => switcher::click(state, at),
        Overlay::Search => search::click(state, at),
        Overlay::Reactions(_) => reaction_picker::click(state, at),
        Overlay::Help { .. }
        | Overlay::LostRoom { .. }
        | Overlay::Link(_)
        | Overlay::Name { .. }
        | Overlay::Password(_) => {}
        Overlay::None if state.panel.is_some() => panel::handle(state, PanelInput::Click(at)),
        Overlay::None if state.monitor.open => {}
        Overlay::None => click_without_dialog(state, mouse, at),
    }
}

fn click_without_dialog(state: &mut State, mouse: &MouseEvent, at: Cell) {
    let parts = screen::screen_regions(state);
    if parts.rooms.contains(at) {
        let row = usize::from(mouse.row - parts.rooms.y);
        let mut rows = list::rows(state, parts.rooms.height);
        rows.drain(list::scrolled_out(state, &rows, parts.rooms.height));
        // The first row of the room list has the team's name.
        match row.checked_sub(1).and_then(|row| rows.get(row)) {
            Some(ListRow::Room { at, .. }) => navigation::show_room(state, *at),
            Some(ListRow::Heading(section)) => list::toggle_section(state, *section),
            None => {}
        }
        return;
    }
    let waiting = state.awaiting_me().next().cloned();
    if let Some(urgent) = waiting.filter(|_| screen::urgent_line(&parts).contains(at)) {
        links::go_to(state, &urgent.room, &urgent.id);
        return;
    }
    if view::thread_count_area(state, parts.topic).contains(at) {
        let outcome = thread_list::open(state);
        state.flash_if_failed(outcome);
        return;
    }
    if let Some(room) = view::room_tab_at(state, parts.status, at) {
        navigation::show_room(state, room);
        return;
    }
    if parts.topic.contains(at)
        && state
            .room()
            .is_some_and(|room| !room.details.pins.is_empty())
    {
        let outcome = message_list::open_pins(state);
        state.flash_if_failed(outcome);
        return;
    }
    let comes_back = state
        .window
        .focused_at
        .is_some_and(|since| since.is_within_last(FOCUS_CLICK, state.now));
    if let Some(area) =
        screen::room_beside_thread(state).filter(|area| area.contains(at) && !comes_back)
    {
        click_beside_thread(state, area, at);
        return;
    }
    if parts.messages.contains(at) && !comes_back {
        let row = usize::from(mouse.row - parts.messages.y);
        if let Some((id, emoji)) = screen::reaction_at(state, at) {
            let outcome = sending::react(state, id, emoji);
            state.flash_if_failed(outcome);
            return;
        }
        let Some(root) = thread_at(state.room(), &selection::rows(state), row) else {
            selection::click(state, row);
            return;
        };
        let outcome = pane::open(state, root);
        state.flash_if_failed(outcome);
        return;
    }
    if parts.composer.contains(at) {
        selection::leave(state);
        return;
    }
    if let Some(room) = state.room().filter(|_| parts.notice.contains(at)) {
        if room.top_item().is_none() && state.skipped_unread() > 0 {
            jump::to_first_unread(state);
        } else if room.new_below > 0 || room.unread > 0 {
            reader::to_newest(state);
        }
    }
}

/// Goes from the open thread to its room, or to the other thread that was clicked there.
fn click_beside_thread(state: &mut State, area: Rect, at: Cell) {
    let root = screen::view_beside_thread(state, area).and_then(|(view, messages)| {
        let row = usize::from(at.y.checked_sub(messages.y)?);
        thread_at(Some(view.room), &view.visible_targets(), row)
    });
    state.close_thread();
    let outcome = root.map_or(Ok(()), |root| pane::open(state, root));
    state.flash_if_failed(outcome);
}

/// Returns the first message of a thread if this row, the last of the message, shows the number of its replies.
fn thread_at(
    room: Option<&TuiRoom>,
    rows: &[Option<MessageTarget>],
    row: usize,
) -> Option<MessageId> {
    let Some(MessageTarget::Post(id)) = rows.get(row)? else {
        return None;
    };
    let has_replies =
        room?.details.threads.summaries.contains_key(id) || room?.timeline.is_folded(id);
    (has_replies && rows.get(row + 1) != rows.get(row)).then(|| id.clone())
}
