//! Runs the recipes of `docs/SCRIPTS.md` that report a failed job, as cron and systemd would.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Stdio;

use serde_json::Value;

use crate::support::programs::{RunningProgram, Workspace, path_str};

/// Returns the shell commands of the recipes. Their job and `journalctl` are on the path.
fn recipes() -> [String; 2] {
    let line_after = |start: &str| {
        let mut lines = include_str!("../../../docs/SCRIPTS.md").lines();
        lines
            .find_map(|line| line.strip_prefix(start))
            .expect(start)
    };
    let of_cron = line_after("0 3 * * * ")
        .replace("/usr/local/sbin/", "")
        .replace("/usr/local/bin/", "")
        .replace("/tmp/", "");
    let of_systemd = line_after("ExecStart=/bin/sh -c ")
        .trim_matches('\'')
        .replace("%i", "backup.service")
        .replace("%H", "db1");
    [of_cron, of_systemd]
}

/// Runs each recipe for a job with this log, and returns the texts that have arrived.
fn reports(space: &Workspace, node: &RunningProgram, log: &[u8]) -> Vec<String> {
    let folder = tempfile::tempdir().unwrap();
    let address = node.address();
    let chat = env!("CARGO_BIN_EXE_chat");
    fs::write(folder.path().join("output"), log).unwrap();
    for (program, script) in [
        ("backup", "cat output; exit 1".to_owned()),
        ("journalctl", "cat output".to_owned()),
        ("chat", format!("exec {chat} \"$@\" --node {address}")),
    ] {
        let file = folder.path().join(program);
        fs::write(&file, format!("#!/bin/sh\n{script}\n")).unwrap();
        fs::set_permissions(&file, fs::Permissions::from_mode(0o755)).unwrap();
    }
    space
        .run("chat", &["room", "create", "ops"])
        .assert_success();
    for recipe in recipes() {
        let ended = std::process::Command::new("sh")
            .args(["-c", &recipe])
            .current_dir(&folder)
            .env_clear()
            .env("HOME", folder.path())
            .env("PATH", format!("{}:/usr/bin:/bin", path_str(folder.path())))
            .stdin(Stdio::null())
            .output()
            .unwrap();
        assert!(ended.status.success(), "{recipe}: {ended:?}");
    }
    let tail = ["tail", "--node", &address, "--room", "ops", "--json"];
    let lines = space.run("chat", &tail).assert_success();
    let text_of = |line: &str| {
        let message: Value = serde_json::from_str(line).unwrap();
        message["text"].as_str().unwrap().to_owned()
    };
    lines.lines().map(text_of).collect()
}

#[test]
fn each_log_arrives_as_one_message_that_mentions_its_person() {
    let beyond_the_file_limit = b"/srv/data/customers/file.pdf\n".repeat(2_000_000);
    for log in [&b""[..], b"/srv/M\xfcller.doc\n", &beyond_the_file_limit] {
        let space = Workspace::new();
        let texts = reports(&space, &space.node("n1", &[]), log);
        assert_eq!(texts.len(), 2, "{texts:?}");
        for text in texts {
            assert!(text.starts_with("@ann ") && text.contains(".log"), "{text}");
        }
    }
}

#[test]
fn without_uploads_the_report_arrives_without_its_log() {
    let space = Workspace::new();
    let node = space.node("n1", &["--file-max", "0"]);
    assert_eq!(
        reports(&space, &node, b"no space left\n"),
        [
            "@ann the backup has failed",
            "@ann backup.service has failed on db1"
        ]
    );
}
