//! Finds the people whom the `from:` filters of a search stand for.

use std::collections::BTreeSet;

use chat_protocol::server::Message;
use chat_protocol::{NameKey, Refusal, Uid, UserName};

use crate::accounts::facts::has_prefix;
use crate::handler::RequestContext;
use crate::store::Query;

/// Maximum people with a similar name that are looked at, and that a note lists.
const COMPARED_MAX: usize = 200;
const LISTED_MAX: usize = 5;

pub(super) struct Authors<'a> {
    context: &'a RequestContext,
    /// A note about an unknown name has that name.
    notes: Vec<(String, Option<NameKey>)>,
}

impl<'a> Authors<'a> {
    pub(super) fn new(context: &'a RequestContext) -> Authors<'a> {
        Authors {
            context,
            notes: Vec::new(),
        }
    }

    pub(super) fn resolve(&mut self, query: &mut Query) -> Result<(), Refusal> {
        query.resolve_authors(|typed| self.names_for(typed))?;
        add_other_names(self.context, query);
        Ok(())
    }

    /// A name that nobody has now is no mistake if messages were found under it.
    pub(super) fn notes(self, found: &[Message]) -> impl Iterator<Item = String> {
        let has_written = |name: &NameKey| {
            found.iter().any(|message| {
                UserName::parse(&message.from).is_ok_and(|author| author.key() == *name)
            })
        };
        self.notes.into_iter().filter_map(move |(note, unknown)| {
            (!unknown.as_ref().is_some_and(has_written)).then_some(note)
        })
    }

    pub(super) fn with_full_name(&self, typed: &str) -> Vec<UserName> {
        let mut users = self.with_word(typed);
        self.context.shared.accounts.read(|accounts| {
            users.retain(|uid| {
                let name = accounts.full_name(uid);
                has_prefix(&name, typed) && has_prefix(typed, &name)
            })
        });
        self.names_of(users)
    }

    fn names_for(&mut self, typed: &str) -> Result<Vec<NameKey>, Refusal> {
        let shared = &self.context.shared;
        let uid = &self.context.user.uid;
        let keys = |names: &[UserName]| Vec::from_iter(names.iter().map(UserName::key));
        if typed.eq_ignore_ascii_case("me") {
            let identities = shared.lock_people().identities(uid);
            return Ok(keys(&self.names_of(identities)));
        }
        if typed.trim().is_empty() {
            return Err(Refusal::field(
                "query",
                "from: needs a name, as in from:ann",
            ));
        }
        let exact = UserName::parse(typed).ok().map(|name| name.key());
        let mut similar = exact
            .as_ref()
            .map(|key| self.beginning_with(key))
            .unwrap_or_default();
        if similar.iter().any(|name| Some(name.key()) == exact) {
            return Ok(Vec::from_iter(exact));
        }
        if similar.is_empty() {
            similar = self.names_of(self.with_word(typed));
        }
        let meant = match similar.len() {
            1 => similar.clone(),
            _ => self.with_full_name(typed),
        };
        if !meant.is_empty() {
            // Anybody can choose any full name, so the reader has to know whose messages these are.
            self.notes
                .push((format!("from:{typed} stands for {}.", list(&meant)), None));
            return Ok(keys(&meant).into_iter().chain(exact).collect());
        }
        let note = if similar.is_empty() {
            format!("Nobody is named {typed}.")
        } else {
            format!("Nobody is named {typed}. Did you mean {}?", list(&similar))
        };
        let exact = exact.ok_or_else(|| Refusal::field("query", note.as_str()))?;
        self.notes.push((note, Some(exact.clone())));
        Ok(vec![exact])
    }

    /// Returns the user names that begin so, those of guests and apps too.
    fn beginning_with(&self, start: &NameKey) -> Vec<UserName> {
        let people = self.context.shared.lock_people();
        let records = people
            .names
            .records()
            .filter(|record| record.name.key().as_str().starts_with(start.as_str()));
        let users = Vec::from_iter(records.map(|record| record.uid.clone()));
        drop(people);
        self.names_of(users)
    }

    /// Returns the people in whose name or full name a word begins so.
    fn with_word(&self, start: &str) -> BTreeSet<Uid> {
        self.context.shared.accounts.read(|accounts| {
            accounts
                .users_with_prefix(start)
                .take(COMPARED_MAX)
                .cloned()
                .collect()
        })
    }

    /// Leaves out the people whom an external member may not know, and the apps of other people's private rooms.
    fn names_of(&self, users: impl IntoIterator<Item = Uid>) -> Vec<UserName> {
        let shared = &self.context.shared;
        let uid = &self.context.user.uid;
        let mut users = Vec::from_iter(users);
        shared.accounts.read(|accounts| {
            let seen = accounts.apps_seen_by(uid);
            users.retain(|user| !accounts.is_app(user) || seen.contains(user));
        });
        let known = users
            .into_iter()
            .filter(|user| user == uid || shared.access().may_know(uid, user));
        let mut names =
            Vec::from_iter(known.filter_map(|user| shared.lock_people().name(&user).cloned()));
        names.sort_by_cached_key(UserName::key);
        names.dedup_by_key(|name| name.key());
        names
    }
}

fn list(names: &[UserName]) -> String {
    let listed = names.iter().take(LISTED_MAX).map(UserName::as_str);
    Vec::from_iter(listed.chain((names.len() > LISTED_MAX).then_some("others"))).join(" or ")
}

/// Lets `from:` find what its people have written under former names, and as imported people.
pub(super) fn add_other_names(context: &RequestContext, query: &mut Query) {
    let people = context.shared.lock_people();
    context.shared.accounts.read(|accounts| {
        query.add_imported_authors(|name| {
            let mut guests = people
                .names
                .records()
                .filter(|record| record.name.key() == *name);
            let user = accounts
                .holder(name)
                .or_else(|| guests.next().map(|record| &record.uid));
            let mut authors = Vec::new();
            for person in user
                .map(|user| accounts.with_claimed(user))
                .unwrap_or_default()
            {
                let names = accounts.imported.names_of(&person);
                authors.extend(names.map(|name| (name.key(), person.clone())));
            }
            authors
        });
        query.add_all_former_names(|name| accounts.names_before(name));
    });
}
