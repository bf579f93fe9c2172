//! A node with one person of each role, and a fake peer. A person's id is their name with the suffix `id`.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use chat_protocol::accounts::UnconfirmedNode;
use chat_protocol::presence::PresenceChanges;
use chat_protocol::stats::NodeInfo;
use chat_protocol::{Ts, Uid, UserName, VersionVector};
use data_encoding::BASE32_NOPAD;
use ring::hmac;
use serde_json::{Value, json};

use super::grown_chat::decide;
use super::{ask, config, text};
use crate::dispatch::incoming::handle_at_shell;
use crate::features::sign_in::sign_in;
use crate::online::names::Stay;
use crate::replicator::{Engine, EngineError, NodeHandle};
use crate::session::{Identity, NodeSession, SignIn, VerifiedUser};
use crate::shared::own_messages;
use crate::shared::replicator_trait::{Alone, Later, Replicator, Typist};
use crate::store::{Committed, WriteReceipt};
use crate::{Node, Tuning};

pub(super) struct SmallTeam {
    pub node: Node,
    pub peer: Arc<Peer>,
    /// The key has the person, and whether the connection is encrypted.
    sessions: BTreeMap<(String, bool), NodeSession>,
    /// The values from earlier answers that a request can name, such as `$CODE`.
    pub variables: BTreeMap<&'static str, String>,
    _folder: tempfile::TempDir,
}

#[derive(Default)]
pub(super) struct Peer {
    pub is_down: AtomicBool,
    pub was_awaited: AtomicBool,
}

pub(super) fn texts(page: &Value) -> Vec<&str> {
    let messages = page["messages"]
        .as_array()
        .unwrap_or_else(|| panic!("{page}"));
    messages
        .iter()
        .filter_map(|it| it["text"].as_str())
        .collect()
}

pub(super) fn uid(name: &str) -> Uid {
    Uid::parse(&format!("{name}id")).unwrap()
}

impl SmallTeam {
    /// Olga is the owner, Adam an administrator, and Gus a guest. Bob, Cleo and Eve are members. All are in `ops`.
    pub(super) async fn start() -> SmallTeam {
        SmallTeam::start_with(Tuning::default()).await
    }

