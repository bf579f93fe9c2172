//! The state of the lists and viewers that show messages outside their room. `update::live_lists` keeps them current.

use std::time::Duration;

use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{MessageId, Ts};

/// The time after which the client repeats a reload that a busy node has rejected.
const RETRY_AFTER: Duration = Duration::from_secs(5);

/// A change that concerns the copies of messages.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ListChange<'a> {
    /// An edit, a deletion or a reaction.
    Updated(&'a MessageUpdate),
    /// The node no longer shows this message to the user.
    Gone(&'a MessageId),
    /// The messages before this time have expired: in this room, or everywhere.
    Expired { room: Option<&'a str>, before: Ts },
    /// The user may no longer read this room.
    RoomLost(&'a str),
    /// Any message may have changed, and only the node can tell which.
    Unknown,
}

/// Decides when a list is loaded again.
#[derive(Clone, Debug, Default)]
pub(crate) struct Freshness {
    /// Whether the node may have something else by now.
    pub is_stale: bool,
    /// Whether the last reload has failed for a passing reason.
    pub needs_retry: bool,
    since: Option<Ts>,
}

/// The message whose text, links or files a viewer shows.
#[derive(Clone, Debug)]
pub(crate) struct ViewedMessage {
    pub message: Message,
    pub freshness: Freshness,
}

impl ListChange<'_> {
    /// Applies the change to a copy. Returns false if the message must no longer be shown.
    pub(crate) fn apply(self, message: &mut Message) -> bool {
        if let ListChange::Updated(update) = self
            && update.id == message.id
        {
            message.apply(update);
        }
        !self.removes(&message.id, &message.room, message.ts)
    }

    /// Returns whether the change removes the message with this id, room and time.
    pub(crate) fn removes(self, id: &MessageId, room: &str, ts: Ts) -> bool {
        match self {
            ListChange::Updated(update) => update.deleted && update.id == *id,
            ListChange::Gone(gone) => gone == id,
            ListChange::Expired { room: only, before } => {
                ts < before && only.is_none_or(|only| only == room)
            }
            ListChange::RoomLost(lost) => lost == room,
            ListChange::Unknown => false,
        }
    }

    /// Returns the id and the new text of an edited message.
    pub(crate) fn edit(&self) -> Option<(&MessageId, &str)> {
        match self {
            ListChange::Updated(update) => Some((&update.id, update.text.as_deref()?)),
            _ => None,
        }
    }

    /// Returns whether a list has to be loaded again. Only the node knows whether an edited message still belongs in it.
    /// If the list `is_loading`, the node may have read its answer before the change.
    pub(crate) fn outdates(self, is_loading: bool, is_listed: impl Fn(&MessageId) -> bool) -> bool {
        match self {
            ListChange::Updated(update) if update.text.is_some() => {
                is_loading || is_listed(&update.id)
            }
            ListChange::Updated(update) => is_loading && update.deleted,
            ListChange::Gone(_) | ListChange::Expired { .. } | ListChange::RoomLost(_) => {
                is_loading
            }
            ListChange::Unknown => true,
        }
    }
}

impl Freshness {
    /// Returns true if the caller has to load the list now: it is stale, or older than `age_max`.
    pub(crate) fn take_due(&mut self, now: Ts, age_max: Option<Duration>) -> bool {
        let since = *self.since.get_or_insert(now);
        let age_max = if self.needs_retry {
            Some(RETRY_AFTER)
        } else {
            age_max
        };
        let is_old = age_max.is_some_and(|age_max| !since.is_within_last(age_max, now));
        let is_due = std::mem::take(&mut self.is_stale) || is_old;
        if is_due {
            self.since = Some(now);
            self.needs_retry = false;
        }
        is_due
    }
}

impl ViewedMessage {
    pub(crate) fn new(message: Message) -> ViewedMessage {
        ViewedMessage {
            message,
            freshness: Freshness::default(),
        }
    }
}
