//! `chat send`: sends a text from the command line or standard input, and files.

mod delivery;
mod paging;
pub(super) mod recipient;
pub(crate) mod stdin;
mod texts;
mod upload;
mod warnings;

use std::path::PathBuf;
use std::time::Duration;

use chat_markup::signed_mentions;
use chat_protocol::files::FileLink;
use chat_protocol::message_link::link_to;
use chat_protocol::{MessageId, RoomRef, request};
use clap::Args;
use encoding_rs::Encoding;
use serde_json::json;
use tokio::time::timeout;

pub(crate) use self::delivery::{Outgoing, deliver, report_uncalled, store, store_change};
pub(crate) use self::texts::{guard_bots, into_messages};
use self::texts::{is_markdown, read_text};
use crate::cli::connection::asking::Ask;
use crate::cli::connection::requests::parse_message;
use crate::cli::connection::script_client::{ScriptClient, SignIn};
use crate::cli::connection::trial_check::check_not_meant_for_team;
use crate::cli::process::exit_error::{
    ExitError, failure, print_notice, print_output, usage_error,
};
use crate::cli::reading::printed_id;
use crate::cli::settings::shared_options::{Common, Person};
use crate::cli::settings::value_parsers::{file_link, parse_encoding, room};

const PROGRAM: &str = "chat send";

/// The program gives up if no node has stored the message within this time, which includes any failover to other nodes.
pub(super) const SEND_TIMEOUT: Duration = Duration::from_secs(30);

const UNCALLED_TIMEOUT: Duration = Duration::from_secs(2);

/// Send one message, and exit once it is stored
///
/// Standard input from a program is shown unchanged: as a code block, unless it is a single line without columns
/// or Markdown signs.
/// TEXT is Markdown, as in the clients. A text over 4,000 characters becomes several messages.
/// The room must exist. Only in an open chat, '#name' or --room creates it.
#[derive(Debug, Args)]
pub struct Send {
    #[command(flatten)]
    pub person: Person,
    /// Send as the app whose token is in this file (see `chat app`)
    #[arg(long, value_name = "FILE", conflicts_with = "name")]
    pub token_file: Option<PathBuf>,
    /// The room; `@name` for a person
    #[arg(long, value_name = "ROOM", value_parser = room)]
    pub room: RoomRef,
    /// The message; without it, or with `-`, standard input
    #[arg(value_name = "TEXT | -", allow_hyphen_values = true)]
    pub text: Option<String>,
    /// Standard input is Markdown
    #[arg(long)]
    pub markdown: bool,
    /// TEXT is not Markdown: show it unchanged
    #[arg(long)]
    pub plain: bool,
    /// Encoding of standard input [default: UTF-8, UTF-16 with a byte order mark, or the locale's]
    #[arg(long, value_name = "ENCODING", value_parser = parse_encoding)]
    pub encoding: Option<&'static Encoding>,
    #[command(flatten)]
    pub common: Common,
    #[arg(skip)]
    pub room_source: RoomSource,
    /// Attach this file, or with `-` standard input; repeatable. TEXT is then optional
    #[arg(long, value_name = "FILE")]
    pub file: Vec<PathBuf>,
    /// Attach a copy of the file of another message; repeatable
    #[arg(long, value_name = "LINK", value_parser = file_link)]
    pub forward: Vec<FileLink>,
    /// The name of the file from standard input, or of the only file
    #[arg(long, value_name = "NAME", requires = "file")]
    pub file_name: Option<String>,
    /// Keep the metadata of photos and videos, such as where they were recorded
    #[arg(long)]
    pub original: bool,
    /// Page the people and groups that the text names, until one of them acknowledges it. The exit code is 1 if one of them cannot be paged
    #[arg(long)]
    page: bool,
    /// Like --page, but a variable or the configuration file can set it too
    #[arg(long, hide = true)]
    urgent: bool,
    /// Reply in the thread of this message, which is in the same room
    #[arg(long, value_name = "LINK | ID", value_parser = parse_message)]
    pub reply_to: Option<MessageId>,
    /// Print the new message's id
    #[arg(long)]
    pub print_id: bool,
    /// Print the new message's id and URL as JSON
    #[arg(long = "json", id = Send::JSON)]
    pub json: bool,
}

impl Send {
    /// The id of `--json`. A variable or setting of that name is meant for `chat tail`, and must not make `send` print.
    pub(crate) const JSON: &str = "send_json";

