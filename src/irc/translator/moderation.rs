//! Operators, and who belongs to a room: `INVITE`, `KICK` and `MODE +o`.

use chat_protocol::accounts::UserRef;
use chat_protocol::fact::Rank;
use chat_protocol::server::MemberInfo;
use chat_protocol::{ErrorCode, Refusal, RoomRef, Uid, request};

use super::Translator;
use super::channels::Joining;
use super::replies::numeric::*;
use crate::line::{Command, Line};
use crate::names::{HOST, is_channel, target_of};

/// A change of somebody's place in a room.
#[derive(Clone, Copy, PartialEq)]
enum Membership {
    /// Like `Member`, but also in an open room.
    Invited,
    Member,
    Manager,
    Expelled,
}

impl Translator {
    /// Returns whether the person has `@`: as a manager of a private room, or as this user who administers an open one.
    pub(super) fn is_operator(&self, at: usize, uid: &Uid) -> bool {
        let room = &self.rooms[at];
        match (room.is_private(), &self.me) {
            (false, Some(me)) => me.uid == *uid && is_administrator(me.rank),
            _ => room.managers.contains(uid),
        }
    }

    pub(super) fn invite(&mut self, command: &Command) {
        let nick = command.param(0);
        let channel = command.param(1);
        let Some(at) = self.find_channel(channel) else {
            return self.numeric(NOTONCHANNEL, &[channel], "You are not in this channel");
        };
        if self.rooms[at].roster.by_name(nick).is_some() {
            return self.numeric(USERONCHANNEL, &[nick, channel], "is in the channel already");
        }
        let done = self.addressed(INVITING, &[nick, channel]).end();
        self.set_membership(channel, nick, Membership::Invited, done);
    }

    pub(super) fn kick(&mut self, command: &Command) {
        let channel = command.param(0);
        let nick = command.param(1);
        self.set_membership(channel, nick, Membership::Expelled, String::new());
    }

    pub(super) fn mode(&mut self, command: &Command) {
        let target = command.param(0);
        let change = command.param(1);
        let nick = command.param(2);
        if !is_channel(target) {
            // Nobody sees a user outside the rooms that they share, which IRC calls invisible.
            return if target.eq_ignore_ascii_case(self.nick()) {
                self.out.reply(&self.addressed(UMODEIS, &["+i"]).end())
            } else {
                self.numeric(USERSDONTMATCH, &[], "You can only see your own modes")
            };
        }
        let Some(at) = self.require_channel(target) else {
            return;
        };
        let channel = self.rooms[at].target();
        match (change, nick) {
            ("", _) => {
                let modes = if self.rooms[at].is_private() {
                    "+ins"
                } else {
                    "+n"
                };
                let line = self.addressed(CHANNELMODEIS, &[&channel, modes]);
                self.out.reply(&line.end());
            }
            ("b" | "+b", "") => self.numeric(ENDOFBANLIST, &[&channel], "End of channel ban list"),
            ("+o" | "-o", "") => self.need_more("MODE"),
            ("+o", _) => self.set_membership(target, nick, Membership::Manager, String::new()),
            ("-o", _) if nick.eq_ignore_ascii_case(self.nick()) => {
                self.set_membership(target, nick, Membership::Member, String::new());
            }
            _ => {
                let text = "Rooms have no modes to set, except +o in a private room";
                self.numeric(CHANOPRIVSNEEDED, &[&channel], text);
            }
        }
    }

    /// `done` is the reply if the node agrees.
    fn set_membership(&mut self, target: &str, nick: &str, membership: Membership, done: String) {
        let Some(at) = self.require_channel(target) else {
            return;
        };
        let channel = self.rooms[at].target();
        let nick = nick.to_owned();
        if !self.rooms[at].is_private() && membership != Membership::Invited {
            let text = "Everybody may join a public room; only private rooms have operators";
            return self.numeric(CHANOPRIVSNEEDED, &[&channel], text);
        }
        let Ok(user) = UserRef::parse(&nick) else {
            return self.numeric(NOSUCHNICK, &[&nick], "No such nick");
        };
        // The node's notices become lines only for people who are in the channel.
        let online = self.rooms[at].roster.by_name(&nick);
        let done = match (membership, &online) {
            (Membership::Expelled, None) => {
                self.room_notice(at, &format!("{nick} can no longer read {channel}"))
            }
            (Membership::Manager, None) => {
                self.room_notice(at, &format!("{nick} is a moderator of {channel} now"))
            }
            _ => done,
        };
        let kicked =
            online.filter(|person| membership == Membership::Expelled && !self.is_me(&person.uid));
        let then = move |this: &mut Translator, answer: Result<(), Refusal>| match answer {
            Ok(()) => match (kicked, this.find_channel(&channel)) {
                (Some(person), Some(at)) => this.show_kick(at, &this.own_mask(), &person.uid),
                _ => this.out.reply(&done),
            },
            Err(refusal) if refusal.code == ErrorCode::NoSuchUser => {
                this.numeric(NOSUCHNICK, &[&nick], &refusal.message);
            }
            // The user has left the room by this request, and has got `KICK`.
            Err(_) if this.find_channel(&channel).is_none() => {}
            Err(refusal) => this.numeric(CHANOPRIVSNEEDED, &[&channel], &refusal.message),
        };
        let room = self.rooms[at].id.clone();
        if self.rooms[at].is_private() {
            let request = request::Member {
                room,
                user,
                on: membership != Membership::Expelled,
                manager: membership == Membership::Manager,
            };
            self.ask(request, |this, answer| then(this, answer.map(drop)));
        } else {
            let request = request::AddMember {
                room,
                user: Some(user),
            };
            self.ask(request, |this, answer| then(this, answer.map(drop)));
        }
    }

