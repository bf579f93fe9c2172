//! Tests the switchboard without sockets: passes it frames from browsers and lines from the node, and checks its
//! output.

mod members;

use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::Ts;
use chat_protocol::bridge::SessionId;

use super::RequestError;
use super::core::{Core, LinkTerms, REQUEST_TIMEOUT};
use super::outbox::{BrowserOutbox, FRAMES_MAX};
use super::session::{IN_FLIGHT_MAX, ReplyTarget};

/// A web bridge without sockets, with a clock that the test moves.
struct TestBridge {
    core: Core,
    now: Instant,
}

struct TestBrowser {
    id: SessionId,
    outbox: Arc<BrowserOutbox>,
}

impl TestBridge {
    fn unlinked() -> TestBridge {
        let now = Instant::now();
        let core = Core::new(now, || Ts(5));
        TestBridge { core, now }
    }

    fn linked() -> TestBridge {
        let mut bridge = TestBridge::unlinked();
        bridge.core.link_up(bridge.now, LinkTerms::default());
        bridge
    }

    fn open_browser(&mut self) -> TestBrowser {
        let outbox = Arc::new(BrowserOutbox::default());
        let address = "127.0.0.1".parse().unwrap();
        let id = self
            .core
            .open(address, false, None, Arc::clone(&outbox))
            .unwrap();
        TestBrowser { id, outbox }
    }

