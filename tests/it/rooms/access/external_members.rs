//! For an external member, the other rooms and people are like those that do not exist.

use super::*;
use crate::rooms::private_rooms::requests_about_a_room;
use crate::support::cluster::wait_until;
use crate::support::fixture::ChatBuilder;
use crate::support::golden_requests;
use crate::support::people::sign_in;
use crate::support::web::{bridge_to, request};

/// An invite-only chat. Olga owns it, Bob works with the external Cleo in `design`, and Fred is only in `finance`.
struct Team {
    node: TestNode,
    olga: Client,
    bob: Client,
    fred: Client,
    cleo: Client,
}

impl Team {
    async fn start() -> Team {
        let (node, [mut olga, bob, fred]) = ChatBuilder::default()
            .owner("olga", &["lobby", "design", "finance"])
            .member("bob", &["lobby", "design"])
            .member("fred", &["lobby", "finance"])
            .invite_only()
            .start_in_process()
            .await;
        accepted(&mut olga, json!({"type": "set_team", "rooms": ["finance"]})).await;
        let mut cleo = invited(&node, &mut olga, "cleo", json!({"rooms": ["design"]})).await;
        cleo.join("design").await;
        Team {
            node,
            olga,
            bob,
            fred,
            cleo,
        }
    }
}

async fn invited(node: &TestNode, by: &mut Client, name: &str, mut terms: Value) -> Client {
    terms["type"] = json!("invite_external");
    let ticket = &accepted(by, terms).await["ticket"]["ticket"];
    let mut client = node.connect().await;
    client
        .user_join(json!({"ticket": ticket, "name": name, "password": PASSWORD}))
        .await;
    client
}

async fn people(client: &mut Client) -> Vec<String> {
    let directory = accepted(client, json!({"type": "directory"})).await;
    let name = |it: &Value| {
        format!(
            "{}{}",
            it["name"].as_str().unwrap(),
            if it["external"] == true { "*" } else { "" }
        )
    };
    let mut names = Vec::from_iter(directory["people"].as_array().unwrap().iter().map(name));
    names.sort();
    names
}

/// Asserts that the request gets the same error with each of the two words in its `PLACE`.
async fn assert_alike(client: &mut Client, request: &Value, words: [&str; 2]) {
    let mut answers = Vec::new();
    for word in words {
        let request = serde_json::from_str(&request.to_string().replace("PLACE", word)).unwrap();
        let mut answer = client.request(request).await;
        assert_eq!(answer["type"], "error", "{answer}");
        answer["re"] = Value::Null;
        answers.push(answer.to_string().replace(word, ""));
    }
    assert_eq!(answers[0], answers[1], "{request}");
}

#[tokio::test]
async fn an_external_member_lands_in_their_rooms_and_is_marked() {
    let Team {
        node,
        mut olga,
        mut fred,
        mut cleo,
        ..
    } = Team::start().await;
    assert_eq!(cleo.session["rooms"], json!(["design"]));
    for request in ["rooms", "unread"] {
        assert_eq!(listed(&mut cleo, request).await, ["design"]);
    }
    assert_eq!(people(&mut cleo).await, ["bob", "cleo*", "olga"]);
    assert_eq!(people(&mut fred).await, ["bob", "cleo*", "fred", "olga"]);
    assert!(
        audit_log(&mut olga)
            .await
            .contains("an invitation set cleo to be an external member")
    );

    room_with(&mut olga, &["fred"]).await;
    let mut dan = invited(&node, &mut olga, "dan", json!({"rooms": [LEADS]})).await;
    assert_eq!(dan.session["rooms"], json!([LEADS]));
    assert_eq!(people(&mut dan).await, ["dan*", "fred", "olga"]);
}

