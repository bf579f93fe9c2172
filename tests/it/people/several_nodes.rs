//! Tests administrative decisions about users, such as removals, while nodes are down, cut off from each other, or have
//! a slow clock.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use chat_node::Tuning;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::support::cluster::{ClusterNode, cut_link, linked_pair, wait_linked, wait_until};
use crate::support::people::{PASSWORD, accepted, at_shell, mend, promote, wait_agreed};
use crate::support::web::{Browser, bridge_to, get};
use crate::support::{Client, DEADLINE, texts};

fn data(node: &ClusterNode) -> &Path {
    &node.node.shared().config.data
}

/// Returns a client whose user has this rank on all nodes.
async fn ranked(on: &ClusterNode, all: &[&ClusterNode], name: &str, rank: &str) -> Client {
    let mut client = on.user_in(name, "lobby").await;
    promote(data(on), &mut client, name, rank).await;
    wait_agreed(all).await;
    client
}

async fn sign_in(node: &ClusterNode, claim: Value) -> Value {
    let mut claim = claim;
    claim["type"] = json!("user_join");
    node.connect().await.request(claim).await
}

#[tokio::test]
async fn a_removed_person_loses_browser_telnet_script_and_a_session_that_is_just_opening() {
    let one = ClusterNode::start("n1", &[]).await;
    let two = ClusterNode::start("n2", &[&one]).await;
    let three = ClusterNode::start("n3", &[&one]).await;
    let all = [&one, &two, &three];
    wait_linked(&all).await;
    let mut anna = ranked(&one, &all, "anna", "administrator").await;
    let mut script = ranked(&one, &all, "bob", "member").await;
    let bridge = bridge_to(&[two.node.listen]).await;
    let mut browser = Browser::connect(bridge.address).await;
    browser
        .user_join(json!({"name": "bob", "password": PASSWORD}))
        .await;
    browser.join("lobby").await;
    let code = script
        .request(json!({"type": "ticket", "for": "device"}))
        .await;
    wait_agreed(&all).await;
    let mut telnet = TcpStream::connect(three.node.listen).await.unwrap();
    let line = format!("/code {}\n", code["ticket"].as_str().unwrap());
    telnet.write_all(line.as_bytes()).await.unwrap();
    wait_until("bob is at telnet", async || {
        let people = three.node.shared().lock_people();
        people
            .presence
            .is_local(&chat_protocol::Uid::parse(&script.uid()).unwrap())
    })
    .await;

    let mut opening = three.connect().await;
    let open = opening.request(json!({"type": "user_join", "name": "bob", "password": PASSWORD}));
    let remove = anna.request(json!({"type": "remove", "user": "bob"}));
    let (opened, removed) = tokio::join!(open, remove);
    assert_eq!(removed["nodes"], json!([]), "{removed}");
    anna.say("lobby", "bob is out").await;

    // If the node checked the password a moment before the removal, the sign-in succeeds, but the node then ends this
    // session along with bob's other sessions.
    if opened["type"] == "session" {
        assert_eq!(opening.next("disconnect").await["reason"], "banned");
    } else {
        assert_eq!(opened["code"], "forbidden", "{opened}");
    }
    let script = script.read_to_end().await;
    assert_eq!(script.last().unwrap()["reason"], "banned");
    assert!(!script.iter().any(|frame| frame["text"] == "bob is out"));
    let mut heard = Vec::new();
    while heard
        .last()
        .is_none_or(|frame: &Value| frame["type"] != "disconnect")
    {
        heard.push(browser.read().await.unwrap());
    }
    assert!(!heard.iter().any(|frame| frame["text"] == "bob is out"));
    let mut text = Vec::new();
    let end = timeout(DEADLINE, telnet.read_to_end(&mut text)).await;
    end.expect("telnet has ended").unwrap();
    assert!(!String::from_utf8_lossy(&text).contains("bob is out"));
    bridge.stop().await;
    for node in [one, two, three] {
        node.stop().await;
    }
}

fn copy_folder(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let target = to.join(entry.file_name());
        match entry.file_type().unwrap() {
            kind if kind.is_dir() => copy_folder(&entry.path(), &target),
            kind if kind.is_file() => {
                fs::copy(entry.path(), target).unwrap();
            }
            _ => {}
        }
    }
}

