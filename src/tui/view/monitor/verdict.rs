//! The top of the pane: whether the chat is well, and if not, what to do.

use std::time::Duration;

use chat_protocol::health::{Alarm, AlarmLevel, Presence};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::model::monitor::cluster::NodeState;
use crate::model::monitor::format;
use crate::model::state::State;
use crate::text::sanitize::{sanitize_text, truncate, width};
use crate::text::theme::Theme;
use crate::text::wrap::wrap;
use crate::view::drawing::draw_lines;

/// If no update comes for this long, the pane marks its data as stale.
const STALE_AFTER: Duration = Duration::from_millis(3500);

/// Draws the answer in a few words, and how many nodes and bridges are up.
pub fn draw_header(state: &State, alarms: &[Alarm], area: Rect, buffer: &mut Buffer) {
    let theme = state.theme;
    let cluster = state.monitor.cluster();
    let mut spans = Vec::new();
    if let Some(at) = cluster.at {
        let is_paused = state.monitor.is_paused();
        let age = state.now.checked_since(at);
        let is_old = !is_paused && age.is_none_or(|age| age > STALE_AFTER);
        spans.push(badge(theme, alarms, is_old));
        if is_paused || is_old {
            let word = if is_old { "OLD" } else { "PAUSED" };
            let clock = format::clock(at, &state.zone);
            spans.push(Span::styled(format!(" {word} {clock}"), theme.warning()));
        }
        let nodes = |state| {
            cluster
                .nodes
                .values()
                .filter(|node| node.state == state)
                .count()
        };
        let up = nodes(NodeState::Up);
        spans.extend(tally(theme, " nodes:", up, nodes(NodeState::Down)));
        let health = cluster.health();
        let bridges = |state| {
            health
                .bridges
                .iter()
                .filter(|bridge| bridge.state == state)
                .count()
        };
        if !health.bridges.is_empty() {
            spans.extend(tally(
                theme,
                " · bridges:",
                bridges(Presence::Up),
                bridges(Presence::Down),
            ));
        }
        let totals = cluster.totals.back().copied().unwrap_or_default();
        let load = [
            format::count_of(totals.sessions.into(), "session"),
            format!("{} msg/s", format::rate(totals.messages_per_s)),
        ];
        for words in load.iter().filter(|_| up > 0) {
            spans.push(Span::styled(format!(" · {words}"), theme.plain()));
        }
    } else {
        spans.push(Span::styled(" monitor ", theme.chosen()));
    }
    let (unread, _) = state.total_unread();
    if unread > 0 {
        spans.push(Span::styled(
            format!(" · {unread} unread in the chat"),
            theme.strong(),
        ));
    }
    draw_lines([fit_parts(spans, area.width)], area, buffer);
}

fn badge(theme: Theme, alarms: &[Alarm], is_old: bool) -> Span<'static> {
    let count = |level| alarms.iter().filter(|alarm| alarm.level == level).count() as u64;
    let (words, style) = match (count(AlarmLevel::Alarm), count(AlarmLevel::Warning)) {
        (0, _) if is_old => ("no answer".to_owned(), theme.warning()),
        (0, 0) => ("all is well".to_owned(), theme.good()),
        (0, warnings) => (format::count_of(warnings, "warning"), theme.warning()),
        (alarms, _) => (format::count_of(alarms, "alarm"), theme.wrong()),
    };
    let style = style.add_modifier(Modifier::REVERSED | Modifier::BOLD);
    Span::styled(format!(" {} ", words.to_uppercase()), style)
}

fn tally(theme: Theme, title: &'static str, up: usize, down: usize) -> Vec<Span<'static>> {
    let style = if up > 0 { theme.good() } else { theme.wrong() };
    let mut spans = vec![
        Span::styled(title, theme.plain()),
        Span::styled(format!(" {up} up"), style),
    ];
    spans.extend((down > 0).then(|| Span::styled(format!(" {down} DOWN"), theme.wrong())));
    spans
}

/// Joins as many leading `spans` as fit into the width `cells`. The first one always stays; if it is too long, the
/// screen cuts it off.
fn fit_parts(spans: Vec<Span<'static>>, cells: u16) -> Line<'static> {
    let mut left = usize::from(cells);
    let mut kept = Vec::new();
    for span in spans {
        let takes = width(&span.content);
        if takes > left && !kept.is_empty() {
            break;
        }
        left = left.saturating_sub(takes);
        kept.push(span);
    }
    Line::from(kept)
}

/// Returns at most `rows` lines. The worst alarms get their whole text and their advice, as far as each of the others
/// still has a line.
pub fn alarm_lines(theme: Theme, alarms: &[Alarm], cells: u16, rows: u16) -> Vec<Line<'static>> {
    let cells = usize::from(cells);
    let rows = usize::from(rows);
    let mut lines = Vec::new();
    for (at, alarm) in alarms.iter().enumerate() {
        let left = rows - lines.len();
        let hidden = alarms.len() - at - 1;
        // The worst one says what to do, even if others then have no line.
        let room = left
            .saturating_sub(hidden)
            .max(if at == 0 { 2 } else { 1 })
            .min(left);
        if room == 0 {
            break;
        }
        let more = if room == left && hidden > 0 {
            format!(" (+{hidden} more)")
        } else {
            String::new()
        };
        lines.extend(explain(theme, alarm, &more, cells, room));
    }
    lines
}

/// Returns `rows` lines at most, of which the first ends with `more`.
fn explain(
    theme: Theme,
    alarm: &Alarm,
    more: &str,
    cells: usize,
    rows: usize,
) -> Vec<Line<'static>> {
    let style: Style = match alarm.level {
        AlarmLevel::Alarm => theme.wrong(),
        AlarmLevel::Warning => theme.warning(),
        AlarmLevel::Advice => theme.plain(),
    };
    let words = format!("{} {}", alarm.level.name().to_uppercase(), alarm.line());
    let indent = |by: &'static str, mut line: Line<'static>| {
        line.spans.insert(0, Span::raw(by));
        line
    };
    let wrapped = |text: &str, style, by: &'static str| -> Vec<Line<'static>> {
        let lines = wrap(
            &[(&sanitize_text(text, false), style)],
            cells.saturating_sub(by.len()).max(1),
        );
        lines.into_iter().map(|line| indent(by, line)).collect()
    };
    let fixes = alarm
        .fix
        .lines()
        .map(|fix| format!("→ {}", fix.replace("     #", "  #")));
    let fixes: Vec<String> = fixes.collect();
    let mut whole = wrapped(&words, style, " ");
    whole.extend(
        fixes
            .iter()
            .flat_map(|fix| wrapped(fix, theme.plain(), "   ")),
    );
    if whole.len() <= rows && more.is_empty() {
        return whole;
    }
    let first = truncate(&format!(" {words}"), cells.saturating_sub(width(more)));
    let first = Line::from(vec![
        Span::styled(first, style),
        Span::styled(more.to_owned(), theme.quiet()),
    ]);
    let cut = fixes
        .iter()
        .map(|fix| Line::styled(truncate(&format!("   {fix}"), cells), theme.plain()));
    std::iter::once(first).chain(cut).take(rows).collect()
}
