//! Runs an open link to another node: reads and writes frames at the same time.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use chat_protocol::peer::{Incarnation, PeerBuffer, PeerFrame, PeerFrameError};
use tokio::io::{AsyncReadExt, AsyncWriteExt, ReadHalf, WriteHalf};
use tokio::time::{MissedTickBehavior, interval, sleep, timeout};
use tokio_util::sync::CancellationToken;

use super::handshake::{LinkStream, OpenedLink};
use super::outbox::{LinkOut, LinkOutbox, outbox};
use super::ping_stats::PingStats;
use super::{LinkEvent, LinksState};
use crate::cluster::replication::LinkId;
use crate::replicator::direct_frames::DirectFrame;

/// Longest time to write the remaining frames and to end the TLS session after a link was told to stop.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

/// Minimum free space in the buffer before each read, in bytes.
pub(super) const READ_BYTES: usize = 16 * 1024;

/// Runs the link until the peer closes it or falls silent, until a new link to the same peer replaces it, or until this
/// node stops.
pub async fn run(shared: Arc<LinksState>, opened: OpenedLink) {
    let OpenedLink {
        id,
        replaces_link: again,
        hello,
        stream,
        early_frames,
        buffer,
        stop,
    } = opened;
    let node = hello.node.clone();
    let origin = hello.origin.clone();
    let incarnation = hello.incarnation;
    if again {
        tracing::debug!(
            node,
            "both sides connected at once, so one connection is closed"
        );
    } else {
        tracing::info!(node, address = hello.peer_address, "linked");
    }
    let (read, write) = tokio::io::split(stream);
    let (out, outbox) = outbox();
    let health = Arc::new(PingStats::default());
    let up = LinkEvent::Up {
        link: id,
        hello: Box::new(hello),
        out: out.clone(),
        health: health.clone(),
    };
    if shared.send_event(up, &stop).await {
        let mut reader = LinkReader {
            shared: &shared,
            id,
            node: &node,
            incarnation,
            early_frames,
            buffer,
            out,
            health,
            stop: &stop,
        };
        let ((), ended) = tokio::join!(
            write_until_stopped(&shared, write, outbox, &stop),
            reader.read_until_end(read)
        );
        shared.lock_table().remove(id);
        shared.dial_wanted.notify_one();
        if shared.lock_table().has_run(&origin, incarnation) {
            tracing::debug!(node, "another connection to the node has replaced this one");
        } else {
            tracing::info!(node, reason = %ended, "link ended");
        }
    }
    shared.lock_table().remove(id);
    shared.dial_wanted.notify_one();
    // Send this event even if the link was told to stop: the driver, which receives the events, ends only after it has
    // got the `Down` event of every link.
    let _ = shared.events.send(LinkEvent::Down { link: id }).await;
}

struct LinkReader<'a> {
    shared: &'a LinksState,
    id: LinkId,
    node: &'a str,
    incarnation: Incarnation,
    early_frames: Vec<Bytes>,
    buffer: PeerBuffer,
    out: LinkOut,
    health: Arc<PingStats>,
    stop: &'a CancellationToken,
}

#[derive(Debug, thiserror::Error)]
enum EndReason {
    #[error("told to stop")]
    Stopped,
    #[error("silent for too long")]
    Silent,
    #[error("closed by the other side")]
    Closed,
    #[error("{0}")]
    Io(#[from] io::Error),
    #[error("{0}")]
    Frame(#[from] PeerFrameError),
}

impl LinkReader<'_> {
    /// Reads until the link ends, and then tells the writing side to stop.
    async fn read_until_end(&mut self, read: ReadHalf<LinkStream>) -> EndReason {
        let ended = match self.read_frames(read).await {
            Ok(()) => EndReason::Stopped,
            Err(ended) => ended,
        };
        self.stop.cancel();
        ended
    }

    async fn read_frames(&mut self, mut read: ReadHalf<LinkStream>) -> Result<(), EndReason> {
        for json in std::mem::take(&mut self.early_frames) {
            if !self.receive_frame(&json).await {
                return Ok(());
            }
        }
        loop {
            while let Some(json) = self.buffer.next_frame()? {
                if !self.receive_frame(&json).await {
                    return Ok(());
                }
            }
            self.buffer.space().reserve(READ_BYTES);
            let bytes = tokio::select! {
                () = self.stop.cancelled() => return Ok(()),
                read = timeout(self.shared.timing.silent, read.read_buf(self.buffer.space())) => read,
            };
            match bytes {
                Err(_) => return Err(EndReason::Silent),
                Ok(Ok(0)) => return Err(EndReason::Closed),
                Ok(Ok(_)) => {}
                Ok(Err(error)) if error.kind() == io::ErrorKind::UnexpectedEof => {
                    return Err(EndReason::Closed);
                }
                Ok(Err(error)) => return Err(EndReason::Io(error)),
            }
        }
    }

    /// Handles one frame. Returns false if the link has to stop.
    async fn receive_frame(&mut self, json: &Bytes) -> bool {
        if let (Some(frame), Some(to)) =
            (DirectFrame::decode(json), self.shared.direct_frames.get())
        {
            to.receive(self.incarnation, frame);
            return true;
        }
        match PeerFrame::decode(json) {
            Ok(Some(PeerFrame::Ping { sent })) => {
                let time = self.shared.me.clock.own();
                self.out.send(&PeerFrame::Pong { sent, time });
                true
            }
            Ok(Some(PeerFrame::Pong { sent, time })) => {
                let now = self.shared.elapsed_us();
                self.health.measure(sent, now, time, &self.shared.me.clock);
                true
            }
            Ok(Some(frame)) => {
                let link = self.id;
                self.shared
                    .send_event(LinkEvent::Frame { link, frame }, self.stop)
                    .await
            }
            Ok(None) => true,
            Err(error) => {
                self.shared.report_malformed(self.node, &error);
                true
            }
        }
    }
}

/// Writes the queued frames, and sends pings, until the link is told to stop. Then writes the rest of the queue, for
/// [`SHUTDOWN_TIMEOUT`] at most.
async fn write_until_stopped(
    shared: &LinksState,
    write: WriteHalf<LinkStream>,
    outbox: LinkOutbox,
    stop: &CancellationToken,
) {
    let too_long = async {
        stop.cancelled().await;
        sleep(SHUTDOWN_TIMEOUT).await;
    };
    tokio::select! {
        () = too_long => {}
        result = write_frames(shared, write, outbox, stop) => {
            if let Err(error) = result {
                tracing::debug!(%error, "cannot write to a peer");
                // The peer may have sent frames before it closed the connection, for example the notice that it shuts
                // down. Give the reading side a moment to receive them.
                let _ = timeout(SHUTDOWN_TIMEOUT, stop.cancelled()).await;
            }
            stop.cancel();
        }
    }
}

async fn write_frames(
    shared: &LinksState,
    mut write: WriteHalf<LinkStream>,
    mut outbox: LinkOutbox,
    stop: &CancellationToken,
) -> io::Result<()> {
    let mut pings = interval(shared.timing.ping);
    pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        let frames = tokio::select! {
            Some(frames) = outbox.next() => frames,
            _ = pings.tick() => {
                let ping = PeerFrame::Ping { sent: shared.elapsed_us() };
                ping.encode().map_err(io::Error::other)?
            }
            () = stop.cancelled() => break,
        };
        write.write_all(&frames).await?;
        write.flush().await?;
    }
    while let Some(frames) = outbox.try_next() {
        write.write_all(&frames).await?;
    }
    write.shutdown().await
}
