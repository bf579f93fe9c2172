//! Tests that applying one fact after the other gives the same accounts as calculating them from all facts.

use chat_protocol::fact::imports::UndoneImport;
use chat_protocol::fact::imports::{ImportedAccess, ImportedRoom};
use chat_protocol::fact::on_call::{Expectation, Pause, ScheduleChange, ScheduleEdit};
use chat_protocol::fact::targets::{PushKey, Target, TargetAddress};
use chat_protocol::fact::{ImportedPerson, TokenId, UsedCode};
use chat_protocol::notify::TargetText;
use chat_protocol::{MessageId, RoomName};
use proptest::sample::select;

use super::private_rooms::{role, room, with_room};
use super::room_access::{open, renamed};
use super::sign_ons::{signed_on, unlinked};
use super::ssh_keys::tied;
use super::*;
use crate::support::sample_size::sample_size;

const USERS: &[&str] = &["owner", "anna", "adam", "bob", "carl", "kim"];
const RANKS: &[Rank] = &[Rank::Member, Rank::Administrator, Rank::Owner];

#[derive(Clone, Debug)]
enum Event {
    /// A node makes a fact, whether or not its author has the right.
    Decide(usize, Author, Vec<Change>),
    Send(usize, usize),
    SyncAll,
    Boot(usize),
}

fn user() -> impl Strategy<Value = Uid> {
    select(USERS).prop_map(uid)
}

fn name() -> impl Strategy<Value = UserName> {
    let names = select(&["dora", "Dora", "dora-2", "bob", "eve"][..]);
    names.prop_map(|name| UserName::parse(name).unwrap())
}

fn private_room() -> impl Strategy<Value = RoomName> {
    select(&["r", "s", "t"][..]).prop_map(room)
}

fn ticket_id() -> impl Strategy<Value = TicketId> {
    (0..4u8).prop_map(|number| TicketId(number.to_string()))
}

fn device() -> impl Strategy<Value = Ts> {
    (1..3i64).prop_map(Ts)
}

fn change_of_user() -> impl Strategy<Value = Change> {
    let password = |(uid, replaces_lost_on, hash): (_, _, u32)| Change::Password {
        uid,
        hash: PasswordHash(hash.to_string()),
        replaces_lost_on,
    };
    let app = |(uid, has_token): (_, bool)| Change::App {
        uid,
        token: has_token.then(|| TokenId("token".to_owned())),
        rooms: Vec::new(),
        read: true,
    };
    prop_oneof![
        4 => (user(), proptest::option::of(device()), any::<u32>()).prop_map(password),
        1 => (user(), device()).prop_map(|(uid, device)| Change::PasswordUndone { uid, device }),
        4 => (user(), name()).prop_map(|(uid, name)| Change::Name { uid, name }),
        3 => (user(), select(RANKS)).prop_map(|(uid, rank)| Change::Rank { uid, rank }),
        3 => (user(), any::<bool>()).prop_map(|(uid, removed)| Change::Removed { uid, removed }),
        1 => (user(), any::<bool>()).prop_map(app),
        1 => user().prop_map(|uid| Change::Erased { uid }),
        3 => (user(), "[ab]", 0..3u32).prop_map(|(uid, subject, days)| signed_on(uid, &subject, days)),
        1 => user().prop_map(unlinked),
        2 => (user(), "[ab]", device()).prop_map(|(uid, key, at)| tied(uid, &key, DeviceSignIn { at, password_at: at })),
        1 => user().prop_map(|uid| Change::Lapsed { uid }),
        1 => "[ab]".prop_map(|name| Change::TeamStarted { name }),
        1 => proptest::option::of("[ab]").prop_map(|name| Change::Team { name, rooms: None, welcomed: None }),
        1 => (user(), user(), proptest::option::of(device())).prop_map(target),
        1 => "[ab]".prop_map(|public| Change::PushKey(PushKey { public, pkcs8: String::new() })),
        1 => (user(), proptest::option::of("[ab]"), proptest::option::of("[ab]"))
            .prop_map(|(uid, full_name, status)| Change::Profile { uid, full_name, status, status_until: None }),
        1 => (user(), device()).prop_map(|(uid, signed_in_at)| Change::DeviceSignedOut { uid, signed_in_at }),
        1 => (user(), device()).prop_map(|(uid, kept)| Change::OtherDevicesSignedOut { uid, kept }),
        2 => (user(), proptest::option::of(user()), proptest::option::of(name()))
            .prop_map(|(uid, successor, name)| Change::Successor { uid, successor, name }),
    ]
}

