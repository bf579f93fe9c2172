//! Tests how administrators mute and remove people and close the chat to strangers, and the audit log of these
//! decisions.

use std::os::unix::fs::PermissionsExt;

use chat_protocol::time::{DAY, MINUTE};
use serde_json::{Value, json};
use tokio::task::spawn_blocking;

use crate::support::cluster::{cut_link, linked_pair, wait_until};
use crate::support::paused_clock::without_timers;
use crate::support::people::{
    PASSWORD, accepted, at_shell, data, mend, node_in_the_past, promote, ranked, sign_in,
};
use crate::support::programs::{Workspace, path_str};
use crate::support::{Client, TestNode, texts};

#[tokio::test]
async fn members_decide_nothing_about_guests_and_administrators_nothing_about_equals() {
    let node = TestNode::start().await;
    let mut gus = node.user_in("gus", "lobby").await;
    let mut mia = ranked(&node, "mia", "member").await;
    let mut adam = ranked(&node, "adam", "administrator").await;
    let mut anna = ranked(&node, "anna", "administrator").await;
    let of_guest = gus.say("lobby", "hello").await["id"].clone();
    let of_equal = anna.say("lobby", "hello").await["id"].clone();
    mia.join("ops").await;
    for request in [
        json!({"type": "mute", "user": "gus", "minutes": 5}),
        json!({"type": "delete", "room": "lobby", "id": of_guest}),
        json!({"type": "remove", "user": "gus"}),
        json!({"type": "nick", "user": "gus", "name": "gustav"}),
        json!({"type": "ticket", "for": "password", "user": "gus"}),
        json!({"type": "access", "room": "ops", "access": "closed"}),
    ] {
        let answer = mia.request(request.clone()).await;
        assert_eq!(answer["code"], "forbidden", "{request}: {answer}");
    }
    for request in [
        json!({"type": "mute", "user": "anna", "minutes": 5}),
        json!({"type": "delete", "room": "lobby", "id": of_equal}),
        json!({"type": "nick", "user": "anna", "name": "hanna"}),
    ] {
        let answer = adam.request(request.clone()).await;
        assert_eq!(answer["code"], "forbidden", "{request}: {answer}");
    }
    let rank = json!({"type": "rank", "user": "gus", "rank": "administrator"});
    let answer = at_shell(data(&node), rank).await;
    assert_eq!(answer["code"], "forbidden", "{answer}");
    node.stop().await;
}

#[tokio::test]
async fn a_mute_ends_and_covers_edits_and_reactions() {
    let node = node_in_the_past(10 * MINUTE).await;
    let mut bob = node.user_in("bob", "lobby").await;
    let token = bob.session["token"].clone();
    let id = bob.say("lobby", "hello").await["id"].clone();
    let mute = json!({"type": "mute", "user": "bob", "minutes": 5});
    assert_eq!(at_shell(data(&node), mute).await["type"], "ok");
    for request in [
        json!({"type": "edit", "room": "lobby", "id": id, "text": "watches"}),
        json!({"type": "react", "room": "lobby", "id": id, "emoji": "👍"}),
    ] {
        assert_eq!(
            bob.request(request.clone()).await["code"],
            "forbidden",
            "{request}"
        );
    }
    let node = node.restart().await;
    let mut bob = node.connect().await;
    bob.user_join(json!({"token": token})).await;
    bob.join("lobby").await;
    bob.say("lobby", "sorry").await;
    node.stop().await;
}

#[tokio::test]
async fn closing_lists_recent_guests_and_names_nodes_that_are_down() {
    let (one, two) = linked_pair().await;
    let shell = one.node.shared().config.data.clone();
    let early = one.user_in("early", "lobby").await;
    let uid = chat_protocol::Uid::parse(&early.uid()).unwrap();
    let app = json!({"type": "app", "name": "cron", "rooms": ["lobby"]});
    let token = at_shell(&shell, app).await["token"].clone();
    sign_in(&mut one.connect().await, json!({"token": token})).await;
    drop(early);
    wait_until("early has left", async || {
        !one.node.shared().lock_people().presence.is_here(&uid)
    })
    .await;
    let _late = one.user("late").await;
    two.stop().await;
    let kept = at_shell(&shell, json!({"type": "access"})).await;
    let names: Vec<&str> = kept["keep"]
        .as_array()
        .unwrap()
        .iter()
        .map(|p| p["name"].as_str().unwrap())
        .collect();
    assert_eq!(names, ["late", "early"], "{kept}");
    let closed = at_shell(&shell, json!({"type": "access", "access": "closed"})).await;
    assert_eq!(closed["nodes"][0]["name"], "n2", "{closed}");
    one.stop().await;
}

#[tokio::test]
async fn closing_does_not_list_guests_of_31_days_ago() {
    let node = node_in_the_past(31 * DAY).await;
    node.user("old").await;
    let node = node.restart().await;
    let kept = at_shell(data(&node), json!({"type": "access"})).await;
    assert_eq!(kept["keep"], json!([]));
    node.stop().await;
}

