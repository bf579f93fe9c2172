//! A network with a wrong MTU drops large packets in silence. A connection then opens, and stalls at its first long
//! message. So servers test a new connection with enough bytes to fill a packet.

use socket2::SockRef;
use tokio::net::TcpStream;

/// More than an Ethernet packet holds.
const PROBE_BYTES_MIN: usize = 2 * 1024;

/// More than a jumbo frame holds.
pub const PROBE_BYTES_MAX: usize = 10 * 1024;

/// Returns how many bytes fill a packet of this connection. It is no more than necessary, for the sake of slow networks.
pub fn probe_bytes(socket: &TcpStream) -> usize {
    let segment = SockRef::from(socket).tcp_mss();
    let segment = segment.map_or(PROBE_BYTES_MAX, |bytes| bytes as usize);
    segment.clamp(PROBE_BYTES_MIN, PROBE_BYTES_MAX)
}
