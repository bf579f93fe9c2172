//! Tests that a plain IRC client gives a member mentions, context, earlier messages and colleagues.

use chat_fake_node::{FakeNode, Person, kind, named, uid, with};
use chat_protocol::server::Message;
use serde_json::{Value, json};

use super::test_client::{NOON, TestClient, message, texts};

/// Returns a node at which the member alice is in `ops` with bob, has the keyword `payments`, and ignores eve.
fn node_with(read: &[Value], unread: &[Value]) -> FakeNode {
    let mut node = FakeNode::default();
    node.enter("bob", "ops");
    node.people.insert("eve".to_owned(), Person::Member);
    node.handle_request(&json!({"type": "password", "new": "tea at four"}));
    node.handle_request(&json!({"type": "add_member", "room": "ops"}));
    node.handle_request(&json!({"type": "notify", "words": ["payments"], "ignore": ["eve"]}));
    store(&mut node, read);
    for it in read {
        node.handle_request(&json!({"type": "read_up_to", "room": it["room"], "id": it["id"]}));
    }
    store(&mut node, unread);
    node.disconnect();
    node
}

/// Adds messages to the node's history without telling the client.
fn store(node: &mut FakeNode, messages: &[Value]) {
    for message in messages {
        let message: Message = serde_json::from_value(message.clone()).unwrap();
        node.store(&message.room, &message);
    }
}

fn connect(node: &mut FakeNode) -> TestClient {
    let mut client = sign_in(node);
    serve(node, &mut client);
    client
}

fn sign_in(node: &FakeNode) -> TestClient {
    let mut client = TestClient::connect(true);
    client.write("CAP REQ server-time\nPASS :tea at four\nNICK alice\nUSER a 0 * :A\nCAP END");
    client.answer(node.session());
    client
}

/// Passes requests and frames until both sides are silent.
fn serve(node: &mut FakeNode, client: &mut TestClient) {
    serve_except(node, client, |_| None);
}

/// Like [`serve`], but keeps the requests that `by_hand` answers from the node.
fn serve_except(
    node: &mut FakeNode,
    client: &mut TestClient,
    by_hand: impl Fn(&Value) -> Option<Value>,
) {
    while let requests @ [_, ..] = &client.requests()[..] {
        for request in requests {
            match by_hand(request) {
                Some(answer) => client.answer_to(request, answer),
                None => node.handle_request(request),
            }
            for frame in node.outgoing.drain(..) {
                client.frame(serde_json::from_slice(&frame.encode()).unwrap());
            }
        }
    }
}

/// Returns the texts that the client gets for a command or a frame.
fn texts_after(
    node: &mut FakeNode,
    client: &mut TestClient,
    cause: impl FnOnce(&mut TestClient),
) -> Vec<String> {
    client.output();
    cause(client);
    serve(node, client);
    texts(&client.output())
}

fn said(seq: i64, room: &str, from: &str, text: &str) -> Value {
    let mut said = message(seq, text);
    said["room"] = json!(room);
    said["from"] = json!(from);
    said["uid"] = json!(uid(from));
    said["id"] = json!(format!("{}.{seq}", uid(from)));
    said
}

fn replying(mut reply: Value, answered: &Value) -> Value {
    reply["reply_to"] = answered["id"].clone();
    reply
}

#[test]
fn notifying_messages_that_lack_the_nick_get_it() {
    let mut node = node_with(&[], &[]);
    let mut client = sign_in(&node);
    let groups = json!({"type": "groups", "groups": [
        {"name": "oncall", "members": [named("alice")]}, {"name": "sales", "members": [named("bob")]},
    ]});
    serve_except(&mut node, &mut client, |it| {
        (kind(it) == "groups").then(|| groups.clone())
    });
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
    let mut client = connect(&mut node_with(&[], &[]));
    client.output();
    for answered in ["uidbob.1", "uidalice.2"] {
        let reply = replying(message(11, "found it"), &json!({"id": answered}));
        client.frame(json!({"type": "thread_called", "thread": "uidalice.2", "message": reply}));
    }
    assert_eq!(
        client.output(),
        ":*chat!chat@chat PRIVMSG #ops :bob has replied in a thread that you follow: found it (cc alice)\r\n"
    );
}

#[test]
fn unread_mentions_highlight_in_their_channel_and_those_of_other_rooms_are_reported_or_counted() {
    let mut mentions =
        Vec::from_iter((1..=205).map(|seq| said(seq, "billing", "bob", &format!("@alice {seq}"))));
    // Only the node knows whether an earlier `@here` has notified alice.
    mentions.push(message(300, "@here found it"));
    let output = connect(&mut node_with(&[], &mentions)).output();
    let shown = texts(&output);
    assert_eq!(
        (shown.len(), &*shown[0]),
        (200, "@here found it (cc alice)")
    );
    assert_eq!(
        shown[1],
        "[12:00] bob has mentioned you in #billing: @alice 7"
    );
    assert!(output.contains("Older unread mentions of you in #billing: 6."));
}

