//! The layout of the screen, which both drawing and scrolling use.

use ratatui::layout::{Margin, Rect};

/// Maximum number of rows of the composer. It also never takes more than a third of the screen.
const COMPOSER_ROWS_MAX: u16 = 8;

/// Minimum screen height, in rows, for the line above the composer that shows the message being replied to or edited.
const COMPOSER_CONTEXT_FROM_ROWS: u16 = 7;

/// The largest size of the reaction picker in columns and rows.
const REACTIONS_COLUMNS_MAX: u16 = 34;
const REACTIONS_ROWS_MAX: u16 = 13;

/// The smallest width of the screen, in columns, at which it shows the room list. On a narrower one, the list would
/// leave less than 56 columns for texts.
const ROOMS_FROM_COLUMNS: u16 = 90;

/// The smallest width of the screen, in columns, at which it also shows the people in the room. Narrower screens need
/// the space for messages.
const PEOPLE_FROM_COLUMNS: u16 = 100;

/// The smallest width of the screen, in columns, at which a thread stands beside its room. Each then has 50 or more.
const THREAD_BESIDE_FROM_COLUMNS: u16 = 140;

/// The largest size of the switcher in columns and rows: wide enough for names and notes, with no more entries than a
/// user can scan.
const SWITCHER_COLUMNS_MAX: u16 = 90;
const SWITCHER_ROWS_MAX: u16 = 24;

/// The cells of a row in the room list beside its title: the number, a short count, a space and the border.
const ROOM_MARGIN_CELLS: u16 = 9;

/// Whether the user wants the lists of rooms and of people beside the messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SideLists {
    Hidden,
    /// The lists appear if they fit. The room list grows for titles of `title_cells`.
    Shown {
        title_cells: u16,
    },
}

/// The parts of the screen. If a part has no space, it is empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Regions {
    pub rooms: Rect,
    pub topic: Rect,
    pub messages: Rect,
    pub people: Rect,
    /// The line with the names of typing users and the number of new messages further down.
    pub notice: Rect,
    /// The line that shows the message being replied to or edited.
    pub aside: Rect,
    pub composer: Rect,
    pub status: Rect,
}

/// Divides the screen into regions. `size` is (columns, rows), `composer_rows` is the height that the composer's text
/// needs, and `status_rows` is the height of the status area. If `aside` is true, reserves a line above the composer
/// for the message being replied to or edited. That region also gets `file_rows` for the composer's files.
pub(crate) fn regions(
    size: (u16, u16),
    lists: SideLists,
    composer_rows: usize,
    aside: bool,
    file_rows: u16,
    status_rows: u16,
) -> Regions {
    let screen = Rect::new(0, 0, size.0, size.1);
    let composer_max = COMPOSER_ROWS_MAX.min((screen.height / 3).max(1));
    let composer = u16::try_from(composer_rows).unwrap_or(u16::MAX);
    let composer = composer.clamp(1, composer_max);
    let aside = if screen.height >= COMPOSER_CONTEXT_FROM_ROWS {
        u16::from(aside) + file_rows
    } else {
        0
    };
    let others = 1 + 1 + aside + composer + status_rows;
    let messages = screen.height.saturating_sub(others);
    let heights = [1, messages, 1, aside, composer, status_rows];
    let [topic, messages, notice, aside, composer, status] = split_rows(screen, heights);

    let (rooms_width, people_width) = sidebar_widths(screen.width, lists);
    let beside = |x: u16, width: u16| Rect::new(x, 0, width, status.y);
    let between = |row: Rect| Rect {
        x: rooms_width,
        width: screen.width - rooms_width - people_width,
        ..row
    };
    Regions {
        rooms: beside(0, rooms_width),
        topic: between(topic),
        messages: between(messages),
        people: beside(screen.width - people_width, people_width),
        notice: between(notice),
        aside: between(aside),
        composer: between(composer),
        status,
    }
}

