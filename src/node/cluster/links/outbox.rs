//! A link's bounded queue of frames: any task adds frames, and the link's task writes them.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::{Bytes, BytesMut};
use chat_protocol::peer::PeerFrame;
use tokio::sync::mpsc;

use crate::support::peer_channel::PeerChannel;

/// Maximum number of frames in a link's queue.
const FRAMES_MAX: usize = 1024;

/// Maximum size of a link's queue in bytes: two frames of maximum size, so that one always fits behind another.
const BYTES_MAX: usize = 8 * 1024 * 1024;

/// Small frames are concatenated until they reach this many bytes, and are then written in one call.
const WRITE_BYTES: usize = 64 * 1024;

/// The sending end of a link's queue of frames. If a frame does not fit, the queue drops it. Either the peer notices
/// the missing data and requests it, or this node sends the data again later.
#[derive(Clone, Debug)]
pub struct LinkOut {
    queue: mpsc::Sender<Bytes>,
    bytes: Arc<AtomicUsize>,
}

/// The receiving end of a link's queue of frames, which the link's task writes to the socket.
#[derive(Debug)]
pub struct LinkOutbox {
    queue: mpsc::Receiver<Bytes>,
    bytes: Arc<AtomicUsize>,
}

/// Creates the queue of one link.
pub fn outbox() -> (LinkOut, LinkOutbox) {
    let (sender, queue) = mpsc::channel(FRAMES_MAX);
    let bytes = Arc::new(AtomicUsize::new(0));
    let out = LinkOut {
        queue: sender,
        bytes: Arc::clone(&bytes),
    };
    (out, LinkOutbox { queue, bytes })
}

impl LinkOut {
    /// Queues the frame. Returns false if the queue is full or the link has ended.
    pub fn send(&self, frame: &PeerFrame) -> bool {
        match frame.encode() {
            Ok(bytes) => self.send_encoded(bytes),
            Err(error) => {
                tracing::error!(%error, "a frame for a peer was left out");
                false
            }
        }
    }

    /// Queues a frame that the caller has already encoded. To send the same frame over several links, the caller
    /// encodes it only once.
    pub fn send_encoded(&self, frame: Bytes) -> bool {
        let length = frame.len();
        if self.bytes.fetch_add(length, Ordering::Relaxed) + length <= BYTES_MAX
            && self.queue.try_send(frame).is_ok()
        {
            return true;
        }
        self.bytes.fetch_sub(length, Ordering::Relaxed);
        false
    }

    /// Returns the number of queued frames.
    pub fn queued(&self) -> u32 {
        let frames = self.queue.max_capacity() - self.queue.capacity();
        u32::try_from(frames).unwrap_or(u32::MAX)
    }
}

impl PeerChannel for LinkOut {
    fn send_frame(&self, frame: Bytes) {
        self.send_encoded(frame);
    }
}

impl LinkOutbox {
    /// Waits for the next bytes to write: a large frame, or several small ones. Dropping the future loses no frame.
    pub async fn next(&mut self) -> Option<Bytes> {
        let first = self.queue.recv().await?;
        Some(self.batch_from(first))
    }

    /// Returns the next bytes to write if the queue has any.
    pub fn try_next(&mut self) -> Option<Bytes> {
        let first = self.queue.try_recv().ok()?;
        Some(self.batch_from(first))
    }

    fn batch_from(&mut self, first: Bytes) -> Bytes {
        let mut frames = BytesMut::from(first);
        while frames.len() < WRITE_BYTES
            && let Ok(frame) = self.queue.try_recv()
        {
            frames.extend_from_slice(&frame);
        }
        self.bytes.fetch_sub(frames.len(), Ordering::Relaxed);
        frames.freeze()
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::peer::PEER_FRAME_BYTES_MAX;

    use super::*;

    #[tokio::test]
    async fn at_most_8_mib_are_queued_for_a_slow_peer() {
        let (out, mut outbox) = outbox();
        let big = Bytes::from(vec![0; PEER_FRAME_BYTES_MAX]);
        assert!(out.send_encoded(big.clone()) && out.send_encoded(big.clone()));
        assert!(!out.send_encoded(Bytes::from_static(b"x")));
        assert_eq!(out.queued(), 2);
        outbox.next().await.unwrap();
        assert!(out.send_encoded(big), "there is room again");
    }

    #[tokio::test]
    async fn small_frames_leave_together_and_in_order() {
        let (out, mut outbox) = outbox();
        for frame in ["a", "b", "c"] {
            assert!(out.send_encoded(Bytes::from_static(frame.as_bytes())));
        }
        assert_eq!(outbox.next().await.unwrap(), "abc");
        let taken = (0..2 * FRAMES_MAX).filter(|_| out.send_encoded(Bytes::from_static(b"x")));
        assert_eq!(taken.count(), FRAMES_MAX);
        drop(outbox);
        assert!(!out.send_encoded(Bytes::from_static(b"x")));
    }
}
