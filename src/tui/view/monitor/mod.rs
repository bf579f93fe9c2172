//! Draws the monitoring pane. It has lists of nodes, rooms, links and events. A small screen shows one list, a medium
//! screen two, and a large screen all of them.

pub mod detail;
mod sparklines;
mod tables;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Clear, Widget};

use super::drawing::draw_lines;
use crate::input::keys::{Action, MonitorAction};
use crate::layout::split_rows;
use crate::model::monitor::alarms::{Alarm, Level, alarms};
use crate::model::monitor::cluster::NodeState;
use crate::model::monitor::{List, Monitor, NOT_ADMIN_TEXT, format};
use crate::model::room::total_attention;
use crate::model::state::{ConnectionState, State, flash};
use crate::text::sanitize::{truncate, width};
use crate::text::theme::Theme;
use crate::text::wrap::wrap;

/// If no update comes for this many microseconds, the pane marks its data as stale.
const STALE_AFTER_US: i64 = 3_500_000;

const LEGEND: &str = "DLV/S: deliveries a second · SESS: sessions · \
    CMT99, DLV99: time in which 99 % of messages are stored, and delivered · \
    LAG: events behind other nodes · QUEUE: requests that wait for the disk · SLOW: clients that read too slowly";

/// The regions of the screen. A region without space is empty.
struct PaneLayout {
    header: Rect,
    sparks: Rect,
    body: Rect,
    alarms: Rect,
    hints: Rect,
    status: Rect,
}

pub fn draw(state: &State, screen: Rect, buffer: &mut Buffer) {
    Clear.render(screen, buffer);
    let cluster = state.monitor.cluster();
    let alarms = alarms(cluster);
    let parts = pane_layout(screen, alarms.len(), flash::height(state));
    header(state, &alarms, parts.header, buffer);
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
    sparklines::draw_totals(state.theme, cluster, parts.sparks, buffer);
    match &state.monitor.detail {
        Some(about) => detail::draw(state, about, parts.body, buffer),
        None => {
            body(state, parts.body, buffer);
            legend(state, parts.body, buffer);
        }
    }
    alarm_lines(state.theme, &alarms, parts.alarms, buffer);
    hints(state, parts.hints, buffer);
}

/// Explains the abbreviated titles of the table of nodes, in rows that the lists leave empty.
fn legend(state: &State, body: Rect, buffer: &mut Buffer) {
    let lines = wrap(
        &[(LEGEND, state.theme.quiet())],
        usize::from(body.width.saturating_sub(2)),
    );
    let height = u16::try_from(lines.len()).unwrap_or(u16::MAX);
    let Some(free) = body.height.checked_sub(height.saturating_add(1)) else {
        return;
    };
    let area = Rect {
        y: body.y + free,
        height: height + 1,
        ..body
    };
    let is_empty = area.positions().all(|cell| buffer[cell].symbol() == " ");
    let rows = body.rows().map(|row| {
        row.positions()
            .map(|cell| buffer[cell].symbol())
            .collect::<String>()
    });
    let is_abbreviated = rows.take(2).any(|row| row.contains("DLV/S"));
    if is_empty && is_abbreviated {
        draw_lines(
            lines,
            Rect::new(area.x + 1, area.y + 1, area.width - 1, height),
            buffer,
        );
    }
}

