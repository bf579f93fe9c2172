//! The statistics and alarms of the nodes as text, which `chat-tui --monitor --once` prints.

use jiff::tz::TimeZone;

use super::alarms::{Alarm, alarms};
use super::cluster::{Cluster, MonitoredNode, NodeState};
use super::columns::{self, Column, LINKS, NODES, ROOMS};
use super::format;
use crate::text::sanitize::{pad, sanitize_text, width};

/// Maximum number of rooms that are printed.
const ROOMS_MAX: usize = 20;

/// Returns the statistics and alarms of the nodes as text, without control characters, which a terminal would
/// interpret.
pub fn text_report(cluster: &Cluster, zone: &TimeZone) -> String {
    let at = cluster
        .at
        .map_or(String::new(), |at| format::clock(at, zone));
    let mut text = format!(
        "{at}  as {} sees it\n\n",
        sanitize_text(&cluster.asked, false)
    );
    let nodes = columns::nodes(cluster);
    let cell = |column: &Column<MonitoredNode>, node: &MonitoredNode| match column.title {
        "STATE" => cluster.state_label(node).to_owned(),
        _ => (column.text)(node),
    };
    text += &table(NODES, &nodes, cell, |node| down_state(node, cluster, zone));
    let links = columns::links(cluster);
    if !links.is_empty() {
        text.push('\n');
        let links: Vec<_> = links.iter().collect();
        text += &table(LINKS, &links, usual_cell, |_| None);
    }
    let rooms = columns::rooms(cluster);
    if !rooms.is_empty() {
        text.push('\n');
        let rooms: Vec<_> = rooms.iter().take(ROOMS_MAX).collect();
        text += &table(ROOMS, &rooms, usual_cell, |_| None);
    }
    let alarms = alarms(cluster);
    if !alarms.is_empty() {
        text.push('\n');
    }
    for Alarm { level, node, words } in alarms {
        let line = format!("{}  {node}: {words}", level.label());
        text += &sanitize_text(&line, false);
        text.push('\n');
    }
    text
}

/// Describes a node that is down: since when, and its last statistics. Returns `None` for other nodes.
pub fn down_state(node: &MonitoredNode, cluster: &Cluster, zone: &TimeZone) -> Option<String> {
    if node.state != NodeState::Down {
        return None;
    }
    let now = cluster.known_at().unwrap_or(node.since);
    let down_s = now.since(node.since).as_secs();
    let since = format::clock(node.since, zone);
    let mut line = format!("down since {since} ({})", format::duration(down_s));
    match &node.figures {
        Some(last) => {
            line += &format!(
                " · last seen: {}, {} msg/s, {}, store {}",
                format::count_of(last.sessions.into(), "session"),
                format::rate(last.messages_per_s),
                format::bytes(last.memory_bytes),
                format::bytes(last.store_bytes),
            )
        }
        None => line += " · its figures were not seen",
    }
    Some(line)
}

fn usual_cell<T>(column: &Column<T>, row: &T) -> String {
    (column.text)(row)
}

fn table<T>(
    columns: &[Column<T>],
    rows: &[&T],
    cell: impl Fn(&Column<T>, &T) -> String,
    instead: impl Fn(&T) -> Option<String>,
) -> String {
    let cells_of = |column: &Column<T>| {
        let texts = rows.iter().filter(|row| instead(row).is_none());
        let widest = texts
            .map(|row| width(&sanitize_text(&cell(column, row), false)))
            .max();
        widest.unwrap_or(0).max(column.title.len())
    };
    let mut cells: Vec<usize> = columns.iter().map(cells_of).collect();
    let named = rows
        .iter()
        .map(|row| width(&sanitize_text(&(columns[0].text)(row), false)));
    cells[0] = cells[0].max(named.max().unwrap_or(0));
    let line = |texts: Vec<String>| {
        let padded: Vec<String> = texts
            .iter()
            .zip(&cells)
            .map(|(text, cells)| pad(text, *cells))
            .collect();
        format!("{}\n", padded.join("  ").trim_end())
    };
    let mut text = line(columns.iter().map(|c| c.title.to_owned()).collect());
    for row in rows {
        text += &match instead(row) {
            Some(words) => {
                let name = pad(&(columns[0].text)(row), cells[0]);
                format!("{name}  {}\n", sanitize_text(&words, false))
            }
            None => line(columns.iter().map(|column| cell(column, row)).collect()),
        };
    }
    text
}
