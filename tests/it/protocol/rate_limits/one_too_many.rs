//! Tests one step past the limits of invitations, rooms, devices and reactions, and what no limit may refuse.

use std::time::Duration;

use chat_node::Tuning;
use chat_node::store::NewEvent;
use chat_protocol::soft::{DeviceRecord, SoftRow};
use chat_protocol::time::{DAY, micros};
use chat_protocol::{Body, MessageId, Nonce, RoomKey, RoomName, Uid, UserName};
use futures_util::future::join_all;
use serde_json::json;

use crate::support::people::{
    LEADS, PASSWORD, accepted, at_shell, data, ranked, room_with, sign_in,
};
use crate::support::{Client, TestNode};

#[tokio::test]
async fn an_invitation_is_made_as_asked_or_refused() {
    let node = TestNode::start().await;
    let invite = |days: u32, uses: u32| {
        let request = json!({"type": "ticket", "for": "invite", "days": days, "uses": uses});
        at_shell(data(&node), request)
    };
    for (days, uses, limit) in [
        (366, 1, "365"),
        (0, 1, "365"),
        (1, 10_001, "10000"),
        (1, 0, "10000"),
    ] {
        let refusal = invite(days, uses).await;
        assert!(
            refusal["message"].as_str().unwrap().ends_with(limit),
            "{refusal}"
        );
    }
    invite(365, 10_000).await;
    let shared = node.node.shared();
    let now = node.node.shared().now();
    let made: Vec<_> = shared.accounts.read(|accounts| {
        let tickets = accounts.tickets(now);
        tickets
            .map(|(_, ticket)| {
                let days_left = ticket.expires.offset_us(now) / micros(DAY) + 1;
                (ticket.uses_left, days_left)
            })
            .collect()
    });
    assert_eq!(made, [(10_000, 365)]);
    node.stop().await;
}

#[tokio::test]
async fn a_private_room_that_the_session_cannot_enter_is_not_made() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    for number in 0..200 {
        alice.join(&format!("room-{number}")).await;
    }
    let create = json!({"type": "create", "room": LEADS});
    assert_eq!(alice.error_code(create.clone()).await, "forbidden");
    accepted(&mut alice, json!({"type": "leave", "room": "room-0"})).await;
    assert_eq!(accepted(&mut alice, create).await["room"], LEADS);
    node.stop().await;
}

/// Stores devices of the user that signed in after this client, and were each used for the time `used`.
async fn add_devices(node: &TestNode, user: &Client, count: i64, used: Duration) {
    let now = node.node.shared().now();
    let device = |number: i64| {
        SoftRow::Device(DeviceRecord {
            uid: Uid::parse(&user.uid()).unwrap(),
            signed_in_at: now.shifted(number),
            last_seen: now.shifted(number) + used,
            address: "192.0.2.1".to_owned(),
            name: "\u{1f4bb}".repeat(60),
            exposed: false,
        })
    };
    let rows = (0..count).map(device).collect();
    node.node.shared().store_rows(rows).await.unwrap();
}

/// Waits until the store has this many devices of the user.
async fn wait_for_devices(node: &TestNode, user: &Client, count: usize) {
    crate::support::cluster::wait_until("the devices are stored", async || {
        let uid = Uid::parse(&user.uid()).unwrap();
        let devices = node
            .node
            .shared()
            .store
            .read(move |reader| reader.devices(&uid));
        devices.await.unwrap().len() == count
    })
    .await;
}

#[tokio::test]
async fn all_devices_are_listed_and_one_too_many_is_refused() {
    let node = TestNode::start().await;
    let mut alice = ranked(&node, "alice", "member").await;
    add_devices(&node, &alice, 1_999, DAY).await;
    wait_for_devices(&node, &alice, 2_000).await;
    let listed = accepted(&mut alice, json!({"type": "devices"})).await;
    assert_eq!(listed["devices"].as_array().unwrap().len(), 2_000);
    let code = accepted(&mut alice, json!({"type": "ticket", "for": "device"})).await;
    let by_password = json!({"name": "alice", "password": PASSWORD});
    for claim in [json!({"ticket": code["ticket"]}), by_password.clone()] {
        let refusal = sign_in(&mut node.connect().await, claim).await;
        assert!(
            refusal["message"]
                .as_str()
                .unwrap()
                .contains("2000 devices"),
            "{refusal}"
        );
    }
    accepted(&mut alice, json!({"type": "sign_out", "others": true})).await;
    node.connect().await.user_join(by_password).await;
    node.stop().await;
}

