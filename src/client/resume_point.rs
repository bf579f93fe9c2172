//! The position in a room's events from which a client resumes after a lost connection.

use chat_protocol::server::{History, Room};
use chat_protocol::{Origin, Seq, Ts, VersionVector};

/// The position up to which the client has reported the events of a room.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ResumePoint {
    /// For each event log of the cluster, the sequence number of the last event that the client has reported. The next
    /// `join` or `history` request continues from here.
    pub since: VersionVector,
    /// True if the client still has to request missed events. Meanwhile, live events do not advance `since`, because
    /// that would skip the missed ones.
    pub more: bool,
    /// The time of the latest event that the client has seen in the room. The client sends this time in the `after`
    /// field of its next write, such as a message. The node then gives the write a later time, so that everybody sees
    /// it below that event.
    pub newest: Ts,
}

impl ResumePoint {
    /// Updates the position from the response to a `join`. `resumed` is true if the request had a `since`; `room.more`
    /// then means that the client still lacks newer events. Without a `since`, `room.more` means only that the room has
    /// older messages, which the client does not need.
    pub fn take_room(&mut self, room: &Room, resumed: bool) {
        if resumed {
            self.since.take_answer(&room.since);
        } else {
            self.since = room.since.clone();
        }
        self.more = resumed && room.more;
        for message in &room.messages {
            self.note(message.ts);
        }
    }

    /// Updates the position from a response to `history`. Only a response to a request with `since` advances it.
    pub fn take_page(&mut self, page: &History) {
        if let Some(since) = &page.since {
            self.since.take_answer(since);
            self.more = page.more;
        }
        for message in &page.messages {
            self.note(message.ts);
        }
    }

    /// Updates the position from an event that has just happened.
    pub fn take_live(&mut self, origin: &Origin, seq: Seq, ts: Ts) {
        if !self.more {
            self.since.advance(origin, seq);
        }
        self.note(ts);
    }

    /// Updates the position from a `gap` frame: the server has skipped events after `since`, and the client has to
    /// request these events.
    pub fn take_gap(&mut self, since: &VersionVector) {
        self.since = since.clone();
        self.more = true;
    }

    /// Records the time of an event in the room. The user's next message there must get a later time, so that everybody
    /// sees it below this event.
    pub fn note(&mut self, ts: Ts) {
        self.newest = self.newest.max(ts);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(places: &[(&str, Seq)]) -> VersionVector {
        let place = |(origin, seq): &(&str, Seq)| (Origin::parse(origin).unwrap(), *seq);
        places.iter().map(place).collect()
    }

    #[test]
    fn a_live_event_advances_the_resume_point_only_when_no_page_is_missing() {
        let n1 = Origin::parse("n1-a").unwrap();
        let mut held = ResumePoint {
            since: at(&[("n1-a", 5)]),
            more: true,
            newest: Ts(0),
        };
        held.take_live(&n1, 9, Ts(90));
        assert_eq!(
            (held.since.clone(), held.newest),
            (at(&[("n1-a", 5)]), Ts(90))
        );
        held.take_page(&History {
            with: None,
            room: "lobby".to_owned(),
            messages: Vec::new(),
            updates: Vec::new(),
            more: false,
            since: Some(at(&[("n1-a", 9), ("n2-b", 4)])),
        });
        held.take_live(&n1, 10, Ts(80));
        assert_eq!(held.since, at(&[("n1-a", 10), ("n2-b", 4)]));
        assert_eq!(held.newest, Ts(90));
    }

    #[test]
    fn a_page_without_a_version_vector_does_not_change_the_resume_point() {
        let mut held = ResumePoint {
            since: at(&[("n1-a", 5)]),
            more: true,
            newest: Ts(0),
        };
        held.take_page(&History {
            with: None,
            room: "lobby".to_owned(),
            messages: Vec::new(),
            updates: Vec::new(),
            more: false,
            since: None,
        });
        assert!(held.more);
    }
}
