//! The bytes of a file go with its link.

use std::time::{Duration, SystemTime};

use chat_protocol::time::DAY;
use image::ImageFormat;
use serde_json::json;

use super::{at_node, image, stored_in};
use crate::support::TestNode;
use crate::support::cluster::{linked_pair, wait_until};
use crate::support::people::{accepted, at_shell, data, node_in_the_past};

#[tokio::test]
async fn a_deleted_file_and_its_preview_leave_a_node_that_was_down() {
    let (one, two) = linked_pair().await;
    let mut ann = one.user_in("ann", "ops").await;
    let picture = image(ImageFormat::Png, 20, 20);
    let file = at_node::post(one.node.listen, &mut ann, "ops", "a", &picture).await;
    let folders = [&one, &two].map(|node| node.node.shared().config.data.clone());
    let counts = || folders.each_ref().map(|data| stored_in(data).len());
    for node in [&one, &two] {
        at_node::get(node.node.listen, &format!("{}?preview", file.path)).await;
    }
    assert_eq!(counts(), [2, 2]);
    let two = two.stop().await;
    accepted(
        &mut ann,
        json!({"type": "delete", "room": "ops", "id": file.id}),
    )
    .await;
    assert_eq!(at_node::get(one.node.listen, &file.path).await.status, 401);
    let _two = two.start(&[&one]).await;
    wait_until("both disks are empty", async || counts() == [0, 0]).await;
}

#[tokio::test]
async fn an_edit_removes_only_the_file_whose_link_it_drops() {
    let node = TestNode::start().await;
    let address = node.node.listen;
    let mut ann = node.user_in("ann", "ops").await;
    let kept = at_node::post(address, &mut ann, "ops", "a", b"kept").await;
    let dropped = at_node::post(address, &mut ann, "ops", "b", b"dropped").await;
    for file in [&kept, &dropped] {
        let text = format!("better words\n{}", kept.link);
        let edit = json!({"type": "edit", "room": "ops", "id": file.id, "text": text});
        accepted(&mut ann, edit).await;
    }
    wait_until("one file is left", async || {
        stored_in(data(&node)).len() == 1
    })
    .await;
    assert_eq!(at_node::get(address, &kept.path).await.body, b"kept");
    node.stop().await;
}

#[tokio::test]
async fn the_files_of_an_erased_person_go() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "ops").await;
    at_node::post(node.node.listen, &mut bob, "ops", "a", b"sent").await;
    at_node::put(node.node.listen, &bob, "ops", "b", b"never sent").await;
    let erase = json!({"type": "erase", "user": "bob", "confirm": true});
    at_shell(data(&node), erase).await;
    wait_until("the files are gone", async || {
        stored_in(data(&node)).is_empty()
    })
    .await;
    node.stop().await;
}

#[tokio::test]
async fn a_file_expires_with_its_message() {
    let node = node_in_the_past(10 * DAY).await;
    let mut ann = node.user_in("ann", "ops").await;
    at_node::post(node.node.listen, &mut ann, "ops", "old", b"old").await;
    let node = node.restart().await;
    let mut bob = node.user_in("bob", "ops").await;
    let fresh = at_node::post(node.node.listen, &mut bob, "ops", "new", b"new").await;
    let limit = json!({"type": "retention", "room": "ops", "days": 7, "now": true});
    assert_eq!(at_shell(data(&node), limit).await["days"], 7);
    wait_until("one file is left", async || {
        stored_in(data(&node)).len() == 1
    })
    .await;
    assert_eq!(
        at_node::get(node.node.listen, &fresh.path).await.body,
        b"new"
    );
    node.stop().await;
}

#[tokio::test]
async fn an_upload_without_a_message_goes_after_seven_days() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "ops").await;
    at_node::post(node.node.listen, &mut ann, "ops", "sent", b"8").await;
    for days in ["6", "8"] {
        at_node::put(node.node.listen, &ann, "ops", days, days.as_bytes()).await;
    }
    for path in stored_in(data(&node)) {
        let days: u64 = std::fs::read_to_string(&path).unwrap().parse().unwrap();
        let then = SystemTime::now() - Duration::from_secs(days * 24 * 3600);
        std::fs::File::open(path)
            .unwrap()
            .set_modified(then)
            .unwrap();
    }
    let node = node.restart().await;
    wait_until("two files are left", async || {
        stored_in(data(&node)).len() == 2
    })
    .await;
    let left = format!("{:?}", stored_in(data(&node)));
    assert!(left.contains(".sent/") && left.contains(".6/"), "{left}");
    node.stop().await;
}
