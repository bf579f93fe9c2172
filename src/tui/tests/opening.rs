//! Tests hyperlinks, the keys that open links and files, and the bare view. The tests answer jobs in place of the runtime.

use crossterm::event::KeyCode;

use crate::model::event::{Effect, TuiEvent};
use crate::model::files::{FileEvent, FileJob, Launch};
use crate::test_support::{TestClient, message};

const LONG: &str = "https://graphs.example.org/d/abc123def/postgres-replication?orgId=1&var-host=db-2&from=now-6h&to=now";

fn seeing(text: &str) -> TestClient {
    TestClient::in_lobby(80, 24, vec![message(1, "bob", text)])
}

fn with_file(name: &str, size: u64) -> TestClient {
    let id = message(1, "bob", "").id;
    let key = format!("{}/0000000a7d3b92c68e15f0a4b7d6c392-{size}", id.as_str());
    let mut alice = seeing(&format!(
        "[{name}](https://chat.example/files/{key}/{name})"
    ));
    alice.state.files.has_desktop = true;
    alice
}

fn press_on_message(alice: &mut TestClient, key: &str) -> Option<FileJob> {
    alice.alt(KeyCode::Char('m'));
    alice.type_text(key);
    alice.state.files.jobs.pop_front()
}

/// Returns the text of each hyperlink on the screen, and its address.
fn hyperlinks(alice: &TestClient) -> Vec<(String, String)> {
    let buffer = alice.buffer();
    let mut cells = Vec::from_iter(alice.state.links.on_screen.cells.take());
    cells.sort_by_key(|((x, y), _)| (*y, *x));
    let links = cells.chunk_by(|one, next| one.1 == next.1).map(|cells| {
        let text = cells.iter().map(|(at, _)| buffer[*at].symbol()).collect();
        (text, cells[0].1.as_str().to_owned())
    });
    links.collect()
}

#[test]
fn all_rows_of_a_wrapped_address_lead_to_the_whole_address() {
    for text in [
        format!("look at {LONG}, please"),
        format!("> - {LONG}"),
        format!("a | b\n-|-\n1 | {LONG}"),
    ] {
        assert_eq!(
            hyperlinks(&seeing(&text)),
            [(LONG.to_owned(), LONG.to_owned())]
        );
    }
}

#[test]
fn the_host_after_a_label_leads_to_the_whole_address() {
    for text in [
        format!("> - [the **graph**]({LONG})"),
        format!("a | b\n-|-\n1 | [the graph]({LONG})"),
    ] {
        let alice = seeing(&text);
        alice.sees("the graph (graphs.example.org)");
        assert_eq!(
            hyperlinks(&alice),
            [("graphs.example.org".to_owned(), LONG.to_owned())]
        );
    }
}

#[test]
fn the_whole_address_of_a_labelled_link_can_be_copied() {
    let mut alice = seeing(&format!("[the graph]({LONG})"));
    press_on_message(&mut alice, "l");
    assert!(
        alice
            .take_effects()
            .contains(&Effect::Copy(LONG.to_owned()))
    );
}

#[test]
fn a_hyperlink_leads_nowhere_but_where_its_text_says() {
    let honest = seeing("[https://bank.test/](https://evil.test/)");
    assert!(
        hyperlinks(&honest)
            .iter()
            .all(|(text, address)| text == address)
    );
    for (text, host) in [
        ("https://bank.test@evil.test/", "[evil.test]"),
        ("[bank](https://bank.test@evil.test/)", "[evil.test]"),
        ("https://b\u{430}nk.test/", "[xn--bnk-6cd.test]"),
        ("[passwords](file:///etc/passwd)", "file:///etc/passwd"),
    ] {
        let alice = seeing(text);
        assert!(hyperlinks(&alice).is_empty(), "{text}");
        assert!(alice.screen().contains(host), "{}", alice.screen());
    }
}

#[test]
fn no_cell_of_a_dialog_is_a_hyperlink_and_a_screen_full_of_links_mixes_none_up() {
    let links = Vec::from_iter((0..200).map(|n| format!("http://h{n}.a/")));
    let alice = TestClient::in_lobby(200, 50, vec![message(1, "bob", &links.join(" "))]);
    let found = hyperlinks(&alice);
    assert!(found.len() > 100 && found.iter().all(|(text, address)| text == address));
    let mut alice = seeing(LONG);
    alice.ctrl('k');
    assert!(hyperlinks(&alice).is_empty());
}

