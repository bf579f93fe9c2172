//! Tests sign-in codes, invitations and passwords: how long they are valid, and who can sign in with them.

use chat_node::Node;
use chat_node::features::sign_in::begin_sign_in;
use chat_protocol::accounts::APP_TOKEN_PREFIX;
use chat_protocol::time::{DAY, MINUTE, micros};
use serde_json::{Value, json};

use crate::support::cluster::{cut_link, linked_pair, wait_until};
use crate::support::people::{
    PASSWORD, accepted, at_shell, data, mend, node_in_the_past, ranked, sign_in,
};
use crate::support::programs::{Workspace, path_str};
use crate::support::web::{Browser, bridge_behind_proxy};
use crate::support::{Client, TestNode, config, test_secret};

#[tokio::test]
async fn a_device_code_ends_after_ten_minutes() {
    for (minutes, is_valid) in [(9, true), (11, false)] {
        let node = node_in_the_past(minutes * MINUTE).await;
        let mut laptop = node.user("alice").await;
        let code =
            accepted(&mut laptop, json!({"type": "ticket", "for": "device"})).await["ticket"]
                .clone();
        let node = node.restart().await;
        let answer = sign_in(&mut node.connect().await, json!({"ticket": code})).await;
        assert_eq!(answer["type"] == "session", is_valid, "{minutes}: {answer}");
        node.stop().await;
    }
}

#[tokio::test]
async fn an_invitation_has_the_days_and_uses_that_were_asked_for() {
    for (days, is_valid) in [(1, true), (3, false)] {
        let node = node_in_the_past(days * DAY).await;
        let invite = json!({"type": "ticket", "for": "invite", "days": 2, "uses": 2});
        let code = at_shell(data(&node), invite).await["ticket"].clone();
        let node = node.restart().await;
        for (name, fits) in [("dora", true), ("emil", true), ("finn", false)] {
            let claim = json!({"ticket": code, "name": name, "password": PASSWORD});
            let answer = sign_in(&mut node.connect().await, claim).await;
            assert_eq!(
                answer["type"] == "session",
                is_valid && fits,
                "{days} {name}: {answer}"
            );
        }
        node.stop().await;
    }
}

#[tokio::test]
async fn an_invitation_takes_no_short_password() {
    let node = TestNode::start().await;
    let code =
        at_shell(data(&node), json!({"type": "ticket", "for": "invite"})).await["ticket"].clone();
    let claim = json!({"ticket": code, "name": "dora", "password": "short"});
    let refused = sign_in(&mut node.connect().await, claim).await;
    assert_eq!(refused["code"], "bad_password", "{refused}");
    node.stop().await;
}

#[tokio::test]
async fn invitations_of_somebody_who_lost_the_rank_are_refused_and_can_be_revoked() {
    let node = TestNode::start().await;
    let mut adam = ranked(&node, "adam", "administrator").await;
    let mut anna = ranked(&node, "anna", "administrator").await;
    let invite = json!({"type": "ticket", "for": "invite"});
    let is_valid = async |code: &Value| {
        let look_up = json!({"type": "ticket", "ticket": code});
        node.connect().await.request(look_up).await["type"] == "ticket"
    };
    let made = accepted(&mut adam, invite.clone()).await;
    let listed = accepted(&mut anna, json!({"type": "tickets"})).await;
    assert_eq!(listed["tickets"][0]["id"], made["id"], "{listed}");
    let left = accepted(&mut anna, json!({"type": "tickets", "revoke": made["id"]})).await;
    assert!(left["tickets"] == json!([]) && !is_valid(&made["ticket"]).await);

    let demoted = accepted(&mut adam, invite.clone()).await["ticket"].clone();
    let removed = accepted(&mut anna, invite).await["ticket"].clone();
    assert!(is_valid(&demoted).await && is_valid(&removed).await);
    let rank = json!({"type": "rank", "user": "adam", "rank": "member"});
    assert_eq!(at_shell(data(&node), rank).await["type"], "ok");
    at_shell(data(&node), json!({"type": "remove", "user": "anna"})).await;
    assert!(!is_valid(&demoted).await, "adam's");
    assert!(!is_valid(&removed).await, "anna's");
    node.stop().await;
}

