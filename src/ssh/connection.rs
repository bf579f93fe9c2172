//! One SSH connection. It grants only sessions, and in them a terminal, a few variables and a command. `russh` refuses
//! what the handler here does not name: passwords, and the forwarding of ports, sockets and agents.

use std::borrow::Cow;
use std::collections::HashSet;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use chat_common::spawn::SpawnBoxed;
use russh::keys::Certificate;
use russh::server::{
    self, Auth, ChannelOpenHandle, Config, Msg, PublicKeyOffer, Response, Session,
    VerifiedPublicKey,
};
use russh::{Channel, ChannelId, Disconnect, Error, MethodKind, MethodSet, Pty, SshId};
use tokio::net::TcpStream;
use tokio::sync::OwnedSemaphorePermit;
use tokio_util::sync::CancellationToken;
use tracing::Instrument;

use super::authentication::{ALGORITHMS, Authentication, KEYS_MAX};
use super::client_name::{ClientName, NameReader};
use super::open_count::OpenCount;
use super::{HostKey, Server, request, session};

/// How long a connection may have no session. At the first visit, a person compares the host key and types a passphrase
/// in this time. OpenSSH's server allows as much.
const IDLE_DEADLINE: Duration = Duration::from_secs(120);

/// When the bridge stops, a client has this long after its last session to leave by itself. OpenSSH's client would not
/// show the last output if it were disconnected at once.
const LEAVING_PAUSE: Duration = Duration::from_secs(1);

/// Maximum number of open channels of a connection.
const CHANNELS_MAX: usize = 4;

/// The number of channels that any connection may open in its life. `russh` keeps about 700 bytes for each channel that the
/// server has closed, until the connection ends. OpenSSH's client opens another connection when a shared one refuses.
const CHANNELS_FOR_ANYBODY: usize = 32;

/// Maximum number of channels in the life of a connection with a known key.
const CHANNELS_IN_ALL_MAX: usize = 10_000;

/// Maximum number of channels of all connections beyond [`CHANNELS_FOR_ANYBODY`]. It bounds that memory.
pub(super) const EXTRA_CHANNELS_MAX: usize = 50_000;

/// `SSH_OPEN_RESOURCE_SHORTAGE` (RFC 4254, section 5.1).
const RESOURCE_SHORTAGE: u32 = 4;

/// Maximum number of bytes of a channel's input that wait in the bridge.
const WINDOW_BYTES: u32 = 64 * 1024;

/// Maximum number of requests of a channel that wait in the bridge.
const CHANNEL_REQUESTS_MAX: usize = 16;

/// The state that the sessions of a connection share.
pub(super) struct Connection {
    pub server: Arc<Server>,
    pub address: IpAddr,
    pub client: ClientName,
    pub sessions: OpenCount,
    /// Cancelled when the connection has ended. Cancelling it ends the connection.
    pub ended: CancellationToken,
}

struct Handler {
    connection: Arc<Connection>,
    authentication: Authentication,
    /// The channels that have not asked for a shell or a command yet.
    unstarted: HashSet<ChannelId>,
    channels_opened: usize,
    /// This connection's part of [`EXTRA_CHANNELS_MAX`].
    extra_channels: Vec<OwnedSemaphorePermit>,
}

/// The kernel's keep-alive finds dead clients (see [`chat_common::listen`]). That of `russh` stays off, because it is also sent
/// while a person types a passphrase, and OpenSSH's client then gives up.
pub(super) fn config(host_key: HostKey) -> Config {
    let mut config = Config::default();
    config.server_id = SshId::Standard(Cow::Borrowed("SSH-2.0-chat"));
    config.keys = vec![host_key.0];
    config.preferred.key = Cow::Borrowed(ALGORITHMS);
    config.methods = MethodSet::from(&[MethodKind::PublicKey, MethodKind::KeyboardInteractive][..]);
    // A refusal is the usual answer to a key, and there is no password to guess.
    config.auth_rejection_time = Duration::ZERO;
    // Keys of unknown types count here, and never reach the handler.
    config.max_auth_attempts = 2 * KEYS_MAX;
    config.max_channels = CHANNELS_MAX;
    config.window_size = WINDOW_BYTES;
    config.channel_buffer_size = CHANNEL_REQUESTS_MAX;
    config.inactivity_timeout = None;
    config
}

pub(super) async fn serve(server: Arc<Server>, stream: TcpStream, address: IpAddr) {
    let Ok(_place) = server.connections.try_acquire() else {
        tracing::debug!("there are too many SSH connections");
        return;
    };
    let connection = Arc::new(Connection {
        server: Arc::clone(&server),
        address,
        client: ClientName::default(),
        sessions: OpenCount::default(),
        ended: CancellationToken::new(),
    });
    let _ends_sessions = connection.ended.drop_guard_ref();
    tokio::select! {
        result = speak_ssh(&connection, stream) => {
            if let Err(error) = result {
                tracing::debug!(%error, "an SSH connection has failed");
            }
        }
        () = connection.ended.cancelled() => {}
        () = connection.sessions.wait_for_none_during(IDLE_DEADLINE) => {
            tracing::debug!("an SSH connection has had no session for too long");
        }
    }
}

