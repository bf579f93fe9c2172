//! Threads, pins, and links to messages.

use serde_json::{Value, json};

use crate::support::people::{accepted, names, ranked, room_with};
use crate::support::unread::reply;
use crate::support::{Client, TestNode, texts};

async fn pin(client: &mut Client, room: &str, message: &Value) {
    let react =
        json!({"type": "react", "room": room, "id": message["id"], "emoji": "📌", "on": true});
    accepted(client, react).await;
}

async fn pins(client: &mut Client, room: &str) -> Vec<String> {
    texts(&accepted(client, json!({"type": "pins", "room": room})).await)
}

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

#[tokio::test]
async fn a_room_lists_its_own_pins_and_forgets_a_deleted_message() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "ops").await;
    ann.join("dev").await;
    let mut said = Vec::new();
    for (room, text) in [
        ("ops", "runbook"),
        ("dev", "elsewhere"),
        ("ops", "rota"),
        ("ops", "old"),
    ] {
        said.push(ann.say(room, text).await);
        pin(&mut ann, room, said.last().unwrap()).await;
    }
    accepted(
        &mut ann,
        json!({"type": "delete", "room": "ops", "id": said[3]["id"]}),
    )
    .await;
    assert_eq!(pins(&mut ann, "ops").await, ["rota", "runbook"]);
}

#[tokio::test]
async fn only_a_moderator_removes_the_pin_of_somebody_else() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut ann = node.user_in("ann", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let said = ann.say("lobby", "runbook").await;
    pin(&mut ann, "lobby", &said).await;
    pin(&mut bob, "lobby", &said).await;
    let unpin = json!({"type": "unpin", "room": "lobby", "id": said["id"]});
    assert_eq!(bob.error_code(unpin.clone()).await, "forbidden");
    assert_eq!(pins(&mut bob, "lobby").await, ["runbook"]);

    accepted(&mut olga, unpin).await;
    assert!(pins(&mut bob, "lobby").await.is_empty());
    let audit = accepted(&mut olga, json!({"type": "audit"})).await;
    assert_eq!(audit["entries"][0]["did"], "unpin");
}

#[tokio::test]
async fn a_link_leads_each_reader_to_their_name_of_the_room_and_others_nowhere() {
    let node = TestNode::start().await;
    let mut ann = node.user("ann").await;
    let mut bob = node.user("bob").await;
    let mut eve = node.user("eve").await;
    room_with(&mut ann, &["bob"]).await;
    let missing = json!({"type": "locate", "id": format!("{}.none", ann.uid())});
    let missing = eve.request(missing).await;
    for (room, for_bob) in [("&leads", "&leads"), ("@bob", "@ann")] {
        let locate = json!({"type": "locate", "id": ann.say(room, "look").await["id"]});
        assert_eq!(accepted(&mut bob, locate.clone()).await["room"], for_bob);
        let refused = eve.request(locate).await;
        assert_eq!(
            (&refused["code"], &refused["message"]),
            (&missing["code"], &missing["message"])
        );
    }
}
