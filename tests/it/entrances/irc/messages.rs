//! Messages and their changes, in both directions.

use serde_json::json;

use super::client::{ALL, has, tag, text, texts, without_tags};
use super::{chat_with_node, start_chat};
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{Workspace, path_str};

#[tokio::test]
async fn people_talk_in_a_room_and_directly_and_see_each_message_once() {
    let chat = start_chat();
    let mut carol = chat.member("carol").await;
    let mut alice = chat.irc_guest("alice", "", "#ops").await;
    let mut bob = chat.irc_guest("bob", "echo-message", "#OPS").await;
    assert!(alice.line(" JOIN #ops").await.starts_with(":bob!"));

    assert_eq!(
        alice.ask("PRIVMSG #ops :a \x02bold\x02 start").await,
        [""; 0]
    );
    assert_eq!(carol.next("new_message").await["text"], "a **bold** start");
    let line = bob.line(" PRIVMSG ").await;
    assert!(line.starts_with(":alice!") && line.ends_with("@chat PRIVMSG #ops :a **bold** start"));
    let echoes = bob
        .ask("PRIVMSG #ops :\x01ACTION waves\x01\nNOTICE #ops :beep\nPRIVMSG #ops :\x01VERSION\x01")
        .await;
    assert_eq!(echoes.len(), 2);
    assert_eq!(alice.until("beep").await, echoes);
    assert!(
        echoes[0].ends_with(" :\x01ACTION waves\x01") && echoes[1].ends_with(" NOTICE #ops :beep")
    );
    assert_eq!(carol.next("new_message").await["text"], "*waves*");

    carol.say("@alice", "psst").await;
    let expected = format!(":carol!{}@chat PRIVMSG alice :psst", carol.uid());
    assert_eq!(alice.until("psst").await, [expected]);
    alice.ask("PRIVMSG CAROL :yes?").await;
    let answer = carol
        .next_where("the answer", |frame| frame["text"] == "yes?")
        .await;
    assert_eq!(answer["room"], "@alice");

    alice
        .ask("TOPIC #ops :Fridays\nNICK alicia\nPART #ops")
        .await;
    let seen = bob.until(" PART #ops").await;
    assert!(
        seen.len() == 3 && has(&seen, " TOPIC #ops :Fridays") && has(&seen, " NICK alicia"),
        "{seen:?}"
    );
}

#[tokio::test]
async fn long_texts_and_code_arrive_whole_and_no_text_is_a_command() {
    let chat = start_chat();
    let mut carol = chat.member("carol").await;
    let mut plain = chat.irc_guest("plain", "", "#ops").await;
    let mut modern = chat.irc_guest("modern", ALL, "#ops").await;
    let code = "```\nif a {\n\n\tb\n}\n```";
    let long = "größer 👍🏽 ".repeat(400);
    for message in [code, &long, "hello\r\nQUIT :bye\n:x KICK #ops plain"] {
        carol.say("ops", message).await;
    }
    let lines = plain.until(" KICK ").await;
    let shown = texts(&lines);
    assert_eq!(shown[..5], ["```", "if a {", "\tb", "}", "```"]);
    let (middle, end) = shown[5..].split_at(shown.len() - 8);
    assert!(middle.iter().all(|piece| piece.ends_with(' ')));
    assert_eq!(middle.concat(), long);
    assert_eq!(end, ["hello", "QUIT :bye", ":x KICK #ops plain"]);

    let batch = modern.until(" BATCH -").await;
    assert!(batch[0].ends_with(" draft/multiline #ops") && tag(&batch[0], "msgid").is_some());
    assert_eq!(texts(&batch).join("\n"), code);
    assert_eq!(texts(&modern.until(" BATCH -").await).concat(), long);
    modern.until(" BATCH -").await;

    let paste = "@label=x BATCH +1 draft/multiline #ops\n@batch=1 PRIVMSG #ops :one\n@batch=1 PRIVMSG #ops :tw\n\
                 @batch=1;draft/multiline-concat PRIVMSG #ops :o\nBATCH -1";
    assert_eq!(tag(&modern.ask(paste).await[0], "label"), Some("x"));
    let message = carol
        .next_where("the batch", |frame| frame["from"] == "modern")
        .await;
    assert_eq!(message["text"], "one\ntwo");
}

