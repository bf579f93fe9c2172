//! Every limit of the protocol, with its unit and its reason. `docs/PROTOCOL.md` lists them.

use serde::{Deserialize, Serialize};

/// The version of the protocol. A server announces it in its first frame, `connect`.
pub const PROTOCOL_VERSION: u32 = 1;

/// Greatest length of a client's line in bytes, without its line end. The longest chat message fits even if JSON
/// escapes each of its characters.
pub const LINE_BYTES_MAX: usize = 64 * 1024;

/// Greatest length of a line that a server sends, in bytes.
pub const SERVER_LINE_BYTES_MAX: usize = 1024 * 1024;

/// Bytes after which a page of messages ends, even if it has fewer messages than the client requested. The page's field
/// `more` then tells the client that further messages exist.
pub const PAGE_BYTES: usize = 256 * 1024;

/// Greatest length of a message's text, in Unicode scalar values.
pub const TEXT_CHARS_MAX: usize = 4000;

/// Greatest length of a topic, in Unicode scalar values. A topic must fit on one line above the room.
pub const TOPIC_CHARS_MAX: usize = 300;

/// Greatest length of a device's description, such as `Firefox on Linux`, in characters. The rest is cut off.
pub const DEVICE_CHARS_MAX: usize = 60;

/// Greatest length of a user's name, in characters.
pub const NAME_CHARS_MAX: usize = 32;

/// Maximum length of a room's name, in characters.
pub const ROOM_CHARS_MAX: usize = 48;

/// Greatest number of messages in one answer to a `history` request.
pub const HISTORY_MAX: usize = 200;

/// Number of messages in the answer to a `join` or `history` request, if the client does not request another number.
pub const HISTORY_DEFAULT: usize = 50;

/// Number of messages in the answer to a `search` request, if the client does not request another number.
pub const SEARCH_DEFAULT: usize = 20;

/// Greatest length of a search query, in Unicode scalar values: far more than anybody types, but still quick to parse.
pub const QUERY_CHARS_MAX: usize = 1000;

/// Greatest number of words, phrases and filters in a search query. Each of them costs a separate lookup.
pub const QUERY_TERMS_MAX: usize = 32;

/// Least length of a prefix in a search (`de*`), in characters. A shorter prefix would match nearly every message.
pub const QUERY_PREFIX_CHARS_MIN: usize = 2;

/// Greatest length of a nonce, in bytes.
pub const NONCE_BYTES_MAX: usize = 64;

/// Greatest length of `re` (the id that a client gives to a request), in bytes, without its quotes in JSON.
pub const RE_BYTES_MAX: usize = 64;

/// Greatest length of an emoji, in bytes. The longest ones, which show families, have about 40.
pub const EMOJI_BYTES_MAX: usize = 64;

/// Greatest number of logs that a client's version vector (`since`) may name: far more than any cluster has had.
pub const SINCE_ORIGINS_MAX: usize = 1024;

/// Greatest number of logs that a version vector between two nodes may name. More would not fit into a frame.
pub const PEER_ORIGINS_MAX: usize = 65_536;

/// Greatest number of levels of nested arrays and objects in a line.
pub const JSON_DEPTH_MAX: usize = 16;

/// Greatest number of rooms that a session may be in.
pub const SESSION_ROOMS_MAX: usize = 200;

/// Greatest number of users that a `room` frame lists. If a room has more, the answer to `who` lists them all.
pub const ROOM_USERS_LISTED: usize = 100;

/// How far, in microseconds, an event's timestamp may be ahead of the local clock and still be trusted. To keep events
/// in order, a node gives each new event a later timestamp than all events that it has stored. It makes an exception
/// for events that are further ahead than this limit, because they probably come from a wrong clock.
pub const CLOCK_AHEAD_MAX_US: i64 = 10_000_000;

/// A node marks a message as late if the message arrives more than this many microseconds after its time `ts`, and the
/// room already has newer messages. Clients then show that the message came late.
pub const LATE_AFTER_US: i64 = 5_000_000;

/// The limits that `connect` reports to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Limits {
    /// Maximum length of a line from a client, in bytes.
    pub line: u32,
    /// Maximum length of a text, in Unicode scalar values.
    pub text: u32,
    /// Maximum length of a user's name, in Unicode scalar values.
    pub name: u32,
    /// Maximum length of a room's name, in characters.
    pub room: u32,
    /// Maximum number of messages in one answer to a `history` request.
    pub history: u32,
}

impl Limits {
    /// The limits of this version.
    pub const CURRENT: Limits = Limits {
        line: LINE_BYTES_MAX as u32,
        text: TEXT_CHARS_MAX as u32,
        name: NAME_CHARS_MAX as u32,
        room: ROOM_CHARS_MAX as u32,
        history: HISTORY_MAX as u32,
    };
}
