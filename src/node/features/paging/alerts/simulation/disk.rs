//! The data that a node has stored about one group. It merges by the rules of the real store.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Included};
use std::ops::Range;

use chat_protocol::register::alerts::Record;
use chat_protocol::soft::SoftRow;
use chat_protocol::{Nonce, Ts, Uid, VersionVector};

use super::people::PEOPLE;
use crate::features::paging::alerts::group::{Page, Post, Source};
use crate::store::StoreError;

#[derive(Clone, Debug)]
pub enum Write {
    Message(Nonce, MessageWrite),
    Rows(Vec<SoftRow>),
}

#[derive(Clone, Debug)]
pub enum MessageWrite {
    Send(String),
    Edit(String),
    Delete,
    Acknowledge(Uid),
    Begin { person: usize },
    Resolve,
}

#[derive(Default)]
pub struct StoredGroup {
    rows: BTreeMap<Uid, VersionVector>,
    /// The store's index of the records that may be open.
    firing: BTreeSet<Uid>,
    pub messages: BTreeMap<Nonce, StoredMessage>,
    pub unresolved: BTreeSet<Nonce>,
}

#[derive(Default)]
pub struct StoredMessage {
    sent: Option<(Ts, String)>,
    edited: Option<(Ts, String)>,
    deleted_at: Option<Ts>,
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
            Write::Message(nonce, write) => {
                let message = self.messages.entry(nonce.clone()).or_default();
                message.store(write, ts);
                if message.page.is_some() && message.resolved_at.is_none() {
                    self.unresolved.insert(nonce.clone());
                } else {
                    self.unresolved.remove(nonce);
                }
                true
            }
        }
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
            MessageWrite::Acknowledge(by) => self.acknowledged_by = Some(by.clone()),
            MessageWrite::Begin { person } => {
                if self.page.is_none_or(|(since, _)| ts < since) {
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
            is_deferred: false,
            has_stopped: false,
            names_group: true,
        }))
    }

    fn unresolved_pages(&self) -> Vec<Nonce> {
        self.unresolved.iter().cloned().collect()
    }
}
