//! Tests of the ways into an account, and of how access ends.

mod ending;
mod second_factor;
mod table;
mod version_gate;

use std::net::SocketAddr;
use std::process::Command;

use serde_json::{Value, json};

use crate::bridge_link::Link;
use crate::people_support::{PASSWORD, accepted, sign_in};
use crate::programs::ProgramOutput;
use crate::support::Client;

const NEW_PASSWORD: &str = "coffee at five";

/// An authenticator app, whose codes `oathtool` makes, and the sheet with the recovery codes.
pub struct Authenticator {
    setup: Value,
    recovery_codes_used: usize,
}

impl Authenticator {
    fn scan(setup: &Value) -> Authenticator {
        Authenticator {
            setup: setup.clone(),
            recovery_codes_used: 0,
        }
    }

    /// Turns two-factor authentication on for a member.
    pub async fn set_up(member: &mut Client) -> Authenticator {
        let begin = json!({"type": "second_factor", "action": "begin"});
        let app = Authenticator::scan(&accepted(member, begin).await["setup"]);
        let on = json!({
            "type": "second_factor", "action": "on", "setup": app.setup["id"], "code": app.code(0), "password": PASSWORD,
        });
        assert_eq!(accepted(member, on).await["on"], true);
        app
    }

    fn code(&self, in_seconds: i64) -> String {
        totp(self.setup["key"].as_str().unwrap(), in_seconds)
    }

    /// The present code is used up by the set-up, and a node takes the next one too.
    pub fn next_code(&self) -> String {
        self.code(30)
    }

    pub fn recovery_code(&mut self) -> String {
        self.recovery_codes_used += 1;
        let code = &self.setup["recovery_codes"][self.recovery_codes_used - 1];
        code.as_str().unwrap().to_owned()
    }
}

fn totp(key: &str, in_seconds: i64) -> String {
    let time = format!("@{}", jiff::Timestamp::now().as_second() + in_seconds);
    let mut oathtool = Command::new("oathtool");
    oathtool.args(["--totp", "--base32", "--now", &time, key]);
    let code = ProgramOutput::from_output(&oathtool.output().unwrap()).assert_success();
    code.trim().to_owned()
}

/// Returns the answer to a `user_join` on a new connection.
async fn try_join(node: SocketAddr, fields: Value) -> Value {
    sign_in(&mut Client::connect(node).await, fields).await
}

async fn try_with_code(node: SocketAddr, code: &str, fields: Value) -> Value {
    let mut client = Client::connect(node).await;
    accepted(&mut client, json!({"type": "one_time_code", "code": code})).await;
    sign_in(&mut client, fields).await
}

async fn connect(node: SocketAddr, fields: Value) -> Client {
    let mut client = Client::connect(node).await;
    client.user_join(fields).await;
    client
}

async fn member(node: SocketAddr, name: &str) -> Client {
    let mut client = connect(node, json!({"name": name})).await;
    client.session = accepted(&mut client, json!({"type": "password", "new": PASSWORD})).await;
    client
}

/// Asks as a bridge of this version does. `secret` is the letter of the test's secret.
pub async fn ask_as_bridge(node: SocketAddr, secret: u8, question: Value) -> Value {
    let name = concat!("web-test+v", env!("CARGO_PKG_VERSION"));
    let (mut link, _) = Link::open_at(node, secret, name).await;
    link.send(&format!("k7 {question}")).await;
    serde_json::from_str(&link.next_line_starting("k7 ").await[3..]).unwrap()
}

/// Returns the question of a bridge whose provider has vouched for the subject.
pub fn sign_on(subject: &str, days: u32, choice: Value) -> Value {
    json!({
        "ask": "sign_on", "issuer": "https://id.example", "subject": subject, "name": subject, "days": days,
        "url": "https://chat.example/signon/start", "address": "192.0.2.1", "secure": true, "choice": choice,
    })
}

#[track_caller]
fn assert_says(frame: &Value, words: &str) {
    let message = frame["message"].as_str().unwrap_or_default();
    assert!(message.contains(words), "{frame}");
}
