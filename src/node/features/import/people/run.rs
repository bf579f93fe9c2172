//! The part of one run of `chat import` that is about people and rooms.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::control::{ImportCounts, ImportReport};
use chat_protocol::fact::imports::ImportedProfile;
use chat_protocol::fact::{Author, Change, ImportedPerson, TicketPurpose};
use chat_protocol::{Origin, Refusal, RoomName, Uid};

use super::access::{self, Holder, Lists};
use super::overview::{owner, people_with_code};
use super::{claims, landing};
use crate::accounts::facts::Accounts;
use crate::features::people;
use crate::shared::Shared;

/// Maximum people in one fact, so that the fact fits into a frame between nodes.
const PEOPLE_PER_FACT: usize = 100;

/// How long one request settles people. The control socket gives up on a request that takes a minute.
const STEP: Duration = Duration::from_secs(5);

#[derive(Default)]
pub(crate) struct ImportedLists {
    pub report: ImportReport,
    /// Whether the chat has imported a newer export, whose members, profiles and pins stay.
    pub is_outdated: bool,
    /// The pairs of rooms from which and to which the messages of a split channel move.
    pub moves: HashSet<(RoomName, RoomName)>,
    /// The people and the listed rooms of this run.
    pub people: HashSet<Uid>,
    pub rooms: HashSet<RoomName>,
    /// The names under which earlier runs have imported these people.
    pub former_names: Arc<HashSet<String>>,
    /// The changes that a dry run would have stored.
    unstored: Vec<Change>,
    /// The holders that the present round has still to settle.
    waiting: Option<BTreeSet<Uid>>,
}

impl ImportedLists {
    /// Records the people who are new, and the new private rooms of those who are known.
    pub(crate) async fn add_people(
        &mut self,
        shared: &Shared,
        people: Vec<ImportedPerson>,
        log: &Origin,
        dry_run: bool,
    ) -> Result<ImportCounts, Refusal> {
        let mut counts = ImportCounts::default();
        let mut changes = Vec::new();
        let imported = shared
            .accounts
            .read(|accounts| Arc::clone(&accounts.imported));
        for mut person in people {
            self.people.insert(person.uid.clone());
            if let Some((room, _)) = person
                .rooms
                .iter()
                .find(|(room, _)| !room.is_of_private_room())
            {
                return Err(Refusal::field("rooms", format!("has the open room {room}")));
            }
            let is_known = if imported.has_had(&person.uid) {
                imported.get(&person.uid).is_some()
            } else {
                shared.lock_people().name(&person.uid).is_some()
            };
            match imported.get(&person.uid) {
                // This is a user of this chat, whose own export is being imported.
                None if is_known => person.rooms.clear(),
                None => {}
                Some(earlier) => person
                    .rooms
                    .retain(|(room, _)| earlier.rooms.iter().all(|(known, _)| known != room)),
            }
            counts.known += usize::from(is_known);
            counts.new += usize::from(!is_known);
            if !is_known || !person.rooms.is_empty() {
                changes.push(Change::Imported { person });
            }
        }
        for changes in changes.chunks(PEOPLE_PER_FACT) {
            self.store(shared, log, changes.to_vec(), dry_run).await?;
        }
        Ok(counts)
    }

    /// Records the profiles that have changed. Call it after the rooms, which show whether the export is outdated.
    pub(crate) async fn add_profiles(
        &mut self,
        shared: &Shared,
        mut profiles: Vec<ImportedProfile>,
        log: &Origin,
        dry_run: bool,
    ) -> Result<(), Refusal> {
        let mut unused_links = Vec::new();
        let now = shared.now();
        shared.accounts.read(|accounts| {
            profiles.retain_mut(|new| {
                let known = accounts.imported.profile(&new.uid);
                if let Some(known) = known.filter(|_| !self.is_outdated) {
                    self.report.notes.extend(compare(known, new, accounts));
                    let former = accounts
                        .imported
                        .names_of(&new.uid)
                        .filter(|name| **name != new.name);
                    Arc::make_mut(&mut self.former_names).extend(former.map(ToString::to_string));
                    if known.name != new.name {
                        self.report
                            .renamed
                            .push((known.name.to_string(), new.name.to_string()));
                    }
                    // An export may be older, and does not say that a deactivated person was a guest.
                    new.guest |= known.guest;
                }
                let is_news = known.is_none_or(|known| known != new && !self.is_outdated);
                if is_news && new.inactive && known.is_some_and(|profile| !profile.inactive) {
                    let name = &new.name;
                    let links = unused_links.len();
                    if owner(accounts, &new.uid).is_some() {
                        self.report.notes.push(format!(
                            "{name} is deactivated in the export, but has an account here"
                        ));
                    } else {
                        let purpose = TicketPurpose::Password {
                            uid: new.uid.clone(),
                        };
                        let theirs = accounts
                            .tickets(now)
                            .filter(|(_, ticket)| ticket.purpose == purpose);
                        unused_links
                            .extend(theirs.map(|(id, _)| Change::TicketRevoked { id: id.clone() }));
                    }
                    if unused_links.len() > links {
                        self.report.notes.push(format!(
                            "{name} is deactivated in the export, which revokes their unused link"
                        ));
                    }
                }
                is_news && !accounts.erased.contains(&new.uid)
            });
        });
        // These come first, because a repeated import would no longer find the profiles changed.
        for changes in unused_links.chunks(PEOPLE_PER_FACT) {
            self.store(shared, log, changes.to_vec(), dry_run).await?;
        }
        for profiles in profiles.chunks(PEOPLE_PER_FACT) {
            let changes = profiles.iter().cloned().map(Change::ImportedProfile);
            self.store(shared, log, changes.collect(), dry_run).await?;
        }
        Ok(())
    }