/// Returns the column at which a thread begins, if the screen has space for it beside its room. It takes the right half,
/// and the place of the list of people.
pub(crate) fn thread_column(size: (u16, u16), lists: SideLists) -> Option<u16> {
    let (rooms, _) = sidebar_widths(size.0, lists);
    has_thread_column(size).then(|| rooms + (size.0 - rooms) / 2)
}

pub(crate) fn has_thread_column(size: (u16, u16)) -> bool {
    size.0 >= THREAD_BESIDE_FROM_COLUMNS
}

/// Splits an area into parts of these heights, from the top down. If there is too little space, the lowest parts shrink
/// first. (ratatui's own layout could shrink any part.)
pub fn split_rows<const N: usize>(area: Rect, heights: [u16; N]) -> [Rect; N] {
    let mut y = area.y;
    heights.map(|height| {
        let height = height.min(area.bottom() - y);
        y += height;
        Rect {
            y: y - height,
            height,
            ..area
        }
    })
}

/// The parts of a dialog with an input line and a list below it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PickerParts {
    /// The whole area with its border.
    pub frame: Rect,
    pub input: Rect,
    pub list: Rect,
}

/// Maximum width of the search dialog, in columns.
const SEARCH_COLUMNS_MAX: u16 = 120;

/// The smallest width of the screen, in columns, at which the search dialog has a margin at its sides.
const SEARCH_MARGIN_FROM_COLUMNS: u16 = 78;

/// The smallest height of the screen, in rows, at which each search result has two rows of text.
const TALL_RESULTS_FROM_ROWS: u16 = 20;

/// Returns the parts of the search dialog, which covers nearly the whole screen, because results are long.
pub fn search(size: (u16, u16)) -> PickerParts {
    let (columns, rows) = size;
    let margin = if columns >= SEARCH_MARGIN_FROM_COLUMNS {
        4
    } else {
        0
    };
    let width = (columns - margin).min(SEARCH_COLUMNS_MAX);
    let height = rows.saturating_sub(1).max(rows.min(4));
    framed(Rect::new((columns - width) / 2, 0, width, height))
}

/// Returns how many rows a search result has: one for author and room, the rest for its text.
pub fn result_rows(size: (u16, u16)) -> usize {
    if size.1 >= TALL_RESULTS_FROM_ROWS {
        3
    } else {
        2
    }
}

/// Returns the number of search results that fit on the screen.
pub fn visible_results(size: (u16, u16)) -> usize {
    (usize::from(search(size).list.height) / result_rows(size)).max(1)
}

/// Returns the parts of the switcher. The switcher is nearer to the top of the screen than to the bottom, and its input
/// line does not move while the list changes.
pub fn switcher(size: (u16, u16)) -> PickerParts {
    let (columns, rows) = size;
    let margin = if columns >= ROOMS_FROM_COLUMNS { 8 } else { 0 };
    let width = (columns - margin).min(SWITCHER_COLUMNS_MAX);
    let height = rows.saturating_sub(2).clamp(rows.min(4), SWITCHER_ROWS_MAX);
    let y = ((rows - height) / 4).max(u16::from(rows > height));
    framed(Rect::new((columns - width) / 2, y, width, height))
}

/// Lays out the reaction picker. `found` is its number of entries, and `message` the first and last row of the message
/// to react to. The picker goes above the message, or else below it. If it fits in neither place, it overlaps the
/// message, at the top or bottom edge of the area, whichever is farther from the message.
pub fn reaction_picker(within: Rect, found: usize, message: (u16, u16)) -> PickerParts {
    let rows = u16::try_from(found.max(1)).unwrap_or(u16::MAX);
    let wanted = rows.saturating_add(3).min(REACTIONS_ROWS_MAX);
    let height = wanted.min(within.height);
    let width = within.width.min(REACTIONS_COLUMNS_MAX);
    let (first, last) = message;
    let lowest = within.bottom() - height;
    let y = if first >= height {
        (within.y + first - height).min(lowest)
    } else if last + 1 + height <= within.height {
        within.y + last + 1
    } else if first >= within.height / 2 {
        within.y
    } else {
        lowest
    };
    framed(Rect::new(within.x, y, width, height))
}

