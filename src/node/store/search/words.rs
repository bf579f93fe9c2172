//! Splits a text into words. The index stores only these words, and queries are split in the same way. The
//! module does no I/O.
//!
//! SQLite's own tokenizers treat a run of Chinese or Thai as one word, so that searches cannot find a part of it, and
//! they ignore emoji. SQLite's trigram tokenizer finds nothing shorter than three characters. So this module splits the
//! texts, and gives the index words with spaces between them.

use data_encoding::HEXLOWER;

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// The index stores only this many characters of a word. Longer words are rare in natural languages.
const WORD_CHARS_MAX: usize = 64;

/// The index stores the author, the room and the participants of a conversation as artificial words, called
/// tags. They begin with this character, which no word of a text contains.
const TAG_PREFIX: char = '\u{e000}';

/// Splits a text into words, in order. A word is a run of letters and digits with case and accents folded away, a
/// single character of a writing system without spaces (such as Chinese), or an emoji.
pub(super) fn words(text: &str) -> Vec<String> {
    if text.is_ascii() {
        ascii_words(text)
    } else {
        unicode_words(text)
    }
}

/// Needs no Unicode tables, and so is several times faster.
fn ascii_words(text: &str) -> Vec<String> {
    text.split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(|word| word[..word.len().min(WORD_CHARS_MAX)].to_ascii_lowercase())
        .collect()
}

fn unicode_words(text: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = String::new();
    let mut chars = 0;
    for c in fold(text) {
        let alone = is_unspaced(c) || is_pictograph(c);
        if !alone && is_word_char(c, chars > 0) {
            chars += 1;
            if chars <= WORD_CHARS_MAX {
                word.push(c);
            }
            continue;
        }
        if chars > 0 {
            words.push(std::mem::take(&mut word));
            chars = 0;
        }
        if alone {
            words.push(c.to_string());
        }
    }
    if chars > 0 {
        words.push(word);
    }
    words
}

/// Returns the characters of the text in the form in which searches compare them: without case, accents, vowel
/// marks and special forms such as ligatures.
fn fold(text: &str) -> impl Iterator<Item = char> {
    let lower = text.nfkd().flat_map(char::to_lowercase);
    let bare = lower.filter(|c| !is_optional_mark(*c) && !is_ignored(*c));
    bare.nfc().flat_map(|c| {
        let (one, other) = match c {
            'ς' => ('σ', None),
            'ß' => ('s', Some('s')),
            c => (c, None),
        };
        std::iter::once(one).chain(other)
    })
}

/// Returns whether the character is a mark that writers often leave out. The combining marks of other writing systems are
/// kept, because there a mark can be the only difference between two words.
fn is_optional_mark(c: char) -> bool {
    match c {
        // The accents of Latin, Greek and Cyrillic letters.
        '\u{300}'..='\u{36f}' => true,
        // The stroke that lengthens an Arabic letter.
        '\u{640}' => true,
        // The vowel marks of Hebrew and Arabic, and the hamza above or below a letter.
        '\u{590}'..='\u{6ff}' => is_combining_mark(c),
        _ => false,
    }
}

/// Returns whether searches ignore the character, because it is invisible or only changes the character before
/// it, as the skin tone of an emoji does.
fn is_ignored(c: char) -> bool {
    matches!(c, '\u{200b}'..='\u{200d}' | '\u{ad}' | '\u{fe00}'..='\u{fe0f}' | '\u{1f3fb}'..='\u{1f3ff}')
}

fn is_word_char(c: char, inside: bool) -> bool {
    c.is_alphanumeric() || (inside && is_combining_mark(c))
}

/// Returns whether the character belongs to a script without spaces between words: Chinese, Japanese, Thai, Lao,
/// Burmese or Khmer.
pub(super) fn is_unspaced(c: char) -> bool {
    let script = matches!(c,
        '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}'
        | '\u{2e80}'..='\u{2fdf}' | '\u{3005}'..='\u{3007}' | '\u{3021}'..='\u{3029}'
        | '\u{3041}'..='\u{30ff}' | '\u{3100}'..='\u{312f}' | '\u{31a0}'..='\u{31ff}'
        | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' | '\u{f900}'..='\u{faff}'
        | '\u{20000}'..='\u{3ffff}');
    script && (c.is_alphanumeric() || is_combining_mark(c))
}

