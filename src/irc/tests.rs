//! Tests the cases that are hard to provoke on real sockets: time limits, refusals in an awkward order, and limits one past their value.

use serde_json::{Value, json};

use super::formatting::to_markdown;
use super::line::{Command, Fault, RECEIVED_BYTES_MAX, TAGS_BYTES_MAX};
use super::names::matches_pattern;
use super::test_client::{NOON, TestClient, message, sent, texts};

fn refusal(code: &str) -> Value {
    json!({"type": "error", "code": code, "message": "not now", "retry_after_ms": 1000})
}

#[test]
fn no_secret_is_passed_on_from_a_plain_connection_that_is_not_local() {
    for secret in [
        "tea at four",
        "K7QF2M4Z",
        "app-K7QF2M4ZK7QF2M4ZK7QF2M4ZK7QF2M4Z",
    ] {
        let mut client = TestClient::connect(false);
        client.write(&format!(
            "AUTHENTICATE PLAIN\nPASS :{secret}\nNICK alice\nUSER a 0 * :A"
        ));
        let output = client.output();
        for refused in [
            " 904 * :passwords, codes and tokens need TLS",
            " 464 ",
            "ERROR ",
        ] {
            assert!(output.contains(refused), "{output}");
        }
        assert!(client.requests().is_empty());
    }
}

#[test]
fn a_client_has_thirty_seconds_to_register_and_must_answer_pings() {
    let mut client = TestClient::connect(true);
    client.wait(29);
    assert!(!client.translator.is_closed());
    client.wait(1);
    assert!(client.output().starts_with("ERROR :The registration took"));

    let mut client = TestClient::in_ops("");
    client.wait(119);
    assert_eq!(client.output(), "");
    client.wait(1);
    assert_eq!(client.output(), "PING :chat1\r\n");
    client.write("PONG chat1");
    client.wait(120);
    assert_eq!(client.output(), "PING :chat2\r\n");
    client.wait(120);
    assert_eq!(client.output(), "ERROR :Ping timeout\r\n");
}

#[test]
fn without_a_node_a_message_is_tried_for_a_minute_and_then_given_back() {
    let mut client = TestClient::in_ops("");
    client.write("PRIVMSG #ops :is anybody there");
    let first = client.answer(refusal("unavailable"));
    for _ in 0..12 {
        client.wait(5);
        assert_eq!(client.answer(refusal("unavailable")), first);
    }
    let output = client.output();
    assert_eq!(output.matches("The chat is unavailable").count(), 1);
    assert_eq!(output.matches("NOTICE #ops :Not sent yet").count(), 1);
    assert!(
        output.ends_with(" 404 alice #ops :Not sent (not now): is anybody there\r\n"),
        "{output}"
    );
}

#[test]
fn a_paste_goes_out_together_and_is_answered_in_order() {
    let mut client = TestClient::in_ops("echo-message");
    client
        .write("PRIVMSG #ops one\nPRIVMSG #ops two\nPRIVMSG #ops three\nPRIVMSG #ops :\nPING end");
    let requests = client.requests();
    assert_eq!(requests.len(), 3);
    client.answer_to(&requests[2], refusal("rate_limited"));
    client.answer_to(&requests[1], refusal("rate_limited"));
    client.answer_to(&requests[0], sent(&requests[0]));
    for request in &requests[1..] {
        client.wait(1);
        assert_eq!(client.answer(sent(request)), *request);
    }
    client.answer(json!({"type": "pong", "time": NOON}));
    let output = client.output();
    assert_eq!(texts(&output), ["one", "two", "three"]);
    assert!(output.ends_with(
        "three\r\n:irc.test 412 alice :No text to send\r\n:irc.test PONG irc.test :end\r\n"
    ));
}

#[test]
fn a_message_that_has_waited_for_a_node_is_reported_as_sent() {
    let mut client = TestClient::in_ops("");
    client.write("PRIVMSG bob :hello");
    client.answer(refusal("unavailable"));
    client.wait(1);
    client.serve(sent);
    let reports = texts(&client.output());
    assert!(
        reports[0].starts_with("To bob: Not sent yet"),
        "{reports:?}"
    );
    assert_eq!(reports[1..], ["To bob: Sent now"]);
}