#[tokio::test]
async fn an_external_member_learns_nothing_of_other_rooms() {
    let Team {
        node,
        mut olga,
        mut fred,
        mut cleo,
        ..
    } = Team::start().await;
    for request in ["unread", "directory", "notify"] {
        accepted(&mut cleo, json!({"type": request})).await;
    }
    accepted(
        &mut olga,
        json!({"type": "set_group", "name": "treasury", "users": ["fred"]}),
    )
    .await;
    accepted(
        &mut fred,
        json!({"type": "app", "name": "ledger", "rooms": ["finance"]}),
    )
    .await;
    accepted(&mut fred, json!({"type": "profile", "status": "zanzibar"})).await;
    fred.say("lobby", "@cleo @room zanzibar").await;
    let said = fred.say("finance", "@cleo @room zanzibar").await;
    accepted(&mut olga, rename("finance", "finances")).await;
    wait_until("the search has both", async || {
        texts(
            &fred
                .request(json!({"type": "find", "query": "zanzibar"}))
                .await,
        )
        .len()
            == 2
    })
    .await;

    for mut request in requests_about_a_room(&said["id"]) {
        request["room"] = json!("PLACE");
        for room in ["finance", "finances", "lobby"] {
            assert_alike(&mut cleo, &request, [room, "nowhere"]).await;
        }
    }
    let mut all = golden_requests();
    let ends_session = [
        "user_join",
        "quit",
        "sign_out",
        "password",
        "nick",
        "end_access",
    ];
    all.retain(|request| {
        request["room"].is_null() && !ends_session.iter().any(|it| request["type"] == *it)
    });
    all.push(json!({"type": "find", "query": "zanzibar"}));
    all.push(json!({"type": "search", "query": "zanzibar"}));
    all.push(json!({"type": "history", "room": "design", "id": said["id"]}));
    let mut heard = Vec::new();
    for mut request in all {
        if request["id"].to_string().contains('.') {
            request["id"] = said["id"].clone();
        }
        heard.push(cleo.request(request).await);
    }
    heard.extend(cleo.drain_frames().await);
    for frame in heard.iter().map(Value::to_string) {
        for word in [
            "financ",
            "lobby",
            "zanzibar",
            "fred",
            "treasury",
            "ledger",
            &fred.uid(),
        ] {
            assert!(!frame.contains(word), "{word} in {frame}");
        }
    }
    node.stop().await;
}

#[tokio::test]
async fn an_external_member_learns_nothing_of_people_outside_their_rooms() {
    let Team {
        node: _node,
        mut bob,
        mut fred,
        mut cleo,
        ..
    } = Team::start().await;
    for request in [
        json!({"type": "send", "room": "@PLACE", "text": "hello"}),
        json!({"type": "history", "room": "@PLACE"}),
        json!({"type": "who", "room": "@PLACE"}),
        json!({"type": "unread", "room": "@PLACE"}),
        json!({"type": "conversation", "users": ["bob", "PLACE"]}),
        json!({"type": "picture", "user": "PLACE"}),
        json!({"type": "rank", "user": "PLACE", "rank": "member"}),
        json!({"type": "nick", "user": "PLACE", "name": "x"}),
        json!({"type": "notify", "ignore": ["PLACE"]}),
        json!({"type": "add_member", "room": "design", "user": "PLACE"}),
        json!({"type": "member", "room": "design", "user": "PLACE"}),
    ] {
        assert_alike(&mut cleo, &request, ["fred", "nobody"]).await;
    }
    let said = cleo.say("design", "@fredd").await;
    let uncalled = accepted(&mut cleo, json!({"type": "uncalled", "id": said["id"]})).await;
    assert_eq!(uncalled["words"][0]["likely"], Value::Null);
    let to_cleo = json!({"type": "send", "room": "@cleo", "text": "hello"});
    assert_refused(
        &fred.request(to_cleo.clone()).await,
        "forbidden",
        "shares no room with you",
    );
    let both = json!({"type": "conversation", "users": ["cleo", "fred"]});
    assert_refused(&bob.request(both).await, "forbidden", "shares no room");
    accepted(&mut bob, to_cleo).await;

    // Fred comes into the room, and stays known while he is offline.
    accepted(&mut cleo, json!({"type": "directory"})).await;
    fred.join("design").await;
    drop(fred);
    cleo.next_where("fred's entry", |it| {
        it["type"] == "directory" && it.to_string().contains("fred")
    })
    .await;
    wait_until("cleo can write to fred", async || {
        cleo.request(json!({"type": "send", "room": "@fred", "text": "hello"}))
            .await["type"]
            == "sent"
    })
    .await;
}

