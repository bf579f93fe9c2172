//! Tests the first start of the terminal client: which node it connects to, what it asks the user, and where it saves
//! data.

use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::time::Instant;

use serde_json::Value;

use crate::support::TestNode;
use crate::support::programs::{DEADLINE, RunningProgram, Workspace, path_str};
use crate::support::terminal::{HomeDir, Terminal};

const SCREEN: (u16, u16) = (80, 24);
const F2: &str = "\x1bOQ";

/// Starts a node with the same home folder as the client, on a free port and with a non-default data folder.
fn start_own_node(space: &Workspace, home: &HomeDir, name: &str) -> RunningProgram {
    start_own_node_with(space, home, name, &[])
}

fn start_own_node_with(
    space: &Workspace,
    home: &HomeDir,
    name: &str,
    more: &[&str],
) -> RunningProgram {
    let data = home.path().join("elsewhere").join(name);
    let mut command = space.command(
        "chat-node",
        &[
            "--name",
            name,
            "--listen",
            "127.0.0.1:0",
            "--peer",
            "127.0.0.1:0",
            "--data",
            path_str(&data),
            "--ready-fd",
            "1",
        ],
    );
    command.args(more);
    command.env("HOME", home.path());
    for kind in ["CONFIG", "STATE", "DATA"] {
        let folder = home.path().join(kind.to_lowercase());
        command.env(format!("XDG_{kind}_HOME"), folder);
    }
    RunningProgram::new(&mut command)
}

fn words(line: &str) -> Vec<String> {
    line.split_whitespace().map(str::to_owned).collect()
}

/// Returns the files below a folder.
fn files(folder: &Path) -> Vec<PathBuf> {
    let Ok(entries) = std::fs::read_dir(folder) else {
        return Vec::new();
    };
    let below = |path: PathBuf| {
        if path.is_dir() {
            files(&path)
        } else {
            vec![path]
        }
    };
    entries
        .flat_map(|entry| below(entry.unwrap().path()))
        .collect()
}

/// Returns whether the default ports are free. The tests need that, because the client would connect to any node that
/// listens on one of these ports.
fn usual_ports_are_free() -> bool {
    let nobody = |port: u16| TcpStream::connect(("127.0.0.1", port)).is_err();
    [9001, 9002].into_iter().all(nobody)
}

#[test]
fn the_client_finds_a_local_node_and_its_administrator_token_without_arguments() {
    if !usual_ports_are_free() {
        eprintln!("a chat runs here: it is found first, and left alone");
        return;
    }
    let space = Workspace::new();
    let home = HomeDir::new();
    let node = start_own_node(&space, &home, "n7");
    let user = [("USER", "alice")];
    let mut alice = Terminal::run(&home, &[], SCREEN, &user);
    alice.wait_for_text("connected to n7");
    alice.wait_for_text("● alice");
    // F2 opens the monitor pane, but only for administrators. So if the pane opens, the client has found the node's
    // administrator token in the non-default data folder.
    alice.press(F2);
    alice.wait_for_text("1 up");
    alice.press("\x11");
    assert!(alice.wait_exit().success());
    // A running node writes a file into this folder, from which clients learn its address. The node deletes the file
    // when it stops.
    let told = home.path().join("state/chat/nodes");
    assert_eq!(files(&told).len(), 1);
    assert!(node.stop().success());
    assert_eq!(files(&told).len(), 0);
}

#[test]
fn a_client_that_finds_no_node_asks_for_an_address_and_saves_it() {
    if !usual_ports_are_free() {
        return;
    }
    let space = Workspace::new();
    let home = HomeDir::new();
    let user = [("USER", "alice")];
    let mut alice = Terminal::run(&home, &[], (100, 24), &user);
    alice.wait_for_text("no node answers at 127.0.0.1:9001, 127.0.0.1:9002: connection refused");
    alice.wait_for_text(
        "Start one here with `chat up` in another terminal, or enter a node's address.",
    );
    alice.wait_for_text("Address (host:port), or Enter to keep trying:");
    assert!(!alice.vt_screen().alternate_screen());
    alice.press("no address at all\n");
    alice.wait_for_text("an address cannot contain spaces");
    alice.press("nowhere.invalid\n");
    alice.wait_for_text("no node answers at nowhere.invalid:9001: there is no such host");
    alice.wait_for_text("or Enter to keep trying nowhere.invalid:9001:");
    let other = space.node("n3", &[]);
    alice.press(&format!("{}\n", other.address()));
    alice.wait_for_text("connected to n3");
    alice.press("\x11");
    assert!(alice.wait_exit().success());
    // The client has saved the address, so its next start needs no `--node`.
    let mut alice = Terminal::run(&home, &[], SCREEN, &user);
    alice.wait_for_text("connected to n3");
}

