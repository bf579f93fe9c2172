//! Stories at nodes in memory, which know of each other only when they meet.

use std::ops::Range;

use chat_protocol::paging::report::{Alert, ReportKind};
use chat_protocol::requests::AlertKey;
use chat_protocol::{RoomKey, RoomName, VersionVector};

use super::*;
use crate::features::paging::alerts::group::{Page, Source};
use crate::features::paging::alerts::samples::{firing, minute, pairs, report, resolved};
use crate::store::StoreError;

/// In minutes.
const DAY: i64 = 24 * 60;

#[derive(Clone, Default)]
struct Node {
    rows: BTreeMap<Uid, VersionVector>,
    posts: BTreeMap<Nonce, Post>,
    pages: BTreeMap<Nonce, Page>,
    is_full: bool,
}

fn group() -> AlertGroup {
    let ops = RoomKey::Room(RoomName::parse("ops").unwrap());
    AlertGroup {
        key: AlertKey::of("group"),
        room: ops,
    }
}

fn ann() -> Uid {
    Uid::parse("uidann").unwrap()
}

fn event(alert: Alert) -> Report {
    Report {
        kind: ReportKind::Event,
        ..report(&[Alert {
            start: None,
            ..alert
        }])
    }
}

fn loose(alert: Alert) -> Report {
    Report {
        kind: ReportKind::Loose,
        ..report(&[alert])
    }
}

fn trigger() -> Report {
    event(firing("db1"))
}

fn resolve() -> Report {
    event(resolved("db1"))
}

fn warning() -> Report {
    event(Alert {
        pages: false,
        ..firing("db1")
    })
}

/// Returns a trigger that pages although it is not critical.
fn error() -> Report {
    event(Alert {
        labels: pairs(&[("severity", "error")]),
        ..firing("db1")
    })
}

fn at_url_of(name: &str, report: Report) -> Report {
    Report {
        url: AlertKey::of(name),
        urgent: vec![name.to_owned()],
        ..report
    }
}

impl Node {
    fn take(&mut self, report: &Report, at: i64) -> Changes {
        self.decide(
            Some(&Reported {
                report,
                only_ends: false,
                bots: &[],
            }),
            at,
        )
    }

    fn decide(&mut self, reported: Option<&Reported<'_>>, at: i64) -> Changes {
        let now = minute(at);
        let group = Group::load(
            &group(),
            reported.map(|reported| reported.report),
            self,
            now,
        )
        .unwrap();
        let changes = decide(group, reported, now);
        for post in &changes.posts {
            match post {
                PostChange::Send { message, text } => {
                    let post = Post {
                        sent: now,
                        changed: now,
                        text: text.clone(),
                        deleted_at: None,
                    };
                    self.posts.entry(message.clone()).or_insert(post);
                }
                PostChange::Edit { message, text } => {
                    let post = self.posts.get_mut(message).unwrap();
                    (post.changed, post.text) = (now, text.clone());
                }
            }
        }
        self.store(&changes.rows);
        for change in &changes.pages {
            let page = self.pages.get_mut(change.message());
            match (change, page) {
                (PageChange::Begin { message, .. }, None) if !self.is_full => {
                    let page = Page {
                        since: now,
                        resolved_at: None,
                        acknowledged_by: None,
                        was_reopened: false,
                        has_stopped: false,
                        names_group: true,
                    };
                    self.pages.insert(message.clone(), page);
                }
                (PageChange::Adopt { .. }, Some(page)) => page.names_group = true,
                (PageChange::Resolve { .. }, Some(page)) => page.resolved_at = Some(now),
                (PageChange::Acknowledge { by, .. }, Some(page)) => {
                    page.acknowledged_by = Some(by.clone())
                }
                _ => {}
            }
        }
        changes
    }

    fn store(&mut self, rows: &[SoftRow]) {
        for row in rows {
            if let SoftRow::Read {
                uid, origin, seq, ..
            } = row
            {
                self.rows
                    .entry(uid.clone())
                    .or_default()
                    .advance(origin, *seq);
            }
        }
    }

