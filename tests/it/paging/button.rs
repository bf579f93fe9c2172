//! A notification's buttons, from the push to the bridge's `POST /ack` and `POST /snooze`.

use chat_protocol::cluster_secret::Secret;
use chat_protocol::paging::AckToken;
use chat_protocol::time::{DAY, MINUTE, micros};
use serde_json::{Value, json};

use super::on_call_team::Team;
use crate::support::people::accepted;
use crate::support::web::{get, request};

/// Returns a team in which ann has been paged about DiskFull, and the token of her notification.
async fn paged_team() -> (Team, String) {
    let mut team = Team::start(300_000).await;
    team.page_about("DiskFull").await;
    let token = team.next_push("ann", "5").await.ack_token();
    (team, token)
}

/// Returns the token after a change, signed with the chat's own secret.
fn signed_again(team: &Team, token: &str, change: impl FnOnce(&mut AckToken)) -> String {
    let secret = std::fs::read(team.chat.space.path(".local/share/chat/secret")).unwrap();
    let key = Secret::new(secret.trim_ascii()).unwrap().ack_key();
    let mut token = AckToken::verify(token, &key).unwrap();
    change(&mut token);
    token.sign(&key)
}

async fn snooze(team: &Team, token: &str) -> (u16, String) {
    let answer = request(team.chat.port("web"), "POST /snooze", &[], token).await;
    (answer.status, String::from_utf8(answer.body).unwrap())
}

async fn first_page(team: &mut Team) -> Value {
    accepted(&mut team.olga, json!({"type": "urgent_messages"})).await["messages"][0].take()
}

#[tokio::test]
async fn the_button_acknowledges_its_page_as_its_person_and_leaves_a_later_one() {
    let mut team = Team::start(300_000).await;
    team.page_about("DiskFull").await;
    let push = team.next_push("ann", "5").await;
    let token = push.ack_token();
    assert_eq!(
        push.button(),
        json!({"action": "http", "label": "Acknowledge", "method": "POST", "url": "https://chat.example/ack", "body": token})
    );
    assert_eq!(
        push.query("click").unwrap(),
        format!("https://chat.example/#ops&ack={token}")
    );
    assert_eq!(get(team.chat.port("web"), "/ack").await.status, 405);
    team.page_about("ShopDown").await;

    assert_eq!(
        team.press(&token).await,
        (200, "You have acknowledged 1 page.".to_owned())
    );
    assert_eq!(team.states().await, ["acknowledged", "open"]);
    assert_eq!(
        first_page(&mut team).await["acknowledged_by"]["name"],
        "ann"
    );
    assert_eq!(team.press(&token).await.0, 200, "a second press");
    assert_eq!(team.states().await, ["acknowledged", "open"]);
}

#[tokio::test]
async fn one_button_acknowledges_all_that_its_notification_has_announced() {
    let (mut team, _) = paged_team().await;
    team.page_about("ShopDown").await;
    let token = team.next_push("ann", "5").await.ack_token();
    assert_eq!(team.press(&token).await.1, "You have acknowledged 2 pages.");
    assert_eq!(team.states().await, ["acknowledged", "acknowledged"]);
}

#[tokio::test]
async fn an_older_page_that_reaches_the_person_later_stays_open() {
    let (mut team, _) = paged_team().await;
    let sent = team.olga.say("ops", "@bo the shop is down").await;
    accepted(&mut team.olga, json!({"type": "urgent", "id": sent["id"]})).await;
    let token = team.next_push("bo", "5").await.ack_token();
    team.run("group set oncall ann bo");
    team.next_push("bo", "5").await;
    team.press(&token).await;
    assert_eq!(team.states().await, ["open", "acknowledged"]);
}

#[tokio::test]
async fn an_altered_or_expired_token_and_one_of_another_person_change_nothing() {
    let (mut team, token) = paged_team().await;
    let ann = team.ann.session["uid"].as_str().unwrap().to_owned();
    let bo = team.bo.session["uid"].as_str().unwrap().to_owned();
    let expired = signed_again(&team, &token, |token| {
        token.sent_at = token.sent_at.just_before() - DAY
    });
    let of_bo = signed_again(&team, &token, |token| {
        token.uid = bo.clone().try_into().unwrap()
    });
    for wrong in ["", &token[1..], &token.replace(&ann, &bo), &expired, &of_bo] {
        assert_eq!(team.press(wrong).await.0, 403, "{wrong}");
        assert_eq!(snooze(&team, wrong).await.0, 403, "{wrong}");
    }
    assert_eq!(team.states().await, ["open"]);
}

#[tokio::test]
async fn a_token_opens_no_session() {
    let (team, token) = paged_team().await;
    let mut stranger = team.chat.node.connect().await;
    let sign_in = json!({"type": "user_join", "token": token});
    assert_eq!(stranger.error_code(sign_in).await, "bad_token");
}

#[tokio::test]
async fn a_token_ends_with_its_device() {
    let (mut team, token) = paged_team().await;
    let device =
        accepted(&mut team.ann, json!({"type": "notify"})).await["targets"][0]["id"].take();
    accepted(
        &mut team.ann,
        json!({"type": "notify_target", "id": device, "on": false}),
    )
    .await;
    assert_eq!(team.press(&token).await.0, 403);
    assert_eq!(team.states().await, ["open"]);
}

