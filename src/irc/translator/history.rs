//! `CHATHISTORY`, and `history` of `*chat` for clients without it. IRC's times have milliseconds, so a page of
//! `CHATHISTORY` never ends within one: the next page would skip the rest.

use std::time::Duration;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::requests::RoomCounts;
use chat_protocol::server::{Message, RoomInfo};
use chat_protocol::{ErrorCode, HistoryRange, MessageId, Refusal, RoomRef, Ts};

use super::Translator;
use super::live::Age;
use super::service::next_word;
use crate::capabilities::Capability;
use crate::line::Command;
use crate::names::{
    SERVICE, format_time, millisecond_end, millisecond_start, parse_id, parse_timestamp, target_of,
};

/// The messages that a member gets of a room that is new to them: about a screen.
pub(super) const READ_BACK_ON_JOIN: usize = 20;

/// The messages that `history` shows unless it is given a number.
const READ_BACK: usize = 50;

/// Maximum pages that one walk reads. It needs more than two only among deleted and ignored messages.
const PAGES_MAX: usize = 100;

/// A time after all messages, which JSON still holds exactly.
const END_OF_TIME: Ts = Ts((1 << 53) - 1);

/// A `CHATHISTORY` command while it is answered.
struct Query {
    subcommand: String,
    target: String,
    room: RoomRef,
    limit: usize,
    /// The references that are still to be resolved, the last one first.
    references: Vec<Reference>,
    spans: Vec<Span>,
    /// The walks that are still to be made, the last one first.
    walks: Vec<Walk>,
    found: Vec<Message>,
}

enum Reference {
    Time(Ts),
    Message(MessageId),
}

/// The first and the last microsecond of what a reference names.
#[derive(Clone, Copy)]
struct Span(Ts, Ts);

/// Reads messages from one time towards another, both exclusive.
struct Walk {
    from: Ts,
    to: Ts,
    is_forward: bool,
    /// The number of messages that the query has at the end of the walk.
    total: usize,
    /// In the order of the walk.
    found: Vec<Message>,
    pages: usize,
}

impl Translator {
    /// Handles `history` of `*chat`.
    pub(super) fn read_back(&mut self, arguments: &str) -> Result<(), Refusal> {
        let (target, amount) = next_word(arguments);
        let room = self.readable_room(target)?;
        let oldest = self.find_room(&room.to_string());
        let oldest = oldest.and_then(|at| self.rooms[at].read_back_to);
        let (range, limit) = match (amount, amount.parse()) {
            ("", _) => (HistoryRange::Newest, READ_BACK),
            ("more", _) => (
                oldest.map_or(HistoryRange::Newest, HistoryRange::Before),
                READ_BACK,
            ),
            (_, Ok(limit @ 1..=HISTORY_MAX)) => (HistoryRange::Newest, limit),
            _ => {
                let message = format!("give a number from 1 to {HISTORY_MAX}, or more");
                return Err(Refusal::new(ErrorCode::BadFrame, message));
            }
        };
        self.ask_history(room, range, limit, |this, page| match page {
            Ok(page) if page.messages.is_empty() => {
                this.service_reply(&format!(
                    "{} has no earlier messages",
                    target_of(&page.room)
                ));
            }
            Ok(page) => {
                if let Some(at) = this.open_room(&page.room) {
                    this.read_back_page(at, &page.messages, page.more);
                }
            }
            Err(refusal) => this.service_reply(&refusal.message),
        });
        Ok(())
    }

    /// Finds the room that a command of `*chat` names.
    pub(super) fn readable_room(&self, target: &str) -> Result<RoomRef, Refusal> {
        let message = "name a nick, or a channel that you have joined";
        self.reachable_room(target)
            .ok_or_else(|| Refusal::new(ErrorCode::NotInRoom, message))
    }

    pub(super) fn read_back_page(&mut self, at: usize, page: &[Message], has_older: bool) {
        let shown = page.to_vec();
        self.with_answered(at, page, page, move |this, at, page| {
            this.show_read_back(at, &shown, page, has_older);
        });
    }

    /// Shows old messages in their room's window. `page` may have those that they answer.
    pub(super) fn show_read_back(
        &mut self,
        at: usize,
        shown: &[Message],
        page: &[Message],
        has_older: bool,
    ) {
        let Some(first) = shown.first() else { return };
        self.rooms[at].read_back_to = Some(first.ts);
        for message in shown {
            if !message.deleted && !self.ignores(&message.uid, &message.from) {
                self.out
                    .reply(&self.message_lines(at, message, Age::ReadBack, page));
            }
        }
        if has_older {
            let target = self.rooms[at].target();
            let text = format!("/msg {SERVICE} history {target} more shows older messages");
            self.out.reply(&self.room_notice(at, &text));
        }
    }

