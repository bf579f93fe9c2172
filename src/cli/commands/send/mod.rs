//! `chat send`: sends a text from the command line or standard input, and files.

pub(super) mod recipient;
pub(crate) mod stdin;
mod upload;
mod warnings;

use std::collections::BTreeSet;
use std::io::IsTerminal;
use std::path::PathBuf;
use std::time::Duration;

use chat_client::ClientEvent;
use chat_markup::{fold_name, signed_mentions, without_bot_mentions};
use chat_protocol::files::FileLink;
use chat_protocol::message_link::link_to;
use chat_protocol::outgoing_text::{messages, verbatim};
use chat_protocol::printed::printed;
use chat_protocol::{
    ClientFrame, ErrorCode, MessageId, Nonce, RoomRef, ServerFrame, Text, request,
};
use clap::Args;
use encoding_rs::Encoding;
use serde_json::json;
use tokio::time::timeout;

use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::requests::{ask_in_time, enter, fetch, find_message, parse_message};
use crate::cli::connection::script_client::{ScriptClient, SignIn};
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
    pub urgent: bool,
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
        into_messages(&text, is_argument, is_markdown(args), args.urgent)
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
        is_urgent: args.urgent,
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

/// Plain text often quotes other people, as the title of a commit does, so it must not command a bot. Neither must a part of a text.
pub(crate) async fn guard_bots(
    script: &mut ScriptClient,
    texts: &mut [Text],
) -> Result<(), ExitError> {
    let asked = timeout(SEND_TIMEOUT, script.ask(request::Bots {})).await;
    let answer = asked.map_err(|_| failure("no node answers any more; nothing was sent"))??;
    let bots = answer.map_err(refused)?.names;
    let notice = match texts.len() {
        1 => "plain or piped text mentions no bot; to give a bot a command, use --markdown",
        _ => {
            "a text that is split into several messages mentions no bot, which would get only a part; send it as a file"
        }
    };
    for text in texts {
        let guarded = without_bot_mentions(text.as_str(), &bots);
        if guarded != text.as_str() {
            print_notice(PROGRAM, notice);
            *text = Text::parse(&guarded).map_err(failure)?;
        }
    }
    Ok(())
}

pub(crate) fn nothing_to_send() -> ExitError {
    failure("there is nothing to send: the text is empty")
}

/// The messages of one text.
#[derive(Default)]
pub(crate) struct Outgoing {
    pub texts: Vec<Text>,
    /// The nonce of a last message with files.
    pub last_nonce: Option<Nonce>,
    pub reply_to: Option<MessageId>,
    /// Only the first text can be urgent.
    pub is_urgent: bool,
}

/// Sends the texts one after the other, and returns the id of the first.
pub(crate) async fn deliver(
    script: &mut ScriptClient,
    room: &RoomRef,
    mut outgoing: Outgoing,
    warn: &mut dyn FnMut(String),
) -> Result<MessageId, ExitError> {
    script.warn_of_unfit_server();
    let mut is_new = false;
    if let Some(id) = &outgoing.reply_to {
        enter(script, room).await?;
        check_is_in_room(script, room, id).await?;
    } else if !room.is_direct() {
        let asked = timeout(SEND_TIMEOUT, script.room_exists(room)).await;
        let lost = || failure("no node answers any more; nothing was sent");
        is_new = !asked.map_err(|_| lost())??;
        script.client.join(room.clone(), Some(1)).map_err(failure)?;
    }
    let sender = script.session().await?.1.user;
    let unpaged = names_that_page_nobody(&outgoing.texts, &sender);
    let count = outgoing.texts.len();
    let mut first = None;
    let mut mentioning = Vec::new();
    for (number, text) in (1..).zip(outgoing.texts) {
        let has_mentions = !signed_mentions(text.as_str()).is_empty();
        let nonce = outgoing.last_nonce.take_if(|_| number == count);
        let id = store(script, room, text, nonce, outgoing.reply_to.as_ref()).await?;
        if has_mentions {
            mentioning.push(id.clone());
        }
        first = first.or(Some(id));
    }
    let first = first.ok_or_else(nothing_to_send)?;
    if is_new {
        script.report_new_room(room).await;
        let name = room.to_string();
        let asked = timeout(UNCALLED_TIMEOUT, recipient::other_meanings(script, &name)).await;
        for meaning in asked.into_iter().flatten().flatten() {
            warn(format!("everybody can read that room; write {meaning}"));
        }
    }
    if !outgoing.is_urgent {
        report_uncalled(script, mentioning, warn).await;
        return Ok(first);
    }
    let paged = make_urgent(script, first.clone()).await;
    // A direct page is for the whole conversation, whomever its text names.
    if paged.is_err() || room.is_direct() {
        report_uncalled(script, mentioning, warn).await;
    }
    paged?;
    let reasons = if room.is_direct() {
        Vec::new()
    } else {
        unpaged
    };
    check_all_paged(script, room, &first, reasons).await?;
    Ok(first)
}

