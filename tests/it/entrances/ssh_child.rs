//! Tests the process that a bridge starts for an SSH session. The tests take the bridge's place: they pass the lines of
//! its Unix sockets on to a node, and note its requests for a tie.

use std::io::{Cursor, Read, Write};
use std::net::SocketAddr;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use image::{ImageFormat, Rgb, RgbImage};
use portable_pty::CommandBuilder;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, copy_bidirectional};
use tokio::net::{TcpStream, UnixListener, UnixStream};
use tokio::runtime::Runtime;
use tokio::sync::mpsc;

use crate::files::at_node;
use crate::messages::erasing::files_with;
use crate::sign_in::ssh_keys::{KEY, member};
use crate::support::cluster::wait_until;
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::ProgramOutput;
use crate::support::terminal::Terminal;
use crate::support::{Client, TestNode, texts};

/// A node with the member alice, and the folder and the socket of one key.
struct Server {
    node: TestNode,
    alice: Client,
    top: TempDir,
    /// The tokens that the child has asked to tie the key to.
    ties: mpsc::Receiver<Value>,
    runtime: Runtime,
}

impl Server {
    fn start() -> Server {
        let runtime = Runtime::new().unwrap();
        let top = tempfile::tempdir().unwrap();
        let node = runtime.block_on(TestNode::start());
        let alice = runtime.block_on(member(&node.node, "alice"));
        std::fs::create_dir(top.path().join("key")).unwrap();
        let listener = runtime.block_on(async { UnixListener::bind(top.path().join("socket")) });
        let listener = listener.unwrap();
        let address = node.node.listen;
        let (tie, ties) = mpsc::channel(16);
        runtime.spawn(async move {
            while let Ok((child, _)) = listener.accept().await {
                tokio::spawn(relay(child, address, tie.clone()));
            }
        });
        let files = runtime.block_on(async { UnixListener::bind(top.path().join("socket.files")) });
        let files = files.unwrap();
        runtime.spawn(async move {
            while let Ok((mut child, _)) = files.accept().await {
                let (mut node, _) = at_node::open(address, json!({"type": "files"})).await;
                tokio::spawn(async move { copy_bidirectional(&mut child, &mut node).await });
            }
        });
        Server {
            node,
            alice,
            top,
            ties,
            runtime,
        }
    }

    fn folder(&self) -> PathBuf {
        self.top.path().join("key")
    }

    fn describe(&self, login: &str, task: Value) -> String {
        let socket = self.top.path().join("socket");
        json!({"socket": socket, "folder": self.folder(), "name": login, "key": KEY, "task": task})
            .to_string()
    }

    fn terminal(&self, login: &str) -> Terminal {
        let mut command = CommandBuilder::new("/bin/bash");
        command.args([
            "-c",
            "exec -a chat-ssh-session \"$0\"",
            env!("CARGO_BIN_EXE_chat-web"),
        ]);
        command.env_clear();
        command.cwd(self.folder());
        command.env("TERM", "xterm-kitty");
        command.env("TZ", "UTC");
        command.env("CHAT_SSH_SESSION", self.describe(login, json!("terminal")));
        Terminal::spawn(command, (100, 24))
    }

    /// Signs in by password, up to the question about the key.
    fn alices_terminal(&self) -> Terminal {
        let mut terminal = self.terminal("alice");
        terminal.wait_for_text("somebody with a password");
        terminal.say(PASSWORD);
        terminal.wait_for_text(KEY);
        terminal
    }

    fn command(&self, task: Value) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_chat"));
        command.arg0("chat-ssh-session").env_clear();
        command.env("CHAT_SSH_SESSION", self.describe("root", task));
        command
    }

    fn run(&self, task: Value, input: &[u8]) -> ProgramOutput {
        let mut command = self.command(task);
        command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        let mut child = command.spawn().unwrap();
        // A child that fails early reads nothing.
        let _ = child.stdin.take().unwrap().write_all(input);
        ProgramOutput::from_output(&child.wait_with_output().unwrap())
    }

    fn give_token(&self, token: &Value) {
        std::fs::write(self.folder().join("token"), token.as_str().unwrap()).unwrap();
    }

    fn ask_as_alice(&mut self, request: Value) -> Value {
        self.runtime.block_on(accepted(&mut self.alice, request))
    }
}

