use std::time::Duration;

use chat_protocol::server::MessageUpdate;
use chat_protocol::time::MINUTE;

use super::*;
use crate::test_support::message;

fn texts(timeline: &Timeline) -> Vec<String> {
    let text = |m: &Message| m.text.clone().unwrap_or_default();
    let mut texts: Vec<String> = timeline.messages_newest_first().map(text).collect();
    texts.reverse();
    texts
}

#[test]
fn overlapping_pages_show_each_message_once_and_in_order() {
    let all: Vec<Message> = (0..20)
        .map(|n| message(n, "alice", &n.to_string()))
        .collect();
    let mut timeline = Timeline::default();
    for part in [10..20, 5..15, 0..8, 0..20] {
        for at in part.rev() {
            timeline.insert(all[at].clone());
        }
    }
    let wanted: Vec<String> = (0..20).map(|n| n.to_string()).collect();
    assert_eq!(texts(&timeline), wanted);
}

#[test]
fn a_message_received_with_two_timestamps_is_shown_at_the_earlier_one() {
    let first = message(1, "alice", "a");
    let second = message(2, "bob", "b");
    let mut moved = first.clone();
    moved.ts = second.ts.just_after();
    for order in [[&first, &moved], [&moved, &first]] {
        let mut timeline = Timeline::default();
        timeline.insert(second.clone());
        order.into_iter().for_each(|m| {
            timeline.insert(m.clone());
        });
        assert_eq!(texts(&timeline), ["a", "b"]);
    }
}

proptest::proptest! {
    /// Messages arrive in random order and several times. One message may arrive with different timestamps, because
    /// several nodes may have accepted it.
    #[test]
    fn the_timeline_does_not_depend_on_the_order_in_which_messages_arrive(
        heard in proptest::collection::vec((0_u64..12, 0_i64..4, 0_i64..3, 0_u8..8), 1..60),
        turn in 0_usize..60,
    ) {
        let heard: Vec<Message> = heard
            .into_iter()
            .map(|(n, place, edit, fate)| {
                let mut message = message(n, "alice", &format!("{n} edited {edit}"));
                message.ts = message.ts.shifted(place * 90_000_000);
                message.edited = (edit > 0).then_some(Ts(edit));
                if fate == 0 {
                    (message.deleted, message.text, message.edited) = (true, None, None);
                }
                message
            })
            .collect();
        let list = |messages: &mut dyn Iterator<Item = &Message>| {
            let mut timeline = Timeline::default();
            messages.for_each(|m| {
                timeline.insert(m.clone());
            });
            timeline.items
        };
        let forward = list(&mut heard.iter());
        let backward = list(&mut heard.iter().rev());
        let (head, tail) = heard.split_at(turn % heard.len());
        let turned = list(&mut tail.iter().chain(head).chain(tail));
        proptest::prop_assert_eq!(&forward, &backward);
        proptest::prop_assert_eq!(&forward, &turned);
    }
}

#[test]
fn a_message_moved_before_the_loaded_range_comes_back_with_older_pages() {
    let mut timeline = Timeline::default();
    timeline.reset(HistoryEdge::More, HistoryEdge::End);
    (10..13).for_each(|n| {
        timeline.insert(message(n, "alice", &n.to_string()));
    });
    let mut moved = message(12, "alice", "12");
    moved.ts = message(2, "alice", "").ts;
    assert_eq!(timeline.insert_live(moved.clone()), InsertResult::Outside);
    assert_eq!(texts(&timeline), ["10", "11"]);
    // The moved message is now older than all loaded ones. The oldest loaded timestamp must not change, so that the
    // next older page, which ends there, contains the moved message.
    assert_eq!(timeline.oldest_ts(), Some(message(10, "alice", "").ts));
    timeline.insert(moved);
    assert_eq!(texts(&timeline), ["12", "10", "11"]);
}

#[test]
fn live_messages_that_arrive_during_a_page_request_are_added_after_it() {
    let mut timeline = Timeline::default();
    timeline.reset(HistoryEdge::More, HistoryEdge::More);
    let at = |n: u64, text: &str| message(n, "alice", text);
    (10..13).for_each(|n| {
        timeline.insert(at(n, &n.to_string()));
    });
    timeline.set_older_requested();
    timeline.set_newer_requested();
    for (n, text) in [(20, "new"), (8, "late"), (2, "of long ago")] {
        assert_eq!(timeline.insert_live(at(n, text)), InsertResult::Outside);
    }
    let mut within = at(30, "late too");
    within.ts = at(11, "").ts.just_after();
    assert_eq!(timeline.insert_live(within), InsertResult::New);
    assert_eq!(texts(&timeline), ["10", "11", "late too", "12"]);
    // Now the requested pages arrive. The node made them before it received the messages above, so the pages do not
    // contain these messages.
    timeline.insert_older(vec![at(5, "5"), at(9, "9")], true);
    timeline.insert_newer(vec![at(15, "15")], false);
    let all = ["5", "late", "9", "10", "11", "late too", "12", "15", "new"];
    assert_eq!(texts(&timeline), all);
    assert_eq!(
        (timeline.older, timeline.newer),
        (HistoryEdge::More, HistoryEdge::End)
    );
}

