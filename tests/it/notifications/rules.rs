//! Tests which messages are pushed, and what a push says.

use serde_json::{Value, json};

use crate::support::notifications::{
    AT_ONCE, Scene, WHEN_AWAY, add_topic, go_away, guest, hours_from_now, member, notify, options,
    sign_in,
};
use crate::support::people::{LEADS, PASSWORD, accepted, room_with};
use crate::support::programs::path_str;

fn up_to(kind: &str, sent: &Value) -> Value {
    json!({"type": kind, "room": sent["room"], "since": {sent["origin"].as_str().unwrap(): sent["seq"]}})
}

#[tokio::test]
async fn a_name_a_keyword_a_reply_a_mention_of_the_room_and_a_direct_message_are_pushed() {
    let Scene {
        service, ann, bob, ..
    } = &mut Scene::new(AT_ONCE).await;
    notify(ann, json!({"words": ["on call"]})).await;
    let question = ann.say("ops", "ann asks: which port?").await;
    bob.say("ops", "**Ann**, look").await;
    let push = service.take().await;
    assert_eq!((push.topic(), push.text.as_str()), ("ann", "Ann, look"));
    assert_eq!(push.query("title").unwrap(), "bob in ops");
    assert_eq!(push.query("click").unwrap(), "https://chat.example/#ops");

    for (text, reply_to) in [
        ("who is On Call?", None),
        ("9001", Some(&question["id"])),
        ("@room lunch", None),
    ] {
        accepted(
            bob,
            json!({"type": "send", "room": "ops", "text": text, "reply_to": reply_to}),
        )
        .await;
        assert_eq!(service.take().await.text, text);
    }
    bob.say("@ann", "hello").await;
    assert_eq!(service.take().await.text, "New message");
}

