//! The status line at the bottom of the screen: the state of the connection, which is only a dot while it is good, and
//! messages to the user. The space that is left says who is on call for a mentioned group, and has more keys of the
//! selected message, or the rooms as tabs.

use std::time::Duration;

use chat_markup::signed_mentions;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::drawing::draw_lines;
use super::{rooms, selected_message};
use crate::model::selection::SelectedMessage;
use crate::model::state::flash::SIGN_CELLS;
use crate::model::state::{ConnectionState, State, flash, same_name};
use crate::reading::selection::chosen;
use crate::rows::screen::screen_regions;
use crate::text::sanitize::{sanitize_text, truncate, width};

const SEPARATOR: &str = " · ";

/// Maximum number of cells of the user's own name.
const NAME_CELLS: usize = 40;

/// The smallest width of the screen, and of the space that is left, at which the line has tabs; in cells.
const TABS_FROM_CELLS: (u16, u16) = (60, 24);

pub fn draw(state: &State, area: Rect, buffer: &mut Buffer) {
    draw_lines(lines(state, area), area, buffer);
    if let Some(area) = tabs_area(state, area) {
        for (_, line, area) in placed_tabs(state, area) {
            draw_lines([line], area, buffer);
        }
    } else if !state.monitor.open {
        let area = free_area(state, area);
        let cells = usize::from(area.width);
        let note =
            on_call_note(state).map_or(String::new(), |note| truncate(&(note + "  "), cells));
        let mut line = selected_message::more_keys(state, cells.saturating_sub(width(&note)));
        line.spans
            .insert(0, Span::styled(note, state.theme.quiet()));
        draw_lines([line], area, buffer);
    }
}

/// Says who is on call now for the groups that the selected message mentions, or else the draft.
fn on_call_note(state: &State) -> Option<String> {
    let groups = state.attention.groups.iter();
    let rotations =
        Vec::from_iter(groups.filter_map(|group| Some((&group.name, group.on_call_label()?))));
    if rotations.is_empty() {
        return None;
    }
    let text = match chosen(state) {
        Some(SelectedMessage::Post(post)) => post.message.text.clone()?,
        _ => state.composer().text(),
    };
    let mentioned = signed_mentions(&text).concat();
    let notes = rotations
        .into_iter()
        .filter(|(name, _)| mentioned.iter().any(|word| same_name(word, name)))
        .map(|(name, label)| format!("@{name}, now {label}"));
    let note = Vec::from_iter(notes).join(SEPARATOR);
    (!note.is_empty()).then(|| sanitize_text(&note, false))
}

/// Returns the part of the line that the connection, the name and the flash leave free.
fn free_area(state: &State, area: Rect) -> Rect {
    let used = match lines(state, area).as_slice() {
        [line] => u16::try_from(line.width() + 2)
            .unwrap_or(u16::MAX)
            .min(area.width),
        _ => area.width,
    };
    Rect {
        x: area.x + used,
        width: area.width - used,
        ..area
    }
}

/// Returns where the line `area` shows the rooms, if it does.
pub fn tabs_area(state: &State, area: Rect) -> Option<Rect> {
    let lacks_list = area.width >= TABS_FROM_CELLS.0 && screen_regions(state).rooms.width == 0;
    let wants_tabs = lacks_list
        && state.selection.is_none()
        && !state.monitor.open
        && on_call_note(state).is_none();
    wants_tabs
        .then(|| free_area(state, area))
        .filter(|free| free.width >= TABS_FROM_CELLS.1)
}

/// Returns the tabs with their places at the right end of `area`, where a flash does not move them.
fn placed_tabs(state: &State, area: Rect) -> Vec<(Option<usize>, Line<'static>, Rect)> {
    let mut x = area.right();
    let tabs = rooms::tabs(state, usize::from(area.width))
        .into_iter()
        .rev();
    let placed = tabs.map(|(at, line)| {
        let width = u16::try_from(line.width())
            .unwrap_or(u16::MAX)
            .min(x - area.x);
        x -= width;
        (at, line, Rect { x, width, ..area })
    });
    placed.collect()
}

/// Returns the index of the room whose tab is at this cell of the line `area`.
pub(crate) fn room_tab_at(state: &State, area: Rect, cell: Position) -> Option<usize> {
    let tabs = placed_tabs(state, tabs_area(state, area)?);
    tabs.into_iter().find(|(.., area)| area.contains(cell))?.0
}

