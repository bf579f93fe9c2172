//! Tests that the mention index follows the messages, and can be rebuilt from the log.

use chat_protocol::time::DAY;

use super::*;

impl TestStore {
    /// Returns the texts in the lobby that the index offers for a name.
    fn mentioning(&self, name: &str) -> Vec<String> {
        let mut texts = Vec::new();
        let words = [name.to_owned()];
        let rooms = self.store.read_blocking(|reader| {
            reader.scan_mentions(&lobby(), Ts(0)..Ts(i64::MAX), &words, |message| {
                texts.push(message.text.to_owned());
                Ok(())
            })?;
            reader.rooms_that_mention(&words, Ts(0))
        });
        assert_eq!(
            rooms.unwrap().is_empty(),
            texts.is_empty(),
            "the index has a needless row"
        );
        texts
    }
}

#[tokio::test]
async fn the_index_follows_late_edits_deletions_and_expiry() {
    let mut node = TestStore::start("n1");
    let first = node.apply("1", message_body("ask @Bob, not bob")).await;
    let second = node.apply("2", message_body("ask somebody")).await;
    assert_eq!(node.mentioning("bob"), ["ask @Bob, not bob"]);

    node.clock.advance(20 * DAY);
    node.apply("e1", edit_body(&first.id, "ask @carol")).await;
    node.apply("e2", edit_body(&second.id, "ask @bob or @carol"))
        .await;
    assert_eq!(node.mentioning("bob"), ["ask @bob or @carol"]);

    node.apply("d", deletion_body(&second.id)).await;
    assert_eq!(
        (node.mentioning("bob"), node.mentioning("carol")),
        (vec![], vec!["ask @carol".to_owned()])
    );

    node.store.expire(None, second.place.ts).await.unwrap();
    assert_eq!(node.mentioning("carol"), [""; 0]);
}

#[tokio::test]
async fn names_between_invisible_marks_and_in_text_without_spaces_are_found() {
    let mut node = TestStore::start("n1");
    let text = "@\u{2068}bob\u{2069} @田中太郎さんお願いします";
    node.apply("1", message_body(text)).await;
    for name in ["bob", "田", "田中", "田中太郎"] {
        assert_eq!(node.mentioning(name), [text], "{name}");
    }
}

#[tokio::test]
async fn an_edit_that_arrives_before_its_message_decides_whom_it_mentions() {
    let [mut one, mut two, three] = ["n1", "n2", "n3"].map(TestStore::start);
    let message = one.apply("1", message_body("ask @bob")).await;
    two.store.ingest(one.log()).await.unwrap();
    two.apply("e", edit_body(&message.id, "ask @carol")).await;
    let mut edit = two.log();
    edit.retain(|event| event.origin == two.store.origin());
    three.store.ingest(edit).await.unwrap();
    three.store.ingest(one.log()).await.unwrap();
    assert_eq!(
        (three.mentioning("bob"), three.mentioning("carol")),
        (vec![], vec!["ask @carol".to_owned()])
    );
}

#[tokio::test]
async fn a_start_indexes_the_events_behind_the_cursors_and_rebuilds_an_index_without_cursors() {
    let mut node = TestStore::start("n1");
    let edited = node.apply("1", message_body("ask somebody")).await;
    let mut node = node.restart("n1").await;
    node.apply("e", edit_body(&edited.id, "ask @bob")).await;
    node.apply("2", message_body("@bob?")).await;
    let node = node.restart_after("DELETE FROM mentions").await;
    assert_eq!(node.mentioning("bob"), ["ask @bob", "@bob?"]);
    let node = node
        .restart_after("DELETE FROM mentions; DELETE FROM meta WHERE key GLOB 'mentions/*'")
        .await;
    assert_eq!(node.mentioning("bob"), ["ask @bob", "@bob?"]);
}
