//! Checks `docs/PROTOCOL.md` against the code: its examples are valid frames, and it has every error code and the
//! right limits. Also compares `docs/reference/REQUESTS.md` with the tables; `CHAT_BLESS=1` writes that page instead.

mod reference;

use std::path::Path;

use serde_json::Value;

use super::error::ErrorCode;
use super::{Response, decode::decode};

/// The text above this line of `REQUESTS.md` is written by hand.
const MARK: &str =
    "<!-- The rest is generated: CHAT_BLESS=1 cargo test -p chat-protocol reference -->\n";

#[test]
fn the_reference_of_requests_is_up_to_date() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/reference/REQUESTS.md");
    let page = std::fs::read_to_string(&path).unwrap();
    let (introduction, stored) = page.split_once(MARK).unwrap();
    let generated = reference::generate();
    if std::env::var_os("CHAT_BLESS").is_some() {
        std::fs::write(path, [introduction, MARK, &generated].concat()).unwrap();
    } else {
        assert!(
            stored == generated,
            "REQUESTS.md is outdated: run CHAT_BLESS=1 cargo test -p chat-protocol reference"
        );
    }
}

fn page() -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/PROTOCOL.md");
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
        let written_back = Response::decode(example)
            .ok()
            .and_then(|frame| serde_json::from_slice::<Value>(&frame.encode()).ok());
        let from_server = written_back.as_ref() == Some(&as_written);
        let from_client = decode(example);
        assert!(
            from_server || from_client.is_ok(),
            "neither side says {example}: {from_client:?}"
        );
    }
}

#[test]
fn the_protocol_page_documents_every_error_code() {
    let page = page();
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

fn numbers_of_limit(table: &str, limit: &str) -> Vec<usize> {
    let start = format!("| {limit}");
    let row = table.lines().find(|row| row.starts_with(&start));
    let cell = row
        .expect(limit)
        .split('|')
        .nth(2)
        .unwrap()
        .replace(',', "");
    cell.split(' ')
        .filter_map(|word| word.parse().ok())
        .collect()
}

#[test]
fn the_table_of_limits_has_the_values_of_the_code() {
    use super::limits::*;
    let page = page();
    let (_, section) = page.split_once("## 9. Limits").unwrap();
    for (limit, values) in [
        ("client line", &[LINE_BYTES_MAX / 1024][..]),
        ("server line", &[SERVER_LINE_BYTES_MAX >> 20]),
        ("JSON depth", &[JSON_DEPTH_MAX]),
        (
            "`re`, nonce, emoji",
            &[RE_BYTES_MAX, NONCE_BYTES_MAX, EMOJI_BYTES_MAX],
        ),
        ("origins in a `since`", &[SINCE_ORIGINS_MAX]),
        ("text", &[TEXT_CHARS_MAX]),
        ("topic", &[TOPIC_CHARS_MAX]),
        ("user name", &[NAME_CHARS_MAX, ROOM_CHARS_MAX]),
        ("description of a device", &[DEVICE_CHARS_MAX]),
        ("query", &[QUERY_CHARS_MAX, QUERY_TERMS_MAX]),
        ("reactions", &[REACTIONS_MAX, REACTIONS_BYTES_MAX / 1024]),
        ("page of history", &[HISTORY_MAX, PAGE_BYTES / 1024]),
        ("page of the audit log", &[AUDIT_PAGE_MAX]),
        ("users in `room`", &[ROOM_USERS_LISTED]),
        (
            "unread messages",
            &[UNREAD_MAX as usize, THREAD_REPLIES_COUNTED as usize],
        ),
        ("keywords", &[KEYWORDS_MAX, KEYWORD_CHARS_MAX]),
        ("ignored people", &[IGNORED_MAX]),
        (
            "notification devices and addresses",
            &[TARGETS_MAX, TARGET_URL_BYTES_MAX],
        ),
        ("pause of notifications", &[PAUSE_MINUTES_MAX as usize]),
        ("mails with a code", &[MAIL_CODES_PER_DAY]),
        ("full name", &[FULL_NAME_CHARS_MAX, STATUS_CHARS_MAX]),
        ("people in a conversation", &[CONVERSATION_PEOPLE_MAX]),
        ("rooms of a session", &[SESSION_ROOMS_MAX]),
        (
            "connections of an address to a node",
            &[ADDRESS_CONNECTIONS_MAX],
        ),
        (
            "connections of an address to a bridge",
            &[ADDRESS_WEB_CONNECTIONS_MAX],
        ),
        ("sessions of a bridge", &[super::bridge::LINK_SESSIONS_MAX]),
        (
            "password",
            &[super::password::PASSWORD_CHARS_MIN, PASSWORD_BYTES_MAX],
        ),
        ("first passwords", &[FIRST_PASSWORDS_PER_DAY as usize]),
        ("devices of a member", &[DEVICES_MAX]),
        ("sign-ins after", &[ABANDONED_DEVICE_SIGN_INS]),
        ("changes by a member", &[MEMBER_DECISIONS_PER_DAY]),
        (
            "changes by a guest",
            &[GUEST_DECISIONS_PER_DAY, ALL_GUESTS_DECISIONS_PER_DAY],
        ),
        ("new names", &[RENAMES_PER_DAY]),
        ("new settings", &[SETTINGS_PER_DAY]),
        ("new passwords", &[PASSWORD_CHANGES_PER_DAY]),
        ("deletions", &[DELETIONS_PER_DAY]),
        (
            "invitation",
            &[
                INVITATION_USES_MAX as usize,
                INVITATION_DAYS_MAX as usize,
                INVITATION_ROOMS_MAX,
            ],
        ),
        ("rooms of an app", &[APP_ROOMS_MAX]),
        ("mute", &[MUTE_MINUTES_MAX as usize]),
    ] {
        assert_eq!(numbers_of_limit(section, limit), values, "{limit}");
    }
}
