//! How many facts a user may make in a day. Administrators' decisions have no limit.

use std::sync::Arc;

use chat_protocol::fact::{Author, Change, Fact, RoomRole};
use chat_protocol::limits::{
    ALL_GUESTS_DECISIONS_PER_DAY, DELETIONS_PER_DAY, GUEST_DECISIONS_PER_DAY, MAIL_CODES_PER_DAY,
    MEMBER_DECISIONS_PER_DAY, PASSWORD_CHANGES_PER_DAY, RENAMES_PER_DAY, SETTINGS_PER_DAY,
};
use chat_protocol::time::DAY;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};

use super::facts::{Accounts, Facts};

/// The limit that a fact counts towards.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Limit {
    Deletions,
    Renames,
    PasswordChanges,
    Settings,
    MailCodes,
    Decisions,
}

/// Returns whether the user has made so many facts in the last 24 hours that one with these changes is too much.
pub(super) fn is_exceeded(facts: &Facts, uid: &Uid, now: Ts, changes: &[Change]) -> bool {
    // Only guests share a limit with others.
    let counted = if facts.accounts().is_guest(uid) {
        facts.all()
    } else {
        facts.made_by(uid)
    };
    check(counted, facts.accounts(), uid, now, changes).is_err()
}

/// Checks that the user may make a fact with these changes. `all` has all facts, the oldest first.
///
/// # Errors
/// `rate_limited`, with the limit and the time until the user may make the fact.
pub(crate) fn check(
    all: &[Arc<Fact>],
    accounts: &Accounts,
    uid: &Uid,
    now: Ts,
    changes: &[Change],
) -> Result<(), Refusal> {
    let mutes = |change: &Change| {
        matches!(change, Change::Muted { uid, until, room }
            if *until > now && !accounts.is_muted_in(uid, room.as_ref(), now))
    };
    let Some(limit) = limit_of(changes).filter(|_| !changes.iter().all(mutes)) else {
        return Ok(());
    };
    let today = &all[all.partition_point(|fact| now.since(fact.ts) >= DAY)..];
    let is_guest = accounts.is_guest(uid);
    let (max, what) = match limit {
        Limit::Deletions => (DELETIONS_PER_DAY, "deletions of others' messages"),
        Limit::Settings => (SETTINGS_PER_DAY, "changes of your status and settings"),
        Limit::MailCodes => (MAIL_CODES_PER_DAY, "mails with a code"),
        Limit::Renames => (RENAMES_PER_DAY, "new names"),
        // A guest's first password makes a member, and has a limit for each address.
        Limit::PasswordChanges if is_guest => return Ok(()),
        Limit::PasswordChanges => (PASSWORD_CHANGES_PER_DAY, "new passwords"),
        Limit::Decisions if is_guest => (GUEST_DECISIONS_PER_DAY, "changes by a guest"),
        Limit::Decisions => (MEMBER_DECISIONS_PER_DAY, "changes by one person"),
    };
    let not_mailed = [Change::CodeNotMailed { uid: uid.clone() }];
    let refunds = today
        .iter()
        .filter(|fact| limit == Limit::MailCodes && *fact.changes == not_mailed);
    let refunds = std::cell::Cell::new(refunds.count());
    check_count(today, now, max, what, |by, fact| {
        let counts = by == uid && limit_of(&fact.changes) == Some(limit);
        counts && refunds.replace(refunds.get().saturating_sub(1)) == 0
    })?;
    if !is_guest {
        return Ok(());
    }
    let what = "changes by all people without a password";
    check_count(
        today,
        now,
        ALL_GUESTS_DECISIONS_PER_DAY,
        what,
        |by, fact| limit_of(&fact.changes).is_some() && accounts.is_guest(by),
    )
}

