//! `chat export`: writes the messages of rooms to standard output, to read them or to take them to another chat.

mod all;
mod files;
mod formats;
mod markdown;
mod operator;
mod timelines;

use std::collections::HashSet;
use std::io::{self, BufWriter, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use chat_client::Command;
use chat_node::store::file_folder::FileFolder;
use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::server::{Message, RoomInfo};
use chat_protocol::{
    ClientFrame, ErrorCode, HistoryRange, RoomName, RoomRef, ServerFrame, Ts, request,
};
use clap::{Args, ValueEnum};
use tokio::time::sleep;

use self::files::{FileExport, FileSource};
use self::formats::ExportWriter;
use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::catch_up;
use crate::cli::connection::script_client::{ScriptClient, SignIn};
use crate::cli::connection::target::operator_folder;
use crate::cli::output::private_output::keep_output_private;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};
use crate::cli::settings::shared_options::{Common, Person};
use crate::cli::settings::value_parsers::{date, room};

const PROGRAM: &str = "chat export";

/// The delay before retrying a request that a node cannot answer yet, unless the node specifies a delay.
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// Export the messages of rooms, to read them or to take them elsewhere
///
/// Without --room, exports all rooms that you can read, but no direct conversations.
/// Pages come with their timelines, except in the operator's exports.
#[derive(Debug, Args)]
pub struct Export {
    #[command(flatten)]
    pub person: Person,
    /// Only this room; repeatable; `@name` for the conversation with a person
    #[arg(long, value_name = "ROOM", value_parser = room)]
    pub room: Vec<RoomRef>,
    /// Only messages from this day on, such as 2026-11-01
    #[arg(long, value_name = "DATE", value_parser = date)]
    pub since: Option<Ts>,
    /// JSON lines as in the protocol, or a document to read
    #[arg(long, value_enum, default_value_t = ExportFormat::Json)]
    pub format: ExportFormat,
    #[command(flatten)]
    pub common: Common,
    /// As the operator: write the whole chat into this ZIP file, in Slack's export format, with people, private rooms,
    /// direct messages and files. The audit log shows it
    #[arg(long = "all", id = Export::ALL, value_name = "FILE", conflicts_with_all = ["room", "since", "format", "files_folder"])]
    pub all: Option<PathBuf>,
    /// Save the files of the messages in this folder; HTML and Markdown then link there
    #[arg(long = "files", value_name = "DIR")]
    pub files_folder: Option<PathBuf>,
    /// As the operator, without signing in: export the public rooms of the node with this data folder
    #[arg(long = "data", id = Export::DATA, value_name = "DIR")]
    pub data: Option<PathBuf>,
}

impl Export {
    /// The id of `--data`, which no variable sets: a `$CHAT_DATA` for other commands would change whose export it is.
    pub(crate) const DATA: &str = "export_data";

