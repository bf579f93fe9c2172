//! The offline copy: the messages that a client keeps, so that they can be read without a server.
//!
//! The client sends the `key` of each room that it has, and the `since` of its last answer. The node sends only what has
//! changed since, or the whole room if the key is out of date.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::Page;
use super::restore::Restore;
use crate::server::Message;
use crate::{MessageId, Ts, Uid, VersionVector};

/// A request names at most this many rooms.
pub const ROOMS_MAX: usize = 200;
/// The newest messages of each room: a few screens.
pub const NEWEST_MAX: usize = 50;
/// With `threads`: the newest replies of each room, and of each thread that has a pin.
pub const REPLIES_MAX: usize = 50;

/// The replies in all pinned threads of a room.
pub const PIN_REPLIES_MAX: usize = 500;

/// Clients keep the text files of pinned messages: the size of one, and of all together.
pub const FILE_BYTES_MAX: u64 = 256 * 1024;
pub const ALL_FILES_BYTES_MAX: u64 = 8 * 1024 * 1024;

/// The newest pinned messages of each room.
pub const PINS_MAX: usize = 100;
/// The last saved messages, of all rooms together.
pub const SAVED_MAX: usize = 100;
/// A client deletes its copy after this many days without a connection, because the device may be lost.
pub const EXPIRY_DAYS: u32 = 30;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct CopyPage {
    /// Whether the client may write the copy to its disk. Otherwise it keeps the copy in memory only.
    pub persist: bool,
    /// A large room continues on the next page. The client drops the rooms that no page has.
    pub rooms: Vec<CopiedRoom>,
    /// That of the first page goes into the next request for changes.
    pub since: VersionVector,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next: Option<String>,
    /// On the first page, if the client's keys are from before this restore. The page then replaces the rooms, so the
    /// client has to look for lost messages first.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub restore: Option<Restore>,
    /// The people who were erased after a recent restore. The client deletes their lost messages, which no node knows.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub erased: Option<Vec<Uid>>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct CopiedRoom {
    pub room: String,
    /// If present, the client replaces all that it has of the room.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reset: Option<CopyScope>,
    /// New, changed and deleted messages. The client keeps those that are pinned or within the scope.
    pub messages: Vec<Message>,
    /// Present if the request had `threads`, and some of the messages are in one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub threads: Option<CopiedThreads>,
}

/// Describes the threads of some messages. The client adds this to what it knows.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct CopiedThreads {
    /// For each thread's first message, the number of all replies, including those that the copy leaves out.
    pub replies: BTreeMap<String, u32>,
    /// The thread's first message, for each reply that answers another reply.
    pub roots: BTreeMap<String, MessageId>,
    /// The replies that were also sent to the room.
    pub broadcasts: Vec<MessageId>,
}

/// Says which messages of a room belong into the copy.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct CopyScope {
    pub key: String,
    /// The copy has all messages from this time on; 0 if the room has no older ones. With `threads`, it may lack replies.
    pub from: Ts,
    pub saved: Vec<SavedMark>,
    /// Messages expire after this many days.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub retention: Option<u32>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct SavedMark {
    pub id: MessageId,
    pub saved_at: Ts,
}

impl Page for CopyPage {
    type Position = String;

    fn next(&self) -> Option<String> {
        self.next.clone()
    }

    fn with_earlier(mut self, earlier: Option<Self>) -> Self {
        if let Some(earlier) = earlier {
            self.rooms.splice(..0, earlier.rooms);
            self.since = earlier.since;
            self.restore = earlier.restore;
        }
        self
    }
}
