//! Calculates the accounts, one [`Subject`] at a time.
//!
//! A new fact updates only the users, rooms and tickets that it names. All accounts are calculated again, on another
//! thread, only if it may change which other facts count, or comes with many others.

use std::collections::BTreeSet;
use std::sync::Arc;

use chat_protocol::fact::{Change, Rank};
use chat_protocol::{Ts, Uid, UserName};

use super::accounts::{Account, Accounts, AppAccount};
use super::decide::{Decision, Decisions, author_of};
use super::erasures::Erasures;
use super::former_users::FormerUserRecords;
use super::history::{History, Subject};
use super::imported_people::{ImportedPeople, undoes_claim};
use super::lapses::{has_ban, is_only_lapsed, removals, removals_in_force, was_banned_when_erased};
use super::paging::heartbeats;
use super::password_requests::PasswordRequest;
use super::personal_settings::{PersonalSettings, push_keys};
use super::retention::Retention;
use super::room_access::external_members::External;
use super::secrets::Made;
use super::standing::void_entries::void_entry;
use super::team::Team;

/// The work that is left of an update.
struct Pending {
    subjects: BTreeSet<Subject>,
    /// Whether a name is, or was, wanted by several users. All names are then assigned again.
    has_name_conflict: bool,
}

impl Accounts {
    /// Calculates these subjects again, and those that depend on them.
    pub(super) fn update(&mut self, history: &History, subjects: BTreeSet<Subject>) {
        let imported = Arc::clone(&self.imported);
        let named = users_in(&subjects);
        let mut pending = Pending {
            subjects,
            has_name_conflict: false,
        };
        while let Some(subject) = pending.subjects.pop_first() {
            let decisions = history.decide(&subject);
            match &subject {
                Subject::User(uid) => {
                    self.update_user(uid, &decisions, history, &mut pending);
                    self.update_rooms_of_app(uid, history.counted(&subject));
                }
                Subject::Access => {
                    self.apply_chat_decisions(&decisions);
                    self.find_invitation_endings(history.counted(&subject));
                }
                Subject::Ticket(_) | Subject::Mutes(_) => self.apply_chat_decisions(&decisions),
                Subject::Settings(uid) => {
                    let settings = PersonalSettings::new(&decisions);
                    self.settings.insert(uid.clone(), settings);
                }
                Subject::SignOns(uid) => self.sign_ons.update(uid, &decisions),
                Subject::SshKeys(uid) => self.ssh_keys.update(uid, &decisions),
                Subject::CalendarLink(uid) => self.calendar_links.update(uid, &decisions),
                Subject::SecondFactor(uid) => self.second_factors.update(uid, &decisions),
                Subject::SecondFactorRequired => self.second_factors.update_requirement(&decisions),
                Subject::Group(key) => self.groups.update(key, &decisions),
                Subject::Urgent(id) => self.urgent.update(id, &decisions),
                Subject::Heartbeats => self.heartbeats = heartbeats(&decisions),
                Subject::Pauses(app) => self.pauses.update(app, &decisions),
                Subject::Secrets => self.secrets.update(&decisions),
                Subject::PushKeys => self.push_keys = push_keys(&decisions),
                Subject::Team => self.team = Team::new(history.counted(&subject)),
                Subject::Forwards => {
                    self.forwards.clear();
                    self.forwards_set_at.clear();
                    self.apply_chat_decisions(&decisions);
                }
                Subject::Successors => {
                    let records = FormerUserRecords::new(&decisions, |uid| self.is_guest(uid));
                    self.former_users = Arc::new(records);
                    pending.subjects.insert(Subject::Imports);
                }
                Subject::Imports => self.update_imports(&decisions),
                Subject::Erasures => self.erased = Erasures::new(&decisions),
                Subject::Retention => self.retention = Retention::new(&decisions),
                Subject::RoomNames => self.room_names.update_names(&decisions),
                Subject::Archived(room) => self.room_names.update_archived(room, &decisions),
                Subject::PrivateNames(room) => {
                    let room = Subject::Room(room.clone());
                    let members = history
                        .counted(&room)
                        .iter()
                        .filter_map(|decision| decision.change().uid());
                    pending
                        .subjects
                        .extend(members.cloned().map(Subject::Labels));
                    // A room without decisions of its own would count as one that was made private.
                    pending
                        .subjects
                        .extend((!history.counted(&room).is_empty()).then_some(room));
                }
                Subject::Labels(uid) => {
                    let relabeled = self.rooms.update_labels(uid, &decisions, history);
                    let rooms = relabeled.into_iter().map(Subject::Room);
                    pending.subjects.extend(rooms);
                }
                Subject::Room(room) => {
                    let mut rooms = std::mem::take(&mut self.rooms);
                    rooms.update_room(room, &decisions, history, |uid| self.is_away(uid));
                    self.rooms = rooms;
                }
            }
        }
        self.judge_opening(history);
        if pending.has_name_conflict {
            self.assign_all_names();
        }
        if pending.has_name_conflict || !Arc::ptr_eq(&imported, &self.imported) {
            self.index_all_names();
        } else {
            named.iter().for_each(|uid| self.index_names(uid));
        }
    }

