//! Joins the rooms that the user belongs to, and gives the client the messages that are unread.

use std::time::Duration;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::requests::{Membership, RoomCounts, RoomUnread};
use chat_protocol::server::{Message, RoomInfo};
use chat_protocol::time::days;
use chat_protocol::{FIRST_ROOM, HistoryRange, RoomRef, Ts, VersionVector, request};

use super::Translator;
use super::channels::Joining;
use super::history::READ_BACK_ON_JOIN;
use super::live::Age;
use super::requests::unread_request;
use crate::names::{SERVICE, target_of};
use crate::render::Kind;
use crate::room::{KnownMessage, covers};

/// The messages that are fetched of a room without unread ones, in case some arrive while the client joins.
const NEWEST_MESSAGES: usize = 20;

/// Maximum read messages that are played because the user has written one of them on another device.
const CONTEXT_MAX: usize = 10;

/// For this long, such a message is played even if nothing is unread. An answer may still come.
const CONTEXT: Duration = days(1);

/// A room's unread count, from the list of rooms.
#[derive(Clone, Copy)]
pub(super) struct Unread {
    count: u32,
    /// The time of the newest message when they were counted.
    last: Ts,
    /// Whether the user has just been added to the room, and so knows nothing of what came before.
    is_newcomer: bool,
}

impl Unread {
    pub(super) fn of(entry: &RoomUnread) -> Unread {
        Unread::new(entry.count, entry.last)
    }

    fn new(count: u32, last: Ts) -> Unread {
        Unread {
            count,
            last,
            is_newcomer: false,
        }
    }

    pub(super) fn page_size(self) -> usize {
        if self.count == 0 {
            NEWEST_MESSAGES
        } else {
            HISTORY_MAX
        }
    }
}

impl Translator {
    /// Joins the rooms that the user belongs to, and those in `granted`.
    pub(super) fn join_own_rooms(&mut self, granted: Vec<RoomRef>) {
        let join_granted = |this: &mut Translator| {
            for room in granted {
                this.queue_step(|this| this.enter(room, Joining::Unasked));
            }
        };
        if !self.is_member() {
            return join_granted(self);
        }
        self.request_notices();
        self.fetch_receipts(|this| {
            this.ask_rooms(RoomCounts::Own, |this, answer| {
                this.queue_step(|this| this.fetch_mentions());
                match answer {
                    Ok([]) => this.queue_step(Translator::explain_no_rooms),
                    Ok(rooms) => rooms.iter().for_each(|room| this.resume(room)),
                    // The client reconnects by itself, and would otherwise stay without its rooms.
                    Err(refusal) => return this.close(&refusal.message),
                }
                join_granted(this);
                this.queue_step(|this| this.report_unread_mentions(this.gets_playback()));
                this.queue_step(Translator::request_receipts);
            })
        });
    }

    /// Only after this request does a node report a member's mentions, and rooms that are left on other devices.
    pub(super) fn request_notices(&mut self) {
        if self.is_member()
            && let Ok(lobby) = RoomRef::parse(FIRST_ROOM)
        {
            self.send_unanswered(unread_request(lobby));
            self.request_settings();
            self.request_urgent(request::UrgentMessages::default());
        }
    }

    fn resume(&mut self, info: &RoomInfo) {
        let Ok(room) = RoomRef::parse(&info.room) else {
            return;
        };
        let count = info.unread;
        let unread = Unread::new(info.unread, info.last);
        if info.own {
            self.queue_step(move |this| this.enter_with(room, unread));
        } else if info.room == FIRST_ROOM {
            // Everybody belongs to it who has not left it. If the node refuses to tell, having read it counts.
            let is_visited = info.visited;
            self.queue_step(move |this| {
                this.ask_unread(room.clone(), move |this, entry| match entry {
                    Some(entry) if entry.membership == Membership::Member => {
                        this.enter_with(room, Unread::of(entry));
                    }
                    None if is_visited => this.enter_with(room, unread),
                    Some(_) | None => {}
                });
            });
        } else if room.is_direct()
            && (count > 0 || self.is_recent(info.last))
            && self.gets_playback()
        {
            self.queue_step(move |this| this.play_conversation(room, unread));
        } else if matches!(room, RoomRef::Private(_)) {
            // The user was added while offline, or has left the room. The list does not tell which.
            self.queue_step(move |this| {
                this.ask_unread(room.clone(), move |this, entry| {
                    if entry.map_or(count > 0, |entry| entry.membership == Membership::Member) {
                        this.enter_with(room, unread);
                    }
                });
            });
        }
    }

    /// Joins a room that the user has just been added to. Its first messages may be faster than the `join`.
    pub(super) fn enter_new(&mut self, room: RoomRef) {
        self.ask_unread(room.clone(), |this, entry| match entry {
            Some(entry) => this.enter_with(
                room,
                Unread {
                    is_newcomer: true,
                    ..Unread::of(entry)
                },
            ),
            None => this.enter(room, Joining::Unasked),
        });
    }

    pub(super) fn enter_with(&mut self, room: RoomRef, unread: Unread) {
        if self.gets_playback() {
            self.enter(room, Joining::WithPlayback(unread));
        } else {
            self.enter(room, Joining::Unasked);
        }
    }

