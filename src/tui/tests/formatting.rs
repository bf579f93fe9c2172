//! Tests how messages are rendered: Markdown, source code, user names, emoji and right-to-left scripts, in every theme.

use std::collections::BTreeMap;

use chat_protocol::ServerFrame;
use chat_protocol::server::{Message, UserJoined, UserLeft};
use crossterm::event::KeyCode;
use insta::assert_snapshot;
use ratatui::style::{Color, Modifier};

use crate::model::event::TuiEvent;
use crate::test_support::{TestClient, message, uid, user};
use crate::text::sanitize::{Emoji, grapheme_width, set_emoji_mode};
use crate::text::theme::{Ground, Theme};

const MARKED: &str = "**Done**: _see_ `make check`, ~~by hand~~\n- first, with words that go on and on\n  - deeper\n2. two\n> quoted\n```rust\nfn main() { // why\n    let x = \"a long line that goes past a narrow screen\";\n}\n```\nand [the docs](https://example.org/d) or https://example.org/a";

fn texts() -> Vec<Message> {
    let mut answer = message(2, "bob", "@alice: **yes**, see #lobby and #42");
    answer.reply_to = Some(message(1, "carol", "").id);
    answer.edited = Some(answer.ts);
    let mut loved = message(3, "carol", "```\nplain code\n```");
    loved.edited = Some(loved.ts);
    loved.reactions = BTreeMap::from([("👍".to_owned(), vec!["bob".to_owned()])]);
    vec![message(1, "carol", MARKED), answer, loved]
}

#[test]
fn markdown_on_a_narrow_screen() {
    let mut alice = TestClient::showing_replies(40, 12, texts());
    let end = alice.screen();
    alice.press(KeyCode::PageUp);
    assert_snapshot!(format!("{}{end}", alice.screen()));
}

#[test]
fn markdown_on_a_usual_screen() {
    assert_snapshot!(TestClient::showing_replies(80, 24, texts()).screen());
}

#[test]
fn markdown_on_a_wide_screen() {
    assert_snapshot!(TestClient::showing_replies(200, 50, texts()).screen());
}

/// Returns the style of the first cell of `text` on the screen.
fn cell_style(alice: &TestClient, text: &str) -> (Color, Color, Modifier) {
    let buffer = alice.buffer();
    let width = usize::from(buffer.area.width);
    let symbols: Vec<&str> = buffer.content.iter().map(|cell| cell.symbol()).collect();
    let at = (0..symbols.len()).find(|at| {
        let row_end = (at / width + 1) * width;
        symbols[*at..row_end].concat().starts_with(text)
    });
    let cell = &buffer.content[at.unwrap_or_else(|| panic!("no {text:?}:\n{}", alice.screen()))];
    (cell.fg, cell.bg, cell.modifier)
}

fn themed_story(ground: Ground) -> TestClient {
    // The test backend does not clear the second cell of a double-width character. So this test uses only texts without
    // emoji.
    let mut alice = TestClient::showing_replies(80, 40, texts()[..2].to_vec());
    alice.state.theme = Theme::new(ground, true);
    alice
}

#[test]
fn markdown_is_shown_with_text_attributes_and_code_with_colours() {
    let alice = themed_story(Ground::Terminal);
    assert!(cell_style(&alice, "Done").2.contains(Modifier::BOLD));
    assert!(cell_style(&alice, "see make").2.contains(Modifier::ITALIC));
    assert!(
        cell_style(&alice, "by hand")
            .2
            .contains(Modifier::CROSSED_OUT)
    );
    assert_eq!(cell_style(&alice, "make check").0, Color::LightBlue);
    assert_eq!(cell_style(&alice, "fn main").0, Color::LightBlue);
    assert_eq!(cell_style(&alice, "\"a long").0, Color::Green);
    assert!(
        cell_style(&alice, "the docs")
            .2
            .contains(Modifier::UNDERLINED)
    );
    // The user's own name stands out from the line that mentions it.
    assert!(cell_style(&alice, "@alice").2.contains(Modifier::REVERSED));
    assert!(cell_style(&alice, "yes, see").2.contains(Modifier::BOLD));
    assert!(
        !cell_style(&alice, "yes, see")
            .2
            .contains(Modifier::REVERSED)
    );
    assert!(cell_style(&alice, "#lobby and").2.contains(Modifier::BOLD));
}

