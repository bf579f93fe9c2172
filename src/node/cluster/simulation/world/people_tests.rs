//! Scripted tests in which people promote and remove each other on nodes that are cut off from each other, have wrong
//! clocks, or were restored from a backup.

use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::fact::{Author, Change, Rank, RoomRole};
use chat_protocol::time::{HOUR, micros};
use chat_protocol::{Body, Nonce, RoomKey, RoomName, Text, UserName};

use super::World;
use crate::accounts::account_store::AccountStore;
use crate::cluster::simulation::fact_oracle::FactOracle;
use crate::cluster::simulation::faults::Fault;
use crate::cluster::simulation::people::{
    first_members, leads, new_member, rank, removed, role_in_leads, uid,
};
use crate::cluster::simulation::writers::Writer;
use crate::store::NewEvent;
use crate::store::simulated::chosen;

const SECOND: Duration = Duration::from_secs(1);

/// How long the tests wait for the cluster to settle. In this time, linked nodes exchange all account facts, and a node
/// without links begins to allow sign-ins.
const SETTLED_AFTER: Duration = Duration::from_secs(8);

impl World {
    /// Starts nodes that all know the same people: two owners, two administrators, and the members Bob and Carol.
    pub(super) fn with_people(nodes: usize) -> World {
        chosen::set_seed(1);
        let mut world = World::quiet(nodes, Rng::new(1));
        world.start_all();
        world.run_for(SETTLED_AFTER);
        let mut changes = first_members();
        changes.extend(new_member(&uid("carol"), "carol", "first"));
        world.decide(0, Author::Machine, changes);
        world.run_for(SETTLED_AFTER);
        world
    }

    pub(super) fn run_for(&mut self, time: Duration) {
        let until = self.now + time;
        while self.now < until {
            self.step(false);
        }
    }

    fn accounts(&self, node: usize) -> &AccountStore {
        let process = self.nodes[node].process.as_ref().unwrap();
        &process.accounts.store
    }

    fn is_removed(&self, node: usize, name: &str) -> bool {
        self.accounts(node)
            .read(|accounts| accounts.is_removed(&uid(name)))
    }

    /// Makes a decision on this node, and waits until the node confirms it.
    pub(super) fn decide(&mut self, node: usize, by: Author, changes: Vec<Change>) {
        let confirmed = self.fact_oracle.confirmed_count();
        let process = self.nodes[node].process.as_mut().unwrap();
        process.accounts.decide(by, changes);
        self.run_for(SECOND);
        assert_eq!(self.fact_oracle.confirmed_count(), confirmed + 1);
    }

    /// Makes a decision on behalf of a user, with the rank that the user has on this node.
    fn decide_as(&mut self, node: usize, name: &str, change: Change) {
        let accounts = self.accounts(node);
        let uid = uid(name);
        assert!(accounts.is_current(), "n{node} lets nobody in");
        let rank = accounts.read(|accounts| accounts.rank(&uid));
        assert!(rank >= Rank::Administrator, "{name} may not do this");
        self.decide(node, Author::Rank { uid, rank }, vec![change]);
    }

    /// Lets `manager` give the user `name` a role in the private room.
    fn set_role(&mut self, node: usize, manager: &str, name: &str, role: RoomRole) {
        let by = Author::Self_ { uid: uid(manager) };
        self.decide(node, by, vec![role_in_leads(uid(name), role)]);
    }

    fn may_see(&self, node: usize, name: &str, room: &RoomName) -> bool {
        self.accounts(node)
            .read(|accounts| accounts.may_see(room, &uid(name)))
    }

    /// Lets a user write a message on this node, and does not wait for the answer.
    pub(super) fn write(&mut self, node: usize, name: &str, room: &RoomName, text: &str) {
        let event = NewEvent {
            room: RoomKey::Room(room.clone()),
            uid: uid(name),
            name: UserName::parse(name).unwrap(),
            nonce: Nonce::parse("1").unwrap(),
            body: Body::Message {
                text: Text::parse(text).unwrap(),
                reply_to: None,
            },
            after: None,
        };
        self.writers = vec![Writer::new(0)];
        let process = self.nodes[node].process.as_mut().unwrap();
        process.submit((0, 0), event);
    }

