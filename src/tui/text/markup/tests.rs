//! Tests how parsed texts are prepared for the screen.

use std::time::Duration;

use chat_markup::parse_blocks;

use super::cache::MarkupCache;
use super::display_blocks::{TextBlock, text_blocks};
use super::{BlockBody, TokenKind};

fn parse_parts(text: &str) -> Vec<TextBlock> {
    text_blocks(&MarkupCache::default().blocks(text))
        .cloned()
        .collect()
}

#[test]
fn an_excerpt_has_the_texts_of_headings_tasks_and_tables() {
    let text = "## Plan\n- [x] ship\n\n|a|b|\n|-|-|\n|1|2|";
    assert_eq!(
        MarkupCache::default().plain_text(text),
        "Plan [✓] ship a | b; 1 | 2"
    );
}

#[test]
fn a_tab_advances_to_the_next_tab_stop() {
    let parts = parse_parts("a\tb\n12345678\tc **d**\te\n```\n4.0K\t.git\n120M\ttarget\n```");
    let BlockBody::Text(pieces) = &parts[0].body else {
        panic!("no text: {parts:?}");
    };
    let text: String = pieces.iter().map(|piece| piece.text.as_str()).collect();
    assert_eq!(text, "a       b\n12345678        c d     e");
    let BlockBody::Code { lines, .. } = &parts[1].body else {
        panic!("no code: {parts:?}");
    };
    let shown = lines.iter().map(|line| line[0].1.as_str());
    assert_eq!(
        shown.collect::<Vec<_>>(),
        ["4.0K    .git", "120M    target"]
    );
}

#[test]
fn a_link_shows_its_host_and_its_whole_address_if_it_is_deceptive() {
    let shown = |text: &str| -> String {
        match &parse_parts(text)[0].body {
            BlockBody::Text(pieces) => pieces.iter().map(|piece| piece.text.as_str()).collect(),
            BlockBody::Code { .. } => panic!("there is no code"),
        }
    };
    for (text, seen) in [
        ("https://x.test/a", "https://x.test/a"),
        ("[x.test](https://x.test/)", "x.test"),
        ("[docs](https://x.test/d)", "docs (x.test)"),
        ("[docs](http://x.test:81/d?q#f)", "docs (x.test:81)"),
        ("[bank.test](https://evil.test/d)", "bank.test (evil.test)"),
        (
            "[https://x.test/a](https://x.test/b)",
            "https://x.test/a (https://x.test/b)",
        ),
        (
            "[bank](https://bank.test@evil.test/)",
            "bank (https://bank.test@evil.test/) [evil.test]",
        ),
        ("[mail](mailto:a@b.test)", "mail (mailto:a@b.test)"),
        (
            "https://bank.test@evil.test/",
            "https://bank.test@evil.test/ [evil.test]",
        ),
        (
            "https://b\u{430}nk.test/",
            "https://b\u{430}nk.test/ [xn--bnk-6cd.test]",
        ),
    ] {
        assert_eq!(shown(text), seen);
    }
}

/// A hostile text repeats one of these.
const HOSTILE_UNITS: &[&str] = &[
    "*",
    "_",
    "~",
    "`",
    "[",
    "]",
    "(",
    "@",
    "#",
    "\\",
    ">",
    "-",
    "\n",
    " ",
    "**",
    "***a",
    "*a",
    "*a ",
    "a*",
    "*a **b ",
    "_a ",
    "~~a",
    "~~~",
    "*a*",
    "***a***",
    "[a](",
    "[](",
    "[[a]",
    "](",
    "[a](https://x.test",
    "[a](https://x.test) ",
    "[[a](https://x",
    "`a",
    "``a`",
    "```\n",
    "````\n```",
    "`` ",
    "``` a",
    "```a\n",
    "> ",
    "> > a\n",
    "> - ",
    "- > ",
    "- - ",
    "- a\n",
    "1. ",
    "1. a\n  ",
    "  - a\n",
    "https://",
    "https://x.test/",
    "https://[",
    "http:",
    "@a.",
    "#a",
    "\\*",
    "a.b@",
    ">\n",
    "é*",
    "|",
    "|\n",
    "|-|\n",
    "a|b\n-\n",
    "# A\n",
    "\\# A\n",
    "- [ ] ",
    " ![",
    " ![](https://x",
    "\t",
];