/// Returns a sentence for each name that a page would leave out wherever it is sent.
fn names_that_page_nobody(texts: &[Text], sender: &str) -> Vec<String> {
    let mut mentions = texts.iter().map(|text| signed_mentions(text.as_str()));
    let paged = mentions.next().unwrap_or_default();
    let mut reasons = Vec::new();
    if paged
        .iter()
        .flatten()
        .any(|name| *name == fold_name(sender))
    {
        reasons.push(format!("@{sender} is the sender"));
    }
    let late = mentions
        .flatten()
        .filter(|readings| !paged.contains(readings));
    for name in BTreeSet::from_iter(late.filter_map(|mut readings| readings.pop())) {
        reasons.push(format!(
            "@{name} is not in the first message of this long text"
        ));
    }
    reasons
}

/// Fails if the page has left out somebody whom it names. `reasons` has those that the sender knows itself.
async fn check_all_paged(
    script: &mut ScriptClient,
    room: &RoomRef,
    id: &MessageId,
    mut reasons: Vec<String>,
) -> Result<(), ExitError> {
    let found = reasons_of_node(script, room, id).await;
    reasons.extend(found.map_err(|_| {
        failure("sent as a page, but no node has confirmed that it reaches everybody whom it names")
    })?);
    if reasons.is_empty() {
        return Ok(());
    }
    Err(failure(format!(
        "sent as a page, but not to everybody: {}",
        reasons.join("; ")
    )))
}

/// Returns a sentence for each person or group that the page does not reach.
async fn reasons_of_node(
    script: &mut ScriptClient,
    room: &RoomRef,
    id: &MessageId,
) -> Result<Vec<String>, ExitError> {
    let mut uncalled = Vec::new();
    if !room.is_direct() {
        uncalled = fetch(script, request::Uncalled { id: id.clone() })
            .await?
            .words;
    }
    let answer = ask_in_time(script, request::Unreached { id: id.clone() }).await?;
    let mut unreached = match answer {
        // A node of 0.7.0 does not know this request.
        Err(refusal) if refusal.code == ErrorCode::UnknownType => Vec::new(),
        answer => answer.map_err(refused)?.names,
    };
    unreached.retain(|name| uncalled.iter().all(|word| fold_name(&word.word) != *name));
    let unreached = unreached.iter().map(|name| {
        format!("nothing rings for @{name}, who is offline without a notification device, or has silenced pages")
    });
    Ok(uncalled
        .into_iter()
        .map(|word| word.text)
        .chain(unreached)
        .collect())
}

/// A node takes a reply to any id, because that message may still be on its way. An app that only sends cannot check.
async fn check_is_in_room(
    script: &mut ScriptClient,
    room: &RoomRef,
    id: &MessageId,
) -> Result<(), ExitError> {
    let asked = request::Thread {
        room: room.clone(),
        id: id.clone(),
        after: None,
    };
    if !ask_in_time(script, asked)
        .await?
        .is_err_and(|refusal| refusal.code == ErrorCode::NoSuchMessage)
    {
        return Ok(());
    }
    let (other, _) = find_message(script, id).await?;
    Err(failure(format!(
        "not sent: that message is in {other}, and a reply goes to the same room"
    )))
}

/// Sends one message to a room that the client has joined, and waits until a node has stored it.
pub(super) async fn store(
    script: &mut ScriptClient,
    room: &RoomRef,
    text: Text,
    nonce: Option<Nonce>,
    reply_to: Option<&MessageId>,
) -> Result<MessageId, ExitError> {
    let send = ClientFrame::Send {
        room: room.clone(),
        text,
        nonce,
        reply_to: reply_to.cloned(),
        after: None,
    };
    let nonce = script.client.write(send).map_err(failure)?;
    let mut course = SendProgress::default();
    let stored = wait_until_stored(script, room, &nonce, &mut course);
    let in_time = timeout(SEND_TIMEOUT, stored).await;
    in_time.map_err(|_| timeout_error(&course))?
}

/// The messages are stored, so a node that is too slow for this question is no failure.
pub(super) async fn report_uncalled(
    script: &mut ScriptClient,
    ids: Vec<MessageId>,
    warn: &mut dyn FnMut(String),
) {
    let asking = async {
        for id in ids {
            if let Ok(Ok(uncalled)) = script.ask(request::Uncalled { id }).await {
                uncalled.words.into_iter().for_each(|word| warn(word.text));
            }
        }
    };
    let _ = timeout(UNCALLED_TIMEOUT, asking).await;
}

async fn make_urgent(script: &mut ScriptClient, id: MessageId) -> Result<(), ExitError> {
    let asking = script.ask(request::Urgent {
        id,
        on: None,
        continued: None,
    });
    let why = match timeout(SEND_TIMEOUT, asking).await {
        Ok(Ok(Err(error))) => error.message,
        Ok(answer) => return answer.map(drop),
        Err(_) => "no node answers any more".to_owned(),
    };
    Err(failure(format!("sent, but not as urgent: {why}")))
}

