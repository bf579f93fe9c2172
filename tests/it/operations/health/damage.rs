//! A node whose database has a bad page.

use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde_json::{Value, json};

use super::{node, same_person};
use crate::notifications::several_nodes::wait_up;
use crate::support::Client;
use crate::support::fixture::ChatBuilder;
use crate::support::people::accepted;
use crate::support::programs::{RunningProgram, Workspace, path_str};
use crate::support::push_service::Service;

const PUSHING: [&str; 4] = [
    "--push-allow",
    "127.0.0.0/8",
    "--notify-waits",
    "idle=0,active=0,settle=0,room=0,turn=5000,request=30000,reminders=100",
];

/// The node n1, whose owner olga has a phone. Bob's urgent message to her is in the middle of `ops`.
struct Scene {
    space: Workspace,
    service: Service,
    olga: Client,
    bob: Client,
    urgent: Value,
}

impl Scene {
    async fn start() -> (Scene, RunningProgram) {
        let space = Workspace::new();
        let n1 = node(&space, "n1", &PUSHING);
        let (chat, [mut olga, mut bob]) = ChatBuilder::default()
            .running_node(space, n1)
            .owner("olga", &["ops"])
            .member("bob", &["ops"])
            .start_with_people()
            .await;
        let service = Service::start().await;
        fill_pages(&mut bob).await;
        let urgent = page(&mut bob, "@olga the first incident").await;
        fill_pages(&mut bob).await;
        let phone = json!({"type": "notify_target", "kind": "ntfy", "url": service.url("olga")});
        accepted(&mut olga, phone).await;
        let scene = Scene {
            space: chat.space,
            service,
            olga,
            bob,
            urgent,
        };
        (scene, chat.node)
    }

    async fn acknowledge(&mut self) {
        accepted(&mut self.olga, json!({"type": "acknowledge"})).await;
    }

    fn add_webhook(&self) {
        let data = self.space.path("n1");
        let url = self.service.url("hook");
        let place = [
            "app",
            "create",
            "bot",
            "--room",
            "ops",
            "--data",
            path_str(&data),
        ];
        let receiver = ["--post-to", &url, "--allow", "127.0.0.1", "--yes"];
        self.space
            .run("chat", &[&place[..], &receiver].concat())
            .assert_success();
    }

    fn database(&self) -> PathBuf {
        self.space.path("n1").join("log.sqlite3")
    }

    async fn start_again(&mut self) -> RunningProgram {
        let n1 = node(&self.space, "n1", &PUSHING);
        self.bob = same_person(&n1, &self.bob).await;
        n1
    }

    /// Accepts requests until each of these has come. Each is a path, and a part of the body.
    async fn expect(&self, wanted: &[(&str, &str)]) {
        let mut wanted = wanted.to_vec();
        while !wanted.is_empty() {
            println!("waiting for {wanted:?}");
            let push = self.service.take().await;
            wanted.retain(|(topic, text)| push.topic() != *topic || !push.text.contains(text));
        }
    }

    async fn can_store(&mut self) -> bool {
        self.bob
            .request(json!({"type": "join", "room": "ops", "limit": 0}))
            .await;
        let answer = send(&mut self.bob, "@carol anybody?").await;
        assert!(
            answer["type"] == "sent" || answer["code"] == "internal",
            "{answer}"
        );
        answer["type"] == "sent"
    }

    async fn assert_pages_notifies_and_posts(&mut self) {
        send(&mut self.bob, "@olga a mention").await;
        // One push would stand for both messages, and have only the text of the second.
        self.expect(&[("olga", "a mention")]).await;
        let incident = "@olga the second incident";
        page(&mut self.bob, incident).await;
        self.expect(&[("olga", incident), ("hook", incident)]).await;
    }
}

async fn fill_pages(client: &mut Client) {
    for _ in 0..12 {
        client.say("ops", &"filler ".repeat(110)).await;
    }
}

