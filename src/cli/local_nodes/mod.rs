//! The registry of the nodes that the OS user runs on this machine. Each node writes a record into the user's state
//! folder: a file that is named after the node's address and contains the node's name and data folder. The records let
//! clients find nodes on any port, and read each node's admin token from its data folder.
//!
//! Nodes that run as systemd services have their registry in [`dirs::SERVICE_DIR`]. Root can read that registry, and
//! can therefore manage these nodes like nodes that root has started.
//!
//! A crashed node leaves its record behind, so a record counts only if a node answers at the address.

pub(super) mod service;
pub(super) mod stopped_node;

use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use chat_common::dial::dialable_address;
use chat_common::private_file;
use chat_common::socket_path::SocketPath;
use chat_node::CONTROL_SOCKET;
use chat_node::accounts::admin::FILE_NAME as ADMIN_TOKEN;
use chat_protocol::cluster_secret::Secret;
use nix::sys::socket::SockaddrStorage;
use serde::{Deserialize, Serialize};

use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::dirs;

/// Maximum number of nodes to read from the registry. The same limit applies to the nodes' folders in the default data
/// folder.
const NODES_MAX: usize = 64;

/// Maximum number of files of the registry that are read. There may be more files than nodes, because crashed nodes
/// leave theirs.
const FILES_MAX: usize = 1024;

/// The folder of the records, in the state folder.
const REGISTRY: &str = "nodes";

/// The file in a node's data folder that has the fingerprint of the cluster's secret.
const CLUSTER_FILE: &str = "cluster";

/// A node's record in the registry, which the node wrote when it started.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LocalNode {
    /// The address at which clients on this machine can connect to the node. It is the name of the record's file.
    #[serde(skip)]
    pub address: String,
    pub node: String,
    pub data: PathBuf,
    /// The fingerprint of the cluster's secret.
    pub cluster: String,
    /// Whether the node listens on all addresses of this machine.
    #[serde(default, rename = "everywhere")]
    pub all_interfaces: bool,
}

/// Registers a node that listens at `listen`. A failure is only logged, because the node works without a record.
pub(crate) fn register(listen: SocketAddr, node: &str, data: &Path, secret: &Secret) {
    stopped_node::record_start(data);
    let told = || -> io::Result<()> {
        private_file::replace(&data.join(CLUSTER_FILE), &(secret.fingerprint() + "\n"))?;
        let record = LocalNode {
            address: dialable_address(listen).to_string(),
            node: node.to_owned(),
            data: std::fs::canonicalize(data)?,
            cluster: secret.fingerprint(),
            all_interfaces: listen.ip().is_unspecified(),
        };
        let path = registry_dir().ok_or(io::ErrorKind::NotFound)?;
        let line = serde_json::to_string(&record)? + "\n";
        private_file::replace(&path.join(record.address), &line)
    };
    if let Err(error) = told() {
        tracing::debug!(%error, "cannot save the node's address for other commands");
    }
}

/// Returns the data folder `named`, or by default that of the running node that registered last.
///
/// # Errors
/// When no folder is named, and no node runs on this machine.
pub(crate) fn node_data(named: Option<&PathBuf>) -> Result<PathBuf, ExitError> {
    if let Some(folder) = named {
        return Ok(running_node_in(folder).unwrap_or_else(|| folder.clone()));
    }
    let folders = registered_nodes().into_iter().map(|node| node.data);
    let mut folders = folders.filter(|data| is_running(data));
    folders.next().ok_or_else(|| failure(no_node_message()))
}

/// Only a running node accepts connections at its socket.
pub(crate) fn is_running(data: &Path) -> bool {
    SocketPath::new(data, CONTROL_SOCKET)
        .and_then(|socket| UnixStream::connect(socket.as_path()))
        .is_ok()
}

/// Returns a running node's folder inside of the `--data` of `chat up`, which has a folder for each node.
fn running_node_in(folder: &Path) -> Option<PathBuf> {
    if folder.join(CLUSTER_FILE).exists() || is_running(folder) {
        return None;
    }
    let inner = std::fs::read_dir(folder).ok()?.flatten();
    inner
        .map(|entry| entry.path())
        .filter(|data| is_running(data))
        .min()
}

