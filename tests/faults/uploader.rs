//! Clients that upload files during the faults, and send their messages. In the end, every node must serve each file
//! that was acknowledged with two copies, and no node may serve other bytes than were uploaded.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use chat_common::rng::Rng;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};

use crate::connection::{Connection, ConnectionLost, User};
use crate::judge::files::{FILES_ROOM, StoredFile, check};
use crate::network;
use crate::recorder::Recorder;

pub const UPLOADERS: usize = 3;

/// So many files of each uploader fit on the disks, however long the run takes.
const FILES_MAX: u32 = 300;
const PAUSE_MIN: Duration = Duration::from_millis(250);

/// Most files are small. Every eighth can be large, and then travels between the nodes in several parts.
const SMALL_BYTES_MAX: usize = 20_000;
const LARGE_BYTES_MAX: usize = 800_000;

/// A node waits two seconds for a peer that is cut off.
const REQUEST_DEADLINE: Duration = Duration::from_secs(3);
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// The time for an acknowledgement of a file's message, and for the nodes to serve all files in the end.
const RETRY_DEADLINE: Duration = Duration::from_secs(30);

pub struct Uploader {
    user: User,
    nodes: usize,
    rng: Rng,
    recorder: Arc<Recorder>,
}

impl Uploader {
    pub fn new(index: usize, nodes: usize, rng: Rng, recorder: Arc<Recorder>) -> Uploader {
        let user = User::new(format!("uploader{index}"));
        Uploader {
            user,
            nodes,
            rng,
            recorder,
        }
    }

    /// Uploads until the writers stop. Returns the files whose uploads and messages were acknowledged.
    pub async fn run(mut self, duration: Duration) -> Vec<StoredFile> {
        let mut stored = Vec::new();
        let pause = PAUSE_MIN.max(duration / FILES_MAX);
        for number in 0.. {
            sleep(pause).await;
            if *self.recorder.stop_writers.borrow() {
                break;
            }
            // A fault may break off any upload.
            stored.extend(self.post(&format!("f{number}")).await.ok());
        }
        stored
    }

    async fn post(&mut self, nonce: &str) -> Result<StoredFile> {
        let node = self.random_node();
        let opened = Connection::open(node, &mut self.user).await;
        opened.ok().context("no sign-in")?;
        let token = self.user.token().to_owned();
        let most = [SMALL_BYTES_MAX, LARGE_BYTES_MAX][usize::from(self.rng.index(8) == 0)];
        let mut bytes = vec![0; self.rng.index(most)];
        let seed = self.rng.next_u64().to_le_bytes();
        blake3::Hasher::new()
            .update(&seed)
            .finalize_xof()
            .fill(&mut bytes);
        let line = format!("PUT /files/a.bin?room={FILES_ROOM}&nonce={nonce}");
        let answer: Value = serde_json::from_slice(&request(node, &line, &token, &bytes).await?)?;
        let link = answer["link"].as_str().context("no link")?;
        let send = json!({"type": "send", "room": FILES_ROOM, "text": link, "nonce": nonce});
        let deadline = Instant::now() + RETRY_DEADLINE;
        while self.send(&send).await != Ok(true) {
            ensure!(
                Instant::now() < deadline,
                "the message was not acknowledged"
            );
            sleep(RETRY_PAUSE).await;
        }
        let path = &link[link.find("/files/").context("no path")?..];
        Ok(StoredFile {
            path: path.trim_end_matches(')').to_owned(),
            hash: blake3::hash(&bytes),
            copies: answer["copies"].as_u64().context("no copies")?,
        })
    }

    /// Sends the message at any node, and returns whether that has acknowledged it.
    async fn send(&mut self, message: &Value) -> Result<bool, ConnectionLost> {
        let mut connection = Connection::open(self.random_node(), &mut self.user).await?;
        let join = json!({"type": "join", "room": FILES_ROOM, "limit": 1});
        connection.request(join, |_| {}).await?;
        Ok(connection.request(message.clone(), |_| {}).await?["type"] == "sent")
    }

    fn random_node(&mut self) -> SocketAddr {
        network::client_address(self.rng.index(self.nodes))
    }
}

/// Downloads each file from each node, and records what is wrong.
pub async fn check_files(files: &[StoredFile], reader: &User, nodes: usize, recorder: &Recorder) {
    for node in 0..nodes {
        for file in files {
            let deadline = Instant::now() + RETRY_DEADLINE;
            let line = format!("GET {}", file.path);
            let served = loop {
                let served =
                    request(network::client_address(node), &line, reader.token(), b"").await;
                if served.is_ok() || file.copies < 2 || Instant::now() > deadline {
                    break served.map_err(|error| error.to_string());
                }
                sleep(RETRY_PAUSE).await;
            };
            if let Some(violation) = check(file, &network::node_name(node), &served) {
                recorder.add_violation(violation);
                // A node takes a second or two to refuse a file, so one finding for each node has to do.
                break;
            }
        }
    }
}

/// Makes one HTTP request on a node's client port. Returns the body of a successful answer.
async fn request(node: SocketAddr, line: &str, token: &str, body: &[u8]) -> Result<Vec<u8>> {
    let exchange = async {
        let mut stream = BufReader::new(TcpStream::connect(node).await?);
        let mut head = String::new();
        stream.read_line(&mut head).await?;
        stream.write_all(b"{\"type\":\"files\"}\n").await?;
        stream.read_line(&mut head).await?;
        let head = format!(
            "{line} HTTP/1.1\r\nAuthorization: Bearer {token}\r\nContent-Length: {}\r\nConnection: close\r\n\r\n",
            body.len()
        );
        stream.write_all(&[head.as_bytes(), body].concat()).await?;
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).await?;
        anyhow::Ok(answer)
    };
    let mut answer = timeout(REQUEST_DEADLINE, exchange).await??;
    let end = answer.windows(4).position(|bytes| bytes == b"\r\n\r\n");
    let body = answer.split_off(end.context("no answer")? + 4);
    ensure!(
        answer.starts_with(b"HTTP/1.1 20"),
        "{}",
        String::from_utf8_lossy(&body).trim()
    );
    Ok(body)
}