#[test]
fn a_waiting_client_connects_to_a_local_node_that_starts_later() {
    if !usual_ports_are_free() {
        return;
    }
    let space = Workspace::new();
    let home = HomeDir::new();
    let mut alice = Terminal::run(&home, &[], (100, 24), &[("USER", "alice")]);
    alice.wait_for_text("or Enter to keep trying:");
    alice.press("\n");
    alice.wait_for_text("no node answers: connection refused");
    let node = start_own_node(&space, &home, "n7");
    alice.wait_for_text("connected to n7");
    // The client also finds the administrator token of this node, which started after the client.
    alice.press(F2);
    alice.wait_for_text("1 up");
    alice.press(F2);
    alice.say("hello");
    alice.wait_for_text("hello ✓");
    assert!(node.stop().success());
    alice.wait_for_text("connection lost");
    // The client must not connect to this node, because it belongs to another cluster.
    let secret = home.path().join("another secret");
    std::fs::write(&secret, "another ".repeat(8)).unwrap();
    let _other = start_own_node_with(&space, &home, "n8", &["--secret-file", path_str(&secret)]);
    alice.wait_for_text("next attempt in 2 s");
    // Restarts the first node, which now has another port.
    let node = start_own_node(&space, &home, "n7");
    alice.wait_for_text("connected to n7");
    alice.say("again");
    alice.wait_for_text("again ✓");
    // Starts another node of the same cluster, which the client has not seen before.
    assert!(node.stop().success());
    alice.wait_for_text("connection lost");
    let _next = start_own_node(&space, &home, "n9");
    alice.wait_for_text("moved from n7 to n9");
    alice.say("and again");
    alice.wait_for_text("and again ✓");
    let raw = String::from_utf8_lossy(&alice.raw).into_owned();
    assert!(!raw.contains("n8"), "{}", alice.screen());
}

#[test]
fn a_restarted_client_connects_to_another_node_if_its_node_is_down() {
    let space = Workspace::new();
    let home = HomeDir::new();
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    let arguments = words(&format!("--name alice --node {}", one.address()));
    let known = home.path().join("state/chat/known-nodes");
    let until = Instant::now() + DEADLINE;
    // Starts the client repeatedly until n1 has told it about n2, because the nodes take a moment to find each other.
    while !std::fs::read_to_string(&known).is_ok_and(|known| known.contains(&two.address())) {
        assert!(Instant::now() < until, "n1 never told of n2");
        let mut alice = Terminal::run(&home, &arguments, SCREEN, &[]);
        alice.wait_for_text("connected to n1");
        alice.press("\x11");
        assert!(alice.wait_exit().success());
    }
    one.kill();
    let mut alice = Terminal::run(&home, &arguments, SCREEN, &[]);
    alice.wait_for_text("connected to n2");
    alice.wait_for_text("● alice");
}

#[test]
fn a_client_given_a_node_address_connects_to_no_other_node() {
    let space = Workspace::new();
    let home = HomeDir::new();
    let _node = start_own_node(&space, &home, "n7");
    let arguments = words("--name alice --node 127.0.0.1:1");
    let mut alice = Terminal::run(&home, &arguments, SCREEN, &[]);
    alice.wait_for_text("or Enter to keep trying:");
    alice.press("\n");
    alice.wait_for_text("next attempt in 2 s");
    assert!(
        !alice.screen().contains("connected to"),
        "{}",
        alice.screen()
    );
}

#[test]
fn a_client_whose_given_node_is_unreachable_can_wait_or_quit() {
    let home = HomeDir::new();
    let arguments = words("--name alice 127.0.0.1:1");
    let mut alice = Terminal::run(&home, &arguments, SCREEN, &[]);
    alice.wait_for_text("no node answers at 127.0.0.1:1: connection refused");
    alice.press("\x04");
    let status = alice.wait_exit();
    assert_eq!(status.exit_code(), 1);
    assert!(
        alice.screen().contains("chat-tui: no node answers"),
        "{}",
        alice.screen()
    );
    let mut alice = Terminal::run(&home, &arguments, SCREEN, &[]);
    alice.wait_for_text("Check the address, and that a node is running there");
    alice.wait_for_text("or Enter to keep trying:");
    alice.press("\n");
    alice.wait_for_text("no node answers: connection refused");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_client_reports_that_the_program_at_an_address_is_no_node() {
    let other = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = other.local_addr().unwrap();
    std::thread::spawn(move || {
        use std::io::Write;
        for mut stream in other.incoming().map_while(Result::ok) {
            let _ = stream.write_all(b"SSH-2.0-OpenSSH_9.2 \x1b[31m\r\n");
        }
    });
    let home = HomeDir::new();
    let arguments = words(&format!("--name alice --node {address}"));
    let mut alice = Terminal::run(&home, &arguments, SCREEN, &[]);
    alice.wait_for_text(&format!("{address}: the program there is not a chat node"));
    // At its first start, a client that reaches no node asks for another address. A client that has connected before
    // only reports the problem on the screen.
    let node = TestNode::start().await;
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], SCREEN);
    alice.wait_for_text("connected to n1");
    alice.press("\x11");
    assert!(alice.wait_exit().success());
    let mut alice = Terminal::run(&home, &arguments, SCREEN, &[]);
    alice.wait_for_text("no node answers: the program there is not a chat node");
    node.stop().await;
}

