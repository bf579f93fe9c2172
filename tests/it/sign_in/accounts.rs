//! Tests members, the users who have a password. A member has the same account on every device and node, and nobody
//! else can take a member's name.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use chat_node::Tuning;
use chat_node::features::sign_in::begin_sign_in;
use chat_protocol::UserName;
use chat_protocol::time::{DAY, micros};
use serde_json::{Value, json};
use tokio::net::TcpSocket;

use crate::support::cluster::{ClusterNode, linked_pair, wait_until};
use crate::support::relay::{Fault, Relay};
use crate::support::web::{Browser, bridge_behind_proxy, bridge_to};
use crate::support::{Client, TestNode};

const PASSWORD: &str = "tea at four";

/// Signs `client` in with a name and a password, and returns the answer.
async fn sign_in(client: &mut Client, name: &str, password: &str) -> Value {
    let frame = json!({"type": "user_join", "name": name, "password": password});
    client.request(frame).await
}

async fn choose_password(client: &mut Client, new: &str) -> Value {
    client
        .request(json!({"type": "password", "new": new}))
        .await
}

#[tokio::test]
async fn a_member_is_the_same_user_on_another_device_and_another_node() {
    let (one, two) = linked_pair().await;
    let mut laptop = one.user_in("alice", "lobby").await;
    laptop.say("lobby", "from my laptop").await;
    let member = choose_password(&mut laptop, PASSWORD).await;
    assert_eq!(
        (&member["type"], &member["guest"], &member["rank"]),
        (&json!("session"), &json!(false), &json!("member"))
    );
    let accounts = &two.node.shared().accounts;
    wait_until("the second node knows the account", async || {
        !accounts.held().is_empty()
    })
    .await;

    let mut phone = two.connect().await;
    let session = sign_in(&mut phone, "Alice", PASSWORD).await;
    assert_eq!(
        (&session["uid"], &session["user"], &session["rank"]),
        (&member["uid"], &json!("alice"), &json!("member"))
    );
    let room = phone.join("lobby").await;
    let id = &room["messages"][0]["id"];
    let edit = json!({"type": "edit", "room": "lobby", "id": id, "text": "from my phone"});
    assert_eq!(phone.request(edit).await["type"], "ok");
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn a_new_password_signs_out_every_other_device_and_copied_tokens() {
    let (one, two) = linked_pair().await;
    let mut laptop = one.connect().await;
    let session = laptop.user_join(json!({"name": "alice"})).await;
    let copied = session["token"].clone();
    let mut other = two.connect().await;
    other.user_join(json!({"token": copied})).await;
    other.join("lobby").await;

    let member = choose_password(&mut laptop, PASSWORD).await;
    let ended = other.next("disconnect").await;
    assert_eq!(ended["reason"], "replaced");
    assert_eq!(other.next_any().await, None);
    for node in [&one, &two] {
        let mut thief = node.connect().await;
        let refused = thief
            .request(json!({"type": "user_join", "token": copied}))
            .await;
        assert_eq!(refused["code"], "bad_token", "{refused}");
        let mut owner = node.connect().await;
        owner.user_join(json!({"token": member["token"]})).await;
    }
    // The device that chose the password stays signed in.
    laptop.join("lobby").await;
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn a_members_name_stays_reserved_while_the_member_is_away() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    choose_password(&mut alice, PASSWORD).await;
    drop(alice);
    let node = node.restart().await;
    let mut stranger = node.connect().await;
    let refused = stranger
        .request(json!({"type": "user_join", "name": "ALICE"}))
        .await;
    assert_eq!(
        (&refused["code"], &refused["member"], &refused["suggestion"]),
        (&json!("name_taken"), &json!(true), &json!("ALICE-2"))
    );
    let wrong = sign_in(&mut stranger, "alice", "tea at five").await;
    let unknown = sign_in(&mut stranger, "nobody", "tea at five").await;
    assert_eq!(
        (&wrong["code"], &unknown["code"]),
        (&json!("bad_password"), &json!("bad_password"))
    );
    assert_eq!(
        wrong["message"]
            .as_str()
            .unwrap()
            .replace("alice", "nobody"),
        unknown["message"].as_str().unwrap()
    );
    // A direct message to the name waits until the member signs in again.
    let mut bob = node.user("bob").await;
    bob.say("@alice", "are you there?").await;
    let session = sign_in(&mut stranger, "alice", PASSWORD).await;
    assert_eq!(session["user"], "alice");
    let rooms = stranger.request(json!({"type": "rooms"})).await;
    assert!(rooms.to_string().contains("@bob"), "{rooms}");
    node.stop().await;
}

#[tokio::test]
async fn guessing_gets_slower_and_locks_nobody_out() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    let token = choose_password(&mut alice, PASSWORD).await["token"].clone();
    // Records ten failed sign-ins directly in the node. Real attempts would be slow, because the node pauses after
    // each.
    let name = UserName::parse("alice").unwrap().key();
    for _ in 0..10 {
        begin_sign_in(node.node.shared(), &name).unwrap();
    }
    let mut thief = node.connect().await;
    let mut accomplice = node.connect().await;
    let begun = Instant::now();
    // The guesses go out together, because checking the first may outlast the pause on a busy machine.
    let (one, other) = tokio::join!(
        sign_in(&mut thief, "alice", "a wrong guess"),
        sign_in(&mut accomplice, "alice", "a wrong guess")
    );
    let mut answers = [one, other];
    answers.sort_by_key(|answer| answer["code"].to_string());
    let [checked, refused] = answers;
    assert_eq!(checked["code"], "bad_password");
    assert_eq!(refused["code"], "rate_limited");
    assert!(refused["retry_after_ms"].as_u64().unwrap() <= 1_001);
    let mut phone = node.connect().await;
    phone.user_join(json!({"token": token})).await;
    // The delay applies to the thief's IP address. So it also slows an attempt with another name on a new connection.
    let mut thief = node.connect().await;
    let refused = sign_in(&mut thief, "bob", "a wrong guess").await;
    assert_eq!(refused["code"], "bad_password");
    assert!(begun.elapsed() >= Duration::from_secs(1));
    node.stop().await;
}

