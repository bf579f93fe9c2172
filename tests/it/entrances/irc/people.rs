//! Tests presence in IRC, and how people are found and invited.

use serde_json::json;

use super::client::{has, text};
use super::start_chat;
use crate::support::people::{PASSWORD, accepted, at_shell};

#[tokio::test]
async fn others_see_who_is_online_and_who_is_away() {
    let chat = start_chat();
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

#[tokio::test]
async fn an_offline_colleague_is_found_and_invited_but_not_by_an_external_member() {
    let chat = start_chat();
    let mut web_app = chat.member("alice").await;
    let mut bob = chat.member("bob").await;
    let _cleo = chat.member("cleo").await;
    accepted(
        &mut bob,
        json!({"type": "profile", "full_name": "Bob Berg", "status": "on call"}),
    )
    .await;
    let mut alice = chat.irc_member("alice", PASSWORD, "").await;
    alice.ask("").await;
    drop(bob);
    alice.line(" QUIT ").await;
    let lines = alice
        .ask("WHOIS bob\nPRIVMSG *chat :who berg\nJOIN #incident\nINVITE bob #incident\nPRIVMSG *chat :who #incident")
        .await;
    for part in [
        " * :Bob Berg",
        " 320 alice bob :is offline",
        " 320 alice bob :status: on call",
        ":bob (Bob Berg), offline: on call",
        " 341 alice bob #incident",
        ":Offline: bob",
    ] {
        assert!(has(&lines, part), "{part}: {lines:#?}");
    }

    let rank = json!({"type": "rank", "user": "alice", "rank": "owner"});
    assert_eq!(at_shell(&chat.data(), rank).await["type"], "ok");
    accepted(&mut web_app, json!({"type": "access", "access": "closed"})).await;
    web_app.join("design").await;
    let external =
        json!({"type": "set_external", "user": "cleo", "add": ["design"], "remove": ["ops"]});
    accepted(&mut web_app, external).await;
    let mut cleo = chat.irc_member("cleo", PASSWORD, "").await;
    assert!(has(&cleo.ask("").await, " JOIN #design"));
    assert!(has(&cleo.ask("WHOIS alice").await, " 311 "));
    for command in [
        "WHOIS bob",
        "WHO bob",
        "WHO bob*",
        "INVITE bob #design",
        "PRIVMSG *chat :who bob",
        "PRIVMSG *chat :history bob",
        "PRIVMSG *chat :pins bob",
    ] {
        let real = cleo.ask(command).await.join("\n");
        let missing = cleo.ask(&command.replace("bob", "zed")).await.join("\n");
        assert_eq!(real, missing.replace("zed", "bob"));
    }
    let lines = cleo
        .ask("PRIVMSG *chat :who\nPRIVMSG *chat :who #incident\nWHO *")
        .await;
    assert!(
        has(&lines, ":alice, online") && !has(&lines, "bob"),
        "{lines:#?}"
    );
}
