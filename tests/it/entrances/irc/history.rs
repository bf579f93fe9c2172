//! Tests how a client catches up: playback, `CHATHISTORY` and read markers.

use serde_json::{Value, json};

use super::client::{ALL, has, tag, text, texts};
use super::{chat_with_node, start_chat};
use crate::support::Client;
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{Workspace, path_str};

/// Sends numbered messages without waiting, so that many share a millisecond.
async fn write_numbers(writer: &mut Client, count: usize) -> Vec<String> {
    let numbers = Vec::from_iter((0..count).map(|number| number.to_string()));
    for part in numbers.chunks(50) {
        for number in part {
            writer
                .send(json!({"type": "send", "room": "ops", "text": number}))
                .await;
        }
        for _ in part {
            writer.next("sent").await;
        }
        writer.discard_waiting();
    }
    numbers
}

async fn unread_in_ops(client: &mut Client) -> Value {
    accepted(client, json!({"type": "unread", "room": "ops"})).await["rooms"][0]["count"].clone()
}

#[tokio::test]
async fn unread_messages_are_played_once_and_stay_unread_until_one_writes() {
    let chat = start_chat();
    let mut phone = chat.member("alice").await;
    let mut carol = chat.member("carol").await;
    let mut expected = write_numbers(&mut carol, 30).await;
    carol.say("@alice", "call me").await;
    expected.insert(0, "call me".to_owned());

    let mut irc = chat.irc_member("alice", PASSWORD, "").await;
    let lines = irc.ask("").await;
    let played = texts(&lines)
        .into_iter()
        .map(|text| text.strip_prefix('[')?.split_once("] "));
    assert_eq!(
        Vec::from_iter(played.map(|parts| parts.unwrap().1)),
        expected
    );
    irc.ask("").await;
    drop(irc);

    carol.say("ops", "one more").await;
    let mut irc = chat.irc_member("alice", PASSWORD, "").await;
    let lines = irc.ask("").await;
    assert!(texts(&lines).len() == 1 && has(&lines, "] one more"));
    irc.ask("").await;
    let shown = irc.ask("PRIVMSG *chat :token").await;
    let token = text(shown.last().unwrap());
    let mut by_token = chat.irc_member("alice", token, "").await;
    assert_eq!(texts(&by_token.ask("").await), [""; 0]);
    let mut another_client = chat.irc_member("alice", PASSWORD, "server-time").await;
    assert_eq!(texts(&another_client.ask("").await).len(), 32);
    assert_eq!(unread_in_ops(&mut phone).await, 31);
    irc.ask("PRIVMSG #ops :back").await;
    assert_eq!(unread_in_ops(&mut phone).await, 0);

    let mut guest = chat.connect().await;
    guest.register("guest", "").await;
    assert_eq!(guest.ask("").await, [""; 0]);
    assert_eq!(texts(&guest.ask("JOIN #ops").await), [""; 0]);
}

#[tokio::test]
async fn what_a_client_has_got_does_not_come_again_at_another_machine() {
    let first = start_chat();
    let space = &first.space;
    let peer = first.node.peer_address();
    let n2 = space.node("n2", &["--join", &peer]);
    let secret = space.path(".local/share/chat/secret");
    let second = chat_with_node(Workspace::new(), n2, &["--secret-file", path_str(&secret)]);
    let _phone = first.member("alice").await;
    let mut carol = first.member("carol").await;
    write_numbers(&mut carol, 3).await;
    let mut irc = first.irc_member("alice", PASSWORD, "").await;
    assert_eq!(texts(&irc.ask("").await).len(), 3);
    irc.ask("").await;

    // It travels behind the receipts.
    let mut dora = second.member("dora").await;
    carol.say("ops", "one more").await;
    dora.next_where("the message", |it| it["text"] == "one more")
        .await;
    drop((irc, first.bridge, first.node));
    let lines = second.irc_member("alice", PASSWORD, "").await.ask("").await;
    assert!(
        texts(&lines).len() == 1 && has(&lines, "] one more"),
        "{lines:?}"
    );
}