    /// Returns the texts of the room's messages that this node has stored.
    fn texts(&self, node: usize, room: &RoomName) -> Vec<String> {
        let process = self.nodes[node].process.as_ref().unwrap();
        let reader = process.store.reader();
        let held = process.store.held();
        let room = RoomKey::Room(room.clone());
        let page = reader.newest(&room, 10, &held).unwrap();
        page.messages
            .into_iter()
            .filter_map(|message| message.text)
            .collect()
    }

    /// Cuts the network between these nodes and all others.
    fn cut_off(&mut self, side: &[usize]) {
        let nodes = 0..self.nodes.len();
        let pairs = nodes
            .clone()
            .flat_map(|a| nodes.clone().map(move |b| (a, b)));
        let is_cut = |(a, b): &(usize, usize)| side.contains(a) != side.contains(b);
        self.network.cut = pairs.filter(is_cut).collect();
        self.run_for(SETTLED_AFTER);
    }

    /// Connects all nodes again, and checks that they agree.
    fn reconnect(&mut self) {
        self.network.cut.clear();
        self.run_for(SETTLED_AFTER);
        assert_eq!(FactOracle::check_all(self), Vec::<String>::new());
    }
}

#[test]
fn on_a_node_with_an_old_backup_nobody_gets_in_who_was_removed_since_then() {
    for in_place in [false, true] {
        let mut world = World::with_people(3);
        world.decide_as(0, "anna", removed("bob", true));
        world.run_for(SETTLED_AFTER);
        let backup = world.nodes[2].disk.snapshot();
        world.decide_as(0, "anna", removed("bob", false));
        world.decide_as(1, "anna", removed("carol", true));
        world.run_for(SETTLED_AFTER);

        world.kill(2);
        world.nodes[2].disk.restore(&backup, in_place);
        world.start(2);
        assert!(world.is_removed(2, "bob") && !world.is_removed(2, "carol"));
        let until = world.now + SETTLED_AFTER;
        while world.now < until {
            world.step(false);
            if world.accounts(2).is_current() {
                assert!(world.is_removed(2, "carol"), "carol gets in");
                assert!(!world.is_removed(2, "bob"), "bob stays out");
            }
        }
        assert!(world.accounts(2).is_current());
        world.reconnect();
    }
}

#[test]
fn a_restored_node_lets_nobody_in_while_its_peers_are_late() {
    let mut world = World::with_people(3);
    world.snapshots.insert(2, world.nodes[2].disk.snapshot());
    world.decide_as(0, "anna", removed("carol", true));
    world.run_for(SETTLED_AFTER);

    let fault = Fault::LatePeers { node: 2 };
    world.begin_fault(&fault);
    world.run_for(40 * SECOND);
    assert!(!world.accounts(2).is_current() && !world.is_removed(2, "carol"));
    world.end_fault(&fault);
    world.run_for(SETTLED_AFTER);
    assert!(world.accounts(2).is_current() && world.is_removed(2, "carol"));
}

#[test]
fn a_demoted_administrator_removes_nobody_on_a_cut_off_node_with_a_slow_clock() {
    let mut world = World::with_people(3);
    world.kill(2);
    world.nodes[2].wall_error = -micros(HOUR);
    world.start(2);
    world.cut_off(&[2]);
    world.decide_as(0, "olga", rank("anna", Rank::Member));
    world.decide_as(2, "anna", removed("bob", true));
    assert!(world.is_removed(2, "bob"));
    world.reconnect();
    for node in 0..3 {
        assert!(!world.is_removed(node, "bob"));
    }

    // Anna's decision was void, because she had lost her rank on another node. It stays void when she becomes an
    // administrator again, but her next decision counts.
    world.decide_as(0, "olga", rank("anna", Rank::Administrator));
    world.reconnect();
    assert!(!world.is_removed(2, "bob"));
    world.decide_as(2, "anna", removed("bob", true));
    world.reconnect();
    assert!(world.is_removed(0, "bob"));
}