    /// Handles somebody's `leave`. The node reports an expulsion in the same way, so the list of a private room's members
    /// has to tell the two apart.
    pub(super) fn person_parted(&mut self, at: usize, uid: &Uid) {
        let room = self.rooms[at].id.clone();
        let person = uid.clone();
        let label = room.to_string();
        let look = move |this: &mut Translator| {
            this.ask(request::Who { room }, move |this, answer| {
                let Some(at) = this.find_room(&label) else {
                    return;
                };
                let Ok(list) = answer else {
                    return this.person_left(at, &person, "leave");
                };
                let is_back = list.users.iter().flatten().any(|user| user.uid == person);
                match &list.members {
                    _ if is_back => {}
                    Some(members) if members.iter().all(|member| member.uid != person) => {
                        this.show_kick(at, &this.shared.server.clone(), &person);
                    }
                    _ => this.person_left(at, &person, "leave"),
                }
            });
        };
        let room = &self.rooms[at];
        let may_be_kick = room.is_private() && room.is_shown && !self.is_me(uid) && !self.is_app();
        if !may_be_kick || !self.queue_job(look) {
            self.person_left(at, uid, "leave");
        }
    }

    fn show_kick(&mut self, at: usize, source: &str, uid: &Uid) {
        if let Some(person) = self.rooms[at].roster.remove(uid) {
            let kick = Line::new(source, "KICK").params(&[&self.rooms[at].target(), &person.name]);
            self.out
                .reply(&kick.text("No longer a member of this room"));
        }
    }

    pub(super) fn update_managers(&mut self, at: usize, members: &[MemberInfo]) {
        let managers = members.iter().filter(|member| member.manager);
        let managers = managers.map(|member| member.uid.clone()).collect();
        let former = std::mem::replace(&mut self.rooms[at].managers, managers);
        for member in members {
            let is_online = self.rooms[at].roster.get(&member.uid).is_some();
            if is_online && member.manager != former.contains(&member.uid) {
                self.announce_operator(at, &member.name, member.manager);
            }
        }
    }

    pub(super) fn announce_operator(&mut self, at: usize, name: &str, is_operator: bool) {
        let room = &self.rooms[at];
        if room.is_shown {
            let change = if is_operator { "+o" } else { "-o" };
            let line = self
                .server_line("MODE")
                .params(&[&room.target(), change, name]);
            self.out.send(&line.end());
        }
    }

    pub(super) fn rank_changed(&mut self, rank: Rank) {
        let Some(me) = &mut self.me else { return };
        let name = me.name.clone();
        let former = std::mem::replace(&mut me.rank, rank);
        for at in 0..self.rooms.len() {
            let is_open = matches!(self.rooms[at].id, RoomRef::Room(_));
            if is_open && is_administrator(former) != is_administrator(rank) {
                self.announce_operator(at, &name, is_administrator(rank));
            }
        }
    }

    /// Handles a room that the user has come to belong to. A guest joins nothing unasked.
    pub(super) fn added_to(&mut self, label: &str, by: Option<&str>) {
        let room = RoomRef::parse(label).ok().filter(|room| !room.is_direct());
        let (Some(room), None) = (room, self.find_room(label)) else {
            return;
        };
        let enters = self.is_member() && self.queue_job(|this| this.enter_new(room));
        if !enters || by.is_some() {
            let source =
                by.map_or_else(|| self.shared.server.clone(), |by| format!("{by}!*@{HOST}"));
            let line = Line::new(&source, "INVITE").params(&[self.nick(), &target_of(label)]);
            self.out.send(&line.end());
        }
    }

    /// `now` is the room's new name, if it was renamed, or made private and the user stays in it.
    pub(super) fn expelled(&mut self, label: &str, now: Option<&str>) {
        let is_renamed = now.is_some_and(|now| now.starts_with('&') == label.starts_with('&'));
        // The client has joined by a second name, and the answer follows.
        if is_renamed && self.find_room(label).is_none() {
            return;
        }
        if let Some(room) = self.find_room(label).map(|at| self.rooms.remove(at))
            && room.is_shown
        {
            let target = room.target();
            let kick = self.server_line("KICK").params(&[&target, self.nick()]);
            self.out.send(&match now.map(target_of) {
                Some(now) if is_renamed => Line::new(&self.own_mask(), "PART")
                    .param(&target)
                    .text(&format!("{target} was renamed to {now}")),
                Some(now) => kick.text(&format!("The room is private now, and continues as {now}")),
                None => kick.text("You are no longer a member of this room"),
            });
        }
        if !is_renamed {
            self.abandon_requests(label);
        }
        if let Some(room) = now.and_then(|now| RoomRef::parse(now).ok()) {
            self.queue_job(|this| this.enter(room, Joining::Unasked));
        }
    }
}

fn is_administrator(rank: Rank) -> bool {
    matches!(rank, Rank::Administrator | Rank::Owner)
}
