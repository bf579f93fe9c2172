//! Tests the way of a trial's visitor: a full name, the owner's code, and the three steps.

use super::*;

const CODE: &str = "7KQ2M4ZT5A3CP3X9Q8HD72NB4F";

fn use_owner_code(client: &mut TestClient) {
    client.hold(&["ticket", "become_owner", "profile"]);
    client.state.connection.is_secure = true;
    client.submit(&format!("/code {CODE}"));
    client.answer(
        "ticket",
        json!({"type": "ticket", "for": "owner", "expires": 1}),
    );
}

#[test]
fn a_guest_with_a_full_name_becomes_the_owner_after_choosing_a_password() {
    let mut noor = TestClient::new(80, 24);
    noor.state.shell.is_chat_open = true;
    noor.state.ask_name("", "Your name");
    noor.submit("Noor Haddad");
    let name = chat_protocol::UserName::parse("noor.haddad").unwrap();
    assert!(noor.take_commands().contains(&Command::Name(name)));
    noor.online_as("noor.haddad", "n1");
    noor.enter_lobby(Vec::new(), false);
    use_owner_code(&mut noor);
    noor.sees("Choose a password to become the owner");
    (0..2).for_each(|_| noor.submit("correct horse battery"));
    assert_eq!(noor.request("profile").unwrap()["full_name"], "Noor Haddad");
    assert_eq!(
        noor.answer("become_owner", json!({"type": "done"}))["ticket"],
        CODE
    );
    assert_eq!(noor.flash(), "you are the owner now");
}

#[test]
fn a_cancelled_code_is_forgotten_and_a_member_needs_no_new_password() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.state.shell.is_chat_open = true;
    use_owner_code(&mut alice);
    alice.press(KeyCode::Esc);
    alice.submit("/password");
    (0..2).for_each(|_| alice.submit("correct horse battery"));
    assert_eq!(alice.request("become_owner"), None);
    use_owner_code(&mut alice);
    assert!(alice.request("become_owner").is_some());
}

#[test]
fn the_empty_lobby_of_a_trial_leads_to_its_steps() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["trial"]);
    alice.state.shell.is_chat_open = true;
    alice.state.shell.chat_command = Some("chat".to_owned());
    alice.does_not_see("/trial");
    alice.hear(json!({"type": "team", "rooms": [], "trial": {"command": "chat", "node": "127.0.0.1:9001"}}));
    alice.sees("/trial");
    alice.submit("/trial");
    insta::assert_snapshot!(alice.screen());
    alice.submit("/trial stop");
    assert_eq!(alice.request("trial").unwrap()["step"], "stop");
}
