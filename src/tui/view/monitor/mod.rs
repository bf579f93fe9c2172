//! Draws the monitoring pane. From the top: the [`verdict`] with what to do, the machines, the [`graphs`], and the other
//! lists. A smaller screen loses them from the bottom.

pub mod detail;
mod graphs;
mod tables;
mod verdict;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, BorderType, Clear, Widget};

use self::graphs::GRAPH_ROWS_MIN;
use super::drawing::draw_lines;
use crate::input::keys::{Action, MonitorAction};
use crate::layout::split_rows;
use crate::model::monitor::alarms::with_advice;
use crate::model::monitor::{List, NOT_ADMIN_TEXT, may_watch};
use crate::model::state::{ConnectionState, State, flash};
use crate::text::sanitize::{truncate, width};
use crate::text::theme::Theme;
use crate::text::wrap::wrap;

/// From this height of the body on, the lists have frames.
const FRAMES_FROM_ROWS: u16 = 10;

/// From this width on, events, rooms and links stand side by side.
const ALL_LISTS_FROM_CELLS: u16 = 150;

/// The regions of the screen. A region without space is empty.
struct PaneLayout {
    header: Rect,
    alarms: Rect,
    alarm_lines: Vec<Line<'static>>,
    body: Rect,
    hints: Rect,
    status: Rect,
}

pub fn draw(state: &State, screen: Rect, buffer: &mut Buffer) {
    Clear.render(screen, buffer);
    let parts = pane_layout(state, screen);
    verdict::draw_header(
        state,
        &with_advice(state.monitor.cluster()),
        parts.header,
        buffer,
    );
    super::status::draw(state, parts.status, buffer);
    if let Some(words) = missing_reason(state) {
        let room = Rect {
            height: screen.height.saturating_sub(1 + parts.status.height),
            y: parts.header.bottom(),
            ..screen
        };
        let text = wrap(&[(&words, state.theme.accent())], usize::from(room.width));
        return draw_lines(text, room, buffer);
    }
    draw_lines(parts.alarm_lines, parts.alarms, buffer);
    match &state.monitor.detail {
        Some(about) => detail::draw(state, about, parts.body, buffer),
        None => body(state, parts.body, buffer),
    }
    hints(state, parts.hints, buffer);
}

fn pane_layout(state: &State, screen: Rect) -> PaneLayout {
    let monitor = &state.monitor;
    let status = flash::height(state);
    let has_filter = monitor.is_typing_filter || !monitor.filter.is_empty();
    let hints = u16::from(screen.height >= 12 || has_filter);
    let rows = screen.height.saturating_sub(1 + hints + status);
    let alarms_max = (rows * 2 / 5).max(rows.min(1));
    let alarms = with_advice(monitor.cluster());
    let alarm_lines = verdict::alarm_lines(state.theme, &alarms, screen.width, alarms_max);
    let alarms = alarm_lines.len() as u16;
    let heights = [1, alarms, rows - alarms, hints, status];
    let [header, alarms, body, hints, status] = split_rows(screen, heights);
    PaneLayout {
        header,
        alarms,
        alarm_lines,
        body,
        hints,
        status,
    }
}

/// Returns in one line why there are no statistics.
fn missing_reason(state: &State) -> Option<String> {
    if state.monitor.cluster().at.is_some() {
        // Keep showing the last statistics, even if they came before a reconnect. The pane marks them as stale.
        return None;
    }
    if state.is_online() && state.me.is_some() && !may_watch(state) {
        let node = match &state.connection.status {
            ConnectionState::Online { node, .. } => node.as_str(),
            ConnectionState::NeedsName
            | ConnectionState::Connecting { .. }
            | ConnectionState::Offline { .. }
            | ConnectionState::Closed { .. } => "",
        };
        let back = hint(state, Action::Monitor, "shows the chat.");
        let back = back.unwrap_or_default();
        return Some(format!(" {node}: {NOT_ADMIN_TEXT}. {back}"));
    }
    Some(" waiting for the nodes' statistics …".to_owned())
}

