//! Tests clients that reconnect and send `since`: for each node's log, the highest sequence number that the client has
//! received. The clients must receive every missed message exactly once.

use std::collections::BTreeMap;
use std::time::Duration;

use serde_json::{Value, json};

use crate::support::{Client, TestNode, texts};

/// The number of rounds in which the test repeats a race between two clients.
const ROUNDS: usize = 300;

async fn send_many(client: &mut Client, from: usize, count: usize) -> Vec<Value> {
    for n in from..from + count {
        client
            .send(json!({"type": "send", "room": "lobby", "text": format!("m{n}")}))
            .await;
    }
    let mut sent = Vec::new();
    for _ in 0..count {
        sent.push(client.next("sent").await);
    }
    client.discard_waiting();
    sent
}

/// Joins the lobby and reads, page by page, the messages that `since` does not cover. Returns these messages in the
/// order of arrival, and the new value of `since`.
async fn catch_up(client: &mut Client, since: &Value, limit: usize) -> (Vec<Value>, Value) {
    let join = json!({"type": "join", "room": "lobby", "since": since, "limit": limit});
    let mut page = client.request(join).await;
    let mut messages = Vec::new();
    for pages in 0.. {
        assert!(pages < 100, "there is an end to it");
        let got = page["messages"].as_array().unwrap();
        assert!(got.len() <= limit);
        messages.extend(got.iter().cloned());
        if page["more"] == false {
            break;
        }
        let next =
            json!({"type": "history", "room": "lobby", "since": page["since"], "limit": limit});
        page = client.request(next).await;
    }
    (messages, page["since"].clone())
}

#[tokio::test]
async fn messages_that_got_reactions_meanwhile_are_sent_again_once_each() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let sent = send_many(&mut alice, 0, 300).await;
    let mut bob = node.user("bob").await;
    let seen = bob.join("lobby").await["since"].clone();
    bob.send(json!({"type": "quit"})).await;
    for (n, message) in sent.iter().enumerate() {
        alice.send(json!({"type": "react", "room": "lobby", "id": message["id"], "emoji": "👍", "re": n})).await;
    }
    for n in 0..300 {
        assert_eq!(alice.next_where("ok", |f| f["re"] == n).await["type"], "ok");
    }
    let mut again = node.connect().await;
    again
        .user_join(json!({"token": bob.session["token"]}))
        .await;
    let (messages, since) = catch_up(&mut again, &seen, 50).await;
    let mut times: BTreeMap<&str, usize> = BTreeMap::new();
    for message in &messages {
        *times.entry(message["id"].as_str().unwrap()).or_default() += 1;
        assert_eq!(message["reactions"], json!({"👍": ["alice"]}));
    }
    assert_eq!((times.len(), times.values().max()), (300, Some(&1)));
    // A client that has everything receives no more messages.
    let (messages, _) = catch_up(&mut again, &since, 50).await;
    assert_eq!(messages, Vec::<Value>::new());
}

#[tokio::test]
async fn missed_messages_arrive_oldest_first_with_their_edits_and_deletions() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let sent = send_many(&mut alice, 0, 10).await;
    let seen = json!({sent[4]["origin"].as_str().unwrap(): sent[4]["seq"]});
    alice
        .request(json!({"type": "edit", "room": "lobby", "id": sent[0]["id"], "text": "m0!"}))
        .await;
    alice
        .request(json!({"type": "delete", "room": "lobby", "id": sent[6]["id"]}))
        .await;
    let mut bob = node.user("bob").await;
    let page = bob
        .request(json!({"type": "join", "room": "lobby", "since": seen}))
        .await;
    assert_eq!(texts(&page), ["m0!", "m5", "<deleted>", "m7", "m8", "m9"]);
    assert_eq!(page["more"], false);
    // Resumes as a client that has no events, and as one that claims to have more events than the node.
    let (all, _) = catch_up(&mut bob, &json!({}), 3).await;
    assert_eq!(all.len(), 10);
    let beyond = json!({sent[4]["origin"].as_str().unwrap(): 1_000_000, "n9-elsewhere": 5});
    let (none, since) = catch_up(&mut bob, &beyond, 3).await;
    assert_eq!(none, Vec::<Value>::new());
    assert_eq!(since, beyond, "never less than the client said itself");
}

/// A reader that joins, leaves and joins again while others write. It checks that every message arrives once and in
/// order.
struct ResumingReader {
    client: Client,
    since: Value,
    /// The number of the next expected message.
    next_number: usize,
    over: bool,
}

impl ResumingReader {
    async fn run(mut self) -> usize {
        for joins in 1.. {
            let (got, held) = catch_up(&mut self.client, &self.since, 200).await;
            for message in &got {
                self.assert_next(message);
            }
            // If loading the missed messages took several pages, a message that was sent meanwhile may arrive twice: in
            // a page and as a live frame. With a single page, no message may arrive twice.
            let paged = got.len() >= 200;
            self.since = held;
            for _ in 0..50 {
                if self.over {
                    return joins;
                }
                let live = self.client.next("new_message").await;
                self.handle_message(&live, paged);
            }
            self.client
                .request(json!({"type": "leave", "room": "lobby"}))
                .await;
            for live in self.client.drain_frames().await {
                if live["type"] == "new_message" {
                    self.handle_message(&live, paged);
                }
            }
            if self.over {
                return joins;
            }
        }
        unreachable!()
    }

    fn handle_message(&mut self, message: &Value, paged: bool) {
        let origin = message["origin"].as_str().unwrap();
        let seq = message["seq"].as_i64().unwrap();
        if paged && seq <= self.since[origin].as_i64().unwrap() {
            return;
        }
        self.assert_next(message);
        self.since[origin] = message["seq"].clone();
    }

