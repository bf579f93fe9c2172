//! The result of reading all files: what goes to the node, and what cannot be imported.

mod events;
mod posts;

use std::collections::{BTreeMap, HashMap, HashSet};

use chat_protocol::control::RoomListing;
use chat_protocol::fact::ImportedPerson;
use chat_protocol::fact::imports::ImportedProfile;
use chat_protocol::{MessageId, Nonce, RoomKey, RoomName, Ts, Uid, UserName};

pub(super) use self::posts::{Identity, ImportedReaction, Parent, Pin, Posts, StoredPost, Thread};
use super::skipped::SkippedCounts;

pub(super) struct ImportedHistory {
    /// The people whom the node is to record.
    pub people: Vec<ImportedPerson>,
    pub profiles: Vec<ImportedProfile>,
    pub listings: Vec<RoomListing>,
    /// The names of the open channels, by their ids.
    pub channels: BTreeMap<String, RoomName>,
    /// The present names of open rooms, by their names in the log.
    pub shown_names: HashMap<RoomName, RoomName>,
    /// The names of all people in the files.
    pub names: HashMap<Uid, UserName>,
    /// How many posts each person has written.
    pub post_counts: HashMap<Uid, usize>,
    pub rooms: Vec<RoomKey>,
    /// By the index in `rooms`.
    pub topics: BTreeMap<u32, ImportedTopic>,
    pub posts: Posts,
    /// Each name that had to change, with its replacement.
    pub renamed: Vec<(String, String)>,
    pub skipped: SkippedCounts,
    pub notes: Vec<String>,
    pub deleted_posts: HashSet<Nonce>,
    pub original_id: Option<MessageId>,
    /// For each private room, the id that its channel would have as an open one.
    pub private_channels: HashMap<RoomName, Uid>,
}

pub(super) struct ImportedTopic {
    pub text: String,
    pub ts: Ts,
    pub author: Uid,
}

impl ImportedHistory {
    /// Returns the indexes of the rooms that have a post.
    pub(super) fn used_rooms(&self) -> HashSet<u32> {
        let kept = self.posts.entries.iter().filter(|entry| !entry.is_removed);
        kept.map(|entry| entry.room).collect()
    }

    pub(super) fn remove_empty_private_rooms(&mut self) {
        let used = self.used_rooms().into_iter();
        let rooms: HashSet<&RoomKey> = used.map(|at| &self.rooms[at as usize]).collect();
        for person in &mut self.people {
            person
                .rooms
                .retain(|(room, _)| rooms.contains(&RoomKey::Room(room.clone())));
        }
    }
}