#[tokio::test]
async fn another_password_needs_the_current_one_and_a_repeated_request_is_answered_again() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    let short = choose_password(&mut alice, "tea").await;
    assert_eq!(short["code"], "bad_password");
    choose_password(&mut alice, PASSWORD).await;
    let again = choose_password(&mut alice, PASSWORD).await;
    assert_eq!(again["type"], "session");
    let other = "coffee at nine";
    let refused = choose_password(&mut alice, other).await;
    assert_eq!(refused["code"], "bad_password");
    let change = |old| json!({"type": "password", "new": other, "old": old});
    let refused = alice.request(change("tea at five")).await;
    assert_eq!(refused["code"], "bad_password");
    let session = alice.request(change(PASSWORD)).await;
    assert_eq!(session["type"], "session");
    let mut phone = node.connect().await;
    assert_eq!(
        sign_in(&mut phone, "alice", PASSWORD).await["code"],
        "bad_password"
    );
    assert_eq!(sign_in(&mut phone, "alice", other).await["type"], "session");
    node.stop().await;
}

#[tokio::test]
async fn the_current_password_is_no_new_one_unless_the_request_has_just_set_it() {
    const OTHER: &str = "coffee at nine";
    let change = |new: &str, old: Option<&str>| match old {
        Some(old) => json!({"type": "password", "new": new, "old": old}),
        None => json!({"type": "password", "new": new}),
    };
    let is_unchanged = |answer: serde_json::Value| {
        let message = answer["message"].as_str().unwrap_or_default();
        answer["code"] == "bad_password" && message.contains("same as your current one")
    };
    let tuning = Tuning {
        clock_error_us: -3_600_000_000,
        ..Tuning::default()
    };
    let node = TestNode::start_with(|_| {}, tuning).await;
    let mut laptop = node.user("alice").await;
    choose_password(&mut laptop, PASSWORD).await;
    assert!(is_unchanged(
        laptop.request(change(PASSWORD, Some(PASSWORD))).await
    ));
    let mut phone = node.connect().await;
    sign_in(&mut phone, "alice", PASSWORD).await;
    for old in [None, Some(PASSWORD), Some(OTHER)] {
        assert!(
            is_unchanged(phone.request(change(PASSWORD, old)).await),
            "{old:?}"
        );
    }

    let request = change(OTHER, Some(PASSWORD));
    let token = laptop.request(request.clone()).await["token"].clone();
    for old in [None, Some(OTHER), Some("wrong wrong wrong")] {
        assert!(
            is_unchanged(laptop.request(change(OTHER, old)).await),
            "{old:?}"
        );
    }

    // The restart puts the clock right, so an hour has passed.
    let node = node.restart().await;
    let mut later = node.connect().await;
    later.user_join(json!({"token": token})).await;
    assert!(is_unchanged(later.request(request).await));
    node.stop().await;
}