async fn relay(child: UnixStream, node: SocketAddr, ties: mpsc::Sender<Value>) -> Option<()> {
    let (from_child, mut to_child) = child.into_split();
    let (from_node, mut to_node) = TcpStream::connect(node).await.ok()?.into_split();
    let mut from_child = BufReader::new(from_child).lines();
    let mut from_node = BufReader::new(from_node).lines();
    loop {
        let for_child = tokio::select! {
            line = from_node.next_line() => line.ok()??,
            line = from_child.next_line() => {
                let frame: Value = serde_json::from_str(&line.ok()??).unwrap();
                if frame["type"] != "ssh_remember_key" {
                    to_node.write_all(format!("{frame}\n").as_bytes()).await.ok()?;
                    continue;
                }
                ties.send(frame["token"].clone()).await.ok()?;
                json!({"type": "ssh_key_remembered", "result": {"Ok": true}}).to_string()
            }
        };
        to_child
            .write_all(format!("{for_child}\n").as_bytes())
            .await
            .ok()?;
    }
}

fn send(room: &str, text: Option<&str>) -> Value {
    json!({"send": {"room": room, "text": text, "markdown": false, "plain": false}})
}

fn tail(follow: bool) -> Value {
    json!({"tail": {"room": "ops", "lines": 50, "follow": follow, "json": true}})
}

fn hang_up_with_draft(mut terminal: Terminal, draft: &str) {
    terminal.press(draft);
    terminal.wait_for_text(draft);
    terminal.signal("HUP");
    assert!(terminal.wait_exit().success());
}

#[test]
fn a_guest_comes_back_with_the_draft_and_is_never_asked() {
    let mut server = Server::start();
    let mut first = server.terminal("gus");
    first.wait_for_text("as a guest");
    hang_up_with_draft(first, "half a thought");
    let mut second = server.terminal("root");
    second.wait_for_text("half a thought");
    second.say("");
    second.wait_for_text("half a thought ✓");
    let history = server.ask_as_alice(json!({"type": "join", "room": "lobby"}));
    assert_eq!(history["messages"][0]["from"], "gus");
    assert!(server.ties.try_recv().is_err());
}

#[test]
fn after_a_yes_the_key_signs_the_member_in_until_the_device_is_signed_out() {
    let mut server = Server::start();
    let mut first = server.alices_terminal();
    assert!(!server.folder().join("token").exists());
    first.press("y");
    first.wait_for_text("the key is remembered");
    assert!(server.ties.try_recv().unwrap().is_string());
    hang_up_with_draft(first, "half a thought");

    let mut second = server.terminal("root");
    second.wait_for_text("connected to");
    second.say("");
    second.wait_for_text("half a thought ✓");
    let devices = server.ask_as_alice(json!({"type": "devices"}));
    assert_eq!(devices["devices"][1]["name"], "SSH");
    server.ask_as_alice(json!({"type": "sign_out", "others": true}));
    second.wait_for_text("Press Enter");

    let mut third = server.terminal("root");
    third.wait_for_text("somebody with a password");
    third.say(PASSWORD);
    third.wait_for_text("Remember this SSH key?");
    assert!(!server.folder().join("token").exists());
}

#[test]
fn after_a_no_nothing_of_the_member_is_kept_or_shown_to_another_holder_of_the_key() {
    let mut server = Server::start();
    let mut alice = server.alices_terminal();
    alice.press("\rn");
    alice.wait_for_text("the key is not remembered");
    alice.press("private words");
    let is_saved = async || !files_with(&server.folder(), "private words").is_empty();
    server
        .runtime
        .block_on(wait_until("the draft is saved", is_saved));
    let mut other = server.terminal("gus");
    other.wait_for_text("as a guest");
    assert!(!other.screen().contains("private words"));
    hang_up_with_draft(alice, ", and more");
    assert_eq!(files_with(&server.folder(), "private words"), [""; 0]);
    assert!(server.ties.try_recv().is_err());
    server.run(send("ops", Some("hello")), b"").assert_success();
    let history = server.ask_as_alice(json!({"type": "join", "room": "ops"}));
    assert_eq!(history["messages"][0]["from"], "gus");
}

