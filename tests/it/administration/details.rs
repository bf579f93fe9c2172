//! Tests what the details of a row show and offer, and what the report of a change says.

use super::*;

/// Asserts some details of a row. `actions` stands for the labels of its forms.
async fn assert_details(client: &mut Client, list: &str, id: &str, expected: Value) {
    let item = accepted(
        client,
        json!({"type": "admin_item", "list": list, "id": id}),
    )
    .await;
    let each = |field: &str| item[field].as_array().unwrap().iter();
    let mut shown = Value::from_iter(
        each("details").map(|it| (it["column"]["key"].as_str().unwrap(), it["value"].clone())),
    );
    shown["actions"] = each("actions").map(|it| it["label"].clone()).collect();
    for (key, value) in expected.as_object().unwrap() {
        assert_eq!(shown.get(key), Some(value), "{key} of {id}");
    }
}

#[tokio::test]
async fn a_member_cannot_read_the_details_of_the_administrators_lists() {
    let mut team = Team::start().await;
    for (list, id) in [
        ("people", "olga"),
        ("rooms", "ops"),
        ("groups", "oncall"),
        ("settings", "name"),
    ] {
        let request = json!({"type": "admin_item", "list": list, "id": id});
        assert_eq!(team.bob.error_code(request).await, "forbidden", "{list}");
    }
}

#[tokio::test]
async fn an_administrator_is_not_even_asked_to_confirm_a_change_of_role() {
    let mut team = Team::start().await;
    let role = |user, role| json!({"action": "set_role", "user": user, "role": role});
    apply(&mut team.olga, role("bob", "administrator")).await;
    let request = json!({"type": "admin_change", "change": role("olga", "member")});
    assert_eq!(team.bob.error_code(request).await, "forbidden");
}

#[tokio::test]
async fn a_persons_details_offer_only_the_changes_that_fit_their_state() {
    let mut team = Team::start().await;
    let id = format!("={}", team.bob.uid());
    apply(&mut team.bob, new_app("cron", "script", &["ops"])).await;
    for (change, expected) in [
        (
            json!({"action": "set_group", "name": "oncall", "members": ["bob"]}),
            json!({"id": id, "status": "active", "groups": ["oncall"], "apps": ["cron"], "actions":
                ["Make administrator", "Make external", "Rename", "Reset password", "Silence", "Sign out everywhere", "Ban (deactivate)", "Erase"]}),
        ),
        (
            json!({"action": "silence", "user": "bob", "minutes": "5"}),
            json!({"status": {"warning": "silenced"}}),
        ),
        (
            json!({"action": "set_external", "user": "bob", "add": ["ops"]}),
            json!({"role": "external", "rooms": ["ops"], "actions":
                ["Change last day", "Change rooms", "Make full member", "Rename", "Reset password", "Let them write again", "Sign out everywhere", "Ban (deactivate)", "Erase"]}),
        ),
        (
            json!({"action": "set_role", "user": "bob", "role": "member"}),
            json!({"role": "member", "rooms": null}),
        ),
        (
            json!({"action": "sign_out", "user": "bob"}),
            json!({"devices": []}),
        ),
        (
            json!({"action": "ban", "user": "bob"}),
            json!({"actions": ["Unban", "Erase"]}),
        ),
        (
            json!({"action": "erase", "user": "bob"}),
            json!({"status": {"warning": "erased"}, "actions": []}),
        ),
    ] {
        apply(&mut team.olga, change).await;
        assert_details(&mut team.olga, "people", &id, expected).await;
    }
    assert_details(
        &mut team.olga,
        "people",
        "olga",
        json!({"groups": [], "actions": []}),
    )
    .await;
}

