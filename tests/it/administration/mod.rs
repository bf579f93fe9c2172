//! Tests of the administration's lists and changes, and of the command line and the terminal client that show them.

mod app_rooms;
mod changes;
mod commands;
mod details;
mod lists;
mod login;
mod side_effects;
mod terminal;

use serde_json::{Value, json};

use crate::support::fixture::ChatBuilder;
use crate::support::people::{LEADS, PASSWORD, accepted, data, ranked, room_with};
use crate::support::programs::{ProgramOutput, Workspace, path_str};
use crate::support::{Client, TestNode};

const LISTS: [&str; 8] = [
    "people",
    "invitations",
    "rooms",
    "groups",
    "apps",
    "audit_log",
    "settings",
    "status",
];

/// An invite-only chat with the rooms `ops` and `design`. Olga owns it, and Bob is a member.
struct Team {
    node: TestNode,
    olga: Client,
    bob: Client,
    home: Workspace,
}

impl Team {
    async fn start() -> Team {
        let (node, [olga, bob]) = ChatBuilder::default()
            .owner("olga", &["lobby", "ops", "design"])
            .member("bob", &["lobby", "ops"])
            .invite_only()
            .start_in_process()
            .await;
        Team {
            node,
            olga,
            bob,
            home: Workspace::new(),
        }
    }

    /// Runs `chat` as the operator, without a terminal.
    fn shell(&self, line: &str) -> ProgramOutput {
        let mut command = self.home.command("chat", &Vec::from_iter(line.split(' ')));
        ProgramOutput::from_output(&command.env("CHAT_DATA", data(&self.node)).output().unwrap())
    }

    /// Changes whenever the node stores an account change.
    fn stored(&self) -> String {
        format!("{:?}", self.node.node.shared().accounts.held())
    }
}

/// Returns each row of the first page as an object.
async fn rows(client: &mut Client, list: &str, filter: &str) -> Vec<Value> {
    let table = accepted(
        client,
        json!({"type": "admin_list", "list": list, "filter": filter}),
    )
    .await;
    let keys = table["columns"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["key"].as_str().unwrap());
    let object = |row: &Value| {
        keys.clone()
            .zip(row["cells"].as_array().unwrap().clone())
            .chain([("id", row["id"].clone())])
            .collect()
    };
    table["rows"]
        .as_array()
        .unwrap()
        .iter()
        .map(object)
        .collect()
}

async fn names(client: &mut Client, list: &str, filter: &str) -> Vec<Value> {
    rows(client, list, filter)
        .await
        .iter()
        .map(|it| it["name"].clone())
        .collect()
}

async fn attempt(client: &mut Client, change: &Value, confirm: bool) -> Value {
    client
        .request(json!({"type": "admin_change", "change": change, "confirm": confirm}))
        .await
}

/// Makes the change, and returns its first credential, if any.
async fn apply(client: &mut Client, change: Value) -> String {
    let report = attempt(client, &change, true).await;
    assert_eq!(report["type"], "admin_report", "{change}: {report}");
    report["credentials"][0]["value"]
        .as_str()
        .unwrap_or_default()
        .to_owned()
}

fn new_app(name: &str, kind: &str, rooms: &[&str]) -> Value {
    json!({"action": "create_app", "name": name, "kind": kind, "rooms": rooms})
}

async fn with_token(address: std::net::SocketAddr, token: &str) -> Client {
    let mut client = Client::connect(address).await;
    client.user_join(json!({"token": token})).await;
    client
}

async fn admit_cleo(team: &mut Team) -> Client {
    let ticket = apply(
        &mut team.olga,
        json!({"action": "invite_external", "rooms": ["design"], "until": "1 month"}),
    )
    .await;
    let mut cleo = team.node.connect().await;
    cleo.user_join(json!({"ticket": ticket, "name": "cleo", "password": PASSWORD}))
        .await;
    cleo
}
