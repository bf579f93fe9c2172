//! Reads the export of a Slack workspace: `users.json`, the listings of channels and conversations, and a folder for
//! each of them with one file a day.

mod listing;
#[cfg(test)]
mod tests;
mod text;

use std::collections::{BTreeMap, HashMap};
use std::path::Path;

use jiff::civil::Date;
use serde::Deserialize;
use serde_json::Value;

use self::listing::{ChannelRoom, Workspace};
use super::archive::{Archive, ImportedPost, ImportedReaction};
use super::files::{Bundle, ReadError};
use super::history::Skipped;
use super::{emoji, ids};
use crate::protocol::text::act;
use crate::protocol::{MessageId, Ts, Uid};

/// The subtypes of messages that somebody has written. Slack generates all others, such as `channel_join`.
const WRITTEN_SUBTYPES: [&str; 6] = [
    "bot_message",
    "file_share",
    "me_message",
    "reply_broadcast",
    "slackbot_response",
    "thread_broadcast",
];

#[derive(Deserialize)]
struct SlackMessage {
    ts: Timestamp,
    thread_ts: Option<Timestamp>,
    subtype: Option<String>,
    user: Option<String>,
    /// Names a user whom `users.json` lacks, such as one from another workspace.
    user_profile: Option<Profile>,
    bot_id: Option<String>,
    bot_profile: Option<Profile>,
    /// The name under which a bot has posted.
    username: Option<String>,
    edited: Option<Edited>,
    reactions: Option<Vec<Reactions>>,
    text: Option<String>,
    blocks: Option<Vec<Value>>,
    attachments: Option<Vec<Value>>,
    files: Option<Vec<Profile>>,
}

/// A time such as `"1700000000.000100"`, which is also a message's id within its channel.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(try_from = "String")]
struct Timestamp(Ts);

/// The description of a user, a bot or a file.
#[derive(Deserialize)]
struct Profile {
    name: Option<String>,
}

#[derive(Deserialize)]
struct Edited {
    ts: Timestamp,
}

/// The reactions with one emoji. `users` can be shorter than `count`.
#[derive(Deserialize)]
struct Reactions {
    name: String,
    #[serde(default)]
    users: Vec<String>,
    #[serde(default)]
    count: usize,
}

struct ChannelReader<'a> {
    workspace: &'a Workspace,
    channel: &'a ChannelRoom,
    archive: &'a mut Archive,
    message_ids: HashMap<Timestamp, MessageId>,
}

pub(super) fn read(path: &Path, archive: &mut Archive) -> Result<(), ReadError> {
    let mut bundle = Bundle::open(path)?;
    let root = bundle.folder_of("users.json").ok_or_else(|| {
        ReadError::new(
            path,
            "has no users.json: name the ZIP file of Slack's export, or its unpacked folder",
        )
    })?;
    let workspace = Workspace::read(&mut bundle, &root, archive)?;
    for (folder, days) in day_files(&bundle, &root) {
        let mut messages: Vec<SlackMessage> = Vec::new();
        for day in &days {
            messages.extend(bundle.json_array::<SlackMessage>(day)?);
        }
        let Some(channel) = workspace.channel_in(&folder) else {
            archive.skip(Skipped::UnlistedMessages, messages.len());
            continue;
        };
        let mut reader = ChannelReader {
            workspace: &workspace,
            channel,
            archive,
            message_ids: HashMap::new(),
        };
        messages.sort_by_key(|message| message.ts);
        messages.into_iter().for_each(|message| reader.add(message));
    }
    Ok(())
}

/// Returns the files such as `ops/2024-03-01.json`, by their folder.
fn day_files(bundle: &Bundle, root: &str) -> BTreeMap<String, Vec<String>> {
    let mut folders: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for name in bundle.names() {
        if let Some(inner) = name.strip_prefix(root)
            && let Some((folder, file)) = inner.rsplit_once('/')
            && file
                .strip_suffix(".json")
                .is_some_and(|day| day.parse::<Date>().is_ok())
        {
            folders
                .entry(folder.to_owned())
                .or_default()
                .push(name.clone());
        }
    }
    folders
}

