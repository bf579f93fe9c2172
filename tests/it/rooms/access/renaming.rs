//! A renamed room keeps all that it has, and its former name.

use super::*;
use crate::support::cluster::{cut_link, linked_pair, wait_until};
use crate::support::people::{at_shell, mend};
use crate::support::web::{Browser, bridge_to, request};

#[tokio::test]
async fn a_renamed_room_keeps_its_history_pins_unread_marks_and_settings_after_a_restart() {
    let (node, mut olga) = chat_with(&["desgin"]).await;
    let mut bob = ranked(&node, "bob", "member").await;
    bob.join("desgin").await;
    accepted(
        &mut bob,
        json!({"type": "preferences", "room": "desgin", "favourite": true}),
    )
    .await;
    let said = olga.say("desgin", "the new logo").await;
    let pin =
        json!({"type": "react", "room": "desgin", "id": said["id"], "emoji": "📌", "on": true});
    accepted(&mut olga, pin).await;
    assert_refused(
        &bob.request(rename("desgin", "mine")).await,
        "forbidden",
        "only an administrator",
    );
    let state = accepted(&mut olga, rename("desgin", "#Design")).await;
    assert_eq!(
        (&state["room"], &state["former"]),
        (&json!("design"), &json!(["desgin"]))
    );
    assert_eq!(bob.next("room_state").await["room"], "design");
    assert!(
        audit_log(&mut olga)
            .await
            .contains("olga renamed desgin to design")
    );

    let node = node.restart().await;
    let mut bob = node.connect().await;
    bob.user_join(json!({"name": "bob", "password": PASSWORD}))
        .await;
    assert_eq!(listed(&mut bob, "rooms").await, ["design", "lobby"]);
    let unread = &accepted(&mut bob, json!({"type": "unread"})).await["rooms"][0];
    assert_eq!(
        (&unread["room"], &unread["membership"], &unread["count"]),
        (&json!("design"), &json!("member"), &json!(1))
    );
    assert!(
        accepted(&mut bob, json!({"type": "preferences"}))
            .await
            .to_string()
            .contains(r#"["design"]"#)
    );
    let room = bob.join("design").await;
    assert_eq!(
        (texts(&room), &room["private"]),
        (vec!["the new logo".to_owned()], &json!(false))
    );
    let pins = accepted(&mut bob, json!({"type": "pins", "room": "design"})).await;
    assert_eq!(pins["messages"][0]["room"], "design");
    assert_eq!(
        accepted(&mut bob, json!({"type": "locate", "id": said["id"]})).await["room"],
        "design"
    );
}

#[tokio::test]
async fn a_script_that_knows_only_the_former_name_goes_on_as_before() {
    let (node, mut olga) = chat_with(&["desgin"]).await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let hook = accepted(
        &mut olga,
        json!({"type": "app", "name": "ci", "rooms": ["desgin"]}),
    )
    .await;
    let mut running = node.user_in("running", "desgin").await;
    accepted(&mut olga, rename("desgin", "design")).await;
    let mut restarted = node.user_in("restarted", "desgin").await;
    let mut bob = node.user_in("bob", "design").await;

    let path = format!("POST /hook/{}", hook["token"].as_str().unwrap());
    let posted = request(bridge.address, &path, &[], r#"{"text":"green"}"#).await;
    assert_eq!(posted.status, 200);
    assert_eq!(running.say("desgin", "still here").await["room"], "desgin");
    for (client, name) in [
        (&mut running, "desgin"),
        (&mut restarted, "desgin"),
        (&mut bob, "design"),
    ] {
        for text in ["green", "still here"] {
            assert_eq!(hear(client, text).await["room"], name);
        }
        let history = accepted(client, json!({"type": "history", "room": name})).await;
        assert_eq!(history["room"], name);
    }
    assert_eq!(restarted.next("room_state").await["room"], "design");
}

#[tokio::test]
async fn a_client_moves_to_the_present_name_and_hears_each_message_once() {
    let (node, mut olga) = chat_with(&["desgin"]).await;
    let mut bob = node.user_in("bob", "desgin").await;
    accepted(&mut olga, rename("desgin", "design")).await;
    // A client may also have both names in its saved list, in either order.
    for name in ["design", "desgin"] {
        assert_eq!(bob.join(name).await["room"], "design");
        let moved = json!({"type": "expelled", "room": "desgin", "now": "design"});
        assert_eq!(bob.next("expelled").await, moved);
    }
    olga.say("desgin", "once").await;
    assert_eq!(hear(&mut bob, "once").await["room"], "design");
    assert!(
        !bob.drain_frames()
            .await
            .iter()
            .any(|frame| frame["text"] == "once")
    );
}

#[tokio::test]
async fn a_browser_in_a_renamed_room_misses_nothing_when_its_node_stops() {
    let (one, two) = linked_pair().await;
    let bridge = bridge_to(&[one.node.listen, two.node.listen]).await;
    let mut olga = two.user_in("olga", "desgin").await;
    let renamed = at_shell(&two.node.shared().config.data, rename("desgin", "design")).await;
    assert_eq!(renamed["room"], "design", "{renamed}");
    let mut browsers = Vec::new();
    for (name, room) in [("ann", "design"), ("bob", "desgin")] {
        browsers.push((Browser::user_in(bridge.address, name, room).await, room));
    }
    one.stop().await;
    olga.say("desgin", "meanwhile").await;
    for (browser, room) in &mut browsers {
        let is_news = |frame: &Value| frame["text"] == "meanwhile" || frame["type"] == "gap";
        assert_eq!(
            browser.next_where("the message", is_news).await["room"],
            *room
        );
        assert_eq!(browser.say(room, "back").await["room"], *room);
    }
}

#[tokio::test]
async fn former_names_stay_reserved_and_the_lobby_keeps_its_name() {
    let (_node, mut olga) = chat_with(&["desgin", "art"]).await;
    accepted(&mut olga, rename("desgin", "design")).await;
    for name in ["desgin", "design", "lobby"] {
        assert_refused(&olga.request(rename("art", name)).await, "name_taken", name);
    }
    assert_refused(
        &olga.request(rename("lobby", "hall")).await,
        "forbidden",
        "lobby",
    );
    assert_refused(
        &olga.request(rename("art", "two words")).await,
        "bad_room",
        "two-words",
    );
    assert_refused(
        &olga.request(rename("nothing", "x")).await,
        "no_such_room",
        "nothing",
    );
    assert_eq!(
        accepted(&mut olga, rename("design", "desgin")).await["room"],
        "desgin"
    );
    for number in 1..20 {
        accepted(&mut olga, rename("art", &format!("art-{number}"))).await;
    }
    assert_refused(
        &olga.request(rename("art", "art-20")).await,
        "forbidden",
        "20 names",
    );
}

#[tokio::test]
async fn a_moderator_renames_a_private_room_and_nobody_else_learns_of_it() {
    let (node, mut olga) = chat_with(&[]).await;
    let mut ann = ranked(&node, "ann", "member").await;
    let mut bob = node.user("bob").await;
    room_with(&mut ann, &["bob"]).await;
    bob.join(LEADS).await;
    assert_refused(
        &bob.request(rename(LEADS, "mine")).await,
        "forbidden",
        "moderators",
    );
    assert_eq!(
        accepted(&mut ann, rename(LEADS, "&chiefs")).await["room"],
        "&chiefs"
    );
    ann.say("&chiefs", "better").await;
    assert_eq!(hear(&mut bob, "better").await["room"], LEADS);
    assert_eq!(texts(&bob.join("&chiefs").await), ["better"]);
    assert!(!audit_log(&mut olga).await.contains("chiefs"));
    assert_eq!(olga.join("chiefs").await["created"], true);

    // Both of the names end with the membership.
    accepted(
        &mut ann,
        json!({"type": "member", "room": "&chiefs", "user": "bob", "on": false}),
    )
    .await;
    for room in [LEADS, "&chiefs"] {
        assert_eq!(
            bob.error_code(json!({"type": "join", "room": room})).await,
            "no_such_room"
        );
    }
}

#[tokio::test]
async fn a_room_that_was_created_under_the_new_name_during_a_cut_stays_a_room_of_its_own() {
    let (one, two) = linked_pair().await;
    let data = &one.node.shared().config.data;
    let mut ann = one.user_in("ann", "tpyo").await;
    // The first use needs to know that the other node is new enough.
    at_shell(data, rename("tpyo", "desgin")).await;
    ann.say("tpyo", "the logo").await;
    cut_link(&one, &two).await;
    assert_eq!(
        at_shell(data, rename("desgin", "design")).await["room"],
        "design"
    );
    let mut bob = two.user_in("bob", "design").await;
    bob.say("design", "the chairs").await;
    mend(&one, &two).await;

    let substitute = bob.next("expelled").await["now"]
        .as_str()
        .unwrap()
        .to_owned();
    for node in [&one, &two] {
        let mut reader = node
            .user(&format!("reader-{}", node.node.shared().config.name))
            .await;
        for (room, text) in [("design", "the logo"), (&substitute, "the chairs")] {
            wait_until(text, async || texts(&reader.join(room).await) == [text]).await;
        }
    }
}
