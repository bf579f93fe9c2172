//! A key is a device: it signs its member in at every bridge, until the device is signed out.

use serde_json::{Value, json};

use super::security_key::SecurityKey;
use super::support::{
    PASSWORD_PROMPT, Person, SshBridge, assert_signed_in_as, node_and_bridge, quit,
};
use crate::sign_in::access::Authenticator;
use crate::support::cluster::wait_until;
use crate::support::people::{PASSWORD, accepted, at_shell, data, ranked};
use crate::support::programs::Workspace;
use crate::support::{Client, TestNode};

async fn ssh_device(member: &mut Client) -> Value {
    let answer = accepted(member, json!({"type": "devices"})).await;
    let is_ssh = |device: &&Value| {
        device["name"]
            .as_str()
            .is_some_and(|name| name.starts_with("SSH SHA256:"))
    };
    let device = answer["devices"].as_array().unwrap().iter().find(is_ssh);
    device.unwrap_or_else(|| panic!("{answer}"))["device"].clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_remembered_key_signs_in_at_another_bridge_even_behind_five_other_keys() {
    let node = TestNode::start().await;
    let _member = ranked(&node, "alice", "member").await;
    for kind in ["ed25519", "rsa"] {
        let first = SshBridge::start(&[node.node.listen], &[]);
        let mut alice = Person::without_key("alice", &first).await;
        alice.add_first_key(kind);
        quit(alice.sign_in(&first, true));
        assert!(first.program.stop().success());

        let second = SshBridge::start(&[node.node.listen], &[]);
        second.wait_for_link().await;
        for other in ["ed25519", "ecdsa", "ed25519", "ed25519", "ed25519"] {
            alice.add_first_key(other);
        }
        assert_signed_in_as(&mut alice.open(&second), "alice");
        assert_eq!(second.key_folders(), 1);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_that_the_member_declines_leaves_nothing_behind() {
    let (node, bridge) = node_and_bridge().await;
    let _member = ranked(&node, "alice", "member").await;
    let alice = Person::new("alice", &bridge).await;
    let mut terminal = alice.sign_in(&bridge, false);
    assert_signed_in_as(&mut terminal, "alice");
    quit(terminal);
    assert_eq!(bridge.key_folders(), 0);
    alice.open(&bridge).wait_for_text(PASSWORD_PROMPT);
}

#[tokio::test(flavor = "multi_thread")]
async fn signing_out_a_new_password_and_a_ban_each_end_the_session_and_the_key() {
    let (node, bridge) = node_and_bridge().await;
    let mut owner = ranked(&node, "olga", "owner").await;
    for name in ["signedout", "changed", "banned"] {
        let mut member = ranked(&node, name, "member").await;
        let person = Person::new(name, &bridge).await;
        let mut terminal = person.sign_in(&bridge, true);
        person
            .run(&bridge, &["send", "#ops", "before"])
            .assert_success();
        let device = ssh_device(&mut member).await;
        let (client, request) = match name {
            "signedout" => (&mut member, json!({"type": "sign_out", "device": device})),
            "changed" => (
                &mut member,
                json!({"type": "password", "old": PASSWORD, "new": "coffee at nine"}),
            ),
            _ => (
                &mut owner,
                json!({"type": "remove", "user": name, "on": true}),
            ),
        };
        accepted(client, request).await;
        terminal.wait_until("the end of the session", |screen| {
            ["signed out", "banned you"]
                .iter()
                .any(|words| screen.contains(words))
        });
        drop(terminal);
        let refused = person.run(&bridge, &["send", "ops", "after"]);
        assert_eq!(refused.code, Some(1), "{refused:?}");
        if name != "banned" {
            person.open(&bridge).wait_for_text(PASSWORD_PROMPT);
        }
    }
    assert_eq!(
        crate::support::texts(&owner.join("ops").await),
        ["before"; 3]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_closed_chat_shows_an_unknown_key_nothing_until_it_has_an_invitation() {
    let (node, bridge) = node_and_bridge().await;
    let mut owner = ranked(&node, "olga", "owner").await;
    owner.join("launch").await;
    owner.say("lobby", "the plan is secret").await;
    accepted(&mut owner, json!({"type": "access", "access": "closed"})).await;
    let dora = Person::new("dora", &bridge).await;
    let mut terminal = dora.open(&bridge);
    terminal.wait_for_text("this chat is invite-only");
    dora.run(&bridge, &["tail", "lobby"])
        .assert_error(1, &["ssh"]);
    terminal.wait_idle();
    let seen = String::from_utf8_lossy(&terminal.raw).into_owned();
    for secret in ["olga", "launch", "plan"] {
        assert!(!seen.contains(secret), "{secret}: {seen}");
    }
    let invitation = accepted(&mut owner, json!({"type": "ticket", "for": "invite"})).await;
    terminal.say(&format!("/code {}", invitation["ticket"].as_str().unwrap()));
    terminal.wait_for_text("choose a password");
    terminal.choose_password(PASSWORD);
    terminal.wait_for_text("Remember this SSH key?");
    terminal.press("y");
    terminal.wait_for_text("the plan is secret");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_twenty_first_key_is_not_tried_and_the_person_gets_in_as_a_stranger() {
    let (_node, bridge) = node_and_bridge().await;
    let mut sam = Person::guest("sam", &bridge).await;
    (0..19).for_each(|_| sam.add_first_key("ed25519"));
    sam.run(&bridge, &["tail", "lobby"]).assert_success();
    sam.add_first_key("ed25519");
    sam.run(&bridge, &["tail", "lobby"])
        .assert_error(1, &["more than 20 keys"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn ecdsa_keys_of_each_curve_are_remembered() {
    let (_node, bridge) = node_and_bridge().await;
    for bits in [256, 384, 521] {
        let mut person = Person::without_key(&format!("p{bits}"), &bridge).await;
        person.add_first_key(&format!("ecdsa -b {bits}"));
        person.visit(&bridge);
        person.run(&bridge, &["tail", "lobby"]).assert_success();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn fido_keys_of_both_kinds_are_remembered() {
    let (_node, bridge) = node_and_bridge().await;
    for (name, key) in ["edda", "curt"].iter().zip(SecurityKey::of_each_kind()) {
        let person = Person::without_key(name, &bridge).await;
        key.serve(&person.agent());
        person.visit(&bridge);
        person.run(&bridge, &["tail", "lobby"]).assert_success();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_password_needs_a_code_and_a_remembered_key_does_not() {
    let (node, bridge) = node_and_bridge().await;
    let app = Authenticator::set_up(&mut ranked(&node, "alice", "member").await).await;
    let alice = Person::new("alice", &bridge).await;
    let mut terminal = alice.open(&bridge);
    terminal.wait_for_text(PASSWORD_PROMPT);
    terminal.say(PASSWORD);
    terminal.wait_for_text("authenticator app");
    terminal.say(&app.next_code());
    terminal.wait_for_text("SHA256:");
    terminal.press("y");
    terminal.wait_for_text("is remembered");
    quit(terminal);
    assert_signed_in_as(&mut alice.open(&bridge), "alice");
}

#[tokio::test(flavor = "multi_thread")]
async fn erasing_a_person_removes_their_drafts_from_the_bridge() {
    let node = TestNode::start().await;
    let space = Workspace::with_timers("ssh-erased-users=200");
    let bridge = SshBridge::start_in(space, &[node.node.listen], &[]);
    let _member = ranked(&node, "alice", "member").await;
    quit(Person::new("alice", &bridge).await.sign_in(&bridge, true));
    assert_eq!(bridge.key_folders(), 1);
    at_shell(
        data(&node),
        json!({"type": "erase", "user": "alice", "confirm": true}),
    )
    .await;
    wait_until("the folder is gone", async || bridge.key_folders() == 0).await;
}
