//! Draws the user's attention as their other clients do, and hides the people whom they ignore. An IRC client highlights
//! only lines with its nick, and knows only the channels that it is in.

use std::collections::VecDeque;

use chat_markup::{Mentions, fold_name, mentions_in};
use chat_protocol::notify::NotifySettings;
use chat_protocol::requests::{Group, IgnoredUser, Membership, RoomUnread};
use chat_protocol::server::Message;
use chat_protocol::{FIRST_ROOM, MessageId, Refusal, RoomRef, Ts, Uid, VersionVector, request};

use super::Translator;
use super::live::Age;
use super::playback::Unread;
use crate::names::{clock_time, target_of};
use crate::render::{Post, excerpt, quote};
use crate::room::covers;

/// The name of the receipt for mentions outside the client's channels. No room has it.
pub(super) const MENTIONS_RECEIPT: &str = "!mentions";

/// Maximum pages of 50 mentions that a client reads when it connects. It gets only the number of older ones.
const PAGES_MAX: usize = 4;

/// As many mentions as those pages hold.
const RECENT_MAX: usize = PAGES_MAX * 50;

/// Maximum bytes of a message that the report of a mention repeats, so that the report has one line.
const EXCERPT_BYTES_MAX: usize = 200;

#[derive(Default)]
pub(super) struct Attention {
    ignored: Vec<IgnoredUser>,
    keywords: Vec<String>,
    /// The groups that the user is in.
    groups: Vec<String>,
    /// Set while the client catches up.
    waiting: Option<Box<UnreadMentions>>,
    /// The last mentions that were reported to this connection. After a gap, an older one can follow a newer one.
    recent: VecDeque<MessageId>,
    /// The positions of the newest ones, for the client's receipt.
    pub(super) reported: VersionVector,
    /// Whether one was reported since the last `PING`.
    pub(super) is_unconfirmed: bool,
}

#[derive(Default)]
struct UnreadMentions {
    rooms: Vec<RoomUnread>,
    /// The newest first.
    messages: Vec<Message>,
}

impl Translator {
    /// Asks for the keywords, the ignored people and the groups. The node then tells each change.
    pub(super) fn request_settings(&mut self) {
        self.ask(request::Notify::default(), |this, answer| {
            answer
                .iter()
                .for_each(|settings| this.take_settings(settings))
        });
        self.ask(request::Groups {}, |this, answer| {
            answer
                .iter()
                .for_each(|answer| this.take_groups(&answer.groups))
        });
    }

    pub(super) fn take_settings(&mut self, settings: &NotifySettings) {
        self.attention.ignored.clone_from(&settings.ignore);
        self.attention.keywords.clone_from(&settings.words);
    }

    pub(super) fn take_groups(&mut self, groups: &[Group]) {
        let is_own = |group: &&Group| group.members.iter().any(|member| self.is_me(&member.uid));
        let names = groups.iter().filter(is_own).map(|group| group.name.clone());
        self.attention.groups = names.collect();
    }

    pub(super) fn ignores(&self, uid: &Uid, name: &str) -> bool {
        let mut ignored = self.attention.ignored.iter();
        ignored.any(|person| {
            person.uid == *uid || (person.by_name && fold_name(&person.name) == fold_name(name))
        })
    }

    /// Like [`Translator::ignores`], for a reaction, which has only a name.
    pub(super) fn ignores_name(&self, name: &str) -> bool {
        self.attention
            .ignored
            .iter()
            .any(|person| person.name == name)
    }

    /// Returns whether a message in a channel notifies the user, perhaps without naming them.
    pub(super) fn is_notified_by(&self, message: &Message, age: Age) -> bool {
        let attention = &self.attention;
        let text = message.text.as_deref().unwrap_or_default();
        let mut unread = attention
            .waiting
            .iter()
            .flat_map(|waiting| &waiting.messages);
        if unread.any(|other| other.id == message.id) {
            return true;
        }
        let may_mention = text.contains('@') || !attention.keywords.is_empty();
        if !may_mention || age == Age::ReadBack || message.room.starts_with('@') {
            return false;
        }
        let mentions = Mentions::of(text, &attention.groups, &[]);
        let mentions_many =
            mentions.signed_name || mentions.room || (mentions.here && age == Age::New);
        (mentions_many || Mentions::of(text, &[], &attention.keywords).word)
            && !self.is_me(&message.uid)
            && !self.is_app()
    }

    /// Adds the nick to a text that lacks it. It goes to the end, because a bot obeys a line that begins with its nick.
    pub(super) fn highlight(&self, text: &mut String) {
        if mentions_in(text, self.nick()).is_empty() {
            text.push_str(&format!(" (cc {})", self.nick()));
        }
    }

    /// Points to a reply in a followed thread. The node tells of it apart from the message, which the client may have
    /// got already.
    pub(super) fn thread_called(&mut self, reply: &Message) {
        let text = reply.text.as_deref().unwrap_or_default();
        let is_highlighted = reply.room.starts_with('@')
            || reply.reply_to.iter().any(|id| self.is_me(&id.uid()))
            || !mentions_in(text, self.nick()).is_empty()
            || self.is_notified_by(reply, Age::New);
        if is_highlighted || self.ignores(&reply.uid, &reply.from) {
            return;
        }
        let from = &reply.from;
        let said = quote(&reply.id, text);
        let mut text = format!("{from} has replied in a thread that you follow: {said}");
        self.highlight(&mut text);
        match self.find_room(&reply.room).map(|at| &self.rooms[at]) {
            Some(room) if room.is_shown => {
                let line = self.service_line("PRIVMSG", &room.target());
                self.out.send(&line.text(&text));
            }
            _ => self.mentioned(reply),
        }
    }

