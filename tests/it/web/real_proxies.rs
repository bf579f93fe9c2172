//! Tests nginx, HAProxy and Caddy in front of a web bridge, with the manual's configurations.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use chat_web::{BridgeOptions, Tuning};
use futures_util::{SinkExt, StreamExt};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::{Instant, timeout};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;

use crate::files::{address_in, content, curl};
use crate::support::web::{Response, bridge_with_options, read_response};
use crate::support::{DEADLINE, TestNode, reusable_address};

const PROXIES_DOC: &str = concat!(
    include_str!("../../../docs/HTTPS.md"),
    include_str!("../../../docs/reference/NETWORK.md")
);

/// The time after which the proxies in these tests close a silent connection.
const IDLE_MAX: Duration = Duration::from_secs(4);

#[derive(Clone, Copy, Debug)]
enum Kind {
    Nginx,
    HaProxy,
    Caddy,
}

/// A proxy on a separate port; it stops on drop.
struct Proxy {
    kind: Kind,
    address: SocketAddr,
    process: Child,
    folder: TempDir,
}

impl Kind {
    fn name(self) -> &'static str {
        match self {
            Kind::Nginx => "nginx",
            Kind::HaProxy => "haproxy",
            Kind::Caddy => "caddy",
        }
    }

    /// Returns this proxy's configuration from the section of the manual with this heading.
    fn config_block(self, heading: &str) -> &'static str {
        let section = PROXIES_DOC
            .split(&format!("\n## {heading}\n"))
            .nth(1)
            .unwrap();
        let section = section.split("\n## ").next().unwrap();
        let block = section.split(&format!("```{}\n", self.name())).nth(1);
        block.unwrap().split("```").next().unwrap()
    }

    /// Returns a complete configuration file for the proxy. Its main part is the example in the manual, with `at`
    /// as the listen address and `bridge` as the upstream address. The surrounding settings shorten the timeouts.
    fn configuration(
        self,
        heading: &str,
        at: SocketAddr,
        bridge: SocketAddr,
        folder: &Path,
        idle: Duration,
    ) -> String {
        let block = self
            .config_block(heading)
            .replace("127.0.0.1:8080", &bridge.to_string());
        let folder = folder.display();
        let idle = idle.as_secs();
        match self {
            Kind::Nginx => {
                let block = block.replace("listen 80;", &format!("listen {at};"));
                let folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
                let folders = folders.map(|name| format!("{name}_temp_path {folder}/{name};"));
                format!(
                    "daemon off; pid {folder}/pid; error_log {folder}/log; events {{}}\n\
                     http {{ access_log off; proxy_read_timeout {idle}s; {}\n{block} }}\n",
                    folders.join(" ")
                )
            }
            Kind::HaProxy => {
                let block = block.replace("bind :80", &format!("bind {at}"));
                format!(
                    "defaults\n    mode http\n    timeout connect 5s\n    timeout client {idle}s\n    \
                     timeout server {idle}s\n{block}"
                )
            }
            Kind::Caddy => {
                let name = block.split_whitespace().next().unwrap();
                let block = block.replacen(name, &format!("http://{at}"), 1);
                format!(
                    "{{\n admin off\n servers {{\n timeouts {{\n idle {idle}s\n }}\n }}\n}}\n{block}"
                )
            }
        }
    }
}

impl Proxy {
    async fn start(kind: Kind, heading: &str, bridge: SocketAddr, idle: Duration) -> Proxy {
        let folder = tempfile::tempdir().unwrap();
        let address = reusable_address();
        let file = folder.path().join("configuration");
        let text = kind.configuration(heading, address, bridge, folder.path(), idle);
        std::fs::write(&file, text).unwrap();
        let file = file.to_str().unwrap();
        let arguments = match kind {
            Kind::Nginx => vec!["-c", file, "-e", "stderr"],
            Kind::HaProxy => vec!["-db", "-f", file],
            Kind::Caddy => vec!["run", "--adapter", "caddyfile", "--config", file],
        };
        let log = std::fs::File::create(folder.path().join("output")).unwrap();
        let process = Command::new(kind.name())
            .args(arguments)
            .env("PATH", "/usr/sbin:/usr/bin:/sbin:/bin")
            .env("HOME", folder.path())
            .env("XDG_DATA_HOME", folder.path())
            .env("XDG_CONFIG_HOME", folder.path())
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap_or_else(|error| panic!("{} is not installed: {error}", kind.name()));
        let mut proxy = Proxy {
            kind,
            address,
            process,
            folder,
        };
        proxy.wait().await;
        proxy
    }