#[tokio::test]
async fn an_external_member_gets_only_the_files_of_their_rooms() {
    let team = Team::start().await;
    let bridge = bridge_to(&[team.node.node.listen]).await;
    let mut laptop = team.node.connect().await;
    laptop
        .user_join(json!({"name": "olga", "password": PASSWORD}))
        .await;
    let [olga, cleo] =
        [&laptop, &team.cleo].map(|it| format!("Bearer {}", it.session["token"].as_str().unwrap()));
    let ask = async |line: &str, bearer: &str, body: &str| {
        request(bridge.address, line, &[("Authorization", bearer)], body).await
    };
    for (room, status) in [("design", 200), ("finance", 404)] {
        let stored = ask(
            &format!("PUT /files/plan.txt?room={room}&send=true"),
            &olga,
            "the plan",
        )
        .await;
        let stored = String::from_utf8(stored.body).unwrap();
        let link = &stored[stored.find("/files/").expect(&stored)..];
        let get = format!("GET {}", &link[..link.find(')').unwrap()]);
        assert_eq!(ask(&get, &cleo, "").await.status, status);
    }
    assert_eq!(
        ask("PUT /files/mine.txt?room=finance&nonce=1", &cleo, "mine")
            .await
            .status,
        404
    );
}

#[tokio::test]
async fn an_external_member_creates_no_rooms_apps_or_invitations_and_gets_no_rank() {
    let Team {
        node: _node,
        mut olga,
        mut cleo,
        ..
    } = Team::start().await;
    room_with(&mut olga, &["cleo"]).await;
    cleo.join(LEADS).await;
    for request in [
        json!({"type": "create", "room": "&mine"}),
        json!({"type": "app", "name": "spy", "rooms": ["design"], "read": true}),
        json!({"type": "ticket", "for": "invite"}),
        json!({"type": "invite_external", "rooms": ["design"]}),
        json!({"type": "team_invitation"}),
        json!({"type": "set_external", "user": "cleo", "on": false}),
        json!({"type": "add_member", "room": LEADS, "user": "bob"}),
    ] {
        assert_eq!(
            cleo.error_code(request.clone()).await,
            "forbidden",
            "{request}"
        );
    }
    assert_eq!(
        cleo.error_code(json!({"type": "join", "room": "mine"}))
            .await,
        "no_such_room"
    );
    for request in [
        json!({"type": "rank", "user": "cleo", "rank": "administrator"}),
        json!({"type": "member", "room": LEADS, "user": "cleo", "manager": true}),
        json!({"type": "access", "access": "open"}),
    ] {
        assert_refused(&olga.request(request).await, "forbidden", "external member");
    }
    accepted(
        &mut cleo,
        json!({"type": "member", "room": LEADS, "user": "cleo", "on": false}),
    )
    .await;
}

#[tokio::test]
async fn an_administrator_adds_an_external_member_to_an_open_room_and_takes_them_out() {
    let Team {
        node: _node,
        mut olga,
        mut fred,
        mut cleo,
        ..
    } = Team::start().await;
    let add = json!({"type": "add_member", "room": "finance", "user": "cleo"});
    assert_refused(
        &fred.request(add.clone()).await,
        "forbidden",
        "only an administrator",
    );
    accepted(&mut olga, add).await;
    assert_eq!(cleo.next("joined").await["room"], "finance");
    cleo.join("finance").await;
    accepted(
        &mut olga,
        json!({"type": "member", "room": "finance", "user": "cleo", "on": false}),
    )
    .await;
    fred.say("finance", "the salaries").await;
    let is_news = |frame: &Value| frame["type"] == "expelled" || frame["text"] == "the salaries";
    assert_eq!(cleo.next_where("news", is_news).await["type"], "expelled");
    accepted(
        &mut olga,
        json!({"type": "set_external", "user": "cleo", "on": false}),
    )
    .await;
    assert_eq!(texts(&cleo.join("finance").await), ["the salaries"]);
}

