//! Checks the frames that one reader receives from one room: a node must not skip, repeat or reorder events.
//!
//! The reader is a client that follows sections 3 and 4 of `docs/PROTOCOL.md`. It keeps a version vector: for each
//! node's log, the highest sequence number received. With this vector the reader can ask any node for the events that
//! it has missed. The reader sorts messages by `(ts, origin)`.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::Violation;
use super::history::{
    Message, Position, VersionVector, covers, merge, parse_message, parse_position,
    parse_reactions, parse_vector,
};

/// The state of one room, as a reader knows it from the events that it has received.
#[derive(Clone, Debug, Default)]
pub struct RoomView {
    pub room: String,
    /// For each node's log, the sequence number up to which the reader has received all events.
    pub held: VersionVector,
    /// Whether the reader still has to load pages of missed events. While this is true, the reader may receive a new
    /// event although it lacks earlier ones.
    pub more: bool,
    pub known: BTreeMap<String, KnownMessage>,
    pub counters: Counters,
    session: u32,
    /// The version vector in the reader's `join` request of this session. It asks the node for later events only.
    requested_since: VersionVector,
    /// For each node's log, the highest sequence number that the `join` response covers. The node must not resend the
    /// covered events as live frames.
    joined: VersionVector,
    /// For each node's log, the highest sequence number that this session's `history` responses cover. A live frame for
    /// a covered event may still arrive after the response, which is no violation.
    paged: VersionVector,
    /// For each node's log, the sequence number of the latest live frame in this session. The log's next live frame
    /// must have a higher number.
    last_live: VersionVector,
    /// The value of `held` before the reader began to load history pages. It detects skipped messages: the reader must
    /// already have every message that this vector covers. The current `held` would give false alarms: it grows with
    /// each page, and may cover an edited message that arrives only in the later page with the edit.
    page_base: VersionVector,
    /// Events that arrived as live frames while the reader was loading history pages, and that no page has covered yet.
    /// A later page repeats these events, which is no violation.
    early_events: BTreeSet<(String, u64)>,
}

/// A message that the reader has received.
#[derive(Clone, Debug)]
pub struct KnownMessage {
    pub message: Message,
    /// The session in which the reader received the message at its current position. If two nodes accept the same
    /// message, the earlier position wins. So within one session, the message must not move to a later position.
    session: u32,
}

/// Counters for the report at the end of the run. None of them counts errors.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counters {
    pub live: u64,
    pub paged: u64,
    /// How often a message moved to an earlier position, because two nodes had accepted it at different positions.
    pub moves: u64,
    /// Events that the reader received a second time, because the reader had switched to a lagging node.
    pub stale_repeats: u64,
    pub gaps: u64,
}

impl RoomView {
    pub fn new(room: &str) -> RoomView {
        RoomView {
            room: room.to_owned(),
            ..RoomView::default()
        }
    }

    /// Records that the reader has reconnected, perhaps to another node. Returns the reader's version vector, with
    /// which it asks for the events that it has missed.
    pub fn begin_session(&mut self) -> VersionVector {
        self.session += 1;
        if !self.more {
            self.page_base = self.held.clone();
        }
        self.requested_since = self.held.clone();
        self.joined.clear();
        self.paged.clear();
        self.last_live.clear();
        self.held.clone()
    }

    /// Updates the state from a frame of this room. Adds any violations to `found`.
    pub fn apply_frame(&mut self, frame: &Value, found: &mut Vec<Violation>) {
        match frame["type"].as_str() {
            Some("room") => {
                self.apply_page(frame, found);
                self.joined = parse_vector(&frame["since"]);
            }
            Some("history") => {
                self.apply_page(frame, found);
                merge(&mut self.paged, &parse_vector(&frame["since"]));
            }
            Some("new_message") => self.apply_message(frame, found),
            Some("message_update") => self.apply_update(frame, found),
            Some("topic") => {
                if let Some(place) = parse_position(frame) {
                    self.apply_live(&place, "a topic", found);
                }
            }
            Some("gap") => {
                self.counters.gaps += 1;
                self.held = parse_vector(&frame["since"]);
                self.page_base = self.held.clone();
                self.more = true;
            }
            _ => {}
        }
    }

    /// Checks and applies a `room` or `history` response, which contains a page of messages, edits, deletions and
    /// reactions.
    fn apply_page(&mut self, frame: &Value, found: &mut Vec<Violation>) {
        let since = parse_vector(&frame["since"]);
        let mut said = |kind, what: String| {
            found.push(Violation::new(kind, format!("in {}: {what}", self.room)));
        };
        for (origin, seq) in &self.held {
            if !covers(&since, origin, *seq) {
                said(
                    "backwards",
                    format!("asked from {origin}:{seq}, the answer says less"),
                );
            }
        }
        let messages = frame["messages"].as_array().into_iter().flatten();
        let messages: Vec<Message> = messages.filter_map(parse_message).collect();
        for pair in messages.windows(2) {
            if pair[0].position >= pair[1].position {
                said(
                    "reordered",
                    format!(
                        "a page has {} before {}",
                        pair[0].position, pair[1].position
                    ),
                );
            }
        }
        for shown in messages {
            self.counters.paged += 1;
            let place = shown.position.clone();
            let held = covers(&self.held, &place.origin, place.seq);
            let early = self
                .early_events
                .contains(&(place.origin.clone(), place.seq));
            match self.known.get(&shown.id) {
                None if covers(&self.page_base, &place.origin, place.seq) => {
                    found.push(Violation::new(
                        "skipped",
                        format!(
                            "in {}: {} stands at {place}, which was passed without it",
                            self.room, shown.id
                        ),
                    ))
                }
                Some(known) if !held && !early && known.message.position == place => {
                    found.push(Violation::new(
                        "repeated",
                        format!(
                            "in {}: {} at {place} was shown before it was held",
                            self.room, shown.id
                        ),
                    ));
                }
                _ => {}
            }
            self.upsert(shown);
        }
        for update in frame["updates"].as_array().into_iter().flatten() {
            if let Some(id) = update["id"].as_str() {
                self.apply_change(id, update);
            }
        }
        merge(&mut self.held, &since);
        self.more = frame["more"].as_bool().unwrap_or(false);
        // Keeps the early events that no page has covered yet, because the next `join` response may repeat them. This
        // happens if the node read the current page from its disk before it stored those events.
        let held = &self.held;
        self.early_events
            .retain(|(origin, seq)| !covers(held, origin, *seq));
    }