async fn speak_ssh(connection: &Arc<Connection>, stream: TcpStream) -> Result<(), Error> {
    let handler = Handler {
        connection: Arc::clone(connection),
        authentication: Authentication::default(),
        unstarted: HashSet::new(),
        channels_opened: 0,
        extra_channels: Vec::new(),
    };
    let (reader, writer) = stream.into_split();
    let stream = tokio::io::join(NameReader(reader, connection.client.clone()), writer);
    let stop = &connection.server.entrance.stop;
    let starting = server::start_stream(Arc::clone(&connection.server.protocol), stream, handler);
    let Some(started) = stop.run_until_cancelled(starting).await else {
        return Ok(());
    };
    let (handle, protocol) = started?;
    let leaving = async {
        stop.cancelled().await;
        connection.sessions.wait_for_none().await;
        tokio::time::sleep(LEAVING_PAUSE).await;
        let reason = session::STOPPING.to_owned();
        let _ = (handle.disconnect(Disconnect::ByApplication, reason, String::new())).await;
        std::future::pending().await
    };
    tokio::select! {
        result = Box::pin(protocol) => result,
        never = leaving => never,
    }
}

impl Handler {
    /// Counts a new channel, unless the connection has had too many.
    fn admit_channel(&mut self) -> bool {
        if self.channels_opened >= CHANNELS_FOR_ANYBODY {
            if !self.authentication.is_known || self.channels_opened == CHANNELS_IN_ALL_MAX {
                return false;
            }
            let extra = Arc::clone(&self.connection.server.extra_channels);
            let Ok(permit) = extra.try_acquire_owned() else {
                return false;
            };
            self.extra_channels.push(permit);
        }
        self.channels_opened += 1;
        true
    }
}

/// The handler only answers the requests of a channel. The channel's task gets them too, and carries them out.
impl server::Handler for Handler {
    type Error = Error;

    async fn auth_publickey_offered(
        &mut self,
        _: &str,
        offer: PublicKeyOffer<'_>,
    ) -> Result<Auth, Error> {
        Ok(self.authentication.key_offered(offer))
    }

    async fn auth_publickey(
        &mut self,
        login: &str,
        key: VerifiedPublicKey<'_>,
    ) -> Result<Auth, Error> {
        let connection = &self.connection;
        let key = key.public_key.key_data();
        Ok(self.authentication.key_signed(connection, login, key).await)
    }

    /// The certificate's key has signed, and counts as it would alone. No authority counts.
    async fn auth_openssh_certificate(
        &mut self,
        login: &str,
        certificate: &Certificate,
    ) -> Result<Auth, Error> {
        let connection = &self.connection;
        let key = certificate.public_key();
        Ok(self.authentication.key_signed(connection, login, key).await)
    }

    /// Clients try this method when their keys are used up. It asks no question.
    async fn auth_keyboard_interactive<'a>(
        &'a mut self,
        login: &str,
        _: &str,
        _: Option<Response<'a>>,
    ) -> Result<Auth, Error> {
        Ok(self.authentication.accept(login))
    }

    async fn channel_open_session(
        &mut self,
        channel: Channel<Msg>,
        reply: ChannelOpenHandle,
        _: &mut Session,
    ) -> Result<(), Error> {
        if !self.admit_channel() {
            let failure = russh::ChannelOpenFailure::Other {
                code: RESOURCE_SHORTAGE,
                reason: "this connection has run too many commands; connect again".to_owned(),
            };
            reply.reject(failure).await;
            return Ok(());
        }
        reply.accept().await;
        self.unstarted.insert(channel.id());
        let visitor = self.authentication.visitor.clone();
        let served = session::serve(Arc::clone(&self.connection), visitor, channel);
        let entrance = &self.connection.server.entrance;
        let served = entrance
            .abort
            .clone()
            .run_until_cancelled_owned(Box::pin(served));
        entrance.tasks.spawn_boxed(served.in_current_span());
        Ok(())
    }

    async fn channel_close(&mut self, id: ChannelId, _: &mut Session) -> Result<(), Error> {
        self.unstarted.remove(&id);
        Ok(())
    }

    async fn pty_request(
        &mut self,
        id: ChannelId,
        _term: &str,
        _columns: u32,
        _rows: u32,
        _width: u32,
        _height: u32,
        _modes: &[(Pty, u32)],
        session: &mut Session,
    ) -> Result<(), Error> {
        answer(session, id, self.unstarted.contains(&id))
    }

    async fn env_request(
        &mut self,
        id: ChannelId,
        name: &str,
        value: &str,
        session: &mut Session,
    ) -> Result<(), Error> {
        let is_allowed = request::allowed_variable(name, value).is_some();
        answer(session, id, is_allowed && self.unstarted.contains(&id))
    }

    async fn shell_request(&mut self, id: ChannelId, session: &mut Session) -> Result<(), Error> {
        answer(session, id, self.unstarted.remove(&id))
    }

    async fn exec_request(
        &mut self,
        id: ChannelId,
        _: &[u8],
        session: &mut Session,
    ) -> Result<(), Error> {
        answer(session, id, self.unstarted.remove(&id))
    }

    async fn subsystem_request(
        &mut self,
        id: ChannelId,
        _: &str,
        session: &mut Session,
    ) -> Result<(), Error> {
        session.channel_failure(id)
    }

    async fn x11_request(
        &mut self,
        id: ChannelId,
        _single: bool,
        _protocol: &str,
        _cookie: &str,
        _screen: u32,
        session: &mut Session,
    ) -> Result<(), Error> {
        session.channel_failure(id)
    }

    async fn signal(
        &mut self,
        id: ChannelId,
        _: russh::Sig,
        session: &mut Session,
    ) -> Result<(), Error> {
        session.channel_failure(id)
    }
}

fn answer(session: &mut Session, id: ChannelId, is_granted: bool) -> Result<(), Error> {
    if is_granted {
        session.channel_success(id)
    } else {
        session.channel_failure(id)
    }
}
