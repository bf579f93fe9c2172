//! Lines from an IRC client, before and after it has registered, and a text on its way to the client.

#[allow(dead_code)]
#[path = "../../../src/irc/test_client.rs"]
mod test_client;

use chat_irc::{frame_cache, line, translator};
use serde_json::json;

use self::test_client::{TestClient, message, sent};

const CAPABILITIES: &str = "batch draft/multiline draft/message-redaction echo-message labeled-response message-tags server-time";

pub fn run(input: &[u8]) {
    let mut member = TestClient::in_ops(["", CAPABILITIES][input.len() % 2]);
    member.frame(message(11, &String::from_utf8_lossy(input)));
    for mut client in [TestClient::connect(true), member] {
        for line in input.split_inclusive(|byte| *byte == b'\n') {
            client.write_bytes(line);
            client.serve(|request| match request["type"].as_str() {
                Some("send") => sent(request),
                _ => json!({"type": "error", "code": "forbidden", "message": request.to_string()}),
            });
            client.wait(1);
            client
                .output()
                .split_terminator("\r\n")
                .for_each(check_line);
        }
    }
}

fn check_line(text: &str) {
    let after_tags = text
        .strip_prefix('@')
        .and_then(|it| it.split_once(' '))
        .map_or(text, |it| it.1);
    assert!(after_tags.len() + 2 <= line::SENT_BYTES_MAX, "{text:?}");
    assert!(!text.contains(['\0', '\r', '\n']), "{text:?}");
    assert!(line::Command::parse(text.as_bytes()).is_some(), "{text:?}");
}
