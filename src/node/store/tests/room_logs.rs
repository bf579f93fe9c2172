//! Tests that counting looks only at the logs with news in a room, however often the nodes have rebooted.

use super::*;

impl TestStore {
    /// Returns how many logs a count in the lobby queries, and the time of the first unread message.
    fn unread_after(&self, marker: &VersionVector) -> (usize, Option<Ts>) {
        let logs = HeldLogs {
            held: Arc::new(self.store.held()),
            retirement: self.store.retirement(START),
        };
        let read = self.store.read_blocking(|reader| {
            let queried = reader.uncovered_logs(&lobby(), marker, &logs)?;
            Ok((
                queried.up_to.len(),
                reader.first_uncovered_time(&lobby(), &queried)?,
            ))
        });
        read.unwrap()
    }
}

#[tokio::test]
async fn logs_that_are_read_need_no_query_and_a_late_message_in_an_old_log_is_unread() {
    let mut node = TestStore::start("n1");
    let mut cut_off = TestStore::start("n2");
    let early = cut_off.send("before the cut").await.place;
    node.store.ingest(cut_off.log()).await.unwrap();
    let late = cut_off.send("during the cut").await.place;
    let mut marker = VersionVector::new();
    marker.advance(&early.origin, early.seq);
    for boot in 0..30 {
        let read = node.send(&format!("boot {boot}")).await.place;
        marker.advance(&read.origin, read.seq);
        let mut elsewhere = new_event(BOB, &boot.to_string(), message_body("hello"));
        elsewhere.room = RoomKey::Room(RoomName::parse("ops").unwrap());
        node.submit(elsewhere).await.unwrap();
        node.store.begin_new_origin().await.unwrap();
    }
    assert_eq!(node.unread_after(&marker), (0, None));

    node.store.ingest(cut_off.log()).await.unwrap();
    assert_eq!(node.unread_after(&marker), (1, Some(late.ts)));
}

#[tokio::test]
async fn the_first_unread_message_is_found_in_a_log_that_has_begun_later() {
    let mut node = TestStore::start("n1");
    let mut other = TestStore::start("n2");
    let read = node.send("read").await.place;
    other.store.ingest(node.log()).await.unwrap();
    let first = other.send("first").await.place;
    let mut from_other = other.log();
    from_other.retain(|event| event.origin == first.origin);
    node.store.ingest(from_other).await.unwrap();
    node.send("second").await;
    node.store.begin_new_origin().await.unwrap();
    node.send("third").await;
    let marker = VersionVector::from_iter([(read.origin, read.seq)]);
    assert_eq!(node.unread_after(&marker), (3, Some(first.ts)));
}
