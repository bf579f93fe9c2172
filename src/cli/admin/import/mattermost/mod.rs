//! Reads Mattermost's bulk export: lines of JSON with the version, then channels, then users, then posts.

mod lines;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::io::Read;
use std::path::Path;

use serde_json::json;

use self::lines::MattermostLine;
use super::archive::{Archive, ImportedPost, ImportedPrivateRoom, ImportedReaction};
use super::emoji;
use super::files::{self, Bundle, ReadError};
use super::history::Skipped;
use super::ids::{self, Occurrences};
use crate::protocol::{MessageId, RoomKey, Ts, Uid};
use crate::web::hooks::slack::{message_markdown, with_emoji};

const FILE_IN_ZIP: &str = "import.jsonl";
const FORMAT_NAME: &str = "Mattermost's bulk export";
const FORMAT_VERSION: u32 = 1;

struct MattermostReader<'a> {
    archive: &'a mut Archive,
    has_version: bool,
    /// By the channel's name, then by its team.
    channels: HashMap<String, HashMap<String, KnownChannel>>,
    occurrences: Occurrences,
}

enum KnownChannel {
    /// The room is added with the first post, because its name depends on the channels of all teams.
    Open {
        topic: String,
    },
    Private(ImportedPrivateRoom),
}

/// A channel or a conversation.
struct PostTarget {
    /// Stays the same even if a later export gives the room another name.
    id: Uid,
    room: RoomKey,
}

pub(super) fn read(path: &Path, archive: &mut Archive) -> Result<(), ReadError> {
    let is_zip = path
        .extension()
        .is_some_and(|extension| extension.eq_ignore_ascii_case("zip"));
    if !is_zip && !path.is_dir() {
        return read_lines(files::open(path)?, path, archive);
    }
    let mut bundle = Bundle::open(path)?;
    let name = bundle.folder_of(FILE_IN_ZIP).unwrap_or_default() + FILE_IN_ZIP;
    let inner_path = bundle.path_of(&name);
    let lines = bundle.reader(&name)?.ok_or_else(|| {
        ReadError::new(
            path,
            format!("has no {FILE_IN_ZIP}: name the file of {FORMAT_NAME}"),
        )
    })?;
    read_lines(lines, &inner_path, archive)
}

fn read_lines(lines: impl Read, path: &Path, archive: &mut Archive) -> Result<(), ReadError> {
    let mut reader = MattermostReader {
        archive,
        has_version: false,
        channels: HashMap::new(),
        occurrences: Occurrences::default(),
    };
    files::for_each_line(lines, path, |line| {
        reader.add_line(files::json_line(line, FORMAT_NAME)?)
    })?;
    match reader.has_version {
        true => Ok(()),
        false => Err(ReadError::new(path, "is empty: export it again")),
    }
}

