//! The terminal client.

pub use chat_tui::{
    Config, KeptFiles, TerminalError, attention, commands, composer, edge, event, keymap, keys,
    layout, near, reacting, reaction_picker, room, run, sanitize, search, selection, shown, state,
    switcher, terminal, theme, timeline, update, view,
};

/// The monitoring pane.
pub mod monitor {
    pub use chat_tui::monitor::{
        Detail, EVERY_MS, List, Monitor, NOT_ADMIN_TEXT, REFUSED, Table, UPDATE_INTERVAL_MS,
        alarms, ask, columns, connection_lost, events, format, go, json, move_by, offline, press,
        refused, report, stats_refused, take, toggle, update_stats, update_subscription, words,
    };

    /// The statistics that the nodes reported, and their history over the last minutes.
    pub mod cluster {
        pub use chat_tui::monitor::cluster::{
            Cluster, MonitoredNode, MonitoredRoom, NODES_MAX, NodeState, SAMPLES_MAX, Sample,
            Totals, Watched, WatchedRoom,
        };
    }
}

/// The runtime of the terminal client.
pub mod runtime {
    pub use chat_tui::runtime::{Config, KeptFiles, run};
}
