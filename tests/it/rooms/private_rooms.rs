//! Tests that only the members of a private room see anything of it, on every node.

use chat_protocol::Uid;
use chat_protocol::fact::{Author, Change};
use serde_json::{Value, json};

use crate::entrances::text_mode::TextClient;
use crate::support::cluster::{cut_link, linked_pair, wait_until};
use crate::support::people::{at_shell, promote};
use crate::support::web::{Browser, bridge_to};
use crate::support::{Client, TestNode, golden_requests, texts};

const LEADS: &str = "&leads";

/// Lets `client` create a private room.
async fn create(client: &mut Client, room: &str) -> Value {
    let created = client
        .request(json!({"type": "create", "room": room}))
        .await;
    assert_eq!(created["type"], "room", "{created}");
    created
}

async fn add(client: &mut Client, room: &str, user: &str) {
    let add = json!({"type": "member", "room": room, "user": user});
    assert_eq!(client.request(add).await["type"], "ok", "{user} in {room}");
}

async fn say(client: &mut Client, room: &str, text: &str) -> Value {
    let sent = client
        .request(json!({"type": "send", "room": room, "text": text}))
        .await;
    assert_eq!(sent["type"], "sent", "{sent}");
    sent
}

/// Waits for a message with this text.
async fn hear(client: &mut Client, text: &str) -> Value {
    client.next_where(text, |frame| frame["text"] == text).await
}

#[tokio::test]
async fn members_of_a_private_room_talk_and_nobody_else_hears_them() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    let mut carol = two.user_in("carol", "lobby").await;
    let created = create(&mut alice, LEADS).await;
    assert_eq!(
        (&created["room"], &created["private"]),
        (&json!(LEADS), &json!(true))
    );
    say(&mut alice, LEADS, "the plan for next year").await;
    add(&mut alice, LEADS, "bob").await;

    let invited = bob.next("invited").await;
    assert_eq!(
        invited,
        json!({"type": "invited", "room": LEADS, "by": "alice"})
    );
    // A new member sees everything that was said before.
    let room = bob.request(json!({"type": "join", "room": LEADS})).await;
    assert_eq!(texts(&room), ["the plan for next year"]);
    say(&mut bob, LEADS, "looks good").await;
    assert_eq!(hear(&mut alice, "looks good").await["room"], LEADS);
    let who = alice.request(json!({"type": "who", "room": LEADS})).await;
    let members = who["members"].as_array().unwrap();
    let managers = members.iter().filter(|member| member["manager"] == true);
    assert_eq!((members.len(), managers.count()), (2, 1));

    say(&mut carol, "lobby", "is anybody here?").await;
    let heard = carol.drain_frames().await;
    assert!(
        !heard
            .iter()
            .any(|frame| frame.to_string().contains("leads")),
        "{heard:?}"
    );
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn somebody_who_was_taken_out_of_a_room_reads_nothing_of_it_any_more() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    create(&mut alice, LEADS).await;
    add(&mut alice, LEADS, "bob").await;
    bob.next("invited").await;
    bob.request(json!({"type": "join", "room": LEADS})).await;
    let sent = say(&mut alice, LEADS, "welcome").await;
    bob.next("new_message").await;

    let remove = json!({"type": "member", "room": LEADS, "user": "bob", "on": false});
    assert_eq!(alice.request(remove).await["type"], "ok");
    assert_eq!(
        bob.next("expelled").await,
        json!({"type": "expelled", "room": LEADS})
    );
    say(&mut alice, LEADS, "now we are alone").await;
    for request in [
        json!({"type": "history", "room": LEADS}),
        json!({"type": "history", "room": LEADS, "id": sent["id"]}),
        json!({"type": "join", "room": LEADS}),
        json!({"type": "who", "room": LEADS}),
        json!({"type": "send", "room": LEADS, "text": "let me in"}),
        json!({"type": "topic", "room": LEADS, "topic": "mine"}),
        json!({"type": "typing", "room": LEADS}),
        json!({"type": "search", "query": "alone", "room": LEADS}),
    ] {
        assert_eq!(
            bob.request(request.clone()).await["code"],
            "no_such_room",
            "{request}"
        );
    }
    let found = bob
        .request(json!({"type": "search", "query": "alone"}))
        .await;
    assert_eq!(found["messages"], json!([]));
    let heard = bob.drain_frames().await;
    assert!(
        !heard
            .iter()
            .any(|frame| frame.to_string().contains("alone")),
        "{heard:?}"
    );

    // Bob is a member again. He sees the room under the same name, with the messages that he missed.
    add(&mut alice, LEADS, "bob").await;
    bob.next("invited").await;
    let room = bob.request(json!({"type": "join", "room": LEADS})).await;
    assert_eq!(texts(&room), ["welcome", "now we are alone"]);
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn a_room_of_the_same_name_never_takes_the_place_of_another() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut mallory = node.user_in("mallory", "lobby").await;
    create(&mut alice, LEADS).await;
    create(&mut mallory, LEADS).await;
    say(&mut mallory, LEADS, "come in").await;
    add(&mut mallory, LEADS, "alice").await;
    assert_eq!(alice.next("invited").await["room"], "&leads-2");
    let room = alice
        .request(json!({"type": "join", "room": "&leads-2"}))
        .await;
    assert_eq!(
        (&room["room"], texts(&room)),
        (&json!("&leads-2"), vec!["come in".to_owned()])
    );
    say(&mut alice, LEADS, "my salary").await;
    say(&mut alice, "&leads-2", "hello").await;
    assert_eq!(hear(&mut mallory, "hello").await["room"], LEADS);
    node.stop().await;
}