#[tokio::test]
async fn code_an_import_an_ignored_person_here_and_a_guests_room_push_nothing() {
    let mut scene = Scene::new(AT_ONCE).await;
    let mut eve = member(&scene.node, "eve").await;
    let mut gus = guest(&scene.node, "gus").await;
    notify(&mut scene.ann, json!({"ignore": ["eve"]})).await;
    let bob = &mut scene.bob;
    bob.say("ops", "run `ann --help`").await;
    bob.say("ops", "@here lunch").await;
    eve.say("ops", "@ann hello").await;
    eve.say("@ann", "hello").await;
    gus.say("ops", "@room wake up").await;
    let now = jiff::Timestamp::now().as_microsecond();
    let rooms = accepted(bob, json!({"type": "rooms"})).await;
    let mut listed = rooms["rooms"].as_array().unwrap().iter();
    let rooms = json!({"type": "rooms", "rooms": [listed.find(|listed| listed["room"] == "ops")]});
    let message = json!({"type": "new_message", "room": "ops", "id": "oldtom.1", "from": "tom", "uid": "oldtom", "ts": now, "origin": "old-a", "seq": 1, "nonce": "1", "text": "@ann from elsewhere"});
    let file = scene.space.path("old.jsonl");
    let data = scene.space.path("n1");
    std::fs::write(&file, format!("{rooms}\n{message}\n")).unwrap();
    let import = ["import", "json", path_str(&file), "--data", path_str(&data)];
    scene.space.run("chat", &import).assert_success();
    let history = accepted(&mut scene.ann, json!({"type": "history", "room": "ops"})).await;
    assert!(history.to_string().contains("from elsewhere"), "{history}");
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn a_room_is_notified_once_in_ten_minutes() {
    let mut scene = Scene::new(AT_ONCE).await;
    scene.bob.say("ops", "@room checkout is down").await;
    scene.service.take().await;
    scene.bob.say("ops", "@channel it is still down").await;
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn a_restart_does_not_send_the_second_notification_of_a_room() {
    let waits = "idle=0,active=0,turn=100,settle=0,room=0,request=30000";
    let mut scene = Scene::new(waits).await;
    let join = ["--no-push", "--join", &scene.node.peer_address()];
    let two = scene.space.node("n2", &join);
    super::several_nodes::wait_up(&[&scene.node, &two]).await;
    let mut at_two = crate::support::notifications::same_device(&two, &scene.bob).await;
    at_two.say("ops", "@room checkout is down").await;
    scene.service.take().await;
    scene.bob.say("ops", "@room it is still down").await;
    scene.restart(&options(waits)).await;
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn outside_of_her_rooms_only_the_name_with_an_at_sign_reaches_ann() {
    let mut scene = Scene::new(AT_ONCE).await;
    scene.ann.join("left").await;
    accepted(&mut scene.ann, json!({"type": "leave", "room": "left"})).await;
    room_with(&mut scene.bob, &[]).await;
    scene.bob.say(LEADS, "@ann is not here").await;
    for room in ["dev", "left"] {
        scene.bob.join(room).await;
        for text in ["ann knows", "@room lunch", "@ann, come"] {
            scene.bob.say(room, text).await;
        }
        assert_eq!(scene.service.take().await.text, "@ann, come");
    }
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn the_level_all_pushes_every_message_and_none_not_even_a_direct_one() {
    let mut scene = Scene::new(AT_ONCE).await;
    notify(&mut scene.ann, json!({"room": "@bob", "level": "none"})).await;
    notify(&mut scene.ann, json!({"room": "ops", "level": "all"})).await;
    scene.bob.say("@ann", "@ann hello").await;
    scene.bob.say("ops", "the build is green").await;
    assert_eq!(scene.service.take().await.text, "the build is green");
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn what_a_pause_or_quiet_hours_have_silenced_is_not_sent_afterwards_or_after_a_restart() {
    let mut scene = Scene::new(AT_ONCE).await;
    let mut cy = member(&scene.node, "cy").await;
    add_topic(&mut cy, &scene.service.url("cy")).await;
    for (begin, end) in [
        (json!({"pause": 60}), json!({"pause": 0})),
        (hours_from_now(-1), hours_from_now(5)),
    ] {
        notify(&mut scene.ann, begin).await;
        scene.bob.say("ops", "ann and cy, wake up").await;
        assert_eq!(scene.service.take().await.topic(), "cy");
        notify(&mut scene.ann, end).await;
    }
    scene.restart(&options(AT_ONCE)).await;
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn what_came_while_a_phone_got_only_pages_is_not_sent_after_a_restart() {
    let mut scene = Scene::new(AT_ONCE).await;
    let mut cy = member(&scene.node, "cy").await;
    add_topic(&mut cy, &scene.service.url("cy")).await;
    let phone = add_topic(&mut scene.ann, &scene.service.url("ann")).await;
    let only_pages = |on| json!({"type": "notify_target", "id": phone, "only_urgent": on});
    accepted(&mut scene.ann, only_pages(true)).await;
    scene.bob.say("ops", "ann and cy, lunch?").await;
    assert_eq!(scene.service.take().await.topic(), "cy");
    accepted(&mut scene.ann, only_pages(false)).await;
    scene.restart(&options(AT_ONCE)).await;
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn twenty_direct_messages_make_at_most_two_pushes() {
    let Scene {
        service,
        ann,
        bob,
        target,
        ..
    } = &mut Scene::new("idle=0,active=0,settle=0,room=600000").await;
    accepted(
        ann,
        json!({"type": "notify_target", "id": target, "text": "all"}),
    )
    .await;
    for number in 1..=20 {
        bob.say("@ann", &format!("line {number}")).await;
    }
    assert_eq!(service.take().await.query("title").unwrap(), "bob");
    bob.say("ops", "ann, another room").await;
    assert_eq!(service.take().await.text, "ann, another room");
    assert!(!service.has_connection());
}

#[tokio::test]
async fn what_ann_has_seen_or_read_on_another_device_is_not_pushed() {
    let mut scene = Scene::new(WHEN_AWAY).await;
    for kind in ["read", "seen"] {
        let sent = scene.bob.say("ops", "ann, look").await;
        accepted(&mut scene.ann, up_to(kind, &sent)).await;
    }
    for text in ["ann, one", "ann, two", "ann, three"] {
        scene.bob.say("ops", text).await;
    }
    go_away(&mut scene.ann).await;
    assert_eq!(scene.service.take().await.text, "ann, three\nand 2 more");
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn a_connection_that_shows_no_sign_of_ann_only_delays_the_push() {
    let mut scene = Scene::new("idle=0,active=300,settle=0").await;
    let written = std::time::Instant::now();
    scene.bob.say("ops", "ann, are you there?").await;
    scene.service.take().await;
    assert!(written.elapsed().as_millis() >= 300);
}

#[tokio::test]
async fn nothing_is_sent_after_a_deletion_an_expulsion_or_the_phones_sign_out() {
    let mut scene = Scene::new(WHEN_AWAY).await;
    let mut phone = sign_in(&scene.node, json!({"name": "ann", "password": PASSWORD})).await;
    add_topic(&mut phone, &scene.service.url("phone")).await;
    let bob = &mut scene.bob;
    room_with(bob, &["ann"]).await;
    bob.say(LEADS, "ann, the budget").await;
    let mistake = bob.say("ops", "ann, oops").await;
    bob.say("ops", "ann, this stays").await;

    accepted(
        bob,
        json!({"type": "delete", "room": "ops", "id": mistake["id"]}),
    )
    .await;
    accepted(
        bob,
        json!({"type": "member", "room": LEADS, "user": "ann", "on": false}),
    )
    .await;
    accepted(&mut scene.ann, json!({"type": "sign_out", "others": true})).await;
    go_away(&mut scene.ann).await;

    let push = scene.service.take().await;
    assert_eq!(
        (push.topic(), push.text.as_str()),
        ("ann", "ann, this stays")
    );
    scene.assert_nothing_is_pushed().await;
    assert_eq!(
        notify(&mut scene.ann, json!({})).await["targets"]
            .as_array()
            .unwrap()
            .len(),
        1
    );
}

#[tokio::test]
async fn ntfy_learns_neither_label_author_nor_text_of_a_private_room() {
    let Scene { service, bob, .. } = &mut Scene::new(AT_ONCE).await;
    room_with(bob, &["ann"]).await;
    bob.say(LEADS, "ann, the budget").await;
    let push = service.take().await;
    assert_eq!(push.text, "New message");
    assert_eq!(
        push.url.query(),
        Some("click=https%3A%2F%2Fchat.example%2F")
    );
}

#[tokio::test]
async fn a_restart_sends_what_was_waiting_but_nothing_from_before_the_target() {
    let mut scene = Scene::new(WHEN_AWAY).await;
    scene.bob.say("ops", "ann, before the tablet").await;
    add_topic(&mut scene.ann, &scene.service.url("tablet")).await;
    scene.restart(&options(AT_ONCE)).await;
    let push = scene.service.take().await;
    assert_eq!(
        (push.topic(), push.text.as_str()),
        ("ann", "ann, before the tablet")
    );
    scene.bob.say("ops", "ann, for both").await;
    for _ in 0..2 {
        assert_eq!(scene.service.take().await.text, "ann, for both");
    }
}

#[tokio::test]
async fn an_edit_notifies_the_person_whom_it_adds_once() {
    let mut scene = Scene::new(AT_ONCE).await;
    let sent = scene.bob.say("ops", "@amn the queue is stuck").await;
    let edit = |text| json!({"type": "edit", "room": "ops", "id": sent["id"], "text": text});
    accepted(&mut scene.bob, edit("@ann the queue is stuck")).await;
    scene.service.take().await;
    for text in ["the queue is stuck", "@ann the queue is full"] {
        accepted(&mut scene.bob, edit(text)).await;
    }
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn an_apps_edit_notifies_nobody() {
    let mut scene = Scene::new(AT_ONCE).await;
    let app = accepted(
        &mut scene.bob,
        json!({"type": "app", "name": "ci", "rooms": ["ops"]}),
    )
    .await;
    let mut app = sign_in(&scene.node, json!({"token": app["token"]})).await;
    let sent = app.say("ops", "the build runs").await;
    accepted(
        &mut app,
        json!({"type": "edit", "room": "ops", "id": sent["id"], "text": "@ann it has failed"}),
    )
    .await;
    scene.assert_nothing_is_pushed().await;
}

#[tokio::test]
async fn the_author_is_warned_that_a_full_name_has_notified_somebody_else() {
    let mut scene = Scene::new(AT_ONCE).await;
    let mut other = member(&scene.node, "ann.berg").await;
    accepted(
        &mut other,
        json!({"type": "profile", "full_name": "Ann Berg"}),
    )
    .await;
    let sent = scene.bob.say("ops", "@Ann Berg look").await;
    let told = accepted(
        &mut scene.bob,
        json!({"type": "uncalled", "id": sent["id"]}),
    )
    .await;
    let text =
        "@Ann Berg notified @ann, because a mention ends at the space. Did you mean @ann.berg?";
    assert_eq!(
        told["words"],
        json!([{"word": "Ann Berg", "likely": "ann.berg", "text": text}])
    );
}
