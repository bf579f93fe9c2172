//! The first frame of a session, which the bridge sends in the node's place.

use std::time::Duration;

use chat_protocol::ServerFrame;
use chat_protocol::accounts::Access;
use chat_protocol::limits::{Limits, PROTOCOL_VERSION};
use chat_protocol::server::Connect;
use tokio::time::timeout;

use super::outbox::{Frame, encode_frame};
use super::{LinkState, Switchboard, now};

/// How long a new client waits for a link to a node. Moving to another node takes less.
const LINK_TIMEOUT: Duration = Duration::from_secs(1);

impl Switchboard {
    /// Returns `connect` for a client whose own connection is `secure` or not. It names no node if none is up.
    pub async fn greeting(&self, secure: bool) -> Frame {
        self.greeting_with(self.wait_for_link().await, secure)
    }

    pub fn greeting_with(&self, link: LinkState, secure: bool) -> Frame {
        let (node, is_link_secure) = match link {
            LinkState::Up { node, secure, .. } => (node, secure),
            LinkState::Down | LinkState::Refused => (String::new(), false),
        };
        encode_frame(&ServerFrame::Connect(Connect {
            protocol: PROTOCOL_VERSION,
            server: concat!("chat/", env!("CARGO_PKG_VERSION")).to_owned(),
            node,
            time: now(),
            limits: Limits::CURRENT,
            secure: secure && is_link_secure,
            access: if self.lock().is_closed() {
                Access::Closed
            } else {
                Access::Open
            },
            tls: None,
            hint: None,
        }))
    }

    /// Returns the state of the link as soon as it is up, or after a short time.
    pub async fn wait_for_link(&self) -> LinkState {
        let mut link = self.link.subscribe();
        let up = link.wait_for(|state| matches!(state, LinkState::Up { .. }));
        drop(timeout(LINK_TIMEOUT, up).await);
        self.link.borrow().clone()
    }
}
