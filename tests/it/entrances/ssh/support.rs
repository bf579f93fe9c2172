//! A bridge with an SSH port, and a person with keys and OpenSSH's client.

use std::fs;
use std::io::Write;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use portable_pty::CommandBuilder;

use crate::support::cluster::wait_until;
use crate::support::people::PASSWORD;
use crate::support::programs::{ProgramOutput, RunningProgram, Workspace, path_str};
use crate::support::terminal::Terminal;
use crate::support::web::{Browser, get};
use crate::support::{TestNode, test_secret_text};

pub const SCREEN: (u16, u16) = (100, 30);
pub const QUIT: &str = "\x11";

/// All bridges answer for this name, as they would behind one DNS name.
const HOST: &str = "chat.test";

/// `chat-web --ssh` with a home folder and a temporary folder of its own.
pub struct SshBridge {
    pub program: RunningProgram,
    pub ssh: SocketAddr,
    pub web: SocketAddr,
    pub space: Workspace,
}

/// A person's machine. Its `ssh` reads no settings or keys of the user who runs the tests.
pub struct Person {
    pub space: Workspace,
    login: String,
    /// In the order in which `ssh` offers them.
    pub keys: Vec<PathBuf>,
}

/// A running `ssh`, which is killed on drop.
pub struct RunningSsh(pub Child);

pub async fn node_and_bridge() -> (TestNode, SshBridge) {
    let node = TestNode::start().await;
    let bridge = SshBridge::start(&[node.node.listen], &[]);
    (node, bridge)
}

impl SshBridge {
    pub fn start(nodes: &[SocketAddr], more: &[&str]) -> SshBridge {
        SshBridge::start_in(Workspace::new(), nodes, more)
    }

    pub fn start_in(space: Workspace, nodes: &[SocketAddr], more: &[&str]) -> SshBridge {
        fs::create_dir_all(space.path("tmp")).unwrap();
        let mut command = space.command("chat-web", more);
        command.args([
            "--listen",
            "127.0.0.1:0",
            "--ssh",
            "127.0.0.1:0",
            "--ready-fd",
            "1",
        ]);
        for node in nodes {
            command.args(["--node", &node.to_string()]);
        }
        command.args(["--log", "error"]);
        command.env("CHAT_SECRET_KEY", test_secret_text(b's'));
        command
            .env("TMPDIR", space.path("tmp"))
            .stderr(Stdio::inherit());
        let program = RunningProgram::new(&mut command);
        let address = |key: &str| program.ready[key].as_str().unwrap().parse().unwrap();
        let ssh = address("ssh");
        let web = address("web");
        SshBridge {
            program,
            ssh,
            web,
            space,
        }
    }

    /// Returns the name of the linked node, as soon as there is one.
    pub async fn wait_for_link(&self) -> String {
        let mut node = String::new();
        wait_until("the bridge has a link", async || {
            let mut browser = Browser::try_connect(self.web, &[]).await.unwrap();
            node = browser.next("connect").await["node"]
                .as_str()
                .unwrap()
                .to_owned();
            !node.is_empty()
        })
        .await;
        node
    }

    /// Returns the folders in `/proc` of the sessions' processes. Only they work below the bridge's home folder.
    pub fn children(&self) -> Vec<PathBuf> {
        let is_ours = |process: &PathBuf| {
            fs::read_link(process.join("cwd"))
                .is_ok_and(|cwd| cwd.starts_with(self.space.folder.path()))
        };
        let processes = fs::read_dir("/proc").unwrap().flatten();
        processes
            .map(|entry| entry.path())
            .filter(is_ours)
            .collect()
    }

    pub fn temporary_folders(&self) -> usize {
        fs::read_dir(self.space.path("tmp")).unwrap().count()
    }

    pub fn key_folders(&self) -> usize {
        fs::read_dir(self.space.path(".local/state/chat/ssh")).map_or(0, Iterator::count)
    }

    pub async fn has_sessions(&self, count: usize) -> bool {
        let metrics = String::from_utf8(get(self.web, "/metrics").await.body).unwrap();
        metrics.contains(&format!("\nchat_web_ssh_sessions {count}\n"))
    }
}

impl Person {
    /// Returns a person without a key, who trusts the host key that this bridge publishes.
    pub async fn without_key(login: &str, bridge: &SshBridge) -> Person {
        let space = Workspace::new();
        let key = String::from_utf8(get(bridge.web, "/ssh-key").await.body).unwrap();
        fs::write(space.path("known_hosts"), format!("{HOST} {key}")).unwrap();
        let login = login.to_owned();
        let keys = Vec::new();
        Person { space, login, keys }
    }

    pub async fn new(login: &str, bridge: &SshBridge) -> Person {
        let mut person = Person::without_key(login, bridge).await;
        person.add_first_key("ed25519");
        person
    }