#[tokio::test]
async fn the_audit_log_has_user_and_node_and_comes_in_pages() {
    let node = TestNode::start().await;
    node.user("bob").await;
    for on in [true, false, true] {
        at_shell(
            data(&node),
            json!({"type": "remove", "user": "bob", "on": on}),
        )
        .await;
    }
    let page = at_shell(data(&node), json!({"type": "audit", "limit": 1})).await;
    let entry = &page["entries"][0];
    assert_eq!(
        (&page["more"], page["entries"].as_array().unwrap().len()),
        (&json!(true), 1)
    );
    assert!(
        entry["user"] == "bob" && entry["node"].as_str().unwrap().starts_with("n1"),
        "{page}"
    );
    let older = json!({"type": "audit", "before": entry["ts"], "limit": 5});
    let older = at_shell(data(&node), older).await;
    assert_eq!(older["entries"].as_array().unwrap().len(), 2, "{older}");
    node.stop().await;
}

#[tokio::test]
async fn the_audit_log_marks_what_did_not_count() {
    let (one, two) = linked_pair().await;
    let shell = one.node.shared().config.data.clone();
    let mut anna = one.user_in("anna", "lobby").await;
    promote(&shell, &mut anna, "anna", "administrator").await;
    let _bob = two.user("bob").await;
    wait_until("both nodes know the same", async || {
        one.node.shared().accounts.held() == two.node.shared().accounts.held()
    })
    .await;
    let mut anna = two.connect().await;
    anna.user_join(json!({"name": "anna", "password": PASSWORD}))
        .await;
    cut_link(&one, &two).await;
    let demote = json!({"type": "rank", "user": "anna", "rank": "member"});
    assert_eq!(at_shell(&shell, demote).await["type"], "ok");
    accepted(&mut anna, json!({"type": "remove", "user": "bob"})).await;
    mend(&one, &two).await;
    let log = at_shell(&shell, json!({"type": "audit"})).await;
    let is_void = |entry: &Value| entry["did"] == "remove" && entry["void"] == true;
    assert!(
        log["entries"].as_array().unwrap().iter().any(is_void),
        "{log}"
    );
    one.stop().await;
    two.stop().await;
}

#[tokio::test]
async fn people_are_managed_from_a_shell() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let listen = node.address().parse().unwrap();
    let mut alice = Client::connect(listen).await;
    alice.user_join(json!({"name": "alice"})).await;
    alice.join("ops").await;
    accepted(&mut alice, json!({"type": "password", "new": PASSWORD})).await;
    let mut bob = Client::connect(listen).await;
    bob.user_join(json!({"name": "bob"})).await;
    let folder = space.path("n1");
    let (log, _node, _space) = spawn_blocking(move || {
        let run = |arguments: &[&str]| {
            let data = ["--data", path_str(&folder)];
            space
                .run("chat", &[arguments, &data].concat())
                .assert_success()
        };
        let people = run(&["user", "list"]);
        assert!(
            people.contains("alice") && people.contains("bob"),
            "{people}"
        );
        run(&["user", "role", "alice", "owner"]);
        run(&["user", "reset-password", "alice"]);
        run(&["user", "ban", "bob", "--reason", "spam"]);
        let token = run(&["app", "create", "cron", "--room", "ops"]);
        let file = space.path("token");
        std::fs::write(&file, token).unwrap();
        let closed = run(&["team", "set", "--access", "invite-only"]);
        assert!(closed.contains("The chat is invite-only"), "{closed}");
        let log = run(&["audit-log"]);
        let at = node.address();
        let send = [
            "send",
            "--node",
            &at,
            "--token-file",
            path_str(&file),
            "--room",
            "ops",
            "disk is full",
        ];
        space.run("chat", &send).assert_success();
        (log, node, space)
    })
    .await
    .unwrap();
    assert_eq!(alice.next("rank").await["rank"], "owner");
    assert_eq!(bob.next("disconnect").await["reason"], "banned");
    assert!(log.contains("banned bob: spam"), "{log}");
    let heard = alice.next("new_message").await;
    assert_eq!(
        (&heard["from"], &heard["text"]),
        (&json!("cron"), &json!("disk is full"))
    );
    let page = accepted(&mut alice, json!({"type": "history", "room": "ops"})).await;
    assert_eq!(texts(&page), ["disk is full"]);
}

#[tokio::test]
async fn a_node_that_never_knew_another_lets_people_in_at_once() {
    let node = TestNode::start().await;
    ranked(&node, "alice", "member").await;
    let node = node.restart().await;
    without_timers(node.user("bob")).await;
    node.stop().await;
}

