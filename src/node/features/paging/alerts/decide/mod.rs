//! The one function that decides about alerts. It does no I/O and reads no clock.
//!
//! It compares what a group has with what it should have, in these steps:
//!
//! 1. The report's recoveries become ends, and each record that an end covers is closed.
//! 2. `firing` takes each firing alert of the report for a repeat, or gives it a new message.
//! 3. `merged` sorts out what different nodes have decided without knowing of each other.
//! 4. `endings` ends the messages that have no alert left.
//! 5. Each message that should page and has no page gets one.
//!
//! Without a report, it only makes up for what merges, limits and crashes have left undone.

mod endings;
mod firing;
mod listing;
mod merged;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::paging::report::Report;
use chat_protocol::register::alerts::{
    AlertGroup, End, History, NONCE_DIGITS, Record, RecordStatus,
};
use chat_protocol::requests::{AlertKey, Firing};
use chat_protocol::soft::SoftRow;
use chat_protocol::time::DAY;
use chat_protocol::{Nonce, Ts, Uid};

use self::listing::Listing;
use super::group::{Ends, Group, Histories, Message, Post, url_and_alert};
use crate::support::injected_faults::{InjectedFault, is_injected};

/// A report counts as this much later than a stored time that a faster clock has given.
const AFTER_FUTURE: Duration = Duration::from_millis(1);

pub(super) struct Reported<'a> {
    pub report: &'a Report,
    /// The app is over its rate limit, so only the report's recoveries count.
    pub only_ends: bool,
    /// The names that its texts must not mention.
    pub bots: &'a [String],
}

/// The node carries them out in the order of the fields. Each can be repeated, on any node.
#[derive(Debug, Default)]
pub(super) struct Changes {
    pub posts: Vec<PostChange>,
    pub rows: Vec<SoftRow>,
    pub pages: Vec<PageChange>,
    /// Whether an alert that was open has ended.
    pub ends_open_alert: bool,
    /// The group has to be looked at again, although none of its registers and facts may change.
    pub is_unsettled: bool,
}

#[derive(Debug, PartialEq)]
pub(super) enum PostChange {
    Send { message: Nonce, text: String },
    Edit { message: Nonce, text: String },
}

#[derive(Debug, PartialEq)]
pub(super) enum PageChange {
    /// The message pages those whom `text` names, for so many alerts. If it cannot, it waits.
    Begin {
        message: Nonce,
        text: String,
        alerts: usize,
        /// See [`NewPage::subjects`](crate::features::paging::pages::beginning::NewPage::subjects).
        subjects: Vec<String>,
        continued: bool,
    },
    /// The page's fact gets the group.
    Adopt {
        message: Nonce,
    },
    /// With `continued`, its alerts go on in another message, so no phone hears of an end.
    Resolve {
        message: Nonce,
        continued: bool,
    },
    Acknowledge {
        message: Nonce,
        by: Uid,
    },
    /// The alert of an acknowledged page still fires, which may be worth a reminder.
    Remind {
        message: Nonce,
    },
}

/// Why a record was closed. The greatest cause gives a message its last text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    /// The alert is silenced, or its end was never reported.
    Vanished,
    /// The alert, or its next firing, is in another message.
    Moved,
    Recovered,
}

/// The group as it will be, and the changes that lead there.
struct Draft {
    id: AlertGroup,
    messages: Vec<Message>,
    /// The alerts that this decision has closed, by the index of their message.
    closed: BTreeMap<usize, Vec<(Firing, Cause)>>,
    histories: Histories,
    /// The firings that this decision has closed, by URL and alert. Each of these begins its next generation.
    outdated: BTreeMap<(AlertKey, AlertKey), Vec<Firing>>,
    has_new_end: bool,
    /// The new message, if it only replaces pages that have stopped.
    continuing: Option<Nonce>,
    changes: Changes,
    now: Ts,
}

