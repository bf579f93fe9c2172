//! Joins the rooms that the user belongs to, and gives the client the messages that are unread.

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::requests::{Membership, RoomCounts, RoomUnread};
use chat_protocol::server::{Message, RoomInfo};
use chat_protocol::{FIRST_ROOM, HistoryRange, OriginExt, RoomRef, Ts, VersionVector};

use super::Translator;
use super::channels::Joining;
use super::live::Age;
use super::requests::unread_request;
use crate::names::target_of;
use crate::render::Post;
use crate::room::KnownMessage;

/// The messages that are fetched of a room without unread ones, in case some arrive while the client joins.
const NEWEST_MESSAGES: usize = 20;

/// Maximum bytes of a message that a notice quotes, so that the notice has one line.
const EXCERPT_BYTES_MAX: usize = 200;

/// What the list of rooms says about a room's unread messages. Nodes of every version give this list.
#[derive(Clone, Copy)]
pub(super) struct Unread {
    count: u32,
    /// The time of the newest message when they were counted.
    last: Ts,
}

impl Unread {
    fn of(entry: &RoomUnread) -> Unread {
        let (count, last) = (entry.count, entry.last);
        Unread { count, last }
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
                match answer {
                    Ok([]) => this.queue_step(Translator::explain_no_rooms),
                    Ok(rooms) => rooms.iter().for_each(|it| this.resume(it)),
                    // The client reconnects by itself, and would otherwise stay without its rooms.
                    Err(refusal) => return this.close(&refusal.message),
                }
                join_granted(this);
                this.queue_step(Translator::request_receipts);
            })
        });
    }

    /// Only after this request does a node report a member's mentions, and rooms that are left on other devices.
    pub(super) fn request_notices(&mut self) {
        if let (true, Ok(lobby)) = (self.is_member(), RoomRef::parse(FIRST_ROOM)) {
            self.send_unanswered(unread_request(lobby));
            self.request_urgent();
        }
    }

    fn resume(&mut self, info: &RoomInfo) {
        let Ok(room) = RoomRef::parse(&info.room) else {
            return;
        };
        let (count, last) = (info.unread, info.last);
        let unread = Unread { count, last };
        if info.own {
            self.queue_step(move |this| this.enter_with(room, unread));
        } else if info.room == FIRST_ROOM {
            // Everybody belongs to it who has not left it. An older node tells only who has read it.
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
        } else if room.is_direct() && count > 0 && self.gets_playback() {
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
            Some(entry) => this.enter_with(room, Unread::of(entry)),
            None => this.enter(room, Joining::Unasked),
        });
    }

    /// Handles a message that calls the user to a room that the client is not in. A conversation of several people that
    /// was closed opens again, and so does a lobby that did not exist when the client connected.
    pub(super) fn mentioned(&mut self, message: &Message) {
        let room = RoomRef::parse(&message.room).ok();
        let Some(room) = room.filter(|room| !room.is_direct()) else {
            return;
        };
        let channel = target_of(&message.room);
        let said = excerpt(&Post::of(message, &channel, self.shared.page.as_deref()).text);
        let text = format!("{} has mentioned you in {channel}: {said}", message.from);
        let is_lobby = message.room == FIRST_ROOM;
        self.queue_job(move |this| {
            if this.find_room(&room.to_string()).is_some() {
                return;
            }
            this.ask_unread(room.clone(), move |this, entry| {
                let opens = |it: &&RoomUnread| is_lobby || it.people.is_some();
                match entry
                    .filter(|it| it.membership == Membership::Member)
                    .filter(opens)
                {
                    Some(entry) => this.enter_with(room, Unread::of(entry)),
                    None => this.notice(&text),
                }
            });
        });
    }

    fn enter_with(&mut self, room: RoomRef, unread: Unread) {
        match self.gets_playback() {
            true => self.enter(room, Joining::WithPlayback(unread)),
            false => self.enter(room, Joining::Unasked),
        }
    }

    pub(super) fn gets_playback(&self) -> bool {
        self.me.as_ref().is_some_and(|me| me.client.is_some())
    }

    fn play_conversation(&mut self, room: RoomRef, unread: Unread) {
        let (nick, range) = (target_of(&room.to_string()), HistoryRange::Newest);
        self.ask_history(room, range, HISTORY_MAX, move |this, page| match page {
            Ok(page) => {
                if let Some(at) = this.open_room(&page.room) {
                    this.play_unread(at, &page.messages, page.more, &VersionVector::new(), unread);
                }
            }
            Err(refusal) => {
                let reason = refusal.message;
                this.notice(&format!(
                    "Unread messages from {nick} are missing here: {reason}"
                ));
            }
        });
    }

    /// Sends the unread messages in a room's newest page, except those that this client has confirmed before.
    pub(super) fn play_unread(
        &mut self,
        at: usize,
        page: &[Message],
        has_older: bool,
        read: &VersionVector,
        unread: Unread,
    ) {
        let Some(client) = self.me.as_ref().and_then(|me| me.client) else {
            return;
        };
        let confirmed = self.shared.receipts.get(client, &self.rooms[at].label);
        let is_new = |it: &Message| {
            !read.covers(&it.origin, it.seq) && !confirmed.covers(&it.origin, it.seq)
        };
        let mut older = unread.count;
        let mut missed = Vec::new();
        for message in page.iter().rev() {
            if message.deleted || self.is_me(&message.uid) || message.origin.is_of_import() {
                continue;
            }
            if message.ts <= unread.last {
                let Some(rest) = older.checked_sub(1) else {
                    break;
                };
                older = rest;
            }
            missed.extend(Some(message).filter(|message| is_new(message)));
        }
        let may_be_unread = |it: &Message| is_new(it) && (older > 0 || it.ts > unread.last);
        if has_older && page.first().is_some_and(may_be_unread) {
            let target = self.rooms[at].target();
            let text = format!(
                "{target} has more unread messages than these {}; read the earlier ones in the browser or the terminal",
                missed.len()
            );
            self.out.send(&self.room_notice(at, &text));
        }
        for message in missed.into_iter().rev() {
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
}

/// Returns the beginning of a text as one line. A second line would look like a notice of the server itself.
fn excerpt(text: &str) -> String {
    let line = Vec::from_iter(text.split_whitespace()).join(" ");
    match line.len() <= EXCERPT_BYTES_MAX {
        true => line,
        false => format!("{}…", &line[..line.floor_char_boundary(EXCERPT_BYTES_MAX)]),
    }
}
