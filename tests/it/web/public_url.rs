//! Tests the public URL of the web app, which nodes learn from the web bridge. With this URL, terminals can show links
//! beside sign-in codes and invitations.

use chat_node::Node;
use chat_web::Bridge;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::support::cluster::{linked_pair, wait_until};
use crate::support::programs::Workspace;
use crate::support::terminal::{HomeDir, Terminal};
use crate::support::web::{bridge_to, request};
use crate::support::{Client, DEADLINE};

async fn new_code(client: &mut Client) -> Value {
    let ticket = json!({"type": "ticket", "for": "device"});
    let answer = client.request(ticket).await;
    assert_eq!(answer["type"], "ticket", "{answer}");
    answer
}

/// Starts a web bridge that announces this public URL to its node.
async fn bridge_at(node: &Node, public_url: &str) -> Bridge {
    let bridge = bridge_to(&[node.listen]).await;
    bridge.announce(public_url.parse().unwrap());
    bridge
}

async fn wait_for_public_url(nodes: [&Node; 2], public_url: Option<&str>) {
    let public_url = public_url.map(|public_url| public_url.parse().unwrap());
    wait_until("both nodes know the public URL", async || {
        nodes
            .iter()
            .all(|node| node.shared().public_url() == public_url)
    })
    .await;
}

#[tokio::test]
async fn all_nodes_show_the_same_link_while_bridges_come_and_go() {
    let (one, two) = linked_pair().await;
    let nodes = [&one.node, &two.node];
    let mut alice = two.user("alice").await;
    assert_eq!(new_code(&mut alice).await.get("url"), None);

    let main = bridge_at(&one.node, "https://chat.example").await;
    wait_for_public_url(nodes, Some("https://chat.example/")).await;
    let made = new_code(&mut alice).await;
    let code = made["ticket"].as_str().unwrap();
    assert_eq!(made["url"], format!("https://chat.example/#code={code}"));

    let office = bridge_at(&two.node, "http://10.0.0.1:8080/chat").await;
    wait_until("the second bridge is linked", async || {
        two.node.shared().metrics.bridges.public_url().is_some()
    })
    .await;
    wait_for_public_url(nodes, Some("https://chat.example/")).await;
    main.stop().await;
    wait_for_public_url(nodes, Some("http://10.0.0.1:8080/chat/")).await;
    office.stop().await;
    wait_for_public_url(nodes, None).await;
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn terminals_telnet_and_shells_show_the_link() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let at = node.address();
    let public_url = ["--public-url", "https://chat.example/team", "--open"];
    let options = [&["--listen", "127.0.0.1:0", "--node", &at][..], &public_url].concat();
    let bridge = space.start("chat-web", &options);
    let link = "https://chat.example/team/#code=";
    wait_until("an invitation from a shell has a link", async || {
        let invited = space
            .run("chat", &["invitation", "create"])
            .assert_success();
        let last = invited.lines().last().unwrap();
        last.starts_with(link)
    })
    .await;

    let listen = at.parse().unwrap();
    let mut alice = Terminal::start(&HomeDir::new(), "alice", &[listen], (80, 24));
    alice.wait_for_text("connected to n1");
    alice.say("/code");
    alice.wait_until("a panel with the link and a QR code", |screen| {
        screen.contains(&format!("│{link}")) && screen.contains("▀▀▀▀▀▀▀")
    });

    let mut telnet = TcpStream::connect(listen).await.unwrap();
    telnet.write_all(b"bob\r\n/code\r\n").await.unwrap();
    let mut lines = BufReader::new(telnet).lines();
    let shown = async {
        while let Some(line) = lines.next_line().await.unwrap() {
            if line.starts_with(&format!("-- {link}")) {
                return;
            }
        }
        panic!("telnet showed no link");
    };
    timeout(DEADLINE, shown).await.unwrap();

    // The web bridge automatically accepts the host name of its public URL in the `Host` header; no extra command-line
    // option is needed.
    let web = bridge.ready["web"].as_str().unwrap().parse().unwrap();
    let host = [("Host", "chat.example")];
    assert_eq!(request(web, "GET /", &host, "").await.status, 200);
    assert!(bridge.stop().success());
    assert!(node.stop().success());
}

#[test]
fn a_wrong_public_address_stops_the_bridge_with_an_example() {
    let space = Workspace::new();
    let wrong = ["--check-config", "--public-url", "chat.example"];
    space.run("chat-web", &wrong).assert_error(
        2,
        &["chat.example", "--public-url", "https://chat.example/"],
    );
}
