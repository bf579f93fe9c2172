//! An update of the nodes' statistics as one line of JSON, for scripts.

use serde_json::{Value, json};

use super::alarms::alarms;
use super::cluster::{Cluster, MonitoredNode};
use super::events::ClusterEvent;

/// Returns one object with the nodes, the alarms, and the events whose number is greater than `told` (0 for all
/// events). The JSON has no line breaks. Times are microseconds since the epoch, as everywhere in the protocol.
pub fn to_json_line(cluster: &Cluster, told: u64) -> String {
    let nodes: Vec<Value> = cluster.nodes.values().map(node_json).collect();
    let new = |event: &&ClusterEvent| event.number > told;
    let events: Vec<Value> = cluster.events.iter().filter(new).map(event_json).collect();
    let alarms: Vec<Value> = alarms(cluster)
        .into_iter()
        .map(|alarm| {
            let level = alarm.level.label().to_lowercase();
            json!({"level": level, "node": alarm.node, "words": alarm.words})
        })
        .collect();
    json!({
        "time": cluster.known_at().map(|at| at.0),
        "asked": cluster.asked,
        "nodes": nodes,
        "alarms": alarms,
        "events": events,
    })
    .to_string()
}

fn node_json(node: &MonitoredNode) -> Value {
    json!({
        "node": node.name,
        "address": node.address,
        "state": node.state.label(),
        "since": node.since.0,
        "cpu_percent": node.cpu_percent(),
        "store_growth_bytes_per_h": node.growth_per_hour(),
        "figures": node.figures,
    })
}

fn event_json(event: &ClusterEvent) -> Value {
    json!({"time": event.at.0, "node": event.node, "words": event.what.text()})
}
