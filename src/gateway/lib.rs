//! Carries the sessions of many users over one link to a node, and moves them to another node when that one is lost.
//! An entrance such as the web bridge opens a session for each of its users, and passes their frames on. The node
//! decides on rights and limits as for any client.
//!
//! - [`switchboard`] manages the sessions, and combines their frames for the link.
//! - [`link`] connects the switchboard to one of the [`nodes`].
//! - [`announcements`] tells the node about the entrance itself.
//! - [`entrance`] accepts the connections of SSH and IRC.
//!
//! The link is one TCP connection to a node's client port, inside TLS between two machines. Both sides first prove that
//! they know the cluster's secret. The node reads each room once for the whole link, and sends each line once, with a
//! list of the sessions that must not get it.
//!
//! The gateway learns the addresses of all nodes from its own node. It fails over when the connection breaks, after
//! five seconds of silence, or when another node has been fitter for two seconds. Of equally fit nodes, it leaves one
//! that is older than itself. Then it reopens all sessions:
//!
//! 1. Each session signs in with its token, which every node accepts, because a key from the secret has signed it.
//! 2. For each room, the gateway sends the version vector of its sessions, and the node reads what they missed from its
//!    log. A node that is behind later leaves out what they have (`src/node/transport/bridge/resume.rs`).
//!    An app that only sends has missed nothing, so the gateway joins its rooms again.
//! 3. The gateway repeats unanswered requests with the same nonces.
//!
//! A browser then gets a new `session` frame and reloads the messages on its screen, because the new node may know
//! other reactions. Without any node, requests fail with `unavailable` after four seconds, and clients retry later.

mod announcements;
#[cfg(test)]
mod ask_tests;
pub mod browser_name;
pub mod entrance;
pub mod link;
pub mod nodes;
pub mod switchboard;

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::bridge::asks::AddressProof;
use chat_protocol::bridge::asks::ErasedUsers;
use chat_protocol::bridge::asks::{
    Ask, ButtonAnswer, CalendarText, SSH_KEY, SignOn, SignOnAnswer, SshKey, SshKeyAnswer,
};
use chat_protocol::bridge::handshake::Exposure;
use chat_protocol::bridge::ssh_session::KeyFingerprint;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::requests::Hidden;
use chat_protocol::{ErrorCode, Refusal};
use tokio::sync::watch;
use tokio::time::timeout;

use self::entrance::OpenPorts;
use self::nodes::Nodes;
use self::switchboard::{LinkState, Switchboard};

/// How long a node may take to look an SSH key up. An SSH client offers several keys, and waits meanwhile.
const SSH_KEY_TIMEOUT: Duration = Duration::from_secs(3);

/// How long a node may take to sign a challenge. The client gives the bridge up after three seconds.
const PROOF_TIMEOUT: Duration = Duration::from_millis(1500);

/// How long the link may take to move to an upgraded node: two seconds for the decision, and two for the handshake.
const MOVE_TIMEOUT: Duration = Duration::from_secs(5);

/// The state that an entrance shares with the tasks that keep its link.
#[derive(Debug)]
pub struct Gateway {
    pub switchboard: Arc<Switchboard>,
    pub nodes: Nodes,
    /// The public URL of the web app, if the operator has configured one.
    pub public_url: watch::Sender<Option<PublicUrl>>,
    /// The certificate that the entrance shows to its users, if it has one.
    pub certificate: Option<Arc<dyn Certificate>>,
    pub ports: Arc<OpenPorts>,
    /// The gateway tells the node these settings in its handshake.
    pub exposure: Exposure,
}

/// A certificate of which the nodes raise an alarm before it expires.
pub trait Certificate: Debug + Send + Sync {
    /// Returns when the certificate expires, in seconds since the epoch. A renewal changes the result.
    fn expires(&self) -> i64;
}

impl Gateway {
    /// Creates a gateway that has no sessions, and has not reached any of the nodes yet.
    pub fn new(nodes: Nodes) -> Gateway {
        Gateway {
            switchboard: Arc::new(Switchboard::new()),
            nodes,
            public_url: watch::Sender::new(None),
            certificate: None,
            ports: Arc::default(),
            exposure: Exposure::default(),
        }
    }

