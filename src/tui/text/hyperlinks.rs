//! Finds out which cells of the screen are hyperlinks. Only an address or its host becomes one, and it leads to that
//! address: a label cannot lead elsewhere.
//!
//! ratatui knows no hyperlinks. So while the screen is drawn, the unused bits of a style's `Modifier` have the number of
//! the link, and follow its text through wrapping and tables into the cells.

use std::cell::RefCell;
use std::collections::BTreeMap;

use ratatui::buffer::Buffer;
use ratatui::style::{Modifier, Style};

use super::web_address::WebAddress;

/// The bits of `Modifier` that ratatui uses come first.
const NUMBER_SHIFT: u32 = Modifier::all().bits().count_ones();

/// The other bits can number this many links. Further ones on the same screen are plain text.
const LINKS_MAX: usize = (u16::MAX >> NUMBER_SHIFT) as usize;

/// The address of each cell that has one, by column and row.
pub(crate) type LinkedCells = BTreeMap<(u16, u16), WebAddress>;

/// Views do not change the state, so this needs `RefCell`s.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hyperlinks {
    /// The addresses by their number less one, while a screen is drawn.
    numbered: RefCell<Option<Vec<WebAddress>>>,
    /// The result for the last screen.
    pub cells: RefCell<LinkedCells>,
}

impl Hyperlinks {
    pub(crate) fn begin_screen(&self) {
        self.numbered.replace(Some(Vec::new()));
    }

    /// Returns the style that makes a hyperlink of `text`, if that is an address.
    pub(crate) fn mark(&self, text: &str, style: Style) -> Style {
        match WebAddress::parse_if_host_is_shown(text) {
            Some(address) => self.mark_address(&address, style),
            None => style,
        }
    }

    /// Returns the style that makes a hyperlink to `address`. The text with that style must show the address's host.
    pub(crate) fn mark_address(&self, address: &WebAddress, style: Style) -> Style {
        let mut numbered = self.numbered.borrow_mut();
        let number = numbered.as_mut().and_then(|numbered| {
            let known = numbered.iter().position(|known| known == address);
            if known.is_none() && numbered.len() < LINKS_MAX {
                numbered.push(address.clone());
                return Some(numbered.len());
            }
            Some(known? + 1)
        });
        let bits = u16::try_from(number.unwrap_or(0)).unwrap_or(0) << NUMBER_SHIFT;
        style.add_modifier(Modifier::from_bits_retain(bits))
    }

    /// Like [`mark`](Self::mark) for each line of a text, as a node's answers give a link a line of its own.
    pub(crate) fn mark_lines<'a>(&self, text: &'a str, style: Style) -> Vec<(&'a str, Style)> {
        let lines = text.split_inclusive('\n');
        Vec::from_iter(lines.map(|line| (line, self.mark(line.trim_end(), style))))
    }

    /// Moves the numbers out of the buffer, and fills `cells`.
    pub(crate) fn end_screen(&self, buffer: &mut Buffer) {
        let numbered = self.numbered.take().unwrap_or_default();
        let mut cells = LinkedCells::new();
        for at in buffer.area.positions().take_while(|_| !numbered.is_empty()) {
            let modifier = &mut buffer[at].modifier;
            let number = usize::from(modifier.bits() >> NUMBER_SHIFT);
            *modifier &= Modifier::all();
            if let Some(address) = number.checked_sub(1).and_then(|at| numbered.get(at)) {
                cells.insert((at.x, at.y), address.clone());
            }
        }
        self.cells.replace(cells);
    }
}
