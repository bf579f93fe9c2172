//! Tests the rights to upload and read files.

use serde_json::json;

use super::{Chat, at_node, bearer, bearer_of, curl, start_chat};
use crate::support::Client;
use crate::support::people::{LEADS, PASSWORD, accepted, at_shell, promote, room_with, sign_in};

/// Returns the header with the user's cookie.
fn cookie(chat: &Chat, user: &Client) -> String {
    let pass = format!("{}/files/pass", chat.url());
    let answer = curl(&["-X", "POST", "-H", &bearer(user), &pass]);
    let (cookie, rest) = answer
        .header("set-cookie")
        .unwrap()
        .split_once(';')
        .unwrap();
    assert_eq!(rest, " HttpOnly; SameSite=Lax");
    format!("Cookie: {cookie}")
}

#[tokio::test]
async fn somebody_outside_a_private_room_gets_the_answer_for_an_invented_link() {
    let chat = start_chat(&[]);
    let node = chat.node.address().parse().unwrap();
    let mut ann = chat.user("ann").await;
    let mut carol = chat.user("carol").await;
    let mut dan = chat.user("dan").await;
    promote(&chat.data(), &mut dan, "dan", "owner").await;
    // The password has ended the first token.
    let mut dan = Client::connect(node).await;
    dan.user_join(json!({"name": "dan", "password": PASSWORD}))
        .await;
    room_with(&mut ann, &["carol"]).await;
    let file = at_node::post(node, &mut ann, LEADS, "a", b"the plan").await;
    let url = format!("{}{}", chat.url(), file.path);
    let token = bearer(&carol);
    let cookie = cookie(&chat, &carol);
    for credentials in [&token, &cookie] {
        assert_eq!(curl(&["-H", credentials, &url]).body, b"the plan");
    }

    let expel = json!({"type": "member", "room": LEADS, "user": "carol", "on": false});
    accepted(&mut ann, expel).await;
    let copy = json!({"type": "send", "room": "ops", "text": file.link, "nonce": "a"});
    accepted(&mut carol, copy).await;
    let invented = curl(&["-H", &token, &url.replace(".a/", ".b/")]);
    assert_eq!(invented.error(), (404, "no_such_message".to_owned()));
    for credentials in [&token, &cookie, &bearer(&dan)] {
        let refused = curl(&["-H", credentials, &url]);
        assert_eq!((refused.status, &refused.body), (404, &invented.body));
    }
    assert_eq!(curl(&[&url]).status, 401);
    let upload = chat.put("a?room=%26leads&nonce=c", b"x", &["-H", &token]);
    assert_eq!(upload.error(), (404, "no_such_room".to_owned()));
}

#[tokio::test]
async fn the_cookie_only_reads_files_and_ends_with_its_user() {
    let chat = start_chat(&[]);
    let node = chat.node.address().parse().unwrap();
    let mut ann = chat.user("ann").await;
    let bob = chat.user("bob").await;
    let file = at_node::post(node, &mut ann, "@bob", "a", b"for bob").await;
    let url = format!("{}{}", chat.url(), file.path);
    let cookie = cookie(&chat, &bob);
    assert_eq!(curl(&["-H", &cookie, &url]).body, b"for bob");
    assert_eq!(
        chat.put("a?room=ops&nonce=a", b"x", &["-H", &cookie])
            .status,
        401
    );
    let (_, pass) = cookie.split_once('=').unwrap();
    let refused = sign_in(&mut Client::connect(node).await, json!({"token": pass})).await;
    assert_eq!(refused["code"], "bad_token");

    let removed = at_shell(&chat.data(), json!({"type": "remove", "user": "bob"})).await;
    assert_ne!(removed["type"], "error", "{removed}");
    assert_eq!(curl(&["-H", &cookie, &url]).status, 401);
    assert_eq!(curl(&["-H", &bearer(&bob), &url]).status, 403);
}

#[tokio::test]
async fn an_app_keeps_to_its_rooms_and_a_closed_chat_needs_a_sign_in() {
    let chat = start_chat(&[]);
    let url = chat.post("a.txt", b"open to all");
    let app = async |name: &str, read: bool| {
        let app = json!({"type": "app", "name": name, "rooms": ["ops"], "read": read});
        bearer_of(&at_shell(&chat.data(), app).await)
    };
    let reader = app("reader", true).await;
    let writer = app("writer", false).await;
    assert_eq!(curl(&[&url]).status, 200);
    assert_eq!(curl(&["-H", &writer, &url]).status, 404);
    let elsewhere = chat.put("a?room=lobby&nonce=a", b"x", &["-H", &writer]);
    assert_eq!(elsewhere.status, 403);

    let mut ann = chat.user("ann").await;
    promote(&chat.data(), &mut ann, "ann", "owner").await;
    accepted(&mut ann, json!({"type": "access", "access": "closed"})).await;
    assert_eq!(curl(&["-H", &reader, &url]).status, 200);
    assert_eq!(curl(&[&url]).error(), (401, "not_joined".to_owned()));
    let in_browser = curl(&["-H", "Accept: text/html", &url]);
    assert!(String::from_utf8_lossy(&in_browser.body).contains("sign-in.js"));
}

#[tokio::test]
async fn a_foreign_page_a_muted_user_and_a_bridge_without_the_key_are_refused() {
    let chat = start_chat(&[]);
    let token = bearer(&chat.user("ann").await);
    let target = "a?room=ops&nonce=a";
    let foreign = ["-H", &token, "-H", "Origin: https://example.org"];
    assert_eq!(chat.put(target, b"x", &foreign).status, 403);
    let mute = json!({"type": "mute", "user": "ann", "minutes": 5});
    at_shell(&chat.data(), mute).await;
    assert_eq!(chat.put(target, b"x", &["-H", &token]).status, 403);
    let hello = json!({"type": "files", "key": "0".repeat(64)});
    let (_, answer) = at_node::open(chat.node.address().parse().unwrap(), hello).await;
    assert_eq!(answer["code"], "forbidden");
}
