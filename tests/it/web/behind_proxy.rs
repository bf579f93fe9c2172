//! Tests the web bridge behind a proxy: how it learns the client's IP address, and the web app's URL and path.

use chat_node::Tuning;
use chat_web::{Bridge, BridgeOptions};
use serde_json::{Value, json};

use crate::support::TestNode;
use crate::support::web::{
    Browser, Response, bridge_behind_proxy, bridge_to, bridge_with_options, get, request,
};

/// Sends a message with a single HTTP request. `from` is the client's IP address, as a proxy would report it.
async fn send_from(bridge: &Bridge, from: &str) -> Value {
    let call = json!({"name": "cron", "room": "ops", "text": "done", "nonce": "run-1"});
    let headers = [("X-Forwarded-For", from)];
    let answer = request(bridge.address, "POST /send", &headers, &call.to_string()).await;
    answer.frames()[1]["id"].clone()
}

#[tokio::test]
async fn machines_behind_a_proxy_can_use_the_same_name_and_nonce() {
    let node = TestNode::start().await;
    let unaware = bridge_to(&[node.node.listen]).await;
    let first = send_from(&unaware, "192.0.2.1").await;
    assert_ne!(send_from(&unaware, "192.0.2.2").await, first);
    // This web bridge trusts no proxy, so it does not know which machine sent a request. It creates a new user for each
    // request. The node therefore stores each message, even if the nonce (the client's id for the message) is the same.
    assert_ne!(send_from(&unaware, "192.0.2.1").await, first);

    let aware = bridge_behind_proxy(&[node.node.listen]).await;
    let first = send_from(&aware, "192.0.2.1").await;
    assert_ne!(send_from(&aware, "192.0.2.2").await, first);
    let again = send_from(&aware, "192.0.2.1").await;
    assert_eq!(again, first, "the same machine has asked again");
    // The proxy appends the client's address to `X-Forwarded-For`, and the client may have forged the earlier entries.
    // So the web bridge takes the last entry, 192.0.2.3, as the client's address.
    let made_up = send_from(&aware, "192.0.2.1, 192.0.2.3").await;
    assert_ne!(made_up, first);
    unaware.stop().await;
    aware.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn the_connection_limit_counts_users_behind_a_proxy_by_their_own_addresses() {
    let tuning = Tuning {
        connections_per_address: 2,
        loopback_limited: true,
        ..Tuning::default()
    };
    let node = TestNode::start_with(|config| config.rate = 5, tuning).await;
    let bridge = bridge_behind_proxy(&[node.node.listen]).await;
    let mut inside = Vec::new();
    for n in 1..=5 {
        let from = format!("192.0.2.{n}");
        let headers = [("x-forwarded-for", from.as_str())];
        let mut browser = Browser::try_connect(bridge.address, &headers)
            .await
            .unwrap();
        browser
            .user_join(json!({"name": format!("user-{n}")}))
            .await;
        inside.push(browser);
    }
    let ping = async |from: &str| -> Response {
        let headers = [("X-Forwarded-For", from)];
        request(bridge.address, "POST /send", &headers, r#"{"type":"ping"}"#).await
    };
    let headers = [("x-forwarded-for", "192.0.2.5")];
    let second = Browser::try_connect(bridge.address, &headers)
        .await
        .unwrap();
    inside.push(second);
    let third = ping("192.0.2.5").await.error();
    assert_eq!(third, (429, "too_many_connections".to_owned()));
    assert_eq!(ping("192.0.2.4").await.status, 200);
    drop(inside);
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_trusted_proxy_says_whether_the_web_app_came_by_https() {
    let node = TestNode::start().await;
    let bridge = bridge_behind_proxy(&[node.node.listen]).await;
    let from = async |origin: &str, scheme: &str| {
        let headers = [
            ("Host", "127.0.0.1"),
            ("Origin", origin),
            ("X-Forwarded-Proto", scheme),
        ];
        let answer = request(bridge.address, "POST /send", &headers, r#"{"type":"ping"}"#).await;
        answer.status
    };
    assert_eq!(from("https://127.0.0.1", "https").await, 200);
    assert_eq!(from("http://127.0.0.1", "http").await, 200);
    assert_eq!(from("http://127.0.0.1", "https").await, 403);
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn the_bridge_works_below_a_path_that_the_proxy_strips_or_keeps() {
    let node = TestNode::start().await;
    let options = BridgeOptions {
        base_path: Some("/team/chat".parse().unwrap()),
        ..BridgeOptions::default()
    };
    let bridge = bridge_with_options(&[node.node.listen], options).await;
    let address = bridge.address;
    for folder in ["/", "/team/chat/", "//"] {
        let page = get(address, folder).await;
        assert_eq!(page.status, 200, "{folder}");
        assert!(
            page.header("content-type")
                .unwrap()
                .starts_with("text/html")
        );
        for file in [
            "manifest.webmanifest",
            "icons/icon-192.png",
            "health",
            "metrics",
        ] {
            assert_eq!(
                get(address, &format!("{folder}{file}")).await.status,
                200,
                "{folder}{file}"
            );
        }
        let ping = request(
            address,
            &format!("POST {folder}send"),
            &[],
            r#"{"type":"ping"}"#,
        )
        .await;
        assert_eq!(ping.frames()[0]["type"], "pong", "{folder}");
        let url = format!("ws://{address}{folder}ws");
        let (socket, _) = tokio_tungstenite::connect_async(url).await.unwrap();
        drop(socket);
    }
    let without_slash = get(address, "/team/chat").await;
    assert_eq!(without_slash.status, 308);
    assert_eq!(without_slash.header("location"), Some("/team/chat/"));
    assert_eq!(get(address, "/team/").await.status, 404);
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn the_error_for_an_unknown_path_mentions_the_base_path_option() {
    let node = TestNode::start().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    for path in ["/chat", "/chat/", "/chat/ws", "/chat/assets/index.js"] {
        let answer = get(bridge.address, path).await;
        assert_eq!(answer.status, 404, "{path}");
        let message = answer.json()["message"].as_str().unwrap().to_owned();
        assert!(
            message.ends_with("start the bridge with --base-path /chat/"),
            "{message}"
        );
    }
    let answer = get(bridge.address, "/%3Cscript%3E/ws").await;
    assert_eq!(answer.json()["message"], "there is nothing at this address");
    let old = get(bridge.address, "/assets/index-00000000.js")
        .await
        .json();
    assert!(
        old["message"].as_str().unwrap().ends_with("reload it"),
        "{old}"
    );
    bridge.stop().await;
    node.stop().await;
}