#[test]
fn an_address_that_no_browser_takes_is_shown_from_edge_to_edge() {
    let mut alice = seeing(&format!("see [this]({LONG})"));
    let Some(FileJob::Launch(what)) = press_on_message(&mut alice, "O") else {
        panic!("nothing is opened");
    };
    alice.file_event(FileEvent::Launched(
        what,
        Err("there is no desktop".to_owned()),
    ));
    assert!(
        alice
            .screen()
            .contains(&format!("\n{}\n{}\n", &LONG[..80], &LONG[80..]))
    );
    alice.press(KeyCode::Esc);
    assert!(alice.screen().contains("write here"));
}

#[test]
fn the_list_of_links_names_true_hosts_and_opens_the_one_that_is_typed() {
    let mut alice =
        seeing("https://one.test https://bank.test@evil.test/x\x1b[2J [mail](mailto:a@b.test)");
    alice.ctrl('o');
    let screen = alice.screen();
    assert!(
        screen.contains("▸ one.test/") && screen.contains("│  evil.test/x "),
        "{screen}"
    );
    alice.submit("evil");
    let job = alice.state.files.jobs.pop_front();
    assert!(
        matches!(job, Some(FileJob::Launch(Launch::Address(it))) if it.as_str() == "https://evil.test/x")
    );
}

#[test]
fn only_a_viewable_file_goes_to_the_desktop_and_others_are_read_as_text() {
    let mut alice = with_file("plan.pdf", 5);
    let Some(FileJob::Save(id, _)) = press_on_message(&mut alice, "O") else {
        panic!("nothing is saved");
    };
    alice.file_event(FileEvent::Saved(id, Ok("/plan.pdf".to_owned())));
    assert_eq!(
        alice.state.files.jobs,
        [FileJob::Launch(Launch::Saved("/plan.pdf".to_owned()))]
    );
    for name in ["run.desktop", "run.sh", "page.html", "plan.pdf.jar"] {
        let job = press_on_message(&mut with_file(name, 5), "O");
        assert!(matches!(job, Some(FileJob::Read(..))), "{name}");
    }
}

#[test]
fn a_text_file_is_read_to_its_end_and_keeps_its_place_at_another_width() {
    let mut alice = with_file("build.log", 5 << 20);
    let Some(FileJob::Read(id, _)) = press_on_message(&mut alice, "v") else {
        panic!("nothing is read");
    };
    let log = (1..=500).map(|n| format!("\x1b[31mline {n}\x1b[0m\t{}\r\n", "日本".repeat(15)));
    alice.file_event(FileEvent::Read(id, Ok(log.collect())));
    assert!(
        alice.screen().starts_with("only the first 4"),
        "{}",
        alice.screen()
    );
    alice.press(KeyCode::PageDown);
    alice.handle_event(TuiEvent::Resize(40, 24));
    assert!(
        alice
            .screen()
            .lines()
            .nth(1)
            .unwrap()
            .starts_with("line 22 "),
        "{}",
        alice.screen()
    );
    alice.type_text("G");
    assert!(alice.screen().contains("\nline 500 "));
}

#[test]
fn closing_a_text_ends_its_download() {
    let mut alice = with_file("build.log", 5);
    let Some(FileJob::Read(id, _)) = press_on_message(&mut alice, "v") else {
        panic!("nothing is read");
    };
    assert!(alice.state.files.wants(id));
    alice.press(KeyCode::Esc);
    assert!(!alice.state.files.wants(id));
}

#[test]
fn the_bare_view_and_the_list_can_be_drawn_at_every_size() {
    for (columns, rows) in [(0, 0), (1, 1), (3, 4), (10, 3), (39, 6)] {
        let mut alice = seeing(&format!("日本 {LONG}"));
        alice.ctrl('o');
        alice.handle_event(TuiEvent::Resize(columns, rows));
        alice.screen();
        alice.press(KeyCode::Tab);
        alice.type_text("G");
        alice.screen();
    }
}