fn change_of_chat() -> impl Strategy<Value = Change> {
    let new_ticket = |(id, of): (_, Option<Uid>)| Change::Ticket {
        id,
        purpose: of.map_or(TicketPurpose::Invite { rooms: Vec::new() }, |uid| {
            TicketPurpose::Device { uid }
        }),
        expires: Ts(i64::MAX),
        uses: 1,
    };
    let roles = select(&[RoomRole::None, RoomRole::Member, RoomRole::Manager][..]);
    let labels =
        select(&["leads", "leads-2", "plans"][..]).prop_map(|it| RoomName::parse(it).unwrap());
    let access = select(&[Access::Open, Access::Closed][..]);
    let some_room = || proptest::option::of(private_room());
    prop_oneof![
        1 => (access, user()).prop_map(|(access, kept)| Change::Access { access, kept: vec![kept] }),
        2 => (ticket_id(), proptest::option::of(user())).prop_map(new_ticket),
        3 => (ticket_id(), user()).prop_map(|(id, uid)| Change::TicketUsed { id, uid }),
        1 => ticket_id().prop_map(|id| Change::TicketRevoked { id }),
        9 => (private_room(), user(), roles, labels)
            .prop_map(|(room, uid, role, label)| Change::RoomRole { room, uid, role, label }),
        1 => private_room().prop_map(|room| Change::RoomClosed { room }),
        1 => private_room().prop_map(deletion),
        1 => (user(), device(), some_room()).prop_map(|(uid, until, room)| Change::Muted { uid, until, room }),
        1 => (some_room(), 0..3u32).prop_map(|(room, days)| Change::Retention { room, days, at_once: false }),
        1 => (user(), name())
            .prop_map(|(uid, name)| Change::Imported { person: ImportedPerson { uid, name, rooms: Vec::new() } }),
        1 => user().prop_map(undone_import),
        1 => (private_room(), user(), user()).prop_map(imported_conversation),
    ]
}

fn change_of_access() -> impl Strategy<Value = Change> {
    let factor = |(uid, salt)| Change::SecondFactor {
        uid,
        salt,
        recovery: Vec::new(),
    };
    prop_oneof![
        (user(), "[ab]").prop_map(factor),
        (user(), 0..3i64).prop_map(|(uid, step)| Change::SecondFactorUsed {
            uid,
            code: UsedCode::Step(step)
        }),
        user().prop_map(|uid| Change::SecondFactorRemoved { uid }),
        any::<bool>().prop_map(|on| Change::OfflineCopies { on }),
        Just(Change::TrialStarted {}),
        Just(Change::BeganLocally {}),
        (0..3i64).prop_map(
            |at| Change::Restored(chat_protocol::requests::restore::Restore {
                backup_at: Ts(0),
                restored_at: Ts(at),
                had_survivor: false,
                from: Ts(0),
                kept: Default::default(),
            })
        ),
        any::<bool>().prop_map(|on| Change::SecondFactorRequired { on }),
        (user(), proptest::option::of("[ab]"))
            .prop_map(|(uid, salt)| Change::CalendarLink { uid, salt }),
        user().prop_map(|uid| Change::SignOnLimitKept { uid }),
        user().prop_map(|uid| Change::FormerNameKept { uid }),
        "[ab]".prop_map(|secret| Change::MadeWithSecret { secret }),
        Just(Change::SecretsRetired {}),
    ]
}

