//! Tests of the converter. Most look at what a client shows, written here with tags.

use serde_json::{Value, json};

use super::*;
use crate::{Block, Inline, Mark, parse_blocks};

struct Team;

impl Names for Team {
    fn user(&self, id: &str) -> Option<String> {
        (id == "U1").then(|| "ann".to_owned())
    }

    fn channel(&self, id: &str) -> Option<String> {
        (id == "C1").then(|| "ops".to_owned())
    }
}

/// Returns what clients show, with `‹b›` and similar tags for styles.
pub(super) fn shown(markdown: &str) -> String {
    shown_blocks(&parse_blocks(markdown))
}

fn shown_blocks(blocks: &[Block]) -> String {
    let shown = blocks.iter().map(|block| match block {
        Block::Paragraph(inlines) => shown_inlines(inlines),
        Block::Heading { text, .. } => format!("‹h›{}‹/h›", shown_inlines(text)),
        Block::Table(table) => format!("‹table of {}›", table.rows.len()),
        Block::Code { language, text } => format!("‹pre{language}›{text}‹/pre›"),
        Block::Quote(blocks) => format!("‹q›{}‹/q›", shown_blocks(blocks)),
        Block::List(items) => {
            let items = items.iter().map(|item| {
                let number = item.number.as_deref().unwrap_or_default();
                format!("‹li{number}›{}‹/li›", shown_blocks(&item.blocks))
            });
            items.collect()
        }
    });
    shown.collect()
}

fn shown_inlines(inlines: &[Inline]) -> String {
    let shown = inlines.iter().map(|inline| match inline {
        Inline::Text(text) | Inline::Mention(text) | Inline::Room(text) => text.clone(),
        Inline::Code(code) => format!("‹code›{code}‹/code›"),
        Inline::Link(link) => format!("‹a {}›{}‹/a›", link.address, shown_inlines(&link.label)),
        Inline::Marked(mark, inner) => {
            let tag = match mark {
                Mark::Strong => "b",
                Mark::Emphasis => "i",
                Mark::Strike => "s",
            };
            format!("‹{tag}›{}‹/{tag}›", shown_inlines(inner))
        }
    });
    shown.collect()
}

fn assert_shown(cases: &[(&str, &str)]) {
    for (text, expected) in cases {
        let markdown = mrkdwn(text, &Team);
        assert_eq!(shown(&markdown), *expected, "{text:?} became {markdown:?}");
    }
}

fn shown_message(message: Value) -> String {
    shown(&slack_message(&message, &Team))
}

fn rich_text(parts: Value) -> Value {
    json!({"text": "<!subteam^S1|@dba>", "blocks": [{"type": "rich_text", "elements": parts}]})
}

fn section(pieces: Value) -> Value {
    json!({"type": "rich_text_section", "elements": pieces})
}

#[test]
fn marks_are_shown_as_in_slack() {
    assert_shown(&[
        ("*a* _b_ ~c~", "‹b›a‹/b› ‹i›b‹/i› ‹s›c‹/s›"),
        ("_*both*_", "‹b›‹i›both‹/i›‹/b›"),
        ("_*all* of it_", "‹b›‹i›all‹/i›‹/b› ‹i›of it‹/i›"),
        ("*run `make` now*", "‹b›run ‹code›make‹/code› now‹/b›"),
        ("~~old~~ **new**", "‹s›old‹/s› ‹b›new‹/b›"),
        ("*State:* down", "‹b›State:‹/b› down"),
        ("*one\ntwo*", "*one\ntwo*"),
        ("\\*kept*", "\\*kept*"),
    ]);
}

#[test]
fn text_without_markup_stays_byte_for_byte() {
    for text in [
        "free < 10% and load > 5",
        "in <module>: expected Vec<String>",
        "<!DOCTYPE html><h1>502</h1>",
        "00:1a:ab:cd:ef:01 2001:db8:a:b:100:1::1 fe80::a:b:1 ::a:b",
        "https://wiki.example/x:a:y https://wiki.example/~ann/~x?q=*a*b",
        "2*3*4 snake_case_name __init__ ~/bin rm *.tmp *.log /a/*/b/*",
        "it`s 12:30:45 in std::key::new ¯\\_(ツ)_/¯ :our-logo:",
        "a\n\n  b",
    ] {
        assert_eq!(mrkdwn(text, &Team), text);
    }
}

