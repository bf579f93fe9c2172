//! Places the firing alerts of a report.
//!
//! An alert belongs to the message that first announced it at its URL. New alerts that page get a new message, because
//! nobody should acknowledge alerts that they never saw. A URL judges only its own records.

use std::collections::BTreeSet;
use std::time::Duration;

use chat_protocol::paging::report::{Alert, ReportKind};
use chat_protocol::register::alerts::{LeftOut, Record, RecordStatus, RecordedUrl};
use chat_protocol::requests::AlertKey;
use chat_protocol::time::days;

use super::listing::Listing;
use super::merged::has_fired_again;
use super::{Cause, Draft, PageChange, identity};
use crate::features::paging::alerts::group::{Ends, Message};
use crate::features::paging::alerts::text;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// An alert without a start that is reported after so long a pause is a new firing. Otherwise one lost recovery would
/// keep an acknowledged alert from ever paging again.
pub(super) const PAUSE: Duration = Duration::from_hours(1);

/// A trigger without a key is a copy, or its sender's retry, only for so long.
const COPY_WITHIN: Duration = Duration::from_mins(1);

/// A message whose alerts are all missing ends after a day, so that a group which always fires collects none.
const STALE: Duration = days(1);

/// A repeat that changes no text edits its message this often, because 0.7.0 finds pauses by the edits.
const EDIT_INTERVAL: Duration = Duration::from_mins(15);

impl Draft {
    pub(super) fn take_firing(&mut self, listing: &Listing<'_>, ends: &Ends, left_out: LeftOut) {
        self.adopt_records(listing);
        self.note_fall(listing);
        // A new alert that the report leaves out shows only in their number.
        let mut has_grown = self.note_left_out(listing, left_out);
        let mut stopped = BTreeSet::new();
        let mut repeated = Vec::new();
        for index in (0..self.messages.len()).rev() {
            let message = &self.messages[index];
            // Only the newest message of the report's alerts makes way.
            let is_outgrown = has_grown && listed(listing, message).next().is_some();
            has_grown &= !is_outgrown;
            if message.over_since().is_none()
                && message.page.as_ref().is_some_and(|page| page.has_stopped)
            {
                stopped.extend(listed(listing, message).map(|(_, alert)| &alert.key));
            }
            self.close_replaced(index, listing, ends, is_outgrown);
            self.close_vanished(index, listing);
            if listed(listing, &self.messages[index]).next().is_some() {
                repeated.push(index);
            }
        }
        let shown = BTreeSet::from_iter(repeated.iter().flat_map(|index| {
            listed(listing, &self.messages[*index]).map(|(_, alert)| &alert.key)
        }));
        let is_overtaken =
            |alert: &Alert| ends.ended_at(&listing.report.firing(alert)) > Some(listing.at);
        let news = Vec::from_iter(
            listing
                .firing()
                .filter(|alert| !shown.contains(&alert.key) && !is_overtaken(alert)),
        );
        self.show(listing, &repeated, &news, &stopped);
        for index in repeated {
            self.note_repeats(index, listing);
        }
    }

    /// Gives the records of 0.7.0 the URL that reports them.
    fn adopt_records(&mut self, listing: &Listing<'_>) {
        // That version edits only one of the group's messages at each report.
        let of_report = self
            .messages
            .iter()
            .filter(|message| listed(listing, message).next().is_some());
        let last_edit = of_report
            .filter_map(|message| Some(message.post.as_ref()?.changed))
            .max();
        let reported = last_edit.map_or(listing.at, |time| time.min(listing.at));
        for message in &mut self.messages {
            for place in 0..message.records.len() {
                let record = &message.records[place];
                let Some(alert) =
                    own_alert(listing, message, record).filter(|_| record.url.is_none())
                else {
                    continue;
                };
                // Only an event's severity can have changed.
                let pages = message.is_paging && (alert.pages || listing.report.is_event());
                let record = &mut message.records[place];
                record.url = Some(RecordedUrl {
                    key: listing.report.url.clone(),
                    pages,
                });
                record.reported = Some(reported);
                record.is_critical = is_critical(alert);
                self.changes
                    .rows
                    .extend(self.id.record_rows(&message.nonce, record));
            }
        }
    }

    /// Only an event's severity can change. A node that has missed this report learns from the row that a later one is a rise.
    fn note_fall(&mut self, listing: &Listing<'_>) {
        let report = listing.report;
        if report.is_event() && !report.urgent.is_empty() {
            for alert in listing.firing().filter(|alert| !alert.pages) {
                self.changes
                    .rows
                    .push(self.id.fell_row(&report.url, &alert.key, listing.at));
            }
        }
    }