#[tokio::test]
async fn after_a_partition_nobody_reads_what_was_said_since_they_were_taken_out() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    create(&mut alice, LEADS).await;
    add(&mut alice, LEADS, "bob").await;
    bob.next("invited").await;
    bob.request(json!({"type": "join", "room": LEADS})).await;

    cut_link(&one, &two).await;
    // Bob must not see messages written after his removal from the room, even if they could overtake the removal on the
    // way to his node. To delay the removal, the test first records an unrelated decision whose `reason` fills a whole
    // frame between the nodes. The removal then has to travel in a later frame.
    let reason = "x".repeat(1024 * 1024);
    let removed = Change::Removed {
        uid: Uid::parse("mallory").unwrap(),
        removed: true,
    };
    let decided = one
        .node
        .shared()
        .decide(Author::Machine, &reason, vec![removed]);
    decided.await.unwrap();
    let remove = json!({"type": "member", "room": LEADS, "user": "bob", "on": false});
    assert_eq!(alice.request(remove).await["type"], "ok");
    for _ in 0..20 {
        say(&mut alice, LEADS, "a secret").await;
    }
    one.node.mesh().unwrap().mend("n2");

    let is_news = |frame: &Value| frame["type"] == "expelled" || frame["text"] == "a secret";
    let news = bob.next_where("news", is_news).await;
    assert_eq!(news["type"], "expelled", "{news}");
    wait_until("the other node has the messages", async || {
        two.node.shared().store.held() == one.node.shared().store.held()
    })
    .await;
    let later = bob.drain_frames().await;
    assert!(!later.iter().any(is_news), "{later:?}");
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn everybody_in_a_private_room_learns_who_was_added_and_who_manages_it() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let _carol = node.user_in("carol", "lobby").await;
    create(&mut alice, LEADS).await;
    add(&mut alice, LEADS, "bob").await;
    assert_eq!(bob.next("invited").await["manager"], Value::Null);
    bob.request(json!({"type": "join", "room": LEADS})).await;
    add(&mut alice, LEADS, "carol").await;
    let has_three = |frame: &Value| {
        frame["members"]
            .as_array()
            .is_some_and(|all| all.len() == 3)
    };
    let update = bob.next_where("the new list", has_three).await;
    assert_eq!(
        (&update["room"], &update["total"]),
        (&json!(LEADS), &json!(2))
    );

    let promote = json!({"type": "member", "room": LEADS, "user": "bob", "manager": true});
    assert_eq!(alice.request(promote).await["type"], "ok");
    let promoted = bob.next("invited").await;
    assert_eq!(
        (&promoted["by"], &promoted["manager"]),
        (&json!("alice"), &json!(true))
    );
    node.stop().await;
}

#[tokio::test]
async fn when_the_last_manager_has_left_the_longest_member_follows() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let mut carol = node.user_in("carol", "lobby").await;
    create(&mut alice, LEADS).await;
    add(&mut alice, LEADS, "bob").await;
    add(&mut alice, LEADS, "carol").await;
    let expel_carol = json!({"type": "member", "room": LEADS, "user": "carol", "on": false});
    assert_eq!(bob.request(expel_carol.clone()).await["code"], "forbidden");
    let leave = json!({"type": "member", "room": LEADS, "user": "alice", "on": false});
    assert_eq!(alice.request(leave).await["type"], "ok");
    alice.next("expelled").await;
    wait_until("bob manages the room", async || {
        bob.request(expel_carol.clone()).await["type"] == "ok"
    })
    .await;
    let history = json!({"type": "history", "room": LEADS});
    assert_eq!(carol.request(history).await["code"], "no_such_room");
    node.stop().await;
}