#[test]
fn references_become_links_and_names() {
    assert_shown(&[
        (
            "p99 < 2, see <https://ci.example/1|build 1>",
            "p99 < 2, see ‹a https://ci.example/1›build 1‹/a›",
        ),
        (
            "<https://a.example | `0f3`>",
            "‹a https://a.example›‹code›0f3‹/code›‹/a›",
        ),
        (
            "it`s <https://a.example|`x`>",
            "it`s ‹a https://a.example›‹code›x‹/code›‹/a›",
        ),
        (
            "<https://a.example/?a=1&amp;b=*>",
            "‹a https://a.example/?a=1&b=*›https://a.example/?a=1&b=*‹/a›",
        ),
        (
            "<https://a.example/a b)|x>",
            "‹a https://a.example/a%20b%29›x‹/a›",
        ),
        (
            "<https://a.example|[1] a < b>",
            "‹a https://a.example›[1] a < b‹/a›",
        ),
        (
            "<https://a.example|a]>",
            "a] (‹a https://a.example›https://a.example‹/a›)",
        ),
        (
            "[*log*](https://a.example/_(1))",
            "‹b›‹a https://a.example/_(1)›log‹/a›‹/b›",
        ),
        (
            "<mailto:a@b.example|a@b.example>",
            "‹a mailto:a@b.example›a@b.example‹/a›",
        ),
        (
            "<ftp://a.example|files> <tel:+15550100|555 0100>",
            "files (ftp://a.example) 555 0100",
        ),
        (
            "<@U1> <@U2|bob> <@U3> <#C1|old> <#C2|dev>",
            "@ann @bob @U3 #ops #dev",
        ),
        ("<!here> <!subteam^S1|@dba>", "@here @dba"),
        (
            "<!date^0^{date}|then> <!date^60^{date}>",
            "then 1970-01-01 00:01 UTC",
        ),
        ("&lt;@U1&gt; &amp;lt;", "<@U1> &lt;"),
    ]);
}

#[test]
fn code_and_quotes_get_lines_of_their_own() {
    assert_shown(&[
        (
            "```SELECT\n  *a* :tada:```",
            "‹pre›SELECT\n  *a* :tada:‹/pre›",
        ),
        ("try ```a\nb``` and tell", "try‹pre›a\nb‹/pre›and tell"),
        (
            "```\ncurl <https://a.example> &amp;\n```",
            "‹pre›curl https://a.example &‹/pre›",
        ),
        ("```json\n{}\n```", "‹prejson›{}‹/pre›"),
        ("```never closed", "```never closed"),
        ("&gt;one\n&gt; *two*\nthree", "‹q›one\n‹b›two‹/b›‹/q›three"),
        ("a\n>>>one\n\ntwo", "a‹q›one\n\ntwo‹/q›"),
    ]);
}

#[test]
fn emoji_are_replaced_outside_words() {
    let text = ":fire::fire: *:+1::skin-tone-4:* :logo::x: :warning:Disk (:tada:) a:tada:";
    assert_shown(&[(text, "🔥🔥 ‹b›👍🏽‹/b› :logo:❌ ⚠️Disk (🎉) a:tada:")]);
}

#[test]
fn a_text_without_mrkdwn_is_shown_as_written() {
    let text = "*a* _b_ `c` :tada: [d](e)\n> 90 %\n- f\n* g";
    assert_eq!(shown_message(json!({"text": text, "mrkdwn": false})), text);
}

#[test]
fn rich_text_is_preferred_and_has_no_markup() {
    let message = rich_text(json!([
        section(json!([
            {"type": "text", "text": "*plain* &amp; "},
            {"type": "text", "text": "bold ", "style": {"bold": true}},
            {"type": "link", "url": "https://a.example", "text": "x", "style": {"bold": true}},
            {"type": "text", "text": " un"},
            {"type": "text", "text": "even ", "style": {"italic": true}},
            {"type": "user", "user_id": "U1"},
            {"type": "emoji", "name": "+1", "skin_tone": 4},
            {"type": "usergroup", "usergroup_id": "S1"},
        ])),
        {"type": "rich_text_preformatted", "elements": [{"type": "text", "text": "a\n```"}]},
        {"type": "rich_text_quote", "elements": [{"type": "text", "text": "said"}]},
    ]));
    let expected = "*plain* &amp; ‹b›bold ‹a https://a.example›x‹/a›‹/b› uneven @ann👍🏽@dba‹pre›a\n```‹/pre›‹q›said‹/q›";
    assert_eq!(shown_message(message), expected);
}