/// Returns the fingerprint of the secret with which the node in this data folder was last started.
pub(crate) fn saved_cluster(data: &Path) -> Option<String> {
    let saved = std::fs::read_to_string(data.join(CLUSTER_FILE)).ok()?;
    Some(saved.trim().to_owned())
}

/// Removes the record of a node that is about to stop.
pub(crate) fn unregister(listen: SocketAddr) {
    stopped_node::forget_failure();
    if let Some(folder) = registry_dir() {
        // Ignores errors, because the record may be missing.
        let _ = std::fs::remove_file(folder.join(dialable_address(listen).to_string()));
    }
}

/// Returns the registered nodes: first those of the OS user, then the systemd services if that user may read their
/// registry. In each group, the most recently started node comes first.
pub(crate) fn registered_nodes() -> Vec<LocalNode> {
    let own = registry_dir();
    let services = Some(Path::new(dirs::SERVICE_DIR).join(REGISTRY));
    let services = services.filter(|services| own.as_ref() != Some(services));
    let folders = own.into_iter().chain(services);
    folders.flat_map(|folder| read_nodes(&folder)).collect()
}

/// Returns the error message for a management command that has found no node on this machine.
pub(crate) fn no_node_message() -> String {
    let has_service = Path::new(dirs::SERVICE_DIR).exists();
    match (has_service, nix::unistd::geteuid().is_root()) {
        (true, true) => "no node runs on this machine: systemctl start chat-node".to_owned(),
        // The hint has the full path, because another program named `chat` may come first in root's `PATH`.
        (true, false) => {
            let chat = std::env::current_exe().unwrap_or_else(|_| "chat".into());
            let chat = chat.display();
            format!("this machine's node is a service, which root manages: run sudo {chat} …")
        }
        (false, _) => "no node of yours runs on this machine; run this as the user who runs one, \
                       or name its data folder with --data"
            .to_owned(),
    }
}

fn read_nodes(folder: &Path) -> Vec<LocalNode> {
    let Ok(entries) = std::fs::read_dir(folder) else {
        return Vec::new();
    };
    let told = |path: PathBuf| -> Option<(SystemTime, LocalNode)> {
        let address = path.file_name()?.to_str()?.parse::<SocketAddr>().ok()?;
        let text = std::fs::read_to_string(&path).ok()?;
        let mut running: LocalNode = serde_json::from_str(&text).ok()?;
        running.address = address.to_string();
        let since = path.metadata().and_then(|file| file.modified()).ok()?;
        Some((since, running))
    };
    let entries = entries.filter_map(Result::ok).take(FILES_MAX);
    let mut found: Vec<_> = entries.filter_map(|entry| told(entry.path())).collect();
    found.sort_by_key(|(since, _)| std::cmp::Reverse(*since));
    found.truncate(NODES_MAX);
    found.into_iter().map(|(_, running)| running).collect()
}

/// Returns the admin tokens of the OS user's nodes, keyed by node name (`n1`) and by address plus name
/// (`127.0.0.1:9001 n1`). The address alone would be unsafe as a map key, because another node may listen there later
/// and must not receive the token. If several nodes are named `n1`, the entry `n1` holds the token of the node in the
/// default data folder, or else of the node that registered last.
pub(crate) fn admin_tokens() -> BTreeMap<String, String> {
    let token = |folder: &Path| {
        let token = std::fs::read_to_string(folder.join(ADMIN_TOKEN)).ok()?;
        Some(token.trim().to_owned())
    };
    let mut tokens = BTreeMap::new();
    let folders = dirs::data_dir().and_then(|data| std::fs::read_dir(data).map_err(failure));
    let folders = folders.into_iter().flatten().filter_map(Result::ok);
    for entry in folders.take(NODES_MAX) {
        let name = entry.file_name().to_str().map(str::to_owned);
        if let (Some(name), Some(token)) = (name, token(&entry.path())) {
            tokens.insert(name, token);
        }
    }
    let here = interface_addresses();
    for running in registered_nodes() {
        if let Some(token) = token(&running.data) {
            for address in running.addresses(&here) {
                tokens.insert(format!("{address} {}", running.node), token.clone());
            }
            tokens.entry(running.node).or_insert(token);
        }
    }
    tokens
}

