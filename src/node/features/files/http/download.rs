//! `GET /files/MESSAGE/FILE/NAME`: serves a file so that a browser runs nothing in it.

use std::sync::Arc;
use std::time::Duration;

use chat_common::spawn::SpawnBoxed;
use chat_images::PreviewPart;
use chat_protocol::files::range::{self, Selection};
use chat_protocol::files::{FileKey, FileLink};
use chat_protocol::{ErrorCode, Refusal, RoomKey, RoomRef, Uid};
use futures_util::TryStreamExt;
use http::header::{self, HeaderName};
use http::{Response, StatusCode};
use http_body_util::{BodyExt, StreamBody};
use hyper::body::Frame;

use super::access::{bearer, may_read, no_token};
use super::{FileRequest, FileResponse, pass, response, set_header};
use crate::features::files::kind::FileKind;
use crate::features::files::reading::OpenFile;
use crate::shared::Shared;
use crate::store::Attachments;

/// A refusal waits this long and looks again, because the message may be on its way from another node.
const REFUSAL_DELAY: Duration = Duration::from_secs(1);

/// The time after which a client should ask again for a file that no node has, in milliseconds.
const MISSING_RETRY_MS: u64 = 10_000;

const HEADERS: [(HeaderName, &str); 6] = [
    // With a bare `sandbox`, Chromium's player sends no cookie and plays nothing.
    (
        header::CONTENT_SECURITY_POLICY,
        "default-src 'none'; img-src 'self'; media-src 'self'; style-src 'unsafe-inline'; sandbox allow-same-origin",
    ),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (
        HeaderName::from_static("cross-origin-resource-policy"),
        "same-origin",
    ),
    (header::CACHE_CONTROL, "private, max-age=3600"),
    (header::VARY, "Cookie"),
    (header::ACCEPT_RANGES, "bytes"),
];

pub(super) async fn download(request: &FileRequest, path: &str) -> Result<FileResponse, Refusal> {
    let key = FileLink::at_start(path).map(|link| link.key);
    let user = bearer(request)?.or_else(|| pass::holder(request));
    let uid = user.as_ref().map(|user| &user.uid);
    let (link, room) = authorize(&request.shared, uid, key).await?;
    let option = |option: &str| request.query().find(|(key, _)| key == option);
    let has = |name: &str| option(name).is_some();
    if let Some((_, other)) = option("readers") {
        return check_readers(&request.shared, uid.ok_or_else(no_token)?, &room, &other);
    }
    let permit = request.shared.files().admit_download()?;
    let mut file = open(&request.shared, &link.key).await?;
    let mut etag = format!("\"{}\"", link.key.file);
    if let Some((_, part)) = option("preview") {
        let (part, word) = match &*part {
            "top" => (PreviewPart::Top, "top"),
            _ => (PreviewPart::Whole, "whole"),
        };
        let preview = request.shared.files().preview(&link.key, file, part).await;
        let none = || Refusal::new(ErrorCode::NoSuchMessage, "this file has no preview");
        file = preview.map_err(not_read)?.ok_or_else(none)?;
        etag = format!("\"{}-{word}\"", link.key.file);
    }
    let kind = match file.kind {
        // The image is cut off, or too large to decode.
        FileKind::Image(_) if link.key.file.pixels.is_none() => FileKind::Other,
        kind => kind,
    };
    let how = if kind == FileKind::Other || has("download") {
        "attachment"
    } else {
        "inline"
    };
    let mut response = content(request, file, &etag);
    for (name, value) in HEADERS {
        set_header(&mut response, name, value);
    }
    set_header(&mut response, header::ETAG, &etag);
    set_header(&mut response, header::CONTENT_TYPE, kind.media_type());
    let disposition = format!("{how}; filename*=UTF-8''{}", link.name.encoded());
    set_header(&mut response, header::CONTENT_DISPOSITION, &disposition);
    Ok(response.map(|body| {
        let holding_permit = move |frame| {
            let _permit = &permit;
            frame
        };
        body.map_frame(holding_permit).boxed_unsync()
    }))
}

