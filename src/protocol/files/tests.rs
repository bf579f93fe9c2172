//! Tests of links, names, ranges, sizes and frames.

use bytes::Bytes;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::Value;

use super::name::ADDRESS_BYTES_MAX;
use super::peer::FileFrame;
use super::range::{Selection, select};
use super::*;
use crate::peer::PeerFrame;

const BASE: &str = "https://chat.example/files/";

fn cases() -> Value {
    serde_json::from_str(include_str!("../../../tests/cases/file-links.json")).unwrap()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap()
}

fn key() -> FileKey {
    let cases = cases();
    let message = FileMessage::parse(text(&cases["message"])).unwrap();
    message.key(FileId::parse(text(&cases["file"])).unwrap())
}

fn link(name: FileName) -> FileLink {
    FileLink { key: key(), name }
}

#[test]
fn links_are_written_as_the_shared_cases_say() {
    let cases = cases();
    for case in cases["names"].as_array().unwrap() {
        let link = link(FileName::parse(text(&case["name"])).unwrap());
        let label = text(&case["label"]);
        let encoded = text(&case["encoded"]);
        let expected = format!("[{label}]({BASE}files/{}/{encoded})", key());
        assert_eq!(link.markdown(BASE), expected);
        assert_eq!(FileLink::of_line(&expected), Some((link, BASE)));
    }
    let all = |list: &str| cases[list].as_array().unwrap().iter().map(text);
    for name in all("bad_names") {
        assert!(FileName::parse(name).is_err(), "{name:?}");
    }
    for message in all("bad_messages") {
        assert_eq!(FileMessage::parse(message), None);
    }
    for file in all("bad_files") {
        assert_eq!(FileId::parse(file), None);
    }
}

#[test]
fn a_link_is_an_attachment_only_in_its_own_message() {
    let link = link(FileName::nearest("plan.png"));
    let text = format!("look\n{0}\n{0}", link.markdown(BASE));
    assert_eq!(key().message.attachments(&text), [link]);
    let other = FileMessage::parse("k7q2m4zt5a3c.other").unwrap();
    assert!(other.attachments(&text).is_empty());
}

#[test]
fn a_name_has_255_bytes_and_a_longer_one_keeps_its_ending_and_whole_syllables() {
    assert!(FileName::parse(&"a".repeat(NAME_BYTES_MAX)).is_ok());
    assert!(FileName::parse(&"a".repeat(NAME_BYTES_MAX + 1)).is_err());
    let nearest = |letter: &str, count| FileName::nearest(&format!("{}.pdf", letter.repeat(count)));
    assert_eq!(nearest("ä", 200), nearest("ä", 125));
    assert_eq!(nearest("कि", 50), nearest("कि", 41));
    assert_eq!(nearest("\u{1112}\u{1161}\u{11ab}", 40), nearest("한", 40));
}

#[test]
fn ten_links_with_long_russian_names_fit_into_a_message() {
    for letters in [30, 48, 54, 125] {
        let line = link(FileName::nearest(&format!("{}.pdf", "я".repeat(letters)))).markdown(BASE);
        let text = vec![line; MESSAGE_FILES_MAX].join("\n");
        assert!(crate::Text::parse(&text).is_ok(), "{letters}");
    }
}

#[test]
fn a_line_of_version_0_3_keeps_its_name() {
    for name in ["я".repeat(50), "a…[b]".to_owned(), "a…b\\".to_owned()] {
        let link = link(FileName::nearest(&name));
        let line = format!("[{}]({BASE}{})", link.name.plain_label(), link.path());
        assert_eq!(FileLink::of_line(&line), Some((link, BASE)));
    }
}

#[test]
fn one_range_is_honoured_and_anything_else_gets_the_whole_file() {
    for (header, selection) in [
        ("bytes=0-0", Selection::Part(0..1)),
        ("bytes=2-", Selection::Part(2..10)),
        ("Bytes=-3", Selection::Part(7..10)),
        ("bytes=-30", Selection::Part(0..10)),
        ("bytes=5-99999999999999999999999", Selection::Part(5..10)),
        ("bytes=10-", Selection::Unsatisfiable),
        ("bytes=-0", Selection::Unsatisfiable),
        ("bytes=0-1,4-5", Selection::Whole),
        ("bytes=5-4", Selection::Whole),
        ("bytes=-", Selection::Whole),
        ("lines=1-2", Selection::Whole),
    ] {
        assert_eq!(select(header, 10), selection, "{header}");
    }
}

