//! Tests that a client ends with the same state as the store, whether the client receives a room's events live, fetches
//! them in pages, or fetches pages first and then receives the rest live.

use std::collections::{BTreeMap, HashSet};

use chat_protocol::Seq;
use proptest::prelude::*;

use super::merging::{Action, actions, event, interleaved};
use super::*;
use crate::support::sample_size::sample_size;

/// The messages of a client, by id.
type MessagesById = BTreeMap<MessageId, Message>;

fn apply_message(held: &mut MessagesById, mut message: Message) {
    message.late = false;
    held.insert(message.id.clone(), message);
}

fn apply_committed(held: &mut MessagesById, committed: &[Committed]) {
    for item in committed {
        match &item.outcome {
            Outcome::Message(view) | Outcome::Moved(view) | Outcome::Updated { view, .. } => {
                apply_message(held, view.clone());
            }
            Outcome::Early(_) | Outcome::Topic | Outcome::Hidden => {}
        }
    }
}

/// Returns the events that three nodes write for these random actions of users. Events with the same author and nonce
/// always have the same content, and each node writes an event at most once.
fn logs(acts: &[Action]) -> Vec<Vec<Arc<Event>>> {
    let mut logs: Vec<Vec<Arc<Event>>> = vec![vec![], vec![], vec![]];
    let user = |first: bool| if first { ALICE } else { BOB };
    for act in acts {
        let log = &mut logs[usize::from(act.node)];
        let ts = log.last().map_or(0, |last| last.ts.offset_us(START)) + act.gap;
        let owner = user(act.target.0);
        let target = act.target.1;
        let to = id(owner, &target.to_string());
        let number = act.nonce;
        let (by, nonce, body) = match act.what {
            0..=2 => (
                user(act.by),
                number.to_string(),
                message_body(&number.to_string()),
            ),
            3 => (
                owner,
                format!("e{target}{number}"),
                edit_body(&to, &format!("edit {number}")),
            ),
            4 => (owner, format!("d{target}"), deletion_body(&to)),
            5 | 6 => {
                let on = act.what == 5;
                (
                    user(act.by),
                    format!("r{owner}{target}{number}{on}"),
                    reaction_body(&to, "👍", on),
                )
            }
            _ => {
                let topic = format!("topic {number}");
                (user(act.by), format!("t{number}"), Body::Topic { topic })
            }
        };
        let event = event(act.node, log.len() as Seq + 1, ts, by, &nonce, body);
        if log
            .iter()
            .all(|e| (&e.uid, &e.nonce) != (&event.uid, &event.nonce))
        {
            log.push(event);
        }
    }
    logs
}

impl TestStore {
    fn lobby(&self) -> MessagesById {
        let mut held = MessagesById::new();
        for message in self.newest(200).messages {
            apply_message(&mut held, message);
        }
        held
    }

    /// Reads all pages of missed messages up to `up_to`, and checks that no message comes twice.
    fn follow(
        &self,
        held: &mut MessagesById,
        since: &mut VersionVector,
        limit: usize,
        up_to: &VersionVector,
    ) {
        let mut seen = HashSet::new();
        loop {
            let page = self
                .store
                .read_blocking(|reader| reader.since(&lobby(), since, limit, up_to))
                .unwrap();
            for message in page.messages {
                assert!(seen.insert(message.id.clone()), "{} came twice", message.id);
                apply_message(held, message);
            }
            *since = page.since;
            if !page.more {
                return;
            }
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sample_size(64), failure_persistence: None, ..ProptestConfig::default() })]
    #[test]
    fn live_events_pages_and_rejoins_all_lead_to_the_same_room_contents(
        acts in actions(),
        picks in prop::collection::vec(any::<prop::sample::Index>(), 1..30),
        cuts in prop::collection::vec(any::<prop::sample::Index>(), 3),
        limit in 1..6usize,
    ) {
        let all = interleaved(&logs(&acts), &picks);
        let mut cuts: Vec<usize> = cuts.iter().map(|cut| cut.index(all.len() + 1)).collect();
        cuts.sort_unstable();
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        runtime.block_on(async {
            let mut node = TestStore::start("n9");
            let mut live = MessagesById::new();
            let mut pages = MessagesById::new();
            let mut joined = MessagesById::new();
            // The client `pages` fetches the first part of the events now, and the rest at the end of the test.
            let mut since = VersionVector::new();
            node.store.ingest(all[..cuts[0]].to_vec()).await.unwrap();
            apply_committed(&mut live, &node.committed());
            node.follow(&mut pages, &mut since, limit, &node.store.held());
            // A node stores events a moment before it publishes them to clients. The client `joined` enters the room
            // between these two steps: only the events up to `shown` are published, but the store already has later
            // ones.
            node.store.ingest(all[cuts[0]..cuts[1]].to_vec()).await.unwrap();
            apply_committed(&mut live, &node.committed());
            let shown = node.store.held();
            node.store.ingest(all[cuts[1]..cuts[2]].to_vec()).await.unwrap();
            let between = node.committed();
            node.follow(&mut joined, &mut VersionVector::new(), limit, &shown);
            let newest = node.store.read_blocking(|reader| reader.newest(&lobby(), 200, &shown)).unwrap();
            let mut newest: MessagesById = newest.messages.into_iter().map(|m| (m.id.clone(), Message { late: false, ..m })).collect();
            node.store.ingest(all[cuts[2]..].to_vec()).await.unwrap();
            let after = node.committed();
            for held in [&mut live, &mut joined, &mut newest] {
                apply_committed(held, &between);
                apply_committed(held, &after);
            }
            node.follow(&mut pages, &mut since, limit, &node.store.held());
            let lobby = node.lobby();
            assert_eq!(live, lobby, "live");
            assert_eq!(pages, lobby, "in pages");
            assert_eq!(joined, lobby, "in pages, then live");
            assert_eq!(newest, lobby, "the newest, then live");
        });
    }
}
