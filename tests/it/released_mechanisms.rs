//! Uses the deprecated types whose mechanisms the chat no longer has, as a program for the released library would.
#![allow(deprecated)]

use std::path::Path;
use std::sync::{Arc, Mutex, Weak};

use chat::node::cluster::membership::datagram::{self, Forged, Head, Kind};
use chat::node::cluster::membership::door::{Door, Entry};
use chat::node::cluster::membership::window::{WINDOW_NUMBERS, Window};
use chat::node::rooms::publish::Publisher;
use chat::node::rooms::{
    ChannelKey, Delivered, Delivery, Due, Hub, Line, Link, Memberships, Signal,
};
use chat::node::store::by_hand::ByHand;
use chat::node::store::{Commits, Deed, ManualClock, Store};
use chat::protocol::peer::Incarnation;
use chat::protocol::{Body, Nonce, RoomKey, RoomName, Text, Ts, Uid, UserName};
use tokio::sync::watch;
use tokio::time::timeout;

use crate::support::{DEADLINE, TestNode};

#[test]
fn a_program_reads_a_channel_with_the_former_methods() {
    let hub = Hub::default();
    let lobby = RoomName::parse("lobby").unwrap();
    let mut entry = hub.enter(&ChannelKey::Room(lobby.clone()));
    std::task::Waker::from(Arc::new(Signal::to_task())).wake();
    let mut memberships = Memberships::of(Signal::to_task().into());
    memberships.enter(entry.clone());
    assert!(hub.is_read(&RoomKey::Room(lobby.clone())));
    entry
        .channel
        .push_passing(Line::passing(b"hello\n".to_vec(), None));
    assert!(
        entry
            .channel
            .read_piece(&mut entry.cursor, usize::MAX)
            .is_none()
    );
    let mut read = Vec::new();
    memberships.drain_due(usize::MAX, true, |_, due| match due {
        Due::Line(line) => read.extend_from_slice(&line.bytes),
        Due::Piece(piece) => read.extend_from_slice(&piece.bytes),
    });
    assert_eq!(read, b"hello\n");
    assert_eq!(memberships.leave_all(), [ChannelKey::Room(lobby)]);
}

/// A program's own reader of a room. It appends everything that happens to it to `output`.
struct OwnLink {
    signal: Arc<Signal>,
    memberships: Mutex<Memberships>,
    output: watch::Sender<String>,
}

impl OwnLink {
    fn write(&self, text: &str) {
        self.output.send_modify(|output| output.push_str(text));
    }

    async fn wait_for(&self, text: &str) {
        let mut output = self.output.subscribe();
        let written = timeout(DEADLINE, output.wait_for(|output| output.contains(text)));
        assert!(written.await.is_ok(), "the link lacks {text:?}");
    }
}

impl Link for OwnLink {
    fn deliver(self: Arc<Self>) -> Delivered {
        self.signal.begin();
        let mut memberships = self.memberships.lock().unwrap();
        memberships.drain(usize::MAX, |_, line| {
            self.write(str::from_utf8(&line.bytes).unwrap());
        });
        Delivered::Done
    }

    fn give_up(&self) {
        self.write("given up");
    }

    fn stop(&self) {
        self.write("stopped");
    }
}

#[tokio::test]
async fn a_link_of_a_program_gets_each_message_and_hears_that_the_node_stops() {
    let node = TestNode::start().await;
    let hub = &node.node.shared().hub;
    let link = Arc::new_cyclic(|link: &Weak<OwnLink>| {
        let signal = Arc::new(Signal::to_delivery(hub.delivery.ticket(link.clone())));
        OwnLink {
            memberships: Mutex::new(Memberships::of(Arc::clone(&signal))),
            signal,
            output: watch::Sender::default(),
        }
    });
    let lobby = hub.enter(&ChannelKey::Room(RoomName::parse("lobby").unwrap()));
    link.memberships.lock().unwrap().enter(lobby);

    let mut alice = node.user_in("alice", "lobby").await;
    for text in ["the first", "the second"] {
        alice.say("lobby", text).await;
        link.wait_for(text).await;
    }
    drop(alice);
    node.node.shared().begin_stop();
    assert!(link.output.borrow().contains("stopped"));
    node.stop().await;
}