    fn assert_next(&mut self, message: &Value) {
        self.over = message["text"] == "end";
        let expected = if self.over { 4000 } else { self.next_number };
        assert_eq!(self.next_number, expected);
        if !self.over {
            assert_eq!(message["text"], format!("m{expected}"));
        }
        self.next_number += 1;
    }
}

#[tokio::test]
async fn no_message_is_lost_or_repeated_between_history_and_live_messages() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let flood = tokio::spawn(async move {
        for n in 0..40 {
            send_many(&mut alice, n * 100, 100).await;
        }
        alice.say("lobby", "end").await;
    });
    let mut readers = Vec::new();
    for n in 0..8 {
        let reader = ResumingReader {
            client: node.user(&format!("reader{n}")).await,
            since: json!({}),
            next_number: 0,
            over: false,
        };
        readers.push(tokio::spawn(reader.run()));
    }
    flood.await.unwrap();
    let mut joins = 0;
    for reader in readers {
        joins += reader.await.unwrap();
    }
    assert!(joins > 8, "{joins} joins for 8 readers prove little");
}

#[tokio::test]
async fn joining_a_room_again_loses_and_repeats_no_live_messages() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let flood = tokio::spawn(async move {
        send_many(&mut alice, 0, 2000).await;
    });
    // Bob joins again and again while alice writes. He must receive her numbered messages without a gap or a
    // repetition.
    let number = |message: &Value| {
        message["text"].as_str().unwrap()[1..]
            .parse::<i64>()
            .unwrap()
    };
    let mut newest = -1;
    let mut joins = 0;
    bob.send(json!({"type": "join", "room": "lobby"})).await;
    while newest < 1999 {
        let frame = bob.next_any().await.unwrap();
        match frame["type"].as_str().unwrap() {
            "new_message" => {
                assert_eq!(number(&frame), newest + 1);
                newest += 1;
            }
            "room" => {
                if let Some(last) = frame["messages"].as_array().unwrap().last() {
                    newest = newest.max(number(last));
                }
                joins += 1;
                bob.send(json!({"type": "join", "room": "lobby"})).await;
            }
            other => assert_eq!(other, "user_join"),
        }
    }
    flood.await.unwrap();
    assert!(joins > 3, "{joins}");
}

#[tokio::test]
async fn history_pages_have_at_most_200_messages_and_accept_future_positions() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    for n in 0..201 {
        alice.say("lobby", &n.to_string()).await;
    }
    let last = alice.say("lobby", "last").await;
    let history = |more: Value| {
        let mut frame = more;
        frame["type"] = json!("history");
        frame["room"] = json!("lobby");
        frame
    };
    let page = alice.request(history(json!({"limit": 201}))).await;
    assert_eq!((texts(&page).len(), &page["more"]), (200, &json!(true)));
    assert!(page.get("since").is_none(), "in answers to since only");
    let page = alice
        .request(history(json!({"since": {}, "limit": 1})))
        .await;
    assert_eq!(texts(&page), ["0"]);
    let page = alice
        .request(history(json!({"before": i64::MAX, "limit": 1})))
        .await;
    assert_eq!(texts(&page), ["last"]);

    // The node returns these values of `since` unchanged, although they refer to events that the node has not stored.
    let origin = last["origin"].as_str().unwrap();
    for said in [json!({origin: 9_000_000}), json!({origin: 202, "n9": 3})] {
        let page = alice.request(history(json!({"since": said.clone()}))).await;
        assert_eq!((texts(&page).len(), &page["more"]), (0, &json!(false)));
        assert_eq!(page["since"], said);
        let again = json!({"type": "join", "room": "lobby", "since": said.clone()});
        assert_eq!(alice.request(again).await["since"], said);
    }
    let both = history(json!({"before": last["ts"], "since": {}}));
    assert_eq!(alice.error_code(both).await, "bad_frame");
}

#[tokio::test]
async fn a_page_of_missed_messages_is_never_older_than_the_live_frames_before_it() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user("bob").await;
    let mut since = bob.join("lobby").await["since"].clone();
    let mut deleted_first = 0;
    for round in 0..ROUNDS {
        let (request, response) = [("history", "history"), ("join", "room")][round % 2];
        let sent = alice.say("lobby", "a slip of the tongue").await;
        let delete = json!({"type": "delete", "room": "lobby", "id": sent["id"]});
        let page = json!({"type": request, "room": "lobby", "since": since});
        // Bob's request has a different delay in each round, so that in some rounds the deletion reaches him before the
        // page.
        let bob_asks = async {
            tokio::time::sleep(Duration::from_micros(100 * (round as u64 % 20))).await;
            bob.send(page).await;
        };
        tokio::join!(alice.send(delete), bob_asks);
        // A client ignores the deletion of a message that it does not have. So a history page that arrives after the
        // deletion must not contain the deleted text, or the client would keep showing it.
        let mut is_deleted = false;
        let page = loop {
            let frame = bob.next_any().await.unwrap();
            if frame["type"] == response {
                break frame;
            }
            is_deleted |= frame["deleted"] == true;
        };
        if is_deleted {
            deleted_first += 1;
            assert_eq!(texts(&page), ["<deleted>"], "{request} in round {round}");
        } else {
            bob.next("message_update").await;
        }
        since = json!({sent["origin"].as_str().unwrap(): sent["seq"].as_i64().unwrap() + 1});
        alice.discard_waiting();
    }
    assert!(deleted_first > 0, "the race was never close");
}
