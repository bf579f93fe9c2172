//! `chat import --undo` and `chat claim`.

use crate::cli::admin::control_client::ControlClient;
use crate::cli::admin::printing::local_time;
use crate::cli::admin::{claim, import};
use crate::cli::args::{ClaimArgs, ClaimOptions, UndoImport};
use crate::cli::commands::import::CLAIM_JOINED;
use crate::cli::commands::prompt;
use crate::cli::process::exit_error::{ExitError, print_output};

pub(crate) async fn undo(args: &UndoImport, is_confirmed: bool) -> Result<(), ExitError> {
    // The node closes a connection that was idle during a long prompt.
    let connect = || ControlClient::connect(args.data.as_ref());
    let Some(run) = &args.run else {
        let list = chat_import::undo::list(&mut connect().await?, local_time).await;
        return print_output(&list.map_err(import::exit_error)?).map(drop);
    };
    if !args.dry_run && !is_confirmed {
        let counts = chat_import::undo::undo(&mut connect().await?, run, true).await;
        let counts = counts.map_err(import::exit_error)?;
        let effects = Vec::from_iter(counts.lines().map(str::to_owned));
        prompt::confirm(&effects, "Undo the import", true).await?;
    }
    let text = chat_import::undo::undo(&mut connect().await?, run, args.dry_run).await;
    print_output(&text.map_err(import::exit_error)?).map(drop)
}

pub(crate) async fn claim(
    args: &ClaimArgs,
    options: &ClaimOptions,
    is_confirmed: bool,
) -> Result<(), ExitError> {
    if options.joined && !is_confirmed {
        prompt::confirm(&[CLAIM_JOINED.to_owned()], "Continue", true).await?;
    }
    claim::run(args, options).await
}
