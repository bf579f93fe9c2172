//! The people and rooms of an export, with their ids, names and entries in Slack's form.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use chat_markup::fold_name;
use chat_markup::slack_markup::{Ids, from_markdown};
use chat_protocol::control::{ExportedKind, ExportedPerson, ExportedRoom};
use chat_protocol::fact::Rank;
use chat_protocol::{FIRST_ROOM, RoomKey, Ts, Uid};
use serde_json::{Value, json};
use unicode_normalization::UnicodeNormalization;

use super::message::{UPLOADS, slack_ts};
use crate::ids;

pub(super) const LISTINGS: [(&str, ExportedKind); 4] = [
    ("channels.json", ExportedKind::Public),
    ("groups.json", ExportedKind::Private),
    ("mpims.json", ExportedKind::Group),
    ("dms.json", ExportedKind::Direct),
];

pub(super) const TEAM: &str = "TCHAT";
/// `mmetl check slack` rejects an export without this file.
pub(super) const INTEGRATION_LOGS: &str = "integration_logs.json";
/// Mattermost rejects these user names.
const RESERVED_NAMES: [&str; 4] = ["all", "channel", "matterbot", "system"];

#[derive(Default)]
pub(super) struct Directory {
    people: BTreeMap<Uid, ExportedPerson>,
    by_name: HashMap<String, Uid>,
    /// The ids of the public rooms, by their names.
    channels: HashMap<String, String>,
    folders: HashMap<RoomKey, String>,
}

impl Directory {
    pub(super) fn new(mut people: Vec<ExportedPerson>, rooms: &[ExportedRoom]) -> Directory {
        let mut directory = Directory::default();
        people.sort_by_key(|person| std::cmp::Reverse((person.is_active, person.rank)));
        directory.add_people(people);
        // Readers find a channel's folder by its name, but two private rooms can have the same.
        let reserved = LISTINGS.map(|(name, _)| name).into_iter().chain([
            "users.json",
            INTEGRATION_LOGS,
            UPLOADS,
        ]);
        // mmetl trims these signs, and would merge `&_ops` into `#ops`.
        let trimmed = |name: &str| name.trim_matches(['_', '-']).to_owned();
        let mut taken: HashSet<String> = reserved.map(trimmed).collect();
        for room in rooms {
            let wanted = match room.kind {
                ExportedKind::Public | ExportedKind::Private => {
                    room.name.trim_start_matches('.').to_owned()
                }
                ExportedKind::Group => format!("mpdm-{}-1", room_id(room).to_lowercase()),
                ExportedKind::Direct => room_id(room),
            };
            let mut names = std::iter::once(wanted.clone())
                .chain((2..).map(|number| format!("{wanted}-{number}")));
            directory.folders.extend(
                names
                    .find(|name| !name.is_empty() && taken.insert(trimmed(name)))
                    .map(|name| (room.key.clone(), name)),
            );
            if room.kind == ExportedKind::Public {
                directory.channels.insert(room.name.clone(), room_id(room));
            }
        }
        directory
    }

    pub(super) fn add_people(&mut self, people: Vec<ExportedPerson>) {
        for person in people {
            self.by_name
                .entry(fold_name(&person.name))
                .or_insert_with(|| person.uid.clone());
            self.people.insert(person.uid.clone(), person);
        }
    }

    pub(super) fn people_count(&self) -> usize {
        self.people.len()
    }

    pub(super) fn folder(&self, room: &ExportedRoom) -> &str {
        &self.folders[&room.key]
    }