    /// Waits while the link moves from an older node to an upgraded one. Returns false if it stays at an older node.
    pub async fn wait_for_upgraded_node(&self) -> bool {
        let mut link = self.switchboard.link.subscribe();
        let moving = async {
            loop {
                if let LinkState::Up { address, .. } = &*link.borrow_and_update() {
                    let Some(probed) = self.nodes.probed(address) else {
                        return false;
                    };
                    if probed.is_upgraded || self.nodes.better_than(probed).is_empty() {
                        return probed.is_upgraded;
                    }
                }
                if link.changed().await.is_err() {
                    return false;
                }
            }
        };
        timeout(MOVE_TIMEOUT, moving).await.unwrap_or(false)
    }

    /// Gets a token for a person whom a provider or a proxy has vouched for.
    ///
    /// # Errors
    /// The node's refusal, or `unavailable`.
    pub async fn sign_on(&self, request: SignOn) -> Result<SignOnAnswer, Refusal> {
        SignOnAnswer::decode(
            &self
                .switchboard
                .ask_node(Ask::SignOn(Box::new(request)))
                .await?,
        )
    }

    /// Returns a token of the device that an SSH key is tied to. Call it only for a key that has signed. Also returns `None`
    /// if nobody can tell, because no node is linked.
    pub async fn ssh_key_token(&self, key: &KeyFingerprint) -> Option<String> {
        let answer = timeout(SSH_KEY_TIMEOUT, self.ask_about_key(key, None)).await;
        answer.ok()?.ok()?.token
    }

    /// Ties an SSH key to the device of a member's token. Returns false if no node is linked.
    ///
    /// # Errors
    /// The node's refusal, or `unavailable`.
    pub async fn tie_ssh_key(&self, key: &KeyFingerprint, token: String) -> Result<bool, Refusal> {
        if !self.switchboard.lock().asks.is_known(SSH_KEY) {
            return Ok(false);
        }
        self.ask_about_key(key, Some(token)).await.map(|_| true)
    }

    /// Has a node check the token of a notification's button, and acknowledge its pages.
    ///
    /// # Errors
    /// The node's refusal, or `unavailable`.
    pub async fn acknowledge(&self, token: String) -> Result<ButtonAnswer, Refusal> {
        let token = Hidden(token);
        let answer = self.switchboard.ask_node(Ask::Acknowledge { token });
        ButtonAnswer::decode(&answer.await?)
    }

    /// Like [`Gateway::acknowledge`], but the pages ring again later.
    ///
    /// # Errors
    /// The node's refusal, or `unavailable`.
    pub async fn snooze(&self, token: String) -> Result<ButtonAnswer, Refusal> {
        let token = Hidden(token);
        let answer = self.switchboard.ask_node(Ask::Snooze { token });
        ButtonAnswer::decode(&answer.await?)
    }

    /// Has a node check the token of a calendar link, and returns its person's shifts as iCalendar.
    ///
    /// # Errors
    /// The node's refusal, or `unavailable`, also while the linked node is too old.
    pub async fn calendar(&self, token: String) -> Result<String, Refusal> {
        let token = Hidden(token);
        let answer = self.switchboard.ask_node(Ask::Calendar { token });
        Ok(CalendarText::decode(&answer.await?)?.ics)
    }

    /// Returns the erased users, unless their digest is `known`. Returns `None` if no linked node can tell.
    pub async fn erased_users(&self, known: String) -> Option<ErasedUsers> {
        let answer = self.switchboard.ask_node(Ask::Erased { known }).await;
        serde_json::from_str(&answer.ok()?).ok()
    }

    /// Has the node sign a client's challenge. Only nodes know the previous secret. Returns `None` if the node refuses.
    ///
    /// # Errors
    /// `unavailable`, while no node answers.
    pub async fn prove_address(&self, challenge: String) -> Result<Option<String>, Refusal> {
        let unavailable = || Refusal::new(ErrorCode::Unavailable, "no node answers");
        if !matches!(self.switchboard.wait_for_link().await, LinkState::Up { .. }) {
            return Err(unavailable());
        }
        let answer = timeout(
            PROOF_TIMEOUT,
            self.switchboard.ask_node(Ask::Proof { challenge }),
        )
        .await;
        let answer = answer.map_err(|_| unavailable())?.ok();
        let answer: Option<AddressProof> = answer.and_then(|json| serde_json::from_str(&json).ok());
        Ok(answer.map(|answer| answer.proof))
    }

    async fn ask_about_key(
        &self,
        key: &KeyFingerprint,
        token: Option<String>,
    ) -> Result<SshKeyAnswer, Refusal> {
        let key = key.clone();
        SshKeyAnswer::decode(
            &self
                .switchboard
                .ask_node(Ask::SshKey(SshKey { key, token }))
                .await?,
        )
    }
}
