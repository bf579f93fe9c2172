//! The client's rooms and direct conversations, and which of their events the client still has to request.

use std::collections::{BTreeMap, BTreeSet};

use chat_protocol::ServerFrame;
use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::limits::SINCE_ORIGINS_MAX;
use chat_protocol::{ClientFrame, HistoryRange, Origin, RoomRef, Seq, Ts, Uid, VersionVector};

use super::outbox::REFUSALS_MAX;
use super::pending_leaves::PendingLeaves;
use crate::resume_point::ResumePoint;

/// Milliseconds before the client repeats a request about a room that the node could not handle yet, if the node does
/// not say how long to wait.
pub const RETRY_JOIN_MS: u64 = 1000;

/// Maximum attempts to load a new direct conversation. Retries are needed because the node may not have heard of the
/// conversation partner yet.
const PARTNER_REQUESTS_MAX: u32 = 10;

#[derive(Debug, Default)]
pub(super) struct Rooms {
    /// The rooms, keyed by the names that the server uses. The key of a direct conversation is the partner's name
    /// (`@bob`). If somebody else takes over that name, the key becomes the partner's user id (`@=uid`).
    rooms: BTreeMap<String, RoomState>,
    /// The version vector from the first response to a `join`: for each event log of the cluster, the number of the
    /// last event that the client has. Direct conversations have no `join`, so the client uses this vector as their
    /// starting point when it requests missed events.
    initial_since: Option<VersionVector>,
    /// True while the client has reconnected and waits for the node's list of direct conversations. Until then, the
    /// client does not know in which conversations it has missed events.
    awaits_room_list: bool,
    /// The direct conversations whose history the caller has loaded since the last reconnect.
    pub(super) loaded: BTreeSet<String>,
    pub(super) pending_leaves: PendingLeaves,
}

#[derive(Debug)]
struct RoomState {
    room: RoomRef,
    /// In a direct conversation, the partner's user id, if known. The client often learns it from the partner's first
    /// message.
    partner: Option<Uid>,
    /// Number of messages to request with the first `join`.
    limit: Option<usize>,
    /// The position up to which the client has the room's events. After a reconnect, the client requests the events
    /// after it. `None` until the first response.
    cursor: Option<ResumePoint>,
    /// True if the user has asked for this room. False for a direct conversation that the client has added
    /// automatically, for example because a message arrived in it.
    requested_by_user: bool,
    /// True if the next request must ask for the newest messages, and not for the events after `cursor`.
    needs_newest: bool,
    /// True if the client is in the room on this connection. This is always true for direct conversations, which need
    /// no `join`.
    joined: bool,
    /// True from the first `join` on this connection, even while the client joins the room anew.
    has_sent_join: bool,
    /// How many times in a row this node has refused requests about this room.
    refusals: u32,
    sync_state: SyncState,
}

/// The state of a room on this connection.
#[derive(Clone, Copy, Debug, PartialEq)]
enum SyncState {
    /// The client requests the room's events at this time, in milliseconds.
    Due(u64),
    /// The client waits for the response to its request.
    Requested,
    /// The client has all events so far, and the node sends new ones as they happen.
    Live,
}

/// Whether the client already knew the user id of its partner in a direct conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PartnerStatus {
    New,
    Known,
}

/// The kind of a request about a room, which tells how to handle its response.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum RoomRequestKind {
    Join {
        resumed: bool,
    },
    Page,
    /// The newest messages of a direct conversation.
    Newest,
}

impl Rooms {
    /// Makes the client join the room, even if the client has already joined it. For a direct conversation, the client
    /// requests the newest messages instead.
    pub(super) fn join(&mut self, room: RoomRef, limit: Option<usize>) {
        let key = self.key(&room).unwrap_or_else(|| room.to_string());
        let known = self.rooms.remove(&key);
        let with = known.as_ref().and_then(|state| state.partner.clone());
        let with = with.or_else(|| uid_of(&room));
        let is_room = !room.is_direct();
        let state = RoomState {
            limit,
            has_sent_join: known.as_ref().is_some_and(|state| state.has_sent_join),
            cursor: known.filter(|_| !is_room).and_then(|state| state.cursor),
            requested_by_user: true,
            needs_newest: true,
            joined: !is_room,
            refusals: 0,
            sync_state: SyncState::Due(0),
            room: with.clone().map_or(room, RoomRef::DirectUid),
            partner: with,
        };
        self.rooms.insert(key, state);
    }

