//! Followed threads, and reading a room in part.

use chat_protocol::time::DAY;
use serde_json::{Value, json};

use crate::support::cluster::{linked_pair, wait_until};
use crate::support::people::{LEADS, PASSWORD, accepted, node_in_the_past, room_with};
use crate::support::unread::{counts, entry, reply};
use crate::support::{Client, TestNode, texts};

async fn three_in_ops(node: &TestNode) -> [Client; 3] {
    [
        node.user_in("maya", "ops").await,
        node.user_in("ben", "ops").await,
        node.user_in("noor", "ops").await,
    ]
}

async fn about(client: &mut Client, kind: &str, sent: &Value) -> Value {
    accepted(
        client,
        json!({"type": kind, "room": "ops", "id": sent["id"]}),
    )
    .await
}

/// Returns the number of unread replies in each followed thread that has some.
async fn unread_threads(client: &mut Client) -> Vec<Value> {
    let list = accepted(client, json!({"type": "followed_threads", "unread": true})).await;
    Vec::from_iter(
        list["threads"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["unread"].clone()),
    )
}

#[tokio::test]
async fn whoever_asked_or_was_named_is_notified_by_each_answer_at_any_node() {
    let (one, two) = linked_pair().await;
    let mut maya = one.user_in("maya", "ops").await;
    let mut ben = two.user_in("ben", "ops").await;
    let mut noor = one.user_in("noor", "ops").await;
    let mut ivo = one.user_in("ivo", "ops").await;
    entry(&mut maya, "ops").await;
    let question = maya.say("ops", "Why does checkout fail?").await;
    ben.next("new_message").await;
    let mut last = question.clone();
    for text in ["Looking", "@noor is it the pool?", "OK to go ahead?"] {
        last = reply(&mut ben, "ops", text, &last).await;
        let notice = maya.next("thread_called").await;
        assert_eq!(
            (&notice["thread"], &notice["message"]["text"]),
            (&question["id"], &json!(text))
        );
    }
    assert_eq!(counts(&mut maya, "ops").await, (3, 3));
    assert_eq!(counts(&mut noor, "ops").await, (4, 2));
    assert_eq!(counts(&mut ivo, "ops").await, (4, 0));
    assert_eq!(unread_threads(&mut maya).await, [3]);
    let mentions = accepted(&mut maya, json!({"type": "mentions"})).await;
    assert_eq!(mentions["unread"].as_array().unwrap().len(), 3);
}

#[tokio::test]
async fn after_stopping_not_even_a_direct_answer_notifies_until_one_is_named_again() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, mut noor] = three_in_ops(&node).await;
    let question = maya.say("ops", "Lunch?").await;
    for (client, on) in [(&mut maya, false), (&mut noor, true)] {
        let state = accepted(
            client,
            json!({"type": "follow_thread", "id": question["id"], "on": on}),
        )
        .await;
        assert_eq!(state["following"], on);
    }
    reply(&mut ben, "ops", "pizza", &question).await;
    noor.next("thread_called").await;
    assert_eq!(counts(&mut maya, "ops").await, (1, 0));
    let named = reply(&mut ben, "ops", "@maya?", &question).await;
    reply(&mut ben, "ops", "or soup", &named).await;
    assert_eq!(counts(&mut maya, "ops").await, (3, 2));
}

#[tokio::test]
async fn a_folded_reply_stays_unread_in_its_thread_and_one_read_there_is_read_in_the_room() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    let plan = maya.say("ops", "Release on Thursday?").await;
    let objection = reply(&mut ben, "ops", "No, the demo is on that day", &plan).await;
    let lunch = ben.say("ops", "lunch?").await;
    accepted(
        &mut maya,
        json!({"type": "read_up_to", "room": "ops", "id": lunch["id"], "folded": true}),
    )
    .await;
    assert_eq!(counts(&mut maya, "ops").await, (0, 0));
    assert_eq!(unread_threads(&mut maya).await, [1]);

    ben.say("ops", "anybody?").await;
    let friday = reply(&mut ben, "ops", "Friday?", &objection).await;
    assert_eq!(about(&mut maya, "read_thread", &friday).await["unread"], 0);
    assert_eq!(counts(&mut maya, "ops").await, (1, 0));

    let last = reply(&mut ben, "ops", "Friday it is", &friday).await;
    about(&mut maya, "read_up_to", &last).await;
    assert_eq!(about(&mut maya, "thread_state", &plan).await["unread"], 0);
}

