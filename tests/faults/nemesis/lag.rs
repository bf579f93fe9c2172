//! Cuts a node off until it lags far behind.

use anyhow::{Result, anyhow};
use serde_json::json;
use tokio::time::{Duration, Instant};

use crate::alarms;
use crate::cluster::Cluster;
use crate::connection::{Connection, ConnectionLost, User};
use crate::judge::history::{Ack, Action, Op, parse_position};
use crate::network::{self, NetworkFault};
use crate::recorder::{Recorder, now_us};

/// Number of events that the node misses.
pub const LAG_EVENTS: u64 = 100_000;

/// The room for these events. No reader is in it.
pub const BULK_ROOM: &str = "bulk";

/// Number of messages that are sent before their acknowledgements are read.
const IN_FLIGHT: u64 = 250;

const ACK_DEADLINE: Duration = Duration::from_secs(10);

pub async fn fall_behind(world: &mut Cluster) -> Result<Option<Instant>> {
    let (at, writer) = world.two_random_nodes();
    network::cut(at, &[NetworkFault::Everything])?;
    world.log(format!("lag       {} hears nobody", world.nodes[at].name));
    let written = write_in_bulk(&world.recorder, writer).await;
    written.map_err(|_| {
        anyhow!(
            "{} does not take {LAG_EVENTS} messages",
            world.nodes[writer].name
        )
    })?;
    alarms::expect_down(world, at).await;
    network::heal(at)?;
    world.log(format!("lag       healed, {LAG_EVENTS} events later"));
    Ok(None)
}

/// Sends [`LAG_EVENTS`] messages to a node, and records them for the final checks.
async fn write_in_bulk(recorder: &Recorder, node: usize) -> Result<(), ConnectionLost> {
    let mut user = User::new(format!("bulk-{}", now_us() % 1_000_000_000));
    let mut wire = Connection::open(network::client_address(node), &mut user).await?;
    wire.request(
        json!({"type": "join", "room": BULK_ROOM, "limit": 1}),
        |_| {},
    )
    .await?;
    for first in (0..LAG_EVENTS).step_by(IN_FLIGHT as usize) {
        let mut unanswered = std::collections::HashMap::new();
        for number in first..first + IN_FLIGHT {
            let nonce = number.to_string();
            let text = format!("message {number}");
            let re = wire
                .send(json!({"type": "send", "room": BULK_ROOM, "nonce": nonce, "text": text}))
                .await?;
            let op = Op {
                uid: user.uid.clone(),
                room: BULK_ROOM.to_owned(),
                nonce,
                action: Action::Message { text },
                after: 0,
                requested_us: now_us(),
                acks: Vec::new(),
            };
            unanswered.insert(re, recorder.add_op(op));
        }
        while !unanswered.is_empty() {
            let frame = wire
                .next_frame(Instant::now() + ACK_DEADLINE)
                .await?
                .ok_or(ConnectionLost)?;
            if let Some(op) = frame["re"].as_i64().and_then(|re| unanswered.remove(&re)) {
                let ack = Ack {
                    node: network::node_name(node),
                    at_us: now_us(),
                    position: parse_position(&frame).ok_or(ConnectionLost)?,
                    copies: frame["copies"].as_u64().unwrap_or(1),
                };
                recorder.add_ack(op, ack);
            }
        }
    }
    Ok(())
}
