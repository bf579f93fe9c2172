//! Tests attaching, uploading and showing files. The tests answer the jobs in place of the runtime.

use chat_client::file_transfer::{TransferError, Uploaded};
use chat_protocol::server::Message;
use chat_protocol::time::DAY;
use chat_protocol::{ClientFrame, MessageId, Nonce};
use crossterm::event::KeyCode;
use insta::assert_snapshot;
use ratatui::text::Line;
use serde_json::json;

use crate::files::{reading, uploading};
use crate::model::event::TuiEvent;
use crate::model::files::previews::{Graphics, Preview, Shape};
use crate::model::files::uploads::Attachment;
use crate::model::files::{FileEvent, FileJob, Source, TransferId};
use crate::test_support::{TestClient, message, uid};

const IMAGE: &str = "9f2c4e0a7d3b92c68e15f0a4b7d6c392-48213-1280x720";
const OTHER: &str = "0000000a7d3b92c68e15f0a4b7d6c392-3000";

fn line(id: &MessageId, file: &str, name: &str) -> String {
    let id = id.as_str();
    format!("[{name}](https://chat.example/files/{id}/{file}/{name})")
}

fn own_line(nonce: &Nonce, file: &str) -> String {
    line(&MessageId::new(&uid("alice"), nonce), file, "plan.png")
}

fn with_files(n: u64, from: &str) -> Message {
    let id = message(n, from, "").id;
    let lines = [line(&id, IMAGE, "plan.png"), line(&id, OTHER, "build.log")];
    message(n, from, &format!("for tomorrow\n{}", lines.join("\n")))
}

impl TestClient {
    fn job(&mut self) -> FileJob {
        self.state.files.jobs.pop_front().expect("a job")
    }

    /// Finds the file that the client wants to open, and returns where it was looked for.
    fn open_file(&mut self) -> Source {
        let FileJob::Open(source, trigger) = self.job() else {
            panic!("nothing is opened");
        };
        let path = format!("/tmp/{}", self.state.files.next_id());
        let file = Attachment::new("plan.png", path, 48_213);
        self.file_event(FileEvent::Opened(trigger, Ok(vec![file])));
        // The user sees the file before the next Enter.
        self.wait(1);
        source
    }

    fn upload(&mut self) -> (TransferId, Nonce) {
        match self.job() {
            FileJob::Upload { id, nonce, .. } => (id, nonce),
            job => panic!("{job:?}"),
        }
    }

    fn attach(&mut self) -> (TransferId, Nonce) {
        self.submit("/file plan.png");
        self.open_file();
        self.upload()
    }

    fn finish(&mut self, (id, nonce): &(TransferId, Nonce), file: &str) {
        let line = own_line(nonce, file);
        let warning = None;
        self.file_event(FileEvent::Uploaded(*id, Ok(Uploaded { line, warning })));
    }

    fn refuse_upload(&mut self, id: TransferId, why: &str) {
        self.file_event(FileEvent::Uploaded(id, Err(TransferError::for_good(why))));
    }

    fn sent_texts(&mut self) -> Vec<String> {
        let texts = self.sent_writes().into_iter().map(|frame| match frame {
            ClientFrame::Send { text, .. } | ClientFrame::Edit { text, .. } => text,
            frame => panic!("{frame:?}"),
        });
        texts.map(|text| text.as_str().to_owned()).collect()
    }

    /// Returns a client that starts `days` later with what this one has saved.
    fn restarted_after(&self, days: u32) -> TestClient {
        let saved = serde_json::to_string(&self.state.files.unsent).unwrap();
        let mut next = TestClient::new(80, 24);
        next.state.now += days * DAY;
        uploading::restore(&mut next.state, serde_json::from_str(&saved).unwrap());
        next.restore_outbox(&self.state.outbox.entries);
        next.online("n1");
        next
    }
}

