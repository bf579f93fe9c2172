//! Tests faults of the nodes' machines: wrong clocks, damaged disks, and message databases that were replaced by old
//! copies.

use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use chat_node::config::PeerPort;
use chat_node::{Node, Tuning};
use chat_protocol::time::{HOUR, micros};
use serde_json::json;
use tempfile::TempDir;

use crate::command_line::doctor;
use crate::support::cluster::wait_until;
use crate::support::programs::{Workspace, path_str};
use crate::support::{AWAITING_COPIES, Client, config, start_with_timers, test_secret, texts};

/// The name, data folder and tuning of a node, which are kept across the node's restarts.
struct Machine {
    name: &'static str,
    folder: TempDir,
    tuning: Tuning,
}

impl Machine {
    fn new(name: &'static str) -> Machine {
        Machine {
            name,
            folder: tempfile::tempdir().unwrap(),
            tuning: Tuning {
                compare_every: Some(Duration::from_millis(50)),
                ..Tuning::default()
            },
        }
    }

    fn with_clock_error(name: &'static str, clock_error_us: i64) -> Machine {
        let mut machine = Machine::new(name);
        machine.tuning.clock_error_us = clock_error_us;
        machine
    }

    async fn start(&self, join: &[&Node]) -> Node {
        let mut config = config(&self.folder);
        config.name = self.name.to_owned();
        config.secret = test_secret(b's');
        config.join = join
            .iter()
            .map(|node| node.peer.unwrap().to_string())
            .collect();
        config.peer = Some(PeerPort {
            address: SocketAddr::from(([127, 0, 0, 1], 0)),
            search: false,
        });
        let started = start_with_timers(config, self.tuning.clone(), AWAITING_COPIES, None);
        started.await.unwrap()
    }

    fn log(&self) -> std::path::PathBuf {
        self.folder.path().join("n1/log.sqlite3")
    }

    fn admin_token(&self) -> String {
        let file = self.folder.path().join("n1/admin-token");
        std::fs::read_to_string(file).unwrap().trim().to_owned()
    }

    /// Returns the alarms that the node shows to its administrator.
    async fn alarms(&self, node: &Node) -> Vec<String> {
        let mut client = Client::connect(node.listen).await;
        let name = format!("admin-{}-{}", self.name, random_suffix());
        client
            .user_join(json!({"name": name, "admin": self.admin_token()}))
            .await;
        let stats = client.request(json!({"type": "stats"})).await;
        client.send(json!({"type": "quit"})).await;
        let alarms = stats["figures"][0]["alarms"].as_array().unwrap().iter();
        alarms
            .map(|alarm| alarm.as_str().unwrap().to_owned())
            .collect()
    }
}

/// Returns a random suffix for user names, because a name stays reserved for ten minutes after its user has left.
fn random_suffix() -> u32 {
    getrandom::u32().unwrap()
}

async fn user_in(node: &Node, name: &str) -> Client {
    let mut client = Client::connect(node.listen).await;
    client.user_join(json!({"name": name})).await;
    client.join("lobby").await;
    client
}

async fn wait_linked(nodes: &[&Node]) {
    wait_until("the nodes are linked", async || {
        nodes.iter().all(|node| {
            let others = node.shared().replicator().nodes();
            others.iter().filter(|other| other.up).count() >= nodes.len() - 1
        })
    })
    .await;
}

/// Returns the texts in the lobby, oldest first.
async fn history(client: &mut Client) -> Vec<String> {
    let ask = json!({"type": "history", "room": "lobby", "limit": 200});
    texts(&client.request(ask).await)
}

/// Returns the number of events on the node's disk.
fn events(node: &Node) -> u64 {
    let held = node.shared().store.held();
    held.iter().map(|(_, seq)| seq).sum()
}

fn now_us() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    since.as_micros() as i64
}

