//! A connection for files, to a node or a bridge. Both answer the same HTTP requests. Clients use it, and so does a
//! bridge towards the nodes.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use chat_common::{dial, starttls};
use chat_protocol::ServerFrame;
use chat_protocol::files::{FilesAnswer, FilesHello};
use chat_protocol::version::check_server;
use futures_util::stream::{self, BoxStream};
use futures_util::{StreamExt, TryStreamExt};
use http::header::{self, HeaderValue};
use http::{Request, Response, StatusCode};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Empty, StreamBody};
use hyper::body::{Frame, Incoming};
use hyper::client::conn::http1::{self, SendRequest};
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;
use tokio::sync::Notify;
use tokio::time::timeout;
use url::{Position, Url};

use super::bridge_stream::{self, Stream};
use super::connection::describe_io_error;
use super::dialing::{Progress, attempt};
use super::ssh_bridge::SshBridge;

/// How long a server may take until it is ready for requests.
pub(super) const OPEN_TIMEOUT: Duration = Duration::from_secs(5);

/// An upload begins after this time even without `100 Continue`, which a proxy may swallow.
const CONTINUE_WAIT_MAX: Duration = Duration::from_secs(3);

/// Maximum bytes of a node's line before HTTP begins.
const LINE_BYTES_MAX: usize = 4096;

/// Maximum bytes in each of a connection's buffers.
const BUFFER_BYTES_MAX: usize = 256 * 1024;

pub type ByteStream = BoxStream<'static, io::Result<Bytes>>;

/// The reason why a connection for files has not opened.
#[derive(Debug, thiserror::Error)]
#[error("{}", describe_io_error(.0))]
pub struct FilesError(#[from] pub io::Error);

pub struct FileConnection {
    sender: SendRequest<UnsyncBoxBody<Bytes, io::Error>>,
    host: String,
    /// The path below which a proxy shows the chat, without its last slash.
    base: String,
}

impl FileConnection {
    /// Connects to a node, which must show the TLS key with the fingerprint `key`. Without one, the node must be on this
    /// machine. A bridge passes the `bridge_key`.
    pub async fn to_node(
        address: &str,
        key: Option<&str>,
        bridge_key: Option<String>,
    ) -> Result<FileConnection, FilesError> {
        let hello = FilesHello::Files { key: bridge_key };
        let opened = timeout(OPEN_TIMEOUT, open_node(address, key, hello)).await;
        let stream = opened.map_err(io::Error::from)??;
        Ok(FileConnection::start(stream, "node", "").await?)
    }

    pub(super) async fn to_ssh_bridge() -> Result<FileConnection, FilesError> {
        let bridge = SshBridge::of_process().ok_or(io::Error::from(io::ErrorKind::NotConnected))?;
        let stream = Box::new(UnixStream::connect(&bridge.files).await?);
        Ok(FileConnection::start(stream, "bridge", "").await?)
    }

    /// Connects to the bridge with the URL `address` on the machine `peer`.
    pub async fn to_bridge(address: &str, peer: SocketAddr) -> Result<FileConnection, FilesError> {
        let url = Url::parse(address).map_err(io::Error::other)?;
        let progress = Progress::new();
        let opening = bridge_stream::open(&url, attempt::open_socket(peer).await?, &progress);
        let opened = progress.unless_silent(OPEN_TIMEOUT, opening).await;
        let (stream, _) = opened.ok_or_else(|| attempt::silent(address))??;
        let host = &url[Position::BeforeHost..Position::AfterPort];
        Ok(FileConnection::start(stream, host, url.path().trim_end_matches('/')).await?)
    }

    async fn start(stream: Box<dyn Stream>, host: &str, base: &str) -> io::Result<FileConnection> {
        let mut builder = http1::Builder::new();
        builder.max_buf_size(BUFFER_BYTES_MAX);
        let started = builder.handshake(TokioIo::new(stream)).await;
        let (sender, connection) = started.map_err(io::Error::other)?;
        // The task ends with the response, or when the caller drops it.
        tokio::spawn(connection);
        Ok(FileConnection {
            sender,
            host: host.to_owned(),
            base: base.to_owned(),
        })
    }

    /// Sends one request. Its `body` is read only once the server has accepted the headers.
    pub async fn send(
        mut self,
        request: Request<()>,
        body: Option<ByteStream>,
    ) -> io::Result<Response<Incoming>> {
        let mut request = request.map(|()| Empty::new().map_err(io::Error::other).boxed_unsync());
        let uri = format!("{}{}", self.base, request.uri());
        *request.uri_mut() = uri.parse().map_err(io::Error::other)?;
        let host = HeaderValue::from_str(&self.host).map_err(io::Error::other)?;
        request.headers_mut().insert(header::HOST, host);
        if let Some(body) = body {
            let expect = HeaderValue::from_static("100-continue");
            request.headers_mut().insert(header::EXPECT, expect);
            let accepted = Arc::new(Notify::new());
            let accepting = Arc::clone(&accepted);
            hyper::ext::on_informational(&mut request, move |response| {
                if response.status() == StatusCode::CONTINUE {
                    accepting.notify_one();
                }
            });
            let body = stream::once(async move {
                let _ = timeout(CONTINUE_WAIT_MAX, accepted.notified()).await;
                body
            });
            let frames = body.flatten().map_ok(Frame::data);
            *request.body_mut() = StreamBody::new(frames).boxed_unsync();
        }
        let response = self.sender.send_request(request).await;
        response.map_err(|error| match std::error::Error::source(&error) {
            Some(reason) => io::Error::other(reason.to_string()),
            None => io::Error::other(error),
        })
    }
}

async fn open_node(
    address: &str,
    key: Option<&str>,
    hello: FilesHello,
) -> io::Result<Box<dyn Stream>> {
    let mut plain = dial::connect(address).await?;
    plain.set_nodelay(true)?;
    let greeting = starttls::read_greeting(&mut plain).await?;
    match ServerFrame::decode(&String::from_utf8_lossy(&greeting)) {
        Ok(ServerFrame::Connect(connect)) => {
            check_server(&connect.server).map_err(io::Error::other)?
        }
        Ok(ServerFrame::Error(error)) => return Err(io::Error::other(error.message)),
        _ => return Err(io::Error::other("the program there is not a chat node")),
    }
    let mut stream: Box<dyn Stream> = match key {
        None if starttls::is_local(&plain) => Box::new(plain),
        _ => {
            let (mut secure, shown) = starttls::secure_any(starttls::buffered(plain)).await?;
            if key != Some(shown.fingerprint.as_str()) {
                return Err(io::Error::other("the node there belongs to another chat"));
            }
            read_line(&mut secure).await?;
            Box::new(secure)
        }
    };
    stream.write_all(hello.encode().as_bytes()).await?;
    stream.flush().await?;
    match serde_json::from_slice(&read_line(&mut stream).await?) {
        Ok(FilesAnswer::Files { .. }) => Ok(stream),
        _ => Err(io::Error::other("the node refuses connections for files")),
    }
}

/// The node sends nothing behind the line until the client has spoken.
async fn read_line(stream: &mut (dyn tokio::io::AsyncRead + Send + Unpin)) -> io::Result<Vec<u8>> {
    let mut line = Vec::with_capacity(LINE_BYTES_MAX);
    while !line.contains(&b'\n') {
        if line.len() >= LINE_BYTES_MAX || stream.read_buf(&mut line).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    Ok(line)
}
