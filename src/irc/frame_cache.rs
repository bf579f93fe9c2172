//! Parses and renders each frame of a room once, however many IRC clients are in the room.
//!
//! The switchboard gives all sessions the same allocation of a frame, so its address identifies it.

use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, Mutex, OnceLock};

use chat_common::lock::lock;
use chat_gateway::switchboard::outbox::{BYTES_MAX, FRAMES_MAX, Frame};
use chat_protocol::server::Message;
use chat_protocol::{Re, Response, ServerFrame};

use super::names::target_of;
use super::render::{Post, Style};
use super::room::{KnownMessage, Reactions};

/// A frame, with what all its readers derive from it.
#[derive(Debug)]
pub struct ParsedFrame {
    pub frame: ServerFrame,
    /// The id of the request that the frame answers.
    pub re: Option<Re>,
    known: OnceLock<Arc<KnownMessage>>,
    reactions: OnceLock<Arc<Reactions>>,
    lines: [OnceLock<Box<str>>; Style::COUNT],
}

/// The frames that still wait in some outbox. It holds as many as one outbox does.
#[derive(Debug, Default)]
pub struct FrameCache(Mutex<Entries>);

#[derive(Debug, Default)]
struct Entries {
    /// The frames, oldest first. Holding them keeps their addresses from being used again.
    frames: VecDeque<(Frame, Arc<ParsedFrame>)>,
    /// The number of each frame. The oldest one has the number `evicted`.
    by_address: HashMap<usize, u64>,
    evicted: u64,
    /// The number after that of the frame that was last asked for. Readers mostly ask in the same order, so this spares
    /// the hash table.
    next: u64,
    bytes: usize,
}

impl ParsedFrame {
    /// Returns `None` for a frame that this version does not know.
    pub fn parse(json: &str) -> Option<Arc<ParsedFrame>> {
        Response::decode(json).ok().map(ParsedFrame::new)
    }

    pub fn of(frame: ServerFrame) -> Arc<ParsedFrame> {
        ParsedFrame::new(frame.into())
    }

    fn new(Response { frame, re }: Response) -> Arc<ParsedFrame> {
        Arc::new(ParsedFrame {
            frame,
            re,
            known: OnceLock::new(),
            reactions: OnceLock::new(),
            lines: Default::default(),
        })
    }

    /// Returns what connections remember of `message`, which is this frame's.
    pub fn known(&self, message: &Message) -> &Arc<KnownMessage> {
        self.known.get_or_init(|| KnownMessage::of(message))
    }

    /// Returns the lines of `message`, which is this frame's and belongs to a channel.
    pub fn lines(&self, message: &Message, style: Style, public_url: Option<&str>) -> &str {
        let render = || Post::of(message, &target_of(&message.room), public_url).lines(style);
        self.lines[style.index()].get_or_init(|| render().into())
    }

    /// Returns the reactions, if the frame changes those of a message.
    pub fn reactions(&self) -> Option<Arc<Reactions>> {
        let ServerFrame::MessageUpdate(update) = &self.frame else {
            return None;
        };
        let reactions = update.reactions.as_ref()?;
        let shared = self.reactions.get_or_init(|| Arc::new(reactions.clone()));
        Some(Arc::clone(shared))
    }
}

impl FrameCache {
    /// Parses frames, and leaves out those that this version does not know.
    pub fn parse(&self, frames: Vec<Frame>) -> Vec<Arc<ParsedFrame>> {
        let mut entries = None;
        let mut parsed = Vec::with_capacity(frames.len());
        for frame in frames {
            if Arc::strong_count(&frame) == 1 {
                // Nobody else has this frame. It may be a long answer, so the lock is released first.
                entries = None;
                parsed.extend(ParsedFrame::parse(&frame));
            } else {
                parsed.extend(entries.get_or_insert_with(|| lock(&self.0)).parse(frame));
            }
        }
        parsed
    }
}

impl Entries {
    fn parse(&mut self, frame: Frame) -> Option<Arc<ParsedFrame>> {
        if !self
            .get(self.next)
            .is_some_and(|(next, _)| Arc::ptr_eq(next, &frame))
        {
            self.next = match self.by_address.get(&address(&frame)) {
                Some(number) => *number,
                None => self.insert(frame)?,
            };
        }
        self.next += 1;
        self.get(self.next - 1)
            .map(|(_, parsed)| Arc::clone(parsed))
    }

    fn get(&self, number: u64) -> Option<&(Frame, Arc<ParsedFrame>)> {
        self.frames
            .get(usize::try_from(number.checked_sub(self.evicted)?).ok()?)
    }

    fn insert(&mut self, frame: Frame) -> Option<u64> {
        let parsed = ParsedFrame::parse(&frame)?;
        self.evict();
        let number = self.evicted + self.frames.len() as u64;
        self.bytes += frame.len();
        self.by_address.insert(address(&frame), number);
        self.frames.push_back((frame, parsed));
        Some(number)
    }

    /// Drops the oldest frames while nobody waits for them, or while there are too many.
    fn evict(&mut self) {
        while let Some((oldest, _)) = self.frames.front()
            && (Arc::strong_count(oldest) == 1
                || self.frames.len() >= FRAMES_MAX
                || self.bytes >= BYTES_MAX)
        {
            self.bytes -= oldest.len();
            self.by_address.remove(&address(oldest));
            self.frames.pop_front();
            self.evicted += 1;
        }
    }
}

fn address(frame: &Frame) -> usize {
    frame.as_ptr().addr()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_client::message;

    #[test]
    fn readers_share_a_parsed_frame_in_any_order_until_nobody_waits_for_it() {
        let cache = FrameCache::default();
        let frame = |seq| Frame::from(message(seq, "hello").to_string());
        let frames = Vec::from_iter((1..=3).map(frame));
        let first = cache.parse(frames.clone());
        let second = cache.parse(Vec::from_iter([1, 2, 0].map(|at| frames[at].clone())));
        for (at, parsed) in [1, 2, 0].into_iter().zip(&second) {
            assert!(Arc::ptr_eq(&first[at], parsed));
        }
        drop(frames);
        let next = frame(4);
        assert_ne!(cache.parse(vec![next.clone()])[0].frame, first[0].frame);
        assert_eq!(lock(&cache.0).frames.len(), 1);
    }
}
