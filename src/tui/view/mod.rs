//! Draws the state. Nothing here changes the state, and every text from other users or from a node passes through
//! [`sanitize`](super::text::sanitize).

mod composer;
pub mod help;
mod link;
mod lost_room;
mod messages;
pub mod monitor;
mod name_prompt;
mod people;
mod picker;
mod reactions;
mod rooms;
mod search;
mod selected_message;
mod status;
mod switcher;

use ratatui::Frame;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::Line;
use ratatui::widgets::{Block, Clear, Widget};
use unicode_segmentation::UnicodeSegmentation;

use super::input::keys::Action;
use super::model::state::{Overlay, State};
use super::reading::navigation;
use super::text::sanitize::terminal_cells;

pub use rooms::{first_in_sight as first_room_in_sight, unread_label};

pub use crate::deprecated_aliases::tui::view::*;

/// The cells that a panel's border adds to the width and to the height: one on each side.
const BORDER: u16 = 2;

pub fn draw(state: &State, frame: &mut Frame<'_>) {
    if state.monitor.open {
        monitor::draw(state, frame.area(), frame.buffer_mut());
        draw_overlay(state, None, frame);
        state.theme.fill(frame.buffer_mut());
        return;
    }
    let parts = navigation::screen_regions(state);
    rooms::draw(state, parts.rooms, frame.buffer_mut());
    people::draw(state, parts.people, frame.buffer_mut());
    messages::draw_topic(state, parts.topic, frame.buffer_mut());
    messages::draw(state, parts.messages, frame.buffer_mut());
    messages::draw_notice(state, parts.notice, frame.buffer_mut());
    composer::draw_context(state, parts.aside, frame.buffer_mut());
    let cursor = composer::draw(state, parts.composer, frame.buffer_mut());
    status::draw(state, parts.status, frame.buffer_mut());
    draw_overlay(state, cursor, frame);
    state.theme.fill(frame.buffer_mut());
}

/// Draws the open dialog, if there is one, over the rest of the screen. Also sets the cursor.
fn draw_overlay(state: &State, cursor: Option<Position>, frame: &mut Frame<'_>) {
    let cursor = match &state.overlay {
        Overlay::None => cursor,
        Overlay::Help { row } => {
            help::draw(state, *row, frame.area(), frame.buffer_mut());
            None
        }
        Overlay::LostRoom { text, .. } => {
            lost_room::draw(state, text, frame.area(), frame.buffer_mut());
            None
        }
        Overlay::Link(new) => {
            link::draw(state, new, frame.area(), frame.buffer_mut());
            None
        }
        Overlay::Name {
            input,
            is_suggestion,
            why,
        } => {
            let (area, buffer) = (frame.area(), frame.buffer_mut());
            name_prompt::draw(state, input, *is_suggestion, why, area, buffer)
        }
        Overlay::Password(prompt) => {
            name_prompt::draw_password(state, prompt, frame.area(), frame.buffer_mut())
        }
        Overlay::Switcher(switcher) => switcher::draw(state, switcher, frame.buffer_mut()),
        Overlay::Search => search::draw(state, frame.buffer_mut()),
        Overlay::Reactions(over) => reactions::draw(state, over, frame.buffer_mut()),
    };
    if let Some(cursor) = cursor {
        frame.set_cursor_position(cursor);
    }
}

/// Clears `area`, draws a border with a title around it, and returns the area inside the border.
fn draw_panel(title: &str, border: Style, area: Rect, buffer: &mut Buffer) -> Rect {
    let block = Block::bordered().border_style(border).title(title);
    let inner = block.inner(area);
    Clear.render(area, buffer);
    block.render(area, buffer);
    inner
}

/// Returns a part of a panel's title such as ` · Esc closes`, or nothing if the action has no key.
fn key_hint(state: &State, action: Action, does: &str) -> String {
    let label = state.keys.first(action);
    label.map_or(String::new(), |label| format!(" · {label} {does}"))
}

/// Draws lines one below the other, as far as they fit.
fn draw_lines(lines: impl IntoIterator<Item = Line<'static>>, area: Rect, buffer: &mut Buffer) {
    for (row, line) in area.rows().zip(lines) {
        draw_line(&line, row, buffer);
    }
}

/// Draws a line as far as it fits. Use this instead of ratatui's method, which puts a letter with a spacing vowel sign,
/// such as Hindi `का`, into one cell although the pair takes two. The vowel sign can then stay on the screen after a
/// redraw.
fn draw_line(line: &Line<'_>, row: Rect, buffer: &mut Buffer) {
    let row = row.intersection(buffer.area);
    if row.is_empty() {
        return;
    }
    buffer.set_style(row, line.style);
    let mut x = row.x;
    for span in &line.spans {
        let graphemes = span.content.graphemes(true);
        for (piece, cells) in graphemes.flat_map(terminal_cells) {
            let end = x.saturating_add(u16::try_from(cells).unwrap_or(u16::MAX));
            if end > row.right() {
                return;
            }
            if end == x {
                continue;
            }
            let style = line.style.patch(span.style);
            buffer[(x, row.y)].set_symbol(piece).set_style(style);
            for hidden in x + 1..end {
                buffer[(hidden, row.y)].reset();
            }
            x = end;
        }
    }
}
