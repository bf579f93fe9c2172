//! Tests that marks go with their message.

use chat_protocol::register::{MessageKey, Register, Stamped};
use chat_protocol::time::{DAY, micros};

use super::*;

const LATER: Ts = Ts(START.0 + micros(DAY));

fn saved_rows(message: &WriteReceipt, remind_at: Option<Ts>) -> Vec<SoftRow> {
    let register = Register::saved(&uid(BOB), lobby(), &MessageKey::of(&message.id));
    register.choice_rows(
        message.place.ts,
        Stamped::default().turned(START, true),
        remind_at,
    )
}

fn followed_rows(root: &WriteReceipt) -> Vec<SoftRow> {
    let register = Register::thread(&uid(BOB), lobby(), &MessageKey::of(&root.id));
    let mut rows = register.choice_rows(Stamped::default().turned(START, true));
    rows.push(register.read_row(root.place.ts));
    rows
}

#[tokio::test]
async fn marks_expire_with_their_message_even_if_a_peer_sends_them_again() {
    let mut node = TestStore::start("n1");
    let old = node.send("old").await;
    let new = node.send("new").await;
    node.store.merge_soft(saved_rows(&new, None)).await.unwrap();
    let kept = node.row_count("soft_reads");
    for _ in 0..2 {
        node.store
            .merge_soft([saved_rows(&old, None), followed_rows(&old)].concat())
            .await
            .unwrap();
        node.expire_before(new.place.ts).await;
        assert_eq!(
            (node.row_count("soft_reads"), node.row_count("marks")),
            (kept, 1)
        );
    }
    let rev = *node.store.soft_rev().borrow();
    assert_eq!(
        *node.restart("n1").await.store.soft_rev().borrow(),
        rev,
        "no revision is given twice"
    );
}

#[tokio::test]
async fn a_reminder_outlives_its_message_until_it_is_sent() {
    let mut node = TestStore::start("n1");
    let message = node.send("old").await;
    node.store
        .merge_soft(saved_rows(&message, Some(LATER)))
        .await
        .unwrap();
    let node = node
        .restart_after("DELETE FROM marks; DELETE FROM meta WHERE key = 'marks/rev'")
        .await;
    node.expire_before(LATER.just_after()).await;
    let due = |now| {
        node.store
            .read_blocking(|reader| reader.due_reminders(now))
            .unwrap()
            .len()
    };
    assert_eq!((due(START), due(LATER)), (0, 1));

    let register = Register::saved(&uid(BOB), lobby(), &MessageKey::of(&message.id));
    let marks = node
        .store
        .read_blocking(|reader| reader.register(&register))
        .unwrap();
    node.store
        .merge_soft(vec![register.reminded_row(&marks)])
        .await
        .unwrap();
    node.expire_before(LATER.just_after()).await;
    assert_eq!(node.row_count("soft_reads"), 0);
}

#[tokio::test]
async fn a_deleted_message_is_no_longer_saved_but_its_thread_is_still_followed() {
    let mut node = TestStore::start("n1");
    let root = node.send("root").await;
    node.store.merge_soft(followed_rows(&root)).await.unwrap();
    let kept = node.row_count("soft_reads");
    node.apply("r", reply_body(&root.id, "reply")).await;
    node.store
        .merge_soft(saved_rows(&root, None))
        .await
        .unwrap();
    node.apply("d", deletion_body(&root.id)).await;
    while node.store.erase_next(Vec::new()).await.unwrap() {}
    assert_eq!(node.row_count("soft_reads"), kept);

    node.store
        .merge_soft(saved_rows(&root, None))
        .await
        .unwrap();
    assert_eq!(
        node.row_count("soft_reads"),
        kept,
        "a late mark is not kept"
    );
    let followed = node.store.read_blocking(|reader| {
        reader.threads_of(
            &[Participant::Follower(uid(BOB))],
            &lobby(),
            START..LATER,
            None,
        )
    });
    assert_eq!(followed.unwrap().len(), 1);
}
