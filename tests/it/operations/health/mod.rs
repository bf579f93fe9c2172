//! Tests of alarms, with real programs. Their minute is shortened to two seconds.

mod blocked_output;
mod damage;
mod end_dates;
mod fitness;
mod nightly_backups;
mod owners;
mod paging;
mod rights;
mod search;
mod services;
mod silence;
mod small_packets;

use std::time::Duration;

use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::support::people::{PASSWORD, accepted, at_shell};
use crate::support::programs::{RunningProgram, Workspace};
use crate::support::{Client, DEADLINE};

const MINUTE: Duration = Duration::from_secs(2);
const SHORT_WAITS: [&str; 4] = ["--alarm-minute", "2000", "--keep-free", "1MiB"];

fn node(space: &Workspace, name: &str, more: &[&str]) -> RunningProgram {
    space.node(name, &[&SHORT_WAITS, more].concat())
}

fn joining(space: &Workspace, name: &str, first: &RunningProgram) -> RunningProgram {
    node(space, name, &["--join", &first.peer_address()])
}

async fn guest(node: &RunningProgram, name: &str) -> Client {
    let mut client = node.connect().await;
    client.user_join(json!({"name": name})).await;
    client
}

/// Signs somebody in at the node `n1`, with this rank.
async fn person(space: &Workspace, n1: &RunningProgram, name: &str, rank: &str) -> Client {
    let mut client = guest(n1, name).await;
    client.session = accepted(&mut client, json!({"type": "password", "new": PASSWORD})).await;
    if rank != "member" {
        let request = json!({"type": "rank", "user": name, "rank": rank});
        assert_eq!(at_shell(&space.path("n1"), request).await["type"], "ok");
    }
    client
}

async fn same_person(node: &RunningProgram, client: &Client) -> Client {
    let mut again = node.connect().await;
    again
        .user_join(json!({"token": client.session["token"]}))
        .await;
    again
}

/// Asks for the health until it is as wanted.
async fn health_where(owner: &mut Client, what: &str, is_wanted: impl Fn(&Value) -> bool) -> Value {
    let end = Instant::now() + DEADLINE;
    loop {
        let health = owner.request(json!({"type": "health"})).await;
        if health["type"] == "health" && is_wanted(&health) {
            return health;
        }
        assert!(Instant::now() < end, "never {what}: {health}");
        sleep(Duration::from_millis(100)).await;
    }
}

/// Leaves out warnings, which a busy machine may cause.
fn alarms(health: &Value) -> Vec<&Value> {
    let all = health["alarms"].as_array().unwrap().iter();
    all.filter(|alarm| alarm["level"] == "alarm").collect()
}

/// Waits until the alarms are of exactly these kinds, and returns them.
async fn wait_for_alarms(owner: &mut Client, kinds: &[&str]) -> Vec<Value> {
    let is_wanted = |health: &Value| alarms(health).iter().map(|it| &it["kind"]).eq(kinds);
    let health = health_where(owner, &format!("{kinds:?}"), is_wanted).await;
    alarms(&health).into_iter().cloned().collect()
}

/// Waits until the `nodes` or the `bridges` have exactly these states.
async fn wait_for_states(owner: &mut Client, list: &str, states: &[&str]) -> Value {
    let is_wanted = |health: &Value| {
        let all = health[list].as_array().unwrap().iter();
        all.map(|it| &it["state"]).eq(states)
    };
    health_where(owner, &format!("{list} {states:?}"), is_wanted).await
}