/// Pastes 60 lines at a node with this `--rate`. Returns the order in which it stores them, and the most that it got at
/// once. The node has a free place again right after each refusal, which is the worst moment.
fn paste_at(rate: u32, tells_rate: bool) -> (Vec<u32>, usize) {
    let mut client = TestClient::in_ops("");
    client.write(&String::from_iter(
        (0..60).map(|it| format!("PRIVMSG #ops {it}\n")),
    ));
    let mut stored = Vec::new();
    let mut most = 0;
    let mut free = if rate == 0 { u32::MAX } else { 4 * rate };
    for _ in 0..200 {
        let requests = client.requests();
        most = most.max(requests.len());
        if requests.is_empty() {
            client.wait(1);
            free = free.saturating_add(rate).min(4 * rate);
        }
        for request in &requests {
            let answer = match request["text"].as_str() {
                None => json!({
                    "type": "node_state", "node": "n1", "serves": true, "behind": [], "rate": tells_rate.then_some(rate),
                }),
                Some(_) if free == 0 => {
                    free = 1;
                    refusal("rate_limited")
                }
                Some(text) => {
                    free -= 1;
                    stored.push(text.parse().unwrap());
                    sent(request)
                }
            };
            client.answer_to(request, answer);
        }
    }
    (stored, most)
}

#[test]
fn a_paste_keeps_its_order_at_any_rate_and_goes_out_together_where_it_can() {
    for rate in [0, 1, 2, 3, 5, 11, 13, 100] {
        for tells_rate in [true, false] {
            assert_eq!(
                paste_at(rate, tells_rate).0,
                Vec::from_iter(0..60),
                "rate {rate}"
            );
        }
    }
    assert_eq!([paste_at(0, true).1, paste_at(100, true).1], [32, 32]);
}

#[test]
fn a_gap_is_filled_before_later_messages_and_nothing_comes_twice() {
    let mut client = TestClient::in_ops("");
    client.frame(message(11, "11"));
    client.frame(json!({"type": "gap", "room": "ops", "since": {"n1": 11}}));
    client.frame(message(14, "14"));
    let page = |seqs: &[i64]| {
        let messages = Vec::from_iter(seqs.iter().map(|seq| message(*seq, &seq.to_string())));
        json!({"type": "history", "room": "ops", "messages": messages, "more": false, "since": {"n1": seqs.last()}})
    };
    assert_eq!(client.answer(page(&[12, 13]))["since"], json!({"n1": 11}));
    // Another node has taken over, and lacks the skipped message for a while.
    client.answer(page(&[13]));
    assert!(client.requests().is_empty());
    client.wait(1);
    client.answer(page(&[14, 15]));
    let ops = json!({"room": "ops", "topic": "new", "total": 1, "private": false, "joined": true, "last": 0, "unread": 0});
    client.answer(json!({"type": "rooms_page", "rooms": [ops]}));
    client.answer(json!({"type": "user_list_update", "room": "ops", "total": 0, "users": []}));
    client.frame(message(15, "15"));
    let mut from_another_node = message(15, "15");
    from_another_node["origin"] = json!("n2");
    client.frame(from_another_node);
    client.frame(message(16, "16"));
    let output = client.output();
    assert!(
        output.contains(" TOPIC #ops :new\r\n:bob!uidbob@chat PART #ops"),
        "{output}"
    );
    assert_eq!(texts(&output), ["11", "12", "13", "14", "15", "16"]);
    assert!(client.requests().is_empty());
}

#[test]
fn a_command_ends_if_its_answer_was_discarded_with_the_room() {
    let mut client = TestClient::in_ops("");
    client.write("CHATHISTORY LATEST #ops * 5\nMOTD");
    client.frame(json!({"type": "expelled", "room": "ops"}));
    client.frame(message(11, "secret"));
    let output = client.output();
    for part in [
        " KICK #ops alice ",
        " FAIL CHATHISTORY INVALID_TARGET ",
        " 376 ",
    ] {
        assert!(output.contains(part), "{output}");
    }
    assert!(!output.contains("secret"));
}

#[test]
fn somebody_quits_once_and_rejoins_where_another_device_remains() {
    let mut client = TestClient::in_ops("");
    client.join("#dev");
    client.join("#art");
    for room in ["ops", "dev"] {
        client.frame(json!({"type": "user_leave", "room": room, "user": "bob", "uid": "uidbob", "reason": "lost", "total": 1}));
    }
    assert_eq!(client.output(), ":bob!uidbob@chat QUIT :lost\r\n");
    client.wait(3);
    assert_eq!(client.output(), ":bob!uidbob@chat JOIN #art\r\n");
}

