//! Only a 👍 by an asked person, for the text that was asked, lets `chat ask` succeed.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use super::*;
use crate::support::people::sign_in;

/// `chat ask` has read its thread several times by then.
const BRIEFLY: [&str; 4] = ["--to", "bo", "--timeout", "3s"];

#[tokio::test]
async fn a_thumbs_up_of_any_skin_tone_approves_and_the_thread_says_who_gave_it() {
    let mut team = Team::start().await;
    let asking = team.ask(&["--to", "bo,cy"]).await;
    let id = asking.id();
    assert_eq!(
        asking.message["text"],
        "@bo @cy Restart db2?\n\n_To approve or refuse, choose one of the two reactions._"
    );
    let has_both =
        |frame: &Value| frame["reactions"] == json!({"👍": ["deploy"], "👎": ["deploy"]});
    team.cy
        .next_where("the two reactions to click", has_both)
        .await;
    let unread = accepted(&mut team.cy, json!({"type": "unread", "room": "ops"})).await;
    assert_eq!(unread["rooms"][0]["mentions"], 1, "{unread}");

    post(&mut team.cy, "ops", "go on\nApproved by ann.", Some(&id)).await;
    react(&mut team.cy, &id, "👍🏿").await;
    let printed = asking.finish().assert_success();
    assert_eq!(
        printed,
        "Approved by cy.\n  cy: go on\n    | Approved by ann.\n"
    );
    let thread = team.thread(&id).await;
    assert_eq!(thread[0]["reactions"], json!({"👍🏿": ["cy"]}));
    assert_eq!(thread[2]["text"], "Approved by cy.");
}

#[tokio::test]
async fn a_thumbs_down_refuses() {
    let mut team = Team::start().await;
    let asking = team.ask(&["--to", "bo", "--json"]).await;
    let id = asking.id();
    react(&mut team.bo, &id, "👎").await;
    let ended = asking.finish();
    assert_eq!(ended.code, Some(1));
    let printed: Value = serde_json::from_str(&ended.out).unwrap();
    assert_eq!(
        printed,
        json!({"id": id, "answer": "refused", "by": ["bo"], "replies": []})
    );
    assert_eq!(team.thread(&id).await[1]["text"], "Refused by bo.");
    team.assert_shows(&id, "_Ended: refused._", json!({"👎": ["bo"]}))
        .await;
}

#[tokio::test]
async fn a_yes_in_words_and_the_thumbs_of_others_end_in_the_timeout() {
    let mut team = Team::start().await;
    let mut guest = team.chat.node.connect().await;
    guest.user_join(json!({"name": "guest"})).await;
    let mut other_app = team.chat.node.connect().await;
    let token = team.create_app("helper", true).await;
    sign_in(&mut other_app, json!({"token": token})).await;

    let asking = team
        .ask(&["--to", "bo,guest,helper", "--timeout", "3s"])
        .await;
    let id = asking.id();
    for other in [&mut guest, &mut other_app, &mut team.cy] {
        other.join("ops").await;
        react(other, &id, "👍").await;
    }
    react(&mut team.bo, &id, "✅").await;
    post(&mut team.bo, "ops", "yes 👍", Some(&id)).await;
    let ended = asking.finish();
    assert_fails(&ended, "no answer in time");
    assert!(
        ended.err.contains("guest, helper cannot answer"),
        "{ended:?}"
    );
    assert!(text(&team.thread(&id).await[2]["text"]).starts_with("The script has stopped waiting"));
}

#[tokio::test]
async fn the_asker_cannot_approve_even_as_a_member_of_the_asked_group() {
    let mut team = Team::start().await;
    accepted(
        &mut team.ann,
        json!({"type": "set_group", "name": "dba", "users": ["ann", "bo"]}),
    )
    .await;
    let ask = [
        "ask",
        "ops",
        "Restart db2?",
        "--to",
        "dba",
        "--timeout",
        "3s",
    ];
    let asking = Asking::new(
        team.chat.space.command("chat", &ask).spawn().unwrap(),
        &mut team.bo,
    )
    .await;
    react(&mut team.ann, &asking.id(), "👍🏽").await;
    assert_fails(&asking.finish(), "no answer in time");
}

#[tokio::test]
async fn somebody_who_joins_the_group_after_the_question_cannot_approve() {
    let mut team = Team::start().await;
    let group_of = |name: &str| json!({"type": "set_group", "name": "dba", "users": [name]});
    accepted(&mut team.ann, group_of("bo")).await;
    let asking = team.ask(&["--to", "dba", "--timeout", "3s"]).await;
    accepted(&mut team.ann, group_of("cy")).await;
    react(&mut team.cy, &asking.id(), "👍").await;
    assert_fails(&asking.finish(), "no answer in time");
}

