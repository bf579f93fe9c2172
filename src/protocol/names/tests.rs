use unicode_security::GeneralSecurityProfile;

use super::*;

/// The test cases that the browser's tests use too: typed names and their normalized forms.
#[derive(Deserialize)]
struct Cases {
    users: Vec<(String, Option<String>)>,
    rooms: Vec<(String, Option<String>)>,
    /// Pairs of names that look alike, so that only one of them can be in use.
    one: Vec<(String, String)>,
}

fn cases() -> Cases {
    serde_json::from_str(include_str!("../../../tests/cases/names.json")).unwrap()
}

fn name(text: &str) -> UserName {
    UserName::parse(text).unwrap()
}

#[test]
fn names_that_look_the_same_are_the_same_name() {
    for (one, other) in [
        ("alice", "ALICE"),
        ("alice", "аlice"), // a Cyrillic a
        ("Ωmega", "ωmega"),
        ("straße", "STRAßE"),
        ("café", "cafe\u{301}"),
    ] {
        assert_eq!(name(one).key(), name(other).key(), "{one} {other}");
    }
    assert_ne!(name("alice").key(), name("alicia").key());
    assert_ne!(name("u12").key(), name("u21").key());
}

#[test]
fn names_are_sorted_alphabetically_ignoring_case() {
    let mut names = ["zoe", "Öl", "bob", "Bob", "ÄRA", "ära", "Alice"].map(name);
    names.sort_by(UserName::cmp_folded);
    let sorted = names.each_ref().map(UserName::as_str);
    assert_eq!(sorted, ["Alice", "bob", "Bob", "zoe", "ÄRA", "ära", "Öl"]);
}

#[test]
fn a_name_has_1_to_32_letters_and_digits() {
    assert!(UserName::parse(&"ü".repeat(32)).is_ok());
    let hangul_filler = "a\u{3164}b";
    let too_long = "ü".repeat(33);
    for bad in [
        "",
        &too_long,
        "a b",
        "a\u{202e}b",
        "-",
        "a\u{200d}b",
        hangul_filler,
        "a/b",
    ] {
        assert_eq!(
            UserName::parse(bad).unwrap_err().code,
            ErrorCode::BadName,
            "{bad:?}"
        );
    }
}

#[test]
fn the_error_for_a_name_with_spaces_suggests_one_without() {
    let said = UserName::parse("Noor  Haddad ").unwrap_err().message;
    assert_eq!(said, "names can't have spaces. Use noor.haddad?");
    let said = RoomName::parse("On Call").unwrap_err().message;
    assert_eq!(said, "room names can't have spaces. Use on-call?");
}

#[test]
fn the_error_for_other_characters_suggests_a_name_too() {
    for (bad, said) in [
        ("a/b", "names can't have \"/\". Use a.b?"),
        ("a😀b", "names can't have \"😀\". Use a.b?"),
        ("a\u{a0}b!", "names can't have spaces. Use a.b?"),
        ("a\u{7}b", "names can't have invisible characters. Use a.b?"),
        (
            "a\u{202e}b",
            "names can't have invisible characters. Use a.b?",
        ),
    ] {
        assert_eq!(UserName::parse(bad).unwrap_err().message, said);
    }
}

#[test]
fn the_error_for_an_invalid_name_identifies_the_wrong_character() {
    for (bad, named) in [
        ("? !", "\"?\""),
        ("\t", "a tab (U+0009)"),
        ("\u{7}", "a control character (U+0007)"),
        ("a\u{200d}b", "an invisible character (U+200D)"),
        ("a\u{3164}b", "an invisible character (U+3164)"),
        ("😀", "\"😀\" (U+1F600)"),
    ] {
        let said = UserName::parse(bad).unwrap_err().message;
        assert!(said.ends_with(&format!(", not {named}")), "{said}");
    }
}

#[test]
fn a_room_name_is_lower_case_and_has_1_to_48_characters() {
    assert_eq!(
        RoomName::parse("Ops.Team_1").unwrap().as_str(),
        "ops.team_1"
    );
    assert!(RoomName::parse(&"x".repeat(48)).is_ok());
    for bad in ["", &"x".repeat(49), "#ops", "@bob", "a b"] {
        assert_eq!(
            RoomName::parse(bad).unwrap_err().code,
            ErrorCode::BadRoom,
            "{bad:?}"
        );
    }
}

#[test]
fn ascii_names_are_parsed_the_same_with_and_without_the_fast_path() {
    let two = (0..128u8).flat_map(|a| (0..128u8).map(move |b| [char::from(a), char::from(b)]));
    let names = two.map(String::from_iter);
    for text in names.chain(["x".repeat(32), "x".repeat(33), "x".repeat(49)]) {
        assert_eq!(
            UserName::parse(&text),
            UserName::parse_unicode(&text),
            "{text:?}"
        );
        assert_eq!(
            RoomName::parse(&text),
            RoomName::parse_unicode(&text),
            "{text:?}"
        );
    }
}

