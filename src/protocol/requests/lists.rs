//! The lists that can outgrow a line, and how their pages make the answer to the request for the whole list.

use std::cmp::Reverse;

use serde::{Deserialize, Serialize};

use crate::accounts::{Access, DeviceInfo, PersonInfo};
use crate::{ServerFrame, Ts, answer, request};

/// The rooms in which `browse_rooms` counts unread messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum RoomCounts {
    /// The node reads no read marker, so `unread`, `own` and `visited` say nothing.
    #[default]
    None,
    /// The node counts in conversations, and in rooms that are private, `own`, `joined` or `visited`.
    Own,
}

/// A list of people.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PeopleList {
    /// The answer to `people`.
    Everybody,
    /// The answer to `access`: the guests who can sign in.
    Guests,
}

impl PeopleList {
    /// Returns the request for a page.
    pub fn page(self, after: Option<String>) -> request::ListPeople {
        let guests = (self == PeopleList::Guests).then_some(true);
        request::ListPeople { after, guests }
    }

    /// Returns the whole list, from the people of all pages.
    pub fn answer(self, mut people: Vec<PersonInfo>, access: Access) -> ServerFrame {
        sort_people(&mut people);
        match self {
            PeopleList::Everybody => ServerFrame::People { people },
            PeopleList::Guests => ServerFrame::Access {
                room: None,
                access,
                keep: people,
                nodes: Vec::new(),
            },
        }
    }
}

/// Sorts the highest rank first, and within a rank the people who were online most recently.
pub fn sort_people(people: &mut [PersonInfo]) {
    people.sort_by_cached_key(|person| (Reverse((person.rank, person.seen)), person.uid.clone()));
}

/// Returns the answer to `devices`, from the devices of all pages. The device that asks comes first. The others follow,
/// the most recently used one first.
pub fn devices_answer(mut devices: Vec<DeviceInfo>, undo_until: Option<Ts>) -> answer::Devices {
    devices.sort_by_key(|device| Reverse((device.this, device.seen)));
    answer::Devices {
        devices,
        undo_until,
    }
}

impl From<answer::Found> for answer::Results {
    fn from(found: answer::Found) -> answer::Results {
        answer::Results {
            messages: found.messages,
            more: found.more,
            indexed: Some(found.indexed),
        }
    }
}
