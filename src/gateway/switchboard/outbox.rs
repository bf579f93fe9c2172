//! The frames that wait for one browser, in order and with a size limit.
//!
//! A slow browser loses no answer, but it cannot make the outbox grow without limit. Once the outbox is full, it drops
//! events of rooms, and remembers these rooms. When the outbox has space again, a `gap` frame tells the browser from
//! where to request `history`. Frames that nodes do not store (typing, presence) are dropped without a `gap`.
//!
//! Each frame has a sequence number, counted from 1. A WebSocket removes frames as it takes them. A poll only reads
//! them, and the next poll confirms their receipt with its query parameter `after`. The newest confirmed frames stay
//! for a while, so that a client can request them again.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};

use chat_common::lock::lock;
use chat_protocol::bridge::EventPosition;
use chat_protocol::line::names_room;
use chat_protocol::server::{CloseReason, Disconnect, Gap};
use chat_protocol::{Re, Response};
use chat_protocol::{ServerFrame, VersionVector};
use tokio::sync::Notify;

/// An encoded frame. All browsers that get it share one allocation.
pub type Frame = Arc<str>;

/// Maximum number of frames that wait for one browser. All browsers in a room share each encoded frame, so most frames
/// cost only a pointer of 16 bytes.
pub const FRAMES_MAX: usize = 4096;

/// Maximum number of bytes that wait for one browser. Beyond that, the outbox drops events of rooms.
pub const BYTES_MAX: usize = 4 * 1024 * 1024;

/// Maximum number of frames that the outbox keeps after the client has confirmed them with a poll. The client can
/// request them again.
const CONFIRMED_FRAMES_MAX: usize = 1024;

/// Maximum number of bytes of the frames that the outbox keeps after the client has confirmed them with a poll.
const CONFIRMED_BYTES_MAX: usize = 256 * 1024;

/// Maximum number of frames that one call of [`BrowserOutbox::poll`] returns.
const TAKE_FRAMES_MAX: usize = 1024;

/// One call of [`BrowserOutbox::poll`] stops adding frames once it has this many bytes, so the last frame may go over
/// the limit.
const TAKE_BYTES_MAX: usize = 1024 * 1024;

/// Maximum number of rooms for which the outbox remembers that it has dropped events. A session may be in 200 rooms, so
/// this leaves space for more than 800 direct conversations.
const GAPS_MAX: usize = 1024;

/// The frames that wait for one browser. The switchboard, which distributes the node's lines, adds them. The browser's
/// WebSocket or its polls take them.
#[derive(Debug, Default)]
pub struct BrowserOutbox {
    /// `docs/dev/LOCKS.md` has the order of locks.
    state: Mutex<OutboxState>,
    /// Notified on a new frame, an answer, the end of the session, or a newer poll.
    pub changed: Notify,
}

#[derive(Debug, Default)]
struct OutboxState {
    frames: VecDeque<Frame>,
    /// The sequence number of the last frame that the outbox has removed. So `frames[0]` has the number `removed + 1`.
    removed: u64,
    /// The number of frames at the front of `frames` whose receipt the client has confirmed with a poll. They stay for
    /// a while, because the client may request them again.
    confirmed: usize,
    confirmed_bytes: usize,
    /// The total size in bytes of the frames that the client has not confirmed.
    waiting_bytes: usize,
    /// The rooms whose events are being dropped. Each version vector says which events of the room the browser had
    /// received before the first dropped one.
    gaps: BTreeMap<String, VersionVector>,
    ended: bool,
    last_poll: u64,
}

/// An event of a room, with its position in the log.
#[derive(Debug)]
pub struct RoomEvent {
    pub place: EventPosition,
    pub frame: Frame,
}

/// The frames that a WebSocket takes.
#[derive(Debug, PartialEq)]
pub struct Taken {
    pub frames: Vec<Frame>,
    /// Whether no more frames will follow.
    pub ended: bool,
}

/// The frames that a poll returns.
#[derive(Debug, PartialEq)]
pub struct Polled {
    pub frames: Vec<Frame>,
    /// The sequence number of the last frame, which the client sends as `after` in its next poll.
    pub next: u64,
    pub ended: bool,
}

impl BrowserOutbox {
    /// Adds an answer, or another frame that must not be dropped.
    pub fn push_required(&self, frame: Frame) {
        let mut state = lock(&self.state);
        if !state.ended {
            state.push(frame);
            self.wake(state);
        }
    }

    /// Adds an event of a room. `held` is the version vector of the room's events that the browser got before this one.
    /// Returns false if the outbox is full and the event was dropped.
    pub fn push_event(&self, room: &str, held: &VersionVector, frame: Frame) -> bool {
        let mut state = lock(&self.state);
        let is_queued = state.push_event(room, || held.clone(), frame);
        self.wake(state);
        is_queued
    }

