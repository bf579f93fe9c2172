//! The clients of a measurement: one TCP connection for each session, all in one thread.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use serde_json::json;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::task::JoinSet;
use tokio::time::{sleep_until, timeout};

/// Sessions in a room. They are spread over all nodes.
pub const ROOM_SIZE: usize = 100;

/// Characters in a message's text.
const TEXT_CHARS: usize = 100;

/// Sessions that sign in at the same time.
const OPENING_MAX: usize = 200;

const OPEN_TIMEOUT: Duration = Duration::from_secs(60);

/// Numbers the users and rooms, so that two groups of sessions share none.
static OPENED: AtomicUsize = AtomicUsize::new(0);

static STARTED: LazyLock<Instant> = LazyLock::new(Instant::now);

#[derive(Default)]
pub struct Results {
    pub sent: usize,
    pub with_two_copies: usize,
    /// Times from when a message was due to be sent.
    pub deliveries_ms: Vec<f32>,
    pub acks_ms: Vec<f32>,
    delivered_bytes: usize,
}

type SharedResults = Arc<Mutex<Results>>;

pub struct Sessions {
    /// Each session's connection and room.
    writers: Vec<(OwnedWriteHalf, String)>,
    results: SharedResults,
    _readers: JoinSet<()>,
}

impl Sessions {
    /// Opens sessions on these nodes in turn. Without `in_rooms`, they join no room.
    pub async fn open(nodes: &[SocketAddr], count: usize, in_rooms: bool) -> Result<Sessions> {
        let first = OPENED.fetch_add(count.next_multiple_of(ROOM_SIZE), Ordering::Relaxed);
        let (results, mut readers, mut writers) =
            (SharedResults::default(), JoinSet::new(), Vec::new());
        for group in (first..first + count)
            .collect::<Vec<_>>()
            .chunks(OPENING_MAX)
        {
            let opening: JoinSet<_> = group
                .iter()
                .map(|&number| open(nodes[number % nodes.len()], number, in_rooms))
                .collect();
            for opened in timeout(OPEN_TIMEOUT, opening.join_all())
                .await
                .context("opening sessions")?
            {
                let (reader, writer, room) = opened?;
                readers.spawn(read_all(reader, Arc::clone(&results)));
                writers.push((writer, room));
            }
        }
        Ok(Sessions {
            writers,
            results,
            _readers: readers,
        })
    }

    /// Sends this many messages per second, each from another session. Text and nonce carry the time.
    pub async fn talk(&self, rate: f64, duration: Duration) -> Result<()> {
        self.send_paced(rate, duration, |_, room, due| {
            lock(&self.results).sent += 1;
            let due = due.duration_since(*STARTED).as_micros().to_string();
            json!({"type": "send", "room": room, "nonce": due, "text": format!("{due:.<TEXT_CHARS$}")}).to_string()
        })
        .await
    }

    /// Lets users go away and come back, this many times per second.
    pub async fn change_presence(&self, rate: f64, duration: Duration) -> Result<()> {
        let change = |number: usize, _: &str, _| {
            json!({"type": "away", "on": (number / self.writers.len()).is_multiple_of(2)})
                .to_string()
        };
        self.send_paced(rate, duration, change).await
    }

    pub fn take_results(&self) -> Results {
        std::mem::take(&mut lock(&self.results))
    }

    pub fn bytes_per_delivery(&self) -> f64 {
        let results = lock(&self.results);
        results.delivered_bytes as f64 / results.deliveries_ms.len() as f64
    }

    async fn send_paced(
        &self,
        rate: f64,
        duration: Duration,
        frame: impl Fn(usize, &str, Instant) -> String,
    ) -> Result<()> {
        let began = STARTED.max(Instant::now());
        for number in 0..(rate * duration.as_secs_f64()) as usize {
            let due = began + Duration::from_secs_f64(number as f64 / rate);
            sleep_until(due.into()).await;
            // The step leads to another room and another node.
            let (writer, room) = &self.writers[number * (ROOM_SIZE + 1) % self.writers.len()];
            let line = frame(number, room, due) + "\n";
            writer.writable().await?;
            if writer.try_write(line.as_bytes())? < line.len() {
                bail!("a node does not read its client");
            }
        }
        sleep_until((began + duration).into()).await;
        Ok(())
    }
}

async fn open(
    node: SocketAddr,
    number: usize,
    in_room: bool,
) -> Result<(BufReader<OwnedReadHalf>, OwnedWriteHalf, String)> {
    let stream = TcpStream::connect(node).await?;
    stream.set_nodelay(true)?;
    let (reader, mut writer) = stream.into_split();
    let (mut reader, room) = (
        BufReader::new(reader),
        format!("room-{}", number / ROOM_SIZE),
    );
    let sign_in = json!({"type": "user_join", "name": format!("user-{number:06}")});
    let last = match in_room {
        true => json!({"type": "join", "re": "last", "room": room, "limit": 1}),
        false => json!({"type": "ping", "re": "last"}),
    };
    writer
        .write_all(format!("{sign_in}\n{last}\n").as_bytes())
        .await?;
    let mut line = String::new();
    while !line.contains(r#""re":"last""#) {
        line.clear();
        if reader.read_line(&mut line).await? == 0 || line.starts_with(r#"{"type":"error""#) {
            bail!("session {number} is refused: {line}");
        }
    }
    Ok((reader, writer, room))
}

/// Records deliveries and acknowledgements. Does not parse the JSON, because this thread shares the cores with the nodes.
async fn read_all(mut reader: BufReader<OwnedReadHalf>, results: SharedResults) {
    let mut line = String::new();
    while reader
        .read_line(&mut line)
        .await
        .is_ok_and(|bytes| bytes > 0)
    {
        if let Some(age_ms) = age_ms(&line) {
            let mut results = lock(&results);
            if line.starts_with(r#"{"type":"new_message""#) {
                results.deliveries_ms.push(age_ms);
                results.delivered_bytes += line.len();
            } else if line.starts_with(r#"{"type":"sent""#) {
                results.acks_ms.push(age_ms);
                results.with_two_copies += usize::from(!line.contains(r#""copies":1"#));
            }
        }
        line.clear();
    }
}

/// Returns how long ago the message was due whose nonce is in this line.
fn age_ms(line: &str) -> Option<f32> {
    let (_, rest) = line.rsplit_once(r#""nonce":""#)?;
    let due = Duration::from_micros(rest.split('"').next()?.parse().ok()?);
    Some(STARTED.elapsed().saturating_sub(due).as_secs_f32() * 1e3)
}

fn lock(results: &Mutex<Results>) -> MutexGuard<'_, Results> {
    results.lock().expect("no task panics")
}