#[tokio::test]
async fn a_link_for_a_new_password_replaces_the_lost_one_once() {
    let node = TestNode::start().await;
    let mut anna = ranked(&node, "anna", "administrator").await;
    let mut thief = ranked(&node, "bob", "member").await;
    let reset = json!({"type": "ticket", "for": "password", "user": "bob"});
    let code = accepted(&mut anna, reset).await["ticket"].clone();
    let mut bob = node.connect().await;
    let choose = |password: &str| json!({"ticket": code, "password": password});
    for refused in ["short", PASSWORD] {
        assert_eq!(
            sign_in(&mut bob, choose(refused)).await["code"],
            "bad_password"
        );
    }
    assert_eq!(
        sign_in(&mut bob, choose("coffee at nine")).await["user"],
        "bob"
    );
    let same = json!({"type": "password", "new": "coffee at nine"});
    assert_eq!(bob.request(same).await["code"], "bad_password");
    assert_eq!(thief.next("disconnect").await["reason"], "replaced");
    let claim = |password: &str| json!({"name": "bob", "password": password});
    let former = sign_in(&mut node.connect().await, claim(PASSWORD)).await;
    assert_eq!(former["code"], "bad_password");
    let new = sign_in(&mut node.connect().await, claim("coffee at nine")).await;
    assert_eq!(new["user"], "bob", "{new}");
    let again = sign_in(&mut node.connect().await, choose("water at ten")).await;
    assert_eq!(again["code"], "bad_token");
    node.stop().await;
}

#[tokio::test]
async fn guessing_stops_neither_a_code_nor_a_new_password() {
    let node = TestNode::start().await;
    let mut alice = ranked(&node, "alice", "member").await;
    let code =
        accepted(&mut alice, json!({"type": "ticket", "for": "device"})).await["ticket"].clone();
    let name = chat_protocol::UserName::parse("alice").unwrap().key();
    while begin_sign_in(node.node.shared(), &name).is_ok() {}
    let session = sign_in(&mut node.connect().await, json!({"ticket": code})).await;
    assert_eq!(session["user"], "alice", "{session}");
    while begin_sign_in(node.node.shared(), &name).is_ok() {}
    let change = json!({"type": "password", "new": "coffee at nine", "old": PASSWORD});
    accepted(&mut alice, change).await;
    node.stop().await;
}

#[tokio::test]
async fn codes_and_apps_go_on_after_a_change_of_the_secret() {
    let node = TestNode::start().await;
    let mut alice = ranked(&node, "alice", "member").await;
    let app = json!({"type": "app", "name": "cron", "rooms": ["lobby"]});
    let app = accepted(&mut alice, app).await["token"].clone();
    let code =
        accepted(&mut alice, json!({"type": "ticket", "for": "device"})).await["ticket"].clone();
    let TestNode { node, folder } = node;
    node.stop().await;
    let mut changed = config(&folder);
    changed.secret = test_secret(b'n').replacing(changed.secret);
    let node = Node::start(changed).await.unwrap();
    for (claim, user) in [
        (json!({"token": app}), "cron"),
        (json!({"ticket": code}), "alice"),
    ] {
        let mut client = Client::connect(node.listen).await;
        let session = sign_in(&mut client, claim).await;
        assert_eq!(session["user"], user, "{session}");
    }
    node.stop().await;
}

