//! The protocol as plain data, without any I/O. A client sends [`Request`]s and gets [`ServerFrame`]s, each as a line of
//! JSON. `docs/PROTOCOL.md` describes them, and also the newer requests that have no type here.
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

pub use chat_protocol::{
    Body, Claim, ClientFrame, ErrorCode, Event, FIRST_ROOM, HistoryRange, MessageId, NameKey,
    Nonce, Origin, Re, Refusal, Request, RoomKey, RoomName, RoomRef, Seq, ServerFrame, Text, Ts,
    Uid, UserName, VersionVector, decode, presence, server, soft, stats,
};
#[doc(hidden)]
pub use chat_protocol::{
    client, encode, error, is_name_char, line, outgoing_text, printed, retired, ticket_code,
};

/// Formats the answers to requests about people (accounts, ranks, invitations) as text, for the terminal client,
/// `telnet` and a shell.
#[doc(hidden)]
pub mod account_text {
    pub use chat_protocol::account_text::{hook_address, kept_for, lines, manager_text, rank_text};
}

/// Requests and answers about people.
pub mod accounts {
    pub use chat_protocol::accounts::{
        APP_TOKEN_PREFIX, Access, AccountAnswer, AccountRequest, AuditEntry, DeviceInfo, NewTicket,
        PersonInfo, SessionToken, TICKET_CHARS, TicketCode, TicketInfo, UnconfirmedNode, UserRef,
    };
}

/// The link between a web bridge (`chat-web`, which serves browsers) and a node.
#[doc(hidden)]
pub mod bridge {
    pub use chat_protocol::bridge::{
        Auth, BRIDGE_SILENCE_MAX_MS, BridgeHello, BridgeReady, Challenge, EventPosition, Handle,
        Hello, LINK_LINE_BYTES_MAX, LINK_PING_EVERY_MS, LINK_SESSIONS_MAX, LINK_SILENCE_MAX_MS,
        LinkNonce, Place, Ready, SessionId, ToBridge, ToNode, lines,
    };

    /// The handshake in which a web bridge and a node prove to each other that they know the cluster's secret, in
    /// four lines (the last one is wrapped here).
    pub mod handshake {
        pub use chat_protocol::bridge::handshake::{
            ACCESS_MARK, Auth, BridgeHello, BridgeReady, Challenge, Hello, LINK_VERSION, LinkNonce,
            ROOMS_MARK, Ready, TLS_MARK,
        };
    }
}

/// The cluster's secret and the keys derived from it.
pub mod cluster_secret {
    pub use chat_protocol::cluster_secret::{SECRET_BYTES_MIN, Secret};
}

/// Dates in search queries, such as `before:2026-11-01`.
#[doc(hidden)]
pub mod dates {
    pub use chat_protocol::dates::{in_microseconds, parse_time};
}

/// The events in the log.
#[doc(hidden)]
pub mod event {
    pub use chat_protocol::event::{Body, Event};
}

/// Facts.
pub mod fact {
    pub use chat_protocol::fact::{
        Author, Change, Fact, Forward, ImportedPerson, PasswordHash, Rank, RoomRole, TicketId,
        TicketPurpose, TokenId,
    };
}

/// Ids of users, messages and events, and times.
#[doc(hidden)]
pub mod ids {
    pub use chat_protocol::ids::{MessageId, Nonce, Origin, Seq, Ts, Uid, VersionVector};
}

/// Every limit of the protocol, with its unit and its reason.
pub mod limits {
    pub use chat_protocol::limits::{
        CLOCK_AHEAD_MAX_US, DEVICE_CHARS_MAX, EMOJI_BYTES_MAX, HISTORY_DEFAULT, HISTORY_MAX,
        JSON_DEPTH_MAX, LATE_AFTER_US, LINE_BYTES_MAX, Limits, NAME_CHARS_MAX, NONCE_BYTES_MAX,
        PAGE_BYTES, PEER_ORIGINS_MAX, PROTOCOL_VERSION, QUERY_CHARS_MAX, QUERY_PREFIX_CHARS_MIN,
        QUERY_TERMS_MAX, RE_BYTES_MAX, ROOM_CHARS_MAX, ROOM_USERS_LISTED, SEARCH_DEFAULT,
        SERVER_LINE_BYTES_MAX, SESSION_ROOMS_MAX, SINCE_ORIGINS_MAX, TEXT_CHARS_MAX,
        TOPIC_CHARS_MAX,
    };
}

/// Names of users and rooms.
#[doc(hidden)]
pub mod names {
    pub use chat_protocol::names::{
        FIRST_ROOM, NameKey, PRIVATE_PREFIX, RoomKey, RoomName, RoomRef, UserName, is_letter,
        is_name_char,
    };
}

/// Passwords as clients send them, and the rules for new ones.
pub mod password {
    pub use chat_protocol::password::{PASSWORD_CHARS_MIN, Password};
}

/// The protocol between nodes on the peer port.
pub mod peer {
    pub use chat_protocol::peer::Incarnation;
    #[doc(hidden)]
    pub use chat_protocol::peer::{
        Hello, PEER_FRAME_BYTES_MAX, PEER_PROTOCOL, PEER_PROTOCOL_WITH_FACTS, PeerBuffer,
        PeerFrame, PeerFrameError, Piece, event_bytes_max,
    };
}

/// The public URL of the web app, which a web bridge (`chat-web`) serves.
pub mod public_url {
    pub use chat_protocol::public_url::{BadPublicUrl, PublicUrl};
}

#[doc(hidden)]
pub mod secret {
    pub use chat_protocol::secret::{SECRET_BYTES_MIN, Secret};
}

/// The texts, topics and emoji that users write.
#[doc(hidden)]
pub mod text {
    pub use chat_protocol::text::{
        Text, act, clean, clean_to_edit, device_name, parse_emoji, parse_reason, parse_topic,
        without_sequences,
    };
}
