//! Checks for taken ports before anything starts, and tells the user what to do about them.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use chat_client::query;
use chat_common::dial::dialable_address;
use chat_protocol::text::clean;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::timeout;

use super::exit_error::{ExitError, failure, usage_error};

/// If the port for browsers is taken, the program sends a request to that port to find out whether a web bridge runs
/// there. It waits at most this long for the response.
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// Maximum number of response bytes to read when probing a port that another program has taken.
const RESPONSE_BYTES_MAX: u64 = 16 * 1024;

/// The service that uses a port.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Service {
    Clients,
    Browsers,
    /// SSH or IRC.
    Other,
}

/// An address to listen on, and the option that changes it, such as `--listen`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PortRequest {
    pub address: SocketAddr,
    pub option: &'static str,
    pub service: Service,
}

/// Checks that no two of the addresses need the same port. It opens none, so `--check-config` can call it.
pub(crate) fn check_distinct(wanted: &[PortRequest]) -> Result<(), ExitError> {
    for (at, later) in wanted.iter().enumerate() {
        let mut earlier = wanted[..at].iter();
        if let Some(earlier) = earlier.find(|earlier| overlap(earlier.address, later.address)) {
            return Err(usage_error(format!(
                "{} {} and {} {} need the same port: choose another for one of them",
                earlier.option, earlier.address, later.option, later.address
            )));
        }
    }
    Ok(())
}

/// Port 0 means any free port. Whether `[::]` includes IPv4 depends on the system, so that is left to the bind.
fn overlap(one: SocketAddr, other: SocketAddr) -> bool {
    let has_wildcard = one.ip().is_unspecified() || other.ip().is_unspecified();
    one.port() != 0
        && one.port() == other.port()
        && (one == other || (has_wildcard && one.is_ipv4() == other.is_ipv4()))
}

/// Checks that all addresses are free by binding and releasing them. If another program takes a port after this check,
/// the server's own bind reports the error later.
///
/// # Errors
/// For the first address that is not free. The error has the line to show to the user.
pub(crate) async fn check_free(wanted: &[PortRequest]) -> Result<(), ExitError> {
    for wanted in wanted {
        if let Err(error) = bind_without_listening(wanted.address) {
            return Err(explain(*wanted, &error).await);
        }
    }
    Ok(())
}

/// Turns the error of a bind into the line for the user.
pub(crate) async fn explain(wanted: PortRequest, error: &io::Error) -> ExitError {
    match error.kind() {
        io::ErrorKind::AddrInUse => port_taken_error(wanted).await,
        _ => failure(bind_error(&wanted, error)),
    }
}

/// Explains why nothing can listen on the address, and what to do about it.
fn bind_error(wanted: &PortRequest, error: &io::Error) -> String {
    let PortRequest {
        address, option, ..
    } = wanted;
    let ip = address.ip();
    let port = address.port();
    match error.kind() {
        io::ErrorKind::AddrNotAvailable => format!(
            "{option} {address}: {ip} is not an address of this machine; `ip -brief address` lists its addresses, and 0.0.0.0 means all of them"
        ),
        io::ErrorKind::PermissionDenied => format!(
            "{option} {address}: ports below 1024 need privileges; choose another, or allow this program to \
             use {port}: sudo setcap cap_net_bind_service=+ep {}",
            std::env::current_exe().unwrap_or_default().display()
        ),
        _ => format!("cannot listen on {address}: {error}; choose another address with {option}"),
    }
}

/// A socket that listened could take the connection of a client that waits for the server, and would then reset it.
fn bind_without_listening(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = match address {
        SocketAddr::V4(_) => TcpSocket::new_v4()?,
        SocketAddr::V6(_) => TcpSocket::new_v6()?,
    };
    // As for the server's own socket, connections that the last run has closed do not count.
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    Ok(socket)
}

async fn port_taken_error(wanted: PortRequest) -> ExitError {
    let PortRequest {
        address,
        option,
        service,
    } = wanted;
    let port = address.port();
    let who = match service {
        Service::Clients => describe_node(address).await,
        Service::Browsers => describe_bridge(address).await,
        Service::Other => None,
    };
    let who = who.unwrap_or_else(|| "another program listens there; stop it".to_owned());
    let with = if option.starts_with("--") {
        "with "
    } else {
        ""
    };
    failure(format!(
        "port {port} is taken ({address}): {who}, or choose another {with}{option}"
    ))
}

async fn describe_node(address: SocketAddr) -> Option<String> {
    let connect = query::greeting(&address.to_string()).await.ok()?;
    let node = clean(&connect.node, false);
    Some(format!(
        "the chat node {node} runs there already; join it with `chat-tui --node {address}`"
    ))
}

async fn describe_bridge(address: SocketAddr) -> Option<String> {
    let ask = async {
        let mut stream = TcpStream::connect(address).await.ok()?;
        let request =
            format!("GET /health HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).await.ok()?;
        let mut answer = Vec::new();
        stream
            .take(RESPONSE_BYTES_MAX)
            .read_to_end(&mut answer)
            .await
            .ok()?;
        Some(String::from_utf8_lossy(&answer).into_owned())
    };
    let answer = timeout(PROBE_TIMEOUT, ask).await.ok()??;
    let is_ours = answer.contains("\"status\"") && answer.contains("\"nodes\"");
    let dialable = dialable_address(address);
    is_ours.then(|| format!("a chat bridge runs there already; open http://{dialable}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_client_cannot_connect_to_a_port_that_is_being_checked() {
        let checked = bind_without_listening(([127, 0, 0, 1], 0).into()).unwrap();
        let connected = TcpStream::connect(checked.local_addr().unwrap()).await;
        let error = connected.unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::ConnectionRefused);
    }
}