#[tokio::test]
async fn a_change_whose_answer_was_lost_succeeds_at_another_node_after_a_new_sign_in() {
    const NEW: &str = "coffee at nine";
    let (one, two) = linked_pair().await;
    let token = choose_password(&mut one.user("alice").await, PASSWORD).await["token"].clone();
    let relay = Relay::start(one.node.listen).await;
    let loses_answers = Arc::new(AtomicBool::new(false));
    let loses = Arc::clone(&loses_answers);
    relay.set_filter(Arc::new(move |bytes: &mut Vec<u8>| {
        if loses.load(Ordering::SeqCst) {
            bytes.clear();
        }
        std::mem::take(bytes)
    }));
    let mut laptop = Client::connect(relay.address).await;
    laptop.user_join(json!({"token": token})).await;
    loses_answers.store(true, Ordering::SeqCst);
    let change = json!({"type": "password", "old": PASSWORD, "new": NEW});
    let facts = one.node.shared().accounts.held();
    laptop.send(change.clone()).await;
    wait_until("both nodes have the new password", async || {
        let held = one.node.shared().accounts.held();
        held != facts && two.node.shared().accounts.held() == held
    })
    .await;
    relay.set_fault(Fault::Cut);

    let mut laptop = two.connect().await;
    let rejected = laptop
        .request(json!({"type": "user_join", "token": token}))
        .await;
    assert_eq!(rejected["code"], "bad_token");
    assert_eq!(sign_in(&mut laptop, "alice", NEW).await["type"], "session");
    let wrong = json!({"type": "password", "old": "wrong wrong wrong", "new": NEW});
    assert_eq!(laptop.request(wrong).await["code"], "bad_password");
    assert_eq!(laptop.request(change.clone()).await["type"], "session");
    let ended = laptop.request(json!({"type": "end_access"})).await;
    assert_eq!(ended["type"], "access_ended");

    // A restarted node no longer has the hash of the old password.
    let one = one.stop().await.start(&[&two]).await;
    let mut phone = one.connect().await;
    assert_eq!(sign_in(&mut phone, "alice", NEW).await["type"], "session");
    assert_eq!(phone.request(change).await["type"], "session");
}