#[tokio::test]
async fn a_mention_from_another_room_waits_for_the_client_and_joining_shows_what_was_said() {
    let chat = start_chat();
    let _phone = chat.member("alice").await;
    let mut carol = chat.member("carol").await;
    carol.join("billing").await;
    carol.say("billing", "@alice the invoices are stuck").await;
    let mut irc = chat.irc_member("alice", PASSWORD, "").await;
    let lines = irc.ask("").await;
    assert!(
        has(
            &lines,
            "] carol has mentioned you in #billing: @alice the invoices"
        ),
        "{lines:#?}"
    );
    irc.ask("").await;
    drop(irc);

    let mut irc = chat.irc_member("alice", PASSWORD, "").await;
    assert!(!has(&irc.ask("").await, "#billing"));
    assert!(has(
        &irc.ask("JOIN #billing").await,
        "] @alice the invoices are stuck"
    ));
}

#[tokio::test]
async fn playback_has_two_hundred_messages_and_says_that_there_are_more() {
    let chat = start_chat();
    let _phone = chat.member("alice").await;
    let mut carol = chat.member("carol").await;
    let numbers = write_numbers(&mut carol, 201).await;
    let lines = chat
        .irc_member("alice", PASSWORD, "server-time")
        .await
        .ask("")
        .await;
    assert_eq!(texts(&lines), numbers[1..]);
    assert!(has(&lines, "#ops has more unread messages than these 200"));
    let lines = chat.irc_member("alice", PASSWORD, ALL).await.ask("").await;
    assert!(has(&lines, " JOIN #ops") && texts(&lines).is_empty());
}

#[tokio::test]
async fn chathistory_pages_through_a_thousand_messages_in_both_directions() {
    let chat = start_chat();
    let numbers = write_numbers(&mut chat.member("carol").await, 1_000).await;
    let mut irc = chat.irc_guest("alice", ALL, "#ops").await;
    for (reference, key) in [("timestamp", "time"), ("msgid", "msgid")] {
        for (first, next) in [
            ("LATEST #ops *", "BEFORE"),
            ("AFTER #ops timestamp=2020-01-01T00:00:00.000Z", "AFTER"),
        ] {
            let mut all: Vec<String> = Vec::new();
            let mut query = first.to_owned();
            loop {
                let mut page = irc.ask(&format!("CHATHISTORY {query} 70")).await;
                page.retain(|line| line.contains(" PRIVMSG "));
                let edge = if next == "BEFORE" {
                    page.first()
                } else {
                    page.last()
                };
                let Some(edge) = edge else { break };
                query = format!("{next} #ops {reference}={}", tag(edge, key).unwrap());
                all = if next == "BEFORE" {
                    [page, all]
                } else {
                    [all, page]
                }
                .concat();
            }
            assert_eq!(texts(&all), numbers, "{next} by {reference}");
        }
    }
    let targets = "CHATHISTORY TARGETS timestamp=2020-01-01T00:00:00.000Z timestamp=2200-01-01T00:00:00.000Z 9";
    assert!(has(&irc.ask(targets).await, " CHATHISTORY TARGETS #ops 20"));
}

#[tokio::test]
async fn a_member_who_has_never_read_the_lobby_is_in_it_until_they_leave_it() {
    let chat = start_chat();
    let mut terminal = chat.member("alice").await;
    let mut carol = chat.member("carol").await;
    terminal.join("lobby").await;
    carol.join("lobby").await;
    carol.say("lobby", "alice: are you here?").await;
    let mut irc = chat.irc_member("alice", PASSWORD, "").await;
    let lines = irc.ask("").await;
    assert!(
        has(&lines, " JOIN #lobby") && has(&lines, "are you here?"),
        "{lines:#?}"
    );

    irc.ask("PART #lobby").await;
    drop((irc, terminal));
    let mut irc = chat.irc_member("alice", PASSWORD, "").await;
    assert!(!has(&irc.ask("").await, "#lobby"));
}

