//! Sends a session's output and exit code to the SSH client.

use std::time::Duration;

use bytes::{Bytes, BytesMut};
use russh::ChannelWriteHalf;
use russh::server::Msg;
use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// A client that accepts no output for this long loses its connection.
const STALL_DEADLINE: Duration = Duration::from_secs(60);

/// The bridge reads this many bytes of the child's output at a time, as many as a pseudo-terminal delivers.
const READ_BYTES: usize = 4096;

/// The number of standard error among a channel's streams (RFC 4254, section 5.2).
const STDERR: u32 = 1;

/// Undoes what the terminal client sets: colours, the window's title, reports of mouse and focus, bracketed paste, the
/// alternate screen, and the hidden cursor.
const RESTORE_TERMINAL: &str =
    "\x1b[0m\x1b[23;2t\x1b[?1006l\x1b[?1000l\x1b[?1004l\x1b[?2004l\x1b[?1049l\x1b[?25h";

#[derive(Clone, Copy, Debug)]
pub(super) enum Stream {
    Stdout,
    Stderr,
}

pub(super) struct Output {
    channel: ChannelWriteHalf<Msg>,
    has_terminal: bool,
    connection_ended: CancellationToken,
    /// Cancelled when the channel or its connection has ended. Output is discarded from then on.
    pub closed: CancellationToken,
}

impl Output {
    pub(super) fn new(
        channel: ChannelWriteHalf<Msg>,
        has_terminal: bool,
        connection_ended: &CancellationToken,
    ) -> Output {
        Output {
            channel,
            has_terminal,
            closed: connection_ended.child_token(),
            connection_ended: connection_ended.clone(),
        }
    }

    /// Passes on what the child prints until it ends. A slow client slows down only this child.
    pub(super) async fn copy(&self, stream: Stream, mut from: impl AsyncRead + Unpin) {
        let mut buffer = BytesMut::with_capacity(READ_BYTES);
        // A pseudo-terminal reports its end as an error.
        while let Ok(1..) = from.read_buf(&mut buffer).await {
            self.write(stream, Bytes::copy_from_slice(&buffer)).await;
            buffer.clear();
        }
    }

    /// Prints lines of the bridge itself.
    pub(super) async fn print(&self, stream: Stream, lines: &str) {
        let lines = if self.has_terminal {
            lines.replace('\n', "\r\n")
        } else {
            lines.to_owned()
        };
        self.write(stream, lines.into()).await;
    }

    /// Cleans up after a terminal client that was killed.
    pub(super) async fn restore_terminal(&self) {
        self.write(Stream::Stdout, RESTORE_TERMINAL.into()).await;
    }

    pub(super) async fn exit(&self, code: u32) {
        self.send(async {
            self.channel.exit_status(code).await?;
            self.channel.eof().await?;
            self.channel.close().await
        })
        .await;
    }

    async fn write(&self, stream: Stream, bytes: Bytes) {
        match stream {
            Stream::Stdout => self.send(self.channel.data_bytes(bytes)).await,
            Stream::Stderr => {
                self.send(self.channel.extended_data_bytes(STDERR, bytes))
                    .await
            }
        }
    }

    async fn send(&self, sending: impl Future<Output = Result<(), russh::Error>>) {
        match self
            .closed
            .run_until_cancelled(timeout(STALL_DEADLINE, sending))
            .await
        {
            None | Some(Ok(Ok(()))) => {}
            Some(Ok(Err(_))) => self.closed.cancel(),
            Some(Err(_)) => {
                tracing::debug!("an SSH client has stopped reading");
                self.connection_ended.cancel();
            }
        }
    }
}