#[tokio::test]
async fn the_details_of_a_room_and_its_app_follow_archiving_silencing_and_a_ban() {
    let mut team = Team::start().await;
    let olga = &mut team.olga;
    accepted(
        olga,
        json!({"type": "topic", "room": "ops", "topic": "Outages"}),
    )
    .await;
    apply(olga, new_app("pager", "webhook", &["ops", "design"])).await;
    apply(
        olga,
        json!({"action": "set_external", "user": "bob", "add": ["ops"]}),
    )
    .await;
    let ops = json!({"topic": "Outages", "members": 2, "people": ["bob", "olga"], "external_members": ["bob"], "apps": ["pager"],
        "actions": ["Set retention", "Change members", "Rename", "Archive"]});
    assert_details(olga, "rooms", "ops", ops).await;
    assert_eq!(
        rows(olga, "rooms", "name:ops kind:public").await[0]["members"],
        2
    );
    assert_details(
        olga,
        "rooms",
        "lobby",
        json!({"actions": ["Set retention", "Change members"]}),
    )
    .await;
    assert_details(
        olga,
        "apps",
        "Pager",
        json!({"status": "works", "actions": ["Change rooms", "Replace token and URL", "Revoke", "Expect heartbeats"]}),
    )
    .await;

    for (change, status) in [
        (
            json!({"action": "archive_room", "room": "design"}),
            "works in some rooms",
        ),
        (
            json!({"action": "archive_room", "room": "ops"}),
            "stopped: room is archived",
        ),
        (json!({"action": "ban", "user": "pager"}), "stopped: banned"),
    ] {
        apply(olga, change).await;
        assert_details(
            olga,
            "apps",
            "pager",
            json!({"status": {"warning": status}}),
        )
        .await;
    }
    assert_details(
        olga,
        "apps",
        "pager",
        json!({"actions": ["Change rooms", "Replace token and URL", "Revoke", "Unban", "Expect heartbeats"]}),
    )
    .await;
    assert_eq!(
        names(olga, "rooms", "status:archived").await,
        ["design", "ops"]
    );
    for filter in ["creator:bob", "creator:operator"] {
        assert_eq!(names(olga, "apps", filter).await, [""; 0]);
    }
}

#[tokio::test]
async fn a_change_asks_only_if_it_is_risky_and_reports_what_it_has_done() {
    let mut team = Team::start().await;
    apply(&mut team.bob, new_app("robot", "bot", &["ops"])).await;
    apply(&mut team.bob, new_app("pager", "webhook", &["ops"])).await;
    #[rustfmt::skip]
    let steps = [
        (json!({"action": "set_group", "name": "oncall", "members": ["olga"]}), false, &["@oncall notifies olga."][..]),
        (json!({"action": "set_group", "name": "oncall", "members": ["olga", "bob"]}), false, &["olga", "bob"]),
        (json!({"action": "change_group", "name": "@OnCall", "remove": ["bob"]}), false, &["notifies olga."]),
        (json!({"action": "set_group", "name": "oncall", "members": ["bob", "bob"]}), true, &["notifies bob."]),
        (json!({"action": "silence", "user": "bob", "minutes": "0"}), false, &["bob is not silenced"]),
        (json!({"action": "silence", "user": "bob", "minutes": "5"}), false, &["for 5 minutes"]),
        (json!({"action": "silence", "user": "bob", "minutes": "0"}), true, &["can write again"]),
        (json!({"action": "create_room", "room": "ops"}), false, &["exists already"]),
        (json!({"action": "unarchive_room", "room": "ops"}), false, &["is not archived"]),
        (json!({"action": "archive_room", "room": "ops"}), true, &["have stopped there", "pager"]),
        (json!({"action": "archive_room", "room": "ops"}), false, &["archived already"]),
        (json!({"action": "unarchive_room", "room": "ops"}), true, &["is active"]),
        (json!({"action": "change_members", "room": "design", "add": ["bob"]}), false, &["bob is in design"]),
        (json!({"action": "set_role", "user": "bob", "role": "member"}), false, &["a member already"]),
        (json!({"action": "set_external", "user": "bob", "add": ["ops"]}), true, &["Their rooms: ops"]),
        (json!({"action": "set_external", "user": "bob", "add": ["ops"]}), false, &["Their rooms: ops"]),
        (json!({"action": "set_external", "user": "bob", "add": ["design"]}), true, &["Their rooms: design, ops"]),
        (json!({"action": "set_external", "user": "bob", "remove": ["design"]}), true, &["Their rooms: ops"]),
        (json!({"action": "rename_user", "user": "bob", "name": "bob"}), false, &["has that name already"]),
        (json!({"action": "rename_user", "user": "bob", "name": "rob"}), false, &["stays theirs"]),
        (json!({"action": "rename_user", "user": "rob", "name": "bert", "free_old_name": true}), false, &["is free"]),
        (json!({"action": "unban", "user": "bert"}), false, &["is not banned"]),
        (json!({"action": "ban", "user": "bert"}), true, &["have stopped: robot", "notify nobody now", "URLs: pager"]),
        (json!({"action": "ban", "user": "bert"}), false, &["banned already"]),
    ];
    for (change, asks, expected) in steps {
        let mut report = attempt(&mut team.olga, &change, false).await;
        assert_eq!(report["question"].is_object(), asks, "{change}: {report}");
        if asks {
            report = attempt(&mut team.olga, &change, true).await;
        }
        let text = report["lines"].to_string();
        assert!(
            expected.iter().all(|it| text.contains(it)),
            "{change}: {report}"
        );
    }
}

