//! An IRC client that shows each line as it came.

use std::net::SocketAddr;

use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::support::DEADLINE;

pub const ALL: &str = "away-notify batch draft/chathistory draft/message-redaction draft/multiline draft/read-marker \
                       echo-message labeled-response message-tags server-time standard-replies";

pub struct Irc<S = TcpStream>(BufReader<S>);

impl Irc {
    pub async fn connect(address: SocketAddr) -> Irc {
        let stream = TcpStream::connect(address).await.unwrap();
        stream.set_nodelay(true).unwrap();
        Irc::over(stream)
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> Irc<S> {
    pub fn over(stream: S) -> Irc<S> {
        Irc(BufReader::new(stream))
    }

    /// Registers, and returns the lines up to the end of the welcome.
    pub async fn register(&mut self, nick: &str, capabilities: &str) -> Vec<String> {
        self.send(&format!(
            "CAP REQ :{capabilities}\nNICK {nick}\nUSER u 0 * :U\nCAP END"
        ))
        .await;
        self.until(" 376 ").await
    }

    pub async fn send(&mut self, lines: &str) {
        let bytes = lines.replace('\n', "\r\n") + "\r\n";
        self.0.write_all(bytes.as_bytes()).await.unwrap();
    }

    /// Returns the next line, or `None` at the end of the connection. Answers `PING`, and checks each line's length.
    pub async fn next(&mut self) -> Option<String> {
        loop {
            let mut line = String::new();
            let read = timeout(DEADLINE, self.0.read_line(&mut line)).await;
            if read.expect("no line came").unwrap() == 0 {
                return None;
            }
            println!("{line:.160}", line = line.trim_end());
            assert!(without_tags(&line).len() <= 512, "{line}");
            let line = line.strip_suffix("\r\n").unwrap();
            match line.strip_prefix("PING ") {
                Some(token) => self.send(&format!("PONG {token}")).await,
                None => return Some(line.to_owned()),
            }
        }
    }

    /// Returns the lines up to the first that contains `part`, with that one.
    pub async fn until(&mut self, part: &str) -> Vec<String> {
        let mut lines: Vec<String> = Vec::new();
        while !lines.last().is_some_and(|line| line.contains(part)) {
            let line = self.next().await;
            lines.push(line.unwrap_or_else(|| panic!("closed before {part:?}: {lines:#?}")));
        }
        lines
    }

    /// Returns the first line that contains `part`.
    pub async fn line(&mut self, part: &str) -> String {
        self.until(part).await.pop().unwrap()
    }

    /// Sends commands, and returns all lines up to the end of their answers.
    pub async fn ask(&mut self, commands: &str) -> Vec<String> {
        self.send(&format!("{commands}\nPING answered")).await;
        let mut lines = self.until(" :answered").await;
        lines.pop();
        lines
    }
}

pub fn without_tags(line: &str) -> &str {
    if line.starts_with('@') {
        line.split_once(' ').unwrap().1
    } else {
        line
    }
}

pub fn tag<'a>(line: &'a str, key: &str) -> Option<&'a str> {
    let mut tags = line.strip_prefix('@')?.split(' ').next()?.split(';');
    tags.find_map(|tag| tag.strip_prefix(key)?.strip_prefix('='))
}

pub fn text(line: &str) -> &str {
    without_tags(line).split_once(" :").unwrap().1
}

/// Returns the texts of the `PRIVMSG` lines.
pub fn texts(lines: &[String]) -> Vec<&str> {
    let is_message = |line: &&String| without_tags(line).split(' ').nth(1) == Some("PRIVMSG");
    lines
        .iter()
        .filter(is_message)
        .map(|line| text(line))
        .collect()
}

pub fn has(lines: &[String], part: &str) -> bool {
    lines.iter().any(|line| line.contains(part))
}
