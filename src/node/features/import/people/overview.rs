//! Lists the imported people, and finds one by their e-mail address.

use std::collections::{HashMap, HashSet};

use chat_markup::fold_name;
use chat_protocol::control::ImportedPersonInfo;
use chat_protocol::fact::{Change, ImportedPerson, TicketPurpose};
use chat_protocol::{Ts, Uid, UserName};

use crate::accounts::facts::Accounts;
use crate::features::people;
use crate::shared::Shared;

/// Lists the imported people by name.
pub(crate) fn imported_people(shared: &Shared) -> Vec<ImportedPersonInfo> {
    let import_times = import_times(shared);
    let with_code = people_with_code(shared);
    let people = shared.lock_people();
    let mut found: Vec<ImportedPersonInfo> = shared.accounts.read(|accounts| {
        let joined = Joined::new(accounts);
        let info = |person: &ImportedPerson| {
            let uid = &person.uid;
            let owner = owner(accounts, &person.uid);
            let profile = accounts.imported.profile(uid);
            let is_unclaimed = owner.is_none();
            ImportedPersonInfo {
                uid: uid.clone(),
                name: person.name.clone(),
                claimed_by: owner.and_then(|owner| people.name(&owner).cloned()),
                imported_at: import_times.get(uid).copied().unwrap_or(Ts(0)),
                full_name: profile.and_then(|profile| profile.full_name.clone()),
                email: profile.and_then(|profile| profile.email.clone()),
                guest: profile.is_some_and(|profile| profile.guest),
                inactive: profile.is_some_and(|profile| profile.inactive)
                    || accounts.is_removed(uid),
                has_code: is_unclaimed && with_code.contains(uid),
                is_name_taken: is_unclaimed && accounts.holder(&person.name.key()).is_some(),
                namesake: joined.namesake(person).filter(|_| is_unclaimed),
            }
        };
        accounts.imported.iter().map(info).collect()
    });
    found.sort_by(|one, other| one.name.cmp_folded(&other.name));
    found
}

/// Returns the only active, unclaimed person with this address. After a mistaken claim, only the operator hands a person
/// over.
pub(crate) fn person_with_address(shared: &Shared, address: &str) -> Option<ImportedPerson> {
    let (person, is_guest) = shared.accounts.read(|accounts| {
        let imported = &accounts.imported;
        let mut all = imported.iter().filter_map(|person| {
            let profile = imported.profile(&person.uid).filter(|profile| !profile.inactive)?;
            let has_address = profile.email.as_ref()?.eq_ignore_ascii_case(address);
            (has_address && owner(accounts, &person.uid).is_none()).then_some((person, profile.guest))
        });
        let (person, is_guest) = all.next()?; let is_barred = all.next().is_some() || imported.is_disputed(&person.uid) || accounts.is_removed(&person.uid);
        if is_barred {
            tracing::warn!(person = %person.name, "a sign-on does not claim this imported person, who is banned, was taken back, or shares the address; use chat import claim");
        }
        (!is_barred).then(|| (person.clone(), is_guest))
    })?;
    (!is_guest || people::check_external_possible(shared).is_ok()).then_some(person)
}

/// Returns the users who have a valid code for a new password, which for an imported person is a claim.
pub(crate) fn people_with_code(shared: &Shared) -> HashSet<Uid> {
    let now = shared.now();
    shared.accounts.read(|accounts| {
        let valid = accounts.tickets(now);
        let people = valid.filter_map(|(_, ticket)| match &ticket.purpose {
            TicketPurpose::Password { uid } => Some(uid.clone()),
            TicketPurpose::Device { .. } | TicketPurpose::Invite { .. } => None,
        });
        people.collect()
    })
}

/// Returns the user who has claimed the imported person `uid`.
pub(super) fn owner(accounts: &Accounts, uid: &Uid) -> Option<Uid> {
    if accounts.is_guest(uid) {
        accounts.former_users().successor(uid, |_| false).cloned()
    } else {
        Some(uid.clone())
    }
}

/// Returns when each person was first imported.
fn import_times(shared: &Shared) -> HashMap<Uid, Ts> {
    let mut times = HashMap::new();
    // The newest fact comes first, so earlier times replace later ones.
    for fact in shared.accounts.facts_before(Ts(i64::MAX)) {
        for change in &fact.changes {
            if let Change::Imported { person } = change {
                times.insert(person.uid.clone(), fact.ts);
            }
        }
    }
    times
}

/// The members who have claimed nobody, and so may be an imported person who has joined by an invitation.
struct Joined<'a> {
    accounts: &'a Accounts,
    members: HashSet<&'a Uid>,
    by_full_name: HashMap<String, Vec<&'a Uid>>,
}

impl<'a> Joined<'a> {
    fn new(accounts: &'a Accounts) -> Joined<'a> {
        let has_claimed = |uid: &Uid| {
            let people = accounts.with_claimed(uid);
            people
                .iter()
                .any(|person| accounts.imported.profile(person).is_some())
        };
        let members: HashSet<&Uid> = accounts.members().filter(|uid| !has_claimed(uid)).collect();
        let mut by_full_name = HashMap::<_, Vec<_>>::new();
        for uid in &members {
            let full_name = fold_name(&accounts.full_name(uid));
            by_full_name.entry(full_name).or_default().push(*uid);
        }
        Joined {
            accounts,
            members,
            by_full_name,
        }
    }

    /// Returns the member with the person's name, or else the only one with their full name.
    fn namesake(&self, person: &ImportedPerson) -> Option<UserName> {
        let by_full_name = || {
            let full_name = self
                .accounts
                .imported
                .profile(&person.uid)?
                .full_name
                .as_ref()?;
            let found = self.by_full_name.get(&fold_name(full_name))?;
            found.first().copied().filter(|_| found.len() == 1)
        };
        let by_name = self.accounts.holder(&person.name.key());
        let member = by_name
            .filter(|uid| self.members.contains(uid))
            .or_else(by_full_name)?;
        // People choose their own names, so an outsider must not get an employee's rooms by one.
        let was_guest = self
            .accounts
            .imported
            .profile(&person.uid)
            .is_some_and(|profile| profile.guest);
        if self.accounts.is_external(member) && !was_guest {
            return None;
        }
        let is_disputed = self.accounts.imported.is_disputed(&person.uid);
        self.accounts
            .get(member)?
            .name
            .clone()
            .filter(|_| !is_disputed)
    }
}
