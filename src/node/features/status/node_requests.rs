//! `ping`, `keep_alive`, `node_state`, `fitness` and `stats`: requests about the node itself.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use chat_common::dial::{advertised_address, dialable_address};
use chat_protocol::server::Pong;
use chat_protocol::stats::{NodeInfo, Stats};
use chat_protocol::{Re, answer, request};

use super::stats::{admin_stats, for_anyone, sees_figures};
use crate::features::rooms;
use crate::handler::{Actor, Reply, Started};
use crate::session::{Effect, NodeSession, StatsEvery};
use crate::shared::{Shared, catching_up};
use crate::store::DiskState;

/// The minimum interval between periodic `stats` frames, in milliseconds. A shorter requested interval is raised to
/// this value.
pub const STATS_EVERY_MS_MIN: u64 = 250;

pub(super) fn ping(session: &NodeSession, re: Option<Re>, _: request::Ping) -> Started<Pong> {
    Started::now(Reply::to(re, pong(session.shared())))
}

pub(super) fn keep_alive(
    session: &mut NodeSession,
    re: Option<Re>,
    _: request::KeepAlive,
) -> Started<Pong> {
    session.wants_pongs = true;
    Started::now(Reply::to(re, pong(session.shared())))
}

pub(crate) fn pong(shared: &Shared) -> Pong {
    let time = shared.now();
    let is_stalled = matches!(
        shared.store.disk_state(),
        DiskState::Stalled | DiskState::Hung
    );
    let stores = (shared.store.is_failing() || is_stalled).then_some(false);
    Pong { time, stores }
}

pub(super) fn state(
    shared: &Shared,
    _: Option<&Actor>,
    _: request::NodeState,
) -> answer::NodeState {
    catching_up::node_state(shared)
}

pub(super) fn fitness(
    session: &mut NodeSession,
    re: Option<Re>,
    _: request::Fitness,
) -> Started<answer::Fitness> {
    let shared = Arc::clone(session.shared());
    session.told_fitness = Some(shared.health.fitness());
    // The state is read when the answer is written, because a notice may overtake it.
    Started::alone(async move {
        let state = shared.health.fitness();
        Reply::to(re, answer::Fitness { state })
    })
}

/// Sends one `stats` frame, and repeats it if the client requests that. A request with `"every":0` gets one frame and
/// stops the repetition.
pub(super) fn request_stats(
    session: &NodeSession,
    re: Option<Re>,
    request::Stats { every, node }: request::Stats,
) -> Started<answer::Stats> {
    let repeat = every.map(|ms| {
        let interval = Duration::from_millis(ms.max(STATS_EVERY_MS_MIN));
        let re = re.clone();
        let node = node.clone();
        (ms > 0).then_some(StatsEvery { interval, re, node })
    });
    let stats = build_stats(session, re, node);
    Started::stored(async move {
        let answer = stats.await;
        match repeat {
            Some(repeat) => answer.and(Effect::Every(repeat)),
            None => answer,
        }
    })
}

pub(crate) fn stats_frame(
    session: &NodeSession,
    re: Option<Re>,
    node: Option<String>,
) -> Started<answer::Stats> {
    Started::stored(build_stats(session, re, node))
}

fn build_stats(
    session: &NodeSession,
    re: Option<Re>,
    node: Option<String>,
) -> impl Future<Output = Reply<answer::Stats>> + use<> {
    let shared = Arc::clone(session.shared());
    let client = session.address();
    let with_figures = session
        .user()
        .is_some_and(|user| sees_figures(&shared, user));
    async move {
        let mut stats = if with_figures {
            rooms::count_open_rooms(&shared).await;
            admin_stats(&shared, node.as_deref()).await
        } else {
            for_anyone(&shared)
        };
        show_address_for(client, &shared, &mut stats);
        Reply::to(re, Box::new(stats))
    }
}

/// If this node listens on all interfaces, replaces its address, which nobody can dial, by that of the interface that
/// leads to the client.
fn show_address_for(client: IpAddr, shared: &Shared, stats: &mut Stats) {
    let listen = shared.listen.to_string();
    let is_own = |node: &&mut NodeInfo| node.name == shared.config.name && node.address == listen;
    if let Some(own) = stats.nodes.iter_mut().find(is_own) {
        let near = SocketAddr::new(client.to_canonical(), shared.listen.port());
        own.address = dialable_address(advertised_address(shared.listen, Some(near))).to_string();
    }
}
