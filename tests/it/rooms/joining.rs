//! Tests how users join and leave rooms, and the topics and lists of rooms.

use std::time::Duration;

use chat_node::Tuning;
use serde_json::{Value, json};

use crate::support::{Client, TestNode};

#[tokio::test]
async fn others_see_only_a_users_first_session_join_and_last_session_leave() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let joined = alice.next("user_join").await;
    let user = json!({"name": "bob", "uid": bob.uid()});
    assert_eq!(
        (&joined["room"], &joined["user"], &joined["total"]),
        (&json!("lobby"), &user, &json!(2))
    );

    let mut again = node.connect().await;
    again
        .user_join(json!({"token": bob.session["token"]}))
        .await;
    again.join("lobby").await;
    assert_eq!(
        again
            .request(json!({"type": "leave", "room": "lobby"}))
            .await["type"],
        "ok"
    );
    assert_eq!(alice.drain_frames().await, Vec::<Value>::new());

    bob.send(json!({"type": "leave", "room": "lobby"})).await;
    let left = alice.next("user_leave").await;
    assert_eq!(
        left,
        json!({"type": "user_leave", "room": "lobby", "user": "bob", "uid": bob.uid(),
               "reason": "leave", "total": 1})
    );
    assert_eq!(
        bob.drain_frames().await.len(),
        1,
        "bob gets the answer and none of his own notices"
    );
}

#[tokio::test]
async fn a_connection_that_quits_or_breaks_leaves_its_rooms() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    bob.send(json!({"type": "quit"})).await;
    assert_eq!(alice.next("user_leave").await["reason"], "quit");
    node.user_in("carol", "lobby").await.reset();
    let lost = alice.next("user_leave").await;
    assert_eq!(
        (&lost["user"], &lost["reason"]),
        (&json!("carol"), &json!("lost"))
    );
}

#[tokio::test]
async fn only_one_of_two_simultaneous_joins_is_reported_as_creating_the_room() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    let mut bob = node.user("bob").await;
    let (one, other) = tokio::join!(alice.join("romo"), bob.join("romo"));
    let created = [&one, &other].map(|room| room["created"] == true);
    assert!(created[0] != created[1], "{one} {other}");
    let again = node.user("carol").await.join("romo").await;
    assert_eq!(again.get("created"), None, "{again}");
    node.stop().await;
}

#[tokio::test]
async fn the_who_request_lists_the_users_and_marks_away_users() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    assert_eq!(
        bob.request(json!({"type": "away", "on": true})).await["type"],
        "ok"
    );
    let away = alice.next("away").await;
    assert_eq!((&away["user"], &away["on"]), (&json!("bob"), &json!(true)));
    let who = alice.request(json!({"type": "who", "room": "lobby"})).await;
    let users = json!([{"name": "alice", "uid": alice.uid()}, {"name": "bob", "uid": bob.uid(), "away": true}]);
    assert_eq!(
        (&who["type"], &who["total"], &who["users"]),
        (&json!("user_list_update"), &json!(2), &users)
    );
    bob.request(json!({"type": "away", "on": false})).await;
    assert_eq!(alice.next("away").await["on"], false);
}

#[tokio::test]
async fn a_user_who_joins_sees_the_latest_messages_edits_and_topic() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "ops").await;
    let texts = |room: &Value| -> Vec<Value> {
        let messages = room["messages"].as_array().unwrap();
        messages.iter().map(|m| m["text"].clone()).collect()
    };
    let come = async |name: &str| {
        let mut client = node.user(name).await;
        let room = client.join("ops").await;
        (client, room)
    };
    assert_eq!(texts(&come("bob").await.1), Vec::<Value>::new());
    let said = alice
        .request(json!({"type": "send", "room": "ops", "text": "one"}))
        .await;
    for name in ["carol", "dan"] {
        let (_, room) = come(name).await;
        assert_eq!(texts(&room), [json!("one")], "{name}");
        assert_eq!(room["since"][said["origin"].as_str().unwrap()], said["seq"]);
    }
    alice
        .request(json!({"type": "edit", "room": "ops", "id": said["id"], "text": "two"}))
        .await;
    alice
        .request(json!({"type": "topic", "room": "ops", "topic": "deploys"}))
        .await;
    for name in ["erin", "frank"] {
        let (_, room) = come(name).await;
        assert_eq!(texts(&room), [json!("two")], "{name}");
        assert_eq!(room["topic"], "deploys", "{name}");
    }
    let (mut grace, room) = come("grace").await;
    grace
        .request(json!({"type": "read", "room": "ops", "since": room["since"]}))
        .await;
    grace.request(json!({"type": "leave", "room": "ops"})).await;
    let again = grace.join("ops").await;
    assert_eq!(again["read"], room["since"]);
    assert_eq!(room["read"], json!({}));
}

