//! Tests of the links that single sign-on makes, and of who lapses when.

use chat_protocol::fact::SignedOn;
use chat_protocol::time::{DAY, HOUR, micros};

use super::*;

const ISSUER: &str = "https://id.example";

pub(super) fn signed_on(uid: Uid, subject: &str, days: u32) -> Change {
    let signed_on = SignedOn {
        uid,
        issuer: ISSUER.to_owned(),
        subject: subject.to_owned(),
        days,
        lowered_at: None,
        url: None,
        links: false,
        moved_from: None,
        person_hash: Some(blake3::hash(subject.as_bytes()).to_string()),
    };
    Change::SignOn(signed_on)
}

pub(super) fn unlinked(uid: Uid) -> Change {
    Change::SignOnUnlinked { uid }
}

fn lapse(name: &str) -> Vec<Change> {
    let mark = Change::Lapsed { uid: uid(name) };
    [removed(name, true), vec![mark]].concat()
}

impl Cluster {
    /// Starts a node on which the owner, Anna and Bob have just signed on.
    fn with_links() -> Cluster {
        let mut cluster = Cluster::with_people(1);
        for name in ["owner", "anna", "bob"] {
            cluster.link(0, name, name);
        }
        cluster
    }

    fn link(&mut self, node: usize, name: &str, subject: &str) {
        self.at_machine(node, vec![signed_on(uid(name), subject, 14)]);
    }

    /// Lets Anna sign on after each of these numbers of days, and returns who lapses at the last time.
    fn lapsing_after(&mut self, pauses: &[i64]) -> Vec<Uid> {
        for days in pauses {
            self.now += days * micros(DAY);
            self.link(0, "anna", "anna");
        }
        self.accounts(0).lapsing(ISSUER, Ts(self.now))
    }
}

#[test]
fn a_linked_member_lapses_after_the_limit_and_an_owner_or_an_unlinked_member_never() {
    let mut cluster = Cluster::with_links();
    assert_eq!(cluster.lapsing_after(&[6, 6, 1]), []);
    assert_eq!(cluster.lapsing_after(&[1]), [uid("bob")]);
    assert_eq!(cluster.accounts(0).lapsing("proxy", Ts(cluster.now)), []);
    cluster.at_machine(0, vec![unlinked(uid("bob"))]);
    assert_eq!(cluster.lapsing_after(&[1]), []);
}

#[test]
fn after_a_week_without_any_sign_on_people_have_three_days() {
    let mut cluster = Cluster::with_links();
    assert_eq!(cluster.lapsing_after(&[6, 2, 7]), []);
    assert_eq!(cluster.lapsing_after(&[2]), []);
    assert_eq!(cluster.lapsing_after(&[1]), [uid("bob")]);
}

#[test]
fn the_newest_limit_of_an_issuer_applies_to_everybody() {
    let mut cluster = Cluster::with_links();
    cluster.lapsing_after(&[5, 5, 5]);
    for (days, lapsing) in [(0, 0), (30, 0), (u32::MAX, 0), (10, 1)] {
        cluster.at_machine(0, vec![signed_on(uid("anna"), "anna", days)]);
        assert_eq!(cluster.lapsing_after(&[]).len(), lapsing, "{days}");
    }
}

#[test]
fn a_banned_member_does_not_lapse_and_has_a_full_period_once_let_in_again() {
    let mut cluster = Cluster::with_links();
    cluster.by(0, "anna", removed("bob", true));
    assert_eq!(cluster.lapsing_after(&[5, 5, 5]), []);
    cluster.by(0, "anna", removed("bob", false));
    assert_eq!(cluster.lapsing_after(&[5, 5, 3]), []);
    assert_eq!(cluster.lapsing_after(&[1]), [uid("bob")]);
}

