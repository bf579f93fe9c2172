//! External members, who see only the rooms to which they were added. Roles decide that for private rooms, as for
//! everybody, and the decisions here for open ones.

use std::collections::{BTreeMap, BTreeSet};

use chat_protocol::fact::{Change, Fact, RoomRole};
use chat_protocol::fact::{ExternalTerms, Rank};
use chat_protocol::{RoomName, Ts, Uid};

use crate::accounts::facts::accounts::Accounts;
use crate::accounts::facts::credentials::Occasion;
use crate::accounts::facts::decide::{Decision, Decisions, latest};

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct External {
    /// The open rooms, by their names in the log.
    pub rooms: BTreeSet<RoomName>,
    pub until: Option<Ts>,
    /// When the person last became external.
    pub since: Ts,
    /// Whether a fact bans the person, or removes them for their end date.
    pub is_removal_stored: bool,
    /// Whether the facts mark the removal as one that a new end date lifts.
    pub is_marked_as_ended: bool,
    /// Whether no valid fact makes the person external, but the fact that let them in was void.
    pub is_implied: bool,
    /// Whether a rule of single sign-on has decided it, and so may undo it.
    pub is_by_sign_on: bool,
}

impl External {
    /// Reads the decisions about one user. Of two concurrent ones, the stricter wins. Without any, the fact that `void_entry`
    /// returns makes the user external.
    pub(in crate::accounts::facts) fn new<'a>(
        decisions: &Decisions,
        void_entry: impl FnOnce() -> Option<&'a Fact>,
    ) -> Option<External> {
        let mut status = Vec::new();
        let mut by_room = BTreeMap::<RoomName, Vec<&Decision>>::new();
        for decision in &decisions.additions {
            match decision.change() {
                Change::External { .. } => status.push(decision),
                Change::ExternalRoom { room, .. } => {
                    by_room.entry(room.clone()).or_default().push(decision)
                }
                _ => {}
            }
        }
        let limits = latest(status.iter().copied())
            .into_iter()
            .filter_map(|decision| Some((end_date_in(decision.change())?, &*decision.fact)));
        let (until, fact) = if status.is_empty() {
            void_entry().map(|fact| (fact.changes.iter().find_map(end_date_in).flatten(), fact))?
        } else {
            limits.min_by_key(|(until, fact)| (until.unwrap_or(Ts(i64::MAX)), !removes(fact)))?
        };
        let unbroken = status
            .iter()
            .rev()
            .take_while(|decision| end_date_in(decision.change()).is_some());
        let adds = |decision: &&Decision| {
            matches!(decision.change(), Change::ExternalRoom { on: true, .. })
        };
        by_room.retain(|_, all| latest(all.iter().copied()).iter().all(adds));
        Some(External {
            rooms: by_room.into_keys().collect(),
            until,
            since: unbroken.last().map_or(fact.ts, |decision| decision.fact.ts),
            is_removal_stored: false,
            is_marked_as_ended: removes(fact),
            is_implied: status.is_empty(),
            is_by_sign_on: fact.is_of_sign_on(),
        })
    }

    pub(crate) fn has_expired(&self, now: Ts) -> bool {
        self.until.is_some_and(|until| until <= now)
    }

    /// Returns the change that repeats the person's status and end date.
    pub(crate) fn restated(&self, uid: &Uid) -> Change {
        Change::External {
            uid: uid.clone(),
            on: true,
            until: self.until,
        }
    }

    /// Returns the changes that make the person a full member. Their rooms end too, because they would otherwise come
    /// back if the person were made external again.
    pub(crate) fn ending(&self, uid: &Uid) -> Vec<Change> {
        let status = Change::External {
            uid: uid.clone(),
            on: false,
            until: None,
        };
        let rooms = self.rooms.iter().map(|room| Change::ExternalRoom {
            uid: uid.clone(),
            room: room.clone(),
            on: false,
        });
        std::iter::once(status).chain(rooms).collect()
    }
}

impl Accounts {
    /// Returns `None` for everybody but external members.
    pub(crate) fn external(&self, uid: &Uid) -> Option<&External> {
        self.externals.get(uid)
    }

