//! Former names in `tui::monitor`.

pub mod root {
    use chat_protocol::server::ErrorFrame;
    use chat_protocol::stats::Stats;

    use crate::model::event::Effect;
    use crate::model::state::State;
    use crate::monitor::*;

    chat_protocol::renamed_constants! {
        EVERY_MS: u64 = UPDATE_INTERVAL_MS;
        REFUSED: &str = NOT_ADMIN_TEXT;
    }
    chat_protocol::renamed_functions! {
        ask(state: &mut State) -> Option<Effect> = update_subscription;
        offline(state: &mut State) = connection_lost;
        refused(state: &mut State, error: &ErrorFrame) = stats_refused;
        take(state: &mut State, stats: Stats) -> Vec<Effect> = update_stats;
        go(state: &mut State, by: isize) = move_by;
    }

    impl Table {
        chat_protocol::renamed_functions! { at(self: &Self, names: &[String]) -> usize = Self::selected_index; }
    }

    impl alarms::Level {
        chat_protocol::renamed_constants! { Wrong: Self = Self::Error; }
        chat_protocol::renamed_functions! { word(self: Self) -> &'static str = Self::label; }
    }

    /// The former name of the module `format`.
    pub mod words {
        pub use crate::monitor::format::{
            bytes, clock, count, micros, percent, rate, signed_micros,
        };
        use crate::monitor::format::{count_of, duration, sparkline};

        chat_protocol::renamed_functions! {
            counted(n: u64, what: &str) -> String = count_of;
            lasting(s: u64) -> String = duration;
            spark(values: impl DoubleEndedIterator<Item = f64>, span: usize, cells: usize) -> String = sparkline;
        }
    }
}

pub mod cluster {
    use chat_protocol::Ts;
    use chat_protocol::stats::Stats;

    use crate::monitor::cluster::*;

    chat_protocol::renamed_types! {
        Watched = MonitoredNode;
        WatchedRoom = MonitoredRoom;
    }

    impl Cluster {
        chat_protocol::renamed_functions! {
            take(self: &mut Self, now: Ts, stats: Stats) = Self::update;
            up(self: &Self) -> impl Iterator<Item = &MonitoredNode> = Self::nodes_up;
            down(self: &Self) -> impl Iterator<Item = &MonitoredNode> = Self::nodes_down;
        }
    }

    impl MonitoredNode {
        chat_protocol::renamed_functions! { risen(self: &Self, of: fn(&Sample) -> u64) -> u64 = Self::increase_last_minute; }
    }

    impl NodeState {
        chat_protocol::renamed_functions! { word(self: Self) -> &'static str = Self::label; }
    }
}

/// Sorting by any column. The monitor itself shows each table in a fixed order.
#[allow(deprecated)]
pub mod columns {
    use std::borrow::Borrow;

    use crate::monitor::cluster::{Cluster, MonitoredNode};
    use crate::monitor::columns::{self, Column, LINKS, LinkRow, NODES, ROOMS, RoomRow, Sort};

    impl Sort {
        pub fn step(&mut self, columns: usize) {
            self.column = (self.column + 1) % columns.max(1);
            self.reversed = false;
        }
    }

    #[deprecated = "the monitor's tables have a fixed order"]
    pub fn node_rows(cluster: &Cluster, by: Sort) -> Vec<&MonitoredNode> {
        sorted(columns::nodes(cluster), NODES, by)
    }

    #[deprecated = "the monitor's tables have a fixed order"]
    pub fn room_rows(cluster: &Cluster, by: Sort) -> Vec<RoomRow> {
        sorted(columns::rooms(cluster), ROOMS, by)
    }

    #[deprecated = "the monitor's tables have a fixed order"]
    pub fn link_rows(cluster: &Cluster, by: Sort) -> Vec<LinkRow> {
        sorted(columns::links(cluster), LINKS, by)
    }

    /// Sorts texts in ascending and numbers in descending order, or the other way round with `reversed`. The first
    /// column breaks ties.
    fn sorted<T, R: Borrow<T>>(mut rows: Vec<R>, columns: &[Column<T>], by: Sort) -> Vec<R> {
        if let Some(column) = columns.get(by.column) {
            rows.sort_by(|a, b| {
                let (a, b): (&T, &T) = (a.borrow(), b.borrow());
                let order = match column.value {
                    Some(value) => value(b).total_cmp(&value(a)),
                    None => (column.text)(a).cmp(&(column.text)(b)),
                };
                let order = if by.reversed { order.reverse() } else { order };
                order.then_with(|| (columns[0].text)(a).cmp(&(columns[0].text)(b)))
            });
        }
        rows
    }
}

pub mod events {
    use crate::monitor::events::*;

    chat_protocol::renamed_types! {
        Happened = ClusterEvent;
        Happening = ClusterEventKind;
        Weight = Severity;
    }
    chat_protocol::renamed_functions! { says_no_link_to(alarm: &str, name: &str) -> bool = is_missing_link_alarm; }

    impl ClusterEventKind {
        chat_protocol::renamed_functions! {
            weight(self: &Self) -> Severity = Self::severity;
            words(self: &Self) -> String = Self::text;
        }
    }

    impl Severity {
        chat_protocol::renamed_constants! { Plain: Self = Self::Neutral; }
    }
}

pub mod json {
    use crate::monitor::cluster::Cluster;
    use crate::monitor::json::to_json_line;

    chat_protocol::renamed_functions! { line(cluster: &Cluster, told: u64) -> String = to_json_line; }
}

pub mod report {
    use jiff::tz::TimeZone;

    use crate::monitor::cluster::{Cluster, MonitoredNode};
    use crate::monitor::report::{down_state, text_report};

    chat_protocol::renamed_functions! {
        report(cluster: &Cluster, zone: &TimeZone) -> String = text_report;
        lasting_state(node: &MonitoredNode, cluster: &Cluster, zone: &TimeZone) -> Option<String> = down_state;
    }
}