    /// Removes the room. Returns false if the client did not have the room.
    pub(super) fn remove(&mut self, room: &RoomRef) -> bool {
        let key = self.key(room);
        key.is_some_and(|key| self.rooms.remove(&key).is_some())
    }

    /// Gives a room its new name, under which the client then joins it. If the client has the room under both names, the
    /// position of the new one counts.
    pub(super) fn rename(&mut self, room: &RoomRef, now: &RoomRef) {
        let Some(former) = self.rooms.remove(&room.to_string()) else {
            return;
        };
        let state = self.rooms.entry(now.to_string()).or_insert(RoomState {
            room: now.clone(),
            sync_state: SyncState::Live,
            ..former
        });
        if state.sync_state == SyncState::Live {
            state.joined = false;
            state.sync_state = SyncState::Due(0);
        }
    }

    /// Returns the key of the room in `rooms`. Finds a direct conversation by the other user's id or name. Names match
    /// as on the nodes, so `@Bob` finds `@bob`.
    fn key(&self, room: &RoomRef) -> Option<String> {
        let key = room.to_string();
        if self.rooms.contains_key(&key) {
            return Some(key);
        }
        let is_wanted_room = |key: &str, state: &RoomState| match room {
            RoomRef::Room(_) | RoomRef::Private(_) => false,
            RoomRef::DirectUid(uid) => state.partner.as_ref() == Some(uid),
            RoomRef::Direct(name) => match RoomRef::parse(key) {
                Ok(RoomRef::Direct(known)) => known.key() == name.key(),
                Ok(_) | Err(_) => false,
            },
        };
        let mut rooms = self.rooms.iter();
        let found = rooms.find(|(key, state)| is_wanted_room(key, state));
        found.map(|(key, _)| key.clone())
    }

    fn get(&self, room: &RoomRef) -> Option<&RoomState> {
        self.rooms.get(&self.key(room)?)
    }

    fn get_mut(&mut self, room: &RoomRef) -> Option<&mut RoomState> {
        let key = self.key(room)?;
        self.rooms.get_mut(&key)
    }

    /// Marks all rooms to be joined or fetched again on the next connection. Returns the ids of the user's pending
    /// `leave` requests, which will get no response.
    pub(super) fn connection_lost(&mut self) -> Vec<i64> {
        for state in self.rooms.values_mut() {
            state.sync_state = SyncState::Due(0);
            state.joined = state.room.is_direct();
            state.has_sent_join = false;
            // Direct messages arrive without a join, and must not move the position past the missed ones.
            if let Some(held) = state.cursor.as_mut().filter(|_| state.joined) {
                held.more = true;
            }
            state.refusals = 0;
        }
        self.pending_leaves.connection_lost()
    }

    /// Notes that the client has asked the node for a list of direct conversations, because some may have begun while
    /// the client was offline.
    pub(super) fn await_room_list(&mut self) {
        self.awaits_room_list = true;
    }

    /// Returns whether the node accepts writes to this room. A node refuses writes until the client has joined the
    /// room.
    pub(super) fn can_write(&self, room: &RoomRef) -> bool {
        self.get(room).is_none_or(|state| state.joined)
    }

    /// Returns whether the room's `join` has left, and is unanswered.
    pub(super) fn is_joining(&self, room: &RoomRef) -> bool {
        self.get(room)
            .is_some_and(|state| !state.joined && state.sync_state == SyncState::Requested)
    }

    /// Returns whether the room may take one of the session's places at the node.
    pub(super) fn may_be_in(&self, room: &RoomRef) -> bool {
        self.get(room).is_some_and(|state| state.has_sent_join)
    }

