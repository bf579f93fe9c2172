//! Tests how the gateway finds a node for a question, with nodes that only speak the link's protocol.

use std::net::Ipv4Addr;

use chat_protocol::ErrorCode;
use chat_protocol::bridge::asks::AskLine;
use chat_protocol::bridge::{BridgeHello, BridgeReady, Challenge, LinkNonce};
use chat_protocol::cluster_secret::Secret;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::switchboard::LinkState;
use super::*;

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    BelowFloor,
    /// Lists no questions, as the last release would after this version has got a new one.
    Old,
    /// Answers with its name as the token.
    New,
    /// Ends the link when it gets a question.
    Crashing,
}

fn secret() -> Secret {
    Secret::new(&[b's'; 32]).unwrap()
}

fn greeting(server: &str) -> serde_json::Value {
    let limits = chat_protocol::limits::Limits::CURRENT;
    serde_json::json!({"type": "connect", "protocol": 1, "server": server, "node": "n1", "time": 0, "limits": limits})
}

async fn start_node(name: &'static str, kind: Kind) -> String {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(serve(stream, name, kind));
        }
    });
    address
}

async fn serve(stream: TcpStream, name: &str, kind: Kind) -> Option<()> {
    let (reader, mut writer) = stream.into_split();
    let mut lines = BufReader::new(reader).lines();
    let greeting = greeting(if kind == Kind::BelowFloor {
        "chat/0.0.1"
    } else {
        "chat/0.7.0"
    });
    writer
        .write_all(format!("{greeting}\n").as_bytes())
        .await
        .ok()?;
    let hello = BridgeHello::read(&lines.next_line().await.ok()??)?;
    let nonce = LinkNonce::new([1; 16]);
    let challenge = Challenge { nonce };
    let mut ready = BridgeReady::new(&secret(), &hello, &challenge, name);
    if kind == Kind::Old {
        ready.asks.clear();
    }
    let challenge = serde_json::json!(challenge);
    let ready = serde_json::json!(ready);
    writer
        .write_all(format!("{challenge}\n{ready}\n").as_bytes())
        .await
        .ok()?;
    loop {
        let line = lines.next_line().await.ok()??;
        let answer = match AskLine::read(&line) {
            Some(_) if kind == Kind::Crashing => return None,
            Some(AskLine { number, .. }) => format!("k{number} {{\"token\":\"{name}\"}}\n"),
            None => "p1\n".to_owned(),
        };
        writer.write_all(answer.as_bytes()).await.ok()?;
    }
}

/// Returns the answer to a sign-on, and the node with which the gateway is linked afterwards.
async fn sign_on_at(nodes: &[(&'static str, Kind)]) -> (Result<SignOnAnswer, Refusal>, String) {
    let mut addresses = Vec::new();
    for (name, kind) in nodes {
        addresses.push(start_node(name, *kind).await);
    }
    let gateway = Gateway::new(Nodes::new(&addresses, Vec::new()));
    let secret = secret();
    let request = r#"{"issuer":"proxy","subject":"alice","days":14,"address":"::1","secure":true}"#;
    let answer = tokio::select! {
        answer = gateway.sign_on(serde_json::from_str(request).unwrap()) => answer,
        () = link::run(&gateway, &secret) => unreachable!("the link is kept for good"),
    };
    let LinkState::Up { node, .. } = gateway.switchboard.link.borrow().clone() else {
        panic!("no link after {answer:?}");
    };
    (answer, node)
}

#[tokio::test]
async fn the_gateway_moves_to_a_node_that_lists_the_question() {
    let nodes = [("n1", Kind::Old), ("n2", Kind::Old), ("n3", Kind::New)];
    let (answer, linked) = sign_on_at(&nodes).await;
    assert_eq!(answer, Ok(SignOnAnswer::Token("n3".to_owned())));
    assert_eq!(linked, "n3");
}

#[tokio::test]
async fn among_old_nodes_the_gateway_stays_linked_and_says_which_to_upgrade() {
    let (answer, linked) = sign_on_at(&[("n1", Kind::Old), ("n2", Kind::Old)]).await;
    let message = "no node that can be reached knows sign-on: upgrade n1, n2";
    assert_eq!(answer, Err(Refusal::new(ErrorCode::Unavailable, message)));
    assert_eq!(linked, "n1");
}

#[tokio::test]
async fn the_gateway_passes_over_a_node_below_the_floor() {
    let (_, linked) = sign_on_at(&[("n1", Kind::BelowFloor), ("n2", Kind::New)]).await;
    assert_eq!(linked, "n2");
}

#[tokio::test]
async fn a_question_is_asked_again_if_its_node_is_lost() {
    let (answer, _) = sign_on_at(&[("n1", Kind::Crashing), ("n2", Kind::New)]).await;
    assert_eq!(answer, Ok(SignOnAnswer::Token("n2".to_owned())));
}

/// Returns the token of an SSH key, the result of a tie, and the node with which the gateway is linked afterwards.
async fn ssh_key_at(first: Kind) -> (Option<String>, Result<bool, Refusal>, String) {
    let addresses = [
        start_node("n1", first).await,
        start_node("n2", Kind::New).await,
    ];
    let gateway = Gateway::new(Nodes::new(&addresses, Vec::new()));
    let secret = secret();
    let key = KeyFingerprint::parse(&format!("SHA256:{}", "a".repeat(43))).unwrap();
    assert_eq!(
        gateway.ssh_key_token(&key).await,
        None,
        "no node is linked yet"
    );
    let mut link = gateway.switchboard.link.subscribe();
    let ask = async {
        link.wait_for(|link| *link != LinkState::Down)
            .await
            .unwrap();
        (
            gateway.ssh_key_token(&key).await,
            gateway.tie_ssh_key(&key, "a.b".to_owned()).await,
        )
    };
    let (token, tied) = tokio::select! {
        answers = ask => answers,
        () = link::run(&gateway, &secret) => unreachable!("the link is kept for good"),
    };
    let LinkState::Up { node, .. } = gateway.switchboard.link.borrow().clone() else {
        panic!("no link after {tied:?}");
    };
    (token, tied, node)
}

#[tokio::test]
async fn only_the_linked_node_is_asked_about_an_ssh_key() {
    let n1 = || "n1".to_owned();
    assert_eq!(ssh_key_at(Kind::New).await, (Some(n1()), Ok(true), n1()));
    assert_eq!(ssh_key_at(Kind::Old).await, (None, Ok(false), n1()));
}
