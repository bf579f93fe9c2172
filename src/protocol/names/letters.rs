//! The characters that names may contain: the letters of all scripts, and combining marks (accents and vowel signs).

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::{canonical_combining_class, is_combining_mark};
use unicode_script::{Script, UnicodeScript};
use unicode_security::GeneralSecurityProfile;

/// The zero-width non-joiner. It keeps two letters from joining (Persian), or a letter from changing its shape (Hindi).
pub(super) const NON_JOINER: char = '\u{200c}';

/// The zero-width joiner. It combines two letters into one shape (Sinhala, Hindi, Bengali).
pub(super) const JOINER: char = '\u{200d}';

/// Separates the syllables of a Tibetan word.
const TSHEG: char = '\u{f0b}';

/// A vowel of Thai, and one of Lao. Unicode normalization splits each into two characters, and [`normalize`] puts them
/// together again.
const THAI_AM: char = '\u{e33}';
const LAO_AM: char = '\u{eb3}';

/// Greatest number of combining marks on one letter. More marks would overlap the lines above and below.
const MARKS_MAX: usize = 3;

/// Greatest number of combining marks on one Burmese or Tibetan letter. The limit is higher than for other scripts,
/// because Unicode encodes parts of these letters as combining marks too.
const STACKED_MAX: usize = 5;

/// Greatest number of accents above one letter. A nasal vowel with a tone has two.
const ACCENTS_MAX: usize = 2;

/// Two of Unicode's canonical combining classes: 9 for a virama (the mark that removes a letter's vowel), and 230 for
/// accents above a letter.
const VIRAMA: u8 = 9;
const ABOVE: u8 = 230;

/// Returns whether the character can occur in a name. This loose check is for scanning text, for example to find the
/// end of an `@mention`. The rules for valid names are stricter.
pub fn is_name_char(c: char) -> bool {
    matches!(c, '_' | '-' | '.') || is_letter(c)
}

/// Returns whether the character can be part of a word: a letter, a digit, a combining mark, a zero-width joiner or
/// non-joiner, or the Tibetan syllable separator.
pub fn is_letter(c: char) -> bool {
    if c.is_ascii() {
        return c.is_ascii_alphanumeric();
    }
    c.is_alphanumeric() || matches!(c, JOINER | NON_JOINER | TSHEG) || is_mark(c)
}

/// Returns whether the character is a combining mark for letters, such as an accent. Combining marks for emoji and
/// symbols do not count.
fn is_mark(c: char) -> bool {
    is_combining_mark(c) && !matches!(c, '\u{fe00}'..='\u{fe0f}' | '\u{20d0}'..='\u{20ff}')
}

/// Normalizes the text (NFKC, with a few exceptions), so that special forms such as full-width letters become ordinary
/// letters.
pub(super) fn normalize(text: &str) -> String {
    let mut plain: String = text.nfkc().collect();
    for (apart, letter) in [("\u{e4d}\u{e32}", THAI_AM), ("\u{ecd}\u{eb2}", LAO_AM)] {
        if plain.contains(apart) {
            plain = plain.replace(apart, letter.encode_utf8(&mut [0; 4]));
        }
    }
    // The lower case of `İ` is an `i` with a second, combining dot. This removes the second dot.
    if plain.contains('\u{307}') {
        for (dotted, letter) in [("i\u{307}", "i"), ("ı\u{307}", "i"), ("j\u{307}", "j")] {
            plain = plain.replace(dotted, letter);
        }
    }
    plain
}

/// Returns whether a name may contain this letter or digit at any position.
pub(super) fn is_allowed(c: char) -> bool {
    c.is_alphanumeric() && c.identifier_allowed()
}

/// Returns whether a name may contain the character only after a letter, as is the case for most combining marks.
pub(super) fn is_extra_mark(c: char) -> bool {
    let is_mark = is_combining_mark(c) && c.identifier_allowed();
    !is_allowed(c) && (is_mark || matches!(c, TSHEG | THAI_AM | LAO_AM))
}

