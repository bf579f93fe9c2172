//! Tests of private rooms on nodes that are cut off from each other.

use chat_protocol::RoomName;

use super::*;

pub(super) fn room(id: &str) -> RoomName {
    RoomName::of_private_room(&uid(id))
}

fn label(name: &str) -> RoomName {
    RoomName::parse(name).unwrap()
}

pub(super) fn role(id: &str, name: &str, role: RoomRole, called: &str) -> Vec<Change> {
    vec![Change::RoomRole {
        room: room(id),
        uid: uid(name),
        role,
        label: label(called),
    }]
}

/// Starts nodes that all have one private room, with the manager anna and the members bob and carl.
pub(super) fn with_room(nodes: usize) -> Cluster {
    let mut cluster = Cluster::with_people(nodes);
    cluster.own(0, "anna", role("r", "anna", RoomRole::Manager, "leads"));
    for name in ["bob", "carl"] {
        cluster.own(0, "anna", role("r", name, RoomRole::Member, "leads"));
    }
    cluster.sync_all();
    cluster
}

impl Cluster {
    /// Returns the names of a room's members, with `*` appended for managers.
    fn members(&self, node: usize, id: &str) -> Vec<String> {
        let rooms = &self.accounts(node).rooms;
        let members = rooms.get(&room(id)).unwrap().members();
        let named = members.map(|(uid, member)| {
            let star = if member.is_manager { "*" } else { "" };
            format!("{}{star}", uid.as_str().trim_start_matches("uid"))
        });
        named.collect()
    }
}

#[test]
fn only_managers_decide_who_is_in_a_room() {
    let mut cluster = with_room(1);
    cluster.own(0, "bob", role("r", "mallory", RoomRole::Member, "leads"));
    cluster.own(
        0,
        "mallory",
        role("r", "mallory", RoomRole::Manager, "leads"),
    );
    // The chat's owner cannot enter the room either, because no manager has added the owner.
    cluster.own(0, "owner", role("r", "owner", RoomRole::Member, "leads"));
    assert_eq!(cluster.members(0, "r"), ["anna*", "bob", "carl"]);
    cluster.own(0, "bob", role("r", "bob", RoomRole::None, "leads"));
    assert_eq!(cluster.members(0, "r"), ["anna*", "carl"]);
}

#[test]
fn a_member_who_was_taken_out_on_one_node_and_promoted_on_another_is_out() {
    let mut cluster = with_room(2);
    cluster.own(0, "anna", role("r", "bob", RoomRole::None, "leads"));
    cluster.own(1, "anna", role("r", "bob", RoomRole::Manager, "leads"));
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(cluster.members(node, "r"), ["anna*", "carl"]);
    }
}

#[test]
fn what_a_removed_manager_did_on_a_node_that_did_not_know_it_does_not_count() {
    let mut cluster = with_room(2);
    cluster.by(0, "owner", removed("anna", true));
    cluster.own(1, "anna", role("r", "mallory", RoomRole::Member, "leads"));
    cluster.sync_all();
    for node in 0..2 {
        // Bob becomes the manager, because he has been in the room longer than Carl.
        let managers = cluster.members(node, "r");
        assert_eq!(managers, ["anna", "bob*", "carl"]);
    }
}

#[test]
fn a_label_that_two_sides_gave_to_different_rooms_leads_to_neither() {
    let mut cluster = with_room(2);
    for (node, id, name) in [(0, "s", "carl"), (1, "t", "bob")] {
        cluster.own(node, name, role(id, name, RoomRole::Manager, "plans"));
        cluster.own(node, name, role(id, "anna", RoomRole::Member, "plans"));
    }
    cluster.sync_all();
    let seen = |node: usize| {
        let rooms = &cluster.accounts(node).rooms;
        assert_eq!(rooms.find(&label("plans"), &uid("anna")), None);
        ["s", "t"].map(|id| rooms.label_of(&room(id), &uid("anna")).unwrap().to_string())
    };
    assert_eq!(seen(0), ["plans-2", "plans-3"]);
    assert_eq!(seen(0), seen(1));
    // Anna is in two rooms with the label `plans`, so she sees both under new names. Bob is in only one of them, and
    // still sees it as `plans`.
    let rooms = &cluster.accounts(0).rooms;
    assert_eq!(rooms.find(&label("plans"), &uid("bob")), Some(&room("t")));
}

#[test]
fn a_room_stays_closed_although_the_administrator_had_lost_the_rank_on_another_node() {
    let mut cluster = Cluster::with_people(2);
    let ops = label("ops");
    cluster.by(0, "owner", rank("anna", Rank::Member));
    cluster.by(1, "anna", vec![Change::RoomClosed { room: ops.clone() }]);
    cluster.sync_all();
    for node in 0..2 {
        assert!(!cluster.accounts(node).may_see(&ops, &uid("bob")));
    }
}

#[test]
fn nobody_makes_an_open_room_private_by_leaving_it_or_by_claiming_to_manage_it() {
    let mut cluster = Cluster::with_people(1);
    let ops = label("ops");
    for role in [RoomRole::None, RoomRole::Manager] {
        let change = Change::RoomRole {
            room: ops.clone(),
            uid: uid("bob"),
            role,
            label: ops.clone(),
        };
        cluster.own(0, "bob", vec![change]);
        assert!(cluster.accounts(0).may_see(&ops, &uid("carl")));
    }
}

#[test]
fn a_role_that_changes_a_thousand_times_does_not_make_the_next_decision_slow() {
    let mut cluster = with_room(1);
    let node = &mut cluster.nodes[0];
    // Builds all thousand facts first and adds them at once. Adding them one by one would recalculate the accounts each
    // time.
    let mut facts = Facts::default();
    facts.add(node.facts.all().to_vec());
    let mut drafted = Vec::new();
    for number in 0..1000 {
        let new = [RoomRole::None, RoomRole::Member][number % 2];
        let by = Author::Self_ { uid: uid("anna") };
        let mut fact = facts.draft(&node.origin, Ts(0), by, "", role("r", "bob", new, "leads"));
        fact.seq += number as u64;
        fact.knew.advance(&node.origin, fact.seq - 1);
        fact.ts = fact.ts.shifted(number as i64);
        drafted.push(Arc::new(fact));
    }
    // Other programs do not add to this thread's processor time.
    let thread_time = || nix::time::ClockId::CLOCK_THREAD_CPUTIME_ID.now().unwrap();
    let begun = thread_time();
    assert_eq!(node.facts.add(drafted).len(), 1000);
    let took = std::time::Duration::from(thread_time() - begun);
    assert!(took < std::time::Duration::from_secs(2), "{took:?}");
    assert_eq!(cluster.members(0, "r"), ["anna*", "bob", "carl"]);
}

#[test]
fn a_member_stays_out_although_the_manager_was_banned_on_another_node() {
    let mut cluster = with_room(2);
    cluster.by(0, "owner", removed("anna", true));
    cluster.own(1, "anna", role("r", "bob", RoomRole::None, "leads"));
    cluster.sync_all();
    assert_eq!(cluster.members(0, "r"), ["anna", "carl*"]);
}