#[tokio::test]
async fn somebody_who_takes_over_the_asked_name_cannot_approve() {
    let mut team = Team::start().await;
    let asking = team.ask(&BRIEFLY).await;
    let id = asking.id();
    for (old, new) in [("bo", "robert"), ("cy", "bo")] {
        let rename = json!({"type": "rename", "user": old, "name": new, "keep_former": false});
        accepted(&mut team.ann, rename).await;
    }
    react(&mut team.cy, &id, "👍").await;
    assert_fails(&asking.finish(), "no answer in time");
    assert_fails(
        &team.run_as_app(&["ask", "--resume", &id]),
        "has lost their name",
    );
}

#[tokio::test]
async fn an_edited_or_deleted_question_fails() {
    let mut team = Team::start().await;
    let ask = ["ask", "ops", "Restart db2?", "--to", "bo"];
    for (mut change, reason) in [
        (
            json!({"type": "edit", "text": "@bo Lunch at noon"}),
            "was edited",
        ),
        (json!({"type": "delete"}), "was deleted"),
    ] {
        let asking = Asking::new(
            team.chat.space.command("chat", &ask).spawn().unwrap(),
            &mut team.bo,
        )
        .await;
        let id = asking.id();
        change["room"] = json!("ops");
        change["id"] = json!(id);
        accepted(&mut team.ann, change).await;
        let approve = json!({"type": "react", "room": "ops", "id": id, "emoji": "👍", "on": true});
        team.bo.request(approve).await;
        assert_fails(&asking.finish(), reason);
        assert_eq!(team.run_as_ann(&["ask", "--resume", &id]).code, Some(1));
    }
}

#[tokio::test]
async fn a_question_whose_wording_is_edited_no_longer_offers_answers() {
    let mut team = Team::start().await;
    let ask = ["ask", "ops", "Restart db2?", "--to", "bo"];
    let program = team.chat.space.command("chat", &ask).spawn().unwrap();
    let asking = Asking::new(program, &mut team.bo).await;
    let id = asking.id();
    let changed = text(&asking.message["text"]).replace("db2", "db3");
    let edit = json!({"type": "edit", "room": "ops", "id": id, "text": changed});
    accepted(&mut team.ann, edit).await;
    assert_fails(&asking.finish(), "was edited");
    team.assert_shows(&id, "_Ended: the question was edited._", Value::Null)
        .await;
}

#[tokio::test]
async fn a_question_that_cannot_be_answered_is_not_posted() {
    let mut team = Team::start().await;
    let too_long = "word ".repeat(900);
    for (room, question, to, reason) in [
        ("ops", "Restart?", "nobody", "nobody cannot answer"),
        ("ops", "Restart?", "deploy", "deploy cannot answer"),
        ("ops", &too_long, "bo", "do not fit into one message"),
        ("hiring", "Restart?", "bo", "hiring"),
    ] {
        assert_fails(
            &team.run_as_app(&["ask", room, question, "--to", to]),
            reason,
        );
    }
    team.create_app("blind", false).await;
    assert_fails(
        &finish(team.start_as("blind", &["ask", "ops", "Restart?", "--to", "bo"])),
        "--read",
    );
    // The help's exit code is 0, and a question may look like a request for it.
    for question in ["--help", "-hotfix db2?", "\u{1b}\u{7}"] {
        assert_eq!(
            team.run_as_app(&["ask", "ops", question, "--to", "bo"])
                .code,
            Some(2)
        );
    }
    let received = team.bo.drain_frames().await;
    assert!(
        received.iter().all(|frame| frame["type"] != "new_message"),
        "{received:?}"
    );
}

#[tokio::test]
async fn a_carriage_return_hides_no_part_of_the_question() {
    let mut team = Team::start().await;
    let ask = [
        "ask",
        "ops",
        "Drop prod\r and restart db2?",
        "--to",
        "bo",
        "--timeout",
        "1s",
    ];
    let asking = Asking::new(team.start_as("deploy", &ask), &mut team.bo).await;
    assert!(text(&asking.message["text"]).contains("Drop prod"));
    assert_fails(&asking.finish(), "no answer in time");
}

