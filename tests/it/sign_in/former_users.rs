//! Tests a person who first chats as a guest and later signs in to another account on the same device. That account can
//! read the guest's direct conversations, until somebody signs in as the guest again.

use serde_json::{Value, json};
use tokio::task::spawn_blocking;

use crate::support::cluster::{ClusterNode, linked_pair, wait_until};
use crate::support::programs::Workspace;
use crate::support::terminal::{HomeDir, Terminal};
use crate::support::{Client, TestNode, texts};

/// Signs in on a new device with a sign-in code from `laptop`. Then sends `former_user`, which claims that the
/// signed-in user was formerly a guest. `guest` is that guest's token.
async fn sign_in_with_code(node: &ClusterNode, laptop: &mut Client, guest: &Value) -> Client {
    let code = laptop
        .request(json!({"type": "ticket", "for": "device"}))
        .await;
    let mut phone = node.connect().await;
    wait_until("the code is known", async || {
        let look_up = json!({"type": "ticket", "ticket": code["ticket"]});
        phone.request(look_up).await["type"] == "ticket"
    })
    .await;
    phone.user_join(json!({"ticket": code["ticket"]})).await;
    assert_eq!(claim(&mut phone, guest).await["type"], "ok");
    phone
}

async fn claim(client: &mut Client, token: &Value) -> Value {
    client
        .request(json!({"type": "former_user", "token": token}))
        .await
}

async fn history(client: &mut Client, room: &str) -> Value {
    client
        .request(json!({"type": "history", "room": room}))
        .await
}

async fn wait_until_gone(node: &ClusterNode, uid: &str) {
    let uid = chat_protocol::Uid::parse(uid).unwrap();
    wait_until("the guest has left", async || {
        !node.node.shared().lock_people().presence.is_here(&uid)
    })
    .await;
}

