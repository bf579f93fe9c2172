//! Applies editing keys, such as backspace, that remain in a typed line. They remain in two cases. Some telnet clients
//! send each key as it is pressed. And a terminal, which usually sends the corrected line, passes backspace on if that
//! key does not send the erase character set by `stty`.

use std::borrow::Cow;

use chat_protocol::text::without_sequences;
use unicode_segmentation::UnicodeSegmentation;

/// The two control characters that a terminal may send for the backspace key.
const BACKSPACE: [char; 2] = ['\u{8}', '\u{7f}'];

/// Ctrl+C and Ctrl+U delete the whole line. Ctrl+W deletes the last word.
const KILL_LINE: [char; 2] = ['\u{3}', '\u{15}'];
const KILL_WORD: char = '\u{17}';

/// Returns the line as the person saw it when pressing Enter: with the corrections applied, and without the escape
/// sequences of arrow keys and the like. Bold text from `man`, which contains each letter twice with a backspace
/// between, becomes normal text. If a progress display overwrites its own line repeatedly, only its last state remains.
pub(super) fn apply_edits(line: &str) -> Cow<'_, str> {
    if !line.contains(char::is_control) {
        return Cow::Borrowed(line);
    }
    // Alt+Backspace deletes a word, like Ctrl+W.
    let line = line.replace("\u{1b}\u{7f}", "\u{17}");
    let mut kept = String::with_capacity(line.len());
    let mut returned = false;
    for c in without_sequences(&line).chars() {
        match c {
            '\r' => returned = true,
            c if BACKSPACE.contains(&c) => {
                let last = kept.graphemes(true).next_back().map_or(0, str::len);
                kept.truncate(kept.len() - last);
            }
            c if KILL_LINE.contains(&c) => kept.clear(),
            KILL_WORD => {
                let words = kept.trim_end();
                let word = words.split(char::is_whitespace).next_back();
                kept.truncate(words.len() - word.map_or(0, str::len));
            }
            c if c.is_control() && c != '\t' => {}
            c => {
                if std::mem::take(&mut returned) {
                    kept.clear();
                }
                kept.push(c);
            }
        }
    }
    Cow::Owned(kept)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backspaces_and_other_editing_keys_are_applied_to_a_typed_line() {
        for (typed, meant) in [
            ("hello", "hello"),
            ("hellp\u{8}o", "hello"),
            ("hellp\u{7f}o", "hello"),
            ("/jion\u{8}\u{8}\u{8}oin ops", "/join ops"),
            ("\u{8}\u{8}a", "a"),
            // Backspace deletes a whole visible character: a letter with its accent, or an emoji that consists of
            // several characters.
            ("cafe\u{301}\u{8}é", "café"),
            ("a👩‍👩‍👧\u{8}b🇩🇪\u{7f}c", "abc"),
            ("wrong\u{15}right", "right"),
            ("wrong\u{3}right", "right"),
            ("one two  \u{17}three", "one three"),
            ("one two\u{1b}\u{7f}three", "one three"),
            ("word\u{17}x", "x"),
            ("a\u{1b}[A\u{1b}[Db\u{1b}OAc\u{1b}[3~d", "abcd"),
            ("N\u{8}NA\u{8}AM\u{8}ME\u{8}E _\u{8}f_\u{8}o", "NAME fo"),
            ("10%\r50%\r100% done\r", "100% done"),
            ("tab\there\u{7}", "tab\there"),
        ] {
            assert_eq!(apply_edits(typed), meant, "{typed:?}");
        }
    }
}