    /// Returns the next request that is due: to join a room, or to read the events that the client has missed there.
    /// The node responds with `room` or `history`. Unless `only` names a room, open rooms go first, and direct
    /// conversations last.
    pub(super) fn next_request(
        &mut self,
        now_ms: u64,
        only: Option<&RoomRef>,
    ) -> Option<(RoomRef, RoomRequestKind, ClientFrame)> {
        let only = match only {
            Some(room) => Some(self.key(room)?),
            None => None,
        };
        let leaving = &self.pending_leaves;
        let due = |(room, state): &(&String, &mut RoomState)| {
            matches!(state.sync_state, SyncState::Due(at) if at <= now_ms)
                && only.as_ref().is_none_or(|only| only == *room)
                && !leaving.contains(room)
        };
        let due = self.rooms.iter_mut().filter(due);
        let (_, state) =
            due.min_by_key(|(room, _)| (room.starts_with('@'), room.starts_with('&')))?;
        state.sync_state = SyncState::Requested;
        let room = state.room.clone();
        match &state.cursor {
            _ if state.joined && state.needs_newest => {
                let frame = newest_request(&room, state.limit);
                Some((room, RoomRequestKind::Newest, frame))
            }
            // The client is in the room but has not caught up, so it requests the next page of the events that it has
            // missed.
            Some(held) if state.joined => {
                let frame = page_request(&room, &held.since);
                Some((room, RoomRequestKind::Page, frame))
            }
            held => {
                let since = held.as_ref().map(|held| held.since.clone());
                let resumed = since.is_some();
                state.has_sent_join = true;
                let limit = if resumed {
                    Some(HISTORY_MAX)
                } else {
                    state.limit
                };
                let frame = ClientFrame::Join {
                    room: room.clone(),
                    since,
                    limit,
                    short_read: false,
                };
                Some((room, RoomRequestKind::Join { resumed }, frame))
            }
        }
    }

    /// Returns when the next request to join, leave or read a room is due, in milliseconds. An overdue request waits in
    /// the background queue for an answer, and needs no timer.
    pub(super) fn next_due_ms(&self, now_ms: u64) -> Option<u64> {
        let due = |(room, state): (&String, &RoomState)| match state.sync_state {
            SyncState::Due(at) => {
                (at > now_ms && !self.pending_leaves.contains(room)).then_some(at)
            }
            SyncState::Requested | SyncState::Live => None,
        };
        let due = self.rooms.iter().filter_map(due);
        due.chain(self.pending_leaves.next_due_ms()).min()
    }

    /// Postpones the next request about a room after a refusal. Returns false if the node has refused so often that the
    /// client should move to another node. Pass `counts = false` for a refusal by the node's rate limit, which is no
    /// reason to move.
    pub(super) fn postpone(&mut self, room: &RoomRef, until_ms: u64, counts: bool) -> bool {
        let Some(state) = self.get_mut(room) else {
            return true;
        };
        state.sync_state = SyncState::Due(until_ms);
        state.refusals += u32::from(counts);
        !counts || state.refusals < REFUSALS_MAX
    }

    /// Schedules a retry after the node has refused to load a direct conversation: the node may not have heard of the
    /// partner yet. Applies only to conversations that the client has added automatically, and returns false for any
    /// other room. After [`PARTNER_REQUESTS_MAX`] refusals, the client asks again only on the next connection, or when
    /// an event arrives in the conversation.
    pub(super) fn retry_unrequested(&mut self, room: &RoomRef, until_ms: u64) -> bool {
        let Some(state) = self.get_mut(room).filter(|state| !state.requested_by_user) else {
            return false;
        };
        state.refusals += 1;
        state.sync_state = if state.refusals < PARTNER_REQUESTS_MAX {
            SyncState::Due(until_ms)
        } else {
            SyncState::Live
        };
        true
    }

