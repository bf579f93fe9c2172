//! Uploads and downloads for scripts and the terminal client. If one server fails, a transfer goes on at the next.

use std::fs::File;
use std::io::Write;
use std::os::unix::fs::FileExt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use chat_common::dial::is_loopback;
use chat_protocol::files::{FileLink, FileName, FilesAnswer};
use chat_protocol::limits::LINE_BYTES_MAX;
use chat_protocol::{ErrorCode, Nonce, RoomRef, ServerFrame};
use futures_util::{StreamExt, stream};
use http::request::Builder;
use http::{Method, Request, Response, StatusCode, header};
use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;

use super::bridge_stream::is_bridge;
use super::files::{ByteStream, FileConnection, FilesError};
use super::query;

/// Bytes of one read of a file.
const READ_BYTES: u64 = 256 * 1024;

/// A transfer ends if no byte moves for this long. That includes the time in which nodes copy the file.
const STALL_MAX: Duration = Duration::from_secs(120);
const STALL_CHECK_INTERVAL: Duration = Duration::from_secs(1);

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
    #[error("{}", FilesError::TooOld)]
    TooOld,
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

    /// Returns the line for the message.
    pub async fn upload(
        &self,
        file: &LocalFile,
        target: &UploadTarget,
        done: &BytesDone,
    ) -> Result<String, TransferError> {
        self.try_each(&mut Upload { file, target, done }, done)
            .await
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
            let wrong = "the bytes are not those that the link names";
            return Err(TransferError::for_good(wrong));
        }
        download.target.flush().map_err(TransferError::for_good)
    }

    pub async fn preview(&self, link: &FileLink) -> Result<Bytes, TransferError> {
        let mut excerpt = Excerpt { link, first: None };
        self.try_each(&mut excerpt, &BytesDone::default()).await
    }

    /// Returns at most `count` bytes from the start of a file that is not empty.
    pub async fn first_bytes(&self, link: &FileLink, count: usize) -> Result<Bytes, TransferError> {
        let first = Some(count);
        self.try_each(&mut Excerpt { link, first }, &BytesDone::default())
            .await
    }

    /// Runs a transfer with one server after the other, until it succeeds or fails for good.
    async fn try_each<T: Transfer>(
        &self,
        transfer: &mut T,
        done: &BytesDone,
    ) -> Result<T::Output, TransferError> {
        let mut first_error = None;
        for address in &self.addresses {
            let connection = match is_bridge(address) {
                true => FileConnection::to_bridge(address).await,
                false => FileConnection::to_node(address, self.key.as_deref(), None).await,
            };
            let outcome = match connection {
                Ok(connection) => tokio::select! {
                    outcome = transfer.attempt(self, connection) => outcome,
                    () = stall(done) => Err(TransferError::broken("the transfer has stalled")),
                },
                Err(FilesError::TooOld) => Err(TransferError::TooOld),
                Err(error) => Err(TransferError::broken(format!("{address}: {error}"))),
            };
            match outcome {
                Err(TransferError::TooOld) => {}
                Ok(_) | Err(TransferError::Final(_)) => return outcome,
                Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        Err(first_error.unwrap_or(TransferError::TooOld))
    }

    fn request(&self, method: Method, target: String) -> Builder {
        let request = Request::builder().method(method).uri(target);
        request.header(header::AUTHORIZATION, format!("Bearer {}", self.token))
    }
}

/// Returns once no byte has moved for too long.
async fn stall(done: &AtomicU64) {
    let (mut last, mut moved_at) = (0, Instant::now());
    while moved_at.elapsed() < STALL_MAX {
        tokio::time::sleep(STALL_CHECK_INTERVAL).await;
        let done = done.load(Ordering::Relaxed);
        if done != last {
            (last, moved_at) = (done, Instant::now());
        }
    }
}

/// What a client does with one server. An async closure would do, but its future could not move to another thread.
trait Transfer {
    type Output: Send;

    fn attempt(
        &mut self,
        servers: &FileServers,
        connection: FileConnection,
    ) -> impl Future<Output = Result<Self::Output, TransferError>> + Send;
}

struct Upload<'a> {
    file: &'a LocalFile,
    target: &'a UploadTarget,
    done: &'a BytesDone,
}

impl Transfer for Upload<'_> {
    type Output = String;

    async fn attempt(
        &mut self,
        servers: &FileServers,
        connection: FileConnection,
    ) -> Result<String, TransferError> {
        let query = form_urlencoded::Serializer::new(String::new())
            .append_pair("room", &self.target.room.to_string())
            .append_pair("nonce", self.target.nonce.as_str())
            .append_pair("original", &self.target.is_original.to_string())
            .finish();
        let path = format!("/files/{}?{query}", self.file.name.encoded());
        let request = servers.request(Method::PUT, path);
        let request = request.header(header::CONTENT_LENGTH, self.file.size);
        let body = Some(self.file.read(self.done));
        let response = exchange(connection, request, body, StatusCode::CREATED).await?;
        match serde_json::from_str(&read_text(response).await) {
            Ok(FilesAnswer::File { link, .. }) => Ok(link),
            _ => Err(TransferError::broken("the answer cannot be read")),
        }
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

/// The `first` bytes of a file, or else its preview.
struct Excerpt<'a> {
    link: &'a FileLink,
    first: Option<usize>,
}

impl Transfer for Excerpt<'_> {
    type Output = Bytes;

    async fn attempt(
        &mut self,
        servers: &FileServers,
        connection: FileConnection,
    ) -> Result<Bytes, TransferError> {
        let path = self.link.path();
        let (request, expected) = match self.first {
            Some(count) => {
                let request = servers.request(Method::GET, format!("/{path}"));
                let range = format!("bytes=0-{}", count.saturating_sub(1));
                let request = request.header(header::RANGE, range);
                (request, StatusCode::PARTIAL_CONTENT)
            }
            None => {
                let request = servers.request(Method::GET, format!("/{path}?preview"));
                (request, StatusCode::OK)
            }
        };
        let response = exchange(connection, request, None, expected).await?;
        let bytes = read_body(response, self.first.unwrap_or(PREVIEW_BYTES_MAX)).await;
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
    match response.status() == expected {
        true => Ok(response),
        false => Err(TransferError::of_refusal(response).await),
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
        // A bridge of an earlier version has no such route.
        let is_unknown = matches!(
            status,
            StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED
        );
        match ServerFrame::decode(&read_text(response).await) {
            Ok(ServerFrame::Error(error)) => match error.code {
                ErrorCode::BadFrame if is_unknown => TransferError::TooOld,
                ErrorCode::Unavailable | ErrorCode::Internal => {
                    TransferError::Unavailable(error.message)
                }
                _ => TransferError::Final(error.message),
            },
            _ if status == StatusCode::PAYLOAD_TOO_LARGE => {
                TransferError::for_good("the file is too large for the proxy before the chat")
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
        let (file, size, done) = (Arc::clone(&self.file), self.size, Arc::clone(done));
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