#[tokio::test]
async fn replies_edits_reactions_and_deletions_suit_each_client() {
    let chat = start_chat();
    let mut carol = chat.member("carol").await;
    let old = carol.say("ops", "before they came").await["id"].clone();
    let mut plain = chat.irc_guest("plain", "", "#ops").await;
    let mut modern = chat.irc_guest("modern", ALL, "#ops").await;
    plain.line(" JOIN ").await;
    plain.ask("PRIVMSG #ops :lunch?").await;
    let question = tag(&modern.line("lunch?").await, "msgid")
        .unwrap()
        .to_owned();

    let reply = json!({"type": "send", "room": "ops", "text": "at noon", "reply_to": question, "nonce": "a b"});
    let id = accepted(&mut carol, reply).await["id"].clone();
    let edit = json!({"type": "edit", "room": "ops", "id": id, "text": "at one"});
    accepted(&mut carol, edit).await;
    // A reaction could overtake this edit, which waits until the bridge knows that its author is no app.
    let plain_start = plain.until("[edited]").await;
    let modern_start = modern.until("[edited]").await;
    for mut change in [
        json!({"type": "react", "id": question, "emoji": "👍", "on": true}),
        json!({"type": "react", "id": question, "emoji": "👍", "on": false}),
        json!({"type": "delete", "id": id}),
    ] {
        change["room"] = json!("ops");
        accepted(&mut carol, change).await;
    }
    let lines = [plain_start, plain.until(" was deleted").await].concat();
    let shown = Vec::from_iter(lines.iter().map(|line| text(line)));
    assert_eq!(
        (shown.len(), &shown[..2]),
        (4, &["plain: at noon", "[edited] at one"][..])
    );
    assert!(shown[2].starts_with("carol reacted with 👍 to your message of "));
    assert!(shown[3].starts_with("carol's message of "));

    let lines = [modern_start, modern.until(" REDACT ").await].concat();
    let msgid = format!("{}.a%20b", carol.uid());
    assert_eq!(texts(&lines), ["at noon", "[edited] at one"]);
    assert_eq!(
        (tag(&lines[0], "msgid"), tag(&lines[0], "+reply")),
        (Some(&*msgid), Some(&*question))
    );
    assert_eq!(tag(&lines[1], "+draft/reply"), Some(&*msgid));
    assert_eq!(
        (
            tag(&lines[2], "+draft/react"),
            tag(&lines[3], "+draft/unreact")
        ),
        (Some("👍"), Some("👍"))
    );
    assert!(lines[4].ends_with(&format!(" REDACT #ops {msgid}")));
    assert_eq!(
        texts(&modern.ask("CHATHISTORY LATEST #ops * 9").await),
        ["before they came", "lunch?"]
    );

    accepted(
        &mut carol,
        json!({"type": "edit", "room": "ops", "id": old, "text": "long ago"}),
    )
    .await;
    assert!(plain.line("[edited] long ago").await.starts_with(":carol!"));
}

#[tokio::test]
async fn an_irc_client_approves_a_question_by_a_reaction() {
    let chat = start_chat();
    let _carol = chat.member("carol").await;
    let mut carol = chat.irc_member("carol", PASSWORD, ALL).await;
    carol.ask("JOIN #ops").await;
    let ask = [
        "ask",
        "ops",
        "Restart db2?",
        "--to",
        "carol",
        "--node",
        &chat.node.address(),
    ];
    let asking = chat.space.command("chat", &ask).spawn().unwrap();
    let question = carol.line("draft/multiline #ops").await;
    let id = tag(&question, "msgid").unwrap();
    carol
        .ask(&format!("@+reply={id};+draft/react=👍 TAGMSG #ops"))
        .await;
    assert_eq!(
        asking.wait_with_output().unwrap().stdout,
        b"Approved by carol.\n"
    );
}