    /// Merges the other node's data, and runs the job. A second run must find nothing to do.
    fn meet(&mut self, other: &Node, at: i64) {
        for (dummy, rows) in &other.rows {
            let own = self.rows.entry(dummy.clone()).or_default();
            for (origin, value) in rows.iter() {
                own.advance(origin, value);
            }
        }
        for (nonce, post) in &other.posts {
            let own = self.posts.entry(nonce.clone()).or_insert(post.clone());
            if post.changed > own.changed {
                *own = post.clone();
            }
        }
        for (nonce, page) in &other.pages {
            let own = self.pages.entry(nonce.clone()).or_insert(page.clone());
            own.resolved_at = own.resolved_at.or(page.resolved_at);
            own.acknowledged_by = own.acknowledged_by.take().or(page.acknowledged_by.clone());
        }
        self.decide(None, at);
        let again = self.decide(None, at);
        assert!(
            again.posts.is_empty() && again.rows.is_empty() && again.pages.is_empty(),
            "{again:?}"
        );
    }

    /// Stores a page as 0.7.0 does.
    fn with_old_page(report: &Report, has_stopped: bool) -> Node {
        let mut node = Node::default();
        let nonce = Nonce::parse("5f0c2a9e41b7d3688c1e0a47").unwrap();
        node.store(
            &group()
                .untimed_rows(&nonce, &[report.firing(&report.alerts[0])], true)
                .unwrap(),
        );
        let text = "@ann\n🔥 firing: **DiskFull**".to_owned();
        node.posts.insert(
            nonce.clone(),
            Post {
                sent: minute(0),
                changed: minute(0),
                text,
                deleted_at: None,
            },
        );
        node.pages.insert(
            nonce,
            Page {
                since: minute(0),
                resolved_at: None,
                acknowledged_by: None,
                was_reopened: false,
                has_stopped,
                names_group: false,
            },
        );
        node
    }

    fn unresolved(&mut self) -> impl Iterator<Item = &mut Page> {
        self.pages
            .values_mut()
            .filter(|page| page.resolved_at.is_none())
    }

    fn acknowledge(&mut self) {
        self.unresolved()
            .for_each(|page| page.acknowledged_by = Some(ann()));
    }

    fn resolve_by_hand(&mut self, at: i64) {
        self.unresolved()
            .for_each(|page| page.resolved_at = Some(minute(at)));
    }

    /// Returns the states of the pages, the oldest first.
    fn states(&self) -> Vec<&str> {
        let mut pages = Vec::from_iter(&self.pages);
        pages.sort_by_key(|(nonce, _)| self.posts[*nonce].sent);
        let state = |page: &Page| match (page.resolved_at, &page.acknowledged_by) {
            (Some(_), _) => "resolved",
            (None, Some(_)) => "acknowledged",
            (None, None) => "open",
        };
        pages.into_iter().map(|(_, page)| state(page)).collect()
    }

    fn newest_text(&self) -> &str {
        &self
            .posts
            .values()
            .max_by_key(|post| post.sent)
            .unwrap()
            .text
    }
}

impl Source for Node {
    fn firing_records(&self) -> Result<Vec<Uid>, StoreError> {
        let mut dummies = self.dummies_in(group().records())?;
        dummies.retain(|dummy| {
            self.rows[dummy]
                .iter()
                .any(|(_, value)| Record::is_indexed(value))
        });
        Ok(dummies)
    }

    fn dummies_in(&self, range: Range<String>) -> Result<Vec<Uid>, StoreError> {
        Ok(self
            .rows
            .keys()
            .filter(|dummy| range.contains(&dummy.to_string()))
            .cloned()
            .collect())
    }

    fn rows(&self, dummy: &Uid) -> Result<VersionVector, StoreError> {
        Ok(self.rows.get(dummy).cloned().unwrap_or_default())
    }

    fn post(&self, message: &Nonce) -> Result<Option<Post>, StoreError> {
        Ok(self.posts.get(message).cloned())
    }

