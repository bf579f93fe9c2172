//! Puts the screen on the terminal, with the parts that ratatui does not know: hyperlinks, and lines that wrap.

use std::io;
use std::sync::PoisonError;

use crossterm::cursor::MoveTo;
use crossterm::style::Print;
use crossterm::terminal::{Clear, ClearType};
use crossterm::{execute, queue};
use tokio::time::Instant;

use super::Runtime;
use crate::model::event::TuiEvent;
use crate::model::panel::Panel;
use crate::model::state::{Overlay, State};
use crate::rows::screen::text_view_rows;
use crate::tty::hyperlinks;
use crate::tty::terminal::{self, Guard, MOUSE_OFF, MOUSE_ON};
use crate::view;

impl Runtime {
    pub(super) fn draw(&mut self) -> io::Result<()> {
        self.needs_draw = false;
        if self.editor.is_running() {
            return Ok(());
        }
        self.before_draw()?;
        let page = bare_page(&self.state);
        if page.is_none() && self.bare_page.take().is_some() {
            terminal::wipe(&mut self.screen)?;
            if self.config.mouse {
                queue!(self.screen.backend_mut(), Print(MOUSE_ON))?;
            }
        }
        let state = &self.state;
        let uneven = &mut self.ambiguous_rows;
        let links = self.screen.backend().links();
        let bytes_max = self.address_bytes_max;
        self.screen.draw(|frame| {
            view::draw(state, frame);
            uneven.force_redraw(frame.buffer_mut());
            let mut now = state.links.on_screen.cells.take();
            now.retain(|_, address| address.as_str().len() <= bytes_max);
            let mut links = links.lock().unwrap_or_else(PoisonError::into_inner);
            hyperlinks::force_redraw(&links, &now, frame.buffer_mut());
            *links = now;
        })?;
        if let Some(page) = page.filter(|page| Some(page) != self.bare_page.as_ref()) {
            self.print_bare(page)?;
        }
        self.drawn_at = Instant::now();
        self.after_draw()
    }

    /// Prints the rows that ratatui has drawn once more, and lets the terminal wrap them. It then knows which rows are one
    /// line, for its own selection and its search for addresses. The terminal gets the mouse meanwhile.
    fn print_bare(&mut self, page: String) -> io::Result<()> {
        let out = self.screen.backend_mut();
        for row in (1..).take(text_view_rows(&self.state)) {
            queue!(out, MoveTo(0, row), Clear(ClearType::CurrentLine))?;
        }
        let lines = page
            .strip_suffix('\n')
            .unwrap_or(&page)
            .replace('\n', "\r\n");
        execute!(out, Print(MOUSE_OFF), MoveTo(0, 1), Print(lines))?;
        self.bare_page = Some(page);
        Ok(())
    }

    /// Sets the terminal up again after the shell or an editor has had it.
    pub(super) fn take_terminal_again(&mut self, guard: &Guard) -> io::Result<()> {
        guard.take_again(self.config.mouse)?;
        terminal::wipe(&mut self.screen)?;
        self.reload_images();
        // The window may have changed its size meanwhile.
        let size = self.screen.size()?;
        self.handle_event(TuiEvent::Resize(size.width, size.height));
        self.needs_draw = true;
        Ok(())
    }
}

/// Returns the visible part of the text that fills the screen, if there is one.
fn bare_page(state: &State) -> Option<String> {
    match (&state.panel, &state.overlay) {
        (Some(Panel::Text(view, _)), Overlay::None) => {
            Some(view.rows(text_view_rows(state)).collect())
        }
        _ => None,
    }
}
