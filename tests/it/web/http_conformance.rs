//! Tests requirements of the HTTP standards that proxies rely on.

use std::time::Duration;

use chat_web::Tuning;
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};

use crate::support::web::{
    PollSession, bridge_with_tuning, get, node_and_bridge, parse_response, request, send_raw,
};
use crate::support::{DEADLINE, TestNode};

/// The header with which a user authenticates to a proxy. The proxy forwards this header to the web bridge.
const PROXY_CREDENTIALS: (&str, &str) = ("Authorization", "Basic YWxpY2U6c2VjcmV0");

#[tokio::test]
async fn the_bridge_ignores_a_password_meant_for_a_proxy() {
    let (node, bridge) = node_and_bridge().await;
    let address = bridge.address;
    let call = json!({"name": "cron", "room": "ops", "text": "done"}).to_string();
    let sent = request(address, "POST /send", &[PROXY_CREDENTIALS], &call).await;
    assert_eq!(sent.frames()[1]["type"], "sent");

    // The web app sends its session id in the header `Chat-Session`, which leaves `Authorization` free for the proxy.
    let join = json!({"type": "user_join", "name": "alice"}).to_string();
    let session = request(address, "POST /send", &[PROXY_CREDENTIALS], &join)
        .await
        .frames();
    let poll = session[0]["poll"].as_str().unwrap();
    let both = [PROXY_CREDENTIALS, ("Chat-Session", poll)];
    let rooms = request(address, "POST /send", &both, r#"{"type":"rooms"}"#).await;
    assert_eq!(rooms.frames()[0]["type"], "rooms");
    let polled = request(address, "GET /poll?wait=0", &both, "").await;
    assert_eq!(polled.status, 200);

    // The web bridge refuses the request with 403 instead of 401, because a 401 would make the browser ask for the
    // proxy's password again.
    let forged = [PROXY_CREDENTIALS, ("Chat-Session", "forged")];
    let refused = request(address, "GET /poll", &forged, "").await;
    assert_eq!(refused.error(), (403, "bad_token".to_owned()));
    assert_eq!(refused.header("www-authenticate"), None);
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_poll_session_can_be_identified_by_either_of_two_headers() {
    let (node, bridge) = node_and_bridge().await;
    let alice = PollSession::open(bridge.address, "alice").await;
    let poll = alice.session["poll"].as_str().unwrap();
    let own = [("Chat-Session", poll)];
    let by_own = request(bridge.address, "POST /send", &own, r#"{"type":"rooms"}"#).await;
    assert_eq!(by_own.frames()[0]["type"], "rooms");
    let by_bearer = alice.post(json!({"type": "rooms"})).await;
    assert_eq!(by_bearer.frames()[0]["type"], "rooms");
    // A proxy with single sign-on may use the `Authorization` header for its own token.
    let foreign = [("Authorization", "Bearer proxy"), ("Chat-Session", poll)];
    let both = request(
        bridge.address,
        "POST /send",
        &foreign,
        r#"{"type":"rooms"}"#,
    )
    .await;
    assert_eq!(both.frames()[0]["type"], "rooms");
    let call = json!({"name": "cron", "room": "ops", "text": "done"}).to_string();
    let sent = request(bridge.address, "POST /send", &foreign[..1], &call).await;
    assert_eq!(sent.frames()[1]["type"], "sent");

    let quit = request(bridge.address, "POST /send", &own, r#"{"type":"quit"}"#).await;
    assert_eq!(quit.frames()[0]["type"], "disconnect");
    let over = request(bridge.address, "GET /poll", &own, "").await;
    assert_eq!(over.error(), (401, "bad_token".to_owned()));
    assert_eq!(over.header("www-authenticate"), Some("Bearer"));
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_health_check_by_http_1_0_needs_no_host() {
    let (node, bridge) = node_and_bridge().await;
    // The web bridge is healthy only after its node has answered, which takes a moment.
    let began = Instant::now();
    while get(bridge.address, "/health").await.status != 200 {
        assert!(began.elapsed() < DEADLINE);
        sleep(Duration::from_millis(10)).await;
    }
    for line in ["GET /health HTTP/1.0", "OPTIONS / HTTP/1.0"] {
        let answer = send_raw(bridge.address, format!("{line}\r\n\r\n").as_bytes()).await;
        assert!(
            (200..300).contains(&answer.status),
            "{line}: {}",
            answer.status
        );
    }
    let lines = [
        "GET /health HTTP/1.1\r\nConnection: close",
        "GET /health HTTP/1.1\r\nConnection: close\r\nHost: localhost\r\nHost: localhost",
    ];
    for lines in lines {
        let answer = send_raw(bridge.address, format!("{lines}\r\n\r\n").as_bytes()).await;
        assert_eq!(answer.error(), (400, "bad_frame".to_owned()), "{lines}");
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn the_response_to_a_wrong_http_method_lists_the_allowed_methods() {
    let (node, bridge) = node_and_bridge().await;
    for (line, allowed) in [
        ("GET /send", "POST"),
        ("POST /poll", "GET,HEAD"),
        ("POST /ws", "GET,HEAD"),
        ("DELETE /", "GET, HEAD"),
        ("PUT /health", "GET,HEAD"),
    ] {
        let answer = request(bridge.address, line, &[], "").await;
        assert_eq!(answer.status, 405, "{line}");
        assert_eq!(answer.header("allow"), Some(allowed), "{line}");
    }
    let plain = get(bridge.address, "/ws").await;
    assert_eq!(plain.error(), (426, "bad_frame".to_owned()));
    assert_eq!(plain.header("upgrade"), Some("websocket"));
    assert_eq!(plain.header("sec-websocket-version"), Some("13"));
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn an_idle_connection_stays_open_only_after_a_first_request() {
    let node = TestNode::start().await;
    let first_request = Duration::from_secs(3);
    let tuning = Tuning {
        first_request,
        ..Tuning::default()
    };
    let bridge = bridge_with_tuning(&[node.node.listen], tuning).await;
    let mut kept = TcpStream::connect(bridge.address).await.unwrap();
    let began = Instant::now();
    let mut silent = TcpStream::connect(bridge.address).await.unwrap();
    let ask = format!("GET /health HTTP/1.1\r\nHost: {}\r\n\r\n", bridge.address);
    let mut answer = vec![0; 4096];
    for _ in 0..2 {
        kept.write_all(ask.as_bytes()).await.unwrap();
        let read = timeout(DEADLINE, kept.read(&mut answer)).await.unwrap();
        let answer = parse_response(&answer[..read.unwrap()]);
        assert_ne!(answer.header("connection"), Some("close"));
        // Meanwhile the web bridge closes the connection that has sent no request.
        let ended = timeout(DEADLINE, silent.read(&mut [0])).await.unwrap();
        assert_eq!(ended.unwrap_or(0), 0);
        assert!(began.elapsed() >= first_request);
    }
    bridge.stop().await;
    node.stop().await;
}
