//! The rows that quote another message: above a reply, below a link, and as the pointer to a thread.

use chat_protocol::server::Message;
use chat_protocol::{MessageId, Ts};
use ratatui::text::{Line, Span};

use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::model::timeline::folded::ThreadPointer;
use crate::text::sanitize::{truncate, width};
use crate::text::wrap::wrap;
use crate::text::{file_lines, message_links};

/// The text of a linked message is cut to about this many rows.
const LINKED_ROWS: usize = 3;

pub(super) fn answered(
    state: &State,
    room: &TuiRoom,
    id: &MessageId,
    cells: usize,
) -> Line<'static> {
    let quote = truncate(&format!("↱ {}", describe(state, room, id)), cells);
    Line::from(Span::styled(quote, state.theme.quiet()))
}

/// Quotes the message to which `text` links, if the user may read it.
pub(super) fn linked(
    state: &State,
    room: &TuiRoom,
    text: &str,
    cells: usize,
) -> Vec<Line<'static>> {
    let linked = message_links::first_in(text).and_then(|id| state.quoted_message(room, &id));
    let Some(message) = linked.filter(|message| !message.deleted) else {
        return Vec::new();
    };
    let theme = state.theme;
    let cells = cells.saturating_sub(2).max(2);
    let mark = state.directory.mark_of(&message.uid);
    let when = state.format_time(message.ts, "%-d %b %H:%M");
    let source = format!(
        "{}{mark} in {} · {when}",
        message.from,
        state.title_of(&message.room)
    );
    let mut rows = vec![Line::from(Span::styled(
        truncate(&source, cells),
        theme.quiet(),
    ))];
    rows.extend(wrap(
        &[(
            &truncate(&excerpt(state, message), cells * LINKED_ROWS),
            theme.plain(),
        )],
        cells,
    ));
    for row in &mut rows {
        row.spans.insert(0, Span::styled("▎ ", theme.quiet()));
    }
    rows
}

/// Returns a row such as `↳ 3 new replies to ann: Who has the key?`, and below it the replies that mention the user.
/// `last` is the time of the last reply, and `above` the message above the row.
pub(super) fn pointer(
    state: &State,
    room: &TuiRoom,
    pointer: &ThreadPointer,
    last: Ts,
    above: Option<&MessageId>,
    cells: usize,
) -> Vec<Line<'static>> {
    let theme = state.theme;
    let threads = &room.details.threads;
    let is_new = pointer.new_replies > 0
        || (pointer.first_new.is_some() && threads.seen.get(&pointer.root) < Some(&last));
    let all = threads
        .summaries
        .get(&pointer.root)
        .map_or(1, |summary| summary.replies);
    let (count, new) = if pointer.new_replies > 0 {
        (pointer.new_replies, "new ")
    } else {
        (all, "")
    };
    let (mention, style) = match (is_new, !pointer.mentions.is_empty()) {
        (true, true) => (" (mentions you)", theme.accent()),
        (true, false) => ("", theme.strong()),
        (false, _) => ("", theme.quiet()),
    };
    let noun = if count == 1 { "reply" } else { "replies" };
    let head = truncate(&format!("↳ {count} {new}{noun}{mention}"), cells);
    let thread = if above == Some(&pointer.root) {
        " in the thread above".to_owned()
    } else {
        format!(" to {}", describe(state, room, &pointer.root))
    };
    let thread = truncate(&thread, cells.saturating_sub(width(&head)));
    let mut rows = vec![Line::from(vec![
        Span::styled(head, style),
        Span::styled(thread, theme.quiet()),
    ])];
    for id in pointer.mentions.iter().filter(|_| is_new) {
        for mut row in wrap(
            &[(&describe(state, room, id), theme.plain())],
            cells.saturating_sub(2).max(2),
        ) {
            row.spans.insert(0, Span::styled("▎ ", theme.accent()));
            rows.push(row);
        }
    }
    rows
}

fn describe(state: &State, room: &TuiRoom, id: &MessageId) -> String {
    match state.quoted_message(room, id) {
        Some(message) => format!("{}: {}", message.from, excerpt(state, message)),
        None => "an earlier message".to_owned(),
    }
}

/// Returns the text of a message as one line without markup.
fn excerpt(state: &State, message: &Message) -> String {
    let Some(text) = file_lines::with_names(message) else {
        return "deleted".to_owned();
    };
    let plain = state
        .display
        .markup_cache
        .plain_text(after_leading_quote(&text));
    Vec::from_iter(plain.split_whitespace()).join(" ")
}

/// Returns the text without its leading block quote, because the quoted words are not the author's. If there is nothing
/// but a quote, returns the whole text.
fn after_leading_quote(text: &str) -> &str {
    let mut rest = text;
    while rest.trim_start().starts_with('>') {
        rest = rest.split_once('\n').map_or("", |(_, rest)| rest);
    }
    if rest.trim().is_empty() { text } else { rest }
}
