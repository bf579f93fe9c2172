//! When the bell may ring.

use chat_protocol::Ts;

use crate::model::held_back::HeldBack;
use crate::model::quiet::Quiet;

#[derive(Clone, Debug, Default)]
pub(crate) struct Bell {
    /// The hours without bell and notifications.
    pub quiet_hours: Option<Quiet>,
    /// When the bell last rang, so that many messages at once ring it only once.
    pub last_rung_at: Option<Ts>,
    /// The notification that waits because the bell rang only a moment ago.
    pub held_back: Option<HeldBack>,
}
