//! The assignment of connections to rooms, and the publisher of each room.

use std::io;

use crate::track::STREAMS_MAX;

/// The rooms of a run and the connections in them. A stream is the sequence of messages of one publisher in one room.
pub enum Layout {
    /// One room with all connections: first the subscribers, then the publishers. The messages of each publisher are
    /// one stream.
    OneRoom {
        room: String,
        subscribers: usize,
        publishers: usize,
    },
    /// Many rooms, with each session in several of them. Only the first member of a room publishes, so each room has
    /// one stream.
    ManyRooms {
        prefix: String,
        rooms: usize,
        members: usize,
        sessions: usize,
    },
}

/// The role of one connection.
pub struct Part {
    pub rooms: Vec<String>,
    /// This connection's index in a room's list of receivers; the index is the same in all of the connection's rooms.
    /// `None` if the connection only publishes.
    pub seat: Option<usize>,
}

impl Layout {
    /// Divides the sessions among the rooms. Each room gets `members` sessions, and each session is in the same number
    /// of rooms.
    ///
    /// # Errors
    /// If the numbers do not divide evenly, or if there are too many rooms.
    pub fn many_rooms(
        prefix: String,
        rooms: usize,
        members: usize,
        sessions: usize,
    ) -> io::Result<Layout> {
        let even = members > 0
            && sessions >= members
            && sessions.is_multiple_of(members)
            && rooms.is_multiple_of(sessions / members);
        if !even || rooms > STREAMS_MAX {
            return Err(io::Error::other(format!(
                "{sessions} sessions cannot be spread evenly over {rooms} rooms of {members}"
            )));
        }
        Ok(Layout::ManyRooms {
            prefix,
            rooms,
            members,
            sessions,
        })
    }

    pub fn connections(&self) -> usize {
        match self {
            Layout::OneRoom {
                subscribers,
                publishers,
                ..
            } => subscribers + publishers,
            Layout::ManyRooms { sessions, .. } => *sessions,
        }
    }

    pub fn streams(&self) -> usize {
        match self {
            Layout::OneRoom { publishers, .. } => *publishers,
            Layout::ManyRooms { rooms, .. } => *rooms,
        }
    }

    /// Returns how many connections should receive each message.
    pub fn seats(&self) -> usize {
        match self {
            Layout::OneRoom { subscribers, .. } => *subscribers,
            Layout::ManyRooms { members, .. } => *members,
        }
    }

    pub fn part(&self, connection: usize) -> Part {
        match self {
            Layout::OneRoom {
                room, subscribers, ..
            } => {
                let listens = connection < *subscribers;
                Part {
                    rooms: vec![room.clone()],
                    seat: listens.then_some(connection),
                }
            }
            Layout::ManyRooms {
                prefix,
                rooms,
                members,
                sessions,
            } => {
                // The rooms are divided into layers, and each session joins one room of every layer. Each layer groups
                // the sessions differently, so that a session meets different members in each of its rooms.
                let width = sessions / members;
                let seat = connection / width;
                let column = connection % width;
                let rooms = (0..rooms / width).map(|layer| {
                    let shift = seat * layer % width;
                    let room = layer * width + (column + width - shift) % width;
                    format!("{prefix}-{room}")
                });
                Part {
                    rooms: rooms.collect(),
                    seat: Some(seat),
                }
            }
        }
    }

    /// Returns two indexes: of the connection that publishes `stream`, and of the stream's room in that connection's
    /// list of rooms.
    pub fn speaker(&self, stream: usize) -> (usize, usize) {
        match self {
            Layout::OneRoom { subscribers, .. } => (subscribers + stream, 0),
            Layout::ManyRooms {
                members, sessions, ..
            } => {
                let width = sessions / members;
                (stream % width, stream / width)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;

    #[test]
    fn each_room_gets_its_full_number_of_members_including_its_publisher() {
        let layout = Layout::many_rooms("r".into(), 60, 4, 40).unwrap();
        let mut seats: HashMap<String, Vec<usize>> = HashMap::new();
        for connection in 0..layout.connections() {
            let part = layout.part(connection);
            assert_eq!(part.rooms.len(), 6);
            for room in part.rooms {
                seats.entry(room).or_default().extend(part.seat);
            }
        }
        assert_eq!(seats.len(), 60);
        assert!(seats.values().all(|seats| *seats == [0, 1, 2, 3]));
        for stream in 0..layout.streams() {
            let (connection, room) = layout.speaker(stream);
            let part = layout.part(connection);
            assert_eq!(part.seat, Some(0));
            assert_eq!(part.rooms[room], format!("r-{stream}"));
        }
    }

    #[test]
    fn sessions_that_cannot_be_spread_evenly_over_the_rooms_are_refused() {
        assert!(Layout::many_rooms("r".into(), 7, 4, 40).is_err());
        assert!(Layout::many_rooms("r".into(), 10, 3, 40).is_err());
    }
}
