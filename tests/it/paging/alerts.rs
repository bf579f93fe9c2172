//! Alerts that page: when their messages end, start again, and share a notification.

use serde_json::json;

use super::on_call_team::{Team, firing, is_told, report, resolved};
use crate::apps::incoming_webhooks::texts;
use crate::support::cluster::wait_until;
use crate::support::notifications::go_away;
use crate::support::people::accepted;

const REAL_ROUND_MS: u32 = 300_000;

#[tokio::test]
async fn an_unanswered_alert_tells_the_owner_and_keeps_its_page_at_its_next_report() {
    let mut team = Team::start(150).await;
    team.page(&[firing("db1", 0)]).await;
    is_told(&mut team.olga, "Nobody has acknowledged a page of `alerts`").await;
    team.page(&[firing("db1", 0)]).await;
    assert_eq!(team.states().await, ["open"]);
    team.page(&[resolved("db1", 0)]).await;
    assert_eq!(team.states().await, ["resolved"]);
}

#[tokio::test]
async fn an_open_page_follows_its_group_to_somebody_who_can_acknowledge_it() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.page(&[firing("db1", 0)]).await;
    team.run("group set oncall bo");
    team.next_push("bo", "5").await;
    accepted(&mut team.bo, json!({"type": "acknowledge"})).await;
    team.run("group set oncall ann");
    assert_eq!(team.states().await, ["acknowledged"]);
}

#[tokio::test]
async fn a_bystander_cannot_resolve_a_page_but_an_administrator_can_and_the_phone_hears_it_quietly()
{
    let mut team = Team::start(2000).await;
    team.page(&[firing("db1", 0)]).await;
    // The second round shows that the node has recorded the first.
    for _ in 0..2 {
        team.next_push("ann", "5").await;
    }
    let list = accepted(&mut team.bo, json!({"type": "urgent_messages"})).await;
    let resolve = json!({"type": "urgent", "id": list["messages"][0]["id"], "on": false});
    assert_eq!(team.bo.error_code(resolve.clone()).await, "forbidden");
    accepted(&mut team.olga, resolve).await;
    assert_eq!(
        team.next_push("ann", "2").await.query("title").unwrap(),
        "Resolved: alerts in ops"
    );
}

#[tokio::test]
async fn a_report_ends_the_alerts_that_have_vanished_but_no_newer_one_and_none_of_another_sender() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.page(&[firing("db1", 10)]).await;
    for late in [resolved("db1", 0), resolved("db2", 0), firing("db1", 0)] {
        team.page(&[late]).await;
    }
    for (key, other) in [
        ("externalURL", "http://staging:9093"),
        ("groupKey", "disks"),
    ] {
        let mut foreign = report(&[resolved("db1", 20)]);
        foreign[key] = json!(other);
        team.post("?urgent=oncall", foreign).await;
    }
    assert_eq!(team.states().await, ["open"]);

    team.page(&[firing("db1", 10), firing("db2", 20)]).await;
    team.token = team.run("app replace alerts --token --yes");
    team.page(&[resolved("db2", 30)]).await;
    assert_eq!(team.states().await, ["resolved"; 2]);
    team.page(&[firing("db1", 10)]).await;
    assert_eq!(team.states().await[2], "open");
}

#[tokio::test]
async fn a_page_ends_with_its_critical_alert_although_a_warning_goes_on() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    let mut warning = firing("db2", 0);
    warning["labels"]["severity"] = json!("warning");
    team.page(&[firing("db1", 0), warning.clone()]).await;
    team.page(&[resolved("db1", 0), warning]).await;
    assert_eq!(team.states().await, ["resolved"]);
    assert!(texts(&mut team.olga).await[1].starts_with("🔥 firing"));
}

#[tokio::test]
async fn alerts_that_cannot_page_share_one_alarm_and_page_without_a_report_once_they_can() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    let alerts = [firing("db1", 0), firing("db2", 1)];
    for count in [1, 2, 2] {
        team.post("?urgent=dba", report(&alerts[..count])).await;
    }
    wait_for_unpaged(&mut team, Some("2 alerts of alerts have")).await;
    team.run("group set dba bo");
    team.wait_for_states(&["open"; 2]).await;
    wait_for_unpaged(&mut team, None).await;
}

#[tokio::test]
async fn the_alerts_of_a_revoked_app_stop_waiting() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.post("?urgent=dba", report(&[firing("db1", 0)])).await;
    wait_for_unpaged(&mut team, Some("a message of alerts has")).await;
    team.run("app revoke alerts --yes");
    wait_for_unpaged(&mut team, None).await;
}

