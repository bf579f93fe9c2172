//! Collects what the readers find, and turns it into valid people, rooms and posts.

mod lists;

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use chat_protocol::control::RoomListing;
use chat_protocol::fact::ImportedPerson;
use chat_protocol::fact::imports::{ImportedAccess, ImportedProfile};
use chat_protocol::files::NAMED_FILE_PREFIX;
use chat_protocol::limits::TOPIC_CHARS_MAX;
use chat_protocol::text::{clean, parse_emoji, parse_topic};
use chat_protocol::{MessageId, Nonce, RoomKey, RoomName, Ts, Uid, UserName, outgoing_text};

pub(super) use self::lists::{Listing, Profile, newest};
use super::files::Bundle;
use super::history::{
    ImportedHistory, ImportedReaction, ImportedTopic, Parent, Pin, Posts, StoredPost,
};
use super::limits;
use super::names::{self, ImportedNames};
use super::skipped::{Skipped, SkippedCounts};

/// The content of all files of one import. Readers name people and rooms by ids from [`super::ids::uid`].
#[derive(Default)]
pub(super) struct Archive {
    names: ImportedNames,
    people: BTreeMap<Uid, ImportedPerson>,
    profiles: BTreeMap<Uid, ImportedProfile>,
    /// By their ids.
    listings: BTreeMap<String, RoomListing>,
    post_counts: HashMap<Uid, usize>,
    open_rooms: HashMap<Uid, RoomName>,
    private_rooms: HashSet<Uid>,
    used_rooms: HashMap<RoomKey, UsedRoom>,
    topics: BTreeMap<RoomKey, SourceTopic>,
    posts: Posts,
    kept_names: HashMap<Uid, UserName>,
    pub skipped: SkippedCounts,
    /// For the summary.
    pub notes: Vec<String>,
    administrators: Vec<String>,
    /// Deleted posts that come only because their threads begin with them.
    pub deleted_posts: HashSet<Nonce>,
    /// If `chat export --all` has written the files, the id that one message has in its own chat.
    pub original_id: Option<MessageId>,
}

/// A message as the source has it. Its author, and those of its reactions, must have been added as people.
pub(super) struct ImportedPost {
    pub room: RoomKey,
    pub author: Uid,
    pub nonce: Nonce,
    /// The id that version 0.2.0 gave the message, if that was another one.
    pub former_id: Option<MessageId>,
    pub ts: Ts,
    /// The text after the last edit. It may be empty or too long.
    pub markdown: String,
    pub reply_to: Option<Parent>,
    pub edited: Option<Ts>,
    pub reactions: Vec<ImportedReaction>,
    pub pin: Pin,
    /// Whether it is a reply that was also sent to the room.
    pub is_broadcast: bool,
}

pub(super) struct ImportedPrivateRoom {
    name: RoomName,
    label: RoomName,
}

/// A room with a post. A topic needs an author and a time, which most sources do not record. The room's first writer and
/// its last post stand in.
struct UsedRoom {
    index: u32,
    first_writer: Uid,
    last: Ts,
}

struct SourceTopic {
    text: String,
    is_cut: bool,
    /// `None` if the source does not record the time.
    ts: Option<Ts>,
}

impl ImportedPost {
    /// Returns an empty post that follows this one directly.
    pub(super) fn continuation(&self, nonce: Nonce) -> ImportedPost {
        ImportedPost {
            room: self.room.clone(),
            author: self.author.clone(),
            nonce,
            former_id: None,
            ts: self.ts,
            markdown: String::new(),
            reply_to: self.reply_to.clone(),
            edited: None,
            reactions: Vec::new(),
            pin: Pin::Unknown,
            is_broadcast: self.is_broadcast,
        }
    }
}

impl ImportedPrivateRoom {
    pub(super) fn key(&self) -> RoomKey {
        RoomKey::Room(self.name.clone())
    }
}

impl Archive {
    /// Returns `uid`. A person who was added before keeps the first name.
    pub(super) fn add_person(&mut self, uid: Uid, name: &str) -> Uid {
        self.people
            .entry(uid.clone())
            .or_insert_with(|| ImportedPerson {
                uid: uid.clone(),
                name: self
                    .kept_names
                    .remove(&uid)
                    .unwrap_or_else(|| self.names.new_person(name)),
                rooms: Vec::new(),
            });
        uid
    }

    /// Lets a person of an earlier run keep their name, whatever the files say.
    pub(super) fn keep_name(&mut self, uid: Uid, name: UserName) {
        self.names.reserve(&name);
        self.kept_names.insert(uid, name);
    }

