//! Reads Mattermost's bulk export: lines of JSON with the version, then channels, then users, then posts.

mod closed_teams;
mod lines;
#[cfg(test)]
mod tests;

use std::collections::{BTreeSet, HashMap, HashSet};
use std::ops::Range;
use std::path::PathBuf;

use chat_markup::slack_markup::{mattermost_attachments, with_emoji};
use chat_protocol::fact::imports::ImportedAccess;
use chat_protocol::{MessageId, RoomKey, Ts, Uid};
use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_json::value::RawValue;

use self::lines::{MattermostLine, MattermostPost, has_role};
use super::archive::{
    Archive, ImportedPost, ImportedPrivateRoom, Listing, Profile, newest, push_file_name,
};
use super::attachments::{AttachedFile, Attachments};
use super::files::{self, Bundle, BundledFile, JsonFormat, MIB, ReadError, inner_name};
use super::history::{ImportedReaction, Parent, Pin};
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
const UNUSED_LINES: [&str; 4] = ["direct_channel", "emoji", "role", "scheme"];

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
    /// By the ids of the channels. They wait for `as_of`.
    listings: HashMap<Uid, Listing>,
    /// False for the file of a converter that has only posts, and so says nothing about members.
    has_users: bool,
    /// The time of the newest post.
    as_of: Ts,
    /// The names within the bundle of the files that posts have.
    attached: HashSet<String>,
    closed_teams: closed_teams::ClosedTeams,
    bots: HashSet<String>,
    occurrences: Occurrences,
}

enum KnownChannel {
    /// The room is added with the first post, because its name depends on the channels of all teams.
    Open {
        team: String,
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
            has_export |= read_bundle(&mut bundle, archive, attachments)?;
            attachments.keep(bundle);
            Ok(())
        })?;
        if !has_export {
            let problem = format!("has no import.jsonl: name the file of {}", FORMAT.name);
            return Err(ReadError::new(path, problem));
        }
    }
    archive.mark_unlisted_people();
    Ok(())
}

