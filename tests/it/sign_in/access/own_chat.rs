//! A saved token goes to all addresses of its own chat, and to no other server.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};

use chat_common::starttls::address_proof::CHALLENGE_HEADER;

use super::*;
use crate::support::programs::{RunningProgram, path_str};
use crate::support::terminal::{HomeDir, Terminal};

const TOKENS: &str = ".local/state/chat/tokens";

fn node(space: &Workspace, name: &str, secret: u8, more: &[&str]) -> RunningProgram {
    space.node(
        name,
        &[&["--secret-file", &secret_file(space, secret)], more].concat(),
    )
}

fn bridge(
    space: &Workspace,
    node: &RunningProgram,
    secret: u8,
    more: &[&str],
) -> (RunningProgram, String) {
    let usual = [
        "--listen",
        "127.0.0.1:0",
        "--node",
        &node.address(),
        "--secret-file",
        &secret_file(space, secret),
    ];
    let bridge = space.start("chat-web", &[&usual, more].concat());
    let url = format!("http://{}", bridge.ready["web"].as_str().unwrap());
    (bridge, url)
}

fn send(home: &Workspace, address: &str, more: &[&str]) -> ProgramOutput {
    home.run(
        "chat",
        &[
            &["send", "--node", address, "--room", "lobby", "hello"],
            more,
        ]
        .concat(),
    )
}

/// Sends a message, and returns the id of its author.
fn user_at(home: &Workspace, address: &str) -> Value {
    send(home, address, &[]).assert_success();
    let tail = home
        .run(
            "chat",
            &["tail", "--node", address, "--room", "lobby", "--json"],
        )
        .assert_success();
    serde_json::from_str::<Value>(tail.lines().last().unwrap()).unwrap()["uid"].take()
}

#[test]
fn a_node_and_two_bridges_share_one_sign_in_which_survives_a_rotation() {
    let space = Workspace::new();
    let home = Workspace::new();
    let first = node(&space, "n1", b'a', &[]);
    let user = user_at(&home, &first.address());
    for _ in 0..2 {
        let (_bridge, url) = bridge(&space, &first, b'a', &[]);
        assert_eq!(user_at(&home, &url), user);
    }
    first.stop();
    let rotated = node(
        &space,
        "n1",
        b'b',
        &["--former-secret-file", &secret_file(&space, b'a')],
    );
    let (_bridge, url) = bridge(&space, &rotated, b'b', &[]);
    assert_eq!(user_at(&home, &url), user);
    rotated.stop();
    assert_eq!(
        user_at(&home, &node(&space, "n1", b'b', &[]).address()),
        user
    );
    assert_eq!(std::fs::read_dir(home.path(TOKENS)).unwrap().count(), 1);
}