    /// Settles some holders, and returns whether all are done. The roles are settled before the messages come, so that
    /// nobody reads what was written after they had left. The lists of rooms follow, because they depend on the messages.
    pub(crate) async fn settle(
        &mut self,
        shared: &Shared,
        has_messages: bool,
        dry_run: bool,
    ) -> Result<bool, Refusal> {
        let began = Instant::now();
        let lists = self.lists(shared, dry_run);
        let former = shared
            .accounts
            .read(|accounts| Arc::clone(accounts.former_users()));
        let mut waiting = self.waiting.take().unwrap_or_else(|| {
            let people = lists.imported.iter();
            people
                .map(|person| lists.imported.holder(&person.uid, &former).clone())
                .collect()
        });
        let with_code = people_with_code(shared);
        while let Some(uid) = waiting.pop_first() {
            let mut holder = Holder::of(shared, &uid);
            holder.has_arrived = has_arrived(shared, &lists, &with_code, &uid);
            let has_roles = || {
                shared.accounts.read(|accounts| {
                    accounts.rooms.rooms_of(&uid).next().is_some() || accounts.is_external(&uid)
                })
            };
            let outcome = if !has_messages && (holder.has_arrived || has_roles()) {
                access::settle(shared, &lists, &holder).await?
            } else if has_messages && holder.has_arrived {
                landing::add_to_rooms(shared, &lists, &holder).await?
            } else {
                continue;
            };
            self.report.removals.extend(outcome.removals);
            self.report.notes.extend(outcome.notes);
            if began.elapsed() > STEP {
                self.waiting = Some(waiting);
                return Ok(false);
            }
        }
        if has_messages {
            self.warn_of_guests(shared, &lists);
        }
        if has_messages && !dry_run {
            claims::introduce_expected(shared);
        }
        Ok(true)
    }

    /// The fact names the run's `log` as its reason, by which an undo finds its people.
    pub(super) async fn store(
        &mut self,
        shared: &Shared,
        log: &Origin,
        changes: Vec<Change>,
        dry_run: bool,
    ) -> Result<(), Refusal> {
        if dry_run {
            self.unstored.extend(changes);
        } else if !changes.is_empty() {
            shared
                .decide(Author::Machine, log.as_str(), changes)
                .await?;
        }
        Ok(())
    }

    fn lists(&self, shared: &Shared, dry_run: bool) -> Lists {
        let mut lists = Lists::read(shared);
        if dry_run {
            let former = shared
                .accounts
                .read(|accounts| Arc::clone(accounts.former_users()));
            lists.imported = Arc::new(lists.imported.with(&self.unstored, &former));
            lists.dry_run = true;
        }
        lists
    }

    fn warn_of_guests(&mut self, shared: &Shared, lists: &Lists) {
        let profiles = lists
            .imported
            .iter()
            .filter_map(|person| lists.imported.profile(&person.uid));
        let guests = profiles
            .filter(|profile| profile.guest && !profile.inactive)
            .count();
        if guests > 0
            && let Err(refusal) = people::check_external_possible(shared)
        {
            self.report.notes.push(format!(
                "guests ({guests}) would be full members, so chat import claim --links leaves them out: {}",
                refusal.message
            ));
        }
    }
}

/// Returns the differences between two profiles that decide who gets the person, and with which rights.
fn compare(known: &ImportedProfile, new: &ImportedProfile, accounts: &Accounts) -> Vec<String> {
    let name = &new.name;
    let is_claimed = owner(accounts, &new.uid).is_some();
    let mut notes = Vec::new();
    if known.guest && !new.guest && !new.inactive && (!is_claimed || accounts.is_external(&new.uid))
    {
        notes.push(format!(
            "{name} is no guest in this export, but stays one here until chat user role {name} member"
        ));
    }
    if let Some(email) = new
        .email
        .as_ref()
        .filter(|_| new.email != known.email && !is_claimed)
    {
        notes.push(format!(
            "{name} has another e-mail address, which can claim them: {email}"
        ));
    }
    notes
}

pub(super) fn has_arrived(
    shared: &Shared,
    lists: &Lists,
    with_code: &HashSet<Uid>,
    holder: &Uid,
) -> bool {
    lists.imported.get(holder).is_none()
        || with_code.contains(holder)
        || !shared.accounts.read(|accounts| accounts.is_guest(holder))
}
