//! Tests the composer's text, keys and drafts.

use super::*;

fn composer(text: &str) -> Composer {
    let mut composer = Composer::default();
    composer.insert(text);
    composer
}

#[test]
fn cursor_keys_and_backspace_treat_a_joined_emoji_as_one_character() {
    let mut composer = composer("a👩\u{200d}👩\u{200d}👧e\u{301}");
    composer.backspace();
    assert_eq!(composer.text(), "a👩\u{200d}👩\u{200d}👧");
    composer.left();
    assert_eq!(composer.before_cursor(), "a");
    composer.right();
    composer.backspace();
    assert_eq!(composer.text(), "a");
    composer.undo();
    assert_eq!(composer.text(), "a👩\u{200d}👩\u{200d}👧");
    composer.left();
    composer.delete();
    assert_eq!(composer.text(), "a");
}

#[test]
fn killing_and_yanking_goes_as_in_a_shell() {
    let mut composer = composer("one two-three  four");
    composer.delete_word_back();
    assert_eq!(composer.text(), "one two-three  ");
    composer.delete_word_back();
    assert_eq!(composer.text(), "one ");
    composer.yank();
    assert_eq!(composer.text(), "one two-three  ");
    composer.kill_to_start();
    assert_eq!(composer.text(), "");
    composer.yank();
    composer.line_start();
    composer.kill_to_end();
    assert!(composer.is_empty());
}

#[test]
fn pasted_text_loses_control_characters_and_keeps_its_lines() {
    let composer = composer("a\r\n\tb\u{1b}[31m\rc");
    assert_eq!(composer.text(), "a\n\tb\nc");
    assert_eq!(composer.lines(), 3);
}

#[test]
fn the_cursor_is_drawn_where_the_next_character_will_appear() {
    let mut composer = composer("日本語ab");
    let layout = composer.layout(4);
    assert_eq!(layout.rows, ["日本", "語ab", ""]);
    assert_eq!((layout.cursor_row, layout.cursor_cell), (2, 0));
    composer.left();
    let layout = composer.layout(5);
    assert_eq!(layout.rows, ["日本", "語ab"]);
    assert_eq!((layout.cursor_row, layout.cursor_cell), (1, 3));
}

#[test]
fn moving_up_and_down_ends_at_the_first_and_last_line() {
    let mut composer = composer("long line\nab");
    assert!(!composer.down());
    assert!(composer.up());
    assert_eq!(composer.before_cursor(), "lo");
    assert!(!composer.up() && composer.down());
}

#[test]
fn a_draft_comes_back_after_a_message_was_edited() {
    let id = |name: &str| {
        let uid = crate::test_support::uid(name);
        let nonce = "n1";
        MessageId::new(&uid, &chat_protocol::Nonce::parse(nonce).unwrap())
    };
    let mut composer = composer("a draft");
    composer.reply(id("bob"));
    assert_eq!(composer.text(), "a draft");
    composer.edit(id("alice"), "helo");
    composer.edit(id("alice"), "hi");
    assert_eq!(composer.text(), "hi");
    composer.reply(id("carol"));
    assert_eq!(composer.text(), "a draft");
    composer.leave();
    assert_eq!(
        (composer.text().as_str(), &composer.purpose),
        ("a draft", &Purpose::New)
    );
}

#[test]
fn an_interrupted_reply_is_still_a_reply_after_an_edit() {
    let id = |name: &str| {
        let nonce = chat_protocol::Nonce::parse("n1").unwrap();
        MessageId::new(&crate::test_support::uid(name), &nonce)
    };
    let mut composer = composer("thanks");
    composer.reply(id("bob"));
    composer.edit(id("alice"), "a\ttab");
    assert!(composer.is_unchanged() && !composer.is_idle());
    composer.insert("!");
    assert!(!composer.is_unchanged());
    composer.reset();
    assert_eq!(
        (composer.text().as_str(), &composer.purpose),
        ("thanks", &Purpose::Reply(id("bob")))
    );
}

#[test]
fn undoing_a_completion_leaves_the_typed_text() {
    let mut composer = Composer::default();
    composer.insert("/join");
    composer.insert(" ");
    composer.replace_before(0, "dev ");
    assert_eq!(composer.text(), "/join dev ");
    composer.undo();
    assert_eq!(composer.text(), "/join ");
}

#[test]
fn a_replaced_text_comes_back_with_undo() {
    let mut composer = composer("before");
    composer.set_text("after");
    assert_eq!(composer.text(), "after");
    composer.undo();
    assert_eq!(composer.text(), "before");
}

#[test]
fn drafts_from_several_clients_are_joined_and_an_edit_comes_first() {
    let id = |name: &str| {
        let nonce = chat_protocol::Nonce::parse("n1").unwrap();
        MessageId::new(&crate::test_support::uid(name), &nonce)
    };
    let mut edit = composer("before");
    edit.edit(id("alice"), "helo");
    edit.insert("!");
    let mut other = Composer::default();
    other.edit(id("carol"), "x");
    other.set_text("other");
    let drafts = [&edit, &other, &composer("plain")].map(|composer| composer.snapshot().unwrap());
    let mut restored = Composer::default();
    for draft in drafts {
        restored.restore(draft);
    }
    assert_eq!(
        (restored.text().as_str(), &restored.purpose),
        ("helo!", &Purpose::Edit(id("alice")))
    );
    restored.leave();
    assert_eq!(restored.text(), "before\nother\nplain");
    // If the user has not changed the message being edited, the snapshot contains only the draft that was set aside.
    restored.edit(id("alice"), "helo");
    let mut again = Composer::default();
    again.restore(restored.snapshot().unwrap());
    assert_eq!(
        (again.text().as_str(), &again.purpose),
        ("before\nother\nplain", &Purpose::New)
    );
}

#[test]
fn a_pasted_tab_is_kept_and_shown_four_cells_wide() {
    let mut composer = composer("all:\n\tcargo build");
    assert_eq!(composer.text(), "all:\n\tcargo build");
    composer.line_start();
    composer.right();
    let layout = composer.layout(10);
    assert_eq!(layout.rows, ["all:", "    cargo ", "build"]);
    assert_eq!((layout.cursor_row, layout.cursor_cell), (1, 4));
}

#[test]
fn the_cursor_never_stops_inside_a_combined_character() {
    for emoji in ["\u{2764}\u{fe0f}", "e\u{301}", "👩\u{200d}🚀"] {
        let mut composer = composer(&format!("{emoji}\nab"));
        composer.up();
        composer.line_start();
        composer.right();
        composer.insert("!");
        assert_eq!(composer.text(), format!("{emoji}!\nab"));
        composer.down();
        composer.left();
        composer.up();
        assert_eq!(composer.before_cursor(), "");
    }
}
