//! Tests of renamed and archived rooms and of external members, on nodes that are cut off from each other.

use chat_protocol::RoomName;

use super::private_rooms::{role, room, with_room};
use super::*;

pub(super) fn open(name: &str) -> RoomName {
    RoomName::parse(name).unwrap()
}

pub(super) fn renamed(room: RoomName, name: &str) -> Vec<Change> {
    let private = room.as_str().starts_with('&');
    let name = open(name);
    vec![Change::RoomRenamed {
        room,
        name,
        private,
    }]
}

fn archived(name: &str, on: bool) -> Vec<Change> {
    vec![Change::RoomArchived {
        room: open(name),
        on,
    }]
}

fn external(on: bool) -> Vec<Change> {
    vec![Change::External {
        uid: uid("bob"),
        on,
        until: None,
    }]
}

fn bob_in(name: &str, on: bool) -> Vec<Change> {
    vec![Change::ExternalRoom {
        uid: uid("bob"),
        room: open(name),
        on,
    }]
}

impl Cluster {
    /// Heals the cut, and returns the accounts on which both nodes agree.
    fn healed(&mut self) -> &Accounts {
        self.sync_all();
        assert_eq!(self.accounts(0), self.accounts(1));
        self.accounts(0)
    }
}

fn label(accounts: &Accounts, id: &str, name: &str) -> String {
    accounts
        .rooms
        .label_of(&room(id), &uid(name))
        .unwrap()
        .to_string()
}

#[test]
fn two_rooms_that_got_one_name_during_a_cut_stay_two() {
    let mut cluster = Cluster::with_people(2);
    cluster.by(0, "anna", renamed(open("desgin"), "design"));
    cluster.by(1, "adam", renamed(open("art"), "design"));
    let names = &cluster.healed().room_names;
    assert_eq!(names.name_of(&open("desgin")).as_str(), "design");
    // Somebody may also have created a room of that name.
    for other in ["art", "design"].map(open) {
        let substitute = names.name_of(&other);
        assert!(substitute.as_str().starts_with("design-"), "{substitute}");
        assert_eq!(*names.log_name(substitute), other);
    }
    assert_eq!(names.log_name(&open("art")).as_str(), "art");
}

#[test]
fn a_room_that_got_two_names_during_a_cut_has_the_later_and_answers_to_both() {
    let mut cluster = Cluster::with_people(2);
    cluster.by(0, "anna", renamed(open("desgin"), "design"));
    cluster.by(1, "adam", renamed(open("desgin"), "art"));
    let names = &cluster.healed().room_names;
    assert_eq!(names.name_of(&open("desgin")).as_str(), "art");
    for name in ["desgin", "design", "art"] {
        assert_eq!(names.log_name(&open(name)).as_str(), "desgin");
    }
}

#[test]
fn a_rename_of_a_private_room_leaves_the_other_rooms_of_its_members_their_names() {
    let mut cluster = with_room(2);
    cluster.own(0, "bob", role("s", "bob", RoomRole::Manager, "chiefs"));
    cluster.own(0, "anna", renamed(room("r"), "chiefs"));
    let accounts = cluster.healed();
    assert_eq!(label(accounts, "r", "anna"), "chiefs");
    assert_eq!(
        ["r", "s"].map(|id| label(accounts, id, "bob")),
        ["chiefs-2", "chiefs"]
    );
    assert_eq!(
        accounts.rooms.find(&open("leads"), &uid("bob")),
        Some(&room("r"))
    );
}

#[test]
fn somebody_who_was_added_during_the_cut_gets_the_new_name_too() {
    let mut cluster = with_room(2);
    cluster.own(0, "anna", renamed(room("r"), "chiefs"));
    cluster.own(1, "anna", role("r", "adam", RoomRole::Member, "leads"));
    assert_eq!(label(cluster.healed(), "r", "adam"), "chiefs");
}

