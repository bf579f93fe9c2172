//! The encoding of names in the log and between nodes.
//!
//! Version 0.1.0 cannot read all names that this version allows. It rejects a frame or a row of the log if a name
//! contains a zero-width joiner or non-joiner, or a combining mark that Unicode does not class as alphabetic, such as
//! most tone marks.
//!
//! So the stored form has a Korean syllable for each of these characters, which would never occur at that position in a
//! real word. The form must stay, also for new events, because nodes compare the hashes of their stored events.

use std::borrow::Cow;

use unicode_normalization::char::is_combining_mark;
use unicode_script::{Script, UnicodeScript};

use super::letters::{JOINER, NON_JOINER, is_extra_mark, is_mark_of};

/// The offset from the code point of a combining mark to that of the Korean syllable that replaces it in the log. With
/// this offset, Latin accents map to syllables that Korean does not use, so a name with both Latin and Korean letters
/// stays unambiguous.
const SYLLABLE_OFFSET: u32 = 0xbd04;

const NON_JOINER_STORED: char = '\u{c002}';
const JOINER_STORED: char = '\u{c003}';

/// The range of combining marks that are replaced by Korean syllables in the log: from the first accent to the last
/// Khmer mark.
const FIRST_MARK: u32 = 0x300;
const LAST_MARK: u32 = 0x17d3;

/// Returns the name in its stored form, in which Korean syllables replace the characters that version 0.1.0 rejects.
pub(super) fn encode(name: &str) -> Cow<'_, str> {
    let stored = |c: char| match c {
        NON_JOINER => NON_JOINER_STORED,
        JOINER => JOINER_STORED,
        c if is_extra_mark(c) && (FIRST_MARK..=LAST_MARK).contains(&u32::from(c)) => {
            char::from_u32(u32::from(c) + SYLLABLE_OFFSET).unwrap_or(c)
        }
        c => c,
    };
    if name.is_ascii() || name.chars().all(|c| stored(c) == c) {
        return Cow::Borrowed(name);
    }
    Cow::Owned(name.chars().map(stored).collect())
}

/// Decodes a name from its stored form. Returns `None` if decoding changes nothing.
pub(super) fn decode(stored: &str) -> Option<String> {
    let mark_of = |c: char| match c {
        NON_JOINER_STORED => Some(NON_JOINER),
        JOINER_STORED => Some(JOINER),
        c => u32::from(c)
            .checked_sub(SYLLABLE_OFFSET)
            .filter(|mark| (FIRST_MARK..=LAST_MARK).contains(mark))
            .and_then(char::from_u32)
            .filter(|mark| is_extra_mark(*mark)),
    };
    if stored.is_ascii() || stored.chars().all(|c| mark_of(c).is_none()) {
        return None;
    }
    let mut name = String::with_capacity(stored.len());
    // The last letter before the current character. A syllable is decoded to a combining mark only if that mark may
    // follow this letter.
    let mut letter = None;
    for c in stored.chars() {
        let reads = |mark: &char| match *mark {
            // This syllable may encode a joiner. But a joiner is never valid after a Korean letter or a digit, so there
            // the syllable is a real letter of the name.
            JOINER | NON_JOINER => letter.is_some_and(|letter: char| {
                !matches!(letter.script(), Script::Hangul | Script::Common)
            }),
            mark => letter.is_some_and(|letter| is_mark_of(letter, mark)),
        };
        let c = mark_of(c).filter(reads).unwrap_or(c);
        if !is_combining_mark(c) && !matches!(c, JOINER | NON_JOINER) {
            letter = Some(c);
        }
        name.push(c);
    }
    (name != stored).then_some(name)
}
