//! Tests saved messages, reminders, the conversation with oneself, and a person's card.

use image::{ImageFormat, RgbImage};

use super::*;
use crate::model::files::{FileEvent, FileJob};
use crate::tty::pictures::profile_picture;

fn review() -> Message {
    message(1, "bob", "please review")
}

fn saved(entries: Value) -> Value {
    json!({"type": "saved", "entries": entries})
}

#[test]
fn saving_a_saved_message_forgets_it_even_if_it_is_on_a_later_page() {
    let mut alice = with_oncall_group(vec![review()]).holding(&["saved", "save"]);
    alice.submit("/save");
    alice.answer("saved", saved(json!([])));
    assert_eq!(alice.answer("save", json!({"type": "done"}))["on"], true);
    insta::assert_snapshot!(alice.flash(), @"saved for later; /saved lists it");

    alice.submit("/save");
    alice.answer("saved", with(saved(json!([])), "next", json!(9)));
    alice.answer(
        "saved",
        saved(json!([{"message": review(), "saved_at": 5}])),
    );
    assert_eq!(alice.request("save").unwrap()["on"], false);
}

#[test]
fn a_reminder_is_set_for_the_selected_message_and_listed() {
    let mut alice =
        with_oncall_group(vec![review(), message(2, "ivo", "lunch?")]).holding(&["save", "saved"]);
    alice.alt(KeyCode::Char('m'));
    alice.press(KeyCode::Up);
    alice.press(KeyCode::Char('m'));
    alice.submit("tomorrow");
    let request = alice.answer("save", json!({"type": "done"}));
    assert_eq!(request["id"], json!(review().id));
    insta::assert_snapshot!(alice.flash(), @"saved, with a reminder on Mon 23 Nov at 09:00");

    alice.submit("/saved");
    alice.answer(
        "saved",
        saved(json!([{"message": review(), "saved_at": 5, "remind_at": request["remind_at"]}])),
    );
    insta::assert_snapshot!(alice.screen());
    alice.press(KeyCode::Char('b'));
    alice.ctrl('y');
    assert_eq!(alice.request("save").unwrap()["on"], false);
    alice.sees("nothing is saved");
}

#[test]
fn a_note_to_oneself_stays_in_one_conversation_and_is_not_unread() {
    let mut alice = with_oncall_group(Vec::new());
    alice.submit("/msg alice buy milk");
    let nonce = alice.pending_messages(1)[0].nonce.clone();
    alice.acknowledge_in("@alice", &nonce, 1);
    alice.receive_message(in_room("@alice", message(2, "alice", "and tea")));
    assert_eq!(alice.listed(), ["@alice", "#lobby"]);
    assert_eq!(alice.counts("@alice"), (0, 0));
    alice.sees("and tea");
}

#[test]
fn a_card_says_who_somebody_is_and_leads_to_a_conversation() {
    let mut alice = with_oncall_group(vec![message(1, "ivo", "lunch?")]).holding(&["find"]);
    let ivo = json!({"name": "ivo", "uid": uid("ivo"), "presence": "away", "full_name": "Ivo Novak", "status": "in Brno"});
    alice.hear(json!({"type": "directory", "people": [ivo], "apps": []}));
    alice.submit("/whois ivo");
    alice.answer("find", json!({"type": "found", "messages": [message(1, "ivo", "lunch?")], "more": true, "indexed": true}));
    insta::assert_snapshot!(alice.screen());
    alice.press(KeyCode::Enter);
    assert_eq!(alice.state.room().unwrap().name, "@ivo");
}

