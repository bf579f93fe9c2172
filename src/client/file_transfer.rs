//! Uploads and downloads for scripts and the terminal client. If one server fails, a transfer goes on at the next.

mod failover;

use std::fs::File;
use std::io::Write;
use std::os::unix::fs::FileExt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use chat_common::dial::is_loopback;
use chat_protocol::files::{FileLink, FileName, FilesAnswer, MESSAGE_FILES_MAX};
use chat_protocol::limits::LINE_BYTES_MAX;
use chat_protocol::{ErrorCode, Nonce, RoomRef, ServerFrame};
use futures_util::{StreamExt, stream};
use http::request::Builder;
use http::{Method, Request, Response, StatusCode, header};
use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;

use super::bridge_stream::is_bridge;
use super::files::{ByteStream, FileConnection};
use super::query;

/// Bytes of one read of a file.
const READ_BYTES: u64 = 256 * 1024;

/// Maximum bytes of a preview. It has 800 pixels a side, and a pixel takes four bytes at most.
const PREVIEW_BYTES_MAX: usize = 4 << 20;

/// The bytes that a transfer has moved so far.
pub type BytesDone = Arc<AtomicU64>;

/// The servers that a client tries in turn, and what it needs to use them.
pub struct FileServers {
    /// The server of the session comes first.
    addresses: Vec<String>,
    /// The fingerprint of the cluster's TLS key.
    key: Option<String>,
    token: String,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TransferError {
    /// The server cannot be reached, or the connection has broken.
    #[error("{0}")]
    Connection(String),
    /// This server cannot do it now.
    #[error("{0}")]
    Unavailable(String),
    /// No other server would do better.
    #[error("{0}")]
    Final(String),
}

pub struct LocalFile {
    pub name: FileName,
    pub file: Arc<File>,
    pub size: u64,
}

/// A file that nodes have for a message.
#[derive(Debug)]
pub struct Uploaded {
    /// The line for the message.
    pub line: String,
    /// For the sender; the words follow the file's name.
    pub warning: Option<String>,
}

/// The message that a file is uploaded for.
pub struct UploadTarget {
    pub room: RoomRef,
    pub nonce: Nonce,
    /// Whether an image keeps its metadata.
    pub is_original: bool,
}

impl FileServers {
    /// Begins with the server at which the session with this token was opened.
    pub async fn of_session(address: &str, key: Option<String>, token: String) -> Self {
        let key = match key {
            None if !is_bridge(address) && is_loopback(address) => {
                let greeting = query::greeting(address).await;
                greeting.ok().and_then(|node| node.tls)
            }
            key => key,
        };
        FileServers {
            addresses: vec![address.to_owned()],
            key,
            token,
        }
    }

    /// Only a known key shows that another address belongs to the same chat, and may see the token.
    pub fn takes_other_nodes(&self) -> bool {
        self.key.is_some() && !self.addresses.iter().any(|address| is_bridge(address))
    }

    pub fn add_nodes<'a>(&mut self, nodes: impl Iterator<Item = &'a String>) {
        for node in nodes.filter(|node| !is_bridge(node)) {
            if self.takes_other_nodes() && !self.addresses.contains(node) {
                self.addresses.push(node.clone());
            }
        }
    }

    pub async fn upload(
        &self,
        file: &LocalFile,
        target: &UploadTarget,
        done: &BytesDone,
    ) -> Result<Uploaded, TransferError> {
        let source = Source::Local(file);
        let mut upload = Upload {
            source,
            target,
            done,
        };
        let uploaded = self.try_each(&mut upload, done).await?;
        // The request has only the form of the name that fits into an address.
        let (link, base) = FileLink::of_line(&uploaded.line).ok_or_else(unreadable)?;
        let name = file.name.clone();
        let line = FileLink { name, ..link }.markdown(base);
        Ok(Uploaded { line, ..uploaded })
    }

    /// Has a node copy the file of another message, as if the user had uploaded it.
    pub async fn copy(
        &self,
        link: &FileLink,
        target: &UploadTarget,
    ) -> Result<Uploaded, TransferError> {
        let source = Source::Stored(link);
        let done = &BytesDone::default();
        self.try_each(
            &mut Upload {
                source,
                target,
                done,
            },
            done,
        )
        .await
    }

    /// Returns the name of a file as its message has it. An address alone may have only its start and its end.
    pub async fn whole_name(&self, link: &FileLink) -> Result<FileName, TransferError> {
        let mut head = Head(format!("/{}", link.path()));
        let answer = self.try_each(&mut head, &BytesDone::default()).await?;
        let disposition = answer.headers().get(header::CONTENT_DISPOSITION);
        let name = disposition.and_then(|header| Some(header.to_str().ok()?.split_once("''")?.1));
        let name = name.and_then(|name| FileName::decode(name).ok());
        Ok(name.unwrap_or_else(|| link.name.clone()))
    }

