//! The core of a chat server process.

pub use chat_node::{
    CONTROL_SOCKET, Config, Node, Shared, StartError, Tuning, accept, account_store, admin, bridge,
    busy_rooms, clock, config, connection, metrics, names, people, presence, replicator, rooms,
    session, stats, text_mode, tokens,
};

/// Connects the node with other nodes.
pub mod cluster {
    pub use chat_node::cluster::{both_engines, links, membership, replication};

    /// Connects this node with every other node that it can reach, and exchanges events and other data with them.
    pub mod mesh {
        pub use chat_node::cluster::mesh::{FILE_NAME, Mesh, MeshEngine, MeshError};
    }

    /// The engine for large clusters.
    pub mod nats {
        pub use chat_node::cluster::nats::{NatsEngine, NatsServer};
    }
}

/// Accounts and ranks.
pub mod facts {
    pub use chat_node::facts::{
        Account, Accounts, DeviceSignIn, Facts, FormerUserRecords, ImportedPeople, NotReplaced,
        PrivateRoom, PrivateRoomMember, PrivateRooms, Retention, RetentionLimit, SignedOut, Ticket,
    };
}

/// The state that all parts of one node share.
pub mod shared {
    pub use chat_node::shared::{Parts, SERVER, Shared, Tuning};
}

/// Stores the events of all nodes in an SQLite database, which is called the log.
pub mod store {
    pub use chat_node::store::{
        Answering, BeforeCommit, Clock, Commits, Committed, Deed, Early, Expired, Figures, Found,
        HeldLogs, Ingested, MARKS, ManualClock, NewEvent, Outcome, Page, PendingReceipt, Placed,
        Query, Reader, Replay, Replayed, Retirement, RoomSummary, Scope, SearchHits, SincePage,
        Slot, SoftPage, SoftRow, Store, StoreError, Ticket, Topic, UpdateKind, WriteReceipt,
        by_hand, clock, message_bytes,
    };

    /// Backs up a running node's event log to a single file, and restores a log from a backup.
    pub mod backup {
        pub use chat_node::store::backup::{
            BackupError, BackupInfo, Progress, check, restore, save,
        };
    }
}