#[test]
fn even_noise_becomes_a_small_square_picture() {
    let noise = RgbImage::from_fn(200, 96, |x, y| {
        let [red, green, blue, _] = (x * 97 + y)
            .wrapping_pow(3)
            .wrapping_mul(0x9e37_79b9)
            .to_be_bytes();
        [red, green, blue].into()
    });
    let mut png = std::io::Cursor::new(Vec::new());
    noise.write_to(&mut png, ImageFormat::Png).unwrap();
    let jpeg = profile_picture(png.get_ref()).unwrap();
    let picture = image::load_from_memory_with_format(&jpeg, ImageFormat::Jpeg).unwrap();
    assert!(jpeg.len() <= 8192 && (picture.width(), picture.height()) == (96, 96));
    assert_eq!(profile_picture(b"no image"), None);

    let mut alice = with_oncall_group(Vec::new()).holding(&["set_picture"]);
    alice.submit("/picture ~/me.png");
    assert_eq!(
        alice.state.files.jobs.pop_front(),
        Some(FileJob::OwnPicture("~/me.png".to_owned()))
    );
    alice.file_event(FileEvent::OwnPicture(Ok(jpeg)));
    assert!(
        alice.request("set_picture").unwrap()["data"]
            .as_str()
            .unwrap()
            .starts_with("/9j/")
    );
}

#[test]
fn a_reminder_with_a_text_is_a_note_to_oneself_and_needs_an_account() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["save"]);
    alice.submit("/remind 20m check");
    assert!(alice.state.outbox.entries.is_empty());
    alice.state.me.as_mut().unwrap().member = true;
    alice.submit("/remind tomorrow 10:00 check the replica");
    let note = alice.state.outbox.entries[0].clone();
    assert_eq!((&*note.room, note.text()), ("@alice", "check the replica"));
    alice.acknowledge_in("@alice", &note.nonce, 1);
    assert!(alice.answer("save", json!({"type": "done"}))["remind_at"].is_number());
    assert_eq!(
        alice.flash(),
        "saved, with a reminder on Mon 23 Nov at 10:00"
    );
    assert_eq!(alice.state.room().unwrap().name, "lobby");
}

#[test]
fn no_part_of_a_time_passes_for_the_text_of_a_reminder() {
    for (typed, text) in [
        ("1h 30m check", Some("check")),
        ("1h 3D printing", Some("3D printing")),
        ("1w pm the lead", Some("pm the lead")),
        ("tomorrow at 14:00 call", Some("call")),
        ("tomorrow at 3 call", None),
        ("tomorrow 3pm call", Some("call")),
    ] {
        let mut alice = with_oncall_group(Vec::new());
        alice.state.me.as_mut().unwrap().member = true;
        alice.submit(&format!("/remind {typed}"));
        assert_eq!(
            alice.state.outbox.entries.first().map(|it| it.text()),
            text,
            "{typed}"
        );
    }
}

#[test]
fn saving_never_cancels_a_reminder() {
    let table: Value =
        serde_json::from_str(include_str!("../../../../tests/cases/saving.json")).unwrap();
    for case in table["cases"].as_array().unwrap() {
        let mut alice = with_oncall_group(vec![review()]).holding(&["saved", "save"]);
        let before = case["before"].as_str().unwrap();
        let entry = json!({"message": review(), "saved_at": 5});
        let entries = match before {
            "unsaved" => json!([]),
            "saved" => json!([entry]),
            _ => json!([with(entry, "remind_at", json!(message(600, "bob", "").ts))]),
        };
        alice.submit(case["line"].as_str().unwrap());
        if case["later_saved"].is_number() {
            alice.answer("saved", with(saved(json!([])), "next", json!(9)));
        }
        if let Some(request) = alice.request("saved") {
            alice.hear(with(saved(entries), "re", request["re"].clone()));
        }
        let change = alice.request("save");
        let after = match &change {
            None => before,
            Some(change) if change["on"] == false => "unsaved",
            Some(change) if change["remind_at"].is_null() => "saved",
            Some(_) => "reminder",
        };
        assert_eq!(after, case["after"], "{case}");
        if let Some(change) = change {
            alice.hear(json!({"type": "done", "re": change["re"]}));
        }
        assert!(
            alice.flash().contains(case["says"].as_str().unwrap()),
            "{case}"
        );
    }
}
