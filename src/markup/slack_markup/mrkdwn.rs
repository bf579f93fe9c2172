//! Parses Slack's markup, `mrkdwn`: `*bold*`, `_italics_`, `~strikethrough~`, code, quotes and emoji.
//!
//! Tools that serve both Slack and Mattermost also write `**bold**`, `~~strikethrough~~` and `[label](address)`, so the
//! parser takes these too.

use std::collections::HashMap;
use std::ops::Range;

use super::Names;
use super::emoji::shortcode;
use super::references::{Reference, Source, decoded};
use crate::Mark;
use crate::compose::{Document, Styled, address_length};

const FENCE_TICKS: usize = 3;

/// Slack has no language after the backticks, so a first word is code. The exception is one of these in a block whose
/// fences have their own lines, as tools for Mattermost write it.
const LANGUAGES: [&str; 16] = [
    "bash",
    "console",
    "diff",
    "go",
    "java",
    "javascript",
    "js",
    "json",
    "python",
    "rust",
    "sh",
    "shell",
    "sql",
    "text",
    "xml",
    "yaml",
];

/// Maximum length of the label in `[label](address)`. The limit keeps the time linear.
const LABEL_CHARS_MAX: usize = 500;

/// Maximum depth of the brackets in the label or the address of such a link.
const NESTING_MAX: usize = 4;

pub(super) fn document(text: &str, names: &dyn Names) -> Document {
    let source = Source::read(text, names);
    let mut blocks = Blocks::default();
    let mut at = 0;
    while let Some((fenced, code)) = next_code_block(&source.chars, at) {
        blocks.push_lines(&source, at..fenced.start);
        blocks.push_code(&source.verbatim(code));
        let spaces = source.chars[fenced.end..].iter().take_while(|c| **c == ' ');
        at = fenced.end + spaces.count();
    }
    blocks.push_lines(&source, at..source.chars.len());
    blocks.end_lines();
    blocks.document
}

/// Parses a text that cannot have quotes or code blocks, such as a title.
pub(super) fn inline(text: &str, names: &dyn Names) -> Styled {
    let source = Source::read(text.trim(), names);
    InlineParser::parse(&source, 0..source.chars.len(), true)
}

/// Returns a text without markup, in which only the entities have a meaning.
pub(super) fn literal(text: &str) -> Styled {
    Styled::plain(&decoded(text))
}

/// Finds the next code block, which may begin and end anywhere in a line. Returns its range with and without the fences.
fn next_code_block(chars: &[char], from: usize) -> Option<(Range<usize>, Range<usize>)> {
    let mut fences = backtick_runs(chars, from).filter(|run| run.len() >= FENCE_TICKS);
    let opening = fences.next()?;
    let closing = fences.next()?;
    // Further backticks belong to the code, unless both fences have them.
    let ticks = opening.len().min(closing.len());
    Some((
        opening.start..closing.end,
        opening.start + ticks..closing.end - ticks,
    ))
}

/// Collects lines into paragraphs and quotes.
#[derive(Default)]
struct Blocks {
    document: Document,
    lines: Styled,
    is_quote: bool,
    /// True after `>>>`, which quotes the rest of the text.
    quotes_rest: bool,
}

impl Blocks {
    fn push_lines(&mut self, source: &Source, range: Range<usize>) {
        let mut start = range.start;
        for line in source.chars[range].split(|c| *c == '\n') {
            let begins_line = start == 0 || source.chars[start - 1] == '\n';
            let marker = match line {
                _ if self.quotes_rest || !begins_line => 0,
                ['>', '>', '>', ..] => 3,
                ['>', ..] => 1,
                _ => 0,
            };
            // A marker without text, outside a quote, is only a character.
            let is_marked = marker == 3 || (marker == 1 && (self.is_quote || line.len() > 1));
            self.quotes_rest |= marker == 3;
            if self.is_quote != (is_marked || self.quotes_rest) {
                self.end_lines();
                self.is_quote = !self.is_quote;
            }
            let skipped = if is_marked {
                marker + usize::from(line.get(marker) == Some(&' '))
            } else {
                0
            };
            let end = start + line.len();
            let parsed = InlineParser::parse(source, start + skipped..end, true);
            self.lines.push(parsed.allowing_bullet());
            self.lines.push_char('\n');
            start = end + 1;
        }
    }

