//! Builds Markdown from text and styles, for content that arrives in another format, such as an alert or a message from
//! Slack. The text needs no escaping by the caller: the result parses to the text, styles and links that were given.

mod write;

use std::rc::Rc;

use chat_protocol::limits::TEXT_CHARS_MAX;

use super::inline::Mark;
use super::links;

/// Fewest backticks around a code block.
const FENCE_TICKS_MIN: usize = 3;

/// Returns a text of at most `chars_max` characters, followed by `…` if it was longer.
pub fn shortened(text: &str, chars_max: usize) -> String {
    let text = text.trim();
    match text.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{}…", text[..end].trim_end()),
        None => text.to_owned(),
    }
}

/// Returns a shortened text on one line.
pub fn short(text: &str, chars_max: usize) -> Styled {
    let text = shortened(text, chars_max);
    Styled::plain(&text.split_whitespace().collect::<Vec<_>>().join(" "))
}

/// Paragraphs and blocks, in their order.
#[derive(Default)]
pub struct Document {
    blocks: Vec<String>,
    paragraph: Styled,
}

/// Text with marks, inline code and links.
#[derive(Clone, Debug, Default)]
pub struct Styled(Vec<Cell>);

/// A character with its style.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Cell {
    c: char,
    /// One bit for each [`Mark`].
    marks: u8,
    is_code: bool,
    link: Option<Rc<str>>,
    /// Whether a line that begins with this character may become an item of a list.
    allows_bullet: bool,
}

impl Document {
    /// Adds text on a new line. Blank text adds nothing.
    pub fn line(&mut self, text: Styled) {
        if text.is_blank() {
            return;
        }
        if !self.paragraph.0.is_empty() {
            self.paragraph.push_str("\n");
        }
        self.paragraph.push(text.trimmed());
    }

    /// Adds text that is Markdown already.
    pub fn markdown(&mut self, markdown: &str) {
        if !markdown.trim().is_empty() {
            self.end_paragraph();
            let markdown = markdown.trim_start_matches(['\r', '\n']).trim_end();
            self.blocks.push(markdown.to_owned());
        }
    }

    pub fn code(&mut self, code: &str) {
        self.code_in("", code);
    }

    pub(crate) fn code_in(&mut self, language: &str, code: &str) {
        if !code.trim().is_empty() {
            let fence = "`".repeat((longest_backtick_run(code) + 1).max(FENCE_TICKS_MIN));
            self.markdown(&format!("{fence}{language}\n{code}\n{fence}"));
        }
    }

    pub(crate) fn quote(&mut self, quoted: Document) {
        self.with_prefixes("> ", "> ", quoted);
    }

    /// Adds an item of a list. `marker` is its indent, its dash or number, and a space.
    pub fn item(&mut self, marker: &str, item: Document) {
        self.with_prefixes(marker, &" ".repeat(marker.len()), item);
    }

    pub fn is_empty(&self) -> bool {
        self.blocks.is_empty() && self.paragraph.0.is_empty()
    }

    /// Adds another document's content.
    pub(crate) fn append(&mut self, other: Document) {
        other.blocks.iter().for_each(|block| self.markdown(block));
        self.line(other.paragraph);
    }

    /// Puts `lead` before the first line, or on a line above if the document begins with a block other than a paragraph.
    pub fn after(mut self, mut lead: Styled) -> Document {
        match self.blocks.first_mut() {
            None => {
                lead.push(self.paragraph);
                self.paragraph = lead.trimmed();
            }
            Some(_) if lead.is_blank() => {}
            Some(first) => {
                let lead = lead.into_markdown();
                *first = if super::blocks::may_begin_with_block(first) {
                    format!("{}\n{first}", lead.trim_end())
                } else {
                    lead + first
                };
            }
        }
        self
    }

    pub fn into_markdown(mut self) -> String {
        self.end_paragraph();
        self.blocks.join("\n")
    }

    fn with_prefixes(&mut self, first: &str, others: &str, inner: Document) {
        let inner = inner.into_markdown();
        if !inner.is_empty() {
            let inner = inner.replace('\n', &format!("\n{others}"));
            self.markdown(&format!("{first}{inner}"));
        }
    }

    fn end_paragraph(&mut self) {
        if !self.paragraph.0.is_empty() {
            let paragraph = std::mem::take(&mut self.paragraph);
            self.blocks.push(paragraph.into_markdown());
        }
    }
}

impl From<Styled> for Document {
    fn from(text: Styled) -> Document {
        let mut document = Document::default();
        document.line(text);
        document
    }
}

impl Styled {
    pub fn plain(text: &str) -> Styled {
        let mut styled = Styled::default();
        styled.push_str(text);
        styled
    }

    pub fn code(text: &str) -> Styled {
        let mut styled = Styled::plain(text);
        styled.0.iter_mut().for_each(|cell| cell.is_code = true);
        styled
    }

    /// Returns the pieces that are not blank, with `separator` between them.
    pub fn joined(pieces: impl IntoIterator<Item = Styled>, separator: &str) -> Styled {
        let mut all = Styled::default();
        for piece in pieces.into_iter().filter(|piece| !piece.is_blank()) {
            if !all.0.is_empty() {
                all.push_str(separator);
            }
            all.push(piece);
        }
        all
    }

