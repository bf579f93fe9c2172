//! The frames that answer no request, and the way of a new message to the client.

use std::sync::Arc;

use chat_protocol::accounts::AccountAnswer;
use chat_protocol::requests::{AnyFrame, ExtensionBody};
use chat_protocol::server::{CloseReason, Disconnect, Message};
use chat_protocol::{MessageId, ServerFrame, Uid, account_text};

use super::replies::numeric::YOUREBANNEDCREEP;
use super::{OwnChange, Translator};
use crate::frame_cache::ParsedFrame;
use crate::names::{clock_time, target_of};
use crate::render::Post;
use crate::room::KnownMessage;

/// Whether a message is shown when it is written, or later. A client without `server-time` gets the time of an old one
/// in its text.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Age {
    New,
    Old,
}

impl Translator {
    pub(super) fn handle_live(&mut self, parsed: &Arc<ParsedFrame>) {
        let frame = match &parsed.frame {
            AnyFrame::Released(ServerFrame::Disconnect(end)) => return self.disconnected(end),
            _ if self.registration.is_some() => return self.hold_until_welcome(parsed),
            AnyFrame::Released(frame) => frame,
            AnyFrame::Extension(frame) => return self.handle_extension(&frame.body),
        };
        match frame {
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
                if let Some(at) = self.find_room(&left.room) {
                    self.person_left(at, &left.uid, &left.reason);
                }
            }
            ServerFrame::UserListUpdate(list) => self.update_user_list(list),
            ServerFrame::Away(changed) => self.away_changed(&changed.uid, changed.on),
            ServerFrame::Renamed(change) => self.renamed(&change.uid, &change.from, &change.to),
            // The session has moved to another node.
            ServerFrame::Session(session) => {
                self.rank_changed(session.rank);
                self.request_notices();
            }
            ServerFrame::Account(notice) => self.handle_account_notice(notice),
            ServerFrame::Error(error) => self.notice(&error.message),
            _ => {}
        }
    }

    fn handle_account_notice(&mut self, notice: &AccountAnswer) {
        match notice {
            AccountAnswer::Joined { room } => return self.added_to(room, None),
            AccountAnswer::Invited { room, by, .. } => return self.added_to(room, Some(by)),
            AccountAnswer::Expelled { room, now } => return self.expelled(room, now.as_deref()),
            AccountAnswer::Rank { rank } => self.rank_changed(*rank),
            _ => {}
        }
        let lines = account_text::lines(notice, |ts| self.time_text(ts));
        self.notice(&lines.join("\n"));
    }

    fn handle_extension(&mut self, body: &ExtensionBody) {
        match body {
            ExtensionBody::UrgentMessages { messages } => self.show_urgent(messages),
            ExtensionBody::SignOnDue { .. } | ExtensionBody::Uncalled { .. } => {
                let lines = body.lines(|ts| self.time_text(ts));
                self.notice(&lines.join("\n"));
            }
            // The user has left the room on another device.
            ExtensionBody::MemberChanged {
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
            ExtensionBody::RoomState(told) => {
                let told = told.clone();
                self.queue_job(|this| this.take_room_state(told));
            }
            ExtensionBody::Mentioned { message } => self.mentioned(message),
            ExtensionBody::UnreadChanged { room: Some(room) } => self.marker_moved(room),
            ExtensionBody::UnreadChanged { room: None } => self.all_markers_moved(),
            _ => {}
        }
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
        let style = self.style();
        let answered = message.reply_to.as_ref().filter(|_| !self.shows_replies());
        if let Some(id) = answered
            && self.author_name(at, id, &[]).is_none()
            && self.look_up_before(at, id, message)
        {
            return;
        }
        self.rooms[at].advance(&message.origin, message.seq, message.ts);
        if !self.record_message(at, message, parsed.known(message)) {
            return;
        }
        // The usual case: all clients of one style get the same lines.
        match answered.is_none() && !self.rooms[at].id.is_direct() {
            true => self
                .out
                .send(parsed.lines(message, style, self.shared.page.as_deref())),
            false => self
                .out
                .send(&self.message_lines(at, message, Age::New, &[])),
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
            return self.rooms[at].remember(known) && !message.deleted && !self.has_sent(message);
        }
        if !self.rooms[at].remember_next(known, &message.origin) || message.deleted {
            return false;
        }
        self.rooms[at].has_unread = true;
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
        let (style, target) = (self.style(), self.recipient(at, &message.uid));
        let mut post = Post::of(message, &target, self.shared.page.as_deref());
        if let (false, Some(id)) = (self.shows_replies(), &message.reply_to)
            && let Some(name) = self.author_name(at, id, page)
        {
            post.address(&name);
        }
        if age == Age::Old && !style.time {
            let time = clock_time(message.ts, self.now.ts);
            post.text.insert_str(0, &format!("[{time}] "));
        }
        post.lines(style)
    }

    /// Returns the target of a line from `sender`. In a direct conversation, that is the other side.
    pub(super) fn recipient(&self, at: usize, sender: &Uid) -> String {
        match self.rooms[at].id.is_direct() && !self.is_me(sender) {
            true => self.nick().to_owned(),
            false => self.rooms[at].target(),
        }
    }

    /// Returns the name of a message's author, if the connection knows it.
    pub(super) fn author_name(
        &self,
        at: usize,
        id: &MessageId,
        page: &[Message],
    ) -> Option<String> {
        let (room, uid) = (&self.rooms[at], id.uid());
        if self.is_me(&uid) {
            return Some(self.nick().to_owned());
        }
        let online = room.roster.get(&uid).map(|person| person.name);
        online
            .or_else(|| Some(room.known(id)?.from.to_string()))
            .or_else(|| Some(page.iter().find(|it| it.uid == uid)?.from.clone()))
            .or_else(|| room.id.is_direct().then(|| room.target()))
    }
}
