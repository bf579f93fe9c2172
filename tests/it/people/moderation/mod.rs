//! Tests closing a chat to strangers, moderation by administrators, and sign-in codes for other devices.

mod shut_out_people;

use std::time::Duration;

use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};

use crate::support::cluster::{ClusterNode, linked_pair, wait_until};
use crate::support::people::{PASSWORD, at_shell, promote};
use crate::support::web::{Browser, bridge_to, post};
use crate::support::{Client, DEADLINE, TestNode};

async fn member(node: &TestNode, name: &str, rank: &str) -> Client {
    let mut client = node.user_in(name, "lobby").await;
    promote(&node.node.shared().config.data, &mut client, name, rank).await;
    client
}

#[tokio::test]
async fn a_code_signs_in_one_other_device_and_wrong_codes_are_slow() {
    let node = TestNode::start().await;
    let mut laptop = node.user_in("alice", "lobby").await;
    let made = laptop
        .request(json!({"type": "ticket", "for": "device"}))
        .await;
    let code = made["ticket"].as_str().unwrap().to_owned();
    assert_eq!(code.len(), 8);

    let mut phone = node.connect().await;
    let look_up = json!({"type": "ticket", "ticket": code});
    // Even before it logs in, the phone can ask which user the sign-in code belongs to.
    let told = phone.request(look_up.clone()).await;
    assert_eq!(
        (&told["for"], &told["user"]),
        (&json!("device"), &json!("alice"))
    );
    let another = json!({"type": "ticket", "for": "device"});
    assert_eq!(phone.request(another).await["code"], "not_joined");
    let typed = format!("{} {}", code[..4].to_lowercase(), &code[4..]);
    let session = phone.user_join(json!({"ticket": typed})).await;
    assert_eq!(session["uid"], laptop.uid());

    let mut thief = node.connect().await;
    let used = json!({"type": "user_join", "ticket": code});
    for request in [&look_up, &used, &look_up] {
        let begun = Instant::now();
        assert_eq!(thief.request(request.clone()).await["code"], "bad_token");
        assert!(begun.elapsed() >= Duration::from_millis(900));
    }
    assert_eq!(thief.next("disconnect").await["reason"], "kicked");
    assert_eq!(thief.next_any().await, None);
    node.stop().await;
}

#[tokio::test]
async fn hanging_up_after_a_wrong_code_does_not_skip_the_pause() {
    let node = TestNode::start().await;
    let mut laptop = node.user("alice").await;
    let device = json!({"type": "ticket", "for": "device"});
    let code = laptop.request(device).await["ticket"].clone();
    let mut phone = node.connect().await;
    let mut thief = node.connect().await;
    let guess = json!({"type": "ticket", "ticket": "K7QF2M4Z"});
    thief.send(guess).await;
    drop(thief);
    let waits = async {
        // After the node has checked the thief's wrong sign-in code, it delays every code lookup from the thief's IP
        // address. The phone has the same address. The node may not have checked the code yet, so the phone repeats its
        // lookup until an answer is delayed.
        let mut begun = Instant::now();
        while begun.elapsed() < Duration::from_millis(300) {
            begun = Instant::now();
            let told = phone
                .request(json!({"type": "ticket", "ticket": code}))
                .await;
            assert_eq!(told["user"], "alice");
        }
    };
    timeout(DEADLINE, waits).await.expect("no pause");
    node.stop().await;
}

#[tokio::test]
async fn a_code_typed_at_telnet_signs_in_there() {
    let node = TestNode::start().await;
    let mut laptop = node.user("alice").await;
    let made = laptop
        .request(json!({"type": "ticket", "for": "device"}))
        .await;
    let code = made["ticket"].as_str().unwrap();
    let mut telnet = TcpStream::connect(node.node.listen).await.unwrap();
    telnet
        .write_all(format!("/code {code}\r\n").as_bytes())
        .await
        .unwrap();
    let mut lines = BufReader::new(telnet).lines();
    let welcome = async {
        while let Some(line) = lines.next_line().await.unwrap() {
            if line.contains("welcome, alice;") {
                return;
            }
        }
        panic!("the code did not sign in");
    };
    timeout(DEADLINE, welcome).await.unwrap();
    node.stop().await;
}

