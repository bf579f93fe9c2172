//! Tells the client who comes, goes, is away, or has a new name.

use std::collections::HashSet;
use std::time::{Duration, Instant};

use chat_protocol::server::{MemberInfo, UserInfo, UserListUpdate};
use chat_protocol::{RoomRef, Uid, UserName, request};

use super::replies::numeric::*;
use super::{OwnChange, Translator};
use crate::capabilities::Capability;
use crate::line::{Command, Line};
use crate::names::{SERVICE, mask};

/// The text of everybody who is away. Nodes keep no other.
pub(super) const AWAY_TEXT: &str = "away";

/// How long the other rooms have to report that somebody has gone offline. Large rooms report once a second.
const QUIT_GRACE: Duration = Duration::from_secs(3);

/// People for whom the client has got `QUIT`, and who are still in some roster. A node reports a departure room by room,
/// but `QUIT` holds for all channels. Somebody who stays in a room with another device joins it again.
pub(super) struct Quits {
    people: Vec<Uid>,
    settle_at: Instant,
}

impl Translator {
    pub(super) fn away(&mut self, command: &Command) {
        let on = !command.param(0).is_empty();
        self.ask(request::Away { on }, move |this, answer| match answer {
            Ok(_) if on => this.numeric(NOWAWAY, &[], "You are marked as away"),
            Ok(_) => this.numeric(UNAWAY, &[], "You are no longer marked as away"),
            Err(refusal) => this.fail(&["AWAY", "CANNOT_SET"], &refusal.message),
        });
    }

    pub(super) fn rename_self(&mut self, nick: &str) {
        let name = match UserName::parse(nick) {
            Ok(name) if name.as_str() == self.nick() => return,
            Ok(name) => name,
            Err(refusal) => return self.refuse_nick(nick, &refusal),
        };
        // A member's nick is the name of their account, and clients send `NICK` by themselves.
        if self.is_member() {
            let text = format!(
                "Your nick is the name of your account. To rename that for everybody: /msg {SERVICE} rename {name}"
            );
            return self.numeric(NONICKCHANGE, &[], &text);
        }
        let nick = name.to_string();
        self.own_change = Some(OwnChange::Nick);
        let request = request::Nick { name };
        self.ask(request, move |this, answer| match (answer, &this.me) {
            (Ok(_), Some(me)) => this.renamed(&me.uid.clone(), &me.name.clone(), &nick),
            (Ok(_), None) => {}
            (Err(refusal), _) => this.refuse_nick(&nick, &refusal),
        });
    }

    /// Sends one `NICK`, however many rooms report the new name.
    pub(super) fn renamed(&mut self, uid: &Uid, from: &str, to: &str) {
        let mut is_news = false;
        for room in &mut self.rooms {
            if let Some(person) = room.roster.get(uid).filter(|person| person.name != to) {
                let name = to.to_owned();
                room.roster.insert(&UserInfo { name, ..person });
                is_news |= room.is_shown;
            }
        }
        let label = format!("@{to}");
        if let (Some(at), None) = (self.find_room(&format!("@{from}")), self.find_room(&label))
            && let Ok(id) = RoomRef::parse(&label)
        {
            self.rooms[at].id = id;
            self.rooms[at].label = label.into();
            is_news = true;
        }
        let line = |from: &str| Line::new(&mask(from, uid), "NICK").param(to).end();
        match self.me.as_mut().filter(|me| me.uid == *uid) {
            Some(me) if me.name == to => {}
            Some(me) => {
                let line = line(&std::mem::replace(&mut me.name, to.to_owned()));
                match self.own_change {
                    Some(OwnChange::Nick) => self.out.reply(&line),
                    _ => self.out.send(&line),
                }
            }
            None if is_news => self.out.send(&line(from)),
            None => {}
        }
    }

    /// Handles somebody who is in the room, and may be new there, or have a new name or away state.
    pub(super) fn person_present(&mut self, at: usize, person: &UserInfo) {
        let is_told = self.rooms[at].is_shown && !self.is_me(&person.uid);
        let known = self.rooms[at].roster.get(&person.uid);
        if !is_told {
            self.rooms[at].roster.insert(person);
        } else if let Some(known) = known {
            if known.name != person.name {
                self.renamed(&person.uid, &known.name, &person.name);
            }
            if known.away != person.away {
                self.away_changed(&person.uid, person.away);
            }
        } else {
            self.settle_quit(&person.uid);
            self.rooms[at].roster.insert(person);
            self.announce_join(at, person);
        }
    }

