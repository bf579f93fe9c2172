//! Inline Markdown: bold, italics, strikethrough, code, links, mentions and rooms. The rules match the web client's, so
//! that a message looks the same in the terminal and in the browser.
//!
//! The parser makes one pass over the text. At most one delimiter of each kind, such as `**`, is open at a time. If the
//! same kind opens again, the earlier delimiter remains literal text. So the parser never searches back, and markup is
//! nested at most as deep as there are kinds of delimiters.

use std::collections::HashMap;

use chat_protocol::names::is_letter;

use super::links;
use super::mention_match::{is_mention_start, is_unspaced};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Inline {
    Text(String),
    Marked(Mark, Vec<Inline>),
    Code(String),
    Link(Link),
    /// The mention with its `@`. In languages without spaces between words, such as Japanese, this text may contain
    /// more than the name.
    Mention(String),
    /// The name of a room with its `#`. The parser does not know whether the room exists.
    Room(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    Strong,
    Emphasis,
    Strike,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    pub label: Vec<Inline>,
    /// The URL as written in the text.
    pub address: String,
    /// The host that the link leads to, if the label does not show it.
    pub host: Option<String>,
}

/// A delimiter that opens and closes markup. `__` is not one: `__init__` is more often an identifier than bold text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Delimiter {
    Stars,
    Star,
    Underscore,
    Tildes,
}

impl Delimiter {
    fn text(self) -> &'static str {
        match self {
            Delimiter::Stars => "**",
            Delimiter::Star => "*",
            Delimiter::Underscore => "_",
            Delimiter::Tildes => "~~",
        }
    }

    fn mark(self) -> Mark {
        match self {
            Delimiter::Stars => Mark::Strong,
            Delimiter::Star | Delimiter::Underscore => Mark::Emphasis,
            Delimiter::Tildes => Mark::Strike,
        }
    }

    /// Returns the delimiters in a run of equal characters: `***` consists of `**` and `*`. Other runs, such as
    /// `*****`, are decoration and contain no delimiters.
    fn from_run(c: char, length: usize) -> &'static [Delimiter] {
        match (c, length) {
            ('~', 2) => &[Delimiter::Tildes],
            ('_', 1) => &[Delimiter::Underscore],
            ('*', 1) => &[Delimiter::Star],
            ('*', 2) => &[Delimiter::Stars],
            ('*', 3) => &[Delimiter::Stars, Delimiter::Star],
            _ => &[],
        }
    }
}

/// Returns true if a text certainly has no inline markup. This check is quick but not exact: it may also return false
/// for a text without markup.
pub fn is_plain(text: &str) -> bool {
    let special = |b: u8| matches!(b, b'*' | b'_' | b'~' | b'`' | b'[' | b'@' | b'#' | b'\\');
    !text.bytes().any(special) && !text.contains("://")
}

pub fn parse_inline(text: &str) -> Vec<Inline> {
    if text.is_empty() {
        return Vec::new();
    }
    if is_plain(text) {
        return vec![Inline::Text(text.to_owned())];
    }
    let chars: Vec<char> = text.chars().collect();
    InlineParser::new(&chars, true).parse()
}

/// Returns whether the run of equal characters at `from..to` can open markup, and whether it can close markup.
pub(super) fn delimiter_roles(text: &[char], from: usize, to: usize) -> (bool, bool) {
    let parser = InlineParser::new(text, false);
    let flanks = parser.flanks(from, to, parser.char_before(from));
    let is_delimiter = !Delimiter::from_run(text[from], to - from).is_empty();
    (is_delimiter && flanks.opens, is_delimiter && flanks.closes)
}

/// A delimiter that is not closed yet.
#[derive(Clone, Copy)]
struct OpenDelimiter {
    delimiter: Delimiter,
    /// The delimiter's index in the parser's output, which holds it as plain text until it is closed.
    output_index: usize,
    /// The index in the input of the first character after the delimiter.
    text_start: usize,
}

/// Whether a run of delimiters can open markup, close markup, or close markup inside a word (`within`). This depends on
/// the characters around the run.
struct Flanks {
    opens: bool,
    closes: bool,
    within: bool,
}

struct InlineParser<'a> {
    text: &'a [char],
    /// False in a link's label, which contains no links and no mentions.
    allows_links: bool,
    at: usize,
    out: Vec<Inline>,
    open: Vec<OpenDelimiter>,
    /// Opening delimiters that were escaped with a backslash. The parser remembers them so that it also removes the
    /// backslash of an escaped closing delimiter, as in `\*text\*`.
    escaped: Vec<char>,
    backticks: Option<BacktickRuns>,
    brackets: Option<HashMap<usize, usize>>,
}

