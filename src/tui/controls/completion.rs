//! Tab completion: cycles through commands, rooms, names and emoji for the word before the cursor.

use std::collections::HashSet;

use chat_protocol::slash_commands::TerminalCommand;
use chat_protocol::text::clean;
use unicode_segmentation::UnicodeSegmentation;

use crate::commands;
use crate::files::attaching;
use crate::model::state::{Candidate, Completion, State};
use crate::people::{full_names, members};
use crate::text::emoji;
use crate::text::sanitize::sanitize_text;

/// Maximum number of candidates for one word.
const WORDS_MAX: usize = 50;

/// Replaces the word before the cursor with the next candidate, or with the previous one if `back` is true.
pub fn complete_next(state: &mut State, back: bool) {
    let completion = match state.input.completion.take() {
        Some(mut going) => {
            // Undo the insertion of the previous candidate before inserting the next one. That way, a single undo
            // always restores the typed word, however many candidates the user has seen.
            state.composer_mut().undo();
            let count = going.words.len();
            going.at = (going.at + if back { count - 1 } else { 1 }) % count;
            going
        }
        None if attaching::complete_path(state) => return,
        None => match start(state) {
            Some(mut first) => {
                first.at = if back { first.words.len() - 1 } else { 0 };
                first
            }
            None => return,
        },
    };
    let word = &completion.words[completion.at].text;
    let composer = state.composer_mut();
    composer.replace_before(completion.chars, word);
    state.input.completion = Some(completion);
}

/// Replaces the path that the user has `typed` behind `/file` with the first of `paths`.
pub(crate) fn offer_paths(state: &mut State, typed: &str, paths: &[String]) {
    let name_start = typed.rfind('/').map_or(0, |slash| slash + 1);
    let names = paths.iter().filter_map(|path| path.get(name_start..));
    let names = names.filter(|name| clean(name, false) == *name);
    let words: Vec<Candidate> = names
        .take(WORDS_MAX)
        .map(|name| candidate(name, ""))
        .collect();
    let Some(first) = words.first() else {
        return state.show_flash("no matching file");
    };
    let chars = typed[name_start..].chars().count();
    state.composer_mut().replace_before(chars, &first.text);
    // Behind the only folder that fits, the next Tab lists its files.
    state.input.completion = (words.len() > 1).then_some(Completion {
        words,
        at: 0,
        chars,
    });
}

fn start(state: &State) -> Option<Completion> {
    let composer = state.composer();
    let before = composer.before_cursor();
    let begun = last_word(&before);
    let rest = &before[..before.len() - begun.len()];
    let at_start = rest.is_empty() && composer.in_first_line();
    let (words, typed) = complete_full_name(state, &before)
        .unwrap_or_else(|| find_candidates(state, begun, rest.trim_end(), at_start));
    (!words.is_empty()).then(|| Completion {
        words,
        at: 0,
        chars: typed.chars().count(),
    })
}

/// Completes a name across its spaces. For a whole name that is ambiguous, offers each of its meanings.
fn complete_full_name<'a>(state: &State, before: &'a str) -> Option<(Vec<Candidate>, &'a str)> {
    let (mentions, typed) = match full_names::resolve(state, before) {
        Err(name) if name.range.end == before.len() => (name.replacements, &before[name.range]),
        Ok(_) | Err(_) => {
            let typed = full_names::begun_in(before)?;
            let people = full_names::beginning_with(state, &typed[1..]);
            (
                people
                    .iter()
                    .map(|person| format!("@{}", person.user))
                    .collect(),
                typed,
            )
        }
    };
    let after = if state.composer().text().ends_with(before) {
        " "
    } else {
        ""
    };
    let words = mentions.iter().take(WORDS_MAX).map(|mention| Candidate {
        label: clean(&full_names::describe(state, mention), false),
        ..candidate(mention, after)
    });
    (!mentions.is_empty()).then(|| (words.collect(), typed))
}

