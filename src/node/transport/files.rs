//! A connection for files. It begins like any other on the client port, and speaks HTTP/1.1 after its first line. So
//! transfers never delay messages.

use std::convert::Infallible;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use chat_common::listen::CountedConnection;
use chat_protocol::files::{FilesAnswer, FilesHello};
use chat_protocol::server::ErrorFrame;
use chat_protocol::{ErrorCode, Refusal, ServerFrame};
use futures_util::FutureExt;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};

use super::client_socket::{ClientSocket, ReceiveOutcome};
use crate::features::files::{FileClient, respond};
use crate::shared::Shared;

/// A connection ends if no request comes for this long.
const IDLE_MAX: Duration = Duration::from_secs(30);

/// A download ends if its reader takes no byte for this long, so that such readers cannot use up the node's downloads. A
/// paused player asks for the rest again.
const STALL_MAX: Duration = Duration::from_secs(60);

/// Maximum bytes in each of a connection's buffers.
const BUFFER_BYTES_MAX: usize = 128 * 1024;

/// Serves requests until either side ends the connection, or the node stops. A bridge does not count towards the limit on
/// connections.
pub(super) async fn serve(
    shared: Arc<Shared>,
    mut socket: ClientSocket,
    FilesHello::Files { key }: FilesHello,
    counted: CountedConnection,
) {
    let address = counted.address;
    let (client, _counted) = match key {
        None => {
            let is_secure = socket.is_tls() || address.is_loopback();
            (FileClient::Direct { address, is_secure }, Some(counted))
        }
        Some(key) if socket.is_tls() && is_bridge_key(&shared, &key) => {
            drop(counted);
            (FileClient::Bridge, None)
        }
        Some(_) => {
            let message = "a bridge shows this cluster's key, and only inside TLS";
            let refusal = ErrorFrame::from(Refusal::new(ErrorCode::Forbidden, message));
            // The connection ends in any case.
            let _ = socket
                .write_all(&ServerFrame::Error(refusal).encode())
                .await;
            return socket.close_output();
        }
    };
    let served = shared
        .stop
        .run_until_cancelled(speak_http(&shared, socket, client));
    if let Some(Err(error)) = served.await {
        tracing::debug!(%error, "a connection for files ended early");
    }
}

/// Hashes are compared in constant time.
fn is_bridge_key(shared: &Shared, key: &str) -> bool {
    blake3::Hash::from_hex(key).is_ok_and(|key| key == shared.config.secret.files_key())
}

async fn speak_http(
    shared: &Arc<Shared>,
    mut socket: ClientSocket,
    client: FileClient,
) -> io::Result<()> {
    let max = shared.files().settings().max;
    let ready = FilesAnswer::Files { max }.encode();
    socket.write_all(ready.as_bytes()).await?;
    let stream = SocketStream::new(socket, STALL_MAX);
    let shared = Arc::clone(shared);
    let service = service_fn(move |request| {
        let response = respond(Arc::clone(&shared), client, request);
        response.map(Ok::<_, Infallible>).boxed()
    });
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(IDLE_MAX)
        .max_buf_size(BUFFER_BYTES_MAX)
        .serve_connection(TokioIo::new(stream), service);
    connection.boxed().await.map_err(io::Error::other)
}

/// A client's socket as a stream of bytes.
struct SocketStream {
    socket: ClientSocket,
    received: Vec<u8>,
    /// How many bytes of `received` have been passed on.
    taken: usize,
    has_ended: bool,
    stall_max: Duration,
    /// Runs while the socket takes no bytes.
    stall: Option<Pin<Box<Sleep>>>,
}

impl SocketStream {
    fn new(socket: ClientSocket, stall_max: Duration) -> SocketStream {
        SocketStream {
            socket,
            received: Vec::new(),
            taken: 0,
            has_ended: false,
            stall_max,
            stall: None,
        }
    }

    fn poll_stall(&mut self, context: &mut Context<'_>) -> Poll<io::Error> {
        let stall = self
            .stall
            .get_or_insert_with(|| Box::pin(sleep(self.stall_max)));
        stall
            .poll_unpin(context)
            .map(|()| io::ErrorKind::TimedOut.into())
    }
}

impl AsyncRead for SocketStream {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        while this.taken == this.received.len() && !this.has_ended {
            this.received.clear();
            this.taken = 0;
            ready!(this.socket.tcp().poll_read_ready(context))?;
            this.has_ended = this.socket.receive(&mut this.received)? == ReceiveOutcome::Closed;
        }
        let rest = &this.received[this.taken..];
        let length = rest.len().min(into.remaining());
        into.put_slice(&rest[..length]);
        this.taken += length;
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for SocketStream {
    /// After `Pending`, hyper comes back with the same bytes, as the socket needs it.
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        loop {
            let Poll::Ready(writable) = self.socket.tcp().poll_write_ready(context) else {
                return self.poll_stall(context).map(Err);
            };
            writable?;
            self.stall = None;
            match self.socket.try_write(bytes) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                written => return Poll::Ready(written),
            }
        }
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.socket.close_output();
        Poll::Ready(Ok(()))
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncWriteExt;
    use tokio::net::{TcpListener, TcpStream};

    use super::*;

    #[tokio::test]
    async fn a_download_ends_when_its_reader_stops_reading() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let _reader = TcpStream::connect(listener.local_addr().unwrap())
            .await
            .unwrap();
        let socket = ClientSocket::new(listener.accept().await.unwrap().0);
        let mut stream = SocketStream::new(socket, Duration::from_millis(50));
        let bytes = vec![0; 64 << 20];
        let written = tokio::time::timeout(IDLE_MAX, stream.write_all(&bytes)).await;
        assert_eq!(
            written.unwrap().unwrap_err().kind(),
            io::ErrorKind::TimedOut
        );
    }
}
