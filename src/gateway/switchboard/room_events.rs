//! Delivers a room's lines to its sessions. Events that the node has sent together reach each outbox together, so that
//! its connection wakes once and sends them in one write.

use chat_protocol::VersionVector;
use chat_protocol::bridge::{EventPosition, Handle, SessionId, ToBridge};
use chat_protocol::requests::on_demand::is_presence_of_crowd;

use super::core::{BridgeRoom, Core, LinkedRoom};
use super::outbox::{Frame, RoomEvent};
use super::session::RelayedSession;

/// Events of one room that follow each other on the link, and that the same sessions must not get.
pub(super) struct EventRun {
    handle: Handle,
    except: Vec<SessionId>,
    events: Vec<RoomEvent>,
}

impl EventRun {
    pub fn new(handle: Handle, except: Vec<SessionId>) -> EventRun {
        EventRun {
            handle,
            except,
            events: Vec::new(),
        }
    }

    pub fn continues_with(&self, line: &ToBridge<'_>) -> bool {
        matches!(line, ToBridge::Room { handle, except, place: Some(_), .. }
            if *handle == self.handle && *except == self.except)
    }

    pub fn push(&mut self, place: EventPosition, json: &str) {
        let frame = json.into();
        self.events.push(RoomEvent { place, frame });
    }
}

impl Core {
    pub(super) fn deliver_events(&mut self, run: EventRun) {
        let mut except = run.except;
        let events = run.events;
        let mut dropped = 0;
        let push =
            |RelayedSession { outbox, .. }: &RelayedSession, label: &str, held: &VersionVector| {
                dropped += outbox.push_events(label, held, &events);
            };
        if let Some(room) = self.for_each_recipient(run.handle, &mut except, events.len(), push) {
            for event in &events {
                room.advance(&event.place, &except);
            }
        }
        self.counts.dropped_events += dropped as u64;
    }

    /// Delivers a line that is no event of the log, such as `typing`.
    pub(super) fn deliver_notice(
        &mut self,
        handle: Handle,
        mut except: Vec<SessionId>,
        json: &str,
    ) {
        let frame = Frame::from(json);
        let is_gap = json.starts_with(r#"{"type":"gap""#);
        let is_of_crowd = is_presence_of_crowd(json.as_bytes());
        self.for_each_recipient(handle, &mut except, 1, |session, _, _| {
            if is_gap {
                session.outbox.push_required(frame.clone());
            } else if !(is_of_crowd && session.watches_people) {
                session.outbox.push_droppable(frame.clone());
            }
        });
    }

    /// Calls `push` for each recipient of this many `lines`, with the room's label and the events that it has
    /// got so far. Adds the members that may not get them to `except`.
    fn for_each_recipient(
        &mut self,
        handle: Handle,
        except: &mut Vec<SessionId>,
        lines: usize,
        mut push: impl FnMut(&RelayedSession, &str, &VersionVector),
    ) -> Option<&mut BridgeRoom> {
        self.counts.room_lines += lines as u64;
        let LinkedRoom { name, entered } = self.handles.get(&handle)?;
        let room = self.rooms.get_mut(name)?;
        if room.members.len() > entered.len() {
            // Only the node knows who may still read the room. Members that it has not resumed keep their position.
            for id in room.members.difference(entered) {
                room.member_held
                    .entry(*id)
                    .or_insert_with(|| room.held.clone());
                except.push(*id);
            }
        }
        let label = name.split_label().1;
        for id in room.members.iter().filter(|id| !except.contains(id)) {
            if let Some(session) = self.sessions.get(id) {
                self.counts.frames += lines as u64;
                let held = room.member_held.get(id).unwrap_or(&room.held);
                push(session, label, held);
            }
        }
        Some(room)
    }
}
