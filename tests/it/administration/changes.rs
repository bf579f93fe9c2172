//! A risky change asks first, a repeated one stores nothing, and a member can make none of the administrators'.

use super::*;

/// Each change can follow the one before it. The flag says whether it sets a value, which a repetition leaves alone.
#[rustfmt::skip]
fn risky_changes() -> Vec<(Value, bool)> {
    vec![
        (json!({"action": "open_chat"}), true),
        (json!({"action": "make_invite_only"}), true),
        (json!({"action": "invite"}), false),
        (json!({"action": "invite_external", "rooms": ["ops"]}), false),
        (json!({"action": "invite_team"}), true),
        (json!({"action": "invite_team", "replace": true}), false),
        (json!({"action": "set_room_retention", "room": "ops", "days": "30"}), true),
        (json!({"action": "set_team_retention", "days": "365 days"}), true),
        (new_app("robot", "bot", &["ops"]), false),
        (json!({"action": "change_app_rooms", "name": "robot", "add": ["design"]}), true),
        (json!({"action": "replace_token", "name": "robot"}), false),
        (json!({"action": "revoke_app", "name": "robot"}), true),
        (json!({"action": "set_role", "user": "bob", "role": "administrator"}), true),
        (json!({"action": "set_role", "user": "bob", "role": "member"}), true),
        (json!({"action": "set_external", "user": "bob", "add": ["ops"], "until": "2999-01-01"}), true),
        (json!({"action": "change_members", "room": "design", "add": ["bob"]}), true),
        (json!({"action": "set_external", "user": "bob", "until": "never"}), true),
        (json!({"action": "set_role", "user": "bob", "role": "member"}), true),
        (json!({"action": "archive_room", "room": "design"}), true),
        (json!({"action": "reset_password", "user": "bob"}), false),
        (json!({"action": "sign_out", "user": "bob"}), false),
        (json!({"action": "ban", "user": "bob"}), true),
        (json!({"action": "unban", "user": "bob"}), true),
        (json!({"action": "erase", "user": "bob"}), true),
        (json!({"action": "require_two_factor", "on": true}), false),
    ]
}

#[tokio::test]
async fn a_risky_change_waits_for_its_confirmation_and_is_stored_once() {
    let mut team = Team::start().await;
    apply(&mut team.olga, new_app("robot", "webhook", &["ops"])).await;
    for (change, sets_value) in risky_changes() {
        let before = team.stored();
        let asked = attempt(&mut team.olga, &change, false).await;
        assert!(
            asked["question"].is_object() && team.stored() == before,
            "{change}: {asked}"
        );
        apply(&mut team.olga, asked["question"]["change"].clone()).await;
        let after = team.stored();
        assert_ne!(after, before, "{change}");
        if sets_value {
            apply(&mut team.olga, change.clone()).await;
            assert_eq!(team.stored(), after, "{change}");
        }
    }
}

#[tokio::test]
async fn a_member_gets_neither_the_question_nor_the_change() {
    let mut team = Team::start().await;
    apply(&mut team.olga, new_app("robot", "webhook", &["ops"])).await;
    for (change, _) in risky_changes() {
        for confirm in [false, true] {
            assert_eq!(
                attempt(&mut team.bob, &change, confirm).await["code"],
                "forbidden",
                "{change}"
            );
        }
    }
}

#[tokio::test]
async fn a_confirmation_reaches_the_person_of_the_question_after_a_rename() {
    let mut team = Team::start().await;
    admit_cleo(&mut team).await;
    let olga = &mut team.olga;
    let asked = attempt(olga, &json!({"action": "ban", "user": "bob"}), false).await;
    for (user, name) in [("bob", "robert"), ("cleo", "bob")] {
        apply(
            olga,
            json!({"action": "rename_user", "user": user, "name": name, "free_old_name": true}),
        )
        .await;
    }
    apply(olga, asked["question"]["change"].clone()).await;
    assert_eq!(names(olga, "people", "status:banned").await, ["robert"]);
}

#[tokio::test]
async fn somebody_who_was_signed_out_can_sign_in_again() {
    let mut team = Team::start().await;
    apply(&mut team.olga, json!({"action": "sign_out", "user": "bob"})).await;
    assert_eq!(
        team.bob.read_to_end().await.last().unwrap()["type"],
        "disconnect"
    );
    team.node
        .connect()
        .await
        .user_join(json!({"name": "bob", "password": PASSWORD}))
        .await;
}

#[tokio::test]
async fn bad_input_gets_an_error_and_changes_nothing() {
    let mut team = Team::start().await;
    let before = team.stored();
    for (change, words) in [
        (
            json!({"action": "invite", "rooms": ["opps"]}),
            "no room opps",
        ),
        (json!({"action": "invite", "until": "30d"}), "unknown field"),
        (json!({"action": "invite", "uses": "0"}), "from 1 to 10000"),
        (
            json!({"action": "invite_external", "rooms": ["ops"], "until": "1m"}),
            "1month",
        ),
        (
            json!({"action": "invite_external", "rooms": ["ops"], "until": "2020-01-01"}),
            "in the past",
        ),
        (
            json!({"action": "set_room_retention", "room": "ops", "days": "0"}),
            "or forever",
        ),
        (
            json!({"action": "set_external", "user": "bob"}),
            "add the rooms",
        ),
        (
            json!({"action": "set_group", "name": "oncall", "members": []}),
            "at least one",
        ),
        (
            json!({"action": "change_members", "room": "ops", "remove": ["bob"]}),
            "full member",
        ),
        (
            json!({"action": "set_role", "user": "bob", "role": "owner"}),
            "node's machine",
        ),
    ] {
        let answer = attempt(&mut team.olga, &change, true).await;
        assert!(
            answer["message"]
                .as_str()
                .is_some_and(|it| it.contains(words)),
            "{change}: {answer}"
        );
    }
    assert_eq!(team.stored(), before);
}

#[tokio::test]
async fn a_guest_who_takes_a_name_after_the_question_does_not_stay() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut sam = node.connect().await;
    let mut other = node.connect().await;
    sam.user_join(json!({"name": "sam"})).await;
    let asked = attempt(
        &mut olga,
        &json!({"action": "make_invite_only", "keep": ["sam"]}),
        false,
    )
    .await;
    accepted(&mut sam, json!({"type": "nick", "name": "samuel"})).await;
    other.user_join(json!({"name": "sam"})).await;
    apply(&mut olga, asked["question"]["change"].clone()).await;
    assert_eq!(
        names(&mut olga, "people", "role:guest status:active").await,
        ["samuel"]
    );
}
