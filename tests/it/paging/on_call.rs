//! Rotations and heartbeats, from the command line to the phones.

use jiff::{Timestamp, ToSpan};
use serde_json::{Value, json};

use super::on_call_team::{Team, firing, is_told};
use crate::support::notifications::{member, notify};
use crate::support::people::{PASSWORD, accepted};

#[tokio::test]
async fn the_handover_names_an_acknowledged_page_and_who_has_it() {
    let mut team = Team::start(300_000).await;
    team.page(&[firing("db1", 0)]).await;
    accepted(&mut team.ann, json!({"type": "acknowledge"})).await;
    team.run("group rotate oncall bo ann --every 1d --zone UTC");
    let told = is_told(&mut team.bo, "Acknowledged, but not resolved: 1").await;
    assert!(
        told.contains("- acknowledged by ann: ") && told.contains(" · db1"),
        "{told}"
    );
}

#[tokio::test]
async fn the_handover_gives_the_incoming_person_the_group_a_message_and_the_open_page() {
    let mut team = Team::start(300_000).await;
    team.page(&[firing("db1", 0)]).await;
    let yesterday = Timestamp::now() - 24.hours() + 3.seconds();
    team.run(&format!(
        "group rotate oncall ann bo --every 1d --zone UTC --escalate off --from {yesterday:.0}"
    ));
    is_told(&mut team.bo, "Open pages: 1").await;
    team.next_push("bo", "5").await;
    team.run("group cover oncall ann");
    assert_eq!(team.groups(), ["oncall ann"]);
    team.try_run("group set oncall bo")
        .assert_error(1, &["cover"]);
    team.run("group uncover oncall 1");
    team.run("group rotate oncall off");
    assert_eq!(team.groups(), ["oncall bo"]);
    assert!(
        team.run("audit-log list")
            .contains("the chat set the group @oncall to bo")
    );
}

#[tokio::test]
async fn a_page_escalates_past_a_sleeper_and_anybody_in_the_rotation_may_take_it() {
    let mut team = Team::start(300_000).await;
    team.run("group rotate oncall ann bo olga --zone Europe/Berlin --escalate 1s");
    team.page(&[firing("db1", 0)]).await;
    team.next_push("bo", "5").await;
    team.run("group rotate oncall ann bo olga --escalate off");
    let page =
        accepted(&mut team.olga, json!({"type": "urgent_messages"})).await["messages"][0].take();
    assert_eq!(
        (&page["alert"], &page["may_acknowledge"]),
        (&json!("none"), &json!(true))
    );
    accepted(
        &mut team.olga,
        json!({"type": "acknowledge", "id": page["id"]}),
    )
    .await;
    team.run("group rotate oncall ann");
    assert_eq!(team.states().await, ["acknowledged"]);
}

#[tokio::test]
async fn the_shifts_are_in_the_rotations_zone_and_a_wrong_command_changes_nothing() {
    let team = Team::start(300_000).await;
    let first =
        team.try_run("group rotate oncall ann bo --from 2099-03-23T09:00 --zone Europe/Berlin");
    assert_eq!(first.code, Some(0), "{first:?}");
    for (line, word) in [
        ("group rotate oncall bo --zone Europe/Berlim", "Berlim"),
        ("group rotate oncall bo amm", "amm"),
        ("group rotate oncall bo bo", "twice"),
        ("group rotate oncall bo --from 2099-02-30", "2099-02-30"),
        ("group rotate oncall bo --every 12h", "whole days"),
        ("group rotate oncall bo --escalate 2h", "under an hour"),
        ("group cover oncall bo --until 2020-01-01", "later"),
        (
            "group cover oncall bo --from 2020-01-01 --until 12h",
            "in the past",
        ),
        ("group uncover oncall 1", "no current or planned cover"),
        ("group shifts oncal", "oncal"),
        ("app expect alerts 5m --urgent oncal", "oncal"),
        ("app expect alerts 5 --urgent oncall", "5m"),
    ] {
        team.try_run(line).assert_error(1, &[word]);
    }
    for (at, who) in [("2099-03-30T08:59", "ann"), ("2099-03-30T07:00Z", "bo")] {
        let shifts: Value =
            serde_json::from_str(&team.run(&format!("group shifts oncall --json --at {at}")))
                .unwrap();
        assert_eq!(shifts[0]["who"], who);
    }
}

#[tokio::test]
async fn a_pipe_gets_the_fields_of_a_shift_in_fixed_columns() {
    let team = Team::start(300_000).await;
    team.run("group rotate oncall ann bo --zone UTC");
    let shifts = team.run("group shifts oncall");
    let first = Vec::from_iter(shifts.lines().nth(1).unwrap().split_whitespace());
    assert_eq!(
        [first[0], first[5], first[6]],
        ["ann", "oncall", "now"],
        "{shifts}"
    );
}

#[tokio::test]
async fn a_script_gets_the_shifts_of_one_group_after_the_other() {
    let team = Team::start(300_000).await;
    team.run("group rotate oncall ann bo --zone UTC");
    team.run("group rotate dba bo ann --zone UTC");
    let shifts: Vec<Value> = serde_json::from_str(&team.run("group shifts --json")).unwrap();
    let mut groups = Vec::from_iter(shifts.iter().map(|shift| &shift["group"]));
    groups.dedup();
    assert_eq!(groups, ["dba", "oncall"]);
    assert_eq!([&shifts[0]["who"], &shifts[1]["who"]], ["bo", "ann"]);
}

