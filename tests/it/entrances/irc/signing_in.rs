//! Guests, members, apps, and what is refused.

use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_common::tls_provider::tls_provider;
use rustls::{ClientConfig, RootCertStore};
use serde_json::json;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use super::client::{Irc, has, text};
use super::{chat_with_node, start_chat};
use crate::sign_in::access::Authenticator;
use crate::support::people::{PASSWORD, accepted, at_shell};
use crate::support::programs::{Workspace, path_str};
use crate::web::tls::CertificateFiles;

fn sasl(name: &str, secret: &str) -> String {
    format!(
        "AUTHENTICATE PLAIN\nAUTHENTICATE {}",
        STANDARD.encode(format!("\0{name}\0{secret}"))
    )
}

#[tokio::test]
async fn a_guest_needs_a_free_and_valid_nick_and_has_it_again_after_reconnecting() {
    let chat = start_chat();
    let _carol = chat.member("carol").await;
    let mut irc = chat.connect().await;
    assert!(has(&irc.ask("JOIN #ops").await, " 451 "));
    assert!(has(
        &irc.ask("NICK a|b\nUSER u 0 * :U").await,
        " 432 * a|b "
    ));
    assert!(has(&irc.ask("NICK Carol").await, " 433 * Carol "));
    assert!(has(&irc.ask("NICK dora").await, " 001 dora "));
    irc.send("QUIT").await;
    irc.line("ERROR ").await;
    assert_eq!(irc.next().await, None);
    assert!(has(
        &chat.connect().await.register("dora", "").await,
        " 001 dora "
    ));
}

#[tokio::test]
async fn sasl_over_tls_takes_a_password_and_the_nick_becomes_the_name() {
    let space = Workspace::new();
    let files = CertificateFiles::new();
    let mut roots = RootCertStore::empty();
    roots.add(files.renew()).unwrap();
    let certificate = files.certificate();
    let key = files.key();
    let node = space.node("n1", &[]);
    let options = [
        "--irc-tls",
        "127.0.0.1:0",
        "--irc-name",
        "irc.example.org",
        "--open",
        "--tls-cert",
        path_str(&certificate),
        "--tls-key",
        path_str(&key),
    ];
    let chat = chat_with_node(space, node, &options);
    let _phone = chat.member("alice").await;
    for protocols in [vec![], vec![b"irc".to_vec()]] {
        let provider = tls_provider();
        let config =
            ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let mut config = config
            .unwrap()
            .with_root_certificates(roots.clone())
            .with_no_client_auth();
        config.alpn_protocols = protocols;
        let stream = TcpStream::connect(chat.port("irc_tls")).await.unwrap();
        let connecting =
            TlsConnector::from(Arc::new(config)).connect("localhost".try_into().unwrap(), stream);
        let mut irc = Irc::over(connecting.await.unwrap());
        assert!(has(
            &irc.ask(&sasl("alice", "coffee at nine")).await,
            " 904 "
        ));
        assert!(has(&irc.ask(&sasl("alice", PASSWORD)).await, " 903 "));
        assert!(has(
            &irc.register("other", "sasl").await,
            ":irc.example.org 001 alice "
        ));
        assert!(has(&irc.until(" JOIN #ops").await, "/msg *chat token"));
    }
}

#[tokio::test]
async fn a_code_and_ten_reconnects_by_token_are_one_device_that_can_be_signed_out() {
    let chat = start_chat();
    let mut phone = chat.member("alice").await;
    let code = accepted(&mut phone, json!({"type": "ticket", "for": "device"})).await;
    let mut irc = chat
        .irc_member("any|nick", code["ticket"].as_str().unwrap(), "")
        .await;
    irc.line("The code works only once").await;
    let token = text(irc.ask("PRIVMSG *chat :token").await.last().unwrap()).to_owned();
    for _ in 0..10 {
        irc = chat.irc_member("alice", &token, "").await;
        assert!(!has(&irc.ask("").await, "adds a device"));
    }
    let devices = accepted(&mut phone, json!({"type": "devices"})).await;
    let [_, _] = devices["devices"].as_array().unwrap().as_slice() else {
        panic!("{devices}")
    };
    accepted(&mut phone, json!({"type": "sign_out", "others": true})).await;
    irc.line("ERROR ").await;
    let mut irc = chat.connect().await;
    irc.send(&format!("PASS {token}\nNICK alice\nUSER u 0 * :U"))
        .await;
    assert!(has(&irc.until("ERROR ").await, " 464 "));
}

