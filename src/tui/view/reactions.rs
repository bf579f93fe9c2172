//! The reaction picker: a list of emoji, and an input line for an emoji's name.

use ratatui::buffer::Buffer;
use ratatui::layout::Position;
use ratatui::text::{Line, Span};

use super::drawing::draw_panel;
use super::picker;
use crate::dialogs::reaction_picker::parts;
use crate::model::reaction_picker::{ReactionOption, ReactionPicker};
use crate::model::state::State;
use crate::text::sanitize::{pad, sanitize_text, truncate, width};

/// The width of the column of emoji, in cells.
const EMOJI_CELLS: usize = 3;

/// Draws the picker; returns the cursor's position on the screen.
pub fn draw(state: &State, over: &ReactionPicker, buffer: &mut Buffer) -> Option<Position> {
    let theme = state.theme;
    let parts = parts(state);
    draw_panel(" react with ", theme.quiet(), parts.frame, buffer);
    let cells = usize::from(parts.list.width);
    let hint = if over.are_numbered() {
        "a number, or a :name:"
    } else {
        ""
    };
    let row = |at, offer| row(state, over, at, offer, cells);
    picker::draw(state, &over.list, hint, &parts, row, buffer)
}

fn row(
    state: &State,
    over: &ReactionPicker,
    at: usize,
    offer: &ReactionOption,
    cells: usize,
) -> Line<'static> {
    let theme = state.theme;
    let number = match at {
        0..9 if over.are_numbered() => format!("{} ", at + 1),
        _ => "  ".to_owned(),
    };
    let emoji = pad(&offer.emoji, EMOJI_CELLS);
    let count = match (offer.count, offer.mine) {
        _ if offer.effect.is_some() => String::new(),
        (0, _) => String::new(),
        (count, false) => format!(" {count}"),
        (_, true) => " removes yours".to_owned(),
    };
    let name = if let Some(effect) = offer.effect {
        effect.to_owned()
    } else if offer.name.is_empty() {
        String::new()
    } else {
        format!(":{}:", sanitize_text(&offer.name, false))
    };
    let used = width(&number) + width(&emoji) + width(&count);
    let style = if at == over.list.at {
        theme.chosen()
    } else {
        theme.plain()
    };
    Line::from(vec![
        Span::styled(number, theme.quiet()),
        Span::styled(emoji, style),
        Span::styled(pad(&name, cells.saturating_sub(used)), style),
        Span::styled(truncate(&count, cells), style.patch(theme.strong())),
    ])
}
