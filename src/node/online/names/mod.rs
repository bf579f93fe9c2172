//! The names of the users.
//!
//! While a guest is online on any node, and for ten minutes afterwards, nobody else can take the guest's name. The name
//! of a member is always reserved.
//!
//! This module decides who gets a name and who must take another one. It owns the records of all known users
//! ([`UserRecord`]), which the nodes store and exchange. It must never read a clock; the callers pass the time.
//!
//! A *brief session* signs in only to send a message or two, for example from a script. It must not reserve its user's
//! name, so the node backdates the last-seen time in the user's record. Every node then treats the name as free, also
//! after a restart. The record still exists, so direct messages to the name reach the user.
//!
//! The caller must store every record that a function returns, and send it to the other nodes.

mod conflicts;
mod former_users;
mod guests;
mod long_brief_sessions;
mod owners;
mod reserved_names;
#[cfg(test)]
mod tests;
mod text_mode_guests;

use std::collections::{BTreeSet, HashMap};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::names::{NameKey, UserName};
use chat_protocol::presence::{Face, UserRecord};
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};
use smallvec::SmallVec;

pub(crate) use self::owners::Owners;
use super::presence::Presence;
use crate::accounts::facts::{FormerUserRecords, ImportedPeople};
use crate::accounts::tokens::{TOKEN_VALID, TokenUser};

/// How long a guest's name stays reserved after the guest goes offline. This is long enough for a reboot.
pub const NAME_KEPT: Duration = Duration::from_mins(10);

/// To keep a brief session from reserving its user's name, the last-seen time is backdated by this much. Every node
/// then treats the name as free, even if its clock is off.
const BRIEF_SEEN_AGE: Duration = NAME_KEPT.saturating_mul(2);

/// The time between two updates of an online user's stored last-seen time. Every node stores each update, so the
/// interval is multiplied by the thousands of users online.
pub const SEEN_INTERVAL: Duration = Duration::from_mins(1);

/// Maximum users in memory, about 60 MB. Beyond this number, the users who were seen longest ago are removed.
pub const RECORDS_MAX: usize = 200_000;

/// How many numeric suffixes (`alice-2`, `alice-3`, …) to try when a name is taken. If none is free, a part of the
/// user's id becomes the suffix.
const NUMBERS_TRIED: u32 = 98;

/// All known users, with their current or last names.
#[derive(Debug, Default)]
pub struct Names {
    users: HashMap<Uid, KnownUser>,
    by_key: HashMap<NameKey, SmallVec<Uid, 1>>,
    /// The reserved names and the members who have them. A member's former name is also reserved, for 90 days.
    reserved: HashMap<NameKey, Uid>,
    members: HashMap<Uid, UserName>,
    /// The users who are neither members nor scripts, and some who have become members since.
    guests: BTreeSet<Uid>,
    /// Guests who now use another account. The names of these guests are reserved for 90 days.
    former_users: Arc<FormerUserRecords>,
    imported: Arc<ImportedPeople>,
    owners: Arc<Owners>,
    /// Names that were reserved since the last call of [`Names::settle`]. The next call renames any online guest who
    /// uses one of them.
    newly_reserved: Vec<NameKey>,
}

#[derive(Debug)]
struct KnownUser {
    record: UserRecord,
    key: NameKey,
    /// The last-seen time that is stored on the disk. The one in `record` may be newer.
    last_seen_stored: Ts,
    /// The IP address of the user's last connection in text mode (for `telnet`). After this user has left, a new user
    /// from the same address may take the name at once.
    text_mode_address: Option<IpAddr>,
}

/// The user who claims a name.
#[derive(Clone, Copy)]
struct Claimant<'a> {
    uid: &'a Uid,
    /// The user's IP address, if the user is in text mode (for `telnet`). The user may take the name of an offline
    /// text-mode user with the same address.
    from: Option<IpAddr>,
}

/// Whether a name stays reserved for a user after the session has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stay {
    /// An ordinary session: the name stays reserved.
    Kept,
    /// A session for a message or two, whose user does not appear among the online users. The name
    /// is free afterwards.
    Brief,
}

/// The characters of a random user id, each with five bits.
pub(crate) const UID_CHARS: usize = 12;

