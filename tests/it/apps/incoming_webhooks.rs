//! Tests incoming webhooks: other tools post to `/hook/TOKEN`, and their messages appear in the room of an app (an
//! account for scripts).

use std::net::SocketAddr;

use chat_web::Bridge;
use serde_json::{Value, json};

use crate::support::web::{Response, bridge_to, bridge_with, node_and_bridge, request, send_raw};
use crate::support::{Client, TestNode};

const SLACK_TEXT: &str = r#"{"text": "*Deploy* of <https://ci.example/7|build 7> done"}"#;

/// Makes an app for the room `ops`, and returns the path of its hook.
async fn hook(node: &TestNode) -> String {
    let mut maker = node.user_in("olga", "ops").await;
    let password = json!({"type": "password", "new": "tea at four"});
    assert_eq!(maker.request(password).await["rank"], "member");
    let app = json!({"type": "app", "name": "alerts", "rooms": ["ops"]});
    let made = maker.request(app).await;
    format!("POST /hook/{}", made["token"].as_str().unwrap())
}

async fn post(bridge: SocketAddr, hook: &str, body: &str) -> Response {
    request(bridge, hook, &[("Content-Type", "application/json")], body).await
}

async fn next_text(reader: &mut Client) -> Value {
    reader.next("new_message").await["text"].clone()
}

#[tokio::test]
async fn what_a_tool_sends_to_slack_appears_in_the_room_once() {
    let (node, bridge) = node_and_bridge().await;
    let hook = hook(&node).await;
    let mut alice = node.user_in("alice", "ops").await;
    // A tool that got no answer repeats its request. The message must still appear only once.
    for _ in 0..2 {
        let id = [("Idempotency-Key", "deploy-7")];
        let answer = request(bridge.address, &hook, &id, SLACK_TEXT).await;
        assert_eq!((answer.status, &answer.body[..]), (200, &b"ok"[..]));
    }
    let form = [("Content-Type", "application/x-www-form-urlencoded")];
    let payload = "payload=%7B%22text%22%3A%22as+a+form%22%7D";
    assert_eq!(
        request(bridge.address, &hook, &form, payload).await.status,
        200
    );
    let plain = [("Content-Type", "text/plain")];
    assert_eq!(
        request(bridge.address, &hook, &plain, "only a text")
            .await
            .status,
        200
    );
    let first = alice.next("new_message").await;
    assert_eq!(first["from"], "alerts");
    assert_eq!(
        first["text"],
        "**Deploy** of [build 7](https://ci.example/7) done"
    );
    assert_eq!(next_text(&mut alice).await, "as a form");
    assert_eq!(next_text(&mut alice).await, "only a text");
    bridge.stop().await;
    node.stop().await;
}

/// A node, a bridge and a hook for the room `ops`.
pub struct Setup {
    pub node: TestNode,
    pub bridge: Bridge,
    hook: String,
}

impl Setup {
    pub async fn start() -> Setup {
        let (node, bridge) = node_and_bridge().await;
        let hook = hook(&node).await;
        Setup { node, bridge, hook }
    }

    pub fn url(&self) -> String {
        format!(
            "http://{}{}",
            self.bridge.address,
            self.hook.trim_start_matches("POST ")
        )
    }

    /// Replaces the bridge by a new one at `address`.
    pub async fn with_new_bridge(self, address: SocketAddr) -> Setup {
        self.bridge.stop().await;
        let bridge = bridge_with(&[self.node.node.listen], |config| config.listen = address).await;
        Setup { bridge, ..self }
    }

    async fn restarted(self) -> Setup {
        self.with_new_bridge("127.0.0.1:0".parse().unwrap()).await
    }

    async fn post(&self, headers: &[(&str, &str)], body: &str) {
        let answer = request(self.bridge.address, &self.hook, headers, body).await;
        assert_eq!(
            (answer.status, String::from_utf8_lossy(&answer.body)),
            (200, "ok".into())
        );
    }

