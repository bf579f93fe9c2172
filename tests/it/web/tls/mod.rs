//! Tests the web bridge (the web server) over https: the web app, WebSockets, and replacing the certificate while the web
//! bridge runs.

mod acme;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use chat_common::tls_provider::tls_provider;
use chat_web::{Bridge, Tls, Tuning};
use futures_util::{SinkExt, StreamExt};
use rcgen::{CertificateParams, KeyPair, date_time_ymd};
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConfig, RootCertStore, SupportedProtocolVersion};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::{Error, Message};
use tokio_tungstenite::{WebSocketStream, client_async};

use crate::support::paused_clock::with_timers_up_to;
use crate::support::programs::{Workspace, path_str};
use crate::support::web::{Response, config, parse_response, send_raw};
use crate::support::{Client, DEADLINE, TestNode};

/// The files of a certificate and its key.
pub struct CertificateFiles {
    folder: TempDir,
}

impl CertificateFiles {
    pub fn new() -> CertificateFiles {
        let folder = tempfile::tempdir().unwrap();
        CertificateFiles { folder }
    }

    pub fn certificate(&self) -> PathBuf {
        self.folder.path().join("cert.pem")
    }

    pub fn key(&self) -> PathBuf {
        self.folder.path().join("key.pem")
    }

    /// Writes a new certificate and key for `localhost`, and returns the certificate.
    pub fn renew(&self) -> CertificateDer<'static> {
        let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
        std::fs::write(self.certificate(), made.cert.pem()).unwrap();
        std::fs::write(self.key(), made.signing_key.serialize_pem()).unwrap();
        made.cert.der().clone()
    }

    /// Writes a certificate that expired at the beginning of 3 February 2001.
    fn write_expired(&self) -> CertificateDer<'static> {
        let key = KeyPair::generate().unwrap();
        let mut params = CertificateParams::new(["localhost".to_owned()]).unwrap();
        params.not_after = date_time_ymd(2001, 2, 3);
        let made = params.self_signed(&key).unwrap();
        std::fs::write(self.certificate(), made.pem()).unwrap();
        std::fs::write(self.key(), key.serialize_pem()).unwrap();
        made.der().clone()
    }

    pub fn load(&self) -> Tls {
        Tls::load(&self.certificate(), &self.key()).unwrap()
    }
}

async fn bridge(nodes: &[SocketAddr], tls: &Tls, tuning: Tuning) -> Bridge {
    let mut config = config(nodes);
    config.tls = Some(tls.clone());
    let options = chat_web::BridgeOptions {
        tuning,
        ..Default::default()
    };
    Bridge::start_with(config, options).await.unwrap()
}

/// The expiry time of the certificate from [`CertificateFiles::write_expired`], in seconds since the epoch.
const EXPIRED: i64 = 981_158_400;

/// Connects as a client that trusts only this certificate.
async fn connect(
    address: SocketAddr,
    trusted: &CertificateDer<'static>,
) -> std::io::Result<TlsStream<TcpStream>> {
    connect_by(&[&TLS13], address, trusted).await
}

