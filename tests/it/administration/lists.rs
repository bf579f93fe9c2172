//! Tests the content of the lists, and who may read them.

use super::*;

/// Returns the text of all lists and of the details of all their rows.
async fn everything(client: &mut Client) -> String {
    let mut all = String::new();
    for list in LISTS {
        for row in rows(client, list, "").await {
            all += &row.to_string();
            if !row["id"].is_null() {
                all += &accepted(
                    client,
                    json!({"type": "admin_item", "list": list, "id": row["id"]}),
                )
                .await
                .to_string();
            }
        }
    }
    all
}

#[tokio::test]
async fn people_can_be_filtered_by_role_status_two_factor_and_room() {
    let mut team = Team::start().await;
    admit_cleo(&mut team).await;
    let olga = &mut team.olga;
    assert_eq!(names(olga, "people", "room:ops").await, ["bob", "olga"]);
    apply(olga, json!({"action": "ban", "user": "bob"})).await;
    assert_eq!(names(olga, "people", "status:banned").await, ["bob"]);
    assert_eq!(names(olga, "people", "2fa:off").await, ["cleo", "olga"]);
    assert_eq!(names(olga, "people", "LG owner").await, ["olga"]);
    let cleo = &rows(olga, "people", "role:external").await[0];
    let days = (cleo["until"]["time"].as_i64().unwrap()
        - cleo["last_seen"]["time"].as_i64().unwrap())
        / 86_400_000_000;
    assert!((27..=31).contains(&days), "{cleo}");
    for filter in ["2fa:no", "rank:owner"] {
        assert_eq!(
            olga.error_code(json!({"type": "admin_list", "list": "people", "filter": filter}))
                .await,
            "bad_frame"
        );
    }
}

