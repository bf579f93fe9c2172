//! Alarms about what the chat depends on, and about what depends on it.

use serde_json::json;

use super::{node, person, wait_for_alarms};
use crate::support::people::{LEADS, accepted, room_with};
use crate::support::programs::{Workspace, path_str};
use crate::support::reusable_address;

#[tokio::test(flavor = "multi_thread")]
async fn a_sign_on_provider_that_is_dead_is_an_alarm() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    let issuer = format!("http://{}", reusable_address());
    let secret = space.path("oidc");
    std::fs::write(&secret, "the client's secret").unwrap();
    let provider = [
        "--oidc-issuer",
        &issuer,
        "--oidc-client-id",
        "chat",
        "--oidc-secret-file",
        path_str(&secret),
    ];
    let more = ["--public-url", "http://localhost", "--signon-allow", "any"];
    let _web = space.bridge(&n1, &[&provider[..], &more].concat());
    let alarm = &wait_for_alarms(&mut olga, &["sign_on_fails"]).await[0];
    assert!(
        alarm["fix"].as_str().unwrap().contains("--oidc-issuer"),
        "{alarm}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_mail_server_is_an_alarm_before_anybody_needs_it() {
    let space = Workspace::new();
    let server = format!("smtp://{}", reusable_address());
    let n1 = node(
        &space,
        "n1",
        &["--smtp", &server, "--mail-from", "chat@example.org"],
    );
    let mut olga = person(&space, &n1, "olga", "owner").await;
    wait_for_alarms(&mut olga, &["notifications_fail"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_webhook_whose_maker_has_left_its_room_is_an_alarm_until_it_is_revoked() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    let mut bob = person(&space, &n1, "bob", "member").await;
    room_with(&mut olga, &["bob"]).await;
    accepted(
        &mut bob,
        json!({"type": "app", "name": "builds", "rooms": [LEADS]}),
    )
    .await;
    accepted(
        &mut olga,
        json!({"type": "member", "room": LEADS, "user": "bob", "on": false}),
    )
    .await;
    let alarm = &wait_for_alarms(&mut olga, &["webhook_stopped"]).await[0];
    assert_eq!(alarm["subject"], "builds");
    let data = space.path("n1");
    let revoke = ["app", "revoke", "builds", "--data", path_str(&data)];
    space.run("chat", &revoke).assert_success();
    wait_for_alarms(&mut olga, &[]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs Python: ./test rust-all"]
async fn a_bridge_that_serves_ssh_without_landlock_gives_advice() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    let ports = ["--listen", "127.0.0.1:0", "--ssh", "127.0.0.1:0"];
    let mut python = std::process::Command::new("/usr/bin/python3");
    python.args(["-c", include_str!("without_landlock.py")]);
    python.arg(env!("CARGO_BIN_EXE_chat-web")).args(ports);
    python.args(["--node", &n1.address(), "--ready-fd", "1"]);
    python.env_clear().env("HOME", space.folder.path());
    python.stdout(std::process::Stdio::piped());
    let bridge = crate::support::programs::RunningProgram::new(&mut python);
    let has_advice = |health: &serde_json::Value| {
        let mut all = health["alarms"].as_array().unwrap().iter();
        all.any(|it| it["kind"] == "no_landlock" && it["level"] == "advice")
    };
    super::health_where(&mut olga, "the advice", has_advice).await;
    let said = crate::command_line::doctor::finding(&space, &[], "warning", "ssh");
    assert!(said.contains("no Landlock"), "{said}");
    assert!(bridge.stop().success());
    super::health_where(&mut olga, "its end", |health| !has_advice(health)).await;
}
