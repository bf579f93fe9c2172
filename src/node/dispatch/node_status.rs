//! `ping` and `stats`: requests about the node itself.

use std::sync::Arc;
use std::time::Duration;

use crate::node::session::{Answer, Effect, Handling, NodeSession, StatsEvery};
use crate::node::shared::Shared;
use crate::node::stats::{for_anyone, in_full};
use crate::protocol::server::Pong;
use crate::protocol::{Re, ServerFrame};

/// The minimum interval between periodic `stats` frames, in milliseconds. A shorter requested interval is raised to
/// this value.
pub const STATS_EVERY_MS_MIN: u64 = 250;

pub(super) fn pong(shared: &Shared, re: Option<Re>) -> Handling {
    let time = shared.now();
    let stores = shared.store.is_failing().then_some(false);
    Handling::frame(ServerFrame::Pong(Pong { re, time, stores }))
}

/// Sends one `stats` frame, and repeats it if the client requests that. A request with `"every":0` gets one frame and
/// stops the repetition.
pub(super) fn request_stats(
    session: &NodeSession,
    re: Option<Re>,
    every: Option<u64>,
    node: Option<String>,
) -> Handling {
    let admin = session.user().is_some_and(|user| user.admin);
    let repeat = every.map(|ms| {
        let interval = Duration::from_millis(ms.max(STATS_EVERY_MS_MIN));
        let (re, node) = (re.clone(), node.clone());
        (ms > 0).then_some(StatsEvery { interval, re, node })
    });
    let stats = build_stats(Arc::clone(session.shared()), admin, re, node);
    Handling::Stored(Box::pin(async move {
        let answer = stats.await;
        match repeat {
            Some(repeat) => answer.and(Effect::Every(repeat)),
            None => answer,
        }
    }))
}

pub(in crate::node) fn stats(
    shared: &Arc<Shared>,
    admin: bool,
    re: Option<Re>,
    node: Option<String>,
) -> Handling {
    Handling::Stored(Box::pin(build_stats(Arc::clone(shared), admin, re, node)))
}

async fn build_stats(
    shared: Arc<Shared>,
    admin: bool,
    re: Option<Re>,
    node: Option<String>,
) -> Answer {
    let mut stats = if admin {
        in_full(&shared, node.as_deref()).await
    } else {
        for_anyone(&shared)
    };
    stats.re = re;
    Answer::frame(ServerFrame::Stats(Box::new(stats)))
}