/// Returns the candidates for a partly typed word (`begun`), and the part of that word that a candidate replaces.
/// `rest` is the text before the word. `at_start` is true if the word is the first in the composer.
fn find_candidates<'a>(
    state: &State,
    begun: &'a str,
    rest: &str,
    at_start: bool,
) -> (Vec<Candidate>, &'a str) {
    if let Some(name) = begun.strip_prefix('/').filter(|_| at_start) {
        return (command_candidates(name), begun);
    }
    let command = rest.strip_prefix('/').and_then(TerminalCommand::find);
    let arguments = match command {
        Some(TerminalCommand::Join) => {
            Some(room_candidates(state, begun.trim_start_matches('#'), ""))
        }
        Some(
            TerminalCommand::Leave
            | TerminalCommand::Mute
            | TerminalCommand::Read
            | TerminalCommand::Favourite,
        ) => Some(open_room_candidates(state, begun)),
        Some(TerminalCommand::Forward) if !begun.starts_with('@') => {
            Some(open_room_candidates(state, begun))
        }
        Some(TerminalCommand::Msg) if begun.starts_with('#') => {
            Some(room_candidates(state, &begun[1..], "#"))
        }
        Some(TerminalCommand::Msg) if let Some((_, last)) = begun.rsplit_once(',') => {
            return (name_candidates(state, last, "", " "), last);
        }
        Some(TerminalCommand::Room) => {
            let words = ["rename", "archive", "unarchive", "archived"];
            Some(word_candidates(&words, begun))
        }
        Some(TerminalCommand::Replies) => Some(word_candidates(&["fold", "show"], begun)),
        Some(TerminalCommand::Notify) => {
            let words = [
                "all",
                "mentions",
                "none",
                "words",
                "names",
                "urgent",
                "alarms",
                "only-urgent",
                "ntfy",
                "mail",
                "code",
                "text",
                "off",
                "test",
            ];
            Some(word_candidates(&words, begun))
        }
        Some(TerminalCommand::Remind) => {
            Some(word_candidates(&["30m", "2h", "tomorrow", "3d"], begun))
        }
        Some(TerminalCommand::Group) => {
            Some(group_candidates(state, begun.trim_start_matches('@'), ""))
        }
        _ if rest.starts_with("/group ") => Some(name_candidates(
            state,
            begun.trim_start_matches('@'),
            "",
            " ",
        )),
        _ if matches!(rest, "/notify names" | "/notify urgent" | "/notify alarms") => {
            Some(word_candidates(&["on", "off"], begun))
        }
        Some(TerminalCommand::Dnd) => Some(word_candidates(&["30m", "1h", "8h", "off"], begun)),
        Some(
            TerminalCommand::Msg
            | TerminalCommand::Whois
            | TerminalCommand::Ignore
            | TerminalCommand::Invite
            | TerminalCommand::External,
        ) => Some(name_candidates(
            state,
            begun.trim_start_matches('@'),
            "",
            " ",
        )),
        Some(TerminalCommand::React) => Some(emoji_candidates(begun.trim_start_matches(':'))),
        Some(TerminalCommand::Retain) => Some(word_candidates(&["forever", "everywhere"], begun)),
        _ if rest.starts_with("/retain ") => Some(word_candidates(&["everywhere"], begun)),
        _ => None,
    };
    if let Some(arguments) = arguments {
        return (arguments, begun);
    }
    let tail = |name: &str| &begun[begun.len() - name.len() - 1..];
    if let Some(name) = strip_sign(begun, ':').filter(|name| !name.is_empty()) {
        return (emoji_candidates(name), tail(name));
    }
    if let Some(name) = strip_sign(begun, '#') {
        return (room_candidates(state, name, "#"), tail(name));
    }
    if let Some(name) = strip_sign(begun, '@') {
        let mut words = name_candidates(state, name, "@", " ");
        words.extend(group_candidates(state, name, "@"));
        words.extend(word_candidates(&["@here", "@room"], tail(name)));
        return (words, tail(name));
    }
    if begun.is_empty() {
        return (Vec::new(), begun);
    }
    let after = if at_start { ": " } else { " " };
    (name_candidates(state, begun, "", after), begun)
}

fn last_word(before: &str) -> &str {
    before
        .rsplit(char::is_whitespace)
        .next()
        .unwrap_or_default()
}

/// Returns the text after the last `sign` character, if that character begins a word, as the colon does in `(:tada`,
/// but not in `12:30`.
fn strip_sign(word: &str, sign: char) -> Option<&str> {
    let (ahead, name) = word.rsplit_once(sign)?;
    let begins = ahead
        .graphemes(true)
        .next_back()
        .is_none_or(|before| "([{\"'*_>".contains(before) || emoji::name_of(before).is_some());
    let part = |c: char| match sign {
        ':' => c.is_ascii_alphanumeric() || matches!(c, '_' | '+' | '-'),
        _ => c.is_alphanumeric() || matches!(c, '_' | '.' | '-'),
    };
    (begins && name.chars().all(part)).then_some(name)
}

fn command_candidates(begun: &str) -> Vec<Candidate> {
    commands::beginning_with(begun)
        .into_iter()
        .map(|command| candidate(&format!("/{}", command.name()), " "))
        .collect()
}

fn word_candidates(words: &[&str], begun: &str) -> Vec<Candidate> {
    let fitting = words.iter().filter(|word| starts_with(word, begun));
    fitting.map(|word| candidate(word, " ")).collect()
}

fn group_candidates(state: &State, begun: &str, sign: &str) -> Vec<Candidate> {
    let groups = state
        .attention
        .groups
        .iter()
        .filter(|group| starts_with(&group.name, begun));
    groups
        .map(|group| {
            let word = format!("{sign}{}", group.name);
            let mut candidate = candidate(&word, " ");
            if let Some(on_call) = group.on_call_label() {
                candidate.label = sanitize_text(&format!("{word} ({on_call})"), false);
            }
            candidate
        })
        .collect()
}