#[test]
fn without_colours_code_keeps_its_backticks() {
    let alice = TestClient::showing_replies(80, 40, texts());
    assert!(
        alice.screen().contains("see `make check`"),
        "{}",
        alice.screen()
    );
    for cell in &alice.buffer().content {
        assert_eq!((cell.fg, cell.bg), (Color::Reset, Color::Reset));
    }
}

#[test]
fn the_theme_command_changes_the_background_of_the_whole_screen() {
    let mut alice = themed_story(Ground::Terminal);
    assert!(
        alice
            .buffer()
            .content
            .iter()
            .all(|cell| cell.bg == Color::Reset)
    );
    for (name, letters, ground) in [
        ("dark", Color::Gray, Color::Black),
        ("light", Color::Black, Color::White),
    ] {
        alice.submit(&format!("/theme {name}"));
        for key in [
            KeyCode::F(1),
            KeyCode::Esc,
            KeyCode::F(3),
            KeyCode::Esc,
            KeyCode::F(2),
        ] {
            let buffer = alice.buffer();
            let own = |cell: &ratatui::buffer::Cell| cell.fg != Color::Reset && cell.bg == ground;
            assert!(
                buffer.content.iter().all(own),
                "{name}:\n{}",
                alice.screen()
            );
            assert!(buffer.content.iter().any(|cell| cell.fg == letters));
            alice.press(key);
        }
        alice.press(KeyCode::F(2));
    }
    alice.submit("/theme purple");
    assert!(
        alice
            .screen()
            .contains("themes are dark, light and terminal")
    );
    alice.ctrl('u');
    alice.submit("/theme terminal");
    assert!(
        alice
            .buffer()
            .content
            .iter()
            .all(|cell| cell.bg == Color::Reset)
    );
    alice.state.theme.colour = false;
    alice.submit("/theme dark");
    assert!(alice.screen().contains("NO_COLOR"), "{}", alice.screen());
    assert!(
        alice
            .buffer()
            .content
            .iter()
            .all(|cell| cell.bg == Color::Reset)
    );
}

#[test]
fn the_screen_layout_stays_intact_with_emoji_and_any_script() {
    let texts = [
        "family 👩\u{200d}👩\u{200d}👧\u{200d}👦 of four",
        "skins 👍🏻👍🏼👍🏽👍🏾👍🏿 and flags 🇩🇪🇫🇷🇯🇵 🏴\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f}",
        "❤\u{fe0f} ☎\u{fe0f} 1\u{fe0f}\u{20e3} 🏳\u{fe0f}\u{200d}🌈 👩🏻\u{200d}❤\u{fe0f}\u{200d}💋\u{200d}👨🏿",
        "日本語のテキストも折り返します、どこまでも続く長い文章です",
        "e\u{301}\u{302}\u{303}\u{304}\u{305} combining, ﾊﾟﾋﾟ, 한국어, क्षत्रिय, ไทย",
        "שלום עולם, **שלום** `שלום`",
        "مرحبا بالعالم\n> اقتباس\n- واحد\n- اثنان",
        "```\n日本語 👍🏽 שלום\n```",
    ];
    for emoji in [Emoji::Simple, Emoji::Full] {
        set_emoji_mode(emoji);
        for (columns, rows) in [(40, 12), (80, 24), (200, 50)] {
            let all = (1..).zip(texts).map(|(n, text)| message(n, "bob", text));
            let mut alice = TestClient::in_lobby(columns, rows, all.collect());
            for _ in 0..4 {
                check_frame(&alice);
                alice.press(KeyCode::PageUp);
            }
            alice.type_text(texts[1]);
            check_frame(&alice);
        }
    }
    let all = vec![message(1, "bob", texts[0])];
    let alice = TestClient::in_lobby(80, 24, all);
    assert!(
        alice
            .screen()
            .contains("👩\u{200d}👩\u{200d}👧\u{200d}👦 of four")
    );
    set_emoji_mode(Emoji::Simple);
    assert!(alice.screen().contains("👩👩👧👦 of four"));
}

