//! Runs the user's editor on the terminal. The client stays connected meanwhile, but draws nothing and reads no keys.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::{Command, ExitStatus};
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tempfile::TempDir;
use tokio::process::Child;

use super::Runtime;
use crate::model::files::FileEvent;
use crate::tty::keyboard::Keyboard;
use crate::tty::terminal::Guard;
use crate::writing::editor;

/// The ending makes editors highlight Markdown.
const FILE_NAME: &str = "message.md";

/// When the client has to end, the editor gets this long to restore the terminal.
const STOP_TIMEOUT: Duration = Duration::from_secs(2);

/// The exit code with which a shell says that it has not found a program.
const NOT_FOUND: i32 = 127;

#[derive(Default)]
pub(super) enum Editor {
    #[default]
    Closed,
    /// The main loop has yet to start it with this text.
    Wanted(String),
    /// The folder also takes the editor's own copies of the text.
    Running(Box<Child>, TempDir),
}

impl Editor {
    pub(super) fn is_running(&self) -> bool {
        matches!(self, Editor::Running(..))
    }

    pub(super) async fn ended(&mut self) -> io::Result<ExitStatus> {
        match self {
            Editor::Running(child, _) => child.wait().await,
            Editor::Closed | Editor::Wanted(_) => std::future::pending().await,
        }
    }
}

impl Runtime {
    pub(super) fn start_editor(&mut self, guard: &Guard, keyboard: &Keyboard) -> io::Result<()> {
        let Editor::Wanted(text) = &self.editor else {
            return Ok(());
        };
        match spawn(text, guard, keyboard) {
            Ok(running) => {
                self.editor = running;
                // Messages stay unread, as the user does not see them.
                self.assume_focus(false);
                Ok(())
            }
            Err(error) => self.close_editor(Err(error), guard, keyboard),
        }
    }

    pub(super) fn close_editor(
        &mut self,
        status: io::Result<ExitStatus>,
        guard: &Guard,
        keyboard: &Keyboard,
    ) -> io::Result<()> {
        self.take_edited(status);
        self.resume(guard, keyboard)
    }

    /// Ends the editor when the client ends. The text that it has saved becomes a draft. The draft also says where the
    /// editor has kept the rest, because nobody sees a notice when the terminal has closed.
    pub(super) async fn stop_editor(&mut self) {
        let Editor::Running(child, _) = &mut self.editor else {
            return;
        };
        if let Some(pid) = child.id() {
            let _ = kill(Pid::from_raw(pid.cast_signed()), Signal::SIGTERM);
        }
        let _ = tokio::time::timeout(STOP_TIMEOUT, child.wait()).await;
        let Editor::Running(_, folder) = &mut self.editor else {
            return;
        };
        let left = has_copies(folder).then(|| folder.path().display().to_string());
        folder.disable_cleanup(left.is_some());
        self.take_edited(Ok(ExitStatus::default()));
        if let Some(folder) = left {
            let draft = self.state.composer().text();
            let text = format!("{draft}\n(your editor has kept the unsaved text in {folder})");
            self.handle_file_event(FileEvent::Edited(Ok(text.trim_start().to_owned())));
        }
    }

    fn take_edited(&mut self, status: io::Result<ExitStatus>) {
        let name = editor_command();
        let result = match (std::mem::take(&mut self.editor), status) {
            (_, Err(error)) => Err(format!("{name} cannot be started: {error}")),
            (_, Ok(status)) if status.code() == Some(NOT_FOUND) => {
                Err(format!("there is no program {name}: set $EDITOR"))
            }
            (Editor::Running(_, folder), Ok(status)) => {
                let text = fs::read_to_string(path_in(&folder));
                let is_unchanged =
                    |text: &String| text.trim_end() == self.state.composer().text().trim_end();
                let why = match text {
                    Ok(text)
                        if is_unchanged(&text) && (status.success() || !has_copies(&folder)) =>
                    {
                        Ok(text)
                    }
                    Ok(_) if !status.success() => Err(format!("{name} has failed")),
                    Ok(text) => editor::check(&self.state, &text).map(|()| text),
                    Err(error) => Err(format!("the text cannot be read: {error}")),
                };
                why.map_err(|why| {
                    let path = folder.keep().join(FILE_NAME);
                    format!("{why}; your text is in {}", path.display())
                })
            }
            (Editor::Closed | Editor::Wanted(_), Ok(_)) => return,
        };
        self.handle_file_event(FileEvent::Edited(result));
    }
}

fn spawn(text: &str, guard: &Guard, keyboard: &Keyboard) -> io::Result<Editor> {
    let mut builder = tempfile::Builder::new();
    let private = Permissions::from_mode(0o700);
    let folder = builder.prefix("chat-").permissions(private).tempdir()?;
    let end = if text.is_empty() { "" } else { "\n" };
    fs::write(path_in(&folder), format!("{text}{end}"))?;
    // As in git, the variable may have arguments, such as `code --wait`. The shell gets no other text to parse.
    let script = format!("exec {} \"$1\"", editor_command());
    let mut command = Command::new("/bin/sh");
    command.args(["-c", &script, "sh"]).arg(path_in(&folder));
    command.stdin(guard.input()?);
    keyboard.lend();
    guard.lend()?;
    let child = tokio::process::Command::from(command)
        .kill_on_drop(true)
        .spawn()?;
    Ok(Editor::Running(Box::new(child), folder))
}

/// Returns whether the editor has left files of its own, such as vim's swap file.
fn has_copies(folder: &TempDir) -> bool {
    fs::read_dir(folder.path()).is_ok_and(|files| files.count() > 1)
}

fn path_in(folder: &TempDir) -> PathBuf {
    folder.path().join(FILE_NAME)
}

fn editor_command() -> String {
    let mut named = ["VISUAL", "EDITOR"]
        .map(std::env::var)
        .into_iter()
        .flatten();
    let named = named.find(|command| !command.trim().is_empty());
    named.unwrap_or_else(|| "vi".to_owned())
}
