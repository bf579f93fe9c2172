//! The accept loop that nodes and bridges use for all their ports. It sets the socket options of each new connection.
//! If the process cannot accept more connections, for example because it has no free file descriptor, this module waits
//! and tries again.
//!
//! This module does not know the protocol of a connection; the caller decides what to do with the connection.

mod connection_counts;

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;

pub use connection_counts::{CountedConnection, Counts, counted_address};

/// First pause after a failed `accept`. If the process has no free file descriptor, for example, only waiting helps.
const BACK_OFF_MIN: Duration = Duration::from_millis(10);

/// Longest pause after a failed `accept`. Each further failure doubles the pause up to this.
const BACK_OFF_MAX: Duration = Duration::from_secs(1);

/// The kernel closes a connection whose peer has not responded for this long. Detection can take up to twice as long
/// (50 s), because the timer restarts if this process sends data just before the timeout.
pub const VANISHED_AFTER: Duration = Duration::from_secs(25);

/// Keep-alive probes that the kernel sends before it ends a connection.
const KEEP_ALIVE_PROBES: u32 = 2;

/// Shortest keep-alive time. The kernel counts in whole seconds, so it accepts nothing shorter.
const KEEP_ALIVE_MIN: Duration = Duration::from_secs(1);

/// Passes each connection to `admit`, which must not block, until `stop` is cancelled.
pub async fn accept(
    listener: TcpListener,
    stop: &CancellationToken,
    admit: impl FnMut(TcpStream, SocketAddr),
) {
    accept_for(listener, VANISHED_AFTER, stop, admit).await;
}

/// Does the same as [`accept`], but uses `vanished_after` in place of [`VANISHED_AFTER`].
///
/// Errors of `accept`, such as a lack of file descriptors, slow the loop down but never end it.
pub async fn accept_for(
    listener: TcpListener,
    vanished_after: Duration,
    stop: &CancellationToken,
    mut admit: impl FnMut(TcpStream, SocketAddr),
) {
    let mut back_off = BACK_OFF_MIN;
    loop {
        let accepted = tokio::select! {
            () = stop.cancelled() => return,
            accepted = listener.accept() => accepted,
        };
        match accepted {
            Ok((stream, address)) => {
                back_off = BACK_OFF_MIN;
                if let Err(error) = set_socket_options(&stream, vanished_after) {
                    tracing::debug!(%error, %address, "cannot set a connection's options");
                }
                admit(stream, address);
            }
            Err(error) if is_connection_error(&error) => {}
            Err(error) => {
                tracing::warn!(%error, "cannot accept connections; trying again in {back_off:?}");
                tokio::select! {
                    () = stop.cancelled() => return,
                    () = tokio::time::sleep(back_off) => {}
                }
                back_off = (back_off * 2).min(BACK_OFF_MAX);
            }
        }
    }
}

/// Makes the kernel close the connection if the peer is dead. Keep-alive probes cover an idle connection.
/// `TCP_USER_TIMEOUT` covers a connection with unacknowledged data, which the kernel would otherwise retransmit for 15
/// minutes. A client that merely sends nothing stays connected. A client that stops reading is disconnected once the
/// buffers have been full for `vanished_after`. Only Linux has `TCP_USER_TIMEOUT`.
fn set_socket_options(stream: &TcpStream, vanished_after: Duration) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let interval = (vanished_after / (KEEP_ALIVE_PROBES + 3)).max(KEEP_ALIVE_MIN);
    let idle = vanished_after.saturating_sub(interval * KEEP_ALIVE_PROBES);
    let keep_alive = TcpKeepalive::new()
        .with_time(idle.max(KEEP_ALIVE_MIN))
        .with_interval(interval)
        .with_retries(KEEP_ALIVE_PROBES);
    let socket = SockRef::from(stream);
    #[cfg(target_os = "linux")]
    socket.set_tcp_user_timeout(Some(vanished_after))?;
    socket.set_tcp_keepalive(&keep_alive)
}

/// Returns whether an error of `accept` concerns only one connection (see accept(2)). The next connection can then be
/// accepted at once.
fn is_connection_error(error: &io::Error) -> bool {
    use io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset, Interrupted};
    matches!(
        error.kind(),
        ConnectionAborted | ConnectionRefused | ConnectionReset | Interrupted
    )
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::sync::mpsc;
    use tokio::time::timeout;

    use super::*;

    const DEADLINE: Duration = Duration::from_secs(10);

    #[tokio::test]
    async fn accepted_connections_have_keep_alive_and_accepting_ends_on_request() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let stop = CancellationToken::new();
        let (admitted, mut taken) = mpsc::channel(2);
        let stopped = stop.clone();
        let loops = tokio::spawn(async move {
            let admit = |stream, from| admitted.try_send((stream, from)).unwrap();
            accept(listener, &stopped, admit).await;
        });
        for _ in 0..2 {
            let client = TcpStream::connect(address).await.unwrap();
            let (stream, from) = timeout(DEADLINE, taken.recv()).await.unwrap().unwrap();
            assert_eq!(from, client.local_addr().unwrap());
            let socket = SockRef::from(&stream);
            assert!(socket.keepalive().unwrap() && stream.nodelay().unwrap());
            let seconds = |times: [u64; 2]| times.map(Duration::from_secs);
            let idle = socket.tcp_keepalive_time();
            let interval = socket.tcp_keepalive_interval();
            assert_eq!([idle.unwrap(), interval.unwrap()], seconds([15, 5]));
            #[cfg(target_os = "linux")]
            assert_eq!(socket.tcp_user_timeout().unwrap(), Some(VANISHED_AFTER));
        }
        stop.cancel();
        timeout(DEADLINE, loops).await.unwrap().unwrap();
    }

    #[test]
    fn a_connection_that_broke_slows_nobody_down_and_a_full_file_table_does() {
        let reset = io::Error::from(io::ErrorKind::ConnectionReset);
        assert!(is_connection_error(&reset));
        let full = io::Error::from_raw_os_error(24);
        assert!(!is_connection_error(&full), "{full}");
    }
}
