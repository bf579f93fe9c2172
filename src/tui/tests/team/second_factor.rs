//! Tests the dialogs of two-factor authentication.

use super::*;

fn status(on: bool) -> Value {
    json!({"type": "second_factor", "on": on, "recovery_codes_left": 0, "due": false, "has_password": !on})
}

/// Returns a client whose user has typed the password, and is asked for the first code.
fn setting_up(issuer: &str) -> TestClient {
    let mut alice = with_oncall_group(Vec::new()).holding(&["second_factor"]);
    alice.state.theme.colour = true;
    alice.submit("/2fa on");
    let url = format!("otpauth://totp/alice?secret=GEZDGNBV&issuer={issuer}");
    let setup = json!({"id": "1", "key": "GEZDGNBV", "url": url, "recovery_codes": ["K7QF-2M4Z-K7QF-2M4Z"]});
    alice.answer("second_factor", with(status(false), "setup", setup));
    alice.sees("Ctrl+C cancels");
    alice.submit("correct horse battery");
    alice
}

#[test]
fn the_code_after_a_wrong_one_does_not_go_to_the_room() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["second_factor"]);
    alice.submit("/2fa off");
    alice.submit("111111");
    alice.refuse("second_factor", "bad_password", "the code is wrong");
    alice.sees("the code is wrong");
    alice.submit("222222");
    assert_eq!(alice.request("second_factor").unwrap()["code"], "222222");
    assert!(alice.sent_writes().is_empty());
}

#[test]
fn a_setup_asks_again_only_for_what_was_wrong() {
    let mut alice = setting_up("Acme");
    alice.submit("111111");
    alice.refuse("second_factor", "bad_token", "the code is wrong");
    alice.submit("222222");
    let refusal =
        json!({"type": "error", "code": "bad_password", "message": "the password is wrong"});
    let request = alice.answer("second_factor", refusal);
    assert_eq!(
        (&request["code"], &request["password"]),
        (&json!("222222"), &json!("correct horse battery"))
    );
    alice.sees("the password is wrong. To turn it on");
}

#[test]
fn a_setup_keeps_its_key_after_a_lost_answer() {
    let mut alice = setting_up("Acme");
    alice.submit("111111");
    alice.lose("second_factor");
    alice.submit("222222");
    assert_eq!(alice.request("second_factor").unwrap()["setup"], "1");
    assert!(alice.sent_writes().is_empty());
}

#[test]
fn a_setup_says_when_the_window_is_too_small_for_its_qr_code() {
    let alice = setting_up("Acme");
    alice.sees("Scan this");
    alice.sees("Ctrl+C cancels");
    let alice = setting_up(&"Acme".repeat(40));
    alice.sees("A larger window shows a QR code");
    alice.sees("Ctrl+C cancels");
}

#[test]
fn signing_out_everywhere_says_that_the_second_factor_stays() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["second_factor", "end_access"]);
    alice.submit("/signout all");
    alice.answer("second_factor", status(true));
    alice.answer(
        "end_access",
        json!({"type": "access_ended", "ended": [], "more": 0, "nodes": []}),
    );
    insta::assert_snapshot!(alice.last_rows(5), @"
    ─────────────────────────── Sunday, 22 November 2026 ───────────────────────────
    · │ two-factor authentication stays on; if it is not yours, the
    │ operator removes it with: chat user reset-2fa alice
    ");
}
