//! Tests the rules that take access away after a partition or at an end date, and that each outcome is stored once.

use chat_protocol::time::{HOUR, micros};

use super::apps::{app, public};
use super::credentials::second_factor;
use super::tickets::{redeeming, revoking};
use super::*;

pub(super) fn opened() -> Vec<Change> {
    let access = Access::Open;
    let kept = Vec::new();
    vec![Change::Access { access, kept }]
}

fn external(name: &str, until: Option<Ts>) -> Vec<Change> {
    let uid = uid(name);
    let on = true;
    vec![Change::External { uid, on, until }]
}

impl Cluster {
    /// Starts an invite-only chat in which node 1 does not know that Anna is no longer an administrator.
    fn with_missed_demotion() -> Cluster {
        let mut cluster = Cluster::with_people(2);
        cluster.by(0, "owner", closed(&["kim"]));
        cluster.by(0, "adam", invitation("his"));
        cluster.sync_all();
        cluster.by(0, "owner", rank("anna", Rank::Member));
        cluster
    }

    /// Ends the partition, stores the outcomes at node 0, and returns their causes.
    pub(super) fn store_outcomes(&mut self) -> Vec<StricterCause> {
        self.sync_all();
        let mut causes = Vec::new();
        let next = |facts: &Facts, now| facts.unstored_outcomes(Ts(now), &[]).next();
        while let Some((cause, changes)) = next(&self.nodes[0].facts, self.now) {
            causes.push(cause);
            assert!(causes.len() < 10, "an outcome repeats: {causes:?}");
            self.at_machine(0, changes);
        }
        causes
    }
}

#[test]
fn a_void_reset_locks_the_account_only_if_its_user_has_added_a_credential() {
    let bot = || app("bot", &[public("ops")], true);
    let code = || ticket("code", TicketPurpose::Device { uid: uid("bob") });
    for (steps, locks) in [
        (vec![password("second", None)], true),
        (vec![second_factor("salt")], true),
        (vec![code()], true),
        (vec![bot()], true),
        (vec![code(), revoking("code")], false),
        (vec![bot(), vec![app_ending(&uid("bot"))]], false),
        (vec![], false),
    ] {
        let mut cluster = Cluster::with_missed_demotion();
        cluster.by(
            1,
            "anna",
            ticket("reset", TicketPurpose::Password { uid: uid("bob") }),
        );
        cluster.own(1, "bob", redeeming("reset", "bob"));
        for step in &steps {
            cluster.own(1, "bob", step.clone());
        }
        let expected = Vec::from_iter(locks.then(|| StricterCause::VoidReset(uid("bob"))));
        assert_eq!(cluster.store_outcomes(), expected, "{steps:?}");
        assert_eq!(cluster.bobs_password(0).is_empty(), locks);
        let accounts = cluster.accounts(0);
        assert!(!accounts.is_bot(&uid("bot")) && !is_valid(accounts, "code"));
        assert_eq!(accounts.second_factor(&uid("bob")), None);
        cluster.own(0, "bob", password("his own", None));
        assert_eq!(cluster.store_outcomes(), []);
    }
}

#[test]
fn a_password_after_a_void_invitation_makes_an_external_member_unless_somebody_lets_them_in() {
    for grant in [
        None,
        Some(opened()),
        Some(closed(&["lee"])),
        Some(rank("lee", Rank::Administrator)),
        Some(redeeming("his", "lee")),
    ] {
        let mut cluster = Cluster::with_missed_demotion();
        cluster.by(1, "anna", invitation("hers"));
        cluster.own(1, "lee", redeeming("hers", "lee"));
        cluster.own(1, "lee", account("lee"));
        cluster.sync_all();
        assert!(cluster.accounts(0).is_external(&uid("lee")));
        match &grant {
            Some(grant) => cluster.at_machine(0, grant.clone()),
            None => assert_eq!(
                cluster.store_outcomes(),
                [StricterCause::VoidEntry(uid("lee"))]
            ),
        }
        assert_eq!(
            cluster.accounts(0).is_external(&uid("lee")),
            grant.is_none(),
            "{grant:?}"
        );
    }
}

#[test]
fn a_void_invitation_ends_the_keys_of_its_users_and_the_apps_of_those_who_may_not_stay() {
    let mut cluster = Cluster::with_missed_demotion();
    cluster.by(1, "anna", invitation("hers"));
    for (name, bot) in [("kim", "kims"), ("lee", "lees")] {
        cluster.own(1, name, redeeming("hers", name));
        cluster.own(1, name, app(bot, &[public("ops")], true));
    }
    let device = DeviceSignIn {
        at: Ts(cluster.now),
        password_at: cluster.accounts(1).password_at(&uid("kim")),
    };
    cluster.own(1, "kim", vec![ssh_keys::tied(uid("kim"), "k", device)]);
    assert_eq!(cluster.accounts(1).ssh_keys_of(&uid("kim")).count(), 1);
    assert_eq!(cluster.store_outcomes(), [StricterCause::AppOfOutsider]);
    let accounts = cluster.accounts(0);
    assert!(accounts.is_bot(&uid("kims")) && !accounts.is_bot(&uid("lees")));
    assert_eq!(accounts.ssh_keys_of(&uid("kim")).count(), 0);
}