/// Opens a store without a thread in `folder`, and submits the message "hello" for the lobby. Commits nothing yet.
fn store_with_hello(folder: &Path) -> (ByHand, Store, Commits) {
    let data = folder.join("data");
    let marks = folder.join("marks");
    let clock = ManualClock::at(Ts(1_000_000));
    let (writer, store, commits) = ByHand::open(&data, &marks, "n1", clock).unwrap();
    let _receipt = store.submit(Deed {
        room: RoomKey::Room(RoomName::parse("lobby").unwrap()),
        uid: Uid::parse("alice").unwrap(),
        name: UserName::parse("alice").unwrap(),
        nonce: Nonce::parse("one").unwrap(),
        body: Body::Message {
            text: Text::parse("hello").unwrap(),
            reply_to: None,
        },
        after: None,
    });
    (writer, store, commits)
}

#[test]
fn a_store_without_a_thread_commits_when_its_owner_asks() {
    let folder = tempfile::tempdir().unwrap();
    let (mut writer, _store, mut commits) = store_with_hello(folder.path());
    assert!(commits.try_next().is_none());
    assert!(writer.transaction());
    assert_eq!(commits.try_next().unwrap().len(), 1);
    assert!(!writer.transaction());
}

/// Commits on another thread, because a transaction blocks.
async fn commit(mut writer: ByHand) -> ByHand {
    let committing = tokio::task::spawn_blocking(|| {
        assert!(writer.transaction());
        writer
    });
    committing.await.unwrap()
}

#[tokio::test]
async fn a_publisher_publishes_commits_when_its_owner_asks() {
    let node = TestNode::start().await;
    let folder = tempfile::tempdir().unwrap();
    let mut bob = node.user_in("bob", "lobby").await;
    let (writer, _store, commits) = store_with_hello(folder.path());
    let mut publisher = Publisher::new(Arc::downgrade(node.node.shared()), commits);
    assert_eq!(publisher.publish(), Some(false));
    let _writer = commit(writer).await;
    assert_eq!(publisher.publish(), Some(true));
    assert_eq!(bob.next("new_message").await["text"], "hello");
    drop(bob);
    node.stop().await;
}

#[tokio::test]
async fn a_started_delivery_publishes_commits_until_the_store_closes() {
    let node = TestNode::start().await;
    let folder = tempfile::tempdir().unwrap();
    let mut bob = node.user_in("bob", "lobby").await;
    let (writer, store, commits) = store_with_hello(folder.path());
    let ended = Delivery::start(node.node.shared(), commits);
    let writer = commit(writer).await;
    assert_eq!(bob.next("new_message").await["text"], "hello");
    drop((writer, store, bob));
    assert!(timeout(DEADLINE, ended.cancelled()).await.is_ok());
    node.stop().await;
}

#[test]
fn a_datagram_opens_only_with_its_key_and_enters_only_once() {
    let me = Incarnation(1);
    let sender = Incarnation(2);
    let address = ([127, 0, 0, 1], 9).into();
    let head = Head {
        kind: Kind::Gossip,
        from: sender,
        to: me,
        number: 1,
    };
    let sealed = datagram::seal(&[7; 32], &head, b"hello");
    assert_eq!(sealed.len(), datagram::SEAL_BYTES + 5);
    assert_eq!(datagram::open(&[7; 32], &sealed), Ok((head, &b"hello"[..])));
    assert_eq!(datagram::open(&[8; 32], &sealed), Err(Forged));

    let mut door = Door::new(me);
    assert_eq!(door.enter(address, &head), Entry::Take);
    assert_eq!(door.enter(address, &head), Entry::Replayed);
    assert_eq!(door.who(address), sender);
    let to = sender;
    let stale = true;
    let restarted = Door::new(Incarnation(3)).enter(address, &head);
    assert_eq!(restarted, Entry::Greet { to, stale });
}

#[test]
fn a_window_takes_late_numbers_once_and_refuses_too_old_ones() {
    let mut window = Window::default();
    let taken = [0, WINDOW_NUMBERS + 5, 6, 6, 5].map(|number| window.take(number));
    assert_eq!(taken, [false, true, true, false, false]);
}
