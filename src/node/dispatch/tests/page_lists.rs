//! The list of pages, and who may resolve one.

use std::collections::BTreeSet;

use chat_protocol::fact::on_call::PageCause;
use chat_protocol::fact::{Author, Change};
use chat_protocol::time::DAY;
use chat_protocol::{MessageId, RoomKey, RoomName};
use serde_json::Value;

use super::small_team::{SmallTeam, uid};

/// Stores pages from bob to cleo that are a week old, and returns their ids, the oldest first.
async fn old_pages(team: &mut SmallTeam, count: i64) -> Vec<String> {
    let week_ago = team.node.shared.now() - 7 * DAY;
    let mut ids = Vec::new();
    let mut changes = Vec::new();
    for number in 0..count {
        let id = team.say("bob", "@cleo look", &Value::Null).await;
        let id = id.as_str().unwrap();
        ids.push(id.to_owned());
        changes.push(Change::Urgent {
            id: MessageId::parse(id).unwrap(),
            room: RoomKey::Room(RoomName::parse("ops").unwrap()),
            people: vec![uid("cleo")],
            since: Some(week_ago.shifted(number)),
            cause: PageCause {
                rings_on: true,
                ..PageCause::default()
            },
        });
    }
    for chunk in changes.chunks(10) {
        team.node
            .shared
            .decide(Author::Machine, "", chunk.to_vec())
            .await
            .unwrap();
    }
    ids
}

fn ids_in(answer: &Value) -> Vec<String> {
    let messages = answer["messages"]
        .as_array()
        .unwrap_or_else(|| panic!("{answer}"));
    messages
        .iter()
        .map(|page| page["id"].as_str().unwrap().to_owned())
        .collect()
}

async fn all_listed(team: &mut SmallTeam, who: &str, resolved: bool) -> BTreeSet<String> {
    let mut ids = BTreeSet::new();
    let mut after = Value::Null;
    loop {
        let request = format!(r#"urgent_messages "resolved":{resolved},"after":{after}"#);
        let mut answer = team.ask(who, &request).await;
        ids.extend(ids_in(&answer));
        after = answer["next"].take();
        if after.is_null() {
            return ids;
        }
    }
}

/// Returns the rows of the list `pages`, read in answers of this size.
async fn rows_of_list(team: &mut SmallTeam, filter: &str, limit: usize) -> Vec<Value> {
    let mut rows = Vec::new();
    let mut after = Value::Null;
    loop {
        let request = format!(
            r#"admin_list "list":"pages","filter":"{filter}","limit":{limit},"after":{after}"#
        );
        let mut table = team.ask("eve", &request).await;
        let answered = table["rows"].as_array();
        rows.extend_from_slice(answered.unwrap_or_else(|| panic!("{table}")));
        after = table["next"].take();
        if after.is_null() {
            return rows;
        }
    }
}

#[tokio::test]
async fn small_answers_have_the_rows_of_a_large_one_with_any_filter() {
    let mut team = SmallTeam::start().await;
    let ids = old_pages(&mut team, 9).await;
    for id in ids.iter().step_by(3) {
        team.ask("cleo", &format!(r#"acknowledge "id":"{id}""#))
            .await;
    }
    for id in ids.iter().skip(1).step_by(3) {
        team.ask("bob", &format!(r#"urgent "id":"{id}","on":false"#))
            .await;
    }
    for (filter, count) in [
        ("since:8d", 9),
        ("since:1d", 6),
        ("since:8d state:resolved", 3),
        ("since:8d acknowledged", 3),
    ] {
        let whole = rows_of_list(&mut team, filter, 100).await;
        assert_eq!(whole.len(), count, "{filter}");
        assert_eq!(rows_of_list(&mut team, filter, 2).await, whole, "{filter}");
    }
    team.stop().await;
}

#[tokio::test]
async fn a_script_gets_the_lengths_in_seconds() {
    let mut team = SmallTeam::start().await;
    let ids = old_pages(&mut team, 1).await;
    team.ask("bob", &format!(r#"urgent "id":"{}","on":false"#, ids[0]))
        .await;
    let rows = rows_of_list(&mut team, "since:8d unit:seconds", 1).await;
    let [after, lasted] = [5, 6].map(|column| &rows[0]["cells"][column]);
    assert_eq!(*after, Value::Null);
    assert_eq!(lasted.as_u64().unwrap() / DAY.as_secs(), 7);
    team.stop().await;
}

#[tokio::test]
async fn the_first_answer_has_the_important_pages_and_the_cursor_reaches_all() {
    let mut team = SmallTeam::start().await;
    let ids = old_pages(&mut team, 303).await;
    team.ask("cleo", &format!(r#"acknowledge "id":"{}""#, ids[302]))
        .await;
    team.ask("bob", &format!(r#"urgent "id":"{}","on":false"#, ids[0]))
        .await;
    assert_eq!(
        ids_in(&team.ask("cleo", "urgent_messages").await),
        ids[2..302]
    );
    assert_eq!(
        ids_in(&team.ask("eve", "urgent_messages").await),
        ids[202..302]
    );
    assert_eq!(
        all_listed(&mut team, "eve", false).await,
        BTreeSet::from_iter(ids[1..].to_vec())
    );
    assert_eq!(all_listed(&mut team, "eve", true).await.len(), ids.len());
    let acknowledged = team.ask("cleo", "acknowledge").await;
    assert!(
        acknowledged["next"].is_string(),
        "an answer that leaves pages out says so"
    );
    assert_eq!(
        team.ask("cleo", "acknowledge").await["code"],
        "no_such_message"
    );
    team.stop().await;
}

#[tokio::test]
async fn the_author_an_administrator_and_the_paged_person_can_resolve_an_acknowledged_page() {
    let mut team = SmallTeam::start().await;
    let ids = old_pages(&mut team, 3).await;
    team.ask("cleo", "acknowledge").await;
    for (who, id) in ["bob", "adam", "cleo"].into_iter().zip(&ids) {
        let resolve = format!(r#"urgent "id":"{id}","on":false"#);
        assert_eq!(team.ask("eve", &resolve).await["code"], "forbidden");
        assert_eq!(
            team.ask("eve", "urgent_messages").await["messages"][2]["may_resolve"],
            Value::Null
        );
        assert_eq!(
            team.ask(who, "urgent_messages").await["messages"][2]["may_resolve"],
            true
        );
        let answer = team.ask(who, &resolve).await;
        let page = &answer["messages"][0];
        assert_eq!(
            [&page["state"], &page["acknowledged_by"]["name"]],
            ["resolved", "cleo"]
        );
        assert_eq!(page["may_resolve"], Value::Null);
    }
    team.stop().await;
}
