//! Tests that no list is cut in silence: rooms, people, devices and the audit log come whole, or in pages.

use std::collections::BTreeSet;

use chat_protocol::presence::UserRecord;
use chat_protocol::soft::{DeviceRecord, SoftRow};
use chat_protocol::{RoomName, Uid, UserName};
use serde_json::{Value, json};

use crate::support::people::{PASSWORD, accepted, data, ranked, room_with};
use crate::support::programs::{ProgramOutput, Workspace, path_str};
use crate::support::web::{Browser, bridge_to};
use crate::support::{Client, TestNode};

/// Returns a field of all items on all pages.
async fn read_pages(client: &mut Client, request: &str, items: &str, field: &str) -> Vec<String> {
    let mut all = Vec::new();
    let mut after = Value::Null;
    loop {
        let page = accepted(client, json!({"type": request, "after": after})).await;
        let items = page[items].as_array().unwrap().iter();
        all.extend(items.map(|item| item[field].as_str().unwrap().to_owned()));
        after = page["next"].clone();
        if after.is_null() {
            return all;
        }
    }
}

/// Runs `chat` on another thread, because the node runs on this one.
async fn chat(arguments: &[&str]) -> ProgramOutput {
    let arguments: Vec<String> = arguments.iter().map(ToString::to_string).collect();
    let run = move || {
        Workspace::new().run(
            "chat",
            &Vec::from_iter(arguments.iter().map(String::as_str)),
        )
    };
    tokio::task::spawn_blocking(run).await.unwrap()
}

#[tokio::test]
async fn rooms_that_do_not_fit_into_a_line_come_in_pages_also_through_a_bridge() {
    const ROOMS: usize = 8_000;
    let node = TestNode::start().await;
    let row = |n| SoftRow::Room {
        room: RoomName::parse(&format!("{n:048}")).unwrap(),
    };
    node.node
        .shared()
        .store
        .merge_soft((0..ROOMS).map(row).collect())
        .await
        .unwrap();
    let mut alice = node.user("alice").await;
    let cut = alice.request(json!({"type": "rooms"})).await;
    assert!((500..ROOMS).contains(&cut["rooms"].as_array().unwrap().len()));
    let all = read_pages(&mut alice, "list_rooms", "rooms", "room").await;
    assert_eq!(BTreeSet::from_iter(&all).len(), all.len());
    assert_eq!(all.iter().filter(|name| name.len() == 48).count(), ROOMS);

    let bridge = bridge_to(&[node.node.listen]).await;
    let mut bob = Browser::user_in(bridge.address, "bob", "lobby").await;
    let page = bob
        .request(json!({"type": "list_rooms", "after": all[0]}))
        .await;
    assert_eq!(page["rooms"][0]["room"], all[1]);
}

