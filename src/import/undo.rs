//! `chat import --undo`: lists the runs, or has the nodes take one out again.

use chat_protocol::Ts;
use chat_protocol::control::{ControlAnswer, ControlRequest, ImportRun};

use super::summary::section;
use super::upload::{ProgressLine, other_version};
use crate::host::Node;

use crate::host::ImportError;

/// Maximum open rooms that the list names for one run.
const ROOMS_NAMED_MAX: usize = 5;

/// Returns the text for the operator, as [`list`] does.
pub async fn undo(node: &mut impl Node, run: &str, dry_run: bool) -> Result<String, ImportError> {
    let run = run.to_owned();
    let request = ControlRequest::UndoImport { run, dry_run };
    let ControlAnswer::Undone(counts) = node.control(&request).await? else {
        return Err(other_version());
    };
    let lines = [
        format!("messages: {}", counts.messages),
        format!(
            "rooms and conversations with nothing else in them: {}",
            counts.rooms
        ),
        format!("people whom nobody has claimed: {}", counts.people),
    ];
    if dry_run {
        return Ok(section("Will be taken out:", &lines) + "Nothing was changed.\n");
    }
    let progress = ProgressLine;
    progress.show("taking the messages out");
    loop {
        match node.control(&ControlRequest::ContinueUndo).await? {
            ControlAnswer::Undoing => {}
            ControlAnswer::Done => break,
            _ => return Err(other_version()),
        }
    }
    let closing = "The other nodes do the same. The files can be imported again.\n";
    Ok(section("Taken out:", &lines) + closing)
}

pub async fn list(
    node: &mut impl Node,
    local_time: fn(Ts) -> String,
) -> Result<String, ImportError> {
    let ControlAnswer::ImportRuns { runs } = node.control(&ControlRequest::ImportRuns).await?
    else {
        return Err(other_version());
    };
    if runs.is_empty() {
        return Ok("there is no import to undo\n".to_owned());
    }
    let lines: Vec<String> = runs.iter().map(|run| run_line(run, local_time)).collect();
    let closing = "Nothing was changed. `chat import --undo RUN` takes one of them out.\n";
    Ok(section("Runs, the newest last:", &lines) + closing)
}

fn run_line(run: &ImportRun, local_time: fn(Ts) -> String) -> String {
    let named = run.open_rooms.iter().take(ROOMS_NAMED_MAX);
    let mut rooms: Vec<String> = named.map(ToString::to_string).collect();
    if run.rooms > rooms.len() {
        rooms.push(format!("{} not named here", run.rooms - rooms.len()));
    }
    let first = local_time(run.first);
    let last = local_time(run.last);
    format!(
        "{}  messages: {}, from {first} to {last}; rooms: {}",
        run.id,
        run.messages,
        rooms.join(", ")
    )
}
