//! Tests the reminder to sign on again.

use super::*;

#[test]
fn the_reminder_shows_its_link_once_however_often_other_devices_connect() {
    let mut alice = in_lobby(Vec::new());
    let until = alice.state.now.just_after();
    let url = "https://chat.example/signon/start";
    for _ in 0..3 {
        alice.hear(json!({"type": "sign_on_due", "until": until, "url": url}));
    }
    alice.sees(url);
    assert_eq!(alice.screen().matches("sign on again").count(), 1);
    alice.hear(json!({"type": "sign_on_due"}));
    alice.sees("your sign-on is renewed");
}

#[test]
fn a_reminder_at_the_start_waits_for_the_room() {
    let mut alice = connected(&["lobby"]);
    let now = alice.state.now;
    alice.hear(json!({"type": "sign_on_due", "until": now}));
    alice.joined("lobby", Vec::new(), false);
    alice.wait(1);
    assert_eq!(alice.state.account.sign_on_reminder, None);
    alice.sees("sign on again");
}
