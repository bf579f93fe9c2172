//! The released requests whose answers can outgrow a line, and how their pages make the same answers.

use std::cmp::Reverse;

use serde::{Deserialize, Serialize};

use crate::accounts::{Access, AccountAnswer, AccountRequest, DeviceInfo, PersonInfo};
use crate::limits::SERVER_LINE_BYTES_MAX;
use crate::server::{ErrorFrame, RoomInfo};
use crate::{ErrorCode, Re, Refusal, ServerFrame, Ts, answer, request};

/// Returns whether an answer to `rooms` may lack rooms. Nodes of version 0.2.0 cut the list when this estimate of its
/// bytes reaches the length of a line. The estimate is never too low, so it also covers nodes that count exactly.
pub fn may_be_cut(rooms: &[RoomInfo]) -> bool {
    let estimate = |info: &RoomInfo| {
        170 + info.room.len() + info.user.as_ref().map_or(0, String::len) + 6 * info.topic.len()
    };
    rooms.iter().map(estimate).sum::<usize>() >= SERVER_LINE_BYTES_MAX * 98 / 100
}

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
    /// Returns the request for the whole list. The node refuses it with `line_too_long` if the list needs pages.
    pub fn request(self) -> AccountRequest {
        match self {
            PeopleList::Everybody => AccountRequest::People,
            PeopleList::Guests => AccountRequest::Access {
                access: None,
                keep: Vec::new(),
            },
        }
    }

    /// Returns the request for a page.
    pub fn page(self, after: Option<String>) -> request::ListPeople {
        let guests = (self == PeopleList::Guests).then_some(true);
        request::ListPeople { after, guests }
    }

    /// Returns the answer to [`PeopleList::request`], from the people of all pages.
    pub fn answer(self, mut people: Vec<PersonInfo>, access: Access) -> AccountAnswer {
        sort_people(&mut people);
        match self {
            PeopleList::Everybody => AccountAnswer::People { re: None, people },
            PeopleList::Guests => AccountAnswer::Access {
                re: None,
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
pub fn devices_answer(mut devices: Vec<DeviceInfo>, undo_until: Option<Ts>) -> AccountAnswer {
    devices.sort_by_key(|device| Reverse((device.this, device.seen)));
    AccountAnswer::Devices {
        re: None,
        devices,
        undo_until,
    }
}

/// Appends the frame as a line. If a client could not read so long a line, appends an error instead.
pub fn encode_within_limit(frame: &ServerFrame, output: &mut Vec<u8>) {
    let start = output.len();
    frame.encode_into(output);
    if output.len() - start > SERVER_LINE_BYTES_MAX {
        output.truncate(start);
        answer_too_long(frame.re().cloned()).encode_into(output);
    }
}

/// Returns the frame that stands for an answer that does not fit into a line.
pub fn answer_too_long(re: Option<Re>) -> ServerFrame {
    let message =
        "the answer does not fit into a line of 1 MiB; a newer client asks for it in pages";
    ServerFrame::Error(ErrorFrame::new(
        re,
        Refusal::new(ErrorCode::LineTooLong, message),
    ))
}

impl answer::Found {
    /// Returns the same messages as an answer to `search`.
    pub fn into_released(self) -> answer::Results {
        answer::Results {
            re: None,
            messages: self.messages,
            more: self.more,
            indexed: Some(self.indexed),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::{CloseReason, Disconnect};

    #[test]
    fn a_frame_one_byte_past_a_line_becomes_an_error() {
        let written = |bytes: usize| {
            let reason = CloseReason::Quit;
            let message = "x".repeat(bytes);
            let mut output = Vec::new();
            encode_within_limit(
                &ServerFrame::Disconnect(Disconnect { reason, message }),
                &mut output,
            );
            String::from_utf8(output).unwrap()
        };
        let longest = SERVER_LINE_BYTES_MAX - written(0).len();
        assert_eq!(written(longest).len(), SERVER_LINE_BYTES_MAX);
        assert!(written(longest + 1).contains("line_too_long"));
    }
}
