//! Reads a group of alerts from this node's store and facts.

use std::collections::BTreeMap;
use std::ops::Range;

use chat_protocol::paging::report::Report;
use chat_protocol::register::alerts::{AlertGroup, History, LeftOut, Record, RecordStatus};
use chat_protocol::requests::{ACKNOWLEDGED, Firing};
use chat_protocol::time::{DAY, micros};
use chat_protocol::{MessageId, Nonce, Ts, Uid, VersionVector};

use super::group::{Ends, Group, Message, Page, Post, Source};
use super::headings::mentions_of;
use crate::features::paging::Paging;
use crate::features::paging::ringing::rhythm::end_of_first_hour;
use crate::store::{Reader, StoreError};

pub(super) struct Stored<'a> {
    pub paging: Paging<'a>,
    pub reader: &'a Reader,
    pub app: &'a Uid,
    pub group: &'a AlertGroup,
}

impl Stored<'_> {
    /// If the database is damaged, the facts alone stand for the group, so that alerts page and resolve all the same.
    pub(super) fn load(&self, report: Option<&Report>, now: Ts) -> Result<Group, StoreError> {
        let loaded = self
            .reader
            .unless_damaged(Group::load(self.group, report, self, now))?;
        Ok(loaded.unwrap_or_else(|| self.group_of_facts(report, now)))
    }

    /// The repeats of a firing get the same nonce until its page is resolved, or the day is over.
    fn group_of_facts(&self, report: Option<&Report>, now: Ts) -> Group {
        let pages = self
            .paging
            .shared
            .accounts
            .read(|accounts| Vec::from_iter(accounts.urgent.about_alerts(self.group).cloned()));
        let last_resolved = pages
            .iter()
            .filter_map(|page| page.resolved_at)
            .max()
            .unwrap_or_default();
        // Without a report, a decision would take their unreadable messages for expired ones.
        let unresolved = pages
            .iter()
            .filter(|page| report.is_some() && !page.is_resolved());
        let messages = unresolved.map(|urgent| {
            let page = Page {
                since: urgent.since,
                resolved_at: None,
                acknowledged_by: None,
                was_reopened: !urgent.deferrals.is_empty(),
                has_stopped: false,
                names_group: true,
            };
            Message {
                is_recorded: false,
                ..Message::new(urgent.id.nonce(), None, Some(page), Vec::new())
            }
        });
        let generation = last_resolved
            .0
            .max(now.0 - now.0 % micros(DAY))
            .unsigned_abs();
        let history = History {
            generation,
            ..History::default()
        };
        let histories = report.into_iter().flat_map(|report| {
            let alerts = report.alerts.iter();
            alerts.map(move |alert| ((report.url.clone(), alert.key.clone()), history))
        });
        Group {
            id: self.group.clone(),
            messages: messages.collect(),
            ends: Ends::default(),
            histories: histories.collect(),
            left_out: LeftOut {
                count: report.map_or(0, |report| report.left_out),
                at: now,
            },
        }
    }

    fn id(&self, message: &Nonce) -> MessageId {
        MessageId::new(self.app, message)
    }

    /// Returns a line that names those whom the message has paged.
    fn paged_names(&self, id: &MessageId) -> Result<String, StoreError> {
        let shared = self.paging.shared;
        let Some(page) = shared.accounts.urgent_in(self.reader, id)? else {
            return Ok(String::new());
        };
        let people = page.people.iter().map(|uid| shared.named_user(uid).name);
        Ok(mentions_of(&Vec::from_iter(
            page.cause.groups.into_iter().chain(people),
        )))
    }
}

impl Source for Stored<'_> {
    fn firing_records(&self) -> Result<Vec<Uid>, StoreError> {
        self.reader.firing_records(self.group)
    }

    fn dummies_in(&self, range: Range<String>) -> Result<Vec<Uid>, StoreError> {
        self.reader.dummies_in(range)
    }

    fn rows(&self, dummy: &Uid) -> Result<VersionVector, StoreError> {
        self.reader.read_marker(dummy, &self.group.room)
    }

    fn post(&self, message: &Nonce) -> Result<Option<Post>, StoreError> {
        let id = self.id(message);
        let Some(message) = self.reader.readable_message(&id)? else {
            return Ok(None);
        };
        let changed = message.edited.unwrap_or(message.ts);
        let (text, deleted_at) = match message.text {
            Some(text) => (text, None),
            None => (
                self.paged_names(&id)?,
                Some(self.reader.deleted_at(&id)?.unwrap_or(changed)),
            ),
        };
        Ok(Some(Post {
            sent: message.ts,
            changed,
            text,
            deleted_at,
        }))
    }

    fn page(&self, message: &Nonce) -> Result<Option<Page>, StoreError> {
        let shared = self.paging.shared;
        let Some(urgent) = shared.accounts.urgent_in(self.reader, &self.id(message))? else {
            return Ok(None);
        };
        let mut page = Page {
            since: urgent.since,
            resolved_at: urgent.resolved_at,
            acknowledged_by: None,
            was_reopened: !urgent.deferrals.is_empty(),
            has_stopped: false,
            names_group: urgent.cause.alerts.is_some(),
        };
        if !urgent.is_resolved()
            && let Some(state) = self.paging.urgent_state(self.reader, urgent)?
        {
            let first_hour_is_over = shared.now()
                >= end_of_first_hour(state.urgent.since, shared.notifications().waits());
            page.has_stopped = !state.urgent.cause.rings_on
                && first_hour_is_over
                && state.acknowledged_by.is_none();
            page.acknowledged_by = state.acknowledged_by;
            // The removal of the reaction may arrive before the fact of its snooze.
            page.was_reopened |= self
                .reader
                .has_removed_reaction(&state.urgent.id, ACKNOWLEDGED)?;
        }
        Ok(Some(page))
    }

    fn unresolved_pages(&self) -> Vec<Nonce> {
        self.paging.shared.accounts.read(|accounts| {
            let unresolved = accounts
                .urgent
                .about_alerts(self.group)
                .filter(|page| !page.is_resolved());
            unresolved.map(|page| page.id.nonce()).collect()
        })
    }
}

/// Returns the group's open records as 0.7.0 sees them, by their messages.
pub(in crate::features::paging) fn open_firings(
    reader: &Reader,
    group: &AlertGroup,
) -> Result<BTreeMap<Nonce, Vec<Firing>>, StoreError> {
    let mut open = BTreeMap::<Nonce, Vec<Firing>>::new();
    for dummy in reader.firing_records(group)? {
        if let Some((nonce, record)) =
            Record::read(&dummy, &reader.read_marker(&dummy, &group.room)?)
            && record.status == RecordStatus::Open
        {
            open.entry(nonce).or_default().push(record.firing);
        }
    }
    Ok(open)
}