/// Starts three nodes, one of them with a clock that is off by `error_us`. Checks that messages still have correct
/// timestamps and the correct order. Also checks that this node and another node both raise an alarm about the wrong
/// clock.
async fn check_wrong_clock(error_us: i64) {
    let machines = [
        Machine::new("n1"),
        Machine::new("n2"),
        Machine::with_clock_error("n3", error_us),
    ];
    let one = machines[0].start(&[]).await;
    let two = machines[1].start(&[&one]).await;
    wait_linked(&[&one, &two]).await;
    let three = machines[2].start(&[&one, &two]).await;
    wait_linked(&[&one, &two, &three]).await;
    let mut alice = user_in(&one, "alice").await;
    let mut carol = user_in(&three, "carol").await;
    let mut said = Vec::new();
    for n in 0..10 {
        let text = format!("line {n}");
        let (speaker, hearer) = if n % 2 == 0 {
            (&mut carol, &mut alice)
        } else {
            (&mut alice, &mut carol)
        };
        let sent = speaker.say("lobby", &text).await;
        let date = sent["ts"].as_i64().unwrap();
        assert!(
            (date - now_us()).abs() < 5_000_000,
            "{text} is dated {date}"
        );
        hearer
            .next_where("it", |f| f["text"] == text.as_str())
            .await;
        said.push(text);
    }
    for client in [&mut alice, &mut carol] {
        assert_eq!(history(client).await, said);
    }
    // Other nodes accept a token that the node with the wrong clock has issued.
    let mut moved = Client::connect(one.listen).await;
    let session = moved
        .user_join(json!({"token": carol.session["token"]}))
        .await;
    assert_eq!(session["uid"], carol.session["uid"]);
    let alarms = machines[2].alarms(&three).await;
    assert!(
        alarms
            .iter()
            .any(|alarm| alarm.contains("this machine's clock is")),
        "{alarms:?}"
    );
    let alarms = machines[0].alarms(&one).await;
    assert!(
        alarms
            .iter()
            .any(|alarm| alarm.contains("the clock of n3 is")),
        "{alarms:?}"
    );
    for node in [one, two, three] {
        node.stop().await;
    }
}

#[tokio::test]
async fn a_clock_an_hour_behind_affects_neither_message_times_nor_message_order() {
    check_wrong_clock(-micros(HOUR)).await;
}

#[tokio::test]
async fn a_clock_a_day_ahead_affects_neither_message_times_nor_message_order() {
    check_wrong_clock(micros(24 * HOUR)).await;
}

/// Boots n1, and sends a message. Returns by how many hours its date is ahead, and whether an alarm says so.
async fn hours_ahead_after_boot(space: &Workspace, options: &[&str]) -> (i64, bool) {
    // A boot changes the database's fingerprint, and so does a new inode.
    let log = space.path("n1/log.sqlite3");
    std::fs::copy(&log, space.path("booted")).unwrap();
    std::fs::rename(space.path("booted"), log).unwrap();
    let node = space.node("n1", options);
    let token = std::fs::read_to_string(space.path("n1/admin-token")).unwrap();
    let mut client = node.connect().await;
    let name = format!("admin{}", random_suffix());
    client
        .user_join(json!({"name": name, "admin": token.trim()}))
        .await;
    let room = format!("room{}", random_suffix());
    client.join(&room).await;
    let date = client.say(&room, "now").await["ts"].as_i64().unwrap();
    let stats = client.request(json!({"type": "stats"})).await;
    node.stop();
    let has_alarm = stats.to_string().contains("is now behind");
    let hours_ahead = (date - now_us() + micros(HOUR / 2)) / micros(HOUR);
    (hours_ahead, has_alarm)
}

#[tokio::test]
async fn boots_date_nothing_before_the_nodes_recorded_time_until_the_operator_trusts_the_clock() {
    let space = Workspace::new();
    space.node("n1", &[]).stop();
    let file = space.path("n1/health.json");
    let mut record: serde_json::Value =
        serde_json::from_slice(&std::fs::read(&file).unwrap()).unwrap();
    record["clock"]["time"] = json!(now_us() + micros(9600 * HOUR));
    std::fs::write(file, record.to_string()).unwrap();
    for (options, expected) in [
        (&[][..], (9600, true)),
        (&[], (9600, true)),
        (&["--trust-clock"], (0, false)),
        (&[], (0, false)),
    ] {
        assert_eq!(hours_ahead_after_boot(&space, options).await, expected);
    }
}

