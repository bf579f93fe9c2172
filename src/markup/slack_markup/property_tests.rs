//! Properties of the converter, tried with generated texts. The seed is fixed; `PROPTEST_RNG_SEED` sets another.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::json;

use super::tests::shown;
use super::{NoNames, mrkdwn, slack_message, with_emoji};

const SEED: u64 = 20_240_301;

/// Any mix of the characters that mean something in one of the dialects.
const NOISE: &str = "([abé日1]|[*_~`#|.@/:$&<>()!]|\\[|\\]|\\\\| |\nz|https://a\\.example/){1,24}";

pub(super) fn config() -> ProptestConfig {
    let mut config = ProptestConfig::with_cases(ProptestConfig::default().cases.max(1000));
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(SEED);
    }
    config
}

fn encoded(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}

fn without_tags(shown: &str) -> String {
    shown.split(['‹', '›']).step_by(2).collect()
}

/// Generates a piece of a line in Slack's markup, together with what it must show.
fn piece() -> impl Strategy<Value = (String, String)> {
    let same = |text: String| (text.clone(), text);
    let address = "https://a\\.example/([a-c/~*_:&=.]|:a:|:100:){0,12}";
    prop_oneof![
        "[a-z]{1,4}([*_~][a-z]{1,3}){0,2}".prop_map(same),
        "[0-9a-f]{1,4}(::?(a|b|ab|cd|100|1234)){2,5}".prop_map(same),
        "<|a<b|Vec<T>|<h1>|->|~/bin|\\*\\.log|/a/\\*/b".prop_map(same),
        Just((":tada:".to_owned(), "🎉".to_owned())),
        address.prop_map(|to| (format!("<{}>", encoded(&to)), format!("‹a {to}›{to}‹/a›"))),
        (address, "[x-z]{1,3}").prop_map(|(to, label)| {
            (
                format!("<{}|{label}>", encoded(&to)),
                format!("‹a {to}›{label}‹/a›"),
            )
        }),
        "[a-c*_~<>&:\\\\]([a-c*_~<>& ]|:x:){0,8}".prop_map(|code| {
            (
                format!("`{}`", encoded(&code)),
                format!("‹code›{code}‹/code›"),
            )
        }),
        ("[a-z]{1,3}( [a-z]{1,3})?", 0..3_usize).prop_map(|(words, mark)| {
            let (sign, tag) = [("*", "b"), ("_", "i"), ("~", "s")][mark];
            (
                format!("{sign}{words}{sign}"),
                format!("‹{tag}›{words}‹/{tag}›"),
            )
        }),
    ]
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn each_piece_of_a_line_is_shown_as_it_was_meant(pieces in prop::collection::vec(piece(), 1..8)) {
        let (written, meant): (Vec<_>, Vec<_>) = pieces.into_iter().unzip();
        let markdown = mrkdwn(&written.join(" "), &NoNames);
        prop_assert_eq!(shown(&markdown), meant.join(" "), "{:?}", markdown);
    }

    #[test]
    fn a_code_block_comes_through_byte_for_byte(code in NOISE) {
        let code = format!("a{}z", code.replace("``", "`a"));
        let markdown = mrkdwn(&format!("see ```{}```", encoded(&code)), &NoNames);
        prop_assert_eq!(shown(&markdown), format!("see‹pre›{code}‹/pre›"));
    }

    #[test]
    fn rich_text_shows_every_character_whatever_its_style(
        pieces in prop::collection::vec((NOISE, any::<[bool; 4]>()), 1..4)
    ) {
        let mut elements = vec![json!({"type": "text", "text": "z "})];
        let mut meant = "z ".to_owned();
        for (text, [bold, italic, strike, code]) in pieces {
            let style = json!({"bold": bold, "italic": italic, "strike": strike, "code": code});
            elements.push(json!({"type": "text", "text": text, "style": style}));
            meant.push_str(&text);
        }
        let section = json!({"type": "rich_text_section", "elements": elements});
        let message = json!({"blocks": [{"type": "rich_text", "elements": [section]}]});
        let markdown = slack_message(&message, &NoNames);
        let found = without_tags(&shown(&markdown));
        prop_assert_eq!(found.trim_end(), meant.trim_end(), "{:?}", markdown);
    }

    #[test]
    fn no_text_loses_a_letter(text in NOISE) {
        let letters = |text: &str| text.chars().filter(|c| "é日1".contains(*c)).collect::<String>();
        let markdown = mrkdwn(&text, &NoNames);
        prop_assert!(letters(&markdown).len() >= letters(&text).len(), "{:?}", markdown);
    }

    #[test]
    fn a_text_without_emoji_stays_byte_for_byte(text in NOISE) {
        let text = text.replace(['a', 'b'], "q");
        prop_assert_eq!(with_emoji(&text), text);
    }
}