    pub(super) async fn start_with(tuning: Tuning) -> SmallTeam {
        let folder = tempfile::tempdir().unwrap();
        let peer = Arc::<Peer>::default();
        let node = Node::start_with(config(folder.path()), tuning, Arc::clone(&peer));
        let node = node.await.unwrap();
        // The first notice creates the chat's own app. An alarm about the machine could do that at any later time.
        own_messages::tell_member(&node.shared, &uid("olga"), "", "hello")
            .await
            .unwrap();
        let mut changes = Vec::new();
        for name in ["olga", "adam", "bob", "cleo", "eve"] {
            changes.push(json!({"kind": "password", "uid": uid(name), "hash": "unusable"}));
            changes.push(json!({"kind": "name", "uid": uid(name), "name": name}));
        }
        changes.push(json!({"kind": "rank", "uid": uid("olga"), "rank": "owner"}));
        changes.push(json!({"kind": "rank", "uid": uid("adam"), "rank": "administrator"}));
        decide(&node.shared, &changes).await;
        let mut team = SmallTeam {
            node,
            peer,
            sessions: BTreeMap::new(),
            variables: BTreeMap::new(),
            _folder: folder,
        };
        for name in ["olga", "adam", "bob", "cleo", "eve", "gus"] {
            team.ask(name, r#"join "room":"ops""#).await;
        }
        team
    }

    pub(super) async fn ask(&mut self, who: &str, request: &str) -> Value {
        self.ask_over(who, request, true).await
    }

    /// Writes in `ops`, and returns the message's id. `reply_to` may be null.
    pub(super) async fn say(&mut self, who: &str, text: &str, reply_to: &Value) -> Value {
        let request = format!(
            r#"send "room":"ops","text":{},"reply_to":{reply_to}"#,
            json!(text)
        );
        let mut sent = self.ask(who, &request).await;
        assert_eq!(sent["type"], "sent", "{sent}");
        sent["id"].take()
    }

    /// Takes a request's type and fields, and returns the last frame of the answer.
    pub(super) async fn ask_over(&mut self, who: &str, request: &str, is_secure: bool) -> Value {
        let (kind, fields) = request.split_once(' ').unwrap_or((request, r#""re":1"#));
        let mut line = format!(r#"{{"type":"{kind}",{fields}}}"#);
        for (name, value) in &self.variables {
            line = line.replace(name, value);
        }
        let frames = match who {
            "shell" => text(&handle_at_shell(&self.node.shared, &line).await),
            _ => ask(self.session(who, is_secure), &line).await,
        };
        let frame: Value = serde_json::from_str(frames.lines().last().unwrap_or("{}")).unwrap();
        for (name, path) in [
            ("$CODE", "/ticket"),
            ("$SETUP", "/setup/id"),
            ("$RECOVERY", "/setup/recovery_codes/0"),
        ] {
            let value = frame.pointer(path).and_then(Value::as_str);
            self.variables.extend(value.map(|it| (name, it.to_owned())));
        }
        if let Some(key) = frame["setup"]["key"].as_str() {
            self.variables
                .insert("$TOTP", next_totp(key, self.node.shared.now()));
        }
        frame
    }

    /// The session of `visitor` never signs in.
    pub(super) fn session(&mut self, who: &str, is_secure: bool) -> &mut NodeSession {
        let shared = &self.node.shared;
        let key = (who.to_owned(), is_secure);
        self.sessions.entry(key).or_insert_with(|| {
            let mut session =
                NodeSession::for_client(shared, Ipv4Addr::LOCALHOST.into(), is_secure);
            if who != "visitor" {
                let identity = Identity::Verified(VerifiedUser {
                    uid: uid(who),
                    name: UserName::parse(who).unwrap(),
                    signed_in_at: None,
                    password_at: shared.accounts.read(|it| it.password_at(&uid(who))),
                    rooms: Vec::new(),
                });
                let request = SignIn {
                    re: None,
                    identity,
                    admin: false,
                    stay: Stay::Kept,
                };
                sign_in(&mut session, request);
                assert!(session.is_open(), "{who}");
            }
            session
        })
    }

    pub(super) async fn stop(self) {
        drop(self.sessions);
        self.node.stop().await;
    }
}

/// The code of the next time step works from now on, for at least a minute.
fn next_totp(key: &str, now: Ts) -> String {
    let seed = BASE32_NOPAD.decode(key.as_bytes()).unwrap();
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &seed);
    let mac = hmac::sign(&key, &(now.0 / 30_000_000 + 1).to_be_bytes());
    let bytes = &mac.as_ref()[usize::from(mac.as_ref()[19] & 0xf)..];
    let number = u32::from_be_bytes(*bytes.first_chunk().unwrap()) & 0x7fff_ffff;
    format!("{:06}", number % 1_000_000)
}

impl Engine for Arc<Peer> {
    async fn start(self, _: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        Ok(self)
    }
}

/// Requests run in the test itself, and the node's jobs in tasks.
fn is_in_request() -> bool {
    tokio::task::try_id().is_none()
}

impl Replicator for Peer {
    fn nodes_missing_facts(&self, _: &VersionVector) -> Vec<UnconfirmedNode> {
        self.was_awaited.fetch_or(is_in_request(), Relaxed);
        let name = "n2".to_owned();
        let down_s = 60;
        Vec::from_iter(
            self.is_down
                .load(Relaxed)
                .then_some(UnconfirmedNode { name, down_s }),
        )
    }

    fn committed(&self, _: &[Committed]) {}

    fn copies(&self, placed: &WriteReceipt) -> Later<u32> {
        Alone.copies(placed)
    }

    fn presence(&self, _: PresenceChanges) {}

    fn typing(&self, _: Typist) {}

    fn nodes(&self) -> Vec<NodeInfo> {
        Vec::new()
    }

    fn stop(&self) -> Later<()> {
        Alone.stop()
    }
}
