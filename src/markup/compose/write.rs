//! Writes styled text as Markdown. In this dialect the meaning of a delimiter or a backslash depends on its neighbours,
//! so the writer parses what it has written, and takes the plainest spelling that parses to the same text and styles.
//!
//! The dialect cannot express every style: bold cannot begin in the middle of a word. Then the style is left out, and
//! never a character or an address.

use std::ops::Range;

use super::{Cell, Styled, address_length, bit, longest_backtick_run};
use crate::inline::{Inline, Mark, delimiter_roles, is_spaced, parse_inline};

/// Maximum number of styled pieces that are tried one by one in a line that cannot have all its styles. The limit keeps
/// the time linear.
const TRIED_STYLES_MAX: usize = 24;

/// From the outermost to the innermost, if several cover the same text.
const MARKS: [Mark; 3] = [Mark::Strong, Mark::Strike, Mark::Emphasis];

/// One of several ways to write the same text.
#[derive(Clone, Copy)]
struct Spelling {
    escapes: bool,
    italics: &'static str,
    /// Whether an address that is its own label stands without brackets.
    bare_addresses: bool,
    /// Whether a mark may enclose text with further marks. Otherwise it ends, and begins again with the others.
    nests: bool,
}

const PLAINEST: Spelling = Spelling {
    escapes: false,
    italics: "_",
    bare_addresses: true,
    nests: true,
};

pub(super) fn paragraph(cells: &[Cell]) -> String {
    let lines = || cells.split(|cell| cell.c == '\n');
    let plainest: Vec<String> = lines().map(|line| spelled(line, PLAINEST, true)).collect();
    let plainest = plainest.join("\n");
    // Three backticks could begin a code block, which the inline parser does not notice.
    if !plainest.contains("```") && shows(&plainest, cells) {
        return plainest;
    }
    let mut has_escapes = false;
    let written = lines().map(|cells| {
        let line =
            escaped_line(cells).filter(|line| !has_escapes || shows_after_escapes(line, cells));
        let line = line.unwrap_or_else(|| as_code(cells));
        has_escapes |= line.contains('\\');
        line
    });
    written.collect::<Vec<_>>().join("\n")
}

/// Writes a line with as many of its styles as the dialect can express. No delimiter stays open at its end.
fn escaped_line(cells: &[Cell]) -> Option<String> {
    if let Some(line) = exact_line(cells) {
        return Some(line);
    }
    let mut kept = cells.to_vec();
    for cell in &mut kept {
        cell.marks = 0;
        cell.is_code = false;
    }
    let Some(mut line) = exact_line(&kept) else {
        return exact_line(&with_addresses_as_text(&kept));
    };
    let code = runs(cells, |cell| cell.is_code).map(|run| (run, 0, true));
    let marked = MARKS.map(bit).into_iter().flat_map(|bit| {
        runs(cells, move |cell| cell.marks & bit != 0).map(move |run| (run, bit, false))
    });
    for (run, marks, is_code) in code.chain(marked).take(TRIED_STYLES_MAX) {
        let mut tried = kept.clone();
        for cell in &mut tried[run] {
            cell.marks |= marks;
            cell.is_code |= is_code;
        }
        if let Some(better) = exact_line(&tried) {
            line = better;
            kept = tried;
        }
    }
    Some(line)
}

fn exact_line(cells: &[Cell]) -> Option<String> {
    let choices = [("_", true), ("*", true), ("_", false)].map(|(italics, nests)| {
        [true, false].map(|bare_addresses| Spelling {
            escapes: true,
            italics,
            bare_addresses,
            nests,
        })
    });
    let mut lines = choices
        .into_iter()
        .flatten()
        .map(|way| spelled(cells, way, true));
    lines.find(|line| shows(line, cells))
}

fn runs(cells: &[Cell], is_part: impl Fn(&Cell) -> bool) -> impl Iterator<Item = Range<usize>> {
    let mut end = 0;
    std::iter::from_fn(move || {
        let start = end + cells[end..].iter().position(&is_part)?;
        end = start + cells[start..].iter().take_while(|c| is_part(c)).count();
        Some(start..end)
    })
}