#[test]
fn a_demoted_administrators_revocation_stands() {
    let mut cluster = Cluster::with_missed_demotion();
    cluster.by(1, "anna", revoking("his"));
    assert_eq!(cluster.store_outcomes(), [StricterCause::VoidRevocation]);
    assert!(!is_valid(cluster.accounts(0), "his"));
}

#[test]
fn opening_the_chat_does_not_count_if_another_node_has_let_an_external_member_in() {
    for (steps, access) in [
        (vec![external("bob", None)], Access::Closed),
        (vec![removed("lee", false)], Access::Closed),
        (
            vec![external("bob", None), removed("bob", true)],
            Access::Open,
        ),
    ] {
        let mut cluster = Cluster::with_people(2);
        cluster.own(0, "lee", account("lee"));
        for changes in [
            closed(&["kim"]),
            external("lee", None),
            removed("lee", true),
        ] {
            cluster.by(0, "owner", changes);
        }
        cluster.sync_all();
        cluster.by(0, "owner", opened());
        for step in &steps {
            cluster.by(1, "anna", step.clone());
        }
        let cause = (access == Access::Closed).then_some(StricterCause::OpenedBesideExternal);
        assert_eq!(cluster.store_outcomes(), Vec::from_iter(cause), "{steps:?}");
        for accounts in [cluster.accounts(0), cluster.accounts(1)] {
            assert_eq!(accounts.access(), access);
            assert_eq!(
                accounts.check_device(&uid("kim"), DeviceSignIn::default()),
                Ok(())
            );
        }
    }
}

#[test]
fn requiring_a_second_factor_wins_against_a_concurrent_decision_but_not_a_later_one() {
    let required = |on| vec![Change::SecondFactorRequired { on }];
    let mut cluster = Cluster::with_people(2);
    cluster.by(0, "owner", required(true));
    cluster.by(1, "owner", required(false));
    assert_eq!(cluster.store_outcomes(), [StricterCause::FactorRequired]);
    assert!(cluster.accounts(1).is_second_factor_due(&uid("bob")));
    assert!(!cluster.accounts(1).is_second_factor_due(&uid("guest")));
    cluster.by(0, "owner", required(false));
    assert_eq!(cluster.store_outcomes(), []);
    assert!(!cluster.accounts(0).is_second_factor_due(&uid("bob")));
}

#[test]
fn an_end_date_revokes_the_invitation_and_can_be_lifted_until_a_ban_follows() {
    let mut cluster = Cluster::with_people(1);
    let lee = uid("lee");
    cluster.by(0, "owner", closed(&[]));
    cluster.by(0, "anna", invitation("shared"));
    cluster.own(0, "lee", redeeming("shared", "lee"));
    let end = Ts(cluster.now + micros(HOUR));
    cluster.by(0, "anna", external("lee", Some(end)));
    assert_eq!(cluster.store_outcomes(), []);
    assert_eq!(cluster.accounts(0).lifting_end(&lee), None);

    cluster.now = end.0;
    assert!(cluster.nodes[0].facts.set_time(end).contains(&lee));
    assert_eq!(cluster.store_outcomes(), [StricterCause::EndDate]);
    let accounts = cluster.accounts(0);
    assert!(accounts.has_only_expired(&lee) && accounts.lifting_end(&lee).is_some());
    assert!(!is_valid(accounts, "shared"));

    cluster.by(0, "anna", removed("lee", true));
    assert_eq!(cluster.store_outcomes(), [StricterCause::BanAfterEndDate]);
    let accounts = cluster.accounts(0);
    assert!(!accounts.has_only_expired(&lee) && accounts.lifting_end(&lee).is_none());
}

#[test]
fn access_has_ended_at_the_end_date_however_late_a_node_stores_that() {
    let mut cluster = Cluster::with_people(1);
    let lee = uid("lee");
    cluster.by(0, "owner", closed(&[]));
    cluster.by(0, "anna", invitation("shared"));
    cluster.own(0, "lee", redeeming("shared", "lee"));
    let end = Ts(cluster.now + micros(HOUR));
    cluster.by(0, "anna", external("lee", Some(end)));
    cluster.now = end.0 + 48 * micros(HOUR);
    cluster.nodes[0].facts.set_time(Ts(cluster.now));
    assert_eq!(cluster.store_outcomes(), [StricterCause::EndDate]);
    assert_eq!(cluster.accounts(0).get(&lee).unwrap().removed_at, Some(end));
}

#[test]
fn an_invitation_that_a_closing_has_ended_is_revoked_when_the_chat_opens_again() {
    let mut cluster = Cluster::with_people(1);
    cluster.by(0, "anna", invitation("earlier"));
    cluster.by(0, "owner", closed(&[]));
    assert_eq!(cluster.store_outcomes(), []);
    cluster.by(0, "owner", opened());
    assert_eq!(cluster.store_outcomes(), [StricterCause::DeadTicket]);
}
