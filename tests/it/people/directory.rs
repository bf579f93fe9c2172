//! The directory, and the members of rooms, online or not.

use chat_node::store::SoftRow;
use chat_protocol::{RoomName, Uid};
use serde_json::{Value, json};

use crate::support::cluster::{linked_pair, wait_until};
use crate::support::people::{accepted, names, promote, ranked, room_with};
use crate::support::unread::{counts, entry};
use crate::support::{Client, TestNode};

async fn members(client: &mut Client, room: &str) -> Value {
    let answer = accepted(client, json!({"type": "room_members", "room": room})).await;
    answer["members"].clone()
}

#[tokio::test]
async fn a_member_who_is_offline_stays_in_the_directory_and_in_her_rooms() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let mut lena = ranked(&node, "lena", "member").await;
    lena.join("ops").await;
    accepted(
        &mut lena,
        json!({"type": "profile", "full_name": " Lena Lind ", "status": "lunch"}),
    )
    .await;
    accepted(&mut lena, json!({"type": "profile", "status": ""})).await;
    let uid = lena.uid();
    drop(lena);
    ann.next("user_leave").await;
    node.connect()
        .await
        .user_join(json!({"name": "cron", "brief": true}))
        .await;

    let directory = accepted(&mut ann, json!({"type": "directory"})).await;
    assert_eq!(names(&directory["people"]), ["ann", "lena"]);
    let lena = json!({"name": "lena", "uid": uid, "presence": "offline", "full_name": "Lena Lind"});
    assert!(
        directory["people"].as_array().unwrap().contains(&lena),
        "{directory}"
    );
    ann.join("ops").await;
    for room in ["lobby", "ops"] {
        assert_eq!(names(&members(&mut ann, room).await), ["ann", "lena"]);
    }
}

#[tokio::test]
async fn the_directory_tells_of_new_members_new_names_and_removals() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    accepted(&mut olga, json!({"type": "directory"})).await;
    let mut rob = ranked(&node, "rob", "member").await;
    assert_eq!(names(&olga.next("directory").await["people"]), ["rob"]);
    accepted(&mut rob, json!({"type": "nick", "name": "robert"})).await;
    assert_eq!(names(&olga.next("directory").await["people"]), ["robert"]);
    accepted(&mut olga, json!({"type": "remove", "user": "robert"})).await;
    assert_eq!(
        olga.next("directory").await["people"][0]["presence"],
        "removed"
    );
}

#[tokio::test]
async fn only_those_who_can_meet_an_app_learn_of_it_also_after_it_is_revoked() {
    let node = TestNode::start().await;
    let mut mia = ranked(&node, "mia", "member").await;
    let mut ann = node.user("ann").await;
    room_with(&mut mia, &[]).await;
    let made = accepted(
        &mut mia,
        json!({"type": "app", "name": "leads-bot", "rooms": ["&leads"]}),
    )
    .await;
    let mut app = node.connect().await;
    app.user_join(json!({"token": made["token"]})).await;
    accepted(
        &mut mia,
        json!({"type": "app", "name": "leads-bot", "on": false}),
    )
    .await;
    assert_eq!(
        accepted(&mut ann, json!({"type": "directory"})).await["apps"],
        json!([])
    );

    accepted(
        &mut mia,
        json!({"type": "add_member", "room": "&leads", "user": "ann"}),
    )
    .await;
    assert_eq!(ann.next("directory").await["apps"], json!([app.uid()]));
}

#[tokio::test]
async fn somebody_who_has_closed_a_private_room_is_a_member_when_added_again() {
    let node = TestNode::start().await;
    let mut mia = node.user("mia").await;
    let mut bob = node.user("bob").await;
    room_with(&mut mia, &["bob"]).await;
    for _ in 0..2 {
        bob.join("&leads").await;
        accepted(&mut bob, json!({"type": "leave", "room": "&leads"})).await;
        assert_eq!(entry(&mut bob, "&leads").await["membership"], "left");
        accepted(
            &mut mia,
            json!({"type": "member", "room": "&leads", "user": "bob", "on": false}),
        )
        .await;
        mia.say("&leads", "without bob's eyes").await;
        accepted(
            &mut mia,
            json!({"type": "member", "room": "&leads", "user": "bob"}),
        )
        .await;
        mia.say("&leads", "welcome back").await;
        let listed = entry(&mut bob, "&leads").await;
        assert_eq!(
            (&listed["membership"], &listed["count"]),
            (&json!("member"), &json!(1))
        );
    }
}

