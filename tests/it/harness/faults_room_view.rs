//! Tests the reader of the fault tests with made-up frames: it must report frames that no correct node would send.

use serde_json::{Value, json};

use crate::harness::judge::Violation;
use crate::harness::judge::history::parse_message;
use crate::harness::judge::room_view::RoomView;

const NOW: i64 = 1_763_800_000_000_000;

/// A reader and the violations that it found.
struct TestReader {
    room_view: RoomView,
    found: Vec<Violation>,
}

impl TestReader {
    /// Starts a reader that joins the room on a node without events.
    fn start() -> TestReader {
        let mut reading = TestReader {
            room_view: RoomView::new("lobby"),
            found: Vec::new(),
        };
        reading.merge(&[], json!({}), false);
        reading
    }

    /// Simulates joining the room on another node. The arguments are the fields of that node's response.
    fn merge(&mut self, messages: &[Value], since: Value, more: bool) {
        self.room_view.begin_session();
        self.page("room", messages, since, more);
    }

    fn page(&mut self, kind: &str, messages: &[Value], since: Value, more: bool) {
        self.apply(json!({"type": kind, "messages": messages, "since": since, "more": more}));
    }

    fn live(&mut self, mut message: Value) {
        message["type"] = json!("new_message");
        self.apply(message);
    }

    fn apply(&mut self, frame: Value) {
        self.room_view.apply_frame(&frame, &mut self.found);
    }

    fn violation_kinds(&self) -> Vec<&'static str> {
        self.found.iter().map(|found| found.kind).collect()
    }

    fn check_final_view(&mut self, standing: &[Value]) -> Vec<&'static str> {
        let message: Option<Vec<_>> = standing.iter().map(parse_message).collect();
        self.room_view
            .check_nothing_skipped(&message.unwrap(), &mut self.found);
        self.violation_kinds()
    }
}

fn message_frame(id: &str, ts: i64, origin: &str, seq: u64) -> Value {
    json!({"id": id, "from": "Ann", "text": id, "ts": NOW + ts, "origin": origin, "seq": seq})
}

#[test]
fn the_reader_accepts_a_correct_move_to_another_node() {
    let mut reading = TestReader::start();
    reading.live(message_frame("a.1", 10, "n1-a", 1));
    reading.live(message_frame("a.2", 20, "n2-b", 1));
    let three = message_frame("a.3", 30, "n2-b", 2);
    let four = message_frame("a.4", 40, "n1-a", 3);
    reading.merge(&[three.clone(), four], json!({"n1-a": 3, "n2-b": 2}), false);
    // Two nodes have accepted this message, so it moves to the earlier of its two positions.
    reading.live(message_frame("a.4", 35, "n2-b", 3));
    let standing = [
        message_frame("a.1", 10, "n1-a", 1),
        three,
        message_frame("a.4", 35, "n2-b", 3),
    ];
    assert_eq!(reading.check_final_view(&standing), [""; 0]);
    assert_eq!(reading.room_view.counters.moves, 1);
}

#[test]
fn the_reader_reports_a_repeated_message() {
    let mut reading = TestReader::start();
    reading.live(message_frame("a.1", 10, "n1-a", 1));
    reading.live(message_frame("a.1", 10, "n1-a", 1));
    assert_eq!(reading.violation_kinds(), ["repeated"]);
    let mut reading = TestReader::start();
    reading.merge(
        &[message_frame("a.1", 10, "n1-a", 1)],
        json!({"n1-a": 1}),
        false,
    );
    reading.live(message_frame("a.1", 10, "n1-a", 1));
    assert_eq!(reading.violation_kinds(), ["repeated"]);
}

#[test]
fn the_reader_reports_messages_of_one_node_in_the_wrong_order() {
    let mut reading = TestReader::start();
    reading.live(message_frame("a.2", 20, "n1-a", 2));
    reading.live(message_frame("a.1", 10, "n1-a", 1));
    assert_eq!(reading.violation_kinds(), ["reordered"]);
}

