//! Connects to a host, for clients, bridges and nodes alike.
//!
//! A host name may have several addresses, and some may be unreachable, such as IPv6 addresses in a network without
//! IPv6. So [`connect`] tries the addresses in parallel, and starts each attempt a little later than the one before
//! (Happy Eyeballs, RFC 8305). An address that does not respond costs only this short delay.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use tokio::net::{TcpStream, ToSocketAddrs, lookup_host};
use tokio::time::sleep;

/// Delay before the next attempt starts, as section 5 of RFC 8305 recommends.
pub const ATTEMPT_DELAY: Duration = Duration::from_millis(250);

/// Attempts that run in parallel. Each starts a delay after the one before, or as soon as another has ended. Dropping
/// the race ends those that still run.
pub struct Race<F> {
    waiting: std::vec::IntoIter<F>,
    running: FuturesUnordered<F>,
    delay: Duration,
}

impl<F: Future> Race<F> {
    pub fn new(attempts: Vec<F>, delay: Duration) -> Race<F> {
        Race {
            waiting: attempts.into_iter(),
            running: FuturesUnordered::new(),
            delay,
        }
    }

    /// Waits until an attempt ends. Returns `None` after the last one.
    pub async fn next_outcome(&mut self) -> Option<F::Output> {
        loop {
            self.running.extend(self.waiting.next());
            tokio::select! {
                ended = self.running.next() => return ended,
                () = sleep(self.delay), if self.waiting.len() > 0 => {}
            }
        }
    }
}

/// Connects to a host. If the host has several addresses, uses the one that responds first.
///
/// # Errors
/// If the host has no address, or if no address accepts the connection. The error is that of the last attempt.
pub async fn connect(host: impl ToSocketAddrs) -> io::Result<TcpStream> {
    connect_to_any(lookup_host(host).await?.collect()).await
}

/// Returns the address at which a program on this machine can connect to a server that listens on `listen`: an
/// unspecified address such as `0.0.0.0` becomes loopback.
pub fn dialable_address(listen: SocketAddr) -> SocketAddr {
    let ip = match listen.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => Ipv6Addr::LOCALHOST.into(),
        ip => ip,
    };
    SocketAddr::new(ip, listen.port())
}

/// Returns the address at which the machine `near` reaches a server that listens on `listen`. If the server listens on
/// all interfaces, this is the address of the interface that leads to `near`. To find the interface, this function
/// connects a UDP socket, which sends nothing.
pub fn advertised_address(listen: SocketAddr, near: Option<SocketAddr>) -> SocketAddr {
    let way = || {
        let socket = std::net::UdpSocket::bind((listen.ip(), 0)).ok()?;
        socket.connect(near?).ok()?;
        Some(socket.local_addr().ok()?.ip().to_canonical())
    };
    let ip = listen.ip();
    let ip = if ip.is_unspecified() { way() } else { None }.unwrap_or(ip);
    SocketAddr::new(ip, listen.port())
}

/// Returns whether an address (`host:port`) is certainly on this machine.
pub fn is_loopback(address: &str) -> bool {
    match address.parse::<SocketAddr>() {
        Ok(address) => address.ip().is_loopback(),
        Err(_) => address.starts_with("localhost:"),
    }
}

/// Says in words why a server's certificate is not trusted. Returns other errors as they are.
pub fn explain_certificate(error: &str) -> String {
    if error.contains("CaUsedAsEndEntity") {
        "the server's certificate is a CA certificate, which `openssl req -x509` creates by default; create it with \
         `-addext basicConstraints=critical,CA:FALSE`, or have a separate authority sign it"
            .to_owned()
    } else if error.contains("UnknownIssuer") {
        "the authority of the server's certificate is not known; name its file in $SSL_CERT_FILE"
            .to_owned()
    } else {
        error.to_owned()
    }
}

async fn connect_to_any(addresses: Vec<SocketAddr>) -> io::Result<TcpStream> {
    let attempts = interleave_families(addresses)
        .into_iter()
        .map(TcpStream::connect);
    first_success(attempts.collect()).await
}

/// Races one attempt for each address of a host. The error is that of the last attempt.
pub(crate) async fn first_success<T, E: From<io::Error>>(
    attempts: Vec<impl Future<Output = Result<T, E>>>,
) -> Result<T, E> {
    let mut race = Race::new(attempts, ATTEMPT_DELAY);
    let mut error = io::Error::new(io::ErrorKind::InvalidInput, "the host has no address").into();
    while let Some(ended) = race.next_outcome().await {
        match ended {
            Ok(won) => return Ok(won),
            Err(why) => error = why,
        }
    }
    Err(error)
}