    fn is_page(&self) -> bool {
        self.page || self.urgent
    }
}

/// Says how `chat send` was told its room.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum RoomSource {
    /// `--room`, or a first argument with `#`.
    #[default]
    Explicit,
    /// A first argument without `#`, with which a person or a private room may be meant.
    BareName,
    /// `$CHAT_ROOM` or the configuration file.
    Setting,
}

pub(crate) async fn run(args: &Send) -> Result<(), ExitError> {
    let files = upload::open_all(args)?;
    let has_files = !files.is_empty() || !args.forward.is_empty();
    let mut texts = if !has_files || args.text.is_some() {
        let text = read_text(args)?;
        let is_argument = args.text.as_ref().is_some_and(|text| text != "-");
        into_messages(&text, is_argument, is_markdown(args), args.is_page())
    } else {
        Vec::new()
    };
    if texts.is_empty() && !has_files {
        return Err(nothing_to_send());
    }
    let has_unread_input = warnings::has_unread_input(args).await;
    if args.room_source == RoomSource::Setting && (has_files || has_unread_input) {
        reject_room_as_text(args)?;
    }
    if has_unread_input {
        print_notice(PROGRAM, warnings::UNREAD_INPUT);
    }
    let sign_in = args.token_file.clone().map_or(SignIn::Brief, SignIn::App);
    let mut script = ScriptClient::connect(PROGRAM, &args.person, sign_in).await?;
    script.outlast_restart().await?;
    check_not_meant_for_team(&mut script, &args.person).await?;
    check_room(&mut script, &args.room, args.room_source).await?;
    if (!is_markdown(args) || texts.len() > 1)
        && texts
            .iter()
            .any(|text| !signed_mentions(text.as_str()).is_empty())
    {
        guard_bots(&mut script, &mut texts).await?;
    }
    upload::check_links(&mut script, args, &texts).await?;
    let mut last_nonce = None;
    if has_files {
        last_nonce = Some(upload::attach(&mut script, args, &files, &mut texts).await?);
    }
    let outgoing = Outgoing {
        texts,
        last_nonce,
        reply_to: args.reply_to.clone(),
        is_urgent: args.is_page(),
    };
    let mut delivered = deliver(&mut script, &args.room, outgoing, &mut print_warning).await;
    if let Ok(id) = &delivered {
        delivered = print_result(&mut script, id, args)
            .await
            .map(|()| id.clone());
    }
    script.client.close().await;
    delivered.map(drop)
}

pub(crate) fn print_warning(warning: String) {
    print_notice(PROGRAM, &warning);
}

async fn print_result(
    script: &mut ScriptClient,
    id: &MessageId,
    args: &Send,
) -> Result<(), ExitError> {
    if args.json {
        let result = json!({"id": printed_id(id), "url": link_of(script, id).await});
        print_output(&format!("{result}\n"))?;
    } else if args.print_id {
        print_output(&format!("{}\n", printed_id(id)))?;
    }
    Ok(())
}

/// Returns `None` if no bridge has told the nodes the web app's address.
pub(crate) async fn link_of(script: &mut ScriptClient, id: &MessageId) -> Option<String> {
    let team = timeout(UNCALLED_TIMEOUT, script.ask(request::Team {})).await;
    let url = team.ok()?.ok()?.ok()?.url?;
    Some(link_to(Some(&url.parse().ok()?), id))
}

/// If a setting names the room, the only argument is the text. So `chat send @bo --file plan.pdf` would publish the file.
fn reject_room_as_text(args: &Send) -> Result<(), ExitError> {
    let is_room = |text: &&String| text.starts_with(['@', '&', '#']) && !text.contains(' ');
    match args.text.as_ref().filter(is_room) {
        None => Ok(()),
        Some(text) => Err(usage_error(format!(
            "not sent: a setting names the room {room}, so {text} would be the text. Write --room '{text}' to send there, or else --room '{room}'",
            room = args.room
        ))),
    }
}

/// Call this before anything is uploaded or sent.
pub(crate) async fn check_room(
    script: &mut ScriptClient,
    room: &RoomRef,
    source: RoomSource,
) -> Result<(), ExitError> {
    let checking = recipient::check_room(script, room, source);
    let checked = timeout(SEND_TIMEOUT, checking).await;
    checked.map_err(|_| failure("no node answers any more; nothing was sent"))?
}

pub(crate) fn nothing_to_send() -> ExitError {
    failure("there is nothing to send: the text is empty")
}