/// Returns whether the character is an arrow, a symbol or an emoji.
fn is_pictograph(c: char) -> bool {
    matches!(c, '\u{2190}'..='\u{2bff}' | '\u{1f000}'..='\u{1fbef}') && !c.is_alphanumeric()
}

/// Returns the artificial word (tag) that stands for the author of a message in the index. `key` is the author's
/// normalized name (a `NameKey`).
pub(super) fn writer_tag(key: &str) -> String {
    tag('f', key)
}

/// Returns the artificial word (tag) that stands for a room in the index. `rid` is the database's number for the room.
pub(super) fn room_tag(rid: i64) -> String {
    tag('r', &rid.to_string())
}

/// Returns the artificial word (tag) that stands for a participant of a direct conversation in the index.
pub(super) fn participant_tag(uid: &str) -> String {
    tag('u', uid)
}

pub(super) fn is_tag(word: &str) -> bool {
    word.starts_with(TAG_PREFIX)
}

/// Returns an artificial word (tag) for the text. The tag contains the text as hexadecimal digits, so that the index
/// treats any text as a single word.
fn tag(kind: char, text: &str) -> String {
    format!("{TAG_PREFIX}{kind}{}", HEXLOWER.encode(text.as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn joined_words(text: &str) -> String {
        words(text).join(" ")
    }

    #[test]
    fn texts_are_split_into_search_words_in_many_scripts() {
        for (text, wanted) in [
            ("Hello, world!", "hello world"),
            ("Ärger mit ÉCOLE", "arger mit ecole"),
            ("STRASSE straße", "strasse strasse"),
            ("ΟΔΟΣ οδός", "οδοσ οδοσ"),
            ("Ёлка ёж", "елка еж"),
            ("don't n1.example.com", "don t n1 example com"),
            ("snake_case", "snake case"),
            ("負荷テスト", "負 荷 テ ス ト"),
            ("ｶﾞ ガ", "ガ ガ"),
            ("release版v2", "release 版 v2"),
            ("ที่", "ท ี ่"),
            ("한국어 한국", "한국어 한국"),
            ("हिन्दी", "हिन्दी"),
            ("שָׁלוֹם בֵּית־סֵפֶר", "שלום בית ספר"),
            ("إِصْلَاحُ الخـــادم", "اصلاح الخادم"),
            ("ok👍🏽!", "ok 👍"),
            ("👩‍💻❤️", "👩 💻 ❤"),
            ("a\0b", "a b"),
            ("ﬁne ①", "fine 1"),
            ("!?\u{e000}f00 \"' ()*", "f00"),
            ("", ""),
        ] {
            assert_eq!(joined_words(text), wanted, "{text}");
        }
    }

    #[test]
    fn a_search_word_is_cut_after_64_characters() {
        let long = "x".repeat(65);
        assert_eq!(words(&long), [long[..64].to_owned()]);
    }

    proptest! {
        #[test]
        fn ascii_texts_have_the_same_words_by_both_rules(text in "([\\x00-\\x7f]{0,8}[A-Za-z0-9]{0,70}){0,4}") {
            prop_assert_eq!(ascii_words(&text), unicode_words(&text));
        }

        #[test]
        fn the_search_index_does_not_split_extracted_words_any_further(text in "\\PC{0,40}|.{0,40}") {
            for word in words(&text) {
                prop_assert!(!word.is_empty() && word.chars().count() <= WORD_CHARS_MAX);
                // The index would split a word at any ASCII character except letters and digits. `TAG_PREFIX` marks
                // artificial words, so no word of a text may contain it.
                prop_assert!(word.chars().all(|c| !c.is_ascii() || c.is_ascii_alphanumeric()), "{word:?}");
                prop_assert!(!word.contains(TAG_PREFIX));
            }
        }
    }
}
