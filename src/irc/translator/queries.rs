//! Questions about people and rooms: `NAMES`, `WHO`, `ISON`, `USERHOST` and `LIST`.

use std::collections::BTreeMap;

use chat_protocol::requests::RoomCounts;
use chat_protocol::server::{RoomInfo, UserInfo};
use chat_protocol::{RoomRef, Ts, request};

use super::Translator;
use super::replies::numeric::*;
use crate::capabilities::Capability;
use crate::line::Command;
use crate::names::{HOST, is_channel, mask, matches_pattern, room_of, target_of};

/// Maximum nicks in `ISON` or `USERHOST`, as many as a line of IRC can have. Each may cost a request.
const NICKS_MAX: usize = 250;

/// Maximum bytes of the conditions of `LIST` or the pattern of `WHO`, which are tried on each room or person.
const CONDITIONS_BYTES_MAX: usize = 512;

type FoundPeople = Box<dyn FnOnce(&mut Translator, Vec<UserInfo>) + Send>;

impl Translator {
    pub(super) fn names(&mut self, command: &Command) {
        let target = command.param(0).split(',').next().unwrap_or_default();
        if let Some(at) = self.find_channel(target) {
            self.list_names(at);
        }
        self.numeric(ENDOFNAMES, &[target], "End of /NAMES list");
    }

    pub(super) fn list_names(&mut self, at: usize) {
        let entry = |person: &UserInfo| {
            let prefix = self.prefix(at, person);
            if self.has(Capability::UserhostInNames) {
                format!("{prefix}{}", mask(&person.name, &person.uid))
            } else {
                format!("{prefix}{}", person.name)
            }
        };
        let names = Vec::from_iter(self.people_in(at).iter().map(entry));
        let symbol = if self.rooms[at].is_private() {
            "@"
        } else {
            "="
        };
        self.numeric_list(NAMREPLY, &[symbol, &self.rooms[at].target()], &names);
    }

    /// Returns who is online in a channel. The node does not list an app, but its client expects to find itself.
    fn people_in(&self, at: usize) -> Vec<UserInfo> {
        let mut people = self.rooms[at].roster.all();
        if !people.iter().any(|person| self.is_me(&person.uid)) {
            people.extend(self.own_info());
        }
        people
    }

    fn own_info(&self) -> Option<UserInfo> {
        self.me.as_ref().map(|me| UserInfo {
            name: me.name.clone(),
            uid: me.uid.clone(),
            away: false,
        })
    }

