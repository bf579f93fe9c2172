//! Hands a text to another program, such as `tmux`.

use std::io::Write;
use std::process::{Command, Stdio};

/// Runs the program with `text` as its input, and returns whether it has succeeded.
pub(crate) fn pipe_into(command: &mut Command, text: &str) -> bool {
    let command = command.stdout(Stdio::null()).stderr(Stdio::null());
    let Ok(mut child) = command.stdin(Stdio::piped()).spawn() else {
        return false;
    };
    let given = child
        .stdin
        .take()
        .map(|mut to| to.write_all(text.as_bytes()));
    let done = child.wait();
    matches!(given, Some(Ok(()))) && done.is_ok_and(|done| done.success())
}
