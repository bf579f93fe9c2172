use super::*;
use crate::fact::{Author, Change, Rank};
use crate::presence::UserRecord;
use crate::soft::SoftRow;
use crate::text::Text;
use crate::{MessageId, Nonce, RoomName};
use proptest::prelude::*;

fn message(text: &str) -> Arc<Event> {
    Arc::new(Event {
        origin: Origin::parse("n1-4f2a").unwrap(),
        seq: 154,
        ts: Ts(1_763_800_000_000_000),
        room: RoomKey::Room(RoomName::parse("lobby").unwrap()),
        uid: Uid::parse("k7q2m4").unwrap(),
        name: UserName::parse("alice").unwrap(),
        nonce: Nonce::parse("5b1c").unwrap(),
        body: Body::Message {
            text: Text::parse(text).unwrap(),
            reply_to: Some(MessageId::parse("k7q2m4.1").unwrap()),
        },
    })
}

fn vector() -> VersionVector {
    [(Origin::parse("n1-4f2a").unwrap(), 154)]
        .into_iter()
        .collect()
}

fn fact() -> Fact {
    let uid = Uid::parse("k7q2m4").unwrap();
    Fact {
        origin: Origin::parse("n1-4f2a").unwrap(),
        seq: 3,
        ts: Ts(5),
        knew: vector(),
        by: Author::Machine,
        why: "the first".to_owned(),
        changes: vec![Change::Rank {
            uid,
            rank: Rank::Owner,
        }]
        .into(),
    }
}

fn soft_page() -> SoftPage {
    let room = RoomName::parse("lobby").unwrap();
    let uid = Uid::parse("k7q2m4").unwrap();
    let user = UserRecord {
        uid: uid.clone(),
        name: UserName::parse("alice").unwrap(),
        claimed_at: Ts(1),
        last_seen: Ts(2),
    };
    let origin = Origin::parse("n1-4f2a").unwrap();
    let read = SoftRow::Read {
        uid,
        room: RoomKey::Room(room.clone()),
        origin,
        seq: 7,
    };
    SoftPage {
        rows: vec![SoftRow::Room { room }, SoftRow::User(user), read],
        rev: 9,
        more: true,
    }
}

/// Returns one frame of each type.
fn frames() -> Vec<PeerFrame> {
    let origin = Origin::parse("n1-4f2a").unwrap();
    vec![
        PeerFrame::Hello(Box::new(Hello {
            protocol: PEER_PROTOCOL,
            node: "n1".to_owned(),
            incarnation: Incarnation(u64::MAX),
            origin: origin.clone(),
            client_address: "127.0.0.1:9001".to_owned(),
            peer_address: "127.0.0.1:9999".to_owned(),
            dial: 3,
            time: Ts(1),
            server: "chat/0.8.0".to_owned(),
            started: Ts(5),
            known: vec!["127.0.0.1:9998".to_owned()],
            facts: true,
        })),
        PeerFrame::Known {
            addresses: vec!["127.0.0.1:9998".to_owned()],
        },
        PeerFrame::Leaving {},
        PeerFrame::Vector {
            held: vector(),
            linked: vec![origin.clone()],
        },
        PeerFrame::Push {
            events: vec![message("hello")],
        },
        PeerFrame::Stored { held: vector() },
        PeerFrame::Pull {
            origin: origin.clone(),
            after: 3,
            limit: 100,
        },
        PeerFrame::Range {
            origin,
            after: 153,
            events: vec![message("hello")],
            held: 160,
        },
        PeerFrame::Piece(Piece {
            origin: Origin::parse("n1-4f2a").unwrap(),
            after: 0,
            up_to: 153,
            hash: "00ff".to_owned(),
        }),
        PeerFrame::Beat {
            presence: PresencePlace {
                incarnation: u64::MAX,
                number: 4,
            },
            soft: 12,
            facts: vector(),
            public_url: Some("https://chat.example/".to_owned()),
        },
        PeerFrame::FactsAsk { held: vector() },
        PeerFrame::Facts {
            facts: vec![Arc::new(fact())],
            more: true,
        },
        PeerFrame::PresenceAsk {},
        PeerFrame::PresenceAll(PresenceSnapshot::default()),
        PeerFrame::Presence(PresenceChanges {
            place: PresencePlace::default(),
            changes: vec![],
        }),
        PeerFrame::SoftAsk { since: 3 },
        PeerFrame::Soft(soft_page()),
        PeerFrame::Typing {
            room: RoomKey::Room(RoomName::parse("lobby").unwrap()),
            uid: Uid::parse("k7q2m4").unwrap(),
            name: UserName::parse("alice").unwrap(),
            on: true,
        },
        PeerFrame::StatsAsk { id: 7 },
        PeerFrame::StatsAnswer {
            id: 7,
            figures: Box::default(),
        },
        PeerFrame::Ping { sent: 5 },
        PeerFrame::Pong {
            sent: 5,
            time: Ts(9),
        },
    ]
}

