//! The web bridge connects browsers to the nodes.

pub use chat_web::{
    BadBasePath, BasePath, Bridge, BridgeOptions, Config, FileContent, StartError, Tls, TlsError,
    Tuning,
};

/// The configuration of a web bridge.
pub mod config {
    pub use chat_web::config::{BridgeOptions, Config, NODES_DEFAULT, Tuning};
}
