//! Reads Mattermost's bulk export: lines of JSON with the version, then channels, then users, then posts.

mod attachments;
mod lines;
#[cfg(test)]
mod tests;

use std::collections::{HashMap, HashSet};
use std::ops::Range;
use std::path::PathBuf;

use chat_markup::slack_markup::{mattermost_attachments, mattermost_text};
use chat_protocol::files::{FileMessage, MESSAGE_FILES_MAX};
use chat_protocol::limits::TEXT_CHARS_MAX;
use chat_protocol::{MessageId, RoomKey, Ts, Uid};
use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_json::value::RawValue;

pub(super) use self::attachments::Attachments;
use self::attachments::{AttachedFile, file_name};
use self::lines::{MattermostLine, MattermostPost};
use super::archive::{Archive, ImportedPost, ImportedPrivateRoom, push_file_name};
use super::files::{self, JsonFormat, MIB, ReadError};
use super::history::{ImportedReaction, Parent};
use super::ids::{self, Occurrences};
use super::skipped::Skipped;
use super::{limits, names};

/// Mattermost writes a whole thread on one line.
const FORMAT: JsonFormat = JsonFormat {
    name: "Mattermost's bulk export",
    object_bytes_max: 256 * MIB,
};

const FORMAT_VERSION: u32 = 1;

/// Maximum bytes of a post's text, and of its properties. Mattermost itself allows far less.
const FIELD_BYTES_MAX: usize = 4 * MIB;

/// Some converters write times in seconds. As milliseconds these numbers would be before April 1973.
const TIMES_IN_SECONDS: Range<i64> = 100_000_000..100_000_000_000;

const FILE_ENDINGS: [&str; 2] = [".jsonl", ".jsonl.gz"];

/// The types of lines that hold nothing that people have written.
const UNUSED_LINES: [&str; 5] = ["team", "direct_channel", "emoji", "role", "scheme"];

struct MattermostReader<'a> {
    archive: &'a mut Archive,
    attachments: &'a mut Attachments,
    /// The name of the file within its bundle.
    name: &'a str,
    path: PathBuf,
    has_version: bool,
    /// By the ids of the channels.
    channels: HashMap<Uid, KnownChannel>,
    /// For each name of an open channel, in lower case, the teams that have one.
    teams: HashMap<String, HashSet<String>>,
    bots: HashSet<String>,
    occurrences: Occurrences,
}

enum KnownChannel {
    /// The room is added with the first post, because its name depends on the channels of all teams.
    Open {
        name: String,
        topic: String,
    },
    Used(RoomKey),
    Private(ImportedPrivateRoom),
}

/// A channel or a conversation.
struct PostTarget {
    /// Stays the same even if a later export gives the room another name.
    id: Uid,
    room: RoomKey,
}

pub(super) fn read(
    paths: &[PathBuf],
    archive: &mut Archive,
    attachments: &mut Attachments,
) -> Result<(), ReadError> {
    for path in paths {
        let mut has_export = false;
        files::for_each_bundle(path, &mut |mut bundle| {
            archive.skip_links(&bundle);
            attachments.measure(&mut bundle)?;
            for file in bundle.files() {
                let (path, name) = (bundle.path_of(&file.name), file.name.to_lowercase());
                if bundle.is_single_file() || FILE_ENDINGS.iter().any(|it| name.ends_with(it)) {
                    has_export = true;
                    let mut reader = MattermostReader::new(archive, attachments, &file.name, path);
                    let lines = bundle.text(&file)?;
                    lines.for_each_object(FORMAT, |json, number| reader.add_line(json, number))?;
                    reader.count_empty_channels();
                } else if !name.split('/').any(|folder| folder == "exported_emoji") {
                    let place = || path.display().to_string();
                    archive.skipped.add_at(Skipped::OtherFiles, 1, place);
                }
            }
            attachments.keep(bundle);
            Ok(())
        })?;
        if !has_export {
            let problem = format!("has no import.jsonl: name the file of {}", FORMAT.name);
            return Err(ReadError::new(path, problem));
        }
    }
    Ok(())
}

