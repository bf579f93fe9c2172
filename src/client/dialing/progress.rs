//! Tells a slow connection from a dead one, by the time at which its last byte has arrived.

use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};
use std::time::Duration;

use chat_common::lock::lock;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, timeout_at};

/// A server that sends a byte now and then gets this long for one step, such as a handshake.
const STEP_TIME_MAX: Duration = Duration::from_secs(30);

#[derive(Clone)]
pub(crate) struct Progress(Arc<Mutex<Instant>>);

/// A socket that reports to a [`Progress`]. It lies below TLS and WebSocket, which pass on only whole records.
pub(crate) struct Watched<S> {
    socket: S,
    progress: Progress,
}

impl Progress {
    pub(crate) fn new() -> Progress {
        Progress(Arc::new(Mutex::new(Instant::now())))
    }

    pub(crate) fn last(&self) -> Instant {
        *lock(&self.0)
    }

    pub(crate) fn note(&self) {
        *lock(&self.0) = Instant::now();
    }

    pub(crate) fn watch<S>(&self, socket: S) -> Watched<S> {
        let progress = self.clone();
        Watched { socket, progress }
    }

    /// Runs `step`. Returns `None` once nothing has arrived for the time `silence`.
    pub(crate) async fn unless_silent<T>(
        &self,
        silence: Duration,
        step: impl Future<Output = T>,
    ) -> Option<T> {
        self.note();
        let end = Instant::now() + STEP_TIME_MAX;
        let deadline = || end.min(self.last() + silence);
        let mut step = std::pin::pin!(step);
        loop {
            match timeout_at(deadline(), &mut step).await {
                Ok(done) => return Some(done),
                Err(_) if deadline() <= Instant::now() => return None,
                Err(_) => {}
            }
        }
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Watched<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        let polled = Pin::new(&mut self.socket).poll_read(context, buffer);
        if buffer.filled().len() > before {
            self.progress.note();
        }
        polled
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Watched<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.socket).poll_write(context, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.socket).poll_write_vectored(context, parts)
    }

    fn is_write_vectored(&self) -> bool {
        self.socket.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_shutdown(context)
    }
}
