//! The state that decides which messages need the user's attention: the user's names and groups, followed threads, and urgent messages.

use chat_markup::{Mentions, fold_name, group_words, signed_names};
use chat_protocol::admin::ListName;
use chat_protocol::requests::ACKNOWLEDGED;
use chat_protocol::requests::{Group, ThreadState, Urgency, UrgentAlert, UrgentMessage};
use chat_protocol::server::Message;
use chat_protocol::{MessageId, Nonce, Ts, Uid};

use super::State;
use super::asking::Topic;
use crate::model::event::{OutboxChange, OutboxContent};
use crate::model::panel::Panel;
use crate::model::room::{TuiRoom, total_attention};
use crate::model::unread::RecentIds;

#[derive(Clone, Debug, Default)]
pub(crate) struct AttentionState {
    /// Whether the client has yet to ask this session for preferences, groups, threads and urgent messages.
    pub is_due: bool,
    /// When a busy node has refused that, so that the client asks again.
    pub refused_at: Option<Ts>,
    /// The outbox's acknowledgements whose answers the client waits for.
    pub sent_acknowledgements: Vec<Nonce>,
    /// When one of them has last failed, so that the client sends it again.
    pub acknowledgement_failed_at: Option<Ts>,
    pub groups: Vec<Group>,
    /// The followed threads that have unread replies.
    pub unread_threads: Vec<ThreadState>,
    pub are_threads_stale: bool,
    /// Whether the client has reconnected, and not got `unread_threads` since.
    pub may_have_missed_replies: bool,
    /// The last reply in a followed thread, until a folded read on any device may have kept it unread there.
    pub fresh_reply: Option<MessageId>,
    /// The first unread reply of each thread that "next unread" has shown to its end.
    pub passed_replies: RecentIds,
    /// The unresolved urgent messages and some resolved ones, the oldest first.
    pub urgent: Vec<UrgentMessage>,
    /// Whether the node has told of pages, and the offline copy has yet to follow.
    pub have_pages_changed: bool,
    /// When a follow-up request has last failed, so that the next attempt waits.
    pub follow_up_failed_at: Option<Ts>,
    /// The user's last message that the node has refused to make urgent.
    pub not_urgent: Option<MessageId>,
    /// The user's urgent message in which an edit has named other people.
    pub corrected: Option<MessageId>,
    /// A corrected message, and the first one, which is resolved only when the corrected one pages.
    pub replacing: Option<(Nonce, MessageId)>,
}

impl State {
    /// Returns the ways in which a text mentions the user.
    pub(crate) fn mentions_in(&self, text: &str) -> Mentions {
        let Some(me) = self.reader() else {
            return Mentions::default();
        };
        let mut names = self.directory.own_former_names.clone();
        let keywords = Vec::from_iter(
            me.words
                .iter()
                .filter(|word| !names.contains(word))
                .cloned(),
        );
        names.push(me.name.clone());
        let bare_names = !self.personal.has_preferences || self.personal.preferences.bare_names;
        let mut mentions = Mentions::of_person(text, &names, &keywords, bare_names);
        if !mentions.signed_name && text.contains('@') {
            let has_me = |group: &&Group| group.members.iter().any(|member| member.uid == me.uid);
            let groups = Vec::from_iter(
                self.attention
                    .groups
                    .iter()
                    .filter(has_me)
                    .map(|group| group.name.clone()),
            );
            mentions.signed_name =
                !groups.is_empty() && Mentions::of(text, &groups, &[]).signed_name;
            mentions.word |= mentions.signed_name;
        }
        mentions
    }

    /// Returns whether somebody else names or answers the user. `@here` counts if the user `was_online`.
    pub(crate) fn is_addressed_by(&self, message: &Message, was_online: bool) -> bool {
        self.is_named_in(message, was_online) || self.is_answered_by(message)
    }

