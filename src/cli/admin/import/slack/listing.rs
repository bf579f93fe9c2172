//! Reads the listings of a Slack export. The listings alone decide who may read a folder's messages.

use std::collections::HashMap;

use chat_markup::slack_markup::mrkdwn;
use chat_protocol::{RoomKey, Ts, Uid};
use serde::Deserialize;
use serde_json::Value;
use unicode_normalization::UnicodeNormalization;

use super::directory::{Directory, add_user};
use super::message::time;
use crate::cli::admin::import::archive::Archive;
use crate::cli::admin::import::files::code_pages;
use crate::cli::admin::import::ids;

pub(super) const LISTINGS: [(&str, SlackAccess); 4] = [
    ("channels.json", SlackAccess::Open),
    ("groups.json", SlackAccess::Private),
    ("mpims.json", SlackAccess::Conversation),
    ("dms.json", SlackAccess::Conversation),
];

#[derive(Default)]
pub(super) struct Workspace {
    /// `None` for a folder whose listing is contradictory.
    folders: HashMap<String, Option<ChannelRoom>>,
    /// In Slack's markup. They wait for the names of all channels.
    topics: Vec<(RoomKey, String, Option<Ts>)>,
}

#[derive(PartialEq)]
pub(super) struct ChannelRoom {
    pub id: String,
    pub room: RoomKey,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum SlackAccess {
    Open,
    Private,
    Conversation,
}

#[derive(Deserialize)]
pub(super) struct SlackChannel {
    id: String,
    /// A direct conversation has none.
    name: Option<String>,
    members: Option<Vec<String>>,
    is_private: Option<bool>,
    is_im: Option<bool>,
    is_mpim: Option<bool>,
    #[serde(default)]
    topic: Value,
    #[serde(default)]
    purpose: Value,
}

impl Workspace {
    /// Returns the channel whose messages are in this folder. Slack does not mark the names in its ZIP file as UTF-8, so
    /// many programs garble them. Such a folder counts if it fits exactly one channel, which has no other folder.
    pub(super) fn channel_in(
        &self,
        folder: &str,
        has_folder: impl Fn(&str) -> bool,
    ) -> Option<&ChannelRoom> {
        if let Some(listed) = self.folders.get(folder) {
            return listed.as_ref();
        }
        let mut names = code_pages::possible_originals(folder);
        names.retain(|name| self.folders.contains_key(name));
        names.dedup();
        match names.as_slice() {
            [name] if !has_folder(name) => self.folders[name].as_ref(),
            _ => None,
        }
    }

    pub(super) fn set_topics(&self, directory: &Directory, archive: &mut Archive) {
        for (room, text, ts) in &self.topics {
            archive.set_topic(room, &mrkdwn(text, directory), *ts);
        }
    }

    pub(super) fn add_entry(
        &mut self,
        entry: &SlackChannel,
        access: SlackAccess,
        directory: &mut Directory,
        archive: &mut Archive,
    ) {
        let room = entry.add_room(access, archive);
        if let Some(room) = &room {
            if access == SlackAccess::Open {
                directory.add_channel(&entry.id, room);
            }
            if let Some((text, ts)) = entry
                .topic()
                .filter(|_| access != SlackAccess::Conversation)
            {
                self.topics.push((room.clone(), text.to_owned(), ts));
            }
        }
        let channel = room.map(|room| ChannelRoom {
            id: entry.id.clone(),
            room,
        });
        let folder: String = entry.folder().nfc().collect();
        let is_contradicted = self
            .folders
            .get(&folder)
            .is_some_and(|earlier| *earlier != channel);
        self.folders
            .insert(folder, channel.filter(|_| !is_contradicted));
    }
}

impl SlackChannel {
    fn folder(&self) -> &str {
        self.name
            .as_deref()
            .filter(|name| !name.is_empty())
            .unwrap_or(&self.id)
    }

    fn topic(&self) -> Option<(&str, Option<Ts>)> {
        [&self.topic, &self.purpose].into_iter().find_map(|topic| {
            let text = topic["value"].as_str().or(topic.as_str());
            Some((
                text.filter(|text| !text.is_empty())?,
                time(&topic["last_set"]),
            ))
        })
    }

    /// Returns `None` if the entry contradicts its listing, or is a conversation without members.
    fn add_room(&self, access: SlackAccess, archive: &mut Archive) -> Option<RoomKey> {
        let id = ids::uid(&["slack", "channel", &self.id]);
        match access {
            SlackAccess::Open => {
                let is_private = [self.is_private, self.is_im, self.is_mpim].contains(&Some(true));
                (!is_private).then(|| archive.add_open_room(id, self.folder()))
            }
            SlackAccess::Private => {
                let room = archive.add_private_room(id, self.folder());
                for member in self.add_members(archive) {
                    archive.add_member(&room, &member);
                }
                Some(room.key())
            }
            SlackAccess::Conversation => {
                let members = self.add_members(archive);
                archive.add_conversation(id, &members)
            }
        }
    }

    fn add_members(&self, archive: &mut Archive) -> Vec<Uid> {
        let members = self.members.iter().flatten();
        members.map(|member| add_user(archive, member)).collect()
    }
}