#[tokio::test]
async fn a_reply_that_is_marked_as_unread_stays_so_at_every_node_until_its_thread_is_read() {
    let (one, two) = linked_pair().await;
    let mut maya = one.user_in("maya", "ops").await;
    let mut ben = one.user_in("ben", "ops").await;
    let plan = ben.say("ops", "Release on Thursday?").await;
    let mut replies = Vec::new();
    for text in ["or Friday", "or Monday", "or never"] {
        replies.push(reply(&mut ben, "ops", text, &plan).await);
    }
    about(&mut maya, "read_thread", &replies[2]).await;
    maya.drain_frames().await;

    about(&mut maya, "mark_unread", &replies[1]).await;
    maya.next("threads_changed").await;
    about(&mut maya, "read_up_to", &replies[2]).await;
    let since = json!({replies[2]["origin"].as_str().unwrap(): replies[2]["seq"]});
    accepted(
        &mut maya,
        json!({"type": "read", "room": "ops", "since": since}),
    )
    .await;
    assert_eq!(counts(&mut maya, "ops").await, (0, 0));
    let state = about(&mut maya, "thread_state", &plan).await;
    assert_eq!(state["following"], true);
    assert_eq!(state["first_unread"], replies[1]["id"]);
    assert_eq!(unread_threads(&mut maya).await, [2]);

    assert_eq!(
        about(&mut maya, "read_thread", &replies[0]).await["unread"],
        2
    );
    assert_eq!(
        about(&mut maya, "read_thread", &replies[1]).await["unread"],
        1
    );
    let mut phone = two.connect().await;
    phone
        .user_join(json!({"token": maya.session["token"]}))
        .await;
    wait_until("the mark has moved at the other node", async || {
        unread_threads(&mut phone).await == [1]
    })
    .await;
    about(&mut maya, "read_thread", &replies[2]).await;
    wait_until("the mark has ended at the other node", async || {
        unread_threads(&mut phone).await.is_empty()
    })
    .await;
}

#[tokio::test]
async fn the_mark_on_ones_own_reply_counts_until_one_marks_all_as_read_or_stops_following() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    let plan = ben.say("ops", "Release on Thursday?").await;
    let promise = reply(&mut maya, "ops", "I will ask", &plan).await;
    for ending in [
        json!({"type": "mark_read"}),
        json!({"type": "follow_thread", "id": plan["id"], "on": false}),
    ] {
        about(&mut maya, "mark_unread", &promise).await;
        about(&mut maya, "read_up_to", &promise).await;
        assert_eq!(unread_threads(&mut maya).await, [1]);
        accepted(&mut maya, ending).await;
        assert_eq!(about(&mut maya, "thread_state", &plan).await["unread"], 0);
    }
}

#[tokio::test]
async fn marking_a_message_that_the_room_shows_leaves_its_thread_alone() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    let plan = ben.say("ops", "Release on Thursday?").await;
    let decision = reply(&mut ben, "ops", "Friday it is", &plan).await;
    about(&mut ben, "broadcast_reply", &decision).await;
    for shown in [&plan, &decision] {
        about(&mut maya, "mark_unread", shown).await;
        assert_eq!(
            about(&mut maya, "thread_state", &plan).await["following"],
            false
        );
    }
}

#[tokio::test]
async fn reading_goes_on_where_it_stopped_and_a_jump_reads_one_message() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    let mut sent = Vec::new();
    for text in ["1", "2", "3", "@maya 4", "5"] {
        sent.push(ben.say("ops", text).await);
    }
    about(&mut maya, "read_message", &sent[3]).await;
    assert_eq!(counts(&mut maya, "ops").await, (4, 0));
    about(&mut maya, "read_up_to", &sent[1]).await;
    assert_eq!(entry(&mut maya, "ops").await["first"]["id"], sent[2]["id"]);
    about(&mut maya, "mark_unread", &sent[0]).await;
    about(&mut maya, "read_up_to", &sent[0]).await;
    assert_eq!(entry(&mut maya, "ops").await["first"]["id"], sent[1]["id"]);
}

#[tokio::test]
async fn the_list_of_threads_has_pages_and_the_last_active_first() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    entry(&mut maya, "ops").await;
    for number in 0..60 {
        let question = maya.say("ops", &format!("question {number}")).await;
        reply(&mut ben, "ops", "yes", &question).await;
        maya.next("thread_called").await;
    }
    let first = accepted(&mut maya, json!({"type": "followed_threads"})).await;
    assert_eq!(first["threads"][0]["text"], "question 59");
    let rest = accepted(
        &mut maya,
        json!({"type": "followed_threads", "before": first["next"]}),
    )
    .await;
    assert_eq!(
        (&rest["threads"][9]["text"], &rest["next"]),
        (&json!("question 0"), &Value::Null)
    );
}

