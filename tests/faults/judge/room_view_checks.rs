//! Compares the messages that a reader has received with those that the nodes show at the end of a fault test.

use std::collections::BTreeSet;

use super::Violation;
use super::history::{Message, Position, covers};
use super::room_view::RoomView;

impl RoomView {
    /// Checks that the reader has received every message that its version vector `held` claims to cover.
    pub fn check_nothing_skipped(&self, standing: &[Message], found: &mut Vec<Violation>) {
        if self.more {
            return;
        }
        for shown in standing {
            let Position { origin, seq, .. } = &shown.position;
            if !covers(&self.held, origin, *seq) {
                continue;
            }
            match self.known.get(&shown.id) {
                None => found.push(Violation::new(
                    "skipped",
                    format!(
                        "in {}: {} at {}, held but never shown",
                        self.room, shown.id, shown.position
                    ),
                )),
                Some(known) if known.message.position != shown.position => {
                    found.push(Violation::new(
                        "skipped",
                        format!(
                            "in {}: the move of {} to {}",
                            self.room, shown.id, shown.position
                        ),
                    ))
                }
                Some(_) => {}
            }
        }
    }

    /// Checks that a reader that has caught up sees the same messages as the nodes. Returns the number of messages
    /// whose reactions differ, which is no violation. Reactions have no timestamp, so the reader keeps the list of
    /// reactions that arrived last, even if a lagging node sent it.
    pub fn check_final_view(&self, standing: &[Message], found: &mut Vec<Violation>) -> usize {
        let mut stale_reactions = 0;
        let mut ids = BTreeSet::new();
        for shown in standing {
            ids.insert(shown.id.as_str());
            let Some(known) = self.known.get(&shown.id) else {
                let what = format!(
                    "in {}: {} at {} was never shown",
                    self.room, shown.id, shown.position
                );
                found.push(Violation::new("skipped", what));
                continue;
            };
            let mut seen = known.message.clone();
            if seen.reactions != shown.reactions {
                stale_reactions += 1;
                seen.reactions.clone_from(&shown.reactions);
            }
            // If two nodes accepted the same edit, each gave it a different timestamp. So the check compares only
            // whether the message was edited, not when.
            seen.edited = seen.edited.and(shown.edited);
            if seen != *shown {
                let what = format!(
                    "in {}: a reader sees {seen:?}, nodes show {shown:?}",
                    self.room
                );
                found.push(Violation::new("stale", what));
            }
        }
        for id in self.known.keys().filter(|id| !ids.contains(id.as_str())) {
            let what = format!(
                "in {}: a reader was shown {id}, which no node has",
                self.room
            );
            found.push(Violation::new("lost", what));
        }
        stale_reactions
    }
}
