//! `chat machine add`: checks everything that it can before it changes anything. Typing it again is harmless.

use std::io::Read;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_common::host::host_name;
use chat_common::outbound::is_public;
use chat_node::store::backup::LOG_FILE;
use chat_protocol::cluster_secret::Secret;
use chat_web::acme::HostName;
use futures_util::future::join_all;
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::add_progress;
use super::export::Export;
use crate::cli::local_nodes::service::{self, Service};
use crate::cli::local_nodes::{self};
use crate::cli::process::exit_error::{ExitError, failure, print_notice};
use crate::cli::settings::bundle::Settings;
use crate::cli::settings::{dirs, secret};

pub(super) const PROGRAM: &str = "chat machine add";

const EXPORT_BYTES_MAX: u64 = 4 << 20;

/// How long a peer may take to accept a connection.
const CONNECT_MAX: Duration = Duration::from_secs(3);

/// The settings that may name an address of the machine that has exported them.
const ADDRESS_KEYS: [(&str, &str); 8] = [
    ("node", "listen"),
    ("node", "peer"),
    ("node", "metrics"),
    ("web", "listen"),
    ("web", "node"),
    ("web", "ssh"),
    ("web", "irc"),
    ("web", "irc-tls"),
];

pub(super) async fn run(file: &Path, own_name: Option<&HostName>) -> Result<(), ExitError> {
    let export = read_export(file)?;
    let service = Service::read()?;
    let bytes = STANDARD.decode(&export.secret).unwrap_or_default();
    let secret = Secret::new(&bytes).ok_or_else(|| failure("the export has no secret"))?;
    let is_member = check_data(&service, &secret)?;
    let name = match service.settings.get("node", "name") {
        Some("$HOSTNAME") | None => host_name(),
        Some(name) => name.to_owned(),
    };
    if !is_member
        && export
            .nodes
            .iter()
            .any(|node| node.eq_ignore_ascii_case(&name))
    {
        return Err(failure(format!(
            "the chat already has a node named {name}: give this machine another host name, with hostnamectl hostname NAME"
        )));
    }
    own_name.map_or(Ok(()), |name| check_own_name(name, &export))?;
    let peers = reachable_peers(&export.peers).await?;
    let mut settings = service.unpack(&export.settings)?;
    settings.copy_from(&service.settings, "node", "name");
    let join = Vec::from_iter(peers.iter().map(ToString::to_string));
    settings.set_all("node", "join", &join);
    use_own_addresses(&mut settings)?;
    match own_name {
        Some(name) => settings.set("web", "own-name", name.to_string()),
        None => settings.copy_from(&service.settings, "web", "own-name"),
    }
    let is_changed = install(&service, &settings)?;
    service.replace_secret(&bytes)?;
    if is_member && is_changed {
        systemctl(&["try-restart", "chat-node", "chat-web"])?;
    }
    systemctl(&["enable", "--now", "chat-node"])?;
    add_progress::wait_for_node(&service.data).await?;
    systemctl(&["enable", "--now", "chat-web"])?;
    let outcome =
        add_progress::wait_for_bridge(&service.data, settings.get("web", "https").is_some()).await;
    add_progress::print_what_is_left(&settings).await?;
    outcome
}

fn check_own_name(name: &HostName, export: &Export) -> Result<(), ExitError> {
    let mut others = export
        .own_origins
        .iter()
        .filter(|(_, host)| *host != host_name());
    match others.find(|(origin, _)| *origin == name.url().origin()) {
        Some((_, host)) => Err(failure(format!(
            "{name} is the own name of {host}: give this machine another one; nothing was changed"
        ))),
        None => Ok(()),
    }
}

fn read_export(file: &Path) -> Result<Export, ExitError> {
    let reader: Box<dyn Read> = if file == Path::new("-") {
        Box::new(std::io::stdin())
    } else {
        Box::new(
            std::fs::File::open(file)
                .map_err(|error| failure(format!("{}: {error}", file.display())))?,
        )
    };
    let mut bytes = Vec::new();
    reader
        .take(EXPORT_BYTES_MAX)
        .read_to_end(&mut bytes)
        .map_err(failure)?;
    // A login script may print something before it.
    let lines = bytes.split(|byte| *byte == b'\n');
    let export = lines
        .rev()
        .find_map(|line| serde_json::from_slice(line).ok());
    export.ok_or_else(|| {
        failure("that is not what `chat machine export` prints; nothing was changed")
    })
}

