//! Tests how nodes find each other, at first and after interruptions.

use chat_node::Tuning;
use chat_node::cluster::mesh::FILE_NAME;
use chat_node::config::{Config, PeerPort};
use chat_protocol::health::Alarm;
use chat_protocol::time::{HOUR, micros};
use serde_json::json;

use crate::support::cluster::{
    ClusterNode, linked_pair, wait_linked, wait_same_history, wait_until,
};
use crate::support::programs::Workspace;
use crate::support::{Client, DEADLINE, TestNode, reusable_address};

/// Returns the names of the nodes that this node lists, and whether they are up.
fn listed_nodes(member: &ClusterNode) -> Vec<(String, bool)> {
    let nodes = member.node.shared().replicator().nodes();
    nodes.into_iter().map(|node| (node.name, node.up)).collect()
}

#[tokio::test]
async fn a_node_can_join_through_any_member_and_all_learn_its_address() {
    let one = ClusterNode::start("n1", &[]).await;
    let two = ClusterNode::start("n2", &[&one]).await;
    let three = ClusterNode::start("n3", &[&two]).await;
    wait_linked(&[&one, &two, &three]).await;
    for through in [&one, &two, &three] {
        let four = ClusterNode::start("n4", &[through]).await;
        wait_linked(&[&one, &two, &three, &four]).await;
        let peers = three.node.shared().replicator().peers();
        let told = peers.iter().find(|peer| peer.name == "n4").unwrap();
        assert_eq!(told.address, four.peer_address());
        assert!(told.server.starts_with("chat/") && told.started.0 > 0);
        four.stop().await;
        // Just after a start, its goodbye may be lost with a duplicate link. Then n4 stays listed, as down.
        wait_until("n4 is gone", async || {
            [&one, &two, &three]
                .iter()
                .all(|member| member.linked_nodes().len() == 2)
        })
        .await;
    }
    for member in [one, two, three] {
        member.stop().await;
    }
}