#[tokio::test]
async fn the_upgrade_makes_no_earlier_reply_a_notification() {
    let node = node_in_the_past(DAY).await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    let question = maya.say("ops", "Why?").await;
    let first = reply(&mut ben, "ops", "Looking", &question).await;
    let second = reply(&mut ben, "ops", "Found it", &first).await;
    let TestNode { node, folder } = node;
    let config = crate::support::config(&folder);
    node.stop().await;
    // Version 0.3.0 stores none of these rows.
    let store = rusqlite::Connection::open(config.data.join("log.sqlite3")).unwrap();
    store.execute("DELETE FROM soft_reads WHERE oid IN (SELECT oid FROM origins WHERE name GLOB 'mark:*')", []).unwrap();
    drop(store);
    let node = TestNode {
        node: chat_node::Node::start(config).await.unwrap(),
        folder,
    };
    for client in [&mut maya, &mut ben] {
        let token = client.session["token"].clone();
        *client = node.connect().await;
        client.user_join(json!({"token": token})).await;
        client.join("ops").await;
    }
    assert_eq!(counts(&mut maya, "ops").await, (2, 1));
    reply(&mut ben, "ops", "Mended", &second).await;
    wait_until("the new reply notifies", async || {
        counts(&mut maya, "ops").await == (3, 2)
    })
    .await;
}

#[tokio::test]
async fn somebody_who_is_named_from_outside_the_room_is_notified_by_the_replies_until_they_dismiss_it()
 {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    let mut cyd = node.user_in("cyd", "lobby").await;
    entry(&mut cyd, "ops").await;
    let question = maya.say("ops", "@cyd is it the pool?").await;
    let answer = reply(&mut ben, "ops", "I think so", &question).await;
    ben.say("ops", "lunch?").await;
    cyd.next_where("the reply", |it| it["message"]["id"] == answer["id"])
        .await;
    assert_eq!(counts(&mut cyd, "ops").await, (2, 2));
    assert_eq!(unread_threads(&mut cyd).await, [1]);
    accepted(&mut cyd, json!({"type": "mark_read", "room": "ops"})).await;
    reply(&mut ben, "ops", "Yes, it is", &answer).await;
    assert_eq!(counts(&mut cyd, "ops").await, (0, 0));
}

/// Reads the room up to the message, but not the replies in threads.
async fn read_folded(client: &mut Client, sent: &Value) {
    let read = json!({"type": "read_up_to", "room": "ops", "id": sent["id"], "folded": true});
    accepted(client, read).await;
}

/// Returns the texts in the list of mentions, and how many of them are unread.
async fn mention_list(client: &mut Client) -> Value {
    let list = accepted(client, json!({"type": "mentions"})).await;
    json!([texts(&list), list["unread"].as_array().unwrap().len()])
}

#[tokio::test]
async fn a_thread_with_folded_and_new_replies_is_listed_once_until_its_room_is_marked_as_read() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    let question = maya.say("ops", "Why?").await;
    let first = reply(&mut ben, "ops", "one", &question).await;
    let second = reply(&mut ben, "ops", "two", &question).await;
    read_folded(&mut maya, &second).await;
    reply(&mut ben, "ops", "three", &question).await;
    assert_eq!(unread_threads(&mut maya).await, [3]);

    about(&mut maya, "read_message", &first).await;
    maya.join("dev").await;
    accepted(&mut maya, json!({"type": "mark_read", "room": "dev"})).await;
    assert_eq!(unread_threads(&mut maya).await, [2]);
    assert_eq!(
        mention_list(&mut maya).await,
        json!([["three", "two", "one"], 2])
    );
    accepted(&mut maya, json!({"type": "mark_read", "room": "ops"})).await;
    assert_eq!(unread_threads(&mut maya).await, [0; 0]);
    assert_eq!(mention_list(&mut maya).await[1], 0);

    about(&mut maya, "mark_unread", &second).await;
    assert_eq!(unread_threads(&mut maya).await, [2]);
}

