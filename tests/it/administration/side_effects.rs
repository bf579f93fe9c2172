//! A change by an administrator does only what it says.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn no_change_takes_a_webhook_out_of_a_room_that_the_actor_cannot_see() {
    let mut team = Team::start().await;
    accepted(
        &mut team.bob,
        json!({"type": "create", "room": "&security"}),
    )
    .await;
    for rooms in [["&security", "ops"], ["ops", "&security"]] {
        accepted(
            &mut team.bob,
            json!({"type": "app", "name": "scanner", "rooms": rooms}),
        )
        .await;
        let before = team.stored();
        for line in [
            "app replace scanner --yes",
            "app rooms scanner --add design --yes",
            "app create scanner --room ops --yes",
        ] {
            team.shell(line).assert_error(1, &["private room"]);
        }
        assert_eq!(team.stored(), before);
    }
    team.shell("user ban bob").assert_success();
    team.shell("app revoke scanner").assert_success();
}

#[tokio::test(flavor = "multi_thread")]
async fn erasing_a_person_keeps_their_pins_and_what_they_have_acknowledged() {
    let mut team = Team::start().await;
    let id = team.olga.say("ops", "@bob restart the database").await["id"].clone();
    accepted(&mut team.olga, json!({"type": "urgent", "id": id})).await;
    for emoji in ["📌", "✅"] {
        accepted(
            &mut team.bob,
            json!({"type": "react", "room": "ops", "id": id, "emoji": emoji, "on": true}),
        )
        .await;
    }
    team.shell("user erase bob --yes").assert_success();
    let pins = accepted(&mut team.olga, json!({"type": "pins", "room": "ops"})).await;
    assert_eq!(pins["messages"][0]["reactions"]["📌"], json!(["alarms"]));
    let urgent = accepted(&mut team.olga, json!({"type": "urgent_messages"})).await;
    assert_eq!(urgent["messages"][0]["state"], "acknowledged");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_audit_log_of_both_people_says_who_has_joined_by_whose_invitation() {
    let mut team = Team::start().await;
    let invitation = accepted(&mut team.olga, json!({"type": "ticket", "for": "invite"})).await;
    let id = rows(&mut team.olga, "invitations", "").await[0]["id"].clone();
    let mut nina = team.node.connect().await;
    accepted(&mut nina, json!({"type": "user_join", "ticket": invitation["ticket"], "name": "nina", "password": PASSWORD})).await;
    for filter in ["person:nina", "person:olga"] {
        let newest = &rows(&mut team.olga, "audit_log", filter).await[0];
        assert_eq!(
            newest["event"],
            format!(
                "nina joined by olga's invitation ({})",
                id.as_str().unwrap()
            )
        );
    }
}
