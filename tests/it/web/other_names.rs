//! Tests the bridges' own names, and the former addresses of a chat.

use std::net::SocketAddr;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use ring::signature::{ED25519, UnparsedPublicKey};

use crate::support::cluster::wait_until;
use crate::support::programs::{RunningProgram, Workspace};
use crate::support::web::{Browser, get, request};

const SHARED: &str = "https://chat.example";
const A: &str = "https://a.chat.example";
const B: &str = "https://b.chat.example";

/// Starts a bridge for the shared name, and waits until it has its node.
async fn bridge(
    space: &Workspace,
    node: &RunningProgram,
    more: &[&str],
) -> (RunningProgram, SocketAddr) {
    let node = node.address();
    let usual = [
        "--listen",
        "127.0.0.1:0",
        "--node",
        &node,
        "--public-url",
        SHARED,
        "--open",
    ];
    let bridge = space.start("chat-web", &[&usual, more].concat());
    let web = bridge.ready["web"].as_str().unwrap().parse().unwrap();
    wait_until("it is linked", async || {
        get(web, "/bridge").await.status == 200
    })
    .await;
    (bridge, web)
}

/// Waits until the web app's HTML names both bridges, and returns the key that it has.
async fn key_in_html(web: SocketAddr) -> Vec<u8> {
    let listed = async || {
        let page = String::from_utf8(get(web, "/").await.body).unwrap();
        let (_, rest) = page.split_once(r#"name="bridges" content=""#).unwrap();
        let (key, _) = rest.split_once(&format!(" {A} {B}\""))?;
        Some(BASE64_STANDARD.decode(key).unwrap())
    };
    wait_until("the HTML names both", async || listed().await.is_some()).await;
    listed().await.unwrap()
}

#[tokio::test]
async fn a_bridge_proves_its_own_name_whichever_name_it_is_asked_for() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let (_a, a) = bridge(&space, &node, &["--own-name", "a.chat.example"]).await;
    let (_b, b) = bridge(&space, &node, &["--own-name", "b.chat.example"]).await;
    let key = UnparsedPublicKey::new(&ED25519, key_in_html(a).await);
    for host in ["b.chat.example", "chat.example"] {
        let answer = request(b, "GET /bridge?nonce=n1", &[("Host", host)], "").await;
        let proof = BASE64_STANDARD.decode(answer.json()["proof"].as_str().unwrap());
        let proof = proof.unwrap();
        let proves = |origin| {
            let text = format!("chat bridge proof v1\n{origin}\nn1");
            key.verify(text.as_bytes(), &proof).is_ok()
        };
        assert_eq!([SHARED, A, B].map(proves), [false, false, true], "{host}");
    }
    let as_a = request(b, "GET /bridge?nonce=n1", &[("Host", "a.chat.example")], "");
    assert_eq!(as_a.await.status, 403);
    for (bytes, status) in [(64, 200), (65, 400)] {
        let path = format!("/bridge?nonce={}", "x".repeat(bytes));
        assert_eq!(get(b, &path).await.status, status);
    }
    node.kill();
    wait_until("it says that it has no node", async || {
        get(b, "/bridge?nonce=n1").await.status == 503
            && get(b, "/").await.header("chat-no-node").is_some()
    })
    .await;
}

#[tokio::test]
async fn only_the_names_of_the_chats_bridges_are_admitted() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let (_a, _) = bridge(&space, &node, &["--own-name", "a.chat.example"]).await;
    let (_b, b) = bridge(&space, &node, &["--own-name", "b.chat.example"]).await;
    key_in_html(b).await;
    let page = get(b, "/").await;
    let policy = page.header("content-security-policy").unwrap();
    let sources = format!("connect-src {A} {B} wss://a.chat.example wss://b.chat.example 'self';");
    assert!(policy.contains(&sources), "{policy}");
    assert_eq!(policy.matches("chat.example").count(), 4, "{policy}");
    for (origin, is_admitted) in [
        (SHARED, true),
        (A, true),
        ("http://a.chat.example", false),
        ("https://c.chat.example", false),
    ] {
        let headers = [("Host", "b.chat.example"), ("Origin", origin)];
        let preflight = request(b, "OPTIONS /files/a.txt", &headers, "").await;
        let allowed = preflight.header("access-control-allow-origin");
        assert_eq!(allowed, is_admitted.then_some(origin));
        assert_eq!(preflight.header("access-control-allow-credentials"), None);
        let socket = Browser::try_connect(b, &headers).await;
        assert_eq!(socket.is_ok(), is_admitted, "{origin}");
    }
}

#[tokio::test]
async fn a_former_address_redirects_people_and_still_takes_webhooks() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let (_bridge, web) = bridge(
        &space,
        &node,
        &["--former-url", "https://old.example,http://old.localhost"],
    )
    .await;
    let old = [("Host", "old.example")];
    let page = request(web, "GET /?transport=poll", &old, "").await;
    let to = Some("https://chat.example/?transport=poll");
    assert_eq!((page.status, page.header("location")), (307, to));

    let mut reader = Browser::user_in(web, "ann", "ops").await;
    let made = space.run(
        "chat",
        &["app", "create", "builds", "--webhook", "--room", "ops"],
    );
    let made = made.assert_success();
    let (_, token) = made.split_once("/hook/").unwrap();
    let line = format!("POST /hook/{}", token.split_whitespace().next().unwrap());
    // Without TLS, the bridge takes a token only at a local name.
    let old = [("Host", "old.localhost")];
    let posted = request(web, &line, &old, r#"{"text":"green"}"#).await;
    assert_eq!(posted.status, 200);
    assert_eq!(reader.texts_until("green").await, ["green"]);

    // The former name may pass to a stranger.
    let stranger = Browser::try_connect(web, &[("Origin", "https://old.example")]).await;
    assert!(stranger.is_err());
}

#[test]
fn a_former_address_that_would_redirect_to_itself_stops_the_bridge() {
    let space = Workspace::new();
    let former = ["--check-config", "--former-url", "http://chat.example/old/"];
    let alone = space.run("chat-web", &former);
    alone.assert_error(2, &["--former-url", "--public-url"]);
    let same = space.run(
        "chat-web",
        &[&former[..], &["--public-url", SHARED]].concat(),
    );
    same.assert_error(2, &["--former-url", "still has this host name"]);
}
