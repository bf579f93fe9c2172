//! Starts the built programs with separate folders and on free ports.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, ExitStatus, Output, Stdio};
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::{Duration, Instant};

use chat_common::timers;
use serde_json::Value;
use tempfile::TempDir;

use crate::support::Client;

/// The time limit for everything that a test waits for. It is generous, because only a failing test reaches it.
pub const DEADLINE: Duration = Duration::from_secs(60);

/// Maximum number of lines of a program's output that are buffered until the test reads them.
const LINES_MAX: usize = 10_000;

/// A folder for the settings and data of one user.
pub struct Workspace {
    pub folder: TempDir,
    timers: &'static str,
}

impl Workspace {
    pub fn new() -> Workspace {
        Workspace::with_timers("")
    }

    /// Its programs run with these [`timers::Timers`].
    pub fn with_timers(timers: &'static str) -> Workspace {
        Workspace {
            folder: tempfile::tempdir().unwrap(),
            timers,
        }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Returns a command that uses only the settings and data in this workspace, not those of the OS user who runs the
    /// test.
    pub fn command(&self, program: &str, arguments: &[&str]) -> Command {
        let path = match program {
            "chat" => env!("CARGO_BIN_EXE_chat"),
            "chat-node" => env!("CARGO_BIN_EXE_chat-node"),
            "chat-web" => env!("CARGO_BIN_EXE_chat-web"),
            "chat-tui" => env!("CARGO_BIN_EXE_chat-tui"),
            other => panic!("no program {other}"),
        };
        let mut command = Command::new(path);
        command
            .args(arguments)
            .env_clear()
            .env("HOME", self.folder.path())
            .env("USER", "alice")
            .env("TZ", "UTC")
            .env(timers::VARIABLE, self.timers)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }

    /// Runs a program and waits for it to exit.
    pub fn run(&self, program: &str, arguments: &[&str]) -> ProgramOutput {
        ProgramOutput::from_output(&self.command(program, arguments).output().unwrap())
    }

    /// Runs a program with `input` on its standard input.
    pub fn run_with(&self, program: &str, arguments: &[&str], input: &str) -> ProgramOutput {
        let mut command = self.command(program, arguments);
        let mut child = command.stdin(Stdio::piped()).spawn().unwrap();
        child
            .stdin
            .take()
            .unwrap()
            .write_all(input.as_bytes())
            .unwrap();
        ProgramOutput::from_output(&child.wait_with_output().unwrap())
    }

    /// Starts a program and waits until it reports that it is ready.
    pub fn start(&self, program: &str, arguments: &[&str]) -> RunningProgram {
        RunningProgram::new(self.command(program, arguments).args(["--ready-fd", "1"]))
    }

    /// Starts a node on free ports, without rate limits.
    pub fn node(&self, name: &str, more: &[&str]) -> RunningProgram {
        RunningProgram::new(&mut self.node_command(name, more))
    }

    /// Starts a web bridge to this node, on a free port.
    pub fn bridge(&self, node: &RunningProgram, more: &[&str]) -> RunningProgram {
        let address = node.address();
        let usual = ["--listen", "127.0.0.1:0", "--node", address.as_str()];
        self.start("chat-web", &[&usual[..], more].concat())
    }

    pub fn node_command(&self, name: &str, more: &[&str]) -> Command {
        let data = self.path(name);
        let usual = [
            "--name",
            name,
            "--listen",
            "127.0.0.1:0",
            "--peer",
            "127.0.0.1:0",
            "--rate",
            "0",
        ];
        let arguments = [
            &usual[..],
            &["--data", path_str(&data), "--ready-fd", "1"],
            more,
        ]
        .concat();
        self.command("chat-node", &arguments)
    }
}

/// Pauses a loop that runs a program again and again, which would otherwise keep a core busy.
pub fn pause_between_runs() {
    std::thread::park_timeout(Duration::from_millis(200));
}

pub fn path_str(path: &Path) -> &str {
    path.to_str().unwrap()
}

#[derive(Debug)]
pub struct ProgramOutput {
    pub code: Option<i32>,
    pub out: String,
    pub err: String,
}

impl ProgramOutput {
    pub fn from_output(output: &Output) -> ProgramOutput {
        ProgramOutput {
            code: output.status.code(),
            out: String::from_utf8(output.stdout.clone()).unwrap(),
            err: String::from_utf8(output.stderr.clone()).unwrap(),
        }
    }