/// Returns a random user id.
pub fn new_uid(random: [u8; 8]) -> Uid {
    const DIGITS: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
    let bits = u64::from_le_bytes(random);
    let digit = |at: u32| char::from(DIGITS[(bits >> (5 * at)) as usize & 31]);
    let text: String = (0..UID_CHARS as u32).map(digit).collect();
    Uid::parse(&text).expect("12 lower-case letters and digits")
}

impl Names {
    pub fn new(records: impl IntoIterator<Item = UserRecord>) -> Names {
        let mut names = Names::default();
        for record in records {
            names.insert(record);
        }
        names
    }

    /// Gives a user another name. Returns the user's new record, which the caller must store; `None` for an unknown
    /// user.
    pub fn rename(&mut self, uid: &Uid, name: UserName, now: Ts) -> Option<UserRecord> {
        let mut record = self.users.get(uid)?.record.clone();
        record.claimed_at = now.max(record.claimed_at.just_after());
        record.name = name;
        self.insert(record.clone());
        Some(record)
    }

    pub fn records(&self) -> impl Iterator<Item = &UserRecord> {
        self.users.values().map(|known| &known.record)
    }

    pub fn record(&self, uid: &Uid) -> Option<&UserRecord> {
        self.users.get(uid).map(|known| &known.record)
    }

    /// Gives the name to a new guest, if it is free.
    ///
    /// # Errors
    /// `name_taken`, which suggests a free name.
    pub fn claim(
        &mut self,
        uid: &Uid,
        name: &UserName,
        stay: Stay,
        presence: &Presence,
        now: Ts,
    ) -> Result<UserRecord, Refusal> {
        self.claim_by(Claimant::from(uid), name, stay, presence, now)
    }

    fn claim_by(
        &mut self,
        by: Claimant<'_>,
        name: &UserName,
        stay: Stay,
        presence: &Presence,
        now: Ts,
    ) -> Result<UserRecord, Refusal> {
        let uid = by.uid;
        self.check_free_for(by, name, presence, now)?;
        let record = UserRecord {
            uid: uid.clone(),
            name: name.clone(),
            claimed_at: now,
            last_seen: match stay {
                Stay::Kept => now,
                Stay::Brief => self.brief_last_seen(uid, now),
            },
        };
        self.insert(record.clone());
        Ok(record)
    }

    /// Assigns a name to a user who signs in again with a token. The user keeps the previous name, or gets a similar
    /// one if somebody else has taken it meanwhile. `wanted` is set if the client asks for a different name.
    ///
    /// # Errors
    /// `name_taken`, if another user has the name `wanted`.
    pub fn reclaim(
        &mut self,
        token: &TokenUser,
        wanted: Option<&UserName>,
        stay: Stay,
        presence: &Presence,
        now: Ts,
    ) -> Result<UserRecord, Refusal> {
        let uid = &token.uid;
        let by = Claimant::from(uid);
        let mut record = self.latest_record(token, presence);
        let last_seen = match stay {
            Stay::Kept => record.last_seen,
            // `record.last_seen` may be the time at which the token was issued. That does not prove that the name is
            // still reserved, because brief sessions get tokens too. So this uses the node's stored last-seen time.
            Stay::Brief => self.last_seen(uid).unwrap_or(record.last_seen),
        };
        let lapsed = now.since(last_seen) > NAME_KEPT && !presence.is_here(uid);
        let later = now.max(record.claimed_at.just_after());
        match wanted.filter(|_| !self.members.contains_key(uid)) {
            Some(name) if *name != record.name => {
                self.check_free_for(by, name, presence, now)?;
                record.name = name.clone();
                record.claimed_at = later;
            }
            Some(_) | None => {
                let held =
                    presence.is_here(uid) || !self.is_taken(&record.name.key(), by, presence, now);
                if !held {
                    record.name = self.free_name(&record.name, by, presence, now);
                }
                if !held || lapsed {
                    record.claimed_at = later;
                }
            }
        }
        record.last_seen = match stay {
            Stay::Kept => record.last_seen.max(now),
            Stay::Brief => self.brief_last_seen(uid, now),
        };
        self.insert(record.clone());
        Ok(record)
    }