    /// Like [`BrowserOutbox::push_event`], for events that follow each other. Returns how many were dropped.
    pub fn push_events(&self, room: &str, held: &VersionVector, events: &[RoomEvent]) -> usize {
        let mut state = lock(&self.state);
        let space = FRAMES_MAX.saturating_sub(state.frames.len());
        state.frames.reserve(events.len().min(space));
        let mut dropped = 0;
        for (at, event) in events.iter().enumerate() {
            let held_before = || {
                let mut held = held.clone();
                for RoomEvent { place, .. } in &events[..at] {
                    held.advance(&place.origin, place.seq);
                }
                held
            };
            dropped += usize::from(!state.push_event(room, held_before, event.frame.clone()));
        }
        self.wake(state);
        dropped
    }

    /// Adds a frame, or drops it if the outbox is full.
    pub fn push_droppable(&self, frame: Frame) {
        let mut state = lock(&self.state);
        if !state.ended && !state.is_full() {
            state.push(frame);
            self.wake(state);
        }
    }

    /// Adds the last frame and closes the outbox.
    pub fn end(&self, reason: CloseReason, message: &str) {
        let message = message.to_owned();
        let frame = ServerFrame::Disconnect(Disconnect { reason, message });
        self.push_required(encode_frame(&frame));
        self.close();
    }

    /// Discards all waiting frames, because the user was signed out and may not read them. Empty placeholders remain,
    /// so that the numbering of the frames does not change.
    pub fn discard_waiting(&self) {
        let mut state = lock(&self.state);
        let confirmed = state.confirmed;
        for frame in state.frames.range_mut(confirmed..) {
            *frame = "".into();
        }
        state.waiting_bytes = 0;
        state.gaps.clear();
    }

    /// Replaces the waiting frames that name this room by empty ones, because the user may no longer read the room.
    pub fn discard_room(&self, room: &str) {
        let mut state = lock(&self.state);
        let confirmed = state.confirmed;
        let mut discarded = 0;
        for frame in state.frames.range_mut(confirmed..) {
            if names_room(frame.as_bytes(), room) {
                discarded += frame.len();
                *frame = "".into();
            }
        }
        state.waiting_bytes -= discarded;
        state.gaps.remove(room);
    }

    /// Ends the session. Waiting frames can still be taken.
    pub fn close(&self) {
        let mut state = lock(&self.state);
        state.ended = true;
        self.wake(state);
    }

    /// Returns whether the session has ended, even if frames still wait.
    pub fn has_ended(&self) -> bool {
        lock(&self.state).ended
    }

    /// Signals that a request was answered, so that the next one may be accepted.
    pub fn notify_answered(&self) {
        self.changed.notify_one();
    }

    /// Returns whether so many bytes wait that the web bridge should accept no more requests from this browser.
    pub fn is_congested(&self) -> bool {
        lock(&self.state).waiting_bytes > BYTES_MAX / 4
    }

    /// Removes and returns the next frames, up to about `bytes_max` bytes.
    pub fn take(&self, bytes_max: usize) -> Taken {
        let mut state = lock(&self.state);
        let mut frames = Vec::new();
        let mut bytes = 0;
        while bytes < bytes_max
            && let Some(frame) = state.pop()
        {
            bytes += frame.len();
            if !frame.is_empty() {
                frames.push(frame);
            }
        }
        if state.frames.is_empty() {
            // Frees the memory, so that an idle browser costs none.
            state.frames = VecDeque::new();
        }
        state.push_gaps();
        Taken {
            frames,
            ended: state.ended && state.frames.is_empty(),
        }
    }

    /// Returns the frames after number `after`. Records that the client has received all frames up to this number.
    pub fn poll(&self, after: u64) -> Polled {
        let mut state = lock(&self.state);
        let last = state.removed + state.frames.len() as u64;
        state.confirm(after.min(last));
        let from = after.clamp(state.removed, last);
        state.push_gaps();
        let mut skipped = usize::try_from(from - state.removed).unwrap_or(usize::MAX);
        let waiting = state.frames.iter().skip(skipped);
        let discarded = waiting.take_while(|frame| frame.is_empty()).count();
        skipped += discarded;
        let from = from + discarded as u64;
        let mut bytes = 0;
        let mut frames: Vec<Frame> = state
            .frames
            .iter()
            .skip(skipped)
            .take(TAKE_FRAMES_MAX)
            .take_while(|frame| {
                let fits = bytes < TAKE_BYTES_MAX;
                bytes += frame.len();
                fits
            })
            .cloned()
            .collect();
        let next = from + frames.len() as u64;
        frames.retain(|frame| !frame.is_empty());
        Polled {
            next,
            frames,
            ended: state.ended,
        }
    }

