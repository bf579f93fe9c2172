//! Tests of guests who now use another account.

use super::*;

fn becomes(name: &str, successor: Option<&str>) -> Vec<Change> {
    vec![Change::Successor {
        uid: uid(name),
        successor: successor.map(uid),
        name: Some(UserName::parse(name).unwrap()),
    }]
}

fn successor(accounts: &Accounts, name: &str, online: &[&str]) -> Option<Uid> {
    let is_online = |user: &Uid| online.iter().any(|name| uid(name) == *user);
    let successor = accounts.former_users().successor(&uid(name), is_online);
    successor.cloned()
}

#[test]
fn a_guest_is_a_former_user_until_somebody_signs_in_as_the_guest_or_protects_the_name() {
    let mut cluster = Cluster::new(2);
    cluster.own(0, "phone", becomes("phone", Some("tablet")));
    cluster.own(0, "tablet", becomes("tablet", Some("alice")));
    cluster.sync_all();
    let accounts = cluster.accounts(1);
    assert_eq!(successor(accounts, "phone", &[]), Some(uid("alice")));
    assert_eq!(
        successor(accounts, "phone", &["tablet"]),
        Some(uid("tablet"))
    );
    assert_eq!(successor(accounts, "phone", &["phone"]), None);
    let former = |online: &'static str| {
        let is_online = |user: &Uid| *user == uid(online);
        accounts
            .former_users()
            .former(&uid("alice"), is_online)
            .len()
    };
    assert_eq!(
        (former("bob"), former("phone"), former("tablet")),
        (2, 1, 0)
    );

    cluster.own(0, "phone", becomes("phone", None));
    // On node 0, the guest has signed in again, which unlinks the guest from its successor account. Node 1 has not
    // learned this yet, so there Mallory can use the guest's old token to make her own account the successor. Node 0's
    // change must win on both nodes.
    cluster.own(1, "phone", becomes("phone", Some("mallory")));
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(successor(cluster.accounts(node), "phone", &[]), None);
    }
    cluster.own(1, "tablet", account("tablet"));
    assert_eq!(successor(cluster.accounts(1), "tablet", &[]), None);
}

#[test]
fn two_users_who_become_each_other_on_two_nodes_form_no_circle() {
    let mut cluster = Cluster::new(2);
    cluster.own(0, "one", becomes("one", Some("two")));
    cluster.own(1, "two", becomes("two", Some("one")));
    cluster.sync_all();
    for node in 0..2 {
        let accounts = cluster.accounts(node);
        assert_eq!(successor(accounts, "one", &[]), Some(uid("two")));
        assert_eq!(successor(accounts, "two", &[]), None);
    }
}
