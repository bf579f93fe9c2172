//! Tests the monitoring pane: its screens, and how it reports nodes that go down and come up.

use chat_client::ClientEvent;
use chat_protocol::fact::Rank;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::server::{ErrorFrame, Role, Session};
use chat_protocol::stats::{
    BridgeFigures, NodeFigures, NodeInfo, PeerFigures, Quantiles, RoomFigures, Stats,
};
use chat_protocol::{ClientFrame, ErrorCode, Re, ServerFrame, Ts};
use crossterm::event::KeyCode;
use insta::assert_snapshot;

use crate::model::event::TuiEvent;
use crate::model::monitor::report::text_report;
use crate::model::monitor::{List, json};
use crate::test_support::{TestClient, uid};

/// Starts as an administrator, with the monitoring pane open.
pub fn admin_story(columns: u16, rows: u16) -> TestClient {
    let mut alice = TestClient::new(columns, rows).holding(&[
        "stats",
        "health",
        "extra_figures",
        "load_history",
        "ping",
    ]);
    online_as(&mut alice, "n1", Role::Admin);
    alice.press(KeyCode::F(2));
    alice
}

fn online_as(alice: &mut TestClient, node: &str, role: Role) {
    alice.client_event(ClientEvent::Online {
        session: Box::new(Session {
            user: "alice".to_owned(),
            uid: uid("alice"),
            guest: true,
            rank: Rank::Guest,
            role,
            token: "token".to_owned(),
            node: node.to_owned(),
            rooms: Vec::new(),
            former: None,
            poll: None,
            node_key: None,
            time: None,
        }),
        address: "127.0.0.1:9001".to_owned(),
    });
}

pub fn info(name: &str, up: bool) -> NodeInfo {
    let number: u16 = name.trim_start_matches('n').parse().unwrap_or(1);
    NodeInfo {
        name: name.to_owned(),
        address: format!("127.0.0.1:{}", 9000 + number),
        up,
        rtt_us: None,
        down_s: (!up).then_some(0),
    }
}

/// Returns the statistics of a node that has run for `uptime_s` seconds, with links to `peers`.
pub fn figures(name: &str, uptime_s: u64, peers: &[&str]) -> NodeFigures {
    let number: u64 = name.trim_start_matches('n').parse().unwrap_or(1);
    let peer = |peer: &&str| PeerFigures {
        name: (*peer).to_owned(),
        address: "127.0.0.1:9998".to_owned(),
        up: true,
        rtt_us: 120 * number,
        lag_events: 0,
        clock_offset_us: -15 * number as i64,
        heard: true,
        server: "chat/0.7.0".to_owned(),
        started: Ts(1),
        queued: 0,
    };
    let room = |room: &str, messages| RoomFigures {
        room: room.to_owned(),
        messages,
        users: 12,
    };
    NodeFigures {
        node: name.to_owned(),
        uptime_s,
        sessions: 10 * number as u32,
        connections: 11 * number as u32,
        rooms: 7,
        messages_per_s: 20.0 + (uptime_s % 10) as f64,
        deliveries_per_s: 1_000.0 / number as f64,
        commit_us: Quantiles { p50: 330, p99: 900 },
        delivery_us: Quantiles {
            p50: 410,
            p99: 12_000,
        },
        memory_bytes: 24_000_000 * number,
        cpu_ms: uptime_s.wrapping_mul(25 * number),
        store_bytes: 80_000_000_u64.wrapping_add(uptime_s.wrapping_mul(4_096)),
        events: 15_400,
        peers: peers.iter().map(peer).collect(),
        server: "chat/0.7.0".to_owned(),
        messages: 15_000,
        deliveries: 300_000,
        top_rooms: vec![
            room("lobby", 900),
            room("運用-デプロイ", 42),
            room("ops", 7),
        ],
        ..NodeFigures::default()
    }
}

pub fn stats(nodes: Vec<NodeInfo>, figures: Vec<NodeFigures>) -> Stats {
    Stats {
        node: "n1".to_owned(),
        server: "chat/0.7.0".to_owned(),
        uptime_s: figures.first().map_or(0, |figures| figures.uptime_s),
        nodes,
        figures,
    }
}

