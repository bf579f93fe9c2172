//! A node whose disk hangs or that is cut off says so, and its bridge leaves it.

use std::net::SocketAddr;

use serde_json::json;

use super::{
    SHORT_WAITS, health_where, joining, node, person, same_person, wait_for_alarms, wait_for_states,
};
use crate::support::cluster::wait_until;
use crate::support::people::accepted;
use crate::support::programs::{RunningProgram, Workspace};
use crate::support::push_service::Service;
use crate::support::sick_disk::SickDisk;
use crate::support::web::{Browser, get};

fn web_address(bridge: &RunningProgram) -> SocketAddr {
    bridge.ready["web"].as_str().unwrap().parse().unwrap()
}

async fn wait_for_ready(web: SocketAddr, status: u16, fitness: &str) {
    wait_until(fitness, async || {
        let answer = get(web, "/ready").await;
        answer.status == status && answer.json()["fitness"] == fitness
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bridge_leaves_a_hung_disk_with_the_waiting_message_and_does_not_come_back() {
    let space = Workspace::with_timers("disk-stalled=2500");
    let (n1, disk) = SickDisk::node(&space, "n1", &SHORT_WAITS);
    let n2 = joining(&space, "n2", &n1);
    let mut olga = same_person(&n2, &person(&space, &n1, "olga", "owner").await).await;
    let bridge = space.bridge(&n1, &["--node", &n2.address()]);
    let mut ann = Browser::user_in(web_address(&bridge), "ann", "ops").await;
    disk.hang();
    ann.say("ops", "is anybody there?").await;
    assert_eq!(
        wait_for_alarms(&mut olga, &["store_stalled"]).await[0]["node"],
        "n1"
    );
    let told = olga
        .next_where("the alarm", |it| it["from"] == "alarms")
        .await;
    assert!(
        told["text"].to_string().contains("disk stalled: `n1`"),
        "{told}"
    );
    disk.heal();
    wait_for_alarms(&mut olga, &[]).await;
    assert_eq!(ann.request(json!({"type": "stats"})).await["node"], "n2");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_only_node_tells_its_clients_the_load_balancer_and_the_owners_phone_that_its_disk_hangs()
 {
    let space = Workspace::new();
    let service = Service::start().await;
    let options = [
        "--push-allow",
        "127.0.0.0/8",
        "--alarm-minute",
        "7000",
        "--keep-free",
        "1MiB",
    ];
    let (n1, disk) = SickDisk::node(&space, "n1", &options);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    accepted(
        &mut olga,
        json!({"type": "notify_target", "kind": "ntfy", "url": service.url("olga")}),
    )
    .await;
    olga.join("ops").await;
    let bridge = space.bridge(&n1, &[]);
    let web = web_address(&bridge);
    assert_eq!(
        olga.request(json!({"type": "fitness"})).await["state"],
        "fit"
    );
    disk.hang();
    olga.send(json!({"type": "send", "room": "ops", "text": "this waits"}))
        .await;
    assert_eq!(olga.next("fitness").await["state"], "stalled");
    let push = service.take().await.text;
    assert!(push.contains("disk stalled: n1"), "{push}");
    wait_for_ready(web, 503, "cannot_store").await;
    assert_eq!(get(web, "/health").await.status, 200);
    disk.heal();
    olga.next("sent").await;
    wait_for_ready(web, 200, "fit").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_peer_was_shut_down_is_not_cut_off() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let n2 = joining(&space, "n2", &n1);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    wait_for_states(&mut olga, "nodes", &["up"; 2]).await;
    n2.stop();
    wait_for_states(&mut olga, "nodes", &["up", "down"]).await;
    // This takes longer than a node waits before it calls itself cut off.
    health_where(&mut olga, "down for eight seconds", |health| {
        let [now, since] = [&health["time"], &health["nodes"][1]["since"]];
        now.as_i64().unwrap() - since.as_i64().unwrap() > 8_000_000
    })
    .await;
    assert_eq!(
        olga.request(json!({"type": "fitness"})).await["state"],
        "fit"
    );
    wait_for_alarms(&mut olga, &["node_down"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lone_survivor_takes_messages_and_says_that_it_may_be_cut_off() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let others = [joining(&space, "n2", &n1), joining(&space, "n3", &n1)];
    let mut olga = person(&space, &n1, "olga", "owner").await;
    wait_for_states(&mut olga, "nodes", &["up"; 3]).await;
    let bridge = space.bridge(&n1, &[]);
    let mut ann = Browser::user_in(web_address(&bridge), "ann", "ops").await;
    assert_eq!(
        ann.request(json!({"type": "fitness"})).await["state"],
        "fit"
    );
    drop(others);
    assert_eq!(ann.next("fitness").await["state"], "isolated");
    assert_eq!(ann.say("ops", "still here").await["copies"], 1);
    wait_for_ready(web_address(&bridge), 200, "isolated").await;
    let told = olga
        .next_where("the alarm", |it| it["from"] == "alarms")
        .await["text"]
        .to_string();
    assert!(
        told.contains("cut off: `n1`") && !told.contains("node down"),
        "{told}"
    );
    let status = space.run("chat", &["status", "--node", &n1.address()]);
    assert!(
        status
            .out
            .lines()
            .any(|it| it.contains("n1") && it.contains("cut off")),
        "{status:?}"
    );
    n1.kill();
    wait_for_ready(web_address(&bridge), 503, "no_node").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_owner_hears_afterwards_that_the_only_node_has_crashed() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let olga = person(&space, &n1, "olga", "owner").await;
    wait_until("the start is recorded", async || {
        space.path("n1/health.json").exists()
    })
    .await;
    n1.kill();
    let n1 = node(&space, "n1", &[]);
    let mut olga = same_person(&n1, &olga).await;
    wait_until("the owner is told", async || {
        let history = olga
            .request(json!({"type": "history", "room": "@alarms"}))
            .await;
        history.to_string().contains("`n1` is running again")
    })
    .await;
}
