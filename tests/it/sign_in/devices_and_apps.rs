//! Tests that members see the devices on which they are signed in, and can sign these devices out. Also tests apps. An
//! app is an account for scripts; the scripts sign in with the app's token.

use serde_json::{Value, json};

use crate::support::cluster::{linked_pair, wait_until};
use crate::support::people::at_shell;
use crate::support::web::{Browser, bridge_to, request};
use crate::support::{Client, TestNode};

const PASSWORD: &str = "tea at four";

async fn member(node: &TestNode, name: &str) -> Client {
    let mut client = node.user_in(name, "ops").await;
    let password = json!({"type": "password", "new": PASSWORD});
    assert_eq!(client.request(password).await["rank"], "member");
    client
}

/// Waits for a message with this text.
async fn hears(client: &mut Client, text: &str) {
    let is_it = |frame: &Value| frame["type"] == "new_message" && frame["text"] == text;
    client.next_where(text, is_it).await;
}

async fn devices(client: &mut Client) -> Vec<Value> {
    let answer = client.request(json!({"type": "devices"})).await;
    answer["devices"].as_array().unwrap().clone()
}

#[tokio::test]
async fn a_lost_phone_is_signed_out_from_the_laptop() {
    let (one, two) = linked_pair().await;
    let mut laptop = one.user_in("alice", "lobby").await;
    let password = json!({"type": "password", "new": PASSWORD});
    laptop.request(password).await;
    wait_until("the second node knows the account", async || {
        !two.node.shared().accounts.held().is_empty()
    })
    .await;
    let mut phone = two.connect().await;
    let sign_in =
        json!({"name": "alice", "password": PASSWORD, "device": "Firefox\u{7} on Android"});
    let session = phone.user_join(sign_in).await;
    wait_until("the first node knows the phone", async || {
        devices(&mut laptop).await.len() == 2
    })
    .await;
    assert_eq!(
        laptop.next("signed_in").await["device"],
        "Firefox on Android"
    );
    let listed = devices(&mut laptop).await;
    assert_eq!(
        (&listed[0]["this"], &listed[1]["name"]),
        (&json!(true), &json!("Firefox on Android"))
    );

    let sign_out = json!({"type": "sign_out", "device": listed[1]["device"]});
    assert_eq!(laptop.request(sign_out).await["type"], "ok");
    let ended = phone.next("disconnect").await;
    assert_eq!(ended["reason"], "replaced");
    let mut thief = one.connect().await;
    let refused = thief
        .request(json!({"type": "user_join", "token": session["token"]}))
        .await;
    assert_eq!(refused["code"], "bad_token", "{refused}");
    assert_eq!(devices(&mut laptop).await.len(), 1);
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn signing_out_ends_this_device_or_all_others_and_costs_no_name() {
    let node = TestNode::start().await;
    let mut laptop = member(&node, "alice").await;
    let sign_in = || json!({"name": "alice", "password": PASSWORD});
    let mut phone = node.connect().await;
    phone.user_join(sign_in()).await;
    let mut tablet = node.connect().await;
    let token = tablet.user_join(sign_in()).await["token"].clone();

    let others = json!({"type": "sign_out", "others": true});
    assert_eq!(phone.request(others).await["type"], "ok");
    for ended in [&mut laptop, &mut tablet] {
        assert_eq!(ended.next("disconnect").await["reason"], "replaced");
    }
    let mut thief = node.connect().await;
    let join = json!({"type": "user_join", "token": token});
    assert_eq!(thief.request(join).await["code"], "bad_token");
    // Signing out all other devices does not affect a device that signs in later.
    let mut laptop = node.connect().await;
    laptop.user_join(sign_in()).await;
    wait_until("the laptop is listed", async || {
        devices(&mut phone).await.len() == 2
    })
    .await;

    phone.discard_waiting();
    let this = json!({"type": "sign_out"});
    assert_eq!(phone.request(this).await["type"], "ok");
    assert_eq!(phone.next_any().await, None);
    let mut stranger = node.connect().await;
    let refused = stranger
        .request(json!({"type": "user_join", "name": "alice"}))
        .await;
    assert_eq!(refused["member"], true, "{refused}");
    node.stop().await;
}

/// Creates an app (an account for scripts), and returns the token with which scripts sign in.
async fn app(maker: &mut Client, name: &str, read: bool) -> Value {
    let wanted = json!({"type": "app", "name": name, "rooms": ["ops"], "read": read});
    let made = maker.request(wanted).await;
    assert_eq!(
        (&made["type"], &made["name"]),
        (&json!("app"), &json!(name))
    );
    made["token"].clone()
}

#[tokio::test]
async fn an_app_sends_to_its_rooms_and_can_do_nothing_else() {
    let node = TestNode::start().await;
    let mut alice = member(&node, "alice").await;
    alice.join("leads").await;
    alice.say("ops", "not for scripts").await;
    let token = app(&mut alice, "cron", false).await;

    let mut cron = node.connect().await;
    let session = cron.user_join(json!({"token": token, "brief": true})).await;
    assert_eq!(session["user"], "cron");
    let room = cron.join("ops").await;
    assert_eq!(
        (&room["messages"], &room["users"]),
        (&json!([]), &json!([]))
    );
    cron.say("ops", "backup done").await;
    hears(&mut alice, "backup done").await;
    alice.say("ops", "thanks").await;
    for request in [
        json!({"type": "history", "room": "ops"}),
        json!({"type": "join", "room": "leads"}),
        json!({"type": "send", "room": "leads", "text": "hello"}),
        json!({"type": "send", "room": "@alice", "text": "hello"}),
        json!({"type": "search", "query": "thanks"}),
        json!({"type": "rooms"}),
        json!({"type": "nick", "name": "root"}),
        json!({"type": "ticket", "for": "device"}),
        json!({"type": "password", "new": "coffee at nine"}),
    ] {
        let answer = cron.request(request.clone()).await;
        assert_eq!(answer["code"], "forbidden", "{request}: {answer}");
    }
    node.stop().await;
}

#[tokio::test]
async fn an_app_that_reads_sees_its_room() {
    let node = TestNode::start().await;
    let mut alice = member(&node, "alice").await;
    alice.say("ops", "deploy").await;
    let token = app(&mut alice, "bot", true).await;
    let mut bot = node.connect().await;
    bot.user_join(json!({"token": token})).await;
    assert_eq!(bot.join("ops").await["messages"][0]["text"], "deploy");
    alice.say("ops", "now").await;
    hears(&mut bot, "now").await;
    node.stop().await;
}

#[tokio::test]
async fn a_script_sends_with_an_authorization_header_until_its_token_is_revoked() {
    let node = TestNode::start().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let mut alice = member(&node, "alice").await;
    let token = app(&mut alice, "cron", false).await;
    let bearer = format!("Bearer {}", token.as_str().unwrap());
    let headers = [("authorization", bearer.as_str())];
    let body = json!({"room": "ops", "text": "disk is full"}).to_string();
    let sent = request(bridge.address, "POST /send", &headers, &body).await;
    let session = &sent.frames()[0];
    assert_eq!(
        (&session["user"], &session["token"]),
        (&json!("cron"), &json!(""))
    );
    hears(&mut alice, "disk is full").await;

    let revoke = json!({"type": "app", "name": "cron", "on": false});
    assert_eq!(alice.request(revoke).await["type"], "ok");
    let refused = request(bridge.address, "POST /send", &headers, &body).await;
    assert_eq!(refused.error(), (401, "bad_token".to_owned()));
    // The app's name stays reserved after its token was revoked.
    let mut stranger = node.connect().await;
    let taken = stranger
        .request(json!({"type": "user_join", "name": "cron"}))
        .await;
    assert_eq!(taken["code"], "name_taken");
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn an_app_that_waits_is_disconnected_when_its_token_is_revoked() {
    let node = TestNode::start().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let mut alice = member(&node, "alice").await;
    let token = app(&mut alice, "cron", false).await;
    let mut direct = node.connect().await;
    direct.user_join(json!({"token": token})).await;
    let mut browser = Browser::try_connect(bridge.address, &[]).await.unwrap();
    browser.user_join(json!({"token": token})).await;

    let revoke = json!({"type": "app", "name": "cron", "on": false});
    assert_eq!(alice.request(revoke).await["type"], "ok");
    assert_eq!(direct.next("disconnect").await["reason"], "replaced");
    assert_eq!(browser.next("disconnect").await["reason"], "replaced");
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn an_app_belongs_to_its_maker_and_a_guest_makes_none() {
    let node = TestNode::start().await;
    let mut alice = member(&node, "alice").await;
    let mut bob = member(&node, "bob").await;
    let mut guest = node.user_in("guest", "ops").await;
    let first = app(&mut alice, "cron", true).await;
    let wanted = |rooms: &[&str]| json!({"type": "app", "name": "cron", "rooms": rooms});
    for client in [&mut bob, &mut guest] {
        assert_eq!(client.request(wanted(&["ops"])).await["code"], "forbidden");
    }
    let unknown = alice.request(wanted(&["nowhere"])).await;
    assert_eq!(unknown["code"], "no_such_room");
    assert_eq!(alice.request(wanted(&[])).await["code"], "bad_frame");

    // A new token for the app ends the sessions that use the old token.
    let mut cron = node.connect().await;
    cron.user_join(json!({"token": first})).await;
    app(&mut alice, "cron", true).await;
    assert_eq!(cron.next("disconnect").await["reason"], "replaced");
    let mut again = node.connect().await;
    let join = json!({"type": "user_join", "token": first});
    assert_eq!(again.request(join).await["code"], "bad_token");
    let cut_off = json!({"type": "user_join", "token": "app-K7"});
    let refused = again.request(cut_off).await;
    assert!(
        refused["message"].to_string().contains("app token"),
        "{refused}"
    );
    node.stop().await;
}

#[tokio::test]
async fn nobody_gets_a_code_that_signs_in_as_an_app() {
    let node = TestNode::start().await;
    let mut alice = member(&node, "alice").await;
    app(&mut alice, "cron", true).await;
    let code = json!({"type": "ticket", "for": "password", "user": "cron"});
    let refused = at_shell(&node.node.shared().config.data, code).await;
    assert!(refused["message"].to_string().contains("app"), "{refused}");
    node.stop().await;
}

#[tokio::test]
async fn the_new_token_of_an_app_is_valid_on_every_node_at_once() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "ops").await;
    let password = json!({"type": "password", "new": "tea at four"});
    assert_eq!(alice.request(password).await["rank"], "member");
    for _ in 0..20 {
        let token = app(&mut alice, "cron", false).await;
        let mut cron = two.connect().await;
        let join = json!({"type": "user_join", "token": token, "brief": true});
        let session = cron.request(join).await;
        assert_eq!(session["user"], "cron", "{session}");
    }
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn an_app_sends_to_a_private_room_for_as_long_as_its_maker_is_in_it() {
    let node = TestNode::start().await;
    let mut alice = member(&node, "alice").await;
    let mut bob = member(&node, "bob").await;
    let create = json!({"type": "create", "room": "&leads"});
    let app = json!({"type": "app", "name": "cron", "rooms": ["&leads"]});
    // Bob is not a member of `&leads`, so he gets the same error whether or not the room exists.
    let before = bob.request(app.clone()).await;
    assert_eq!(alice.request(create).await["type"], "room");
    assert_eq!(bob.request(app.clone()).await["message"], before["message"]);
    assert_eq!(before["code"], "no_such_room");
    let data = node.node.shared().config.data.clone();
    assert_eq!(at_shell(&data, app.clone()).await["code"], "forbidden");

    let member = |on: bool| json!({"type": "member", "room": "&leads", "user": "bob", "on": on});
    assert_eq!(alice.request(member(true)).await["type"], "ok");
    let made = bob.request(app).await;
    let mut cron = node.connect().await;
    let session = cron.user_join(json!({"token": made["token"]})).await;
    assert_eq!(session["rooms"], json!(["&leads"]));
    cron.join("&leads").await;
    cron.say("&leads", "the numbers are in").await;
    let heard = alice.next("new_message").await;
    assert_eq!(
        (&heard["from"], &heard["room"]),
        (&json!("cron"), &json!("&leads"))
    );
    assert_eq!(alice.request(member(false)).await["type"], "ok");
    let send = json!({"type": "send", "room": "&leads", "text": "and now?"});
    assert_eq!(cron.request(send).await["code"], "forbidden");
    node.stop().await;
}

#[tokio::test]
async fn a_hook_whose_private_room_is_lost_writes_to_no_other_room() {
    let node = TestNode::start().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let mut alice = member(&node, "alice").await;
    let mut bob = member(&node, "bob").await;
    alice
        .request(json!({"type": "create", "room": "&leads"}))
        .await;
    let member = |on: bool| json!({"type": "member", "room": "&leads", "user": "bob", "on": on});
    alice.request(member(true)).await;
    let app = json!({"type": "app", "name": "alerts", "rooms": ["&leads", "ops"]});
    let token = bob.request(app).await["token"].clone();
    let post = format!("POST /hook/{}", token.as_str().unwrap());
    let alert = async |text: &'static str| {
        let body = json!({"text": text}).to_string();
        let json = [("Content-Type", "application/json")];
        request(bridge.address, &post, &json, &body).await
    };
    assert_eq!(alert("the numbers are in").await.status, 200);
    assert_eq!(alice.next("new_message").await["room"], "&leads");
    assert_eq!(alice.request(member(false)).await["type"], "ok");
    assert_ne!(alert("the salaries").await.status, 200);
    let ops = bob.request(json!({"type": "history", "room": "ops"})).await;
    assert!(!ops.to_string().contains("salaries"), "{ops}");
    bridge.stop().await;
    node.stop().await;
}