#[tokio::test]
async fn a_new_topic_reaches_current_users_and_users_who_join_later() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "ops").await;
    let mut bob = node.user_in("bob", "ops").await;
    let set = alice
        .request(json!({"type": "topic", "room": "ops", "topic": "deploys"}))
        .await;
    assert_eq!(
        (&set["type"], &set["topic"], &set["user"]),
        (&json!("topic"), &json!("deploys"), &json!("alice"))
    );
    let shown = bob.next("topic").await;
    for same in ["topic", "user", "ts", "origin", "seq", "room"] {
        assert_eq!(shown[same], set[same], "{same}");
    }
    let mut carol = node.user("carol").await;
    assert_eq!(carol.join("ops").await["topic"], "deploys");
    assert_eq!(
        alice
            .error_code(json!({"type": "topic", "room": "@bob", "topic": "x"}))
            .await,
        "bad_room"
    );
}

#[tokio::test]
async fn the_list_of_rooms_contains_user_totals_and_unread_counts() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "ops").await;
    alice.say("lobby", "one").await;
    let last = alice.say("lobby", "two").await;
    let read = json!({last["origin"].as_str().unwrap(): last["seq"].as_i64().unwrap() - 1});
    alice
        .request(json!({"type": "read", "room": "lobby", "since": read}))
        .await;
    bob.say("@alice", "psst").await;
    let rooms = alice.request(json!({"type": "rooms"})).await;
    let rooms = rooms["rooms"].as_array().unwrap();
    let names: Vec<_> = rooms
        .iter()
        .map(|room| room["room"].as_str().unwrap())
        .collect();
    assert_eq!(names, ["@bob", "lobby", "ops"]);
    let brief: Vec<_> = rooms
        .iter()
        .map(|r| {
            (
                r["total"].as_i64(),
                r["joined"].as_bool(),
                r["private"].as_bool(),
                r["unread"].as_i64(),
            )
        })
        .collect();
    let expected = [
        (Some(2), Some(true), Some(true), Some(1)),
        (Some(1), Some(true), Some(false), Some(1)),
        (Some(1), Some(false), Some(false), Some(0)),
    ];
    assert_eq!(brief, expected);
    assert_eq!(rooms[1]["last"], last["ts"]);
}

#[tokio::test]
async fn typing_reaches_the_others_and_is_never_stored() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut twin = node.connect().await;
    twin.user_join(json!({"token": alice.session["token"]}))
        .await;
    twin.join("lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    alice
        .send(json!({"type": "typing", "room": "lobby", "on": true}))
        .await;
    let typing = bob.next("typing").await;
    let expected =
        json!({"type": "typing", "room": "lobby", "user": "alice", "uid": alice.uid(), "on": true});
    assert_eq!(typing, expected);
    alice.say("lobby", "done").await;
    for own in [&mut alice, &mut twin] {
        own.next("new_message").await;
        assert!(
            own.drain_frames()
                .await
                .iter()
                .all(|frame| frame["type"] != "typing")
        );
    }
    let mut carol = node.user("carol").await;
    assert_eq!(
        carol.join("lobby").await["messages"]
            .as_array()
            .unwrap()
            .len(),
        1
    );
}

#[tokio::test]
async fn a_session_can_join_at_most_200_rooms() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    for n in 0..200 {
        alice
            .send(json!({"type": "join", "room": format!("r{n}"), "re": 1}))
            .await;
    }
    for _ in 0..200 {
        assert_eq!(
            alice.next_where("room", |f| f["re"] == 1).await["type"],
            "room"
        );
    }
    assert_eq!(
        alice
            .error_code(json!({"type": "join", "room": "r200"}))
            .await,
        "forbidden"
    );
    alice.join("r7").await;
    alice.request(json!({"type": "leave", "room": "r7"})).await;
    alice.join("r200").await;
}

/// Applies a frame to a client's list of the users in a room. Returns whether the frame changed the list.
fn apply_presence(users: &mut std::collections::BTreeSet<String>, frame: &Value) -> bool {
    match frame["type"].as_str().unwrap() {
        "user_join" => users.insert(frame["user"]["uid"].as_str().unwrap().to_owned()),
        "user_leave" => users.remove(frame["uid"].as_str().unwrap()),
        "user_list_update" => {
            for user in frame["joined"].as_array().into_iter().flatten() {
                users.insert(user["uid"].as_str().unwrap().to_owned());
            }
            for uid in frame["left"].as_array().into_iter().flatten() {
                users.remove(uid.as_str().unwrap());
            }
            true
        }
        _ => false,
    }
}

