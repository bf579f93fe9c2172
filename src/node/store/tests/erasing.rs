//! Tests that deleted texts leave the log, and that nothing else changes.

use std::fs;
use std::time::Duration;

use chat_protocol::peer::Piece;
use chat_protocol::soft::DeviceRecord;

use super::*;

impl TestStore {
    /// Erases what is obsolete and what `people` have left, and wipes the files.
    async fn erase(&mut self, people: &[&str]) {
        let people: Vec<Uid> = people.iter().map(|person| uid(person)).collect();
        while self.store.erase_next(people.clone()).await.unwrap() {
            self.committed();
        }
        self.store.wipe().await.unwrap();
    }

    /// Returns how often the files of the data folder contain the text.
    fn on_disk(&self, text: &str) -> usize {
        let files = fs::read_dir(self.dir.path()).unwrap();
        let contents = files.map(|file| fs::read(file.unwrap().path()).unwrap());
        let count = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).matches(text).count();
        contents.map(count).sum()
    }

    async fn say(&mut self, by: &str, nonce: &str, text: &str) -> MessageId {
        self.act(by, nonce, message_body(text)).await;
        id(by, nonce)
    }

    async fn act(&mut self, by: &str, nonce: &str, body: Body) {
        self.submit(new_event(by, nonce, body)).await.unwrap();
    }

    async fn submit_many(&mut self, events: impl Iterator<Item = NewEvent>) {
        self.store.submit_all(events.collect()).await.unwrap();
        self.committed();
    }

    fn file(&self) -> std::path::PathBuf {
        self.dir.path().join(disk::data_folder::LOG_FILE)
    }

    fn check_integrity(&self) {
        let found = self.store.read_blocking(|reader| {
            let check = "PRAGMA integrity_check";
            Ok(reader
                .conn()
                .query_row(check, [], |row| row.get::<_, String>(0))?)
        });
        assert_eq!(found.unwrap(), "ok");
    }
}

/// Returns a message whose length varies, so that SQLite moves rows between pages, and some need a page of their own.
fn numbered(word: &str, number: usize) -> NewEvent {
    let text = format!("{word} and more ")
        .repeat(1 + number * 7 % 23 + usize::from(number.is_multiple_of(97)) * 150);
    new_event(ALICE, &number.to_string(), message_body(&text))
}

#[tokio::test]
async fn deleted_and_replaced_texts_leave_the_files_and_readers_see_the_same() {
    let mut node = TestStore::start("n1");
    let deleted = node.say(ALICE, "1", "obsolete password").await;
    node.act(ALICE, "e1", edit_body(&deleted, "obsolete too"))
        .await;
    node.act(ALICE, "d", deletion_body(&deleted)).await;
    let edited = node.say(ALICE, "2", "obsolete key").await;
    node.act(ALICE, "e2", edit_body(&edited, "obsolete draft"))
        .await;
    node.act(ALICE, "e3", edit_body(&edited, "in the safe"))
        .await;
    let liked = node.say(BOB, "3", "unchanged").await;
    node.act(ALICE, "r", reaction_body(&liked, "👍", true))
        .await;
    let before = node.dump();

    node.erase(&[]).await;
    assert_eq!(node.on_disk("obsolete"), 0);
    assert_eq!(node.dump(), before);
    assert_eq!(node.texts(), ["(deleted)", "in the safe", "unchanged"]);

    let again = new_event(ALICE, "1", message_body("obsolete password"));
    assert!(node.submit(again).await.unwrap().repeated);
    assert_eq!((node.on_disk("obsolete"), node.dump()), (0, before));
}

/// Stores 6,000 messages, deletes those with the word "obsolete", and erases their rows.
async fn erase_thousands_of_rows(node: &mut TestStore) {
    let is_deleted = |number: &usize| !number.is_multiple_of(3);
    for start in (0..6_000).step_by(200) {
        let word = |number| {
            if is_deleted(&number) {
                "obsolete"
            } else {
                "lasting"
            }
        };
        node.submit_many((start..start + 200).map(|number| numbered(word(number), number)))
            .await;
    }
    let deletion = |number: usize| {
        new_event(
            ALICE,
            &format!("d{number}"),
            deletion_body(&id(ALICE, &number.to_string())),
        )
    };
    node.submit_many((0..6_000).filter(is_deleted).map(deletion))
        .await;
    let before = node.dump();
    while node.store.erase_next(Vec::new()).await.unwrap() {}
    assert_eq!(node.dump(), before);
}