#[tokio::test]
async fn a_reply_that_names_a_follower_outside_the_room_counts_once() {
    let node = TestNode::start().await;
    let mut ben = node.user_in("ben", "ops").await;
    let mut cyd = node.user("cyd").await;
    let question = ben.say("ops", "@cyd why?").await;
    let named = reply(&mut ben, "ops", "@cyd please", &question).await;
    reply(&mut ben, "ops", "found it", &question).await;
    let all = ["found it", "@cyd please", "@cyd why?"];
    assert_eq!(counts(&mut cyd, "ops").await, (3, 3));
    assert_eq!(mention_list(&mut cyd).await, json!([all, 3]));

    about(&mut cyd, "read_thread", &named).await;
    assert_eq!(unread_threads(&mut cyd).await, [1]);
    assert_eq!(mention_list(&mut cyd).await[0], json!(all));
}

#[tokio::test]
async fn replies_of_ignored_people_notify_no_follower_in_the_room_or_outside() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, mut noor] = three_in_ops(&node).await;
    let mut cyd = node.user("cyd").await;
    for client in [&mut maya, &mut cyd] {
        accepted(client, json!({"type": "password", "new": PASSWORD})).await;
        accepted(client, json!({"type": "notify", "ignore": ["ben"]})).await;
        entry(client, "ops").await;
    }
    let question = noor.say("ops", "@maya @cyd why?").await;
    for text in ["noise", "@maya @cyd noise"] {
        reply(&mut ben, "ops", text, &question).await;
    }
    reply(&mut noor, "ops", "the pool", &question).await;
    for client in [&mut maya, &mut cyd] {
        let is_notification = |it: &Value| it["message"]["reply_to"].is_string();
        assert_eq!(
            client.next_where("a notification", is_notification).await["message"]["text"],
            "the pool"
        );
        assert_eq!(counts(client, "ops").await, (2, 2));
        assert_eq!(unread_threads(client).await, [1]);
        assert_eq!(
            mention_list(client).await,
            json!([["the pool", "@maya @cyd why?"], 2])
        );
    }
}

#[tokio::test]
async fn the_list_has_only_threads_that_are_followed_and_answered_in_a_room_that_one_may_read() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    room_with(&mut ben, &["maya"]).await;
    for (room, text, on) in [
        ("ops", "chosen", true),
        ("ops", "@maya stopped", false),
        (LEADS, "lost", true),
    ] {
        let first = ben.say(room, text).await;
        reply(&mut ben, room, "more", &first).await;
        accepted(
            &mut maya,
            json!({"type": "follow_thread", "id": first["id"], "on": on}),
        )
        .await;
    }
    let question = maya.say("ops", "unanswered").await;
    let answer = reply(&mut ben, "ops", "wrong thread", &question).await;
    about(&mut ben, "delete", &answer).await;
    accepted(
        &mut ben,
        json!({"type": "member", "room": LEADS, "user": "maya", "on": false}),
    )
    .await;

    let list = accepted(&mut maya, json!({"type": "followed_threads"})).await;
    let threads = list["threads"].as_array().unwrap().iter();
    assert_eq!(Vec::from_iter(threads.map(|it| &it["text"])), ["chosen"]);
    assert_eq!(unread_threads(&mut maya).await, [0; 0]);
}

#[tokio::test]
async fn the_notices_about_a_reply_and_its_reading_say_what_has_changed() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    entry(&mut maya, "ops").await;
    let question = maya.say("ops", "Lunch?").await;
    let answer = reply(&mut ben, "ops", "pizza", &question).await;
    let told = maya.next("thread_called").await["state"].clone();
    assert_eq!(maya.next("unread_changed").await["reply"], answer["id"]);
    let list = accepted(
        &mut maya,
        json!({"type": "followed_threads", "unread": true}),
    )
    .await;
    assert_eq!(list["threads"], json!([told]));

    about(&mut maya, "read_thread", &answer).await;
    assert_eq!(maya.next("threads_changed").await["state"]["unread"], 0);
    assert_eq!(maya.next("unread_changed").await["only_read"], true);
}

#[tokio::test]
async fn a_session_that_unsubscribes_stays_a_member_and_hears_of_mentions() {
    let node = TestNode::start().await;
    let [mut maya, mut ben, _] = three_in_ops(&node).await;
    entry(&mut maya, "ops").await;
    let mut phone = node.connect().await;
    phone
        .user_join(json!({"token": maya.session["token"]}))
        .await;
    ben.say("ops", "@maya one").await;
    assert_eq!(phone.next("called").await["message"]["text"], "@maya one");

    accepted(&mut maya, json!({"type": "unsubscribe", "room": "ops"})).await;
    ben.say("ops", "@maya two").await;
    assert_eq!(maya.next("mentioned").await["message"]["text"], "@maya two");
    let ops = entry(&mut maya, "ops").await;
    assert_eq!(
        (&ops["membership"], &ops["count"]),
        (&json!("member"), &json!(2))
    );
}