#[test]
fn two_owners_who_demote_each_others_administrators_come_to_the_same_end() {
    let mut world = World::with_people(4);
    world.cut_off(&[2, 3]);
    world.decide_as(0, "olga", rank("anna", Rank::Member));
    world.decide_as(2, "dora", rank("adam", Rank::Member));
    world.decide_as(1, "adam", removed("bob", true));
    world.decide_as(3, "anna", removed("carol", true));
    world.reconnect();
    for node in 0..4 {
        assert!(!world.is_removed(node, "bob") && !world.is_removed(node, "carol"));
        world.accounts(node).read(|accounts| {
            assert_eq!(accounts.rank(&uid("anna")), Rank::Member);
            assert_eq!(accounts.rank(&uid("adam")), Rank::Member);
            assert_eq!(
                accounts.void().len(),
                2,
                "the owners see what did not count"
            );
        });
    }
}

#[test]
fn what_is_written_in_an_open_room_while_another_node_closes_it_is_for_its_members_alone() {
    let ops = RoomName::parse("ops").unwrap();
    let mut world = World::with_people(3);
    world.cut_off(&[2]);
    let by = Author::Rank {
        uid: uid("anna"),
        rank: Rank::Administrator,
    };
    let role = |name: &str, role| Change::RoomRole {
        room: ops.clone(),
        uid: uid(name),
        role,
        label: ops.clone(),
    };
    let close = Change::RoomClosed { room: ops.clone() };
    let roles = [
        role("anna", RoomRole::Manager),
        role("bob", RoomRole::Member),
    ];
    world.decide(0, by, [close].into_iter().chain(roles).collect());

    // Node 2 is cut off, and does not know that the room has become private. So it accepts a message from Carol, who is
    // not among the room's members.
    world.write(2, "carol", &ops, "is anybody there?");
    world.run_for(SECOND);
    assert!(world.may_see(2, "carol", &ops));
    world.reconnect();
    for node in 0..3 {
        assert_eq!(world.texts(node, &ops), ["is anybody there?"]);
        assert!(world.may_see(node, "bob", &ops) && !world.may_see(node, "carol", &ops));
    }
}

#[test]
fn of_two_managers_who_are_cut_off_from_each_other_the_stricter_one_decides() {
    let mut world = World::with_people(3);
    world.cut_off(&[2]);
    world.set_role(0, "anna", "bob", RoomRole::None);
    world.set_role(2, "adam", "bob", RoomRole::Manager);
    world.set_role(2, "adam", "carol", RoomRole::Member);
    world.reconnect();
    for node in 0..3 {
        assert!(!world.may_see(node, "bob", &leads()));
        assert!(world.may_see(node, "carol", &leads()));
    }
}

#[test]
fn a_member_who_was_taken_out_and_writes_on_a_cut_off_node_loses_the_room_but_not_the_message() {
    let mut world = World::with_people(3);
    world.cut_off(&[2]);
    world.set_role(0, "anna", "bob", RoomRole::None);
    assert!(world.may_see(2, "bob", &leads()));
    world.write(2, "bob", &leads(), "still here");
    world.run_for(SECOND);
    world.reconnect();
    for node in 0..3 {
        assert_eq!(world.texts(node, &leads()), ["still here"]);
        assert!(!world.may_see(node, "bob", &leads()));
    }
}

#[test]
fn a_node_with_an_old_backup_does_not_reuse_the_numbers_of_lost_facts() {
    let mut world = World::with_people(3);
    let backup = world.nodes[2].disk.snapshot();
    world.decide_as(2, "anna", removed("bob", true));
    world.run_for(SETTLED_AFTER);

    world.kill(2);
    world.nodes[2].disk.restore(&backup, true);
    world.fact_oracle.disk_restored(2);
    world.start(2);
    world.cut_off(&[2]);
    world.decide_as(2, "anna", removed("carol", true));
    world.reconnect();
    for node in 0..3 {
        assert!(world.is_removed(node, "bob") && world.is_removed(node, "carol"));
    }
}
