//! An app's rooms change without a new token, unless somebody else than its creator adds one.

use super::*;
use crate::support::cluster::{cut_link, linked_pair};
use crate::support::people::{mend, sign_in, wait_agreed};

fn robots_rooms(change: &str, room: &str) -> Value {
    json!({"action": "change_app_rooms", "name": "robot", change: [room]})
}

#[tokio::test]
async fn a_connected_bot_gets_a_room_from_its_creator_but_no_earlier_commands() {
    let mut team = Team::start().await;
    let token = apply(&mut team.bob, new_app("robot", "bot", &["ops"])).await;
    let mut robot = with_token(team.node.node.listen, &token).await;
    team.olga.say("design", "deploy the old one").await;
    assert_eq!(
        apply(&mut team.bob, robots_rooms("add", "design")).await,
        ""
    );
    team.olga.say("design", "deploy the new one").await;
    let events = accepted(&mut robot, json!({"type": "app_events"}))
        .await
        .to_string();
    assert!(
        events.contains("new one") && !events.contains("old one"),
        "{events}"
    );
    robot.join("design").await;
    robot.say("design", "deployed").await;
}

#[tokio::test]
async fn a_connected_bot_loses_a_room_at_once_and_stays_its_creators() {
    let mut team = Team::start().await;
    let token = apply(&mut team.bob, new_app("robot", "bot", &["ops", "design"])).await;
    let mut robot = with_token(team.node.node.listen, &token).await;
    robot.join("design").await;
    assert_eq!(
        apply(&mut team.olga, robots_rooms("remove", "design")).await,
        ""
    );
    team.olga.say("design", "confidential").await;
    assert!(
        !json!(robot.drain_frames().await)
            .to_string()
            .contains("confidential")
    );
    assert_eq!(
        robot
            .request(json!({"type": "history", "room": "design"}))
            .await["type"],
        "error"
    );
    robot.join("ops").await;
    assert_eq!(names(&mut team.bob, "apps", "rooms:ops").await, ["robot"]);
}

#[tokio::test]
async fn an_administrators_addition_replaces_the_token() {
    let mut team = Team::start().await;
    room_with(&mut team.olga, &[]).await;
    let old = apply(&mut team.bob, new_app("robot", "bot", &["ops"])).await;
    assert_eq!(
        attempt(&mut team.bob, &robots_rooms("add", LEADS), true).await["code"],
        "no_such_room"
    );
    let new = apply(&mut team.olga, robots_rooms("add", LEADS)).await;
    with_token(team.node.node.listen, &new)
        .await
        .join(LEADS)
        .await;
    assert_eq!(
        sign_in(&mut team.node.connect().await, json!({"token": old})).await["code"],
        "bad_token"
    );
}

#[tokio::test]
async fn across_a_partition_an_addition_undoes_neither_a_removal_nor_a_new_token() {
    let (one, two) = linked_pair().await;
    let mut here = Client::connect(one.node.listen).await;
    let mut there = Client::connect(two.node.listen).await;
    here.user_join(json!({"name": "bob"})).await;
    accepted(&mut here, json!({"type": "password", "new": PASSWORD})).await;
    wait_agreed(&[&one, &two]).await;
    there
        .user_join(json!({"name": "bob", "password": PASSWORD}))
        .await;
    for room in ["ops", "design"] {
        here.join(room).await;
        there.join(room).await;
    }
    let old = apply(&mut here, new_app("robot", "bot", &["ops", "design"])).await;
    apply(&mut here, robots_rooms("remove", "design")).await;
    for elsewhere in [
        vec![
            robots_rooms("add", "design"),
            robots_rooms("remove", "design"),
        ],
        vec![json!({"action": "replace_token", "name": "robot"})],
    ] {
        wait_agreed(&[&one, &two]).await;
        cut_link(&one, &two).await;
        for change in elsewhere {
            apply(&mut there, change).await;
        }
        apply(&mut here, robots_rooms("add", "design")).await;
        mend(&one, &two).await;
        for client in [&mut here, &mut there] {
            assert_eq!(rows(client, "apps", "").await[0]["rooms"], json!(["ops"]));
        }
    }
    assert_eq!(
        sign_in(
            &mut Client::connect(one.node.listen).await,
            json!({"token": old})
        )
        .await["code"],
        "bad_token"
    );
}

#[tokio::test]
async fn a_bot_is_told_what_it_may_not_do_in_another_room() {
    let mut team = Team::start().await;
    let token = apply(&mut team.bob, new_app("robot", "bot", &["ops"])).await;
    let mut robot = with_token(team.node.node.listen, &token).await;
    for (request, refused) in [
        (json!({"type": "history", "room": "design"}), "may not read"),
        (
            json!({"type": "send", "room": "design", "text": "deployed"}),
            "may not send",
        ),
    ] {
        let answer = robot.request(request).await;
        let message = answer["message"].as_str().unwrap();
        assert!(message.contains(refused), "{answer}");
    }
}
