//! Tests of facts on nodes that are cut off from each other, have wrong clocks, or were restored from a backup.

mod apps;
mod credentials;
mod former_users;
mod groups;
mod lost_passwords;
mod private_rooms;
mod room_access;
mod sign_ons;
mod sign_outs;
mod spent_passwords;
mod ssh_keys;
mod step_by_step;
mod stricter_outcomes;
mod team;
mod tickets;

use chat_protocol::accounts::Access;
use chat_protocol::fact::index::ask_for_short_form;
use chat_protocol::fact::{PasswordHash, Rank, RoomRole, TicketId, TicketPurpose};
use chat_protocol::time::{HOUR, micros};
use chat_protocol::{Uid, UserName};
use proptest::prelude::*;

use super::*;

/// A node with its facts.
struct Node {
    facts: Facts,
    origin: Origin,
    /// The offset of the node's clock from the true time, in microseconds.
    clock_error: i64,
}

/// Some nodes without a network. They exchange their facts only where a test says so.
struct Cluster {
    nodes: Vec<Node>,
    now: i64,
    origins: usize,
}

fn uid(name: &str) -> Uid {
    Uid::parse(&format!("uid{name}")).unwrap()
}

fn account(name: &str) -> Vec<Change> {
    vec![
        Change::Password {
            uid: uid(name),
            hash: PasswordHash(format!("hash of {name}")),
            replaces_lost_on: None,
        },
        Change::Name {
            uid: uid(name),
            name: UserName::parse(name).unwrap(),
        },
    ]
}

fn password(text: &str, replaces_lost_on: Option<Ts>) -> Vec<Change> {
    vec![Change::Password {
        uid: uid("bob"),
        hash: PasswordHash(text.to_owned()),
        replaces_lost_on,
    }]
}

fn rank(name: &str, rank: Rank) -> Vec<Change> {
    let uid = uid(name);
    vec![Change::Rank { uid, rank }]
}

fn removed(name: &str, removed: bool) -> Vec<Change> {
    let uid = uid(name);
    vec![Change::Removed { uid, removed }]
}

impl Cluster {
    fn new(nodes: usize) -> Cluster {
        let mut cluster = Cluster {
            nodes: Vec::new(),
            now: 1_700_000_000_000_000,
            origins: 0,
        };
        for _ in 0..nodes {
            let origin = cluster.new_origin();
            cluster.nodes.push(Node {
                facts: Facts::default(),
                origin,
                clock_error: 0,
            });
        }
        cluster
    }

    /// Starts nodes that all have the same users: an owner, two administrators and a member.
    fn with_people(nodes: usize) -> Cluster {
        let mut cluster = Cluster::new(nodes);
        for name in ["owner", "anna", "adam", "bob"] {
            cluster.own(0, name, account(name));
        }
        cluster.at_machine(0, rank("owner", Rank::Owner));
        cluster.by(0, "owner", rank("anna", Rank::Administrator));
        cluster.by(0, "owner", rank("adam", Rank::Administrator));
        cluster.sync_all();
        cluster
    }

    fn new_origin(&mut self) -> Origin {
        self.origins += 1;
        Origin::parse(&format!("n-{:04}", self.origins)).unwrap()
    }

    fn make(&mut self, node: usize, by: Author, changes: Vec<Change>) {
        self.now += 1_000_000;
        let now = Ts(self.now + self.nodes[node].clock_error);
        let node = &mut self.nodes[node];
        let fact = node.facts.draft(&node.origin, now, by, "", changes);
        assert_eq!(*node.facts.prepare_draft(fact.clone()).unwrap().fact, fact);
        assert_eq!(node.facts.add([Arc::new(fact)]).len(), 1);
    }

    fn at_machine(&mut self, node: usize, changes: Vec<Change>) {
        self.make(node, Author::Machine, changes);
    }

    fn own(&mut self, node: usize, name: &str, changes: Vec<Change>) {
        self.make(node, Author::Self_ { uid: uid(name) }, changes);
    }

    /// Makes a decision (fact) with this user as its author, with the rank that the user has on this node.
    fn by(&mut self, node: usize, name: &str, changes: Vec<Change>) {
        let rank = self.nodes[node].facts.accounts().rank(&uid(name));
        self.make(
            node,
            Author::Rank {
                uid: uid(name),
                rank,
            },
            changes,
        );
    }

