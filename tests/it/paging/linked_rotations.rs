//! Rotations that pass pages to other groups, pages that inherit a wait, and the notices about moved shifts.

use std::time::{Duration, Instant};

use jiff::{Timestamp, ToSpan};
use serde_json::{Value, json};

use super::on_call_team::{Team, firing, is_told, resolved};
use crate::support::cluster::wait_until;
use crate::support::notifications::member;
use crate::support::people::accepted;

const REAL_ROUND_MS: u32 = 300_000;

/// Returns daily hours in UTC that begin and end so many hours from now.
fn hours(from: i64, until: i64) -> String {
    let [from, until] =
        [from, until].map(|hours| (Timestamp::now() + hours.hours()).strftime("%H:%M"));
    format!("{from}-{until}")
}

/// Returns the names of the people whom the newest page has reached.
async fn paged(team: &mut Team) -> Vec<Value> {
    let list = accepted(&mut team.olga, json!({"type": "urgent_messages"})).await;
    let newest = list["messages"].as_array().unwrap().last().unwrap();
    let people = newest["people"].as_array().unwrap().iter();
    people.map(|person| person["name"].clone()).collect()
}

#[tokio::test]
async fn a_page_escalates_to_the_next_group_whose_member_stays_able_to_acknowledge_it() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.run("group set Leads bo");
    team.run("group rotate oncall ann olga --zone UTC --escalate 1s --then leads");
    team.page(&[firing("db1", 0)]).await;
    team.next_push("bo", "5").await;
    assert_eq!(paged(&mut team).await, ["ann", "bo"]);
    accepted(&mut team.bo, json!({"type": "acknowledge"})).await;
    team.run("group rotate oncall --then off");
    team.run("group set leads olga");
    assert_eq!(team.states().await, ["acknowledged"]);
}

#[tokio::test]
async fn outside_the_hours_the_other_group_gets_the_mentions_and_the_open_pages() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.run("group rotate nights bo --zone UTC");
    team.run(&format!(
        "group rotate oncall ann --zone UTC --hours {} --otherwise nights",
        hours(-1, 1)
    ));
    team.page_about("Taken").await;
    accepted(&mut team.ann, json!({"type": "acknowledge"})).await;
    team.page_about("Open").await;

    team.run(&format!("group rotate oncall --hours {}", hours(2, 3)));
    assert_eq!(team.groups(), ["nights bo", "oncall bo"]);
    is_told(&mut team.bo, "Open pages: 1").await;
    let push = team.next_push("bo", "5").await;
    assert!(
        push.text.contains("Open") && !push.text.contains("Taken"),
        "{}",
        push.text
    );
    assert_eq!(team.states().await, ["acknowledged", "open"]);
}

#[tokio::test]
async fn a_night_group_without_anybody_raises_an_alarm_and_the_day_list_is_told_and_paged() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.run("group set nights bo");
    team.run(&format!(
        "group rotate oncall ann --zone UTC --hours {} --otherwise nights",
        hours(2, 3)
    ));
    is_told(&mut team.ann, "You will be on call for `@oncall`").await;
    team.run("user ban bo --yes");
    is_told(&mut team.ann, "You will be on call for `@oncall`").await;
    is_told(&mut team.olga, "falls back to its own list").await;
    team.page(&[firing("db1", 0)]).await;
    assert_eq!(paged(&mut team).await, ["ann"]);
}

#[tokio::test]
async fn a_ban_and_its_lifting_tell_whoever_gains_a_shift_and_name_the_rotation() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    let mut cy = member(&team.chat.node, "cy").await;
    team.run("group rotate oncall ann cy bo --zone UTC");
    for client in [&mut team.bo, &mut cy] {
        is_told(client, "You will be on call").await;
    }
    let ban = team.try_run("user ban ann --yes");
    assert!(
        ban.err.contains("oncall") && !ban.err.contains("notify nobody"),
        "{ban:?}"
    );
    is_told(&mut cy, "You will be on call").await;
    team.run("user unban ann --yes");
    is_told(&mut cy, "You are no longer on call").await;
}

#[tokio::test]
async fn an_alert_that_moves_inherits_the_wait_until_somebody_answers() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.run("group rotate oncall ann bo --zone UTC --escalate 3s");
    team.page(&[firing("pod0", 0)]).await;
    team.next_push("bo", "5").await;
    team.page(&[resolved("pod0", 0), firing("pod1", 1)]).await;
    assert_eq!(paged(&mut team).await, ["ann", "bo"]);

    accepted(&mut team.bo, json!({"type": "acknowledge"})).await;
    let posted = Instant::now();
    team.page(&[resolved("pod1", 1), firing("pod2", 2)]).await;
    let people = paged(&mut team).await;
    assert!(people == ["ann"] || posted.elapsed() > Duration::from_secs(3));
}

#[tokio::test]
async fn the_owner_hears_of_an_alert_that_has_moved_unanswered_for_an_hour() {
    let mut team = Team::start(400).await;
    let mut pod = 0;
    wait_until("the owner is told", async || {
        pod += 1;
        let mut alerts = [
            resolved(&format!("pod{}", pod - 1), 0),
            firing(&format!("pod{pod}"), 0),
        ];
        alerts[1]["startsAt"] = alerts[0]["startsAt"].clone();
        team.page(&alerts).await;
        tokio::time::sleep(Duration::from_millis(500)).await;
        let search = json!({"type": "search", "query": "Nobody acknowledged page"});
        accepted(&mut team.olga, search).await["messages"][0].is_object()
    })
    .await;
}

#[tokio::test]
async fn an_acknowledgement_stays_when_the_planned_cover_of_its_person_is_removed() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.run("group rotate oncall ann --zone UTC");
    let [from, until] =
        [30, 31].map(|days| (Timestamp::now() + (24 * days).hours()).strftime("%F"));
    team.run(&format!(
        "group cover oncall bo --from {from} --until {until}"
    ));
    team.page(&[firing("db1", 0)]).await;
    let list = accepted(&mut team.olga, json!({"type": "urgent_messages"})).await;
    let id = &list["messages"][0]["id"];
    accepted(&mut team.bo, json!({"type": "acknowledge", "id": id})).await;
    team.run("group uncover oncall 1");
    assert_eq!(team.states().await, ["acknowledged"]);
}

#[tokio::test]
async fn the_member_whom_a_rotation_leaves_behind_is_told_that_she_gets_all_pages() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.run("group rotate oncall ann bo --zone UTC");
    is_told(&mut team.bo, "You will be on call").await;
    team.run("group rotate oncall off");
    is_told(&mut team.ann, "you get all its pages from now on").await;
    is_told(&mut team.bo, "You are no longer on call").await;
}

#[tokio::test]
async fn the_end_date_of_an_external_member_shows_in_the_schedule_and_limits_their_covers() {
    let team = Team::start(REAL_ROUND_MS).await;
    team.run("team set --access invite-only --yes");
    team.run("user external bo --add ops --until 2d --yes");
    let preview = team.try_run("group rotate oncall ann bo --zone UTC");
    assert!(preview.err.contains("bo's access ends on"), "{preview:?}");
    assert!(team.run("group shifts oncall").contains("access ends"));
    let cover = team.try_run("group cover oncall bo --until 3d");
    assert!(
        cover.err.contains("the cover has to end by then"),
        "{cover:?}"
    );
}