impl MattermostReader<'_> {
    fn add_line(&mut self, line: MattermostLine) -> Result<(), String> {
        self.has_version |= line.version == Some(FORMAT_VERSION);
        if !self.has_version {
            return Err(format!(
                "is not the beginning of {FORMAT_NAME} in version {FORMAT_VERSION}"
            ));
        }
        if let Some(channel) = line.channel {
            self.add_channel(channel);
        } else if let Some(user) = line.user {
            self.add_user(&user);
        } else if let Some(post) = line.post {
            let destination = self.channel_of(&post);
            self.add_thread(destination, &post);
        } else if let Some(post) = line.direct_post {
            let destination = self.conversation_of(&post);
            self.add_thread(destination, &post);
        }
        Ok(())
    }

    /// Every type but `O` counts as private.
    fn add_channel(&mut self, listed: lines::MattermostChannel) {
        let mut topics = listed.header.into_iter().chain(listed.purpose);
        let topic = topics.find(|topic| !topic.is_empty()).unwrap_or_default();
        let channel = if listed.kind.as_deref() == Some("O") {
            KnownChannel::Open { topic }
        } else {
            let id = channel_id(&listed.team, &listed.name);
            let room = self.archive.add_private_room(id, &listed.name);
            self.archive.set_topic(&room.key(), &topic, None);
            KnownChannel::Private(room)
        };
        self.channels
            .entry(listed.name)
            .or_default()
            .insert(listed.team, channel);
    }

    fn add_user(&mut self, user: &lines::MattermostUser) {
        let uid = self.add_person(&user.username);
        for team in user.teams.iter().flatten() {
            for membership in team.channels.iter().flatten() {
                let teams = self.channels.get(&membership.name);
                if let Some(KnownChannel::Private(room)) =
                    teams.and_then(|teams| teams.get(&team.name))
                {
                    self.archive.add_member(room, &uid);
                }
            }
        }
    }

    fn add_person(&mut self, username: &str) -> Uid {
        self.archive
            .add_person(ids::uid(&["mattermost", "user", username]), username)
    }

    fn channel_of(&mut self, post: &lines::MattermostPost) -> Option<PostTarget> {
        let (team, name) = (post.team.as_ref()?, post.channel.as_ref()?);
        let (id, teams) = (channel_id(team, name), self.channels.get(name)?);
        let room = match teams.get(team)? {
            KnownChannel::Private(room) => room.key(),
            KnownChannel::Open { topic } => {
                let name = match teams.len() {
                    1 => name.clone(),
                    _ => format!("{team}-{name}"),
                };
                let room = self.archive.add_open_room(id.clone(), &name);
                self.archive.set_topic(&room, topic, None);
                room
            }
        };
        Some(PostTarget { id, room })
    }

    fn conversation_of(&mut self, post: &lines::MattermostPost) -> Option<PostTarget> {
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

    fn add_thread(&mut self, destination: Option<PostTarget>, root: &lines::MattermostPost) {
        let replies = root.replies.as_deref().unwrap_or_default();
        let Some(destination) = destination else {
            return self
                .archive
                .skip(Skipped::UnlistedMessages, 1 + replies.len());
        };
        let root_id = self.add_post(&destination, root, None);
        if root_id.is_none() {
            self.archive.skip(Skipped::Threads, replies.len());
        }
        for reply in replies {
            self.add_post(&destination, reply, root_id.clone());
        }
    }

    fn add_post(
        &mut self,
        destination: &PostTarget,
        post: &lines::MattermostPost,
        reply_to: Option<MessageId>,
    ) -> Option<MessageId> {
        if post
            .kind
            .as_ref()
            .is_some_and(|kind| kind.starts_with("system_"))
        {
            self.archive.skip(Skipped::Notices, 1);
            return None;
        }
        // The text is no part of the nonce, because an edit changes it between two exports.
        let identity = [
            destination.id.as_str(),
            &post.user,
            &post.create_at.to_string(),
        ];
        let post = ImportedPost {
            room: destination.room.clone(),
            author: self.add_person(&post.user),
            nonce: self.occurrences.next_nonce(&identity),
            ts: from_milliseconds(post.create_at),
            markdown: self
                .archive
                .with_file_names(markdown(post), post.file_names()),
            reply_to,
            edited: post.edit_at.filter(|at| *at > 0).map(from_milliseconds),
            reactions: self.reactions(post),
        };
        self.archive.add_post(post)
    }

    fn reactions(&mut self, post: &lines::MattermostPost) -> Vec<ImportedReaction> {
        let convert = |reaction: &lines::MattermostReaction| ImportedReaction {
            author: self.add_person(&reaction.user),
            emoji: emoji::by_name(&reaction.emoji_name),
        };
        post.reactions.iter().flatten().map(convert).collect()
    }
}

fn channel_id(team: &str, name: &str) -> Uid {
    ids::uid(&["mattermost", "channel", team, name])
}

fn from_milliseconds(time: i64) -> Ts {
    Ts(time.saturating_mul(1000))
}

/// Returns the text with its emoji, followed by the attachments of a bot, which have Slack's format.
fn markdown(post: &lines::MattermostPost) -> String {
    let pieces = post.message.as_deref().unwrap_or_default().split('`');
    // The pieces with odd indexes are code.
    let converted = pieces.enumerate().map(|(at, piece)| match at % 2 {
        0 => with_emoji(piece),
        _ => piece.to_owned(),
    });
    let mut parts = vec![converted.collect::<Vec<_>>().join("`")];
    if let Some(attachments) = post.props.get("attachments") {
        parts.push(message_markdown(&json!({"attachments": attachments})));
    }
    parts.retain(|part| !part.is_empty());
    parts.join("\n")
}
