//! The data that a node has stored about one group. It merges by the rules of the real store.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Included};
use std::ops::Range;

use chat_protocol::fact::on_call::{Acknowledgement, Deferral, PageCause, Pause};
use chat_protocol::register::alerts::Record;
use chat_protocol::soft::SoftRow;
use chat_protocol::{MessageId, Nonce, RoomKey, Ts, Uid, VersionVector};

use super::people::{PEOPLE, number_of};
use crate::accounts::facts::Urgent;
use crate::features::paging::alerts::group::{Page, Post, Source};
use crate::features::paging::on_call::NEVER;
use crate::features::paging::pages::wait::Wait;
use crate::store::StoreError;

#[derive(Clone, Debug)]
pub enum Write {
    Message(Nonce, MessageWrite),
    Rows(Vec<SoftRow>),
    /// Each monitor stands for an app of its own here.
    Pause(Pause),
}

#[derive(Clone, Debug)]
pub enum MessageWrite {
    Send(String),
    Edit(String),
    Delete,
    Acknowledge(Uid),
    Defer(Deferral),
    Begin { person: usize, pause: Option<Ts> },
    Resolve,
}

#[derive(Default)]
pub struct StoredGroup {
    rows: BTreeMap<Uid, VersionVector>,
    /// The store's index of the records that may be open.
    firing: BTreeSet<Uid>,
    pub messages: BTreeMap<Nonce, StoredMessage>,
    pub unresolved: BTreeSet<Nonce>,
    /// By the times of their creation, each with the time of its last fact.
    pauses: BTreeMap<Ts, (Ts, Pause)>,
}

#[derive(Default)]
pub struct StoredMessage {
    sent: Option<(Ts, String)>,
    edited: Option<(Ts, String)>,
    deleted_at: Option<Ts>,
    /// The latest one.
    acknowledgement: Option<(Ts, Uid)>,
    /// By the times of their facts.
    deferrals: BTreeMap<Ts, Deferral>,
    pause: Option<Ts>,
    /// `None` again after a snooze or a handover.
    pub acknowledged_by: Option<Uid>,
    /// When its page began, and for whom.
    pub page: Option<(Ts, usize)>,
    resolved_at: Option<Ts>,
}

impl StoredGroup {
    /// Returns whether the write may have changed anything.
    pub fn store(&mut self, write: &Write, ts: Ts) -> bool {
        match write {
            Write::Rows(rows) => rows.iter().filter(|row| self.store_row(row)).count() > 0,
            Write::Pause(pause) => {
                if self
                    .pauses
                    .get(&pause.created)
                    .is_none_or(|(stored, _)| *stored < ts)
                {
                    self.pauses.insert(pause.created, (ts, pause.clone()));
                }
                true
            }
            Write::Message(nonce, write) => {
                let message = self.messages.entry(nonce.clone()).or_default();
                message.store(write, ts);
                if message.page.is_some() && message.resolved_at.is_none() {
                    self.unresolved.insert(nonce.clone());
                } else {
                    self.unresolved.remove(nonce);
                }
                self.judge_acknowledgement(nonce);
                true
            }
        }
    }

    pub fn pauses(&self) -> impl Iterator<Item = &Pause> {
        self.pauses.values().map(|(_, pause)| pause)
    }

    /// Returns the page's present wait, and the person for whom it rings then. No clock here is wrong enough to void a snooze.
    pub fn wait(&self, nonce: &Nonce) -> Option<(Wait, usize)> {
        let message = &self.messages[nonce];
        let (since, first) = message.page?;
        let app = Uid::parse("uidapp").unwrap();
        let page = Urgent {
            id: MessageId::new(&app, nonce),
            room: RoomKey::direct(&app, &app),
            people: Vec::new(),
            since,
            cause: PageCause::default(),
            resolved_at: None,
            resolved_by: None,
            deferrals: message.deferrals.values().cloned().collect(),
            deliveries: Vec::new(),
        };
        let pause = message.pause.and_then(|created| self.pauses.get(&created));
        let wait = Wait::of(&page, pause.map(|(_, pause)| pause), NEVER);
        let person = wait
            .deferral()
            .map_or(first, |deferral| number_of(&deferral.to));
        Some((wait, person))
    }

    fn judge_acknowledgement(&mut self, nonce: &Nonce) {
        let wait = self.wait(nonce);
        let message = self.messages.get_mut(nonce).unwrap();
        let answer = message.acknowledgement();
        let counts = |answer: &Acknowledgement| {
            wait.as_ref()
                .is_none_or(|(wait, _)| wait.is_answered_by(answer, NEVER))
        };
        message.acknowledged_by = answer.filter(counts).map(|answer| answer.by);
    }

    pub fn may_fire(&self) -> bool {
        !self.firing.is_empty()
    }

    pub fn records(&self) -> impl Iterator<Item = (Nonce, Record)> {
        self.firing
            .iter()
            .filter_map(|dummy| Record::read(dummy, &self.rows[dummy]))
    }