#[test]
fn a_line_past_a_limit_is_refused_and_the_next_one_works() {
    let fault = |tags: usize, body: usize| {
        let line = format!("@{} {}", "a".repeat(tags), "B".repeat(body));
        Command::parse(line.as_bytes()).unwrap().fault
    };
    assert_eq!(fault(TAGS_BYTES_MAX, RECEIVED_BYTES_MAX), None);
    assert_eq!(fault(TAGS_BYTES_MAX + 1, 1), Some(Fault::TooLong));
    assert_eq!(fault(1, RECEIVED_BYTES_MAX + 1), Some(Fault::TooLong));

    let mut client = TestClient::in_ops("");
    client.write_bytes(b"PRIVMSG #ops :");
    for _ in 0..1_000 {
        client.write_bytes(&b"QUIT ".repeat(200));
        assert!(client.translator.wants_input());
    }
    client.write_bytes(b"\r\nPRIVMSG #ops :caf\xe9\r\n");
    client.write(&format!("PRIVMSG #ops :{}", "x".repeat(4_001)));
    let output = client.output();
    let answers = output
        .lines()
        .map(|line| Command::parse(line.as_bytes()).unwrap().name);
    assert_eq!(Vec::from_iter(answers), ["417", "FAIL", "404"]);
    assert!(client.requests().is_empty());
}

#[test]
fn a_batch_with_a_bad_line_is_not_sent_in_part() {
    let mut client = TestClient::in_ops("batch draft/multiline");
    client.write("BATCH +a draft/multiline #ops\n@batch=a PRIVMSG #ops :one");
    client.write_bytes(b"@batch=a PRIVMSG #ops :caf\xe9\r\n");
    client.write("@batch=a PRIVMSG #ops :three\nBATCH -a");
    assert!(client.output().contains("FAIL BATCH MULTILINE_INVALID"));
    assert!(client.requests().is_empty());
}

#[test]
fn a_file_is_its_name_and_its_link() {
    let mut client = TestClient::in_ops("");
    let link = format!(
        "https://chat.example/files/uidbob.11/{}-5/a.txt",
        "0".repeat(32)
    );
    client.frame(message(
        11,
        &format!("[see](https://example.org)\n[a.txt]({link})"),
    ));
    assert_eq!(
        texts(&client.output()),
        [
            "[see](https://example.org)".to_owned(),
            format!("a.txt {link}")
        ]
    );
}

#[test]
fn styles_become_markdown_and_colours_are_dropped() {
    for (irc, markdown) in [
        ("a \x02bold \x02word", "a **bold** word"),
        ("\x1d\x02both\x0f \x1egone", "***both*** ~~gone~~"),
        (
            "\x0304,12red\x03, 5 \x1funder\x1f \x1b[31mx",
            "red, 5 under x",
        ),
        ("**as typed**\tand `code`", "**as typed**\tand `code`"),
    ] {
        assert_eq!(to_markdown(irc), markdown);
    }
}

#[test]
fn patterns_have_stars_and_question_marks() {
    for pattern in ["*", "#OPS", "#o*", "*p?", "#*o*s*"] {
        assert!(matches_pattern(pattern, "#ops"), "{pattern}");
    }
    for pattern in ["", "#op", "*x*", "#ops?"] {
        assert!(!matches_pattern(pattern, "#ops"), "{pattern}");
    }
}

#[test]
fn a_list_of_rooms_that_may_have_been_discarded_is_asked_for_again() {
    let mut client = TestClient::in_ops("");
    client.write("LIST");
    let first = client.requests();
    client.frame(json!({"type": "expelled", "room": "&leads"}));
    assert_eq!(
        first,
        [client.answer(json!({"type": "rooms_page", "rooms": []}))]
    );
    assert!(client.output().contains(" 323 "));
}

#[test]
fn a_password_for_nickserv_goes_nowhere() {
    let mut client = TestClient::in_ops("echo-message");
    client.write(
        "PRIVMSG #ops hi\nPRIVMSG NickServ :IDENTIFY secret\nNOTICE nickserv,ＮickServ :secret",
    );
    let [hi] = <[Value; 1]>::try_from(client.requests()).unwrap();
    client.answer_to(&hi, sent(&hi));
    let output = client.output();
    assert_eq!(output.matches("There is no NickServ").count(), 3);
    assert!(!output.contains("secret") && client.requests().is_empty());
}

