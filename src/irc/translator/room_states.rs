//! Renamed and archived rooms, and an external member without any.

use chat_protocol::requests::RoomState;
use chat_protocol::{RoomRef, request};

use super::Translator;
use super::replies::numeric::*;
use crate::line::Line;
use crate::names::target_of;

impl Translator {
    /// Tells the client what is new about one of its channels. A member's client moves to the present name. Apps and
    /// guests stay, because a bot knows only the name in its settings.
    pub(super) fn take_room_state(&mut self, told: RoomState) {
        let names = [vec![told.room.clone()], told.former].concat();
        let Some(at) = names.iter().find_map(|name| self.find_room(name)) else {
            return;
        };
        let room = &mut self.rooms[at];
        let is_former = *room.label != told.room;
        let is_new_name = is_former && room.names.first() != Some(&told.room);
        room.names = names.into();
        if std::mem::replace(&mut room.is_archived, told.archived) != told.archived {
            let text = if told.archived {
                "This room is archived: you can read it, but not write"
            } else {
                "This room is no longer archived"
            };
            self.out.send(&self.room_notice(at, text));
        }
        match RoomRef::parse(&told.room) {
            Ok(present) if is_former && self.is_member() => self.move_channel(at, present),
            _ if is_new_name => {
                let present = target_of(&told.room);
                let text = format!("This room was renamed to {present}; the old name still works");
                self.out.send(&self.room_notice(at, &text));
            }
            _ => {}
        }
    }

    /// The room keeps its position, so the events between the two subscriptions come from its backlog.
    fn move_channel(&mut self, at: usize, present: RoomRef) {
        let label = present.to_string();
        let own = self.own_mask();
        let former = self.rooms[at].target();
        let target = target_of(&label);
        let room = &mut self.rooms[at];
        room.id = present.clone();
        room.label = label.as_str().into();
        room.backlog.get_or_insert_default();
        let topic = room.topic.clone();
        let reason = format!("{former} was renamed to {target}");
        self.out
            .send(&Line::new(&own, "PART").param(&former).text(&reason));
        self.out.send(&Line::new(&own, "JOIN").param(&target).end());
        if !topic.is_empty() {
            self.numeric(TOPIC, &[&target], &topic);
        }
        self.list_names(at);
        self.numeric(ENDOFNAMES, &[&target], "End of /NAMES list");
        self.out.send(&self.room_notice(at, &reason));
        let room = present;
        let since = None;
        let limit = Some(1);
        self.ask(
            request::Join {
                room,
                since,
                limit,
                short_read: false,
            },
            move |this, answer| {
                let Some(at) = this.find_room(&label) else {
                    return;
                };
                let Ok(state) = answer else {
                    // The client reconnects by itself, and then joins the room under its present name.
                    return this.close(&format!("cannot follow {former} to {target}"));
                };
                let backlog = this.rooms[at].backlog.get_or_insert_default();
                backlog.merge(&state.since);
                this.has_backlog = true;
            },
        );
    }

    /// Explains why an external member's client joins no channel.
    pub(super) fn explain_no_rooms(&mut self) {
        if let Some(uid) = self.me.as_ref().map(|me| me.uid.clone()) {
            self.ask_person(uid, |this, entry| {
                if entry.is_some_and(|entry| entry.external) {
                    this.notice("You are in no room yet: ask a team member to add you.");
                }
            });
        }
    }
}
