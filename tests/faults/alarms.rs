//! With `--alarms`: checks that a fault raises its alarm, and that no alarm outlasts it. The nodes are asked as
//! `chat status` and `/health` ask them.

use std::time::Duration;

use anyhow::Result;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::cluster::Cluster;
use crate::connection::Connection;
use crate::judge::Violation;
use crate::network;
use crate::options::Fault;

const COMES_WITHIN: Duration = Duration::from_secs(30);
const GOES_WITHIN: Duration = Duration::from_secs(90);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Waits until another node says that a node is down.
pub async fn expect_down(world: &Cluster, at: usize) {
    expect(world, (at + 1) % world.nodes.len(), &["node_down"]).await;
}

/// Waits until the node at `asked` shows one of these kinds of alarm.
pub async fn expect(world: &Cluster, asked: usize, kinds: &[&str]) {
    let begun = Instant::now();
    while world.checks_alarms {
        let shown = alarms_of(asked).await;
        if let Some(kind) = shown
            .iter()
            .flatten()
            .find(|kind| kinds.contains(&kind.as_str()))
        {
            return world.log(format!("alarm     {kind} has come"));
        }
        if begun.elapsed() > COMES_WITHIN {
            let what = format!("{} shows {shown:?}, not {kinds:?}", world.nodes[asked].name);
            return world.recorder.add_violation(Violation::new("silent", what));
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Waits until no node shows an alarm.
pub async fn expect_none(world: &mut Cluster, after: Fault) -> Result<()> {
    let begun = Instant::now();
    while world.checks_alarms {
        let mut shown = Vec::new();
        for node in 0..world.nodes.len() {
            shown.push(alarms_of(node).await);
        }
        if shown
            .iter()
            .all(|kinds| kinds.as_ref().is_some_and(Vec::is_empty))
        {
            world.log(format!(
                "alarm     all have gone after {:.1?}",
                begun.elapsed()
            ));
            break;
        }
        if begun.elapsed() > GOES_WITHIN {
            let what = format!("after {}, the nodes still show {shown:?}", after.name());
            world
                .recorder
                .add_violation(Violation::new("alarmed", what));
            break;
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(())
}

/// Returns the kinds of the alarms, without warnings and advice; `None` if the node does not answer.
async fn alarms_of(node: usize) -> Option<Vec<String>> {
    let mut wire = Connection::without_session(network::client_address(node))
        .await
        .ok()?;
    let answer = wire
        .request(json!({"type": "alarm_counts"}), |_| {})
        .await
        .ok()?;
    let alarms = answer["alarms"]
        .as_array()?
        .iter()
        .filter(|it| it["level"] == "alarm");
    let kind = |alarm: &Value| alarm["kind"].as_str().map(str::to_owned);
    alarms.map(kind).collect()
}