    fn push_code(&mut self, code: &str) {
        self.end_lines();
        let (language, code) = match code.split_once('\n') {
            Some(("" | "\r", rest)) => ("", rest),
            Some((first, rest))
                if LANGUAGES.contains(&first)
                    && rest.ends_with('\n')
                    && !rest.trim().is_empty() =>
            {
                (first, rest)
            }
            _ => ("", code),
        };
        let mut block = Document::default();
        block.code_in(language, code.strip_suffix('\n').unwrap_or(code));
        self.push(block);
    }

    fn end_lines(&mut self) {
        let lines = std::mem::take(&mut self.lines);
        self.push(lines.into());
    }

    fn push(&mut self, block: Document) {
        if self.is_quote {
            self.document.quote(block);
        } else {
            self.document.append(block);
        }
    }
}

/// A run of `*`, `_` or `~` that is not closed yet. The output holds it as text until then.
struct Opening {
    sign: char,
    length: usize,
    output_index: usize,
}

struct InlineParser<'a> {
    source: &'a Source,
    /// The index of `line` in the source.
    offset: usize,
    line: &'a [char],
    /// False in the label of a link.
    allows_links: bool,
    at: usize,
    out: Styled,
    open: Vec<Opening>,
    emoji_end: Option<usize>,
    /// For each length of a run of backticks, where the last such run begins.
    last_backticks: HashMap<usize, usize>,
}

impl<'a> InlineParser<'a> {
    fn parse(source: &'a Source, range: Range<usize>, allows_links: bool) -> Styled {
        let line = &source.chars[range.clone()];
        let mut parser = InlineParser {
            source,
            offset: range.start,
            line,
            allows_links,
            at: 0,
            out: Styled::default(),
            open: Vec::new(),
            emoji_end: None,
            last_backticks: backtick_runs(line, 0)
                .map(|run| (run.len(), run.start))
                .collect(),
        };
        while let Some(&c) = line.get(parser.at) {
            if parser.parse_special(c).is_none() {
                parser.copy(1);
            }
        }
        parser.out
    }

    /// Parses the markup that begins with `c`. Returns `None` if there is none.
    fn parse_special(&mut self, c: char) -> Option<()> {
        match c {
            '<' => self.parse_reference(),
            '`' => self.parse_code(),
            ':' => self.parse_emoji(),
            '*' | '_' | '~' => self.parse_marks(c),
            '[' if self.allows_links => self.parse_markdown_link(),
            'h' | 'H' if !self.before().is_ascii_alphanumeric() => {
                let in_italics = self.open.iter().any(|open| open.sign == '_');
                let length = address_length(&self.line[self.at..], in_italics)?;
                self.copy(length);
                Some(())
            }
            _ => None,
        }
    }

    fn parse_reference(&mut self) -> Option<()> {
        self.out.push(
            match self.source.references.get(&(self.offset + self.at))? {
                Reference::Text(text) => Styled::plain(text),
                Reference::Link { address, label } => link(label, address),
            },
        );
        self.at += 1;
        Some(())
    }

    fn parse_code(&mut self) -> Option<()> {
        let ticks = run_length(self.line, self.at);
        let start = self.at + ticks;
        let has_partner = self
            .last_backticks
            .get(&ticks)
            .is_some_and(|last| *last >= start);
        let closing =
            has_partner.then(|| backtick_runs(self.line, start).find(|run| run.len() == ticks));
        let code = closing.flatten().map(|closing| {
            let code = self.offset + start..self.offset + closing.start;
            (self.source.verbatim(code), closing.end)
        });
        match code.filter(|(code, _)| !code.trim().is_empty()) {
            Some((code, end)) => {
                self.out.push(Styled::code(&code));
                self.at = end;
            }
            None => self.copy(ticks),
        }
        Some(())
    }

    fn parse_emoji(&mut self) -> Option<()> {
        let (emoji, end) = shortcode(self.line, self.at, self.emoji_end == Some(self.at))?;
        self.out.push_str(&emoji);
        self.at = end;
        self.emoji_end = Some(end);
        Some(())
    }