impl<'a> MattermostReader<'a> {
    fn new(
        archive: &'a mut Archive,
        attachments: &'a mut Attachments,
        name: &'a str,
        path: PathBuf,
    ) -> MattermostReader<'a> {
        MattermostReader {
            archive,
            attachments,
            name,
            path,
            has_version: false,
            channels: HashMap::new(),
            teams: HashMap::new(),
            bots: HashSet::new(),
            occurrences: Occurrences::default(),
        }
    }

    fn add_line(&mut self, json: &str, number: usize) -> Result<(), String> {
        let line: MattermostLine<'_> = FORMAT.parse(json)?;
        if line.version == Some(FORMAT_VERSION) {
            // Somebody may have joined two exports into one file.
            (self.has_version, self.occurrences) = (true, Occurrences::default());
        } else if !self.has_version {
            return Err(format!(
                "is not the beginning of {} in version {FORMAT_VERSION}",
                FORMAT.name
            ));
        } else if let Some(channel) = line.channel {
            self.add_channel(channel);
        } else if let Some(user) = line.user {
            self.add_user(&user);
        } else if let Some(bot) = line.bot {
            self.bots.insert(bot.username);
        } else if let Some(post) = line.post {
            let destination = self.channel_of(&post);
            self.add_thread(destination, &post)?;
        } else if let Some(post) = line.direct_post {
            let destination = self.conversation_of(&post);
            self.add_thread(destination, &post)?;
        } else if !UNUSED_LINES.contains(&line.kind.as_deref().unwrap_or_default()) {
            let place = || files::line_of(&self.path, number);
            self.archive.skipped.add_at(Skipped::UnknownLines, 1, place);
        }
        limits::ROOMS.check(self.channels.len())?;
        self.archive.check_limits()
    }

    /// Every type but `O` counts as private.
    fn add_channel(&mut self, listed: lines::MattermostChannel) {
        let mut topics = listed.header.into_iter().chain(listed.purpose);
        let topic = topics.find(|topic| !topic.is_empty()).unwrap_or_default();
        let (id, topic) = (
            channel_id(&listed.team, &listed.name),
            mattermost_text(&topic),
        );
        let shown = listed.display_name.as_deref().map(names::from_title);
        let name = shown.filter(|name| !name.is_empty()).unwrap_or(listed.name);
        let channel = if listed.kind.as_deref() == Some("O") {
            let teams = self.teams.entry(name.to_lowercase()).or_default();
            teams.insert(listed.team);
            KnownChannel::Open { name, topic }
        } else {
            let room = self.archive.add_private_room(id.clone(), &name);
            self.archive.set_topic(&room.key(), &topic, None);
            KnownChannel::Private(room)
        };
        self.channels.insert(id, channel);
    }

    fn count_empty_channels(&mut self) {
        let is_unused = |channel: &&KnownChannel| matches!(channel, KnownChannel::Open { .. });
        let unused = self.channels.values().filter(is_unused).count();
        self.archive.skipped.add(Skipped::EmptyRooms, unused);
    }

    fn add_user(&mut self, user: &lines::MattermostUser) {
        let uid = self.add_person(&user.username);
        for team in user.teams.iter().flatten() {
            for membership in team.channels.iter().flatten() {
                let id = channel_id(&team.name, &membership.name);
                if let Some(KnownChannel::Private(room)) = self.channels.get(&id) {
                    self.archive.add_member(room, &uid);
                }
            }
        }
    }

    fn add_person(&mut self, username: &str) -> Uid {
        self.archive
            .add_person(ids::uid(&["mattermost", "user", username]), username)
    }

    fn channel_of(&mut self, post: &MattermostPost<'_>) -> Option<PostTarget> {
        let (team, name) = (post.team.as_ref()?, post.channel.as_ref()?);
        let id = channel_id(team, name);
        let channel = self.channels.get_mut(&id)?;
        let room = match channel {
            KnownChannel::Private(room) => room.key(),
            KnownChannel::Used(room) => room.clone(),
            KnownChannel::Open { name, topic } => {
                let name = match self.teams[&name.to_lowercase()].len() {
                    1 => name.clone(),
                    _ => format!("{team}-{name}"),
                };
                let room = self.archive.add_open_room(id.clone(), &name);
                self.archive.set_topic(&room, topic, None);
                *channel = KnownChannel::Used(room.clone());
                room
            }
        };
        Some(PostTarget { id, room })
    }

    fn conversation_of(&mut self, post: &MattermostPost<'_>) -> Option<PostTarget> {
        let mut names: Vec<&str> = post
            .channel_members
            .iter()
            .flatten()
            .map(String::as_str)
            .collect();
        names.sort_unstable();
        names.dedup();
        let id = ids::uid(&[&["mattermost", "conversation"], names.as_slice()].concat());
        let members: Vec<Uid> = names.iter().map(|name| self.add_person(name)).collect();
        let room = self.archive.add_conversation(id.clone(), &members)?;
        Some(PostTarget { id, room })
    }

    fn add_thread(
        &mut self,
        destination: Option<PostTarget>,
        root: &MattermostPost<'_>,
    ) -> Result<(), String> {
        let replies = root.replies.as_deref().unwrap_or_default();
        let Some(destination) = destination else {
            let place = || root.channel.as_deref().unwrap_or("no channel").to_owned();
            let count = 1 + replies.len();
            self.archive
                .skipped
                .add_at(Skipped::UnlistedMessages, count, place);
            return Ok(());
        };
        let root_id = self.add_post(&destination, root, None)?;
        if root_id.is_none() {
            self.archive.skipped.add(Skipped::Threads, replies.len());
        }
        for reply in replies {
            self.add_post(&destination, &FORMAT.parse(reply.get())?, root_id.clone())?;
        }
        Ok(())
    }

    /// Returns the id for replies; `None` if the post cannot be imported.
    fn add_post(
        &mut self,
        destination: &PostTarget,
        post: &MattermostPost<'_>,
        reply_to: Option<MessageId>,
    ) -> Result<Option<MessageId>, String> {
        if post
            .kind
            .as_ref()
            .is_some_and(|kind| kind.starts_with("system_"))
        {
            self.archive.skipped.add(Skipped::Notices, 1);
            return Ok(None);
        }
        let is_pinned = post.is_pinned == Some(true);
        self.archive.skipped.add(Skipped::Pins, is_pinned.into());
        // The text is no part of the nonce, because an edit changes it between two exports.
        let identity = [
            destination.id.as_str(),
            &post.user,
            &post.create_at.to_string(),
        ];
        let nonce = ids::numbered_nonce(&identity, self.occurrences.count(&identity)?);
        let (text, props): (String, Value) = (field(post.message)?, field(post.props)?);
        let user = self.add_person(&post.user);
        let (author, former_id) = match lines::webhook_name(&props, self.bots.contains(&post.user))
        {
            Some(name) => {
                let webhook = ids::uid(&["mattermost", "webhook", name]);
                let former_id = MessageId::new(&user, &nonce);
                (self.archive.add_person(webhook, name), Some(former_id))
            }
            None => (user, None),
        };
        let id = MessageId::new(&author, &nonce);
        let mut markdown = markdown(&text, &props);
        let files = self.find_files(post, &mut markdown);
        let post = ImportedPost {
            room: destination.room.clone(),
            author,
            nonce,
            former_id,
            ts: timestamp(post.create_at),
            markdown,
            reply_to: reply_to.map(Parent::Id),
            edited: post.edit_at.filter(|at| *at > 0).map(timestamp),
            reactions: self.reactions(post),
        };
        Ok(self.add_with_files(post, files)?.then_some(id))
    }

    /// Returns the files that can come, and appends the names of the others to the text.
    fn find_files(
        &mut self,
        post: &MattermostPost<'_>,
        markdown: &mut String,
    ) -> Vec<AttachedFile> {
        let mut found = Vec::new();
        for path in post.file_paths() {
            match self.attachments.find(self.name, path) {
                Ok(file) => found.push(file),
                Err(why) => {
                    self.archive.skipped.add_at(why, 1, || path.to_owned());
                    push_file_name(markdown, file_name(path));
                }
            }
        }
        found
    }

    /// Links that do not fit into the post's message go into further ones. Returns whether the post can be imported.
    fn add_with_files(
        &mut self,
        mut post: ImportedPost,
        mut files: Vec<AttachedFile>,
    ) -> Result<bool, String> {
        if files.is_empty() {
            return self.archive.add_post(post);
        }
        // A link always fits into an empty message, because names and the page's address are short.
        while !files.is_empty() {
            let message =
                FileMessage::new(&post.author, post.nonce.as_str()).expect("hex digits suit files");
            let mut linked = 0;
            for file in files.iter().take(MESSAGE_FILES_MAX) {
                let separator = if post.markdown.is_empty() { "" } else { "\n" };
                let line = format!("{separator}{}", self.attachments.link(&message, file));
                if post.markdown.chars().chain(line.chars()).count() > TEXT_CHARS_MAX {
                    break;
                }
                post.markdown += &line;
                linked += 1;
            }
            let next = post.continuation(ids::nonce(&["files", post.nonce.as_str()]));
            if !self.archive.add_post(std::mem::replace(&mut post, next))? {
                return Ok(false);
            }
            for file in files.drain(..linked) {
                self.attachments.add(&message, file);
            }
        }
        Ok(true)
    }

    fn reactions(&mut self, post: &MattermostPost<'_>) -> Vec<ImportedReaction> {
        let convert = |reaction: &lines::MattermostReaction| ImportedReaction {
            author: self.add_person(&reaction.user),
            emoji: names::reaction(&reaction.emoji_name),
        };
        post.reactions.iter().flatten().map(convert).collect()
    }
}

fn channel_id(team: &str, name: &str) -> Uid {
    ids::uid(&["mattermost", "channel", team, name])
}

fn timestamp(time: i64) -> Ts {
    match TIMES_IN_SECONDS.contains(&time) {
        true => Ts(time * 1_000_000),
        false => Ts(time.saturating_mul(1000)),
    }
}

fn field<T: DeserializeOwned + Default>(json: Option<&RawValue>) -> Result<T, String> {
    match json.map(RawValue::get) {
        Some(json) if json.len() > FIELD_BYTES_MAX => Err(format!(
            "is too long, with more than {} MiB in one post: remove it",
            FIELD_BYTES_MAX / MIB
        )),
        Some(json) => FORMAT.parse(json),
        None => Ok(T::default()),
    }
}

/// Returns the text with its emoji, followed by the attachments of a bot.
fn markdown(text: &str, props: &Value) -> String {
    let mut parts = vec![mattermost_text(text)];
    if let Some(attachments) = props["attachments"].as_array() {
        parts.push(mattermost_attachments(attachments));
    }
    parts.retain(|part| !part.is_empty());
    parts.join("\n")
}
