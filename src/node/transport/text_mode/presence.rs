//! Leaves the comings and goings of members out of the text: a member belongs to a room whether online or not.

use chat_protocol::{ServerFrame, Uid};

/// A departure for one of these reasons is a decision about the person, and so is news for members too.
const FORCED_DEPARTURES: [&str; 3] = ["kicked", "banned", "flood"];

/// Returns the frame without the presence of members, or `None` if it has nothing else.
pub(super) fn of_guests_only(
    mut frame: ServerFrame,
    is_guest: impl Fn(&Uid) -> bool,
) -> Option<ServerFrame> {
    let is_shown = match &mut frame {
        ServerFrame::UserJoin(joined) => is_guest(&joined.user.uid),
        ServerFrame::UserLeave(left) => {
            FORCED_DEPARTURES.contains(&left.reason.as_str()) || is_guest(&left.uid)
        }
        ServerFrame::UserListUpdate(update) => {
            update.joined.retain(|user| is_guest(&user.uid));
            update.left.retain(&is_guest);
            true
        }
        _ => true,
    };
    is_shown.then_some(frame)
}
