//! Servers whose standard error nobody reads.

use std::io::{PipeReader, PipeWriter, Write};

use nix::fcntl::{FcntlArg, OFlag, fcntl};
use serde_json::Value;

use super::{SHORT_WAITS, health_where, person};
use crate::support::programs::{RunningProgram, Workspace};

fn full_pipe() -> (PipeReader, PipeWriter) {
    let (reader, mut writer) = std::io::pipe().unwrap();
    fcntl(&writer, FcntlArg::F_SETFL(OFlag::O_NONBLOCK)).unwrap();
    while writer.write(b"\n").is_ok() {}
    fcntl(&writer, FcntlArg::F_SETFL(OFlag::empty())).unwrap();
    (reader, writer)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_and_a_bridge_serve_warn_and_stop_while_nobody_reads_their_logs() {
    let space = Workspace::with_timers("output-blocked=100");
    let (_reader, pipe) = full_pipe();
    let mut node = space.node_command("n1", &SHORT_WAITS);
    let n1 = RunningProgram::new(node.stderr(pipe.try_clone().unwrap()));
    let arguments = ["--listen", "127.0.0.1:0", "--ready-fd", "1", "--node"];
    let mut bridge = space.command("chat-web", &arguments);
    let bridge = RunningProgram::new(bridge.arg(n1.address()).stderr(pipe));
    let mut olga = person(&space, &n1, "olga", "owner").await;
    let is_blocked = |alarm: &&Value| alarm["kind"] == "output_blocked";
    health_where(&mut olga, "two warnings", |health| {
        let all = health["alarms"].as_array().unwrap();
        all.iter().filter(is_blocked).count() == 2
    })
    .await;
    assert!(bridge.stop().success());
    assert!(n1.stop().success());
}

#[tokio::test(flavor = "multi_thread")]
async fn chat_up_serves_and_stops_while_nobody_reads_its_output() {
    let space = Workspace::new();
    let (_reader, pipe) = full_pipe();
    // The notice that it is ready goes to standard error, which the shell swaps with the blocked standard output.
    let up = space.command("chat", &[]);
    let script = r#"exec "$0" up --ports 0 --no-web --ready-fd 2 3>&1 1>&2 2>&3"#;
    let mut shell = std::process::Command::new("/bin/sh");
    shell.args(["-c", script]).arg(up.get_program()).env_clear();
    shell.env("HOME", space.path(""));
    let up = RunningProgram::new(shell.stdout(std::process::Stdio::piped()).stderr(pipe));
    let mut ann = super::guest(&up, "ann").await;
    ann.join("lobby").await;
    assert_eq!(ann.say("lobby", "hello").await["type"], "sent");
    assert!(up.stop().success());
}
