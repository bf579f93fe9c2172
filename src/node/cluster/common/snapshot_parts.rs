//! Joins the parts of a peer's list of online users. The engines pass only whole lists to the node, because the parts of
//! two lists must not mix, and a node can run two engines.

use chat_protocol::presence::PresenceSnapshot;

/// The parts that have arrived on one link so far.
#[derive(Debug, Default)]
pub struct SnapshotParts(Option<PresenceSnapshot>);

impl SnapshotParts {
    /// Adds a part. Returns the whole list if the part is the last one.
    pub fn add(&mut self, mut part: PresenceSnapshot) -> Option<PresenceSnapshot> {
        if let Some(mut earlier) = self.0.take().filter(|earlier| earlier.place == part.place) {
            earlier.users.append(&mut part.users);
            part.users = earlier.users;
        }
        if part.more {
            self.0 = Some(part);
            return None;
        }
        Some(part)
    }
}
