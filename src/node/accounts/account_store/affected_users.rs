//! Tells whose sessions a new fact may end, or take out of a room. A bridge has thousands of sessions, and most facts
//! concern one user or none.

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::Uid;
use chat_protocol::fact::{Change, Fact};

/// The revisions of the accounts that last affected everybody, and single users.
#[derive(Debug, Default)]
pub(super) struct AffectedUsers {
    everybody: u64,
    users: HashMap<Uid, u64>,
}

impl AffectedUsers {
    pub(super) fn add_everybody(&mut self, revision: u64) {
        self.everybody = revision;
        self.users.clear();
    }

    /// Records facts that have changed no verdict on another fact.
    pub(super) fn add(&mut self, facts: &[Arc<Fact>], revision: u64) {
        let changes = facts.iter().flat_map(|fact| &fact.changes);
        for change in changes.filter(|change| !affects_nobody(change)) {
            match only_user(change) {
                Some(uid) => _ = self.users.insert(uid.clone(), revision),
                None => self.add_everybody(revision),
            }
        }
    }

    pub(super) fn contains(&self, uid: &Uid, since: u64) -> bool {
        self.everybody > since || self.users.get(uid).is_some_and(|last| *last > since)
    }
}

/// Returns whether no session and no job needs to notice the change.
pub(super) fn affects_nobody(change: &Change) -> bool {
    matches!(
        change,
        Change::MessageDeleted { .. }
            | Change::Ticket { .. }
            | Change::TicketRevoked { .. }
            | Change::Profile { .. }
            | Change::NotifySettings { .. }
            | Change::NotifyTarget { .. }
            | Change::TargetConfirmed { .. }
            | Change::CalendarLink { .. }
            | Change::PushKey(_)
            | Change::SshKey { .. }
            | Change::Unpinned { .. }
            | Change::ExternalInvitation(_)
            | Change::Lapsed { .. }
            | Change::SignOnLimitKept { .. }
            | Change::FormerNameKept { .. }
            | Change::CodeNotMailed { .. }
            | Change::MadeWithSecret { .. }
            | Change::SecondFactorUsed { .. }
    )
}

/// Returns the user if the change affects no other member. It may affect the user's apps and former guest accounts.
fn only_user(change: &Change) -> Option<&Uid> {
    match change {
        // The first role in an open room makes it private.
        Change::RoomRole { room, .. } if !room.is_of_private_room() => None,
        Change::SecondFactor { uid, .. } | Change::SecondFactorRemoved { uid } => Some(uid),
        _ => change.uid().or_else(|| change.sign_on_user()),
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::fact::{Author, RoomRole};
    use chat_protocol::{Origin, RoomName, Ts};

    use super::*;
    use crate::accounts::facts::Facts;

    #[test]
    fn leaving_a_private_room_affects_one_user_and_closing_a_room_everybody() {
        let [bob, carol] = ["uidbob", "uidcarol"].map(|uid| Uid::parse(uid).unwrap());
        let origin = Origin::parse("n1-a").unwrap();
        let room = RoomName::parse("ops").unwrap();
        let fact = |change| {
            [Arc::new(Facts::default().draft(
                &origin,
                Ts(1),
                Author::Machine,
                "",
                vec![change],
            ))]
        };
        let leaves = Change::RoomRole {
            room: RoomName::of_private_room(&carol),
            uid: bob.clone(),
            role: RoomRole::None,
            label: room.clone(),
        };
        let mut affected = AffectedUsers::default();
        affected.add(&fact(leaves), 1);
        assert!(affected.contains(&bob, 0) && !affected.contains(&bob, 1));
        assert!(!affected.contains(&carol, 0));
        affected.add(&fact(Change::RoomClosed { room }), 2);
        assert!(affected.contains(&carol, 1));
    }
}
