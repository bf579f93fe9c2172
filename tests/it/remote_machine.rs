//! Simulates a second machine, and a relay between two machines. Connections between machines have stricter rules than
//! local ones: for example, they need TLS.

use std::fs::File;
use std::net::{IpAddr, SocketAddr};
use std::process::Command;
use std::sync::{Arc, Mutex};

use nix::sched::{CloneFlags, setns};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use crate::support::DEADLINE;

/// A simulated second machine. It is a network namespace, connected to this machine by a veth pair.
pub struct RemoteMachine {
    name: String,
    /// The IP address of this machine's end of the veth pair.
    pub here: IpAddr,
}

impl RemoteMachine {
    /// Creates the machine. Returns `None` unless the test runs as root, because creating a network namespace needs
    /// root.
    pub fn new() -> Option<RemoteMachine> {
        if !nix::unistd::geteuid().is_root() {
            eprintln!("not tried: only root can make network namespaces");
            return None;
        }
        let number = getrandom::u32().unwrap();
        let [_, _, third, fourth] = number.to_be_bytes();
        // RFC 2544 reserves 198.18.0.0/15 for tests, so these addresses belong to no real machine. Each simulated
        // machine gets a /30 subnet.
        let address = |host: u8| IpAddr::from([198, 19, third, (fourth & !3) | host]);
        let machine = RemoteMachine {
            name: format!("chat-it-{number:08x}"),
            here: address(1),
        };
        let (name, cable) = (&machine.name, format!("ci{number:08x}"));
        ip(&format!("netns add {name}"));
        ip(&format!(
            "link add {cable} type veth peer name cable netns {name}"
        ));
        ip(&format!("addr add {}/30 dev {cable}", address(1)));
        ip(&format!("link set {cable} up"));
        ip(&format!("-n {name} addr add {}/30 dev cable", address(2)));
        ip(&format!("-n {name} link set cable up"));
        Some(machine)
    }

    /// Opens a connection from the simulated machine.
    pub async fn connect(&self, to: SocketAddr) -> TcpStream {
        let namespace = File::open(format!("/run/netns/{}", self.name)).unwrap();
        // Only this thread enters the namespace. The socket that it opens there also works in other threads.
        let connecting = std::thread::spawn(move || {
            setns(namespace, CloneFlags::CLONE_NEWNET).unwrap();
            std::net::TcpStream::connect_timeout(&to, DEADLINE).unwrap()
        });
        let stream = connecting.join().unwrap();
        stream.set_nonblocking(true).unwrap();
        TcpStream::from_std(stream).unwrap()
    }

    pub fn cut_off(&self) {
        ip(&format!("-n {} link set cable down", self.name));
    }
}

impl Drop for RemoteMachine {
    fn drop(&mut self) {
        ip(&format!("netns del {}", self.name));
    }
}

fn ip(arguments: &str) {
    let status = Command::new("ip").args(arguments.split(' ')).status();
    assert!(status.unwrap().success(), "ip {arguments}");
}

/// Forwards connections to a node, as a machine between a client and the node does, and records all bytes.
pub struct Relay {
    pub address: SocketAddr,
    route: Arc<Mutex<Route>>,
}

struct Route {
    node: SocketAddr,
    /// If set, the relay changes the node's greeting: it removes the offer of TLS, and claims that the connection is
    /// already secure.
    hides_tls: bool,
    read: Vec<u8>,
}

impl Relay {
    pub async fn start(here: IpAddr, node: SocketAddr) -> Relay {
        let listener = TcpListener::bind((here, 0)).await.unwrap();
        let address = listener.local_addr().unwrap();
        let route = Arc::new(Mutex::new(Route {
            node,
            hides_tls: false,
            read: Vec::new(),
        }));
        let shared = Arc::clone(&route);
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(relay(client, Arc::clone(&shared)));
            }
        });
        Relay { address, route }
    }

    pub fn hide_tls(&self, hides_tls: bool) {
        self.route.lock().unwrap().hides_tls = hides_tls;
    }

    /// Forwards all later connections to another node.
    pub fn lead_to(&self, node: SocketAddr) {
        self.route.lock().unwrap().node = node;
    }

    pub fn has_read(&self, text: &str) -> bool {
        let route = self.route.lock().unwrap();
        let mut parts = route.read.windows(text.len());
        parts.any(|part| part == text.as_bytes())
    }
}

async fn relay(client: TcpStream, route: Arc<Mutex<Route>>) {
    let (node, hides_tls) = {
        let route = route.lock().unwrap();
        (route.node, route.hides_tls)
    };
    let mut node = BufReader::new(TcpStream::connect(node).await.unwrap());
    let mut greeting = String::new();
    node.read_line(&mut greeting).await.unwrap();
    if hides_tls {
        let mut frame: Value = serde_json::from_str(&greeting).unwrap();
        frame.as_object_mut().unwrap().remove("tls").unwrap();
        frame["secure"] = Value::Bool(true);
        greeting = format!("{frame}\n");
    }
    let (mut from_client, mut to_client) = client.into_split();
    let (mut from_node, mut to_node) = tokio::io::split(node);
    if to_client.write_all(greeting.as_bytes()).await.is_err() {
        return;
    }
    tokio::select! {
        () = copy(&mut from_client, &mut to_node, &route) => {}
        () = copy(&mut from_node, &mut to_client, &route) => {}
    }
}

async fn copy(
    from: &mut (dyn AsyncRead + Send + Unpin),
    to: &mut (dyn AsyncWrite + Send + Unpin),
    route: &Mutex<Route>,
) {
    let mut buffer = [0; 4096];
    while let Ok(count @ 1..) = from.read(&mut buffer).await {
        let bytes = &buffer[..count];
        route.lock().unwrap().read.extend_from_slice(bytes);
        if to.write_all(bytes).await.is_err() {
            return;
        }
    }
}
