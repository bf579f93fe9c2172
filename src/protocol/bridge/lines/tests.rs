use proptest::prelude::*;

use super::*;

fn held() -> VersionVector {
    [(Origin::parse("n1-4f2a").unwrap(), 153)]
        .into_iter()
        .collect()
}

fn lobby() -> RoomName {
    RoomName::parse("lobby").unwrap()
}

fn place() -> Option<EventPosition> {
    Some(EventPosition {
        origin: Origin::parse("n1-4f2a").unwrap(),
        seq: 154,
    })
}

#[test]
fn every_line_from_a_bridge_is_encoded_and_decoded_correctly() {
    let id = 7;
    let json = r#"{"type":"ping"}"#;
    let address = "2001:db8::1".parse().unwrap();
    let open = |secure| ToNode::Open {
        id,
        address,
        secure,
    };
    for (line, expected) in [
        (open(false), "o7 2001:db8::1"),
        (open(true), "o7 2001:db8::1 secure"),
        (ToNode::Frame { id, json }, r#"s7 {"type":"ping"}"#),
        (
            ToNode::Resume {
                ids: vec![7, 8],
                room: lobby(),
                held: held(),
            },
            r#"j7,8 lobby {"n1-4f2a":153}"#,
        ),
        (
            ToNode::ResumeDirect { id, held: held() },
            r#"d7 {"n1-4f2a":153}"#,
        ),
        (ToNode::Gone { id }, "x7"),
        (ToNode::Ping { number: 7 }, "p7"),
        (ToNode::Figures { number: 7 }, "f7"),
        (
            ToNode::Certificate {
                number: 1,
                expires: 1_798_761_600,
            },
            "t1 1798761600",
        ),
        (
            ToNode::PublicUrl {
                number: 1,
                url: "https://chat.example/",
            },
            "u1 https://chat.example/",
        ),
    ] {
        let mut bytes = Vec::new();
        line.write(&mut bytes);
        assert_eq!(bytes, format!("{expected}\n").into_bytes());
        assert_eq!(ToNode::read(expected), Some(line));
    }
}

#[test]
fn every_line_from_a_node_is_encoded_and_decoded_correctly() {
    let handle = 3;
    let id = 7;
    let json = r#"{"type":"pong"}"#;
    let direct = |ids: &[SessionId], place| ToBridge::Direct {
        ids: ids.to_vec(),
        place,
        json,
    };
    let room = |except: &[SessionId], place| ToBridge::Room {
        handle,
        except: except.to_vec(),
        place,
        json,
    };
    for (line, expected) in [
        (direct(&[7], None), r#"s7 {"type":"pong"}"#),
        (
            direct(&[7, 8], place()),
            r#"s7,8 154:n1-4f2a {"type":"pong"}"#,
        ),
        (
            ToBridge::Handle {
                handle,
                room: lobby(),
                held: held(),
            },
            r#"n3 lobby {"n1-4f2a":153}"#,
        ),
        (ToBridge::Entered { handle, id }, "m3 7"),
        (ToBridge::Left { handle, id }, "l3 7"),
        (room(&[], None), r#"r3 {"type":"pong"}"#),
        (
            room(&[7, 8], place()),
            r#"r3!7,8 154:n1-4f2a {"type":"pong"}"#,
        ),
        (
            ToBridge::Held {
                handle,
                held: held(),
            },
            r#"v3 {"n1-4f2a":153}"#,
        ),
        (
            ToBridge::HeldDirect { id, held: held() },
            r#"d7 {"n1-4f2a":153}"#,
        ),
        (ToBridge::Closed { id }, "c7"),
        (
            ToBridge::Pong {
                number: 7,
                closed: false,
            },
            "p7",
        ),
        (
            ToBridge::Pong {
                number: 7,
                closed: true,
            },
            "p7 closed",
        ),
        (
            ToBridge::Figures { number: 7, json },
            r#"f7 {"type":"pong"}"#,
        ),
    ] {
        let mut bytes = Vec::new();
        line.write(&mut bytes);
        assert_eq!(bytes, format!("{expected}\n").into_bytes());
        assert_eq!(ToBridge::read(expected), Some(line));
    }
}

#[test]
fn malformed_bridge_and_node_lines_are_refused() {
    for bad in [
        "",
        "s",
        "s7",
        "s7 ",
        "s7 ping",
        "s+7 {}",
        "s99999999999 {}",
        "o7",
        "o7 nowhere",
        "j7 lobby",
        "j7 # {}",
        "j7 lobby []",
        "x7 8",
        "p",
        "f7 {}",
        "u1",
        "z7",
        "ä7",
        "d7 {\"a\":-1}",
    ] {
        assert_eq!(ToNode::read(bad), None, "{bad:?}");
    }
    for bad in [
        "",
        "s7, {}",
        "s7,x {}",
        "s7 1:n1-4f2a",
        "s7 x:n1-4f2a {}",
        "s7 1: {}",
        "r3 x",
        "r3! {}",
        "r3!7 +1:n {}",
        "r3x {}",
        "m3",
        "m3 x",
        "n3 lobby",
        "v3 []",
        "c7 x",
        "c",
        "f7",
    ] {
        assert_eq!(ToBridge::read(bad), None, "{bad:?}");
    }
}

proptest! {
    #[test]
    fn hostile_text_never_panics(line in "[a-z]?[0-9,!: {}\"a-zä\u{7f}-]{0,40}") {
        let _ = ToNode::read(&line);
        let _ = ToBridge::read(&line);
    }

    #[test]
    fn any_text_at_all_never_panics(line in "\\PC{0,60}") {
        let _ = ToNode::read(&line);
        let _ = ToBridge::read(&line);
    }
}
