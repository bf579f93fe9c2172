//! Sends to a real ntfy server, which `./test ntfy` names in `$CHAT_NTFY`.

use std::process::{Child, Command, Stdio};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use tokio::net::TcpStream;

use super::several_nodes::wait_up;
use crate::apps::alertmanager::Alertmanager;
use crate::paging::on_call_team::operate;
use crate::support::cluster::wait_until;
use crate::support::notifications::{AT_ONCE, AUTH, P256DH, Scene, add_topic, member, start_node};
use crate::support::people::accepted;
use crate::support::programs::Workspace;
use crate::support::push_service::{get, press_button};
use crate::support::reusable_address;
use crate::support::web::request;

/// UnifiedPush apps have topics of this form.
const APP_TOPIC: &str = "upAbCdEf123456";

struct Server(Child);

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

async fn start_ntfy(space: &Workspace) -> (Server, String) {
    let address = reusable_address().to_string();
    let config = space.path("ntfy.yml");
    std::fs::write(
        &config,
        format!("listen-http: {address}\nvisitor-request-limit-burst: 100000\n"),
    )
    .unwrap();
    let mut command = Command::new(std::env::var("CHAT_NTFY").unwrap_or("ntfy".to_owned()));
    command
        .args(["serve", "--config"])
        .arg(config)
        .stderr(Stdio::null());
    let server = Server(command.spawn().expect("ntfy is installed"));
    wait_until("ntfy listens", async || {
        TcpStream::connect(&address).await.is_ok()
    })
    .await;

    (server, address)
}

/// Waits for the topic's first message.
async fn first_message(address: &str, topic: &str) -> Value {
    let mut message = None;
    wait_until("ntfy has the message", async || {
        let answer = get(address, &format!("/{topic}/json?poll=1")).await;
        message = answer
            .lines()
            .find_map(|line| serde_json::from_str(line).ok());
        message.is_some()
    })
    .await;
    message.unwrap()
}

#[tokio::test]
#[ignore = "needs the ntfy server: ./test ntfy"]
async fn ntfy_takes_a_plain_message_and_one_for_a_unified_push_app() {
    let Scene {
        space,
        ann,
        bob,
        target,
        ..
    } = &mut Scene::new(AT_ONCE).await;
    let (_server, address) = start_ntfy(space).await;
    accepted(
        ann,
        json!({"type": "notify_target", "id": target, "on": false}),
    )
    .await;
    add_topic(ann, &format!("http://{address}/ann")).await;
    let url = format!("http://{address}/{APP_TOPIC}?up=1");
    accepted(
        ann,
        json!({"type": "notify_target", "kind": "web", "url": url, "p256dh": P256DH, "auth": AUTH}),
    )
    .await;
    bob.join("küche").await;
    bob.say("küche", "@ann Grüße & 🍕\nat noon?").await;

    let plain = first_message(&address, "ann").await;
    assert_eq!(plain["title"], "bob in küche");
    assert_eq!(plain["message"], "@ann Grüße & 🍕\nat noon?");
    assert_eq!(plain["click"], "https://chat.example/#k%C3%BCche");
    let encrypted = first_message(&address, APP_TOPIC).await;
    let body = STANDARD
        .decode(encrypted["message"].as_str().unwrap())
        .unwrap();
    // After the salt come the record's size, the key's length, and the mark of an uncompressed point.
    assert_eq!(body[16..22], [0, 0, 16, 0, 65, 4]);
    let tested = accepted(ann, json!({"type": "notify_target", "test": true})).await;
    assert_eq!(
        [&tested["tests"][0]["answer"], &tested["tests"][1]["answer"]],
        ["200 OK"; 2]
    );
}

/// Counts the topic's pages that have this word.
async fn pages(address: &str, topic: &str, word: &str) -> usize {
    let answer = get(address, &format!("/{topic}/json?poll=1&priority=5")).await;
    answer.lines().filter(|line| line.contains(word)).count()
}