    /// Checks that a new user can get the name.
    ///
    /// # Errors
    /// `name_taken`, which suggests a free name.
    pub fn check_free(
        &self,
        uid: &Uid,
        name: &UserName,
        presence: &Presence,
        now: Ts,
    ) -> Result<(), Refusal> {
        let checked = self.check_free_for(uid.into(), name, presence, now);
        // This user is not signing in, so the advice on how to sign in does not apply.
        checked.map_err(|taken| {
            let free = taken.suggestion.as_deref().unwrap_or_default();
            let message = format!("the name {name} is taken; {free} is free");
            Refusal { message, ..taken }
        })
    }

    /// Checks that the user's name is still free. Somebody else can take it during a brief session (for a message or
    /// two), because such a session does not reserve the name.
    ///
    /// # Errors
    /// `name_taken`, which suggests a free name.
    pub fn still_free(&self, uid: &Uid, presence: &Presence, now: Ts) -> Result<(), Refusal> {
        match self.name_of(uid) {
            Some(name) => self.check_free(uid, name, presence, now),
            None => Ok(()),
        }
    }

    /// Returns the user with this name: the member for whom the name is reserved, otherwise an online user with the
    /// name, otherwise the user who had it last.
    pub fn resolve(&self, name: &UserName, presence: &Presence) -> Option<Uid> {
        let key = name.key();
        if let Some(member) = self.reserved.get(&key) {
            return Some(member.clone());
        }
        let here = presence.bearers(&key).min_by_key(|face| claim_order(face));
        if let Some(face) = here {
            return Some(face.uid.clone());
        }
        let known = self.by_key.get(&key)?;
        let known = known.iter().filter_map(|uid| self.users.get(uid));
        known
            .map(|known| &known.record)
            .filter(|record| !is_outdated(record, presence))
            .max_by_key(|record| (record.last_seen, record.claimed_at, &record.uid))
            .map(|record| record.uid.clone())
    }

    /// Returns a user's name. For an offline user, this is the name last used.
    pub fn name_of(&self, uid: &Uid) -> Option<&UserName> {
        let known = || self.users.get(uid).map(|known| &known.record.name);
        let former = || self.former_users.name(uid);
        let imported = || self.imported.get(uid).map(|person| &person.name);
        let name = self.members.get(uid).or_else(known);
        name.or_else(former).or_else(imported)
    }

    /// Returns the key of the user's name, by which names that look alike are equal.
    pub fn key_of(&self, uid: &Uid) -> Option<&NameKey> {
        self.users.get(uid).map(|known| &known.key)
    }

    /// Returns when the user last had an open session. After brief sessions (for a message or two), the returned time
    /// is backdated, so that the name is not reserved.
    pub fn last_seen(&self, uid: &Uid) -> Option<Ts> {
        self.users.get(uid).map(|known| known.record.last_seen)
    }

    /// Returns when the user was last online, for display. For a user who has had only brief sessions, returns when the
    /// name was last claimed, because the stored last-seen time is backdated.
    pub fn last_here(&self, uid: &Uid) -> Option<Ts> {
        let record = &self.users.get(uid)?.record;
        Some(if self.is_script(uid) {
            record.claimed_at
        } else {
            record.last_seen
        })
    }

    /// Returns whether the user has had only brief sessions, each for a message or two. Most of these users are
    /// scripts.
    pub fn is_script(&self, uid: &Uid) -> bool {
        let was_brief = |known: &KnownUser| {
            known.record.claimed_at.since(known.record.last_seen) == BRIEF_SEEN_AGE
        };
        self.users.get(uid).is_some_and(was_brief)
    }

    /// Merges another node's record of a user into this node's record. Returns the merged record if it has changed.
    pub fn merge(&mut self, record: &UserRecord, now: Ts) -> Option<UserRecord> {
        if is_expired(record, now) {
            return None;
        }
        let merged = match self.users.get(&record.uid) {
            None => record.clone(),
            Some(known) => {
                let mut merged = known.record.clone();
                if !merged.merge(record) {
                    return None;
                }
                merged
            }
        };
        self.insert(merged.clone());
        Some(merged)
    }

    /// Records that a user's last session on this node has ended. Returns the user's new record, which the caller must
    /// store.
    pub fn left(&mut self, uid: &Uid, now: Ts) -> Option<UserRecord> {
        let known = self.users.get_mut(uid)?;
        known.record.last_seen = known.record.last_seen.max(now);
        known.last_seen_stored = known.record.last_seen;
        self.note_guest(uid);
        self.record(uid).cloned()
    }

