//! Tests links over real TCP. The test nodes consist only of their links: they have no store and no clients.

use std::net::SocketAddr;
use std::time::Duration;

use chat_common::packet_size::PROBE_BYTES_MAX;
use chat_protocol::cluster_secret::Secret;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::time::timeout;

use super::*;
use crate::config::PeerPort;

/// Time limit for each expected event.
const DEADLINE: Duration = Duration::from_secs(10);

struct TestNode {
    links: Links,
    address: SocketAddr,
    events: mpsc::Receiver<LinkEvent>,
    stop: CancellationToken,
}

async fn start_node(name: &str, secret: char, join: &[&TestNode]) -> TestNode {
    let join = join.iter().map(|node| node.address.to_string()).collect();
    start_node_with(name, secret, join, Timing::default()).await
}

async fn start_node_with(name: &str, secret: char, join: Vec<String>, timing: Timing) -> TestNode {
    let search = LinkSettings {
        join,
        known: vec![],
        ports: vec![],
        timing,
    };
    start_searching_node(name, secret, search).await
}

async fn start_searching_node(name: &str, secret: char, search: LinkSettings) -> TestNode {
    let port = PeerPort {
        address: SocketAddr::from(([127, 0, 0, 1], 0)),
        search: false,
    };
    let listener = bind_listener(port).await.unwrap();
    let address = listener.local_addr().unwrap();
    let me = OwnNode {
        node: name.to_owned(),
        origin: Origin::parse(&format!("{name}-0000")).unwrap(),
        incarnation: Incarnation(getrandom::u64().unwrap()),
        client_address: "127.0.0.1:9001".to_owned(),
        clock: Arc::new(NodeClock::start()),
        server: "chat/0.8.0",
        started: Ts(1),
        gate: Arc::default(),
    };
    let secret = Secret::new(secret.to_string().repeat(32).as_bytes()).unwrap();
    let (sender, events) = mpsc::channel(EVENTS_MAX);
    let stop = CancellationToken::new();
    let tls = PeerTls::new(&secret).unwrap();
    let refusals = PeerPortRefusals::default();
    let links = Links::start(me, listener, search, tls, refusals, sender, stop.clone()).unwrap();
    TestNode {
        links,
        address,
        events,
        stop,
    }
}

impl TestNode {
    async fn next_event(&mut self) -> LinkEvent {
        let event = timeout(DEADLINE, self.events.recv()).await;
        event.expect("nothing happened on the links").unwrap()
    }

    /// Waits for a link to `node`.
    async fn wait_up(&mut self, node: &str) -> (LinkOut, Arc<PingStats>) {
        loop {
            if let LinkEvent::Up {
                hello, out, health, ..
            } = self.next_event().await
                && hello.node == node
            {
                return (out, health);
            }
        }
    }

    async fn next_frame(&mut self) -> PeerFrame {
        loop {
            if let LinkEvent::Frame { frame, .. } = self.next_event().await {
                return frame;
            }
        }
    }

    async fn wait_down(&mut self) {
        while !matches!(self.next_event().await, LinkEvent::Down { .. }) {}
    }

    async fn shut_down(mut self) {
        self.stop.cancel();
        let ended = async {
            tokio::select! {
                () = self.links.ended() => {}
                () = async { while self.events.recv().await.is_some() {} } => {}
            }
        };
        timeout(DEADLINE, ended)
            .await
            .expect("the links do not end");
    }
}

#[tokio::test]
async fn two_nodes_with_the_same_secret_exchange_frames() {
    let mut one = start_node("n1", 'a', &[]).await;
    let mut two = start_node("n2", 'a', &[&one]).await;
    let (to_two, _) = one.wait_up("n2").await;
    let (to_one, health) = two.wait_up("n1").await;
    let ask = |id| PeerFrame::StatsAsk { id };
    for id in 0..100 {
        assert!(to_two.send(&ask(id)));
    }
    for id in 0..100 {
        assert_eq!(two.next_frame().await, ask(id));
    }
    assert!(to_one.send(&ask(7)));
    assert_eq!(one.next_frame().await, ask(7));
    let measured = async {
        while health.rtt_us() == 0 {
            tokio::task::yield_now().await;
        }
    };
    timeout(DEADLINE, measured)
        .await
        .expect("no ping came back");
    assert!(health.clock_offset_us().unwrap().abs() < 1_000_000);
    // Frames that a node has queued before it shuts down still arrive.
    assert!(to_one.send(&ask(8)));
    two.shut_down().await;
    assert_eq!(one.next_frame().await, ask(8));
    one.wait_down().await;
    one.shut_down().await;
}