/// Returns a client whose user has this rank.
async fn ranked(node: &TestNode, name: &str, rank: &str) -> Client {
    let mut client = node.user_in(name, "lobby").await;
    promote(&node.node.shared().config.data, &mut client, name, rank).await;
    client
}

#[tokio::test]
async fn a_closed_room_goes_on_for_those_who_are_kept_and_is_gone_for_the_others() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut bob = node.user_in("bob", "ops").await;
    let mut carol = node.user_in("carol", "ops").await;
    let said = say(&mut bob, "ops", "the password of the switch").await;
    let who = json!({"type": "access", "room": "ops"});
    let here = olga.request(who).await["keep"].as_array().unwrap().len();
    assert_eq!(here, 2);
    let close = json!({"type": "access", "room": "ops", "access": "closed", "keep": ["bob"]});
    let closed = olga.request(close).await;
    assert_eq!(closed["keep"].as_array().unwrap().len(), 2, "{closed}");

    assert_eq!(bob.next("expelled").await["now"], "&ops");
    assert_eq!(
        carol.next("expelled").await,
        json!({"type": "expelled", "room": "ops"})
    );
    let room = bob.request(json!({"type": "join", "room": "&ops"})).await;
    assert_eq!(texts(&room), ["the password of the switch"]);
    // A script that still writes to the room's old name reaches the same people.
    say(&mut bob, "ops", "all quiet").await;
    olga.request(json!({"type": "join", "room": "&ops"})).await;
    say(&mut olga, "&ops", "thanks").await;
    assert_eq!(hear(&mut bob, "thanks").await["room"], "&ops");

    let join = json!({"type": "join", "room": "ops"});
    assert_eq!(
        carol.request(join).await["code"],
        "forbidden",
        "the name stays taken"
    );
    let history = json!({"type": "history", "room": "ops", "id": said["id"]});
    assert_eq!(carol.request(history).await["code"], "no_such_room");
    let found = carol
        .request(json!({"type": "search", "query": "password"}))
        .await;
    assert_eq!(found["messages"], json!([]));
    let rooms = carol.request(json!({"type": "rooms"})).await.to_string();
    assert!(!rooms.contains("ops"), "{rooms}");
    node.stop().await;
}

/// Returns every request that has a `room` field, except the one that creates a room; the caller fills in that field.
/// `id` is the id of a message in the room.
pub fn requests_about_a_room(id: &Value) -> Vec<Value> {
    let mut requests = golden_requests();
    requests.retain(|request| request.get("room").is_some() && request["type"] != "create");
    for request in &mut requests {
        for (field, value) in [("id", id), ("user", &json!("alice"))] {
            if let Some(present) = request.get_mut(field) {
                present.clone_from(value);
            }
        }
        request.as_object_mut().unwrap().remove("keep");
    }
    requests.extend([
        json!({"type": "search", "query": "zanzibar"}),
        json!({"type": "find", "query": "zanzibar"}),
        json!({"type": "member", "user": "olga"}),
        json!({"type": "access"}),
        json!({"type": "retention"}),
    ]);
    requests
}