    /// Updates the last-seen time of all online users. Call it every few seconds. Returns the records that the caller
    /// must store: those of this node's users whose name has changed or whose stored time is too old.
    pub fn seen(&mut self, presence: &Presence, now: Ts) -> Vec<UserRecord> {
        let interval = SEEN_INTERVAL * presence.thousands_online() as u32;
        let mut due = Vec::new();
        for face in presence.faces() {
            let mut record = record_of(face);
            record.last_seen = now;
            let known = self.users.get_mut(&face.uid);
            let (renamed, stored_seen) = match known {
                Some(known) => {
                    let before = known.record.name.clone();
                    known.record.merge(&record);
                    (known.record.name != before, known.last_seen_stored)
                }
                None => (true, Ts(0)),
            };
            if renamed {
                let merged = self.users.get(&face.uid).map(|known| known.record.clone());
                self.insert(merged.unwrap_or(record));
            }
            let stale = renamed || now.since(stored_seen) >= interval;
            if stale
                && presence.is_local(&face.uid)
                && let Some(known) = self.users.get_mut(&face.uid)
            {
                known.last_seen_stored = now;
                due.push(known.record.clone());
            }
        }
        due
    }

    /// Removes users from memory who have been offline for so long that their tokens have expired. If more than
    /// [`RECORDS_MAX`] remain, also removes those who were seen longest ago. Returns the removed users. Call it every
    /// hour.
    pub fn forget(&mut self, presence: &Presence, now: Ts) -> Vec<Uid> {
        self.forget_past(RECORDS_MAX, presence, now)
    }

    fn forget_past(&mut self, records_max: usize, presence: &Presence, now: Ts) -> Vec<Uid> {
        let mut absent: Vec<(Ts, Uid)> = self
            .users
            .values()
            .filter(|known| !presence.is_here(&known.record.uid))
            .map(|known| (known.record.last_seen, known.record.uid.clone()))
            .collect();
        absent.sort_unstable();
        let excess = self.users.len().saturating_sub(records_max);
        let old = absent.partition_point(|(seen, _)| now.since(*seen) > TOKEN_VALID);
        absent.truncate(excess.max(old));
        for (_, uid) in &absent {
            self.remove(uid);
        }
        absent.into_iter().map(|(_, uid)| uid).collect()
    }

    /// Returns the up-to-date record of the token's user by merging three sources: the token, this node's record, and
    /// the list of online users.
    fn latest_record(&self, token: &TokenUser, presence: &Presence) -> UserRecord {
        let mut record = UserRecord {
            uid: token.uid.clone(),
            name: token.name.clone(),
            claimed_at: token.claimed_at,
            last_seen: token.issued_at,
        };
        if let Some(known) = self.users.get(&token.uid) {
            record.merge(&known.record);
        }
        if let Some(face) = presence.face(&token.uid) {
            record.merge(&record_of(face));
        }
        if let Some(name) = self.members.get(&token.uid)
            && *name != record.name
        {
            record.name = name.clone();
            record.claimed_at = record.claimed_at.just_after();
        }
        record
    }

    /// Returns the last-seen time to record for a user who has a brief session (for a message or two). The time is
    /// backdated so that the name is not reserved, but it is never earlier than the time already recorded. Members and
    /// apps get the current time, because their names are always reserved.
    fn brief_last_seen(&self, uid: &Uid, now: Ts) -> Ts {
        if self.members.contains_key(uid) {
            return now;
        }
        let briefly = now - BRIEF_SEEN_AGE;
        self.last_seen(uid)
            .map_or(briefly, |seen| seen.max(briefly))
    }

    /// Returns whether the name is unavailable to the claimant: it is reserved for another member, or another user has
    /// been online under this name within the last ten minutes.
    fn is_taken(&self, key: &NameKey, by: Claimant<'_>, presence: &Presence, now: Ts) -> bool {
        match self.reserved.get(key) {
            Some(member) if member == by.uid => return false,
            Some(_) => return true,
            None => {}
        }
        if presence.bearers(key).any(|face| face.uid != *by.uid) {
            return true;
        }
        let kept = |known: &KnownUser| {
            known.record.uid != *by.uid
                && (known.text_mode_address.is_none() || known.text_mode_address != by.from)
                && now.since(known.record.last_seen) <= NAME_KEPT
                && !is_outdated(&known.record, presence)
        };
        let bearers = self.by_key.get(key).into_iter().flatten();
        bearers.filter_map(|uid| self.users.get(uid)).any(kept)
    }