    /// No variable sets `--all` either.
    pub(crate) const ALL: &str = "export_all";
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ExportFormat {
    Json,
    Markdown,
    Html,
}

/// The way on which an export reads the chat.
enum Reader {
    Session(Box<ScriptClient>),
    /// The socket in this data folder, and the name by which it knows each of the rooms.
    Operator(PathBuf, Vec<RoomName>),
}

pub(crate) async fn run(args: &Export) -> Result<(), ExitError> {
    if let Some(path) = &args.all {
        if !args.person.node.is_empty() && args.data.is_none() {
            return Err(failure(
                "--all works only on a node's machine: leave out --node, or name the node by --data DIR",
            ));
        }
        return export_all(path, &operator_folder(args.data.as_ref())?).await;
    }
    let mut reader = connect(args).await?;
    let rooms = match &mut reader {
        Reader::Session(script) => choose_rooms(script, args).await?,
        Reader::Operator(data, names) => {
            let rooms;
            (*names, rooms) = operator::choose_rooms(data, &args.room).await?;
            rooms
        }
    };
    keep_output_private();
    let mut writer = ExportWriter::new(args.format, BufWriter::new(io::stdout().lock()));
    let mut files = None;
    if let Some(folder) = &args.files_folder {
        let source = match &mut reader {
            Reader::Session(script) => FileSource::of_session(script, &args.person).await?,
            Reader::Operator(data, _) => FileSource::Disk(FileFolder::in_data(data)),
        };
        files = Some(FileExport::begin(source, folder)?);
        writer.files_folder = Some(folder.clone());
    }
    let written = write_rooms(&mut reader, &rooms, args.since, &mut writer, &mut files).await;
    if let Reader::Session(script) = reader {
        script.client.close().await;
    }
    match written {
        // The program that reads the output has closed the pipe, as `head` does. This is no error.
        Err(ExportError::Output(error)) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        Err(ExportError::Output(error)) => Err(failure(format!("cannot write: {error}"))),
        Err(ExportError::Chat(error)) => Err(error),
        Ok(messages) => {
            let rooms = rooms.len();
            print_notice(PROGRAM, &format!("rooms: {rooms}, messages: {messages}"));
            files.map_or(Ok(()), FileExport::finish)
        }
    }
}

/// Writes even an incomplete export, because this may be the last machine.
async fn export_all(path: &Path, data: &PathBuf) -> Result<(), ExitError> {
    let stuck = catch_up::wait_for_local_node(PROGRAM, data).await?;
    let why = stuck.or(catch_up::why_incomplete(data).await);
    let incomplete = why.map(|why| format!("the export may be incomplete: {why}"));
    match (all::run(path, data).await, incomplete) {
        (Ok(()), Some(text)) => Err(failure(text)),
        (Err(error), Some(text)) => {
            print_notice(PROGRAM, &text);
            Err(error)
        }
        (result, None) => result,
    }
}

/// Signs in. If a node of this machine refuses that, its operator needs no account.
async fn connect(args: &Export) -> Result<Reader, ExitError> {
    let data = match &args.data {
        Some(named) => operator_folder(Some(named))?,
        None => {
            let mut script = ScriptClient::connect(PROGRAM, &args.person, SignIn::Exact).await?;
            let Err(refusal) = script.session().await else {
                return Ok(Reader::Session(Box::new(script)));
            };
            let own = operator::data_of_node_at(&script.current_address);
            // A member expects their private rooms too, which the operator's export lacks.
            let address = std::slice::from_ref(&script.current_address);
            let is_member = script.identity.is_member_at(address);
            let is_meant = args.person.name.is_none() && !is_member && !script.stop.is_cancelled();
            own.filter(|_| is_meant).ok_or(refusal)?
        }
    };
    let notice =
        "exporting as the operator: the public rooms, without private rooms and direct messages";
    print_notice(PROGRAM, notice);
    catch_up::warn_if_incomplete(PROGRAM, "the export", &data).await;
    Ok(Reader::Operator(data, Vec::new()))
}

enum ExportError {
    Chat(ExitError),
    Output(io::Error),
}

impl From<ExitError> for ExportError {
    fn from(error: ExitError) -> ExportError {
        ExportError::Chat(error)
    }
}

impl From<io::Error> for ExportError {
    fn from(error: io::Error) -> ExportError {
        ExportError::Output(error)
    }
}

/// Returns the rooms named on the command line. The default is all rooms that the user can read, except direct
/// conversations.
async fn choose_rooms(
    script: &mut ScriptClient,
    args: &Export,
) -> Result<Vec<RoomInfo>, ExitError> {
    let list = all_rooms(script).await?;
    if args.room.is_empty() {
        let is_direct = |room: &RoomInfo| room.room.starts_with('@');
        return Ok(list.into_iter().filter(|room| !is_direct(room)).collect());
    }
    let mut chosen = Vec::new();
    for room in &args.room {
        let label = label_of(script, room).await?;
        match list.iter().find(|info| Some(&info.room) == label.as_ref()) {
            Some(info) => chosen.push(info.clone()),
            None => {
                let meant = script.suggest_room(room).await;
                return Err(failure(format!("there is no room {room}{meant}")));
            }
        }
    }
    Ok(chosen)
}

/// Asks the node under which name it lists the room. It knows other spellings, former names, and rooms that have become
/// private.
async fn label_of(script: &mut ScriptClient, room: &RoomRef) -> Result<Option<String>, ExitError> {
    let range = HistoryRange::Newest;
    let limit = Some(1);
    let history = request::History {
        room: room.clone(),
        range,
        limit,
    };
    let mut node = Patient(script);
    match node.ask(history).await? {
        Ok(page) => return Ok(Some(page.room)),
        Err(error) if error.code == ErrorCode::NotInRoom => {}
        _ => return Ok(None),
    }
    let join = request::Join {
        room: room.clone(),
        since: None,
        limit,
        short_read: false,
    };
    let label = node.ask(join).await?.map_err(refused)?.room;
    let _ = node.ask(request::Leave { room: room.clone() }).await?;
    // A session keeps the name by which it has joined, but the counts of a room that it has left have the present one.
    let unread = request::Unread {
        room: Some(room.clone()),
        ..Default::default()
    };
    let counted = node
        .ask(unread)
        .await?
        .ok()
        .and_then(|mut counts| counts.rooms.pop());
    Ok(Some(counted.map_or(label, |counts| counts.room)))
}

/// Returns all rooms and conversations that the user can read, the archived ones too.
async fn all_rooms(script: &mut ScriptClient) -> Result<Vec<RoomInfo>, ExitError> {
    let mut node = Patient(script);
    let active = node
        .ask_all_pages(request::ListRooms { after: None })
        .await?;
    let mut rooms = active.map_err(refused)?.rooms;
    let archived = node
        .ask_all_pages(request::ArchivedRooms { after: None })
        .await?;
    rooms.extend(archived.map_err(refused)?.rooms);
    Ok(rooms)
}

/// Writes all messages of the rooms from `since` on, and returns their number.
async fn write_rooms<W: Write>(
    reader: &mut Reader,
    rooms: &[RoomInfo],
    since: Option<Ts>,
    writer: &mut ExportWriter<W>,
    files: &mut Option<FileExport>,
) -> Result<usize, ExportError> {
    let pages = match reader {
        Reader::Session(script) => timelines::page_ids(script, since).await?,
        Reader::Operator(..) => HashSet::new(),
    };
    writer.begin()?;
    let mut count = 0;
    for (nth, info) in rooms.iter().enumerate() {
        writer.begin_room(info)?;
        let room = RoomRef::parse(&info.room)
            .map_err(|refusal| failure(format!("{}: {}", info.room, refusal.message)))?;
        if let Reader::Session(script) = &*reader
            && !room.is_direct()
        {
            let joined = script.client.join(room.clone(), Some(1));
            joined.map_err(failure)?;
        }
        // The bound `after` is exclusive and `since` is inclusive, so `after` starts one microsecond earlier.
        let mut after = since.map_or(Ts(0), Ts::just_before);
        loop {
            let (messages, more) = match reader {
                Reader::Session(script) => load_page(script, &room, after).await?,
                Reader::Operator(data, names) => {
                    operator::load_page(data, &names[nth], after).await?
                }
            };
            for message in &messages {
                if let Some(files) = files {
                    files.save(message).await?;
                }
                let timeline = match reader {
                    Reader::Session(script) if pages.contains(&message.id) => {
                        timelines::load(script, &room, message).await?
                    }
                    _ => Vec::new(),
                };
                writer.message(message, &timeline)?;
            }
            count += messages.len();
            match messages.last() {
                Some(last) if more => after = last.ts,
                _ => break,
            }
        }
        writer.end_room()?;
        // Leaves the room, because a session can be in only a limited number of rooms.
        if let Reader::Session(script) = reader {
            let leave = Command::Leave { room };
            script.client.command(leave).map_err(failure)?;
        }
    }
    writer.end()?;
    Ok(count)
}

/// Returns a page of the room's history: the oldest messages after the time `after`, and whether more follow.
async fn load_page(
    script: &mut ScriptClient,
    room: &RoomRef,
    after: Ts,
) -> Result<(Vec<Message>, bool), ExitError> {
    let question = request::History {
        room: room.clone(),
        range: HistoryRange::After(after),
        limit: Some(HISTORY_MAX),
    };
    let page = Patient(script).ask(question).await?.map_err(refused)?;
    Ok((page.messages, page.more))
}

/// A session that repeats a request while the node refuses it only for the moment.
struct Patient<'a>(&'a mut ScriptClient);

impl Ask for Patient<'_> {
    async fn exchange(&mut self, request: ClientFrame) -> Result<ServerFrame, ExitError> {
        loop {
            match self.0.exchange(request.clone()).await? {
                ServerFrame::Error(error) if error.code.is_passing() => {
                    let wait = error.retry_after_ms.map(Duration::from_millis);
                    sleep(wait.unwrap_or(RETRY_DELAY)).await;
                }
                answer => return Ok(answer),
            }
        }
    }
}