/// Returns whether this machine has this chat's data already.
fn check_data(service: &Service, secret: &Secret) -> Result<bool, ExitError> {
    if !service.data.join(LOG_FILE).exists() {
        return Ok(false);
    }
    let own = local_nodes::saved_cluster(&service.data);
    let own = own.or_else(|| secret::fingerprint_of_file(&service.secret_file));
    if own == Some(secret.fingerprint()) {
        return Ok(true);
    }
    Err(failure(format!(
        "this machine has the data of another chat; nothing was changed. If you do not need that data, run `systemctl stop chat-web chat-node`, and move {} away",
        service.data.display()
    )))
}

/// Returns an address of each node that accepts a connection.
async fn reachable_peers(nodes: &[Vec<String>]) -> Result<Vec<SocketAddr>, ExitError> {
    let probe = async |address: &String| {
        let address: SocketAddr = address.parse().ok()?;
        // Two machines may have the same private address, such as that of Docker's network.
        let is_own = UdpSocket::bind((address.ip(), 0)).is_ok();
        let is_open = matches!(
            timeout(CONNECT_MAX, TcpStream::connect(address)).await,
            Ok(Ok(_))
        );
        (is_open && !is_own).then_some(address)
    };
    let first_of = async |addresses: &Vec<String>| {
        join_all(addresses.iter().map(&probe))
            .await
            .into_iter()
            .flatten()
            .next()
    };
    let peers = Vec::from_iter(
        join_all(nodes.iter().map(first_of))
            .await
            .into_iter()
            .flatten(),
    );
    if peers.is_empty() && !nodes.is_empty() {
        return Err(failure(format!(
            "no node answers at {}; nothing was changed. Open that TCP port to this machine, in the firewall of the others",
            nodes.concat().join(", ")
        )));
    }
    Ok(peers)
}

/// Replaces single addresses of the other machine by this one's in the same network. It never widens one.
fn use_own_addresses(settings: &mut Settings) -> Result<(), ExitError> {
    for (table, key) in ADDRESS_KEYS {
        let address = settings
            .get(table, key)
            .and_then(|text| text.parse::<SocketAddr>().ok());
        let is_single =
            |address: &SocketAddr| !address.ip().is_unspecified() && !address.ip().is_loopback();
        let Some(former) = address.filter(is_single) else {
            continue;
        };
        let own =
            own_address_towards(former).filter(|own| is_public(former.ip()) == is_public(*own));
        let own = own.ok_or_else(|| failure(format!(
            "{key} in [{table}] is {former}, and this machine has no address in that network; nothing was changed"
        )))?;
        let new = SocketAddr::new(own, former.port()).to_string();
        print_notice(
            PROGRAM,
            &format!("{key} in [{table}] is {new} here, in place of {former}"),
        );
        settings.set(table, key, new);
    }
    Ok(())
}

/// Asks the routing table, and sends nothing.
fn own_address_towards(other: SocketAddr) -> Option<IpAddr> {
    let socket = UdpSocket::bind(if other.is_ipv4() {
        "0.0.0.0:0"
    } else {
        "[::]:0"
    })
    .ok()?;
    socket.connect(other).ok()?;
    Some(socket.local_addr().ok()?.ip())
}

/// Writes the settings, and keeps those that the operator had made. Returns whether anything has changed.
fn install(service: &Service, settings: &Settings) -> Result<bool, ExitError> {
    let config = Path::new(dirs::SERVICE_CONFIG);
    if settings.has_same_values(&service.settings) {
        return Ok(false);
    }
    if !service.settings.is_as_installed() {
        let kept = config
            .with_added_extension(format!("before-add-{}", jiff::Timestamp::now().as_second()));
        service::write_setting(&kept, &service.settings.text())?;
        print_notice(
            PROGRAM,
            &format!("the former settings are in {}", kept.display()),
        );
    }
    service::write_setting(config, &settings.text()).map(|()| true)
}

fn systemctl(arguments: &[&str]) -> Result<(), ExitError> {
    let command = arguments.join(" ");
    let service = arguments.last().unwrap_or(&"");
    match Command::new("systemctl").args(arguments).status() {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err(failure(format!(
            "systemctl {command} has failed; journalctl -u {service} says why"
        ))),
        Err(error) => Err(failure(format!(
            "systemctl: {error}. The settings are in place: start chat-node and chat-web yourself"
        ))),
    }
}