    fn page(&self, message: &Nonce) -> Result<Option<Page>, StoreError> {
        Ok(self.pages.get(message).cloned())
    }

    fn unresolved_pages(&self) -> Vec<Nonce> {
        let unresolved = self
            .pages
            .iter()
            .filter(|(_, page)| page.names_group && page.resolved_at.is_none());
        unresolved.map(|(nonce, _)| nonce.clone()).collect()
    }
}

#[test]
fn a_recovery_at_a_node_that_lacks_the_trigger_ends_the_page_and_the_next_firing_pages() {
    for (trigger, resolve) in [
        (trigger(), resolve()),
        (report(&[firing("db1")]), report(&[resolved("db2")])),
    ] {
        let [mut one, mut other] = [Node::default(), Node::default()];
        one.take(&trigger, 0);
        one.acknowledge();
        other.take(&resolve, 1);
        one.meet(&other, 2);
        assert_eq!(one.states(), ["resolved"]);
        assert!(
            one.posts
                .values()
                .all(|post| post.text.contains("✅ resolved"))
        );
        one.take(&trigger, 3);
        assert_eq!(one.states(), ["resolved", "open"]);
    }
}

#[test]
fn a_firing_that_was_taken_for_a_repeat_pages_once_its_node_learns_of_the_end_before_it() {
    for knows_trigger in [false, true] {
        let mut one = Node::default();
        one.take(&trigger(), 0);
        one.acknowledge();
        let mut other = if knows_trigger {
            one.clone()
        } else {
            Node::default()
        };
        other.take(&resolve(), 1);
        one.take(&trigger(), 2);
        one.meet(&other, 3);
        assert_eq!(one.states(), ["resolved", "open"]);
        assert!(one.newest_text().starts_with("@ann\n🔥 firing: "));
    }
}

#[test]
fn a_late_recovery_ends_no_later_firing() {
    let [mut one, mut other] = [Node::default(), Node::default()];
    one.take(
        &report(&[Alert {
            start: Some(minute(63)),
            ..firing("db1")
        }]),
        70,
    );
    other.take(&report(&[resolved("db1")]), 71);
    one.meet(&other, 72);
    assert_eq!(one.states(), ["open"]);
}

#[test]
fn a_request_that_a_frozen_node_handles_late_undoes_no_later_report() {
    for (first, second, states) in [
        (trigger(), resolve(), &[][..]),
        (resolve(), trigger(), &["open"]),
    ] {
        let mut node = Node::default();
        node.take(&second, 1);
        node.take(
            &Report {
                time: Some(minute(0)),
                ..first
            },
            2,
        );
        assert_eq!(node.states(), states);
    }
}

#[test]
fn a_report_counts_after_one_that_a_fast_clock_has_dated() {
    let mut node = Node::default();
    node.take(&trigger(), 30);
    node.take(&resolve(), 1);
    assert_eq!(node.states(), ["resolved"]);
    node.take(&trigger(), 2);
    assert_eq!(node.unresolved().count(), 1);
}

#[test]
fn each_url_pages_its_own_people_and_only_a_recovery_ends_the_page_of_another() {
    let mut node = Node::default();
    node.take(&trigger(), 0);
    node.take(&at_url_of("bo", trigger()), 1);
    assert!(node.newest_text().starts_with("@bo\n"));
    node.take(&at_url_of("room", warning()), 2);
    assert_eq!(node.states(), ["open"; 2]);
    for url in ["room", "bo"] {
        node.take(&at_url_of(url, resolve()), 3);
    }
    assert_eq!((node.states(), node.posts.len()), (vec!["resolved"; 2], 3));
}

#[test]
fn a_later_start_ends_the_page_also_if_it_has_vanished_before_the_nodes_meet() {
    let since = |host, start| Alert {
        start: Some(minute(start)),
        ..firing(host)
    };
    let [mut one, mut other] = [Node::default(), Node::default()];
    one.take(&report(&[firing("db1")]), 0);
    other.take(&report(&[since("db1", 1), since("db2", 1)]), 1);
    other.take(&report(&[since("db2", 2)]), 2);
    one.meet(&other, 3);
    assert_eq!(one.states(), ["resolved", "resolved", "open"]);

    // Alertmanager may move a start back.
    one.take(&report(&[firing("db1"), since("db2", 2)]), 4);
    one.meet(&other, 5);
    assert_eq!(one.states(), ["resolved", "resolved", "open", "open"]);
}

