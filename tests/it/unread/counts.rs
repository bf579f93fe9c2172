//! Tests the node's counts of unread messages.

use serde_json::{Value, json};

use crate::support::cluster::{linked_pair, wait_until};
use crate::support::people::{accepted, promote, ranked};
use crate::support::unread::{counts, entry, read_up_to};
use crate::support::{TestNode, fill};

#[tokio::test]
async fn a_room_that_was_joined_while_the_chat_was_empty_counts_everything() {
    let node = TestNode::start().await;
    for room in ["lobby", "design"] {
        let mut ann = node.user_in(&format!("ann-{room}"), room).await;
        let mut bob = node.user_in(&format!("bob-{room}"), room).await;
        let first = bob.say(room, "first draft").await;
        bob.say(room, &format!("@ann-{room} please look")).await;
        let mut later = node.connect().await;
        later
            .user_join(json!({"token": ann.session["token"]}))
            .await;
        later.join(room).await;
        assert_eq!(counts(&mut later, room).await, (2, 1));
        assert_eq!(entry(&mut ann, room).await["first"]["id"], first["id"]);
    }
}

#[tokio::test]
async fn what_was_written_before_somebody_joined_is_not_unread() {
    let node = TestNode::start().await;
    for room in ["lobby", "dev"] {
        fill(&node.node, room, 0..3).await;
        let mut ann = node.user_in(&format!("ann-{room}"), room).await;
        assert_eq!(counts(&mut ann, room).await, (0, 0));
    }
}

#[tokio::test]
async fn own_and_deleted_messages_are_not_unread_and_an_edit_changes_the_mentions() {
    let node = TestNode::start().await;
    let mut uma = node.user_in("uma", "dev").await;
    let mut ben = node.user_in("ben", "dev").await;
    uma.say("dev", "uma here").await;
    let gone = ben.say("dev", "uma!").await;
    let hey = ben.say("dev", "hey").await;
    accepted(
        &mut ben,
        json!({"type": "delete", "room": "dev", "id": gone["id"]}),
    )
    .await;
    for (text, mentions) in [("hey @uma", 1), ("hey `@uma`", 0)] {
        accepted(
            &mut ben,
            json!({"type": "edit", "room": "dev", "id": hey["id"], "text": text}),
        )
        .await;
        assert_eq!(counts(&mut uma, "dev").await, (1, mentions));
    }
    let rooms = accepted(&mut uma, json!({"type": "rooms"})).await;
    assert_eq!(rooms["rooms"][0]["unread"], 1);
}

#[tokio::test]
async fn counting_stops_at_a_thousand_but_a_later_mention_is_found() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "dev").await;
    let mut bob = node.user_in("bob", "dev").await;
    fill(&node.node, "dev", 0..1_001).await;
    bob.say("dev", "@ann at last").await;
    assert_eq!(counts(&mut ann, "dev").await, (1_000, 1));
}

#[tokio::test]
async fn a_message_is_marked_as_unread_on_all_devices_until_the_room_is_read_again() {
    let (one, two) = linked_pair().await;
    let mut laptop = one.user_in("ann", "dev").await;
    let mut bob = one.user_in("bob", "dev").await;
    let mut phone = two.connect().await;
    phone
        .user_join(json!({"token": laptop.session["token"]}))
        .await;
    bob.say("dev", "one").await;
    let second = bob.say("dev", "two").await;
    let third = bob.say("dev", "three").await;
    read_up_to(&mut laptop, "dev", &third).await;
    counts(&mut phone, "dev").await;

    accepted(
        &mut laptop,
        json!({"type": "mark_unread", "room": "dev", "id": second["id"]}),
    )
    .await;
    assert_eq!(phone.next("unread_changed").await["room"], "dev");
    wait_until("the phone shows the mark", async || {
        let entry = entry(&mut phone, "dev").await;
        entry["count"] == 2 && entry["first"]["id"] == second["id"]
    })
    .await;

    read_up_to(&mut laptop, "dev", &third).await;
    wait_until("the mark is gone", async || {
        counts(&mut phone, "dev").await == (0, 0)
    })
    .await;
}