    fn check_free_for(
        &self,
        by: Claimant<'_>,
        name: &UserName,
        presence: &Presence,
        now: Ts,
    ) -> Result<(), Refusal> {
        if !self.is_taken(&name.key(), by, presence, now) {
            return Ok(());
        }
        let free = self.free_name(name, by, presence, now);
        let member = self.is_members(&name.key(), by.uid);
        let message = if member {
            format!(
                "the name {name} belongs to a member: sign in with the password, or take {free}, which is free"
            )
        } else {
            format!(
                "the name {name} is taken; {free} is free. If you are {name} on another device, get a code there"
            )
        };
        Err(Refusal {
            suggestion: Some(free.into()),
            member,
            ..Refusal::new(ErrorCode::NameTaken, message)
        })
    }

    /// Returns a free name that is similar to `name`: `alice-2` for `alice`, `alice-3` for `alice-2`.
    fn free_name(
        &self,
        name: &UserName,
        by: Claimant<'_>,
        presence: &Presence,
        now: Ts,
    ) -> UserName {
        let (base, number) = split_number(name);
        let free = |name: &UserName| !self.is_taken(&name.key(), by, presence, now);
        let numbered = (number..number + NUMBERS_TRIED).map(|n| base.numbered(n));
        if let Some(name) = numbered.into_iter().find(free) {
            return name;
        }
        // All numbered names are taken, so this appends a part of the user's id to make the name unique.
        let tail: String = by.uid.as_str().chars().take(12).collect();
        let kept: String = base.as_str().chars().take(31 - tail.len()).collect();
        UserName::parse(&format!("{kept}-{tail}")).unwrap_or(base)
    }

    fn insert(&mut self, record: UserRecord) {
        let uid = record.uid.clone();
        let known = self.users.get(&uid);
        let text_mode_at = known.and_then(|known| known.text_mode_address);
        self.remove(&uid);
        let key = record.name.key();
        let known = KnownUser {
            last_seen_stored: record.last_seen,
            text_mode_address: text_mode_at,
            key: key.clone(),
            record,
        };
        self.by_key.entry(key).or_default().push(uid.clone());
        self.users.insert(uid.clone(), known);
        self.note_guest(&uid);
    }

    pub(crate) fn remove(&mut self, uid: &Uid) {
        self.guests.remove(uid);
        let Some(known) = self.users.remove(uid) else {
            return;
        };
        if let Some(uids) = self.by_key.get_mut(&known.key) {
            uids.retain(|other| other != uid);
            if uids.is_empty() {
                self.by_key.remove(&known.key);
            }
        }
    }
}

impl<'a> From<&'a Uid> for Claimant<'a> {
    fn from(uid: &'a Uid) -> Claimant<'a> {
        Claimant { uid, from: None }
    }
}

/// Returns the sort key that resolves a name conflict: the user with the smallest key keeps the name.
fn claim_order(face: &Face) -> (Ts, Uid) {
    (face.named_at, face.uid.clone())
}

fn record_of(face: &Face) -> UserRecord {
    UserRecord {
        uid: face.uid.clone(),
        name: face.name.clone(),
        claimed_at: face.named_at,
        last_seen: Ts(0),
    }
}

/// Returns whether the record is outdated, because the user is online and has claimed another name
/// since.
fn is_outdated(record: &UserRecord, presence: &Presence) -> bool {
    let face = presence.face(&record.uid);
    face.is_some_and(|face| face.named_at > record.claimed_at)
}

/// Returns whether the user has been offline for so long that all the user's tokens have expired.
fn is_expired(record: &UserRecord, now: Ts) -> bool {
    now.since(record.last_seen) > TOKEN_VALID
}

/// Splits off a numeric suffix, and returns the base name and the next number to try: `alice-2` gives `("alice", 3)`.
fn split_number(name: &UserName) -> (UserName, u32) {
    let numbered = name.as_str().rsplit_once('-').and_then(|(base, number)| {
        let number: u32 = number.parse().ok().filter(|n| (2..1000).contains(n))?;
        Some((UserName::parse(base).ok()?, number + 1))
    });
    numbered.unwrap_or_else(|| (name.clone(), 2))
}
