//! The people and the names of the open channels of all exports, by Slack's ids.

use std::collections::{HashMap, HashSet};

use chat_markup::slack_markup::Names;
use chat_protocol::{RoomKey, Uid, UserName};
use serde::Deserialize;
use serde_json::Value;

use super::LISTS;
use super::message::time;
use crate::archive::{Archive, Profile};
use crate::{ids, names};

const SLACKBOT: &str = "USLACKBOT";

#[derive(Default)]
pub(super) struct Directory {
    users: HashMap<String, String>,
    channels: HashMap<String, String>,
    /// The users who wait for their names. An older export may still list them as active.
    inactive: HashSet<String>,
}

#[derive(Deserialize)]
struct SlackUser {
    id: String,
    name: Option<String>,
    /// Tools that write exports differ in the types of the other fields.
    #[serde(flatten)]
    other: Value,
}

impl Directory {
    /// Adds an entry of the list of users.
    pub(super) fn add_listed(
        &mut self,
        json: &str,
        only_active: bool,
        archive: &mut Archive,
    ) -> Result<(), String> {
        let SlackUser { id, name, other } = LISTS.parse(json)?;
        let has = |flags: &[&str]| flags.iter().any(|flag| other[flag] == true);
        let own = &other["profile"];
        let full_names = [&own["real_name"], &other["real_name"], &own["display_name"]];
        let mut full_names = full_names.into_iter().filter_map(Value::as_str);
        let profile = Profile {
            full_name: other["chat_full_name"]
                .as_str()
                .or_else(|| full_names.find(|name| !name.trim().is_empty()))
                .unwrap_or_default(),
            email: own["email"].as_str().unwrap_or_default(),
            guest: has(&["is_restricted", "is_ultra_restricted", "is_stranger"]),
            inactive: id == SLACKBOT || has(&["deleted", "is_bot", "is_stranger"]),
            until: time(&other["chat_until"]),
            is_administrator: has(&["is_admin", "is_owner"]),
        };
        if only_active && (profile.inactive || self.inactive.contains(&id)) {
            self.inactive.insert(id);
            return Ok(());
        }
        // Slack does not show `name`, which is often a part of the e-mail address.
        let shown = own["display_name"]
            .as_str()
            .map(str::trim)
            .filter(|name| name.contains(char::is_alphanumeric));
        let shown = shown.map(|shown| {
            UserName::parse(shown)
                .map_or_else(|_| names::from_title(shown), |name| name.to_string())
        });
        let uid = self.add_named(&id, shown.or(name).as_deref().unwrap_or(&id), archive)?;
        archive.add_profile(&uid, &profile);
        Ok(())
    }

    /// Adds an author whom only messages name, such as one from another workspace.
    pub(super) fn add_stranger(
        &mut self,
        id: &str,
        name: &str,
        archive: &mut Archive,
    ) -> Result<(), String> {
        let uid = self.add_named(id, name, archive)?;
        let profile = Profile {
            guest: true,
            inactive: true,
            ..Profile::default()
        };
        archive.add_profile(&uid, &profile);
        Ok(())
    }

    pub(super) fn add_channel(&mut self, id: &str, room: &RoomKey) {
        self.channels.insert(id.to_owned(), room.to_string());
    }

    fn add_named(&mut self, id: &str, name: &str, archive: &mut Archive) -> Result<Uid, String> {
        let uid = archive.add_person(user_uid(id), name);
        self.users
            .insert(id.to_owned(), archive.name_of(&uid).to_string());
        archive.check_limits().map(|()| uid)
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
    let name = if id == SLACKBOT { "slackbot" } else { id };
    archive.add_person(user_uid(id), name)
}

pub(super) fn user_uid(id: &str) -> Uid {
    ids::uid(&["slack", "user", id])
}