fn emoji_candidates(name: &str) -> Vec<Candidate> {
    let found = if name.is_empty() {
        emoji::quick_reactions().collect()
    } else {
        emoji::find(name, WORDS_MAX)
    };
    let words = found.into_iter().map(|(emoji, name)| Candidate {
        label: format!("{emoji} :{name}:"),
        ..candidate(emoji, " ")
    });
    words.collect()
}

/// Returns the rooms that the user has joined, then other rooms from the node's list.
fn room_candidates(state: &State, begun: &str, sign: &str) -> Vec<Candidate> {
    let open = state.rooms.iter().filter(|room| !room.is_conversation());
    let told = state.room_list.names.iter().map(String::as_str);
    let names = open.map(|room| room.name.as_str()).chain(told);
    let words = distinct(names.filter(|name| starts_with(name, begun)));
    words
        .map(|name| candidate(&format!("{sign}{name}"), " "))
        .collect()
}

/// Returns the rooms and conversations that are open in this client. The names of conversations keep their `@`.
fn open_room_candidates(state: &State, begun: &str) -> Vec<Candidate> {
    let begun = begun.trim_start_matches('#');
    let names = state.rooms.iter().map(|room| room.name.as_str());
    let fitting = names.filter(|name| starts_with(name, begun));
    fitting.map(|name| candidate(name, " ")).collect()
}

/// Returns the matching names: first the authors of messages in the shown room, from the newest message to the oldest,
/// then the other people in this room, then everybody else. Apps are left out, because they read no mentions.
fn name_candidates(state: &State, begun: &str, sign: &str, after: &str) -> Vec<Candidate> {
    let Some(room) = state.room() else {
        return Vec::new();
    };
    let writers = room
        .timeline
        .messages_newest_first()
        .filter(|message| !state.directory.apps.contains(&message.uid))
        .map(|message| {
            state
                .directory
                .people
                .get(&message.uid)
                .map_or(&message.from, |person| &person.name)
                .as_str()
        });
    let mut everybody: Vec<&str> = state
        .directory
        .people
        .values()
        .map(|person| person.name.as_str())
        .collect();
    everybody.sort_unstable();
    let here = members::listed(state, room)
        .into_iter()
        .map(|person| person.name);
    let elsewhere = state.rooms.iter().flat_map(|room| room.people.sorted());
    let listed = here
        .chain(elsewhere.map(|user| user.name.as_str()))
        .chain(everybody);
    let me = state.me.as_ref().map(|me| me.name.as_str());
    let by_full_name = full_names::beginning_with(state, begun);
    let fitting = writers
        .chain(listed)
        .filter(|name| starts_with(name, begun))
        .chain(by_full_name.iter().map(|person| person.user.as_str()))
        .filter(|name| Some(*name) != me);
    let words = distinct(fitting);
    let externals = state
        .directory
        .people
        .values()
        .filter(|person| person.external);
    let externals: HashSet<&str> = externals.map(|person| person.name.as_str()).collect();
    let marked = |name: &str| {
        let mut word = candidate(&format!("{sign}{name}"), after);
        if externals.contains(name) {
            word.label.push_str(" (external)");
        }
        word
    };
    words.map(marked).collect()
}

fn distinct<'a>(names: impl Iterator<Item = &'a str>) -> impl Iterator<Item = &'a str> {
    let mut seen = HashSet::new();
    names.filter(move |name| seen.insert(*name)).take(WORDS_MAX)
}

fn candidate(word: &str, after: &str) -> Candidate {
    // Remove control characters, as the composer does, so that the label shows exactly what Tab inserts.
    let word = clean(word, false);
    Candidate {
        text: format!("{word}{after}"),
        label: word,
    }
}

/// Returns whether `word` starts with `begun`, ignoring case.
fn starts_with(word: &str, begun: &str) -> bool {
    let mut letters = word.graphemes(true);
    begun.graphemes(true).all(|wanted| {
        letters
            .next()
            .is_some_and(|g| g.to_lowercase() == wanted.to_lowercase())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_completion_sign_counts_only_at_the_start_of_a_word() {
        for (word, sign, name) in [
            (":ta", ':', Some("ta")),
            ("(:ta", ':', Some("ta")),
            ("#lob", '#', Some("lob")),
            ("\"@bo", '@', Some("bo")),
            ("a:ta", ':', None),
            ("std::io", ':', None),
            ("12:30", ':', None),
            ("me@bo", '@', None),
            ("👩\u{200d}👩\u{200d}👧:ta", ':', Some("ta")),
            ("é:ta", ':', None),
            (":a/b", ':', None),
        ] {
            assert_eq!(strip_sign(word, sign), name, "{word}");
        }
    }
}
