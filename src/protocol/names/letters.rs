//! The characters that names may contain: the letters of all scripts, and their marks (accents and vowel signs).

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::{canonical_combining_class, is_combining_mark};
use unicode_script::{Script, UnicodeScript};
use unicode_security::GeneralSecurityProfile;

/// An invisible character that keeps two letters from joining (Persian), or a letter from changing its shape (Hindi).
pub(super) const NON_JOINER: char = '\u{200c}';

/// An invisible character that combines two letters into one shape (Sinhala, Hindi, Bengali).
pub(super) const JOINER: char = '\u{200d}';

/// Separates the syllables of a Tibetan word.
const TSHEG: char = '\u{f0b}';

/// A vowel of Thai, and one of Lao. Unicode normalization splits each into two characters, and [`normalize`] puts them
/// together again.
const THAI_AM: char = '\u{e33}';
const LAO_AM: char = '\u{eb3}';

/// Greatest number of marks on one letter. More of them would run into the lines above and below.
const MARKS_MAX: usize = 3;

/// Greatest number of marks on one Burmese or Tibetan letter. This is more than for other letters, because parts of
/// these letters count as marks too.
const STACKED_MAX: usize = 5;

/// Greatest number of accents above one letter. A nasal vowel with a tone has two.
const ACCENTS_MAX: usize = 2;

/// Two of Unicode's canonical combining classes: that of the virama, the sign that removes a letter's vowel, and that
/// of accents above a letter.
const VIRAMA: u8 = 9;
const ABOVE: u8 = 230;

/// Returns whether the character can be part of a name when scanning a text, for example to find the end of a mention.
/// The rules for valid names are stricter.
pub fn is_name_char(c: char) -> bool {
    matches!(c, '_' | '-' | '.') || is_letter(c)
}

/// Returns whether the character is a letter or digit, or part of one: a mark, or a sign that occurs only
/// within words.
pub fn is_letter(c: char) -> bool {
    if c.is_ascii() {
        return c.is_ascii_alphanumeric();
    }
    c.is_alphanumeric() || matches!(c, JOINER | NON_JOINER | TSHEG) || is_mark(c)
}

/// Returns whether the character is a mark on letters, such as an accent. Marks that change the look of an emoji do not
/// count.
fn is_mark(c: char) -> bool {
    is_combining_mark(c) && !matches!(c, '\u{fe00}'..='\u{fe0f}' | '\u{20d0}'..='\u{20ff}')
}

/// Returns the text with normal letters in place of their special forms, such as full-width ones.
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

/// Returns whether the character is a mark that a name may contain only after a letter.
pub(super) fn is_extra_mark(c: char) -> bool {
    let is_mark = is_combining_mark(c) && c.identifier_allowed();
    !is_allowed(c) && (is_mark || matches!(c, TSHEG | THAI_AM | LAO_AM))
}

/// Returns the first character that a name may not contain at all, or not at its position.
pub(super) fn first_invalid(name: &str) -> Option<char> {
    let chars: Vec<char> = name.chars().collect();
    // The index of the letter that the following marks belong to.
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

/// Returns whether a letter, the first character of the slice, can take a further mark.
fn accepts_mark(letter_and_marks: &[char], mark: char) -> bool {
    let (letter, marks) = (letter_and_marks[0], &letter_and_marks[1..]);
    let most = match letter.script() {
        Script::Myanmar | Script::Tibetan => STACKED_MAX,
        _ => MARKS_MAX,
    };
    let class = canonical_combining_class(mark);
    let most_of_class = match class {
        // Unicode does not say where on a letter the marks of these classes are, so only the limit for all marks
        // applies.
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

/// Returns whether the mark and the letter belong to the same script. Korean has no marks, so a Korean letter always
/// gives false.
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

/// Returns whether a joiner changes the look of its neighbours (Unicode TR 31, section 2.3). Names may contain a joiner
/// only where it has this effect, because it is invisible elsewhere.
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
