//! Translates the client's writes: messages, reactions, typing and deletions.

use std::collections::BTreeMap;
use std::sync::Arc;

use chat_protocol::server::{Message, Sent};
use chat_protocol::text::act;
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomRef, Text, Ts, UserName, request};

use super::presence::AWAY_TEXT;
use super::replies::numeric::*;
use super::updates::{Reaction, typing_line};
use super::{OwnChange, Translator};
use crate::capabilities::Capability;
use crate::formatting::to_markdown;
use crate::line::{Command, Line, split_text};
use crate::names::{SERVICE, is_channel, parse_id, target_of};
use crate::render::{Kind, Post};
use crate::room::KnownMessage;

/// Maximum targets of one message.
pub(super) const MESSAGE_TARGETS_MAX: usize = 4;

/// A message as the client has sent it.
#[derive(Clone)]
pub(super) struct Outgoing {
    pub(super) is_notice: bool,
    pub(super) text: String,
    pub(super) reply_to: Option<MessageId>,
}

impl Translator {
    /// Handles `PRIVMSG` and `NOTICE`.
    pub(super) fn message(&mut self, command: &Command) {
        if command.param(0).is_empty() {
            return self.numeric(NORECIPIENT, &[], "No recipient given");
        }
        let outgoing = Outgoing::of(command);
        let send = |this: &mut Translator, target| this.send_message(target, outgoing);
        self.for_each_target(command.param(0), MESSAGE_TARGETS_MAX, send);
    }

    pub(super) fn send_message(&mut self, target: String, outgoing: Outgoing) {
        let Some((kind, text)) = outgoing.convert() else {
            return;
        };
        if is_nickserv(&target) {
            let text = "There is no NickServ, and the message was not sent. Give your password by SASL, or as the \
                        server password.";
            return self.service_reply(text);
        }
        if target.eq_ignore_ascii_case(SERVICE) {
            return self.ask_service(kind, &text);
        }
        let room = self.reachable_room(&target).ok_or_else(|| {
            if is_channel(&target) {
                Refusal::new(ErrorCode::NotInRoom, "join the channel first")
            } else {
                Refusal::new(ErrorCode::NoSuchUser, "nobody has this nick")
            }
        });
        let (room, text) = match room.and_then(|room| Ok((room, Text::parse(&text)?))) {
            Ok(checked) => checked,
            Err(refusal) => return self.refuse_message(&target, kind, &text, &refusal),
        };
        let nonce = self.nonces.next(kind);
        let request = request::Send {
            after: self.last_ts(&room),
            room,
            text: text.clone(),
            nonce: Some(nonce),
            reply_to: outgoing.reply_to.clone(),
        };
        self.ask(request, move |this, answer| match answer {
            Ok(sent) => this.message_sent(&sent, &text, outgoing.reply_to),
            Err(refusal) => this.refuse_message(&target, kind, text.as_str(), &refusal),
        });
    }

    fn refuse_message(&mut self, target: &str, kind: Kind, text: &str, refusal: &Refusal) {
        let reason = &refusal.message;
        match refusal.code {
            // IRC forbids a numeric for a notice to nobody, because two programs could answer each other for ever.
            ErrorCode::NoSuchUser | ErrorCode::NotInRoom if kind == Kind::Notice => {
                if self.has(Capability::StandardReplies) {
                    self.fail(&["NOTICE", "INVALID_TARGET", target], reason);
                }
            }
            ErrorCode::NoSuchUser => self.numeric(NOSUCHNICK, &[target], reason),
            ErrorCode::EmptyText => self.numeric(NOTEXTTOSEND, &[], "No text to send"),
            code if code.is_passing() => {
                let line = self.addressed(CANNOTSENDTOCHAN, &[target]);
                let report = format!("Not sent ({reason}): {}", text.replace('\n', " "));
                for piece in split_text(&report, line.text_bytes_max()) {
                    self.out.reply(&line.clone().text(piece));
                }
            }
            _ => self.numeric(CANNOTSENDTOCHAN, &[target], &format!("Not sent: {reason}")),
        }
    }

