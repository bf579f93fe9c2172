//! Tests that a plain IRC client gives a member mentions, context, earlier messages and colleagues.

use serde_json::{Value, json};

use super::test_client::{NOON, TestClient, message, texts};

/// A node at which alice is in `ops` with bob, is in the group `oncall`, has the keyword `payments`, and ignores eve.
#[derive(Default)]
struct Node {
    /// The messages of all rooms, the oldest first.
    log: Vec<Value>,
    /// The entries of `rooms` beside `ops`.
    rooms: Vec<Value>,
    unread_in_ops: u32,
    /// The unread mentions, the oldest first.
    mentions: Vec<Value>,
    people: Vec<Value>,
}

impl Node {
    fn connect(&self) -> TestClient {
        let mut client = TestClient::connect(true);
        client.write("CAP REQ server-time\nPASS :tea at four\nNICK alice\nUSER a 0 * :A\nCAP END");
        client.serve(|request| self.answer(request));
        client
    }

    /// Returns the texts that the client gets for a command or a frame.
    fn texts_after(
        &self,
        client: &mut TestClient,
        cause: impl FnOnce(&mut TestClient),
    ) -> Vec<String> {
        client.output();
        cause(client);
        client.serve(|request| self.answer(request));
        texts(&client.output())
    }

    fn answer(&self, request: &Value) -> Value {
        let user = |name: &str| json!({"name": name, "uid": format!("{name}1")});
        match request["type"].as_str().unwrap() {
            "user_join" => json!({
                "type": "session", "user": "alice", "uid": "alice1", "guest": false, "rank": "member", "role": "user",
                "token": "t", "node": "n1",
            }),
            "notify" => {
                json!({"type": "notify", "words": ["payments"], "ignore": [user("eve")], "stored": true})
            }
            "groups" => json!({"type": "groups", "groups": [
                {"name": "oncall", "members": [user("alice")]}, {"name": "sales", "members": [user("bob")]},
            ]}),
            "browse_rooms" => {
                let mut ops = listed("ops", self.unread_in_ops);
                ops["own"] = json!(true);
                json!({"type": "rooms_page", "rooms": ([&[ops], &self.rooms[..]].concat())})
            }
            "join" => {
                let mut page = self.page(request);
                page["type"] = json!("room");
                page["users"] = json!([user("alice"), user("bob")]);
                page["private"] = json!(request["room"] == "&leads");
                page
            }
            "history" => self.page(request),
            "unread" if request["room"].is_null() => self.counts(),
            "unread" if request["room"] == "lobby" => {
                let entry = json!({"room": request["room"], "membership": "left", "count": 0, "mentions": 0, "last": 0});
                json!({"type": "unread", "rooms": [entry], "since": {}})
            }
            "receipts" if request["rooms"].is_null() => json!({"type": "receipts", "rooms": {}}),
            "receipts" | "add_member" => json!({"type": "done"}),
            "urgent_messages" => json!({"type": "urgent_messages", "messages": []}),
            "find_users" => json!({"type": "users", "people": self.people, "apps": []}),
            "who" => {
                let both = [user("alice"), user("bob")];
                json!({"type": "user_list_update", "room": request["room"], "total": 2, "users": both, "members": both})
            }
            "read" => json!({"type": "ok"}),
            "mentions" => self.mention_page(request["before"].as_i64()),
            "directory" => json!({"type": "directory", "people": self.people, "apps": []}),
            _ => panic!("the test's node does not know {request}"),
        }
    }

    fn page(&self, request: &Value) -> Value {
        let seq = |it: &Value| it["seq"].as_i64();
        let last = self.log.iter().find(|it| it["id"] == request["id"]);
        let is_wanted = |it: &&Value| {
            it["room"] == request["room"]
                && request["before"]
                    .as_i64()
                    .is_none_or(|ts| it["ts"].as_i64() < Some(ts))
                && request["since"]["n1"].as_i64() < seq(it)
                && last.is_none_or(|last| seq(it) <= seq(last))
        };
        let all = Vec::from_iter(self.log.iter().filter(is_wanted));
        let skipped = all
            .len()
            .saturating_sub(request["limit"].as_u64().unwrap() as usize);
        json!({
            "type": "history", "room": request["room"], "messages": all[skipped..], "more": skipped > 0, "topic": "",
            "total": 2, "since": {"n1": self.log.last().and_then(seq).unwrap_or(1)}, "read": {},
        })
    }

    fn counts(&self) -> Value {
        let rooms = ["billing", "ops"].map(|room| {
            let count = self.mentions.iter().filter(|it| it["room"] == room).count();
            json!({"room": room, "membership": "outside", "count": count, "mentions": count, "last": NOON})
        });
        json!({"type": "unread", "rooms": rooms, "since": {}})
    }

    fn mention_page(&self, before: Option<i64>) -> Value {
        let is_before = |it: &&Value| before.is_none_or(|ts| it["ts"].as_i64() < Some(ts));
        let messages = Vec::from_iter(self.mentions.iter().rev().filter(is_before).take(50));
        let unread = Vec::from_iter(messages.iter().map(|it| &it["id"]));
        json!({"type": "mentions", "messages": messages, "unread": unread, "next": messages.get(49).map(|it| &it["ts"])})
    }
}

