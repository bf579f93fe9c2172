//! Draws the details of one node or one room in the monitoring pane.

use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::extra_figures::{ExtraFigures, NotifyFigures};
use chat_protocol::stats::{NodeFigures, PeerFigures};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::model::monitor::cluster::{Cluster, MonitoredNode, NodeState, SAMPLES_MAX, Sample};
use crate::model::monitor::columns::link_state;
use crate::model::monitor::report::down_state;
use crate::model::monitor::{Detail, format};
use crate::model::state::State;
use crate::text::sanitize::{pad, truncate, width};
use crate::text::theme::Theme;
use crate::view::drawing::draw_lines;

/// The width of the column of titles, in cells.
const TITLE_CELLS: usize = 16;

/// The smallest width of the pane, in cells, at which it also shows sparklines.
const SPARK_FROM_CELLS: usize = 60;

/// The width of the column of numbers, in cells, when sparklines are shown beside it.
const FIGURE_CELLS: usize = 26;

/// Maximum number of entries in a list, such as the node's links to other nodes and its busiest rooms.
const LISTED_MAX: usize = 64;

struct DetailLines {
    theme: Theme,
    cells: usize,
    lines: Vec<Line<'static>>,
}

pub fn draw(state: &State, about: &Detail, area: Rect, buffer: &mut Buffer) {
    let lines = lines(state, about, usize::from(area.width));
    let last = lines.len().saturating_sub(usize::from(area.height));
    let from = state.monitor.detail_row.min(last);
    draw_lines(lines.into_iter().skip(from), area, buffer);
}

/// Returns how many rows the details can be scrolled down.
pub fn last_row(state: &State, about: &Detail) -> usize {
    let (columns, rows) = state.window.size;
    let screen = Rect::new(0, 0, columns, rows);
    let body = super::pane_layout(state, screen).body;
    let lines = lines(state, about, usize::from(columns)).len();
    lines.saturating_sub(usize::from(body.height))
}

fn lines(state: &State, about: &Detail, cells: usize) -> Vec<Line<'static>> {
    let cluster = state.monitor.cluster();
    let mut page = DetailLines {
        theme: state.theme,
        cells,
        lines: Vec::new(),
    };
    match about {
        Detail::Node(name) => match cluster.nodes.get(name) {
            Some(node) => page.node(state, cluster, node),
            None => page.heading(&format!("{name} is not there any more")),
        },
        Detail::Room(name) => page.room(cluster, name),
    }
    page.lines
}

impl DetailLines {
    fn node(&mut self, state: &State, cluster: &Cluster, node: &MonitoredNode) {
        self.heading(&format!("{} · {}", node.name, node.address));
        let label = cluster.state_label(node);
        match down_state(node, cluster, &state.zone) {
            Some(gone) => self.words(&gone, self.theme.wrong()),
            None if label == NodeState::Up.label() => self.words(label, self.theme.good()),
            None => self.words(label, self.theme.warning()),
        }
        let Some(figures) = &node.figures else { return };
        let uptime = format::duration(figures.uptime_s);
        // The time of the node's last statistics. For a node that is down, this can be long ago.
        let told = node.samples.back().map(|sample| sample.at).or(cluster.at);
        let started = told.unwrap_or_default() - Duration::from_secs(figures.uptime_s);
        let started = format::clock(started, &state.zone);
        self.figure("version", &figures.server);
        self.figure("started", &format!("{uptime} ago, {started}"));
        for alarm in &figures.alarms {
            self.words(&format!("ALARM: {alarm}"), self.theme.wrong());
        }
        self.traffic(node, figures);
        self.machine(node, figures);
        let extra = cluster.extra.iter().find(|extra| extra.node == node.name);
        if let Some(extra) = extra {
            self.files(extra);
            self.notifications(&extra.notifications);
        }
        self.refusals(node, figures);
        self.links(figures);
        self.bridges(figures, told.unwrap_or_default());
        for port in extra
            .iter()
            .flat_map(|extra| &extra.entrances)
            .take(LISTED_MAX)
        {
            let sessions = format::count_of(port.sessions as u64, "session");
            self.figure(port.kind.name(), &format!("{} · {sessions}", port.address));
        }
        self.rooms(figures);
    }