/// Returns the statistics of two healthy nodes.
fn two_nodes(uptime_s: u64) -> Stats {
    let nodes = vec![info("n1", true), info("n2", true)];
    let figures = vec![
        figures("n1", uptime_s, &["n2"]),
        figures("n2", uptime_s, &["n1"]),
    ];
    stats(nodes, figures)
}

/// Returns the statistics of a cluster of two nodes, of which the second has been down for `down_s` seconds.
fn one_node_down(uptime_s: u64, down_s: u64) -> Stats {
    let down = NodeInfo {
        down_s: Some(down_s),
        ..info("n2", false)
    };
    let mut own = figures("n1", uptime_s, &["n2"]);
    own.peers[0].up = false;
    own.peers[0].heard = false;
    own.alarms = vec!["there is no link to n2 (127.0.0.1:9998)".to_owned()];
    stats(vec![info("n1", true), down], vec![own])
}

pub fn receive_stats(alice: &mut TestClient, stats: Stats) {
    alice.wait(1);
    alice.receive_frame(ServerFrame::Stats(Box::new(stats)));
}

/// Gives the monitor the node's verdict: these alarms, and those about the nodes that are down.
pub fn receive_alarms(alice: &mut TestClient, alarms: Vec<Alarm>) {
    let cluster = &mut alice.state.monitor.live;
    cluster.judged = None;
    let mut health = cluster.health().into_owned();
    health.alarms.extend(alarms);
    health.alarms.sort_by_key(|alarm| (alarm.level, alarm.kind));
    cluster.set_health(alice.state.now, health);
}

/// Simulates a minute with two healthy nodes. For the next five seconds, node n2 is down and node n1 has alarms.
pub fn node_failure(columns: u16, rows: u16) -> TestClient {
    let mut alice = admin_story(columns, rows);
    for second in 100..160 {
        receive_stats(&mut alice, two_nodes(second));
    }
    for second in 0..5 {
        let mut stats = one_node_down(160 + second, second);
        let own = &mut stats.figures[0];
        let full = "the store cannot write: is the disk full?";
        own.alarms.push(full.to_owned());
        own.throttled = 12;
        receive_stats(&mut alice, stats);
        receive_alarms(
            &mut alice,
            vec![Alarm::new(AlarmKind::CannotStore, full).at("n1")],
        );
    }
    alice
}

pub fn event_texts(alice: &TestClient) -> Vec<String> {
    let events = &alice.state.monitor.cluster().events;
    let words = events
        .iter()
        .map(|e| format!("{} {}", e.node, e.what.text()));
    words.collect()
}

fn stats_requests(alice: &mut TestClient) -> Vec<Option<u64>> {
    let asked = alice
        .take_asked()
        .into_iter()
        .filter_map(|asked| match asked {
            (_, ClientFrame::Stats { every, .. }) => Some(every),
            _ => None,
        });
    asked.collect()
}

#[test]
fn a_narrow_pane_shows_one_list_and_the_worst_alarm() {
    assert_snapshot!(node_failure(40, 12).screen());
}

#[test]
fn a_usual_pane_shows_the_nodes_and_what_has_happened() {
    assert_snapshot!(node_failure(80, 24).screen());
}

#[test]
fn a_wide_pane_shows_all_lists() {
    assert_snapshot!(node_failure(200, 50).screen());
}

#[test]
fn the_enter_key_opens_the_details_of_a_node_or_a_room() {
    let mut alice = node_failure(80, 24);
    alice.press(KeyCode::Enter);
    assert_snapshot!("all_of_a_node", alice.screen());
    alice.press(KeyCode::Esc);
    alice.press(KeyCode::Tab);
    alice.press(KeyCode::Down);
    assert_snapshot!("the_list_of_rooms", alice.screen());
    alice.press(KeyCode::Enter);
    assert_snapshot!("all_of_a_room", alice.screen());
    alice.press(KeyCode::Esc);
    assert!(
        alice.screen().contains("MESSAGES/MIN"),
        "{}",
        alice.screen()
    );
}

