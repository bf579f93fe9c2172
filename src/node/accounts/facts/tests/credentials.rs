//! Tests which credentials outlast a rotation of the cluster's secret, and a second factor that their node did not know.

use chat_protocol::fact::targets::{PushKey, Target, TargetAddress};
use chat_protocol::notify::TargetText;

use super::apps::{app, public};
use super::*;

/// A node recognises these only with the very secret under which they were made.
const HASHED: [&str; 4] = ["invitation", "sign-in code", "reset link", "app"];
const LASTING: [&str; 4] = ["SSH key", "target", "push key", "second factor"];

fn secret(letter: u8) -> Secret {
    Secret::new(&[letter; 32]).unwrap()
}

pub(super) fn second_factor(salt: &str) -> Vec<Change> {
    let factor = Change::SecondFactor {
        uid: uid("bob"),
        salt: salt.to_owned(),
        recovery: Vec::new(),
    };
    vec![factor]
}

fn target(device: DeviceSignIn) -> Vec<Change> {
    let target = Target {
        only_urgent: false,
        address: TargetAddress::Mail {
            to: "bob@example.org".to_owned(),
            code: None,
        },
        text: TargetText::All,
        page: None,
        added: device.at,
        signed_in_at: device.at,
        password_at: device.password_at,
        former_device: None,
    };
    let added = Change::NotifyTarget {
        uid: uid("bob"),
        id: uid("target"),
        to: Some(Box::new(target)),
        mails_code: false,
    };
    vec![added]
}

impl Cluster {
    /// Starts a node with the secret `a`, under which a credential of each kind is made.
    fn with_credentials() -> Cluster {
        let mut cluster = Cluster::with_people(1);
        cluster.start_with(&secret(b'a'));
        let device = cluster.sign_in(0);
        let push_key = PushKey {
            public: "public".to_owned(),
            pkcs8: "private".to_owned(),
        };
        for mut changes in [
            invitation("invitation"),
            ticket("code", TicketPurpose::Device { uid: uid("bob") }),
            ticket("reset", TicketPurpose::Password { uid: uid("bob") }),
            app("bot", &[public("ops")], true),
            vec![ssh_keys::tied(uid("bob"), "k", device)],
            target(device),
            vec![Change::PushKey(push_key)],
            second_factor("salt"),
        ] {
            name_secret(&mut changes, &secret(b'a'));
            cluster.at_machine(0, changes);
        }
        cluster
    }

    fn start_with(&mut self, secret: &Secret) {
        self.nodes[0].facts.set_secret(secret);
        if let Some(replacement) = self.accounts(0).secrets.missing_replacement() {
            self.at_machine(0, vec![replacement]);
        }
        assert_eq!(self.accounts(0).secrets.missing_replacement(), None);
    }

    fn working_credentials(&self) -> Vec<&'static str> {
        let accounts = self.accounts(0);
        let bob = uid("bob");
        let all = [
            ("invitation", is_valid(accounts, "invitation")),
            ("sign-in code", is_valid(accounts, "code")),
            ("reset link", is_valid(accounts, "reset")),
            ("app", accounts.is_bot(&uid("bot"))),
            ("SSH key", accounts.ssh_keys_of(&bob).count() > 0),
            ("target", !accounts.targets(&bob).is_empty()),
            ("push key", accounts.push_keys().count() > 0),
            ("second factor", !accounts.is_second_factor_due(&bob)),
        ];
        all.into_iter()
            .filter_map(|(kind, works)| works.then_some(kind))
            .collect()
    }

    fn bobs_seed_key(&self) -> Option<SeedKey> {
        let accounts = self.accounts(0);
        accounts
            .secrets
            .seed_key(&accounts.second_factor(&uid("bob"))?.made)
    }
}

fn sign_out_others(kept: DeviceSignIn) -> Vec<Change> {
    let uid = uid("bob");
    let kept = kept.at;
    vec![Change::OtherDevicesSignedOut { uid, kept }]
}

#[test]
fn a_target_outlasts_its_devices_own_sign_out_until_all_other_devices_are_signed_out() {
    let mut cluster = Cluster::with_people(1);
    let bob = uid("bob");
    let laptop = cluster.sign_in(0);
    cluster.own(0, "bob", target(laptop));
    cluster.own(0, "bob", sign_out_others(laptop));
    let changes = cluster
        .accounts(0)
        .sign_out_keeping_targets(&bob, laptop.at);
    cluster.own(0, "bob", changes);
    assert_eq!(cluster.check(0, laptop), Err(SignedOut::ByUser));
    assert_eq!(cluster.accounts(0).targets(&bob).len(), 1);

    let desktop = cluster.sign_in(0);
    cluster.own(0, "bob", sign_out_others(desktop));
    assert!(cluster.accounts(0).targets(&bob).is_empty());
}

#[test]
fn a_device_cannot_save_its_target_from_an_ending_that_its_node_has_not_heard_of() {
    let bob = uid("bob");
    for ending in 0..3 {
        let mut cluster = Cluster::with_people(2);
        let stolen = cluster.sign_in(1);
        cluster.own(1, "bob", target(stolen));
        cluster.sync_all();
        let desktop = cluster.sign_in(0);
        let endings = [
            sign_out_others(desktop),
            vec![Change::DeviceSignedOut {
                uid: uid("bob"),
                signed_in_at: stolen.at,
            }],
            vec![Change::target_removed(uid("bob"), uid("target"))],
        ];
        cluster.own(0, "bob", endings[ending].clone());
        let changes = cluster
            .accounts(1)
            .sign_out_keeping_targets(&bob, stolen.at);
        cluster.own(1, "bob", changes);
        cluster.sync_all();
        assert!(
            cluster.accounts(1).targets(&bob).is_empty(),
            "{:?}",
            endings[ending]
        );
    }
}