#[tokio::test]
async fn a_room_that_was_left_in_version_0_2_0_and_is_still_used_stays_open() {
    let node = TestNode::start().await;
    let mut una = node.user("una").await;
    let _bob = node.user_in("bob", "ops").await;
    let uid = Uid::parse(&una.uid()).unwrap();
    let room = RoomName::parse("ops").unwrap();
    let left = SoftRow::own_room(uid, room, 2);
    node.node.shared().store_rows(vec![left]).await.unwrap();
    assert_eq!(entry(&mut una, "ops").await, Value::Null);
    una.join("ops").await;
    let mut phone = node.connect().await;
    phone
        .user_join(json!({"token": una.session["token"]}))
        .await;
    assert_eq!(entry(&mut phone, "ops").await["membership"], "member");
}

#[tokio::test]
async fn the_last_join_or_leave_that_a_person_has_asked_for_counts_on_all_devices() {
    let (one, two) = linked_pair().await;
    let mut laptop = one.user_in("una", "lobby").await;
    laptop.join("dev").await;
    let mut phone = two.connect().await;
    phone
        .user_join(json!({"token": laptop.session["token"]}))
        .await;
    entry(&mut phone, "dev").await;
    for room in ["dev", "lobby"] {
        accepted(&mut laptop, json!({"type": "leave", "room": room})).await;
        let is_left = |frame: &Value| frame["room"] == room && frame["member"] == false;
        phone.next_where("the notice of leaving", is_left).await;
        phone.join(room).await;
        assert_eq!(
            entry(&mut phone, room).await["membership"],
            "left",
            "a device has only rejoined"
        );

        accepted(&mut phone, json!({"type": "add_member", "room": room})).await;
        wait_until("the laptop has the room again", async || {
            entry(&mut laptop, room).await["membership"] == "member"
        })
        .await;
    }
}

#[tokio::test]
async fn leaving_and_joining_in_one_session_makes_a_member_again() {
    let node = TestNode::start().await;
    let mut una = node.user_in("una", "dev").await;
    accepted(&mut una, json!({"type": "leave", "room": "dev"})).await;
    node.user_in("bob", "dev")
        .await
        .say("dev", "while una is out")
        .await;
    una.join("dev").await;
    assert_eq!(entry(&mut una, "dev").await["membership"], "member");
    assert_eq!(counts(&mut una, "dev").await, (0, 0));
}

#[tokio::test]
async fn somebody_is_brought_into_a_room_on_another_node() {
    let (one, two) = linked_pair().await;
    let mut maya = one.user_in("maya", "ops").await;
    let mut ben = two.user("ben").await;
    promote(&one.node.shared().config.data, &mut maya, "maya", "member").await;
    promote(&two.node.shared().config.data, &mut ben, "ben", "member").await;
    crate::support::people::wait_agreed(&[&one, &two]).await;
    maya.say("ops", "before").await;
    entry(&mut maya, "ops").await;

    accepted(
        &mut maya,
        json!({"type": "add_member", "room": "ops", "user": "ben"}),
    )
    .await;
    maya.say("ops", "after").await;
    assert_eq!(ben.next("joined").await["room"], "ops");
    assert_eq!(maya.next("member_changed").await["user"]["name"], "ben");
    assert_eq!(names(&members(&mut maya, "ops").await), ["ben", "maya"]);
    wait_until("ben has one unread message", async || {
        counts(&mut ben, "ops").await == (1, 0)
    })
    .await;

    let mut stranger = one.user_in("stranger", "spam").await;
    let add = json!({"type": "add_member", "room": "spam", "user": "ben"});
    assert_eq!(stranger.error_code(add).await, "forbidden");
}

#[tokio::test]
async fn a_reaction_follows_a_person_through_a_new_name() {
    let node = TestNode::start().await;
    let mut bea = node.user_in("bea", "lobby").await;
    let said = bea.say("lobby", "lunch at one?").await;
    let people = [
        ranked(&node, "rob", "member").await,
        node.user_in("gus", "lobby").await,
    ];
    for (mut client, name) in people.into_iter().zip(["robert", "gustav"]) {
        let react =
            json!({"type": "react", "room": "lobby", "id": said["id"], "emoji": "👍", "on": true});
        accepted(&mut client, react).await;
        accepted(&mut client, json!({"type": "nick", "name": name})).await;
    }
    let page = accepted(&mut bea, json!({"type": "history", "room": "lobby"})).await;
    assert_eq!(
        page["messages"][0]["reactions"],
        json!({"👍": ["robert", "gustav"]})
    );
}
