//! Adding, testing and removing targets, and the addresses that a node refuses.

use serde_json::{Value, json};

use crate::messages::erasing::{files_with, wait_gone};
use crate::support::notifications::{
    AT_ONCE, AUTH, P256DH, Scene, add_topic, guest, notify, sign_in,
};
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{Workspace, path_str};
use crate::support::push_service::Service;

fn test_of(id: &Value) -> Value {
    json!({"type": "notify_target", "id": id, "test": true})
}

#[tokio::test]
async fn a_subscription_is_listed_without_its_secrets_and_gets_the_headers_of_web_push() {
    let Scene {
        service,
        ann,
        bob,
        target,
        ..
    } = &mut Scene::new(AT_ONCE).await;
    accepted(
        ann,
        json!({"type": "notify_target", "id": target, "on": false}),
    )
    .await;
    let key = notify(ann, json!({})).await["key"].clone();
    let add = json!({"type": "notify_target", "kind": "web", "url": service.url("push/abc"), "p256dh": P256DH, "auth": AUTH, "key": key, "page": "https://chat.example/"});
    let id = accepted(ann, add.clone()).await["target"].clone();
    let listed =
        json!([{"id": id, "kind": "web", "name": "127.0.0.1", "text": "all", "this_device": true}]);
    assert_eq!(accepted(ann, add).await["targets"], listed);

    bob.say("ops", "ann, the budget").await;
    let push = service.take().await;
    let headers = ["ttl", "urgency", "content-encoding"].map(|name| push.header(name));
    assert_eq!(headers, ["86400", "high", "aes128gcm"]);
    assert!(
        push.header("authorization")
            .ends_with(key.as_str().unwrap())
    );
    assert!(!push.text.contains("budget"));
}

#[tokio::test]
async fn a_topic_outlasts_the_own_sign_out_of_its_device_and_a_subscription_does_not() {
    let Scene {
        node,
        service,
        ann,
        bob,
        target,
        ..
    } = &mut Scene::new(AT_ONCE).await;
    let subscribe = json!({"type": "notify_target", "kind": "web", "url": service.url("push/abc"), "p256dh": P256DH, "auth": AUTH});
    accepted(ann, subscribe).await;
    accepted(ann, json!({"type": "sign_out"})).await;

    bob.say("ops", "ann, the budget").await;
    assert_eq!(service.take().await.topic(), "ann");
    let mut phone = sign_in(node, json!({"name": "ann", "password": PASSWORD})).await;
    let listed = json!([{"id": target, "kind": "ntfy", "name": "127.0.0.1", "text": "open"}]);
    assert_eq!(notify(&mut phone, json!({})).await["targets"], listed);
    let remove = json!({"type": "notify_target", "id": target, "on": false});
    assert_eq!(accepted(&mut phone, remove).await["targets"], json!([]));
}

#[tokio::test]
async fn a_device_is_listed_with_the_topic_that_ends_when_another_device_signs_it_out() {
    let Scene { node, .. } = &mut Scene::new(AT_ONCE).await;
    let mut phone = sign_in(node, json!({"name": "ann", "password": PASSWORD})).await;
    let devices = accepted(&mut phone, json!({"type": "devices"})).await;
    let laptop = &devices["devices"][1];
    assert_eq!(laptop["targets"], json!(["ntfy (127.0.0.1)"]));
    accepted(
        &mut phone,
        json!({"type": "sign_out", "device": laptop["device"]}),
    )
    .await;
    assert_eq!(notify(&mut phone, json!({})).await["targets"], json!([]));
}

#[tokio::test]
async fn a_test_shows_the_status_but_not_the_body_and_is_limited() {
    let Scene { service, ann, .. } = &mut Scene::new("request=30000,test=600000").await;
    let add = json!({"type": "notify_target", "kind": "ntfy", "url": service.url("ann"), "token": "tk_1", "test": true});
    let refuse = async { service.next().await.answer("401 Who").await };
    let (answer, push) = tokio::join!(accepted(ann, add), refuse);
    assert_eq!(push.header("authorization"), "Bearer tk_1");
    assert_eq!(
        answer["tests"],
        json!([{"id": answer["target"], "ok": false, "answer": "401 Unauthorized"}])
    );
    assert!(!answer.to_string().contains("inner secret"));
    assert_eq!(
        ann.error_code(test_of(&answer["target"])).await,
        "rate_limited"
    );
}

#[tokio::test]
async fn without_the_operators_word_a_loopback_service_gets_no_connection() {
    let mut scene = Scene::new(AT_ONCE).await;
    scene.restart(&[]).await;
    let by_address = scene.service.url("other");
    let by_name = by_address.replace("127.0.0.1", "localhost");
    for url in [by_address.replace("http:", "https:"), by_address, by_name] {
        let add = json!({"type": "notify_target", "kind": "ntfy", "url": url, "test": true});
        assert_eq!(scene.ann.error_code(add).await, "forbidden", "{url}");
    }
    let earlier = accepted(&mut scene.ann, test_of(&scene.target)).await;
    assert_eq!(earlier["tests"][0]["answer"], "cannot be reached");
    assert!(!scene.service.has_connection());
}

#[tokio::test]
async fn a_redirect_is_not_followed() {
    let Scene {
        service,
        ann,
        target,
        ..
    } = &mut Scene::new(AT_ONCE).await;
    let second = Service::start().await;
    let status = format!("307 There\r\nlocation: {}", second.url("ann"));
    let redirect = async { service.next().await.answer(&status).await };
    let (answer, _) = tokio::join!(accepted(ann, test_of(target)), redirect);
    assert_eq!(answer["tests"][0]["answer"], "307 Temporary Redirect");
    assert!(!second.has_connection());
}

