//! Ends the messages that have no alert left: gives them their last text, and resolves their pages.

use std::time::Duration;

use chat_protocol::paging::report::Alert;
use chat_protocol::time::days;

use super::listing::Listing;
use super::{Cause, Draft, PageChange, PostChange, identity, is_recent};
use crate::features::paging::alerts::group::Message;
use crate::features::paging::alerts::headings::{self, mention_line};
use crate::features::paging::alerts::text;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// The records of an alert without a page are closed after so long without a report, so that no group grows for good.
const FORGOTTEN: Duration = days(30);

impl Draft {
    pub(super) fn end_messages(&mut self, listing: Option<&Listing<'_>>) {
        let mut ended = Vec::new();
        for (index, message) in self.messages.iter().enumerate().rev() {
            let closed = self.closed.get(&index).into_iter().flatten();
            let cause = closed.map(|(_, cause)| *cause).max();
            let is_deleted = message.post.is_some() && message.shown().is_none();
            if message.deciding_records().next().is_none() && message.is_recorded {
                // Without a cause, another node has closed the records before it knew of the page, or has failed then.
                let left_open = message.has_unresolved_page().then_some(Cause::Recovered);
                ended.extend(cause.or(left_open).map(|cause| (index, cause)));
            } else if listing.is_some_and(|listing| ends_unrecorded_page(listing, message)) {
                ended.push((index, Cause::Recovered));
            } else if is_deleted && message.has_unresolved_page() {
                self.changes.pages.push(PageChange::Resolve {
                    message: message.nonce.clone(),
                    continued: true,
                });
            }
        }
        ended.sort_by_key(|(_, cause)| *cause != Cause::Recovered);

        // If nothing fires, one message shows the whole report.
        let mut unshown = listing.filter(|listing| !listing.report.is_firing());
        for (index, cause) in ended {
            self.close_remaining(index);
            let message = &self.messages[index];
            let is_kept = is_injected(InjectedFault::KeepsAcknowledgedPages)
                && message.acknowledged_by().is_some();
            if message.has_unresolved_page() && !is_kept {
                self.resolve(index, cause == Cause::Moved);
            }
            if let Some(post) = self.messages[index].shown() {
                let shows_report = unshown
                    .take_if(|listing| self.concerns(listing, index))
                    .is_some();
                let text = self.last_text(index, cause, listing, shows_report);
                if let Some(text) = text.filter(|text| *text != post.text) {
                    self.edit(index, text);
                }
            }
        }
        if let Some(listing) = unshown.filter(|listing| self.has_new_end && !listing.only_ends) {
            let firings = identity(listing.ends.iter().map(|end| &end.firing));
            let until = listing
                .ends
                .iter()
                .map(|end| end.until)
                .min()
                .unwrap_or_default();
            let message = self.nonce(&format!("resolved {firings} {}", until.0));
            let text = listing.text("", &text::whole_report(listing.report, None, ""));
            self.changes.posts.push(PostChange::Send { message, text });
        }
    }

    /// Resolves the pages whose messages have expired. Their records stay open: if this node only lags behind, another
    /// one pages again for them.
    pub(super) fn resolve_expired(&mut self) {
        for index in 0..self.messages.len() {
            let message = &self.messages[index];
            let has_expired = message.post.is_none() && !is_recent(message, self.now);
            let has_ended = message.is_recorded && message.deciding_records().next().is_none();
            if has_expired && message.has_unresolved_page() && !has_ended {
                self.resolve(index, true);
            }
        }
    }

    /// The messages keep their texts, because nothing says that their alerts have ended.
    pub(super) fn forget_old_records(&mut self) {
        for index in 0..self.messages.len() {
            let message = &self.messages[index];
            let waits = message.is_paging && message.page.is_none() && message.shown().is_some();
            let is_old = message
                .last_report()
                .is_some_and(|time| time < self.now - FORGOTTEN);
            if is_old && !waits && !message.has_unresolved_page() {
                self.close_remaining(index);
            }
        }
    }

    /// Closes each of the message's records as of its last report.
    fn close_remaining(&mut self, index: usize) {
        self.close(index, |_, record| {
            Some((Cause::Vanished, record.reported.unwrap_or_default()))
        });
    }

    fn resolve(&mut self, index: usize, continued: bool) {
        let message = self.messages[index].nonce.clone();
        self.changes
            .rows
            .push(self.id.resolved_by_node_row(&message));
        self.changes
            .pages
            .push(PageChange::Resolve { message, continued });
    }

    /// Returns whether the report is about the alerts that have just left the message. Others may share its group's key.
    fn concerns(&self, listing: &Listing<'_>, index: usize) -> bool {
        let mut closed = self.closed.get(&index).into_iter().flatten();
        closed.any(|(firing, _)| {
            listing.alert_for(firing).is_some()
                || listing
                    .complete_until
                    .is_some_and(|until| listing.lacks(firing, until))
        })
    }

    fn last_text(
        &self,
        index: usize,
        cause: Cause,
        listing: Option<&Listing<'_>>,
        shows_report: bool,
    ) -> Option<String> {
        let post = self.messages[index].shown()?;
        // The text stays if the report cannot stand for it: a `resolve` lacks it, and the next alert without a start may
        // be about something else.
        let has_undated_alert = |listing: &Listing<'_>| {
            listing
                .report
                .alerts
                .iter()
                .any(|alert| alert.start.is_none())
        };
        let listing = listing.filter(|listing| {
            self.concerns(listing, index)
                && !listing.report.is_event()
                && !(cause == Cause::Moved && has_undated_alert(listing))
        });
        let Some(listing) = listing else {
            return match cause {
                Cause::Moved => headings::continued(&post.text),
                Cause::Recovered | Cause::Vanished => {
                    headings::resolved(&post.text, self.now.offset_us(post.sent))
                }
            };
        };
        let report = listing.report;
        let quoted = match (cause, self.newest_resolved(index, listing)) {
            _ if shows_report => text::whole_report(report, None, &post.text),
            (Cause::Moved, _) => text::continued(report),
            (_, Some(alert)) => text::resolved_up_to(report, alert, &post.text),
            (_, None) => text::vanished(report),
        };
        // The line of mentions stays, because it says whom to page if a later report of these alerts turns up.
        Some(listing.text(mention_line(&post.text), &quoted))
    }

    fn newest_resolved<'a>(&self, index: usize, listing: &Listing<'a>) -> Option<&'a Alert> {
        let closed = self.closed.get(&index)?.iter();
        let alerts = closed.filter_map(|(firing, _)| listing.alert_for(firing));
        alerts
            .filter(|alert| !alert.is_firing())
            .max_by_key(|alert| alert.order())
    }
}

/// A damaged database stores no records. Such a page ends when nothing fires in its group any more.
fn ends_unrecorded_page(listing: &Listing<'_>, message: &Message) -> bool {
    let Some(page) = message.page.as_ref().filter(|_| !message.is_recorded) else {
        return false;
    };
    let is_covered = listing.report.is_event() || listing.complete_until >= Some(page.since);
    !listing.report.is_firing()
        && page.resolved_at.is_none()
        && page.since < listing.at
        && is_covered
}