fn with_addresses_as_text(cells: &[Cell]) -> Vec<Cell> {
    let pieces = cells.chunk_by(|one, other| one.link == other.link);
    let pieces = pieces.flat_map(|piece| {
        let text = Styled::plain(&text_of(piece));
        match &piece[0].link {
            Some(address) => text.with_address(address).0,
            None => text.0,
        }
    });
    pieces.collect()
}

fn text_of(cells: &[Cell]) -> String {
    cells.iter().map(|cell| cell.c).collect()
}

/// Writes a line that has no other spelling as inline code.
fn as_code(cells: &[Cell]) -> String {
    let text = text_of(&with_addresses_as_text(cells));
    text.replacen(text.trim(), &code_span(text.trim()), 1)
}

fn code_span(code: &str) -> String {
    let ticks = "`".repeat(longest_backtick_run(code) + 1);
    if code.starts_with('`') || code.ends_with('`') {
        format!("{ticks} {code} {ticks}")
    } else {
        format!("{ticks}{code}{ticks}")
    }
}

/// `allows_links` is false in the label of a link, where the parser takes an address for ordinary text.
fn spelled(cells: &[Cell], spelling: Spelling, allows_links: bool) -> String {
    let mut line = Line {
        spelling,
        chars: Vec::with_capacity(cells.len()),
        literal: Vec::with_capacity(cells.len()),
    };
    line.push_cells(cells, 0);
    if spelling.escapes {
        line.escaped(allows_links)
    } else {
        line.chars.into_iter().collect()
    }
}

struct Line {
    spelling: Spelling,
    chars: Vec<char>,
    /// For each character of the text, the marks that are open around it. `None` for Markdown's own characters.
    literal: Vec<Option<u8>>,
}

impl Line {
    fn push_cells(&mut self, mut cells: &[Cell], open: u8) {
        while let Some(first) = cells.first() {
            let count =
                |is_part: &dyn Fn(&Cell) -> bool| cells.iter().take_while(|c| is_part(c)).count();
            let marks = MARKS.into_iter().filter(|mark| open & bit(*mark) == 0);
            // Of several longest runs, `max_by_key` returns the last.
            let longest = marks
                .rev()
                .map(|mark| (mark, marked_length(cells, mark, self.spelling.nests)));
            let longest = longest.max_by_key(|(_, length)| *length);
            let length = if let Some((mark, length @ 1..)) = longest {
                self.push_syntax(self.delimiter(mark));
                self.push_cells(&cells[..length], open | bit(mark));
                self.push_syntax(self.delimiter(mark));
                length
            } else if let Some(address) = &first.link {
                let length = count(&|cell| cell.link == first.link);
                self.push_link(&cells[..length], address, open);
                length
            } else if first.is_code {
                let length = count(&|c| c.is_code && c.link.is_none() && c.marks == first.marks);
                self.push_syntax(&code_span(&text_of(&cells[..length])));
                length
            } else {
                self.chars.push(first.c);
                self.literal.push(Some(open));
                1
            };
            cells = &cells[length..];
        }
    }

    fn push_link(&mut self, cells: &[Cell], address: &str, open: u8) {
        let is_plain = cells.iter().all(|c| c.marks == open && !c.is_code);
        if self.spelling.bare_addresses && is_plain && text_of(cells) == address {
            return self.push_syntax(address);
        }
        let mut label = cells.to_vec();
        for cell in &mut label {
            cell.marks &= !open;
            cell.link = None;
        }
        self.push_syntax(&format!(
            "[{}]({address})",
            spelled(&label, self.spelling, false)
        ));
    }

    fn push_syntax(&mut self, text: &str) {
        self.chars.extend(text.chars());
        self.literal.resize(self.chars.len(), None);
    }

