//! The figures of all nodes about files and notifications, for `/metrics`.

use std::time::Duration;

use axum::body::{Body, to_bytes};
use axum::http::Request;
use chat_protocol::extra_figures::ExtraFigures;
use chat_protocol::files::FIGURES_PATH;
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use tokio::time::timeout;

use super::connect;
use crate::app::App;
use crate::node_metrics::node_label;

/// After this time, `/metrics` goes without these figures.
const WAIT_MAX: Duration = Duration::from_secs(2);

/// A metric's name, its help text and the function that reads it.
type Metric = (&'static str, &'static str, fn(&ExtraFigures) -> u64);

const GAUGES: &[Metric] = &[
    ("files", "Files on the disk", |f| f.files),
    ("files_bytes", "Size of the files on the disk", |f| f.bytes),
    ("files_wanted", "Files that the node lacks", |f| f.wanted),
    ("disk_free_bytes", "Free space on the disk", |f| {
        f.free_bytes
    }),
    (
        "notifications_waiting",
        "Notifications whose time has not come",
        |f| f.notifications.waiting,
    ),
    (
        "notification_targets_failing",
        "Notification devices and addresses whose last request failed",
        |f| f.notifications.failing_targets,
    ),
];

const COUNTERS: &[Metric] = &[
    ("notifications_sent", "Pushes and mails accepted", |f| {
        f.notifications.sent
    }),
    (
        "notifications_failed",
        "Pushes and mails not accepted",
        |f| f.notifications.failed,
    ),
    (
        "notifications_dropped",
        "Notifications too many or too old",
        |f| f.notifications.dropped,
    ),
];

pub async fn register(all: &mut Registry, app: &App) {
    let Ok(Some(nodes)) = timeout(WAIT_MAX, ask(app)).await else {
        return;
    };
    let all = all.sub_registry_with_prefix("chat_node");
    for (name, help, of) in GAUGES {
        let family = Family::<[(&str, String); 1], Gauge>::default();
        for node in &nodes {
            let label = node_label(&node.node);
            let value = i64::try_from(of(node)).unwrap_or(i64::MAX);
            family.get_or_create(&label).set(value);
        }
        all.register(*name, *help, family);
    }
    for (name, help, of) in COUNTERS {
        let family = Family::<[(&str, String); 1], Counter>::default();
        for node in &nodes {
            family
                .get_or_create(&node_label(&node.node))
                .inc_by(of(node));
        }
        all.register(*name, *help, family);
    }
}

async fn ask(app: &App) -> Option<Vec<ExtraFigures>> {
    let request = Request::get(FIGURES_PATH).body(()).ok()?;
    let answer = connect(app).await.ok()?.send(request, None).await.ok()?;
    let answer = to_bytes(Body::new(answer.into_body()), SERVER_LINE_BYTES_MAX).await;
    serde_json::from_slice(&answer.ok()?).ok()
}