/// Returns the manual's configuration, with seconds in place of its times.
fn settings_of_the_manual(hook: &str) -> String {
    let block = include_str!("../../../docs/PAGING.md")
        .split("```")
        .find_map(|it| it.strip_prefix("yaml\n# Alertmanager"));
    let settings = block
        .unwrap()
        .replace("https://chat.example.org/hook/app-…", hook);
    let times = [
        (": 10s", ": 0s"),
        (": 15s", ": 1s"),
        (": 5m", ": 3s"),
        (": 1m", ": 1s"),
    ];
    times
        .iter()
        .fold(settings, |text, (real, short)| text.replace(real, short))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the ntfy server and Alertmanager: ./test ntfy"]
async fn a_page_outlives_a_sleeper_and_its_machine_and_then_the_death_of_alertmanager_pages() {
    let space = Workspace::new();
    let waits = "idle=500,settle=500,turn=1000,retry=500,urgent=4000";
    let (_ntfy, ntfy) = start_ntfy(&space).await;
    let n1 = start_node(&space, "n1", waits, &[]);
    let [n2, n3] =
        ["n2", "n3"].map(|name| start_node(&space, name, waits, &["--join", &n1.peer_address()]));
    wait_up(&[&n1, &n2, &n3]).await;
    let bridge = space.start(
        "chat-web",
        &["--listen", "127.0.0.1:0", "--node", &n1.address()],
    );
    let mut ann = member(&n3, "ann").await;
    let mut bo = member(&n3, "bo").await;
    add_topic(&mut ann, &format!("http://{ntfy}/ann")).await;
    add_topic(&mut bo, &format!("http://{ntfy}/bo")).await;
    let run = |line| {
        Some(operate(&space, "n3", line))
            .filter(|it| it.code == Some(0))
            .expect(line)
            .out
    };
    run("group rotate oncall ann bo --zone Europe/Berlin --escalate 8s");
    let hook = format!(
        "http://{}/hook/{}",
        bridge.ready["web"].as_str().unwrap(),
        run("app create alerts --room ops").trim()
    );
    let alertmanager = Alertmanager::with_settings(&settings_of_the_manual(&hook)).await;
    let fire = async |labels: Value| {
        alertmanager
            .ask("POST /api/v2/alerts", json!([{"labels": labels}]))
            .await
    };
    fire(json!({"alertname": "Watchdog"})).await;
    run("app expect alerts 12s --urgent oncall");

    fire(json!({"alertname": "DatabaseDown", "severity": "critical"})).await;
    wait_until("ann is paged", async || {
        pages(&ntfy, "ann", "DatabaseDown").await > 0
    })
    .await;
    n1.kill();
    assert_eq!(pages(&ntfy, "bo", "DatabaseDown").await, 0);
    wait_until("bo is paged twice", async || {
        pages(&ntfy, "bo", "DatabaseDown").await > 1
    })
    .await;
    let taken = accepted(&mut bo, json!({"type": "acknowledge"})).await;
    assert_eq!(taken["messages"].as_array().unwrap().len(), 1);
    let before = pages(&ntfy, "ann", "DatabaseDown").await;
    assert_eq!(pages(&ntfy, "ann", "No heartbeat").await, 0);

    drop(alertmanager);
    wait_until("the heartbeat pages", async || {
        pages(&ntfy, "ann", "No heartbeat").await > 0
    })
    .await;
    // One page may have been on its way. The heartbeat's page would count another open one.
    assert!(pages(&ntfy, "ann", "DatabaseDown").await <= before + 1);
    assert_eq!(pages(&ntfy, "ann", "and 1 more").await, 0);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the ntfy server and Alertmanager: ./test ntfy"]
async fn the_button_stops_a_page_at_another_machine_after_the_paging_one_has_died() {
    let space = Workspace::new();
    let waits = "idle=500,settle=500,turn=1000,retry=500,urgent=4000";
    let (_ntfy, ntfy) = start_ntfy(&space).await;
    let n1 = start_node(&space, "n1", waits, &[]);
    let [n2, n3] =
        ["n2", "n3"].map(|name| start_node(&space, name, waits, &["--join", &n1.peer_address()]));
    wait_up(&[&n1, &n2, &n3]).await;
    let [bridge1, bridge2, bridge3] = [&n1, &n2, &n3].map(|node| space.bridge(node, &[]));
    let mut ann = member(&n3, "ann").await;
    add_topic(&mut ann, &format!("http://{ntfy}/ann")).await;
    operate(&space, "n3", "group set oncall ann").assert_success();
    let app = operate(&space, "n3", "app create alerts --room ops").out;
    let hook = format!("http://{}/hook/{}", bridge2.port("web"), app.trim());
    let alertmanager = Alertmanager::with_settings(&settings_of_the_manual(&hook)).await;
    let alert = json!([{"labels": {"alertname": "DatabaseDown", "severity": "critical"}}]);
    alertmanager.ask("POST /api/v2/alerts", alert).await;

    let notification = first_message(&ntfy, "ann").await;
    let button = &notification["actions"][0];
    assert_eq!(
        [&button["action"], &button["method"], &button["url"]],
        ["http", "POST", "https://chat.example/ack"]
    );
    assert_eq!(button["clear"], false);
    n1.kill();
    bridge1.kill();
    let answer = press_button(bridge3.port("web"), button["body"].as_str().unwrap()).await;
    assert_eq!(answer, (200, "You have acknowledged 1 page.".to_owned()));

    // A later page waits for a round of its own, and would announce the first one too.
    let alert = json!([{"labels": {"alertname": "Later", "severity": "critical"}}]);
    alertmanager.ask("POST /api/v2/alerts", alert).await;
    wait_until("the later page repeats", async || {
        pages(&ntfy, "ann", "Later").await > 1
    })
    .await;
    assert_eq!(pages(&ntfy, "ann", "and 1 more").await, 0);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the ntfy server: ./test ntfy"]
async fn the_second_button_arrives_and_snoozes() {
    let space = Workspace::new();
    let (_ntfy, ntfy) = start_ntfy(&space).await;
    let node = start_node(&space, "n1", AT_ONCE, &[]);
    let bridge = space.bridge(&node, &[]);
    let mut ann = member(&node, "ann").await;
    let mut bob = member(&node, "bob").await;
    add_topic(&mut ann, &format!("http://{ntfy}/ann")).await;
    let id = bob.say("ops", "@ann the shop is down").await["id"].take();
    accepted(&mut bob, json!({"type": "urgent", "id": id})).await;
    wait_until("ann is paged", async || {
        pages(&ntfy, "ann", "shop").await > 0
    })
    .await;

    let sent = get(&ntfy, "/ann/json?poll=1&priority=5").await;
    let page = sent.lines().find_map(|line| {
        serde_json::from_str::<Value>(line)
            .ok()
            .filter(Value::is_object)
    });
    let button = page.unwrap()["actions"][1].take();
    assert_eq!(
        [
            &button["action"],
            &button["label"],
            &button["method"],
            &button["url"]
        ],
        ["http", "30 min", "POST", "https://chat.example/snooze"]
    );
    let token = button["body"].as_str().unwrap();
    assert_eq!(
        request(bridge.port("web"), "POST /snooze", &[], token)
            .await
            .status,
        200
    );
    let listed = accepted(&mut ann, json!({"type": "urgent_messages"})).await;
    assert!(listed["messages"][0]["rings_at"].is_i64(), "{listed}");
}
