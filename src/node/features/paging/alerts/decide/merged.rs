//! Sorts out the records that nodes have written without knowing of each other, as during a partition.
//!
//! Invariant: a firing alert keeps a record with the time of its last report. A record is closed in favour of another
//! only by giving that one a later time, so two nodes that choose differently do not close both.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::limits::CLOCK_AHEAD_MAX;
use chat_protocol::register::alerts::{Record, RecordStatus};
use chat_protocol::requests::{AlertKey, Firing};

use super::firing::PAUSE;
use super::{Cause, Draft, PageChange, history, identity};
use crate::features::paging::alerts::group::{Ends, Histories, Message, url_and_alert};
use crate::features::paging::alerts::headings;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// A record is closed one microsecond after its last report, and its heir gets this much more than that report.
const HANDED_ON: Duration = Duration::from_micros(2);

/// The records of each alert and URL, with the indexes of their messages.
type Siblings = BTreeMap<(AlertKey, AlertKey), Vec<(usize, Record)>>;

impl Draft {
    /// Closes the records whose alerts have lost their severity, or have begun anew, at another node.
    pub(super) fn close_overtaken(&mut self) {
        let histories = self.histories.clone();
        for index in 0..self.messages.len() {
            self.close(index, |message, record| {
                let time = fell(record, &histories)
                    .max(began_anew(record, &histories))
                    .filter(|time| Some(*time) > record.reported)?;
                message.post.is_some().then_some((Cause::Moved, time))
            });
        }
    }

    pub(super) fn settle_merged(&mut self, ends: &Ends) {
        for siblings in self
            .siblings()
            .into_values()
            .filter(|siblings| siblings.len() > 1)
        {
            self.close_outdated(siblings, ends);
        }
        for index in 0..self.messages.len() {
            self.revive(index, ends);
        }
    }

    /// Lets the acknowledgement of a page count for its twins: the open pages that have no other alerts. A snoozed twin
    /// is left alone, or it would never ring again.
    pub(super) fn share_acknowledgements(&mut self) {
        let siblings = self.siblings();
        let is_live = |message: &Message| message.page.is_some() && message.over_since().is_none();
        for (index, message) in self.messages.iter().enumerate() {
            let was_reopened = message.page.as_ref().is_some_and(|page| page.was_reopened);
            let Some(post) = message.shown().filter(|_| {
                is_live(message) && message.acknowledged_by().is_none() && !was_reopened
            }) else {
                continue;
            };
            let twins_of = |record: &Record| {
                let all = url_and_alert(record)
                    .and_then(|key| siblings.get(&key))
                    .into_iter()
                    .flatten();
                let twins = all.filter(|(other, twin)| {
                    let has_paused =
                        twin.firing.is_undated() && twin.reported < Some(post.sent - PAUSE);
                    *other != index
                        && pages(twin)
                        && (twin.is_critical || !record.is_critical)
                        && twin.firing.has_same_start(&record.firing)
                        && !has_paused
                });
                Vec::from_iter(
                    twins
                        .map(|(other, _)| &self.messages[*other])
                        .filter(|twin| is_live(twin)),
                )
            };
            let twins = Vec::from_iter(message.deciding_records().map(twins_of));
            if twins.is_empty()
                || twins.iter().any(Vec::is_empty)
                || is_injected(InjectedFault::TwinsStayOpen)
            {
                continue;
            }
            let takers = twins
                .iter()
                .map(|twins| twins.iter().find_map(|twin| twin.acknowledged_by()));
            match takers.collect::<Option<Vec<_>>>() {
                Some(takers) => self.changes.pages.push(PageChange::Acknowledge {
                    message: message.nonce.clone(),
                    by: takers[0].clone(),
                }),
                // An acknowledgement is a reaction, of which nothing tells this job.
                None => self.changes.is_unsettled = true,
            }
        }
    }

    /// Leaves out the messages that this node lacks.
    fn siblings(&self) -> Siblings {
        let mut all = Siblings::new();
        if self.messages.len() < 2 {
            return all;
        }
        for (index, message) in self
            .messages
            .iter()
            .enumerate()
            .filter(|(_, message)| message.post.is_some())
        {
            for record in &message.records {
                if let Some(key) = url_and_alert(record) {
                    all.entry(key).or_default().push((index, record.clone()));
                }
            }
        }
        all
    }