    /// Reports a group whose alerts are given by their status, their host, and the hour of their start.
    async fn report(&self, alerts: &[(&str, &str, u8)]) {
        let alert = |(status, host, hour): &(&str, &str, u8)| {
            json!({"status": status, "labels": {"alertname": "DiskFull", "host": host},
                "startsAt": format!("2026-11-01T{hour:02}:00:00Z"), "endsAt": "2026-11-01T20:30:00Z"})
        };
        let alerts: Vec<Value> = alerts.iter().map(alert).collect();
        self.post(
            &[],
            &json!({"version": "4", "groupKey": "disks", "alerts": alerts}).to_string(),
        )
        .await;
    }

    /// Reports a group with this status, of which only one alert is listed.
    async fn truncated_report(&self, status: &str, (state, host): (&str, &str), left_out: usize) {
        let alert = json!({"status": state, "labels": {"alertname": "DiskFull", "host": host},
            "startsAt": "2026-11-01T08:00:00Z", "endsAt": "2026-11-01T20:30:00Z"});
        let report = json!({"groupKey": "disks", "status": status, "alerts": [alert], "truncatedAlerts": left_out});
        self.post(&[], &report.to_string()).await;
    }

    pub async fn reader(&self) -> Client {
        self.node.user_in("alice", "ops").await
    }

    pub async fn stop(self) {
        self.bridge.stop().await;
        self.node.stop().await;
    }
}

async fn messages(reader: &mut Client) -> Vec<Value> {
    let page = reader
        .request(json!({"type": "history", "room": "ops"}))
        .await;
    page["messages"].as_array().unwrap().clone()
}

pub async fn texts(reader: &mut Client) -> Vec<String> {
    let text = |message: &Value| message["text"].as_str().unwrap_or("deleted").to_owned();
    messages(reader).await.iter().map(text).collect()
}

/// Returns the state and the hosts of each message, such as `firing db1 db2`.
async fn story(reader: &mut Client) -> Vec<String> {
    let summary = |text: &String| {
        let words = ["deleted", "continued", "firing", "resolved", "db1", "db2"].into_iter();
        words
            .filter(|word| text.contains(word))
            .collect::<Vec<_>>()
            .join(" ")
    };
    texts(reader).await.iter().map(summary).collect()
}

async fn first_lines(reader: &mut Client) -> Vec<String> {
    let first = |text: &String| text.lines().next().unwrap().replace("**", "");
    texts(reader).await.iter().map(first).collect()
}

#[tokio::test]
async fn down_is_shown_again_after_up_has_gone_to_another_bridge() {
    let setup = Setup::start().await;
    let other = bridge_to(&[setup.node.node.listen]).await;
    setup.post(&[], "down").await;
    assert_eq!(post(other.address, &setup.hook, "up").await.status, 200);
    setup.post(&[], "down").await;
    assert_eq!(
        texts(&mut setup.reader().await).await,
        ["down", "up", "down"]
    );
    other.stop().await;
    setup.stop().await;
}

#[tokio::test]
async fn a_group_fires_as_long_as_its_left_out_alerts_do() {
    let setup = Setup::start().await;
    let mut alice = setup.reader().await;
    setup
        .truncated_report("firing", ("firing", "db1"), 27)
        .await;
    setup
        .truncated_report("firing", ("resolved", "db1"), 27)
        .await;
    assert_eq!(first_lines(&mut alice).await, ["🔥 firing (27): DiskFull"]);
    setup
        .truncated_report("resolved", ("resolved", "db2"), 0)
        .await;
    assert_eq!(first_lines(&mut alice).await, ["✅ resolved: DiskFull"]);
    setup.stop().await;
}

#[tokio::test]
async fn a_growing_number_of_left_out_alerts_is_a_new_message_and_none_keeps_firing() {
    let mut setup = Setup::start().await;
    let mut alice = setup.reader().await;
    for left_out in [27, 28, 28, 27, 28] {
        setup
            .truncated_report("firing", ("firing", "db1"), left_out)
            .await;
    }
    let continued = "DiskFull: continued in another message";
    assert_eq!(
        first_lines(&mut alice).await,
        [continued, continued, "🔥 firing (29): DiskFull"]
    );
    setup = setup.restarted().await;
    setup
        .truncated_report("resolved", ("resolved", "db1"), 26)
        .await;
    let end = "⚠️ 1 resolved, 26 unknown: DiskFull";
    assert_eq!(first_lines(&mut alice).await, [continued, continued, end]);
    setup.stop().await;
}

