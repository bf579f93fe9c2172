//! Copies of files in other rooms, and the warning of links that a room's readers cannot open.

use serde_json::{Value, json};

use super::{Chat, address_in, bearer, bearer_of, curl, start_chat};
use crate::support::Client;
use crate::support::people::{PASSWORD, accepted, at_shell, promote, room_with};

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
    let chat = start_chat(&[]);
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
    let chat = start_chat(&[]);
    let (_ann, _, original) = with_private_file(&chat).await;
    let bob = bearer(&chat.user("bob").await);
    assert_eq!(
        chat.put(&copy_target(&original), b"", &["-H", &bob]).status,
        404
    );
}

#[tokio::test]
async fn a_sender_learns_whether_a_room_can_open_a_link() {
    let chat = start_chat(&[]);
    let (ann, _, private) = with_private_file(&chat).await;
    let open = chat.post("a.txt", b"a");
    let _bob = chat.user("bob").await;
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

#[tokio::test]
async fn a_copy_counts_towards_the_quota() {
    let chat = start_chat(&["--files-per-day", "100KiB"]);
    let target = copy_target(&chat.post("a.txt", &[b'a'; 60 << 10]));
    let ann = bearer(&chat.user("ann").await);
    assert_eq!(chat.put(&target, b"", &["-H", &ann]).status, 429);
}

#[tokio::test]
async fn an_app_copies_only_what_it_reads_and_asks_only_about_its_rooms() {
    let chat = start_chat(&[]);
    let file = chat.post("a.txt", b"a");
    let app = async |name: &str, read: bool| {
        let app = json!({"type": "app", "name": name, "rooms": ["ops"], "read": read});
        bearer_of(&at_shell(&chat.data(), app).await)
    };
    let reader = app("reader", true).await;
    let writer = app("writer", false).await;
    let copied = chat.put(&copy_target(&file), b"", &["-H", &writer]);
    assert_eq!(copied.status, 404);
    let ask = |room: &str| curl(&["-I", &format!("{file}?readers={room}"), "-H", &reader]).status;
    assert_eq!(["ops", "lobby"].map(ask), [204, 404]);
}

#[tokio::test]
async fn an_external_member_counts_as_a_reader_until_their_removal() {
    let chat = start_chat(&[]);
    let file = chat.post("a.txt", b"a");
    let mut olga = chat.user("olga").await;
    promote(&chat.data(), &mut olga, "olga", "owner").await;
    let node = chat.node.address().parse().unwrap();
    let mut olga = Client::connect(node).await;
    let mut cleo = Client::connect(node).await;
    olga.user_join(json!({"name": "olga", "password": PASSWORD}))
        .await;
    accepted(&mut olga, json!({"type": "access", "access": "closed"})).await;
    olga.join("design").await;
    olga.say("design", "welcome").await;
    let invite = json!({"type": "invite_external", "rooms": ["design"]});
    let ticket = &accepted(&mut olga, invite).await["ticket"]["ticket"];
    cleo.user_join(json!({"ticket": ticket, "name": "cleo", "password": PASSWORD}))
        .await;
    let url = format!("{file}?readers=design");
    let ask = |who: &Client| curl(&["-I", &url, "-H", &bearer(who)]).status;
    assert_eq!([ask(&olga), ask(&cleo)], [403, 404]);
    accepted(&mut olga, json!({"type": "remove", "user": "cleo"})).await;
    assert_eq!(ask(&olga), 204);
}