/// Answers whether all readers of the room `other` may read a file of `room`. The user may see both rooms.
fn check_readers(
    shared: &Shared,
    uid: &Uid,
    room: &RoomKey,
    other: &str,
) -> Result<FileResponse, Refusal> {
    let other = shared.access().find_room(&RoomRef::parse(other)?, uid)?;
    let may_all = match (&other, shared.access().members_of(&other)) {
        _ if other == *room => true,
        (RoomKey::Direct(one, two), _) => {
            shared.access().may_see(room, one) && shared.access().may_see(room, two)
        }
        (_, Some(members)) => members
            .iter()
            .all(|member| shared.access().may_see(room, &member.uid)),
        (RoomKey::Room(_), None) => {
            let externals: Vec<Uid> = shared.accounts.read(|accounts| {
                let all = accounts.externals().map(|(uid, _)| uid.clone());
                all.filter(|uid| !accounts.is_removed(uid)).collect()
            });
            let mut externals = externals
                .iter()
                .filter(|uid| shared.access().may_see(&other, uid));
            matches!(room, RoomKey::Room(name) if !shared.access().is_private(name))
                && externals.all(|uid| shared.access().may_see(room, uid))
        }
    };
    if !may_all {
        let message = "not all readers of that room may read this file";
        return Err(Refusal::new(ErrorCode::Forbidden, message));
    }
    let mut response = response(StatusCode::NO_CONTENT, "");
    set_header(&mut response, header::CACHE_CONTROL, "no-store");
    Ok(response)
}

/// Returns the link as it stands in its message, and its room. The refusal is the same whether the file exists or not.
pub(super) async fn authorize(
    shared: &Shared,
    uid: Option<&Uid>,
    key: Option<FileKey>,
) -> Result<(FileLink, RoomKey), Refusal> {
    for delay in [None, Some(REFUSAL_DELAY)] {
        if let Some(delay) = delay {
            tokio::time::sleep(delay).await;
        }
        if let Some(key) = &key
            && let Some(found) = visible_link(shared, uid, key).await?
        {
            return Ok(found);
        }
    }
    let message = "this file was deleted, or is in a room that you cannot see";
    Err(match uid {
        Some(_) => Refusal::new(ErrorCode::NoSuchMessage, message),
        None => no_token(),
    })
}

async fn visible_link(
    shared: &Shared,
    uid: Option<&Uid>,
    key: &FileKey,
) -> Result<Option<(FileLink, RoomKey)>, Refusal> {
    let message = key.message.clone();
    let found = shared.store.read(move |log| log.attachments(&message));
    Ok(match found.await? {
        Attachments::Current { room, links, .. } if may_read(shared, uid, &room) => {
            let link = links.into_iter().find(|link| link.key == *key);
            link.map(|link| (link, room))
        }
        _ => None,
    })
}

/// Opens the file, and fetches it first if this node lacks it.
pub(super) async fn open(shared: &Shared, key: &FileKey) -> Result<OpenFile, Refusal> {
    if let Some(file) = shared.files().open(key).await.map_err(not_read)? {
        return Ok(file);
    }
    // The fetch goes on if the client gives up, so that its next request finds the file.
    let files = Arc::clone(shared.files());
    let wanted = key.clone();
    let fetch = async move { files.fetch(&wanted, None).await };
    let fetch = shared.stop.clone().run_until_cancelled_owned(fetch);
    let _ = shared.tasks.spawn_boxed(fetch).await;
    let file = shared.files().open(key).await.map_err(not_read)?;
    let message = "this node does not have the file, and cannot get it from another node now; try again later";
    file.ok_or_else(|| Refusal {
        retry_after_ms: Some(MISSING_RETRY_MS),
        ..Refusal::new(ErrorCode::Unavailable, message)
    })
}

/// Returns the file, a range of it, or the answer that the client has it already.
fn content(request: &FileRequest, file: OpenFile, etag: &str) -> FileResponse {
    let known = request.header(header::IF_NONE_MATCH);
    if known.is_some_and(|known| known == "*" || known.contains(etag)) {
        return response(StatusCode::NOT_MODIFIED, "");
    }
    let is_same = request.header(header::IF_RANGE).is_none_or(|of| of == etag);
    let asked = request.header(header::RANGE).filter(|_| is_same);
    let size = file.size;
    let part = match asked.map_or(Selection::Whole, |asked| range::select(asked, size)) {
        Selection::Whole => None,
        Selection::Part(part) => Some(part),
        Selection::Unsatisfiable => {
            let mut response = response(StatusCode::RANGE_NOT_SATISFIABLE, "");
            let range = format!("bytes */{size}");
            set_header(&mut response, header::CONTENT_RANGE, &range);
            return response;
        }
    };
    let bytes = part.clone().unwrap_or(0..size);
    let length = (bytes.end - bytes.start).to_string();
    let body = StreamBody::new(file.read(bytes).map_ok(Frame::data));
    let mut response = Response::new(body.boxed_unsync());
    set_header(&mut response, header::CONTENT_LENGTH, &length);
    if let Some(part) = part {
        *response.status_mut() = StatusCode::PARTIAL_CONTENT;
        let range = format!("bytes {}-{}/{size}", part.start, part.end - 1);
        set_header(&mut response, header::CONTENT_RANGE, &range);
    }
    response
}

fn not_read(error: std::io::Error) -> Refusal {
    tracing::warn!(%error, "cannot read a file");
    Refusal::new(ErrorCode::Unavailable, "the node cannot read the file")
}