    fn message_sent(&mut self, sent: &Sent, text: &Text, reply_to: Option<MessageId>) {
        let message = Message {
            room: sent.room.clone(),
            id: sent.id.clone(),
            from: self.nick().to_owned(),
            uid: sent.id.uid(),
            ts: sent.ts,
            origin: sent.origin.clone(),
            seq: sent.seq,
            text: Some(text.as_str().to_owned()),
            nonce: sent.nonce.clone(),
            reply_to,
            edited: None,
            deleted: false,
            reactions: BTreeMap::new(),
            late: false,
        };
        let Some(room) = self.open_room_mut(&sent.room) else {
            return;
        };
        room.remember(&KnownMessage::of(&message));
        room.last_ts = room.last_ts.max(sent.ts);
        let target = target_of(&sent.room);
        let is_to_self = target == self.nick();
        if is_to_self || self.has(Capability::EchoMessage) {
            let lines =
                Post::of(&message, &target, self.shared.public_url.as_deref()).lines(self.style());
            if is_to_self {
                self.out.send(&lines);
            }
            if self.has(Capability::EchoMessage) {
                self.out.reply(&lines);
            }
        }
        let is_answered = !is_channel(&target) && Kind::of(&sent.id) != Kind::Notice;
        if is_answered && self.neighbour(&target).is_some_and(|person| person.away) {
            self.numeric(AWAY, &[&target], AWAY_TEXT);
        }
        self.mark_read_by_writing(sent);
    }

    pub(super) fn tag_message(&mut self, command: &Command) {
        let target = command.param(0).to_owned();
        let Some(room) = self.reachable_room(&target) else {
            let text = "No such nick, or a channel that you have not joined";
            return self.numeric(CANNOTSENDTOCHAN, &[&target], text);
        };
        let added = command.tag("+draft/react").map(|emoji| (emoji, true));
        let removed = command.tag("+draft/unreact").map(|emoji| (emoji, false));
        if let Some((emoji, on)) = added.or(removed) {
            let Some(id) = reply_tag(command) else {
                let text = "A reaction needs the id of a message in +reply";
                return self.fail(&["TAGMSG", "UNKNOWN_MSGID", &target], text);
            };
            return self.react(room, id, emoji.to_owned(), on);
        }
        if let Some(state) = command.tag("+typing")
            && !self.is_app()
        {
            let on = state == "active";
            self.send_unanswered(request::Typing { room, on });
            if self.has(Capability::EchoMessage) && self.has(Capability::MessageTags) {
                self.out.reply(&typing_line(&self.own_mask(), &target, on));
            }
        }
    }

    fn react(&mut self, room: RoomRef, id: MessageId, emoji: String, on: bool) {
        let label = room.to_string();
        self.own_change = Some(OwnChange::Message(id.clone()));
        let request = request::React {
            after: self.last_ts(&room),
            room,
            id: id.clone(),
            emoji: emoji.clone(),
            on,
            nonce: Some(self.nonces.next(Kind::Plain)),
        };
        self.ask(request, move |this, answer| {
            let target = target_of(&label);
            if let Err(refusal) = answer {
                return this.fail(&["TAGMSG", "CANNOT_REACT", &target], &refusal.message);
            }
            let name = this.nick().to_owned();
            this.change_known(&label, &id, |known| {
                let reactions = Arc::make_mut(known.reactions.get_or_insert_default());
                let names = reactions.entry(emoji.clone()).or_default();
                names.retain(|other| *other != name);
                names.extend(on.then(|| name.clone()));
            });
            if this.has(Capability::EchoMessage) && this.has(Capability::MessageTags) {
                let name = name.as_str();
                let emoji = emoji.as_str();
                let line = Reaction { name, emoji, on }.line(&this.own_mask(), &id);
                this.out.reply(&line.param(&target).end());
            }
        });
    }