#[test]
fn a_guest_who_chooses_a_password_is_asked_like_any_member() {
    let server = Server::start();
    let mut gus = server.terminal("gus");
    gus.wait_for_text("as a guest");
    gus.say("/password");
    gus.wait_for_text("new password");
    gus.choose_password(PASSWORD);
    gus.wait_for_text("Remember this SSH key?");
    assert!(!server.folder().join("token").exists());
    gus.press("y");
    gus.wait_for_text("the key is remembered");
    assert!(server.folder().join("token").exists());
}

#[test]
fn the_terminal_says_what_is_off_over_ssh() {
    let server = Server::start();
    // The sandbox would allow this file, so only the client can refuse it.
    std::fs::write(server.folder().join("notes.txt"), "text").unwrap();
    let mut gus = server.terminal("gus");
    gus.wait_for_text("as a guest");
    gus.say("/file notes.txt");
    gus.wait_for_text("attaching files is off over SSH");
    gus.say("\x15/server elsewhere");
    gus.wait_for_text("other servers are off over SSH");
    gus.press("\x15/file not\t!");
    gus.wait_for_text("/file not!");
    gus.press("\x1bOQ");
    gus.wait_for_text("the monitoring pane is for operators");
}

#[test]
fn an_image_is_shown_as_half_blocks_and_cannot_be_saved() {
    let mut server = Server::start();
    let mut png = Cursor::new(Vec::new());
    let stripes = RgbImage::from_fn(64, 32, |x, y| Rgb([4 * x as u8, 8 * y as u8, 0]));
    stripes.write_to(&mut png, ImageFormat::Png).unwrap();
    server.ask_as_alice(json!({"type": "join", "room": "lobby"}));
    let node = server.node.node.listen;
    let alice = &mut server.alice;
    server
        .runtime
        .block_on(at_node::post(node, alice, "lobby", "n1", png.get_ref()));
    let mut gus = server.terminal("gus");
    gus.wait_for_text("▄");
    gus.press("\x1bms");
    gus.wait_for_text("saving files is off over SSH");
}

#[test]
fn send_and_tail_work_as_the_user_of_the_token() {
    let mut server = Server::start();
    server.give_token(&server.alice.session["token"]);
    server
        .run(send("ops", Some("--token-file $(id)")), b"")
        .assert_success();
    server
        .run(send("ops", None), b"a  b\nc  d\n")
        .assert_success();
    let long = server.run(send("ops", None), &[b'x'; 256 * 1024 + 1]);
    long.assert_error(1, &["more than 262144 bytes"]);
    server
        .run(send("ops", None), b"K\xf6ln")
        .assert_error(1, &["not UTF-8", "iconv"]);
    server
        .run(send("ops", None), b"")
        .assert_error(1, &["nothing to send"]);
    let history = server.ask_as_alice(json!({"type": "join", "room": "ops"}));
    assert_eq!(
        texts(&history),
        ["--token-file $(id)", "```\na  b\nc  d\n```"]
    );
    let printed = server.run(tail(false), b"").assert_success();
    let user = |line| serde_json::from_str::<Value>(line).unwrap()["from"].clone();
    assert_eq!(printed.lines().map(user).collect::<Vec<_>>(), ["alice"; 2]);
}

#[test]
fn without_a_valid_token_send_and_tail_do_not_go_on_as_a_guest() {
    let server = Server::start();
    for token in [None, Some(json!("a.b"))] {
        token.inspect(|token| server.give_token(token));
        for task in [
            send("ops", Some("hello")),
            send("@alice", Some("hello")),
            tail(false),
        ] {
            server
                .run(task, b"")
                .assert_error(1, &["run ssh HOST once"]);
        }
    }
    server
        .run(json!("shell"), b"")
        .assert_error(2, &["has not described"]);
}

#[test]
fn tail_ends_when_its_bridge_is_gone() {
    let server = Server::start();
    server.give_token(&server.alice.session["token"]);
    server.run(send("ops", Some("hello")), b"").assert_success();
    let mut command = server.command(tail(true));
    let mut follower = command.stdout(Stdio::piped()).spawn().unwrap();
    follower
        .stdout
        .as_mut()
        .unwrap()
        .read_exact(&mut [0])
        .unwrap();
    std::fs::remove_file(server.top.path().join("socket")).unwrap();
    server.runtime.block_on(server.node.stop());
    let has_ended = async || follower.try_wait().unwrap().is_some();
    server
        .runtime
        .block_on(wait_until("tail has ended", has_ended));
    assert_eq!(follower.wait().unwrap().code(), Some(1));
}