    pub(super) fn gets_playback(&self) -> bool {
        self.me.as_ref().is_some_and(|me| me.gets_playback)
    }

    fn is_recent(&self, ts: Ts) -> bool {
        self.now.ts.since(ts) < CONTEXT
    }

    fn play_conversation(&mut self, room: RoomRef, unread: Unread) {
        let nick = target_of(&room.to_string());
        let range = HistoryRange::Newest;
        self.ask_history(
            room,
            range,
            unread.page_size(),
            move |this, page| match page {
                Ok(page) => {
                    if let Some(at) = this.open_room(&page.room) {
                        this.play_unread(
                            at,
                            &page.messages,
                            page.more,
                            &VersionVector::new(),
                            unread,
                        );
                    }
                }
                Err(_) if unread.count == 0 => {}
                Err(refusal) => {
                    let reason = refusal.message;
                    this.notice(&format!(
                        "Unread messages from {nick} are missing here: {reason}"
                    ));
                }
            },
        );
    }

    /// Sends the unread messages in a room's newest page, and the user's own from other devices, except those that this
    /// client has confirmed before.
    pub(super) fn play_unread(
        &mut self,
        at: usize,
        page: &[Message],
        has_older: bool,
        read: &VersionVector,
        unread: Unread,
    ) {
        let confirmed = self.confirmed(&self.rooms[at].label);
        let is_new = |message: &Message| {
            let is_seen = if self.is_me(&message.uid) {
                Kind::is_of_irc(&message.id)
            } else {
                read.covers(&message.origin, message.seq)
            };
            !is_seen && !covers(&confirmed, message)
        };
        let (start, older) = self.find_unread(page, unread);
        let (before, since) = page.split_at(start);
        let mut missed = Vec::from_iter(since.iter().filter(|message| is_new(message)).cloned());
        missed.retain(|message| self.is_playable(message));
        let may_be_unread =
            |message: &Message| is_new(message) && (older > 0 || message.ts > unread.last);
        if has_older && page.first().is_some_and(may_be_unread) {
            let target = self.rooms[at].target();
            let count = missed.len();
            let text = format!(
                "{target} has more unread messages than these {count}; /msg {SERVICE} history {target} more shows earlier ones"
            );
            self.out.send(&self.room_notice(at, &text));
        }
        if unread.is_newcomer {
            let skipped = before.len().saturating_sub(READ_BACK_ON_JOIN);
            self.show_read_back(at, &before[skipped..], page, has_older || skipped > 0);
        } else {
            let context = self.own_context(before, &confirmed, !missed.is_empty());
            missed.splice(
                ..0,
                context
                    .iter()
                    .filter(|message| self.is_playable(message))
                    .cloned(),
            );
            self.rooms[at].read_back_to = missed.first().map(|first| first.ts);
        }
        let shown = missed.clone();
        self.with_answered(at, &shown, page, move |this, at, page| {
            missed
                .iter()
                .for_each(|message| this.play(at, message, page));
        });
    }

    fn is_playable(&self, message: &Message) -> bool {
        !message.deleted
            && !message.origin.is_of_import()
            && !self.ignores(&message.uid, &message.from)
    }

    /// Returns the index of the page's first unread message, and how many more the node has counted.
    fn find_unread(&self, page: &[Message], unread: Unread) -> (usize, u32) {
        let mut start = page.len();
        let mut older = unread.count;
        for (index, message) in page.iter().enumerate().rev() {
            if !self.is_playable(message) || self.is_me(&message.uid) {
                continue;
            }
            if message.ts <= unread.last {
                let Some(rest) = older.checked_sub(1) else {
                    break;
                };
                older = rest;
            }
            start = index;
        }
        (start, older)
    }

    /// Returns the last of the read messages, if the user has taken part in them on another device. The other side's
    /// answer would make no sense without them. A message from IRC shows that the client had all before it.
    fn own_context<'a>(
        &self,
        read: &'a [Message],
        confirmed: &VersionVector,
        has_unread: bool,
    ) -> &'a [Message] {
        let is_had = |message: &Message| {
            covers(confirmed, message) || (self.is_me(&message.uid) && Kind::is_of_irc(&message.id))
        };
        let last = read.iter().rev().take(CONTEXT_MAX);
        let context = &read[read.len() - last.take_while(|message| !is_had(message)).count()..];
        let is_own = |message: &Message| {
            self.is_me(&message.uid)
                && self.is_playable(message)
                && (has_unread || self.is_recent(message.ts))
        };
        if context.iter().any(is_own) {
            context
        } else {
            &[]
        }
    }

    fn play(&mut self, at: usize, message: &Message, page: &[Message]) {
        if self.rooms[at].backlog.is_none() {
            self.rooms[at].advance(&message.origin, message.seq, message.ts);
        }
        let is_known = self.rooms[at].known(&message.id).is_some();
        if !is_known && self.record_message(at, message, &KnownMessage::of(message)) {
            self.out
                .send(&self.message_lines(at, message, Age::Old, page));
        }
    }
}
