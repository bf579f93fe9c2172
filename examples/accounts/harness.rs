//! A node in its own process, a client for it, and the median of repeated measurements.

use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use chat_common::starttls;
use serde_json::{Value, json};
use tokio::io::{
    AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, BufReader as AsyncBufReader,
};
use tokio::net::TcpStream;

/// The number of repetitions of each comparison. Each repetition measures both sides, for example an open and a private
/// room.
pub const TURNS: usize = 7;

pub type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// Returns the item with the median ratio. Each item holds a ratio and the two times from which it was computed.
pub fn median(mut turns: Vec<(f64, Duration, Duration)>) -> (f64, Duration, Duration) {
    turns.sort_by(|one, other| one.0.total_cmp(&other.0));
    turns[turns.len() / 2]
}

pub trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

pub struct Client {
    stream: AsyncBufReader<Box<dyn Stream>>,
}

impl Client {
    pub fn new(stream: impl Stream + 'static) -> Client {
        let stream = AsyncBufReader::with_capacity(1024, Box::new(stream) as Box<dyn Stream>);
        Client { stream }
    }

    pub async fn connect(node: SocketAddr, inside_tls: bool) -> Result<Client, BoxError> {
        let mut stream = TcpStream::connect(node).await?;
        if !inside_tls {
            return Ok(Client::new(stream));
        }
        starttls::read_greeting(&mut stream).await?;
        Ok(Client::new(starttls::secure(stream).await?.0))
    }

    pub async fn sign_in(&mut self, name: &str) -> Result<(), BoxError> {
        let request = json!({"type": "user_join", "name": name});
        self.request(request, "session").await
    }

    pub async fn join(&mut self, room: &str) -> Result<(), BoxError> {
        let request = json!({"type": "join", "room": room, "limit": 0});
        self.request(request, "room").await
    }

    pub async fn say(&mut self, room: &str) -> Result<(), BoxError> {
        let request = json!({"type": "send", "room": room, "text": "The backup has ended."});
        self.request(request, "sent").await
    }

    /// Sends a request, and waits for its answer, which must have the type `answer`.
    pub async fn request(&mut self, mut request: Value, answer: &str) -> Result<(), BoxError> {
        request["re"] = json!(1);
        let line = format!("{request}\n");
        self.stream.get_mut().write_all(line.as_bytes()).await?;
        let mut line = String::new();
        loop {
            line.clear();
            if self.stream.read_line(&mut line).await? == 0 {
                return Err("the node has closed the connection".into());
            }
            let frame: Value = serde_json::from_str(&line)?;
            if frame["re"] == 1 {
                return if frame["type"] == answer {
                    Ok(())
                } else {
                    Err(format!("{request}: {frame}").into())
                };
            }
        }
    }

    /// Reads until the node closes the connection.
    pub async fn read_all(mut self) {
        let mut line = Vec::new();
        while let Ok(1..) = self.stream.read_until(b'\n', &mut line).await {
            line.clear();
        }
    }
}

pub struct Node {
    child: Child,
    pub address: SocketAddr,
}

impl Node {
    pub fn start(folder: &Path, name: &str) -> Result<Node, BoxError> {
        Node::start_program(&sibling_program("chat-node")?, folder, name)
    }

    pub fn start_program(program: &Path, folder: &Path, name: &str) -> Result<Node, BoxError> {
        let mut child = Command::new(program)
            .args(["--name", "n1", "--listen", "127.0.0.1:0", "--rate", "0"])
            .args(["--peer", "127.0.0.1:0", "--log", "error", "--ready-fd", "1"])
            .arg("--data")
            .arg(folder.join(name))
            .env_clear()
            .env("HOME", folder)
            .stdout(Stdio::piped())
            .spawn()?;
        let mut line = String::new();
        BufReader::new(child.stdout.take().ok_or("no output")?).read_line(&mut line)?;
        let ready: Value = serde_json::from_str(&line)?;
        let address = ready["nodes"][0]["listen"].as_str().ok_or("no address")?;
        Ok(Node {
            child,
            address: address.parse()?,
        })
    }

    /// Returns the anonymous memory of the node's process (`Pss_Anon`), in KiB.
    pub fn memory_kib(&self) -> Result<i64, BoxError> {
        let rollup = std::fs::read_to_string(format!("/proc/{}/smaps_rollup", self.child.id()))?;
        let line = rollup.lines().find(|line| line.starts_with("Pss_Anon:"));
        let number = line.and_then(|line| line.split_whitespace().nth(1));
        Ok(number.ok_or("no Pss_Anon")?.parse()?)
    }

    /// Returns the processor time that the node has used so far, including that of threads that have exited.
    pub fn cpu_time(&self) -> Result<Duration, BoxError> {
        let stat = std::fs::read_to_string(format!("/proc/{}/stat", self.child.id()))?;
        let after_name = stat.rsplit(") ").next().unwrap_or_default();
        let ticks = after_name.split_whitespace().skip(11).take(2);
        let ticks = ticks.map(str::parse::<u64>).sum::<Result<u64, _>>()?;
        // Linux reports processor time to all programs in ticks of 10 ms.
        Ok(Duration::from_millis(ticks * 10))
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Returns the path of the binary `name` from the same build as this example.
pub fn sibling_program(name: &str) -> Result<PathBuf, BoxError> {
    let own = std::env::current_exe()?;
    let target = own.ancestors().nth(2).ok_or("no target folder")?;
    Ok(target.join(name))
}