    /// Returns a guest whose key the bridge knows.
    pub async fn guest(login: &str, bridge: &SshBridge) -> Person {
        let person = Person::new(login, bridge).await;
        person.visit(bridge);
        person
    }

    /// Says hello in an open chat, which remembers the key.
    pub fn visit(&self, bridge: &SshBridge) {
        let mut terminal = self.open(bridge);
        terminal.wait_for_room("#lobby");
        terminal.say("hello");
        terminal.wait_for_text("hello ✓");
        quit(terminal);
    }

    /// Makes a key that `ssh` offers before the others. Options of `ssh-keygen` may follow the kind.
    pub fn add_first_key(&mut self, kind: &str) {
        let key = self.space.path(&format!("key{}", self.keys.len()));
        let arguments = ["-q", "-N", "", "-f", path_str(&key), "-t"];
        assert!(
            Command::new("ssh-keygen")
                .args(arguments)
                .args(kind.split(' '))
                .status()
                .unwrap()
                .success()
        );
        self.keys.insert(0, key);
    }

    /// Returns the socket at which `ssh` looks for an agent.
    pub fn agent(&self) -> PathBuf {
        self.space.path("agent")
    }

    /// Returns the options that `ssh` and `sftp` share.
    pub fn options(&self, bridge: &SshBridge) -> Vec<String> {
        let known_hosts = self.space.path("known_hosts");
        let mut settings = vec![
            format!("HostName={}", bridge.ssh.ip()),
            format!("Port={}", bridge.ssh.port()),
            format!("User={}", self.login),
            format!("HostKeyAlias={HOST}"),
            format!("UserKnownHostsFile={}", known_hosts.display()),
            "StrictHostKeyChecking=yes".to_owned(),
            format!("IdentityAgent={}", self.agent().display()),
        ];
        settings.extend(
            self.keys
                .iter()
                .map(|key| format!("IdentityFile={}", key.display())),
        );
        if self.keys.is_empty() {
            settings.push("IdentityFile=none".to_owned());
        }
        let settings = settings.into_iter().map(|setting| format!("-o{setting}"));
        ["-Fnone".to_owned()].into_iter().chain(settings).collect()
    }

    /// Returns `ssh` or `sftp` with pipes. Options may lead `words`.
    pub fn command(&self, program: &str, bridge: &SshBridge, words: &[&str]) -> Command {
        let mut command = Command::new(program);
        command.args(self.options(bridge)).arg(HOST).args(words);
        command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }

    pub fn run(&self, bridge: &SshBridge, words: &[&str]) -> ProgramOutput {
        self.run_with(bridge, words, "")
    }

    pub fn run_with(&self, bridge: &SshBridge, words: &[&str], input: &str) -> ProgramOutput {
        let mut ssh = self
            .command("ssh", bridge, words)
            .stdin(Stdio::piped())
            .spawn()
            .unwrap();
        // A command that fails does not read all of its input.
        let _ = ssh.stdin.take().unwrap().write_all(input.as_bytes());
        ProgramOutput::from_output(&ssh.wait_with_output().unwrap())
    }

    /// Runs `ssh HOST` in a terminal.
    pub fn open(&self, bridge: &SshBridge) -> Terminal {
        self.open_with(bridge, &[])
    }

    pub fn open_with(&self, bridge: &SshBridge, words: &[&str]) -> Terminal {
        let mut command = CommandBuilder::new("ssh");
        command.env("TERM", "xterm-256color");
        command.args(self.options(bridge));
        command.arg(HOST);
        command.args(words);
        Terminal::spawn(command, SCREEN)
    }

    /// Signs in as the member with the login name, and answers the question whether to remember the key.
    pub fn sign_in(&self, bridge: &SshBridge, remember: bool) -> Terminal {
        let mut terminal = self.open(bridge);
        terminal.wait_for_text(PASSWORD_PROMPT);
        terminal.say(PASSWORD);
        terminal.wait_for_text("SHA256:");
        terminal.press(if remember { "y" } else { "n" });
        terminal.wait_for_text(if remember {
            "is remembered"
        } else {
            "not remembered"
        });
        terminal
    }
}

pub const PASSWORD_PROMPT: &str = "belongs to somebody with a password";

pub fn quit(mut terminal: Terminal) {
    terminal.press(QUIT);
    assert!(terminal.wait_exit().success(), "{}", terminal.screen());
    assert!(terminal.is_restored());
}

pub fn assert_signed_in_as(terminal: &mut Terminal, name: &str) {
    // The list of people comes with the room's history, which would replace an earlier answer.
    terminal.wait_for_text(&format!("│ ● {name}"));
    terminal.say("/whoami");
    terminal.wait_for_text(&format!("you are {name}"));
}

impl Drop for RunningSsh {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
