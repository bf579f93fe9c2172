//! `ssh HOST` is the terminal client.

use image::{Rgb, RgbImage};

use super::support::{Person, assert_signed_in_as, node_and_bridge, quit};
use crate::support::cluster::wait_until;
use crate::support::programs::path_str;
use crate::support::web::{Browser, get};

#[tokio::test(flavor = "multi_thread")]
async fn a_stranger_writes_resizes_and_quits_and_comes_back_as_the_same_guest() {
    let (_node, bridge) = node_and_bridge().await;
    let mut browser = Browser::user_in(bridge.web, "bea", "lobby").await;
    let sam = Person::new("sam", &bridge).await;
    let mut terminal = sam.open(&bridge);
    terminal.wait_for_text("● sam");
    terminal.say("hello 日本語");
    let first = browser
        .next_where("hello", |frame| frame["text"] == "hello 日本語")
        .await;
    assert_eq!(first["from"], "sam");
    terminal.resize(160, 40);
    // If the signal comes just before `ssh` sleeps, it reports the new size only when something wakes it.
    terminal.press("half a thought");
    terminal.wait_for_cells("the list of people at the new edge", |screen| {
        screen.rows(120, 40).any(|row| row.contains("bea"))
    });
    terminal.wait_for_text("half a thought");
    quit(terminal);

    let mut terminal = sam.open(&bridge);
    terminal.wait_for_text("half a thought");
    terminal.say(", and its end");
    let text = "half a thought, and its end";
    let second = browser
        .next_where(text, |frame| frame["text"] == text)
        .await;
    assert!(first["uid"].is_string() && second["uid"] == first["uid"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_person_without_a_usable_key_is_told_why_gets_in_and_leaves_no_folder() {
    let (_node, bridge) = node_and_bridge().await;
    for (name, kind, why) in [
        ("nokey", None, "no usable key"),
        ("weak", Some("rsa -b 1024"), "RSA needs 2,048"),
    ] {
        let mut person = Person::without_key(name, &bridge).await;
        kind.into_iter().for_each(|kind| person.add_first_key(kind));
        person
            .run(&bridge, &["tail", "lobby"])
            .assert_error(1, &[why, "ssh-keygen"]);
        let mut terminal = person.open(&bridge);
        if kind.is_some() {
            terminal.wait_for_text(why);
        }
        assert_signed_in_as(&mut terminal, name);
        quit(terminal);
    }
    assert_eq!((bridge.key_folders(), bridge.temporary_folders()), (0, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_theme_stays_for_the_next_visit() {
    let (_node, bridge) = node_and_bridge().await;
    let sam = Person::new("sam", &bridge).await;
    for command in ["/theme light", "/theme"] {
        let mut terminal = sam.open(&bridge);
        terminal.wait_for_text("● sam");
        terminal.say(command);
        terminal.wait_for_text("the theme is light");
        quit(terminal);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_connection_ends_the_process_and_keeps_the_draft() {
    let (_node, bridge) = node_and_bridge().await;
    let sam = Person::guest("sam", &bridge).await;
    let mut terminal = sam.open(&bridge);
    terminal.wait_for_text("● sam");
    terminal.press("half a thought");
    terminal.wait_for_text("half a thought");
    terminal.signal("KILL");
    wait_until("the session has ended", async || {
        bridge.has_sessions(0).await
    })
    .await;
    sam.open(&bridge).wait_for_text("half a thought");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bridge_that_stops_restores_the_terminal_and_says_why() {
    let (_node, mut bridge) = node_and_bridge().await;
    let sam = Person::new("sam", &bridge).await;
    let mut terminal = sam.open(&bridge);
    terminal.wait_for_text("● sam");
    bridge.program.signal("-TERM");
    assert!(bridge.program.wait().success());
    assert_eq!(terminal.wait_exit().exit_code(), 1);
    assert!(terminal.screen().contains("the bridge is being stopped"));
    assert!(terminal.is_restored());
    assert_eq!(
        (bridge.children().len(), bridge.temporary_folders()),
        (0, 0)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_image_is_shown_in_half_blocks() {
    let (node, bridge) = node_and_bridge().await;
    let sam = Person::new("sam", &bridge).await;
    let file = sam.space.path("plan.png");
    let address = node.node.listen.to_string();
    let stripes = RgbImage::from_fn(64, 32, |_, row| {
        Rgb([(row * 8) as u8, 0, (row % 4 * 80) as u8])
    });
    stripes.save(&file).unwrap();
    let words = [
        "send",
        "--node",
        &address,
        "--room",
        "lobby",
        "--file",
        path_str(&file),
        "the plan",
    ];
    sam.space.run("chat", &words).assert_success();
    sam.open(&bridge)
        .wait_until("the image", |screen| screen.contains(['▄', '▀']));
}

#[tokio::test]
async fn a_bridge_without_ssh_has_no_host_key() {
    let (_node, bridge) = crate::support::web::node_and_bridge().await;
    assert_eq!(get(bridge.address, "/ssh-key").await.status, 404);
}