#[test]
fn a_message_waits_for_its_file_and_has_the_nonce_of_the_upload() {
    let mut alice = TestClient::in_lobby(80, 12, vec![message(1, "bob", "the plan?")]);
    let upload = alice.attach();
    alice.state.files.progress.insert(upload.0, 20_000);
    alice.type_text("here");
    assert_snapshot!("a_file_in_the_composer", alice.screen());
    alice.press(KeyCode::Enter);
    alice.submit("meanwhile");
    assert_eq!(alice.sent_texts(), ["meanwhile"]);
    assert!(alice.screen().contains("plan.png · 47.1 KiB · 41 %"));
    alice.finish(&upload, IMAGE);
    let text = format!("here\n{}", own_line(&upload.1, IMAGE));
    assert_eq!(alice.sent_texts(), [text]);
    alice.acknowledge(&upload.1, 2);
    assert!(alice.state.files.unsent.is_empty());
}

#[test]
fn a_double_enter_does_not_send_the_file_that_it_attaches() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/file plan.png");
    let FileJob::Open(_, trigger) = alice.job() else {
        panic!("nothing is opened");
    };
    let file = Attachment::new("plan.png", "/tmp/plan.png".to_owned(), 48_213);
    alice.file_event(FileEvent::Opened(trigger, Ok(vec![file])));
    alice.press(KeyCode::Enter);
    assert_eq!(alice.state.outbox.entries, []);
}

/// Returns a client without a connection, whose message "one" has a file, and is followed by "two".
fn with_file_and_text_written_offline() -> TestClient {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.offline();
    alice.submit("/file plan.png");
    alice.open_file();
    alice.submit("one");
    alice.submit("two");
    alice
}

#[test]
fn messages_written_offline_keep_their_order_behind_a_file() {
    let mut reconnected = with_file_and_text_written_offline();
    let restarted = reconnected.restarted_after(1);
    reconnected.online("n1");
    for mut alice in [reconnected, restarted] {
        alice.submit("three");
        assert!(alice.sent_texts().is_empty());
        let upload = alice.upload();
        alice.finish(&upload, IMAGE);
        let one = format!("one\n{}", own_line(&upload.1, IMAGE));
        assert_eq!(alice.sent_texts(), [&one, "two", "three"]);
    }
}

#[test]
fn a_failed_upload_holds_up_no_message() {
    let mut alice = with_file_and_text_written_offline();
    alice.online("n1");
    let (id, _) = alice.upload();
    alice.refuse_upload(id, "too large");
    assert_eq!(alice.sent_texts(), ["two"]);
}

#[test]
fn a_page_and_a_message_for_another_room_do_not_wait_for_a_file() {
    let mut alice = with_file_and_text_written_offline();
    alice.state.me.as_mut().unwrap().member = true;
    alice.submit("/urgent @bob help");
    alice.submit("/msg bob hello");
    assert_eq!(alice.sent_texts(), ["@bob help", "hello"]);
}

#[test]
fn a_refused_file_keeps_the_text_and_can_be_tried_again_or_removed() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let (id, _) = alice.attach();
    alice.refuse_upload(id, "too large");
    alice.submit("look");
    assert_eq!(alice.state.composer().text(), "look");
    assert!(alice.screen().contains("too large (Ctrl+R tries again"));
    alice.ctrl('r');
    let (id, _) = alice.upload();
    alice.ctrl('x');
    assert!(!alice.state.files.wants(id), "the upload is cancelled");
    alice.press(KeyCode::Enter);
    assert_eq!(alice.sent_texts(), ["look"]);
}

#[test]
fn a_message_whose_upload_is_cancelled_returns_to_the_composer_with_its_file() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let (id, _) = alice.attach();
    alice.submit("look");
    alice.ctrl('x');
    assert!(!alice.state.files.wants(id) && alice.screen().contains("not sent: cancelled"));
    alice.alt(KeyCode::Char('m'));
    alice.type_text("e");
    assert_eq!(alice.state.composer().text(), "look");
    let upload = alice.upload();
    alice.finish(&upload, IMAGE);
    assert!(alice.sent_texts().is_empty());
    alice.press(KeyCode::Enter);
    assert_eq!(alice.sent_texts().len(), 1);
}

