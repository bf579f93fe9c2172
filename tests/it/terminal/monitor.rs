//! Tests the monitor of `chat-tui`, which shows the state of the nodes: its pane on a terminal, and its output as text
//! and as JSON.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::support::fixture::ChatBuilder;
use crate::support::people::PASSWORD;
use crate::support::programs::{DEADLINE, RunningProgram, Workspace, pause_between_runs};
use crate::support::terminal::{HomeDir, Terminal};

const F2: &str = "\x1bOQ";

/// Starts two nodes, and copies their administrator tokens to the folders in which the client looks for them.
fn start_two_nodes(space: &Workspace) -> (RunningProgram, RunningProgram) {
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    for node in ["n1", "n2"] {
        let folder = space.path(".local/share/chat").join(node);
        std::fs::create_dir_all(&folder).unwrap();
        let token = space.path(node).join("admin-token");
        std::fs::copy(token, folder.join("admin-token")).unwrap();
    }
    (one, two)
}

fn state_of<'a>(update: &'a Value, node: &str) -> Option<&'a str> {
    let nodes = update["nodes"].as_array()?;
    nodes.iter().find(|n| n["node"] == node)?["state"].as_str()
}

#[test]
fn in_an_outage_a_node_that_joined_after_the_monitors_start_is_down_too() {
    let space = Workspace::new();
    let mut one = space.node("n1", &[]);
    let mut monitor = space.command(
        "chat-tui",
        &["--node", &one.address(), "--monitor", "--json"],
    );
    let mut monitor = monitor.spawn().unwrap();
    let lines = BufReader::new(monitor.stdout.take().unwrap()).lines();
    let mut updates = lines.map(|line| serde_json::from_str::<Value>(&line.unwrap()).unwrap());
    let mut when = |node, state| {
        let mut updates = updates.by_ref().take(30);
        updates.find(|update| state_of(update, node) == Some(state))
    };
    when("n1", "up");
    let two = space.node("n2", &["--join", &one.peer_address()]);
    when("n2", "up");
    // Otherwise n1 might still report the loss of n2.
    one.signal("-STOP");
    two.kill();
    one.kill();
    let outage = when("n1", "down");
    monitor.kill().unwrap();
    monitor.wait().unwrap();
    assert_eq!(state_of(&outage.unwrap(), "n2"), Some("down"));
}

#[test]
fn monitor_once_prints_the_statistics_and_shows_a_killed_node_as_down() {
    let space = Workspace::new();
    let (one, two) = start_two_nodes(&space);
    let nodes = format!("{},{}", one.address(), two.address());
    let ask = ["--node", &nodes, "--monitor", "--once"];
    let until = |state: &str| {
        let end = Instant::now() + DEADLINE;
        loop {
            let out = space
                .run("chat-tui", &[&ask[..], &["--json"]].concat())
                .assert_success();
            assert_eq!(out.lines().count(), 1);
            let update: Value = serde_json::from_str(&out).unwrap();
            if state_of(&update, "n2") == Some(state) {
                return update;
            }
            assert!(Instant::now() < end, "{update}");
            pause_between_runs();
        }
    };
    let update = until("up");
    assert_eq!(state_of(&update, "n1"), Some("up"));
    assert!(update["nodes"][0]["cpu_percent"].is_number(), "{update}");
    assert_eq!(update["nodes"][1]["figures"]["peers"][0]["name"], "n1");
    let text = space.run("chat-tui", &ask).assert_success();
    for words in ["NODE", "n1", "n2", "n1 → n2", "MSG/S"] {
        assert!(text.contains(words), "{words}: {text}");
    }
    two.kill();
    let update = until("down");
    assert_eq!(update["alarms"][0]["node"], "n2");
    let text = space.run("chat-tui", &ask).assert_success();
    assert!(text.contains("n2    down since "), "{text}");
}

#[test]
fn a_user_without_administrator_rights_gets_one_clear_error_line() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    // Runs the client as if by an OS user who cannot read the node's administrator token.
    let space = Workspace::new();
    let ended = space.run("chat-tui", &["--node", &address, "--monitor", "--once"]);
    ended.assert_error(1, &["n1", "operators"]);
    let ended = space.run("chat-tui", &["--node", &address, "--monitor"]);
    ended.assert_error(1, &["--once", "--json"]);
    let ended = space.run("chat-tui", &["--once"]);
    assert_eq!(ended.code, Some(2), "{ended:?}");
    let nobody = ["--node", "127.0.0.1:1", "--monitor", "--once"];
    space
        .run("chat-tui", &nobody)
        .assert_error(1, &["127.0.0.1:1"]);
}