#[tokio::test]
async fn a_node_from_an_old_backup_lets_in_who_may_come_back_and_nobody_who_was_removed() {
    let (one, two) = linked_pair().await;
    let bob = two.user("bob").await.session;
    let carol = two.user("carol").await.session;
    wait_until("the first node knows both", async || {
        let people = at_shell(data(&one), json!({"type": "people"})).await;
        people["people"].as_array().unwrap().len() == 2
    })
    .await;
    // Removes bob before the backup is made. The later decisions about bob and carol will be missing from the backup.
    let remove = |name: &str, on: bool| json!({"type": "remove", "user": name, "on": on});
    at_shell(data(&one), remove("bob", true)).await;
    wait_agreed(&[&one, &two]).await;
    let stopped = two.stop().await;
    let backup = tempfile::tempdir().unwrap();
    copy_folder(&stopped.data(), backup.path());

    let two = stopped.start(&[&one]).await;
    wait_linked(&[&one, &two]).await;
    at_shell(data(&one), remove("bob", false)).await;
    at_shell(data(&one), remove("carol", true)).await;
    wait_agreed(&[&one, &two]).await;
    let stopped = two.stop().await;
    fs::remove_dir_all(stopped.data()).unwrap();
    copy_folder(backup.path(), &stopped.data());

    // The backup is older than the decisions to remove carol and to let bob come back. The restored node must receive
    // both decisions from the other node before it lets anybody sign in.
    let two = stopped.start(&[&one]).await;
    let refused = sign_in(&two, json!({"token": carol["token"]})).await;
    assert_eq!(refused["code"], "forbidden", "{refused}");
    let session = sign_in(&two, json!({"token": bob["token"]})).await;
    assert_eq!(session["uid"], bob["uid"], "{session}");
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn a_demoted_administrator_at_a_slow_node_removes_nobody() {
    let slow = Tuning {
        clock_error_us: -3_600_000_000,
        ..Tuning::default()
    };
    let one = ClusterNode::start("n1", &[]).await;
    let two = ClusterNode::start_with_tuning("n2", &[&one], slow).await;
    let both = [&one, &two];
    wait_linked(&both).await;
    let mut olga = ranked(&one, &both, "olga", "owner").await;
    let mut anna = ranked(&two, &both, "anna", "administrator").await;
    let bob = ranked(&two, &both, "bob", "member").await;

    cut_link(&one, &two).await;
    let demote = json!({"type": "rank", "user": "anna", "rank": "member"});
    assert_eq!(olga.request(demote).await["type"], "ok");
    let removed = anna.request(json!({"type": "remove", "user": "bob"})).await;
    assert_eq!(removed["type"], "removed", "{removed}");
    mend(&one, &two).await;
    for node in both {
        let session = sign_in(node, json!({"name": "bob", "password": PASSWORD})).await;
        assert_eq!(session["uid"], bob.uid(), "{session}");
    }
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn two_owners_who_were_cut_off_see_what_did_not_count() {
    let (one, two) = linked_pair().await;
    let both = [&one, &two];
    let mut olga = ranked(&one, &both, "olga", "owner").await;
    let mut anna = ranked(&one, &both, "anna", "administrator").await;
    let mut otto = ranked(&two, &both, "otto", "owner").await;
    let mut adam = ranked(&two, &both, "adam", "administrator").await;
    let _bob = ranked(&one, &both, "bob", "member").await;
    let _carol = ranked(&two, &both, "carol", "member").await;

    cut_link(&one, &two).await;
    let demote = |name: &str| json!({"type": "rank", "user": name, "rank": "member"});
    let remove = |name: &str| json!({"type": "remove", "user": name});
    assert_eq!(anna.request(remove("bob")).await["type"], "removed");
    assert_eq!(adam.request(remove("carol")).await["type"], "removed");
    assert_eq!(olga.request(demote("adam")).await["type"], "ok");
    assert_eq!(otto.request(demote("anna")).await["type"], "ok");
    mend(&one, &two).await;

    for owner in [&mut olga, &mut otto] {
        let audit = owner.request(json!({"type": "audit"})).await;
        let entries = audit["entries"].as_array().unwrap();
        let removals = entries.iter().filter(|entry| entry["did"] == "remove");
        let void: Vec<&Value> = removals.map(|entry| &entry["void"]).collect();
        assert_eq!(void, [true, true], "{audit}");
        let people = owner.request(json!({"type": "people"})).await;
        let people = people["people"].as_array().unwrap();
        assert!(!people.iter().any(|person| person["removed"] == true));
        let ranks = people
            .iter()
            .filter(|person| person["rank"] == "administrator");
        assert_eq!(ranks.count(), 0, "both were demoted");
    }
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn a_sign_out_and_a_new_password_hold_at_the_other_node_once_they_are_confirmed() {
    let (one, two) = linked_pair().await;
    let mut laptop = ranked(&one, &[&one, &two], "ann", "member").await;
    let new_password = json!({"type": "password", "old": PASSWORD, "new": "coffee at nine"});
    for ending in [json!({"type": "sign_out", "others": true}), new_password] {
        let phone = sign_in(&one, json!({"name": "ann", "password": PASSWORD})).await;
        let mut stranger = two.connect().await;
        accepted(&mut laptop, ending).await;
        let answer = stranger
            .request(json!({"type": "user_join", "token": phone["token"]}))
            .await;
        assert_eq!(answer["code"], "bad_token", "{answer}");
    }
}

#[tokio::test]
async fn robots_that_fetch_an_invitations_link_leave_it_unused() {
    let (one, two) = linked_pair().await;
    let bridge = bridge_to(&[one.node.listen]).await;
    let invite = json!({"type": "ticket", "for": "invite"});
    let code = at_shell(data(&one), invite).await["ticket"].clone();
    wait_agreed(&[&one, &two]).await;
    for _ in 0..5 {
        let page = get(bridge.address, "/").await;
        assert_eq!(page.status, 200);
        let look = json!({"type": "ticket", "ticket": code});
        assert_eq!(two.connect().await.request(look).await["for"], "invite");
    }
    let claim = json!({"ticket": code, "name": "dora", "password": PASSWORD});
    assert_eq!(sign_in(&two, claim).await["rank"], "member");
    bridge.stop().await;
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn what_people_write_where_a_closed_room_is_still_open_goes_to_its_members_alone() {
    let (one, two) = linked_pair().await;
    let both = [&one, &two];
    let mut olga = ranked(&one, &both, "olga", "owner").await;
    let mut bob = ranked(&two, &both, "bob", "member").await;
    let mut carol = ranked(&two, &both, "carol", "member").await;
    for client in [&mut olga, &mut bob, &mut carol] {
        client.join("ops").await;
    }

    cut_link(&one, &two).await;
    let close = json!({"type": "access", "room": "ops", "access": "closed", "keep": ["bob"]});
    accepted(&mut olga, close).await;
    carol.say("ops", "the switch is down").await;
    mend(&one, &two).await;

    assert_eq!(bob.next("expelled").await["now"], "&ops");
    let gone = json!({"type": "expelled", "room": "ops"});
    assert_eq!(carol.next("expelled").await, gone);
    for member in [&mut olga, &mut bob] {
        wait_until("the member reads the message", async || {
            let room = accepted(member, json!({"type": "join", "room": "&ops"})).await;
            texts(&room) == ["the switch is down"]
        })
        .await;
    }
    for room in ["ops", "&ops"] {
        let history = json!({"type": "history", "room": room});
        assert_eq!(carol.request(history).await["code"], "no_such_room");
    }
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn a_node_that_reaches_no_other_lets_people_in_after_five_seconds() {
    let (one, two) = linked_pair().await;
    ranked(&one, &[&one, &two], "alice", "member").await;
    two.stop().await;
    let stopped = one.stop().await;
    let begun = Instant::now();
    let one = stopped.start(&[]).await;
    one.user("bob").await;
    let waited = begun.elapsed();
    assert!(waited >= Duration::from_secs(5), "{waited:?}");
    one.stop().await;
}

#[tokio::test]
async fn the_messages_and_deletions_of_a_demoted_administrator_stay() {
    let (one, two) = linked_pair().await;
    let both = [&one, &two];
    let mut anna = ranked(&two, &both, "anna", "administrator").await;
    let mut bob = two.user_in("bob", "lobby").await;
    let id = bob.say("lobby", "buy my watches").await["id"].clone();

    cut_link(&one, &two).await;
    let demote = json!({"type": "rank", "user": "anna", "rank": "member"});
    assert_eq!(at_shell(data(&one), demote).await["type"], "ok");
    let delete = json!({"type": "delete", "room": "lobby", "id": id});
    accepted(&mut anna, delete).await;
    anna.say("lobby", "no advertising").await;
    mend(&one, &two).await;

    for (node, name) in [(&one, "carol"), (&two, "dora")] {
        let mut reader = node.user_in(name, "lobby").await;
        wait_until("the deletion and the message are there", async || {
            let page = accepted(&mut reader, json!({"type": "history", "room": "lobby"})).await;
            texts(&page) == ["<deleted>", "no advertising"]
        })
        .await;
    }
    for node in [one, two] {
        node.stop().await;
    }
}