    fn traffic(&mut self, node: &MonitoredNode, f: &NodeFigures) {
        let sessions = format!(
            "{}, {}",
            f.sessions,
            format::count_of(f.connections.into(), "connection")
        );
        self.spark("sessions", &sessions, node, |s| f64::from(s.sessions));
        let messages = format!(
            "{}/s, {} in all",
            format::rate(f.messages_per_s),
            format::count(f.messages)
        );
        self.spark("messages", &messages, node, |s| s.messages_per_s);
        let deliveries = format!(
            "{}/s, {} in all",
            format::rate(f.deliveries_per_s),
            format::count(f.deliveries)
        );
        self.spark("deliveries", &deliveries, node, |s| s.deliveries_per_s);
        let both = |p50, p99| format!("p50 {}, p99 {}", format::micros(p50), format::micros(p99));
        let commit = both(f.commit_us.p50, f.commit_us.p99);
        self.spark("commit", &commit, node, |s| s.commit_p99_us as f64);
        let delivery = both(f.delivery_us.p50, f.delivery_us.p99);
        self.spark("delivery", &delivery, node, |s| s.delivery_p99_us as f64);
        let queues = format!(
            "{} for the store, {} slow readers",
            f.store_queue, f.slow_readers
        );
        self.figure("waiting", &queues);
        let replays = format!(
            "{} times fell behind, {} gaps reported",
            format::count(f.replays),
            format::count(f.gaps)
        );
        self.figure("readers", &replays);
    }

    fn machine(&mut self, node: &MonitoredNode, f: &NodeFigures) {
        let cpu = node.cpu_percent().map_or("…".to_owned(), format::percent);
        self.spark("processor", &format!("{cpu} of a core"), node, |s| {
            s.cpu_percent.unwrap_or(0.0)
        });
        self.spark("memory", &format::bytes(f.memory_bytes), node, |s| {
            s.memory_bytes as f64
        });
        let growth = node.growth_per_hour().map_or(String::new(), |grown| {
            let sign = if grown < 0 { "-" } else { "+" };
            format!(", {sign}{} an hour", format::bytes(grown.unsigned_abs()))
        });
        self.figure(
            "store",
            &format!("{}{growth}", format::bytes(f.store_bytes)),
        );
        let events = format!(
            "{} events, {}",
            format::count(f.events),
            format::count_of(f.rooms.into(), "room")
        );
        self.figure("log", &events);
        let merged = format!(
            "{} events ({} in the last minute)",
            format::count(f.merged),
            node.increase_last_minute(|s| s.merged)
        );
        self.figure("merged", &merged);
        let late = format!(
            "{} messages ({} in the last minute)",
            format::count(f.late),
            node.increase_last_minute(|s| s.late)
        );
        self.figure("came late", &late);
    }

    fn files(&mut self, f: &ExtraFigures) {
        let bytes = format::bytes(f.bytes);
        let wanted = format::count(f.wanted);
        let files = format!("{}, {bytes}; {wanted} missing", format::count(f.files));
        self.figure("files", &files);
        self.figure("disk", &format!("{} free", format::bytes(f.free_bytes)));
    }

    fn notifications(&mut self, f: &NotifyFigures) {
        let [sent, failed, dropped, waiting] =
            [f.sent, f.failed, f.dropped, f.waiting].map(format::count);
        let counts = format!("{sent} sent, {failed} failed, {dropped} dropped, {waiting} waiting");
        self.figure("notifications", &counts);
    }

    fn refusals(&mut self, node: &MonitoredNode, f: &NodeFigures) {
        let lately = |all, lately| format!("{} ({lately} in the last minute)", format::count(all));
        self.figure(
            "refused",
            &lately(f.refused, node.increase_last_minute(|s| s.refused)),
        );
        self.figure(
            "throttled",
            &lately(f.throttled, node.increase_last_minute(|s| s.throttled)),
        );
        self.figure(
            "faults",
            &lately(f.faults, node.increase_last_minute(|s| s.faults)),
        );
        self.figure("failed commits", &format::count(f.commits_failed));
        self.figure("strangers", &format::count_of(f.links_refused, "link"));
    }

    fn links(&mut self, f: &NodeFigures) {
        if f.peers.is_empty() {
            return;
        }
        self.heading("links");
        for peer in f.peers.iter().take(LISTED_MAX) {
            let (style, words) = self.link(peer);
            self.row(&peer.name, &words, style);
        }
    }