    pub(super) fn chat_history(&mut self, command: &Command) {
        let subcommand = command.param(0).to_ascii_uppercase();
        let count = match &*subcommand {
            "LATEST" | "BEFORE" | "AFTER" | "AROUND" | "TARGETS" => 4,
            "BETWEEN" => 5,
            _ => {
                return self
                    .refuse_history(&["UNKNOWN_COMMAND", &subcommand], "No such subcommand");
            }
        };
        if command.params.len() < count {
            return self
                .refuse_history(&["NEED_MORE_PARAMS", &subcommand], "Parameters are missing");
        }
        let Ok(limit @ 1..) = command.param(count - 1).parse::<usize>() else {
            return self.refuse_history(
                &["INVALID_PARAMS", &subcommand],
                "The limit must be a positive number",
            );
        };
        let target = command.param(1).to_owned();
        let limit = limit.min(HISTORY_MAX);
        if subcommand == "TARGETS" {
            return self.list_targets(&target, command.param(2), limit);
        }
        let references = command.params[2..count - 1].iter().rev();
        let references =
            references.filter(|reference| !(subcommand == "LATEST" && *reference == "*"));
        let Some(references) = references
            .map(|reference| Reference::parse(reference))
            .collect()
        else {
            let text = "A reference is msgid= or timestamp= with a valid value";
            return self.refuse_history(&["INVALID_PARAMS", &subcommand], text);
        };
        let Some(room) = self.reachable_room(&target) else {
            let text = "No such nick, or a channel that you have not joined";
            return self.refuse_history(&["INVALID_TARGET", &subcommand, &target], text);
        };
        self.resolve(Query {
            subcommand,
            target,
            room,
            limit,
            references,
            spans: Vec::new(),
            walks: Vec::new(),
            found: Vec::new(),
        });
    }

    fn refuse_history(&mut self, params: &[&str], text: &str) {
        self.fail(&[&["CHATHISTORY"], params].concat(), text);
    }

    fn fail_query(&mut self, query: &Query, refusal: &Refusal) {
        let code = match refusal.code {
            ErrorCode::NoSuchUser | ErrorCode::NoSuchRoom | ErrorCode::Forbidden => {
                "INVALID_TARGET"
            }
            _ => "MESSAGE_ERROR",
        };
        self.refuse_history(&[code, &query.subcommand, &query.target], &refusal.message);
    }

    /// Finds the times of the references, and then begins to walk.
    fn resolve(&mut self, mut query: Query) {
        match query.references.pop() {
            Some(Reference::Time(ts)) => {
                query.spans.push(Span(ts, millisecond_end(ts)));
                self.resolve(query);
            }
            Some(Reference::Message(id)) => {
                let range = HistoryRange::UpTo(id);
                self.ask_history(query.room.clone(), range, 1, move |this, page| match page {
                    Ok(page) => {
                        let ts = page.messages.last().map(|last| last.ts).unwrap_or_default();
                        query.spans.push(Span(ts, ts));
                        this.resolve(query);
                    }
                    Err(refusal) => this.fail_query(&query, &refusal),
                });
            }
            None => {
                query.walks = query.plan();
                self.walk(query);
            }
        }
    }

    fn walk(&mut self, mut query: Query) {
        let Some(mut walk) = query.walks.pop() else {
            return self.show_history(query);
        };
        let wanted = walk.total.saturating_sub(query.found.len());
        if wanted == 0 {
            return self.walk(query);
        }
        let range = if walk.is_forward {
            HistoryRange::After(walk.from)
        } else {
            HistoryRange::Before(walk.from)
        };
        // One more message shows whether the page would end within a millisecond.
        let size = if walk.pages == 0 {
            wanted + 1
        } else {
            HISTORY_MAX
        };
        self.ask_history(
            query.room.clone(),
            range,
            size.min(HISTORY_MAX),
            move |this, page| {
                let page = match page {
                    Ok(page) => page,
                    Err(refusal) => return this.fail_query(&query, &refusal),
                };
                let is_shown = |message: &Message| {
                    !message.deleted && !this.ignores(&message.uid, &message.from)
                };
                let has_more =
                    walk.add(&page.messages, is_shown) && page.more && walk.pages < PAGES_MAX;
                match walk.page_length(wanted) {
                    None if has_more => query.walks.push(walk),
                    length => {
                        walk.found.truncate(length.unwrap_or(usize::MAX));
                        query.found.append(&mut walk.found);
                    }
                }
                // Later requests use the node's spelling of a nick.
                query.room = RoomRef::parse(&page.room).unwrap_or(query.room);
                this.walk(query);
            },
        );
    }

