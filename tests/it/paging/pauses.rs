//! Maintenance windows, from the form's action to the phones.

use serde_json::{Value, json};

use super::on_call_team::{Team, firing, is_told, resolved};
use super::snoozing::{LONG_ROUND_MS, only_page, timeline};
use crate::support::cluster::wait_until;
use crate::support::people::accepted;

/// Ann pauses the app, which she may because she is in a rotation.
async fn start(until: &str, matching: &str) -> Team {
    let mut team = Team::start(LONG_ROUND_MS).await;
    team.run("group rotate oncall ann --zone UTC");
    pause(&mut team, until, matching).await;
    team
}

async fn pause(team: &mut Team, until: &str, matching: &str) -> Value {
    let change =
        json!({"action": "pause_app", "name": "alerts", "until": until, "matching": matching});
    accepted(
        &mut team.ann,
        json!({"type": "admin_change", "change": change}),
    )
    .await
}

#[tokio::test]
async fn an_alert_that_still_fires_pages_at_the_end_without_a_further_report() {
    let mut team = start("1h", "").await;
    is_told(&mut team.bo, "ann has planned maintenance").await;
    team.page(&[firing("db1", 0)]).await;
    let page = only_page(&mut team.ann).await;
    assert_eq!(
        (&page["paused_by"], &page["alert"]),
        (&json!("ann"), &json!("none"))
    );

    pause(&mut team, "1s", "").await;
    team.next_push("ann", "5").await;
    assert_eq!(
        timeline(&mut team.bo).await,
        ["not paged: paused by ann", "paged ann"]
    );
}

#[tokio::test]
async fn an_alert_that_ends_within_the_pause_never_pages() {
    let mut team = start("1h", "").await;
    team.page(&[firing("db1", 0)]).await;
    team.page(&[resolved("db1", 0)]).await;
    pause(&mut team, "off", "").await;
    assert_eq!(
        timeline(&mut team.bo).await,
        ["not paged: paused by ann", "resolved"]
    );
}

#[tokio::test]
async fn another_host_pages_although_its_message_also_lists_the_paused_one() {
    let mut team = start("1h", "db1").await;
    team.page(&[firing("db1", 0)]).await;
    team.page(&[firing("db1", 0), firing("db10", 1)]).await;
    team.wait_for_states(&["acknowledged", "open"]).await;
    team.next_push("ann", "5").await;
}

#[tokio::test]
async fn a_plain_message_of_the_app_pages_when_the_pause_is_ended() {
    let mut team = start("1h", "backup").await;
    team.post(
        "?page=oncall&when=always",
        json!({"text": "the backup has failed"}),
    )
    .await;
    team.wait_for_states(&["acknowledged"]).await;
    pause(&mut team, "off", "").await;
    team.next_push("ann", "5").await;
}

#[tokio::test]
async fn a_pause_without_words_excuses_the_heartbeat_until_its_end() {
    let mut team = start("1h", "").await;
    team.run("app expect alerts 1s --urgent oncall");
    wait_until("the overdue heartbeat is paused", async || {
        only_page(&mut team.ann).await["paused_by"] == "ann"
    })
    .await;
    pause(&mut team, "off", "").await;
    team.next_push("ann", "5").await;
}
