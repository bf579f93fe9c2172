//! Turns the Markdown of a message into a flat list of blocks, each with the prefixes of its rows, such as `> `. The
//! view only has to wrap and colour them.

use chat_markup::{
    Alignment, Block, Inline, Link, ListItem, Mark, Table, UNFOLDED_LINES_MAX, parse_blocks,
};

use super::highlight::{TokenKind, Tokens, highlight};
use crate::text::sanitize::{expand_tabs, sanitize_text};
use crate::text::web_address::WebAddress;

/// One of a text's outermost blocks, which is folded as a whole. A list or a quote has several parts.
#[derive(Clone, Debug)]
pub(crate) struct DisplayBlock {
    pub(crate) parts: Vec<Part>,
    /// The number of lines before wrapping.
    pub(crate) lines: usize,
}

#[derive(Clone, Debug)]
pub(crate) struct Part {
    /// For a table, the body has all cells in one line.
    pub(crate) text: TextBlock,
    pub(crate) kind: PartKind,
}

#[derive(Clone, Debug)]
pub(crate) enum PartKind {
    TextOrCode,
    Heading {
        level: usize,
    },
    Table {
        alignments: Vec<Alignment>,
        rows: Vec<Vec<Vec<StyledText>>>,
    },
}

impl DisplayBlock {
    pub(crate) fn is_long(&self) -> bool {
        self.lines > UNFOLDED_LINES_MAX
    }
}

impl Part {
    fn lines(&self) -> usize {
        match (&self.kind, &self.text.body) {
            (PartKind::Table { rows, .. }, _) => rows.len(),
            (_, BlockBody::Code { lines, .. }) => lines.len(),
            (_, BlockBody::Text(pieces)) => {
                let breaks = pieces.iter().map(|piece| piece.text.matches('\n').count());
                breaks.sum::<usize>() + 1
            }
        }
    }
}

/// A block of text or code, ready to be shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextBlock {
    /// The text before the block's first row, such as `• ` in a list. Each further row begins with `next_prefix`.
    pub first_prefix: String,
    pub next_prefix: String,
    /// Whether the block is part of a quote.
    pub quoted: bool,
    pub body: BlockBody,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BlockBody {
    Text(Vec<StyledText>),
    Code { language: String, lines: Tokens },
}

/// Text in a single style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StyledText {
    pub text: String,
    pub style: TextStyle,
    /// The address that this text spells out, or whose host it is.
    pub(crate) leads_to: Option<WebAddress>,
}

