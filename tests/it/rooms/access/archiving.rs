//! An archived room can be read and searched, and nothing else.

use super::*;
use crate::support::cluster::{cut_link, linked_pair, wait_until};
use crate::support::people::{at_shell, mend};
use crate::support::web::{bridge_to, request};

#[tokio::test]
async fn an_archived_room_is_out_of_the_lists_and_comes_back_with_its_members() {
    let (node, mut olga) = chat_with(&["launch"]).await;
    let mut bob = ranked(&node, "bob", "member").await;
    bob.join("launch").await;
    let id = &olga.say("launch", "it has shipped").await["id"];
    assert_eq!(
        accepted(&mut olga, archive("launch")).await["archived"],
        true
    );
    assert_eq!(bob.next("room_state").await["archived"], true);
    for request in ["rooms", "list_rooms", "unread"] {
        assert_eq!(listed(&mut bob, request).await, ["lobby"], "{request}");
    }
    assert_eq!(listed(&mut bob, "archived_rooms").await, ["launch"]);
    for mut write in [
        json!({"type": "send", "text": "more"}),
        json!({"type": "edit", "id": id, "text": "more"}),
        json!({"type": "react", "id": id, "emoji": "🎉", "on": true}),
        json!({"type": "topic", "topic": "more"}),
        json!({"type": "unpin", "id": id}),
        json!({"type": "urgent", "id": id}),
        json!({"type": "remove_room"}),
    ] {
        write["room"] = json!("launch");
        assert_refused(
            &olga.request(write).await,
            "forbidden",
            "launch is archived",
        );
    }

    // Bob's client closes the room, and Carol only has a look.
    accepted(&mut bob, json!({"type": "leave", "room": "launch"})).await;
    let mut carol = ranked(&node, "carol", "member").await;
    wait_until("the search finds the message", async || {
        texts(
            &carol
                .request(json!({"type": "find", "query": "shipped"}))
                .await,
        ) == ["it has shipped"]
    })
    .await;
    assert_eq!(texts(&carol.join("launch").await), ["it has shipped"]);
    accepted(&mut carol, json!({"type": "leave", "room": "launch"})).await;
    accepted(
        &mut olga,
        json!({"type": "archive_room", "room": "launch", "on": false}),
    )
    .await;
    let unread = &accepted(&mut bob, json!({"type": "unread"})).await["rooms"][0];
    assert_eq!(
        (&unread["membership"], &unread["count"]),
        (&json!("member"), &json!(1))
    );
    assert_eq!(listed(&mut carol, "unread").await, ["lobby"]);
    olga.say("launch", "version two").await;
    assert!(
        audit_log(&mut olga)
            .await
            .contains("olga unarchived launch\nolga archived launch")
    );
}

#[tokio::test]
async fn archiving_first_names_the_webhooks_and_their_senders_are_told_why() {
    let (node, mut olga) = chat_with(&["launch"]).await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let hook = accepted(
        &mut olga,
        json!({"type": "app", "name": "ci", "rooms": ["launch"]}),
    )
    .await;
    let path = format!("POST /hook/{}", hook["token"].as_str().unwrap());
    let post = async |text: &str| {
        request(
            bridge.address,
            &path,
            &[],
            &json!({"text": text}).to_string(),
        )
        .await
    };
    let asked = accepted(&mut olga, archive("launch")).await;
    assert_eq!(
        (&asked["archived"], &asked["webhooks"]),
        (&json!(false), &json!(["ci"]))
    );
    assert_eq!(post("green").await.status, 200);
    accepted(
        &mut olga,
        json!({"type": "archive_room", "room": "launch", "confirm": true}),
    )
    .await;
    let refused = post("red").await;
    assert_eq!(refused.status, 403);
    assert!(String::from_utf8_lossy(&refused.body).contains("launch is archived"));
}

#[tokio::test]
async fn an_archived_private_room_is_listed_only_for_its_members() {
    let (node, mut olga) = chat_with(&[]).await;
    let mut ann = ranked(&node, "ann", "member").await;
    room_with(&mut ann, &[]).await;
    accepted(&mut ann, archive(LEADS)).await;
    assert_eq!(listed(&mut ann, "archived_rooms").await, [LEADS]);
    assert_eq!(listed(&mut olga, "archived_rooms").await, [""; 0]);
}

#[tokio::test]
async fn a_message_that_a_cut_off_node_has_acknowledged_stays() {
    let (one, two) = linked_pair().await;
    let data = &one.node.shared().config.data;
    let mut ann = one.user_in("ann", "lanuch").await;
    at_shell(data, rename("lanuch", "launch")).await;
    let mut bob = two.user_in("bob", "launch").await;
    cut_link(&one, &two).await;
    assert_eq!(at_shell(data, archive("launch")).await["archived"], true);
    bob.say("launch", "one last thing").await;
    mend(&one, &two).await;
    hear(&mut ann, "one last thing").await;
    let late = json!({"type": "send", "room": "launch", "text": "and another"});
    assert_eq!(bob.error_code(late).await, "forbidden");
}