#[test]
fn a_bridge_whose_node_comes_too_late_for_the_proof_names_no_node() {
    let space = Workspace::new();
    let mut own = node(&space, "n1", b'a', &[]);
    own.signal("-STOP");
    let (_bridge, url) = bridge(&space, &own, b'a', &[]);
    let address = url.trim_start_matches("http://");
    let mut socket = TcpStream::connect(address).unwrap();
    write!(socket, "GET /ws HTTP/1.1\r\nHost: {address}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n\
         Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n{CHALLENGE_HEADER}: {url} nonce\r\n\r\n").unwrap();
    let mut reader = BufReader::new(socket);
    let head = Vec::from_iter(
        (&mut reader)
            .lines()
            .map(Result::unwrap)
            .take_while(|line| !line.is_empty()),
    );
    assert!(head[0].contains("101"), "{head:?}");
    own.signal("-CONT");
    let mut greeting = Vec::new();
    while !greeting.ends_with(b"\"limits\":") {
        assert!(reader.read_until(b':', &mut greeting).unwrap() > 0);
    }
    let greeting = String::from_utf8_lossy(&greeting);
    assert!(greeting.contains(r#""node":"""#), "{greeting}");
}

#[test]
fn a_copied_token_does_not_go_to_a_local_port_that_proves_no_key() {
    let space = Workspace::new();
    let copy = Workspace::new();
    let own = node(&space, "n1", b'a', &[]);
    let user = user_at(&space, &own.address());
    std::fs::create_dir_all(copy.path(TOKENS)).unwrap();
    std::fs::copy(
        space.path(TOKENS).join("alice"),
        copy.path(TOKENS).join("alice"),
    )
    .unwrap();

    let line = BufReader::new(TcpStream::connect(own.address()).unwrap())
        .lines()
        .next();
    let mut greeting: Value = serde_json::from_str(&line.unwrap().unwrap()).unwrap();
    greeting["tls"] = Value::Null;
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let other = std::thread::spawn(move || {
        let (mut socket, _) = listener.accept().unwrap();
        let fitness = json!({"type": "fitness", "state": "fit"});
        writeln!(socket, "{greeting}\n{fitness}").unwrap();
        BufReader::new(socket).lines().nth(1).unwrap().unwrap()
    });
    send(&copy, &address, &[]);
    let request = other.join().unwrap();
    assert!(
        request.contains("user_join") && !request.contains("token"),
        "{request}"
    );
    assert_eq!(user_at(&copy, &own.address()), user);
}

#[test]
fn an_apps_token_goes_to_a_given_address_unless_that_proves_another_chat() {
    let space = Workspace::new();
    let home = Workspace::new();
    let own = node(&space, "n1", b'a', &[]);
    user_at(&space, &own.address());
    let app = space
        .run(
            "chat",
            &["app", "create", "cron", "--room", "lobby", "--json"],
        )
        .assert_success();
    let file = home.path("token");
    std::fs::write(
        &file,
        serde_json::from_str::<Value>(&app).unwrap()["secret"]
            .as_str()
            .unwrap(),
    )
    .unwrap();
    let with_token = ["--token-file", path_str(&file)];

    let other = node(&space, "n2", b'b', &[]);
    let (_bridge, url) = bridge(&space, &other, b'b', &[]);
    for address in [other.address(), url] {
        send(&home, &address, &with_token).assert_error(1, &["the token was not sent"]);
    }
    // This bridge proves only its public address.
    let (_bridge, unproved) = bridge(
        &space,
        &own,
        b'a',
        &["--public-url", "https://chat.example/", "--open"],
    );
    send(&home, &unproved, &with_token).assert_success();
    assert!(send(&space, &unproved, &[]).err.contains("cannot prove"));
}

#[test]
fn a_bridge_signs_no_challenge_for_another_address() {
    let space = Workspace::new();
    let own = node(&space, "n1", b'a', &[]);
    let (_bridge, url) = bridge(
        &space,
        &own,
        b'a',
        &[
            "--open",
            "--public-url",
            "https://chat.example/team/",
            "--former-url",
            "https://old.example,http://127.0.0.1:81",
        ],
    );
    let proves = |address: &str| {
        let host = url.trim_start_matches("http://");
        let mut socket = TcpStream::connect(host).unwrap();
        write!(socket, "GET /ws HTTP/1.1\r\nHost: {host}\r\nConnection: upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n\
             Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nChat-Challenge: {address} 1234\r\n\r\n").unwrap();
        let mut headers = BufReader::new(socket)
            .lines()
            .map(Result::unwrap)
            .take_while(|it| !it.is_empty());
        headers.any(|line| line.to_lowercase().starts_with("chat-proof"))
    };
    user_at(&space, &url);
    assert!(proves("https://chat.example/team") && proves("https://old.example"));
    for other in [
        "http://127.0.0.1:81",
        "https://other.example/team",
        "https://chat.example/other",
        "http://chat.example/team",
        &url,
    ] {
        assert!(!proves(other), "{other}");
    }
}

#[test]
fn the_terminal_is_one_user_at_all_addresses_of_its_chat_and_keeps_that_token_from_another() {
    let space = Workspace::new();
    let home = HomeDir::new();
    let own = node(&space, "n1", b'a', &[]);
    let other = node(&space, "n2", b'b', &[]);
    let (_bridge, url) = bridge(&space, &own, b'a', &[]);
    for address in [own.address(), other.address(), url, own.address()] {
        let arguments = ["--name", "ann", &address].map(str::to_owned);
        let mut ann = Terminal::run(&home, &arguments, (100, 24), &[]);
        // A second guest could not have the same name.
        ann.wait_for_text("● ann");
        ann.say("/quit");
        assert!(ann.wait_exit().success());
    }
    assert_eq!(
        std::fs::read_dir(home.path().join("state/chat/tokens"))
            .unwrap()
            .count(),
        2
    );
}
