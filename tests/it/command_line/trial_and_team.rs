//! A message that is meant for the user's team does not go to a trial on her laptop.

use std::fs;

use crate::support::fixture::ChatBuilder;
use crate::support::people::PASSWORD;
use crate::support::programs::Workspace;

#[tokio::test]
async fn beside_a_trial_a_member_of_a_team_has_to_name_the_chat() {
    let builder = ChatBuilder::default().member("alice", &[]);
    let (team, [mut alice]) = builder.start_with_people().await;
    let laptop = Workspace::new();
    let trial = laptop.start("chat", &["up", "--ports", "0", "--no-web"]);
    let state = laptop.path(".local/state/chat");
    // The trial is the chat that she has used last.
    fs::write(
        state.join("known-nodes"),
        format!("* {}\n", trial.address()),
    )
    .unwrap();
    let send =
        |options: &[&str]| laptop.run("chat", &[&["send", "lobby", "hello"], options].concat());
    send(&[]).assert_success();

    let login = [
        "login",
        &team.node.address(),
        "--name",
        "alice",
        "--save-as",
        "acme",
    ];
    laptop.run_with("chat", &login, PASSWORD).assert_success();
    // The terminal client saves the same sign-in, but no choice of a chat.
    fs::remove_file(state.join("login-beside-node")).unwrap();
    send(&[]).assert_error(1, &["not sent", "--chat acme", &trial.address()]);

    send(&["--node", &trial.address()]).assert_success();
    alice.join("lobby").await;
    send(&["--chat", "acme"]).assert_success();
    assert_eq!(alice.next("new_message").await["text"], "hello");
}
