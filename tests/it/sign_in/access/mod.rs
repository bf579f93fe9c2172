//! Tests of an account's credentials, and of how access ends.

mod ending;
mod own_chat;
mod partitions;
mod second_factor;
mod standing;
mod table;

use std::net::SocketAddr;
use std::process::Command;

use serde_json::{Value, json};

use crate::support::Client;
use crate::support::cluster::wait_until;
use crate::support::people::{PASSWORD, accepted, sign_in};
use crate::support::programs::ProgramOutput;
use crate::support::programs::Workspace;
use crate::support::test_secret_text;
use crate::web::bridge_link::Link;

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

/// Returns the fields with which `name` joins by a new invitation. `request` creates that.
async fn invitation(by: &mut Client, name: &str, request: Value) -> Value {
    let made = accepted(by, request).await;
    let ticket = made["ticket"].get("ticket").unwrap_or(&made["ticket"]);
    json!({"ticket": ticket, "name": name, "password": PASSWORD})
}

fn for_member() -> Value {
    json!({"type": "ticket", "for": "invite"})
}

fn for_external(room: &str) -> Value {
    json!({"type": "invite_external", "rooms": [room]})
}

fn by_token(client: &Client) -> Value {
    json!({"token": client.session["token"]})
}

fn set_access(access: &str) -> Value {
    json!({"type": "access", "access": access})
}

fn set_end_date(user: &str, in_seconds: i64) -> Value {
    let until = jiff::Timestamp::now().as_microsecond() + in_seconds * 1_000_000;
    json!({"type": "set_external", "user": user, "until": until})
}

async fn is_told(client: &mut Client, words: &str) {
    let history = json!({"type": "history", "room": "@alarms"});
    wait_until(words, async || {
        client
            .request(history.clone())
            .await
            .to_string()
            .contains(words)
    })
    .await;
}

/// Asks as a bridge of this version does. `secret` is the letter of the test's secret.
pub async fn ask_as_bridge(node: SocketAddr, secret: u8, question: Value) -> Value {
    let (mut link, _) = Link::open_at(node, secret).await;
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

/// Writes the test secret with this letter to a file, and returns its path.
fn secret_file(space: &Workspace, letter: u8) -> String {
    let file = space.path(&format!("secret-{letter}"));
    std::fs::write(&file, test_secret_text(letter)).unwrap();
    file.to_str().unwrap().to_owned()
}
