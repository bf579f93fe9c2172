//! Checks the protocol against the recorded lines in `tests/golden/`: parsing a line and writing it back must give the
//! same fields (for a server's line, the same bytes), and every frame type must have a line.
//!
//! A new frame needs a line there and nothing here. If you have to change an existing line, you have changed the
//! protocol.

use std::collections::BTreeSet;

use ts_rs::TS;

use super::decode::decode;
use super::requests::{RIGHTS, Right};
use super::server::{CloseReason, Role};
use super::{Claim, ClientFrame, ErrorCode, HistoryRange, Response, ServerFrame};

pub(super) const CLIENT: &str = include_str!("../../tests/golden/client.jsonl");
pub(super) const SERVER: &str = include_str!("../../tests/golden/server.jsonl");

/// Defines a function that returns the name of a value's enum variant, and a list of all variant names. The macro call
/// must list every variant, or it does not compile.
macro_rules! named {
    ($name:ident, $all:ident, $type:ident: $($variant:ident),+ $(,)?) => {
        fn $name(value: &$type) -> &'static str {
            match value {
                $($type::$variant { .. } => stringify!($variant),)+
            }
        }
        const $all: &[&str] = &[$(stringify!($variant)),+];
    };
}

named!(claim, CLAIMS, Claim: Name, Token, Ticket);

named!(range, RANGES, HistoryRange: Newest, Before, After, UpTo, Since);

named!(code, CODES, ErrorCode:
    BadJson, BadFrame, UnknownType, LineTooLong, NotUtf8, NotJoined, BadName, NameTaken,
    BadPassword, BadToken, BadRoom, NoSuchRoom, NotInRoom, Forbidden, NoSuchMessage, NoSuchUser,
    EmptyText, TextTooLong, BadNonce, RateLimited, TooManyConnections, Unavailable, Internal,
);

named!(reason, REASONS, CloseReason:
    Quit, ShuttingDown, Kicked, Banned, Flood, TooManyConnections, Replaced,
);

named!(role, ROLES, Role: User, Admin);

/// Returns the type of a recorded line, which is its first field.
pub(super) fn type_of(line: &str) -> &str {
    line.split('"').nth(3).unwrap()
}

/// The enum variants that occurred in the recorded lines.
#[derive(Default)]
struct SeenVariants(BTreeSet<&'static str>);

impl SeenVariants {
    fn assert_all(&self, names: &[&str]) {
        for name in names {
            assert!(self.0.contains(name), "no golden line for {name}");
        }
    }
}

#[test]
fn every_client_frame_has_a_golden_line_that_survives_decoding_and_encoding() {
    let mut claims = SeenVariants::default();
    let mut ranges = SeenVariants::default();
    for line in CLIENT.lines() {
        let request = decode(line).unwrap_or_else(|rejected| panic!("{line}: {rejected:?}"));
        let written = String::from_utf8(request.encode()).unwrap();
        // The order of fields does not matter.
        let fields = |text: &str| serde_json::from_str::<serde_json::Value>(text).unwrap();
        assert_eq!(fields(&written), fields(line));
        assert!(written.ends_with("}\n"));
        let row = (type_of(line), request.frame.rule().right);
        assert!(RIGHTS.contains(&row), "{line} has another row in the table");
        match &request.frame {
            ClientFrame::UserJoin { claim: said, .. } => claims.0.insert(claim(said)),
            ClientFrame::History { range: said, .. } => ranges.0.insert(range(said)),
            _ => true,
        };
    }
    claims.assert_all(CLAIMS);
    ranges.assert_all(RANGES);
    let types = SeenVariants(CLIENT.lines().map(type_of).collect());
    types.assert_all(&Vec::from_iter(RIGHTS.iter().map(|(name, _)| *name)));
}

#[test]
fn every_server_frame_has_a_golden_line_that_survives_decoding_and_encoding() {
    let mut codes = SeenVariants::default();
    let mut reasons = SeenVariants::default();
    let mut roles = SeenVariants::default();
    for line in SERVER.lines() {
        let frame = Response::decode(line).unwrap_or_else(|error| panic!("{line}: {error}"));
        let written = String::from_utf8(frame.encode()).unwrap();
        assert_eq!(written, format!("{line}\n"));
        match &frame.frame {
            ServerFrame::Error(error) => codes.0.insert(code(&error.code)),
            ServerFrame::Disconnect(close) => reasons.0.insert(reason(&close.reason)),
            ServerFrame::Session(session) => roles.0.insert(role(&session.role)),
            _ => true,
        };
    }
    codes.assert_all(CODES);
    reasons.assert_all(REASONS);
    roles.assert_all(ROLES);
    let types = SeenVariants(SERVER.lines().map(type_of).collect());
    let declaration = ServerFrame::decl(&ts_rs::Config::new());
    let names = declaration.split(r#""type": ""#).skip(1);
    types.assert_all(&Vec::from_iter(
        names.filter_map(|rest| rest.split('"').next()),
    ));
}

#[test]
fn only_the_listed_requests_work_before_signing_in() {
    let open = RIGHTS.iter().filter(|(_, right)| *right == Right::Anybody);
    let names: Vec<&str> = open.map(|(name, _)| *name).collect();
    // The operator of an invite-only chat may have no account. The handlers of the last three check the rights.
    let expected = "user_join one_time_code ping keep_alive quit ticket team stats fitness node_state alarm_counts \
                    health extra_figures load_history";
    assert_eq!(names.join(" "), expected);
}

#[test]
fn unknown_fields_in_frames_are_ignored() {
    for line in SERVER.lines() {
        let later = format!("{},\"later\":{{\"x\":[1]}}}}", &line[..line.len() - 1]);
        let frame = Response::decode(&later).unwrap_or_else(|error| panic!("{later}: {error}"));
        assert_eq!(frame, Response::decode(line).unwrap());
    }
    for line in CLIENT.lines() {
        let later = format!("{},\"later\":{{\"x\":[1]}}}}", &line[..line.len() - 1]);
        assert_eq!(decode(&later).unwrap(), decode(line).unwrap());
    }
}

#[test]
fn a_line_cut_anywhere_is_refused_and_never_panics() {
    for line in CLIENT.lines() {
        for at in (0..line.len()).filter(|at| line.is_char_boundary(*at)) {
            assert!(decode(&line[..at]).is_err(), "{}", &line[..at]);
        }
    }
    for line in SERVER.lines() {
        for at in (0..line.len()).filter(|at| line.is_char_boundary(*at)) {
            assert!(Response::decode(&line[..at]).is_err(), "{}", &line[..at]);
        }
    }
}
