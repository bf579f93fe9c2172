//! Properties of the grammar and the translator, tried with generated input. The seed is fixed; `PROPTEST_RNG_SEED`
//! sets another.

use chat_protocol::decode::decode;
use chat_protocol::text::clean_to_edit;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use serde_json::json;

use super::line::{Command, Line, SENT_BYTES_MAX, Splitter, split_text};
use super::test_client::{NOON, TestClient, message, sent};

const SEED: u64 = 19_880_816;

const ALL: &str = "batch draft/multiline draft/message-redaction echo-message labeled-response message-tags server-time";

/// Pieces that mean something in IRC, in JSON or in a terminal.
#[rustfmt::skip]
const PIECES: &[&str] = &[
    "\r", "\n", "\r\n", "\0", "\u{1}", "\u{1}VERSION\u{1}", "\u{2}", "\u{3}4", "\u{1b}[2J", "\u{85}", "\u{2028}", " ", ":",
    " :", "@", ";", "=", "\\", ",", "\"", "\"}\n{\"type\":\"quit\"}", "QUIT", "JOIN #x", "#ops", "é", "👍", "word",
];

#[rustfmt::skip]
const WORDS: &[&str] = &[
    "#ops", "&leads", "bob", "alice", "*chat", "*", "+o", "+a", "-a", "0", "5", "LS", "REQ", "END", "LATEST", "AROUND",
    "BETWEEN", "TARGETS", "msgid=uidbob.11", "uidbob.11", "timestamp=9999-12-30T00:00:00.000Z", "draft/multiline", "search",
    "silence", "#ops,bob", ":",
];

#[rustfmt::skip]
const COMMANDS: &[&str] = &[
    "AUTHENTICATE", "AWAY", "BATCH", "CAP", "CHATHISTORY", "HELP", "INVITE", "ISON", "JOIN", "KICK", "LIST", "MARKREAD",
    "MODE", "NAMES", "NICK", "NOTICE", "PART", "PASS", "PING", "PONG", "PRIVMSG", "REDACT", "TAGMSG", "TOPIC", "USER",
    "USERHOST", "WHO", "WHOIS", "@batch=a PRIVMSG", "@label=x JOIN", "@label=x BATCH", "@+reply=uidbob.11;+draft/react=x TAGMSG",
];

fn config() -> ProptestConfig {
    let mut config = ProptestConfig::with_cases(ProptestConfig::default().cases.max(1000));
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(SEED);
    }
    config
}

fn hostile() -> impl Strategy<Value = String> {
    let piece = prop_oneof![
        12 => select(PIECES).prop_map(str::to_owned),
        2 => any::<char>().prop_map(String::from),
        1 => (select(PIECES), 1..200usize).prop_map(|(piece, times)| piece.repeat(times)),
    ];
    prop::collection::vec(piece, 0..12).prop_map(|pieces| pieces.concat())
}

fn command_line() -> impl Strategy<Value = String> {
    let word = prop_oneof![4 => select(WORDS).prop_map(str::to_owned), 1 => hostile()];
    let parts = (select(COMMANDS), prop::collection::vec(word, 0..6));
    parts.prop_map(|(name, words)| format!("{name} {}", words.join(" ")))
}

