//! People who may be offline: `WHOIS`, and `who` of `*chat`. The session asks the node each time, so an external member
//! learns only what the node tells them.

use chat_protocol::requests::{Person, PersonPresence};
use chat_protocol::server::{MemberInfo, UserInfo};
use chat_protocol::{Refusal, RoomRef, Uid, request};

use super::Translator;
use super::presence::{AWAY_TEXT, readers_text};
use super::replies::numeric::*;
use crate::line::Command;
use crate::names::{HOST, SERVICE, channel_of, is_channel, room_of};

/// Maximum people that `who` describes, each in a line. More would push everything else out of the window.
const DESCRIBED_MAX: usize = 100;

impl Translator {
    pub(super) fn whois(&mut self, command: &Command) {
        let nick = command.params.last().filter(|nick| !nick.is_empty());
        let Some(nick) = nick.cloned() else {
            return self.numeric(NONICKNAMEGIVEN, &[], "No nick given");
        };
        self.find_online(vec![nick.clone()], move |this, mut found| {
            match (found.pop(), room_of(&nick)) {
                (Some(online), _) => this.ask_person(online.uid.clone(), move |this, entry| {
                    this.answer_whois(&nick, Some(online), entry);
                }),
                (None, Ok(room @ RoomRef::Direct(_))) if !this.is_app() => {
                    this.whois_offline(nick, room);
                }
                (None, _) => this.answer_whois(&nick, None, None),
            }
        });
    }

    /// The members of the direct conversation with somebody tell their id.
    fn whois_offline(&mut self, nick: String, room: RoomRef) {
        self.ask_all_pages(
            request::RoomMembers {
                room,
                after: None,
                bounded: None,
            },
            |this, members| {
                let mut members = members.into_iter().flat_map(|all| all.members);
                match members.find(|member| !this.is_me(&member.uid)) {
                    Some(other) => this.ask_person(other.uid, move |this, entry| {
                        this.answer_whois(&nick, None, entry);
                    }),
                    None => this.answer_whois(&nick, None, None),
                }
            },
        );
    }

    fn answer_whois(&mut self, nick: &str, online: Option<UserInfo>, entry: Option<&Person>) {
        let listed = entry.map(|entry| UserInfo {
            name: entry.name.clone(),
            uid: entry.uid.clone(),
            away: entry.presence == PersonPresence::Away,
        });
        match online.or(listed) {
            Some(person) => self.describe(&person, entry),
            None => {
                let text = format!("Nobody has this nick; /msg {SERVICE} who lists people");
                self.numeric(NOSUCHNICK, &[nick], &text);
            }
        }
        self.numeric(ENDOFWHOIS, &[nick], "End of /WHOIS list");
    }

    fn describe(&mut self, person: &UserInfo, entry: Option<&Person>) {
        let name = person.name.as_str();
        let server = self.shared.server.clone();
        let full_name = entry.and_then(|entry| entry.full_name.clone());
        let full_name = full_name.unwrap_or_else(|| self.real_name(person));
        self.numeric(
            WHOISUSER,
            &[name, person.uid.as_str(), HOST, "*"],
            &full_name,
        );
        let shared =
            (0..self.rooms.len()).filter(|at| self.rooms[*at].roster.get(&person.uid).is_some());
        let channel = |at| format!("{}{}", self.prefix(at, person), self.rooms[at].target());
        let channels = Vec::from_iter(shared.map(channel));
        if !channels.is_empty() {
            self.numeric_list(WHOISCHANNELS, &[name], &channels);
        }
        self.numeric(WHOISSERVER, &[name, &server], "chat");
        if person.away {
            self.numeric(AWAY, &[name], AWAY_TEXT);
        }
        let Some(entry) = entry else { return };
        if !entry.guest {
            self.numeric(WHOISACCOUNT, &[name, name], "is signed in as");
        }
        let is_offline = entry.presence == PersonPresence::Offline;
        let pause = entry.dnd_until.filter(|until| *until > self.now.ts);
        let remarks = [
            is_offline.then(|| "is offline, and gets your messages later".to_owned()),
            entry.external.then(|| "is an external member".to_owned()),
            entry
                .status_at(self.now.ts)
                .map(|text| format!("status: {text}")),
            pause.map(|until| format!("has paused notifications until {}", self.time_text(until))),
        ];
        for remark in remarks.iter().flatten() {
            self.numeric(WHOISSPECIAL, &[name], remark);
        }
    }