    /// Removed users and apps do not count as managers of a private room. A room needs a manager who can add people, so
    /// if none is left, another member becomes the manager.
    fn is_away(&self, uid: &Uid) -> bool {
        self.is_removed(uid) || self.is_app(uid)
    }

    fn update_imports(&mut self, decisions: &Decisions) {
        self.imported = Arc::new(ImportedPeople::new(decisions, &self.former_users));
    }

    fn apply_chat_decisions(&mut self, decisions: &Decisions) {
        for decision in decisions.current.values() {
            self.apply_chat_decision(decision);
        }
        self.count_ticket_uses(&decisions.additions);
        self.find_ticket_endings(decisions);
    }

    fn update_user(
        &mut self,
        uid: &Uid,
        decisions: &Decisions,
        history: &History,
        pending: &mut Pending,
    ) {
        let was_guest = self.is_guest(uid);
        let was_away = self.is_away(uid);
        let before = self.users.remove(uid).unwrap_or_default();
        let (mut account, wanted) = current_values(decisions);
        self.externals.remove(uid);
        let all = history.counted(&Subject::User(uid.clone()));
        account.removals = removals(uid, all);
        if account.removed {
            account.has_lapsed = is_only_lapsed(uid, all);
            account.has_ban = has_ban(uid, all);
            account.removed_at = removals_in_force(all).map(|removal| removal.fact.ts).max();
            account.was_banned_when_erased = was_banned_when_erased(uid, all);
        }
        let external = External::new(decisions, || void_entry(uid, history));
        if let Some(mut external) = external {
            external.is_removal_stored = account.removed && !account.has_lapsed;
            if external.has_expired(self.time) {
                account.removed = true;
                account.has_lapsed = false;
                // A restored node stores the removal long after the date.
                account.removed_at = account
                    .removed_at
                    .filter(|_| account.has_ban)
                    .or(external.until);
            }
            account.rank = account.rank.min(Rank::Member);
            self.externals.insert(uid.clone(), external);
        }
        // These follow from decisions about other subjects.
        account.sign_outs.used_ticket_twice = before.sign_outs.used_ticket_twice;
        account.name = before.name;
        account.chosen_name = before.chosen_name;
        if !decisions.current.is_empty() || account != Account::default() {
            self.users.insert(uid.clone(), account);
        }
        self.find_sign_outs(decisions);
        self.find_lost_passwords(decisions);
        self.find_ticket_endings(decisions);
        self.former_names.remove(uid);
        self.find_former_names(decisions);
        let is_guest = self.is_guest(uid);
        pending.has_name_conflict |= !self.update_name(uid, wanted.filter(|_| !is_guest));
        if is_guest != was_guest && (is_guest || self.former_users.contains(uid)) {
            pending.subjects.insert(Subject::Successors);
        }
        if self.is_away(uid) != was_away {
            let rooms = self.rooms.rooms_of(uid).cloned();
            pending.subjects.extend(rooms.map(Subject::Room));
        }
    }

    fn update_rooms_of_app(&mut self, uid: &Uid, all: &[Decision]) {
        for decision in all {
            if let Change::App { rooms, .. } = decision.change() {
                let known = self.rooms_of_apps.entry(uid.clone()).or_default();
                known.extend(rooms.iter().cloned());
            } else if let Change::AppRoom { room, .. } = decision.change() {
                let known = self.rooms_of_apps.entry(uid.clone()).or_default();
                known.insert(room.clone());
            }
        }
    }