#[tokio::test]
async fn an_administrator_learns_nothing_of_a_private_room() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut alice = node.user_in("alice", "lobby").await;
    olga.request(json!({"type": "unread"})).await;
    create(&mut alice, LEADS).await;
    let said = say(&mut alice, LEADS, "@olga @room zanzibar").await;
    let pin = json!({"type": "react", "room": LEADS, "id": said["id"], "emoji": "📌", "on": true});
    assert_eq!(alice.request(pin).await["type"], "ok");
    // Olga sends each request for the private room, and then for a room that does not exist. The answers must be the
    // same.
    for request in requests_about_a_room(&said["id"]) {
        let mut answers = Vec::new();
        for room in [LEADS, "&other"] {
            let mut request = request.clone();
            request["room"] = json!(room);
            let mut answer = olga.request(request).await;
            assert_eq!(answer["type"], "error", "{answer}");
            answer["re"] = Value::Null;
            answers.push(answer.to_string().replace(room, ""));
        }
        assert_eq!(answers[0], answers[1], "{request}");
    }
    let mut by_id = golden_requests();
    by_id.retain(|request| request["id"].to_string().contains('.') && request["room"].is_null());
    for mut request in by_id
        .into_iter()
        .filter(|request| request["type"] != "urgent")
    {
        request["id"] = said["id"].clone();
        request["remind_at"] = Value::Null;
        assert_eq!(
            olga.error_code(request.clone()).await,
            "no_such_message",
            "{request}"
        );
    }
    let found = olga
        .request(json!({"type": "find", "query": "zanzibar"}))
        .await;
    assert_eq!(found["messages"], json!([]));
    let elsewhere = json!({"type": "history", "room": "lobby", "id": said["id"]});
    assert_eq!(olga.request(elsewhere).await["code"], "no_such_message");
    for request in [
        json!({"type": "rooms"}),
        json!({"type": "list_rooms"}),
        json!({"type": "browse_rooms", "counts": "none"}),
        json!({"type": "search", "query": "zanzibar"}),
        json!({"type": "search", "query": "zanzibar room:&leads"}),
        json!({"type": "stats", "node": "*"}),
        json!({"type": "people"}),
        json!({"type": "audit"}),
        json!({"type": "who", "room": "lobby"}),
        json!({"type": "unread"}),
        json!({"type": "mentions"}),
        json!({"type": "directory"}),
        json!({"type": "locate", "id": said["id"]}),
        json!({"type": "thread", "room": "lobby", "id": said["id"]}),
        json!({"type": "threads", "room": "lobby", "ids": [said["id"]]}),
        json!({"type": "pins", "room": "lobby"}),
        json!({"type": "room_files", "room": "lobby"}),
        json!({"type": "mark_unread", "room": "lobby", "id": said["id"]}),
    ] {
        let answer = olga.request(request.clone()).await.to_string();
        let answer = answer.replace(LEADS, "");
        for word in ["leads", "zanzibar"] {
            assert!(!answer.contains(word), "{request}: {answer}");
        }
    }
    let notices = json!(olga.drain_frames().await).to_string();
    for text in [notices, node.node.metrics()] {
        assert!(
            !text.contains("leads") && !text.contains("zanzibar"),
            "{text}"
        );
    }
    node.stop().await;
}

#[tokio::test]
async fn moderators_delete_messages_and_mute_people_who_are_told_until_when() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let mut carol = node.user_in("carol", "lobby").await;
    let said = say(&mut bob, "lobby", "buy my watches").await;
    let delete = json!({"type": "delete", "room": "lobby", "id": said["id"]});
    assert_eq!(carol.request(delete.clone()).await["code"], "forbidden");
    assert_eq!(olga.request(delete).await["type"], "ok");
    assert_eq!(carol.next("message_update").await["deleted"], true);

    let mute =
        |minutes: u32| json!({"type": "mute", "user": "bob", "minutes": minutes, "why": "spam"});
    assert_eq!(carol.request(mute(5)).await["code"], "forbidden");
    assert_eq!(olga.request(mute(5)).await["type"], "ok");
    for request in [
        json!({"type": "send", "room": "lobby", "text": "more watches"}),
        json!({"type": "topic", "room": "lobby", "topic": "watches"}),
        json!({"type": "nick", "name": "watches"}),
    ] {
        let refused = bob.request(request).await;
        assert_eq!(refused["code"], "forbidden");
        assert!(
            refused["retry_after_ms"].as_u64().unwrap() > 280_000,
            "{refused}"
        );
    }
    // Bob is muted in the whole chat, so a request to unmute him only in a private room is refused.
    create(&mut olga, LEADS).await;
    let mut end = mute(0);
    end["room"] = json!(LEADS);
    assert_eq!(olga.request(end).await["code"], "forbidden");
    assert_eq!(olga.request(mute(0)).await["type"], "ok");
    say(&mut bob, "lobby", "sorry").await;
    let audit = olga.request(json!({"type": "audit"})).await;
    let did: Vec<&str> = audit["entries"]
        .as_array()
        .unwrap()
        .iter()
        .map(|e| e["did"].as_str().unwrap())
        .collect();
    assert_eq!(did[..3], ["end muting", "mute", "delete a message"]);
    node.stop().await;
}