#[tokio::test]
async fn marking_everything_as_read_does_not_join_the_room_of_a_mention() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "dev").await;
    let mut bob = node.user_in("bob", "dev").await;
    bob.join("ops").await;
    for room in ["dev", "ops", "@ann"] {
        bob.say(room, "@ann look").await;
    }
    accepted(&mut ann, json!({"type": "mark_read"})).await;
    for room in ["dev", "@bob"] {
        assert_eq!(counts(&mut ann, room).await, (0, 0));
    }
    assert_eq!(entry(&mut ann, "ops").await, Value::Null);
}

#[tokio::test]
async fn keywords_and_ignored_people_follow_a_member_to_another_node_and_through_a_new_name() {
    let (one, two) = linked_pair().await;
    let data = &one.node.shared().config.data;
    let mut uma = one.user_in("uma", "dev").await;
    let mut cal = one.user_in("cal", "dev").await;
    promote(data, &mut uma, "uma", "member").await;
    promote(data, &mut cal, "cal", "member").await;
    assert_eq!(
        accepted(&mut uma, json!({"type": "notify"})).await["stored"],
        false
    );
    accepted(&mut uma, json!({"type": "notify", "words": ["oncall"]})).await;
    accepted(&mut uma, json!({"type": "notify", "ignore": ["cal"]})).await;
    accepted(&mut cal, json!({"type": "nick", "name": "cal3"})).await;
    cal.say("dev", "@uma").await;
    one.user_in("bob", "dev")
        .await
        .say("dev", "who is OnCall?")
        .await;

    let mut phone = two.connect().await;
    phone
        .user_join(json!({"name": "uma", "password": crate::support::people::PASSWORD}))
        .await;
    wait_until("n2 counts by the settings", async || {
        counts(&mut phone, "dev").await == (1, 1)
    })
    .await;
    let settings = accepted(&mut phone, json!({"type": "notify"})).await;
    assert_eq!(settings["words"], json!(["oncall"]));
    assert_eq!(
        settings["ignore"],
        json!([{"name": "cal3", "uid": cal.uid()}])
    );
}

#[tokio::test]
async fn a_guest_sends_keywords_and_ignored_people_with_the_request() {
    let node = TestNode::start().await;
    let mut dora = node.user_in("dora", "dev").await;
    node.user_in("bob", "dev").await.say("dev", "oncall?").await;
    node.user_in("spam", "dev").await.say("dev", "dora").await;
    assert_eq!(
        dora.error_code(json!({"type": "notify", "words": ["oncall"]}))
            .await,
        "forbidden"
    );
    let ask = json!({"type": "unread", "room": "dev", "words": ["oncall"], "ignore": ["Spam"]});
    let room = &accepted(&mut dora, ask).await["rooms"][0];
    assert_eq!((&room["count"], &room["mentions"]), (&json!(1), &json!(1)));
}

#[tokio::test]
async fn a_setting_past_its_limit_is_refused_and_changes_nothing() {
    let node = TestNode::start().await;
    let mut ann = ranked(&node, "ann", "member").await;
    let words = |count: usize| Vec::from_iter((0..count).map(|n| format!("word{n}")));
    accepted(&mut ann, json!({"type": "notify", "words": words(20)})).await;
    for (request, code) in [
        (json!({"type": "notify", "words": words(21)}), "bad_frame"),
        (
            json!({"type": "notify", "words": ["x".repeat(65)]}),
            "text_too_long",
        ),
        (
            json!({"type": "notify", "words": [], "ignore": words(201)}),
            "bad_frame",
        ),
        (
            json!({"type": "notify", "words": [], "ignore": ["nobody"]}),
            "no_such_user",
        ),
        (
            json!({"type": "profile", "full_name": "x".repeat(65)}),
            "text_too_long",
        ),
        (
            json!({"type": "profile", "status": "x".repeat(101)}),
            "text_too_long",
        ),
        (
            json!({"type": "profile", "status": "two\nlines"}),
            "bad_frame",
        ),
    ] {
        assert_eq!(ann.error_code(request).await, code);
    }
    assert_eq!(
        accepted(&mut ann, json!({"type": "notify"})).await["words"],
        json!(words(20))
    );
}