#[tokio::test]
async fn before_closing_scripts_are_told_apart_and_afterwards_kept_guests_are_asked_for_a_password()
{
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut karl = node.user_in("karl", "lobby").await;
    let mut cron = node.connect().await;
    cron.user_join(json!({"name": "cron", "brief": true})).await;
    cron.join("lobby").await;
    cron.say("lobby", "backup done").await;
    let asked = accepted(&mut olga, json!({"type": "access"})).await;
    let listed = asked["keep"].as_array().unwrap().iter();
    let scripts = listed.filter(|person| person["script"] == true);
    let scripts: Vec<&Value> = scripts.map(|person| &person["name"]).collect();
    assert_eq!(scripts, ["cron"], "{asked}");
    let close = json!({"type": "access", "access": "closed", "keep": ["karl"]});
    accepted(&mut olga, close).await;
    assert_eq!(karl.next("kept").await, json!({"type": "kept"}));
    node.stop().await;
}

#[tokio::test]
async fn a_guest_who_is_to_become_an_owner_gets_a_link_for_a_password() {
    let node = TestNode::start().await;
    node.user("alice").await;
    let owner = json!({"type": "rank", "user": "alice", "rank": "owner"});
    let link = at_shell(data(&node), owner).await;
    assert_eq!(
        (&link["for"], &link["user"]),
        (&json!("password"), &json!("alice"))
    );
    let claim = json!({"ticket": link["ticket"], "password": PASSWORD});
    let session = sign_in(&mut node.connect().await, claim).await;
    assert_eq!(session["rank"], "member", "{session}");
    node.stop().await;
}

#[tokio::test]
async fn only_the_user_who_runs_the_node_may_open_its_control_socket() {
    let node = TestNode::start().await;
    let socket = std::fs::metadata(data(&node).join("control.sock")).unwrap();
    assert_eq!(socket.permissions().mode() & 0o777, 0o600);
    node.stop().await;
}

#[tokio::test]
async fn an_owner_becomes_a_member_again_from_a_shell() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let folder = space.path("n1");
    let mut olga = Client::connect(node.address().parse().unwrap()).await;
    olga.user_join(json!({"name": "olga"})).await;
    promote(&folder, &mut olga, "olga", "owner").await;
    assert_eq!(olga.next("rank").await["rank"], "owner");
    let off = [
        "user",
        "role",
        "olga",
        "member",
        "--data",
        path_str(&folder),
    ];
    space.run("chat", &off).assert_success();
    assert_eq!(olga.next("rank").await["rank"], "member");
}

#[tokio::test]
async fn a_rank_does_not_give_the_role_of_the_administrator_token() {
    let node = TestNode::start().await;
    ranked(&node, "olga", "owner").await;
    let claim = json!({"name": "olga", "password": PASSWORD});
    let session = sign_in(&mut node.connect().await, claim).await;
    assert_eq!(
        (&session["rank"], &session["role"]),
        (&json!("owner"), &json!("user"))
    );
    node.stop().await;
}

#[tokio::test]
async fn closing_ends_the_session_of_a_guest_although_nothing_else_happens() {
    let node = TestNode::start().await;
    let mut sam = node.user("sam").await;
    sam.drain_frames().await;
    at_shell(data(&node), json!({"type": "access", "access": "closed"})).await;
    assert_eq!(sam.next("disconnect").await["reason"], "kicked");
    node.stop().await;
}

#[tokio::test]
async fn a_closed_chat_does_not_tell_which_names_belong_to_members() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    accepted(&mut olga, json!({"type": "access", "access": "closed"})).await;
    let member = sign_in(&mut node.connect().await, json!({"name": "olga"})).await;
    let unknown = sign_in(&mut node.connect().await, json!({"name": "sam"})).await;
    assert_eq!(member["code"], "bad_password");
    assert_eq!(member, unknown);
    node.stop().await;
}

#[tokio::test]
async fn a_removal_keeps_the_persons_messages_and_shuts_out_no_address() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "lobby").await;
    bob.say("lobby", "hello").await;
    at_shell(data(&node), json!({"type": "remove", "user": "bob"})).await;
    assert_eq!(bob.next("disconnect").await["reason"], "banned");
    let mut colleague = node.user("carol").await;
    assert_eq!(texts(&colleague.join("lobby").await), ["hello"]);
    node.stop().await;
}

#[tokio::test]
async fn the_list_of_people_has_ranks_and_the_ids_by_which_requests_name_them() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let bob = ranked(&node, "bob", "member").await;
    let user = format!("={}", bob.uid());
    let appoint = json!({"type": "rank", "user": user, "rank": "administrator"});
    accepted(&mut olga, appoint).await;
    let people = accepted(&mut olga, json!({"type": "people"})).await;
    let listed = &people["people"][1];
    assert_eq!(
        (&listed["name"], &listed["uid"], &listed["rank"]),
        (&json!("bob"), &json!(bob.uid()), &json!("administrator"))
    );
    node.stop().await;
}