#[tokio::test]
async fn a_day_before_a_shift_without_a_phone_that_person_and_the_owner_hear_of_it() {
    let mut team = Team::start(300_000).await;
    let mut cy = member(&team.chat.node, "cy").await;
    team.run("group rotate oncall ann cy --every 1d --zone UTC");
    is_told(&mut cy, "no notification device").await;
    is_told(&mut team.olga, "cy is on call for @oncall").await;
    accepted(
        &mut team.ann,
        json!({"type": "password", "old": PASSWORD, "new": "coffee at five"}),
    )
    .await;
    is_told(&mut team.ann, "Your last notification device was removed").await;
}

#[tokio::test]
async fn each_notice_about_shifts_says_what_it_is_and_has_the_readers_time_zone() {
    let mut team = Team::start(300_000).await;
    let mut cy = member(&team.chat.node, "cy").await;
    for reader in [&mut team.bo, &mut cy] {
        notify(reader, json!({"zone": "Asia/Tokyo"})).await;
    }
    team.run("group rotate oncall bo cy --every 1d --zone UTC");
    let mut notices = vec![is_told(&mut team.bo, "Open pages").await];
    // Two jobs send the list of shifts and the warning of the missing device, in any order.
    for _ in 0..2 {
        notices.push(is_told(&mut cy, "on call for").await);
    }
    for notice in notices {
        assert!(notice.starts_with("📅 Shift notice: "), "{notice}");
        assert!(
            notice.contains("JST") && !notice.contains("UTC"),
            "{notice}"
        );
    }
}

#[tokio::test]
async fn a_webhook_pages_after_its_creators_ban_and_the_owner_is_asked_to_replace_it() {
    let mut team = Team::start(300_000).await;
    let create = json!({"type": "app", "name": "probe", "rooms": ["ops"]});
    let created = accepted(&mut team.bo, create).await;
    team.token = created["token"].as_str().unwrap().to_owned();
    team.run("user ban bo --yes");

    team.page(&[firing("db1", 0)]).await;
    assert!(team.next_push("ann", "5").await.text.contains("db1"));
    let reminder = is_told(&mut team.olga, "chat app replace").await;
    assert!(
        reminder.contains("`probe`") && !reminder.contains("`alerts`"),
        "{reminder}"
    );
}

#[tokio::test]
async fn ignoring_silences_neither_a_monitors_page_nor_a_colleagues_page_to_the_group() {
    let mut team = Team::start(300_000).await;
    accepted(
        &mut team.ann,
        json!({"type": "notify", "ignore": ["alerts", "bo"]}),
    )
    .await;
    team.page(&[firing("db1", 0)]).await;
    let sent = team.bo.say("ops", "@oncall the shop is down").await;
    accepted(&mut team.bo, json!({"type": "urgent", "id": sent["id"]})).await;

    let pages = accepted(&mut team.ann, json!({"type": "urgent_messages"})).await;
    let alerts = pages["messages"]
        .as_array()
        .unwrap()
        .iter()
        .map(|page| &page["alert"]);
    assert_eq!(Vec::from_iter(alerts), ["notify", "notify"]);
}

#[tokio::test]
async fn an_ignored_colleague_cannot_page_somebody_by_also_naming_another_group() {
    let mut team = Team::start(300_000).await;
    team.run("group set leads olga");
    accepted(&mut team.ann, json!({"type": "notify", "ignore": ["bo"]})).await;
    let sent = team.bo.say("ops", "@ann @leads wake up").await;
    accepted(&mut team.bo, json!({"type": "urgent", "id": sent["id"]})).await;

    let pages = accepted(&mut team.ann, json!({"type": "urgent_messages"})).await;
    assert_eq!(pages["messages"][0]["alert"], "none");
}

#[tokio::test]
async fn a_missing_heartbeat_rings_on_until_a_real_one_comes() {
    let mut team = Team::start(200).await;
    team.run("app expect alerts 1s --urgent oncall");
    assert!(
        team.next_push("ann", "5")
            .await
            .text
            .contains("No heartbeat from alerts")
    );
    team.post("/alive", json!({"status": "resolved"})).await;
    assert!(team.run("app list").contains("overdue: never heard"));
    is_told(&mut team.bo, "keeps ringing").await;
    assert_eq!(team.states().await, ["open"]);
    team.post("/alive", json!({"status": "firing"})).await;
    is_told(&mut team.bo, "heartbeat has arrived").await;

    team.run("app revoke alerts --yes");
    is_told(&mut team.olga, "alerts has a heartbeat, but cannot page").await;
    team.run("app expect alerts off");
    let count = team.states().await.len();
    team.wait_for_states(&vec!["resolved"; count]).await;
}

#[tokio::test]
async fn a_page_that_the_only_phone_rejects_escalates_early_and_the_next_person_stays_paged() {
    let mut team = Team::start(300_000).await;
    team.run("group rotate oncall ann bo --zone UTC");
    team.page(&[firing("db1", 0)]).await;
    loop {
        let push = team.service.next().await;
        if push.topic() == "ann" {
            push.answer("503 Service Unavailable").await;
        } else if push.answer("200 OK").await.query("priority").is_some() {
            break;
        }
    }
    team.next_push("ann", "5").await;
    let page =
        accepted(&mut team.bo, json!({"type": "urgent_messages"})).await["messages"][0].take();
    assert_eq!(page["alert"], "notify");
}

#[tokio::test]
async fn an_alert_that_still_fires_stays_quiet_when_the_person_who_has_taken_it_is_erased() {
    let mut team = Team::start(300_000).await;
    team.run("group set oncall ann bo");
    team.page(&[firing("db1", 0)]).await;
    accepted(&mut team.ann, json!({"type": "acknowledge"})).await;
    team.run("user erase ann --yes");
    team.page(&[firing("db1", 0)]).await;
    assert_eq!(team.states().await, ["acknowledged"]);
}