fn pane_layout(screen: Rect, alarms: usize, status: u16) -> PaneLayout {
    let rows = screen.height;
    let alarms_max = match rows {
        ..10 => 0,
        10..16 => 1,
        16..30 => 3,
        30.. => 8,
    };
    let alarms = u16::try_from(alarms).unwrap_or(u16::MAX).min(alarms_max);
    let hints = u16::from(rows >= 20);
    let sparks = match rows {
        ..10 => 0,
        10..20 => 1,
        20.. => 2,
    };
    let others = 1 + sparks + alarms + hints + status;
    let body = rows.saturating_sub(others);
    let heights = [1, sparks, body, alarms, hints, status];
    let [header, sparks, body, alarms, hints, status] = split_rows(screen, heights);
    PaneLayout {
        header,
        sparks,
        body,
        alarms,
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
    if state.is_online() && state.me.as_ref().is_some_and(|me| !me.admin) {
        let node = match &state.link {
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
    Some(" waiting for the nodes' figures …".to_owned())
}

/// The minimum screen width, in cells, at which the key hints name the lists that the user can switch to, such as rooms
/// and links. On a narrower screen, the hint only says "list".
const LISTS_NAMED_FROM_CELLS: u16 = 110;

/// Draws a one-line summary of the cluster: how many nodes are up, and their load.
fn header(state: &State, alarms: &[Alarm], area: Rect, buffer: &mut Buffer) {
    let theme = state.theme;
    let cluster = state.monitor.cluster();
    let count = |state: NodeState| cluster.nodes.values().filter(|n| n.state == state).count();
    let (up, down) = (count(NodeState::Up), count(NodeState::Down));
    let mut spans = vec![Span::styled(" monitor ", theme.chosen())];
    if let Some(at) = cluster.at {
        let old =
            !state.monitor.is_paused() && !(0..=STALE_AFTER_US).contains(&(state.now.0 - at.0));
        if state.monitor.is_paused() || old {
            let word = if old { "OLD" } else { "PAUSED" };
            let clock = format::clock(at, &state.zone);
            spans.push(Span::styled(format!(" {word} {clock}"), theme.warning()));
        }
        let style = if up > 0 { theme.good() } else { theme.wrong() };
        spans.push(Span::styled(format!(" {up} up"), style));
        if down > 0 {
            spans.push(Span::styled(format!(" {down} DOWN"), theme.wrong()));
        }
        let wrong = alarms.iter().filter(|a| a.level == Level::Error).count();
        if wrong > 0 {
            let s = if wrong == 1 { "" } else { "S" };
            spans.push(Span::styled(format!(" {wrong} ALARM{s}"), theme.wrong()));
        }
        let totals = cluster.totals.back().copied().unwrap_or_default();
        let rooms = cluster.nodes_up().filter_map(|node| node.figures.as_ref());
        let rooms = rooms.map(|figures| figures.rooms).max().unwrap_or(0);
        let load = [
            format::count_of(totals.sessions.into(), "session"),
            format::count_of(rooms.into(), "room"),
            format!("{} msg/s", format::rate(totals.messages_per_s)),
            format!("{} deliveries/s", format::rate(totals.deliveries_per_s)),
        ];
        for words in load.iter().filter(|_| up > 0) {
            spans.push(Span::styled(format!(" · {words}"), theme.plain()));
        }
    }
    let (unread, _) = total_attention(&state.rooms);
    if unread > 0 {
        spans.push(Span::styled(
            format!(" · {unread} unread in the chat"),
            theme.accent(),
        ));
    }
    draw_lines([fit_parts(spans, area.width)], area, buffer);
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

/// Draws as many lists as fit into the area.
fn body(state: &State, area: Rect, buffer: &mut Buffer) {
    let monitor = &state.monitor;
    let nodes = u16::try_from(monitor.cluster().nodes.len()).unwrap_or(u16::MAX);
    let split = |top| Layout::vertical([Constraint::Length(top), Constraint::Fill(1)]);
    if area.width >= 140 && area.height >= 20 {
        let [top, below] = split((nodes + 2).min(area.height / 2)).areas(area);
        tables::nodes(state, true, top, buffer);
        let [courses, below] = split((nodes + 2).min(below.height / 3)).areas(below);
        sparklines::draw_nodes(state, courses, buffer);
        let columns = Layout::horizontal([Constraint::Fill(1); 3]).spacing(2);
        let [rooms, links, events] = columns.areas(below);
        tables::rooms(state, rooms, buffer);
        tables::links(state, links, buffer);
        tables::events(state, events, buffer);
        return;
    }
    if area.height < 9 {
        return list(state, monitor.list, area, buffer);
    }
    let second = match monitor.list {
        List::Nodes => List::Events,
        other => other,
    };
    // If there are few events, the table of nodes gets the rows that the event list does not need.
    let events = u16::try_from(monitor.cluster().events.len()).unwrap_or(u16::MAX);
    let wanted = match second {
        List::Events => events.saturating_add(1).max(2),
        List::Nodes | List::Rooms | List::Links => u16::MAX,
    };
    let most = area.height.saturating_sub(wanted).max(area.height / 2);
    let [top, below] = split((nodes + 2).min(most)).areas(area);
    tables::nodes(state, true, top, buffer);
    list(state, second, below, buffer);
}

fn list(state: &State, list: List, area: Rect, buffer: &mut Buffer) {
    match list {
        List::Nodes => tables::nodes(state, area.height >= 9, area, buffer),
        List::Rooms => tables::rooms(state, area, buffer),
        List::Links => tables::links(state, area, buffer),
        List::Events => tables::events(state, area, buffer),
    }
}

fn alarm_lines(theme: Theme, alarms: &[Alarm], area: Rect, buffer: &mut Buffer) {
    let cells = usize::from(area.width);
    let room = usize::from(area.height);
    let line = |(at, alarm): (usize, &Alarm)| {
        let style = match alarm.level {
            Level::Error => theme.wrong(),
            Level::Warning => theme.warning(),
        };
        let hidden = alarms.len() - at - 1;
        let more = if at + 1 == room && hidden > 0 {
            format!(" (+{hidden} more)")
        } else {
            String::new()
        };
        let words = format!(" {} {}: {}", alarm.level.label(), alarm.node, alarm.words);
        let words = truncate(&words, cells.saturating_sub(width(&more)));
        Line::from(vec![
            Span::styled(words, style),
            Span::styled(more, theme.quiet()),
        ])
    };
    draw_lines(alarms.iter().enumerate().take(room).map(line), area, buffer);
}

/// Returns the first key of an action, followed by what the action does. Returns `None` if the action has no key.
fn hint(state: &State, action: Action, does: &str) -> Option<String> {
    let key = state.keys.first(action)?;
    Some(format!("{key} {does}"))
}

/// Draws the line with the most important keys.
fn hints(state: &State, area: Rect, buffer: &mut Buffer) {
    let key = |pane: MonitorAction, does: &str| hint(state, Action::Pane(pane), does);
    let arrows = |does: &str| match (key(MonitorAction::Up, ""), key(MonitorAction::Down, "")) {
        (Some(up), Some(down)) if (up.trim(), down.trim()) == ("Up", "Down") => {
            Some(format!("↑↓ {does}"))
        }
        (Some(up), Some(down)) => Some(format!("{}, {} {does}", up.trim(), down.trim())),
        (None, _) | (_, None) => None,
    };
    let others: Vec<&str> = (1..List::ALL.len())
        .map(|by| state.monitor.list.step(by).title())
        .collect();
    let others = match area.width {
        LISTS_NAMED_FROM_CELLS.. => others.join(", "),
        _ => "list".to_owned(),
    };
    let list = key(MonitorAction::NextList, &others);
    let open = key(MonitorAction::Open, "open");
    let mut hints = match (&state.monitor.detail, state.monitor.is_paused()) {
        (Some(_), _) => vec![
            key(MonitorAction::Back, "back"),
            arrows("scroll"),
            key(MonitorAction::Pause, "pause"),
        ],
        (None, true) => vec![key(MonitorAction::Pause, "go on"), list, open],
        (None, false) => {
            vec![
                list,
                arrows("choose"),
                open,
                key(MonitorAction::Pause, "pause"),
            ]
        }
    };
    hints.push(hint(state, Action::Help, "all keys"));
    hints.push(hint(state, Action::Monitor, "chat"));
    let hints: Vec<String> = hints.into_iter().flatten().collect();
    let text = truncate(&format!(" {}", hints.join(" · ")), usize::from(area.width));
    Line::from(Span::styled(text, state.theme.quiet())).render(area, buffer);
}

fn has_focus(monitor: &Monitor, list: List) -> bool {
    monitor.list == list && monitor.detail.is_none()
}