    /// Returns the first of the links whose file not all readers of the room can open.
    pub async fn find_closed(&self, links: Vec<FileLink>, room: &RoomRef) -> Option<FileLink> {
        let query = form_urlencoded::Serializer::new(String::new())
            .append_pair("readers", &room.to_string())
            .finish();
        for link in links.into_iter().take(MESSAGE_FILES_MAX) {
            let mut head = Head(format!("/{}?{query}", link.path()));
            let answer = self.try_each(&mut head, &BytesDone::default()).await;
            if let StatusCode::FORBIDDEN | StatusCode::NOT_FOUND = answer.ok()?.status() {
                return Some(link);
            }
        }
        None
    }

    /// Writes the file to `target`, and checks it against the hash in its link.
    pub async fn download(
        &self,
        link: &FileLink,
        target: &mut (dyn Write + Send),
        done: &BytesDone,
    ) -> Result<(), TransferError> {
        let mut download = Download {
            link,
            target,
            hasher: blake3::Hasher::new(),
            done,
        };
        self.try_each(&mut download, done).await?;
        if !link.key.file.matches(&download.hasher) {
            let wrong = "the file's content does not match the checksum in its link";
            return Err(TransferError::for_good(wrong));
        }
        download.target.flush().map_err(TransferError::for_good)
    }

    /// With `is_top`, the preview has only the top of a long image.
    pub async fn preview(&self, link: &FileLink, is_top: bool) -> Result<Bytes, TransferError> {
        let part = Part::Preview(if is_top { "preview=top" } else { "preview" });
        let mut excerpt = Excerpt { link, part };
        self.try_each(&mut excerpt, &BytesDone::default()).await
    }

    /// Returns at most `count` bytes from the start of a file that is not empty.
    pub async fn first_bytes(&self, link: &FileLink, count: usize) -> Result<Bytes, TransferError> {
        let part = Part::First(count);
        self.try_each(&mut Excerpt { link, part }, &BytesDone::default())
            .await
    }

    fn request(&self, method: Method, target: String) -> Builder {
        let request = Request::builder().method(method).uri(target);
        request.header(header::AUTHORIZATION, format!("Bearer {}", self.token))
    }
}

/// One attempt at a transfer, with one server. An async closure would do, but its future could not move to another thread.
trait Transfer {
    type Output: Send;

    fn attempt(
        &mut self,
        servers: &FileServers,
        connection: FileConnection,
    ) -> impl Future<Output = Result<Self::Output, TransferError>> + Send;
}

#[derive(Clone, Copy)]
enum Source<'a> {
    Local(&'a LocalFile),
    Stored(&'a FileLink),
}

struct Upload<'a> {
    source: Source<'a>,
    target: &'a UploadTarget,
    done: &'a BytesDone,
}

impl Transfer for Upload<'_> {
    type Output = Uploaded;

    async fn attempt(
        &mut self,
        servers: &FileServers,
        connection: FileConnection,
    ) -> Result<Uploaded, TransferError> {
        let query = form_urlencoded::Serializer::new(String::new())
            .append_pair("room", &self.target.room.to_string())
            .append_pair("nonce", self.target.nonce.as_str())
            .append_pair("original", &self.target.is_original.to_string())
            .finish();
        let (name, copy, size, body) = match self.source {
            Source::Local(file) => (
                &file.name,
                String::new(),
                file.size,
                Some(file.read(self.done)),
            ),
            Source::Stored(link) => (&link.name, format!("&copy={}", link.key), 0, None),
        };
        let path = format!("/files/{}?{query}{copy}", name.in_address().encoded());
        let request = servers.request(Method::PUT, path);
        let request = request.header(header::CONTENT_LENGTH, size);
        let response = exchange(connection, request, body, StatusCode::CREATED).await?;
        match serde_json::from_str(&read_text(response).await) {
            Ok(FilesAnswer::File {
                link: line,
                warning,
                ..
            }) => Ok(Uploaded { line, warning }),
            _ => Err(unreadable()),
        }
    }
}

fn unreadable() -> TransferError {
    TransferError::broken("the answer cannot be read")
}

/// Asks for the headers at a path, whatever the status.
struct Head(String);

impl Transfer for Head {
    type Output = Response<Incoming>;

    async fn attempt(
        &mut self,
        servers: &FileServers,
        connection: FileConnection,
    ) -> Result<Response<Incoming>, TransferError> {
        let request = servers.request(Method::HEAD, self.0.clone()).body(());
        let response = connection.send(request.map_err(TransferError::for_good)?, None);
        response.await.map_err(TransferError::broken)
    }
}

/// Continues behind the bytes that `hasher` has read.
struct Download<'a> {
    link: &'a FileLink,
    target: &'a mut (dyn Write + Send),
    hasher: blake3::Hasher,
    done: &'a BytesDone,
}