    pub fn bold(self) -> Styled {
        self.marked(Mark::Strong)
    }

    pub fn marked(mut self, mark: Mark) -> Styled {
        self.0.iter_mut().for_each(|cell| cell.marks |= bit(mark));
        self
    }

    /// Lets a `- ` or `* ` at the start of the text begin an item of a list, as people mean it in a typed message.
    pub(crate) fn allowing_bullet(mut self) -> Styled {
        if let Some(first) = self.0.first_mut() {
            first.allows_bullet = true;
        }
        self
    }

    /// Makes the text the label of a link. A blank text is replaced by the address. An address that clients do not
    /// open, such as `ftp://…`, follows the text in parentheses.
    pub fn linked(mut self, address: &str) -> Styled {
        let address = address.trim();
        if address.is_empty() {
            return self;
        }
        if self.is_blank() {
            self = Styled::plain(address);
        }
        let target = link_target(address).filter(|_| has_balanced(&self.text(), '[', ']'));
        let Some(target) = target else {
            return self.with_address(address);
        };
        for cell in &mut self.0 {
            cell.link = Some(Rc::clone(&target));
            if cell.c == '\n' {
                cell.c = ' ';
            }
        }
        self
    }

    pub fn push(&mut self, mut other: Styled) {
        self.0.append(&mut other.0);
    }

    pub fn push_str(&mut self, text: &str) {
        text.chars().for_each(|c| self.push_char(c));
    }

    pub(crate) fn push_char(&mut self, c: char) {
        self.0.push(Cell {
            c,
            marks: 0,
            is_code: false,
            link: None,
            allows_bullet: false,
        });
    }

    /// Returns the number of characters.
    pub(crate) fn length(&self) -> usize {
        self.0.len()
    }

    /// Removes the characters from index `at` on, and returns them.
    pub(crate) fn split_off(&mut self, at: usize) -> Styled {
        Styled(self.0.split_off(at))
    }

    pub fn is_blank(&self) -> bool {
        self.0.iter().all(|cell| cell.c.is_whitespace())
    }

    pub fn into_markdown(self) -> String {
        let paragraph = write::paragraph(&self.0);
        let cells = self.0.split(|cell| cell.c == '\n');
        let lines = paragraph.split('\n').zip(cells).map(|(line, cells)| {
            let keeps_bullets = cells.first().is_some_and(|first| first.allows_bullet);
            super::blocks::escape_line(line, keeps_bullets)
        });
        lines.collect::<Vec<_>>().join("\n")
    }

    fn text(&self) -> String {
        self.0.iter().map(|cell| cell.c).collect()
    }

    fn with_address(mut self, address: &str) -> Styled {
        if self.text() != address {
            self.push_str(&format!(" ({address})"));
        }
        self
    }

    /// Removes white space at the end and blank lines at the start. The first line keeps its indent.
    fn trimmed(mut self) -> Styled {
        let is_kept = |cell: &Cell| !cell.c.is_whitespace() || (cell.is_code && cell.c != '\n');
        let last = self.0.iter().rposition(is_kept);
        self.0.truncate(last.map_or(0, |last| last + 1));
        let blank = self.0.iter().take_while(|cell| cell.c.is_whitespace());
        let line_ends = blank.enumerate().filter(|(_, cell)| cell.c == '\n');
        let start = line_ends.last().map_or(0, |(at, _)| at + 1);
        self.0.drain(..start);
        self
    }
}

/// Returns the number of characters of the web address at the start of `text`, if there is one. In italics, an
/// underscore at its end does not belong to it.
pub fn address_length(text: &[char], is_in_italics: bool) -> Option<usize> {
    links::parse_bare_link(text, 0, is_in_italics).map(|link| link.end)
}

/// Returns the address as it can stand in `[label](address)`, or `None` if clients would not open it or no
/// message has room for it.
fn link_target(address: &str) -> Option<Rc<str>> {
    if address.chars().count() > TEXT_CHARS_MAX {
        return None;
    }
    let keeps_parentheses = has_balanced(address, '(', ')');
    let mut target = String::with_capacity(address.len());
    for c in address.chars() {
        if c.is_whitespace() || "<>\"`".contains(c) || (!keeps_parentheses && "()".contains(c)) {
            let mut bytes = [0; 4];
            let bytes = c.encode_utf8(&mut bytes).bytes();
            target.extend(bytes.map(percent_encoding::percent_encode_byte));
        } else {
            target.push(c);
        }
    }
    let link: Vec<char> = format!("[x]({target})").chars().collect();
    links::parse_marked_link(&link, 0, 2).map(|_| target.into())
}

fn has_balanced(text: &str, opening: char, closing: char) -> bool {
    let depth = text.chars().try_fold(0_usize, |depth, c| match c {
        c if c == opening => Some(depth + 1),
        c if c == closing => depth.checked_sub(1),
        _ => Some(depth),
    });
    depth == Some(0)
}

fn longest_backtick_run(text: &str) -> usize {
    let runs = text.split(|c: char| c != '`');
    runs.map(str::len).max().unwrap_or(0)
}

fn bit(mark: Mark) -> u8 {
    1 << mark as u8
}
