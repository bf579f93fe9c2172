//! `PUT /files/NAME`: stores a file for a message that the client sends afterwards. The bytes are those of the body, or
//! of a file that the user may read.

use std::io;

use chat_common::listen::counted_address;
use chat_protocol::accounts::Access;
use chat_protocol::fact::Rank;
use chat_protocol::files::{
    DEFAULT_WEB_URL, FileKey, FileLink, FileMessage, FileName, FilesAnswer,
};
use chat_protocol::{ErrorCode, Refusal, RoomRef, Uid};
use futures_util::{StreamExt, TryStreamExt};
use http::{StatusCode, header};
use http_body_util::BodyDataStream;
use hyper::body::Incoming;

use super::access::{bearer, check_may_send, no_token};
use super::{FileRequest, FileResponse, download, json_response, response};
use crate::features::files::quota::{Payer, Uploader};

#[derive(Default)]
struct UploadQuery {
    room: Option<String>,
    nonce: Option<String>,
    is_original: bool,
    /// The size of a file about which the client only asks, because a browser cannot send `Expect`.
    check: Option<u64>,
    /// The file that is forwarded.
    copy: Option<FileKey>,
    /// Whether the client only asks for the link of its earlier upload.
    is_stored: bool,
}

/// Everything is checked before the body is read, so a client that sends `Expect: 100-continue` wastes no byte.
pub(super) async fn upload(
    request: &FileRequest,
    name: &str,
    body: Incoming,
) -> Result<FileResponse, Refusal> {
    let shared = &request.shared;
    let uid = bearer(request)?.ok_or_else(no_token)?.uid;
    let mut name = FileName::decode(name)?;
    let query = parse_query(request)?;
    let missing = |key| Refusal::field(key, "is missing");
    let room = RoomRef::parse(&query.room.ok_or_else(|| missing("room"))?)?;
    let message = FileMessage::new(&uid, &query.nonce.ok_or_else(|| missing("nonce"))?)?;
    check_may_send(shared, &uid, &room)?;
    if query.is_stored {
        let message_text = "this node has no upload with that nonce";
        let key = shared.files().uploaded(message).await?;
        let key = key.ok_or_else(|| Refusal::new(ErrorCode::NoSuchMessage, message_text))?;
        return Ok(link_response(request, FileLink { key, name }, 1));
    }
    let mut size = request
        .header(header::CONTENT_LENGTH)
        .and_then(|size| size.parse().ok());
    if query.copy.is_some() {
        let (original, _) = download::authorize(shared, Some(&uid), query.copy.clone()).await?;
        name = original.name;
        size = Some(original.key.file.size);
    }
    let size = size.ok_or_else(|| {
        let message = "an upload needs `Content-Length`: send a file, not a pipe";
        Refusal::new(ErrorCode::BadFrame, message)
    })?;
    let payer = payer(request, &uid);
    let size = query.check.unwrap_or(size);
    let upload = shared.files().admit(Uploader { uid, payer }, size)?;
    if query.check.is_some() {
        return Ok(response(StatusCode::NO_CONTENT, ""));
    }
    let body = match &query.copy {
        Some(original) => download::open(shared, original).await?.read(0..size),
        None => BodyDataStream::new(body).map_err(io::Error::other).boxed(),
    };
    let stored = upload.store(message, body, query.is_original).await?;
    let key = stored.key;
    Ok(link_response(
        request,
        FileLink { key, name },
        stored.copies,
    ))
}

fn link_response(request: &FileRequest, link: FileLink, copies: u32) -> FileResponse {
    let web_url = request.shared.public_url().or_else(|| request.web_url());
    let web_url = web_url.map_or(DEFAULT_WEB_URL.to_owned(), |web_url| web_url.to_string());
    let link = link.markdown(&web_url);
    let answer = FilesAnswer::File {
        link,
        copies,
        warning: None,
    };
    json_response(StatusCode::CREATED, answer.encode())
}

/// In an open chat, anybody can set a password, so a member counts like a guest.
fn payer(request: &FileRequest, uid: &Uid) -> Payer {
    let is_anybody = request.shared.accounts.read(|accounts| {
        let is_chosen = accounts.is_app(uid) || accounts.rank(uid) > Rank::Member;
        accounts.is_guest(uid) || (accounts.access() == Access::Open && !is_chosen)
    });
    if is_anybody {
        Payer::Address(counted_address(request.address()))
    } else {
        Payer::User(uid.clone())
    }
}

fn parse_query(request: &FileRequest) -> Result<UploadQuery, Refusal> {
    let mut query = UploadQuery::default();
    for (key, value) in request.query() {
        match (&*key, &*value) {
            ("room", room) => query.room = Some(room.to_owned()),
            ("nonce", nonce) => query.nonce = Some(nonce.to_owned()),
            ("check", size) => {
                let wrong = |_| Refusal::field("check", "is a size in bytes");
                query.check = Some(size.parse().map_err(wrong)?);
            }
            ("copy", key) => {
                let wrong = || Refusal::field("copy", "is MESSAGE/FILE, as in a link");
                query.copy = Some(FileKey::parse(key).ok_or_else(wrong)?);
            }
            ("stored", "true") => query.is_stored = true,
            ("original", "true" | "false") => query.is_original = value == "true",
            ("original", _) => return Err(Refusal::field("original", "is true or false")),
            _ => {
                let wrong = "is not known here; in a room's name, write & as %26";
                return Err(Refusal::field(&key, wrong));
            }
        }
    }
    Ok(query)
}
