//! Joining and leaving channels, and their topics.

use chat_protocol::limits::SESSION_ROOMS_MAX;
use chat_protocol::server::{self, TopicChanged};
use chat_protocol::{ErrorCode, Refusal, RoomRef, request};

use super::history::READ_BACK_ON_JOIN;
use super::playback::Unread;
use super::replies::numeric::*;
use super::{OwnChange, Translator};
use crate::capabilities::Capability;
use crate::formatting::to_markdown;
use crate::line::{Command, Line};
use crate::names::{channel_of, target_of};
use crate::render::Kind;

/// Why the client joins a room.
#[derive(Clone, Copy)]
pub(super) enum Joining {
    /// The client has sent `JOIN`.
    Asked,
    /// The user belongs to the room.
    Unasked,
    /// The same, and the client gets what is unread.
    WithPlayback(Unread),
}

impl Translator {
    pub(super) fn join(&mut self, command: &Command) {
        if command.param(0) == "0" {
            let channels = self.rooms.iter().filter(|room| !room.id.is_direct());
            for target in Vec::from_iter(channels.map(|room| room.target())) {
                self.queue_step(move |this| this.leave(target, String::new()));
            }
            return;
        }
        self.for_each_target(
            command.param(0),
            SESSION_ROOMS_MAX,
            |this, target| match channel_of(&target) {
                Ok(room) => this.enter(room, Joining::Asked),
                Err(refusal) => this.numeric(NOSUCHCHANNEL, &[&target], &refusal.message),
            },
        );
    }

    /// Joins a room, unless the client is in it already.
    pub(super) fn enter(&mut self, room: RoomRef, joining: Joining) {
        let label = room.to_string();
        if self.find_room(&label).is_some() {
            return;
        }
        let limit = match joining {
            Joining::WithPlayback(unread) => unread.page_size(),
            Joining::Asked if self.gets_playback() => READ_BACK_ON_JOIN,
            Joining::Asked | Joining::Unasked => 1,
        };
        let since = None;
        let limit = Some(limit);
        let request = request::Join {
            room,
            since,
            limit,
            short_read: false,
        };
        self.ask(request, move |this, answer| match answer {
            Ok(state) => {
                if state.room != label && matches!(joining, Joining::Asked) {
                    let asked = target_of(&label);
                    let present = target_of(&state.room);
                    let text = format!("{asked} was renamed to {present}");
                    this.numeric(LINKCHANNEL, &[&asked, &present], &text);
                }
                let known = this.find_room(&state.room);
                if let Some(at) = known.filter(|at| !this.rooms[*at].names.contains(&label)) {
                    let names = &mut this.rooms[at].names;
                    *names = [&names[..], &[label]].concat().into();
                }
                this.entered(&state, joining);
            }

            Err(refusal) => this.refuse_join(&label, &refusal),
        });
    }

    fn refuse_join(&mut self, label: &str, refusal: &Refusal) {
        let code = match refusal.code {
            ErrorCode::Forbidden => BANNEDFROMCHAN,
            code if code.is_passing() => UNAVAILRESOURCE,
            _ => NOSUCHCHANNEL,
        };
        self.numeric(code, &[&target_of(label)], &refusal.message);
    }

    /// Takes the answer to `join` or `create`. The room's live events wait in its backlog until the client has got
    /// everything that comes before them.
    pub(super) fn entered(&mut self, state: &server::Room, joining: Joining) {
        // The former name of a room that was made private leads to that room.
        let (Ok(id), None) = (RoomRef::parse(&state.room), self.find_room(&state.room)) else {
            return;
        };
        let at = self.add_room(id.clone(), &state.room);
        let room = &mut self.rooms[at];
        room.topic = state.topic.as_str().into();
        room.seen = state.since.clone();
        room.last_ts = state
            .messages
            .last()
            .map(|last| last.ts)
            .unwrap_or_default();
        room.backlog = Some(Box::default());
        state
            .users
            .iter()
            .for_each(|user| drop(room.roster.insert(user)));
        if matches!(joining, Joining::Asked) && self.is_member() && !state.private {
            let room = id.clone();
            let user = None;
            self.send_unanswered(request::AddMember { room, user });
        }
        let is_incomplete = state.private || state.total as usize > state.users.len();
        let state = Box::new(state.clone());
        if !is_incomplete || self.is_app() {
            return self.show_join(state, joining, None);
        }
        self.ask(request::Who { room: id }, move |this, answer| {
            let mut readers = None;
            if let Ok(list) = answer {
                this.update_user_list(&list);
                readers = list.members.as_deref().map(super::presence::readers_text);
            }
            this.show_join(state, joining, readers);
        });
    }

