//! Urgent messages. Their five minutes are shortened.

use serde_json::{Value, json};

use crate::entrances::text_mode::TextClient;
use crate::notifications::several_nodes::wait_up;
use crate::support::Client;
use crate::support::cluster::wait_until;
use crate::support::notifications::{
    AT_ONCE, Scene, add_topic, guest, member, notify, options, same_device, start_node,
};
use crate::support::people::{accepted, at_shell};
use crate::support::programs::{Workspace, path_str};
use crate::support::push_service::Service;
use crate::support::sick_disk::SickDisk;
use crate::support::web::request;

async fn send_urgent(client: &mut Client, text: &str) -> Value {
    let sent = client.say("ops", text).await;
    client
        .request(json!({"type": "urgent", "id": sent["id"]}))
        .await
}

pub async fn states(client: &mut Client) -> Vec<Value> {
    let list = accepted(client, json!({"type": "urgent_messages"})).await;
    Vec::from_iter(
        list["messages"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["state"].clone()),
    )
}

/// Returns the text of the next push that has the highest priority.
pub async fn next_page(service: &Service) -> String {
    loop {
        let push = service.take().await;
        if push.query("priority").as_deref() == Some("5") {
            return push.text;
        }
    }
}

#[tokio::test]
async fn it_repeats_through_a_pause_and_the_death_of_its_node_until_somebody_named_acknowledges_it()
{
    let waits = "idle=0,active=0,settle=0,room=0,turn=500,retry=500,request=500,urgent=3000";
    let space = Workspace::new();
    let service = Service::start().await;
    let first = start_node(&space, "n1", waits, &[]);
    let second = start_node(&space, "n2", waits, &["--join", &first.peer_address()]);
    wait_up(&[&first, &second]).await;
    let mut ann = member(&first, "ann").await;
    let mut bob = member(&first, "bob").await;
    add_topic(&mut ann, &service.url("ann")).await;
    notify(
        &mut ann,
        json!({"pause": 60, "room": "ops", "level": "none"}),
    )
    .await;
    let urgent = send_urgent(&mut bob, "@ann the shop is down").await;
    first.kill();
    for _ in 0..3 {
        assert_eq!(next_page(&service).await, "@ann the shop is down");
    }
    let mut ann = same_device(&second, &ann).await;
    let mut bob = same_device(&second, &bob).await;
    let tick = json!({"type": "react", "room": "ops", "id": urgent["messages"][0]["id"], "emoji": "✅", "on": true});
    accepted(&mut bob, tick).await;
    assert_eq!(states(&mut bob).await, ["open"]);
    accepted(&mut ann, json!({"type": "acknowledge"})).await;
    let is_taken = |it: &Value| it["messages"][0]["acknowledged_by"]["name"] == "ann";
    bob.next_where("the room sees who took it", is_taken).await;
}

const SHORT_ROUNDS: &str = "idle=60000,settle=0,turn=500,retry=100,request=30000,urgent=2000";

/// Ann has acknowledged the first of two urgent messages. The rounds of the second show that time passes.
async fn assert_only_the_second_repeats(service: &Service) {
    // A page may have been on its way.
    for _ in 0..2 {
        while next_page(service).await != "@ann second" {}
    }
    for _ in 0..3 {
        assert_eq!(next_page(service).await, "@ann second");
    }
}

#[tokio::test]
async fn the_pages_stop_although_the_first_node_cannot_store_the_acknowledgement() {
    let space = Workspace::new();
    let service = Service::start().await;
    let (first, disk) = SickDisk::node(&space, "n1", &options(SHORT_ROUNDS));
    let second = start_node(
        &space,
        "n2",
        SHORT_ROUNDS,
        &["--join", &first.peer_address()],
    );
    wait_up(&[&first, &second]).await;
    let mut ann = member(&second, "ann").await;
    let mut bob = member(&second, "bob").await;
    add_topic(&mut ann, &service.url("ann")).await;
    let id = send_urgent(&mut bob, "@ann first").await["messages"][0]["id"].clone();
    assert_eq!(next_page(&service).await, "@ann first");
    disk.make_read_only();
    accepted(&mut ann, json!({"type": "acknowledge", "id": id})).await;
    send_urgent(&mut bob, "@ann second").await;
    assert_only_the_second_repeats(&service).await;
}

#[tokio::test]
async fn the_only_node_stops_at_an_acknowledgement_and_stores_it_when_its_disk_works_again() {
    let space = Workspace::new();
    let service = Service::start().await;
    let (node, disk) = SickDisk::node(&space, "n1", &options(SHORT_ROUNDS));
    let mut ann = member(&node, "ann").await;
    let mut bob = member(&node, "bob").await;
    add_topic(&mut ann, &service.url("ann")).await;
    let id = send_urgent(&mut bob, "@ann first").await["messages"][0]["id"].clone();
    send_urgent(&mut bob, "@ann second").await;
    disk.make_read_only();
    assert_eq!(
        ann.error_code(json!({"type": "acknowledge", "id": id}))
            .await,
        "unavailable"
    );
    assert_only_the_second_repeats(&service).await;
    disk.heal();
    bob.next_where("the reaction", |it| {
        it["id"] == id && it.to_string().contains('✅')
    })
    .await;
}