#[tokio::test]
async fn on_a_laptop_the_monitor_uses_the_saved_sign_in_which_must_be_an_owners() {
    let builder = ChatBuilder::default().bridge(&[]);
    let builder = builder.owner("olga", &[]).member("bo", &[]);
    let (chat, [_olga, _bo]) = builder.start_with_people().await;
    let monitor_as = |name: &str| {
        let laptop = Workspace::new();
        let login = ["login", &chat.url(), "--name", name];
        laptop.run_with("chat", &login, PASSWORD).assert_success();
        laptop.run("chat", &["monitor", "--once", "--json"])
    };
    let update: Value = serde_json::from_str(&monitor_as("olga").assert_success()).unwrap();
    assert!(update["nodes"][0]["cpu_percent"].is_number(), "{update}");
    monitor_as("bo").assert_error(1, &["owners and operators", "bo is neither"]);
}

#[tokio::test]
async fn an_owner_sees_the_pane_on_her_laptop() {
    let builder = ChatBuilder::default().bridge(&[]).owner("olga", &[]);
    let (chat, [_olga]) = builder.start_with_people().await;
    let laptop = Workspace::new();
    let login = ["login", &chat.url(), "--name", "olga"];
    laptop.run_with("chat", &login, PASSWORD).assert_success();
    let state = laptop.path(".local/state");
    let variables = [
        ("USER", "alice"),
        ("XDG_STATE_HOME", state.to_str().unwrap()),
    ];
    let home = HomeDir::new();
    let mut terminal = Terminal::run(&home, &["--monitor".to_owned()], (80, 24), &variables);
    terminal.wait_for_text("1 up");
}

#[test]
fn a_refused_pane_says_why_and_exits() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let home = HomeDir::new();
    let arguments = ["--name", "alice", "--node", &node.address(), "--monitor"].map(str::to_owned);
    let mut terminal = Terminal::run(&home, &arguments, (80, 24), &[]);
    terminal.wait_for_output("the monitor is for owners and operators");
    assert_eq!(terminal.wait_exit().exit_code(), 1);
}

#[test]
fn the_monitoring_pane_shows_a_killed_node_and_one_key_returns_to_chat() {
    let space = Workspace::new();
    let (one, two) = start_two_nodes(&space);
    let home = HomeDir::new();
    let own = home.path().join("data/chat");
    for node in ["n1", "n2"] {
        std::fs::create_dir_all(own.join(node)).unwrap();
        let token = space.path(node).join("admin-token");
        std::fs::copy(token, own.join(node).join("admin-token")).unwrap();
    }
    let nodes = [&one, &two].map(|node| node.address().parse().unwrap());
    let mut terminal = Terminal::start(&home, "alice", &nodes, (80, 24));
    terminal.wait_for_text("connected to n1");
    terminal.press(F2);
    terminal.wait_for_text("2 up");
    terminal.press("\r");
    terminal.wait_for_text("processor");
    terminal.press("\x1b");
    terminal.wait_for_text("╭ events");
    // Kills the node that sends the statistics to the pane. The other node must take over.
    one.kill();
    terminal.wait_for_text("1 DOWN");
    terminal.wait_for_text("n1 lost");
    terminal.wait_for_text("connected to n2");
    terminal.press(F2);
    terminal.wait_for_text("#lobby");
    terminal.press("still here\r");
    terminal.wait_for_text("still here ✓");
}

/// Joins the lobby as a new user, and returns the names of the others there.
fn others_in_lobby(node: &RunningProgram) -> Vec<String> {
    let mut stream = TcpStream::connect(node.address()).unwrap();
    stream.set_read_timeout(Some(DEADLINE)).unwrap();
    let sign_in = json!({"type": "user_join", "name": "visitor", "brief": true});
    let join = json!({"type": "join", "room": "lobby"});
    writeln!(stream, "{sign_in}\n{join}").unwrap();
    let lines = BufReader::new(stream).lines();
    let mut frames = lines.map(|line| serde_json::from_str::<Value>(&line.unwrap()).unwrap());
    let room = frames.find(|frame| frame["type"] == "room").unwrap();
    let users = room["users"].as_array().unwrap().iter();
    users
        .map(|user| user["name"].as_str().unwrap().to_owned())
        .collect()
}