#[test]
fn a_severity_that_falls_ends_the_page_also_across_a_partition_and_a_rise_pages_again() {
    let [mut one, mut other] = [Node::default(), Node::default()];
    one.take(&trigger(), 0);
    one.acknowledge();
    other.take(&warning(), 1);
    one.meet(&other, 2);
    assert_eq!(one.states(), ["resolved"]);
    one.take(&trigger(), 3);
    assert_eq!(one.states(), ["resolved", "open"]);
}

#[test]
fn an_acknowledged_alert_without_a_start_pages_again_only_after_an_hour_without_a_repeat() {
    let mut node = Node::default();
    node.take(&trigger(), 0);
    node.acknowledge();
    node.take(&trigger(), 60);
    assert_eq!(node.states(), ["acknowledged"]);
    node.take(&trigger(), 121);
    assert_eq!(node.states(), ["resolved", "open"]);
}

#[test]
fn after_a_person_has_resolved_a_page_only_a_later_report_pages_again_at_whichever_node() {
    for (reported, states) in [(1, &["resolved"][..]), (3, &["resolved", "open"])] {
        let mut one = Node::default();
        one.take(&trigger(), 0);
        let mut other = one.clone();
        one.resolve_by_hand(2);
        other.take(&trigger(), reported);
        one.meet(&other, 4);
        assert_eq!(one.states(), states);
    }
}

#[test]
fn copies_at_two_nodes_make_one_page() {
    let [mut one, mut other] = [Node::default(), Node::default()];
    one.take(&trigger(), 0);
    other.take(&trigger(), 1);
    one.meet(&other, 2);
    assert_eq!(one.states(), ["open"]);
}

#[test]
fn one_acknowledgement_takes_a_twin_but_no_page_with_a_further_alert() {
    for (acknowledged, states) in [(0, ["acknowledged", "open"]), (1, ["acknowledged"; 2])] {
        let mut nodes = [Node::default(), Node::default()];
        nodes[0].take(&report(&[firing("db1")]), 0);
        nodes[1].take(&report(&[firing("db1"), firing("db2")]), 1);
        nodes[acknowledged].acknowledge();
        let [mut one, other] = nodes;
        one.meet(&other, 2);
        assert_eq!(one.states(), states);
    }
}

#[test]
fn a_trigger_without_a_key_is_a_copy_for_a_minute() {
    let keyless = Report {
        kind: ReportKind::KeylessEvent,
        ..trigger()
    };
    let mut node = Node::default();
    for at in [0, 1, 2] {
        node.take(&keyless, at);
    }
    assert_eq!(node.states(), ["resolved", "open"]);
}

#[test]
fn an_alert_that_waits_pages_when_there_is_room_unless_it_has_ended() {
    let mut node = Node {
        is_full: true,
        ..Node::default()
    };
    node.take(&report(&[firing("db1")]), 0);
    node.take(&report(&[firing("db1"), firing("db2")]), 1);
    node.take(&report(&[resolved("db1"), firing("db2")]), 2);
    node.is_full = false;
    node.decide(None, 3);
    assert_eq!(node.states(), ["open"]);
}

#[test]
fn a_page_that_arrives_after_its_alert_has_ended_is_resolved() {
    let mut one = Node {
        is_full: true,
        ..Node::default()
    };
    one.take(&trigger(), 0);
    let mut other = Node {
        is_full: false,
        ..one.clone()
    };
    one.take(&resolve(), 1);
    other.decide(None, 2);
    one.meet(&other, 3);
    assert_eq!(one.states(), ["resolved"]);
}