    /// People with an account come first, so that they keep a name that a guest has used too.
    pub(super) fn users(&self, time: Ts) -> impl Iterator<Item = Value> {
        let mut people = Vec::from_iter(self.people.values());
        people.sort_by_key(|person| std::cmp::Reverse(person.rank));
        let handles = ascii_handles(&Vec::from_iter(
            people.iter().map(|person| person.name.as_str()),
        ));
        people
            .into_iter()
            .zip(handles)
            .map(move |(person, handle)| {
                let full_name = if person.full_name.is_empty() {
                    &person.name
                } else {
                    &person.full_name
                };
                let mut user = json!({
                    "id": user_id(&person.uid),
                    "team_id": TEAM,
                    "name": handle,
                    "real_name": full_name,
                    "deleted": !person.is_active && !person.is_app,
                    "is_bot": person.is_app,
                    "is_admin": person.rank >= Rank::Administrator,
                    "is_owner": person.rank == Rank::Owner,
                    "is_restricted": person.is_external,
                    "updated": time.0 / 1_000_000,
                    "profile": {"display_name": person.name, "real_name": full_name, "team": TEAM},
                    "chat_full_name": person.full_name,
                    "chat_until": person.until.map(slack_ts),
                });
                if let Some(email) = &person.email {
                    user["profile"]["email"] = email.as_str().into();
                }
                user
            })
    }

    pub(super) fn listing(&self, room: &ExportedRoom) -> Value {
        let ids = |users: &BTreeSet<Uid>| Vec::from_iter(users.iter().map(user_id));
        if room.kind == ExportedKind::Direct {
            let members =
                [room.members.first(), room.members.last()].map(|member| member.map(user_id));
            return json!({"id": room_id(room), "created": 0, "members": members, "chat_hidden_from": ids(&room.hidden_from)});
        }
        // mmetl makes a channel of a conversation with over eight people, and finds its folder by the purpose.
        let purpose = if room.kind == ExportedKind::Group {
            self.folder(room)
        } else {
            ""
        };
        json!({
            "id": room_id(room),
            "name": self.folder(room),
            "created": 0,
            "creator": room.moderators.first().map(user_id).unwrap_or_default(),
            "is_archived": room.is_archived,
            "is_general": room.kind == ExportedKind::Public && room.name == FIRST_ROOM,
            "members": ids(&room.members),
            "topic": {"value": from_markdown(&room.topic, self), "creator": "", "last_set": 0},
            "purpose": {"value": purpose, "creator": "", "last_set": 0},
            "chat_name": room.name,
            "chat_topic": room.topic,
            "chat_moderators": ids(&room.moderators),
        })
    }
}

impl Ids for Directory {
    fn user(&self, name: &str) -> Option<String> {
        self.by_name.get(&fold_name(name)).map(user_id)
    }

    fn channel(&self, name: &str) -> Option<String> {
        self.channels.get(&name.to_lowercase()).cloned()
    }
}

pub(super) fn user_id(uid: &Uid) -> String {
    format!("U{}", uid.as_str().to_ascii_uppercase())
}

/// It stays the same when the room is renamed or made private.
pub(super) fn room_id(room: &ExportedRoom) -> String {
    let letter = match room.kind {
        ExportedKind::Public | ExportedKind::Private => 'C',
        ExportedKind::Group => 'G',
        ExportedKind::Direct => 'D',
    };
    format!(
        "{letter}{}",
        ids::uid(&["export", &room.key.to_string()])
            .as_str()
            .to_ascii_uppercase()
    )
}

/// Returns a distinct name of `a-z0-9._-` for each one, as Mattermost needs. Names that are valid already come first.
fn ascii_handles(names: &[&str]) -> Vec<String> {
    let mut taken = HashSet::from(RESERVED_NAMES.map(str::to_owned));
    let mut handles = vec![String::new(); names.len()];
    let mut order = Vec::from_iter(0..names.len());
    order.sort_by_key(|at| !names[*at].is_ascii());
    for at in order {
        let mut stem = String::from_iter(names[at].nfd()).to_ascii_lowercase();
        stem.retain(|c| c.is_ascii_alphanumeric() || "._-".contains(c));
        if !stem.contains(char::is_alphanumeric) {
            stem = "user".to_owned();
        }
        let mut free = std::iter::once(stem.clone())
            .chain((at + 1..).map(|number| format!("{stem}-{number}")));
        handles[at] = free
            .find(|handle| taken.insert(handle.clone()))
            .expect("the numbers do not end");
    }
    handles
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_name_gets_a_distinct_handle_that_mattermost_accepts() {
        let handles =
            super::ascii_handles(&["José", "jose", "田中", "Мария", "system", "Anna.Berg"]);
        assert_eq!(
            handles,
            ["jose-1", "jose", "user", "user-4", "system-5", "anna.berg"]
        );
    }
}