    fn delimiter(&self, mark: Mark) -> &'static str {
        match mark {
            Mark::Strong => "**",
            Mark::Emphasis => self.spelling.italics,
            Mark::Strike => "~~",
        }
    }

    /// Returns the line with a backslash before each character of the text that could be taken for markup. Anywhere
    /// else the parser would show the backslash.
    fn escaped(&self, allows_links: bool) -> String {
        let chars = &self.chars;
        let mut pairs = chars.windows(2).zip(&self.literal);
        let has_label = pairs.any(|(pair, literal)| pair == [']', '('] && literal.is_some());
        let mut result = String::new();
        let mut escaped = String::new();
        let mut at = 0;
        while let Some(&c) = chars.get(at) {
            let before = at.checked_sub(1).map_or(' ', |before| chars[before]);
            let run = || chars[at..].iter().take_while(|other| **other == c).count();
            let (length, needs_escape) = match (self.literal[at], c) {
                (Some(_), '[') => (1, has_label || before == '\\'),
                (Some(_), '`') => (run(), true),
                (Some(open), '*' | '_' | '~') => {
                    let length = run();
                    let (opens, closes) = delimiter_roles(chars, at, at + length);
                    let has_partner = escaped.contains(c) || self.could_close(open, c, length);
                    if opens && !escaped.contains(c) {
                        escaped.push(c);
                    }
                    (length, opens || (closes && has_partner))
                }
                (Some(open), 'h' | 'H') if allows_links && !is_spaced(before) => {
                    let in_italics = self.could_close(open, '_', 1);
                    (address_length(&chars[at..], in_italics).unwrap_or(1), false)
                }
                _ => (1, false),
            };
            if needs_escape {
                result.push('\\');
            }
            result.extend(&chars[at..at + length]);
            at += length;
        }
        result
    }

    /// Returns whether a run of `length` times `c` contains the delimiter of one of the `open` marks.
    fn could_close(&self, open: u8, c: char, length: usize) -> bool {
        let marks = MARKS.into_iter().filter(|mark| open & bit(*mark) != 0);
        let mut delimiters = marks.map(|mark| self.delimiter(mark));
        delimiters.any(|sign| sign.starts_with(c) && (sign.len() == length || length == 3))
    }
}

/// Returns the number of cells at the start that `mark` can enclose: it has no space at its ends and splits no link.
fn marked_length(cells: &[Cell], mark: Mark, nests: bool) -> usize {
    let is_space = |cell: &Cell| cell.c.is_whitespace() && !cell.is_code && cell.link.is_none();
    if is_space(&cells[0]) {
        return 0;
    }
    let mut length = cells
        .iter()
        .take_while(|c| c.marks & bit(mark) != 0 && (nests || c.marks == cells[0].marks))
        .count();
    let splits_link = |at: usize| {
        let next = cells.get(at);
        next.is_some_and(|next| next.link.is_some() && next.link == cells[at - 1].link)
    };
    while length > 0 && (is_space(&cells[length - 1]) || splits_link(length)) {
        length -= 1;
    }
    length
}

/// Returns whether the Markdown parses to these cells. The marks of spaces do not matter, and an address in the text
/// may have become a link.
fn shows(markdown: &str, cells: &[Cell]) -> bool {
    let found = parsed_cells(parse_inline(markdown));
    let is_same = |(found, meant): (&Cell, &Cell)| {
        let has_style = (found.marks, found.is_code) == (meant.marks, meant.is_code);
        found.c == meant.c
            && (has_style || meant.c.is_whitespace())
            && (meant.link.is_none() || found.link == meant.link)
    };
    found.length() == cells.len() && found.0.iter().zip(cells).all(is_same)
}

/// After an escaped delimiter in an earlier line, the parser takes more backslashes for escapes.
fn shows_after_escapes(line: &str, cells: &[Cell]) -> bool {
    let shown = |markdown: &str| parsed_cells(parse_inline(markdown)).text();
    cells.iter().all(|cell| cell.c != '\\')
        || shown(&format!("\\*x \\_x \\~~x\n{line}")).ends_with(&format!("\n{}", shown(line)))
}

fn parsed_cells(inlines: Vec<Inline>) -> Styled {
    let mut all = Styled::default();
    for inline in inlines {
        match inline {
            Inline::Text(text) | Inline::Mention(text) | Inline::Room(text) => all.push_str(&text),
            Inline::Code(code) => all.push(Styled::code(&code)),
            Inline::Marked(mark, inner) => all.push(parsed_cells(inner).marked(mark)),
            Inline::Link(link) => {
                let mut label = parsed_cells(link.label);
                let address = Some(link.address.into());
                label.0.iter_mut().for_each(|c| c.link.clone_from(&address));
                all.push(label);
            }
        }
    }
    all
}
