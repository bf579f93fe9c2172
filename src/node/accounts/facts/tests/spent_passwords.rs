//! Tests of which password hashes a node erases, and when.

use chat_protocol::time::{DAY, micros};

use super::*;

impl Cluster {
    /// Lets the days pass, and returns the hashes that node 0 keeps of Bob.
    fn bobs_hashes_after(&mut self, days: i64) -> Vec<String> {
        self.now += days * micros(DAY);
        let facts = &mut self.nodes[0].facts;
        facts.replace(facts.without_spent_hashes(&facts.users(), Ts(self.now)));
        let after_restart = State::calculate(facts.all.clone(), &[]);
        assert_eq!(facts.accounts(), &after_restart.accounts);
        let sent = facts.for_peer(&ask_for_short_form(VersionVector::new()), usize::MAX);
        let changes = sent.iter().flat_map(|fact| &fact.changes);
        let hashes = changes.filter_map(|change| match change {
            Change::Password { uid: of, hash, .. } if *of == uid("bob") => Some(hash.0.clone()),
            _ => None,
        });
        hashes.filter(|hash| !hash.is_empty()).collect()
    }
}

#[test]
fn a_changed_password_leaves_at_once_and_its_devices_stay_signed_out() {
    let mut cluster = Cluster::with_people(2);
    let device = cluster.sign_in(0);
    cluster.own(0, "bob", password("second", None));
    cluster.own(0, "bob", password("third", None));
    assert_eq!(cluster.bobs_hashes_after(0), ["third"]);
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(cluster.bobs_password(node), "third");
        assert_eq!(cluster.check(node, device), Err(SignedOut::NewPassword));
    }
}

#[test]
fn a_lost_password_stays_because_its_replacement_can_be_undone() {
    let mut cluster = Cluster::with_people(1);
    let device = Ts(1);
    cluster.own(0, "bob", password("a thief's", Some(device)));
    cluster.own(0, "bob", password("the thief's next", Some(device)));
    assert_eq!(
        cluster.bobs_hashes_after(1),
        ["hash of bob", "the thief's next"]
    );
    let uid = uid("bob");
    cluster.own(0, "bob", vec![Change::PasswordUndone { uid, device }]);
    assert_eq!(cluster.bobs_hashes_after(0), ["hash of bob"]);
    assert_eq!(cluster.bobs_password(0), "hash of bob");
}

#[test]
fn a_password_stays_for_a_week_after_a_reset_that_may_turn_out_void() {
    let mut cluster = Cluster::with_people(1);
    let id = TicketId("reset".to_owned());
    let uid = uid("bob");
    let purpose = TicketPurpose::Password { uid: uid.clone() };
    cluster.by(0, "anna", ticket("reset", purpose));
    let mut reset = password("new", None);
    reset.push(Change::TicketUsed { id, uid });
    cluster.own(0, "bob", reset);
    assert_eq!(cluster.bobs_hashes_after(6), ["hash of bob", "new"]);
    assert_eq!(cluster.bobs_hashes_after(2), ["new"]);
}

#[test]
fn the_password_of_a_removed_person_stays_because_the_removal_can_be_undone() {
    let mut cluster = Cluster::with_people(1);
    cluster.by(0, "anna", removed("bob", true));
    assert_eq!(cluster.bobs_hashes_after(400), ["hash of bob"]);
}

#[test]
fn the_password_of_an_erased_person_leaves_at_once() {
    let mut cluster = Cluster::with_people(1);
    cluster.at_machine(
        0,
        [
            removed("bob", true),
            vec![Change::Erased { uid: uid("bob") }],
        ]
        .concat(),
    );
    assert!(cluster.bobs_hashes_after(0).is_empty());
}

#[test]
fn unknown_fields_leave_with_a_spent_value_or_an_erased_user_and_otherwise_stay() {
    let mut cluster = Cluster::with_people(1);
    let changes = r#"[
        {"kind":"password","uid":"uidbob","hash":"second","later":"of-password"},
        {"kind":"profile","uid":"uidbob","later":"of-profile"},
        {"kind":"notify_target","uid":"uidbob","id":"target1","later":"of-removal"},
        {"kind":"name","uid":"uidbob","name":"bob","later":"of-name"}
    ]"#;
    let Node { facts, origin, .. } = &mut cluster.nodes[0];
    let mut fact = facts.draft(origin, Ts(cluster.now), Author::Machine, "", Vec::new());
    fact.changes = serde_json::from_str(changes).unwrap();
    facts.add([Arc::new(fact)]);
    let kept = |cluster: &mut Cluster| {
        cluster.bobs_hashes_after(0);
        let json = serde_json::to_string(cluster.nodes[0].facts.all()).unwrap();
        ["of-password", "of-profile", "of-removal", "of-name"].map(|field| json.contains(field))
    };
    assert_eq!(kept(&mut cluster), [true; 4]);
    cluster.own(0, "bob", password("third", None));
    assert_eq!(kept(&mut cluster), [false, true, true, true]);
    cluster.at_machine(0, removed("bob", true));
    cluster.at_machine(0, vec![Change::Erased { uid: uid("bob") }]);
    assert_eq!(kept(&mut cluster), [false, false, false, true]);
}
