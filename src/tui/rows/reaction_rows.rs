//! The rows below a message that list its reactions.

use chat_protocol::requests::URGENT_SIGN;
use chat_protocol::server::Message;
use ratatui::text::Line;
use unicode_segmentation::UnicodeSegmentation;

use crate::model::question::offered_answer;
use crate::model::state::State;
use crate::text::sanitize::width;
use crate::text::wrap::wrap;

/// Maximum number of names to show with a reaction.
const NAMES_MAX: usize = 3;

pub(super) fn rows(state: &State, message: &Message, cells: usize) -> Vec<Line<'static>> {
    if message.reactions.is_empty() {
        return Vec::new();
    }
    // The row below says more than the sign, which is for clients such as IRC.
    let is_urgent = state.urgent_message(&message.id).is_some();
    let reactions = message
        .reactions
        .iter()
        .filter(|(emoji, _)| !is_urgent || *emoji != URGENT_SIGN);
    let each = reactions.filter_map(|(emoji, names)| {
        let answer = offered_answer(message, emoji);
        let names = names.iter().map(String::as_str);
        let names: Vec<&str> = names
            .filter(|name| !state.filters.ignored.contains(name))
            .filter(|name| answer.is_none() || *name != message.from)
            .collect();
        let mut shown = emoji.clone();
        if let Some(meaning) = answer {
            shown.push_str(&format!(" ({meaning})"));
        }
        if !names.is_empty() {
            shown.push_str(&format!(
                " {}",
                names[..names.len().min(NAMES_MAX)].join(", ")
            ));
        }
        if names.len() > NAMES_MAX {
            shown.push_str(&format!(" +{}", names.len() - NAMES_MAX));
        }
        (answer.is_some() || !names.is_empty()).then_some(shown)
    });
    let all = each.collect::<Vec<_>>().join("  ");
    if all.is_empty() {
        return Vec::new();
    }
    wrap(&[(&all, state.theme.quiet())], cells)
}

/// Returns the message's reaction whose emoji covers a cell of one of these rows.
pub(super) fn emoji_at(message: &Message, row: &str, cell: usize) -> Option<String> {
    let emoji = from_cell(row, cell).graphemes(true).next()?;
    message
        .reactions
        .contains_key(emoji)
        .then(|| emoji.to_owned())
}

/// Returns the rest of a row, beginning with the character that covers a cell.
pub(super) fn from_cell(row: &str, cell: usize) -> &str {
    let mut end = 0;
    let mut characters = row.grapheme_indices(true);
    let first = characters.find(|(_, character)| {
        end += width(character);
        end > cell
    });
    first.map_or("", |(at, _)| &row[at..])
}
