//! Tests how scripts find a working machine.

use std::time::{Duration, Instant};

use super::Site;
use crate::support::programs::{DEADLINE, ProgramOutput, RunningProgram};
use crate::support::reusable_address;

#[test]
fn scripts_pass_a_frozen_bridge_one_without_a_node_and_a_wrong_certificate() {
    let site = Site::new(&[2, 3, 4, 5]);
    let node = site.space.node("n1", &[]);
    let _frozen = site.frozen_bridge(2);
    let _without_node = site.bridge(3, &reusable_address().to_string(), "chat.test");
    let _wrong = site.bridge(4, &node.address(), "other.test");
    let _sound = site.bridge(5, &node.address(), "chat.test");
    site.write("notes.txt", "some notes");
    let with_file = ["send", "--file", &site.path("notes.txt")];
    for (arguments, printed) in [
        (&with_file[..], ""),
        (&["tail"], "notes.txt"),
        (&["status"], "n1"),
    ] {
        assert!(site.run(arguments).assert_success().contains(printed));
        std::fs::remove_file(site.path(".local/state/chat/known-addresses")).unwrap();
    }
    site.set_records(&[4, 6], &[]);
    let reasons = [
        "at 127.0.0.4, the certificate",
        "at 127.0.0.6, connection refused",
        "chat doctor",
    ];
    site.run(&["search", "hello"]).assert_error(1, &reasons);
}

#[test]
fn without_dns_scripts_use_the_remembered_addresses_and_still_check_the_name() {
    let site = Site::new(&[2, 3]);
    let node = site.space.node("n1", &[]);
    let first = site.bridge(2, &node.address(), "chat.test");
    site.run(&["send", "with DNS"]).assert_success();
    first.kill();
    let second = site.bridge(3, &node.address(), "chat.test");
    for records in ["chat.test hang\n", ""] {
        site.write("records", records);
        site.run(&["send", "--file", &site.path("trusted")])
            .assert_success();
    }
    second.kill();
    let _stranger = site.bridge(3, &node.address(), "other.test");
    site.run(&["send", "secret"])
        .after_retrying()
        .assert_error(1, &["DNS", "certificate"]);
}

#[test]
fn scripts_leave_a_node_whose_disk_hangs_and_warn_at_a_lone_survivor() {
    let site = Site::new(&[]);
    let n1 = site.fragile_node();
    let n2 = site.space.node("n2", &["--join", &n1.peer_address()]);
    let at = |node: &RunningProgram, arguments: &[&str]| {
        let mut command = site.command("chat", arguments);
        command.args(["--node", &node.address()]);
        command
    };
    let run = |node: &RunningProgram, arguments: &[&str]| {
        ProgramOutput::from_output(&at(node, arguments).output().unwrap())
    };
    run(&n2, &["status", "--wait"]).assert_success();
    run(&n1, &["send", "before"]).assert_success();
    let mut tail = RunningProgram::new(&mut at(&n1, &["tail", "-f", "--ready-fd", "1"]));

    site.write("hung", "");
    let sent = run(&n1, &["send", "unnoticed"]);
    assert_eq!((sent.code, sent.err.as_str()), (Some(0), ""));
    while !tail.next_line().unwrap().contains("unnoticed") {}
    let status = run(&n2, &["status"]);
    assert!(
        status.code == Some(1) && status.out.contains("disk stalled"),
        "{status:?}"
    );

    n1.kill();
    let began = Instant::now();
    loop {
        let sent = run(&n2, &["send", "alone"]);
        assert_eq!(sent.code, Some(0), "{sent:?}");
        if sent
            .err
            .contains("Some people may not see new messages yet")
        {
            break;
        }
        assert!(began.elapsed() < DEADLINE);
        std::thread::park_timeout(Duration::from_millis(500));
    }
}
