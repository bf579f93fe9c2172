//! Tests the deletion of messages that are older than a limit.

use std::time::Duration;

use super::*;

impl TestStore {
    /// Lets everything expire that was written so far, and returns the number of events that lose their content.
    async fn expire_until_now(&self, room: Option<RoomKey>) -> usize {
        let cutoff = self.clock.now().just_after();
        let mut events = 0;
        loop {
            let expired = self.store.expire(room.clone(), cutoff).await.unwrap();
            events += expired.events;
            if !expired.more {
                return events;
            }
        }
    }

    fn hash(&self, origin: &Origin) -> String {
        let last = self.store.held().get(origin);
        let hash = self
            .store
            .read_blocking(|reader| reader.hash(origin, 0, last));
        hash.unwrap()
    }
}

fn ops() -> RoomKey {
    RoomKey::Room(RoomName::parse("ops").unwrap())
}

#[tokio::test]
async fn a_message_expires_with_its_later_edits_and_reactions_and_nothing_else_does() {
    let mut node = TestStore::start("n1");
    let topic = Body::Topic {
        topic: "plans".to_owned(),
    };
    node.submit(new_event(ALICE, "t", topic)).await.unwrap();
    let old = new_event(ALICE, "1", message_body("old secret"));
    let old = node.submit(old).await.unwrap();
    let elsewhere = NewEvent {
        room: ops(),
        ..new_event(BOB, "o", message_body("in another room"))
    };
    let elsewhere = node.submit(elsewhere).await.unwrap();
    let cutoff = node.send("just in time").await.place.ts;
    let edit = new_event(ALICE, "e", edit_body(&old.id, "new secret"));
    node.submit(edit).await.unwrap();
    let reaction = new_event(BOB, "r", reaction_body(&old.id, "👍", true));
    node.submit(reaction).await.unwrap();

    let expired = node.store.expire(Some(lobby()), cutoff).await.unwrap();
    assert_eq!((expired.events, expired.more), (3, false));
    assert_eq!(node.texts(), ["just in time"]);
    let log = format!("{:?}", node.log());
    assert!(!log.contains("secret") && !log.contains('👍'), "{log}");
    let held = node.store.held();
    let checks = node.store.read_blocking(|reader| {
        assert_eq!(reader.message(&old.id)?, None);
        assert!(reader.message(&elsewhere.id)?.is_some());
        assert_eq!(reader.topic(&lobby())?.unwrap().topic, "plans");
        let nothing = VersionVector::new();
        assert_eq!(reader.unread(&lobby(), &uid(BOB), &nothing, &held, 10)?, 1);
        let missed = reader.since(&lobby(), &nothing, 10, &held)?;
        assert_eq!(texts(&missed.messages), ["just in time"]);
        assert_eq!(missed.updates, []);
        Ok(())
    });
    checks.unwrap();
    let late_edit = new_event(ALICE, "e2", edit_body(&old.id, "back again"));
    assert!(matches!(
        node.submit(late_edit).await,
        Err(StoreError::NoSuchMessage)
    ));
}

#[tokio::test]
async fn the_text_of_an_expired_message_leaves_the_file() {
    let mut node = TestStore::start("n1");
    let text = "zanzibar ".repeat(400);
    node.submit(new_event(ALICE, "1", message_body(&text)))
        .await
        .unwrap();
    assert_eq!(node.expire_until_now(None).await, 1);
    node.store.close().await;
    for file in std::fs::read_dir(node.dir.path()).unwrap() {
        let bytes = std::fs::read(file.unwrap().path()).unwrap();
        assert!(!String::from_utf8_lossy(&bytes).contains("zanzibar"));
    }
}

#[tokio::test]
async fn many_messages_expire_in_several_transactions_and_only_once() {
    let mut node = TestStore::start("n1");
    let event = |n: usize| new_event(ALICE, &n.to_string(), message_body("old"));
    node.store
        .submit_all((0..700).map(event).collect())
        .await
        .unwrap();
    node.clock.advance(Duration::from_millis(1));
    assert_eq!(node.expire_until_now(None).await, 700);
    node = node.restart("n1").await;
    assert_eq!(node.expire_until_now(None).await, 0);
    node.send("new").await;
    assert_eq!(node.texts(), ["new"]);
}

#[tokio::test]
async fn a_new_node_gets_the_log_without_the_expired_messages_and_has_the_same_hash() {
    let mut one = TestStore::start("n1");
    let old = one.send("old").await;
    let edit = new_event(ALICE, "e", edit_body(&old.id, "older"));
    one.submit(edit).await.unwrap();
    one.expire_until_now(None).await;
    one.send("new").await;

    let mut two = TestStore::start("n2");
    let on_the_wire =
        serde_json::to_string(&one.log().iter().map(|e| &**e).collect::<Vec<_>>()).unwrap();
    let events: Vec<Event> = serde_json::from_str(&on_the_wire).unwrap();
    let ingested = two.store.ingest(events.into_iter().map(Arc::new).collect());
    assert_eq!(ingested.await.unwrap().stored, 3);
    assert_eq!(two.texts(), ["new"]);
    let shown = two
        .committed()
        .into_iter()
        .filter(|c| c.outcome != Outcome::Hidden);
    assert_eq!(shown.count(), 1);
    let origin = one.store.origin();
    assert_eq!(two.hash(&origin), one.hash(&origin));
}

#[tokio::test]
async fn an_old_message_that_arrives_late_expires_too() {
    let mut one = TestStore::start("n1");
    let two = TestStore::start("n2");
    one.send("written during a partition").await;
    two.clock.advance(Duration::from_secs(1));
    assert_eq!(two.expire_until_now(Some(lobby())).await, 0);
    two.store.ingest(one.log()).await.unwrap();
    assert_eq!(two.expire_until_now(Some(lobby())).await, 1);
    assert_eq!(two.texts(), Vec::<String>::new());
}

#[tokio::test]
async fn an_expired_message_can_be_stored_again() {
    let mut node = TestStore::start("n1");
    node.send("restored").await;
    node.expire_until_now(None).await;
    assert!(!node.send("restored").await.repeated);
    assert_eq!(node.texts(), ["restored"]);
}

#[tokio::test]
async fn a_moved_message_expires_with_the_copy_in_its_former_room() {
    let mut one = TestStore::start("n1");
    let two = TestStore::start("n2");
    let message = new_event(ALICE, "1", message_body("secret"));
    one.submit(message).await.unwrap();
    let mut moved = Event::clone(&one.log()[0]);
    moved.origin = two.store.origin();
    moved.room = ops();
    moved.ts = moved.ts.just_before();
    one.store.ingest(vec![Arc::new(moved)]).await.unwrap();
    assert_eq!(one.expire_until_now(Some(ops())).await, 2);
    assert!(!format!("{:?}", one.log()).contains("secret"));
}
