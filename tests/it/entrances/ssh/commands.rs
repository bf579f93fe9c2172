//! `ssh HOST send`, `tail` and `help`.

use std::io::{BufRead, BufReader};

use serde_json::{Value, json};

use super::support::{Person, RunningSsh, SshBridge, node_and_bridge};
use crate::support::cluster::wait_until;
use crate::support::people::{LEADS, ranked, room_with};
use crate::support::programs::{ProgramOutput, Workspace};
use crate::support::{Client, test_secret_text, texts};

#[tokio::test(flavor = "multi_thread")]
async fn send_stores_what_chat_send_stores() {
    let (node, bridge) = node_and_bridge().await;
    let sam = Person::guest("sam", &bridge).await;
    let space = Workspace::new();
    let address = node.node.listen.to_string();
    let mut reader = node.user("bea").await;
    let long: String = (0..3000)
        .map(|n| format!("line {n}\tof the *log* ü\n"))
        .collect();
    let cases = [
        ("short", "one *line*\n", None),
        ("long", &long, None),
        ("marked", "**a**\nb\n", Some("--markdown")),
    ];
    for (room, input, option) in cases {
        let new_room = format!("#{room}");
        let words: Vec<&str> = ["send", &new_room].into_iter().chain(option).collect();
        sam.run_with(&bridge, &words, input).assert_success();
        let local = format!("{room}-local");
        let words: Vec<&str> = ["send", "--node", &address, "--room", &local]
            .into_iter()
            .chain(option)
            .collect();
        space.run_with("chat", &words, input).assert_success();
        let stored = texts(&reader.join(room).await);
        assert!(!stored.is_empty());
        assert_eq!(stored, texts(&reader.join(&local).await));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_text_is_not_given_to_a_shell_and_input_that_is_not_sent_is_reported() {
    let (node, bridge) = node_and_bridge().await;
    let sam = Person::guest("sam", &bridge).await;
    sam.run(&bridge, &["send", "ops", "$(id)"])
        .assert_error(1, &["there is no room ops"]);
    let sent = sam.run(&bridge, &["send", "#ops", "$(id)"]);
    assert!(
        sent.code == Some(0) && !sent.err.contains("input"),
        "{sent:?}"
    );
    sam.run_with(&bridge, &["send", "lobby", "a title"], "a report")
        .assert_error(0, &["not standard input"]);
    let too_long = "x".repeat(256 * 1024 + 1);
    sam.run_with(&bridge, &["send", "ops"], &too_long)
        .assert_error(1, &["nothing was sent"]);
    assert_eq!(texts(&node.user("bea").await.join("ops").await), ["$(id)"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn help_exits_with_0_a_wrong_command_with_2_and_an_unknown_key_with_1() {
    let (_node, bridge) = node_and_bridge().await;
    let stranger = Person::new("sam", &bridge).await;
    let help = stranger.run(&bridge, &["help"]).assert_success();
    assert!(help.contains("ssh HOST tail"), "{help}");
    assert_eq!(
        stranger.run(&bridge, &["send", "--help"]).assert_success(),
        help
    );
    for words in [
        &["-T"][..],
        &["sh"],
        &["send", "--token-file", "token", "ops"],
    ] {
        let wrong = stranger.run(&bridge, words);
        assert_eq!((wrong.code, wrong.out.as_str()), (Some(2), ""), "{wrong:?}");
        assert!(wrong.err.ends_with(&help), "{wrong:?}");
    }
    for words in [&["send", "ops", "hello"][..], &["tail", "ops"]] {
        stranger
            .run(&bridge, words)
            .assert_error(1, &["ssh", "once"]);
    }
    assert_eq!(bridge.key_folders(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_private_room_of_others_looks_like_one_that_does_not_exist() {
    let (node, bridge) = node_and_bridge().await;
    let sam = Person::guest("sam", &bridge).await;
    let missing = sam.run(&bridge, &["tail", LEADS]);
    let mut olga = ranked(&node, "olga", "owner").await;
    room_with(&mut olga, &[]).await;
    olga.say(LEADS, "salaries").await;
    let hidden = sam.run(&bridge, &["tail", LEADS]);
    assert_eq!(hidden.code, Some(1), "{hidden:?}");
    assert_eq!(
        (hidden.code, hidden.out, hidden.err),
        (missing.code, missing.out, missing.err)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn tail_in_a_terminal_ends_with_ctrl_c() {
    let (_node, bridge) = node_and_bridge().await;
    let sam = Person::guest("sam", &bridge).await;
    let mut terminal = sam.open_with(&bridge, &["-t", "tail", "-f", "lobby"]);
    terminal.wait_for_text("hello");
    terminal.press("\x03");
    terminal.wait_exit();
    assert!(bridge.children().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn tail_misses_and_repeats_nothing_when_its_node_is_killed() {
    let space = Workspace::new();
    let secret = space.path("secret");
    std::fs::write(&secret, test_secret_text(b's')).unwrap();
    let secret = ["--secret-file", secret.to_str().unwrap()];
    let n1 = space.node("n1", &secret);
    let n2 = space.node(
        "n2",
        &[&secret[..], &["--join", &n1.peer_address()]].concat(),
    );
    let addresses = [n1.address(), n2.address()].map(|address| address.parse().unwrap());
    let bridge = SshBridge::start(&addresses, &[]);
    let sam = Person::guest("sam", &bridge).await;
    let mut nodes = vec![n1, n2];
    let linked = nodes.remove(usize::from(bridge.wait_for_link().await == "n2"));
    let mut writer = Client::connect(nodes[0].address().parse().unwrap()).await;
    writer.user_join(json!({"name": "bea"})).await;
    writer.join("ops").await;
    writer.say("ops", "0").await;
    wait_until("both nodes have the room", async || {
        sam.run(&bridge, &["tail", "ops"]).out.contains("bea")
    })
    .await;

    let mut tail = RunningSsh(
        sam.command("ssh", &bridge, &["tail", "-f", "--json", "ops"])
            .spawn()
            .unwrap(),
    );
    let lines = BufReader::new(tail.0.stdout.take().unwrap()).lines();
    let mut printed =
        lines.map(|line| serde_json::from_str::<Value>(&line.unwrap()).unwrap()["text"].clone());
    assert_eq!(printed.next().unwrap(), "0");
    for n in 1..30 {
        writer.say("ops", &n.to_string()).await;
    }
    linked.kill();
    for n in 30..60 {
        writer.say("ops", &n.to_string()).await;
    }
    for n in 1..60 {
        assert_eq!(printed.next().unwrap(), n.to_string());
    }
    writer.say("ops", "last").await;
    assert_eq!(printed.next().unwrap(), "last");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs Debian's python3-paramiko: ./test rust-all"]
async fn real_paramiko_runs_many_commands_and_is_told_of_an_unknown_key() {
    let (node, bridge) = node_and_bridge().await;
    let known = Person::guest("sam", &bridge).await;
    let unknown = Person::new("sam", &bridge).await;
    let mut python = std::process::Command::new("/usr/bin/python3");
    python.args(["-c", include_str!("libraries.py")]);
    python.arg(bridge.ssh.port().to_string());
    python.args([&known.keys[0], &unknown.keys[0]]);
    ProgramOutput::from_output(&python.output().unwrap()).assert_success();
    assert_eq!(
        texts(&node.user("bea").await.join("ops").await),
        ["**done**"]
    );
}
