//! `chat ask --resume` finds a late answer to the sender's own question, once.

use super::*;
use crate::support::programs::RunningProgram;

/// Returns the id of a question to bo and cy that has timed out.
async fn unanswered(team: &mut Team) -> String {
    let asking = team.ask(&["--to", "bo,cy", "--timeout", "1s"]).await;
    let id = asking.id();
    assert_fails(&asking.finish(), &format!("--resume {id}"));
    id
}

#[tokio::test]
async fn a_question_offers_its_answers_only_while_a_run_waits() {
    let mut team = Team::start().await;
    let id = unanswered(&mut team).await;
    team.assert_shows(&id, STOPPED, Value::Null).await;

    team.bo.drain_frames().await;
    let resumed = team.start_as("deploy", &["ask", "--resume", &id]);
    let offered = json!({"👍": ["deploy"], "👎": ["deploy"]});
    team.bo
        .next_where("the two reactions", |frame| frame["reactions"] == offered)
        .await;
    let waiting = "_To approve or refuse, choose one of the two reactions._";
    team.assert_shows(&id, waiting, offered).await;

    react(&mut team.bo, &id, "👍").await;
    assert_eq!(finish(resumed).assert_success(), "Approved by bo.\n");
    team.assert_shows(&id, "_Ended: approved._", json!({"👍": ["bo"]}))
        .await;
}

#[tokio::test]
async fn an_ended_question_whose_wording_is_edited_cannot_be_resumed() {
    let mut team = Team::start().await;
    let ask = [
        "ask",
        "ops",
        "Restart db2?",
        "--to",
        "bo",
        "--timeout",
        "1s",
    ];
    let program = team.chat.space.command("chat", &ask).spawn().unwrap();
    let asking = Asking::new(program, &mut team.bo).await;
    let id = asking.id();
    assert_fails(&asking.finish(), "no answer in time");

    let changed = format!("@bo Lunch at noon?\n\n{STOPPED}");
    let edit = json!({"type": "edit", "room": "ops", "id": id, "text": changed});
    accepted(&mut team.ann, edit).await;
    react(&mut team.bo, &id, "👍").await;
    assert_fails(&team.run_as_ann(&["ask", "--resume", &id]), "was edited");
}

#[tokio::test]
async fn a_late_thumbs_up_approves_once_even_if_the_outcome_is_deleted() {
    let mut team = Team::start().await;
    let id = unanswered(&mut team).await;
    react(&mut team.bo, &id, "👍").await;
    let resume = [
        "ask",
        "--resume",
        &format!("https://chat.example.org/#message={id}"),
    ];
    assert_eq!(
        team.run_as_app(&resume).assert_success(),
        "Approved by bo.\n"
    );
    assert_fails(&team.run_as_app(&resume), "counts only once");

    let outcome = team.thread(&id).await.pop().unwrap();
    accepted(
        &mut team.ann,
        json!({"type": "delete", "room": "ops", "id": outcome["id"]}),
    )
    .await;
    assert_fails(&team.run_as_app(&resume), "counts only once");
}

#[tokio::test]
async fn of_several_runs_that_wait_for_one_question_at_most_one_succeeds() {
    let mut team = Team::start().await;
    let id = unanswered(&mut team).await;
    react(&mut team.bo, &id, "👍").await;
    let runs = [(); 4].map(|()| team.start_as("deploy", &["ask", "--resume", &id]));
    let codes = runs.map(|run| finish(run).code);
    assert!(
        codes.iter().filter(|code| **code == Some(0)).count() <= 1,
        "{codes:?}"
    );
}

#[tokio::test]
async fn a_thumbs_down_wins_and_taking_it_back_approves_nothing() {
    let mut team = Team::start().await;
    let id = unanswered(&mut team).await;
    react(&mut team.bo, &id, "👍").await;
    react(&mut team.cy, &id, "👎🏻").await;
    let ended = team.run_as_app(&["ask", "--resume", &id]);
    assert_eq!(
        (ended.code, ended.out.as_str()),
        (Some(1), "Refused by cy.\n")
    );

    let undo = json!({"type": "react", "room": "ops", "id": id, "emoji": "👎🏻", "on": false});
    accepted(&mut team.cy, undo).await;
    assert_fails(
        &team.run_as_app(&["ask", "--resume", &id]),
        "counts only once",
    );
}