#[test]
fn a_direct_conversation_is_the_same_from_both_sides() {
    let a = Uid::parse("aaaa").unwrap();
    let b = Uid::parse("bbbb").unwrap();
    assert_eq!(RoomKey::direct(&a, &b), RoomKey::direct(&b, &a));
    let key = RoomKey::try_from("@bbbb:aaaa".to_owned()).unwrap();
    assert_eq!(key.to_string(), "@aaaa:bbbb");
    assert_eq!(key.other_side(&a), Some(&b));
    assert_eq!(
        RoomRef::parse("@bob").unwrap(),
        RoomRef::Direct(name("bob"))
    );
    assert_eq!(RoomRef::parse("@=bbbb").unwrap(), RoomRef::DirectUid(b));
    assert_eq!(RoomRef::parse("@").unwrap_err().code, ErrorCode::BadRoom);
}

#[test]
fn a_suggested_name_stays_within_the_length_limit() {
    let long = name(&"x".repeat(32));
    assert_eq!(long.numbered(12).as_str().chars().count(), 32);
    assert_eq!(name("alice").numbered(2).as_str(), "alice-2");
}

#[test]
fn user_and_room_names_follow_the_spelling_rules_of_many_languages() {
    let Cases { users, rooms, one } = cases();
    for (typed, becomes) in users {
        let name = UserName::parse(&typed).map(|name| name.to_string());
        assert_eq!(name.as_ref().ok(), becomes.as_ref(), "{typed:?}: {name:?}");
    }
    for (typed, becomes) in rooms {
        let name = RoomName::parse(&typed).map(|name| name.to_string());
        assert_eq!(name.as_ref().ok(), becomes.as_ref(), "{typed:?}: {name:?}");
    }
    for (one, other) in one {
        assert_eq!(name(&one).key(), name(&other).key(), "{one} {other}");
    }
}

#[test]
fn a_stored_name_is_valid_for_older_nodes_and_read_back_unchanged() {
    let taken_before = |text: &str| {
        let allowed = |c: char| {
            matches!(c, '_' | '-' | '.') || (c.is_alphanumeric() && c.identifier_allowed())
        };
        text.nfc().eq(text.chars()) && text.chars().all(allowed)
    };
    let Cases { users, rooms, .. } = cases();
    for name in users.into_iter().filter_map(|(_, name)| name) {
        let name = UserName::parse(&name).unwrap();
        let json = serde_json::to_string(&name).unwrap();
        assert!(taken_before(&name.stored()), "{name}: {json}");
        assert_eq!(name.stored().chars().count(), name.as_str().chars().count());
        assert_eq!(serde_json::from_str::<UserName>(&json).unwrap(), name);
    }
    for name in rooms.into_iter().filter_map(|(_, name)| name) {
        let room = RoomKey::Room(RoomName::parse(&name).unwrap());
        assert!(taken_before(&room.stored()), "{room}");
        assert_eq!(RoomKey::from_stored(&room.stored()).unwrap(), room);
    }
}

#[test]
fn korean_names_are_not_mistaken_for_encoded_names() {
    for syllable in '\u{ac00}'..='\u{d7a3}' {
        for text in [
            format!("김{syllable}"),
            format!("{syllable}김"),
            format!("7{syllable}"),
        ] {
            assert_eq!(stored_encoding::decode(&text), None, "{text}");
        }
    }
}

#[test]
fn names_stored_by_older_nodes_are_kept_unchanged() {
    for text in ["김철수", "kim김", "सीमा", "İstanbul", "뷁뷁", "aा", "ิิิิ"]
    {
        assert_eq!(UserName::from_stored(text).unwrap().as_str(), text);
        assert_eq!(UserName::from_stored(text).unwrap().stored(), text);
    }
    // Earlier versions lowercased this name wrongly: it should end with the final sigma `ς`. Users must still be able
    // to enter the room by the wrong name.
    let room = RoomName::from_stored("χρήστησ").unwrap();
    assert_eq!(RoomName::parse(room.as_str()).unwrap(), room);
}

#[test]
fn the_error_for_an_invalid_name_shows_the_character_as_typed() {
    for (bad, named) in [
        ("⁇", "\"⁇\" (U+2047)"),
        (
            "a\u{e48}",
            "a mark without its letter, or one too many (U+0E48)",
        ),
    ] {
        let said = UserName::parse(bad).unwrap_err().message;
        assert!(said.ends_with(&format!(", not {named}")), "{said}");
    }
}