#[test]
fn over_the_rate_limit_only_the_recoveries_of_a_report_count() {
    let mut node = Node::default();
    node.take(&report(&[firing("db1")]), 0);
    let mixed = report(&[resolved("db1"), firing("db2")]);
    let changes = node.decide(
        Some(&Reported {
            report: &mixed,
            only_ends: true,
            bots: &[],
        }),
        1,
    );
    assert!(changes.ends_open_alert);
    assert_eq!(node.states(), ["resolved"]);
}

#[test]
fn a_page_of_the_previous_release_keeps_its_message_and_ends_with_its_recovery() {
    let mut node = Node::with_old_page(&trigger(), false);
    node.decide(None, 1);
    assert!(node.unresolved().all(|page| page.names_group));
    node.take(&at_url_of("room", warning()), 2);
    node.take(&trigger(), 3);
    assert_eq!(node.states(), ["open"]);
    node.take(&resolve(), 4);
    assert_eq!(node.states(), ["resolved"]);
}

#[test]
fn a_page_that_has_stopped_before_the_upgrade_pages_again_only_at_a_report() {
    let report = report(&[firing("db1")]);
    let mut node = Node::with_old_page(&report, true);
    node.decide(None, 90);
    assert_eq!(node.pages.len(), 1);
    let changes = node.take(&report, 91);
    assert!(matches!(
        changes.pages[0],
        PageChange::Begin {
            continued: true,
            ..
        }
    ));
    assert_eq!(node.states(), ["resolved", "open"]);
}

#[test]
fn an_alert_that_the_previous_release_has_ended_pages_at_its_next_firing() {
    let mut node = Node::default();
    let sent = node.take(&trigger(), 0);
    let firing = trigger().firing(&trigger().alerts[0]);
    node.store(
        &group()
            .untimed_rows(sent.pages[0].message(), &[firing], false)
            .unwrap(),
    );
    node.resolve_by_hand(1);
    node.take(&trigger(), 2);
    assert_eq!(node.states(), ["resolved", "open"]);
}

#[test]
fn a_repeat_edits_its_message_only_for_a_new_text_or_after_a_quarter_of_an_hour() {
    let mut node = Node::default();
    node.take(&trigger(), 0);
    assert!(node.take(&trigger(), 14).posts.is_empty());
    assert_eq!(node.take(&trigger(), 15).posts.len(), 1);
    let renamed = Report {
        name: "Disk".to_owned(),
        ..trigger()
    };
    assert_eq!(node.take(&renamed, 16).posts.len(), 1);
}

#[test]
fn a_node_that_has_only_a_part_of_a_record_leaves_its_page_open() {
    let mut one = Node::default();
    let sent = one.take(&trigger(), 0);
    let mut other = Node {
        rows: BTreeMap::new(),
        ..one
    };
    other.store(&sent.rows[..2]);
    other.decide(None, 1);
    assert_eq!(other.states(), ["open"]);
}

#[test]
fn an_alert_pages_again_if_a_node_has_resolved_its_page_without_knowing_of_it() {
    let mut one = Node::default();
    one.take(&report(&[firing("db1"), firing("db2")]), 0);
    let mut other = one.clone();
    other
        .rows
        .retain(|dummy, _| !dummy.as_str().ends_with(firing("db2").key.as_str()));
    other.take(&loose(resolved("db1")), 1);
    one.meet(&other, 2);
    assert_eq!(one.states(), ["resolved", "open"]);
}

#[test]
fn the_end_of_another_alert_does_not_make_two_pages_of_two_copies() {
    let [mut one, mut other] = [Node::default(), Node::default()];
    other.take(&loose(resolved("db2")), 0);
    one.take(&loose(firing("db1")), 1);
    other.take(&loose(firing("db1")), 1);
    one.meet(&other, 2);
    assert_eq!(one.states(), ["open"]);
}

#[test]
fn a_late_request_closes_no_later_firing_whose_message_is_on_its_way() {
    let mut one = Node::default();
    one.take(&resolve(), 1);
    one.take(&trigger(), 2);
    let mut other = Node {
        rows: one.rows.clone(),
        ..Node::default()
    };
    other.take(
        &Report {
            time: Some(minute(0)),
            ..trigger()
        },
        3,
    );
    one.meet(&other, 4);
    assert_eq!(one.states(), ["open"]);
}

