//! Checks the protocol against the recorded lines in `tests/golden/`: parsing a line and writing it back must give the
//! same fields (for a server's line, the same bytes), and every frame type must have a line.
//!
//! If you add a frame type, list its variant in this file and add a recorded line for it. Until then, this file does
//! not compile and the tests fail. If you have to change an existing line, you have changed the protocol.

use std::collections::BTreeSet;

use super::client::{Claim, ClientFrame, HistoryRange};
use super::decode::decode;
use super::error::ErrorCode;
use super::server::{CloseReason, Role, ServerFrame};

const CLIENT: &str = include_str!("../../tests/golden/client.jsonl");
const SERVER: &str = include_str!("../../tests/golden/server.jsonl");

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

named!(client_frame, CLIENT_FRAMES, ClientFrame:
    UserJoin, Join, Leave, Send, Edit, Delete, React, Topic, History, Typing, Read, Search, Rooms,
    Who, Away, Ping, Stats, Quit, RemoveRoom, Account, UserJoinWithDevice,
);

named!(claim, CLAIMS, Claim: Name, Token, Ticket);

named!(range, RANGES, HistoryRange: Newest, Before, After, UpTo, Since);

named!(server_frame, SERVER_FRAMES, ServerFrame:
    Connect, Session, Room, Ok, UserJoin, UserLeave, UserListUpdate, Away, Renamed, Rooms, Topic,
    Sent, NewMessage, MessageUpdate, History, Gap, Typing, Read, Results, Pong, Stats, Disconnect,
    Error, Account,
);

named!(code, CODES, ErrorCode:
    BadJson, BadFrame, UnknownType, LineTooLong, NotUtf8, NotJoined, BadName, NameTaken,
    BadPassword, BadToken, BadRoom, NoSuchRoom, NotInRoom, Forbidden, NoSuchMessage, NoSuchUser,
    EmptyText, TextTooLong, BadNonce, RateLimited, TooManyConnections, Unavailable, Internal,
);

named!(reason, REASONS, CloseReason:
    Quit, ShuttingDown, Kicked, Banned, Flood, TooManyConnections, Replaced,
);

named!(role, ROLES, Role: User, Admin);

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
    let (mut frames, mut claims, mut ranges) = (
        SeenVariants::default(),
        SeenVariants::default(),
        SeenVariants::default(),
    );
    for line in CLIENT.lines() {
        let request = decode(line).unwrap_or_else(|rejected| panic!("{line}: {rejected:?}"));
        let written = String::from_utf8(request.encode()).unwrap();
        // The order of fields does not matter.
        let fields = |text: &str| serde_json::from_str::<serde_json::Value>(text).unwrap();
        assert_eq!(fields(&written), fields(line));
        assert!(written.ends_with("}\n"));
        frames.0.insert(client_frame(&request.frame));
        match &request.frame {
            ClientFrame::UserJoin { claim: said, .. } => claims.0.insert(claim(said)),
            ClientFrame::History { range: said, .. } => ranges.0.insert(range(said)),
            _ => true,
        };
    }
    frames.assert_all(CLIENT_FRAMES);
    claims.assert_all(CLAIMS);
    ranges.assert_all(RANGES);
}

#[test]
fn every_server_frame_has_a_golden_line_that_survives_decoding_and_encoding() {
    let (mut frames, mut codes) = (SeenVariants::default(), SeenVariants::default());
    let (mut reasons, mut roles) = (SeenVariants::default(), SeenVariants::default());
    for line in SERVER.lines() {
        let frame = ServerFrame::decode(line).unwrap_or_else(|error| panic!("{line}: {error}"));
        let written = String::from_utf8(frame.encode()).unwrap();
        assert_eq!(written, format!("{line}\n"));
        frames.0.insert(server_frame(&frame));
        match &frame {
            ServerFrame::Error(error) => codes.0.insert(code(&error.code)),
            ServerFrame::Disconnect(close) => reasons.0.insert(reason(&close.reason)),
            ServerFrame::Session(session) => roles.0.insert(role(&session.role)),
            _ => true,
        };
    }
    frames.assert_all(SERVER_FRAMES);
    codes.assert_all(CODES);
    reasons.assert_all(REASONS);
    roles.assert_all(ROLES);
}

#[test]
fn unknown_fields_in_frames_are_ignored() {
    for line in SERVER.lines() {
        let later = format!("{},\"later\":{{\"x\":[1]}}}}", &line[..line.len() - 1]);
        let frame = ServerFrame::decode(&later).unwrap_or_else(|error| panic!("{later}: {error}"));
        assert_eq!(frame, ServerFrame::decode(line).unwrap());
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
            assert!(ServerFrame::decode(&line[..at]).is_err(), "{}", &line[..at]);
        }
    }
}