fn lines(state: &State, area: Rect) -> Vec<Line<'static>> {
    let theme = state.theme;
    let (sign, words, style) = connection_text(state);
    let sign = Span::styled(format!(" {sign} "), style);
    let room = usize::from(area.width).saturating_sub(SIGN_CELLS);
    let word = state.flash.as_ref();
    if let Some(rows) = flash::rows(state) {
        let style = word.map_or(style, |_| theme.strong());
        let name = flash::name_before(state);
        let indented = std::iter::repeat(vec![Span::raw(" ".repeat(SIGN_CELLS + width(&name)))]);
        let room = room.saturating_sub(width(&name));
        let heads = std::iter::once(vec![sign, Span::raw(name)]).chain(indented);
        let lines = heads.zip(rows).map(|(mut spans, row)| {
            spans.push(Span::styled(fit_words(&row, room), style));
            Line::from(spans)
        });
        return lines.collect();
    }
    let name = state.me.as_ref().map(|me| {
        let away = match (state.paused_until(), me.away) {
            (Some(_), _) => " (do not disturb)",
            (None, true) => " (away)",
            (None, false) => "",
        };
        Span::styled(
            truncate(&format!("{}{away}", me.name), NAME_CELLS),
            theme.plain(),
        )
    });
    let (waiting, failed) = unsent_counts(state);
    let mut news = Vec::new();
    if waiting > 0 {
        let words = format!("{waiting} waiting");
        news.push(Span::styled(words, theme.warning()));
    }
    if failed > 0 {
        news.push(Span::styled(format!("{failed} failed"), theme.wrong()));
    }
    let lost = &state.offline.copy.lost;
    let restore = match (lost.messages.len(), lost.is_provisional) {
        (0, false) => None,
        (0, true) => Some("server runs from a backup".to_owned()),
        (count, true) => Some(format!("server runs from a backup, lacks {count}: /lost")),
        (count, false) => Some(format!("{count} lost in a restore: /lost")),
    };
    news.extend(restore.map(|text| Span::styled(text, theme.warning())));
    let word = word.map(|flash| Span::styled(sanitize_text(&flash.text, false), theme.strong()));
    let words = words.into_iter();
    let words = words.map(|words| Span::styled(sanitize_text(&words, false), style));
    let parts = fit_parts(words.collect(), name, news, word, room);
    let mut spans = vec![sign];
    for (nth, part) in parts.into_iter().enumerate() {
        if nth > 0 {
            spans.push(Span::styled(SEPARATOR, part.style));
        }
        spans.push(part);
    }
    vec![Line::from(spans)]
}

/// Selects the parts that fit on the line. `words` has alternative texts about the connection, the longest first. If
/// space is short, drops the user's name before it tries a shorter text. `word` is a temporary notice for the user, and
/// is never shortened.
fn fit_parts<'a>(
    words: Vec<Span<'a>>,
    name: Option<Span<'a>>,
    news: Vec<Span<'a>>,
    word: Option<Span<'a>>,
    room: usize,
) -> Vec<Span<'a>> {
    let fits = |parts: &[Span<'_>]| {
        let cells: usize = parts.iter().map(|part| width(&part.content)).sum();
        cells + width(SEPARATOR) * parts.len().saturating_sub(1) <= room
    };
    let shortest = words.last().cloned();
    // To make space for the notice in `word`, the text about the connection may be left out. The symbol at the
    // beginning of the line still shows the connection's state.
    let silent = (word.is_some() || words.is_empty()).then_some(None);
    let words = words.into_iter().map(Some).chain(silent);
    for words in words {
        for name in [name.as_ref(), None] {
            let parts = words.iter().chain(name).chain(&news).chain(&word);
            let parts: Vec<Span<'_>> = parts.cloned().collect();
            if fits(&parts) {
                return parts;
            }
        }
    }
    if let Some(word) = word {
        return vec![word];
    }
    let behind: usize = news
        .iter()
        .map(|part| width(&part.content) + width(SEPARATOR))
        .sum();
    let words = shortest.map(|words| {
        let cut = fit_words(&words.content, room.saturating_sub(behind));
        Span::styled(cut, words.style)
    });
    words.into_iter().chain(news).collect()
}

/// Shortens a text to at most `cells` cells, and cuts it between two words if possible.
fn fit_words(text: &str, cells: usize) -> String {
    let text = sanitize_text(text, false);
    if width(&text) <= cells {
        return text;
    }
    let cut = truncate(&text, cells);
    let kept = cut.trim_end_matches('…');
    let whole = text
        .strip_prefix(kept)
        .is_some_and(|rest| rest.starts_with(' '));
    let words = kept.rsplit_once(' ').map(|(words, _)| words);
    match words.filter(|words| !whole && !words.trim_matches([' ', '·']).is_empty()) {
        Some(words) => format!("{}…", words.trim_end_matches([' ', ',', ';', ':'])),
        None => cut,
    }
}