#[test]
fn the_details_of_a_node_show_that_its_bridges_certificate_has_expired() {
    let mut alice = admin_story(120, 60);
    let mut stats = two_nodes(100);
    stats.figures[0].bridges = vec![BridgeFigures {
        name: "web-7".to_owned(),
        address: "10.0.0.7".to_owned(),
        certificate_expires: Some(alice.state.now.just_before()),
    }];
    receive_stats(&mut alice, stats);
    alice.press(KeyCode::Enter);
    alice.sees("web-7");
    alice.sees("certificate has expired");
}

#[test]
fn help_in_the_pane_begins_with_its_keys() {
    let mut alice = admin_story(80, 24);
    alice.press(KeyCode::F(1));
    assert_snapshot!(alice.screen());
    alice.press(KeyCode::Esc);
    assert!(alice.state.monitor.open);
}

#[test]
fn the_client_requests_statistics_only_while_the_monitoring_pane_is_open() {
    let mut alice = admin_story(80, 24);
    assert_eq!(stats_requests(&mut alice), [Some(1000)]);
    receive_stats(&mut alice, two_nodes(100));
    assert_eq!(stats_requests(&mut alice), []);
    alice.offline();
    alice.wait(1);
    assert_eq!(stats_requests(&mut alice), []);
    online_as(&mut alice, "n2", Role::Admin);
    assert_eq!(stats_requests(&mut alice), [Some(1000)]);
    alice.press(KeyCode::F(2));
    assert_eq!(stats_requests(&mut alice), [Some(0)]);
    let mut late = two_nodes(101);
    late.node = "n2".to_owned();
    receive_stats(&mut alice, late);
    assert_eq!(
        alice.state.monitor.cluster().asked,
        "n1",
        "nobody looks any more"
    );
}

#[test]
fn a_user_without_administrator_rights_cannot_use_the_monitoring_pane() {
    let mut alice = TestClient::in_lobby(120, 24, Vec::new());
    alice.press(KeyCode::F(2));
    assert!(!alice.state.monitor.open && stats_requests(&mut alice).is_empty());
    assert!(
        alice
            .screen()
            .contains("the monitoring pane is for operators")
    );
    let mut alice = TestClient::new(80, 24).holding(&["stats"]);
    alice.state.monitor.open = true;
    online_as(&mut alice, "n1", Role::User);
    assert_eq!(stats_requests(&mut alice), []);
    assert_snapshot!(alice.screen());
    alice.press(KeyCode::F(2));
    assert!(!alice.state.monitor.open);
}

#[test]
fn a_lost_node_is_shown_with_its_last_figures_until_it_returns() {
    let mut alice = admin_story(120, 24);
    receive_stats(&mut alice, two_nodes(100));
    receive_stats(&mut alice, one_node_down(101, 3));
    let screen = alice.screen();
    let words = " down since 08:59:59 (3 s) · last seen: 20 sessions, 20 msg/s, 45.8M, store 76.7M";
    assert!(screen.contains(words), "{screen}");
    assert!(screen.contains("ALARM n2: down for 3 s"), "{screen}");
    assert_eq!(event_texts(&alice), ["n2 lost"]);
    for second in 102..105 {
        receive_stats(&mut alice, one_node_down(second, second - 98));
    }
    for second in 105..107 {
        receive_stats(&mut alice, two_nodes(second));
    }
    assert_eq!(
        event_texts(&alice),
        ["n2 lost", "n2 back after 7 s", "n2 has caught up"]
    );
}

#[test]
fn the_pane_reports_events_found_by_comparing_successive_statistics() {
    let mut alice = admin_story(80, 24);
    receive_stats(&mut alice, two_nodes(100));
    assert_eq!(
        event_texts(&alice),
        [""; 0],
        "who is there at the start has not joined"
    );
    let mut three = two_nodes(101);
    three.nodes.push(info("n3", true));
    three.figures.push(figures("n3", 1, &["n1"]));
    receive_stats(&mut alice, three);
    for waiting in [4001, 4523] {
        receive_stats(&mut alice, two_nodes(102));
        let alarm = Alarm::new(
            AlarmKind::StoreStalled,
            format!("{waiting} requests wait for the store"),
        );
        receive_alarms(&mut alice, vec![alarm.at("n1")]);
    }
    let mut again = two_nodes(104);
    again.figures[1].uptime_s = 1;
    again.figures[1].server = "chat/0.8.0".to_owned();
    receive_stats(&mut alice, again);
    receive_alarms(&mut alice, Vec::new());
    assert_eq!(
        event_texts(&alice),
        [
            "n3 joined",
            "n3 was shut down normally",
            "n1 alarm: 4001 requests wait for the store",
            "n2 was started again",
            "n2 runs chat/0.8.0 now, before chat/0.7.0",
            "n1 over: 4523 requests wait for the store",
        ]
    );
}

