//! The child's Unix sockets. On one, each connection is a session of the switchboard, with the SSH client's address, and
//! carries one frame per line. On the other, the child downloads previews of images.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::io;
use std::net::IpAddr;
use std::time::Duration;

use chat_gateway::switchboard::{BrowserSession, RequestError};
use chat_protocol::bridge::ssh_session::{KeyFingerprint, RememberKey};
use chat_protocol::limits::LINE_BYTES_MAX;
use chat_protocol::server::CloseReason;
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use serde_json::value::RawValue;
use tokio::io::AsyncWriteExt;
use tokio::net::{UnixListener, UnixStream};
use tokio_util::codec::{FramedRead, LinesCodec};

use super::Server;
use super::open_count::OpenCount;

/// Maximum number of connections on one socket. The child needs three; further ones wait.
const CONNECTIONS_MAX: usize = 4;

/// The bridge collects waiting frames until they have this many bytes, and writes them together.
const WRITE_BYTES: usize = 16 * 1024;

/// The first size of a connection's buffer for requests. It grows for a longer line.
const READ_BYTES: usize = 1024;

/// The pause after a failed `accept`, for example without a free file descriptor.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

pub(super) struct Sockets {
    pub frames: UnixListener,
    pub files: UnixListener,
}

/// Connects one child with the gateway.
pub(super) struct Relay<'a> {
    pub server: &'a Server,
    /// The address of the SSH client.
    pub address: IpAddr,
    /// The key that the SSH client has signed with. The child cannot ask to remember another one.
    pub key: Option<KeyFingerprint>,
    /// The only process that may connect.
    pub child_id: Option<u32>,
    /// The connections on which a node has accepted a user.
    pub signed_in: OpenCount,
}

impl Relay<'_> {
    pub(super) async fn serve(&self, sockets: &Sockets) -> Infallible {
        let download = |stream| async move {
            (self.server.downloads)(stream, self.address).await;
            Ok(())
        };
        tokio::select! {
            never = self.accept(&sockets.frames, |stream| self.exchange_frames(stream)) => never,
            never = self.accept(&sockets.files, download) => never,
        }
    }

    async fn accept<F>(
        &self,
        listener: &UnixListener,
        serve: impl Fn(UnixStream) -> F,
    ) -> Infallible
    where
        F: Future<Output = io::Result<()>>,
    {
        let mut connections = FuturesUnordered::<F>::new();
        loop {
            tokio::select! {
                Some(result) = connections.next() => {
                    if let Err(error) = result {
                        tracing::debug!(%error, "a connection of an SSH session's process has failed");
                    }
                }
                accepted = listener.accept(), if connections.len() < CONNECTIONS_MAX => match accepted {
                    Ok((stream, _)) if self.is_from_child(&stream) => connections.push(serve(stream)),
                    Ok(_) => tracing::debug!("another process has connected to an SSH session's socket"),
                    Err(_) => tokio::time::sleep(ACCEPT_PAUSE).await,
                },
            }
        }
    }

    fn is_from_child(&self, stream: &UnixStream) -> bool {
        let id = stream.peer_cred().ok().and_then(|peer| peer.pid());
        id.is_some_and(|id| Some(id.unsigned_abs()) == self.child_id)
    }

    async fn exchange_frames(&self, mut stream: UnixStream) -> io::Result<()> {
        let switchboard = &self.server.entrance.gateway.switchboard;
        let session = switchboard.open(self.address, true, None);
        let session =
            session.ok_or_else(|| io::Error::other("the bridge has too many sessions"))?;
        session
            .outbox
            .push_required(switchboard.greeting(true).await);
        let (reader, mut writer) = stream.split();
        let codec = LinesCodec::new_with_max_length(LINE_BYTES_MAX);
        let mut lines = FramedRead::with_capacity(reader, codec, READ_BYTES);
        let mut signed_in = None;
        let mut held_up = None;
        loop {
            let taken = session.outbox.take(WRITE_BYTES);
            if signed_in.is_none() && switchboard.lock().has_user(session.id()) {
                signed_in = Some(self.signed_in.enter());
            }
            let frames: String = taken
                .frames
                .iter()
                .flat_map(|frame| [frame, "\n"])
                .collect();
            writer.write_all(frames.as_bytes()).await?;
            if taken.ended {
                return Ok(());
            }
            held_up = held_up.and_then(|request| forward(&session, request));
            if session.outbox.has_frames() {
                continue;
            }
            tokio::select! {
                () = session.outbox.changed.notified() => {}
                line = lines.next(), if held_up.is_none() => match line {
                    Some(line) => held_up = self.handle_line(&session, &line.map_err(io::Error::other)?).await,
                    None => return Ok(()),
                },
            }
        }
    }

    /// Returns the request if the line is one for the node.
    async fn handle_line(&self, session: &BrowserSession, line: &str) -> Option<String> {
        if let Some(RememberKey { token }) = RememberKey::read(line) {
            let result = match &self.key {
                Some(key) => self.server.entrance.gateway.tie_ssh_key(key, token).await,
                None => Ok(false),
            };
            session
                .outbox
                .push_required(RememberKey::answer(result).into());
            return None;
        }
        let request = without_admin(line);
        if request.is_none() {
            session
                .outbox
                .end(CloseReason::Quit, "a frame is one JSON object");
        }
        request
    }
}

/// Hands the request back if too many are unanswered.
fn forward(session: &BrowserSession, request: String) -> Option<String> {
    (session.request(&request) == Err(RequestError::Busy)).then_some(request)
}

/// Removes the administrator token, which only `user_join` has: a visitor is never the machine's operator. Returns `None`
/// if the line is no JSON object.
fn without_admin(line: &str) -> Option<String> {
    let mut fields: BTreeMap<String, &RawValue> = serde_json::from_str(line).ok()?;
    match fields.remove("admin") {
        Some(_) => serde_json::to_string(&fields).ok(),
        None => Some(line.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_administrator_token_is_removed_however_it_is_spelled() {
        for field in [
            r#""admin":"t""#,
            r#""\u0061dmin" : "t""#,
            r#""admin":"t","admin":null"#,
        ] {
            let line = format!(r#"{{"type":"user_join",{field},"name":"ann"}}"#);
            assert_eq!(
                without_admin(&line).unwrap(),
                r#"{"name":"ann","type":"user_join"}"#
            );
        }
        let message = r#"{"type":"send","room":"admin","text":"\"admin\":1"}"#;
        assert_eq!(without_admin(message).unwrap(), message);
        assert_eq!(without_admin(r#"k1 {"ask":"ssh_key"}"#), None);
    }
}
