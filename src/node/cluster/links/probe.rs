//! Tests whether a new connection passes large packets in both directions, before it counts as a link. Otherwise two
//! nodes that can only greet each other would reconnect for good, and both seem fit.
//!
//! The probe is a burst of pings. The other node answers it with a burst of pongs, which are longer.

use std::collections::BTreeMap;
use std::io;
use std::time::Duration;

use bytes::Bytes;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::peer::{PEER_FRAME_BYTES_MAX, PeerBuffer, PeerFrame};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::{Instant, interval_at, timeout, timeout_at};

use super::LinksState;
use super::handshake::LinkStream;
use super::link::READ_BYTES;

/// No real ping has this time, so the pongs measure neither the round trip nor the clock.
const PROBE: PeerFrame = PeerFrame::Ping { sent: u64::MAX };

/// Maximum bytes of other frames during the probe. A node that is done first sends them.
const EARLY_BYTES_MAX: usize = 4 * PEER_FRAME_BYTES_MAX;

/// So many probes in a row must stall for an alarm. One also does if the other machine freezes at that moment.
const STALLS_ALARM: u32 = 2;

/// A stall is forgotten after this time. While the trouble lasts, the next one comes much sooner.
const STALL_KEPT: Duration = Duration::from_secs(30);

/// For each node, how many probes in a row have stalled, and when the last one did.
#[derive(Default)]
pub(super) struct Stalls(BTreeMap<String, (u32, Instant)>);

/// Returns the other frames that have arrived meanwhile.
pub(super) async fn run(
    shared: &LinksState,
    stream: &mut LinkStream,
    buffer: &mut PeerBuffer,
    probe_bytes: usize,
) -> io::Result<Vec<Bytes>> {
    let ping = PROBE.encode().map_err(io::Error::other)?;
    let timing = shared.timing;
    let mut unanswered = probe_bytes.div_ceil(ping.len());
    let mut output = ping.repeat(unanswered);
    let mut early = Vec::new();
    let mut early_bytes = 0;
    let mut heard_at = Instant::now();
    let mut pings = interval_at(heard_at + timing.ping, timing.ping);
    loop {
        // The burst leaves in one write, and so do the answers to the other node's burst.
        while let Some(json) = buffer.next_frame().map_err(io::Error::other)? {
            match PeerFrame::decode(&json) {
                Ok(Some(PeerFrame::Ping { sent })) => {
                    let time = shared.me.clock.own();
                    let pong = PeerFrame::Pong { sent, time }.encode();
                    output.extend(pong.map_err(io::Error::other)?);
                }
                Ok(Some(PeerFrame::Pong { .. })) => unanswered = unanswered.saturating_sub(1),
                Ok(_) | Err(_) => {
                    early_bytes += json.len();
                    early.push(json);
                }
            }
        }
        let written = async { stream.write_all(&output).await.and(stream.flush().await) };
        timeout(timing.silent, written).await??;
        output.clear();
        if unanswered == 0 {
            return Ok(early);
        } else if early_bytes > EARLY_BYTES_MAX {
            return Err(io::Error::other("it answers no ping"));
        }
        buffer.space().reserve(READ_BYTES);
        tokio::select! {
            biased;
            read = timeout_at(heard_at + timing.silent, stream.read_buf(buffer.space())) => match read?? {
                0 => return Err(io::ErrorKind::UnexpectedEof.into()),
                _ => heard_at = Instant::now(),
            },
            // On a slow network, the other node must not take the wait for silence.
            _ = pings.tick() => output.extend_from_slice(&ping),
        }
    }
}

impl Stalls {
    /// Returns whether this stall begins an alarm.
    pub(super) fn add(&mut self, node: &str, now: Instant) -> bool {
        self.0.retain(|_, (_, at)| now < *at + STALL_KEPT);
        let count = self
            .0
            .get(node)
            .map_or(0, |probes| probes.0)
            .saturating_add(1);
        self.0.insert(node.to_owned(), (count, now));
        count == STALLS_ALARM
    }

    pub(super) fn clear(&mut self, node: &str) {
        self.0.remove(node);
    }

    pub(super) fn alarms(&self, now: Instant) -> Vec<Alarm> {
        let all = self.0.iter();
        let lasting =
            all.filter(|(_, (count, at))| *count >= STALLS_ALARM && now < *at + STALL_KEPT);
        let alarm = |(node, _): (&String, _)| {
            let text = format!("only small packets pass between this node and {node}");
            Alarm::new(AlarmKind::SmallPackets, text).about(node)
        };
        lasting.map(alarm).collect()
    }
}
