//! Tracks which channels the link to a web bridge subscribes to, and which browser sessions read each channel. A
//! channel carries the JSON frames for one room or for one user. This module does no I/O.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use chat_protocol::bridge::{EventPosition, Handle, SessionId, ToBridge};
use chat_protocol::{Origin, RoomName, Seq, Uid, VersionVector};

use crate::hub::{ChannelKey, Except, RingLine, SubscriptionId};
use crate::online::presence;

/// The channels to which a web bridge's link has subscribed. A channel carries the frames for one room or for one user.
#[derive(Debug, Default)]
pub struct BridgedChannels {
    by_slot: HashMap<SubscriptionId, BridgedChannel>,
    /// For each user, the user's sessions on this web bridge.
    by_uid: HashMap<Uid, BTreeSet<SessionId>>,
    /// Maps the id that the node gave a session to the id that the web bridge gave it.
    by_session: HashMap<presence::SessionId, SessionId>,
    /// The channels that each session reads: those of its rooms, and its user's personal channel.
    slots_by_session: HashMap<SessionId, BTreeSet<SubscriptionId>>,
    last_handle: Handle,
}

/// One channel, which carries the frames for a room or for a user, and the sessions that read it.
#[derive(Debug)]
pub struct BridgedChannel {
    pub key: ChannelKey,
    pub kind: ChannelKind,
    pub members: BTreeSet<SessionId>,
    /// The sessions that moved here from another node and may already have events that this node has not received yet.
    pub ahead: Option<AheadSessions>,
}

/// Says whether a channel belongs to a room or to a user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChannelKind {
    Room {
        handle: Handle,
        /// The room's internal name, which the node and the web bridge use. For a private room, it joins a random id
        /// and the name that the members see: `&k7q2m4zt5a3c&leads`.
        name: RoomName,
    },
    /// Frames for all sessions of one user.
    Personal,
}

/// Sessions that moved here from another node, and the events that they received there (`held`).
#[derive(Debug)]
pub struct AheadSessions {
    pub held: Arc<VersionVector>,
    pub members: BTreeSet<SessionId>,
    /// True once the link has sent a page of the events after `held`. A session that is resumed later has missed it.
    pub is_replay_begun: bool,
}

impl AheadSessions {
    pub fn new(held: Arc<VersionVector>) -> AheadSessions {
        AheadSessions {
            held,
            members: BTreeSet::new(),
            is_replay_begun: false,
        }
    }
}

impl BridgedChannels {
    /// Adds a channel to which the link has subscribed. A room also gets a handle, a short number that stands for the
    /// room in the frames to the web bridge.
    pub fn insert(&mut self, slot: SubscriptionId, key: ChannelKey) -> &mut BridgedChannel {
        let carries = match &key {
            ChannelKey::Room(name) => self.new_room(name.clone()),
            ChannelKey::Private(private) => self.new_room(private.room.with_label(&private.label)),
            ChannelKey::Personal(_) => ChannelKind::Personal,
        };
        let heard = BridgedChannel {
            key,
            kind: carries,
            members: BTreeSet::new(),
            ahead: None,
        };
        self.by_slot.entry(slot).insert_entry(heard).into_mut()
    }

    fn new_room(&mut self, name: RoomName) -> ChannelKind {
        self.last_handle += 1;
        let handle = self.last_handle;
        ChannelKind::Room { handle, name }
    }

    pub fn get(&self, slot: SubscriptionId) -> Option<&BridgedChannel> {
        self.by_slot.get(&slot)
    }

    pub fn get_mut(&mut self, slot: SubscriptionId) -> Option<&mut BridgedChannel> {
        self.by_slot.get_mut(&slot)
    }

    pub fn remove(&mut self, slot: SubscriptionId) -> Option<BridgedChannel> {
        self.by_slot.remove(&slot)
    }

    pub fn join(&mut self, slot: SubscriptionId, id: SessionId) -> Option<&mut BridgedChannel> {
        let heard = self.by_slot.get_mut(&slot)?;
        heard.members.insert(id);
        self.slots_by_session.entry(id).or_default().insert(slot);
        Some(heard)
    }

    /// Removes a session from one channel. Returns whether the channel is empty now, or `None` if the session was not
    /// in the channel.
    pub fn leave(&mut self, slot: SubscriptionId, id: SessionId) -> Option<bool> {
        if let Some(slots) = self.slots_by_session.get_mut(&id) {
            slots.remove(&slot);
            if slots.is_empty() {
                self.slots_by_session.remove(&id);
            }
        }
        let heard = self.by_slot.get_mut(&slot)?;
        if let Some(ahead) = &mut heard.ahead {
            ahead.members.remove(&id);
        }
        heard
            .members
            .remove(&id)
            .then_some(heard.members.is_empty())
    }