impl StyledText {
    fn new(text: impl Into<String>, kind: TextKind) -> StyledText {
        StyledText {
            text: text.into(),
            style: TextStyle {
                kind,
                ..TextStyle::default()
            },
            leads_to: None,
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TextStyle {
    pub strong: bool,
    pub emphasis: bool,
    pub strike: bool,
    pub kind: TextKind,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TextKind {
    #[default]
    Text,
    Code,
    Link,
    /// The host or the URL that follows the label of a link.
    Address,
    /// The real host of a link whose label suggests a different destination.
    Warning,
    Mention,
    Room,
}

/// Parses a text into blocks; returns at least one.
pub(super) fn parse_display_blocks(text: &str) -> Vec<DisplayBlock> {
    let pieces: Vec<String> = text
        .split('\t')
        .map(|piece| sanitize_text(piece, true))
        .collect();
    let text = pieces.join("\t");
    let mut blocks = parse_blocks(&text);
    if blocks.is_empty() {
        blocks.push(Block::Paragraph(Vec::new()));
    }
    let display = |block| {
        let mut parts = Vec::new();
        Prefix::default().push(block, &mut parts);
        let lines = parts.iter().map(Part::lines).sum();
        DisplayBlock { parts, lines }
    };
    blocks.into_iter().map(display).collect()
}

pub(super) fn text_blocks(blocks: &[DisplayBlock]) -> impl Iterator<Item = &TextBlock> {
    let parts = blocks.iter().flat_map(|block| &block.parts);
    parts.map(|part| &part.text)
}

/// Returns a text without its markup, for places with a single line.
pub(super) fn plain_text(blocks: &[DisplayBlock]) -> String {
    let parts = text_blocks(blocks).map(|part| match &part.body {
        BlockBody::Text(pieces) => {
            let shown = pieces
                .iter()
                .filter(|piece| piece.style.kind != TextKind::Address);
            let text: String = shown.map(|piece| piece.text.as_str()).collect();
            let first = if part.quoted { "" } else { &part.first_prefix };
            format!("{}{text}", first.trim_start())
        }
        BlockBody::Code { lines, .. } => {
            let line = |line: &Vec<(TokenKind, String)>| -> String {
                line.iter().map(|(_, text)| text.as_str()).collect()
            };
            lines.iter().map(line).collect::<Vec<_>>().join(" ")
        }
    });
    parts.collect::<Vec<_>>().join(" ")
}

/// The prefixes of the next block's rows, such as `> ` in a quote.
#[derive(Clone, Default)]
struct Prefix {
    first_row: String,
    next_rows: String,
    quoted: bool,
}

impl Prefix {
    fn part(&self, kind: PartKind, body: BlockBody) -> Part {
        let text = TextBlock {
            first_prefix: self.first_row.clone(),
            next_prefix: self.next_rows.clone(),
            quoted: self.quoted,
            body,
        };
        Part { text, kind }
    }

    fn push(&self, block: Block, parts: &mut Vec<Part>) {
        match block {
            Block::Paragraph(inlines) => {
                let body = BlockBody::Text(styled_pieces(inlines, false));
                parts.push(self.part(PartKind::TextOrCode, body));
            }
            Block::Heading { level, text } => {
                let body = BlockBody::Text(styled_pieces(text, true));
                parts.push(self.part(PartKind::Heading { level }, body));
            }
            Block::Table(table) => parts.push(self.table(table)),
            Block::Code { language, text } => {
                let lines = highlight(&language, &expand_tabs(&text, &mut 0));
                parts.push(self.part(PartKind::TextOrCode, BlockBody::Code { language, lines }));
            }
            Block::Quote(blocks) => {
                let inner = Prefix {
                    first_row: format!("{}> ", self.first_row),
                    next_rows: format!("{}> ", self.next_rows),
                    quoted: true,
                };
                inner.push_all(blocks, parts);
            }
            Block::List(items) => {
                let mut before = self.clone();
                for item in items {
                    before.item(item, parts);
                    before.first_row.clone_from(&before.next_rows);
                }
            }
        }
    }

    fn table(&self, Table { alignments, rows }: Table) -> Part {
        let rows = rows.into_iter().enumerate().map(|(at, row)| {
            let cells = row.into_iter().map(|cell| styled_pieces(cell, at == 0));
            cells.collect()
        });
        let rows: Vec<Vec<Vec<StyledText>>> = rows.collect();
        let between = |text: &str| StyledText::new(text, TextKind::Text);
        let lines: Vec<_> = rows.iter().map(|row| row.join(&between(" | "))).collect();
        let body = BlockBody::Text(lines.join(&between("; ")));
        self.part(PartKind::Table { alignments, rows }, body)
    }

    fn push_all(&self, blocks: Vec<Block>, parts: &mut Vec<Part>) {
        let mut before = self.clone();
        for block in blocks {
            before.push(block, parts);
            before.first_row.clone_from(&before.next_rows);
        }
    }

    fn item(&self, item: ListItem, parts: &mut Vec<Part>) {
        let task = item.done.map(|done| if done { "[✓] " } else { "[ ] " });
        let sign = match item.number {
            Some(number) => format!("{number}. {}", task.unwrap_or_default()),
            None => task.unwrap_or("• ").to_owned(),
        };
        let inner = Prefix {
            first_row: format!("{}{sign}", self.first_row),
            next_rows: format!("{}{}", self.next_rows, " ".repeat(sign.chars().count())),
            quoted: self.quoted,
        };
        inner.push_all(item.blocks, parts);
    }
}

fn styled_pieces(inlines: Vec<Inline>, strong: bool) -> Vec<StyledText> {
    let mut pieces = Vec::new();
    flatten(
        inlines,
        TextStyle {
            strong,
            ..TextStyle::default()
        },
        &mut pieces,
    );
    let mut cells = 0;
    for piece in &mut pieces {
        piece.text = expand_tabs(&piece.text, &mut cells);
    }
    pieces
}

fn flatten(inlines: Vec<Inline>, look: TextStyle, pieces: &mut Vec<StyledText>) {
    for inline in inlines {
        let mut put = |text: String, what: TextKind| {
            // All text within a link has the style of the link.
            let what = if what == TextKind::Text {
                look.kind
            } else {
                what
            };
            let look = TextStyle { kind: what, ..look };
            match pieces.last_mut() {
                Some(last) if last.style == look => last.text.push_str(&text),
                Some(_) | None => pieces.push(StyledText {
                    text,
                    style: look,
                    leads_to: None,
                }),
            }
        };
        match inline {
            Inline::Text(text) => put(text, TextKind::Text),
            Inline::Code(text) => put(text, TextKind::Code),
            Inline::Mention(text) => put(text, TextKind::Mention),
            Inline::Room(text) => put(text, TextKind::Room),
            Inline::Marked(mark, inner) => {
                let mut look = look;
                match mark {
                    Mark::Strong => look.strong = true,
                    Mark::Emphasis => look.emphasis = true,
                    Mark::Strike => look.strike = true,
                }
                flatten(inner, look, pieces);
            }
            Inline::Link(link) => link_pieces(link, look, pieces),
        }
    }
}

/// Appends a link's label. If the URL differs from the label, also appends where the link leads, because not every
/// terminal shows that on hover as a browser does.
fn link_pieces(link: Link, look: TextStyle, pieces: &mut Vec<StyledText>) {
    let from = pieces.len();
    let what = TextKind::Link;
    flatten(link.label, TextStyle { kind: what, ..look }, pieces);
    let shown: String = pieces[from..]
        .iter()
        .map(|piece| piece.text.as_str())
        .collect();
    let bare = |text: &str| text.trim().trim_end_matches('/').to_lowercase();
    let says_all = bare(&shown) == bare(&link.address)
        || Some(bare(&shown).as_str()) == bare(&link.address).split_once("://").map(|(_, r)| r);
    if !says_all {
        pieces.extend([
            StyledText::new(" (", TextKind::Address),
            destination(&shown, &link.address),
            StyledText::new(")", TextKind::Address),
        ]);
    }
    if let Some(host) = link.host
        && !shows_host(&link.address, &host)
    {
        pieces.push(StyledText::new(format!(" [{host}]"), TextKind::Warning));
    }
}

/// Returns the host of a labelled link. Returns the whole URL where the host alone could mislead: if the URL disguises
/// its host, if the label poses as another URL, and for a mail address, which can have further recipients.
fn destination(label: &str, url: &str) -> StyledText {
    let address = WebAddress::parse_if_host_is_shown(url);
    let text = match address.as_ref().map(WebAddress::parts) {
        Some(("http://" | "https://", host, _)) if !label.contains("://") => host,
        Some(_) | None => url,
    };
    let piece = StyledText::new(text, TextKind::Address);
    StyledText {
        leads_to: address,
        ..piece
    }
}

/// Returns whether exactly this host follows the URL's scheme, such as `https://`. If not, the caller shows the host
/// separately, because readers could be misled about where the link leads.
fn shows_host(address: &str, host: &str) -> bool {
    let lower = address.to_lowercase();
    let from = lower
        .split_once("://")
        .or_else(|| lower.split_once(':'))
        .map_or(lower.as_str(), |(_, rest)| rest);
    from.strip_prefix(host)
        .is_some_and(|rest| !rest.starts_with(|c: char| c.is_alphanumeric() || ".@-".contains(c)))
}
