//! Each property of a message is either carried by `chat export --all` and its import, or listed as left out.
//!
//! A message gains a property as a field, a kind of event, a kind of mark, or a fact that names the message. After adding
//! one here, compare it in `tests/it/import/moving_from_slack/round_trip.rs`, or name it in `docs/IMPORT.md`.

use std::collections::BTreeSet;
use std::fs;

use self::Fate::{Carried, LeftOut, NotShown};
use super::repository_root;

enum Fate {
    Carried,
    /// With the words by which the manual lists it.
    LeftOut(&'static str),
    /// It only serves replication or the audit log.
    NotShown,
}

const FIELDS: &[(&str, Fate)] = &[
    ("room", Carried),
    ("id", LeftOut("Links to single messages")),
    ("from", Carried),
    ("uid", Carried),
    ("ts", Carried),
    ("origin", NotShown),
    ("seq", NotShown),
    ("text", Carried),
    ("nonce", NotShown),
    ("reply_to", Carried),
    ("edited", Carried),
    ("deleted", Carried),
    ("reactions", Carried),
    ("late", LeftOut("arrived late")),
];

const EVENTS: &[(&str, Fate)] = &[
    ("Message", Carried),
    ("Edit", Carried),
    ("Delete", Carried),
    ("React", Carried),
    ("Topic", Carried),
];

const MARKS: &[(&str, Fate)] = &[
    ("Thread", LeftOut("followed threads")),
    ("ReadAlone", LeftOut("what they have read")),
    ("Saved", LeftOut("saved messages")),
    ("Paged", LeftOut("was urgent")),
    ("Broadcast", Carried),
];

const FACTS: &[(&str, Fate)] = &[
    ("MessageDeleted", NotShown),
    ("Urgent", LeftOut("was urgent")),
    ("UrgentResolved", LeftOut("was urgent")),
    ("UrgentDeferred", LeftOut("was urgent")),
    ("UrgentReached", LeftOut("was urgent")),
    ("UrgentUndelivered", LeftOut("was urgent")),
];

/// Returns the names of a type's fields or variants whose definition has the word `naming`.
fn members(file: &str, header: &str, naming: &str) -> BTreeSet<String> {
    let source = fs::read_to_string(repository_root().join("src/protocol").join(file)).unwrap();
    let (_, rest) = source.split_once(header).expect(header);
    let mut name = "";
    let mut found = BTreeSet::new();
    for line in rest.lines().skip(1).take_while(|line| *line != "}") {
        let member = line.strip_prefix("    ").unwrap_or_default();
        if member.starts_with(char::is_alphabetic) {
            let mut words = member
                .trim_start_matches("pub ")
                .split([':', ',', ' ', '(']);
            name = words.next().unwrap_or_default();
        }
        if !name.is_empty() && line.contains(naming) {
            found.insert(name.to_owned());
        }
    }
    found
}

#[test]
fn each_property_of_a_message_is_exported_or_listed_as_left_out() {
    let manual = fs::read_to_string(repository_root().join("docs/IMPORT.md")).unwrap();
    for (file, header, naming, fates) in [
        ("frames/server.rs", "pub struct Message {", "", FIELDS),
        ("cluster/event.rs", "pub enum Body {", "", EVENTS),
        (
            "register/message_marks.rs",
            "pub enum MarkKind {",
            "",
            MARKS,
        ),
        ("fact/change.rs", "pub enum Change {", "MessageId", FACTS),
    ] {
        let listed = BTreeSet::from_iter(fates.iter().map(|(name, _)| (*name).to_owned()));
        assert_eq!(members(file, header, naming), listed, "{header}");
        for (name, fate) in fates {
            if let LeftOut(words) = fate {
                assert!(manual.contains(words), "IMPORT.md does not list {name}");
            }
        }
    }
}
