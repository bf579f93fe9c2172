//! Finds members and imported people by the beginning of a word in their name or full name.

use std::collections::{BTreeSet, HashMap};
use std::ops::Bound;

use chat_markup::fold_name;
use chat_protocol::Uid;
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use super::Accounts;

#[derive(Debug, Default, PartialEq)]
pub(in crate::accounts::facts) struct NameWords {
    /// Each name from the beginning of each of its words on, with the user. `None` serves as the start of a search.
    endings: BTreeSet<(Box<str>, Option<Uid>)>,
    /// Each user's name and full name, on a line each.
    names: HashMap<Uid, Box<str>>,
}

impl Accounts {
    pub(in crate::accounts::facts) fn index_names(&mut self, uid: &Uid) {
        let name = self
            .get(uid)
            .and_then(|account| account.name.as_ref())
            .or_else(|| Some(&self.imported.get(uid)?.name));
        let names = name
            .map(|name| searchable(&format!("{name}\n{}", self.full_name(uid))).into_boxed_str());
        let index = &mut self.name_words;
        if index.names.get(uid) == names.as_ref() {
            return;
        }
        let entry = |ending: &str| (Box::from(ending), Some(uid.clone()));
        for ending in endings(&index.names.remove(uid).unwrap_or_default()) {
            index.endings.remove(&entry(ending));
        }
        if let Some(names) = names {
            index.endings.extend(endings(&names).map(entry));
            index.names.insert(uid.clone(), names);
        }
    }

    pub(in crate::accounts::facts) fn index_all_names(&mut self) {
        let imported = self.imported.iter().map(|person| &person.uid);
        let all = self
            .users
            .keys()
            .chain(imported)
            .chain(self.name_words.names.keys());
        BTreeSet::from_iter(all.cloned())
            .iter()
            .for_each(|uid| self.index_names(uid));
    }

    /// Returns the users in the order of the matching words. A user comes once for each of them.
    pub(crate) fn users_with_prefix(&self, prefix: &str) -> impl Iterator<Item = &Uid> {
        let prefix = searchable(prefix);
        let from = self.name_words.endings.range((
            Bound::Included((Box::from(prefix.as_str()), None)),
            Bound::Unbounded,
        ));
        from.take_while(move |(ending, _)| ending.starts_with(&prefix))
            .filter_map(|(_, uid)| uid.as_ref())
    }
}

/// Returns whether a word of the name begins with the prefix.
pub(crate) fn has_prefix(name: &str, prefix: &str) -> bool {
    let prefix = searchable(prefix);
    endings(&searchable(name)).any(|ending| ending.starts_with(&prefix))
}

/// Takes case and accents away.
fn searchable(text: &str) -> String {
    if text.is_ascii() {
        text.to_ascii_lowercase()
    } else {
        fold_name(text)
            .nfd()
            .filter(|c| !is_combining_mark(*c))
            .collect()
    }
}

fn endings(names: &str) -> impl Iterator<Item = &str> {
    names.lines().flat_map(|name| {
        let later = name
            .match_indices([' ', '.', '-', '_'])
            .map(|(at, _)| &name[at + 1..]);
        std::iter::once(name)
            .chain(later)
            .filter(|ending| !ending.is_empty())
    })
}
