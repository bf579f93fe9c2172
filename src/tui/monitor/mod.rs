//! The monitoring pane: its state and its keys. In reading order: [`cluster`] (the nodes' statistics over the last
//! minutes), [`events`] (found by comparing updates), [`alarms`], [`columns`] (the tables), [`report`] and [`json`]
//! (text and JSON output for scripts). [`view`](super::view) draws the pane.
//!
//! This module is pure: it receives statistics and keys, and never reads a clock.

pub mod alarms;
pub mod cluster;
pub mod columns;
pub mod events;
pub mod format;
pub mod json;
pub mod report;

use crossterm::event::KeyEvent;

use self::cluster::Cluster;
use super::input::keys::{Action, MonitorAction};
use super::model::event::Effect;
use super::model::state::{PendingRequest, State};
use super::view::monitor::detail;
use crate::client::Command;
pub use crate::deprecated_aliases::tui_monitor::root::*;
use crate::protocol::server::ErrorFrame;
use crate::protocol::stats::Stats;
use crate::protocol::{ClientFrame, Ts};

/// Milliseconds between two updates of the nodes' statistics.
pub const UPDATE_INTERVAL_MS: u64 = 1_000;

/// The text for users who may not see the nodes' statistics.
pub const NOT_ADMIN_TEXT: &str = "the monitoring pane is for administrators: on a node's own machine, as the user \
     who runs the node, type chat-tui --monitor";

/// The number of rows that Page Up and Page Down move by.
const PAGE_ROWS: usize = 10;

/// The state of the monitoring pane.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    /// Whether the pane is shown in place of the chat.
    pub open: bool,
    /// The request id of the subscription to the nodes' statistics, which arrive every second.
    subscription: Option<i64>,
    /// After a node has refused the subscription, the client does not subscribe again before this time.
    retry_at: Option<Ts>,
    /// The latest statistics, whether the pane shows them or not.
    live: Cluster,
    /// The snapshot of the statistics that the pane shows while it is paused.
    paused: Option<Box<Cluster>>,
    pub list: List,
    pub nodes: Table,
    pub rooms: Table,
    pub links: Table,
    /// The number of events that the user has scrolled past, counted from the newest one.
    pub events_row: usize,
    pub detail: Option<Detail>,
    /// The scroll offset of the details view, in rows.
    pub detail_row: usize,
}

/// The lists of the monitoring pane, in the order in which Tab goes through them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum List {
    #[default]
    Nodes,
    Rooms,
    Links,
    Events,
}

impl List {
    pub const ALL: [List; 4] = [List::Nodes, List::Rooms, List::Links, List::Events];

    pub fn title(self) -> &'static str {
        match self {
            List::Nodes => "nodes",
            List::Rooms => "rooms",
            List::Links => "links",
            List::Events => "events",
        }
    }

    /// Returns the list that is this many steps further in the Tab order, wrapping around.
    pub fn step(self, by: usize) -> List {
        let at = List::ALL.iter().position(|list| *list == self);
        List::ALL[(at.unwrap_or(0) + by) % List::ALL.len()]
    }
}

/// A table's selected row. The row is stored by name, so that it stays selected when rows are reordered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(deprecated)]
pub struct Table {
    #[deprecated = "has no effect: the tables have a fixed order"]
    pub sort: columns::Sort,
    /// The name of the selected row.
    pub chosen: Option<String>,
}

impl Table {
    /// Returns the index of the selected row among `names`.
    pub fn selected_index(&self, names: &[String]) -> usize {
        let chosen = self.chosen.as_ref();
        chosen.map_or(0, |chosen| {
            names.iter().position(|name| name == chosen).unwrap_or(0)
        })
    }

    fn select_by(&mut self, names: &[String], to: isize) {
        let at = self.selected_index(names).saturating_add_signed(to);
        self.chosen = names.get(at.min(names.len().saturating_sub(1))).cloned();
    }
}

/// The node or room whose details are shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Detail {
    Node(String),
    Room(String),
}

impl Monitor {
    /// Returns the data to show: the latest data or, while the pane is paused, the data from the moment of the pause.
    pub fn cluster(&self) -> &Cluster {
        self.paused.as_deref().unwrap_or(&self.live)
    }

    pub fn is_paused(&self) -> bool {
        self.paused.is_some()
    }

    /// Returns the names of a table's rows, in the order in which the table shows them.
    pub fn names(&self, list: List) -> Vec<String> {
        let cluster = self.cluster();
        match list {
            List::Nodes => cluster.nodes.keys().cloned().collect(),
            List::Rooms => {
                let rows = columns::rooms(cluster);
                rows.into_iter().map(|room| room.name).collect()
            }
            List::Links => {
                let rows = columns::links(cluster);
                rows.iter().map(columns::LinkRow::name).collect()
            }
            List::Events => Vec::new(),
        }
    }

    pub fn table(&self, list: List) -> &Table {
        match list {
            List::Nodes | List::Events => &self.nodes,
            List::Rooms => &self.rooms,
            List::Links => &self.links,
        }
    }

    fn table_mut(&mut self, list: List) -> &mut Table {
        match list {
            List::Nodes | List::Events => &mut self.nodes,
            List::Rooms => &mut self.rooms,
            List::Links => &mut self.links,
        }
    }

    fn move_selection(&mut self, by: isize) {
        if self.list == List::Events {
            let most = self.cluster().events.len().saturating_sub(1);
            self.events_row = self.events_row.saturating_add_signed(by).min(most);
            return;
        }
        let names = self.names(self.list);
        self.table_mut(self.list).select_by(&names, by);
    }

