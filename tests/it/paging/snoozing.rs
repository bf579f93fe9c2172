//! Snoozes and handovers, from the request to the phones.

use serde_json::{Value, json};

use super::on_call_team::{Team, firing, resolved};
use super::urgent::next_page;
use crate::notifications::several_nodes::wait_up;
use crate::support::Client;
use crate::support::cluster::{cut_link, history, linked_pair, wait_until};
use crate::support::notifications::{add_topic, member, start_node};
use crate::support::people::{PASSWORD, accepted, mend, wait_agreed};
use crate::support::programs::Workspace;
use crate::support::push_service::Service;

/// No page repeats within a test, so each push has another cause.
pub(super) const LONG_ROUND_MS: u32 = 300_000;

pub(super) async fn only_page(client: &mut Client) -> Value {
    accepted(client, json!({"type": "urgent_messages"})).await["messages"][0].clone()
}

pub(super) async fn timeline(client: &mut Client) -> Vec<Value> {
    let id = only_page(client).await["id"].take();
    let thread = accepted(client, json!({"type": "thread", "room": "ops", "id": id})).await;
    let events = thread["timeline"].as_array().unwrap().iter();
    events.map(|event| event["text"].clone()).collect()
}

/// Returns the id of a page that has rung for ann.
async fn ringing_page(team: &mut Team) -> Value {
    team.page(&[firing("db1", 0)]).await;
    team.next_push("ann", "5").await;
    only_page(&mut team.ann).await["id"].take()
}

#[tokio::test]
async fn a_snoozed_page_rings_again_and_then_escalates_as_usual() {
    let mut team = Team::start(LONG_ROUND_MS).await;
    team.run("group rotate oncall ann bo --zone UTC --escalate 10m");
    let id = ringing_page(&mut team).await;
    accepted(
        &mut team.ann,
        json!({"type": "snooze", "id": id, "until": "2s"}),
    )
    .await;
    team.next_push("ann", "5").await;
    team.run("group rotate oncall ann bo --escalate 1s");
    team.next_push("bo", "5").await;
    let steps = timeline(&mut team.olga).await;
    assert_eq!(steps[2..], ["paged ann", "escalated to bo"], "{steps:?}");
}

#[tokio::test]
async fn a_recovery_resolves_a_snoozed_page() {
    let mut team = Team::start(LONG_ROUND_MS).await;
    let id = ringing_page(&mut team).await;
    accepted(
        &mut team.ann,
        json!({"type": "snooze", "id": id, "until": "1h"}),
    )
    .await;
    team.page(&[resolved("db1", 0)]).await;
    team.wait_for_states(&["resolved"]).await;
    assert_eq!(
        timeline(&mut team.olga).await,
        ["paged ann", "ann snoozed it for 1 h", "resolved"]
    );
}

#[tokio::test]
async fn a_handover_pages_only_the_new_person_and_comes_back_without_an_answer() {
    let mut team = Team::start(LONG_ROUND_MS).await;
    team.run("group rotate oncall ann --zone UTC --escalate 10m");
    let id = ringing_page(&mut team).await;
    accepted(&mut team.ann, json!({"type": "acknowledge"})).await;
    accepted(
        &mut team.ann,
        json!({"type": "hand_over", "id": id, "to": "bo"}),
    )
    .await;
    team.next_push("bo", "5").await;
    let page = only_page(&mut team.ann).await;
    assert_eq!(
        (&page["alert"], &page["handed_over_by"]["name"]),
        (&json!("none"), &json!("ann"))
    );

    team.run("group rotate oncall ann --escalate 1s");
    team.next_push("ann", "5").await;
}

#[tokio::test]
async fn the_timeline_names_a_person_whose_phone_has_failed() {
    let mut team = Team::start(LONG_ROUND_MS).await;
    team.page(&[firing("db1", 0)]).await;
    team.service
        .next()
        .await
        .answer("500 Internal Server Error")
        .await;
    wait_until("the timeline has the failure", async || {
        timeline(&mut team.bo).await == ["paged ann", "no device of ann accepted the page"]
    })
    .await;
}

#[tokio::test]
async fn a_snooze_ends_at_another_node_after_the_death_of_its_own() {
    let waits =
        "idle=0,active=600000,settle=0,room=0,turn=200,retry=50,request=30000,urgent=300000";
    let space = Workspace::new();
    let service = Service::start().await;
    let first = start_node(&space, "n1", waits, &[]);
    let second = start_node(&space, "n2", waits, &["--join", &first.peer_address()]);
    wait_up(&[&first, &second]).await;
    let mut ann = member(&first, "ann").await;
    let mut bob = member(&first, "bob").await;
    let mut cy = member(&second, "cy").await;
    add_topic(&mut ann, &service.url("ann")).await;
    let id = bob.say("ops", "@ann the shop is down").await["id"].take();
    accepted(&mut bob, json!({"type": "urgent", "id": id})).await;
    next_page(&service).await;
    accepted(&mut ann, json!({"type": "acknowledge"})).await;
    accepted(&mut ann, json!({"type": "snooze", "id": id, "until": "5s"})).await;
    drop(first);
    wait_until("the page rings again", async || {
        timeline(&mut cy).await.len() == 4
    })
    .await;
    assert!(next_page(&service).await.contains("the shop is down"));
}

#[tokio::test]
async fn an_acknowledgement_on_the_other_side_of_a_partition_does_not_end_a_snooze() {
    let (one, two) = linked_pair().await;
    let new_member = async |name| {
        let mut client = one.user_in(name, "ops").await;
        accepted(&mut client, json!({"type": "password", "new": PASSWORD})).await;
        client
    };
    new_member("ann").await;
    let mut bo = new_member("bo").await;
    let mut cy = new_member("cy").await;
    let id = cy.say("ops", "@ann @bo the shop is down").await["id"].take();
    accepted(&mut cy, json!({"type": "urgent", "id": id})).await;
    wait_agreed(&[&one, &two]).await;
    let mut ann = two.connect().await;
    ann.user_join(json!({"name": "ann", "password": PASSWORD}))
        .await;
    wait_until("the second node has the page", async || {
        only_page(&mut ann).await["id"] == id
    })
    .await;

    cut_link(&one, &two).await;
    let snooze = json!({"type": "snooze", "id": id, "until": "30m"});
    let snoozed = accepted(&mut bo, snooze).await["messages"][0].take();
    accepted(&mut ann, json!({"type": "acknowledge", "id": id})).await;
    mend(&one, &two).await;
    wait_until("the first node has the reaction", async || {
        let messages = history(&mut cy, "ops").await;
        messages
            .iter()
            .any(|message| message["reactions"]["✅"] == json!(["ann"]))
    })
    .await;
    for client in [&mut ann, &mut bo] {
        assert_eq!(only_page(client).await["rings_at"], snoozed["rings_at"]);
    }
}
