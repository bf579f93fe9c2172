//! Reads the listings of a Slack export. The listings alone decide who may read a folder's messages.

use std::collections::{BTreeMap, HashMap};

use chat_markup::slack_markup::mrkdwn;
use chat_protocol::fact::imports::ImportedAccess;
use chat_protocol::{RoomKey, Ts, Uid};
use serde::Deserialize;
use serde_json::Value;
use unicode_normalization::UnicodeNormalization;

use super::directory::{Directory, add_user, user_uid};
use super::message::{items, time};
use crate::archive::{Archive, Listing};
use crate::ids;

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

#[derive(Clone)]
pub(super) struct ChannelRoom {
    pub id: String,
    pub room: RoomKey,
    /// The times of the pinned messages, each with the user who has pinned it.
    pub pins: BTreeMap<Ts, Option<String>>,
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
    is_archived: Value,
    #[serde(default)]
    creator: Value,
    #[serde(default)]
    pins: Value,
    #[serde(default)]
    topic: Value,
    #[serde(default)]
    purpose: Value,
    /// The fields from here on come from `chat export --all`.
    chat_name: Option<String>,
    chat_topic: Option<String>,
    #[serde(default)]
    chat_moderators: Vec<String>,
    #[serde(default)]
    chat_hidden_from: Vec<String>,
}

impl Workspace {
    /// Returns the channel whose messages are in this folder.
    pub(super) fn channel_in(&self, folder: &str) -> Option<&ChannelRoom> {
        self.folders.get(folder)?.as_ref()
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
        as_of: Ts,
        directory: &mut Directory,
        archive: &mut Archive,
    ) {
        let room = entry.add_room(access, as_of, archive);
        if let Some(room) = &room {
            if access == SlackAccess::Open {
                directory.add_channel(&entry.id, room);
            }
            if let Some(topic) = &entry.chat_topic {
                archive.set_topic(room, topic, None);
            } else if let Some((text, ts)) = entry
                .topic()
                .filter(|_| access != SlackAccess::Conversation)
            {
                self.topics.push((room.clone(), text.to_owned(), ts));
            }
        }
        let pin = |pin: &Value| Some((time(&pin["id"])?, pin["user"].as_str().map(str::to_owned)));
        let channel = room.map(|room| ChannelRoom {
            id: entry.id.clone(),
            room,
            pins: items(&entry.pins).iter().filter_map(pin).collect(),
        });
        let identity = |listed: &Option<ChannelRoom>| {
            listed
                .as_ref()
                .map(|channel| (channel.id.clone(), channel.room.clone()))
        };
        // Some tools name each folder by its channel's id.
        for folder in [entry.folder().nfc().collect(), entry.id.clone()] {
            let earlier = self.folders.get(&folder);
            let is_contradicted =
                earlier.is_some_and(|earlier| identity(earlier) != identity(&channel));
            self.folders
                .insert(folder, channel.clone().filter(|_| !is_contradicted));
        }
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
    fn add_room(&self, access: SlackAccess, as_of: Ts, archive: &mut Archive) -> Option<RoomKey> {
        let id = ids::uid(&["slack", "channel", &self.id]);
        // A member of an open channel whom the list of users lacks is nobody who could be claimed.
        let members = match access {
            SlackAccess::Open => {
                let all = self.members.iter().flatten().map(|id| user_uid(id));
                all.filter(|uid| archive.has_person(uid)).collect()
            }
            SlackAccess::Private | SlackAccess::Conversation => self.add_members(archive),
        };
        let name = self.chat_name.as_deref().unwrap_or(self.folder());
        let mut listing = Listing {
            members: self
                .members
                .as_ref()
                .map(|_| members.iter().cloned().collect()),
            moderators: self
                .chat_moderators
                .iter()
                .map(String::as_str)
                .chain(self.creator.as_str())
                .map(user_uid)
                .collect(),
            archived: self.is_archived == true,
            as_of,
        };
        match access {
            SlackAccess::Open
                if [self.is_private, self.is_im, self.is_mpim].contains(&Some(true)) =>
            {
                None
            }
            SlackAccess::Open => {
                let room = archive.add_open_room(id.clone(), name);
                archive.list_open_room(&id, name, listing);
                Some(room)
            }
            SlackAccess::Private => {
                let room = archive.add_private_room(id, name);
                archive.list_private_room(&room, ImportedAccess::Private, listing);
                Some(room.key())
            }
            // As a conversation, both people could read it.
            SlackAccess::Conversation if !self.chat_hidden_from.is_empty() => {
                let label = Vec::from_iter(members.iter().map(|uid| archive.name_of(uid).as_str()))
                    .join("-");
                let room = archive.add_private_room(id, &label);
                listing
                    .members
                    .get_or_insert_default()
                    .retain(|uid| self.chat_hidden_from.iter().all(|id| user_uid(id) != *uid));
                archive.list_private_room(&room, ImportedAccess::Private, listing);
                Some(room.key())
            }
            SlackAccess::Conversation => archive.add_conversation(id, &members, as_of),
        }
    }

    fn add_members(&self, archive: &mut Archive) -> Vec<Uid> {
        let members = self.members.iter().flatten();
        members.map(|member| add_user(archive, member)).collect()
    }
}
