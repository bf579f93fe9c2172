//! Tests that clients of a large chat can load people and rooms on demand, and that the whole lists stay whole.

use chat_protocol::RoomName;
use chat_protocol::fact::Author;
use chat_protocol::soft::SoftRow;
use serde_json::{Value, json};

use crate::support::people::{accepted, ranked};
use crate::support::web::{Browser, bridge_to};
use crate::support::{Client, TestNode};

/// More than one page.
const MANY: usize = 2_100;

/// Returns a node with many members and rooms, and its owner in the lobby.
async fn large_chat() -> (TestNode, Client) {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    olga.join("lobby").await;
    let members = (0..MANY).flat_map(|at| {
        [
            json!({"kind": "password", "uid": format!("member{at}"), "hash": "unusable"}),
            json!({"kind": "name", "uid": format!("member{at}"), "name": format!("person{at}")}),
        ]
    });
    let shared = node.node.shared();
    let changes = serde_json::from_value(members.collect()).unwrap();
    shared.decide(Author::Machine, "", changes).await.unwrap();
    let room = |at| SoftRow::Room {
        room: RoomName::parse(&format!("room{at}")).unwrap(),
    };
    shared
        .store
        .merge_soft((0..MANY).map(room).collect())
        .await
        .unwrap();
    (node, olga)
}

/// Returns the names on all pages, and whether the list is partial.
async fn list(client: &mut Client, mut request: Value) -> (Vec<String>, bool) {
    let mut names = Vec::new();
    loop {
        let page = accepted(client, request.clone()).await;
        let entries = ["people", "members", "rooms"]
            .iter()
            .find_map(|field| page[field].as_array())
            .unwrap();
        names.extend(entries.iter().map(|it| {
            it["name"]
                .as_str()
                .or(it["room"].as_str())
                .unwrap()
                .to_owned()
        }));
        if page["next"].is_null() {
            return (names, page["partial"] == true);
        }
        request["after"] = page["next"].clone();
    }
}

#[tokio::test]
async fn whole_lists_have_each_entry_once_and_bounded_ones_have_what_is_the_users() {
    let (_node, mut olga) = large_chat().await;
    olga.join("room999").await;
    for (room, name) in [("room0", "zebra"), ("room998", "apple")] {
        accepted(
            &mut olga,
            json!({"type": "rename_room", "room": room, "name": name}),
        )
        .await;
    }
    for (mut request, own) in [
        (json!({"type": "directory"}), "olga"),
        (json!({"type": "room_members", "room": "lobby"}), "person0"),
        (json!({"type": "browse_rooms", "counts": "none"}), "room999"),
    ] {
        let (mut all, is_partial) = list(&mut olga, request.clone()).await;
        all.sort();
        assert!(all.is_sorted_by(|one, next| one < next), "{request}");
        assert_eq!((all.len(), is_partial), (MANY + 1, false), "{request}");
        request["bounded"] = json!(true);
        let (some, is_partial) = list(&mut olga, request).await;
        assert!(
            is_partial && some.len() < 110 && some.iter().any(|it| it == own),
            "{some:?}"
        );
    }
}

#[tokio::test]
async fn a_bounded_list_of_500_rooms_is_whole_however_many_are_archived_or_removed() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    olga.join("lobby").await;
    let room = |at| SoftRow::Room {
        room: RoomName::parse(&format!("room{at}")).unwrap(),
    };
    let store = &node.node.shared().store;
    store
        .merge_soft((0..502).map(room).collect())
        .await
        .unwrap();
    accepted(&mut olga, json!({"type": "remove_room", "room": "room1"})).await;
    accepted(
        &mut olga,
        json!({"type": "archive_room", "room": "room2", "confirm": true}),
    )
    .await;
    let bounded = json!({"type": "browse_rooms", "counts": "none", "bounded": true});
    let (of_501, is_partial) = list(&mut olga, bounded.clone()).await;
    assert_eq!((of_501.len(), is_partial), (100, true));

    accepted(&mut olga, json!({"type": "remove_room", "room": "room3"})).await;
    let (of_500, is_partial) = list(&mut olga, bounded).await;
    assert_eq!((of_500.len(), is_partial), (500, false));
}

