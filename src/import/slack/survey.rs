//! The first reading of an export, which finds what has to be known before its messages become posts.

use std::collections::{BTreeMap, HashSet};

use chat_protocol::Ts;
use serde::Deserialize;
use serde_json::Value;

use super::message::{items, time};
use super::shared_file::SharedFile;
use super::{LISTS, MESSAGES};
use crate::archive::newest;
use crate::limits;

#[derive(Default)]
pub(super) struct Survey {
    /// The time of the newest message or profile. An export does not say when it was made.
    pub as_of: Ts,
    /// The id and the name of each author whom a message describes, in the order of the messages.
    pub authors: Vec<(String, String)>,
    seen_authors: HashSet<String>,
    /// By their ids.
    pub files: BTreeMap<String, SharedFile>,
}

/// The fields of a message or a user that the survey reads.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Entry {
    ts: Value,
    updated: Value,
    user: Value,
    user_profile: Value,
    bot_profile: Value,
    files: Value,
    file: Value,
}

impl Survey {
    pub(super) fn add_user(&mut self, json: &str) {
        let user: Entry = LISTS.parse(json).unwrap_or_default();
        self.as_of = newest(self.as_of, time(&user.updated).unwrap_or_default());
    }

    /// A damaged message is reported when it is read as a whole.
    pub(super) fn add_message(&mut self, json: &str) -> Result<(), String> {
        let message: Entry = MESSAGES.parse(json).unwrap_or_default();
        self.as_of = newest(self.as_of, time(&message.ts).unwrap_or_default());
        let profiles = [&message.user_profile, &message.bot_profile].into_iter();
        let names = profiles.flat_map(|profile| {
            ["display_name", "name", "real_name"].map(|name| profile[name].as_str())
        });
        if let Some(id) = message.user.as_str()
            && let Some(name) = names.flatten().find(|name| !name.is_empty())
            && self.seen_authors.insert(id.to_owned())
        {
            self.authors.push((id.to_owned(), name.to_owned()));
        }
        for file in items(&message.files)
            .iter()
            .chain([&message.file])
            .map(SharedFile::new)
        {
            if !file.id.is_empty() {
                self.files.entry(file.id.clone()).or_insert(file);
            }
        }
        limits::PEOPLE.check(self.authors.len())
    }
}
