//! The owners hear of a page that reaches nobody, or that nobody answers, also in their quiet hours.

use serde_json::{Value, json};

use super::{node, person, wait_for_alarms};
use crate::support::Client;
use crate::support::people::accepted;
use crate::support::programs::{RunningProgram, Workspace};
use crate::support::push_service::Service;

const PUSHING: [&str; 4] = [
    "--push-allow",
    "127.0.0.0/8",
    "--notify-waits",
    "idle=0,active=0,settle=0,room=0,turn=100,request=30000",
];

/// Returns the node, its owner, and the member ann, who is `@oncall`.
async fn team(space: &Workspace) -> (RunningProgram, Client, Client) {
    let n1 = node(space, "n1", &PUSHING);
    let mut olga = person(space, &n1, "olga", "owner").await;
    let ann = person(space, &n1, "ann", "member").await;
    accepted(&mut olga, on_call(&["ann"])).await;
    (n1, olga, ann)
}

fn on_call(users: &[&str]) -> Value {
    json!({"type": "set_group", "name": "oncall", "users": users})
}

async fn add_phone(client: &mut Client, service: &Service) {
    accepted(
        client,
        json!({"type": "notify_target", "kind": "ntfy", "url": service.url("phone")}),
    )
    .await;
}

async fn page(client: &mut Client) -> Value {
    client.join("ops").await;
    let sent = client.say("ops", "@oncall the shop is down").await;
    client
        .request(json!({"type": "urgent", "id": sent["id"]}))
        .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_that_the_service_rejects_is_an_alarm_until_somebody_acknowledges_it() {
    let space = Workspace::new();
    let service = Service::start().await;
    let (_n1, mut olga, mut ann) = team(&space).await;
    add_phone(&mut ann, &service).await;
    page(&mut olga).await;
    while service
        .next()
        .await
        .answer("400 Bad Request")
        .await
        .query("priority")
        .is_none()
    {}
    let alarm = wait_for_alarms(&mut olga, &["nobody_paged"]).await[0].to_string();
    assert!(
        alarm.contains("of olga in ops") && alarm.contains("no push service"),
        "{alarm}"
    );
    accepted(&mut ann, json!({"type": "acknowledge"})).await;
    wait_for_alarms(&mut olga, &[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_for_somebody_without_a_phone_wakes_the_owner_through_a_pause() {
    let space = Workspace::new();
    let service = Service::start().await;
    let (_n1, mut olga, mut ann) = team(&space).await;
    add_phone(&mut olga, &service).await;
    accepted(&mut olga, json!({"type": "notify", "pause": 60})).await;
    ann.say("@olga", "this can wait").await;
    page(&mut olga).await;
    let push = service.take().await.text;
    assert!(
        push.contains("notification device") || push.contains("nobody was paged"),
        "{push}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unanswered_page_wakes_the_owner_through_a_pause() {
    let space = Workspace::new();
    let service = Service::start().await;
    let waits = format!("{},urgent=200", PUSHING[3]);
    let n1 = node(&space, "n1", &[&PUSHING[..3], &[waits.as_str()]].concat());
    let mut olga = person(&space, &n1, "olga", "owner").await;
    let _ann = person(&space, &n1, "ann", "member").await;
    let mut bo = person(&space, &n1, "bo", "member").await;
    accepted(&mut olga, on_call(&["ann"])).await;
    add_phone(&mut olga, &service).await;
    accepted(&mut olga, json!({"type": "notify", "pause": 60})).await;
    page(&mut bo).await;
    while !service.take().await.text.contains("keeps ringing") {}
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ban_that_empties_a_group_is_an_alarm_and_the_schedule_goes_on_without_that_person() {
    let space = Workspace::new();
    let (n1, mut olga, _ann) = team(&space).await;
    olga.join("ops").await;
    let app = accepted(
        &mut olga,
        json!({"type": "app", "name": "cron", "rooms": ["ops"]}),
    )
    .await;
    let ban = accepted(&mut olga, json!({"type": "ban", "user": "ann"})).await;
    assert_eq!(ban["emptied_groups"], json!(["oncall"]));
    let mut cron = Client::connect(n1.address().parse().unwrap()).await;
    cron.user_join(json!({"token": app["token"]})).await;
    cron.join("ops").await;
    let urgent =
        json!({"type": "urgent", "id": cron.say("ops", "@oncall the shop is down").await["id"]});
    assert_eq!(cron.error_code(urgent.clone()).await, "forbidden");
    wait_for_alarms(&mut olga, &["group_empty", "nobody_paged"]).await;
    assert_eq!(olga.error_code(on_call(&["ann"])).await, "forbidden");
    let set = accepted(&mut olga, on_call(&["ann", "olga"])).await;
    assert_eq!(set["groups"][0]["members"][0]["name"], "olga");
    assert_eq!(set["warning"], "left out, because banned: ann");
    wait_for_alarms(&mut olga, &["nobody_paged"]).await;
    assert_eq!(
        accepted(&mut cron, urgent).await["messages"][0]["people"][0]["name"],
        "olga"
    );
}

/// Returns the message by which the chat tells olga that her page has reached nobody, and the page's id.
async fn alarm_about_a_page(options: &[&str]) -> (String, String) {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[&PUSHING, options].concat());
    let mut olga = person(&space, &n1, "olga", "owner").await;
    let _ann = person(&space, &n1, "ann", "member").await;
    olga.join("alarms").await;
    olga.join("ops").await;
    let sent = olga.say("ops", "@ann log in with hunter2").await;
    accepted(&mut olga, json!({"type": "urgent", "id": sent["id"]})).await;
    let is_alarm = |frame: &Value| {
        frame["type"] == "new_message" && frame["text"].to_string().contains("nobody was paged")
    };
    let alarm = olga.next_where("the alarm", is_alarm).await;
    let [text, id] = [&alarm["text"], &sent["id"]].map(|text| text.as_str().unwrap().to_owned());
    (text, id)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alarm_links_to_its_page_and_copies_none_of_its_text() {
    let (alarm, id) = alarm_about_a_page(&[]).await;
    assert!(alarm.ends_with(&format!("#message={id}")), "{alarm}");
    assert!(
        alarm.contains("in ops for ann") && !alarm.contains("hunter2"),
        "{alarm}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alarm_room_learns_neither_the_room_nor_the_people_of_a_page() {
    let (alarm, id) = alarm_about_a_page(&["--alarm-room", "alarms"]).await;
    assert!(alarm.contains(&format!("#message={id}")), "{alarm}");
    assert!(
        !alarm.contains(" ops") && !alarm.contains(" ann"),
        "{alarm}"
    );
}
