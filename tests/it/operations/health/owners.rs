//! The chat tells its owners of an alarm, and of its end.

use serde_json::{Value, json};
use tokio::time::sleep;

use super::{MINUTE, joining, node, person, wait_for_alarms, wait_for_states};
use crate::support::people::accepted;
use crate::support::programs::{RunningProgram, Workspace};
use crate::support::push_service::Service;
use crate::support::{Client, texts};

/// Three nodes with these options, and the owner at the first.
async fn three_nodes(space: &Workspace, options: &[&str]) -> ([RunningProgram; 3], Client) {
    let n1 = node(space, "n1", options);
    let peer = n1.peer_address();
    let options = [options, &["--join", &peer]].concat();
    let n2 = node(space, "n2", &options);
    let n3 = node(space, "n3", &options);
    let mut olga = person(space, &n1, "olga", "owner").await;
    wait_for_states(&mut olga, "nodes", &["up"; 3]).await;
    ([n1, n2, n3], olga)
}

async fn next_notice(owner: &mut Client) -> Value {
    let is_notice = |frame: &Value| frame["type"] == "new_message" && frame["from"] == "alarms";
    owner
        .next_where("a message of the app alarms", is_notice)
        .await
}

/// Waits until every node has had its turn, and checks that none has written a message beside those `told`. A
/// message comes again with its id if a late node has stored it too, and clients show it once.
async fn assert_nothing_more_is_told(owner: &mut Client, told: &[&Value]) {
    sleep(3 * MINUTE).await;
    let frames = owner.drain_frames().await;
    let is_new = |frame: &Value| told.iter().all(|it| it["id"] != frame["id"]);
    assert!(
        !frames.iter().any(|it| it["from"] == "alarms" && is_new(it)),
        "{frames:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_owners_phone_names_the_dead_node_once_and_then_its_return() {
    let space = Workspace::new();
    let service = Service::start().await;
    let waits = "idle=0,active=0,settle=0,room=0,request=30000";
    let options = ["--push-allow", "127.0.0.0/8", "--notify-waits", waits];
    let ([n1, _n2, n3], mut olga) = three_nodes(&space, &options).await;
    let phone = json!({"type": "notify_target", "kind": "ntfy", "url": service.url("olga"), "page": "https://chat.example/"});
    accepted(&mut olga, phone).await;

    n3.kill();
    let pushed = service.take().await.text;
    assert!(
        pushed.contains("node down") && pushed.contains("n3"),
        "{pushed}"
    );
    let notice = next_notice(&mut olga).await;
    assert!(
        notice["text"]
            .as_str()
            .unwrap()
            .contains("chat machine forget n3"),
        "{notice}"
    );
    assert_nothing_more_is_told(&mut olga, &[&notice]).await;

    let _n3 = joining(&space, "n3", &n1);
    assert!(service.take().await.text.starts_with("Over: node down"));
    let end = next_notice(&mut olga).await;
    assert_nothing_more_is_told(&mut olga, &[&end]).await;
    let conversation = accepted(
        &mut olga,
        json!({"type": "history", "room": notice["room"]}),
    )
    .await;
    assert_eq!(texts(&conversation).len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_setting_names_a_room_in_which_the_owners_are_mentioned() {
    let space = Workspace::new();
    let ([_n1, _n2, n3], mut olga) = three_nodes(&space, &["--alarm-room", "ops"]).await;
    olga.join("ops").await;
    olga.say("ops", "alarms come here").await;
    n3.kill();
    let notice = next_notice(&mut olga).await;
    assert_eq!(notice["room"], "ops");
    assert!(
        notice["text"].as_str().unwrap().ends_with("@olga"),
        "{notice}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_setting_turns_the_messages_off() {
    let space = Workspace::new();
    let ([_n1, _n2, n3], mut olga) = three_nodes(&space, &["--alarm-room", "off"]).await;
    n3.kill();
    wait_for_alarms(&mut olga, &["node_down"]).await;
    assert_nothing_more_is_told(&mut olga, &[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rolling_restart_tells_nothing() {
    let space = Workspace::new();
    let ([n1, n2, n3], mut olga) = three_nodes(&space, &[]).await;
    let mut restarted = Vec::new();
    for (name, running) in [("n2", n2), ("n3", n3)] {
        running.stop();
        restarted.push(joining(&space, name, &n1));
        wait_for_states(&mut olga, "nodes", &["up"; 3]).await;
    }
    assert_nothing_more_is_told(&mut olga, &[]).await;
}
