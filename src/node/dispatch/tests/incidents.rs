//! Snoozes, handovers, the timeline, and the list of pages, as far as no phone is needed.

use serde_json::Value::{self, Null};
use serde_json::json;

use super::small_team::SmallTeam;

/// Bob pages cleo.
async fn page(team: &mut SmallTeam, text: &str) -> Value {
    let id = team.say("bob", &format!("@cleo {text}"), &Null).await;
    let answer = team.ask("bob", &format!(r#"urgent "id":{id}"#)).await;
    assert_eq!(answer["messages"][0]["state"], "open", "{answer}");
    id
}

/// Returns the page that the answer has, or else its error.
async fn act(team: &mut SmallTeam, who: &str, kind: &str, id: &Value, fields: &str) -> Value {
    let mut answer = team.ask(who, &format!(r#"{kind} "id":{id}{fields}"#)).await;
    match answer.get_mut("messages") {
        Some(pages) => pages[0].take(),
        None => answer["message"].take(),
    }
}

async fn thread(team: &mut SmallTeam, id: &Value) -> Value {
    team.ask("eve", &format!(r#"thread "room":"ops","id":{id}"#))
        .await
}

async fn timeline(team: &mut SmallTeam, id: &Value) -> Vec<Value> {
    let thread = thread(team, id).await;
    let events = thread["timeline"].as_array().into_iter().flatten();
    events.map(|event| event["text"].clone()).collect()
}

async fn list(team: &mut SmallTeam, who: &str, filter: &str) -> Value {
    team.ask(
        who,
        &format!(r#"admin_list "list":"pages","filter":"{filter}""#),
    )
    .await
}

fn column(table: &Value, key: &str) -> Vec<Value> {
    let mut columns = table["columns"].as_array().unwrap().iter();
    let place = columns.position(|column| column["key"] == key).unwrap();
    let rows = table["rows"].as_array().unwrap().iter();
    rows.map(|row| row["cells"][place].clone()).collect()
}

#[tokio::test]
async fn a_snooze_replaces_the_acknowledgement_and_a_later_one_ends_the_snooze() {
    let mut team = SmallTeam::start().await;
    let id = page(&mut team, "the shop is down").await;
    act(&mut team, "cleo", "acknowledge", &id, "").await;

    let snoozed = act(&mut team, "cleo", "snooze", &id, r#","until":"30m""#).await;
    assert_eq!(snoozed["acknowledged_by"]["name"], "cleo", "{snoozed}");
    assert!(snoozed["rings_at"].is_i64(), "{snoozed}");
    let reactions = thread(&mut team, &id).await["messages"][0]["reactions"].to_string();
    assert!(!reactions.contains('✅'), "{reactions}");

    let acknowledged = act(&mut team, "cleo", "acknowledge", &id, "").await;
    assert_eq!(
        (&acknowledged["state"], &acknowledged["rings_at"]),
        (&json!("acknowledged"), &Null)
    );
    team.stop().await;
}

#[tokio::test]
async fn the_timeline_has_each_step_in_order_and_goes_with_its_message() {
    let mut team = SmallTeam::start().await;
    let id = page(&mut team, "the shop is down").await;
    act(&mut team, "cleo", "acknowledge", &id, "").await;
    act(&mut team, "cleo", "snooze", &id, r#","until":"90m""#).await;
    act(&mut team, "cleo", "hand_over", &id, r#","to":"eve""#).await;
    act(&mut team, "eve", "acknowledge", &id, "").await;
    act(&mut team, "eve", "urgent", &id, r#","on":false"#).await;

    // The job records whom the handover has paged only if it looks before the answer.
    let mut steps = timeline(&mut team, &id).await;
    steps
        .drain(..1)
        .for_each(|first| assert_eq!(first, "paged cleo"));
    steps.retain(|step| !step.as_str().unwrap().starts_with("paged "));
    let expected = [
        "cleo acknowledged",
        "cleo snoozed it for 1 h 30 min",
        "cleo handed it over to eve",
        "eve acknowledged",
        "eve resolved it",
    ];
    assert_eq!(steps, expected);
    assert_eq!(
        thread(&mut team, &id).await["messages"]
            .as_array()
            .unwrap()
            .len(),
        1
    );

    team.ask("bob", &format!(r#"delete "room":"ops","id":{id}"#))
        .await;
    assert_eq!(timeline(&mut team, &id).await, [Null; 0]);
    assert_eq!(column(&list(&mut team, "eve", "").await, "page"), [Null; 0]);
    team.stop().await;
}

#[tokio::test]
async fn a_wrong_snooze_or_handover_says_why_and_leaves_the_page_open() {
    let mut team = SmallTeam::start().await;
    let id = page(&mut team, "the shop is down").await;
    team.ask("olga", r#"set_group "name":"leads","users":["eve"]"#)
        .await;
    for (who, kind, fields, words) in [
        ("cleo", "snooze", r#","until":"soon""#, "such as 30m"),
        ("cleo", "snooze", r#","until":"8d""#, "7 days at most"),
        (
            "eve",
            "snooze",
            r#","until":"30m""#,
            "sent to you or your group",
        ),
        (
            "cleo",
            "hand_over",
            r#","to":"evee""#,
            "nobody is named @evee",
        ),
        ("cleo", "hand_over", r#","to":"leads""#, "is a group"),
        ("cleo", "hand_over", r#","to":"cleo""#, "to yourself"),
        ("cleo", "hand_over", r#","to":"bob""#, "has sent this page"),
    ] {
        let error = act(&mut team, who, kind, &id, fields).await;
        assert!(
            error.as_str().is_some_and(|error| error.contains(words)),
            "{fields}: {error}"
        );
    }
    assert_eq!(
        team.ask("cleo", "urgent_messages").await["messages"][0]["state"],
        "open"
    );
    team.stop().await;
}

#[tokio::test]
async fn the_list_begins_with_what_waits_and_ends_with_its_figures() {
    let mut team = SmallTeam::start().await;
    page(&mut team, "ShopDown").await;
    let snoozed = page(&mut team, "DiskFull").await;
    let resolved = page(&mut team, "CertExpiry").await;
    act(&mut team, "cleo", "snooze", &snoozed, r#","until":"1h""#).await;
    act(&mut team, "bob", "urgent", &resolved, r#","on":false"#).await;

    let table = list(&mut team, "eve", "").await;
    assert_eq!(
        column(&table, "page"),
        ["ShopDown", "DiskFull", "CertExpiry"]
    );
    assert_eq!(column(&table, "taken_by"), [Null, json!("cleo"), Null]);
    let figures = table["notes"]
        .as_array()
        .unwrap()
        .last()
        .unwrap()
        .to_string();
    assert!(
        figures.contains("3 pages · median ") && figures.contains("0 escalated"),
        "{figures}"
    );

    let snoozed = list(&mut team, "eve", "state:snoozed").await;
    assert_eq!(column(&snoozed, "page"), ["DiskFull"]);
    let unresolved = list(&mut team, "eve", "since:2099-01-01").await;
    assert_eq!(column(&unresolved, "page"), ["ShopDown", "DiskFull"]);
    team.stop().await;
}

#[tokio::test]
async fn answers_of_one_row_go_through_the_same_list() {
    let mut team = SmallTeam::start().await;
    page(&mut team, "open").await;
    for text in ["first", "second", "third"] {
        let id = page(&mut team, text).await;
        act(&mut team, "bob", "urgent", &id, r#","on":false"#).await;
    }
    let mut after = Null;
    for text in ["open", "third", "second", "first"] {
        let request = format!(r#"admin_list "list":"pages","limit":1,"after":{after}"#);
        let table = team.ask("eve", &request).await;
        assert_eq!(column(&table, "page"), [text]);
        after = table["next"].clone();
    }
    assert_eq!(after, Null);
    team.stop().await;
}

#[tokio::test]
async fn only_the_people_of_a_conversation_find_its_page() {
    let mut team = SmallTeam::start().await;
    let sent = team
        .ask("bob", r#"send "room":"@cleo","text":"call me""#)
        .await;
    act(&mut team, "bob", "urgent", &sent["id"], "").await;
    assert_eq!(
        column(&list(&mut team, "cleo", "").await, "page"),
        ["call me"]
    );
    assert_eq!(
        column(&list(&mut team, "olga", "").await, "page"),
        [Null; 0]
    );
    let item = format!(r#"admin_item "list":"pages","id":{}"#, sent["id"]);
    assert_eq!(team.ask("olga", &item).await["code"], "no_such_message");
    team.stop().await;
}

#[tokio::test]
async fn a_form_from_before_a_snooze_does_not_acknowledge_the_page() {
    let mut team = SmallTeam::start().await;
    let id = page(&mut team, "ShopDown").await;
    let row = team
        .ask("cleo", &format!(r#"admin_item "list":"pages","id":{id}"#))
        .await;
    for label in ["Snooze", "Acknowledge"] {
        let mut forms = row["actions"].as_array().unwrap().iter();
        let change = &forms.find(|form| form["label"] == label).unwrap()["change"];
        team.ask("cleo", &format!(r#"admin_change "change":{change}"#))
            .await;
    }
    let states = column(&list(&mut team, "cleo", "").await, "state");
    assert_eq!(states, [json!("snoozed")]);
    team.stop().await;
}

#[tokio::test]
async fn each_form_of_a_row_does_what_its_label_says() {
    let mut team = SmallTeam::start().await;
    let id = page(&mut team, "ShopDown").await;
    for (label, person, state) in [
        ("Snooze", Null, json!("snoozed")),
        ("Hand over", json!("eve"), json!({"warning": "open"})),
        ("Acknowledge", Null, json!("acknowledged")),
        ("Resolve", Null, json!("resolved")),
    ] {
        let row = team
            .ask("cleo", &format!(r#"admin_item "list":"pages","id":{id}"#))
            .await;
        assert_eq!(row["thread"], id, "{row}");
        let mut forms = row["actions"].as_array().unwrap().iter();
        let mut change = forms.find(|form| form["label"] == label).unwrap()["change"].clone();
        if !person.is_null() {
            change["person"] = person;
        }
        let report = team
            .ask("cleo", &format!(r#"admin_change "change":{change}"#))
            .await;
        assert_eq!(
            column(&list(&mut team, "cleo", "").await, "state"),
            [state],
            "{report}"
        );
    }
    team.stop().await;
}

async fn acknowledge_seen(team: &mut SmallTeam, who: &str, id: &Value, seen: &Value) -> Value {
    act(
        team,
        who,
        "acknowledge",
        id,
        &format!(r#","deferred_at":{seen}"#),
    )
    .await
}

async fn listed_page(team: &mut SmallTeam) -> Value {
    team.ask("eve", "urgent_messages").await["messages"][0].take()
}

#[tokio::test]
async fn an_acknowledgement_does_not_undo_a_snooze_or_handover_that_its_sender_has_not_seen() {
    let cases = [
        ("snooze", r#","until":"30m""#, "eve has snoozed the page"),
        (
            "hand_over",
            r#","to":"cleo""#,
            "eve has handed the page over to cleo",
        ),
    ];
    for (kind, fields, reason) in cases {
        let mut team = SmallTeam::start().await;
        let id = page(&mut team, "@eve the shop is down").await;
        let deferred = act(&mut team, "eve", kind, &id, fields).await;

        let refusal = acknowledge_seen(&mut team, "cleo", &id, &json!(0)).await;
        assert!(refusal.to_string().contains(reason), "{refusal}");
        assert_eq!(listed_page(&mut team).await, deferred);

        let taken = acknowledge_seen(&mut team, "cleo", &id, &deferred["deferred_at"]).await;
        assert_eq!(taken["acknowledged_by"]["name"], "cleo", "{taken}");
        assert_eq!(taken["rings_at"], Null);
        team.stop().await;
    }
}

#[tokio::test]
async fn an_acknowledgement_from_a_node_that_lacked_the_snooze_does_not_end_it() {
    let mut team = SmallTeam::start().await;
    let id = page(&mut team, "@eve the shop is down").await;
    let snoozed = act(&mut team, "eve", "snooze", &id, r#","until":"30m""#).await;
    // The other side of a partition stores this event.
    let reaction = r#","room":"ops","emoji":"✅","nonce":"ack-0-8JQ2M4ZT5A3C8JQ2""#;
    assert_eq!(act(&mut team, "cleo", "react", &id, reaction).await, Null);
    assert_eq!(listed_page(&mut team).await, snoozed);

    let taken = act(&mut team, "cleo", "acknowledge", &id, "").await;
    assert_eq!(taken["acknowledged_by"]["name"], "cleo", "{taken}");
    team.stop().await;
}

/// Returns the time and the text of the timeline's second row.
async fn first_answer(team: &mut SmallTeam, id: &Value) -> (Value, Value) {
    let mut row = thread(team, id).await["timeline"][1].take();
    (row["at"].take(), row["text"].take())
}

#[tokio::test]
async fn a_repeated_acknowledgement_keeps_the_time_of_the_first() {
    let mut team = SmallTeam::start().await;
    let id = page(&mut team, "@eve the shop is down").await;
    act(&mut team, "cleo", "acknowledge", &id, "").await;
    let first = first_answer(&mut team, &id).await;
    assert_eq!(first.1, "cleo acknowledged");
    for (who, kind, fields) in [
        ("eve", "acknowledge", ""),
        ("cleo", "acknowledge", ""),
        ("cleo", "react", r#","room":"ops","emoji":"✅""#),
        ("cleo", "snooze", r#","until":"30m""#),
    ] {
        act(&mut team, who, kind, &id, fields).await;
        assert_eq!(first_answer(&mut team, &id).await, first, "{who} {kind}");
    }
    team.stop().await;
}

#[tokio::test]
async fn an_erasure_keeps_the_time_of_an_acknowledgement() {
    let mut team = SmallTeam::start().await;
    let id = page(&mut team, "the shop is down").await;
    act(&mut team, "cleo", "acknowledge", &id, "").await;
    let (at, _) = first_answer(&mut team, &id).await;
    let erase = r#"admin_change "confirm":true,"change":{"action":"erase","user":"cleo"}"#;
    team.ask("shell", erase).await;
    assert_eq!(
        first_answer(&mut team, &id).await,
        (at, json!("somebody acknowledged"))
    );
    team.stop().await;
}
