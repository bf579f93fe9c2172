//! Tests the commands with which scripts and AI agents read, reply and ask a person.

mod approval;
mod mcp;
mod reading;
mod resuming;

use std::fs;
use std::process::Child;

use serde_json::{Value, json};

use crate::support::Client;
use crate::support::fixture::{Chat, ChatBuilder};
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{ProgramOutput, Workspace, path_str};

const STOPPED: &str = "_Ended: the script has stopped waiting for an answer._";

/// A chat whose owner ann has created the app `deploy`, which reads the room ops. Ann is signed in at the shell.
struct Team {
    chat: Chat,
    ann: Client,
    bo: Client,
    cy: Client,
}

/// A running `chat ask`.
struct Asking {
    program: Child,
    /// The question, as the asked people have received it.
    message: Value,
}

impl Team {
    async fn start() -> Team {
        Team::start_with(ChatBuilder::default()).await
    }

    async fn start_with(builder: ChatBuilder<'_>) -> Team {
        let rooms = &["ops", "hiring"];
        let builder = builder
            .owner("ann", rooms)
            .member("bo", rooms)
            .member("cy", rooms);
        let (chat, [ann, bo, cy]) = builder.start_with_people().await;
        let mut team = Team { chat, ann, bo, cy };
        team.create_app("deploy", true).await;
        let login = ["login", &team.chat.node.address(), "--name", "ann"];
        team.chat
            .space
            .run_with("chat", &login, PASSWORD)
            .assert_success();
        team
    }

    /// Returns the token, which is also in a file of the app's name.
    async fn create_app(&mut self, name: &str, reads: bool) -> String {
        let create = json!({"type": "app", "name": name, "rooms": ["ops"], "read": reads});
        let token = text(&accepted(&mut self.ann, create).await["token"]).to_owned();
        fs::write(self.chat.space.path(name), &token).unwrap();
        token
    }

    fn run_as_ann(&self, arguments: &[&str]) -> ProgramOutput {
        self.chat.space.run("chat", arguments)
    }

    fn run_as_app(&self, arguments: &[&str]) -> ProgramOutput {
        finish(self.start_as("deploy", arguments))
    }

    fn start_as(&self, app: &str, arguments: &[&str]) -> Child {
        let token = self.chat.space.path(app);
        let arguments = [arguments, &["--token-file", path_str(&token)]].concat();
        self.chat.space.command("chat", &arguments).spawn().unwrap()
    }

    /// Lets the app ask in ops.
    async fn ask(&mut self, options: &[&str]) -> Asking {
        let program = self.start_as(
            "deploy",
            &[&["ask", "ops", "Restart db2?"], options].concat(),
        );
        Asking::new(program, &mut self.bo).await
    }

    async fn wait_for_end_of_waiting(&mut self, question: &str) {
        let is_reply =
            |frame: &Value| frame["type"] == "new_message" && frame["reply_to"] == question;
        let reply = self.bo.next_where("a reply", is_reply).await;
        assert!(
            text(&reply["text"]).contains("has stopped waiting"),
            "{reply}"
        );
    }

    /// Asserts the question's last line, and the reactions below it.
    async fn assert_shows(&mut self, id: &str, status: &str, reactions: Value) {
        let question = self.thread(id).await.remove(0);
        let last_line = text(&question["text"]).lines().last();
        assert_eq!(last_line, Some(status), "{question}");
        assert_eq!(question["reactions"], reactions);
    }

    async fn thread(&mut self, id: &str) -> Vec<Value> {
        let thread = accepted(
            &mut self.bo,
            json!({"type": "thread", "room": "ops", "id": id}),
        )
        .await;
        thread["messages"].as_array().unwrap().clone()
    }
}

impl Asking {
    async fn new(program: Child, asked: &mut Client) -> Asking {
        let is_question =
            |frame: &Value| frame["type"] == "new_message" && text(&frame["text"]).contains("db2?");
        let message = asked.next_where("the question", is_question).await;
        Asking { program, message }
    }

    fn id(&self) -> String {
        text(&self.message["id"]).to_owned()
    }

    fn finish(self) -> ProgramOutput {
        finish(self.program)
    }
}

fn finish(program: Child) -> ProgramOutput {
    ProgramOutput::from_output(&program.wait_with_output().unwrap())
}

async fn react(person: &mut Client, id: &str, emoji: &str) {
    accepted(
        person,
        json!({"type": "react", "room": "ops", "id": id, "emoji": emoji, "on": true}),
    )
    .await;
}

/// Returns the id of the new message.
async fn post(person: &mut Client, room: &str, words: &str, reply_to: Option<&str>) -> String {
    let send = json!({"type": "send", "room": room, "text": words, "reply_to": reply_to});
    text(&accepted(person, send).await["id"]).to_owned()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap()
}

#[track_caller]
fn assert_fails(ended: &ProgramOutput, reason: &str) {
    assert_eq!(ended.code, Some(1), "{ended:?}");
    assert!(
        ended.err.contains(reason) && !ended.out.contains("Approved"),
        "{ended:?}"
    );
}