    /// Returns whether the report leaves out more alerts than the last one.
    fn note_left_out(&mut self, listing: &Listing<'_>, last: LeftOut) -> bool {
        let report = listing.report;
        let count = if report.is_firing() {
            report.left_out.min(LeftOut::COUNT_MAX)
        } else {
            0
        };
        if count == last.count || listing.at < last.at {
            return false;
        }
        let at = listing.at.max(last.at + Duration::from_millis(1));
        self.changes
            .rows
            .push(self.id.left_out_row(&report.url, LeftOut { count, at }));
        count > last.count
    }

    /// Closes the records whose alerts need a new message.
    fn close_replaced(
        &mut self,
        index: usize,
        listing: &Listing<'_>,
        ends: &Ends,
        is_outgrown: bool,
    ) {
        let now = self.now;
        let moved = (Cause::Moved, listing.at);
        let message = &self.messages[index];
        let replaced = listed(listing, message).filter(|(record, alert)| {
            (is_outgrown && message.reported(record, now) <= listing.at)
                || !self.is_repeat(listing, message, record, alert, ends)
        });
        let replaced = BTreeSet::from_iter(replaced.map(|(_, alert)| &alert.key));
        self.close(index, |_, record| {
            replaced.contains(&record.firing.labels).then_some(moved)
        });
        // Alerts of lower severity join a page, but no page gets a text that has only those.
        let message = &self.messages[index];
        if message.is_paging
            && !listed(listing, message).any(|(record, _)| message.pages_for(record))
        {
            self.close(index, |message, record| {
                own_alert(listing, message, record).map(|_| moved)
            });
        }
    }

    /// Returns whether the report only repeats what the message has announced.
    fn is_repeat(
        &self,
        listing: &Listing<'_>,
        message: &Message,
        record: &Record,
        alert: &Alert,
        ends: &Ends,
    ) -> bool {
        let firing = listing.report.firing(alert);
        // Alertmanager may move the start of an alert back, so only a later start is another firing.
        if !firing.is_undated() && firing.start > record.firing.start {
            return is_injected(InjectedFault::IgnoresLaterStarts);
        }
        let reported = message.reported(record, self.now);
        if reported > listing.at || message.over_since() > Some(listing.at) {
            // A later report or a person has decided since.
            return true;
        }
        let Some(post) = &message.post else {
            return false;
        };
        let has_paused = alert.start.is_none() && listing.at.since(reported) > PAUSE;
        let is_copy = listing.at.since(post.sent) <= COPY_WITHIN
            && (reported == listing.at || message.acknowledged_by().is_none());
        let has_stopped = alert.pages && message.page.as_ref().is_some_and(|page| page.has_stopped);
        let has_risen =
            alert.pages && is_critical(alert) && !record.is_critical && record.url.is_some();
        record.status == RecordStatus::Open
            && !has_risen
            && message.over_since().is_none()
            && (message.pages_for(record) == alert.pages
                || is_injected(InjectedFault::IgnoresSeverities))
            && (is_copy || listing.report.kind != ReportKind::KeylessEvent)
            && (!has_paused || is_injected(InjectedFault::IgnoresAlertPauses))
            && !has_stopped
            && !has_fired_again(message, record, ends, &self.histories, self.now)
    }

    /// A missing alert may be silenced for a moment. So it ends its message only with another one, or after a day.
    fn close_vanished(&mut self, index: usize, listing: &Listing<'_>) {
        let now = self.now;
        let message = &self.messages[index];
        let Some(until) = listing.complete_until else {
            return;
        };
        let is_missing = |record: &Record| {
            listing.has_url_of(message, record)
                && listing.lacks(&record.firing, until)
                && message.reported(record, now) < listing.at
        };
        let is_stale = |record: &Record| until > record.firing.start + STALE;
        if message.deciding_records().next().is_some()
            && message.deciding_records().all(is_missing)
            && (self.closed.contains_key(&index) || message.deciding_records().all(is_stale))
        {
            self.close(index, |_, _| Some((Cause::Vanished, listing.at)));
        }
    }

