//! Uploads that are refused or break off.

use serde_json::json;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;

use super::{Chat, at_node, bearer, content, start_chat, stored_in};
use crate::support::cluster::wait_until;
use crate::support::people::{PASSWORD, accepted, promote};
use crate::support::web::read_response;
use crate::support::{Client, TestNode};

/// Announces an upload at the bridge, and returns the refusal, which must come without a byte of the body.
async fn refusal(chat: &Chat, user: &Client, size: usize) -> (u16, String) {
    let head = at_node::upload_head(user, "ops", "a", size);
    let more = "Host: localhost\r\nExpect: 100-continue\r\nConnection: close";
    let bridge = chat.port("web");
    let request = format!("{head}\r\n{more}\r\n\r\n");
    let answer = crate::support::web::send_raw(bridge, request.as_bytes()).await;
    (answer.status, answer.json()["message"].to_string())
}

#[tokio::test]
async fn a_large_file_and_a_used_up_quota_are_refused_before_the_body() {
    let chat = start_chat(&["--file-max", "1MiB", "--files-per-day", "1500KiB"]);
    let mut ann = chat.user("ann").await;
    let (status, words) = refusal(&chat, &ann, (1 << 20) + 1).await;
    assert!(status == 413 && words.contains("1 MiB"), "{words}");
    chat.post("fits", &content(1 << 20));
    // All guests of an address share the quota.
    let (status, words) = refusal(&chat, &ann, 1 << 20).await;
    assert!(status == 429 && words.contains("476 KiB left"), "{words}");

    let large = content(20 << 20);
    let at_once = ["-H", &bearer(&ann), "-H", "Expect:"];
    assert_eq!(chat.put("a?room=ops&nonce=a", &large, &at_once).status, 413);
    let send = ["--room", "ops", "--file", &chat.write("large", &large)];
    chat.run("send", &chat.node.address(), &send)
        .assert_error(1, &["not sent", "large", "the limit is 1 MiB"]);
    ann.say("ops", "still here").await;
}

/// Caddy passes `Expect` on, and sends the body without waiting. If it cannot write all of it, it answers 502.
#[tokio::test]
async fn a_client_that_sends_the_body_of_a_refused_request_anyway_gets_the_refusal() {
    let chat = start_chat(&[]);
    let body = vec![b' '; 20 << 20];
    for (line, more, status) in [
        ("PUT /files/a?room=ops&nonce=a", "", 401),
        (
            "PUT /files/a?room=ops&nonce=a",
            "Expect: 100-continue\r\n",
            401,
        ),
        ("POST /send", "", 413),
    ] {
        let bridge = chat.port("web");
        let mut stream = TcpStream::connect(bridge).await.unwrap();
        let size = body.len();
        let head =
            format!("{line} HTTP/1.1\r\nHost: localhost\r\n{more}Content-Length: {size}\r\n\r\n");
        stream.write_all(head.as_bytes()).await.unwrap();
        stream.write_all(&body).await.expect(&head);
        assert_eq!(read_response(stream).await.status, status, "{head}");
    }
}

#[tokio::test]
async fn asking_whether_a_file_would_be_taken_stores_nothing_and_costs_no_quota() {
    let chat = start_chat(&["--file-max", "1MiB", "--files-per-day", "1MiB"]);
    let token = bearer(&chat.user("ann").await);
    let ask = |size: &str| {
        let target = format!("a?room=ops&nonce=a&check={size}");
        chat.put(&target, b"", &["-H", &token]).status
    };
    let statuses = ["1048576", "1048576", "1048577", "large"].map(ask);
    assert_eq!(statuses, [204, 204, 413, 400]);
    assert!(stored_in(&chat.data()).is_empty());
}

#[tokio::test]
async fn a_password_brings_a_quota_of_ones_own_only_in_an_invite_only_chat() {
    let chat = start_chat(&["--files-per-day", "100KiB"]);
    let node = chat.node.address().parse().unwrap();
    let bytes = content(100 << 10);
    let mut ann = chat.user("ann").await;
    let mut olga = chat.user("olga").await;
    at_node::post(node, &mut ann, "ops", "first", &bytes).await;
    accepted(&mut ann, json!({"type": "password", "new": PASSWORD})).await;
    let mut ann = Client::connect(node).await;
    ann.user_join(json!({"name": "ann", "password": PASSWORD}))
        .await;
    let (status, words) = refusal(&chat, &ann, 1).await;
    assert!(status == 429 && words.contains("your address"), "{words}");

    promote(&chat.data(), &mut olga, "olga", "owner").await;
    accepted(&mut olga, json!({"type": "access", "access": "closed"})).await;
    assert_eq!(
        at_node::put(node, &ann, "ops", "a", &bytes).await.status,
        201
    );
    assert_eq!(refusal(&chat, &ann, 1).await.0, 429);
}

#[tokio::test]
async fn a_nearly_full_disk_takes_messages_but_no_files_and_raises_an_alarm() {
    let chat = start_chat(&["--keep-free", "10000TiB"]);
    let mut ann = chat.user("ann").await;
    let (status, words) = refusal(&chat, &ann, 1).await;
    assert!(status == 503 && words.contains("too full"), "{words}");
    ann.say("ops", "still here").await;
    let token = std::fs::read_to_string(chat.data().join("admin-token")).unwrap();
    let mut admin = Client::connect(chat.node.address().parse().unwrap()).await;
    admin
        .user_join(json!({"name": "root", "admin": token.trim()}))
        .await;
    let stats = admin.request(json!({"type": "stats"})).await;
    let alarms = stats["figures"][0]["alarms"].to_string();
    assert!(alarms.contains("nearly full"), "{stats}");
}

#[tokio::test]
async fn wrong_names_nonces_and_options_are_refused_in_words() {
    let chat = start_chat(&[]);
    let mut ann = chat.user("ann").await;
    let send = json!({"type": "send", "room": "ops", "text": "no file", "nonce": "used"});
    ann.request(send).await;
    for (target, code) in [
        ("a%2Fb?room=ops&nonce=a", "bad_name"),
        ("a?room=ops&nonce=..%2Fa", "bad_nonce"),
        ("a?room=ops&nonce=used", "bad_nonce"),
        ("a?room=ops", "bad_frame"),
        ("a?room=&leads&nonce=a", "bad_frame"),
        ("a?room=ops&nonce=a&original=yes", "bad_frame"),
    ] {
        let refused = chat.put(target, b"x", &["-H", &bearer(&ann)]);
        assert_eq!(refused.error(), (400, code.to_owned()), "{target}");
    }
    assert!(stored_in(&chat.data()).is_empty());
}

#[tokio::test]
async fn an_upload_that_breaks_off_leaves_nothing_and_its_repetition_gives_the_same_link() {
    let node = TestNode::start().await;
    let address = node.node.listen;
    let data = &node.node.shared().config.data;
    let ann = node.user("ann").await;
    let bytes = content(2 << 20);
    let head = at_node::upload_head(&ann, "ops", "a", bytes.len());
    let half = at_node::begin(address, &head, &bytes[..1 << 20]).await;
    wait_until("a draft exists", async || stored_in(data).len() == 1).await;
    drop(half);
    wait_until("it is gone", async || stored_in(data).is_empty()).await;
    let upload = async || read_response(at_node::begin(address, &head, &bytes).await).await;
    let first = upload().await;
    assert_eq!((first.status, first.json()), (201, upload().await.json()));
    assert_eq!(stored_in(data).len(), 1);
    node.stop().await;
}