#[tokio::test]
async fn users_in_a_room_of_over_100_are_announced_in_batches() {
    let node = TestNode::start().await;
    let mut watcher = node.user_in("watcher", "lobby").await;
    let mut crowd: Vec<Client> = Vec::new();
    for n in 0..120 {
        crowd.push(node.user_in(&format!("u{n}"), "lobby").await);
    }
    let mut seen = std::collections::BTreeSet::from([watcher.uid()]);
    let mut singles = 0;
    let mut total = 0;
    while seen.len() < 121 {
        let frame = watcher.next_any().await.unwrap();
        if apply_presence(&mut seen, &frame) {
            singles += u32::from(frame["type"] == "user_join");
            total = frame["total"].as_i64().unwrap();
        }
    }
    assert_eq!(total, 121);
    assert_eq!(singles, 99, "up to 100 users one by one");
    let room = crowd[0].join("lobby").await;
    assert_eq!(
        (room["users"].as_array().unwrap().len(), &room["total"]),
        (100, &json!(121))
    );
    let who = crowd[0]
        .request(json!({"type": "who", "room": "lobby"}))
        .await;
    assert_eq!(who["users"].as_array().unwrap().len(), 121);
    crowd.truncate(110);
    while seen.len() > 111 {
        let frame = watcher.next_any().await.unwrap();
        assert_ne!(frame["type"], "user_leave");
        apply_presence(&mut seen, &frame);
    }
}

async fn room_names(client: &mut Client) -> Vec<String> {
    let list = client.request(json!({"type": "rooms"})).await;
    let rooms = list["rooms"].as_array().unwrap();
    let name = |room: &Value| room["room"].as_str().unwrap().to_owned();
    rooms.iter().map(name).collect()
}

#[tokio::test]
async fn a_room_without_messages_can_be_removed_and_created_again() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "romo").await;
    let mut bob = node.user_in("bob", "romo").await;
    let remove = json!({"type": "remove_room", "room": "romo"});
    let refused = alice.request(remove.clone()).await;
    assert_eq!(refused["code"], "forbidden");
    assert!(
        refused["message"]
            .as_str()
            .unwrap()
            .starts_with("bob is in romo")
    );
    bob.request(json!({"type": "leave", "room": "romo"})).await;
    alice
        .request(json!({"type": "topic", "room": "romo", "topic": "a typo"}))
        .await;
    assert_eq!(alice.request(remove.clone()).await["type"], "ok");
    assert_eq!(room_names(&mut bob).await, Vec::<String>::new());
    assert_eq!(alice.error_code(remove.clone()).await, "no_such_room");
    let send = json!({"type": "send", "room": "romo", "text": "x"});
    assert_eq!(alice.error_code(send).await, "no_such_room");

    for client in [&mut bob, &mut alice] {
        let room = client.join("romo").await;
        assert_eq!(
            (&room["created"], &room["topic"]),
            (&json!(true), &json!(""))
        );
        assert_eq!(client.request(remove.clone()).await["type"], "ok");
    }
    node.stop().await;
}

#[tokio::test]
async fn a_room_that_contains_a_message_cannot_be_removed() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "ops").await;
    let id = alice.say("ops", "hello").await["id"].clone();
    let remove = json!({"type": "remove_room", "room": "ops"});
    assert_eq!(alice.error_code(remove.clone()).await, "forbidden");
    alice
        .request(json!({"type": "delete", "room": "ops", "id": id}))
        .await;
    assert_eq!(alice.request(remove).await["type"], "ok");
    assert_eq!(room_names(&mut alice).await, Vec::<String>::new());
    let direct = json!({"type": "remove_room", "room": "@alice"});
    assert_eq!(alice.error_code(direct).await, "bad_room");
    node.stop().await;
}

#[tokio::test]
async fn an_unused_room_disappears_by_itself() {
    let tuning = Tuning {
        unused_room: Duration::from_millis(200),
        ..Tuning::default()
    };
    let node = TestNode::start_with(|_| {}, tuning).await;
    let mut alice = node.user_in("alice", "ops").await;
    alice.say("ops", "hello").await;
    let mut bob = node.user_in("bob", "plans").await;
    for room in ["romo", "ops"] {
        alice.join(room).await;
        alice.request(json!({"type": "leave", "room": room})).await;
    }
    while room_names(&mut alice).await.contains(&"romo".to_owned()) {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert_eq!(room_names(&mut bob).await, ["ops", "plans"]);
    node.stop().await;
}
