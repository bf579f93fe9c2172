//! Runs the commands of the manual of version 0.4.0 that work on one machine. With `$CHAT_PREVIOUS`, the same expectations
//! are checked against that version's `chat`.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::*;

const TRANSCRIPT: &str = include_str!("released_commands.txt");

#[tokio::test(flavor = "multi_thread")]
async fn the_commands_of_the_previous_manual_keep_their_output_and_exit_code() {
    let current = Path::new(env!("CARGO_BIN_EXE_chat")).with_file_name("");
    let previous =
        std::env::var_os("CHAT_PREVIOUS").map(|chat| PathBuf::from(chat).with_file_name(""));
    if let Some(previous) = previous {
        play(&previous, "").await;
    }
    play(&current, "--yes").await;
}

/// `yes` is the option that confirms a command which destroys or exposes messages. Version 0.4.0 has none.
async fn play(programs: &Path, yes: &str) {
    let home = Workspace::new();
    let node = home.node("n1", &[]);
    let mut members = Vec::new();
    for name in ["ann", "bo", "cleo", "robert", "alice"] {
        let mut member = Client::connect(node.address().parse().unwrap()).await;
        member.user_join(json!({"name": name})).await;
        accepted(&mut member, json!({"type": "password", "new": PASSWORD})).await;
        members.push(member);
    }
    for room in ["ops", "desgin", "launch"] {
        members[4].join(room).await;
    }
    room_with(&mut members[4], &[]).await;
    home.run_with(
        "chat",
        &["login", &node.address(), "--name", "alice"],
        PASSWORD,
    )
    .assert_success();
    let mut failures = Vec::new();
    for step in TRANSCRIPT.split("\n$ ").skip(1) {
        let (line, expected) = step.split_once('\n').unwrap_or((step, ""));
        let mut shell = Command::new("bash");
        shell
            .args(["-o", "pipefail", "-c", line])
            .current_dir(home.folder.path())
            .env_clear()
            .stdin(Stdio::null());
        shell
            .env("PATH", format!("{}:/usr/bin:/bin", programs.display()))
            .env("HOME", home.folder.path())
            .env("USER", "alice")
            .env("YES", yes)
            .env("NODE", node.address());
        let ran = ProgramOutput::from_output(&shell.output().unwrap());
        let actual = ran.out
            + &ran
                .code
                .filter(|it| *it != 0)
                .map_or(String::new(), |code| format!("exit {code}"));
        if !matches(actual.trim_end(), expected.trim_end())
            || (ran.code != Some(0)) != expected.contains("exit ")
        {
            failures.push(format!("$ {line}\n{actual}\n{}", ran.err));
        }
    }
    assert!(
        failures.is_empty(),
        "{}:\n{}",
        programs.display(),
        failures.join("\n")
    );
}

/// In `pattern`, an ellipsis stands for any text.
fn matches(text: &str, pattern: &str) -> bool {
    let Some((start, rest)) = pattern.split_once('…') else {
        return text == pattern;
    };
    text.strip_prefix(start).is_some_and(|text| {
        (0..=text.len())
            .filter_map(|at| text.get(at..))
            .any(|end| matches(end, rest))
    })
}