    /// Returns whether somebody else mentions the user. Only the node knows which replies notify.
    pub(crate) fn is_named_in(&self, message: &Message, was_online: bool) -> bool {
        let text = message
            .text
            .as_deref()
            .filter(|_| self.reader().is_some_and(|me| !me.is_author_of(message)));
        let mentions = text.map(|text| self.mentions_in(text));
        mentions
            .is_some_and(|mentions| mentions.word || mentions.room || (mentions.here && was_online))
    }

    fn is_answered_by(&self, message: &Message) -> bool {
        let answers_me = message
            .reply_to
            .as_ref()
            .is_some_and(|id| self.is_me(&id.uid()));
        answers_me && message.text.is_some() && !self.is_me(&message.uid)
    }

    /// Returns whether the word with `@` at the start of `text` mentions somebody in this room. Without the directory,
    /// the client has to assume so.
    pub(crate) fn mentions_somebody(&self, room: &TuiRoom, text: &str) -> bool {
        let may_read = |uid: &Uid| match (&room.members, &room.with) {
            (Some(members), _) => members.iter().any(|member| member.uid == *uid),
            (None, Some(other)) => other == uid || self.is_me(uid),
            (None, None) => true,
        };
        let is_known = |word: &str| {
            let is_named_by_word = |name: &str| {
                if name.is_ascii() && word.is_ascii() {
                    name.eq_ignore_ascii_case(word)
                } else {
                    fold_name(name) == fold_name(word)
                }
            };
            let mut groups = self.attention.groups.iter();
            let mut people = self.directory.people.values();
            let may_be_member = || {
                room.with.is_none()
                    && room
                        .members
                        .as_ref()
                        .is_none_or(|all| all.iter().any(|member| is_named_by_word(&member.name)))
            };
            group_words().any(is_named_by_word)
                || (self.directory.on_demand.lacks_people && may_be_member())
                || groups.any(|group| {
                    is_named_by_word(&group.name)
                        && group.members.iter().any(|member| may_read(&member.uid))
                })
                || people.any(|person| is_named_by_word(&person.name) && may_read(&person.uid))
        };
        self.directory.loaded_at.is_none() || signed_names(text).any(is_known)
    }

    /// Returns the followed thread with this first message, if it has unread replies.
    pub(crate) fn unread_thread(&self, root: &MessageId) -> Option<&ThreadState> {
        self.attention
            .unread_threads
            .iter()
            .find(|thread| thread.id == *root)
    }

    pub(crate) fn unread_replies(&self) -> u32 {
        self.attention
            .unread_threads
            .iter()
            .map(|thread| thread.unread)
            .sum()
    }

    /// Like [`total_attention`], with the unread replies of followed threads. A mention among them counts once.
    pub(crate) fn total_unread(&self) -> (u32, u32) {
        let (unread, mentions) = total_attention(&self.rooms);
        let counted = self
            .rooms
            .iter()
            .map(|room| room.count.mentions_in_threads());
        let replies = self.unread_replies().saturating_sub(counted.sum());
        (
            unread.saturating_add(replies),
            mentions.saturating_add(replies),
        )
    }

    /// Notes a deletion, or reading on another device. A list that is on its way may not include that yet.
    pub(crate) fn threads_may_have_fallen(&mut self, room: Option<&str>) {
        self.attention.are_threads_stale |= self.is_asking(Topic::UnreadThreads);
        self.recount_threads_in(room);
        self.refresh_thread_list();
    }

    pub(crate) fn refresh_thread_list(&mut self) {
        if let Some(Panel::Threads(open)) = &mut self.panel {
            open.freshness.is_stale = true;
        }
    }

    /// Notes that something was read in this room, or in any, which may have read replies too.
    pub(crate) fn recount_threads_in(&mut self, room: Option<&str>) {
        let mut threads = self.attention.unread_threads.iter();
        self.attention.are_threads_stale |=
            threads.any(|thread| room.is_none_or(|room| thread.room == room));
    }