    fn link(&self, peer: &PeerFigures) -> (Style, String) {
        let state = link_state(peer);
        let style = if peer.up {
            self.theme.plain()
        } else {
            self.theme.wrong()
        };
        if !peer.up {
            // The link is down. Its other numbers are old, so this row leaves them out.
            return (
                style,
                format!("{state} · {} · {}", peer.address, peer.server),
            );
        }
        let words = format!(
            "{state} · {} round trip · {} behind · clock {} · {} queued · {} · {}",
            format::micros(peer.rtt_us),
            format::count(peer.lag_events),
            format::signed_micros(peer.clock_offset_us),
            peer.queued,
            peer.address,
            peer.server,
        );
        (style, words)
    }

    /// Lists the web bridges that are linked with the node. `told` is the time of these statistics.
    fn bridges(&mut self, f: &NodeFigures, told: Ts) {
        if f.bridges.is_empty() {
            return;
        }
        self.heading("bridges");
        for bridge in f.bridges.iter().take(LISTED_MAX) {
            let left_s = bridge
                .certificate_expires
                .map(|at| at.since(told).as_secs());
            let certificate = match left_s {
                None => "no https".to_owned(),
                Some(0) => "its https certificate has expired".to_owned(),
                Some(s) => {
                    let lasting = format::duration(s);
                    format!("its https certificate is valid for {lasting}")
                }
            };
            let words = format!("{} · {certificate}", bridge.address);
            self.figure(&bridge.name, &words);
        }
    }

    fn rooms(&mut self, f: &NodeFigures) {
        if f.top_rooms.is_empty() {
            return;
        }
        self.heading("busiest rooms");
        for room in f.top_rooms.iter().take(LISTED_MAX) {
            let words = format!(
                "{} in the last minute · {}",
                format::count_of(room.messages, "message"),
                format::count_of(room.users.into(), "user"),
            );
            self.figure(&room.room, &words);
        }
    }

    fn room(&mut self, cluster: &Cluster, name: &str) {
        self.heading(&format!("#{name}"));
        let Some(room) = cluster.rooms.get(name) else {
            return self.words(
                "it is not among the busiest of the last minute",
                self.theme.plain(),
            );
        };
        let messages = format!("{} in the last minute", format::count(room.messages));
        let values = room.samples.iter().map(|messages| *messages as f64);
        self.sparkline("messages", &messages, values);
        self.figure("users", &format::count(room.users.into()));
        self.heading("messages of the last minute by node");
        for (node, messages) in room.by_node.iter().take(LISTED_MAX) {
            self.figure(node, &format::count(*messages));
        }
    }

    fn heading(&mut self, text: &str) {
        if !self.lines.is_empty() {
            self.lines.push(Line::default());
        }
        let text = truncate(&format!(" {text}"), self.cells);
        self.lines
            .push(Line::from(Span::styled(text, self.theme.strong())));
    }

    fn words(&mut self, text: &str, style: Style) {
        let text = truncate(&format!(" {text}"), self.cells);
        self.lines.push(Line::from(Span::styled(text, style)));
    }

    fn figure(&mut self, title: &str, text: &str) {
        self.row(title, text, self.theme.plain());
    }

    fn row(&mut self, title: &str, text: &str, style: Style) {
        let title = pad(&format!(" {title}"), TITLE_CELLS);
        let room = self.cells.saturating_sub(width(&title));
        let text = truncate(text, room);
        let title = Span::styled(title, self.theme.quiet());
        self.lines
            .push(Line::from(vec![title, Span::styled(text, style)]));
    }

    fn spark(&mut self, title: &str, text: &str, node: &MonitoredNode, of: fn(&Sample) -> f64) {
        self.sparkline(title, text, node.samples.iter().map(of));
    }

    fn sparkline(&mut self, title: &str, text: &str, values: impl DoubleEndedIterator<Item = f64>) {
        if self.cells < SPARK_FROM_CELLS {
            return self.figure(title, text);
        }
        let room = self.cells - TITLE_CELLS - FIGURE_CELLS - 1;
        let drawn = format::sparkline(
            values,
            SAMPLES_MAX,
            room.min(super::graphs::SPARK_CELLS_MAX),
        );
        self.lines.push(Line::from(vec![
            Span::styled(pad(&format!(" {title}"), TITLE_CELLS), self.theme.quiet()),
            Span::styled(pad(text, FIGURE_CELLS), self.theme.plain()),
            Span::styled(drawn, self.theme.good()),
        ]));
    }
}
