//! Gives messages their row ids in the index.
//!
//! Ids rise with the time, so FTS5 returns the newest matches first without sorting. For each word, FTS5 stores the
//! differences between the ids of its messages, so fine steps of time make the index large. Hence there are two ranges: the
//! first message that the index gets of a second has that second as its id, and all others have a negative id that counts
//! microseconds. Within each range, the order of the ids is that of the times. A search merges the two.

use std::ops::RangeInclusive;

const MICROSECONDS_PER_S: i64 = 1_000_000;

/// Maximum number of further messages with the same timestamp. A node never gives two events the same timestamp, so the
/// limit is exceeded only if more than 1,024 nodes write in the same microsecond.
const IDS_PER_TS: i64 = 1024;

/// The latest time in microseconds that the index distinguishes: the greatest integer that every JSON parser can
/// represent exactly. Later messages are indexed as if they had this time.
const TS_MAX: i64 = (1 << 53) - 1;

/// Returns the ids that messages with these timestamps can have, in each of the two ranges. A new message takes the first
/// free id of its timestamp.
pub(super) fn id_ranges(times: RangeInclusive<i64>) -> [RangeInclusive<i64>; 2] {
    let first = (*times.start()).clamp(0, TS_MAX);
    let last = (*times.end()).clamp(0, TS_MAX);
    let first_id_at = |ts: i64| i64::MIN + ts * IDS_PER_TS;
    [
        first / MICROSECONDS_PER_S..=last / MICROSECONDS_PER_S,
        first_id_at(first)..=first_id_at(last) + (IDS_PER_TS - 1),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_two_ranges_never_meet() {
        let [seconds, microseconds] = id_ranges(i64::MIN..=i64::MAX);
        assert_eq!(microseconds, i64::MIN..=-1);
        assert_eq!(*seconds.start(), 0);
    }
}
