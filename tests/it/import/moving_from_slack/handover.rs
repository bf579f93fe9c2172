//! One command hands everybody over.

use super::*;
use crate::import::command::assert_contains;

fn export() -> Export {
    Export::new()
        .with(
            "channels",
            json!({"id": "C1", "name": "ops", "members": ["A", "B", "G"]}),
            json!([["B", "@aash hello"]]),
        )
        .with(
            "dms",
            json!({"id": "D1", "members": ["A", "C"]}),
            json!([["C", "psst"]]),
        )
}

fn row<'a>(table: &'a str, name: &str) -> &'a str {
    table
        .lines()
        .find(|line| line.starts_with(name))
        .expect(table)
}

#[tokio::test]
async fn the_table_has_a_link_for_each_active_person_and_their_first_screen_has_nothing_unread() {
    let chat = Move::invite_only().await;
    chat.import(&export(), &[]).await;
    let table = chat.run(&["import", "claim", "--links"]).await;
    assert_eq!(table.lines().count(), 5, "{table}");
    assert!(
        row(&table, "carl").starts_with("carl,\"'=Carl, Jr.\",carl@example.org,"),
        "{table}"
    );
    assert_contains(row(&table, "gus"), &["becomes an external member"]);

    let mut ann = chat
        .redeem(row(&table, "aash").split(',').nth(4).unwrap())
        .await;
    assert_eq!(ann.session["rooms"], json!(["ops"]));
    assert_eq!(sidebar(&mut ann).await, ["@carl", "ops"]);
    accepted(&mut ann, json!({"type": "conversation", "users": ["carl"]})).await;
    let unread = accepted(&mut ann, json!({"type": "unread"})).await;
    assert!(
        unread["rooms"]
            .as_array()
            .unwrap()
            .iter()
            .all(|it| it["count"] == 0),
        "{unread}"
    );
    assert_contains(
        &chat.run(&["import", "claim"]).await,
        &[
            "claimed by aash",
            "has a link",
            "Bob Berg",
            "bberg@example.org",
            "inactive",
        ],
    );

    chat.run(&["import", "claim", "bberg", "--undo"]).await;
    let code = row(&table, "bberg").split(',').nth(4).unwrap();
    let refused = sign_in(
        &mut chat.node.connect().await,
        json!({"ticket": code, "password": PASSWORD}),
    )
    .await;
    assert_eq!(refused["code"], "bad_token");
}

#[tokio::test]
async fn the_operator_is_warned_of_a_second_account_and_of_a_guest_in_an_open_chat() {
    let chat = Move::start().await;
    chat.member("carl").await;
    assert_contains(
        &chat.import(&export(), &[]).await,
        &["guests (1) would be full members"],
    );
    let table = chat.run(&["import", "claim", "--links"]).await;
    assert_contains(row(&table, "gus"), &[",,,,", "would be a full member"]);
    assert_contains(row(&table, "carl"), &[",,,,", "may have joined as carl"]);
    assert_contains(
        &chat.run(&["import", "claim", "gus"]).await,
        &["warning: gus was a guest"],
    );
    assert_contains(
        &chat.run(&["import", "claim", "carl"]).await,
        &["warning: carl may have joined"],
    );
    chat.try_run(&["import", "claim", "--mail", "--yes"])
        .await
        .assert_error(1, &["--smtp"]);
}

#[tokio::test]
async fn somebody_who_had_a_link_in_an_undone_trial_comes_again() {
    let chat = Move::start().await;
    let trial = chat.import(&export(), &[]).await;
    chat.run(&["import", "claim", "carl"]).await;
    chat.run(&["import", "claim", "carl", "--undo"]).await;
    chat.run(&[
        "import",
        "undo",
        crate::import::command::run_of(&trial),
        "--yes",
    ])
    .await;
    assert_contains(&chat.import(&export(), &[]).await, &["people: 5 new"]);
    assert_eq!(sidebar(&mut chat.claim("carl").await).await.len(), 1);
}

#[tokio::test]
async fn neither_a_later_export_nor_a_password_reset_makes_a_guest_a_full_member() {
    let chat = Move::invite_only().await;
    let mut export = export();
    chat.import(&export, &[]).await;
    let id = row(&chat.run(&["import", "claim"]).await, "gus")
        .split_whitespace()
        .nth(1)
        .unwrap()
        .to_owned();
    chat.try_run(&["user", "reset-password", &id, "--yes"])
        .await
        .assert_error(1, &["chat import claim"]);
    let mut gus = chat.claim("gus").await;
    export.0["users.json"][3]["is_restricted"] = json!(false);
    assert_contains(
        &chat.import(&export, &[]).await,
        &["gus is no guest in this export"],
    );
    assert_eq!(open(&mut gus, "lobby").await["code"], "no_such_room");
}

#[tokio::test]
async fn a_changed_address_is_reported_and_goes_with_its_import() {
    let chat = Move::start().await;
    chat.import(&export(), &[]).await;
    let mut wrong = export().with(
        "channels",
        json!({"id": "C2", "name": "more", "members": ["A"]}),
        json!([["A", "hi"]]),
    );
    wrong.0["users.json"][1]["profile"]["email"] = json!("other@example.net");
    let summary = chat.import(&wrong, &[]).await;
    assert_contains(
        &summary,
        &["bberg has another e-mail address", "other@example.net"],
    );
    chat.run(&[
        "import",
        "undo",
        crate::import::command::run_of(&summary),
        "--yes",
    ])
    .await;
    assert_contains(
        &chat.run(&["import", "claim"]).await,
        &["bberg@example.org"],
    );
    chat.run(&["user", "erase", "bberg", "--yes"]).await;
    assert!(!chat.run(&["import", "claim"]).await.contains("bberg@"));
}

#[tokio::test]
async fn an_account_that_has_a_second_person_is_not_handed_on_with_them() {
    let chat = Move::start().await;
    chat.import(&export(), &[]).await;
    chat.claim("bberg").await;
    chat.run(&["import", "claim", "carl", "--by", "bberg"])
        .await;
    chat.try_run(&["import", "claim", "bberg", "--undo", "--yes"])
        .await
        .assert_error(1, &["chat import claim carl --undo"]);
    for name in ["carl", "bberg"] {
        chat.run(&["import", "claim", name, "--undo"]).await;
    }
}