#[tokio::test]
async fn a_node_redials_a_lost_peer_until_the_link_is_back() {
    let mut one = start_node("n1", 'a', &[]).await;
    let mut two = start_node("n2", 'a', &[&one]).await;
    one.wait_up("n2").await;
    two.wait_up("n1").await;
    one.links.cut("n2");
    two.wait_down().await;
    one.links.mend("n2");
    two.wait_up("n1").await;
    one.wait_up("n2").await;
    one.shut_down().await;
    two.shut_down().await;
}

#[tokio::test]
async fn nodes_that_call_each_other_at_once_keep_one_link() {
    let mut one = start_node("n1", 'a', &[]).await;
    let mut two = start_node("n2", 'a', &[&one]).await;
    let address = two.address.to_string();
    one.links
        .learn(&[address.clone(), format!("localhost:{}", two.address.port())]);
    one.wait_up("n2").await;
    two.wait_up("n1").await;
    // Node `one` dials two addresses of node `two`, while `two` dials `one`. Nevertheless, each node keeps exactly one
    // link.
    for id in 0..20 {
        one.links.learn(std::slice::from_ref(&address));
        let both = async {
            loop {
                let outs = (one.links.addresses().len(), two.links.addresses().len());
                if outs == (1, 1) {
                    return;
                }
                tokio::task::yield_now().await;
            }
        };
        timeout(DEADLINE, both)
            .await
            .unwrap_or_else(|_| panic!("not one link at {id}"));
    }
    assert_eq!((one.links.refusals(), two.links.refusals()), (0, 0));
    one.shut_down().await;
    two.shut_down().await;
}

#[tokio::test]
async fn a_node_learns_of_others_from_the_one_it_joins() {
    let mut one = start_node("n1", 'a', &[]).await;
    let mut two = start_node("n2", 'a', &[&one]).await;
    one.wait_up("n2").await;
    two.wait_up("n1").await;
    let mut three = start_node("n3", 'a', &[&one]).await;
    two.wait_up("n3").await;
    for node in [one, two] {
        node.shut_down().await;
    }
    three.wait_up("n2").await;
    three.shut_down().await;
}

#[tokio::test]
async fn a_node_does_not_link_with_itself() {
    let mut one = start_node("n1", 'a', &[]).await;
    one.links
        .learn(&[format!("localhost:{}", one.address.port())]);
    let mut two = start_node("n2", 'a', &[&one]).await;
    one.wait_up("n2").await;
    two.wait_up("n1").await;
    assert_eq!(one.links.addresses(), [two.address.to_string()]);
    assert_eq!(one.links.refusals(), 0, "it is no stranger to itself");
    one.shut_down().await;
    two.shut_down().await;
}

#[tokio::test]
async fn a_wrong_secret_makes_no_link() {
    let mut one = start_node("n1", 'a', &[]).await;
    let wrong = start_node("n2", 'b', &[&one]).await;
    let refused = async {
        while one.links.refusals() == 0 || wrong.links.refusals() == 0 {
            tokio::task::yield_now().await;
        }
    };
    timeout(DEADLINE, refused)
        .await
        .expect("nobody was refused");
    assert!(one.events.try_recv().is_err(), "somebody came in");
    // After the node with the wrong secret was refused, a node with the right one can still open a link.
    let right = start_node("n3", 'a', &[&one]).await;
    one.wait_up("n3").await;
    for node in [one, wrong, right] {
        node.shut_down().await;
    }
}

#[tokio::test]
async fn garbage_on_the_peer_port_changes_nothing() {
    let mut one = start_node("n1", 'a', &[]).await;
    let mut noise = vec![0; 100_000];
    getrandom::fill(&mut noise).unwrap();
    let hello = b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03".to_vec();
    for bytes in [
        noise,
        hello,
        b"GET / HTTP/1.1\r\n\r\n".to_vec(),
        vec![0xff; 10],
    ] {
        let mut socket = TcpStream::connect(one.address).await.unwrap();
        let _ = socket.write_all(&bytes).await;
        let _ = socket.shutdown().await;
        let closed = timeout(DEADLINE, socket.read_to_end(&mut Vec::new())).await;
        assert!(closed.is_ok(), "the connection was kept");
    }
    assert!(one.events.try_recv().is_err());
    assert_eq!(one.links.refusals(), 4);
    let two = start_node("n2", 'a', &[&one]).await;
    one.wait_up("n2").await;
    one.shut_down().await;
    two.shut_down().await;
}

