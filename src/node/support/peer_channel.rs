//! The way to one other node for the frames that bypass the engine's driver.

use bytes::Bytes;

/// The sending side of a link.
pub(crate) trait PeerChannel: Send + Sync {
    /// Queues an encoded frame, or drops it. Must not block.
    fn send_frame(&self, frame: Bytes);
}
