//! Prepares texts for messages, which clients render as Markdown. Program output keeps its layout. A text that is too
//! long for one message is split into several messages, each of which is valid Markdown by itself.
//! `tests/cases/long-texts.json` has the cases of splitting, which the web app follows too.

pub use super::fences::close_fences;
use super::fences::{OpeningFence, TICKS_MIN, ticks_at_end};
use crate::limits::TEXT_CHARS_MAX;
use crate::printed::printed;
use crate::text::Text;

/// Returns Markdown that shows a program's output as a terminal would, in a code block. A single line without Markdown
/// syntax stays as it is, so that `@ann` in it still mentions ann.
pub fn verbatim(output: &str) -> String {
    let output = printed(output);
    let text = output.trim_start_matches('\n').trim_end();
    if text.is_empty() || is_shown_as_written(text) {
        return text.to_owned();
    }
    let runs = text.split(|c: char| c != '`').map(str::len);
    let ticks = runs.max().map_or(0, |longest| longest + 1).max(TICKS_MIN);
    let fence = "`".repeat(ticks);
    format!("{fence}\n{text}\n{fence}")
}

/// Returns whether the text looks right without a code block: it has no Markdown syntax, and no columns that need a
/// monospaced font. In doubtful cases this returns false.
fn is_shown_as_written(text: &str) -> bool {
    !text.contains('\n')
        && !has_aligned_columns(text)
        && !begins_block(text)
        && !has_inline_markup(text)
}

/// Returns whether the line uses runs of spaces to align columns. Double spaces after the end of a sentence do not
/// count.
fn has_aligned_columns(line: &str) -> bool {
    let ends_sentence = |before: &str| before.ends_with(['.', '!', '?', ':', ';', ',']);
    let mut gaps = line.match_indices("  ");
    line.contains('\t') || line.starts_with(' ') || gaps.any(|(at, _)| !ends_sentence(&line[..at]))
}

/// Returns whether the line may begin a heading, a quote, a code block or a list item, or with a backslash that
/// escapes a block.
fn begins_block(line: &str) -> bool {
    let behind_number = line.trim_start_matches(|c: char| c.is_ascii_digit());
    let behind_hashes = line.trim_start_matches('#');
    let unescaped = line.trim_start_matches('\\');
    unescaped.starts_with('>')
        || line.starts_with("```")
        || (behind_hashes.len() < line.len() && behind_hashes.starts_with(' '))
        || (line.starts_with('\\') && line.contains(['#', '|']))
        || unescaped.starts_with("- ")
        || unescaped.starts_with("* ")
        || (behind_number.len() < line.len() && behind_number.starts_with(". "))
}

/// Returns whether the line has inline Markdown: bold, italics, strikethrough, code, `[text](url)` links, or backslash
/// escapes.
fn has_inline_markup(line: &str) -> bool {
    let marks = ['*', '_', '~', '`', '['];
    let vanishes = |(at, _): (usize, &str)| line[at + 1..].starts_with(marks);
    if line.contains("](") || line.match_indices('\\').any(vanishes) {
        return true;
    }
    // Markup characters within a word have no effect. Letters from U+0E00 on (Thai, Chinese and others) do not count as
    // parts of a word here, because these scripts have no spaces between words.
    let of_word = |c: char| c == '_' || (c.is_alphanumeric() && c < '\u{e00}');
    let mut open = Vec::new();
    let mut before = ' ';
    let mut rest = line;
    while let Some(c) = rest.chars().next() {
        let behind = rest.trim_start_matches(c);
        let length = (rest.len() - behind.len()) / c.len_utf8();
        let after = behind.chars().next().unwrap_or(' ');
        let may_mean = match c {
            '*' => length <= 3,
            '_' => length == 1,
            '~' => length == 2,
            '`' => true,
            _ => false,
        };
        if may_mean {
            let closes = c == '`' || !(before.is_whitespace() || of_word(after));
            if closes && open.contains(&c) {
                return true;
            }
            if c == '`' || !(after.is_whitespace() || of_word(before)) {
                open.push(c);
            }
        }
        before = c;
        rest = behind;
    }
    false
}