    /// Opens a browser that has joined as `name`, is in the lobby, and has received the lobby's events up to `held`.
    fn browser_in_lobby(&mut self, handle: u32, name: &str, held: &str) -> TestBrowser {
        let browser = self.open_browser();
        self.send_frame(
            &browser,
            &format!(r#"{{"type":"user_join","name":"{name}"}}"#),
        );
        let mark = self.last_request_id();
        self.receive_line(&format!(
            r#"s{} {{"type":"session","re":{mark},"user":"{name}","uid":"{name}aaaa","guest":true,"role":"user","token":"T-{name}","node":"n1"}}"#,
            browser.id
        ));
        self.send_frame(&browser, r#"{"type":"join","room":"lobby"}"#);
        let mark = self.last_request_id();
        self.receive_line(&format!("n{handle} lobby {held}"));
        self.receive_line(&format!(
            r#"s{} {{"type":"room","re":{mark},"room":"lobby","since":{held}}}"#,
            browser.id
        ));
        self.receive_line(&format!("m{handle} {}", browser.id));
        browser.take_frames();
        self.take_lines();
        browser
    }

    fn send_frame(&mut self, browser: &TestBrowser, frame: &str) {
        let taken = self
            .core
            .request(self.now, browser.id, frame, "made-up", ReplyTarget::Outbox);
        taken.unwrap();
    }

    fn receive_line(&mut self, line: &str) {
        self.core.receive_lines(line).unwrap();
    }

    fn take_lines(&mut self) -> Vec<String> {
        let bytes = self.core.take_output();
        let text = String::from_utf8(bytes).unwrap();
        text.lines().map(str::to_owned).collect()
    }

    /// Returns the request id of the last written request.
    fn last_request_id(&mut self) -> i64 {
        let lines = self.take_lines();
        let (_, frame) = lines.last().unwrap().split_once(' ').unwrap();
        super::frame_edit::request_id(frame).unwrap()
    }

    /// Loses the link and gets another. Returns what the bridge writes to the new node.
    fn change_nodes(&mut self) -> Vec<String> {
        self.core.link_lost(self.now);
        self.core.link_up(self.now, LinkTerms::default());
        self.take_lines()
    }

    fn advance_clock(&mut self, time: Duration) {
        self.now += time;
        self.core.give_up_waiting(self.now);
    }
}

impl TestBrowser {
    fn take_frames(&self) -> Vec<String> {
        let taken = self.outbox.take(usize::MAX);
        taken.frames.iter().map(ToString::to_string).collect()
    }
}

#[test]
fn each_browser_gets_its_own_answer_even_if_request_ids_are_equal() {
    let mut bridge = TestBridge::linked();
    let one = bridge.open_browser();
    let other = bridge.open_browser();
    bridge.send_frame(&one, r#"{"type":"ping","re":"x"}"#);
    bridge.send_frame(&other, r#"{"type":"ping","re":"x"}"#);
    bridge.send_frame(&other, r#"{"type":"rooms"}"#);
    assert_eq!(
        bridge.take_lines(),
        [
            "o1 127.0.0.1",
            "o2 127.0.0.1",
            r#"s1 {"type":"ping","re":1}"#,
            r#"s2 {"type":"ping","re":2}"#,
            r#"s2 {"re":3,"type":"rooms"}"#,
        ]
    );
    bridge.receive_line(r#"s2 {"type":"pong","re":2,"time":1}"#);
    bridge.receive_line(r#"s2 {"type":"rooms","re":3,"rooms":[]}"#);
    assert_eq!(one.take_frames(), [""; 0]);
    assert_eq!(
        other.take_frames(),
        [
            r#"{"type":"pong","re":"x","time":1}"#,
            r#"{"type":"rooms","rooms":[]}"#
        ]
    );
}

#[test]
fn a_room_line_reaches_only_the_sessions_in_that_room() {
    let mut bridge = TestBridge::linked();
    let alice = bridge.browser_in_lobby(3, "alice", r#"{"n1-a":5}"#);
    let bob = bridge.browser_in_lobby(3, "bob", r#"{"n1-a":5}"#);
    let eve = bridge.open_browser();
    bridge.receive_line(r#"r3 6:n1-a {"type":"new_message"}"#);
    bridge.receive_line(&format!(r#"r3!{} {{"type":"typing"}}"#, alice.id));
    assert_eq!(alice.take_frames(), [r#"{"type":"new_message"}"#]);
    assert_eq!(
        bob.take_frames(),
        [r#"{"type":"new_message"}"#, r#"{"type":"typing"}"#]
    );
    assert_eq!(eve.take_frames(), [""; 0]);
    bridge.receive_line(&format!("l3 {}", alice.id));
    bridge.receive_line(r#"r3 7:n1-a {"type":"new_message"}"#);
    assert_eq!((alice.take_frames().len(), bob.take_frames().len()), (0, 1));
}

#[test]
fn lines_that_arrive_together_keep_their_order_and_their_readers() {
    let mut bridge = TestBridge::linked();
    let alice = bridge.browser_in_lobby(3, "alice", r#"{"n1-a":5}"#);
    let bob = bridge.browser_in_lobby(3, "bob", r#"{"n1-a":5}"#);
    let lines = [
        "r3 6:n1-a {6}",
        "r3 7:n1-a {7}",
        "r3!1 8:n1-a {8}",
        "r3 {typing}",
        "r3 9:n1-a {9}",
        "l3 2",
        "r3 10:n1-a {10}",
    ];
    bridge.receive_line(&lines.join("\n"));
    assert_eq!(
        alice.take_frames(),
        ["{6}", "{7}", "{typing}", "{9}", "{10}"]
    );
    assert_eq!(bob.take_frames(), ["{6}", "{7}", "{8}", "{typing}", "{9}"]);
}

#[test]
fn a_gap_begins_at_the_first_dropped_event_of_those_that_arrive_together() {
    let mut bridge = TestBridge::linked();
    let alice = bridge.browser_in_lobby(3, "alice", "{}");
    let lines = Vec::from_iter((1..=FRAMES_MAX + 5).map(|seq| format!("r3 {seq}:n1-a {{}}")));
    bridge.receive_line(&lines.join("\n"));
    assert_eq!(alice.outbox.take(usize::MAX).frames.len(), FRAMES_MAX);
    let gap = format!(r#"{{"type":"gap","room":"lobby","since":{{"n1-a":{FRAMES_MAX}}}}}"#);
    assert_eq!(alice.take_frames(), [gap]);
    assert_eq!(bridge.core.counts.dropped_events, 5);
}

#[test]
fn changing_nodes_loses_no_event_and_no_request() {
    let mut bridge = TestBridge::linked();
    let alice = bridge.browser_in_lobby(3, "alice", r#"{"n1-a":5}"#);
    bridge.receive_line(r#"r3 6:n1-a {"type":"new_message"}"#);
    bridge.receive_line(r#"s1 4:n2-b {"type":"new_message","room":"@bob"}"#);
    bridge.send_frame(
        &alice,
        r#"{"type":"send","room":"lobby","text":"x","re":9}"#,
    );
    bridge.take_lines();

    bridge.core.link_lost(bridge.now);
    bridge.send_frame(
        &alice,
        r#"{"type":"edit","room":"lobby","id":"aliceaaaa.n","text":"y","nonce":"own"}"#,
    );
    assert_eq!(bridge.take_lines(), [""; 0]);
    bridge.core.link_up(bridge.now, LinkTerms::default());
    assert_eq!(
        bridge.take_lines(),
        [
            "o1 127.0.0.1",
            r#"s1 {"type":"user_join","re":5,"token":"T-alice"}"#,
            r#"d1 {"n2-b":4}"#,
            r#"j1 lobby {"n1-a":6}"#,
            r#"s1 {"nonce":"made-up","type":"send","room":"lobby","text":"x","re":3}"#,
            r#"s1 {"re":4,"type":"edit","room":"lobby","id":"aliceaaaa.n","text":"y","nonce":"own"}"#,
        ]
    );

    bridge.receive_line(r#"s1 {"type":"session","re":5,"user":"alice-2","uid":"aliceaaaa","guest":true,"role":"user","token":"T2","node":"n2"}"#);
    bridge.receive_line(r#"n1 lobby {"n1-a":6}"#);
    bridge.receive_line("m1 1");
    bridge.receive_line(r#"r1 7:n1-a {"type":"new_message"}"#);
    bridge.receive_line(r#"s1 {"type":"sent","re":3}"#);
    alice.assert_frames(&[
        r#"{"type":"new_message"}"#,
        r#"{"type":"new_message","room":"@bob"}"#,
        r#"{"type":"renamed","uid":"aliceaaaa","from":"alice","to":"alice-2"}"#,
        // The browser learns that its node has changed, and reloads the messages on its screen.
        r#"{"type":"session","user":"alice-2","uid":"aliceaaaa","guest":true,"role":"user","token":"T2","node":"n2"}"#,
        r#"{"type":"new_message"}"#,
        r#"{"type":"sent","re":9}"#,
    ]);
}

impl TestBrowser {
    fn assert_frames(&self, expected: &[&str]) {
        assert_eq!(self.take_frames(), expected);
    }
}

#[test]
fn an_unanswered_join_is_repeated_after_a_node_change() {
    let mut bridge = TestBridge::linked();
    let alice = bridge.browser_in_lobby(3, "alice", "{}");
    bridge.send_frame(&alice, r#"{"type":"join","room":"lobby","since":{}}"#);
    bridge.core.link_lost(bridge.now);
    bridge.core.link_up(bridge.now, LinkTerms::default());
    let lines = bridge.take_lines();
    assert!(lines.iter().all(|line| !line.starts_with('j')), "{lines:?}");
    assert!(
        lines.last().unwrap().contains(r#""type":"join""#),
        "{lines:?}"
    );
}

#[test]
fn a_session_that_was_just_joining_resumes_from_its_join_answer() {
    let mut bridge = TestBridge::linked();
    let _first = bridge.browser_in_lobby(3, "alice", r#"{"n1-a":9}"#);
    let bob = bridge.open_browser();
    bridge.send_frame(&bob, r#"{"type":"join","room":"lobby"}"#);
    let mark = bridge.last_request_id();
    bridge.receive_line(&format!(
        r#"s2 {{"type":"room","re":{mark},"room":"lobby","since":{{"n1-a":7}}}}"#
    ));
    bridge.receive_line(r#"s2 8:n1-a {"type":"new_message","room":"lobby"}"#);
    bridge.core.link_lost(bridge.now);
    bridge.core.link_up(bridge.now, LinkTerms::default());
    let lines = bridge.take_lines();
    assert!(
        lines.contains(&r#"j1 lobby {"n1-a":9}"#.to_owned()),
        "{lines:?}"
    );
    assert!(
        lines.contains(&r#"j2 lobby {"n1-a":8}"#.to_owned()),
        "{lines:?}"
    );
}

#[test]
fn a_request_learns_that_the_nodes_are_too_old() {
    let mut bridge = TestBridge::unlinked();
    bridge.core.has_only_old_nodes = true;
    let alice = bridge.open_browser();
    bridge.send_frame(&alice, r#"{"type":"user_join","name":"alice","re":1}"#);
    bridge.advance_clock(REQUEST_TIMEOUT);
    assert!(alice.take_frames()[0].contains("too old"));
}

#[test]
fn without_a_node_requests_fail_as_unavailable_after_a_timeout() {
    let mut bridge = TestBridge::unlinked();
    let alice = bridge.open_browser();
    bridge.send_frame(&alice, r#"{"type":"user_join","name":"alice","re":1}"#);
    bridge.send_frame(&alice, r#"{"type":"ping","re":2}"#);
    alice.assert_frames(&[r#"{"type":"pong","time":5,"re":2}"#]);
    bridge.advance_clock(REQUEST_TIMEOUT - Duration::from_millis(1));
    alice.assert_frames(&[]);
    bridge.advance_clock(Duration::from_millis(1));
    let frames = alice.take_frames();
    assert_eq!(frames.len(), 1);
    assert!(frames[0].contains(r#""code":"unavailable""#), "{frames:?}");
    assert!(frames[0].ends_with(r#""re":1}"#), "{frames:?}");
    // The session has survived the outage, and the request that got `unavailable` is not repeated.
    bridge.core.link_up(bridge.now, LinkTerms::default());
    assert_eq!(bridge.take_lines(), ["o1 127.0.0.1"]);
}

#[test]
fn a_frame_that_is_wrong_never_reaches_the_node() {
    let mut bridge = TestBridge::linked();
    let eve = bridge.open_browser();
    bridge.take_lines();
    for bad in [
        "",
        "{",
        "[]",
        "{}\n{}",
        r#"{"type":"fly"}"#,
        r#"{"type":"ping","re":{}}"#,
        "\u{0}",
    ] {
        bridge.send_frame(&eve, bad);
    }
    assert_eq!(bridge.take_lines(), [""; 0]);
    let frames = eve.take_frames();
    assert_eq!(frames.len(), 7);
    assert!(
        frames
            .iter()
            .all(|frame| frame.starts_with(r#"{"type":"error""#)),
        "{frames:?}"
    );
}

#[test]
fn a_request_with_line_breaks_is_forwarded_on_one_line() {
    let mut bridge = TestBridge::linked();
    let eve = bridge.open_browser();
    bridge.take_lines();
    bridge.send_frame(&eve, "{\n\"type\":\r\n\"ping\"}");
    assert_eq!(bridge.take_lines(), [r#"s1 {"re":1, "type":  "ping"}"#]);
}

#[test]
fn a_browser_that_asks_without_reading_answers_has_to_wait() {
    let mut bridge = TestBridge::linked();
    let eve = bridge.open_browser();
    for _ in 0..IN_FLIGHT_MAX {
        bridge.send_frame(&eve, r#"{"type":"rooms"}"#);
    }
    let mut more = || {
        let ask = r#"{"type":"rooms"}"#;
        bridge
            .core
            .request(bridge.now, eve.id, ask, "", ReplyTarget::Outbox)
    };
    assert!(matches!(more(), Err(RequestError::Busy)));
    let typing = bridge.last_request_id() - 1;
    bridge.receive_line(&format!(
        r#"s1 {{"type":"rooms","re":{typing},"rooms":[]}}"#
    ));
    bridge.send_frame(&eve, r#"{"type":"rooms"}"#);
}

#[test]
fn frames_that_need_no_answer_do_not_count_as_pending_requests() {
    let mut bridge = TestBridge::linked();
    let eve = bridge.open_browser();
    for _ in 0..IN_FLIGHT_MAX * 3 {
        bridge.send_frame(&eve, r#"{"type":"typing","room":"lobby"}"#);
    }
}

#[test]
fn a_browser_that_reads_too_slowly_is_told_where_its_gap_begins() {
    let mut bridge = TestBridge::linked();
    let slow = bridge.browser_in_lobby(3, "slow", r#"{"n1-a":0}"#);
    let quick = bridge.browser_in_lobby(3, "quick", r#"{"n1-a":0}"#);
    let all = FRAMES_MAX as u64 + 10;
    let mut read = 0;
    for seq in 1..=all {
        bridge.receive_line(&format!(
            r#"r3 {seq}:n1-a {{"type":"new_message","seq":{seq}}}"#
        ));
        read += quick.take_frames().len() as u64;
    }
    assert_eq!(read, all);
    let mut last = String::new();
    while let Some(frame) = slow.take_frames().pop() {
        last = frame;
    }
    assert_eq!(
        last,
        format!(r#"{{"type":"gap","room":"lobby","since":{{"n1-a":{FRAMES_MAX}}}}}"#)
    );
    assert_eq!(bridge.core.counts.dropped_events, 10);
}

#[test]
fn a_session_closed_by_the_node_ends_and_leaves_its_rooms() {
    let mut bridge = TestBridge::linked();
    let alice = bridge.browser_in_lobby(3, "alice", "{}");
    bridge.receive_line(r#"s1 {"type":"disconnect","reason":"kicked","message":"out"}"#);
    bridge.receive_line("c1");
    bridge.receive_line("l3 1");
    alice.assert_frames(&[r#"{"type":"disconnect","reason":"kicked","message":"out"}"#]);
    assert!(alice.outbox.poll(0).ended);
    assert_eq!(
        (bridge.core.session_count(), bridge.core.room_count()),
        (0, 0)
    );
}

#[test]
fn repeated_statistics_keep_the_browsers_request_id_after_a_node_change() {
    let mut bridge = TestBridge::linked();
    let eve = bridge.open_browser();
    bridge.send_frame(&eve, r#"{"type":"stats","re":"s","every":1000}"#);
    let mark = bridge.last_request_id();
    let stats = format!(r#"s1 {{"type":"stats","re":{mark}}}"#);
    bridge.receive_line(&stats);
    // A single request does not end the repeated one.
    bridge.send_frame(&eve, r#"{"type":"stats","re":"s"}"#);
    let once = bridge.last_request_id();
    bridge.receive_line(&format!(r#"s1 {{"type":"stats","re":{once}}}"#));
    bridge.receive_line(&stats);
    bridge.core.link_lost(bridge.now);
    bridge.core.link_up(bridge.now, LinkTerms::default());
    assert!(bridge.take_lines()[1].contains(r#""every":1000"#));
    bridge.receive_line(&stats);
    eve.assert_frames(&[r#"{"type":"stats","re":"s"}"#; 4]);
}

#[test]
fn unexpected_lines_from_the_node_are_ignored() {
    let mut bridge = TestBridge::linked();
    let alice = bridge.browser_in_lobby(3, "alice", "{}");
    for odd in [
        "m9 1",
        "l9 1",
        "m3 77",
        "l3 77",
        "r9 {}",
        "s77 {}",
        "s1 1:n {}",
        "v9 {}",
        "d9 {}",
        "c9",
    ] {
        bridge.receive_line(odd);
    }
    assert!(bridge.core.receive_lines("nonsense").is_err());
    alice.assert_frames(&[]);
    bridge.receive_line(r#"r3 1:n1-a {"type":"new_message"}"#);
    assert_eq!(alice.take_frames().len(), 1);
}

#[test]
fn a_brief_session_stays_brief_after_a_node_change() {
    let mut bridge = TestBridge::linked();
    let cron = bridge.open_browser();
    bridge.send_frame(&cron, r#"{"type":"user_join","name":"cron","brief":true}"#);
    let mark = bridge.last_request_id();
    let session = |mark: i64| {
        format!(
            r#"s1 {{"type":"session","re":{mark},"user":"cron","uid":"cronaaaa","guest":true,"role":"user","token":"T","node":"n1"}}"#
        )
    };
    bridge.receive_line(&session(mark));
    for _ in 0..2 {
        bridge.core.link_lost(bridge.now);
        bridge.core.link_up(bridge.now, LinkTerms::default());
        let written = bridge.take_lines();
        assert!(
            written[1].contains(r#""token":"T","brief":true"#),
            "{written:?}"
        );
        let mark = super::frame_edit::request_id(written[1].split_once(' ').unwrap().1).unwrap();
        bridge.receive_line(&session(mark));
    }
}

#[test]
fn what_waits_of_a_private_room_is_dropped_when_its_member_is_taken_out() {
    let mut bridge = TestBridge::linked();
    let bob = bridge.browser_in_lobby(3, "bob", r#"{"n1-a":5}"#);
    bridge.receive_line(r#"n4 &k7q2m4&leads {"n1-a":5}"#);
    bridge.receive_line(&format!("m4 {}", bob.id));
    assert_eq!(
        bridge.core.room_count(),
        1,
        "nobody learns of the private room"
    );
    bridge.receive_line(r#"r4 6:n1-a {"type":"new_message","room":"&leads"}"#);
    let expelled = r#"{"type":"expelled","room":"&leads"}"#;
    bridge.receive_line(&format!("s{} {expelled}", bob.id));
    assert_eq!(bob.take_frames(), [expelled]);
}

#[test]
fn a_member_of_a_private_room_gets_its_lines_only_once_the_new_node_has_resumed_it() {
    let mut bridge = TestBridge::linked();
    let [bob, carol] = ["bob", "carol"].map(|name| bridge.browser_in_lobby(3, name, "{}"));
    for line in ["n4 &k7q2m4&leads {}", "m4 1", "m4 2"] {
        bridge.receive_line(line);
    }
    bridge.change_nodes();
    let secret = r#"{"type":"new_message","room":"&leads"}"#;
    for line in [
        "n1 &k7q2m4&leads {}",
        "m1 2",
        &format!("r1 1:n1-a {secret}"),
    ] {
        bridge.receive_line(line);
    }
    bob.assert_frames(&[]);
    carol.assert_frames(&[secret]);
    let resumed = |bridge: &mut TestBridge| -> Vec<String> {
        let lines = bridge.change_nodes().into_iter();
        lines.filter(|line| line.contains("&leads")).collect()
    };
    let of_carol = r#"j2 &k7q2m4&leads {"n1-a":1}"#;
    assert_eq!(resumed(&mut bridge), [of_carol, "j1 &k7q2m4&leads {}"]);
    bridge.receive_line(r#"s1 {"type":"expelled","room":"&leads"}"#);
    assert_eq!(resumed(&mut bridge), [of_carol]);
}

#[test]
fn a_session_that_enters_while_all_others_leave_gets_the_lines_of_the_room() {
    let mut bridge = TestBridge::linked();
    let others = ["ann", "bob"].map(|name| bridge.browser_in_lobby(3, name, "{}"));
    let carol = bridge.open_browser();
    for other in others {
        bridge.core.close(other.id);
    }
    for line in [
        "l3 1",
        "m3 3",
        "l3 2",
        r#"r3 1:n1-a {"type":"new_message"}"#,
    ] {
        bridge.receive_line(line);
    }
    carol.assert_frames(&[r#"{"type":"new_message"}"#]);
}

#[test]
fn direct_messages_that_a_node_has_not_replayed_yet_are_asked_of_the_next_one() {
    let mut bridge = TestBridge::linked();
    bridge.browser_in_lobby(3, "alice", "{}");
    bridge.receive_line(r#"d1 {"n2-b":4}"#);
    bridge.change_nodes();
    let before = r#"d1 {"n2-b":4}"#;
    let after = r#"d1 {"n2-b":9}"#;
    bridge.receive_line(after);
    // Another conversation may still have an event between 4 and 9.
    bridge.receive_line(r#"s1 9:n2-b {"type":"new_message","room":"@bob"}"#);
    assert!(bridge.change_nodes().contains(&before.to_owned()));
    // The node names the position again at the end of its replay.
    bridge.receive_line(after);
    bridge.receive_line(after);
    assert!(bridge.change_nodes().contains(&after.to_owned()));
}

#[test]
fn after_keep_alive_a_browser_gets_pongs_whatever_it_waits_for() {
    let mut bridge = TestBridge::linked();
    let alice = bridge.browser_in_lobby(3, "alice", "{}");
    let bob = bridge.browser_in_lobby(3, "bob", "{}");
    bridge.send_frame(&alice, r#"{"type":"unread"}"#);
    bridge.take_lines();
    bridge.send_frame(&alice, r#"{"type":"keep_alive","re":7}"#);
    alice.assert_frames(&[r#"{"type":"pong","re":7,"time":5}"#]);
    assert!(
        bridge.take_lines().is_empty(),
        "the bridge answers by itself"
    );

    bridge.change_nodes();
    // Pongs do not pile up for a browser that does not read.
    bridge.core.send_pongs();
    bridge.core.send_pongs();
    alice.assert_frames(&[r#"{"type":"pong","time":5}"#]);
    bob.assert_frames(&[]);
}

#[test]
fn an_app_that_only_sends_joins_its_rooms_again_before_its_requests_are_repeated() {
    let mut bridge = TestBridge::linked();
    let app = bridge.open_browser();
    let session = |re: i64| {
        format!(
            r#"s1 {{"type":"session","re":{re},"user":"ci","uid":"ciaaaaaa","guest":false,"role":"user","token":"T","node":"n1"}}"#
        )
    };
    bridge.send_frame(&app, r#"{"type":"user_join","token":"app-x"}"#);
    bridge.receive_line(&session(1));
    for room in ["ops", "&leads", "ops"] {
        bridge.send_frame(&app, &format!(r#"{{"type":"join","room":"{room}"}}"#));
        let re = bridge.last_request_id();
        bridge.receive_line(&format!(
            r#"s1 {{"type":"room","re":{re},"room":"{room}"}}"#
        ));
    }
    bridge.send_frame(&app, r#"{"type":"send","room":"ops","text":"down"}"#);
    bridge.change_nodes();
    bridge.receive_line(&session(6));
    let requests = Vec::from_iter(bridge.take_lines().iter().map(|line| {
        let frame: serde_json::Value = serde_json::from_str(&line["s1 ".len()..]).unwrap();
        format!("{} {}", frame["type"], frame["room"]).replace('"', "")
    }));
    assert_eq!(requests, ["join ops", "join &leads", "send ops"]);
}
