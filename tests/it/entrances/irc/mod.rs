//! Tests IRC with raw sockets, against the real programs.

mod client;
mod history;
mod messages;
mod node_loss;
mod people;
mod private_rooms;
mod signing_in;

use serde_json::json;

use self::client::Irc;
use crate::support::Client;
use crate::support::fixture::{Chat, ChatBuilder};
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{RunningProgram, Workspace};

/// The bridge's options for a plain IRC port.
const IRC: [&str; 2] = ["--irc", "127.0.0.1:0"];

fn start_chat() -> Chat {
    ChatBuilder::default().bridge(&IRC).start()
}

/// Starts a bridge with a plain IRC port for a running node.
fn chat_with_node(space: Workspace, node: RunningProgram, options: &[&str]) -> Chat {
    let options = [&IRC[..], options].concat();
    ChatBuilder::default()
        .running_node(space, node)
        .bridge(&options)
        .start()
}

impl Chat {
    async fn connect(&self) -> Irc {
        Irc::connect(self.port("irc")).await
    }

    /// Returns an IRC guest in these channels.
    async fn irc_guest(&self, nick: &str, capabilities: &str, channels: &str) -> Irc {
        let mut irc = self.connect().await;
        irc.register(nick, capabilities).await;
        irc.ask(&format!("JOIN {channels}")).await;
        irc
    }

    /// Signs in by `PASS`. The lines after the welcome still wait.
    async fn irc_member(&self, nick: &str, secret: &str, capabilities: &str) -> Irc {
        let mut irc = self.connect().await;
        irc.send(&format!("PASS :{secret}")).await;
        irc.register(nick, capabilities).await;
        irc
    }

    /// Returns a member in `ops` who speaks the chat's own protocol, as the web app does.
    async fn member(&self, name: &str) -> Client {
        member_at(&self.node, name).await
    }
}

async fn member_at(node: &RunningProgram, name: &str) -> Client {
    let mut client = node.connect().await;
    client.user_join(json!({"name": name})).await;
    accepted(&mut client, json!({"type": "password", "new": PASSWORD})).await;
    client.join("ops").await;
    client
}