#[test]
fn a_slow_sign_in_that_may_have_met_its_own_first_attempt_is_repeated() {
    let mut client = TestClient::connect(true);
    client.write("NICK alice\nUSER a 0 * :A");
    client.wait(6);
    let first = client.answer(refusal("name_taken"));
    assert_eq!(client.output(), "");
    client.wait(14);
    assert_eq!(client.answer(refusal("name_taken")), first);
    assert!(client.output().contains(" 433 * alice "));
}

#[test]
fn changes_of_a_message_that_cannot_be_fetched_are_still_shown() {
    let mut client = TestClient::in_ops("");
    for (seq, field, value) in [(11, "text", json!("new")), (12, "deleted", json!(true))] {
        client.frame(json!({
            "type": "message_update", "room": "ops", "id": "uidbob.old", "ts": NOON, "origin": "n1", "seq": seq, field: value,
        }));
        client.answer(refusal("internal"));
    }
    let output = client.output();
    assert!(
        output.contains("bob has edited an earlier message")
            && output.contains("bob's message was deleted")
    );
}

#[test]
fn a_client_that_only_requests_tags_gets_replies_and_reactions_in_words_too() {
    let mut client = TestClient::in_ops("message-tags");
    client.write("PRIVMSG #ops lunch?");
    let [request] = <[Value; 1]>::try_from(client.requests()).unwrap();
    let id = sent(&request)["id"].clone();
    client.answer_to(&request, sent(&request));
    let mut reply = message(11, "at noon");
    reply["reply_to"] = id.clone();
    client.frame(reply);
    client.frame(json!({
        "type": "message_update", "room": "ops", "id": id, "ts": NOON, "origin": "n1", "seq": 12, "reactions": {"👍": ["bob"]},
    }));
    let output = client.output();
    for part in [
        "+reply=",
        " :alice: at noon",
        "+draft/react=👍",
        "bob reacted with 👍",
    ] {
        assert!(output.contains(part), "{output}");
    }
}

#[test]
fn list_reads_all_pages_without_counts() {
    let mut client = TestClient::in_ops("");
    client.write("LIST");
    let room = |name| json!({"room": name, "topic": "", "total": 1, "private": false, "joined": false, "last": 1, "unread": 0});
    let first = client.answer(json!({"type": "rooms_page", "rooms": [room("dev")], "next": "dev"}));
    let second = client.answer(json!({"type": "rooms_page", "rooms": [room("tea")]}));
    assert_eq!([&first["counts"], &second["after"]], ["none", "dev"]);
    let output = client.output();
    assert!(
        output.contains("#dev") && output.contains("#tea"),
        "{output}"
    );
}

#[test]
fn a_search_says_when_the_index_is_incomplete() {
    let mut client = TestClient::in_ops("");
    client.write("PRIVMSG *chat :search tea");
    client.answer(json!({"type": "found", "messages": [], "more": false, "indexed": false}));
    assert!(client.output().contains("does not cover all messages yet"));
}

#[test]
fn a_bot_stays_in_a_renamed_channel_and_is_told_once() {
    let mut client = TestClient::in_ops("");
    let renamed =
        json!({"type": "room_state", "room": "sre", "former": ["ops"], "archived": false});
    client.frame(renamed.clone());
    assert!(
        client
            .output()
            .contains("NOTICE #ops :This room was renamed to #sre")
    );
    client.frame(renamed);
    assert_eq!(client.output(), "");
    client.write("PRIVMSG #sre :hello");
    assert_eq!(client.requests()[0]["room"], "ops");
}

#[test]
fn a_reply_quotes_no_deleted_or_expired_text() {
    let in_room = json!({"type": "expired", "room": "ops", "before": NOON + 12});
    let everywhere = json!({"type": "expired", "before": NOON + 12});
    for expired in [in_room, everywhere] {
        let mut client = TestClient::in_ops("");
        for (seq, text) in (11..).zip(["old", "regretted", "recent"]) {
            client.frame(message(seq, text));
        }
        client.frame(json!({
            "type": "message_update", "room": "ops", "id": "uidbob.12", "ts": NOON + 14, "origin": "n1", "seq": 14,
            "deleted": true,
        }));
        client.frame(expired);
        client.output();
        for answered in 11..=13 {
            let mut reply = message(4 + answered, "yes");
            reply["reply_to"] = json!(format!("uidbob.{answered}"));
            client.frame(reply);
        }
        assert_eq!(
            texts(&client.output()),
            ["bob: yes", "bob: yes", "bob: [re: recent] yes"]
        );
    }
}
