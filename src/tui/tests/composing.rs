//! Tests the input line: completion, input history and drafts. Also tests the list of rooms beside the messages.

use chat_protocol::server::RoomInfo;
use chat_protocol::{ClientFrame, ServerFrame, Ts};
use crossterm::event::KeyCode;

use crate::model::event::{Effect, OutboxEntry};
use crate::test_support::{MORNING, TestClient, message, origin};

fn line(alice: &TestClient) -> String {
    alice.state.room().unwrap().composer.text()
}

fn clear_line(alice: &mut TestClient) {
    alice.ctrl('u');
}

fn press_tab(alice: &mut TestClient) {
    alice.press(KeyCode::Tab);
}

fn ops(alice: &mut TestClient) {
    alice.join("ops");
    let mut said = message(1, "dave", "up");
    said.room = "ops".to_owned();
    alice.node.enter("dave", "ops");
    alice.joined("ops", vec![said], false);
}

#[test]
fn tab_completes_emoji_by_their_names_and_shows_what_comes_next() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text("well done :ta");
    press_tab(&mut alice);
    let first = line(&alice);
    assert!(
        first.starts_with("well done ") && !first.contains(':'),
        "{first}"
    );
    let screen = alice.screen();
    assert!(screen.contains(":taco:"), "{screen}");
    let mut seen = vec![first];
    loop {
        press_tab(&mut alice);
        if line(&alice) == seen[0] {
            break;
        }
        seen.push(line(&alice));
    }
    assert!(seen.contains(&"well done 🎉 ".to_owned()), "{seen:?}");
    alice.press(KeyCode::BackTab);
    assert_eq!(line(&alice), *seen.last().unwrap());
    // Typing a character closes the list of suggestions.
    alice.type_text("x");
    assert!(!alice.screen().contains(":taco:"));
    clear_line(&mut alice);
    alice.type_text("(:crab");
    press_tab(&mut alice);
    assert_eq!(line(&alice), "(🦀 ");
    clear_line(&mut alice);
    alice.type_text("12:30");
    press_tab(&mut alice);
    assert_eq!(line(&alice), "12:30");
}

#[test]
fn tab_completes_the_command_that_heads_the_list() {
    for (typed, command) in [
        ("/he", "/help "),
        ("/HEA", "/health "),
        ("/q", "/msg "),
        ("/qui", "/quiet "),
        ("/clo", "/leave "),
        ("/me", "/me "),
    ] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.type_text(typed);
        let rows = alice.message_rows();
        let first = rows.iter().find(|row| row.starts_with("│/")).unwrap();
        assert!(first.contains(command), "{typed}: {first}");
        press_tab(&mut alice);
        assert_eq!(line(&alice), command);
    }
}

#[test]
fn typed_and_pasted_names_of_emoji_are_converted_outside_code() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text(":thinking_face: `:tada:` ");
    alice.handle_event(crate::model::event::TuiEvent::Paste(
        ":tada: done".to_owned(),
    ));
    alice.press(KeyCode::Enter);
    assert_eq!(alice.pending_messages(0)[0].text(), "🤔 `:tada:` 🎉 done");
}

#[test]
fn a_space_typed_after_a_completion_is_not_doubled() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    for (typed, then, written) in [
        ("done :tada", " and", "done 🎉 and"),
        ("done :tada", "  and", "done 🎉  and"),
        ("bo", " hi", "bob: hi"),
        ("/reac", " x", "/react x"),
    ] {
        alice.type_text(typed);
        press_tab(&mut alice);
        alice.type_text(then);
        assert_eq!(line(&alice), written, "{typed:?}, Tab, {then:?}");
        clear_line(&mut alice);
    }
    // Completing a name adds a space, so the composer drops a space that the user types directly after it. The typed
    // space stays if the user has moved the cursor since the completion.
    alice.type_text("ask bo");
    press_tab(&mut alice);
    alice.press(KeyCode::Left);
    alice.press(KeyCode::Right);
    alice.type_text(" !");
    assert_eq!(line(&alice), "ask bob  !");
}

