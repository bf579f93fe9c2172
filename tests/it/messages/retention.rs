//! Tests the limits on how long messages are kept: who sets them, who is told, and what is deleted where.

use chat_node::Tuning;
use chat_protocol::time::{DAY, micros};
use serde_json::{Value, json};

use crate::support::cluster::{
    ClusterNode, cut_link, history, linked_pair, wait_linked, wait_until,
};
use crate::support::people::{
    LEADS, accepted, at_shell, data, mend, node_in_the_past, promote, ranked, room_with,
};
use crate::support::programs::{Workspace, path_str};
use crate::support::{Client, TestNode, texts};

async fn texts_in(client: &mut Client, room: &str) -> Vec<String> {
    texts(&json!({"messages": history(client, room).await}))
}

fn retain(room: &str, days: u32) -> Value {
    json!({"type": "retention", "room": room, "days": days})
}

/// Starts a node on which Alice wrote "old news" in the rooms `ops` and `lobby` ten days ago.
async fn node_with_old_news(then: impl AsyncFnOnce(&TestNode)) -> TestNode {
    let node = node_in_the_past(10 * DAY).await;
    let mut alice = node.user_in("alice", "ops").await;
    alice.join("lobby").await;
    for room in ["ops", "lobby"] {
        alice.say(room, "old news").await;
    }
    then(&node).await;
    node.restart().await
}

#[tokio::test]
async fn messages_past_the_limit_leave_the_history_the_search_and_the_export() {
    let node = node_with_old_news(async |node| {
        assert_eq!(at_shell(data(node), retain("ops", 7)).await["days"], 7);
    })
    .await;
    let mut bob = node.user("bob").await;
    assert_eq!(bob.join("ops").await["retention"], 7);
    assert_eq!(bob.join("lobby").await["retention"], Value::Null);
    bob.say("ops", "fresh news").await;
    wait_until("the old message is gone", async || {
        texts_in(&mut bob, "ops").await == ["fresh news"]
    })
    .await;
    wait_until("the search finds the other two", async || {
        let found = bob
            .request(json!({"type": "search", "query": "news"}))
            .await;
        found["type"] == "results" && texts(&found) == ["fresh news", "old news"]
    })
    .await;
    assert_eq!(texts_in(&mut bob, "lobby").await, ["old news"]);

    let address = node.node.listen.to_string();
    let export = move || {
        let arguments = [
            "export", "--node", &address, "--name", "carol", "--room", "ops",
        ];
        Workspace::new().run("chat", &arguments).assert_success()
    };
    let exported = tokio::task::spawn_blocking(export).await.unwrap();
    assert!(exported.contains("fresh news") && !exported.contains("old news"));
    node.stop().await;
}

#[tokio::test]
async fn a_script_confirms_a_limit_only_if_it_deletes_further_messages() {
    let node = node_with_old_news(async |_| {}).await;
    node.user_in("bob", "fresh")
        .await
        .say("fresh", "news")
        .await;
    let folder = data(&node).to_owned();
    let commands = move || {
        for (line, code) in [
            ("room retention ops 7", 2),
            ("team set --retention 7", 2),
            ("room retention fresh 7", 0),
            ("team set --retention 30", 0),
            ("room retention ops 1 --yes", 0),
            // A longer limit takes a mistake back.
            ("room retention ops 7", 0),
        ] {
            let words = Vec::from_iter(line.split(' ').chain(["--data", path_str(&folder)]));
            let ran = Workspace::new().run("chat", &words);
            assert_eq!(ran.code, Some(code), "{line}: {ran:?}");
        }
    };
    tokio::task::spawn_blocking(commands).await.unwrap();
    node.stop().await;
}

#[tokio::test]
async fn a_new_limit_deletes_nothing_for_an_hour_unless_the_operator_says_now() {
    let node = node_with_old_news(async |_| {}).await;
    let mut bob = node.user_in("bob", "ops").await;
    bob.join("lobby").await;
    let folder = data(&node).to_owned();
    let commands = move || {
        let chat = |words: &[&str]| {
            let arguments = [words, &["--data", path_str(&folder)]].concat();
            Workspace::new().run("chat", &arguments)
        };
        chat(&["room", "retention", "lobby", "0"]).assert_error(1, &["forever"]);
        chat(&["room", "retention", "opps", "7"]).assert_error(1, &["no room opps"]);
        let said = chat(&["room", "retention", "lobby", "7", "--yes"]).assert_success();
        assert!(said.contains("kept for 7 days"), "{said}");
        chat(&["room", "retention", "ops", "7", "--now", "--yes"]).assert_success();
    };
    tokio::task::spawn_blocking(commands).await.unwrap();
    let notice = bob.next("retention").await;
    assert_eq!(
        (&notice["room"], &notice["days"]),
        (&json!("lobby"), &json!(7))
    );
    // The limits apply in the order of the rooms' names, so the lobby's turn is over when `ops` is empty.
    wait_until("ops is empty", async || {
        texts_in(&mut bob, "ops").await.is_empty()
    })
    .await;
    assert_eq!(texts_in(&mut bob, "lobby").await, ["old news"]);
    node.stop().await;
}