    fn show_history(&mut self, mut query: Query) {
        let Some(at) = self.open_room(&query.room.to_string()) else {
            return;
        };
        query
            .found
            .sort_by(|a, b| (a.ts, &a.origin).cmp(&(b.ts, &b.origin)));
        let mut lines = String::new();
        for message in &query.found {
            lines.push_str(&self.message_lines(at, message, Age::Old, &query.found));
        }
        self.reply_batch(&["chathistory", &query.target], lines);
    }

    fn reply_batch(&mut self, params: &[&str], mut lines: String) {
        if self.has(Capability::Batch) {
            lines = self.out.batch(&self.shared.server, params, &lines);
        }
        self.out.reply(&lines);
    }

    /// Lists the channels and conversations whose newest message lies between two times.
    fn list_targets(&mut self, from: &str, to: &str, limit: usize) {
        let (Some(from), Some(to)) = (parse_timestamp(from), parse_timestamp(to)) else {
            return self.refuse_history(&["INVALID_PARAMS", "TARGETS"], "Give two timestamps");
        };
        self.ask_rooms(RoomCounts::None, move |this, answer| {
            let rooms = match answer {
                Ok(rooms) => rooms,
                Err(refusal) => {
                    return this.refuse_history(&["MESSAGE_ERROR", "TARGETS"], &refusal.message);
                }
            };
            let after = millisecond_end(from.min(to));
            let before = from.max(to);
            let is_target =
                |room: &&RoomInfo| room.joined && after < room.last && room.last < before;
            let mut rooms = Vec::from_iter(rooms.iter().filter(is_target));
            rooms.sort_by_key(|room| room.last);
            let skipped = if from > to {
                rooms.len().saturating_sub(limit)
            } else {
                0
            };
            let line = |room: &&RoomInfo| {
                let params = ["TARGETS", &target_of(&room.room), &format_time(room.last)];
                this.server_line("CHATHISTORY").params(&params).end()
            };
            let lines = rooms.iter().skip(skipped).take(limit).map(line).collect();
            this.reply_batch(&["draft/chathistory-targets"], lines);
        });
    }
}

impl Reference {
    fn parse(param: &str) -> Option<Reference> {
        match param.strip_prefix("msgid=") {
            Some(msgid) => parse_id(msgid).map(Reference::Message),
            None => parse_timestamp(param)
                .map(|ts| Reference::Time(ts.min(END_OF_TIME - Duration::from_millis(1)))),
        }
    }
}

impl Query {
    fn plan(&self) -> Vec<Walk> {
        let walk = |from, to, is_forward, total| Walk {
            from,
            to,
            is_forward,
            total,
            found: Vec::new(),
            pages: 0,
        };
        let start = Ts(i64::MIN);
        let limit = self.limit;
        match (&*self.subcommand, &self.spans[..]) {
            ("BEFORE", [Span(first, _)]) => vec![walk(*first, start, false, limit)],
            ("AFTER", [Span(_, last)]) => vec![walk(*last, END_OF_TIME, true, limit)],
            ("AROUND", [Span(first, _)]) => vec![
                walk(first.just_before().max(Ts(0)), END_OF_TIME, true, limit),
                walk(*first, start, false, limit / 2),
            ],
            (_, [from, to]) if from.0 <= to.0 => vec![walk(from.1, to.0, true, limit)],
            (_, [from, to]) => vec![walk(from.0, to.1, false, limit)],
            (_, [Span(_, last)]) => vec![walk(END_OF_TIME, *last, false, limit)],
            _ => vec![walk(END_OF_TIME, start, false, limit)],
        }
    }
}

impl Walk {
    /// Adds a page. Returns false if the walk has reached its end.
    fn add(&mut self, page: &[Message], is_shown: impl Fn(&Message) -> bool) -> bool {
        self.pages += 1;
        let mut page = Vec::from_iter(page);
        if !self.is_forward {
            page.reverse();
        }
        for message in &page {
            let is_past = if self.is_forward {
                message.ts >= self.to
            } else {
                message.ts <= self.to
            };
            if is_past {
                return false;
            }
            self.from = message.ts;
            self.found
                .extend(is_shown(message).then(|| (*message).clone()));
        }
        !page.is_empty()
    }

    /// Returns how many messages the client gets, or `None` if that depends on further ones. It is the last boundary
    /// between two milliseconds up to `wanted`, or else the first after it.
    fn page_length(&self, wanted: usize) -> Option<usize> {
        let millisecond = |at: usize| millisecond_start(self.found[at].ts);
        let is_boundary = |at: &usize| millisecond(at - 1) != millisecond(*at);
        self.found.get(wanted)?;
        let mut boundaries = (1..=wanted).rev().chain(wanted + 1..self.found.len());
        boundaries.find(is_boundary)
    }
}