#[test]
fn a_late_recovery_does_not_count_as_new_because_another_clock_is_a_little_ahead() {
    let mut node = Node::default();
    node.take(&trigger(), 11);
    node.take(
        &Report {
            time: Some(minute(0)),
            ..resolve()
        },
        10,
    );
    assert_eq!(node.states(), ["open"]);
}

#[test]
fn a_rise_to_critical_pages_again_also_if_the_lower_severity_has_paged() {
    let mut node = Node::default();
    node.take(&error(), 0);
    node.acknowledge();
    node.take(&trigger(), 1);
    assert_eq!(node.states(), ["resolved", "open"]);
    node.acknowledge();
    node.take(&error(), 2);
    assert_eq!(node.states(), ["resolved", "acknowledged"]);
    node.take(&trigger(), 3);
    assert_eq!(node.states(), ["resolved", "resolved", "open"]);
}

#[test]
fn the_acknowledgement_of_a_lower_severity_does_not_take_a_critical_twin() {
    let [mut one, mut other] = [Node::default(), Node::default()];
    one.take(&error(), 0);
    one.acknowledge();
    other.take(&trigger(), 1);
    one.meet(&other, 2);
    assert_eq!(one.states(), ["acknowledged", "open"]);
}

#[test]
fn a_fall_and_a_rise_that_a_node_has_missed_outdate_its_acknowledgement() {
    let [mut one, mut other] = [Node::default(), Node::default()];
    one.take(&trigger(), 0);
    one.acknowledge();
    other.take(&warning(), 1);
    other.take(&trigger(), 2);
    one.meet(&other, 3);
    assert_eq!(one.states(), ["resolved", "open"]);
}

#[test]
fn a_page_without_records_ends_with_its_recovery_but_not_with_an_earlier_one() {
    let late_copy = Report {
        time: Some(minute(-1)),
        ..resolve()
    };
    let dated = |end| {
        report(&[Alert {
            end: Some(minute(end)),
            ..firing("db1")
        }])
    };
    for (recovery, state) in [
        (resolve(), "resolved"),
        (late_copy, "open"),
        (dated(11), "resolved"),
        (dated(9), "open"),
    ] {
        let mut node = Node::default();
        node.take(&trigger(), 10);
        node.rows.clear();
        node.take(&recovery, 12);
        assert_eq!(node.states(), [state]);
    }
}

#[test]
fn the_page_of_an_expired_message_is_resolved_after_a_day() {
    let mut new = Node::default();
    new.take(&trigger(), 0);
    let mut old = Node::with_old_page(&trigger(), false);
    for node in [&mut new, &mut old] {
        node.posts.clear();
        assert!(node.decide(None, DAY - 1).is_unsettled);
        assert_eq!(node.unresolved().count(), 1);
        assert!(!node.decide(None, DAY + 1).is_unsettled);
        assert_eq!(node.unresolved().count(), 0);
    }
}

#[test]
fn a_node_that_only_lacks_an_old_message_loses_no_alert() {
    let mut one = Node::default();
    one.take(&trigger(), 0);
    let mut other = Node {
        posts: BTreeMap::new(),
        ..one.clone()
    };
    other.decide(None, 2 * DAY);
    one.meet(&other, 2 * DAY + 1);
    assert_eq!(one.states(), ["resolved", "open"]);
}

#[test]
fn an_alert_is_forgotten_after_thirty_days_unless_it_has_a_page_or_waits() {
    for (report, is_full, is_kept) in [
        (warning(), false, false),
        (trigger(), false, true),
        (trigger(), true, true),
    ] {
        let mut node = Node {
            is_full,
            ..Node::default()
        };
        node.take(&report, 0);
        assert!(node.decide(None, 30 * DAY).rows.is_empty());
        assert!(node.decide(None, 30 * DAY + 1).posts.is_empty());
        assert_eq!(node.firing_records().unwrap().len(), usize::from(is_kept));
    }
}