/// Draws the machines, and below them as much as fits.
fn body(state: &State, area: Rect, buffer: &mut Buffer) {
    let chosen = state.monitor.list;
    let is_framed = area.height >= FRAMES_FROM_ROWS;
    if !is_framed && chosen != List::Nodes {
        return tables::draw(state, chosen, false, area, buffer);
    }
    let machines = u16::try_from(state.monitor.names(List::Nodes).len()).unwrap_or(u16::MAX);
    let (wanted, most) = if is_framed {
        (
            machines.max(1).saturating_add(3),
            (area.height * 3 / 5).min(area.height - 4),
        )
    } else {
        (machines.saturating_add(1), area.height)
    };
    let left = area.height - wanted.min(most);
    let lists = match left {
        _ if left >= 2 * GRAPH_ROWS_MIN => (left / 3).max(GRAPH_ROWS_MIN),
        _ if chosen != List::Nodes => left,
        _ => 0,
    };
    let [top, middle, bottom] = split_rows(area, [wanted.min(most), left - lists, lists]);
    tables::draw(state, List::Nodes, is_framed, top, buffer);
    graphs::draw(state, middle, buffer);
    if area.width >= ALL_LISTS_FROM_CELLS {
        let areas: [Rect; 3] = Layout::horizontal([Constraint::Fill(1); 3]).areas(bottom);
        for (list, area) in [List::Rooms, List::Links, List::Events]
            .into_iter()
            .zip(areas)
        {
            tables::draw(state, list, true, area, buffer);
        }
    } else {
        let list = if chosen == List::Nodes {
            List::Events
        } else {
            chosen
        };
        tables::draw(state, list, true, bottom, buffer);
    }
}

fn frame(theme: Theme, title: Line<'static>) -> Block<'static> {
    let block = Block::bordered().border_type(BorderType::Rounded);
    block.border_style(theme.quiet()).title(title)
}

/// Returns the first key of an action, followed by what the action does. Returns `None` if the action has no key.
fn hint(state: &State, action: Action, does: &str) -> Option<String> {
    let key = state.keys.first(action)?;
    Some(format!("{key} {does}"))
}

/// Draws the filter, and the most important keys.
fn hints(state: &State, area: Rect, buffer: &mut Buffer) {
    let monitor = &state.monitor;
    let key = |pane, does: &str| hint(state, Action::Pane(pane), does);
    let feature = |action, does: &str| hint(state, action, does);
    let pause = if monitor.is_paused() {
        "resume"
    } else {
        "pause"
    };
    let leave = if monitor.is_whole_program {
        "quit"
    } else {
        "chat"
    };
    let mut hints = vec![
        feature(Action::PaneLeave, leave),
        feature(Action::PaneHelp, "keys"),
    ];
    match &monitor.detail {
        _ if monitor.is_typing_filter => {
            hints = vec![
                key(MonitorAction::Open, "keep"),
                key(MonitorAction::Back, "clear"),
            ]
        }
        Some(_) => hints.extend([
            key(MonitorAction::Back, "back"),
            key(MonitorAction::Pause, pause),
        ]),
        None => hints.extend([
            key(MonitorAction::NextList, monitor.list.step(1).title()),
            key(MonitorAction::Open, "details"),
            key(MonitorAction::Sort, "sort"),
            feature(Action::PaneFilter, "filter"),
            key(MonitorAction::Pause, pause),
            hint(state, Action::Monitor, "chat").filter(|_| monitor.is_whole_program),
        ]),
    }
    let filter = match (monitor.is_typing_filter, monitor.filter.as_str()) {
        (false, "") => String::new(),
        (is_typing, text) => format!(" filter: {text}{} ", if is_typing { "▏" } else { "" }),
    };
    let filter = truncate(&filter, usize::from(area.width));
    let mut text = String::new();
    for hint in hints.into_iter().flatten() {
        let longer = format!("{text}{}{hint}", if text.is_empty() { " " } else { " · " });
        if width(&filter) + width(&longer) <= usize::from(area.width) {
            text = longer;
        }
    }
    let spans = vec![
        Span::styled(filter, state.theme.accent()),
        Span::styled(text, state.theme.quiet()),
    ];
    Line::from(spans).render(area, buffer);
}
