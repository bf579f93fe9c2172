//! Shows deletions, reactions and typing, and finds the edits.

pub(super) mod edits;

use std::sync::Arc;

use chat_protocol::server::{Message, MessageUpdate, Typing};
use chat_protocol::{ErrorCode, HistoryRange, MessageId, Ts};

use super::Translator;
use crate::capabilities::Capability;
use crate::line::Line;
use crate::names::{format_id, mask};
use crate::render::{quote, replying};
use crate::room::{KnownMessage, Reactions, covers};

/// The changes that an update makes to a message. An absent part has not changed.
struct Change<'a> {
    ts: Ts,
    /// The time of the edit, and the new text.
    edit: Option<(Ts, &'a str)>,
    deleted: bool,
    reactions: Option<Arc<Reactions>>,
}

/// A reaction that somebody has added or removed.
pub(super) struct Reaction<'a> {
    pub(super) name: &'a str,
    pub(super) emoji: &'a str,
    pub(super) on: bool,
}

impl Translator {
    pub(super) fn live_update(
        &mut self,
        update: &MessageUpdate,
        reactions: Option<Arc<Reactions>>,
    ) {
        let Some(at) = self.open_room(&update.room) else {
            return;
        };
        if self.rooms[at].accepts(&update.origin, update.seq) {
            self.rooms[at].advance(&update.origin, update.seq, update.ts);
            self.show_update(at, update, reactions);
        }
    }

    pub(super) fn show_update(
        &mut self,
        at: usize,
        update: &MessageUpdate,
        reactions: Option<Arc<Reactions>>,
    ) {
        if update.deleted {
            self.held_edits.take(&update.id);
        }
        if let Some(known) = self.rooms[at].known(&update.id).cloned() {
            let text = update.text.as_deref();
            let change = Change {
                ts: update.ts,
                edit: text.map(|text| (update.edited.unwrap_or(update.ts), text)),
                deleted: update.deleted,
                reactions,
            };
            return self.apply_change(at, known, change);
        }
        let wants_reactions = self.has(Capability::MessageTags) || self.is_me(&update.id.uid());
        let is_shown = update.deleted || update.text.is_some() || wants_reactions;
        if !is_shown || self.is_own_change(&update.id) {
            return;
        }
        let is_edit = update.text.is_some();
        let has_reactions = reactions.is_some();
        let id = update.id.clone();
        let ts = update.ts;
        let is_deletion = update.deleted;
        let is_queued = self.look_up(at, &update.id, move |this, at, found| match found {
            Ok(message) => this.show_fetched(at, message, is_edit, has_reactions),
            Err(ErrorCode::NoSuchMessage) => {}
            Err(_) if is_deletion => {
                this.show_deletion(at, &id, &this.some_name(at, &id), None, ts)
            }
            Err(_) if is_edit && !this.ignores(&id.uid(), &this.some_name(at, &id)) => {
                let text = format!("{} has edited an earlier message", this.some_name(at, &id));
                this.out.send(&this.room_notice(at, &text));
            }
            Err(_) => {}
        });
        // Erasing a person changes thousands of messages at once.
        if !is_queued {
            let name = self.some_name(at, &update.id);
            match &update.text {
                _ if update.deleted => self.show_deletion(at, &update.id, &name, None, ts),
                Some(text) => self.show_edit(at, &update.id, &name, text, ts),
                None => {}
            }
        }
    }

    /// Returns the name of a message's author, or else their id.
    fn some_name(&self, at: usize, id: &MessageId) -> String {
        let name = self.author_name(at, id, &[]);
        name.unwrap_or_else(|| id.uid().to_string())
    }

