//! A node or bridge that is gone is an alarm until it returns or is forgotten.

use std::io::{BufRead, BufReader};
use std::process::Stdio;

use serde_json::json;

use super::{
    SHORT_WAITS, alarms, joining, node, person, same_person, wait_for_alarms, wait_for_states,
};
use crate::command_line::doctor::finding;
use crate::support::programs::{Workspace, path_str};
use crate::support::web::get;

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_does_not_return_from_a_power_cut_is_missed_until_it_is_forgotten() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let n2 = joining(&space, "n2", &n1);
    let n3 = joining(&space, "n3", &n1);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    wait_for_states(&mut olga, "nodes", &["up"; 3]).await;
    crate::support::cluster::wait_until("the nodes have saved whom they know", async || {
        let saved = std::fs::read_to_string(space.path("n1/health.json"));
        saved.is_ok_and(|saved| saved.contains("n3"))
    })
    .await;
    for node in [n1, n2, n3] {
        node.kill();
    }

    let n1 = node(&space, "n1", &[]);
    let _n2 = joining(&space, "n2", &n1);
    let mut olga = same_person(&n1, &olga).await;
    let down = &wait_for_alarms(&mut olga, &["node_down"]).await[0];
    assert_eq!(down["subject"], "n3");
    let status = space.run("chat", &["status", "--node", &n1.address()]);
    assert_eq!(status.code, Some(1), "{status:?}");
    assert!(
        status
            .out
            .lines()
            .any(|it| it.starts_with("n3") && it.contains("down")),
        "{status:?}"
    );
    assert!(finding(&space, &[], "problem", "ports").contains("chat machine forget n3"));

    let data = space.path("n1");
    let forget = ["machine", "forget", "n3", "--data", path_str(&data)];
    space.run("chat", &forget).assert_success();
    wait_for_alarms(&mut olga, &[]).await;
    space
        .run("chat", &["status", "--node", &n1.address()])
        .assert_success();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_bridge_fails_the_status_but_not_the_wait_for_nodes() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let web = space.bridge(&n1, &[]);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    wait_for_states(&mut olga, "bridges", &["up"]).await;
    web.kill();
    wait_for_alarms(&mut olga, &["bridge_down"]).await;
    let status = ["status", "--node", &n1.address()];
    crate::support::cluster::wait_until("the status fails", async || {
        space.run("chat", &status).err.contains("bridge down")
    })
    .await;
    assert_eq!(space.run("chat", &status).code, Some(1));
    space
        .run("chat", &[&status[..], &["--wait"]].concat())
        .assert_success();

    // It comes back on another port.
    let _web = space.bridge(&n1, &[]);
    let health = wait_for_states(&mut olga, "bridges", &["up"]).await;
    assert!(alarms(&health).is_empty(), "{health}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_planned_stop_has_its_grace_and_a_restart_on_other_ports_is_no_alarm() {
    let space = Workspace::new();
    // This node's grace outlasts the test.
    let n1 = space.node("n1", &SHORT_WAITS[2..]);
    let n2 = joining(&space, "n2", &n1);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    wait_for_states(&mut olga, "nodes", &["up", "up"]).await;
    n2.stop();
    let health = wait_for_states(&mut olga, "nodes", &["up", "stopped"]).await;
    assert!(alarms(&health).is_empty(), "{health}");
    let _n2 = joining(&space, "n2", &n1);
    wait_for_states(&mut olga, "nodes", &["up", "up"]).await;
    wait_for_alarms(&mut olga, &[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_stays_stopped_is_an_alarm_and_public_routes_tell_only_its_kind() {
    let space = Workspace::new();
    let n1 = node(&space, "n1", &[]);
    let gone = joining(&space, "basement", &n1);
    let web = space.bridge(&n1, &[]);
    let mut olga = person(&space, &n1, "olga", "owner").await;
    wait_for_states(&mut olga, "nodes", &["up", "up"]).await;
    gone.stop();
    wait_for_alarms(&mut olga, &["node_down"]).await;
    let address = web.ready["web"].as_str().unwrap().parse().unwrap();
    let wanted = json!({"kind": "node_down", "level": "alarm", "count": 1});
    crate::support::cluster::wait_until("/health has the alarm", async || {
        let answer = get(address, "/health").await;
        assert_eq!(answer.status, 200);
        answer.json()["alarms"]
            .as_array()
            .is_some_and(|all| all.contains(&wanted))
    })
    .await;
    let metrics = get(address, "/metrics").await.body;
    let line = r#"chat_alarms{kind="node_down",level="alarm"} 1"#;
    assert!(String::from_utf8_lossy(&metrics).contains(line));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_wait_for_nodes_lasts_until_a_node_that_was_shut_down_is_back() {
    let space = Workspace::new();
    let n1 = space.node("n1", &[]);
    let join = ["--join", &n1.peer_address()];
    let n2 = space.node("n2", &join);
    let wait = ["status", "--wait", "--node", &n1.address()];
    space.run("chat", &wait).assert_success();
    n2.stop();
    let mut waiting = space
        .command("chat", &wait)
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut notices = BufReader::new(waiting.stderr.take().unwrap()).lines();
    assert!(notices.any(|line| line.unwrap().contains("n2 has stopped")));
    let _n2 = space.node("n2", &join);
    assert!(waiting.wait().unwrap().success());
}
