//! Remembers the session and the other nodes, so that a transfer can go to a node that has files.

use std::io;

use chat_client::file_transfer::{FileServers, TransferError};
use chat_client::{ClientEvent, Found, KnownKeys, Seek};
use chat_protocol::ServerFrame;
use tokio::sync::watch;

use crate::runtime::Config;

#[derive(Clone)]
pub(in crate::runtime) struct KnownServers {
    session: Option<FileSession>,
    /// The nodes that the session's node has listed, or else those that the client has started with.
    nodes: watch::Receiver<Vec<String>>,
}

#[derive(Clone)]
struct FileSession {
    address: String,
    key: Option<String>,
    token: String,
}

impl KnownServers {
    /// Changes `config.seek`, which the network task tells of all nodes.
    pub(in crate::runtime) fn watch(config: &mut Config) -> KnownServers {
        let (listed, nodes) = watch::channel(config.nodes.clone());
        if let Some(inner) = config.seek.take() {
            config.seek = Some(Box::new(WatchedSeek { inner, listed }));
        }
        let session = None;
        KnownServers { session, nodes }
    }

    pub(in crate::runtime) fn note(&mut self, event: &ClientEvent) {
        match (event, &mut self.session) {
            (ClientEvent::Online { session, address }, known) => {
                *known = Some(FileSession {
                    address: address.clone(),
                    key: session.node_key.clone(),
                    token: session.token.clone(),
                });
            }
            (ClientEvent::Frame(response), Some(known)) => {
                if let ServerFrame::Session(session) = &response.frame {
                    known.token.clone_from(&session.token);
                }
            }
            // Without TLS, nothing tells a transfer that another program has taken the port.
            (ClientEvent::Offline { .. }, known) => {
                known.take_if(|server| server.address.starts_with("http://"));
            }
            _ => {}
        }
    }

    pub(super) async fn find(self) -> Result<FileServers, TransferError> {
        let offline = || TransferError::Connection("there is no connection".to_owned());
        let session = self.session.ok_or_else(offline)?;
        let mut servers =
            FileServers::of_session(&session.address, session.key, session.token).await;
        servers.add_nodes(self.nodes.borrow().iter());
        Ok(servers)
    }
}

struct WatchedSeek {
    inner: Box<dyn Seek>,
    listed: watch::Sender<Vec<String>>,
}

impl Seek for WatchedSeek {
    fn learnt(&mut self, nodes: &[String]) {
        self.listed.send_replace(nodes.to_vec());
        self.inner.learnt(nodes);
    }

    fn reached(&mut self, address: &str) {
        self.inner.reached(address);
    }

    fn keys(&mut self, read: &mut dyn FnMut(&mut KnownKeys)) -> io::Result<()> {
        self.inner.keys(read)
    }

    fn token_issued(&mut self, token: &str, chat: &str) {
        self.inner.token_issued(token, chat);
    }

    fn may_show_token(&self, token: &str, chat: &str) -> bool {
        self.inner.may_show_token(token, chat)
    }

    fn seek(&mut self) -> Found {
        self.inner.seek()
    }
}
