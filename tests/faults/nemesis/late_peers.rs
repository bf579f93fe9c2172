//! Removes a user, and then restores or empties a node, which so forgets the removal. The node starts while all others
//! are suspended. The removed user must not get in there, neither before nor after the others go on.

use std::time::Duration;

use anyhow::{Result, bail, ensure};
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::restore::stop_when_replicated;
use crate::alarms;
use crate::cluster::Cluster;
use crate::connection::{Connection, User};
use crate::judge::Violation;
use crate::network;
use crate::private_room::{ask_as_operator, operate};

/// The shortest and the longest time for which the other nodes are suspended, in milliseconds. A node that finds nobody
/// serves after five seconds, so most of these times are longer.
const LATE_MS: (u64, u64) = (4_000, 9_000);

/// How long the removed user goes on trying after the other nodes have continued.
const TRIES_AFTERWARDS: Duration = Duration::from_secs(2);

/// The node has this long to recover from the previous fault, and all nodes to learn of the removal.
const SETTLE_DEADLINE: Duration = Duration::from_secs(20);

const RETRY_PAUSE: Duration = Duration::from_millis(50);

pub async fn restore_before_late_peers(world: &mut Cluster) -> Result<Option<Instant>> {
    let at = world.random_node();
    let name = world.nodes[at].name.clone();
    let data = world.nodes[at].disk.data();
    let backup = world.nodes[at].disk.copy_name("chat-backup");
    let mut user = User::new(format!("gone{}", world.faults.len()));
    wait_for_sign_in(at, &mut user, true).await?;
    let _ = std::fs::remove_file(&backup);
    let saved = operate(
        &data,
        &["backup", "--without-secret", &backup.to_string_lossy()],
    );
    // The node may still be catching up after the previous fault, and an incomplete backup serves as well.
    if !backup.exists() {
        saved?;
    }
    remove(world, at, &mut user).await?;
    if stop_when_replicated(world, at, "late     ").await? {
        std::fs::remove_dir_all(&data)?;
        if world.rng.index(3) > 0 {
            operate(&data, &["restore", &backup.to_string_lossy()])?;
            world.log(format!("late      {name} is restored"));
        } else {
            world.log(format!("late      {name} is emptied"));
        }
    }
    let others: Vec<usize> = (0..world.nodes.len())
        .filter(|other| *other != at)
        .collect();
    for other in &others {
        world.nodes[*other].process.pause().await?;
    }
    world.nodes[at].start().await?;
    let late = Duration::from_millis(world.rng.between(LATE_MS.0, LATE_MS.1));
    let mut got_in = gets_in(at, &mut user, late).await;
    alarms::expect(world, at, &["waits_as_new", "waits_as_restored"]).await;
    for other in &others {
        world.nodes[*other].process.resume()?;
    }
    let reachable = Instant::now();
    world.log(format!(
        "late      the peers of {name} go on after {late:?}"
    ));
    got_in |= gets_in(at, &mut user, TRIES_AFTERWARDS).await;
    if got_in {
        let what = format!("the removed {} has signed in on {name}", user.name);
        world
            .recorder
            .add_violation(Violation::new("admitted", what));
    }
    Ok(Some(reachable))
}

/// Removes the user, and waits until every node has stored the removal.
async fn remove(world: &Cluster, at: usize, user: &mut User) -> Result<()> {
    let request = json!({"type": "remove", "user": format!("={}", user.uid)});
    let answer = ask_as_operator(&world.nodes[at].disk.data(), &request).await?;
    ensure!(answer["type"] != "error", "nobody was removed: {answer}");
    for node in 0..world.nodes.len() {
        // A node that refuses everybody proves nothing.
        let mut witness = User::new(format!("{}-witness{node}", user.name));
        wait_for_sign_in(node, &mut witness, true).await?;
        wait_for_sign_in(node, user, false).await?;
    }
    Ok(())
}

pub(super) async fn wait_for_sign_in(node: usize, user: &mut User, succeeds: bool) -> Result<()> {
    let deadline = Instant::now() + SETTLE_DEADLINE;
    while Connection::open(network::client_address(node), user)
        .await
        .is_ok()
        != succeeds
    {
        if Instant::now() > deadline {
            let verb = if succeeds { "cannot" } else { "can still" };
            bail!(
                "{} {verb} sign in on {}",
                user.name,
                network::node_name(node)
            );
        }
        sleep(RETRY_PAUSE).await;
    }
    Ok(())
}

/// Tries to sign in again and again, and returns whether that ever succeeds.
async fn gets_in(node: usize, user: &mut User, time: Duration) -> bool {
    let until = Instant::now() + time;
    let mut got_in = false;
    while Instant::now() < until {
        got_in |= Connection::open(network::client_address(node), user)
            .await
            .is_ok();
        sleep(RETRY_PAUSE).await;
    }
    got_in
}