#[tokio::test]
async fn the_thumbs_up_of_somebody_who_was_banned_since_does_not_count() {
    let mut team = Team::start().await;
    let id = unanswered(&mut team).await;
    react(&mut team.cy, &id, "👍").await;
    accepted(&mut team.ann, json!({"type": "ban", "user": "cy"})).await;
    let ended = team.run_as_app(&["ask", "--resume", &id, "--timeout", "1s"]);
    assert_eq!(ended.code, Some(1), "{ended:?}");
    assert!(!ended.out.contains("Approved"), "{ended:?}");
}

#[tokio::test]
async fn only_the_senders_own_question_can_be_resumed() {
    let mut team = Team::start().await;
    let question = unanswered(&mut team).await;
    let ordinary = team
        .run_as_app(&["send", "ops", "@bo deployed", "--print-id"])
        .assert_success();
    let ordinary = ordinary.trim_end();
    for id in [&question, ordinary] {
        react(&mut team.bo, id, "👍").await;
    }
    let reason = "not a question that this sender has asked";
    assert_fails(&team.run_as_ann(&["ask", "--resume", &question]), reason);
    assert_fails(
        &team.run_as_app(&["ask", "--resume", ordinary, "--to", "bo"]),
        reason,
    );
}

/// Starts a team on n1, and the nodes n2 and n3. Returns the id of a question that bo has approved too late.
async fn approved_on_three_nodes() -> (Team, [RunningProgram; 2], String) {
    let space = Workspace::new();
    let first = space.node("n1", &[]);
    let others = ["n2", "n3"].map(|name| space.node(name, &["--join", &first.peer_address()]));
    let mut team = Team::start_with(ChatBuilder::default().running_node(space, first)).await;
    let id = unanswered(&mut team).await;
    react(&mut team.bo, &id, "👍").await;
    (team, others, id)
}

#[tokio::test]
async fn a_resumed_run_names_a_node_that_is_down_or_was_forgotten_after_the_question() {
    let (mut team, [_second, third], id) = approved_on_three_nodes().await;
    third.stop();
    let resume = ["ask", "--resume", &id, "--node", &team.chat.node.address()];
    assert_fails(
        &team.run_as_app(&resume),
        "n1 cannot exchange messages with n3;",
    );

    let data = team.chat.data();
    team.run_as_ann(&["machine", "forget", "n3", "--data", path_str(&data)])
        .assert_success();
    assert_fails(
        &team.run_as_app(&resume),
        "n3 was forgotten after the question",
    );

    let later = unanswered(&mut team).await;
    react(&mut team.bo, &later, "👍").await;
    let resume = [
        "ask",
        "--resume",
        &later,
        "--node",
        &team.chat.node.address(),
    ];
    assert_eq!(
        team.run_as_app(&resume).assert_success(),
        "Approved by bo.\n"
    );
}

#[tokio::test]
async fn of_runs_that_resume_at_different_nodes_at_most_one_succeeds() {
    let (team, others, id) = approved_on_three_nodes().await;
    let runs = [&team.chat.node, &others[0], &others[1]].map(|node| {
        team.start_as(
            "deploy",
            &["ask", "--resume", &id, "--node", &node.address()],
        )
    });
    let codes = runs.map(|run| finish(run).code);
    assert!(
        codes.iter().filter(|code| **code == Some(0)).count() <= 1,
        "{codes:?}"
    );
}

#[tokio::test]
async fn a_node_that_has_just_started_alone_does_not_repeat_an_approval() {
    let space = Workspace::with_timers("sync-nodes=100");
    let first = space.node("n1", &[]);
    let second = space.node("n2", &["--join", &first.peer_address()]);
    let mut team = Team::start_with(ChatBuilder::default().running_node(space, first)).await;
    let id = unanswered(&mut team).await;
    react(&mut team.bo, &id, "👍").await;
    second.kill();
    team.chat.node.signal("-KILL");

    let second = team.chat.space.node("n2", &[]);
    let ended = team.run_as_app(&["ask", "--resume", &id, "--node", &second.address()]);
    assert_fails(&ended, "cannot tell whether the approval was used");
}
