//! Decides for whose targets a new message is due. It reads no marker and no membership, which can change until then.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use chat_markup::Mentions;
use chat_protocol::notify::{NotifyLevel, TargetKind};
use chat_protocol::server::Message;
use chat_protocol::{Body, Event, MessageId, RoomKey, Ts, Uid};

use crate::clock::{is_future, unless_future};
use crate::features::mentions::{self, RecentMentions};
use crate::features::notifications::audience::{Audience, Reason, Recipient};
use crate::features::notifications::schedule::attempt::MAIL_FRESH;
use crate::features::notifications::schedule::{Note, QueueKey, Schedule};
use crate::features::notifications::user_settings::{passes_quiet_hours, pause_of};
use crate::features::paging::is_unanswered_reply;
use crate::features::threads::{ReplyEffect, reply_effect};
use crate::shared::Shared;

pub(super) struct Noting {
    shared: Arc<Shared>,
    audience: Arc<Audience>,
    /// The revision of the facts from which `audience` was made.
    revision: Option<u64>,
    /// For each room, the time of the last message whose `@room` has gone to targets.
    everybody_notified: HashMap<RoomKey, Ts>,
    recent: RecentMentions,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    New,
    /// The node has probably noted the message once already, and by the settings of that time.
    BeforeStart,
}

impl Noting {
    pub fn new(shared: Arc<Shared>) -> Noting {
        Noting {
            shared,
            audience: Arc::default(),
            revision: None,
            everybody_notified: HashMap::new(),
            // After a start, the job reads the recent messages from the store.
            recent: RecentMentions::since(Ts(0)),
        }
    }

    pub fn audience(&mut self) -> Arc<Audience> {
        let accounts = &self.shared.accounts;
        let revision = self.shared.accounts.facts_revision();
        if self.revision.replace(revision) != Some(revision) {
            let now = self.shared.now();
            let recipients = accounts.read(|accounts| Recipient::all(accounts, now));
            self.audience = Arc::new(Audience::new(recipients));
        }
        Arc::clone(&self.audience)
    }

    pub async fn note(&mut self, event: &Event, source: Source, schedule: &mut Schedule) {
        let audience = self.audience();
        let now = self.shared.now();
        if audience.is_empty() || event.body.is_tombstone() || now.since(event.ts) > MAIL_FRESH {
            return;
        }
        let (notified, edited) = match &event.body {
            Body::Message { text, reply_to } => (
                self.notified_by_message(event, text.as_str(), reply_to.as_ref())
                    .await,
                None,
            ),
            Body::Edit { id, text } if text.as_str().contains('@') => {
                let Some(message) = self.present_message(id.clone()).await else {
                    return;
                };
                let added =
                    mentions::people_added_by_edit(&self.shared, &message, &mut self.recent)
                        .into_iter();
                (
                    added.map(|uid| (uid, Reason::SignedName)).collect(),
                    Some(message),
                )
            }
            _ => return,
        };
        let mut dropped = 0;
        for (uid, reason) in notified {
            let Some(recipient) = audience.get(&uid) else {
                continue;
            };
            for (key, note) in self.notes(event, edited.as_ref(), source, (&uid, recipient), reason)
            {
                dropped += schedule.add(key, note, now);
            }
        }
        if dropped > 0 {
            self.shared
                .notifications()
                .health
                .dropped
                .fetch_add(dropped as u64, Relaxed);
            tracing::warn!(
                dropped,
                "too many notifications wait; the oldest are dropped"
            );
        }
    }

    async fn notified_by_message(
        &mut self,
        event: &Event,
        text: &str,
        reply_to: Option<&MessageId>,
    ) -> BTreeMap<Uid, Reason> {
        let audience = self.audience();
        let id = MessageId::new(&event.uid, &event.nonce);
        // An edit has erased the first text before this node saw it. The present text is the best guess at it.
        let edited = if event.body.is_erased() {
            self.present_message(id.clone())
                .await
                .and_then(|message| message.text)
        } else {
            None
        };
        let text = edited.as_deref().unwrap_or(text);
        let mut notified = audience.mentioned(text);
        add_reason(
            &mut notified,
            mentions::people_named_in(&self.shared, text, event.ts),
            Reason::SignedName,
        );
        if let Some(answered) = reply_to.map(|id| audience.author_of(id)) {
            let effect = self.effect_of_reply(event).await;
            let has_stopped = effect
                .as_ref()
                .is_some_and(|effect| effect.stopped.contains(&answered));
            add_reason(
                &mut notified,
                (!has_stopped).then_some(answered),
                Reason::Mention,
            );
            if let Some(effect) = effect {
                add_reason(&mut notified, effect.notified, Reason::Mention);
                add_reason(&mut notified, effect.notified_outside, Reason::SignedName);
            }
        }
        if text.contains('@')
            && Mentions::of(text, &[], &[]).room
            && self.may_notify_everybody(event)
        {
            add_reason(&mut notified, audience.users().cloned(), Reason::Mention);
        }
        // The other reasons may not have reached the person, who need not be in the room.
        let mentioned = notified
            .iter()
            .filter(|recipient| *recipient.1 == Reason::SignedName)
            .map(|recipient| recipient.0.clone())
            .collect();
        self.recent
            .record(&id, event.ts, mentioned, self.shared.now());
        add_reason(&mut notified, self.followers(&event.room), Reason::Written);
        notified.remove(&event.uid);
        // That page still rings for its people, and the owners get their own.
        if let Some(page) = reply_to.filter(|page| is_unanswered_reply(&id, page)) {
            notified.retain(|uid, _| *uid == page.uid());
        }
        notified
    }