#[test]
fn a_page_is_requested_again_if_too_many_messages_arrived_meanwhile() {
    let mut timeline = Timeline::default();
    timeline.reset(HistoryEdge::End, HistoryEdge::More);
    timeline.insert(message(1, "alice", "1"));
    timeline.set_newer_requested();
    for n in 0..=live_buffer::LIVE_BUFFER_MAX as u64 {
        timeline.insert_live(message(10 + n, "bob", "new"));
    }
    timeline.insert_newer(vec![message(2, "alice", "2")], false);
    assert_eq!(
        (texts(&timeline).len(), timeline.newer),
        (1, HistoryEdge::More)
    );
    timeline.set_newer_requested();
    timeline.insert_newer(vec![message(2, "alice", "2")], false);
    assert_eq!(
        (texts(&timeline).len(), timeline.newer),
        (2, HistoryEdge::End)
    );
}

#[test]
fn refreshing_updates_known_messages_but_adds_no_new_ones() {
    let mut timeline = Timeline::default();
    timeline.insert(message(1, "alice", "a"));
    let mut gone = message(2, "bob", "b");
    gone.deleted = true;
    gone.text = None;
    timeline.insert(gone);
    let mut loved = message(1, "alice", "a");
    loved
        .reactions
        .insert("+".to_owned(), vec!["bob".to_owned()]);
    for heard in [loved, message(2, "bob", "b"), message(3, "carol", "c")] {
        timeline.refresh(heard);
    }
    assert_eq!(texts(&timeline), ["a", ""]);
    let first = timeline.message(&message(1, "alice", "").id).unwrap();
    assert_eq!(first.reactions["+"], ["bob"]);
}

#[test]
fn a_deleted_message_stays_deleted_and_an_older_edit_changes_nothing() {
    let mut timeline = Timeline::default();
    let mut edited = message(1, "alice", "new");
    edited.edited = Some(Ts(50));
    timeline.insert(edited.clone());
    timeline.insert(message(1, "alice", "old"));
    assert_eq!(texts(&timeline), ["new"]);
    let mut gone = edited.clone();
    gone.deleted = true;
    gone.text = None;
    gone.edited = None;
    timeline.insert(gone);
    timeline.insert(edited);
    assert_eq!(texts(&timeline), [""]);
}

#[test]
fn the_timeline_stays_bounded_and_keeps_messages_near_the_reader() {
    let mut timeline = Timeline::default();
    let many = WINDOW_ITEMS_MAX as u64 + 300;
    for n in 0..many {
        timeline.insert(message(n, "alice", &n.to_string()));
    }
    let mut at_end = timeline.clone();
    at_end.trim(None);
    assert_eq!(at_end.len(), WINDOW_ITEMS_MAX);
    assert_eq!(
        (at_end.older, at_end.newer),
        (HistoryEdge::More, HistoryEdge::End)
    );
    assert_eq!(texts(&at_end).last(), Some(&(many - 1).to_string()));

    let reader = position_of(&message(5, "alice", ""));
    timeline.trim(Some(&reader));
    assert_eq!(
        (timeline.older, timeline.newer),
        (HistoryEdge::End, HistoryEdge::More)
    );
    assert_eq!(texts(&timeline)[0], "0");
    let live = message(many + 1, "bob", "live");
    assert_eq!(timeline.insert_live(live), InsertResult::Outside);
}

#[test]
fn joins_and_leaves_are_combined_into_one_notice() {
    let mut timeline = Timeline::default();
    timeline.add_presence(Ts(1), "alice", true);
    timeline.add_presence(Ts(2), "bob", true);
    timeline.add_presence(Ts(3), "alice", false);
    timeline.add_presence(Ts(4), "carol", false);
    let (_, item) = timeline.iter().next().unwrap();
    let came = vec!["bob".to_owned()];
    let went = vec!["carol".to_owned()];
    assert_eq!(item, &Item::Presence { came, went });
    timeline.add_presence(Ts(5), "bob", false);
    timeline.add_presence(Ts(6), "carol", true);
    assert!(timeline.is_empty());
}

#[test]
fn a_page_made_before_a_deletion_does_not_restore_the_message() {
    let mut timeline = Timeline::default();
    timeline.insert(message(1, "bob", "gone"));
    let mark = timeline.live_cursor();
    timeline.update_live(&MessageUpdate {
        room: "lobby".to_owned(),
        id: message(1, "bob", "").id,
        ts: message(9, "bob", "").ts,
        origin: crate::test_support::origin(),
        seq: 10,
        text: None,
        edited: None,
        deleted: true,
        reactions: None,
    });
    let page = vec![message(0, "bob", "first"), message(1, "bob", "gone")];
    assert!(timeline.replace_window(page, false, mark));
    assert_eq!(texts(&timeline), ["first", ""]);
}

#[test]
fn a_brief_visit_to_send_a_message_causes_no_join_and_leave_notices() {
    let mut timeline = Timeline::default();
    let said = message(1, "cron", "backup done");
    let now = said.ts;
    timeline.add_presence(now, "cron", true);
    timeline.insert(said);
    timeline.add_presence(now + Duration::from_secs(1), "cron", false);
    assert_eq!(timeline.len(), 1);
    // If a user stays for more than ten seconds, the notices of joining and leaving both remain.
    timeline.add_presence(now, "bob", true);
    timeline.insert(message(2, "bob", "hi"));
    timeline.add_presence(now + MINUTE, "bob", false);
    assert_eq!(timeline.len(), 4);
}