#[test]
fn sizes_are_read_and_written_with_units() {
    assert_eq!("50MiB".parse(), Ok(ByteSize(50 << 20)));
    assert_eq!("2 kB".parse(), Ok(ByteSize(2000)));
    assert_eq!("0".parse(), Ok(ByteSize(0)));
    for bad in ["", "MiB", "1.5GiB", "-1", "99999999999TiB"] {
        assert!(bad.parse::<ByteSize>().is_err(), "{bad}");
    }
    let written = [7, 1536, 50 << 20].map(|bytes| ByteSize(bytes).to_string());
    assert_eq!(written, ["7 B", "1.5 KiB", "50 MiB"]);
}

#[test]
fn old_nodes_skip_the_frames_that_come_unasked() {
    let id = 1;
    let offset = 0;
    let length = 0;
    let ask = FileFrame::Ask {
        id,
        file: key(),
        offset,
        length,
    };
    for frame in [ask, FileFrame::Keep { id, file: key() }] {
        let encoded = frame.encode().slice(4..);
        assert_eq!(PeerFrame::decode(&encoded).unwrap(), None);
        assert_eq!(FileFrame::decode(&encoded), Some(frame));
    }
}

#[test]
fn only_a_line_of_its_type_opens_a_connection_for_files() {
    assert!(FilesHello::read(r#"{"type":"files"}"#).is_some());
    assert!(FilesHello::read(r#"{"type":"ping"}"#).is_none());
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn any_text_gives_a_name_that_comes_back_from_its_link(name in "(.|[\\[\\]()/%\\n…\\\\]){0,150}|[a-z *]{0,300}", before in "\\PC{0,20}") {
        let link = link(FileName::nearest(&name));
        prop_assert!(FileName::parse(link.name.as_str()).is_ok());
        prop_assert!(link.name.in_address().as_str().len() <= ADDRESS_BYTES_MAX);
        let text = format!("{before}\n{}", link.markdown(BASE));
        prop_assert_eq!(key().message.attachments(&text), vec![link]);
    }

    #[test]
    fn a_parsed_key_is_a_path_of_two_plain_parts(at in 0..80usize, change in "[./\\\\%+a0-]{0,3}") {
        let mut text = key().to_string();
        text.replace_range(at..=at, &change);
        if let Some(key) = FileKey::parse(&text) {
            prop_assert_eq!(&key.to_string(), &text);
            prop_assert!(text.matches(['/', '.']).count() == 2 && !text.contains(['\\', '%']));
        }
    }

    #[test]
    fn no_text_makes_the_search_for_links_panic(text in "(files/|k7q2m4\\.a|/|-|%|\\PC){0,40}") {
        prop_assert!(FileLink::all_in(&text).count() <= text.len());
    }

    #[test]
    fn a_search_sees_the_label_of_a_file_and_all_other_text(name in "\\PC{1,40}", before in "(\\]\\(|[) ]|\\PC){0,20}") {
        let link = link(FileName::nearest(&name));
        let text = format!("{before}\n{}", link.markdown(BASE));
        let expected = format!("{before}\n[{}]()", link.name.label());
        prop_assert_eq!(key().message.without_addresses(&text), expected);
    }

    #[test]
    fn any_size_is_written_and_any_text_is_read_without_a_panic(bytes in any::<u64>(), text in "[0-9]{0,22} ?[kKMGT]?i?B?|\\PC{0,9}") {
        prop_assert!(ByteSize(bytes).to_string().ends_with('B'));
        prop_assert_eq!(bytes.to_string().parse(), Ok(ByteSize(bytes)));
        prop_assert!(text.parse::<ByteSize>().is_err() || text.contains(|c: char| c.is_ascii_digit()));
    }

    #[test]
    fn a_selected_part_lies_within_the_file(header in "bytes=[0-9]{0,3}-?[0-9]{0,22}(,1-2)?|\\PC{0,20}", size in 0..500u64) {
        if let Selection::Part(part) = select(&header, size) {
            prop_assert!(part.start < part.end && part.end <= size);
        }
    }

    #[test]
    fn a_part_carries_any_bytes(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
        let frame = FileFrame::Part { id: 7, file: key(), bytes: Bytes::from(bytes) };
        prop_assert_eq!(FileFrame::decode(&frame.encode().slice(4..)), Some(frame));
    }
}