    async fn effect_of_reply(&self, event: &Event) -> Option<ReplyEffect> {
        let node = Arc::clone(&self.shared);
        let room = event.room.clone();
        let ts = event.ts;
        let id = MessageId::new(&event.uid, &event.nonce);
        let effect = self
            .shared
            .store
            .read(move |reader| reply_effect(&node, reader, &room, &id, ts));
        effect
            .await
            .inspect_err(|error| tracing::warn!(%error, "cannot notify the followers of a thread"))
            .ok()?
    }

    async fn present_message(&self, id: MessageId) -> Option<Message> {
        let message = self
            .shared
            .store
            .read(move |reader| reader.readable_message(&id));
        message.await.ok()?
    }

    /// Returns whether the message's `@room` goes to targets. Otherwise any stranger could wake everybody.
    fn may_notify_everybody(&mut self, event: &Event) -> bool {
        let shared = &self.shared;
        let is_guest = shared
            .accounts
            .read(|accounts| accounts.is_guest(&event.uid));
        if is_guest && shared.is_public(&event.room) {
            return false;
        }
        let pause = shared.notifications().waits().everybody;
        let ts = event.ts.min(shared.now());
        let last = self.everybody_notified.get(&event.room);
        if last.is_some_and(|last| ts.abs_diff(*last) < pause) {
            return false;
        }
        let oldest = shared.now() - MAIL_FRESH;
        self.everybody_notified.retain(|_, last| *last > oldest);
        self.everybody_notified.insert(event.room.clone(), ts);
        true
    }

    /// Returns the users whose level in the room can be `all`.
    fn followers(&self, room: &RoomKey) -> Vec<Uid> {
        match room {
            RoomKey::Direct(one, other) => {
                let mut users = self.shared.lock_people().successors_in(room);
                users.extend([one.clone(), other.clone()]);
                users
            }
            RoomKey::Room(name) if name.is_of_conversation() => {
                self.shared.access().private_members(name)
            }
            RoomKey::Room(_) => self.shared.notifications().preferences.followers(room),
        }
    }

    /// Returns a note for each of the user's targets that is to get the message. If the event is an edit, `edited` is its message.
    fn notes(
        &self,
        event: &Event,
        edited: Option<&Message>,
        source: Source,
        (uid, recipient): (&Uid, &Recipient),
        reason: Reason,
    ) -> Vec<(QueueKey, Note)> {
        let notifier = self.shared.notifications();
        let ts = event.ts;
        let now = self.shared.now();
        let Some(room) = self.shown_room(&event.room, uid) else {
            return Vec::new();
        };
        let is_mention = reason >= Reason::Mention;
        let level = notifier.preferences.level(uid, &room);
        let is_wanted = match level {
            NotifyLevel::All => true,
            NotifyLevel::Mentions => is_mention,
            NotifyLevel::None => false,
        };
        // A restart must not send what the former settings have silenced.
        let has_other_settings = source == Source::BeforeStart && {
            let level = notifier
                .preferences
                .chosen_level(uid, &room)
                .unwrap_or_default();
            ts < level.changed_at().max(recipient.settings.notify_changed)
        };
        let (message, written) = match edited {
            Some(edited) => (edited.id.clone(), edited.ts),
            None => (MessageId::new(&event.uid, &event.nonce), ts),
        };
        let is_quiet = is_paused_at(&self.shared, uid, ts) || recipient.is_quiet_at(ts.min(now));
        if !is_wanted
            || has_other_settings
            || recipient.ignores(&event.uid, &event.name)
            || (is_quiet && !passes_quiet_hours(&self.shared, &message, uid))
        {
            return Vec::new();
        }
        let notes = recipient.targets.iter().filter_map(|(id, target)| {
            let kind = target.address.kind();
            let key = QueueKey {
                uid: uid.clone(),
                target: id.clone(),
                room: (kind != TargetKind::Mail).then(|| room.clone()),
            };
            let note = Note {
                room: room.clone(),
                id: message.clone(),
                origin: event.origin.clone(),
                seq: event.seq,
                edited_message: edited.map(|edited| (edited.origin.clone(), edited.seq)),
                ts,
                reaches_outsider: reason == Reason::SignedName,
            };
            let needs_mention =
                kind == TargetKind::Mail && NotifyLevel::default_in(&room) != NotifyLevel::All;
            let has_first_text = edited.is_some() && level == NotifyLevel::All && !needs_mention;
            let from = recipient.settings.gets_messages_from(id, target);
            let is_due = written >= unless_future(from, now.max(ts))
                && (is_mention || !needs_mention)
                && !has_first_text;
            (is_due && notifier.options().offers(kind)).then_some((key, note))
        });
        notes.collect()
    }

    /// Returns the room in which the user sees the messages of `stored`; `None` if the user may not see them.
    fn shown_room(&self, stored: &RoomKey, uid: &Uid) -> Option<RoomKey> {
        match stored {
            RoomKey::Room(_) => self
                .shared
                .access()
                .may_see(stored, uid)
                .then(|| stored.clone()),
            RoomKey::Direct(..) => {
                let people = self.shared.lock_people();
                let partner = people.shown_partner(stored, uid)?;
                Some(RoomKey::direct(uid, partner))
            }
        }
    }
}

/// A pause also silences the messages that were still waiting when it began.
pub(super) fn is_paused_at(shared: &Shared, uid: &Uid, ts: Ts) -> bool {
    let now = shared.now();
    let written = if is_future(ts, now) { now } else { ts };
    written < pause_of(shared, uid).end_of_pause()
}

fn add_reason(
    notified: &mut BTreeMap<Uid, Reason>,
    users: impl IntoIterator<Item = Uid>,
    reason: Reason,
) {
    for uid in users {
        let known = notified.entry(uid).or_insert(reason);
        *known = reason.max(*known);
    }
}