#[tokio::test]
async fn all_messages_of_a_group_that_grew_one_by_one_end_after_a_restart() {
    let mut setup = Setup::start().await;
    let pods: Vec<String> = (0..12).map(|n| format!("pod{n}")).collect();
    let all = |status: &'static str| -> Vec<_> {
        (0..)
            .zip(&pods)
            .map(|(hour, pod)| (status, pod.as_str(), hour))
            .collect()
    };
    for count in 1..=pods.len() {
        setup.report(&all("firing")[..count]).await;
    }
    setup = setup.restarted().await;
    setup.report(&all("resolved")).await;
    assert_eq!(story(&mut setup.reader().await).await, ["resolved"; 12]);
    setup.stop().await;
}

#[tokio::test]
async fn on_the_path_of_mattermost_texts_are_markdown() {
    let setup = Setup::start().await;
    let text = "#### Results\n|a|b|\n|-|-|\n|1|2|\n\n*note*\n```toml\nx = 1\n```";
    let body = json!({"text": text, "attachments": [{"text": "*more* <https://a.example|here>"}]});
    let path = setup.hook.replace("/hook/", "/hooks/");
    post(setup.bridge.address, &path, &body.to_string()).await;
    let expected = format!("{text}\n*more* [here](https://a.example)");
    assert_eq!(texts(&mut setup.reader().await).await, [expected]);
    setup.stop().await;
}

#[tokio::test]
async fn only_a_true_retry_is_dropped() {
    let setup = Setup::start().await;
    let mut alice = setup.reader().await;
    for (header, text) in [
        (("X-Request-Id", "trace"), "down"),
        (("X-Request-Id", "trace"), "up"),
        (("X-Request-Id", "trace"), "down"),
        (("X-Gitlab-Event-UUID", "shared"), "first"),
        (("X-Gitlab-Event-UUID", "shared"), "second"),
        (("X-Gitlab-Event-UUID", "shared"), "first"),
    ] {
        setup.post(&[header], text).await;
    }
    assert_eq!(
        texts(&mut alice).await,
        ["down", "up", "down", "first", "second"]
    );
    setup.stop().await;
}

#[tokio::test]
async fn an_alert_is_one_message_that_tells_its_end() {
    let setup = Setup::start().await;
    let mut alice = setup.reader().await;
    for status in ["firing", "firing", "resolved", "resolved"] {
        setup.report(&[(status, "db1", 8)]).await;
    }
    setup.post(&[], "that was all").await;
    let said = alice.next("new_message").await;
    assert!(said["text"].as_str().unwrap().contains("firing"), "{said}");
    let change = alice.next("message_update").await;
    assert_eq!(change["id"], said["id"]);
    let text = change["text"].as_str().unwrap();
    assert!(
        text.ends_with("ended 2026-11-01 20:30 UTC, after 12 h 30 min"),
        "{text}"
    );
    let after = alice
        .next_where("the end", |frame| frame["type"] != "user_join")
        .await;
    assert_eq!(after["text"], "that was all", "no change twice");
    setup.stop().await;
}

/// Plays the reports twice: to one bridge, and each to a new one.
async fn assert_story(reports: &[&[(&str, &str, u8)]], expected: &[&str]) {
    for restarts in [false, true] {
        let mut setup = Setup::start().await;
        let mut alice = setup.reader().await;
        for report in reports {
            setup.report(report).await;
            if restarts {
                setup = setup.restarted().await;
            }
        }
        assert_eq!(
            story(&mut alice).await,
            expected,
            "with restarts: {restarts}"
        );
        setup.stop().await;
    }
}

#[tokio::test]
async fn an_alert_that_fires_again_without_an_end_is_a_new_message() {
    let first = [("firing", "db1", 8)];
    let again = [("firing", "db1", 9)];
    assert_story(&[&first, &first, &again], &["continued", "firing db1"]).await;
}

#[tokio::test]
async fn an_alert_that_comes_back_with_the_same_start_is_a_new_message() {
    let firing = [("firing", "db1", 8)];
    let resolved = [("resolved", "db1", 8)];
    let expected = ["resolved db1", "resolved db1", "firing db1"];
    assert_story(
        &[&firing, &resolved, &resolved, &firing, &resolved, &firing],
        &expected,
    )
    .await;
}

