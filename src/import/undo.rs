//! `chat import undo`: has the nodes take a run out again.

use chat_protocol::control::{answer, request};
use chat_protocol::requests::Either;

use super::upload::ProgressLine;
use crate::host::{ImportError, Node};

/// Returns once this node has removed the run. The other nodes follow.
pub async fn undo(node: &mut impl Node, run: String) -> Result<(), ImportError> {
    let request = request::UndoImport {
        run,
        dry_run: false,
    };
    node.control(request).await?;
    let progress = ProgressLine;
    progress.show("taking the messages out");
    while let Either::First(answer::Undoing {}) = node.control(request::ContinueUndo {}).await? {}
    Ok(())
}
