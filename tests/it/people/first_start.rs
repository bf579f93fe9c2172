//! Tests the start with `--team`: the chat is invite-only from its first moment, and a link makes its owner.

use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::process::Child;

use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::time::{Duration, sleep, timeout};

use crate::support::people::{accepted, sign_in};
use crate::support::programs::{DEADLINE, RunningProgram, Workspace, path_str};
use crate::support::terminal::{HomeDir, Terminal};
use crate::support::{Client, reusable_address};

const PASSWORD: &str = "tea at four o'clock";

/// `chat up`, which is killed on drop as by a power cut.
pub(super) struct Up(Child);

impl Up {
    pub(super) fn spawn(space: &Workspace, ports: &str, more: &[&str]) -> Up {
        let usual = ["up", "--ports", ports, "--ready-fd", "1"];
        let mut command = space.command("chat", &[&usual, more].concat());
        if !more.contains(&"--web") {
            command.args(["--web", "127.0.0.1:0"]);
        }
        Up(command.spawn().unwrap())
    }

    /// Returns the start text, and the ready notice.
    pub(super) fn started(&mut self) -> (String, Value) {
        let mut text = String::new();
        for line in BufReader::new(self.0.stdout.as_mut().unwrap()).lines() {
            match line.unwrap() {
                ready if ready.starts_with('{') => return (text, ready.parse().unwrap()),
                line => text += &(line + "\n"),
            }
        }
        panic!("it ended before it was ready: {text}");
    }
}