#[test]
fn a_label_that_two_private_rooms_got_during_a_cut_leads_to_neither() {
    let mut cluster = with_room(2);
    cluster.own(0, "anna", renamed(room("r"), "chiefs"));
    cluster.own(1, "bob", role("s", "bob", RoomRole::Manager, "chiefs"));
    let accounts = cluster.healed();
    assert_eq!(accounts.rooms.find(&open("chiefs"), &uid("bob")), None);
    assert_ne!(label(accounts, "r", "bob"), label(accounts, "s", "bob"));
}

#[test]
fn somebody_who_has_left_gets_a_later_name_only_when_they_are_back() {
    let mut cluster = with_room(2);
    cluster.own(0, "anna", role("r", "bob", RoomRole::None, "leads"));
    cluster.own(0, "anna", renamed(room("r"), "layoffs"));
    let free = cluster
        .healed()
        .rooms
        .free_label(&open("layoffs"), &uid("bob"));
    assert_eq!(free.as_str(), "layoffs");
    cluster.own(0, "anna", role("r", "bob", RoomRole::Member, "leads"));
    assert_eq!(label(cluster.healed(), "r", "bob"), "layoffs");
}

#[test]
fn only_a_moderator_renames_a_private_room() {
    let mut cluster = with_room(2);
    cluster.own(0, "bob", renamed(room("r"), "mine"));
    assert_eq!(label(cluster.healed(), "r", "anna"), "leads");
}

#[test]
fn a_room_that_one_side_of_a_cut_has_brought_back_stays_in_use() {
    let mut cluster = Cluster::with_people(2);
    cluster.by(0, "anna", archived("launch", true));
    cluster.by(0, "anna", archived("launch", false));
    cluster.by(1, "adam", archived("launch", true));
    assert!(!cluster.healed().room_names.is_archived(&open("launch")));
    cluster.by(1, "adam", archived("launch", true));
    assert!(cluster.healed().room_names.is_archived(&open("launch")));
}

#[test]
fn of_two_decisions_about_an_external_member_the_stricter_wins() {
    let mut cluster = Cluster::with_people(2);
    cluster.by(
        0,
        "anna",
        [external(true), bob_in("design", true), bob_in("ops", true)].concat(),
    );
    cluster.sync_all();
    cluster.by(0, "anna", [external(true), bob_in("ops", false)].concat());
    cluster.by(1, "adam", [external(false), bob_in("ops", true)].concat());
    cluster.by(1, "owner", rank("bob", Rank::Administrator));
    let accounts = cluster.healed();
    let sees = ["design", "ops", "lobby"].map(|name| accounts.may_see(&open(name), &uid("bob")));
    assert_eq!(sees, [true, false, false]);
    assert_eq!(accounts.rank(&uid("bob")), Rank::Member);
}

#[test]
fn somebody_who_becomes_external_stops_moderating_and_regains_no_room() {
    let mut cluster = with_room(2);
    let bob = uid("bob");
    cluster.own(0, "anna", role("r", "bob", RoomRole::None, "leads"));
    cluster.own(0, "bob", role("s", "bob", RoomRole::Manager, "plans"));
    let changes = cluster.healed().making_external(&bob, None, Ts(0));
    let demotion = role("s", "bob", RoomRole::Member, "plans");
    assert_eq!(changes, [demotion, external(true)].concat());
    cluster.by(0, "anna", changes);
    assert!(cluster.healed().rooms_of_external(&bob).eq([&room("s")]));
}

#[test]
fn a_rule_of_single_sign_on_leaves_owners_and_the_decisions_of_administrators_alone() {
    let mut cluster = Cluster::with_people(1);
    cluster.by(0, "anna", external(true));
    let acts = |(name, on)| {
        !cluster
            .accounts(0)
            .external_by_sign_on(&uid(name), Some(on), Ts(0))
            .is_empty()
    };
    assert_eq!(
        [("adam", true), ("owner", true), ("bob", false)].map(acts),
        [true, false, false]
    );
}
