//! Chooses the size of the parts in which a node fetches a file. Large parts take less processor time and fewer round
//! trips, but events wait behind them.

use std::time::Duration;

use chat_protocol::files::peer::PART_BYTES_MAX;

/// The size of a part on a slow or busy link.
const PART_BYTES_MIN: u64 = 64 * 1024;

/// Parts shrink if one takes this much longer than the fastest one, because then they queue on the link.
const QUEUEING_MAX: Duration = Duration::from_millis(5);

pub(super) struct PartSize {
    pub bytes: u64,
    fastest: Duration,
}

impl PartSize {
    pub(super) fn new() -> PartSize {
        PartSize {
            bytes: PART_BYTES_MIN,
            fastest: Duration::MAX,
        }
    }

    /// Takes the time from the request for a part to its arrival.
    pub(super) fn adjust(&mut self, took: Duration) {
        self.fastest = self.fastest.min(took);
        self.bytes = if took - self.fastest < QUEUEING_MAX {
            (self.bytes * 2).min(PART_BYTES_MAX)
        } else {
            (self.bytes / 2).max(PART_BYTES_MIN)
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_grow_to_256_kib_on_a_distant_link_and_shrink_to_64_kib_when_they_queue() {
        let mut size = PartSize::new();
        let kib_after = |ms| {
            size.adjust(Duration::from_millis(ms));
            size.bytes >> 10
        };
        let sizes = [30, 31, 34, 35, 60, 60].map(kib_after);
        assert_eq!(sizes, [128, 256, 256, 128, 64, 64]);
    }
}
