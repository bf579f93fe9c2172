//! Over SSH, rooms follow the rules that they have elsewhere.

use serde_json::json;

use super::support::{Person, node_and_bridge, quit};
use crate::support::cluster::wait_until;
use crate::support::people::{PASSWORD, accepted, ranked};
use crate::support::programs::path_str;
use crate::support::texts;

#[tokio::test(flavor = "multi_thread")]
async fn an_external_member_reaches_only_their_room_also_by_its_former_name_until_it_is_archived() {
    let (node, bridge) = node_and_bridge().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    for room in ["lobby", "finance", "desgin"] {
        olga.join(room).await;
        olga.say(room, "hello").await;
    }
    accepted(&mut olga, json!({"type": "access", "access": "closed"})).await;
    let invite = json!({"type": "invite_external", "rooms": ["desgin"]});
    let ticket = &accepted(&mut olga, invite).await["ticket"]["ticket"];
    let cleo = Person::new("cleo", &bridge).await;
    let mut terminal = cleo.open(&bridge);
    terminal.wait_for_text("this chat is invite-only");
    terminal.say(&format!("/code {}", ticket.as_str().unwrap()));
    terminal.wait_for_text("choose a password");
    terminal.choose_password(PASSWORD);
    terminal.wait_for_text("Remember this SSH key?");
    terminal.press("y");
    terminal.wait_for_text("is remembered");
    terminal.wait_for_room("#desgin");
    terminal.wait_until("only the own room", |screen| {
        !screen.contains("lobby") && !screen.contains("finance")
    });
    quit(terminal);
    wait_until(
        "the bridge has heard that the chat is invite-only",
        async || {
            let answer = cleo.run_with(&bridge, &["send", "nowhere"], "hello");
            answer.err.contains("chat room create")
        },
    )
    .await;
    for command in ["tail", "tail -f", "send"] {
        let [hidden, lobby, missing] = ["finance", "lobby", "nowhere"].map(|room| {
            let answer = cleo.run_with(&bridge, &[command, room], "hello");
            assert!(!answer.err.contains("new room"), "{answer:?}");
            (answer.code, answer.out, answer.err.replace(room, ""))
        });
        assert_eq!((missing.0, &hidden), (Some(1), &missing));
        // Every chat has a lobby, so its error may differ.
        assert!(lobby.0 == Some(1) && lobby.1.is_empty() && lobby.2.contains("there is no room"));
    }

    let rename = json!({"type": "rename_room", "room": "desgin", "name": "design"});
    accepted(&mut olga, rename).await;
    cleo.run(&bridge, &["send", "desgin", "the logo"])
        .assert_success();
    let archive = json!({"type": "archive_room", "room": "design", "confirm": true});
    accepted(&mut olga, archive).await;
    for room in ["desgin", "design"] {
        cleo.run(&bridge, &["send", room, "too late"])
            .assert_error(1, &["archived"]);
        let read = cleo.run(&bridge, &["tail", room]).assert_success();
        assert!(read.contains("the logo"), "{read}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_is_forwarded_with_a_copy_of_its_file() {
    let (node, bridge) = node_and_bridge().await;
    let mut bea = node.user_in("bea", "ops").await;
    let sam = Person::new("sam", &bridge).await;
    let file = sam.space.path("plan.txt");
    let address = node.node.listen.to_string();
    std::fs::write(&file, "first the roof").unwrap();
    let words = ["send", "--node", &address, "--room", "lobby", "--file"];
    sam.space
        .run("chat", &[&words[..], &[path_str(&file)]].concat())
        .assert_success();
    let mut terminal = sam.open(&bridge);
    terminal.wait_for_text("first the roof");
    for room in ["ops", "lobby"] {
        terminal.say(&format!("/join {room}"));
        terminal.wait_for_room(&format!("#{room}"));
    }
    terminal.say("/forward ops");
    terminal.wait_for_room("#ops");
    terminal.press_enter_anew();
    let copy = bea.next_where("the copy", |it| it["from"] == "sam").await;
    let text = copy["text"].as_str().unwrap();
    assert_ne!(texts(&bea.join("lobby").await), [text]);
    assert!(
        text.contains("/plan.txt)") && !text.contains("//bridge"),
        "{text}"
    );
    terminal.wait_for_text("first the roof");
}