async fn connect_by(
    versions: &[&'static SupportedProtocolVersion],
    address: SocketAddr,
    trusted: &CertificateDer<'static>,
) -> std::io::Result<TlsStream<TcpStream>> {
    let mut roots = RootCertStore::empty();
    roots.add(trusted.clone()).unwrap();
    let provider = tls_provider();
    let config = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(versions)
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    let stream = TcpStream::connect(address).await.unwrap();
    let name = ServerName::try_from("localhost").unwrap();
    let connecting = TlsConnector::from(Arc::new(config)).connect(name, stream);
    timeout(DEADLINE, connecting).await.unwrap()
}

pub async fn get(address: SocketAddr, trusted: &CertificateDer<'static>, path: &str) -> Response {
    let mut stream = connect(address, trusted).await.unwrap();
    let port = address.port();
    let asked =
        format!("GET {path} HTTP/1.1\r\nHost: localhost:{port}\r\nConnection: close\r\n\r\n");
    stream.write_all(asked.as_bytes()).await.unwrap();
    let mut answer = Vec::new();
    // This also checks that the connection ends with a TLS `close_notify`, without which the read fails.
    let read = timeout(DEADLINE, stream.read_to_end(&mut answer)).await;
    read.unwrap().unwrap();
    parse_response(&answer)
}

type Socket = WebSocketStream<TlsStream<TcpStream>>;

async fn websocket(
    address: SocketAddr,
    trusted: &CertificateDer<'static>,
    origin: &str,
) -> Result<Socket, Error> {
    let stream = connect(address, trusted).await.unwrap();
    let url = format!("wss://localhost:{}/ws", address.port());
    let mut request = url.into_client_request().unwrap();
    let origin = origin.parse().unwrap();
    request.headers_mut().insert("origin", origin);
    let asked = client_async(request, stream);
    timeout(DEADLINE, asked).await.unwrap().map(|(it, _)| it)
}

async fn next(socket: &mut Socket, kind: &str) -> Value {
    loop {
        let message = timeout(DEADLINE, socket.next()).await.unwrap();
        if let Message::Text(text) = message.unwrap().unwrap() {
            let frame: Value = serde_json::from_str(&text).unwrap();
            if frame["type"] == kind {
                return frame;
            }
        }
    }
}

async fn send(socket: &mut Socket, frame: Value) {
    let sending = socket.send(Message::text(frame.to_string()));
    timeout(DEADLINE, sending).await.unwrap().unwrap();
}

#[tokio::test]
async fn the_web_app_and_the_websocket_come_by_https_on_one_port() {
    let node = TestNode::start().await;
    let files = CertificateFiles::new();
    let certificate = files.renew();
    let bridge = bridge(&[node.node.listen], &files.load(), Tuning::default()).await;
    let address = bridge.address;
    assert_eq!(bridge.url(), format!("https://{address}"));
    let page = get(address, &certificate, "/").await;
    assert_eq!(page.status, 200);
    assert!(page.header("content-security-policy").is_some());
    let own = format!("https://localhost:{}", address.port());
    let mut alice = websocket(address, &certificate, &own).await.unwrap();
    next(&mut alice, "connect").await;
    send(&mut alice, json!({"type": "user_join", "name": "alice"})).await;
    next(&mut alice, "session").await;
    send(&mut alice, json!({"type": "join", "room": "lobby"})).await;
    next(&mut alice, "room").await;
    // Together, these messages are larger than a TLS record and than the sockets' buffers. So the test also covers
    // writes that a socket accepts only in part.
    let long = "ä".repeat(4_000);
    for n in 0..20 {
        let frame =
            json!({"type": "send", "room": "lobby", "text": long, "nonce": format!("n{n}")});
        send(&mut alice, frame).await;
    }
    for _ in 0..20 {
        assert_eq!(next(&mut alice, "new_message").await["text"], long);
    }
    alice.close(None).await.unwrap();
    // Checks that the web bridge answers the close frame, and then sends a TLS `close_notify`. If either is missing,
    // one of these reads fails.
    while let Some(message) = timeout(DEADLINE, alice.next()).await.unwrap() {
        message.unwrap();
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn clients_can_connect_with_tls_1_2_and_tls_1_3() {
    let files = CertificateFiles::new();
    let certificate = files.renew();
    let nowhere = [SocketAddr::from(([127, 0, 0, 1], 9))];
    let bridge = bridge(&nowhere, &files.load(), Tuning::default()).await;
    for version in [&TLS12, &TLS13] {
        let stream = connect_by(&[version], bridge.address, &certificate).await;
        let agreed = stream.unwrap().get_ref().1.protocol_version();
        assert_eq!(agreed, Some(version.version));
    }
    bridge.stop().await;
}

#[tokio::test]
async fn the_expiry_time_of_the_certificate_appears_in_statistics_and_metrics() {
    let node = TestNode::start().await;
    let files = CertificateFiles::new();
    files.write_expired();
    let tls = files.load();
    let bridge = bridge(&[node.node.listen], &tls, Tuning::default()).await;
    let mut admin = node.connect().await;
    let token = node.admin_token();
    admin
        .user_join(json!({"name": "admin", "admin": token}))
        .await;
    let told = async |admin: &mut Client, expected: i64| {
        let asking = async {
            loop {
                let stats = admin.request(json!({"type": "stats"})).await;
                let bridge = &stats["figures"][0]["bridges"][0];
                if bridge["certificate_expires"] == expected * 1_000_000 {
                    return;
                }
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        timeout(DEADLINE, asking)
            .await
            .expect("the node hears of it");
    };
    told(&mut admin, EXPIRED).await;
    let certificate = files.renew();
    tls.reload().unwrap();
    told(&mut admin, tls.expires()).await;
    let text = get(bridge.address, &certificate, "/metrics").await.body;
    let text = String::from_utf8(text).unwrap();
    let own = format!(
        "chat_web_certificate_expiry_timestamp_seconds {}",
        tls.expires()
    );
    assert!(text.contains(&own), "{text}");
    assert!(
        text.contains("chat_node_bridge_certificate_expiry_timestamp_seconds{"),
        "{text}"
    );
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn an_https_bridge_refuses_websockets_from_pages_of_other_origins() {
    let files = CertificateFiles::new();
    let certificate = files.renew();
    let nowhere = [SocketAddr::from(([127, 0, 0, 1], 9))];
    let bridge = bridge(&nowhere, &files.load(), Tuning::default()).await;
    let port = bridge.address.port();
    for foreign in [
        format!("http://localhost:{port}"),
        "https://localhost".to_owned(),
        "https://evil.example".to_owned(),
    ] {
        match websocket(bridge.address, &certificate, &foreign).await {
            Err(Error::Http(answer)) => assert_eq!(answer.status(), 403, "{foreign}"),
            other => panic!("{foreign}: {other:?}"),
        }
    }
    bridge.stop().await;
}

#[tokio::test]
async fn plain_http_requests_get_a_hint_and_silent_connections_are_closed() {
    let files = CertificateFiles::new();
    files.renew();
    let nowhere = [SocketAddr::from(([127, 0, 0, 1], 9))];
    let tuning = Tuning {
        handshake: Duration::from_millis(200),
        ..Tuning::default()
    };
    let bridge = bridge(&nowhere, &files.load(), tuning).await;
    let asked = format!("GET / HTTP/1.1\r\nHost: {}\r\n\r\n", bridge.address);
    let asking = send_raw(bridge.address, asked.as_bytes());
    let told = with_timers_up_to(Duration::from_millis(190), asking).await;
    let body = String::from_utf8(told.body).unwrap();
    assert_eq!(told.status, 400);
    assert!(body.contains("https://"), "{body}");
    // The web bridge must close connections that send nothing or only the beginning of a handshake.
    for said in [&b""[..], b"\x16\x03\x01\x02\x00\x01"] {
        let mut stream = TcpStream::connect(bridge.address).await.unwrap();
        stream.write_all(said).await.unwrap();
        let mut rest = Vec::new();
        let read = timeout(DEADLINE, stream.read_to_end(&mut rest)).await;
        assert!(read.is_ok() && rest.len() < 100, "{rest:?}");
    }
    bridge.stop().await;
}

#[tokio::test]
async fn reloading_uses_a_new_certificate_and_ignores_an_invalid_one() {
    let node = TestNode::start().await;
    let files = CertificateFiles::new();
    let old = files.renew();
    let tls = files.load();
    let bridge = bridge(&[node.node.listen], &tls, Tuning::default()).await;
    let own = format!("https://localhost:{}", bridge.address.port());
    let mut open = websocket(bridge.address, &old, &own).await.unwrap();
    next(&mut open, "connect").await;
    std::fs::write(files.key(), "no key").unwrap();
    let line = tls.reload().unwrap_err().to_string();
    assert!(
        line.contains("--tls-key") && line.lines().count() == 1,
        "{line}"
    );
    connect(bridge.address, &old).await.unwrap();
    let new = files.renew();
    tls.reload().unwrap();
    connect(bridge.address, &new).await.unwrap();
    assert!(connect(bridge.address, &old).await.is_err());
    send(&mut open, json!({"type": "ping", "re": 1})).await;
    assert_eq!(next(&mut open, "pong").await["re"], 1);
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn sighup_makes_the_bridge_reload_its_certificate() {
    let space = Workspace::new();
    let files = CertificateFiles::new();
    let old = files.renew();
    let certificate = files.certificate();
    let key = files.key();
    let log = std::fs::File::create(space.path("log")).unwrap();
    let mut command = space.command("chat-web", &["--listen", "127.0.0.1:0", "--ready-fd", "1"]);
    // Sets the options by environment variables instead of arguments.
    command.env("CHAT_WEB_TLS_CERT", &certificate);
    command.env("CHAT_WEB_TLS_KEY", &key).stderr(log);
    let mut web = crate::support::programs::RunningProgram::new(&mut command);
    let address: SocketAddr = web.ready["web"].as_str().unwrap().parse().unwrap();
    let own = format!("https://localhost:{}", address.port());
    let mut open = websocket(address, &old, &own).await.unwrap();
    let logged = async |words: &str| wait_for_log(&space, words).await;
    std::fs::remove_file(&key).unwrap();
    web.signal("-HUP");
    let line = logged("the certificate stays as it was").await;
    assert!(
        line.contains("--tls-key") && line.contains("cannot be read"),
        "{line}"
    );
    connect(address, &old).await.unwrap();
    let new = files.renew();
    web.signal("-HUP");
    logged("the certificate was read again").await;
    connect(address, &new).await.unwrap();
    assert!(connect(address, &old).await.is_err());
    // The connection that was opened with the old certificate stays usable.
    send(&mut open, json!({"type": "ping", "re": 1})).await;
    next(&mut open, "pong").await;
    assert!(web.stop().success());
}

/// Waits until the program's log has a line that contains `words`, and returns the newest such line.
async fn wait_for_log(space: &Workspace, words: &str) -> String {
    let log = space.path("log");
    let reading = async {
        loop {
            let text = std::fs::read_to_string(&log).unwrap();
            if let Some(line) = text.lines().rfind(|line| line.contains(words)) {
                return line.to_owned();
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    timeout(DEADLINE, reading).await.expect(words)
}

#[tokio::test]
async fn the_bridge_warns_about_an_expired_certificate_at_start_and_on_sighup() {
    for hangup in [false, true] {
        let space = Workspace::new();
        let files = CertificateFiles::new();
        let expired = if hangup {
            files.renew()
        } else {
            files.write_expired()
        };
        let certificate = files.certificate();
        let key = files.key();
        let log = std::fs::File::create(space.path("log")).unwrap();
        let mut command = space.command("chat-web", &["--listen", "127.0.0.1:0"]);
        command.args(["--ready-fd", "1", "--tls-cert", path_str(&certificate)]);
        command.args(["--tls-key", path_str(&key)]).stderr(log);
        let mut web = crate::support::programs::RunningProgram::new(&mut command);
        if hangup {
            files.write_expired();
            web.signal("-HUP");
        }
        let line = wait_for_log(&space, "expired on 2001-02-03").await;
        assert!(
            line.contains("WARN") && line.contains(path_str(&certificate)),
            "{line}"
        );
        let address = web.ready["web"].as_str().unwrap().parse().unwrap();
        let refused = connect(address, &expired).await.unwrap_err().to_string();
        assert!(hangup || refused.contains("expired"), "{refused}");
        assert!(web.stop().success());
    }
}

#[test]
fn wrong_tls_options_cause_a_clear_error_and_exit_code_2() {
    let space = Workspace::new();
    let files = CertificateFiles::new();
    files.renew();
    let certificate = files.certificate();
    let key = files.key();
    let certificate = path_str(&certificate);
    let key = path_str(&key);
    let alone = ["--tls-cert", certificate];
    let ended = space.run("chat-web", &alone);
    ended.assert_error(2, &["--tls-cert", "--tls-key"]);
    let ended = space.run("chat-web", &["--tls-key", key]);
    ended.assert_error(2, &["--tls-cert", "--tls-key"]);
    let ended = space.run("chat", &["up", "--tls-cert", certificate]);
    ended.assert_error(2, &["--tls-cert", "--tls-key"]);
    let ended = space.run("chat-web", &["--tls-cert", key, "--tls-key", key]);
    ended.assert_error(2, &[key, "no certificate"]);
    let missing = [&alone[..], &["--tls-key", "/nowhere/key.pem"]].concat();
    let ended = space.run("chat-web", &missing);
    ended.assert_error(2, &["/nowhere/key.pem", "cannot be read"]);
    let other = CertificateFiles::new();
    other.renew();
    let other = other.key();
    let ended = space.run(
        "chat-web",
        &[&alone[..], &["--tls-key", path_str(&other)]].concat(),
    );
    ended.assert_error(2, &[path_str(&other), "not the key"]);
}