    /// Signs in a device of Bob on this node.
    fn sign_in(&mut self, node: usize) -> DeviceSignIn {
        self.now += 1_000_000;
        DeviceSignIn {
            at: Ts(self.now),
            password_at: self.accounts(node).password_at(&uid("bob")),
        }
    }

    fn bobs_password(&self, node: usize) -> String {
        let account = self.accounts(node).get(&uid("bob")).unwrap();
        account.password.clone().unwrap().0
    }

    fn check(&self, node: usize, device: DeviceSignIn) -> Result<(), SignedOut> {
        self.accounts(node).check_device(&uid("bob"), device)
    }

    /// Sends the facts of one node to another.
    fn send(&mut self, from: usize, to: usize) {
        let held = self.nodes[to].facts.held().clone();
        let missing: Vec<_> = self.nodes[from]
            .facts
            .missing_from(&held)
            .cloned()
            .collect();
        self.nodes[to].facts.add(missing);
    }

    fn sync_all(&mut self) {
        for _ in 0..2 {
            for (from, to) in pairs(self.nodes.len()) {
                self.send(from, to);
            }
        }
    }

    fn accounts(&self, node: usize) -> &Accounts {
        self.nodes[node].facts.accounts()
    }
}

fn pairs(nodes: usize) -> impl Iterator<Item = (usize, usize)> {
    (0..nodes).flat_map(move |from| (0..nodes).map(move |to| (from, to)))
}

#[test]
fn the_person_who_registers_a_name_first_keeps_it() {
    let mut cluster = Cluster::new(2);
    let dora = |uid_of: &str| {
        let mut changes = account(uid_of);
        changes[1] = Change::Name {
            uid: uid(uid_of),
            name: UserName::parse("dora").unwrap(),
        };
        changes
    };
    cluster.own(0, "first", dora("first"));
    cluster.own(1, "second", dora("second"));
    cluster.sync_all();
    for node in 0..2 {
        let accounts = cluster.accounts(node);
        let name_of = |user: &str| accounts.get(&uid(user)).unwrap().name.clone().unwrap();
        assert_eq!(name_of("first").as_str(), "dora");
        assert_eq!(name_of("second").as_str(), "dora-2");
        let chosen = &accounts.get(&uid("second")).unwrap().chosen_name;
        assert_eq!(chosen.as_ref().unwrap().as_str(), "dora");
        let holder = accounts.holder(&UserName::parse("Dora").unwrap().key());
        assert_eq!(holder, Some(&uid("first")));
    }
}

#[test]
fn a_node_with_last_weeks_backup_learns_who_was_let_in_again_and_who_was_removed() {
    let mut cluster = Cluster::with_people(2);
    cluster.by(0, "anna", removed("bob", true));
    cluster.own(0, "carol", account("carol"));
    cluster.sync_all();
    let backup: Vec<_> = cluster.nodes[1]
        .facts
        .missing_from(&VersionVector::new())
        .cloned()
        .collect();
    cluster.by(0, "anna", removed("bob", false));
    cluster.by(0, "anna", removed("carol", true));
    cluster.sync_all();

    let mut restored = Facts::default();
    restored.add(backup);
    cluster.nodes[1].facts = restored;
    cluster.nodes[1].origin = cluster.new_origin();
    assert!(
        cluster.accounts(1).is_removed(&uid("bob")),
        "as in the backup"
    );
    cluster.sync_all();
    for node in 0..2 {
        assert!(!cluster.accounts(node).is_removed(&uid("bob")));
        assert!(cluster.accounts(node).is_removed(&uid("carol")));
    }
}

#[test]
fn a_demoted_administrator_removes_nobody_on_a_node_whose_clock_is_an_hour_slow() {
    let mut cluster = Cluster::with_people(2);
    cluster.nodes[1].clock_error = -micros(HOUR);
    cluster.by(0, "owner", rank("anna", Rank::Member));
    // Node 1 is cut off, and does not know that Anna is no longer an administrator. So she can still remove Bob there.
    cluster.by(1, "anna", removed("bob", true));
    assert!(cluster.accounts(1).is_removed(&uid("bob")));
    cluster.sync_all();
    for node in 0..2 {
        assert!(!cluster.accounts(node).is_removed(&uid("bob")));
        assert_eq!(cluster.accounts(node).void().len(), 1);
    }
    // Anna removed Bob when she was no longer an administrator, so this did not count. It still does not count after
    // she has become an administrator again.
    cluster.by(0, "owner", rank("anna", Rank::Administrator));
    cluster.sync_all();
    assert!(!cluster.accounts(1).is_removed(&uid("bob")));
    cluster.by(1, "anna", removed("bob", true));
    cluster.sync_all();
    assert!(cluster.accounts(0).is_removed(&uid("bob")));
}