#[tokio::test]
async fn chathistory_finds_the_messages_around_one_and_between_two() {
    let chat = start_chat();
    let mut carol = chat.member("carol").await;
    let mut after = 0;
    for number in 0..7 {
        // `after` gives each message another millisecond.
        let send =
            json!({"type": "send", "room": "ops", "text": number.to_string(), "after": after});
        after = accepted(&mut carol, send).await["ts"].as_i64().unwrap() + 1_000;
    }
    let mut irc = chat.irc_guest("alice", ALL, "#ops").await;
    let mut all = irc.ask("CHATHISTORY LATEST #ops * 7").await;
    all.retain(|line| line.contains(" PRIVMSG "));
    let at = |number: usize| format!("msgid={}", tag(&all[number], "msgid").unwrap());
    for (query, expected) in [
        (format!("AROUND #ops {} 3", at(3)), &["2", "3", "4"][..]),
        (
            format!("BETWEEN #ops {} {} 9", at(1), at(5)),
            &["2", "3", "4"],
        ),
        (format!("BETWEEN #ops {} {} 2", at(1), at(5)), &["2", "3"]),
        (format!("BETWEEN #ops {} {} 2", at(5), at(1)), &["3", "4"]),
    ] {
        let page = irc.ask(&format!("CHATHISTORY {query}")).await;
        assert_eq!(texts(&page), expected, "{query}");
    }
}

#[tokio::test]
async fn read_markers_move_between_irc_and_other_devices() {
    let chat = start_chat();
    let mut phone = chat.member("alice").await;
    let mut carol = chat.member("carol").await;
    let mut irc = chat.irc_member("alice", PASSWORD, ALL).await;
    assert!(has(&irc.ask("").await, " MARKREAD #ops *"));
    let mut times = Vec::new();
    let mut last = json!({"ts": 0});
    for text in ["one", "two", "three"] {
        // `after` gives each message another millisecond.
        let after = last["ts"].as_i64().unwrap() + 1_000;
        last = accepted(
            &mut carol,
            json!({"type": "send", "room": "ops", "text": text, "after": after}),
        )
        .await;
        times.push(tag(&irc.line(text).await, "time").unwrap().to_owned());
    }
    let marker = format!("MARKREAD #ops timestamp={}", times[1]);
    assert!(has(&irc.ask(&marker).await, &marker));
    assert_eq!(unread_in_ops(&mut phone).await, 1);
    assert!(has(
        &chat.irc_member("alice", PASSWORD, ALL).await.ask("").await,
        &marker
    ));

    let since = json!({last["origin"].as_str().unwrap(): last["seq"]});
    accepted(
        &mut phone,
        json!({"type": "read", "room": "ops", "since": since}),
    )
    .await;
    irc.line(&format!("MARKREAD #ops timestamp={}", times[2]))
        .await;
}

#[tokio::test]
async fn the_pins_command_shows_pinned_messages_whole() {
    let chat = start_chat();
    let mut bob = chat.member("bob").await;
    bob.join("ops").await;
    for text in ["runbook\nrestart the queue", "ann is on call"] {
        let id = bob.say("ops", text).await["id"].clone();
        let pin = json!({"type": "react", "room": "ops", "id": id, "emoji": "📌", "on": true});
        accepted(&mut bob, pin).await;
    }
    bob.say("ops", "lunch?").await;

    let mut alice = chat.irc_guest("alice", "", "#ops,#dev").await;
    let lines = alice.ask("PRIVMSG *chat :pins #ops").await;
    let ends = [
        "#ops <bob> runbook",
        ":  restart the queue",
        "#ops <bob> ann is on call",
    ];
    assert_eq!(lines.len(), ends.len(), "{lines:#?}");
    for (line, end) in lines.iter().zip(ends) {
        assert!(line.ends_with(end), "{line}");
    }
    let lines = alice
        .ask("PRIVMSG *chat :pins #dev\nPRIVMSG *chat :pins")
        .await;
    assert!(has(&lines, "No pinned messages in #dev") && has(&lines, "usage: pins"));
}

#[tokio::test]
async fn a_search_error_names_no_field_of_the_protocol() {
    let chat = start_chat();
    let mut alice = chat.irc_guest("alice", "", "#ops").await;
    let lines = alice.ask("PRIVMSG *chat :search before:soon").await;
    assert!(has(&lines, " :before: needs a date"), "{lines:#?}");
}
