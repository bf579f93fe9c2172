//! Draws the line of an urgent message, the count of unread threads, and the list of threads.

use chat_protocol::requests::ThreadState;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Clear, Widget};

use super::drawing::{draw_lines, draw_panel, key_hint};
use crate::input::keys::{Action, ListAction};
use crate::layout;
use crate::model::panel::ThreadList;
use crate::model::state::State;
use crate::model::unsent;
use crate::text::sanitize::{pad, truncate, width};
use crate::urgent::alerts;

/// A page's name gets this many cells before its sender and room get any. That fits the names of common alerts.
const NAME_CELLS_MIN: usize = 56;

/// With fewer cells, the sender would be unreadable, and so is left out.
const ORIGIN_CELLS_MIN: usize = 10;

/// Draws the oldest urgent message that waits for the user.
pub fn draw_urgent(state: &State, area: Rect, buffer: &mut Buffer) {
    let mut waiting = state.awaiting_me();
    let Some(urgent) = waiting.next() else { return };
    let key = key_of(state, Action::AcknowledgeShown).unwrap_or_else(|| "/ack".to_owned());
    let hint = match waiting.count() {
        0 => format!(" {key} acknowledges "),
        more => format!(" {key} · {more} more: /pages "),
    };
    let cells = usize::from(area.width).saturating_sub(width(&hint));
    let name = format!(" URGENT {}", urgent.name());
    let origin = format!(" — {}", alerts::origin(state, urgent));
    let name_cells = cells.saturating_sub(width(&origin)).max(NAME_CELLS_MIN);
    let short_name = truncate(&name, name_cells);
    let text = if width(&short_name) + ORIGIN_CELLS_MIN.min(width(&origin)) <= cells {
        pad(&(short_name + &origin), cells)
    } else {
        pad(&name, cells)
    };
    let style = state.theme.wrong().add_modifier(Modifier::REVERSED);
    draw_lines(
        [Line::from(Span::styled(text + &hint, style))],
        area,
        buffer,
    );
}

/// Returns the number of unread replies in followed threads, for the right end of the heading.
pub fn thread_count(state: &State) -> String {
    let key = key_of(state, Action::Threads).unwrap_or_else(|| "/threads".to_owned());
    match state.unread_replies() {
        0 => String::new(),
        count => format!(" !{count} in threads ({key}) "),
    }
}

/// Returns the place of [`thread_count`] in the heading.
pub(crate) fn thread_count_area(state: &State, heading: Rect) -> Rect {
    let cells = u16::try_from(width(&thread_count(state)))
        .unwrap_or(0)
        .min(heading.width);
    Rect {
        x: heading.right() - cells,
        width: cells,
        ..heading
    }
}

pub fn draw_threads(state: &State, threads: &ThreadList, buffer: &mut Buffer) {
    let theme = state.theme;
    let parts = layout::search(state.window.size);
    Clear.render(
        Rect {
            x: 0,
            width: state.window.size.0,
            ..parts.frame
        },
        buffer,
    );
    let opens = key_hint(state, Action::Choice(ListAction::Take), "opens");
    let is_followed = threads.list.chosen().is_none_or(|thread| thread.following);
    let does = if is_followed { "unfollows" } else { "follows" };
    let follows =
        key_of(state, Action::Follow).map_or(String::new(), |key| format!(" · {key} {does}"));
    let closes = key_hint(state, Action::Choice(ListAction::Leave), "closes");
    draw_panel(
        &format!(" threads{opens}{follows}{closes} "),
        theme.quiet(),
        parts.frame,
        buffer,
    );
    let cells = usize::from(parts.list.width);
    let style = if threads.failure.is_some() {
        theme.warning()
    } else {
        theme.quiet()
    };
    let summary = truncate(&format!("  {}", summary(threads)), cells);
    draw_lines(
        [Line::from(Span::styled(summary, style))],
        parts.input,
        buffer,
    );
    let count = layout::visible_results(state.window.size);
    let all = threads.list.found.iter().enumerate();
    let in_sight = all.skip(threads.list.visible_start(count)).take(count);
    let rows = in_sight.flat_map(|(at, thread)| {
        let mut rows = thread_rows(state, thread, at == threads.list.at, cells);
        rows.resize(layout::result_rows(state.window.size), Line::default());
        rows
    });
    draw_lines(rows, parts.list, buffer);
}

fn summary(threads: &ThreadList) -> String {
    let followed = threads.list.found.iter().filter(|thread| thread.following);
    let unread = followed.clone().filter(|thread| thread.unread > 0).count();
    let more = if threads.next.is_some() {
        " and more"
    } else {
        ""
    };
    match (&threads.failure, threads.list.found.len()) {
        (Some(why), _) => why.clone(),
        (None, 0) if threads.is_loading => "loading …".to_owned(),
        (None, 0) => "none yet: you follow a thread once you write in it, or /follow it".to_owned(),
        (None, _) => format!(
            "{}{more} followed, {unread} with unread replies",
            followed.count()
        ),
    }
}

fn thread_rows(
    state: &State,
    thread: &ThreadState,
    is_chosen: bool,
    cells: usize,
) -> Vec<Line<'static>> {
    let theme = state.theme;
    let sign = if is_chosen { "▸ " } else { "  " };
    let new = match (thread.following, thread.unread) {
        (false, _) => " not followed ·".to_owned(),
        (true, 0) => String::new(),
        (true, unread) => format!(" {unread} new ·"),
    };
    let new = unsent::pending_labels(state, &thread.id).concat() + &new;
    let replies = if thread.replies == 1 {
        "reply"
    } else {
        "replies"
    };
    let when = format!(
        " {} {replies} · {} ",
        thread.replies,
        state.format_time(thread.last, "%-d %b %H:%M")
    );
    let who = format!("{sign}{} in {}", thread.from, state.title_of(&thread.room));
    let heading = Line::from(vec![
        Span::styled(
            pad(&who, cells.saturating_sub(width(&when) + width(&new))),
            theme.strong(),
        ),
        Span::styled(new, theme.accent()),
        Span::styled(when, theme.quiet()),
    ]);
    let text = if thread.text.is_empty() {
        "message deleted"
    } else {
        unsent::pending_text(state, &thread.id).unwrap_or(&thread.text)
    };
    let newest = thread
        .newest_reply
        .as_ref()
        .filter(|reply| !state.filters.ignored.hides(&reply.id.uid(), &reply.from));
    let newest = newest.map_or(String::new(), |reply| {
        format!("  ↳ {}: {}", reply.from, reply.text)
    });
    vec![
        if is_chosen {
            heading.style(theme.chosen())
        } else {
            heading
        },
        Line::from(truncate(&format!("  {text}"), cells)),
        Line::from(Span::styled(truncate(&newest, cells), theme.quiet())),
    ]
}

fn key_of(state: &State, action: Action) -> Option<String> {
    state.keys.first(action)
}