fn listed(room: &str, unread: u32) -> Value {
    json!({"room": room, "topic": "", "total": 2, "private": false, "joined": false, "last": NOON + 900, "unread": unread})
}

fn said(seq: i64, room: &str, from: &str, text: &str) -> Value {
    let mut said = message(seq, text);
    (said["room"], said["from"]) = (json!(room), json!(from));
    (said["uid"], said["id"]) = (json!(format!("{from}1")), json!(format!("{from}1.{seq}")));
    said
}

fn replying(mut reply: Value, answered: &Value) -> Value {
    reply["reply_to"] = answered["id"].clone();
    reply
}

#[test]
fn calls_that_lack_the_nick_get_it() {
    let mut client = Node::default().connect();
    let cases = [
        ("@room lunch", true),
        ("@here lunch", true),
        ("@oncall look", true),
        ("Payments are down", true),
        ("@sales look", false),
        ("who is oncall? `@room`", false),
        ("@room, also @alice", false),
    ];
    for (seq, (text, is_added)) in (11..).zip(cases) {
        client.output();
        client.frame(message(seq, text));
        let added = if is_added { " (cc alice)" } else { "" };
        assert_eq!(texts(&client.output()), [format!("{text}{added}")]);
    }
}

#[test]
fn a_reply_in_a_followed_thread_highlights_once() {
    let mut client = Node::default().connect();
    client.output();
    for answered in ["bob1.1", "alice1.2"] {
        let reply = replying(message(11, "found it"), &json!({"id": answered}));
        client.frame(json!({"type": "thread_called", "thread": "alice1.2", "message": reply}));
    }
    assert_eq!(
        client.output(),
        ":*chat!chat@chat PRIVMSG #ops :bob has replied in a thread that you follow: found it (cc alice)\r\n"
    );
}

#[test]
fn unread_mentions_highlight_in_their_channel_and_those_of_other_rooms_are_reported_or_counted() {
    let in_thread = message(300, "found it");
    let mut mentions =
        Vec::from_iter((1..=205).map(|seq| said(seq, "billing", "bob", &format!("@alice {seq}"))));
    mentions.push(in_thread.clone());
    let node = Node {
        log: vec![in_thread],
        unread_in_ops: 1,
        mentions,
        ..Node::default()
    };
    let output = node.connect().output();
    let shown = texts(&output);
    assert_eq!((shown.len(), &*shown[0]), (200, "found it (cc alice)"));
    assert_eq!(
        shown[1],
        "[12:00] bob has mentioned you in #billing: @alice 7"
    );
    assert!(output.contains("Older unread mentions of you in #billing: 6."));
}

#[test]
fn a_mention_from_the_time_without_a_node_is_reported_after_it() {
    let mut node = Node::default();
    node.mentions
        .push(said(1, "billing", "bob", "@alice before"));
    let mut client = node.connect();
    node.mentions
        .push(said(2, "billing", "bob", "@alice meanwhile"));
    let session = node.answer(&json!({"type": "user_join"}));
    assert_eq!(
        node.texts_after(&mut client, |it| it.frame(session)),
        ["[12:00] bob has mentioned you in #billing: @alice meanwhile"]
    );
}

#[test]
fn what_one_has_answered_on_another_device_is_played_with_the_question() {
    let mut from_irc = said(2, "@bob", "alice", "morning");
    from_irc["id"] = json!("alice1.irc-1");
    let log = vec![
        said(1, "@bob", "bob", "morning"),
        from_irc,
        said(3, "@bob", "bob", "at four?"),
        said(4, "@bob", "alice", "at five"),
        said(5, "@bob", "bob", "agreed"),
        said(6, "ops", "bob", "read elsewhere"),
    ];
    for unread in [1, 0] {
        let node = Node {
            log: log.clone(),
            rooms: vec![listed("@bob", unread)],
            ..Node::default()
        };
        let output = node.connect().output();
        assert_eq!(texts(&output), ["at four?", "at five", "agreed"]);
        assert!(output.contains(":alice!alice1@chat PRIVMSG bob :at five"));
    }
}

#[test]
fn a_reply_quotes_what_it_answers_unless_that_is_the_line_above() {
    for room in ["ops", "@bob"] {
        let old = said(
            1,
            room,
            "bob",
            "shall we move the deploy\nto Friday, or rather wait?",
        );
        let mut node = Node {
            log: vec![old.clone()],
            ..Node::default()
        };
        let mut client = node.connect();
        let question = said(3, room, "alice", "lunch?");
        let live = [
            replying(said(2, room, "bob", "Friday"), &old),
            question.clone(),
            replying(said(4, room, "bob", "yes"), &question),
            replying(said(5, room, "bob", "at one"), &question),
        ];
        node.log.extend(live.clone());
        let shown = node.texts_after(&mut client, |it| {
            live.into_iter().for_each(|frame| it.frame(frame))
        });
        let quoted = "bob: [re: shall we move the deploy to Friday, or r…] Friday";
        assert_eq!(
            shown,
            [quoted, "lunch?", "alice: yes", "alice: [re: lunch?] at one"]
        );
    }
}