    /// Shows the change of a message that the connection had to fetch. It cannot tell which reaction is the new one, so the
    /// client gets all of them.
    fn show_fetched(&mut self, at: usize, message: &Message, is_edit: bool, has_reactions: bool) {
        let has_tags = self.has(Capability::MessageTags);
        let is_news = !message.deleted && self.rooms[at].known(&message.id).is_none();
        if has_reactions && !has_tags && is_news && !message.reactions.is_empty() {
            let entry =
                |(emoji, names): (&String, &Vec<String>)| format!("{emoji} {}", names.join(", "));
            let reactions = Vec::from_iter(message.reactions.iter().map(entry)).join("; ");
            let time = self.time_text(message.ts);
            let text = format!("Your message of {time} has these reactions: {reactions}");
            self.out.send(&self.room_notice(at, &text));
        }
        let mut before = KnownMessage::of(message);
        let unchanged = Arc::make_mut(&mut before);
        unchanged.deleted = false;
        unchanged.edited.take_if(|_| is_edit);
        unchanged.reactions.take_if(|_| has_reactions && has_tags);
        self.show_state(at, message, before);
    }

    /// Shows what differs between a message from the log and what the client knows of it. `assumed_before` stands in if the
    /// connection does not remember the message.
    pub(super) fn show_state(
        &mut self,
        at: usize,
        message: &Message,
        assumed_before: Arc<KnownMessage>,
    ) {
        let known = self.rooms[at].known(&message.id).cloned();
        let change = Change {
            ts: self.now.ts,
            edit: message.edited.zip(message.text.as_deref()),
            deleted: message.deleted,
            reactions: Some(Arc::new(message.reactions.clone())),
        };
        self.apply_change(at, known.unwrap_or(assumed_before), change);
    }

    /// Queues a job that fetches a message. Returns false if too many jobs wait.
    fn look_up(
        &mut self,
        at: usize,
        id: &MessageId,
        then: impl FnOnce(&mut Translator, usize, Result<&Message, ErrorCode>) + Send + 'static,
    ) -> bool {
        let room = self.rooms[at].id.clone();
        let id = id.clone();
        self.queue_job(move |this| {
            let label = room.to_string();
            let range = HistoryRange::UpTo(id.clone());
            this.ask_history(room, range, 1, move |this, page| {
                let found = page.map_err(|refusal| refusal.code).and_then(|page| {
                    let found = page.messages.iter().find(|message| message.id == id);
                    found.ok_or(ErrorCode::NoSuchMessage)
                });
                if let Some(at) = this.find_room(&label) {
                    then(this, at, found);
                }
            });
        })
    }

    /// Fetches the message that `reply` answers, to learn its author and text. The reply and all later events of the room wait in
    /// its backlog, and so keep their order.
    pub(super) fn look_up_before(&mut self, at: usize, id: &MessageId, reply: &Message) -> bool {
        let is_queued = self.look_up(at, id, |this, at, found| {
            // A message from another node may come after its reply, and is still to be shown then.
            let room = &mut this.rooms[at];
            if let Some(message) = found.ok().filter(|message| covers(&room.seen, message)) {
                let mut known = KnownMessage::of(message);
                Arc::make_mut(&mut known).is_only_quoted = true;
                room.remember(&known);
            }
        });
        if is_queued {
            let backlog = self.rooms[at].backlog.get_or_insert_default();
            backlog.advance(&reply.origin, reply.seq);
            self.has_backlog = true;
        }
        is_queued
    }

    fn apply_change(&mut self, at: usize, known: Arc<KnownMessage>, change: Change<'_>) {
        if known.deleted {
            return;
        }
        let mut changed = KnownMessage::clone(&known);
        if change.deleted {
            changed.deleted = true;
            changed.quote = Box::default();
            if !self.is_own_change(&known.id) {
                self.show_deletion(at, &known.id, &known.from, Some(known.ts), change.ts);
            }
            return self.rooms[at].replace(Arc::new(changed));
        }
        if let Some((ts, text)) = change.edit.filter(|(ts, _)| Some(*ts) > known.edited) {
            changed.edited = Some(ts);
            changed.quote = quote(&known.id, text).into();
            self.show_edit(at, &known.id, &known.from, text, ts);
        }
        if let Some(after) = change.reactions {
            let before = known.reactions.clone().unwrap_or_default();
            let removed = only_in(&before, &after, false);
            for reaction in removed.chain(only_in(&after, &before, true)) {
                self.show_reaction(at, &known, &reaction, change.ts);
            }
            changed.reactions = Some(after).filter(|after| !after.is_empty());
        }
        self.rooms[at].replace(Arc::new(changed));
    }