#[tokio::test]
async fn an_irc_client_replies_reacts_types_and_deletes() {
    let chat = start_chat();
    let mut carol = chat.member("carol").await;
    let mut alice = chat.irc_guest("alice", ALL, "#ops").await;
    carol.say("ops", "lunch?").await;
    let id = tag(&alice.line("lunch?").await, "msgid")
        .unwrap()
        .to_owned();

    alice.ask("@+typing=active TAGMSG #ops").await;
    assert_eq!(carol.next("typing").await["user"], "alice");
    assert_eq!(
        alice
            .ask(&format!("@+reply={id};+draft/react=🍕 TAGMSG #ops"))
            .await
            .len(),
        1
    );
    assert_eq!(
        carol.next("message_update").await["reactions"],
        json!({"🍕": ["alice"]})
    );
    let echo = alice
        .ask(&format!("@+draft/reply={id} PRIVMSG #ops :yes"))
        .await;
    let own = tag(&echo[0], "msgid").unwrap();
    assert_eq!(
        carol
            .next_where("the reply", |frame| frame["text"] == "yes")
            .await["reply_to"],
        id
    );

    assert!(has(
        &alice.ask(&format!("REDACT #ops {id}")).await,
        "FAIL REDACT REDACT_FORBIDDEN"
    ));
    assert_eq!(alice.ask(&format!("REDACT #ops {own}")).await.len(), 1);
    assert_eq!(carol.next("message_update").await["deleted"], true);
    carol
        .send(json!({"type": "typing", "room": "ops", "on": true}))
        .await;
    let lines = alice.until("+typing=active").await;
    assert!(lines.len() == 1 && without_tags(&lines[0]).starts_with(":carol!"));
}

#[tokio::test]
async fn what_one_writes_on_another_device_arrives_under_ones_own_nick() {
    let chat = start_chat();
    let mut phone = chat.member("alice").await;
    let _bob = chat.member("bob").await;
    let mut irc = chat.irc_member("alice", PASSWORD, "").await;
    irc.line(" 366 ").await;
    phone.say("@bob", "from the phone").await;
    let line = irc.line("from the phone").await;
    assert!(line.starts_with(":alice!") && line.contains(" PRIVMSG bob :"));
    phone.join("dev").await;
    assert!(irc.line(" JOIN #dev").await.starts_with(":alice!"));
}

#[tokio::test]
async fn sixty_pasted_lines_pass_the_rate_limit_in_order_although_the_client_has_gone() {
    let space = Workspace::new();
    let data = space.path("n1");
    let arguments = [
        "--listen",
        "127.0.0.1:0",
        "--peer",
        "127.0.0.1:0",
        "--data",
        path_str(&data),
    ];
    let node = space.start("chat-node", &arguments);
    let chat = chat_with_node(space, node, &[]);
    let mut carol = chat.member("carol").await;
    let mut script = chat.irc_guest("script", "", "#ops").await;
    let paste = Vec::from_iter((0..60).map(|number| format!("PRIVMSG #ops :{number}")));
    script.send(&paste.join("\n")).await;
    drop(script);
    for number in 0..60 {
        assert_eq!(carol.next("new_message").await["text"], number.to_string());
    }
}

#[tokio::test]
async fn a_large_room_lists_everybody_and_names_those_who_leave() {
    let chat = start_chat();
    let mut crowd = Vec::new();
    for number in 0..110 {
        crowd.push(chat.irc_guest(&format!("guest-{number}"), "", "#all").await);
    }
    let mut alice = chat.irc_guest("alice", "", "#all").await;
    let names = alice.ask("NAMES #all").await;
    let names = names.iter().filter(|line| line.contains(" 353 "));
    assert_eq!(
        names
            .map(|line| text(line).split(' ').count())
            .sum::<usize>(),
        111
    );
    crowd[5].send("QUIT").await;
    assert!(alice.line(" PART #all").await.starts_with(":guest-5!"));
}

#[tokio::test]
async fn an_urgent_message_comes_from_the_gateway_too_and_is_acknowledged_there() {
    let chat = start_chat();
    let mut ann = chat.member("ann").await;
    let _bob = chat.member("bob").await;
    let mut irc = chat
        .irc_member("bob", crate::support::people::PASSWORD, "")
        .await;
    irc.line(" JOIN #ops").await;
    irc.send("PRIVMSG *chat :urgent #ops @ann the shop is down")
        .await;
    irc.line("urgent, waiting for ann").await;
    let sent = ann.say("ops", "@bob the disk is full").await;
    ann.request(json!({"type": "urgent", "id": sent["id"]}))
        .await;
    assert!(irc.line("waiting for bob").await.contains(" PRIVMSG bob "));
    irc.send("PRIVMSG *chat :ack").await;
    irc.line("acknowledged by bob").await;
}
