//! The web bridge connects browsers to the nodes.

pub use chat_web::{
    BadBasePath, BasePath, Bridge, BridgeOptions, Config, FileContent, StartError, Tls, TlsError,
    Tuning, config,
};