#[test]
fn hostile_markdown_is_parsed_in_less_than_half_a_second() {
    let to = |unit: &str| -> String {
        unit.repeat(4000 / unit.chars().count() + 1)
            .chars()
            .take(4000)
            .collect()
    };
    let mut hard: Vec<String> = HOSTILE_UNITS.iter().map(|unit| to(unit)).collect();
    hard.push(
        (0..80)
            .map(|n| format!("{}- a\n", "  ".repeat(n)))
            .collect(),
    );
    hard.push((1..80).map(|n| format!("{} ", "`".repeat(n))).collect());
    hard.push(format!(
        "{}\n{}{}",
        "a|".repeat(600),
        "-|".repeat(600),
        "\n|".repeat(700)
    ));
    hard.push(format!("https://x{}", ")".repeat(3900)));
    for language in ["rust", "js", "html", "sh", "sql", "yaml", "diff", "c"] {
        for unit in ["(", "\"", "'", "/*", "<a ", "${", "\\", "\"\"\"", "日"] {
            hard.push(format!("```{language}\n{}\n```", unit.repeat(1000)));
        }
    }
    hard.push("```rs\na\n```\n".repeat(300));
    hard.push("```rs\na\n```\n```js\na\n```\n".repeat(150));
    // Measure the processor time of this thread, which does not include the time that other programs take.
    let thread_time = || {
        nix::time::clock_gettime(nix::time::ClockId::CLOCK_THREAD_CPUTIME_ID).map(Duration::from)
    };
    for text in hard {
        let begun = thread_time().unwrap();
        parse_parts(&text);
        let spent = thread_time().unwrap() - begun;
        let start: String = text.chars().take(20).collect();
        assert!(
            spent < Duration::from_millis(500),
            "{spent:?} for {start:?}"
        );
    }
}

#[test]
fn no_unfinished_link_makes_the_parser_panic() {
    let units = [
        "http:", "https:", "mailto:", "/", "a", ".", "@", "[a](", ")", "?", ":", "_", "を",
    ];
    let mut texts = vec![String::new()];
    for _ in 0..4 {
        let longer = texts
            .iter()
            .flat_map(|text| units.map(|unit| format!("{text}{unit}")));
        texts = longer.collect();
        for text in &texts {
            assert!(!parse_blocks(&format!("@bob {text}")).is_empty(), "{text}");
        }
    }
}

#[test]
fn parsing_markdown_never_loses_a_letter() {
    let units = [
        "a", "b c", "*", "**", "_", "~~", "`", "```", "[", "]", "(", "\n", "\n\n", "> ", "- ",
        "1. ", "@", "#", "\\", "  ", "é", "日",
    ];
    let mut seed = 7_u64;
    for _ in 0..3000 {
        let mut text = String::new();
        for _ in 0..24 {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            text += units[(seed >> 33) as usize % units.len()];
        }
        let letters =
            |text: &str| -> String { text.chars().filter(|c| "abcé日".contains(*c)).collect() };
        let mut shown = String::new();
        for part in parse_parts(&text) {
            match part.body {
                BlockBody::Text(pieces) => shown.extend(pieces.into_iter().map(|piece| piece.text)),
                BlockBody::Code { language, lines } => {
                    shown += &language;
                    shown.extend(lines.into_iter().flatten().map(|(_, text)| text));
                }
            }
        }
        assert_eq!(letters(&shown), letters(&text), "{text:?}");
    }
}

#[test]
fn code_blocks_are_highlighted_without_losing_text() {
    let code = "fn main() {\n    let x = \"<b>\"; // why\n}";
    let parts = parse_parts(&format!("```rust\n{code}\n```"));
    let BlockBody::Code { lines, .. } = &parts[0].body else {
        panic!("no code: {parts:?}");
    };
    let has = |kind, text: &str| {
        let mut tokens = lines.iter().flatten();
        tokens.any(|token| *token == (kind, text.to_owned()))
    };
    assert!(has(TokenKind::Keyword, "fn"), "{lines:?}");
    assert!(has(TokenKind::String, "\"<b>\"") && has(TokenKind::Comment, "// why"));
    let line = |line: &Vec<(TokenKind, String)>| -> String {
        line.iter().map(|(_, text)| text.as_str()).collect()
    };
    let whole: Vec<String> = lines.iter().map(line).collect();
    assert_eq!(whole.join("\n"), code);
    let unknown = parse_parts("```klingon\na = 1\n```");
    let BlockBody::Code { lines, .. } = &unknown[0].body else {
        panic!("no code: {unknown:?}");
    };
    assert_eq!(lines, &[[(TokenKind::Plain, "a = 1".to_owned())]]);
}

#[test]
fn the_one_line_version_of_a_text_has_no_markup() {
    let plain = |text: &str| MarkupCache::default().plain_text(text);
    assert_eq!(plain("**a** `b`\n- c\n> d"), "a b • c d");
    assert_eq!(plain("[docs](https://x.test)"), "docs");
    assert_eq!(plain("as it is"), "as it is");
}

#[test]
fn the_markup_cache_is_bounded_and_keeps_recently_used_texts() {
    let memo = MarkupCache::default();
    let first = memo.blocks("**first**");
    for n in 0..5_000 {
        memo.blocks(&format!("**{n}**"));
        assert!(std::sync::Arc::ptr_eq(&first, &memo.blocks("**first**")));
        assert!(memo.len() <= 401, "{}", memo.len());
    }
}
