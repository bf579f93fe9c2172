//! Finds out whether the network to NATS passes large packets. If it does not, the node would reconnect after each long
//! message, greet the others with small ones, and seem fit. The test runs only after a connection or a link has failed.

use std::time::{Duration, Instant};

use async_nats::Client;
use async_nats::connection::State;
use bytes::Bytes;
use chat_common::packet_size::PROBE_BYTES_MAX;
use futures_util::StreamExt;
use tokio::time::timeout;

/// Time for a connection and the echo of an empty message. The large message gets at least as much.
const ECHO_WAIT: Duration = Duration::from_secs(3);

/// The large message may take this many times as long in addition, because its echo has that many times the bytes. So
/// a slow network passes.
const LARGE_FACTOR: u32 = 20;

/// Returns whether a large message comes back from the server. Returns `None` if not even a small one does.
/// `connect` opens a connection that gets its own messages.
pub(super) async fn passes_large_packets(
    connect: impl Future<Output = Option<Client>>,
) -> Option<bool> {
    let began = Instant::now();
    let small = async {
        let client = connect.await?;
        echo(&client, 0).await.map(|()| client)
    };
    let client = timeout(ECHO_WAIT, small).await.ok()??;
    let wait = ECHO_WAIT + began.elapsed() * LARGE_FACTOR;
    match timeout(wait, echo(&client, PROBE_BYTES_MAX)).await {
        Ok(echoed) => echoed.map(|()| true),
        // The server may have stopped meanwhile.
        Err(_) => (client.connection_state() == State::Connected).then_some(false),
    }
}

async fn echo(client: &Client, bytes: usize) -> Option<()> {
    let subject = client.new_inbox();
    let mut echoes = client.subscribe(subject.clone()).await.ok()?;
    let message = Bytes::from(vec![0; bytes]);
    client.publish(subject, message).await.ok()?;
    echoes.next().await.map(drop)
}
