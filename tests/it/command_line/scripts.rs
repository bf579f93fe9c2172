//! Tests the commands for scripts: `chat send`, `chat tail` and `chat status`.

use serde_json::Value;

use crate::support::programs::{DEADLINE, RunningProgram, Workspace, path_str, pause_between_runs};
use crate::support::reusable_address;

fn send(space: &Workspace, node: &str, what: &str) {
    space
        .run("chat", &["send", "--node", node, "--room", "ops", what])
        .assert_success();
}

fn texts(lines: &str) -> Vec<String> {
    let text = |line: &str| {
        let message: Value = serde_json::from_str(line).unwrap();
        message["text"].as_str().unwrap().to_owned()
    };
    lines.lines().map(text).collect()
}

#[test]
fn piped_output_is_sent_as_one_message_in_a_code_block() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let table = "Filesystem  Size\n/dev/vda    252G\n\ttmpfs \u{1b}[31m12G\n";
    let arguments = ["send", "--node", &address, "--room", "ops", "-"];
    let sent = space.run_with("chat", &arguments, table);
    assert_eq!(
        (sent.code, sent.out.as_str(), sent.err.as_str()),
        (Some(0), "", "chat send: ops is a new room\n")
    );
    let tail = ["tail", "--node", &address, "--room", "ops"];
    let json = space
        .run("chat", &[&tail[..], &["--json"]].concat())
        .assert_success();
    // `chat send` has put the table into a code block, so that its columns stay aligned in every client.
    let block = "```\nFilesystem  Size\n/dev/vda    252G\n\ttmpfs 12G\n```";
    assert_eq!(texts(&json), [block]);
    let shown = space.run("chat", &tail).assert_success();
    let (_, lines) = shown.split_once(" alice:\n").expect(&shown);
    assert_eq!(
        lines,
        "      Filesystem  Size\n      /dev/vda    252G\n      \ttmpfs 12G\n"
    );
}

#[test]
fn a_text_too_long_for_one_message_becomes_several_in_order() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let lines: Vec<String> = (0..1000).map(|number| format!("line {number}")).collect();
    let input = lines.join("\n");
    space
        .run_with(
            "chat",
            &["send", "--node", &address, "--room", "ops"],
            &input,
        )
        .assert_success();
    let tail = space
        .run(
            "chat",
            &["tail", "--node", &address, "--room", "ops", "--json"],
        )
        .assert_success();
    let parts = texts(&tail);
    assert!(parts.len() > 1);
    let code = |part: &String| {
        let code = part.strip_prefix("```\n").expect(part);
        code.strip_suffix("\n```").expect(part).to_owned()
    };
    let parts: Vec<String> = parts.iter().map(code).collect();
    assert_eq!(parts.join("\n"), input);
    let empty = space.run_with(
        "chat",
        &["send", "--node", &address, "--room", "ops"],
        "\n \n",
    );
    empty.assert_error(1, &["nothing to send"]);
}

#[test]
fn tail_prints_the_last_messages_of_a_long_room_in_order() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    // The lines are so long that each becomes a separate message. So three calls send 270 messages.
    let input: Vec<String> = (0..90)
        .map(|number| format!("{number:03} {}", "x".repeat(3000)))
        .collect();
    for part in 0..3 {
        let input: Vec<String> = input.iter().map(|line| format!("{part}{line}")).collect();
        let arguments = ["send", "--node", &address, "--room", "ops", "--markdown"];
        space
            .run_with("chat", &arguments, &input.join("\n"))
            .assert_success();
    }
    let last = |count: &str| {
        let tail = [
            "tail", "--node", &address, "--room", "ops", "--json", "-n", count,
        ];
        let texts = texts(&space.run("chat", &tail).assert_success());
        texts
            .iter()
            .map(|text| text[..4].to_owned())
            .collect::<Vec<_>>()
    };
    assert_eq!(last("2"), ["2088", "2089"]);
    let all: Vec<String> = (0..270)
        .map(|at| format!("{}{:03}", at / 90, at % 90))
        .collect();
    assert_eq!(last("251"), all[270 - 251..]);
    assert_eq!(last("1000"), all);
}

#[test]
fn tail_of_a_missing_room_fails_and_does_not_create_the_room() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    send(&space, &address, "hello");
    let tail = ["tail", "--node", &address, "--room", "opps"];
    for _ in 0..2 {
        let ended = space.run("chat", &tail);
        ended.assert_error(1, &["no room opps", "did you mean ops?"]);
    }
}