#[tokio::test]
async fn the_node_tells_each_client_whether_to_alert() {
    let mut scene = Scene::new(AT_ONCE).await;
    let own = send_urgent(&mut scene.bob, "@ann help").await;
    assert_eq!(own["messages"][0]["alert"], "none");
    for (change, alert) in [
        (json!({"type": "notify", "pause": 60}), "notify"),
        (
            json!({"type": "preferences", "urgent_when_quiet": false}),
            "show",
        ),
        (json!({"type": "notify", "ignore": ["bob"]}), "none"),
    ] {
        accepted(&mut scene.ann, change).await;
        let list = accepted(&mut scene.ann, json!({"type": "urgent_messages"})).await;
        assert_eq!(list["messages"][0]["alert"], alert);
    }
}

#[tokio::test]
async fn telnet_acknowledges_the_last_printed_message_and_prints_the_next() {
    let mut scene = Scene::new(AT_ONCE).await;
    let mut carl = TextClient::connect(scene.node.address().parse().unwrap()).await;
    carl.type_line("carl").await;
    carl.type_line("/group").await;
    carl.read_until("-- there are no groups").await;
    let waiting = |text| format!("-- urgent, waiting for carl: bob in ops: {text}");
    for text in ["@carl first", "@carl second"] {
        send_urgent(&mut scene.bob, text).await;
        carl.read_until(&waiting(text)).await;
    }
    carl.type_line("/ack").await;
    carl.read_until(&waiting("@carl first")).await;
    assert_eq!(states(&mut scene.bob).await, ["open", "acknowledged"]);
}

#[tokio::test]
async fn a_new_critical_alert_pages_beside_an_acknowledged_one_whichever_bridge_gets_it() {
    let mut scene = Scene::new(AT_ONCE).await;
    let app = accepted(
        &mut scene.bob,
        json!({"type": "app", "name": "alerts", "rooms": ["ops"]}),
    )
    .await;
    let path = format!("POST /hooks/{}?urgent=ann", app["token"].as_str().unwrap());
    // Each report goes to a new bridge, which remembers nothing. An alert is known by the hour of its start.
    let report = async |alerts: &[(u8, &str)]| {
        let bridge = scene.space.start(
            "chat-web",
            &["--listen", "127.0.0.1:0", "--node", &scene.node.address()],
        );
        let alerts = Vec::from_iter(alerts.iter().map(|(hour, status)| {
            let labels = json!({"alertname": format!("Alert{hour}"), "severity": "critical"});
            json!({"status": status, "labels": labels, "startsAt": format!("2026-03-01T0{hour}:00:00Z")})
        }));
        let body = json!({"status": "firing", "groupKey": "all", "alerts": alerts}).to_string();
        let web = bridge.ready["web"].as_str().unwrap().parse().unwrap();
        assert_eq!(request(web, &path, &[], &body).await.status, 200);
    };
    let on = "firing";
    let off = "resolved";
    report(&[(2, on), (3, on)]).await;
    accepted(&mut scene.ann, json!({"type": "acknowledge"})).await;
    report(&[(2, on), (3, on)]).await;
    report(&[(2, on), (3, off)]).await;
    assert_eq!(states(&mut scene.ann).await, ["acknowledged"]);
    report(&[(2, on), (4, on)]).await;
    assert_eq!(states(&mut scene.ann).await, ["acknowledged", "open"]);
    while !next_page(&scene.service).await.contains("Alert4") {}
    accepted(&mut scene.ann, json!({"type": "acknowledge"})).await;
    // The silence of an older alert has expired.
    report(&[(1, on), (2, on), (4, on)]).await;
    assert_eq!(
        states(&mut scene.ann).await,
        ["acknowledged", "acknowledged", "open"]
    );
    // Another incident pages once, although its alerts resolve one by one.
    report(&[(5, on), (6, on), (7, on)]).await;
    accepted(&mut scene.ann, json!({"type": "acknowledge"})).await;
    report(&[(5, off), (6, on), (7, on)]).await;
    report(&[(6, off), (7, on)]).await;
    report(&[(7, on)]).await;
    // The alerts of the first three pages have left the group long ago.
    assert_eq!(
        states(&mut scene.ann).await,
        ["resolved", "resolved", "resolved", "acknowledged"]
    );
    // Without an acknowledgement, the remaining alert keeps paging.
    report(&[(8, on), (9, on)]).await;
    report(&[(8, off), (9, on)]).await;
    assert_eq!(states(&mut scene.ann).await[4..], ["open"]);
}