/// Returns the id of the urgent message.
async fn page(client: &mut Client, text: &str) -> Value {
    let id = send(client, text).await["id"].clone();
    let answer = with_retry(client, json!({"type": "urgent", "id": id})).await;
    assert_eq!(answer["type"], "urgent_messages", "{answer}");
    id
}

async fn send(client: &mut Client, text: &str) -> Value {
    with_retry(client, json!({"type": "send", "room": "ops", "text": text})).await
}

/// The first transaction that meets the damage fails with all writes in it. Clients repeat a write after that error.
async fn with_retry(client: &mut Client, request: Value) -> Value {
    match client.request(request.clone()).await {
        answer if answer["code"] == "internal" => client.request(request).await,
        answer => answer,
    }
}

/// Zeroes the first leaf of a table or an index that has this text.
fn damage(database: &Path, tree: &str, text: &str) {
    let root: u32 = {
        let conn = rusqlite::Connection::open(database).unwrap();
        let select = "SELECT rootpage FROM sqlite_schema WHERE name = ?1";
        conn.query_row(select, [tree], |row| row.get(0)).unwrap()
    };
    let bytes = std::fs::read(database).unwrap();
    let size = usize::from(u16::from_be_bytes([bytes[16], bytes[17]]));
    let has_text = |at: &usize| String::from_utf8_lossy(&bytes[*at..][..size]).contains(text);
    let at = leaves(&bytes, size, root).into_iter().find(has_text);
    let file = std::fs::File::options().write(true).open(database).unwrap();
    file.write_all_at(&vec![0; size], at.expect("a page has the text") as u64)
        .unwrap();
}