    pub fn has_frames(&self) -> bool {
        !lock(&self.state).frames.is_empty()
    }

    /// Starts a poll and returns its number. Older polls of the session that still wait for frames end at once.
    pub fn begin_poll(&self) -> u64 {
        let mut state = lock(&self.state);
        state.last_poll += 1;
        self.changed.notify_waiters();
        state.last_poll
    }

    /// Returns whether another poll has started since the given one.
    pub fn is_superseded(&self, poll: u64) -> bool {
        lock(&self.state).last_poll != poll
    }

    /// Wakes the waiting task after releasing the lock, because the task takes the lock at once.
    fn wake(&self, state: MutexGuard<'_, OutboxState>) {
        drop(state);
        self.changed.notify_one();
    }
}

impl OutboxState {
    fn is_full(&self) -> bool {
        self.frames.len() - self.confirmed >= FRAMES_MAX || self.waiting_bytes >= BYTES_MAX
    }

    /// Returns false if the event was dropped. `held` is called only where a gap begins.
    fn push_event(
        &mut self,
        room: &str,
        held: impl FnOnce() -> VersionVector,
        frame: Frame,
    ) -> bool {
        if self.ended {
            return true;
        }
        if self.gaps.contains_key(room) {
            return false;
        }
        if !self.is_full() {
            self.push(frame);
            return true;
        }
        if self.gaps.len() < GAPS_MAX {
            self.gaps.insert(room.to_owned(), held());
        } else {
            // The outbox cannot remember another gap, so it ends the session. The browser then connects again, and
            // requests the events that it has missed.
            self.ended = true;
        }
        false
    }

    fn push(&mut self, frame: Frame) {
        self.waiting_bytes += frame.len();
        self.frames.push_back(frame);
    }

    fn pop(&mut self) -> Option<Frame> {
        let frame = self.frames.pop_front()?;
        if self.confirmed > 0 {
            self.confirmed -= 1;
            self.confirmed_bytes -= frame.len();
        } else {
            self.waiting_bytes -= frame.len();
        }
        self.removed += 1;
        Some(frame)
    }

    /// Records that the client has received all frames up to the sequence number `place`. A frame with this number must
    /// exist. Removes the oldest received frames if there are too many of them.
    fn confirm(&mut self, place: u64) {
        while self.removed + (self.confirmed as u64) < place {
            let bytes = self.frames[self.confirmed].len();
            self.waiting_bytes -= bytes;
            self.confirmed_bytes += bytes;
            self.confirmed += 1;
        }
        while self.confirmed > CONFIRMED_FRAMES_MAX || self.confirmed_bytes > CONFIRMED_BYTES_MAX {
            self.pop();
        }
    }

    /// If there is space, adds a `gap` frame for each room whose events were dropped. From then on, the outbox accepts
    /// events of these rooms again.
    fn push_gaps(&mut self) {
        if self.is_full() {
            return;
        }
        for (room, since) in std::mem::take(&mut self.gaps) {
            self.push(encode_frame(&ServerFrame::Gap(Gap { room, since })));
        }
    }
}

/// Encodes a frame for browsers, without the line end.
pub fn encode_frame(frame: &ServerFrame) -> Frame {
    without_line_end(frame.encode())
}

/// Like [`encode_frame`], for the gateway's own answer to a request.
pub(super) fn encode_response(re: Option<Re>, answer: impl Into<ServerFrame>) -> Frame {
    without_line_end(Response::to(re, answer).encode())
}

fn without_line_end(mut line: Vec<u8>) -> Frame {
    line.pop();
    String::from_utf8(line).expect("JSON is UTF-8").into()
}

#[cfg(test)]
mod tests {
    use chat_protocol::Origin;

    use super::*;

    fn held(seq: u64) -> VersionVector {
        [(Origin::parse("n1-a").unwrap(), seq)]
            .into_iter()
            .collect()
    }

    fn texts(frames: &[Frame]) -> Vec<&str> {
        frames.iter().map(|frame| &**frame).collect()
    }

    fn taken(outbox: &BrowserOutbox) -> Vec<Frame> {
        outbox.take(usize::MAX).frames
    }

