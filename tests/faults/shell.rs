//! Runs other programs and waits for them to exit.

use std::ffi::OsStr;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail};

/// Runs a program and returns its stdout. If the program fails, returns an error that contains its stderr. Blocks, but
/// each program takes only milliseconds.
pub fn run<S: AsRef<OsStr>>(program: &str, arguments: &[S]) -> Result<String> {
    let mut command = Command::new(program);
    command.args(arguments).stdin(Stdio::null());
    let output = command
        .output()
        .with_context(|| format!("running {program}"))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        let arguments: Vec<_> = arguments.iter().map(AsRef::as_ref).collect();
        bail!("{program} {arguments:?}: {}", said.trim());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Splits a command line at whitespace and runs it. Quoting is not supported.
pub fn run_line(words: &str) -> Result<String> {
    let mut words = words.split_whitespace();
    let program = words.next().unwrap_or_default();
    run(program, &words.collect::<Vec<_>>())
}
