//! Copies of files in other rooms, and the warning of links that a room's readers cannot open.

use serde_json::{Value, json};

use super::{Chat, address_in, bearer, curl};
use crate::people_support::room_with;
use crate::support::Client;

/// Returns a user who has sent a file to her private room `&leads`, the message's id, and the file's address.
async fn with_private_file(chat: &Chat) -> (Client, Value, String) {
    let mut ann = chat.user("ann").await;
    room_with(&mut ann, &[]).await;
    let target = "plan.txt?room=%26leads&send=true";
    let sent = chat
        .put(target, b"the plan", &["-H", &bearer(&ann)])
        .frames()
        .remove(1);
    (ann, sent["id"].clone(), address_in(&sent["file"]["link"]))
}

fn copy_target(address: &str) -> String {
    let (_, path) = address.split_once("/files/").unwrap();
    let (key, _) = path.rsplit_once('/').unwrap();
    format!("x?room=ops&send=true&copy={key}")
}

#[tokio::test]
async fn a_copy_opens_for_the_other_room_and_outlives_its_original() {
    let chat = Chat::start(&[]);
    let (mut ann, id, original) = with_private_file(&chat).await;
    let sent = chat.put(&copy_target(&original), b"", &["-H", &bearer(&ann)]);
    let copy = address_in(&sent.frames()[1]["file"]["link"]);
    ann.join("&leads").await;
    ann.request(json!({"type": "delete", "room": "&leads", "id": id}))
        .await;
    assert_eq!(curl(&[&original, "-H", &bearer(&ann)]).status, 404);
    assert!(copy.ends_with("/plan.txt"), "{copy}");
    assert_eq!(curl(&[&copy]).body, b"the plan");
}

#[tokio::test]
async fn only_a_reader_of_a_file_can_copy_it() {
    let chat = Chat::start(&[]);
    let (_ann, _, original) = with_private_file(&chat).await;
    let bob = bearer(&chat.user("bob").await);
    assert_eq!(
        chat.put(&copy_target(&original), b"", &["-H", &bob]).status,
        404
    );
}

#[tokio::test]
async fn a_sender_learns_whether_a_room_can_open_a_link() {
    let chat = Chat::start(&[]);
    let (ann, _, private) = with_private_file(&chat).await;
    let (open, _bob) = (chat.post("a.txt", b"a"), chat.user("bob").await);
    for (address, room, status) in [
        (&private, "ops", 403),
        (&private, "@bob", 403),
        (&private, "%26leads", 204),
        (&open, "%26leads", 204),
        (&open, "lobby", 204),
    ] {
        let url = format!("{address}?readers={room}");
        assert_eq!(
            curl(&["-I", &url, "-H", &bearer(&ann)]).status,
            status,
            "{url}"
        );
    }
}
