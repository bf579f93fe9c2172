//! The loaded messages of a room, in order. They form a contiguous part of the room's history, called the window. The
//! client loads older and newer pages as the user scrolls.
//!
//! Invariant: the timeline holds each message once, by its id. Messages are sorted by timestamp and then by origin.
//! This holds even if messages arrive repeatedly or out of order, whether singly or in pages of the history.

use std::collections::{BTreeMap, HashMap, HashSet};

use chat_protocol::requests::PageEvent;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, Origin, Ts};

use self::live_buffer::LiveBuffer;
use super::ignored::IgnoredUsers;

pub(crate) mod authors;
pub(crate) mod folded;
mod live_buffer;
mod notices;
mod pagination;
mod posts;

/// Maximum number of loaded messages and notices of a room. If there are more, the timeline drops those farthest from
/// the scroll position. They load again when the user scrolls there.
pub const WINDOW_ITEMS_MAX: usize = 2000;

/// Maximum number of ignored messages to skip automatically. The client keeps loading pages while they contain only
/// messages of ignored users. At this limit, it stops until the user scrolls.
const SKIPPED_MAX: usize = 5_000;

/// The sort key of an entry in the timeline. Entries are sorted by timestamp, then by `origin`, and then by the
/// tie-breaker `tie`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ItemPosition {
    pub ts: Ts,
    pub origin: Origin,
    pub tie: u64,
}

/// An entry of the timeline.
#[derive(Clone, Debug, PartialEq)]
pub enum Item {
    Post(Box<Post>),
    /// The users who joined and left since the previous message or note, combined into one entry.
    Presence {
        came: Vec<String>,
        went: Vec<String>,
    },
    /// A note from the client itself, or the notice that the topic has changed.
    Note(Note),
    /// A row of a page's timeline, in its thread.
    PageEvent(PageEvent),
}

/// A message, and what this client knows about it.
#[derive(Clone, Debug, PartialEq)]
pub struct Post {
    pub message: Message,
    /// The number of nodes that have the message on disk, according to the acknowledgement. 0 if this client got no
    /// acknowledgement for it, which is always the case for other users' messages.
    pub copies: u32,
    /// Whether the message's author is ignored, so that the timeline hides the message.
    pub ignored: bool,
}

impl Item {
    pub(crate) fn post(&self) -> Option<&Post> {
        match self {
            Item::Post(post) => Some(post),
            Item::Presence { .. } | Item::Note(_) | Item::PageEvent(_) => None,
        }
    }

    pub fn is_shown(&self) -> bool {
        !matches!(self, Item::Post(post) if post.ignored)
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Note {
    pub text: String,
    /// Whether the note reports an error.
    pub wrong: bool,
}

/// Whether the history continues beyond the oldest or the newest loaded message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum HistoryEdge {
    /// All messages in this direction are loaded.
    #[default]
    End,
    /// There are more messages in this direction, and the client has not requested them.
    More,
    /// The client has requested more messages in this direction.
    Requested,
}

impl HistoryEdge {
    fn from_has_more(more: bool) -> HistoryEdge {
        if more {
            HistoryEdge::More
        } else {
            HistoryEdge::End
        }
    }
}

/// The result of inserting a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InsertResult {
    New,
    /// The message was loaded already. Its content or position may have changed.
    Known,
    /// The message lies outside the loaded range. It appears once the client loads the page that contains it.
    Outside,
}

#[derive(Clone, Debug, Default)]
pub struct Timeline {
    items: BTreeMap<ItemPosition, Item>,
    positions: HashMap<MessageId, ItemPosition>,
    pub older: HistoryEdge,
    pub newer: HistoryEdge,
    /// The latest messages and updates that the node has pushed live. If a page of history arrives later and lacks
    /// them, the timeline adds them.
    outside: LiveBuffer,
    ignored: IgnoredUsers,
    /// The number of ignored messages dropped since the user last scrolled or opened the room.
    skipped: usize,
    pub(crate) folded: folded::FoldedReplies,
    /// Whether the next read marker may pass replies, which have to stay unread in their threads.
    pub(crate) may_have_unread_replies: bool,
    /// Whether ignored messages were dropped. If the user stops ignoring their authors, the client must load these
    /// messages again.
    has_dropped_ignored: bool,
    /// The live buffer's cursor when the client requested the older page, and likewise for the newer page. A page may
    /// lack the live messages and updates after its cursor, so the timeline replays them after inserting the page.
    older_requested: u64,
    newer_requested: u64,
    /// The messages whose long blocks the user has unfolded.
    pub(crate) unfolded: HashSet<MessageId>,
    pub(crate) authors: authors::Authors,
}