fn change_of_room_access() -> impl Strategy<Value = Change> {
    let names = || select(&["leads", "leads-2", "plans"][..]);
    let any_room = || prop_oneof![private_room(), names().prop_map(open)];
    let other = prop_oneof![
        (any_room(), any::<bool>()).prop_map(|(room, on)| Change::RoomArchived { room, on }),
        (user(), any::<bool>(), proptest::option::of(device()))
            .prop_map(|(uid, on, until)| Change::External { uid, on, until }),
        (user(), any_room(), any::<bool>()).prop_map(|(uid, room, on)| Change::ExternalRoom {
            uid,
            room,
            on
        }),
    ];
    prop_oneof![
        (any_room(), names()).prop_map(|(room, name)| renamed(room, name).remove(0)),
        other,
    ]
}

fn imported_conversation((room, one, other): (RoomName, Uid, Uid)) -> Change {
    let listed = ImportedRoom {
        id: room.to_string(),
        name: room.clone(),
        room,
        access: ImportedAccess::Conversation,
        as_of: Ts(0),
        is_own: true,
        moderators: Vec::new(),
        joined: vec![one, uid("kim")],
        left: vec![other],
    };
    Change::ImportedRoom(Box::new(listed))
}

fn target((uid, id, device): (Uid, Uid, Option<Ts>)) -> Change {
    let target = |signed_in_at| Target {
        only_urgent: false,
        address: TargetAddress::Ntfy {
            url: "https://ntfy.example/a".to_owned(),
            token: None,
        },
        text: TargetText::Open,
        page: None,
        added: signed_in_at,
        signed_in_at,
        password_at: Ts(0),
        former_device: None,
    };
    let to = device.map(target).map(Box::new);
    let mails_code = false;
    Change::NotifyTarget {
        uid,
        id,
        to,
        mails_code,
    }
}

fn change_of_paging() -> impl Strategy<Value = Change> {
    (user(), 0..7).prop_map(|(uid, kind)| {
        let name = "oncall".to_owned();
        let at = Ts(1);
        let expectation = Expectation {
            at,
            every_s: 60,
            groups: vec![name.clone()],
            people: Vec::new(),
        };
        match kind {
            0 => Change::Group {
                name,
                members: vec![uid],
                handover: true,
            },
            1 => Change::GroupPaged { name },
            2 => Change::Schedule(Box::new(ScheduleChange {
                group: name,
                at,
                edit: ScheduleEdit::Stop,
            })),
            5.. => Change::AppPaused(Box::new(Pause {
                app: uid,
                created: at,
                by: None,
                from: at,
                until: Ts(kind.into()),
                matching: name,
            })),
            _ => Change::HeartbeatExpected {
                app: uid,
                expectation: (kind == 3).then_some(expectation),
            },
        }
    })
}

fn undone_import(uid: Uid) -> Change {
    let undone = UndoneImport {
        log: chat_protocol::Origin::of_import(&uid),
        people: vec![uid],
        rooms: Vec::new(),
    };
    Change::ImportUndone(undone)
}

fn deletion(room: RoomName) -> Change {
    let id = MessageId::parse("uidspammer.1").unwrap();
    Change::MessageDeleted { id, room }
}

fn event() -> impl Strategy<Value = Event> {
    let author = prop_oneof![
        2 => Just(Author::Machine),
        4 => user().prop_map(|uid| Author::Self_ { uid }),
        3 => (select(&USERS[..4]), select(&RANKS[1..]))
            .prop_map(|(name, rank)| Author::Rank { uid: uid(name), rank }),
    ];
    let change = prop_oneof![3 => change_of_user(), 3 => change_of_chat(), 1 => change_of_access(), 1 => change_of_room_access(), 1 => change_of_paging()];
    let changes = proptest::collection::vec(change, 1..3);
    prop_oneof![
        12 => (0..3usize, author, changes).prop_map(|(node, by, changes)| Event::Decide(node, by, changes)),
        5 => (0..3usize, 0..3usize).prop_map(|(from, to)| Event::Send(from, to)),
        1 => Just(Event::SyncAll),
        1 => (0..3usize).prop_map(Event::Boot),
    ]
}

