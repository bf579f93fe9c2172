//! Turns typed full names, such as `@Anna Berg`, into user names.

use chat_markup::fold_name;
use chat_markup::full_names::{AmbiguousName, FullName, with_user_names};

use crate::input::keys::Action;
use crate::model::state::{State, same_name};

/// A longer text after an `@` is a sentence.
const NAME_WORDS_MAX: usize = 4;

pub(crate) fn resolve(state: &State, text: &str) -> Result<String, AmbiguousName> {
    // In a large chat, any word may be the name of somebody who is not loaded.
    let is_taken = |word: &str| {
        state.directory.on_demand.lacks_people
            || state.directory.find(word).is_some()
            || state
                .attention
                .groups
                .iter()
                .any(|group| same_name(&group.name, word))
    };
    with_user_names(text, |start| beginning_with(state, start), is_taken)
}

/// Asks whom the name in the composer means, and puts the cursor behind it, where Tab offers the answers.
pub(crate) fn ask(state: &mut State, text: &str, name: &AmbiguousName) {
    let key = state.keys.first(Action::Complete).unwrap_or_default();
    state.flash_error(format!(
        "not sent: {} can mean {}. {key} chooses",
        &text[name.range.clone()],
        choices(state, name)
    ));
    state.composer_mut().set_text(text);
    state.composer_mut().move_behind(&text[..name.range.end]);
}

pub(crate) fn choices(state: &State, name: &AmbiguousName) -> String {
    Vec::from_iter(
        name.replacements
            .iter()
            .map(|replacement| describe(state, replacement)),
    )
    .join(" or ")
}

/// Returns whom a replacement mentions, such as `@anna (Anna Lind)`.
pub(crate) fn describe(state: &State, replacement: &str) -> String {
    let mention = replacement.split([',', ' ']).next().unwrap_or_default();
    let person = state.directory.find(mention.trim_start_matches('@'));
    let named = person
        .and_then(|person| Some(format!("@{} ({})", person.name, person.full_name.as_ref()?)));
    named.unwrap_or_else(|| mention.to_owned())
}

/// Returns the people of whose full name a word, with the words after it, begins with `start`.
pub(crate) fn beginning_with(state: &State, start: &str) -> Vec<FullName> {
    let start = fold_name(&format!(" {start}"));
    let mut found = Vec::from_iter(state.directory.people.values().filter_map(|person| {
        let full_name = person.full_name.as_ref()?;
        fold_name(&format!(" {full_name}"))
            .contains(&start)
            .then(|| FullName {
                user: person.name.clone(),
                full_name: full_name.clone(),
            })
    }));
    found.sort_by(|one, other| one.user.cmp(&other.user));
    found
}

/// Returns the end of a line from its last `@` on, if that can be the beginning of a full name with spaces.
pub(crate) fn begun_in(line: &str) -> Option<&str> {
    let (before, begun) = line.split_at(line.rfind('@')?);
    let is_name =
        (2..=NAME_WORDS_MAX).contains(&begun.split(' ').count()) && !begun.starts_with("@ ");
    (is_name && !before.ends_with(char::is_alphanumeric)).then_some(begun)
}
