//! TLS on the client port of the nodes.

pub use chat_common::starttls::{
    ClusterKey, KeyCreationError, cluster_fingerprint, is_local, read_greeting, secure,
};
