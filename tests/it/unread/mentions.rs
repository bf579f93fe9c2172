//! Replies, `@here`, `@room`, and mentions in rooms that somebody has not joined.

use serde_json::{Value, json};

use crate::support::cluster::{linked_pair, wait_until};
use crate::support::people::{accepted, room_with};
use crate::support::unread::{counts, entry, read_up_to, reply};
use crate::support::{TestNode, fill, texts};

#[tokio::test]
async fn a_reply_mentions_the_author() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "dev").await;
    let mut bob = node.user_in("bob", "dev").await;
    let question = ann.say("dev", "which port?").await;
    reply(&mut bob, "dev", "9001", &question).await;
    bob.say("dev", "lunch?").await;
    assert_eq!(counts(&mut ann, "dev").await, (2, 1));
}

#[tokio::test]
async fn here_mentions_the_people_online_and_room_mentions_all_members() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "ops").await;
    let mut bob = node.user_in("bob", "ops").await;
    let away = node.user_in("lena", "ops").await;
    let token = away.session["token"].clone();
    drop(away);
    bob.next("user_leave").await;
    let mut outsider = node.user_in("ivo", "lobby").await;
    counts(&mut ann, "ops").await;

    bob.say("ops", "@here checkout is down").await;
    ann.next("unread_changed").await;
    bob.say("ops", "@channel it is up again").await;

    let mut lena = node.connect().await;
    lena.user_join(json!({"token": token})).await;
    assert_eq!(counts(&mut ann, "ops").await, (2, 2));
    assert_eq!(counts(&mut lena, "ops").await, (2, 1));
    assert_eq!(entry(&mut outsider, "ops").await, Value::Null);
}

#[tokio::test]
async fn a_name_with_an_at_sign_reaches_somebody_outside_the_room_until_the_message_is_deleted() {
    let (one, two) = linked_pair().await;
    let mut noor = two.user_in("noor", "lobby").await;
    counts(&mut noor, "ops").await;
    let mut ben = one.user_in("ben", "ops").await;
    ben.say("ops", "noor has the status page").await;
    let mention = ben.say("ops", "@noor, can you take it?").await;

    let notice = noor.next("mentioned").await;
    assert_eq!(
        (&notice["message"]["room"], &notice["message"]["id"]),
        (&json!("ops"), &mention["id"])
    );
    let ops = entry(&mut noor, "ops").await;
    assert_eq!(
        (&ops["membership"], &ops["count"], &ops["first"]["id"]),
        (&json!("outside"), &json!(1), &mention["id"])
    );

    accepted(
        &mut ben,
        json!({"type": "delete", "room": "ops", "id": mention["id"]}),
    )
    .await;
    assert_eq!(noor.next("unread_changed").await["room"], "ops");
    assert_eq!(entry(&mut noor, "ops").await, Value::Null);
}

#[tokio::test]
async fn somebody_who_is_added_after_a_mention_still_has_it() {
    let node = TestNode::start().await;
    let mut ben = node.user("ben").await;
    let mut noor = node.user("noor").await;
    room_with(&mut ben, &[]).await;
    ben.say("&leads", "the plan").await;
    ben.say("&leads", "@noor should know").await;
    assert_eq!(entry(&mut noor, "&leads").await, Value::Null);
    accepted(
        &mut ben,
        json!({"type": "add_member", "room": "&leads", "user": "noor"}),
    )
    .await;
    ben.say("&leads", "welcome").await;
    assert_eq!(counts(&mut noor, "&leads").await, (2, 1));
}

#[tokio::test]
async fn one_list_has_the_mentions_and_replies_of_all_rooms() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "dev").await;
    let mut bob = node.user_in("bob", "dev").await;
    bob.join("ops").await;
    let question = ann.say("dev", "ann asks").await;
    let answer = reply(&mut bob, "dev", "an answer", &question).await;
    read_up_to(&mut ann, "dev", &answer).await;
    bob.say("ops", "ann is elsewhere").await;
    let mention = bob.say("ops", "@ann come over").await;
    bob.say("@ann", "ann, in private").await;

    let list = accepted(&mut ann, json!({"type": "mentions"})).await;
    assert_eq!(texts(&list), ["@ann come over", "an answer"]);
    assert_eq!(
        (&list["unread"], &list["next"]),
        (&json!([mention["id"]]), &Value::Null)
    );
}

#[tokio::test]
async fn the_list_of_mentions_comes_in_pages_and_skips_none() {
    let node = TestNode::start_with(|config| config.rate = 0, Default::default()).await;
    let mut ann = node.user_in("ann", "dev").await;
    let mut bob = node.user_in("bob", "dev").await;
    for number in 0..60 {
        bob.say("dev", &format!("ann {number}")).await;
        if number == 30 {
            fill(&node.node, "dev", 0..5_100).await;
        }
    }
    wait_until("all is counted", async || {
        counts(&mut ann, "dev").await.0 == 1_000
    })
    .await;
    let mut found = Vec::new();
    let mut before = Value::Null;
    loop {
        let page = accepted(&mut ann, json!({"type": "mentions", "before": before})).await;
        found.extend(texts(&page));
        before = page["next"].clone();
        if before.is_null() {
            break;
        }
    }
    assert_eq!(
        found,
        Vec::from_iter((0..60).rev().map(|number| format!("ann {number}")))
    );
}

#[tokio::test]
async fn a_client_that_has_not_asked_gets_no_new_notices() {
    let node = TestNode::start().await;
    let mut old = node.user("ann").await;
    let mut new = node.user("noor").await;
    counts(&mut new, "ops").await;
    let mut bob = node.user_in("bob", "ops").await;
    bob.say("ops", "@ann @noor").await;
    new.next("mentioned").await;
    assert_eq!(old.drain_frames().await, Vec::<Value>::new());
}
