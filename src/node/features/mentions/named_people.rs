//! Finds the people whom a text mentions with `@`, and the mentions that notify nobody.

use std::collections::BTreeSet;

use chat_markup::full_names::{FullName, FullNameMention, full_name_mentions};
use chat_markup::{fold_name, group_words, signed_mentions};
use chat_protocol::requests::UncalledWord;
use chat_protocol::requests::on_demand::WHOLE_LIST_MAX;
use chat_protocol::server::Message;
use chat_protocol::{RoomKey, Ts, Uid, UserName};

use super::recent_mentions::RecentMentions;
use crate::clock::is_future;
use crate::shared::Shared;

/// Maximum words that the author of one message is told of.
const UNCALLED_MAX: usize = 10;

/// A name is the likely one from this similarity on, by Jaro and Winkler.
const SIMILARITY_MIN: f64 = 0.86;

/// In a large chat, the likely name has the same first letters, and is among so many words of names.
const START_CHARS: usize = 3;
const COMPARED_MAX: usize = 10 * WHOLE_LIST_MAX;

/// Returns the users whom a text of this time names with `@`, themselves or by a group.
pub(crate) fn people_named_in(shared: &Shared, text: &str, ts: Ts) -> BTreeSet<Uid> {
    let words: BTreeSet<String> = signed_mentions(text).into_iter().flatten().collect();
    words
        .iter()
        .flat_map(|word| people_named(shared, word, ts))
        .collect()
}

/// Returns the people whom an edit has to notify. Apps edit their messages all the time, so theirs notify nobody.
pub(crate) fn people_added_by_edit(
    shared: &Shared,
    message: &Message,
    recent: &mut RecentMentions,
) -> BTreeSet<Uid> {
    let is_by_person = !message.origin.is_of_import()
        && !shared
            .accounts
            .read(|accounts| accounts.is_app(&message.uid));
    if !is_by_person {
        return BTreeSet::new();
    }
    let (Some(text), Some(edited)) = (&message.text, message.edited) else {
        return BTreeSet::new();
    };
    let mut named = people_named_in(shared, text, message.ts);
    named.remove(&message.uid);
    recent.added_by_edit(&message.id, (message.ts, edited), named, shared.now())
}

/// A group wins against somebody who has taken its name, who could otherwise acknowledge its urgent messages.
pub(crate) fn people_named(shared: &Shared, word: &str, ts: Ts) -> Vec<Uid> {
    let mut named = shared.accounts.read(|accounts| {
        // A change that a wrong clock has dated in the future has been made already.
        let misdated = accounts
            .groups
            .changed_at(word)
            .filter(|at| is_future(*at, shared.now()));
        accounts
            .groups
            .members_at(word, misdated.unwrap_or(ts))
            .to_vec()
    });
    if named.is_empty() {
        named.extend(user_named(shared, word));
    }
    named
}

/// Names that only look alike lead to the same user, but do not mention them.
pub(crate) fn user_named(shared: &Shared, word: &str) -> Option<Uid> {
    let people = shared.lock_people();
    let uid = people
        .names
        .resolve(&UserName::parse(word).ok()?, &people.presence)?;
    drop(people);
    let mut names = mention_names(shared, &uid).into_iter();
    names
        .any(|name| fold_name(&name) == fold_name(word))
        .then_some(uid)
}

/// Returns whether a mention in the room reaches the user.
pub(crate) fn can_be_notified(shared: &Shared, uid: &Uid, room: &RoomKey) -> bool {
    shared
        .accounts
        .read(|accounts| !accounts.is_app(uid) && !accounts.is_removed(uid))
        && shared.access().may_see(room, uid)
}

pub(crate) fn uncalled_words(
    shared: &Shared,
    text: &str,
    room: &RoomKey,
    ts: Ts,
    author: &Uid,
) -> Vec<UncalledWord> {
    let is_bot_here = |uid: &Uid| {
        shared.accounts.read(|accounts| accounts.is_bot(uid)) && shared.access().may_see(room, uid)
    };
    let notifies = |word: &String| {
        group_words().any(|all| all == fold_name(word))
            || people_named(shared, word, ts)
                .iter()
                .any(|uid| can_be_notified(shared, uid, room) || is_bot_here(uid))
    };
    let mut full_names =
        full_name_mentions(text, |start| full_names_from(shared, start, room, author));
    full_names.retain(|mention| mention.owners.len() > 1 || !mention.begins_with_owner());
    let mut mentions = signed_mentions(text);
    mentions.retain(|readings| {
        !full_names
            .iter()
            .any(|mention| readings.iter().any(|word| word == mention.first_word()))
    });
    mentions.sort();
    mentions.dedup();
    let uncalled = mentions
        .iter()
        .filter(|readings| !readings.iter().any(notifies));
    let explained = uncalled.filter_map(|readings| {
        let known = readings
            .iter()
            .rfind(|word| !people_named(shared, word, ts).is_empty());
        let word = known.or(readings.last())?;
        Some(explain_uncalled(
            shared,
            word.trim_end_matches(['.', '-', '_']),
            room,
            ts,
            author,
        ))
    });
    let misread = full_names.iter().map(|mention| {
        let named = people_named(shared, mention.first_word(), ts);
        explain_full_name(
            mention,
            named.iter().any(|uid| can_be_notified(shared, uid, room)),
        )
    });
    misread.chain(explained).take(UNCALLED_MAX).collect()
}