#[tokio::test]
async fn a_closed_chat_lets_in_members_kept_guests_and_the_invited_only() {
    let node = TestNode::start().await;
    let data = node.node.shared().config.data.clone();
    let bridge = bridge_to(&[node.node.listen]).await;
    let mut owner = member(&node, "olga", "owner").await;
    let mut kept = node.user_in("karl", "lobby").await;
    let mut stranger = node.connect().await;
    let session = stranger.user_join(json!({"name": "sam"})).await;
    let old_token = session["token"].clone();
    stranger.join("lobby").await;
    let mut browser = Browser::user_in(bridge.address, "bea", "lobby").await;

    let close = json!({"type": "access", "access": "closed", "keep": ["karl"]});
    let refused = kept.request(close.clone()).await;
    assert_eq!(refused["code"], "forbidden");
    let closed = owner.request(close).await;
    assert_eq!(
        (&closed["access"], &closed["keep"][0]["name"]),
        (&json!("closed"), &json!("karl"))
    );
    assert_eq!(closed["keep"].as_array().unwrap().len(), 1);
    assert_eq!(stranger.next("disconnect").await["reason"], "kicked");
    assert_eq!(browser.next("disconnect").await["reason"], "kicked");
    owner.say("lobby", "now we are among ourselves").await;
    kept.next("new_message").await;

    let stream = TcpStream::connect(node.node.listen).await.unwrap();
    let mut outside = Client::from_stream(stream);
    assert_eq!(outside.next("connect").await["access"], "closed");
    for (claim, code) in [
        (json!({"name": "sam"}), "bad_password"),
        (json!({"name": "cron", "brief": true}), "bad_password"),
        (json!({"token": old_token}), "bad_token"),
        (json!({"ticket": "K7QF2M4Z"}), "bad_token"),
    ] {
        let mut frame = claim;
        frame["type"] = json!("user_join");
        assert_eq!(
            outside.request(frame.clone()).await["code"],
            code,
            "{frame}"
        );
    }
    let sent = post(
        bridge.address,
        json!({"name": "cron", "room": "lobby", "text": "hi"}),
    )
    .await;
    assert_eq!(sent.status, 401);

    // The node's operator can read the statistics, but no messages.
    let mut operator = node.connect().await;
    let admin = node.admin_token();
    operator
        .user_join(json!({"name": "ops", "admin": admin}))
        .await;
    let stats = operator.request(json!({"type": "stats"})).await;
    assert!(stats["figures"].is_array(), "{stats}");
    let read = json!({"type": "join", "room": "lobby"});
    assert_eq!(operator.request(read).await["code"], "forbidden");

    let invitation = json!({"type": "ticket", "for": "invite", "rooms": ["ops"]});
    assert_eq!(kept.request(invitation.clone()).await["code"], "forbidden");
    let invited = owner.request(invitation).await;
    let join = json!({"type": "user_join", "ticket": invited["ticket"], "name": "dora"});
    let mut dora = node.connect().await;
    assert_eq!(dora.request(join.clone()).await["code"], "bad_password");
    let mut join = join;
    join["password"] = json!(PASSWORD);
    let session = dora.request(join.clone()).await;
    assert_eq!(
        (&session["user"], &session["rank"], &session["rooms"]),
        (&json!("dora"), &json!("member"), &json!(["ops"]))
    );
    // The invitation was for one person, so nobody else can use it.
    join["name"] = json!("emil");
    assert_eq!(outside.request(join).await["code"], "bad_token");

    let opened = at_shell(&data, json!({"type": "access", "access": "open"})).await;
    assert_eq!(opened["access"], "open");
    node.user("fay").await;
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_removed_person_is_out_on_every_node_and_can_be_let_in_again() {
    let (one, two) = linked_pair().await;
    let data = one.node.shared().config.data.clone();
    let bridge = bridge_to(&[two.node.listen]).await;
    let mut admin = one.user_in("anna", "lobby").await;
    promote(&data, &mut admin, "anna", "administrator").await;
    let mut bob = two.connect().await;
    let token = bob.user_join(json!({"name": "bob"})).await["token"].clone();
    bob.join("lobby").await;
    let mut browser = Browser::try_connect(bridge.address, &[]).await.unwrap();
    browser.user_join(json!({"token": token})).await;
    browser.join("lobby").await;
    wait_until("anna sees bob", async || {
        let people = one.node.shared().lock_people();
        people
            .presence
            .total(&chat_protocol::RoomName::parse("lobby").unwrap())
            == 2
    })
    .await;

    let remove = json!({"type": "remove", "user": "bob", "why": "spam"});
    let removed = admin.request(remove).await;
    assert_eq!(
        (&removed["user"], &removed["open"], &removed["nodes"]),
        (&json!("bob"), &json!(true), &json!([]))
    );
    assert_eq!(bob.next("disconnect").await["reason"], "banned");
    assert_eq!(browser.next("disconnect").await["reason"], "banned");
    for node in [&one, &two] {
        let mut again = node.connect().await;
        let refused = again
            .request(json!({"type": "user_join", "token": token}))
            .await;
        assert_eq!(refused["code"], "forbidden");
    }
    let audit = admin.request(json!({"type": "audit"})).await;
    assert_eq!(
        (
            &audit["entries"][0]["by"],
            &audit["entries"][0]["did"],
            &audit["entries"][0]["why"]
        ),
        (&json!("anna"), &json!("remove"), &json!("spam"))
    );
    let take_back = json!({"type": "remove", "user": "bob", "on": false});
    // Retries the request: bob signed in on the second node, and his name may take a second to reach the first node.
    wait_until("the first node knows who bob was", async || {
        admin.request(take_back.clone()).await["type"] == "removed"
    })
    .await;
    wait_until("the second node knows that bob may come back", async || {
        let held = |node: &ClusterNode| node.node.shared().accounts.held();
        held(&one) == held(&two)
    })
    .await;
    let mut again = two.connect().await;
    again.user_join(json!({"token": token})).await;
    bridge.stop().await;
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn the_app_of_a_removed_person_reads_no_more() {
    let node = TestNode::start().await;
    let data = node.node.shared().config.data.clone();
    let mut bob = member(&node, "bob", "member").await;
    let app = json!({"type": "app", "name": "bot", "rooms": ["lobby"], "read": true});
    let token = bob.request(app).await["token"].clone();
    let mut bot = node.connect().await;
    bot.user_join(json!({"token": token})).await;
    let removed = at_shell(&data, json!({"type": "remove", "user": "bob"})).await;
    assert_eq!(removed["type"], "removed");
    assert_eq!(bot.next("disconnect").await["reason"], "replaced");
    node.stop().await;
}

#[tokio::test]
async fn a_script_that_sends_by_a_mere_name_is_listed_with_the_time_of_its_last_message() {
    let node = TestNode::start().await;
    let data = node.node.shared().config.data.clone();
    let mut identity = json!({"name": "cron", "brief": true});
    for _ in 0..2 {
        let before = node.node.shared().now().0;
        let mut script = node.connect().await;
        let session = script.user_join(identity).await;
        let people = at_shell(&data, json!({"type": "people"})).await;
        let seen = people["people"][0]["seen"].as_i64().unwrap();
        assert!(seen >= before, "{people}");
        identity = json!({"token": session["token"], "brief": true});
    }
    node.stop().await;
}

/// Returns requests, and whether a guest, a member, an administrator and an owner may make them.
fn table_of_rights() -> Vec<(Value, [bool; 4])> {
    vec![
        (
            json!({"type": "ticket", "for": "device"}),
            [true, true, true, true],
        ),
        (
            json!({"type": "ticket", "for": "invite"}),
            [false, false, true, true],
        ),
        (
            json!({"type": "ticket", "for": "password", "user": "target"}),
            [false, false, true, true],
        ),
        (
            json!({"type": "ticket", "for": "password", "user": "anna"}),
            [false, false, false, true],
        ),
        (json!({"type": "people"}), [false, false, true, true]),
        (json!({"type": "audit"}), [false, false, true, true]),
        (json!({"type": "access"}), [false, false, true, true]),
        (
            json!({"type": "access", "access": "open"}),
            [false, false, false, true],
        ),
        (
            json!({"type": "remove", "user": "target", "on": false}),
            [false, false, true, true],
        ),
        (
            json!({"type": "remove", "user": "anna", "on": false}),
            [false, false, false, true],
        ),
        (
            json!({"type": "remove", "user": "otto", "on": false}),
            [false, false, false, false],
        ),
        (
            json!({"type": "rank", "user": "target", "rank": "member"}),
            [false, false, false, true],
        ),
        (
            json!({"type": "rank", "user": "target", "rank": "owner"}),
            [false, false, false, false],
        ),
        (
            json!({"type": "rank", "user": "otto", "rank": "member"}),
            [false, false, false, false],
        ),
        (
            json!({"type": "mute", "user": "target", "minutes": 1}),
            [false, false, true, true],
        ),
        (
            json!({"type": "nick", "user": "target", "name": "target"}),
            [false, false, true, true],
        ),
    ]
}

/// Starts a node and returns one client of each rank: gus, mia, adam and olga. Also creates three more users, as
/// targets of these clients' moderation requests.
async fn node_with_all_ranks() -> (TestNode, [Client; 4]) {
    let node = TestNode::start().await;
    let clients = [
        node.user("gus").await,
        member(&node, "mia", "member").await,
        member(&node, "adam", "administrator").await,
        member(&node, "olga", "owner").await,
    ];
    member(&node, "target", "member").await;
    member(&node, "anna", "administrator").await;
    member(&node, "otto", "owner").await;
    (node, clients)
}

#[tokio::test]
async fn each_rank_may_do_what_the_table_says() {
    let (node, mut clients) = node_with_all_ranks().await;
    for (request, may) in table_of_rights() {
        for (client, may) in clients.iter_mut().zip(may) {
            let answer = client.request(request.clone()).await;
            let did = answer["code"] != "forbidden";
            assert_eq!(did, may, "{request}: {answer}");
        }
    }
    node.stop().await;
}

#[tokio::test]
async fn the_same_table_holds_for_requests_by_http() {
    let (node, _clients) = node_with_all_ranks().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let table = table_of_rights();
    for (rank, name) in ["gil", "mia", "adam", "olga"].into_iter().enumerate() {
        let mut join = json!({"type": "user_join", "name": name, "brief": true});
        if name != "gil" {
            join["password"] = json!(PASSWORD);
        }
        let requests = table.iter().map(|(request, _)| request.clone());
        let frames: Vec<Value> = std::iter::once(join).chain(requests).collect();
        let answers = post(bridge.address, json!(frames)).await.frames();
        assert_eq!(answers[0]["type"], "session", "{}", answers[0]);
        assert_eq!(answers.len(), frames.len());
        for ((request, may), answer) in table.iter().zip(&answers[1..]) {
            let did = answer["code"] != "forbidden";
            assert_eq!(did, may[rank], "{name}: {request}: {answer}");
        }
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_browser_tab_that_closes_in_the_middle_of_its_requests_holds_up_no_later_decision() {
    let node = TestNode::start().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let mut bob = node.user("bob").await;
    for _ in 0..5 {
        let mut browser = Browser::connect(bridge.address).await;
        browser
            .request(json!({"type": "user_join", "name": "mallory"}))
            .await;
        for re in 10..20 {
            browser
                .send(json!({"type": "ticket", "re": re, "for": "device"}))
                .await;
        }
        drop(browser);
    }
    let data = &node.node.shared().config.data;
    let removed = at_shell(data, json!({"type": "remove", "user": "bob"})).await;
    assert_eq!(removed["type"], "removed", "{removed}");
    assert_eq!(bob.next("disconnect").await["reason"], "banned");
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_decision_names_the_nodes_that_are_down_until_they_are_forgotten() {
    let (one, two) = linked_pair().await;
    let _bob = one.user("bob").await;
    let _carol = one.user("carol").await;
    let data = one.node.shared().config.data.clone();
    two.stop().await;
    let removed = at_shell(&data, json!({"type": "remove", "user": "bob"})).await;
    assert_eq!(removed["nodes"][0]["name"], "n2", "{removed}");
    assert!(
        removed["nodes"][0]["down_s"].as_u64().unwrap() < 60,
        "{removed}"
    );

    let forget = |node: &str| json!({"type": "forget", "node": node});
    assert_eq!(at_shell(&data, forget("n2")).await["type"], "ok");
    assert_eq!(at_shell(&data, forget("n2")).await["code"], "bad_frame");
    let removed = at_shell(&data, json!({"type": "remove", "user": "carol"})).await;
    assert_eq!(removed["nodes"], json!([]));
    one.stop().await;
}

#[tokio::test]
async fn somebody_who_is_muted_is_told_at_once_and_makes_no_rooms() {
    let (one, two) = linked_pair().await;
    let mut olga = one.user_in("olga", "lobby").await;
    let data = one.node.shared().config.data.clone();
    promote(&data, &mut olga, "olga", "owner").await;
    let mut bob = two.user_in("bob", "lobby").await;
    bob.join("empty").await;
    let bob_is_known = async || one.node.shared().lock_people().name(&uid(&bob)).is_some();
    wait_until("the first node knows bob", bob_is_known).await;
    let mute =
        |minutes: u32| json!({"type": "mute", "user": "bob", "minutes": minutes, "why": "spam"});
    assert_eq!(olga.request(mute(5)).await["type"], "ok");
    let told = bob.next("muted").await;
    assert_eq!(told["why"], "spam");
    assert!(told["until"].as_i64().unwrap() > two.node.shared().now().0);

    olga.discard_waiting();
    bob.send(json!({"type": "typing", "room": "lobby", "on": true}))
        .await;
    let refused = bob
        .request(json!({"type": "join", "room": "watches"}))
        .await;
    assert_eq!(refused["code"], "forbidden", "{refused}");
    assert!(refused["retry_after_ms"].is_u64(), "{refused}");
    let refused = bob
        .request(json!({"type": "remove_room", "room": "empty"}))
        .await;
    assert_eq!(refused["code"], "forbidden", "{refused}");
    bob.join("lobby").await;
    assert_eq!(olga.request(mute(0)).await["type"], "ok");
    assert_eq!(
        bob.next("muted").await,
        json!({"type": "muted", "why": "spam"})
    );
    bob.send(json!({"type": "typing", "room": "lobby", "on": true}))
        .await;
    bob.say("lobby", "sorry").await;
    let heard = olga.next_where("bob's message", |frame| frame["text"] == "sorry");
    heard.await;
    let heard = olga.drain_frames().await;
    let typing = heard.iter().filter(|frame| frame["type"] == "typing");
    assert_eq!(typing.count(), 1, "only after the muting: {heard:?}");
    for node in [one, two] {
        node.stop().await;
    }
}

fn uid(client: &Client) -> chat_protocol::Uid {
    chat_protocol::Uid::parse(&client.uid()).unwrap()
}

#[tokio::test]
async fn looking_at_the_figures_of_a_closed_chat_leaves_no_guest_behind() {
    let node = TestNode::start().await;
    let mut olga = member(&node, "olga", "owner").await;
    let close = json!({"type": "access", "access": "closed"});
    assert_eq!(olga.request(close).await["access"], "closed");
    let mut operator = node.connect().await;
    let admin = node.admin_token();
    operator
        .user_join(json!({"name": "operator", "admin": admin}))
        .await;
    let stats = operator.request(json!({"type": "stats"})).await;
    assert!(stats["figures"].is_array(), "{stats}");
    let people = olga.request(json!({"type": "people"})).await;
    let people = people["people"].as_array().unwrap();
    let names: Vec<&Value> = people.iter().map(|person| &person["name"]).collect();
    assert_eq!(names, ["olga"]);
    node.stop().await;
}
