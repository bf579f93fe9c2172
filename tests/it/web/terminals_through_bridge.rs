//! Tests terminals and scripts that reach the chat through the web bridge, at the https URL that browsers use.

use serde_json::{Value, json};

use crate::support::fixture::{Chat, ChatBuilder};
use crate::support::programs::{Workspace, path_str};
use crate::support::terminal::{HomeDir, Terminal};
use crate::web::tls::CertificateFiles;

/// Starts a chat whose bridge speaks https, with a certificate that it writes to `files`.
fn start_with_https(files: &CertificateFiles) -> Chat {
    files.renew();
    let certificate = files.certificate();
    let key = files.key();
    let options = [
        "--open",
        "--tls-cert",
        path_str(&certificate),
        "--tls-key",
        path_str(&key),
    ];
    ChatBuilder::default().bridge(&options).start()
}

/// Returns the URL that users enter.
fn https_url(chat: &Chat) -> String {
    format!("https://localhost:{}", chat.port("web").port())
}

#[test]
fn a_self_signed_certificate_of_the_wrong_kind_is_explained() {
    let space = Workspace::new();
    let certificate = space.path("cert.pem");
    let key = space.path("key.pem");
    let certificate = path_str(&certificate);
    let key = path_str(&key);
    let request =
        "req -x509 -newkey ed25519 -noenc -subj /CN=localhost -addext subjectAltName=DNS:localhost";
    let mut openssl = std::process::Command::new("openssl");
    openssl
        .args(request.split(' '))
        .args(["-keyout", key, "-out", certificate]);
    assert!(openssl.output().unwrap().status.success());
    let node = space.node("n1", &[]);
    let tls = ["--tls-cert", certificate, "--tls-key", key];
    let bridge = space.bridge(&node, &tls);
    let address = format!("https://localhost:{}", bridge.port("web").port());
    let refused = space.run("chat", &["status", "--node", &address, "--ca", certificate]);
    refused.assert_error(1, &["not trusted", "CA:FALSE"]);
    let no_certificate = space.run("chat", &["status", "--node", &address, "--ca", key]);
    no_certificate.assert_error(2, &["chat: --ca ", "holds no certificate"]);
}

#[test]
fn scripts_send_read_and_check_through_the_https_address() {
    let files = CertificateFiles::new();
    let chat = start_with_https(&files);
    let address = https_url(&chat);
    let authority = files.certificate();
    let run = |command: &str, more: &[&str]| {
        let common = [command, "--node", &address, "--ca", path_str(&authority)];
        chat.space.run("chat", &[&common, more].concat())
    };
    run("send", &["--room", "ops", "by https"]).assert_success();
    let read = run("tail", &["--room", "ops", "--json"]).assert_success();
    let message: Value = serde_json::from_str(read.lines().next().unwrap()).unwrap();
    assert_eq!(message["text"], "by https");
    assert!(run("status", &[]).assert_success().contains("n1"));

    // Without `--ca`, the program does not trust the web bridge's certificate, and sends nothing.
    let unknown = ["send", "--node", &address, "--room", "ops", "hello"];
    let refused = chat.space.run("chat", &unknown);
    refused.assert_error(1, &["certificate", "not trusted", "--ca"]);
    assert!(chat.bridge.unwrap().stop().success());
    assert!(chat.node.stop().success());
}

#[test]
fn the_terminal_client_talks_through_the_https_address() {
    let files = CertificateFiles::new();
    let chat = start_with_https(&files);
    let address = https_url(&chat);
    let authority = files.certificate();
    let home = HomeDir::new();
    let link = format!("{address}/");
    let options = [&link, "--ca", path_str(&authority), "--name", "alice"];
    let mut alice = Terminal::run(&home, &options.map(str::to_owned), (80, 24), &[]);
    alice.wait_for_text("connected to n1");
    alice.say("hello from outside");
    alice.wait_for_text("hello from outside ✓");
    let node = chat.node.address();
    let tail = ["tail", "--node", &node, "--room", "lobby"];
    let read = chat.space.run("chat", &tail).assert_success();
    assert!(read.contains("hello from outside"), "{read}");
}

#[tokio::test]
async fn a_link_with_a_code_signs_in_at_the_start() {
    let files = CertificateFiles::new();
    let chat = start_with_https(&files);
    let address = https_url(&chat);
    let authority = files.certificate();
    let start = |home: &HomeDir, link: &str| {
        let options = [link, "--ca", path_str(&authority), "--name", "guest"];
        Terminal::run(home, &options.map(str::to_owned), (80, 24), &[])
    };
    let mut zoe = chat.node.connect().await;
    zoe.user_join(json!({"name": "zoe"})).await;
    let mut link = async || {
        let code = zoe
            .request(json!({"type": "ticket", "for": "device"}))
            .await;
        format!("{address}/#code={}", code["ticket"].as_str().unwrap())
    };
    let mut new_device = start(&HomeDir::new(), &link().await);
    new_device.wait_for_text("connected to n1");
    new_device.say("/whoami");
    new_device.wait_for_text("you are zoe");

    // A link with a sign-in code does not switch accounts at once if the device is signed in to a different account.
    // The client first shows which account the code belongs to.
    let home = HomeDir::new();
    let mut guest = start(&home, &address);
    guest.wait_for_text("connected to n1");
    drop(guest);
    let mut guest = start(&home, &link().await);
    guest.wait_for_text("zoe");
    guest.say("/whoami");
    guest.wait_for_text("you are guest");
}

#[test]
fn a_script_takes_the_http_address_of_a_web_app_on_this_machine() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let at = node.address();
    let bridge = space.bridge(&node, &[]);
    let web_url = format!("http://{}/", bridge.ready["web"].as_str().unwrap());
    let send = ["send", "--node", &web_url, "--room", "ops", "by http"];
    space.run("chat", &send).assert_success();
    let tail = ["tail", "--node", &at, "--room", "ops"];
    let read = space.run("chat", &tail).assert_success();
    assert!(read.contains("by http"), "{read}");
}

#[test]
fn a_terminal_names_the_node_behind_the_bridge_and_notices_when_none_is_left() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    let nodes = format!("{},{}", one.address(), two.address());
    let bridge = space.start("chat-web", &["--listen", "127.0.0.1:0", "--node", &nodes]);
    let web_url = format!("http://{}/", bridge.ready["web"].as_str().unwrap());
    let home = HomeDir::new();
    let arguments = [&web_url, "--name", "tina"].map(str::to_owned);
    let mut terminal = Terminal::run(&home, &arguments, (100, 24), &[]);
    terminal.wait_for_text("connected to n1");
    space
        .run("chat", &["status", "--wait", "--node", &nodes])
        .assert_success();
    one.kill();
    terminal.wait_for_text("moved from n1 to n2");
    two.kill();
    terminal.wait_until("the loss of the connection", |screen| {
        !screen.contains("● tina")
    });
}
