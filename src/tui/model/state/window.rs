//! The terminal's window, and whether the user is at it.

use chat_protocol::Ts;

use crate::model::focus::FocusReports;

#[derive(Clone, Debug)]
pub(crate) struct Window {
    /// The columns and rows of the terminal.
    pub size: (u16, u16),
    /// Whether the terminal's window has the focus.
    pub has_focus: bool,
    /// Unless they are proven, `has_focus` is only a guess.
    pub focus_reports: FocusReports,
    /// Whether a notifying message has arrived in the shown room while the focus was a guess, and no key has followed.
    pub awaits_key: bool,
    /// When the window gained the focus. A click right after that selects no message, because the user only clicked to
    /// focus the window.
    pub focused_at: Option<Ts>,
    /// Whether the machine or the program was suspended, and the user has done nothing since. The user may be away, so
    /// messages that arrive then count as unread even in the shown room.
    pub has_slept: bool,
    /// When the user last pressed a key, pasted, clicked or focused the window.
    pub last_input_at: Option<Ts>,
    /// The window's title.
    pub title: String,
}

impl Window {
    pub(crate) fn new(size: (u16, u16), now: Ts) -> Window {
        Window {
            size,
            has_focus: true,
            focus_reports: FocusReports::Unproven,
            awaits_key: false,
            focused_at: None,
            has_slept: false,
            last_input_at: Some(now),
            title: String::new(),
        }
    }
}
