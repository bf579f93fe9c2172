//! The panel with the link of a new sign-in code or invitation, as text and as a QR code for a phone's camera.

use qrcodegen::{QrCode, QrCodeEcc};
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Rect};
use ratatui::style::{Color, Style};

use super::drawing::{BORDER, draw_lines, draw_panel, key_hint};
use crate::input::keys::Action;
use crate::model::state::{NewLink, State};
use crate::text::wrap::wrap;

/// Maximum number of columns that the panel takes.
const COLUMNS_MAX: u16 = 76;

/// The light margin around the QR code, in modules. (A module is one of the small squares.) The standard asks for 4,
/// but 2 is enough for cameras and lets the code fit on a screen with 24 rows.
const MARGIN: i32 = 2;

/// A QR code with its margin. A cell of the terminal is about twice as high as wide, so it shows two modules, one above
/// the other.
pub(super) struct QrPicture(QrCode);

pub fn draw(state: &State, link: &NewLink, screen: Rect, buffer: &mut Buffer) {
    let width = screen.width.min(COLUMNS_MAX);
    let inner_width = width.saturating_sub(BORDER);
    let inner_height = screen.height.saturating_sub(BORDER);
    let rows_of = |text: &str| {
        let lines = state.links.on_screen.mark_lines(text, state.theme.plain());
        wrap(&lines, usize::from(inner_width))
    };
    let url_rows = u16::try_from(rows_of(&link.url).len()).unwrap_or(u16::MAX);
    // Without colours, the client cannot draw the QR code in black on white, which some cameras need.
    let picture = QrPicture::new(&link.url).filter(|picture| {
        state.theme.colour
            && picture.columns() <= inner_width
            && picture.rows().saturating_add(url_rows) <= inner_height
    });
    let picture_rows = picture.as_ref().map_or(0, QrPicture::rows);
    // On a small screen, cut off the beginning of the text, so that the link at its end stays visible. The room's
    // timeline has the whole text.
    let mut text = rows_of(&link.text);
    let text_rows_max = usize::from(inner_height - picture_rows);
    text.drain(..text.len().saturating_sub(text_rows_max));
    let text_rows = u16::try_from(text.len()).unwrap_or(u16::MAX);

    let height = text_rows + picture_rows + BORDER;
    let area = screen.centered(Constraint::Length(width), Constraint::Length(height));
    let copies = key_hint(state, Action::Send, "copies it");
    let closes = key_hint(state, Action::Cancel, "closes");
    let title = format!(" link{copies}{closes} ");
    let inner = draw_panel(&title, state.theme.quiet(), area, buffer);
    draw_lines(text, inner, buffer);
    if let Some(picture) = picture {
        let left = inner.x + (inner.width - picture.columns()) / 2;
        picture.draw(left, inner.y + text_rows, buffer);
    }
}

impl QrPicture {
    /// Encodes the text, or returns `None` if it is too long for a QR code.
    pub(super) fn new(text: &str) -> Option<QrPicture> {
        let code = QrCode::encode_text(text, QrCodeEcc::Low);
        code.ok().map(QrPicture)
    }

    /// Returns the length of a side in modules, with both margins.
    fn side(&self) -> i32 {
        self.0.size() + 2 * MARGIN
    }

    pub(super) fn columns(&self) -> u16 {
        u16::try_from(self.side()).unwrap_or(u16::MAX)
    }

    pub(super) fn rows(&self) -> u16 {
        self.columns().div_ceil(2)
    }

    /// Draws the code in black on white, because some cameras do not read inverted ones.
    pub(super) fn draw(&self, left: u16, top: u16, buffer: &mut Buffer) {
        let colour = |x: i32, y: i32| {
            if self.0.get_module(x - MARGIN, y - MARGIN) {
                Color::Black
            } else {
                Color::White
            }
        };
        for (row, y) in (top..).zip((0..self.side()).step_by(2)) {
            for (column, x) in (left..).zip(0..self.side()) {
                let style = Style::new().fg(colour(x, y)).bg(colour(x, y + 1));
                if let Some(cell) = buffer.cell_mut((column, row)) {
                    cell.set_symbol("▀").set_style(style);
                }
            }
        }
    }
}