#[tokio::test]
async fn no_push_offers_nothing_and_sends_nothing_but_lets_people_remove_targets() {
    let mut scene = Scene::new(AT_ONCE).await;
    scene
        .restart(&[
            "--no-push",
            "--push-allow",
            "127.0.0.1",
            "--notify-waits",
            AT_ONCE,
        ])
        .await;
    scene.bob.say("ops", "ann, look").await;
    let add = json!({"type": "notify_target", "kind": "ntfy", "url": scene.service.url("other")});
    assert_eq!(scene.ann.error_code(add).await, "forbidden");
    let tested = accepted(&mut scene.ann, test_of(&scene.target)).await;
    assert_eq!(
        (&tested["kinds"], &tested["key"]),
        (&json!([]), &Value::Null)
    );
    assert_eq!(tested["tests"][0]["ok"], false);
    let remove = json!({"type": "notify_target", "id": scene.target, "on": false});
    assert_eq!(accepted(&mut scene.ann, remove).await["targets"], json!([]));
    assert!(!scene.service.has_connection());
}

#[tokio::test]
async fn wrong_targets_are_refused_and_change_nothing() {
    let Scene {
        node,
        service,
        ann,
        bob,
        target,
        ..
    } = &mut Scene::new(AT_ONCE).await;
    let url = service.url("other");
    for (code, mut fields) in [
        ("bad_frame", json!({})),
        ("bad_frame", json!({"kind": "pigeon"})),
        ("bad_frame", json!({"kind": "ntfy"})),
        (
            "bad_frame",
            json!({"kind": "ntfy", "url": "ntfy.example/topic"}),
        ),
        ("bad_frame", json!({"kind": "ntfy", "url": service.url("")})),
        (
            "bad_frame",
            json!({"kind": "ntfy", "url": url.clone() + &"a".repeat(2049 - url.len())}),
        ),
        (
            "bad_frame",
            json!({"kind": "ntfy", "url": url, "token": "a\r\nb: c"}),
        ),
        (
            "bad_frame",
            json!({"kind": "ntfy", "url": url, "page": "javascript:1"}),
        ),
        (
            "bad_frame",
            json!({"kind": "web", "url": url, "p256dh": AUTH, "auth": AUTH}),
        ),
        (
            "bad_frame",
            json!({"kind": "web", "url": url, "p256dh": P256DH, "auth": AUTH, "key": P256DH}),
        ),
        (
            "forbidden",
            json!({"kind": "mail", "to": "ann@example.org"}),
        ),
        ("bad_frame", json!({"id": target, "test": true})),
    ] {
        fields["type"] = json!("notify_target");
        assert_eq!(bob.error_code(fields.clone()).await, code, "{fields}");
    }
    assert_eq!(notify(bob, json!({})).await["targets"], json!([]));

    for number in 2..=10 {
        add_topic(ann, &service.url(&format!("ann{number}"))).await;
    }
    let add = json!({"type": "notify_target", "kind": "ntfy", "url": url});
    assert_eq!(ann.error_code(add.clone()).await, "forbidden");
    assert_eq!(guest(node, "gus").await.error_code(add).await, "forbidden");
}

#[tokio::test]
async fn a_removed_address_and_all_settings_of_an_erased_person_leave_every_disk() {
    let mut scene = Scene::new(AT_ONCE).await;
    let two = scene
        .space
        .node("n2", &["--join", &scene.node.peer_address()]);
    super::several_nodes::wait_up(&[&scene.node, &two]).await;
    let ann = &mut scene.ann;
    let folders = ["n1", "n2"].map(|name| scene.space.path(name));
    let old = add_topic(ann, &scene.service.url("zanzibar4711")).await;
    add_topic(ann, &scene.service.url("quagga0815")).await;
    accepted(ann, json!({"type": "profile", "full_name": "Ann Okapi"})).await;
    notify(ann, json!({"words": ["axolotl"]})).await;
    notify(ann, json!({"words": ["narwhal"]})).await;
    let has_arrived = async || !files_with(&folders[1], "narwhal").is_empty();
    crate::support::cluster::wait_until("n2 has the settings", has_arrived).await;

    accepted(
        ann,
        json!({"type": "notify_target", "id": old, "on": false}),
    )
    .await;
    for folder in &folders {
        wait_gone(folder, "zanzibar4711").await;
        assert!(!files_with(folder, "quagga0815").is_empty());
    }
    let erase = [
        "user",
        "erase",
        "ann",
        "--yes",
        "--data",
        path_str(&folders[0]),
    ];
    scene.space.run("chat", &erase).assert_success();
    for folder in &folders {
        for text in ["quagga0815", "Ann Okapi", "axolotl", "narwhal"] {
            wait_gone(folder, text).await;
        }
    }
}

#[test]
fn wrong_options_are_explained_without_the_password() {
    let space = Workspace::new();
    let run = |options: &[&str]| space.run("chat-node", &[&["--check-config"], options].concat());
    run(&["--push-allow", "ntfy.example"]).assert_error(2, &["--push-allow", "10.0.0.0/8"]);
    run(&["--push-contact", "ops@example.org"]).assert_error(2, &["mailto:"]);
    assert!(
        run(&["--smtp", "smtp://mail.example"])
            .err
            .contains("--mail-from")
    );
    let wrong = run(&[
        "--smtp",
        "imap://me:hunter2@mail.example",
        "--mail-from",
        "chat@example.org",
    ]);
    wrong.assert_error(2, &["smtps://"]);
    assert!(!wrong.err.contains("hunter2"), "{wrong:?}");
    let up = [
        "up",
        "--check-config",
        "--no-push",
        "--smtp",
        "smtps://mail.example",
        "--mail-from",
        "Chat <chat@example.org>",
    ];
    space.run("chat", &up).assert_success();
}
