//! Reads the users and the listings of a Slack export. The listings alone decide who may read a folder's messages.

use std::collections::HashMap;

use serde::Deserialize;
use unicode_normalization::UnicodeNormalization;

use super::add_user;
use super::text::{self, Mentions};
use crate::cli::admin::import::archive::Archive;
use crate::cli::admin::import::files::{Bundle, ReadError};
use crate::cli::admin::import::ids;
use crate::protocol::{RoomKey, Ts, Uid};

const LISTINGS: [(&str, SlackAccess); 4] = [
    ("channels.json", SlackAccess::Open),
    ("groups.json", SlackAccess::Private),
    ("mpims.json", SlackAccess::Conversation),
    ("dms.json", SlackAccess::Conversation),
];

#[derive(Default)]
pub(super) struct Workspace {
    pub mentions: Mentions,
    /// `None` for a folder whose listing is contradictory.
    folders: HashMap<String, Option<ChannelRoom>>,
}

#[derive(PartialEq)]
pub(super) struct ChannelRoom {
    pub id: String,
    pub room: RoomKey,
}

#[derive(Clone, Copy, PartialEq)]
enum SlackAccess {
    Open,
    Private,
    Conversation,
}

#[derive(Deserialize)]
struct SlackUser {
    id: String,
    name: Option<String>,
}

#[derive(Deserialize)]
struct SlackChannel {
    id: String,
    /// A direct conversation has none.
    name: Option<String>,
    members: Option<Vec<String>>,
    is_private: Option<bool>,
    is_im: Option<bool>,
    is_mpim: Option<bool>,
    topic: Option<SlackTopic>,
    purpose: Option<SlackTopic>,
}

#[derive(Deserialize)]
struct SlackTopic {
    #[serde(default)]
    value: String,
    /// Seconds since 1970.
    last_set: Option<i64>,
}

impl Workspace {
    pub(super) fn read(
        bundle: &mut Bundle,
        root: &str,
        archive: &mut Archive,
    ) -> Result<Workspace, ReadError> {
        let mut workspace = Workspace::default();
        for user in bundle.json_array::<SlackUser>(&format!("{root}users.json"))? {
            let uid = add_user(archive, &user.id, user.name.as_deref());
            workspace
                .mentions
                .insert(user.id, archive.name_of(&uid).to_string());
        }
        for (file, access) in LISTINGS {
            for entry in bundle.json_array::<SlackChannel>(&format!("{root}{file}"))? {
                workspace.add_entry(&entry, access, archive);
            }
        }
        Ok(workspace)
    }

    pub(super) fn channel_in(&self, folder: &str) -> Option<&ChannelRoom> {
        self.folders.get(folder)?.as_ref()
    }

    fn add_entry(&mut self, entry: &SlackChannel, access: SlackAccess, archive: &mut Archive) {
        let room = entry.add_room(access, archive);
        if let Some(room) = &room {
            if access == SlackAccess::Open {
                self.mentions.insert(entry.id.clone(), room.to_string());
            }
            if let Some(topic) = entry
                .topic()
                .filter(|_| access != SlackAccess::Conversation)
            {
                let markdown =
                    text::message_markdown(&topic.value, Vec::new(), Vec::new(), &self.mentions);
                let ts = topic
                    .last_set
                    .map(|seconds| Ts(seconds.saturating_mul(1_000_000)));
                archive.set_topic(room, &markdown, ts);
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

    fn topic(&self) -> Option<&SlackTopic> {
        self.topic
            .iter()
            .chain(&self.purpose)
            .find(|topic| !topic.value.is_empty())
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
        members
            .map(|member| add_user(archive, member, None))
            .collect()
    }
}
