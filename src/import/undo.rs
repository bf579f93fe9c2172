//! `chat import undo`: has the nodes take a run out again.

use chat_protocol::control::{ControlAnswer, ControlRequest};

use super::upload::{ProgressLine, other_version};
use crate::host::{ImportError, Node};

/// Returns once this node has removed the run. The other nodes follow.
pub async fn undo(node: &mut impl Node, run: String) -> Result<(), ImportError> {
    let request = ControlRequest::UndoImport {
        run,
        dry_run: false,
    };
    node.control(&request).await?;
    let progress = ProgressLine;
    progress.show("taking the messages out");
    loop {
        match node.control(&ControlRequest::ContinueUndo).await? {
            ControlAnswer::Undoing => {}
            ControlAnswer::Done => return Ok(()),
            _ => return Err(other_version()),
        }
    }
}