/// Parses what a client gets, and checks that each line is well formed.
fn checked_lines(output: &str) -> Vec<Command> {
    assert!(output.is_empty() || output.ends_with("\r\n"));
    let check = |line: &str| {
        let body = if line.starts_with('@') {
            line.split_once(' ').unwrap().1
        } else {
            line
        };
        assert!(body.len() + 2 <= SENT_BYTES_MAX, "{line:?}");
        let plain = line.replace("\u{1}ACTION ", "");
        let plain = plain
            .strip_suffix('\u{1}')
            .filter(|_| plain != line)
            .unwrap_or(&plain);
        assert!(
            !plain.contains(|c: char| c.is_control() && c != '\t'),
            "{line:?}"
        );
        Command::parse(line.as_bytes()).unwrap()
    };
    output.split_terminator("\r\n").map(check).collect()
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn lines_do_not_depend_on_how_the_bytes_arrive(
        text in hostile(), noise in prop::collection::vec(any::<u8>(), 0..40), size in 1..50usize,
    ) {
        let bytes = [text.as_bytes(), &noise, b"\n"].concat();
        let read = |size: usize| {
            let mut splitter = Splitter::default();
            let mut commands = Vec::new();
            for chunk in bytes.chunks(size) {
                splitter.push(chunk);
                commands.extend(std::iter::from_fn(|| splitter.next_command()));
            }
            assert_eq!(splitter.waiting(), 0);
            commands
        };
        prop_assert_eq!(read(size), read(bytes.len()));
    }

    #[test]
    fn a_built_line_is_parsed_as_it_was_meant(
        tag in "[a-z;= \\\\\r\né]{0,20}", params in prop::collection::vec("[a-z#é@][a-z:é]{0,9}", 0..10), text in "[a-z: é@]{0,60}",
    ) {
        let words = Vec::from_iter(params.iter().map(String::as_str));
        let line = Line::new("a!b@c", "PRIVMSG").tag("+x", &tag).params(&words).text(&text);
        let parsed = checked_lines(&line).remove(0);
        prop_assert_eq!(parsed.tag("+x"), Some(&*tag));
        prop_assert_eq!(parsed.params, [params, vec![text]].concat());
    }

    #[test]
    fn no_argument_makes_a_second_line_or_another_command(parts in [hostile(), hostile(), hostile(), hostile()]) {
        let [source, tag, param, text] = &parts;
        let lines = checked_lines(&Line::new(source, "NOTICE").tag("+x", tag).param(param).text(text));
        prop_assert_eq!(lines.len(), 1);
        prop_assert_eq!((&*lines[0].name, lines[0].params.len(), lines[0].tags.len()), ("NOTICE", 2, 1));
    }

    #[test]
    fn a_split_text_loses_nothing(text in hostile(), max in 4..100usize) {
        let pieces = split_text(&text, max);
        prop_assert!(pieces.iter().all(|piece| piece.len() <= max));
        prop_assert_eq!(pieces.concat(), text);
    }

    #[test]
    fn a_text_from_the_chat_arrives_whole_and_only_as_text(text in hostile(), nonce in "(irc-a-)?[a-z :;=\\\\é]{1,20}") {
        for capabilities in ["", ALL] {
            let mut client = TestClient::in_ops(capabilities);
            let mut frame = message(11, &format!("x{text}"));
            frame["id"] = json!(format!("uidbob.{nonce}"));
            client.frame(frame);
            let mut lines = checked_lines(&client.output());
            lines.retain(|line| line.name != "BATCH");
            prop_assert!(lines.iter().all(|line| line.name == "PRIVMSG" && line.param(0) == "#ops"));
            let shown: String = lines.iter().map(|line| line.param(1)).collect();
            prop_assert_eq!(shown, clean_to_edit(&format!("x{text}")).replace('\n', ""));
        }
    }

    #[test]
    fn edits_reactions_topics_and_actions_are_only_text_too(text in hostile()) {
        for capabilities in ["", ALL] {
            let mut client = TestClient::in_ops(capabilities);
            let mut action = message(11, &format!("*{text}*"));
            action["id"] = json!("uidalice.irc-a-1");
            client.frame(action);
            client.frame(json!({
                "type": "message_update", "room": "ops", "id": "uidalice.irc-a-1", "ts": NOON + 20, "origin": "n1", "seq": 12,
                "text": text, "reactions": {text.as_str(): [text]},
            }));
            client.frame(json!({"type": "topic", "room": "ops", "topic": text, "user": text, "ts": NOON + 21, "origin": "n1", "seq": 13}));
            client.frame(json!({"type": "muted", "until": NOON, "why": text}));
            let expected = ["PRIVMSG", "NOTICE", "BATCH", "TAGMSG", "TOPIC"];
            for line in checked_lines(&client.output()) {
                prop_assert!(expected.contains(&&*line.name), "{:?}", line);
            }
        }
    }

    #[test]
    fn a_text_from_irc_becomes_one_message_at_most(text in hostile()) {
        let mut client = TestClient::in_ops(ALL);
        client.write(&format!("PRIVMSG #ops :{}", text.replace(['\r', '\n'], "")));
        let requests = client.requests();
        prop_assert!(requests.len() <= 1);
        for request in requests {
            prop_assert_eq!((&request["type"], &request["room"]), (&json!("send"), &json!("ops")));
            let text = request["text"].as_str().unwrap();
            prop_assert!(!text.contains(|c: char| c.is_control() && !c.is_whitespace()));
            client.answer_to(&request, sent(&request));
        }
        checked_lines(&client.output());
    }

    #[test]
    fn any_commands_get_well_formed_answers_and_never_block_the_next(
        lines in prop::collection::vec(command_line(), 1..8), is_registered: bool, agrees: bool,
    ) {
        let mut client = if is_registered { TestClient::in_ops(ALL) } else { TestClient::connect(true) };
        client.write(&(lines.join("\r\n") + "\r\nPING last"));
        let mut output = String::new();
        loop {
            let requests = client.requests();
            let new = client.output();
            if requests.is_empty() && new.is_empty() {
                break;
            }
            output.push_str(&new);
            for request in requests {
                let is_valid = decode(&request.to_string()).is_ok();
                let answer = if is_valid && agrees {
                    json!({"type": "ok"})
                } else {
                    json!({"type": "error", "code": "forbidden", "message": lines[0]})
                };
                client.answer_to(&request, answer);
            }
            client.wait(0);
        }
        let last = checked_lines(&output).pop().unwrap();
        prop_assert!(last.name == "ERROR" || last.params == ["irc.test", "last"], "{:?}", last);
    }
}
