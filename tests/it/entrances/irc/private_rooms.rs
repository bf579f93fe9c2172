//! Private rooms, and keeping order.

use serde_json::json;

use super::client::{ALL, has};
use super::start_chat;
use crate::support::people::{LEADS, PASSWORD, accepted, at_shell, room_with};

#[tokio::test]
async fn for_a_stranger_a_private_room_does_not_exist() {
    let chat = start_chat();
    let mut carol = chat.member("carol").await;
    room_with(&mut carol, &[]).await;
    let id = carol.say(LEADS, "secret").await["id"]
        .as_str()
        .unwrap()
        .to_owned();
    let mut eve = chat.irc_guest("eve", ALL, "#ops").await;
    for command in [
        "JOIN &leads",
        "NAMES &leads",
        "WHO &leads",
        "MODE &leads",
        "TOPIC &leads",
        "TOPIC &leads :x",
        "LIST &leads",
        "CHATHISTORY LATEST &leads * 9",
        "MARKREAD &leads",
        "MARKREAD &leads timestamp=2026-01-01T00:00:00.000Z",
        "PRIVMSG &leads :x",
        "PART &leads",
        "INVITE eve &leads",
        "KICK &leads carol",
        "PRIVMSG *chat :who &leads",
        "PRIVMSG *chat :pins &leads",
        &format!("REDACT &leads {id}"),
    ] {
        let real = eve.ask(command).await.join("\n");
        let missing = eve
            .ask(&command.replace("&leads", "&nines"))
            .await
            .join("\n");
        assert!(!real.is_empty());
        assert_eq!(real, missing.replace("nines", "leads"));
    }
    let lines = eve
        .ask("WHOIS carol\nLIST\nPRIVMSG *chat :search secret")
        .await;
    assert!(
        has(&lines, " 319 eve carol :#ops")
            && has(&lines, "No message matches")
            && !has(&lines, "leads")
    );
}

#[tokio::test]
async fn a_manager_invites_promotes_and_kicks() {
    let chat = start_chat();
    let _devices = (chat.member("alice").await, chat.member("bob").await);
    let mut alice = chat.irc_member("alice", PASSWORD, "").await;
    let mut bob = chat.irc_member("bob", PASSWORD, "").await;
    let lines = alice.ask("PRIVMSG *chat :create &leads").await;
    assert!(has(&lines, " 353 alice @ &leads :@alice"), "{lines:?}");
    assert!(has(
        &alice.ask("INVITE bob &leads").await,
        " 341 alice bob &leads"
    ));
    assert!(bob.line(" INVITE bob &leads").await.starts_with(":alice!"));
    bob.line(" JOIN &leads").await;
    let readers = bob.line("These people can read it").await;
    assert!(readers.contains("@alice") && readers.contains("bob"));
    assert!(has(&bob.ask("KICK &leads alice").await, " 482 "));
    assert!(has(&alice.ask("KICK #ops bob").await, " 482 "));
    let _dora = chat.member("dora").await;
    let lines = alice.ask("INVITE dora &leads\nKICK &leads dora").await;
    assert!(has(&lines, "dora can no longer read &leads"), "{lines:?}");

    assert!(has(
        &bob.ask("PART &leads\nJOIN &leads").await,
        " 366 bob &leads"
    ));
    alice.send("MODE &leads +o bob").await;
    bob.line(" MODE &leads +o bob").await;
    bob.send("MODE &leads -o bob").await;
    alice.line(" MODE &leads -o bob").await;

    let lines = alice.ask("KICK &leads bob\nPRIVMSG &leads :he is gone\nTOPIC &leads :without bob\nPRIVMSG #ops :end").await;
    assert!(
        has(&lines, "@chat KICK &leads bob ") && !has(&lines, " PART "),
        "{lines:?}"
    );
    bob.line(" KICK &leads bob ").await;
    let mut later = bob.until(" :end").await;
    later.extend(bob.ask("LIST\nWHOIS alice").await);
    assert!(!has(&later, "leads"), "{later:?}");
    assert!(has(&bob.ask("JOIN &leads").await, " 403 "));
}

#[tokio::test]
async fn an_administrator_silences_and_bans() {
    let chat = start_chat();
    let mut web_app = chat.member("alice").await;
    let rank = json!({"type": "rank", "user": "alice", "rank": "owner"});
    assert_eq!(at_shell(&chat.data(), rank).await["type"], "ok");
    let mut alice = chat.irc_member("alice", PASSWORD, "").await;
    alice.line(" 353 alice = #ops :@alice").await;
    let mut troll = chat.irc_guest("troll", "", "#ops").await;
    assert!(!has(&troll.ask("PRIVMSG *chat :ban alice").await, "ERROR"));

    assert!(has(
        &alice.ask("PRIVMSG *chat :silence troll 5 too loud").await,
        "troll can only read"
    ));
    troll.line("too loud").await;
    assert!(has(
        &troll.ask("PRIVMSG #ops :HEY").await,
        " 404 troll #ops :Not sent: "
    ));
    alice.ask("PRIVMSG *chat :ban troll").await;
    assert!(has(&troll.until("ERROR ").await, " 465 "));
    assert_eq!(troll.next().await, None);

    accepted(
        &mut web_app,
        json!({"type": "access", "room": "ops", "access": "closed", "keep": ["alice"]}),
    )
    .await;
    assert!(has(&alice.until(" JOIN &ops").await, " KICK #ops alice "));
}

#[tokio::test]
async fn rooms_that_one_was_added_to_while_offline_are_joined_and_left_ones_are_not() {
    let chat = start_chat();
    let mut phone = chat.member("alice").await;
    let _dan = chat.member("dan").await;
    let mut carol = chat.member("carol").await;
    room_with(&mut carol, &["alice"]).await;
    carol.say(LEADS, "welcome").await;
    let group = json!({"type": "conversation", "users": ["alice", "dan"]});
    let group = accepted(&mut carol, group).await["room"]
        .as_str()
        .unwrap()
        .to_owned();
    carol.join(&group).await;
    carol.say(&group, "hello both").await;

    let mut irc = chat.irc_member("alice", PASSWORD, "").await;
    let lines = irc.ask("").await;
    for part in [
        " JOIN &leads",
        "] welcome",
        " JOIN &carol-dan",
        "] hello both",
    ] {
        assert!(has(&lines, part), "{part}: {lines:#?}");
    }
    irc.ask("PRIVMSG &carol-dan :bye\nPART &leads,&carol-dan")
        .await;
    drop(irc);
    carol.say(LEADS, "later").await;
    let mut irc = chat.irc_member("alice", PASSWORD, "").await;
    assert!(!has(&irc.ask("").await, "JOIN &"));

    carol.say(&group, "one more thing").await;
    assert!(has(&irc.until("one more thing").await, " JOIN &carol-dan"));
    carol.join("dev").await;
    carol.say("dev", "@alice?\nthe build").await;
    irc.line("carol has mentioned you in #dev: @alice? the build")
        .await;
    accepted(&mut phone, json!({"type": "leave", "room": "ops"})).await;
    assert!(irc.line(" PART #ops").await.starts_with(":alice!"));
}