/// Checks that fewer than `max` of today's facts count. The callback `counts` gets each user's fact with its author.
fn check_count(
    today: &[Arc<Fact>],
    now: Ts,
    max: usize,
    what: &str,
    counts: impl Fn(&Uid, &Fact) -> bool,
) -> Result<(), Refusal> {
    if today.len() < max {
        return Ok(());
    }
    let counts = |fact: &&Arc<Fact>| matches!(&fact.by, Author::Self_ { uid } if counts(uid, fact));
    let Some(oldest) = today.iter().rev().filter(counts).nth(max - 1) else {
        return Ok(());
    };
    let left_ms = (oldest.ts + DAY).since(now).as_millis() + 1;
    let wait = match left_ms / 60_000 + 1 {
        minutes @ ..120 => format!("{minutes} min"),
        minutes => format!("{} h", (minutes + 58) / 60),
    };
    let message = format!("the limit is {max} {what} in 24 hours; try again in {wait}");
    Err(Refusal {
        retry_after_ms: u64::try_from(left_ms).ok(),
        ..Refusal::new(ErrorCode::RateLimited, message)
    })
}

fn limit_of(changes: &[Change]) -> Option<Limit> {
    let is_password_change = |change: &Change| {
        matches!(
            change,
            Change::Password {
                replaces_lost_on: None,
                ..
            }
        )
    };
    let changes = match changes {
        [others @ .., Change::MadeWithSecret { .. }] => others,
        all => all,
    };
    let adds_app_room = |change: &Change| matches!(change, Change::AppRoom { on: true, .. });
    match changes {
        _ if changes.iter().any(adds_app_room) => Some(Limit::Decisions),
        _ if changes.iter().any(is_unlimited) => None,
        _ if changes.iter().any(is_password_change) => Some(Limit::PasswordChanges),
        [Change::MessageDeleted { .. }] => Some(Limit::Deletions),
        [Change::Name { .. }] => Some(Limit::Renames),
        [
            Change::NotifyTarget {
                mails_code: true, ..
            },
        ] => Some(Limit::MailCodes),
        [change] if change.settings_of().is_some() => Some(Limit::Settings),
        _ => Some(Limit::Decisions),
    }
}

/// Returns whether the change takes access away, or completes an earlier fact that has been counted. No limit refuses
/// it: otherwise a thief with one of the user's devices could use up the limit, and so stay in.
fn is_unlimited(change: &Change) -> bool {
    matches!(
        change,
        Change::NotifyTarget {
            to: None,
            mails_code: false,
            ..
        } | Change::SignOnUnlinked { .. }
            | Change::AppRoom { on: false, .. }
            | Change::RoomRole {
                role: RoomRole::None,
                ..
            }
            | Change::App { token: None, .. }
            | Change::CalendarLink { salt: None, .. }
            | Change::PasswordUndone { .. }
            | Change::DeviceSignedOut { .. }
            | Change::OtherDevicesSignedOut { .. }
            | Change::TicketRevoked { .. }
            | Change::TicketUsed { .. }
            | Change::Successor {
                successor: None,
                ..
            }
    )
}

#[cfg(test)]
mod tests {
    use chat_protocol::fact::{PasswordHash, TicketId};
    use chat_protocol::time::{HOUR, micros};
    use chat_protocol::{MessageId, Nonce, Origin, RoomName, UserName};

    use super::*;

    fn uid(name: &str) -> Uid {
        Uid::parse(&format!("{name:a<4}")).unwrap()
    }

    fn room() -> RoomName {
        RoomName::parse("ops").unwrap()
    }

    fn role(role: RoomRole) -> Change {
        let label = room();
        let room = room();
        let uid = uid("bob");
        Change::RoomRole {
            room,
            uid,
            role,
            label,
        }
    }

    fn password() -> Change {
        Change::Password {
            uid: uid("alice"),
            hash: PasswordHash(String::new()),
            replaces_lost_on: None,
        }
    }

    /// Returns a fact from the first moment of the day.
    fn fact(by: &str, change: &Change) -> Arc<Fact> {
        let origin = Origin::parse("n1-a").unwrap();
        let by = Author::Self_ { uid: uid(by) };
        Arc::new(Facts::default().draft(&origin, Ts(1), by, "", vec![change.clone()]))
    }