#[test]
fn the_react_command_accepts_only_emoji_or_an_existing_reaction() {
    let mut odd = message(1, "bob", "x");
    odd.reactions = [("ja".to_owned(), vec!["bob".to_owned()])].into();
    let mut alice = TestClient::in_lobby(80, 24, vec![odd]);
    for (typed, reacted) in [
        ("/react tada", "🎉"),
        ("/react :smile:", "😄"),
        ("/react +1", "👍"),
        ("/react 🦀", "🦀"),
        ("/react ja", "ja"),
    ] {
        alice.handle_event(crate::model::event::TuiEvent::Paste(typed.to_owned()));
        alice.press(KeyCode::Enter);
        let frames = alice.sent_writes();
        assert!(
            matches!(&frames[..], [ClientFrame::React { emoji, .. }] if emoji == reacted),
            "{typed}: {frames:?}"
        );
    }
    for (typed, why) in [
        (
            "/react",
            "with what? /react 👍, or by its name: /react tada",
        ),
        ("/react fyne", "fyne is not an emoji: /react 👍"),
        ("/react tad", "there is no emoji tad, but there is 🎉 tada"),
        ("/react 日本", "日本 is not an emoji"),
    ] {
        alice.handle_event(crate::model::event::TuiEvent::Paste(typed.to_owned()));
        alice.press(KeyCode::Enter);
        assert_eq!(alice.sent_writes(), []);
        let screen = alice.screen();
        assert!(screen.contains(why), "{screen}");
        assert_eq!(line(&alice), typed);
        clear_line(&mut alice);
    }
}

#[test]
fn the_react_command_accepts_an_emoji_name() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "x")]);
    alice.handle_event(crate::model::event::TuiEvent::Paste(
        "/react :+1:".to_owned(),
    ));
    alice.press(KeyCode::Enter);
    let frames = alice.sent_writes();
    assert!(
        matches!(&frames[..], [ClientFrame::React { emoji, .. }] if emoji == "👍"),
        "{frames:?}"
    );
}

#[test]
fn tab_completes_the_names_of_rooms_users_and_commands() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    ops(&mut alice);
    let room = |name: &str| RoomInfo {
        room: name.to_owned(),
        topic: String::new(),
        total: 1,
        private: false,
        joined: false,
        last: Ts(0),
        unread: 0,
        visited: false,
        own: false,
        user: None,
    };
    alice.receive_room_list(&[room("gardening"), room("@bob"), room("ops")]);
    for (typed, completed) in [
        ("see #gar", "see #gardening "),
        ("#o", "#ops "),
        ("/join ga", "/join gardening "),
        ("/join #ga", "/join gardening "),
        ("/leave lo", "/leave lobby "),
        ("/leave ga", "/leave ga"),
        ("/msg da", "/msg dave "),
        ("/msg bo", "/msg bob "),
        ("hi @ca", "hi @carol "),
        ("/reac", "/react "),
        ("/react ", "/react 👍 "),
        ("/react crab", "/react 🦀 "),
        ("/react :crab", "/react 🦀 "),
        ("no/join ga", "no/join ga"),
    ] {
        alice.type_text(typed);
        press_tab(&mut alice);
        assert_eq!(line(&alice), completed, "{typed}");
        clear_line(&mut alice);
    }
}

#[test]
fn the_up_key_edits_the_last_own_message_then_recalls_earlier_lines() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "alice", "helo")]);
    alice.submit("/who");
    alice.press(KeyCode::Up);
    let screen = alice.screen();
    assert!(screen.contains("✎ editing: helo"), "{screen}");
    alice.press(KeyCode::Up);
    assert_eq!(line(&alice), "/who");
    assert!(!alice.screen().contains("editing"), "{}", alice.screen());
    alice.press(KeyCode::Down);
    assert_eq!(line(&alice), "");
    // A half-finished edit survives when the user browses the input history with Up and Down.
    alice.press(KeyCode::Up);
    alice.type_text("!");
    alice.press(KeyCode::Up);
    alice.press(KeyCode::Down);
    assert_eq!(line(&alice), "helo!");
    alice.press(KeyCode::Esc);
    assert_eq!(line(&alice), "");
    // Up and Down also keep an unsent draft.
    alice.type_text("draft");
    alice.press(KeyCode::Up);
    assert_eq!(line(&alice), "/who");
    alice.press(KeyCode::Down);
    assert_eq!(line(&alice), "draft");
}

