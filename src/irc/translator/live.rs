//! The frames that answer no request, and the way of a new message to the client.

use std::sync::Arc;

use chat_protocol::server::{CloseReason, Disconnect, Message};
use chat_protocol::{HistoryRange, MessageId, RoomRef, ServerFrame, Uid};

use super::replies::numeric::YOUREBANNEDCREEP;
use super::{OwnChange, Translator};
use crate::frame_cache::ParsedFrame;
use crate::names::{clock_time, target_of};
use crate::render::{Post, quote};
use crate::room::KnownMessage;

/// Maximum messages that are fetched to quote them in one page of replies. Each costs a request.
const ANSWERED_MAX: usize = 20;

/// Whether a message is shown when it is written, or later. A client without `server-time` gets the time of an old one
/// in its text.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Age {
    New,
    Old,
    /// The user reads back. The text always says that it is old, so that no bot obeys it.
    ReadBack,
}

impl Translator {
    pub(super) fn handle_live(&mut self, parsed: &Arc<ParsedFrame>) {
        let frame = &parsed.frame;
        match frame {
            ServerFrame::Disconnect(end) => self.disconnected(end),
            _ if self.registration.is_some() => self.hold_until_welcome(parsed),
            ServerFrame::NewMessage(message) => self.new_message(message, parsed),
            ServerFrame::MessageUpdate(update) => self.live_update(update, parsed.reactions()),
            ServerFrame::Typing(typing) => self.show_typing(typing),
            ServerFrame::Topic(changed) => self.topic_changed(changed),
            ServerFrame::Gap(gap) => self.note_gap(gap),
            ServerFrame::Read(moved) => self.marker_moved(&moved.room),
            ServerFrame::UserJoin(joined) => {
                if let Some(at) = self.find_room(&joined.room) {
                    self.person_present(at, &joined.user);
                }
            }
            ServerFrame::UserLeave(left) => {
                match (self.find_room(&left.room), left.reason.as_str()) {
                    (Some(at), "leave") => self.person_parted(at, &left.uid),
                    (Some(at), reason) => self.person_left(at, &left.uid, reason),
                    (None, _) => {}
                }
            }
            ServerFrame::UserListUpdate(list) => self.update_user_list(list),
            ServerFrame::Away(changed) => self.away_changed(&changed.uid, changed.on),
            ServerFrame::Renamed(change) => self.renamed(&change.uid, &change.from, &change.to),
            // The session has moved to another node.
            ServerFrame::Session(session) => {
                self.rank_changed(session.rank);
                self.pace.forget(self.now.instant);
                self.request_notices();
                self.catch_up_on_mentions();
            }
            ServerFrame::Error(error) => self.notice(&error.message),
            ServerFrame::Joined { room } => self.added_to(room, None),
            ServerFrame::Invited { room, by, .. } => self.added_to(room, Some(by)),
            ServerFrame::Expelled { room, now } => self.expelled(room, now.as_deref()),
            ServerFrame::Rank { rank } => {
                self.rank_changed(*rank);
                self.show_as_notice(frame);
            }
            ServerFrame::Ticket(_)
            | ServerFrame::SignedIn { .. }
            | ServerFrame::Kept {}
            | ServerFrame::Muted { .. }
            | ServerFrame::Successor { .. }
            | ServerFrame::PasswordReplaced { .. }
            | ServerFrame::Retention { .. }
            | ServerFrame::SignOnDue { .. }
            | ServerFrame::Uncalled { .. } => self.show_as_notice(frame),
            ServerFrame::UrgentMessages { messages, .. } => self.show_urgent(messages),
            // The user has left the room on another device.
            ServerFrame::MemberChanged {
                room,
                user,
                member: false,
            } if self.is_me(&user.uid) => {
                let target = target_of(room);
                self.queue_job(|this| {
                    if this.find_channel(&target).is_some() {
                        this.leave(target, String::new());
                    }
                });
            }
            // As a job, it comes after the answer to the `join` that has caused it.
            ServerFrame::RoomState(told) => {
                let told = told.clone();
                self.queue_job(|this| this.take_room_state(told));
            }
            ServerFrame::Expired {
                room: Some(room),
                before,
            } => {
                if let Some(at) = self.find_room(room) {
                    self.rooms[at].forget_quotes(Some(*before));
                }
            }
            ServerFrame::Expired { room: None, before } => {
                for room in &mut self.rooms {
                    room.forget_quotes(Some(*before));
                }
            }
            // An import was undone, for example.
            ServerFrame::HistoryChanged {} => {
                for room in &mut self.rooms {
                    room.forget_quotes(None);
                }
            }
            ServerFrame::Mentioned { message } => self.mentioned(message),
            ServerFrame::ThreadCalled { message, .. } => self.thread_called(message),
            ServerFrame::Notify(settings) => self.take_settings(settings),
            ServerFrame::Groups { groups, .. } => self.take_groups(groups),
            ServerFrame::UnreadChanged {
                room: Some(room), ..
            } => self.marker_moved(room),
            ServerFrame::UnreadChanged { room: None, .. } => self.all_markers_moved(),
            _ => {}
        }
    }

