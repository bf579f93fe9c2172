//! Tests a member's client while another server answers in place of the chat.

use super::*;

fn member_session() -> Value {
    let mut session = session("alice", "aaaa");
    session["guest"] = false.into();
    session
}

/// Returns a client that has had a session, has an unsent message, and has just got this answer to its token.
fn answered(answer: Value) -> ClientHarness {
    let mut harness = ClientHarness::new(&["a:1"]);
    harness.machine.wait_for_own_chat(None);
    harness.greet();
    let opening = harness.take_written("user_join");
    harness.respond(&opening, member_session());
    harness.join("lobby");
    harness.apply(Input::Lost("gone".to_owned()));
    harness.send("db1 is down", "unsent");
    harness.clear();
    let opening = next_sign_in(&mut harness);
    harness.respond(&opening, answer);
    harness
}

fn next_sign_in(harness: &mut ClientHarness) -> Value {
    harness.advance_time(RETRY_DELAY_MAX.as_millis() as u64);
    harness.greet();
    harness.take_written("user_join")
}

fn unknown_account() -> Value {
    json!({"type": "error", "code": "bad_token", "message": "no", "retry_after_ms": 1000})
}

#[test]
fn the_shared_cases_get_their_verdicts_and_only_a_revocation_ends_the_attempts() {
    let cases = include_str!("../../../../tests/cases/token-verdicts.json");
    for case in serde_json::from_str::<Vec<Value>>(cases).unwrap() {
        let mut harness = answered(case["answer"].clone());
        let expected = case["verdict"].as_str().map(|name| match name {
            "revoked" => TokenVerdict::Revoked,
            "other_chat" => TokenVerdict::OtherChat,
            _ => TokenVerdict::UnknownAccount,
        });
        assert_eq!(harness.verdicts, Vec::from_iter(expected), "{case}");
        if expected != Some(TokenVerdict::Revoked) {
            assert_eq!(harness.written, [Value::Null; 0], "{case}");
            assert_eq!(next_sign_in(&mut harness)["token"], "token-of-aaaa");
        }
    }
}

#[test]
fn the_unsent_message_goes_to_the_chat_that_comes_back() {
    let mut harness = answered(unknown_account());
    let opening = next_sign_in(&mut harness);
    harness.respond(&opening, member_session());
    let join = harness.take_written("join");
    harness.respond(&join, room("lobby", json!({}), false));
    assert_eq!(harness.take_written("send")["nonce"], "unsent");
}

#[test]
fn a_bridge_that_moves_the_session_to_an_empty_node_is_left() {
    let mut harness = answered(member_session());
    harness.receive(session("alice", "aaaa"));
    assert_eq!(harness.verdicts, [TokenVerdict::UnknownAccount]);
    assert!(!harness.machine.is_online());
}

#[test]
fn a_sign_in_at_the_other_server_can_be_given_up() {
    let mut harness = answered(unknown_account());
    let name = UserName::parse("alice").unwrap();
    harness.apply(Input::Command(Command::Name(name)));
    harness.greet();
    let opening = harness.take_written("user_join");
    assert_eq!(opening.get("token"), None);
    harness.respond(&opening, error("bad_password"));
    harness.apply(Input::Command(Command::Retry));
    harness.greet();
    assert_eq!(harness.take_written("user_join")["token"], "token-of-aaaa");
    assert_eq!(harness.verdicts, [TokenVerdict::UnknownAccount]);
}

#[test]
fn a_members_script_does_not_join_as_a_guest_after_a_revocation() {
    let mut harness = answered(member_session());
    harness.machine.brief = true;
    harness.apply(Input::Lost("gone".to_owned()));
    harness.clear();
    let opening = next_sign_in(&mut harness);
    harness.respond(
        &opening,
        json!({"type": "error", "code": "bad_token", "message": "no"}),
    );
    assert_eq!(harness.written, [Value::Null; 0]);
}