#[test]
fn the_up_key_does_not_show_the_last_message_twice() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("before");
    alice.submit("only once");
    for (n, text) in ["before", "only once"].iter().enumerate() {
        let nonce = alice.pending_messages(0)[0].nonce.clone();
        alice.acknowledge(&nonce, n as u64 + 1);
        assert!(alice.screen().contains(text));
    }
    alice.press(KeyCode::Up);
    assert!(alice.screen().contains("✎ only once"), "{}", alice.screen());
    alice.press(KeyCode::Up);
    assert_eq!(line(&alice), "before");
    assert!(!alice.screen().contains("editing"));
    alice.press(KeyCode::Up);
    assert_eq!(line(&alice), "before", "there is nothing before it");
    alice.press(KeyCode::Down);
    assert_eq!(line(&alice), "only once");
    alice.press(KeyCode::Down);
    assert_eq!(line(&alice), "");
    // The first Up opens the user's last message for editing. The second Up finds no earlier line, because the user has
    // typed nothing in this client yet. So the edit stays open.
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "alice", "hello")]);
    alice.press(KeyCode::Up);
    alice.press(KeyCode::Up);
    assert!(alice.screen().contains("✎ hello"), "{}", alice.screen());
}

#[test]
fn without_a_room_commands_work_but_a_message_is_refused_and_kept() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/leave");
    let screen = alice.screen();
    assert!(screen.contains("no room: Ctrl+K goes to one"), "{screen}");
    assert!(screen.contains("> /join ROOM, F1 for help"), "{screen}");
    alice.take_effects();
    alice.submit("hello");
    assert_eq!(alice.sent_writes(), []);
    let screen = alice.screen();
    assert!(screen.contains("> hello"), "{screen}");
    assert!(
        screen.contains("no room is open: /join ROOM opens one"),
        "{screen}"
    );
    // Even with no room open, the user can clear the input line, undo, browse the input history and complete with Tab.
    alice.ctrl('c');
    assert!(alice.screen().contains("> /join ROOM"));
    alice.ctrl('z');
    assert!(alice.screen().contains("> hello"));
    alice.ctrl('u');
    alice.press(KeyCode::Up);
    assert!(alice.screen().contains("> /leave"), "{}", alice.screen());
    alice.ctrl('u');
    alice.type_text("/j");
    press_tab(&mut alice);
    alice.handle_event(crate::model::event::TuiEvent::Paste("tea".to_owned()));
    assert!(alice.screen().contains("> /join tea"), "{}", alice.screen());
    alice.press(KeyCode::Enter);
    alice.confirm();
    assert_eq!(alice.state.room().unwrap().name, "tea");
    alice.submit("/leave");
    assert!(alice.screen().contains("> /join ROOM"), "it is empty again");
    // Tab lists the commands that begin with the typed letters.
    alice.type_text("/re");
    press_tab(&mut alice);
    assert!(alice.screen().contains("/react"), "{}", alice.screen());
    alice.ctrl('u');
    alice.submit("/msg bob hi");
    assert_eq!(alice.state.room().unwrap().name, "@bob");
    assert!(alice.screen().contains("hi … sending"));
    alice.state.outbox.entries.clear();
    alice.submit("/leave");
    alice.submit("/rooms");
    assert!(alice.screen().contains("› #"), "{}", alice.screen());
    alice.press(KeyCode::Esc);
    for line in [
        "/who",
        "/topic x",
        "/react 👍",
        "/edit",
        "/delete",
        "/reply x",
        "/leave",
    ] {
        alice.submit(line);
        let screen = alice.screen();
        let said = screen.lines().last().unwrap_or_default();
        assert!(said.contains("no room is open"), "{line}: {said}");
        alice.ctrl('u');
    }
    alice.ctrl('c');
    alice.ctrl('c');
    assert!(alice.take_effects().contains(&Effect::Quit));
}

#[test]
fn the_up_key_recalls_the_newest_message_even_while_it_is_unsent() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "alice", "older")]);
    alice.submit("newer");
    alice.press(KeyCode::Up);
    assert_eq!(line(&alice), "newer");
    assert!(!alice.screen().contains("editing"), "{}", alice.screen());
}