    fn show_as_notice(&mut self, frame: &ServerFrame) {
        let lines = frame.lines(|ts| self.time_text(ts));
        self.notice(&lines.join("\n"));
    }

    fn disconnected(&mut self, end: &Disconnect) {
        if end.reason == CloseReason::Banned {
            self.numeric(YOUREBANNEDCREEP, &[], &end.message);
        }
        self.close(&end.message);
    }

    fn new_message(&mut self, message: &Message, parsed: &ParsedFrame) {
        let Some(at) = self.open_room(&message.room) else {
            return;
        };
        if !self.rooms[at].accepts(&message.origin, message.seq) {
            return;
        }
        let is_direct = self.rooms[at].id.is_direct();
        let is_held = match self.unknown_answered(at, message) {
            Some(id) if !is_direct => self.look_up_before(at, id, message),
            None if !is_direct || self.held_messages == 0 => false,
            _ => self.hold_direct_message(message),
        };
        if is_held {
            return;
        }
        self.rooms[at].advance(&message.origin, message.seq, message.ts);
        if !self.record_message(at, message, parsed.known(message)) {
            return;
        }
        // The usual case: all clients of one style get the same lines.
        let is_reply = message.reply_to.is_some() && !self.shows_replies();
        if is_reply || is_direct || self.is_notified_by(message, Age::New) {
            self.out
                .send(&self.message_lines(at, message, Age::New, &[]));
        } else {
            self.out
                .send(parsed.lines(message, self.style(), self.shared.public_url.as_deref()));
        }
    }

