//! Tests the checks that the fault tests use (`tests/faults/judge`): they must find each violation in a made-up
//! history, and none in a correct one.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::harness::judge::final_state::check;
use crate::harness::judge::history::{Ack, Action, Event, NodeSnapshot, Op, Position};
use crate::harness::judge::replay;
use crate::harness::judge::stalls::{self, FaultWindow};

const NOW: i64 = 1_763_800_000_000_000;

fn position(ts: i64, origin: &str, seq: u64) -> Position {
    Position {
        ts: NOW + ts,
        origin: origin.to_owned(),
        seq,
    }
}

fn message(text: &str) -> Action {
    Action::Message {
        text: text.to_owned(),
    }
}

/// A history of one sender in one room, on two nodes with the same contents.
struct SampleHistory {
    ops: Vec<Op>,
    nodes: Vec<NodeSnapshot>,
}

impl SampleHistory {
    /// Returns a history in which a node has acknowledged each action at the given position.
    fn from_actions(actions: &[(Action, Position)]) -> SampleHistory {
        let mut log = Vec::new();
        let mut ops = Vec::new();
        for (number, (action, position)) in actions.iter().enumerate() {
            let ack = Ack {
                node: "n1".to_owned(),
                at_us: position.ts,
                position: position.clone(),
                copies: 1,
            };
            ops.push(Op {
                uid: "ann".to_owned(),
                room: "lobby".to_owned(),
                nonce: number.to_string(),
                action: action.clone(),
                after: 0,
                requested_us: position.ts,
                acks: vec![ack],
            });
            log.push(Event {
                position: position.clone(),
                room: "lobby".to_owned(),
                uid: "ann".to_owned(),
                name: "Ann".to_owned(),
                nonce: number.to_string(),
                action: action.clone(),
            });
        }
        let node = |name: &str| NodeSnapshot {
            name: name.to_owned(),
            log: log.clone(),
            integrity: "ok".to_owned(),
            ..NodeSnapshot::default()
        };
        let nodes = vec![node("n1"), node("n2")];
        let mut story = SampleHistory { ops, nodes };
        story.update_rooms();
        story
    }

    /// Returns a history of three messages, of which the second is edited and the third deleted.
    fn sample() -> SampleHistory {
        let id = |number: u32| format!("ann.{number}");
        let text = "two!".to_owned();
        SampleHistory::from_actions(&[
            (message("one"), position(10, "n1-a", 1)),
            (message("two"), position(20, "n2-b", 1)),
            (message("three"), position(30, "n1-a", 2)),
            (Action::Edit { id: id(1), text }, position(40, "n2-b", 2)),
            (Action::Delete { id: id(2) }, position(50, "n1-a", 3)),
        ])
    }

    /// Recomputes the messages that each node shows from the node's stored events.
    fn update_rooms(&mut self) {
        for node in &mut self.nodes {
            let replay = replay::replay(&node.log);
            node.topics = replay
                .iter()
                .map(|(name, room)| (name.clone(), room.topic.clone()))
                .collect();
            node.rooms = replay
                .into_iter()
                .map(|(name, room)| (name, room.messages))
                .collect();
        }
    }

    fn violation_kinds(&self) -> Vec<&'static str> {
        let found = check(&self.ops, &self.nodes);
        let mut kinds: Vec<&'static str> = found.iter().map(|found| found.kind).collect();
        kinds.sort_unstable();
        kinds.dedup();
        kinds
    }
}

#[test]
fn the_checker_accepts_a_correct_history() {
    let story = SampleHistory::sample();
    assert_eq!(check(&story.ops, &story.nodes), []);
    let lobby = &story.nodes[0].rooms["lobby"];
    let texts: Vec<_> = lobby
        .iter()
        .map(|message| message.text.as_deref())
        .collect();
    assert_eq!(texts, [Some("one"), Some("two!"), None]);
}

