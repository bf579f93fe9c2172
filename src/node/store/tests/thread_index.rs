//! Tests the thread index against a walk along the replies.

use std::collections::BTreeSet;
use std::time::Duration;

use proptest::prelude::*;

use super::*;
use crate::support::sample_size::sample_size;

const MESSAGES: usize = 12;
const ALWAYS: std::ops::Range<Ts> = Ts(0)..Ts(i64::MAX);

/// The node, what happens, the message, and the one that it answers or the person whom it names.
type Step = (usize, u8, usize, usize);

fn message_id(number: usize) -> MessageId {
    id([ALICE, BOB][number % 2], &number.to_string())
}

fn rooms() -> [RoomKey; 2] {
    [lobby(), RoomKey::Room(RoomName::parse("ops").unwrap())]
}

/// Returns the logs of three nodes. Several of them may accept one message, and a reply may name a later message.
fn logs(steps: &[Step]) -> [Vec<Arc<Event>>; 3] {
    let mut logs: [Vec<Arc<Event>>; 3] = Default::default();
    for (at, &(node, action, number, other)) in steps.iter().enumerate() {
        let id = message_id(number);
        let text = format!("see @Name{}", other % 3);
        let (nonce, body) = match action {
            0 => (format!("d{at}"), deletion_body(&id)),
            1 => (format!("e{at}"), edit_body(&id, &text)),
            2 => (number.to_string(), message_body(&text)),
            _ => (number.to_string(), reply_body(&message_id(other), &text)),
        };
        let NewEvent {
            uid,
            name,
            nonce,
            body,
            ..
        } = new_event(id.uid().as_str(), &nonce, body);
        logs[node].push(Arc::new(Event {
            origin: Origin::parse(&format!("peer-{node}")).unwrap(),
            seq: logs[node].len() as Seq + 1,
            ts: START - Duration::from_secs(1000 * (steps.len() - at) as u64),
            room: rooms()[usize::from(number % 5 == 0)].clone(),
            uid,
            name,
            nonce,
            body,
        }));
    }
    logs
}

fn walk_to_root<'a>(all: &'a [Message], message: &'a Message) -> &'a Message {
    let parent = all
        .iter()
        .find(|it| Some(&it.id) == message.reply_to.as_ref() && it.ts < message.ts);
    parent.map_or(message, |parent| walk_to_root(all, parent))
}

fn check_rooms(reader: &Reader, rooms: &[RoomKey]) -> Result<(), StoreError> {
    let mut all = Vec::from_iter(
        (0..MESSAGES).filter_map(|number| reader.message_in(rooms, &message_id(number)).unwrap()),
    );
    all.sort_by_key(|it| it.ts);
    // Clients are not told what a deleted message has answered.
    for message in &mut all {
        if let Body::Message { reply_to, .. } =
            reader.event(&message.origin, message.seq)?.unwrap().body
        {
            message.reply_to = reply_to;
        }
    }
    for message in &all {
        let root = walk_to_root(&all, message);
        let thread = reader.thread(rooms, &message.id)?.unwrap();
        let replies =
            Vec::from_iter(all.iter().filter(|it| {
                !it.deleted && it.id != root.id && walk_to_root(&all, it).id == root.id
            }));
        assert_eq!(
            (&thread.id, thread.replies as usize, thread.last),
            (&root.id, replies.len(), replies.last().unwrap_or(&root).ts)
        );
        let indexed = reader.thread_replies(&thread, ALWAYS, MESSAGES)?;
        assert!(
            indexed
                .iter()
                .map(|it| &it.id)
                .eq(replies.iter().map(|it| &it.id))
        );
        if let [room] = rooms
            && !replies.is_empty()
        {
            let mut people = BTreeSet::new();
            for it in replies.iter().chain([&root]) {
                people.insert(Participant::Author(it.uid.clone()));
                people.extend(
                    it.text
                        .iter()
                        .map(|text| Participant::Named(text.replace("see @", ""))),
                );
            }
            assert_eq!(BTreeSet::from_iter(reader.participants(&thread)?), people);
            for who in people {
                let listed =
                    reader.threads_of(&[who], room, thread.last..thread.last.just_after(), None)?;
                assert!(listed.iter().any(|it| it.id == root.id));
            }
        }
    }
    Ok(())
}

fn check(node: &TestStore) {
    let rooms = rooms();
    for shown_as_one in [&rooms[..1], &rooms[1..], &rooms] {
        node.store
            .read_blocking(|reader| check_rooms(reader, shown_as_one))
            .unwrap();
    }
}

async fn play(steps: Vec<Step>) {
    let mut node = TestStore::start("n1");
    for log in logs(&steps) {
        node.store.ingest(log).await.unwrap();
        check(&node);
    }
    for left in [24, 20, 12] {
        node.expire_before(START.shifted(-1_000_000_000 * left))
            .await;
        check(&node);
    }
    for change in ["", "DELETE FROM meta WHERE key GLOB 'threads/*'"] {
        node = node.restart_after(change).await;
        check(&node);
    }
    node.expire_before(START).await;
    for table in [
        "threads",
        "thread_messages",
        "thread_turns",
        "thread_participants",
    ] {
        assert_eq!(node.row_count(table), 0, "{table}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(sample_size(24)))]

    #[test]
    fn the_index_agrees_with_the_replies_in_any_order_after_expiry_and_after_a_rebuild(
        steps in proptest::collection::vec((0..3usize, 0..9u8, 0..MESSAGES, 0..MESSAGES), 20..30)
    ) {
        tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(play(steps));
    }
}

#[tokio::test]
async fn the_index_is_rebuilt_if_it_has_missed_that_a_message_has_expired() {
    let mut node = TestStore::start("n1");
    let root = node.apply("0", message_body("see @Name0")).await;
    node.apply("2", reply_body(&root.id, "see @Name1")).await;
    let node = node.restart("n1").await;
    let expire_root = "DELETE FROM timeline WHERE seq = 1; INSERT INTO removed_messages (ts, oid, seq) VALUES (1, 1, 1)";
    check(&node.restart_after(expire_root).await);
}