    /// Sends or edits the one message that shows the whole group. `repeated` has the newest message first.
    fn show(
        &mut self,
        listing: &Listing<'_>,
        repeated: &[usize],
        news: &[&Alert],
        stopped: &BTreeSet<&AlertKey>,
    ) {
        let records = Vec::from_iter(news.iter().map(|alert| Record {
            firing: listing.report.firing(alert),
            url: Some(RecordedUrl {
                key: listing.report.url.clone(),
                pages: alert.pages,
            }),
            reported: Some(listing.at),
            is_critical: is_critical(alert),
            status: RecordStatus::Open,
        }));
        let paging = Vec::from_iter(news.iter().filter(|alert| alert.pages));
        let mut usable = repeated
            .iter()
            .copied()
            .filter(|index| self.messages[*index].over_since().is_none());
        let page = usable.clone().find(|index| self.messages[*index].is_paging);
        let current = page.or_else(|| usable.next().filter(|_| news.is_empty()));
        if let Some(index) = current.filter(|_| paging.is_empty()) {
            return self.update(index, listing, records);
        }
        let is_news = |alert: &Alert| !stopped.contains(&alert.key);
        let Some(leading) = news
            .iter()
            .max_by_key(|alert| (alert.pages, is_news(alert), alert.start))
        else {
            return;
        };
        let mentions = if leading.pages { &listing.mentions } else { "" };
        let text = listing.text(
            mentions,
            &text::whole_report(listing.report, Some(leading), ""),
        );
        let firings = identity(records.iter().map(|record| &record.firing));
        let url = &listing.report.url;
        let generations = records
            .iter()
            .map(|record| self.generation(url, &record.firing));
        let mut generation = generations.fold(0, u64::wrapping_add);
        if is_injected(InjectedFault::CopiesPageAgain) {
            generation = self.now.0.unsigned_abs();
        }
        let critical = records.iter().filter(|record| record.is_critical).count();
        let nonce = self.send(
            &format!("{} {generation} {critical} {firings}", url.as_str()),
            text,
            records,
        );
        if leading.pages && !is_news(leading) {
            self.continuing = Some(nonce);
        }
    }

    /// Edits a message whose alerts are repeated, and adds the records of alerts that do not page.
    fn update(&mut self, index: usize, listing: &Listing<'_>, records: Vec<Record>) {
        let message = &mut self.messages[index];
        let is_latest =
            listed(listing, message).any(|(record, _)| record.reported <= Some(listing.at));
        let leading = listed(listing, message)
            .map(|(_, alert)| alert)
            .max_by_key(|alert| (alert.pages, alert.start));
        for record in &records {
            self.changes
                .rows
                .extend(self.id.record_rows(&message.nonce, record));
        }
        message.records.extend(records);
        if message.acknowledged_by().is_some() {
            self.changes.pages.push(PageChange::Remind {
                message: message.nonce.clone(),
            });
        }
        let Some(post) = message.shown().filter(|_| is_latest) else {
            return;
        };
        let mentions = if message.is_paging {
            &listing.mentions
        } else {
            ""
        };
        let text = listing.text(
            mentions,
            &text::whole_report(listing.report, leading, &post.text),
        );
        if text != post.text || self.now.since(post.changed) >= EDIT_INTERVAL {
            self.edit(index, text);
        }
    }

    fn note_repeats(&mut self, index: usize, listing: &Listing<'_>) {
        let message = &mut self.messages[index];
        for place in 0..message.records.len() {
            let record = &message.records[place];
            let alert = own_alert(listing, message, record);
            if let Some(alert) = alert.filter(|_| record.reported < Some(listing.at)) {
                let record = &mut message.records[place];
                record.reported = Some(listing.at);
                record.is_critical = is_critical(alert);
                self.changes
                    .rows
                    .extend(self.id.reported_row(&message.nonce, record));
            }
        }
    }
}

fn is_critical(alert: &Alert) -> bool {
    alert
        .labels
        .get("severity")
        .is_some_and(|severity| severity.eq_ignore_ascii_case("critical"))
}

/// Returns the message's records of the report's URL whose alerts the report lists as firing.
fn listed<'a, 'm>(
    listing: &'m Listing<'a>,
    message: &'m Message,
) -> impl Iterator<Item = (&'m Record, &'a Alert)> {
    message
        .records
        .iter()
        .filter_map(move |record| Some((record, own_alert(listing, message, record)?)))
}

fn own_alert<'a>(listing: &Listing<'a>, message: &Message, record: &Record) -> Option<&'a Alert> {
    let alert = listing.alert_for(&record.firing)?;
    (listing.fires(alert) && listing.has_url_of(message, record)).then_some(alert)
}
