//! Tests of the JSON of facts. `tests/cases/changes.jsonl` has each kind of change, byte for byte as nodes store and send
//! it. A new kind adds a line, and no line ever changes.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::index::{FactIndex, is_short_form};
use super::*;

const LINES: &str = include_str!("../../../tests/cases/changes.jsonl");

fn parse(change: &str) -> ChangeList {
    serde_json::from_str(&format!("[{change}]")).unwrap()
}

/// Returns the JSON of the changes, without the brackets around them.
fn write(changes: &ChangeList) -> String {
    let json = serde_json::to_string(changes).unwrap();
    json[1..json.len() - 1].to_owned()
}

fn with_unknown_field(change: &str) -> String {
    change.replacen('{', r#"{"later":{"z":1.50,"a":["private"]},"#, 1)
}

/// Returns the name of the variant with which the text begins.
fn variant(text: &str) -> String {
    text.chars().take_while(char::is_ascii_alphabetic).collect()
}

#[test]
fn each_kind_has_a_line() {
    let source = include_str!("change.rs").lines();
    let body = source
        .skip_while(|line| *line != "pub enum Change {")
        .take_while(|line| *line != "}");
    let mut kinds = BTreeSet::from_iter(
        body.filter_map(|line| line.strip_prefix("    "))
            .map(variant),
    );
    kinds.retain(|kind| !kind.is_empty() && kind != "Unknown");
    let recorded = LINES
        .lines()
        .map(|line| variant(&format!("{:?}", parse(line)[0])));
    assert_eq!(BTreeSet::from_iter(recorded), kinds);
}

#[test]
fn a_new_change_is_written_as_recorded_and_a_received_one_keeps_no_json() {
    for line in LINES.lines() {
        let received = parse(line);
        let new = ChangeList::from(received.to_vec());
        assert_eq!(write(&new), line);
        assert!(received.is_exactly(0, &new[0]), "{line}");
    }
}

#[test]
fn each_kind_takes_effect_with_an_unknown_field_and_passes_it_on() {
    for line in LINES.lines() {
        let later = with_unknown_field(line);
        let changes = parse(&later);
        assert_eq!(changes[0], parse(line)[0]);
        assert_eq!(write(&changes), later);
    }
}

#[test]
fn a_nested_unknown_field_is_passed_on() {
    let line = LINES
        .lines()
        .find(|line| line.contains("notify_target"))
        .unwrap();
    let later = line.replace(r#""address":{"#, r#""address":{"later":1,"#);
    assert_ne!(later, line);
    assert_eq!(parse(&later)[0], parse(line)[0]);
    assert_eq!(write(&parse(&later)), later);
}

#[test]
fn a_change_that_this_version_cannot_read_is_passed_on() {
    for line in [
        r#"{"kind":"portrait","uid":"uidbob","size":3}"#,
        r#"{"kind":"rank","uid":"uidbob","rank":"auditor"}"#,
        r#"{"at":5,"edit":"pause","group":"oncall","kind":"schedule"}"#,
    ] {
        let changes = parse(line);
        assert!(matches!(changes[0], Change::Unknown(_)), "{line}");
        assert_eq!(write(&changes), line);
    }
}

#[test]
fn a_blanked_change_loses_its_unknown_fields_and_its_neighbour_keeps_them() {
    let password = with_unknown_field(r#"{"kind":"password","uid":"uidbob","hash":"private"}"#);
    let name = with_unknown_field(r#"{"kind":"name","uid":"uidbob","name":"bob"}"#);
    let mut changes = parse(&format!("{password},{name}"));
    assert!(!format!("{changes:?}").contains("private"));
    let blank = changes[0].blank().unwrap();
    changes.replace(0, blank);
    assert_eq!(
        write(&changes),
        format!(r#"{{"kind":"password","uid":"uidbob","hash":""}},{name}"#)
    );
}

#[test]
fn the_short_form_keeps_unknown_fields() {
    let change = with_unknown_field(r#"{"kind":"erased","uid":"uidbob"}"#);
    let mut knew = VersionVector::new();
    let mut facts = Vec::new();
    for number in 1..=5 {
        let origin = Origin::parse(&format!("n{number}-a")).unwrap();
        facts.push(Arc::new(Fact {
            origin: origin.clone(),
            seq: 1,
            ts: Ts(number),
            knew: knew.clone(),
            by: Author::Machine,
            why: String::new(),
            changes: parse(&change),
        }));
        knew.advance(&origin, 1);
    }
    let indexed = FactIndex::default().select_new(facts.clone());
    let short = Vec::from_iter(indexed.iter().map(|fact| fact.short_form()));
    assert!(is_short_form(&short[4].knew));
    let sent = serde_json::to_string(&short).unwrap();
    let received: Vec<Arc<Fact>> = serde_json::from_str(&sent).unwrap();
    let received = FactIndex::default().select_new(received);
    assert_eq!(received[4].fact, facts[4]);
    assert_eq!(write(&received[4].fact.changes), change);
}
