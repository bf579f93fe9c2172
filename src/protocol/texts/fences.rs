//! Finds the code blocks of a text by their fences, the lines of backticks around them. The web app follows the same
//! rule (`fences.ts`), and `tests/cases/open-fences.json` has the cases.

/// Fewest backticks that begin and end a code block.
pub(super) const TICKS_MIN: usize = 3;

/// Greatest number of spaces and tabs before a fence.
const INDENT_MAX: usize = 8;

/// Greatest length of the language name after the backticks of a code block, in characters.
const LANGUAGE_CHARS_MAX: usize = 24;

/// Adds the closing fence to each code block that lacks it, at the end of the text or of the block's quote. Readers would
/// otherwise take the code for Markdown, and the names in it for mentions. A fence without any code stays as it is.
///
/// This is for what people type. A monitor may cut its log inside of a block, and name the people to page after it.
pub fn close_fences(text: &str) -> String {
    let lines = Vec::from_iter(text.trim_end().split('\n'));
    let mut closed = Vec::new();
    let mut rest = &lines[..];
    let mut after_last_block = 0;
    while let [line, following @ ..] = rest {
        closed.push((*line).to_owned());
        rest = following;
        let Some(fence) = OpeningFence::parse(line) else {
            continue;
        };
        let (length, is_closed) = fence.extent(following);
        let (block, behind) = following.split_at(length);
        closed.extend(block.iter().map(|line| (*line).to_owned()));
        let has_code = length > 0 || fence.language().is_none();
        if has_code && !is_closed && !fence.is_paired_in(&closed[after_last_block..]) {
            closed.push(fence.closing());
        }
        after_last_block = closed.len();
        rest = behind;
    }
    closed.join("\n")
}

/// The line that begins a code block.
pub(super) struct OpeningFence<'a> {
    /// The beginning of the block's other lines, up to the last `>`. It is empty outside of a quote.
    pub quotes: String,
    indent: String,
    pub ticks: usize,
    /// The text after the backticks: the name of a language, or code that begins on the same line.
    info: &'a str,
}

impl<'a> OpeningFence<'a> {
    pub fn parse(line: &'a str) -> Option<OpeningFence<'a>> {
        let mut inner = line;
        while let Some(contained) = strip_marker(inner) {
            inner = contained;
        }
        let marks = inner.trim_start_matches([' ', '\t']);
        let info = marks.trim_start_matches('`');
        let ticks = marks.len() - info.len();
        if inner.len() - marks.len() > INDENT_MAX || ticks < TICKS_MIN || info.contains('`') {
            return None;
        }
        // The other lines of a list item have spaces in place of its marker.
        let prefix = line[..line.len() - marks.len()].replace(|c| c != '>' && c != '\t', " ");
        let (quotes, indent) = prefix.split_at(prefix.rfind('>').map_or(0, |at| at + 2));
        Some(OpeningFence {
            quotes: quotes.to_owned(),
            indent: indent.to_owned(),
            ticks,
            info,
        })
    }

    /// Returns how many of the following lines belong to the block, and whether the last of them closes it. The closing
    /// fence may be at the end of the last line of code.
    pub fn extent(&self, following: &[&str]) -> (usize, bool) {
        let depth = self.quotes.matches('>').count();
        for (at, line) in following.iter().enumerate() {
            if quote_depth(line) < depth {
                return (at, false);
            }
            if ticks_at_end(line) >= self.ticks {
                return (at + 1, true);
            }
        }
        (following.len(), false)
    }

    /// Returns whether these lines have an even number of such fences. As in Slack, the writer has then put the other one
    /// within a line, and the text after them is no code.
    fn is_paired_in(&self, lines: &[String]) -> bool {
        let ticks = "`".repeat(self.ticks);
        let count: usize = lines.iter().map(|line| line.matches(&ticks).count()).sum();
        count.is_multiple_of(2)
    }

    pub fn closing(&self) -> String {
        format!("{}{}{}", self.quotes, self.indent, "`".repeat(self.ticks))
    }

    /// Returns the opening fence that reopens a split code block in the next message.
    pub fn opening(&self) -> String {
        self.closing() + self.language().unwrap_or_default()
    }

    /// Returns `None` if the text after the backticks is code.
    fn language(&self) -> Option<&str> {
        let word = self.info.trim();
        let of_language = |c: char| c.is_ascii_alphanumeric() || "_+#.-".contains(c);
        (word.len() <= LANGUAGE_CHARS_MAX && word.chars().all(of_language)).then_some(word)
    }
}

/// Returns the text after the marker of a quote or of a list item.
fn strip_marker(line: &str) -> Option<&str> {
    let line = line.trim_start_matches(' ');
    let behind_number = line.trim_start_matches(|c: char| c.is_ascii_digit());
    if behind_number.len() < line.len() {
        behind_number.strip_prefix(". ")
    } else {
        line.strip_prefix(['>', '-', '*'])?.strip_prefix(' ')
    }
}

fn quote_depth(line: &str) -> usize {
    let markers = line.chars().take_while(|c| matches!(c, '>' | ' ' | '\t'));
    markers.filter(|c| *c == '>').count()
}

pub(super) fn ticks_at_end(line: &str) -> usize {
    let line = line.trim_end();
    line.len() - line.trim_end_matches('`').len()
}