#[tokio::test]
async fn a_closed_chat_refuses_a_mere_nick_and_says_how_to_get_in() {
    let chat = start_chat();
    let mut owner = chat.member("alice").await;
    let rank = json!({"type": "rank", "user": "alice", "rank": "owner"});
    assert_eq!(at_shell(&chat.data(), rank).await["type"], "ok");
    accepted(&mut owner, json!({"type": "access", "access": "closed"})).await;
    let mut irc = chat.connect().await;
    irc.send("NICK eve\nUSER u 0 * :U").await;
    assert!(
        irc.line(" 464 ")
            .await
            .contains("invite-only. Set your password")
    );
    irc.line("ERROR ").await;
    chat.irc_member("alice", PASSWORD, "")
        .await
        .line(" JOIN #ops")
        .await;
}

#[tokio::test]
async fn an_app_is_put_into_its_rooms_and_gets_no_old_commands() {
    let chat = start_chat();
    let mut carol = chat.member("carol").await;
    carol.say("ops", "!old").await;
    let app = accepted(
        &mut carol,
        json!({"type": "app", "name": "bot", "rooms": ["ops"], "read": true}),
    )
    .await;
    let mut bot = chat
        .irc_member("bot", app["token"].as_str().unwrap(), "")
        .await;
    let lines = bot.ask("WHO #ops\nJOIN #dev\nPRIVMSG carol :hi").await;
    for part in [
        " JOIN #ops",
        &format!(" 352 bot #ops {} chat ", carol.uid()),
        " 474 bot #dev ",
    ] {
        assert!(has(&lines, part), "{part}: {lines:#?}");
    }
    assert!(!has(&lines, "!old") && !has(&lines, " 404 "), "{lines:#?}");
    carol.say("@bot", "!help").await;
    bot.line(" PRIVMSG bot :!help").await;
    carol.say("ops", "!ping").await;
    bot.line("!ping").await;
    bot.send("PRIVMSG #ops :pong").await;
    assert_eq!(
        carol
            .next_where("pong", |frame| frame["text"] == "pong")
            .await["from"],
        "bot"
    );
}

#[tokio::test]
async fn a_stopping_bridge_says_so() {
    let chat = start_chat();
    let mut irc = chat.irc_guest("alice", "", "#ops").await;
    assert!(chat.bridge.unwrap().stop().success());
    assert_eq!(
        irc.line("ERROR ").await,
        "ERROR :the bridge is being stopped"
    );
}

#[tokio::test]
async fn a_members_nick_command_renames_nobody_and_a_saved_sign_in_outlives_a_rename() {
    let chat = start_chat();
    let _carol = chat.member("carol").await;
    let mut irc = chat.irc_member("carol", PASSWORD, "").await;
    assert!(has(&irc.ask("NICK carol_away").await, " 447 carol "));
    irc.send("PRIVMSG *chat :rename caro").await;
    irc.line(" NICK caro").await;
    let mut saved = chat.connect().await;
    saved.send(&format!("PASS :{PASSWORD}")).await;
    assert!(has(&saved.register("carol", "").await, " 001 caro "));
}

#[tokio::test]
async fn with_two_factor_authentication_a_token_signs_in_and_the_password_does_not() {
    let chat = start_chat();
    let mut carol = chat.member("carol").await;
    Authenticator::set_up(&mut carol).await;
    let mut irc = chat.connect().await;
    irc.send(&format!("PASS :{PASSWORD}\nNICK carol\nUSER u 0 * :U"))
        .await;
    assert!(irc.line(" 464 ").await.contains("token"));
    let code = accepted(&mut carol, json!({"type": "ticket", "for": "device"})).await;
    let mut irc = chat
        .irc_member("carol", code["ticket"].as_str().unwrap(), "")
        .await;
    assert!(has(&irc.ask("WHOIS carol").await, " 311 carol carol "));
}