    pub(super) fn has_person(&self, uid: &Uid) -> bool {
        self.people.contains_key(uid)
    }

    pub(super) fn name_of(&self, person: &Uid) -> &UserName {
        &self.people[person].name
    }

    pub(super) fn add_open_room(&mut self, id: Uid, name: &str) -> RoomKey {
        let room = self.open_rooms.entry(id);
        RoomKey::Room(room.or_insert_with(|| self.names.new_room(name)).clone())
    }

    /// Labels need not differ, because the node numbers equal labels for each member.
    pub(super) fn add_private_room(&mut self, id: Uid, label: &str) -> ImportedPrivateRoom {
        let name = RoomName::of_private_room(&id);
        self.private_rooms.insert(id);
        let label = names::room_name(label);
        ImportedPrivateRoom { name, label }
    }

    pub(super) fn add_member(&mut self, room: &ImportedPrivateRoom, person: &Uid) {
        if let Some(person) = self.people.get_mut(person)
            && !person.rooms.iter().any(|(name, _)| *name == room.name)
        {
            person.rooms.push((room.name.clone(), room.label.clone()));
        }
    }

    /// Adds a direct conversation, or a group message. Returns `None` without members.
    pub(super) fn add_conversation(
        &mut self,
        id: Uid,
        members: &[Uid],
        as_of: Ts,
    ) -> Option<RoomKey> {
        match members {
            [] => None,
            [only] => Some(RoomKey::direct(only, only)),
            [one, other] => Some(RoomKey::direct(one, other)),
            _ => {
                let names = members.iter().map(|uid| self.name_of(uid).as_str());
                let label = names.collect::<Vec<_>>().join("-");
                let room = self.add_private_room(id, &label);
                let members = Some(members.iter().cloned().collect());
                let listing = Listing {
                    members,
                    as_of,
                    ..Listing::default()
                };
                self.list_private_room(&room, ImportedAccess::Conversation, listing);
                Some(room.key())
            }
        }
    }

    /// Keeps the newest topic of each room, shortened to one valid line.
    pub(super) fn set_topic(&mut self, room: &RoomKey, text: &str, ts: Option<Ts>) {
        let whole = clean(text, false);
        let line: String = whole.chars().take(TOPIC_CHARS_MAX).collect();
        let ts = ts.filter(|ts| ts.0 > 0);
        let is_cut = line.len() < whole.len();
        if let Ok(text) = parse_topic(&line)
            && !text.is_empty()
            && self.topics.get(room).is_none_or(|known| known.ts <= ts)
        {
            let topic = SourceTopic { text, is_cut, ts };
            self.topics.insert(room.clone(), topic);
        }
    }

    /// Adds a message with its edit and its reactions. Returns whether it can be imported.
    pub(super) fn add_post(&mut self, mut post: ImportedPost) -> Result<bool, String> {
        let texts = outgoing_text::messages(&post.markdown);
        if texts.is_empty() {
            self.skipped.add(Skipped::EmptyMessages, 1);
            return Ok(false);
        }
        if post.ts.0 <= 0 {
            self.skipped.add(Skipped::UndatedMessages, 1);
            return Ok(false);
        }
        let is_invalid = |reaction: &mut ImportedReaction| parse_emoji(&reaction.emoji).is_err();
        let invalid = post.reactions.extract_if(.., is_invalid).count();
        self.skipped.add(Skipped::Reactions, invalid);
        let room = self.use_room(&post);
        *self.post_counts.entry(post.author.clone()).or_default() += 1;
        self.check_limits()?;
        let stored = StoredPost {
            author: post.author,
            nonce: post.nonce,
            former_id: post.former_id,
            texts: texts.iter().map(|text| text.as_str().to_owned()).collect(),
            reply_to: post.reply_to,
            reactions: post.reactions,
            pin: post.pin,
            is_broadcast: post.is_broadcast,
        };
        self.posts.add(&stored, room, post.ts, post.edited)?;
        Ok(true)
    }

    pub(super) fn check_limits(&self) -> Result<(), String> {
        let listed = self.open_rooms.len() + self.private_rooms.len();
        limits::ROOMS.check(listed.max(self.used_rooms.len()))?;
        limits::PEOPLE.check(self.people.len())
    }