impl Drop for Up {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

pub(super) fn code_in(text: &str) -> String {
    let (_, rest) = text.split_once("#code=").expect(text);
    rest.split_whitespace().next().unwrap().to_owned()
}

fn owner_code(space: &Workspace) -> String {
    let created = space.run("chat", &["invitation", "create", "--owner", "--json"]);
    let report: Value = created.assert_success().parse().unwrap();
    report["secret"].as_str().unwrap().to_owned()
}

pub(super) async fn client_of(ready: &Value, node: usize) -> Client {
    let address = ready["nodes"][node]["listen"].as_str().unwrap();
    Client::connect(address.parse().unwrap()).await
}

pub(super) async fn redeem(client: &mut Client, code: &str, name: &str) -> Value {
    let fields = json!({"ticket": code, "name": name, "password": PASSWORD});
    sign_in(client, fields).await
}

/// Returns the lines of a program's output up to the first that has these words.
pub(super) fn output_until(program: &mut RunningProgram, words: &str) -> String {
    let mut text = String::new();
    while !text.contains(words) {
        text += &(program.next_line().unwrap() + "\n");
    }
    text
}

/// Knocks from before the port is open, until the node has said that the chat is invite-only.
async fn stay_outside(address: SocketAddr) {
    loop {
        if let Ok(stream) = TcpStream::connect(address).await {
            let mut stranger = Client::from_stream(stream);
            let answer = sign_in(&mut stranger, json!({"name": "stranger"})).await;
            assert_eq!(answer["type"], "error", "{answer}");
            if answer["code"] == "bad_password" {
                return;
            }
        }
        sleep(Duration::from_millis(1)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn at_no_moment_can_a_stranger_get_in_at_any_node_even_after_a_crash_in_the_first_start() {
    for crashes in [false, true] {
        let space = Workspace::new();
        let [one, two, peer] = [(); 3].map(|()| reusable_address());
        let spawn = |name: &str, listen: SocketAddr, link: [&str; 4]| {
            let listen = listen.to_string();
            let usual = ["--team", "Acme", "--name", name, "--listen", &listen];
            let mut command = space.command("chat-node", &[&usual[..], &link].concat());
            command.env("CHAT_SECRET_KEY", "0123456789abcdef0123456789abcdef");
            Up(command.spawn().unwrap())
        };
        let peer = peer.to_string();
        let first = ["--peer", &peer, "--rate", "0"];
        if crashes {
            let _killed = spawn("n1", one, first);
            let has_folder = async {
                while !space.path(".local/share/chat/n1").exists() {
                    sleep(Duration::from_millis(1)).await;
                }
            };
            timeout(DEADLINE, has_folder).await.unwrap();
        }
        let strangers = [one, two].map(|address| tokio::spawn(stay_outside(address)));
        let _two = spawn("n2", two, ["--peer", "127.0.0.1:0", "--join", &peer]);
        let _one = spawn("n1", one, first);
        for stranger in strangers {
            timeout(DEADLINE, stranger).await.unwrap().unwrap();
        }
    }
}

#[tokio::test]
async fn each_start_prints_a_link_until_one_of_them_has_made_the_owner() {
    let space = Workspace::new();
    let start = || {
        let mut up = Up::spawn(&space, "0,0", &["--team", "Acme"]);
        let (text, ready) = up.started();
        (up, text, ready)
    };
    let (up, first, ready) = start();
    assert!(
        first.contains("Acme is invite-only") && first.contains('█'),
        "{first}"
    );
    assert!(first.contains("--https HOST"), "{first}");
    for node in 0..2 {
        let mut stranger = client_of(&ready, node).await;
        let refused = sign_in(&mut stranger, json!({"name": "stranger"})).await;
        assert_eq!(refused["code"], "bad_password");
        let team = accepted(&mut stranger, json!({"type": "team"})).await;
        assert_eq!((&team["name"], team.get("welcome")), (&json!("Acme"), None));
    }
    drop(up);

    let (up, second, ready) = start();
    let first = code_in(&first);
    let second = code_in(&second);
    assert_ne!(first, second);
    let mut maya = client_of(&ready, 0).await;
    let link = accepted(&mut maya, json!({"type": "ticket", "ticket": second})).await;
    assert_eq!(link["for"], "owner");
    assert_eq!(redeem(&mut maya, &second, "maya").await["rank"], "owner");
    assert_eq!(
        accepted(&mut maya, json!({"type": "team"})).await["welcome"],
        true
    );
    let late = redeem(&mut client_of(&ready, 0).await, &first, "mallory").await;
    assert_eq!(late["code"], "bad_token");
    let set = json!({"type": "set_team", "name": "Acme Labs", "welcomed": true});
    assert_eq!(accepted(&mut maya, set).await.get("welcome"), None);
    accepted(&mut maya, json!({"type": "access", "access": "open"})).await;
    drop(up);

    let (_up, third, _) = start();
    assert!(
        third.contains("Acme Labs") && third.contains("leaves it open"),
        "{third}"
    );
    assert!(!third.contains("#code="), "{third}");
    let again = space.run("chat", &["invitation", "create", "--owner", "--yes"]);
    again.assert_error(1, &["has an owner", "chat user role NAME owner"]);
}

#[tokio::test]
async fn a_trial_becomes_a_team_and_keeps_its_guests() {
    let space = Workspace::new();
    let trial = space.node("n1", &[]);
    let mut guest = client_of(&trial.ready, 0).await;
    let token = guest.user_join(json!({"name": "maya"})).await["token"].clone();
    guest.join("lobby").await;
    guest.say("lobby", "a test").await;
    drop(guest);
    trial.stop();

    let mut node = space.node("n1", &["--team", "Acme"]);
    let text = output_until(&mut node, "invite-only");
    assert!(text.contains("may stay: 1"), "{text}");
    let mut back = client_of(&node.ready, 0).await;
    back.user_join(json!({"token": token})).await;
    let mut stranger = client_of(&node.ready, 0).await;
    let refused = sign_in(&mut stranger, json!({"name": "stranger"})).await;
    assert_eq!(refused["code"], "bad_password");
}

#[tokio::test]
async fn a_node_with_the_setting_that_joins_a_chat_makes_no_owner_and_closes_nothing() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let code = owner_code(&space);
    let mut maya = client_of(&one.ready, 0).await;
    assert_eq!(redeem(&mut maya, &code, "maya").await["rank"], "owner");

    let mut two = space.node("n2", &["--team", "Acme", "--join", &one.peer_address()]);
    output_until(&mut two, "leaves it open");
    let mut guest = client_of(&two.ready, 0).await;
    guest.user_join(json!({"name": "guest"})).await;
    let data = space.path("n2");
    let codes = space.run("chat", &["invitation", "--json", "--data", path_str(&data)]);
    assert_eq!(codes.assert_success(), "[]\n");
}

#[tokio::test]
async fn the_start_text_names_every_port_and_warns_of_an_open_chat_with_a_public_address() {
    let space = Workspace::new();
    let (text, ready) = Up::spawn(&space, "0,0", &[]).started();
    for node in ready["nodes"].as_array().unwrap() {
        assert!(text.contains(node["peer"].as_str().unwrap()), "{text}");
    }
    assert!(!text.contains("This chat is open"), "{text}");

    let space = Workspace::new();
    let public = "https://chat.example/";
    let mut up = Up::spawn(&space, "0", &["--public-url", public, "--open"]);
    let (text, ready) = up.started();
    for words in [public, ready["web"].as_str().unwrap(), "This chat is open"] {
        assert!(text.contains(words), "{text}");
    }
    let code = owner_code(&space);
    let mut maya = client_of(&ready, 0).await;
    redeem(&mut maya, &code, "maya").await;
    assert_eq!(
        accepted(&mut maya, json!({"type": "team"})).await["exposed"],
        true
    );

    let device = accepted(&mut maya, json!({"type": "ticket", "for": "device"})).await;
    let mut telnet = client_of(&ready, 0).await;
    let line = format!("/code {}\n", device["ticket"].as_str().unwrap());
    telnet.write(line.as_bytes()).await;
    while !telnet
        .next_line()
        .await
        .unwrap()
        .contains("This chat is open")
    {}

    accepted(&mut maya, json!({"type": "directory"})).await;
    accepted(&mut maya, json!({"type": "access", "access": "closed"})).await;
    assert_eq!(maya.next("team").await.get("exposed"), None);
}

#[test]
fn the_link_for_the_whole_team_stays_the_same() {
    let space = Workspace::new();
    let _node = space.node("n1", &[]);
    let run = |arguments: &[&str]| space.run("chat", arguments).assert_success();
    run(&["team", "set", "--access", "invite-only"]);
    let create = ["invitation", "create", "--team"];
    assert_eq!(run(&create), run(&create));
}

#[test]
fn commands_take_the_data_folder_that_chat_up_was_given() {
    let space = Workspace::new();
    let data = space.path("team");
    let data = ["--data", path_str(&data)];
    let mut up = Up::spawn(&space, "0,0", &[&["--team", "Acme"], &data[..]].concat());
    up.started();
    let listed = space.run("chat", &[&["invitation", "list"], &data[..]].concat());
    assert!(listed.assert_success().contains(" owner "));
}

#[test]
fn a_restart_without_its_options_says_what_is_missing_and_how_scripts_get_in() {
    let space = Workspace::new();
    Up::spawn(&space, "0", &["--team", "Acme"]).started();
    let authority = space.path(".local/state/chat/acme/authority");
    std::fs::create_dir_all(&authority).unwrap();
    std::fs::write(authority.join("chat.example.pem"), "").unwrap();
    let (text, _) = Up::spawn(&space, "0", &[]).started();
    for words in ["only with --https chat.example", "chat app create NAME"] {
        assert!(text.contains(words), "{text}");
    }
}

#[test]
fn the_owners_code_works_in_a_terminal_on_the_machine_of_the_node() {
    let space = Workspace::new();
    let mut up = Up::spawn(&space, "0", &["--team", "Acme"]);
    let (text, ready) = up.started();
    let node = ready["nodes"][0]["listen"].as_str().unwrap();
    // With the operator's folders, the client finds the node's token, and gets a session for the statistics.
    let state = space.path(".local/state");
    let data = space.path(".local/share");
    let folders = [
        ("XDG_STATE_HOME", path_str(&state)),
        ("XDG_DATA_HOME", path_str(&data)),
    ];
    let home = HomeDir::new();
    let nodes = [node.parse().unwrap()];
    let mut olga = Terminal::start_with(&home, "olga", &nodes, (100, 30), &folders);
    olga.wait_for_text("as a guest");
    olga.say(&format!("/code {}", code_in(&text)));
    olga.wait_for_text("password");
    olga.choose_password(PASSWORD);
    olga.wait_for_text("You own Acme");
}
