//! Bytes on the client port: telnet's commands, the division into lines, and each line as a frame and as typed text.

use chat_node::text_mode::TextMode;
use chat_protocol::decode::decode;
use chat_protocol::line::{Line, LineBuffer};
use chat_protocol::{Response, Ts};
use jiff::tz::TimeZone;
use serde_json::{Value, json};

/// Far below the node's limit, so that the fuzzer exceeds it.
const LINE_BYTES_MAX: usize = 300;

pub fn run(input: &[u8]) {
    let lines = split(input, usize::MAX);
    assert_eq!(lines, split(input, 1), "the lines depend on the packets");
    let mut mode = TextMode::new(TimeZone::UTC, Ts(0));
    let mut screen = Vec::new();
    for line in lines {
        let Line::Text(line) = line else { continue };
        let _ = decode(&line);
        mode.typed(&line, &mut screen);
        while let Some(request) = mode.next_request() {
            let mut frame = answer(&json!(request.frame));
            frame["re"] = json!(request.re);
            mode.frame(&Response::decode(&frame.to_string()).unwrap(), &mut screen);
        }
    }
    mode.pause_is_over(&mut screen);
    let screen = String::from_utf8(screen).unwrap().replace("\r\n", "");
    assert!(
        !screen.contains(|c: char| c.is_control() && c != '\t'),
        "{screen:?}"
    );
}

fn split(input: &[u8], packet_bytes: usize) -> Vec<Line> {
    let mut buffer = LineBuffer::new(LINE_BYTES_MAX);
    let mut lines = Vec::new();
    for mut packet in input.chunks(packet_bytes) {
        lines.extend(std::iter::from_fn(|| buffer.next(&mut packet)));
    }
    lines
}

/// Lets the person into the chat and its rooms. Rejects all other requests, with their text.
fn answer(request: &Value) -> Value {
    match request["type"].as_str() {
        Some("user_join") => json!({
            "type": "session", "user": "ann", "uid": "ann1", "guest": true, "role": "user", "token": "t", "node": "n1",
        }),
        Some("join") => json!({
            "type": "room", "room": request["room"], "topic": "", "private": false, "total": 0, "users": [],
            "messages": [], "more": false, "since": {}, "read": {},
        }),
        _ => json!({"type": "error", "code": "forbidden", "message": request.to_string()}),
    }
}
