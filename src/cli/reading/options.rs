//! Chooses whether a command that reads or asks acts as the user or as an app, and prints what it has read.

use std::path::PathBuf;

use clap::Args;
use serde_json::Value;

use super::{LISTING_BYTES_MAX, Listing, Reader};
use crate::cli::connection::context::Context;
use crate::cli::connection::script_client::{ScriptClient, SignIn};
use crate::cli::output;
use crate::cli::output::message_format::escape_json;
use crate::cli::process::exit_error::{ExitError, print_output, usage_error};

#[derive(Debug, Default, Args)]
pub(crate) struct AppToken {
    /// Act as the app whose token is in this file (see `chat app create --read`) [default: $CHAT_TOKEN_FILE]
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(crate) struct Length {
    /// Print everything, and not only about 20 KB
    #[arg(long)]
    all: bool,
}

impl AppToken {
    pub(crate) fn sign_in(&self, context: &Context) -> Result<SignIn, ExitError> {
        if context.options.data.is_some() {
            return Err(usage_error(
                "this needs your account or an app's token, so choose the chat by --chat or --node",
            ));
        }
        let file = self
            .token_file
            .as_ref()
            .or(context.settings.token_file.as_ref());
        Ok(file.cloned().map_or(SignIn::Exact, SignIn::App))
    }

    pub(crate) async fn connect(
        &self,
        program: &'static str,
        context: &Context,
    ) -> Result<ScriptClient, ExitError> {
        let mut script =
            ScriptClient::connect(program, &context.settings.person, self.sign_in(context)?)
                .await?;
        script.outlast_restart().await?;
        Ok(script)
    }
}

impl Length {
    pub(crate) fn reader<'a>(&self, script: &'a mut ScriptClient) -> Reader<'a> {
        let bytes_max = if self.all {
            usize::MAX
        } else {
            LISTING_BYTES_MAX
        };
        Reader {
            script,
            reads_private: true,
            bytes_max,
            shows_state: false,
        }
    }
}

/// `option` is the one that prints what the listing has left out.
pub(crate) fn print_listing(
    listing: Listing,
    as_json: bool,
    option: &str,
) -> Result<(), ExitError> {
    if as_json {
        print_output(&(escape_json(&Value::from(listing.json).to_string()) + "\n"))?;
    } else {
        print_output(&listing.transcript)?;
    }
    listing.notes.iter().for_each(|note| output::advise(note));
    if let Some(rest) = listing.rest {
        output::advise(&format!("{} left out; {option} shows more.", rest.what));
    }
    Ok(())
}
