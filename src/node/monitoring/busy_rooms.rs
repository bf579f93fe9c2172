//! Ranks the rooms by their number of messages in the last minute.
//!
//! Direct conversations are not counted, because even an administrator must not see who talks with
//! whom.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::RoomName;

/// The messages of the last minute are counted in this many buckets of ten seconds. A new bucket replaces the oldest
/// one.
const BUCKETS: usize = 6;

const BUCKET_LENGTH: Duration = Duration::from_secs(10);

/// Maximum number of rooms whose messages are counted. The messages of further rooms are left out. Normally, people
/// write in far fewer rooms within a minute.
const ROOMS_MAX: usize = 4096;

/// The number of messages in the last minute, per room.
#[derive(Debug, Default)]
pub struct BusyRooms(Mutex<RoomCounts>);

#[derive(Debug, Default)]
struct RoomCounts {
    by_room: HashMap<RoomName, [u32; BUCKETS]>,
    /// The index of the bucket that counts new messages.
    bucket: usize,
    bucket_began: Option<Instant>,
}

impl BusyRooms {
    /// Counts committed messages. `rooms` yields the room of each message.
    pub fn count<'a>(&self, rooms: impl Iterator<Item = &'a RoomName>) {
        let mut counts = lock(&self.0);
        let piece = counts.bucket;
        for room in rooms {
            if let Some(pieces) = counts.by_room.get_mut(room) {
                pieces[piece] = pieces[piece].saturating_add(1);
            } else if counts.by_room.len() < ROOMS_MAX {
                let mut pieces = [0; BUCKETS];
                pieces[piece] = 1;
                counts.by_room.insert(room.clone(), pieces);
            }
        }
    }

    /// Starts the next bucket if the current one is ten seconds old. Call it about once a second.
    pub fn tick(&self, now: Instant) {
        let mut counts = lock(&self.0);
        let began = *counts.bucket_began.get_or_insert(now);
        if now - began < BUCKET_LENGTH {
            return;
        }
        counts.bucket_began = Some(now);
        let next = (counts.bucket + 1) % BUCKETS;
        counts.bucket = next;
        counts.by_room.retain(|_, pieces| {
            pieces[next] = 0;
            pieces.iter().any(|count| *count > 0)
        });
    }

    /// Returns at most `limit` rooms, the busiest first, each with the number of its messages in the last minute.
    pub fn top(&self, limit: usize) -> Vec<(RoomName, u64)> {
        let counts = lock(&self.0);
        let sum = |pieces: &[u32; BUCKETS]| pieces.iter().map(|count| u64::from(*count)).sum();
        let mut all: Vec<(&RoomName, u64)> = counts
            .by_room
            .iter()
            .map(|(room, pieces)| (room, sum(pieces)))
            .collect();
        all.sort_by(|(one, more), (other, less)| less.cmp(more).then(one.cmp(other)));
        all.truncate(limit);
        all.into_iter()
            .map(|(room, messages)| (room.clone(), messages))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn room(name: &str) -> RoomName {
        RoomName::parse(name).unwrap()
    }

    #[test]
    fn the_busiest_rooms_of_the_last_minute_come_first() {
        let busy = BusyRooms::default();
        let start = Instant::now();
        busy.tick(start);
        busy.count([room("quiet"), room("loud"), room("loud")].iter());
        let both = [(room("loud"), 2), (room("quiet"), 1)];
        assert_eq!(busy.top(9), both);
        assert_eq!(busy.top(1), both[..1]);
        for piece in 1..6 {
            busy.tick(start + BUCKET_LENGTH * piece);
        }
        busy.count([room("quiet")].iter());
        assert_eq!(busy.top(9), [(room("loud"), 2), (room("quiet"), 2)]);
        busy.tick(start + BUCKET_LENGTH * 6);
        assert_eq!(busy.top(9), [(room("quiet"), 1)], "a minute is over");
    }

    #[test]
    fn rooms_past_the_limit_are_not_counted() {
        let busy = BusyRooms::default();
        let rooms: Vec<RoomName> = (0..=ROOMS_MAX).map(|n| room(&format!("r{n}"))).collect();
        busy.count(rooms.iter());
        assert_eq!(busy.top(usize::MAX).len(), ROOMS_MAX);
    }
}