    /// Handles a message that mentions the user in a room that the client is not in. A conversation of several people that
    /// was closed opens again, and so does a lobby that did not exist when the client connected.
    pub(super) fn mentioned(&mut self, message: &Message) {
        let room = RoomRef::parse(&message.room).ok();
        let Some(room) = room.filter(|room| !room.is_direct()) else {
            return;
        };
        let held = message.clone();
        let is_queued = self.queue_job(move |this| {
            if this.find_room(&held.room).is_some() {
                return;
            }
            this.ask_unread(room.clone(), move |this, entry| {
                let opens = |unread: &&RoomUnread| {
                    unread.membership == Membership::Member
                        && (held.room == FIRST_ROOM || unread.people.is_some())
                };
                match entry.filter(opens).filter(|_| this.is_member()) {
                    Some(entry) => this.enter_with(room, Unread::of(entry)),
                    None => this.report_mention(&held, Age::New),
                }
            });
        });
        if !is_queued {
            self.report_mention(message, Age::New);
        }
    }

    /// The report comes as from a person, so that the client alerts.
    fn report_mention(&mut self, message: &Message, age: Age) {
        let Message { origin, seq, .. } = message;
        if self.attention.recent.contains(&message.id) || self.ignores(&message.uid, &message.from)
        {
            return;
        }
        let channel = target_of(&message.room);
        let post = Post::of(message, &channel, self.shared.public_url.as_deref());
        let said = excerpt(&post.text, EXCERPT_BYTES_MAX);
        let mut text = format!("{} has mentioned you in {channel}: {said}", message.from);
        if age == Age::Old {
            text.insert_str(0, &format!("[{}] ", clock_time(message.ts, self.now.ts)));
        }
        self.service_message("PRIVMSG", &text);
        self.attention.reported.advance(origin, *seq);
        self.attention.recent.truncate(RECENT_MAX - 1);
        self.attention.recent.push_front(message.id.clone());
        self.attention.is_unconfirmed = self.is_member();
        self.plan_confirmation();
    }

    /// Looks for the mentions whose notices were lost with a node, or in a gap.
    pub(super) fn catch_up_on_mentions(&mut self) {
        if self.is_member() {
            self.queue_job(|this| {
                this.fetch_mentions();
                this.queue_step(|this| this.report_unread_mentions(false));
            });
        }
    }

    /// Fetches the unread mentions. The node's counts say whether there are any, and how far back they go.
    pub(super) fn fetch_mentions(&mut self) {
        self.ask_all_pages(request::Unread::default(), |this, answer| match answer {
            Ok(all) => {
                let has_mentions =
                    |unread: &RoomUnread| unread.mentions > 0 && unread.people.is_none();
                let waiting = this.attention.waiting.get_or_insert_default();
                waiting
                    .rooms
                    .extend(all.rooms.into_iter().filter(has_mentions));
                if !waiting.rooms.is_empty() {
                    this.fetch_mention_page(None, PAGES_MAX);
                }
            }
            Err(refusal) => this.miss_mentions(&refusal),
        });
    }

    fn fetch_mention_page(&mut self, before: Option<Ts>, pages_left: usize) {
        let words = None;
        let ignore = None;
        let request = request::Mentions {
            before,
            words,
            ignore,
        };
        self.ask(request, move |this, answer| {
            let page = match answer {
                Ok(page) => page,
                Err(refusal) => return this.miss_mentions(&refusal),
            };
            let waiting = this.attention.waiting.get_or_insert_default();
            let messages = page
                .messages
                .iter()
                .filter(|message| page.unread.contains(&message.id));
            waiting.messages.extend(messages.cloned());
            let lacks_older = |room: &RoomUnread| {
                waiting.missing_in(room) > 0
                    && room.first.as_ref().map(|first| first.ts) < page.next
            };
            if pages_left > 1 && waiting.rooms.iter().any(lacks_older) {
                this.fetch_mention_page(page.next, pages_left - 1);
            }
        });
    }

    fn miss_mentions(&mut self, refusal: &Refusal) {
        let reason = &refusal.message;
        self.notice(&format!("Mentions may be missing here: {reason}"));
    }

    /// Reports the unread mentions that the client has neither got with its channels, nor confirmed before. Only
    /// after a playback can one of its channels lack some.
    pub(super) fn report_unread_mentions(&mut self, is_after_playback: bool) {
        let Some(waiting) = self.attention.waiting.take() else {
            return;
        };
        for room in &waiting.rooms {
            if let (None, count @ 1..) = (self.find_room(&room.room), waiting.missing_in(room)) {
                let channel = target_of(&room.room);
                self.service_reply(&format!(
                    "Older unread mentions of you in {channel}: {count}. /join {channel} shows the room."
                ));
            }
        }
        let confirmed = self.confirmed(MENTIONS_RECEIPT);
        for message in waiting.messages.iter().rev() {
            let is_in_channel = self.find_room(&message.room).is_some_and(|at| {
                !is_after_playback
                    || self.rooms[at].known(&message.id).is_some()
                    || covers(&self.confirmed(&message.room), message)
            });
            if !is_in_channel && !confirmed.covers(&message.origin, message.seq) {
                self.report_mention(message, Age::Old);
            }
        }
    }
}

impl UnreadMentions {
    /// Returns how many of a room's unread mentions were counted, but not fetched.
    fn missing_in(&self, room: &RoomUnread) -> usize {
        let fetched = self
            .messages
            .iter()
            .filter(|message| message.room == room.room);
        (room.mentions as usize).saturating_sub(fetched.count())
    }
}