    /// Asserts that the program ended with this exit code and printed exactly one error line, which contains all
    /// `words`.
    pub fn assert_error(&self, code: i32, words: &[&str]) {
        assert_eq!(self.code, Some(code), "{self:?}");
        assert_eq!(self.err.lines().count(), 1, "{self:?}");
        for word in words {
            assert!(self.err.contains(word), "no {word:?} in {self:?}");
        }
    }

    /// Asserts that the program has announced a wait for its server, and drops that line.
    pub fn after_retrying(mut self) -> Self {
        let (notice, rest) = self.err.split_once('\n').unwrap();
        assert!(notice.ends_with("trying again for 30 s"), "{self:?}");
        self.err = rest.to_owned();
        self
    }

    /// Asserts that the program succeeded, and returns its output.
    pub fn assert_success(self) -> String {
        assert_eq!(self.code, Some(0), "{self:?}");
        self.out
    }
}

/// A running server program, which is killed on drop.
pub struct RunningProgram {
    child: Child,
    lines: Receiver<String>,
    /// The line of JSON that the program printed when it was ready, parsed.
    pub ready: Value,
}

impl RunningProgram {
    /// Starts a program, and waits for the line of JSON that it prints on standard output when it is ready.
    pub fn new(command: &mut Command) -> RunningProgram {
        let mut child = command.spawn().unwrap();
        let lines = read_lines(child.stdout.take().unwrap());
        let mut running = RunningProgram {
            child,
            lines,
            ready: Value::Null,
        };
        loop {
            let Some(line) = running.next_line() else {
                let mut err = String::new();
                running
                    .child
                    .stderr
                    .take()
                    .unwrap()
                    .read_to_string(&mut err)
                    .unwrap();
                panic!("it ended before it was ready: {err}");
            };
            if line.starts_with("{\"program\"") {
                running.ready = serde_json::from_str(&line).unwrap();
                return running;
            }
        }
    }

    /// Returns the next line of output, or None at its end.
    pub fn next_line(&mut self) -> Option<String> {
        use std::sync::mpsc::RecvTimeoutError;
        match self.lines.recv_timeout(DEADLINE) {
            Ok(line) => Some(line),
            Err(RecvTimeoutError::Disconnected) => None,
            Err(RecvTimeoutError::Timeout) => panic!("no line within {DEADLINE:?}"),
        }
    }

    /// Returns the address on which the program's first node accepts clients.
    pub fn address(&self) -> String {
        self.ready["nodes"][0]["listen"]
            .as_str()
            .unwrap()
            .to_owned()
    }

    /// Connects a client to the program's first node, without signing in.
    pub async fn connect(&self) -> Client {
        Client::connect(self.address().parse().unwrap()).await
    }

    /// Returns the address of one of a bridge's ports, such as `web` or `irc`.
    pub fn port(&self, kind: &str) -> SocketAddr {
        let Some(address) = self.ready[kind].as_str() else {
            panic!("no port {kind} in {}", self.ready)
        };
        address.parse().unwrap()
    }

    pub fn peer_address(&self) -> String {
        self.ready["nodes"][0]["peer"].as_str().unwrap().to_owned()
    }

    /// Sends SIGTERM to the program, as an operator does, and waits for it to exit.
    pub fn stop(mut self) -> ExitStatus {
        self.signal("-TERM");
        self.wait()
    }

    /// Kills the program, as a power cut does.
    pub fn kill(mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }

    pub fn signal(&mut self, signal: &str) {
        let pid = self.child.id().to_string();
        assert!(
            Command::new("kill")
                .args([signal, &pid])
                .status()
                .unwrap()
                .success()
        );
    }

    pub fn wait(&mut self) -> ExitStatus {
        let end = Instant::now() + DEADLINE;
        loop {
            if let Some(status) = self.child.try_wait().unwrap() {
                return status;
            }
            assert!(Instant::now() < end, "it has not ended within {DEADLINE:?}");
            std::thread::park_timeout(Duration::from_millis(10));
        }
    }
}

impl Drop for RunningProgram {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn read_lines(out: ChildStdout) -> Receiver<String> {
    let (sender, receiver) = sync_channel(LINES_MAX);
    std::thread::spawn(move || {
        for line in BufReader::new(out).lines().map_while(Result::ok) {
            if sender.send(line).is_err() {
                return;
            }
        }
    });
    receiver
}