fn framed(frame: Rect) -> PickerParts {
    let inner = frame.inner(Margin::new(1, 1));
    let input = Rect {
        height: inner.height.min(1),
        ..inner
    };
    let list = Rect {
        y: inner.y + input.height,
        height: inner.height - input.height,
        ..inner
    };
    PickerParts { frame, input, list }
}

/// Returns the width of the composer's text without the prompt.
pub(crate) fn composer_width(size: (u16, u16), lists: SideLists) -> usize {
    let (rooms, people) = sidebar_widths(size.0, lists);
    usize::from((size.0 - rooms - people).saturating_sub(PROMPT_CELLS))
}

/// The width of the composer's prompt in cells.
pub const PROMPT_CELLS: u16 = 2;

/// Returns whether the screen is wide enough for the list of rooms.
pub(crate) fn fits_room_list(size: (u16, u16)) -> bool {
    size.0 >= ROOMS_FROM_COLUMNS
}

/// Returns the widths of the room list and of the list of people, in columns, borders included.
fn sidebar_widths(columns: u16, lists: SideLists) -> (u16, u16) {
    let SideLists::Shown { title_cells } = lists else {
        return (0, 0);
    };
    let rooms = match columns {
        ..ROOMS_FROM_COLUMNS => 0,
        ROOMS_FROM_COLUMNS..100 => 15,
        100.. => title_cells
            .saturating_add(ROOM_MARGIN_CELLS)
            .clamp(20, columns / 4),
    };
    let people = match columns {
        ..PEOPLE_FROM_COLUMNS => 0,
        // Long names of rooms take their space from the people, not from the messages.
        _ if rooms > 20 && columns - rooms < PEOPLE_FROM_COLUMNS => 0,
        PEOPLE_FROM_COLUMNS..120 => 14,
        120..180 => 20,
        180.. => 28,
    };
    (rooms, people)
}

#[cfg(test)]
mod tests {
    use super::*;

    const LISTS: SideLists = SideLists::Shown { title_cells: 0 };

    #[test]
    fn a_narrow_screen_shows_only_messages_and_a_wide_one_also_side_lists() {
        let narrow = regions((40, 12), LISTS, 1, false, 0, 1);
        assert_eq!((narrow.rooms.width, narrow.people.width), (0, 0));
        assert_eq!(narrow.messages, Rect::new(0, 1, 40, 8));
        let wide = regions((120, 40), LISTS, 1, false, 0, 1);
        assert_eq!((wide.rooms.width, wide.people.width), (20, 20));
        assert_eq!(wide.messages, Rect::new(20, 1, 80, 36));
    }

    #[test]
    fn all_parts_of_the_layout_fit_the_screen_at_any_size() {
        for columns in 0..130 {
            for rows in 0..50 {
                let all = regions((columns, rows), LISTS, 100, rows % 2 == 0, 0, 1 + rows % 3);
                let screen = Rect::new(0, 0, columns, rows);
                for part in [
                    all.rooms,
                    all.topic,
                    all.messages,
                    all.people,
                    all.notice,
                    all.aside,
                    all.composer,
                    all.status,
                ] {
                    assert_eq!(part.intersection(screen).area(), part.area(), "{all:?}");
                }
                assert!(all.composer.height <= COMPOSER_ROWS_MAX);
                let reactions = reaction_picker(all.messages, 8, (columns % 20, columns % 30));
                for over in [
                    switcher((columns, rows)),
                    search((columns, rows)),
                    reactions,
                ] {
                    for part in [over.frame, over.input, over.list] {
                        let within = part.is_empty() || screen.intersection(part) == part;
                        assert!(within, "{columns}×{rows}: {over:?}");
                    }
                }
            }
        }
    }
}
