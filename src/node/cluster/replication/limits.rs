//! Limits for the queues and waiting times of the replication between nodes. For the limits in bytes, an event's size
//! is the upper bound that [`event_bytes_max`](chat_protocol::peer::event_bytes_max) returns.

use std::time::Duration;

use chat_protocol::Seq;

/// All sequence numbers are smaller than this, so that every JSON parser reads them exactly. The node ignores events
/// and requests whose sequence numbers are out of range.
pub const SEQ_END: Seq = 1 << 53;

/// Longest time that the acknowledgement of a client's write waits for other nodes' disks. The node checks every 50 ms
/// whether this time is over, so the client waits for 250 ms at most.
pub const COPIES_WAIT: Duration = Duration::from_millis(200);

/// Interval at which a node sends its version vector to each peer. The vector names the last event of each log that the
/// node has. If a pushed event was lost, the peer notices the gap at the latest when the next vector arrives.
pub const VECTOR_EVERY: Duration = Duration::from_secs(2);

/// Maximum number of pushed events that one peer has not confirmed yet. At this limit, pushes to the peer pause. The
/// limit allows 10,000 events a second if the peer confirms each within 0.1 s.
pub const IN_FLIGHT_EVENTS_MAX: usize = 1024;

/// Maximum size in bytes of the pushed events that one peer has not confirmed yet. At this limit, pushes to the peer
/// pause.
pub const IN_FLIGHT_BYTES_MAX: usize = 4 * 1024 * 1024;

/// If a peer does not confirm a pushed event within this time, the event counts as lost, and the node sends it again.
pub const PUSH_TIMEOUT: Duration = Duration::from_secs(10);

/// Maximum size in bytes of the recent events that a node keeps in memory for peers that are slightly behind. Peers
/// that are further behind pull events from the store.
pub const RECENT_BYTES_MAX: usize = 8 * 1024 * 1024;

/// Maximum size in bytes of the events in one `Push` or `Range` frame: half the maximum size of a frame.
pub const BATCH_BYTES_MAX: usize = 2 * 1024 * 1024;

/// Maximum number of events in one `Push` or `Range` frame. A longer frame would take so long to encode that it delays
/// the frames behind it.
pub const BATCH_EVENTS_MAX: usize = 256;

/// A node that catches up stores this many events of one log in a transaction. Each transaction writes a page for nearly
/// every room and author, so smaller ones would write the log's size many times over.
pub(crate) const BACKLOG_EVENTS: usize = 16 * 1024;

/// Maximum size in bytes of the peers' events that the store has received but not committed. Beyond this limit, the
/// node drops pushed events, and requests them again later. Half of it holds more than `BACKLOG_EVENTS` short messages.
pub const HANDED_BYTES_MAX: usize = 48 * 1024 * 1024;

/// Longest time that the store may go without committing any of the pending events of a log. After that, the node
/// requests these events from its peers again.
pub const HANDED_TIMEOUT: Duration = Duration::from_secs(60);

/// After the store has refused events, for example because its disk is full, the node requests no events from peers for
/// this long.
pub const REFUSED_PAUSE: Duration = Duration::from_secs(1);

/// Longest pause after the store has refused events. The pause doubles with each further refusal, because peers have to
/// send the same events again each time.
pub const REFUSED_PAUSE_MAX: Duration = Duration::from_secs(8);

/// Maximum number of logs from which the node requests missing events at the same time.
pub const PULLS_MAX: usize = 8;

/// If a peer does not answer a request for events within this time, the node asks another peer.
pub const PULL_TIMEOUT: Duration = Duration::from_secs(5);

/// How long the node avoids requesting a log's events from a peer that did not answer the last such request.
pub const AVOID_FOR: Duration = Duration::from_secs(10);

/// How long the node avoids requesting a log's events from a peer that answered the last such request with no events.
pub const AVOID_EMPTY_FOR: Duration = Duration::from_millis(500);

/// A node prefers to request missing events from the node that wrote them. If the writer is linked but has not
/// announced these events yet, the node waits this long before it asks other peers.
pub const FIRST_HAND_GRACE: Duration = Duration::from_secs(3);

/// Interval at which a node sends its peers the hash of the next piece of a log, for comparison with their copies.
/// Hashing a piece takes a few milliseconds. At this interval, the comparison of a million events takes three hours.
pub const PIECE_EVERY: Duration = Duration::from_secs(10);

/// Number of events in one piece of a log. Nodes compare their copies piece by piece.
pub const PIECE_EVENTS: u64 = 1024;

/// Maximum number of concurrent store reads for one peer's `Pull` frames. Further requests get no answer, and the peer
/// repeats them.
pub const READS_MAX: usize = PULLS_MAX;
