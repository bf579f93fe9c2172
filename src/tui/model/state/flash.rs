//! The flash: a short text for the user on the bottom line.

use std::time::Duration;

use chat_protocol::Ts;

use super::{ConnectionState, State};
use crate::model::outcome::Outcome;
use crate::text::sanitize::{sanitize_text, width};
use crate::text::wrap::wrap;

/// How long a flash (a short text on the bottom line) stays.
const DURATION: Duration = Duration::from_secs(5);

/// A flash has at most this many rows, even on a large screen.
const ROWS_MAX: usize = 4;

/// A flash may take at most the screen's height divided by this number, so that a small screen keeps space for
/// messages.
const SCREEN_ROWS_PER_ROW: u16 = 3;

/// The width in cells of the connection indicator at the start of the bottom line.
pub const SIGN_CELLS: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flash {
    pub text: String,
    until: Ts,
    lifetime: Lifetime,
}

/// When a flash disappears.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lifetime {
    /// The text shows the result of a key press. It disappears at the next key press or at its timeout.
    UntilKey,
    /// The text reports an event that no key press has caused. It stays until its timeout, whatever the user types.
    Timed,
    /// The text shows an error in what the user has written in the composer. Only a key press removes it. Before the
    /// timeout, key presses that edit the composer's text do not remove it.
    WhileEditing,
}

impl State {
    /// Shows what a key has done, or why it does nothing. The text disappears with the next key.
    pub fn show_flash(&mut self, word: impl Into<String>) {
        self.show_flash_for(DURATION, word);
    }

    /// Shows what a key has done, for at most `time`. The text disappears with the next key.
    pub fn show_flash_for(&mut self, time: Duration, word: impl Into<String>) {
        self.flash(time, Lifetime::UntilKey, word.into());
    }

    /// Shows the reason if an action has failed.
    pub(crate) fn flash_if_failed(&mut self, outcome: Outcome) {
        if let Err(why) = outcome {
            self.show_flash(why);
        }
    }

    /// Shows news that no key press has caused.
    pub fn flash_news(&mut self, word: impl Into<String>) {
        self.flash(DURATION, Lifetime::Timed, word.into());
    }

    /// Shows what is wrong with a text that the composer still holds.
    pub fn flash_error(&mut self, why: impl Into<String>) {
        self.flash(DURATION, Lifetime::WhileEditing, why.into());
    }

    fn flash(&mut self, time: Duration, stays: Lifetime, text: String) {
        let until = self.now + time;
        self.flash = Some(Flash {
            text,
            until,
            lifetime: stays,
        });
    }
}

/// Removes the flash when it has expired. An error about the composer's text stays.
pub fn tick(state: &mut State) {
    let now = state.now;
    state
        .flash
        .take_if(|flash| flash.lifetime != Lifetime::WhileEditing && now >= flash.until);
}

/// Removes the flash after a key press or a click, if its `Lifetime` says so. `writes` is true if the key edits the
/// text in the composer.
pub fn key_pressed(state: &mut State, writes: bool) {
    let now = state.now;
    state.flash.take_if(|flash| match flash.lifetime {
        Lifetime::UntilKey => true,
        Lifetime::Timed => false,
        Lifetime::WhileEditing => !writes || now >= flash.until,
    });
}

/// Returns whether the flash expires by itself, without a key press.
pub fn is_timed(state: &State) -> bool {
    let flash = state.flash.as_ref();
    flash.is_some_and(|flash| flash.lifetime != Lifetime::WhileEditing)
}

/// Wraps the text of the bottom line into rows. That line shows the flash or, if there is no flash, the reason why the
/// connection has closed permanently or another server answers. Returns `None` if there is no text, or if it fits on one row.
pub fn rows(state: &State) -> Option<Vec<String>> {
    let text = match (&state.flash, &state.connection.status) {
        (Some(flash), _) => flash.text.clone(),
        (None, ConnectionState::Closed { reason }) => format!("closed: {reason}"),
        (None, _) => state.other_server_banner()?,
    };
    let (columns, rows) = state.window.size;
    let cells = usize::from(columns).saturating_sub(SIGN_CELLS + width(&name_before(state)));
    let text = sanitize_text(&text, false);
    if width(&text) <= cells {
        return None;
    }
    let most = usize::from(rows / SCREEN_ROWS_PER_ROW).clamp(1, ROWS_MAX);
    let mut broken: Vec<String> = wrap(&[(&text, ratatui::style::Style::default())], cells)
        .into_iter()
        .map(|line| line.to_string())
        .collect();
    if broken.len() > most {
        // The text exceeds the row limit. Put all its remaining words on the last row, where the screen truncates them.
        let last = broken.split_off(most - 1).join(" ");
        broken.push(last);
    }
    Some(broken)
}

/// Returns the user's name with a separator, which stay before a long text. A narrow screen has no space for them.
pub(crate) fn name_before(state: &State) -> String {
    let name = state
        .me
        .as_ref()
        .map(|me| format!("{} · ", sanitize_text(&me.name, false)));
    name.filter(|name| width(name) * 4 <= usize::from(state.window.size.0))
        .unwrap_or_default()
}

/// Returns the height in rows of the bottom part of the screen. It is 1 unless a long flash needs more.
pub fn height(state: &State) -> u16 {
    let rows = rows(state).map_or(1, |rows| rows.len());
    u16::try_from(rows).unwrap_or(1)
}
