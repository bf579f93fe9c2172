//! Passes each `NodeFrame` of another node to the part that it is for.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_protocol::health::NodeFrame;

use crate::features::apps;
use crate::shared::{Shared, health_reports};

/// Answers the other nodes until this one stops. Start it before the engine: they ask as soon as they have a link.
pub async fn answer_peers(shared: Arc<Shared>) {
    let peers = &shared.health.peers;
    let Some(mut requests) = peers.take_requests() else {
        return;
    };
    while let Some(Some((from, request))) = shared.stop.run_until_cancelled(requests.recv()).await {
        // Each new link begins with this request. A node that is back for less than a tick must be seen too.
        if matches!(request, NodeFrame::AskReport { .. }) {
            shared.health.changed.notify_one();
        }
        let answer = match request {
            NodeFrame::AskReport { id } => NodeFrame::Report {
                answers: id,
                report: Box::new(health_reports::own_report(&shared)),
            },
            NodeFrame::AskLoad { id } => NodeFrame::Load {
                id,
                samples: lock(&shared.health.load).samples(),
            },
            NodeFrame::Receipts { uid, client, rooms } => {
                shared.unread().hear_receipts(uid, client, rooms);
                continue;
            }
            NodeFrame::Paging(news) => {
                shared.paging().hear(news);
                continue;
            }
            NodeFrame::App(news) => {
                apps::hear_app_news(&shared, from, news);
                continue;
            }
            NodeFrame::AppWrites(writes) => {
                apps::hear_app_writes(&shared, writes);
                continue;
            }
            NodeFrame::TimeConfirmed(time) => {
                shared.clock.confirm(time);
                continue;
            }
            NodeFrame::ProbeDisk {} => {
                shared.health.probe_wanted.notify_one();
                continue;
            }
            NodeFrame::Report { .. } | NodeFrame::Load { .. } => continue,
        };
        peers.send(from, &answer);
    }
}