impl<'a> InlineParser<'a> {
    fn new(text: &'a [char], allows_links: bool) -> InlineParser<'a> {
        InlineParser {
            text,
            allows_links,
            at: 0,
            out: Vec::new(),
            open: Vec::new(),
            escaped: Vec::new(),
            backticks: None,
            brackets: None,
        }
    }

    fn parse(mut self) -> Vec<Inline> {
        while let Some(c) = self.peek(self.at) {
            if !self.parse_special(c) {
                self.push_char(c);
                self.at += 1;
            }
        }
        self.out
    }

    fn peek(&self, at: usize) -> Option<char> {
        self.text.get(at).copied()
    }

    fn slice(&self, from: usize, to: usize) -> String {
        self.text[from..to].iter().collect()
    }

    /// Parses the markup that begins with `c` at the current position. Returns false if there is none.
    fn parse_special(&mut self, c: char) -> bool {
        match c {
            '\n' => {
                // Markup does not extend into another paragraph, so forget the open delimiters.
                if self.peek(self.at + 1) == Some('\n') {
                    self.open.clear();
                }
                false
            }
            '\\' => self.parse_escape(),
            '`' => self.parse_code(),
            '[' => self.allows_links && self.parse_marked_link(),
            '!' => self.allows_links && self.parse_image(),
            '@' => self.allows_links && self.parse_name(Inline::Mention),
            '#' => self.allows_links && self.parse_name(Inline::Room),
            '*' | '_' | '~' => self.parse_delimiter(c),
            'h' | 'H' => self.allows_links && self.parse_bare_link(),
            _ => false,
        }
    }

    fn push_char(&mut self, c: char) {
        let last = self.out.len().wrapping_sub(1);
        // Do not append to the output piece of an open delimiter such as `**`: if the delimiter is closed later, the
        // formatted text replaces that whole piece.
        let apart = self.open.iter().any(|open| open.output_index == last);
        match self.out.last_mut() {
            Some(Inline::Text(text)) if !apart => text.push(c),
            Some(_) | None => self.out.push(Inline::Text(c.to_string())),
        }
    }

    fn push_range(&mut self, from: usize, to: usize) {
        for at in from..to {
            self.push_char(self.text[at]);
        }
    }

    /// Parses a backslash. Removes it only where it escapes a delimiter, so paths and `¯\_(ツ)_/¯` keep their
    /// backslashes.
    fn parse_escape(&mut self) -> bool {
        let at = self.at;
        let Some(c) = self
            .peek(at + 1)
            .filter(|c| matches!(c, '*' | '_' | '~' | '`' | '['))
        else {
            return false;
        };
        let run = self.run_length(at + 1);
        let Flanks { opens, closes, .. } = self.flanks(at + 1, at + 1 + run, self.char_before(at));
        let signs = Delimiter::from_run(c, run);
        let closes = closes
            && (self.escaped.contains(&c)
                || signs.iter().any(|sign| self.find_open(*sign).is_some()));
        let means = matches!(c, '`' | '[') || (!signs.is_empty() && (opens || closes));
        if !means {
            return false;
        }
        if opens && !self.escaped.contains(&c) {
            self.escaped.push(c);
        }
        let length = if c == '[' { 1 } else { run };
        self.push_range(at + 1, at + 1 + length);
        self.at += 1 + length;
        true
    }

    fn parse_code(&mut self) -> bool {
        let length = self.run_length(self.at);
        let from = self.at + length;
        let ticks = self
            .backticks
            .get_or_insert_with(|| BacktickRuns::find(self.text));
        let to = ticks.next(from, length);
        let inner = to.map(|to| self.slice(from, to));
        match (inner, to) {
            (Some(inner), Some(to)) if !inner.trim().is_empty() && !inner.contains('\n') => {
                // If the code itself begins or ends with a backtick, a space separates this backtick from the
                // delimiter. The space is not part of the code.
                let apart = inner.starts_with(" `") || inner.ends_with("` ");
                let inner = if apart {
                    inner.trim().to_owned()
                } else {
                    inner
                };
                self.out.push(Inline::Code(inner));
                self.at = to + length;
            }
            (_, _) => {
                self.push_range(self.at, from);
                self.at = from;
            }
        }
        true
    }

    fn parse_marked_link(&mut self) -> bool {
        let brackets = self
            .brackets
            .get_or_insert_with(|| match_brackets(self.text));
        let Some(close) = brackets.get(&self.at).copied() else {
            return false;
        };
        let Some(found) = links::parse_marked_link(self.text, self.at, close) else {
            return false;
        };
        let shown = InlineParser::new(&self.text[self.at + 1..close], false).parse();
        self.out.push(Inline::Link(Link {
            label: shown,
            address: found.address,
            host: found.host,
        }));
        self.at = found.end;
        true
    }

    /// Parses `![label](address)` as a link, because clients load no images. The `!` in `Done![log](…)` is text.
    fn parse_image(&mut self) -> bool {
        let at = self.at;
        let before = self.char_before(self.at);
        if self.peek(at + 1) != Some('[') || !(before.is_whitespace() || "(*_~".contains(before)) {
            return false;
        }
        if self.text[at + 2..].starts_with(&[']', '('])
            && self.peek(at + 4) == Some('h')
            && let Some(found) = links::parse_bare_link(self.text, at + 4, false)
            && self.peek(found.end) == Some(')')
        {
            self.at += 4;
            self.parse_bare_link();
            self.at = found.end + 1;
            return true;
        }
        self.at += 1;
        if !self.parse_marked_link() {
            self.push_char('!');
        }
        true
    }

    fn parse_bare_link(&mut self) -> bool {
        if is_spaced(self.char_before(self.at)) {
            return false;
        }
        // Inside `_italics_`, an underscore at the end of the URL is the closing delimiter, not part of the URL.
        let within = self.find_open(Delimiter::Underscore).is_some();
        let Some(found) = links::parse_bare_link(self.text, self.at, within) else {
            return false;
        };
        self.out.push(Inline::Link(Link {
            label: vec![Inline::Text(found.address.clone())],
            address: found.address,
            host: found.host,
        }));
        self.at = found.end;
        true
    }

    fn parse_name(&mut self, kind: fn(String) -> Inline) -> bool {
        let rest = &self.text[self.at + 1..];
        let is_part = |c: &char| is_letter(*c) || *c == '_';
        let of_name = |c: &&char| is_part(c) || matches!(**c, '.' | '-');
        let run = rest.iter().take_while(of_name).count();
        let mut length = rest[..run]
            .iter()
            .rposition(is_part)
            .map_or(0, |last| last + 1);
        let before = self.text[..self.at].iter().rev().copied();
        if length == 0 || !is_part(&rest[0]) || !is_mention_start(before, true, rest[0]) {
            return false;
        }
        // In `_@bob_`, the last underscore closes the markup and is not part of the name.
        if self.find_open(Delimiter::Underscore).is_some() {
            let last = rest[..length].iter().rposition(|c| *c != '_');
            length = last.map_or(0, |last| last + 1);
        }
        if length == 0 {
            return false;
        }
        let end = self.at + 1 + length;
        let text = self.slice(self.at, end);
        self.out.push(kind(text));
        self.at = end;
        true
    }

    /// Parses a run of delimiters, which closes open markup or opens markup.
    fn parse_delimiter(&mut self, c: char) -> bool {
        let at = self.at;
        let length = self.run_length(at);
        let signs = Delimiter::from_run(c, length);
        let flanks = self.flanks(at, at + length, self.char_before(at));
        let part_of_word = |sign: &Delimiter| self.is_part_of_word(*sign, at);
        let closes = flanks.closes || (flanks.within && signs.iter().all(part_of_word));
        let opens = flanks.opens;
        self.at += length;
        if signs.is_empty() || !(opens || closes) {
            self.push_range(at, at + length);
            return true;
        }
        let mut in_order = signs.to_vec();
        if closes {
            // The delimiter that was opened last closes first.
            in_order.sort_by_key(|sign| {
                std::cmp::Reverse(
                    self.find_open(*sign)
                        .map_or(-1, |open| open.output_index as i64),
                )
            });
        }
        for sign in in_order {
            if closes && self.close_delimiter(sign) {
                continue;
            }
            sign.text().chars().for_each(|c| self.push_char(c));
            if opens {
                self.open_delimiter(sign);
            }
        }
        true
    }

    fn find_open(&self, sign: Delimiter) -> Option<OpenDelimiter> {
        self.open
            .iter()
            .find(|open| open.delimiter == sign)
            .copied()
    }

    /// Returns whether a delimiter may close markup within a word, as in `**Server**s`. A single star may do this only
    /// if the marked text consists of letters.
    fn is_part_of_word(&self, sign: Delimiter, at: usize) -> bool {
        let is_letters = |from: usize| {
            // Backwards, the search ends at the previous star, so the time stays linear.
            at - from >= 2
                && self.text[from..at]
                    .iter()
                    .rev()
                    .all(|c| c.is_alphabetic() || is_markup_char(*c))
        };
        self.find_open(sign).is_some_and(|open| match sign {
            Delimiter::Underscore => false,
            Delimiter::Star => is_letters(open.text_start),
            Delimiter::Stars | Delimiter::Tildes => true,
        })
    }

    fn open_delimiter(&mut self, sign: Delimiter) {
        if let Some(Inline::Text(text)) = self.out.last_mut()
            && text != sign.text()
        {
            text.truncate(text.len() - sign.text().len());
            self.out.push(Inline::Text(sign.text().to_owned()));
        }
        self.open.retain(|open| open.delimiter != sign);
        self.open.push(OpenDelimiter {
            delimiter: sign,
            output_index: self.out.len() - 1,
            text_start: self.at,
        });
    }

    fn close_delimiter(&mut self, sign: Delimiter) -> bool {
        let from = self.find_open(sign).map(|open| open.output_index);
        let Some(from) = from.filter(|from| from + 1 < self.out.len()) else {
            return false;
        };
        let children = self.out.split_off(from + 1);
        self.out[from] = Inline::Marked(sign.mark(), children);
        // Unclosed delimiters inside this markup remain literal text.
        self.open.retain(|open| open.output_index < from);
        true
    }

    /// Returns whether the run of delimiters at `from..to` can open or close markup.
    fn flanks(&self, from: usize, to: usize, before: char) -> Flanks {
        let after = self.peek(to).unwrap_or(' ');
        // `_(` is the arm of the shrug emoticon, and does not open italics.
        let arm = self.text[from] == '_' && after == '(';
        // `**/cache`, `*.log`, `logs/*` and `*test*.js` are wildcards, and `$*` is a shell variable. Their stars are
        // not markup.
        let star = self.text[from] == '*';
        let single = star && to == from + 1;
        let opens_wild = star && (after == '/' || (after == '.' && single));
        let ending = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
        let with_ending = single && after == '.' && self.peek(to + 1).is_some_and(ending);
        let closes_wild = star && (matches!(before, '/' | '$') || with_ending);
        let ends = !before.is_whitespace() && !closes_wild;
        Flanks {
            opens: !(after.is_whitespace()
                || is_word(before)
                || before == '$'
                || arm
                || opens_wild),
            closes: ends && !is_word(after),
            within: ends && is_spaced(before) && is_spaced(after),
        }
    }

    /// Returns the character before `at`, or a space if `at` is the beginning of the text.
    fn char_before(&self, at: usize) -> char {
        at.checked_sub(1).map_or(' ', |before| self.text[before])
    }

    fn run_length(&self, at: usize) -> usize {
        run_length(self.text, at)
    }
}

/// The positions of all runs of backticks, grouped by length, so that the parser finds the end of a code span without
/// scanning the text.
struct BacktickRuns(HashMap<usize, Vec<usize>>);

impl BacktickRuns {
    fn find(text: &[char]) -> BacktickRuns {
        let mut places: HashMap<usize, Vec<usize>> = HashMap::new();
        let mut at = 0;
        while at < text.len() {
            if text[at] == '`' {
                let length = run_length(text, at);
                places.entry(length).or_default().push(at);
                at += length;
            } else {
                at += 1;
            }
        }
        // Store the positions in descending order, so that `next` can pop those that the parser has passed.
        places.values_mut().for_each(|places| places.reverse());
        BacktickRuns(places)
    }