#[tokio::test]
async fn owners_set_the_chats_limit_administrators_an_open_rooms_and_managers_a_private_rooms() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut anna = ranked(&node, "anna", "administrator").await;
    let mut mia = ranked(&node, "mia", "member").await;
    room_with(&mut mia, &["anna"]).await;
    let everywhere = json!({"type": "retention", "days": 90});
    assert_eq!(mia.error_code(retain("lobby", 30)).await, "forbidden");
    assert_eq!(anna.error_code(retain(LEADS, 30)).await, "forbidden");
    assert_eq!(anna.error_code(everywhere.clone()).await, "forbidden");
    let at_once = json!({"type": "retention", "days": 90, "now": true});
    assert_eq!(olga.error_code(at_once).await, "forbidden");
    assert_eq!(anna.error_code(retain("lobby", 36_501)).await, "bad_frame");

    assert_eq!(accepted(&mut anna, retain("lobby", 30)).await["days"], 30);
    assert_eq!(accepted(&mut mia, retain(LEADS, 365)).await["days"], 365);
    accepted(&mut olga, everywhere).await;
    for (room, shorter) in [("lobby", 30), (LEADS, 90)] {
        let asked = json!({"type": "retention", "room": room});
        assert_eq!(accepted(&mut mia, asked).await["days"], shorter);
    }
    let audit = accepted(&mut olga, json!({"type": "audit"}))
        .await
        .to_string();
    assert!(
        audit.contains("kept for 30 days") && !audit.contains("365 days"),
        "{audit}"
    );
    node.stop().await;
}

#[tokio::test]
async fn the_chats_limit_empties_rooms_and_conversations_on_all_nodes_and_on_a_new_one() {
    let past = Tuning {
        clock_error_us: -micros(10 * DAY),
        ..Tuning::default()
    };
    let one = ClusterNode::start_with_tuning("n1", &[], past).await;
    let mut alice = one.connect().await;
    let token = alice.user_join(json!({"name": "alice"})).await["token"].clone();
    alice.join("ops").await;
    alice.say("ops", "old news").await;
    alice.say("@alice", "an old note").await;
    let one = one.stop().await.start(&[]).await;
    let two = ClusterNode::start("n2", &[&one]).await;
    let mut bob = two.user_in("bob", "ops").await;
    wait_until("n2 has the old message", async || {
        !history(&mut bob, "ops").await.is_empty()
    })
    .await;
    bob.say("ops", "fresh news").await;

    let limit = json!({"type": "retention", "days": 7, "now": true});
    at_shell(&one.node.shared().config.data, limit).await;
    let three = ClusterNode::start("n3", &[&one]).await;
    wait_linked(&[&one, &two, &three]).await;
    for node in [&one, &two, &three] {
        let mut alice = node.connect().await;
        alice.user_join(json!({"token": token})).await;
        alice.join("ops").await;
        wait_until("only the new message is left", async || {
            texts_in(&mut alice, "ops").await == ["fresh news"]
                && history(&mut alice, "@alice").await.is_empty()
        })
        .await;
    }
}

#[tokio::test]
async fn of_two_limits_set_during_a_partition_the_longer_one_counts() {
    let (one, two) = linked_pair().await;
    let mut anna = one.user_in("anna", "ops").await;
    promote(
        &one.node.shared().config.data,
        &mut anna,
        "anna",
        "administrator",
    )
    .await;
    let mut bob = two.user_in("bob", "ops").await;
    cut_link(&one, &two).await;
    at_shell(&two.node.shared().config.data, retain("ops", 30)).await;
    accepted(&mut anna, retain("ops", 1)).await;
    mend(&one, &two).await;
    for client in [&mut anna, &mut bob] {
        let asked = json!({"type": "retention", "room": "ops"});
        assert_eq!(accepted(client, asked).await["days"], 30);
    }
}