/// Forwards bytes between two nodes until `broken` is cancelled. After that it acts like a cut cable: it forwards
/// nothing, but closes no connection.
async fn breakable_proxy(to: SocketAddr, broken: CancellationToken) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        while let Ok((mut near, _)) = listener.accept().await {
            let mut far = TcpStream::connect(to).await.unwrap();
            let broken = broken.clone();
            tokio::spawn(async move {
                tokio::select! {
                    _ = tokio::io::copy_bidirectional(&mut near, &mut far) => {}
                    () = broken.cancelled() => std::future::pending().await,
                }
            });
        }
    });
    address
}

#[tokio::test]
async fn a_link_that_falls_silent_is_given_up_by_both_sides() {
    let timing = Timing {
        ping: Duration::from_millis(20),
        silent: Duration::from_millis(300),
        ..Timing::default()
    };
    let broken = CancellationToken::new();
    let mut one = start_node_with("n1", 'a', vec![], timing).await;
    let through = breakable_proxy(one.address, broken.clone())
        .await
        .to_string();
    let mut two = start_node_with("n2", 'a', vec![through], timing).await;
    one.wait_up("n2").await;
    two.wait_up("n1").await;
    broken.cancel();
    one.wait_down().await;
    two.wait_down().await;
    // The proxy between the nodes no longer forwards anything. But the nodes have told each other their real addresses,
    // so they open a new link without the proxy.
    two.wait_up("n1").await;
    one.shut_down().await;
    two.shut_down().await;
}

/// Copies bytes until a read is as large as a probe. From then on they are lost.
async fn copy_small_packets(mut from: ReadHalf<'_>, mut to: WriteHalf<'_>) -> std::io::Result<u64> {
    let mut packet = vec![0; PROBE_BYTES_MAX];
    while let bytes @ 1..PROBE_BYTES_MAX = from.read(&mut packet).await? {
        to.write_all(&packet[..bytes]).await?;
    }
    tokio::io::copy(&mut from, &mut tokio::io::sink()).await
}

#[tokio::test]
async fn nodes_with_only_small_packets_in_one_direction_have_no_link_and_both_raise_an_alarm() {
    let timing = Timing {
        ping: Duration::from_millis(20),
        silent: Duration::from_millis(300),
        ..Timing::default()
    };
    let mut one = start_node_with("n1", 'a', vec![], timing).await;
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let join = vec![listener.local_addr().unwrap().to_string()];
    let mut two = start_node_with("n2", 'a', join, timing).await;
    let relayed = async {
        while one.links.alarms().is_empty() || two.links.alarms().is_empty() {
            let (mut near, _) = listener.accept().await.unwrap();
            let mut far = TcpStream::connect(one.address).await.unwrap();
            let (from_near, mut to_near) = near.split();
            let (mut from_far, to_far) = far.split();
            tokio::select! {
                _ = copy_small_packets(from_near, to_far) => {}
                _ = tokio::io::copy(&mut from_far, &mut to_near) => {}
            }
        }
    };
    timeout(DEADLINE, relayed).await.expect("no alarm");
    assert!(one.events.try_recv().is_err() && two.events.try_recv().is_err());
    assert_eq!(one.links.alarms()[0].subject, "n2");
    two.links.learn(&[one.address.to_string()]);
    one.wait_up("n2").await;
    one.shut_down().await;
    two.shut_down().await;
}

#[tokio::test]
async fn a_node_hangs_up_on_a_caller_that_sends_nothing() {
    let timing = Timing {
        handshake: Duration::from_millis(100),
        ..Timing::default()
    };
    let one = start_node_with("n1", 'a', vec![], timing).await;
    let mut socket = TcpStream::connect(one.address).await.unwrap();
    let ended = timeout(DEADLINE, socket.read_to_end(&mut Vec::new())).await;
    assert!(ended.is_ok(), "the connection was kept");
    assert_eq!(one.links.refusals(), 1);
    one.shut_down().await;
}