    /// Handles the response to a request from [`next_request`](Rooms::next_request). Returns true if the client now has
    /// all events of the room. If the response says that more events follow but contains none, the client waits before
    /// it asks again.
    pub(super) fn handle_response(
        &mut self,
        room: &RoomRef,
        asked: &RoomRequestKind,
        answer: &ServerFrame,
        now_ms: u64,
    ) -> bool {
        let base = self.initial_since.clone().unwrap_or_default();
        let Some(key) = self.key(room) else {
            return false;
        };
        let Some(state) = self.rooms.get_mut(&key) else {
            return false;
        };
        let held = state.cursor.get_or_insert_with(|| ResumePoint {
            since: base,
            ..ResumePoint::default()
        });
        let before = held.since.clone();
        state.refusals = 0;
        match (asked, answer) {
            (RoomRequestKind::Join { resumed }, ServerFrame::Room(answer)) => {
                held.take_room(answer, *resumed);
                state.joined = true;
                state.needs_newest = false;
                self.initial_since
                    .get_or_insert_with(|| answer.since.clone());
            }
            (RoomRequestKind::Page, ServerFrame::History(answer)) => held.take_page(answer),
            (RoomRequestKind::Newest, ServerFrame::History(answer)) => {
                state.needs_newest = false;
                held.take_page(answer);
                // The resume position normally comes from the response to a `join`. A client that has joined no room
                // derives the position from the messages in this page.
                if self.initial_since.is_none() {
                    for message in &answer.messages {
                        held.since.advance(&message.origin, message.seq);
                    }
                }
            }
            _ => {}
        }
        state.sync_state = if !held.more {
            SyncState::Live
        } else if held.since == before {
            SyncState::Due(now_ms + RETRY_JOIN_MS)
        } else {
            SyncState::Due(0)
        };
        let caught_up = !held.more;
        if let (ServerFrame::History(page), Some(uid)) = (answer, state.partner.clone()) {
            self.identify_partner(&page.room, &uid);
            // If the server labels the conversation with the partner's id (`@=uid`), somebody else has taken over the
            // partner's name. That new owner may have written while the client was offline, so the client adds a
            // conversation with them too.
            if page.room.starts_with("@=") && !self.rooms.contains_key(&key) {
                self.add_conversation(&key, true);
            }
        }
        caught_up
    }

