//! One session's trouble stays its own, and nothing remains of a session that has ended.

use std::fs;
use std::process::Command;

use super::support::{Person, RunningSsh, SshBridge, node_and_bridge, quit};
use crate::support::cluster::wait_until;
use crate::support::people::ranked;
use crate::support::programs::Workspace;
use crate::support::{TestNode, fill_with_tail};

#[tokio::test(flavor = "multi_thread")]
async fn a_killed_process_and_a_client_that_stops_reading_disturb_nobody_else() {
    let node = TestNode::start().await;
    let bridge = SshBridge::start(&[node.node.listen], &["--ssh-sessions", "3"]);
    let sam = Person::guest("sam", &bridge).await;
    let kim = Person::without_key("kim", &bridge).await;
    let mut killed = kim.open(&bridge);
    killed.wait_for_text("● kim");
    let victim = bridge.children().remove(0);
    let mut steady = sam.open(&bridge);
    steady.wait_for_text("● sam");

    // 4 MB are more than the window of OpenSSH's client and the pipes hold together.
    fill_with_tail(&node.node, "logs", 0..1000, &"x".repeat(3900)).await;
    let stalled = RunningSsh(
        sam.command("ssh", &bridge, &["tail", "-n", "1000", "logs"])
            .spawn()
            .unwrap(),
    );
    wait_until("the window is full", async || {
        read_bytes(stalled.0.id()) > 2_000_000
    })
    .await;
    sam.run(&bridge, &["tail", "lobby"])
        .assert_error(1, &["the server is full"]);

    let status = Command::new("kill")
        .arg("-KILL")
        .arg(victim.file_name().unwrap())
        .status();
    assert!(status.unwrap().success());
    assert_eq!(killed.wait_exit().exit_code(), 1);
    assert!(killed.is_restored() && killed.screen().contains("was killed"));
    steady.say("still here");
    steady.wait_for_text("still here ✓");
    assert!(
        sam.run(&bridge, &["tail", "lobby"])
            .assert_success()
            .contains("still here")
    );
    assert!(bridge.has_sessions(2).await);

    drop(stalled);
    quit(steady);
    wait_until("no session is left", async || bridge.has_sessions(0).await).await;
    assert_eq!(
        (bridge.children().len(), bridge.temporary_folders()),
        (0, 0)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_next_bridge_removes_the_folders_of_a_killed_one() {
    let (node, bridge) = node_and_bridge().await;
    let _member = ranked(&node, "alice", "member").await;
    let alice = Person::new("alice", &bridge).await;
    let mut terminal = alice.sign_in(&bridge, false);
    assert_eq!((bridge.key_folders(), bridge.temporary_folders()), (1, 1));
    let child = bridge.children().remove(0);
    bridge.program.kill();
    terminal.wait_exit();
    wait_until("the session's process has ended", async || {
        fs::read_link(child.join("cwd")).is_err()
    })
    .await;
    let next = SshBridge::start_in(bridge.space, &[node.node.listen], &[]);
    wait_until("the folders are gone", async || {
        (next.key_folders(), next.temporary_folders()) == (0, 0)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn one_connection_runs_more_than_32_commands_only_with_a_known_key() {
    let (_node, bridge) = node_and_bridge().await;
    let known = Person::guest("sam", &bridge).await;
    for (person, expected) in [(known, 34), (Person::new("kim", &bridge).await, 32)] {
        let socket = person.space.path("shared");
        let shared = format!("-S{}", socket.display());
        let mut master = person.command("ssh", &bridge, &["-MN", &shared]);
        let _master = RunningSsh(master.spawn().unwrap());
        wait_until("the connection is shared", async || socket.exists()).await;
        // Like a library, this client opens no second connection.
        let help = || person.run(&bridge, &[&shared, "-oProxyCommand=false", "help"]);
        assert_eq!((0..34).filter(|_| help().code == Some(0)).count(), expected);
    }
}

fn read_bytes(process: u32) -> u64 {
    let counters = fs::read_to_string(format!("/proc/{process}/io")).unwrap();
    let read = counters
        .lines()
        .find_map(|line| line.strip_prefix("rchar: "));
    read.unwrap().parse().unwrap()
}

#[test]
fn the_number_of_sessions_is_at_least_one() {
    let arguments = ["--ssh", "127.0.0.1:0", "--ssh-sessions", "0"];
    let refused = Workspace::new().run("chat-web", &arguments);
    assert!(
        refused.code == Some(2) && refused.err.contains("--ssh-sessions"),
        "{refused:?}"
    );
}