impl Timeline {
    #[cfg(test)]
    pub fn len(&self) -> usize {
        self.items.len()
    }

    #[cfg(test)]
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Returns the messages and notices that are shown, from the oldest to the newest.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&ItemPosition, &Item)> {
        self.items.iter().filter(|(_, item)| self.shows(item))
    }

    /// Returns the messages and notices that are shown, from the position `place` on.
    pub fn from<'a>(
        &'a self,
        place: &ItemPosition,
    ) -> impl DoubleEndedIterator<Item = (&'a ItemPosition, &'a Item)> + use<'a> {
        let items = self.items.range(place.clone()..);
        items.filter(|(_, item)| self.shows(item))
    }

    /// Returns the messages and notices that are shown before the position `place`.
    pub fn before<'a>(
        &'a self,
        place: &ItemPosition,
    ) -> impl DoubleEndedIterator<Item = (&'a ItemPosition, &'a Item)> + use<'a> {
        let items = self.items.range(..place.clone());
        items.filter(|(_, item)| self.shows(item))
    }

    fn shows(&self, item: &Item) -> bool {
        let is_folded = |post: &Post| self.folded.hidden.contains(&post.message.id);
        if let Item::PageEvent(event) = item {
            let page = self.post(&event.page);
            return page.is_some_and(|page| !page.ignored && !page.message.deleted);
        }
        item.is_shown() && !item.post().is_some_and(is_folded)
    }

    pub fn message(&self, id: &MessageId) -> Option<&Message> {
        self.post(id).map(|post| &post.message)
    }

    pub fn post(&self, id: &MessageId) -> Option<&Post> {
        self.items.get(self.positions.get(id)?)?.post()
    }

    pub fn post_mut(&mut self, id: &MessageId) -> Option<&mut Post> {
        match self.items.get_mut(self.positions.get(id)?) {
            Some(Item::Post(post)) => Some(post),
            Some(Item::Presence { .. } | Item::Note(_) | Item::PageEvent(_)) | None => None,
        }
    }

    pub fn posts_mut(&mut self) -> impl Iterator<Item = &mut Post> {
        self.items.values_mut().filter_map(|item| match item {
            Item::Post(post) => Some(&mut **post),
            Item::Presence { .. } | Item::Note(_) | Item::PageEvent(_) => None,
        })
    }

    /// Hides the messages of these users, and shows the messages of all others. Returns false if the caller must reload
    /// the messages, because those of a formerly ignored user may have been dropped.
    pub fn ignore(&mut self, ignored: &IgnoredUsers) -> bool {
        let is_whole = !self.has_dropped_ignored || self.ignored.is_subset(ignored);
        self.ignored.clone_from(ignored);
        self.folded.inputs = None;
        for post in self.posts_mut() {
            post.ignored = ignored.hides(&post.message.uid, &post.message.from);
        }
        is_whole
    }

    /// Returns whether the client has dropped so many ignored messages that it should load no further page until the
    /// user scrolls.
    pub fn has_skipped_many(&self) -> bool {
        self.skipped >= SKIPPED_MAX
    }

    /// Lets the client load pages again after the user has scrolled.
    pub fn reset_skipped(&mut self) {
        self.skipped = 0;
    }

    /// Drops the messages of ignored users, so that they do not count towards the maximum of loaded items. Keeps the
    /// oldest and the newest message, because requests for further pages need their times.
    fn drop_ignored(&mut self) {
        if self.ignored.is_empty() {
            return;
        }
        let oldest = self.oldest_position();
        let newest = self.newest_position().cloned();
        let held = self.items.len();
        let places = &mut self.positions;
        self.items.retain(|place, item| match item {
            Item::Post(post) if post.ignored => {
                let outermost = Some(place) == oldest.as_ref() || Some(place) == newest.as_ref();
                if !outermost {
                    places.remove(&post.message.id);
                }
                outermost
            }
            Item::Post(_) | Item::Presence { .. } | Item::Note(_) | Item::PageEvent(_) => true,
        });
        let gone = held - self.items.len();
        self.has_dropped_ignored |= gone > 0;
        self.skipped += gone;
    }

    /// Shows a message even if its author is ignored, because the user has jumped to it.
    pub fn reveal(&mut self, id: &MessageId) {
        self.folded.inputs = None;
        if let Some(post) = self.post_mut(id) {
            post.ignored = false;
        }
    }

    /// Returns all messages from the newest to the oldest, including hidden ones.
    pub fn messages_newest_first(&self) -> impl Iterator<Item = &Message> {
        let posts = self.items.values().rev().filter_map(Item::post);
        posts.map(|post| &post.message)
    }

    /// Returns the timestamp of the oldest loaded message. A request for the next older page starts there.
    pub fn oldest_ts(&self) -> Option<Ts> {
        Some(self.items.values().find_map(Item::post)?.message.ts)
    }

    pub fn oldest_position(&self) -> Option<ItemPosition> {
        let mut posts = self.items.iter();
        let (place, _) = posts.find(|(_, item)| matches!(item, Item::Post(_)))?;
        Some(place.clone())
    }

    fn newest_position(&self) -> Option<&ItemPosition> {
        let mut posts = self.items.iter().rev();
        let (place, _) = posts.find(|(_, item)| matches!(item, Item::Post(_)))?;
        Some(place)
    }

    /// Returns the timestamp of the newest loaded message. A request for the next newer page starts there.
    pub fn newest_ts(&self) -> Option<Ts> {
        self.messages_newest_first()
            .next()
            .map(|message| message.ts)
    }

    pub fn position(&self, id: &MessageId) -> Option<&ItemPosition> {
        self.positions.get(id)
    }

    /// Drops all loaded items, and sets whether older and newer messages exist.
    pub fn reset(&mut self, older: HistoryEdge, newer: HistoryEdge) {
        *self = Timeline {
            older,
            newer,
            outside: std::mem::take(&mut self.outside),
            may_have_unread_replies: self.may_have_unread_replies,
            ignored: std::mem::take(&mut self.ignored),
            authors: std::mem::take(&mut self.authors),
            ..Timeline::default()
        };
    }

    /// Drops the items that are older than `before`, and returns the ids of their messages.
    pub(crate) fn drop_before(&mut self, before: Ts) -> HashSet<MessageId> {
        self.items.retain(|place, _| place.ts >= before);
        let dropped = self.positions.extract_if(|_, place| place.ts < before);
        let dropped: HashSet<MessageId> = dropped.map(|(id, _)| id).collect();
        if !dropped.is_empty() {
            self.folded.inputs = None;
            self.older = HistoryEdge::from_has_more(false);
        }
        dropped
    }

    /// Drops the items farthest from the scroll position `reader` until at most [`WINDOW_ITEMS_MAX`] are left. If
    /// `reader` is `None`, drops the oldest items.
    pub fn trim(&mut self, reader: Option<&ItemPosition>) {
        self.drop_ignored();
        self.drop_hidden_replies();
        let surplus = self.items.len().saturating_sub(WINDOW_ITEMS_MAX);
        if surplus == 0 {
            return;
        }
        let newer_than_reader = reader.map_or(0, |place| self.items.range(place..).count());
        for _ in 0..surplus {
            let from_newest = newer_than_reader > WINDOW_ITEMS_MAX / 2;
            let dropped = if from_newest {
                self.newer = HistoryEdge::More;
                self.items.pop_last()
            } else {
                self.older = HistoryEdge::More;
                self.items.pop_first()
            };
            if let Some((_, Item::Post(post))) = dropped {
                self.positions.remove(&post.message.id);
            }
        }
    }
}

pub fn position_of(message: &Message) -> ItemPosition {
    ItemPosition {
        ts: message.ts,
        origin: message.origin.clone(),
        tie: message.seq,
    }
}

#[cfg(test)]
mod tests;