    /// Returns where the next run of `length` backticks begins, at or after `from`. `from` must not decrease from call
    /// to call.
    fn next(&mut self, from: usize, length: usize) -> Option<usize> {
        let places = self.0.get_mut(&length)?;
        while places.last().is_some_and(|place| *place < from) {
            places.pop();
        }
        places.last().copied()
    }
}

/// Maps each `[` to its `]`, unless a line ends between them.
fn match_brackets(text: &[char]) -> HashMap<usize, usize> {
    let mut matched = HashMap::new();
    let mut open = Vec::new();
    for (at, c) in text.iter().enumerate() {
        match c {
            '[' => open.push(at),
            '\n' => open.clear(),
            ']' => {
                if let Some(from) = open.pop() {
                    matched.insert(from, at);
                }
            }
            _ => {}
        }
    }
    matched
}

fn run_length(text: &[char], at: usize) -> usize {
    let c = text[at];
    text[at..].iter().take_while(|other| **other == c).count()
}

/// Returns whether `c` is a letter of a writing system with spaces between words. In these scripts, markup and URLs
/// cannot begin in the middle of a word.
pub(super) fn is_spaced(c: char) -> bool {
    is_letter(c) && !is_unspaced(c)
}

fn is_word(c: char) -> bool {
    c == '_' || is_spaced(c)
}

fn is_markup_char(c: char) -> bool {
    unicode_normalization::char::is_combining_mark(c)
}
