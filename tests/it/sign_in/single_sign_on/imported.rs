//! A verified address claims the imported person who has it.

use super::*;
use crate::import::command::chat as run;
use crate::import::moving_from_slack::Export;
use crate::support::people::data;
use crate::support::texts;

#[tokio::test]
async fn an_address_claims_its_only_active_person_once_whether_or_not_its_owner_has_joined() {
    let space = Workspace::new();
    let node = TestNode::start().await;
    sign_on(&node.node, "bob").await;
    let export = Export::new().with(
        "dms",
        json!({"id": "D1", "members": ["A", "B"]}),
        json!([["A", "psst"]]),
    );
    let export = export.write(&space);
    let twins = ["T1", "T2"]
        .map(|id| json!({"id": id, "name": id, "profile": {"email": "twin@example.org"}}));
    std::fs::write(export.join("org_users.json"), json!(twins).to_string()).unwrap();
    run(&space, data(&node), &["import", "slack", path_str(&export)])
        .await
        .assert_success();

    let with = |address: &str| json!({"email": format!("{address}@example.org")});
    for (address, proposed) in [("AAsh", "aash"), ("twin", "new"), ("gus", "new")] {
        let answer = ask(&node.node, "new", with(address)).await.to_string();
        assert!(
            answer.contains(&format!("\"name\":\"{proposed}\"")),
            "{answer}"
        );
    }
    let mut ann = sign_on_with(&node.node, "ann", with("aash")).await;
    let mut bob = sign_on_with(&node.node, "bob", with("bberg")).await;
    let mut late = sign_on_with(&node.node, "late", with("aash")).await;
    let said = async |client: &mut Client, room: &str| {
        texts(
            &client
                .request(json!({"type": "history", "room": room}))
                .await,
        )
    };
    assert_eq!(said(&mut ann, "@bob").await, ["psst"]);
    assert_eq!(said(&mut bob, "@ann").await, ["psst"]);
    assert_eq!(said(&mut late, "@bob").await, [""; 0]);

    for name in ["aash", "bberg"] {
        run(&space, data(&node), &["import", "claim", name, "--undo"])
            .await
            .assert_success();
    }
    assert!(ask(&node.node, "ann", with("aash")).await["token"].is_null());
    let mut bob = sign_on_with(&node.node, "bob", with("bberg")).await;
    assert_eq!(said(&mut bob, "@ann").await, [""; 0]);
}
