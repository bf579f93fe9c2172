//! The syntax of `find`.

use serde_json::{Value, json};

use super::small_team::{SmallTeam, texts};

const DEPLOYED: &str = "deployed 9fceb02d0ae598e95dc970b74767f19372d61af8 to db12";

async fn team() -> SmallTeam {
    let mut team = SmallTeam::start().await;
    team.ask("bob", r#"profile "full_name":"Cleo Bérg""#).await;
    for text in [
        DEPLOYED,
        "서버가 다운됐습니다",
        "timeout on staging",
        "rm -rf",
        "rf antenna",
    ] {
        team.say("bob", text, &Value::Null).await;
    }
    team.say("cleo", "Berg has a timeout", &Value::Null).await;
    team
}

async fn find(team: &mut SmallTeam, query: &str, exclude: bool) -> Value {
    loop {
        let found = team
            .ask(
                "eve",
                &format!(r#"find "query":{},"exclude":{exclude}"#, json!(query)),
            )
            .await;
        if found["indexed"] != false && found["code"] != "unavailable" {
            return found;
        }
    }
}

#[tokio::test]
async fn short_hashes_and_korean_nouns_find_their_longer_forms_and_host_names_do_not() {
    let mut team = team().await;
    assert_eq!(texts(&find(&mut team, "9fceb02", false).await), [DEPLOYED]);
    assert_eq!(
        texts(&find(&mut team, "서버", false).await),
        ["서버가 다운됐습니다"]
    );
    assert!(texts(&find(&mut team, "db1", false).await).is_empty());
    team.stop().await;
}

#[tokio::test]
async fn an_author_is_found_by_full_name_and_an_unknown_one_is_reported() {
    let mut team = team().await;
    for query in [
        "from:Cleo Berg timeout",
        "timeout from:\"cleo berg\"",
        "from:berg timeout",
    ] {
        let found = find(&mut team, query, false).await;
        assert_eq!(texts(&found), ["timeout on staging"], "{query}");
        assert!(found["notes"][0].as_str().unwrap().contains("bob"));
    }
    assert_eq!(
        texts(&find(&mut team, "from:cleo timeout", false).await),
        ["Berg has a timeout"]
    );
    assert_eq!(
        find(&mut team, "from:zoe", false).await["notes"],
        json!(["Nobody is named zoe."])
    );
    assert_eq!(
        find(&mut team, "from:\"Zoe Zed\"", false).await["code"],
        "bad_frame"
    );
    team.stop().await;
}

#[tokio::test]
async fn a_minus_excludes_only_if_the_request_asks_for_that() {
    let mut team = team().await;
    assert_eq!(
        texts(&find(&mut team, "timeout -staging", false).await),
        ["timeout on staging"]
    );
    for without in [
        "staging",
        "stag -nowhere",
        "\"on staging\"",
        "from:Cleo Berg -has:link",
    ] {
        let found = find(&mut team, &format!("timeout -{without}"), true).await;
        assert_eq!(texts(&found), ["Berg has a timeout"], "{without}");
        assert!(found["notes"].is_array());
    }
    assert!(texts(&find(&mut team, "timeout -in:ops", true).await).is_empty());
    assert_eq!(texts(&find(&mut team, "\"-rf\"", true).await), ["rm -rf"]);
    assert_eq!(texts(&find(&mut team, "rm - --rf", true).await), ["rm -rf"]);
    for query in ["-rf", "rm -on:2027-01-01"] {
        assert_eq!(find(&mut team, query, true).await["code"], "bad_frame");
    }
    team.stop().await;
}

#[tokio::test]
async fn only_the_members_of_a_private_room_learn_the_name_of_its_app() {
    let mut team = SmallTeam::start().await;
    team.ask(
        "bob",
        r#"admin_change "change":{"action":"create_room","room":"&leads"}"#,
    )
    .await;
    for (room, app) in [("&leads", "layoffs"), ("ops", "deploys")] {
        let action =
            json!({"action": "create_app", "name": app, "rooms": [room], "kind": "webhook"});
        let created = team
            .ask(
                "bob",
                &format!(r#"admin_change "change":{action},"confirm":true"#),
            )
            .await;
        assert_ne!(created["type"], "error", "{created}");
    }
    assert_eq!(
        find(&mut team, "from:dep", false).await["notes"],
        json!(["from:dep stands for deploys."])
    );
    assert_eq!(
        find(&mut team, "from:lay", false).await["notes"],
        json!(["Nobody is named lay."])
    );
    team.stop().await;
}