    /// Closes each record that another one of the same alert and URL stands for.
    fn close_outdated(&mut self, mut siblings: Vec<(usize, Record)>, ends: &Ends) {
        for (index, record) in siblings.clone() {
            let is_stranded = |index: usize, record: &Record| {
                is_stranded(
                    &self.messages[index],
                    record,
                    ends,
                    &self.histories,
                    self.now,
                )
            };
            let replaces = |(other, heir): &(usize, Record)| {
                if *other == index || !is_same_alert(&record.firing, &heir.firing) {
                    false
                } else if pages(heir) != pages(&record) {
                    // The severity has changed, and the later report counts.
                    heir.reported > record.reported
                } else if heir.firing.has_same_start(&record.firing) {
                    is_stranded(index, &record) && (!is_stranded(*other, heir) || *other > index)
                } else {
                    heir.firing.start > record.firing.start
                }
            };
            let Some(place) = siblings.iter().position(replaces) else {
                continue;
            };
            let present = siblings.iter().find(|(other, _)| *other == index);
            let reported = present
                .and_then(|(_, record)| record.reported)
                .unwrap_or_default();
            let (other, heir) = &mut siblings[place];
            heir.reported = heir.reported.max(Some(reported + HANDED_ON));
            self.replace_record(*other, heir);
            let labels = &record.firing.labels;
            self.close(index, |_, own| {
                (own.firing.labels == *labels).then_some((Cause::Moved, reported))
            });
            siblings.retain(|(other, _)| *other != index);
        }
    }

    /// Stores the record's new time.
    fn replace_record(&mut self, index: usize, record: &Record) {
        let message = &mut self.messages[index];
        let labels = &record.firing.labels;
        let row = self.id.reported_row(&message.nonce, record);
        self.changes.rows.extend(row);
        if let Some(own) = message
            .records
            .iter_mut()
            .find(|own| own.firing.labels == *labels)
        {
            own.reported = record.reported;
        }
    }

    /// Gives a new page to the alerts that were reported after their page had ended. A stranded alert that does not page
    /// keeps its record, which may show that its severity has fallen, and gets a message at its next report.
    fn revive(&mut self, index: usize, ends: &Ends) {
        let message = &self.messages[index];
        let stranded = message.records.iter().filter(|record| {
            pages(record) && is_stranded(message, record, ends, &self.histories, self.now)
        });
        let stranded = BTreeSet::from_iter(stranded.map(|record| record.firing.labels.clone()));
        let mut revived = Vec::new();
        self.close(index, |_, record| {
            let reported = record
                .reported
                .filter(|_| stranded.contains(&record.firing.labels))?;
            revived.push(Record {
                reported: Some(reported + HANDED_ON),
                status: RecordStatus::Open,
                ..record.clone()
            });
            Some((Cause::Moved, reported))
        });
        let message = &self.messages[index];
        if let Some(post) = message.post.as_ref().filter(|_| !revived.is_empty()) {
            let firings = identity(revived.iter().map(|record| &record.firing));
            let text = headings::firing_again(&post.text);
            self.send(&format!("after {} {firings}", message.nonce), text, revived);
        }
    }
}

/// Returns whether the alert has ended or fallen since its message was sent, and was then reported to a node that did not know.
/// That is a new firing, which the message's acknowledgement must not silence.
pub(super) fn has_fired_again(
    message: &Message,
    record: &Record,
    ends: &Ends,
    histories: &Histories,
    now: Ts,
) -> bool {
    let ended = ends.ended_at(&record.firing).max(fell(record, histories));
    let (Some(post), Some(ended)) = (&message.post, ended) else {
        return false;
    };
    // An end just before the message may have a later time, if another clock has dated it.
    pages(record) && ended > post.sent + CLOCK_AHEAD_MAX && ended <= now
}

/// Returns whether the alert was reported after its message had stopped standing for it, or a node has resolved its page
/// without knowing of it.
fn is_stranded(
    message: &Message,
    record: &Record,
    ends: &Ends,
    histories: &Histories,
    now: Ts,
) -> bool {
    let (Some(_), Some(reported)) = (&message.post, record.reported) else {
        return false;
    };
    // A time in the future would be later than the end of each further page too.
    let was_over = message.over_since().is_some_and(|over| {
        (over < reported || is_injected(InjectedFault::RevivesResolvedPages)) && reported <= now
    });
    record.status == RecordStatus::ReportedAfterClosing
        || message.is_resolved_by_node
        || was_over
        || has_fired_again(message, record, ends, histories, now)
}

/// Returns when the severity of a paging alert was last too low to page at its URL.
fn fell(record: &Record, histories: &Histories) -> Option<Ts> {
    let fell = history(histories, &url_and_alert(record)?).fell;
    (pages(record) && fell > Ts(0)).then_some(fell)
}

/// Returns when a later firing of the alert, which is closed by now, was last reported at its URL.
fn began_anew(record: &Record, histories: &Histories) -> Option<Ts> {
    let latest = history(histories, &url_and_alert(record)?).latest?;
    (latest.sender == record.firing.sender && latest.start > record.firing.start)
        .then_some(latest.reported)
}

fn is_same_alert(one: &Firing, other: &Firing) -> bool {
    one.sender == other.sender || one.has_same_start(other)
}

fn pages(record: &Record) -> bool {
    record.url.as_ref().is_some_and(|url| url.pages)
}