pub(super) fn decide(group: Group, reported: Option<&Reported<'_>>, now: Ts) -> Changes {
    let listing = reported
        .map(|reported| Listing::new(reported, &group, report_time(&group, reported.report, now)));
    let Group {
        id,
        messages,
        mut ends,
        histories,
        left_out,
    } = group;
    let mut draft = Draft {
        id,
        messages,
        closed: BTreeMap::new(),
        histories,
        outdated: BTreeMap::new(),
        has_new_end: false,
        continuing: None,
        changes: Changes::default(),
        now,
    };
    for end in listing.iter().flat_map(|listing| &listing.ends) {
        draft.add_end(&mut ends, end.clone());
    }
    draft.close_ended(&ends);
    draft.close_overtaken();
    if let Some(listing) = listing.as_ref().filter(|listing| !listing.only_ends) {
        draft.take_firing(listing, &ends, left_out);
    }
    draft.settle_merged(&ends);
    draft.end_messages(listing.as_ref());
    if listing.is_none() {
        draft.resolve_expired();
    }
    draft.forget_old_records();
    draft.begin_pages(listing.as_ref());
    draft.share_acknowledgements();
    for key @ (url, labels) in draft.outdated.keys() {
        let row =
            draft
                .id
                .generation_row(url, labels, history(&draft.histories, key).generation + 1);
        draft.changes.rows.push(row);
    }
    draft.changes
}

/// A stored time in the future is from a faster clock. This node has it already, so it came before the report, unless the
/// report has waited for longer than that clock is known to be ahead.
fn report_time(group: &Group, report: &Report, now: Ts) -> Ts {
    let of_messages = group.messages.iter().flat_map(|message| {
        let reported = message
            .records
            .iter()
            .map(|record| message.reported(record, now));
        reported.chain(message.over_since())
    });
    let time = report.time.unwrap_or(now);
    let latest = of_messages.chain(group.ends.times()).max();
    let future = latest.filter(|latest| latest.since(now) > now.since(time));
    future.map_or(time, |future| time.max(future + AFTER_FUTURE))
}

impl PageChange {
    pub(super) fn message(&self) -> &Nonce {
        let (PageChange::Begin { message, .. }
        | PageChange::Adopt { message }
        | PageChange::Resolve { message, .. }
        | PageChange::Acknowledge { message, .. }
        | PageChange::Remind { message }) = self;
        message
    }
}

impl Draft {
    fn add_end(&mut self, ends: &mut Ends, end: End) {
        if !is_injected(InjectedFault::ForgetsUnknownEnds) {
            self.changes.rows.extend(self.id.end_rows(&end));
        }
        self.has_new_end |= ends.add(end);
    }

    fn close_ended(&mut self, ends: &Ends) {
        let now = self.now;
        for index in 0..self.messages.len() {
            // A message gets its last text when it ends, so the node waits for one that is on its way.
            let message = &self.messages[index];
            if message.post.is_none() && !message.records.is_empty() && is_recent(message, now) {
                self.changes.is_unsettled = true;
                continue;
            }
            self.close(index, |message, record| {
                let reported = message.reported(record, now);
                if record.status == RecordStatus::ClosedUntimed {
                    return Some((Cause::Recovered, reported));
                }
                let ended = ends.ended_at(&record.firing).filter(|ended| {
                    *ended > reported || is_injected(InjectedFault::EndsLaterFirings)
                })?;
                Some((Cause::Recovered, ended))
            });
        }
        self.changes.ends_open_alert = !self.closed.is_empty();
    }

    /// Closes those of a message's records for which `judge` returns a cause and a time. A later report that this node
    /// does not know yet will win against that.
    fn close(
        &mut self,
        index: usize,
        mut judge: impl FnMut(&Message, &Record) -> Option<(Cause, Ts)>,
    ) {
        let message = &mut self.messages[index];
        for record in std::mem::take(&mut message.records) {
            let Some((cause, time)) = judge(message, &record) else {
                message.records.push(record);
                continue;
            };
            let time = time.max(record.reported.unwrap_or_default().just_after());
            self.changes
                .rows
                .extend(self.id.closing_rows(&message.nonce, &record.firing, time));
            if let Some(key) = url_and_alert(&record) {
                let latest = history(&self.histories, &key).latest;
                let is_latest = !record.firing.is_undated()
                    && latest.is_none_or(|latest| latest.start <= record.firing.start);
                if is_latest && cause != Cause::Recovered {
                    let reported = record.reported.unwrap_or_default();
                    let rows = self.id.latest_rows(&key.0, &record.firing, reported);
                    self.changes.rows.extend(rows);
                }
                self.outdated
                    .entry(key)
                    .or_default()
                    .push(record.firing.clone());
            }
            self.closed
                .entry(index)
                .or_default()
                .push((record.firing, cause));
        }
    }

