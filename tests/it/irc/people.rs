//! Tests presence in IRC: `ISON`, `USERHOST` and `AWAY`.

use super::Chat;
use super::client::{has, text};

#[tokio::test]
async fn others_see_who_is_online_and_who_is_away() {
    let chat = Chat::start();
    let mut alice = chat.irc_guest("alice", "away-notify", "#ops").await;
    let mut bob = chat.irc_guest("bob", "", "#ops").await;
    alice.line(":bob!").await;
    let online = alice.ask("ISON bob nobody").await;
    assert!(has(&online, " 303 alice :bob") && !has(&online, "nobody"));
    assert!(has(&alice.ask("USERHOST bob").await, " 302 alice :bob=+"));

    assert!(has(&bob.ask("AWAY :lunch").await, " 306 "));
    let away = alice.line(" AWAY :").await;
    assert!(away.starts_with(":bob!") && !text(&away).is_empty());
    assert!(has(&alice.ask("USERHOST bob").await, " 302 alice :bob=-"));
    assert!(has(&bob.ask("AWAY").await, " 305 "));
    assert!(alice.line(" AWAY").await.ends_with("@chat AWAY"));
}