/// Returns the offsets of the leaves below a page of a b-tree, by SQLite's file format. The build leaves `dbstat` out.
fn leaves(file: &[u8], page_size: usize, page: u32) -> Vec<usize> {
    const INTERIOR_KINDS: [u8; 2] = [2, 5];
    let start = (page as usize - 1) * page_size;
    if !INTERIOR_KINDS.contains(&file[start]) {
        return vec![start];
    }
    let short =
        |at: usize| usize::from(u16::from_be_bytes([file[start + at], file[start + at + 1]]));
    // Each cell begins with the number of its child. The header has that of the last child.
    let cells = (0..short(3)).map(|nth| short(12 + 2 * nth));
    let children = cells
        .chain([8])
        .map(|at| u32::from_be_bytes(file[start + at..][..4].try_into().unwrap()));
    children
        .flat_map(|child| leaves(file, page_size, child))
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_crash_a_bad_page_of_messages_stops_no_later_one_and_the_owner_is_told() {
    let (mut scene, n1) = Scene::start().await;
    // An insertion also reads the pages beside its own, so the damaged one must be further away.
    fill_pages(&mut scene.bob).await;
    scene.acknowledge().await;
    scene.add_webhook();
    n1.kill();
    damage(&scene.database(), "events", "first incident");
    let n1 = scene.start_again().await;
    scene.expect(&[("olga", "database damaged")]).await;
    // The command waits until the node has looked for the files of all messages.
    let wait = ["status", "--wait", "--node", &n1.address()];
    scene.space.run("chat", &wait).assert_success();
    assert!(scene.can_store().await);
    scene.assert_pages_notifies_and_posts().await;
    let listed = accepted(&mut scene.bob, json!({"type": "urgent_messages"})).await;
    assert!(listed.to_string().contains("second incident"), "{listed}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unreadable_message_still_pages_and_reminds() {
    let (mut scene, n1) = Scene::start().await;
    let soon = jiff::Timestamp::now().as_microsecond() + 3_000_000;
    let save = json!({"type": "save", "id": scene.urgent, "remind_at": soon});
    accepted(&mut scene.olga, save).await;
    n1.stop();
    damage(&scene.database(), "events", "first incident");
    scene.service = Service::start().await;
    let n1 = scene.start_again().await;
    let phone = json!({"type": "notify_target", "kind": "ntfy", "url": scene.service.url("olga")});
    accepted(&mut same_person(&n1, &scene.olga).await, phone).await;
    scene.expect(&[("olga", "cannot read the message")]).await;
    let mut olga = same_person(&n1, &scene.olga).await;
    accepted(&mut olga, json!({"type": "acknowledge"})).await;
    crate::support::cluster::wait_until("the reminder", async || {
        let history = olga
            .request(json!({"type": "history", "room": "@alarms"}))
            .await;
        history.to_string().contains("Reminder")
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_acknowledgement_counts_although_no_reaction_can_be_stored() {
    let (mut scene, n1) = Scene::start().await;
    n1.stop();
    damage(&scene.database(), "reactions", "");
    let n1 = scene.start_again().await;
    scene.olga = same_person(&n1, &scene.olga).await;
    scene.acknowledge().await;
    let listed = accepted(&mut scene.bob, json!({"type": "urgent_messages"})).await;
    assert_eq!(listed["messages"][0]["state"], "acknowledged");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_webhook_passes_over_the_unreadable_messages_of_its_backlog() {
    let (mut scene, n1) = Scene::start().await;
    scene.acknowledge().await;
    scene.add_webhook();
    for text in ["the lost one", "the last one"] {
        fill_pages(&mut scene.bob).await;
        scene.bob.say("ops", text).await;
    }
    n1.stop();
    damage(&scene.database(), "events", "the lost one");
    let _n1 = scene.start_again().await;
    scene.expect(&[("hook", "the last one")]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_node_leaves_the_page_to_one_that_can_read_the_message() {
    let (mut scene, n1) = Scene::start().await;
    let n2 = node(
        &scene.space,
        "n2",
        &[&PUSHING[..], &["--join", &n1.peer_address()]].concat(),
    );
    scene
        .space
        .run("chat", &["status", "--wait", "--node", &n2.address()])
        .assert_success();
    n1.stop();
    damage(&scene.database(), "events", "first incident");
    let n1 = node(
        &scene.space,
        "n1",
        &[&PUSHING[..], &["--join", &n2.peer_address()]].concat(),
    );
    wait_up(&[&n1, &n2]).await;
    let mut olga = same_person(&n2, &scene.olga).await;
    super::health_where(&mut olga, "the damage", |it| {
        it.to_string().contains("log_damaged")
    })
    .await;
    scene.service = Service::start().await;
    let phone = json!({"type": "notify_target", "kind": "ntfy", "url": scene.service.url("olga")});
    accepted(&mut olga, phone).await;
    let first_page = loop {
        let push = scene.service.take().await;
        if push.query("priority").as_deref() == Some("5") && !push.text.contains("Alarm") {
            break push.text;
        }
    };
    assert_eq!(first_page, "@olga the first incident");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_and_a_restore_rebuild_all_damaged_indexes_and_keep_every_message() {
    let (mut scene, n1) = Scene::start().await;
    scene.acknowledge().await;
    let history = json!({"type": "history", "room": "ops"});
    let before = accepted(&mut scene.bob, history.clone()).await["messages"].clone();
    n1.stop();
    let indexes: Vec<String> = {
        let conn = rusqlite::Connection::open(scene.database()).unwrap();
        let select = "SELECT name FROM sqlite_schema WHERE type = 'index' OR name IN ('mentions', 'threads')";
        let mut select = conn.prepare(select).unwrap();
        let names = select.query_map([], |row| row.get(0)).unwrap();
        names.map(Result::unwrap).collect()
    };
    for index in indexes {
        damage(&scene.database(), &index, "");
    }
    let [data, file] = ["n1", "backup"].map(|name| scene.space.path(name));
    let place = [path_str(&file), "--data", path_str(&data)];
    let saved = scene.space.run("chat", &[&["backup"], &place[..]].concat());
    assert!(
        saved.code == Some(0) && saved.err.contains("new indexes"),
        "{saved:?}"
    );
    let restore = [&["restore", "--replace"], &place[..]].concat();
    scene.space.run("chat", &restore).assert_success();

    let _n1 = scene.start_again().await;
    scene.bob.join("ops").await;
    assert_eq!(accepted(&mut scene.bob, history).await["messages"], before);
    assert!(scene.can_store().await);
}

/// In a database this small, each of these has only the page that a starting node reads.
const READ_AT_START: [&str; 9] = [
    "facts",
    "mentions_by_time",
    "meta",
    "origins",
    "sqlite_autoindex_origins_1",
    "sqlite_autoindex_soft_devices_1",
    "sqlite_autoindex_soft_reads_1",
    "sqlite_autoindex_soft_rooms_1",
    "sqlite_autoindex_soft_users_2",
];

/// The same for the page that a new message needs.
const NEEDED_TO_STORE: [&str; 7] = [
    "changed",
    "events_by_room",
    "identity",
    "mentions",
    "replies",
    "sqlite_autoindex_rooms_1",
    "timeline",
];

fn tables_and_indexes(database: &Path) -> Vec<String> {
    let conn = rusqlite::Connection::open(database).unwrap();
    let mut select = conn
        .prepare("SELECT name FROM sqlite_schema WHERE rootpage > 0 ORDER BY name")
        .unwrap();
    let names = select.query_map([], |row| row.get(0)).unwrap();
    names.map(Result::unwrap).collect()
}

/// Each table needs its own node, so four tests divide the tables and indexes of the schema among them.
mod with_a_bad_page_in_any_table_a_running_node_pages_or_tells_the_owner_that_it_cannot {
    use super::{NEEDED_TO_STORE, READ_AT_START, Scene, damage, tables_and_indexes};

    async fn check_every_fourth_table(first: usize) {
        for index in (first..).step_by(4) {
            let (mut scene, n1) = Scene::start().await;
            scene.acknowledge().await;
            scene.add_webhook();
            n1.stop();
            let mut trees = tables_and_indexes(&scene.database());
            trees.retain(|tree| !READ_AT_START.contains(&tree.as_str()));
            let tree = trees[index].as_str();
            println!("a bad page of {tree}");
            damage(&scene.database(), tree, "");
            let _n1 = scene.start_again().await;
            if scene.can_store().await {
                scene.assert_pages_notifies_and_posts().await;
            } else {
                assert!(NEEDED_TO_STORE.contains(&tree));
                scene.expect(&[("olga", "database damaged")]).await;
            }
            if index + 4 >= trees.len() {
                break;
            }
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn first_quarter() {
        check_every_fourth_table(0).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn second_quarter() {
        check_every_fourth_table(1).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn third_quarter() {
        check_every_fourth_table(2).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn fourth_quarter() {
        check_every_fourth_table(3).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_write_has_met_damage_sends_people_away_only_while_a_sound_node_runs() {
    let (mut scene, n1) = Scene::start().await;
    scene.acknowledge().await;
    let n2 = super::joining(&scene.space, "n2", &n1);
    let wait = ["status", "--wait", "--node", &n2.address()];
    scene.space.run("chat", &wait).assert_success();
    n1.stop();
    damage(&scene.database(), "thread_turns", "");
    let n1 = super::joining(&scene.space, "n1", &n2);
    let mut bob = same_person(&n1, &scene.bob).await;
    bob.join("ops").await;
    let reply = json!({"type": "send", "room": "ops", "text": "on it", "reply_to": scene.urgent});
    assert_eq!(bob.request(reply).await["code"], "internal");
    // After any other failed write, a node is fit again by this time.
    tokio::time::sleep(Duration::from_secs(6)).await;
    let mut fitness = async || bob.request(json!({"type": "fitness"})).await["state"].clone();
    assert_eq!(fitness().await, "cannot_store");
    n2.stop();
    crate::support::cluster::wait_until("n1 serves again", async || {
        fitness().await != "cannot_store"
    })
    .await;
}
