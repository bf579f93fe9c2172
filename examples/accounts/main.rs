//! Measures what accounts, TLS and private rooms cost a node.
//!
//! ```text
//! cargo build --release --bins --examples && target/release/examples/accounts
//! ```
//!
//! The example starts the built `chat-node` several times, and prints:
//! - the memory of an idle session inside TLS and in plain text (target: at most 6 KiB more inside TLS),
//! - the processor time of a sign-in with a password, divided by the time of one argon2id hash (target: 1),
//! - the p99 latency of messages while 10,000 wrong passwords a minute arrive from many addresses, divided by the p99
//!   latency without them (target: 2 at most),
//! - the processor time of a message in a private room of 100 people, divided by that in an open room (target: 1.1 at
//!   most),
//! - how long an outsider waits for answers about a private room, divided by the time for a room that does not exist
//!   (target: 1, so that the time tells nobody which private rooms there are).

use std::io::{BufRead, BufReader};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use argon2::password_hash::{PasswordHasher, SaltString};
use argon2::{Algorithm, Argon2, Params, Version};
use chat::starttls;
use serde_json::{Value, json};
use tokio::io::{
    AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, BufReader as AsyncBufReader,
};
use tokio::net::{TcpSocket, TcpStream};
use tokio::task::JoinSet;

const PASSWORD: &str = "a long and quiet river";

/// Number of sessions for the measurement of memory. More of them could exceed the limit on open files, because the
/// node and this program each need a file descriptor for every session.
const IDLE_SESSIONS: usize = 2_000;

/// Number of sign-ins in each repetition of the measurement.
const SIGN_INS: u32 = 40;

/// Number of wrong passwords that arrive in a minute.
const WRONG_PER_MINUTE: u32 = 10_000;

/// How long each measurement of latencies takes.
const LATENCY_TIME: Duration = Duration::from_secs(20);

/// Pause between two messages whose latency is measured.
const MESSAGE_PAUSE: Duration = Duration::from_millis(20);

/// The example compares an open room with a private room. Each has this number of people.
const ROOM_PEOPLE: usize = 100;

/// Two managers fill the private room, because the node allows one user only about 100 membership changes a day. The
/// first manager adds the users whose index is below this number, and the second adds the rest.
const ADDED_BY_ONE: usize = 60;

/// In each repetition of the comparison, the open room and the private room each get this many messages.
const ROOM_MESSAGES: usize = 2_000;

/// In each repetition, a non-member sends this many requests about a private room, and the same number about a room
/// that does not exist.
const QUESTIONS: u32 = 4_000;

/// The number of repetitions of each comparison. Each repetition measures both sides, for example an open and a private
/// room.
const TURNS: usize = 7;

type BoxError = Box<dyn std::error::Error + Send + Sync>;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), BoxError> {
    let folder = tempfile::tempdir()?;
    measure_sessions(folder.path()).await?;
    measure_sign_ins(folder.path()).await?;
    measure_wrong_passwords(folder.path()).await?;
    measure_rooms(folder.path()).await?;
    measure_hidden_rooms(folder.path()).await
}

async fn measure_sessions(folder: &Path) -> Result<(), BoxError> {
    let plain = session_kib(folder, "plain", false).await?;
    let secured = session_kib(folder, "secured", true).await?;
    let more = secured - plain;
    println!(
        "an idle session: {plain:.1} KiB in plain text, {secured:.1} KiB inside TLS, {more:.1} more"
    );
    Ok(())
}

/// Returns how much memory one idle session takes in the node, in KiB.
async fn session_kib(folder: &Path, name: &str, inside_tls: bool) -> Result<f64, BoxError> {
    let node = Node::start(folder, name)?;
    // The first 100 sessions are a warm-up in which the node fills its caches, so the measurement leaves them out.
    let mut sessions = Vec::new();
    let mut before = 0;
    for number in 0..IDLE_SESSIONS + 100 {
        if number == 100 {
            before = node.memory_kib()?;
        }
        let mut client = Client::connect(node.address, inside_tls).await?;
        client.sign_in(&format!("user{number}")).await?;
        client.join(&format!("room{}", number / 100)).await?;
        sessions.push(client);
    }
    tokio::time::sleep(Duration::from_secs(1)).await;
    Ok((node.memory_kib()? - before) as f64 / IDLE_SESSIONS as f64)
}

async fn measure_sign_ins(folder: &Path) -> Result<(), BoxError> {
    let node = Node::start(folder, "sign-ins")?;
    let mut alice = Client::connect(node.address, false).await?;
    alice.sign_in("alice").await?;
    let chosen = json!({"type": "password", "new": PASSWORD});
    alice.request(chosen, "session").await?;
    let mut ratios = Vec::new();
    for _ in 0..TURNS {
        let before = node.cpu_time()?;
        for _ in 0..SIGN_INS {
            let mut phone = Client::connect(node.address, false).await?;
            let request = json!({"type": "user_join", "name": "alice", "password": PASSWORD});
            phone.request(request, "session").await?;
        }
        let spent = (node.cpu_time()? - before) / SIGN_INS;
        let began = Instant::now();
        for _ in 0..SIGN_INS {
            hash()?;
        }
        let hashing = began.elapsed() / SIGN_INS;
        ratios.push((spent.as_secs_f64() / hashing.as_secs_f64(), spent, hashing));
    }
    let (ratio, spent, hashing) = median(ratios);
    println!(
        "a sign-in: {spent:.1?} of processor time, {ratio:.2} hashes of {hashing:.1?} (median of {TURNS} turns)"
    );
    Ok(())
}

