//! `chat erase`: asks a node on this machine to erase a person.

use std::io::Write;

use chat_protocol::requests::{AnyFrame, ExtensionRequest};
use chat_protocol::text::clean;
use chat_protocol::{ErrorCode, ServerFrame};

use super::control_client::ControlClient;
use super::manage_people::local_time;
use crate::cli::args::EraseArgs;
use crate::cli::process::exit_error::{ExitError, failure};

pub(crate) async fn run(args: &EraseArgs) -> Result<(), ExitError> {
    let mut node = ControlClient::connect(args.shell.data.as_ref()).await?;
    let request = ExtensionRequest::Erase {
        user: args.name.clone(),
        confirm: Some(!args.dry_run),
    };
    let text = match node.ask_any(request.into()).await? {
        AnyFrame::Extension(answer) if args.shell.json => answer.encode(),
        AnyFrame::Extension(answer) => {
            let lines = answer.body.lines(local_time);
            let text: String = lines.iter().map(|line| clean(line, false) + "\n").collect();
            text.into_bytes()
        }
        AnyFrame::Released(ServerFrame::Error(error)) if error.code != ErrorCode::UnknownType => {
            return Err(failure(error.message));
        }
        AnyFrame::Released(_) => {
            return Err(failure(
                "the node has an older version: restart it with this one",
            ));
        }
    };
    // A closed pipe, as after `| head`, is no failure.
    let _ = std::io::stdout().write_all(&text);
    Ok(())
}
