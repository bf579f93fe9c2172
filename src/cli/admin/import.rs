//! `chat import` and `chat export --all`: gives the crate `chat-import` the node on this machine and the terminal.

use std::path::{Path, PathBuf};

use chat_import::{Host, Import, ImportError, Node};
use chat_protocol::control::{ControlAnswer, ControlRequest};
use tokio::signal::unix::{SignalKind, signal};

use super::control_client::ControlClient;
use crate::cli::process::exit_error::{ExitError, failure, print_notice, print_output};

pub(crate) async fn run(import: &Import, data: &PathBuf) -> Result<(), ExitError> {
    chat_import::run(import, &Shell(data))
        .await
        .map_err(exit_error)
}

/// A signal drops the export, and with it the unfinished file.
pub(crate) async fn export_all(path: &Path, data: &PathBuf) -> Result<(), ExitError> {
    let shell = Shell(data);
    let mut terminate = signal(SignalKind::terminate()).map_err(failure)?;
    tokio::select! {
        done = chat_import::export::run(path, data, &shell) => return done.map_err(exit_error),
        _ = tokio::signal::ctrl_c() => {}
        _ = terminate.recv() => {}
    }
    Err(failure(
        "the export was interrupted, and no file was written",
    ))
}

/// Has the node's data folder.
struct Shell<'a>(&'a PathBuf);

impl Host for Shell<'_> {
    async fn connect(&self) -> Result<impl Node, ImportError> {
        let connected = ControlClient::connect(Some(self.0)).await;
        connected.map_err(import_error)
    }

    fn print(&self, text: &str) -> Result<(), ImportError> {
        print_output(text).map(drop).map_err(import_error)
    }

    fn notice(&self, line: &str) {
        print_notice("chat", line);
    }
}

impl Node for ControlClient {
    async fn exchange(&mut self, request: ControlRequest) -> Result<ControlAnswer, ImportError> {
        let answer = self.exchange_control(request).await;
        answer.map_err(import_error)
    }
}

pub(crate) fn exit_error(error: ImportError) -> ExitError {
    match error {
        ImportError::Wrong(why) => ExitError::Wrong(why),
        ImportError::Failed(why) => ExitError::Failed(why),
    }
}

fn import_error(error: ExitError) -> ImportError {
    match error {
        ExitError::Usage(why) => ImportError::Wrong(why.to_string()),
        ExitError::Wrong(why) => ImportError::Wrong(why),
        ExitError::Failed(why) => ImportError::Failed(why),
        ExitError::Quietly => ImportError::Failed("the import has failed".to_owned()),
    }
}
