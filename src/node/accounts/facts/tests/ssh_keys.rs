//! Tests whom an SSH key signs in.

use chat_protocol::bridge::ssh_session::KeyFingerprint;

use super::*;

fn key(letter: &str) -> KeyFingerprint {
    KeyFingerprint::parse(&format!("SHA256:{}", letter.repeat(43))).unwrap()
}

pub(super) fn tied(uid: Uid, letter: &str, sign_in: DeviceSignIn) -> Change {
    Change::SshKey {
        key: Some(key(letter)),
        uid,
        device: sign_in.at,
        password_at: sign_in.password_at,
    }
}

impl Cluster {
    /// Signs a device of this user in, and ties the key `k` to it.
    fn tie(&mut self, node: usize, name: &str) -> DeviceSignIn {
        let sign_in = DeviceSignIn {
            password_at: self.accounts(node).password_at(&uid(name)),
            ..self.sign_in(node)
        };
        self.own(node, name, vec![tied(uid(name), "k", sign_in)]);
        sign_in
    }

    /// Returns whom the key `k` signs in, once all nodes have all facts.
    fn user_of_key(&mut self) -> Option<Uid> {
        self.sync_all();
        let at = |node| {
            self.accounts(node)
                .ssh_key_tie(&key("k"))
                .map(|tie| tie.uid.clone())
        };
        assert!((1..self.nodes.len()).all(|node| at(node) == at(0)));
        at(0)
    }

    fn sign_out_device(&mut self, name: &str, device: DeviceSignIn) {
        let uid = uid(name);
        let signed_in_at = device.at;
        self.own(0, name, vec![Change::DeviceSignedOut { uid, signed_in_at }]);
    }
}

#[test]
fn a_later_tie_replaces_an_earlier_one_for_good() {
    let mut cluster = Cluster::with_people(2);
    cluster.tie(1, "bob");
    assert_eq!(cluster.user_of_key(), Some(uid("bob")));
    assert_eq!(cluster.accounts(0).ssh_key_tie(&key("x")), None);
    let annas = cluster.tie(0, "anna");
    assert_eq!(cluster.user_of_key(), Some(uid("anna")));
    cluster.sign_out_device("anna", annas);
    assert_eq!(cluster.user_of_key(), None);
}

#[test]
fn of_concurrent_ties_for_different_users_none_counts_until_the_next() {
    let mut cluster = Cluster::with_people(2);
    let bobs = cluster.tie(0, "bob");
    cluster.tie(1, "anna");
    assert_eq!(cluster.user_of_key(), None);
    cluster.sign_out_device("bob", bobs);
    assert_eq!(cluster.user_of_key(), None);
    cluster.tie(1, "bob");
    assert_eq!(cluster.user_of_key(), Some(uid("bob")));
}

#[test]
fn concurrent_ties_of_one_user_count_as_long_as_one_device_is_signed_in() {
    let mut cluster = Cluster::with_people(2);
    for device in [cluster.tie(0, "bob"), cluster.tie(1, "bob")] {
        assert_eq!(cluster.user_of_key(), Some(uid("bob")));
        cluster.sign_out_device("bob", device);
    }
    assert_eq!(cluster.user_of_key(), None);
}

#[test]
fn a_new_password_or_a_removal_on_another_node_ends_a_tie() {
    for ending in [password("new", None), removed("bob", true)] {
        let mut cluster = Cluster::with_people(2);
        cluster.at_machine(0, ending);
        cluster.tie(1, "bob");
        assert_eq!(cluster.user_of_key(), None);
    }
}

#[test]
fn the_key_of_an_erased_person_leaves_the_facts() {
    let mut cluster = Cluster::with_people(1);
    cluster.tie(0, "bob");
    cluster.at_machine(0, vec![Change::Erased { uid: uid("bob") }]);
    assert_eq!(cluster.user_of_key(), None);
    let facts = &mut cluster.nodes[0].facts;
    let has_key = |fact: &Arc<Fact>| serde_json::to_string(&**fact).unwrap().contains("SHA256");
    assert!(facts.all().iter().any(has_key));
    facts.replace(facts.without_spent_hashes(&facts.users(), Ts(0)));
    assert!(!facts.all().iter().any(has_key));
    assert_eq!(
        facts.accounts(),
        &State::calculate(facts.all.clone(), &[]).accounts
    );
}
