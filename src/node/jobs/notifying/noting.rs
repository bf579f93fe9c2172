//! Decides for whose targets a new message is due. It reads no marker and no membership, which can change until then.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use chat_markup::Calls;
use chat_protocol::notify::{NotifyLevel, TargetKind};
use chat_protocol::{
    Body, BodyErasure, Event, MessageId, RoomKey, RoomNameExt, Tombstone, Ts, Uid,
};

use crate::clock::{is_future, unless_future};
use crate::dispatch::{ReplyEffect, reply_effect};
use crate::notify::{Audience, MAIL_FRESH_US, Note, QueueKey, Reason, Recipient, Schedule};
use crate::shared::Shared;

pub(super) struct Noting {
    shared: Arc<Shared>,
    audience: Arc<Audience>,
    /// The revision of the facts from which `audience` was made.
    revision: Option<u64>,
    /// For each room, the time of the last message whose `@room` has gone to targets.
    everybody_called: HashMap<RoomKey, Ts>,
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
            everybody_called: HashMap::new(),
        }
    }

    pub fn audience(&mut self) -> Arc<Audience> {
        let (accounts, revision) = (&self.shared.accounts, self.shared.accounts.facts_revision());
        if self.revision.replace(revision) != Some(revision) {
            let now = self.shared.now();
            let recipients = accounts.look(|accounts| Recipient::all(accounts, now));
            self.audience = Arc::new(Audience::new(recipients));
        }
        Arc::clone(&self.audience)
    }

    pub async fn note(&mut self, event: &Event, source: Source, schedule: &mut Schedule) {
        let (Body::Message { text, reply_to }, audience) = (&event.body, self.audience()) else {
            return;
        };
        if audience.is_empty() || event.body.is_tombstone() {
            return;
        }
        let now = self.shared.now();
        if now.0 - event.ts.0 > MAIL_FRESH_US {
            return;
        }
        // An edit has erased the first text before this node saw it. The present text is the best guess at it.
        let edited = match event.body.is_erased() {
            true => self.present_text(event).await,
            false => None,
        };
        let text = edited.as_deref().unwrap_or(text.as_str());
        let mut called = audience.mentioned(text);
        call(
            &mut called,
            self.shared.people_named_in(text, event.ts),
            Reason::SignedName,
        );
        if let Some(answered) = reply_to.as_ref().map(|id| audience.author_of(id)) {
            let effect = self.effect_of_reply(event).await;
            let has_stopped = effect
                .as_ref()
                .is_some_and(|it| it.stopped.contains(&answered));
            call(
                &mut called,
                (!has_stopped).then_some(answered),
                Reason::Mention,
            );
            if let Some(effect) = effect {
                call(&mut called, effect.called, Reason::Mention);
                call(&mut called, effect.called_outside, Reason::SignedName);
            }
        }
        if text.contains('@') && Calls::of(text, &[], &[]).room && self.may_call_everybody(event) {
            call(&mut called, audience.users().cloned(), Reason::Mention);
        }
        call(&mut called, self.followers(&event.room), Reason::Written);
        called.remove(&event.uid);
        let mut dropped = 0;
        for (uid, reason) in called {
            let recipient = audience.get(&uid);
            let notes =
                recipient.map(|recipient| self.notes(event, source, (&uid, recipient), reason));
            for (key, note) in notes.into_iter().flatten() {
                dropped += schedule.add(key, note, now);
            }
        }
        if dropped > 0 {
            self.shared
                .notifier
                .health
                .dropped
                .fetch_add(dropped as u64, Relaxed);
            tracing::warn!(
                dropped,
                "too many notifications wait; the oldest are dropped"
            );
        }
    }

    async fn effect_of_reply(&self, event: &Event) -> Option<ReplyEffect> {
        let (node, room, ts) = (Arc::clone(&self.shared), event.room.clone(), event.ts);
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

    async fn present_text(&self, event: &Event) -> Option<String> {
        let id = event.message_id()?;
        let message = self
            .shared
            .store
            .read(move |reader| reader.readable_message(&id));
        message.await.ok()??.text
    }

    /// Returns whether the message's `@room` goes to targets. Otherwise any stranger could wake everybody.
    fn may_call_everybody(&mut self, event: &Event) -> bool {
        let shared = &self.shared;
        let is_guest = shared
            .accounts
            .look(|accounts| accounts.is_guest(&event.uid));
        if is_guest && is_open(shared, &event.room) {
            return false;
        }
        let pause_us = shared.notifier.options().waits.everybody.as_micros() as i64;
        let ts = event.ts.min(shared.now());
        let last = self.everybody_called.get(&event.room);
        if last.is_some_and(|last| (ts.0 - last.0).abs() < pause_us) {
            return false;
        }
        let oldest = shared.now().0 - MAIL_FRESH_US;
        self.everybody_called.retain(|_, last| last.0 > oldest);
        self.everybody_called.insert(event.room.clone(), ts);
        true
    }

    /// Returns the users whose level in the room can be `all`.
    fn followers(&self, room: &RoomKey) -> Vec<Uid> {
        match room {
            RoomKey::Direct(one, other) => {
                let mut users = self.shared.people().successors_in(room);
                users.extend([one.clone(), other.clone()]);
                users
            }
            RoomKey::Room(name) if name.is_of_conversation() => self.shared.private_members(name),
            RoomKey::Room(_) => self.shared.notifier.preferences.followers(room),
        }
    }

    /// Returns a note for each of the user's targets that is to get the message.
    fn notes(
        &self,
        event: &Event,
        source: Source,
        (uid, recipient): (&Uid, &Recipient),
        reason: Reason,
    ) -> Vec<(QueueKey, Note)> {
        let (notifier, ts) = (&self.shared.notifier, event.ts);
        let now = self.shared.now();
        let Some(room) = self.shown_room(&event.room, uid) else {
            return Vec::new();
        };
        let is_mention = reason >= Reason::Mention;
        let is_wanted = match notifier.preferences.level(uid, &room) {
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
        let message = MessageId::new(&event.uid, &event.nonce);
        let is_quiet = is_paused_at(&self.shared, uid, ts) || recipient.is_quiet_at(ts.min(now));
        if !is_wanted
            || has_other_settings
            || recipient.ignores(&event.uid, &event.name)
            || (is_quiet && !self.shared.passes_quiet_hours(&message, uid))
        {
            return Vec::new();
        }
        let is_for_mail = is_mention || NotifyLevel::default_in(&room) == NotifyLevel::All;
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
                ts,
                reaches_outsider: reason == Reason::SignedName,
            };
            let is_due = ts >= unless_future(target.added, now.max(ts))
                && (is_for_mail || kind != TargetKind::Mail);
            (is_due && notifier.options().offers(kind)).then_some((key, note))
        });
        notes.collect()
    }

    /// Returns the room in which the user sees the messages of `stored`; `None` if the user may not see them.
    fn shown_room(&self, stored: &RoomKey, uid: &Uid) -> Option<RoomKey> {
        match stored {
            RoomKey::Room(_) => self.shared.may_see(stored, uid).then(|| stored.clone()),
            RoomKey::Direct(..) => {
                let people = self.shared.people();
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
    written < shared.pause_of(uid).end_of_pause()
}

pub(super) fn is_open(shared: &Shared, room: &RoomKey) -> bool {
    matches!(room, RoomKey::Room(name) if !shared.is_private(name))
}

fn call(called: &mut BTreeMap<Uid, Reason>, users: impl IntoIterator<Item = Uid>, reason: Reason) {
    for uid in users {
        let known = called.entry(uid).or_insert(reason);
        *known = reason.max(*known);
    }
}