#[tokio::test]
async fn nodes_raise_an_alarm_about_a_message_changed_on_one_disk() {
    assert_damage_reported("UPDATE events SET text = 'lime 7' WHERE text = 'line 7'").await;
}

#[tokio::test]
async fn nodes_raise_an_alarm_about_an_event_missing_on_one_disk() {
    assert_damage_reported("DELETE FROM events WHERE text = 'line 7'").await;
}

/// Stops one of two nodes, runs the SQL statement `damage` on its message database, and restarts it. Checks that both
/// nodes raise an alarm because their databases differ.
async fn assert_damage_reported(damage: &str) {
    let machines = [Machine::new("n1"), Machine::new("n2")];
    let one = machines[0].start(&[]).await;
    let two = machines[1].start(&[&one]).await;
    wait_linked(&[&one, &two]).await;
    let mut alice = user_in(&one, "alice").await;
    for n in 0..20 {
        assert_eq!(alice.say("lobby", &format!("line {n}")).await["copies"], 2);
    }
    two.stop().await;
    corrupt_log(&machines[1].log(), damage);
    let two = machines[1].start(&[&one]).await;
    wait_until("both nodes tell of it", async || {
        let mut told = 0;
        for (machine, node) in machines.iter().zip([&one, &two]) {
            let alarms = machine.alarms(node).await;
            told += usize::from(
                alarms
                    .iter()
                    .any(|alarm| alarm.contains("is not the same here and on")),
            );
        }
        told == 2
    })
    .await;
    for node in [one, two] {
        node.stop().await;
    }
}

fn corrupt_log(log: &Path, damage: &str) {
    let log = rusqlite::Connection::open(log).unwrap();
    let changed = log.execute(damage, []);
    assert_eq!(changed, Ok(1));
}

#[tokio::test]
async fn a_node_restored_from_an_old_backup_fetches_its_newer_messages() {
    let machines = [Machine::new("n1"), Machine::new("n2")];
    let one = machines[0].start(&[]).await;
    let two = machines[1].start(&[&one]).await;
    wait_linked(&[&one, &two]).await;
    let mut alice = user_in(&one, "alice").await;
    alice.say("lobby", "before").await;
    let origin = one.shared().store.origin();
    one.stop().await;
    let older = std::fs::read(machines[0].log()).unwrap();
    let one = machines[0].start(&[&two]).await;
    wait_linked(&[&one, &two]).await;
    let mut alice = user_in(&one, "alice-2").await;
    assert_eq!(alice.say("lobby", "after").await["copies"], 2);
    one.stop().await;
    std::fs::write(machines[0].log(), &older).unwrap();
    let one = machines[0].start(&[&two]).await;
    assert_ne!(one.shared().store.origin(), origin);
    wait_linked(&[&one, &two]).await;
    let mut again = user_in(&one, "alice-3").await;
    wait_until("n1 has what it said", async || events(&one) == 2).await;
    again.say("lobby", "again").await;
    let mut bob = user_in(&two, "bob").await;
    wait_until("n2 has it too", async || events(&two) == 3).await;
    for client in [&mut again, &mut bob] {
        assert_eq!(history(client).await, ["before", "after", "again"]);
    }
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_doctor_says_how_to_set_a_wrong_clock() {
    let machines = [
        Machine::new("n1"),
        Machine::with_clock_error("n2", 60_000_000),
    ];
    let one = machines[0].start(&[]).await;
    let _two = machines[1].start(&[&one]).await;
    let data = machines[0].folder.path().join("n1");
    let options = ["--data", path_str(&data)];
    let said = doctor::finding(&Workspace::new(), &options, "problem", "clocks");
    assert!(
        said.contains("clock") && said.contains("timedatectl"),
        "{said}"
    );
}