    #[test]
    fn a_full_outbox_drops_events_and_reports_where_the_gap_begins() {
        let outbox = BrowserOutbox::default();
        for seq in 0..FRAMES_MAX as u64 {
            assert!(outbox.push_event("lobby", &held(seq), "e".into()));
        }
        let full = FRAMES_MAX as u64;
        assert!(!outbox.push_event("lobby", &held(full), "lost".into()));
        assert!(!outbox.push_event("lobby", &held(full + 1), "lost too".into()));
        assert!(!outbox.push_event("ops", &held(9), "lost".into()));
        outbox.push_droppable("typing".into());
        outbox.push_required("answer".into());

        let mut all = Vec::new();
        loop {
            let frames = taken(&outbox);
            if frames.is_empty() {
                break;
            }
            all.extend(frames);
        }
        let tail = &texts(&all)[FRAMES_MAX..];
        assert_eq!(tail.len(), 3, "{tail:?}");
        // When the outbox has space again, it adds the `gap` frames after the frames that still wait.
        assert!(tail.contains(&"answer"), "{tail:?}");
        let gap = format!(r#"{{"type":"gap","room":"lobby","since":{{"n1-a":{full}}}}}"#);
        assert!(tail.contains(&gap.as_str()), "{tail:?}");
        assert!(
            tail.iter()
                .any(|f| f.contains(r#""room":"ops","since":{"n1-a":9}"#))
        );
        assert!(outbox.push_event("lobby", &held(full + 2), "on again".into()));
    }

    #[test]
    fn a_session_with_gaps_in_too_many_rooms_ends_so_that_no_event_is_lost_silently() {
        let outbox = BrowserOutbox::default();
        for seq in 0..FRAMES_MAX as u64 {
            assert!(outbox.push_event("lobby", &held(seq), "e".into()));
        }
        for room in 0..GAPS_MAX {
            assert!(!outbox.push_event(&format!("@{room}"), &held(1), "lost".into()));
        }
        assert!(!lock(&outbox.state).ended);
        assert!(!outbox.push_event("ops", &held(1), "lost".into()));
        assert!(lock(&outbox.state).ended);
    }

    #[test]
    fn an_outbox_holds_at_most_four_mebibytes() {
        let outbox = BrowserOutbox::default();
        let large: Frame = "x".repeat(BYTES_MAX / 2).into();
        assert!(outbox.push_event("lobby", &held(0), large.clone()));
        assert!(outbox.is_congested());
        assert!(outbox.push_event("lobby", &held(1), large.clone()));
        assert!(!outbox.push_event("lobby", &held(2), large));
    }

    #[test]
    fn a_repeated_poll_returns_the_same_frames_until_they_are_confirmed() {
        let outbox = BrowserOutbox::default();
        for frame in ["a", "b", "c"] {
            outbox.push_required(frame.into());
        }
        let first = outbox.poll(0);
        assert_eq!((texts(&first.frames), first.next), (vec!["a", "b", "c"], 3));
        assert_eq!(outbox.poll(0), first);
        outbox.push_required("d".into());
        let second = outbox.poll(3);
        assert_eq!((texts(&second.frames), second.next), (vec!["d"], 4));
        assert_eq!(outbox.poll(3), second);
        let again = outbox.poll(1);
        assert_eq!((texts(&again.frames), again.next), (vec!["b", "c", "d"], 4));
        let none = outbox.poll(4);
        assert_eq!((none.frames.len(), none.next), (0, 4));
        assert_eq!(
            outbox.poll(u64::MAX).next,
            4,
            "a place that is not there yet"
        );
    }

    #[test]
    fn a_limited_number_of_confirmed_frames_is_kept_without_filling_the_outbox() {
        let outbox = BrowserOutbox::default();
        for n in 0..FRAMES_MAX as u64 * 2 {
            assert!(
                outbox.push_event("lobby", &held(n), "e".into()),
                "event {n}"
            );
            assert_eq!(outbox.poll(n).next, n + 1);
        }
        let all = FRAMES_MAX as u64 * 2;
        let kept = outbox.poll(0);
        assert_eq!(kept.frames.len(), TAKE_FRAMES_MAX);
        assert!(kept.next <= all);
        let large: Frame = "x".repeat(BYTES_MAX / 2).into();
        outbox.push_required(large);
        assert_eq!(outbox.poll(all + 1).frames.len(), 0);
        assert!(!outbox.is_congested());
        assert_eq!(outbox.poll(0).frames.len(), 0, "more than is kept");
    }

    #[test]
    fn no_frames_are_added_after_the_end_of_a_session() {
        let outbox = BrowserOutbox::default();
        outbox.end(CloseReason::Quit, "bye");
        outbox.push_required("late".into());
        assert_eq!(
            texts(&taken(&outbox)),
            [r#"{"type":"disconnect","reason":"quit","message":"bye"}"#]
        );
        assert!(outbox.take(0).ended && outbox.poll(0).ended);
    }

    #[test]
    fn a_websocket_takes_only_about_as_many_bytes_as_it_requests() {
        let outbox = BrowserOutbox::default();
        for frame in ["before", "four", "five"] {
            outbox.push_required(frame.into());
        }
        outbox.close();
        let first = outbox.take(10);
        assert_eq!(
            (texts(&first.frames), first.ended),
            (vec!["before", "four"], false)
        );
        let last = outbox.take(10);
        assert_eq!((texts(&last.frames), last.ended), (vec!["five"], true));
    }
}
