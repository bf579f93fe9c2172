//! The bridge's SSH server. Each session is a child process that runs the terminal client, `send` or `tail`, and is a
//! plain client of the gateway. This module decides nothing about users or rooms.
//!
//! - [`connection`] answers the requests of the SSH protocol; [`authentication`] chooses the visitor's key.
//! - [`session`] serves one channel: [`request`] and [`command`] read what the visitor wants, [`session_limits`] admits
//!   it, [`child`] runs it, and [`output`] sends what it prints.
//! - [`socket`] carries the child's frames and downloads. [`key_folders`] and [`temporary_folder`] have its files.
//!
//! A session needs a process (`src/cli/programs/ssh_session/`) because the terminal client owns standard input, signals
//! and the panic hook. A crash also ends only one session. Three things confine the child: `src/client/ssh_bridge.rs`
//! sends every connection to the bridge's Unix socket, `src/tui/runtime/confinement.rs` rejects files, clipboard and
//! programs, and `src/cli/programs/ssh_session/sandbox.rs` has Landlock enforce that.

mod authentication;
mod child;
mod client_name;
mod command;
mod connection;
mod host_key;
mod key_folders;
mod open_count;
mod output;
mod request;
mod session;
mod session_limits;
mod socket;
mod temporary_folder;

use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;

use chat_common::listen::Counts;
use chat_common::spawn::SpawnBoxed;
use chat_gateway::entrance::Entrance;
use futures_util::future::BoxFuture;
use tokio::net::{TcpListener, UnixStream};
use tokio::sync::Semaphore;

pub use self::host_key::HostKey;
use self::key_folders::KeyFolders;
use self::session_limits::SessionLimits;

/// Maximum number of connections of one address. Each may start several processes.
const CONNECTIONS_PER_ADDRESS_MAX: usize = 16;

/// How many more connections than sessions the server accepts, for visitors who are still authenticating.
const SPARE_CONNECTIONS: usize = 1000;

#[derive(Debug)]
pub struct Settings {
    pub host_key: HostKey,
    /// Contains a folder for each key.
    pub folder: PathBuf,
    pub sessions_max: u16,
}

/// Answers the HTTP request of a child for a file, on behalf of the SSH client with this address.
pub(crate) type Downloads = Box<dyn Fn(UnixStream, IpAddr) -> BoxFuture<'static, ()> + Send + Sync>;

/// The state that all connections share.
struct Server {
    entrance: Arc<Entrance>,
    protocol: Arc<russh::server::Config>,
    connections: Semaphore,
    extra_channels: Arc<Semaphore>,
    limits: SessionLimits,
    folders: Arc<KeyFolders>,
    downloads: Downloads,
}

/// Serves the port until the bridge stops.
pub fn serve(
    entrance: &Arc<Entrance>,
    listener: TcpListener,
    settings: Settings,
    downloads: Downloads,
) {
    tracing::info!("the SSH host key is {}", settings.host_key.fingerprint());
    let sessions_max = usize::from(settings.sessions_max);
    let server = Arc::new(Server {
        entrance: Arc::clone(entrance),
        protocol: Arc::new(connection::config(settings.host_key)),
        connections: Semaphore::new(sessions_max + SPARE_CONNECTIONS),
        extra_channels: Arc::new(Semaphore::new(connection::EXTRA_CHANNELS_MAX)),
        limits: SessionLimits::new(sessions_max),
        folders: Arc::new(KeyFolders::new(settings.folder)),
        downloads,
    });
    let erasing = Arc::clone(&server.folders).follow_erasures(Arc::clone(&entrance.gateway));
    let sweeping =
        futures_util::future::join(Arc::clone(&server.folders).sweep_regularly(), erasing);
    (entrance.tasks).spawn_boxed(entrance.stop.clone().run_until_cancelled_owned(sweeping));
    let per_address = (Counts::default(), CONNECTIONS_PER_ADDRESS_MAX);
    entrance.accept(listener, per_address, move |stream, address| {
        connection::serve(Arc::clone(&server), stream, address)
    });
}

impl Settings {
    /// Returns the host key as a line of `known_hosts` has it, without the host.
    pub fn public_host_key(&self) -> String {
        self.host_key.public_line()
    }
}
