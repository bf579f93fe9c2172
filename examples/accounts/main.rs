//! Measures what accounts, TLS and private rooms cost a node.
//!
//! ```text
//! cargo build --release --bins --examples && target/release/examples/accounts [PART]
//! ```
//!
//! `PART` is `sessions`, `sign-ins`, `flood` or `rooms`; without it, all of them run. `against PROGRAM` compares open
//! rooms with those of another `chat-node` instead.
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

mod harness;
mod passwords;
mod rooms;
mod sessions;

use std::path::Path;

use harness::BoxError;

const PARTS: [&str; 4] = ["sessions", "sign-ins", "flood", "rooms"];

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), BoxError> {
    let folder = tempfile::tempdir()?;
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    match &arguments[..] {
        [] => {
            for part in PARTS {
                measure(part, folder.path()).await?;
            }
            Ok(())
        }
        [against, program] if against == "against" => {
            rooms::compare_open_rooms(folder.path(), Path::new(program)).await
        }
        words => measure(&words.join(" "), folder.path()).await,
    }
}

async fn measure(part: &str, folder: &Path) -> Result<(), BoxError> {
    match part {
        "sessions" => sessions::measure_sessions(folder).await,
        "sign-ins" => passwords::measure_sign_ins(folder).await,
        "flood" => passwords::measure_wrong_passwords(folder).await,
        "rooms" => {
            rooms::measure_rooms(folder).await?;
            rooms::measure_hidden_rooms(folder).await
        }
        _ => Err(format!("usage: accounts [{} | against PROGRAM]", PARTS.join(" | ")).into()),
    }
}