#[test]
fn an_upload_whose_connection_breaks_is_tried_three_times() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/file plan.png");
    alice.open_file();
    for _ in 0..3 {
        let (id, _) = alice.upload();
        let broken = TransferError::Connection("reset".to_owned());
        alice.file_event(FileEvent::Uploaded(id, Err(broken)));
        alice.wait(3);
    }
    assert!(alice.state.files.jobs.is_empty() && alice.screen().contains("✗ reset"));
}

#[test]
fn a_file_is_uploaded_again_before_a_message_that_has_waited_for_a_day() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let upload = alice.attach();
    alice.finish(&upload, IMAGE);
    alice.offline();
    alice.press(KeyCode::Enter);
    let text = [own_line(&upload.1, IMAGE)];
    assert_eq!(alice.restarted_after(0).sent_texts(), text);
    // The earlier upload serves for six days, if the file has changed or is gone.
    for (days, file, is_sent) in [(8, IMAGE, true), (2, OTHER, true), (8, OTHER, false)] {
        let mut later = alice.restarted_after(days);
        assert!(later.sent_texts().is_empty());
        let again = later.upload();
        later.finish(&again, file);
        assert_eq!(later.sent_texts() == text, is_sent, "{days} {file}");
        assert_eq!(later.state.outbox.entries[0].failed.is_none(), is_sent);
    }
}

#[test]
fn the_files_of_a_draft_stay_in_their_room_and_get_a_new_nonce_after_a_restart() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let upload = alice.attach();
    alice.finish(&upload, IMAGE);
    alice.submit("/leave");
    assert!(alice.screen().contains("would be lost"));
    alice.submit("/msg bob hello");
    assert_eq!(alice.sent_texts(), ["hello"]);
    assert_ne!(alice.restarted_after(1).upload().1, upload.1);
}

#[test]
fn a_paste_stays_text_until_the_attach_key_takes_it() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text("see ");
    let paths = vec!["/tmp/my plan.png".to_owned()];
    alice.handle_event(TuiEvent::Paste("'/tmp/my plan.png' ".to_owned()));
    assert_eq!(alice.job(), FileJob::Look(paths.clone()));
    alice.ctrl('v');
    assert_eq!(alice.open_file(), Source::Paths(paths));
    alice.upload();
    for lines in [1_000, 10_000] {
        alice.handle_event(TuiEvent::Paste("a line\r".repeat(lines)));
        let flash = alice.state.flash.clone().unwrap();
        assert!(flash.text.contains("Ctrl+V attaches"));
        alice.ctrl('v');
        assert_eq!(alice.open_file(), Source::Text("a line\n".repeat(lines)));
        alice.state.files.jobs.clear();
    }
    assert_eq!(alice.state.composer().text(), "see ");
    alice.type_text("/etc/passwd");
    alice.ctrl('v');
    assert_eq!(alice.open_file(), Source::Clipboard);
}

#[test]
fn ten_files_fit_and_go_after_a_text_that_leaves_no_room_for_them() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.offline();
    for _ in 0..10 {
        alice.ctrl('v');
        alice.open_file();
    }
    alice.ctrl('v');
    assert!(alice.screen().contains("10 files at most") && alice.screen().contains("and 6 more"));
    alice.handle_event(TuiEvent::Paste("x".repeat(3_900)));
    alice.press(KeyCode::Enter);
    assert_eq!(alice.sent_texts(), ["x".repeat(3_900)]);
    assert_eq!(alice.state.outbox.entries.len(), 2);
}

#[test]
fn an_edit_keeps_the_files_unless_the_user_removes_one() {
    let stored = with_files(1, "alice");
    let text = stored.text.clone().unwrap();
    let mut alice = TestClient::in_lobby(80, 24, vec![stored]);
    alice.submit("/edit for today");
    let text = text.replace("tomorrow", "today");
    assert_eq!(alice.sent_texts(), [text.as_str()]);
    alice.press(KeyCode::Up);
    assert_eq!(alice.state.composer().text(), "for today");
    alice.ctrl('x');
    let draft = alice.state.composer().snapshot().unwrap();
    alice.press(KeyCode::Esc);
    alice.state.composer_mut().restore(draft);
    alice.press(KeyCode::Enter);
    assert_eq!(alice.sent_texts(), [text.rsplit_once('\n').unwrap().0]);
}