#[tokio::test]
async fn a_script_that_keeps_signing_in_pushes_out_only_abandoned_devices() {
    let node = TestNode::start().await;
    let mut alice = ranked(&node, "alice", "member").await;
    add_devices(&node, &alice, 1, DAY).await;
    add_devices(&node, &alice, 1_200, Duration::ZERO).await;
    wait_for_devices(&node, &alice, 1_202).await;
    let claim = json!({"name": "alice", "password": PASSWORD});
    let mut script = node.connect().await;
    script.user_join(claim).await;
    wait_for_devices(&node, &alice, 1_203).await;
    let listed = accepted(&mut alice, json!({"type": "devices"})).await;
    assert_eq!(listed["devices"].as_array().unwrap().len(), 1_002);
    node.stop().await;
}

#[tokio::test]
async fn more_people_than_the_queue_holds_choose_a_password_at_once() {
    let node = TestNode::start().await;
    let choose = async |number: u32| ranked(&node, &format!("person{number}"), "member").await;
    join_all((0..10).map(choose)).await;
    node.stop().await;
}

#[tokio::test]
async fn a_message_shows_all_its_reactions_and_refuses_one_too_many() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let id = alice.say("lobby", "we have shipped").await["id"].clone();
    accepted(&mut alice, json!({"type": "leave", "room": "lobby"})).await;
    let react = |number: u32| {
        node.node.shared().store.submit(NewEvent {
            room: RoomKey::Room(RoomName::parse("lobby").unwrap()),
            uid: Uid::parse(&format!("person{number:06}")).unwrap(),
            name: UserName::parse(&"한".repeat(32)).unwrap(),
            nonce: Nonce::parse("1").unwrap(),
            body: Body::React {
                id: MessageId::parse(id.as_str().unwrap()).unwrap(),
                emoji: "🎉".repeat(16),
                on: true,
            },
            after: None,
        })
    };
    // Each emoji has 64 bytes, and each name 96.
    const FITTING: u32 = 256 * 1024 / (64 + 96);
    for stored in join_all((0..FITTING).map(react)).await {
        stored.unwrap();
    }
    let room = alice.join("lobby").await;
    let shown = &room["messages"][0]["reactions"]["🎉".repeat(16)];
    assert_eq!(shown.as_array().unwrap().len(), FITTING as usize);
    let react = |emoji: String| json!({"type": "react", "room": "lobby", "id": id, "emoji": emoji});
    assert_eq!(alice.error_code(react("🎉".repeat(16))).await, "forbidden");
    node.stop().await;
}

#[tokio::test]
async fn a_session_beyond_its_rate_can_still_expel_and_leave() {
    let node = TestNode::start_with(|config| config.rate = 5, Tuning::default()).await;
    let mut alice = node.user("alice").await;
    let _bob = node.user("bob").await;
    room_with(&mut alice, &["bob"]).await;
    let mut lines = "{\"type\":\"ping\"}\n".repeat(600);
    for (re, user) in [("expel", "bob"), ("leave", "alice")] {
        let request = json!({"type": "member", "re": re, "room": LEADS, "user": user, "on": false});
        lines += &format!("{request}\n");
    }
    alice.write(lines.as_bytes()).await;
    for re in ["expel", "leave"] {
        assert_eq!(
            alice.next_where(re, |frame| frame["re"] == re).await["type"],
            "ok"
        );
    }
    node.stop().await;
}

#[tokio::test]
async fn a_daily_limit_says_what_it_is_and_when_it_ends() {
    let node = TestNode::start().await;
    let mut alice = ranked(&node, "alice", "member").await;
    let nick = |number: u32| json!({"type": "nick", "name": format!("alice{number}")});
    for number in 0..100 {
        accepted(&mut alice, nick(number)).await;
    }
    let refusal = alice.request(nick(100)).await;
    assert_eq!(
        refusal["message"],
        "the limit is 100 new names in 24 hours; try again in 24 h"
    );
    assert!(refusal["retry_after_ms"].as_u64().unwrap() > 23 * 3_600_000);
    room_with(&mut alice, &[]).await;
    node.stop().await;
}
