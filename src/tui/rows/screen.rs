//! The regions of the screen and the shown room's timeline, for the current state.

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
    regions_with_files(
        state.size,
        rows,
        aside,
        state.file_rows(),
        flash::height(state),
    )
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
