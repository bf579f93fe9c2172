//! HTTP by hand, on a node's client port.

use std::net::SocketAddr;

use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

use super::{address_in, bearer};
use crate::support::Client;
use crate::support::web::{Response, read_response};

/// A file whose message has been sent.
pub struct PostedFile {
    /// The id of the message.
    pub id: Value,
    pub link: String,
    pub path: String,
    pub copies: u64,
}

/// Sends the first line, and returns the connection and the node's answer.
pub async fn open(node: SocketAddr, hello: Value) -> (TcpStream, Value) {
    let mut stream = BufReader::new(TcpStream::connect(node).await.unwrap());
    let hello = format!("{hello}\n");
    let mut line = String::new();
    stream.read_line(&mut line).await.unwrap();
    stream.write_all(hello.as_bytes()).await.unwrap();
    line.clear();
    stream.read_line(&mut line).await.unwrap();
    (stream.into_inner(), serde_json::from_str(&line).unwrap())
}

/// Sends a request. `head` is its first line and any headers.
pub async fn begin(node: SocketAddr, head: &str, body: &[u8]) -> TcpStream {
    let (mut stream, _) = open(node, json!({"type": "files"})).await;
    let head = format!("{head}\r\nConnection: close\r\n\r\n");
    let request = [head.as_bytes(), body].concat();
    stream.write_all(&request).await.unwrap();
    stream
}

pub fn upload_head(user: &Client, room: &str, nonce: &str, size: usize) -> String {
    let room = room.replace('&', "%26");
    let bearer = bearer(user);
    format!(
        "PUT /files/a.bin?room={room}&nonce={nonce} HTTP/1.1\r\n{bearer}\r\nContent-Length: {size}"
    )
}

pub async fn put(
    node: SocketAddr,
    user: &Client,
    room: &str,
    nonce: &str,
    bytes: &[u8],
) -> Response {
    let head = upload_head(user, room, nonce, bytes.len());
    read_response(begin(node, &head, bytes).await).await
}

/// Uploads a file, and sends its message.
pub async fn post(
    node: SocketAddr,
    user: &mut Client,
    room: &str,
    nonce: &str,
    bytes: &[u8],
) -> PostedFile {
    let stored = put(node, user, room, nonce, bytes).await.json();
    assert_eq!(stored["type"], "file", "{stored}");
    let send = json!({"type": "send", "room": room, "text": stored["link"], "nonce": nonce});
    let address = address_in(&stored["link"]);
    PostedFile {
        id: user.request(send).await["id"].clone(),
        link: stored["link"].as_str().unwrap().to_owned(),
        path: address[address.find("/files/").unwrap()..].to_owned(),
        copies: stored["copies"].as_u64().unwrap(),
    }
}

/// Fetches without signing in.
pub async fn get(node: SocketAddr, path: &str) -> Response {
    read_response(begin(node, &format!("GET {path} HTTP/1.1"), b"").await).await
}
