//! Finds where the mentions, rooms and links of a text stand, so that a caller can replace them and keep all the rest.
//!
//! The parser records no positions. But its result has every letter, digit and `@` of the text, in their order. So a
//! cursor that skips over these stays in step with the text.

use std::ops::Range;

use crate::{Block, Inline, Link, parse_blocks};

pub(crate) struct Span {
    /// In bytes.
    pub range: Range<usize>,
    pub kind: SpanKind,
}

pub(crate) enum SpanKind {
    Mention {
        is_in_quote: bool,
    },
    Room,
    Link {
        address: String,
        label: Range<usize>,
    },
}

/// Returns the spans in their order.
pub(crate) fn spans(text: &str) -> Vec<Span> {
    let mut cursor = Cursor {
        text,
        at: 0,
        found: Vec::new(),
    };
    cursor.blocks(&parse_blocks(text), false);
    cursor.found
}

struct Cursor<'a> {
    text: &'a str,
    at: usize,
    found: Vec<Span>,
}

impl Cursor<'_> {
    fn blocks(&mut self, blocks: &[Block], is_in_quote: bool) {
        for block in blocks {
            match block {
                Block::Paragraph(text) | Block::Heading { text, .. } => {
                    self.inlines(text, is_in_quote)
                }
                Block::Code { language, text } => {
                    self.skip(language);
                    self.skip(text);
                }
                Block::Quote(blocks) => self.blocks(blocks, true),
                Block::List(items) => {
                    for item in items {
                        self.skip(item.number.as_deref().unwrap_or_default());
                        self.skip(if item.done == Some(true) { "x" } else { "" });
                        self.blocks(&item.blocks, is_in_quote);
                    }
                }
                Block::Table(table) => table
                    .rows
                    .iter()
                    .flatten()
                    .for_each(|cell| self.inlines(cell, is_in_quote)),
            }
        }
    }

    fn inlines(&mut self, inlines: &[Inline], is_in_quote: bool) {
        for inline in inlines {
            match inline {
                Inline::Text(text) | Inline::Code(text) => self.skip(text),
                Inline::Marked(_, inner) => self.inlines(inner, is_in_quote),
                Inline::Mention(text) => self.take(text, |_| SpanKind::Mention { is_in_quote }),
                Inline::Room(text) => self.take(text, |_| SpanKind::Room),
                Inline::Link(link) => self.link(link),
            }
        }
    }

    fn link(&mut self, link: &Link) {
        let start = self.at;
        let address = link.address.clone();
        self.inlines(&link.label, false);
        let target = self.next(&format!("]({address})"));
        match target.and_then(|target| Some((self.opening_bracket(start..target.start)?, target))) {
            Some((open, target)) => {
                let kind = SpanKind::Link {
                    address,
                    label: open + 1..target.start,
                };
                self.at = target.end;
                self.found.push(Span {
                    range: open..target.end,
                    kind,
                });
            }
            None if link.label == [Inline::Text(address.clone())] => {
                self.at = start;
                self.take(&link.address, |label| SpanKind::Link { address, label });
            }
            // In a table, the address has had `\|` for `|`.
            None => self.skip(&address),
        }
    }

    /// Returns the `[` in this range that the `]` after it closes.
    fn opening_bracket(&self, range: Range<usize>) -> Option<usize> {
        let mut depth = 1;
        range.rev().find(|at| {
            let byte = self.text.as_bytes()[*at];
            depth += i32::from(byte == b']') - i32::from(byte == b'[');
            depth == 0
        })
    }

    fn take(&mut self, piece: &str, kind: impl FnOnce(Range<usize>) -> SpanKind) {
        let Some(range) = self.next(piece) else {
            return self.skip(piece);
        };
        self.at = range.end;
        self.found.push(Span {
            kind: kind(range.clone()),
            range,
        });
    }

    /// Finds a piece before which only punctuation and white space stand.
    fn next(&self, piece: &str) -> Option<Range<usize>> {
        let rest = &self.text[self.at..];
        let (offset, _) = rest
            .char_indices()
            .find(|(at, c)| is_kept(*c) || rest[*at..].starts_with(piece))?;
        let start = self.at + offset;
        rest[offset..]
            .starts_with(piece)
            .then_some(start..start + piece.len())
    }

    fn skip(&mut self, piece: &str) {
        let kept = self.text[self.at..].match_indices(is_kept);
        if let Some((offset, last)) = kept.take(piece.matches(is_kept).count()).last() {
            self.at += offset + last.len();
        }
    }
}

fn is_kept(c: char) -> bool {
    c.is_alphanumeric() || c == '@'
}