#[tokio::test]
async fn small_pages_give_the_same_rows_as_one_page() {
    let mut team = Team::start().await;
    for name in ["a1", "a2", "a3"] {
        for change in [
            new_app(name, "webhook", &["ops"]),
            json!({"action": "invite"}),
            json!({"action": "set_group", "name": format!("g{name}"), "members": ["bob"]}),
        ] {
            apply(&mut team.olga, change).await;
        }
    }
    for list in LISTS {
        let first_cells = |page: &Value| {
            Vec::from_iter(
                page["rows"]
                    .as_array()
                    .unwrap()
                    .iter()
                    .map(|it| it["cells"][0].clone()),
            )
        };
        let whole = accepted(&mut team.olga, json!({"type": "admin_list", "list": list})).await;
        let mut paged = Vec::new();
        let mut after = Value::Null;
        while paged.is_empty() || !after.is_null() {
            let page = accepted(
                &mut team.olga,
                json!({"type": "admin_list", "list": list, "limit": 1, "after": after}),
            )
            .await;
            assert!(!first_cells(&page).is_empty(), "{list}");
            paged.extend(first_cells(&page));
            after = page["next"].clone();
        }
        assert_eq!(paged, first_cells(&whole), "{list}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn looking_changes_nothing_and_shows_no_credential() {
    let mut team = Team::start().await;
    let mut secrets = vec!["s3cr3t".to_owned(), team.shell("app create out --room ops --post-to http://u:s3cr3t@127.0.0.1:9/s3cr3t --allow 127.0.0.1 --yes").assert_success().trim().to_owned()];
    for change in [
        new_app("pager", "webhook", &["ops"]),
        json!({"action": "invite"}),
        json!({"action": "invite_team"}),
        json!({"action": "reset_password", "user": "bob"}),
    ] {
        secrets.push(apply(&mut team.olga, change).await);
    }
    let before = team.stored();
    let shown = everything(&mut team.olga).await;
    assert_eq!(team.stored(), before);
    for expected in [
        "pager",
        "team link",
        "password reset of bob",
        "http://127.0.0.1:9",
    ] {
        assert!(shown.contains(expected), "{expected}: {shown}");
    }
    assert!(secrets.iter().all(|it| !shown.contains(it)), "{shown}");
}

#[tokio::test(flavor = "multi_thread")]
async fn no_list_tells_an_outsider_of_a_private_room() {
    let mut team = Team::start().await;
    admit_cleo(&mut team).await;
    apply(
        &mut team.olga,
        json!({"action": "set_role", "user": "bob", "role": "administrator"}),
    )
    .await;
    room_with(&mut team.bob, &["cleo"]).await;
    let token = apply(&mut team.bob, new_app("pager", "bot", &["ops"])).await;
    for change in [
        json!({"action": "change_app_rooms", "name": "pager", "add": [LEADS]}),
        json!({"action": "invite_external", "rooms": [LEADS]}),
        json!({"action": "set_room_retention", "room": LEADS, "days": "30"}),
    ] {
        apply(&mut team.bob, change).await;
    }
    let mut pager = with_token(team.node.node.listen, &token).await;
    pager.join(LEADS).await;
    pager.say(LEADS, "hello").await;

    assert!(everything(&mut team.bob).await.contains(LEADS));
    assert!(rows(&mut team.bob, "apps", "").await[0]["last_message"].is_object());
    assert!(rows(&mut team.olga, "apps", "").await[0]["last_message"].is_null());
    let shown = everything(&mut team.olga).await
        + &["room", "app", "invitation"]
            .map(|noun| team.shell(noun).assert_success())
            .concat();
    let shown = shown
        .replace("created the room ops", "")
        .replace("created the room design", "");
    assert!(
        !shown.contains('&') && !shown.contains("the room"),
        "{shown}"
    );
    for request in [
        json!({"type": "admin_item", "list": "rooms", "id": "ROOM"}),
        json!({"type": "admin_list", "list": "people", "filter": "room:ROOM"}),
        json!({"type": "admin_list", "list": "audit_log", "filter": "room:ROOM"}),
        json!({"type": "admin_change", "change": {"action": "archive_room", "room": "ROOM"}}),
        json!({"type": "admin_change", "change": {"action": "change_members", "room": "ROOM", "add": ["olga"]}}),
        json!({"type": "admin_change", "change": {"action": "change_app_rooms", "name": "pager", "remove": ["ROOM"]}}),
    ] {
        let mut errors = Vec::new();
        for room in [LEADS, "&missing"] {
            let answer = team
                .olga
                .request(serde_json::from_str(&request.to_string().replace("ROOM", room)).unwrap())
                .await;
            errors.push(answer["message"].as_str().unwrap().replace(room, "ROOM"));
        }
        assert_eq!(errors[0], errors[1]);
    }
}

#[tokio::test]
async fn a_member_sees_only_their_own_apps_and_an_external_member_nothing() {
    let mut team = Team::start().await;
    let mut cleo = admit_cleo(&mut team).await;
    apply(&mut team.olga, new_app("grafana", "webhook", &["ops"])).await;
    apply(&mut team.bob, new_app("cron", "script", &["ops"])).await;
    assert_eq!(names(&mut team.bob, "apps", "").await, ["cron"]);
    assert_eq!(names(&mut team.olga, "apps", "").await, ["cron", "grafana"]);
    assert_eq!(
        team.bob
            .error_code(json!({"type": "admin_item", "list": "apps", "id": "grafana"}))
            .await,
        "bad_frame"
    );
    for list in LISTS {
        let request = json!({"type": "admin_list", "list": list});
        assert_eq!(cleo.error_code(request.clone()).await, "forbidden");
        assert!(
            ["apps", "rooms"].contains(&list) || team.bob.error_code(request).await == "forbidden",
            "{list}"
        );
    }
}

#[tokio::test]
async fn the_list_says_which_apps_of_a_leaver_still_work() {
    let mut team = Team::start().await;
    for (name, kind) in [("pager", "webhook"), ("robot", "bot")] {
        apply(&mut team.bob, new_app(name, kind, &["ops"])).await;
    }
    apply(&mut team.olga, json!({"action": "ban", "user": "bob"})).await;
    let apps = rows(&mut team.olga, "apps", "creator:bob").await;
    assert_eq!(
        Vec::from_iter(apps.iter().map(|it| &it["status"]["warning"])),
        ["works, creator has left", "stopped: creator lost access"]
    );
}

#[tokio::test]
async fn the_audit_log_is_filtered_by_person_kind_and_date() {
    let mut team = Team::start().await;
    let olga = &mut team.olga;
    for change in [
        json!({"action": "sign_out", "user": "bob"}),
        json!({"action": "invite"}),
        json!({"action": "ban", "user": "bob", "reason": "left"}),
    ] {
        apply(olga, change).await;
    }
    for (filter, expected) in [
        (
            "person:bob",
            &[
                "olga banned bob: left",
                "olga signed bob out on all devices",
            ][..],
        ),
        (
            "kind:invitation since:2020-01-01 until:today",
            &["olga created an invitation"],
        ),
        ("until:2020-01-01", &[]),
        ("since:2999-01-01", &[]),
    ] {
        assert_eq!(
            Vec::from_iter(
                rows(olga, "audit_log", filter)
                    .await
                    .iter()
                    // An invitation's id is random.
                    .map(|it| it["event"].as_str().unwrap().split(" (").next().unwrap())
            ),
            expected,
            "{filter}"
        );
    }
}

#[tokio::test]
async fn a_leavers_token_is_reported_while_it_works_in_any_room() {
    let mut team = Team::start().await;
    room_with(&mut team.bob, &[]).await;
    apply(&mut team.bob, new_app("cron", "script", &[LEADS, "ops"])).await;
    let report = attempt(
        &mut team.olga,
        &json!({"action": "ban", "user": "bob"}),
        true,
    )
    .await;
    assert!(report.to_string().contains("Revoke them: cron"), "{report}");
    assert_eq!(
        names(&mut team.olga, "apps", "status:works").await,
        ["cron"]
    );
}

#[tokio::test]
async fn an_invitation_is_found_by_its_link() {
    let mut team = Team::start().await;
    let code = apply(
        &mut team.olga,
        json!({"action": "invite", "rooms": ["ops"]}),
    )
    .await;
    apply(&mut team.olga, json!({"action": "invite"})).await;
    let found = rows(
        &mut team.olga,
        "invitations",
        &format!("https://chat.example/#code={code}"),
    )
    .await;
    assert_eq!((found.len(), &found[0]["rooms"]), (1, &json!(["ops"])));
}