#[tokio::test]
async fn another_device_undoes_that_a_lost_password_was_replaced() {
    // To make Alice's sign-ins look two days old, the node's clock runs two days behind until the restart.
    let tuning = Tuning {
        clock_error_us: -micros(2 * DAY),
        ..Tuning::default()
    };
    let node = TestNode::start_with(|_| {}, tuning).await;
    let mut laptop = node.user("alice").await;
    let on_laptop = choose_password(&mut laptop, PASSWORD).await["token"].clone();
    let mut phone = node.connect().await;
    let on_phone = sign_in(&mut phone, "alice", PASSWORD).await["token"].clone();
    let node = node.restart().await;

    let mut laptop = node.connect().await;
    laptop.user_join(json!({"token": on_laptop})).await;
    let mut phone = node.connect().await;
    phone.user_join(json!({"token": on_phone})).await;
    let undo = json!({"type": "password", "undo": true});
    assert_eq!(laptop.request(undo.clone()).await["code"], "forbidden");
    let found = "chosen by a thief";
    for _ in 0..2 {
        assert_eq!(choose_password(&mut phone, found).await["type"], "session");
    }
    let until = laptop.next("password_replaced").await["until"].clone();
    assert_eq!(
        choose_password(&mut laptop, found).await["code"],
        "bad_password"
    );
    let mut tablet = node.connect().await;
    assert_eq!(
        sign_in(&mut tablet, "alice", found).await["type"],
        "session"
    );
    for thief in [&mut phone, &mut tablet] {
        assert_eq!(thief.request(undo.clone()).await["code"], "forbidden");
    }
    // A device that connects later is also told that the password was replaced.
    let mut again = node.connect().await;
    again.user_join(json!({"token": on_laptop})).await;
    assert_eq!(again.next("password_replaced").await["until"], until);
    let devices = again.request(json!({"type": "devices"})).await;
    assert_eq!(devices["undo_until"], until);

    for _ in 0..2 {
        assert_eq!(again.request(undo.clone()).await["type"], "ok");
    }
    for thief in [&mut phone, &mut tablet] {
        assert_eq!(thief.next("disconnect").await["reason"], "replaced");
    }
    let devices = laptop.request(json!({"type": "devices"})).await;
    assert_eq!(devices["devices"].as_array().unwrap().len(), 1, "{devices}");
    let mut desk = node.connect().await;
    assert_eq!(
        sign_in(&mut desk, "alice", found).await["code"],
        "bad_password"
    );
    assert_eq!(
        sign_in(&mut desk, "alice", PASSWORD).await["type"],
        "session"
    );
    node.stop().await;
}

#[tokio::test]
async fn a_device_whose_token_others_could_read_does_not_replace_a_lost_password() {
    let tuning = Tuning {
        clock_error_us: -2 * 24 * 3600 * 1_000_000,
        ..Tuning::default()
    };
    let node = TestNode::start_with(|_| {}, tuning).await;
    let mut alice = node.user("alice").await;
    let token = choose_password(&mut alice, PASSWORD).await["token"].clone();
    let proxied = bridge_behind_proxy(&[node.node.listen]).await;
    let over_http = [
        ("x-forwarded-for", "192.0.2.7"),
        ("x-forwarded-proto", "http"),
    ];
    let connecting = Browser::try_connect(proxied.address, &over_http).await;
    let mut browser = connecting.unwrap();
    browser.user_join(json!({"token": token})).await;
    proxied.stop().await;
    let node = node.restart().await;

    let mut thief = node.connect().await;
    thief.user_join(json!({"token": token})).await;
    let refused = choose_password(&mut thief, "chosen by a thief").await;
    assert_eq!(refused["code"], "bad_password");
    assert!(
        refused["message"].to_string().contains("could read"),
        "{refused}"
    );
    node.stop().await;
}

