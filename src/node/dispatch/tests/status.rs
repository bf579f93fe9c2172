//! A status that ends by itself.

use chat_protocol::fact::{Author, Change};
use chat_protocol::time::HOUR;
use serde_json::json;

use super::small_team::SmallTeam;

#[tokio::test]
async fn a_status_ends_at_its_time_and_the_next_one_stays() {
    let mut team = SmallTeam::start().await;
    let end = (team.node.shared.now() + HOUR).0;
    let set = team
        .ask(
            "bob",
            &format!(r#"profile "status":"lunch","status_until":{end}"#),
        )
        .await;
    assert_eq!(set["people"][0]["status_until"], end);
    let past = team
        .ask("bob", r#"profile "status":"lunch","status_until":5"#)
        .await;
    assert_eq!(past["code"], "bad_frame");

    let expired = json!({"kind": "profile", "uid": "bobid", "status": "lunch", "status_until": 5});
    let changes: Vec<Change> = vec![serde_json::from_value(expired).unwrap()];
    team.node
        .shared
        .decide(Author::Machine, "", changes)
        .await
        .unwrap();
    let ended = team.ask("eve", r#"find_users "users":["bob"]"#).await;
    assert_eq!(ended["people"][0].get("status"), None);
    let lasting = team.ask("bob", r#"profile "status":"lunch""#).await;
    assert_eq!(lasting["people"][0]["status"], "lunch");
    team.stop().await;
}