    /// Notes that the client sends `read` for this room, which also reads the replies that the marker covers. Those that
    /// a folded read has passed before stay unread, and only the node knows them.
    pub(crate) fn read_threads_in(&mut self, room: &str) {
        let mut unread = std::mem::take(&mut self.attention.unread_threads);
        unread.retain(|thread| {
            thread.room != room
                || thread.first_unread != self.attention.fresh_reply
                || !self.has_read_past(thread)
        });
        self.attention.unread_threads = unread;
        self.recount_threads_in(Some(room));
    }

    /// Returns whether the room shows the thread's newest message, and its read marker covers it.
    pub(crate) fn has_read_past(&self, thread: &ThreadState) -> bool {
        self.index_of(&thread.room).is_some_and(|at| {
            let room = &self.rooms[at];
            let mut messages = room.timeline.messages_newest_first();
            !self.folds_replies_in(room)
                && messages.any(|message| message.ts == thread.last && room.has_read(message))
        })
    }

    /// Marks the offline copy's pages and an open list of pages as outdated.
    pub(crate) fn note_pages_changed(&mut self) {
        self.attention.have_pages_changed = true;
        if let Some(Panel::Admin(panel)) = &mut self.panel {
            panel.freshness.is_stale |= panel.list == Some(ListName::Pages);
        }
    }

    /// Applies what the node says of one thread.
    pub(crate) fn apply_thread_state(&mut self, thread: &ThreadState) {
        if let Some(pane) = self
            .thread
            .as_deref_mut()
            .filter(|pane| pane.root == thread.id)
        {
            pane.is_followed = Some(thread.following);
        }
        let unread = &mut self.attention.unread_threads;
        unread.retain(|known| known.id != thread.id);
        if thread.following && thread.unread > 0 {
            unread.insert(
                unread.partition_point(|other| other.last > thread.last),
                thread.clone(),
            );
        }
        if let Some(room) = self.find(&thread.room)
            && let Some(summary) = room.details.threads.summaries.get_mut(&thread.id)
            && summary.last < thread.last
        {
            summary.replies = thread.replies;
            summary.last = thread.last;
        }
    }

    pub(crate) fn urgent_message(&self, id: &MessageId) -> Option<&UrgentMessage> {
        self.attention.urgent.iter().find(|urgent| urgent.id == *id)
    }

    /// Returns whether an urgent message names the user, and is still open.
    pub(crate) fn is_awaited_by(&self, urgent: &UrgentMessage) -> bool {
        // The node does not know whom a guest ignores.
        let is_guest = self.me.as_ref().is_some_and(|me| !me.member);
        let is_ignored = is_guest && self.filters.ignored.hides(&urgent.id.uid(), &urgent.from);
        urgent.alert_for(|uid| self.reader().is_some_and(|me| me.uid == *uid)) != UrgentAlert::None
            && !is_ignored
            && !self.is_acknowledging(&urgent.id)
    }

    /// Returns whether the user's acknowledgement of this message waits in the outbox.
    pub(crate) fn is_acknowledging(&self, message: &MessageId) -> bool {
        self.outbox.entries.iter().any(|own| match &own.what {
            OutboxContent::Change {
                change: OutboxChange::React { id, emoji, on },
            } => *on && id == message && emoji == ACKNOWLEDGED,
            OutboxContent::Change {
                change: OutboxChange::Acknowledge { id, .. },
            } => id == message,
            _ => false,
        })
    }

    /// Returns the urgent messages that wait for the user: those that still page, then the unanswered ones, each the oldest first.
    pub(crate) fn awaiting_me(&self) -> impl Iterator<Item = &UrgentMessage> {
        let in_state = |state| {
            self.attention
                .urgent
                .iter()
                .filter(move |urgent| urgent.state == state && self.is_awaited_by(urgent))
        };
        in_state(Urgency::Open).chain(in_state(Urgency::Unanswered))
    }

    /// Returns the shown room's pages that have not escalated to the user yet, but that they may acknowledge.
    pub(crate) fn offered_in_shown_room(&self) -> impl Iterator<Item = &UrgentMessage> {
        self.attention.urgent.iter().filter(|urgent| {
            urgent.may_acknowledge == Some(true)
                && self.room().is_some_and(|room| room.name == urgent.room)
        })
    }
}
