//! The regions of the screen and the shown room's timeline, for the current state.

use ratatui::layout::Rect;

use super::timeline_view::TimelineView;
use crate::input::composer::Purpose;
use crate::layout::{Regions, composer_width, regions_with_files};
use crate::model::state::{State, flash};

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
    let rows = composer.row_count(composer_width(state.size));
    let aside = composer.purpose != Purpose::New;
    let mut regions = regions_with_files(
        state.size,
        rows,
        aside,
        state.file_rows(),
        flash::height(state),
    );
    if regions.messages.height > 1 && state.awaiting_me().next().is_some() {
        regions.messages.y += 1;
        regions.messages.height -= 1;
    }
    regions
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

/// Returns the renderer for the messages of the shown room.
pub fn timeline_view(state: &State) -> Option<TimelineView<'_>> {
    let room = state.room()?;
    Some(TimelineView::new(
        state,
        room,
        screen_regions(state).messages,
    ))
}