/// Alternates IPv6 and IPv4 addresses and otherwise keeps their order. If one of the two protocols does not work in
/// this network, every second attempt still uses the other protocol.
pub(crate) fn interleave_families(addresses: Vec<SocketAddr>) -> Vec<SocketAddr> {
    let first_is_v6 = addresses.first().is_some_and(SocketAddr::is_ipv6);
    let is_first = |address: &SocketAddr| address.is_ipv6() == first_is_v6;
    let (first, second): (Vec<_>, Vec<_>) = addresses.into_iter().partition(is_first);
    let mut first = first.into_iter();
    let mut second = second.into_iter();
    let mut all = Vec::new();
    loop {
        let pair = [first.next(), second.next()];
        if pair == [None, None] {
            return all;
        }
        all.extend(pair.into_iter().flatten());
    }
}

#[cfg(test)]
mod tests {
    use socket2::{Domain, Socket, Type};
    use tokio::net::TcpListener;
    use tokio::time::Instant;

    use super::*;

    /// A listener at which connection attempts hang, because one connection in `_full_backlog` already fills its
    /// backlog.
    struct UnresponsiveHost {
        address: SocketAddr,
        _full_backlog: (Socket, std::net::TcpStream),
    }

    fn unresponsive_host(address: &str) -> UnresponsiveHost {
        let address: SocketAddr = address.parse().unwrap();
        let socket = Socket::new(Domain::for_address(address), Type::STREAM, None).unwrap();
        socket.bind(&address.into()).unwrap();
        socket.listen(0).unwrap();
        let address = socket.local_addr().unwrap().as_socket().unwrap();
        let first = std::net::TcpStream::connect(address).unwrap();
        UnresponsiveHost {
            address,
            _full_backlog: (socket, first),
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_silent_address_costs_one_delay_and_a_refusing_one_none() {
        let attempt = async |host| match host {
            "silent" => std::future::pending().await,
            "refusing" => Err(io::Error::from(io::ErrorKind::ConnectionRefused)),
            _ => Ok(()),
        };
        for (first, delay) in [("silent", ATTEMPT_DELAY), ("refusing", Duration::ZERO)] {
            let began = Instant::now();
            first_success(vec![attempt(first), attempt("alive")])
                .await
                .unwrap();
            assert_eq!(began.elapsed(), delay, "{first}");
        }
    }

    #[tokio::test]
    async fn a_host_with_dead_ipv6_addresses_is_reached_by_ipv4() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let alive = listener.local_addr().unwrap();
        let dead = [unresponsive_host("[::1]:0"), unresponsive_host("[::1]:0")];
        let began = Instant::now();
        let addresses = vec![dead[0].address, dead[1].address, alive];
        let stream = connect_to_any(addresses).await.unwrap();
        assert_eq!(stream.peer_addr().unwrap(), alive);
        assert!(began.elapsed() >= ATTEMPT_DELAY, "it was not tried first");
    }

    #[tokio::test]
    async fn a_refused_address_is_skipped_and_reported_if_all_fail() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let alive = listener.local_addr().unwrap();
        let refusing = SocketAddr::from(([127, 0, 0, 1], 1));
        connect_to_any(vec![refusing, alive]).await.unwrap();
        let refused = connect_to_any(vec![refusing, refusing]).await.unwrap_err();
        assert_eq!(refused.kind(), io::ErrorKind::ConnectionRefused);
        assert!(connect_to_any(Vec::new()).await.is_err());
    }

    #[test]
    fn a_wildcard_listen_address_is_dialed_on_the_loopback_address() {
        let at = |listen: &str| dialable_address(listen.parse().unwrap()).to_string();
        assert_eq!(at("0.0.0.0:9001"), "127.0.0.1:9001");
        assert_eq!(at("[::]:9001"), "[::1]:9001");
        assert_eq!(at("10.0.0.1:9001"), "10.0.0.1:9001");
    }

    #[test]
    fn ipv6_and_ipv4_addresses_are_tried_alternately() {
        let parsed = |all: &[&str]| -> Vec<SocketAddr> {
            all.iter().map(|one| one.parse().unwrap()).collect()
        };
        let mixed = parsed(&["[::1]:1", "[::2]:1", "[::3]:1", "127.0.0.1:1"]);
        let turns = parsed(&["[::1]:1", "127.0.0.1:1", "[::2]:1", "[::3]:1"]);
        assert_eq!(interleave_families(mixed), turns);
    }
}