/// Hashes a password with the parameters that the node uses.
fn hash() -> Result<(), BoxError> {
    let params = Params::new(19 * 1024, 2, 1, None).map_err(|error| error.to_string())?;
    let argon = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
    let salt = SaltString::from_b64("c29tZSBzYWx0").map_err(|error| error.to_string())?;
    let hash = argon.hash_password(PASSWORD.as_bytes(), &salt);
    hash.map_err(|error| error.to_string())?;
    Ok(())
}

async fn measure_wrong_passwords(folder: &Path) -> Result<(), BoxError> {
    let node = Node::start(folder, "wrong-passwords")?;
    let mut alice = Client::connect(node.address, false).await?;
    alice.sign_in("alice").await?;
    let chosen = json!({"type": "password", "new": PASSWORD});
    alice.request(chosen, "session").await?;
    let mut bob = Client::connect(node.address, false).await?;
    bob.sign_in("bob").await?;
    bob.join("lobby").await?;
    let usual = message_p99(&mut bob).await?;
    let guessing = tokio::spawn(guess_passwords(node.address));
    let during = message_p99(&mut bob).await?;
    guessing.abort();
    let ratio = during.as_secs_f64() / usual.as_secs_f64();
    println!(
        "messages, p99: {usual:.2?}, during {WRONG_PER_MINUTE} wrong passwords a minute {during:.2?}, {ratio:.2} times"
    );
    Ok(())
}

/// Tries wrong passwords. Each attempt uses a new connection and a new source IP address, because the node throttles an
/// IP address after a wrong password.
async fn guess_passwords(node: SocketAddr) {
    let mut ticks = tokio::time::interval(Duration::from_secs(60) / WRONG_PER_MINUTE);
    let mut guesses = JoinSet::new();
    for number in 0u32.. {
        ticks.tick().await;
        while guesses.try_join_next().is_some() {}
        guesses.spawn(async move {
            let [_, high, middle, low] = (number + 2).to_be_bytes();
            let address = Ipv4Addr::new(127, high, middle, low);
            let socket = TcpSocket::new_v4()?;
            socket.bind((address, 0).into())?;
            let mut client = Client::new(socket.connect(node).await?);
            let guess = json!({"type": "user_join", "name": "alice", "password": "a wrong guess"});
            client.request(guess, "error").await
        });
    }
}

/// Returns the p99 of the time between sending a message and its acknowledgement.
async fn message_p99(sender: &mut Client) -> Result<Duration, BoxError> {
    let (began, mut times) = (Instant::now(), Vec::new());
    while began.elapsed() < LATENCY_TIME {
        let sent = Instant::now();
        sender.say("lobby").await?;
        times.push(sent.elapsed());
        tokio::time::sleep(MESSAGE_PAUSE).await;
    }
    times.sort_unstable();
    Ok(times[times.len() * 99 / 100])
}

async fn measure_rooms(folder: &Path) -> Result<(), BoxError> {
    let node = Node::start(folder, "rooms")?;
    let mut people = Vec::new();
    for number in 0..ROOM_PEOPLE {
        let mut client = Client::connect(node.address, false).await?;
        client.sign_in(&format!("user{number}")).await?;
        people.push(client);
    }
    let create = json!({"type": "create", "room": "&private"});
    people[0].request(create, "room").await?;
    for number in 1..ROOM_PEOPLE {
        let (adder, manager) = match number {
            1..ADDED_BY_ONE => (0, number == 1),
            _ => (1, false),
        };
        let user = format!("user{number}");
        let mut add = json!({"type": "member", "room": "&private", "user": user, "on": true});
        if manager {
            add["manager"] = json!(true);
        }
        people[adder].request(add, "ok").await?;
        people[number].join("&private").await?;
    }
    for client in &mut people {
        client.join("open").await?;
    }
    let mut sender = people.remove(0);
    // The other clients read all their messages, so that the node never waits for them.
    let readers: Vec<_> = people
        .into_iter()
        .map(|client| tokio::spawn(client.read_all()))
        .collect();
    let mut ratios = Vec::new();
    for _ in 0..TURNS {
        let open = cpu_per_message(&node, &mut sender, "open").await?;
        let private = cpu_per_message(&node, &mut sender, "&private").await?;
        ratios.push((private.as_secs_f64() / open.as_secs_f64(), open, private));
    }
    let (ratio, open, private) = median(ratios);
    println!(
        "a message to {ROOM_PEOPLE} people: {open:.0?} of processor time in an open room, {private:.0?} in a private \
         one, {ratio:.2} times (median of {TURNS} turns)"
    );
    readers.iter().for_each(tokio::task::JoinHandle::abort);
    Ok(())
}