#[test]
fn every_peer_frame_is_decoded_as_it_was_encoded() {
    let mut buffer = PeerBuffer::default();
    let frames = frames();
    for frame in &frames {
        buffer.space().extend_from_slice(&frame.encode().unwrap());
    }
    for frame in &frames {
        let json = buffer.next_frame().unwrap().unwrap();
        assert_eq!(PeerFrame::decode(&json).unwrap().as_ref(), Some(frame));
    }
    assert!(buffer.next_frame().unwrap().is_none());
}

#[test]
fn every_frame_type_is_listed() {
    let type_of = |frame: &PeerFrame| match serde_json::to_value(frame).unwrap() {
        serde_json::Value::Object(object) => object.keys().next().unwrap().clone(),
        other => panic!("{other}"),
    };
    assert_eq!(
        frames().iter().map(type_of).collect::<Vec<_>>(),
        FRAME_TYPES
    );
}

#[test]
fn peer_frames_keep_the_json_format_of_older_nodes() {
    for (frame, line) in [
        (
            PeerFrame::Vector {
                held: vector(),
                linked: vec![],
            },
            r#"{"vector":{"held":{"n1-4f2a":154},"linked":[]}}"#,
        ),
        (
            PeerFrame::Push {
                events: vec![message("hello")],
            },
            r#"{"push":{"events":[{"origin":"n1-4f2a","seq":154,"ts":1763800000000000,"room":"lobby","uid":"k7q2m4","name":"alice","nonce":"5b1c","body":{"kind":"message","text":"hello","reply_to":"k7q2m4.1"}}]}}"#,
        ),
    ] {
        assert_eq!(serde_json::to_string(&frame).unwrap(), line);
    }
}

#[test]
fn unknown_peer_frames_and_fields_from_newer_nodes_are_ignored() {
    assert_eq!(PeerFrame::decode(br#"{"song":{"x":[1]}}"#).unwrap(), None);
    let pull = br#"{"pull":{"origin":"a-1","after":3,"limit":4,"colour":"red"}}"#;
    assert!(matches!(
        PeerFrame::decode(pull),
        Ok(Some(PeerFrame::Pull { after: 3, .. }))
    ));
}

#[test]
fn malformed_peer_frames_are_refused() {
    for bad in [
        &b""[..],
        b"{}",
        b"[]",
        b"null",
        b"\xff\xfe",
        br#"{"pull":{"origin":"a-1"}}"#,
        br#"{"push":{"events":[{"origin":""}]}}"#,
        br#"{"ping":{"sent":1},"pong":{"sent":1,"time":1}}"#,
    ] {
        assert!(
            PeerFrame::decode(bad).is_err(),
            "{}",
            String::from_utf8_lossy(bad)
        );
    }
    assert!(PeerFrame::decode("[".repeat(100_000).as_bytes()).is_err());
}

#[test]
fn a_frame_of_4_mib_passes_and_one_more_byte_does_not() {
    let mut buffer = PeerBuffer::default();
    buffer
        .space()
        .extend_from_slice(&(PEER_FRAME_BYTES_MAX as u32).to_be_bytes());
    assert!(buffer.next_frame().unwrap().is_none());
    assert!(
        buffer.space().capacity() < 64 * 1024,
        "a length alone took memory"
    );
    let mut buffer = PeerBuffer::default();
    buffer
        .space()
        .extend_from_slice(&(PEER_FRAME_BYTES_MAX as u32 + 1).to_be_bytes());
    assert!(buffer.next_frame().is_err());
    let long = PeerFrame::Known {
        addresses: vec!["x".repeat(PEER_FRAME_BYTES_MAX)],
    };
    assert!(matches!(long.encode(), Err(PeerFrameError::TooLong(_))));
}

proptest! {
    #[test]
    fn an_encoded_event_is_never_longer_than_its_estimated_size(text in "[\u{0}-\u{ff}😀\"\\\\]{1,300}x") {
        let event = message(&text);
        let bytes = serde_json::to_vec(&*event).unwrap().len();
        prop_assert!(bytes <= event_bytes_max(&event));
    }

    #[test]
    fn damaged_bytes_never_panic(which in 0..FRAME_TYPES.len(), at in any::<prop::sample::Index>(), byte: u8) {
        let mut bytes = frames()[which].encode().unwrap().to_vec();
        let at = at.index(bytes.len());
        bytes[at] = byte;
        let mut buffer = PeerBuffer::default();
        buffer.space().extend_from_slice(&bytes);
        while let Ok(Some(json)) = buffer.next_frame() {
            let _ = PeerFrame::decode(&json);
        }
    }

    #[test]
    fn noise_never_panics(bytes: Vec<u8>) {
        let mut buffer = PeerBuffer::default();
        buffer.space().extend_from_slice(&bytes);
        while let Ok(Some(json)) = buffer.next_frame() {
            let _ = PeerFrame::decode(&json);
        }
    }
}
