//! Tests the list of known nodes, and the alarms about them, while links to these nodes open and end.

use std::sync::Arc;
use std::time::Duration;

use chat_protocol::peer::{Hello, Incarnation, PEER_PROTOCOL};
use chat_protocol::time::{HOUR, SteadyTime};
use chat_protocol::{Origin, Ts, VersionVector};

use super::alarms::{CLOCK_OFFSET_ALARM, REFUSED_ALARM};
use super::known_nodes::KnownNodes;
use crate::cluster::links::PingStats;
use crate::cluster::replication::LinkId;

fn second(number: u64) -> SteadyTime {
    SteadyTime::after_start(Duration::from_secs(number))
}

fn texts(nodes: &KnownNodes) -> Vec<String> {
    nodes.alarms().into_iter().map(|alarm| alarm.text).collect()
}
const LINK: LinkId = LinkId(1);

fn hello() -> Hello {
    Hello {
        protocol: PEER_PROTOCOL,
        node: "n2".to_owned(),
        incarnation: Incarnation(1),
        origin: Origin::parse("n2-0000").unwrap(),
        client_address: "127.0.0.1:9002".to_owned(),
        peer_address: "127.0.0.1:9998".to_owned(),
        dial: 0,
        time: Ts(0),
        server: "chat/0.8.0".to_owned(),
        started: Ts(5),
        known: vec![],
        facts: true,
    }
}

/// Returns the known nodes after a link to n2 has opened.
fn linked() -> KnownNodes {
    let mut nodes = KnownNodes::default();
    nodes.link_up(LINK, &hello(), Arc::default());
    nodes.refresh(second(1), |_| None);
    nodes
}

#[test]
fn a_node_is_up_while_it_has_a_link_and_listed_for_an_hour_after_it() {
    let mut nodes = KnownNodes::default();
    let hello = hello();
    let health = Arc::new(PingStats::default());
    nodes.link_up(LinkId(1), &hello, health.clone());
    nodes.link_up(LinkId(2), &hello, health);
    let now = second(9);
    assert!(
        !nodes.link_down(now, LinkId(1), &hello.origin),
        "there is another"
    );
    assert!(nodes.infos()[0].up && nodes.alarms().is_empty());
    assert!(nodes.link_down(now, LinkId(2), &hello.origin));
    assert!(!nodes.infos()[0].up);
    assert_eq!(texts(&nodes), ["there is no link to n2 (127.0.0.1:9998)"]);
    nodes.refresh(now + HOUR, |_| None);
    assert_eq!(nodes.infos(), []);
}

#[test]
fn a_node_that_announced_its_shutdown_is_not_listed_as_down() {
    let mut nodes = linked();
    let origin = hello().origin;
    nodes.mark_leaving(&origin);
    assert!(nodes.infos()[0].up, "it is still there");
    assert!(nodes.link_down(second(1), LINK, &origin));
    assert_eq!(nodes.infos(), []);
    // A second link to the node opens late and ends at once. The node has announced its shutdown, so the list still
    // leaves it out.
    nodes.link_up(LinkId(2), &hello(), Arc::default());
    nodes.link_down(second(1), LinkId(2), &origin);
    assert_eq!(nodes.infos(), []);
    // The node restarts, and its new process disappears without announcing a shutdown.
    let mut next = hello();
    next.incarnation = Incarnation(2);
    nodes.link_up(LinkId(3), &next, Arc::default());
    nodes.link_down(second(1), LinkId(3), &origin);
    assert!(!nodes.infos()[0].up);
}

#[test]
fn a_node_that_began_a_new_log_is_listed_once() {
    for address in ["127.0.0.1:9998", "127.0.0.1:9997"] {
        let mut nodes = linked();
        nodes.link_down(second(1), LINK, &hello().origin);
        let mut again = hello();
        again.incarnation = Incarnation(2);
        again.origin = Origin::parse("n2-1111").unwrap();
        again.peer_address = address.to_owned();
        nodes.link_up(LinkId(2), &again, Arc::default());
        nodes.refresh(second(3), |_| None);
        assert_eq!((nodes.infos().len(), nodes.infos()[0].up), (1, true));
        assert!(nodes.alarms().is_empty());
    }
}

#[test]
fn a_clock_that_is_far_off_raises_an_alarm() {
    let mut nodes = KnownNodes::default();
    let health = Arc::new(PingStats::default());
    nodes.link_up(LINK, &hello(), health.clone());
    health.note(0, 10, Ts(0) + CLOCK_OFFSET_ALARM, Ts(5));
    assert!(nodes.alarms().is_empty());
    health.note(5, 10, Ts(-90_000_000), Ts(0));
    assert_eq!(
        texts(&nodes),
        ["the clock of n2 is 90.0 s behind this node's"]
    );
}

#[test]
fn many_refusals_in_a_minute_are_an_alarm_for_as_long_as_they_go_on() {
    let mut nodes = KnownNodes::default();
    nodes.set_refused(REFUSED_ALARM - 1);
    nodes.refresh(second(1), |_| None);
    assert!(nodes.alarms().is_empty());
    nodes.set_refused(REFUSED_ALARM);
    assert!(
        texts(&nodes)[0].starts_with("20 connections"),
        "{:?}",
        texts(&nodes)
    );
    nodes.refresh(second(60), |_| None);
    assert_eq!(texts(&nodes).len(), 1, "in the minute before");
    nodes.refresh(second(120), |_| None);
    assert!(nodes.alarms().is_empty());
}

#[test]
fn two_nodes_with_the_same_name_raise_an_alarm() {
    let alarm = "more than one node is called n2 (127.0.0.1:9997 and 127.0.0.1:9998): \
                 give each a --name of its own";
    // This node and another one have the same name.
    let mut nodes = KnownNodes::new("n2", "127.0.0.1:9997");
    assert_eq!(nodes.new_duplicate_names(), [""; 0]);
    nodes.link_up(LINK, &hello(), Arc::default());
    assert_eq!(texts(&nodes), [alarm]);
    assert_eq!(nodes.new_duplicate_names(), [alarm]);
    assert_eq!(nodes.new_duplicate_names(), [""; 0]);
    nodes.link_down(second(1), LINK, &hello().origin);
    assert_eq!(texts(&nodes), ["there is no link to n2 (127.0.0.1:9998)"]);

    // Two other nodes have the same name.
    let mut nodes = KnownNodes::new("n1", "127.0.0.1:9999");
    nodes.link_up(LINK, &hello(), Arc::default());
    let mut other = hello();
    other.origin = Origin::parse("n2-1111").unwrap();
    other.incarnation = Incarnation(2);
    other.peer_address = "127.0.0.1:9997".to_owned();
    nodes.link_up(LinkId(2), &other, Arc::default());
    assert_eq!(texts(&nodes), [alarm]);
}

#[test]
fn a_node_has_to_announce_its_facts_again_on_a_new_link() {
    let facts = |count| -> VersionVector { [(hello().origin, count)].into_iter().collect() };
    let mut nodes = linked();
    assert_eq!(nodes.has_facts_of_peers(&facts(1)), None);
    nodes.set_facts(LINK, &facts(2));
    assert_eq!(nodes.has_facts_of_peers(&facts(1)), Some(false));
    assert_eq!(nodes.has_facts_of_peers(&facts(2)), Some(true));
    nodes.link_down(second(1), LINK, &hello().origin);
    nodes.link_up(LinkId(2), &hello(), Arc::default());
    assert_eq!(nodes.has_facts_of_peers(&facts(2)), None);
}
