//! The ring buffer with a channel's newest frames, which are encoded once for all readers.
//!
//! This module uses no locks and no tasks. Each reader has a [`Cursor`]. If the buffer has dropped the reader's next
//! frame, the reader gets the missed events from the log. The version vector [`Cursor::held`] says which events the
//! reader already has.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use chat_protocol::{Origin, Seq, Uid, VersionVector};

use crate::online::presence::SessionId;

/// Maximum frames that the ring buffer of a room or a user keeps. Readers that need older ones read the log. At 50
/// messages a second, the buffer is enough for a client that stalls for twenty seconds.
pub const RING_LINES_MAX: usize = 1024;

/// Maximum bytes of the frames that the ring buffer of a room or a user keeps. Without this limit, a buffer full of
/// messages with the maximum length of 4,000 characters would take 4 MiB or more.
pub const RING_BYTES_MAX: usize = 1024 * 1024;

/// One encoded frame, including its final newline.
#[derive(Clone, Debug)]
pub struct RingLine {
    pub bytes: Bytes,
    /// The log position of the frame's event; `None` for frames that are not stored in the log (typing, presence) and
    /// may be lost.
    pub place: Option<(Origin, Seq)>,
    /// When the store received this frame's event. The delivery latency is measured from this time.
    pub received_at: Option<Instant>,
    /// The sessions that do not get the frame.
    pub except: Option<Except>,
}

/// The sessions that do not get a frame.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Except {
    /// All sessions of a user, for a frame about the user's own typing or joining.
    User(Uid),
    /// The session whose request caused the frame. That session gets a response instead.
    Session(SessionId),
}

impl RingLine {
    /// Returns whether this is a `new_message` frame, as opposed to an edit or a reaction, for example.
    pub fn is_message(&self) -> bool {
        self.bytes.starts_with(b"{\"type\":\"new_message\"")
    }

    /// Creates a frame that is not stored in the log, such as a typing notice.
    pub fn passing(bytes: Vec<u8>, except: Option<Except>) -> RingLine {
        RingLine {
            // Frees the spare capacity, because a room keeps hundreds of frames.
            bytes: bytes.into_boxed_slice().into(),
            place: None,
            received_at: None,
            except,
        }
    }
}

/// The position of a reader in a ring buffer.
#[derive(Clone, Debug)]
pub struct Cursor {
    /// Index of the next frame to read.
    pub next: u64,
    /// The version vector of the events that the reader has received. If the ring buffer drops the reader's next frame,
    /// the reader continues in the log from here.
    pub held: Arc<VersionVector>,
}

/// Why a read of the ring buffer stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// The reader has read all frames.
    End,
    /// The reader has got as many bytes as it requested, and more frames remain.
    Part,
    /// The ring buffer has already dropped the reader's next frame. The reader must get it from the log.
    Behind,
}

/// The newest frames for one room or one user. The index of a frame is the number of frames that came before it,
/// including those that the buffer has dropped.
#[derive(Debug, Default)]
pub struct Ring {
    lines: VecDeque<RingLine>,
    /// Index of the oldest frame in the buffer.
    first: u64,
    bytes: usize,
    /// The version vector of all events that the node had published when this buffer last received a stored event.
    held: Arc<VersionVector>,
}

impl Ring {
    /// Returns the index that the next frame will get.
    pub fn end(&self) -> u64 {
        self.first + self.lines.len() as u64
    }

    /// Adds the frames of committed events. `held` is the version vector of all published events, including these.
    pub fn push_stored(
        &mut self,
        lines: impl IntoIterator<Item = RingLine>,
        held: &Arc<VersionVector>,
    ) {
        for line in lines {
            self.push(line);
        }
        self.held = Arc::clone(held);
    }

    /// Adds a frame that is not stored in the log, such as a typing notice.
    pub fn push_passing(&mut self, line: RingLine) {
        self.push(line);
    }

    fn push(&mut self, line: RingLine) {
        self.bytes += line.bytes.len();
        self.lines.push_back(line);
        while self.lines.len() > RING_LINES_MAX || self.bytes > RING_BYTES_MAX {
            let Some(oldest) = self.lines.pop_front() else {
                return;
            };
            self.bytes -= oldest.bytes.len();
            self.first += 1;
        }
    }