#[test]
fn a_paused_pane_stands_still_and_catches_up() {
    let mut alice = admin_story(80, 24);
    receive_stats(&mut alice, two_nodes(100));
    alice.press(KeyCode::Char(' '));
    let paused = alice.screen();
    assert!(paused.contains("PAUSED 09:00:01"), "{paused}");
    receive_stats(&mut alice, one_node_down(101, 0));
    assert_eq!(alice.screen(), paused);
    alice.press(KeyCode::Char(' '));
    let screen = alice.screen();
    assert!(
        screen.contains("1 DOWN") && screen.contains("n2 lost"),
        "{screen}"
    );
}

#[test]
fn the_selected_room_stays_selected_when_it_becomes_the_busiest() {
    let mut alice = admin_story(80, 24);
    receive_stats(&mut alice, two_nodes(100));
    alice.press(KeyCode::Tab);
    alice.press(KeyCode::End);
    let rooms = |alice: &TestClient| alice.state.monitor.names(List::Rooms);
    assert_eq!(rooms(&alice), ["lobby", "運用-デプロイ", "ops"]);
    let mut busy = two_nodes(101);
    busy.figures[0].top_rooms[2].messages = 1_000;
    receive_stats(&mut alice, busy);
    assert_eq!(rooms(&alice), ["ops", "lobby", "運用-デプロイ"]);
    alice.press(KeyCode::Enter);
    assert!(alice.screen().contains("#ops"), "{}", alice.screen());
}

#[test]
fn a_node_that_sends_no_statistics_is_shown_with_a_warning() {
    let mut alice = admin_story(80, 24);
    receive_stats(&mut alice, two_nodes(100));
    let mut silent = two_nodes(101);
    silent.figures.pop();
    receive_stats(&mut alice, silent);
    let screen = alice.screen();
    assert!(
        screen.contains("silent") && screen.contains("WARNING n2: sends no statistics"),
        "{screen}"
    );
}

#[test]
fn old_figures_are_called_old() {
    let mut alice = admin_story(80, 24);
    receive_stats(&mut alice, two_nodes(100));
    alice.offline();
    alice.wait(5);
    let screen = alice.screen();
    assert!(
        screen.contains("OLD 09:00:01") && screen.contains("connection lost"),
        "{screen}"
    );
}

#[test]
fn the_cluster_status_is_printed_as_text_and_as_json() {
    let alice = node_failure(80, 24);
    let cluster = alice.state.monitor.cluster();
    assert_snapshot!("as_text", text_report(cluster, &jiff::tz::TimeZone::UTC));
    let line = json::to_json_line(cluster, 0);
    assert!(!line.contains('\n'));
    let value: serde_json::Value = serde_json::from_str(&line).unwrap();
    assert_eq!(value["nodes"][1]["state"], "down");
    assert_eq!(value["nodes"][0]["figures"]["sessions"], 10);
    assert_eq!(
        value["nodes"][1]["figures"]["sessions"], 20,
        "the last that was seen"
    );
    assert_eq!(value["events"][0]["words"], "lost");
    assert_eq!(value["alarms"][0]["level"], "alarm");
    let nothing_new = json::to_json_line(cluster, cluster.events.back().unwrap().number);
    let value: serde_json::Value = serde_json::from_str(&nothing_new).unwrap();
    assert_eq!(value["events"], serde_json::json!([]));
}

