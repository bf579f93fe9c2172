//! All that a node has stored about one group of alerts: the input of [`decide`](super::decide::decide).

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use chat_protocol::paging::report::Report;
use chat_protocol::register::alerts::{AlertGroup, End, History, LeftOut, Record};
use chat_protocol::requests::{AlertKey, Firing};
use chat_protocol::time::DAY;
use chat_protocol::{Nonce, Ts, Uid, VersionVector};

use super::headings::mention_line;
use crate::store::StoreError;

/// A node's stored data, as far as it concerns one group. Registers, messages and facts replicate separately, so a node
/// may have any of them without the others.
pub(super) trait Source {
    /// Returns the dummy users of the records that have a row for which [`Record::is_indexed`] holds.
    fn firing_records(&self) -> Result<Vec<Uid>, StoreError>;
    fn dummies_in(&self, range: Range<String>) -> Result<Vec<Uid>, StoreError>;
    fn rows(&self, dummy: &Uid) -> Result<VersionVector, StoreError>;
    fn post(&self, message: &Nonce) -> Result<Option<Post>, StoreError>;
    fn page(&self, message: &Nonce) -> Result<Option<Page>, StoreError>;
    /// Returns the messages whose page names this group, and is not resolved.
    fn unresolved_pages(&self) -> Vec<Nonce>;
}

pub(super) struct Group {
    pub id: AlertGroup,
    /// The messages that have records or an unresolved page, the oldest first.
    pub messages: Vec<Message>,
    /// Those that can concern the records and the report.
    pub ends: Ends,
    /// Those of the records and the report, by URL and alert.
    pub histories: Histories,
    /// That of the report's URL.
    pub left_out: LeftOut,
}

pub(super) type Histories = BTreeMap<(AlertKey, AlertKey), History>;

pub(super) struct Message {
    pub nonce: Nonce,
    /// `None` if the message has not arrived, or has expired.
    pub post: Option<Post>,
    pub page: Option<Page>,
    pub records: Vec<Record>,
    /// Whether it has paged, or should.
    pub is_paging: bool,
    /// False if none of its records has arrived whole, so that nothing is known of its alerts.
    pub is_recorded: bool,
    /// A node has resolved its page, because none of the records that this node knew was open.
    pub is_resolved_by_node: bool,
}

/// The message in the room.
#[derive(Clone, Debug)]
pub(super) struct Post {
    pub sent: Ts,
    /// When it was sent or last edited.
    pub changed: Ts,
    /// Of a deleted message, only a line that mentions the people of its page is left.
    pub text: String,
    pub deleted_at: Option<Ts>,
}

#[derive(Clone, Debug)]
pub(super) struct Page {
    pub since: Ts,
    pub resolved_at: Option<Ts>,
    pub acknowledged_by: Option<Uid>,
    /// Somebody has snoozed it, handed it over or removed an acknowledgement, and so expects it to ring.
    pub was_reopened: bool,
    /// Version 0.7.0 has made it, and it has stopped ringing without an answer.
    pub has_stopped: bool,
    /// Whether its fact names the group.
    pub names_group: bool,
}

#[derive(Default)]
pub(super) struct Ends(BTreeMap<AlertKey, Vec<End>>);

impl Group {
    pub(super) fn load(
        id: &AlertGroup,
        report: Option<&Report>,
        source: &impl Source,
        now: Ts,
    ) -> Result<Group, StoreError> {
        let mut records = BTreeMap::<Nonce, Vec<Record>>::new();
        for dummy in source.firing_records()? {
            if let Some((nonce, record)) = Record::read(&dummy, &source.rows(&dummy)?) {
                records.entry(nonce).or_default().push(record);
            }
        }
        for nonce in source.unresolved_pages() {
            records.entry(nonce).or_default();
        }
        let mut messages = Vec::new();
        for (nonce, records) in records {
            let mut is_recorded = !records.is_empty();
            if !is_recorded {
                for dummy in source.dummies_in(id.records_of(&nonce))? {
                    is_recorded |= Record::was_closed(&source.rows(&dummy)?);
                }
            }
            let (post, page) = (source.post(&nonce)?, source.page(&nonce)?);
            let is_resolved_by_node = page.as_ref().is_some_and(|page| page.resolved_at.is_some())
                && !source.rows(&id.resolved_by_node_dummy(&nonce))?.is_empty();
            messages.push(Message {
                is_recorded,
                is_resolved_by_node,
                ..Message::new(nonce, post, page, records)
            });
        }
        messages.sort_by_key(|message| message.post.as_ref().map(|post| post.sent));

        let recorded = messages.iter().flat_map(|message| {
            message
                .records
                .iter()
                .map(|record| (record.firing.clone(), message.reported(record, now)))
        });
        let listed = report.into_iter().flat_map(|report| {
            report
                .alerts
                .iter()
                .map(|alert| (report.firing(alert), now))
        });
        let left_out = match report {
            Some(report) => LeftOut::read(&source.rows(&id.left_out_dummy(&report.url))?),
            None => LeftOut::default(),
        };
        Ok(Group {
            id: id.clone(),
            ends: Ends::load(id, recorded.chain(listed), source)?,
            histories: load_histories(id, &messages, report, source)?,
            messages,
            left_out,
        })
    }
}

impl Message {
    pub(super) fn new(
        nonce: Nonce,
        post: Option<Post>,
        page: Option<Page>,
        records: Vec<Record>,
    ) -> Message {
        let mut urls = records.iter().filter_map(|record| record.url.as_ref());
        let is_paging = page.is_some()
            || urls.any(|url| url.pages)
            || post
                .as_ref()
                .is_some_and(|post| !mention_line(&post.text).is_empty());
        Message {
            nonce,
            post,
            page,
            records,
            is_paging,
            is_recorded: true,
            is_resolved_by_node: false,
        }
    }

