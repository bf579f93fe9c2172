//! Tests that `chat doctor` tries every address and own name, and that it ends.

use std::time::Instant;

use super::Site;
use crate::support::programs::{DEADLINE, Workspace, pause_between_runs};

/// Runs the doctor until its report has all of these texts.
fn report_with(site: &Site, texts: &[&str]) -> String {
    let began = Instant::now();
    loop {
        let output = site
            .command("chat", &["doctor", "--ca", &site.path("trusted")])
            .output();
        let report = String::from_utf8(output.unwrap().stdout).unwrap();
        if texts.iter().all(|text| report.contains(text)) {
            return report;
        }
        assert!(began.elapsed() < DEADLINE, "no {texts:?} in\n{report}");
        pause_between_runs();
    }
}

#[test]
fn missing_and_stale_records_are_named() {
    let site = Site::new(&[]);
    let node = site.space.node("n1", &["--keep-free", "1MiB"]);
    let _bridges = [2, 3].map(|machine| site.bridge(machine, &node.address(), "chat.test"));
    site.set_records(&[2, 3], &[2, 3]);
    let sound = report_with(
        &site,
        &[
            "m2.chat.test",
            "m3.chat.test",
            "0 problems",
            "the chat has no owner",
        ],
    );
    assert!(!sound.contains("does not lead"), "{sound}");
    site.set_records(&[2], &[2, 3]);
    report_with(
        &site,
        &[
            "does not lead to",
            "add a DNS record: chat.test → 127.0.0.3",
        ],
    );
    site.set_records(&[2, 3, 4], &[2]);
    report_with(
        &site,
        &[
            "2 problems",
            "at 127.0.0.4: ",
            "Open browsers cannot fail over",
        ],
    );
}

#[test]
fn a_frozen_node_is_a_problem() {
    let space = Workspace::with_timers("doctor-node=1000");
    let mut node = space.node("n1", &[]);
    node.signal("-STOP");
    assert!(
        crate::command_line::doctor::finding(&space, &[], "problem", "node").contains("frozen")
    );
}