#[test]
fn no_row_moves_when_previews_arrive() {
    let messages = vec![with_files(1, "bob"), message(2, "carol", "thanks")];
    let mut alice = TestClient::in_lobby(80, 30, messages);
    alice.state.files.previews.graphics = Graphics::Blocks;
    let before = alice.message_rows();
    reading::request_previews(&mut alice.state);
    while let Some(FileJob::Preview { link, shape, .. }) = alice.state.files.jobs.pop_front() {
        let preview = match shape {
            Shape::Timeline(size) => {
                let row = Line::from("▀".repeat(size.width.into()));
                Preview::Rows(vec![row; size.height.into()])
            }
            _ => Preview::Lines(vec!["make\tall".into(), "\x1b]0;title\x07done".into()]),
        };
        alice.file_event(FileEvent::Previewed(link.key, shape, Ok(preview)));
    }
    for (before, after) in before.iter().zip(alice.message_rows()) {
        assert!(*before == after || before.ends_with('┆'), "{before}");
    }
    alice.alt(KeyCode::Char('m'));
    alice.press(KeyCode::Up);
    assert_snapshot!("files_in_the_timeline", alice.screen());
    alice.type_text("v");
    for size in [(0, 0), (1, 1), (7, 3), (500, 400)] {
        alice.handle_event(TuiEvent::Resize(size.0, size.1));
        alice.screen();
    }
}

#[test]
fn the_list_of_files_saves_and_shows_them() {
    let mut alice = TestClient::in_lobby(80, 12, Vec::new()).holding(&["room_files"]);
    alice.state.files.previews.graphics = Graphics::Blocks;

    alice.submit("/files");

    let answer = json!({
        "type": "room_files", "room": "lobby",
        "messages": [with_files(1, "bob")], "more": false, "indexed": true,
    });
    alice.answer("room_files", answer);
    let list = alice.screen();
    assert_snapshot!("the_list_of_files", list);
    alice.type_text("v");
    assert!(alice.screen().starts_with("plan.png · 47.1 KiB · 1280×720"));
    alice.press(KeyCode::Esc);
    assert_eq!(alice.screen(), list);
    alice.type_text("s");
    for name in ["plan.png", "build.log"] {
        let FileJob::Save(id, link) = alice.job() else {
            panic!("nothing is saved");
        };
        assert_eq!(link.name.as_str(), name);
        alice.file_event(FileEvent::Saved(id, Ok(format!("/home/{name}"))));
    }
    assert!(alice.screen().contains("saved /home/build.log"));
}

#[test]
fn a_forwarded_message_waits_in_the_other_composer_with_copies_of_its_files() {
    let mut alice = TestClient::in_lobby(80, 24, vec![with_files(1, "bob")]);
    alice.submit("/forward nowhere");
    assert!(alice.screen().contains("you are not in #nowhere"));
    alice.state.composer_mut().set_text("");
    alice.submit("/forward @bob");
    assert_eq!(
        alice.state.composer().text(),
        "Forwarded from bob:\n> for tomorrow"
    );
    let FileJob::Upload { file, room, .. } = alice.job() else {
        panic!("nothing is copied");
    };
    assert!(file.is_copy && file.path.contains(IMAGE) && room.is_direct());
}

#[test]
fn the_sender_is_warned_of_a_location_and_of_a_link_that_others_cannot_open() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let (id, nonce) = alice.attach();
    let line = own_line(&nonce, OTHER);
    let warning = Some("has a location".to_owned());
    alice.file_event(FileEvent::Uploaded(id, Ok(Uploaded { line, warning })));
    assert!(alice.screen().contains("plan.png ⚠ has a location"));
    alice.submit(&own_line(&nonce, IMAGE));
    let FileJob::CheckLinks(mut links, _) = alice.job() else {
        panic!("no link is checked");
    };
    alice.file_event(FileEvent::LinksChecked(links.pop()));
    assert!(
        alice
            .screen()
            .contains("not everybody here can open plan.png")
    );
}
