//! The notification that waits for the next bell.

use super::event::DesktopNotification;

/// A notification that waits because the bell rang only a moment ago.
#[derive(Clone, Debug)]
pub struct HeldBack {
    /// The room of the message that the notification shows.
    pub(crate) room: String,
    /// Whether the message is a reply that its room does not show.
    pub(crate) is_folded: bool,
    pub(crate) notice: DesktopNotification,
    /// The number of earlier held-back notifications that this one has replaced. The title shows it as "(and N more)".
    pub(crate) earlier_count: u32,
}