#[tokio::test]
async fn a_prefix_finds_the_present_names_of_people_and_rooms() {
    let (node, mut olga) = large_chat().await;
    let _guest = node.user_in("gil.muller", "lobby").await;
    for full_name in ["Olga Former", "Olga Müller"] {
        accepted(
            &mut olga,
            json!({"type": "profile", "full_name": full_name}),
        )
        .await;
    }
    accepted(&mut olga, json!({"type": "ban", "user": "person777"})).await;
    for (kind, prefix, expected) in [
        ("directory", "MUL", vec!["olga", "gil.muller"]),
        ("directory", "former", vec![]),
        ("directory", "person776", vec!["person776"]),
        ("directory", "person777", vec![]),
        ("browse_rooms", "Room776", vec!["room776"]),
    ] {
        assert_eq!(
            list(
                &mut olga,
                json!({"type": kind, "counts": "none", "prefix": prefix})
            )
            .await
            .0,
            expected
        );
    }
    let (first, is_partial) = list(&mut olga, json!({"type": "directory", "prefix": "p"})).await;
    assert_eq!((first.len(), is_partial), (50, true));
}

#[tokio::test]
async fn an_external_member_learns_neither_names_nor_the_size_of_the_chat() {
    let (node, mut olga) = large_chat().await;
    let mut cleo = ranked(&node, "cleo", "member").await;
    accepted(&mut olga, json!({"type": "access", "access": "closed"})).await;
    accepted(
        &mut olga,
        json!({"type": "set_external", "user": "cleo", "add": ["room999"]}),
    )
    .await;
    for (request, expected) in [
        (json!({"type": "directory", "bounded": true}), vec!["cleo"]),
        (json!({"type": "directory", "prefix": "p"}), vec![]),
        (
            json!({"type": "find_users", "users": ["person5"], "watch": true}),
            vec![],
        ),
        (
            json!({"type": "browse_rooms", "counts": "none", "bounded": true}),
            vec!["room999"],
        ),
        (
            json!({"type": "browse_rooms", "counts": "none", "prefix": "r"}),
            vec!["room999"],
        ),
    ] {
        let (names, is_partial) = list(&mut cleo, request).await;
        assert!(names == expected && !is_partial, "{names:?}");
    }
    let (first, _) = list(&mut olga, json!({"type": "directory", "bounded": true})).await;
    assert!(
        first.iter().any(|it| it == "cleo"),
        "every client can mark her"
    );
}

#[tokio::test]
async fn in_a_crowded_room_a_watching_client_hears_only_of_the_people_whom_it_shows() {
    let (node, mut olga) = large_chat().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let mut crowd = Vec::new();
    for at in 0..505 {
        crowd.push(node.user_in(&format!("guest{at}"), "lobby").await);
    }
    let mut browser = Browser::user_in(bridge.address, "paula", "lobby").await;
    for request in [
        json!({"type": "directory", "bounded": true}),
        json!({"type": "find_users", "users": ["guest1"], "watch": true}),
    ] {
        accepted(&mut olga, request.clone()).await;
        browser.request(request).await;
    }
    let shown = crowd[1].uid();
    crowd.drain(..2);

    let has_left = |frame: &Value| {
        frame["left"]
            .as_array()
            .is_some_and(|left| left.contains(&json!(shown)))
    };
    crowd[0]
        .next_where("a simple client's notice", has_left)
        .await;
    let ends = |frame: &Value| {
        assert!(
            frame["left"].is_null()
                && frame["people"]
                    .as_array()
                    .is_none_or(|it| it.iter().all(|it| it["name"] != "guest0")),
            "{frame}"
        );
        frame["people"][0]["uid"] == shown && frame["people"][0]["presence"] == "offline"
    };
    olga.next_where("the shown person", ends).await;
    browser.next_where("the shown person", ends).await;
}
