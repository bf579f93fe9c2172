//! A member's requests go only to a node that knows the member.

use super::{TestBridge, TestBrowser};

fn session_line(re: i64, is_guest: bool) -> String {
    format!(
        r#"s1 {{"type":"session","re":{re},"user":"ann","uid":"annaaaaa","guest":{is_guest},"role":"user","token":"T","node":"n1"}}"#
    )
}

/// Ann writes once before a change of nodes and once after it. Then the new node answers her sign-in.
fn after_change_of_nodes(is_guest_there: bool) -> (TestBridge, TestBrowser) {
    let mut bridge = TestBridge::linked();
    let ann = bridge.open_browser();
    bridge.send_frame(&ann, r#"{"type":"user_join","token":"T"}"#);
    bridge.receive_line(&session_line(1, false));
    ann.take_frames();
    bridge.send_frame(&ann, r#"{"type":"send","room":"@bob","text":"first"}"#);
    let mut lines = bridge.change_nodes();
    bridge.send_frame(&ann, r#"{"type":"send","room":"@bob","text":"second"}"#);
    lines.extend(bridge.take_lines());
    assert!(!lines.concat().contains("send"), "{lines:?}");
    bridge.receive_line(&session_line(3, is_guest_there));
    (bridge, ann)
}

#[test]
fn a_node_that_knows_the_member_gets_each_waiting_message_once_and_in_order() {
    let lines = after_change_of_nodes(false).0.take_lines();
    assert!(
        matches!(&lines[..], [one, two] if one.contains("first") && two.contains("second")),
        "{lines:?}"
    );
}

#[test]
fn a_node_that_takes_the_member_for_a_guest_gets_none_and_the_client_connects_again() {
    let (mut bridge, ann) = after_change_of_nodes(true);
    assert!(!bridge.take_lines().concat().contains("send"));
    let frames = ann.take_frames().concat();
    assert!(frames.contains("shutting_down"), "{frames}");
}