    fn parse_marks(&mut self, sign: char) -> Option<()> {
        let length = run_length(self.line, self.at);
        let marks: &[Mark] = match (sign, length) {
            ('*', 1 | 2) => &[Mark::Strong],
            ('*', 3) => &[Mark::Strong, Mark::Emphasis],
            ('_', 1) => &[Mark::Emphasis],
            ('~', 1 | 2) => &[Mark::Strike],
            _ => &[],
        };
        let before = self.before();
        let after = *self.line.get(self.at + length).unwrap_or(&' ');
        let is_partner = |open: &Opening| (open.sign, open.length) == (sign, length);
        if !before.is_whitespace()
            && !after.is_alphanumeric()
            && let Some(partner) = self.open.iter().position(is_partner)
        {
            let start = self.open[partner].output_index;
            let inner = self.out.split_off(start).split_off(length);
            self.out
                .push(marks.iter().fold(inner, |text, mark| text.marked(*mark)));
            self.open.truncate(partner);
            self.at += length;
            return Some(());
        }
        // After these characters, a sign belongs to a path, a pattern or a variable. So it does in `*.log` and `~/bin`.
        let is_in_word = before.is_alphanumeric() || "/\\$=.".contains(before);
        let is_path = length == 1 && sign != '_' && "./".contains(after);
        if !(marks.is_empty() || is_in_word || is_path || after.is_whitespace()) {
            self.open.retain(|open| !is_partner(open));
            self.open.push(Opening {
                sign,
                length,
                output_index: self.out.length(),
            });
        }
        self.copy(length);
        Some(())
    }

    fn parse_markdown_link(&mut self) -> Option<()> {
        let label_start = self.at + 1;
        let label = closing_index(&self.line[label_start..], ['[', ']'], LABEL_CHARS_MAX)?;
        let rest = self.line[label_start + label + 1..].strip_prefix(&['('])?;
        let address = &rest[..closing_index(rest, ['(', ')'], usize::MAX)?];
        if label == 0 || address.iter().any(|c| c.is_whitespace() || *c == '<') {
            return None;
        }
        address_length(address, false)?;
        let start = self.offset + label_start;
        let shown = InlineParser::parse(self.source, start..start + label, false);
        self.out
            .push(shown.linked(&address.iter().collect::<String>()));
        self.at = label_start + label + address.len() + "]()".len();
        Some(())
    }

    fn before(&self) -> char {
        self.at.checked_sub(1).map_or(' ', |at| self.line[at])
    }

    fn copy(&mut self, length: usize) {
        for c in &self.line[self.at..self.at + length] {
            self.out.push_char(*c);
        }
        self.at += length;
    }
}

/// Returns a link whose label has Slack's markup, unless the label is a part of the address.
fn link(label: &str, address: &str) -> Styled {
    let shown = if address.contains(label) {
        Styled::plain(label)
    } else {
        let source = Source {
            chars: label.chars().collect(),
            references: HashMap::new(),
        };
        InlineParser::parse(&source, 0..source.chars.len(), false)
    };
    // Slack makes a link of every phone number, with the number as its label.
    if address.starts_with("tel:") && label.contains(|c: char| c.is_ascii_digit()) {
        shown
    } else {
        shown.linked(address)
    }
}

/// Returns the index of the bracket that closes one just before `text`.
fn closing_index(text: &[char], [opening, closing]: [char; 2], chars_max: usize) -> Option<usize> {
    let mut depth = 0;
    for (at, c) in text.iter().enumerate().take(chars_max) {
        if *c == closing && depth == 0 {
            return Some(at);
        }
        depth = depth + usize::from(*c == opening) - usize::from(*c == closing);
        if depth > NESTING_MAX {
            break;
        }
    }
    None
}

pub(super) fn backtick_runs(text: &[char], from: usize) -> impl Iterator<Item = Range<usize>> {
    let mut end = from;
    std::iter::from_fn(move || {
        let start = end + text[end..].iter().position(|c| *c == '`')?;
        end = start + run_length(text, start);
        Some(start..end)
    })
}

pub(super) fn run_length(text: &[char], at: usize) -> usize {
    text[at..].iter().take_while(|c| **c == text[at]).count()
}
