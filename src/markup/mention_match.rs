//! Finds where a text mentions somebody: by name, with or without an `@`, as a separate word. The web client uses the
//! same rule (`findMentions.ts`).

use std::ops::Range;

use chat_protocol::names::is_letter;
use unicode_script::{Script, UnicodeScript};

/// Maximum number of characters that are examined before a name, so that the time is linear in the length of the text.
const CONTEXT_CHARS_MAX: usize = 64;

/// Unicode scripts (writing systems) without spaces between words, such as Thai, or in which particles are attached
/// directly to a word, such as Korean Hangul.
const UNSPACED_SCRIPTS: [Script; 8] = [
    Script::Han,
    Script::Hiragana,
    Script::Katakana,
    Script::Hangul,
    Script::Thai,
    Script::Lao,
    Script::Khmer,
    Script::Myanmar,
];

/// Hebrew and Arabic attach words such as "and", "that", "to" and "the" to the next word. A prefix has at most one of each
/// list, in this order.
const HEBREW_PREFIXES: &[&[&str]] = &[&["ו"], &["כש", "ש"], &["ב", "ל", "כ", "מ"], &["ה"]];
const ARABIC_PREFIXES: &[&[&str]] = &[&["و", "ف"], &["لل", "ب", "ك", "ل"], &["ال"]];

/// This stroke lengthens an Arabic letter, as writers do with a prefix before a foreign word.
const TATWEEL: char = '\u{640}';

/// Returns the byte ranges of a text that mention `name`, including the `@`. The text must not contain code or links,
/// because a name inside them is not a mention.
pub fn mentions_in(text: &str, name: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let mut at = 0;
    while let Some(first) = text[at..].chars().next() {
        let Some(end) = name_end(&text[at..], name).map(|length| at + length) else {
            at += first.len_utf8();
            continue;
        };
        let signed = text[..at].ends_with('@');
        let from = at - usize::from(signed);
        if is_mention_start(text[..from].chars().rev(), signed, first)
            && is_mention_end(text, end, signed)
        {
            found.push(from..end);
        }
        at = end;
    }
    found
}

/// Returns whether the name that follows the `@` at this byte is a mention.
pub(super) fn is_signed_mention_at(text: &str, at: usize, name: &str) -> bool {
    let begins_word = |first| is_mention_start(text[..at].chars().rev(), true, first);
    name.chars().next().is_some_and(begins_word) && is_mention_end(text, at + 1 + name.len(), true)
}

/// If the text begins with `name`, ignoring case, returns the length in bytes of the matching part of the text.
pub(super) fn name_end(text: &str, name: &str) -> Option<usize> {
    let mut rest = text.chars();
    for wanted in name.chars() {
        let c = rest.next()?;
        if c != wanted && !fold_case(c).eq(fold_case(wanted)) {
            return None;
        }
    }
    (!name.is_empty()).then(|| text.len() - rest.as_str().len())
}

/// Returns the letter in lower case, with language-specific variants merged: the Turkish `İ` and `ı` become `i`, and
/// the Greek `ς` at the end of a word becomes `σ`.
pub(super) fn fold_case(c: char) -> impl Iterator<Item = char> {
    let plain = match c {
        'İ' | 'ı' => 'i',
        'ς' => 'σ',
        c => c,
    };
    plain.to_lowercase()
}

/// Returns whether a mention can begin at this place. `before` yields the characters before it, the nearest first, and
/// `signed` is true if the name is prefixed with `@`.
pub fn is_mention_start(
    before: impl Iterator<Item = char> + Clone,
    signed: bool,
    first: char,
) -> bool {
    let before = before.take(CONTEXT_CHARS_MAX);
    if is_word_start(before.clone(), signed, first) {
        return true;
    }
    let has_sign = signed || first == '@';
    has_sign && skip_prefix(before).is_some_and(|before| is_word_start(before, true, first))
}

