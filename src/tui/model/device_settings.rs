//! The settings that the user changes with commands, and that this device saves for the next start.

use std::collections::{BTreeMap, BTreeSet};

use chat_protocol::notify::NotifyLevel;
use chat_protocol::{Nonce, Ts, Uid};
use serde::{Deserialize, Serialize};

/// The reaction picker lists this many of the emoji that were used last.
const RECENT_EMOJI_MAX: usize = 12;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct DeviceSettings {
    /// Whether the user wants replies in the room too. Files of version 0.4.0 have `folds_replies` even without a
    /// choice, so that field is not read.
    pub shows_replies: bool,
    /// The keywords of `/notify words`. For a member, they are a copy of those on the node.
    pub words: Vec<String>,
    /// The ids of ignored people, with their last known names.
    pub ignored: BTreeMap<Uid, String>,
    /// The rooms whose level differs from their default. Like `paused_until`, a copy of the node's.
    pub levels: BTreeMap<String, NotifyLevel>,
    /// The end of "do not disturb".
    pub paused_until: Option<Ts>,
    /// Whether one of these two has changed before the first session, and no node knows of that yet.
    pub has_unsent_levels: bool,
    /// The rooms and conversations at the top of the list: a copy of the node's.
    pub favourites: BTreeSet<String>,
    /// The rooms that the user has muted or unmuted here, and that no node knows of yet.
    pub unsent_muting: BTreeMap<String, bool>,
    /// Whether the rooms that only this device had muted have entered `unsent_muting`.
    pub has_moved_muted: bool,
    /// The room or conversation that each number leads to.
    pub room_numbers: BTreeMap<u8, String>,
    /// The numbers that the user has given with `/number`.
    pub chosen_numbers: BTreeSet<u8>,
    pub folded_sections: BTreeSet<RoomSection>,
    /// Whether the list leaves out the rooms in which nothing is unread.
    pub lists_only_unread: bool,
    /// Whether the messages also take the space of the lists of rooms and of people.
    pub hides_side_lists: bool,
    /// The shown room, while the user has marked it as unread.
    pub marked_unread: Option<String>,
    /// The wishes that wait for their messages to be stored. Files of version 0.5.0 have them under the alias.
    #[serde(alias = "unsent_urgency")]
    pub follow_ups: Vec<FollowUp>,
    /// The choices of `/theme` and `/plain` over SSH, where there is no `config.toml`.
    pub theme: Option<String>,
    pub plain: bool,
    /// The user's reactions, the newest first.
    pub recent_emoji: Vec<String>,
}

/// A part of the list of rooms.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RoomSection {
    Favourites,
    Conversations,
    Rooms,
}

/// A request about one of the user's messages, which has to wait until a node has stored that message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FollowUp {
    #[serde(default)]
    pub kind: FollowUpKind,
    pub nonce: Nonce,
    /// The room in which the client reports a refusal.
    pub room: String,
    /// Whether a node has acknowledged the message.
    pub is_stored: bool,
    pub refusals: u8,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum FollowUpKind {
    #[default]
    Urgent,
    Broadcast,
    Reminder(Ts),
}

impl DeviceSettings {
    pub(crate) fn remember_emoji(&mut self, emoji: &str) {
        self.recent_emoji.retain(|recent| recent != emoji);
        self.recent_emoji.insert(0, emoji.to_owned());
        self.recent_emoji.truncate(RECENT_EMOJI_MAX);
    }
}

impl RoomSection {
    pub(crate) fn title(self) -> &'static str {
        match self {
            RoomSection::Favourites => "favourites",
            RoomSection::Rooms => "rooms",
            RoomSection::Conversations => "people",
        }
    }
}
