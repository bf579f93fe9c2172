//! A node that pushes to a service on loopback, and the people who get its notifications.

use serde_json::{Value, json};

use crate::support::Client;
use crate::support::fixture::ChatBuilder;
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{RunningProgram, Workspace};
use crate::support::push_service::Service;

/// Everything is pushed at once.
pub const AT_ONCE: &str = "idle=0,active=0,settle=0,room=0,test=0,retry=50,request=30000";

/// Nothing is pushed until the person is away.
pub const WHEN_AWAY: &str = "idle=0,active=600000,turn=200,settle=0,room=0,request=30000";

/// The keys of a browser, from the example of RFC 8291.
pub const P256DH: &str =
    "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4";
pub const AUTH: &str = "BTBZMqHH6r4Tts7J_aSIgg";

/// One node, on which the members ann and bob are in `ops`. Ann has the ntfy topic `ann`.
pub struct Scene {
    pub node: RunningProgram,
    pub space: Workspace,
    pub service: Service,
    pub ann: Client,
    pub bob: Client,
    /// The id of Ann's target.
    pub target: Value,
}

impl Scene {
    pub async fn new(waits: &str) -> Scene {
        let (chat, [mut ann, bob]) = ChatBuilder::default()
            .node_options(&options(waits))
            .member("ann", &["ops"])
            .member("bob", &["ops"])
            .start_with_people()
            .await;
        let service = Service::start().await;
        let target = add_topic(&mut ann, &service.url("ann")).await;
        Scene {
            node: chat.node,
            space: chat.space,
            service,
            ann,
            bob,
            target,
        }
    }

    /// Checks that nothing that was written until now gets pushed.
    pub async fn assert_nothing_is_pushed(&mut self) {
        for text in ["ann: first check", "ann: second check"] {
            self.bob.say("ops", text).await;
            assert_eq!(self.service.take().await.text, text);
        }
    }

    pub async fn restart(&mut self, options: &[&str]) {
        self.node.signal("-TERM");
        self.start_again(options).await;
    }

    /// Waits until the node has stopped, and starts it again.
    pub async fn start_again(&mut self, options: &[&str]) {
        self.node.wait();
        self.node = self.space.node("n1", options);
        self.ann = same_device(&self.node, &self.ann).await;
        self.bob = same_device(&self.node, &self.bob).await;
    }
}

pub fn start_node(space: &Workspace, name: &str, waits: &str, more: &[&str]) -> RunningProgram {
    space.node(name, &[&options(waits), more].concat())
}

pub fn options(waits: &str) -> [&str; 4] {
    ["--push-allow", "127.0.0.0/8", "--notify-waits", waits]
}

/// Signs in with these fields of `user_join`, and joins `ops`.
pub async fn sign_in(node: &RunningProgram, fields: Value) -> Client {
    let mut client = node.connect().await;
    client.user_join(fields).await;
    client.join("ops").await;
    client
}

pub async fn guest(node: &RunningProgram, name: &str) -> Client {
    sign_in(node, json!({"name": name})).await
}

pub async fn member(node: &RunningProgram, name: &str) -> Client {
    let mut client = guest(node, name).await;
    client.session = accepted(&mut client, json!({"type": "password", "new": PASSWORD})).await;
    client
}

pub async fn same_device(node: &RunningProgram, client: &Client) -> Client {
    sign_in(node, json!({"token": client.session["token"]})).await
}

/// Adds an ntfy target, and returns its id.
pub async fn add_topic(client: &mut Client, url: &str) -> Value {
    let request = json!({"type": "notify_target", "kind": "ntfy", "url": url, "page": "https://chat.example/"});
    accepted(client, request).await["target"].clone()
}

/// Sends `notify` with these fields.
pub async fn notify(client: &mut Client, mut fields: Value) -> Value {
    fields["type"] = json!("notify");
    accepted(client, fields).await
}

pub async fn go_away(client: &mut Client) {
    accepted(client, json!({"type": "away", "on": true})).await;
}

/// Returns quiet hours in UTC that begin this many hours from now, and last for three.
pub fn hours_from_now(hours: i8) -> Value {
    let hour = jiff::Timestamp::now()
        .to_zoned_datetime(jiff::tz::TimeZone::UTC)
        .hour()
        + hours
        + 24;
    json!({"quiet": format!("{}-{}", hour % 24, (hour + 3) % 24), "zone": "UTC"})
}
