//! Finds out for a starting node whether other nodes listen on its subjects. A node that hangs says nothing, but NATS
//! still has its subscription, and answers a request with "no responders" only if there is none.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::peer::PeerFrame;
use tokio::time::sleep;

use super::parts::EngineParts;
use super::{packet, subjects};
use crate::replicator::{ALONE_WAIT, PeerSearch};

const PROBE_PAUSE: Duration = Duration::from_millis(100);

/// A node that has a link waits this long for the greetings of further nodes. Nobody knows how many there are.
const GREETINGS_WAIT: Duration = Duration::from_secs(1);

/// Reports to the node what it finds on NATS, until the node is ready.
pub(super) fn start(parts: &Arc<EngineParts>) {
    let found = Arc::new(Mutex::new(PeerSearch {
        is_told: true,
        is_trying: true,
        ..PeerSearch::default()
    }));
    let reported = Arc::clone(&found);
    parts.node.report_search(move || lock(&reported).clone());
    parts.spawn(watch(Arc::clone(parts), found));
}

async fn watch(parts: Arc<EngineParts>, found: Arc<Mutex<PeerSearch>>) {
    let place = format!("NATS ({})", parts.broker.servers());
    let mut connected_at = Instant::now();
    let mut was_down = false;
    while !parts.node.is_ready() {
        let mut search = PeerSearch {
            is_told: true,
            ..PeerSearch::default()
        };
        if !parts.broker.is_connected() {
            connected_at = Instant::now();
            was_down = true;
            search.unreached.push(place.clone());
        } else if lock(&parts.nodes).hellos().next().is_some() {
            search.is_trying = connected_at.elapsed() < GREETINGS_WAIT;
        } else if has_silent_node(&parts, connected_at.elapsed()).await {
            search.silent.push(place.clone());
        }
        // On refused subjects, silence does not show that this node is the first.
        if parts.broker.refused_subjects().is_some() && lock(&parts.nodes).hellos().next().is_none()
        {
            connected_at = Instant::now();
            was_down = true;
            search.unreached = vec![place.clone()];
            search.silent = Vec::new();
        }
        // After an outage of NATS, the other nodes need time to connect too.
        search.is_trying |= was_down && connected_at.elapsed() < ALONE_WAIT;
        *lock(&found) = search;
        sleep(PROBE_PAUSE).await;
    }
}

async fn has_silent_node(parts: &EngineParts, connected_for: Duration) -> bool {
    // No packet has the number 0, so a linked node drops this one as a repetition. Any other asks for a greeting.
    let ping = packet::encode_frames(&[PeerFrame::Ping { sent: 0 }]).unwrap_or_default();
    let probe = packet::split(parts.id, 0, &ping).concat();
    let broker = &parts.broker;
    let name = parts.node.name();
    if !broker.has_listener(subjects::broadcast(name), &probe).await {
        return false;
    }
    // The listeners may be nodes of another cluster, or a tool that watches all subjects. Behind these, a node cannot be
    // told apart, so they count only for the usual wait.
    connected_for < ALONE_WAIT
        || !(broker.has_foreign_messages()
            || broker.has_listener(subjects::unused(name), &probe).await)
}
