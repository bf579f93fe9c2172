//! How many facts a user may make in a day.

use std::sync::Arc;

use super::facts::Facts;
use crate::protocol::fact::{Author, Change, Fact, Rank, RoomRole};
use crate::protocol::{Ts, Uid};

/// Maximum facts that a user can create about their own account in a day. The limit exists because every node keeps
/// each fact in memory forever; normal use needs only a few a year.
const FACTS_PER_DAY: usize = 100;

/// Maximum facts that all guests together can create in a day. A limit for each single guest would not help, because a
/// guest could come back under another name.
const GUEST_FACTS_PER_DAY: usize = 1000;

const DAY_US: i64 = 24 * 3600 * 1_000_000;

/// Returns whether the user has made so many facts in the last 24 hours that one with these changes is too much.
pub(super) fn is_exceeded(facts: &Facts, uid: &Uid, now: Ts, changes: &[Change]) -> bool {
    // A return to a guest account (`successor: None`) is exempt from the daily limit. It only undoes the guest's
    // earlier move to another account, which the limit has already counted.
    let returns = |change: &Change| {
        matches!(
            change,
            Change::Successor {
                successor: None,
                ..
            }
        )
    };
    if changes.iter().all(returns) {
        return false;
    }
    let today = facts.all().iter().rev();
    let today = today.take_while(|fact| now.0 - fact.ts.0 < DAY_US);
    let is_own = |fact: &&Arc<Fact>| matches!(&fact.by, Author::Self_ { uid: by } if by == uid);
    // A thief with one of the user's devices could use up the daily limit. So the changes that lock a thief out,
    // such as a new password, have a higher limit.
    let protects = |change: &Change| {
        matches!(
            change,
            Change::Password { .. }
                | Change::PasswordUndone { .. }
                | Change::DeviceSignedOut { .. }
                | Change::OtherDevicesSignedOut { .. }
                | Change::TicketUsed { .. }
        )
    };
    // Somebody who cleans up after a spammer deletes many messages. So deletions have their own, higher limit, and
    // do not count towards the limit of the other changes.
    let deletes = |changes: &[Change]| {
        let deletes = |change: &Change| matches!(change, Change::MessageDeleted { .. });
        changes.iter().all(deletes)
    };
    let is_deletion = deletes(changes);
    let is_alike = |fact: &&Arc<Fact>| deletes(&fact.changes) == is_deletion;
    let max = match changes.iter().any(protects) {
        _ if is_deletion => 10 * FACTS_PER_DAY,
        true => 2 * FACTS_PER_DAY,
        false => FACTS_PER_DAY,
    };
    let is_guest = |uid: &Uid| facts.accounts().rank(uid) == Rank::Guest;
    let is_guests = |fact: &&Arc<Fact>| matches!(&fact.by, Author::Self_ { uid } if is_guest(uid));
    // Setting a password and leaving a private room are exempt from the limit that all guests share. Otherwise a
    // few guests could use up that limit, and no guest could become a member or leave a private room.
    let is_exempt = |change: &Change| match change {
        Change::Password { .. } => true,
        Change::RoomRole { role, .. } => *role == RoomRole::None,
        _ => false,
    };
    let is_limited = is_guest(uid) && !changes.iter().any(is_exempt);
    today.clone().filter(is_own).filter(is_alike).count() >= max
        || is_limited && today.filter(is_guests).count() >= GUEST_FACTS_PER_DAY
}