#[test]
fn two_sides_that_demote_each_others_administrators_come_to_the_same_end() {
    let mut cluster = Cluster::with_people(2);
    cluster.own(0, "dora", account("dora"));
    cluster.at_machine(0, rank("dora", Rank::Owner));
    cluster.sync_all();
    cluster.by(0, "owner", rank("anna", Rank::Member));
    cluster.by(0, "adam", removed("bob", true));
    cluster.by(1, "dora", rank("adam", Rank::Member));
    cluster.by(1, "anna", removed("carol", true));
    cluster.sync_all();
    for node in 0..2 {
        let accounts = cluster.accounts(node);
        assert_eq!(accounts.rank(&uid("anna")), Rank::Member);
        assert_eq!(accounts.rank(&uid("adam")), Rank::Member);
        assert!(!accounts.is_removed(&uid("bob")) && !accounts.is_removed(&uid("carol")));
        assert_eq!(
            accounts.void().len(),
            2,
            "the owners see what did not count"
        );
    }
}

#[test]
fn an_appointment_by_somebody_who_was_no_longer_owner_gives_no_rights() {
    let mut cluster = Cluster::with_people(2);
    cluster.at_machine(0, rank("owner", Rank::Member));
    cluster.by(1, "owner", rank("bob", Rank::Administrator));
    cluster.by(1, "bob", removed("anna", true));
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(cluster.accounts(node).rank(&uid("bob")), Rank::Member);
        assert!(!cluster.accounts(node).is_removed(&uid("anna")));
    }
}

#[test]
fn somebody_removed_by_an_equal_who_did_not_know_of_the_appointment_has_decided_nothing() {
    let mut cluster = Cluster::with_people(3);
    cluster.own(0, "carol", account("carol"));
    cluster.sync_all();
    cluster.by(0, "owner", rank("bob", Rank::Administrator));
    cluster.by(0, "bob", removed("carol", true));
    // Adam, an administrator, can remove Bob here, because node 1 does not know yet that Bob is an administrator too.
    cluster.by(1, "adam", removed("bob", true));
    cluster.sync_all();
    for node in 0..3 {
        let accounts = cluster.accounts(node);
        assert!(accounts.is_removed(&uid("bob")) && !accounts.is_removed(&uid("carol")));
        assert_eq!(accounts.void().len(), 1);
    }
}

#[test]
fn two_new_administrators_who_remove_each_other_are_both_removed() {
    let mut cluster = Cluster::with_people(2);
    cluster.own(0, "carol", account("carol"));
    cluster.sync_all();
    for (node, author, other) in [(0, "bob", "carol"), (1, "carol", "bob")] {
        cluster.by(node, "owner", rank(author, Rank::Administrator));
        cluster.by(node, author, removed(other, true));
    }
    cluster.sync_all();
    for node in 0..2 {
        let accounts = cluster.accounts(node);
        assert!(accounts.is_removed(&uid("bob")) && accounts.is_removed(&uid("carol")));
        assert!(accounts.void().is_empty());
    }
}

#[test]
fn of_a_removal_and_a_return_on_two_sides_the_removal_stands() {
    let mut cluster = Cluster::with_people(2);
    cluster.by(0, "anna", removed("bob", true));
    cluster.sync_all();
    cluster.by(0, "anna", removed("bob", false));
    cluster.by(1, "adam", removed("bob", true));
    cluster.sync_all();
    assert!(cluster.accounts(0).is_removed(&uid("bob")));
    assert!(cluster.accounts(1).is_removed(&uid("bob")));
}

#[test]
fn a_fact_waits_for_those_that_its_author_knew() {
    let mut cluster = Cluster::with_people(3);
    cluster.by(0, "anna", removed("bob", true));
    cluster.send(0, 1);
    cluster.by(1, "anna", removed("bob", false));
    let last = cluster.nodes[1].facts.all.last().unwrap().clone();
    assert!(cluster.nodes[2].facts.add([last]).is_empty());
    cluster.send(1, 2);
    assert_eq!(cluster.nodes[2].facts.held(), cluster.nodes[1].facts.held());
}