impl Cluster {
    /// Sends the missing facts one at a time, in the short form.
    fn send_singly(&mut self, from: usize, to: usize) {
        let held = ask_for_short_form(self.nodes[to].facts.held().clone());
        for fact in self.nodes[from].facts.for_peer(&held, usize::MAX) {
            assert_eq!(self.nodes[to].facts.add([fact]).len(), 1);
        }
    }

    /// Makes a fact on one node, and returns whether another one applies it without a recalculation.
    fn is_applied_alone(&mut self, by: Author, changes: Vec<Change>) -> bool {
        self.make(0, by, changes);
        let held = self.nodes[1].facts.held().clone();
        let missing = self.nodes[0].facts.for_peer(&held, 1);
        let other = &mut self.nodes[1].facts;
        other.apply(&other.prepare(missing))
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(sample_size(100)))]

    #[test]
    fn step_by_step_equals_from_scratch(
        errors in proptest::array::uniform3(-5_000_000..5_000_000i64),
        events in proptest::collection::vec(event(), 0..50),
    ) {
        let mut cluster = with_room(3);
        for (node, error) in cluster.nodes.iter_mut().zip(errors) {
            node.clock_error = error;
        }
        for event in events.into_iter().chain([Event::SyncAll]) {
            let changed = match event {
                Event::Decide(node, by, changes) => {
                    cluster.make(node, by, changes);
                    node
                }
                Event::Send(from, to) => {
                    cluster.send_singly(from, to);
                    to
                }
                Event::SyncAll => {
                    cluster.sync_all();
                    0
                }
                Event::Boot(node) => {
                    cluster.nodes[node].origin = cluster.new_origin();
                    continue;
                }
            };
            let facts = &cluster.nodes[changed].facts;
            prop_assert_eq!(facts.accounts(), &State::calculate(facts.all.clone(), &[]).accounts);
        }
        let facts = &cluster.nodes[0].facts;
        let is_bobs = |fact: &&Arc<Fact>| fact.by == Author::Self_ { uid: uid("bob") };
        prop_assert!(facts.made_by(&uid("bob")).iter().eq(facts.all().iter().filter(is_bobs)));
        for node in 1..3 {
            prop_assert_eq!(cluster.nodes[0].facts.all(), cluster.nodes[node].facts.all());
            prop_assert_eq!(cluster.accounts(0), cluster.accounts(node));
        }
    }
}

#[test]
fn the_facts_of_an_ordinary_day_need_no_recalculation_although_another_node_decides_too() {
    let mut cluster = with_room(2);
    cluster.own(1, "kim", account("kim"));
    let own = |name| Author::Self_ { uid: uid(name) };
    let administrator = || Author::Rank {
        uid: uid("adam"),
        rank: Rank::Administrator,
    };
    let lobby = RoomName::parse("lobby").unwrap();
    for (by, changes) in [
        (administrator(), invitation("first")),
        (own("dora"), account("dora")),
        (own("anna"), role("r", "dora", RoomRole::Member, "leads")),
        (own("anna"), vec![deletion(room("r"))]),
        (own("bob"), password("another", None)),
        (administrator(), vec![deletion(lobby)]),
        (administrator(), removed("dora", true)),
        (Author::Machine, rank("bob", Rank::Administrator)),
    ] {
        assert!(cluster.is_applied_alone(by, changes.clone()), "{changes:?}");
    }
}

#[test]
fn a_fact_does_not_grow_with_the_boots_but_a_peer_gets_all_that_it_knew() {
    let mut cluster = Cluster::with_people(2);
    for boot in 0..100 {
        cluster.nodes[0].origin = cluster.new_origin();
        cluster.by(0, "anna", invitation(&boot.to_string()));
    }
    let facts = &cluster.nodes[0].facts;
    let named = |held: VersionVector| facts.for_peer(&held, usize::MAX).last().unwrap().knew.len();
    assert_eq!(named(ask_for_short_form(VersionVector::new())), 2);
    assert_eq!(named(VersionVector::new()), 100);
    cluster.send_singly(0, 1);
    assert_eq!(cluster.nodes[0].facts.all(), cluster.nodes[1].facts.all());
}