    fn show_join(&mut self, state: Box<server::Room>, joining: Joining, readers: Option<String>) {
        let Some(at) = self.find_room(&state.room) else {
            return;
        };
        let room = &mut self.rooms[at];
        room.is_shown = true;
        let id = room.id.clone();
        let target = room.target();
        let topic = room.topic.clone();
        self.out.stream_response(&self.shared.server);
        self.out
            .reply(&Line::new(&self.own_mask(), "JOIN").param(&target).end());
        if !topic.is_empty() {
            self.numeric(TOPIC, &[&target], &topic);
        }
        self.list_names(at);
        let finish = move |this: &mut Translator| {
            let Some(at) = this.find_room(&state.room) else {
                return;
            };
            this.numeric(ENDOFNAMES, &[&target], "End of /NAMES list");
            if let Some(readers) = readers {
                this.out.reply(&this.room_notice(at, &readers));
            }
            let page = &state.messages;
            match joining {
                Joining::WithPlayback(unread) => {
                    this.play_unread(at, page, state.more, &state.read, unread);
                }
                Joining::Asked if this.gets_playback() => this.read_back_page(at, page, state.more),
                Joining::Asked | Joining::Unasked => {}
            }
            let release = move |this: &mut Translator| this.release_backlog(&state.room);
            if this.is_waiting() {
                this.steps.push_front(Box::new(release))
            } else {
                release(this)
            }
        };
        if self.has(Capability::ReadMarker) {
            self.report_marker(id, finish);
        } else {
            finish(self);
        }
    }

    /// Lets the live events follow that have waited while the client joined.
    fn release_backlog(&mut self, label: &str) {
        if let Some(at) = self.find_room(label) {
            self.rooms[at].backlog.take_if(|backlog| backlog.is_empty());
            self.has_backlog |= self.rooms[at].backlog.is_some();
        }
    }

    pub(super) fn part(&mut self, command: &Command) {
        let reason = command.param(1).to_owned();
        let leave = |this: &mut Translator, target| this.leave(target, reason);
        self.for_each_target(command.param(0), SESSION_ROOMS_MAX, leave);
    }

    pub(super) fn leave(&mut self, target: String, reason: String) {
        let Some(at) = self.find_channel(&target) else {
            return self.numeric(NOTONCHANNEL, &[&target], "You are not in this channel");
        };
        let room = self.rooms[at].id.clone();
        let target = self.rooms[at].target();
        self.ask(request::Leave { room }, move |this, answer| {
            let Some(at) = this.find_channel(&target) else {
                return;
            };
            if let Some(refusal) = answer.err().filter(|refusal| refusal.code.is_passing()) {
                return this.numeric(UNAVAILRESOURCE, &[&target], &refusal.message);
            }
            this.rooms.remove(at);
            let line = Line::new(&this.own_mask(), "PART").param(&target);
            this.out.reply(&if reason.is_empty() {
                line.end()
            } else {
                line.text(&reason)
            });
        });
    }

    /// Like [`Translator::find_channel`], but answers if the client is not in the channel. The answer does not tell
    /// whether the channel exists.
    pub(super) fn require_channel(&mut self, target: &str) -> Option<usize> {
        let found = self.find_channel(target);
        if found.is_none() {
            let text = "You are not in this channel; join it first";
            self.numeric(NOSUCHCHANNEL, &[target], text);
        }
        found
    }

    pub(super) fn topic(&mut self, command: &Command) {
        let Some(at) = self.require_channel(command.param(0)) else {
            return;
        };
        let target = self.rooms[at].target();
        let topic = self.rooms[at].topic.clone();
        let Some(new) = command.params.get(1) else {
            return if topic.is_empty() {
                self.numeric(NOTOPIC, &[&target], "No topic is set")
            } else {
                self.numeric(TOPIC, &[&target], &topic)
            };
        };
        let request = request::Topic {
            room: self.rooms[at].id.clone(),
            topic: to_markdown(new),
            nonce: Some(self.nonces.next(Kind::Plain)),
            after: Some(self.rooms[at].last_ts),
        };
        self.own_change = Some(OwnChange::Topic);
        self.ask(request, move |this, answer| match answer {
            Ok(changed) => {
                let line = this.apply_topic(&changed);
                this.out.reply(&line.unwrap_or_default());
            }

            Err(refusal) => this.numeric(CHANOPRIVSNEEDED, &[&target], &refusal.message),
        });
    }

    pub(super) fn topic_changed(&mut self, changed: &TopicChanged) {
        let is_own = self.own_change == Some(OwnChange::Topic) && changed.user == self.nick();
        match self.apply_topic(changed) {
            Some(line) if is_own => self.out.reply(&line),
            Some(line) => self.out.send(&line),
            None => {}
        }
    }

    /// Returns the line for the client, unless it has this topic or a later one.
    fn apply_topic(&mut self, changed: &TopicChanged) -> Option<String> {
        let at = self.find_room(&changed.room)?;
        let source = self.mask_by_name(at, &changed.user);
        let line = self.style().timed(Line::new(&source, "TOPIC"), changed.ts);
        let room = &mut self.rooms[at];
        if changed.ts <= room.topic_ts {
            return None;
        }
        room.topic = changed.topic.as_str().into();
        room.topic_ts = changed.ts;
        let line = line.param(&room.target()).text(&changed.topic);
        room.is_shown.then_some(line)
    }
}