/// Compares the response times that a non-member gets for a private room and for a room that does not exist. The two
/// kinds of request alternate, so that other programs on this machine slow down both equally.
async fn measure_hidden_rooms(folder: &Path) -> Result<(), BoxError> {
    let node = Node::start(folder, "hidden-rooms")?;
    let mut alice = Client::connect(node.address, false).await?;
    alice.sign_in("alice").await?;
    let create = json!({"type": "create", "room": "&leads"});
    alice.request(create, "room").await?;
    for _ in 0..100 {
        alice.say("&leads").await?;
    }
    let mut mallory = Client::connect(node.address, false).await?;
    mallory.sign_in("mallory").await?;
    for question in ["join", "history", "who"] {
        let mut ratios = Vec::new();
        for _ in 0..TURNS {
            let (mut private, mut missing) = (Vec::new(), Vec::new());
            for _ in 0..QUESTIONS {
                for (room, times) in [("&leads", &mut private), ("&other", &mut missing)] {
                    let asked = Instant::now();
                    let request = json!({"type": question, "room": room});
                    mallory.request(request, "error").await?;
                    times.push(asked.elapsed());
                }
            }
            for times in [&mut private, &mut missing] {
                times.sort_unstable();
            }
            let (private, missing) = (private[private.len() / 2], missing[missing.len() / 2]);
            ratios.push((
                private.as_secs_f64() / missing.as_secs_f64(),
                private,
                missing,
            ));
        }
        let (ratio, private, missing) = median(ratios);
        println!(
            "{question} by an outsider: {private:.1?} for a private room, {missing:.1?} for a missing one, {ratio:.3} \
             times (median of {TURNS} turns)"
        );
    }
    Ok(())
}

/// Returns the item with the median ratio. Each item holds a ratio and the two times from which it was computed.
fn median(mut turns: Vec<(f64, Duration, Duration)>) -> (f64, Duration, Duration) {
    turns.sort_by(|one, other| one.0.total_cmp(&other.0));
    turns[turns.len() / 2]
}

async fn cpu_per_message(
    node: &Node,
    sender: &mut Client,
    room: &str,
) -> Result<Duration, BoxError> {
    let before = node.cpu_time()?;
    for _ in 0..ROOM_MESSAGES {
        sender.say(room).await?;
    }
    Ok((node.cpu_time()? - before) / u32::try_from(ROOM_MESSAGES)?)
}

trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

struct Client {
    stream: AsyncBufReader<Box<dyn Stream>>,
}

impl Client {
    fn new(stream: impl Stream + 'static) -> Client {
        let stream = AsyncBufReader::with_capacity(1024, Box::new(stream) as Box<dyn Stream>);
        Client { stream }
    }

    async fn connect(node: SocketAddr, inside_tls: bool) -> Result<Client, BoxError> {
        let mut stream = TcpStream::connect(node).await?;
        if !inside_tls {
            return Ok(Client::new(stream));
        }
        starttls::read_greeting(&mut stream).await?;
        Ok(Client::new(starttls::secure(stream).await?.0))
    }

    async fn sign_in(&mut self, name: &str) -> Result<(), BoxError> {
        let request = json!({"type": "user_join", "name": name});
        self.request(request, "session").await
    }

    async fn join(&mut self, room: &str) -> Result<(), BoxError> {
        let request = json!({"type": "join", "room": room, "limit": 0});
        self.request(request, "room").await
    }

    async fn say(&mut self, room: &str) -> Result<(), BoxError> {
        let request = json!({"type": "send", "room": room, "text": "The backup has ended."});
        self.request(request, "sent").await
    }

    /// Sends a request, and waits for its answer, which must have the type `answer`.
    async fn request(&mut self, mut request: Value, answer: &str) -> Result<(), BoxError> {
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
                return match frame["type"] == answer {
                    true => Ok(()),
                    false => Err(format!("{request}: {frame}").into()),
                };
            }
        }
    }

    /// Reads until the node closes the connection.
    async fn read_all(mut self) {
        let mut line = Vec::new();
        while let Ok(1..) = self.stream.read_until(b'\n', &mut line).await {
            line.clear();
        }
    }
}

struct Node {
    child: Child,
    address: SocketAddr,
}

impl Node {
    fn start(folder: &Path, name: &str) -> Result<Node, BoxError> {
        let mut child = Command::new(sibling_program("chat-node")?)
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
    fn memory_kib(&self) -> Result<i64, BoxError> {
        let rollup = std::fs::read_to_string(format!("/proc/{}/smaps_rollup", self.child.id()))?;
        let line = rollup.lines().find(|line| line.starts_with("Pss_Anon:"));
        let number = line.and_then(|line| line.split_whitespace().nth(1));
        Ok(number.ok_or("no Pss_Anon")?.parse()?)
    }

    /// Returns the processor time that the node has used so far, including that of threads that have exited.
    fn cpu_time(&self) -> Result<Duration, BoxError> {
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
fn sibling_program(name: &str) -> Result<PathBuf, BoxError> {
    let own = std::env::current_exe()?;
    let target = own.ancestors().nth(2).ok_or("no target folder")?;
    Ok(target.join(name))
}
