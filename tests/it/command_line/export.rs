//! Tests that `chat export` writes all messages, and that `chat status --wait` exits once all nodes have all messages.

use std::process::Stdio;

use serde_json::{Value, json};

use crate::support::programs::Workspace;

/// The number of messages that the test sends. They do not fit into one history page.
const MESSAGES: usize = 450;

/// So many of them are long, so that a page ends early. More long ones would only slow the test down.
const LONG_MESSAGES: usize = 90;

#[tokio::test]
async fn an_export_has_every_message_once_and_shows_text_as_text() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    // `chat send` splits its input into messages of up to 4,000 characters. So each of these long lines becomes one
    // message.
    let long_line = "x".repeat(3_990);
    let lines: Vec<String> = (0..LONG_MESSAGES)
        .map(|n| format!("{n:04} {long_line}"))
        .collect();
    let input = space.path("input");
    std::fs::write(&input, lines.join("\n")).unwrap();
    let send = ["send", "--node", &address, "--room", "ops", "--markdown"];
    let mut command = space.command("chat", &send);
    command.stdin(std::fs::File::open(&input).unwrap());
    assert!(command.stderr(Stdio::null()).status().unwrap().success());
    let mut bob = node.connect().await;
    bob.user_join(json!({"name": "bob"})).await;
    bob.join("ops").await;
    for n in LONG_MESSAGES..MESSAGES {
        bob.say("ops", &format!("{n:04} short")).await;
    }
    let last = [
        "send",
        "--node",
        &address,
        "--room",
        "ops",
        "a **bold** <script>",
    ];
    space.run("chat", &last).assert_success();

    let export = |more: &[&str]| {
        let arguments = [&["export", "--node", &address][..], more].concat();
        space.run("chat", &arguments)
    };
    let written = export(&[]).out;
    let frames = written
        .lines()
        .map(|line| serde_json::from_str(line).unwrap());
    let frames: Vec<Value> = frames.collect();
    assert_eq!(frames[0]["rooms"][0]["room"], "ops");
    let texts = frames[1..]
        .iter()
        .map(|frame| frame["text"].as_str().unwrap());
    let numbers: Vec<&str> = texts.map(|text| text.get(..4).unwrap()).collect();
    let wanted = (0..MESSAGES).map(|n| format!("{n:04}"));
    assert_eq!(numbers[..MESSAGES], wanted.collect::<Vec<_>>());
    assert_eq!(numbers.len(), MESSAGES + 1);

    let page = export(&["--room", "ops", "--format", "html"]).out;
    assert!(page.contains("<p>a <strong>bold</strong> &lt;script&gt;</p>"));
    export(&["--room", "opps"]).assert_error(1, &["there is no room opps"]);
    let wait = space.run("chat", &["status", "--wait", "--node", &address]);
    assert!(wait.assert_success().contains("up"));
}