    /// Opens the details of the selected row. For a link, these are the details of the node that reports it. For an
    /// event, they are those of the node that the event is about.
    fn open_selected(&mut self) {
        let names = self.names(self.list);
        let chosen = names
            .get(self.table(self.list).selected_index(&names))
            .cloned();
        self.detail = match self.list {
            List::Nodes => chosen.map(Detail::Node),
            List::Rooms => chosen.map(Detail::Room),
            List::Links => {
                let rows = columns::links(self.cluster());
                let link = rows.into_iter().find(|link| Some(link.name()) == chosen);
                link.map(|link| Detail::Node(link.from))
            }
            List::Events => {
                let event = self.cluster().events.iter().rev().nth(self.events_row);
                let node = event.map(|event| event.node.clone());
                let known = node.filter(|node| self.cluster().nodes.contains_key(node));
                known.map(Detail::Node)
            }
        };
        self.detail_row = 0;
    }

    fn pause(&mut self) {
        self.paused = match self.paused.take() {
            Some(_) => None,
            None => Some(Box::new(self.live.clone())),
        };
    }
}

/// Opens or closes the monitoring pane. Users who may not see it get an explanation.
pub fn toggle(state: &mut State) -> Vec<Effect> {
    let may = state.me.as_ref().is_none_or(|me| me.admin);
    if !state.monitor.open && state.is_online() && !may {
        state.show_flash(NOT_ADMIN_TEXT);
        return Vec::new();
    }
    state.monitor.open = !state.monitor.open;
    Vec::new()
}

/// Subscribes to the nodes' statistics while the pane is open, and unsubscribes when it is closed.
pub fn update_subscription(state: &mut State) -> Option<Effect> {
    let may = state.me.as_ref().is_some_and(|me| me.admin);
    let wanted = state.monitor.open && state.is_online() && may;
    if wanted
        && state
            .monitor
            .retry_at
            .is_some_and(|until| state.now < until)
    {
        return None;
    }
    let every = match (wanted, state.monitor.subscription) {
        (true, None) => UPDATE_INTERVAL_MS,
        (false, Some(_)) => {
            state.monitor.subscription = None;
            if !state.is_online() {
                return None;
            }
            0
        }
        (true, Some(_)) | (false, None) => return None,
    };
    let node = (every > 0).then(|| "*".to_owned());
    let every = Some(every);
    let effect = state.send_request(PendingRequest::Stats, ClientFrame::Stats { every, node });
    if wanted && let Effect::Net(Command::Ask { re, .. }) = &effect {
        state.monitor.subscription = Some(*re);
    }
    Some(effect)
}

/// Forgets the subscription when the connection is lost, so that the client subscribes again after reconnecting.
pub fn connection_lost(state: &mut State) {
    state.monitor.subscription = None;
    state.monitor.retry_at = None;
}

/// Handles a refusal to send statistics. After a temporary error, the client subscribes again after the error's
/// `retry_after_ms`, but waits at least a second. After any other error, it does not subscribe again over this
/// connection.
pub fn stats_refused(state: &mut State, error: &ErrorFrame) {
    let wait_ms = error.retry_after_ms.unwrap_or(0).max(UPDATE_INTERVAL_MS);
    let wait_us = i64::try_from(wait_ms.saturating_mul(1_000)).unwrap_or(i64::MAX);
    let until = if error.code.is_passing() {
        state.now.0.saturating_add(wait_us)
    } else {
        i64::MAX
    };
    state.monitor.subscription = None;
    state.monitor.retry_at = Some(Ts(until));
}

pub fn update_stats(state: &mut State, stats: Stats) -> Vec<Effect> {
    if state.monitor.open && state.monitor.subscription.is_some() {
        state.monitor.live.update(state.now, stats);
    }
    Vec::new()
}

/// Handles a key while the monitoring pane is shown. If the key is bound to a global action rather than to one of the
/// pane, returns that action for the caller to perform.
pub fn press(state: &mut State, key: &KeyEvent) -> Option<Action> {
    let action = state.keys.pane_action(key)?;
    let Action::Pane(pane) = action else {
        return Some(action);
    };
    let monitor = &mut state.monitor;
    match pane {
        MonitorAction::Up => move_by(state, -1),
        MonitorAction::Down => move_by(state, 1),
        MonitorAction::PageUp => move_by(state, -(PAGE_ROWS as isize)),
        MonitorAction::PageDown => move_by(state, PAGE_ROWS as isize),
        MonitorAction::First => move_by(state, isize::MIN),
        MonitorAction::Last => move_by(state, isize::MAX),
        MonitorAction::Open => {
            if monitor.detail.is_none() {
                monitor.open_selected();
            }
        }
        MonitorAction::Back => monitor.detail = None,
        MonitorAction::NextList => {
            monitor.detail = None;
            monitor.list = monitor.list.step(1);
        }
        MonitorAction::PreviousList => {
            monitor.detail = None;
            monitor.list = monitor.list.step(List::ALL.len() - 1);
        }
        MonitorAction::Sort | MonitorAction::Reverse => {}
        MonitorAction::Pause => monitor.pause(),
    }
    None
}

/// Moves the selection in a list, or scrolls the details if they are open.
pub fn move_by(state: &mut State, by: isize) {
    let Some(about) = &state.monitor.detail else {
        return state.monitor.move_selection(by);
    };
    let last = detail::last_row(state, about);
    let row = &mut state.monitor.detail_row;
    // Clamp the row before moving too, because the details may have become shorter since the last key.
    *row = (*row).min(last).saturating_add_signed(by).min(last);
}