    /// The log names the author as the one who deletes, also if a moderator has done it.
    fn show_deletion(
        &mut self,
        at: usize,
        id: &MessageId,
        author: &str,
        written: Option<Ts>,
        ts: Ts,
    ) {
        if self.ignores(&id.uid(), author) {
            return;
        }
        if self.has(Capability::Redaction) {
            let line = Line::new(&mask(author, &id.uid()), "REDACT");
            let line = line.params(&[&self.recipient(at, &id.uid()), &format_id(id)]);
            return self.out.send(&self.style().timed(line, ts).end());
        }
        let time = written.map(|ts| format!(" of {}", self.time_text(ts)));
        let text = format!("{author}'s message{} was deleted", time.unwrap_or_default());
        self.out.send(&self.room_notice(at, &text));
    }

    fn show_reaction(&mut self, at: usize, known: &KnownMessage, reaction: &Reaction<'_>, ts: Ts) {
        let Reaction { name, emoji, on } = *reaction;
        let is_own = name == self.nick();
        if (is_own && self.is_own_change(&known.id)) || self.ignores_name(name) {
            return;
        }
        if self.has(Capability::MessageTags) {
            let target = if self.rooms[at].id.is_direct() && !is_own {
                self.nick().to_owned()
            } else {
                self.rooms[at].target()
            };
            let line = reaction.line(&self.mask_by_name(at, name), &known.id);
            self.out
                .send(&self.style().timed(line, ts).param(&target).end());
        }
        if on && !is_own && !self.shows_replies() && self.is_me(&known.id.uid()) {
            let time = self.time_text(known.ts);
            let text = format!("{name} reacted with {emoji} to your message of {time}");
            self.out.send(&self.room_notice(at, &text));
        }
    }

    pub(super) fn show_typing(&mut self, typing: &Typing) {
        let is_hidden = self.is_me(&typing.uid) || self.ignores(&typing.uid, &typing.user);
        if !self.has(Capability::MessageTags) || is_hidden {
            return;
        }
        let target = match self.find_room(&typing.room) {
            _ if typing.room.starts_with('@') => self.nick().to_owned(),
            Some(at) if self.rooms[at].is_shown => self.rooms[at].target(),
            _ => return,
        };
        let source = mask(&typing.user, &typing.uid);
        self.out.send(&typing_line(&source, &target, typing.on));
    }
}

impl Reaction<'_> {
    /// Begins the `TAGMSG`, which still needs its target.
    pub(super) fn line(&self, source: &str, id: &MessageId) -> Line {
        let tag = if self.on {
            "+draft/react"
        } else {
            "+draft/unreact"
        };
        replying(Line::new(source, "TAGMSG"), id).tag(tag, self.emoji)
    }
}

pub(super) fn typing_line(source: &str, target: &str, on: bool) -> String {
    let line = Line::new(source, "TAGMSG").param(target);
    line.tag("+typing", if on { "active" } else { "done" })
        .end()
}

/// Returns the reactions that `one` has and `other` lacks.
fn only_in<'a>(
    one: &'a Reactions,
    other: &'a Reactions,
    on: bool,
) -> impl Iterator<Item = Reaction<'a>> {
    one.iter().flat_map(move |(emoji, names)| {
        let others = other.get(emoji).map_or(&[][..], Vec::as_slice);
        // A change concerns one name, so the lists begin and end alike.
        let same_start = names.iter().zip(others).take_while(|(a, b)| a == b).count();
        let names = &names[same_start..];
        let others = &others[same_start..];
        let ends = names.iter().rev().zip(others.iter().rev());
        let same_end = ends.take_while(|(a, b)| a == b).count();
        let new = names[..names.len() - same_end].iter();
        let new = new.filter(move |name| !others.contains(name));
        new.map(move |name| Reaction { name, emoji, on })
    })
}
