//! Tests how clients log in: with a name, with a token, and as the administrator.

use chat_node::Tuning;
use serde_json::json;
use std::time::Duration;

use crate::support::paused_clock::with_timers_up_to;
use crate::support::{Client, TestNode};

#[tokio::test]
async fn the_server_speaks_first_and_says_its_limits() {
    let node = TestNode::start().await;
    let stream = tokio::net::TcpStream::connect(node.node.listen)
        .await
        .unwrap();
    let connect = Client::from_stream(stream).next("connect").await;
    let limits = json!({"line": 65536, "text": 4000, "name": 32, "room": 48, "history": 200});
    assert_eq!(connect["limits"], limits);
    assert_eq!(
        (&connect["protocol"], &connect["node"]),
        (&json!(1), &json!("n1"))
    );
    assert!(
        connect["server"].as_str().unwrap().starts_with("chat/"),
        "{connect}"
    );
    assert!(connect["time"].as_i64().unwrap() > 1_700_000_000_000_000);
    // A user of telnet sees this hint before anything else.
    let hint = connect["hint"].as_str().unwrap();
    assert!(hint.contains("name") && hint.contains("/help"), "{hint}");
}

#[tokio::test]
async fn a_guest_gets_a_session_and_a_second_user_join_is_refused() {
    let node = TestNode::start().await;
    let mut alice = node.connect().await;
    let session = alice.user_join(json!({"name": "alice"})).await;
    assert_eq!(
        (
            &session["user"],
            &session["guest"],
            &session["role"],
            &session["node"]
        ),
        (&json!("alice"), &json!(true), &json!("user"), &json!("n1"))
    );
    assert_eq!(
        alice
            .error_code(json!({"type": "user_join", "name": "bob"}))
            .await,
        "bad_frame"
    );
}

#[tokio::test]
async fn before_user_join_most_requests_are_refused() {
    let node = TestNode::start().await;
    let mut nobody = node.connect().await;
    for frame in [
        json!({"type": "join", "room": "lobby"}),
        json!({"type": "leave", "room": "lobby"}),
        json!({"type": "send", "room": "lobby", "text": "x"}),
        json!({"type": "edit", "room": "lobby", "id": "aaaa.x", "text": "x"}),
        json!({"type": "delete", "room": "lobby", "id": "aaaa.x"}),
        json!({"type": "react", "room": "lobby", "id": "aaaa.x", "emoji": "x"}),
        json!({"type": "topic", "room": "lobby", "topic": "x"}),
        json!({"type": "history", "room": "lobby"}),
        json!({"type": "typing", "room": "lobby", "on": true}),
        json!({"type": "read", "room": "lobby", "since": {}}),
        json!({"type": "search", "query": "x"}),
        json!({"type": "rooms"}),
        json!({"type": "who", "room": "lobby"}),
        json!({"type": "away", "on": true}),
        // Before the login, the node answers `not_joined` even if the frame is also invalid in other ways.
        json!({"type": "send", "room": "lobby"}),
        json!({"type": "delete", "room": "a b", "id": "x"}),
    ] {
        assert_eq!(
            nobody.error_code(frame.clone()).await,
            "not_joined",
            "{frame}"
        );
    }
    assert_eq!(
        nobody.request(json!({"type": "ping"})).await["type"],
        "pong"
    );
    assert_eq!(
        nobody.request(json!({"type": "stats"})).await["type"],
        "stats"
    );
    nobody.send(json!({"type": "quit"})).await;
    let last = nobody.read_to_end().await.pop().unwrap();
    assert_eq!(
        (&last["type"], &last["reason"]),
        (&json!("disconnect"), &json!("quit"))
    );
}

#[tokio::test]
async fn names_of_connected_and_recently_connected_users_are_taken() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    let mut other = node.connect().await;
    for name in ["alice", "ALICE", "аlice"] {
        let refusal = other
            .request(json!({"type": "user_join", "name": name}))
            .await;
        assert_eq!(refusal["code"], "name_taken", "{refusal}");
        assert_eq!(
            refusal["suggestion"]
                .as_str()
                .unwrap()
                .to_lowercase()
                .chars()
                .last(),
            Some('2')
        );
    }
    alice.send(json!({"type": "quit"})).await;
    alice.read_to_end().await;
    assert_eq!(
        other
            .error_code(json!({"type": "user_join", "name": "alice"}))
            .await,
        "name_taken"
    );
    other.user_join(json!({"name": "alice-2"})).await;
}