    async fn wait(&mut self) {
        let began = Instant::now();
        while TcpStream::connect(self.address).await.is_err() {
            let ended = self.process.try_wait().unwrap();
            if ended.is_some() || began.elapsed() > DEADLINE {
                let said = std::fs::read_to_string(self.folder.path().join("output"));
                panic!("{:?} does not listen: {}", self.kind, said.unwrap());
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    /// Connects from another loopback address, to simulate another machine.
    async fn connect_from(&self, machine: u8) -> TcpStream {
        let socket = TcpSocket::new_v4().unwrap();
        let from = Ipv4Addr::new(127, 0, 0, machine);
        socket.bind(SocketAddr::from((from, 0))).unwrap();
        socket.connect(self.address).await.unwrap()
    }

    async fn request_from(&self, machine: u8, line: &str, body: &str) -> Response {
        let mut stream = self.connect_from(machine).await;
        let host = self.address;
        let length = body.len();
        let text = format!(
            "{line} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}"
        );
        stream.write_all(text.as_bytes()).await.unwrap();
        read_response(stream).await
    }

    async fn socket_from(&self, machine: u8, folder: &str) -> WebSocketStream<TcpStream> {
        let stream = self.connect_from(machine).await;
        let url = format!("ws://{}{folder}ws", self.address);
        let mut request = url.into_client_request().unwrap();
        let origin = format!("http://{}", self.address);
        request
            .headers_mut()
            .insert("origin", origin.parse().unwrap());
        let opened = tokio_tungstenite::client_async(request, stream);
        let opened = timeout(DEADLINE, opened).await.unwrap();
        let (socket, _) = opened.unwrap_or_else(|error| panic!("{:?}: {error}", self.kind));
        socket
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        let _ = Command::new("kill")
            .arg(self.process.id().to_string())
            .status();
        let _ = self.process.wait();
    }
}

async fn request(socket: &mut WebSocketStream<TcpStream>, frame: Value) -> Value {
    let text = Message::text(frame.to_string());
    socket.send(text).await.unwrap();
    loop {
        let message = timeout(DEADLINE, socket.next()).await.unwrap();
        let message = message.expect("the connection is still open").unwrap();
        if let Message::Text(text) = message {
            let answer: Value = serde_json::from_str(&text).unwrap();
            if answer["re"] == frame["re"] {
                return answer;
            }
        }
    }
}

/// Checks that a user can connect by WebSocket, and stays connected through a silence longer than the proxy's timeout.
async fn assert_stays_connected(proxy: &Proxy, folder: &str) {
    let mut socket = proxy.socket_from(2, folder).await;
    let name = format!("{}-user", proxy.kind.name());
    let join = json!({"type": "user_join", "re": 1, "name": name});
    assert_eq!(request(&mut socket, join).await["type"], "session");
    let began = Instant::now();
    while began.elapsed() < 2 * IDLE_MAX {
        let message = timeout(DEADLINE, socket.next()).await.unwrap();
        let message = message.unwrap_or_else(|| panic!("{:?} has ended it", proxy.kind));
        assert!(matches!(message, Ok(Message::Ping(_))), "{message:?}");
    }
    let pong = request(&mut socket, json!({"type": "ping", "re": 2})).await;
    assert_eq!(pong["type"], "pong");
}

/// Checks that the web bridge tells two machines apart. Scripts on both machines send a message with the same name and
/// the same nonce, and both messages must appear. If one machine repeats its request, no further message may appear.
async fn assert_clients_distinct(proxy: &Proxy, folder: &str) {
    let name = format!("{}-cron", proxy.kind.name());
    let call = json!({"name": name, "room": "ops", "text": "done", "nonce": "run-1"});
    let sent = async |machine| {
        let line = format!("POST {folder}send");
        let answer = proxy.request_from(machine, &line, &call.to_string()).await;
        answer.frames()[1]["id"].clone()
    };
    let first = sent(2).await;
    assert_ne!(sent(3).await, first, "{:?}", proxy.kind);
    assert_eq!(sent(2).await, first, "{:?}", proxy.kind);
}

/// Checks that a file above nginx's default limit passes both ways, and that a range and a refusal come through.
async fn assert_files_pass(proxy: &Proxy, folder: &str) {
    let kind = proxy.kind;
    let bytes = content(3 << 20);
    let file = proxy.folder.path().join("upload");
    std::fs::write(&file, &bytes).unwrap();
    let files = format!("http://{}{folder}files/", proxy.address);
    let transfer = move || {
        let name = kind.name();
        let put = |query: &str| {
            let url = format!("{files}a%20b.bin?room=ops&{query}");
            curl(&["-T", file.to_str().unwrap(), &url])
        };
        assert_eq!(put("nonce=a").status, 401, "{kind:?}");
        let sent = put(&format!("send=true&name={name}-files")).frames();
        let link = address_in(&sent[1]["file"]["link"]);
        let url = files + link.split_once("/files/").unwrap().1;
        assert!(curl(&[&url]).body == bytes, "{kind:?}");
        assert!(curl(&["-r", "7-9", &url]).body == bytes[7..10], "{kind:?}");
    };
    tokio::task::spawn_blocking(transfer).await.unwrap();
}

async fn check_all_proxies(
    heading: fn(Kind) -> &'static str,
    folder: &str,
    base_path: Option<&str>,
) {
    let node = TestNode::start().await;
    let options = BridgeOptions {
        trusted_proxies: vec!["127.0.0.1/32".parse().unwrap()],
        base_path: base_path.map(|path| path.parse().unwrap()),
        tuning: Tuning {
            ping_every: IDLE_MAX / 4,
            ..Tuning::default()
        },
        ..BridgeOptions::default()
    };
    let bridge = bridge_with_options(&[node.node.listen], options).await;
    let start = |kind| Proxy::start(kind, heading(kind), bridge.address, IDLE_MAX);
    let (nginx, haproxy, caddy) =
        tokio::join!(start(Kind::Nginx), start(Kind::HaProxy), start(Kind::Caddy));
    let try_one = async |proxy: &Proxy| {
        let page = proxy.request_from(2, &format!("GET {folder}"), "").await;
        assert_eq!(page.status, 200, "{:?}", proxy.kind);
        tokio::join!(
            assert_stays_connected(proxy, folder),
            assert_clients_distinct(proxy, folder)
        );
        if folder != "/" {
            let line = format!("GET {}", folder.trim_end_matches('/'));
            let answer = proxy.request_from(2, &line, "").await;
            assert!(
                (300..400).contains(&answer.status),
                "{:?}: {answer:?}",
                proxy.kind
            );
            assert!(answer.header("location").unwrap().ends_with(folder));
        }
    };
    tokio::join!(try_one(&nginx), try_one(&haproxy), try_one(&caddy));
    drop((nginx, haproxy, caddy));
    for kind in [Kind::Nginx, Kind::HaProxy, Kind::Caddy] {
        // An upload is silent while it waits for the disk, which can take longer than `IDLE_MAX`.
        let proxy = Proxy::start(kind, heading(kind), bridge.address, DEADLINE).await;
        assert_files_pass(&proxy, folder).await;
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
#[ignore = "needs nginx, HAProxy and Caddy: ./test rust-all"]
async fn users_connect_through_each_proxy_stay_connected_and_are_distinguished() {
    let heading = |kind| match kind {
        Kind::Nginx => "nginx",
        Kind::HaProxy => "HAProxy",
        Kind::Caddy => "Caddy",
    };
    check_all_proxies(heading, "/", None).await;
}

#[tokio::test]
#[ignore = "needs nginx, HAProxy and Caddy: ./test rust-all"]
async fn users_connect_below_a_path_through_each_proxy() {
    check_all_proxies(|_| "Below a path", "/chat/", Some("/chat/")).await;
}