#[tokio::test]
async fn a_new_request_follows_its_row_in_the_table() {
    let node = TestNode::start().await;
    let list = json!({"type": "list_rooms"});
    assert_eq!(
        node.connect().await.error_code(list.clone()).await,
        "not_joined"
    );
    let mut olga = ranked(&node, "olga", "owner").await;
    let wrong = olga
        .request(json!({"type": "list_rooms", "after": 5}))
        .await;
    assert!(
        wrong["message"].as_str().unwrap().contains(r#""after""#),
        "{wrong}"
    );
    let app = accepted(
        &mut olga,
        json!({"type": "app", "name": "cron", "rooms": ["lobby"], "read": true}),
    )
    .await;
    let mut cron = node.connect().await;
    cron.user_join(json!({"token": app["token"]})).await;
    assert_eq!(cron.error_code(list).await, "forbidden");
    let mut gus = node.user("gus").await;
    assert_eq!(
        gus.error_code(json!({"type": "list_people"})).await,
        "forbidden"
    );
}

#[tokio::test]
async fn too_many_people_for_a_line_fail_one_request_and_come_in_pages() {
    const GUESTS: usize = 14_000;
    let node = TestNode::start_restartable().await;
    let now = node.node.shared().now();
    let row = |n| {
        SoftRow::User(UserRecord {
            uid: Uid::parse(&format!("{n:012}")).unwrap(),
            name: UserName::parse(&format!("guest-{n:026}")).unwrap(),
            claimed_at: now,
            last_seen: now,
        })
    };
    node.node
        .shared()
        .store
        .merge_soft((0..GUESTS).map(row).collect())
        .await
        .unwrap();
    let node = node.restart().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    assert_eq!(
        olga.error_code(json!({"type": "people"})).await,
        "line_too_long"
    );
    assert_eq!(
        read_pages(&mut olga, "list_people", "people", "uid")
            .await
            .len(),
        GUESTS + 1
    );
    let printed = chat(&["user", "list", "--data", path_str(data(&node))])
        .await
        .assert_success();
    assert_eq!(printed.matches("guest-").count(), GUESTS);
}

#[tokio::test]
async fn the_devices_of_a_member_come_in_pages() {
    const OTHERS: i64 = 1_500;
    let node = TestNode::start().await;
    let mut alice = ranked(&node, "alice", "member").await;
    let now = node.node.shared().now();
    let row = |n| {
        SoftRow::Device(DeviceRecord {
            uid: Uid::parse(&alice.uid()).unwrap(),
            signed_in_at: now.shifted(n),
            last_seen: now.shifted(n),
            address: "192.0.2.1".to_owned(),
            name: "\u{1f4bb}".repeat(60),
            exposed: false,
        })
    };
    let rows = (0..OTHERS).map(row).collect();
    node.node.shared().store_rows(rows).await.unwrap();
    let list = json!({"type": "list_devices"});
    assert!(accepted(&mut alice, list.clone()).await["next"].is_string());
    let all = read_pages(&mut alice, "list_devices", "devices", "device").await;
    assert!(all.is_sorted_by(|one, next| one < next));
    assert_eq!(all.len() as i64, OTHERS + 1);
    assert_eq!(node.user("gus").await.error_code(list).await, "forbidden");
}

#[tokio::test]
async fn many_calls_of_a_script_are_listed_once() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    for _ in 0..3 {
        let mut script = node.connect().await;
        script
            .user_join(json!({"name": "backup", "brief": true}))
            .await;
    }
    assert_eq!(
        read_pages(&mut olga, "list_people", "people", "name")
            .await
            .len(),
        2
    );
}

#[tokio::test]
async fn chat_audit_log_reads_more_entries_than_one_page_has() {
    let node = TestNode::start().await;
    let _gus = node.user("gus").await;
    let socket = tokio::net::UnixStream::connect(data(&node).join(chat_node::CONTROL_SOCKET));
    let mut shell = tokio::io::BufReader::new(socket.await.unwrap());
    for n in 0..230 {
        use tokio::io::{AsyncBufReadExt, AsyncWriteExt};
        let request = json!({"type": "remove", "user": "gus", "on": n % 2 == 0});
        shell
            .write_all(format!("{request}\n").as_bytes())
            .await
            .unwrap();
        shell.read_line(&mut String::new()).await.unwrap();
    }
    let printed = chat(&[
        "audit-log",
        "-n",
        "1000",
        "--json",
        "--data",
        path_str(data(&node)),
    ])
    .await;
    let audit: Value = serde_json::from_str(&printed.assert_success()).unwrap();
    assert_eq!(audit.as_array().unwrap().len(), 230);
}

#[tokio::test]
async fn an_export_never_runs_as_somebody_else() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "ops").await;
    accepted(&mut alice, json!({"type": "password", "new": PASSWORD})).await;
    room_with(&mut alice, &[]).await;
    let address = node.node.listen.to_string();
    let export = chat(&["export", "--node", &address, "--name", "alice"]).await;
    export.assert_error(1, &["chat-tui --name alice"]);
}

#[test]
fn an_export_takes_the_names_that_other_commands_take() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let run = |arguments: &[&str]| space.run("chat", &[arguments, &["--node", &address]].concat());
    run(&["send", "--name", "robert", "--room", "lobby", "here"]).assert_success();
    run(&["send", "--name", "ann", "--room", "@Robert", "hello"]).assert_success();
    let export = run(&[
        "export", "--name", "ann", "--room", "@Robert", "--room", "Lobby",
    ])
    .assert_success();
    assert!(
        export.contains("hello") && export.contains("here"),
        "{export}"
    );
}