#[test]
fn tail_follow_resumes_after_a_node_restart_and_repeats_no_message() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    send(&space, &address, "one");
    let follow = [
        "tail", "--node", &address, "--room", "ops", "--json", "--follow",
    ];
    let mut tail = space.start("chat", &follow);
    send(&space, &address, "two");
    let mut printed = vec![tail.next_line().unwrap()];
    node.kill();
    let data = space.path("n1");
    let back = [
        "--name",
        "n1",
        "--listen",
        &address,
        "--peer",
        "127.0.0.1:0",
        "--data",
        path_str(&data),
    ];
    let node = space.start("chat-node", &back);
    send(&space, &address, "three");
    printed.extend([tail.next_line().unwrap()]);
    assert_eq!(texts(&printed.join("\n")), ["two", "three"]);
    tail.signal("-INT");
    assert_eq!(tail.wait().code(), Some(0));
    assert_eq!(tail.next_line(), None, "nothing is printed twice");
    assert_eq!(node.stop().code(), Some(0));
}

#[test]
fn tail_follow_moves_to_another_node_and_misses_no_message() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    send(&space, &one.address(), "one");
    let nodes = format!("{},{}", one.address(), two.address());
    let follow = [
        "tail", "--node", &nodes, "--room", "ops", "--json", "--follow",
    ];
    let mut tail = space.start("chat", &follow);
    send(&space, &two.address(), "two");
    let mut printed = vec![tail.next_line().unwrap()];
    one.kill();
    send(&space, &two.address(), "three");
    printed.push(tail.next_line().unwrap());
    assert_eq!(texts(&printed.join("\n")), ["two", "three"]);
}

#[test]
fn tail_ends_without_an_error_when_its_output_pipe_closes() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    send(&space, &address, "one");
    let tail = ["tail", "--node", &address, "--room", "ops", "--follow"];
    let mut child = space.command("chat", &tail).spawn().unwrap();
    {
        use std::io::{BufRead, BufReader};
        let mut line = String::new();
        BufReader::new(child.stdout.take().unwrap())
            .read_line(&mut line)
            .unwrap();
        assert!(line.contains("alice: one"), "{line}");
    }
    send(&space, &address, "two");
    let ended = child.wait_with_output().unwrap();
    assert_eq!((ended.status.code(), ended.stderr), (Some(0), Vec::new()));
}

#[test]
fn a_direct_message_appears_in_the_recipients_conversation_with_the_sender() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let bob = ["--node", &address, "--name", "bob"];
    space
        .run(
            "chat",
            &[&["send", "--room", "ops"], &bob[..], &["hello"]].concat(),
        )
        .assert_success();
    space
        .run(
            "chat",
            &["send", "--node", &address, "--room", "@bob", "psst"],
        )
        .assert_success();
    let tail = [&["tail", "--room", "@alice"], &bob[..]].concat();
    let shown = space.run("chat", &tail).assert_success();
    assert!(shown.contains("alice: psst"), "{shown}");
}

#[test]
fn chat_send_reports_a_taken_name_and_sends_under_a_free_name() {
    let alice = Workspace::new();
    let other = Workspace::new();
    let node = alice.node("n1", &[]);
    let address = node.address();
    send(&alice, &address, "I am alice");
    let mut here = std::net::TcpStream::connect(&address).unwrap();
    std::io::Write::write_all(&mut here, b"{\"type\":\"user_join\",\"name\":\"alice\"}\n").unwrap();
    let mut lines = std::io::BufRead::lines(std::io::BufReader::new(&here));
    assert!(lines.nth(1).unwrap().unwrap().contains("session"));
    let arguments = ["send", "--node", &address, "--room", "ops", "so am I"];
    for _ in 0..2 {
        let ended = other.run("chat", &arguments);
        assert_eq!(ended.code, Some(0));
        assert!(
            ended
                .err
                .contains("the name alice is taken: you are alice-"),
            "{ended:?}"
        );
    }
    let tail = alice
        .run(
            "chat",
            &["tail", "--node", &address, "--room", "ops", "--json"],
        )
        .assert_success();
    let names: Vec<Value> = tail
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).unwrap()["from"].clone())
        .collect();
    assert_eq!(names[0], "alice");
    assert_ne!(names[1], "alice");
    assert_eq!(
        names[1], names[2],
        "the second call is the same user as the first"
    );
}

