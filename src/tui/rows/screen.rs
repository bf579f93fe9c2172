//! The regions of the screen and the shown room's timeline, for the current state.

use chat_protocol::MessageId;
use ratatui::layout::{Position, Rect};

use super::timeline_view::TimelineView;
use crate::input::composer::Purpose;
use crate::layout::{self, PROMPT_CELLS, Regions, SideLists, thread_column};
use crate::model::panel::Panel;
use crate::model::state::{Overlay, State, flash};
use crate::text::sanitize::width;

/// Returns how many rows Page Up and Page Down scroll: one less than the screen shows, so that one row stays visible
/// for orientation.
pub fn page_rows(state: &State) -> isize {
    isize::try_from(message_rows(state).saturating_sub(1).max(1)).unwrap_or(1)
}

/// Returns the number of rows for messages on the screen.
pub fn message_rows(state: &State) -> usize {
    usize::from(screen_regions(state).messages.height)
}

pub fn screen_regions(state: &State) -> Regions {
    let composer = state.composer();
    let lists = side_lists(state);
    let thread = thread_column(state.window.size, lists).filter(|_| state.thread.is_some());
    let rows = composer.row_count(match thread {
        Some(x) => usize::from(state.window.size.0 - x - PROMPT_CELLS),
        None => layout::composer_width(state.window.size, lists),
    });
    let aside = composer.purpose != Purpose::New || state.command_target().is_some();
    let mut regions = layout::regions(
        state.window.size,
        lists,
        rows,
        aside,
        state.file_rows(),
        flash::height(state),
    );
    if regions.messages.height > 1 && state.awaiting_me().next().is_some() {
        regions.messages.y += 1;
        regions.messages.height -= 1;
    }
    if let Some(x) = thread {
        regions.people = Rect::default();
        for part in [
            &mut regions.topic,
            &mut regions.messages,
            &mut regions.notice,
            &mut regions.aside,
            &mut regions.composer,
        ] {
            part.x = x;
            part.width = state.window.size.0 - x;
        }
    }
    regions
}

fn side_lists(state: &State) -> SideLists {
    if state.device.hides_side_lists {
        return SideLists::Hidden;
    }
    SideLists::Shown {
        title_cells: title_cells(state),
    }
}

/// Returns the width of the longest title. Folded rooms count too, so that the list keeps its width. A group's title
/// lists its people, and may be cut.
fn title_cells(state: &State) -> u16 {
    let rooms = state.rooms.iter().filter(|room| room.group.is_none());
    let longest = rooms
        .map(|room| {
            if room.name.is_ascii() {
                room.name.len()
            } else {
                width(&room.name)
            }
        })
        .max();
    u16::try_from(longest.unwrap_or(0) + 1).unwrap_or(u16::MAX)
}

/// Returns the area of the room whose thread stands beside it: a heading, the messages, and a border on the right.
pub(crate) fn room_beside_thread(state: &State) -> Option<Rect> {
    let end =
        thread_column(state.window.size, side_lists(state)).filter(|_| state.thread.is_some())?;
    let rooms = screen_regions(state).rooms;
    Some(Rect::new(
        rooms.right(),
        0,
        end - rooms.right(),
        rooms.height,
    ))
}

/// Returns the renderer for the messages in that area, and their place. They end where they do without a thread.
pub(crate) fn view_beside_thread(state: &State, area: Rect) -> Option<(TimelineView<'_>, Rect)> {
    let area = Rect::new(area.x, 1, area.width - 1, area.height.saturating_sub(3));
    let room = state.rooms.get(state.active)?;
    Some((TimelineView::new(state, room, area), area))
}

/// Returns the number of rows for a text that fills the screen, between its title and the bottom line.
pub(crate) fn text_view_rows(state: &State) -> usize {
    usize::from(screen_regions(state).status.y.saturating_sub(1))
}

/// Returns the line below the heading, which is empty unless an urgent message waits for the user.
pub(crate) fn urgent_line(regions: &Regions) -> Rect {
    let y = regions.topic.bottom();
    Rect {
        y,
        height: regions.messages.y.saturating_sub(y),
        ..regions.topic
    }
}

/// Returns whether a dialog covers the line below the heading. A waiting page then stands on the bottom line.
pub(crate) fn covers_urgent_line(state: &State) -> bool {
    matches!(
        (&state.overlay, &state.panel),
        (
            Overlay::Help { .. } | Overlay::Search | Overlay::Switcher(_),
            _
        ) | (
            Overlay::None,
            Some(
                Panel::Messages(_)
                    | Panel::Threads(_)
                    | Panel::Links(_)
                    | Panel::Text(..)
                    | Panel::Image(_)
            )
        )
    )
}

/// Returns whether the bottom line shows a waiting page. A flash goes first, because it answers the user's last key.
pub(crate) fn has_page_on_bottom_line(state: &State) -> bool {
    covers_urgent_line(state) && state.flash.is_none() && state.awaiting_me().next().is_some()
}

/// Returns the reaction whose emoji is drawn in a cell of the screen, with its message.
pub(crate) fn reaction_at(state: &State, cell: Position) -> Option<(MessageId, String)> {
    let area = screen_regions(state).messages;
    let view = timeline_view(state).filter(|_| area.contains(cell))?;
    view.reaction_at(usize::from(cell.y - area.y), usize::from(cell.x - area.x))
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