    /// Returns when the alert was last reported. Version 0.7.0 edits a message at each report.
    pub(super) fn reported(&self, record: &Record, now: Ts) -> Ts {
        self.known_report(record).unwrap_or(now)
    }

    /// Returns the time of the last report about any of its alerts, or else that of its page.
    pub(super) fn last_report(&self) -> Option<Ts> {
        let reports = self
            .records
            .iter()
            .filter_map(|record| self.known_report(record));
        reports.max().or(self.page.as_ref().map(|page| page.since))
    }

    fn known_report(&self, record: &Record) -> Option<Ts> {
        let changed = self.post.as_ref().map(|post| post.changed);
        record
            .reported
            .or(changed)
            .or(self.page.as_ref().map(|page| page.since))
    }

    pub(super) fn pages_for(&self, record: &Record) -> bool {
        record.url.as_ref().map_or(self.is_paging, |url| url.pages)
    }

    /// Returns the records with the last of which the message ends. Alerts of lower severity keep no page open.
    pub(super) fn deciding_records(&self) -> impl Iterator<Item = &Record> {
        self.records
            .iter()
            .filter(|record| self.pages_for(record) || !self.is_paging)
    }

    /// Returns when its page was resolved, or it was deleted.
    pub(super) fn over_since(&self) -> Option<Ts> {
        let resolved = self.page.as_ref().and_then(|page| page.resolved_at);
        let deleted = self.post.as_ref().and_then(|post| post.deleted_at);
        resolved.into_iter().chain(deleted).min()
    }

    pub(super) fn has_unresolved_page(&self) -> bool {
        self.page
            .as_ref()
            .is_some_and(|page| page.resolved_at.is_none())
    }

    pub(super) fn acknowledged_by(&self) -> Option<&Uid> {
        self.page.as_ref()?.acknowledged_by.as_ref()
    }

    /// Returns the post, unless it is deleted.
    pub(super) fn shown(&self) -> Option<&Post> {
        self.post.as_ref().filter(|post| post.deleted_at.is_none())
    }
}

impl Ends {
    /// Takes firings, each with the time of its last report.
    fn load(
        id: &AlertGroup,
        firings: impl Iterator<Item = (Firing, Ts)>,
        source: &impl Source,
    ) -> Result<Ends, StoreError> {
        let mut earliest = BTreeMap::<AlertKey, Ts>::new();
        let mut earliest_of_sender = BTreeMap::<u16, Ts>::new();
        for (firing, reported) in firings {
            // All ends that a group ever had cover a firing without a start, but only those since its last report matter.
            let for_group = if firing.is_undated() {
                reported - DAY
            } else {
                firing.start
            };
            let of_sender = earliest_of_sender.entry(firing.sender).or_insert(for_group);
            *of_sender = for_group.min(*of_sender);
            let of_alert = earliest.entry(firing.labels).or_insert(firing.start);
            *of_alert = firing.start.min(*of_alert);
        }
        earliest.extend(
            earliest_of_sender
                .into_iter()
                .map(|(sender, start)| (End::whole_group(sender), start)),
        );
        let mut ends = Ends::default();
        for (scope, start) in earliest {
            for dummy in source.dummies_in(id.ends_of(&scope, start))? {
                if let Some(end) = End::read(&dummy, &source.rows(&dummy)?) {
                    ends.add(end);
                }
            }
        }
        Ok(ends)
    }

    /// Returns whether no earlier report had this end.
    pub(super) fn add(&mut self, end: End) -> bool {
        let known = self.0.entry(end.firing.labels.clone()).or_default();
        let is_new = known.iter().all(|other| other.until != end.until);
        known.push(end);
        is_new
    }

    /// Returns when the firing was last reported as ended, by itself or with its group.
    pub(super) fn ended_at(&self, firing: &Firing) -> Option<Ts> {
        if self.0.is_empty() {
            return None;
        }
        let scopes = [&firing.labels, &End::whole_group(firing.sender)];
        let ends = scopes
            .into_iter()
            .filter_map(|scope| self.0.get(scope))
            .flatten();
        ends.filter(|end| end.covers(firing))
            .map(|end| end.at)
            .max()
    }

    pub(super) fn times(&self) -> impl Iterator<Item = Ts> {
        self.0.values().flatten().map(|end| end.at)
    }
}

/// Returns the record's URL and alert. Version 0.7.0 records no URL.
pub(super) fn url_and_alert(record: &Record) -> Option<(AlertKey, AlertKey)> {
    Some((
        record.url.as_ref()?.key.clone(),
        record.firing.labels.clone(),
    ))
}

fn load_histories(
    id: &AlertGroup,
    messages: &[Message],
    report: Option<&Report>,
    source: &impl Source,
) -> Result<Histories, StoreError> {
    let records = messages.iter().flat_map(|message| &message.records);
    let mut keys = BTreeSet::from_iter(records.filter_map(url_and_alert));
    if let Some(report) = report {
        keys.extend(
            report
                .alerts
                .iter()
                .map(|alert| (report.url.clone(), alert.key.clone())),
        );
    }
    let read = |(url, labels): (AlertKey, AlertKey)| {
        let rows = source.rows(&id.history_dummy(&url, &labels))?;
        Ok(((url, labels), History::read(&rows)))
    };
    keys.into_iter().map(read).collect()
}