/// Returns whether the bundle has an export.
fn read_bundle(
    bundle: &mut Bundle,
    archive: &mut Archive,
    attachments: &mut Attachments,
) -> Result<bool, ReadError> {
    archive.skip_links(bundle);
    let is_export = |file: &BundledFile| {
        bundle.is_single_file()
            || FILE_ENDINGS
                .iter()
                .any(|ending| file.name.to_lowercase().ends_with(ending))
    };
    let (exports, mut others): (Vec<_>, Vec<_>) = bundle.files().into_iter().partition(is_export);
    others.retain(|file| {
        !file
            .name
            .split('/')
            .any(|folder| folder == "exported_emoji")
    });
    if !exports.is_empty() {
        // Older exports have the attached files beside the posts, and not in `data`.
        let beside = others.iter().filter(|file| !bundle.is_link(file)).cloned();
        let files = bundle.attached().into_iter().chain(beside);
        let files = files.map(|file| (file.name.clone(), file)).collect();
        attachments.measure(bundle, 0, files, |_, _| true)?;
    }
    for file in &exports {
        let mut reader =
            MattermostReader::new(archive, attachments, &file.name, bundle.path_of(&file.name));
        let lines = bundle.text(file)?;
        lines.for_each_object(FORMAT, |json, number| reader.add_line(json, number))?;
        reader.list_channels();
        others.retain(|file| !reader.attached.contains(&file.name));
    }
    for file in others {
        let place = || bundle.path_of(&file.name).display().to_string();
        archive.skipped.add_at(Skipped::OtherFiles, 1, place);
    }
    Ok(!exports.is_empty())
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
            listings: HashMap::new(),
            has_users: false,
            as_of: Ts(0),
            attached: HashSet::new(),
            closed_teams: Default::default(),
            bots: HashSet::new(),
            occurrences: Occurrences::default(),
        }
    }

    fn add_line(&mut self, json: &str, number: usize) -> Result<(), String> {
        let line: MattermostLine<'_> = FORMAT.parse(json)?;
        if line.version == Some(FORMAT_VERSION) {
            // Somebody may have joined two exports into one file.
            self.has_version = true;
            self.occurrences = Occurrences::default();
        } else if !self.has_version {
            return Err(format!(
                "is not the beginning of {} in version {FORMAT_VERSION}",
                FORMAT.name
            ));
        } else if let Some(team) = line.team {
            self.closed_teams.add_team(team);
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
        let id = channel_id(&listed.team, &listed.name);
        let topic = with_emoji(&topic);
        let shown = listed.display_name.as_deref().map(names::from_title);
        let name = shown.filter(|name| !name.is_empty()).unwrap_or(listed.name);
        let channel = if listed.kind.as_deref() == Some("O") {
            let teams = self.teams.entry(name.to_lowercase()).or_default();
            teams.insert(listed.team.clone());
            KnownChannel::Open {
                team: listed.team,
                name,
                topic,
            }
        } else {
            let room = self.archive.add_private_room(id.clone(), &name);
            self.archive.set_topic(&room.key(), &topic, None);
            KnownChannel::Private(room)
        };
        self.listings.entry(id.clone()).or_default().archived = listed.deleted_at > Some(0);
        self.channels.insert(id, channel);
    }

    /// Makes an open channel of a closed team a private room of that team's members. Call it after the users.
    fn restrict_to_team(&mut self, id: &Uid) {
        let Some(KnownChannel::Open { team, name, topic }) = self.channels.get(id) else {
            return;
        };
        let Some(readers) = self.closed_teams.readers(team) else {
            return;
        };
        let note = format!(
            "the team {team} is closed, so its public channels are private rooms of its members"
        );
        if !self.archive.notes.contains(&note) {
            self.archive.notes.push(note);
        }
        let room = self
            .archive
            .add_private_room(id.clone(), &room_name(&self.teams, team, name));
        self.archive.set_topic(&room.key(), topic, None);
        self.listings
            .entry(id.clone())
            .or_default()
            .members
            .get_or_insert_default()
            .extend(readers.iter().cloned());
        self.channels
            .insert(id.clone(), KnownChannel::Private(room));
    }

    fn list_channels(&mut self) {
        for id in Vec::from_iter(self.channels.keys().cloned()) {
            self.restrict_to_team(&id);
        }
        for (id, channel) in &self.channels {
            let mut listing = self.listings.remove(id).unwrap_or_default();
            listing.as_of = self.as_of;
            listing.members = listing.members.or(self.has_users.then(BTreeSet::new));
            match channel {
                KnownChannel::Private(room) => {
                    self.archive
                        .list_private_room(room, ImportedAccess::Private, listing)
                }
                KnownChannel::Used(room) => {
                    self.archive.list_open_room(id, &room.to_string(), listing)
                }
                KnownChannel::Open { team, name, .. } => {
                    self.archive.skipped.add(Skipped::EmptyRooms, 1);
                    self.archive
                        .list_open_room(id, &room_name(&self.teams, team, name), listing);
                }
            }
        }
    }

    fn add_user(&mut self, user: &lines::MattermostUser) {
        let uid = self.add_person(&user.username);
        let parts =
            [&user.first_name, &user.last_name].map(|part| part.as_deref().unwrap_or_default());
        let profile = Profile {
            full_name: &parts.join(" "),
            email: user.email.as_deref().unwrap_or_default(),
            guest: has_role(user.roles.as_deref(), "system_guest"),
            inactive: user.delete_at > Some(0) || self.bots.contains(&user.username),
            until: None,
            is_administrator: has_role(user.roles.as_deref(), "system_admin"),
        };
        if !profile.guest && !profile.inactive {
            self.closed_teams.add_member(&uid, user);
        }
        self.archive.add_profile(&uid, &profile);
        self.has_users = true;
        for team in user.teams.iter().flatten() {
            for membership in team.channels.iter().flatten() {
                if let Some(listing) = self
                    .listings
                    .get_mut(&channel_id(&team.name, &membership.name))
                {
                    listing.members.get_or_insert_default().insert(uid.clone());
                    let is_moderator = has_role(membership.roles.as_deref(), "channel_admin");
                    listing.moderators.extend(is_moderator.then(|| uid.clone()));
                }
            }
        }
    }

    fn add_person(&mut self, username: &str) -> Uid {
        self.archive
            .add_person(ids::uid(&["mattermost", "user", username]), username)
    }

    fn channel_of(&mut self, post: &MattermostPost<'_>) -> Option<PostTarget> {
        let team = post.team.as_ref()?;
        let name = post.channel.as_ref()?;
        let id = channel_id(team, name);
        self.restrict_to_team(&id);
        let channel = self.channels.get_mut(&id)?;
        let room = match channel {
            KnownChannel::Private(room) => room.key(),
            KnownChannel::Used(room) => room.clone(),
            KnownChannel::Open { name, topic, .. } => {
                let name = room_name(&self.teams, team, name);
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
        let room = self.archive.add_conversation(id.clone(), &members, Ts(0))?;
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
        self.as_of = newest(self.as_of, timestamp(post.create_at));
        if post
            .kind
            .as_ref()
            .is_some_and(|kind| kind.starts_with("system_"))
        {
            self.archive.skipped.add(Skipped::Notices, 1);
            return Ok(None);
        }
        // The text is no part of the nonce, because an edit changes it between two exports.
        let identity = [
            destination.id.as_str(),
            &post.user,
            &post.create_at.to_string(),
        ];
        let nonce = ids::numbered_nonce(&identity, self.occurrences.count(&identity)?);
        let text: String = field(post.message)?;
        let props: Value = field(post.props)?;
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
            is_broadcast: false,
            // The export does not say who has pinned a post.
            pin: match post.is_pinned {
                Some(true) => Pin::By(author.clone()),
                Some(false) | None => Pin::No,
            },
            author,
            nonce,
            former_id,
            ts: timestamp(post.create_at),
            markdown,
            reply_to: reply_to.map(Parent::Id),
            edited: post.edit_at.filter(|at| *at > 0).map(timestamp),
            reactions: self.reactions(post),
        };
        Ok(self
            .attachments
            .add_post(self.archive, post, files)?
            .then_some(id))
    }

    /// Returns the files that can come, and appends the names of the others to the text.
    fn find_files(
        &mut self,
        post: &MattermostPost<'_>,
        markdown: &mut String,
    ) -> Vec<AttachedFile> {
        let mut found = Vec::new();
        for path in post.file_paths() {
            let folder = self.name.trim_end_matches(|c| c != '/');
            let inner = inner_name(path.as_bytes());
            let places = [format!("{folder}data/{inner}"), format!("{folder}{inner}")];
            let place = places
                .into_iter()
                .find(|place| self.attachments.has(place))
                .unwrap_or_default();
            let file = self.attachments.find(&place, file_name(&inner));
            self.attached.insert(place);
            match file {
                Ok(file) => found.push(file),
                Err(why) => {
                    self.archive.skipped.add_at(why, 1, || path.to_owned());
                    push_file_name(markdown, file_name(path));
                }
            }
        }
        found
    }

    fn reactions(&mut self, post: &MattermostPost<'_>) -> Vec<ImportedReaction> {
        let convert = |reaction: &lines::MattermostReaction| ImportedReaction {
            author: self.add_person(&reaction.user),
            emoji: names::reaction(&reaction.emoji_name),
        };
        post.reactions.iter().flatten().map(convert).collect()
    }
}

/// Returns the name of an open channel's room. It has the team too, if several teams have such a channel.
fn room_name(teams: &HashMap<String, HashSet<String>>, team: &str, name: &str) -> String {
    match teams[&name.to_lowercase()].len() {
        1 => name.to_owned(),
        _ => format!("{team}-{name}"),
    }
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn channel_id(team: &str, name: &str) -> Uid {
    ids::uid(&["mattermost", "channel", team, name])
}

fn timestamp(time: i64) -> Ts {
    if TIMES_IN_SECONDS.contains(&time) {
        Ts(time * 1_000_000)
    } else {
        Ts(time.saturating_mul(1000))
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
    let mut parts = vec![with_emoji(text)];
    if let Some(attachments) = props["attachments"].as_array() {
        parts.push(mattermost_attachments(attachments));
    }
    parts.retain(|part| !part.is_empty());
    parts.join("\n")
}