#[tokio::test]
async fn a_member_who_becomes_external_loses_the_other_rooms_also_for_their_apps_and_links() {
    let Team {
        node,
        mut olga,
        mut fred,
        ..
    } = Team::start().await;
    let link = accepted(
        &mut olga,
        json!({"type": "team_invitation", "action": "create"}),
    )
    .await;
    let mut gina = node.connect().await;
    gina.user_join(json!({"ticket": link["ticket"], "name": "gina", "password": PASSWORD}))
        .await;
    let app = accepted(
        &mut gina,
        json!({"type": "app", "name": "ledger", "rooms": ["finance"], "read": true}),
    )
    .await;
    let mut ledger = node.connect().await;
    ledger.user_join(json!({"token": app["token"]})).await;
    for client in [&mut gina, &mut ledger] {
        client.join("finance").await;
    }
    let set = accepted(
        &mut olga,
        json!({"type": "set_external", "user": "gina", "add": ["design"]}),
    )
    .await;
    assert_eq!(set["invitations"]["team_link"], true);
    fred.say("finance", "the salaries").await;
    for client in [&mut gina, &mut ledger] {
        let is_news =
            |frame: &Value| frame["type"] == "expelled" || frame["text"] == "the salaries";
        assert_eq!(client.next_where("news", is_news).await["type"], "expelled");
    }
}

#[tokio::test]
async fn somebody_who_is_out_of_their_last_room_has_no_way_back_by_a_conversation_or_their_link() {
    let mut team = Team::start().await;
    let invite = json!({"type": "invite_external", "rooms": ["design"], "uses": 3});
    let ticket = &accepted(&mut team.olga, invite).await["ticket"]["ticket"];
    let as_new = |name: &str| json!({"ticket": ticket, "name": name, "password": PASSWORD});
    let mut dan = team.node.connect().await;
    dan.user_join(as_new("dan")).await;
    let begin = json!({"type": "conversation", "users": ["olga", "bob"]});
    let conversation = accepted(&mut dan, begin).await["room"]
        .as_str()
        .unwrap()
        .to_owned();
    dan.join(&conversation).await;
    accepted(
        &mut team.olga,
        json!({"type": "set_external", "user": "dan", "remove": ["design"]}),
    )
    .await;

    assert_eq!(people(&mut dan).await, ["dan*"]);
    let send = json!({"type": "send", "room": conversation, "text": "hello"});
    assert_refused(&dan.request(send).await, "forbidden", "shares no room");
    assert_eq!(
        sign_in(&mut team.node.connect().await, as_new("dan2")).await["code"],
        "bad_token"
    );
}

#[tokio::test]
async fn an_invitation_does_not_lead_into_a_room_that_has_become_private() {
    let mut team = Team::start().await;
    let invite = json!({"type": "invite_external", "rooms": ["finance"]});
    let ticket = &accepted(&mut team.olga, invite).await["ticket"]["ticket"];
    accepted(
        &mut team.olga,
        json!({"type": "access", "room": "finance", "access": "closed", "keep": ["fred"]}),
    )
    .await;
    let as_dan = json!({"ticket": ticket, "name": "dan", "password": PASSWORD});
    assert_eq!(
        sign_in(&mut team.node.connect().await, as_dan).await["code"],
        "bad_token"
    );
}

#[tokio::test]
async fn an_invitation_ends_for_good_when_one_of_its_users_is_taken_out() {
    let mut team = Team::start().await;
    let invite = json!({"type": "invite_external", "rooms": ["finance"], "uses": 5});
    let ticket = &accepted(&mut team.olga, invite).await["ticket"]["ticket"];
    let redeem = |name| json!({"ticket": ticket, "name": name, "password": PASSWORD});
    team.node.connect().await.user_join(redeem("dan")).await;
    let out = json!({"type": "set_external", "user": "dan", "remove": ["finance"]});
    assert_eq!(
        accepted(&mut team.olga, out).await["invitations"]["others"],
        1
    );
    let back = json!({"type": "set_external", "user": "dan", "add": ["finance"]});
    accepted(&mut team.olga, back).await;
    let refused = sign_in(&mut team.node.connect().await, redeem("eve")).await;
    assert_eq!(refused["code"], "bad_token");
}