#[test]
fn enter_does_not_complete_words_and_one_undo_reverts_a_completion() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let typed = [
        "fixed in #3",
        "it returns :ok",
        "git push origin :dev",
        "ask bo",
        "/ignore b",
    ];
    for typed in typed {
        alice.type_text(typed);
        assert_eq!(line(&alice), typed);
        alice.press(KeyCode::Enter);
        let waiting = alice.pending_messages(0);
        let sent = waiting.last().map(OutboxEntry::text);
        assert!(typed.starts_with('/') || sent == Some(typed), "{sent:?}");
    }
    for (typed, tabs, completed) in [
        ("so b", 1, "so bob "),
        ("c", 1, "carol: "),
        ("a :tad", 1, "a 🎉 "),
        ("see :thumbs", 2, "see 👎 "),
    ] {
        alice.type_text(typed);
        (0..tabs).for_each(|_| alice.press(KeyCode::Tab));
        assert_eq!(line(&alice), completed);
        alice.ctrl('z');
        assert_eq!(line(&alice), typed);
        alice.alt(KeyCode::Char('z'));
        assert_eq!(line(&alice), completed);
        alice.ctrl('z');
        alice.ctrl('z');
        let mut before = typed.chars();
        before.next_back();
        assert_eq!(line(&alice), before.as_str());
        alice.ctrl('c');
    }
}

#[test]
fn a_cleared_line_comes_back_with_undo() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text("a long thought");
    alice.ctrl('c');
    assert_eq!(line(&alice), "");
    alice.ctrl('z');
    assert_eq!(line(&alice), "a long thought");
}

#[test]
fn each_room_keeps_its_draft_and_the_list_says_so() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    ops(&mut alice);
    alice.type_text("for ops");
    alice.alt(KeyCode::Char('1'));
    assert_eq!(line(&alice), "");
    let screen = alice.screen();
    assert!(screen.contains("2 #ops ✎"), "{screen}");
    alice.type_text("for all");
    alice.alt(KeyCode::Char('2'));
    assert_eq!(line(&alice), "for ops");
    alice.press(KeyCode::Enter);
    alice.alt(KeyCode::Char('1'));
    assert_eq!(line(&alice), "for all");
    assert!(!alice.screen().contains('✎'), "{}", alice.screen());
}

#[test]
fn mentions_are_counted_separately_from_other_unread_messages() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    ops(&mut alice);
    for (n, text) in ["a", "alice: b", "c", "d @alice", "e"].iter().enumerate() {
        alice.receive_message(message(n as u64 + 2, "bob", text));
    }
    let row = |alice: &TestClient, title: &str| {
        let screen = alice.screen();
        let found = screen.lines().find(|line| line.contains(title));
        found
            .unwrap()
            .split('│')
            .next()
            .unwrap()
            .trim_end()
            .to_owned()
    };
    assert_eq!(row(&alice, "1 #lobby"), "1 #lobby      !2 5");
    // On another device, the user reads some of these messages, among them one of the two mentions.
    alice.receive_frame(ServerFrame::Read(chat_protocol::server::ReadMoved {
        room: "lobby".to_owned(),
        since: [(origin(), 4)].into_iter().collect(),
    }));
    assert_eq!(row(&alice, "1 #lobby"), "1 #lobby      !1 3");
    // A narrower screen shows only the number of mentions, not that of unread messages, to leave space for the room's
    // name.
    crate::conversation::rename(&mut alice.state, 0, "operations");

    alice.handle_event(crate::model::event::TuiEvent::Resize(90, 24));
    assert_eq!(row(&alice, "#operati"), "1 #operati… !1");
    let mut direct = message(20, "bob", "psst");
    direct.room = "@bob".to_owned();
    alice.receive_message(direct);
    assert_eq!(row(&alice, "@bob"), "3 @bob      !1");
}

#[test]
fn leaving_a_room_shows_another_room_before_a_direct_conversation() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/msg bob");
    ops(&mut alice);
    assert_eq!(alice.state.room().unwrap().name, "ops");
    alice.submit("/leave");
    assert_eq!(alice.state.room().unwrap().name, "lobby");
    let left = |frame: &ClientFrame| matches!(frame, ClientFrame::Leave { .. });
    assert!(alice.request_id(left).is_some());
    alice.submit("/leave");
    assert_eq!(alice.state.room().unwrap().name, "@bob");
    alice.submit("/leave");
    assert!(alice.state.rooms.is_empty());
    assert!(alice.screen().contains("Ctrl+K goes to one"));
}

#[test]
fn a_room_shown_after_leaving_another_marks_its_new_messages() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "old")]);
    ops(&mut alice);
    alice.receive_message(message(2, "bob", "unread"));
    assert_eq!(alice.state.rooms[0].unread, 1);
    alice.submit("/leave");
    assert!(alice.screen().contains("─ new ─"), "{}", alice.screen());
    assert_eq!(alice.state.now, MORNING);
}
