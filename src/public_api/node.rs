//! The core of a chat server process.

pub use chat_node::{
    CONTROL_SOCKET, Config, Node, Shared, StartError, Tuning, accept, account_store, admin, bridge,
    busy_rooms, clock, cluster, config, connection, facts, metrics, names, people, presence,
    replicator, rooms, session, shared, stats, store, text_mode, tokens,
};
