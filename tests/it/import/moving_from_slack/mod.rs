//! Tests the move of a team from Slack: its people, their rooms, the handover, and the files.

mod files;
mod handover;
mod later_exports;
mod leaving;
mod people;
mod repairs;
mod rooms;
mod round_trip;
mod split_channels;

use std::fs;
use std::path::PathBuf;

use serde_json::{Value, json};

use crate::import::command::chat;
use crate::support::people::{PASSWORD, accepted, data, sign_in};
use crate::support::programs::{ProgramOutput, Workspace, path_str};
use crate::support::{Client, TestNode, texts};

/// An export of the people `aash`, `bberg`, `carl` and the guest `gus`, whose ids are their first letters in upper case.
#[derive(Clone)]
pub struct Export(Value);

/// A chat, and the operator's shell.
struct Move {
    space: Workspace,
    node: TestNode,
}

impl Export {
    pub fn new() -> Export {
        let user = |id: &str, name: &str, full_name: &str| {
            let profile = json!({"real_name": full_name, "email": format!("{name}@example.org")});
            json!({"id": id, "name": name, "profile": profile, "is_restricted": id == "G"})
        };
        let users = [
            user("A", "aash", "Ann Ash"),
            user("B", "bberg", "Bob Berg"),
            user("C", "carl", "=Carl, Jr."),
            user("G", "gus", "Gus Guest"),
            json!({"id": "X", "name": "gone", "deleted": true}),
        ];
        Export(json!({"users.json": users}))
    }

    /// Adds or replaces a channel of a listing such as `groups`. Each message is the author's id and a text, or an object.
    pub fn with(mut self, listing: &str, entry: Value, messages: Value) -> Export {
        let id = entry["id"].as_str().unwrap().to_owned();
        let post = |(at, message): (usize, &Value)| {
            let mut post = if message.is_array() {
                json!({"user": message[0], "text": message[1]})
            } else {
                message.clone()
            };
            post["ts"] = json!(format!("{}.000100", 1_700_000_000 + at * 10));
            post
        };
        let posts = messages.as_array().unwrap().iter().enumerate().map(post);
        self.0[format!("{id}/2023-11-14.json")] = posts.collect();
        let entries = &mut self.0[format!("{listing}.json")];
        let others = entries
            .as_array()
            .into_iter()
            .flatten()
            .filter(|it| it["id"] != id);
        *entries = others.cloned().chain([entry]).collect();
        self
    }

    pub fn write(&self, space: &Workspace) -> PathBuf {
        let folder = space.path("export");
        let _ = fs::remove_dir_all(&folder);
        for (name, content) in self.0.as_object().unwrap() {
            let path = folder.join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(
                path,
                content.as_str().map_or(content.to_string(), str::to_owned),
            )
            .unwrap();
        }
        folder
    }
}

impl Move {
    async fn start() -> Move {
        let space = Workspace::new();
        let node = TestNode::start().await;
        Move { space, node }
    }

    async fn invite_only() -> Move {
        let chat = Move::start().await;
        chat.member("olga").await;
        chat.run(&["user", "role", "olga", "owner"]).await;
        chat.run(&["team", "set", "--access", "invite-only"]).await;
        chat
    }

    async fn try_run(&self, arguments: &[&str]) -> ProgramOutput {
        chat(&self.space, data(&self.node), arguments).await
    }

    async fn run(&self, arguments: &[&str]) -> String {
        self.try_run(arguments).await.assert_success()
    }

    async fn import(&self, export: &Export, options: &[&str]) -> String {
        let folder = export.write(&self.space);
        self.run(&[&["import", "slack", path_str(&folder)], options].concat())
            .await
    }

    async fn member(&self, name: &str) -> Client {
        let mut client = self.node.user(name).await;
        client.session = accepted(&mut client, json!({"type": "password", "new": PASSWORD})).await;
        client
    }

    async fn claim(&self, name: &str) -> Client {
        let answer: Value =
            serde_json::from_str(&self.run(&["import", "claim", name, "--json"]).await).unwrap();
        self.redeem(answer["ticket"]["ticket"].as_str().unwrap())
            .await
    }

    async fn redeem(&self, code: &str) -> Client {
        let mut client = self.node.connect().await;
        client.session = sign_in(&mut client, json!({"ticket": code, "password": PASSWORD})).await;
        assert!(client.session["token"].is_string(), "{}", client.session);
        client
    }
}

/// Returns the user's list of rooms, with the people of each conversation in the place of its name.
async fn sidebar(client: &mut Client) -> Vec<String> {
    let unread = accepted(client, json!({"type": "unread"})).await;
    let own = unread["rooms"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|it| it["membership"] == "member" && it["room"] != "lobby");
    let name = |room: &Value| {
        let people = room["people"].as_array().into_iter().flatten();
        let people = Vec::from_iter(people.map(|it| it["name"].as_str().unwrap()));
        if people.len() > 1 {
            people.join("+")
        } else {
            room["room"].as_str().unwrap().to_owned()
        }
    };
    let mut names = Vec::from_iter(own.map(name));
    names.sort();
    names
}

/// Returns the room's first page, or the refusal.
async fn open(client: &mut Client, room: &str) -> Value {
    let kind = if room.starts_with('@') {
        "history"
    } else {
        "join"
    };
    client.request(json!({"type": kind, "room": room})).await
}

async fn said(client: &mut Client, room: &str) -> Vec<String> {
    texts(&open(client, room).await)
}

async fn conversation(client: &mut Client, users: &[&str]) -> String {
    let answer = accepted(client, json!({"type": "conversation", "users": users})).await;
    answer["room"].as_str().unwrap().to_owned()
}