fn read_text(args: &Send) -> Result<String, ExitError> {
    if let Some(text) = args.text.clone().filter(|text| text != "-") {
        return Ok(text);
    }
    if std::io::stdin().is_terminal() {
        print_notice(PROGRAM, "type the message, and end it with Ctrl-D");
    }
    stdin::read(args.encoding)
}

/// Converts and splits a text, and prints its warnings. `is_argument` is false for standard input.
pub(crate) fn into_messages(
    text: &str,
    is_argument: bool,
    is_markdown: bool,
    is_urgent: bool,
) -> Vec<Text> {
    // Within a block of code, the names would notify nobody.
    let keeps_names = is_urgent && !is_markdown && text.starts_with('@');
    let texts = messages(&match text.split_once('\n').filter(|_| keeps_names) {
        Some((names, rest)) => {
            format!("{}\n{}", as_markdown(names, true), as_markdown(rest, false))
        }
        None => as_markdown(text, is_markdown),
    });
    let option = warnings::option_in_text(text).filter(|_| is_argument);
    let name = warnings::name_in_code_block(text, &texts).filter(|_| !is_markdown);
    for warning in option.into_iter().chain(name) {
        print_notice(PROGRAM, &warning);
    }
    texts
}

/// By default, text that the user has typed is Markdown, and piped input is not.
fn is_markdown(args: &Send) -> bool {
    match args.text.as_deref() {
        None | Some("-") => args.markdown || std::io::stdin().is_terminal(),
        Some(_) => !args.plain,
    }
}

/// Converts a text that is not Markdown so that it looks as in a terminal.
fn as_markdown(text: &str, is_markdown: bool) -> String {
    if is_markdown {
        printed(text).into_owned()
    } else {
        verbatim(text)
    }
}

/// The errors so far. The program reports them if the time runs out.
#[derive(Debug, Default)]
struct SendProgress {
    /// Why a node refused a message, in the node's words.
    last_error: Option<String>,
    /// Why the connection was lost.
    disconnect_reason: Option<String>,
}

async fn wait_until_stored(
    script: &mut ScriptClient,
    room: &RoomRef,
    nonce: &Nonce,
    course: &mut SendProgress,
) -> Result<MessageId, ExitError> {
    loop {
        match script.next_event().await? {
            ClientEvent::Sent(sent) if sent.nonce == *nonce => return Ok(sent.id),
            ClientEvent::PutOff { error, .. } => course.last_error = Some(error.message),
            ClientEvent::Frame(response) => report_successor(&response.frame),
            ClientEvent::Offline { reason, .. } => course.disconnect_reason = Some(reason),
            ClientEvent::Online { .. } => course.disconnect_reason = None,
            ClientEvent::Failed {
                nonce: failed_nonce,
                error,
            } if failed_nonce == *nonce => {
                if error.code == ErrorCode::NoSuchUser {
                    return Err(recipient::unknown_user(script, room).await);
                }
                return Err(failure(format!("not sent: {}", error.message)));
            }
            _ => {}
        }
    }
}

/// Prints the recipient's new name if the message was addressed to a guest who has since moved to another account. The
/// recipient still gets the message.
fn report_successor(frame: &ServerFrame) {
    if let ServerFrame::Successor { .. } = frame {
        for line in frame.lines(|_| String::new()) {
            print_notice(PROGRAM, &line);
        }
    }
}

/// Returns the error for a message that was not acknowledged in time. If a node has refused the message, the error
/// quotes that refusal, which is more informative than a connection error.
fn timeout_error(course: &SendProgress) -> ExitError {
    let reason = course
        .last_error
        .as_ref()
        .or(course.disconnect_reason.as_ref());
    let reason = reason.map_or_else(String::new, |reason| format!(" ({reason})"));
    failure(format!(
        "no node has acknowledged the message within {} s{reason}; it may have been stored",
        SEND_TIMEOUT.as_secs()
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_leaves_out_its_sender_and_the_names_after_its_first_message() {
        let unpaged = |texts: &[&str]| {
            let texts = Vec::from_iter(texts.iter().map(|text| Text::parse(text).unwrap()));
            names_that_page_nobody(&texts, "Ann").join("; ")
        };
        assert_eq!(unpaged(&["@bo db2 is down", "@bo see above"]), "");
        assert_eq!(unpaged(&["@ann @bo db2 is down"]), "@Ann is the sender");
        assert!(unpaged(&["@bo db2 is down", "cc @cy"]).starts_with("@cy is not in the first"));
    }

    #[test]
    fn when_chat_send_times_out_the_error_gives_the_last_known_reason() {
        let full = || Some("the disk is full".to_owned());
        let reset = || Some("connection reset".to_owned());
        for (refused, lost, why) in [
            (None, None, "within 30 s; it may"),
            (None, reset(), "within 30 s (connection reset); it may"),
            (full(), reset(), "within 30 s (the disk is full); it may"),
        ] {
            let course = SendProgress {
                last_error: refused,
                disconnect_reason: lost,
            };
            let ExitError::Failed(line) = timeout_error(&course) else {
                panic!("it has failed");
            };
            assert!(line.contains(why), "{line}");
        }
    }
}