#[tokio::test]
async fn a_code_that_was_used_on_both_sides_of_a_partition_signs_in_nobody() {
    let (one, two) = linked_pair().await;
    let mut laptop = one.user("alice").await;
    let code =
        accepted(&mut laptop, json!({"type": "ticket", "for": "device"})).await["ticket"].clone();
    wait_until("both nodes know the code", async || {
        one.node.shared().accounts.held() == two.node.shared().accounts.held()
    })
    .await;
    cut_link(&one, &two).await;
    let mut phone = one.connect().await;
    let mut thief = two.connect().await;
    for client in [&mut phone, &mut thief] {
        client.user_join(json!({"ticket": code})).await;
    }
    mend(&one, &two).await;
    for client in [&mut phone, &mut thief] {
        let ended = client.next("disconnect").await;
        assert_eq!(ended["reason"], "replaced");
        assert!(
            ended["message"]
                .as_str()
                .unwrap()
                .contains("used on another device too"),
            "{ended}"
        );
    }
    accepted(&mut laptop, json!({"type": "ping"})).await;
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn no_secret_travels_over_plain_http() {
    let node = TestNode::start().await;
    let mut anna = ranked(&node, "anna", "administrator").await;
    let password = accepted(&mut anna, json!({"type": "password", "new": PASSWORD})).await;
    let app = json!({"type": "app", "name": "cron", "rooms": ["lobby"]});
    let token = accepted(&mut anna, app.clone()).await["token"].clone();
    let bridge = bridge_behind_proxy(&[node.node.listen]).await;
    let http = [
        ("x-forwarded-for", "192.0.2.7"),
        ("x-forwarded-proto", "http"),
    ];
    let mut browser = Browser::try_connect(bridge.address, &http).await.unwrap();
    for claim in [
        json!({"name": "anna", "password": PASSWORD}),
        json!({"token": token}),
    ] {
        let mut claim = claim;
        claim["type"] = json!("user_join");
        assert_eq!(
            browser.request(claim.clone()).await["code"],
            "forbidden",
            "{claim}"
        );
    }
    browser.user_join(json!({"token": password["token"]})).await;
    for request in [app, json!({"type": "ticket", "for": "invite"})] {
        assert_eq!(
            browser.request(request.clone()).await["code"],
            "forbidden",
            "{request}"
        );
    }
    let https = [
        ("host", "127.0.0.1"),
        ("origin", "https://127.0.0.1"),
        ("x-forwarded-for", "192.0.2.7"),
    ];
    let mut browser = Browser::try_connect(bridge.address, &https).await.unwrap();
    assert_eq!(browser.next("connect").await["secure"], true);
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_device_that_signs_out_leaves_no_valid_token() {
    let node = TestNode::start().await;
    ranked(&node, "alice", "member").await;
    let mut phone = node.connect().await;
    let token = phone
        .user_join(json!({"name": "alice", "password": PASSWORD}))
        .await["token"]
        .clone();
    accepted(&mut phone, json!({"type": "sign_out"})).await;
    let refused = sign_in(&mut node.connect().await, json!({"token": token})).await;
    assert_eq!(refused["code"], "bad_token", "{refused}");
    node.stop().await;
}

#[tokio::test]
async fn the_list_of_devices_tells_where_and_when() {
    let node = node_in_the_past(DAY).await;
    let mut laptop = ranked(&node, "alice", "member").await;
    let token = laptop
        .request(json!({"type": "password", "new": PASSWORD}))
        .await["token"]
        .clone();
    sign_in(
        &mut node.connect().await,
        json!({"name": "alice", "password": PASSWORD}),
    )
    .await;
    let node = node.restart().await;
    let mut laptop = node.connect().await;
    laptop.user_join(json!({"token": token})).await;
    let now = node.node.shared().now().0;
    let listed = accepted(&mut laptop, json!({"type": "devices"})).await;
    let [this, phone] = &listed["devices"].as_array().unwrap()[..] else {
        panic!("{listed}");
    };
    assert_eq!(
        (&this["address"], &phone["address"]),
        (&json!("127.0.0.1"), &json!("127.0.0.1"))
    );
    let ago = |device: &Value| now - device["seen"].as_i64().unwrap();
    assert!(
        ago(this) < micros(MINUTE)
            && (micros(DAY - MINUTE)..micros(DAY + MINUTE)).contains(&ago(phone)),
        "{listed}"
    );
    node.stop().await;
}

#[tokio::test]
async fn a_link_for_a_new_password_ends_when_its_person_becomes_the_makers_equal() {
    let node = TestNode::start().await;
    let mut anna = ranked(&node, "anna", "administrator").await;
    ranked(&node, "bob", "member").await;
    let reset = json!({"type": "ticket", "for": "password", "user": "bob"});
    let code = accepted(&mut anna, reset).await["ticket"].clone();
    let rank = json!({"type": "rank", "user": "bob", "rank": "administrator"});
    assert_eq!(at_shell(data(&node), rank).await["type"], "ok");
    let claim = json!({"ticket": code, "password": "coffee at nine"});
    let refused = sign_in(&mut node.connect().await, claim).await;
    assert_eq!(refused["code"], "bad_token", "{refused}");
    node.stop().await;
}

#[tokio::test]
async fn codes_that_are_only_clicked_are_long() {
    let node = TestNode::start().await;
    node.user("bob").await;
    for request in [
        json!({"type": "ticket", "for": "invite"}),
        json!({"type": "ticket", "for": "password", "user": "bob"}),
    ] {
        let made = at_shell(data(&node), request).await;
        assert!(made["ticket"].as_str().unwrap().len() >= 20, "{made}");
    }
    node.stop().await;
}

/// Lets the owner olga make an app, a code and an invitation. Returns her client, these secrets and her password.
async fn owner_with_secrets(node: &TestNode) -> (Client, Vec<String>) {
    let mut olga = ranked(node, "olga", "owner").await;
    let mut secrets = vec![PASSWORD.to_owned()];
    for (request, field) in [
        (
            json!({"type": "app", "name": "cron", "rooms": ["lobby"]}),
            "token",
        ),
        (json!({"type": "ticket", "for": "device"}), "ticket"),
        (json!({"type": "ticket", "for": "invite"}), "ticket"),
    ] {
        let answer = accepted(&mut olga, request).await;
        let secret = answer[field].as_str().unwrap();
        secrets.push(secret.trim_start_matches(APP_TOKEN_PREFIX).to_owned());
    }
    (olga, secrets)
}

#[tokio::test]
async fn no_file_of_a_node_contains_a_password_a_code_or_the_token_of_an_app() {
    let node = TestNode::start().await;
    let (_, secrets) = owner_with_secrets(&node).await;
    let TestNode { node, folder } = node;
    node.stop().await;
    let files = std::fs::read_dir(config(&folder).data).unwrap();
    let files = files.map(|entry| entry.unwrap().path());
    let bytes: Vec<u8> = files
        .filter(|path| path.is_file())
        .flat_map(|path| std::fs::read(path).unwrap())
        .collect();
    let stored = String::from_utf8_lossy(&bytes);
    assert!(stored.contains("$argon2id$"), "the accounts are elsewhere");
    for secret in secrets {
        assert!(!stored.contains(&secret), "{secret}");
    }
}

#[tokio::test]
async fn no_list_shows_a_secret_again_or_the_hash_of_a_password() {
    let node = TestNode::start().await;
    let (mut olga, secrets) = owner_with_secrets(&node).await;
    let mut frames = Vec::new();
    for kind in ["people", "devices", "tickets", "audit", "access", "stats"] {
        frames.push(accepted(&mut olga, json!({"type": kind})).await);
    }
    frames.extend(olga.drain_frames().await);
    let shown = json!(frames).to_string();
    for secret in secrets.iter().map(String::as_str).chain(["$argon2"]) {
        assert!(!shown.contains(secret), "{secret} in {shown}");
    }
    node.stop().await;
}

#[tokio::test]
async fn a_token_counts_after_a_change_of_the_secret_only_while_an_option_names_the_former_one() {
    let space = Workspace::new();
    let old = space.path("old");
    let new = space.path("new");
    std::fs::write(&old, [b'o'; 32]).unwrap();
    std::fs::write(&new, [b'n'; 32]).unwrap();
    let old = path_str(&old);
    let new = path_str(&new);
    let sign_in_with = async |options: &[&str], claim: Value| {
        let node = space.node("n1", options);
        let mut client = Client::connect(node.address().parse().unwrap()).await;
        let answer = sign_in(&mut client, claim).await;
        drop(client);
        assert!(node.stop().success());
        answer
    };
    let session = sign_in_with(&["--secret-file", old], json!({"name": "alice"})).await;
    let token = json!({"token": session["token"]});
    let both = ["--secret-file", new, "--former-secret-file", old];
    let again = sign_in_with(&both, token.clone()).await;
    assert_eq!(again["uid"], session["uid"], "{again}");
    let refused = sign_in_with(&["--secret-file", new], token).await;
    assert_eq!(refused["code"], "bad_token", "{refused}");
}

#[tokio::test]
async fn chat_up_takes_the_former_secret_too() {
    let space = Workspace::new();
    let secret = space.path(".local/share/chat/secret");
    let former = space.path("former");
    let sign_in_with = async |options: &[&str], claim: Value| {
        let chat = space.start(
            "chat",
            &[&["up", "--ports", "0", "--no-web"], options].concat(),
        );
        let mut client = Client::connect(chat.address().parse().unwrap()).await;
        sign_in(&mut client, claim).await
    };
    let session = sign_in_with(&[], json!({"name": "alice"})).await;
    std::fs::rename(secret, &former).unwrap();
    let options = ["--former-secret-file", path_str(&former)];
    let again = sign_in_with(&options, json!({"token": session["token"]})).await;
    assert_eq!(again["uid"], session["uid"], "{again}");
}