/// Returns a symbol for the state of the connection, and texts that describe it, from the longest to the shortest. The
/// caller shows the longest text that fits.
fn connection_text(state: &State) -> (&'static str, Vec<String>, Style) {
    let theme = state.theme;
    if let Some(banner) = state.other_server_banner() {
        return (
            "○",
            vec![banner, "not connected".to_owned()],
            theme.warning(),
        );
    }
    if let (ConnectionState::Online { .. } | ConnectionState::Connecting { .. }, Some(notice)) =
        (&state.connection.status, state.connection.server_notice)
    {
        return ("◐", notice.map(str::to_owned).to_vec(), theme.warning());
    }
    match &state.connection.status {
        ConnectionState::NeedsName => ("○", vec!["not connected".to_owned()], theme.warning()),
        ConnectionState::Connecting { address, attempt } => {
            let mut words = vec![
                format!("connecting to {address} …"),
                "connecting …".to_owned(),
            ];
            if *attempt > 1 {
                let again = format!("connecting to {address} (attempt {attempt}) …");
                words.insert(0, again);
            }
            ("◐", words, theme.warning())
        }
        ConnectionState::Online { .. } if !state.monitor.open => ("●", Vec::new(), theme.good()),
        ConnectionState::Online {
            node, round_trip, ..
        } => {
            let connected = format!("connected to {node}");
            let trip = round_trip.map(|time| format!("{connected} {}", milliseconds(time)));
            let words = trip.into_iter().chain([connected, node.clone()]);
            ("●", words.collect(), theme.good())
        }
        ConnectionState::Offline { reason, retry_at } => {
            let left = retry_at.since(state.now);
            let what = match (&state.connection.last_node, &state.me) {
                (None, None) => "no node answers",
                (Some(_), _) | (_, Some(_)) => "connection lost",
            };
            let because = format!("{what}: {reason}");
            let mut words = vec![because.clone(), what.to_owned()];
            if left > Duration::from_secs(1) {
                let seconds = left.as_micros().div_ceil(1_000_000);
                let when = format!("; next attempt in {seconds} s");
                words = vec![
                    format!("{because}{when}"),
                    because,
                    format!("{what}{when}"),
                    what.to_owned(),
                ];
            }
            // Some reasons have details after a colon. If there is little space, show the reason without them.
            if let Some((short, _)) = reason.split_once(": ") {
                // The texts in the first half of `words` include the full reason, and those in the second half omit it.
                // So the text with the shortened reason belongs in the middle.
                let middle = words.len() / 2;
                words.insert(middle, format!("{what}: {short}; /whoami says more"));
            }
            ("○", words, theme.plain())
        }
        ConnectionState::Closed { reason } => {
            let words = vec![format!("closed: {reason}"), "closed".to_owned()];
            ("✗", words, theme.wrong())
        }
    }
}

/// Counts the user's unsent messages, edits and other writes in all rooms. Returns how many await an acknowledgement,
/// and how many a node has refused.
fn unsent_counts(state: &State) -> (usize, usize) {
    let failed = state
        .outbox
        .entries
        .iter()
        .filter(|own| own.failed.is_some());
    let failed = failed.count();
    (state.outbox.entries.len() - failed, failed)
}

fn milliseconds(time: Duration) -> String {
    let us = time.as_micros();
    if us < 10_000 {
        format!("{:.1} ms", us as f64 / 1000.0)
    } else {
        format!("{} ms", us / 1000)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(
        words: &[&'static str],
        news: &[&'static str],
        word: &'static str,
        room: usize,
    ) -> String {
        let spans = |texts: &[&'static str]| texts.iter().map(|text| Span::raw(*text)).collect();
        let word = (!word.is_empty()).then(|| Span::raw(word));
        let parts = fit_parts(
            spans(words),
            Some(Span::raw("alice")),
            spans(news),
            word,
            room,
        );
        let parts: Vec<&str> = parts.iter().map(|part| part.content.as_ref()).collect();
        parts.join(SEPARATOR)
    }

    const LOST: [&str; 4] = [
        "connection lost: connection refused; next attempt in 3 s",
        "connection lost: connection refused",
        "connection lost; next attempt in 3 s",
        "connection lost",
    ];

    #[test]
    fn a_narrow_status_line_drops_whole_parts_but_keeps_the_unsent_count() {
        for (cells, shown) in [
            (
                80,
                "connection lost: connection refused; next attempt in 3 s · alice · 1 waiting",
            ),
            (
                70,
                "connection lost: connection refused; next attempt in 3 s · 1 waiting",
            ),
            (
                60,
                "connection lost: connection refused · alice · 1 waiting",
            ),
            (50, "connection lost: connection refused · 1 waiting"),
            (45, "connection lost · alice · 1 waiting"),
            (30, "connection lost · 1 waiting"),
            (25, "connection… · 1 waiting"),
        ] {
            assert_eq!(line(&LOST, &["1 waiting"], "", cells), shown, "{cells}");
        }
    }

    #[test]
    fn a_notice_in_the_status_line_displaces_other_parts_if_necessary() {
        for (cells, shown) in [
            (
                77,
                "connection lost: connection refused · alice · 1 waiting · left #ops",
            ),
            (
                60,
                "connection lost: connection refused · 1 waiting · left #ops",
            ),
            (45, "connection lost · 1 waiting · left #ops"),
            (30, "alice · 1 waiting · left #ops"),
            (25, "1 waiting · left #ops"),
            (10, "left #ops"),
        ] {
            let news = &["1 waiting"];
            assert_eq!(line(&LOST, news, "left #ops", cells), shown, "{cells}");
        }
    }

    #[test]
    fn a_notice_that_is_too_long_is_cut_between_words() {
        assert_eq!(fit_words("moved from n1 to n2", 40), "moved from n1 to n2");
        assert_eq!(fit_words("moved from n1 to n2", 14), "moved from n1…");
        assert_eq!(fit_words("incomprehensible", 6), "incom…");
        assert_eq!(fit_words(" · incomprehensible", 8), " · inco…");
    }
}