    fn announce_join(&mut self, at: usize, person: &UserInfo) {
        let join = Line::new(&mask(&person.name, &person.uid), "JOIN");
        self.out.send(&join.param(&self.rooms[at].target()).end());
        if self.rooms[at].managers.contains(&person.uid) {
            self.announce_operator(at, &person.name, true);
        }
        if person.away {
            self.announce_away(person);
        }
    }

    /// `reason` is that of `user_leave`.
    pub(super) fn person_left(&mut self, at: usize, uid: &Uid, reason: &str) {
        let Some(person) = self.rooms[at].roster.remove(uid) else {
            return;
        };
        let has_quit = self
            .quits
            .as_ref()
            .is_some_and(|quits| quits.people.contains(uid));
        if has_quit || self.is_me(uid) || !self.rooms[at].is_shown {
            return;
        }
        let source = mask(&person.name, uid);
        if reason == "leave" {
            let part = Line::new(&source, "PART").param(&self.rooms[at].target());
            return self.out.send(&part.end());
        }
        self.out.send(&Line::new(&source, "QUIT").text(reason));
        if self.rooms.iter().any(|room| room.roster.get(uid).is_some()) {
            let mut people = self
                .quits
                .take()
                .map(|quits| quits.people)
                .unwrap_or_default();
            people.retain(|uid| self.rooms.iter().any(|room| room.roster.get(uid).is_some()));
            people.push(uid.clone());
            let settle_at = self.now.instant + QUIT_GRACE;
            self.quits = Some(Box::new(Quits { people, settle_at }));
        }
    }

    pub(super) fn quits_deadline(&self) -> Option<Instant> {
        self.quits.as_ref().map(|quits| quits.settle_at)
    }

    pub(super) fn settle_quits_if_due(&mut self) {
        let now = self.now.instant;
        if let Some(quits) = self.quits.take_if(|quits| quits.settle_at <= now) {
            quits
                .people
                .iter()
                .for_each(|uid| self.announce_remaining(uid));
        }
    }

    fn settle_quit(&mut self, uid: &Uid) {
        if let Some(quits) = &mut self.quits
            && let Some(at) = quits.people.iter().position(|other| other == uid)
        {
            quits.people.remove(at);
            self.announce_remaining(uid);
        }
    }

    fn announce_remaining(&mut self, uid: &Uid) {
        for at in 0..self.rooms.len() {
            if self.rooms[at].is_shown
                && let Some(person) = self.rooms[at].roster.get(uid)
            {
                self.announce_join(at, &person);
            }
        }
    }

    /// Sends one `AWAY`, however many rooms report the change.
    pub(super) fn away_changed(&mut self, uid: &Uid, away: bool) {
        let mut changed = None;
        for room in &mut self.rooms {
            if let Some(person) = room.roster.get(uid).filter(|person| person.away != away) {
                room.roster
                    .insert(changed.insert(UserInfo { away, ..person }));
            }
        }
        if let Some(person) = changed.filter(|_| !self.is_me(uid)) {
            self.announce_away(&person);
        }
    }

    fn announce_away(&mut self, person: &UserInfo) {
        if self.has(Capability::AwayNotify) {
            let line = Line::new(&mask(&person.name, &person.uid), "AWAY");
            self.out.send(&if person.away {
                line.text(AWAY_TEXT)
            } else {
                line.end()
            });
        }
    }

    pub(super) fn update_user_list(&mut self, list: &UserListUpdate) {
        let Some(at) = self.find_room(&list.room) else {
            return;
        };
        if let Some(users) = &list.users {
            let present: HashSet<&Uid> = users.iter().map(|user| &user.uid).collect();
            for person in self.rooms[at].roster.all() {
                if !present.contains(&person.uid) {
                    self.person_left(at, &person.uid, "leave");
                }
            }
        }
        for uid in &list.left {
            self.person_left(at, uid, "leave");
        }
        for person in list.users.iter().flatten().chain(&list.joined) {
            self.person_present(at, person);
        }
        if let Some(members) = &list.members {
            self.update_managers(at, members);
        }
    }

    /// Returns the source for somebody of whom a frame has only the name.
    pub(super) fn mask_by_name(&self, at: usize, name: &str) -> String {
        match self.rooms[at].roster.by_name(name) {
            Some(person) => mask(name, &person.uid),
            None if name == self.nick() => self.own_mask(),
            None => format!("{name}!*@{}", crate::names::HOST),
        }
    }
}

/// Returns a sentence that names everybody who can read a private room.
pub(super) fn readers_text(members: &[MemberInfo]) -> String {
    let name = |member: &MemberInfo| {
        if member.manager {
            format!("@{}", member.name)
        } else {
            member.name.clone()
        }
    };
    let names = Vec::from_iter(members.iter().map(name)).join(", ");
    format!("This room is private. These people can read it: {names}")
}