#[test]
fn the_reader_reports_a_message_that_moves_to_a_later_position() {
    let mut reading = TestReader::start();
    reading.live(message_frame("a.1", 10, "n1-a", 1));
    reading.live(message_frame("a.1", 20, "n2-b", 1));
    assert_eq!(reading.violation_kinds(), ["reordered"]);
}

#[test]
fn the_reader_reports_a_skipped_message() {
    let mut reading = TestReader::start();
    reading.live(message_frame("a.1", 10, "n1-a", 1));
    reading.live(message_frame("a.3", 30, "n1-a", 3));
    let standing = [1, 2, 3].map(|n| message_frame(&format!("a.{n}"), n * 10, "n1-a", n as u64));
    assert_eq!(reading.check_final_view(&standing), ["skipped"]);
}

#[test]
fn the_reader_reports_a_version_vector_that_goes_backwards() {
    let mut reading = TestReader::start();
    reading.live(message_frame("a.1", 10, "n1-a", 1));
    reading.merge(&[], json!({}), false);
    assert_eq!(reading.violation_kinds(), ["backwards"]);
}

#[test]
fn the_reader_accepts_a_live_message_repeated_in_a_history_page() {
    let mut reading = TestReader::start();
    reading.merge(
        &[message_frame("a.1", 10, "n1-a", 1)],
        json!({"n1-a": 1}),
        true,
    );
    reading.live(message_frame("a.3", 30, "n1-a", 3));
    let page = [
        message_frame("a.2", 20, "n1-a", 2),
        message_frame("a.3", 30, "n1-a", 3),
    ];
    reading.page("history", &page, json!({"n1-a": 3}), false);
    let standing = [1, 2, 3].map(|n| message_frame(&format!("a.{n}"), n * 10, "n1-a", n as u64));
    assert_eq!(reading.check_final_view(&standing), [""; 0]);
}

#[test]
fn the_reader_accepts_a_live_message_that_the_last_page_does_not_cover_once_more() {
    let [one, two] = [1, 2].map(|n| message_frame(&format!("a.{n}"), n * 10, "n1-a", n as u64));
    let mut reading = TestReader::start();
    reading.merge(&[], json!({}), true);
    reading.live(two.clone());
    reading.page("history", &[one], json!({"n1-a": 1}), false);
    reading.merge(&[two], json!({"n1-a": 2}), false);
    assert_eq!(reading.violation_kinds(), [""; 0]);
}

#[test]
fn an_older_edit_that_arrives_late_does_not_replace_the_newer_text() {
    let mut reading = TestReader::start();
    reading.live(message_frame("a.1", 10, "n1-a", 1));
    let edit = |ts: i64, text: &str, seq: u64, origin: &str| {
        json!({"type": "message_update", "id": "a.1", "ts": NOW + ts, "origin": origin,
               "seq": seq, "text": text, "edited": NOW + ts})
    };
    reading.apply(edit(30, "new", 2, "n1-a"));
    reading.merge(&[], json!({"n1-a": 2}), false);
    reading.apply(edit(20, "old", 1, "n2-b"));
    let mut standing = message_frame("a.1", 10, "n1-a", 1);
    standing["text"] = json!("new");
    standing["edited"] = json!(NOW + 30);
    let message = parse_message(&standing).unwrap();
    let stale = reading
        .room_view
        .check_final_view(&[message], &mut reading.found);
    assert_eq!((stale, reading.violation_kinds()), (0, vec![]));
}

#[test]
fn a_message_that_came_while_pages_were_missing_may_come_once_more_from_the_next_node() {
    let mut reading = TestReader::start();
    reading.merge(&[], json!({"n1-a": 1}), true);
    reading.live(message_frame("a.9", 90, "n1-a", 9));
    reading.merge(&[], json!({"n1-a": 8}), false);
    reading.live(message_frame("a.9", 90, "n1-a", 9));
    assert_eq!(reading.violation_kinds(), [""; 0]);
    reading.live(message_frame("a.9", 90, "n1-a", 9));
    assert_eq!(reading.violation_kinds(), ["repeated"]);
}