/// Adds a user, unless `users.json` had them already.
fn add_user(archive: &mut Archive, id: &str, name: Option<&str>) -> Uid {
    let default = if id == "USLACKBOT" { "slackbot" } else { id };
    archive.add_person(ids::uid(&["slack", "user", id]), name.unwrap_or(default))
}

impl ChannelReader<'_> {
    fn add(&mut self, mut message: SlackMessage) {
        match message.subtype.as_deref() {
            Some("tombstone") => return self.archive.skip(Skipped::DeletedMessages, 1),
            Some(subtype) if !WRITTEN_SUBTYPES.contains(&subtype) => {
                return self.archive.skip(Skipped::Notices, 1);
            }
            Some(_) | None => {}
        }
        let Timestamp(ts) = message.ts;
        let post = ImportedPost {
            room: self.channel.room.clone(),
            author: self.author(&message),
            nonce: ids::nonce(&["slack", &self.channel.id, &ts.0.to_string()]),
            ts,
            markdown: self.markdown(&mut message),
            reply_to: self.thread_root(&message),
            edited: message.edited.map(|edited| edited.ts.0),
            reactions: self.reactions(&message.reactions.unwrap_or_default()),
        };
        if let Some(id) = self.archive.add_post(post) {
            self.message_ids.insert(message.ts, id);
        }
    }

    fn author(&mut self, message: &SlackMessage) -> Uid {
        let profile = message
            .user_profile
            .as_ref()
            .or(message.bot_profile.as_ref());
        let name = profile.and_then(|profile| profile.name.as_deref());
        if let Some(user) = &message.user {
            return add_user(self.archive, user, name);
        }
        // One webhook can post under many names, so `username` is part of the id.
        let [bot, username] = [&message.bot_id, &message.username].map(Option::as_deref);
        let uid = ids::uid(&["slack", "bot", bot.unwrap_or(""), username.unwrap_or("")]);
        self.archive
            .add_person(uid, username.or(name).unwrap_or("bot"))
    }

    fn markdown(&mut self, message: &mut SlackMessage) -> String {
        let mut markdown = text::message_markdown(
            &message.text.take().unwrap_or_default(),
            message.blocks.take().unwrap_or_default(),
            message.attachments.take().unwrap_or_default(),
            &self.workspace.mentions,
        );
        if message.subtype.as_deref() == Some("me_message") && !markdown.is_empty() {
            markdown = act(&markdown);
        }
        let files = message.files.iter().flatten();
        let names = files.map(|file| file.name.as_deref().unwrap_or("unavailable"));
        self.archive.with_file_names(markdown, names)
    }

    fn thread_root(&mut self, message: &SlackMessage) -> Option<MessageId> {
        let root = message.thread_ts.filter(|root| *root != message.ts)?;
        let id = self.message_ids.get(&root).cloned();
        self.archive
            .skip(Skipped::Threads, usize::from(id.is_none()));
        id
    }

    fn reactions(&mut self, all: &[Reactions]) -> Vec<ImportedReaction> {
        let mut found = Vec::new();
        for Reactions { name, users, count } in all {
            self.archive
                .skip(Skipped::Reactions, count.saturating_sub(users.len()));
            found.extend(users.iter().map(|user| ImportedReaction {
                author: add_user(self.archive, user, None),
                emoji: emoji::by_name(name),
            }));
        }
        found
    }
}

impl TryFrom<String> for Timestamp {
    type Error = String;

    fn try_from(text: String) -> Result<Timestamp, String> {
        let (seconds, fraction) = text.split_once('.').unwrap_or((&text, ""));
        match format!("{seconds}{fraction:0<6.6}").parse() {
            Ok(microseconds) => Ok(Timestamp(Ts(microseconds))),
            Err(_) => Err(format!("{text:?} is not a time")),
        }
    }
}
