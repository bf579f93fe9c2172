//! Starts the process of a session, feeds it the client's input, and ends it.

use std::io;
use std::path::PathBuf;
use std::process::{ExitStatus, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::bridge::ssh_session::{PROGRAM_NAME, START_VARIABLE, Start, Task};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use pty_process::{OwnedWritePty, Size};
use russh::{ChannelMsg, ChannelReadHalf};
use rustix::termios::{OptionalActions, SpecialCodeIndex, tcgetattr, tcsetattr};
use tokio::io::{AsyncRead, AsyncWriteExt};
use tokio::process::{self, ChildStdin};
use tokio::time::timeout;

use super::request::{Request, Window};

/// How long a child has after SIGHUP to save its drafts, before it is killed.
const HANG_UP_DEADLINE: Duration = Duration::from_secs(5);

/// The value that turns a special key of a terminal off (`_POSIX_VDISABLE`).
const NO_KEY: u8 = if cfg!(target_os = "linux") { 0 } else { 0xff };

/// Children start one at a time. `pty_process` marks a new terminal as close-on-exec only after opening it, so a child
/// that started in between would inherit the terminal of another person.
static STARTING: Mutex<()> = Mutex::new(());

pub(super) type Reader = Box<dyn AsyncRead + Send + Unpin>;

/// Dropping it kills the process.
pub(super) struct Child {
    pub process: process::Child,
    pub input: Input,
    pub stdout: Reader,
    pub stderr: Reader,
}

pub(super) enum Input {
    Terminal(OwnedWritePty),
    Pipe(ChildStdin),
    /// The child reads no input, or no more.
    Closed,
}

impl Child {
    /// Starts this executable without arguments, and with none of the bridge's environment. Blocks.
    pub(super) fn start(start: &Start, request: &Request) -> io::Result<Child> {
        let mut variables = request.variables.clone();
        // The machine's own zone would tell where it stands, and is rarely the visitor's.
        variables.entry("TZ").or_insert_with(|| "UTC".to_owned());
        variables.insert(START_VARIABLE, serde_json::to_string(start)?);
        if cfg!(target_env = "musl") {
            // The static program's allocator would claim 1 GiB at its start, which is over a session's limit.
            variables.insert("MIMALLOC_ARENA_EAGER_COMMIT", "0".to_owned());
        }
        let _alone = lock(&STARTING);
        let Some(window) = request.window else {
            let mut command = process::Command::new(executable()?);
            command.arg0(PROGRAM_NAME).env_clear().envs(variables);
            command.current_dir(&start.folder).kill_on_drop(true);
            return Child::on_pipes(command, &start.task);
        };
        let command = pty_process::Command::new(executable()?);
        let command = command.arg0(PROGRAM_NAME).env_clear().envs(variables);
        Child::on_terminal(
            command.current_dir(&start.folder).kill_on_drop(true),
            window,
        )
    }

    fn on_pipes(mut command: process::Command, task: &Task) -> io::Result<Child> {
        let stdin = match task {
            Task::Send { text: None, .. } => Stdio::piped(),
            Task::Send { .. } | Task::Tail { .. } | Task::Terminal => Stdio::null(),
        };
        command
            .stdin(stdin)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        // In its own group, it does not get the Ctrl-C of an operator who runs the bridge in a terminal.
        let mut process = command.process_group(0).spawn()?;
        Ok(Child {
            input: process.stdin.take().map_or(Input::Closed, Input::Pipe),
            stdout: Box::new(process.stdout.take().expect("it is piped")),
            stderr: Box::new(process.stderr.take().expect("it is piped")),
            process,
        })
    }

    fn on_terminal(command: pty_process::Command, window: Window) -> io::Result<Child> {
        let (ours, theirs) = pty_process::open().map_err(io::Error::other)?;
        ours.resize(size(window)).map_err(io::Error::other)?;
        // No key may stop the child, or make it write a core dump.
        let mut modes = tcgetattr(&theirs)?;
        modes.special_codes[SpecialCodeIndex::VQUIT] = NO_KEY;
        modes.special_codes[SpecialCodeIndex::VSUSP] = NO_KEY;
        tcsetattr(&theirs, OptionalActions::Now, &modes)?;
        let (screen, keys) = ours.into_split();
        Ok(Child {
            process: command.spawn(theirs).map_err(io::Error::other)?,
            input: Input::Terminal(keys),
            stdout: Box::new(screen),
            stderr: Box::new(tokio::io::empty()),
        })
    }
}

impl Input {
    /// Passes the client's input and window size on to the child, until the channel closes. Sets `is_unread` at input
    /// that the child does not take.
    pub(super) async fn feed(mut self, mut channel: ChannelReadHalf, is_unread: &AtomicBool) {
        while let Some(message) = channel.wait().await {
            // A write fails when the child has ended. It has then told the client why.
            match (message, &mut self) {
                (ChannelMsg::Data { data }, Input::Terminal(keys)) => {
                    drop(keys.write_all(&data).await)
                }
                (ChannelMsg::Data { data }, Input::Pipe(pipe)) => drop(pipe.write_all(&data).await),
                (ChannelMsg::Data { data }, Input::Closed) if !data.is_empty() => {
                    is_unread.store(true, Ordering::Relaxed);
                }
                (
                    ChannelMsg::WindowChange {
                        col_width,
                        row_height,
                        ..
                    },
                    Input::Terminal(keys),
                ) => {
                    let _ = keys.resize(size(Window::new(col_width, row_height)));
                }
                (ChannelMsg::Eof, Input::Pipe(_)) => self = Input::Closed,
                (ChannelMsg::Close, _) => return,
                _ => {}
            }
        }
    }
}

/// Asks the process to end, and kills it if it does not.
pub(super) async fn hang_up(process: &mut process::Child) -> io::Result<ExitStatus> {
    // The id is known only until the process has been waited for, so it cannot belong to another one.
    if let Some(id) = process.id().and_then(|id| i32::try_from(id).ok()) {
        let _ = kill(Pid::from_raw(id), Signal::SIGHUP);
    }
    if timeout(HANG_UP_DEADLINE, process.wait()).await.is_err() {
        process.start_kill()?;
    }
    process.wait().await
}

/// On Linux, this is the running program even after an upgrade has replaced its file.
fn executable() -> io::Result<PathBuf> {
    if cfg!(target_os = "linux") {
        Ok("/proc/self/exe".into())
    } else {
        std::env::current_exe()
    }
}

fn size(window: Window) -> Size {
    Size::new(window.rows, window.columns)
}
