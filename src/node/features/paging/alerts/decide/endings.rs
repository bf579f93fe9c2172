//! Ends the messages that have no alert left: gives them their last text, and resolves their pages.

use chat_protocol::Ts;
use chat_protocol::paging::report::Alert;

use super::listing::Listing;
use super::{Cause, Draft, PageChange, PostChange, identity};
use crate::features::paging::alerts::headings::{self, mention_line};
use crate::features::paging::alerts::text;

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
            self.close(index, |_, _| Some((Cause::Vanished, Ts(0))));
            let message = &self.messages[index];
            if message.has_unresolved_page() {
                let continued = cause == Cause::Moved;
                self.changes.pages.push(PageChange::Resolve {
                    message: message.nonce.clone(),
                    continued,
                });
            }
            if let Some(post) = message.shown() {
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
                    headings::resolved(&post.text, self.now.0 - post.sent.0)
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