/// A step of a randomized test: nodes exchange their facts, a user changes another user's rank or removes that user, or
/// a node loses its newest facts.
#[derive(Clone, Debug)]
enum Step {
    Send(usize, usize),
    Rank(usize, usize, usize, Rank),
    Removed(usize, usize, usize, bool),
    Machine(usize, usize, Rank),
    /// Somebody changes a user's role in the private room.
    Role(usize, usize, usize, RoomRole),
    /// The node goes back to an earlier state of its disk, as if somebody had restored a backup.
    Restore(usize, usize),
}

const PEOPLE: [&str; 5] = ["owner", "anna", "adam", "bob", "carol"];

fn step() -> impl Strategy<Value = Step> {
    let ranks = prop_oneof![Just(Rank::Member), Just(Rank::Administrator)];
    let roles = prop_oneof![
        Just(RoomRole::None),
        Just(RoomRole::Member),
        Just(RoomRole::Manager)
    ];
    let person = 0..PEOPLE.len();
    prop_oneof![
        4 => (0..3usize, 0..3usize).prop_map(|(from, to)| Step::Send(from, to)),
        3 => (0..3usize, person.clone(), person.clone(), ranks)
            .prop_map(|(node, by, of, rank)| Step::Rank(node, by, of, rank)),
        4 => (0..3usize, person.clone(), person.clone(), any::<bool>())
            .prop_map(|(node, by, of, removed)| Step::Removed(node, by, of, removed)),
        1 => (0..3usize, person, prop_oneof![Just(Rank::Member), Just(Rank::Owner)])
            .prop_map(|(node, of, rank)| Step::Machine(node, of, rank)),
        3 => (0..3usize, 0..PEOPLE.len(), 0..PEOPLE.len(), roles)
            .prop_map(|(node, by, of, role)| Step::Role(node, by, of, role)),
        1 => (0..3usize, 0..40usize).prop_map(|(node, kept)| Step::Restore(node, kept)),
    ]
}