#[test]
fn the_monitor_and_chat_tail_are_not_among_the_people_of_a_room() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let follow = [
        "tail", "--node", &address, "--room", "lobby", "--name", "tailer", "-f",
    ];
    let _tail = space.start("chat", &follow);
    let home = HomeDir::new();
    let own = home.path().join("data/chat/n1");
    std::fs::create_dir_all(&own).unwrap();
    std::fs::copy(space.path("n1/admin-token"), own.join("admin-token")).unwrap();
    let arguments = ["--name", "alice", "--node", &address, "--monitor"].map(str::to_owned);
    let mut terminal = Terminal::run(&home, &arguments, (80, 24), &[]);
    terminal.wait_for_text("1 up");
    assert_eq!(others_in_lobby(&node), [""; 0]);
    terminal.press(F2);
    terminal.wait_for_text("#lobby");
    terminal.press("here I am\r");
    terminal.wait_for_text("here I am ✓");
    assert_eq!(others_in_lobby(&node), ["alice"]);
}

/// Starts a fake node that treats everybody as an administrator. It answers each `stats` request with the next entry of
/// `answers`, and repeats the last entry when none is left. Returns the node's address and the number of `stats`
/// requests.
fn fake_node(answers: &'static [&'static str]) -> (String, Arc<AtomicUsize>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let asked = Arc::new(AtomicUsize::new(0));
    let counter = Arc::clone(&asked);
    std::thread::spawn(move || {
        for stream in listener.incoming().map_while(Result::ok) {
            let counter = Arc::clone(&counter);
            std::thread::spawn(move || answer(stream, answers, &counter));
        }
    });
    (address, asked)
}

fn answer(mut stream: TcpStream, answers: &[&str], asked: &AtomicUsize) -> Option<()> {
    let connect = json!({"type": "connect", "protocol": 1, "server": "chat/0.7.0", "node": "n1", "time": 0,
        "limits": {"line": 65536, "text": 4000, "name": 32, "room": 48, "history": 200}});
    writeln!(stream, "{connect}").ok()?;
    let lines = BufReader::new(stream.try_clone().ok()?).lines();
    for line in lines.map_while(Result::ok) {
        let request: Value = serde_json::from_str(&line).ok()?;
        let mut answer = match request["type"].as_str()? {
            "fitness" => json!({"type": "fitness", "state": "fit"}),
            "user_join" => json!({"type": "session", "user": "alice", "uid": "aaaa",
                "guest": true, "role": "admin", "token": "t", "node": "n1"}),
            "stats" if request["every"] == 1_000 => {
                let at = asked.fetch_add(1, Ordering::SeqCst);
                serde_json::from_str(answers[at.min(answers.len() - 1)]).ok()?
            }
            // The next periodic `stats` frame follows.
            "health" => {
                let error = json!({"type": "error", "code": "unavailable", "message": "no", "re": request["re"]});
                writeln!(stream, "{error}\n{STATS}").ok()?;
                continue;
            }
            "quit" => return None,
            _ => continue,
        };
        answer["re"] = request["re"].clone();
        writeln!(stream, "{answer}").ok()?;
    }
    None
}

const STATS: &str = r#"{"type":"stats","node":"n1","server":"chat/0","uptime_s":5,"nodes":[]}"#;

const FORBIDDEN: &str = r#"{"type":"error","code":"forbidden","message":"not for you"}"#;

const RATE_LIMITED: &str =
    r#"{"type":"error","code":"rate_limited","message":"too many questions","retry_after_ms":1}"#;

#[test]
fn the_monitor_ends_with_the_nodes_error_if_statistics_are_forbidden() {
    for how in ["--once", "--json"] {
        let space = Workspace::new();
        let (address, asked) = fake_node(&[FORBIDDEN]);
        let ended = space.run("chat-tui", &["--node", &address, "--monitor", how]);
        ended.assert_error(1, &["n1", "not for you"]);
        assert_eq!(asked.load(Ordering::SeqCst), 1);
    }
}

#[test]
fn the_monitor_asks_again_a_second_after_a_rate_limit_error() {
    let space = Workspace::new();
    let (address, asked) = fake_node(&[RATE_LIMITED, RATE_LIMITED, STATS]);
    let begun = Instant::now();
    let ended = space.run(
        "chat-tui",
        &["--node", &address, "--monitor", "--once", "--json"],
    );
    let update: Value = serde_json::from_str(&ended.assert_success()).unwrap();
    assert_eq!(update["asked"], "n1");
    assert!(begun.elapsed() > Duration::from_secs(2));
    assert_eq!(asked.load(Ordering::SeqCst), 3);
}

#[test]
fn the_monitor_says_why_it_received_no_statistics_in_time() {
    let space = Workspace::with_timers("monitor-once=5000");
    let (address, asked) = fake_node(&[RATE_LIMITED]);
    let ended = space.run("chat-tui", &["--node", &address, "--monitor", "--once"]);
    ended.assert_error(1, &["no statistics in time", "n1: too many questions"]);
    let asked = asked.load(Ordering::SeqCst);
    assert!((2..=6).contains(&asked), "asked {asked} times in 5 s");
}