impl LocalNode {
    /// Returns the addresses at which the node can be reached. `here` lists this machine's current IP addresses. Any
    /// other IP address is left out, because another machine may have taken it over since the node started.
    fn addresses(&self, here: &[IpAddr]) -> Vec<SocketAddr> {
        let Ok(told) = self.address.parse::<SocketAddr>() else {
            return Vec::new();
        };
        let is_one = |ip: &&IpAddr| self.all_interfaces || **ip == told.ip();
        let mut all: Vec<SocketAddr> = here
            .iter()
            .filter(is_one)
            .map(|ip| SocketAddr::new(*ip, told.port()))
            .collect();
        if told.ip().is_loopback() && !all.contains(&told) {
            all.push(told);
        }
        all
    }
}

/// Returns the addresses of this machine on all its networks.
fn interface_addresses() -> Vec<IpAddr> {
    let interfaces = nix::ifaddrs::getifaddrs().into_iter().flatten();
    let ip = |address: SockaddrStorage| -> Option<IpAddr> {
        let v4 = address.as_sockaddr_in().map(|v4| IpAddr::from(v4.ip()));
        v4.or_else(|| address.as_sockaddr_in6().map(|v6| v6.ip().into()))
    };
    interfaces.filter_map(|one| ip(one.address?)).collect()
}

/// Returns when a node last added or removed its record.
pub(crate) fn last_start_or_stop() -> Option<std::time::SystemTime> {
    let folders = registry_dir()
        .into_iter()
        .chain([Path::new(dirs::SERVICE_DIR).join(REGISTRY)]);
    folders
        .filter_map(|folder| folder.metadata().ok()?.modified().ok())
        .max()
}

fn registry_dir() -> Option<PathBuf> {
    dirs::state_dir().ok().map(|state| state.join(REGISTRY))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_that_do_not_describe_a_local_node_are_ignored() {
        let folder = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| {
            std::fs::write(folder.path().join(name), text).unwrap();
        };
        write(
            "127.0.0.1:9001",
            r#"{"node":"n1","data":"/srv/n1","cluster":"c"}"#,
        );
        write(
            "127.0.0.1:9003",
            r#"{"node":"n3","data":"/srv/n3","cluster":"c"}"#,
        );
        write("127.0.0.1:9002", "{");
        write("notes", r#"{"node":"n3","data":"/srv/n3","cluster":"c"}"#);
        let expected = |number: usize| LocalNode {
            address: format!("127.0.0.1:900{number}"),
            node: format!("n{number}"),
            data: PathBuf::from(format!("/srv/n{number}")),
            cluster: "c".to_owned(),
            all_interfaces: false,
        };
        let mut found = read_nodes(folder.path());
        found.sort_by(|one, other| one.address.cmp(&other.address));
        assert_eq!(found, [expected(1), expected(3)]);
        assert_eq!(read_nodes(&folder.path().join("nowhere")), []);
    }

    #[test]
    fn a_local_node_is_listed_only_at_addresses_of_this_machine() {
        let here = ["127.0.0.1", "10.0.0.1"].map(|ip| ip.parse().unwrap());
        let known = |address: &str, everywhere| {
            let running = LocalNode {
                address: address.to_owned(),
                node: "n1".to_owned(),
                data: PathBuf::new(),
                cluster: String::new(),
                all_interfaces: everywhere,
            };
            let known = running.addresses(&here).into_iter();
            known.map(|one| one.to_string()).collect::<Vec<_>>()
        };
        assert_eq!(known("10.0.0.1:9001", false), ["10.0.0.1:9001"]);
        assert_eq!(known("10.0.0.9:9001", false), [""; 0]);
        assert_eq!(known("127.0.0.2:9001", false), ["127.0.0.2:9001"]);
        assert_eq!(
            known("127.0.0.1:9001", true),
            ["127.0.0.1:9001", "10.0.0.1:9001"]
        );
    }
}
