//! Tests the team's settings, its one invitation, and the rooms in which new members land.

use serde_json::{Value, json};

use crate::support::people::{accepted, ranked, sign_in};
use crate::support::unread::entry;
use crate::support::{Client, TestNode};

const PASSWORD: &str = "tea at four o'clock";

async fn redeem(node: &TestNode, link: &Value, name: &str) -> (Client, Value) {
    let mut client = node.connect().await;
    let fields = json!({"ticket": link["ticket"], "name": name, "password": PASSWORD});
    let answer = sign_in(&mut client, fields).await;
    (client, answer)
}

#[tokio::test]
async fn new_members_land_in_the_teams_rooms_whichever_way_they_come() {
    let node = TestNode::start().await;
    let mut maya = ranked(&node, "maya", "owner").await;
    let set = json!({"type": "set_team", "rooms": ["general", "lobby", "ops", "ops"]});
    let rooms = json!(["general", "ops"]);
    assert_eq!(accepted(&mut maya, set).await["rooms"], rooms);
    let link = json!({"type": "team_invitation", "action": "create"});
    let link = accepted(&mut maya, link).await;

    let (mut noor, session) = redeem(&node, &link, "noor").await;
    assert_eq!(session["rooms"], rooms);
    let mut ben = node.user("ben").await;
    accepted(&mut ben, json!({"type": "password", "new": PASSWORD})).await;
    for client in [&mut maya, &mut noor, &mut ben] {
        assert_eq!(entry(client, "ops").await["membership"], "member");
    }
    let remove = json!({"type": "remove_room", "room": "ops"});
    assert_eq!(ben.error_code(remove).await, "forbidden");
    node.stop().await;
}

#[tokio::test]
async fn the_teams_invitation_lets_many_in_and_can_be_shown_again_replaced_and_revoked() {
    let node = TestNode::start().await;
    let mut maya = ranked(&node, "maya", "owner").await;
    let mut ask = async |action: Option<&str>| {
        accepted(
            &mut maya,
            json!({"type": "team_invitation", "action": action}),
        )
        .await
    };
    assert_eq!(ask(None).await.get("ticket"), None);
    let first = ask(Some("create")).await;
    for name in ["noor", "ben"] {
        assert_eq!(redeem(&node, &first, name).await.1["rank"], "member");
    }
    assert_eq!(ask(None).await["ticket"], first["ticket"]);
    assert_eq!(ask(Some("create")).await["ticket"], first["ticket"]);
    let second = ask(Some("replace")).await;
    assert_eq!(redeem(&node, &second, "ivo").await.1["rank"], "member");
    assert_eq!(redeem(&node, &first, "lena").await.1["code"], "bad_token");
    assert_eq!(ask(Some("revoke")).await.get("ticket"), None);
    let valid = accepted(&mut maya, json!({"type": "tickets"})).await;
    assert_eq!(valid["tickets"], json!([]));
    node.stop().await;
}

#[tokio::test]
async fn only_administrators_set_up_the_team_and_everybody_learns_its_name() {
    let node = TestNode::start().await;
    let mut maya = ranked(&node, "maya", "owner").await;
    let mut ben = node.user("ben").await;
    accepted(&mut ben, json!({"type": "directory"})).await;
    let rename = json!({"type": "set_team", "name": "Acme"});
    for request in [rename.clone(), json!({"type": "team_invitation"})] {
        assert_eq!(ben.error_code(request).await, "forbidden");
    }
    let rooms: Vec<String> = (0..21).map(|number| format!("room{number}")).collect();
    for (rooms, code) in [(json!(["&leads"]), "bad_room"), (json!(rooms), "bad_frame")] {
        let set = json!({"type": "set_team", "rooms": rooms});
        assert_eq!(maya.error_code(set).await, code);
    }
    accepted(&mut maya, rename).await;
    assert_eq!(ben.next("team").await["name"], "Acme");
    let mut telnet = node.connect().await;
    telnet.write(b"ivo\n").await;
    assert!(
        telnet
            .next_line()
            .await
            .unwrap()
            .contains("welcome to Acme, ivo")
    );
    node.stop().await;
}