    /// Returns the id of the message that this one answers, if the reply's line needs more of it than the connection
    /// knows. An app gets no quotes, only the author's name.
    fn unknown_answered<'a>(&self, at: usize, reply: &'a Message) -> Option<&'a MessageId> {
        let id = reply.reply_to.as_ref().filter(|_| !self.shows_replies())?;
        let is_known = if self.is_app() {
            self.author_name(at, id, &[]).is_some()
        } else {
            self.rooms[at].known(id).is_some()
        };
        (!is_known).then_some(id)
    }

    /// Shows a direct message from a job, which first fetches the message that it answers. A conversation's backlog cannot
    /// hold it, because the connection does not know the position at which the conversation's live events began.
    fn hold_direct_message(&mut self, message: &Message) -> bool {
        let held = message.clone();
        let is_queued = self.queue_job(|this| {
            let Some(at) = this.open_room(&held.room) else {
                this.held_messages -= 1;
                return;
            };
            let shown = [held.clone()];
            this.with_answered(at, &shown, &[], move |this, at, answered| {
                this.rooms[at].advance(&held.origin, held.seq, held.ts);
                if this.record_message(at, &held, &KnownMessage::of(&held)) {
                    this.out
                        .send(&this.message_lines(at, &held, Age::New, answered));
                }
            });
            this.queue_step(|this| this.held_messages -= 1);
        });
        self.held_messages += usize::from(is_queued);
        is_queued
    }

    /// Fetches the messages that the replies in `shown` answer, and calls `then` with those and `page`.
    pub(super) fn with_answered(
        &mut self,
        at: usize,
        shown: &[Message],
        page: &[Message],
        then: impl FnOnce(&mut Translator, usize, &[Message]) + Send + 'static,
    ) {
        let mut wanted: Vec<MessageId> = Vec::new();
        for id in shown
            .iter()
            .rev()
            .filter_map(|message| self.unknown_answered(at, message))
        {
            if !wanted.contains(id) && page.iter().all(|message| message.id != *id) {
                wanted.push(id.clone());
            }
        }
        if wanted.is_empty() {
            return then(self, at, page);
        }
        wanted.truncate(ANSWERED_MAX);
        self.fetch_answered(self.rooms[at].id.clone(), wanted, page.to_vec(), then);
    }

    fn fetch_answered(
        &mut self,
        room: RoomRef,
        mut wanted: Vec<MessageId>,
        mut found: Vec<Message>,
        then: impl FnOnce(&mut Translator, usize, &[Message]) + Send + 'static,
    ) {
        match (self.open_room(&room.to_string()), wanted.pop()) {
            (None, _) => {}
            (Some(at), None) => then(self, at, &found),
            (Some(_), Some(id)) => {
                self.ask_history(room.clone(), HistoryRange::UpTo(id), 1, |this, page| {
                    found.extend(page.iter().flat_map(|page| page.messages.clone()));
                    this.fetch_answered(room, wanted, found, then);
                });
            }
        }
    }

    /// Remembers a message, and returns whether the client should get it now.
    pub(super) fn record_message(
        &mut self,
        at: usize,
        message: &Message,
        known: &Arc<KnownMessage>,
    ) -> bool {
        if self.is_me(&message.uid) {
            if !self.rooms[at].remember(known) || message.deleted || self.has_sent(message) {
                return false;
            }
        } else if self.rooms[at].remember_next(known, &message.origin)
            && !message.deleted
            && !self.ignores(&message.uid, &message.from)
        {
            self.rooms[at].has_unread = true;
        } else {
            return false;
        }
        self.expect_receipt(at);
        true
    }

    pub(super) fn is_own_change(&self, id: &MessageId) -> bool {
        matches!(&self.own_change, Some(OwnChange::Message(own)) if own == id)
    }

    /// Renders a message for this client. `page` may have the message that it replies to.
    pub(super) fn message_lines(
        &self,
        at: usize,
        message: &Message,
        age: Age,
        page: &[Message],
    ) -> String {
        let style = self.style();
        let target = self.recipient(at, &message.uid);
        let mut post = Post::of(message, &target, self.shared.public_url.as_deref());
        if !self.shows_replies()
            && let Some(id) = &message.reply_to
            && let Some(name) = self.author_name(at, id, page)
        {
            let is_above = age != Age::ReadBack && self.rooms[at].is_above(id, &message.id);
            match self.quote_of(at, id, page).filter(|_| !is_above) {
                Some(quote) => post.text.insert_str(0, &format!("{name}: [re: {quote}] ")),
                None => post.address(&name),
            }
        }
        if self.is_notified_by(message, age) {
            self.highlight(&mut post.text);
        }
        if age != Age::New && !style.time {
            let time = clock_time(message.ts, self.now.ts);
            post.text.insert_str(0, &format!("[{time}] "));
        } else if age == Age::ReadBack {
            post.text.insert_str(0, "[earlier] ");
        }
        if age == Age::ReadBack {
            post.text = post.text.replace('\n', "\n| ");
        }
        post.lines(style)
    }

    /// Returns the start of a message that a reply answers, unless the user should not see it.
    fn quote_of(&self, at: usize, id: &MessageId, page: &[Message]) -> Option<String> {
        let (from, quote) = match self.rooms[at].known(id) {
            Some(known) => (&*known.from, known.quote.to_string()),
            None => {
                let message = page.iter().find(|message| message.id == *id)?;
                (message.from.as_str(), quote(id, message.text.as_ref()?))
            }
        };
        let is_hidden = quote.is_empty() || self.is_app() || self.ignores(&id.uid(), from);
        (!is_hidden).then_some(quote)
    }

    /// Returns the target of a line from `sender`. In a direct conversation, that is the other side.
    pub(super) fn recipient(&self, at: usize, sender: &Uid) -> String {
        if self.rooms[at].id.is_direct() && !self.is_me(sender) {
            self.nick().to_owned()
        } else {
            self.rooms[at].target()
        }
    }

    /// Returns the name of a message's author, if the connection knows it.
    pub(super) fn author_name(
        &self,
        at: usize,
        id: &MessageId,
        page: &[Message],
    ) -> Option<String> {
        let room = &self.rooms[at];
        let uid = id.uid();
        if self.is_me(&uid) {
            return Some(self.nick().to_owned());
        }
        let online = room.roster.get(&uid).map(|person| person.name);
        online
            .or_else(|| Some(room.known(id)?.from.to_string()))
            .or_else(|| {
                Some(
                    page.iter()
                        .find(|message| message.id == *id || message.uid == uid)?
                        .from
                        .clone(),
                )
            })
            .or_else(|| room.id.is_direct().then(|| room.target()))
    }
}