    /// Reserves the name that the user has chosen, and frees the former one. Returns false if that may change the name
    /// of another user.
    fn update_name(&mut self, uid: &Uid, wanted: Option<(Ts, UserName)>) -> bool {
        if self.wanted_names.get(uid) == wanted.as_ref() {
            return true;
        }
        self.wanted_names.remove(uid);
        let former = self.users.get_mut(uid).and_then(|account| {
            account.chosen_name = None;
            account.name.take()
        });
        if let Some(former) = &former {
            self.by_name.remove(&former.key());
        }
        let may_be_awaited = former.is_some() && self.has_substitute_names;
        let Some((chosen_at, name)) = wanted else {
            return !may_be_awaited;
        };
        self.wanted_names
            .insert(uid.clone(), (chosen_at, name.clone()));
        self.reserve_name(uid.clone(), name) && !may_be_awaited
    }

    /// The user who chose a name first keeps it.
    fn assign_all_names(&mut self) {
        let wanted = self.wanted_names.iter();
        let mut names: Vec<(Ts, Uid, UserName)> = wanted
            .map(|(uid, (chosen_at, name))| (*chosen_at, uid.clone(), name.clone()))
            .collect();
        names.sort_unstable();
        self.by_name.clear();
        self.has_substitute_names = false;
        for (_, uid, name) in names {
            self.has_substitute_names |= !self.reserve_name(uid, name);
        }
    }

    /// Reserves the name for the user, or a numbered one if it is taken. Returns whether it was free.
    fn reserve_name(&mut self, uid: Uid, chosen: UserName) -> bool {
        let is_free = |name: &UserName| !self.by_name.contains_key(&name.key());
        let numbered = (2..).map(|number| chosen.numbered(number));
        let mut candidates = std::iter::once(chosen.clone()).chain(numbered);
        let name = candidates.find(is_free).unwrap_or_else(|| chosen.clone());
        let was_free = name == chosen;
        self.by_name.insert(name.key(), uid.clone());
        let account = self.users.entry(uid).or_default();
        account.chosen_name = (!was_free).then_some(chosen);
        account.name = Some(name);
        was_free
    }
}

/// Returns the users whose name or full name these subjects hold.
fn users_in(subjects: &BTreeSet<Subject>) -> Vec<Uid> {
    let users = subjects.iter().filter_map(|subject| match subject {
        Subject::User(uid) | Subject::Settings(uid) => Some(uid.clone()),
        _ => None,
    });
    users.collect()
}

/// Returns an account with the current values of one user's registers, and the name that the user has chosen, and when.
fn current_values(decisions: &Decisions) -> (Account, Option<(Ts, UserName)>) {
    let mut account = Account::default();
    let mut wanted = None;
    for decision in decisions.current.values() {
        match decision.change() {
            Change::Password {
                hash,
                replaces_lost_on,
                ..
            } => {
                let is_none = hash.0.is_empty() && undoes_claim(&decision.fact);
                account.password = (!is_none).then(|| hash.clone());
                account.password_set_at = decision.fact.ts;
                account.password_request = PasswordRequest::of(&decision.fact, *replaces_lost_on);
                account.has_random_password = decision.fact.is_of_sign_on();
            }
            Change::Name { name, .. } => wanted = Some((decision.fact.ts, name.clone())),
            Change::Rank { rank, .. } => {
                account.rank = *rank;
                account.rank_set_at = decision.fact.ts;
            }
            Change::Removed { removed: true, .. } => account.removed = true,
            Change::Removed { removed: false, .. } => account.let_in_at = decision.fact.ts,
            Change::App {
                token, rooms, read, ..
            } => {
                account.app = Some(AppAccount {
                    maker: author_of(&decision.fact).cloned(),
                    token: token.clone(),
                    rooms: rooms.clone(),
                    read: *read,
                    made: Made::by(&decision.fact),
                    rooms_added_at: Default::default(),
                });
                account.sign_outs.before = decision.fact.ts;
            }
            _ => {}
        }
    }
    if let Some(app) = &mut account.app {
        app.apply_room_changes(decisions);
    }
    // Only a user with a password can have a rank.
    account.rank = match account.password {
        Some(_) => account.rank.max(Rank::Member),
        None => Rank::Guest,
    };
    (account, wanted)
}