impl Transfer for Download<'_> {
    type Output = ();

    async fn attempt(
        &mut self,
        servers: &FileServers,
        connection: FileConnection,
    ) -> Result<(), TransferError> {
        let mut request = servers.request(Method::GET, format!("/{}", self.link.path()));
        let mut expected = StatusCode::OK;
        if self.hasher.count() > 0 {
            request = request.header(header::RANGE, format!("bytes={}-", self.hasher.count()));
            expected = StatusCode::PARTIAL_CONTENT;
        }
        let mut response = exchange(connection, request, None, expected).await?;
        while self.hasher.count() < self.link.key.file.size {
            let frame = response.frame().await.and_then(Result::ok);
            let frame = frame.ok_or_else(|| TransferError::broken("the download broke off"))?;
            let bytes = frame.into_data().unwrap_or_default();
            self.target
                .write_all(&bytes)
                .map_err(TransferError::for_good)?;
            self.hasher.update(&bytes);
            self.done.store(self.hasher.count(), Ordering::Relaxed);
        }
        Ok(())
    }
}

enum Part {
    /// So many bytes from the start.
    First(usize),
    /// The preview that this query asks for.
    Preview(&'static str),
}

struct Excerpt<'a> {
    link: &'a FileLink,
    part: Part,
}

impl Transfer for Excerpt<'_> {
    type Output = Bytes;

    async fn attempt(
        &mut self,
        servers: &FileServers,
        connection: FileConnection,
    ) -> Result<Bytes, TransferError> {
        let path = self.link.path();
        let (request, expected, bytes_max) = match self.part {
            Part::First(count) => {
                let request = servers.request(Method::GET, format!("/{path}"));
                let range = format!("bytes=0-{}", count.saturating_sub(1));
                let request = request.header(header::RANGE, range);
                (request, StatusCode::PARTIAL_CONTENT, count)
            }
            Part::Preview(query) => {
                let request = servers.request(Method::GET, format!("/{path}?{query}"));
                (request, StatusCode::OK, PREVIEW_BYTES_MAX)
            }
        };
        let response = exchange(connection, request, None, expected).await?;
        let bytes = read_body(response, bytes_max).await;
        bytes.ok_or_else(|| TransferError::broken("the download broke off"))
    }
}

async fn exchange(
    connection: FileConnection,
    request: Builder,
    body: Option<ByteStream>,
    expected: StatusCode,
) -> Result<Response<Incoming>, TransferError> {
    let request = request.body(()).map_err(TransferError::for_good)?;
    let response = connection.send(request, body).await;
    let response = response.map_err(TransferError::broken)?;
    if response.status() == expected {
        Ok(response)
    } else {
        Err(TransferError::of_refusal(response).await)
    }
}

impl TransferError {
    pub fn for_good(reason: impl ToString) -> TransferError {
        TransferError::Final(reason.to_string())
    }

    fn broken(reason: impl ToString) -> TransferError {
        TransferError::Connection(reason.to_string())
    }

    async fn of_refusal(response: Response<Incoming>) -> TransferError {
        let status = response.status();
        match ServerFrame::decode(&read_text(response).await) {
            Ok(ServerFrame::Error(error)) => match error.code {
                ErrorCode::Unavailable | ErrorCode::Internal => {
                    TransferError::Unavailable(error.message)
                }
                _ => TransferError::Final(error.message),
            },
            _ if status == StatusCode::PAYLOAD_TOO_LARGE => {
                TransferError::for_good("the file is too large for the reverse proxy")
            }
            _ => TransferError::Unavailable(format!("the server has answered {status}")),
        }
    }
}

async fn read_body(response: Response<Incoming>, bytes_max: usize) -> Option<Bytes> {
    let body = Limited::new(response.into_body(), bytes_max);
    Some(body.collect().await.ok()?.to_bytes())
}

async fn read_text(response: Response<Incoming>) -> String {
    let bytes = read_body(response, LINE_BYTES_MAX).await;
    String::from_utf8_lossy(&bytes.unwrap_or_default()).into_owned()
}

impl LocalFile {
    /// Reads the bytes that the file had when it was opened; a log may grow meanwhile.
    fn read(&self, done: &BytesDone) -> ByteStream {
        let file = Arc::clone(&self.file);
        let size = self.size;
        let done = Arc::clone(done);
        let read = move |offset: u64| {
            let mut bytes = vec![0; READ_BYTES.min(size - offset) as usize];
            file.read_exact_at(&mut bytes, offset)?;
            done.store(offset + bytes.len() as u64, Ordering::Relaxed);
            Ok(bytes.into())
        };
        stream::iter((0..size).step_by(READ_BYTES as usize))
            .map(read)
            .boxed()
    }
}
