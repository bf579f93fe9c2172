//! Tests which devices are signed out after a decision, such as a new password.

use chat_protocol::time::{HOUR, micros};

use super::*;

#[test]
fn a_session_by_the_old_password_ends_also_if_it_began_later_on_a_node_that_was_cut_off() {
    let mut cluster = Cluster::with_people(2);
    cluster.own(0, "bob", account("bob"));
    let thief = DeviceSignIn {
        at: Ts(cluster.now + micros(HOUR)),
        password_at: cluster.accounts(1).password_at(&uid("bob")),
    };
    assert_eq!(cluster.accounts(1).check_device(&uid("bob"), thief), Ok(()));
    cluster.sync_all();
    let ended = cluster.accounts(1).check_device(&uid("bob"), thief);
    assert_eq!(ended, Err(SignedOut::NewPassword));
}

#[test]
fn devices_that_signed_in_with_a_password_that_does_not_count_are_signed_out() {
    let mut cluster = Cluster::with_people(2);
    cluster.own(0, "bob", password("first", None));
    cluster.own(1, "bob", password("second", None));
    let first = cluster.sign_in(0);
    let second = cluster.sign_in(1);
    cluster.sync_all();
    let check = |cluster: &Cluster, current: &str| {
        for node in 0..2 {
            assert_eq!(cluster.bobs_password(node), current);
            assert_eq!(cluster.check(node, first), Ok(()));
            assert_eq!(cluster.check(node, second), Err(SignedOut::NewPassword));
        }
    };
    check(&cluster, "first");
    // Replacing a lost password affects no device: signed-in devices stay signed in, and signed-out devices stay signed
    // out.
    cluster.own(0, "bob", password("third", Some(first.at)));
    cluster.sync_all();
    check(&cluster, "third");
}

#[test]
fn devices_that_signed_in_by_the_code_of_a_former_administrator_are_signed_out() {
    let mut cluster = Cluster::with_people(2);
    let phone = cluster.sign_in(0);
    cluster.by(0, "owner", rank("adam", Rank::Member));
    let purpose = TicketPurpose::Password { uid: uid("bob") };
    cluster.by(1, "adam", ticket("adams", purpose));
    let mut replaced = password("adam's", None);
    replaced.push(Change::TicketUsed {
        id: TicketId("adams".to_owned()),
        uid: uid("bob"),
    });
    cluster.own(1, "bob", replaced);
    let adams = cluster.sign_in(1);
    assert_eq!(cluster.check(1, phone), Err(SignedOut::NewPassword));
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(cluster.bobs_password(node), "hash of bob");
        assert_eq!(cluster.check(node, phone), Ok(()));
        assert_eq!(cluster.check(node, adams), Err(SignedOut::NewPassword));
    }
}

#[test]
fn a_removed_member_does_not_stay_in_a_closed_chat_as_the_guest_of_earlier() {
    let mut cluster = Cluster::with_people(1);
    cluster.by(0, "owner", closed(&["guest"]));
    let becomes_bob = Change::Successor {
        uid: uid("guest"),
        successor: Some(uid("bob")),
        name: None,
    };
    cluster.own(0, "guest", vec![becomes_bob]);
    let check = |cluster: &Cluster| {
        let accounts = cluster.accounts(0);
        accounts.check_device(&uid("guest"), DeviceSignIn::default())
    };
    assert_eq!(check(&cluster), Ok(()));
    cluster.by(0, "owner", removed("bob", true));
    assert_eq!(check(&cluster), Err(SignedOut::Closed));
}
