//! A client's connection to a node: it sends and receives lines of JSON, with a deadline for each wait.

use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::time::{Instant, timeout, timeout_at};

use crate::private_room::with_own_name;

/// The time limit for opening a connection, after which a client tries another node.
const CONNECT_DEADLINE: Duration = Duration::from_millis(500);
/// The time limit for a response, after which a client tries another node.
pub const RESPONSE_DEADLINE: Duration = Duration::from_secs(1);

/// The error for a connection that is no longer usable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConnectionLost;

pub struct Connection {
    lines: Lines<BufReader<OwnedReadHalf>>,
    writer: OwnedWriteHalf,
    last_re: i64,
}

/// The user that a client logs in as. The first session logs in with the name and receives a token; all later sessions
/// log in with that token.
#[derive(Clone, Debug)]
pub struct User {
    pub name: String,
    pub uid: String,
    token: Option<String>,
}

impl User {
    pub fn new(name: String) -> User {
        User {
            name,
            uid: String::new(),
            token: None,
        }
    }

    /// The token is empty before the first sign-in.
    pub fn token(&self) -> &str {
        self.token.as_deref().unwrap_or_default()
    }
}

impl Connection {
    pub async fn without_session(address: SocketAddr) -> Result<Connection, ConnectionLost> {
        let stream = timeout(CONNECT_DEADLINE, TcpStream::connect(address)).await;
        let Ok(Ok(stream)) = stream else {
            return Err(ConnectionLost);
        };
        let _ = stream.set_nodelay(true);
        let (reader, writer) = stream.into_split();
        let mut wire = Connection {
            lines: BufReader::new(reader).lines(),
            writer,
            last_re: 0,
        };
        let hello = wire.next_frame(Instant::now() + RESPONSE_DEADLINE).await?;
        if hello.is_none_or(|hello| hello["type"] != "connect") {
            return Err(ConnectionLost);
        }
        Ok(wire)
    }

    /// Connects and opens the user's session.
    pub async fn open(
        address: SocketAddr,
        person: &mut User,
    ) -> Result<Connection, ConnectionLost> {
        let mut wire = Connection::without_session(address).await?;
        let frame = match &person.token {
            Some(token) => json!({"type": "user_join", "token": token}),
            None => json!({"type": "user_join", "name": person.name}),
        };
        let session = wire.request(frame, |_| {}).await?;
        let (Some(uid), Some(token)) = (session["uid"].as_str(), session["token"].as_str()) else {
            return Err(ConnectionLost);
        };
        uid.clone_into(&mut person.uid);
        person.token = Some(token.to_owned());
        Ok(wire)
    }

    /// Sends a frame without waiting for the response. Returns the request's number, which the response repeats as
    /// `re`.
    pub async fn send(&mut self, mut frame: Value) -> Result<i64, ConnectionLost> {
        self.last_re += 1;
        frame["re"] = json!(self.last_re);
        let line = format!("{frame}\n");
        match timeout(RESPONSE_DEADLINE, self.writer.write_all(line.as_bytes())).await {
            Ok(Ok(())) => Ok(self.last_re),
            Ok(Err(_)) | Err(_) => Err(ConnectionLost),
        }
    }

    /// Sends a frame and waits for its response; passes all other frames to `other`.
    pub async fn request(
        &mut self,
        frame: Value,
        mut other: impl FnMut(&Value),
    ) -> Result<Value, ConnectionLost> {
        let re = self.send(frame).await?;
        let deadline = Instant::now() + RESPONSE_DEADLINE;
        loop {
            let frame = self.next_frame(deadline).await?.ok_or(ConnectionLost)?;
            if frame["re"] == re {
                return Ok(frame);
            }
            other(&frame);
        }
    }

    /// Returns the next frame, or None if none arrives before `until`. Cancelling the future loses no data.
    pub async fn next_frame(&mut self, until: Instant) -> Result<Option<Value>, ConnectionLost> {
        match timeout_at(until, self.lines.next_line()).await {
            Err(_) => Ok(None),
            Ok(Ok(Some(line))) => serde_json::from_str(&with_own_name(&line))
                .map(Some)
                .map_err(|_| ConnectionLost),
            Ok(Ok(None) | Err(_)) => Err(ConnectionLost),
        }
    }
}