#[tokio::test]
async fn a_moderator_who_becomes_external_hands_the_room_on() {
    let mut team = Team::start().await;
    room_with(&mut team.fred, &["bob"]).await;
    accepted(
        &mut team.olga,
        json!({"type": "set_external", "user": "fred"}),
    )
    .await;
    let who = accepted(&mut team.fred, json!({"type": "who", "room": LEADS})).await;
    let moderators = who["members"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|it| it["manager"] == true);
    assert_eq!(Vec::from_iter(moderators.map(|it| &it["name"])), ["bob"]);
}

#[tokio::test]
async fn access_ends_at_the_end_date_and_a_later_one_gives_it_back() {
    let Team {
        node,
        mut olga,
        mut cleo,
        ..
    } = Team::start().await;
    let until = |us: i64| json!({"type": "set_external", "user": "cleo", "until": node.node.shared().now().0 + us});
    assert_refused(&olga.request(until(-1)).await, "bad_frame", "has passed");
    wait_until("a date in a second is accepted", async || {
        olga.request(until(1_000_000)).await["type"] != "error"
    })
    .await;
    assert_eq!(cleo.next("disconnect").await["reason"], "banned");
    wait_until("the end is in the audit log", async || {
        audit_log(&mut olga)
            .await
            .contains("removed cleo: the end date has come")
    })
    .await;
    let unban = json!({"type": "remove", "user": "cleo", "on": false});
    assert_refused(&olga.request(unban).await, "forbidden", "end date");

    accepted(
        &mut olga,
        json!({"type": "set_external", "user": "cleo", "until": 0}),
    )
    .await;
    let mut cleo = node.connect().await;
    assert_eq!(
        sign_in(&mut cleo, json!({"name": "cleo", "password": PASSWORD})).await["type"],
        "session"
    );
    let mut rooms = listed(&mut cleo, "rooms").await;
    // The chat may have told her of the date.
    rooms.retain(|room| room != "@alarms");
    assert_eq!(rooms, ["design"]);
}

#[tokio::test]
async fn external_members_need_an_invite_only_chat() {
    let (_node, mut olga) = chat_with(&["design"]).await;
    let invite = json!({"type": "invite_external", "rooms": ["design"]});
    assert_refused(&olga.request(invite).await, "forbidden", "invite-only");
}

#[tokio::test]
async fn a_rule_of_sign_on_makes_an_external_member_and_undoes_only_that() {
    let Team { node, mut olga, .. } = Team::start().await;
    let sign_on = async |subject: &str, external: bool, choice: Value| {
        let mut question = crate::sign_in::access::sign_on(subject, 14, choice);
        question["external"] = json!(external);
        question["admin"] = json!(true);
        let token =
            &crate::sign_in::access::ask_as_bridge(node.node.listen, b's', question).await["token"];
        let mut client = node.connect().await;
        client.user_join(json!({"token": token})).await;
        (
            client.session["rank"].clone(),
            listed(&mut client, "rooms").await.len(),
        )
    };
    assert_eq!(
        sign_on("dan", true, json!({"name": "dan"})).await,
        (json!("member"), 0)
    );
    accepted(
        &mut olga,
        json!({"type": "set_external", "user": "dan", "add": ["design"]}),
    )
    .await;
    assert_eq!(
        sign_on("dan", true, Value::Null).await,
        (json!("member"), 1)
    );
    assert_eq!(
        sign_on("dan", false, Value::Null).await,
        (json!("administrator"), 3)
    );
    let as_cleo = json!({"name": "cleo", "password": PASSWORD});
    assert_eq!(sign_on("cleo", false, as_cleo).await, (json!("member"), 1));
}