    /// Appends a line for each attached file, and counts the files as skipped.
    pub(super) fn with_file_names<'a>(
        &mut self,
        mut markdown: String,
        names: impl Iterator<Item = &'a str>,
    ) -> String {
        for name in names {
            self.skipped.add(Skipped::Attachments, 1);
            push_file_name(&mut markdown, name);
        }
        markdown
    }

    pub(super) fn skip_links(&mut self, bundle: &Bundle) {
        for link in bundle.links() {
            let place = || bundle.path_of(link).display().to_string();
            self.skipped.add_at(Skipped::Links, 1, place);
        }
    }

    pub(super) fn into_history(mut self) -> Result<ImportedHistory, String> {
        self.count_empty_rooms();
        self.remove_contradictory_rooms();
        self.posts.link()?;
        let topics = self.dated_topics();
        let listings = self.finish_lists();
        let channels = self
            .open_rooms
            .into_iter()
            .map(|(id, name)| (id.to_string(), name));
        let mut rooms: Vec<(RoomKey, UsedRoom)> = self.used_rooms.into_iter().collect();
        rooms.sort_unstable_by_key(|(_, used)| used.index);
        let name_of = |person: &ImportedPerson| (person.uid.clone(), person.name.clone());
        if !self.administrators.is_empty() {
            self.notes.push(format!("an import makes nobody an administrator; `chat user role` does. The other chat had: {}", self.administrators.join(", ")));
        }
        let mut history = ImportedHistory {
            notes: self.notes,
            deleted_posts: self.deleted_posts,
            original_id: self.original_id,
            private_channels: self
                .private_rooms
                .into_iter()
                .map(|id| (RoomName::of_private_room(&id), id))
                .collect(),
            names: self.people.values().map(name_of).collect(),
            people: self.people.into_values().collect(),
            profiles: self.profiles.into_values().collect(),
            listings,
            channels: channels.collect(),
            shown_names: HashMap::new(),
            post_counts: self.post_counts,
            rooms: rooms.into_iter().map(|(room, _)| room).collect(),
            topics,
            posts: self.posts,
            renamed: self.names.renamed,
            skipped: self.skipped,
        };
        history.remove_empty_private_rooms();
        Ok(history)
    }

    /// Returns the index of the post's room.
    fn use_room(&mut self, post: &ImportedPost) -> u32 {
        let index = self.used_rooms.len() as u32;
        let room = self.used_rooms.entry(post.room.clone());
        let room = room.or_insert_with(|| UsedRoom {
            index,
            first_writer: post.author.clone(),
            last: post.ts,
        });
        room.last = room.last.max(post.ts).max(post.edited.unwrap_or_default());
        room.index
    }

    fn count_empty_rooms(&mut self) {
        let is_empty =
            |room: &RoomName| !self.used_rooms.contains_key(&RoomKey::Room(room.clone()));
        let open = self.open_rooms.values().filter(|room| is_empty(room));
        for room in BTreeSet::from_iter(open) {
            self.skipped
                .add_at(Skipped::EmptyRooms, 1, || room.to_string());
        }
        // Private rooms are only counted, because their names can be confidential.
        let private = self.private_rooms.iter().map(RoomName::of_private_room);
        let private = private.filter(is_empty).count();
        self.skipped.add_at(Skipped::EmptyRooms, private, || {
            format!("{private} private")
        });
    }

    /// Empties each open room that the files also list as private.
    fn remove_contradictory_rooms(&mut self) {
        let mut indexes = HashSet::new();
        for id in &self.private_rooms {
            if let Some(room) = self.open_rooms.get(id).cloned().map(RoomKey::Room) {
                self.topics.remove(&room);
                indexes.extend(self.used_rooms.get(&room).map(|used| used.index));
            }
        }
        let entries = &mut self.posts.entries;
        let removed = entries.extract_if(.., |entry| indexes.contains(&entry.room));
        self.skipped.add(Skipped::UnlistedMessages, removed.count());
    }

    fn dated_topics(&mut self) -> BTreeMap<u32, ImportedTopic> {
        let mut dated = BTreeMap::new();
        for (room, SourceTopic { text, is_cut, ts }) in std::mem::take(&mut self.topics) {
            if let Some(used) = self.used_rooms.get(&room) {
                self.skipped.add(Skipped::LongTopics, usize::from(is_cut));
                let ts = ts.unwrap_or(used.last);
                let author = used.first_writer.clone();
                dated.insert(used.index, ImportedTopic { text, ts, author });
            }
        }
        dated
    }
}

/// Appends the line that stands for a file that does not come.
pub(super) fn push_file_name(markdown: &mut String, name: &str) {
    let separator = if markdown.is_empty() { "" } else { "\n" };
    let name = clean(name, false).replace('`', "'");
    *markdown += &format!("{separator}{NAMED_FILE_PREFIX}{name}`");
}

#[cfg(test)]
mod tests;