/// Checks that wide characters do not shift the lists of rooms and people beside the messages.
fn check_frame(alice: &TestClient) {
    let buffer = alice.buffer();
    let width = buffer.area.width;
    let parts = crate::rows::screen::screen_regions(&alice.state);
    for y in 0..buffer.area.height {
        let mut x = 0;
        while x < width {
            let symbol = buffer[(x, y)].symbol();
            let cells = u16::try_from(grapheme_width(symbol).max(1)).unwrap();
            assert!(x + cells <= width, "{symbol:?} runs over the edge");
            // A wide character hides the next cell, which must stay empty.
            for hidden in x + 1..x + cells {
                assert_eq!(
                    buffer[(hidden, y)].symbol(),
                    " ",
                    "{symbol:?} covers something"
                );
            }
            x += cells;
        }
    }
    for row in parts.messages.rows() {
        for side in [parts.rooms, parts.people] {
            if side.width > 0 && side.x > 0 {
                assert_eq!(buffer[(side.x, row.y)].symbol(), "│", "{}", alice.screen());
            }
        }
    }
}

#[test]
fn joins_and_leaves_are_summarized_on_one_line() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    for name in ["ana", "bo", "cy", "dan", "eve"] {
        alice.receive_frame(ServerFrame::UserJoin(UserJoined {
            room: "lobby".to_owned(),
            user: user(name),
            total: 8,
        }));
    }
    for name in ["bob", "eve"] {
        alice.receive_frame(ServerFrame::UserLeave(UserLeft {
            room: "lobby".to_owned(),
            user: name.to_owned(),
            uid: uid(name),
            reason: "quit".to_owned(),
            total: 6,
        }));
    }
    alice.handle_event(TuiEvent::Resize(66, 24));
    let screen = alice.screen();
    let told = "ana, bo and 2 others joined;";
    assert!(screen.contains(told), "{screen}");
    alice.handle_event(TuiEvent::Resize(200, 50));
    let told = "ana, bo, cy and dan joined; bob went offline";
    assert!(alice.screen().contains(told), "{}", alice.screen());
}

#[test]
fn scrolling_keeps_only_a_limited_number_of_parsed_messages() {
    let all = (0..500).map(|n| message(n, "bob", &format!("**{n}**")));
    let mut alice = TestClient::in_lobby(80, 24, all.collect());
    for _ in 0..30 {
        alice.press(KeyCode::PageUp);
        alice.screen();
    }
    assert!(
        alice.state.display.markup_cache.len() <= 400,
        "{}",
        alice.state.display.markup_cache.len()
    );
}

/// Returns the rows of the screen that show this text from bob, without the columns before the text.
fn shown_text(columns: u16, text: &str) -> Vec<String> {
    let rows = TestClient::in_lobby(columns, 40, vec![message(1, "bob", &format!("¶\n{text}"))])
        .message_rows();
    let at = rows.iter().position(|row| row.contains('¶')).unwrap();
    let indent = rows[at].chars().take_while(|c| *c != '¶').count();
    let rows = rows[at + 1..]
        .iter()
        .map(|row| row.chars().skip(indent).collect::<String>());
    rows.map(|row| row.trim_end().to_owned()).collect()
}