    /// Returns the channels that a session reads: those of its rooms, and its user's personal channel.
    pub fn slots_of(&self, id: SessionId) -> Vec<SubscriptionId> {
        let slots = self.slots_by_session.get(&id);
        slots.into_iter().flatten().copied().collect()
    }

    /// Records the user of a session that has signed in.
    pub fn add_session(&mut self, id: SessionId, session: presence::SessionId, uid: &Uid) {
        self.by_uid.entry(uid.clone()).or_default().insert(id);
        self.by_session.insert(session, id);
    }

    /// Removes a closed session.
    pub fn remove_session(&mut self, id: SessionId, session: presence::SessionId, uid: &Uid) {
        self.by_session.remove(&session);
        if let Some(all) = self.by_uid.get_mut(uid) {
            all.remove(&id);
            if all.is_empty() {
                self.by_uid.remove(uid);
            }
        }
    }

    /// Appends one frame of the channel `slot` to the output for the web bridge. Returns the number of recipient
    /// sessions.
    pub fn write(&self, slot: SubscriptionId, line: &RingLine, to: &mut Vec<u8>) -> usize {
        let (Some(channel), Ok(json)) = (self.get(slot), std::str::from_utf8(&line.bytes)) else {
            return 0;
        };
        let mut except = self.excepted(line.except.as_ref());
        except.retain(|id| channel.members.contains(id));
        // Skips sessions that already received this event on another node. A `message_update` is the exception: it
        // carries the whole message as this node has it, which may include edits or reactions that the other node
        // lacked.
        if let (Some(ahead), Some((origin, seq))) = (&channel.ahead, &line.place)
            && ahead.held.covers(origin, *seq)
            && !json.starts_with(r#"{"type":"message_update""#)
        {
            except.extend(&ahead.members);
        }
        channel.write(
            json.trim_end(),
            &except,
            link_position(line.place.as_ref()),
            to,
        )
    }

    /// Returns the sessions that `except` excludes from the recipients of a frame.
    pub fn excepted(&self, except: Option<&Except>) -> BTreeSet<SessionId> {
        match except {
            None => BTreeSet::new(),
            Some(Except::User(uid)) => self.by_uid.get(uid).cloned().unwrap_or_default(),
            Some(Except::Session(session)) => {
                self.by_session.get(session).copied().into_iter().collect()
            }
        }
    }
}

impl BridgedChannel {
    /// Writes one frame for all sessions in the channel except those in `except`, and returns the
    /// number of recipients.
    pub fn write(
        &self,
        json: &str,
        except: &BTreeSet<SessionId>,
        place: Option<EventPosition>,
        to: &mut Vec<u8>,
    ) -> usize {
        let readers = self.members.len() - except.len().min(self.members.len());
        if readers == 0 && place.is_none() {
            return 0;
        }
        match &self.kind {
            // Sends a stored event even if no session gets it, because the web bridge tracks its position in the room
            // by these events.
            ChannelKind::Room { handle, .. } => ToBridge::Room {
                handle: *handle,
                except: except.iter().copied().collect(),
                place,
                json,
            }
            .write(to),
            ChannelKind::Personal if readers == 0 => {}
            ChannelKind::Personal => ToBridge::Direct {
                ids: self.members.difference(except).copied().collect(),
                place,
                json,
            }
            .write(to),
        }
        readers
    }

    /// Tells the web bridge that its sessions in this channel have received all events up to `held`.
    pub fn write_held(&self, held: &VersionVector, to: &mut Vec<u8>) {
        let held = held.clone();
        match &self.kind {
            ChannelKind::Room { handle, .. } => ToBridge::Held {
                handle: *handle,
                held,
            }
            .write(to),
            ChannelKind::Personal => {
                for id in &self.members {
                    let id = *id;
                    let held = held.clone();
                    ToBridge::HeldDirect { id, held }.write(to);
                }
            }
        }
    }

    /// Tells the web bridge the room's handle, the short number that identifies the room in later frames. Those frames
    /// carry the room's events after the position `held`.
    pub fn write_handle(&self, held: &VersionVector, to: &mut Vec<u8>) {
        if let ChannelKind::Room { handle, name } = &self.kind {
            let handle = *handle;
            let room = name.clone();
            let held = held.clone();
            ToBridge::Handle { handle, room, held }.write(to);
        }
    }

