//! The items of the frames that tell an app of its rooms, and of what happens in them.

use std::ops::Not;

use serde::{Deserialize, Serialize};

use crate::server::Message;
use crate::{Origin, Seq, Ts, Uid};

/// An app that comes back gets the events of this many minutes.
pub const APP_REPLAY_MINUTES: u32 = 10;

/// Maximum deliveries of one `app_turn`, so that it fits into a line.
pub const REPORTED_DELIVERIES_MAX: usize = 200;

/// Maximum users of one `find_users`, so that the answer fits into a line.
pub const FOUND_USERS_MAX: usize = 200;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct AppRoom {
    pub room: String,
    /// Stays the same when the room is renamed or made private.
    pub id: String,
    /// The other names that lead to the room.
    pub former: Vec<String>,
    /// Empty for an app that only sends.
    pub topic: String,
    #[serde(skip_serializing_if = "Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub archived: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct AppEvent {
    /// The same at every node, and each time that the event is read.
    pub id: String,
    pub kind: AppEventKind,
    pub ts: Ts,
    /// The user who wrote or reacted. A deletion has the message's author.
    pub uid: Uid,
    /// The `id` of an [`AppRoom`]; for a direct message, the other user's `uid`.
    pub room_id: String,
    /// The message as it is now, without its reactions.
    pub message: Message,
    /// For a reply, the time of its thread's first message.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub thread: Option<Ts>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub emoji: Option<String>,
    /// For a reply, the author of its thread's first message.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub thread_uid: Option<Uid>,
    /// The place of the event in the log, by which `app_turn` reports its deliveries.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub position: Option<EventPosition>,
    /// The deliveries of this event that `app_turn` has reported.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<AppDelivery>>"))]
    pub deliveries: Vec<AppDelivery>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct EventPosition {
    pub origin: Origin,
    pub seq: Seq,
}

/// How often an app was sent an event, and whether it has confirmed it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct AppDelivery {
    pub position: EventPosition,
    /// The sender chooses it. An event can have several, as a mention has in Slack's API.
    pub id: String,
    pub attempts: u32,
    pub confirmed: bool,
}

/// The state of an app's connection. It only moves forward, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum TurnState {
    Waiting,
    /// The connection gets the app's events.
    Active,
    Closed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum AppEventKind {
    Message,
    Edit,
    Deletion,
    ReactionAdded,
    ReactionRemoved,
}