#[tokio::test]
async fn a_token_ends_with_a_ban_and_does_not_come_back_when_that_is_lifted() {
    let (mut team, token) = paged_team().await;
    for line in ["user ban ann --yes", "user unban ann --yes"] {
        team.run(line);
        assert_eq!(team.press(&token).await.0, 403, "{line}");
    }
    assert_eq!(team.states().await, ["open"]);
}

#[tokio::test]
async fn wrong_tokens_are_limited_and_the_right_one_passes_them() {
    let (mut team, token) = paged_team().await;
    let mut statuses = Vec::new();
    for _ in 0..50 {
        statuses.push(team.press(&token[1..]).await.0);
    }
    assert!(
        statuses[0] == 403 && statuses.contains(&429),
        "{statuses:?}"
    );
    assert_eq!(team.press(&token).await.0, 200);
    assert_eq!(team.states().await, ["acknowledged"]);
}

#[tokio::test]
async fn a_page_that_this_node_lacks_is_not_reported_as_acknowledged() {
    let (team, token) = paged_team().await;
    let unknown = "p3x9q8hd72nb.5b1c".to_owned().try_into().unwrap();
    let token = signed_again(&team, &token, |token| {
        token.pages = vec![token.mark_of(&unknown)]
    });
    assert_eq!(team.press(&token).await.0, 503);
    assert_eq!(snooze(&team, &token).await.0, 503);
}

#[tokio::test]
async fn the_second_button_snoozes_the_pages_of_its_notification_for_half_an_hour() {
    let (mut team, _) = paged_team().await;
    team.page_about("ShopDown").await;
    let push = team.next_push("ann", "5").await;
    let token = push.ack_token();
    let buttons: Value = serde_json::from_str(&push.query("actions").unwrap()).unwrap();
    assert_eq!(
        buttons[1],
        json!({"action": "http", "label": "30 min", "method": "POST", "url": "https://chat.example/snooze", "body": token})
    );
    team.page_about("CertExpiry").await;

    let in_half_an_hour = || jiff::Timestamp::now().as_microsecond() + micros(30 * MINUTE);
    let earliest = in_half_an_hour();
    assert_eq!(
        snooze(&team, &token).await,
        (200, "You have snoozed 2 pages for 30 minutes.".to_owned())
    );
    assert_eq!(
        team.states().await,
        ["acknowledged", "acknowledged", "open"]
    );
    let rings_at = first_page(&mut team).await["rings_at"].as_i64().unwrap();
    assert!((earliest..=in_half_an_hour()).contains(&rings_at));

    assert_eq!(snooze(&team, &token).await.0, 200, "a second press");
    assert_eq!(first_page(&mut team).await["rings_at"], rings_at);
}

#[tokio::test]
async fn the_first_button_takes_a_snoozed_page_for_good() {
    let (mut team, token) = paged_team().await;
    snooze(&team, &token).await;
    assert_eq!(team.press(&token).await.1, "You have acknowledged 1 page.");
    assert_eq!(first_page(&mut team).await["rings_at"], Value::Null);
}

#[tokio::test]
async fn an_old_button_does_not_undo_the_snooze_of_a_colleague() {
    let (mut team, token) = paged_team().await;
    let id = first_page(&mut team).await["id"].take();
    accepted(
        &mut team.ann,
        json!({"type": "hand_over", "id": id, "to": "bo"}),
    )
    .await;
    accepted(
        &mut team.bo,
        json!({"type": "snooze", "id": id, "until": "30m"}),
    )
    .await;
    let (status, text) = team.press(&token).await;
    assert_eq!(status, 403);
    assert!(text.contains("has snoozed the page"), "{text}");
    assert!(first_page(&mut team).await["rings_at"].is_i64());

    accepted(
        &mut team.bo,
        json!({"type": "hand_over", "id": id, "to": "ann"}),
    )
    .await;
    assert_eq!(team.press(&token).await.1, "You have acknowledged 1 page.");
}

#[tokio::test]
async fn an_old_button_does_not_undo_a_snooze_at_whose_end_its_person_is_paged_too() {
    let mut team = Team::start(300_000).await;
    team.run("group set oncall ann bo");
    team.page_about("DiskFull").await;
    let token = team.next_push("ann", "5").await.ack_token();
    let id = first_page(&mut team).await["id"].take();
    let snooze = json!({"type": "snooze", "id": id, "until": "30m"});
    accepted(&mut team.bo, snooze).await;
    assert_eq!(team.press(&token).await.0, 403);
    assert!(first_page(&mut team).await["rings_at"].is_i64());
}

#[tokio::test]
async fn the_second_button_does_not_make_an_acknowledged_page_ring_again() {
    let (mut team, token) = paged_team().await;
    team.press(&token).await;
    assert_eq!(
        snooze(&team, &token).await.1,
        "No page of this notification is open any more."
    );
    assert_eq!(first_page(&mut team).await["rings_at"], Value::Null);
}
