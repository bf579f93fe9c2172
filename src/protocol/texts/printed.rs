//! Converts a program's output to the text that a terminal would show: the last state of a progress bar,
//! overstruck letters only once, and no colours.

use std::borrow::Cow;

use unicode_width::UnicodeWidthChar;

use crate::text::escape_length;

/// The greatest column to which an escape sequence can move the cursor, so that a short sequence cannot make a line
/// very long. Text itself may go further right.
const COLUMN_MAX: usize = 500;

/// Columns between two tab stops.
const TAB_COLUMNS: usize = 8;

/// Returns the lines that a terminal shows after printing the text. Tabs are kept, and a line without other control
/// characters stays unchanged.
pub fn printed(text: &str) -> Cow<'_, str> {
    let acts = |c: char| c.is_control() && !matches!(c, '\n' | '\t');
    if !text.contains(acts) {
        return Cow::Borrowed(text);
    }
    let lines = text.split('\n').map(|line| {
        // Removes the CR of Windows line ends.
        let line = line.trim_end_matches('\r');
        if line.contains(acts) {
            Cow::Owned(ScreenRow::parse(line).into_text())
        } else {
            Cow::Borrowed(line)
        }
    });
    Cow::Owned(lines.collect::<Vec<_>>().join("\n"))
}

/// One line of the screen, to which the program's output is applied character by character.
#[derive(Default)]
struct ScreenRow {
    /// The content of each column. A wide character or a tab is stored in its first column; the other columns that it
    /// covers hold empty strings.
    columns: Vec<String>,
    cursor: usize,
}

impl ScreenRow {
    fn parse(line: &str) -> ScreenRow {
        let mut row = ScreenRow::default();
        let mut rest = line;
        while let Some(c) = rest.chars().next() {
            let length = match c {
                '\u{1b}' | '\u{80}'..='\u{9f}' => escape_length(rest),
                _ => None,
            };
            match (length, c) {
                (Some(length), _) => row.apply_escape(&rest[..length]),
                (None, '\r') => row.cursor = 0,
                (None, '\u{8}') => row.cursor = row.cursor.saturating_sub(1),
                (None, '\t') => row.tab(),
                (None, c) if c.is_control() => {}
                (None, c) => row.put(c),
            }
            rest = &rest[length.unwrap_or(c.len_utf8())..];
        }
        row
    }

    /// Applies the escape sequences that progress bars use: those that erase in the line and those that move
    /// within it.
    fn apply_escape(&mut self, sequence: &str) {
        let Some(rest) = sequence.strip_prefix("\u{1b}[") else {
            return;
        };
        let number = rest.trim_end_matches(|c: char| !c.is_ascii_digit());
        let number: Option<usize> = number.parse().ok();
        let count = number.unwrap_or(1).clamp(1, COLUMN_MAX);
        match (rest.chars().last(), number) {
            (Some('K'), None | Some(0)) => {
                self.split_wide_char(self.cursor);
                self.columns.truncate(self.cursor);
            }
            (Some('K'), Some(1)) => {
                self.split_wide_char(self.cursor + 1);
                let until = (self.cursor + 1).min(self.columns.len());
                let written = self.columns[..until].iter_mut();
                for column in written.filter(|column| *column != " ") {
                    " ".clone_into(column);
                }
            }
            (Some('K'), Some(2)) => self.columns.clear(),
            (Some('C'), _) => self.cursor = (self.cursor + count).min(COLUMN_MAX.max(self.cursor)),
            (Some('D'), _) => self.cursor = self.cursor.saturating_sub(count),
            (Some('G'), _) => self.cursor = count - 1,
            _ => {}
        }
    }

    fn put(&mut self, c: char) {
        let width = c.width().unwrap_or(0);
        if width == 0 {
            // A zero-width character, such as a combining accent, attaches to the letter before it.
            let until = self.cursor.min(self.columns.len());
            let mut before = self.columns[..until].iter_mut().rev();
            if let Some(letter) = before.find(|column| !column.is_empty()) {
                letter.push(c);
            }
            return;
        }
        self.write(c, width);
    }

