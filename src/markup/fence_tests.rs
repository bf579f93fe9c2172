//! Tests that the parser finds the code blocks that `close_fences` has closed.

use chat_protocol::outgoing_text::{close_fences, messages};
use serde::Deserialize;

use crate::Mentions;

#[derive(Deserialize)]
struct Cases {
    cases: Vec<Case>,
}

#[derive(Deserialize)]
struct Case {
    rule: String,
    typed: String,
    sent: Option<String>,
}

#[test]
fn open_code_blocks_are_closed_as_the_shared_cases_say() {
    let file = include_str!("../../tests/cases/open-fences.json");
    let Cases { cases } = serde_json::from_str(file).unwrap();
    for Case { rule, typed, sent } in cases {
        let expected = sent.as_ref().unwrap_or(&typed);
        let texts = messages(&close_fences(&typed));
        let texts = Vec::from_iter(texts.iter().map(|text| text.as_str()));
        assert_eq!(texts, [expected], "{rule}");

        let mentions = |name: &str| Mentions::of(expected, &[name.to_owned()], &[]).word;
        assert!(!mentions("ben"), "{rule}");
        assert_eq!(mentions("ann"), typed.contains("ann"), "{rule}");
    }
}