#[test]
fn a_member_is_reminded_once_a_day_from_three_days_before_the_limit() {
    let cluster = Cluster::with_links();
    let limit = cluster.accounts(0).sign_on_limit(&uid("bob")).unwrap();
    let is_due = |hour: &i64| limit.is_reminder_due(Ts(cluster.now + 1 + hour * micros(HOUR)));
    let hours: Vec<i64> = (0..15 * 24).filter(is_due).collect();
    assert_eq!(hours, [11 * 24, 12 * 24, 13 * 24, 14 * 24]);
}

#[test]
fn a_ban_stays_a_ban_beside_a_concurrent_lapse_or_sign_on() {
    for (first, second) in [(0, 1), (1, 0)] {
        let mut cluster = Cluster::with_people(2);
        for node in [first, second] {
            match node {
                0 => cluster.at_machine(0, lapse("bob")),
                _ => cluster.by(1, "anna", removed("bob", true)),
            }
        }
        assert!(cluster.accounts(0).has_lapsed(&uid("bob")));
        cluster.sync_all();
        assert!((0..2).all(|node| cluster.accounts(node).is_banned(&uid("bob"))));
    }
    let mut cluster = Cluster::with_people(2);
    cluster.at_machine(0, lapse("bob"));
    cluster.sync_all();
    cluster.by(1, "anna", removed("bob", true));
    cluster.at_machine(0, removed("bob", false));
    cluster.sync_all();
    assert!((0..2).all(|node| cluster.accounts(node).is_banned(&uid("bob"))));
}

#[test]
fn of_concurrent_links_the_earlier_counts_and_the_other_member_still_lapses() {
    let mut cluster = Cluster::with_people(2);
    cluster.link(1, "bob", "one");
    cluster.link(0, "adam", "one");
    cluster.link(0, "anna", "two");
    cluster.link(1, "anna", "three");
    cluster.sync_all();
    assert_eq!(cluster.accounts(0), cluster.accounts(1));
    let accounts = cluster.accounts(0);
    assert_eq!(accounts.signs_on_as(ISSUER, "one"), Some(&uid("bob")));
    assert_eq!(accounts.signs_on_as(ISSUER, "two"), Some(&uid("anna")));
    assert_eq!(accounts.signs_on_as(ISSUER, "three"), None);
    assert!(accounts.sign_on_limit(&uid("adam")).is_some());
}

#[test]
fn an_unlink_also_ends_a_concurrent_sign_on_but_no_later_link() {
    let mut cluster = Cluster::with_people(2);
    cluster.link(0, "bob", "bob");
    cluster.sync_all();
    cluster.at_machine(0, vec![unlinked(uid("bob"))]);
    cluster.link(1, "bob", "bob");
    cluster.sync_all();
    assert!((0..2).all(|node| cluster.accounts(node).signs_on_as(ISSUER, "bob").is_none()));
    cluster.link(1, "bob", "bob");
    assert!(cluster.accounts(1).signs_on_as(ISSUER, "bob").is_some());
}

#[test]
fn erasing_overwrites_subject_hash_and_full_name_although_one_fact_has_them_all() {
    let mut cluster = Cluster::new(1);
    let profile = Change::Profile {
        uid: uid("dora"),
        full_name: Some("secret name".to_owned()),
        status: None,
        status_until: None,
    };
    let more = vec![profile, signed_on(uid("dora"), "secret subject", 14)];
    cluster.at_machine(0, [account("dora"), more].concat());
    cluster.at_machine(
        0,
        [
            removed("dora", true),
            vec![Change::Erased { uid: uid("dora") }],
        ]
        .concat(),
    );
    assert_eq!(
        cluster.accounts(0).signs_on_as(ISSUER, "secret subject"),
        None
    );
    let facts = &mut cluster.nodes[0].facts;
    facts.replace(facts.without_spent_hashes(&facts.users(), Ts(0)));
    let stored = serde_json::to_string(&*facts.all()[0]).unwrap();
    assert!(
        !stored.contains("secret")
            && !stored.contains("person_hash")
            && !stored.contains("hash of"),
        "{stored}"
    );
    assert_eq!(
        facts.accounts(),
        &State::calculate(facts.all.clone(), &[]).accounts
    );
}
