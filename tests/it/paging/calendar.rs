//! Shifts in a calendar, from the form or the command to the bridge's `GET /calendar/TOKEN.ics`.

use serde_json::json;

use super::on_call_team::Team;
use crate::support::Client;
use crate::support::people::{PASSWORD, accepted};
use crate::support::web::get;

/// Returns the path of the user's link.
pub async fn calendar_link(client: &mut Client, replace: bool) -> String {
    let change = json!({"action": "calendar_link", "replace": replace});
    let request = json!({"type": "admin_change", "change": change, "confirm": true});
    let report = accepted(client, request).await;
    report["credentials"][0]["path"]
        .as_str()
        .unwrap()
        .to_owned()
}

async fn rotating_team() -> Team {
    let team = Team::start(300_000).await;
    team.run("group rotate oncall ann bo --zone UTC");
    team
}

async fn fetch(team: &Team, path: &str) -> (u16, String) {
    let answer = get(team.chat.port("web"), &format!("/{path}")).await;
    (answer.status, String::from_utf8(answer.body).unwrap())
}

async fn forms(client: &mut Client) -> Vec<String> {
    let table = accepted(client, json!({"type": "admin_list", "list": "shifts"})).await;
    let forms = table["actions"].as_array().unwrap().iter();
    let labels = forms.map(|form| form["label"].as_str().unwrap().to_owned());
    labels.filter(|label| label.ends_with("link")).collect()
}

#[tokio::test]
async fn the_link_serves_what_the_command_prints_and_follows_a_swap() {
    let mut team = rotating_team().await;
    let path = calendar_link(&mut team.bo, false).await;
    let answer = get(team.chat.port("web"), &format!("/{path}")).await;
    assert_eq!(
        answer.header("content-type"),
        Some("text/calendar; charset=utf-8")
    );
    let (_, before) = fetch(&team, &path).await;
    assert_eq!(
        before.matches("SUMMARY:On call for @oncall\r\n").count(),
        26
    );
    assert_eq!(team.try_run("group shifts --ics --person bo").out, before);

    team.run("group cover oncall bo --until 3h --yes");
    let (_, after) = fetch(&team, &path).await;
    assert_eq!(after.matches("On call for @oncall (cover)").count(), 1);
}

#[tokio::test]
async fn the_link_stays_the_same_until_it_is_replaced() {
    let mut team = rotating_team().await;
    let first = calendar_link(&mut team.ann, false).await;
    assert_eq!(calendar_link(&mut team.ann, false).await, first);
    let second = calendar_link(&mut team.ann, true).await;
    assert_eq!(fetch(&team, &first).await.0, 403);
    assert_eq!(fetch(&team, &second).await.0, 200);
}

#[tokio::test]
async fn a_link_that_is_cut_or_names_another_person_shows_nothing() {
    let mut team = rotating_team().await;
    let path = calendar_link(&mut team.ann, false).await;
    calendar_link(&mut team.bo, false).await;
    let [ann, bo] = [&team.ann, &team.bo].map(|client| client.session["uid"].as_str().unwrap());
    for wrong in [
        &path[..path.len() - 5],
        &path.replace(ann, bo),
        "calendar/.ics",
        &format!("calendar/{}", "%C3%A4".repeat(1_000)),
    ] {
        assert_eq!(fetch(&team, wrong).await.0, 403, "{wrong}");
    }
}

#[tokio::test]
async fn after_an_unban_only_a_new_link_works() {
    let mut team = rotating_team().await;
    let old = calendar_link(&mut team.ann, false).await;
    team.run("user ban ann --yes");
    team.run("user unban ann --yes");
    let login = ["login", &team.chat.node.address(), "--name", "ann"];
    let signed_in = team.chat.space.run_with("chat", &login, PASSWORD);
    assert_eq!(signed_in.code, Some(0), "{signed_in:?}");
    let node = team.chat.node.address();
    let printed = (team.chat.space).run("chat", &["group", "calendar", "--node", &node]);
    // Without a public URL, the command prints only the end of the link.
    let new = format!("calendar/{}", printed.out.trim());
    assert_eq!(fetch(&team, &new).await.0, 200, "{printed:?}");
    assert_eq!(fetch(&team, &old).await.0, 403);
}

#[tokio::test]
async fn the_list_of_shifts_offers_the_link_to_people_on_call() {
    let mut team = rotating_team().await;
    assert!(forms(&mut team.olga).await.is_empty());
    assert_eq!(forms(&mut team.ann).await, ["Calendar link"]);
    calendar_link(&mut team.ann, false).await;
    assert_eq!(
        forms(&mut team.ann).await,
        ["Calendar link", "Replace calendar link"]
    );
}

#[tokio::test]
async fn the_list_of_credentials_has_the_link_and_revokes_it() {
    let mut team = rotating_team().await;
    let path = calendar_link(&mut team.ann, false).await;
    accepted(
        &mut team.ann,
        json!({"type": "end_access", "id": "calendar:"}),
    )
    .await;
    assert_eq!(fetch(&team, &path).await.0, 403);
}