    pub(super) fn prefix(&self, at: usize, person: &UserInfo) -> &'static str {
        if self.is_operator(at, &person.uid) {
            "@"
        } else {
            ""
        }
    }

    /// Clients send `WHO` by themselves, too often to ask the directory for full names. So nicks stand in.
    pub(super) fn real_name(&self, person: &UserInfo) -> String {
        let me = self.me.as_ref().filter(|me| me.uid == person.uid);
        me.map_or_else(|| person.name.clone(), |me| me.real_name.to_string())
    }

    pub(super) fn who(&mut self, command: &Command) {
        let target = command.param(0).to_owned();
        if !is_channel(&target) && target.contains(['*', '?']) {
            return self.who_matches(&target);
        }
        if !is_channel(&target) {
            return self.find_online(vec![target.clone()], move |this, found| {
                found
                    .iter()
                    .for_each(|person| this.who_reply("*", person, ""));
                this.numeric(ENDOFWHO, &[&target], "End of /WHO list");
            });
        }
        if let Some(at) = self.find_channel(&target) {
            let channel = self.rooms[at].target();
            for person in self.people_in(at) {
                self.who_reply(&channel, &person, self.prefix(at, &person));
            }
        }
        self.numeric(ENDOFWHO, &[&target], "End of /WHO list");
    }

    /// A pattern finds only those who share a channel with the client, as for the user mode `+i`.
    fn who_matches(&mut self, pattern: &str) {
        if pattern.len() > CONDITIONS_BYTES_MAX {
            let text =
                format!("The pattern is too long: the limit is {CONDITIONS_BYTES_MAX} bytes");
            self.fail(&["WHO", "INVALID_PARAMS"], &text);
        } else {
            let neighbours = self.rooms.iter().flat_map(|room| room.roster.all());
            let people = neighbours.chain(self.own_info());
            let people =
                BTreeMap::from_iter(people.rev().map(|person| (person.uid.clone(), person)));
            for person in people.values() {
                if matches_pattern(pattern, &person.name) {
                    self.who_reply("*", person, "");
                }
            }
        }
        self.numeric(ENDOFWHO, &[pattern], "End of /WHO list");
    }

    fn who_reply(&mut self, channel: &str, person: &UserInfo, prefix: &str) {
        let flags = format!("{}{prefix}", if person.away { 'G' } else { 'H' });
        let uid = person.uid.as_str();
        let server = &self.shared.server;
        let line = self.addressed(
            WHOREPLY,
            &[channel, uid, HOST, server, &person.name, &flags],
        );
        self.out
            .reply(&line.text(&format!("0 {}", self.real_name(person))));
    }

    pub(super) fn is_on(&mut self, command: &Command) {
        self.list_online(command, ISON, |person| person.name.clone());
    }

    pub(super) fn user_host(&mut self, command: &Command) {
        self.list_online(command, USERHOST, |person| {
            let state = if person.away { '-' } else { '+' };
            format!("{}={state}{}@{HOST}", person.name, person.uid)
        });
    }

    fn list_online(
        &mut self,
        command: &Command,
        code: &'static str,
        entry: fn(&UserInfo) -> String,
    ) {
        let nicks = command
            .params
            .iter()
            .flat_map(|nicks| nicks.split_whitespace());
        let nicks = Vec::from_iter(nicks.map(str::to_owned));
        if let Some(surplus) = nicks.get(NICKS_MAX) {
            let text = format!("The command takes {NICKS_MAX} nicks at most, and was skipped");
            return self.numeric(TOOMANYTARGETS, &[surplus], &text);
        }
        self.find_online(nicks, move |this, found| {
            this.numeric_list(code, &[], &Vec::from_iter(found.iter().map(entry)));
        });
    }

    /// Returns somebody who is online in one of the client's channels.
    pub(super) fn neighbour(&self, nick: &str) -> Option<UserInfo> {
        self.rooms.iter().find_map(|room| room.roster.by_name(nick))
    }

    pub(super) fn find_online(
        &mut self,
        mut nicks: Vec<String>,
        then: impl FnOnce(&mut Translator, Vec<UserInfo>) + Send + 'static,
    ) {
        nicks.reverse();
        self.find_remaining(nicks, Vec::new(), Box::new(then));
    }

    /// Asks the node about those who share no channel with the client. An app may not ask.
    fn find_remaining(
        &mut self,
        mut nicks: Vec<String>,
        mut found: Vec<UserInfo>,
        then: FoundPeople,
    ) {
        while let Some(nick) = nicks.pop() {
            let is_own = nick.eq_ignore_ascii_case(self.nick());
            match (self.neighbour(&nick), room_of(&nick)) {
                (Some(person), _) => found.push(person),
                (None, _) if self.is_app() => found.extend(self.own_info().filter(|_| is_own)),
                (None, Ok(room @ RoomRef::Direct(_))) => {
                    return self.ask(request::Who { room }, move |this, answer| {
                        if let Ok(list) = answer {
                            let mut users = list.users.iter().flatten();
                            found.extend(
                                users.find(|user| this.is_me(&user.uid) == is_own).cloned(),
                            );
                        }
                        this.find_remaining(nicks, found, then);
                    });
                }
                (None, _) => {}
            }
        }
        then(self, found);
    }

    pub(super) fn list(&mut self, command: &Command) {
        let conditions = command.param(0).to_owned();
        if conditions.len() > CONDITIONS_BYTES_MAX {
            let text =
                format!("The conditions are too long: the limit is {CONDITIONS_BYTES_MAX} bytes");
            return self.fail(&["LIST", "INVALID_PARAMS"], &text);
        }
        self.ask_rooms(RoomCounts::None, move |this, answer| {
            this.numeric(LISTSTART, &["Channel"], "Users Name");
            match answer {
                Ok(rooms) => {
                    for room in rooms.iter().filter(|room| is_listed(room, &conditions)) {
                        let channel = target_of(&room.room);
                        let total = room.total.to_string();
                        this.numeric(LIST, &[&channel, &total], &room.topic);
                    }
                }
                Err(refusal) => this.fail(&["LIST", "CANNOT_LIST"], &refusal.message),
            }
            this.numeric(LISTEND, &[], "End of /LIST");
        });
    }
}

/// Applies the conditions of `LIST`: patterns, `!pattern`, `<number` and `>number`. An open room without people, messages
/// and topic is left out, because the nodes are about to remove it.
fn is_listed(room: &RoomInfo, conditions: &str) -> bool {
    let is_unused = !room.private && room.total == 0 && room.last == Ts(0) && room.topic.is_empty();
    if is_unused || room.room.starts_with('@') {
        return false;
    }
    let channel = target_of(&room.room);
    let mut is_named = None;
    for condition in conditions
        .split(',')
        .filter(|condition| !condition.is_empty())
    {
        let number = |rest: &str| rest.parse::<u32>().ok();
        let holds = match condition.split_at_checked(1) {
            Some(("<", rest)) => number(rest).is_some_and(|number| room.total < number),
            Some((">", rest)) => number(rest).is_some_and(|number| room.total > number),
            Some(("!", pattern)) => !matches_pattern(pattern, &channel),
            _ => {
                *is_named.get_or_insert(false) |= matches_pattern(condition, &channel);
                true
            }
        };
        if !holds {
            return false;
        }
    }
    is_named.unwrap_or(true)
}