#[tokio::test]
async fn a_wipe_finds_the_copies_of_thousands_of_deleted_messages_without_scanning_the_file() {
    let mut node = TestStore::start("n1");
    let first = node
        .say(BOB, "first", "leads to the one scan after a start")
        .await;
    node.act(BOB, "gone", deletion_body(&first)).await;
    node.erase(&[]).await;
    erase_thousands_of_rows(&mut node).await;
    assert!(node.on_disk("obsolete") > 0);
    assert!(!node.store.shared.is_scan_needed.load(Ordering::Relaxed));
    let before = node.dump();
    node.erase(&[]).await;
    assert_eq!((node.on_disk("obsolete"), node.dump()), (0, before));
    node.check_integrity();
}

#[tokio::test]
async fn the_first_wipe_after_a_start_finds_the_copies_that_another_program_has_left() {
    let mut node = TestStore::start("n1");
    erase_thousands_of_rows(&mut node).await;
    let before = node.dump();
    node.store.close().await;
    let other = rusqlite::Connection::open(node.file()).unwrap();
    other
        .execute_batch(
            "PRAGMA secure_delete = OFF; CREATE TABLE former (text);
             INSERT INTO former VALUES ('lasting'), ('obsolete'); DELETE FROM former WHERE rowid = 2;",
        )
        .unwrap();
    drop(other);
    let mut node = node.restart("n1").await;
    assert!(
        node.on_disk("obsolete") > 0,
        "the rows alone would not need a wipe"
    );
    node.erase(&[]).await;
    assert_eq!(node.on_disk("obsolete"), 0);
    assert_eq!(node.dump(), before);
    node.check_integrity();
}

#[tokio::test]
async fn a_text_that_two_nodes_have_accepted_leaves_both_events() {
    for order in [[0, 1], [1, 0]] {
        let mut nodes = [TestStore::start("n1"), TestStore::start("n2")];
        for node in &mut nodes {
            let message = node.say(ALICE, "1", "obsolete first").await;
            node.act(ALICE, "e", edit_body(&message, "obsolete second"))
                .await;
        }
        let mut third = TestStore::start("n3");
        for at in order {
            third.store.ingest(nodes[at].log()).await.unwrap();
            third.erase(&[]).await;
        }
        assert_eq!(third.texts(), ["obsolete second"]);
        assert_eq!(third.on_disk("obsolete first"), 0);
        third.act(ALICE, "d", deletion_body(&id(ALICE, "1"))).await;
        third.erase(&[]).await;
        assert_eq!(third.on_disk("obsolete"), 0, "{order:?}");
    }
}

#[tokio::test]
async fn nodes_agree_when_a_repeated_edit_falls_back_behind_an_erased_one() {
    let mut one = TestStore::start("n1");
    let mut two = TestStore::start("n2");
    let message = one.say(ALICE, "1", "first").await;
    two.store.ingest(one.log()).await.unwrap();
    one.act(ALICE, "laptop", edit_body(&message, "from the laptop"))
        .await;
    two.clock.advance(Duration::from_secs(1));
    two.act(ALICE, "phone", edit_body(&message, "from the phone"))
        .await;
    let until_phone = two.log();
    two.act(ALICE, "laptop", edit_body(&message, "from the laptop"))
        .await;
    one.store.ingest(until_phone).await.unwrap();
    for _ in 0..3 {
        one.erase(&[]).await;
        two.erase(&[]).await;
        two.store.ingest(one.log()).await.unwrap();
        one.store.ingest(two.log()).await.unwrap();
    }
    assert_eq!(one.texts(), ["from the laptop"]);
    assert_eq!(one.dump(), two.dump());
}

#[tokio::test]
async fn a_node_that_fetches_erased_events_ends_equal_and_one_that_erases_nothing_is_not_compared()
{
    let mut node = TestStore::start("n1");
    let message = node.say(ALICE, "1", "obsolete").await;
    node.act(ALICE, "e1", edit_body(&message, "obsolete too"))
        .await;
    node.act(ALICE, "e2", edit_body(&message, "final")).await;
    let old = TestStore::start("n2");
    let new = TestStore::start("n3");
    old.store.ingest(node.log()).await.unwrap();
    node.erase(&[]).await;

    new.store.ingest(node.log()[..2].to_vec()).await.unwrap();
    assert_eq!(new.texts(), ["…"], "the last edit is still on its way");
    new.store.ingest(node.log()).await.unwrap();
    assert_eq!((new.dump(), new.on_disk("obsolete")), (node.dump(), 0));

    let origin = node.store.origin();
    let hash = |of: &TestStore| {
        of.store
            .read_blocking(|reader| reader.hash(&origin, 0, 3))
            .unwrap()
    };
    assert_eq!(hash(&new), hash(&node));
    let piece = Piece {
        origin: origin.clone(),
        after: 0,
        up_to: 3,
        hash: hash(&node),
    };
    assert!(!piece.differs_from(&hash(&old)));
}

