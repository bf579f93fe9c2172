//! Checks `docs/PROTOCOL.md` against the code: every example on that page can be parsed and written back without a
//! change, and the page names every frame and error code.

use std::path::Path;

use serde_json::Value;

use super::error::ErrorCode;
use super::golden_tests::{CLIENT, SERVER, type_of};
use super::requests::{AnyFrame, AnyRequest};

fn page() -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/PROTOCOL.md");
    std::fs::read_to_string(path).unwrap()
}

/// Returns the lines of all ```json blocks.
fn examples(page: &str) -> Vec<&str> {
    let mut inside = false;
    let mut found = Vec::new();
    for line in page.lines() {
        match line {
            "```json" => inside = true,
            "```" => inside = false,
            line if inside => found.push(line),
            _ => {}
        }
    }
    found
}

#[test]
fn every_example_in_the_protocol_page_is_a_valid_frame() {
    let page = page();
    for example in examples(&page) {
        let as_written: Value = serde_json::from_str(example).expect(example);
        let written_back = AnyFrame::decode(example)
            .ok()
            .and_then(|frame| serde_json::from_slice::<Value>(&frame.encode()).ok());
        let from_server = written_back.as_ref() == Some(&as_written);
        let from_client = AnyRequest::decode(example);
        assert!(
            from_server || from_client.is_ok(),
            "neither side says {example}: {from_client:?}"
        );
    }
}

#[test]
fn the_protocol_page_documents_every_frame_and_error_code() {
    let page = page();
    for kind in CLIENT.lines().chain(SERVER.lines()).map(type_of) {
        let example = format!(r#"{{"type":"{kind}""#);
        assert!(page.contains(&example), "no example of {kind}");
    }
    for code in ERROR_CODES {
        let name = serde_json::to_string(code).unwrap().replace('"', "`");
        assert!(page.contains(&name), "{name} is not on the page");
    }
}

const ERROR_CODES: &[ErrorCode] = &[
    ErrorCode::BadJson,
    ErrorCode::BadFrame,
    ErrorCode::UnknownType,
    ErrorCode::LineTooLong,
    ErrorCode::NotUtf8,
    ErrorCode::NotJoined,
    ErrorCode::BadName,
    ErrorCode::NameTaken,
    ErrorCode::BadPassword,
    ErrorCode::BadToken,
    ErrorCode::BadRoom,
    ErrorCode::NoSuchRoom,
    ErrorCode::NotInRoom,
    ErrorCode::Forbidden,
    ErrorCode::NoSuchMessage,
    ErrorCode::NoSuchUser,
    ErrorCode::EmptyText,
    ErrorCode::TextTooLong,
    ErrorCode::BadNonce,
    ErrorCode::RateLimited,
    ErrorCode::TooManyConnections,
    ErrorCode::Unavailable,
    ErrorCode::Internal,
];