/// Returns the first character that a name may not contain at all, or not at its position.
pub(super) fn first_invalid(name: &str) -> Option<char> {
    let chars: Vec<char> = name.chars().collect();
    // The index of the current base letter, to which the following combining marks attach.
    let mut letter = None;
    for (at, &c) in chars.iter().enumerate() {
        let marks = letter.map(|from: usize| &chars[from..at]);
        let fits = match c {
            '_' | '-' | '.' => true,
            JOINER | NON_JOINER => joins(&chars[..at], c, chars.get(at + 1).copied()),
            TSHEG | THAI_AM | LAO_AM => marks.is_some_and(|marks| are_of_one_script(marks[0], c)),
            c if is_combining_mark(c) => {
                c.identifier_allowed() && marks.is_some_and(|marks| accepts_mark(marks, c))
            }
            c => is_allowed(c),
        };
        if !fits {
            return Some(c);
        }
        if matches!(c, '_' | '-' | '.' | TSHEG) {
            letter = None;
        } else if !is_combining_mark(c) && !matches!(c, JOINER | NON_JOINER) {
            letter = Some(at);
        }
    }
    None
}

/// Returns whether `mark` may be added to a letter. `letter_and_marks` is the letter, followed by the combining marks
/// that it already has.
fn accepts_mark(letter_and_marks: &[char], mark: char) -> bool {
    let letter = letter_and_marks[0];
    let marks = &letter_and_marks[1..];
    let most = match letter.script() {
        Script::Myanmar | Script::Tibetan => STACKED_MAX,
        _ => MARKS_MAX,
    };
    let class = canonical_combining_class(mark);
    let most_of_class = match class {
        // These combining classes do not say where a mark sits on the letter, so only the limit on the total number of
        // marks applies.
        0..=VIRAMA => most,
        ABOVE => ACCENTS_MAX,
        _ => 1,
    };
    let of_class = |c: &&char| canonical_combining_class(**c) == class;
    is_mark_of(letter, mark)
        && !marks.contains(&mark)
        && marks.len() < most
        && marks.iter().filter(of_class).count() < most_of_class
}

/// Returns whether the combining mark and the letter belong to the same script. Always false for a Korean letter,
/// because Korean names need no combining marks.
pub(super) fn is_mark_of(letter: char, mark: char) -> bool {
    let european = [Script::Latin, Script::Greek, Script::Cyrillic];
    match mark {
        '\u{300}'..='\u{36f}' => european.contains(&letter.script()),
        _ => letter.script() != Script::Hangul && are_of_one_script(letter, mark),
    }
}

fn are_of_one_script(one: char, other: char) -> bool {
    let mut both = one.script_extension();
    both.intersect_with(other.script_extension());
    !both.is_empty() && !matches!(one.script(), Script::Common | Script::Inherited)
}

/// Returns whether a zero-width joiner or non-joiner changes the look of its neighbours (Unicode TR 31, section 2.3).
/// Names may contain these characters only where they do, because elsewhere they are invisible.
fn joins(before: &[char], joiner: char, after: Option<char>) -> bool {
    let is_virama = |c: &char| canonical_combining_class(*c) == VIRAMA;
    let Some(previous) = before.last() else {
        return false;
    };
    if is_virama(previous) {
        return joiner == JOINER || after.is_some_and(|c| are_of_one_script(*previous, c));
    }
    if joiner == JOINER {
        return after.is_some_and(|c| is_virama(&c) && are_of_one_script(*previous, c));
    }
    let letter = before.iter().rev().find(|c| !is_combining_mark(**c));
    let arabic = |c: char| c.script() == Script::Arabic && !is_combining_mark(c);
    letter.is_some_and(|c| arabic(*c) && joins_the_next(*c)) && after.is_some_and(arabic)
}

/// Returns whether an Arabic letter joins the next one (Unicode's `ArabicShaping.txt`).
fn joins_the_next(letter: char) -> bool {
    !matches!(letter,
        '\u{621}'..='\u{625}' | '\u{627}' | '\u{629}' | '\u{62f}'..='\u{632}' | '\u{648}'
        | '\u{671}'..='\u{677}' | '\u{688}'..='\u{699}' | '\u{6c0}' | '\u{6c3}'..='\u{6cb}'
        | '\u{6cd}' | '\u{6cf}' | '\u{6d2}' | '\u{6d3}' | '\u{6d5}' | '\u{6ee}' | '\u{6ef}'
    )
}