#[test]
fn an_unusable_login_name_does_not_keep_the_client_from_starting() {
    let space = Workspace::new();
    let home = HomeDir::new();
    let node = space.node("n1", &[]);
    let arguments = words(&format!("--node {}", node.address()));
    // Names in the chat cannot contain `$`, so the client ignores `USER` and `LOGNAME` here. It takes the OS user's
    // name from the password database, or asks the user.
    let user = [("USER", "$$"), ("LOGNAME", "$$")];
    let mut nobody = Terminal::run(&home, &arguments, SCREEN, &user);
    nobody.wait_until("a name or a question", |screen| {
        screen.contains("Your name:") || screen.contains("connected to n1")
    });
}

#[test]
fn without_a_terminal_the_client_ends_with_an_error_instead_of_asking() {
    let space = Workspace::new();
    let ended = space.run("chat-tui", &[]);
    ended.assert_error(1, &["needs a terminal", "chat send"]);
    let ended = space.run(
        "chat-tui",
        &["--node", "127.0.0.1:1", "--monitor", "--once"],
    );
    ended.assert_error(
        1,
        &["127.0.0.1:1", "connection refused", "chat up", "--node"],
    );
    let ended = space.run("chat-tui", &["--node", "127.0.0.1:99999"]);
    ended.assert_error(2, &["the port is a number from 1 to 65535"]);
}

#[test]
fn the_help_of_the_client_fits_on_one_screen() {
    let help = Workspace::new().run("chat-tui", &["-h"]).assert_success();
    let lines: Vec<&str> = help.lines().collect();
    assert!(lines.len() <= 23, "{help}");
    for line in lines {
        assert!(line.chars().count() <= 80, "{line}");
    }
    for word in ["--node", "--monitor", "CHAT_TUI_NAME", "[tui]", "F1"] {
        assert!(help.contains(word), "{word}: {help}");
    }
}

#[test]
fn settings_and_state_are_where_the_xdg_variables_say_and_nowhere_else() {
    let space = Workspace::new();
    let home = HomeDir::new();
    let node = start_own_node(&space, &home, "n1");
    let config = home.path().join("config/chat");
    std::fs::create_dir_all(&config).unwrap();
    let settings = format!(
        "[tui]\nname = \"zoe\"\nnode = \"{}\"\nroom = [\"ops\"]\n",
        node.address()
    );
    std::fs::write(config.join("config.toml"), settings).unwrap();
    let mut zoe = Terminal::run(&home, &[], SCREEN, &[]);
    zoe.wait_for_text("connected to n1");
    zoe.wait_for_text("● zoe");
    zoe.wait_for_room("#ops");
    zoe.say("hello");
    zoe.wait_for_text("hello ✓");
    zoe.create_room("den");
    zoe.wait_for_room("#den");
    zoe.say("/quiet 22:00-07:00");
    zoe.wait_for_text("22:00");
    zoe.say("/ignore spam-bot");
    zoe.wait_for_text("messages of spam-bot are hidden");
    zoe.press("\x11");
    assert!(zoe.wait_exit().success());
    let state = home.path().join("state/chat");
    for kept in ["tokens/zoe", "rooms/zoe", "quiet/zoe", "ignored/zoe"] {
        assert!(
            state.join(kept).is_file(),
            "{kept}: {:?}",
            files(home.path())
        );
    }
    let elsewhere = ["config", "state", "data", "elsewhere"].map(|name| home.path().join(name));
    for file in files(home.path()) {
        assert!(
            elsewhere.iter().any(|folder| file.starts_with(folder)),
            "{file:?}"
        );
    }
    assert_eq!(files(&config).len(), 1, "settings are the person's");
    // `chat send` and the terminal client sign in as the same chat user.
    let mut send = space.command(
        "chat",
        &[
            "send",
            "--name",
            "zoe",
            "--node",
            &node.address(),
            "--room",
            "ops",
            "again",
        ],
    );
    send.env("XDG_STATE_HOME", home.path().join("state"));
    assert!(send.output().unwrap().status.success());
    let mut tail = space.command(
        "chat",
        &[
            "tail",
            "--name",
            "zoe",
            "--node",
            &node.address(),
            "--room",
            "ops",
            "--json",
        ],
    );
    tail.env("XDG_STATE_HOME", home.path().join("state"));
    let lines = String::from_utf8(tail.output().unwrap().stdout).unwrap();
    let uids: Vec<Value> = lines
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).unwrap()["uid"].clone())
        .collect();
    assert_eq!(uids.len(), 2, "{lines}");
    assert_eq!(uids[0], uids[1]);
}
