//! Opens the bridge's ports for SSH and IRC.

use std::net::SocketAddr;

use chat_protocol::bridge::entrances::EntranceKind;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_web::{Bridge, Tls};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

use super::options::{BridgeArgs, Reached};
use crate::cli::process::exit_error::{ExitError, usage_error};
use crate::cli::process::port_check::{self, PortRequest, Service};
use crate::cli::programs::ssh_session::has_landlock;

/// The checked options of one port.
pub(super) struct EntranceSetup {
    pub address: SocketAddr,
    server: Server,
}

enum Server {
    Ssh(Box<chat_ssh::Settings>),
    Irc(chat_irc::Settings, Option<TlsAcceptor>),
}

impl EntranceSetup {
    pub fn check_all(
        args: &BridgeArgs,
        reached: &Reached,
        tls: Option<&Tls>,
        secret: &Secret,
    ) -> Result<Vec<EntranceSetup>, ExitError> {
        let mut all = Vec::new();
        let mut add = |address, server| all.push(EntranceSetup { address, server });
        if let Some(address) = args.ssh.ssh {
            let settings = args.ssh.settings(secret)?;
            add(address, Server::Ssh(Box::new(settings)));
        }
        if let Some(address) = args.irc.irc_tls {
            let tls = tls.ok_or_else(|| {
                usage_error("--irc-tls needs a certificate: --https, or --tls-cert and --tls-key")
            })?;
            let acceptor = Some(tls.acceptor_for(b"irc"));
            add(address, Server::Irc(args.irc.settings(reached), acceptor));
        }
        if let Some(address) = args.irc.irc {
            add(address, Server::Irc(args.irc.settings(reached), None));
        }
        Ok(all)
    }

    pub fn port_request(&self) -> PortRequest {
        PortRequest {
            address: self.address,
            option: self.kind().option(),
            service: Service::Other,
        }
    }

    pub fn ssh_host_key(&self) -> Option<String> {
        match &self.server {
            Server::Ssh(settings) => Some(settings.public_host_key()),
            Server::Irc(..) => None,
        }
    }

    pub async fn start(self, bridge: &Bridge) -> Result<(), ExitError> {
        let listener = match TcpListener::bind(self.address).await {
            Ok(listener) => listener,
            Err(error) => return Err(port_check::explain(self.port_request(), &error).await),
        };
        let address = listener.local_addr().unwrap_or(self.address);
        let entrance = bridge.add_entrance(self.kind(), address);
        if self.kind() == EntranceKind::Ssh && !has_landlock() {
            let text = "the kernel has no Landlock: only the client itself keeps SSH visitors from the bridge's files";
            tracing::warn!("{text}");
            bridge.add_lasting_alarm(Alarm::new(AlarmKind::NoLandlock, text));
        }
        match self.server {
            Server::Ssh(settings) => chat_ssh::serve(
                &entrance,
                listener,
                *settings,
                Box::new(bridge.downloads_over_ssh()),
            ),
            Server::Irc(settings, tls) => chat_irc::serve(&entrance, listener, tls, settings),
        }
        Ok(())
    }

    fn kind(&self) -> EntranceKind {
        match self.server {
            Server::Ssh(_) => EntranceKind::Ssh,
            Server::Irc(_, None) => EntranceKind::Irc,
            Server::Irc(_, Some(_)) => EntranceKind::IrcTls,
        }
    }
}