#[test]
fn the_checker_reports_an_event_lost_on_one_node() {
    let mut story = SampleHistory::sample();
    story.nodes[1].log.remove(4);
    story.update_rooms();
    assert_eq!(story.violation_kinds(), ["differ", "lost"]);
}

#[test]
fn the_checker_reports_an_event_lost_on_all_nodes() {
    let mut story = SampleHistory::sample();
    for node in &mut story.nodes {
        node.log.remove(4);
    }
    story.update_rooms();
    assert_eq!(story.violation_kinds(), ["lost"]);
}

#[test]
fn the_checker_accepts_the_loss_of_an_unacknowledged_event() {
    let mut story = SampleHistory::sample();
    story.ops[4].acks.clear();
    for node in &mut story.nodes {
        node.log.remove(4);
    }
    story.update_rooms();
    assert_eq!(story.violation_kinds(), [""; 0]);
}

#[test]
fn the_checker_reports_a_stored_message_that_is_not_shown() {
    let mut story = SampleHistory::sample();
    for node in &mut story.nodes {
        node.rooms.get_mut("lobby").unwrap().remove(0);
    }
    assert_eq!(story.violation_kinds(), ["lost", "wrong"]);
}

#[test]
fn the_checker_reports_a_position_assigned_to_two_events() {
    let mut story = SampleHistory::sample();
    for node in &mut story.nodes {
        let mut elsewhere = node.log[0].clone();
        elsewhere.position = position(15, "n2-c", 1);
        node.log[0].nonce = "other".to_owned();
        node.log.push(elsewhere);
    }
    story.update_rooms();
    assert_eq!(story.violation_kinds(), ["invented", "replaced"]);
}

#[test]
fn the_checker_reports_a_message_shown_twice() {
    let mut story = SampleHistory::sample();
    for node in &mut story.nodes {
        let lobby = node.rooms.get_mut("lobby").unwrap();
        let mut stale_repeats = lobby[0].clone();
        stale_repeats.position = position(60, "n2-b", 3);
        lobby.push(stale_repeats);
    }
    assert_eq!(story.violation_kinds(), ["doubled", "reordered", "wrong"]);
}

#[test]
fn a_message_accepted_by_two_nodes_appears_once_at_the_earlier_position() {
    let mut story = SampleHistory::sample();
    for node in &mut story.nodes {
        let mut stale_repeats = node.log[0].clone();
        stale_repeats.position = position(5, "n2-c", 1);
        node.log.push(stale_repeats);
    }
    story.update_rooms();
    assert_eq!(story.violation_kinds(), [""; 0]);
    let first = &story.nodes[0].rooms["lobby"][0];
    assert_eq!((first.id.as_str(), first.position.ts), ("ann.0", NOW + 5));
}

#[test]
fn the_checker_reports_messages_in_the_wrong_order() {
    let mut story = SampleHistory::sample();
    story.nodes[1].rooms.get_mut("lobby").unwrap().swap(0, 1);
    assert_eq!(story.violation_kinds(), ["differ", "reordered", "wrong"]);
}

#[test]
fn the_checker_reports_messages_of_one_sender_in_swapped_order() {
    let mut story = SampleHistory::from_actions(&[
        (message("first"), position(20, "n1-a", 1)),
        (message("second"), position(10, "n2-b", 1)),
    ]);
    assert_eq!(story.violation_kinds(), ["reordered"]);
    // `after` is the newest timestamp that the sender has seen. The checks accept the reordered messages if `after` was
    // so far ahead of the clock that the node may have ignored it.
    story.ops[1].after = NOW + 3_600_000_000;
    assert_eq!(story.violation_kinds(), [""; 0]);
}

#[test]
fn the_checker_reports_a_gap_in_a_nodes_sequence_numbers() {
    let mut story = SampleHistory::sample();
    story.ops[2].acks.clear();
    for node in &mut story.nodes {
        node.log.remove(2);
    }
    story.update_rooms();
    assert_eq!(story.violation_kinds(), ["gap"]);
}