#[tokio::test]
async fn nodes_that_change_their_addresses_one_by_one_find_each_other_again() {
    let (one, two) = linked_pair().await;
    wait_linked(&[&one, &two]).await;
    let was_one = one.peer_address();
    let was_two = two.peer_address();
    let two = two.stop().await.start(&[]).await;
    wait_linked(&[&one, &two]).await;
    let one = one.stop().await.start(&[]).await;
    wait_linked(&[&one, &two]).await;
    assert_ne!((one.peer_address(), two.peer_address()), (was_one, was_two));
    assert_eq!(listed_nodes(&one), [("n2".to_owned(), true)]);
    assert_eq!(listed_nodes(&two), [("n1".to_owned(), true)]);
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn nodes_that_all_changed_addresses_reconnect_if_given_one_new_address() {
    let one = ClusterNode::start("n1", &[]).await;
    let two = ClusterNode::start("n2", &[&one]).await;
    let three = ClusterNode::start("n3", &[&one]).await;
    wait_linked(&[&one, &two, &three]).await;
    let one = one.stop().await;
    let two = two.stop().await;
    let three = three.stop().await;
    let three = three.start(&[]).await;
    let one = one.start(&[&three]).await;
    let two = two.start(&[&one]).await;
    wait_linked(&[&one, &two, &three]).await;
    for member in [one, two, three] {
        member.stop().await;
    }
}

#[tokio::test]
async fn nodes_find_each_other_without_join_addresses_after_all_were_stopped() {
    let one = ClusterNode::start("n1", &[]).await;
    let two = ClusterNode::start("n2", &[&one]).await;
    let three = ClusterNode::start("n3", &[&one]).await;
    wait_linked(&[&one, &two, &three]).await;
    let address = one.node.peer.unwrap();
    let one = one.stop().await;
    let two = two.stop().await;
    let three = three.stop().await;
    let one = one.start_on(address).await;
    let two = two.start(&[]).await;
    let three = three.start(&[]).await;
    wait_linked(&[&one, &two, &three]).await;
    for member in [one, two, three] {
        member.stop().await;
    }
}

#[tokio::test]
async fn a_node_starts_although_its_file_of_known_addresses_is_damaged() {
    let (one, two) = linked_pair().await;
    let two = two.stop().await;
    let file = two.data().join(FILE_NAME);
    assert!(
        std::fs::read_to_string(&file)
            .unwrap()
            .contains(&one.peer_address())
    );
    std::fs::write(&file, b"{\"peers\":[\0").unwrap();
    let two = two.start(&[&one]).await;
    wait_linked(&[&one, &two]).await;
    wait_until("the file is whole again", async || {
        std::fs::read_to_string(&file)
            .unwrap()
            .contains(&one.peer_address())
    })
    .await;
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn a_node_whose_clock_is_a_day_wrong_can_join_the_cluster() {
    let one = ClusterNode::start("n1", &[]).await;
    let wrong = |error_us| Tuning {
        clock_error_us: error_us,
        ..Tuning::default()
    };
    let two = ClusterNode::start_with_tuning("n2", &[&one], wrong(micros(24 * HOUR))).await;
    let three = ClusterNode::start_with_tuning("n3", &[&one], wrong(-micros(HOUR))).await;
    wait_linked(&[&one, &two, &three]).await;
    wait_until("the clocks are alarming", async || {
        let alarms = one.node.shared().replicator().alarms();
        ["n2", "n3"].iter().all(|name| {
            let words = format!("the clock of {name} is ");
            alarms.iter().any(|alarm| alarm.text.starts_with(&words))
        })
    })
    .await;
    // After a restart of n1, the two nodes with wrong clocks accept n1 again.
    let one = one.stop().await.start(&[&three]).await;
    wait_linked(&[&one, &two, &three]).await;
    for member in [one, two, three] {
        member.stop().await;
    }
}

#[tokio::test]
async fn an_unreachable_node_is_shown_as_down_with_an_alarm_until_it_returns() {
    let (one, two) = linked_pair().await;
    wait_linked(&[&one, &two]).await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    alice.next("user_join").await;
    one.node.mesh().unwrap().cut("n2");
    two.node.mesh().unwrap().cut("n1");
    assert_eq!(alice.next("user_leave").await["reason"], "lost");
    assert_eq!(listed_nodes(&one), [("n2".to_owned(), false)]);
    let missing = Alarm::no_link("n2", &two.peer_address().to_string());
    assert_eq!(one.node.shared().replicator().alarms(), [missing]);
    bob.say("lobby", "meanwhile").await;
    one.node.mesh().unwrap().mend("n2");
    two.node.mesh().unwrap().mend("n1");
    let joined = alice
        .next_where("bob", |f| {
            f["type"] == "user_join" && f["user"]["name"] == "bob"
        })
        .await;
    assert_eq!(joined["user"]["uid"], bob.uid());
    wait_same_history(&mut alice, &mut bob, "lobby", 1).await;
    wait_linked(&[&one, &two]).await;
    assert_eq!(one.node.shared().replicator().alarms(), []);
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn a_suspended_node_and_its_users_return_when_the_node_resumes() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let mut two = space.node("n2", &["--join", &one.peer_address()]);
    let mut alice = Client::connect(one.address().parse().unwrap()).await;
    alice.user_join(json!({"name": "alice"})).await;
    alice.join("lobby").await;
    let mut bob = Client::connect(two.address().parse().unwrap()).await;
    bob.user_join(json!({"name": "bob"})).await;
    bob.join("lobby").await;
    let is_bob = |frame: &serde_json::Value| frame["user"]["name"] == "bob";
    alice.next_where("bob", is_bob).await;
    two.signal("-STOP");
    assert_eq!(alice.next("user_leave").await["reason"], "lost");
    // Waits until n1 reports n2 as down. By then, all timeouts for a silent node have passed.
    let is_down = |frame: &serde_json::Value| {
        let nodes = frame["nodes"].as_array().unwrap();
        nodes.iter().any(|n| n["name"] == "n2" && n["up"] == false)
    };
    wait_until("n2 is down", async || {
        let mut probe = Client::connect(one.address().parse().unwrap()).await;
        is_down(&probe.request(json!({"type": "stats"})).await)
    })
    .await;
    alice.say("lobby", "where are you?").await;
    two.signal("-CONT");
    alice.next_where("bob again", is_bob).await;
    let missed = bob.next("new_message").await;
    assert_eq!(missed["text"], "where are you?");
    bob.say("lobby", "here").await;
    let said = alice.next_where("bob's", |f| f["text"] == "here").await;
    assert_eq!(said["uid"], bob.session["uid"]);
    let stopped = tokio::task::spawn_blocking(move || two.stop());
    assert!(
        tokio::time::timeout(DEADLINE, stopped)
            .await
            .unwrap()
            .unwrap()
            .success()
    );
    // n2 has announced its stop, so n1 no longer lists it, not even as down.
    wait_until("n2 has left", async || {
        let mut probe = Client::connect(one.address().parse().unwrap()).await;
        let stats = probe.request(json!({"type": "stats"})).await;
        stats["nodes"].as_array().unwrap().len() == 1
    })
    .await;
    drop(one);
}

#[tokio::test]
async fn a_new_node_that_finds_only_itself_at_a_name_waits_for_a_second_one() {
    let own = reusable_address();
    let start = async |name: &str, address| {
        let change = |config: &mut Config| {
            config.name = name.to_owned();
            config.peer = Some(PeerPort {
                address,
                search: false,
            });
            config.join = vec![format!("localhost:{}", own.port())];
        };
        TestNode::start_with(change, Tuning::default()).await
    };
    let one = start("n1", own).await;
    let mut client = one.connect().await;
    wait_until("the node says why it waits", async || {
        let state = client.request(json!({"type": "node_state"})).await;
        assert_eq!(state["serves"], false, "{state}");
        state["note"]
            .to_string()
            .contains("another node than itself at localhost")
    })
    .await;
    let two = start("n2", reusable_address()).await;
    let mut ann = one.user_in("ann", "ops").await;
    assert_eq!(ann.say("ops", "hello").await["seq"], 1);
    two.user("bob").await;
    tokio::join!(one.stop(), two.stop());
}
