//! Pushes for followed threads, groups and reminders.

use serde_json::json;

use crate::support::notifications::{AT_ONCE, Scene};
use crate::support::people::{accepted, at_shell};

#[tokio::test]
async fn each_answer_in_a_followed_thread_is_pushed_until_one_stops_following() {
    let mut scene = Scene::new(AT_ONCE).await;
    let question = scene.ann.say("ops", "Why does checkout fail?").await;
    let mut last = question.clone();
    for text in ["Looking", "May I roll back?"] {
        last = accepted(
            &mut scene.bob,
            json!({"type": "send", "room": "ops", "text": text, "reply_to": last["id"]}),
        )
        .await;
        assert_eq!(scene.service.take().await.text, text);
    }
    accepted(
        &mut scene.ann,
        json!({"type": "follow_thread", "id": last["id"], "on": false}),
    )
    .await;
    accepted(
        &mut scene.bob,
        json!({"type": "send", "room": "ops", "text": "Done", "reply_to": question["id"]}),
    )
    .await;
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn a_group_is_pushed_and_a_name_within_a_sentence_only_if_one_wants_that() {
    let mut scene = Scene::new(AT_ONCE).await;
    at_shell(
        &scene.space.path("n1"),
        json!({"type": "set_group", "name": "oncall", "users": ["ann"]}),
    )
    .await;
    scene.bob.say("ops", "@oncall hello").await;
    assert_eq!(scene.service.take().await.text, "@oncall hello");
    accepted(
        &mut scene.ann,
        json!({"type": "preferences", "bare_names": false}),
    )
    .await;
    scene.bob.say("ops", "ask ann about the oncall rota").await;
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn a_reminder_that_became_due_while_the_node_was_down_is_pushed_once() {
    let waits = format!("{AT_ONCE},reminders=100");
    let mut scene = Scene::new(&waits).await;
    let task = scene.bob.say("ops", "please review").await;
    let soon = jiff::Timestamp::now().as_microsecond() + 5_000_000;
    accepted(
        &mut scene.ann,
        json!({"type": "save", "id": task["id"], "remind_at": soon}),
    )
    .await;
    scene.node.signal("-KILL");
    tokio::time::sleep(std::time::Duration::from_secs(5)).await;
    scene
        .start_again(&crate::support::notifications::options(&waits))
        .await;
    let pushed = scene.service.take().await.text;
    assert!(
        pushed.starts_with("Reminder") && pushed.contains(task["id"].as_str().unwrap()),
        "{pushed}"
    );
    scene.assert_nothing_is_pushed().await;
}
