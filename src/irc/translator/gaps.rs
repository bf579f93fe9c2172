//! Fetches from the log what the client has missed: after a `gap`, and what was skipped while it joined.

use std::sync::Arc;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::requests::RoomCounts;
use chat_protocol::server::{Gap, History, RoomInfo};
use chat_protocol::{HistoryRange, request};

use super::Translator;
use super::live::Age;
use crate::room::{KnownMessage, covers};

/// How often, a second apart, a node is asked for skipped events that it lacks. It may have just taken over from the node
/// that sent them.
const STALLS_MAX: u8 = 10;

impl Translator {
    pub(super) fn note_gap(&mut self, gap: &Gap) {
        let Some(at) = self.open_room(&gap.room) else {
            return;
        };
        let room = &mut self.rooms[at];
        if room.backlog.is_none() {
            room.seen.merge(&gap.since);
        }
        room.backlog.get_or_insert_default().merge(&gap.since);
        self.has_backlog = true;
        self.are_rooms_stale = !self.is_app();
    }

    /// Catches up on people, topics, new rooms and mentions, whose notices are in no log.
    pub(super) fn refresh_rooms(&mut self) {
        self.catch_up_on_mentions();
        self.ask_rooms(RoomCounts::Own, |this, answer| {
            if let Ok(rooms) = answer {
                rooms.iter().for_each(|info| this.refresh_room(info));
            }
        });
    }

    fn refresh_room(&mut self, info: &RoomInfo) {
        let at = match self.find_room(&info.room) {
            Some(at) if !self.rooms[at].id.is_direct() => at,
            None if info.own => return self.added_to(&info.room, None),
            _ => return,
        };
        if *self.rooms[at].topic != *info.topic {
            self.rooms[at].topic = info.topic.as_str().into();
            let line = self.server_line("TOPIC").param(&self.rooms[at].target());
            self.out.send(&line.text(&info.topic));
        }
        let room = self.rooms[at].id.clone();
        self.queue_step(|this| {
            this.ask(request::Who { room }, |this, answer| {
                if let Ok(list) = answer {
                    this.update_user_list(&list);
                }
            });
        });
    }

    /// Fetches one page of some room's backlog.
    pub(super) fn fetch_next_backlog(&mut self) {
        let Some(room) = self.rooms.iter().find(|room| room.backlog.is_some()) else {
            self.has_backlog = false;
            return;
        };
        let id = room.id.clone();
        let label = room.label.clone();
        let has_stalled = room.stalls > 0;
        let range = HistoryRange::Since(room.seen.clone());
        self.ask_history(id, range, HISTORY_MAX, move |this, page| {
            let Some(at) = this.find_room(&label) else {
                return;
            };
            match page {
                Ok(page) => this.show_backlog(at, page),
                Err(refusal) => this.give_up_backlog(at, &refusal.message),
            }
        });
        if has_stalled {
            self.delay_request();
        }
    }

    fn give_up_backlog(&mut self, at: usize, reason: &str) {
        let room = &mut self.rooms[at];
        room.backlog = None;
        room.stalls = 0;
        let text = format!(
            "Some messages of {} are missing here: {reason}",
            room.target()
        );
        self.out.send(&self.room_notice(at, &text));
    }

    fn show_backlog(&mut self, at: usize, page: &History) {
        let seen = self.rooms[at].seen.clone();
        let last_ts = self.rooms[at].last_ts;
        for message in &page.messages {
            let mut known = KnownMessage::of(message);
            let is_known = self.rooms[at].known(&message.id).is_some();
            if is_known || covers(&seen, message) {
                let before = Arc::make_mut(&mut known);
                before.deleted = false;
                before.edited.take_if(|edited| *edited > last_ts);
                self.show_state(at, message, known);
            } else if self.record_message(at, message, &known) {
                self.out
                    .send(&self.message_lines(at, message, Age::New, &page.messages));
            }
            self.rooms[at].last_ts = self.rooms[at].last_ts.max(message.ts);
        }
        for update in &page.updates {
            self.show_update(at, update, update.reactions.clone().map(Arc::new));
        }
        let room = &mut self.rooms[at];
        page.since
            .iter()
            .for_each(|since| room.seen.take_answer(since));
        // Live events that were skipped while the node read the page need another page.
        if !page.more
            && room
                .backlog
                .take_if(|backlog| room.seen.includes(backlog))
                .is_some()
        {
            room.stalls = 0;
        } else if room.seen == seen {
            room.stalls += 1;
            if room.stalls > STALLS_MAX {
                self.give_up_backlog(at, "the node that had them was lost");
            }
        }
    }
}