#[test]
fn an_unread_reply_quotes_a_message_from_before_the_page() {
    let mut log = Vec::from_iter((1..=300).map(|seq| message(seq, &format!("number {seq}"))));
    log.push(replying(message(301, "yes"), &log[0]));
    let node = Node {
        log,
        unread_in_ops: 1,
        ..Node::default()
    };
    assert_eq!(texts(&node.connect().output()), ["bob: [re: number 1] yes"]);
}

#[test]
fn nothing_of_an_ignored_person_is_shown() {
    let node = Node {
        log: vec![message(1, "unread"), said(2, "ops", "eve", "spam")],
        unread_in_ops: 1,
        ..Node::default()
    };
    let mut client = node.connect();
    assert_eq!(texts(&client.output()), ["unread"]);
    let spam = said(3, "ops", "eve", "spam");
    client.frame(spam.clone());
    client.frame(said(4, "@eve", "eve", "spam"));
    client.frame(replying(message(5, "stop"), &spam));
    for (seq, field, value) in [(6, "text", json!("more spam")), (7, "deleted", json!(true))] {
        client.frame(json!({
            "type": "message_update", "room": "ops", "id": "eve1.3", "ts": NOON + seq, "origin": "n1", "seq": seq, field: value,
        }));
    }
    client.write("PRIVMSG *chat :history #ops\nCHATHISTORY LATEST #ops * 9");
    client.serve(|request| node.answer(request));
    let output = client.output();
    assert_eq!(texts(&output), ["eve: stop", "[earlier] unread", "unread"]);
    assert!(!output.contains("deleted"), "{output}");

    client.frame(json!({"type": "notify", "words": [], "ignore": [], "stored": true}));
    client.frame(said(8, "ops", "eve", "sorry"));
    assert_eq!(texts(&client.output()), ["sorry"]);
}

#[test]
fn joining_shows_the_last_messages_and_history_reads_further_back() {
    let node = Node {
        log: Vec::from_iter((1..=80).map(|seq| said(seq, "dev", "bob", &seq.to_string()))),
        ..Node::default()
    };
    let mut client = node.connect();
    for (command, seqs) in [
        ("JOIN #dev", 61..81),
        ("PRIVMSG *chat :history #dev more", 11..61),
        ("PRIVMSG *chat :history #dev more", 1..11),
        ("PRIVMSG *chat :history #dev more", 0..0),
        ("PRIVMSG *chat :history #dev 2", 79..81),
        ("PRIVMSG *chat :history #dev 201", 0..0),
    ] {
        let expected = Vec::from_iter(seqs.map(|seq| format!("[earlier] {seq}")));
        assert_eq!(
            node.texts_after(&mut client, |it| it.write(command)),
            expected
        );
    }
}

#[test]
fn a_kick_differs_from_leaving() {
    let alice = json!({"name": "alice", "uid": "alice1"});
    for (members, line) in [
        (
            json!([alice]),
            ":irc.test KICK &leads bob :No longer a member of this room\r\n",
        ),
        (
            json!([alice, {"name": "bob", "uid": "bob1"}]),
            ":bob!bob1@chat PART &leads\r\n",
        ),
    ] {
        let node = Node::default();
        let mut client = node.connect();
        node.texts_after(&mut client, |it| it.write("JOIN &leads"));
        client.frame(json!({"type": "user_leave", "room": "&leads", "user": "bob", "uid": "bob1", "reason": "leave", "total": 1}));
        client.answer(json!({"type": "user_list_update", "room": "&leads", "total": 1, "users": [alice], "members": members}));
        assert_eq!(client.output(), line);
    }
}

#[test]
fn a_long_list_of_people_says_how_many_it_leaves_out() {
    let person = |number| json!({"name": format!("p{number}"), "uid": format!("user{number}"), "presence": "offline"});
    let node = Node {
        people: (0..1_000).map(person).collect(),
        ..Node::default()
    };
    let mut client = node.connect();
    client.output();
    client.write("PRIVMSG *chat who");
    client.serve(|request| node.answer(request));
    let output = client.output();
    assert_eq!(output.matches(", offline").count(), 100);
    assert!(output.contains("And 900 more"));
}

#[test]
fn a_pattern_finds_each_neighbour_once() {
    let mut client = TestClient::in_ops("");
    client.join("#dev");
    client.write("WHO B*");
    let output = client.output();
    assert_eq!(output.matches(" 352 ").count(), 1);
    assert!(output.contains(" bob H :0 bob"), "{output}");
}

#[test]
fn a_token_may_be_copied_from_several_rows() {
    let mut client = TestClient::connect(true);
    let signature = "s".repeat(43);
    client.write(&format!(
        "PASS :eyJ2 IjoxfQ.  {signature}\nNICK alice\nUSER a 0 * :A"
    ));
    assert_eq!(
        client.requests()[0]["token"],
        format!("eyJ2IjoxfQ.{signature}")
    );
}