    pub(super) fn redact(&mut self, command: &Command) {
        let [target, msgid, reason] = [0, 1, 2].map(|at| command.param(at).to_owned());
        let Some(room) = self.reachable_room(&target) else {
            let text = "No such nick, or a channel that you have not joined";
            return self.fail(&["REDACT", "INVALID_TARGET", &target], text);
        };
        let Some(id) = parse_id(&msgid) else {
            let text = "No message has this id";
            return self.fail(&["REDACT", "UNKNOWN_MSGID", &target, &msgid], text);
        };
        let label = room.to_string();
        self.own_change = Some(OwnChange::Message(id.clone()));
        let request = request::Delete {
            after: self.last_ts(&room),
            room,
            id: id.clone(),
            nonce: Some(self.nonces.next(Kind::Plain)),
        };
        self.ask(request, move |this, answer| {
            if let Err(refusal) = answer {
                let params: &[&str] = match refusal.code {
                    ErrorCode::NoSuchUser => &["REDACT", "INVALID_TARGET", &target],
                    ErrorCode::NoSuchMessage => &["REDACT", "UNKNOWN_MSGID", &target, &msgid],
                    _ => &["REDACT", "REDACT_FORBIDDEN", &target, &msgid],
                };
                return this.fail(params, &refusal.message);
            }
            this.change_known(&label, &id, |known| known.deleted = true);
            if this.has(Capability::Redaction) {
                let line = Line::new(&this.own_mask(), "REDACT").params(&[&target, &msgid]);
                this.out.reply(&if reason.is_empty() {
                    line.end()
                } else {
                    line.text(&reason)
                });
            }
        });
    }

    /// Records the client's own change of a message, so that its live frame is no news.
    fn change_known(
        &mut self,
        label: &str,
        id: &MessageId,
        change: impl FnOnce(&mut KnownMessage),
    ) {
        if let Some(room) = self.room_mut(label)
            && let Some(mut known) = room.known(id).cloned()
        {
            change(Arc::make_mut(&mut known));
            room.replace(known);
        }
    }

    fn last_ts(&self, room: &RoomRef) -> Option<Ts> {
        self.room(&room.to_string()).map(|room| room.last_ts)
    }

    /// Returns whether this connection has sent the message. It gets its echo with the acknowledgement.
    pub(super) fn has_sent(&self, message: &Message) -> bool {
        self.nonces.has_made(&message.nonce, Kind::of(&message.id))
    }
}

impl Outgoing {
    pub(super) fn of(command: &Command) -> Outgoing {
        Outgoing {
            is_notice: command.name == "NOTICE",
            // People at a raw connection forget the colon.
            text: command.params.get(1..).unwrap_or_default().join(" "),
            reply_to: reply_tag(command),
        }
    }

    /// Returns the kind and the Markdown, or `None` for a CTCP query or reply, which is not meant for people.
    pub(super) fn convert(&self) -> Option<(Kind, String)> {
        let Some(ctcp) = self.text.strip_prefix('\u{1}') else {
            let kind = if self.is_notice {
                Kind::Notice
            } else {
                Kind::Plain
            };
            return Some((kind, to_markdown(&self.text)));
        };
        let action = ctcp.strip_prefix("ACTION ").filter(|_| !self.is_notice)?;
        Some(match to_markdown(action).trim() {
            "" => (Kind::Action, String::new()),
            action => (Kind::Action, act(action)),
        })
    }
}

pub(super) fn reply_tag(command: &Command) -> Option<MessageId> {
    parse_id(command.tag("+reply").or(command.tag("+draft/reply"))?)
}

/// Many clients send their password to NickServ by themselves. Anybody could take that name, or one that counts as the same.
pub(super) fn is_nickserv(target: &str) -> bool {
    let key = |name| UserName::parse(name).ok().map(|name| name.key());
    !is_channel(target) && key(target) == key("NickServ")
}
