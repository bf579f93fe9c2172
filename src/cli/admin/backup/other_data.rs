//! Judges whether a backup of this node lacks what other nodes have.

use std::io::ErrorKind;
use std::path::PathBuf;
use std::time::Duration;

use chat_node::store::backup::OtherNodes;
use futures_util::future::join_all;
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};

use crate::cli::admin::catch_up::{self, Shortfall, ShortfallCause};

/// A machine that runs rejects a connection to a closed port at once.
const CONNECT_MAX: Duration = Duration::from_secs(2);

/// A node that has just started, or has just connected again, gets this long to catch up.
const CATCH_UP_MAX: Duration = Duration::from_secs(10);

const POLL: Duration = Duration::from_millis(500);

/// The texts say why the node may be behind.
pub(super) enum OtherData {
    Included,
    /// All other nodes are stopped, as when a chat moves. So the chat does not go on without this node, and the backup
    /// counts as complete.
    Stopped(String),
    Lacking(String),
}

pub(super) async fn judge(data: &PathBuf) -> OtherData {
    let deadline = Instant::now() + CATCH_UP_MAX;
    while let Some(Shortfall { why, cause }) = catch_up::shortfall(data).await {
        if cause != ShortfallCause::UnavailableEvents
            && are_stopped(&super::other_nodes(data)).await
        {
            return OtherData::Stopped(why);
        }
        if cause != ShortfallCause::Behind || Instant::now() >= deadline {
            return OtherData::Lacking(why);
        }
        sleep(POLL).await;
    }
    OtherData::Included
}

/// A node whose machine does not answer may be running behind a network partition. So may one on NATS, which has no address.
async fn are_stopped(others: &OtherNodes) -> bool {
    let is_stopped = async |address: &String| {
        let connected = timeout(CONNECT_MAX, TcpStream::connect(address)).await;
        matches!(connected, Ok(Err(error)) if error.kind() == ErrorKind::ConnectionRefused)
    };
    let answers = join_all(others.addresses.iter().map(is_stopped)).await;
    !answers.is_empty() && answers.len() == others.names.len() && !answers.contains(&false)
}