/// Returns the people whom the author can mention here, and who have a name that begins with `start`.
fn full_names_from(shared: &Shared, start: &str, room: &RoomKey, author: &Uid) -> Vec<FullName> {
    let mut found = shared.accounts.read(|accounts| {
        let users = accounts.users_with_prefix(start).take(COMPARED_MAX);
        Vec::from_iter(users.map(|uid| (uid.clone(), accounts.full_name(uid))))
    });
    found.retain(|(uid, _)| {
        can_be_notified(shared, uid, room) && shared.access().may_know(author, uid)
    });
    let named = found.into_iter().map(|(uid, full_name)| FullName {
        user: shared.named_user(&uid).name,
        full_name,
    });
    named.collect()
}

fn explain_uncalled(
    shared: &Shared,
    word: &str,
    room: &RoomKey,
    ts: Ts,
    author: &Uid,
) -> UncalledWord {
    let is_known = |uid: &Uid| shared.access().may_know(author, uid);
    let user = user_named(shared, word).filter(is_known);
    let mut likely = None;
    let not_notified = |why| format!("@{word} was not notified: {why}");
    let text = match user {
        Some(uid) if shared.accounts.read(|accounts| accounts.is_app(&uid)) => {
            not_notified("that app cannot read this room")
        }
        Some(uid) if shared.accounts.read(|accounts| accounts.is_removed(&uid)) => {
            not_notified("they are no longer in this chat")
        }
        Some(_) => not_notified("they cannot read this room"),
        None if people_named(shared, word, ts).iter().any(is_known) => {
            not_notified("nobody in that group can read this room")
        }
        None => {
            likely = likely_name(shared, word, room, author);
            match &likely {
                Some(name) => format!("nobody is named @{word}. Did you mean @{name}?"),
                None => format!("nobody is named @{word}"),
            }
        }
    };
    UncalledWord {
        word: word.to_owned(),
        likely,
        text,
    }
}

/// Returns the member or group whose name is most like the word, or has it as a part.
fn likely_name(shared: &Shared, word: &str, room: &RoomKey, author: &Uid) -> Option<String> {
    let word = fold_name(word);
    let similarity = |name: &str, full_name: &str| {
        let name = fold_name(name);
        let full_name = fold_name(full_name);
        let mut parts = name.split(['.', '-', '_']).chain(full_name.split(' '));
        let mut similarity = strsim::jaro_winkler(&name, &word);
        // In a short name, one typo costs too much by that measure.
        if word.chars().count() > 2 && strsim::osa_distance(&name, &word) == 1 {
            similarity = similarity.max(SIMILARITY_MIN);
        }
        similarity + f64::from(parts.any(|part| part == word))
    };
    let mut similar: Vec<(f64, String, Option<Uid>)> = shared.accounts.read(|accounts| {
        // A large chat compares only the names that begin alike.
        let start = match accounts.members().nth(WHOLE_LIST_MAX) {
            Some(_) => word.chars().take(START_CHARS).collect(),
            None => String::new(),
        };
        let users = accounts
            .users_with_prefix(&start)
            .filter(|uid| accounts.is_member(uid));
        let members = BTreeSet::from_iter(users.take(COMPARED_MAX))
            .into_iter()
            .filter_map(|uid| {
                let name = accounts.get(uid)?.name.as_ref()?.as_str();
                Some((
                    similarity(name, &accounts.full_name(uid)),
                    name.to_owned(),
                    Some(uid.clone()),
                ))
            });
        let groups = accounts
            .groups
            .all()
            .map(|(name, _)| (similarity(name, ""), name.to_owned(), None));
        members
            .chain(groups)
            .filter(|(score, ..)| *score >= SIMILARITY_MIN)
            .collect()
    });
    similar.retain(|(.., uid)| match uid {
        Some(uid) => can_be_notified(shared, uid, room) && shared.access().may_know(author, uid),
        None => !shared.access().is_external(author),
    });
    let best = similar
        .into_iter()
        .max_by(|one, other| one.0.total_cmp(&other.0));
    best.map(|(_, name, _)| name)
}

fn explain_full_name(mention: &FullNameMention<'_>, notifies_first_word: bool) -> UncalledWord {
    let notified = if notifies_first_word {
        format!("@{}", fold_name(mention.first_word()))
    } else {
        "nobody".to_owned()
    };
    let name = mention.name;
    let owners = &mention.owners;
    UncalledWord {
        word: name.to_owned(),
        likely: owners.first().filter(|_| owners.len() == 1).cloned(),
        text: format!(
            "@{name} notified {notified}, because a mention ends at the space. Did you mean @{}?",
            owners.join(" or @")
        ),
    }
}

/// Returns the names by which others mention the user: the present one, and the one before while it is reserved.
pub(super) fn mention_names(shared: &Shared, uid: &Uid) -> Vec<String> {
    let now = shared.now();
    let former = shared
        .accounts
        .read(|accounts| accounts.former_name(uid, now).cloned());
    let present = shared.lock_people().name(uid).cloned();
    present
        .iter()
        .chain(&former)
        .map(ToString::to_string)
        .collect()
}
