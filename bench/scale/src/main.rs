//! Measures what a large cluster costs, for `docs/SCALE.md`. `bench/run-scale` builds and runs it.
//!
//! It measures single costs on clusters of 2 and 6 nodes, predicts runs with 4, 8 and 16 nodes from them, and compares.
//! Then it raises the load on 16 nodes with NATS and on 4 nodes with the mesh, until they no longer keep up.

mod cluster;
#[path = "../../../tests/nats/documented_config.rs"]
mod documented_config;
mod model;
mod sessions;

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result};
use tokio::time::sleep;

use cluster::{Cluster, Engine, Usage};
use model::{Calibration, Load, Model};
use sessions::{ROOM_SIZE, Sessions};

/// The sessions of the large runs.
const SESSIONS: usize = 10_000;

/// Messages, and presence changes, per second in the calibration and in the predicted runs.
const RATE: f64 = 50.0;

/// The sessions with which the costs of a user are measured.
const CALIBRATION_SESSIONS: usize = 4_000;

const MEASURE_FOR: Duration = Duration::from_secs(8);

/// Time for the nodes to finish the work that new sessions cause.
const SETTLE_FOR: Duration = Duration::from_secs(3);

/// A cluster keeps up if it delivers everything, and 99 of 100 deliveries within this time.
const KEEPS_UP_MS: f64 = 1000.0;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let node = PathBuf::from(
        std::env::args_os()
            .nth(1)
            .context("usage: scale CHAT-NODE")?,
    );
    let model = Model {
        small: calibrate(&node, 2).await?,
        large: calibrate(&node, 6).await?,
    };
    model.print_costs();
    println!(
        "\n| nodes | CPU of nodes and NATS, cores | predicted | memory of the nodes, MiB | predicted | NATS traffic, kB/s | predicted |\n|---:|---:|---:|---:|---:|---:|---:|"
    );
    for nodes in [4, 8, 16] {
        let cluster = Cluster::start(&node, Engine::Nats, nodes).await?;
        let sessions = Sessions::open(&cluster.addresses, SESSIONS, true).await?;
        check_prediction(&cluster, &sessions, &model).await?;
        if nodes == 16 {
            raise_load("16 nodes on NATS", &cluster, &sessions).await?;
        }
    }
    let mesh = Cluster::start(&node, Engine::Mesh, 4).await?;
    raise_load(
        "4 nodes in the mesh",
        &mesh,
        &Sessions::open(&mesh.addresses, SESSIONS, true).await?,
    )
    .await?;
    model.print_needs();
    Ok(())
}

/// Measures single costs. All sessions are on the first node, so the other nodes show the costs of remote work.
async fn calibrate(node: &Path, nodes: usize) -> Result<Calibration> {
    let cluster = Cluster::start(node, Engine::Nats, nodes).await?;
    let first = &cluster.addresses[..1];
    let (writer, in_no_room) = (
        Sessions::open(first, 1, true).await?,
        Sessions::open(first, 1, false).await?,
    );
    let idle = cluster.measure(rest()).await?;
    let events = cluster.measure(writer.talk(RATE, MEASURE_FOR)).await?;
    let presence = cluster
        .measure(in_no_room.change_presence(RATE, MEASURE_FOR))
        .await?;
    let empty = cluster.memory()?;
    let users = Sessions::open(first, CALIBRATION_SESSIONS, true).await?;
    sleep(SETTLE_FOR).await;
    let with_users = cluster.measure(rest()).await?;
    let memory = cluster.memory()?;
    let deliveries = cluster.measure(users.talk(RATE, MEASURE_FOR)).await?;
    let per_user = |usage: Usage| usage.scaled(1.0 / CALIBRATION_SESSIONS as f64);
    Ok(Calibration {
        nodes,
        idle,
        event: events.minus(idle).scaled(1.0 / RATE),
        presence: presence.minus(idle).scaled(1.0 / RATE),
        user: per_user(with_users.minus(idle)),
        delivery_cpu: (deliveries.first - with_users.first - (events.first - idle.first))
            / (RATE * (ROOM_SIZE - 1) as f64),
        delivery_bytes: users.bytes_per_delivery(),
        empty_memory: empty.other,
        user_memory: per_user(memory.minus(empty)),
    })
}