#[tokio::test]
async fn questions_and_errors_say_what_would_become_of_an_app_a_group_or_old_messages() {
    let mut team = Team::start().await;
    for change in [
        new_app("pager", "webhook", &["ops"]),
        json!({"action": "set_team_retention", "days": "30"}),
        json!({"action": "ban", "user": "bob"}),
    ] {
        apply(&mut team.olga, change).await;
    }
    let rooms = |add: &[&str], remove: &[&str]| json!({"action": "change_app_rooms", "name": "pager", "add": add, "remove": remove});
    let group =
        |name, members: &[&str]| json!({"action": "set_group", "name": name, "members": members});
    #[rustfmt::skip]
    let cases = [
        (rooms(&["design", "ops"], &["lobby"]), r#"also post to: design.","Its webhook URL keeps posting"#),
        (rooms(&["design"], &["ops"]), r#"lose: ops.","Its webhook URL will post to the first"#),
        (rooms(&["design"], &["design"]), "both added and removed"),
        (rooms(&[], &["ops"]), "To stop pager, revoke it"),
        (new_app("robot", "bot", &[]), "at least one room"),
        (new_app("robot", "bot", &["ops"]), "with all earlier messages"),
        (json!({"action": "invite_external", "rooms": []}), "at least one room"),
        (json!({"action": "reset_password", "user": "bob"}), "banned"),
        (group("oncall", &["olga", "bob"]), "left out, because banned: bob"),
        (group("oncall", &["olga", "pager"]), "is an app"),
        (group("night", &["bob"]), "bob is banned"),
        (group("here", &["olga"]), "already in use"),
        (group("olga", &["olga"]), "already in use"),
        (json!({"action": "delete_group", "name": "oncall"}), "will notify nobody"),
        (json!({"action": "set_team_retention", "days": "30", "now": true}), "begins at once"),
        (json!({"action": "set_room_retention", "room": "ops", "days": "7"}), "begins in an hour"),
        (json!({"action": "set_room_retention", "room": "ops", "days": "forever"}), "the team's retention is shorter"),
        (json!({"action": "set_team_retention", "days": "forever"}), "kept forever, unless"),
        (json!({"action": "allow_offline_copies", "on": true}), "on already"),
        (json!({"action": "allow_offline_copies", "on": false}), "will delete its stored messages"),
        (json!({"action": "require_two_factor", "on": false}), "optional already"),
    ];
    for (change, expected) in cases {
        let answer = attempt(&mut team.olga, &change, false).await.to_string();
        assert!(answer.contains(expected), "{change}: {answer}");
    }
}
