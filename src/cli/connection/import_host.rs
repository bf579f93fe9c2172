//! Gives the crate `chat-import` the node on this machine and the terminal, for `chat import` and `chat export --all`.

use std::path::PathBuf;

use chat_import::{Host, ImportError, Node};
use chat_protocol::control::{ControlAnswer, ControlRequest};

use super::control_client::ControlClient;
use crate::cli::process::exit_error::{ExitError, print_notice, print_output};

/// Has the node's data folder.
pub(crate) struct Shell<'a>(pub &'a PathBuf);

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