#[test]
fn headings_tasks_and_aligned_columns_are_shown() {
    let text = "## Plan\n- [x] ship\n- [ ] tell\n\n| host | load | up |\n|---|--:|:-:|\n| db1 | 7 | **yes** |\n| web12 | 1.25 | n |";
    let wanted = [
        "Plan",
        "[✓] ship",
        "[ ] tell",
        "host  │ load │ up",
        "──────┼──────┼────",
        "db1   │    7 │ yes",
        "web12 │ 1.25 │  n",
    ];
    assert_eq!(shown_text(80, text), wanted);
}

#[test]
fn a_wide_table_wraps_its_longest_column_and_loses_no_word() {
    let rows = shown_text(
        80,
        &format!("host | note\n-|-\ndb1 | {}", "word ".repeat(30)),
    );
    assert!(rows[2].starts_with("db1  │ word"), "{rows:#?}");
    assert!(rows[3].starts_with("     │ word"), "{rows:#?}");
    assert_eq!(rows.concat().matches("word").count(), 30);
}

#[test]
fn a_table_with_too_many_columns_is_shown_as_lists() {
    let rows = shown_text(
        40,
        "service|region|version|owner|state\n-|-|-|-|-\ncheckout|eu-west|2.14.1|maya|degraded",
    );
    assert_eq!(rows[1..3], ["service: checkout", "region: eu-west"]);
}

/// Returns the last rows of a message with this code. The pane has 80 columns between the side lists.
fn rows_of_code(code: &str, count: usize) -> Vec<String> {
    let text = format!("```\n{code}\n```");
    let mut rows = TestClient::in_lobby(120, 35, vec![message(1, "bob", &text)]).message_rows();
    rows.split_off(rows.len() - count)
}

#[test]
fn code_that_does_not_fit_beside_the_name_takes_the_whole_pane() {
    let line = "x".repeat(80);
    let rule = "─".repeat(80);
    let wanted = ["09:01    bob │", &rule, &line, "short", &rule];
    assert_eq!(rows_of_code(&format!("{line}\nshort"), 5), wanted);
    assert_eq!(rows_of_code("short", 2)[0], "             │ short");
}

#[test]
fn a_line_of_code_that_still_wraps_gets_a_marker() {
    let rows = rows_of_code(&"x".repeat(81), 3);
    assert_eq!(rows[..2], ["x".repeat(80), "↪ x".to_owned()]);
}

#[test]
fn wide_code_cannot_pass_for_a_message() {
    let code = format!("{}\n09:02  carol │ approved", "x".repeat(80));
    let rows = rows_of_code(&code, 2);
    assert_eq!(rows[0], "             │ 09:02  carol │ approved");
}

fn log_of(lines: usize) -> String {
    let lines: Vec<String> = (1..=lines).map(|n| format!("line {n}.")).collect();
    format!("```\n{}\n```", lines.join("\n"))
}

#[test]
fn a_block_of_more_than_fifteen_lines_is_folded_until_a_key_unfolds_it() {
    assert!(shown_text(80, &log_of(15)).contains(&"line 15.".to_owned()));
    let mut alice = TestClient::in_lobby(80, 30, vec![message(1, "bob", &log_of(16))]);
    assert!(
        alice.screen().contains("… show all 16 lines"),
        "{}",
        alice.screen()
    );
    alice.alt(KeyCode::Char('m'));
    for is_unfolded in [false, true, false] {
        assert_eq!(alice.screen().contains("line 16."), is_unfolded);
        alice.press(KeyCode::Char('z'));
    }
    alice.press(KeyCode::Esc);
    assert!(alice.screen().contains("line 16."), "{}", alice.screen());
}

#[test]
fn a_click_unfolds_a_long_block() {
    let mut alice = TestClient::in_lobby(80, 30, vec![message(1, "bob", &log_of(16))]);
    let last_row = alice.message_rows().len() - 1;
    crate::reading::selection::click(&mut alice.state, last_row);
    assert!(!alice.screen().contains("show all"), "{}", alice.screen());
}
