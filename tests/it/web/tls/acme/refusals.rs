//! Wrong settings, and an authority that refuses. A stub stands for it.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

use super::{ChatUp, HOST, stored_files};
use crate::support::cluster::wait_until;
use crate::support::programs::{Workspace, path_str};
use crate::support::reusable_address;

/// A server that gives the same answer to every request, and counts them.
struct Stub {
    address: SocketAddr,
    requests: Arc<AtomicUsize>,
}

impl Stub {
    async fn start(head: &'static str) -> Stub {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let requests = Arc::new(AtomicUsize::new(0));
        let counter = Arc::clone(&requests);
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                counter.fetch_add(1, Ordering::SeqCst);
                let _ = stream.read(&mut [0; 4096]).await;
                let answer = format!("HTTP/1.1 {head}\r\nContent-Length: 0\r\n\r\n");
                let _ = stream.write_all(answer.as_bytes()).await;
            }
        });
        Stub { address, requests }
    }

    fn directory(&self) -> String {
        format!("http://{}/dir", self.address)
    }

    fn chat(&self, space: &Workspace, web: SocketAddr) -> ChatUp {
        ChatUp::start(space, HOST, web, |chat| {
            chat.args(["--acme-directory", &self.directory()]);
        })
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_busy_authority_is_asked_again_within_seconds() {
    let stub = Stub::start("503 Service Unavailable\r\nRetry-After: 1").await;
    let space = Workspace::new();
    let _chat = stub.chat(&space, reusable_address());
    wait_until("the third request", async || {
        stub.requests.load(Ordering::SeqCst) >= 3
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pause_that_the_authority_asks_for_outlasts_a_restart() {
    let stub = Stub::start("429 Too Many Requests\r\nRetry-After: 7200").await;
    let space = Workspace::new();
    let web = reusable_address();
    let chat = stub.chat(&space, web);
    chat.logged("in 120 min, as the certificate authority asks")
        .await;
    chat.stop();
    let chat = stub.chat(&space, web);
    chat.logged("as the certificate authority asks").await;
    let node = format!("https://localhost:{}", web.port());
    let mut send = space.command("chat", &["send", "--node", &node, "--room", "ops", "hello"]);
    let refusal = String::from_utf8(send.output().unwrap().stderr).unwrap();
    assert!(refusal.contains("shows no certificate"), "{refusal}");
    assert_eq!(stub.requests.load(Ordering::SeqCst), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_ordered_that_could_not_be_kept() {
    let space = Workspace::new();
    let stub = Stub::start("404 Not Found").await;
    std::fs::create_dir_all(space.path(".local/state/chat")).unwrap();
    std::fs::write(space.path(".local/state/chat/acme"), "no folder").unwrap();
    let chat = stub.chat(&space, reusable_address());
    let failure = chat.logged("there is no certificate").await;
    assert!(failure.contains("cannot be written"), "{failure}");
    assert_eq!(stub.requests.load(Ordering::SeqCst), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_settings_file_is_checked_without_an_order_and_its_address_wins() {
    let space = Workspace::new();
    let stub = Stub::start("404 Not Found").await;
    let file = space.path("config.toml");
    let web = reusable_address();
    let directory = stub.directory();
    let settings = format!(
        "[web]\nhttps = \"{HOST}\"\nacme-directory = \"{directory}\"\nlisten = \"{web}\"\n"
    );
    let options = [
        "--config",
        path_str(&file),
        "--node",
        &web.to_string(),
        "--check-config",
    ];

    std::fs::write(&file, format!("{settings}tls-cert = \"cert.pem\"\n")).unwrap();
    let both = space.run("chat-web", &options);
    assert!(
        both.code == Some(2) && both.err.contains("--tls-cert"),
        "{both:?}"
    );

    std::fs::write(&file, settings).unwrap();
    space.run("chat-web", &options).assert_success();
    assert_eq!(stub.requests.load(Ordering::SeqCst), 0);
    assert!(stored_files(&space).is_empty());

    let node = space.node("n1", &[]);
    let bridge = space.start(
        "chat-web",
        &["--config", path_str(&file), "--node", &node.address()],
    );
    assert_eq!(bridge.ready["web"], web.to_string());
}