/// If the nearest characters are a Hebrew or Arabic prefix, with or without a hyphen, returns those before it.
fn skip_prefix(
    before: impl Iterator<Item = char> + Clone,
) -> Option<impl Iterator<Item = char> + Clone> {
    let mut before = before.peekable();
    before.next_if_eq(&'-');
    let mut word = String::new();
    while let Some(c) = before.next_if(|c| !c.is_ascii() && is_letter(*c)) {
        if c != TATWEEL && !is_combining_mark(c) {
            word.insert(0, c);
        }
    }
    let consists_of = |prefixes: &[&[&str]]| {
        let rest = prefixes.iter().fold(word.as_str(), |rest, choices| {
            let stripped = choices.iter().find_map(|prefix| rest.strip_prefix(prefix));
            stripped.unwrap_or(rest)
        });
        rest.is_empty()
    };
    let is_prefix =
        !word.is_empty() && (consists_of(HEBREW_PREFIXES) || consists_of(ARABIC_PREFIXES));
    is_prefix.then_some(before)
}

fn is_word_start(before: impl Iterator<Item = char> + Clone, signed: bool, first: char) -> bool {
    // Skip underscores, which may mark italics. The character before them decides whether a word begins here.
    let mut before = before.skip_while(|c| *c == '_');
    match before.clone().next() {
        None => true,
        Some('#' | '@' | '\\' | '.' | '-') => false,
        Some('/') => !is_path(&mut before),
        Some(c) if !is_letter(c) => true,
        Some(c) => is_unspaced(c) && (signed || !is_one_script(c, first)),
    }
}

/// Returns whether the characters before a name, the nearest first, are part of a path or URL. `ann/bob` mentions two
/// users, but `/home/ann` and `example.com/ann` mention nobody.
fn is_path(before: &mut dyn Iterator<Item = char>) -> bool {
    let apart = |c: char| c.is_whitespace() || "()[]{}<>\"'`,;!?*|=".contains(c);
    let path: Vec<char> = before.take_while(|c| !apart(*c)).collect();
    path.last() == Some(&'/') || path.iter().any(|c| matches!(c, '.' | ':' | '~' | '\\'))
}

fn is_mention_end(text: &str, end: usize, signed: bool) -> bool {
    let mut behind = text[end..].trim_start_matches('_').chars();
    let Some(next) = behind.next() else {
        return true;
    };
    // If a letter follows one of these characters, the name is only a part of a longer name, a host or a mail address.
    // Otherwise the character is punctuation, such as a full stop.
    if matches!(next, '.' | '@' | '-') {
        return !behind.next().is_some_and(is_letter);
    }
    let last = text[..end].chars().next_back();
    let goes_on = || last.is_some_and(|last| is_one_script(last, next));
    !is_letter(next) || (is_unspaced(next) && !is_combining_mark(next) && (signed || !goes_on()))
}

/// Returns the mention at the start of `run`, which is an `@` and the text after it. The name ends where another script
/// begins, as in `@annさん`.
pub fn name_prefix(run: &str) -> &str {
    let mut before = None;
    for (at, c) in run.char_indices().skip(1) {
        if before.is_some_and(|before| is_unspaced(c) && !is_one_script(before, c)) {
            return &run[..at];
        }
        before = Some(c);
    }
    run
}

/// Returns whether `c` is a letter of a script that writes words without spaces.
pub fn is_unspaced(c: char) -> bool {
    c >= '\u{e00}'
        && is_letter(c)
        && UNSPACED_SCRIPTS
            .iter()
            .any(|script| is_in_script(c, *script))
}

/// Returns whether both letters belong to the same script, and that script is written without spaces. Two such letters
/// may be part of one word.
fn is_one_script(one: char, other: char) -> bool {
    let both = |script: &Script| is_in_script(one, *script) && is_in_script(other, *script);
    is_combining_mark(other) || UNSPACED_SCRIPTS.iter().any(both)
}

fn is_in_script(c: char, script: Script) -> bool {
    let scripts = c.script_extension();
    // Unicode assigns characters such as digits to every script, including Latin. The test for Latin filters them out.
    scripts.contains_script(script) && !scripts.contains_script(Script::Latin)
}

fn is_combining_mark(c: char) -> bool {
    unicode_normalization::char::is_combining_mark(c)
}
