//! A visitor reaches nothing of the server's machine.

use std::fs;
use std::io::{self, Read};
use std::net::TcpListener;

use super::support::{Person, SshBridge, node_and_bridge};
use crate::support::programs::{ProgramOutput, Workspace, path_str};
use crate::support::{Client, reusable_address, test_secret_text};

const F2: &str = "\x1bOQ";

#[tokio::test(flavor = "multi_thread")]
async fn file_transfer_and_forwarding_are_refused() {
    let (_node, bridge) = node_and_bridge().await;
    let sam = Person::guest("sam", &bridge).await;
    let sftp = sam.command("sftp", &bridge, &[]).output().unwrap();
    let sftp = ProgramOutput::from_output(&sftp);
    assert!(sftp.err.contains("subsystem request failed"), "{sftp:?}");

    let target = TcpListener::bind("127.0.0.1:0").unwrap();
    target.set_nonblocking(true).unwrap();
    let address = target.local_addr().unwrap().to_string();
    let remote = format!("{}:{address}", reusable_address());
    let remote_socket = format!("{}:{address}", path_str(&bridge.space.path("socket")));
    // `-W` opens the same kind of channel as each connection to the port of `-L`.
    for (words, refusal) in [
        (&["-W", &address][..], "administratively prohibited"),
        (
            &["-N", "-oExitOnForwardFailure=yes", "-R", &remote],
            "forwarding failed",
        ),
        (
            &["-N", "-oExitOnForwardFailure=yes", "-R", &remote_socket],
            "forwarding failed",
        ),
    ] {
        let refused = sam.run(&bridge, words);
        assert!(
            refused.code == Some(255) && refused.err.contains(refusal),
            "{refused:?}"
        );
    }
    assert_eq!(
        target.accept().unwrap_err().kind(),
        io::ErrorKind::WouldBlock
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_process_has_no_arguments_and_only_the_allowed_variables() {
    let (_node, bridge) = node_and_bridge().await;
    let sam = Person::new("sam", &bridge).await;
    let file = sam.space.path("zone");
    for (zone, expected) in [("Asia/Tokyo", "TZ=Asia/Tokyo"), (path_str(&file), "TZ=UTC")] {
        let variables = format!("-oSetEnv=TZ={zone} COLORTERM=truecolor CHAT_LOG=debug");
        let mut terminal = sam.open_with(&bridge, &[&variables]);
        terminal.wait_for_text("● sam");
        let [child] = &bridge.children()[..] else {
            panic!("{:?}", bridge.children());
        };
        let read = |name| fs::read_to_string(child.join(name)).unwrap();
        assert_eq!(read("cmdline"), "chat-ssh-session\0");
        let environment = read("environ");
        assert!(!environment.contains(&test_secret_text(b's')));
        let mut variables: Vec<&str> = environment.split_terminator('\0').collect();
        variables.retain(|variable| !variable.starts_with("CHAT_SSH_SESSION="));
        assert_eq!(
            variables,
            ["COLORTERM=truecolor", "TERM=xterm-256color", expected]
        );
        super::support::quit(terminal);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn beside_a_node_of_the_same_user_a_visitor_gets_no_figures_and_no_file() {
    let space = Workspace::new();
    let secret = space.path("secret");
    fs::write(&secret, test_secret_text(b's')).unwrap();
    let node = space.node("n1", &["--secret-file", path_str(&secret)]);
    let address = node.address().parse().unwrap();
    let bridge = SshBridge::start_in(space, &[address], &[]);
    let file = bridge.space.path("notes.txt");
    fs::write(&file, "only for the operator").unwrap();
    let sam = Person::new("sam", &bridge).await;
    let mut terminal = sam.open(&bridge);
    terminal.wait_for_text("● sam");
    terminal.say(&format!("/file {}", file.display()));
    terminal.wait_for_text("over SSH");
    terminal.press("\x15");
    terminal.say("done");
    terminal.wait_for_text("done ✓");
    let mut bea = Client::connect(address).await;
    bea.user_join(serde_json::json!({"name": "bea"})).await;
    assert_eq!(crate::support::texts(&bea.join("lobby").await), ["done"]);
    terminal.press(F2);
    terminal.wait_for_text("the monitoring pane is for operators");
    assert!(!terminal.screen().contains("1 up"), "{}", terminal.screen());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_session_s_socket_answers_no_other_process() {
    let (_node, bridge) = node_and_bridge().await;
    let sam = Person::new("sam", &bridge).await;
    let mut terminal = sam.open(&bridge);
    terminal.wait_for_text("● sam");
    let folder = fs::read_dir(bridge.space.path("tmp"))
        .unwrap()
        .next()
        .unwrap();
    let mut socket =
        std::os::unix::net::UnixStream::connect(folder.unwrap().path().join("socket")).unwrap();
    assert_eq!(socket.read(&mut [0]).unwrap(), 0);
}