#[test]
fn the_checker_reports_nodes_that_show_different_texts() {
    let mut story = SampleHistory::sample();
    let lobby = story.nodes[1].rooms.get_mut("lobby").unwrap();
    lobby[1].text = Some("two".to_owned());
    assert_eq!(story.violation_kinds(), ["differ", "wrong"]);
}

#[test]
fn the_checker_reports_a_message_with_a_wrong_time() {
    let day = 86_400_000_000;
    let mut story = SampleHistory::from_actions(&[(message("one"), position(day, "n1-a", 1))]);
    story.ops[0].requested_us = NOW;
    story.ops[0].acks[0].at_us = NOW;
    assert_eq!(story.violation_kinds(), ["misdated"]);
}

#[test]
fn the_checker_reports_a_damaged_database_file() {
    let mut story = SampleHistory::sample();
    story.nodes[0].integrity = "row 7 missing from index".to_owned();
    assert_eq!(story.violation_kinds(), ["damaged"]);
}

#[test]
fn replaying_a_log_applies_the_latest_topic_and_reactions() {
    let apply_reaction = |emoji: &str, on| Action::React {
        id: "ann.0".to_owned(),
        emoji: emoji.to_owned(),
        on,
    };
    let topic = |text: &str| Action::Topic {
        text: text.to_owned(),
    };
    let story = SampleHistory::from_actions(&[
        (message("one"), position(10, "n1-a", 1)),
        (apply_reaction("+", true), position(20, "n1-a", 2)),
        (apply_reaction("-", true), position(30, "n1-a", 3)),
        (apply_reaction("+", false), position(40, "n1-a", 4)),
        (topic("later"), position(60, "n1-a", 5)),
        (topic("earlier"), position(50, "n2-b", 1)),
    ]);
    let node = &story.nodes[0];
    let reactions = BTreeMap::from([("-".to_owned(), vec!["Ann".to_owned()])]);
    assert_eq!(node.rooms["lobby"][0].reactions, reactions);
    assert_eq!(node.topics["lobby"], "later");
}

#[test]
fn time_without_any_reachable_node_does_not_count_as_waiting() {
    let second = Duration::from_secs;
    let answers = [1, 2, 9, 10].map(|at| (0, second(at)));
    let others = (1..11).map(|at| (1, second(at)));
    let answers: Vec<_> = answers.into_iter().chain(others).collect();
    let window = |begun, healed, reachable| FaultWindow {
        begun: second(begun),
        healed: second(healed),
        reachable: second(reachable),
    };
    let wait = |windows: &[FaultWindow]| stalls::longest_stalls(&answers, windows, second(11))[0];
    assert_eq!(wait(&[window(2, 4, 2)]), (second(7), 0));
    assert_eq!(wait(&[window(2, 7, 7)]), (second(2), 0));
    // During the second fault no node was available for three seconds. The writer's wait excludes these seconds.
    assert_eq!(wait(&[window(2, 4, 2), window(5, 8, 8)]), (second(4), 0));
}

#[test]
fn a_changed_file_is_found_and_a_lost_one_if_it_had_two_copies() {
    use crate::harness::judge::files::{StoredFile, check};
    let found = |copies, served: Result<&[u8], &str>| {
        let path = "/files/a".to_owned();
        let hash = blake3::hash(b"plan");
        let served = served.map(<[u8]>::to_vec).map_err(str::to_owned);
        check(&StoredFile { path, hash, copies }, "n1", &served).map(|found| found.kind)
    };
    assert_eq!(found(2, Ok(b"plan")), None);
    assert_eq!(found(1, Ok(b"pla")), Some("changed file"));
    assert_eq!(found(2, Err("unavailable")), Some("lost file"));
    assert_eq!(found(1, Err("unavailable")), None);
}