    pub(crate) fn is_external(&self, uid: &Uid) -> bool {
        self.externals.contains_key(uid)
    }

    pub(crate) fn externals(&self) -> impl Iterator<Item = (&Uid, &External)> {
        self.externals.iter()
    }

    /// Returns the change that lets somebody in again whom only their end date has removed.
    pub(crate) fn lifting_end(&self, uid: &Uid) -> Option<Change> {
        let is_lifted = self.external(uid)?.is_removal_stored && !self.get(uid)?.has_ban;
        is_lifted.then(|| Change::Removed {
            uid: uid.clone(),
            removed: false,
        })
    }

    /// Returns whether an external member has this open room, or would get it by an invitation or by being let in again.
    pub(crate) fn is_shared_with_externals(&self, room: &RoomName, now: Ts) -> bool {
        let mut invitations = self
            .unspent_tickets(now)
            .filter_map(|(_, ticket)| ticket.external_terms());
        self.externals()
            .any(|(uid, external)| external.rooms.contains(room) && !self.erased.contains(uid))
            || invitations.any(|terms| terms.rooms.contains(room))
    }

    /// Returns the changes that make somebody external, and no moderator. The invitations that they know end as by a ban, because they could
    /// come back by one as a full member.
    pub(crate) fn making_external(&self, uid: &Uid, until: Option<Ts>, now: Ts) -> Vec<Change> {
        let mut changes = self.endings(Occasion::Ban, uid, None, now);
        changes.retain(|change| matches!(change, Change::TicketRevoked { .. }));
        let demotion = |room: &RoomName| {
            self.rooms
                .get(room)
                .filter(|private_room| private_room.is_manager(uid))?;
            let label = self.rooms.label_of(room, uid)?.clone();
            let role = RoomRole::Member;
            Some(Change::RoomRole {
                room: room.clone(),
                uid: uid.clone(),
                role,
                label,
            })
        };
        changes.extend(self.rooms.rooms_of(uid).filter_map(demotion));
        changes.push(Change::External {
            uid: uid.clone(),
            on: true,
            until,
        });
        changes
    }

    /// Returns the changes that the rules of single sign-on ask for. A rule undoes only what a rule has decided,
    /// and leaves owners alone.
    pub(crate) fn external_by_sign_on(
        &self,
        uid: &Uid,
        wanted: Option<bool>,
        now: Ts,
    ) -> Vec<Change> {
        match (wanted, self.external(uid)) {
            (Some(true), None) if self.rank(uid) < Rank::Owner => {
                self.making_external(uid, None, now)
            }
            (Some(false), Some(external)) if external.is_by_sign_on => external.ending(uid),
            _ => Vec::new(),
        }
    }

    /// Returns the open and private rooms that an external member may see, without conversations.
    pub(crate) fn rooms_of_external<'a>(
        &'a self,
        uid: &'a Uid,
    ) -> impl Iterator<Item = &'a RoomName> {
        let open = self
            .external(uid)
            .into_iter()
            .flat_map(|external| &external.rooms);
        let open = open.filter(|room| !self.rooms.is_private(room));
        open.chain(
            self.rooms
                .rooms_of(uid)
                .filter(|room| self.rooms.may_see(room, uid) && !room.is_of_conversation()),
        )
    }
}

/// Returns the terms, if the fact makes an invitation for external members.
pub(in crate::accounts::facts) fn terms_of(fact: &Fact) -> Option<ExternalTerms> {
    fact.changes.iter().find_map(|change| match change {
        Change::ExternalInvitation(terms) => Some(terms.clone()),
        _ => None,
    })
}

/// Returns the end date, which may be absent, if the change makes somebody external.
pub(in crate::accounts::facts) fn end_date_in(change: &Change) -> Option<Option<Ts>> {
    match change {
        Change::External {
            on: true, until, ..
        } => Some(*until),
        _ => None,
    }
}

fn removes(fact: &Fact) -> bool {
    let mut changes = fact.changes.iter();
    changes.any(|change| matches!(change, Change::Removed { removed: true, .. }))
}