#[tokio::test]
async fn a_further_alert_of_a_group_is_a_new_message_and_both_end() {
    let reports: [&[_]; 3] = [
        &[("firing", "db1", 8)],
        &[("firing", "db1", 8), ("firing", "db2", 9)],
        &[("resolved", "db1", 8), ("resolved", "db2", 9)],
    ];
    assert_story(&reports, &["resolved db1", "resolved db1 db2"]).await;
}

#[tokio::test]
async fn a_message_ends_when_the_older_alert_has_left_first() {
    let reports: [&[_]; 3] = [
        &[("firing", "db0", 8), ("firing", "db2", 9)],
        &[("resolved", "db0", 8), ("firing", "db2", 9)],
        &[("resolved", "db2", 9)],
    ];
    assert_story(&reports, &["resolved db2"]).await;
}

#[tokio::test]
async fn an_alert_that_outlasts_the_newest_one_keeps_its_message() {
    let reports: [&[_]; 3] = [
        &[("firing", "db1", 8), ("firing", "db0", 9)],
        &[("firing", "db1", 8), ("resolved", "db0", 9)],
        &[("resolved", "db1", 8)],
    ];
    assert_story(&reports, &["resolved db1"]).await;
}

#[tokio::test]
async fn a_message_still_names_an_alert_that_has_left_its_group() {
    let setup = Setup::start().await;
    setup
        .report(&[("resolved", "db1", 8), ("firing", "db2", 9)])
        .await;
    setup.report(&[("resolved", "db2", 9)]).await;
    let texts = texts(&mut setup.reader().await).await;
    assert!(
        texts[0].starts_with("✅") && texts[0].contains("earlier also: host=db1"),
        "{texts:?}"
    );
    setup.stop().await;
}

#[tokio::test]
async fn an_older_alert_whose_silence_ends_is_a_new_message() {
    let setup = Setup::start().await;
    let mut alice = setup.reader().await;
    setup.report(&[("firing", "db2", 9)]).await;
    setup
        .report(&[("firing", "db1", 8), ("firing", "db2", 9)])
        .await;
    assert_eq!(story(&mut alice).await, ["firing db2", "firing db1 db2"]);
    setup.stop().await;
}

#[tokio::test]
async fn the_next_report_replaces_a_deleted_message() {
    let mut setup = Setup::start().await;
    let mut alice = setup.reader().await;
    setup.report(&[("firing", "db1", 8)]).await;
    let mut app = setup.node.connect().await;
    app.user_join(json!({"token": setup.hook.rsplit('/').next()}))
        .await;
    app.join("ops").await;
    let id = &messages(&mut alice).await[0]["id"];
    assert_eq!(
        app.request(json!({"type": "delete", "room": "ops", "id": id}))
            .await["type"],
        "ok"
    );
    setup = setup.restarted().await;
    setup.report(&[("firing", "db1", 8)]).await;
    assert_eq!(story(&mut alice).await, ["deleted", "firing db1"]);
    setup.report(&[("resolved", "db1", 8)]).await;
    assert_eq!(story(&mut alice).await, ["deleted", "resolved db1"]);
    setup.stop().await;
}

#[tokio::test]
async fn a_text_of_more_messages_than_the_rate_allows_arrives_whole() {
    let node = TestNode::start_with(|config| config.rate = 5, Default::default()).await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let hook = hook(&node).await;
    let setup = Setup { node, bridge, hook };
    let mut alice = setup.reader().await;
    let lines: Vec<String> = (0..23)
        .map(|n| format!("{n} {}", "x".repeat(3_000)))
        .collect();
    setup.post(&[], &lines.join("\n")).await;
    assert_eq!(texts(&mut alice).await, lines);
    setup.stop().await;
}

