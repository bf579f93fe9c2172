//! A practice copy runs beside the real chat, and reaches neither its people nor its nodes.

use serde_json::json;

use crate::support::cluster::history;
use crate::support::notifications::{AT_ONCE, Scene, options, same_device};
use crate::support::people::accepted;
use crate::support::programs::path_str;
use crate::support::push_service::{Service, get};

#[tokio::test]
async fn a_practice_copy_serves_the_backup_and_contacts_nobody_even_if_its_settings_say_so() {
    let mut real = Scene::new(AT_ONCE).await;
    real.bob.say("ops", "in the backup").await;
    real.bob.join("deploys").await;
    real.bob.say("deploys", "hello").await;
    // It stands for the webhook's receiver, the mail server, another node and NATS.
    let outside = Service::start().await;
    let url = outside.url("");
    let address = url.trim_start_matches("http://").trim_end_matches('/');
    let paths = ["backup", "copy", "copy/practice.toml"].map(|it| real.space.path(it));
    let [file, copy, config] = paths.each_ref().map(|it| path_str(it));
    let chat = |words: &[&str]| real.space.run("chat", words).assert_success();
    chat(&[
        "app",
        "create",
        "--yes",
        "bot",
        "--room",
        "deploys",
        "--post-to",
        &url,
        "--allow",
        "127.0.0.1",
    ]);
    chat(&["backup", file]);
    let said = chat(&["restore", "--practice", file, "--data", copy]);
    assert!(
        said.contains(&format!("chat-node --config {config}")),
        "{said}"
    );

    let usual = ["--config", config, "--listen", "127.0.0.1:0"];
    let smtp = format!("smtp://{address}");
    let nats = format!("nats://{address}");
    let peers = ["--join", address, "--nats", &nats];
    let mail = ["--smtp", &smtp, "--mail-from", "chat@example.org"];
    let node = real.space.start(
        "chat-node",
        &[usual, peers, mail, options(AT_ONCE)].concat(),
    );
    let bridge = real.space.start(
        "chat-web",
        &[&usual[..], &["--node", &node.address()]].concat(),
    );
    let page = get(bridge.ready["web"].as_str().unwrap(), "/").await;
    assert!(page.contains("200 OK"), "{page}");
    let mut bob = same_device(&node, &real.bob).await;
    assert_eq!(history(&mut bob, "ops").await[0]["text"], "in the backup");
    bob.join("deploys").await;
    bob.say("deploys", "@ann only a practice").await;
    let sent = bob.say("ops", "@ann not really urgent").await;
    accepted(&mut bob, json!({"type": "urgent", "id": sent["id"]})).await;
    let test_mail = real.space.run(
        "chat",
        &["doctor", "--mail", "ann@example.org", "--data", copy],
    );
    test_mail.assert_error(1, &["sends no mail"]);

    chat(&["app", "create", "real-only", "--room", "ops"]);
    assert!(!chat(&["app", "list", "--data", copy]).contains("real-only"));
    real.assert_nothing_is_pushed().await;
    node.stop();
    assert!(!outside.has_connection() && !real.service.has_connection());
}
