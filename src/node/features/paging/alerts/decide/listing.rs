//! A report, as it relates to the records that a node has.

use std::collections::{BTreeMap, BTreeSet};

use chat_markup::without_bot_mentions;
use chat_protocol::Ts;
use chat_protocol::cutting::cut_to_one_message;
use chat_protocol::paging::report::{Alert, Report};
use chat_protocol::register::alerts::{End, Record};
use chat_protocol::requests::{AlertKey, Firing};

use super::Reported;
use crate::features::paging::alerts::group::{Group, Message};
use crate::features::paging::alerts::headings::{mention_line, mentions_of};
use crate::support::injected_faults::{InjectedFault, is_injected};

pub(super) struct Listing<'a> {
    pub report: &'a Report,
    pub only_ends: bool,
    /// The time of the report.
    pub at: Ts,
    pub ends: Vec<End>,
    /// See [`Report::complete_until`].
    pub complete_until: Option<Ts>,
    /// The line above the report's pages.
    pub mentions: String,
    bots: &'a [String],
    /// The newest firing of each alert.
    newest: BTreeMap<&'a AlertKey, &'a Alert>,
    /// A resolved alert that counts as firing, because only alerts that the report leaves out still do.
    stand_in: Option<&'a AlertKey>,
    /// The report's sender, and its replicas, which are known by having sent the same alerts.
    senders: BTreeSet<u16>,
}

impl<'a> Listing<'a> {
    pub(super) fn new(reported: &Reported<'a>, group: &Group, at: Ts) -> Listing<'a> {
        let report = reported.report;
        let mut sorted = Vec::from_iter(&report.alerts);
        sorted.sort_by(|one, other| {
            (one.order(), one.is_firing()).cmp(&(other.order(), other.is_firing()))
        });
        let newest = BTreeMap::from_iter(sorted.iter().map(|alert| (&alert.key, *alert)));
        let recorded = group.messages.iter().flat_map(|message| &message.records);
        let known = Vec::from_iter(
            recorded
                .filter_map(|record| Some((&record.firing, *newest.get(&record.firing.labels)?))),
        );
        let replicas = known
            .iter()
            .filter(|(firing, alert)| firing.has_same_start(&report.firing(alert)));
        let needs_stand_in =
            report.left_out_firing() > 0 && !sorted.iter().any(|alert| alert.is_firing());
        let stand_in = known
            .last()
            .map(|(_, alert)| *alert)
            .or(sorted.last().copied());
        let mut listing = Listing {
            report,
            only_ends: reported.only_ends,
            at,
            ends: Vec::new(),
            complete_until: report.complete_until(),
            mentions: mentions_of(&report.urgent),
            bots: reported.bots,
            stand_in: stand_in.filter(|_| needs_stand_in).map(|alert| &alert.key),
            senders: replicas
                .map(|(firing, _)| firing.sender)
                .chain([report.sender])
                .collect(),
            newest,
        };
        if !(reported.only_ends && is_injected(InjectedFault::LimitsRecoveries)) {
            listing.ends = listing.read_ends(known.into_iter().map(|(firing, _)| firing));
        }
        listing
    }

    pub(super) fn firing(&self) -> impl Iterator<Item = &'a Alert> {
        self.newest
            .values()
            .copied()
            .filter(|alert| self.fires(alert))
    }

    /// Returns the report's alert for a firing that its sender has reported before.
    pub(super) fn alert_for(&self, firing: &Firing) -> Option<&'a Alert> {
        self.newest
            .get(&firing.labels)
            .copied()
            .filter(|_| self.senders.contains(&firing.sender))
    }

    /// Returns the name, labels and annotations of each alert for which the message pages, if the report has them all. The
    /// message's text would not do, because it also lists the group's earlier alerts.
    pub(super) fn subjects(&self, message: &Message) -> Option<Vec<String>> {
        if self.report.left_out_firing() > 0 {
            return None;
        }
        let paging = message
            .records
            .iter()
            .filter(|record| message.pages_for(record));
        paging
            .map(|record| {
                let alert = self.alert_for(&record.firing)?;
                let labels = alert
                    .labels
                    .iter()
                    .map(|(key, value)| format!("{key}={value}"));
                let parts = labels.chain(alert.annotations.values().cloned());
                Some(format!(
                    "{} {}",
                    self.report.name,
                    Vec::from_iter(parts).join(" ")
                ))
            })
            .collect()
    }

    pub(super) fn fires(&self, alert: &Alert) -> bool {
        alert.is_firing() || self.stand_in == Some(&alert.key)
    }

    /// Returns whether the record is from the report's URL. For 0.7.0, only its message can tell.
    pub(super) fn has_url_of(&self, message: &Message, record: &Record) -> bool {
        match (&record.url, message.shown()) {
            (Some(url), _) => url.key == self.report.url || is_injected(InjectedFault::IgnoresUrls),
            (None, Some(post)) if message.is_paging => {
                mention_line(&post.text).eq_ignore_ascii_case(&self.mentions)
            }
            (None, _) => true,
        }
    }

    /// Returns whether the report lacks the alert, although it is late enough and from the same sender.
    pub(super) fn lacks(&self, firing: &Firing, complete_until: Ts) -> bool {
        self.senders.contains(&firing.sender)
            && !self.newest.contains_key(&firing.labels)
            && complete_until >= firing.start
    }

    /// Returns the whole text of a message, from its line of mentions and what the report says.
    pub(super) fn text(&self, mentions: &str, quoted: &str) -> String {
        cut_to_one_message(format!(
            "{mentions}{}",
            without_bot_mentions(quoted, self.bots)
        ))
    }

    fn read_ends<'r>(&self, recorded: impl Iterator<Item = &'r Firing>) -> Vec<End> {
        let of_replicas = recorded.filter(|firing| self.senders.contains(&firing.sender));
        let first_senders =
            BTreeMap::from_iter(of_replicas.map(|firing| (&firing.labels, firing.sender)));
        let resolved = self.newest.values().filter(|alert| !self.fires(alert));
        let mut ends = Vec::from_iter(resolved.map(|alert| {
            End {
                firing: Firing {
                    sender: first_senders
                        .get(&alert.key)
                        .copied()
                        .unwrap_or(self.report.sender),
                    ..self.report.firing(alert)
                },
                until: alert.start.map_or(Firing::START_MAX, |_| alert.last_time()),
                at: self.at,
            }
        }));
        let ends_group = !self.report.is_firing() && !is_injected(InjectedFault::IgnoresGroupEnds);
        if let Some(until) = self.complete_until.filter(|_| ends_group) {
            ends.extend(self.senders.iter().map(|sender| End {
                firing: Firing {
                    labels: End::whole_group(*sender),
                    start: Firing::UNDATED,
                    sender: *sender,
                },
                until,
                at: self.at,
            }));
        }
        ends
    }
}