#[tokio::test]
async fn passwords_travel_only_where_nobody_can_read_them() {
    let node = TestNode::start().await;
    let local = bridge_to(&[node.node.listen]).await;
    let mut browser = Browser::try_connect(local.address, &[]).await.unwrap();
    assert_eq!(browser.next("connect").await["secure"], true);
    browser.user_join(json!({"name": "alice"})).await;
    let frame = json!({"type": "password", "new": PASSWORD});
    let alice = browser.request(frame.clone()).await;
    assert_eq!(alice["type"], "session");

    // The proxy reports that the browser uses plain http.
    let proxied = bridge_behind_proxy(&[node.node.listen]).await;
    let headers = [
        ("x-forwarded-for", "192.0.2.7"),
        ("x-forwarded-proto", "http"),
    ];
    let mut browser = Browser::try_connect(proxied.address, &headers)
        .await
        .unwrap();
    assert_eq!(browser.next("connect").await["secure"], Value::Null);
    browser.user_join(json!({"name": "bob"})).await;
    assert_eq!(browser.request(frame).await["code"], "forbidden");
    // Over this insecure connection, a guest may request a sign-in code for another device: the code gives no more
    // access than the guest's token, which the connection carries anyway. The node refuses the same request from a
    // member, because an eavesdropper could use the code to sign in to the member's account.
    let code = json!({"type": "ticket", "for": "device"});
    assert_eq!(browser.request(code.clone()).await["type"], "ticket");
    let mut browser = Browser::try_connect(proxied.address, &headers)
        .await
        .unwrap();
    browser.user_join(json!({"token": alice["token"]})).await;
    assert_eq!(browser.request(code).await["code"], "forbidden");
    local.stop().await;
    proxied.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_user_takes_another_name_and_everybody_sees_it() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    wait_until("alice sees bob", async || {
        let people = one.node.shared().lock_people();
        people
            .presence
            .total(&chat_protocol::RoomName::parse("lobby").unwrap())
            == 2
    })
    .await;
    let nick = |name: &str| json!({"type": "nick", "name": name});
    assert_eq!(alice.request(nick("bob")).await["code"], "name_taken");
    assert_eq!(alice.request(nick("alicia")).await["type"], "ok");
    let renamed = bob.next("renamed").await;
    assert_eq!(
        (&renamed["from"], &renamed["to"]),
        (&json!("alice"), &json!("alicia"))
    );
    choose_password(&mut alice, PASSWORD).await;
    assert_eq!(alice.request(nick("ann")).await["type"], "ok");
    assert_eq!(bob.next("renamed").await["to"], "ann");
    wait_until("the second node knows the new name", async || {
        let held = |node: &ClusterNode| node.node.shared().accounts.held();
        held(&one) == held(&two)
    })
    .await;
    let mut phone = two.connect().await;
    let session = sign_in(&mut phone, "ann", PASSWORD).await;
    assert_eq!(session["user"], "ann");
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn a_member_with_another_name_keeps_the_former_one_for_a_while() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    choose_password(&mut alice, PASSWORD).await;
    let nick = json!({"type": "nick", "name": "alicia"});
    assert_eq!(alice.request(nick).await["type"], "ok");
    let mut bob = node.user("bob").await;
    bob.say("@alice", "still you?").await;
    assert_eq!(alice.next("new_message").await["text"], "still you?");
    let mut stranger = node.connect().await;
    let refused = stranger
        .request(json!({"type": "user_join", "name": "alice"}))
        .await;
    assert_eq!(refused["code"], "name_taken");
    node.stop().await;
}

#[tokio::test]
async fn while_many_sign_in_with_wrong_passwords_messages_do_not_wait_and_phones_stay_signed_in() {
    const STRANGERS: u8 = 24;
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let token = choose_password(&mut alice, PASSWORD).await["token"].clone();
    let (answered, mut answers) = tokio::sync::mpsc::channel(usize::from(STRANGERS));
    for stranger in 2..2 + STRANGERS {
        let address = node.node.listen;
        let answered = answered.clone();
        tokio::spawn(async move {
            // Each stranger uses a different IP address. Otherwise the pause after one wrong password would delay the
            // sign-in attempts of all other strangers.
            let socket = TcpSocket::new_v4().unwrap();
            socket
                .bind(SocketAddr::from(([127, 0, 1, stranger], 0)))
                .unwrap();
            let mut client = Client::from_stream(socket.connect(address).await.unwrap());
            client.next("connect").await;
            let name = format!("nobody{stranger}");
            let guess = json!({"type": "user_join", "name": name, "password": "coffee at nine"});
            let code = client.request(guess).await["code"].clone();
            let _ = answered.send(code).await;
        });
    }
    drop(answered);
    assert_eq!(answers.recv().await.unwrap(), "bad_password");
    for n in 0..20 {
        alice.say("lobby", &format!("message {n}")).await;
    }
    let mut phone = node.connect().await;
    let session = phone.user_join(json!({"token": token})).await;
    assert_eq!(session["uid"], alice.uid());
    // Some password checks must still be running. This proves that the messages did not have to wait for the checks.
    let mut checked = 1;
    while answers.try_recv().is_ok() {
        checked += 1;
    }
    assert!(checked < STRANGERS, "all passwords were checked before");
    node.stop().await;
}