/// Waits for an alarm that begins with these words and says "paged nobody", or until there is none.
async fn wait_for_unpaged(team: &mut Team, beginning: Option<&str>) {
    wait_until(&format!("the alarm is {beginning:?}"), async || {
        let alarms =
            accepted(&mut team.olga, json!({"type": "health"})).await["alarms"].to_string();
        match beginning {
            Some(words) => alarms.contains(&format!("{words} paged nobody")),
            None => !alarms.contains("paged nobody"),
        }
    })
    .await;
}

#[tokio::test]
async fn each_url_of_an_app_pages_its_people_and_copies_of_a_report_page_once() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    let post = |query| team.post(query, report(&[firing("db1", 0)]));
    tokio::join!(
        post("?urgent=ann"),
        post("?urgent=ann"),
        post("?urgent=bo"),
        post("")
    );
    assert_eq!(team.states().await, ["open"; 2]);
    team.post("", report(&[resolved("db1", 0)])).await;
    assert_eq!(team.states().await, ["resolved"; 2]);
}

#[tokio::test]
async fn seventy_past_pages_block_no_new_one_and_all_open_pages_share_a_notification() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    // The start stays the same, so only the generation tells the messages apart.
    for _ in 0..70 {
        team.page(&[firing("flapping", 0)]).await;
        team.page(&[resolved("flapping", 0)]).await;
    }
    let spreading = ["db1", "db2", "db3"].map(|host| firing(host, 5));
    for count in 1..=3 {
        team.page(&spreading[..count]).await;
    }
    assert_eq!(
        team.states().await,
        [["resolved"; 70].as_slice(), &["open"; 3]].concat()
    );
    while !team
        .next_push("ann", "5")
        .await
        .text
        .ends_with("and 2 more")
    {}
}

#[tokio::test]
async fn the_url_chooses_what_pages_and_the_room_hears_once_of_each_mistake_in_it() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    let mut alert = firing("db1", 0);
    alert["labels"]["severity"] = json!("Page");
    let alert = report(&[alert]);
    for body in [
        alert.clone(),
        alert.clone(),
        json!({"text": "the shop is down"}),
    ] {
        team.post("?urgent=oncall,oncal&when=critical", body).await;
    }
    let story = texts(&mut team.olga).await;
    assert!(
        story.len() == 5
            && story[1].contains("&when=")
            && story[4].contains("recipes")
            && story[2].contains("`urgent=oncal`"),
        "{story:?}"
    );
    assert!(team.states().await.is_empty());

    team.post("?urgent=oncall&when=page,critical", alert).await;
    team.post(
        "?urgent=oncall&when=always",
        json!({"text": "the shop is down"}),
    )
    .await;
    assert_eq!(team.states().await, ["open"; 2]);
}

#[tokio::test]
async fn an_acknowledged_alert_that_is_still_reported_after_four_hours_mentions_the_group() {
    let mut team = Team::start(80).await;
    team.page(&[firing("db1", 0)]).await;
    let page = team.ann.next("new_message").await;
    accepted(
        &mut team.ann,
        json!({"type": "acknowledge", "id": page["id"]}),
    )
    .await;
    wait_until("a report causes the reminder", async || {
        team.page(&[firing("db1", 0)]).await;
        texts(&mut team.olga)
            .await
            .iter()
            .any(|it| it.starts_with("@oncall still firing"))
    })
    .await;
    assert_eq!(team.states().await, ["acknowledged"]);
}

#[tokio::test]
async fn a_device_for_urgent_messages_gets_no_mention() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    let id = accepted(&mut team.ann, json!({"type": "notify"})).await["targets"][0]["id"].take();
    accepted(
        &mut team.ann,
        json!({"type": "notify_target", "id": id, "only_urgent": true}),
    )
    .await;
    tokio::join!(go_away(&mut team.ann), go_away(&mut team.bo));
    team.post(
        "",
        json!({"text": "@bo and <!subteam^S6F6E63616C6C>, lunch?"}),
    )
    .await;
    let push = team.service.take().await;
    assert_eq!(
        (push.topic(), push.text.as_str()),
        ("bo", "@bo and @oncall, lunch?")
    );
    team.page(&[firing("db1", 0)]).await;
    assert_eq!(team.service.take().await.query("priority").unwrap(), "5");
}