#[test]
fn no_credential_works_under_an_unrelated_secret_and_all_return_with_the_right_one() {
    let mut cluster = Cluster::with_credentials();
    cluster.start_with(&secret(b'x'));
    assert_eq!(cluster.working_credentials(), [""; 0]);
    assert_eq!(
        cluster.app_state("bot"),
        (Some(AppStop::FormerSecret), false)
    );
    cluster.start_with(&secret(b'a'));
    assert_eq!(cluster.working_credentials(), [HASHED, LASTING].concat());
    assert_eq!(cluster.app_state("bot"), (None, true));
}

#[test]
fn codes_and_tokens_end_with_the_former_secret_and_the_rest_outlasts_two_rotations() {
    let mut cluster = Cluster::with_credentials();
    let seed_key = cluster.bobs_seed_key().unwrap();
    cluster.start_with(&secret(b'b').replacing(secret(b'a')));
    assert_eq!(cluster.working_credentials(), [HASHED, LASTING].concat());
    for next in [
        secret(b'b'),
        secret(b'c').replacing(secret(b'b')),
        secret(b'c'),
    ] {
        cluster.start_with(&next);
        assert_eq!(cluster.working_credentials(), LASTING);
        assert_eq!(cluster.bobs_seed_key(), Some(seed_key));
    }
}

#[test]
fn retired_credentials_do_not_return_with_their_secret_but_new_ones_work() {
    let mut cluster = Cluster::with_credentials();
    cluster.start_with(&secret(b'b').replacing(secret(b'a')));
    cluster.at_machine(0, vec![Change::SecretsRetired {}]);
    for letter in *b"ab" {
        cluster.start_with(&secret(letter));
        assert_eq!(cluster.working_credentials(), [""; 0]);
    }
    let mut token = app("bot", &[public("ops")], true);
    name_secret(&mut token, &secret(b'b'));
    cluster.at_machine(0, token);
    assert_eq!(cluster.working_credentials(), ["app"]);
}

#[test]
fn all_that_the_password_alone_has_added_ends_when_the_second_factor_arrives() {
    let mut cluster = Cluster::with_people(2);
    let bob = uid("bob");
    let earlier = cluster.sign_in(1);
    cluster.own(0, "bob", second_factor("salt"));
    let laptop = cluster.sign_in(1);
    let phone = cluster.sign_in(1);
    for changes in [
        vec![ssh_keys::tied(uid("bob"), "e", earlier)],
        vec![ssh_keys::tied(uid("bob"), "k", laptop)],
        target(phone),
        ticket("code", TicketPurpose::Device { uid: uid("bob") }),
        app("bot", &[public("ops")], true),
        app("hook", &[public("ops")], false),
    ] {
        cluster.own(1, "bob", changes);
    }
    cluster.sync_all();
    let accounts = cluster.accounts(0);
    assert_eq!(
        Vec::from_iter(accounts.ssh_keys_of(&bob).map(|tie| tie.sign_in)),
        [earlier]
    );
    assert!(accounts.targets(&bob).is_empty() && !is_valid(accounts, "code"));

    assert_eq!(
        cluster.store_outcomes(),
        [
            StricterCause::DeadTicket,
            StricterCause::SkippedFactor,
            StricterCause::SkippedFactor
        ]
    );
    assert_eq!(
        [earlier, laptop, phone].map(|it| cluster.check(0, it).is_ok()),
        [true, false, false]
    );
    assert_eq!(
        Vec::from_iter(cluster.accounts(0).apps().map(|it| it.0)),
        [&uid("hook")]
    );
}

#[test]
fn a_second_factor_from_a_node_that_was_cut_off_replaces_none_and_admits_no_session() {
    let mut cluster = Cluster::with_people(2);
    let bob = uid("bob");
    let session = |cluster: &mut Cluster, node| {
        (
            cluster.sign_in(node),
            cluster.accounts(node).second_factors.known(&bob),
        )
    };
    let earlier = session(&mut cluster, 1);
    cluster.own(0, "bob", second_factor("own"));
    let asked = session(&mut cluster, 0);
    let unasked = session(&mut cluster, 1);
    cluster.own(1, "bob", second_factor("other"));
    let by_other = session(&mut cluster, 1);
    cluster.sync_all();
    let accounts = cluster.accounts(1);
    assert_eq!(accounts.second_factor(&bob).unwrap().salt, "own");
    let may_act = |(device, known)| accounts.check_session(&bob, device, known).is_ok();
    assert_eq!(
        [earlier, asked, unasked, by_other].map(may_act),
        [true, true, false, false]
    );
}

#[test]
fn a_token_that_names_no_factor_fails_only_if_it_has_skipped_one_that_was_on() {
    let mut cluster = Cluster::with_people(1);
    let bob = uid("bob");
    let before = cluster.sign_in(0);
    cluster.own(0, "bob", second_factor("first"));
    let during = cluster.sign_in(0);
    let removal = Change::SecondFactorRemoved { uid: uid("bob") };
    cluster.own(0, "bob", vec![removal]);
    let between = cluster.sign_in(0);
    cluster.own(0, "bob", second_factor("second"));
    let last = cluster.sign_in(0);
    let may_act = |device: DeviceSignIn, had_one| {
        let known = KnownFactor::Unnamed {
            had_one,
            issued_at: device.at,
        };
        cluster
            .accounts(0)
            .check_session(&bob, device, known)
            .is_ok()
    };
    assert_eq!(
        [before, during, between, last].map(|it| may_act(it, false)),
        [true, false, true, false]
    );
    assert!(may_act(during, true));
}
