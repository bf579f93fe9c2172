//! Tests of lost passwords: which devices can replace a lost password, and which can undo the replacement.

use chat_protocol::time::{DAY, micros};

use super::*;

fn undone(device: Ts) -> Vec<Change> {
    let uid = uid("bob");
    vec![Change::PasswordUndone { uid, device }]
}

impl Cluster {
    fn now(&self) -> Ts {
        Ts(self.now)
    }

    fn can_undo(&self, node: usize, device: DeviceSignIn) -> bool {
        let accounts = self.accounts(node);
        let replacement = accounts.undoable_replacement(&uid("bob"), device, self.now());
        replacement.is_some()
    }

    fn check_replaceable(&self, device: DeviceSignIn) -> Result<(), NotReplaced> {
        let accounts = self.accounts(0);
        accounts.check_replaceable(&uid("bob"), device, self.now())
    }
}

#[test]
fn an_earlier_device_undoes_that_another_one_has_replaced_a_lost_password() {
    let mut cluster = Cluster::with_people(2);
    let phone = cluster.sign_in(0);
    let laptop = cluster.sign_in(1);
    cluster.own(0, "bob", password("the thief's", Some(phone.at)));
    cluster.sync_all();
    let tablet = cluster.sign_in(1);
    for device in [phone, laptop, tablet] {
        assert_eq!(cluster.check(1, device), Ok(()));
    }
    // Bob's laptop can undo the thief's password. The thief's devices, the phone and the tablet, cannot.
    let can_undo = [phone, laptop, tablet].map(|device| cluster.can_undo(1, device));
    assert_eq!(can_undo, [false, true, false]);

    cluster.own(1, "bob", undone(phone.at));
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(cluster.bobs_password(node), "hash of bob");
        assert_eq!(cluster.check(node, laptop), Ok(()));
        for thief in [phone, tablet] {
            let ended = cluster.check(node, thief);
            assert_eq!(ended, Err(SignedOut::PasswordUndone));
            // The user's list of devices contains only the time at which each device signed in. From this time, a node
            // guesses the password with which the device signed in. `check_device` must return the same result for the
            // guess as for the real sign-in.
            let listed = cluster
                .accounts(node)
                .probable_sign_in(&uid("bob"), thief.at);
            assert_eq!(cluster.check(node, listed), ended);
        }
    }
    let desk = cluster.sign_in(0);
    assert_eq!(cluster.check(1, desk), Ok(()));
}

#[test]
fn nobody_undoes_an_ordinary_new_password() {
    let mut cluster = Cluster::with_people(2);
    let stolen = cluster.sign_in(0);
    cluster.own(0, "bob", password("new", None));
    assert!(!cluster.can_undo(0, stolen));
    assert_eq!(cluster.check(0, stolen), Err(SignedOut::NewPassword));

    // Bob replaces a lost password, and then chooses an ordinary new one on node 0. Node 1 is cut off, and there the
    // thief undoes the replacement. Bob's ordinary password must stay valid.
    let stolen = cluster.sign_in(0);
    let laptop = cluster.sign_in(0);
    cluster.own(
        0,
        "bob",
        password("in place of a lost one", Some(laptop.at)),
    );
    cluster.sync_all();
    assert!(cluster.can_undo(1, stolen));
    cluster.own(1, "bob", undone(laptop.at));
    cluster.own(0, "bob", password("newest", None));
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(cluster.bobs_password(node), "newest");
        assert_eq!(cluster.check(node, stolen), Err(SignedOut::NewPassword));
        assert!(!cluster.can_undo(node, stolen));
    }
}

#[test]
fn a_lost_password_can_be_replaced_after_a_day_and_this_can_be_undone_for_seven() {
    let mut cluster = Cluster::with_people(1);
    let phone = cluster.sign_in(0);
    let laptop = cluster.sign_in(0);
    cluster.now = phone.at.0 + micros(DAY) - 1;
    assert_eq!(
        cluster.check_replaceable(phone),
        Err(NotReplaced::NewDevice)
    );
    cluster.now = laptop.at.0 + micros(DAY);
    assert_eq!(cluster.check_replaceable(phone), Ok(()));
    for text in ["with a typing error", "the right one"] {
        cluster.own(0, "bob", password(text, Some(phone.at)));
    }
    assert_eq!(cluster.check_replaceable(phone), Ok(()));
    assert_eq!(
        cluster.check_replaceable(laptop),
        Err(NotReplaced::ByOtherDevice)
    );
    let replaced_at = cluster.now;
    cluster.now = replaced_at + 7 * micros(DAY) - 1;
    assert!(cluster.can_undo(0, laptop));
    cluster.now = replaced_at + 7 * micros(DAY);
    assert!(!cluster.can_undo(0, laptop));
    assert_eq!(cluster.check_replaceable(laptop), Ok(()));

    cluster.own(0, "bob", password("another", Some(laptop.at)));
    cluster.own(0, "bob", undone(laptop.at));
    assert_eq!(cluster.bobs_password(0), "the right one");
    // After an undo, the phone cannot replace the password. Otherwise a thief with the phone could undo the user's new
    // password and then set another.
    assert_eq!(cluster.check_replaceable(phone), Err(NotReplaced::Undone));
    cluster.own(0, "bob", password("ordinary", None));
    assert!(
        !cluster
            .accounts(0)
            .has_undone_replacement(&uid("bob"), cluster.now())
    );
}

#[test]
fn a_password_in_place_of_a_lost_one_keeps_the_devices_and_the_next_ordinary_one_does_not() {
    let mut cluster = Cluster::with_people(1);
    let phone = cluster.sign_in(0);
    let laptop = cluster.sign_in(0);
    cluster.own(0, "bob", password("new", Some(laptop.at)));
    assert_eq!(cluster.check(0, phone), Ok(()));
    cluster.own(0, "bob", account("bob"));
    assert_eq!(cluster.check(0, phone), Err(SignedOut::NewPassword));
}

#[test]
fn of_two_new_passwords_on_two_sides_the_one_that_replaces_a_lost_one_does_not_count() {
    let mut cluster = Cluster::with_people(2);
    let found = cluster.sign_in(0);
    let owners = cluster.sign_in(1);
    cluster.own(0, "bob", password("the thief's", Some(found.at)));
    cluster.own(1, "bob", password("the owner's", None));
    let owners = DeviceSignIn {
        password_at: cluster.accounts(1).password_at(&uid("bob")),
        ..owners
    };
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(cluster.bobs_password(node), "the owner's");
        assert_eq!(cluster.check(node, found), Err(SignedOut::NewPassword));
        assert_eq!(cluster.check(node, owners), Ok(()));
    }
}