/// Returns the code without its fences if the text consists of exactly one code block.
pub fn code(text: &str) -> Option<&str> {
    let (first, rest) = text.split_once('\n')?;
    let (code, last) = rest.rsplit_once('\n')?;
    let fence = OpeningFence::parse(first).filter(|fence| fence.opening() == first)?;
    let ends_before = code.lines().any(|line| ticks_at_end(line) >= fence.ticks);
    (last == fence.closing() && fence.quotes.is_empty() && !ends_before).then_some(code)
}

/// Converts a text to one message or, if it is too long, to several that are split at line ends. A code block that
/// spans a split is closed in one message and reopened in the next. A text without visible characters gives no message.
pub fn messages(text: &str) -> Vec<Text> {
    let text = text.trim_end();
    if text.chars().count() <= TEXT_CHARS_MAX {
        return Text::parse(text).into_iter().collect();
    }
    let lines: Vec<&str> = text.split('\n').collect();
    let mut parts = MessageSplitter::default();
    // The number of backticks in the shortest unclosed fence so far. A later fence with at least as many backticks
    // cannot be closed either, so the loop does not search for its end.
    let mut unclosed = usize::MAX;
    let mut at = 0;
    while at < lines.len() {
        if let Some(fence) = OpeningFence::parse(lines[at]).filter(|fence| fence.ticks < unclosed) {
            if let (length, true) = fence.extent(&lines[at + 1..]) {
                parts.push_code(&fence, &lines[at..=at + length]);
                at += length + 1;
                continue;
            }
            unclosed = fence.ticks;
        }
        parts.push_line(lines[at]);
        at += 1;
    }
    parts.into_messages()
}

/// Collects lines into messages of at most [`TEXT_CHARS_MAX`] characters.
#[derive(Default)]
struct MessageSplitter {
    done: Vec<String>,
    /// The lines of the message in progress.
    lines: Vec<String>,
    /// Number of characters in `lines`, with their line ends.
    chars: usize,
}

impl MessageSplitter {
    fn fits(&self, chars: usize) -> bool {
        self.lines.is_empty() || self.chars + chars <= TEXT_CHARS_MAX
    }

    fn push(&mut self, line: &str) {
        self.chars += line.chars().count() + 1;
        self.lines.push(line.to_owned());
    }

    fn finish_part(&mut self) {
        self.done.push(self.lines.join("\n"));
        self.lines.clear();
        self.chars = 0;
    }

    fn push_line(&mut self, line: &str) {
        for piece in pieces(line, TEXT_CHARS_MAX) {
            if !self.fits(piece.chars().count()) {
                self.finish_part();
            }
            self.push(piece);
        }
    }

    /// Adds a code block. `block` contains all its lines, with the fences.
    fn push_code(&mut self, fence: &OpeningFence<'_>, block: &[&str]) {
        let opening = fence.opening();
        let closing = fence.closing();
        let frame = opening.chars().count() + closing.chars().count() + 2;
        let [first, code @ .., last] = block else {
            return;
        };
        // If the fences would leave little room for code in a message, the block is added as ordinary lines.
        if frame + first.chars().count() > TEXT_CHARS_MAX / 2 {
            return block.iter().for_each(|line| self.push_line(line));
        }
        let end = last.trim_end().trim_end_matches('`');
        let end = (end.len() > fence.quotes.len() && !end.trim().is_empty()).then_some(end);
        let code = code.iter().copied().chain(end);
        let mut pieces = code
            .flat_map(|line| pieces(line, TEXT_CHARS_MAX - frame - first.chars().count()))
            .peekable();
        let with_end = |line: &str| line.chars().count() + 1 + closing.chars().count();
        let beginning = first.chars().count() + 1;
        let end = pieces
            .peek()
            .map_or(closing.chars().count(), |piece| with_end(piece));
        if !self.fits(beginning + end) {
            self.finish_part();
        }
        self.push(first);
        for piece in pieces {
            if !self.fits(with_end(piece)) {
                self.push(&closing);
                self.finish_part();
                self.push(&opening);
            }
            self.push(piece);
        }
        self.push(&closing);
    }

    fn into_messages(mut self) -> Vec<Text> {
        self.finish_part();
        let texts = self.done.iter().map(|text| Text::parse(text));
        texts.filter_map(Result::ok).collect()
    }
}