#[test]
fn a_mention_from_the_time_without_a_node_is_reported_after_it() {
    let mut node = node_with(&[], &[said(1, "billing", "bob", "@alice before")]);
    let mut client = connect(&mut node);
    store(&mut node, &[said(2, "billing", "bob", "@alice meanwhile")]);
    let session = node.session();
    assert_eq!(
        texts_after(&mut node, &mut client, |it| it.frame(session)),
        ["[12:00] bob has mentioned you in #billing: @alice meanwhile"]
    );
}

#[test]
fn what_one_has_answered_on_another_device_is_played_with_the_question() {
    let mut from_irc = said(2, "@bob", "alice", "morning");
    from_irc["id"] = json!("uidalice.irc-1");
    let log = [
        said(1, "@bob", "bob", "morning"),
        from_irc,
        said(3, "@bob", "bob", "at four?"),
        said(4, "@bob", "alice", "at five"),
        said(5, "ops", "bob", "read elsewhere"),
        said(6, "@bob", "bob", "agreed"),
    ];
    for unread in [1, 0] {
        let (read, unread) = log.split_at(log.len() - unread);
        let output = connect(&mut node_with(read, unread)).output();
        assert_eq!(texts(&output), ["at four?", "at five", "agreed"]);
        assert!(output.contains(":alice!uidalice@chat PRIVMSG bob :at five"));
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
        let mut node = node_with(std::slice::from_ref(&old), &[]);
        let mut client = connect(&mut node);
        let question = said(3, room, "alice", "lunch?");
        let live = [
            replying(said(2, room, "bob", "Friday"), &old),
            question.clone(),
            replying(said(4, room, "bob", "yes"), &question),
            replying(said(5, room, "bob", "at one"), &question),
        ];
        store(&mut node, &live);
        let shown = texts_after(&mut node, &mut client, |it| {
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
    let read = Vec::from_iter((1..=300).map(|seq| message(seq, &format!("number {seq}"))));
    let mut node = node_with(&read, &[replying(message(301, "yes"), &read[0])]);
    assert_eq!(
        texts(&connect(&mut node).output()),
        ["bob: [re: number 1] yes"]
    );
}

#[test]
fn nothing_of_an_ignored_person_is_shown() {
    let mut node = node_with(&[], &[message(1, "unread"), said(2, "ops", "eve", "spam")]);
    let mut client = connect(&mut node);
    assert_eq!(texts(&client.output()), ["unread"]);
    let spam = said(3, "ops", "eve", "spam");
    client.frame(spam.clone());
    client.frame(said(4, "@eve", "eve", "spam"));
    client.frame(replying(message(5, "stop"), &spam));
    for (seq, field, value) in [(6, "text", json!("more spam")), (7, "deleted", json!(true))] {
        client.frame(json!({
            "type": "message_update", "room": "ops", "id": "uideve.3", "ts": NOON + seq, "origin": "n1", "seq": seq, field: value,
        }));
    }
    client.write("PRIVMSG *chat :history #ops\nCHATHISTORY LATEST #ops * 9");
    serve(&mut node, &mut client);
    let output = client.output();
    assert_eq!(texts(&output), ["eve: stop", "[earlier] unread", "unread"]);
    assert!(!output.contains("deleted"), "{output}");

    client.frame(json!({"type": "notify", "words": [], "ignore": [], "stored": true}));
    client.frame(said(8, "ops", "eve", "sorry"));
    assert_eq!(texts(&client.output()), ["sorry"]);
}

#[test]
fn joining_shows_the_last_messages_and_history_reads_further_back() {
    let log = Vec::from_iter((1..=80).map(|seq| said(seq, "dev", "bob", &seq.to_string())));
    let mut node = node_with(&[], &log);
    let mut client = connect(&mut node);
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
            texts_after(&mut node, &mut client, |it| it.write(command)),
            expected
        );
    }
}

#[test]
fn a_kick_differs_from_leaving() {
    let alice = json!({"name": "alice", "uid": "uidalice"});
    for (members, line) in [
        (
            json!([alice]),
            ":irc.test KICK &leads bob :No longer a member of this room\r\n",
        ),
        (
            json!([alice, {"name": "bob", "uid": "uidbob"}]),
            ":bob!uidbob@chat PART &leads\r\n",
        ),
    ] {
        let mut node = node_with(&[], &[]);
        let mut client = connect(&mut node);
        node.enter("bob", "&leads");
        let joined = with(
            node.join(&json!({"room": "&leads"})),
            "private",
            json!(true),
        );
        client.write("JOIN &leads");
        client.answer(joined);
        serve(&mut node, &mut client);
        client.output();
        client.frame(json!({"type": "user_leave", "room": "&leads", "user": "bob", "uid": "uidbob", "reason": "leave", "total": 1}));
        client.answer(json!({"type": "user_list_update", "room": "&leads", "total": 1, "users": [alice], "members": members}));
        assert_eq!(client.output(), line);
    }
}

#[test]
fn a_long_list_of_people_says_how_many_it_leaves_out() {
    let person = |number| json!({"name": format!("p{number}"), "uid": format!("user{number}"), "presence": "offline"});
    let people = Value::from_iter((0..1_000).map(person));
    let mut client = connect(&mut node_with(&[], &[]));
    client.output();
    client.write("PRIVMSG *chat who");
    client.answer(json!({"type": "directory", "people": people, "apps": []}));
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
