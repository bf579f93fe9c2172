//! `MARKREAD`. IRC's marker is a time, and the chat's is a version vector, so each direction looks at messages.

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::server::Sent;
use chat_protocol::{HistoryRange, RoomRef, Ts, VersionVector, request};

use super::Translator;
use crate::capabilities::Capability;
use crate::line::Command;
use crate::names::{
    format_time, millisecond_end, millisecond_start, parse_timestamp, room_of, target_of,
};

/// Maximum markers that a connection remembers. It asks the node about the others.
const MARKERS_MAX: usize = 400;

impl Translator {
    pub(super) fn mark_read(&mut self, command: &Command) {
        let target = command.param(0);
        if target.is_empty() {
            return self.fail(
                &["MARKREAD", "NEED_MORE_PARAMS"],
                "Name a channel or a nick",
            );
        }
        let Ok(room) = room_of(target) else {
            return self.fail(
                &["MARKREAD", "INVALID_PARAMS"],
                "That is not a channel or a nick",
            );
        };
        let label = room.to_string();
        let is_reachable = self.reachable_room(target).is_some();
        match command.params.get(1).map(|time| parse_timestamp(time)) {
            Some(None) => {
                let text = "A time is like timestamp=2026-11-01T12:00:00.000Z";
                self.fail(&["MARKREAD", "INVALID_PARAMS"], text);
            }
            _ if !is_reachable => self.send_marker(&label),
            None => self.report_marker(room, |_| {}),
            Some(Some(ts)) if Some(ts) <= self.marker(&label) => self.send_marker(&label),
            // A marker in the future would cover messages that nobody has read.
            Some(Some(ts)) => self.set_marker(room, ts.min(self.latest_time(&label))),
        }
    }

    fn latest_time(&self, label: &str) -> Ts {
        let last = self.find_room(label).map(|at| self.rooms[at].last_ts);
        self.now.ts.max(last.unwrap_or_default())
    }

    fn set_marker(&mut self, room: RoomRef, ts: Ts) {
        let end = millisecond_end(ts);
        let known = self.find_room(&room.to_string()).map(|at| &self.rooms[at]);
        if let Some(known) = known.filter(|known| !room.is_direct() && known.last_ts <= end) {
            let since = known.seen.clone();
            return self.store_marker(room, since, ts);
        }
        let range = HistoryRange::Before(end.just_after());
        self.ask_history(
            room.clone(),
            range,
            HISTORY_MAX,
            move |this, page| match page {
                Ok(page) => {
                    let places = page
                        .messages
                        .iter()
                        .map(|message| (message.origin.clone(), message.seq));
                    this.store_marker(room, places.collect(), ts);
                }
                Err(refusal) => this.refuse_marker(&room, &refusal.message),
            },
        );
    }

    fn store_marker(&mut self, room: RoomRef, since: VersionVector, ts: Ts) {
        let request = request::Read {
            room: room.clone(),
            since,
        };
        self.ask(request, move |this, answer| match answer {
            Ok(_) => {
                this.advance_marker(&room.to_string(), ts);
                this.send_marker(&room.to_string());
            }
            Err(refusal) => this.refuse_marker(&room, &refusal.message),
        });
    }

    fn refuse_marker(&mut self, room: &RoomRef, reason: &str) {
        let target = target_of(&room.to_string());
        self.fail(&["MARKREAD", "INTERNAL_ERROR", &target], reason);
    }

    /// A member who writes in a room has read it. Receiving does not count, because IRC clients stay connected while
    /// nobody looks at them.
    pub(super) fn mark_read_by_writing(&mut self, sent: &Sent) {
        if self.is_member()
            && let Some(room) = self.room_mut(&sent.room)
            && std::mem::take(&mut room.has_unread)
        {
            let mut since = room.seen.clone();
            if room.id.is_direct() {
                since.advance(&sent.origin, sent.seq);
            }
            let room = room.id.clone();
            self.send_unanswered(request::Read { room, since });
        }
    }

    /// Handles the notice that another device has read a room.
    pub(super) fn marker_moved(&mut self, label: &str) {
        let room = self.reachable_room(&target_of(label));
        let Some(room) = room.filter(|_| self.has(Capability::ReadMarker)) else {
            return;
        };
        self.queue_job(|this| {
            let label = room.to_string();
            let before = this.marker(&label);
            this.fetch_marker(room, move |this| {
                if this.marker(&label) != before {
                    this.send_marker(&label);
                }
            });
        });
    }

    pub(super) fn all_markers_moved(&mut self) {
        for label in Vec::from_iter(self.rooms.iter().map(|room| room.label.clone())) {
            self.marker_moved(&label);
        }
    }

    /// Sends a room's marker to the client, and goes on with `then`.
    pub(super) fn report_marker(
        &mut self,
        room: RoomRef,
        then: impl FnOnce(&mut Translator) + Send + 'static,
    ) {
        let label = room.to_string();
        self.fetch_marker(room, move |this| {
            if label.starts_with('@') || this.find_room(&label).is_some() {
                this.send_marker(&label);
            }
            then(this);
        });
    }

    /// Advances the marker to the last message before the first unread one. It stays if the node cannot tell.
    fn fetch_marker(&mut self, room: RoomRef, then: impl FnOnce(&mut Translator) + Send + 'static) {
        self.ask_unread(room.clone(), move |this, unread| {
            let Some(unread) = unread else {
                return then(this);
            };
            let label = room.to_string();
            let Some(first) = &unread.first else {
                this.advance_marker(&label, unread.last);
                return then(this);
            };
            let range = HistoryRange::Before(millisecond_start(first.ts));
            this.ask_history(room, range, 1, move |this, page| {
                if let Some(last) = page.ok().and_then(|page| page.messages.last()) {
                    this.advance_marker(&label, last.ts);
                }
                then(this);
            });
        });
    }

    fn marker(&self, label: &str) -> Option<Ts> {
        let found = self
            .markers
            .iter()
            .find(|(room, _)| room.eq_ignore_ascii_case(label));
        found.map(|(_, ts)| *ts)
    }

    /// IRC's markers never go back.
    fn advance_marker(&mut self, label: &str, ts: Ts) {
        let ts = millisecond_start(ts);
        if ts > self.marker(label).unwrap_or_default() {
            self.markers
                .retain(|(room, _)| !room.eq_ignore_ascii_case(label));
            if self.markers.len() == MARKERS_MAX {
                self.markers.remove(0);
            }
            self.markers.push((label.into(), ts));
        }
    }

    fn send_marker(&mut self, label: &str) {
        let time = self
            .marker(label)
            .map(|ts| format!("timestamp={}", format_time(ts)));
        let params = [&*target_of(label), time.as_deref().unwrap_or("*")];
        self.out
            .reply(&self.server_line("MARKREAD").params(&params).end());
    }
}
