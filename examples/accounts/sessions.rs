//! Measures the memory of idle sessions.

use std::path::Path;
use std::time::Duration;

use crate::harness::{BoxError, Client, Node};

/// Number of sessions for the measurement of memory. More of them could exceed the limit on open files, because the
/// node and this program each need a file descriptor for every session.
const IDLE_SESSIONS: usize = 2_000;

pub async fn measure_sessions(folder: &Path) -> Result<(), BoxError> {
    let plain = session_kib(Node::start(folder, "plain")?, false).await?;
    let secured = session_kib(Node::start(folder, "secured")?, true).await?;
    let more = secured - plain;
    println!(
        "an idle session: {plain:.1} KiB in plain text, {secured:.1} KiB inside TLS, {more:.1} more"
    );
    Ok(())
}

/// Returns how much memory one idle session takes in the node, in KiB.
pub async fn session_kib(node: Node, inside_tls: bool) -> Result<f64, BoxError> {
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