/// Splits a line into pieces if it is too long for a message by itself.
fn pieces(mut line: &str, chars_max: usize) -> Vec<&str> {
    let mut pieces = Vec::new();
    while let Some((end, _)) = line.char_indices().nth(chars_max) {
        let (piece, rest) = line.split_at(end);
        pieces.push(piece);
        line = rest;
    }
    pieces.push(line);
    pieces
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    fn split(text: &str) -> Vec<String> {
        let texts = messages(text).into_iter();
        texts.map(|text| text.as_str().to_owned()).collect()
    }

    #[test]
    fn program_output_on_one_plain_line_stays_plain_text() {
        for line in [
            "@ann backup failed",
            "backup_2026 of /var/lib/db_old done, see https://ci.example/job/7",
            "removed *.log and *.tmp: 5 * 3 files",
            "ERROR:  relation \"x\" does not exist",
            "snake_case and __init__ in #ops",
            "10.0.0.1 has been down for ~5 min",
        ] {
            assert_eq!(verbatim(&format!("{line}\n")), line);
        }
        assert_eq!(verbatim("\n \n"), "");
    }

    #[test]
    fn program_output_with_markdown_characters_or_columns_becomes_a_code_block() {
        for output in [
            "*done*",
            "a _b_ c",
            "~~old~~",
            "run `ls`",
            "- a.example",
            "12. December",
            "> 5",
            "[a](b)",
            "C:\\*",
            "/dev/sda1  252G  14G",
            "a\tb",
            "  indented",
            "one\ntwo",
        ] {
            assert_eq!(verbatim(output), format!("```\n{output}\n```"));
        }
    }

    #[test]
    fn the_code_fence_is_longer_than_any_fence_in_the_output() {
        assert_eq!(verbatim("```sh\nls\n```\n"), "````\n```sh\nls\n```\n````");
        assert_eq!(verbatim("```a b"), "````\n```a b\n````");
    }

    #[test]
    fn carriage_returns_and_colours_in_program_output_are_resolved() {
        assert_eq!(verbatim("1%\r99%\n"), "99%");
        assert_eq!(verbatim("\u{1b}[32mok\u{1b}[0m\r\n"), "ok");
    }

    #[test]
    fn the_code_in_a_code_block_can_be_extracted_unchanged() {
        for output in ["a  b\nc  d", "```\nx\n```", "a\n\n  b"] {
            assert_eq!(code(&verbatim(output)), Some(output));
        }
        assert_eq!(code("```rust\nfn main() {}\n```"), Some("fn main() {}"));
        for other in [
            "a\nb\nc",
            "```\na\n```\nb\n```",
            "```\na\n```\nb",
            "```ls -la\na\n```",
        ] {
            assert_eq!(code(other), None, "{other:?}");
        }
    }

    #[test]
    fn long_texts_are_split_as_the_shared_cases_say() {
        let file = include_str!("../../../tests/cases/long-texts.json");
        let file: Value = serde_json::from_str(file).unwrap();
        for case in file["cases"].as_array().unwrap() {
            let expected = Vec::from_iter(case["messages"].as_array().unwrap().iter().map(joined));
            let typed = close_fences(&joined(&case["text"]));
            assert_eq!(split(&typed), expected, "{}", case["rule"]);
        }
    }

    fn joined(pieces: &Value) -> String {
        let repeated = |piece: &Value| match piece.as_str() {
            Some(text) => text.to_owned(),
            None => piece[0]
                .as_str()
                .unwrap()
                .repeat(piece[1].as_u64().unwrap() as usize),
        };
        pieces.as_array().unwrap().iter().map(repeated).collect()
    }

    proptest::proptest! {
        #[test]
        fn splitting_any_text_produces_no_message_over_the_length_limit(text in "(`{3,5}|> |[a-z]{1,2000}|\n){0,30}") {
            for text in [text.clone(), verbatim(&text)] {
                let letters = |text: &str| text.chars().filter(char::is_ascii_lowercase).count();
                let parts = split(&text);
                proptest::prop_assert!(parts.iter().all(|part| part.chars().count() <= 4000));
                let found: usize = parts.iter().map(|part| letters(part)).sum();
                proptest::prop_assert!(found >= letters(&text));
            }
        }
    }
}