#[test]
fn every_size_of_the_pane_can_be_drawn() {
    for (columns, rows) in [
        (0, 0),
        (1, 1),
        (2, 5),
        (10, 3),
        (39, 11),
        (61, 9),
        (139, 30),
        (300, 100),
    ] {
        let mut alice = node_failure(80, 24);
        alice.handle_event(TuiEvent::Resize(columns, rows));
        for _ in 0..4 {
            alice.screen();
            alice.press(KeyCode::Enter);
            alice.screen();
            alice.press(KeyCode::End);
            alice.screen();
            alice.press(KeyCode::Esc);
            alice.press(KeyCode::Tab);
        }
    }
}

/// Returns the ids of the requests for statistics since the last call.
fn stats_request_ids(alice: &mut TestClient) -> Vec<i64> {
    let asked = alice
        .take_asked()
        .into_iter()
        .filter_map(|asked| match asked {
            (
                re,
                ClientFrame::Stats {
                    every: Some(1_000), ..
                },
            ) => Some(re),
            _ => None,
        });
    asked.collect()
}

fn refuse(alice: &mut TestClient, re: i64, code: ErrorCode, retry_after_ms: Option<u64>) {
    alice.receive_answer(
        Some(Re::Number(re)),
        ServerFrame::Error(ErrorFrame {
            code,
            message: "not now".to_owned(),
            retry_after_ms,
            suggestion: None,
            member: false,
        }),
    );
}

#[test]
fn refused_statistics_are_requested_again_after_the_time_the_node_gave() {
    let mut alice = admin_story(80, 24);
    for (retry_after_ms, wait) in [(None, 1), (Some(0), 1), (Some(3_000), 3)] {
        let asked = stats_request_ids(&mut alice);
        assert_eq!(asked.len(), 1);
        refuse(&mut alice, asked[0], ErrorCode::RateLimited, retry_after_ms);
        assert!(alice.screen().contains("not now"));
        for _ in 1..wait {
            alice.wait(1);
        }
        assert_eq!(stats_request_ids(&mut alice), [0; 0]);
        alice.wait(1);
    }
    assert_eq!(stats_request_ids(&mut alice).len(), 1);
}

#[test]
fn after_a_forbidden_statistics_request_the_client_waits_for_the_next_connection() {
    let mut alice = admin_story(80, 24);
    let asked = stats_request_ids(&mut alice);
    refuse(&mut alice, asked[0], ErrorCode::Forbidden, Some(1));
    alice.wait(60);
    assert_eq!(stats_request_ids(&mut alice), [0; 0]);
    alice.offline();
    online_as(&mut alice, "n2", Role::Admin);
    assert_eq!(stats_request_ids(&mut alice).len(), 1);
}

/// Lets the client try both nodes in vain.
fn reach_no_node(alice: &mut TestClient) {
    for (node, pause_s) in [("n2", 0), ("n1", 1)] {
        let node = info(node, true).address;
        alice.client_event(ClientEvent::Connecting { node, attempt: 1 });
        alice.client_event(ClientEvent::Offline {
            reason: "connection refused".to_owned(),
            retry_in: std::time::Duration::from_secs(pause_s),
        });
    }
}

#[test]
fn no_node_is_up_while_none_can_be_reached() {
    let mut alice = admin_story(100, 24);
    receive_stats(&mut alice, two_nodes(100));
    alice.offline();
    reach_no_node(&mut alice);
    alice.wait(5);
    reach_no_node(&mut alice);
    let screen = alice.screen();
    for words in [
        "0 up 2 DOWN",
        "no other node can be reached",
        "n2: down for 5 s",
    ] {
        assert!(screen.contains(words), "{words}: {screen}");
    }
    assert_eq!(event_texts(&alice), ["n1 lost", "n2 lost"]);
    online_as(&mut alice, "n1", Role::Admin);
    receive_stats(&mut alice, two_nodes(1));
    let screen = alice.screen();
    assert!(
        screen.contains("2 up") && !screen.contains("ALARM"),
        "{screen}"
    );
}

#[test]
fn whoami_names_the_node_to_which_a_bridge_has_moved_the_session() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let session = r#"{"type":"session","user":"alice","uid":"alice","guest":true,"role":"user","token":"t","node":"n2"}"#;
    alice.receive_frame(ServerFrame::decode(session).unwrap());
    alice.wait(30);
    alice.submit("/whoami");
    assert!(
        alice.screen().contains("connection to n2"),
        "{}",
        alice.screen()
    );
}