    pub fn handle(&self) -> Option<Handle> {
        match &self.kind {
            ChannelKind::Room { handle, .. } => Some(*handle),
            ChannelKind::Personal => None,
        }
    }
}

/// Converts an event's position to the type that the web bridge protocol uses.
pub fn link_position(place: Option<&(Origin, Seq)>) -> Option<EventPosition> {
    place.map(|(origin, seq)| EventPosition {
        origin: origin.clone(),
        seq: *seq,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::online::presence::SessionId as Own;

    fn uid(text: &str) -> Uid {
        Uid::parse(text).unwrap()
    }

    fn line(seq: Option<Seq>, except: Option<Except>) -> RingLine {
        let origin = Origin::parse("n1-a").unwrap();
        RingLine {
            bytes: b"{\"x\":1}\n".to_vec().into(),
            place: seq.map(|seq| (origin, seq)),
            received_at: None,
            except,
        }
    }

    /// Creates a room with the sessions 1 (alice), 2 (bob) and 3 (bob again).
    fn room() -> BridgedChannels {
        let mut all = BridgedChannels::default();
        for (id, name) in [(1, "alice"), (2, "bobb"), (3, "bobb")] {
            all.add_session(id, Own(u64::from(id) + 10), &uid(name));
        }
        let name = RoomName::parse("lobby").unwrap();
        all.insert(5, ChannelKey::Room(name));
        for id in 1..=3 {
            all.join(5, id);
        }
        all
    }

    fn written(all: &BridgedChannels, line: &RingLine) -> String {
        let mut to = Vec::new();
        all.write(5, line, &mut to);
        String::from_utf8(to).unwrap()
    }

    #[test]
    fn a_room_line_is_sent_once_with_the_list_of_excluded_sessions() {
        let all = room();
        assert_eq!(written(&all, &line(Some(7), None)), "r1 7:n1-a {\"x\":1}\n");
        let but_bob = Some(Except::User(uid("bobb")));
        assert_eq!(
            written(&all, &line(None, but_bob.clone())),
            "r1!2,3 {\"x\":1}\n"
        );
        let but_one = Some(Except::Session(Own(13)));
        assert_eq!(written(&all, &line(None, but_one)), "r1!3 {\"x\":1}\n");
        let stranger = Some(Except::User(uid("carol")));
        assert_eq!(written(&all, &line(None, stranger)), "r1 {\"x\":1}\n");
        assert_eq!(all.excepted(but_bob.as_ref()), BTreeSet::from([2, 3]));
    }

    #[test]
    fn sessions_that_already_have_a_message_are_excluded_from_its_line() {
        let mut all = room();
        let held: VersionVector = [(Origin::parse("n1-a").unwrap(), 7)].into_iter().collect();
        all.get_mut(5).unwrap().ahead = Some(AheadSessions {
            held: Arc::new(held),
            is_replay_begun: false,
            members: BTreeSet::from([1, 2]),
        });
        assert_eq!(
            written(&all, &line(Some(7), None)),
            "r1!1,2 7:n1-a {\"x\":1}\n"
        );
        assert_eq!(written(&all, &line(Some(8), None)), "r1 8:n1-a {\"x\":1}\n");
    }

    #[test]
    fn a_message_update_is_sent_even_to_sessions_that_may_have_it() {
        let mut all = room();
        let held: VersionVector = [(Origin::parse("n1-a").unwrap(), 7)].into_iter().collect();
        all.get_mut(5).unwrap().ahead = Some(AheadSessions {
            held: Arc::new(held),
            is_replay_begun: false,
            members: BTreeSet::from([1, 2, 3]),
        });
        let update = RingLine {
            bytes: b"{\"type\":\"message_update\"}\n".to_vec().into(),
            ..line(Some(7), None)
        };
        assert_eq!(
            written(&all, &update),
            "r1 7:n1-a {\"type\":\"message_update\"}\n"
        );
    }

    #[test]
    fn a_session_that_left_the_room_is_not_listed_as_excluded() {
        let mut all = room();
        assert_eq!(all.slots_of(2), [5]);
        assert_eq!(all.leave(5, 2), Some(false));
        assert_eq!(all.leave(5, 2), None);
        all.remove_session(2, Own(12), &uid("bobb"));
        let but_bob = Some(Except::User(uid("bobb")));
        assert_eq!(written(&all, &line(None, but_bob)), "r1!3 {\"x\":1}\n");
        assert_eq!(
            (all.leave(5, 1), all.leave(5, 3)),
            (Some(false), Some(true))
        );
    }
}
