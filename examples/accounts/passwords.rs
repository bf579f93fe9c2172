//! Measures what a sign-in costs, and how much a flood of wrong passwords delays the messages of others.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::{Duration, Instant};

use argon2::{Algorithm, Argon2, Params, PasswordHasher, Version};
use serde_json::json;
use tokio::net::TcpSocket;
use tokio::task::JoinSet;

use crate::harness::{BoxError, Client, Node, TURNS, median};

const PASSWORD: &str = "a long and quiet river";

/// Number of sign-ins in each repetition of the measurement.
const SIGN_INS: u32 = 40;

/// Number of wrong passwords that arrive in a minute.
const WRONG_PER_MINUTE: u32 = 10_000;

/// The flood lasts a minute in all, in this many parts. A calm period of the same length precedes each part, so that a
/// slow phase of the disk or the machine affects both sides of the comparison.
const FLOOD_PARTS: u32 = 12;

/// Pause between two messages whose latency is measured.
const MESSAGE_PAUSE: Duration = Duration::from_millis(10);

/// The names for which wrong passwords arrive.
#[derive(Clone, Copy, Debug)]
enum Target {
    /// One member's name. After ten wrong passwords, the node refuses most attempts without hashing.
    OneName,
    /// Another name each time, so that the node has to hash every password.
    ManyNames,
}

pub async fn measure_sign_ins(folder: &Path) -> Result<(), BoxError> {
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
    let hash = argon.hash_password_with_salt(PASSWORD.as_bytes(), b"some salt");
    hash.map_err(|error| error.to_string())?;
    Ok(())
}

pub async fn measure_wrong_passwords(folder: &Path) -> Result<(), BoxError> {
    for target in [Target::OneName, Target::ManyNames] {
        let node = Node::start(folder, &format!("{target:?}"))?;
        let mut alice = Client::connect(node.address, false).await?;
        alice.sign_in("alice").await?;
        let chosen = json!({"type": "password", "new": PASSWORD});
        alice.request(chosen, "session").await?;
        let mut bob = Client::connect(node.address, false).await?;
        bob.sign_in("bob").await?;
        bob.join("lobby").await?;
        let mut usual = Vec::new();
        let mut during = Vec::new();
        for part in 0..FLOOD_PARTS {
            record_latencies(&mut bob, &mut usual).await?;
            let first = part * WRONG_PER_MINUTE;
            let guessing = tokio::spawn(guess_passwords(node.address, target, first));
            record_latencies(&mut bob, &mut during).await?;
            guessing.abort();
            wait_until_idle(&node).await?;
        }
        let usual = p99(usual);
        let during = p99(during);
        let ratio = during.as_secs_f64() / usual.as_secs_f64();
        println!(
            "messages, p99: {usual:.2?}, during {WRONG_PER_MINUTE} wrong passwords a minute ({target:?}) {during:.2?}, \
             {ratio:.2} times"
        );
    }
    Ok(())
}

/// Tries wrong passwords, each on a new connection and from another address, because the node lets an address wait
/// after a wrong password. `first` is the number of the first guess, from which its address and name follow.
async fn guess_passwords(node: SocketAddr, target: Target, first: u32) {
    let mut ticks = tokio::time::interval(Duration::from_secs(60) / WRONG_PER_MINUTE);
    let mut guesses = JoinSet::new();
    for number in first..=u32::MAX {
        ticks.tick().await;
        while guesses.try_join_next().is_some() {}
        guesses.spawn(async move {
            let [_, high, middle, low] = (number + 2).to_be_bytes();
            let address = Ipv4Addr::new(127, high, middle, low);
            let socket = TcpSocket::new_v4()?;
            socket.bind((address, 0).into())?;
            let mut client = Client::new(socket.connect(node).await?);
            let name = match target {
                Target::OneName => "alice".to_owned(),
                Target::ManyNames => format!("user{number}"),
            };
            let guess = json!({"type": "user_join", "name": name, "password": "a wrong guess"});
            client.request(guess, "error").await
        });
    }
}

/// Sends messages for one part of a minute, and records how long each acknowledgement takes.
async fn record_latencies(sender: &mut Client, times: &mut Vec<Duration>) -> Result<(), BoxError> {
    let began = Instant::now();
    while began.elapsed() < Duration::from_secs(60) / FLOOD_PARTS {
        let sent = Instant::now();
        sender.say("lobby").await?;
        times.push(sent.elapsed());
        tokio::time::sleep(MESSAGE_PAUSE).await;
    }
    Ok(())
}

/// Waits until the node has hashed the passwords that were still waiting, so that they do not disturb a calm period.
async fn wait_until_idle(node: &Node) -> Result<(), BoxError> {
    const WINDOW: Duration = Duration::from_millis(300);
    loop {
        let before = node.cpu_time()?;
        tokio::time::sleep(WINDOW).await;
        if node.cpu_time()? - before < WINDOW / 20 {
            return Ok(());
        }
    }
}

fn p99(mut times: Vec<Duration>) -> Duration {
    times.sort_unstable();
    times[times.len() * 99 / 100]
}
