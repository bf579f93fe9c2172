//! The names of the people and the open channels of all exports, by Slack's ids.

use std::collections::HashMap;

use chat_markup::slack_markup::Names;
use chat_protocol::{RoomKey, Uid};
use serde::Deserialize;

use super::LISTS;
use crate::cli::admin::import::archive::Archive;
use crate::cli::admin::import::ids;

#[derive(Default)]
pub(super) struct Directory {
    users: HashMap<String, String>,
    channels: HashMap<String, String>,
}

#[derive(Deserialize)]
struct SlackUser {
    id: String,
    name: Option<String>,
}

/// The fields by which a message names an author whom the list of users lacks, such as one from another workspace.
#[derive(Deserialize)]
struct Author {
    user: Option<String>,
    user_profile: Option<Profile>,
    bot_profile: Option<Profile>,
}

#[derive(Deserialize)]
struct Profile {
    name: Option<String>,
    display_name: Option<String>,
    real_name: Option<String>,
}

impl Directory {
    /// Adds an entry of the list of users.
    pub(super) fn add_listed(&mut self, json: &str, archive: &mut Archive) -> Result<(), String> {
        let user: SlackUser = LISTS.parse(json)?;
        self.add_named(user.id, user.name.as_deref(), archive)
    }

    /// Adds the author of a message, if the message has a name for an unknown one.
    pub(super) fn add_guest(&mut self, json: &str, archive: &mut Archive) -> Result<(), String> {
        // A damaged message is reported when it is read as a whole.
        if json.contains("_profile")
            && let Ok(author) = LISTS.parse::<Author>(json)
            && let Some(id) = author.user.filter(|id| !self.users.contains_key(id))
            && let Some(profile) = author.user_profile.or(author.bot_profile)
        {
            let names = [profile.name, profile.display_name, profile.real_name];
            if let Some(name) = names.iter().flatten().find(|name| !name.is_empty()) {
                return self.add_named(id, Some(name), archive);
            }
        }
        Ok(())
    }

    pub(super) fn add_channel(&mut self, id: &str, room: &RoomKey) {
        self.channels.insert(id.to_owned(), room.to_string());
    }

    fn add_named(
        &mut self,
        id: String,
        name: Option<&str>,
        archive: &mut Archive,
    ) -> Result<(), String> {
        let uid = archive.add_person(user_uid(&id), name.unwrap_or(&id));
        self.users.insert(id, archive.name_of(&uid).to_string());
        archive.check_limits()
    }
}

impl Names for Directory {
    fn user(&self, id: &str) -> Option<String> {
        self.users.get(id).cloned()
    }

    fn channel(&self, id: &str) -> Option<String> {
        self.channels.get(id).cloned()
    }
}

/// Adds a user, who keeps the name that the directory has found, if there is one.
pub(super) fn add_user(archive: &mut Archive, id: &str) -> Uid {
    let name = if id == "USLACKBOT" { "slackbot" } else { id };
    archive.add_person(user_uid(id), name)
}

pub(super) fn user_uid(id: &str) -> Uid {
    ids::uid(&["slack", "user", id])
}
