//! The data of the monitoring pane: the nodes' statistics, what follows from them, and what the pane shows of them.

pub mod alarms;
pub mod cluster;
pub mod columns;
pub mod events;
pub mod format;
pub mod json;
pub(crate) mod machines;
pub mod report;

use chat_protocol::Ts;
use chat_protocol::fact::Rank;

use self::cluster::Cluster;
use self::columns::{LINKS, LinkRow, ROOMS, RoomRow, Sort};
use self::events::ClusterEvent;
use self::machines::{MACHINES, MachineRow, machines};
use super::state::State;

/// The text for users who may not see the nodes' statistics.
pub const NOT_ADMIN_TEXT: &str = "the monitoring pane is for operators: on a node's own machine, as the user \
     who runs the node, run chat-tui --monitor";

/// Returns whether the user is the node's operator, or an owner. A visitor over SSH has no monitoring pane.
pub(crate) fn may_watch(state: &State) -> bool {
    let is_operator = state.me.as_ref().is_some_and(|me| me.admin);
    is_operator || (state.rank == Rank::Owner && !state.ssh.is_in_use)
}

/// The state of the monitoring pane.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    /// Whether the pane is shown in place of the chat.
    pub open: bool,
    /// The request id of the subscription to the nodes' statistics, which arrive every second.
    pub(crate) subscription: Option<i64>,
    /// After a node has refused the subscription, the client does not subscribe again before this time.
    pub(crate) retry_at: Option<Ts>,
    /// The latest statistics, whether the pane shows them or not.
    pub(crate) live: Cluster,
    /// The snapshot of the statistics that the pane shows while it is paused.
    pub(crate) paused: Option<Box<Cluster>>,
    pub list: List,
    pub nodes: Table,
    pub rooms: Table,
    pub links: Table,
    /// The number of events that the user has scrolled past, counted from the newest one.
    pub events_row: usize,
    pub detail: Option<Detail>,
    /// The scroll offset of the details view, in rows.
    pub detail_row: usize,
    /// The lists show only the rows that have this text.
    pub(crate) filter: String,
    pub(crate) is_typing_filter: bool,
    /// True if the program was started with `--monitor`, and has not shown the chat yet.
    pub(crate) is_whole_program: bool,
    /// Whether the events that the node remembers have been added.
    pub(crate) has_earlier_events: bool,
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
pub struct Table {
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
        match list {
            List::Nodes => self
                .machine_rows()
                .into_iter()
                .map(|row| row.name)
                .collect(),
            List::Rooms => self.room_rows().into_iter().map(|row| row.name).collect(),
            List::Links => self.link_rows().iter().map(LinkRow::name).collect(),
            List::Events => Vec::new(),
        }
    }

    pub(crate) fn machine_rows(&self) -> Vec<MachineRow> {
        let mut rows = machines(self.cluster());
        rows.retain(|row| {
            MACHINES
                .iter()
                .any(|column| column.value.is_none() && self.passes(&(column.text)(row)))
        });
        // Bridges without a node come last, until the user sorts.
        if self.nodes.sort == Sort::default() {
            rows
        } else {
            columns::sorted(rows, MACHINES, self.nodes.sort)
        }
    }

    /// The busiest come first, until the user sorts.
    pub(crate) fn room_rows(&self) -> Vec<RoomRow> {
        let mut rows = if self.rooms.sort == Sort::default() {
            columns::rooms(self.cluster())
        } else {
            columns::room_rows(self.cluster(), self.rooms.sort)
        };
        rows.retain(|row| self.passes(&row.name));
        rows
    }

    pub(crate) fn link_rows(&self) -> Vec<LinkRow> {
        let mut rows = columns::link_rows(self.cluster(), self.links.sort);
        rows.retain(|row| self.passes(&row.name()));
        rows
    }

    /// The newest come first.
    pub(crate) fn event_rows(&self) -> Vec<&ClusterEvent> {
        let events = self.cluster().events.iter().rev();
        let passes =
            |event: &&ClusterEvent| self.passes(&format!("{} {}", event.node, event.what.text()));
        events.filter(passes).collect()
    }

    fn passes(&self, text: &str) -> bool {
        self.filter.is_empty() || text.to_lowercase().contains(&self.filter.to_lowercase())
    }

    /// Sorts the list that has the focus by its next column, or the other way round.
    pub(crate) fn sort(&mut self, reverses: bool) {
        let columns = match self.list {
            List::Nodes => MACHINES.len(),
            List::Rooms => ROOMS.len(),
            List::Links => LINKS.len(),
            List::Events => return,
        };
        let sort = &mut self.table_mut(self.list).sort;
        if reverses {
            sort.reversed = !sort.reversed;
        } else {
            sort.step(columns);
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

    pub(crate) fn move_selection(&mut self, by: isize) {
        if self.list == List::Events {
            let most = self.event_rows().len().saturating_sub(1);
            self.events_row = self.events_row.saturating_add_signed(by).min(most);
            return;
        }
        let names = self.names(self.list);
        self.table_mut(self.list).select_by(&names, by);
    }

    /// Opens the details of the selected row. For a link, these are the details of the node that reports it. For an
    /// event, they are those of the node that the event is about.
    pub(crate) fn open_selected(&mut self) {
        let names = self.names(self.list);
        let chosen = names
            .get(self.table(self.list).selected_index(&names))
            .cloned();
        self.detail = match self.list {
            List::Nodes => {
                let row = self
                    .machine_rows()
                    .into_iter()
                    .find(|row| Some(&row.name) == chosen.as_ref());
                let name = |row: MachineRow| {
                    row.node
                        .map(|node| node.name)
                        .or(row.bridge.map(|bridge| bridge.node))
                };
                row.and_then(name).map(Detail::Node)
            }
            List::Rooms => chosen.map(Detail::Room),
            List::Links => {
                let rows = columns::links(self.cluster());
                let link = rows.into_iter().find(|link| Some(link.name()) == chosen);
                link.map(|link| Detail::Node(link.from))
            }
            List::Events => {
                let event = self.event_rows().get(self.events_row).copied();
                let node = event.map(|event| event.node.clone());
                let known = node.filter(|node| self.cluster().nodes.contains_key(node));
                known.map(Detail::Node)
            }
        };
        self.detail_row = 0;
    }

    pub(crate) fn pause(&mut self) {
        self.paused = match self.paused.take() {
            Some(_) => None,
            None => Some(Box::new(self.live.clone())),
        };
    }
}