#[tokio::test]
async fn erasing_a_person_takes_their_messages_reactions_and_devices_and_no_others() {
    let mut node = TestStore::start("n1");
    let kept = node.say(ALICE, "1", "by alice").await;
    let gone = node.say(BOB, "2", "bobs-words").await;
    node.act(BOB, "r1", reaction_body(&kept, ":bobs-emoji:", true))
        .await;
    node.act(ALICE, "r2", reaction_body(&kept, "👍", true))
        .await;
    node.act(ALICE, "r3", reaction_body(&gone, "👍", true))
        .await;
    let device = |of: &str, address: &str| {
        SoftRow::Device(DeviceRecord {
            uid: uid(of),
            signed_in_at: START,
            last_seen: START,
            address: address.to_owned(),
            name: "laptop".to_owned(),
            exposed: false,
        })
    };
    let devices = vec![device(ALICE, "192.0.2.1"), device(BOB, "bobs-address")];
    node.store.merge_soft(devices.clone()).await.unwrap();
    node.erase(&[]).await;
    let traces = node
        .store
        .read_blocking(|reader| reader.traces(&[uid(BOB)]))
        .unwrap();
    assert_eq!(
        (traces.messages, traces.reactions, traces.devices),
        (1, 1, 1)
    );

    node.erase(&[BOB]).await;
    assert_eq!(node.texts(), ["by alice", "(deleted)"]);
    let reactions = &node.newest(2).messages[0].reactions;
    assert_eq!(reactions.keys().collect::<Vec<_>>(), ["👍"]);
    assert_eq!((node.on_disk("bobs-"), node.on_disk("192.0.2.1")), (0, 1));

    // A peer that was cut off brings one more message, and the device again.
    let rev = *node.store.soft_rev().borrow();
    let mut node = node.restart("n1").await;
    assert_eq!(*node.store.soft_rev().borrow(), rev);
    let mut peer = TestStore::start("n2");
    peer.say(BOB, "3", "bobs-late-words").await;
    node.store.ingest(peer.log()).await.unwrap();
    node.store.merge_soft(devices).await.unwrap();
    node.erase(&[BOB]).await;
    assert_eq!(node.on_disk("bobs-"), 0);
}

#[tokio::test]
async fn erasing_a_person_clears_their_topic_and_keeps_a_later_one_of_somebody_else() {
    let set = |topic: &str| Body::Topic {
        topic: topic.to_owned(),
    };
    let topic = |of: &TestStore| {
        let found = of.store.read_blocking(|reader| reader.topic(&lobby()));
        found.unwrap().unwrap().topic
    };
    for (later, expected) in [(None, ""), (Some("by alice"), "by alice")] {
        let mut node = TestStore::start("n1");
        node.act(ALICE, "1", set("an earlier one")).await;
        node.act(BOB, "2", set("bobs-first")).await;
        node.act(BOB, "3", set("bobs-second")).await;
        if let Some(later) = later {
            node.act(ALICE, "4", set(later)).await;
        }
        let peer = TestStore::start("n2");
        peer.store.ingest(node.log()).await.unwrap();

        node.erase(&[BOB]).await;
        assert_eq!(
            (topic(&node).as_str(), node.on_disk("bobs-")),
            (expected, 0)
        );
        let new = TestStore::start("n3");
        for other in [&peer, &new] {
            other.store.ingest(node.log()).await.unwrap();
            assert_eq!(other.dump(), node.dump());
        }
    }
}

#[tokio::test]
async fn expired_messages_leave_the_file_and_the_file_shrinks() {
    let mut node = TestStore::start("n1");
    node.submit_many((0..4_000).map(|number| numbered("obsolete", number)))
        .await;
    let mut node = node.restart("n1").await;
    let size_before = fs::metadata(node.file()).unwrap().len();
    let cutoff = node.send("fresh").await.place.ts;
    while node.store.expire(None, cutoff).await.unwrap().more {}
    node.erase(&[]).await;
    assert_eq!(
        (node.on_disk("obsolete"), node.texts()),
        (0, vec!["fresh".to_owned()])
    );
    let size = fs::metadata(node.file()).unwrap().len();
    assert!(size < size_before / 2, "{size_before} became {size}");
    node.check_integrity();
}