    /// Checks a change at this hour of the day. Alice is a member, and all others are guests.
    fn check_at(hour: i64, all: &[Arc<Fact>], by: &str, change: &Change) -> Result<(), Refusal> {
        let mut facts = Facts::default();
        facts.add([fact("alice", &password())]);
        let changes = std::slice::from_ref(change);
        check(
            all,
            facts.accounts(),
            &uid(by),
            Ts(1 + hour * micros(HOUR)),
            changes,
        )
    }

    #[test]
    fn one_past_each_limit_is_refused_until_the_oldest_fact_is_a_day_old() {
        let id = MessageId::new(&uid("bob"), &Nonce::parse("1").unwrap());
        let name = UserName::parse("ally").unwrap();
        for (by, change, max) in [
            ("alice", role(RoomRole::Member), MEMBER_DECISIONS_PER_DAY),
            ("gail", role(RoomRole::Member), GUEST_DECISIONS_PER_DAY),
            (
                "alice",
                Change::MessageDeleted { id, room: room() },
                DELETIONS_PER_DAY,
            ),
            (
                "alice",
                Change::Name {
                    uid: uid("alice"),
                    name,
                },
                RENAMES_PER_DAY,
            ),
        ] {
            let all = vec![fact(by, &change); max];
            assert_eq!(check_at(1, &all[1..], by, &change), Ok(()));
            let refusal = check_at(1, &all, by, &change).unwrap_err();
            assert_eq!(refusal.retry_after_ms, Some(23 * 3_600_000 + 1));
            assert!(refusal.message.starts_with(&format!("the limit is {max} ")));
            assert!(
                refusal.message.ends_with("try again in 23 h"),
                "{refusal:?}"
            );
            assert_eq!(check_at(1, &all, "other", &change), Ok(()));
            assert_eq!(check_at(24, &all, by, &change), Ok(()));
        }
    }

    #[test]
    fn guests_share_a_limit_that_members_do_not_have() {
        let add = role(RoomRole::Member);
        let all = vec![fact("gail", &add); ALL_GUESTS_DECISIONS_PER_DAY];
        assert_eq!(check_at(1, &all[1..], "gus", &add), Ok(()));
        assert!(check_at(1, &all, "gus", &add).is_err());
        assert_eq!(check_at(1, &all, "alice", &add), Ok(()));
    }

    #[test]
    fn changes_of_a_password_have_a_limit_of_their_own() {
        let others = vec![fact("alice", &role(RoomRole::Member)); MEMBER_DECISIONS_PER_DAY];
        assert!(check_at(1, &others, "alice", &password()).is_ok());
        let changes = vec![fact("alice", &password()); PASSWORD_CHANGES_PER_DAY];
        assert!(check_at(1, &changes[1..], "alice", &password()).is_ok());
        assert!(check_at(1, &changes, "alice", &password()).is_err());
    }

    #[test]
    fn no_limit_keeps_anybody_from_taking_access_away() {
        let uid = uid("bob");
        let device = Ts(0);
        let all = vec![fact("gail", &role(RoomRole::Member)); ALL_GUESTS_DECISIONS_PER_DAY];
        for change in [
            role(RoomRole::None),
            password(),
            Change::App {
                uid: uid.clone(),
                token: None,
                rooms: Vec::new(),
                read: false,
            },
            Change::TicketRevoked {
                id: TicketId(String::new()),
            },
            Change::Muted {
                uid: uid.clone(),
                until: Ts(0) + DAY,
                room: Some(room()),
            },
            Change::DeviceSignedOut {
                uid: uid.clone(),
                signed_in_at: device,
            },
            Change::OtherDevicesSignedOut {
                uid: uid.clone(),
                kept: device,
            },
            Change::PasswordUndone { uid, device },
        ] {
            assert_eq!(check_at(1, &all, "gail", &change), Ok(()), "{change:?}");
        }
    }
}