async fn rest() -> Result<()> {
    sleep(MEASURE_FOR).await;
    Ok(())
}

async fn check_prediction(cluster: &Cluster, sessions: &Sessions, model: &Model) -> Result<()> {
    let nodes = cluster.addresses.len();
    let in_no_room = Sessions::open(&cluster.addresses, nodes, false).await?;
    sleep(SETTLE_FOR).await;
    let work = async {
        tokio::try_join!(
            sessions.talk(RATE, MEASURE_FOR),
            in_no_room.change_presence(RATE, MEASURE_FOR)
        )
        .map(drop)
    };
    let used = cluster.measure(work).await?;
    let predicted = model.predict(Load {
        nodes,
        sessions: SESSIONS as f64,
        messages: RATE,
        presence_changes: RATE,
    });
    let pair = |measured: f64, predicted: f64, digits: usize| {
        format!(
            "{measured:.digits$} | {predicted:.digits$} ({:+.0} %)",
            (predicted / measured - 1.0) * 100.0
        )
    };
    let mib = |bytes: f64| bytes / f64::from(1 << 20);
    println!(
        "| {nodes} | {} | {} | {} |",
        pair(
            used.of_nodes(nodes) + used.nats,
            predicted.node_cpu * nodes as f64 + predicted.nats_cpu,
            2
        ),
        pair(
            mib(cluster.memory()?.of_nodes(nodes)),
            mib(predicted.node_memory * nodes as f64),
            0
        ),
        pair(used.nats_bytes / 1e3, predicted.nats_bytes / 1e3, 0),
    );
    Ok(())
}

/// Doubles the number of messages per second until the cluster no longer keeps up.
async fn raise_load(name: &str, cluster: &Cluster, sessions: &Sessions) -> Result<()> {
    println!("\n{name}, {SESSIONS} sessions in rooms of {ROOM_SIZE}:\n");
    println!(
        "| messages/s | delivered | delivery p50, p99 in ms | acknowledgement p50, p99 | with two copies | CPU of nodes, NATS in cores | memory of nodes, NATS in MiB |\n|---:|---:|---:|---:|---:|---:|---:|"
    );
    let nodes = cluster.addresses.len();
    sleep(SETTLE_FOR).await;
    for rate in (0..10).map(|step| RATE * f64::from(1 << step)) {
        sessions.take_results();
        let used = cluster.measure(sessions.talk(rate, MEASURE_FOR)).await?;
        sleep(Duration::from_secs_f64(2.0 * KEEPS_UP_MS / 1e3)).await;
        let (results, memory) = (
            sessions.take_results(),
            cluster.memory()?.scaled(1.0 / f64::from(1 << 20)),
        );
        let delivered = results.deliveries_ms.len() as f64 / (results.sent * ROOM_SIZE) as f64;
        let two_copies = results.with_two_copies as f64 / results.sent as f64;
        let ([delivery_p50, delivery_p99], [ack_p50, ack_p99]) =
            (quantiles(results.deliveries_ms), quantiles(results.acks_ms));
        println!(
            "| {rate} | {:.1} % | {delivery_p50:.0}, {delivery_p99:.0} | {ack_p50:.0}, {ack_p99:.0} | {:.0} % | {:.2}, {:.2} | {:.0}, {:.0} |",
            delivered * 100.0,
            two_copies * 100.0,
            used.of_nodes(nodes),
            used.nats.abs(),
            memory.of_nodes(nodes),
            // The sum over no servers is -0.
            memory.nats.abs(),
        );
        if delivered < 1.0 || delivery_p99 > KEEPS_UP_MS {
            break;
        }
    }
    Ok(())
}

/// Returns the median and the 99th percentile.
fn quantiles(mut values: Vec<f32>) -> [f64; 2] {
    values.sort_unstable_by(f32::total_cmp);
    [50, 99].map(|percent| {
        values
            .get(values.len() * percent / 100)
            .map_or(f64::NAN, |value| f64::from(*value))
    })
}