impl Cluster {
    /// Carries out the step, if the rules of the chat allow it on this node.
    fn run(&mut self, step: &Step) {
        let outranks = |cluster: &Cluster, node: usize, by: usize, of: usize, least: Rank| {
            let accounts = cluster.accounts(node);
            let rank = accounts.rank(&uid(PEOPLE[by]));
            let is_here = !accounts.is_removed(&uid(PEOPLE[by]));
            is_here && rank >= least && rank > accounts.rank(&uid(PEOPLE[of]))
        };
        match *step {
            Step::Send(from, to) => self.send(from, to),
            Step::Rank(node, by, of, new) => {
                if outranks(self, node, by, of, Rank::Owner) {
                    self.by(node, PEOPLE[by], rank(PEOPLE[of], new));
                }
            }
            Step::Removed(node, by, of, on) => {
                if outranks(self, node, by, of, Rank::Administrator) {
                    self.by(node, PEOPLE[by], removed(PEOPLE[of], on));
                }
            }
            Step::Machine(node, of, new) => self.at_machine(node, rank(PEOPLE[of], new)),
            Step::Role(node, by, of, new) => {
                let room = self.accounts(node).rooms.get(&private_rooms::room("r"));
                let may = |room: &PrivateRoom| {
                    let by = uid(PEOPLE[by]);
                    let of = uid(PEOPLE[of]);
                    room.is_manager(&by) && (by == of || !room.is_manager(&of))
                };
                if room.is_some_and(may) {
                    let change = private_rooms::role("r", PEOPLE[of], new, "leads");
                    self.own(node, PEOPLE[by], change);
                }
            }
            Step::Restore(node, kept) => {
                let mut facts = Facts::default();
                facts.add(self.nodes[node].facts.all.iter().take(kept).cloned());
                self.nodes[node].facts = facts;
                self.nodes[node].origin = self.new_origin();
            }
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]

    #[test]
    fn nodes_with_the_same_facts_agree(
        errors in proptest::array::uniform3(-micros(HOUR)..micros(HOUR)),
        steps in proptest::collection::vec(step(), 0..60),
    ) {
        let mut cluster = private_rooms::with_room(3);
        cluster.own(0, "carol", account("carol"));
        for (node, error) in cluster.nodes.iter_mut().zip(errors) {
            node.clock_error = error;
        }
        for step in &steps {
            cluster.run(step);
        }
        cluster.sync_all();
        for node in 1..3 {
            prop_assert_eq!(cluster.nodes[0].facts.held(), cluster.nodes[node].facts.held());
            prop_assert_eq!(cluster.accounts(0), cluster.accounts(node));
        }
        for decided in cluster.accounts(0).void() {
            let is_by_rank = matches!(decided.by, Author::Rank { .. });
            let is_about_room = matches!(decided.changes[..], [Change::RoomRole { .. }]);
            prop_assert!(is_by_rank || is_about_room);
        }
    }
}

fn ticket(id: &str, purpose: TicketPurpose) -> Vec<Change> {
    vec![Change::Ticket {
        id: TicketId(id.to_owned()),
        purpose,
        expires: Ts(i64::MAX),
        uses: 5,
    }]
}

fn invitation(id: &str) -> Vec<Change> {
    ticket(id, TicketPurpose::Invite { rooms: Vec::new() })
}

fn is_valid(accounts: &Accounts, id: &str) -> bool {
    accounts.ticket(&TicketId(id.to_owned()), Ts(0)).is_some()
}

fn closed(kept: &[&str]) -> Vec<Change> {
    let kept = kept.iter().map(|name| uid(name)).collect();
    let access = Access::Closed;
    vec![Change::Access { access, kept }]
}

#[test]
fn a_new_password_and_signing_out_end_the_codes_that_somebody_else_may_have_made() {
    let mut cluster = Cluster::with_people(2);
    let device = |id: &str| ticket(id, TicketPurpose::Device { uid: uid("bob") });
    cluster.own(0, "bob", device("before"));
    // Node 1 makes this ticket without knowing the new password that Bob sets on node 0 below. The new password must
    // still invalidate the ticket.
    cluster.own(1, "bob", device("meanwhile"));
    assert!(is_valid(cluster.accounts(0), "before"));
    cluster.own(0, "bob", account("bob"));
    cluster.own(0, "bob", device("after"));
    cluster.sync_all();
    let valid = |cluster: &Cluster, id| (0..2).all(|node| is_valid(cluster.accounts(node), id));
    assert!(
        !valid(&cluster, "before") && !valid(&cluster, "meanwhile") && valid(&cluster, "after")
    );
    let others = Change::OtherDevicesSignedOut {
        uid: uid("bob"),
        kept: Ts(1),
    };
    cluster.own(0, "bob", vec![others]);
    assert!(!is_valid(cluster.accounts(0), "after"));
}

#[test]
fn closing_the_chat_ends_earlier_invitations_and_others_can_be_revoked() {
    let mut cluster = Cluster::with_people(1);
    cluster.by(0, "anna", invitation("earlier"));
    cluster.by(0, "owner", closed(&[]));
    cluster.by(0, "anna", invitation("later"));
    assert!(!is_valid(cluster.accounts(0), "earlier") && is_valid(cluster.accounts(0), "later"));
    let id = TicketId("later".to_owned());
    cluster.by(0, "adam", vec![Change::TicketRevoked { id }]);
    assert!(!is_valid(cluster.accounts(0), "later"));
}

#[test]
fn nobody_stays_who_came_in_by_the_invitation_of_a_former_administrator() {
    let mut cluster = Cluster::with_people(2);
    cluster.by(0, "owner", rank("anna", Rank::Member));
    cluster.by(1, "anna", invitation("hers"));
    let mut joins = account("mallory");
    joins.push(Change::TicketUsed {
        id: TicketId("hers".to_owned()),
        uid: uid("mallory"),
    });
    cluster.own(1, "mallory", joins);
    assert_eq!(cluster.accounts(1).rank(&uid("mallory")), Rank::Member);
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(cluster.accounts(node).rank(&uid("mallory")), Rank::Guest);
    }
}

#[test]
fn a_stranger_does_not_become_a_member_where_the_closing_is_not_known_yet() {
    let mut cluster = Cluster::with_people(2);
    cluster.by(0, "owner", closed(&["kim"]));
    for name in ["mallory", "kim", "bob"] {
        cluster.own(1, name, account(name));
    }
    // Mallory chose a password on node 1, which did not know yet that the chat was closed. So this password does not
    // count. In the second round, the owner closes the chat again on a node that has received the password. The
    // password must still not count.
    for again in [false, true] {
        if again {
            cluster.by(0, "owner", closed(&["kim", "carol"]));
        }
        cluster.sync_all();
        for node in 0..2 {
            let rank = |name| cluster.accounts(node).rank(&uid(name));
            assert_eq!(
                (rank("mallory"), rank("kim"), rank("bob")),
                (Rank::Guest, Rank::Member, Rank::Member)
            );
        }
    }
}
