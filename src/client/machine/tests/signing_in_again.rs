//! Tests how a client changes to another user who has signed in on this device before.

use chat_protocol::accounts::SessionToken;

use super::*;

#[test]
fn a_user_whom_no_node_knows_any_more_is_not_replaced_by_a_new_guest() {
    let mut harness = ClientHarness::in_lobby();
    let again = Command::SignInAgain {
        name: UserName::parse("alice-2").unwrap(),
        token: SessionToken("token of alice-2".to_owned()),
    };
    harness.apply(Input::Command(again.clone()));
    harness.greet();
    let opening = harness.take_written("user_join");
    assert_eq!(opening["token"], "token of alice-2");
    harness.respond(&opening, error("bad_token"));
    let opening = harness.take_written("user_join");
    assert_eq!(opening["token"], session("alice", "aaaa")["token"]);
    harness.respond(&opening, session("alice", "aaaa"));

    harness.apply(Input::Command(again));
    harness.greet();
    let opening = harness.take_written("user_join");
    harness.respond(&opening, session("alice-2", "bbbb"));
    let is_back = |event: &ClientEvent| matches!(event, ClientEvent::Online { session, .. } if session.user == "alice-2");
    assert!(harness.has_event(is_back));
}

#[test]
fn a_password_is_not_sent_to_a_node_where_others_could_read_it() {
    let mut harness = ClientHarness::in_lobby();
    harness.apply(Input::Command(Command::SignIn {
        name: UserName::parse("bob").unwrap(),
        password: chat_protocol::password::Password::parse("tea at four").unwrap(),
    }));
    // This greeting does not say that the connection is secure, so the client must not send the password.
    harness.greet();
    assert!(!harness.has_written("user_join"));
    assert!(harness.has_event(|event| matches!(event, ClientEvent::NameRefused { .. })));
}

#[test]
fn a_guest_keeps_the_token_after_two_wrong_codes() {
    let mut harness = ClientHarness::in_lobby();
    let token = harness.machine.token().unwrap().to_owned();
    let name = UserName::parse("alice").unwrap();
    for _ in 0..2 {
        harness.apply(Input::Command(Command::UseTicket {
            ticket: chat_protocol::accounts::TicketCode::parse("K7QF2M4Z").unwrap(),
            name: name.clone(),
            password: None,
        }));
        harness.greet();
        let opening = harness.take_written("user_join");
        harness.respond(
            &opening,
            json!({"type": "error", "code": "bad_token", "message": "no such code"}),
        );
    }
    harness.apply(Input::Command(Command::Name(name)));
    assert_eq!(harness.machine.token(), Some(token.as_str()));
}