#[tokio::test]
async fn a_browser_that_was_taken_out_of_a_room_gets_nothing_that_waited_for_it() {
    let node = TestNode::start().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let mut alice = node.user_in("alice", "lobby").await;
    create(&mut alice, LEADS).await;
    let mut bob = Browser::connect(bridge.address).await;
    bob.user_join(json!({"name": "bob"})).await;
    bob.request(json!({"type": "join", "room": "lobby"})).await;
    add(&mut alice, LEADS, "bob").await;
    bob.next("invited").await;
    let room = bob.request(json!({"type": "join", "room": LEADS})).await;
    assert_eq!(room["private"], true);
    say(&mut alice, LEADS, "welcome").await;
    assert_eq!(bob.next("new_message").await["room"], LEADS);
    let remove = json!({"type": "member", "room": LEADS, "user": "bob", "on": false});
    assert_eq!(alice.request(remove).await["type"], "ok");
    say(&mut alice, LEADS, "alone").await;
    say(&mut alice, "lobby", "lunch?").await;
    let mut heard = Vec::new();
    while heard
        .last()
        .is_none_or(|frame: &Value| frame["text"] != "lunch?")
    {
        heard.push(bob.read().await.unwrap());
    }
    assert!(heard.iter().any(|frame| frame["type"] == "expelled"));
    assert!(
        !heard.iter().any(|frame| frame["text"] == "alone"),
        "{heard:?}"
    );
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_person_at_telnet_creates_a_private_room_and_is_taken_out_of_one() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut telnet = TextClient::user(&node, "bob").await;
    telnet.type_line("/create &plans").await;
    telnet.read_until("-- you are in &plans").await;
    telnet.type_line("/add alice").await;
    assert_eq!(alice.next("invited").await["by"], "bob");
    create(&mut alice, LEADS).await;
    add(&mut alice, LEADS, "bob").await;
    telnet
        .read_until("-- alice has added you to the private room &leads")
        .await;
    telnet.type_line("/join &leads").await;
    telnet.read_until("-- you are in &leads").await;
    let remove = json!({"type": "member", "room": LEADS, "user": "bob", "on": false});
    assert_eq!(alice.request(remove).await["type"], "ok");
    telnet.read_until("-- you are not in &leads any more").await;
    node.stop().await;
}

#[tokio::test]
async fn an_app_reads_no_more_of_a_closed_room_than_its_maker() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut mallory = ranked(&node, "mallory", "member").await;
    mallory
        .request(json!({"type": "join", "room": "ops"}))
        .await;
    let app = |read: bool| json!({"type": "app", "name": "cron", "rooms": ["ops"], "read": read});
    let made = mallory.request(app(false)).await;
    let mut cron = node.connect().await;
    cron.user_join(json!({"token": made["token"]})).await;
    cron.request(json!({"type": "join", "room": "ops"})).await;
    say(&mut cron, "ops", "the disks are saved").await;
    let close = json!({"type": "access", "room": "ops", "access": "closed", "keep": ["cron"]});
    assert_eq!(olga.request(close).await["access"], "closed");
    let send = json!({"type": "send", "room": "ops", "text": "and now?"});
    assert_eq!(cron.request(send).await["code"], "no_such_room");
    assert_eq!(mallory.request(app(true)).await["code"], "no_such_room");
    node.stop().await;
}

#[tokio::test]
async fn an_app_goes_on_in_its_makers_room_after_it_became_private() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    olga.request(json!({"type": "join", "room": "ops"})).await;
    let app = json!({"type": "app", "name": "cron", "rooms": ["ops"], "read": true});
    let made = olga.request(app).await;
    let close = json!({"type": "access", "room": "ops", "access": "closed", "keep": []});
    assert_eq!(olga.request(close).await["access"], "closed");
    olga.request(json!({"type": "join", "room": "&ops"})).await;
    let mut cron = node.connect().await;
    cron.user_join(json!({"token": made["token"]})).await;
    let room = cron.request(json!({"type": "join", "room": "ops"})).await;
    assert_eq!(room["room"], "&ops", "{room}");
    say(&mut cron, "ops", "the disks are saved").await;
    assert_eq!(hear(&mut olga, "the disks are saved").await["room"], "&ops");
    say(&mut olga, "&ops", "and the tapes?").await;
    hear(&mut cron, "and the tapes?").await;
    node.stop().await;
}

#[tokio::test]
async fn an_app_made_in_a_shell_goes_on_writing_to_a_room_that_became_private() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    olga.request(json!({"type": "join", "room": "ops"})).await;
    let data = node.node.shared().config.data.clone();
    let app = json!({"type": "app", "name": "cron", "rooms": ["ops"]});
    let made = at_shell(&data, app).await;
    let close = json!({"type": "access", "room": "ops", "access": "closed", "keep": []});
    assert_eq!(olga.request(close).await["access"], "closed");
    olga.request(json!({"type": "join", "room": "&ops"})).await;
    let mut cron = node.connect().await;
    cron.user_join(json!({"token": made["token"]})).await;
    let room = cron.request(json!({"type": "join", "room": "ops"})).await;
    assert_eq!(
        (&room["type"], &room["total"]),
        (&json!("room"), &json!(0)),
        "{room}"
    );
    say(&mut cron, "ops", "the disks are saved").await;
    hear(&mut olga, "the disks are saved").await;
    node.stop().await;
}