    /// Asks the directory, from just before the person's entry. An app may not ask.
    pub(super) fn ask_person(
        &mut self,
        uid: Uid,
        then: impl FnOnce(&mut Translator, Option<&Person>) + Send + 'static,
    ) {
        if self.is_app() {
            return then(self, None);
        }
        let mut before = uid.to_string();
        before.pop();
        let after = Some(before);
        self.ask(
            request::Directory {
                after,
                ..Default::default()
            },
            move |this, answer| {
                let mut people = answer.iter().flat_map(|page| &page.people);
                then(this, people.find(|person| person.uid == uid));
            },
        );
    }

    /// Handles `who` of `*chat`.
    pub(super) fn show_people(&mut self, arguments: &str) -> Result<(), Refusal> {
        if !is_channel(arguments) {
            let words = arguments.trim_start_matches('@').to_lowercase();
            self.search_directory(words);
            return Ok(());
        }
        match channel_of(arguments)? {
            room @ RoomRef::Private(_) => {
                self.ask_for_service(request::Who { room }, |_, list| match list.members {
                    Some(members) => readers_text(&members),
                    None => "This room is public: everybody in the chat can read it".to_owned(),
                });
            }
            room => {
                let channel = arguments.to_owned();
                self.ask_all_pages(
                    request::RoomMembers {
                        room,
                        after: None,
                        bounded: None,
                    },
                    move |this, members| {
                        this.service_reply(&match members {
                            Ok(all) => this.members_text(&channel, all.members),
                            Err(refusal) => refusal.message,
                        });
                    },
                );
            }
        }
        Ok(())
    }

    /// The node leaves out an open room's guests, so those who are online come from the roster.
    fn members_text(&self, channel: &str, mut members: Vec<MemberInfo>) -> String {
        let roster = self.find_channel(channel).map(|at| &self.rooms[at].roster);
        members.retain(|member| roster.is_none_or(|roster| roster.get(&member.uid).is_none()));
        let list = |mut names: Vec<String>| {
            names.sort_by_cached_key(|name| name.to_lowercase());
            if names.is_empty() {
                "nobody".to_owned()
            } else {
                names.join(", ")
            }
        };
        let online = roster.iter().flat_map(|roster| roster.all());
        let online = list(online.map(|person| person.name).collect());
        let offline = list(members.into_iter().map(|member| member.name).collect());
        format!("Online in {channel}: {online}\nOffline: {offline}")
    }

    /// Lists the people whose name, full name or status has all of the words, which are in lower case.
    fn search_directory(&mut self, words: String) {
        self.ask_all_pages(request::Directory::default(), move |this, answer| {
            let mut people = match answer {
                Ok(all) => all.people,
                Err(refusal) => return this.service_reply(&refusal.message),
            };
            let matches = |person: &Person| {
                let parts = [
                    Some(&person.name),
                    person.full_name.as_ref(),
                    person.status.as_ref(),
                ];
                let parts =
                    Vec::from_iter(parts.into_iter().flatten().map(|part| part.to_lowercase()));
                let mut words = words.split_whitespace();
                words.all(|word| parts.iter().any(|part| part.contains(word)))
            };
            people.retain(matches);
            this.service_reply(&people_text(people));
        });
    }
}

fn people_text(mut people: Vec<Person>) -> String {
    people.sort_by_cached_key(|person| person.name.to_lowercase());
    let mut lines = Vec::from_iter(people.iter().take(DESCRIBED_MAX).map(person_line));
    match people.len().checked_sub(DESCRIBED_MAX) {
        _ if people.is_empty() => lines.push("Nobody matches".to_owned()),
        Some(more @ 1..) => lines.push(format!("And {more} more; who WORDS narrows the list")),
        _ => {}
    }
    lines.join("\n")
}

fn person_line(person: &Person) -> String {
    let mut line = person.name.clone();
    line.extend(person.full_name.iter().map(|name| format!(" ({name})")));
    line += match person.presence {
        PersonPresence::Online => ", online",
        PersonPresence::Away => ", away",
        PersonPresence::Offline => ", offline",
        PersonPresence::Removed => ", has no access",
    };
    line.extend(person.guest.then_some(", guest"));
    line.extend(person.external.then_some(", external"));
    line.extend(person.status.iter().map(|status| format!(": {status}")));
    line
}