    /// Returns the row with its present value.
    pub fn present(&self, row: &SoftRow) -> SoftRow {
        let mut row = row.clone();
        if let SoftRow::Read {
            uid, origin, seq, ..
        } = &mut row
        {
            *seq = self.rows[uid].get(origin);
        }
        row
    }

    fn store_row(&mut self, row: &SoftRow) -> bool {
        let SoftRow::Read {
            uid, origin, seq, ..
        } = row
        else {
            panic!("a register is stored as read markers");
        };
        let rows = self.rows.entry(uid.clone()).or_default();
        if rows.covers(origin, *seq) {
            return false;
        }
        rows.advance(origin, *seq);
        if uid.as_str().starts_with("0a") {
            if Record::is_indexed(*seq) || rows.iter().any(|(_, value)| Record::is_indexed(value)) {
                self.firing.insert(uid.clone());
            } else {
                self.firing.remove(uid);
            }
        }
        true
    }
}

impl StoredMessage {
    pub fn is_sent(&self) -> bool {
        self.sent.is_some()
    }

    /// Returns whether people see it as an open or acknowledged page.
    pub fn is_listed(&self) -> bool {
        self.is_sent()
            && self.page.is_some()
            && self.resolved_at.is_none()
            && self.deleted_at.is_none()
    }

    pub fn is_deferred(&self) -> bool {
        !self.deferrals.is_empty()
    }

    pub fn acknowledgement(&self) -> Option<Acknowledgement> {
        let (at, by) = self.acknowledgement.clone()?;
        Some(Acknowledgement { by, at })
    }

    /// A snoozed or paused page counts as open.
    pub fn is_open(&self) -> bool {
        self.is_listed() && self.acknowledged_by.is_none()
    }

    fn store(&mut self, write: &MessageWrite, ts: Ts) {
        match write {
            MessageWrite::Send(text) => {
                if self.sent.as_ref().is_none_or(|(sent, _)| ts < *sent) {
                    self.sent = Some((ts, text.clone()));
                }
            }
            MessageWrite::Edit(text) => {
                if self.edited.as_ref().is_none_or(|(edited, _)| ts > *edited) {
                    self.edited = Some((ts, text.clone()));
                }
            }
            MessageWrite::Delete => self.deleted_at = self.deleted_at.max(Some(ts)),
            MessageWrite::Acknowledge(by) => {
                self.acknowledgement = self.acknowledgement.take().max(Some((ts, by.clone())));
            }
            MessageWrite::Defer(deferral) => {
                self.deferrals.insert(ts, deferral.clone());
            }
            MessageWrite::Begin { person, pause } => {
                if self.page.is_none_or(|(since, _)| ts < since) {
                    self.pause = *pause;
                    self.page = Some((ts, *person));
                }
            }
            MessageWrite::Resolve => {
                self.resolved_at = Some(self.resolved_at.map_or(ts, |other| other.min(ts)))
            }
        }
    }

    fn post(&self) -> Option<Post> {
        let sent = self.sent.as_ref()?;
        let (changed, text) = self.edited.as_ref().unwrap_or(sent);
        let text = match (self.deleted_at, self.page) {
            (None, _) => text.clone(),
            (Some(_), Some((_, person))) => format!("@{}\n", PEOPLE[person]),
            (Some(_), None) => String::new(),
        };
        Some(Post {
            sent: sent.0,
            changed: *changed,
            text,
            deleted_at: self.deleted_at,
        })
    }
}

impl Source for StoredGroup {
    fn firing_records(&self) -> Result<Vec<Uid>, StoreError> {
        Ok(self.firing.iter().cloned().collect())
    }

    fn dummies_in(&self, range: Range<String>) -> Result<Vec<Uid>, StoreError> {
        let rows = self
            .rows
            .range::<str, _>((Included(range.start.as_str()), Excluded(range.end.as_str())));
        Ok(rows.map(|(dummy, _)| dummy.clone()).collect())
    }

    fn rows(&self, dummy: &Uid) -> Result<VersionVector, StoreError> {
        Ok(self.rows.get(dummy).cloned().unwrap_or_default())
    }

    fn post(&self, message: &Nonce) -> Result<Option<Post>, StoreError> {
        Ok(self.messages.get(message).and_then(StoredMessage::post))
    }

    fn page(&self, message: &Nonce) -> Result<Option<Page>, StoreError> {
        let message = self.messages.get(message);
        let paged = message.and_then(|message| Some((message, message.page?.0)));
        Ok(paged.map(|(message, since)| Page {
            since,
            resolved_at: message.resolved_at,
            acknowledged_by: message
                .acknowledged_by
                .clone()
                .filter(|_| message.is_listed()),
            was_reopened: message.is_deferred(),
            has_stopped: false,
            names_group: true,
        }))
    }

    fn unresolved_pages(&self) -> Vec<Nonce> {
        self.unresolved.iter().cloned().collect()
    }
}
