//! `chat export`: writes the messages of rooms to standard output, to read them or to take them to another chat.

use std::io::{self, BufWriter, ErrorKind, Write};
use std::path::PathBuf;
use std::time::Duration;

use chat_client::Command;
use chat_node::store::file_folder::FileFolder;
use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::requests::{
    AnyFrame, AnyRequest, ExtensionBody, ExtensionFrame, ExtensionRequest, may_be_cut,
};
use chat_protocol::server::{Message, RoomInfo};
use chat_protocol::{ClientFrame, ErrorCode, HistoryRange, RoomName, RoomRef, ServerFrame, Ts};
use tokio::time::sleep;

use super::export_as_operator as operator;
use super::export_format::ExportWriter;
use super::files::export::{FileExport, FileSource};
use super::script_client::{ScriptClient, SignIn};
use crate::cli::args::{Export, ExportFiles};
use crate::cli::discovery::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};

const PROGRAM: &str = "chat export";

/// The delay before retrying a request that a node cannot answer yet, unless the node specifies a delay.
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// The way on which an export reads the chat.
enum Reader {
    Session(Box<ScriptClient>),
    /// The socket in this data folder, and the name by which it knows each of the rooms.
    Operator(PathBuf, Vec<RoomName>),
}

pub(crate) async fn run(args: &Export, options: &ExportFiles) -> Result<(), ExitError> {
    let mut reader = connect(args, options).await?;
    let rooms = match &mut reader {
        Reader::Session(script) => choose_rooms(script, args).await?,
        Reader::Operator(data, names) => {
            let rooms;
            (*names, rooms) = operator::choose_rooms(data, &args.room).await?;
            rooms
        }
    };
    let mut writer = ExportWriter::new(args.format, BufWriter::new(io::stdout().lock()));
    let mut files = None;
    if let Some(folder) = &options.files_folder {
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

/// Signs in. If a node of this machine refuses that, its operator needs no account.
async fn connect(args: &Export, options: &ExportFiles) -> Result<Reader, ExitError> {
    let data = match &options.data {
        Some(named) => local_nodes::node_data(Some(named))?,
        None => {
            let mut script = ScriptClient::connect(PROGRAM, &args.person, SignIn::Exact).await?;
            let Err(refusal) = script.session().await else {
                return Ok(Reader::Session(Box::new(script)));
            };
            let own = operator::data_of_node_at(&script.current_address);
            let is_meant = args.person.name.is_none() && !script.stop.is_cancelled();
            own.filter(|_| is_meant).ok_or(refusal)?
        }
    };
    let notice =
        "exporting as the operator: the open rooms, without private rooms and direct messages";
    print_notice(PROGRAM, notice);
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
    let (range, limit) = (HistoryRange::Newest, Some(1));
    let history = ClientFrame::History {
        room: room.clone(),
        range,
        limit,
    };
    match ask_patiently(script, history).await? {
        AnyFrame::Released(ServerFrame::History(page)) => return Ok(Some(page.room)),
        AnyFrame::Released(ServerFrame::Error(error)) if error.code == ErrorCode::NotInRoom => {}
        _ => return Ok(None),
    }
    let join = ClientFrame::Join {
        room: room.clone(),
        since: None,
        limit,
    };
    let label = match ask_patiently(script, join).await? {
        AnyFrame::Released(ServerFrame::Room(joined)) => joined.room,
        other => return Err(refusal(other)),
    };
    ask_patiently(script, ClientFrame::Leave { room: room.clone() }).await?;
    // A session keeps the name by which it has joined, but the counts of a room that it has left have the present one.
    let (room, after, words, ignore) = (Some(room.clone()), None, None, None);
    Ok(Some(
        match ask_patiently(
            script,
            ExtensionRequest::Unread {
                room,
                after,
                words,
                ignore,
            },
        )
        .await?
        {
            AnyFrame::Extension(ExtensionFrame {
                body: ExtensionBody::Unread { mut rooms, .. },
                ..
            }) => rooms.pop().map_or(label, |counted| counted.room),
            _ => label,
        },
    ))
}

/// Returns all rooms and conversations that the user can read, the archived ones too.
async fn all_rooms(script: &mut ScriptClient) -> Result<Vec<RoomInfo>, ExitError> {
    let Some(mut all) = all_pages(script, |after| ExtensionRequest::ListRooms { after }).await?
    else {
        return rooms_of_older_node(script).await;
    };
    let archived = all_pages(script, |after| ExtensionRequest::ArchivedRooms { after }).await?;
    all.extend(archived.unwrap_or_default());
    Ok(all)
}

/// Returns `None` if the node is too old for the request.
async fn all_pages(
    script: &mut ScriptClient,
    request: fn(Option<String>) -> ExtensionRequest,
) -> Result<Option<Vec<RoomInfo>>, ExitError> {
    let (mut all, mut after) = (Vec::new(), None);
    loop {
        match ask_patiently(script, request(after)).await? {
            AnyFrame::Extension(ExtensionFrame {
                body: ExtensionBody::RoomsPage { rooms, next },
                ..
            }) => {
                all.extend(rooms);
                after = next;
            }
            AnyFrame::Released(ServerFrame::Error(error))
                if error.code == ErrorCode::UnknownType =>
            {
                return Ok(None);
            }
            other => return Err(refusal(other)),
        }
        if after.is_none() {
            return Ok(Some(all));
        }
    }
}

async fn rooms_of_older_node(script: &mut ScriptClient) -> Result<Vec<RoomInfo>, ExitError> {
    match ask_patiently(script, ClientFrame::Rooms).await? {
        AnyFrame::Released(ServerFrame::Rooms(list)) if may_be_cut(&list.rooms) => Err(failure(
            "this node cannot list so many rooms: upgrade it first",
        )),
        AnyFrame::Released(ServerFrame::Rooms(list)) => Ok(list.rooms),
        other => Err(refusal(other)),
    }
}

/// Writes all messages of the rooms from `since` on, and returns their number.
async fn write_rooms<W: Write>(
    reader: &mut Reader,
    rooms: &[RoomInfo],
    since: Option<Ts>,
    writer: &mut ExportWriter<W>,
    files: &mut Option<FileExport>,
) -> Result<usize, ExportError> {
    writer.begin()?;
    let mut count = 0;
    for (nth, info) in rooms.iter().enumerate() {
        writer.begin_room(info)?;
        let room = RoomRef::parse(&info.room)
            .map_err(|refusal| failure(format!("{}: {}", info.room, refusal.message)))?;
        if let (Reader::Session(script), false) = (&*reader, room.is_direct()) {
            let joined = script.client.join(room.clone(), Some(1));
            joined.map_err(failure)?;
        }
        // The bound `after` is exclusive and `since` is inclusive, so `after` starts one microsecond earlier.
        let mut after = Ts(since.map_or(0, |since| since.0 - 1));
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
                writer.message(message)?;
            }
            count += messages.len();
            match messages.last() {
                Some(last) if more => after = last.ts,
                _ => break,
            }
        }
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
    let question = ClientFrame::History {
        room: room.clone(),
        range: HistoryRange::After(after),
        limit: Some(HISTORY_MAX),
    };
    match ask_patiently(script, question).await? {
        AnyFrame::Released(ServerFrame::History(page)) => Ok((page.messages, page.more)),
        other => Err(refusal(other)),
    }
}

/// Sends a request, and repeats it while the node answers with a temporary error.
async fn ask_patiently(
    script: &mut ScriptClient,
    question: impl Into<AnyRequest>,
) -> Result<AnyFrame, ExitError> {
    let question = question.into();
    loop {
        match script.ask_any(question.clone()).await? {
            AnyFrame::Released(ServerFrame::Error(error)) if error.code.is_passing() => {
                let wait = error.retry_after_ms.map(Duration::from_millis);
                sleep(wait.unwrap_or(RETRY_DELAY)).await;
            }
            answer => return Ok(answer),
        }
    }
}

/// Returns the error for an answer that is not the requested one.
fn refusal(answer: AnyFrame) -> ExitError {
    match answer {
        AnyFrame::Released(ServerFrame::Error(error)) => failure(error.message),
        _ => failure("the node has answered with something else"),
    }
}
