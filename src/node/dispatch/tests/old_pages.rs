//! Pages that are hours or days old, also those that 0.7.0 has made. Their facts are dated back.

use std::time::Duration;

use chat_common::timers::Timers;
use chat_protocol::MessageId;
use chat_protocol::fact::Author;
use chat_protocol::time::HOUR;
use serde_json::Value::{self, Null};
use serde_json::{from_value, json};

use super::small_team::{SmallTeam, uid};
use crate::Tuning;
use crate::accounts::facts::Urgent;
use crate::shared::own_messages;

async fn start() -> SmallTeam {
    let tuning = Tuning {
        timers: Timers("notify-settle=0"),
        ..Tuning::default()
    };
    SmallTeam::start_with(tuning).await
}

/// Makes the message a page for cleo. `fact` has the fields of its cause.
async fn date_back(team: &SmallTeam, id: &Value, hours: u32, mut fact: Value) {
    let shared = &team.node.shared;
    fact["kind"] = json!("urgent");
    fact["id"] = id.clone();
    fact["room"] = json!("ops");
    fact["people"] = json!([uid("cleo")]);
    fact["since"] = json!(shared.now() - hours * HOUR);
    let changes = vec![from_value(fact).unwrap()];
    shared.decide(Author::Machine, "", changes).await.unwrap();
}

async fn page(team: &mut SmallTeam, hours: u32, cause: Value) -> Value {
    let id = team.say("bob", "@cleo the shop is down", &Null).await;
    date_back(team, &id, hours, cause).await;
    id
}

async fn listed(team: &mut SmallTeam, field: &str) -> Vec<Value> {
    let list = team.ask("cleo", "urgent_messages").await;
    let pages = list["messages"].as_array().unwrap();
    pages.iter().map(|page| page[field].clone()).collect()
}

async fn fact(team: &SmallTeam, id: &Value) -> Urgent {
    let id: MessageId = from_value(id.clone()).unwrap();
    let accounts = &team.node.shared.accounts;
    accounts.urgent(&id).await.unwrap().unwrap()
}

async fn has_reply(team: &SmallTeam, id: &Value, topic: &str) -> bool {
    let id: MessageId = from_value(id.clone()).unwrap();
    let replied_at = own_messages::replied_at(&team.node.shared, &id, topic).await;
    replied_at.unwrap().is_some()
}

async fn wait_until(is_done: impl AsyncFn() -> bool) {
    let waiting = async {
        while !is_done().await {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    let deadline = Duration::from_secs(60);
    tokio::time::timeout(deadline, waiting).await.unwrap();
}

#[tokio::test]
async fn a_page_of_0_7_0_rings_on_only_if_it_was_still_ringing_and_is_listed_for_a_day() {
    let mut team = start().await;
    page(&mut team, 25, json!({})).await;
    let stopped = page(&mut team, 2, json!({})).await;
    let ringing = page(&mut team, 0, json!({})).await;
    wait_until(async || fact(&team, &ringing).await.cause.rings_on).await;
    assert!(!fact(&team, &stopped).await.cause.rings_on);
    assert_eq!(listed(&mut team, "state").await, ["unanswered", "open"]);
    team.stop().await;
}

#[tokio::test]
async fn an_old_page_counts_its_rounds_and_only_a_recent_hour_is_reported() {
    let mut team = start().await;
    let old = page(&mut team, 1_000, json!({"rings_on": true})).await;
    let recent = page(&mut team, 2, json!({"rings_on": true})).await;
    wait_until(async || has_reply(&team, &recent, "unanswered").await).await;
    assert_eq!(listed(&mut team, "round").await, [2_010, 14]);
    team.ask("cleo", "acknowledge").await;
    wait_until(async || has_reply(&team, &recent, "acknowledged").await).await;
    assert_eq!(listed(&mut team, "state").await, ["acknowledged"; 2]);
    assert!(!has_reply(&team, &old, "unanswered").await);
    team.stop().await;
}

#[tokio::test]
async fn a_page_whose_message_is_deleted_or_has_expired_is_resolved() {
    let mut team = start().await;
    let deleted = page(&mut team, 0, json!({"rings_on": true})).await;
    team.ask("bob", &format!(r#"delete "room":"ops","id":{deleted}"#))
        .await;
    let on_its_way = json!(format!("{}.new", uid("bob")));
    let expired = json!(format!("{}.old", uid("bob")));
    date_back(&team, &on_its_way, 2, json!({"rings_on": true})).await;
    date_back(&team, &expired, 25, json!({"rings_on": true})).await;
    for id in [&deleted, &expired] {
        wait_until(async || fact(&team, id).await.is_resolved()).await;
    }
    assert!(!fact(&team, &on_its_way).await.is_resolved());
    team.stop().await;
}

#[tokio::test]
async fn an_old_page_reaches_the_person_who_is_on_call_today() {
    let mut team = start().await;
    let set = r#"set_group "name":"oncall","users":["eve"]"#;
    team.ask("olga", set).await;
    let cause = json!({"rings_on": true, "groups": ["oncall"]});
    page(&mut team, 1_000, cause).await;
    let list = team.ask("eve", "urgent_messages").await;
    assert_eq!(list["messages"][0]["alert"], "notify", "{list}");
    team.stop().await;
}