#[tokio::test]
async fn the_room_is_told_if_nobody_answers_and_who_has_forbidden_it_sleeps_on() {
    let mut scene = Scene::new(&format!("{AT_ONCE},urgent=200")).await;
    accepted(
        &mut scene.ann,
        json!({"type": "preferences", "urgent_when_quiet": false}),
    )
    .await;
    notify(&mut scene.ann, json!({"pause": 60})).await;
    let urgent = send_urgent(&mut scene.bob, "@ann wake up").await;
    let told = scene
        .bob
        .next_where("the chat's reply", |it| it["from"] == "alarms")
        .await;
    assert_eq!(told["reply_to"], urgent["messages"][0]["id"]);
    assert!(told["text"].to_string().contains("keeps ringing"), "{told}");
    assert_eq!(states(&mut scene.bob).await, ["open"]);
    assert!(!scene.service.has_connection());
    accepted(
        &mut scene.ann,
        json!({"type": "acknowledge", "id": told["reply_to"]}),
    )
    .await;
    scene
        .bob
        .next_where("the correction", |it| {
            it["text"].to_string().contains("after all")
        })
        .await;
}

#[tokio::test]
async fn guests_messages_that_name_nobody_and_the_eleventh_in_an_hour_are_refused() {
    let mut scene = Scene::new(AT_ONCE).await;
    let mut gus = guest(&scene.node, "gus").await;
    assert_eq!(
        send_urgent(&mut gus, "@bob help").await["code"],
        "forbidden"
    );
    assert_eq!(
        send_urgent(&mut scene.ann, "@all @nobody help").await["code"],
        "forbidden"
    );
    for number in 1..=11 {
        let answer = send_urgent(&mut scene.ann, "@bob help").await;
        assert_eq!(answer["type"] == "error", number == 11, "{answer}");
    }
}

#[tokio::test]
async fn a_script_pages_a_group_whose_member_acknowledges_by_telnet() {
    let mut scene = Scene::new(AT_ONCE).await;
    let mut carl = TextClient::connect(scene.node.address().parse().unwrap()).await;
    carl.type_line("carl").await;
    carl.type_line("/join ops").await;
    carl.type_line("/group").await;
    carl.read_until("-- there are no groups").await;
    let data = scene.space.path("n1");
    at_shell(
        &data,
        json!({"type": "set_group", "name": "oncall", "users": ["carl"]}),
    )
    .await;
    let app = accepted(
        &mut scene.bob,
        json!({"type": "app", "name": "cron", "rooms": ["ops"]}),
    )
    .await;
    let token = scene.space.path("token");
    let node = scene.node.address();
    std::fs::write(&token, app["token"].as_str().unwrap()).unwrap();
    let send = [
        "send",
        "--urgent",
        "--node",
        &node,
        "--token-file",
        path_str(&token),
        "--room",
        "ops",
    ];
    let output = "@oncall disk full\n/dev/sda1  98%\n/dev/sdb1  12%\n";
    scene.space.run_with("chat", &send, output).assert_success();
    carl.read_until("-- urgent, waiting for carl").await;
    carl.type_line("/ack").await;
    carl.read_until("-- urgent, acknowledged by carl").await;
}

#[tokio::test]
async fn a_critical_alert_is_urgent_until_it_resolves_and_so_is_a_body_with_mattermosts_priority() {
    let mut scene = Scene::new(AT_ONCE).await;
    let app = accepted(
        &mut scene.bob,
        json!({"type": "app", "name": "alerts", "rooms": ["ops"]}),
    )
    .await;
    let bridge = scene.space.start(
        "chat-web",
        &["--listen", "127.0.0.1:0", "--node", &scene.node.address()],
    );
    let web = bridge.ready["web"].as_str().unwrap().parse().unwrap();
    let token = app["token"].as_str().unwrap();
    let post = async |query: &str, body: Value| {
        let path = format!("POST /hooks/{token}{query}");
        wait_until("the bridge takes it", async || {
            request(web, &path, &[], &body.to_string()).await.status == 200
        })
        .await;
    };
    let alert = |status: &str, severity: &str| {
        let labels = json!({"alertname": "DiskFull", "severity": severity});
        json!({"status": status, "groupKey": severity, "alerts": [{"status": status, "labels": labels, "startsAt": "2026-03-01T10:00:00Z"}]})
    };
    for severity in ["warning", "critical", "critical"] {
        post("?urgent=ann", alert("firing", severity)).await;
    }
    let page = next_page(&scene.service).await;
    assert!(page.contains("DiskFull (critical)"), "{page}");
    let mut spread = alert("firing", "critical");
    for severity in ["critical", "warning"] {
        let later = json!({"status": "firing", "labels": {"host": "b", "severity": severity}, "startsAt": "2026-03-01T10:05:00Z"});
        spread["alerts"].as_array_mut().unwrap().push(later);
    }
    post("?urgent=ann", spread).await;
    assert_eq!(states(&mut scene.bob).await, ["open", "open"]);
    post("?urgent=ann", alert("resolved", "critical")).await;
    assert_eq!(states(&mut scene.bob).await, ["resolved"; 2]);

    for text in ["@ann the shop is down", "for nobody"] {
        post(
            "",
            json!({"text": text, "priority": {"priority": "urgent"}}),
        )
        .await;
    }
    assert_eq!(
        states(&mut scene.bob).await,
        ["resolved", "resolved", "open"]
    );
    scene
        .bob
        .next_where("the refusal", |it| {
            it["text"].to_string().contains("is not urgent")
        })
        .await;
}