#[test]
fn nested_lists_keep_their_levels_and_numbers() {
    let list = |style: &str, indent: u8, offset: u8, text: &str| {
        let item = section(json!([{"type": "text", "text": text}]));
        json!({"type": "rich_text_list", "style": style, "indent": indent, "offset": offset, "elements": [item]})
    };
    let lists = json!([
        list("ordered", 0, 0, "a"),
        list("bullet", 1, 0, "b"),
        list("ordered", 0, 1, "c")
    ]);
    assert_eq!(
        shown_message(rich_text(lists)),
        "‹li1›a‹li›b‹/li›‹/li›‹li2›c‹/li›"
    );
}

#[test]
fn every_block_with_words_is_shown() {
    let cell = |text: &str| json!({"type": "raw_text", "text": text});
    let message = json!({"text": "short", "blocks": [
        {"type": "header", "text": {"type": "plain_text", "text": "Nightly :fire:"}},
        {"type": "section", "text": {"type": "mrkdwn", "text": "failed"},
         "accessory": {"type": "button", "text": {"type": "plain_text", "text": "Log"}, "url": "https://a.example"}},
        {"type": "markdown", "text": "*3* tests"},
        {"type": "table", "rows": [[cell("db1"), cell("down")]]},
    ]});
    let expected =
        "‹b›Nightly 🔥‹/b›\nfailed\n‹a https://a.example›Log‹/a›\n‹i›3‹/i› tests\ndb1 | down";
    assert_eq!(shown_message(message), expected);
}

#[test]
fn beside_an_unknown_block_the_text_is_shown_too() {
    let block = json!({"type": "novelty", "body": [{"type": "mrkdwn", "text": "*long*"}]});
    assert_eq!(
        shown_message(json!({"text": "short", "blocks": [block]})),
        "short\n‹b›long‹/b›"
    );
}

#[test]
fn an_attachment_shows_its_colour_and_its_fields() {
    let message = json!({"attachments": [{"color": "danger", "title": "backup", "fields": [
        {"title": "Runs", "value": 3},
        {"title": "Output", "value": "```exit 23```"},
        {"title": "Alone"},
    ]}]});
    let expected = "🔴 ‹b›backup‹/b›\n‹b›Runs‹/b›: 3\n‹b›Output‹/b›:‹pre›exit 23‹/pre›‹b›Alone‹/b›";
    assert_eq!(shown_message(message), expected);
    for (colour, expected) in [
        ("#36a64f", "🟢 x"),
        ("FFA500", "🟡 x"),
        ("#e01e5a", "🔴 x"),
        ("#ddd", "x"),
        ("#439FE0", "x"),
    ] {
        assert_eq!(
            shown_message(json!({"attachments": [{"color": colour, "fallback": "x"}]})),
            expected
        );
    }
}

#[test]
fn mattermost_keeps_its_markdown() {
    let kept = "*a* **b** Vec<T> &lt; 00:1a:ab:cd https://a.example/:x: `:x:`\n```\n:x:\n```\n";
    assert_eq!(
        with_emoji(&format!("{kept}it`s :x:")),
        format!("{kept}it`s ❌")
    );
    let attachment = json!({"text": "**a** ~~b~~ Vec<T>, a < b > c <https://a.example|d>"});
    assert_eq!(
        mattermost_attachments(&[attachment]),
        "**a** ~~b~~ Vec<T>, a < b > c [d](https://a.example)"
    );
}

#[test]
fn text_from_slack_becomes_no_heading_and_no_table() {
    let text = "# Totals\nhost | load\n---|---\ndb1 | 3";
    assert_eq!(shown(&super::mrkdwn(text, &super::NoNames)), text);
}

#[test]
fn typed_bullets_are_a_list() {
    assert_shown(&[("- a\n- > 5", "‹li›a‹/li›‹li›> 5‹/li›")]);
}

#[test]
fn a_label_that_is_too_long_for_a_name_is_not_copied_to_the_mentions() {
    for (length, expected) in [(255, "x".repeat(255)), (256, "U2".to_owned())] {
        let mut message = rich_text(json!([section(json!([{"type": "user", "user_id": "U2"}]))]));
        message["text"] = json!(format!("<@U2|{}>", "x".repeat(length)));
        assert_eq!(shown_message(message), format!("@{expected}"));
    }
}

/// With quadratic time, each of these texts would take many minutes.
#[test]
fn long_runs_of_unfinished_markup_stay_as_they_are() {
    let repeated = |piece: &str| piece.repeat(100_000 / piece.len());
    for text in [
        repeated("http:"),
        repeated("http://%"),
        repeated("http://a.exampleを"),
        repeated("[") + &repeated("]"),
    ] {
        assert!(mrkdwn(&text, &Team) == text, "{}", &text[..16]);
    }
}