#[tokio::test]
async fn alice_finds_the_conversations_that_she_had_as_alice_2_and_can_go_back() {
    let (one, two) = linked_pair().await;
    let mut laptop = one.user_in("alice", "lobby").await;
    let mut phone = two.user("alice-2").await;
    let mut bob = one.user("bob").await;
    bob.say("@alice", "are you at your desk?").await;
    wait_until("bob is known", async || {
        let text = "the key is under the mat";
        let send = json!({"type": "send", "room": "@bob", "text": text, "nonce": "key"});
        phone.request(send).await["type"] == "sent"
    })
    .await;
    bob.next_where("the key", |frame| frame["room"] == "@alice-2")
        .await;
    let guest = phone.session.clone();
    drop(phone);

    let mut phone = sign_in_with_code(&two, &mut laptop, &guest["token"]).await;
    assert_eq!(phone.session["uid"], laptop.session["uid"]);
    // All of Alice's devices open the guest's conversations.
    let opened = json!({"type": "joined", "room": "@bob"});
    assert_eq!(laptop.next("joined").await, opened);
    for (node, client) in [(&two, &mut phone), (&one, &mut laptop)] {
        wait_until_gone(node, guest["uid"].as_str().unwrap()).await;
        wait_until("both conversations are there", async || {
            let page = history(client, "@bob").await;
            texts(&page) == ["are you at your desk?", "the key is under the mat"]
        })
        .await;
    }
    // The guest's message now has Alice's user id, by which clients recognize a user's own messages.
    let page = history(&mut phone, "@bob").await;
    assert_eq!(page["messages"][1]["uid"], phone.session["uid"]);
    let found = phone
        .request(json!({"type": "search", "query": "key mat"}))
        .await;
    assert_eq!(
        (&found["messages"][0]["room"], texts(&found).len()),
        (&json!("@bob"), 1)
    );
    let rooms = phone.request(json!({"type": "rooms"})).await;
    let directs = rooms["rooms"].as_array().unwrap().iter();
    let directs: Vec<&Value> = directs.filter(|room| room["private"] == true).collect();
    assert_eq!((directs.len(), &directs[0]["room"]), (1, &json!("@bob")));

    // Bob still writes to the guest's name, `@alice-2`, and the node tells him to write to `@alice` instead.
    let sent = bob.say("@alice-2", "found it").await;
    assert_eq!(sent["room"], "@alice-2");
    let told = bob.next("successor").await;
    assert_eq!(
        (&told["room"], &told["write_to"]),
        (&json!("@alice-2"), &json!("@alice"))
    );
    for client in [&mut phone, &mut laptop] {
        let heard = client.next_where("the answer", |f| f["text"] == "found it");
        assert_eq!(heard.await["room"], "@bob");
    }
    bob.say("@alice-2", "thanks").await;
    let frames = bob.drain_frames().await;
    assert!(frames.iter().all(|frame| frame["type"] != "successor"));

    drop(phone);
    let mut phone = two.connect().await;
    let back = phone.user_join(json!({"token": guest["token"]})).await;
    assert_eq!(
        (&back["user"], &back["uid"]),
        (&guest["user"], &guest["uid"])
    );
    let page = history(&mut phone, "@bob").await;
    let expected = ["the key is under the mat", "found it", "thanks"];
    assert_eq!(texts(&page), expected);
    wait_until("alice no longer reads what alice-2 writes", async || {
        texts(&history(&mut laptop, "@bob").await) == ["are you at your desk?"]
    })
    .await;
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn scripts_that_write_to_a_former_user_are_told_and_lose_nothing() {
    let node = TestNode::start().await;
    let guest = node.user("alice-2").await.session.clone();
    let mut alice = node.user("alice").await;
    wait_until("the claim is accepted", async || {
        claim(&mut alice, &guest["token"]).await["type"] == "ok"
    })
    .await;
    let address = node.node.listen.to_string();
    let send = move || {
        let name = ["send", "--node", &address, "--name", "cron"];
        let message = ["--room", "@alice-2", "backup done"];
        Workspace::new().run("chat", &[&name[..], &message].concat())
    };
    let sent = spawn_blocking(send).await.unwrap();
    assert_eq!(sent.code, Some(0), "{}", sent.err);
    assert!(
        sent.err.contains("write to @alice from now on"),
        "{}",
        sent.err
    );
    let heard = alice.next("new_message").await;
    assert_eq!(
        (&heard["room"], &heard["text"]),
        (&json!("@cron"), &json!("backup done"))
    );
    node.stop().await;
}

#[tokio::test]
async fn a_copied_token_takes_nothing_away_from_the_guests_owner() {
    let node = TestNode::start().await;
    let owner = node.user("carol").await;
    let token = owner.session["token"].clone();
    let mut bob = node.user("bob").await;
    let mut dave = node.user("dave").await;
    dave.say("@carol", "only carol may know that I write to her")
        .await;
    let mut thief = node.user("mallory").await;
    assert_eq!(claim(&mut thief, &token).await["type"], "ok");
    // The thief has used a copy of carol's token to claim to be carol. The claim has no effect while carol is online.
    bob.say("@carol", "for carol alone").await;
    assert!(
        bob.drain_frames()
            .await
            .iter()
            .all(|f| f["type"] != "successor")
    );
    assert_eq!(texts(&history(&mut thief, "@bob").await), [""; 0]);
    assert!(thief.drain_frames().await.is_empty());

    // When carol signs in again, the thief's claim to be carol is cancelled permanently.
    drop(owner);
    let mut owner = node.connect().await;
    owner.user_join(json!({"token": token})).await;
    assert_eq!(
        texts(&history(&mut owner, "@bob").await),
        ["for carol alone"]
    );
    let uid = chat_protocol::Uid::parse(&owner.uid()).unwrap();
    drop(owner);
    wait_until("carol has left", async || {
        !node.node.shared().lock_people().presence.is_here(&uid)
    })
    .await;
    assert_eq!(texts(&history(&mut thief, "@bob").await), [""; 0]);

    // When carol chooses a password, the copied token becomes invalid. So the thief can no longer use it to claim to be
    // carol.
    assert_eq!(claim(&mut thief, &token).await["type"], "ok");
    assert_eq!(texts(&history(&mut thief, "@bob").await).len(), 1);
    let mut owner = node.connect().await;
    owner.user_join(json!({"token": token})).await;
    let password = json!({"type": "password", "new": "tea at four"});
    assert_eq!(owner.request(password).await["rank"], "member");
    drop(owner);
    assert_eq!(claim(&mut thief, &token).await["code"], "bad_token");
    assert_eq!(texts(&history(&mut thief, "@bob").await), [""; 0]);
    node.stop().await;
}

#[tokio::test]
async fn the_name_of_a_former_user_stays_reserved_and_old_messages_take_reactions() {
    let node = TestNode::start().await;
    let mut phone = node.user("alice-2").await;
    let mut bob = node.user("bob").await;
    let mine = phone.say("@bob", "from my phone").await;
    let theirs = bob.say("@alice-2", "lunch?").await;
    let guest = phone.session.clone();
    drop(phone);
    let mut alice = node.user("alice").await;
    assert_eq!(claim(&mut alice, &guest["token"]).await["type"], "ok");
    // The request claims that alice and the guest alice-2 are the same person. A client that got no answer repeats it,
    // so the node must also accept it a second time.
    assert_eq!(claim(&mut alice, &guest["token"]).await["type"], "ok");
    wait_until("the conversation is there", async || {
        texts(&history(&mut alice, "@bob").await).len() == 2
    })
    .await;

    let mut stranger = node.connect().await;
    let refused = stranger
        .request(json!({"type": "user_join", "name": "alice-2"}))
        .await;
    assert_eq!(
        (&refused["code"], &refused["member"], &refused["suggestion"]),
        (&json!("name_taken"), &Value::Null, &json!("alice-3"))
    );
    let react = json!({"type": "react", "room": "@bob", "id": theirs["id"], "emoji": "👍"});
    assert_eq!(alice.request(react).await["type"], "ok");
    let shown = bob.next("message_update").await;
    assert_eq!(
        (&shown["room"], &shown["reactions"]["👍"]),
        (&json!("@alice-2"), &json!(["alice"]))
    );
    let edit = json!({"type": "edit", "room": "@bob", "id": mine["id"], "text": "no"});
    assert_eq!(alice.request(edit).await["code"], "forbidden");
    let own = json!(alice.session["token"]);
    assert_eq!(claim(&mut alice, &own).await["code"], "bad_frame");
    assert_eq!(claim(&mut alice, &json!("x.y")).await["code"], "bad_token");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_terminal_becomes_the_user_of_another_device_and_the_guest_again() {
    let node = TestNode::start().await;
    let mut laptop = node.user("alice").await;
    let mut bob = node.user("bob").await;
    let home = HomeDir::new();
    let at = [node.node.listen];
    let mut phone = Terminal::start(&home, "alice-2", &at, (100, 30));
    phone.wait_for_text("connected to n1");
    bob.say("@alice-2", "the key is under the mat").await;
    phone.wait_for_text("@bob");

    let code = laptop
        .request(json!({"type": "ticket", "for": "device"}))
        .await;
    let line = format!("/code {}", code["ticket"].as_str().unwrap());
    phone.say(&line);
    phone.wait_for_text("sign in as alice here?");
    phone.say(&line);
    phone.wait_for_text("you are alice now, with the conversations of alice-2");
    let page = history(&mut laptop, "@bob").await;
    assert_eq!(texts(&page), ["the key is under the mat"]);
    bob.say("@alice-2", "have you found it?").await;
    phone.say("/msg bob yes");
    bob.next_where("the answer", |frame| {
        frame["text"] == "yes" && frame["room"] == "@alice"
    })
    .await;
    phone.wait_for_text("have you found it?");

    // After a restart, the client still remembers the former guest account alice-2, and can switch back to it.
    phone.say("/quit");
    phone.wait_exit();
    let mut phone = Terminal::start(&home, "alice-2", &at, (100, 30));
    phone.wait_until("alice's session", |screen| {
        screen.contains("● alice · connected")
    });
    phone.say("/former");
    phone.wait_for_text("you are alice-2 now");
    phone.say("/msg bob hello again");
    bob.next_where("the guest", |frame| {
        frame["text"] == "hello again" && frame["room"] == "@alice-2"
    })
    .await;
    node.stop().await;
}
