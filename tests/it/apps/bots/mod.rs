//! Tests apps as bots: their rights at a node, Slack's Web API and Socket Mode. `tests/e2e/bots.test.mjs` runs Slack's
//! own libraries.

mod commands;
mod delivery;
mod look_ups;
mod rights;
mod socket_mode;
mod uploads;
mod web_api;

use std::net::SocketAddr;

use chat_web::Bridge;
use serde_json::{Value, json};

use crate::support::fixture::ChatBuilder;
use crate::support::people::accepted;
use crate::support::web::{bridge_to, request};
use crate::support::{Client, TestNode};

/// Ann is in `ops` and `finance`, and has made two apps for `ops`: `robot` reads, and `cron` only sends.
struct Team {
    node: TestNode,
    bridge: Bridge,
    ann: Client,
    robot: Api,
    cron: Api,
}

#[derive(Clone)]
struct Api {
    bridge: SocketAddr,
    token: String,
}

impl Team {
    async fn start() -> Team {
        let (node, [mut ann]) = ChatBuilder::default()
            .owner("ann", &["lobby", "ops", "finance"])
            .start_in_process()
            .await;
        let bridge = bridge_to(&[node.node.listen]).await;
        let robot = Api::of_new_app(&mut ann, bridge.address, "robot", true).await;
        let cron = Api::of_new_app(&mut ann, bridge.address, "cron", false).await;
        Team {
            node,
            bridge,
            ann,
            robot,
            cron,
        }
    }

    async fn stop(self) {
        self.bridge.stop().await;
        self.node.stop().await;
    }

    /// Returns the messages of `ops` that are not deleted.
    async fn messages(&mut self) -> Vec<Value> {
        let page = accepted(&mut self.ann, json!({"type": "history", "room": "ops"})).await;
        let messages = page["messages"].as_array().unwrap().iter();
        messages
            .filter(|it| it["deleted"] != true)
            .cloned()
            .collect()
    }
}

impl Api {
    async fn of_new_app(maker: &mut Client, bridge: SocketAddr, name: &str, read: bool) -> Api {
        let made = accepted(
            maker,
            json!({"type": "app", "name": name, "rooms": ["ops"], "read": read}),
        )
        .await;
        Api {
            bridge,
            token: made["token"].as_str().unwrap().to_owned(),
        }
    }

    async fn answer(&self, method: &str, arguments: Value) -> Value {
        let bearer = format!("Bearer {}", self.token);
        let line = format!("POST /api/{method}");
        let response = request(
            self.bridge,
            &line,
            &[("Authorization", &bearer)],
            &arguments.to_string(),
        )
        .await;
        assert_eq!(response.status, 200, "{method}: {}", response.json());
        response.json()
    }

    async fn call(&self, method: &str, arguments: Value) -> Value {
        let answer = self.answer(method, arguments).await;
        assert_eq!(answer["ok"], true, "{method}: {answer}");
        answer
    }

    async fn error(&self, method: &str, arguments: Value) -> Value {
        self.answer(method, arguments).await["error"].clone()
    }
}

/// Returns Slack's form of the time in a `sent` frame.
fn ts(sent: &Value) -> String {
    let micros = sent["ts"].as_i64().unwrap();
    format!("{}.{:06}", micros / 1_000_000, micros % 1_000_000)
}

fn user_id(client: &Client) -> String {
    format!("U{}", client.uid().to_uppercase())
}

/// Returns one field of each item of a list.
fn column(list: &Value, field: &str) -> Value {
    list.as_array()
        .unwrap()
        .iter()
        .map(|item| item[field].clone())
        .collect()
}
