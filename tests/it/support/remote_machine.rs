//! Simulates a second machine. Connections between machines have stricter rules than local ones: for example, they need
//! TLS.

use std::fs::File;
use std::net::{IpAddr, SocketAddr};
use std::process::Command;

use nix::sched::{CloneFlags, setns};
use tokio::net::TcpStream;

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
        let name = &machine.name;
        let cable = format!("ci{number:08x}");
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
