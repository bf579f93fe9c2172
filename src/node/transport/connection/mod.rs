//! A client's connection: one task, one socket, one session.
//!
//! The connection only moves bytes: the [`NodeSession`] interprets the client's lines, and
//! the rooms supply the frames that the client gets. Empty buffers are freed, so an idle client costs only a task and a
//! socket.
//!
//! Back-pressure: while the socket does not accept the pending output, the connection takes no more frames from the
//! rooms and reads no request. It also reads no request while too many of the session's writes are on their way to the
//! disk.
//!
//! Reading order: `run_loop`, `client_lines` (input), `delivery` (output), `deadlines`,
//! `closing`.

mod client_lines;
mod closing;
mod deadlines;
mod delivery;
mod fitness;
mod input;
mod run_loop;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use chat_common::listen::CountedConnection;
use chat_protocol::bridge::BridgeHello;
use chat_protocol::files::FilesHello;
use tokio::net::TcpStream;
use tokio::time::Instant;
use tracing::Instrument;

use self::deadlines::JoinDeadline;
use self::input::InputBuffer;
use super::client_socket::ClientSocket;
use super::output::Output;
use super::replay::LogReplay;
use super::text_mode::TextMode;
use super::{bridge, files};
use crate::hub::Subscriptions;
use crate::session::{AnswerQueue, NodeSession, StatsEvery};
use crate::shared::Shared;

/// When this many bytes wait for the socket, the connection takes no more frames from the rooms. A higher limit would
/// gain nothing, because a socket accepts no more bytes than this in one call.
pub const OUTPUT_BYTES_HIGH: usize = 64 * 1024;

/// Longest time that a closing connection waits for the client to read the final lines.
const FINAL_WRITE_MAX: Duration = Duration::from_secs(3);

/// How long the connection discards further input after it has written the final lines. Closing a
/// socket with unread input would reset the connection, and the final lines would be lost.
const LINGER: Duration = Duration::from_millis(300);

struct Connection {
    shared: Arc<Shared>,
    socket: ClientSocket,
    input: InputBuffer,
    output: Output,
    mode: Mode,
    session: NodeSession,
    responses: AnswerQueue,
    subscriptions: Subscriptions,
    /// Reads missed events of a room from the store. A slow connection misses events because a room's ring buffer keeps
    /// only the newest ones.
    replay: Option<LogReplay>,
    /// The client's request for periodic `stats` frames, with the time at which the next frame is due.
    repeated_stats: Option<(StatsEvery, Instant)>,
    /// When the client gets a `pong`, if the request that runs now has no answer by then.
    pong_at: Option<Instant>,
    /// The time at which the store received the newest event in `output`. Once `output` is written to the socket, the
    /// time since then is recorded as the delivery latency.
    newest_received_at: Option<std::time::Instant>,
    /// The time by which the client must have signed in; `None` once it has done so.
    join_deadline: Option<JoinDeadline>,
    phase: ConnectionPhase,
}

/// The format that the client uses. The connection detects it from the client's first line.
enum Mode {
    Unknown,
    Json,
    Text(Box<TextMode>),
}

/// The phases of a connection, from open to closed.
#[derive(Clone, Debug, PartialEq, Eq)]
enum ConnectionPhase {
    Open,
    /// Reads nothing more from the socket, but still answers requests. If the client has closed its side, the
    /// connection first handles the lines that it has already received. If the node is shutting down (`stopping`), the
    /// connection drops the unhandled lines, and answers only the requests that are already running.
    Finishing {
        stopping: bool,
    },
    /// The client speaks another protocol. The connection writes its remaining output and hands the socket over.
    Handover(Box<Handover>),
    /// The client is gone, and nobody reads the output. The connection still executes the lines that the client had
    /// sent, because a script may write them and exit at once.
    ClientGone,
    /// The connection only writes its remaining output.
    Closing,
    /// The connection is broken, and nothing can be sent.
    Broken,
}

/// The first lines after which the socket is no longer that of a session.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Handover {
    /// A web bridge, which serves many browsers over one socket.
    Bridge(BridgeHello),
    Files(FilesHello),
}

impl Handover {
    fn read(line: &str) -> Option<Handover> {
        let bridge = BridgeHello::read(line).map(Handover::Bridge);
        bridge.or_else(|| FilesHello::read(line).map(Handover::Files))
    }
}

/// Serves a connection until either side ends it or the node stops. `counted` is a guard: until it is dropped, this
/// connection counts towards the limit on connections per address.
// This is not an `async fn`, because such a function's future would also reserve memory for the arguments.
pub fn run(
    shared: Arc<Shared>,
    stream: TcpStream,
    address: SocketAddr,
    counted: CountedConnection,
) -> impl Future<Output = ()> + Send {
    let connected = shared.metrics.connected();
    let mut connection = Connection::new(shared, stream, address);
    async move {
        connection.greet();
        connection.serve().await;
        // Boxed, because this future is needed only briefly and would enlarge the task of every idle connection.
        Box::pin(finish(connection, counted)).await;
        drop(connected);
    }
}

/// Writes the final lines and closes the connection, or hands the socket over.
async fn finish(mut connection: Connection, counted: CountedConnection) {
    let ConnectionPhase::Handover(handover) = connection.phase.clone() else {
        let span = connection.session.span();
        return connection.shutdown().instrument(span).await;
    };
    let shared = Arc::clone(&connection.shared);
    let address = connection.session.address();
    let Some(socket) = connection.into_socket().await else {
        return;
    };
    match *handover {
        Handover::Bridge(hello) => {
            let span = tracing::error_span!("bridge", %address);
            bridge::serve(shared, socket, hello).instrument(span).await;
        }
        Handover::Files(hello) => {
            let span = tracing::debug_span!("files", %address);
            files::serve(shared, socket, hello, counted)
                .instrument(span)
                .await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the size of a function's future in bytes.
    fn future_size<F: Future>(
        _: impl Fn(Arc<Shared>, TcpStream, SocketAddr, CountedConnection) -> F,
    ) -> usize {
        size_of::<F>()
    }

    #[test]
    fn an_idle_connection_takes_little_memory() {
        // With this limit, ten thousand idle connections take about 20 MB of memory, plus the memory of their sockets.
        assert!(future_size(run) <= 1536, "{} bytes", future_size(run));
    }
}