    /// Adds the direct conversations that the node has listed. If a conversation is new to the client, the client
    /// requests the events that it has missed there.
    pub(super) fn add_listed<'a>(&mut self, rooms: impl Iterator<Item = &'a str>, has_more: bool) {
        rooms.for_each(|room| self.add_conversation(room, true));
        self.awaits_room_list = has_more;
    }

    /// Handles an event that has just happened. If the event is in a direct conversation that is new to the client,
    /// adds this conversation.
    pub(super) fn take_live(&mut self, room: &str, origin: &Origin, seq: Seq, ts: Ts) {
        self.open_conversation(room);
        let Ok(named) = RoomRef::parse(room) else {
            return;
        };
        let Some(state) = self.get_mut(&named) else {
            return;
        };
        let Some(held) = &mut state.cursor else {
            return;
        };
        let is_new_log = held.since.get(origin) == 0;
        held.take_live(origin, seq, ts);
        // Only an answer of the node drops retired logs from the position.
        let has_grown_long = is_new_log && held.since.len() == SINCE_ORIGINS_MAX / 2;
        // The client had stopped requesting this conversation, because the node did not know the other user. This event
        // shows that the node now knows the user, so the client requests the conversation again.
        if state.sync_state == SyncState::Live && (held.more || has_grown_long) {
            state.sync_state = SyncState::Due(0);
        }
    }

    pub(super) fn take_gap(&mut self, room: &str, since: &VersionVector) {
        let Ok(named) = RoomRef::parse(room) else {
            return;
        };
        self.add_conversation(room, true);
        if let Some(state) = self.get_mut(&named) {
            state.cursor.get_or_insert_default().take_gap(since);
            state.sync_state = SyncState::Due(0);
        }
    }

    /// Adds a direct conversation in which an event has just happened. If the node has not listed the conversations
    /// since the reconnect, the client may have missed earlier events there, and requests them.
    pub(super) fn open_conversation(&mut self, room: &str) {
        self.add_conversation(room, self.awaits_room_list);
    }

    /// Adds a direct conversation. If `missed` is true, the client requests the events that it has missed there. A
    /// client that has joined no room yet has no position to resume from, so it requests the newest messages instead.
    fn add_conversation(&mut self, room: &str, missed: bool) {
        let Ok(parsed) = RoomRef::parse(room) else {
            return;
        };
        if !room.starts_with('@') || self.key(&parsed).is_some() {
            return;
        }
        let held = self.initial_since.clone().map(|since| ResumePoint {
            since,
            more: missed,
            ..ResumePoint::default()
        });
        let step = match held {
            Some(_) if !missed => SyncState::Live,
            Some(_) | None => SyncState::Due(0),
        };
        let state = RoomState {
            partner: uid_of(&parsed),
            room: parsed,
            limit: None,
            requested_by_user: false,
            needs_newest: held.is_none(),
            cursor: held,
            joined: true,
            has_sent_join: false,
            refusals: 0,
            sync_state: step,
        };
        self.rooms.insert(room.to_owned(), state);
    }

    /// Records that `label`, such as `@bob`, is the server's name for the direct conversation with the user `uid`. If a
    /// conversation with a previous owner of that name is stored under `label`, it is rekeyed by that owner's id
    /// (`@=ID`).
    pub(super) fn identify_partner(&mut self, label: &str, uid: &Uid) -> PartnerStatus {
        let theirs = RoomRef::DirectUid(uid.clone());
        if let Some(key) = self.key(&theirs) {
            if key != label
                && let Some(state) = self.rooms.remove(&key)
            {
                self.rekey_by_uid(label);
                self.rooms.insert(label.to_owned(), state);
            }
            return PartnerStatus::Known;
        }
        let Ok(named) = RoomRef::parse(label) else {
            return PartnerStatus::Known;
        };
        let Some(key) = self.key(&named) else {
            return PartnerStatus::New;
        };
        let unmet = self
            .rooms
            .get(&key)
            .is_some_and(|state| state.partner.is_none());
        if !unmet {
            self.rekey_by_uid(&key);
            self.add_conversation(label, true);
        }
        let key = if unmet { key.as_str() } else { label };
        if let Some(state) = self.rooms.remove(key) {
            let met = RoomState {
                room: theirs,
                partner: Some(uid.clone()),
                ..state
            };
            self.rooms.insert(label.to_owned(), met);
        }
        if unmet {
            PartnerStatus::New
        } else {
            PartnerStatus::Known
        }
    }

    /// Stores a direct conversation under the other user's id instead of the name `label`, because somebody else now
    /// has this name.
    fn rekey_by_uid(&mut self, label: &str) {
        if let Some(state) = self.rooms.remove(label)
            && let Some(uid) = &state.partner
        {
            self.rooms.insert(format!("@={uid}"), state);
        }
    }

    /// Stores the direct conversation with this user under the user's new name.
    pub(super) fn rename_partner(&mut self, uid: &Uid, to: &str) {
        if self.key(&RoomRef::DirectUid(uid.clone())).is_some() {
            self.identify_partner(&format!("@{to}"), uid);
        }
    }

    /// Records the time of an event in a room. The user's next message there must get a later time, so that everybody
    /// sees it below this event.
    pub(super) fn note_time(&mut self, room: &RoomRef, ts: Ts) {
        if let Some(held) = self.get_mut(room).and_then(|state| state.cursor.as_mut()) {
            held.note(ts);
        }
    }

    /// Returns the time of the latest event that the client has seen in the room.
    pub(super) fn newest_time(&self, room: &RoomRef) -> Option<Ts> {
        let held = self.rooms.get(&self.key(room)?)?.cursor.as_ref()?;
        (held.newest > Ts(0)).then_some(held.newest)
    }
}

fn uid_of(room: &RoomRef) -> Option<Uid> {
    match room {
        RoomRef::DirectUid(uid) => Some(uid.clone()),
        RoomRef::Room(_) | RoomRef::Private(_) | RoomRef::Direct(_) => None,
    }
}

fn newest_request(room: &RoomRef, limit: Option<usize>) -> ClientFrame {
    ClientFrame::History {
        room: room.clone(),
        range: HistoryRange::Newest,
        limit,
    }
}

fn page_request(room: &RoomRef, since: &VersionVector) -> ClientFrame {
    ClientFrame::History {
        room: room.clone(),
        range: HistoryRange::Since(since.clone()),
        limit: Some(HISTORY_MAX),
    }
}
