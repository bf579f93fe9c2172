//! Conversations of three or more.

use serde_json::{Value, json};

use crate::support::cluster::{cut_link, linked_pair, wait_same_history};
use crate::support::people::{accepted, mend, names, ranked};
use crate::support::unread::{entry, read_up_to};
use crate::support::{Client, TestNode, texts};

/// Opens the conversation with these people, and returns its name.
async fn open(client: &mut Client, users: &[&str]) -> String {
    let answer = accepted(client, json!({"type": "conversation", "users": users})).await;
    let room = answer["room"].as_str().unwrap().to_owned();
    client.join(&room).await;
    room
}

#[tokio::test]
async fn the_same_people_find_their_conversation_again_and_one_more_begins_a_new_one() {
    let node = TestNode::start().await;
    let mut maya = node.user("maya").await;
    let mut ivo = node.user("ivo").await;
    let _others = (node.user("lena").await, node.user("ben").await);
    let three = open(&mut maya, &["lena", "ivo"]).await;
    maya.say(&three, "among the three of us").await;

    assert_eq!(ivo.next("joined").await["room"], "&lena-maya");
    let listed = entry(&mut ivo, "&lena-maya").await;
    assert_eq!(
        (names(&listed["people"]), &listed["mentions"]),
        (vec!["lena", "maya"], &json!(1))
    );
    assert_eq!(
        open(&mut ivo, &["maya", "ivo", "lena", "Lena"]).await,
        "&lena-maya"
    );

    let four = open(&mut maya, &["ben", "ivo", "lena"]).await;
    assert!(texts(&maya.join(&four).await).is_empty());
    let two = accepted(&mut maya, json!({"type": "conversation", "users": ["ivo"]})).await;
    assert_eq!(two["room"], "@ivo");
}

#[tokio::test]
async fn a_conversation_takes_no_further_people_and_no_apps() {
    let node = TestNode::start().await;
    let mut maya = ranked(&node, "maya", "owner").await;
    let mut ivo = node.user("ivo").await;
    let _others = (node.user("lena").await, node.user("ben").await);
    let room = open(&mut maya, &["ivo", "lena"]).await;
    let begin = json!({"type": "conversation", "users": ["maya", "ben"]});
    assert_eq!(
        ivo.error_code(begin).await,
        "forbidden",
        "a guest adds no member"
    );
    let theirs = open(&mut ivo, &["maya", "lena"]).await;
    let said = ivo.say(&theirs, "mine").await;
    for request in [
        json!({"type": "member", "room": room, "user": "ben"}),
        json!({"type": "add_member", "room": room, "user": "ben"}),
        json!({"type": "member", "room": room, "user": "ivo", "on": false}),
        json!({"type": "app", "name": "bot", "rooms": [room], "read": true}),
        json!({"type": "delete", "room": room, "id": said["id"]}),
    ] {
        assert_eq!(
            maya.request(request.clone()).await["type"],
            "error",
            "{request}"
        );
    }
    let audit = accepted(&mut maya, json!({"type": "audit"}))
        .await
        .to_string();
    assert!(!audit.contains("ivo"), "{audit}");
}

#[tokio::test]
async fn a_closed_conversation_opens_again_with_its_next_message() {
    let node = TestNode::start().await;
    let mut maya = node.user("maya").await;
    let mut ivo = node.user("ivo").await;
    let _lena = node.user("lena").await;
    let hers = open(&mut maya, &["ivo", "lena"]).await;
    let his = open(&mut ivo, &["maya", "lena"]).await;
    for text in ["one", "two"] {
        accepted(&mut ivo, json!({"type": "leave", "room": his})).await;
        assert_eq!(entry(&mut ivo, &his).await["membership"], "left");
        let sent = maya.say(&hers, text).await;
        assert_eq!(ivo.next("mentioned").await["message"]["text"], text);
        let listed = entry(&mut ivo, &his).await;
        assert_eq!(
            (&listed["membership"], &listed["count"]),
            (&json!("member"), &json!(1))
        );
        ivo.join(&his).await;
        read_up_to(&mut ivo, &his, &sent).await;
        assert_eq!(entry(&mut ivo, &his).await["membership"], "member");
    }
}

#[tokio::test]
async fn a_conversation_that_begins_on_both_sides_of_a_partition_is_one() {
    let (one, two) = linked_pair().await;
    let mut maya = one.user_in("maya", "lobby").await;
    let mut ivo = two.user_in("ivo", "lobby").await;
    let _lena = one.user_in("lena", "lobby").await;
    for client in [&mut maya, &mut ivo] {
        crate::support::cluster::wait_until("all know each other", async || {
            accepted(client, json!({"type": "who", "room": "lobby"})).await["total"] == 3
        })
        .await;
    }
    cut_link(&one, &two).await;
    let hers = open(&mut maya, &["ivo", "lena"]).await;
    let his = open(&mut ivo, &["maya", "lena"]).await;
    maya.say(&hers, "here").await;
    ivo.say(&his, "there").await;
    mend(&one, &two).await;

    let mut laptop = two.connect().await;
    laptop
        .user_join(json!({"token": maya.session["token"]}))
        .await;
    assert_eq!(open(&mut laptop, &["ivo", "lena"]).await, hers);
    wait_same_history(&mut maya, &mut laptop, &hers, 2).await;
}

#[tokio::test]
async fn a_conversation_with_an_unknown_person_or_with_thirteen_is_not_begun() {
    let node = TestNode::start().await;
    let mut maya = node.user("maya").await;
    let names = Vec::from_iter((0..12).map(|n| format!("user{n}")));
    let mut clients = Vec::new();
    for name in &names {
        clients.push(node.user(name).await);
    }
    for (users, code) in [
        (json!(["user1", "nobody"]), "no_such_user"),
        (json!(names), "bad_frame"),
        (json!([]), "bad_frame"),
    ] {
        assert_eq!(
            maya.error_code(json!({"type": "conversation", "users": users}))
                .await,
            code
        );
    }
    assert_eq!(clients[1].drain_frames().await, Vec::<Value>::new());
    accepted(
        &mut maya,
        json!({"type": "conversation", "users": names[1..]}),
    )
    .await;
}
