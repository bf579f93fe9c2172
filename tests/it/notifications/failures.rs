//! Services that refuse, hang or answer nonsense.

use std::time::Instant;

use serde_json::{Value, json};

use super::several_nodes::wait_up;
use crate::support::cluster::wait_until;
use crate::support::notifications::{
    AT_ONCE, Scene, add_topic, member, notify, options, same_device, sign_in, start_node,
};
use crate::support::people::accepted;
use crate::support::push_service::{Service, get};

async fn alarms(scene: &Scene) -> Value {
    let token = std::fs::read_to_string(scene.space.path("n1/admin-token")).unwrap();
    let mut admin = sign_in(
        &scene.node,
        json!({"token": scene.bob.session["token"], "admin": token.trim()}),
    )
    .await;
    accepted(&mut admin, json!({"type": "stats"})).await["figures"][0]["alarms"].clone()
}

#[tokio::test]
async fn gone_removes_the_target_on_all_nodes() {
    let mut scene = Scene::new(AT_ONCE).await;
    let two = start_node(
        &scene.space,
        "n2",
        AT_ONCE,
        &["--join", &scene.node.peer_address()],
    );
    wait_up(&[&scene.node, &two]).await;
    let mut at_two = same_device(&two, &scene.ann).await;
    notify(&mut at_two, json!({})).await;
    scene.bob.say("ops", "ann, look").await;
    scene.service.next().await.answer("410 Gone").await;
    for ann in [&mut scene.ann, &mut at_two] {
        wait_until("the target is gone", async || {
            notify(ann, json!({})).await["targets"] == json!([])
        })
        .await;
    }
    let is_notice = |frame: &Value| frame["type"] == "notify" && frame["targets"] == json!([]);
    at_two.next_where("the notice", is_notice).await;
}

#[tokio::test]
async fn a_proxy_that_does_not_find_ntfy_for_a_moment_only_delays_the_push() {
    let mut scene = Scene::new(AT_ONCE).await;
    scene.bob.say("ops", "ann, look").await;
    scene.service.next().await.answer("404 Not Found").await;
    assert_eq!(scene.service.take().await.text, "ann, look");
}

#[tokio::test]
async fn forbidden_keeps_the_target_and_raises_an_alarm_until_a_success() {
    let mut scene = Scene::new(AT_ONCE).await;
    scene.bob.say("ops", "ann, look").await;
    scene.service.next().await.answer("403 Forbidden").await;
    let alarm =
        json!(["notifications through 127.0.0.1 fail for 1 device or address: 403 Forbidden"]);
    wait_until("the alarm", async || alarms(&scene).await == alarm).await;
    let settings = notify(&mut scene.ann, json!({})).await;
    assert_eq!(settings["targets"][0]["problem"], "403 Forbidden");
    scene.assert_nothing_is_pushed().await;
    assert_eq!(alarms(&scene).await, json!([]));
}

#[tokio::test]
async fn a_message_is_tried_again_after_nonsense_an_error_and_the_pause_that_the_service_asks_for()
{
    let mut scene = Scene::new(AT_ONCE).await;
    scene.bob.say("ops", "ann, look").await;
    let service = &scene.service;
    service
        .next()
        .await
        .write("\u{1}\u{2} no HTTP at all")
        .await;
    service.next().await.write("").await;
    service.next().await.answer("503 Busy").await;
    let refused = service.next().await;
    let refused_at = Instant::now();
    refused.answer("429 Slow\r\nretry-after: 1").await;
    assert_eq!(service.take().await.text, "ann, look");
    assert!(refused_at.elapsed().as_secs() >= 1);
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn a_service_that_hangs_delays_no_message_and_no_other_host() {
    let mut scene = Scene::new("idle=0,active=0,settle=0,room=0,request=600000").await;
    let hanging = Service::start_on([127, 0, 0, 2]).await;
    let mut cy = member(&scene.node, "cy").await;
    for number in 0..10 {
        add_topic(&mut cy, &hanging.url(&format!("cy{number}"))).await;
    }
    for room in ["one", "two", "three", "four"] {
        scene.bob.join(room).await;
        scene.bob.say(room, "@cy, look").await;
    }
    let mut unanswered = Vec::new();
    for _ in 0..8 {
        unanswered.push(hanging.next().await);
    }
    scene.assert_nothing_is_pushed().await;
    assert!(!hanging.has_connection());
}

#[tokio::test]
async fn a_request_without_an_answer_ends_and_is_tried_again() {
    let mut scene = Scene::new("idle=0,active=0,settle=0,retry=10,request=500").await;
    scene.bob.say("ops", "ann, look").await;
    let _unanswered = scene.service.next().await;
    let repeated = scene.service.next().await;
    assert_eq!(repeated.text, "ann, look");
    let settings = notify(&mut scene.ann, json!({})).await;
    assert_eq!(settings["targets"][0]["problem"], "no answer within 0.5 s");
}

#[tokio::test]
async fn a_push_that_is_answered_while_the_node_stops_is_not_repeated_after_the_restart() {
    let mut scene = Scene::new(AT_ONCE).await;
    scene.bob.say("ops", "ann, look").await;
    let unanswered = scene.service.next().await;
    scene.node.signal("-TERM");
    scene.bob.read_to_end().await;
    unanswered.answer("200 OK").await;
    scene.start_again(&options(AT_ONCE)).await;
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn the_metrics_of_another_node_count_what_was_sent_and_what_has_failed() {
    let mut scene = Scene::new("idle=0,active=0,turn=100,settle=0,room=0,request=30000").await;
    let options = [
        "--no-push",
        "--metrics",
        "127.0.0.1:0",
        "--join",
        &scene.node.peer_address(),
    ];
    let two = scene.space.node("n2", &options);
    scene.assert_nothing_is_pushed().await;
    scene.bob.say("ops", "ann, look").await;
    scene.service.next().await.answer("400 No").await;
    let expected = [
        ("s_sent_total", 2),
        ("s_failed_total", 1),
        ("s_dropped_total", 0),
        ("s_waiting", 0),
        ("_targets_failing", 1),
    ];
    wait_until("the metrics have the figures", async || {
        let metrics = get(two.ready["metrics"].as_str().unwrap(), "/metrics").await;
        let has = |(name, value)| {
            metrics.contains(&format!(
                "chat_node_notification{name}{{node=\"n1\"}} {value}\n"
            ))
        };
        expected.into_iter().all(has)
    })
    .await;
}