#[tokio::test]
async fn a_node_keeps_redialing_a_silent_peer_without_counting_refusals() {
    let timing = Timing {
        handshake: Duration::from_millis(50),
        ..Timing::default()
    };
    let still = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let join = vec![still.local_addr().unwrap().to_string()];
    let one = start_node_with("n1", 'a', join, timing).await;
    let mut held = Vec::new();
    for _ in 0..3 {
        let called = timeout(DEADLINE, still.accept()).await;
        held.push(called.expect("it is called no more").unwrap());
    }
    assert_eq!(one.links.refusals(), 0);
    one.shut_down().await;
}

#[tokio::test]
async fn nodes_of_one_machine_find_each_other_on_the_searched_ports() {
    let gone = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let nobody = gone.local_addr().unwrap().port();
    drop(gone);
    let mut one = start_node("n1", 'a', &[]).await;
    let search = LinkSettings {
        ports: vec![nobody, one.address.port()],
        ..LinkSettings::default()
    };
    let mut two = start_searching_node("n2", 'a', search).await;
    one.wait_up("n2").await;
    two.wait_up("n1").await;
    one.shut_down().await;
    two.shut_down().await;
}

#[tokio::test]
async fn a_node_of_another_cluster_on_a_searched_port_causes_no_warning() {
    let mut one = start_node("n1", 'a', &[]).await;
    let search = LinkSettings {
        ports: vec![one.address.port()],
        ..LinkSettings::default()
    };
    let mut other = start_searching_node("n1", 'b', search).await;
    let called = async {
        while one.links.refusals() == 0 {
            tokio::task::yield_now().await;
        }
        other.links.first_round().await;
    };
    timeout(DEADLINE, called).await.expect("it was not called");
    assert_eq!(other.links.refusals(), 0);
    assert!(other.links.shared.warnings.is_empty());
    let known = other
        .links
        .shared
        .lock_address_book()
        .mark_other_cluster(&one.address.to_string());
    assert_eq!(known, Some(false), "it was told of already");
    assert!(one.events.try_recv().is_err() && other.events.try_recv().is_err());
    // The next node is given the address explicitly, as with `--join`, and does not find it by searching ports. The new
    // node therefore warns that a node of another cluster answers there.
    let named = start_node("n2", 'b', &[&one]).await;
    let warned = async {
        while named.links.shared.warnings.is_empty() {
            tokio::task::yield_now().await;
        }
    };
    timeout(DEADLINE, warned).await.expect("nobody was warned");
    for node in [one, other, named] {
        node.shut_down().await;
    }
}

#[tokio::test]
async fn a_node_refuses_one_below_the_floor_and_takes_each_protocol_number_of_the_last_release() {
    let one = start_node("n1", 's', &[]).await;
    let two = start_node("n2", 's', &[]).await;
    let side = LinkDirection::Accepted;
    let admit = |server: &str, protocol| {
        let hello = Hello {
            server: server.to_owned(),
            protocol,
            ..two.links.shared.hello(&side)
        };
        handshake::check_peer(&one.links.shared, &side, &hello)
    };
    for server in ["", "chat/0.0.1"] {
        assert_eq!(
            admit(server, 1).unwrap_err().to_string(),
            "the node n2 is too old for this chat: upgrade it to version 0.7.0 or later"
        );
    }
    for protocol in [1, 2, 3] {
        admit("chat/0.7.0", protocol).unwrap();
    }
    assert!(admit("chat/0.7.0", PEER_PROTOCOL + 1).is_err());
    one.shut_down().await;
    two.shut_down().await;
}

#[tokio::test]
async fn every_address_of_a_name_is_dialed_also_after_it_has_led_to_the_node_itself() {
    let one = start_node("n1", 'a', &[]).await;
    let mut two = start_node("n2", 'a', &[]).await;
    let mut three = start_node("n3", 'a', &[]).await;
    let resolve_to = async |nodes: &[&TestNode]| {
        let addresses = nodes.iter().map(|it| it.address.to_string()).collect();
        one.links
            .shared
            .take_addresses("nodes:9999", addresses, true);
        timeout(DEADLINE, one.links.first_round()).await.unwrap();
        one.links.search(|_| true)
    };
    let alone = resolve_to(&[&one]).await;
    assert!(alone.is_told && !alone.is_trying);
    assert_eq!(alone.unreached, ["another node than itself at nodes:9999"]);
    assert_eq!(resolve_to(&[&one, &two, &three]).await.unreached, [""; 0]);
    two.wait_up("n1").await;
    three.wait_up("n1").await;
}