    /// Handles a tab: appends it if the cursor is past the end of the text, and otherwise only moves the cursor.
    fn tab(&mut self) {
        let width = TAB_COLUMNS - self.cursor % TAB_COLUMNS;
        if self.cursor < self.columns.len() {
            self.cursor += width;
        } else {
            self.write('\t', width);
        }
    }

    fn write(&mut self, c: char, width: usize) {
        let end = self.cursor + width;
        self.split_wide_char(self.cursor);
        self.split_wide_char(end);
        if self.columns.len() < end {
            self.columns.resize(end, " ".to_owned());
        }
        self.columns[self.cursor..end].fill(String::new());
        self.columns[self.cursor].push(c);
        self.cursor = end;
    }

    /// If `column` is in the middle of a wide character or a tab, replaces that character with spaces, because a part
    /// of it is about to be overwritten.
    fn split_wide_char(&mut self, column: usize) {
        if !self.columns.get(column).is_some_and(String::is_empty) {
            return;
        }
        let begins = self.columns[..column].iter().rposition(|c| !c.is_empty());
        let begins = begins.unwrap_or(0);
        let behind = self.columns[column..].iter().take_while(|c| c.is_empty());
        let ends = column + behind.count();
        self.columns[begins..ends].fill(" ".to_owned());
    }

    /// Returns the line's text without the spaces at its end: programs write those only to erase earlier text.
    fn into_text(self) -> String {
        let mut text = self.columns.concat();
        text.truncate(text.trim_end().len());
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_state_of_a_progress_bar_is_kept() {
        for (written, shown) in [
            (
                "upload:   0%\rupload:  50%\rupload: 100%\ndone\n",
                "upload: 100%\ndone\n",
            ),
            ("fetching 12 of 40\rdone\u{1b}[K", "done"),
            ("fetching 12 of 40\r\u{1b}[2Kdone", "done"),
            ("fetching 12 of 40\rdone             ", "done"),
            ("100 %\rok", "ok0 %"),
            ("[    ]\u{1b}[5D##", "[##  ]"),
            ("a\u{1b}[10Gb\u{1b}[2Cc", "a        b  c"),
            ("|\u{8}/\u{8}-\u{8}\\\u{8}done", "done"),
            ("one\r\ntwo\r\n", "one\ntwo\n"),
        ] {
            assert_eq!(printed(written), shown, "{written:?}");
        }
    }

    #[test]
    fn overstruck_letters_are_kept_once_and_colours_are_removed() {
        assert_eq!(printed("N\u{8}NA\u{8}AM\u{8}ME\u{8}E"), "NAME");
        assert_eq!(printed("_\u{8}f_\u{8}i_\u{8}l_\u{8}e"), "file");
        assert_eq!(
            printed(
                "\u{1b}[1;31mred\u{1b}[0m\tand\u{7} \u{1b}]8;;http://x\u{7}link\u{1b}]8;;\u{7}"
            ),
            "red\tand link"
        );
        // An unterminated escape sequence does not hide the text after it.
        assert_eq!(printed("a\u{1b}]0;the rest"), "a]0;the rest");
    }

    #[test]
    fn wide_characters_and_combining_marks_keep_their_columns_when_overwritten() {
        assert_eq!(printed("日本\rab"), "ab本");
        assert_eq!(printed("日本\ra"), "a 本");
        assert_eq!(printed("e\u{301}é\rxy"), "xy");
        assert_eq!(printed("a\tb\rc"), "c\tb");
        assert_eq!(printed("a\tb\rcd"), "cd      b");
    }

    #[test]
    fn a_text_without_control_characters_is_not_touched() {
        let text = "a\tb  \n  c\u{202e} \n";
        assert!(matches!(printed(text), Cow::Borrowed(same) if same == text));
    }

    proptest::proptest! {
        #[test]
        fn converted_program_output_never_contains_control_characters(text in "([a-z日\u{301}\t\n\r\u{8}\u{1b}\u{9b}]|\u{1b}\\[[0-9]{0,4}[KCDGm]){0,40}") {
            let shown = printed(&text);
            proptest::prop_assert!(!shown.chars().any(|c| c.is_control() && !matches!(c, '\n' | '\t')));
        }
    }
}