#[tokio::test]
async fn a_body_may_have_25_mib() {
    let setup = Setup::start().await;
    let mut alice = setup.reader().await;
    let files = format!("\"{}\",", "f".repeat(200)).repeat(100_000);
    let mut push = format!(
        r#"{{"commits": [{{"id": "0f", "added": [{files}"f"]}}], "ref": "refs/heads/main", "sender": {{"login": "ann"}}}}"#
    );
    push.push_str(&" ".repeat(25 * 1024 * 1024 - push.len()));
    let event = [("X-GitHub-Event", "push")];
    setup.post(&event, &push).await;
    assert_eq!(
        texts(&mut alice).await,
        ["ann pushed 1 commit to **main**\n- 0f"]
    );
    push.push(' ');
    assert_eq!(
        request(setup.bridge.address, &setup.hook, &event, &push)
            .await
            .status,
        413
    );
    setup.stop().await;
}

#[tokio::test]
async fn clients_of_mattermost_and_discord_find_their_path_and_their_answer() {
    let setup = Setup::start().await;
    let address = setup.bridge.address;
    let mattermost = setup.hook.replace("/hook/", "/hooks/");
    assert_eq!(
        post(address, &mattermost, r#"{"text": "one"}"#).await.body,
        b"ok"
    );
    let discord = post(
        address,
        &format!("{}?wait=true", setup.hook),
        r#"{"content": "two"}"#,
    )
    .await;
    assert_eq!(discord.json(), json!({"ok": true}));
    assert_eq!(texts(&mut setup.reader().await).await, ["one", "two"]);
    setup.stop().await;
}

#[tokio::test]
async fn a_hook_says_what_is_wrong_and_asks_to_come_again_while_no_node_answers() {
    let (node, bridge) = node_and_bridge().await;
    let hook = hook(&node).await;
    let wrong = post(bridge.address, "POST /hook/app-nobody", SLACK_TEXT).await;
    assert!((400..500).contains(&wrong.status), "{}", wrong.status);
    let strange = post(bridge.address, &hook, r#"{"colour": "green"}"#).await;
    assert_eq!(strange.status, 400);
    assert!(strange.body.starts_with(b"no_text"));
    bridge.stop().await;

    let lonely = bridge_to(&["127.0.0.1:1".parse().unwrap()]).await;
    let later = post(lonely.address, &hook, SLACK_TEXT).await;
    assert_eq!(later.status, 503);
    assert!(later.header("retry-after").is_some());
    lonely.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn half_an_emoji_or_a_stray_byte_is_replaced_in_every_format() {
    let setup = Setup::start().await;
    let hook = setup.hook.as_str();
    let token = hook.rsplit('/').next().unwrap();
    let slack = "POST /api/chat.postMessage?channel=ops";
    let form = "application/x-www-form-urlencoded";
    let table: [(&str, &str, &[u8]); 10] = [
        (hook, "text/plain", b"a\xe4b"),
        (hook, "application/json", br#"{"text":"a\ud83db"}"#),
        (
            hook,
            "application/json",
            b"{\"event_action\":\"trigger\",\"payload\":{\"summary\":\"a\xe4b\"}}",
        ),
        (hook, form, b"payload=%7B%22text%22:%22a%5Cud83db%22%7D"),
        (hook, form, b"text=a%E4b"),
        (
            "POST /send",
            "application/json",
            br#"{"room":"ops","text":"a\ud83db"}"#,
        ),
        ("POST /send", form, b"room=ops&text=a%E4b"),
        (&format!("{slack}&text=a%E4b"), form, b""),
        (slack, form, br#"attachments=[{"text":"a%5Cud83db"}]"#),
        (
            slack,
            "multipart/form-data; boundary=x",
            b"--x\r\nContent-Disposition: form-data; name=\"text\"\r\n\r\na\xe4b\r\n--x--\r\n",
        ),
    ];
    let mut alice = setup.reader().await;
    let address = setup.bridge.address;
    for (number, (line, kind, body)) in table.into_iter().enumerate() {
        let head = format!(
            "{line} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\nAuthorization: Bearer {token}\r\n\
             Content-Type: {kind}\r\nContent-Length: {}\r\n\r\n",
            body.len()
        );
        let answer = send_raw(address, &[head.as_bytes(), body].concat()).await;
        assert!(answer.status < 300, "case {number}: {}", answer.status);
        let text = &texts(&mut alice).await[number];
        assert!(text.contains("a\u{fffd}b"), "case {number}: {text}");
    }
    setup.stop().await;
}