    /// All nodes give the same nonce to a message with the same `identity`, so copies of a report make one message.
    fn send(&mut self, identity: &str, text: String, records: Vec<Record>) -> Nonce {
        let nonce = self.nonce(identity);
        for record in &records {
            self.changes
                .rows
                .extend(self.id.record_rows(&nonce, record));
        }
        let post = Post {
            sent: self.now,
            changed: self.now,
            text: text.clone(),
            deleted_at: None,
        };
        self.messages
            .push(Message::new(nonce.clone(), Some(post), None, records));
        self.changes.posts.push(PostChange::Send {
            message: nonce.clone(),
            text,
        });
        nonce
    }

    fn edit(&mut self, index: usize, text: String) {
        let message = &mut self.messages[index];
        if let Some(post) = &mut message.post {
            post.text.clone_from(&text);
            self.changes.posts.push(PostChange::Edit {
                message: message.nonce.clone(),
                text,
            });
        }
    }

    /// The oldest message goes first. All pages begin before any is resolved, so that they inherit the wait of those.
    fn begin_pages(&mut self, listing: Option<&Listing<'_>>) {
        let mut begun = Vec::new();
        for message in &self.messages {
            let (Some(post), None) = (message.shown(), message.over_since()) else {
                continue;
            };
            let nonce = message.nonce.clone();
            // A record of 0.7.0 does not say whether it pages, so it waits for a report.
            let urls = message
                .records
                .iter()
                .filter_map(|record| record.url.as_ref());
            let alerts = urls.filter(|url| url.pages).count();
            match &message.page {
                None if is_injected(InjectedFault::ForgetsWaitingAlerts)
                    && post.sent != self.now => {}
                None if alerts > 0 => begun.push(PageChange::Begin {
                    continued: self.continuing.as_ref() == Some(&nonce),
                    message: nonce,
                    text: post.text.clone(),
                    alerts,
                    subjects: listing
                        .and_then(|listing| listing.subjects(message))
                        .unwrap_or_default(),
                }),
                Some(page) if !page.names_group && !message.records.is_empty() => {
                    begun.push(PageChange::Adopt { message: nonce });
                }
                _ => {}
            }
        }
        self.changes.pages.splice(..0, begun);
    }

    /// A firing that follows an end or a move needs another nonce than the one before it, if it has the same start. Each
    /// URL and alert counts for itself, so that other reports do not give two copies of one report different nonces.
    fn generation(&self, url: &AlertKey, firing: &Firing) -> u64 {
        let key = (url.clone(), firing.labels.clone());
        let mut outdated = self.outdated.get(&key).into_iter().flatten();
        history(&self.histories, &key).generation
            + u64::from(outdated.any(|earlier| earlier.has_same_start(firing)))
    }

    fn nonce(&self, identity: &str) -> Nonce {
        let hash = blake3::hash(format!("{} {identity}", self.id.key.as_str()).as_bytes());
        Nonce::parse(&hash.to_hex()[..NONCE_DIGITS]).expect("hexadecimal digits are a nonce")
    }
}

/// Returns a text that identifies these firings.
fn identity<'a>(firings: impl Iterator<Item = &'a Firing>) -> String {
    let mut all = Vec::from_iter(
        firings.map(|firing| format!("{}@{}", firing.labels.as_str(), firing.start.0)),
    );
    all.sort_unstable();
    all.join(" ")
}

fn history(histories: &Histories, url_and_alert: &(AlertKey, AlertKey)) -> History {
    histories.get(url_and_alert).copied().unwrap_or_default()
}

/// Returns whether a message that this node lacks may still be on its way. Otherwise it has expired.
fn is_recent(message: &Message, now: Ts) -> bool {
    message.last_report().is_some_and(|time| time > now - DAY)
}
