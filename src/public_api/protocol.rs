//! The protocol as plain data, without any I/O. A client sends [`Request`]s and gets [`ServerFrame`]s, each as a line of
//! JSON. `docs/PROTOCOL.md` describes them.
//!
//! ```
//! use chat::protocol::decode::decode;
//! use chat::protocol::{ClientFrame, ErrorCode, ServerFrame};
//!
//! let request = decode(r#"{"type":"send","room":"ops","text":"hello"}"#).unwrap();
//! assert!(matches!(request.frame, ClientFrame::Send { .. }));
//!
//! let line = r#"{"type":"error","code":"forbidden","message":"the room is archived"}"#;
//! let frame: ServerFrame = serde_json::from_str(line).unwrap();
//! assert!(matches!(frame, ServerFrame::Error(error) if error.code == ErrorCode::Forbidden));
//! ```

pub use chat_protocol::accounts::UnconfirmedNode;
pub use chat_protocol::fact::Fact;
pub use chat_protocol::health::{Alarm, AlarmKind, AlarmLevel};
pub use chat_protocol::peer::Incarnation;
pub use chat_protocol::public_url::PublicUrl;
pub use chat_protocol::time::SteadyTime;
pub use chat_protocol::{
    Body, Claim, ClientFrame, ErrorCode, Event, HistoryRange, MessageId, Nonce, Origin, Re,
    Refusal, Request, Response, RoomKey, RoomName, RoomRef, Seq, ServerFrame, Text, Ts, Uid,
    UserName, VersionVector, presence, stats,
};

/// The cluster's secret.
pub mod cluster_secret {
    pub use chat_protocol::cluster_secret::Secret;
}

/// Parses the line of a request.
pub mod decode {
    pub use chat_protocol::decode::{Rejected, decode};
}

/// The frames that [`ClientEvent`](crate::client::ClientEvent) and the store name.
pub mod server {
    pub use chat_protocol::server::{ErrorFrame, Place, Sent, Session};
}