    /// Passes frames to `take`, beginning at `cursor`, and moves the cursor past them. Stops once `take` has received
    /// `budget` bytes or more.
    pub fn read(
        &self,
        cursor: &mut Cursor,
        budget: usize,
        mut take: impl FnMut(&RingLine),
    ) -> Reach {
        if cursor.next < self.first {
            return Reach::Behind;
        }
        let skip = usize::try_from(cursor.next - self.first).unwrap_or(usize::MAX);
        let mut bytes = 0;
        let mut stored = false;
        for (taken, line) in self.lines.iter().skip(skip).enumerate() {
            if bytes >= budget {
                self.advance_held(cursor, skip, taken);
                return Reach::Part;
            }
            bytes += line.bytes.len();
            stored |= line.place.is_some();
            cursor.next += 1;
            take(line);
        }
        // Copies the buffer's version vector only if the reader got a stored event. Otherwise the buffer's vector may
        // be older than the reader's, because only stored events update it.
        if stored {
            cursor.held = Arc::clone(&self.held);
        }
        Reach::End
    }

    /// Adds the events at the buffer positions `skip..skip + taken` to the cursor's version vector. A reader that stops
    /// before the end of the buffer cannot copy the buffer's vector, because that vector also covers the unread frames.
    fn advance_held(&self, cursor: &mut Cursor, skip: usize, taken: usize) {
        if taken == 0 {
            return;
        }
        let held = Arc::make_mut(&mut cursor.held);
        for (origin, seq) in self
            .lines
            .range(skip..skip + taken)
            .filter_map(|l| l.place.as_ref())
        {
            held.advance(origin, *seq);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn origin() -> Origin {
        Origin::parse("n1-aaaa").unwrap()
    }

    fn line(seq: Seq, bytes: usize) -> RingLine {
        RingLine {
            bytes: vec![b'x'; bytes].into(),
            place: Some((origin(), seq)),
            received_at: None,
            except: None,
        }
    }

    fn vector(seq: Seq) -> Arc<VersionVector> {
        Arc::new([(origin(), seq)].into_iter().collect())
    }

    fn cursor() -> Cursor {
        Cursor {
            next: 0,
            held: Arc::default(),
        }
    }

    #[test]
    fn a_reader_that_needs_more_than_the_last_1024_lines_is_behind() {
        let mut ring = Ring::default();
        ring.push_stored((1..=1024).map(|seq| line(seq, 10)), &vector(1024));
        let mut at = cursor();
        assert_eq!(ring.read(&mut at, 1, |_| {}), Reach::Part);
        ring.push_stored([line(1025, 10)], &vector(1025));
        assert_eq!(ring.read(&mut at.clone(), usize::MAX, |_| {}), Reach::End);
        assert_eq!(ring.read(&mut cursor(), usize::MAX, |_| {}), Reach::Behind);
    }

    #[test]
    fn a_ring_keeps_a_mebibyte_at_most() {
        let mut ring = Ring::default();
        ring.push_stored((1..=5).map(|seq| line(seq, 256 * 1024)), &vector(5));
        assert_eq!(ring.read(&mut cursor(), usize::MAX, |_| {}), Reach::Behind);
        let mut at = Cursor {
            next: 1,
            ..cursor()
        };
        assert_eq!(ring.read(&mut at, usize::MAX, |_| {}), Reach::End);
        assert_eq!(at.next, 5);
    }

    #[test]
    fn a_partial_read_advances_the_reader_only_past_the_lines_it_got() {
        let mut ring = Ring::default();
        ring.push_stored((1..=10).map(|seq| line(seq, 10)), &vector(20));
        let mut at = cursor();
        assert_eq!(ring.read(&mut at, 25, |_| {}), Reach::Part);
        assert_eq!((at.next, at.held.get(&origin())), (3, 3));
        assert_eq!(ring.read(&mut at, usize::MAX, |_| {}), Reach::End);
        assert_eq!((at.next, at.held.get(&origin())), (10, 20));
    }

    #[test]
    fn an_unstored_line_does_not_change_the_readers_version_vector() {
        let mut ring = Ring::default();
        ring.push_stored([line(1, 10)], &vector(1));
        let mut at = Cursor {
            next: ring.end(),
            held: vector(7),
        };
        ring.push_passing(RingLine::passing(vec![b'x'], None));
        assert_eq!(ring.read(&mut at, usize::MAX, |_| {}), Reach::End);
        assert_eq!(at.held.get(&origin()), 7);
    }
}