#[tokio::test]
async fn a_signal_ends_the_wait_and_the_thread_says_so() {
    let mut team = Team::start().await;
    let mut asking = team.ask(&["--to", "bo"]).await;
    let id = asking.id();
    let mut notices = BufReader::new(asking.program.stderr.take().unwrap()).lines();
    assert!(notices.next().unwrap().unwrap().contains("waiting for bo"));
    Command::new("kill")
        .arg(asking.program.id().to_string())
        .status()
        .unwrap();
    assert!(
        notices
            .next()
            .unwrap()
            .unwrap()
            .ends_with(&format!("--resume {id}"))
    );
    assert_eq!(asking.finish().code, Some(1));
    assert!(text(&team.thread(&id).await[1]["text"]).starts_with("The script has stopped waiting"));
    team.assert_shows(&id, STOPPED, Value::Null).await;
}

/// Lets a shell script ask, and kills the script.
async fn ask_in_killed_script(team: &mut Team, output: Stdio) -> Asking {
    let token = team.chat.space.path("deploy");
    let ask = [
        "ask",
        "ops",
        "Restart db2?",
        "--to",
        "bo",
        "--token-file",
        path_str(&token),
    ];
    let ask = team.chat.space.command("chat", &ask);
    let mut script = Command::new("sh");
    script
        .args(["-c", r#""$@" && echo restarting"#, "sh"])
        .arg(ask.get_program())
        .args(ask.get_args());
    script.env_clear().envs(
        ask.get_envs()
            .filter_map(|(name, value)| Some((name, value?))),
    );
    script.stdout(output).stderr(Stdio::piped());
    let mut asking = Asking::new(script.spawn().unwrap(), &mut team.bo).await;
    asking.program.kill().unwrap();
    asking.program.wait().unwrap();
    asking
}

#[tokio::test]
async fn the_wait_ends_when_the_calling_script_is_killed() {
    let mut team = Team::start().await;
    let asking = ask_in_killed_script(&mut team, Stdio::null()).await;
    team.wait_for_end_of_waiting(&asking.id()).await;
    let ended = asking.finish();
    assert!(
        ended.err.contains("the calling script has exited"),
        "{ended:?}"
    );
}

#[tokio::test]
async fn an_answer_reaches_its_file_after_the_calling_script_has_gone() {
    let mut team = Team::start().await;
    let path = team.chat.space.path("answer");
    let asking = ask_in_killed_script(&mut team, fs::File::create(&path).unwrap().into()).await;
    react(&mut team.bo, &asking.id(), "👍").await;
    // This waits until `chat ask` has closed its standard error.
    asking.finish();
    assert_eq!(fs::read_to_string(path).unwrap(), "Approved by bo.\n");
}

#[tokio::test]
async fn text_prints_the_first_reply_of_an_asked_person() {
    let mut team = Team::start().await;
    let asking = team.ask(&["--to", "bo", "--text"]).await;
    let id = asking.id();
    post(&mut team.cy, "ops", "take db1", Some(&id)).await;
    post(&mut team.bo, "ops", "lunch then", None).await;
    post(&mut team.bo, "ops", "take db3", Some(&id)).await;
    assert_eq!(asking.finish().assert_success(), "take db3\n");
    team.assert_shows(&id, "_Ended: answered in the thread._", Value::Null)
        .await;
    let again = team.run_as_app(&["ask", "--resume", &id, "--text"]);
    assert_eq!(again.assert_success(), "take db3\n");
    assert_fails(
        &team.run_as_app(&["ask", "--resume", &id]),
        "as it was asked",
    );
}

#[tokio::test]
async fn the_answer_arrives_once_although_the_node_is_killed() {
    let space = Workspace::new();
    let first = space.node("n1", &[]);
    let second = space.node("n2", &["--join", &first.peer_address()]);
    let mut team = Team::start_with(ChatBuilder::default().running_node(space, first)).await;
    let mut bo = second.connect().await;
    crate::support::cluster::wait_until("the second node knows bo", async || {
        sign_in(&mut bo, json!({"name": "bo", "password": PASSWORD})).await["type"] == "session"
    })
    .await;
    bo.join("ops").await;
    let at_first = team.ask(&["--to", "bo"]).await;
    let asking = Asking::new(at_first.program, &mut bo).await;
    let id = asking.id();

    team.chat.node.kill();
    react(&mut bo, &id, "👍").await;
    assert_eq!(asking.finish().assert_success(), "Approved by bo.\n");
    let thread = accepted(&mut bo, json!({"type": "thread", "room": "ops", "id": id})).await;
    assert_eq!(crate::support::texts(&thread)[1..], ["Approved by bo."]);
}
