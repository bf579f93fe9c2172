//! The replies of a thread.

use serde_json::json;

use crate::support::people::{accepted, names};
use crate::support::unread::reply;
use crate::support::{TestNode, texts};

#[tokio::test]
async fn a_thread_has_the_replies_of_its_own_room_that_are_not_deleted() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "dev").await;
    let mut bob = node.user_in("bob", "dev").await;
    bob.join("ops").await;
    let root = ann.say("dev", "which port?").await;
    let wrong = reply(&mut bob, "dev", "9000", &root).await;
    let other = bob.say("dev", "lunch?").await;
    let deep = reply(&mut ann, "dev", "that is closed", &wrong).await;
    reply(&mut bob, "dev", "9001", &root).await;
    let elsewhere = reply(&mut bob, "ops", "see dev", &root).await;
    accepted(
        &mut bob,
        json!({"type": "delete", "room": "dev", "id": wrong["id"]}),
    )
    .await;

    let ids = json!([other["id"], deep["id"], elsewhere["id"]]);
    let answer = accepted(
        &mut ann,
        json!({"type": "threads", "room": "dev", "ids": ids}),
    )
    .await;
    assert_eq!(
        answer["roots"],
        json!({deep["id"].as_str().unwrap(): root["id"]})
    );
    let [thread] = &answer["threads"].as_array().unwrap()[..] else {
        panic!("{answer}")
    };
    assert_eq!(
        (&thread["id"], &thread["replies"]),
        (&root["id"], &json!(2))
    );
    assert_eq!(names(&thread["people"]), ["ann", "bob"]);
    let thread = accepted(
        &mut ann,
        json!({"type": "thread", "room": "dev", "id": deep["id"]}),
    )
    .await;
    assert_eq!(texts(&thread), ["which port?", "that is closed", "9001"]);
}

#[tokio::test]
async fn messages_that_reply_to_each_other_make_a_thread_that_ends() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "dev").await;
    let uid = ann.uid();
    for (nonce, to) in [("a", "b"), ("b", "a"), ("c", "c")] {
        let to = format!("{uid}.{to}");
        accepted(
            &mut ann,
            json!({"type": "send", "room": "dev", "text": nonce, "nonce": nonce, "reply_to": to}),
        )
        .await;
    }
    for (nonce, expected) in [("a", &["a", "b"][..]), ("b", &["a", "b"]), ("c", &["c"])] {
        let ask = json!({"type": "thread", "room": "dev", "id": format!("{uid}.{nonce}")});
        assert_eq!(texts(&accepted(&mut ann, ask).await), expected);
    }
}

#[tokio::test]
async fn a_long_thread_comes_in_pages() {
    let node = TestNode::start_with(|config| config.rate = 0, Default::default()).await;
    let mut ann = node.user_in("ann", "dev").await;
    let mut last = ann.say("dev", "0").await;
    for number in 1..=210 {
        last = reply(&mut ann, "dev", &number.to_string(), &last).await;
    }
    let first = accepted(
        &mut ann,
        json!({"type": "thread", "room": "dev", "id": last["id"]}),
    )
    .await;
    let after = &first["messages"][199]["ts"];
    let rest = accepted(
        &mut ann,
        json!({"type": "thread", "room": "dev", "id": first["id"], "after": after}),
    )
    .await;
    assert_eq!(
        (&first["more"], &rest["more"]),
        (&json!(true), &json!(false))
    );
    let expected = Vec::from_iter((0..=210).map(|number| number.to_string()));
    assert_eq!([texts(&first), texts(&rest)].concat(), expected);
}