#[test]
fn without_a_running_node_the_commands_say_how_to_start_a_node() {
    let space = Workspace::new();
    let address = reusable_address().to_string();
    for arguments in [
        &["send", "--room", "ops", "x"][..],
        &["tail", "--room", "ops"],
        &["tail", "--room", "ops", "--follow"],
        &["status"],
    ] {
        let ended = space.run("chat", &[arguments, &["--node", &address]].concat());
        ended.assert_error(1, &[&address, "chat up", "--node"]);
    }
}

#[test]
fn status_shows_the_nodes_and_fails_when_one_is_down() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    let nodes = format!("{},{}", one.address(), two.address());
    let status = ["status", "--node", &nodes, "--json"];
    // Repeats the command, because the nodes take a moment to find each other.
    let end = std::time::Instant::now() + DEADLINE;
    let both_up = loop {
        let ended = space.run("chat", &status);
        let stats: Value = serde_json::from_str(&ended.out).unwrap();
        if stats["nodes"].as_array().unwrap().len() == 2 && ended.code == Some(0) {
            break stats;
        }
        assert!(std::time::Instant::now() < end, "{ended:?}");
        pause_between_runs();
    };
    assert!(
        both_up["nodes"]
            .as_array()
            .unwrap()
            .iter()
            .all(|node| node["up"] == true)
    );
    let gone = two.address();
    two.kill();
    let ended = space.run("chat", &["status", "--node", &nodes]);
    assert_eq!(ended.code, Some(1));
    let row = ended.out.lines().find(|line| line.contains(&gone)).unwrap();
    assert!(
        row.starts_with("n2") && row.ends_with("down"),
        "{}",
        ended.out
    );
}

#[test]
fn waiting_for_all_nodes_ends_while_somebody_writes() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    let address = one.address();
    let other = two.address();
    let mut waiting = space.command("chat", &["status", "--wait", "--node", &address]);
    let mut waiting = waiting.stdout(std::process::Stdio::null()).spawn().unwrap();
    let end = std::time::Instant::now() + DEADLINE;
    while waiting.try_wait().unwrap().is_none() && std::time::Instant::now() < end {
        let send = ["send", "--node", &other, "--room", "ops", "more"];
        space.run("chat", &send).assert_success();
    }
    let _ = waiting.kill();
    assert!(waiting.wait().unwrap().success(), "it does not end");
}

#[test]
fn status_succeeds_after_a_node_stops_and_fails_after_a_node_crashes() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let address = one.address();
    let until = |count: usize, code: i32| {
        let end = std::time::Instant::now() + DEADLINE;
        loop {
            let ended = space.run("chat", &["status", "--node", &address, "--json"]);
            let stats: Value = serde_json::from_str(&ended.out).unwrap();
            if stats["nodes"].as_array().unwrap().len() == count && ended.code == Some(code) {
                return;
            }
            assert!(
                std::time::Instant::now() < end,
                "{count}, {code}: {ended:?}"
            );
            pause_between_runs();
        }
    };
    let two = space.node("n2", &["--join", &one.peer_address()]);
    until(2, 0);
    assert_eq!(two.stop().code(), Some(0));
    until(1, 0);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    until(2, 0);
    two.kill();
    until(2, 1);
}

#[test]
fn chat_up_reports_its_addresses_and_closes_its_port_when_stopped() {
    let space = Workspace::new();
    let mut command = space.command(
        "chat",
        &["--ports", "0,0", "--web", "127.0.0.1:0", "--ready-fd", "1"],
    );
    let up = RunningProgram::new(&mut command);
    let web = up.ready["web"].as_str().unwrap().to_owned();
    assert_eq!(up.ready["nodes"].as_array().unwrap().len(), 2);
    assert_eq!(up.ready["program"], "chat");
    assert!(std::net::TcpStream::connect(&web).is_ok());
    assert_eq!(up.stop().code(), Some(0));
    assert!(std::net::TcpStream::connect(&web).is_err());
}

#[test]
fn a_command_whose_output_cannot_be_written_fails() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let data = space.path("n1");
    send(&space, &address, "hello");
    for arguments in [
        &["app", "list", "--data", path_str(&data)][..],
        &["import", "claim", "--data", path_str(&data)],
        &["user", "list", "--data", path_str(&data)],
        &["tail", "--node", &address, "--room", "ops"],
        &["export", "--node", &address],
        &["status", "--node", &address],
    ] {
        let full = std::fs::File::options()
            .write(true)
            .open("/dev/full")
            .unwrap();
        let ended = space
            .command("chat", arguments)
            .stdout(full)
            .output()
            .unwrap();
        assert_eq!(ended.status.code(), Some(1), "{arguments:?}");
    }
}