#[tokio::test]
async fn a_name_has_1_to_32_characters() {
    let node = TestNode::start().await;
    let mut nobody = node.connect().await;
    for bad in ["", "a b", "-", &"x".repeat(33), "a\u{202e}b"] {
        assert_eq!(
            nobody
                .error_code(json!({"type": "user_join", "name": bad}))
                .await,
            "bad_name"
        );
    }
    nobody.user_join(json!({"name": "x".repeat(32)})).await;
}

#[tokio::test]
async fn a_token_logs_the_same_user_in_again_even_after_a_restart() {
    let node = TestNode::start().await;
    let first = node.user("alice").await;
    let token = first.session["token"].clone();
    let mut second = node.connect().await;
    let session = second.user_join(json!({"token": token})).await;
    assert_eq!(
        (&session["uid"], &session["user"]),
        (&first.session["uid"], &json!("alice"))
    );
    let node = node.restart().await;
    let mut third = node.connect().await;
    assert_eq!(
        third.user_join(json!({"token": token})).await["uid"],
        first.session["uid"]
    );
    // The name stays reserved for the user whom the restart disconnected.
    let mut thief = node.connect().await;
    assert_eq!(
        thief
            .error_code(json!({"type": "user_join", "name": "alice"}))
            .await,
        "name_taken"
    );
}

#[tokio::test]
async fn a_changed_or_malformed_token_is_refused() {
    let node = TestNode::start().await;
    let mut nobody = node.connect().await;
    let alice = node.user("alice").await;
    let token = alice.session["token"].as_str().unwrap();
    for bad in ["", "x.y", &token[1..], &format!("{token}x")] {
        assert_eq!(
            nobody
                .error_code(json!({"type": "user_join", "token": bad}))
                .await,
            "bad_token"
        );
    }
}

#[tokio::test]
async fn only_the_token_from_the_data_folder_makes_an_administrator() {
    let node = TestNode::start().await;
    let mut root = node.connect().await;
    let wrong = json!({"type": "user_join", "name": "root", "admin": "guess"});
    assert_eq!(root.error_code(wrong).await, "forbidden");
    let session = root
        .user_join(json!({"name": "root", "admin": node.admin_token()}))
        .await;
    assert_eq!(session["role"], "admin");
    // To get the role `admin` again, a reconnecting client must resend the node's admin token. The user's session token
    // alone does not restore the role.
    for (fields, role) in [
        (json!({"admin": node.admin_token()}), "admin"),
        (json!({}), "user"),
    ] {
        let mut fields = fields;
        fields["token"] = session["token"].clone();
        let again = node.connect().await.user_join(fields).await;
        assert_eq!(
            (&again["uid"], &again["role"]),
            (&session["uid"], &json!(role))
        );
    }
}

#[tokio::test]
async fn a_login_with_a_password_is_refused() {
    // The node refuses the password, because nobody in this chat has chosen one yet.
    let node = TestNode::start().await;
    let mut nobody = node.connect().await;
    let frame = json!({"type": "user_join", "name": "alice", "password": "secret"});
    assert_eq!(nobody.error_code(frame).await, "forbidden");
}

#[tokio::test]
async fn a_client_that_does_not_log_in_is_disconnected() {
    let tuning = Tuning {
        hello: Duration::from_millis(200),
        ..Tuning::default()
    };
    let node = TestNode::start_with(|_| {}, tuning.clone()).await;
    let mut alice = with_timers_up_to(tuning.hello / 2, node.user("alice")).await;
    let mut nobody = node.connect().await;
    nobody.send(json!({"type": "ping"})).await;
    let last = nobody.read_to_end().await.pop().unwrap();
    assert_eq!(
        (&last["type"], &last["code"]),
        (&json!("error"), &json!("not_joined"))
    );
    assert_eq!(alice.request(json!({"type": "ping"})).await["type"], "pong");
}
