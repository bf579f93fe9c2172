//! `chat unread`.

use chat_protocol::{RoomRef, counted};
use clap::Args;
use serde_json::json;

use crate::cli::connection::context::Context;
use crate::cli::connection::script_client::SignIn;
use crate::cli::process::exit_error::{ExitError, print_output, usage_error};
use crate::cli::reading::options::{AppToken, Length, print_listing};
use crate::cli::settings::value_parsers::room;

const EXAMPLES: &str = "Examples:
  chat unread
  chat unread incidents --all
  chat unread --count";

/// Print your unread messages by room and thread, mentions first; they stay unread
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    /// Only this room, also if it is muted; `@name` for the conversation with a person
    #[arg(value_parser = room)]
    room: Option<RoomRef>,
    /// Print only the numbers, for a status bar
    #[arg(long, conflicts_with = "all")]
    count: bool,
    #[command(flatten)]
    length: Length,
}

pub(super) async fn run(context: &Context, asked: Arguments) -> Result<(), ExitError> {
    let usual = AppToken::default();
    if matches!(usual.sign_in(context)?, SignIn::App(_)) {
        return Err(usage_error(
            "an app has no unread messages, and CHAT_TOKEN_FILE is set; `chat tail ROOM` prints a room's newest ones",
        ));
    }
    let mut script = usual.connect("chat unread", context).await?;
    let mut reader = asked.length.reader(&mut script);
    if !asked.count {
        return print_listing(
            reader.unread(asked.room.as_ref(), None).await?,
            context.options.json,
            "--all",
        );
    }
    // This page begins after the last message, and so has only the numbers.
    let numbers = reader
        .unread_page(asked.room.as_ref(), u32::MAX as usize)
        .await?;
    let line = if context.options.json {
        json!({"unread": numbers.count, "mentions": numbers.mentions}).to_string()
    } else {
        format!(
            "{}{} unread, {}",
            numbers.count,
            if numbers.incomplete.is_empty() {
                ""
            } else {
                "+"
            },
            counted(numbers.mentions, "mention")
        )
    };
    print_output(&(line + "\n")).map(drop)
}
