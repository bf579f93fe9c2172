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
