//! Proving that a page would reach a phone: the test, its confirmation, and the notices about devices.

use jiff::{Timestamp, ToSpan};
use serde_json::{Value, json};

use super::on_call_team::{Team, firing, is_told};
use crate::support::Client;
use crate::support::cluster::wait_until;
use crate::support::notifications::add_topic;
use crate::support::people::accepted;
use crate::support::push_service::Push;

/// Sends ann's devices a test, which the service answers with this status.
async fn test_anns_phone(team: &mut Team, status: &str) -> Push {
    let test = accepted(
        &mut team.ann,
        json!({"type": "notify_target", "test": true}),
    );
    let answering = async {
        loop {
            let push = team.service.next().await;
            if push.query("title").as_deref() == Some("Test") {
                return push.answer(status).await;
            }
            push.answer("200 OK").await;
        }
    };
    tokio::join!(test, answering).1
}

async fn devices(client: &mut Client) -> Value {
    accepted(client, json!({"type": "notify"})).await["targets"].take()
}

fn device_in_schedule(team: &Team, row: usize) -> String {
    let shifts: Value = serde_json::from_str(&team.run("group shifts oncall --json")).unwrap();
    shifts[row]["device_confirmed"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn a_test_has_a_pages_priority_and_its_button_confirms_the_device_but_takes_no_page() {
    let mut team = Team::start(300_000).await;
    team.run("group rotate oncall ann bo --zone UTC");
    team.page_about("DiskFull").await;
    let push = test_anns_phone(&mut team, "200 OK").await;
    assert_eq!(push.query("priority").unwrap(), "5");
    assert_eq!(device_in_schedule(&team, 0), "never");

    assert_eq!(team.press(&push.ack_token()).await.0, 200);
    let confirmed_at = devices(&mut team.ann).await[0]["confirmed_at"].take();
    assert!(confirmed_at.is_i64());
    assert!(device_in_schedule(&team, 0).starts_with("20"));
    assert_eq!(device_in_schedule(&team, 1), "never");
    assert_eq!(team.states().await, ["open"]);

    team.press(&push.ack_token()).await;
    assert_eq!(
        devices(&mut team.ann).await[0]["confirmed_at"],
        confirmed_at,
        "once a day"
    );
}

#[tokio::test]
async fn the_button_of_a_real_page_confirms_the_device_too() {
    let mut team = Team::start(300_000).await;
    team.page_about("DiskFull").await;
    team.press(&team.next_push("ann", "5").await.ack_token())
        .await;
    wait_until("the device is confirmed", async || {
        devices(&mut team.ann).await[0]["confirmed_at"].is_i64()
    })
    .await;
}

#[tokio::test]
async fn a_late_confirmation_does_not_bring_back_a_removed_device() {
    let mut team = Team::start(300_000).await;
    let push = test_anns_phone(&mut team, "410 Gone").await;
    assert_eq!(team.press(&push.ack_token()).await.0, 403);
    assert_eq!(devices(&mut team.ann).await, json!([]));
}

#[tokio::test]
async fn the_handover_and_the_day_before_a_shift_ask_only_those_for_a_test_who_need_one() {
    let mut team = Team::start(300_000).await;
    let push = test_anns_phone(&mut team, "200 OK").await;
    team.press(&push.ack_token()).await;
    let morning = Timestamp::now() - 6.hours();
    team.run(&format!(
        "group rotate oncall ann bo --every 1d --zone UTC --from {morning:.0}"
    ));
    is_told(&mut team.bo, "None of your devices was confirmed").await;

    team.run("group cover oncall bo");
    assert!(
        is_told(&mut team.bo, "Open pages")
            .await
            .contains("/notify test")
    );
    team.run("group cover oncall ann");
    is_told(&mut team.ann, "Open pages").await;
    let history = accepted(&mut team.ann, json!({"type": "history", "room": "@alarms"})).await;
    assert!(!history.to_string().contains("/notify test"), "{history}");
}

#[tokio::test]
async fn a_person_in_a_rotation_hears_that_a_service_has_ended_one_of_two_devices() {
    let mut team = Team::start(300_000).await;
    team.run("group rotate oncall ann bo --zone UTC");
    add_topic(&mut team.ann, &team.service.url("laptop")).await;
    team.page_about("DiskFull").await;
    loop {
        let push = team.service.next().await;
        if push.topic() == "ann" {
            push.answer("410 Gone").await;
            break;
        }
        push.answer("200 OK").await;
    }
    is_told(
        &mut team.ann,
        "pages for `@oncall` reach only your other devices",
    )
    .await;
}

#[tokio::test]
async fn an_open_client_hears_that_a_device_has_rejected_a_page() {
    let mut team = Team::start(300_000).await;
    team.run("group set oncall ann");
    // Only clients that have asked for counts get notices.
    accepted(&mut team.ann, json!({"type": "unread"})).await;
    team.page(&[firing("db1", 0)]).await;
    team.service.next().await.answer("403 Forbidden").await;
    while team.ann.next("notify").await["targets"][0]["problem"] != "403 Forbidden" {}
}