    fn apply_message(&mut self, frame: &Value, found: &mut Vec<Violation>) {
        let Some(shown) = parse_message(frame) else {
            found.push(Violation::new("malformed", frame.to_string()));
            return;
        };
        let place = shown.position.clone();
        let held = covers(&self.held, &place.origin, place.seq);
        if let Some(known) = self.known.get(&shown.id) {
            let in_page = covers(&self.paged, &place.origin, place.seq);
            // The next node cannot know of an early event. `apply_live` finds one that the same node repeats.
            let early = self
                .early_events
                .contains(&(place.origin.clone(), place.seq));
            if known.message.position == place && !held && !early {
                let what = format!("in {}: {} at {place}, live", self.room, shown.id);
                found.push(Violation::new("repeated", what));
            }
            if place > known.message.position && known.session == self.session && !in_page {
                let id = &shown.id;
                let before = &known.message.position;
                let what = format!("in {}: {id} went from {before} back to {place}", self.room);
                found.push(Violation::new("reordered", what));
            }
        }
        self.apply_live(&place, &shown.id, found);
        self.upsert(shown);
    }

    fn apply_update(&mut self, frame: &Value, found: &mut Vec<Violation>) {
        let (Some(place), Some(id)) = (parse_position(frame), frame["id"].as_str()) else {
            found.push(Violation::new("malformed", frame.to_string()));
            return;
        };
        self.apply_live(&place, id, found);
        self.apply_change(id, frame);
    }

    /// Applies an edit, a deletion or new reactions to a message, if the reader has the message.
    fn apply_change(&mut self, id: &str, frame: &Value) {
        let Some(known) = self.known.get_mut(id) else {
            return;
        };
        let shown = &mut known.message;
        if frame["deleted"].as_bool() == Some(true) {
            delete(shown);
        } else if let (Some(text), Some(edited)) =
            (frame["text"].as_str(), frame["edited"].as_i64())
        {
            edit(shown, text, edited);
        } else if frame.get("reactions").is_some() && !shown.deleted {
            shown.reactions = parse_reactions(&frame["reactions"]);
        }
    }

    /// Checks a live event, which a node sends as soon as it happens. The events of each node's log must arrive in
    /// order, and must not repeat an event from the response to the join.
    fn apply_live(&mut self, place: &Position, what: &str, found: &mut Vec<Violation>) {
        self.counters.live += 1;
        let Position { origin, seq, .. } = place;
        if let Some(last) = self.last_live.get(origin)
            && last >= seq
        {
            let kind = if last == seq { "repeated" } else { "reordered" };
            let text = format!("in {}: {what} at {place} after {origin}:{last}", self.room);
            found.push(Violation::new(kind, text));
        }
        self.last_live.insert(origin.clone(), *seq);
        if covers(&self.requested_since, origin, *seq) {
            self.counters.stale_repeats += 1;
        } else if covers(&self.joined, origin, *seq) {
            let text = format!("in {}: {what} at {place} again after the join", self.room);
            found.push(Violation::new("repeated", text));
        }
        if self.more {
            self.early_events.insert((origin.clone(), *seq));
        } else {
            let held = self.held.entry(origin.clone()).or_default();
            *held = (*held).max(*seq);
        }
    }

    /// Inserts a message at its position, or updates a known one.
    fn upsert(&mut self, shown: Message) {
        let Some(known) = self.known.get_mut(&shown.id) else {
            let session = self.session;
            self.known.insert(
                shown.id.clone(),
                KnownMessage {
                    message: shown,
                    session,
                },
            );
            return;
        };
        if shown.position < known.message.position {
            self.counters.moves += 1;
            known.message.position = shown.position.clone();
            known.session = self.session;
        } else if shown.position > known.message.position {
            self.counters.stale_repeats += 1;
        }
        if shown.deleted {
            delete(&mut known.message);
        } else if !known.message.deleted {
            known.message.reactions = shown.reactions;
            if let (Some(text), Some(edited)) = (shown.text, shown.edited) {
                edit(&mut known.message, &text, edited);
            }
        }
    }
}

fn delete(shown: &mut Message) {
    shown.deleted = true;
    shown.text = None;
    shown.edited = None;
    shown.reactions.clear();
}

/// Applies an edit unless the message already has a later edit: a lagging node may send an older text.
fn edit(shown: &mut Message, text: &str, edited: i64) {
    if !shown.deleted && shown.edited.is_none_or(|before| before <= edited) {
        shown.text = Some(text.to_owned());
        shown.edited = Some(edited);
    }
}
