//! Nodes take turns, so that each mention is pushed once.

use std::collections::BTreeSet;

use serde_json::json;

use crate::support::Client;
use crate::support::cluster::wait_until;
use crate::support::notifications::{add_topic, go_away, guest, member, start_node};
use crate::support::people::accepted;
use crate::support::programs::{RunningProgram, Workspace, path_str};
use crate::support::push_service::Service;

/// The turns are long, so that a slow machine doubles nothing. Only the first node in each turn has to send.
const WAITS: &str = "idle=0,active=600000,turn=10000,settle=5000,room=0,request=30000";

/// Waits until each of these nodes has links to exactly the others.
pub async fn wait_up(nodes: &[&RunningProgram]) {
    for node in nodes {
        let mut client = Client::connect(node.address().parse().unwrap()).await;
        wait_until("the nodes are linked", async || {
            let stats = accepted(&mut client, json!({"type": "stats"})).await;
            let listed = stats["nodes"].as_array().unwrap().iter();
            listed.filter(|node| node["up"] == true).count() == nodes.len()
        })
        .await;
    }
}

/// Adds members, each with the topic of their name, and waits until `writer` and all `nodes` see them online.
async fn people(
    count: usize,
    nodes: &[&RunningProgram],
    service: &Service,
    writer: &mut Client,
) -> Vec<Client> {
    let join = |number: usize| async move {
        let name = format!("person{number}");
        let mut client = member(nodes[number % nodes.len()], &name).await;
        add_topic(&mut client, &service.url(&name)).await;
        client
    };
    let mut people = Vec::new();
    for first in (0..count).step_by(4) {
        people
            .extend(futures_util::future::join_all((first..count.min(first + 4)).map(join)).await);
    }
    for client in people.iter_mut().take(nodes.len()).chain([writer]) {
        wait_until("all are online", async || {
            let directory = accepted(client, json!({"type": "directory"})).await;
            let all = directory["people"].as_array().unwrap().iter();
            all.filter(|person| person["presence"] == "online" && person["guest"].is_null())
                .count()
                == count
        })
        .await;
    }
    people
}

async fn mention_each(writer: &mut Client, count: usize, text: &str) {
    for number in 0..count {
        writer.say("ops", &format!("person{number} {text}")).await;
    }
}

async fn assert_one_push_each(service: &Service, count: usize, text: &str) {
    let mut topics = BTreeSet::new();
    for _ in 0..count {
        let push = service.take().await;
        assert_eq!(push.text, format!("{} {text}", push.topic()));
        assert!(
            topics.insert(push.topic().to_owned()),
            "{} twice",
            push.text
        );
    }
}

/// `nats` is the value of `--nats`; without it, the nodes use the mesh.
pub async fn a_hundred_mentions_give_a_hundred_pushes_although_a_node_is_killed(
    nats: Option<&str>,
) {
    let space = Workspace::new();
    let service = Service::start().await;
    let start = |name: &str, join: Option<&RunningProgram>| match (nats, join) {
        (None, None) => start_node(&space, name, WAITS, &[]),
        (None, Some(other)) => start_node(&space, name, WAITS, &["--join", &other.peer_address()]),
        (Some(urls), _) => {
            let data = space.path(name);
            let own = [
                "--name",
                name,
                "--listen",
                "127.0.0.1:0",
                "--rate",
                "0",
                "--nats",
                urls,
                "--data",
                path_str(&data),
            ];
            space.start(
                "chat-node",
                &[&own[..], &crate::support::notifications::options(WAITS)].concat(),
            )
        }
    };
    let one = start("n1", None);
    let two = start("n2", Some(&one));
    let three = start("n3", Some(&one));
    wait_up(&[&one, &two, &three]).await;
    let mut writer = guest(&one, "writer").await;
    let mut people = people(100, &[&two, &three], &service, &mut writer).await;

    mention_each(&mut writer, 100, "before the crash").await;
    let is_last = |frame: &serde_json::Value| frame["text"] == "person99 before the crash";
    people[0].next_where("the last mention", is_last).await;
    one.kill();
    wait_up(&[&two, &three]).await;
    futures_util::future::join_all(people.iter_mut().map(go_away)).await;
    assert_one_push_each(&service, 100, "before the crash").await;

    let one = start("n1", Some(&two));
    wait_up(&[&one, &two, &three]).await;
    mention_each(&mut guest(&one, "author").await, 100, "after the restart").await;
    assert_one_push_each(&service, 100, "after the restart").await;
    assert!(!service.has_connection());
}

#[tokio::test]
async fn on_the_mesh_each_mention_is_pushed_once() {
    a_hundred_mentions_give_a_hundred_pushes_although_a_node_is_killed(None).await;
}

#[tokio::test]
async fn a_node_that_never_sends_only_costs_its_turn() {
    let space = Workspace::new();
    let service = Service::start().await;
    let silent = space.node("n1", &["--no-push"]);
    let waits = "idle=0,active=0,turn=300,settle=0,request=30000";
    let sender = start_node(&space, "n2", waits, &["--join", &silent.peer_address()]);
    wait_up(&[&silent, &sender]).await;
    let mut writer = guest(&silent, "writer").await;
    let _people = people(8, &[&sender], &service, &mut writer).await;
    mention_each(&mut writer, 8, "at the silent node").await;
    assert_one_push_each(&service, 8, "at the silent node").await;
}
